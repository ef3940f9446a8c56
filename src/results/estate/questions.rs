//! Turns what is unconfirmed about an imported list of applications into questions for its owner.
//!
//! There are four sources: columns and sheets that were not read, *doubts* about how a cell was read, losses per hour
//! that are not one amount, and *guesses*, which are values that the list does not give. Applications with the same
//! guess share one question. The *subjects* of a question are the applications, teams or other entries that it is about.

use super::application::{Application, shares_conditions};
use super::doubts::{ASKED, CONFIRM, ImportDoubt, PROPOSED, UNREAD, doubts, of_kind, unread_clause, unread_parts};
use super::losses::{rate_path, unread_rate};
use super::state::{applications, blocker};
use super::topics::{Topic, answer, may_affect};
use crate::failure::label::site;
use crate::figure::parameter::parameter;
use crate::objective::guess::{DOUBTS, requirement};
use crate::objective::reason::{Arithmetic, ScenarioKey, WaitKind};
use crate::report::declared::{Declared, Guess};
use crate::{Report, Verdict};
use hadr_core::phrase::{one_line, quote, some_of};
use hadr_core::shell::shell_option;
use hadr_core::value::Span;
use hadr_scenario::meaning::Effect;
use hadr_scenario::{KeyPath, RESERVE_PEOPLE};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The most questions that a view asks. It counts the others.
const MOST_ASKED: usize = 8;
/// The most questions on a loss per hour among them, since those change no verdict.
const MOST_RATES: usize = 3;
/// A question names at most this many subjects, and counts the others.
const NAMED: usize = 2;
/// A question lists at most this many reasons for its guesses.
const NAMED_REASONS: usize = 5;
/// The name of the person who declares the disaster in an import from before 0.12. No work begins until that person has
/// decided and the [`STORAGE`] has failed over.
const MANAGER: &str = "manager";
/// The prefix of the names of the storage services in such an import.
const STORAGE: &str = "storage";
/// The question on the delay before any work.
const DELAY: &str = "How long does it take until the work begins?";
/// The weight that is added for a guess which shapes a whole recovery. A weight is a fraction of an objective's limit.
const STRUCTURAL_WEIGHT: f64 = 0.5;

/// A question for the owner of a list, about a guessed value or about how the list was read.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Question {
    pub kind: QuestionKind,
    pub text: String,
    /// The guessed value, in the syntax of a scenario. It is empty for a doubt about how a list was read, which has no
    /// single value.
    pub value: String,
    /// The value in words.
    pub answer: String,
    /// The paths of the keys that state the value. They differ from [`Self::paths`] for an entry that is `like`
    /// another.
    pub keys: Vec<String>,
    /// The paths that are marked as guessed.
    pub paths: Vec<String>,
    /// The names of the applications, teams or other entries that the question concerns.
    pub subjects: Vec<String>,
    pub reason: Option<String>,
    /// The command-line option that confirms the reading when the list is imported. It is `None` for a guess.
    pub option: Option<String>,
    /// Whether the value is the sum of the times at [`Self::keys`], rather than the time at each of them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_sum: bool,
    pub can_change_verdict: bool,
    /// Whether a view only counts the question instead of asking it, because it changes no verdict or ranks too low.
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
    /// A loss per hour that is not one amount.
    Rate,
    /// All columns whose roles are proposed or asked about.
    Reading,
}

/// The guesses that share one question.
struct GuessGroup<'a> {
    /// The text of the question, in which `{}` stands for the subjects.
    wording: &'static str,
    value: String,
    /// Whether the guesses add up to the delay before any work, so that the value is their sum.
    is_delay: bool,
    /// Whether the guesses decide the order of recovery or what survives, and so shape a whole recovery.
    is_structural: bool,
    /// Whether the subjects are applications or user groups.
    is_on_applications: bool,
    subjects: BTreeSet<String>,
    guesses: Vec<&'a Guess>,
}

