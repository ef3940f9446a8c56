//! An *open question* while a study is still running: something that the scenario does not say, and that could turn a
//! pass into a miss.
//!
//! A question becomes a [`Remark`] only when its verdict is final, because its text is not complete before. The figure
//! of an annual objective needs the annual estimate, and the line to paste for an answer is worth finding only if the
//! question remains. Meanwhile the question may be saved in a work directory.

use super::answer::{self, Answer};
use super::excluded::Excluded;
use super::held::Held;
use super::otherwise::Otherwise;
use super::remark::{Effect, Remark};
use super::reply::Reply;
use hadr_core::phrase::one_line;
use hadr_scenario::model::Accepted;
use serde::{Deserialize, Serialize};

/// The most subjects that the statement of a question names.
pub const NAMED: usize = 3;
/// The most subjects that the topic of a question names.
pub const NAMED_IN_TOPIC: usize = 2;
/// The key in the data of a remark under which [`OpenQuestion::is_default`] is stored.
pub(super) const IS_DEFAULT: &str = "is_default";

/// Something that the scenario leaves open, and under whose other reading a pass would be a miss.
///
/// The text of a question has four parts: [`Self::statement`], then [`Self::before_figure`] and the figure, then how to
/// write one of [`Self::values`], and last [`Self::advice`]. Reports show it as a table instead, from the words that
/// [`Self::asking`] adds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OpenQuestion {
    /// The kind, subjects, key, figure and data of the remark that the question becomes.
    pub facts: Remark,
    /// The question in a few words: "who recovers db".
    pub topic: String,
    /// What is assumed, for a reader who does not have the scenario.
    pub statement: String,
    /// What a reader who has the scenario gets in place of the `statement`.
    pub detailed_statement: Option<String>,
    /// The words between the statement and the figure: "; if it does not, ". Without them, no figure follows.
    pub before_figure: Option<String>,
    /// The values of the key, of which each settles the question.
    pub values: Vec<String>,
    /// The key that takes the `values`, if that is not the key in question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered_at: Option<String>,
    /// The item of `accepts` that settles the question. It is offered as the answer if there are no `values`.
    pub accepted_as: Option<Accepted>,
    /// What else settles the question. It begins with its punctuation: ", or else state its `in`".
    pub advice: String,
    /// Whether the question is about a default of the design, and so is the same for every objective that has it.
    pub is_default: bool,
    /// What the objective leaves out by definition. If this is set, the question becomes a note on a pass instead of a
    /// condition.
    pub excludes: Option<Excluded>,
}

impl OpenQuestion {
    /// Makes a question that has no words yet. `key` is the path that settles it.
    pub fn new(kind: &str, subjects: Vec<String>, key: String, otherwise: Option<Otherwise>) -> Self {
        let facts = Remark { kind: kind.into(), subjects, key, otherwise, ..Remark::default() };
        Self { facts, ..Self::default() }
    }

    /// Adds the question as it is put to the author, and its replies. The values of those become [`Self::values`].
    pub fn asking(mut self, question: impl AsRef<str>, replies: impl IntoIterator<Item = Reply>) -> Self {
        self.facts.question = Some(one_line(question.as_ref()));
        self.facts.replies = Vec::from_iter(replies);
        self.values.extend(self.facts.replies.iter().filter_map(|reply| reply.value.clone()));
        self
    }

    /// Adds a member to the data of the remark.
    pub fn with(self, name: &str, value: impl Serialize) -> Self {
        Self { facts: self.facts.with(name, value), ..self }
    }

    /// Adds each field of a struct to the data of the remark.
    pub fn with_all(self, fields: impl Serialize) -> Self {
        Self { facts: self.facts.with_all(fields), ..self }
    }

    /// Completes the sentence, and returns the question as a condition of its verdict.
    pub fn into_remark(mut self, line: Option<usize>, answers: Vec<Answer>) -> Remark {
        for reply in &mut self.facts.replies {
            // Without values, the only answer is `accepts`, which confirms what was simulated.
            if reply.is_assumed && self.values.is_empty() {
                reply.value = answers.first().map(|accepts| accepts.value.clone());
            }
            // A miss is known only from its figure.
            if !reply.is_assumed && reply.verdict == Some(Held::Missed) && self.facts.otherwise.is_none() {
                reply.verdict = None;
            }
        }
        let mut figure = String::new();
        if let (Some(before), Some(otherwise)) = (&self.before_figure, &self.facts.otherwise) {
            figure = format!("{before}{}", otherwise.clause());
        }
        let mut text = self.detailed_statement.unwrap_or_else(|| self.statement.clone()) + &figure;
        if !answers.is_empty() {
            text += &format!("; to settle it, {}", answer::instruction(&answers));
        }
        let remark = Remark {
            effect: Some(Effect::OpenQuestion),
            text: one_line(&(text + &self.advice)),
            without_advice: Some(one_line(&(self.statement + &figure))),
            topic: Some(one_line(&self.topic)),
            line,
            answers,
            ..self.facts
        };
        if self.is_default { remark.with(IS_DEFAULT, true) } else { remark }
    }
}
