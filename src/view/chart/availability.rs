//! What users go without in an average year, by users and feature, with intervals, on an axis of nines.

use super::Format;
use super::axis::Axis;
use super::letters::{INK, SOFT};
use super::paper::OUT;
use super::sheet::{Row, SLIDE, Sheet};
use crate::results::{self, Report};
use crate::view::year::{Lack, lacks};
use std::collections::BTreeSet;

/// The most rows that are drawn, and how many of them fit on a slide.
const ROWS: usize = 80;
const FEW: usize = (SLIDE / HEIGHT) as usize;
const HEIGHT: f64 = 26.0;

/// A row for all that users do, of those who go without it most; `full`: of all users.
pub fn availability(report: &Report, full: bool, format: Format) -> Result<Vec<u8>, String> {
    let mut lacks = lacks(report);
    if !full {
        lacks = worst(lacks);
    }
    if lacks.is_empty() {
        return Err("the result has no average year".into());
    }
    let shown = &lacks[..lacks.len().min(if full { ROWS } else { FEW })];
    let rows: Vec<Row> = shown.iter().map(|lack| row(lack, full)).collect();
    let legend = [(OUT, "mean, with its 95 % interval"), (SOFT, "nothing seen: at least so much")];
    let seen = [shown.iter().any(|lack| lack.row.value > 0.0), shown.iter().any(|lack| lack.row.value <= 0.0)];
    let legend: Vec<_> = legend.into_iter().zip(seen).filter(|(_, seen)| *seen).map(|(entry, _)| entry).collect();
    let worst = &shown[0];
    let title = match (&worst.row.feature, worst.text().time) {
        (Some(feature), time) => format!("{} go without {feature} for {time} a year", worst.row.of),
        (None, time) => format!("{} go without service for {time} a year", worst.row.of),
    };
    let about = format!("What a user goes without in an average year – {}", report.title);
    let mut sheet = Sheet::new(&title, &about, &legend, &rows);
    let ends = shown.iter().flat_map(|lack| {
        let (low, high) = interval(lack);
        [low, high, lack.row.value]
    });
    let ends: Vec<f64> = ends.filter(|end| *end > 0.0).collect();
    let (least, most) = ends.iter().fold((1.0, 1e-9), |(least, most), end| (end.min(least), end.max(most)));
    let axis = Axis::of_nines(sheet.ends, least, most);
    sheet.axis(&axis);
    for (lack, (top, bottom)) in shown.iter().zip(sheet.rows.clone()) {
        let y = (top + bottom) / 2.0;
        let (low, high) = interval(lack);
        let (from, to) = (axis.x(high), if low > 0.0 { axis.x(low) } else { sheet.ends.1 });
        if lack.row.value > 0.0 {
            let x = axis.x(lack.row.value);
            sheet.paper.line(vec![(from, y), (to, y)], 2.0, INK);
            sheet.paper.rectangle((x - 5.0, y - 5.0), (x + 5.0, y + 5.0), OUT);
        } else {
            sheet.paper.line(vec![(from, y - 6.0), (from, y + 6.0)], 2.0, SOFT);
            sheet.paper.line(vec![(from, y), (to, y)], 1.0, SOFT);
        }
    }
    let rest = lacks.len() - shown.len();
    sheet.picture(&if rest > 0 { format!("{rest} more go without less") } else { String::new() }, format)
}

/// Of those who do the same, the users who go without it most.
fn worst(mut lacks: Vec<Lack>) -> Vec<Lack> {
    // A group stands for its features where none of them differs from it.
    let is_feature = |lack: &&Lack| lack.row.feature.as_deref().is_some_and(|feature| feature != results::FULL_SERVICE);
    let featured: Vec<&str> = lacks.iter().filter(is_feature).map(|lack| &*lack.row.of).collect();
    lacks.retain(|lack| {
        lack.row.because.is_none() && (lack.row.feature.is_some() || !featured.contains(&&*lack.row.of))
    });
    lacks.sort_by(|a, b| b.row.value.total_cmp(&a.row.value));
    let mut known = BTreeSet::new();
    lacks.retain(|lack| known.insert(lack.row.does()));
    lacks
}

fn interval(lack: &Lack) -> (f64, f64) {
    lack.row.interval.unwrap_or((lack.row.value, lack.row.value))
}

fn row(lack: &Lack, full: bool) -> Row {
    let text = lack.text();
    let under_users = lack.row.feature.as_ref().filter(|_| full);
    let name = under_users.map_or_else(|| lack.row.does(), |feature| format!("   {feature}"));
    let figure = if text.between.is_empty() { text.time } else { format!("{} ({})", text.time, text.between) };
    Row { name, bold: lack.row.feature.is_none(), figure, height: HEIGHT, drawn: true }
}
