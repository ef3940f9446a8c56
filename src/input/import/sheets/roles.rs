//! Reads one header: finds a usual name in it, and lets its other words change or deny that role.

use super::vocabulary::headers::{FIGURES, HEADERS, QUALIFIERS, Qualifier, TOPICS, Topic};
pub(super) use super::vocabulary::headers::{ROLES, Role};
use crate::cells::headings::{without_remark, words};
use crate::cells::units::{Unit, size_unit};

/// What a header says about its column.
pub(super) struct Heading {
    pub role: Role,
    /// Of several columns with one role, the one with the lowest rank is read.
    pub rank: (Fit, usize),
    /// The words of its remark that were not understood.
    pub unknown: Vec<String>,
}

/// How a header names its role, the most convincing first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fit {
    /// `Required RTO`.
    Demanded,
    Usual,
    /// `Business priority`.
    Qualified,
    /// `Acceptable data loss`, or `Storage (GB)`.
    Implied,
    /// `RTO / RPO`.
    Shared,
    /// `Estimated RTO`, which states what is achieved, but no test.
    Estimated,
}

#[derive(Clone)]
struct Word {
    text: String,
    qualifier: Option<Qualifier>,
}

impl Heading {
    /// None if the header has no usual name, or a word that takes its usual meaning away.
    pub fn read(header: &str) -> Option<Self> {
        if header.is_empty() {
            return None;
        } else if let Some([role, _]) = target_pair(header) {
            return Some(Self::new(role, Fit::Shared, 0));
        }
        let (main, remark) = header.split_at(without_remark(header).len());
        let [all, main, remark] = [header, main, remark].map(classified);
        let of_remark = named(&remark);
        let role_of_remark = of_remark.as_ref().map(|heading| heading.role);
        let found = match (named(&main), of_remark) {
            // As in `Data loss (RPO)`.
            (None | Some(Self { role: Role::Recovery, .. }), Some(target))
                if target.role.is_target() && !has(&all, Qualifier::is_fact) =>
            {
                Some(target)
            }
            (of_main, _) => of_main,
        };
        let found = usual(&all).or(found).or_else(|| size(header, &main)).or_else(|| target_in_words(&all))?;
        let named_role = found.role;
        let mut heading = found.qualified(&all)?;
        if role_of_remark != Some(named_role) && (named_role, heading.role) != (Role::Needs, Role::NeededBy) {
            let is_known = |word: &Word| word.qualifier.is_some_and(|qualifier| explains(qualifier, heading.role));
            heading.unknown = remark.into_iter().filter(|word| !is_known(word)).map(|word| word.text).collect();
        }
        Some(heading)
    }

    fn new(role: Role, fit: Fit, position: usize) -> Self {
        Self { role, rank: (fit, position), unknown: Vec::new() }
    }

    /// Applies the other words of its header.
    fn qualified(self, words: &[Word]) -> Option<Self> {
        let texts = Vec::from_iter(words.iter().map(|word| word.text.clone()));
        let is_reversed = || QUALIFIERS.classify(&texts).contains(&Some(Qualifier::Reversed));
        let includes = |qualifier| has(words, |other| other == qualifier);
        let (is_wish, is_fact) = (has(words, Qualifier::is_wish), has(words, Qualifier::is_fact));
        let (fit, position) = self.rank;
        match self.role {
            Role::Rto | Role::Rpo if is_fact => {
                let role = if self.role == Role::Rto { Role::TestRecovery } else { Role::TestLoss };
                let fit = if includes(Qualifier::Measured) { fit } else { Fit::Estimated };
                Some(Self { role, rank: (fit, position), ..self })
            }
            Role::Rto | Role::Rpo if includes(Qualifier::Demand) && fit < Fit::Implied => {
                Some(Self::new(self.role, Fit::Demanded, position))
            }
            Role::Recovery if is_wish => (!is_fact).then(|| Self::new(Role::Rto, Fit::Implied, 0)),
            // What is only planned protects nothing.
            Role::Protection | Role::Lag | Role::BackupInterval if is_wish => None,
            Role::BackupInterval if includes(Qualifier::Log) => None,
            Role::Needs if is_reversed() => Some(Self { role: Role::NeededBy, ..self }),
            Role::Needs if includes(Qualifier::Downstream) => None,
            _ => Some(self),
        }
    }
}

/// The targets of a header such as `RTO / RPO`, in their order.
pub(super) fn target_pair(header: &str) -> Option<[Role; 2]> {
    if !header.to_ascii_lowercase().contains("rpo") {
        return None;
    }
    let is_extra = |word: Qualifier| {
        word.is_wish() || matches!(word, Qualifier::Conjunction | Qualifier::Business | Qualifier::Maximum)
    };
    match &*joined(&without(&classified(header), is_extra)) {
        "rtorpo" => Some([Role::Rto, Role::Rpo]),
        "rporto" => Some([Role::Rpo, Role::Rto]),
        _ => None,
    }
}

