//! Observes a trial and books each user group's downtime, and each loss of data, with the current weight.
//!
//! An instant that changes a user group takes its outage through these steps:
//!
//! 1. `before` notes the shares that sign-ins have reached since the last instant.
//! 2. `after` *accrues* the time since then in the outage's accounts, at the mean of the old shares and those.
//! 3. It closes the outage if all users are served. Otherwise it updates the causes, and then the shares.
//!
//! What has accrued is *booked* in the tallies when the weight, the cause or the segment changes, and at the end.

use super::attribution::{Cause, Damage, RecentCauses, aftermath, drains, is_planned};
use super::cut_set::Components;
use super::data_loss::{DataLosses, LossMeasures, Tracker};
use super::measure::{Counted, MeasureId, Measures, PERIODS, Window};
use super::planned::{Change, Planned, PlannedMoves};
use super::tally::{ContractPeriod, Period, Rise, Tally};
use super::together::{RANKS, Shares, Together};
use hadr_core::seconds::YEAR;
use hadr_sim::system::graph::UserGroupId;
use hadr_sim::system::{Component, System, UserGroup};
use hadr_sim::{Observer, Trial, TrialSetup};
use smallvec::SmallVec;

/// The position of the year in `PERIODS`.
const YEARLY: usize = 1;
/// An unserved share below this is rounding error and counts as zero.
const NEGLIGIBLE_SHARE: f64 = 1e-9;
/// After the end of a trial, in seconds: the longest waits for corruption to be noticed, and then for a restore.
const LONGEST_NOTICE: f64 = 100.0 * YEAR;
const LONGEST_RESTORE: f64 = YEAR / 4.0;

/// One measure during an outage.
#[derive(Clone, Default)]
struct Account {
    /// The share of users affected at the last change, and just before the next one. They differ during sign-in.
    share: f64,
    share_after: f64,
    /// The last share that held for a positive time. Any rise above it interrupts more users.
    share_held: f64,
    /// Accrued under the current weight, cause and month, and not yet booked.
    downtime: f64,
    outages: f64,
    /// `downtime` and `outages`, not weighted by demand. They stay 0 for a group without a demand profile.
    elapsed: f64,
    elapsed_outages: f64,
    /// The downtime booked in this outage, with and without weights.
    weighted: f64,
    unweighted: f64,
    cause: Cause,
    /// Whether the cause is the only failure on the users' path. Then recovery alone cannot change it.
    is_sole_cause: bool,
    planned: Planned,
    /// The share that was unserved before any component failed, as in a pool that is too small.
    baseline: f64,
    /// Since when the outage has continued without a failed component.
    repaired_at: Option<f64>,
}

/// What the users of an account are down for, after a change.
enum Blame {
    /// The same cause as before.
    Unchanged,
    /// Nothing: no more of them are down than without any failure.
    Baseline,
    /// Something other than a component that is down now.
    Aftermath,
    /// The components that are down now.
    Failures,
}

/// A time in which some users of a group lack service or a feature.
#[derive(Clone)]
struct Outage {
    group: UserGroup,
    began: f64,
    accrued_until: f64,
    segment: Segment,
    accounts: Vec<Account>,
}

/// A stretch of time in which no month, and no `window` of an objective, ends.
#[derive(Clone, Copy)]
struct Segment {
    month: u32,
    start: f64,
    end: f64,
}

/// The periods that the measures are in, by measure. Every episode copies them, so a list that few scenarios need
/// stays empty until its first use.
#[derive(Clone)]
struct Periods {
    /// One of each of `PERIODS`.
    calendar: Vec<[Period; PERIODS.len()]>,
    /// `calendar`, not weighted by demand. Empty until a group with a demand profile has downtime.
    elapsed: Vec<[Period; PERIODS.len()]>,
    /// Empty until an objective with a `window` has downtime.
    contracts: Vec<ContractPeriod>,
}

/// Where downtime is booked.
#[derive(Clone)]
struct Books<'c> {
    measures: Measures<'c>,
    window: Window,
    weight: f64,
    is_copy: bool,
    periods: Periods,
    tallies: Vec<Tally>,
}

