//! Finds the row of a table of tiers that gives an application a target, and records those targets.

use super::application::{Application, UntestedTarget};
use crate::import::sheets::data::sheet::{Sheet, Source};
use crate::import::sheets::texts::remarks::is_unknown;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::tiers;
use crate::tabular::cell;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// The key, left to tools, under which a scenario has the targets of its tiers and the applications that take them.
/// The page reads it when the tier of an application is changed.
pub const TIER_TARGETS: &str = "x-tiers";

/// The value of that key. Null if no application takes a target from a table.
pub(in crate::import::sheets) fn entry(sheets: &[Sheet], applications: &[Application]) -> Value {
    let mut entry = Value::Null;
    for role in [Role::Rto, Role::Rpo] {
        let mut limits = Map::new();
        for sheet in sheets.iter().filter(|sheet| sheet.is_lookup()) {
            for tier in sheet.rows.iter().filter_map(|row| sheet.cell(row, Role::Tier)?.tier().ok()) {
                let limit = find(sheets, (tier, ""), role).and_then(|((sheet, row), _)| sheet.cell(row, role));
                if let Some(Ok(Some(limit))) = limit.map(|mut cell| cell.target()) {
                    limits.insert(tier.to_string(), limit.to_string().into());
                }
            }
        }
        let takers = Vec::from_iter(applications.iter().filter(|one| one.open_targets.contains(&role)));
        // The list may number its tiers otherwise than the table does.
        for one in &takers {
            if let Some((tier, limit)) = one.tier.zip(if role == Role::Rto { one.rto } else { one.rpo }) {
                limits.insert(tier.to_string(), limit.to_string().into());
            }
        }
        if !limits.is_empty() && !takers.is_empty() {
            entry[role.word()] = json!({"limits": limits, "of": Vec::from_iter(takers.iter().map(|one| &one.name))});
        }
    }
    entry
}

/// Whether a row leaves a target open. `n/a` does not, since it says that there is none.
pub(in crate::import::sheets) fn is_open((sheet, row): Source, role: Role) -> bool {
    let text = sheet.text(row, role);
    sheet.cell(row, role).is_none() && (is_unknown(text) || !text.contains(char::is_alphabetic))
}

/// Gives an untested RTO to each application with an RPO whose tier has been left without an RTO, although other tiers
/// have one. It would otherwise pass on its RPO alone.
pub(super) fn add_missing_rtos(sheets: &[Sheet], applications: &mut [Application]) {
    let with_rto: BTreeSet<u32> =
        applications.iter().filter(|one| one.rto.is_some()).filter_map(|one| one.tier).collect();
    let has_table = sheets.iter().any(|sheet| sheet.is_lookup() && sheet.columns.first(Role::Rto).is_some());
    if with_rto.is_empty() && !has_table {
        return;
    }
    for one in applications {
        let Some(tier) = one.tier.filter(|tier| !with_rto.contains(tier)) else { continue };
        if one.rpo.is_none() || one.is_hosted() || one.is_unread(Role::Rto) || !one.open_targets.contains(&Role::Rto) {
            continue;
        }
        let row_of_tier = find(sheets, (tier, one.tier_name.as_deref().unwrap_or_default()), Role::Rto);
        if row_of_tier.is_none_or(|(source, _)| is_open(source, Role::Rto)) {
            let reason = missing_rto_reason(tier);
            one.untested_targets.push(UntestedTarget { role: Role::Rto, limit: None, reason });
        }
    }
}

/// Returns why the RTO of an application is untested if its tier has been left without one.
pub fn missing_rto_reason(tier: u32) -> String {
    format!("tier {tier} has no RTO; state one, or `n/a` if it needs none")
}

/// The row with the strictest target for a tier, and whether nothing else can be meant. `text` is how the list writes
/// the tier.
pub(in crate::import::sheets) fn find<'s>(
    sheets: &'s [Sheet<'s>],
    (tier, text): (u32, &str),
    role: Role,
) -> Option<(Source<'s>, bool)> {
    let tables = sheets.iter().filter(|sheet| sheet.is_lookup() && sheet.columns.first(role).is_some());
    let rows = Vec::from_iter(tables.flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row))));
    let own = if text.is_empty() { vec![tier.to_string()] } else { tiers::spellings(text) };
    let is_spelled_alike = |(sheet, row): &Source| {
        let name = sheet.columns.first(Role::Tier).map_or("", |column| cell(&row.cells, column + 1));
        let mut spellings = tiers::spellings(sheet.text(row, Role::Tier));
        // As in `Tier,Name,RTO`.
        spellings.extend(tiers::by_name(name).map(|_| tiers::key(name)));
        spellings.iter().any(|spelling| own.contains(spelling))
    };
    let mut found = Vec::from_iter(rows.iter().copied().filter(is_spelled_alike));
    let is_named = !found.is_empty();
    if !is_named {
        // That `Gold` is tier 1 is only a convention.
        let number = |(sheet, row): &Source| sheet.cell(row, Role::Tier)?.tier().ok();
        found.extend(rows.into_iter().filter(|row| number(row) == Some(tier)));
    }
    // An unreadable target counts as the strictest, since it is never met.
    let seconds = |(sheet, row): &Source| match sheet.cell(row, role).map(|mut cell| cell.target()) {
        Some(Ok(Some(limit))) => limit.0,
        Some(Err(_)) => -1.0,
        _ => f64::INFINITY,
    };
    let strictest = *found.iter().min_by(|one, other| seconds(one).total_cmp(&seconds(other)))?;
    Some((strictest, is_named && found.iter().all(|row| seconds(row) == seconds(&strictest))))
}
