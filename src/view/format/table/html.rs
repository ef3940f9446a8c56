//! A table in the HTML report.

use super::{Cell, ColumnGroup, Ink, Table, TableRow};
use crate::format::markup::Backticks;
use hadr_core::phrase::one_line;
use maud::{Html, html};

/// On a phone, a table with more columns shows each row as a paragraph, in which each cell follows its heading.
const PHONE_COLUMNS: usize = 3;

/// What all rows of a table need to be rendered.
struct RowLayout<'a> {
    /// The indices of the columns that are not omitted.
    shown: &'a [usize],
    /// For each column, the heading that a phone shows before each of its cells.
    labels: &'a [Option<String>],
    backticks: Backticks,
}

impl Ink {
    /// Returns the CSS class of this ink.
    pub fn class(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Heading => "heading",
            Self::Good => "good",
            Self::Doubtful => "doubtful",
            Self::Bad => "bad",
            Self::Faint => "faint",
        }
    }
}

impl Backticks {
    /// Renders a text on one line, with code in place of backticks.
    pub fn html(self, text: &str) -> Html {
        let line = one_line(text);
        html! { @for part in self.split(&line) { @if part.is_code { code { (part.text) } } @else { (part.text) } } }
    }

    /// Renders statements as one paragraph, each with a full stop. Their first letters stay, since they can be those of
    /// names.
    pub fn sentences(self, statements: Vec<String>) -> Html {
        let ended: Vec<String> = statements.iter().map(|text| format!("{}.", text.trim_end_matches('.'))).collect();
        self.html(&ended.join(" "))
    }
}

impl Table {
    pub fn html(&self, backticks: Backticks) -> Html {
        self.html_with_current(None, backticks)
    }

    /// Renders the table, and highlights the rows of the failure named `current`.
    pub fn html_with_current(&self, current: Option<&str>, backticks: Backticks) -> Html {
        let shown = self.shown_columns();
        // Unwrapped tables have a layout of their own for narrow screens.
        let is_wide = shown.len() > PHONE_COLUMNS && !self.is_unwrapped;
        let has_labels = is_wide || self.is_unwrapped;
        let mut labels = vec![None; self.head.len()];
        if has_labels {
            labels = (0..self.head.len()).map(|column| self.label(column)).collect();
        }
        let layout = RowLayout { shown: &shown, labels: &labels, backticks };
        html! {
            div.table.wide[is_wide] {
                table class=[self.is_unwrapped.then_some("unwrapped")] {
                    (self.head_html(&shown))
                    tbody {
                        @for row in &self.rows {
                            (self.row_html(row, current.is_some() && row.when.as_deref() == current, &layout)) "\n"
                        }
                    }
                }
            }
        }
    }

    /// Renders the headings of the `shown` columns, below the heading of their group if there is one.
    fn head_html(&self, shown: &[usize]) -> Html {
        html! {
            thead {
                @if let Some(ColumnGroup { columns, heading }) = &self.group {
                    @let columns_before = shown.iter().filter(|column| *column < columns.start()).count();
                    @let grouped_columns = shown.iter().filter(|column| columns.contains(column)).count();
                    tr {
                        th colspan=(columns_before) {}
                        th colspan=(grouped_columns) style="text-align:center" { (heading) }
                    }
                }
                tr { @for &column in shown { th.figure[!self.is_text(column)] { (self.head[column].text.trim()) } } }
            }
        }
    }

    /// Renders a row, and its remark as a second row. A single cell spans all columns, and is left out if it is empty.
    fn row_html(&self, row: &TableRow, is_current: bool, layout: &RowLayout) -> Html {
        let TableRow { cells, remark, when } = row;
        let RowLayout { shown, labels, backticks } = *layout;
        if let [only] = &cells[..] {
            if only.text.is_empty() {
                return html! {};
            }
            return html! { tr { (only.html(false, Some(shown.len()), None, backticks)) } };
        }
        let current = is_current.then_some("true");
        let empty_cell = Cell::default();
        html! {
            tr aria-current=[current] data-when=[when] {
                @for &column in shown {
                    @let cell = cells.get(column).unwrap_or(&empty_cell);
                    (cell.html(!self.is_text(column), None, labels[column].as_deref(), backticks))
                }
            }
            @if !remark.is_empty() {
                tr.remark aria-current=[current] data-when=[when] {
                    td colspan=(shown.len()) { (backticks.html(remark)) }
                }
            }
        }
    }

    /// Returns the heading of a column with that of its group, or `None` for the first, whose cells name their rows.
    fn label(&self, column: usize) -> Option<String> {
        let heading = self.head[column].text.trim();
        match &self.group {
            _ if column == 0 || heading.is_empty() => None,
            Some(group) if group.columns.contains(&column) => Some(format!("{heading} ({})", group.heading)),
            _ => Some(heading.into()),
        }
    }
}

impl Cell {
    /// Renders the cell. It spans `columns` if that is given, and a phone shows `label` before it.
    fn html(&self, is_figure: bool, columns: Option<usize>, label: Option<&str>, backticks: Backticks) -> Html {
        let (text, indent) = self.indented();
        let mut classes = Vec::new();
        if self.ink != Ink::Plain {
            classes.push(self.ink.class());
        }
        if is_figure {
            classes.push("figure");
        }
        let class = if classes.is_empty() { None } else { Some(classes.join(" ")) };
        let style = (indent > 0).then(|| format!("padding-left:{}em", indent + 1));
        html! { td class=[class] colspan=[columns] style=[style] data-label=[label.filter(|_| !text.is_empty())] { (backticks.html(text)) } }
    }
}
