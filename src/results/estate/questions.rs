//! The guesses of a scenario as questions. Applications that share a guess share its question.

use super::application::{applications, shares_conditions};
use super::topics::{Topic, answer, limited_objective, may_affect};
use crate::failure::label::site;
use crate::figure::parameter::parameter;
use crate::objective::condition::requirement;
use crate::objective::reason::{Arithmetic, ScenarioKey, WaitKind};
use crate::report::declared::{Declared, Guess};
use crate::report::subjects::named_services;
use crate::{Held, Report, Verdict};
use hadr_core::ordering::{CollectTree, SharedSort};
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_scenario::RESERVE_PEOPLE;
use hadr_scenario::meaning::Effect;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The most questions that a view asks. It counts the others.
const MOST_ASKED: usize = 8;
/// More subjects than this are counted.
const NAMED: usize = 2;
const NAMED_REASONS: usize = 5;
/// The doubts about a list are long, so of those on which no application passes, only so many are named.
const NAMED_DOUBTS: usize = 1;
/// A guess that shapes a whole recovery ranks as if it took so much more of a limit.
const STRUCTURAL_WEIGHT: f64 = 0.5;

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Question {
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
    pub can_change_verdict: bool,
    pub is_folded: bool,
}

/// The guesses behind one question.
struct Group<'a> {
    /// `{}` is its subjects.
    wording: &'static str,
    /// None for a doubt about how a list was read.
    value: Option<&'a str>,
    is_structural: bool,
    is_on_applications: bool,
    subjects: BTreeSet<String>,
    guesses: Vec<&'a Guess>,
    /// The doubts about a list that concern an application which passes.
    doubts_of_passes: BTreeSet<&'a str>,
}

/// Those that can change a verdict come first, by the largest share of a limit that each takes.
pub fn questions(report: &Report) -> Vec<Question> {
    let declared = Declared::of(report);
    let applications: BTreeMap<String, Option<Held>> =
        applications(report).into_iter().map(|one| (one.name, one.verdict)).collect_tree();
    let mut groups: Vec<Group> = Vec::new();
    for guess in declared.guesses.iter().filter(|guess| guess.was.is_none()) {
        let group = Group::new(guess, report, &applications);
        match groups.iter_mut().find(|known| known.asks_the_same(&group)) {
            Some(known) => {
                known.subjects.extend(group.subjects);
                known.guesses.push(guess);
                known.doubts_of_passes.extend(group.doubts_of_passes);
            }
            None => groups.push(group),
        }
    }
    let mut ranked: Vec<(Option<f64>, Group)> = groups.into_iter().map(|group| (group.weight(report), group)).collect();
    ranked.shared_sort_by(|a, b| b.0.unwrap_or(-1.0).total_cmp(&a.0.unwrap_or(-1.0)));
    // A pass that rests on a doubtful cell always names it.
    let doubt = ranked.iter().position(|(weight, group)| weight.is_some() && !group.doubts_of_passes.is_empty());
    if let Some(position) = doubt.filter(|position| *position >= MOST_ASKED) {
        ranked[MOST_ASKED - 1..=position].rotate_right(1);
    }

    let mut all = Vec::new();
    for (weight, group) in ranked {
        let is_folded = weight.is_none() || all.len() >= MOST_ASKED;
        all.push(Question { can_change_verdict: weight.is_some(), is_folded, ..group.question(report) });
    }
    all
}

