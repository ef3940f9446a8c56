//! Divides a description of a protection into clauses, each about a replica, backups or log backups.
//!
//! A few terms decide what a clause says. Any term that does not belong to its method makes it unclear.

use super::phrases::{Phrase, longest};
use crate::import::sheets::vocabulary::protections::Term::{self, *};
use crate::import::sheets::vocabulary::protections::terms;
use hadr_core::seconds::DAY;
use hadr_core::value::Span;

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Method {
    Replica,
    Backups,
    /// Backups of a transaction log, or its archive.
    Logs,
}

pub(in crate::import::sheets) struct Clause {
    /// None if no part of the description names or implies one.
    pub method: Option<Method>,
    terms: Vec<Term>,
    /// As in `daily` or `every 4 h`.
    periods: Vec<Span>,
    /// As in `30 days`, which may be a period, a retention or a duration.
    times: Vec<Span>,
    /// Whether its period is only the gap in `Mon-Fri` or `8am-6pm`, which restricts another.
    is_restriction: bool,
    /// Whether it begins in brackets.
    is_remark: bool,
    /// Whether its parts were joined by a guess.
    is_ambiguous: bool,
}

/// What a part of a description is to the clause before it.
enum Link {
    Begins(Method),
    /// The clause is then about this method, if there is one.
    Continues(Option<Method>),
}

/// `subject` is the method that the header of the column names.
pub(in crate::import::sheets) fn clauses(text: &str, subject: Option<Method>) -> Vec<Clause> {
    let mut clauses: Vec<Clause> = Vec::new();
    for mut part in parts(text) {
        if part.method.is_none() && part.has(All) {
            // `Replica, backup (both on-site)`. The last clause gets the whole part below.
            for earlier in clauses.iter_mut().rev().skip(1) {
                earlier.terms.extend_from_slice(&part.terms);
            }
        }
        let Some(last) = clauses.last_mut() else {
            part.method = part.method.or_else(|| part.implied_method(subject?));
            clauses.push(part);
            continue;
        };
        last.is_ambiguous |= part.blurs(last);
        match part.link_to(last) {
            Link::Begins(method) => {
                // `Daily + logs every 15 min`.
                last.method.get_or_insert(Method::Backups);
                clauses.push(Clause { method: Some(method), ..part });
            }
            Link::Continues(method) => {
                last.method = method.or(last.method);
                last.terms.extend(part.terms);
                last.periods.extend(part.periods);
                // `Weekly (Sunday)` states its period twice.
                last.periods.dedup();
                last.times.extend(part.times);
            }
        }
    }
    if let [only] = &mut clauses[..]
        && only.method.is_none()
        && only.any(Term::is_mode)
        && (only.has_time() || only.all(Term::is_mode))
    {
        // `Synchronous`, or `Async (15 min)`. A `Nightly sync` may only copy files.
        only.method = Some(Method::Replica);
        only.is_ambiguous = only.has(Sync);
    }
    clauses
}

impl Clause {
    fn read(text: &str, is_remark: bool) -> Self {
        let plain = Phrase::read(text);
        let has_frequency = !plain.periods.is_empty();
        let Phrase { words, periods, times } = plain.with_gaps(text);
        let is_restriction = !has_frequency && !periods.is_empty();
        let terms = terms(&words);
        let clause = Self { method: None, terms, periods, times, is_restriction, is_remark, is_ambiguous: false };
        Self { method: clause.named_method(), ..clause }
    }

    pub fn has(&self, term: Term) -> bool {
        self.terms.contains(&term)
    }

