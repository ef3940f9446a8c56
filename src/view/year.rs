//! What users go without in an average year.

use super::alike::together;
use super::outages::{by_subject, is_cut_set};
use super::table::Cell;
use crate::phrase::plural;
use crate::results::amount::{Yearly, by_inputs, frequency, percent, yearly};
use crate::results::{Metric, PLANNED, Report, Row};
use std::collections::BTreeMap;

/// What one kind of users goes without: all, or a feature.
#[derive(Clone, Debug)]
pub struct Lack<'a> {
    pub row: &'a Row,
    /// The failures that cost most of it.
    cause: Option<&'a Row>,
    /// Per user and year.
    outages: Option<f64>,
    /// How many other kinds of users are like these, and go without less.
    others: usize,
}

/// By users, those who go without most first; of each, first what is lacking altogether, then each feature for
/// which that is not all.
pub fn lacks(report: &Report) -> Vec<Lack<'_>> {
    let mut users: BTreeMap<&str, Vec<Lack>> = BTreeMap::new();
    for ((group, _), rows) in by_subject(report) {
        for &row in rows.iter().filter(|row| row.metric == Metric::Unavailability && !is_cut_set(row)) {
            let related = || rows.iter().copied().filter(|_| !is_planned(row));
            // Cut sets are ranked, so the first one is the top cause.
            let cause = related().find(|other| is_cut_set(other));
            let outages = related().find(|other| other.metric == Metric::OutagesPerYear).map(|other| other.value);
            users.entry(group).or_default().push(Lack { row, cause, outages, others: 0 });
        }
    }
    let mut users: Vec<Vec<Lack>> = users.into_values().collect();
    let most = |lacks: &[Lack]| lacks.iter().map(|lack| lack.row.value).fold(0.0, f64::max);
    users.sort_by(|a, b| most(b).total_cmp(&most(a)));
    for lacks in &mut users {
        lacks.sort_by_key(|lack| (&lack.row.feature, &lack.row.because));
        let whole = lacks[0].row.feature.is_none().then(|| lacks[0].text().time);
        let all = |row: &Row| row.feature.is_none() && row.because.is_none();
        lacks.retain(|lack| all(lack.row) || Some(lack.text().time) != whole);
    }
    users.into_iter().flatten().collect()
}

/// What users go without for planned work, of all that they go without.
fn is_planned(row: &Row) -> bool {
    row.because.as_deref() == Some(PLANNED)
}

/// So many kinds of users are told apart.
const FEW: usize = 8;

/// Puts together users who go without about as much.
pub fn fold<'a>(lacks: Vec<Lack<'a>>) -> Vec<Lack<'a>> {
    let users: Vec<&[Lack]> = lacks.chunk_by(|a, b| a.row.of == b.row.of).collect();
    if users.len() <= FEW {
        return lacks;
    }
    let alike = |(a, b): (&Lack, &Lack)| a.row.feature == b.row.feature && a.row.value <= 2.0 * b.row.value;
    let folded = together(users, |a, b| a.len() == b.len() && a.iter().zip(*b).all(alike));
    let first =
        |same: Vec<&[Lack<'a>]>| same[0].iter().map(|lack| Lack { others: same.len() - 1, ..lack.clone() }).collect();
    folded.into_iter().flat_map::<Vec<_>, _>(first).collect()
}

impl Lack<'_> {
    pub fn text(&self) -> Yearly {
        yearly(self.row.value, self.row.interval)
    }

    /// For the table of the first screen.
    pub fn cells(&self) -> Vec<Cell> {
        let text = self.text();
        let name = match (&self.row.feature, self.others) {
            (Some(feature), _) => format!("    {feature}"),
            _ if is_planned(self.row) => format!("    for {PLANNED}"),
            (None, 0) => format!("  {}", self.row.of),
            (None, many) => format!("  {} and {}", self.row.of, plural(many, "other")),
        };
        let time = if self.others > 0 { format!("≤ {}", text.time) } else { text.time };
        let cause = self.cause.map(|cause| {
            let share = percent(cause.value / self.row.value);
            format!("{share} {}", cause.because.as_deref().unwrap_or_default())
        });
        // The wider range says more.
        let between = by_inputs(self.row).unwrap_or(text.between);
        vec![
            name.into(),
            time.into(),
            between.into(),
            text.availability.into(),
            self.outages.map(frequency).unwrap_or_default().into(),
            cause.unwrap_or_default().into(),
        ]
    }
}
