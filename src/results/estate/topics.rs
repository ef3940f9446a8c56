//! Says what a guessed value is about: which results it can affect, and the question that asks its owner for the real
//! value.

use crate::figure::amount::readable;
use crate::objective::guess::short_form;
use crate::report::declared::Guess;
use crate::{Metric, Verdict};
use hadr_scenario::meaning::{Effect, Trait};
use hadr_scenario::{KeyPath, RECOVERY_ORDER, RESERVE_PEOPLE, without_place};

/// The keys that set the order of recovery and belong to no entry, each with its question.
const ON_ORDER: [(&str, &str); 2] = [
    (RECOVERY_ORDER, "In which order is each tier recovered?"),
    (RESERVE_PEOPLE, "Are people kept free for the more urgent tiers?"),
];

/// What a guessed value affects, and the question that asks for it.
pub(super) struct Topic<'a> {
    pub effect: Effect,
    pub question: &'static str,
    /// The names of the entries that have the value.
    pub subjects: Vec<&'a str>,
}

impl<'a> Topic<'a> {
    /// Returns the topic of a guess, or `None` if its key has no question of its own.
    pub fn of(guess: &'a Guess) -> Option<Self> {
        if let Some(&(_, question)) = ON_ORDER.iter().find(|(path, _)| *path == guess.path) {
            return Some(Self { effect: Effect::Order, question, subjects: Vec::new() });
        }
        // A default under `assume` gets its topic from the keys that take it.
        let paths = if guess.takers.is_empty() { std::slice::from_ref(&guess.path) } else { &guess.takers };
        let first = Self::of_path(&paths[0])?;
        let subjects = paths.iter().filter_map(|path| Self::of_path(path)).flat_map(|topic| topic.subjects).collect();
        Some(Self { subjects, ..first })
    }

    /// Returns the topic of one key, whose only subject is the entry that has the key.
    fn of_path(path: &'a str) -> Option<Self> {
        // A path can be split into a name and keys in more than one way, so each way is tried.
        for reading in KeyPath::readings(path) {
            let Some(name) = reading.name else { continue };
            for key_trait in reading.traits() {
                if let Trait::Asks(effect, question) = key_trait {
                    return Some(Self { effect, question, subjects: vec![name] });
                }
            }
        }
        None
    }
}

/// Returns the name of the objective whose limit is at `path`, or `None` if the path is not that of a limit.
pub(super) fn limited_objective(path: &str) -> Option<&str> {
    let path = KeyPath::new(path);
    let is_limit = path.section() == "objectives" && path.key() == "at_most";
    if is_limit { path.name } else { None }
}

/// Whether a guess may change the figure that an objective has for a service. A guess about any recovery may change any
/// recovery time, since recoveries share people. A guess without a known topic may change anything.
pub(super) fn may_affect(guess: &Guess, objective: &Verdict, service: &str) -> bool {
    if let Some(name) = limited_objective(&guess.path) {
        return name == objective.name;
    }
    let Some(topic) = Topic::of(guess) else { return true };
    let is_rpo = objective.metric == Metric::DataLost;
    // Any guessed lag counts, because the replica may belong to the storage that holds the service's data.
    let concerns_its_data = topic.subjects.contains(&without_place(service)) || guess.path.ends_with(".lag");
    match topic.effect {
        Effect::RecoveryTime | Effect::Order => !is_rpo,
        Effect::DataLoss => is_rpo && concerns_its_data,
        Effect::Survival => !is_rpo || concerns_its_data,
        Effect::Other => false,
    }
}

/// Returns a guessed value in plain words, without the syntax of a scenario.
pub(super) fn answer(guess: &Guess) -> String {
    match guess.value.as_str() {
        "rto" if guess.path == RECOVERY_ORDER => "shortest RTO first".into(),
        "listed" if guess.path == RECOVERY_ORDER => "as listed".into(),
        "true" => "yes".into(),
        "false" => "no".into(),
        "managed" if guess.path.ends_with(".witness") => "outside these sites".into(),
        "immediate" => "at once".into(),
        value => readable(&short_form(value)),
    }
}
