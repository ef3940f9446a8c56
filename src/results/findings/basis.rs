//! Divides each recovery time, data loss and annual figure into what the file states and what is assumed.

use super::assumptions::{FailureModes, failure_modes};
use crate::figure::basis::{AssumedKind, AssumedPart, Basis, NamedTime, Profile};
use crate::figure::cut_set::{Cause, CauseKind, CutSet};
use crate::objective::reason::{Arithmetic, Reason, Term, TermKind, Wait, WaitKind};
use crate::report::subjects::is_estate;
use crate::{Bottleneck, Kind, Loss, Metric, Report, Row, Scope, Verdict};
use hadr_scenario::{Design, Rate, Unconfirmed, corruption_name, outage_name, without_place};
use std::collections::BTreeMap;

/// The trial of a reason stands for its verdict if their figures differ by at most this share.
const SAME_FIGURE: f64 = 0.01;
/// A smaller share of a figure is rounding error.
const ROUNDING: f64 = 1e-9;

/// Call it while the keys of the reasons still name their places. A list of applications has its questions instead.
pub fn add_bases(report: &mut Report, design: &Design) {
    if is_estate(report) {
        return;
    }
    let mut divider = Divider { design, report, known: BTreeMap::new() };
    let mut of_rows = divider.of_rows(&report.rows);
    let of_elapsed = divider.of_rows(&report.elapsed);
    let totals = report.rows.iter().zip(&of_rows).chain(report.elapsed.iter().zip(&of_elapsed));
    let totals: Vec<(&Row, &Basis)> = totals.filter_map(|(row, basis)| Some((row, basis.as_deref()?))).collect();
    let of_verdicts: Vec<_> = report.objectives.iter().map(|verdict| divider.of_verdict(verdict, &totals)).collect();
    if let Some((position, path)) = longest_failover(report) {
        of_rows[position] = Some(Box::new(divider.of_failover(path)));
    }

    for (row, basis) in report.rows.iter_mut().zip(of_rows).chain(report.elapsed.iter_mut().zip(of_elapsed)) {
        row.basis = basis;
    }
    for (verdict, basis) in report.objectives.iter_mut().zip(of_verdicts) {
        verdict.basis = basis;
    }
}

/// The position of the row with the longest outage that a failover ends, and its critical path.
fn longest_failover(report: &Report) -> Option<(usize, &Bottleneck)> {
    use WaitKind::{Demand, Maintenance, NextEvent, Repair, Restore, SparePart};
    let mut longest: Option<(usize, &Bottleneck)> = None;
    for (position, row) in report.rows.iter().enumerate() {
        let Some(path) = row.bottleneck.as_deref() else { continue };
        if row.feature.is_some()
            || !path.duration().is_normal()
            || longest.is_some_and(|(_, known)| known.duration() >= path.duration())
            || [Repair, SparePart, Restore, Demand, Maintenance, NextEvent].into_iter().any(|kind| path.awaits(kind))
        {
            continue;
        }
        let is_scripted =
            report.losses.iter().any(|failure| failure.name == row.when && failure.kind == Kind::Incident);
        let load = report.redistribution.iter().find(|load| load.when == row.when);
        let (start, ..) = path.waits[0];
        let is_failback = load.and_then(|load| load.repaired_at).is_some_and(|at| at > 0.0 && start >= at);
        if !is_scripted && !is_failback {
            longest = Some((position, path));
        }
    }
    longest
}

struct Divider<'a> {
    design: &'a Design,
    report: &'a Report,
    /// By path. Each answer scans the assumptions of the design.
    known: BTreeMap<String, Option<Unconfirmed>>,
}

impl<'a> Divider<'a> {
    fn of_verdict(&mut self, verdict: &Verdict, of_rows: &[(&Row, &Basis)]) -> Option<Basis> {
        let Reason { arithmetic, value, .. } = verdict.reason.as_ref()?;
        if !value.is_normal() || (verdict.value / value - 1.0).abs() > SAME_FIGURE {
            return None;
        }
        let mut basis = Basis::default();
        match arithmetic {
            Arithmetic::Recovery(path) => {
                for wait in &path.waits {
                    self.add_wait(wait, name_of(wait.kind, wait.key.as_ref().map(|key| &*key.path)), &mut basis);
                }
            }
            Arithmetic::DataLoss(sum) => {
                // The key of any other term permits the loss, but does not set its amount.
                let is_set =
                    |term: &Term| matches!(term.kind, TermKind::Lag | TermKind::CopyAge | TermKind::Undetected);
                for term in &sum.terms {
                    let key = term.key.as_ref().filter(|_| is_set(term)).map(|key| &*key.path);
                    let assumed_key = self.add_time(key, term.value, &mut basis);
                    basis.add_term(NamedTime { text: term.text.clone(), value: term.value, assumed_key });
                }
            }
            Arithmetic::Annual(sum) => {
                let id = verdict.figure.as_ref()?;
                // The rows list more causes than a reason does.
                if let Some((_, basis)) = of_rows.iter().find(|(row, _)| id.has_subject_of(row) && row.value == *value)
                {
                    return Some(Basis::clone(basis));
                }
                let is_outage = verdict.metric == Metric::Unavailability && id.measure.row_feature().is_none();
                for term in &sum.terms {
                    if let Some(cut_set) = &term.cut_set {
                        self.add_cause(cut_set, term.value, is_outage.then_some(&sum.subject), &mut basis);
                    }
                }
            }
            Arithmetic::Utilization(_) | Arithmetic::Backlog(_) => return None,
        }
        Some(completed(basis, *value))
    }

