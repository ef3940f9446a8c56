//! Keeps the `guessed` keys of a scenario true: a fitted value is no guess, unless the log may not be of outages.

use hadr_scenario::Document;
use hadr_scenario::edit::Source;
use hadr_scenario::syntax::draft::scalar;

const KEY: &str = "guessed";

/// The values of one service that a fit sets.
pub(super) struct FittedValues<'f> {
    pub service: &'f str,
    /// The paths below the service by which `guessed` can name them. Each stands for what is within it too.
    pub values: Vec<String>,
    /// The paths of objects that hold nothing else.
    pub owners: Vec<String>,
}

impl FittedValues<'_> {
    /// Removes the fitted values from the `guessed` of the service, and of the file.
    pub fn unmark(&self, source: &Source, before: &Document) -> Option<Source> {
        let service_path = ["services", self.service];
        let edited = self.unmark_in(source, &[], &self.prefix())?;
        let is_emptied = edited != *source && edited.names(&[KEY]).is_empty();
        let source = if is_emptied { edited.without_name(&[], KEY)? } else { edited };
        let source = self.unmark_in(&source, &service_path, "")?;
        let marks = self.marks(before);
        let wanted: Vec<String> = marks.iter().filter(|name| !self.covers(name)).cloned().collect();
        if wanted == marks {
            return Some(source);
        }
        // Without its own `guessed`, or beside it, the service may inherit one. Only a list replaces that.
        let path = ["services", self.service, KEY];
        let tidied = if source.names(&path).is_empty() { source.without_name(&service_path, KEY) } else { None };
        let list = format!("[{}]", wanted.iter().map(|name| scalar(name)).collect::<Vec<_>>().join(", "));
        let listed = source.with_aliases_written_out(&path).with(&path, &list);
        let is_right = |edited: &Source| edited.read().is_ok_and(|after| self.marks(&after) == wanted);
        [tidied, Some(source.clone()), listed].into_iter().flatten().find(is_right).or(Some(source))
    }

    /// Marks paths below the service as guessed.
    pub fn mark(&self, source: &Source, names: &[String], reason: &str) -> Option<Source> {
        let mark_in = |owner: &[&str], prefix: &str| {
            let path = [owner, &[KEY]].concat();
            let add =
                |source: Source, name: &String| source.with_name(&path, &format!("{prefix}{name}"), &scalar(reason));
            names.iter().try_fold(source.with_aliases_written_out(&path), add)
        };
        let warnings = |source: &Source| source.read().map_or(usize::MAX, |document| document.warnings.warnings());
        // A service that is `like` this one would inherit the mark of an outage that it lacks.
        let both = [mark_in(&["services", self.service], ""), mark_in(&[], &self.prefix())];
        both.into_iter().flatten().min_by_key(warnings)
    }

    /// `prefix` leads from `owner` to the service.
    fn unmark_in(&self, source: &Source, owner: &[&str], prefix: &str) -> Option<Source> {
        let path = [owner, &[KEY]].concat();
        let is_fitted = |name: &String| name.strip_prefix(prefix).is_some_and(|name| self.covers(name));
        let remove = |source: Source, name: String| source.with_aliases_written_out(&path).without_name(&path, &name);
        source.names(&path).into_iter().filter(is_fitted).try_fold(source.clone(), remove)
    }

    /// The paths below the service that the baseline marks.
    fn marks(&self, document: &Document) -> Vec<String> {
        let prefix = self.prefix();
        document.designs[0].guessed().filter_map(|guess| guess.path.strip_prefix(&prefix)).map(String::from).collect()
    }

    fn covers(&self, name: &str) -> bool {
        let is_within =
            |value: &String| name.strip_prefix(value).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
        self.values.iter().any(is_within) || self.owners.iter().any(|owner| owner == name)
    }

    fn prefix(&self) -> String {
        format!("services.{}.", self.service)
    }
}
