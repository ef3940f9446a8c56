//! The fitted figures, against arithmetic and against logs drawn from known rates.

use super::*;
use crate::support::{assert_near, assert_omits, assert_says, max_standard_errors};
use hadr_results::figure::amount::YEAR;
use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;
use rand_distr::{Distribution, Exp, LogNormal};

/// 2021-01-01 in Unix time.
const START: f64 = 1_609_459_200.0;
const TWO_YEARS: &str = "from 2021-01-01; until 2023-01-01";

/// Rows of (subject, day, hours). An open one has infinite hours.
fn log(rows: impl IntoIterator<Item = (String, f64, f64)>) -> String {
    let row = |(subject, day, hours): (String, f64, f64)| {
        let hours = if hours.is_finite() { format!("{hours:.6}") } else { "ongoing".into() };
        format!("{subject},{},{hours}\n", START + day * DAY)
    };
    "host,start,hours\n".to_owned() + &rows.into_iter().map(row).collect::<String>()
}

fn of_web(rows: impl IntoIterator<Item = (f64, f64)>) -> String {
    log(rows.into_iter().map(|(day, hours)| ("web".into(), day, hours)))
}

/// Two years of a host with an MTBF of 1,000 h, and repairs with a median of 2 h and a mean of 2 e^0.5 h.
fn draw(host: &str, random: &mut Xoshiro256PlusPlus) -> Vec<(String, f64, f64)> {
    let uptime = Exp::new(1e-3).expect("a rate");
    let repair = LogNormal::new(2f64.ln(), 1.0).expect("a spread");
    let mut rows = Vec::new();
    let mut hour = uptime.sample(random);
    while hour < 730.0 * 24.0 {
        let hours = repair.sample(random);
        rows.push((host.into(), hour / 24.0, hours));
        hour += hours + uptime.sample(random);
    }
    rows
}

#[test]
fn rates_follow_from_the_count_and_the_exposure() {
    let found = fit(of_web([(100.0, 1.0), (250.0, 2.0), (350.0, 3.0), (500.0, 4.0), (600.0, 20.0)]), TWO_YEARS);
    let rates = found.fits[0].rates.expect("rates");
    let exposure = 730.0 * DAY - 30.0 * HOUR;
    assert_near!(rates.mtbf, exposure / 5.5, TOLERANCE);
    // The 95% and 5% points of chi-squared with 11 degrees of freedom.
    assert_near!(rates.mtbf_interval.0, 2.0 * exposure / 19.675, TOLERANCE);
    assert_near!(rates.mtbf_interval.1, 2.0 * exposure / 4.5748, TOLERANCE);
    assert_eq!((rates.median, rates.mean), (3.0 * HOUR, 6.0 * HOUR));
    assert_eq!(found.warnings, [""; 0]);
}

#[test]
fn a_drawn_log_gives_its_rates_back() {
    let random = &mut Xoshiro256PlusPlus::seed_from_u64(1);
    let rows: Vec<_> = (0..100).flat_map(|host| draw(&format!("srv-{host}"), random)).collect();
    let found = fit(log(rows), &format!("map srv-*=db/*; fleet db=100; {TWO_YEARS}"));
    let rates = found.fits[0].rates.expect("rates");
    let count = found.fits[0].outages as f64;
    // The relative standard errors are 1 / √n for the MTBF, 1.25 / √n for the median and √(e − 1) / √n for the mean.
    let max_error = max_standard_errors(3) / count.sqrt();
    let (low, high) = rates.mtbf_interval;
    assert!((low.midpoint(high) / (1_000.0 * HOUR) - 1.0).abs() < max_error, "{rates:?}");
    assert!((rates.median / (2.0 * HOUR) - 1.0).abs() < 1.25 * max_error, "{rates:?}");
    assert!((rates.mean / (2.0 * 0.5f64.exp() * HOUR) - 1.0).abs() < 1.31 * max_error, "{rates:?}");
    // With so many failures only the drift remains: exp(±1.645 × 0.7) about the observed downtime.
    let (low, high) = found.fits[0].next_year.expect("a prediction").interval;
    for (bound, factor) in [(low, 0.316), (high, 3.163)] {
        assert!((bound / found.fits[0].observed / factor - 1.0).abs() < 0.06, "{bound}");
    }
}