#[derive(Clone)]
pub(crate) struct Ledger<'c> {
    books: Books<'c>,
    /// Sorted by group.
    outages: Vec<Outage>,
    /// None if outages are not attributed to causes.
    recent: Option<RecentCauses>,
    moves: PlannedMoves,
    tracker: Tracker<'c>,
    /// The tallies of these accounts follow those of the user groups and of data loss.
    together: Vec<Together<'c>>,
}

impl<'c> Ledger<'c> {
    pub fn new(measures: Measures<'c>, window: Window) -> Self {
        let calendar = vec![Default::default(); measures.len()];
        let periods = Periods { calendar, elapsed: Vec::new(), contracts: Vec::new() };
        let tallies = vec![Tally::default(); measures.len() + measures.losses.all.len()];
        let tracker = Tracker::new(measures.losses);
        let books = Books { measures, window, weight: 1.0, is_copy: false, periods, tallies };
        Self {
            books,
            outages: Vec::new(),
            recent: Some(RecentCauses::default()),
            moves: PlannedMoves::default(),
            tracker,
            together: Vec::new(),
        }
    }

    /// Also books the time in which the users of a repeated place are down in all its sites.
    pub fn with_repeated_users(mut self, system: &'c System) -> Self {
        for users in &system.repeats.users {
            self.together.push(Together::new(users, self.books.window.from));
            self.books.tallies.extend(vec![Tally::default(); RANKS]);
        }
        self
    }

    /// A faster ledger, which takes all downtime for unplanned, and books no loss of data.
    pub fn without_causes(self) -> Self {
        Self { recent: None, tracker: Tracker::new(LossMeasures::none()), ..self }
    }

    /// A ledger for a copy of the trial. It has the weight 0, and borrows the tallies with `put_tallies`.
    pub fn fork(&self) -> Self {
        let Books { measures, window, periods, .. } = &self.books;
        let books = Books {
            measures: measures.clone(),
            window: *window,
            weight: 0.0,
            is_copy: true,
            periods: periods.clone(),
            tallies: Vec::new(),
        };
        let mut outages = self.outages.clone();
        for account in outages.iter_mut().flat_map(|outage| &mut outage.accounts) {
            account.weighted = 0.0;
            account.unweighted = 0.0;
        }
        Self {
            books,
            outages,
            recent: self.recent.clone(),
            moves: self.moves.clone(),
            tracker: self.tracker.clone(),
            together: self.together.iter().map(Together::fork).collect(),
        }
    }

    /// Nothing can be booked until the tallies are put back.
    pub fn take_tallies(&mut self) -> Vec<Tally> {
        std::mem::take(&mut self.books.tallies)
    }

    pub fn put_tallies(&mut self, tallies: Vec<Tally>) {
        self.books.tallies = tallies;
    }

    /// Downtime from `now` on counts with this weight.
    pub fn set_weight(&mut self, weight: f64, now: f64) {
        if weight != self.books.weight {
            self.flush(now);
            self.books.weight = weight;
        }
    }

    /// Brings the tallies up to date.
    pub fn flush(&mut self, now: f64) {
        self.accrue_together(now);
        for outage in &mut self.outages {
            self.books.accrue(outage, now);
            self.books.book_all(outage);
        }
    }

    fn accrue_together(&mut self, now: f64) {
        let Books { measures, weight, tallies, .. } = &mut self.books;
        let first = measures.len() + measures.losses.all.len();
        for (position, together) in self.together.iter_mut().enumerate() {
            let last = smallest_shares(together, &self.outages, |account| account.share_after);
            // While the weight is 0, `take_tallies` may have removed the tallies.
            let rank_tallies = tallies.get_mut(first + RANKS * position..).unwrap_or_default();
            together.accrue(now, last, *weight, measures, rank_tallies);
        }
    }

    fn update_together(&mut self) {
        for together in &mut self.together {
            let shares = smallest_shares(together, &self.outages, |account| account.share);
            together.set_shares(shares);
        }
    }

    /// When each ongoing outage began, and each wait for a restore that the sampling plan serves.
    pub fn harm_starts(&self) -> impl Iterator<Item = f64> {
        self.outages.iter().map(|outage| outage.began).chain(self.tracker.planned_starts())
    }

    /// The share of users affected now, by measure.
    pub fn shares(&self) -> Vec<f64> {
        let mut shares = vec![0.0; self.books.measures.len()];
        for outage in &self.outages {
            let group_shares = shares[self.books.measures.positions(outage.group)].iter_mut();
            for (share, account) in group_shares.zip(&outage.accounts) {
                *share = account.share;
            }
        }
        shares
    }

