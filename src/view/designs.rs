//! Designs beside each other: a table of what users go without, and what each design changes most.

use super::alike::together;
use super::sampling::warnings;
use super::table::{Cell, Ink, Table, WIDTH, wrap};
use super::title::title;
use crate::phrase::{cut, length, one_line, plural};
use crate::results::amount::{data, percent, time, yearly};
use crate::results::{Compared, Comparison, Judged, Metric, Report, Row, Summary};
use std::cmp::Ordering;

/// The most letters for what users do.
const NAMES: usize = 25;
/// The letters for the title of a design, which may take two lines.
const TITLE: usize = 17;

/// The comparison alone, with all designs and each difference that counts.
pub fn designs(report: &Report, color: bool) -> String {
    title(report, color)
        + &report.comparison.as_ref().map(|comparison| all(comparison, color)).unwrap_or_default()
        + &warnings(report, color)
}

/// The same without the title.
pub fn all(comparison: &Comparison, color: bool) -> String {
    let list = differences(comparison, "EACH DIFFERENCE", |_| true)
        .map(|list| "\n".to_owned() + &list.print(usize::MAX, color));
    table(comparison, usize::MAX, usize::MAX, color) + &list.unwrap_or_default()
}

/// The differences that count, of one kind.
pub fn differences(comparison: &Comparison, name: &str, which: impl Fn(Judged) -> bool) -> Option<Table> {
    let mut list = Table::new(&[name, "", "not", "when"]);
    let changes = comparison.changes.iter().filter(|one| one.change.is_some_and(|change| which(change.is)));
    for one in changes.clone() {
        let [now, before] = one.told();
        let judged = one.change.map_or(Judged::Same, |change| change.is);
        let feature = one.row.feature.as_ref().map(|feature| format!(", {feature}")).unwrap_or_default();
        // Of two designs there is no doubt which one differs.
        let design = if comparison.designs.len() > 2 { format!("{}: ", one.design) } else { String::new() };
        let what = match one.row.metric {
            Metric::PeakLoad => ", load",
            Metric::DataLost => ", writes lost",
            _ => "",
        };
        let name = format!("  {design}{}{feature}{what}", one.row.of);
        list.row(vec![name.into(), Cell::new(now, mark(judged).1), before.into(), (&one.row.when).into()]);
    }
    (changes.count() > 0).then_some(list)
}

