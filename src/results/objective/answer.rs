//! The answers to an open question.

use hadr_scenario::edit::Line;
use serde::{Deserialize, Serialize};

/// A setting that settles an open question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    /// As for `-P`.
    pub path: String,
    pub value: String,
    /// What the same takes in the file. None unless that is YAML.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paste: Option<Line>,
}

impl Answer {
    /// Where it goes: the object of its line, or else its path.
    fn target(&self) -> &str {
        self.paste.as_ref().map_or(&self.path, |line| &line.within)
    }
}

/// ``write `standby: hot` or `standby: cold` in `services.db.failover` ``
pub(super) fn instruction(answers: &[Answer]) -> String {
    let mut clauses = Vec::new();
    for same in answers.chunk_by(|one, next| one.target() == next.target()) {
        let texts = same.iter().map(|answer| answer.paste.as_ref().map_or(&answer.value, |line| &line.text));
        let texts = Vec::from_iter(texts.map(|text| format!("`{text}`"))).join(" or ");
        let target = same[0].target();
        clauses.push(match same[0].paste {
            None => format!("set `{target}` to {texts}"),
            Some(_) if target.is_empty() => format!("write {texts} at the top level"),
            Some(_) => format!("write {texts} in `{target}`"),
        });
    }
    clauses.join(", or ")
}
