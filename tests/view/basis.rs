//! What each figure rests on, against arithmetic, in the JSON and in every view.

use super::saved;
use crate::support::{
    MustReplace, RunOptions, SHIPPED_BASELINES, Tolerance, assert_near, assert_omits, assert_says, baseline, files,
    hadr, read, read_text, run, run_with,
};
use hadr::results::{Metric, Report};
use hadr::view;
use hadr_results::estate::is_estate;
use hadr_results::figure::basis::{AssumedKind, Basis};
use hadr_scenario::PRODUCTS;
use serde_json::{Value, json};

const MINUTE: f64 = 60.0;
const YEAR_MINUTES: f64 = 365.25 * 24.0 * 60.0;

const MANUAL: &str = "
    hadr: 1
    places: [main, dr]
    users: {staff: {count: 500, enter: db}}
    services: {db: {in: [main, dr], failover: {decided_by: dba, promotion: 7 min, failback: immediate}}}
    people: {dba: {decide: 10 min}}
    objectives: {site loss: {rto: 18 min, after: site}}";

const PAIR: &str = "
    hadr: 1
    users: {staff: {count: 500, enter: db}}
    services: {db: {instances: 2, failover: {like: patroni}}}
    objectives: {back: {rto: 5 min}}";

fn basis(report: &Report) -> &Basis {
    report.objectives[0].basis.as_ref().expect("a basis")
}

/// `parts` are (key, seconds), the largest first.
#[track_caller]
fn assert_sum(report: &Report, stated: f64, parts: &[(&str, f64)]) {
    let basis = basis(report);
    let rounded = |seconds: f64| (100.0 * seconds).round() / 100.0;
    let found: Vec<(&str, f64)> = basis.parts.iter().map(|part| (&*part.key, rounded(part.value))).collect();
    assert_eq!((rounded(basis.stated), &found[..], basis.other), (stated, parts, 0.0));
}

#[test]
fn a_default_that_decides_a_miss_is_named_in_every_view() {
    const LINE: &str = "5 min to notice (default";
    let report = run_with(MANUAL, &[]);
    assert_sum(&report, 17.0 * MINUTE, &[("people.dba.notice", 5.0 * MINUTE)]);

    let json: Value = serde_json::from_str(&view::json(&report)).unwrap();
    let part = &json["objectives"][0]["basis"]["parts"][0];
    assert_eq!([&part["kind"], &part["key"]], [&json!("time"), &json!("people.dba.notice")]);
    #[cfg(feature = "charts")]
    assert_says(&view::page(&report), &["<h3>Not from your file</h3>", "<code>people.dba.notice</code>"]);
    let again: Report = serde_json::from_value(json).unwrap();
    assert!(again == report);

    let mut texts = vec![view::answer(&again, false), view::full(&again, false), view::markdown(&again)];
    texts.push(view::reason::explained(&again, &again.objectives[0]));
    #[cfg(feature = "charts")]
    texts.extend([view::page(&again), hadr_view::explained_verdicts(&again).0.to_string()]);
    for text in texts {
        let terms = ") + 10 min to decide + 7 min promotion";
        assert_says(
            &text.replace("\\+", "+").replace("\\(", "(").replace("\\)", ")"),
            &[LINE, terms, "people.dba.notice"],
        );
    }
}

#[test]
fn a_value_is_stated_once_the_file_has_it_unless_it_is_guessed() {
    let stated = "people.dba.notice=5 min";
    let report = run_with(MANUAL, &[stated]);
    assert_sum(&report, 22.0 * MINUTE, &[]);
    let summary = view::answer(&report, false);
    assert_says(&summary, &["5 min to notice + 10 min to decide + 7 min promotion"]);
    assert_omits(&summary, &["(default)", "NOT FROM YOUR FILE"]);

    let report = run_with(MANUAL, &[stated, "people.dba.guessed=[decide]"]);
    assert_sum(&report, 12.0 * MINUTE, &[("people.dba.decide", 10.0 * MINUTE)]);
    assert_says(&view::answer(&report, false), &["10 min to decide (guessed)", "guessed (people.dba.decide)"]);
}

#[test]
fn a_partly_stated_scheduler_has_its_default_detection() {
    let text = "
        hadr: 1
        users: {staff: {count: 50, enter: vm}}
        services: {vm: {runs_on: node, start: 1 min}, node: {instances: 3, reschedule: {evict_after: 2 min}}}
        objectives: {node failure: {rto: 200 s}}";
    assert_sum(&run_with(text, &[]), 3.0 * MINUTE, &[("services.node.reschedule.noticed_after", 50.0)]);
}

