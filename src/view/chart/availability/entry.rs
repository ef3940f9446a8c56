//! The annual downtime of one user group and feature in one design, with its verdict and its causes.

use crate::annual::outages::is_cut_set;
use crate::annual::year::downtimes;
use crate::chart::contender::{Contender, against_target, shared_objective};
use crate::chart::names::{self, Noun};
use crate::chart::slide::Label;
use crate::failure::alike::group_alike;
use crate::format::basis::by_kind;
use crate::format::terms;
use hadr_core::numerals::magnitude;
use hadr_results::comparison::series::Series;
use hadr_results::figure::amount::{availability, availability_decimals, beside, time, yearly};
use hadr_results::figure::basis::{AssumedKind, Basis};
use hadr_results::figure::cut_set::{CauseKind, CutSet};
use hadr_results::objective::decision::{Measured, decide};
use hadr_results::objective::reason::{Arithmetic, TermKind};
use hadr_results::{Condition, FULL_SERVICE, Figure, FigureId, Held, Measure, Metric, Report, Row, Scorecard, Verdict};

#[derive(Clone)]
pub(in crate::chart) struct Entry<'a> {
    pub name: String,
    pub details: Vec<Label>,
    /// A sentence below its bar. It may be empty.
    pub remark: String,
    pub figure: Figure,
    /// Among them are its causes and its distribution, as far as the result has them.
    pub rows: &'a [Row],
    /// The strictest objective that covers it.
    pub objective: Option<Verdict>,
    /// The limits of the other objectives on the same figure.
    pub looser: Vec<f64>,
    pub is_conditional: bool,
    /// The share of downtime that a list or another design states as a target.
    pub stated: Option<f64>,
    /// Whether it meets the target of another design.
    pub against_stated: Option<Held>,
    /// Whether the title is about it.
    pub is_bold: bool,
    /// Whether the user has asked for its user group, among several.
    pub is_chosen_group: bool,
}

pub(in crate::chart) struct Cause {
    pub name: Noun,
    /// Of the figure that it explains.
    pub share: f64,
    /// Whether its rate is a default, while others are stated.
    pub is_default: bool,
    /// The service, if only its servers fail, however many.
    pool: Option<String>,
}

impl Cause {
    pub fn label(&self) -> String {
        format!("{}{}", self.name.bare, if self.is_default { " (default rate)" } else { "" })
    }
}

impl<'a> Entry<'a> {
    fn new(name: String, figure: Figure, rows: &'a [Row], objective: Option<&Verdict>) -> Self {
        Self {
            name,
            details: Vec::new(),
            remark: String::new(),
            figure,
            rows,
            objective: objective.cloned(),
            looser: Vec::new(),
            is_conditional: false,
            stated: None,
            against_stated: None,
            is_bold: false,
            is_chosen_group: false,
        }
    }

    fn own(report: &'a Report, figure: Figure, objective: Option<&'a Verdict>) -> Self {
        // The report's rows count other downtime than an objective with conditions does.
        let rows = match objective {
            Some(objective) if !figure.id.measure.conditions.is_empty() => &objective.rows,
            _ => &report.rows,
        };
        let name = names::plain(report, &report.titled(&terms::subject_of(&figure.id))) + &scope(&figure.id.measure);
        let is_conditional = objective.is_some_and(|objective| report.is_conditional(objective));
        Self { is_conditional, ..Self::new(name, figure, rows, objective) }
    }

    /// The share of downtime that its target allows.
    pub fn limit(&self) -> Option<f64> {
        self.objective.as_ref().map(|objective| objective.limit).or(self.stated)
    }

    pub fn feature(&self) -> Option<&str> {
        self.figure.id.measure.row_feature()
    }

