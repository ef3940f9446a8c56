//! Objectives: what one history says of them, and whether they hold.

use super::amount::{availability, count};
use super::annual::{Estimate, Estimates, PERIODS};
use super::binomial::BinomialTest;
use super::{Counted, Held, History, Key, Kind, Loss, Metric, Outcome, Row, Verdict, Went, Years};
use crate::scenario::model::{Availability, Objective, Planned, Rpo, Rto, Scenario, ServedAt, Since};
use crate::scenario::value::{Share, Span};
use crate::sim::system::{Service, System};

/// An objective with its names found.
pub struct Goal<'s> {
    pub name: &'s str,
    objective: &'s Objective,
    /// Whose service counts.
    of: Subject,
}

enum Subject {
    All,
    Users(usize),
    Feature(u32),
    /// One, or those that stand in each place.
    Services(Vec<Service>),
}

impl<'s> Goal<'s> {
    pub fn all(scenario: &'s Scenario, system: &System) -> Vec<Self> {
        let goal = |(name, objective): (&'s String, &'s Objective)| {
            let of = match objective {
                Objective::Rto(rto) => rto.of.as_deref(),
                Objective::Rpo(rpo) => rpo.of.as_deref(),
                Objective::Availability(availability) => availability.of.as_deref(),
            };
            Self { name, objective, of: of.map_or(Subject::All, |of| subject(of, system)) }
        };
        scenario.objectives.iter().map(goal).collect()
    }

    /// Services whose level has to be watched for this.
    pub fn watches(&self) -> &[Service] {
        if let Subject::Services(services) = &self.of { services } else { &[] }
    }

    /// What an availability counts of the time of some users, if it speaks of them.
    fn counts(&self, kind: usize, system: &System) -> Option<Counted> {
        let Objective::Availability(about) = self.objective else { return None };
        let column = match self.of {
            Subject::Feature(feature) => {
                system.kinds[kind].features.iter().position(|&one| one == feature).map(|at| at + 2)?
            }
            Subject::Users(own) if own != kind => return None,
            _ => usize::from(about.level == ServedAt::Full),
        };
        let planned = (about.planned == Planned::Excluded && !system.maintenance.is_empty()).then_some(false);
        Some(Counted { column, hours: about.hours, planned, allowed: Some(1.0 - about.at_least.0) })
    }

    /// What a year has to count, by kind of users: what they lack, what objectives ask for, and what planned work costs.
    pub fn counted(goals: &[Self], system: &System) -> Vec<Vec<Counted>> {
        let planned = Counted { planned: Some(true), ..Counted::default() };
        let all = |kind: usize| {
            let columns = 0..2 + system.kinds[kind].features.len();
            let own = goals.iter().filter_map(|goal| goal.counts(kind, system));
            let all = columns.map(|column| Counted { column, ..Counted::default() }).chain(own);
            all.chain((!system.maintenance.is_empty()).then_some(planned)).collect()
        };
        (0..system.kinds.len()).map(all).collect()
    }

    /// The services that hold the data.
    fn keepers(&self, system: &System) -> Vec<Service> {
        match &self.of {
            Subject::Services(services) => services.iter().flat_map(|&service| keepers(service, system)).collect(),
            _ => (0..system.services.len() as Service).collect(),
        }
    }

    /// Whether this loss is one that the objective speaks of.
    pub fn concerns(&self, loss: &Loss, history: &History) -> bool {
        let after = match self.objective {
            Objective::Rto(rto) => rto.after,
            Objective::Rpo(rpo) => rpo.after,
            Objective::Availability(_) => return false,
        };
        let is_back = history.works.iter().any(|work| work.gives_back);
        after.is_none_or(|after| {
            loss.kind == after || loss.classes.contains(&after) || after == Kind::Failback && is_back
        })
    }