    /// The share of a group's users affected now, for each of its totals.
    pub fn total_shares(&self, group: UserGroup) -> impl Iterator<Item = (MeasureId, f64)> {
        let measures = &self.books.measures;
        let outage = self.outages.binary_search_by_key(&group, |outage| outage.group).ok().map(|at| &self.outages[at]);
        let columns = measures.of(group).iter().take_while(|measure| measure.is_total()).map(|measure| measure.column);
        columns.map(move |column| {
            (measures.total(group, column), outage.map_or(0.0, |outage| outage.accounts[column].share))
        })
    }

    /// Ends all outages.
    pub fn close(&mut self, now: f64) {
        self.flush(now);
        for outage in self.outages.drain(..) {
            self.books.close(&outage);
        }
        self.update_together();
    }

    /// Books the losses whose damage began by `end`, at which the trial has arrived, with the weight that it has then.
    /// The trial runs on until their size is known, so that corruption counts however long it stays unnoticed.
    pub fn settle_losses(&mut self, end: f64, trial: &mut Trial, options: &TrialSetup) {
        if self.books.weight == 0.0 {
            return;
        }
        if let Some(noticed_at) = self.tracker.last_notice(end) {
            let until = noticed_at.clamp(end, end + LONGEST_NOTICE) + LONGEST_RESTORE;
            // If the trial cannot go on, the losses count as things stand.
            let _ = trial.run_until(options, until, &mut Overtime { ledger: self, end });
        }
        let losses = self.tracker.close(trial);
        self.books.book_losses(losses, end);

        if self.books.is_copy {
            return;
        }
        let Books { measures, window, tallies, .. } = &mut self.books;
        for (measure, tally) in measures.losses.all.iter().zip(&mut tallies[measures.len()..]) {
            let until = self.tracker.lost_at(measure.set).map_or(end, |lost_at| lost_at.min(end));
            tally.time_with_data = (until - window.from).max(0.0);
        }
    }

    /// Takes back what an unweighted trial of unknown length has booked for its incomplete last month and year.
    pub fn truncate(&mut self, to: f64) {
        let Books { measures, window, periods, tallies, .. } = &mut self.books;
        window.to = to;
        periods.elapsed.resize(measures.len(), Default::default());
        for (position, ((group, measure), tally)) in measures.iter().zip(tallies).enumerate() {
            // The weight -1 cancels every threshold that the period has crossed.
            let undo = |period_index, period| Rise { period_index, period, before: 0.0, weight: -1.0 };
            for (period_index, (months, _)) in PERIODS.into_iter().enumerate() {
                let period = &mut periods.elapsed[position][period_index];
                if let Some(elapsed) = &mut tally.elapsed
                    && period.number >= window.periods(months)
                {
                    elapsed.cross(undo(period_index, std::mem::take(period)), measure, None, *window);
                }
                let period = &mut periods.calendar[position][period_index];
                if period.number >= window.periods(months) {
                    tally.cross(undo(period_index, std::mem::take(period)), measure, measures.demand(group), *window);
                }
            }
        }
    }

    pub fn tallies(&self) -> &[Tally] {
        &self.books.tallies
    }

    #[inline(never)]
    fn update(&mut self, group: UserGroup, trial: &Trial) {
        let shares = unserved(group, trial);
        let now = trial.at.now;
        let is_served = shares.iter().all(|share| *share == 0.0);
        let at = match self.outages.binary_search_by_key(&group, |outage| outage.group) {
            Ok(at) => at,
            Err(_) if is_served => return,
            Err(at) => {
                self.outages.insert(at, self.books.open(group, now));
                at
            }
        };
        self.books.accrue(&mut self.outages[at], now);
        if is_served {
            let mut outage = self.outages.remove(at);
            self.books.book_all(&mut outage);
            self.books.close(&outage);
            return;
        }
        // The causes come first, because they depend on how the new shares differ from those still in the accounts.
        self.attribute(at, &shares, trial);
        self.set_shares(at, group, &shares);
    }

