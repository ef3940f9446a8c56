//! The recovery plan that a loss implies: who does what and when, what users have meanwhile, and what may be lost.

use super::cost::costs;
use super::markup::markdown as plain;
use super::measured::Measured;
use super::story::{story, summary};
use super::table::{Cell, Ink, Table};
use super::title::doubts;
use super::which::which;
use crate::phrase::{instead, one_line};
use crate::results::amount::{count, figure, lasting, time};
use crate::results::{Curve, Metric, Report, Row};

/// People read clocks by the minute: nobody is late or early by fewer seconds.
const NEAR: f64 = 60.0;

/// The plan in Markdown, with blanks for the times of a drill, or with its times.
pub fn plan(report: &Report, when: Option<&str>, drill: &[Measured]) -> Result<String, String> {
    let name = which(report, when)?;
    let steps = steps(report, name);
    let (title, loss) = (plain(&one_line(&report.title)), plain(&one_line(name)));
    let mut text =
        format!("# Recovery plan: {loss}\n\n{title}. All times are hours, minutes and seconds after the loss.\n");
    text += &doubts(report).map(|(_, text)| format!("\n{}\n", plain(&text))).collect::<String>();
    if let Some(cost) = costs(report).iter().find(|cost| cost.loss.name == name) {
        text += &format!("\n**{}**\n", plain(&summary(cost)));
    }
    text += "\n## Who does what\n\n";
    let for_good = costs(report).iter().any(|cost| cost.loss.name == name && cost.out.is_infinite());
    text += &match (&steps[..], drill) {
        ([], _) if for_good => "Nobody does anything, and users stay out: add a runbook.\n".into(),
        ([], _) => "Nobody has to do anything: all of it happens by itself, or waits for the repair.\n".into(),
        (steps, []) => blank(steps).markdown(),
        (steps, drill) => held(steps, drill)?,
    };
    let rows = || report.rows.iter().filter(|row| row.when == name);
    let meanwhile = meanwhile(report, name, rows()).markdown();
    text += &format!("\n## What users have meanwhile\n\n{meanwhile}\n## Data at risk\n\n{}", data(rows()));
    let story =
        story(report, name, true).map(|story| format!("\n## All that is expected to happen\n\n{}", story.markdown()));
    Ok(text + &story.unwrap_or_default())
}

/// The steps as CSV, with a blank column for the times of the next drill.
pub fn drill(report: &Report, when: Option<&str>) -> Result<String, String> {
    let steps = steps(report, which(report, when)?);
    let line = |step: &&Row| format!("\"{}\",{},\n", step.of.replace('"', "\"\""), clock(step.value));
    Ok("what,expected,measured\n".to_owned() + &steps.iter().map(line).collect::<String>())
}

/// What people do, in order.
fn steps<'a>(report: &'a Report, when: &str) -> Vec<&'a Row> {
    let own = report.rows.iter().filter(|row| row.when == when && row.metric == Metric::DoneAfter && row.value > 0.0);
    let mut steps: Vec<&Row> = own.collect();
    steps.sort_by(|a, b| a.value.total_cmp(&b.value));
    steps
}

fn blank(steps: &[&Row]) -> Table {
    let mut table = Table::new(&["what", "expected", "in 9 of 10 cases", "in the next drill"]);
    for (number, step) in (1..).zip(steps) {
        // A blank to write on.
        table.row(expected(number, step).into_iter().chain([" ".repeat(8)]).map(Cell::from).collect());
    }
    table
}

/// The times of a drill beside the expected ones, and where most time was lost.
fn held(steps: &[&Row], drill: &[Measured]) -> Result<String, String> {
    let names = || steps.iter().map(|step| &*step.of);
    if let Some((unknown, _)) = drill.iter().find(|(what, real)| real.is_some() && !names().any(|name| name == what)) {
        return Err(format!("the plan has no step `{}`: {}", one_line(unknown), instead(unknown, names())));
    }
    let mut table = Table::new(&["what", "expected", "in 9 of 10 cases", "in the drill", "so it was"]);
    let (mut last, mut lost) = ((0.0, 0.0), (0.0, ""));
    for (number, step) in (1..).zip(steps) {
        let before = steps[..number - 1].iter().filter(|other| other.of == step.of).count();
        let real = drill.iter().filter(|(what, _)| *what == step.of).nth(before).and_then(|(_, real)| *real);
        let [low, high] = range(step);
        let (told, ink) = match real {
            None => ("not measured".into(), Ink::Plain),
            Some(real) if real >= high.max(step.value) + NEAR => {
                (format!("{} late", time(real - step.value)), Ink::Bad)
            }
            Some(real) if real <= low.min(step.value) - NEAR => {
                (format!("{} early", time(step.value - real)), Ink::Good)
            }
            Some(_) => ("as expected".into(), Ink::Plain),
        };
        if let Some(real) = real {
            // What the step itself took, whenever it began.
            let longer = (real - last.0) - (step.value - last.1);
            lost = if longer > lost.0 { (longer, &step.of) } else { lost };
            last = (real, step.value);
        }
        let cells = expected(number, step).into_iter().chain([real.map(clock).unwrap_or_default()]);
        table.row(cells.map(Cell::from).chain([Cell::new(told, ink)]).collect());
    }
    let most = format!("\nMost time was lost until “{}”: {} more than expected.\n", plain(lost.1), time(lost.0));
    Ok(table.markdown() + if lost.0 >= NEAR { &most } else { "" })
}

