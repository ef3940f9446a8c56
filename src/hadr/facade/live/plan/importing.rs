//! Imports files with the choices of the import screen.

use hadr_input::import::{Imported, Options, Refused, import_in_page, survey};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The options of `hadr import`. A plan of an earlier release has fewer kinds.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Choices {
    sheets: Vec<String>,
    columns: Vec<(String, String)>,
    values: Vec<(String, String, String)>,
    ignored: Vec<String>,
    entries: Vec<String>,
    bandwidth: Option<String>,
    lost_site: Option<String>,
}

impl From<Options> for Choices {
    fn from(Options { sheets, columns, values, ignored, entries, bandwidth, lost_site, .. }: Options) -> Self {
        Self { sheets, columns, values, ignored, entries, bandwidth, lost_site }
    }
}

impl Choices {
    /// Imports files, and returns the `Imported` of `player/types.js`: the tables, and either the scenario or why there
    /// is none.
    pub fn try_on(&self, files: &[(&str, &[u8])]) -> Value {
        let mut answer = match self.import(files) {
            Ok(done) => json!({"scenario": done.scenario, "notes": done.notes, "warnings": done.warnings}),
            Err(refused) => {
                let Refused { error, still_valid } = *refused;
                json!({"error": error.to_string(), "still_valid": still_valid.map(Self::from)})
            }
        };
        answer["survey"] = survey(files, &self.options());
        answer
    }

    pub(super) fn import(&self, files: &[(&str, &[u8])]) -> Result<Imported, Box<Refused>> {
        import_in_page(files, &self.options())
    }

    fn options(&self) -> Options {
        let Self { sheets, columns, values, ignored, entries, bandwidth, lost_site } = self.clone();
        let mut options = Options::default();
        options.sheets = sheets;
        options.kept_columns = columns.len();
        options.columns = columns;
        options.values = values;
        options.ignored = ignored;
        options.lost_site = lost_site;
        options.entries = entries;
        options.bandwidth = bandwidth;
        options
    }
}
