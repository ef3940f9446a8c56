//! A checked scenario, with its source, so that values can be changed and checked again.

use super::error::Error;
use crate::legacy::Current;
use crate::phrase::instead;
use crate::scenario::{self, Design, Document, Problems, Setting};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::Arc;
use std::{fmt, fs};

/// A valid scenario with its variants.
///
/// ```
/// let model = hadr::Model::load("scenarios/one-pool.yaml")?;
/// assert!(model.set("services.web.instances", 5).is_ok());
/// let error = model.set("services.wbe.instances", 5).unwrap_err();
/// assert!(error.to_string().contains("did you mean `web`?"));
/// # Ok::<(), hadr::Error>(())
/// ```
#[derive(Clone, Serialize, Deserialize)]
#[serde(into = "Source", try_from = "Source")]
#[non_exhaustive]
pub struct Model {
    source: Source,
    document: Arc<Document>,
    /// The position of the selected design in `document`.
    selected: usize,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Source {
    name: String,
    text: String,
    settings: Vec<Setting>,
    variant: Option<String>,
}

impl Model {
    /// Reads a scenario file, in YAML or JSON.
    pub fn load(path: impl AsRef<Path>) -> Result<Self, Error> {
        let path = path.as_ref();
        let bytes = fs::read(path).map_err(|source| Error::Read { path: path.into(), source })?;
        Self::parse(&path.to_string_lossy(), bytes)
    }

    /// Reads a scenario from memory. `name` appears in errors. A scenario of hadr 0.1 is converted, with a warning.
    pub fn parse(name: &str, bytes: impl AsRef<[u8]>) -> Result<Self, Error> {
        Self::parse_with(name, bytes.as_ref(), &[])
    }

    /// Reads a scenario with some values changed. Only the changed scenario has to be valid.
    pub fn parse_with(name: &str, bytes: &[u8], settings: &[Setting]) -> Result<Self, Error> {
        let document = Arc::new(Current::new(name, bytes, settings)?.read()?);
        let text = crate::text::decode(bytes).into_owned();
        Ok(Self {
            source: Source { name: name.into(), text, settings: settings.into(), variant: None },
            document,
            selected: 0,
        })
    }

    /// A copy with one value changed, as by `-P path=value`. Variants still override it.
    pub fn set(&self, path: &str, value: impl ToString) -> Result<Self, Error> {
        self.set_all(&[Setting { path: path.into(), value: value.to_string() }])
    }

    /// A copy with several values changed, which are checked together.
    pub fn set_all(&self, settings: &[Setting]) -> Result<Self, Error> {
        Source { settings: [&self.source.settings, settings].concat(), ..self.source.clone() }.try_into()
    }

    /// Selects one `what_if` variant and leaves out the others. The empty name is the baseline.
    pub fn variant(&self, name: &str) -> Result<Self, Error> {
        let names = || self.document.designs.iter().map(|design| &*design.name);
        let unknown = || Error::UnknownVariant { name: name.into(), help: instead(name, names().skip(1)) };
        let selected = names().position(|own| own == name).ok_or_else(unknown)?;
        let source = Source { variant: Some(name.into()), ..self.source.clone() };
        Ok(Self { source, document: Arc::clone(&self.document), selected })
    }

    /// Keeps only the selected variant, or else the baseline.
    #[must_use]
    pub fn without_variants(mut self) -> Self {
        self.source.variant.get_or_insert_default();
        self
    }

    /// The name of its file.
    pub fn name(&self) -> &str {
        &self.source.name
    }

    /// The selected variant, or else the baseline.
    pub fn design(&self) -> &Design {
        &self.document.designs[self.selected]
    }

    /// The selected variant, or else the baseline and all variants.
    pub fn designs(&self) -> &[Design] {
        if self.source.variant.is_some() { std::slice::from_ref(self.design()) } else { &self.document.designs }
    }

    /// What is valid, but probably not intended.
    pub fn warnings(&self) -> &Problems {
        &self.document.warnings
    }

    /// One design with further settings, whether or not they suit the other variants.
    pub(super) fn derive(&self, variant: &str, settings: &[Setting]) -> Result<Design, Problems> {
        let Source { name, text, settings: own, .. } = &self.source;
        let settings = [own, settings].concat();
        let current = Current::new(name, text.as_bytes(), &settings)?;
        scenario::read_design(&current.name, &current.bytes, &current.settings, variant)
    }

    /// The rates and times that the file or a setting states.
    pub(super) fn stated(&self) -> Vec<Setting> {
        let Source { name, text, settings, .. } = &self.source;
        let Ok(Current { name, bytes, settings, .. }) = Current::new(name, text.as_bytes(), settings) else {
            return Vec::new();
        };
        let mut stated = scenario::stated(&name, &bytes);
        for setting in settings.iter().filter(|setting| setting.is_input()) {
            stated.retain(|own| own.path != setting.path && !own.path.starts_with(&format!("{}.", setting.path)));
            stated.push(setting.clone());
        }
        stated
    }
}

impl Setting {
    /// Whether it describes the system, rather than the question asked of it.
    fn is_input(&self) -> bool {
        !["objectives", "incidents", "study"].iter().any(|section| self.path.starts_with(section))
    }
}

impl TryFrom<Source> for Model {
    type Error = Error;

    fn try_from(source: Source) -> Result<Self, Error> {
        let model = Self::parse_with(&source.name, source.text.as_bytes(), &source.settings)?;
        match source.variant {
            Some(name) => model.variant(&name),
            None => Ok(model),
        }
    }
}

impl From<Model> for Source {
    fn from(model: Model) -> Self {
        model.source
    }
}

impl fmt::Debug for Model {
    fn fmt(&self, to: &mut fmt::Formatter) -> fmt::Result {
        to.debug_tuple("Model").field(&self.source).finish()
    }
}
