//! Computes the [`Basis`] of each recovery time, data loss and annual downtime: how much of the figure follows from
//! values that the scenario states, and how much from assumed values (defaults and guesses).
//!
//! Each figure is a sum. A recovery time sums the waits on its critical path, a data loss sums lags and ages of copies,
//! and annual downtime sums the contributions of cut sets. For each term, this file finds the scenario key that sets
//! it, and adds the term to the stated part or to the assumed part for that key.

use super::assumptions::{FailureModes, failure_modes};
use crate::figure::basis::{AssumedKind, AssumedPart, Basis, NamedTime, Profile};
use crate::figure::cut_set::{Cause, CauseKind, CutSet};
use crate::objective::reason::{Arithmetic, Reason, Term, TermKind, Wait, WaitKind};
use crate::report::subjects::is_estate;
use crate::{Bottleneck, Kind, Metric, Report, Row, Scope, Verdict};
use hadr_scenario::{Design, Rate, Unconfirmed, corruption_name, outage_name, without_place};
use std::collections::BTreeMap;

/// The reason of a verdict comes from a repeated trial. It explains the verdict only if the two figures differ by at
/// most this fraction.
const SAME_FIGURE: f64 = 0.01;
/// A remainder below this fraction of a figure is rounding error.
const ROUNDING: f64 = 1e-9;

/// Sets the basis of each verdict, of each total of annual downtime, and of the longest outage in each failure.
///
/// It must be called while the keys in the verdicts' reasons still include the names of places. It does nothing for a
/// list of applications, whose report has questions instead.
pub fn add_bases(report: &mut Report, design: &Design) {
    if is_estate(report) {
        return;
    }
    let mut builder = BasisBuilder { design, report, unconfirmed_by_path: BTreeMap::new() };
    let mut row_bases = builder.bases_of_rows(&report.rows);
    let elapsed_bases = builder.bases_of_rows(&report.elapsed);

    let mut totals = annual_totals(&report.rows, &row_bases);
    totals.extend(annual_totals(&report.elapsed, &elapsed_bases));
    let mut verdict_bases = Vec::new();
    for verdict in &report.objectives {
        verdict_bases.push(builder.basis_of_verdict(verdict, &totals));
    }
    for outage in longest_outages(report) {
        row_bases[outage.row_index] = Some(Box::new(builder.basis_of_outage(outage.path)));
    }

    for (row, basis) in report.rows.iter_mut().zip(row_bases) {
        row.basis = basis;
    }
    for (row, basis) in report.elapsed.iter_mut().zip(elapsed_bases) {
        row.basis = basis;
    }
    for (verdict, basis) in report.objectives.iter_mut().zip(verdict_bases) {
        verdict.basis = basis;
    }
}

/// A row with a total of annual downtime, and the basis of that total.
struct AnnualTotal<'a> {
    row: &'a Row,
    basis: &'a Basis,
}

/// Pairs the rows with their bases, and skips the rows that have none.
fn annual_totals<'a>(rows: &'a [Row], bases: &'a [Option<Box<Basis>>]) -> Vec<AnnualTotal<'a>> {
    let mut totals = Vec::new();
    for (row, basis) in rows.iter().zip(bases) {
        if let Some(basis) = basis {
            totals.push(AnnualTotal { row, basis });
        }
    }
    totals
}

/// The outage of one user group in one failure.
#[derive(Clone, Copy)]
struct Outage<'a> {
    /// The index of its row in [`Report::rows`].
    row_index: usize,
    /// The critical path of its recovery.
    path: &'a Bottleneck,
}

/// Returns the longest outage in each failure, or the first of several equal ones. It leaves out a failure whose
/// longest outage never ends, or is its failback.
fn longest_outages(report: &Report) -> Vec<Outage<'_>> {
    let mut by_failure: BTreeMap<&str, Outage> = BTreeMap::new();
    for (row_index, row) in report.rows.iter().enumerate().filter(|(_, row)| row.feature.is_none()) {
        let Some(path) = row.bottleneck.as_deref() else { continue };
        let outage = Outage { row_index, path };
        let longest = by_failure.entry(&row.when).or_insert(outage);
        if path.duration() > longest.path.duration() {
            *longest = outage;
        }
    }
    by_failure.retain(|_, outage| outage.path.duration().is_normal());
    for load in &report.redistribution {
        let Some(outage) = by_failure.get(load.when.as_str()) else { continue };
        let (start, ..) = outage.path.waits[0];
        if load.repaired_at.is_some_and(|repaired_at| repaired_at > 0.0 && start >= repaired_at) {
            by_failure.remove(load.when.as_str());
        }
    }
    by_failure.into_values().collect()
}

