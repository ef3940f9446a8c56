//! What the cells of an application say about the copies of its data. Where they can mean two things, the worse holds.

use super::clauses::{Clause, Method, clauses};
use super::phrases::{Phrase, longest, without_time_of_day};
use crate::cells::headings::words;
use crate::import::sheets::vocabulary::cells::METHODS;
use crate::import::sheets::vocabulary::protections::{Term, terms};
use crate::import::sheets::vocabulary::stems::{Stem, Stems};
use crate::tabular::has_digit;
use hadr_core::value::Span;

/// How the data of an application reaches the recovery site.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::import::sheets) enum Protection {
    Replication,
    Backup,
    None,
    /// It has no data to protect.
    Stateless,
    /// It runs at a provider, or in another site than the one that is lost, so its recovery is not simulated.
    Hosted,
}

/// What is said about one method.
#[derive(Clone, Copy, Default, PartialEq)]
pub(in crate::import::sheets) enum Statement {
    #[default]
    Unstated,
    Absent,
    /// With its lag or interval, if that is stated.
    Present(Option<Span>),
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(in crate::import::sheets) struct Copies {
    pub replica: Statement,
    pub backups: Statement,
    pub logs: Statement,
    pub is_synchronous: bool,
    /// Whether the replica takes over without anyone's decision.
    pub is_automatic: bool,
    pub is_log_shipping: bool,
    pub has_local_backups: bool,
    /// The shortest and the longest interval of its backups, if it is open which of them leave the site.
    pub open_intervals: Option<[Span; 2]>,
}

/// How well a description was understood.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::import::sheets) enum Clarity {
    Whole,
    /// It is about backups alone, and its unknown words cannot make them more frequent.
    OnlyBackups,
    /// It has unknown words, or contradicts itself.
    Partial,
    /// It names a copy that is planned, ended, broken or local, and so does not count.
    Void,
}

impl Statement {
    pub fn every(period: Span) -> Self {
        Self::Present(Some(period))
    }

    pub fn is_present(self) -> bool {
        matches!(self, Self::Present(_))
    }

    pub fn period(self) -> Option<Span> {
        if let Self::Present(period) = self { period } else { None }
    }

    /// Takes the worse of two statements. Returns whether they agree.
    pub fn add(&mut self, other: Self) -> bool {
        let agrees;
        (*self, agrees) = match (*self, other) {
            (Self::Unstated, only) | (only, Self::Unstated) => (only, true),
            (Self::Present(one), Self::Present(other)) => {
                (Self::Present(longest(one.into_iter().chain(other))), one.zip(other).is_none_or(|(a, b)| a == b))
            }
            (one, other) => (Self::Absent, one == other),
        };
        agrees
    }
}

impl Copies {
    /// Reads a description, or returns `None` if no word of it decides anything. `subject` is the method that the
    /// header names.
    pub fn read(text: &str, subject: Option<Method>) -> Option<(Self, Clarity)> {
        let text = &*without_time_of_day(text);
        let clauses = clauses(text, subject);
        if clauses.iter().all(|clause| clause.method.is_none()) {
            return (words(text) == ["no"]).then_some((Self::only(None, Statement::Absent), Clarity::Whole));
        }
        let is_punctuation = |c: char| c.is_whitespace() || "-–—/()[],.;:+&<≤~=_".contains(c);
        let is_plain = text.chars().all(|c| c.is_alphanumeric() || is_punctuation(c)) && !text.contains("+)");
        // The denial of `No backups and replicas` may extend to both.
        let is_denial_open = clauses.iter().skip_while(|one| !one.is_denied()).any(|one| !one.is_denied())
            && (text.contains('&') || words(text).iter().any(|word| Term::of(word) == Term::And));
        let is_whole = is_plain && !is_denial_open && clauses.iter().all(Clause::is_clear);
        let mut clarity = match &clauses[..] {
            _ if is_whole => Clarity::Whole,
            [only] if is_plain && only.is_only_of_backups() && is_single_part(text) => Clarity::OnlyBackups,
            _ => Clarity::Partial,
        };

        let of = |method| Vec::from_iter(clauses.iter().filter(|clause| clause.method == Some(method)));
        let [replicas, backups, logs] = [Method::Replica, Method::Backups, Method::Logs].map(of);
        let has_local_backups = !backups.is_empty() && backups.iter().all(|clause| clause.is_local());
        let (replica, open_lags) = statement(&replicas, false, &mut clarity);
        let (backups, open_intervals) = statement(&backups, has_local_backups, &mut clarity);
        let (logs, open_logs) = statement(&logs, has_local_backups, &mut clarity);
        if open_lags.or(open_logs).is_some() {
            clarity = clarity.max(Clarity::Partial);
        }
        let mut copies = Self { replica, backups, logs, has_local_backups, open_intervals, ..Self::default() };
        if clauses.iter().any(Clause::denies_all) {
            if copies.has_backups() {
                clarity = clarity.max(Clarity::Partial);
            } else {
                copies.backups = Statement::Absent;
            }
        }
        if copies.replica.is_present() {
            let mut remote = replicas.iter().filter(|clause| !clause.is_local());
            copies.is_synchronous = copies.replica.period().is_none() && remote.clone().all(|one| one.is_synchronous());
            copies.is_log_shipping = remote.clone().any(|clause| clause.has(Term::LogShipping));
            copies.is_automatic = remote.any(|clause| clause.is_automatic());
        }
        Some((copies, clarity))
    }

    /// One statement about a method, or else about the replica and the backups.
    pub fn only(method: Option<Method>, statement: Statement) -> Self {
        match method {
            Some(Method::Replica) => Self { replica: statement, ..Self::default() },
            Some(Method::Backups) => Self { backups: statement, ..Self::default() },
            Some(Method::Logs) => Self { logs: statement, ..Self::default() },
            None => Self { replica: statement, backups: statement, ..Self::default() },
        }
    }

