//! Generated systems in which places and servers are destroyed.

use crate::support::{MustReplace, RunOptions, baseline, figure, run_failures, sample_size};
use hadr::results::Metric;

/// Replacements that make the events of incidents destroy data. Only some systems have each event.
const DESTRUCTIONS: [(&str, &str); 3] =
    [("outage:", "destroy:"), ("crash: s1", "destroy: s1"), ("crash: host/1", "destroy: host/1")];
/// The setting of the links that get a bandwidth and an SLA. Only some systems have such a link.
const LATENCY: &str = ", latency: 20 ms";

/// A generated system whose site outages and some of whose server failures destroy data. Backups are in its last site.
pub fn scenario(seed: u64) -> String {
    let mut text = super::system(seed);
    let vault = ["road", "dale"].into_iter().find(|site| text.contains(site)).unwrap_or("hill");
    for (event, destruction) in DESTRUCTIONS {
        text = text.replace(event, destruction);
    }
    text.must_replace("mttr: 2 h}", "mttr: 2 h, destroys: true}")
        .must_replace("nightly: {", &format!("nightly: {{in: {vault}, "))
        .must_replace_first("restore: {", &format!("restore: {{to: {vault}, "))
}

/// Adds data that takes hours to copy, corruption at random times, and links that state an SLA to `scenario`.
pub fn with_data(seed: u64) -> String {
    let data = "data: {size: 2 TB, throughput: 1 TB/h, rebuild_throughput: 100 MB/s}";
    let corruptions = "corruptions: {attack: {mtbf: 20 days, noticed_after: {exponential: 6 h}}}";
    scenario(seed)
        .must_replace("backups: {", &format!("{data}, {corruptions}, backups: {{"))
        .replace(LATENCY, &format!("{LATENCY}, bandwidth: 1 Gbit/s, sla: 99.5%"))
}

#[test]
fn each_optional_replacement_matches_some_system() {
    let systems: String = (0..16).map(super::system).collect();
    for pattern in DESTRUCTIONS.map(|(event, _)| event).into_iter().chain([LATENCY]) {
        assert!(systems.contains(pattern), "no system has {pattern:?}");
    }
}

#[test]
fn large_data_and_random_corruption_keep_the_invariants_sampled() {
    super::check_all(sample_size(4, 24), with_data, &super::check_system);
}

#[test]
fn destruction_keeps_the_invariants_and_recovers_whatever_survives_sampled() {
    super::check_all(sample_size(4, 16), scenario, &super::check_system);
}

/// The two figures are computed independently: one from the placement, the other by a trial.
#[test]
fn a_simulated_disaster_loses_all_data_exactly_if_no_copy_survives_sampled() {
    super::check_all(sample_size(10, 40), super::system, &|seed, text| {
        let text = format!("{text}\nobjectives: {{data: {{rpo: {{at_most: 1 h, after: disaster}}}}}}");
        let options =
            RunOptions { trials: Some(0), threads: 1, only: Some("disaster hill".into()), ..RunOptions::default() };
        let report = run_failures(baseline(&text), &options);
        let hill = report.disasters.iter().find(|disaster| disaster.site == "hill").expect("every site is listed");
        for loss in &hill.services {
            let simulated = figure(&report, "disaster hill", &loss.service, Metric::DataLost);
            assert_eq!(simulated.is_infinite(), loss.mean.is_infinite(), "system {seed}: {simulated} for {loss:?}");
        }
    });
}
