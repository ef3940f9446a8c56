//! Services that no user reaches.

use crate::event::Subject;
use crate::results::topology::Usage;
use crate::results::weakness::WeaknessKind;
use crate::results::{Finding, Report};
use crate::scenario::{Design, without_place};

/// Adds a finding, second at the latest: a forgotten dependency makes every figure optimistic.
pub(in crate::study) fn report_unreached(report: &mut Report, design: &Design) {
    let services = report.topology.iter().flat_map(|topology| &topology.services);
    let mut names = services.filter(|service| service.usage == Usage::Unreached).map(|service| service.name.clone());
    let Some(first) = names.next() else { return };
    let path = format!("services.{}", without_place(&first));
    let weakness = WeaknessKind::Unreached { others: names.collect() }.of(Subject::service(&first), path);
    let finding = Finding { line: design.line(&weakness.path), ..report.new_finding(weakness) };
    report.findings.insert(report.findings.len().min(1), finding);
}
