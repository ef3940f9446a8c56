//! Before and after: each application or objective in two designs, against its target.

use super::estate;
use super::names;
use super::objectives::{ABOUT, Gauge, gauges};
use super::request::Chart;
use super::rows::{ROWS, Row, Rows};
use super::slide::{BODY, Label, Slide, TEXT, is_incomplete};
use hadr_core::phrase::{one_line, plural};
use hadr_results::estate::{Application, Headline, applications, is_estate, objective_label};
use hadr_results::{Held, Report};

/// The most columns of a change in the title.
const NAME: usize = 28;
/// Passes that do not change fill a slide only up to this number of rows.
const FILLED: usize = 8;

/// The order of the rows: first those whose verdict changes, then the worse verdict, and then a figure that changes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    keeps_verdict: bool,
    verdict: usize,
    keeps_figure: bool,
}

struct Changes {
    /// What the bars measure.
    about: &'static str,
    /// `2 of 5 objectives are missed`, and that number before.
    count: String,
    count_before: usize,
    /// Whether both designs have some subject.
    has_pair: bool,
    rows: Vec<(Rank, Row)>,
}

impl Chart<'_> {
    /// Each application of an estate, or else each objective, in the design `before` and in this one. `changes` says in
    /// words what differs, and may be empty.
    pub fn changes(&self, before: &Report, changes: &[String]) -> Result<Vec<u8>, String> {
        if self.of.is_some() {
            return Err(self.unknown([]));
        }
        let doubt = if is_incomplete(before) { "INCOMPLETE RUN BEFORE" } else { "" };
        let mut slide = self.slide(String::new(), doubt);
        let Changes { about, count, count_before, has_pair, mut rows } = if is_estate(before) || is_estate(self.report)
        {
            of_applications([before, self.report], &mut slide)
        } else {
            of_objectives([before, self.report], &mut slide)
        };
        let at = usize::from(!doubt.is_empty());
        let listed = (!changes.is_empty()).then(|| TEXT.list(changes, 0.8 * BODY.width()));
        slide.subtitle.splice(at..at, listed.into_iter().chain([about.into()]));
        if !has_pair {
            return Err("this chart needs an objective or an application that both designs have".into());
        }
        slide.set_title(format!("{count}{} ({count_before} before)", change(before, self.report)));
        rows.sort_by_key(|(rank, _)| *rank);
        let is_news = |(rank, row): &&(Rank, Row)| {
            !rank.keeps_verdict || !rank.keeps_figure || row.verdict.is_some_and(|held| held != Held::Met)
        };
        let most = rows.iter().filter(is_news).count().clamp(FILLED, ROWS);
        let rows = rows.into_iter().map(|(rank, row)| Row { is_bold: !rank.keeps_verdict, ..row });
        Rows { most, ..gauges(rows.collect()) }.render(&slide, self.format)
    }
}

/// ` with “no pairing”`, if the change is a variant or a single value, and otherwise nothing.
fn change(before: &Report, after: &Report) -> String {
    let settings = Vec::from_iter(after.settings.iter().filter(|setting| !before.settings.contains(setting)));
    let new_variant = if after.variant == before.variant { None } else { after.variant.as_ref() };
    let name = match (new_variant, &settings[..]) {
        (Some(variant), []) => format!("“{variant}”"),
        (None, [only]) if !only.value.starts_with(['{', '[']) => {
            after.titled(&names::setting(None, &only.path, &only.value))
        }
        _ => String::new(),
    };
    if (1..=NAME).contains(&name.chars().count()) { format!(" with {name}") } else { String::new() }
}

/// At least one of the designs has the subject.
fn row(name: &str, [before, after]: [Option<Gauge>; 2], verdict: Option<Held>) -> (Rank, Row) {
    let is_same = |text: fn(&Gauge) -> &String| before.as_ref().map(text) == after.as_ref().map(text);
    let is_unchanged = is_same(|one| &one.verb) && is_same(|one| &one.result) && is_same(|one| &one.limit);
    let rank = Rank {
        keeps_verdict: is_same(|one| &one.verb),
        verdict: verdict.unwrap_or(Held::Met).rank(),
        keeps_figure: is_unchanged,
    };
    let mut row = Row { name: one_line(name), verdict, ..Row::default() };
    match (&before, &after) {
        (None, _) => row.details.push(Label::plain("new".into())),
        (_, None) => row.details.push(Label::plain("removed".into())),
        _ => {}
    }
    if is_unchanged {
        row.bars.extend(after.map(|after| Gauge { result: format!("{} (unchanged)", after.result), ..after }.bar()));
    } else {
        row.bars.extend(before.map(|before| before.earlier_bar(after.as_ref())));
        row.bars.extend(after.map(Gauge::bar));
    }
    (rank, row)
}

