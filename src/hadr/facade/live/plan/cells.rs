//! Reads and writes the cells of the page's table of applications.
//!
//! Each row is a service, and each column is a [`Field`], such as the tier or the RTO. A cell stands for one or more
//! keys of the scenario. As JSON, it has a `value` in the scenario's syntax and a `text` to show. A time also has a
//! `status` if it is a guess, or a requirement that no test has confirmed.

use super::field::Field;
use super::guesses::{self, guess_at, is_same_path};
use super::revision::{BY_HAND, Revision, setting};
use super::{doubts, missing_rtos, needs, protection, targets, tiers};
use hadr_core::phrase::quote;
use hadr_core::value::{Law, Span};
use hadr_results::figure::amount::hours;
use hadr_scenario::Design;
use hadr_scenario::model::{Failover, Replication};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The entry which says that an application needs no such target.
const NO_TARGET: &str = "n/a";

/// A time in the scenario that a cell stands for.
struct TimeCell {
    path: String,
    span: Span,
}

/// A recovery time or a lag, which only a test can confirm.
pub(super) struct MeasuredTime {
    pub application: String,
    pub span: Span,
}

/// Returns the `Entry` of `player/types.js` for each service and field. A service with `in_each`, whose copies are
/// named like `web@east`, is left out, since it has no single row to edit.
pub(super) fn all(design: &Design) -> Value {
    let names = design.scenario.shown_services().map(|(name, _)| name).filter(|name| !name.contains('@'));
    names.map(|name| (name, json!(row(design, name)))).collect()
}

/// Returns the values of all cells, row by row, without their status.
pub(super) fn values(design: &Design) -> Vec<Value> {
    let cells = design.scenario.services.keys().flat_map(|name| row(design, name).into_values());
    cells.map(|mut cell| cell["value"].take()).collect()
}

fn row(design: &Design, name: &str) -> BTreeMap<Field, Value> {
    let service = &design.scenario.services[name];
    let plain = |text: String| json!({"value": text, "text": text});
    let duration = |span: Span| json!({"value": span.to_string(), "text": hours(span.0), "seconds": span.0});
    let mut row = BTreeMap::new();
    row.insert(Field::Tier, plain(service.tier.map_or_default(|tier| tier.to_string())));
    row.insert(Field::Protection, protection::cell(&design.scenario, name));
    row.extend(needs::cell(design, name).map(|cell| (Field::Needs, cell)));
    for (field, kind) in [(Field::Rto, "rto"), (Field::Rpo, "rpo")] {
        if targets::is_editable(design, name, kind) {
            row.insert(field, targets::limit(design, name, kind).map_or(plain(String::new()), duration));
        }
    }
    for field in [Field::Work, Field::Lag, Field::Interval] {
        let Some(TimeCell { path, span }) = time(design, name, field) else { continue };
        let mut cell = duration(span);
        if let Some(guess) = guess_at(design, &path) {
            cell["status"] = json!(if design.former_value(&guess.path).is_some() { "required" } else { "guessed" });
        }
        row.insert(field, cell);
    }
    row
}

/// Returns the value of a cell, as a scenario states it.
pub(super) fn value(design: &Design, name: &str, field: Field) -> Option<String> {
    Some(cell(design, name, field)?["value"].as_str()?.into())
}

/// Returns the value of a cell, unless that is a guess.
pub(super) fn stated(design: &Design, name: &str, field: Field) -> Option<String> {
    if cell(design, name, field)?["status"].is_null() { value(design, name, field) } else { None }
}

/// Whether a cell is a guess, and not a requirement.
pub(super) fn is_guessed(design: &Design, name: &str, field: Field) -> bool {
    cell(design, name, field).is_some_and(|cell| cell["status"] == "guessed")
}

/// Returns the value of a cell in words.
pub(super) fn text(design: &Design, name: &str, field: Field) -> Option<String> {
    Some(cell(design, name, field)?["text"].as_str()?.into())
}

fn cell(design: &Design, name: &str, field: Field) -> Option<Value> {
    design.scenario.services.get(name)?;
    row(design, name).remove(&field)
}

/// Returns the path of the work, the lag or the backup interval for which a cell stands.
pub(super) fn time_path(design: &Design, name: &str, field: Field) -> Option<String> {
    Some(time(design, name, field)?.path)
}

