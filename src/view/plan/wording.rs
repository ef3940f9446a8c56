//! What the text of a step says, in the words of any release. A drill sheet has no other key for its rows.

use crate::format::terms::reword_old_step;
use hadr_core::spelling::folded;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The first word after the name of the operator. A step with none of them is matched by its whole text.
const VERBS: [&str; 11] = [
    "notices", "decides", "begins", "fails", "removes", "restores", "discards", "updates", "deploys", "starts",
    "repoints",
];
const DECIDES: &str = "decides";

/// All text is folded, and in today's words.
pub(super) struct Wording {
    /// Empty if the text names nobody.
    pub person: String,
    /// The rest of the text: `fails over db`.
    pub action: String,
    /// Equal for actions that can be the same stage of a recovery.
    pub task: String,
    /// Of a decision: what its person has just noticed, which alone tells one `decides` from another.
    pub noticed: Rc<BTreeSet<String>>,
}

impl Wording {
    /// The texts must be in the order of their plan.
    pub fn of_all<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<Self> {
        let mut wordings = Vec::new();
        let mut undecided: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        let mut last_decided: BTreeMap<String, Rc<BTreeSet<String>>> = BTreeMap::new();
        for text in texts {
            let mut wording = Self::new(text);
            if wording.action.starts_with("notices ") {
                undecided.entry(wording.person.clone()).or_default().insert(wording.task.clone());
            } else if wording.is_decision() {
                let noticed = last_decided.entry(wording.person.clone()).or_default();
                if let Some(new) = undecided.remove(&wording.person) {
                    *noticed = Rc::new(new);
                }
                wording.noticed = Rc::clone(noticed);
            }
            wordings.push(wording);
        }
        wordings
    }

    pub fn new(text: &str) -> Self {
        // Until 0.4, a restore was named after its start.
        let text = folded(&reword_old_step(&folded(text))).replace(" starts restoring ", " restores ");
        let words: Vec<&str> = text.split(' ').collect();
        let verb = (1..words.len()).find(|&index| VERBS.contains(&words[index])).unwrap_or(0);
        let action = current_action(&words[verb..].join(" "));
        Self { person: words[..verb].join(" "), task: task(&action), action, noticed: Rc::default() }
    }

    pub fn is_decision(&self) -> bool {
        self.task == DECIDES
    }

    /// Whether it changes anything, unlike noticing and deciding.
    pub fn is_work(&self) -> bool {
        !self.is_decision() && !self.action.starts_with("notices ")
    }

    /// Whether it fails over or restores this service.
    pub fn recovers(&self, service: &str) -> bool {
        let mut objects = self
            .task
            .split(" and ")
            .filter_map(|order| order.strip_prefix("restores ").or(order.strip_prefix("fails over ")));
        objects.any(|object| object == folded(service))
    }

    /// Whether the action names a part of its scenario.
    pub fn has_subject(&self) -> bool {
        self.action != DECIDES
    }

    pub fn reads_like(&self, other: &Self) -> bool {
        self.person == other.person && self.action == other.action
    }
}

fn current_action(action: &str) -> String {
    // Until 0.4, this step was named after the loss.
    if let Some(service) = between(action, "notices that the data of ", " is destroyed") {
        return format!("notices that the destroyed data of {service} can be restored");
    }
    // Until 0.7, a step repeated its order for each partition.
    let mut seen = BTreeSet::new();
    action.split(" and ").filter(|order| seen.insert(*order)).collect::<Vec<_>>().join(" and ")
}

fn task(action: &str) -> String {
    // A person and a runbook that do the same job differ in how they decide, and in what they notice.
    if action.starts_with("begins ") {
        return DECIDES.into();
    }
    if let Some(service) = between(action, "notices that ", " has no primary") {
        return format!("notices that {service} is down");
    }
    // Until 0.3, destroyed data was called corrupt too.
    if let Some(service) = between(action, "notices that the destroyed data of ", " can be restored") {
        return format!("notices that the data of {service} is corrupt");
    }
    // A restore names its source only since 0.7, and only if it passes over a newer one.
    let choice = action.split_once(", unless ").or_else(|| action.split_once(", even if "));
    choice.and_then(|(restore, _)| restore.rsplit_once(" from ")).map_or(action, |(restore, _)| restore).into()
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    text.strip_prefix(start)?.strip_suffix(end)
}