#[test]
fn a_health_check_is_stated_only_with_its_interval_and_its_threshold() {
    let text = "
        hadr: 1
        places: [dc1, dc2]
        users: {customers: {count: 1000, enter: web@dc1, fallback: web@dc2, via: {dns: {ttl: 30 s}}}}
        services: {web: {in_each: [dc1, dc2], instances: 3, health_check: {interval: 60 s, unhealthy_threshold: 5}}}
        objectives: {site loss: {rto: 3 min, after: site}}";
    // Half an interval until the first probe, the further intervals, and the timeout of the last probe.
    let detection = |interval: f64, probes: f64| interval / 2.0 + (probes - 1.0) * interval + 4.0;
    let check = "users.customers.via.dns.health_check";
    assert_sum(&run_with(text, &[]), 30.0, &[(check, detection(30.0, 3.0))]);

    let [interval, threshold] = [format!("{check}.interval=60 s"), format!("{check}.unhealthy_threshold=5")];
    let with = |settings: &[&str]| run_with(text, &[&[&*format!("{check}.like=route-53")], settings].concat());
    assert_sum(&with(&[&interval]), 30.0, &[(&format!("{check}.unhealthy_threshold"), detection(60.0, 3.0))]);
    assert_sum(&with(&[&interval, &threshold]), 30.0 + detection(60.0, 5.0), &[]);
}

#[test]
fn a_profile_is_named_and_so_is_the_lack_of_a_measurement() {
    let summary = |settings: &[&str]| view::answer(&run_with(PAIR, settings), false);
    assert_says(&summary(&[]), &["detection, from the profile patroni (services.db.failover.detect)"]);
    let promotion = ["services.db.failover.like=active-passive", "services.db.failover.promotion=10 s"];
    assert_says(
        &summary(&promotion),
        &[
            "11 s detection (default) + 10 s promotion",
            "from the unmeasured profile active-passive (services.db.failover.detect)",
        ],
    );
    // This profile leaves the promotion to the language.
    let report = run_with(PAIR, &promotion[..1]);
    let profiles: Vec<_> = basis(&report).parts.iter().map(|part| part.profile.is_some()).collect();
    assert_eq!(profiles, [true, false]);
}

#[test]
fn the_measured_products_are_those_of_the_manual() {
    let manual = read_text("docs/reference/products.md");
    let sentence = super::line(&manual, "compared with the real product");
    for product in PRODUCTS.iter() {
        let name = format!("`{}`", product.name);
        let has_mark =
            manual.lines().any(|row| row.starts_with(&format!("| {name} |")) && row.contains("**measured**"));
        assert_eq!(product.is_measured(), has_mark || sentence.contains(&name), "{name}");
    }
}

#[test]
fn a_default_lag_is_the_assumed_part_of_a_data_loss() {
    let text = PAIR.must_replace("rto: 5 min", "rpo: 1 min");
    let lag = "services.db.failover.replication.asynchronous.lag";
    assert_sum(&run_with(&text, &[]), 0.0, &[(lag, 1.0)]);
    assert_sum(&run_with(&text, &[&format!("{lag}=4 s")]), 4.0, &[]);
}

#[test]
fn the_writes_that_a_replica_has_missed_are_not_assumed() {
    let text = "
        hadr: 1
        places: [a, b]
        users: {staff: {count: 10, enter: db}}
        services: {db: {in: a, failover: {decided_by: on-call}, copies: {dr: {in: b, lag: 1 min}}}}
        incidents: {apart: [{at: 1 h, cut: a to b, for: 9 h}, {at: 2 h, destroy: a}]}
        objectives: {writes: {rpo: 2 h, after: apart}}";
    let report = run_with(text, &[]);
    assert_eq!(basis(&report).assumed, 0.0);
    assert_near!(basis(&report).total(), 61.0 * MINUTE, Tolerance::Absolute(1.0), "an hour apart, and the lag");
}

#[test]
fn an_annual_figure_keeps_the_assumed_site_and_detection_apart() {
    let text = "
        hadr: 1
        users: {visitors: {rate: 100 requests/s, enter: isp}}
        services:
          isp: {instances: 2, failures: {outage: {mtbf: 796 h, mttr: 4 h}}, needs: core}
          core: {failures: {crash: {mtbf: 100000 h, mttr: 8 h}}}
        study: {year: {precision: 3%}}";
    let report = run(&baseline(text), &RunOptions::default());
    let total = report.rows.iter().find(|row| row.metric == Metric::Unavailability && row.because.is_none()).unwrap();
    let basis = total.basis.as_deref().expect("a basis");
    let assumed = |kind| basis.parts.iter().filter(|part| part.kind == kind).map(|part| part.value).sum::<f64>();

    // Each part has a larger sampling error than their sum.
    let tolerance = Tolerance::Relative(0.15);
    assert_near!(basis.stated, 0.005 * 0.005 + 8.0 / 100_008.0, tolerance, "both providers, or the core");
    assert_near!(assumed(AssumedKind::Site), 14.0 / (43.0 * YEAR_MINUTES / 60.0), tolerance, "the site");
    // Each failure of a provider takes half of the users down for the 26 s of the default health check.
    assert_near!(assumed(AssumedKind::Time), 2.0 * 0.5 * 26.0 / (800.0 * 3600.0), tolerance, "detection");
    assert_near!(basis.total(), total.value, Tolerance::Relative(1e-6), "the sum");
    // The site makes up a quarter of the downtime, which is too little for the summary.
    assert_omits(&view::answer(&report, false), &["assume.site.mtbf"]);
    #[cfg(feature = "charts")]
    assert_says(
        &view::page(&report),
        &["Site failures, which make up part of the annual figures <code>assume.site.mtbf"],
    );
    for text in [view::full(&report, false), view::markdown(&report)] {
        assert_says(&text, &["Downtime of visitors: ", "min assumed: site failures "]);
    }
}