    /// Adds what another cell says. Returns whether they agree.
    pub fn add(&mut self, other: Self) -> bool {
        if self.replica == Statement::Unstated {
            (self.is_synchronous, self.is_automatic) = (other.is_synchronous, other.is_automatic);
        }
        let agree = [self.replica.add(other.replica), self.backups.add(other.backups), self.logs.add(other.logs)];
        let lacks_base = self.backups == Statement::Absent && self.logs.is_present();
        if lacks_base {
            self.logs = Statement::Absent;
        }
        self.has_local_backups |= other.has_local_backups;
        agree == [true; 3] && !lacks_base
    }

    /// Whether it says that there is this method, and nothing else.
    pub fn is_only(&self, method: Method) -> bool {
        let own = if method == Method::Logs { self.logs } else { self.backups };
        own.is_present() && *self == Self::only(Some(method), own)
    }

    pub fn has_backups(&self) -> bool {
        self.backups.is_present() || self.logs.is_present()
    }

    /// None if it is left to a guess.
    pub fn protection(&self) -> Option<Protection> {
        if self.replica.is_present() {
            Some(Protection::Replication)
        } else if self.has_backups() {
            Some(Protection::Backup)
        } else {
            (self.backups == Statement::Absent).then_some(Protection::None)
        }
    }
}

/// What the clauses about one method say together. Local copies count only if `may_be_local`. With the
/// shortest and the longest time, if either may be the one that counts.
fn statement(clauses: &[&Clause], may_be_local: bool, clarity: &mut Clarity) -> (Statement, Option<[Span; 2]>) {
    let counted = Vec::from_iter(clauses.iter().filter(|clause| may_be_local || !clause.is_local()));
    let is_void = |clause: &&Clause| clause.is_denied() || clause.is_out_of_service() || clause.only_keeps_logs();
    if clauses.is_empty() {
        return (Statement::Unstated, None);
    } else if clauses.iter().all(|clause| clause.is_denied()) {
        return (Statement::Absent, None);
    } else if counted.is_empty() || clauses.iter().any(is_void) {
        *clarity = Clarity::Void;
        return (Statement::Absent, None);
    }
    let mut timed = Vec::from_iter(counted.iter().filter_map(|clause| Some((clause.period()?, clause))));
    timed.sort_by(|one, other| one.0.0.total_cmp(&other.0.0));
    let (Some(&(shortest, first)), Some(&(longest, _))) = (timed.first(), timed.last()) else {
        return (Statement::Present(None), None);
    };
    // In `Daily incremental, tapes sent offsite weekly`, the increments are taken to stay in the site.
    let offsite = timed.iter().find(|(_, clause)| clause.is_offsite()).map(|(period, _)| *period);
    let period = if first.method == Some(Method::Backups) { offsite.unwrap_or(shortest) } else { longest };
    // Increments go where their full backup goes. Of other schedules, it is open which leave the site.
    let is_open = shortest != longest && !(period == shortest && (first.is_incremental() || first.is_offsite()));
    (Statement::every(period), is_open.then_some([shortest, longest]))
}

/// Whether a description has no second part, number or word that could stand for further copies.
pub(in crate::import::sheets) fn is_single_part(text: &str) -> bool {
    let words = Phrase::read(text).words;
    let adds_copies =
        |term: &Term| matches!(term, Term::And | Term::With | Term::Or | Term::Repeated | Term::Continuous);
    text.chars().all(|c| c.is_alphanumeric() || " _-".contains(c))
        && !words.iter().any(|word| has_digit(word))
        && !terms(&words).iter().any(adds_copies)
}

/// What the stems of a protection propose.
pub(in crate::import::sheets) struct Meaning {
    /// The meaning as `--value` states it.
    pub text: String,
    pub is_denial: bool,
}

/// Proposes the meaning of a protection such as `Activo-activo` or `Respaldo diario`. Returns `None` unless all its
/// words are about one method.
pub(in crate::import::sheets) fn proposal(text: &str) -> Option<Meaning> {
    use Stem::{Active, Backup, Denial, Duplicate, Filler, Passive, Recovery, Replica};
    let Phrase { words, periods, times } = Phrase::read(text);
    if !text.chars().all(|c| c.is_alphanumeric() || " -/".contains(c)) || periods.len() > 1 || !times.is_empty() {
        return None;
    }
    let stems = Stems::of(&words);
    let is_denial = stems.has(Denial);
    let method =
        if stems.are_among(&[Denial, Backup, Duplicate, Recovery, Filler]) && stems.has_any(&[Backup, Duplicate]) {
            if is_denial { "none" } else { "backup" }
        } else if terms(&words) == [Term::Cold] {
            "backup"
        } else if stems.are_among(&[Active]) && stems.count(Active) == 2 {
            "active-active"
        } else if stems.are_among(&[Active, Passive, Replica, Filler]) && stems.has_any(&[Passive, Replica]) {
            "replication"
        } else {
            return None;
        };
    let text = match periods.first() {
        None => method.into(),
        Some(period) if period.0 > 0.0 && !is_denial && !stems.has(Active) => format!("{method} every {period}"),
        Some(_) => return None,
    };
    Some(Meaning { text, is_denial })
}

/// Whether a text only names a method, as `SAN mirror` or `Restore from backup` does.
pub(in crate::import::sheets) fn is_name(text: &str) -> bool {
    METHODS.spells(&words(text))
}

pub(in crate::import::sheets) fn fails_over_automatically(text: &str) -> bool {
    Copies::read(text, None).is_some_and(|(copies, _)| copies.is_automatic)
}
