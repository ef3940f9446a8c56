//! Keeps the choices of an import in its scenario, under a key that is left to tools, and reads them for the next import.

use super::document::Json;
use super::{Options, parse};
use hadr_core::phrase::quote;
use hadr_core::text::{HAS_NULL, decode};
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;

const KEY: &str = "x-import";

pub(super) fn write(draft: &mut Draft, options: &Options) {
    let Options { sheets, columns, values, bandwidth, lost_site, ignored, .. } = options;
    let choices = json!({
        "sheets": (!sheets.is_empty()).then_some(sheets),
        "columns": (!columns.is_empty()).then_some(columns),
        "values": (!values.is_empty()).then_some(values),
        "ignored": (!ignored.is_empty()).then_some(ignored),
        "bandwidth": bandwidth,
        "lose": lost_site,
    });
    if choices.as_object().is_some_and(|choices| choices.values().any(|choice| !choice.is_null())) {
        draft.entry(0, KEY, &choices);
    }
}

/// Adds the choices that a scenario keeps, where the options make none.
pub fn add_kept_choices(options: &mut Options, name: &str, scenario: &[u8]) -> Result<(), String> {
    let source = decode(scenario);
    if source.contains('\0') {
        return Err(format!("{} {HAS_NULL}", quote(name)));
    }
    let documents = parse::parse(&source).unwrap_or_default();
    let Some(scenario) = documents.iter().find(|document| document.get("hadr").exists()) else {
        return Err(format!("{} is no scenario: name one that `hadr import` has written", quote(name)));
    };
    let kept = scenario.get(KEY);
    let text = |value: &Json| value.scalar().unwrap_or_default().into_owned();
    let part = |choice: &Json, at: usize| choice.items().get(at).map(text).unwrap_or_default();
    if options.sheets.is_empty() {
        options.sheets.extend(kept.get("sheets").items().iter().map(text));
    }
    let mut columns = Vec::from_iter(kept.get("columns").items().iter().map(|one| (part(one, 0), part(one, 1))));
    // A role that may have several columns keeps its others.
    let repeats = |role: &str| ["needs", "needed-by", "ignore"].contains(&role);
    columns.retain(|(role, column)| {
        options.columns.iter().all(|new| (new.0 != *role || repeats(role)) && (new.1 != *column || column.is_empty()))
    });
    options.kept_columns = columns.len();
    options.columns.splice(..0, columns);
    let mut values =
        Vec::from_iter(kept.get("values").items().iter().map(|one| (part(one, 0), part(one, 1), part(one, 2))));
    values.retain(|(role, value, _)| options.values.iter().all(|new| (&new.0, &new.1) != (role, value)));
    options.values.splice(..0, values);
    options.ignored.extend(kept.get("ignored").items().iter().map(text));
    for (option, key) in [(&mut options.bandwidth, "bandwidth"), (&mut options.lost_site, "lose")] {
        *option = option.take().or(kept.get(key).scalar().map(String::from));
    }
    Ok(())
}
