//! The three levels of a proposed change.
//!
//! A [`DesignEdit`] is one concrete change, such as "run 4 instances of web". A [`Remedy`] is one idea at several
//! strengths: 4, 5 or 6 instances. A [`FixPlan`] combines remedies, and applies the strongest edit that each still has.
//! The search weakens a plan by removing edits from the end of a remedy.
//!
//! A *requirement* is a value that somebody has to achieve, such as a shorter restore, and cannot simply decide on.

use hadr_core::lists::distinct;
use hadr_core::phrase::some_of;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Assumption, Design, Setting};

/// The kind of change that a remedy takes, in the order in which an architect would consider it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Means {
    /// Something to configure.
    Setting,
    /// Something to build or to staff in the existing places.
    Addition,
    /// A new site or zone.
    Place,
    /// A time or a capacity, which may be out of reach.
    Requirement,
    /// An addition that helps only if some work that the file states also gets shorter.
    Conditional,
}

/// One change to a design: its settings, and the words that describe it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DesignEdit {
    /// What to change. It is empty if the edit is only a value to achieve.
    pub text: String,
    /// The value to achieve, as it follows the words "it passes with" or "it is INCONCLUSIVE with".
    pub requirement: Option<String>,
    /// The same requirement in plain words, without the keys of the scenario.
    pub words: Option<String>,
    /// Whether the requirement only has to be configured.
    pub is_configured: bool,
    /// Whether a stronger edit can do worse. For example, one more person can begin a long task too early, and be busy
    /// when an urgent task comes.
    pub can_backfire: bool,
    pub settings: Vec<Setting>,
    pub caveats: Vec<String>,
}

impl DesignEdit {
    pub fn new(text: String) -> Self {
        Self { text, ..Self::default() }
    }

    pub fn requiring(self, requirement: String) -> Self {
        Self { requirement: Some(requirement), ..self }
    }

    pub fn set(mut self, path: String, value: impl ToString) -> Self {
        self.settings.push(Setting { path, value: value.to_string() });
        self
    }

    /// Records the `old` value at a path that this edit changes. That marks the new value as a requirement, so that it
    /// stays a condition of the verdict. `path` must be in its long form.
    pub fn replacing(self, design: &Design, path: &str, old: &str) -> Self {
        // The value is marked as a requirement already.
        if design.former_value(path).is_some() {
            return self;
        }
        // In a list of applications, a guess that is replaced stays a guess. A required time would count even in the
        // best case, and so could turn an unproven application into a missed one.
        let is_guess = |(marked, guess): &(&str, Assumption)| *marked == path || guess.path == path;
        if design.scenario.is_list() && design.uses_of_guesses().iter().any(is_guess) {
            return self.guessing(path, &format!("required in place of a guess of {old}"));
        }
        self.set(mark_of(path) + ".was", scalar(old))
    }

    /// Marks the value at a path as a guess.
    pub fn guessing(self, path: &str, reason: &str) -> Self {
        self.set(mark_of(path), scalar(reason))
    }

    pub fn caveat(mut self, text: String) -> Self {
        self.caveats.push(text);
        self
    }
}

/// One idea for a fix, at several strengths.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Remedy {
    /// The alternative edits, from the mildest to the strongest.
    pub edits: Vec<DesignEdit>,
}

impl Remedy {
    pub fn new(edits: impl IntoIterator<Item = DesignEdit>) -> Self {
        Self { edits: edits.into_iter().collect() }
    }

    /// Returns the remedy with only its mildest edit. Returns `None` if the remedy has only one edit anyway, or is a
    /// requirement.
    pub fn mildest(&self) -> Option<Self> {
        let [first, _, ..] = &self.edits[..] else { return None };
        first.requirement.is_none().then(|| Self::new([first.clone()]))
    }

    /// Returns the means that the remedy takes, or `None` if it has no edit. `usual` is what its rule usually takes.
    pub fn means(&self, usual: Means) -> Option<Means> {
        let edit = self.edits.last()?;
        Some(if edit.requirement.is_some() && !edit.text.is_empty() {
            Means::Conditional
        } else if edit.settings.iter().any(|setting| setting.path.starts_with("places.")) {
            Means::Place
        } else {
            usual
        })
    }
}

/// A combination of remedies. Of each remedy, only the last edit applies.
#[derive(Clone, Debug, Default)]
pub(crate) struct FixPlan {
    pub remedies: Vec<Remedy>,
}

impl FixPlan {
    /// Returns the plan with one more remedy. Returns `None` if the remedy has no edit, or would overwrite a value that
    /// the plan sets and describes.
    pub fn with(&self, remedy: &Remedy) -> Option<Self> {
        let known = self.settings();
        let overwrites = |new: &Setting| known.iter().any(|old| old != new && overlap(&old.path, &new.path));
        if remedy.edits.last()?.settings.iter().any(overwrites) {
            return None;
        }
        Some(Self { remedies: self.remedies.iter().chain([remedy]).cloned().collect() })
    }