    /// `No backup`, `Backup: none` or `Replication (not configured)`.
    pub fn is_denied(&self) -> bool {
        let terms = Vec::from_iter(self.terms.iter().copied().filter(|term| *term != Currently));
        let Some(denial) = terms.iter().position(|term| term.is_denial()) else { return false };
        let states_method = |term: &Term| {
            let is_method =
                term.is_replica() || term.is_log() || matches!(term, Standby | Backup | Snapshot | Increment);
            is_method || term.is_mode() || term.is_yes()
        };
        let is_about_method = terms.get(denial + 1).is_none_or(|next| matches!(next, State | Enabled | In));
        // `Daily (not tested)`.
        let follows_period = denial == 0 && !self.periods.is_empty() && self.named_method().is_none();
        is_about_method || !terms[..denial].iter().any(states_method) && !follows_period
    }

    /// `No DR` or `Unprotected`.
    pub fn denies_all(&self) -> bool {
        self.is_denied() && self.any(Term::is_protection) && !self.any(Term::is_replica) && !self.has(Backup)
    }

    /// Whether the copy is planned, ended or broken.
    pub fn is_out_of_service(&self) -> bool {
        let has_start = self.terms.windows(2).any(|pair| matches!(pair, [Start | From, Date]));
        // What is open about a backup is more likely a detail.
        let is_open = self.method != Some(Method::Backups) && self.has(Open) && !self.has(Lag);
        let is_offline = self.method == Some(Method::Replica) && self.has(Offline);
        self.has(OutOfService) || has_start || is_open || is_offline
    }

    /// `Logs kept 30 days` does not say that they are copied anywhere.
    pub fn only_keeps_logs(&self) -> bool {
        let names_logs = self.method == Some(Method::Logs) && self.any(Term::is_log);
        let has_retention = self.has(Retention) || !self.times.is_empty();
        let is_copied = self.any(|term| matches!(term, Backup | PointInTime | Continuous | Archive));
        names_logs && (has_retention && self.period().is_none() || self.has(Deletion)) && !is_copied
    }

    /// Whether the copy stays in the site of its application.
    pub fn is_local(&self) -> bool {
        let denies_offsite = self.terms.array_windows().any(|[term, next]| term.is_denial() && next.is_offsite());
        denies_offsite || self.any(Term::is_local) && !self.is_remote()
    }

    pub fn is_offsite(&self) -> bool {
        self.any(Term::is_offsite)
    }

    pub fn is_incremental(&self) -> bool {
        self.has(Increment) && !self.has(Full)
    }

    /// The lag, or the time between two backups.
    pub fn period(&self) -> Option<Span> {
        longest(self.stated_periods()).filter(|period| period.0 > 0.0)
    }

    /// In `Offsite sync` or `Nightly sync`, the word only means a copy.
    pub fn is_synchronous(&self) -> bool {
        let is_mode = |(at, term): (usize, &Term)| match (self.terms[..at].last(), term) {
            (None | Some(Yes | Storage), Sync | Synchronous) => true,
            (Some(previous), Sync) => previous.is_replica(),
            (Some(previous), Synchronous) => !matches!(previous, Semi | Near) && !previous.is_denial(),
            _ => false,
        };
        self.terms.iter().enumerate().any(is_mode) && self.period().is_none() && !self.has(Asynchronous)
    }

    /// `Active-active` or `Replica with automatic failover`. In `Automatic replication`, only the copying is automatic.
    pub fn is_automatic(&self) -> bool {
        let is_pair = |pair: &[Term]| matches!(pair, [Automatic, Failover] | [Failover, Automatic]);
        let is_stated = self.has(ActiveActive) || self.terms.windows(2).any(is_pair);
        // Active-active storage says nothing about the servers.
        is_stated && !self.any(|term| matches!(term, Manual | Storage | Not))
    }

