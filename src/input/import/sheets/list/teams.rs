//! The teams that recover the applications: their names, and their sizes if any table states them.

use super::application::{Application, ONLY_TEAM};
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::names::{key, service_name};
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use hadr_core::phrase::quote;
use std::collections::{BTreeMap, HashMap, HashSet};

/// The number of people, by the name of their team in the scenario.
pub(in crate::import::sheets) type Sizes = BTreeMap<String, u32>;

/// It cannot be that of the built-in `on-call`.
pub(in crate::import::sheets) fn name(text: &str) -> String {
    let name = service_name(text);
    if name.to_lowercase().ends_with("team") { name } else { format!("{name} team") }
}

/// Of several sizes for one team, the least counts.
pub(in crate::import::sheets) fn sizes(
    sheets: &[Sheet],
    applications: &[Application],
    warnings: &mut Warnings,
) -> Sizes {
    let mut stated: HashMap<String, u32> = HashMap::new();
    for sheet in sheets {
        for row in &sheet.rows {
            let Some(mut cell) = sheet.cell(row, Role::TeamSize) else { continue };
            let names_teams = sheet.columns.first(Role::Team).is_some();
            let team = if names_teams { sheet.text(row, Role::Team) } else { ONLY_TEAM };
            match cell.count() {
                Ok(size @ 1..) if !team.is_empty() => {
                    let known = stated.entry(key(&name(team))).or_insert(size);
                    if *known != size {
                        warnings.add("these teams have several sizes, of which the least counts", team);
                    }
                    *known = size.min(*known);
                }
                _ => {
                    let place = sheet.file.locate_cell(row.at, sheet.columns.first(Role::TeamSize));
                    let message = "these sizes of teams were not read; write the team, and a whole number above 0";
                    warnings.add(message, &format!("{} ({place})", quote(cell.text)));
                }
            }
        }
    }
    let mut sizes = Sizes::new();
    for team in applications.iter().filter(|one| one.needs_people()).map(Application::team) {
        if let Some(&size) = stated.get(&key(team)) {
            sizes.insert(team.into(), size);
        } else if !stated.is_empty() {
            warnings.ask("no table states the size of these teams, so it is guessed", team);
        }
    }
    sizes
}

/// Whether any team recovers applications of different tiers.
pub(super) fn share_tiers(applications: &[Application]) -> bool {
    let recovered = || applications.iter().filter(|one| one.needs_people());
    let teams: HashSet<&str> = recovered().map(Application::team).collect();
    let tasks: HashSet<(&str, Option<u32>)> = recovered().map(|one| (one.team(), one.tier)).collect();
    tasks.len() > teams.len()
}
