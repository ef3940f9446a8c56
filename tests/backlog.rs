//! Backlogs against arithmetic, and against a queue that is stepped second by second.

use crate::support::{assert_says, model, read, run_mean_times, study_mean_times, try_read};
use hadr::results::{Held, Metric, Report};
use hadr::sim::engine::mix;
use hadr::{Study, read_report, view};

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
    QUEUE.replace(&format!("\n{section}:\n"), &format!("\n{section}:\n  {entry}\n"))
}

/// The peak, the longest delay, the time to drain and the rejected work.
fn figures(report: &Report, when: &str, of: &str) -> [f64; 4] {
    let found = report.backlogs().iter().find(|own| own.when == when && own.of == of);
    found.map_or([0.0; 4], |own| [own.peak_backlog, own.longest_delay, own.time_to_drain, own.rejected])
}

#[track_caller]
fn assert_close<const N: usize>(found: [f64; N], right: [f64; N]) {
    let is_close = |(a, b): (&f64, &f64)| a == b || b.is_finite() && (a - b).abs() <= 1e-6 * (1.0 + b);
    assert!(found.iter().zip(&right).all(is_close), "{found:?}, not {right:?}");
}

#[track_caller]
fn assert_outage(settings: &[&str], right: [f64; 4]) -> Report {
    let report = run(settings);
    assert_close(figures(&report, "outage", "orders"), right);
    report
}

fn row(report: &Report, when: &str, of: &str, metric: Metric) -> f64 {
    report.rows.iter().find(|row| row.when == when && row.of == of && row.metric == metric).map_or(0.0, |row| row.value)
}

