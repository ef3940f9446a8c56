//! What users go without in years of failures by chance, and because of what.

use super::Mean;
use super::amount::YEAR;
use crate::scenario::value::Hours;
use crate::sim::system::{Kind, KindIs, ModeIs, PartIs, System, Thing};
use crate::sim::{Lacks, Observer, Trial};
use smallvec::{SmallVec, smallvec};
use std::collections::BTreeMap;

/// The failures that together cost users their service; the first instance stands for all of its service.
pub type Cause = Vec<Thing>;

/// Seconds without any service, by kind of users and by what cost them.
type Causes = BTreeMap<(Kind, Cause), f64>;

/// All for which planned work is one of the causes.
pub const PLANNED: &str = "planned work";

/// How long a user may go without in a year until it is called a bad one, in seconds and in words.
pub const LIMITS: [(f64, &str); 6] = [
    (60.0, "more than 1 min"),
    (600.0, "more than 10 min"),
    (3_600.0, "more than 1 h"),
    (28_800.0, "more than 8 h"),
    (86_400.0, "more than 1 day"),
    (604_800.0, "more than 1 week"),
];

/// Months are billed, and years are judged: how many months each has.
pub const PERIODS: [(u32, &str); 2] = [(1, "month"), (12, "year")];
const MONTH: f64 = YEAR / 12.0;

/// What is counted: the time, or only a part of it, that users of one kind go without something.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Counted {
    /// What they lack: any service, full service, then each feature.
    pub column: usize,
    pub hours: Option<Hours>,
    /// Only what planned work has to do with, or only the rest.
    pub planned: Option<bool>,
    /// The share of the time that an objective allows.
    pub allowed: Option<f64>,
}

impl Counted {
    /// How much of the time between two moments counts.
    fn lasts(&self, from: f64, to: f64) -> f64 {
        self.hours.map_or(to - from, |hours| hours.between(from, to))
    }
}

/// Users of one kind, now.
#[derive(Clone, Default)]
struct Now {
    since: f64,
    /// The share that goes without: any service, full service, and each feature.
    without: SmallVec<[f64; 4]>,
    before: Option<f64>,
    /// Why they are out, or were the last time, and the seconds that are not yet counted for that.
    cause: Cause,
    cost: f64,
    /// Whether planned work has to do with it, for all that is counted.
    planned: Vec<bool>,
    /// Seconds that a user has gone without since months were last closed, of all that is counted.
    lost: SmallVec<[f64; 4]>,
}

/// What a user went without in the months of one history that have ended.
#[derive(Clone, Default)]
struct Lost {
    /// In seconds: since the last year ended, and in all.
    year: f64,
    all: f64,
    /// How many years had more than each of `LIMITS`.
    worse: [u32; LIMITS.len()],
    /// How many of the `PERIODS` had more than is allowed.
    broken: [u32; PERIODS.len()],
}

impl Lost {
    /// So many months have ended: the last one with this.
    fn close(&mut self, own: &Counted, month: f64, ended: u32, from: f64) {
        (self.year, self.all) = (self.year + month, self.all + month);
        let moment = |month: u32| from + f64::from(month) * MONTH;
        for ((broken, (months, _)), lost) in self.broken.iter_mut().zip(PERIODS).zip([month, self.year]) {
            if let Some(allowed) = own.allowed.filter(|_| lost > 0.0 && ended.is_multiple_of(months)) {
                *broken += u32::from(lost > allowed * own.lasts(moment(ended - months), moment(ended)));
            }
        }
        if ended.is_multiple_of(12) {
            let year = std::mem::take(&mut self.year);
            self.worse.iter_mut().zip(LIMITS).for_each(|(count, (limit, _))| *count += u32::from(year > limit));
        }
    }
}

/// One history of some years.
pub struct Year<'c> {
    now: Vec<Now>,
    /// By kind; first what users lack, in the order of the columns.
    counted: &'c [Vec<Counted>],
    lost: Vec<Vec<Lost>>,
    /// How many months have ended, and when the next ones are closed.
    months: u32,
    until: f64,
    /// So many are closed at a time: single months matter only to an objective.
    step: u32,
    causes: Causes,
    /// Nothing is counted before.
    from: f64,
    pub instants: u64,
}

impl<'c> Year<'c> {
    pub fn new(system: &System, from: f64, counted: &'c [Vec<Counted>]) -> Self {
        let now = |(kind, own): (&KindIs, &Vec<Counted>)| Now {
            since: from,
            without: smallvec![0.0; 2 + kind.features.len()],
            lost: smallvec![0.0; own.len()],
            ..Now::default()
        };
        let step = if counted.iter().flatten().any(|own| own.allowed.is_some()) { 1 } else { 12 };
        Self {
            now: system.kinds.iter().zip(counted).map(now).collect(),
            counted,
            lost: counted.iter().map(|own| vec![Lost::default(); own.len()]).collect(),
            months: 0,
            until: from + f64::from(step) * MONTH,
            step,
            causes: Causes::new(),
            from,
            instants: 0,
        }
    }