/// Builds the bases of the figures in one report.
struct BasisBuilder<'a> {
    design: &'a Design,
    report: &'a Report,
    /// A cache of [`Design::unconfirmed`], which scans all assumptions of the design at each call.
    unconfirmed_by_path: BTreeMap<String, Option<Unconfirmed>>,
}

impl<'a> BasisBuilder<'a> {
    /// Returns the basis of a verdict's figure, or `None` if its reason does not explain that figure, or if it is a
    /// utilization or a backlog.
    fn basis_of_verdict(&mut self, verdict: &Verdict, totals: &[AnnualTotal]) -> Option<Basis> {
        let Reason { arithmetic, value, .. } = verdict.reason.as_ref()?;
        if !value.is_normal() || (verdict.value / value - 1.0).abs() > SAME_FIGURE {
            return None;
        }
        let mut basis = Basis::default();
        match arithmetic {
            Arithmetic::Recovery(path) => {
                for wait in &path.waits {
                    let key = wait.key.as_ref().map(|key| key.path.as_str());
                    self.add_wait(wait, wait_label(wait.kind, key), &mut basis);
                }
            }
            Arithmetic::DataLoss(sum) => {
                for term in &sum.terms {
                    self.add_data_loss(term, &mut basis);
                }
            }
            Arithmetic::Annual(sum) => {
                let id = verdict.figure.as_ref()?;
                // The rows list more causes than a reason does, so prefer the basis of the row with this figure.
                if let Some(total) =
                    totals.iter().find(|total| id.has_subject_of(total.row) && total.row.value == *value)
                {
                    return Some(total.basis.clone());
                }
                let is_outage = verdict.metric == Metric::Unavailability && id.measure.row_feature().is_none();
                let user_group = if is_outage { Some(sum.subject.as_str()) } else { None };
                for term in &sum.terms {
                    if let Some(cut_set) = &term.cut_set {
                        self.add_cut_set(cut_set, term.value, user_group, &mut basis);
                    }
                }
            }
            Arithmetic::Utilization(_) | Arithmetic::Backlog(_) => return None,
        }
        Some(with_remainder(basis, *value))
    }

    /// Returns the basis of an outage, with a term for each wait on its critical path.
    fn basis_of_outage(&mut self, path: &Bottleneck) -> Basis {
        let mut basis = Basis::default();
        for (&(from, to, kind), key) in path.waits.iter().zip(&path.keys) {
            if to > from {
                let key = key.as_deref();
                let assumed_key = self.add_time(key, to - from, &mut basis);
                basis.add_term(NamedTime { text: wait_label(kind, key).into(), value: to - from, assumed_key });
            }
        }
        with_remainder(basis, path.duration())
    }

    /// Returns the basis of each row, in order. Only the total annual downtime of a user group or a feature has one,
    /// which is the sum over the rows of its cut sets.
    fn bases_of_rows(&mut self, rows: &[Row]) -> Vec<Option<Box<Basis>>> {
        let mut by_group_and_feature: BTreeMap<_, Basis> = BTreeMap::new();
        for row in rows.iter().filter(|row| is_annual_downtime(row)) {
            if let Some(cut_set) = &row.cut_set {
                let user_group = if row.feature.is_none() { Some(row.of.as_str()) } else { None };
                let basis = by_group_and_feature.entry((&row.of, &row.feature)).or_default();
                self.add_cut_set(cut_set, row.value, user_group, basis);
            }
        }
        let mut bases = Vec::new();
        for row in rows {
            let is_total = is_annual_downtime(row) && row.because.is_none();
            let basis = if is_total { by_group_and_feature.remove(&(&row.of, &row.feature)) } else { None };
            bases.push(basis.map(|basis| Box::new(with_remainder(basis, row.value))));
        }
        bases
    }

