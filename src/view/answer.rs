//! The answer on one screen: does it hold, what does a loss cost, what does a year cost, where to look first.

use super::alike::{Alike, fold};
use super::cost::{Cost, costs};
use super::designs;
use super::table::{Cell, Ink, Table, WIDTH, wrap};
use super::title::title;
use super::{load, sampling, year};
use crate::phrase::{cut, length, one_line, plural};
use crate::results::amount::{beside, data, percent, time};
use crate::results::overload::{occasion, overloads};
use crate::results::{ALWAYS, Finding, Held, Kind, Metric, Report, Verdict};
use std::collections::BTreeSet;

/// The lines of a screen.
const LINES: usize = 50;
/// The lines for losses, incidents, findings, pools, and the year with its headings.
pub const LOSSES: usize = 10;
pub const INCIDENTS: usize = 6;
pub const FINDINGS: usize = 5;
pub const POOLS: usize = 4;
const YEAR: usize = 17;
/// The lines for what users do in other designs. With these, losses, incidents and findings have half as many.
const DESIGNS: usize = 5;
/// The letters for what is lost.
const NAMES: usize = 34;

/// The first screen.
pub fn answer(report: &Report, color: bool) -> String {
    let costs = costs(report);
    let (ink, counts, told) = verdict(report);
    let gap = if length(&counts) + length(&told) < WIDTH { " " } else { "\n" };
    let counts = ink.paint(&wrap(&counts, WIDTH, 2).join("\n"), color);
    let mut top = title(report, color) + format!("{counts}{gap}{told}").trim_end() + "\n";
    let less = if report.comparison.is_some() { 2 } else { 1 };
    let table = losses(&costs, [LOSSES, INCIDENTS].map(|lines| lines / less), "see --full");
    top += &format!("\n{}", table.print(WIDTH, color));
    top.extend(load::worst(report, &costs).map(|own| load::print(own, &load::brief(own, POOLS / less), WIDTH, color)));
    let designs = report.comparison.as_ref().map(|comparison| designs::table(comparison, DESIGNS, WIDTH, color));
    let bottom = sampling::warnings(report, color)
        + &findings(report, FINDINGS / less, color)
        + &designs.unwrap_or_default()
        + &more(&costs, color);
    let room = LINES.saturating_sub(top.lines().count() + bottom.lines().count());
    let year = year(report, room.clamp(5, YEAR)).map(|year| format!("\n{}", year.print(WIDTH, color)));
    top + &year.unwrap_or_default() + &bottom
}

/// The table of single failures and incidents, which is complete before the annual estimate is.
pub fn failures(report: &Report, color: bool) -> String {
    losses(&costs(report), [LOSSES, INCIDENTS], "see --full").print(WIDTH, color)
}

/// The verdict line: how many objectives hold and any overload, then the objective that matters most.
pub fn verdict(report: &Report) -> (Ink, String, String) {
    let ((ink, counts, told), overloads) = (objectives(&report.objectives), overloads(report));
    let Some(&(utilization, peak)) = overloads.first() else { return (ink, counts, told) };
    let others = overloads.iter().map(|(_, row)| &row.of).collect::<BTreeSet<_>>().len() - 1;
    let others = if others > 0 { format!(" (+{})", plural(others, "pool")) } else { String::new() };
    let [pool, occasion] =
        [(peak.of.clone(), 24), (occasion(peak), 40)].map(|(text, most)| cut(&one_line(&text), most));
    let overload = format!(
        "{counts} Overload: {pool} at {} {occasion}{others}.",
        beside(Metric::Utilization, "1", utilization, 1.0)
    );
    (if ink == Ink::Bad { ink } else { Ink::Doubtful }, overload, told)
}

fn objectives(objectives: &[Verdict]) -> (Ink, String, String) {
    const WORDS: [(Held, &str, Ink); 4] = [
        (Held::Missed, "Worst", Ink::Bad),
        (Held::Undecided, "Closest", Ink::Doubtful),
        (Held::Untested, "Untested", Ink::Doubtful),
        (Held::Met, "Tightest", Ink::Good),
    ];
    let of = |held| objectives.iter().filter(move |objective| objective.verdict == held);
    let found: Vec<_> = WORDS.into_iter().filter(|(held, ..)| of(*held).count() > 0).collect();
    let Some((gravest, word, ink)) = found.first() else {
        return (Ink::Plain, "No objectives: nothing to judge.".into(), String::new());
    };

    let others = found[1..].iter().map(|(held, ..)| format!(", {} {held}", of(*held).count()));
    let counts =
        format!("{} of {} objectives {gravest}{}.", of(*gravest).count(), objectives.len(), others.collect::<String>());
    let Some(told) = of(*gravest).max_by(|a, b| tightness(a).total_cmp(&tightness(b))) else {
        return (*ink, counts, String::new());
    };

    let (name, figure) = (one_line(&told.name), judged(told));
    let after = match told.when.as_deref() {
        None | Some("year") => String::new(),
        Some(ALWAYS) => " in normal operation".into(),
        Some(when) => format!(" after {}", one_line(when)),
    };
    let room = WIDTH.saturating_sub(length(&counts) + length(word) + length(&figure) + 5);
    let after = if length(&name) + length(&after) <= room { &after } else { "" };
    let text = format!("{word}: {}, {figure}{after}", cut(&name, room.max(16)));
    let text = cut(&text, WIDTH.saturating_sub(length(&counts) + 1));
    (*ink, counts, text)
}

/// How much of its limit an objective uses up.
fn tightness(objective: &Verdict) -> f64 {
    if objective.value <= 0.0 { 0.0 } else { objective.value / objective.limit }
}