    /// What one history says, in seconds: infinite if there is no recovery, or nothing left of the data.
    pub fn measure(&self, history: &History, system: &System) -> f64 {
        match self.objective {
            Objective::Rto(rto) => {
                let is_meant = |&(from, _): &(f64, f64)| match rto.after {
                    None => true,
                    Some(after) => (after == Kind::Failback) == history.is_failback(from),
                };
                let all = self.interruptions(rto, history, system);
                let lasts = all.into_iter().filter(is_meant).map(|(from, to)| {
                    let decided = history.works.iter().map(|work| work.decided).filter(|at| (from..=to).contains(at));
                    to - if rto.since == Since::Decision { decided.fold(from, f64::max) } else { from }
                });
                lasts.fold(0.0, f64::max)
            }
            Objective::Rpo(_) => {
                let lost = self.keepers(system).into_iter().map(|service| history.data[service as usize].1);
                lost.fold(0.0, f64::max)
            }
            Objective::Availability(_) => 0.0,
        }
    }

    fn interruptions(&self, rto: &Rto, history: &History, system: &System) -> Vec<(f64, f64)> {
        let full = rto.level == ServedAt::Full;
        let more_than = |kind: usize| system.kinds[kind].count * (1.0 - rto.until.0);
        let out = |(kind, went): (usize, &Went)| went.interruptions(more_than(kind), full);
        let kinds = history.kinds.iter().enumerate();
        match &self.of {
            Subject::All => kinds.flat_map(out).collect(),
            Subject::Users(kind) => kinds.filter(|(number, _)| number == kind).flat_map(out).collect(),
            Subject::Feature(feature) => kinds
                .flat_map(|(kind, went)| {
                    let own = system.kinds[kind].features.iter().position(|one| one == feature);
                    own.map(|number| went.features[number].times.clone()).unwrap_or_default()
                })
                .collect(),
            Subject::Services(services) => {
                services.iter().flat_map(|&service| history.service_lacks(service, full)).collect()
            }
        }
    }

    /// An empty test of an RTO or RPO.
    pub(crate) fn test(&self) -> Option<BinomialTest> {
        match self.objective {
            Objective::Rto(Rto { at_most, confidence, .. }) | Objective::Rpo(Rpo { at_most, confidence, .. }) => {
                Some(BinomialTest::new(at_most.0, confidence.0))
            }
            Objective::Availability(_) => None,
        }
    }

    /// The verdict over all losses that it speaks of.
    pub fn judge(&self, number: u32, outcomes: &[Outcome], years: Option<&Years>, system: &System) -> Verdict {
        let at_most = |time: Span, confidence: Share| {
            let sure = if confidence.0 == 0.95 { String::new() } else { format!(" in {confidence} of the cases") };
            format!("at most {time}{sure}")
        };
        let (metric, limit, unit, asks) = match self.objective {
            Objective::Rto(rto) => (Metric::TimeToRecover, rto.at_most.0, "s", at_most(rto.at_most, rto.confidence)),
            Objective::Rpo(rpo) => (Metric::DataLost, rpo.at_most.0, "s", at_most(rpo.at_most, rpo.confidence)),
            Objective::Availability(Availability { at_least, hours, planned, .. }) => {
                let hours = if hours.is_some() { " in service hours" } else { "" };
                let planned = if *planned == Planned::Excluded { " without planned work" } else { "" };
                (Metric::Unavailability, 1.0 - at_least.0, "1", format!("at least {at_least}{hours}{planned}"))
            }
        };
        let mut verdict = Verdict {
            name: self.name.to_owned(),
            verdict: Held::Untested,
            metric,
            asks,
            value: 0.0,
            limit,
            unit: unit.to_owned(),
            when: None,
            note: None,
        };
        if metric == Metric::Unavailability {
            if let Some(years) = years {
                self.judge_availability(&mut verdict, &years.estimates(system), system);
            }
            return verdict;
        }
        let confidence = match self.objective {
            Objective::Rto(Rto { confidence, .. }) | Objective::Rpo(Rpo { confidence, .. }) => confidence.0,
            Objective::Availability(_) => 1.0,
        };
        let key = Key::objective(number);
        let figures = outcomes.iter().filter_map(|outcome| {
            let expected = *outcome.expected.get(&key)?;
            let test = outcome.drawn.tests.get(&key);
            let drawn = test.filter(|test| test.trials > 0).map(BinomialTest::quantile);
            let value = drawn.or_else(|| outcome.drawn.quantile(&key, confidence)).unwrap_or(expected);
            let (gravity, held) = match test.map_or(Some(value <= limit), BinomialTest::holds) {
                Some(true) => (0, Held::Met),
                None => (1, Held::Undecided),
                Some(false) => (2, Held::Missed),
            };
            Some(((gravity, value), held, test, &outcome.loss))
        });
        // Of equal losses the first one counts.
        let worst = figures.reduce(|worst, next| if next.0 > worst.0 { next } else { worst });
        let Some(((_, value), held, test, loss)) = worst else { return verdict };
        verdict.value = value;
        verdict.when = Some(loss.name.clone());
        verdict.verdict = held;
        verdict.note = test.filter(|_| held == Held::Undecided).map(|test| {
            let [within, all] = [test.trials - test.violations, test.trials].map(|trials| count(trials.into()));
            format!("held in {within} of {all} trials, needs {}", Share(confidence))
        });
        let has_no_data = |service: Service| {
            let is = &system.services[service as usize];
            is.data.is_none() && is.group().is_none_or(|group| system.groups[group as usize].replication.is_none())
        };
        if value == 0.0 && metric == Metric::DataLost && self.keepers(system).into_iter().all(has_no_data) {
            verdict.note = Some("no service says how its data are copied".into());
            verdict.verdict = Held::Untested;
        }
        verdict
    }

