//! The replies to an open question, such as "yes" and "no", each with what it would mean for the objective.

use super::held::Held;
use serde::{Deserialize, Serialize};

/// One way to answer an open question.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    /// The reply in a few words: `yes`.
    pub text: String,
    /// Whether this is what was simulated, so that the objective keeps its figure. Any other reply with a verdict has
    /// the figure in the question's `otherwise`.
    pub is_assumed: bool,
    /// The verdict with this reply, if the objective has no other open question. It is `None` if it is not known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Held>,
    /// The value of the [`Answer`](super::answer::Answer) that states this reply, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// What the author of the scenario can do to state this reply, apart from that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
}

impl Reply {
    /// Makes the reply that was simulated, and with which the objective is met.
    #[doc(hidden)]
    pub fn assumed(text: impl Into<String>) -> Self {
        Self { is_assumed: true, verdict: Some(Held::Met), ..Self::untried(text) }
    }

    /// Makes the reply that a challenge has tried, and with which the objective is missed.
    #[doc(hidden)]
    pub fn otherwise(text: impl Into<String>) -> Self {
        Self { verdict: Some(Held::Missed), ..Self::untried(text) }
    }

    /// Makes a reply whose result is not known.
    #[doc(hidden)]
    pub fn untried(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// Sets the value that the question's key has with this reply.
    #[doc(hidden)]
    pub fn value(self, value: impl Into<String>) -> Self {
        Self { value: Some(value.into()), ..self }
    }

    /// Sets the advice, which is a clause in the imperative.
    #[doc(hidden)]
    pub fn advise(self, advice: impl Into<String>) -> Self {
        Self { advice: Some(advice.into()), ..self }
    }
}
