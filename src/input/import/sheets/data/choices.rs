//! Holds the choices of the user, and finds the columns that they name.

use super::row_values::RowAnswer;
use super::sheet::Sheet;
use super::suspects::Suspect;
use crate::cells::headings::{self, position, without_remark};
use crate::import::Options;
use crate::import::hints::Hints;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::roles::{self, ROLES, Role};
use crate::import::sheets::texts::test_cells::Clock;
use crate::import::warnings::label;
use crate::tabular::{CHECKSUM_COLUMN, has_digit};
use hadr_core::phrase::{correction_help, quote};
use hadr_core::spelling::folded;

/// The options of an import with their roles, and how to make further choices.
pub(in crate::import) struct Choices<'o> {
    /// The names of the chosen columns.
    pub(in crate::import::sheets) names: Vec<(Role, &'o str)>,
    /// The values whose meaning is set for all rows, each with that meaning.
    pub(in crate::import::sheets) values: Vec<(Role, &'o str, &'o str)>,
    pub(in crate::import::sheets) row_answers: Vec<RowAnswer<'o>>,
    /// The stored choices of columns that the input no longer has.
    pub(in crate::import::sheets) gone: Vec<(Role, &'o str)>,
    pub(in crate::import::sheets) options: &'o Options,
    pub(in crate::import::sheets) hints: &'o Hints,
}

impl<'o> Choices<'o> {
    pub fn new(options: &'o Options, hints: &'o Hints) -> Result<Self, String> {
        let mut choices =
            Self { names: Vec::new(), values: Vec::new(), row_answers: Vec::new(), gone: Vec::new(), options, hints };
        for (word, name) in &options.columns {
            choices.names.push((role_named(word, "--column", |_| true)?, name));
        }
        for (word, text, meaning) in &options.values {
            let role = role_named(word, "--value", |role| role != Role::Ignored)?.base();
            match RowAnswer::read(role, text, meaning) {
                Some(answer) => choices.row_answers.push(answer),
                None => choices.values.push((role, text, meaning)),
            }
        }
        Ok(choices)
    }

    /// Whether the user has answered the question on a cell.
    pub(in crate::import::sheets) fn settle(&self, suspect: &Suspect) -> bool {
        let (role, text) = &suspect.value;
        self.meaning(*role, text).is_some()
    }

    /// Returns what the user has set a value to. One that is confirmed as it is read means itself.
    pub(in crate::import::sheets) fn meaning(&self, role: Role, text: &str) -> Option<&'o str> {
        let mut of_role = self.values.iter().rev().filter(|(own_role, ..)| *own_role == role);
        of_role.find(|(_, own_text, _)| folded(own_text) == folded(text)).map(|(.., meaning)| *meaning)
    }

    /// Returns what the times under a header count, or `None` unless the user or the header itself says so.
    pub(in crate::import::sheets) fn clock(&self, heading: &Heading) -> Option<Clock> {
        match self.meaning(Role::TestRecovery, &heading.text) {
            Some(answer) => Some(Clock::stated_in(answer).unwrap_or(Clock::Work)),
            None => heading.notation().clock,
        }
    }

    /// Whether the user has ignored a column, or has left the role of its header without one.
    pub(in crate::import::sheets) fn declines(&self, header: &[String], column: usize, heading: &Heading) -> bool {
        self.ignores(header, column)
            || self.options.ignored.contains(&label(&header[column]))
            || heading.likeliest().is_some_and(|likeliest| self.leaves_out(likeliest.role))
    }

    /// Whether the user wants no column for a role, as `--column rpo=` says.
    pub(in crate::import::sheets) fn leaves_out(&self, role: Role) -> bool {
        self.names.contains(&(role, ""))
    }

    /// Whether the user has named a column for any role.
    pub(in crate::import::sheets) fn chooses(&self, header: &[String], column: usize) -> bool {
        self.names.iter().any(|(_, name)| named(header, name).contains(&column))
    }

    /// Whether any choice has this name of a column.
    pub(in crate::import::sheets) fn mentions(&self, name: &str) -> bool {
        self.chooses(&[name.to_owned()], 0)
            || self.options.ignored.contains(&label(name))
            // The answer about a column of measured times names its header.
            || [Role::TestRecovery, Role::TestLoss].into_iter().any(|role| self.meaning(role, name).is_some())
    }

    pub(in crate::import::sheets) fn ignores(&self, header: &[String], column: usize) -> bool {
        self.columns(Role::Ignored, header).contains(&column)
    }

    /// Whether an unread column or sheet is no question.
    pub(in crate::import::sheets) fn ignores_name(&self, name: &str) -> bool {
        self.options.ignores_rest || self.options.ignored.contains(&label(name))
    }

    pub(in crate::import::sheets) fn has_positions(&self) -> bool {
        self.names.iter().any(|(_, name)| position(name).is_some())
    }

    pub(in crate::import::sheets) fn has(&self, role: Role) -> bool {
        self.names.iter().any(|(chosen, _)| *chosen == role)
    }

    /// Returns the columns that the user has chosen for a role.
    pub(in crate::import::sheets) fn columns(&self, role: Role, header: &[String]) -> Vec<usize> {
        let chosen = self.names.iter().filter(|(chosen, _)| *chosen == role);
        let mut columns = Vec::from_iter(chosen.flat_map(|(_, name)| named(header, name)));
        if role == Role::Ignored {
            columns.extend(header.iter().position(|name| name == CHECKSUM_COLUMN));
        }
        columns
    }
}

