//! Says which roles one header may have: the one that the table of known headers gives it, or else those that its stems
//! propose. `reading` chooses among them, with the cells.

use super::tiers;
use super::vocabulary::headers::{CLOCK_REMARKS, FACTORS, HEADERS, PAIR_FILLERS, SIZES, TOPICS, Topic};
pub(super) use super::vocabulary::headers::{ROLES, Role};
use super::vocabulary::stems::{AFTER_TIMES, BEFORE_TIMES, Stem, Stems};
use crate::cells::headings::{without_remark, words};
use crate::cells::units::{Unit, size_unit};
use crate::tabular::has_digit;

/// A longer text is a sentence, and no header.
const MOST_WORDS: usize = 7;

/// A role that a header may have.
#[derive(Clone, Copy)]
pub(super) struct Heading {
    pub role: Role,
    pub fit: Fit,
    /// Of several columns with one role and one fit, that with the lowest rank is read.
    pub rank: usize,
}

/// How a header names its role, the most convincing first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fit {
    Chosen,
    Known,
    /// By its stems.
    Proposed,
    /// A tolerable downtime, which is an RTO only in a list that has no other.
    Tolerance,
    /// By its cells alone.
    Inferred,
    /// No word says whether its times are targets, estimates or tests, or two words do.
    Unclear,
}

impl Heading {
    /// The likeliest role of a header.
    pub fn read(header: &str) -> Option<Self> {
        Self::known(header).or_else(|| Self::proposals(header).first().copied())
    }

    /// The role of a header that the manual promises to read.
    pub fn known(header: &str) -> Option<Self> {
        let known = |role, rank| Some(Self { role, fit: Fit::Known, rank });
        if header.is_empty() {
            return None;
        } else if let Some([role, _]) = target_pair(header) {
            return known(role, usize::MAX);
        }
        let (main, remark) = header.split_at(without_remark(header).len());
        let is_explained =
            !remark.is_empty() && (tiers::top_score(header).is_some() || CLOCK_REMARKS.has(&words(remark).concat()));
        let mut words = significant_words(if is_explained { main } else { header });
        words.retain(|word| !FACTORS.has(word));
        let key = words.concat();
        if SIZES.has(&key) && size_unit(header).is_some() {
            return known(Role::DataSize, usize::MAX);
        }
        // As in `Dependency 2` or `Depends on ID`.
        let stem = key.trim_end_matches(char::is_numeric).trim_end_matches("ids").trim_end_matches("id");
        let numbered = || HEADERS.ranked(stem).filter(|(role, _)| role.is_dependency());
        let (role, rank) = HEADERS.ranked(&key).or_else(numbered)?;
        known(role, rank)
    }

    /// The roles that the stems of a header suggest, the likeliest first.
    pub fn proposals(header: &str) -> Vec<Self> {
        // Each cell of the first rows is tried as a header, and so is each line of a file that is no table.
        let main = without_remark(header);
        if header.is_empty() || has_digit(main) || main.trim_end_matches([':', ' ']).contains([':', '{', '=']) {
            return Vec::new();
        }
        let main_words = words(main);
        if main_words.len() > MOST_WORDS || Stems::of(&main_words).has(Stem::Remark) {
            return Vec::new();
        }
        let stems = stems(header);
        let fitting = |rules: &[(Role, &[Stem])]| {
            let rules = rules.iter().filter(|(_, needed)| needed.iter().all(|stem| stems.has(*stem)));
            // What is only planned protects nothing, and `Example systems` are no names.
            let is_refuted = |role: Role| match role {
                Role::Name => !stems.are_among(&[Stem::Subject, Stem::Adjective, Stem::Filler]),
                _ => role.is_of_copies() && stems.has(Stem::Target),
            };
            let roles = rules.map(|(role, _)| *role).filter(|role| !is_refuted(*role));
            Vec::from_iter(roles.map(|role| (role, Fit::Proposed)))
        };
        let time = Vec::from_iter(role_of_time(&stems));
        let roles = if stems.has_any(&[Stem::Rto, Stem::Rpo]) {
            time
        } else {
            [fitting(BEFORE_TIMES), time, fitting(AFTER_TIMES)].concat()
        };
        roles.into_iter().map(|(role, fit)| Self { role, fit, rank: stems.unknown }).collect()
    }

    pub fn precedence(self) -> (Fit, usize) {
        (self.fit, self.rank)
    }
}

/// Only a word gives a time its standing, as a target, an estimate or a test. None if the header names no time.
fn role_of_time(stems: &Stems) -> Option<(Role, Fit)> {
    use Stem::*;
    let [is_target, is_estimate, is_test] = [stems.has_any(&[Target, Mtd]), stems.has(Estimate), stems.has(Test)];
    let is_abbreviated = stems.has_any(&[Rto, Rpo]);
    let is_loss = stems.has(Rpo) || !stems.has(Rto) && (stems.has(Loss) || stems.has(Recovery) && stems.has(Point));
    let is_work = !is_abbreviated && !is_loss && stems.has(Recovery);
    if !(is_abbreviated || is_loss || is_work || stems.has_any(&[Downtime, Mtd]) || is_test && !stems.has(Frequency)) {
        return (stems.has(Failover) && !is_target).then_some((Role::Failover, Fit::Proposed));
    }
    let [target, estimate, test] = if is_loss {
        [Role::Rpo, Role::CurrentRpo, Role::TestLoss]
    } else {
        [Role::Rto, Role::CurrentRto, Role::TestRecovery]
    };
    Some(match [is_target, is_estimate, is_test] {
        [true, false, false] if !(is_abbreviated || is_loss || is_work) => (target, Fit::Tolerance),
        [true, false, false] => (target, Fit::Proposed),
        [false, _, false] if is_work => (Role::Recovery, Fit::Proposed),
        [false, true, false] => (estimate, Fit::Proposed),
        [false, false, true] => (test, Fit::Proposed),
        [false, false, false] if is_abbreviated => (target, Fit::Proposed),
        [false, false, false] => (target, Fit::Unclear),
        _ => (test, Fit::Unclear),
    })
}

/// The targets of a header such as `RTO / RPO`, in their order.
pub(super) fn target_pair(header: &str) -> Option<[Role; 2]> {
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

pub(super) fn stems(text: &str) -> Stems {
    Stems::of(&significant_words(text))
}

pub(super) fn has_topic(header: &str, topic: Topic) -> bool {
    words(header).iter().any(|word| TOPICS.get(word) == Some(topic))
}

/// The words without units.
pub(super) fn significant_words(text: &str) -> Vec<String> {
    let mut words = words(&text.replace("iB", "ib"));
    words
        .retain(|word| TOPICS.get(word) != Some(Topic::Noise) && Unit::of(word).is_none() && size_unit(word).is_none());
    words
}