/// The table, with so many lines for what users do, and a sentence for each design. What is left out is counted.
pub fn table(comparison: &Comparison, most: usize, width: usize, color: bool) -> String {
    let lines = comparison.lines();
    let shown = if lines.len() > most { most - 1 } else { lines.len() };
    let mut names: Vec<String> = lines[..shown].iter().map(|line| cut(&one_line(&line.name), NAMES)).collect();
    let mut cells: Vec<Vec<[(String, Judged); 2]>> =
        lines[..shown].iter().map(|line| line.cells.iter().map(|cell| cell.map(figure)).collect()).collect();
    let missed = |design: &Summary| design.missed;
    let first = comparison.designs.first().map_or(0, missed);
    if comparison.designs.iter().any(|design| design.missed != first) {
        names.push("objectives missed".into());
        let judged = |missed: usize| match missed.cmp(&first) {
            Ordering::Less => Judged::Better,
            Ordering::Equal => Judged::Same,
            Ordering::Greater => Judged::Worse,
        };
        let cell = |missed: usize| [Default::default(), (missed.to_string(), judged(missed))];
        cells.push(comparison.designs.iter().map(missed).map(cell).collect());
    }

    let left = names.iter().map(|name| length(name)).max().unwrap_or(0) + 2;
    let (mut columns, mut room) = (Vec::new(), width.saturating_sub(left));
    for design in 0..comparison.designs.len() {
        let widest = |half: usize| cells.iter().map(|row| length(&row[design][half].0)).max().unwrap_or(0);
        let title = wrap(&comparison.designs[design].title, TITLE, 0);
        let own = title.iter().map(|line| length(line)).max().unwrap_or(0).min(TITLE);
        let widths = [widest(0), widest(1).max(own.saturating_sub(widest(0) + 2))];
        let wide = widths[0] + widths[1] + 3;
        if room < wide + 2 {
            break;
        }
        room -= wide + 2;
        columns.push((design, title, widths, wide));
    }

    let head = "OTHER DESIGNS: how long users go without it in a year, and after the worst loss";
    let mut text = format!("\n{}\n", Ink::Heading.paint(head, color));
    let height = columns.iter().map(|(_, title, ..)| title.len().min(2)).max().unwrap_or(0);
    for line in 0..height {
        text += &" ".repeat(left);
        for (_, title, _, wide) in &columns {
            // A title of one line stands above its figures.
            let own = (line + title.len().min(2)).checked_sub(height).and_then(|line| title.get(line));
            let own = own.map_or(String::new(), |own| cut(own, *wide - 1));
            text += &format!("  {}{} ", " ".repeat(wide - 1 - length(&own)), Ink::Heading.paint(&own, color));
        }
        text = text.trim_end().to_owned() + "\n";
    }
    for (name, row) in names.iter().zip(&cells) {
        text += &format!("  {name}{}", " ".repeat(left - 2 - length(name)));
        for (design, _, widths, _) in &columns {
            let told = row[*design].iter().zip(widths).map(|((figure, judged), width)| {
                let (mark, ink) = mark(*judged);
                " ".repeat(width - length(figure)) + &ink.paint(&format!("{figure}{mark}"), color)
            });
            text += &format!("  {}", told.collect::<Vec<_>>().join(" "));
        }
        text = text.trim_end().to_owned() + "\n";
    }
    let hidden = [(lines.len() - shown, "line"), (comparison.designs.len() - columns.len(), "design")];
    let hidden =
        hidden.into_iter().filter(|(many, _)| *many > 0).map(|(many, what)| plural(many, &format!("more {what}")));
    let hidden = hidden.collect::<Vec<_>>().join(" and ");
    if !hidden.is_empty() {
        text += &(Ink::Faint.paint(&format!("  … {hidden}: see --full"), color) + "\n");
    }
    text += &(Ink::Faint.paint(&marks(comparison), color) + "\n");
    for line in busiest(comparison, columns.len()).iter().flat_map(|line| wrap(line, WIDTH - 2, 2)) {
        text += &format!("  {line}\n");
    }
    for (design, ..) in columns.iter().skip(1) {
        for line in says(comparison, *design) {
            text += &wrap(&line, WIDTH - 2, 2).iter().map(|line| format!("  {line}\n")).collect::<String>();
        }
    }
    text
}

/// What is to be seen: the design that makes most better, or else the one that makes most worse.
pub fn headline(comparison: &Comparison) -> String {
    let marks = |title: &str, is| {
        let own = comparison.rows.iter().filter(|one| one.design == title);
        own.filter(|one| one.change.is_some_and(|change| change.is == is)).count()
    };
    let others = || comparison.designs.iter().skip(1);
    let count = |design: &&Summary| {
        let [better, worse] = [Judged::Better, Judged::Worse].map(|is| marks(&design.title, is));
        (better.saturating_sub(worse), better + worse)
    };
    let told = others().rev().max_by_key(count).filter(|design| count(design).1 > 0);
    let told = told.map(|design| match &design.settings[..] {
        // The last word says enough: `instances 9`.
        [(path, value)] => format!("{} {value}: {}", path.rsplit('.').next().unwrap_or_default(), design.says),
        _ => format!("{}: {}", design.title, design.says),
    });
    told.unwrap_or_else(|| format!("No design differs by {} or more", time(comparison.matters)))
}

/// The pool and the failure behind the peak utilization of the first so many designs.
pub fn busiest(comparison: &Comparison, designs: usize) -> Option<String> {
    let peaks = comparison.rows.iter().filter(|one| one.row.metric == Metric::PeakLoad).take(designs);
    let peaks = peaks.filter(|one| one.row.value > 0.0);
    let peaks = together(peaks.collect::<Vec<_>>(), |a, b| (&a.row.of, &a.row.when) == (&b.row.of, &b.row.when));
    let places = peaks.iter().map(|same| {
        let titles: Vec<&str> = same.iter().map(|one| &*one.design).collect();
        let titles =
            if same.len() < comparison.designs.len() { format!(" ({})", titles.join("; ")) } else { String::new() };
        format!("{} after {}{titles}", same[0].row.of, same[0].row.when)
    });
    (!peaks.is_empty()).then(|| format!("peak utilization: {}", places.collect::<Vec<_>>().join(", ")))
}

