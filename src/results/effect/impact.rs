//! The impact of a failure as one row of a table shows it: who notices what, and where the load goes.
//!
//! A failure can be simulated at several *starts*, which are times of the week. The impact gives each symptom at the
//! *usual* start, and adds the start at which that symptom is worst: `down for 20 min, or 2.3 h out of hours`. A
//! symptom together with its starts is called a *notice*.

use super::groups::UsersByUnit;
use super::load::LoadTakeover;
use super::summary::{Failback, FailureSummary, RepairWait};
use super::symptom::Symptom;
use crate::failure::week::{NOTICEABLE, Week, WorstStart};
use crate::figure::amount::reads_longer;
use std::collections::BTreeSet;
use std::mem::discriminant;

/// What users notice of a failure, and where its load goes, over all its starts.
#[derive(Clone, Debug)]
pub struct Impact<'a> {
    /// The users who are down or, if nobody is, degraded.
    pub users: UsersByUnit<'a>,
    /// The user groups that they belong to.
    pub groups: BTreeSet<&'a str>,
    /// The symptoms, of which there is always at least one. An outage comes first.
    pub symptoms: Vec<NoticedSymptom<'a>>,
    /// The failback at the usual start.
    pub failback: Option<Failback<'a>>,
    /// The move of load at the start with the highest utilization, or `None` if no load moves.
    pub load: Option<LoadTakeover<'a>>,
    /// The reason why users wait for the repair, if they do.
    pub repair_wait: Option<RepairWait>,
}

/// A symptom, and the starts of the failure at which users notice it.
#[derive(Clone, Debug)]
pub struct NoticedSymptom<'a> {
    pub symptom: Symptom<'a>,
    pub starts: Starts<'a>,
    /// Whether the symptom stands for several failures, and has the highest of their times.
    pub is_highest: bool,
}

/// The starts for which a symptom holds.
#[derive(Clone, Copy, Debug)]
pub enum Starts<'a> {
    /// The symptom is that of the usual start, and no other start is worse.
    Usual,
    /// The symptom is the mean over the ages of the copies.
    Mean,
    /// The symptom is that of the worst start, which is not worth naming.
    Worst,
    /// The symptom is that of the usual start. At the given other start, it lasts noticeably longer: the given seconds.
    UsualOr(f64, Start<'a>),
    /// Only this start has the symptom, and the usual one does not.
    Only(Start<'a>),
}

/// The worst start of a failure for one of its figures.
#[derive(Clone, Copy, Debug)]
pub struct Start<'a> {
    /// The suffix that the start adds to the name of the failure, with a leading space: ` at Fri 18:00`.
    pub variation: &'a str,
    /// The share of all starts that are noticeably worse than the usual one, as in [`WorstStart::share`].
    pub share: Option<f64>,
    /// Whether many of the worse starts stay well below this one.
    pub varies: bool,
    /// Whether the added time is a wait for people who are off duty.
    pub out_of_hours: bool,
    /// The seconds until the first users are back at this start. It is set only in [`Starts::UsualOr`].
    pub first_wait: f64,
}

/// The summaries of one failure at its usual start, and at each other start that the report has.
struct StartSummaries<'s, 'a> {
    usual: &'s FailureSummary<'a>,
    others: &'s [FailureSummary<'a>],
    week: Option<&'a Week>,
}

/// The start at which a figure is highest, with the summary of the failure at that start.
#[derive(Clone, Copy)]
struct WorseStart<'s, 'a> {
    summary: &'s FailureSummary<'a>,
    start: Start<'a>,
}

/// Reads one figure from a summary.
type ReadFigure = fn(&FailureSummary) -> f64;
/// Reads the worst start for that figure from a week.
type ReadWorstStart = fn(&Week) -> &Option<WorstStart>;
/// Reads one kind of symptom from a summary, if the failure has it.
type ReadSymptom<'a> = fn(&FailureSummary<'a>) -> Option<Symptom<'a>>;

impl<'a> FailureSummary<'a> {
    /// Returns the impact of this start alone.
    pub fn impact(&self) -> Impact<'a> {
        let mut impact = Impact::new(self, &[], None);
        for notice in &mut impact.symptoms {
            if self.has_mean_ages && matches!(notice.symptom, Symptom::LosesWrites(_)) {
                notice.starts = Starts::Mean;
            }
        }
        impact
    }
}