    /// The names of its user group, feature and objective.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let id = &self.figure.id;
        [id.of.as_deref(), id.measure.feature.as_deref(), self.objective.as_ref().map(|objective| &*objective.name)]
            .into_iter()
            .flatten()
    }

    /// An objective that is not met can still hold for user groups other than its worst.
    pub fn verdict(&self) -> Option<Held> {
        let Some(objective) = &self.objective else { return self.against_stated };
        let [_, low, high] = self.figure.extent();
        let is_worst = objective.figure.as_ref().is_none_or(|id| id.of == self.figure.id.of);
        let rests_on_inputs = objective.interval.is_some_and(|interval| {
            Measured::of_interval(interval, objective.limit) != Measured::from_verdict(objective.verdict)
        });
        Some(if is_worst || rests_on_inputs {
            objective.verdict
        } else {
            decide(Measured::of_interval((low, high), objective.limit), &[])
        })
    }

    /// With the digits that tell it from a target that it misses, and otherwise with those that its interval earns.
    pub fn availability(&self) -> String {
        let Figure { value, interval, .. } = self.figure;
        match self.limit() {
            Some(limit) if value > limit => beside(Metric::Unavailability, "1", value, limit),
            None if let Some(near) = indistinct_target(&self.figure) => format!("~{}", availability(near)),
            limit => match within_precision(&self.figure) {
                Some(rounded) if limit.is_none_or(|limit| rounded <= limit) => availability(rounded),
                _ => yearly(value, interval).availability,
            },
        }
    }

    /// Whether its share of downtime is one of the whole year, in clock time.
    pub fn counts_whole_year(&self) -> bool {
        !self.figure.id.is_weighted && self.figure.id.measure.counted_share() == 1.0
    }

    /// Its own rows with this metric.
    pub fn rows_of(&self, metric: Metric) -> impl Iterator<Item = &'a Row> {
        self.rows.iter().filter(move |row| row.metric == metric && self.figure.id.has_subject_of(row))
    }

    /// Per year, in the hours that count. None if demand weighs it.
    pub fn downtime(&self) -> Option<String> {
        (!self.figure.id.is_weighted).then(|| terms::amount_beside(&self.figure, self.limit().unwrap_or(1.0)))
    }

    /// A share of the time that it counts, as a time per year.
    pub fn time(&self, unavailability: f64) -> String {
        time(self.figure.id.measure.seconds(unavailability))
    }

    /// The same in clock time. A target that is weighted by demand allows no fixed number of hours, so it is left out.
    pub fn elapsed(self, report: &'a Report) -> Self {
        let in_hours =
            self.objective.as_ref().and_then(|objective| report.objective(&objective.name)).map(Verdict::elapsed_rows);
        let rows = in_hours.filter(|rows| !rows.is_empty()).unwrap_or(&report.elapsed);
        match total(rows, &self.figure) {
            Some(row) if self.figure.id.is_weighted => {
                let mut figure = Figure { value: row.value, interval: row.interval, ..self.figure };
                figure.id.is_weighted = false;
                Self { figure, rows, objective: None, stated: None, ..self }
            }
            _ => self,
        }
    }

    pub fn basis(&self) -> Option<&'a Basis> {
        total(self.rows, &self.figure)?.basis.as_deref()
    }

    /// The largest first: the cut sets in its rows, or else those that explain the verdict on this figure.
    pub fn causes(&self, report: &Report) -> Vec<Cause> {
        let mut causes = Vec::new();
        for row in self.rows.iter().filter(|row| is_cut_set(row) && self.figure.id.has_subject_of(row)) {
            causes.push(match &row.cut_set {
                Some(cut_set) => Cause {
                    name: names::cause(report, cut_set),
                    share: row.value / self.figure.value,
                    is_default: self.basis().is_some_and(|basis| has_default_rate(basis, cut_set, row.value)),
                    pool: pool_of(cut_set),
                },
                None => Cause {
                    name: names::stored_cause(report, &report.cause_label(row)),
                    share: row.value / self.figure.value,
                    is_default: false,
                    pool: None,
                },
            });
        }
        let own = self.objective.as_ref().and_then(|objective| report.objective(&objective.name));
        match own.filter(|objective| causes.is_empty() && objective.value == self.figure.value) {
            Some(objective) => causes_of_verdict(report, objective),
            None => ranked(report, causes),
        }
    }
}

