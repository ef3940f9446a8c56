//! Backlogs against arithmetic, and against a queue that is stepped second by second.

use crate::support::{
    MustReplace, Tolerance, assert_applies, assert_near, assert_says, figure, model, read, run_mean_times,
    study_mean_times, try_read,
};
use hadr::results::{Held, Metric, Report};
use hadr::{Study, read_report, view};
use hadr_sim::engine::mix;
use std::collections::VecDeque;
use std::ops::Range;

const ROUNDING: Tolerance = Tolerance::Mixed(1e-6);

const HOUR: f64 = 3600.0;
const NEVER: f64 = f64::INFINITY;

const QUEUE: &str = "
hadr: 1
assume: {health_check: {noticed_after: 0 s}, server: {mttr: {uniform: [100 s, 100 s]}}}
places: {dc: {failures: {}}}
services:
  worker: {capacity_each: 200 messages/s, needs: {db: {load: 2 requests per message}}}
  db:     {failures: {}, capacity_each: 1000 requests/s}
users:
  orders: {rate: 50 messages/s, enter: worker, backlog: unlimited}
incidents:
  outage: {crash: worker, for: 200 s}
objectives:
  prompt: {delay: 3 min}
";

fn run(settings: &[&str]) -> Report {
    run_text(QUEUE, settings)
}

