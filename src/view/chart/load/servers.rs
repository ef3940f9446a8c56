//! The chart `load`: a bar for each pool, with its load before a failure and what the failure adds.

use super::{VISIBLE, curves, movement};
use crate::chart::alerts::{overload_state, unmet_in};
use crate::chart::limits::Limit;
use crate::chart::names::{self, Noun};
use crate::chart::palette::{self, BLUE, GRAY, OCHER};
use crate::chart::request::Chart;
use crate::chart::rows::{Bar, Part, Row, Rows, Unit};
use crate::chart::slide::Slide;
use crate::failure::load::{amount, has_own_peak, is_host, loaded};
use crate::failure::scope;
use crate::format::terms::capitalized;
use hadr_core::ordering::SharedSort;
use hadr_core::value::Share;
use hadr_results::effect::{FailureSummary, Load};
use hadr_results::failure::overload::{PoolOverload, height};
use hadr_results::figure::amount::count;
use hadr_results::{Held, LoadStages, Loss, Metric, PoolRedistribution, Redistribution, Report, Verdict};
use hadr_scenario::without_place;

/// The load of a pool: its utilization, or without a capacity the load of one server.
pub(super) struct Rise<'a> {
    pub pool: &'a PoolRedistribution,
    pub name: Noun,
    pub before: f64,
    /// What objectives judge: with refused users, and without a brief peak.
    pub after: f64,
    /// Whether its curve has a peak of that height, and settles lower.
    has_peak: bool,
}

impl Chart<'_> {
    pub(super) fn servers(&self, load: &Redistribution, summary: &FailureSummary) -> Result<Vec<u8>, String> {
        let report = self.report;
        let occasion = capitalized(&names::occasion(report, &load.when));
        let rises = rises(report, load, summary);
        let Some(first) = rises.first() else {
            let is_mixed = load.pools.iter().any(|pool| pool.has_mixed_units);
            let why = if is_mixed { "loads in different units have no sum" } else { "no server takes more load" };
            let slide = self.failure_slide(format!("{occasion}, {why}"), "Load of the servers", &load.when);
            return slide.render(self.format, |_, _| Ok(()));
        };
        let [before, after] = first.texts();
        let title = if first.after > VISIBLE * first.before {
            format!("{occasion}, {} from {before} to {after}", first.name.with_verb(["goes", "go"]))
        } else {
            format!("{occasion}, no load rises: {} at {after}", first.name.with_verb(["stays", "stay"]))
        };
        let about = match (first.has_capacity(), is_host(first.pool)) {
            (true, _) => "Load as a share of capacity",
            (false, true) => "Load per host",
            (false, false) => "Load per server",
        };
        let mut slide = self.failure_slide(title, about, &load.when);
        let inflow = load.moves.iter().find(|moved| moved.to.split('/').next() == Some(&first.pool.pool));
        slide.subtitle.extend(inflow.map(|moved| movement(report, moved)));
        let mut lines = Vec::new();
        if first.has_capacity() {
            let mut limits =
                report.objectives.iter().filter(|objective| limits(report, objective, summary.failure, &rises));
            let lowest = limits.next().map(|first| limits.fold(first.limit, |lowest, next| lowest.min(next.limit)));
            lines.extend(
                lowest
                    .filter(|limit| *limit != 1.0)
                    .map(|value| Limit { value, label: format!("limit {}", Share(value)) }),
            );
            lines.push(Limit { value: 1.0, label: "capacity".into() });
        }
        let mut overloads = PoolOverload::all(report);
        overloads.retain(|overload| overload.when == load.when);
        if first.has_peak {
            slide.alert_overload(report, overloads.first());
            return curves::render(slide, &rises, load.repaired_at, &lines, self.format);
        }
        slide.legend = vec![(GRAY, "before".into()), (BLUE, "added".into())];
        if first.pool.stages.peak_is_brief {
            slide
                .notes
                .push(format!("a brief peak of {} does not count", first.text(first.pool.stages.peak.pressure())));
        }
        let rows = rises.iter().map(|rise| rise.row(report, &load.when, &overloads, &mut slide)).collect();
        Rows { lines, ..Rows::new(rows, if first.has_capacity() { Unit::Limits } else { Unit::Count }) }
            .render(&slide, self.format)
    }
}

/// The pools that share one axis and still carry load: those with a capacity, or else those with the same unit,
/// preferably not hosts. Those whose load rises come first, and then the highest.
fn rises<'a>(report: &Report, load: &'a Redistribution, summary: &FailureSummary) -> Vec<Rise<'a>> {
    let mut all = Vec::from_iter(loaded(load).into_iter().map(|pool| Rise::new(report, load, pool)));
    // The table of failures also counts the work that a backlog holds back.
    if let Some(Load { pool, utilization: Some([_, judged]), .. }) = summary.impact().load
        && let Some(rise) = all.iter_mut().find(|rise| rise.pool.pool == pool && judged > VISIBLE * rise.after)
    {
        (rise.after, rise.has_peak) = (judged, false);
    }
    // A sum of different units counts nothing.
    all.retain(|rise| rise.after > 0.0 && (rise.has_capacity() || !rise.pool.has_mixed_units));
    if all.iter().any(Rise::has_capacity) {
        all.retain(Rise::has_capacity);
    } else if let Some(first) = all.iter().find(|rise| !is_host(rise.pool)).or(all.first()).map(|rise| rise.pool) {
        all.retain(|rise| rise.pool.unit == first.unit);
    }
    // Single precision hides the rounding errors of equal loads.
    all.shared_sort_by_key(|rise| {
        std::cmp::Reverse((rise.after > VISIBLE * rise.before, (rise.after as f32).to_bits()))
    });
    all
}

