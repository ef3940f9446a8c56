//! The [`Bench`] holds the [`Plan`] that `hadr serve` keeps in memory, with its undo history.
//!
//! The served file is either a list of applications, which is imported with some [`Choices`], or a saved plan. When the
//! file changes, the user's changes are applied again to its new content.
//!
//! No request can name a file or send the text of a scenario. A request that changes the plan states the version for
//! which it is meant, so one browser tab never undoes what another has done.

use super::super::reply::Answer;
use super::super::scenario::Live;
use super::super::workspace::Workspace;
use super::edit::Edit;
use super::{Change, Choices, Plan, Step};
use hadr_core::text::decode;
use hadr_scenario::{Setting, as_imported};
use serde::Deserialize;
use serde_json::{Value, json};
use std::borrow::Cow;
use std::path::Path;

/// The most steps that can be undone. An older change can still be reverted on its own.
const HISTORY: usize = 50;
const OUTDATED: &str = "another tab or the file has changed the plan meanwhile: check it, and try again";

/// A plan, and the file that it follows.
#[non_exhaustive]
pub struct Bench {
    file: String,
    settings: Vec<Setting>,
    /// The content of a list, or `None` for a saved plan.
    list: Option<Vec<u8>>,
    /// The current plan. Its text is empty until the list can be read.
    plan: Plan,
    /// The plan that the file held when it was last read. For a list, this plan has no changes.
    in_file: Plan,
    /// The latest plan that is known to be saved: that of the file, or one that the page has saved since.
    saved: Plan,
    /// The plans that undo returns to, the latest last.
    past: Vec<Plan>,
    /// The plans that redo returns to, the next last.
    future: Vec<Plan>,
    /// A number that rises whenever the result of [`Self::view`] changes.
    version: u64,
    /// Why the list cannot be imported with the choices of the plan.
    refusal: Option<String>,
    /// Why the changes of a saved plan were not read.
    notice: Option<&'static str>,
    /// Why the plan cannot be simulated.
    problem: Option<String>,
    /// Why the file cannot be read.
    absence: Option<String>,
    /// The editable inputs of the last valid text.
    inputs: Value,
    /// The positions of the changes that "before and after" shows, once they are known.
    compared: Option<Vec<usize>>,
    unpublished: Unpublished,
}

/// The scenarios that the workspace does not have yet.
#[derive(Default)]
struct Unpublished {
    scenario: Option<Live>,
    /// The start of "before and after": the scenario with its answers, but without the other changes.
    answered: Option<Live>,
}

/// The body of a request that changes the plan.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ChangeRequest {
    version: u64,
    action: Action,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
enum Action {
    Step(Step),
    /// Reads the list in another way. Without changes, it keeps those of the plan.
    Import {
        choices: Choices,
        changes: Option<Vec<Change>>,
        /// The scenario for which those changes were made. It only tells what they mean.
        made_for: Option<String>,
    },
    Undo,
    Redo,
    /// The page has saved the plan.
    Saved,
}

impl Bench {
    /// Returns a bench for a file, or `None` for a scenario that is not a saved plan. Only a list has `choices`. The
    /// plan is empty until [`Self::follow`] is called.
    pub fn new(file: &str, content: &[u8], choices: Option<Choices>, settings: &[Setting]) -> Option<Self> {
        let is_list = choices.is_some();
        let path = Path::new(file);
        let name = if is_list {
            format!("{}-plan.yaml", path.file_stem()?.to_string_lossy())
        } else {
            path.file_name()?.to_string_lossy().into()
        };
        if !is_list && !Plan::is_saved_in(&decode(content)) {
            return None;
        }
        let plan = Plan::new(&name, String::new(), choices);
        Some(Self {
            file: file.into(),
            settings: settings.into(),
            list: is_list.then(Vec::new),
            in_file: plan.clone(),
            saved: plan.clone(),
            plan,
            past: Vec::new(),
            future: Vec::new(),
            version: 0,
            refusal: None,
            notice: None,
            problem: None,
            absence: None,
            inputs: Value::Null,
            compared: None,
            unpublished: Unpublished::default(),
        })
    }