/// Finds the time for which a cell stands. Returns `None` if the service has no such time, or has a distribution there.
fn time(design: &Design, name: &str, field: Field) -> Option<TimeCell> {
    let service = &design.scenario.services[name];
    let (key, law) = match (field, &service.failover) {
        (Field::Work, Some(Failover { takes: Some(total), .. })) => {
            return Some(TimeCell { path: format!("services.{name}.failover.takes"), span: *total });
        }
        (Field::Work, Some(failover)) => ("failover.promotion.duration", &failover.promotion.duration),
        (Field::Work, None) => ("restore.duration", &service.restore.as_ref()?.duration),
        (Field::Lag, Some(failover)) => {
            let Some(Replication::Asynchronous(replication)) = &failover.replication else { return None };
            ("failover.replication.asynchronous.lag", &replication.lag)
        }
        (Field::Interval, _) if service.backups.len() == 1 => {
            let (backup, schedule) = service.backups.first_key_value()?;
            return Some(TimeCell { path: format!("services.{name}.backups.{backup}.every"), span: schedule.every });
        }
        _ => return None,
    };
    let Law::Fixed(span) = law else { return None };
    Some(TimeCell { path: format!("services.{name}.{key}"), span: *span })
}

/// Returns the time at the path of a setting, if it is one that only a test can confirm.
pub(super) fn measured_at(design: &Design, path: &str) -> Option<MeasuredTime> {
    for name in design.scenario.services.keys() {
        for field in [Field::Work, Field::Lag] {
            if let Some(cell) = time(design, name, field)
                && is_same_path(&cell.path, path)
            {
                return Some(MeasuredTime { application: name.clone(), span: cell.span });
            }
        }
    }
    None
}

/// Sets a cell of one application, and changes no other application.
pub(super) fn set(revision: Revision, name: &str, field: Field, new: &str) -> Result<Revision, String> {
    if !revision.design.scenario.services.contains_key(name) {
        return Err(absent(name));
    }
    let old = value(&revision.design, name, field).ok_or("the application no longer has this value")?;
    let revision = doubts::settle_cell(revision, name, field)?;
    match field {
        Field::Work | Field::Lag | Field::Interval => set_time(revision, name, field, parse_time(new)?),
        // A time is set even if it is unchanged, since that confirms a guess. Any other unchanged cell needs no edit.
        _ if old == new => Ok(revision),
        Field::Tier => missing_rtos::around(revision, |revision| tiers::set(revision, name, new)),
        Field::Needs => needs::set(revision, name, new),
        Field::Protection => protection::set(revision, name, new),
        Field::Rto | Field::Rpo => {
            let kind = if field == Field::Rto { "rto" } else { "rpo" };
            let revision = tiers::detach(revision, name, kind)?;
            let changed = missing_rtos::around(revision, |revision| match new {
                "" | NO_TARGET => targets::clear(revision, name, kind),
                _ => targets::set(revision, name, kind, parse_time(new)?),
            })?;
            // Unlike an empty cell, `n/a` leaves no untested RTO behind.
            if new == NO_TARGET { targets::clear(changed, name, kind) } else { Ok(changed) }
        }
    }
}

/// Returns the error for an application that the list does not have.
pub(super) fn absent(name: &str) -> String {
    format!("the list has no application {}", quote(name))
}

fn parse_time(text: &str) -> Result<Span, String> {
    text.parse().map_err(|_| "enter a time with its unit, such as 45 min, 4 h or 2 days".into())
}

/// Sets the time of a cell. A time that replaces a guess is an answer. A time that is shorter than a known time is
/// marked as a requirement, with the known time as its `was`.
fn set_time(revision: Revision, name: &str, field: Field, span: Span) -> Result<Revision, String> {
    let TimeCell { path, span: old_span } = time(&revision.design, name, field).ok_or(BY_HAND)?;
    let value = span.to_string();
    let mut known = old_span;
    let changed = if let Some(guess) = guess_at(&revision.design, &path) {
        // A shared default is settled for this cell only.
        let is_shared = !revision.design.takers(&guess.path).is_empty();
        let settled_path = if is_shared { path.clone() } else { guess.path.clone() };
        // A requirement records the known time that it replaced. For a plain guess, the new time is the known one.
        known = revision.design.former_value(&guess.path).and_then(|was| was.parse().ok()).unwrap_or(span);
        guesses::settle(revision, &settled_path, &value, false)?
    } else {
        revision.with_confined(vec![setting(&path, &value)])?
    };
    // A shorter backup interval is no requirement: it is a decision, which needs no test.
    if span.0 < known.0 && field != Field::Interval {
        return changed.with_mark(&path, &format!("{{was: {known}}}"));
    }
    Ok(changed)
}