#[test]
fn work_waits_while_its_consumer_is_down_and_drains_with_the_spare_capacity() {
    let report = assert_outage(&[], [10_000.0, 200.0, 10_000.0 / 150.0, 0.0]);
    assert_eq!(row(&report, "outage", "orders", Metric::Out), 0.0, "work that waits is no downtime");
    let verdict = &report.objectives[0];
    assert_eq!((verdict.verdict, verdict.when.as_deref()), (Held::Missed, Some("outage")));
    assert_close([verdict.value], [200.0]);
    assert_eq!(run(&["objectives.prompt.delay.after=site"]).objectives[0].verdict, Held::Untested);
    assert_eq!(run(&["incidents=null"]).objectives[0].verdict, Held::Met);

    assert_says(
        &view::answer(&report, false),
        &["longest delay 3.3 min, target 3 min", "10,000 messages 3.3 min 67 s", "db 40% backlog"],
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
    let pools = &report.redistribution.iter().find(|own| own.when == "outage").unwrap().pools;
    let peak = |name: &str| pools.iter().find(|pool| pool.pool == name).unwrap().stages.peak.load;
    assert_close([peak("worker"), peak("db"), row(&report, "outage", "db", Metric::PeakLoad)], [200.0, 400.0, 400.0]);
    // No size would keep a draining consumer below 100%, so it is judged by what arrives.
    assert_close([report.objectives[0].value], [0.4]);

    let report = assert_outage(&["users.orders.backlog.drain=100 messages/s"], [10_000.0, 200.0, 200.0, 0.0]);
    assert_close([row(&report, "outage", "db", Metric::PeakLoad)], [200.0]);
    // The database lets 150 messages/s through.
    let refusing = ["services.db.capacity_each=300 requests/s", "services.db.overload=refuse"];
    assert_outage(&refusing, [10_000.0, 200.0, 100.0, 0.0]);
}

#[test]
fn without_spare_capacity_a_backlog_never_drains() {
    let report = assert_outage(&["services.worker.capacity_each=50 messages/s"], [10_000.0, 200.0, NEVER, 0.0]);
    assert_says(&view::answer(&report, false), &["never drains", "there is no spare capacity"]);
    assert_eq!(read_report("result.json", view::json(&report).as_bytes()).unwrap().backlogs(), report.backlogs());

    let report = run(&["services.worker.capacity_each=40 messages/s", "objectives.headroom={utilization: 100%}"]);
    assert_close(figures(&report, "always", "orders"), [NEVER, NEVER, NEVER, 0.0]);
    assert_close([report.objectives[0].value, report.objectives[1].value], [1.25, NEVER]);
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
    assert_close(
        [Metric::Out, Metric::TimeToRecover].map(|metric| row(&report, "outage", "orders", metric)),
        [50.0, 80.0],
    );

    // One of two consumers takes 30 a second. The queue is full after 50 s, and its last message waits for 1,000 others.
    let halved = ["services.worker.instances=2", "services.worker.capacity_each=30 messages/s"];
    let limited = [halved[0], halved[1], "users.orders.backlog=1000", "incidents.outage.crash=worker/1"];
    let report = assert_outage(&limited, [1000.0, 1000.0 / 30.0, 100.0, 3000.0]);
    assert_close([row(&report, "outage", "orders", Metric::Out)], [20.0]);
}

#[test]
fn a_consumer_stops_with_its_dependency_and_work_with_its_producer() {
    assert_outage(&["incidents.outage.crash=db"], [10_000.0, 200.0, 10_000.0 / 150.0, 0.0]);
    assert_outage(&["incidents.outage.crash=db", "services.worker.needs.db.tolerate=50 s"], [7500.0, 150.0, 50.0, 0.0]);

    let incident = "incidents.outage=[{crash: worker, for: 200 s}, {at: 160 s, crash: broker, for: 100 s}]";
    let text = with_entry("services", "broker: {capacity_each: 60 messages/s}");
    let report = run_text(&text, &["users.orders.needs=broker", incident]);
    assert_close(figures(&report, "outage", "orders"), [5000.0, 200.0, 5000.0 / 150.0, 0.0]);
    assert_close([row(&report, "outage", "orders", Metric::TimeToRecover)], [100.0]);
    assert_close([row(&report, "outage", "broker", Metric::PeakLoad)], [50.0]);
}

#[test]
fn maintenance_that_only_delays_work_is_reported() {
    let text = format!("{QUEUE}maintenance: {{patch: {{of: worker, every: 1 month, duration: 10 min}}}}");
    assert_close(figures(&run_text(&text, &[]), "maintenance patch", "orders"), [30_000.0, 600.0, 200.0, 0.0]);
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
    assert_close(figures(&run_text(text, &[]), "instance worker/2", "orders"), [5000.0, 100.0, NEVER, 0.0]);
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
    assert_close(figures(&report, "outage", "orders"), [10_000.0, 200.0, 200.0, 0.0]);
    // Together, 20,000 messages drain at 200 - 100 a second.
    let report = run_text(&with_entry("users", "mails: {like: orders}"), &[]);
    for group in ["orders", "mails"] {
        assert_close(figures(&report, "outage", group), [10_000.0, 200.0, 200.0, 0.0]);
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
    assert_close(figures(&report, "always", "orders"), [72_000.0, 1800.0, 2400.0, 0.0]);
    // The outage finds the backlog of an hour, adds 200 × 40, and is repaired during the peak.
    assert_close(figures(&report, "outage", "orders"), [80_000.0, 2000.0, 80_000.0 / 30.0, 0.0]);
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
    // Over 1,000 failures: the standard error is at most 3%.
    assert!((total * 101.0 / 0.25 - 1.0).abs() < 0.1, "{total}");
    assert!(rows.iter().any(|row| row.because.as_deref() == Some("worker")), "{rows:?}");
}

/// One of two workers takes 40 of 50 messages/s for an hour, so the last message waits for 36,000 others at 50 a second.
#[test]
fn a_delay_objective_says_how_far_a_consumer_may_fall_behind() {
    let passes = |text: &str| {
        let text = text.replace("200 messages/s", "40 messages/s, instances: 2").replace("100 s, 100 s", "1 h, 1 h");
        let text = text.replace("3 min", "15 min") + "what_if: {three: {services: {worker: {instances: 3}}}}";
        let report = study_mean_times(&model(&text));
        assert_eq!(report.objectives[0].verdict, Held::Met);
        report.comparison.unwrap().designs[0].scorecard.as_ref().unwrap().passes()
    };
    assert!(passes(QUEUE));
    assert!(!passes(&QUEUE.replace("1000 requests/s", "120 requests/s")), "the drain overloads the database");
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

        let mut waiting = std::collections::VecDeque::new();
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
