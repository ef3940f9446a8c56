//! The cells of a row: who notices what, and where the load goes, over the starts of a failure.

use super::groups::Users;
use super::load::Load;
use super::summary::{Failback, FailureSummary, Shortfall};
use super::symptom::Symptom;
use crate::failure::failure_name::FailureName;
use crate::failure::week::{NOTICEABLE, Week, WorstStart};
use crate::figure::amount::reads_longer;
use std::collections::BTreeSet;
use std::mem::discriminant;

#[derive(Clone, Debug)]
pub struct Impact<'a> {
    /// Those who are down or, if nobody is, degraded.
    pub users: Users<'a>,
    /// The user groups that they belong to.
    pub groups: BTreeSet<&'a str>,
    /// Never empty. An outage comes first.
    pub notices: Vec<Notice<'a>>,
    /// That of the usual start.
    pub failback: Option<Failback<'a>>,
    /// That of the start with the highest utilization. None if no load moves.
    pub load: Option<Load<'a>>,
    pub shortfall: Option<Shortfall>,
}

#[derive(Clone, Debug)]
pub struct Notice<'a> {
    pub symptom: Symptom<'a>,
    pub starts: Starts<'a>,
    /// Whether it stands for several failures, of which some have shorter times.
    pub is_highest: bool,
}

/// The starts for which a symptom holds.
#[derive(Clone, Copy, Debug)]
pub enum Starts<'a> {
    /// The usual one, and no other is worse.
    Usual,
    /// It is the mean over the ages of the copies.
    Mean,
    /// It is that of the worst start, which is not worth naming.
    Worst,
    /// The usual one. Another start is noticeably worse, and has these seconds.
    UsualOr(f64, Start<'a>),
    /// The usual start does not have it.
    Only(Start<'a>),
}

/// The worst start of a failure for one of its figures.
#[derive(Clone, Copy, Debug)]
pub struct Start<'a> {
    /// What it adds to the name of the failure, with a leading space: ` at Fri 18:00`.
    pub variation: &'a str,
    /// As in `WorstStart`.
    pub share: Option<f64>,
    pub varies: bool,
    pub out_of_hours: bool,
    /// In `UsualOr`: the seconds that most users wait at this start.
    pub typical: f64,
}

/// One failure at its usual start, and at each further one that the report has.
struct Sources<'s, 'a> {
    usual: &'s FailureSummary<'a>,
    others: &'s [FailureSummary<'a>],
    week: Option<&'a Week>,
}

type Figure = fn(&FailureSummary) -> f64;
type Field = fn(&Week) -> &Option<WorstStart>;
type Read<'a> = fn(&FailureSummary<'a>) -> Option<Symptom<'a>>;

impl<'a> FailureSummary<'a> {
    /// That of this start alone.
    pub fn impact(&self) -> Impact<'a> {
        let mut impact = Impact::new(self, &[], None);
        for notice in &mut impact.notices {
            if self.has_mean_ages && matches!(notice.symptom, Symptom::LosesWrites(_)) {
                notice.starts = Starts::Mean;
            }
        }
        impact
    }
}

impl<'a> Impact<'a> {
    /// With a `week`, only the starts that it names count, since objectives have added the others.
    pub(super) fn new(usual: &FailureSummary<'a>, others: &[FailureSummary<'a>], week: Option<&'a Week>) -> Self {
        let sources = Sources { usual, others, week };
        let longest = sources.worst(|week| &week.down_for, |one| one.interruption.down_for);
        let last = sources.worst(|week| &week.full_service_after, |one| one.full_service_after());
        let most_lost = sources.worst(|week| &week.lost_writes, |one| one.data_loss);
        let most_delayed = sources.worst(|week| &week.longest_delay, |one| one.delay);
        let busiest = sources.worst(|week| &week.utilization, |one| one.utilization).map_or(usual, |(one, _)| one);

        let mut notices = sources.at_both(longest, FailureSummary::outage);
        notices.extend(sources.at_both(last, FailureSummary::degradation));
        notices.extend(sources.at_both(last, FailureSummary::degraded_mode));
        notices.extend(sources.at_worst(None, FailureSummary::relapse));
        notices.extend(sources.at_worst(most_lost, FailureSummary::lost_writes));
        notices.extend(sources.at_worst(most_delayed, FailureSummary::waiting_work));
        if notices.is_empty() {
            let source = if busiest.is_overloaded() { busiest } else { usual };
            notices.push(Notice::new(source.last_symptom(), Starts::Usual));
        }

