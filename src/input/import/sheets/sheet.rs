//! The header and the rows of one table.

use super::columns::{Choices, Columns, has_usual_twins, id_column, is_time, is_twin, named};
use super::mistakes::Mistakes;
use super::remarks::{is_none, is_stateless, is_unknown, note, without_note};
use super::roles::{Role, target_pair};
use super::suspects::Suspect;
use super::target_pairs;
use super::tier_tables::{self, TierTable};
use super::tiers;
use super::values::{Cell, NOT_UNDERSTOOD};
use super::vocabulary::names::NameWord;
use crate::cells::date_words::is_total_label;
use crate::cells::headings::{position, words};
use crate::import::warnings::Warnings;
use crate::tabular::{
    CHECKSUM_COLUMN, File, HeaderCandidate, Score, cell, count_numbers, find_header, has_digit, without_header,
};
use csv::StringRecord;
use hadr_core::phrase::{correction_help, quote};
use std::collections::{BTreeMap, BTreeSet};

const MAX_ROWS: usize = 10_000;
/// The most that the header of a table of teams usually has.
const FEW_CELLS: usize = 4;
const OTHER_TABLE: &str = "these rows belong to another table, and were left out; save each table as a file of its own";
pub(super) const LEFT_OUT: &str = "totals and notes were left out";

pub(in crate::import) struct Sheet<'t> {
    pub file: File<'t>,
    pub(super) header: Vec<String>,
    /// The byte offset of the header.
    pub(super) at: usize,
    pub(super) columns: Columns,
    pub(super) rows: Vec<Row>,
    /// The tier that its title states, if no column does.
    pub(super) tier: Option<u32>,
    /// The first line above its header that has a single text.
    pub(super) caption: Option<String>,
    pub(super) has_header: bool,
    /// Whether its protections are descriptions, of which some may not be understood.
    pub(super) has_descriptions: bool,
    /// Whether it only adds columns to a list, whose names it has.
    pub(super) is_joined: bool,
    /// Those about the whole table.
    pub(super) questions: Vec<Suspect>,
    /// The texts of the rows that were left out.
    pub(super) unread_rows: Vec<String>,
    separator: u8,
}

pub(super) struct Row {
    pub cells: StringRecord,
    /// Its byte offset in the file.
    pub at: usize,
    /// Whether its sizes have been replaced by the sums for all servers of its application.
    pub has_sums: bool,
    /// The cells that may be misread.
    pub suspects: Vec<Suspect>,
    /// By column: the texts that have been replaced.
    originals: Vec<(usize, String)>,
}

impl Row {
    pub fn new(cells: StringRecord, at: usize) -> Self {
        Self { cells, at, has_sums: false, suspects: Vec::new(), originals: Vec::new() }
    }

    /// The text of a cell as the file has it.
    pub fn written(&self, column: usize) -> &str {
        self.originals.iter().find(|(at, _)| *at == column).map_or(cell(&self.cells, column), |(_, text)| text)
    }

    pub fn set(&mut self, column: usize, text: &str) {
        self.originals.push((column, cell(&self.cells, column).into()));
        let width = self.cells.len().max(column + 1);
        self.cells =
            (0..width).map(|at| if at == column { text } else { self.cells.get(at).unwrap_or_default() }).collect();
    }
}

/// A row whose names have the necessary roles.
#[derive(Clone)]
pub(super) struct Header<'t> {
    pub file: File<'t>,
    pub columns: Columns,
    pub row: HeaderCandidate,
    /// The byte offset of the row above, if that is a part of the header.
    upper_row: Option<usize>,
    /// Those about the choice of this table.
    pub questions: Vec<Suspect>,
    is_only_input: bool,
}

