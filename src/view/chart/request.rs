//! The options that all charts share.

use super::Format;
use super::slide::Slide;
use hadr_core::phrase::{correction_help, one_line, quote};
use hadr_core::spelling::{same_name, with_titles_as_names};
use hadr_results::Report;
use hadr_scenario::without_place;

/// Draws charts of a report, with one method for each kind. An error is a message for the user.
#[derive(Clone, Copy, Debug)]
#[must_use]
#[non_exhaustive]
pub struct Chart<'a> {
    pub(super) report: &'a Report,
    pub(super) format: Format,
    pub(super) title: Option<&'a str>,
    pub(super) of: Option<&'a str>,
    pub(super) page: Option<usize>,
}

impl<'a> Chart<'a> {
    /// Starts a chart of a report. A method such as [`timeline`](Self::timeline) draws it.
    pub fn new(report: &'a Report, format: Format) -> Self {
        Self { report, format, title: None, of: None, page: None }
    }

    /// Replaces the title that states the result.
    pub fn title(self, title: impl Into<Option<&'a str>>) -> Self {
        Self { title: title.into(), ..self }
    }

    /// Shows this objective, feature, user group or pool, instead of the one that decides.
    pub fn of(self, name: impl Into<Option<&'a str>>) -> Self {
        Self { of: name.into(), ..self }
    }

    /// Draws this one of the [`summary_pages`](Self::summary_pages), from 0, for a deck that has them all.
    #[doc(hidden)]
    pub fn page(self, page: usize) -> Self {
        Self { page: Some(page), ..self }
    }

    /// Whether `of` is this name.
    pub(super) fn is_of(&self, name: &str) -> bool {
        self.of.is_some_and(|of| {
            same_name(of, name) || same_name(&with_titles_as_names(of, self.report.service_titles()), name)
        })
    }

    /// Whether `of` is this pool, with or without its place.
    pub(super) fn is_of_pool(&self, pool: &str) -> bool {
        self.is_of(pool) || self.is_of(without_place(pool))
    }

    /// `about` says what is plotted.
    pub(super) fn slide(&self, title: String, about: &str) -> Slide {
        let mut slide = Slide::new(self.report, self.title.map_or(title, one_line), about);
        slide.has_own_title = self.title.is_some();
        slide
    }

    /// The error for an `of` that is none of these names.
    pub(super) fn unknown<'n>(&self, names: impl IntoIterator<Item = &'n str>) -> String {
        let name = self.of.unwrap_or_default();
        let mut known = Vec::new();
        for candidate in names.into_iter().map(|name| self.report.titled(name)) {
            if !known.contains(&candidate) {
                known.push(candidate);
            }
        }
        let help = if known.is_empty() {
            "leave out `--of`".into()
        } else {
            correction_help(name, known.iter().map(String::as_str))
        };
        format!("this chart has nothing named {}: {help}", quote(name))
    }
}
