//! What a guessed value is about, in words.

use crate::objective::condition::short_form;
use crate::report::declared::Guess;
use crate::{Metric, Verdict};
use hadr_scenario::{RECOVERY_ORDER, without_place};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Effect {
    RecoveryTime,
    DataLoss,
    /// It decides who waits.
    Order,
    /// It decides whether there is anything to recover.
    Survival,
    /// At most on annual figures, or on what follows a recovery.
    Other,
}

/// (section, key, effect, question). In a key, `*` is the name of a backup. In a question, `{}` is its subjects.
const TOPICS: &[(&str, &str, Effect, &str)] = &[
    ("people", "count", Effect::Order, "How many people work in “{}”?"),
    ("people", "notice", Effect::RecoveryTime, "How soon does “{}” notice a failure?"),
    ("people", "decide", Effect::RecoveryTime, "How long does “{}” take to decide?"),
    ("links", "bandwidth", Effect::RecoveryTime, "How fast is the link {}?"),
    ("users", "count", Effect::Other, "How many users are in {}?"),
    ("services", "data.throughput", Effect::RecoveryTime, "How fast is the data of {} restored?"),
    ("services", "data.size", Effect::RecoveryTime, "How large is the data of {}?"),
    ("services", "restore.duration", Effect::RecoveryTime, "How much work is a restore of {}?"),
    ("services", "backups.*.in", Effect::Survival, "Where are the backups of {} kept?"),
    ("services", "backups.*.every", Effect::DataLoss, "How far apart are the backups of {}?"),
    ("services", "backups.*.logs_every", Effect::DataLoss, "How far apart are the log backups of {}?"),
    ("services", "backups.*.keep", Effect::DataLoss, "How long are the backups of {} kept?"),
    ("services", "failover.promotion", Effect::RecoveryTime, "How long does a failover of {} take?"),
    ("services", "failover.promotion.duration", Effect::RecoveryTime, "How long does a failover of {} take?"),
    ("services", "failover.replication.asynchronous.lag", Effect::DataLoss, "How far behind is the replica of {}?"),
    ("services", "failover.witness", Effect::RecoveryTime, "Where is the witness for the failover of {}?"),
    ("services", "failover.failback", Effect::Other, "When does the failback of {} begin?"),
    ("services", "instances", Effect::RecoveryTime, "How many servers are there for {}?"),
    ("services", "reschedule", Effect::RecoveryTime, "What restarts the virtual machines on {}?"),
    ("services", "size_each", Effect::RecoveryTime, "How much memory is needed for {}?"),
    ("services", "mtbf", Effect::Other, "What is the time between failures of {}?"),
    ("services", "sla", Effect::Other, "What availability is promised for {}?"),
];

pub(super) struct Topic<'a> {
    pub effect: Effect,
    pub question: &'static str,
    /// The names of the entries that have the value.
    pub subjects: Vec<&'a str>,
}

impl<'a> Topic<'a> {
    /// None for a key without words of its own.
    pub fn of(guess: &'a Guess) -> Option<Self> {
        if guess.path == RECOVERY_ORDER {
            let question = "In which order is each tier recovered?";
            return Some(Self { effect: Effect::Order, question, subjects: Vec::new() });
        }
        let paths = if guess.takers.is_empty() { std::slice::from_ref(&guess.path) } else { &guess.takers };
        let &(section, key, effect, question) =
            TOPICS.iter().find(|(section, key, ..)| entry(&paths[0], section, key).is_some())?;
        Some(Self { effect, question, subjects: paths.iter().filter_map(|path| entry(path, section, key)).collect() })
    }
}

/// The name between a section and a key. It may have dots, so the key is matched from its end.
pub(super) fn entry<'a>(path: &'a str, section: &str, key: &str) -> Option<&'a str> {
    let mut rest = path.strip_prefix(section)?.strip_prefix('.')?;
    for expected in key.rsplit('.') {
        let (outer, last) = rest.rsplit_once('.')?;
        if expected != "*" && expected != last {
            return None;
        }
        rest = outer;
    }
    Some(rest)
}

/// False only if a guess cannot change the figure of a service. Any recovery can delay another, through its people.
pub(super) fn may_affect(guess: &Guess, objective: &Verdict, service: &str) -> bool {
    if let Some(name) = entry(&guess.path, "objectives", "*.at_most") {
        return name == objective.name;
    }
    let Some(topic) = Topic::of(guess) else { return true };
    let is_on_data = objective.metric == Metric::DataLost;
    // The replica may be that of the storage which holds its data.
    let is_of_its_data = topic.subjects.contains(&without_place(service)) || guess.path.ends_with(".lag");
    match topic.effect {
        Effect::RecoveryTime | Effect::Order => !is_on_data,
        Effect::DataLoss => is_on_data && is_of_its_data,
        Effect::Survival => !is_on_data || is_of_its_data,
        Effect::Other => false,
    }
}

/// A value without the syntax of a scenario.
pub(super) fn answer(guess: &Guess) -> String {
    match guess.value.as_str() {
        "rto" if guess.path == RECOVERY_ORDER => "shortest RTO first".into(),
        "listed" if guess.path == RECOVERY_ORDER => "as listed".into(),
        "managed" if guess.path.ends_with(".witness") => "outside these sites".into(),
        "immediate" => "at once".into(),
        value => short_form(value),
    }
}