/// A step, when it is done as expected, and between which times it nearly always is, if these differ.
fn expected(number: usize, step: &Row) -> [String; 3] {
    let [low, high] = range(step);
    let between = if low == high { String::new() } else { format!("{} to {}", clock(low), clock(high)) };
    [format!("{number}. {}", step.of), clock(step.value), between]
}

/// Drawn times are known to half a percent: within that, they are the expected one.
fn range(step: &Row) -> [f64; 2] {
    let near = |time: f64| if (time / step.value - 1.0).abs() < 0.006 { step.value } else { time };
    step.drawn.map_or([step.value; 2], |drawn| [near(drawn.p5), near(drawn.p95)])
}

/// Who is out, has limited service or lacks something, from when on and for how long.
fn meanwhile<'a>(report: &Report, when: &str, rows: impl Iterator<Item = &'a Row>) -> Table {
    let mut all: Vec<(f64, Vec<Cell>)> = Vec::new();
    for curve in report.courses.iter().filter(|course| course.when == when).flat_map(|course| &course.users) {
        for (column, what) in [(1, "out"), (2, "limited service")] {
            for (from, to, most) in phases(curve, column) {
                let many = format!("{} of {} {}", count(most), count(curve.all), curve.unit);
                let cells = [curve.of.clone(), many, clock(from), lasting(to - from), what.into()];
                all.push((from, cells.into_iter().map(Cell::from).collect()));
            }
        }
    }
    all.sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut table = Table::new(&["users", "at most", "from", "for how long", "what"]);
    all.into_iter().for_each(|(_, cells)| table.row(cells));
    for row in rows.filter(|row| row.metric == Metric::TimeLacking) {
        let what = format!("no {}, while served", row.feature.as_deref().unwrap_or_default());
        table.row(vec![(&row.of).into(), "".into(), "".into(), lasting(row.value).into(), what.into()]);
    }
    table
}

/// From when until when some were out or had limited service, and how many at most.
fn phases(curve: &Curve, column: usize) -> impl Iterator<Item = (f64, f64, f64)> {
    let runs = curve.points.chunk_by(move |a, b| a[column] + b[column] > 0.0).filter(|run| run.len() > 1);
    runs.map(move |run| {
        let most = run.iter().map(|point| point[column]).fold(0.0, f64::max);
        let last = run[run.len() - 1];
        // Who is out at the end is out for good.
        (run[0][0], if last[column] > 0.0 { f64::INFINITY } else { last[0] }, most)
    })
}

fn data<'a>(rows: impl Iterator<Item = &'a Row>) -> String {
    let line = |row: &Row| {
        let what = match row.metric {
            Metric::DataLost => "of writes are lost for good",
            Metric::DataMissing => "of writes are missing after the takeover",
            Metric::TwoLeaders => "with two leaders, which both take writes",
            _ => return None,
        };
        let worst = row.drawn.map(|drawn| format!(", at worst {}", figure(row, drawn.worst))).unwrap_or_default();
        Some(format!("- {}: {} {what}{worst}\n", plain(&row.of), figure(row, row.value)))
    };
    let lines: String = rows.filter_map(line).collect();
    if lines.is_empty() { "None.\n".into() } else { lines }
}

/// `1:05:00`: an hour and five minutes.
fn clock(seconds: f64) -> String {
    if seconds.is_infinite() {
        return "never".into();
    }
    let all = seconds.round() as u64;
    format!("{}:{:02}:{:02}", all / 3_600, all / 60 % 60, all % 60)
}