impl<'t> Header<'t> {
    /// Of the rows with the most roles, the first. A later one can be data, such as `client,server`.
    pub fn find(file: File<'t>, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let tier_tables = tier_tables::find(file, choices);
        let own_names = |names: &[String]| match tier_tables.iter().find(|table| table.header == names) {
            Some(table) => table.outside(names.iter().map(String::as_str)),
            None => names.to_vec(),
        };
        let find = |names: &[String]| Columns::find(&own_names(names), choices, is_only_input);
        let search = |text| {
            let row = find_header(File { text, ..file }, &|names| find(names).map(|columns| columns.score()))?;
            let columns = find(&row.names)?;
            let mut header = Self { file, columns, row, upper_row: None, questions: Vec::new(), is_only_input };
            header.row.names = own_names(&header.row.names);
            Some(header)
        };
        let upward = std::iter::successors(search(file.text), |header| search(&file.text[..header.row.layout.header]));
        let best = upward.max_by_key(|header| header.columns.score().stated);
        let of_two_rows = |lower: &HeaderCandidate| Self::of_two_rows(file, lower, choices, is_only_input);
        if let Some(best) =
            best.as_ref().filter(|best| best.columns.roles().any(Role::is_target) && !choices.has_positions())
        {
            return of_two_rows(&best.row).or(Some(best.clone()));
        }
        // CSV has a name that is merged over both rows only in the upper one. A position also fits that row.
        let score = |names: &[String]| {
            let names = own_names(names);
            let is_lower = has_usual_twins(&names) || Columns::without_names(&names, choices).is_some();
            is_lower.then_some(Score { stated: 0, is_preferred: true })
        };
        let lower = find_header(file, &score).filter(|row| score(&row.names).is_some());
        let best = lower.iter().chain(best.as_ref().map(|best| &best.row)).find_map(of_two_rows).or(best);
        if best.is_some() || !choices.has_positions() {
            return best;
        }
        let row = without_header(file);
        Some(Self { file, columns: find(&row.names)?, row, upper_row: None, questions: Vec::new(), is_only_input })
    }

    /// Tells equal names apart by the row above, as in `RTO (Required)`, and takes the missing names from there.
    fn of_two_rows(file: File<'t>, lower: &HeaderCandidate, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let mut above = None;
        let before = File { text: &file.text[..lower.layout.header], ..file };
        let mut note = |cells: &StringRecord, at| {
            above = Some((cells.clone(), at));
            Ok(true)
        };
        lower.layout.rows(before, 0, &mut note).ok()?;
        let (upper, at) = above.filter(|(cells, _)| cells.iter().filter(|text| !text.trim().is_empty()).count() > 1)?;
        let mut row = lower.clone();
        // In CSV, the name of a group is only above its first column.
        let mut group = "";
        let mut has_twins = false;
        for (column, name) in row.names.iter_mut().enumerate() {
            let text = cell(&upper, column);
            if name.is_empty() || name == text {
                (*name, group) = (text.into(), "");
            } else if !text.is_empty() {
                group = text;
            }
            if is_twin(&lower.names, column) && !group.is_empty() {
                *name = format!("{name} ({group})");
                has_twins = true;
            }
        }
        let columns = Columns::find(&row.names, choices, is_only_input)?;
        let adds_names = columns.first(Role::Name).is_some_and(|column| lower.names[column].is_empty());
        (has_twins || adds_names).then_some(Self {
            file,
            columns,
            row,
            upper_row: Some(at),
            questions: Vec::new(),
            is_only_input,
        })
    }

    /// A header with a target, but none for the names. The likeliest column is proposed for them.
    pub fn infer(file: File<'t>, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let find = |names: &[String]| Columns::without_names(names, choices);
        let row = find_header(file, &|names| find(names).map(|columns| columns.score()))?;
        let mut columns = find(&row.names)?;
        let mut with_words: BTreeMap<usize, Vec<String>> = BTreeMap::new();
        let mut note = |cells: &StringRecord, at| {
            for (column, heading) in row.names.iter().enumerate().filter(|(column, _)| !columns.is_read(*column)) {
                let text = cell(cells, column);
                if text.contains(char::is_alphabetic) && !is_time(text, heading) && !file.is_banner(at) {
                    with_words.entry(column).or_default().push(text.into());
                }
            }
            Ok(true)
        };
        row.layout.rows(file, row.layout.body, &mut note).ok()?;
        let most = with_words.values().map(Vec::len).max()?;
        // Names fill their column and do not repeat. So do codes such as `A01`, which are the second choice.
        let (&column, _) = with_words.iter().min_by_key(|(_, texts)| {
            let repeats = BTreeSet::from_iter(*texts).len() < texts.len();
            (2 * texts.len() <= most, repeats, texts.iter().all(|text| has_digit(text)))
        })?;
        columns.add(Role::Name, column);
        Some(Self { file, columns, row, upper_row: None, questions: Vec::new(), is_only_input })
    }
}

