//! Finds the keys of the reasons in the scenario file.

use crate::results::ReportBuilder;
use crate::scenario::Design;

pub(in crate::study) fn locate_keys(report: &mut ReportBuilder, design: &Design) {
    for key in report.reasons_mut().flat_map(|reason| reason.keys_mut()) {
        key.line = design.line(&key.path);
    }
}
