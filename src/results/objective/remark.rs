//! The [`Remark`], which holds everything that a result says beside its figures: the conditions and the notes of a
//! verdict, and the findings on a design.
//!
//! The code that finds a remark also words it. A view selects remarks by their [`Effect`], and shows their text. If a
//! view also reads the data of some kind of remark, that kind has a struct that implements [`RemarkData`]. Other kinds
//! need no type, so a result from any release keeps its remarks, even of kinds that this release no longer produces.

use super::answer::Answer;
use super::otherwise::Otherwise;
use super::reply::Reply;
use crate::readable::known;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Something that qualifies a verdict, a figure or a design.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Remark {
    /// The name by which a program recognizes the remark: `deep_check`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub kind: String,
    /// What the remark means for the result. Results saved before 0.13 have none.
    #[serde(default, deserialize_with = "known", skip_serializing_if = "Option::is_none")]
    pub effect: Option<Effect>,
    /// The remark for people, with any advice, and without a capital or a period. It is empty for the notes and
    /// conditions of results saved before 0.13, whose words are in [`Verdict::note`](crate::Verdict::note).
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
    /// The remark for a reader who does not have the scenario, if that differs from `text`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_advice: Option<String>,
    /// An open question in a few words: `who recovers db`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// An open question as it is put to the author of the scenario: `Is the standby db running?` Results saved before
    /// 0.13 have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<String>,
    /// The replies to that question.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replies: Vec<Reply>,
    /// The services or features that the remark is about, the worst first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subjects: Vec<String>,
    /// The path of the key that settles the remark. It is empty if no key does.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub key: String,
    /// The line of that key, or of the entry that would state it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
    /// The figure that the objective would have if the open question had another answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<Otherwise>,
    /// Any one of these settings settles an open question. There are none if only the user knows the value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<Answer>,
    /// The other members of the JSON object, which depend on the `kind`. Times are in seconds.
    #[serde(flatten)]
    pub data: Map<String, Value>,
}

/// What a [`Remark`] means for the result that has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Effect {
    /// The scenario leaves something open that could reverse a pass, so the verdict is inconclusive.
    OpenQuestion,
    /// The verdict involves a value that the scenario marks as a guess.
    Guess,
    /// The verdict holds only if people act as the remark says.
    Condition,
    /// The verdict leaves something out.
    NotCovered,
    /// The figure rests on something that is not in the scenario.
    Assumed,
    /// The remark says why the verdict or its figure is what it is.
    Reason,
    /// The design has a weakness.
    Finding,
    /// The finding can mean that any verdict is wrong.
    Doubt,
    /// The finding is about something that no objective counts, so only the full report shows it.
    Detail,
    /// The finding is for programs, since the table of failures tells people the same.
    Repetition,
    /// An annual estimate is less reliable than it looks.
    Caveat,
}

/// The data of a kind of [`Remark`] that a view reads. It must serialize as an object, and its fields must not have the
/// names of those of [`Remark`].
pub trait RemarkData: Serialize + DeserializeOwned {
    /// The [`Remark::kind`] that has this data.
    const KIND: &'static str;
}

impl Remark {
    /// Makes a remark that has no advice and no data yet.
    #[doc(hidden)]
    pub fn new(kind: &str, effect: Effect, statement: impl Into<String>) -> Self {
        Self { kind: kind.into(), effect: Some(effect), text: statement.into(), ..Self::default() }
    }

    /// Makes a remark from which [`Remark::read`] gets `data` back.
    #[doc(hidden)]
    pub fn of<T: RemarkData>(data: &T, effect: Effect, statement: impl Into<String>) -> Self {
        Self::new(T::KIND, effect, statement).with_all(data)
    }

    /// Appends what the author of the scenario can do. `advice` begins with its punctuation: "; add capacity".
    #[doc(hidden)]
    pub fn advise(mut self, advice: &str) -> Self {
        if !advice.is_empty() {
            self.without_advice.get_or_insert_with(|| self.text.clone());
            self.text += advice;
        }
        self
    }

    /// Adds a member to [`Remark::data`]. An infinite number becomes `null`.
    #[doc(hidden)]
    pub fn with(mut self, name: &str, value: impl Serialize) -> Self {
        self.data.insert(name.into(), to_value(value));
        self
    }

    /// Adds each field of a struct to [`Remark::data`].
    #[doc(hidden)]
    pub fn with_all(mut self, fields: impl Serialize) -> Self {
        let Value::Object(fields) = to_value(fields) else { unreachable!("a struct is saved as an object") };
        self.data.extend(fields);
        self
    }

    /// Returns the data of the remark as a `T`, or `None` if the remark is of another kind.
    #[doc(hidden)]
    pub fn read<T: RemarkData>(&self) -> Option<T> {
        if self.kind == T::KIND { T::deserialize(&self.data).ok() } else { None }
    }

    /// Returns the text without any advice, for a reader who does not have the scenario.
    pub fn statement(&self) -> &str {
        self.without_advice.as_deref().unwrap_or(&self.text)
    }
}

fn to_value(value: impl Serialize) -> Value {
    serde_json::to_value(value).expect("the data of a remark is made of text and numbers")
}

impl Effect {
    /// Puts the name of the effect before a clause, if views show that name: `not covered: site east`.
    #[doc(hidden)]
    pub fn label(self, clause: &str) -> String {
        match self {
            Self::OpenQuestion => format!("open question: {clause}"),
            Self::Guess | Self::Condition => format!("condition: {clause}"),
            Self::NotCovered => format!("not covered: {clause}"),
            Self::Assumed => format!("assumed: {clause}"),
            Self::Reason | Self::Finding | Self::Doubt | Self::Detail | Self::Repetition | Self::Caveat => {
                clause.into()
            }
        }
    }
}