        // The degraded users of one start are not the users who are down at another.
        let counted = match (longest, last) {
            (Some((other, _)), _) if usual.outage().is_none() => other,
            (_, Some((other, _))) if usual.affected.is_empty() => other,
            _ => usual,
        };
        Self {
            users: counted.users(),
            groups: counted.groups.clone(),
            notices,
            failback: usual.failback.clone(),
            load: Load::of(busiest),
            shortfall: usual.shortfall,
        }
    }

    /// Whether users notice nothing before the failback, at any start.
    pub fn is_unnoticed(&self) -> bool {
        matches!(self.notices[0].symptom, Symptom::Nothing { .. })
    }

    /// Whether each of its times holds for all its `users`.
    pub fn is_uniform(&self) -> bool {
        let mut affected = self.notices.iter().filter_map(|notice| notice.symptom.affected());
        affected.all(|who| who.is_everyone && who.recover_together())
    }

    /// The seconds for which most of its `users` are down or, if nobody is, degraded, at the worst start.
    pub fn usual_wait(&self) -> f64 {
        let Notice { symptom, starts, .. } = &self.notices[0];
        match starts {
            Starts::UsualOr(_, start) => start.typical.max(symptom.typical_seconds()),
            _ => symptom.typical_seconds(),
        }
    }

    /// The seconds of the longest outage at any start; 0 without one.
    pub fn longest_outage(&self) -> f64 {
        self.highest(|symptom| matches!(symptom, Symptom::Down { .. }))
    }

    /// The seconds of writes that are lost at the worst start.
    pub fn data_loss(&self) -> f64 {
        self.highest(|symptom| matches!(symptom, Symptom::LosesWrites(_)))
    }

    /// The outage or the degradation that ends last, at its worst start.
    pub fn longest_impairment(&self) -> Option<&Notice<'a>> {
        let impairs = |notice: &&Notice| {
            use Symptom::{Degraded, Down, FullServiceAfter, Lacks};
            matches!(notice.symptom, Down { .. } | FullServiceAfter(_) | Degraded(_) | Lacks { .. })
        };
        self.notices.iter().filter(impairs).rev().max_by(|a, b| a.worst_seconds().total_cmp(&b.worst_seconds()))
    }

    /// The failback, if users notice it more than the failure.
    pub fn worse_failback(&self) -> Option<&Failback<'a>> {
        let failback = self.failback.as_ref()?;
        let is_worse = self.users.is_empty() || reads_longer(failback.interruption.down_for, self.longest_outage());
        is_worse.then_some(failback)
    }

    /// The seconds of an outage in the failback that is no `worse_failback`, but adds a good part to the failure's own.
    pub fn notable_failback(&self) -> Option<f64> {
        const NOTABLE_SHARE: f64 = 0.25;
        let seconds = self.failback.as_ref()?.interruption.down_for;
        (self.worse_failback().is_none() && seconds > 0.0 && seconds >= NOTABLE_SHARE * self.longest_outage())
            .then_some(seconds)
    }

    fn highest(&self, is_meant: fn(&Symptom) -> bool) -> f64 {
        let meant = self.notices.iter().filter(|notice| is_meant(&notice.symptom));
        meant.map(Notice::worst_seconds).fold(0.0, f64::max)
    }
}

impl<'a> Notice<'a> {
    fn new(symptom: Symptom<'a>, starts: Starts<'a>) -> Self {
        Self { symptom, starts, is_highest: false }
    }

    /// Whether some of its starts or of its failures have less than the figures of its symptom.
    pub fn is_bound(&self) -> bool {
        self.is_highest || matches!(self.starts, Starts::Worst | Starts::Only(Start { varies: true, .. }))
    }

    pub fn worst_seconds(&self) -> f64 {
        if let Starts::UsualOr(seconds, _) = self.starts { seconds } else { self.symptom.seconds() }
    }
}

impl<'s, 'a> Sources<'s, 'a> {
    /// The start at which a figure is highest, unless that is the usual one.
    fn worst(&self, field: Field, figure: Figure) -> Option<(&'s FailureSummary<'a>, Start<'a>)> {
        let named = match self.week {
            Some(week) => Some(field(week).as_ref()?),
            None => None,
        };
        let candidates = self.others.iter().filter(|other| named.is_none_or(|named| named.when == other.failure.name));
        let worst = candidates.rev().max_by(|a, b| figure(a).total_cmp(&figure(b)))?;
        let start = Start {
            variation: FailureName(&worst.failure.name).variation(),
            share: named.and_then(|named| named.share),
            varies: named.is_some_and(|named| named.varies),
            out_of_hours: named.is_some_and(|named| named.out_of_hours),
            typical: 0.0,
        };
        (figure(worst) > figure(self.usual)).then_some((worst, start))
    }

    /// The symptom of the usual start, with that of the worst if it is noticeably worse.
    fn at_both(&self, worst: Option<(&FailureSummary<'a>, Start<'a>)>, read: Read<'a>) -> Vec<Notice<'a>> {
        let usual = read(self.usual).map(|symptom| Notice::new(symptom, Starts::Usual));
        let Some((symptom, start)) = worst.and_then(|(summary, start)| Some((read(summary)?, start))) else {
            return Vec::from_iter(usual);
        };
        let seconds = symptom.seconds();
        match usual {
            Some(usual) if !is_same_kind(&usual.symptom, &symptom) => {
                vec![usual, Notice::new(symptom, Starts::Only(start))]
            }
            Some(usual) if seconds > NOTICEABLE * usual.symptom.seconds() => {
                vec![Notice::new(
                    usual.symptom,
                    Starts::UsualOr(seconds, Start { typical: symptom.typical_seconds(), ..start }),
                )]
            }
            Some(usual) if !reads_longer(seconds, usual.symptom.seconds()) => vec![usual],
            Some(_) => vec![Notice::new(symptom, Starts::Worst)],
            None => vec![Notice::new(symptom, Starts::Only(start))],
        }
    }

    fn at_worst(&self, worst: Option<(&FailureSummary<'a>, Start<'a>)>, read: Read<'a>) -> Option<Notice<'a>> {
        let usual = read(self.usual);
        let usual_seconds = usual.as_ref().map_or(0.0, Symptom::seconds);
        match worst.and_then(|(summary, _)| read(summary)) {
            Some(symptom) if reads_longer(symptom.seconds(), usual_seconds) => {
                Some(Notice::new(symptom, Starts::Worst))
            }
            _ => usual.map(|symptom| Notice::new(symptom, Starts::Usual)),
        }
    }
}

/// Whether the time of one can stand in the place of the other's.
fn is_same_kind(one: &Symptom, other: &Symptom) -> bool {
    match (one, other) {
        (Symptom::Lacks { features, .. }, Symptom::Lacks { features: others, .. }) => features == others,
        _ => discriminant(one) == discriminant(other),
    }
}