    /// Whether all its terms and times are accounted for.
    pub fn is_clear(&self) -> bool {
        if self.is_ambiguous {
            return false;
        } else if self.is_denied() {
            let is_method = |term: Term| term.is_replica() || term == Backup || term.is_log() || term.is_archiving();
            return !self.has_time()
                && self.all(|term| is_method(term) || term.is_denial() || term.is_protection() || term == Or);
        }
        let Some(method) = self.method else { return false };
        // `Backup only` excludes a replica, but `Replica (database only)` a part of the data.
        let is_exclusive = self.has(Only)
            && self.all(|term| term.is_replica() || matches!(term, Backup | Local | Remote | From | Only));
        let periods = self.stated_periods().count();
        let retentions = usize::from(self.has(Retention) || self.has(PointInTime));
        (is_exclusive || self.all(|term| belongs(term, method)))
            && periods == usize::from(self.period().is_some())
            && self.periods.len() + self.times.len() <= periods + retentions
            && !(self.any(Term::is_local) && self.is_remote())
    }

    /// Whether it states backups that leave the site, and has no known term that is about anything else.
    pub fn is_only_of_backups(&self) -> bool {
        self.method == Some(Method::Backups)
            && !self.is_ambiguous
            && !self.is_local()
            && self.periods.len() <= 1
            && self.times.is_empty()
            && self.all(|term| matches!(term, Unknown | Snapshot) || belongs(term, Method::Backups))
    }

    fn link_to(&self, last: &Self) -> Link {
        match (last.method, self.method) {
            // In `Daily backup, replicated offsite`, it is the backup that is replicated.
            _ if self.may_copy_backup(last) && !self.has(Replication) => Link::Continues(None),
            _ if self.names_method_of(last) => Link::Continues(self.method),
            (None, Some(Method::Logs)) if last.has_time() => Link::Begins(Method::Logs),
            // `Continuous WAL + daily`.
            (Some(Method::Logs), None) if !self.periods.is_empty() && (last.has_time() || last.has(Continuous)) => {
                Link::Begins(Method::Backups)
            }
            // `Daily, weekly, monthly`.
            (Some(Method::Backups), None)
                if self.is_only_frequency() && !last.periods.is_empty() && !last.is_restriction =>
            {
                Link::Begins(Method::Backups)
            }
            (Some(_), Some(method)) => Link::Begins(method),
            (_, method) => Link::Continues(method),
        }
    }

    /// Whether this part leaves open what the clause before it means.
    fn blurs(&self, last: &Self) -> bool {
        if self.may_copy_backup(last) {
            // `Daily backup with offsite replication`.
            self.has(Replication)
                && (self.is_remark || self.is_offsite())
                && !self.has_time()
                && !self.any(Term::is_mode)
        } else if self.names_method_of(last) {
            // In `1 h (transaction logs)`, the time may be that of the logs.
            self.method == Some(Method::Logs) && last.has_time()
        } else {
            // `No, backup only`.
            last.method.is_none() && self.method.is_some() && last.any(Term::is_denial)
        }
    }

    /// Whether it follows a backup, and says that something is copied, but not what.
    fn may_copy_backup(&self, last: &Self) -> bool {
        let is_copying = |term| matches!(term, Replication | Replicated);
        let says_more = |term: Term| {
            term.is_replica() && !is_copying(term) || term.is_denial() || matches!(term, Standby | OutOfService)
        };
        let follows_backup = matches!(last.method, Some(Method::Backups | Method::Logs)) && !last.is_denied();
        follows_backup && self.method == Some(Method::Replica) && self.any(is_copying) && !self.any(says_more)
    }

    /// The remark of `Hourly (incremental)`.
    fn names_method_of(&self, last: &Self) -> bool {
        let fits = match self.method {
            Some(Method::Logs) => !(last.has_time() && self.has(PointInTime)),
            Some(Method::Backups) => last.has_time() && last.method == self.method,
            _ => false,
        };
        fits && self.is_remark && !self.has_time() && last.named_method().is_none()
    }

    fn is_only_frequency(&self) -> bool {
        self.terms.is_empty() && !self.periods.is_empty() && !self.is_restriction && !self.is_remark
    }

