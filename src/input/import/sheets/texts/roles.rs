//! Says which roles one header may have: the one that the table of known headers gives it, or else those that its stems
//! propose. The reading of a table chooses among them, with the cells.

use super::{rates, tiers};
use crate::cells::headings::{without_remark, words};
use crate::cells::units::{Unit, size_unit};
use crate::import::sheets::vocabulary::headers::{
    CLOCK_REMARKS, FACTORS, HEADERS, ORDERS, PAIR_FILLERS, SIZES, TOPICS, Topic,
};
pub(in crate::import::sheets) use crate::import::sheets::vocabulary::headers::{ROLES, Role};
use crate::import::sheets::vocabulary::stems::{AFTER_TIMES, BEFORE_TIMES, Rule, Stem, Stems};
use crate::tabular::has_digit;

/// A longer text is a sentence, and no header.
const MOST_WORDS: usize = 7;

/// A role that a column may have.
#[derive(Clone, Copy)]
pub(in crate::import::sheets) struct Match {
    pub role: Role,
    pub fit: Fit,
    /// Of several columns with one role and one fit, that with the lowest rank is read.
    pub rank: usize,
    /// Whether a column of tiers states the order within a tier if the list has another such column.
    pub may_be_order: bool,
}

/// The reason for a [`Match`], the most convincing first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::import::sheets) enum Fit {
    /// The user has chosen the role.
    Chosen,
    /// The manual promises the role for this header.
    Known,
    /// The stems of the header suggest the role.
    Proposed,
    /// The header names a tolerable downtime, which is an RTO only in a list that has no other.
    Tolerance,
    /// The cells suggest the role.
    Inferred,
    /// No word says whether its times are targets, estimates or tests, or two words do.
    Unclear,
}

impl Match {
    pub fn new(role: Role, fit: Fit, rank: usize) -> Self {
        Self { role, fit, rank, may_be_order: false }
    }

    /// Whether it needs no confirmation.
    pub fn is_certain(self) -> bool {
        self.fit <= Fit::Known
    }
}

/// Returns the role of a header that the manual promises to read.
pub(in crate::import::sheets) fn known(header: &str) -> Option<Match> {
    if header.is_empty() {
        return None;
    }
    if let Some([role, _]) = target_pair(header) {
        return Some(Match::new(role, Fit::Known, usize::MAX));
    }
    if rates::is_loss_rate(header) {
        return Some(Match::new(Role::LossPerHour, Fit::Known, 0));
    }
    let (main, remark) = header.split_at(without_remark(header).len());
    let is_explained =
        !remark.is_empty() && (tiers::top_score(header).is_some() || CLOCK_REMARKS.has(&words(remark).concat()));
    let mut words = significant_words(if is_explained { main } else { header });
    words.retain(|word| !FACTORS.has(word));
    let key = words.concat();
    if SIZES.has(&key) && size_unit(header).is_some() {
        return Some(Match::new(Role::DataSize, Fit::Known, usize::MAX));
    }
    // A column of dependencies may be `Dependency 2` or `Depends on ID`.
    let stem = key.trim_end_matches(char::is_numeric).trim_end_matches("ids").trim_end_matches("id");
    let numbered = || HEADERS.ranked(stem).filter(|(role, _)| role.is_dependency());
    let (role, rank) = HEADERS.ranked(&key).or_else(numbered)?;
    Some(Match { may_be_order: ORDERS.has(&key), ..Match::new(role, Fit::Known, rank) })
}

/// Returns the roles that the `stems` of a header suggest, the likeliest first.
pub(in crate::import::sheets) fn proposals(header: &str, stems: &Stems) -> Vec<Match> {
    // Each cell of the first rows is tried as a header, and so is each line of a file that is no table.
    let main = without_remark(header);
    if header.is_empty() || has_digit(main) || main.trim_end_matches([':', ' ']).contains([':', '{', '=']) {
        return Vec::new();
    }
    let main_words = words(main);
    if main_words.len() > MOST_WORDS || stems.has(Stem::Remark) && Stems::of(&main_words).has(Stem::Remark) {
        return Vec::new();
    }
    let mut matches = Vec::new();
    if stems.has_any(&[Stem::Rto, Stem::Rpo]) {
        // `RTO met` may hold results or times.
        matches.extend(stems.has(Stem::Outcome).then(|| Match::new(Role::TestResult, Fit::Proposed, stems.unknown)));
        matches.extend(role_of_time(stems));
    } else {
        matches.extend(by_rules(BEFORE_TIMES, stems));
        matches.extend(role_of_time(stems));
        matches.extend(by_rules(AFTER_TIMES, stems));
    }
    matches
}