/// The largest first. The failures of one and of several servers of a pool are one cause.
fn ranked(report: &Report, all: Vec<Cause>) -> Vec<Cause> {
    let mut causes = Vec::new();
    for mut same in group_alike(all, |a, b| a.pool.is_some() && a.pool == b.pool) {
        let share = same.iter().map(|cause| cause.share).sum();
        let mut cause = Cause { share, ..same.remove(0) };
        if let Some(pool) = cause.pool.as_ref().filter(|_| !same.is_empty()) {
            cause.name = names::pool(report, pool);
        }
        causes.push(cause);
    }
    causes.retain(|cause| cause.share > 0.0);
    causes.sort_by(|a, b| b.share.total_cmp(&a.share));
    causes
}

fn pool_of(CutSet(causes): &CutSet) -> Option<String> {
    match &causes[..] {
        [only] if only.kind == CauseKind::Instance => Some(only.subject.clone()),
        _ => None,
    }
}

/// The first of these ranked causes, if no other can be larger. The downtime that is not listed may belong to any rival.
pub(super) fn largest(causes: &[Cause]) -> Option<&Cause> {
    let rival = causes.get(1).map_or(0.0, |second| second.share);
    let unlisted = 1.0 - causes.iter().map(|cause| cause.share).sum::<f64>();
    causes.first().filter(|first| first.share > rival + unlisted.max(0.0))
}

/// The unavailability of a common target, if the usual two digits round to it and the interval includes it.
fn indistinct_target(figure: &Figure) -> Option<f64> {
    let [value, low, _] = figure.extent();
    if value <= 0.0 {
        return None;
    }
    let usual = (1 - magnitude(100.0 * value)).max(0);
    let step = 10_f64.powi(-2 - usual);
    let rounded = (value / step).round() * step;
    (availability_decimals(value, usual) > usual && low <= rounded).then_some(rounded)
}

/// An unavailability whose last digit is the first of its error. None if the usual text has no more digits than that.
fn within_precision(figure: &Figure) -> Option<f64> {
    let [value, low, high] = figure.extent();
    if value <= 0.0 || high <= low {
        return None;
    }
    // These count the decimals of a percentage.
    let first = -magnitude(100.0 * value);
    let earned = (-magnitude(50.0 * (high - low))).max(first).max(0);
    if earned >= availability_decimals(value, (first + 1).max(0)) {
        return None;
    }
    let step = 10_f64.powi(-2 - earned);
    // An availability is never rounded up to a common target.
    let steps =
        if availability_decimals(value, earned) > earned { (value / step).ceil() } else { (value / step).round() };
    Some(steps * step)
}

/// The causes of the annual figure that an objective judges, the largest first.
pub(in crate::chart) fn causes_of_verdict(report: &Report, objective: &Verdict) -> Vec<Cause> {
    let Some(Arithmetic::Annual(sum)) = objective.reason.as_ref().map(|reason| &reason.arithmetic) else {
        return Vec::new();
    };
    let mut causes = Vec::new();
    for term in sum.terms.iter().filter(|term| term.kind == TermKind::CutSet) {
        let name = match &term.cut_set {
            Some(cut_set) => names::cause(report, cut_set),
            None => names::stored_cause(report, &report.titled(&term.text)),
        };
        let rates = objective.basis.as_ref().zip(term.cut_set.as_ref());
        let is_default = rates.is_some_and(|(basis, cut_set)| has_default_rate(basis, cut_set, term.value));
        let pool = term.cut_set.as_ref().and_then(pool_of);
        causes.push(Cause { name, share: term.value / objective.value, is_default, pool });
    }
    ranked(report, causes)
}