/// Returns the open questions of a report, the most important first.
///
/// The questions on columns come first. The questions on cells follow, those with the most rows first. Then come
/// the unread rates, the guesses that can change a verdict, by the largest share of a limit that each takes, and last
/// the other guesses.
pub fn questions(report: &Report) -> Vec<Question> {
    let declared = Declared::of(report);
    let applications = applications(report);
    let names: BTreeSet<&str> = applications.iter().map(|application| application.name.as_str()).collect();
    let mut doubts = doubts(report, &declared);
    let groups = group_guesses(&declared, &doubts, &names);

    let blocker = blocker(report, &applications).map(|blocker| &blocker.name);
    doubts.sort_by_cached_key(|doubt| {
        // A doubt about the application that blocks all others comes first, unless most rows share that doubt.
        let may_block =
            blocker.is_some_and(|name| doubt.services.contains(name)) && 2 * doubt.services.len() <= names.len();
        (!may_block, Reverse(doubt.services.len()))
    });

    let mut questions =
        Vec::from_iter(Question::about_reading(&declared).into_iter().chain(Question::about_unread(&declared)));
    questions.extend(doubts.into_iter().map(|doubt| Question::about_cell(doubt, report, &declared)));
    questions.extend(Question::about_rates(&applications, report));
    questions.extend(ranked_questions(groups, report));
    for question in questions.iter_mut().filter(|question| !question.is_folded).skip(MOST_ASKED) {
        question.is_folded = true;
    }
    questions
}

/// Groups the guesses by their question. It skips the guesses that belong to one of the `doubts`, and those that are
/// requirements because they replace a known value.
fn group_guesses<'a>(
    declared: &'a Declared,
    doubts: &[ImportDoubt],
    applications: &BTreeSet<&str>,
) -> Vec<GuessGroup<'a>> {
    let mut guesses = Vec::from_iter(declared.guesses.iter().filter(|guess| guess.was.is_none()));
    guesses.retain(|guess| doubts.iter().all(|doubt| !doubt.paths.contains(&guess.path)));
    let mut groups = Vec::from_iter(GuessGroup::of_delay(&mut guesses, applications));
    for guess in guesses {
        let mut group = GuessGroup::new(guess, applications);
        // In a list, a team's `notice` is the only delay before the work, and includes the decision.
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
    groups
}

/// Returns the question of each group, by descending [`GuessGroup::weight`]. The groups that can change no verdict come
/// last.
fn ranked_questions(groups: Vec<GuessGroup>, report: &Report) -> Vec<Question> {
    let mut weighted = Vec::from_iter(groups.into_iter().map(|group| (group.weight(report), group)));
    // No weight is negative, so −1 sorts the groups without a weight last.
    weighted.sort_by(|(a, _), (b, _)| b.unwrap_or(-1.0).total_cmp(&a.unwrap_or(-1.0)));
    let mut questions = Vec::new();
    for (weight, group) in weighted {
        questions.push(Question {
            can_change_verdict: weight.is_some(),
            is_folded: weight.is_none(),
            ..group.question(report)
        });
    }
    questions
}

/// Returns a sentence on the guesses that most applications share, or `None` if there are none. Such guesses make no
/// application amber, so they are named once instead.
pub fn shared_guesses(questions: &[Question]) -> Option<String> {
    let mut clauses = Vec::new();
    for clause in questions.iter().filter_map(shared_guess) {
        if !clauses.contains(&clause) {
            clauses.push(clause);
        }
    }
    (!clauses.is_empty()).then(|| format!("Guessed for all: {}.", clauses.join("; ")))
}

/// Returns a clause on the guess behind a question, if it is one that most applications share.
fn shared_guess(question: &Question) -> Option<String> {
    let path = question.paths.first()?;
    // A doubt without subjects is one that all applications share.
    if path.starts_with(DOUBTS) && question.subjects.is_empty() {
        return question.reason.as_deref().map(one_line);
    }
    let answer = &question.answer;
    let keys = KeyPath::new(path);
    let is_on_team = keys.section() == "people";
    if question.is_sum || (is_on_team && keys.key() == "notice") {
        Some(format!("the work begins after {answer}"))
    } else if is_on_team && keys.key() == "count" {
        Some(if answer == "1" { "a team is one person".into() } else { format!("a team has {answer} people") })
    } else if path == "assume.data.throughput" {
        Some(format!("a restore copies {answer}"))
    } else if path == "assume.backup.in" {
        Some(format!("backups are in {answer}"))
    } else if keys.contains_key("backups") && keys.key() == "in" && path.contains(".offsite.") {
        Some("backups are off-site".into())
    } else {
        None
    }
}