fn by_rules(rules: &[Rule], stems: &Stems) -> Vec<Match> {
    let mut matches = Vec::new();
    for &(role, needed) in rules {
        // `Example systems` are no names, and what is only planned protects nothing.
        let is_refuted = match role {
            Role::Name => !stems.are_among(&[Stem::Subject, Stem::Adjective, Stem::Filler]),
            _ => role.is_of_copies() && stems.has(Stem::Target),
        };
        if !is_refuted && needed.iter().all(|stem| stems.has(*stem)) {
            matches.push(Match::new(role, Fit::Proposed, stems.unknown));
        }
    }
    matches
}

/// Returns the role of a header that names a time. Only a word makes that a target, an estimate or a test.
fn role_of_time(stems: &Stems) -> Option<Match> {
    use Stem::*;
    let is_abbreviated = stems.has_any(&[Rto, Rpo]);
    let is_target = stems.has_any(&[Target, Mtd]);
    let is_estimate = stems.has(Estimate);
    let is_test = stems.has(Test) || is_abbreviated && stems.has(Outcome);
    let is_loss = stems.has(Rpo) || !stems.has(Rto) && (stems.has(Loss) || stems.has(Recovery) && stems.has(Point));
    let is_work = !is_abbreviated && !is_loss && stems.has(Recovery);
    let names_quantity = is_abbreviated || is_loss || is_work;
    if !(names_quantity || stems.has_any(&[Downtime, Mtd]) || is_test && !stems.has(Frequency)) {
        return (stems.has(Failover) && !is_target).then(|| Match::new(Role::Failover, Fit::Proposed, stems.unknown));
    }
    let [target, estimate, test] = if is_loss {
        [Role::Rpo, Role::CurrentRpo, Role::TestLoss]
    } else {
        [Role::Rto, Role::CurrentRto, Role::TestRecovery]
    };
    let (role, fit) = match [is_target, is_estimate, is_test] {
        [true, false, false] if !names_quantity => (target, Fit::Tolerance),
        [true, false, false] => (target, Fit::Proposed),
        [false, _, false] if is_work => (Role::Recovery, Fit::Proposed),
        [false, true, false] => (estimate, Fit::Proposed),
        [false, false, true] => (test, Fit::Proposed),
        [false, false, false] if is_abbreviated => (target, Fit::Proposed),
        [false, false, false] => (target, Fit::Unclear),
        _ => (test, Fit::Unclear),
    };
    Some(Match::new(role, fit, stems.unknown))
}

/// Returns the targets of a header such as `RTO / RPO`, in their order.
pub(in crate::import::sheets) fn target_pair(header: &str) -> Option<[Role; 2]> {
    if !header.to_ascii_lowercase().contains("rpo") {
        return None;
    }
    let mut words = significant_words(header);
    words.retain(|word| !PAIR_FILLERS.has(word));
    match &*words.concat() {
        "rtorpo" => Some([Role::Rto, Role::Rpo]),
        "rporto" => Some([Role::Rpo, Role::Rto]),
        _ => None,
    }
}

/// Returns the stems of a title, or of another short text.
pub(in crate::import::sheets) fn stems(text: &str) -> Stems {
    Stems::of(&significant_words(text))
}

/// Returns the words of a text without its units.
pub(in crate::import::sheets) fn significant_words(text: &str) -> Vec<String> {
    let mut words = words(&text.replace("iB", "ib"));
    words
        .retain(|word| TOPICS.get(word) != Some(Topic::Noise) && Unit::of(word).is_none() && size_unit(word).is_none());
    words
}
