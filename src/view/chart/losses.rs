//! What each loss costs: for how long users are out, and for how long their service is limited.

use super::Format;
use super::axis::Axis;
use super::letters::INK;
use super::paper::{LIMITED, OUT};
use super::sheet::{NAMES, Row, Sheet};
use crate::phrase::cut;
use crate::results::Report;
use crate::results::amount::time;
use crate::view::alike::{Alike, fold};
use crate::view::cost::{Cost, costs};

/// So many lines fit on a slide.
const ROWS: usize = 12;

pub fn losses(report: &Report, format: Format) -> Result<Vec<u8>, String> {
    if report.losses.is_empty() {
        return Err("nothing was lost in this run".into());
    }
    let felt: Vec<Cost> = costs(report).into_iter().filter(|cost| !cost.hit.is_empty()).collect();
    let lines = fold(&felt, ROWS);
    let shown = &lines[..lines.len().min(ROWS)];
    let title = lines.first().map_or("No loss hits any users".into(), |worst| {
        let told = worst.0[0].told();
        format!("{}: {told}", cut(&worst.name(NAMES), NAMES))
    });
    let row = |line: &Alike| {
        let times = [(line.0[0].out, "out"), (line.0[0].less, "limited")];
        let times =
            times.into_iter().filter(|(time, _)| *time > 0.0).map(|(lasts, what)| format!("{what} {}", time(lasts)));
        let figure = std::iter::once(line.0[0].affected()).chain(times).collect::<Vec<_>>().join(", ");
        Row { name: line.name(40), bold: false, figure, height: 30.0, drawn: true }
    };
    let rows: Vec<Row> = shown.iter().map(row).collect();
    let about = format!("What each loss costs – {}", report.title);
    let legend =
        [(OUT, "out; the line goes on to the worst drawn history"), (LIMITED, "limited service, or without a feature")];
    let limited = shown.iter().any(|line| line.0[0].less > 0.0);
    let mut sheet = Sheet::new(&title, &about, &legend[..if limited { 2 } else { 1 }], &rows);
    let times = shown.iter().flat_map(|line| [line.0[0].out_worst, line.0[0].less]);
    let times: Vec<f64> = times.filter(|time| *time > 0.0 && time.is_finite()).collect();
    let (first, end) =
        times.iter().fold((f64::INFINITY, 1.0_f64), |(first, end), &time| (first.min(time), end.max(time)));
    let mut axis = Axis::of_time(sheet.ends, first.min(end), end * 1.02);
    axis.about = "for how long; short times are drawn larger";
    sheet.axis(&axis);
    for (line, (top, bottom)) in shown.iter().zip(sheet.rows.clone()) {
        let middle = (top + bottom) / 2.0;
        let bars = [(line.0[0].out, top + 5.0, OUT), (line.0[0].less, middle, LIMITED)];
        for (lasts, top, color) in bars.into_iter().filter(|(lasts, ..)| *lasts > 0.0) {
            sheet.paper.rectangle((axis.x(0.0), top), (axis.x(lasts).max(axis.x(0.0) + 2.0), top + 10.0), color);
        }
        let worst = line.0[0].out_worst;
        if worst > line.0[0].out {
            let ends = [line.0[0].out, worst].map(|time| (axis.x(time), top + 10.0));
            sheet.paper.line(ends.to_vec(), 2.0, INK);
        }
    }
    let rest = lines.len() - shown.len();
    sheet.picture(&if rest > 0 { format!("{rest} more cost less") } else { String::new() }, format)
}