    fn of_failover(&mut self, path: &Bottleneck) -> Basis {
        let mut basis = Basis::default();
        for (&(from, to, kind), key) in path.waits.iter().zip(&path.keys).filter(|((from, to, _), _)| to > from) {
            let assumed_key = self.add_time(key.as_deref(), to - from, &mut basis);
            basis.add_term(NamedTime { text: name_of(kind, key.as_deref()).into(), value: to - from, assumed_key });
        }
        completed(basis, path.duration())
    }

    /// By row. Only the annual downtime of a user group or a feature has one.
    fn of_rows(&mut self, rows: &[Row]) -> Vec<Option<Box<Basis>>> {
        let is_annual = |row: &Row| row.metric == Metric::Unavailability && row.scope() == Scope::Year;
        let mut by_subject: BTreeMap<_, Basis> = BTreeMap::new();
        for row in rows.iter().filter(|row| is_annual(row)) {
            if let Some(cut_set) = &row.cut_set {
                let users = row.feature.is_none().then_some(&*row.of);
                self.add_cause(cut_set, row.value, users, by_subject.entry((&row.of, &row.feature)).or_default());
            }
        }
        let mut all = Vec::new();
        for row in rows {
            let is_total = is_annual(row) && row.because.is_none();
            let basis = if is_total { by_subject.remove(&(&row.of, &row.feature)) } else { None };
            all.push(basis.map(|basis| Box::new(completed(basis, row.value))));
        }
        all
    }

    /// A wait for a busy team consists of its other tasks, and has that name for them.
    fn add_wait(&mut self, wait: &Wait, name: &'static str, basis: &mut Basis) {
        if !wait.parts.is_empty() {
            for part in &wait.parts {
                self.add_wait(part, name, basis);
            }
            return;
        }
        let assumed_key = match &wait.key {
            // Only one of a service's `outages` has no key, and it has no default either.
            None if wait.kind == WaitKind::Repair => {
                basis.stated += wait.duration;
                None
            }
            key => self.add_time(key.as_ref().map(|key| &*key.path), wait.duration, basis),
        };
        if wait.duration > 0.0 {
            basis.add_term(NamedTime { text: name.into(), value: wait.duration, assumed_key });
        }
    }

    /// Returns the key that would confirm the time, unless it is stated or no key sets it.
    fn add_time(&mut self, key: Option<&str>, value: f64, basis: &mut Basis) -> Option<String> {
        let Some(unconfirmed) = self.unconfirmed(key?) else {
            basis.stated += value;
            return None;
        };
        let assumed_key = unconfirmed.path.clone();
        basis.assume(part(AssumedKind::Time, unconfirmed, value));
        Some(assumed_key)
    }

    /// A cut set is assumed if the rate of any of its components is. A single failure with a stated rate is divided as
    /// the critical path of these `users` is. They are none for a figure that such a path does not explain.
    fn add_cause(&mut self, cut_set: &CutSet, value: f64, users: Option<&str>, basis: &mut Basis) {
        let causes = &cut_set.0;
        if causes.is_empty() {
            basis.normal_operation += value;
            return;
        }
        if causes.iter().all(|cause| cause.kind == CauseKind::Maintenance) {
            basis.planned += value;
            return;
        }
        // An outage without end lasts as long as the horizon does.
        if causes.iter().any(|cause| cause.kind == CauseKind::DataLoss) {
            return;
        }

        let paths = users.map(|users| self.paths(cut_set, users)).unwrap_or_default();
        let rates: &[Rate] = if paths.is_empty() { &Rate::ALL } else { &[Rate::Mtbf] };
        // Places and links come last in a cut set, and are the likelier to be missing from the file.
        for cause in causes.iter().rev() {
            if let Some(unconfirmed) = self.rate_keys(cause, rates).iter().find_map(|key| self.unconfirmed(key)) {
                return basis.assume(part(kind_of(cause), unconfirmed, value));
            }
        }
        if paths.is_empty() {
            basis.stated += value;
        }
        let total: f64 = paths.iter().map(|path| path.duration()).sum();
        for ((from, to, _), key) in paths.iter().flat_map(|path| path.waits.iter().zip(&path.keys)) {
            let share = value * (to - from) / total;
            match key {
                Some(key) => _ = self.add_time(Some(key), share, basis),
                None => basis.stated += share,
            }
        }
    }

