//! The guesses of a scenario and the doubts about its list, as questions. Applications that share a guess share its question.

use super::application::shares_conditions;
use super::doubts::{Doubt, UNREAD, doubts, unread_clause, unread_parts};
use super::state::{applications, blocker};
use super::topics::{Topic, answer, may_affect};
use crate::failure::label::site;
use crate::figure::parameter::parameter;
use crate::objective::guess::{DOUBTS, requirement};
use crate::objective::reason::{Arithmetic, ScenarioKey, WaitKind};
use crate::report::declared::{Declared, Guess};
use crate::{Report, Verdict};
use hadr_core::ordering::{CollectTree, SharedSort};
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_core::shell::shell_option;
use hadr_core::value::Span;
use hadr_scenario::meaning::Effect;
use hadr_scenario::{KeyPath, RESERVE_PEOPLE};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The most questions that a view asks. It counts the others.
const MOST_ASKED: usize = 8;
/// More subjects than this are counted.
const NAMED: usize = 2;
const NAMED_REASONS: usize = 5;
/// An import before 0.12 has this person declare the disaster, and this service then fail over, before any work begins.
const MANAGER: &str = "manager";
const STORAGE: &str = "storage";
const DELAY: &str = "How long does it take until the work begins?";
/// A guess that shapes a whole recovery ranks as if it took so much more of a limit.
const STRUCTURAL_WEIGHT: f64 = 0.5;

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Question {
    pub kind: QuestionKind,
    pub text: String,
    /// In the syntax of a scenario. Empty for a doubt about how a list was read, which has no single value.
    pub value: String,
    /// The value in words.
    pub answer: String,
    /// The paths that state the value.
    pub keys: Vec<String>,
    /// The paths that are marked as guessed.
    pub paths: Vec<String>,
    pub subjects: Vec<String>,
    pub reason: Option<String>,
    /// The option that confirms it where the list is read. None for a guess.
    pub option: Option<String>,
    /// Whether the value is the sum of the times of its keys, and not that of each.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_sum: bool,
    pub can_change_verdict: bool,
    pub is_folded: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum QuestionKind {
    #[default]
    Guess,
    /// A cell that is not wholly understood, or a dependency without a row.
    Cell,
    /// All columns and sheets that were not read.
    Unread,
}

/// The guesses behind one question.
struct Group<'a> {
    /// `{}` is its subjects.
    wording: &'static str,
    value: String,
    is_delay: bool,
    is_structural: bool,
    is_on_applications: bool,
    subjects: BTreeSet<String>,
    guesses: Vec<&'a Guess>,
}

/// That on the unread columns comes first, and then those on cells, by their rows. The guesses that can change a verdict
/// follow, by the largest share of a limit that each takes.
pub fn questions(report: &Report) -> Vec<Question> {
    let declared = Declared::of(report);
    let applications = applications(report);
    let names: BTreeSet<&str> = applications.iter().map(|one| one.name.as_str()).collect_tree();
    let mut doubts = doubts(report, &declared);
    let mut guesses = Vec::from_iter(declared.guesses.iter().filter(|guess| guess.was.is_none()));
    guesses.retain(|guess| doubts.iter().all(|doubt| !doubt.paths.contains(&guess.path)));
    let mut groups = Vec::from_iter(Group::of_delay(&mut guesses, &names));
    for guess in guesses {
        let mut group = Group::new(guess, &names);
        // It is the one delay of a list, and includes the decision.
        if !declared.applications.is_empty() && group.is_on_teams() && KeyPath::new(&guess.path).key() == "notice" {
            group.wording = DELAY;
        }
        match groups.iter_mut().find(|known| known.asks_the_same(&group)) {
            Some(known) => {
                known.subjects.extend(group.subjects);
                known.guesses.push(guess);
            }
            None => groups.push(group),
        }
    }
    let mut of_guesses = Vec::from_iter(groups.into_iter().map(|group| (group.weight(report), group.question(report))));
    of_guesses.shared_sort_by(|a, b| b.0.unwrap_or(-1.0).total_cmp(&a.0.unwrap_or(-1.0)));
    let blocker = blocker(report, &applications).map(|(blocker, _)| &blocker.name);
    doubts.shared_sort_by_key(|doubt| {
        // A doubt that most rows share is not what sets apart the one that stops all others.
        let may_block =
            blocker.is_some_and(|name| doubt.services.contains(name)) && 2 * doubt.services.len() <= names.len();
        (!may_block, Reverse(doubt.services.len()))
    });
    let on_cells = doubts.into_iter().map(|doubt| Question::about(doubt, report, &declared));
    let on_reading = Question::about_unread(&declared).into_iter().chain(on_cells).map(|question| (true, question));
    let ranked = on_reading.chain(of_guesses.into_iter().map(|(weight, question)| (weight.is_some(), question)));

    let mut all = Vec::new();
    for (can_change_verdict, question) in ranked {
        let is_folded = !can_change_verdict || all.len() >= MOST_ASKED;
        all.push(Question { can_change_verdict, is_folded, ..question });
    }
    all
}