#[test]
fn the_backtest_uses_only_earlier_data() {
    let years = |later: &[(f64, f64)]| {
        let rows = (0..10).map(|month| (f64::from(month) * 36.0, 2.0)).chain(later.iter().copied());
        fit(of_web(rows), TWO_YEARS).fits.remove(0).years
    };
    let calm = years(&[(364.0, 30.0), (500.0, 20.0)]);
    let stormy = years(&[(364.0, 300.0), (500.0, 900.0)]);
    assert_eq!((calm.len(), calm[0].predicted, calm[1].label()), (2, None, "2022"));
    // The outage of the last day of 2021 is still open when 2022 is predicted.
    assert_eq!(calm[1].predicted, stormy[1].predicted);
    assert_eq!((calm[1].observed, calm[1].is_inside(), stormy[1].is_inside()), (20.0 * HOUR, Some(true), Some(false)));
}

#[test]
fn an_empty_duration_is_unknown_unless_the_row_is_open() {
    let fitted = |last: &str| {
        let log =
            format!("date,service,hours,status\n2023-02-06,web,1,\n2023-09-18,web,3,\n2023-10-01,db,9,\n{last}\n");
        let found = fit(log, "from 2023-01-01; until 2024-01-01");
        let web = found.fits.iter().find(|fit| fit.service == "web").expect("a fit");
        (web.outages, web.open, web.total_downtime / HOUR)
    };
    assert_eq!(fitted("2023-12-22,web,,resolved"), (3, 0, 1.0 + 3.0 + 2.0));
    // It counts although the service fails again.
    assert_eq!(fitted("2023-01-10,web,n/a,"), (3, 0, 1.0 + 3.0 + 2.0));
    for open in ["2023-12-22,web,,ongoing", "2023-12-22,web,ongoing,"] {
        assert_eq!(fitted(open), (3, 1, 1.0 + 3.0 + 240.0), "{open}");
    }
}

#[test]
fn an_open_outage_adds_its_elapsed_time_to_the_mean() {
    let found = fit(of_web([(100.0, 4.0), (400.0, 8.0), (729.0, f64::INFINITY)]), TWO_YEARS);
    let rates = found.fits[0].rates.expect("rates");
    assert_eq!((found.fits[0].open, rates.mean), (1, (4.0 + 8.0 + 24.0) / 2.0 * HOUR));
    assert_near!(rates.median, 0.66 * rates.mean, TOLERANCE);
    assert_says(
        &found.warnings.join(" "),
        &["Too little data: the figures of `web` rest on 2 outages", "1 open outage"],
    );
}

#[test]
fn without_outages_there_is_only_a_bound() {
    let fitted = try_fit(SHOP, of_web([(-50.0, 1.0)]), TWO_YEARS).expect("a fit");
    let found = fitted.report.calibration.expect("a fit");
    assert_eq!((&*fitted.scenario, found.fits[0].rates), (SHOP, None));
    assert_near!(found.fits[0].mtbf_bound, 730.0 * DAY / 1.9207, TOLERANCE);
    assert_says(&found.warnings[0], &["Too little data: `web` has no outage in the period"]);
}

#[test]
fn the_fleet_includes_hosts_that_never_failed() {
    let rows = log((0..6).map(|host| (format!("srv-{host}"), f64::from(100 + host / 2 * 250), 1.0)));
    assert_says(&refusal(&rows, "map srv-*=web/*"), &["6 hosts, but `web` has 2 instances", "`--fleet web=N`"]);
    let found = fit(&rows, &format!("map srv-*=web/*; fleet web=50; {TWO_YEARS}"));
    assert_near!(found.fits[0].rates.expect("rates").mtbf, (50.0 * 730.0 * DAY - 6.0 * HOUR) / 6.5, TOLERANCE);
    assert_says(&found.warnings.join(" "), &["100% of the failures of `web/*` start within 5 min", "too narrow"]);
}

