//! Parses the header of one column. Every other file asks the result, and none reads the words of a header again.

use super::clauses::Method;
use super::rates::RateMarks;
use super::remarks::note;
use super::roles::{self, Match, Role, significant_words};
use super::test_cells::Clock;
use super::{target_pairs, tiers};
use crate::cells::durations::DurationFormat;
use crate::cells::headings::{duration_format, without_remark, words};
use crate::cells::units::size_unit;
use crate::import::sheets::vocabulary::headers::{RECEIVERS, TOPICS, Topic, factor};
use crate::import::sheets::vocabulary::protections::Term;
use crate::import::sheets::vocabulary::stems::{Stem, Stems};
use std::cell::OnceCell;

/// Only this many bytes of a header are searched for stems, since any line of a file may be tried as one.
const SEARCHED_BYTES: usize = 300;

/// The header of a column, and what it says.
pub(in crate::import::sheets) struct Heading {
    pub text: String,
    pub stems: Stems,
    /// The role that the manual promises for it.
    pub known: Option<Match>,
    /// The roles that its stems suggest, the likeliest first.
    pub proposals: Vec<Match>,
    /// The targets of a header such as `RTO / RPO`, in their order.
    pub pair: Option<[Role; 2]>,
    /// This is parsed at its first use, since most rows that are tried as a header turn out to be none.
    notation: OnceCell<Notation>,
}

/// What a header says about the cells below it, whatever their role.
pub(in crate::import::sheets) struct Notation {
    pub durations: DurationFormat,
    /// The unit of a size, and its bytes.
    pub size_unit: Option<(&'static str, f64)>,
    /// The factor on a count, as in `Users (thousands)`.
    pub factor: f64,
    /// The highest score, if that is the most urgent tier.
    pub top_score: Option<u32>,
    /// The method that a column of protections is about, so that its cells need not repeat it.
    pub method: Option<Method>,
    /// What a measured recovery time counts.
    pub clock: Option<Clock>,
    pub rate: RateMarks,
    /// Whether a cell such as `2:00` is a time of day.
    pub is_schedule: bool,
    /// Whether `None` is a limit of zero, as it is for a loss or a downtime.
    pub none_is_zero: bool,
    /// Whether a time may say how far back a point-in-time recovery reaches.
    pub may_be_retention: bool,
    /// Whether its times are those of a restore, and so of no failover.
    pub is_of_restore: bool,
    pub names_servers: bool,
    /// Whether its names may be the receivers of data, as under `To`.
    pub names_receivers: bool,
    /// The two parts of a header such as `RTO (hours) / RPO (min)`, if each has a unit of its own.
    pub halves: Option<Box<[Heading; 2]>>,
}

impl Heading {
    pub fn read(text: &str) -> Self {
        let stems = Stems::of(&significant_words(&text[..text.floor_char_boundary(SEARCHED_BYTES)]));
        Self {
            text: text.into(),
            known: roles::known(text),
            proposals: roles::proposals(text, &stems),
            pair: roles::target_pair(text),
            stems,
            notation: OnceCell::new(),
        }
    }

    /// Parses each text of a row.
    pub fn of_row(texts: &[String]) -> Vec<Self> {
        texts.iter().map(|text| Self::read(text)).collect()
    }

    /// Returns its likeliest role, without regard to any cell.
    pub fn likeliest(&self) -> Option<Match> {
        self.known.or(self.proposals.first().copied())
    }

    pub fn suggests(&self, role: Role) -> bool {
        self.likeliest().is_some_and(|likeliest| likeliest.role == role)
    }

    /// Returns the role that the manual promises for it in a list of applications.
    pub fn known_in_list(&self) -> Option<Match> {
        self.known.filter(|known| !known.role.is_of_calls())
    }

    pub fn notation(&self) -> &Notation {
        self.notation.get_or_init(|| Notation::of(self))
    }

    /// Returns the part of the header that applies to a role. That is the whole, unless it has two targets.
    pub fn part_for(&self, role: Role) -> &Self {
        match (self.pair, &self.notation().halves) {
            (Some([_, second]), Some(halves)) => &halves[usize::from(role == second)],
            _ => self,
        }
    }
}

impl Notation {
    fn of(heading: &Heading) -> Self {
        let text = &heading.text;
        let words = words(text);
        let has_topic = |topic| words.iter().any(|word| TOPICS.get(word) == Some(topic));
        let is_of_recovery = words.iter().any(|word| matches!(Term::of(word), Term::Dr | Term::Recovery));
        let method = match (has_topic(Topic::Replica), has_topic(Topic::Backup)) {
            (true, false) => Some(Method::Replica),
            (false, true) if !is_of_recovery => Some(Method::Backups),
            _ => None,
        };
        Self {
            durations: duration_format(text),
            size_unit: size_unit(text),
            factor: factor(text),
            top_score: tiers::top_score(text),
            method,
            clock: Clock::stated_in(text),
            rate: RateMarks::of(text),
            is_schedule: text.to_lowercase().contains("schedule"),
            none_is_zero: heading.stems.has(Stem::Downtime) || has_topic(Topic::Loss) || has_topic(Topic::Point),
            may_be_retention: has_topic(Topic::Point),
            is_of_restore: words.iter().any(|word| word.starts_with("restor")),
            names_servers: names_servers(text),
            names_receivers: RECEIVERS.has(&words.concat()),
            halves: heading.pair.and_then(|_| halves(text)),
        }
    }
}

/// Whether a header ends with a word for a server, as `Database host` and `VM name` do.
fn names_servers(text: &str) -> bool {
    let mut words = words(without_remark(text));
    words.pop_if(|last| TOPICS.get(last) == Some(Topic::Label));
    words.last().and_then(|word| TOPICS.get(word)) == Some(Topic::Server)
}

/// Divides a header with both targets. Returns `None` if it states a unit only once, since that applies to both.
fn halves(text: &str) -> Option<Box<[Heading; 2]>> {
    let halves = target_pairs::halves(text)?;
    let shares_no_unit = halves.iter().all(|half| !note(half).is_empty()) || !text.contains(['(', '[']);
    shares_no_unit.then(|| Box::new(halves.map(Heading::read)))
}