/// The guesses that make no application amber, since most rest on them. None without any.
pub fn shared_guesses(questions: &[Question]) -> Option<String> {
    let mut clauses = Vec::new();
    for Question { answer, paths, subjects, reason, is_sum, .. } in questions {
        let Some(path) = paths.first() else { continue };
        if path.starts_with(DOUBTS) && subjects.is_empty() {
            clauses.extend(reason.as_deref().map(one_line));
            continue;
        }
        let keys = KeyPath::new(path);
        let is_team_size = (keys.section(), keys.key()) == ("people", "count");
        clauses.push(match path.as_str() {
            _ if *is_sum => format!("the work begins after {answer}"),
            _ if (keys.section(), keys.key()) == ("people", "notice") => format!("the work begins after {answer}"),
            _ if is_team_size && answer == "1" => "a team is one person".into(),
            _ if is_team_size => format!("a team has {answer} people"),
            "assume.data.throughput" => format!("a restore copies {answer}"),
            "assume.backup.in" => format!("backups are in {answer}"),
            _ if keys.passes("backups") && keys.key() == "in" && path.contains(".offsite.") => {
                "backups are off-site".into()
            }
            _ => continue,
        });
    }
    let mut seen = BTreeSet::new();
    clauses.retain(|clause| seen.insert(clause.clone()));
    (!clauses.is_empty()).then(|| format!("Guessed for all: {}.", clauses.join("; ")))
}

impl Question {
    fn about(Doubt { text, services, paths, .. }: Doubt, report: &Report, declared: &Declared) -> Self {
        let subjects = Vec::from_iter(services);
        let named = match subjects.len() {
            0 => "all applications".into(),
            count => named(&subjects, report).unwrap_or_else(|| plural(count, "application")),
        };
        let mut sentence = text.clone();
        if let Some(initial) = sentence.get_mut(..1) {
            initial.make_ascii_uppercase();
        }
        Self {
            kind: QuestionKind::Cell,
            text: one_line(&format!("Is this right for {named}? {sentence}")),
            answer: "yes".into(),
            keys: paths.clone(),
            paths,
            subjects,
            option: declared.doubted_values.get(&text).map(|value| shell_option("--value", value)),
            reason: Some(text),
            ..Self::default()
        }
    }

    /// None if all columns and sheets were read or ignored.
    fn about_unread(declared: &Declared) -> Option<Self> {
        let mut clauses = Vec::new();
        let mut paths = Vec::new();
        for (kind, names) in unread_parts(declared) {
            clauses.push(unread_clause(kind, names, NAMED));
            paths.extend(names.iter().map(|name| format!("{UNREAD}{kind}.{name}")));
        }
        (!paths.is_empty()).then(|| Self {
            kind: QuestionKind::Unread,
            text: one_line(&format!("Does anything matter in {}?", clauses.join(", or in "))),
            answer: "not read".into(),
            keys: paths.clone(),
            paths,
            option: Some("--ignore-rest".into()),
            ..Self::default()
        })
    }
}