    /// A replicated backup is a backup, and a stream of logs a replica.
    fn named_method(&self) -> Option<Method> {
        let is_backup = (self.has(Backup) || self.has(Snapshot)) && !self.has(Test);
        let is_saved = is_backup || self.any(Term::is_archiving) || self.has_time();
        let denies_all = self.any(Term::is_protection) && self.terms[0].is_denial();
        if !is_backup && (self.any(Term::is_replica) || self.has(Standby) || denies_all) {
            Some(Method::Replica)
        } else if self.has(TransactionLog) || self.has(PointInTime) || self.has(Log) && is_saved {
            Some(Method::Logs)
        } else {
            (is_backup || self.has(Increment) || self.has(Full)).then_some(Method::Backups)
        }
    }

    /// Under a header that names a method, a cell need not repeat it.
    fn implied_method(&self, subject: Method) -> Option<Method> {
        let is_continuous = self.has(Continuous) && self.all(|term| matches!(term, Continuous | Near));
        if is_continuous && subject == Method::Backups {
            return Some(Method::Replica);
        }
        let is_time = !self.periods.is_empty() || self.terms.is_empty() && !self.times.is_empty();
        let is_answer =
            self.terms.first().is_some_and(|term| term.is_yes() || term.is_denial() || *term == OutOfService);
        let is_mode = subject == Method::Replica && self.any(Term::is_mode);
        (is_continuous || is_time || is_answer || is_mode).then_some(subject)
    }

    /// A time without `every` can also be a retention, or the time to fail over.
    fn stated_periods(&self) -> impl Iterator<Item = Span> {
        let is_period = move |time: &&Span| match self.method {
            Some(Method::Replica) => {
                self.has(Lag) || !self.any(|term| matches!(term, Failover | Recovery | ActiveActive | ActivePassive))
            }
            Some(Method::Logs) => time.0 < DAY && !self.has(Retention),
            _ => self.terms.is_empty(),
        };
        self.periods.iter().chain(self.times.iter().filter(is_period)).copied()
    }

    fn is_remote(&self) -> bool {
        self.is_offsite() || self.has(Cloud)
    }

    fn has_time(&self) -> bool {
        !self.periods.is_empty() || !self.times.is_empty()
    }

    fn any(&self, test: impl Fn(Term) -> bool) -> bool {
        self.terms.iter().copied().any(test)
    }

    fn all(&self, test: impl Fn(Term) -> bool) -> bool {
        self.terms.iter().copied().all(test)
    }
}

/// Whether a term is understood in a clause about a method.
fn belongs(term: Term, method: Method) -> bool {
    let is_own = match method {
        Method::Replica => {
            term.is_replica() || term.is_mode() || matches!(term, Log | TransactionLog | Increment | Lag | Near)
        }
        Method::Backups => matches!(term, Backup | Increment | Cloud | Retention | Cold),
        Method::Logs => term.is_log() || term.is_archiving() || matches!(term, Backup | Cloud | Retention | Recovery),
    };
    is_own || term.fits_any_method()
}

/// The parts between punctuation and conjunctions. A denial begins one too.
fn parts(text: &str) -> Vec<Clause> {
    let text = [" - ", " – ", " — ", " / ", ". "].iter().fold(text.to_owned(), |text, mark| text.replace(mark, ";"));
    let mut parts = Vec::new();
    let mut is_remark = false;
    for piece in text.split_inclusive(['+', ';', ',', '&', '\n', '(', ')', '[', ']']) {
        let mut part = String::new();
        for word in piece.split_whitespace() {
            let term = Term::of(&word.to_lowercase());
            if matches!(term, And | With | Not) {
                parts.push((std::mem::take(&mut part), std::mem::take(&mut is_remark)));
            }
            if !matches!(term, And | With) {
                part += &format!("{word} ");
            }
        }
        parts.push((part, is_remark));
        is_remark = piece.ends_with(['(', '[']);
    }
    parts.retain(|(part, _)| part.contains(char::is_alphanumeric));
    parts.iter().map(|(part, is_remark)| Clause::read(part, *is_remark)).collect()
}