    /// Gives each account of the outage at `at` the share that its measure counts from now on.
    fn set_shares(&mut self, at: usize, group: UserGroup, shares: &[f64]) {
        let accounts = &mut self.outages[at].accounts;
        for (offset, measure) in self.books.measures.of(group).iter().enumerate() {
            let share = counted_share(measure, shares, accounts);
            let account = &mut accounts[offset];
            // Users who have signed in since the last instant can be interrupted again.
            if account.share_after < account.share {
                account.share_held = account.share_after;
            }
            account.share = share;
            account.share_after = share;
        }
    }

    /// Updates the causes of an outage whose shares are about to change.
    fn attribute(&mut self, at: usize, shares: &[f64], trial: &Trial) {
        let Some(recent) = &mut self.recent else { return };
        let outage = &mut self.outages[at];
        let group = outage.group;
        let system = trial.system;
        let health = &trial.health;
        let measures = self.books.measures.of(group);
        let is_quiet = health.changed().is_empty() && health.gray_changed().is_empty() && !health.reach_changed();
        let has_maintenance = !system.maintenance.is_empty();
        // A failure that takes users down affects every column, so columns with the same share have the same causes.
        let mut down_for_all: Option<Vec<Component>> = None;
        for (column, &share) in shares.iter().enumerate().filter(|(_, share)| **share > 0.0) {
            let account = &mut outage.accounts[column];
            if is_quiet && !has_maintenance && account.keeps_sole_cause(share) {
                continue;
            }
            let causes_of = |measure: &Counted| trial.traffic.causes(group, measure.lacks(), system, &trial.stages());
            let mut down = if account.has_causes_of_outage(column, shares) {
                Components::from_slice(down_for_all.get_or_insert_with(|| causes_of(&measures[Counted::ANY_SERVICE])))
            } else {
                Components::from_vec(causes_of(&measures[column]))
            };
            let damage = Damage::behind(group, measures[column].lacks(), &self.tracker, trial);

            if has_maintenance {
                account.update_planned(group, share, &mut down, damage.is_some(), &mut self.moves, trial);
            }

            if let Some(cause) = account.next_cause(group, share, &down, damage, recent, trial) {
                self.books.change_cause(outage, column, &cause);
            }
            let account = &mut outage.accounts[column];
            account.is_sole_cause = down.len() <= 1 && account.cause.failed.len() == 1 && damage.is_none();
        }
    }
}

impl Account {
    /// While nothing fails or is repaired, a sole cause stays the cause unless more users are affected. With a baseline,
    /// even a lower share can end it.
    fn keeps_sole_cause(&self, share: f64) -> bool {
        self.is_sole_cause && self.baseline == 0.0 && share <= self.share
    }

    /// Whether this account's `column` is down for the same causes as the users who have no service at all.
    fn has_causes_of_outage(&self, column: usize, shares: &[f64]) -> bool {
        let share = shares[column];
        let has_same_share = share == shares[Counted::ANY_SERVICE];
        // Once everybody is down the shares are equal anyway, which hides the causes that a column has had before.
        let cannot_hide_own_causes = share < 1.0 || self.share == 0.0;
        column == Counted::ANY_SERVICE || (has_same_share && cannot_hide_own_causes)
    }

    /// Updates the planned part of the outage, whose share is about to become `share`. Afterwards, `down` includes
    /// maintenance only if that has caused some of the outage.
    fn update_planned(
        &mut self,
        group: UserGroup,
        share: f64,
        down: &mut Components,
        lacks_data: bool,
        moves: &mut PlannedMoves,
        trial: &Trial,
    ) {
        let is_new = self.share == 0.0;
        let has_risen = is_new || share > self.share_after + NEGLIGIBLE_SHARE;
        if down.is_empty() && has_risen && !lacks_data {
            down.extend(drains(trial));
        }
        // An outage that was under way is never wholly planned, however few users it has left.
        let before = if is_new { 0.0 } else { self.share_after.max(f64::MIN_POSITIVE) };
        let change = Change { group, down, lacks_data, is_new, before, has_risen };
        self.planned.update(&change, moves, trial);
        if !down.is_empty() {
            moves.note(&change, self.planned.is_involved() && is_planned(down), trial);
        }
        if !self.planned.is_involved() {
            down.retain(|cause| !matches!(cause, Component::Work(_)));
        }
    }

