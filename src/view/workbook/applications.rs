//! A row for each application: a service that an RTO or an RPO names, that users enter, or that runs on hosts.

use super::sheet::{Record, Sheet, Unit};
use super::user_groups::UserGroup;
use super::verdicts;
use crate::objective::coverage::guests;
use crate::objective::objectives;
use crate::plan::schedule::{Targets, has_unbounded_lag, targets};
use hadr_core::ordering::CollectTree;
use hadr_results::{Held, Report};
use std::collections::{BTreeMap, BTreeSet};

/// Empty unless an objective names a service.
pub(super) fn sheet(report: &Report, groups: &[UserGroup]) -> Sheet {
    let mut sheet = Sheet::new(
        "Applications",
        "Of several objectives for an application, this has the one with the worst verdict. An empty verdict means \
         that nothing was judged. The sheet of verdicts has the untested objectives, and the conditions. These are \
         checked for a whole objective, not for an application that passes one which others miss.",
    );
    let targets = targets(report);
    if targets.is_empty() {
        return sheet;
    }
    if groups.iter().any(|group| group.downtime.is_some()) {
        let note = "Downtime is that of the worst user group that enters the application, and the cost that of all \
                    such groups, whatever the cause.";
        sheet.notes.push(note.into());
    }
    let named: BTreeSet<&str> = targets.iter().map(|(service, _)| *service).collect_tree();
    let mut users: BTreeMap<&str, Vec<&UserGroup>> = BTreeMap::new();
    for guest in report.topology.iter().flat_map(guests) {
        users.entry(application(guest, &named)).or_default();
    }
    for group in groups {
        if let Some(entry) = group.entry {
            users.entry(application(entry, &named)).or_default().push(group);
        }
    }
    let others = users.keys().filter(|service| !named.contains(*service)).map(|service| (*service, [None; 2]));
    for (service, targets) in targets.into_iter().chain(others) {
        let row = sheet.row();
        row.text("application", service);
        add_targets(row, report, targets);
        add_users(row, report, users.get(service).map_or(&[], Vec::as_slice));
        for (header, target) in ["RTO objective", "RPO objective"].into_iter().zip(targets) {
            row.text(header, target.map_or("", |(objective, _)| &objective.name));
        }
    }
    sheet
}

/// `web` for `web@east`, unless objectives name the latter.
fn application<'a>(service: &'a str, named: &BTreeSet<&str>) -> &'a str {
    match service.split_once('@') {
        Some((without_place, _)) if !named.contains(service) => without_place,
        _ => service,
    }
}

fn add_targets(row: &mut Record, report: &Report, [rto, rpo]: Targets) {
    let is_lag = rpo.is_some_and(|(objective, figure)| has_unbounded_lag(objective, figure));
    let data_loss = if is_lag { Unit::LAG } else { Unit::DATA_LOSS };
    for (name, result, unit, target) in
        [("RTO", "recovery time", Unit::RECOVERY_TIME, rto), ("RPO", "data loss", data_loss, rpo)]
    {
        let (objective, figure) = target.unzip();
        let tested = figure.filter(|figure| figure.verdict != Held::Untested);
        row.number(name, unit, objective.and_then(|objective| objectives::limit(report, objective)));
        row.number(result, unit, tested.map(|figure| figure.value));
        let status = target.map(|(objective, figure)| verdicts::status(report, objective, figure.verdict));
        row.inked(&format!("{name} verdict"), status.unwrap_or_default());
    }
}

fn add_users(row: &mut Record, report: &Report, groups: &[&UserGroup]) {
    let mut sizes: BTreeMap<&str, f64> = BTreeMap::new();
    for group in groups {
        *sizes.entry(&group.size.unit).or_default() += group.size.value;
    }
    for (unit, size) in sizes {
        row.number("demand", Unit::Other(unit), size);
    }
    let downtime = groups.iter().filter_map(|group| group.downtime).reduce(f64::max);
    let unavailability = groups.iter().filter_map(|group| group.unavailability).reduce(f64::max);
    let cost = groups.iter().filter_map(|group| group.cost).reduce(|sum, cost| sum + cost);
    row.number("downtime", Unit::Downtime, downtime);
    row.number("availability", Unit::Availability, unavailability);
    row.number("cost of downtime", Unit::money(report), cost);
}