    /// Weakens each remedy to its mildest edit that still `suffices`, or drops the remedy if none is needed. The plan
    /// itself must suffice.
    pub fn relaxed(mut self, suffices: &mut dyn FnMut(&Self) -> bool) -> Self {
        for position in (0..self.remedies.len()).rev() {
            // The remedy suffices with its first `high` edits, and is assumed not to suffice with fewer than `low`. The
            // only remedy of a plan cannot be dropped, so it keeps at least one edit.
            let mut low = usize::from(self.remedies.len() == 1);
            let mut high = self.remedies[position].edits.len();
            let tries_each = self.remedies[position].edits.iter().any(|edit| edit.can_backfire);
            while low < high {
                // Most fixes are near the mild end, so the range is split at a third. If a stronger edit can do worse,
                // each edit is tried in turn.
                let middle = if tries_each { low } else { low + (high - low) / 3 };
                if suffices(&self.weakened(position, middle)) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            self = self.weakened(position, high);
        }
        self
    }

    /// Returns the plan with only so many of the first `edits` of one remedy. With 0, it drops that remedy.
    fn weakened(&self, position: usize, edits: usize) -> Self {
        let mut plan = self.clone();
        plan.remedies[position].edits.truncate(edits);
        plan.remedies.retain(|remedy| !remedy.edits.is_empty());
        plan
    }

    /// Returns up to `most` plans that are slightly stronger than this plan, the nearest first. This plan must be a
    /// weakened form of `full`. In each result, one remedy gets back some of the edits that it has in `full`.
    pub fn next_towards(&self, full: &Self, most: usize) -> Vec<Self> {
        let mut plans = Vec::new();
        for more in 1..=most {
            for (position, remedy) in self.remedies.iter().enumerate() {
                let whole = full.remedies.iter().find(|whole| whole.edits.starts_with(&remedy.edits));
                if let Some(edits) = whole.and_then(|whole| whole.edits.get(..remedy.edits.len() + more)) {
                    let mut plan = self.clone();
                    plan.remedies[position].edits = edits.to_vec();
                    plans.push(plan);
                }
            }
        }
        plans.truncate(most);
        plans
    }

    /// Returns the settings of the plan. They are followed by settings that keep the change from spreading to the
    /// entries that are `like` a changed entry.
    pub fn settings_for(&self, design: &Design) -> Vec<Setting> {
        let mut settings = self.settings();
        settings.extend(design.confining_settings(&settings).into_iter().map(|(_, setting)| setting));
        settings
    }

    fn settings(&self) -> Vec<Setting> {
        distinct(self.edits().flat_map(|edit| edit.settings.clone()))
    }

    pub fn caveats(&self, design: &Design) -> Vec<String> {
        let mut caveats = distinct(self.edits().flat_map(|edit| edit.caveats.clone()));
        let inheritors =
            distinct(design.confining_settings(&self.settings()).into_iter().map(|(inheritor, _)| inheritor));
        if !inheritors.is_empty() {
            caveats.push(format!(
                "the other settings keep `like` from passing the change on to {}",
                some_of(inheritors, 3)
            ));
        }
        caveats
    }

    pub fn changes(&self) -> Vec<String> {
        self.edits().map(|edit| edit.text.clone()).filter(|text| !text.is_empty()).collect()
    }

    pub fn requirements(&self) -> Vec<String> {
        self.edits().filter_map(|edit| edit.requirement.clone()).collect()
    }

    /// Describes all edits of the plan in one sentence.
    pub fn summary(&self) -> String {
        let mut clauses = self.changes();
        let mut required = Vec::new();
        for edit in self.edits() {
            match (&edit.words, &edit.requirement) {
                (Some(words), _) if edit.is_configured => clauses.push(words.clone()),
                (Some(text), _) | (None, Some(text)) => required.push(text.as_str()),
                (None, None) => {}
            }
        }
        if !required.is_empty() {
            clauses.push(format!("require {}", required.join(", and ")));
        }
        let mut sentence = clauses.join("; ");
        if let Some(first) = sentence.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        sentence
    }

    /// Returns whether the plan has a requirement that takes more than configuration.
    pub fn is_requirement(&self) -> bool {
        self.edits().any(|edit| edit.requirement.is_some() && !edit.is_configured)
    }

    /// Returns the edits that apply, which is the last of each remedy.
    fn edits(&self) -> impl Iterator<Item = &DesignEdit> {
        self.remedies.iter().filter_map(|remedy| remedy.edits.last())
    }
}

/// Returns the path of the entry under `guessed` that marks the value at `path`, such as `guessed."services.db.start"`.
fn mark_of(path: &str) -> String {
    let marked = path.replace(".in_each.", "@");
    // A quoted key cannot contain a quote. So if the path has a quoted name, the mark goes under the `guessed` of that
    // entry, with only the rest of the path.
    let entry_end = marked.rfind('"').and_then(|quote| Some(quote + marked[quote..].find('.')? + 1));
    let (entry, within) = marked.split_at(entry_end.unwrap_or(0));
    format!("{entry}guessed.\"{within}\"")
}

/// Returns whether two paths are the same, or one lies below the other.
pub(super) fn overlap(first: &str, other: &str) -> bool {
    first.split('.').zip(other.split('.')).all(|(key, other_key)| key == other_key)
}

/// Formats a name as a key of a setting's path, in quotes if it needs them.
pub(super) fn key(name: &str) -> String {
    if name.contains(['.', '=']) { format!("\"{name}\"") } else { name.into() }
}

/// Formats names as a YAML list.
pub(super) fn list(names: &[impl AsRef<str>]) -> String {
    format!("[{}]", names.iter().map(|name| scalar(name.as_ref())).collect::<Vec<_>>().join(", "))
}

/// Returns `stem` if that name is free, or else the first free one of `stem-2`, `stem-3` and so on.
pub(super) fn new_name(stem: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2..u32::MAX).map(|number| format!("{stem}-{number}"));
    std::iter::once(stem.to_owned()).chain(numbered).find(|name| !is_taken(name)).expect("a file has fewer names")
}