    /// The cause from now on, if it changes. `share` is about to replace the account's own.
    fn next_cause(
        &mut self,
        group: UserGroup,
        share: f64,
        down: &[Component],
        damage: Option<Damage>,
        recent: &mut RecentCauses,
        trial: &Trial,
    ) -> Option<Cause> {
        let system = trial.system;
        let now = trial.at.now;
        if let Some(Damage { service, is_total: true, .. }) = damage {
            return Some(Cause::data_loss(service));
        }

        let is_outdated = self.is_cause_outdated(down);
        // The time since the repair starts anew whenever the share changes.
        if self.repaired_at.is_none() || share != self.share {
            self.repaired_at = down.is_empty().then_some(now);
        }
        if !is_outdated && self.ignores_failures(share, damage, trial) {
            return None;
        }
        // This comes after `ignores_failures`, so that a failure which is ignored leaves that time running.
        if !down.is_empty() {
            self.repaired_at = None;
        }

        match self.blame(share, down, damage, is_outdated, trial) {
            Blame::Unchanged => None,
            Blame::Baseline => Some(Cause::default()),
            Blame::Aftermath => {
                let cause = self.cause_while_nothing_is_down(group, damage, recent, trial);
                let is_unexplained = cause.failed.is_empty() && !self.planned.is_involved();
                if is_unexplained {
                    self.baseline = share;
                }
                Some(cause)
            }
            Blame::Failures => {
                // The cause is remembered only to explain a later failback.
                if can_fail_back(group, system) {
                    recent.remember(group, down, now);
                }
                Some(Cause::new(down, system))
            }
        }
    }

    /// An outage that no repair ends keeps its cause, whatever else fails meanwhile.
    fn ignores_failures(&self, share: f64, damage: Option<Damage>, trial: &Trial) -> bool {
        let awaits_restore = damage.is_some() && share <= self.share;
        let has_outlasted_repair = || self.repaired_at.is_some_and(|at| trial.at.now > at + aftermath(trial.system));
        awaits_restore || has_outlasted_repair()
    }

    fn blame(&self, share: f64, down: &[Component], damage: Option<Damage>, is_outdated: bool, trial: &Trial) -> Blame {
        if down.is_empty() && damage.is_none() && share <= self.baseline + NEGLIGIBLE_SHARE {
            Blame::Baseline
        } else if !is_outdated && self.cause.persists(down, share.total_cmp(&self.share), trial) {
            Blame::Unchanged
        } else if down.is_empty() {
            Blame::Aftermath
        } else {
            Blame::Failures
        }
    }

    /// Whether the cause must be found anew, however the share of affected users has changed.
    fn is_cause_outdated(&self, down: &[Component]) -> bool {
        let is_new = self.share == 0.0;
        let has_become_planned = self.planned.is_involved() && is_planned(down) && !is_planned(&self.cause.failed);
        let has_become_unplanned = !self.planned.is_involved() && is_planned(&self.cause.failed);
        is_new || has_become_planned || has_become_unplanned || self.cause.lost_data.is_some()
    }

    /// Users can be down with no failed component on their path: for a restore, for lack of capacity, or in a failback.
    fn cause_while_nothing_is_down(
        &self,
        group: UserGroup,
        damage: Option<Damage>,
        recent: &RecentCauses,
        trial: &Trial,
    ) -> Cause {
        let system = trial.system;
        if let Some(damage) = damage {
            return Cause::new(&damage.stand_in(system), system);
        }
        let has_no_cause_yet = self.share == 0.0 || self.cause.failed.is_empty();
        // An outage that a rise of demand has caused is not the failback from a recent failure.
        if has_no_cause_yet && !self.planned.is_involved() && trial.has_only_followed_demand() {
            return Cause::default();
        }
        Cause::new(recent.latest(group, self.planned.is_involved()), system)
    }
}

/// A failback needs a failover group or a choice of entries.
fn can_fail_back(group: UserGroup, system: &System) -> bool {
    !system.groups.is_empty() || system.graph.entry_routes(UserGroupId(group)).any(|routes| routes.len() > 1)
}