fn total<'r>(rows: &'r [Row], figure: &Figure) -> Option<&'r Row> {
    rows.iter()
        .find(|row| row.metric == Metric::Unavailability && row.because.is_none() && figure.id.has_subject_of(row))
}

/// A basis has the sum for each kind of component. Servers can have stated and default rates side by side, so those
/// of one service are known to be defaults only if the stated downtime is too small for them, or the sum is theirs.
fn has_default_rate(basis: &Basis, CutSet(causes): &CutSet, downtime: f64) -> bool {
    let kind = match causes.first().map(|cause| cause.kind) {
        Some(CauseKind::Site | CauseKind::OnlySite) => AssumedKind::Site,
        Some(CauseKind::Zone) => AssumedKind::Zone,
        Some(CauseKind::Link) => AssumedKind::Link,
        Some(CauseKind::Instance) => AssumedKind::Server,
        _ => return false,
    };
    let assumed = by_kind(basis).into_iter().find(|(other, _)| *other == kind).map_or(0.0, |(_, sum)| sum);
    let is_certain = kind != AssumedKind::Server || basis.stated < 0.99 * downtime || assumed < 1.01 * downtime;
    basis.stated > 0.0 && assumed > 0.99 * downtime && is_certain
}

/// Each user group and feature, and the objectives that these do not repeat. Misses come first, and then the most
/// downtime.
pub(super) fn of_groups(report: &Report) -> Vec<Entry<'_>> {
    let downtime = report.downtime();
    let mut judged = Vec::new();
    for objective in report.objectives.iter().filter(|objective| objective.metric == Metric::Unavailability) {
        judged.extend(objective.judged(&downtime).map(|figure| (objective, figure)));
    }
    judged.sort_by(|a, b| a.0.limit.total_cmp(&b.0.limit));
    let lines = downtimes(report);
    let mut entries = Vec::new();
    for figure in downtime {
        let id = &figure.id;
        // A verdict that was saved before 0.4 does not say which other user groups it covers.
        let strictest = judged.iter().find(|(objective, worst)| {
            worst.id.measure.covers(&id.measure, id.of.as_deref())
                && (objective.figure.is_some() || worst.id.of == id.of)
        });
        let objective = strictest.map(|(objective, _)| *objective);
        let repeats_a_feature =
            id.measure.row_feature() == Some(FULL_SERVICE) && !lines.iter().any(|line| id.has_subject_of(line.row));
        if objective.is_some() || !repeats_a_feature {
            entries.push(Entry::own(report, figure, objective));
        }
    }
    for (objective, figure) in judged {
        let is_shown =
            |entry: &Entry| entry.objective.as_ref() == Some(objective) && entry.figure.id.of == figure.id.of;
        if !entries.iter().any(is_shown) {
            entries.push(Entry::own(report, figure, Some(objective)));
        }
    }
    let rank = |entry: &Entry| entry.verdict().unwrap_or(Held::Met).rank();
    entries.sort_by(|a, b| rank(a).cmp(&rank(b)).then(b.figure.value.total_cmp(&a.figure.value)));
    entries
}