impl Question {
    /// Returns the question on a cell that may be misread.
    fn about_cell(doubt: ImportDoubt, report: &Report, declared: &Declared) -> Self {
        let ImportDoubt { text, services, paths, .. } = doubt;
        let subjects = Vec::from_iter(services);
        let named = if subjects.is_empty() { "all applications".into() } else { named_subjects(&subjects, report) };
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
            can_change_verdict: true,
            ..Self::default()
        }
    }

    /// Returns a question for each text that stands for a loss per hour, but is not one amount.
    fn about_rates(applications: &[Application], report: &Report) -> Vec<Self> {
        let mut by_text: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
        for application in applications {
            if let Some(text) = unread_rate(&application.details) {
                by_text.entry(text).or_default().insert(application.name.clone());
            }
        }
        let mut questions = Vec::new();
        for (text, names) in by_text {
            let subjects = Vec::from_iter(names);
            let paths = Vec::from_iter(subjects.iter().map(|name| rate_path(name)));
            let named = named_subjects(&subjects, report);
            questions.push(Self {
                kind: QuestionKind::Rate,
                text: one_line(&format!("What is the loss per hour of {named}? {} is not one amount", quote(text))),
                value: text.into(),
                answer: "not read".into(),
                keys: paths.clone(),
                paths,
                subjects,
                is_folded: questions.len() >= MOST_RATES,
                ..Self::default()
            });
        }
        questions
    }

    /// Returns the question on the proposed and the asked columns, or `None` if the reading needs no confirmation.
    fn about_reading(declared: &Declared) -> Option<Self> {
        let [proposed, asked, code] = [PROPOSED, ASKED, CONFIRM].map(|kind| of_kind(declared, kind));
        let (text, option) = match (asked.first(), proposed.first()) {
            (Some(first), _) => (
                format!("What are the times in {}?", unread_clause("columns", asked, NAMED)),
                Some(shell_option("--column", &format!("ROLE={first}"))),
            ),
            (None, Some(_)) => (
                format!("Is the reading of {} right?", unread_clause("columns", proposed, NAMED)),
                code.first().map(|code| format!("--confirm {code}")),
            ),
            (None, None) => return None,
        };
        let mut paths = Vec::new();
        for kind in [ASKED, PROPOSED, CONFIRM] {
            paths.extend(of_kind(declared, kind).iter().map(|name| format!("{UNREAD}{kind}.{name}")));
        }
        Some(Self {
            kind: QuestionKind::Reading,
            text: one_line(&text),
            answer: "as read".into(),
            keys: paths.clone(),
            paths,
            option,
            can_change_verdict: true,
            ..Self::default()
        })
    }

    /// Returns the question on unread columns and sheets, or `None` if all were read or ignored.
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
            can_change_verdict: true,
            ..Self::default()
        })
    }
}

/// Names the subjects by their titles: `ERP and Mail`, or `ERP, Mail and 12 more`.
fn named_subjects(subjects: &[String], report: &Report) -> String {
    let titles = subjects.iter().map(|name| report.title_of(name));
    if subjects.len() <= NAMED { Vec::from_iter(titles).join(" and ") } else { some_of(titles, NAMED) }
}

/// Returns a sentence for each time that the scenario requires in place of a known one.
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

