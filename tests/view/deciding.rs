//! All views show the failure that decides the verdict, and the replay opens at the moment that does.

use super::examples::mean_times;
use super::svg::Svg;
use crate::support::{MustReplace, SHIPPED_BASELINES, assert_says, hadr_in, temp_dir};
use hadr::results::Held;
use hadr::view::chart::{Chart, Format};
use hadr::{Report, view};
use serde_json::Value;

/// The wiki causes by far the most downtime, but only the database has an objective.
const WIKI: &str = "
hadr: 1
services:
  db: {instances: 2, failover: {witness: managed, replication: {asynchronous: {lag: 10 min}}}}
  wiki: {}
users: {staff: {count: 100, enter: db}, writers: {count: 500, enter: wiki}}
objectives: {kept: {rpo: 1 min, of: db}}
";

/// The failure on which the replay opens, and its moment.
fn opening(report: &Report) -> (String, Option<f64>) {
    let page = view::page(report);
    let (_, data) = page.split_once("type=\"application/json\">").expect("a replay");
    let replay: Value = serde_json::from_str(data.split_once("</script>").unwrap().0).unwrap();
    let design = &replay["designs"][0];
    let mut captions = design["failures"].as_array().unwrap().iter().map(|failure| &failure["caption"]);
    let caption = captions.find(|caption| caption["when"] == design["deciding"]).expect("the deciding failure");
    (caption["when"].as_str().unwrap().into(), caption["moment"].as_f64())
}

#[test]
fn every_view_shows_the_failure_that_misses_the_objective() {
    let report = mean_times(WIKI);
    let when = report.objectives[0].when.as_deref();
    assert_eq!(view::which(&report, None).ok(), when);
    assert_eq!(Some(&*opening(&report).0), when);
    assert_says(&view::timeline(&report, None, false, false).unwrap(), &["primary db/1 fails"]);
    assert_says(&view::plan(&report, None, &[]).unwrap(), &["Recovery plan: primary db/1"]);
    let chart = Chart::new(&report, Format::Svg);
    for picture in [chart.timeline(None), chart.load(None)] {
        assert_says(&Svg::new(picture).texts()[0].content, &["If the primary of db fails"]);
    }
    let without_objectives = mean_times(&WIKI.must_replace("objectives: {kept: {rpo: 1 min, of: db}}", ""));
    assert_eq!(view::which(&without_objectives, None), Ok("instance wiki/1"));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_default_of_each_shipped_scenario_decides_a_miss() {
    for (path, report) in SHIPPED_BASELINES.iter() {
        let missed = report.objectives.iter().filter(|objective| objective.verdict == Held::Missed);
        let mut cases: Vec<&str> = missed.filter_map(|objective| objective.when.as_deref()).collect();
        cases.retain(|case| report.losses.iter().any(|failure| failure.name == *case));
        let default = view::which(report, None).unwrap();
        assert!(cases.is_empty() || cases.contains(&default), "{}: {default}", path.display());
    }
}

/// The highest load, 100 users on two servers, follows the loss of a `web` server, which no user notices.
#[test]
fn a_harmless_worst_case_gives_way_to_a_covered_outage() {
    let text = "
hadr: 1
services:
  web: {instances: 3, capacity_each: 100 users, health_check: {noticed_after: 0 s}}
  wiki: {}
users: {staff: {count: 100, enter: web}, writers: {count: 5, enter: wiki}}
objectives: {headroom: {utilization: 90%, of: web, after: instance}}
";
    let with_harm = text.must_replace("noticed_after: 0 s", "noticed_after: 30 s");
    let uncovered = text.must_replace("after: instance", "after: instance web");
    for (text, deciding) in
        [(text, "instance wiki/1"), (&*with_harm, "instance web/1"), (&*uncovered, "instance web/1")]
    {
        let report = mean_times(text);
        assert_eq!(report.objectives[0].when.as_deref(), Some("instance web/1"));
        assert_eq!(view::which(&report, None), Ok(deciding), "{text}");
    }
}

/// By name, the smaller miss comes first.
#[test]
fn the_miss_that_is_listed_first_decides() {
    let report = mean_times(&WIKI.must_replace("objectives: {", "objectives: {back: {rto: 5 h, of: writers}, "));
    let text = view::answer(&report, false);
    assert_says(&text, &["2 of 2 objectives missed", "--timeline \"primary db/1\""]);
    assert!(super::line(&text, "  FAIL  ").contains("kept"), "{text}");
}

/// The wiki has the failure with the most impact, but no part in these objectives.
#[test]
fn an_annual_miss_shows_the_failure_that_causes_it() {
    let scenario = "
hadr: 1
places: {dc: {failures: {}}}
study: {year: {trials: 20}, incidents: {trials: 1}}
services:
  db:
    backups: {nightly: {every: 1 day, keep: 2 days}}
    corruptions: {ransomware: {mtbf: 20 years, noticed_after: {exponential: 1 day}}}
  mail: {}
  wiki: {mttr: 30 days}
users: {staff: {count: 1, enter: db}, readers: {count: 1, enter: mail}, writers: {count: 5000, enter: wiki}}
";
    for (objective, words) in
        [("{total_loss: once in 1000 years}", "ransomware"), ("{availability: 99.999%, of: readers}", "mail/1")]
    {
        let report = super::simulate(&format!("{scenario}objectives: {{annual: {objective}}}"));
        assert_eq!(report.objectives[0].verdict, Held::Missed);
        assert!(view::which(&report, None).unwrap().contains(words), "{}", view::answer(&report, false));
    }
}

#[test]
fn so_does_one_that_a_managed_service_causes() {
    let report = super::simulate(
        "hadr: 1
study: {year: {trials: 4}, incidents: {trials: 1}}
services: {app: {instances: 3, needs: login}, login: {sla: 99 %}}
users: {staff: {count: 1, enter: app}}
objectives: {annual: {availability: 99.9%}}",
    );
    assert_eq!(view::which(&report, None).unwrap(), "service login");
}

/// A health check of `web` takes 21 to 31 s, so only random trials miss 28 s. With mean times, nothing is missed, and
/// the 59 min of the wiki are nearest to their limit.
#[test]
fn the_plan_and_the_timeline_show_a_miss_that_only_random_trials_have() {
    let text = "{hadr: 1, places: {dc: {failures: {}}}, study: {year: {trials: 1}, incidents: {trials: 100}},
        services: {web: {instances: 2}, wiki: {health_check: none, mttr: {uniform: [59 min, 59 min]}}},
        users: {staff: {count: 10, enter: web}, writers: {count: 500, enter: wiki}},
        objectives: {back: {rto: 28 s, of: staff}, slow: {rto: 1 h, of: writers}}}";
    assert_eq!(view::which(&mean_times(text), None), Ok("instance wiki/1"));
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), text).unwrap();
    assert_says(&hadr_in(directory.path(), "run s.yaml").exits(4).stdout, &["--timeline \"instance web/1\""]);
    assert_says(&hadr_in(directory.path(), "plan s.yaml").exits(0).stdout, &["Recovery plan: instance web/1"]);
    let timeline = hadr_in(directory.path(), "run s.yaml --timeline").exits(4);
    assert_says(&timeline.stdout, &["instance web/1 fails"]);
    assert_eq!(timeline.stderr, "note: the design misses the objective `back`: see `hadr run`\n");
}

