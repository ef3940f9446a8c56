//! What views need to know about the conditions of a verdict, which are guesses and open questions.
//!
//! An open question makes its verdict inconclusive. Before 0.12 it was a condition of a pass.

use super::guess::{self, Guessed};
use super::question::IS_DEFAULT;
use super::remark::{Remark, RemarkData};
use super::verdict::Verdict;
use crate::Metric;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The data of an open question on whether a product does worse than its profile. Views tell each such limit once.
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

    /// Whether one sentence can stand for this condition and that of another objective.
    #[doc(hidden)]
    pub fn is_shared_with(&self, other: &Self) -> bool {
        if self.is_guess() || self.data.contains_key(IS_DEFAULT) {
            self.key == other.key
                && self.is_decisive() == other.is_decisive()
                && self.is_on_data() == other.is_on_data()
        } else if self.effect.is_none() {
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

    fn is_on_data(&self) -> bool {
        self.otherwise.as_ref().is_some_and(|figure| figure.metric == Metric::DataLost)
    }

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
    /// A result saved before 0.13 has no such texts. Its guesses are worded from their data. If it has other conditions
    /// too, a single remark without an effect stands for all conditions and notes, and has the words of the `note`.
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

/// Returns the clauses of some conditions. The guesses come first, and most of them share one.
pub fn clauses(conditions: &[&Remark]) -> Vec<String> {
    let mut clauses = guess::clauses(conditions);
    for question in conditions.iter().filter(|condition| !condition.is_guess()) {
        clauses.push(question.text.clone());
    }
    clauses
}
