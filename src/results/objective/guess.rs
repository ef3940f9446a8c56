//! Words the conditions which say that a verdict rests on a guessed value.
//!
//! A *guess* is a value that the scenario lists under `guessed`. There are two special cases. A *doubt* says that an
//! import may have misread a cell. A *requirement* is a shorter time that a proposed fix needs in place of the known
//! one. Views join several plain guesses into one sentence and list their values, so these conditions have typed data.

use super::remark::{Effect, Remark, RemarkData};
use crate::Assumption;
use crate::figure::amount::readable;
use hadr_core::phrase::{one_line, some_of, truncate};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The prefix of the path of a doubt, which is followed by its text.
pub const DOUBTS: &str = "doubts.";

/// The most guesses that a sentence names.
const NAMED: usize = 3;
/// The most columns that a guessed value takes.
const VALUE_WIDTH: usize = 24;

/// The data of a condition of the kind `guessed`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Guessed {
    pub value: String,
    /// Whether the guess could reverse the verdict. It cannot if the stated terms of a figure exceed the limit by
    /// themselves.
    pub is_decisive: bool,
    /// One of the scenario's `doubts`, or the reason with which an objective is marked as guessed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<String>,
    /// The time that the guess has replaced, which makes the guess a requirement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was: Option<String>,
}

impl RemarkData for Guessed {
    const KIND: &'static str = "guessed";
}

impl Guessed {
    /// Words the condition. `key` is the path that states the guess.
    pub fn remark(&self, key: String, line: Option<usize>) -> Remark {
        let remark = if let Some(was) = &self.was {
            Remark::of(self, Effect::Guess, format!("the result {}", requirement(&key, &self.value, was)))
        } else if let Some(doubt) = &self.doubt {
            let advice = if key.starts_with(DOUBTS) {
                "; once checked, remove that from `doubts`".into()
            } else {
                one_line(&format!("; once checked, remove `{key}` from `guessed`"))
            };
            Remark::of(self, Effect::Guess, one_line(doubt)).advise(&advice)
        } else {
            let statement = if self.is_decisive {
                "the verdict may rest on a guess"
            } else {
                "the result includes a guess, but the stated values alone exceed the limit"
            };
            let text = sentence(&[self.key_and_value(&key)], self.is_decisive);
            Remark { without_advice: Some(statement.into()), ..Remark::of(self, Effect::Guess, text) }
        };
        Remark { key, line, ..remark }
    }

    /// Formats the guess as its key followed by its value, for a list of guesses.
    fn key_and_value(&self, key: &str) -> String {
        one_line(&format!("`{key}` ({})", truncate(&self.value, VALUE_WIDTH)))
    }
}

impl Remark {
    /// Whether the remark is a condition on a guessed value. Any other condition is an open question.
    pub fn is_guess(&self) -> bool {
        self.kind == Guessed::KIND
    }

    /// Whether a condition could reverse its verdict.
    pub fn is_decisive(&self) -> bool {
        self.data.get("is_decisive") != Some(&Value::Bool(false))
    }

    /// Returns the [`Guessed::doubt`] of a guess.
    #[doc(hidden)]
    pub fn doubt(&self) -> Option<&str> {
        self.data.get("doubt")?.as_str()
    }

    /// Returns the words of a requirement, or `None` if the remark is not a guess that replaces a known time.
    #[doc(hidden)]
    pub fn requirement(&self) -> Option<String> {
        let guess = self.read::<Guessed>()?;
        Some(requirement(&self.key, &guess.value, &guess.was?))
    }
}

/// Words the guesses among some conditions: one clause for each doubt or requirement, and then one for all others.
pub(super) fn clauses(conditions: &[&Remark]) -> Vec<String> {
    let mut clauses = Vec::new();
    let mut values = Vec::new();
    let mut is_decisive = false;
    for condition in conditions {
        let Some(guess) = condition.read::<Guessed>() else { continue };
        if guess.doubt.is_some() || guess.was.is_some() {
            clauses.push(condition.text.clone());
        } else {
            values.push(guess.key_and_value(&condition.key));
            is_decisive |= guess.is_decisive;
        }
    }
    if !values.is_empty() {
        clauses.push(sentence(&values, is_decisive));
    }
    clauses
}

