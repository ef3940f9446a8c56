//! A failure without impact of its own is a finding only if it causes most of the downtime after other failures.

use crate::support::model;
use hadr::Study;
use hadr::results::Metric;

/// The primary changes sites at each outage of its site and never fails back, so once in two months each site
/// causes a failover of 15 s. With the monthly minute of `web`, that gives `site b` a tenth of the downtime.
const ALTERNATING: &str = "
hadr: 1
places:
  a: {failures: {power: {mtbf: 30 days, mttr: 1 min}}}
  b: {failures: {power: {mtbf: 30 days, mttr: 1 min}}}
  c: {failures: {}}
assume: {link: {mtbf: 1000000 years}}
services:
  web: {in: c, mtbf: 30 days, mttr: 1 min, needs: db}
  db: {in: [a, b], instances: 2, failures: {}, failover: {witness: share, replication: async}}
  share: {in: c, failures: {}}
users: {staff: {count: 10, enter: web}}
study: {incidents: {trials: 1}, year: {trials: 4, sampling: plain}}";

#[test]
fn a_minor_cause_is_no_latent_failure() {
    let report = Study::new(&model(ALTERNATING)).run().expect("a report");
    let unavailability = |cause: Option<&str>| {
        let mut rows = report.rows.iter().filter(|row| row.metric == Metric::Unavailability);
        rows.find(|row| row.because.as_deref() == cause).expect("a row").value
    };
    let share = unavailability(Some("site b")) / unavailability(None);
    assert!((0.05..0.5).contains(&share), "{share}");
    assert!(report.rows.iter().all(|row| row.when != "site b" || row.metric == Metric::PeakLoad));
    assert!(report.findings.iter().all(|finding| !finding.text.contains("no impact alone")), "{:?}", report.findings);
}
