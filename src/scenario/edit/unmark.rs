//! Finds the setting that confirms a guess, by taking its mark out of `guessed`.

use crate::design::Design;
use crate::design::setting::Setting;
use crate::syntax::draft::scalar;

/// A longer list is easier to edit than to replace.
const MOST_REMAINING: usize = 5;

impl Design {
    /// Returns a setting that replaces the `guessed` which marks a path with a list of its other marks.
    ///
    /// Returns `None` for a variant, if a setting changes the marks, for a mark that is inherited or not in a YAML file, and if the other marks are
    /// many or have reasons.
    #[doc(hidden)]
    pub fn unmarking(&self, path: &str) -> Option<Setting> {
        let has_other_marks = self.settings.iter().any(|setting| setting.to_string().contains("guessed"));
        if !self.name.is_empty() || has_other_marks {
            return None;
        }
        let source = self.source()?;
        let keys = Vec::from_iter(path.split('.'));
        for depth in 0..keys.len() {
            let list = [&keys[..depth], &["guessed"]].concat();
            let mark = keys[depth..].join(".");
            let mut others = source.names(&list);
            let Some(position) = others.iter().position(|name| *name == mark) else { continue };
            others.remove(position);
            let is_list = source.value(&list).is_some_and(|value| value.starts_with('['));
            if others.len() > MOST_REMAINING || !(is_list || others.is_empty()) {
                return None;
            }
            let others = Vec::from_iter(others.iter().map(|name| scalar(name)));
            return Some(Setting { path: list.join("."), value: format!("[{}]", others.join(", ")) });
        }
        None
    }
}