impl<'t> Sheet<'t> {
    pub(super) fn read(header: Header<'t>, choices: &Choices, warnings: &mut Warnings) -> Result<Self, Mistakes> {
        let Header {
            file,
            mut columns,
            row: HeaderCandidate { layout, names, .. },
            upper_row,
            mut questions,
            is_only_input,
        } = header;
        questions.extend(columns.keep_first_of_each_role(&names, choices.hints, warnings));
        let mut tier_tables = tier_tables::find(file, choices);
        tier_tables.retain(|table| table.at != layout.header || !columns.is_read(table.span.start));
        // A target without a value becomes an untested objective.
        let needs_value = |column: &usize| columns.role_of(*column).is_some_and(|role| !role.is_target());
        let with_values: Vec<usize> = (0..names.len()).filter(needs_value).collect();
        let table = Self::new(file, names, layout.header, columns, Vec::new(), layout.separator);
        let mut sheet = Self { has_header: layout.has_header(), questions, ..table };
        let mut has_ended = false;
        let mut has_rows = false;
        // A total may count the names in their column.
        let mut lines_of_totals = BTreeSet::new();
        layout.rows(file, 0, &mut |cells, at| {
            let tier_table = tier_tables.iter().find(|table| table.has_row(at));
            let outside = tier_table.map(|table| StringRecord::from(table.outside(cells)));
            let cells = outside.as_ref().unwrap_or(cells);
            let texts = || (0..cells.len()).map(|column| cell(cells, column));
            let is_own_header = sheet.has_header && at == layout.header || Some(at) == upper_row;
            // Excel takes the separator from a first line such as `sep=;`.
            let is_directive = at == 0 && cell(cells, 0) == "sep=";
            if is_own_header
                || is_directive
                || texts().eq(&sheet.header)
                || outside.is_some() && texts().all(str::is_empty)
            {
                return Ok(true);
            }
            // The upper row of a header only groups the columns.
            let is_upper_half = file.is_sheet()
                && file.line(at) + 1 == file.line(layout.header)
                && texts().filter(|text| !text.is_empty()).count() > 1;
            let is_below_like_header =
                at > layout.header && sheet.header.first().is_some_and(|first| first == cell(cells, 0));
            let is_header = || {
                let names: Vec<String> = texts().map(String::from).collect();
                Columns::find(&names, choices, is_only_input).is_some_and(|other| other.is_list)
            };
            // A sheet may begin with an empty column, and then any row begins like the header.
            let is_suspect = is_below_like_header && !(file.is_sheet() && cells.iter().any(is_number));
            // Reading each row of a long list as a header would take long.
            let is_of_teams = || {
                at > layout.header
                    && !texts().any(has_digit)
                    && texts().filter(|text| !text.is_empty()).count() <= FEW_CELLS
                    && Columns::of_teams(&Vec::from_iter(texts().map(String::from)), choices).is_some()
            };
            has_ended = has_ended || is_suspect && is_header() || is_of_teams();
            if has_ended {
                warnings.add(OTHER_TABLE, &file.locate(at));
                sheet.leave_unread(cells);
            } else if at < layout.header {
                let filled: BTreeSet<&str> = texts().filter(|text| !text.is_empty()).collect();
                if sheet.caption.is_none() && filled.len() == 1 && filled.iter().all(|text| is_title(text)) {
                    sheet.caption = filled.first().map(|text| (*text).into());
                } else if !is_upper_half || is_header() {
                    sheet.leave_unread(cells);
                }
                warnings.add("lines above the header were left out", &file.locate(at));
            } else {
                let row = Row::new(cells.clone(), at);
                has_rows |= sheet.columns.iter().any(|(_, column)| !cell(cells, column).is_empty());
                if file.is_sheet() && sheet.is_list() && sheet.is_total(&row) {
                    lines_of_totals.insert(file.line(at));
                }
                sheet.add(row, warnings).map_err(|problem| format!("{}: {problem}", file.locate(at)))?;
            }
            Ok(true)
        })?;
        let name = sheet.columns.first(Role::Name);
        file.check_formulas(layout.header, name.as_slice(), &|line| !lines_of_totals.contains(&line))?;
        let rows = if file.is_sheet() { &sheet.rows[..] } else { &[] };
        let lines: BTreeSet<usize> = rows.iter().map(|row| file.line(row.at)).collect();
        file.check_formulas(layout.header, &with_values, &|line| lines.contains(&line))?;
        if sheet.rows.is_empty() {
            let place = file.locate(layout.header);
            let problem = match name.filter(|_| has_rows) {
                Some(column) => {
                    format!("no row has a name under {}: {}", quote(&sheet.header[column]), choices.hints.fill_names)
                }
                None => "no row follows this header: check that the export is complete".into(),
            };
            return Err(format!("{place}: {problem}").into());
        }
        Ok(sheet)
    }