fn run_text(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

/// `QUEUE` with a further entry in a section, which a setting cannot add.
fn with_entry(section: &str, entry: &str) -> String {
    QUEUE.must_replace(&format!("\n{section}:\n"), &format!("\n{section}:\n  {entry}\n"))
}

/// The peak, the longest delay, the time to drain and the rejected work.
fn figures(report: &Report, when: &str, of: &str) -> [f64; 4] {
    assert_applies(report, when, of, Metric::Out);
    let found = report.backlogs.iter().find(|backlog| backlog.when == when && backlog.of == of);
    found.map_or([0.0; 4], |backlog| {
        [backlog.peak_backlog, backlog.longest_delay, backlog.time_to_drain, backlog.rejected]
    })
}

#[track_caller]
fn assert_figures<const N: usize>(found: [f64; N], right: [f64; N]) {
    for (value, expected) in found.into_iter().zip(right) {
        if expected == NEVER {
            assert_eq!(value, NEVER, "{found:?}, not {right:?}");
        } else {
            assert_near!(value, expected, ROUNDING, "{found:?}, not {right:?}");
        }
    }
}

#[track_caller]
fn assert_outage(settings: &[&str], right: [f64; 4]) -> Report {
    let report = run(settings);
    assert_figures(figures(&report, "outage", "orders"), right);
    report
}

#[test]
fn work_waits_while_its_consumer_is_down_and_drains_with_the_spare_capacity() {
    let report = assert_outage(&[], [10_000.0, 200.0, 10_000.0 / 150.0, 0.0]);
    assert_eq!(figure(&report, "outage", "orders", Metric::Out), 0.0, "work that waits is no downtime");
    let verdict = &report.objectives[0];
    assert_eq!((verdict.verdict, verdict.when.as_deref()), (Held::Missed, Some("outage")));
    assert_near!(verdict.value, 200.0, ROUNDING);
    assert_eq!(run(&["objectives.prompt.delay.after=site"]).objectives[0].verdict, Held::Untested);
    assert_eq!(run(&["incidents=null"]).objectives[0].verdict, Held::Met);

    assert_says(
        &view::full(&report, false),
        &["longest delay 3.3 min, target 3 min", "10,000 messages 3.3 min 67 s", "10% → 40% db"],
    );
    assert_says(
        &view::timeline(&report, Some("outage"), false, false).unwrap(),
        &[
            "work waits up to 3.3 min",
            "backlog of orders begins to grow",
            "drains from 10,000 messages",
            "0:04:27 backlog of orders is drained",
        ],
    );
    assert_says(&view::csv(&report), &["outage,orders,,,peak_backlog,10000,messages"]);
}

#[test]
fn draining_is_load_on_the_consumer_and_on_what_it_needs() {
    let report = run(&["objectives={headroom: {utilization: 90%}}"]);
    let pools = &report.redistribution.iter().find(|load| load.when == "outage").unwrap().pools;
    let peak = |name: &str| pools.iter().find(|pool| pool.pool == name).unwrap().stages.peak.load;
    assert_figures(
        [peak("worker"), peak("db"), figure(&report, "outage", "db", Metric::PeakLoad)],
        [200.0, 400.0, 400.0],
    );
    // No size would keep a draining consumer below 100%, so it is judged by what arrives.
    assert_near!(report.objectives[0].value, 0.4, ROUNDING);

    let report = assert_outage(&["users.orders.backlog.drain=100 messages/s"], [10_000.0, 200.0, 200.0, 0.0]);
    assert_near!(figure(&report, "outage", "db", Metric::PeakLoad), 200.0, ROUNDING);
    // The database lets 150 messages/s through.
    let refusing = ["services.db.capacity_each=300 requests/s", "services.db.overload=refuse"];
    assert_outage(&refusing, [10_000.0, 200.0, 100.0, 0.0]);
}

#[test]
fn without_spare_capacity_a_backlog_never_drains() {
    let report = assert_outage(&["services.worker.capacity_each=50 messages/s"], [10_000.0, 200.0, NEVER, 0.0]);
    assert_says(&view::full(&report, false), &["never drains", "there is no spare capacity"]);
    assert_eq!(read_report("result.json", view::json(&report).as_bytes()).unwrap().backlogs(), report.backlogs());

    let report = run(&["services.worker.capacity_each=40 messages/s", "objectives.headroom={utilization: 100%}"]);
    assert_figures(figures(&report, "always", "orders"), [NEVER, NEVER, NEVER, 0.0]);
    assert_figures([report.objectives[0].value, report.objectives[1].value], [1.25, NEVER]);
    assert_says(&view::answer(&report, false), &["the backlog of orders never drains in normal operation"]);
}

/// The horizon ends the trial long before 10,000 messages have drained at 1 a second.
#[test]
fn a_slow_drain_is_followed_beyond_the_horizon() {
    let settings = ["services.worker.capacity_each=51 messages/s", "study.incidents.horizon=10 min"];
    assert_outage(&settings, [10_000.0, 200.0, 10_000.0, 0.0]);
}

#[test]
fn a_full_backlog_rejects_work() {
    let report = assert_outage(&["users.orders.backlog=6000 messages"], [6000.0, 200.0, 40.0, 4000.0]);
    assert_figures(
        [Metric::Out, Metric::TimeToRecover].map(|metric| figure(&report, "outage", "orders", metric)),
        [50.0, 80.0],
    );

    // One of two consumers takes 30 a second. The queue is full after 50 s, and its last message waits for 1,000 others.
    let halved = ["services.worker.instances=2", "services.worker.capacity_each=30 messages/s"];
    let limited = [halved[0], halved[1], "users.orders.backlog=1000", "incidents.outage.crash=worker/1"];
    let report = assert_outage(&limited, [1000.0, 1000.0 / 30.0, 100.0, 3000.0]);
    assert_near!(figure(&report, "outage", "orders", Metric::Out), 20.0, ROUNDING);
}

#[test]
fn a_consumer_stops_with_its_dependency_and_work_with_its_producer() {
    assert_outage(&["incidents.outage.crash=db"], [10_000.0, 200.0, 10_000.0 / 150.0, 0.0]);
    assert_outage(&["incidents.outage.crash=db", "services.worker.needs.db.tolerate=50 s"], [7500.0, 150.0, 50.0, 0.0]);

    let incident = "incidents.outage=[{crash: worker, for: 200 s}, {at: 160 s, crash: broker, for: 100 s}]";
    let text = with_entry("services", "broker: {capacity_each: 60 messages/s}");
    let report = run_text(&text, &["users.orders.needs=broker", incident]);
    assert_figures(figures(&report, "outage", "orders"), [5000.0, 200.0, 5000.0 / 150.0, 0.0]);
    assert_near!(figure(&report, "outage", "orders", Metric::TimeToRecover), 100.0, ROUNDING);
    assert_near!(figure(&report, "outage", "broker", Metric::PeakLoad), 50.0, ROUNDING);
}

#[test]
fn maintenance_that_only_delays_work_is_reported() {
    let text = format!("{QUEUE}maintenance: {{patch: {{of: worker, every: 1 month, duration: 10 min}}}}");
    assert_figures(figures(&run_text(&text, &[]), "maintenance patch", "orders"), [30_000.0, 600.0, 200.0, 0.0]);
    let report = run_text(&text, &["objectives.prompt.delay=5 min"]);
    assert_eq!((report.objectives[0].verdict, report.objectives[0].value), (Held::Missed, 600.0));
    assert_says(&view::full(&report, false), &["Worst case: maintenance patch"]);
    let report = run_text(&text, &["objectives.prompt={delay: 5 min, after: incident}"]);
    assert_eq!((report.objectives[0].verdict, report.objectives[0].value), (Held::Met, 200.0));
}

/// Nobody is down in either failure, and no load rises. Only `worker/2` is in reach of the orders.
#[test]
fn instances_that_differ_only_in_a_backlog_have_their_own_rows() {
    let text = "
hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: [east, west, north]
links: {trunk: {between: [east, west], transit: false}, spur: {between: [north, west], transit: false}}
services: {worker: {in: [east, west], instances: 2, mttr: 100 s}}
users: {orders: {in: north, rate: 50 messages/s, enter: worker, backlog: {drain: 50 messages/s}}}";
    assert_figures(figures(&run_text(text, &[]), "instance worker/2", "orders"), [5000.0, 100.0, NEVER, 0.0]);
}

#[test]
fn the_others_make_up_for_a_consumer_whose_failure_is_undetected() {
    let settings =
        ["services.worker.instances=2", "services.worker.health_check=haproxy", "incidents.outage.crash=worker/1"];
    assert_outage(&settings, [0.0; 4]);
}

#[test]
fn backlogs_share_what_other_users_leave() {
    let report = run_text(&with_entry("users", "live: {rate: 100 messages/s, enter: worker}"), &[]);
    assert_figures(figures(&report, "outage", "orders"), [10_000.0, 200.0, 200.0, 0.0]);
    // Together, 20,000 messages drain at 200 - 100 a second.
    let report = run_text(&with_entry("users", "mails: {like: orders}"), &[]);
    for group in ["orders", "mails"] {
        assert_figures(figures(&report, "outage", group), [10_000.0, 200.0, 200.0, 0.0]);
    }
}

/// 250 a second for 100 s leave 5,000 messages, of which the last waits 25 s.
#[test]
fn a_surge_queues_what_the_consumer_cannot_take() {
    assert_outage(&["incidents.outage={crash: [], demand: 5x, for: 100 s}"], [5000.0, 25.0, 5000.0 / 150.0, 0.0]);
}

/// From 10:00 to 12:00, 50 a second arrive and 40 leave. Then 10 a second arrive.
#[test]
fn a_daily_peak_drains_when_demand_falls() {
    let daily =
        ["services.worker.capacity_each=40 messages/s", "users.orders.demand={base: 20%, periods: [10:00-12:00]}"];
    let report = run(&[daily[0], daily[1], "incidents.outage.at=Tue 11:00"]);
    assert_figures(figures(&report, "always", "orders"), [72_000.0, 1800.0, 2400.0, 0.0]);
    // The outage finds the backlog of an hour, adds 200 × 40, and is repaired during the peak.
    assert_figures(figures(&report, "outage", "orders"), [80_000.0, 2000.0, 80_000.0 / 30.0, 0.0]);
}

/// While the staff work, 5 of 10 jobs a second are done. The job that is due when they stop has waited half their shift.
const SHARED: &str = "
hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: {dc: {failures: {}}}
services: {worker: {capacity_each: 100 jobs/s, failures: {}}}
users:
  staff: {rate: 95 jobs/s, enter: worker, demand: {base: 0%, periods: [Mon-Fri 08:00-18:00]}}
  batch: {rate: 10 jobs/s, enter: worker, backlog: unlimited}
objectives: {prompt: {delay: 6 h}}
";

/// A group at 0% keeps a token load, so the delay is right to 0.1%.
#[track_caller]
fn assert_delay(settings: &[&str], hours: f64) {
    let verdict = run_text(SHARED, settings).objectives.remove(0);
    let found = verdict.value / HOUR;
    if found != hours {
        assert_near!(found, hours, Tolerance::Relative(1e-3), "{settings:?}");
    }
    assert_eq!(verdict.verdict, if hours > 6.0 { Held::Missed } else { Held::Met });
}

#[test]
fn a_failure_begins_with_the_backlog_that_other_users_cause() {
    assert_delay(&["incidents={stop: {at: Wed 18:00, crash: worker, for: 2 h}}"], 7.0);
    // The staff take the capacity for ten hours a day, and not for the whole week before the failure.
    let own_profile = "users.batch.demand={base: 99%, periods: [Sat 01:00-02:00]}";
    let done = 5.0 * (10.0 - 1.0 / 60.0);
    assert_delay(&[own_profile, "incidents={stop: {at: Wed 09:00, crash: worker, for: 1 min}}"], 10.0 - done / 9.9);
}

#[test]
fn the_worst_time_for_a_failure_depends_on_the_days_before_it() {
    // Only Thursday's shift, which ends like all others, is twelve hours long.
    let shifts = "users.staff.demand.periods=[08:00-18:00, Thu 06:00-08:00]";
    assert_delay(&[shifts, "services.worker={failures: null, mtbf: 1 month, mttr: 1 h}"], 7.0);
}

#[test]
fn a_backlog_is_followed_across_the_end_of_the_week_and_of_the_trial() {
    assert_delay(&[], 5.0);
    assert_delay(&["users.staff.demand.periods=[20:00-06:00]"], 5.0);
    assert_delay(&["users.staff.demand.periods=[Sun 20:00-06:00]"], 5.0);
    // The trial ends at 07:46, when the consumer is fast. By 08:00 it has done the jobs up to 06:30, and by 18:00 five hours more.
    let short = [
        "users.staff.demand.periods=[08:00-18:00]",
        "incidents={stop: {at: Wed 04:00, crash: worker, for: 225 min}}",
        "study={incidents: {horizon: 226 min}}",
        "objectives.prompt.delay={at_most: 6 h, after: incident}",
    ];
    assert_delay(&short, 6.5);
    // Nights do not make up for these days, although the week ends in one.
    assert_delay(&["users.batch.rate=80 jobs/s"], NEVER);
}

#[test]
fn a_lasting_failure_meets_the_next_peak() {
    let halves = ["services.worker.instances=2", "services.worker.capacity_each=100 jobs/s"];
    assert_delay(&halves, 0.0);
    assert_delay(&[halves[0], halves[1], "incidents={stop: {at: Wed 20:00, crash: worker/1}}"], 5.0);
}

#[test]
fn the_lag_of_an_autoscaler_does_not_depend_on_the_day() {
    let run_on = |day: &str| {
        let demand = format!("users.orders.demand={{base: 5%, periods: [{day} 00:00-04:00]}}");
        let outage = format!("incidents.outage={{at: {day} 00:10, crash: db, for: 1 s}}");
        let pool = "services.worker={capacity_each: 10 messages/s, failures: {}, autoscale: {max: 10, delay: 30 min}}";
        run(&[pool, &demand, &outage, "objectives.late={delay: {at_most: 1 h, after: incident}}"])
    };
    let monday = run_on("Mon");
    let usual = figures(&monday, "always", "orders");
    assert!(usual[0] >= 40.0 * 1800.0 && usual[2].is_finite(), "{usual:?}");
    assert_figures(figures(&run_on("Wed"), "always", "orders"), usual);
    // A failure of a second finds the pool as small, and its launches as far along, as they usually are.
    for verdict in &monday.objectives {
        assert!((verdict.value - usual[1]).abs() <= 1.0, "{} s, not {} s", verdict.value, usual[1]);
    }
}

/// A failure every 100 h lasts 1 h, and the queue holds the work of 45 min.
#[test]
fn only_rejected_work_is_annual_downtime() {
    let mut design = model(QUEUE);
    for (key, value) in [
        ("services.worker.mtbf", "100 h"),
        ("services.worker.mttr", "{uniform: [1 h, 1 h]}"),
        ("services.worker.capacity_each", "5000 messages/s"),
        ("users.orders.backlog", "135k messages"),
        ("study.year", "{trials: 20, horizon: 1 year}"),
    ] {
        design = design.set(key, value).unwrap();
    }
    let report = Study::new(&design).trials(0).threads(1).run().unwrap();
    let rows: Vec<_> = report.rows.iter().filter(|row| row.metric == Metric::Unavailability).collect();
    let total = rows.iter().find(|row| row.because.is_none()).unwrap().value;
    // With 1,700 failures the standard error is 2.4%, so this allows four of them.
    assert!((total * 101.0 / 0.25 - 1.0).abs() < 0.1, "{total}");
    assert!(rows.iter().any(|row| row.because.as_deref() == Some("worker")), "{rows:?}");
}

/// One of two workers takes 40 of 50 messages/s for an hour, so the last message waits for 36,000 others at 50 a second.
#[test]
fn a_delay_objective_says_how_far_a_consumer_may_fall_behind() {
    let passes = |text: &str| {
        let text =
            text.must_replace("200 messages/s", "40 messages/s, instances: 2").must_replace("100 s, 100 s", "1 h, 1 h");
        let text = text.must_replace("3 min", "15 min") + "what_if: {three: {services: {worker: {instances: 3}}}}";
        let report = study_mean_times(&model(&text));
        assert_eq!(report.objectives[0].verdict, Held::Met);
        report.comparison.unwrap().designs[0].scorecard.as_ref().unwrap().passes()
    };
    assert!(passes(QUEUE));
    assert!(!passes(&QUEUE.must_replace("1000 requests/s", "120 requests/s")), "the drain overloads the database");
    assert!(!passes(&with_entry("users", "live: {rate: 1 messages/s, enter: worker}")), "these users cannot wait");
}

/// Whole seconds and whole messages, so that only the last second of a drain is partial.
#[test]
fn random_outages_agree_with_a_stepped_queue() {
    const SECONDS: usize = 3000;
    for seed in 0..20 {
        let draw = |stream: u64, count: u64| (mix(mix(seed + 1) ^ stream) % count) as usize;
        let each = [30, 45, 100][draw(0, 3)];
        let limit = [2000, 6000, 1_000_000][draw(1, 3)];
        // The first two stop one consumer each, and the last doubles demand.
        let spans = [2, 4, 6].map(|stream| {
            let start = 10 + draw(stream, 200);
            start..start + 20 + draw(stream + 1, 150)
        });
        let actions = ["crash: worker/1", "crash: worker/2", "demand: 2x"].iter().zip(&spans);
        let events: Vec<String> = actions
            .map(|(action, span)| format!("{{{action}, at: {} s, for: {} s}}", span.start, span.len()))
            .collect();

        let mut waiting = VecDeque::new();
        let mut right = [0_usize; 4];
        let mut crest = (0, 0);
        for second in 0..SECONDS {
            let arriving = if spans[2].contains(&second) { 100 } else { 50 };
            let capacity = each * spans[..2].iter().filter(|span| !span.contains(&second)).count();
            let accepted = arriving.min(limit + capacity - waiting.len());
            right[3] += arriving - accepted;
            waiting.extend(std::iter::repeat_n(second, accepted));
            for arrival in waiting.drain(..capacity.min(waiting.len())) {
                right[1] = right[1].max(second - arrival);
            }
            right[0] = right[0].max(waiting.len());
            if waiting.is_empty() && crest.0 > 0 {
                right[2] = right[2].max(second - crest.1);
                crest = (0, 0);
            } else if waiting.len() >= crest.0 {
                crest = (waiting.len(), second);
            }
        }

        let report = run(&[
            "services.worker.instances=2",
            &format!("services.worker.capacity_each={each} messages/s"),
            &format!("users.orders.backlog={limit}"),
            &format!("incidents.outage=[{}]", events.join(", ")),
        ]);
        let found = figures(&report, "outage", "orders");
        let tolerances = [1e-3, 1.001, 1.001, 1e-3];
        let agrees =
            found.iter().zip(right).zip(tolerances).all(|((found, right), most)| (found - right as f64).abs() <= most);
        assert!(agrees, "{found:?}, not {right:?}, with {each} each, a limit of {limit} and {events:?}");
    }
}

/// The peak, the longest delay and the time to drain of a queue that is stepped in minutes, with `rates` of arrival and
/// service per second. They count from the start of `watched` until the queue stays empty after its end.
fn stepped_figures(rates: impl Fn(usize) -> [usize; 2], limit: usize, watched: Range<usize>) -> [f64; 3] {
    let mut batches: VecDeque<(usize, usize)> = VecDeque::new();
    let mut amount = 0;
    let mut crest = (0, 0);
    let mut worst = [0; 3];
    for minute in 0.. {
        let [arriving, mut capacity] = rates(minute).map(|rate| 60 * rate);
        if minute == watched.start {
            worst = [amount, 0, 0];
        }
        if minute >= watched.end && amount == 0 && arriving <= capacity {
            break;
        }
        let accepted = arriving.min(limit + capacity - amount);
        if accepted > 0 {
            batches.push_back((minute, accepted));
        }
        amount += accepted;
        while capacity > 0
            && let Some((arrival, left)) = batches.front_mut()
        {
            let taken = capacity.min(*left);
            worst[1] = worst[1].max(60 * (minute - *arrival));
            capacity -= taken;
            amount -= taken;
            *left -= taken;
            if *left == 0 {
                batches.pop_front();
            }
        }
        worst[0] = worst[0].max(amount);
        if amount == 0 && crest.0 > 0 {
            worst[2] = worst[2].max(60 * (minute - crest.1));
            crest = (0, 0);
        } else if amount >= crest.0 {
            crest = (amount, minute);
        }
    }
    worst.map(|figure| figure as f64)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn random_weeks_with_other_users_agree_with_a_stepped_queue() {
    const DAY: usize = 24 * 60;
    const WEEK: usize = 7 * DAY;
    const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
    let clock = |minute: usize| format!("{:02}:{:02}", minute % DAY / 60, minute % 60);
    for seed in 0..40 {
        let draw = |stream: u64, count: usize| (mix(mix(seed + 1) ^ stream) % count as u64) as usize;
        let limit = [200_000, 100_000_000][draw(0, 2)];
        let peaks = [50, [40, 60, 70][draw(1, 3)]];
        let bases = [10, [20, 50, 90][draw(2, 3)]];
        // The daily peaks of the staff and of the orders, on the first days of the week. They can pass midnight.
        let shifts =
            [3, 6].map(|stream| (60 * draw(stream, 24), 60 + 60 * draw(stream + 1, 10), 2 + draw(stream + 2, 6)));
        let demand = |group: usize, minute: usize| {
            let (start, length, days) = shifts[group];
            let since = (minute + WEEK - start) % WEEK;
            if since / DAY < days && since % DAY < length { peaks[group] } else { peaks[group] * bases[group] / 100 }
        };
        let [staff, orders] = [0, 1].map(|group| {
            let (start, length, days) = shifts[group];
            let hours = format!("Mon-{} {}-{}", DAYS[days - 1], clock(start), clock(start + length));
            format!("rate: {} messages/s, demand: {{base: {}%, periods: [{hours}]}}", peaks[group], bases[group])
        });
        // Each stops one consumer in the second week.
        let first = WEEK + 1 + draw(9, WEEK - 200);
        let spans = [(first, 10), (first + draw(11, 180), 12)].map(|(at, stream)| at..at + 10 + draw(stream, 600));
        let [one, two] = [0, 1].map(|worker| {
            let Range { start, end } = spans[worker];
            let day = DAYS[start % WEEK / DAY];
            format!("{{crash: worker/{}, at: {day} {}, for: {} min}}", worker + 1, clock(start), end - start)
        });

        let rates = |minute, down: usize| [demand(1, minute), (100 - 50 * down).saturating_sub(demand(0, minute))];
        let usual = stepped_figures(|minute| rates(minute, 0), limit, WEEK..2 * WEEK);
        let failing = |minute| rates(minute, spans.iter().filter(|span| span.contains(&minute)).count());
        let outage = stepped_figures(failing, limit, first..spans[0].end.max(spans[1].end));

        let settings: [&str; 4] = [
            "services.worker={instances: 2, capacity_each: 50 messages/s, failures: {}}",
            &format!("users.orders={{{orders}, backlog: {limit}}}"),
            &format!("incidents.outage=[{one}, {two}]"),
            "objectives.prompt.delay={at_most: 1 h, after: incident}",
        ];
        let report = run_text(&with_entry("users", &format!("staff: {{{staff}, enter: worker}}")), &settings);
        let context = format!("with staff of {staff} and {settings:?}");
        let delay = report.objectives[0].value;
        assert!((delay - outage[1]).abs() <= 60.1, "{delay} s, not {} s, {context}", outage[1]);
        // A failure has a row only if it is worse than usual.
        let found = ["always", "outage"].map(|when| figures(&report, when, "orders"));
        for (figure, most) in [1.0, 60.1, 60.1].into_iter().enumerate() {
            let errors = [
                found[0][figure] - usual[figure],
                found[0][figure].max(found[1][figure]) - usual[figure].max(outage[figure]),
            ];
            assert!(errors.iter().all(|error| error.abs() <= most), "{found:?}, not {usual:?} {outage:?}, {context}");
        }
    }
}

#[test]
fn a_backlog_that_cannot_work_is_refused() {
    for (setting, message) in [
        ("services.worker.capacity_each=null", "`worker` has no capacity, so it would drain at once"),
        ("users.orders.backlog=5 GB", "the limit does not count what arrives in `messages/s`"),
        ("users.orders.backlog=true", "`unlimited` or `100k messages`"),
        ("users.orders.backlog.drain=5 jobs/s", "use the same unit"),
        ("users.orders.backlog=null", "no user group has a backlog"),
        ("objectives.prompt.delay.of=worker", "`worker` is not a user group with a backlog"),
        ("users.orders={rate: null, count: 5}", "only work that arrives at a rate can wait"),
    ] {
        let problems = try_read(QUEUE, &[setting]).err().unwrap_or_else(|| panic!("{setting} is accepted"));
        assert_says(&problems.render(false), &[message]);
    }
}

/// The backlog is full after 20 min, and could take no work until the worker is back after 6 h.
#[test]
fn a_full_backlog_does_not_recover_when_demand_pauses() {
    let report = run(&[
        "users.orders.backlog={limit: 60000 messages}",
        "users.orders.demand={base: 0%, periods: [Sat 09:00-12:00]}",
        "services.worker.mttr=6 h",
        "objectives={back: {rto: 3 h}}",
    ]);
    let verdict = report.objectives.iter().find(|objective| objective.name == "back").unwrap();
    assert!((verdict.value - (6.0 * HOUR - 1_200.0)).abs() < 0.01, "{verdict:?}");
}

/// One of four shards, with 25 jobs/s, has no server for 1,000 s.
const SHARDS: &str = "
hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: {dc: {failures: {}}}
services:
  worker: {capacity_each: 600 jobs/s, needs: db, failures: {}}
  db:
    instances: 4
    capacity_each: 75 jobs/s
    overload: serve
    failures: {}
    failover: {decided_by: dba, replication: asynchronous, partitions: {count: 4, copies: 2}}
people: {dba: {notice: 10 h}}
users: {orders: {rate: 100 jobs/s, enter: worker, backlog: unlimited}}
incidents: {outage: {crash: db/1, for: 1000 s}}
";

#[track_caller]
fn assert_shards(settings: &[&str], right: [f64; 4]) -> Report {
    let report = run_text(SHARDS, settings);
    assert_figures(figures(&report, "outage", "orders"), right);
    report
}

#[test]
fn the_work_of_a_shard_waits_for_it_and_drains_on_its_server() {
    let report = assert_shards(&[], [25_000.0, 1000.0, 50.0, 0.0]);
    assert_near!(figure(&report, "outage", "db", Metric::PeakLoad), 525.0, ROUNDING);
    assert_shards(&["users.orders.backlog.drain=200 jobs/s"], [25_000.0, 1000.0, 250.0, 0.0]);
    for setting in ["users.orders.enter=db", "services.db.overload=refuse"] {
        assert_shards(&[setting], [25_000.0, 1000.0, 500.0, 0.0]);
    }
    assert_shards(&["features={search: {needs: db}}"], [25_000.0, 1000.0, 50.0, 0.0]);
    assert_shards(&["services.worker.needs={db: {tolerate: 200 s}}"], [20_000.0, 800.0, 40.0, 0.0]);
    assert_shards(&["services.worker.needs={db: {then: limited}}"], [0.0; 4]);
    // What the producer cannot store does not arrive.
    assert_shards(&["users.orders.needs=db"], [0.0; 4]);
}

#[test]
fn a_full_backlog_rejects_only_work_that_would_wait() {
    let report = assert_shards(&["users.orders.backlog=10000"], [10_000.0, 1000.0, 20.0, 15_000.0]);
    assert_figures(
        [Metric::Out, Metric::TimeToRecover].map(|metric| figure(&report, "outage", "orders", metric)),
        [25.0, 600.0],
    );
}

/// The first shard drains from 1,000 s to 1,500 s, and the second from 1,600 s to 2,100 s.
#[test]
fn each_shard_has_its_own_queue() {
    let both = "incidents.outage=[{at: 1 h, crash: db/1, for: 1000 s}, {at: 70 min, crash: db/3, for: 1000 s}]";
    assert_shards(&["users.orders.enter=db", both], [35_000.0, 1000.0, 1100.0, 0.0]);
}

#[test]
fn a_shard_can_be_a_service() {
    let members = "services={east: {capacity_each: 75 jobs/s}, west: {like: east}, \
        ring: {members: [east, west], failover: {decided_by: dba, \
        replication: asynchronous, partitions: {count: 2, copies: 2}}}}";
    assert_shards(
        &[members, "users.orders.enter=ring", "incidents.outage.crash=east"],
        [50_000.0, 1000.0, 2000.0, 0.0],
    );
}

/// A job needs a shard of each service, so 1 - (3/4)² of them wait.
#[test]
fn the_shards_of_two_services_are_independent() {
    let settings =
        ["services={index: {like: db}}", "services.worker.needs=[db, index]", "incidents.outage.crash=[db/1, index/1]"];
    assert_shards(&settings, [43_750.0, 1000.0, 87.5, 0.0]);
}

#[test]
fn writes_wait_for_the_primary() {
    let direct = "users.orders={enter: db, writes: 30%}";
    let replicas = "services.db.failover={partitions: null, read_from: replicas}";
    assert_shards(&[direct, replicas], [30_000.0, 1000.0, 30_000.0 / 45.0, 0.0]);
    let standby = "services.db={capacity_each: 200 jobs/s, failover: {partitions: null, standby_serves: reads}}";
    assert_shards(&[direct, standby], [30_000.0, 1000.0, 300.0, 0.0]);
}

/// The primary of `worker` sends all writes from one site, and that of `db` takes 75 a second.
#[test]
fn writes_keep_their_path_through_two_services() {
    let replicas = "services.db={in: [dc, dr], overload: refuse, failover: {partitions: null, read_from: replicas}}";
    let text = SHARDS.must_replace("capacity_each: 600", "like: db, capacity_each: 200");
    let report = run_text(&text, &["places={dr: {failures: {}}}", replicas, "users.orders.writes=30%"]);
    assert_figures(figures(&report, "outage", "orders"), [100_000.0, 1000.0, 30_000.0 / 45.0, 0.0]);
}

/// Each shard fails every 1,000 h for 1 h, and the queue holds its work of 30 min.
#[test]
fn the_rejected_work_of_a_shard_is_annual_downtime() {
    let text = SHARDS.must_replace("    failures: {}", "    mtbf: 1000 h\n    mttr: {uniform: [1 h, 1 h]}");
    let text = text.must_replace("unlimited", "45000") + "study: {year: {trials: 40, horizon: 1 year}}";
    let report = Study::new(&model(&text)).trials(0).threads(1).run().unwrap();
    let total = report.rows.iter().find(|row| row.metric == Metric::Unavailability && row.because.is_none()).unwrap();
    // With 1,400 failures the standard error is 2.7%, so this allows 3.7 of them.
    assert!((total.value * 1001.0 / 0.5 - 1.0).abs() < 0.1, "{total:?}");
}

const TWO_SENDERS: &str = "
hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: [hq, north, south]
services: {ingest: {in: hq, instances: 2, capacity_each: 20 messages/s}}
links: {n: {between: [hq, north]}, s: {between: [hq, south]}}
users:
  first:  {in: north, rate: 10 messages/s, enter: ingest, backlog: unlimited}
  second: {in: south, rate: 20 messages/s, enter: ingest, backlog: unlimited}
incidents:
  in turn: [{cut: n, for: 100 s}, {at: 1 h, cut: s, for: 200 s}]
  both: [{cut: n, for: 10 s}, {at: 1 h, crash: ingest/1, for: 300 s}]
";

/// The consumer has 10 messages/s to spare. With one server it lacks as many, in the ratio of the two rates.
#[test]
fn a_backlog_that_was_at_rest_grows_only_from_its_own_failure_on() {
    let report = run_text(TWO_SENDERS, &[]);
    assert_figures(figures(&report, "in turn", "first"), [1000.0, 100.0, 100.0, 0.0]);
    assert_figures(figures(&report, "in turn", "second"), [4000.0, 200.0, 400.0, 0.0]);
    assert_figures(figures(&report, "both", "first"), [1000.0, 100.0, 300.0, 0.0]);
    assert_figures(figures(&report, "both", "second"), [2000.0, 100.0, 300.0, 0.0]);
}

/// The first server to pass its health check is offered 150% of its capacity, but takes only what it can.
#[test]
fn a_consumer_has_no_brief_peak() {
    let text = "
hadr: 1
places: {hq: {}, branch: {}}
services: {ingest: {in: hq, instances: 2, capacity_each: 20 messages/s, overload: serve}}
users: {sales: {in: branch, rate: 30 messages/s, enter: ingest, backlog: unlimited}}
";
    let has_finding = |text: &str| {
        let report = Study::new(&model(text)).without_annual_estimate().run().unwrap();
        view::full(&report, false).contains("briefly reaches 150%")
    };
    assert!(!has_finding(text));
    assert!(has_finding(&text.must_replace(", backlog: unlimited", "")));
}

const OFFICE_HOURS: &str = "
hadr: 1
places: {dc: {failures: {}}}
services: {ledger: {instances: 2, capacity_each: 150 messages/s, overload: serve, mttr: {uniform: [3 h, 3 h]}}}
users:
  tills:
    rate: 200 messages/s
    enter: ledger
    backlog: unlimited
    demand: {base: 20%, periods: [{hours: 09:00-17:00, level: 100%}]}
maintenance: {patch: {of: ledger, duration: 2 h, every: 1 month, at: Mon 09:00, drain: 1 min}}
";

/// A round of 2 × 2 h is drained by 15:00, still in the peak. One of 2 × 5 h ends at night, with 40 messages/s.
#[test]
fn maintenance_has_the_load_of_one_server_during_it_and_the_demand_of_its_end_after_it() {
    let cases: [(&[&str], _); 3] = [
        (&[], [150.0, 100.0]),
        (&["maintenance.patch.duration=5 h"], [150.0, 20.0]),
        (&["maintenance.patch.duration=5 h", "users.tills.backlog=null"], [200.0, 20.0]),
    ];
    for (settings, right) in cases {
        let report = run_text(OFFICE_HOURS, settings);
        let load = report.redistribution.iter().find(|load| load.when.starts_with("maintenance")).unwrap();
        let stages = &load.pools[0].stages;
        assert_figures([stages.during, stages.after.unwrap()].map(|point| point.utilization.unwrap() * 150.0), right);
    }
}

/// One server falls behind by a quarter of the time: 45 min in a repair, and 1 h in a round of maintenance.
#[test]
fn an_overload_is_marked_only_where_work_waits_too_long() {
    let model = model(&format!("{OFFICE_HOURS}objectives: {{fresh: {{delay: 70 min}}}}"));
    let sweep = Study::new(&model).trials(0).without_annual_estimate().sweep("services.ledger.instances", [2, 3]);
    let text = view::full(&sweep.unwrap(), false);
    assert!(text.contains("ledger 133%") && !text.contains("PASS, but"), "{text}");
    assert_says(
        &view::full(&run_text(OFFICE_HOURS, &[]), false),
        &["Overload: ledger at 133% during “maintenance patch"],
    );
}