/// Whether an objective limits the utilization of one of these pools in a failure.
fn limits(report: &Report, objective: &Verdict, failure: &Loss, rises: &[Rise]) -> bool {
    // The replay knows it exactly, and the objective only by the kind of the failure.
    let mut recorded = report.replay.iter().flat_map(|replay| &replay.recording.failures);
    let covers = match recorded.find(|one| one.when == failure.name).and_then(|one| one.judged_by.as_ref()) {
        Some(numbers) => numbers.iter().any(|number| report.objectives.get(*number as usize) == Some(objective)),
        None => scope::selects(objective, failure) || objective.when.as_ref() == Some(&failure.name),
    };
    let is_shown =
        |name: &str| rises.iter().any(|rise| [&rise.pool.pool, without_place(&rise.pool.pool)].contains(&name));
    let has_subject = objective.figure.as_ref().is_none_or(|id| {
        let subjects = id.measure.only.as_deref().or(id.measure.feature.as_deref());
        // Of the members of a service that it names, a result knows only the busiest.
        subjects.is_none_or(|subjects| subjects.split(", ").chain(id.of.as_deref()).any(is_shown))
    });
    objective.metric == Metric::Utilization && covers && has_subject
}

impl<'a> Rise<'a> {
    fn new(report: &Report, load: &Redistribution, pool: &'a PoolRedistribution) -> Self {
        let settled = |stages: &LoadStages| {
            let has_peak = has_own_peak(stages) && !stages.peak_is_brief;
            if has_peak { stages.peak.pressure() } else { stages.during.pressure() }
        };
        let stages = &pool.stages;
        let mut rise = Self {
            pool,
            name: names::pool(report, &pool.pool),
            before: stages.before.pressure(),
            after: settled(stages),
            has_peak: has_own_peak(stages) && !stages.peak_is_brief,
        };
        let offered = report.offered(&load.when, &pool.pool).filter(|offered| *offered > VISIBLE * rise.after);
        // A standby takes over while the busiest server of its pool ends no higher than it began.
        let takers = pool.instances.iter().filter(|one| settled(&one.stages) > VISIBLE * one.stages.before.pressure());
        if let Some(hosts) = load.hosts.iter().find(|hosts| hosts.pool == pool.pool && rise.has_capacity()) {
            (rise.before, rise.after, rise.has_peak) = (hosts.before, hosts.peak, false);
        } else if let Some(offered) = offered {
            (rise.after, rise.has_peak) = (offered, false);
        } else if rise.after <= VISIBLE * rise.before
            && let Some(taker) = takers.max_by(|a, b| settled(&a.stages).total_cmp(&settled(&b.stages)))
        {
            rise.name = names::instances(report, &taker.instances);
            (rise.before, rise.after) = (taker.stages.before.pressure(), settled(&taker.stages));
        }
        rise
    }

    pub fn has_capacity(&self) -> bool {
        self.pool.stages.peak.utilization.is_some()
    }

    pub fn text(&self, load: f64) -> String {
        if self.has_capacity() { height(load) } else { amount(load, &self.pool.unit) }
    }

    /// Before and after. Only the second has a unit.
    fn texts(&self) -> [String; 2] {
        [if self.has_capacity() { height(self.before) } else { count(self.before) }, self.text(self.after)]
    }

    fn row(&self, report: &Report, when: &str, overloads: &[PoolOverload], slide: &mut Slide) -> Row {
        let mut texts = Vec::from(self.texts());
        texts.dedup();
        let mut bar = load_bar(self.before, self.after, texts.join(" → "));
        let is_own = |objective: &Verdict| {
            objective.metric == Metric::Utilization
                && objective.figure.as_ref().is_some_and(|id| id.of.as_ref() == Some(&self.pool.pool))
        };
        let unmet = unmet_in(report, when).into_iter().find(|judged| is_own(judged.objective));
        let overload = overloads.iter().find(|overload| overload.pool == self.pool.pool);
        if let Some(overload) = overload {
            (bar.verdict, bar.color) = (overload_state(overload), Some(OCHER));
        } else if let Some(judged) = &unmet {
            bar.verdict = format!("{} the limit", slide.verb(judged.verdict, report.is_conditional(judged.objective)));
        }
        bar.color = unmet.map(|judged| palette::of_verdict(Some(judged.verdict))).or(bar.color);
        let verdict = unmet.map(|judged| judged.verdict).or(overload.map(|_| Held::Missed));
        Row { verdict, ..Row::new(self.name.bare.clone(), bar) }
    }
}

/// Gray up to the load before, and blue for what is added.
fn load_bar(before: f64, after: f64, value: String) -> Bar {
    let kept = before.min(after);
    Bar { parts: vec![Part::new(0.0, kept, GRAY), Part::new(kept, after, BLUE)], value, ..Bar::default() }
}
