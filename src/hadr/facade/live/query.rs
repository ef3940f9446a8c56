//! The parameters of a request.

use hadr_core::phrase::quote;
use hadr_scenario::Setting;

/// A design of the scenario, with the values that are being tried.
#[derive(Clone, Default)]
pub(super) struct Choice {
    pub variant: String,
    pub settings: Vec<Setting>,
}

impl Choice {
    /// Whether it is the baseline as the file has it. The variants are changes of that design only.
    pub fn is_plain_baseline(&self) -> bool {
        self.variant.is_empty() && self.settings.is_empty()
    }
}

/// The parameters of a request. All routes share `variant=NAME&set=PATH=VALUE&when=FAILURE`, of which `set` can be
/// repeated. The others belong to single routes.
#[derive(Default)]
pub(super) struct Query {
    pub choice: Choice,
    pub when: String,
    pub objective: String,
    /// The kind of a chart.
    pub kind: String,
    /// `designs=all`: whether a chart compares the designs of the file.
    pub compares_designs: bool,
    /// Whether the answer is a document on the whole result. The route sets this, and no parameter does.
    pub is_document: bool,
    /// `scope=applications`: only the table and the charts that need no whole study, or the fixes for the whole estate.
    pub is_of_applications: bool,
    /// `scope=candidates`: those fixes, before they are confirmed.
    pub is_of_candidates: bool,
    /// The application whose diagram is drawn.
    pub application: String,
    /// For the chart of before and after: the changes in words, one in each line.
    pub changes: Vec<String>,
}

impl Query {
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut query = Self::default();
        for (key, value) in form_urlencoded::parse(text.as_bytes()) {
            match &*key {
                "variant" => query.choice.variant = value.into(),
                "when" => query.when = value.into(),
                "objective" => query.objective = value.into(),
                "kind" => query.kind = value.into(),
                "designs" if value == "all" => query.compares_designs = true,
                "designs" => return Err("`designs` can only be `all`".into()),
                "scope" if value == "applications" => query.is_of_applications = true,
                "scope" if value == "candidates" => query.is_of_candidates = true,
                "scope" => return Err("`scope` can only be `applications` or `candidates`".into()),
                "application" => query.application = value.into(),
                "changes" => query.changes = value.lines().map(String::from).collect(),
                "set" => {
                    let invalid = |help| format!("{} is no setting: {help}", quote(&value));
                    query.choice.settings.push(value.parse().map_err(invalid)?);
                }
                _ => return Err(format!("unknown parameter {}", quote(&key))),
            }
        }
        Ok(query)
    }

    /// Returns the chosen failure, or `None` for the deciding one.
    pub fn failure(&self) -> Option<&str> {
        Some(&*self.when).filter(|name| !name.is_empty())
    }
}