    /// The estimates of the user groups that an availability objective covers.
    fn covered<'e>(&self, estimates: &'e Estimates, system: &System) -> impl Iterator<Item = &'e Estimate> {
        estimates.all.iter().filter(|own| self.counts(own.group as usize, system) == Some(own.measure))
    }

    fn worst<'e>(&self, estimates: &'e Estimates, system: &System) -> Option<&'e Estimate> {
        self.covered(estimates, system).max_by(|a, b| a.value().total_cmp(&b.value()))
    }

    /// An availability is met if the intervals of all its user groups are within the limit.
    pub(crate) fn judge_availability(&self, verdict: &mut Verdict, estimates: &Estimates, system: &System) {
        let Some(worst) = self.worst(estimates, system) else { return };
        let intervals = self.covered(estimates, system).map(Estimate::interval);
        let (low, high) = intervals.fold((0.0, 0.0), |(low, high), own| (own.0.max(low), own.1.max(high)));
        verdict.value = worst.value();
        verdict.verdict = match () {
            () if high <= verdict.limit => Held::Met,
            () if low > verdict.limit => Held::Missed,
            () => Held::Undecided,
        };
        verdict.when = Some("year".into());
        if verdict.value == 0.0 && high > 0.0 {
            verdict.note = Some(format!("no outage seen: over {} ({})", availability(high), verdict.asks));
        }
    }

    /// How often a month, and a year, breaches an availability.
    pub fn breaches(&self, years: &Years, system: &System) -> Vec<Row> {
        self.breach_rows(&years.estimates(system), system)
    }

    pub(crate) fn breach_rows(&self, estimates: &Estimates, system: &System) -> Vec<Row> {
        let shares = self.worst(estimates, system).into_iter().flat_map(|worst| worst.breach).zip(PERIODS);
        let rows = shares.filter_map(|(mean, (_, period))| {
            let (share, interval) = mean.proportion()?;
            Some(Row { interval: Some(interval), ..Row::new(period, self.name, Metric::Breach, share, "1") })
        });
        rows.collect()
    }
}

fn subject(name: &str, system: &System) -> Subject {
    if let Some(kind) = system.kinds.iter().position(|kind| kind.name == name) {
        return Subject::Users(kind);
    }
    if let Some(feature) = system.features.iter().position(|feature| feature.name == name) {
        return Subject::Feature(feature as u32);
    }
    let services = (0..).zip(&system.services).filter(|(_, service)| service.name == name || service.base == name);
    Subject::Services(services.map(|(service, _)| service).collect())
}

/// The services that hold the data of one: itself, or its members.
fn keepers(service: Service, system: &System) -> Vec<Service> {
    let is = &system.services[service as usize];
    if !is.partitions.is_empty() || is.members.is_empty() {
        return vec![service];
    }
    is.members.iter().flat_map(|&member| keepers(member, system)).collect()
}
