//! Reads and writes a value that names its rows, as in `--value "needs:TBD @ Wiki; Payroll"`.

use crate::import::sheets::texts::names::{key, service_name};
use crate::import::sheets::texts::remarks::{is_unknown, note};
use crate::import::sheets::texts::roles::Role;
use std::collections::BTreeSet;

const BEFORE_ROWS: &str = " @ ";
const BETWEEN_ROWS: &str = "; ";
/// A question whose rows take more characters shows the option without them.
const LONGEST_SHOWN: usize = 200;

/// The meaning of an unknown value in some rows.
pub(in crate::import::sheets) struct RowAnswer<'o> {
    pub role: Role,
    /// The value with its rows, as the option has it.
    pub whole: &'o str,
    /// The text of the cells.
    pub text: &'o str,
    /// The keys of the names of the rows, with a separator before and after each.
    rows: String,
    /// What replaces the text. It is empty if the answer only confirms that the value counts as empty.
    pub meaning: &'o str,
}

impl<'o> RowAnswer<'o> {
    /// Reads the parts of a `--value`. Returns `None` if it names no rows.
    pub fn read(role: Role, whole: &'o str, meaning: &'o str) -> Option<Self> {
        let (text, rows) = whole.split_once(BEFORE_ROWS).filter(|(text, _)| belongs_to_rows(role, text))?;
        let meaning = if meaning == whole || is_unknown(meaning) { "" } else { meaning };
        Some(Self { role, whole, text, rows: format!("{BETWEEN_ROWS}{}{BETWEEN_ROWS}", key(rows)), meaning })
    }

    pub fn names(&self, row_name: &str) -> bool {
        self.rows.contains(&format!("{BETWEEN_ROWS}{}{BETWEEN_ROWS}", key(row_name)))
    }
}

/// Returns how a question names a value in these rows.
pub(in crate::import::sheets) fn shown(text: &str, rows: &BTreeSet<&str>) -> String {
    let bound = with_rows(text, rows);
    if rows.is_empty() || bound.chars().count() > LONGEST_SHOWN { text.into() } else { bound }
}

/// Whether a value means something else in each row. An unknown site is not emptied, since a blank means no site.
pub(in crate::import::sheets) fn belongs_to_rows(role: Role, text: &str) -> bool {
    let is_bare = !text.is_empty() && is_unknown(text) && note(text).is_empty();
    is_bare && !role.is_site() && (role.takes_meanings() || role.is_dependency())
}

pub(in crate::import::sheets) fn with_rows(text: &str, rows: &BTreeSet<&str>) -> String {
    let names = Vec::from_iter(rows.iter().map(|name| service_name(name)));
    format!("{text}{BEFORE_ROWS}{}", names.join(BETWEEN_ROWS))
}