#[test]
fn an_sla_is_stated_in_full_and_planned_work_stays_apart() {
    let text = "
        hadr: 1
        places: {cloud: {failures: {}}}
        users: {staff: {count: 10, enter: web}}
        services: {web: {failures: {}, needs: db}, db: {sla: 99.9%}}
        maintenance: {patching: {of: web, every: 30 days, duration: 1 h, only_if: always}}
        objectives: {all: {availability: 99%}, unplanned: {availability: {at_least: 99%, planned: excluded}}}";
    let report = run(&read(text, &[]).designs[0], &RunOptions::default());
    let [all, unplanned] = [0, 1].map(|number| report.objectives[number].basis.as_ref().expect("a basis"));
    assert_eq!((all.assumed, unplanned.assumed, unplanned.planned), (0.0, 0.0, 0.0));
    assert_near!(all.stated, 0.001, Tolerance::Relative(0.15), "the SLA");
    assert_near!(all.planned, 1.0 / (30.0 * 24.0), Tolerance::Relative(0.05), "an hour a month");
}

/// Every finite recovery time, data loss and annual figure above zero has a basis, which adds up to it.
#[track_caller]
fn assert_adds_up(name: &str, report: &Report) {
    for objective in &report.objectives {
        let is_divided = !matches!(objective.metric, Metric::Utilization | Metric::DoneAfter | Metric::CommitDelay)
            && !is_estate(report);
        let basis = objective.basis.as_ref();
        assert_eq!(basis.is_some(), is_divided && objective.value.is_normal(), "{name}: {}", objective.name);
        if let Some(basis) = basis {
            // A verdict rounds a percentile up by at most 0.5%.
            assert_near!(basis.total(), objective.value, Tolerance::Relative(0.006), "{name}: {}", objective.name);
            let parts: f64 = basis.parts.iter().map(|part| part.value).sum();
            assert!((parts - basis.assumed).abs() <= 1e-9 * objective.value, "{name}: {basis:?}");
        }
    }
    for row in &report.rows {
        if let Some(basis) = row.basis.as_deref() {
            assert_near!(basis.total(), row.value, Tolerance::Relative(1e-6), "{name}: {}", row.of);
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn stated_and_assumed_add_up_in_every_template_and_shipped_scenario() {
    let templates = files("src/hadr/cli/templates", ".yaml");
    assert!(templates.len() > 10);
    for path in templates {
        let name = path.file_stem().unwrap().to_string_lossy();
        let text = hadr(&format!("init {name} -o -")).exits(0).stdout;
        let report = run(&read(&text, &["study.year.trials=4"]).designs[0], &RunOptions::default());
        assert_adds_up(&name, &report);
        for objective in report.objectives.iter().filter(|objective| !objective.is_annual()) {
            assert!(objective.basis.as_ref().is_none_or(|basis| basis.other == 0.0), "{name}: {}", objective.name);
        }
    }
    for (path, report) in SHIPPED_BASELINES.iter() {
        assert_adds_up(&path.to_string_lossy(), report);
    }
}

#[test]
fn a_result_of_an_earlier_release_has_no_basis() {
    for release in ["v0.6", "v0.9"] {
        let report = saved(&format!("tests/stored/{release}/finished/study-result.json"));
        assert!(!report.objectives.is_empty());
        assert_omits(&view::full(&report, false), &["stated + ", "all stated", "all assumed", "Downtime of "]);
    }
}

#[test]
fn the_wait_for_a_deep_check_is_stated_only_with_each_key_that_decides_it() {
    // The other site fails its DNS check during the 30 s of the database's failover, and has to pass it again.
    let text = read_text("tests/fixtures/rows/two-datacenters.yaml");
    let assumed_keys = |settings: &[&str]| -> Vec<String> {
        let report = run_with(&text, settings);
        let verdict = report.objectives.iter().find(|verdict| verdict.name == "site loss").unwrap();
        verdict.basis.as_ref().unwrap().parts.iter().map(|part| part.key.clone()).collect()
    };
    assert_eq!(assumed_keys(&[]), ["services.web.health_check.deep"]);

    let mut settings = vec!["services.web.health_check.deep=true"];
    let keys = assumed_keys(&settings);
    assert!(matches!(&keys[..], [key] if key.ends_with("via.dns.health_check.healthy_threshold")), "{keys:?}");

    settings.push("users.a users.via.dns.health_check.healthy_threshold=3");
    settings.push("users.b users.via.dns.health_check.healthy_threshold=3");
    assert_eq!(assumed_keys(&settings), [""; 0]);
}