    /// Adds one wait of a critical path to `basis`, as a term named `label`.
    fn add_wait(&mut self, wait: &Wait, label: &'static str, basis: &mut Basis) {
        // A wait for a busy team consists of the team's other tasks. Each has its own key, but they share the label.
        if !wait.parts.is_empty() {
            for part in &wait.parts {
                self.add_wait(part, label, basis);
            }
            return;
        }
        let key = wait.key.as_ref().map(|key| key.path.as_str());
        let assumed_key = if key.is_none() && wait.kind == WaitKind::Repair {
            // A repair without a key ends one of a service's `outages`, whose duration has no default.
            basis.stated += wait.duration;
            None
        } else {
            self.add_time(key, wait.duration, basis)
        };
        if wait.duration > 0.0 {
            basis.add_term(NamedTime { text: label.into(), value: wait.duration, assumed_key });
        }
    }

    /// Adds one term of a data loss to `basis`.
    fn add_data_loss(&mut self, term: &Term, basis: &mut Basis) {
        let key = match term.kind {
            TermKind::Lag | TermKind::CopyAge | TermKind::Undetected => term.key.as_ref().map(|key| key.path.as_str()),
            // The key of any other term permits the loss, but does not set its amount.
            _ => None,
        };
        let assumed_key = self.add_time(key, term.value, basis);
        basis.add_term(NamedTime { text: term.text.clone(), value: term.value, assumed_key });
    }

    /// Adds `value` to the stated or the assumed part of `basis`, depending on the `key` that sets it. Without a key,
    /// it adds nothing.
    ///
    /// If the value is assumed, returns the key that the scenario should state to confirm it.
    fn add_time(&mut self, key: Option<&str>, value: f64, basis: &mut Basis) -> Option<String> {
        let key = key?;
        let Some(unconfirmed) = self.unconfirmed(key) else {
            basis.stated += value;
            return None;
        };
        let assumed_key = unconfirmed.path.clone();
        basis.assume(assumed_part(AssumedKind::Time, unconfirmed, value));
        Some(assumed_key)
    }

    /// Adds `value`, the annual contribution of one cut set, to `basis`.
    ///
    /// All of it is assumed if a rate of any component in the cut set is assumed. Otherwise, the contribution of a
    /// single failure is divided among the waits on the critical path of `user_group`, and any other counts as stated.
    /// `user_group` is `None` for a figure that critical paths do not explain.
    fn add_cut_set(&mut self, cut_set: &CutSet, value: f64, user_group: Option<&str>, basis: &mut Basis) {
        let causes = &cut_set.0;
        if causes.is_empty() {
            basis.normal_operation += value;
            return;
        }
        if causes.iter().all(|cause| cause.kind == CauseKind::Maintenance) {
            basis.planned += value;
            return;
        }
        // An outage after a loss of data never ends, so the horizon sets its duration, and no key does.
        if causes.iter().any(|cause| cause.kind == CauseKind::DataLoss) {
            return;
        }

        let paths = match user_group {
            Some(user_group) => self.critical_paths(cut_set, user_group),
            None => Vec::new(),
        };
        // Critical paths account for the duration of the outage, which leaves only its frequency to check here.
        let rates: &[Rate] = if paths.is_empty() { &Rate::ALL } else { &[Rate::Mtbf] };
        // Places and links come last in a cut set, and their rates are the likeliest to be missing from the scenario.
        for cause in causes.iter().rev() {
            for key in self.rate_keys(cause, rates) {
                if let Some(unconfirmed) = self.unconfirmed(&key) {
                    basis.assume(assumed_part(assumed_kind(cause), unconfirmed, value));
                    return;
                }
            }
        }
        if paths.is_empty() {
            basis.stated += value;
        } else {
            self.divide_among_waits(value, &paths, basis);
        }
    }

    /// Adds `value` to `basis`, divided among the waits of `paths` in proportion to their durations.
    fn divide_among_waits(&mut self, value: f64, paths: &[&Bottleneck], basis: &mut Basis) {
        let total_duration: f64 = paths.iter().map(|path| path.duration()).sum();
        for path in paths {
            for ((from, to, _), key) in path.waits.iter().zip(&path.keys) {
                let share = value * (to - from) / total_duration;
                if key.is_some() {
                    self.add_time(key.as_deref(), share, basis);
                } else {
                    basis.stated += share;
                }
            }
        }
    }

