//! A row for each value that the scenario omits.

use super::sheet::Sheet;
use hadr_results::Report;

pub(super) fn sheet(report: &Report) -> Sheet {
    let mut sheet = Sheet::new(
        "Assumptions",
        "The values that the scenario omits, as one would write them there. The key assumptions come first.",
    );
    let (decisive, others): (Vec<_>, Vec<_>) = report.assumed.iter().partition(|assumption| assumption.decides);
    for assumption in decisive.into_iter().chain(others) {
        let row = sheet.row();
        row.text("key", &assumption.path);
        row.text("value", &assumption.value);
        row.text("key assumption", if assumption.decides { "yes" } else { "" });
        row.text("basis", if assumption.assumed { "assumed" } else { "default" });
        row.text("source", &assumption.source);
    }
    sheet
}
