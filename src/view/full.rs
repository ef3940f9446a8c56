//! Everything: all objectives, all figures of each loss and of the year, all findings, all assumptions.

use super::answer::{findings, judged};
use super::assumed::assumptions;
use super::table::{Cell, Ink, Table};
use super::title::title;
use super::{designs, outages, sampling};
use crate::phrase::one_line;
use crate::results::amount::{by_inputs, figure, percent, yearly};
use crate::results::{Held, Metric, Report, Row};
use std::collections::BTreeMap;

pub fn full(report: &Report, color: bool) -> String {
    let mut text = title(report, color);
    for line in report.question.iter().chain(&report.sources) {
        text += &format!("{}\n", one_line(line));
    }
    text += &format!("hadr {}, seed {}\n", report.hadr, report.seed);
    text += &(sampling::effort(report) + &sampling::warnings(report, color));
    for table in objectives(report).into_iter().chain(outages::tables(report)).chain(figures(report)) {
        text += &format!("\n{}", table.print(usize::MAX, color));
    }
    text += &report.comparison.as_ref().map(|comparison| designs::all(comparison, color)).unwrap_or_default();
    text + &findings(report, usize::MAX, color) + &assumptions(report, color)
}

pub fn objectives(report: &Report) -> Option<Table> {
    let mut table = Table::new(&["OBJECTIVES", "verdict", "figure", "missed in", "worst after"]);
    for objective in &report.objectives {
        let ink = match objective.verdict {
            Held::Met => Ink::Good,
            Held::Missed => Ink::Bad,
            Held::Undecided | Held::Untested => Ink::Doubtful,
        };
        table.row(vec![
            format!("  {}", objective.name).into(),
            Cell::new(objective.verdict.to_string(), ink),
            judged(objective).into(),
            broken(report, &objective.name).into(),
            objective.when.as_deref().unwrap_or_default().into(),
        ]);
    }
    (!report.objectives.is_empty()).then_some(table)
}

/// `2 % of the months, 9 % of the years`.
fn broken(report: &Report, objective: &str) -> String {
    let own = report.rows.iter().filter(|row| row.metric == Metric::Breach && row.of == objective);
    let told = own.map(|row| match row.interval {
        Some((_, high)) if row.value <= 0.0 => format!("under {}", figure(row, high)),
        _ => figure(row, row.value),
    });
    told.collect::<Vec<_>>().join(", ")
}

/// All rows: those of each loss, in the order of the losses, then those of the year.
pub fn figures(report: &Report) -> Vec<Table> {
    let mut rows: BTreeMap<&str, Vec<&Row>> = BTreeMap::new();
    for row in &report.rows {
        rows.entry(&row.when).or_default().push(row);
    }
    let losses = report.losses.iter().filter_map(|loss| rows.remove_entry(&*loss.name)).collect::<Vec<_>>();
    let table = |(when, rows): (&str, Vec<&Row>)| {
        let histories = rows.iter().filter_map(|row| row.drawn).map(|drawn| drawn.trials).max().unwrap_or(0);
        let worst = format!("worst of {histories}");
        let mut table = Table::new(&[when, "", "95 % interval", "5 %", "median", "95 %", &worst, ""]);
        for row in rows {
            table.row(cells(row));
        }
        table
    };
    losses.into_iter().chain(rows).map(table).collect()
}

fn cells(row: &Row) -> Vec<Cell> {
    let feature = row.feature.as_ref().map(|feature| format!(", {feature}")).unwrap_or_default();
    let because = row.because.as_ref().map(|because| format!(", {because}")).unwrap_or_default();
    let metric = match row.metric {
        // Of all users together, so it is longer than the outage.
        Metric::Waiting => "user time lost".into(),
        metric => metric.to_string().replace('_', " "),
    };
    let between = match row.interval {
        Some(_) if row.metric == Metric::Unavailability => yearly(row.value, row.interval).between,
        Some((low, high)) if row.unit != "1" => format!("{} to {}", figure(row, low), figure(row, high)),
        Some((low, high)) => format!("{} to {}", percent(low), percent(high)),
        None => String::new(),
    };
    let between: Vec<String> =
        Some(between).filter(|text| !text.is_empty()).into_iter().chain(by_inputs(row)).collect();
    let between = between.join(", ");
    let name = format!("  {}{feature}: {metric}{because}", row.of);
    let drawn = row.drawn.map(|drawn| [drawn.p5, drawn.median, drawn.p95, drawn.worst]);
    let drawn = drawn.into_iter().flatten().map(|value| figure(row, value).into());
    [name.into(), figure(row, row.value).into(), between.into()].into_iter().chain(drawn).collect()
}