/// `15.1 min (at most 15 min)`, or why there is no figure.
pub fn judged(objective: &Verdict) -> String {
    match (&objective.note, objective.verdict) {
        (Some(note), _) => one_line(note),
        (None, Held::Untested) => "nothing could have broken it".into(),
        _ => {
            let value = beside(objective.metric, &objective.unit, objective.value, objective.limit);
            format!("{value} ({})", one_line(&objective.asks))
        }
    }
}

/// A line for each different loss of the drill, then for each incident of the file; `rest`: where the others stand.
pub fn losses(costs: &[Cost], [most, incidents_most]: [usize; 2], rest: &str) -> Table {
    let (incidents, drill): (Vec<_>, Vec<_>) = costs.iter().cloned().partition(|cost| cost.loss.kind == Kind::Incident);
    let (felt, unfelt): (Vec<_>, Vec<_>) = drill.into_iter().partition(|cost| cost.is_felt());
    let mut table =
        Table::new(&["WHAT A LOSS COSTS", "users", "back in", "at worst", "limited", "data", "load", "because"]);
    list(&mut table, &fold(&felt, most), most, rest);
    if !unfelt.is_empty() {
        let names: Vec<_> = fold(&unfelt, most).iter().map(|line| line.name(WIDTH / 2)).collect();
        table.row(vec![format!("  no users hit: {}", names.join("; ")).into()]);
    }
    if !incidents.is_empty() {
        table.row(vec!["".into()]);
        table.row(vec![Cell::new("INCIDENTS OF THE FILE", Ink::Heading)]);
        list(&mut table, &fold(&incidents, incidents_most), incidents_most, rest);
    }
    table
}

/// The lines that there is room for, how many there are besides, and where these stand.
fn list(table: &mut Table, lines: &[Alike], room: usize, all: &str) {
    let shown = if lines.len() > room { room - 1 } else { lines.len() };
    for (at, line) in lines[..shown].iter().enumerate() {
        let before = at.checked_sub(1).map(|before| &lines[before].0[0]);
        table.row(cells(line, before));
    }
    if let Some(next) = lines.get(shown) {
        let rest = format!("  … {} more, the next hits {}: {all}", lines.len() - shown, next.hit());
        table.row(vec![Cell::new(rest, Ink::Faint)]);
    }
}

/// What losses that are alike cost; the line before need not be repeated.
fn cells(line: &Alike, before: Option<&Cost>) -> Vec<Cell> {
    let worst = &line.0[0];
    let (mark, ink) = if worst.grave { ("!", Ink::Bad) } else { (" ", Ink::Plain) };
    let most = |figure: fn(&Cost) -> f64, text: fn(f64) -> String| {
        let most = line.most(figure);
        if most > 0.0 { text(most) } else { String::new() }
    };
    let because = if !worst.is_felt() {
        "no users hit".into()
    } else if !worst.grave && before.is_some_and(|before| worst.is_like(before, 2.0)) {
        "the same".into()
    } else {
        worst.because.join(", ")
    };
    // The heading says what is counted, if that is only one thing.
    let hit = line.affected();
    vec![
        Cell::new(format!("{mark} {}", line.name(NAMES)), ink),
        if hit.contains('+') { hit } else { hit.replace(" users", "") }.into(),
        Cell::new(most(|cost| cost.out, time), ink),
        most(|cost| cost.out_worst, time).into(),
        most(|cost| cost.less, time).into(),
        most(|cost| cost.data, data).into(),
        Cell::new(most(|cost| cost.load, percent), if worst.is_overloaded() { Ink::Bad } else { Ink::Plain }),
        Cell::new(because, ink),
    ]
}

/// What a user goes without, by users and feature, the worst first, in so many lines.
pub fn year(report: &Report, room: usize) -> Option<Table> {
    let lines = year::fold(year::lacks(report));
    if lines.is_empty() {
        return None;
    }
    let mut table =
        Table::new(&["AN AVERAGE YEAR", "downtime", "95 % interval", "availability", "outages", "top cause"]);
    // A blank line, the heading, and perhaps a line for the rest.
    let shown = if lines.len() + 2 > room { room - 3 } else { lines.len() };
    for line in &lines[..shown] {
        table.row(line.cells());
    }
    if shown < lines.len() {
        let (rest, most) = (lines.len() - shown, lines[shown].text().time);
        table.row(vec![Cell::new(format!("  … {rest} more, the next {most}: see --full"), Ink::Faint)]);
    }
    Some(table)
}

/// What to look at first, with the line of the file.
pub fn findings(report: &Report, most: usize, color: bool) -> String {
    if report.findings.is_empty() {
        return String::new();
    }
    let mut text = format!("\n{}\n", Ink::Heading.paint("LOOK FIRST", color));
    for finding in report.findings.iter().take(most) {
        let lines = wrap(&found(finding), WIDTH - 2, 2);
        text += &lines.iter().map(|line| format!("  {line}\n")).collect::<String>();
    }
    if report.findings.len() > most {
        let rest = format!("  … {} more: see --full", report.findings.len() - most);
        text += &(Ink::Faint.paint(&rest, color) + "\n");
    }
    text
}

/// A finding in a sentence.
pub fn found(Finding { text, path, line }: &Finding) -> String {
    let place = line.map(|line| format!("line {line}: ")).unwrap_or_default();
    format!("{place}{text} ({path})")
}

/// How to see more.
fn more(costs: &[Cost], color: bool) -> String {
    let worst = costs.first().map(|cost| format!(" \"{}\"", one_line(&cost.loss.name)));
    let text = format!("more: --full, --timeline{}, --assumed", worst.unwrap_or_default());
    format!("\n{}\n", Ink::Faint.paint(&text, color))
}