/// What a design changes most, and what alone now leaves users out until it is repaired.
fn says(comparison: &Comparison, design: usize) -> impl Iterator<Item = String> {
    let (first, own) = (&comparison.designs[0], &comparison.designs[design]);
    let new = own.single_points.iter().filter(|point| !first.single_points.contains(point));
    let new = new.map(|point| one_line(point)).collect::<Vec<_>>().join(", ");
    let new = Some(format!("new single points of failure: {new}")).filter(|_| !new.is_empty());
    [Some(own.says.clone()), new].into_iter().flatten().map(|text| format!("{}: {text}", own.title))
}

/// The same where there is room for all of it. It needs `rule` beside it.
pub fn beside(comparison: &Comparison) -> Table {
    let titles = comparison.designs.iter().map(|design| &*design.title);
    // All columns but the last stand at the right, and that one is empty.
    let mut table = Table::new(&std::iter::once("DESIGNS").chain(titles).chain([""]).collect::<Vec<_>>());
    for line in comparison.lines() {
        let figures = line.cells.iter().map(|cell| {
            let told = cell.map(figure).map(|(figure, judged)| (figure, mark(judged)));
            let ink = told.iter().map(|(_, (_, ink))| *ink).find(|ink| *ink == Ink::Bad).unwrap_or(told[0].1.1);
            let told = told.iter().filter(|(figure, _)| !figure.is_empty());
            Cell::new(
                told.map(|(figure, (mark, _))| format!("{figure}{}", mark.trim())).collect::<Vec<_>>().join(" / "),
                ink,
            )
        });
        table.row(std::iter::once((&line.name).into()).chain(figures).collect());
    }
    let missed = comparison.designs.iter().map(|design| design.missed.to_string().into());
    if comparison.designs.iter().any(|design| design.missed > 0) {
        table.row(std::iter::once("objectives missed".into()).chain(missed).collect());
    }
    table
}

/// How to read `beside`, and then what each design changes most.
pub fn rule(comparison: &Comparison) -> (String, Vec<String>) {
    let first = comparison.designs.first().map(|design| one_line(&design.title)).unwrap_or_default();
    let matters = time(comparison.matters);
    let rule = format!(
        "How long users go without it in a year / after the worst loss. \
         ▲ worse, ▼ better than “{first}”: beyond chance, and by {matters} or more."
    );
    (
        rule,
        (1..comparison.designs.len())
            .flat_map(|design| says(comparison, design))
            .chain(busiest(comparison, usize::MAX))
            .collect(),
    )
}

/// What the marks mean.
pub fn marks(comparison: &Comparison) -> String {
    let first = comparison.designs.first().map(|design| one_line(&design.title)).unwrap_or_default();
    let text = format!("▲ worse, ▼ better than {first}: {} (--matters)", least(comparison));
    wrap(&text, WIDTH - 2, 2).iter().map(|line| format!("  {line}")).collect::<Vec<_>>().join("\n")
}

/// When a difference counts.
pub fn least(comparison: &Comparison) -> String {
    format!("beyond chance, and by {} or more", time(comparison.matters))
}

/// A figure in words, and what it is beside the first design.
pub fn figure(one: Option<&Compared>) -> (String, Judged) {
    one.map(|one| (words(&one.row), one.change.map_or(Judged::Same, |change| change.is))).unwrap_or_default()
}

/// A figure of users or data, as short as it can be said.
pub fn words(row: &Row) -> String {
    match row.metric {
        Metric::Unavailability => yearly(row.value, row.interval).time,
        Metric::DataLost => data(row.value),
        Metric::PeakLoad => percent(row.value),
        _ => time(row.value),
    }
}

/// Less is better, so what points up is worse.
pub fn mark(judged: Judged) -> (&'static str, Ink) {
    match judged {
        Judged::Same => (" ", Ink::Plain),
        Judged::Better => ("▼", Ink::Good),
        Judged::Worse => ("▲", Ink::Bad),
    }
}