    /// Counts until the end.
    pub fn finish(mut self, end: f64) -> Self {
        self.close(end);
        for kind in 0..self.now.len() {
            self.count(kind, end);
            self.blame(kind, Cause::new());
            self.lost[kind].iter_mut().zip(&self.now[kind].lost).for_each(|(lost, rest)| lost.all += rest);
        }
        self
    }

    /// Closes the months that have ended by now.
    #[cold]
    fn close(&mut self, now: f64) {
        while self.months + self.step <= whole(now - self.from, 1) {
            self.months += self.step;
            for kind in 0..self.now.len() {
                self.count(kind, self.until);
                let (ended, from) = (self.months, self.from);
                let each = self.counted[kind].iter().zip(&mut self.lost[kind]).zip(&mut self.now[kind].lost);
                each.for_each(|((own, lost), month)| lost.close(own, std::mem::take(month), ended, from));
            }
            self.until = self.from + f64::from(self.months + self.step) * MONTH;
        }
    }

    /// Adds the time since the last change.
    #[inline]
    fn count(&mut self, kind: usize, time: f64) {
        let now = &mut self.now[kind];
        let since = now.since.max(self.from);
        now.since = time;
        if time <= since || now.without.iter().all(|without| *without <= 0.0) {
            return;
        }
        // Of users who are being let in, the mean goes without.
        let out = (now.without[0] + now.before.unwrap_or(now.without[0])) / 2.0;
        let without = &now.without[..];
        let share = |column: usize| if column == 0 { out } else { without[column].max(0.0) };
        now.cost += out * (time - since);
        for (at, lost) in now.lost.iter_mut().enumerate() {
            if at < without.len() {
                *lost += share(at) * (time - since);
                continue;
            }
            let own = &self.counted[kind][at];
            if share(own.column) > 0.0 && own.planned.is_none_or(|planned| now.planned.get(at) == Some(&planned)) {
                *lost += share(own.column) * own.lasts(since, time);
            }
        }
    }

    /// From now on users of a kind are out for this cause.
    fn blame(&mut self, kind: usize, cause: Cause) {
        let now = &mut self.now[kind];
        if now.cause != cause {
            let (last, cost) = (std::mem::replace(&mut now.cause, cause), std::mem::take(&mut now.cost));
            if cost > 0.0 && !last.is_empty() {
                *self.causes.entry((kind as Kind, last)).or_default() += cost;
            }
        }
    }

    /// Some users of a kind may be served in another way now.
    #[cold]
    fn look(&mut self, kind: Kind, trial: &Trial) {
        let rooms = trial.rooms();
        let (served, features) = trial.traffic.features(kind, trial.system, &rooms);
        let without = 1.0 - served.some;
        let number = kind as usize;
        let now = &self.now[number];
        let same = now.without[0] == without && now.without[1] == 1.0 - served.full;
        if same && now.before.is_none() && now.without.len() == 2 && trial.system.maintenance.is_empty() {
            return;
        }
        let was_out = now.without[0] > 1e-9;
        self.count(number, trial.at.now);
        self.now[number].before = None;
        let columns = &mut self.now[number].without;
        (columns[0], columns[1]) = (without, 1.0 - served.full);
        columns[2..].iter_mut().zip(features).for_each(|(without, has)| *without = 1.0 - has);
        if without > 1e-9 {
            let cause = cause(kind, trial);
            // Where nothing is lost any more, users still come back from what was.
            if !(cause.is_empty() && was_out) {
                self.blame(number, cause);
            }
        }
        if !trial.system.maintenance.is_empty() {
            let now = &mut self.now[number];
            let is_out_for_work = has_work(&now.cause);
            let planned = self.counted[number].iter().enumerate().map(|(at, own)| {
                let lacks = match own.column {
                    _ if own.planned.is_none() || now.without[own.column] <= 1e-9 => return false,
                    0 => return is_out_for_work,
                    1 => Lacks::FullService,
                    feature => Lacks::Feature(feature - 2),
                };
                let causes = trial.traffic.blame(kind, lacks, trial.system, &trial.rooms());
                // While they only come back it is as before.
                has_work(&causes) || causes.is_empty() && now.planned.get(at) == Some(&true)
            });
            now.planned = planned.collect();
        }
    }
}

/// The failures for which users of a kind are out now.
fn cause(kind: Kind, trial: &Trial) -> Cause {
    let system = trial.system;
    let part = |thing| match thing {
        Thing::Instance(one) => Thing::Instance(system.services[system.service_of(one) as usize].instances.start),
        Thing::Work(one) => Thing::Work(system.services[system.service_of(one) as usize].instances.start),
        _ => thing,
    };
    let things = trial.traffic.blame(kind, Lacks::Service, system, &trial.rooms());
    let mut cause: Cause = things.into_iter().map(part).collect();
    // They are still in order. Of many instances of one service it is enough to say that they were several.
    let mut kept = 0;
    cause.dedup_by(|next, last| {
        kept = if next == last { kept + 1 } else { 0 };
        kept > 1
    });
    cause
}

