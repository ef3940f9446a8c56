//! A checked scenario, or one design of it.

use super::{controls, plan};
use crate::model::Model;
use hadr_core::shell::{design_options, shell_file, shell_option};
use hadr_input::legacy;
use hadr_results::Error;
use hadr_scenario::{Problems, Setting, Severity};
use serde_json::Value;

/// A scenario that a page shows, or one design of it. It reads no file.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Live {
    model: Model,
}

impl Live {
    /// Parses a scenario. One of 0.1 is refused, since its conversion would read the files that it names.
    pub fn open(name: &str, bytes: &[u8], settings: &[Setting]) -> Result<Self, Error> {
        let text = hadr_core::text::decode(bytes);
        if legacy::is_marked(&text) {
            let mut problems = Problems::of(name).with_text(&text);
            let help =
                "convert a scenario with `hadr import FILE -o scenario.yaml`, or open a result with `hadr report`";
            problems.on_line(Severity::Error, 0, "a file of hadr 0.1 cannot be served", help);
            return Err(problems.into());
        }
        Ok(Self { model: Model::parse_with(name, bytes, settings)? })
    }

    /// Returns one design, as `--variant` and `-P` give it. The empty name is the baseline.
    pub(crate) fn select(&self, variant: &str, settings: &[Setting]) -> Result<Self, Error> {
        let model = self.model.variant(variant)?;
        Ok(Self { model: if settings.is_empty() { model } else { model.set_all(settings)? } })
    }

    /// Returns the model to simulate.
    pub fn model(&self) -> &Model {
        &self.model
    }

    /// Returns the title, the cells and the guesses that a page can edit, as JSON.
    pub fn inputs(&self) -> Value {
        plan::inputs(self.model.design())
    }

    /// Maps each path to the line that states it, or else to the line of the entry that would.
    pub(super) fn lines(&self, paths: &[String]) -> Value {
        let design = self.model.design();
        // An entry that only the defaults have, such as `assume`, is placed at the start of the file.
        let of_entry = |path: &str| design.line(path).filter(|line| *line > 1);
        let line = |path: &str| design.line_in_variant(path).or(design.locate(path).line).or_else(|| of_entry(path));
        paths.iter().filter_map(|path| Some((path, line(path)?))).collect()
    }

    /// Returns the name of each service with the line of its entry. The page reads each pair as an array.
    pub(super) fn service_lines(&self) -> Vec<(&str, usize)> {
        let design = self.model.design();
        let line = |name: &str| design.line(&format!("services.{name}"));
        design.scenario.shown_services().filter_map(|(name, _)| Some((name.as_str(), line(name)?))).collect()
    }

    /// Returns the values that the page offers to try, as JSON.
    pub(crate) fn controls(&self) -> Value {
        controls::all(&self.model)
    }

    /// Returns the command that prints the timeline of a failure of this design.
    pub(crate) fn command(&self, when: &str) -> String {
        let file = shell_file(self.model.name());
        let variant = Some(&*self.model.design().name).filter(|name| !name.is_empty());
        let settings: Vec<(String, String)> =
            self.model.settings().iter().map(|setting| (setting.path.clone(), setting.value.clone())).collect();
        let options = design_options(variant, &settings);
        let words = ["hadr run".into(), file].into_iter().chain(options).chain([shell_option("--timeline", when)]);
        words.collect::<Vec<_>>().join(" ")
    }

    /// Returns the HTML of the page, and the sources that its content security policy must allow.
    pub fn page() -> (String, String) {
        hadr_view::live_page()
    }
}