impl Observer for Ledger<'_> {
    fn before(&mut self, trial: &Trial) {
        for outage in self.outages.iter_mut().filter(|outage| trial.traffic.has_changed(outage.group)) {
            let shares = unserved(outage.group, trial);
            for (offset, measure) in self.books.measures.of(outage.group).iter().enumerate() {
                if outage.accounts[offset].share > 0.0 {
                    outage.accounts[offset].share_after = counted_share(measure, &shares, &outage.accounts);
                }
            }
        }
    }

    #[inline]
    fn after(&mut self, trial: &Trial) {
        if let Some(recent) = &mut self.recent {
            recent.note_repairs(trial);
        }
        if self.tracker.is_concerned(trial) {
            let losses = self.tracker.observe(trial);
            self.books.book_losses(losses, f64::INFINITY);
        }
        let changed = trial.traffic.changed();
        let concerns_together = !self.together.is_empty() && !changed.is_empty();
        if concerns_together {
            self.accrue_together(trial.at.now);
        }
        for &group in changed {
            self.update(group, trial);
        }
        if concerns_together {
            self.update_together();
        }
    }
}

/// Follows a trial past its `end`, until the restores that were due by then are over.
struct Overtime<'a, 'c> {
    ledger: &'a mut Ledger<'c>,
    end: f64,
}

impl Observer for Overtime<'_, '_> {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        let losses = self.ledger.tracker.observe(trial);
        self.ledger.books.book_losses(losses, self.end);
    }

    fn deadline(&self) -> f64 {
        // A deadline in the past stops the trial as soon as no such restore is left.
        if self.ledger.tracker.last_notice(self.end).is_some() { f64::INFINITY } else { f64::NEG_INFINITY }
    }
}

/// The smallest shares of users without any service among the sites of a repeated place.
fn smallest_shares(together: &Together, outages: &[Outage], share_of: impl Fn(&Account) -> f64) -> Shares {
    let has_served_site_for_each_rank = outages.len() + RANKS <= together.users.groups.len();
    if has_served_site_for_each_rank {
        return [0.0; RANKS];
    }
    together.smallest(|group| service_account(group, outages).map_or(0.0, &share_of))
}

/// The account of a group's users without any service, during its outage.
fn service_account(group: UserGroup, outages: &[Outage]) -> Option<&Account> {
    let at = outages.binary_search_by_key(&group, |outage| outage.group).ok()?;
    Some(&outages[at].accounts[Counted::ANY_SERVICE])
}

/// The part of its column's share that a measure counts.
fn counted_share(measure: &Counted, shares: &[f64], accounts: &[Account]) -> f64 {
    let share = shares[measure.column];
    match measure.planned {
        None => share,
        Some(true) => accounts[measure.column].planned.of(share),
        Some(false) => share - accounts[measure.column].planned.of(share),
    }
}

/// The share of a group that lacks any service, full service, and each feature.
fn unserved(group: UserGroup, trial: &Trial) -> SmallVec<[f64; 8]> {
    let (served, features) = trial.traffic.features(group, trial.system, &trial.stages());
    let mut shares = SmallVec::from_slice(&[served.some, served.full]);
    for &share in &features {
        shares.push(share);
    }
    for share in &mut shares {
        *share = if *share < 1.0 - NEGLIGIBLE_SHARE { 1.0 - *share } else { 0.0 };
    }
    shares
}