    /// The critical paths of the simulated failures that are this cut set. An SLA has none, since it covers its outages.
    fn paths(&self, cut_set: &CutSet, users: &str) -> Vec<&'a Bottleneck> {
        let [cause @ Cause { count: 1, .. }] = &cut_set.0[..] else { return Vec::new() };
        if self.sla_key(cause).is_some() {
            return Vec::new();
        }
        let name = cut_set.failure();
        let is_meant = |failure: &&Loss| match cause.kind {
            CauseKind::Instance => matches!(failure.kind, Kind::Instance | Kind::Leader) && failure.of == cause.subject,
            _ => name.as_ref() == Some(&failure.name),
        };
        let failures = self.report.losses.iter().filter(is_meant);
        let paths =
            failures.filter_map(|failure| self.report.recovery_row(&failure.name, users)?.bottleneck.as_deref());
        paths.filter(|path| path.duration().is_normal()).collect()
    }

    fn sla_key(&self, cause: &Cause) -> Option<String> {
        let modes = failure_modes(cause, &self.design.scenario);
        let entry = modes.map_or_else(|| format!("services.{}", cause.subject), |modes| modes.entry);
        Some(format!("{entry}.sla")).filter(|key| self.design.states(key))
    }

    /// The keys that set these `rates` of a component.
    fn rate_keys(&self, cause: &Cause, rates: &[Rate]) -> Vec<String> {
        if let Some(sla) = self.sla_key(cause) {
            return vec![sla];
        }
        let Some(FailureModes { entry, default, stated }) = failure_modes(cause, &self.design.scenario) else {
            return Vec::from_iter(self.entry_with_rate(cause));
        };
        let mut keys = Vec::new();
        for rate in rates {
            if rate.is_inherited_by(stated) {
                keys.push(format!("assume.{default}.{}", rate.key()));
            }
            let own = stated.into_iter().flatten().map(|(mode, _)| format!("{entry}.failures.{mode}.{}", rate.key()));
            keys.extend(own.filter(|key| self.design.states(key)));
        }
        keys
    }

    /// The entry of a bad release, an outage or a corruption. Their rates have no defaults, but can be guessed.
    fn entry_with_rate(&self, cause: &Cause) -> Option<String> {
        if cause.kind == CauseKind::Release {
            return Some(format!("bad_releases.{}", cause.subject));
        }
        for (name, service) in &self.design.scenario.services {
            let owner = without_place(name);
            if let Some(entry) = service.outages.keys().find(|entry| outage_name(owner, entry) == cause.subject) {
                return Some(format!("services.{name}.outages.{entry}"));
            }
            if let Some(entry) = service.corruptions.keys().find(|entry| corruption_name(owner, entry) == cause.subject)
            {
                return Some(format!("services.{name}.corruptions.{entry}"));
            }
        }
        None
    }

    fn unconfirmed(&mut self, path: &str) -> Option<Unconfirmed> {
        self.known.entry(path.into()).or_insert_with(|| self.design.unconfirmed(path)).clone()
    }
}

/// What a reader calls a wait: by its key, where the kind has several.
fn name_of(kind: WaitKind, key: Option<&str>) -> &'static str {
    let has_key = |name: &str| key.is_some_and(|key| key.split('.').skip(2).any(|step| step == name));
    match kind {
        WaitKind::Detection if has_key("health_check") => "health check",
        WaitKind::Detection if has_key("client") => "client timeout",
        WaitKind::Response if has_key("call_in") => "call-in",
        WaitKind::Response if has_key("hours") => "until the next shift",
        WaitKind::Rerouting if has_key("ttl") => "DNS TTL",
        WaitKind::Notice => "to notice",
        WaitKind::Decision => "to decide",
        WaitKind::Promotion => "promotion",
        WaitKind::Step => "runbook steps",
        WaitKind::BusyTeam => "other work of the team",
        WaitKind::Window => "until the window",
        WaitKind::NextEvent => "until the next event",
        kind => kind.label(),
    }
}

fn kind_of(cause: &Cause) -> AssumedKind {
    match cause.kind {
        CauseKind::Site | CauseKind::OnlySite => AssumedKind::Site,
        CauseKind::Zone => AssumedKind::Zone,
        CauseKind::Link => AssumedKind::Link,
        CauseKind::Instance | CauseKind::Maintenance => AssumedKind::Server,
        CauseKind::Release | CauseKind::Outage | CauseKind::Corruption | CauseKind::DataLoss => AssumedKind::Service,
    }
}

fn part(kind: AssumedKind, Unconfirmed { path, is_guess, product }: Unconfirmed, value: f64) -> AssumedPart {
    let profile = product.map(|product| Profile { name: product.name.into(), is_measured: product.is_measured() });
    AssumedPart { kind, key: path, value, is_guess, profile }
}

/// Counts the rest of a `figure` as other.
fn completed(basis: Basis, figure: f64) -> Basis {
    let rest = figure - basis.total();
    Basis { other: if rest > ROUNDING * figure { rest } else { 0.0 }, ..basis }
}