    /// Returns the critical paths of a user group in the simulated failures that match a cut set of one component.
    ///
    /// There are none for a larger cut set, or for a component with an SLA, since the SLA includes its outage times.
    fn critical_paths(&self, cut_set: &CutSet, user_group: &str) -> Vec<&'a Bottleneck> {
        let [cause] = &cut_set.0[..] else { return Vec::new() };
        if cause.count != 1 || self.sla_key(cause).is_some() {
            return Vec::new();
        }
        let failure_name = cut_set.failure();
        let mut paths = Vec::new();
        for failure in &self.report.losses {
            let is_match = match cause.kind {
                CauseKind::Instance => {
                    matches!(failure.kind, Kind::Instance | Kind::Leader) && failure.of == cause.subject
                }
                _ => failure_name.as_ref() == Some(&failure.name),
            };
            if is_match
                && let Some(recovery) = self.report.recovery_row(&failure.name, user_group)
                && let Some(path) = recovery.bottleneck.as_deref()
                && path.duration().is_normal()
            {
                paths.push(path);
            }
        }
        paths
    }

    /// Returns the `sla` key of a component, or `None` if the scenario states no SLA for it.
    fn sla_key(&self, cause: &Cause) -> Option<String> {
        let key = match failure_modes(cause, &self.design.scenario) {
            Some(modes) => format!("{}.sla", modes.entry),
            None => format!("services.{}.sla", cause.subject),
        };
        self.design.states(&key).then_some(key)
    }

    /// Returns the keys that set these `rates` of a component: its SLA, or its defaults and its stated failure modes.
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
            for (mode, _) in stated.into_iter().flatten() {
                let key = format!("{entry}.failures.{mode}.{}", rate.key());
                if self.design.states(&key) {
                    keys.push(key);
                }
            }
        }
        keys
    }

    /// Returns the path of the entry that defines a bad release, an outage or a corruption. The rates of these have no
    /// defaults, but they can be guessed.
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

    /// Returns the default or the guess behind the value at `path`, or `None` if the scenario states the value.
    fn unconfirmed(&mut self, path: &str) -> Option<Unconfirmed> {
        self.unconfirmed_by_path.entry(path.into()).or_insert_with(|| self.design.unconfirmed(path)).clone()
    }
}

fn is_annual_downtime(row: &Row) -> bool {
    row.metric == Metric::Unavailability && row.scope() == Scope::Year
}

/// Returns the label of a wait. Where one kind of wait can have several sources, its key tells them apart.
fn wait_label(kind: WaitKind, key: Option<&str>) -> &'static str {
    let has_key = |name: &str| key.is_some_and(|key| key.split('.').skip(2).any(|step| step == name));
    match kind {
        WaitKind::Detection if has_key("health_check") => "health check",
        WaitKind::Detection if has_key("client") => "client timeout",
        WaitKind::Response if has_key("call_in") => "call-in",
        WaitKind::Response if has_key("hours") => "until the next shift",
        WaitKind::Rerouting if has_key("ttl") => "DNS TTL",
        WaitKind::Notice => "to notice",
        WaitKind::Decision if has_key("restore") => "wait before restoring",
        WaitKind::Decision => "to decide",
        WaitKind::Promotion if has_key("switchover") => "switchover",
        WaitKind::Promotion => "promotion",
        WaitKind::Step => "runbook steps",
        WaitKind::BusyTeam => "other work of the team",
        WaitKind::Window => "until the window",
        WaitKind::NextEvent => "until the next event",
        kind => kind.label(),
    }
}

fn assumed_kind(cause: &Cause) -> AssumedKind {
    match cause.kind {
        CauseKind::Site | CauseKind::OnlySite => AssumedKind::Site,
        CauseKind::Zone => AssumedKind::Zone,
        CauseKind::Link => AssumedKind::Link,
        CauseKind::Instance | CauseKind::Maintenance => AssumedKind::Server,
        CauseKind::Release | CauseKind::Outage | CauseKind::Corruption | CauseKind::DataLoss => AssumedKind::Service,
    }
}

fn assumed_part(kind: AssumedKind, unconfirmed: Unconfirmed, value: f64) -> AssumedPart {
    let Unconfirmed { path, is_guess, product } = unconfirmed;
    let profile = product.map(|product| Profile { name: product.name.into(), is_measured: product.is_measured() });
    AssumedPart { kind, key: path, value, is_guess, profile }
}

/// Completes a basis, by counting the part of `figure` that it does not explain as [`Basis::other`].
fn with_remainder(basis: Basis, figure: f64) -> Basis {
    let rest = figure - basis.total();
    Basis { other: if rest > ROUNDING * figure { rest } else { 0.0 }, ..basis }
}
