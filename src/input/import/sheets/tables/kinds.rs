//! Tells from the reading of a row which kind of table it is the header of: a list, or a table of calls or of teams.

use super::reading::read_header;
use crate::cells::headings::words;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::texts::roles::{self, Role};
use crate::import::sheets::vocabulary::headers::TEAM_SIZES;

/// The roles that can stand for a caller and its callee, the likeliest first.
const CALLS: [[Role; 2]; 5] = [
    [Role::Name, Role::Needs],
    [Role::Caller, Role::Callee],
    [Role::Caller, Role::Needs],
    [Role::Name, Role::Callee],
    [Role::Name, Role::NeededBy],
];

/// Returns the columns of the list or the table of calls that has this header, or `None` if it is neither.
///
/// Names and dependencies alone are a list only in the only input.
pub(super) fn list_or_calls(header: &[String], choices: &Choices, is_only_input: bool) -> Option<Columns> {
    let mut found = read_header(header, choices);
    let id = found.first(Role::Id);
    found.retain(|role, _| !role.is_supplement());
    let has_details = found.roles().any(|role| role.is_detail() || is_only_input && role.is_dependency());
    // In `App ID,Depends on ID`, the ID names the application.
    if let Some(id) = id
        && found.roles().all(|role| role.is_dependency() || role == Role::Relation)
        && (!is_only_input || header.len() <= 3)
    {
        found.add(Role::Name, id);
    }
    let is_chosen = |role| !choices.columns(role, header).is_empty();
    let is_of_calls = is_chosen(Role::Caller) && is_chosen(Role::Callee)
        || !is_only_input && !is_chosen(Role::Name) && describes_calls(&found);
    if found.first(Role::Name).is_none() || !has_details || is_of_calls {
        return calls(&found, &is_chosen);
    }
    found.retain(|role, _| !role.is_of_calls());
    found.is_list = true;
    Some(found)
}

/// Whether a name and a tier only describe a call, as in `Source,Target,Service,Priority`.
fn describes_calls(found: &Columns) -> bool {
    let [name, caller, callee] = [Role::Name, Role::Caller, Role::Callee].map(|role| found.first(role));
    let begins_with_pair = caller.zip(callee).is_some_and(|(caller, callee)| Some(caller.max(callee)) < name);
    begins_with_pair && found.roles().all(|role| role == Role::Tier || !role.is_detail())
}

/// Returns the columns of a table of calls, or `None` if it lacks a caller or a callee.
fn calls(found: &Columns, is_chosen: &dyn Fn(Role) -> bool) -> Option<Columns> {
    let present = CALLS.into_iter().filter(|pair| pair.iter().all(|role| found.first(*role).is_some()));
    let [caller, callee] = present.min_by_key(|pair| pair.iter().filter(|role| !is_chosen(**role)).count())?;
    let mut roles = Vec::from_iter(found.all(caller).map(|column| (Role::Name, column)));
    if callee != Role::NeededBy {
        roles.extend(found.all(callee).map(|column| (Role::Needs, column)));
    }
    if caller == Role::Name {
        roles.extend(found.all(Role::NeededBy).map(|column| (Role::NeededBy, column)));
    }
    // Whoever names the caller and the callee has stated the direction.
    if callee != Role::NeededBy && (is_chosen(Role::Relation) || !is_chosen(caller) && !is_chosen(callee)) {
        roles.extend(found.all(Role::Relation).map(|column| (Role::Relation, column)));
    }
    Some(found.with_roles(roles))
}

/// Returns the columns of a header that has a target but no names, or `None` for any other row.
pub(super) fn nameless_list(header: &[String], choices: &Choices) -> Option<Columns> {
    let mut found = read_header(header, choices);
    if choices.has(Role::Name) || found.first(Role::Name).is_some() || !found.has_target() {
        return None;
    }
    found.retain(|role, _| !role.is_supplement() && !role.is_of_calls());
    found.is_list = true;
    Some(found)
}

/// Returns the columns of a table with a row for each team, or `None` if the header is that of another table.
pub(super) fn teams(header: &[String], choices: &Choices) -> Option<Columns> {
    let find = |role: Role| {
        let is_known = |name: &String| roles::known(name).is_some_and(|known| known.role == role);
        choices.columns(role, header).first().copied().or_else(|| header.iter().position(is_known))
    };
    let team = find(Role::Team)?;
    // Only beside a team do such words as `People` mean its size.
    let size = find(Role::TeamSize).or_else(|| header.iter().position(|name| TEAM_SIZES.has(&words(name).concat())))?;
    if list_or_calls(header, choices, true).is_some() {
        return None;
    }
    Some(Columns::default().with_roles(vec![(Role::Team, team), (Role::TeamSize, size)]))
}