    /// Takes the new content of the file, or the reason why it cannot be read, and applies the changes to it again.
    pub fn follow(&mut self, content: Result<&[u8], &str>) {
        self.absence = content.err().map(String::from);
        let Ok(content) = content else { return };
        self.past.clear();
        self.future.clear();
        if self.list.is_some() {
            self.list = Some(content.into());
            match self.imported(self.plan.choices.clone().unwrap_or_default(), &self.plan.changes, None) {
                Ok(plan) => self.show(plan),
                Err(refusal) => {
                    self.refusal = Some(refusal);
                    self.version += 1;
                }
            }
            return;
        }
        let text = decode(content);
        let read = Plan::read(&self.plan.name, &text).transpose();
        self.notice = read.as_ref().err().copied();
        let in_file = read.ok().flatten().unwrap_or_else(|| Plan::new(&self.plan.name, text.into(), None));
        let changes = merged(&self.in_file.changes, &self.plan.changes, &in_file.changes);
        self.show(if have_same_edits(&changes, &in_file.changes) {
            in_file.clone()
        } else {
            in_file.with_changes(&changes)
        });
        self.saved = in_file.clone();
        self.in_file = in_file;
    }

    /// Returns the reason why the page cannot show the current file or plan, if there is one.
    pub fn problem(&self) -> Option<&str> {
        self.absence.as_deref().or(self.refusal.as_deref()).or(self.problem.as_deref())
    }

    /// Whether the plan has choices or changes that are not saved in any file.
    pub fn is_unsaved(&self) -> bool {
        self.plan.choices != self.saved.choices || !have_same_edits(&self.plan.changes, &self.saved.changes)
    }

    /// Answers with the `ServedPlan` of `player/types.js`.
    pub fn view(&self) -> Answer {
        Answer::json(json!({
            "version": self.version,
            "plan": self.plan,
            "inputs": self.inputs,
            "list": self.list.is_some().then_some(&self.file),
            "is_refused": self.refusal.is_some(),
            "is_unsaved": self.is_unsaved(),
            "can_undo": !self.past.is_empty(),
            "notice": self.notice,
        }))
    }

    /// Answers for a scenario that is only shown, and so has no plan.
    pub fn none() -> Answer {
        Answer::json(Value::Null)
    }

    /// Does what a request asks, and answers with the new view.
    pub fn change(&mut self, body: &[u8]) -> Answer {
        let ChangeRequest { version, action } = match serde_json::from_slice(body) {
            Ok(request) => request,
            Err(error) => return Answer::malformed(&error),
        };
        if version != self.version {
            return Answer::superseded(OUTDATED);
        }
        self.act(action).map_or_else(|reason| Answer::refused(&reason), |()| self.view())
    }

    /// Reads the list with the choices of a request, and leaves the plan as it is.
    pub fn try_choices(&self, body: &[u8]) -> Answer {
        match (serde_json::from_slice::<Choices>(body), self.files()) {
            (Err(error), _) => Answer::malformed(&error),
            (_, Err(reason)) => Answer::refused(&reason),
            (Ok(choices), Ok(files)) => Answer::json(choices.try_on(&files)),
        }
    }

    /// Prepares the "before" of the view "before and after", and answers with the positions of the changes that make up
    /// the difference.
    pub fn compare(&mut self) -> Answer {
        if self.compared.is_none() {
            let (text, positions) = self.plan.comparison();
            self.unpublished.answered = self.open(&text).ok();
            self.compared = Some(positions);
        }
        Answer::json(json!(self.compared))
    }

    /// Passes the new scenarios and any problem to the workspace. It must be called after every change.
    pub fn publish(&mut self, workspace: &mut Workspace) {
        let Unpublished { scenario, answered } = std::mem::take(&mut self.unpublished);
        if let Some(scenario) = scenario {
            workspace.compare_with(scenario.clone());
            workspace.replace(scenario);
        }
        if let Some(answered) = answered {
            workspace.compare_with(answered);
        }
        if let Some(problem) = self.problem() {
            workspace.report_problem(problem.into());
        }
        workspace.plan_version = Some(self.version);
    }