    /// The tables of tiers and of teams in a file, other than one that has been read as a list.
    pub(super) fn lookups(file: File<'t>, choices: &Choices, read: &[Self]) -> Vec<Self> {
        let is_read = read.iter().any(|other| other.file.title() == file.title());
        let mut sheets = Vec::from_iter(if is_read { None } else { Self::of_teams(file, choices) });
        for TierTable { at, mut header, span, columns, rows, separator, .. } in tier_tables::find(file, choices) {
            let is_same = |other: &Self| other.file.title() == file.title() && other.at == at;
            if read.iter().any(|other| is_same(other) && other.columns.is_read(span.start)) {
                continue;
            }
            header.truncate(span.end);
            let rows = rows.into_iter().map(|(at, cells)| Row::new(cells, at)).collect();
            sheets.push(Self::new(file, header, at, columns, rows, separator));
        }
        sheets
    }

    /// None unless a size has a digit, since `Members` may also hold names.
    fn of_teams(file: File<'t>, choices: &Choices) -> Option<Self> {
        let HeaderCandidate { layout, names, .. } =
            find_header(file, &|names| Some(Columns::of_teams(names, choices)?.score()))?;
        let columns = Columns::of_teams(&names, choices)?;
        let mut rows = Vec::new();
        let mut add = |cells: &StringRecord, at| {
            rows.push(Row::new(cells.clone(), at));
            Ok(true)
        };
        layout.rows(file, layout.body, &mut add).ok()?;
        let sheet = Self::new(file, names, layout.header, columns, rows, layout.separator);
        sheet.rows.iter().any(|row| has_digit(sheet.text(row, Role::TeamSize))).then_some(sheet)
    }

    pub(super) fn new(
        file: File<'t>,
        header: Vec<String>,
        at: usize,
        columns: Columns,
        rows: Vec<Row>,
        separator: u8,
    ) -> Self {
        Self {
            file,
            header,
            at,
            columns,
            rows,
            tier: None,
            caption: None,
            has_header: true,
            has_descriptions: false,
            is_joined: false,
            questions: Vec::new(),
            unread_rows: Vec::new(),
            separator,
        }
    }

    pub fn is_list(&self) -> bool {
        self.columns.is_list
    }

    /// The column of the IDs, also before the reading has given it that role.
    pub(super) fn id_column(&self) -> Option<usize> {
        self.columns.first(Role::Id).or_else(|| id_column(&self.header))
    }

    /// Whether it is a table of tiers or of teams.
    pub fn is_lookup(&self) -> bool {
        self.columns.first(Role::Name).is_none()
    }

    /// The left-over ones with a filled cell. A table of tiers begins with their column, and may have a list to its left.
    pub(super) fn unread_columns(&self) -> impl Iterator<Item = usize> {
        let start = self.columns.first(Role::Tier).filter(|_| self.is_lookup()).unwrap_or(0);
        let is_filled = |column: usize| self.rows.iter().any(|row| !cell(&row.cells, column).is_empty());
        let with_data = (start..self.header.len()).filter(|column| self.header[*column] != CHECKSUM_COLUMN);
        let is_open = |column: usize| !self.columns.is_read(column) && !self.columns.asked.contains(&column);
        with_data.filter(move |column| is_open(*column) && is_filled(*column))
    }

    pub(super) fn column_name(&self, column: usize) -> String {
        if self.header[column].is_empty() { format!("column {}", column + 1) } else { self.header[column].clone() }
    }

