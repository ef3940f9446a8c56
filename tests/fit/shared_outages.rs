//! A row that names several services is one outage of all of them.

use super::{HOUR, options, try_fit};
use crate::support::Tolerance::Relative;
use crate::support::{assert_near, assert_omits, assert_says, max_standard_errors, model, read};
use hadr::Study;
use hadr::scenario::Design;

const YEAR_2025: &str = "from 2025-01-01; until 2026-01-01";

/// Twenty outages in 2025 for each kind of row, which has its subjects, and the hours of its start and its end.
fn log(kinds: &[(&str, u32, u32)]) -> String {
    let mut log = "start,end,components\n".to_owned();
    for day in (1..=10).flat_map(|month| [5, 20].map(|day| format!("2025-{month:02}-{day:02}"))) {
        for (subjects, start, end) in kinds {
            log += &format!("{day} {start:02}:00,{day} {end:02}:00,{subjects}\n");
        }
    }
    log
}

/// Each outage of a design, as `service: name (other services)`.
fn outages(design: &Design) -> Vec<String> {
    let mut all = Vec::new();
    for (service, stated) in &design.scenario.services {
        for (name, outage) in &stated.outages {
            let also = Vec::from_iter(outage.also.iter().map(|other| other.0.as_str()));
            all.push(format!("{service}: {name} ({})", also.join(", ")));
        }
    }
    all
}

const THREE: &str = "hadr: 1
services: {api: {sla: 100%}, db: {sla: 100%}, web: {sla: 100%}}
users:
  of api: {count: 1, enter: api}
  of db: {count: 1, enter: db}
  of web: {count: 1, enter: web}
  of both: {count: 1, enter: web, needs: api}
  of all: {count: 1, enter: web, needs: [api, db]}
study: {year: {trials: 20, horizon: 10 years, sampling: plain}}";

/// On each of 20 days, `api` is down from 10:00 to 14:00, `db` from 13:00 to 15:00, and `web` with both of them and from
/// 20:00 to 21:00.
#[test]
fn the_fitted_scenario_has_the_downtime_of_each_service_and_of_each_combination() {
    let log = log(&[("web; api", 10, 14), ("web; db", 13, 15), ("web", 20, 21)]);
    let model = model(THREE);
    let fitted = Study::new(&model).trials(0).threads(1).fit(&[("log.csv", log.as_bytes())], &options(YEAR_2025));
    let found = fitted.unwrap().report.calibration.unwrap();
    for (users, daily_hours) in [("of api", 4.0), ("of db", 2.0), ("of web", 6.0), ("of both", 6.0), ("of all", 6.0)] {
        let row = found.users.iter().find(|row| row.of == users).unwrap();
        let observed = 20.0 * daily_hours * HOUR * 365.25 / 365.0;
        assert_near!(row.observed.unwrap(), observed, Relative(1e-4));
        // The prior adds half an outage to the 40 of `web`, and each user sees at least 4,000 simulated outages.
        assert_near!(row.fitted, observed * 40.5 / 40.0, Relative(max_standard_errors(5) / 4000_f64.sqrt()));
    }
    assert_omits(&found.warnings.join(" "), &["overlap", "no downtime"]);
}

#[test]
fn a_later_fit_replaces_the_outages_of_an_earlier_one() {
    let refit = |scenario: &str, kinds: &[(&str, u32, u32)]| try_fit(scenario, log(kinds), YEAR_2025).unwrap();
    let apart = refit(THREE, &[("api", 1, 2), ("web", 3, 4)]);
    assert_eq!(outages(apart.model.design()), ["api: history ()", "web: history ()"]);
    let shared = refit(&apart.scenario, &[("api; web", 1, 2)]);
    assert_eq!(outages(shared.model.design()), ["api: history (web)"]);
    assert_eq!(refit(&shared.scenario, &[("api; web", 1, 2)]).scenario, shared.scenario);
    let alone = refit(&shared.scenario, &[("web", 1, 2)]);
    assert_eq!(outages(alone.model.design()), ["web: history ()"]);
    assert_says(&alone.report.calibration.unwrap().warnings.join(" "), &["fit the log of `api` again"]);
}

#[test]
fn no_heir_inherits_a_shared_outage() {
    let scenario = "hadr: 1
services: {api: {instances: 2}, web: {like: api}, mail: {like: api}}
users: {u: {count: 1, enter: mail}}";
    for (alone, expected) in [
        ("api", ["api: history ()", "web: history (api)"]),
        ("web", ["web: history ()", "web: history with api (api)"]),
    ] {
        let fitted = try_fit(scenario, log(&[("api; web", 1, 2), (alone, 3, 4)]), YEAR_2025).unwrap();
        assert_eq!(outages(fitted.model.design()), expected);
    }
}

#[test]
fn a_variant_keeps_a_shared_outage_for_the_services_that_it_has() {
    let scenario = "hadr: 1
services: {api: {}, web: {}, mail: {}}
users: {u: {count: 1, enter: mail}}
what_if: {no api: {services: {api: null}}, no web: {services: {web: null}}}";
    let log = log(&[("api; web", 1, 2), ("web", 3, 4)]);
    let fitted = try_fit(scenario, &log, YEAR_2025).unwrap().scenario;
    for text in [&fitted, &try_fit(&fitted, &log, YEAR_2025).unwrap().scenario] {
        let designs = read(text, &[]).designs;
        assert_eq!(outages(&designs[0]), ["api: history (web)", "web: history ()"]);
        assert_eq!(outages(&designs[1]), ["web: history ()", "web: history with api ()"]);
        assert_eq!(outages(&designs[2]), ["api: history ()"]);
    }
}

#[test]
fn an_outage_is_shared_only_with_whole_services_that_serve_requests() {
    for (also, error) in [("mial", "mial"), ("web/1", "is one instance"), ("node", "hosts serve no requests")] {
        let text = format!(
            "hadr: 1
services:
  node: {{instances: 2}}
  web: {{runs_on: node}}
  api: {{outages: {{bug: {{mtbf: 1 year, mttr: 1 h, also: {also}}}}}}}
users: {{u: {{count: 1, enter: web, needs: api}}}}"
        );
        let Err(problems) = crate::support::try_read(&text, &[]) else { panic!("{also} is accepted") };
        assert_says(&problems.render(false), &[error]);
    }
}