/// None if they are too many.
fn named(subjects: &[String], report: &Report) -> Option<String> {
    (subjects.len() <= NAMED).then(|| Vec::from_iter(subjects.iter().map(|name| report.title_of(name))).join(" and "))
}

/// A sentence for each time that the scenario requires in place of a known one.
pub fn requirements(report: &Report) -> Vec<String> {
    let mut sentences = Vec::new();
    for guess in &Declared::of(report).guesses {
        let Some(was) = &guess.was else { continue };
        let sentence = format!("This result {}.", report.titled(&requirement(&guess.key, &answer(guess), was)));
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    sentences
}

impl<'a> Group<'a> {
    fn new(guess: &'a Guess, applications: &BTreeSet<&str>) -> Self {
        let mut group = Self {
            wording: "What is the {}?",
            value: guess.value.clone(),
            is_delay: false,
            is_structural: false,
            is_on_applications: false,
            subjects: BTreeSet::from([parameter(&guess.key)]),
            guesses: vec![guess],
        };
        if let Some(topic) = Topic::of(guess) {
            group.wording = topic.question;
            group.is_structural = matches!(topic.effect, Effect::Order | Effect::Survival);
            group.is_on_applications =
                guess.path.starts_with("users.") || topic.subjects.iter().any(|name| applications.contains(name));
            group.subjects = topic.subjects.into_iter().map(String::from).collect_tree();
        }
        group
    }

    /// Takes the guesses that precede all work in such an import. None once a time of its manager is confirmed, since
    /// the others are then only a part of the delay.
    fn of_delay(guesses: &mut Vec<&'a Guess>, applications: &BTreeSet<&str>) -> Option<Self> {
        let is_reaction = |path: &KeyPath| path.section() == "people" && matches!(path.key(), "notice" | "decide");
        let is_of_manager = |path: &KeyPath| is_reaction(path) && path.name == Some(MANAGER);
        let is_of_storage = |path: &KeyPath| {
            path.passes("promotion")
                && path.name.is_some_and(|name| name.starts_with(STORAGE) && !applications.contains(name))
        };
        let (mut total, mut of_manager) = (0.0, 0);
        for guess in guesses.iter() {
            let path = KeyPath::new(&guess.path);
            // The teams react meanwhile.
            if is_of_manager(&path) || is_of_storage(&path) {
                total += guess.value.parse::<Span>().ok()?.0;
                of_manager += usize::from(is_of_manager(&path));
            }
        }
        if of_manager < 2 {
            return None;
        }
        let is_part =
            |guess: &mut &Guess| is_reaction(&KeyPath::new(&guess.path)) || is_of_storage(&KeyPath::new(&guess.path));
        let parts = Vec::from_iter(guesses.extract_if(.., is_part));
        let subjects = parts.iter().filter_map(|guess| KeyPath::new(&guess.path).name).map(String::from).collect_tree();
        let first = Self::new(parts[0], applications);
        Some(Self { wording: DELAY, value: Span(total).to_string(), is_delay: true, subjects, guesses: parts, ..first })
    }

    fn is_on_teams(&self) -> bool {
        self.guesses[0].path.starts_with("people.")
    }

    /// An application and its storage have separate answers even if their guesses are equal.
    fn asks_the_same(&self, other: &Self) -> bool {
        let are_peers =
            self.is_on_applications && other.is_on_applications || self.is_on_teams() && other.is_on_teams();
        let has_same_key = self.guesses.iter().any(|guess| guess.key == other.guesses[0].key);
        self.wording == other.wording && self.value == other.value && (are_peers || has_same_key)
    }

    /// None if no verdict can rest on it.
    fn weight(&self, report: &Report) -> Option<f64> {
        let keys: BTreeSet<&str> = self.guesses.iter().map(|guess| guess.key.as_str()).collect_tree();
        let mut shares = Vec::new();
        for objective in &report.objectives {
            let share = share_of_limit(objective, &keys);
            let is_condition = match objective.conditions.as_deref() {
                Some(conditions) => conditions.iter().any(|one| one.is_decisive() && keys.contains(&*one.key)),
                None => share > 0.0,
            };
            if is_condition || self.may_affect_unchecked(objective) {
                shares.push(if self.is_structural { share + STRUCTURAL_WEIGHT } else { share });
            }
        }
        shares.into_iter().reduce(f64::max)
    }

    /// Whether it may affect a service whose conditions no study has found.
    fn may_affect_unchecked(&self, objective: &Verdict) -> bool {
        let has_conditions = objective.conditions.is_some();
        let figures = objective.services.iter();
        let mut unchecked = figures.filter(|figure| !has_conditions || !shares_conditions(objective, figure));
        unchecked.any(|figure| self.guesses.iter().any(|guess| may_affect(guess, objective, &figure.service)))
    }

    fn question(self, report: &Report) -> Question {
        let first = self.guesses[0];
        let is_on_teams = self.is_on_teams() && self.subjects.len() > 1;
        // Quotation marks are for a single name.
        let wording = if is_on_teams { &self.wording.replace(['“', '”'], "") } else { self.wording };
        let subjects = Vec::from_iter(self.subjects);
        let named = if is_on_teams {
            format!("each of {} teams", subjects.len())
        } else if let Some(named) = named(&subjects, report) {
            named
        } else if first.takers.first().unwrap_or(&first.path).starts_with("users.") {
            format!("each of {} groups", subjects.len())
        } else if self.is_on_applications {
            plural(subjects.len(), "application")
        } else {
            some_of(subjects.iter().map(|name| report.title_of(name)), NAMED)
        };
        let answer = match &self.value {
            total if self.is_delay => total.clone(),
            place if first.path.ends_with(".in") => site(report, place).into(),
            _ => answer(first),
        };
        let keys: BTreeSet<String> = self.guesses.iter().map(|guess| guess.key.clone()).collect_tree();
        let reasons: BTreeSet<&str> = self.guesses.iter().filter_map(|guess| guess.reason.as_deref()).collect_tree();
        Question {
            text: one_line(&wording.replace("{}", &named)),
            value: self.value,
            is_sum: self.is_delay,
            answer: one_line(&answer),
            keys: Vec::from_iter(keys),
            paths: self.guesses.iter().map(|guess| guess.path.clone()).collect(),
            subjects,
            reason: (!reasons.is_empty()).then(|| some_of(reasons, NAMED_REASONS)),
            ..Question::default()
        }
    }
}

/// How much of an objective's limit the terms take that these keys set.
fn share_of_limit(objective: &Verdict, keys: &BTreeSet<&str>) -> f64 {
    let is_set = |key: &Option<ScenarioKey>| key.as_ref().is_some_and(|key| keys.contains(&*key.path));
    let total: f64 = match objective.reason.as_ref().map(|reason| &reason.arithmetic) {
        Some(Arithmetic::Recovery(path)) => {
            let waits = path.waits.iter().chain(path.waits.iter().flat_map(|wait| &wait.parts));
            let is_avoidable = |kind| kind == WaitKind::BusyTeam && keys.contains(RESERVE_PEOPLE);
            waits.filter(|wait| is_set(&wait.key) || is_avoidable(wait.kind)).map(|wait| wait.duration).sum()
        }
        Some(Arithmetic::DataLoss(sum)) => {
            sum.terms.iter().filter(|term| is_set(&term.key)).map(|term| term.value).sum()
        }
        _ => 0.0,
    };
    if total > 0.0 { total / objective.limit } else { 0.0 }
}
