//! Before and after: each application or objective in two designs, against its target.

use super::estate;
use super::objectives::{Gauge, gauges};
use super::palette;
use super::request::Chart;
use super::rows::Row;
use super::slide::{BODY, Label, Slide, TEXT, is_incomplete};
use crate::objective::applications::figure_ink;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{one_line, plural};
use hadr_results::estate::{Application, Headline, applications, is_estate, objective_label, saved_loss};
use hadr_results::{Held, Report};

/// The worse verdict comes first, then a verdict that changes, and then a figure that does.
type Rank = (usize, bool, bool);

impl Chart<'_> {
    /// Each application of an estate, or else each objective, in the design `before` and in this one. `changes` says in
    /// words what differs, and may be empty.
    pub fn changes(&self, before: &Report, changes: &[String]) -> Result<Vec<u8>, String> {
        if self.of.is_some() {
            return Err(self.unknown([]));
        }
        let doubt = if is_incomplete(before) { "INCOMPLETE RUN BEFORE · " } else { "" };
        let about = match changes {
            [] => "Each result as a share of its target".into(),
            _ => TEXT.list(changes, 0.8 * BODY.width()),
        };
        let mut slide = self.slide(String::new(), &format!("{doubt}{about}"));
        let (title, mut rows) = if is_estate(before) || is_estate(self.report) {
            of_applications([before, self.report], &mut slide)
        } else {
            of_objectives([before, self.report], &mut slide)
        };
        if rows.iter().all(|(_, row)| row.bars.len() < 2) {
            return Err("this chart needs an objective or an application that both designs have".into());
        }
        if !slide.has_own_title {
            slide.title = title;
        }
        rows.shared_sort_by_key(|(rank, _)| *rank);
        gauges(rows.into_iter().map(|(_, row)| row).collect()).render(&slide, self.format)
    }
}

/// `(3 before)`.
fn earlier([before, after]: [usize; 2]) -> String {
    if before == after { "(as before)".into() } else { format!("({before} before)") }
}

/// At least one of the designs has the subject.
fn row(name: &str, [before, after]: [Option<Gauge>; 2], verdict: Option<Held>) -> (Rank, Row) {
    let is_same = |text: fn(&Gauge) -> &String| before.as_ref().map(text) == after.as_ref().map(text);
    let rank = (verdict.unwrap_or(Held::Met).rank(), is_same(|one| &one.verdict), is_same(|one| &one.result));
    let mut row = Row { name: one_line(name), verdict, ..Row::default() };
    match (&before, &after) {
        (None, _) => row.details.push(Label::plain("new".into())),
        (_, None) => row.details.push(Label::plain("removed".into())),
        _ => {}
    }
    row.bars.extend(before.map(Gauge::earlier_bar));
    row.bars.extend(after.map(Gauge::bar));
    if let [earlier, later] = &mut row.bars[..]
        && earlier.verdict == later.verdict
    {
        earlier.verdict.clear();
    }
    (rank, row)
}

/// The title and the rows. The earlier design comes first.
fn of_objectives(reports: [&Report; 2], slide: &mut Slide) -> (String, Vec<(Rank, Row)>) {
    let [before, after] = reports;
    let removed = before.objectives.iter().filter(|objective| after.objective(&objective.name).is_none());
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
    (format!("After the change, {} of {all} {verb} {state} {}", counts[1], earlier(counts)), rows)
}

fn of_applications(reports: [&Report; 2], slide: &mut Slide) -> (String, Vec<(Rank, Row)>) {
    let sides = reports.map(applications);
    let find = |name: &str| sides.each_ref().map(|side| side.iter().find(|one| one.name == name));
    let removed = sides[0].iter().filter(|one| find(&one.name)[1].is_none());
    let mut rows = Vec::new();
    for application in sides[1].iter().chain(removed) {
        let pair = find(&application.name);
        let either = |has: fn(&Application) -> bool| pair.into_iter().flatten().any(has);
        let is_of_loss =
            application.rto.is_none() || either(Application::loses_too_much) && !either(Application::is_late);
        let gauges = pair.map(|one| one.map(|one| estate::gauge(one, is_of_loss)));
        let (mut rank, mut row) = row(application.label(), gauges, pair[1].and_then(estate::concern));
        // A row whose verdict changes matters more than the color of a pass.
        rank.0 = pair[1].filter(|one| one.verdict == Some(Held::Missed)).map_or(usize::MAX, |one| one.state as usize);
        if is_of_loss {
            row.details.push(Label::plain("bars: data loss".into()));
        } else if either(Application::loses_too_much) {
            let mut losses = Vec::from_iter(pair.into_iter().flatten().map(|one| one.rpo_texts()[1].clone()));
            losses.dedup();
            let text = format!("loses {} (target {})", losses.join(" → "), application.rpo_texts()[0]);
            row.details.push(Label { text, color: palette::of_ink(figure_ink(application.rpo.as_ref())) });
        }
        rows.push((rank, row));
    }
    let headline = Headline::of(reports[1], &sides[1]);
    estate::alert_others(&headline, slide);
    slide.subtitle.extend(estate::kinds_of_miss(headline.counts, &sides[1]));
    if let Some(saved) = saved_loss(&sides[0], &sides[1]).filter(|saved| *saved > 0.0) {
        slide.subtitle.push(format!("the loss falls by {}", headline.money(saved)));
    }
    let misses = sides.each_ref().map(|side| estate::certain_misses(side));
    let at_risk = sides.each_ref().map(|side| side.iter().filter(|one| one.is_at_risk()).count());
    let (counts, state) = if misses == [0, 0] && at_risk != [0, 0] {
        (at_risk, ["is at risk", "are at risk"])
    } else {
        (misses, estate::MISS)
    };
    (format!("After the change, {} {}", estate::count_of(counts[1], &sides[1], state), earlier(counts)), rows)
}