impl<'a> Impact<'a> {
    /// Joins the usual start of a failure with its other starts. If the failure has a `week`, only the starts that the
    /// week names count. The other starts were added for objectives, and the impact must not depend on those.
    pub(super) fn new(usual: &FailureSummary<'a>, others: &[FailureSummary<'a>], week: Option<&'a Week>) -> Self {
        let starts = StartSummaries { usual, others, week };
        let longest_outage = starts.worst(|week| &week.down_for, |summary| summary.interruption.down_for);
        let latest_full_service = starts.worst(|week| &week.full_service_after, |summary| summary.full_service_after());
        let most_lost = starts.worst(|week| &week.lost_writes, |summary| summary.data_loss);
        let most_delayed = starts.worst(|week| &week.longest_delay, |summary| summary.delay);
        let busiest = starts.worst(|week| &week.utilization, |summary| summary.utilization);
        let busiest = busiest.map_or(usual, |worst| worst.summary);

        let mut symptoms = starts.at_usual_and_worst(longest_outage, FailureSummary::outage);
        symptoms.extend(starts.at_usual_and_worst(latest_full_service, FailureSummary::degradation));
        symptoms.extend(starts.at_usual_and_worst(latest_full_service, FailureSummary::degraded_mode));
        symptoms.extend(starts.at_worst(None, FailureSummary::relapse));
        symptoms.extend(starts.at_worst(most_lost, FailureSummary::lost_writes));
        symptoms.extend(starts.at_worst(most_delayed, FailureSummary::waiting_work));
        // An impact always has a symptom, if only that users notice nothing.
        if symptoms.is_empty() {
            let source = if busiest.is_overloaded() { busiest } else { usual };
            symptoms.push(NoticedSymptom::new(source.last_symptom(), Starts::Usual));
        }

        // Count the users at one start only, since those who are degraded at one start need not be those who are down
        // at another. That is the usual start, unless only another start takes users down or affects anyone.
        let counted = match (longest_outage, latest_full_service) {
            (Some(worst), _) if usual.outage().is_none() => worst.summary,
            (_, Some(worst)) if usual.affected.is_empty() => worst.summary,
            _ => usual,
        };
        Self {
            users: counted.users(),
            groups: counted.groups.clone(),
            symptoms,
            failback: usual.failback.clone(),
            load: LoadTakeover::of(busiest),
            repair_wait: usual.repair_wait,
        }
    }

    /// Whether users notice nothing before the failback, at any start.
    pub fn is_unnoticed(&self) -> bool {
        matches!(self.symptoms[0].symptom, Symptom::Nothing { .. })
    }

    /// Whether every symptom affects all [`Self::users`], and for equally long.
    pub fn is_uniform(&self) -> bool {
        let mut affected = self.symptoms.iter().filter_map(|notice| notice.symptom.affected());
        affected.all(|who| who.is_everyone && who.recover_together())
    }

    /// Returns the seconds for which all [`Self::users`] have the first symptom, at its worst start.
    pub fn common_wait(&self) -> f64 {
        let NoticedSymptom { symptom, starts, .. } = &self.symptoms[0];
        match starts {
            Starts::UsualOr(_, start) => start.first_wait.max(symptom.first_seconds()),
            _ => symptom.first_seconds(),
        }
    }

    /// Returns the seconds of the longest outage at any start, or 0 if there is none.
    pub fn longest_outage(&self) -> f64 {
        self.highest(|symptom| matches!(symptom, Symptom::Down { .. }))
    }

    /// Returns the seconds of writes that are lost at the worst start.
    pub fn data_loss(&self) -> f64 {
        self.highest(|symptom| matches!(symptom, Symptom::LosesWrites(_)))
    }

    /// Returns the outage or the degradation that ends last, at its worst start.
    pub fn longest_impairment(&self) -> Option<&NoticedSymptom<'a>> {
        use Symptom::{Degraded, Down, FullServiceAfter, Lacks};
        let impairments = self
            .symptoms
            .iter()
            .filter(|notice| matches!(notice.symptom, Down { .. } | FullServiceAfter(_) | Degraded(_) | Lacks { .. }));
        // The order is reversed so that the first of equally long impairments wins.
        impairments.rev().max_by(|a, b| a.worst_seconds().total_cmp(&b.worst_seconds()))
    }

    /// Returns the failback, if users notice it more than the failure.
    pub fn worse_failback(&self) -> Option<&Failback<'a>> {
        let failback = self.failback.as_ref()?;
        let is_worse = self.users.is_empty() || reads_longer(failback.interruption.down_for, self.longest_outage());
        is_worse.then_some(failback)
    }

    /// Returns the seconds of the outage in the failback, if it is at least a quarter as long as the outage in the
    /// failure. Returns `None` for a [`Self::worse_failback`], which views show in full.
    pub fn notable_failback(&self) -> Option<f64> {
        const NOTABLE_SHARE: f64 = 0.25;
        let seconds = self.failback.as_ref()?.interruption.down_for;
        if self.worse_failback().is_some() {
            return None;
        }
        let is_notable = seconds > 0.0 && seconds >= NOTABLE_SHARE * self.longest_outage();
        is_notable.then_some(seconds)
    }

    /// Returns the longest time of the matching symptoms at any start, or 0 if none matches.
    fn highest(&self, is_match: fn(&Symptom) -> bool) -> f64 {
        let matching = self.symptoms.iter().filter(|notice| is_match(&notice.symptom));
        matching.map(NoticedSymptom::worst_seconds).fold(0.0, f64::max)
    }
}