    fn act(&mut self, action: Action) -> Result<(), String> {
        match action {
            Action::Step(_) if self.refusal.is_some() => {
                return Err("the list cannot be imported: correct it, or how it is read".into());
            }
            Action::Step(step) => {
                check_without_text(step.change.as_slice())?;
                let plan = self.plan.after(step)?;
                if plan != self.plan {
                    self.advance(plan);
                }
            }
            Action::Import { choices, changes, made_for } => {
                check_without_text(changes.as_deref().unwrap_or_default())?;
                let plan = self.imported(choices, changes.as_ref().unwrap_or(&self.plan.changes), made_for)?;
                self.advance(plan);
            }
            Action::Undo => {
                let plan = self.past.pop().ok_or("there is nothing to undo")?;
                self.future.push(self.plan.clone());
                self.show(plan);
            }
            Action::Redo => {
                let plan = self.future.pop().ok_or("there is nothing to redo")?;
                self.past.push(self.plan.clone());
                self.show(plan);
            }
            Action::Saved => {
                self.saved = self.plan.clone();
                self.version += 1;
            }
        }
        Ok(())
    }

    fn files(&self) -> Result<[(&str, &[u8]); 1], String> {
        let list = self
            .list
            .as_ref()
            .ok_or("a saved plan has no list: run `hadr serve` with the list, and apply the plan there")?;
        Ok([(&self.file, list)])
    }

    /// Imports the list with these choices, and applies the changes to it. If the changes were made for another import,
    /// `made_for` is the text of that scenario.
    fn imported(&self, choices: Choices, changes: &[Change], made_for: Option<String>) -> Result<Plan, String> {
        let imported = choices.import(&self.files()?).map_err(|refused| refused.error.to_string())?;
        let mut plan = Plan::new(&self.plan.name, imported.scenario, Some(choices));
        plan.changes = changes.into();
        if let Some(earlier) = made_for {
            plan = plan.converted(&earlier)?;
        }
        Ok(plan.replayed())
    }

    /// Makes a plan the current one, and keeps the previous one for undo. If the list is refused at present, the
    /// previous plan belongs to an earlier version of the file, and is not kept.
    fn advance(&mut self, plan: Plan) {
        if self.refusal.is_none() {
            self.past.push(self.plan.clone());
        }
        if self.past.len() > HISTORY {
            self.past.remove(0);
        }
        self.future.clear();
        self.show(plan);
    }

    /// Makes a plan the current one, and checks its text.
    fn show(&mut self, plan: Plan) {
        let opened = self.open(&plan.text);
        if let Ok(scenario) = &opened {
            self.inputs = scenario.inputs();
        }
        self.problem = opened.as_ref().err().cloned();
        self.unpublished = Unpublished { scenario: opened.ok(), answered: None };
        self.compared = None;
        self.refusal = None;
        self.plan = plan;
        self.version += 1;
    }

    fn open(&self, text: &str) -> Result<Live, String> {
        let text = if self.list.is_some() { as_imported(&self.file, text) } else { Cow::Borrowed(text) };
        Live::open(&self.file, text.as_bytes(), &self.settings).map_err(|error| error.to_string())
    }
}

/// Refuses changes that carry the text of a scenario, or that this release does not know.
fn check_without_text(changes: &[Change]) -> Result<(), String> {
    if changes.iter().any(|change| matches!(change.edit, Edit::Text { .. } | Edit::Unknown(_))) {
        return Err("a request can only answer, change a cell or set values: edit the text in the file".into());
    }
    Ok(())
}

fn have_same_edits(one: &[Change], other: &[Change]) -> bool {
    one.iter().map(|change| &change.edit).eq(other.iter().map(|change| &change.edit))
}

/// Merges the changes of a newly saved file with those of the page. `earlier` are the changes that the file had before.
fn merged(earlier: &[Change], in_page: &[Change], in_file: &[Change]) -> Vec<Change> {
    let reverted_in_page = without(earlier, in_page);
    let added_in_page = without(in_page, earlier);
    let added_in_file = without(in_file, earlier);
    let mut changes = without(in_file, &reverted_in_page);
    changes.extend(without(&added_in_page, &added_in_file));
    changes
}

/// Returns `changes` without `others`. Each of the `others` removes at most one change that has the same edit.
fn without(changes: &[Change], others: &[Change]) -> Vec<Change> {
    let mut rest = changes.to_vec();
    for other in others {
        if let Some(at) = rest.iter().position(|change| change.edit == other.edit) {
            rest.remove(at);
        }
    }
    rest
}