/// One entry for each figure, with the target that matters most. The others become its `looser` ones.
pub(super) fn by_subject(all: Vec<Entry<'_>>) -> Vec<Entry<'_>> {
    let is_same = |a: &FigureId, b: &FigureId| a.of == b.of && a.measure.covers(&b.measure, b.of.as_deref());
    let mut kept: Vec<Entry> = Vec::new();
    for entry in all {
        let id = &entry.figure.id;
        match kept.iter_mut().find(|other| is_same(&other.figure.id, id) || is_same(id, &other.figure.id)) {
            Some(first) if first.limit() != entry.limit() => first.looser.extend(entry.limit()),
            Some(_) => {}
            None => kept.push(entry),
        }
    }
    kept
}

/// The first user group of each feature and objective, under the name of the feature. The service as a whole is left
/// out if it only repeats a feature.
pub(super) fn by_feature<'a>(all: Vec<Entry<'a>>) -> Vec<Entry<'a>> {
    let key = |entry: &Entry| (entry.feature().map(String::from), entry.objective.as_ref().map(|one| one.name.clone()));
    let has_full_service = all.iter().any(|entry| entry.feature() == Some(FULL_SERVICE));
    let mut kept: Vec<Entry> = Vec::new();
    for mut entry in all {
        if kept.iter().all(|other| key(other) != key(&entry)) {
            let (name, downtime) = match entry.feature() {
                Some(FULL_SERVICE) => (FULL_SERVICE, Some(terms::feature(FULL_SERVICE))),
                Some(feature) => (feature, None),
                None => (if has_full_service { "any service" } else { "whole service" }, Some("completely down")),
            };
            entry.name = format!("{name}{}", scope(&entry.figure.id.measure));
            entry.details.extend(downtime.map(|text| Label::plain(text.into())));
            kept.push(entry);
        }
    }
    let features = kept.iter().filter(|entry| entry.figure.id.measure.feature.is_some());
    let features = Vec::from_iter(features.map(|entry| entry.figure.value));
    kept.retain(|entry| {
        let value = entry.figure.value;
        let is_repeated = features.iter().any(|feature| (feature - value).abs() <= 0.01 * value);
        entry.figure.id.measure.feature.is_some() || entry.objective.is_some() || !is_repeated
    });
    kept
}

/// A row for each design that has the figure. Designs without a target are held to that of the others.
pub(super) fn of_designs<'a>(report: &Report, designs: &'a [Contender], series: &Series) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    for (design, point) in designs.iter().zip(&series.points) {
        let Some(point) = point else { continue };
        let card = &design.card;
        let objective = point.objective.as_ref().or_else(|| strictest(card, &point.figure));
        let rows = if series.measure.conditions.is_empty() { &card.downtime_rows[..] } else { &[] };
        let mut entry = Entry::new(design.title.clone(), point.figure.clone(), rows, objective);
        entry.is_conditional = objective.is_some_and(|objective| card.standing.conditional.contains(&objective.name));
        if objective.is_none() {
            entry.stated = shared_objective(series).map(|shared| shared.limit);
            entry.against_stated = against_target(series, point);
        }
        // A result from before 0.12 has only the name of one cause.
        let cause = objective.and_then(|objective| card.main_causes.get(&objective.name)).filter(|_| rows.is_empty());
        entry.details.extend(cause.map(|cause| Label::plain(format!("mostly {}", names::plain(report, cause)))));
        entry.details.extend(design.details(report, objective));
        entry.remark = design.worst_backup_age(report, card.unmet());
        entry.is_bold = design.is_best;
        entries.push(entry);
    }
    entries
}

/// A series of one user group has no objective, although one on all groups covers it.
fn strictest<'a>(card: &'a Scorecard, Figure { id, .. }: &Figure) -> Option<&'a Verdict> {
    let covers = |judged: &FigureId| judged.measure.covers(&id.measure, id.of.as_deref());
    let covering = card.objectives.iter().filter(|objective| objective.figure.as_ref().is_some_and(covers));
    covering.min_by(|a, b| a.limit.total_cmp(&b.limit))
}

/// Which downtime counts, unless all does.
pub(super) fn counted(measure: &Measure) -> Vec<&'static str> {
    let hours = (measure.counted_share() < 1.0).then_some("in service hours");
    let excludes = measure.conditions.contains(&Condition::ExcludingMaintenance);
    hours.into_iter().chain(excludes.then_some("excluding maintenance")).collect()
}

/// The same after a name: `, in service hours`.
pub(super) fn scope(measure: &Measure) -> String {
    counted(measure).into_iter().flat_map(|words| [", ", words]).collect()
}