impl<'a> NoticedSymptom<'a> {
    fn new(symptom: Symptom<'a>, starts: Starts<'a>) -> Self {
        Self { symptom, starts, is_highest: false }
    }

    /// Whether the figures of the symptom are upper bounds, because some starts or some failures have lower ones.
    pub fn is_bound(&self) -> bool {
        self.is_highest || matches!(self.starts, Starts::Worst | Starts::Only(Start { varies: true, .. }))
    }

    /// Returns the seconds of the symptom at the worst start.
    pub fn worst_seconds(&self) -> f64 {
        if let Starts::UsualOr(seconds, _) = self.starts { seconds } else { self.symptom.seconds() }
    }
}

impl<'s, 'a> StartSummaries<'s, 'a> {
    /// Returns the start at which a figure is highest, or `None` if that is the usual one.
    fn worst(&self, field: ReadWorstStart, figure: ReadFigure) -> Option<WorseStart<'s, 'a>> {
        // The order is reversed so that the first of equally bad starts wins.
        let mut candidates = Vec::from_iter(self.others.iter().rev());
        // A week names the worst start of each figure, and only that start counts.
        let mut in_week = None;
        if let Some(week) = self.week {
            let worst_start = field(week).as_ref()?;
            candidates.retain(|candidate| worst_start.when == candidate.failure.name);
            in_week = Some(worst_start);
        }
        let worst = candidates.into_iter().max_by(|a, b| figure(a).total_cmp(&figure(b)))?;
        let start = Start {
            variation: worst.failure.id.variation_words(),
            share: in_week.and_then(|start| start.share),
            varies: in_week.is_some_and(|start| start.varies),
            out_of_hours: in_week.is_some_and(|start| start.out_of_hours),
            first_wait: 0.0,
        };
        let is_worse_than_usual = figure(worst) > figure(self.usual);
        is_worse_than_usual.then_some(WorseStart { summary: worst, start })
    }

    /// Returns the symptom of the usual start, together with that of the worst start if it is noticeably worse.
    fn at_usual_and_worst(&self, worst: Option<WorseStart<'s, 'a>>, read: ReadSymptom<'a>) -> Vec<NoticedSymptom<'a>> {
        let usual = read(self.usual).map(|symptom| NoticedSymptom::new(symptom, Starts::Usual));
        let Some(WorseStart { summary, start }) = worst else { return Vec::from_iter(usual) };
        let Some(symptom) = read(summary) else { return Vec::from_iter(usual) };
        let seconds = symptom.seconds();
        match usual {
            // The starts have different symptoms, so both are listed.
            Some(usual) if !is_same_kind(&usual.symptom, &symptom) => {
                vec![usual, NoticedSymptom::new(symptom, Starts::Only(start))]
            }
            // The worst start is noticeably longer, so both times are given.
            Some(usual) if seconds > NOTICEABLE * usual.symptom.seconds() => {
                let start = Start { first_wait: symptom.first_seconds(), ..start };
                vec![NoticedSymptom::new(usual.symptom, Starts::UsualOr(seconds, start))]
            }
            // The times read the same.
            Some(usual) if !reads_longer(seconds, usual.symptom.seconds()) => vec![usual],
            // The worst start is slightly longer, so its time is given as an upper bound.
            Some(_) => vec![NoticedSymptom::new(symptom, Starts::Worst)],
            None => vec![NoticedSymptom::new(symptom, Starts::Only(start))],
        }
    }

    /// Returns the symptom of the worst start if that is visibly longer, and otherwise that of the usual start.
    fn at_worst(&self, worst: Option<WorseStart<'s, 'a>>, read: ReadSymptom<'a>) -> Option<NoticedSymptom<'a>> {
        let usual = read(self.usual);
        let usual_seconds = usual.as_ref().map_or(0.0, Symptom::seconds);
        match worst.and_then(|worst| read(worst.summary)) {
            Some(symptom) if reads_longer(symptom.seconds(), usual_seconds) => {
                Some(NoticedSymptom::new(symptom, Starts::Worst))
            }
            _ => usual.map(|symptom| NoticedSymptom::new(symptom, Starts::Usual)),
        }
    }
}

/// Whether two symptoms are so alike that the time of one can be given in place of the other's.
fn is_same_kind(one: &Symptom, other: &Symptom) -> bool {
    match (one, other) {
        (Symptom::Lacks { features, .. }, Symptom::Lacks { features: others, .. }) => features == others,
        _ => discriminant(one) == discriminant(other),
    }
}
