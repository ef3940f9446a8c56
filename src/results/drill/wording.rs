//! What the text of a step says, in the words of any release. A drill sheet has no other key for its rows.

use hadr_core::spelling::folded;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The first word after the name of the operator. A step with none of them is matched by its whole text.
const VERBS: [&str; 12] = [
    "notices",
    "decides",
    "begins",
    "fails",
    "removes",
    "restores",
    "discards",
    "updates",
    "deploys",
    "starts",
    "repoints",
    "completes",
];
const DECIDES: &str = "decides";

/// All text is folded, and in today's words.
pub struct Wording {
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
        // A step with orders is the same step under any title.
        let text = text.split_once(" (\"").map_or(text, |(orders, _)| orders);
        // Until 0.4, a restore was named after its start.
        let text = folded(&reword_old_step(&folded(text))).replace(" starts restoring ", " restores ");
        let text = with_hyphens(&text);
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
        objects.any(|object| object == with_hyphens(&folded(service)))
    }

    /// Whether the action names a part of its scenario.
    pub fn has_subject(&self) -> bool {
        self.action != DECIDES
    }

    pub fn reads_like(&self, other: &Self) -> bool {
        self.person == other.person && self.action == other.action
    }
}

/// A plan shows the service `AS-400` as `AS/400`, if that is its title.
fn with_hyphens(text: &str) -> String {
    text.replace(['/', '@'], "-")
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

/// A step of a plan as 0.2 worded it, in today's words. Saved drills name their steps by this text.
fn reword_old_step(released: &str) -> String {
    /// The words before and after a name, then and now.
    const PHRASES: [([&str; 2], [&str; 2]); 14] = [
        ([" notices that ", " is lost"], [" notices that ", " is down"]),
        ([" notices that ", " has no leader"], [" notices that ", " has no primary"]),
        ([" that the data of ", " are bad"], [" that the data of ", " is corrupt"]),
        ([" that two members of ", " have writes of their own"], [" that ", " has diverged writes"]),
        ([" notices that ", " are sent where they should not be"], [" notices that traffic of ", " is misrouted"]),
        ([" has ", " taken over"], [" fails over ", ""]),
        ([" gives ", " back"], [" fails back ", ""]),
        ([" takes the witness of ", " out"], [" removes the witness of ", ""]),
        ([" begins to replace the data of ", ""], [" starts restoring ", ""]),
        ([" keeps only the leader's writes of ", ""], [" discards diverged writes of ", ""]),
        ([" changes the record of ", ""], [" updates DNS for ", ""]),
        ([" sends release ", " out"], [" deploys release ", ""]),
        ([" points those who need ", " at it again"], [" repoints clients back to ", ""]),
        ([" points those who need ", " at"], [" repoints clients of ", " to"]),
    ];
    // The space at the end lets a phrase match whole words only.
    let reworded = PHRASES.iter().fold(format!("{released} "), |text, ([before, after], [new_before, new_after])| {
        let mut clauses = text.split(before);
        let start = clauses.next().unwrap_or_default().to_owned();
        clauses.fold(start, |text, clause| match clause.split_once(&format!("{after} ")) {
            Some((name, rest)) => format!("{text}{new_before}{name}{new_after} {rest}"),
            None => format!("{text}{before}{clause}"),
        })
    });
    reworded.trim_end().into()
}
