//! The applications without a row: a count and the names for each state.

use crate::chart::estate;
use crate::chart::letters::Letters;
use crate::chart::paper::{At, Paper};
use crate::chart::slide::{BOLD, Frame, TEXT};
use hadr_core::phrase::some_of;
use hadr_results::Held;
use hadr_results::estate::{Application, ApplicationState};
use plotters::style::RGBColor;

/// In pixels: a line of names, the least and the most space between two states, and the width of the counts.
const LINE: i32 = 20;
const SPACE: [i32; 2] = [5, 18];
const COUNTS: f64 = 230.0;
/// More names fit no slide.
const MOST_NAMES: usize = 80;
const NAMES: Letters = Letters { size: 15.0, ..TEXT };

/// The most serious first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Miss,
    AtRisk,
    FailedTest,
    Unproven,
    Pass,
    NotJudged,
}

impl State {
    fn of(application: &Application) -> Self {
        match application.state {
            _ if application.is_at_risk() => Self::AtRisk,
            _ if application.verdict == Some(Held::Missed) => Self::Miss,
            _ if application.has_failed_test() => Self::FailedTest,
            ApplicationState::Red | ApplicationState::Amber => Self::Unproven,
            ApplicationState::Green => Self::Pass,
            ApplicationState::Grey => Self::NotJudged,
        }
    }

    /// Its color, and what one and several such applications do.
    fn look(self) -> (ApplicationState, [&'static str; 2]) {
        match self {
            Self::Miss => (ApplicationState::Red, ["misses", "miss"]),
            Self::AtRisk => (ApplicationState::Amber, ["at risk"; 2]),
            Self::FailedTest => (ApplicationState::Amber, ["failed its test", "failed their tests"]),
            Self::Unproven => (ApplicationState::Amber, ["unproven"; 2]),
            Self::Pass => (ApplicationState::Green, ["meets", "meet"]),
            Self::NotJudged => (ApplicationState::Grey, ["not judged"; 2]),
        }
    }
}

pub(super) struct Group<'a> {
    /// `2 more at risk`.
    count: String,
    color: RGBColor,
    names: Vec<&'a str>,
}

pub(super) fn groups<'a>(all: &'a [Application], with_rows: &[&Application]) -> Vec<Group<'a>> {
    let mut others = Vec::from_iter(all.iter().filter(|one| with_rows.iter().all(|row| row.name != one.name)));
    others.sort_by_key(|one| State::of(one));
    let mut groups = Vec::new();
    for same in others.chunk_by(|a, b| State::of(a) == State::of(b)) {
        let state = State::of(same[0]);
        let (color, verbs) = state.look();
        let more = if with_rows.iter().any(|row| State::of(row) == state) { " more" } else { "" };
        groups.push(Group {
            count: format!("{}{more} {}", same.len(), verbs[usize::from(same.len() > 1)]),
            color: estate::color(color),
            names: same.iter().map(|one| one.label()).collect(),
        });
    }
    groups
}

/// In pixels, with one line for each group.
pub(super) fn least_height(groups: &[Group]) -> i32 {
    (LINE + SPACE[0]) * groups.len() as i32 + SPACE[0]
}

/// The first groups get the lines that the frame has to spare.
pub(super) fn draw(groups: &[Group], frame: Frame, paper: &mut Paper) {
    let mut spare = (frame.bottom - frame.top - least_height(groups)).max(0);
    let space = (SPACE[0] + spare / (2 * groups.len() as i32 + 1)).min(SPACE[1]);
    spare -= (space - SPACE[0]) * groups.len() as i32;
    let left = f64::from(frame.left);
    let mut top = frame.top;
    for Group { count, color, names } in groups {
        top += space;
        let lines = name_lines(names, frame.width() - COUNTS, 1 + (spare / LINE) as usize);
        let height = LINE * lines.len() as i32;
        paper.text(count, (left, f64::from(top + LINE / 2)), At::Left, Letters { size: 17.0, color: *color, ..BOLD });
        paper.lines(&lines, (left + COUNTS, f64::from(top + height / 2)), At::Left, LINE.into());
        spare -= height - LINE;
        top += height;
    }
}

/// As many names as fit `most` lines, and the number of the others.
fn name_lines(names: &[&str], width: f64, most: usize) -> Vec<(String, Letters)> {
    let lines = |shown: usize, most| NAMES.styled_lines(&some_of(names, shown), width, most);
    let counts = Vec::from_iter(1..=names.len().min(MOST_NAMES));
    let fitting = counts.partition_point(|shown| lines(*shown, usize::MAX).len() <= most);
    lines(fitting.max(1), most)
}