impl Books<'_> {
    /// An outage that begins now. Nothing accrues during the warm-up.
    fn open(&self, group: UserGroup, now: f64) -> Outage {
        let accounts = self.measures.of(group).iter().map(|_| Account::default()).collect();
        let accrued_until = now.max(self.window.from);
        let segment = self.segment(group, self.window.month_of(now), accrued_until);
        Outage { group, began: now, accrued_until, segment, accounts }
    }

    fn segment(&self, group: UserGroup, month: u32, start: f64) -> Segment {
        let mut end = self.window.start_of(month + 1);
        for length in self.measures.of(group).iter().filter_map(|measure| measure.window) {
            let window_end = self.window.from + (f64::from(self.window.periods_before(start, length)) + 1.0) * length;
            if window_end > start {
                end = end.min(window_end);
            }
        }
        Segment { month, start, end }
    }

    fn accrue(&mut self, outage: &mut Outage, now: f64) {
        while outage.accrued_until < now {
            let from = outage.accrued_until;
            let to = now.min(outage.segment.end);
            let demand = self.measures.demand(outage.group);
            let active = demand.map_or(1.0, |profile| profile.relative_to_mean(from));
            for (account, measure) in outage.accounts.iter_mut().zip(self.measures.of(outage.group)) {
                let share = (account.share + account.share_after) / 2.0;
                // An outage that began during warm-up is not a new one.
                let is_counted = from > self.window.from || outage.began == from;
                let interrupted = if is_counted { (account.share - account.share_held).max(0.0) } else { 0.0 };
                account.downtime += share * measure.lasts(from, to, demand);
                account.outages += active * interrupted;
                if demand.is_some() {
                    account.elapsed += share * measure.lasts(from, to, None);
                    account.elapsed_outages += interrupted;
                }
                account.share_held = account.share;
            }
            outage.accrued_until = to;
            if to == outage.segment.end {
                self.book_all(outage);
                let month = outage.segment.month;
                let has_month_ended = to == self.window.start_of(month + 1);
                outage.segment = self.segment(outage.group, month + u32::from(has_month_ended), to);
            }
        }
    }

    fn book_all(&mut self, outage: &mut Outage) {
        for (offset, account) in outage.accounts.iter_mut().enumerate() {
            self.book(outage.group, offset, outage.segment, account);
        }
    }

    /// Books what a column and its service hours have accrued under their cause, and replaces that.
    fn change_cause(&mut self, outage: &mut Outage, column: usize, cause: &Cause) {
        let measures = self.measures.of(outage.group).iter().enumerate();
        for (offset, measure) in measures.filter(|(_, measure)| measure.column == column && measure.has_causes()) {
            let account = &mut outage.accounts[offset];
            self.book(outage.group, offset, outage.segment, account);
            account.cause = if measure.planned == Some(false) { cause.without_maintenance() } else { cause.clone() };
        }
    }

    /// Moves what an account has accrued into the tally of its measure, which is at `offset` among those of the group.
    #[inline]
    fn book(&mut self, group: UserGroup, offset: usize, segment: Segment, account: &mut Account) {
        if account.downtime == 0.0 && account.elapsed == 0.0 {
            account.outages = 0.0;
        } else {
            self.book_accrued(group, offset, segment, account);
        }
    }

    fn book_accrued(&mut self, group: UserGroup, offset: usize, segment: Segment, account: &mut Account) {
        // An agreement counts clock time, also while there is no demand.
        let clock_time = if self.measures.demand(group).is_some() { account.elapsed } else { account.downtime };
        if clock_time > 0.0 {
            self.book_window(group, offset, segment, clock_time, &account.cause);
        }
        if account.elapsed > 0.0 {
            self.book_elapsed(group, offset, segment.month, account);
        }
        let downtime = std::mem::take(&mut account.downtime);
        let outages = std::mem::take(&mut account.outages);
        if downtime == 0.0 {
            return;
        }
        self.book_calendar(group, offset, segment.month, downtime);

        let weight = self.weight;
        if weight > 0.0 {
            let tally = &mut self.tallies[self.measures.positions(group).start + offset];
            let is_late = self.window.middle().is_some_and(|middle| segment.month >= middle);
            tally.downtime += weight * downtime;
            tally.late += if is_late { weight * downtime } else { 0.0 };
            tally.outages += weight * outages;
            account.weighted += weight * downtime;
            account.unweighted += downtime;
            if self.measures.of(group)[offset].has_causes() {
                account.cause.charge(&mut tally.causes, weight * downtime);
            }
        }
    }

    /// Adds unweighted downtime to the current `window` of an objective, and counts a miss if that exhausts its allowance.
    fn book_window(&mut self, group: UserGroup, offset: usize, segment: Segment, downtime: f64, cause: &Cause) {
        let measure = &self.measures.of(group)[offset];
        let (Some(length), Some(allowed)) = (measure.window, measure.allowed) else { return };
        let position = self.measures.positions(group).start + offset;
        self.periods.contracts.resize(self.measures.len(), ContractPeriod::default());
        let contract = &mut self.periods.contracts[position];
        let number = self.window.periods_before(segment.start, length);
        let before = contract.current.add(number, downtime);
        let from = self.window.from + f64::from(number) * length;
        let limit = allowed * measure.lasts(from, from + length, None);
        // A window that ends after the trial does not count.
        if number >= self.window.periods_before(self.window.to, length) {
            return;
        }
        if self.weight > 0.0 {
            self.tallies[position].cross_multiples([before, contract.current.downtime], limit, self.weight);
        }
        let has_crossed_limit = before <= limit && limit < contract.current.downtime;
        if !has_crossed_limit {
            return;
        }

        let tally = &mut self.tallies[position];
        tally.windows_breached += self.weight;
        if self.weight > 0.0 {
            cause.charge(&mut tally.miss_causes, self.weight);
        }
        let year = segment.month / 12;
        let is_first_of_year = contract.last_year_with_miss != Some(year);
        contract.last_year_with_miss = Some(year);
        if is_first_of_year && year < self.window.periods(12) {
            let [weighted, unweighted] = &mut tally.years_with_miss;
            *weighted += self.weight;
            *unweighted += f64::from(!self.is_copy);
        }
    }

    /// Adds downtime to the current month and year, and counts the thresholds that these cross.
    fn book_calendar(&mut self, group: UserGroup, offset: usize, month: u32, downtime: f64) {
        let measure = &self.measures.of(group)[offset];
        let demand = self.measures.demand(group);
        let position = self.measures.positions(group).start + offset;
        let tally = &mut self.tallies[position];
        let weight = self.weight;
        for (period_index, period) in self.periods.calendar[position].iter_mut().enumerate() {
            let (months, _) = PERIODS[period_index];
            let before = period.add(month / months, downtime);
            // A period that ends after the trial does not count.
            if weight > 0.0 && period.number < self.window.periods(months) {
                tally.cross(Rise { period_index, period: *period, before, weight }, measure, demand, self.window);
                if period_index == YEARLY && !self.is_copy {
                    let scale = measure.scale(demand);
                    tally.cross_own(scale * before, scale * period.downtime);
                }
            }
        }
    }

    /// Books the downtime that is not weighted by demand.
    fn book_elapsed(&mut self, group: UserGroup, offset: usize, month: u32, account: &mut Account) {
        let downtime = std::mem::take(&mut account.elapsed);
        let outages = std::mem::take(&mut account.elapsed_outages);
        let measure = &self.measures.of(group)[offset];
        let position = self.measures.positions(group).start + offset;
        let weight = self.weight;
        self.periods.elapsed.resize(self.measures.len(), Default::default());
        for (period_index, period) in self.periods.elapsed[position].iter_mut().enumerate() {
            let (months, _) = PERIODS[period_index];
            let before = period.add(month / months, downtime);
            if weight > 0.0 && period.number < self.window.periods(months) {
                let tally = self.tallies[position].elapsed.get_or_insert_default();
                tally.cross(Rise { period_index, period: *period, before, weight }, measure, None, self.window);
                if period_index == YEARLY && !self.is_copy {
                    tally.cross_own(before, period.downtime);
                }
            }
        }
        if weight > 0.0 {
            let tally = self.tallies[position].elapsed.get_or_insert_default();
            tally.downtime += weight * downtime;
            tally.outages += weight * outages;
            if measure.has_causes() {
                account.cause.charge(&mut tally.causes, weight * downtime);
            }
        }
    }

    /// Books the data losses whose damage began after the warm-up, and by `end`.
    fn book_losses(&mut self, losses: DataLosses, end: f64) {
        let measures = self.measures.losses;
        for loss in losses.iter().filter(|loss| self.weight > 0.0 && (self.window.from..=end).contains(&loss.since)) {
            for &position in &measures.sets[loss.set].measures {
                let amount = measures.all[position].kind.amount(loss);
                if amount > 0.0 {
                    let tally = &mut self.tallies[self.measures.of_loss(position).0];
                    tally.add_loss(amount, self.weight, &loss.cut_set, self.is_copy);
                    if loss.since >= self.window.from + self.window.length() / 2.0 {
                        tally.late += self.weight * amount;
                    }
                }
            }
        }
    }

    fn close(&mut self, outage: &Outage) {
        for (tally, account) in self.tallies[self.measures.positions(outage.group)].iter_mut().zip(&outage.accounts) {
            tally.largest = tally.largest.max(account.weighted);
            tally.squares += account.weighted * account.unweighted;
            tally.own_squares += if self.is_copy { 0.0 } else { account.weighted * account.weighted };
        }
    }
}
