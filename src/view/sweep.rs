//! What users go without with several values of something, and which rates and times matter.

use super::designs::{figure, mark, marks, words};
use super::sampling::warnings;
use super::table::{Cell, Ink, Table, WIDTH, wrap};
use super::title::title;
use crate::phrase::{cut, length, one_line, plural};
use crate::results::amount::time;
use crate::results::{Compared, Effect, Judged, Line, Report};

/// The most letters for what users do.
const NAMES: usize = 22;

/// A line for each value. What depends on it stands at the left, then what users go without most.
pub fn sweep(report: &Report, color: bool) -> String {
    let Some(comparison) = &report.comparison else { return title(report, color) };
    let lines = comparison.lines();
    let figures = lines.iter().flat_map(|line| [0, 1].map(|half| (line, half)));
    let figures: Vec<(&Line, usize)> =
        figures.filter(|(line, half)| line.cells.iter().any(|cell| cell[*half].is_some())).collect();
    let counts = |(line, half): &(&Line, usize)| {
        let changes = line.cells.iter().filter_map(|cell| cell[*half]?.change);
        changes.into_iter().any(|change| change.is != Judged::Same)
    };
    let (changing, same): (Vec<_>, Vec<_>) = figures.into_iter().partition(counts);
    let figures: Vec<_> = changing.into_iter().chain(same).collect();
    let about = comparison.varies().join(", ");
    let name = |(line, half): &(&Line, usize)| {
        format!("{} {}", cut(&one_line(&line.name), NAMES), ["a year", "after a loss"][*half])
    };
    let missed = if comparison.designs.iter().any(|design| design.missed > 0) { "missed" } else { "" };
    let mut room = WIDTH.saturating_sub(length(&about).min(40) + length(missed) + 4);
    let fits = |figure: &&(&Line, usize)| {
        let wide = length(&name(figure)) + 2;
        let fits = room >= wide;
        room = room.saturating_sub(wide);
        fits
    };
    let shown: Vec<_> = figures.iter().take_while(fits).collect();
    let heads: Vec<String> = shown.iter().map(|figure| name(figure)).collect();
    let heads: Vec<&str> = std::iter::once(&*about).chain(heads.iter().map(String::as_str)).chain([missed]).collect();
    let mut table = Table::new(&heads);
    for (number, design) in comparison.designs.iter().enumerate() {
        let cells = shown.iter().map(|(line, half)| {
            let (text, judged) = figure(line.cells[number][*half]);
            let (sign, ink) = mark(judged);
            Cell::new(text + sign, ink)
        });
        let missed = if design.missed > 0 { design.missed.to_string() } else { String::new() };
        table.row(std::iter::once(format!("  {}", design.title).into()).chain(cells).chain([missed.into()]).collect());
    }
    let mut text = format!("{}\n{}", title(report, color), table.print(WIDTH, color));
    if figures.len() > shown.len() {
        let rest = format!("  … {}: see --format csv", plural(figures.len() - shown.len(), "more column"));
        text += &(Ink::Faint.paint(&rest, color) + "\n");
    }
    text + &Ink::Faint.paint(&marks(comparison), color) + "\n" + &warnings(report, color)
}

/// Rates and times that change what users go without, the strongest first; those that were assumed stand above.
pub fn sensitivity(report: &Report, color: bool) -> String {
    let Some(comparison) = &report.comparison else { return title(report, color) };
    let (strong, weak) = comparison.effects();
    let is_assumed = |path: &str| report.assumed.iter().any(|one| one.assumed && one.path == path);
    let (assumed, known): (Vec<_>, Vec<_>) = strong.into_iter().partition(|effect| is_assumed(effect.path));
    let mut text = title(report, color);
    for (heading, effects) in [("WHAT WAS ASSUMED, AND MATTERS", assumed), ("WHAT IS KNOWN, AND MATTERS", known)] {
        let mut table = Table::new(&[heading, "if half", "as it is", "if double", "how long users go without"]);
        for effect in &effects {
            table.row(cells(effect));
        }
        if !effects.is_empty() {
            text += &format!("\n{}", table.print(usize::MAX, color));
        }
    }
    if !weak.is_empty() {
        let least = time(comparison.matters);
        let rest = format!("Less than {least}, or lost in chance, if halved or doubled: {}", weak.join(", "));
        text += &format!("\n{}\n", wrap(&rest, WIDTH, 2).join("\n"));
    }
    text + &warnings(report, color)
}

fn cells(effect: &Effect) -> Vec<Cell> {
    let cell = |one: Option<&Compared>| {
        let (text, judged) = figure(one);
        Cell::new(text, if judged == Judged::Same { Ink::Plain } else { mark(judged).1 })
    };
    let name = format!("  {}: {}", effect.path, effect.value);
    vec![name.into(), cell(effect.half), words(&effect.before()).into(), cell(effect.double), effect.what().into()]
}