/// A sentence for each time that the scenario requires in place of a known one.
pub fn requirements(report: &Report) -> Vec<String> {
    let mut sentences = Vec::new();
    for guess in &Declared::of(report).guesses {
        let Some(was) = &guess.was else { continue };
        let sentence = format!("This result {}.", requirement(&guess.key, &answer(guess), was));
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    sentences
}

impl<'a> Group<'a> {
    fn new(guess: &'a Guess, report: &Report, applications: &BTreeMap<String, Option<Held>>) -> Self {
        let mut group = Self {
            wording: "What is the {}?",
            value: Some(&guess.value),
            is_structural: false,
            is_on_applications: false,
            subjects: BTreeSet::from([parameter(&guess.key)]),
            guesses: vec![guess],
            doubts_of_passes: BTreeSet::new(),
        };
        if let Some(topic) = Topic::of(guess) {
            group.wording = topic.question;
            group.is_structural = matches!(topic.effect, Effect::Order | Effect::Survival);
            group.is_on_applications =
                guess.path.starts_with("users.") || topic.subjects.iter().any(|name| applications.contains_key(*name));
            group.subjects = topic.subjects.into_iter().map(String::from).collect_tree();
        } else if let Some(name) = limited_objective(&guess.path)
            && let Some(objective) = report.objectives.iter().find(|objective| objective.name == name)
        {
            group.is_structural = true;
            let services = named_services(report, objective);
            if guess.reason.is_some() && !services.is_empty() {
                group.wording = "Is the list read correctly for {}?";
                group.value = None;
                group.is_on_applications = true;
                group.subjects = services.into_iter().collect_tree();
                let passes = group.subjects.iter().any(|name| applications.get(name) == Some(&Some(Held::Met)));
                group.doubts_of_passes.extend(guess.reason.as_deref().filter(|_| passes));
            }
        }
        group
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
            let share = share_of_limit(report, objective, &keys);
            let is_condition = match report.conditions(objective) {
                Some(conditions) => conditions.iter().any(|one| one.is_decisive() && keys.contains(&*one.key)),
                None => share > 0.0,
            };
            if is_condition || self.may_affect_unchecked(report, objective) {
                shares.push(if self.is_structural { share + STRUCTURAL_WEIGHT } else { share });
            }
        }
        shares.into_iter().reduce(f64::max)
    }

    /// Whether it may affect a service whose conditions no study has found.
    fn may_affect_unchecked(&self, report: &Report, objective: &Verdict) -> bool {
        let has_conditions = report.conditions(objective).is_some();
        let figures = report.service_figures(objective).iter();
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
        } else if subjects.len() <= NAMED {
            subjects.join(" and ")
        } else if first.takers.first().unwrap_or(&first.path).starts_with("users.") {
            format!("each of {} groups", subjects.len())
        } else if self.is_on_applications {
            plural(subjects.len(), "application")
        } else {
            some_of(&subjects, NAMED)
        };
        let answer = match self.value {
            None => "yes".into(),
            Some(place) if first.path.ends_with(".in") => site(report, place).into(),
            Some(_) => answer(first),
        };
        let keys: BTreeSet<String> = self.guesses.iter().map(|guess| guess.key.clone()).collect_tree();
        let reasons: BTreeSet<&str> = self.guesses.iter().filter_map(|guess| guess.reason.as_deref()).collect_tree();
        let of_passes = &self.doubts_of_passes;
        let most =
            if self.value.is_some() { NAMED_REASONS } else { of_passes.len().clamp(NAMED_DOUBTS, NAMED_REASONS) };
        let ordered = of_passes.iter().chain(reasons.difference(of_passes));
        let mut named_reasons = Vec::from_iter(ordered.take(most).map(|reason| reason.to_string()));
        named_reasons.extend((reasons.len() > most).then(|| format!("and {} more", reasons.len() - most)));
        Question {
            text: one_line(&wording.replace("{}", &named)),
            value: self.value.unwrap_or_default().into(),
            answer: one_line(&answer),
            keys: Vec::from_iter(keys),
            paths: self.guesses.iter().map(|guess| guess.path.clone()).collect(),
            subjects,
            reason: (!reasons.is_empty()).then(|| named_reasons.join("; ")),
            ..Question::default()
        }
    }
}

/// How much of an objective's limit the terms take that these keys set.
fn share_of_limit(report: &Report, objective: &Verdict, keys: &BTreeSet<&str>) -> f64 {
    let is_set = |key: &Option<ScenarioKey>| key.as_ref().is_some_and(|key| keys.contains(&*key.path));
    let total: f64 = match report.reason(&objective.name).map(|reason| &reason.arithmetic) {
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
