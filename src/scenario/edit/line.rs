//! Finds the line that a user must write into a file to get the effect of a setting.

use super::Source;
use super::written::Form;
use crate::design::Design;
use crate::design::setting::Setting;
use crate::syntax::draft::scalar;
use crate::syntax::problem::Lines;
use serde::{Deserialize, Serialize};

/// A key with its whole value. It replaces any entry with that key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Line {
    /// The path of an object that the file has. Empty for the top level.
    #[serde(rename = "in")]
    pub within: String,
    pub text: String,
}

impl Line {
    /// Whether the line belongs to a variant.
    #[doc(hidden)]
    pub fn is_in_variant(&self) -> bool {
        self.within.starts_with("what_if.")
    }
}

impl Design {
    /// Returns the line that has the effect of a setting. Returns `None` if the design does not come from a YAML file,
    /// or if the setting cannot be written into that file.
    #[doc(hidden)]
    pub fn line_for(&self, setting: &Setting) -> Option<Line> {
        let original = self.source()?;
        let keys = original.edit(&self.name, setting)?.keys;
        let path = Vec::from_iter(keys.iter().map(String::as_str));
        let root = original.parse()?;
        // The line belongs in the deepest object on the path that the file already has.
        let is_object =
            |depth: &usize| root.resolve(&path[..*depth]).is_some_and(|value| matches!(value.form, Form::Object(_)));
        let depth = (0..path.len()).rfind(is_object)?;
        let edited = self.with_own_settings(original, &keys[..=depth]).edit(&self.name, setting)?.source;
        let text = format!("{}: {}", scalar(path[depth]), edited.value(&path[..=depth])?);
        Some(Line { within: path[..depth].join("."), text })
    }

    /// Returns the number of the line that has the last key of an object under `what_if`, such as a [`Line::within`].
    /// Returns `None` for any other path, for which there is [`Self::line`].
    #[doc(hidden)]
    pub fn line_in_variant(&self, path: &str) -> Option<usize> {
        if !path.starts_with("what_if.") {
            return None;
        }
        let source = self.source()?;
        let root = source.parse()?;
        let mut owner = &root;
        let mut rest = path;
        loop {
            // A name may contain dots, so the next key is the longest one that the file has.
            let mut ends = rest.match_indices('.').map(|(dot, _)| dot).chain([rest.len()]);
            let end = ends.rfind(|&end| owner.stated_entry(&rest[..end]).is_some())?;
            let entry = owner.stated_entry(&rest[..end])?;
            if end == rest.len() {
                return Some(Lines::of(&source.text).line(entry.key.range.start));
            }
            owner = entry.value;
            rest = &rest[end + 1..];
        }
    }

    pub(super) fn source(&self) -> Option<Source> {
        Some(Source { text: self.yaml.as_deref()?.into() })
    }

    /// Writes those settings of the design into the text that lie at or below `keys`. A line repeats the whole value
    /// there, and must not bring back what a setting has replaced.
    fn with_own_settings(&self, mut source: Source, keys: &[String]) -> Source {
        for setting in self.settings.iter().flat_map(Setting::leaves) {
            let variant = if setting.names_variant() { "" } else { &self.name };
            if let Some(edit) = source.edit(variant, &setting)
                && edit.keys.starts_with(keys)
            {
                source = edit.source;
            }
        }
        source
    }
}
