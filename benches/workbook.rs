//! The CPU time of writing the workbook of an estate, without its study. The target is 2 s for 1,000 applications.
//!
//! An argument sets another number of applications.

mod support;

use hadr::{Model, Study};
use std::error::Error;

fn main() -> Result<(), Box<dyn Error>> {
    let applications = support::arguments().first().map_or(Ok(1000), |count| count.parse())?;
    let model = Model::parse("estate.yaml", estate(applications))?;
    let report = Study::new(&model).trials(0).run()?;
    assert!(report.exceeded_limits.is_empty(), "the study is complete");
    let start = process_seconds();
    let bytes = hadr::view::workbook(&report)?;
    let seconds = process_seconds() - start;
    let kilobytes = bytes.len() / 1000;
    println!("{applications} applications, {} failures: {seconds:.2} CPU s, {kilobytes} kB", report.losses.len());
    Ok(())
}

/// Each application has users with a price, and needs the one with half its number. Each tier has an RTO and an RPO.
fn estate(applications: usize) -> String {
    let mut text = "hadr: 1\nplaces: [prod, dr]\npeople: {team: {count: 40}}\nservices:\n".to_owned();
    let mut users = String::new();
    let mut tiers = vec![Vec::new(); 3];
    for number in 1..=applications {
        let needs = if number > 1 { format!("app-{}", number / 2) } else { String::new() };
        let failover = "{decided_by: team, promotion: 20 min, replication: {asynchronous: {lag: 5 min}}}";
        text += &format!("  app-{number}: {{in: [prod, dr], needs: [{needs}], failover: {failover}}}\n");
        users += &format!("  users-{number}: {{count: 10, enter: app-{number}, downtime_cost: $100/h}}\n");
        tiers[3 * (number - 1) / applications].push(format!("app-{number}"));
    }
    text += &format!("users:\n{users}objectives:\n");
    for (tier, names) in (1..).zip(tiers) {
        text +=
            &format!("  tier {tier}: {{rto: {} h, rpo: 1 h, after: disaster, of: [{}]}}\n", 4 * tier, names.join(", "));
    }
    text + "study: {year: {trials: 2, horizon: 1 month, sampling: plain}}\n"
}

/// The CPU time of all threads, since the writer starts one for each sheet. Outside Linux it is wall-clock time.
fn process_seconds() -> f64 {
    const TICKS_PER_SECOND: f64 = 100.0;
    let Ok(statistics) = std::fs::read_to_string("/proc/self/stat") else { return support::wall_seconds() };
    let user_and_system = statistics.split(' ').skip(13).take(2);
    user_and_system.map(|ticks| ticks.parse::<f64>().expect("a count of ticks")).sum::<f64>() / TICKS_PER_SECOND
}