/// `Actual recovery time`, which includes the copy of the data.
pub(super) fn is_measured(header: &str) -> bool {
    has(&classified(header), |word| word == Qualifier::Measured)
}

/// What the counts of a column are multiplied by, as in `Users (thousands)`.
pub(super) fn factor(header: &str) -> f64 {
    let stated = words(header).iter().find_map(|word| match QUALIFIERS.get(word)? {
        Qualifier::Thousands => Some(1e3),
        Qualifier::Millions => Some(1e6),
        _ => None,
    });
    stated.unwrap_or(1.0)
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

fn classified(text: &str) -> Vec<Word> {
    significant_words(text).into_iter().map(|text| Word { qualifier: QUALIFIERS.get(&text), text }).collect()
}

fn named(words: &[Word]) -> Option<Heading> {
    usual(words).or_else(|| subjects(words)).or_else(|| usual_with_extras(words))
}

fn usual(words: &[Word]) -> Option<Heading> {
    let key = joined(words);
    // As in `Dependency 2` or `Depends on ID`.
    let stem = key.trim_end_matches(char::is_numeric).trim_end_matches("ids").trim_end_matches("id");
    let numbered = || HEADERS.ranked(stem).filter(|(role, _)| role.is_dependency());
    let (role, position) = HEADERS.ranked(&key).or_else(numbered)?;
    Some(Heading::new(role, Fit::Usual, position))
}

/// `System / Component`, or `Business function`.
fn subjects(words: &[Word]) -> Option<Heading> {
    let fits = |word: Qualifier| {
        word.is_subject() || word.is_adjective() && word != Qualifier::Upstream || word == Qualifier::Conjunction
    };
    if !without(words, fits).is_empty() {
        return None;
    }
    let ranked = words.iter().filter_map(|word| QUALIFIERS.ranked(&word.text));
    let position = ranked.filter(|(word, _)| word.is_subject()).map(|(_, position)| position).min()?;
    Some(Heading::new(Role::Name, Fit::Qualified, position))
}

fn usual_with_extras(words: &[Word]) -> Option<Heading> {
    let rest = without(words, Qualifier::is_extra);
    let adjectives = rest.iter().take_while(|word| word.qualifier.is_some_and(Qualifier::is_adjective)).count();
    let names = (0..=adjectives).map(|skipped| &rest[skipped..]);
    // `Last recovery test` is a date.
    let Heading { role, rank, .. } = names.filter(|name| joined(name) != "recovery").find_map(usual)?;
    // `Data source` is no caller, and `Target system` no name.
    let needs_exact_name = matches!(role, Role::Name | Role::Caller | Role::Callee | Role::Relation);
    (!needs_exact_name).then(|| Heading::new(role, Fit::Qualified, rank.1))
}

/// `Size` or `Storage` holds sizes of data only if it has their unit.
fn size(header: &str, main: &[Word]) -> Option<Heading> {
    let others = without(main, |word| matches!(word, Qualifier::Size | Qualifier::Data | Qualifier::Total));
    let is_size = !main.is_empty() && others.is_empty() && size_unit(header).is_some();
    is_size.then(|| Heading::new(Role::DataSize, Fit::Implied, 0))
}

/// `Acceptable data loss` is an RPO.
fn target_in_words(words: &[Word]) -> Option<Heading> {
    let is_limit = |word: Qualifier| word.is_wish() || matches!(word, Qualifier::Maximum | Qualifier::Tolerance);
    let role = FIGURES.get(&joined(&without(words, is_limit)))?;
    let position = usize::from(!has(words, |word| word == Qualifier::Demand));
    has(words, is_limit).then(|| Heading::new(role, Fit::Implied, position))
}

/// Whether a word in the remark of a header leaves the meaning of its cells as it is.
fn explains(word: Qualifier, role: Role) -> bool {
    match word {
        Qualifier::Upstream | Qualifier::Hard => true,
        Qualifier::Maximum | Qualifier::Business => role.is_target(),
        Qualifier::Downtime => role == Role::Rto,
        Qualifier::Data | Qualifier::Loss => role == Role::Rpo,
        Qualifier::Full => role == Role::BackupInterval,
        Qualifier::Thousands | Qualifier::Millions => role == Role::Users,
        _ => word.is_wish() || word.is_fact(),
    }
}

fn has(words: &[Word], test: impl Fn(Qualifier) -> bool) -> bool {
    words.iter().any(|word| word.qualifier.is_some_and(&test))
}

fn without(words: &[Word], test: impl Fn(Qualifier) -> bool) -> Vec<Word> {
    words.iter().filter(|word| !word.qualifier.is_some_and(&test)).cloned().collect()
}

fn joined(words: &[Word]) -> String {
    words.iter().map(|word| word.text.as_str()).collect()
}