    /// Empty if there is no such column.
    pub(super) fn text<'r>(&self, row: &'r Row, role: Role) -> &'r str {
        let text = self.columns.first(role).map_or("", |column| cell(&row.cells, column));
        self.target_pair(role).and_then(|order| target_pairs::part(text, order, role)).unwrap_or(text)
    }

    /// Whether a cell under `RTO / RPO` has only one value.
    pub(super) fn lacks_second_target(&self, row: &Row, role: Role) -> bool {
        let has_one = |column| target_pairs::halves(cell(&row.cells, column)).is_none();
        self.target_pair(role).is_some() && self.columns.first(role).is_some_and(has_one)
    }

    fn target_pair(&self, role: Role) -> Option<[Role; 2]> {
        if role.is_target() { target_pair(&self.header[self.columns.first(role)?]) } else { None }
    }

    /// None if there is no such column, or the cell states no value.
    pub(super) fn cell<'r>(&'r self, row: &'r Row, role: Role) -> Option<Cell<'r>> {
        let mut heading = self.header[self.columns.first(role)?].as_str();
        // As in `RTO (hours) / RPO (min)`. A unit that is stated once is that of both.
        if let Some((order, halves)) = self.target_pair(role).zip(target_pairs::halves(heading))
            && (halves.iter().all(|half| !note(half).is_empty()) || !heading.contains(['(', '[']))
        {
            heading = halves[usize::from(order[1] == role)];
        }
        let text = self.text(row, role);
        // `None` may be the strictest target of all, and `TBD (4 h)` has one in its remark.
        let may_be_target =
            || !is_stateless(text) && (without_note(text).eq_ignore_ascii_case("none") || has_digit(note(text)));
        let has_value = !is_none(text) && !is_unknown(text) || role.is_target() && may_be_target();
        has_value.then(|| Cell { text, heading, is_comma_separated: self.separator == b',', doubts: Vec::new() })
    }

    /// `problem` completes a sentence about the cell, whose column must exist.
    pub(super) fn suspect(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect_in(row, role, self.columns.first(role).expect("the cell has been read"), problem)
    }

    pub(super) fn suspect_in(&self, row: &Row, role: Role, column: usize, problem: &str) -> Suspect {
        let text = row.written(column);
        let shown = if text.is_empty() { "the empty cell".into() } else { quote(text) };
        let doubt = format!("{shown} under {} {problem}", quote(&self.header[column]));
        Suspect { role, ..Suspect::new(self.columns.role_of(column).unwrap_or(role), text, doubt) }
    }

    /// That of a cell that cannot be read.
    pub(super) fn question(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect(row, role, problem).read_as(NOT_UNDERSTOOD)
    }

    fn leave_unread(&mut self, cells: &StringRecord) {
        self.unread_rows.extend(row_text(cells));
    }

    /// `Total applications`, `Tier 1 subtotal` or `Summe`, in any column, but not `Total Rewards`.
    fn is_total(&self, row: &Row) -> bool {
        let name = self.text(row, Role::Name);
        // `tidy` knows other totals by their sums, but only if those are calculated.
        let mut flags = (0..self.header.len()).flat_map(|column| self.file.flags(row.at, column));
        if flags.any(|flag| flag.is_uncalculated()) && is_total_label(name)
            || matches!(NameWord::of(&words(name).concat()), NameWord::Total | NameWord::Sum)
        {
            return true;
        }
        let mut label = words(row.cells.iter().find(|text| !text.trim().is_empty()).unwrap_or_default());
        label.retain(|word| !is_number(word) && !tiers::is_tier(word));
        let kinds = Vec::from_iter(label.iter().map(|word| NameWord::of(word)));
        let is_sum = |kind: &NameWord| matches!(kind, NameWord::Total | NameWord::Sum);
        kinds.iter().any(is_sum)
            && kinds
                .iter()
                .all(|kind| is_sum(kind) || matches!(kind, NameWord::Generic | NameWord::Reference | NameWord::All))
            && [Role::Rto, Role::Rpo].iter().all(|role| self.text(row, *role).is_empty())
    }

    fn add(&mut self, row: Row, warnings: &mut Warnings) -> Result<(), &'static str> {
        let filled = || (0..row.cells.len()).filter(|column| !cell(&row.cells, *column).is_empty());
        let name = self.text(&row, Role::Name);
        // A section heading is in the first column, also if that holds the tiers.
        let is_heading = self.columns.first(Role::Tier) == Some(0) && filled().eq([0]);
        let is_note = row.cells.len() == 1 && name.starts_with(['#', '`']) || self.file.is_banner(row.at) || is_heading;
        let is_total = self.is_list() && self.is_total(&row);
        if is_total || is_note || !filled().any(|column| self.columns.is_read(column)) {
            warnings.add(LEFT_OUT, format!("{} {name}", self.file.locate(row.at)).trim_end());
            self.leave_unread(&row.cells);
        } else if filled().any(|column| column >= self.header.len()) {
            return Err("the row has more cells than the header: put a cell that holds the separator in double quotes");
        } else if name.is_empty() {
            warnings.add(
                "these rows have no name, and were left out; fill it in, also where cells are merged",
                &self.file.locate(row.at),
            );
            self.leave_unread(&row.cells);
        } else if self.rows.len() == MAX_ROWS {
            return Err("the table has more than 10,000 rows: remove repeated rows, or import a part");
        } else {
            self.rows.push(row);
        }
        Ok(())
    }
}

/// The cells of a row in one line. A merged cell counts once. None if all are empty.
pub(super) fn row_text(cells: &StringRecord) -> Option<String> {
    let mut texts = Vec::from_iter(cells.iter().map(str::trim).filter(|text| !text.is_empty()));
    texts.dedup();
    (!texts.is_empty()).then(|| texts.join(" | "))
}

/// A comment is no title, and nor is a stamp such as `Exported: 2016-12-17`.
fn is_title(text: &str) -> bool {
    let is_stamp =
        text.split_once(':').is_some_and(|(_, value)| is_number(value.trim_start()) && count_numbers(value) > 1);
    !text.starts_with('#') && !is_stamp
}

fn is_number(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

/// Each `--column` must name a column of some table.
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