#[test]
fn implausible_logs_are_flagged() {
    let warnings = |log: String| fit(log, TWO_YEARS).warnings.join(" ");
    let tickets = |days: f64| of_web((0..73).map(|number| (f64::from(number) * 10.0, 24.0 * days)));
    assert_says(&warnings(tickets(1.0)), &["`web` appears down 10% of the time", "ticket lifetimes"]);
    assert_says(&refusal(tickets(11.0), TWO_YEARS), &["appears down 100% of the time", "ticket lifetimes"]);
    let early = of_web((0..10).map(|number| (f64::from(number) * 30.0, 1.0)));
    assert_says(&warnings(early), &["is falling: 10 outages in the first half of the period, 0 in the second"]);
    let jira = fit("Created,Resolved\n2024-01-01 10:00,2024-01-01 11:00", "").warnings.join(" ");
    assert_says(&jira, &["`Created` is when a ticket was opened", "the period is only 24 h"]);
}

#[test]
fn the_fitted_scenario_reproduces_the_observed_downtime() {
    let scenario =
        "hadr: 1\nplaces: {home: {failures: {}}}\nstudy: {year: {trials: 20, horizon: 2 years, sampling: plain}}
services: {web: {failures: {}, needs: db}, db: {failures: {}}, mail: {mtbf: 99 h, mttr: 1 h}}
users: {shop: {count: 1, enter: web}, staff: {count: 1, enter: mail}}";
    let simulate = |scenario: &str, log: &str, flags: &str| {
        let model = model(scenario);
        let options = options(&format!("{flags}; {TWO_YEARS}"));
        Study::new(&model).trials(0).threads(1).fit(&[("log", log.as_bytes())], &options).expect("a fit")
    };
    let rows = |subject: &'static str| (0..73).map(move |number| (subject.to_owned(), f64::from(number) * 10.0, 2.0));
    let observed = 146.0 * HOUR * YEAR / (730.0 * DAY);
    let first = simulate(scenario, &log(rows("db")), "affected 50%");
    let users = &first.report.calibration.as_ref().expect("a fit").users;
    assert_eq!((users[0].before, users[1].observed), (Some(0.0), None));
    assert_near!(users[0].observed.expect("observed downtime"), observed / 2.0, TOLERANCE);
    // 1,460 outages are simulated, so the standard error is 1 / √1,460.
    assert!((users[0].fitted / (observed / 2.0) - 1.0).abs() < max_standard_errors(1) / 1_460_f64.sqrt(), "{users:?}");

    // The earlier fit is no part of `before`, and outages that overlap count once in `observed`.
    let shorter = |subject, hours| rows(subject).map(move |(subject, day, _)| (subject, day, hours));
    let all = log(rows("db").chain(shorter("web", 1.0)).chain(shorter("mail", 1.5)));
    let second = simulate(&first.scenario, &all, "").report.calibration.expect("a fit");
    assert_eq!(second.users[0].before, Some(0.0));
    assert_near!(second.users[0].observed.expect("observed downtime"), observed, TOLERANCE);
    let warnings = ["`db` and `web` overlap, but are simulated as independent, which adds 50%", "downtime of `staff`"];
    assert_says(&second.warnings.join(" "), &warnings);
}

#[test]
fn the_affected_share_scales_every_annual_downtime() {
    let figures = |flags: &str| {
        let found = fit(of_web([(100.0, 8.0), (500.0, 8.0)]), &format!("{TWO_YEARS}; {flags}")).fits.remove(0);
        let [next, tested] =
            [found.next_year, found.years[1].predicted].map(|prediction| prediction.expect("a prediction"));
        [found.observed, found.years[1].observed, next.interval.1, tested.interval.1]
    };
    assert_eq!(figures("affected 50%"), figures("").map(|all| all / 2.0));
}

#[test]
fn hosts_that_are_mapped_to_a_whole_service_are_flagged() {
    let rows = log((0..6).map(|host| (format!("srv-{host}"), f64::from(50 + host * 120), 1.0)));
    let warnings = |flags: &str| fit(&rows, &format!("{flags}; {TWO_YEARS}")).warnings.join(" ");
    assert_says(&warnings("map srv-*=web"), &["`srv-*` matches 6 subjects", "srv-*=web/*"]);
    assert_omits(&warnings("map srv-*=web/*; fleet web=6"), &["subjects"]);
}