/// Whether planned work is one of the causes.
fn has_work(cause: &[Thing]) -> bool {
    cause.iter().any(|thing| matches!(thing, Thing::Work(_)))
}

impl Observer for Year<'_> {
    fn before(&mut self, trial: &Trial) {
        // Only who is out may have come back meanwhile.
        for &kind in trial.traffic.changed() {
            let now = &mut self.now[kind as usize];
            if now.without[0] > 0.0 {
                now.before = Some(1.0 - trial.traffic.served(kind, trial.system, &trial.rooms()).some);
            }
        }
    }

    #[inline]
    fn after(&mut self, trial: &Trial) {
        self.instants += 1;
        if self.until <= trial.at.now {
            self.close(trial.at.now);
        }
        trial.traffic.changed().iter().for_each(|&kind| self.look(kind, trial));
    }
}

/// What many histories say of something that is counted.
pub struct Known {
    of: Counted,
    /// Seconds a second.
    pub mean: Mean,
    /// The same of each history.
    pub each: Vec<f64>,
    /// As in `Lost`.
    pub worse: [u32; LIMITS.len()],
    pub broken: [u32; PERIODS.len()],
}

impl Known {
    fn new(&of: &Counted) -> Self {
        Self { of, mean: Mean::default(), each: Vec::new(), worse: Default::default(), broken: Default::default() }
    }

    /// Adds a history that begins and ends at these moments.
    fn add(&mut self, lost: &Lost, [from, to]: [f64; 2]) {
        let all = self.of.lasts(from, to);
        if all > 0.0 {
            self.mean.add(lost.all / all, all);
            self.each.push(lost.all / all);
        }
        self.worse.iter_mut().zip(lost.worse).for_each(|(all, own)| *all += own);
        self.broken.iter_mut().zip(lost.broken).for_each(|(all, own)| *all += own);
    }
}

/// How many periods of so many months there are. Half a year says little of a whole one.
fn whole(length: f64, months: u32) -> u32 {
    (length / MONTH + 1e-9) as u32 / months
}

/// Many histories, folded in their order.
#[derive(Default)]
pub struct Years {
    /// By kind, in the order of what is counted.
    pub known: Vec<Vec<Known>>,
    /// How many whole `PERIODS` there are.
    pub whole: [u32; PERIODS.len()],
    /// Over all users, to see whether enough is known.
    pub all: Mean,
    pub causes: Causes,
    pub histories: u32,
    /// Seconds of all histories together.
    pub length: f64,
    pub instants: u64,
}

impl Years {
    pub fn new(counted: &[Vec<Counted>]) -> Self {
        Self { known: counted.iter().map(|own| own.iter().map(Known::new).collect()).collect(), ..Self::default() }
    }

    pub fn add(&mut self, year: Year, length: f64, system: &System) {
        let Year { lost, causes, from, instants, .. } = year;
        self.whole.iter_mut().zip(PERIODS).for_each(|(all, (months, _))| *all += whole(length, months));
        let (mut sum, mut users) = (0.0, 0.0);
        for ((known, lost), kind) in self.known.iter_mut().zip(&lost).zip(&system.kinds) {
            known.iter_mut().zip(lost).for_each(|(known, lost)| known.add(lost, [from, from + length]));
            sum += lost[0].all * kind.count;
            users += kind.count;
        }
        self.all.add(sum / users.max(1.0), 1.0);
        for (cause, time) in causes {
            *self.causes.entry(cause).or_default() += time;
        }
        self.histories += 1;
        self.length += length;
        self.instants += instants;
    }

    /// What is known of something that is counted of these users.
    pub fn known(&self, kind: usize, of: &Counted) -> Option<&Known> {
        self.known[kind].iter().find(|known| known.of == *of)
    }

    /// The 95 % interval of a share of the time. Where nothing was seen, three times the inverse of all that time bounds
    /// how often it happens, and the longest mean repair of anything in use how long it lasts.
    pub fn interval(&self, known: &Mean, system: &System) -> (f64, f64) {
        if known.mean > 0.0 {
            return ((known.mean - known.half_width()).max(0.0), (known.mean + known.half_width()).min(1.0));
        }
        let is_used = |part: &&PartIs| {
            let Thing::Instance(instance) = part.what else { return true };
            let service = &system.services[system.service_of(instance) as usize];
            !service.views.is_empty() || !service.groups.is_empty()
        };
        let modes = system.parts.iter().filter(is_used).map(|part| &system.modes[part.mode as usize]);
        let repairs = modes.filter(|mode| mode.fails.mean() < f64::INFINITY).map(ModeIs::lasts);
        (0.0, (3.0 / self.length * repairs.fold(0.0, f64::max)).min(1.0))
    }
}
