//! What views need to know about the *conditions* of a verdict: the unconfirmed things that could reverse it.
//!
//! A condition is either a *guess*, which is a value that the scenario marks as guessed, or an *open question*, which
//! is something that the scenario does not say. An open question makes its verdict inconclusive. Before 0.12 it only
//! qualified a pass.

use super::guess::{self, Guessed};
use super::question::IS_DEFAULT;
use super::remark::{Remark, RemarkData};
use super::verdict::Verdict;
use crate::Metric;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The data of an open question on whether a known shortcoming of a product applies, which its profile does not model.
/// Views show each such shortcoming once.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ProductLimit {
    pub product: String,
    /// The label of the failure in which the limit applies.
    pub when: String,
    pub message: String,
    /// What to write for the key of the question.
    pub advice: String,
    pub source: String,
}

impl RemarkData for ProductLimit {
    const KIND: &'static str = "profile_limit";
}

impl Remark {
    /// Returns the label of the failure that would miss the objective, if an open question names one.
    #[doc(hidden)]
    pub fn failure(&self) -> Option<&str> {
        match self.data.get("when") {
            Some(when) => when.as_str(),
            None => self.otherwise.as_ref()?.when.as_deref(),
        }
    }

    /// Names an open question in a few words. A result saved before 0.13 has only its key.
    #[doc(hidden)]
    pub fn topic_or_key(&self) -> String {
        self.topic.clone().unwrap_or_else(|| format!("`{}`", self.key))
    }

    /// Whether one sentence can stand for both this condition and `other`, which belongs to another objective.
    #[doc(hidden)]
    pub fn is_shared_with(&self, other: &Self) -> bool {
        // A guess or a default is the same for all objectives that have its key, whatever their figures are.
        if self.is_guess() || self.data.contains_key(IS_DEFAULT) {
            self.key == other.key
                && self.is_guess() == other.is_guess()
                && self.is_decisive() == other.is_decisive()
                && self.is_on_data() == other.is_on_data()
        } else if self.effect.is_none() {
            // A result from before 0.13 has no effects, and its conditions are shared only if they are identical.
            self == other
        } else {
            self.kind == other.kind
                && self.subjects == other.subjects
                && self.key == other.key
                && self.answers == other.answers
                && self.data == other.data
                && self.other_value() == other.other_value()
                && self.failure() == other.failure()
        }
    }

    /// Whether the condition is about a data loss.
    fn is_on_data(&self) -> bool {
        self.otherwise.as_ref().is_some_and(|figure| figure.metric == Metric::DataLost)
    }

    /// Returns the value that the objective's figure would have if the condition did not hold.
    fn other_value(&self) -> Option<f64> {
        Some(self.otherwise.as_ref()?.value)
    }
}

impl Verdict {
    /// Whether only [`Verdict::note`] has the words of its open questions, as in a result saved before 0.13.
    #[doc(hidden)]
    pub fn has_unworded_questions(&self) -> bool {
        self.known_conditions().iter().any(|condition| condition.text.is_empty() && !condition.is_guess())
    }

    /// Returns the conditions as a view shows them, each with a text.
    ///
    /// A result saved before 0.13 has no such texts. If it has only guesses, they are worded from their data. Otherwise
    /// a single remark without an effect stands for all conditions and notes, and has the text of [`Verdict::note`].
    #[doc(hidden)]
    pub fn worded_conditions(&self) -> Cow<'_, [Remark]> {
        let conditions = self.known_conditions();
        if conditions.iter().all(|condition| !condition.text.is_empty()) {
            return Cow::Borrowed(conditions);
        }
        let mut worded = Vec::new();
        if self.has_unworded_questions() {
            worded.extend(self.note.clone().map(|text| Remark { text, ..Remark::default() }));
        } else {
            for condition in conditions {
                worded.extend(
                    condition.read::<Guessed>().map(|guess| guess.remark(condition.key.clone(), condition.line)),
                );
            }
        }
        Cow::Owned(worded)
    }
}

/// Returns the clauses that state some conditions. The guesses come first, and most of them share one clause.
pub fn clauses(conditions: &[&Remark]) -> Vec<String> {
    let mut clauses = guess::clauses(conditions);
    for question in conditions.iter().filter(|condition| !condition.is_guess()) {
        clauses.push(question.text.clone());
    }
    clauses
}