/// Returns one clause for several plain guesses, each given as its key and value.
fn sentence(values: &[String], is_decisive: bool) -> String {
    let where_listed = if values.len() > NAMED { " (see `--assumed`)" } else { "" };
    let named = some_of(values, NAMED) + where_listed;
    if is_decisive {
        let them = if values.len() > 1 { "them" } else { "it" };
        format!("the verdict may rest on the guessed {named}; once confirmed, remove {them} from `guessed`")
    } else {
        format!("the stated values alone exceed the limit, but the result includes the guessed {named}")
    }
}

/// Words a shortened time: `requires ERP to fail over in 20 min instead of 90 min, which is not tested`
pub fn requirement(path: &str, value: &str, was: &str) -> String {
    one_line(&format!("requires {}, which is not tested", required_value(path, value, was)))
}

/// Words a changed value: `ERP to fail over in 20 min instead of 90 min`. If there is no verb for the key, it names the
/// key.
pub fn required_value(path: &str, value: &str, was: &str) -> String {
    titled_required_value(path, value, was, |_| None)
}

/// Words a changed value as [`required_value`] does, with the title of a service in place of its name.
pub fn titled_required_value<'t>(
    path: &str,
    value: &str,
    was: &str,
    title: impl Fn(&str) -> Option<&'t str>,
) -> String {
    /// The last keys of a path, each with the verb for its value.
    const VERBS: [(&str, &str); 14] = [
        (".failover.takes", "fail over in"),
        (".failover.promotion", "fail over in"),
        (".failover.switchover", "switch over in"),
        (".restore", "be restored in"),
        (".failover.replication.asynchronous.lag", "replicate with a lag of"),
        (".data.throughput", "be copied at"),
        (".reschedule.start", "restart a guest in"),
        (".start", "start in"),
        (".notice", "react in"),
        (".decide", "decide in"),
        (".act", "act in"),
        (".call_in", "come in within"),
        (".response", "respond in"),
        (".bandwidth", "carry"),
    ];
    let value = readable(&short_form(value));
    let was = readable(was);
    if path == "assume.data.throughput" {
        return format!("data to be restored at {value} instead of {was}");
    }
    // Split a path such as `services.erp.failover.takes` into its section, the name of its entry, and the keys with a
    // verb.
    let (section, within_section) = path.split_once('.').unwrap_or_default();
    let within_section = within_section.trim_suffix(".duration");
    let name_and_verb = VERBS.iter().find_map(|(keys, verb)| Some((within_section.strip_suffix(keys)?, verb)));
    // A default, a copy and one place of an `in_each` have no simple name that could be the subject of the verb.
    let is_simple_name = |name: &str| section != "assume" && !name.contains(".copies.") && !name.contains(".in_each.");
    match name_and_verb {
        Some((name, verb)) if is_simple_name(name) => {
            let unquoted = name.strip_circumfix('"', '"').unwrap_or(name);
            let name = if section == "services" { title(unquoted).unwrap_or(unquoted) } else { unquoted };
            format!("{name} to {verb} {value} instead of {was}")
        }
        _ => format!("`{path}: {value}` instead of {was}"),
    }
}

/// Returns a guessed value for use in a sentence. `value` is in the full syntax of a scenario, such as
/// `{duration: 20 min}`, and the result has no keys or brackets: `20 min`.
pub(crate) fn short_form(value: &str) -> String {
    let inner = value.trim_start_matches("{like:").trim_start_matches("{duration:");
    inner.replace(['{', '}', '[', ']'], "").trim().into()
}

/// Returns the reason why a value is under `guessed`, if the scenario gives one.
pub fn guess_reason(guess: &Assumption) -> Option<&str> {
    /// The source of a guess that states none.
    const UNSTATED: &str = "marked as guessed";
    (guess.source != UNSTATED).then_some(&guess.source)
}