/// `erp` is back after 2 h and the wiki after 12 h, but only `erp` is late.
#[test]
fn a_missed_rto_is_shown_at_its_deadline() {
    let report = mean_times(
        "
hadr: 1
places: [prod, dr]
people: {team: {count: 1, notice: 0 s, decide: 0 s}}
services:
  erp: {tier: 1, in: prod, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 2 h, decided_by: team}}
  wiki: {like: erp, tier: 2, restore: {duration: 10 h}}
users: {staff: {count: 10, enter: erp}, writers: {count: 500, enter: wiki}}
objectives: {urgent: {rto: 90 min, after: disaster, of: erp}}
",
    );
    assert_eq!(opening(&report), ("disaster prod".into(), Some(5400.0)));
    assert_says(&view::timeline(&report, None, false, false).unwrap(), &["At 1:30:00, the RTO of “urgent” expires"]);
    assert_says(&Svg::new(Chart::new(&report, Format::Svg).timeline(None)).words(), &["misses RTO 90 min for erp"]);
}

/// The users reach the small pool only when the health check reacts, after 10 min.
#[test]
fn an_overload_is_shown_once_the_load_has_arrived() {
    let text = "
hadr: 1
places: [east, west]
services: {web: {in_each: {east: {instances: 4}, west: {instances: 1}}, capacity_each: 400 users}}
users:
  staff: {count: 600, enter: web@east, fallback: web@west, via: {load_balancer: {health_check: {noticed_after: 10 min}}}}
";
    for objectives in ["", "objectives: {room: {utilization: 100%}}"] {
        assert_eq!(opening(&mean_times(&format!("{text}{objectives}"))), ("site east".into(), Some(600.0)));
    }
}

/// The failure of an instance overloads the pool too, but no objective covers it.
#[test]
fn a_design_that_passes_shows_a_failure_that_an_objective_covers() {
    let report = mean_times(
        "{hadr: 1, places: {eu: {zones: 3}}, users: {shop: {count: 1000, enter: web}},
          services: {web: {in: eu, instances: 3, capacity_each: 400 users, overload: refuse, autoscale: {max: 4, target: 85%}}},
          objectives: {back: {rto: 15 min, after: zone}}}",
    );
    assert_eq!(report.objectives[0].verdict, Held::Met);
    assert!(view::which(&report, None).unwrap().starts_with("zone "));
}