/// Returns the role that a word of an option stands for.
fn role_named(word: &str, option: &str, is_allowed: fn(Role) -> bool) -> Result<Role, String> {
    let allowed = Vec::from_iter(ROLES.iter().map(|(role, ..)| *role).filter(|role| is_allowed(*role)));
    if let Some(role) = allowed.iter().find(|role| role.word().eq_ignore_ascii_case(word)) {
        return Ok(*role);
    }
    let help = correction_help(word, allowed.iter().map(|role| role.word()));
    Err(format!("`{option}` has no role {}: {help}", quote(word)))
}

/// Returns the columns that a choice names. A position would make any row a header, so it counts only where the columns
/// are named by their positions, or where a name cannot tell two of them apart.
pub(in crate::import::sheets) fn named(header: &[String], name: &str) -> Vec<usize> {
    let is_needed = |column: usize| is_twin(header, column) || has_known_twins(header);
    let mut columns = headings::named(header, name);
    columns.retain(|column| position(name).is_none() || header[*column] == name || is_needed(*column));
    columns
}

/// Whether another column has the same name, apart from its remark.
pub(in crate::import::sheets) fn is_twin(header: &[String], column: usize) -> bool {
    let name = without_remark(&header[column]).trim();
    let is_equal = |other: &&String| without_remark(other).trim().eq_ignore_ascii_case(name);
    !name.is_empty() && !has_digit(name) && header.iter().filter(is_equal).count() > 1
}

/// Whether a known header, such as `RTO`, occurs twice in a row.
pub(in crate::import::sheets) fn has_known_twins(header: &[String]) -> bool {
    let mut twins = (0..header.len()).filter(|column| is_twin(header, *column));
    twins.any(|column| roles::known(&header[column]).is_some_and(|known| !known.role.is_supplement()))
}

/// Returns what `--column` calls a column: its name, or its position if another has the same.
pub(in crate::import::sheets) fn option_name(header: &[String], column: usize) -> String {
    let name = &header[column];
    if headings::named(header, name).len() > 1 && is_twin(header, column) {
        format!("#{}", column + 1)
    } else {
        name.clone()
    }
}

/// Returns an error unless each `--column` names a column of some table.
pub(in crate::import) fn check_choices(choices: &Choices, sheets: &[Sheet]) -> Result<(), String> {
    let names: Vec<String> = sheets.iter().flat_map(|sheet| &sheet.header).cloned().collect();
    let Some((_, name)) = choices.names.iter().find(|(_, name)| !name.is_empty() && named(&names, name).is_empty())
    else {
        return Ok(());
    };
    if position(name).is_some() && sheets.iter().all(|sheet| sheet.has_header) {
        return Err(format!("{} is a position, but there is a header: give `--column` the name in it", quote(name)));
    }
    Err(format!("no table has the column {}: {}", quote(name), correction_help(name, names.iter().map(String::as_str))))
}