impl<'a> GuessGroup<'a> {
    /// Creates the group of a single guess.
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
            group.subjects = topic.subjects.into_iter().map(String::from).collect();
        }
        group
    }

    /// Removes from `guesses` the times that make up the delay before any work in an import from before 0.12, and
    /// returns them as one group.
    ///
    /// Returns `None`, and removes nothing, unless both times of the [`MANAGER`], to notice and to decide, are guessed.
    /// The guesses would otherwise be only a part of the delay.
    fn of_delay(guesses: &mut Vec<&'a Guess>, applications: &BTreeSet<&str>) -> Option<Self> {
        let is_reaction = |path: &KeyPath| path.section() == "people" && matches!(path.key(), "notice" | "decide");
        let is_of_manager = |path: &KeyPath| is_reaction(path) && path.name == Some(MANAGER);
        let is_of_storage = |path: &KeyPath| {
            path.contains_key("promotion")
                && path.name.is_some_and(|name| name.starts_with(STORAGE) && !applications.contains(name))
        };
        let mut total = 0.0;
        let mut manager_times = 0;
        for guess in guesses.iter() {
            let path = KeyPath::new(&guess.path);
            // The teams react while the manager and the storage do, so the times of the teams do not add to the delay.
            if is_of_manager(&path) || is_of_storage(&path) {
                total += guess.value.parse::<Span>().ok()?.0;
                manager_times += usize::from(is_of_manager(&path));
            }
        }
        if manager_times < 2 {
            return None;
        }
        let is_part =
            |guess: &mut &Guess| is_reaction(&KeyPath::new(&guess.path)) || is_of_storage(&KeyPath::new(&guess.path));
        let parts = Vec::from_iter(guesses.extract_if(.., is_part));
        let subjects = parts.iter().filter_map(|guess| KeyPath::new(&guess.path).name).map(String::from).collect();
        let first = Self::new(parts[0], applications);
        Some(Self { wording: DELAY, value: Span(total).to_string(), is_delay: true, subjects, guesses: parts, ..first })
    }

    /// Whether the guesses are about people.
    fn is_on_teams(&self) -> bool {
        self.guesses[0].path.starts_with("people.")
    }

    /// Whether two groups ask the same question. An application and its storage have separate questions even if their
    /// guesses are equal.
    fn asks_the_same(&self, other: &Self) -> bool {
        let are_both_on_applications = self.is_on_applications && other.is_on_applications;
        let are_both_on_teams = self.is_on_teams() && other.is_on_teams();
        let are_peers = are_both_on_applications || are_both_on_teams;
        let has_same_key = self.guesses.iter().any(|guess| guess.key == other.guesses[0].key);
        self.wording == other.wording && self.value == other.value && (are_peers || has_same_key)
    }

    /// Returns the largest share of any objective's limit that these guesses take, or `None` if no verdict can rest on
    /// them.
    fn weight(&self, report: &Report) -> Option<f64> {
        let keys: BTreeSet<&str> = self.guesses.iter().map(|guess| guess.key.as_str()).collect();
        let mut shares = Vec::new();
        for objective in &report.objectives {
            // Keeping people free is the remedy for an application that shorter work makes late.
            if keys.contains(RESERVE_PEOPLE) && report.early_misses.contains_key(&objective.name) {
                return Some(f64::INFINITY);
            }
            let share = share_of_limit(objective, &keys);
            // If a study has found the conditions of the verdict, they tell. Otherwise any contribution to the figure
            // counts.
            let is_condition = match objective.conditions.as_deref() {
                Some(conditions) => {
                    conditions.iter().any(|condition| condition.is_decisive() && keys.contains(&*condition.key))
                }
                None => share > 0.0,
            };
            if is_condition || self.may_affect_unchecked(objective) {
                shares.push(if self.is_structural { share + STRUCTURAL_WEIGHT } else { share });
            }
        }
        shares.into_iter().reduce(f64::max)
    }

    /// Whether the guesses may affect a service for which no study has found the conditions of its verdict.
    fn may_affect_unchecked(&self, objective: &Verdict) -> bool {
        let has_conditions = objective.conditions.is_some();
        let figures = objective.services.iter();
        let mut unchecked = figures.filter(|figure| !has_conditions || !shares_conditions(objective, figure));
        unchecked.any(|figure| self.guesses.iter().any(|guess| may_affect(guess, objective, &figure.service)))
    }

    /// Words the question on these guesses.
    fn question(self, report: &Report) -> Question {
        let first = self.guesses[0];
        let is_on_teams = self.is_on_teams() && self.subjects.len() > 1;
        // Quotation marks are for a single name.
        let wording = if is_on_teams { &self.wording.replace(['“', '”'], "") } else { self.wording };
        let subjects = Vec::from_iter(self.subjects);
        let named = if is_on_teams {
            format!("each of {} teams", subjects.len())
        } else if subjects.len() > NAMED && first.takers.first().unwrap_or(&first.path).starts_with("users.") {
            format!("each of {} groups", subjects.len())
        } else {
            named_subjects(&subjects, report)
        };
        let answer = match &self.value {
            total if self.is_delay => total.clone(),
            place if first.path.ends_with(".in") => site(report, place).into(),
            _ => answer(first),
        };
        let keys: BTreeSet<String> = self.guesses.iter().map(|guess| guess.key.clone()).collect();
        let reasons: BTreeSet<&str> = self.guesses.iter().filter_map(|guess| guess.reason.as_deref()).collect();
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

/// Returns the fraction of an objective's limit that is taken up by the times which these keys set.
fn share_of_limit(objective: &Verdict, keys: &BTreeSet<&str>) -> f64 {
    let is_among_keys = |key: &Option<ScenarioKey>| key.as_ref().is_some_and(|key| keys.contains(&*key.path));
    let total: f64 = match objective.reason.as_ref().map(|reason| &reason.arithmetic) {
        Some(Arithmetic::Recovery(path)) => {
            let waits = path.waits.iter().chain(path.waits.iter().flat_map(|wait| &wait.parts));
            // A wait for a busy team could be avoided by keeping people free, so it counts for that key.
            let is_avoidable = |kind| kind == WaitKind::BusyTeam && keys.contains(RESERVE_PEOPLE);
            waits.filter(|wait| is_among_keys(&wait.key) || is_avoidable(wait.kind)).map(|wait| wait.duration).sum()
        }
        Some(Arithmetic::DataLoss(sum)) => {
            sum.terms.iter().filter(|term| is_among_keys(&term.key)).map(|term| term.value).sum()
        }
        _ => 0.0,
    };
    if total > 0.0 { total / objective.limit } else { 0.0 }
}