/// The earlier design comes first.
fn of_objectives(reports: [&Report; 2], slide: &mut Slide) -> Changes {
    let [before, after] = reports;
    let removed = before.objectives.iter().filter(|objective| after.objective(&objective.name).is_none());
    slide.noun = "objective";
    let mut rows = Vec::new();
    for objective in after.objectives.iter().chain(removed) {
        let name = &objective.name;
        let gauges = reports.map(|report| Some(Gauge::new(report, report.objective(name)?, slide)));
        rows.push(row(&objective_label(after, objective), gauges, after.objective(name).map(|one| one.verdict)));
    }
    slide.alert_design(after, &Vec::from_iter(after.objectives.iter().map(|objective| &*objective.name)));
    let count = |held| reports.map(|report| report.objectives.iter().filter(|one| one.verdict == held).count());
    let is_any_missed = count(Held::Missed)[1] > 0;
    let (counts, state) = if is_any_missed { (count(Held::Missed), "missed") } else { (count(Held::Met), "met") };
    let all = plural(after.objectives.len(), "objective");
    let verb = if counts[1] == 1 { "is" } else { "are" };
    let count = format!("{} of {all} {verb} {state}", counts[1]);
    let has_pair = before.objectives.iter().any(|objective| after.objective(&objective.name).is_some());
    Changes { about: ABOUT, count, count_before: counts[0], has_pair, rows }
}

fn of_applications(reports: [&Report; 2], slide: &mut Slide) -> Changes {
    let sides = reports.map(applications);
    let find = |name: &str| sides.each_ref().map(|side| side.iter().find(|one| one.name == name));
    let removed = sides[0].iter().filter(|one| find(&one.name)[1].is_none());
    let differs = |texts: fn(&Application) -> [String; 2]| {
        sides[1].iter().any(|one| find(&one.name)[0].is_some_and(|earlier| texts(earlier) != texts(one)))
    };
    // All bars have one measure: the data loss only if nothing else changes, or nothing else is judged.
    let is_of_loss = sides[1].iter().all(|one| one.rto.is_none())
        || differs(Application::rpo_texts) && !differs(Application::rto_texts);
    slide.noun = "application";
    let mut rows = Vec::new();
    for application in sides[1].iter().chain(removed) {
        let pair = find(&application.name);
        let gauges = pair.map(|one| one.map(|one| estate::gauge(one, is_of_loss)));
        let (mut rank, mut row) = row(application.label(), gauges, pair[1].and_then(estate::concern));
        rank.verdict =
            pair[1].filter(|one| one.verdict == Some(Held::Missed)).map_or(usize::MAX, |one| one.state as usize);
        let [earlier, later] = pair.map(|one| one.filter(|one| one.loses_too_much()).and_then(|one| one.rpo.as_ref()));
        // A pass that only becomes proven matters less than a miss that remains.
        let [old, new] = pair.map(|one| one.map(|one| (estate::concern(one), one.is_late(), one.loses_too_much())));
        rank.keeps_verdict = old == new;
        if is_of_loss {
            if let Some(rto) = &application.rto
                && application.is_late()
            {
                row.details.push(Label { text: "also late".into(), color: estate::color(rto.state) });
            }
        } else if let Some(rpo) = later {
            row.details.push(Label { text: estate::loss(rpo), color: estate::color(rpo.state) });
        } else if earlier.is_some() {
            row.details.push(Label::plain("no longer loses too much data".into()));
        }
        rows.push((rank, row));
    }
    let headline = Headline::of(reports[1], &sides[1]);
    estate::alert_others(&headline, slide);
    slide.subtitle.extend(headline.loss_change(reports[1], &sides[0], &sides[1]));
    let misses = sides.each_ref().map(|side| estate::certain_misses(side));
    let at_risk = sides.each_ref().map(|side| side.iter().filter(|one| one.is_at_risk()).count());
    let (counts, state) = if misses == [0, 0] && at_risk != [0, 0] {
        (at_risk, ["is at risk", "are at risk"])
    } else {
        (misses, estate::MISS)
    };
    let about = if is_of_loss { "Data loss against each target" } else { "Recovery time against each target" };
    let has_pair = sides[0].iter().any(|one| find(&one.name)[1].is_some());
    Changes { about, count: estate::count_of(counts[1], &sides[1], state), count_before: counts[0], has_pair, rows }
}
