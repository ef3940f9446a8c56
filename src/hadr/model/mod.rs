//! [`Model`], a checked scenario that keeps its source, so that values can be changed and checked again.
//!
//! A file has several *designs*: the *baseline*, whose name is empty, and a *variant* for each entry under `what_if`. A
//! *setting* overrides one value, as `-P path=value` does. A change never edits a design in place: the source is read
//! again with the new settings.

mod failure_name;
pub(crate) mod parameter;

use hadr_core::phrase::correction_help;
use hadr_core::spelling::{displayed, respell, same_name};
use hadr_input::legacy::CurrentScenario;
use hadr_results::Error;
use hadr_results::failure::label::BASELINE;
use hadr_scenario::model::serialize::scenario_digest;
use hadr_scenario::{Design, Document, Problems, Selection, Setting};
use hadr_study::objective::names_applications;
use hadr_view::design_title;
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::Arc;
use std::{fmt, fs, slice};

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
    /// The number of settings, at the end of the list, that edit the selected design. Those before them edit the
    /// baseline.
    #[serde(default)]
    own_settings: usize,
    /// Whether the file has variants, and any of its designs is judged on the outages of sites. All designs are then
    /// judged that way, even if only one is selected, so that a design has the same verdict alone and beside the
    /// others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    covers_sites: bool,
}

/// A design with further settings, and the warnings on it.
pub(crate) struct DerivedDesign {
    pub design: Design,
    pub warnings: Problems,
}

/// A design that a search may try.
pub(crate) struct CandidateDesign {
    pub design: Design,
    /// The settings with which `--variant` and `-P` give the same design.
    pub settings: Vec<Setting>,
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
        Self::read(name, bytes, settings, None, false)
    }

    /// Reads one design with some values changed, as by `--variant` and `-P`. Only that design has to be valid. The
    /// empty name is the baseline.
    pub fn parse_variant(name: &str, bytes: &[u8], variant: &str, settings: &[Setting]) -> Result<Self, Error> {
        if settings.is_empty() {
            return Self::parse(name, bytes)?.variant(variant);
        }
        let selection = Selection { variant, after_variant: settings.len(), checked: settings.len() };
        Self::read(name, bytes, settings, Some(selection), Self::file_covers_sites(name, bytes, settings))
    }

    /// Returns [`Source::covers_sites`] for a file of which only one design will be read.
    fn file_covers_sites(name: &str, bytes: &[u8], settings: &[Setting]) -> bool {
        if hadr_scenario::variant_names(name, bytes).is_none_or(|variants| variants.is_empty()) {
            return false;
        }
        // The settings need not suit the other designs, so the file is read without them if they cause an error.
        let whole = Self::parse_with(name, bytes, settings).or_else(|_| Self::parse(name, bytes));
        whole.is_ok_and(|model| model.source.covers_sites)
    }

    /// Reads all designs of a file, or just the design that `only` selects. `covers_sites` is used only for a single
    /// design, and is computed when all are read.
    fn read(
        name: &str,
        bytes: &[u8],
        settings: &[Setting],
        only: Option<Selection<'_>>,
        covers_sites: bool,
    ) -> Result<Self, Error> {
        let current = CurrentScenario::new(name, bytes, settings)?;
        let names = || hadr_scenario::variant_names(&current.name, &current.bytes);
        let only = only
            .map(|only| Selection { variant: empty_if_baseline(only.variant, || names().unwrap_or_default()), ..only });
        let variant = only.map(|only| only.variant);
        let mut document = current.read(only).map_err(|problems| {
            if let Some(variant) = variant
                && !variant.is_empty()
                && let Some(names) = names()
                && !names.iter().any(|name| same_name(name, variant))
            {
                return unknown_variant(variant, names.iter().map(String::as_str));
            }
            problems.into()
        })?;
        let designs = &mut document.designs;
        let covers_sites = match only {
            Some(_) => covers_sites,
            None => designs.len() > 1 && designs.iter().any(Design::is_judged_on_sites),
        };
        if covers_sites {
            designs.iter_mut().for_each(Design::cover_only_site);
        }
        let source = Source {
            name: name.into(),
            text: hadr_core::text::decode(bytes).into_owned(),
            settings: settings.into(),
            variant: variant.map(String::from),
            own_settings: only.map_or(0, |only| only.after_variant),
            covers_sites,
        };
        Ok(Self { source, document: Arc::new(document), selected: 0 })
    }

    /// Returns a copy with one value changed, as by `-P path=value`. It edits the selected design. If none is selected,
    /// it edits the baseline, and variants still override it.
    pub fn set(&self, path: &str, value: impl ToString) -> Result<Self, Error> {
        self.set_all(&[Setting { path: path.into(), value: value.to_string() }])
    }

    /// Returns a copy with several values changed, which are checked together.
    pub fn set_all(&self, settings: &[Setting]) -> Result<Self, Error> {
        let own_settings = self.own_settings_after(settings.len());
        Source { settings: [&self.source.settings, settings].concat(), own_settings, ..self.source.clone() }.try_into()
    }

    /// Selects one `what_if` variant and leaves out the others. The empty name is the baseline, and so is `baseline`
    /// unless a variant has that name.
    pub fn variant(&self, name: &str) -> Result<Self, Error> {
        if self.source.own_settings > 0 {
            // The document holds only the design that was edited.
            return Source { variant: Some(name.into()), ..self.source.clone() }.try_into();
        }
        let names = || self.document.designs.iter().map(|design| &*design.name);
        let name = empty_if_baseline(name, || names().map(String::from).collect());
        let source = Source { variant: Some(name.into()), ..self.source.clone() };
        let respelled = respell(name, names());
        let selected =
            names().position(|known| known == respelled).ok_or_else(|| unknown_variant(name, names().skip(1)))?;
        Ok(Self { source, document: Arc::clone(&self.document), selected })
    }

    /// Keeps only the selected variant, or else the baseline.
    #[must_use]
    pub fn without_variants(mut self) -> Self {
        self.source.variant.get_or_insert_default();
        self
    }

    /// Returns the name of the model's file.
    pub fn name(&self) -> &str {
        &self.source.name
    }

    /// Returns the selected variant, or else the baseline.
    pub fn design(&self) -> &Design {
        &self.document.designs[self.selected]
    }

    /// Returns whether the model's objectives cover the outage of a site, even in a design that has just one site.
    pub(crate) fn covers_sites(&self) -> bool {
        self.source.covers_sites || self.design().is_judged_on_sites()
    }

    /// Returns whether the model's result will have a table of applications.
    #[doc(hidden)]
    pub fn names_applications(&self) -> bool {
        names_applications(&self.design().scenario)
    }

    /// Returns the selected variant, or else the baseline and all variants.
    pub fn designs(&self) -> &[Design] {
        if self.source.variant.is_some() { slice::from_ref(self.design()) } else { &self.document.designs }
    }

    /// Returns the warnings on what is valid, but probably not intended.
    pub fn warnings(&self) -> &Problems {
        &self.document.warnings
    }

    /// Returns the name and the text of the model's file, converted to the current scenario language.
    pub(crate) fn current_text(&self) -> Result<(String, String), Error> {
        let current = CurrentScenario::new(&self.source.name, self.source.text.as_bytes(), &[])?;
        Ok((current.name.into(), String::from_utf8_lossy(&current.bytes).into()))
    }

    /// Returns a model with the same settings and selection, applied to another text.
    pub(crate) fn with_yaml(&self, text: &str) -> Result<Self, Error> {
        let name = Path::new(&self.source.name).with_extension("yaml").to_string_lossy().into();
        Source { name, text: text.into(), ..self.source.clone() }.try_into()
    }

    /// Returns the text of the model's file, if that is YAML in the current scenario language.
    pub(crate) fn yaml(&self) -> Option<&str> {
        let Source { name, text, .. } = &self.source;
        let is_current = self.current_text().is_ok_and(|(_, current)| current == *text);
        (is_current && !hadr_scenario::is_json(name, text) && !hadr_scenario::is_imported(name, text)).then_some(text)
    }

    /// Reads the same file again, as `--variant` and `-P` would with only these settings.
    pub(crate) fn reread(&self, variant: Option<&str>, settings: &[Setting]) -> Result<Self, Error> {
        let Source { name, text, .. } = &self.source;
        match variant {
            Some(variant) if !settings.is_empty() => {
                let selection = Selection { variant, after_variant: settings.len(), checked: settings.len() };
                Self::read(name, text.as_bytes(), settings, Some(selection), self.source.covers_sites)
            }
            Some(variant) => Self::parse(name, text)?.variant(variant),
            None => Self::parse_with(name, text.as_bytes(), settings),
        }
    }

    /// Returns how many settings will edit the selected design after `added` more are appended. It is 0 if no design is
    /// selected.
    fn own_settings_after(&self, added: usize) -> usize {
        if self.source.variant.is_some() { self.source.own_settings + added } else { 0 }
    }

    /// Builds one design with further settings. It does not check that they have an effect, or that they suit the other
    /// variants.
    pub(crate) fn derive(&self, variant: &str, settings: &[Setting]) -> Result<Design, Problems> {
        self.build(settings, Selection { variant, after_variant: self.own_settings_after(settings.len()), checked: 0 })
    }

    /// Builds a design as [`Self::derive`] does, and returns its warnings too. An earlier setting with the same path as
    /// an added one is dropped, so that there is no warning that it was replaced.
    pub(crate) fn derive_with_warnings(&self, variant: &str, added: &[Setting]) -> Result<DerivedDesign, Problems> {
        let mut model = self.clone();
        let is_kept = |old: &Setting| added.iter().all(|new| !same_name(&new.path, &old.path));
        let Source { settings, own_settings, .. } = &mut model.source;
        *own_settings = settings.iter().rev().take(*own_settings).filter(|old| is_kept(old)).count();
        settings.retain(is_kept);
        model.build_with_warnings(
            added,
            Selection { variant, after_variant: model.own_settings_after(added.len()), checked: 0 },
        )
    }

    /// Returns the values that have been changed since the file was read.
    #[doc(hidden)]
    pub fn settings(&self) -> &[Setting] {
        &self.source.settings
    }

    /// Returns those of [`Self::settings`] that a report lists.
    #[doc(hidden)]
    pub fn reported_settings(&self) -> Vec<Setting> {
        reported_settings(self.settings())
    }

    fn build(&self, added: &[Setting], selection: Selection<'_>) -> Result<Design, Problems> {
        Ok(self.build_with_warnings(added, selection)?.design)
    }

    fn build_with_warnings(&self, added: &[Setting], selection: Selection<'_>) -> Result<DerivedDesign, Problems> {
        let Source { name, text, settings, .. } = &self.source;
        let settings = [settings, added].concat();
        let Document { mut designs, warnings } =
            CurrentScenario::new(name, text.as_bytes(), &settings)?.read(Some(selection))?;
        // A document has at least one design.
        let mut design = designs.swap_remove(0);
        if self.source.covers_sites {
            design.cover_only_site();
        }
        Ok(DerivedDesign { design, warnings })
    }

    /// Builds a design as [`Self::derive`] does, but without the settings that the variant overrides or has no use for.
    pub(crate) fn candidate(&self, variant: &str, settings: &[Setting]) -> Result<CandidateDesign, Problems> {
        if self.applies_settings_last()
            && let Ok(design) = self.build_checked(variant, settings, settings.len())
        {
            return Ok(CandidateDesign { design, settings: settings.into() });
        }
        let design = self.derive(variant, settings)?;
        let are_all_effective = settings.is_empty()
            || self.build_checked(variant, settings, settings.len()).is_ok_and(|built| is_same(&built, &design));
        if are_all_effective {
            return Ok(CandidateDesign { design, settings: settings.into() });
        }
        let kept = self.effective_settings(variant, settings, &design);
        Ok(CandidateDesign { design: self.derive(variant, &kept)?, settings: kept })
    }

    /// Builds a design with further settings. The last `checked` of them apply after the variant's changes, and are
    /// refused if they have no effect.
    fn build_checked(&self, variant: &str, settings: &[Setting], checked: usize) -> Result<Design, Problems> {
        let after_variant = self.own_settings_after(settings.len()).max(checked);
        self.build(settings, Selection { variant, after_variant, checked })
    }

    /// Returns the settings that have an effect on a variant. `design` is that variant with all the `settings`.
    fn effective_settings(&self, variant: &str, settings: &[Setting], design: &Design) -> Vec<Setting> {
        let mut kept = Vec::new();
        for (position, setting) in settings.iter().enumerate() {
            let before = &settings[..position];
            let after = &settings[position + 1..];
            // Moves a setting to the end, where it applies after the variant and is checked for an effect.
            let build_with_last =
                |last: &Setting| self.build_checked(variant, &[before, after, slice::from_ref(last)].concat(), 1);
            if build_with_last(setting).is_ok_and(|built| is_same(&built, design)) {
                kept.push(setting.clone());
                continue;
            }
            let is_same_with = |replacement: &[Setting]| {
                self.derive(variant, &[before, replacement, after].concat()).is_ok_and(|built| is_same(&built, design))
            };
            let is_overridden = is_same_with(&[]);
            if is_overridden {
                continue;
            }
            // A variant that overrides some keys of an object inherits the other keys, so the setting is reduced to
            // the inherited keys.
            let inherited = setting.without_needless_keys(&|smaller| is_same_with(slice::from_ref(smaller)));
            if build_with_last(&inherited).is_ok() {
                kept.push(inherited);
            }
        }
        kept
    }

    /// Returns whether [`Self::derive`] treats further settings as `--variant` and `-P` do. That is so if a variant is
    /// selected, since they then apply after it, or if there are no variants and no earlier settings.
    fn applies_settings_last(&self) -> bool {
        self.source.variant.is_some() || (self.document.designs.len() == 1 && self.source.settings.is_empty())
    }

    /// Returns the rates and times that the file or a setting states for the selected design.
    pub(crate) fn stated(&self) -> Vec<Setting> {
        let Source { name, text, settings, own_settings, .. } = &self.source;
        let Ok(CurrentScenario { name, bytes, settings, .. }) = CurrentScenario::new(name, text.as_bytes(), settings)
        else {
            return Vec::new();
        };
        let (inherited, after_variant) = settings.split_at(settings.len().saturating_sub(*own_settings));
        let variant = &self.design().name;
        let changes =
            if variant.is_empty() { Vec::new() } else { hadr_scenario::stated_by_variant(&name, &bytes, variant) };
        let mut stated = hadr_scenario::stated_inputs(&name, &bytes);
        for setting in inherited.iter().chain(&changes).chain(after_variant).filter(|setting| is_input(setting)) {
            let setting = setting.with_mtbf();
            // A setting replaces the earlier values at its path and below it.
            let replaced = displayed(&setting.path) + ".";
            stated.retain(|earlier| !(displayed(&earlier.path) + ".").starts_with(&replaced));
            stated.push(setting);
        }
        // A variant may also remove a value, or replace the object that holds it. A value is still in force if setting
        // it again changes nothing.
        let is_in_force = |setting: &Setting| {
            self.derive(variant, slice::from_ref(setting)).is_ok_and(|design| is_same(&design, self.design()))
        };
        stated.retain(|setting| variant.is_empty() || is_in_force(setting));
        stated
    }
}

/// Returns whether two designs describe the same system and study.
pub(crate) fn is_same(first: &Design, other: &Design) -> bool {
    scenario_digest(&first.scenario) == scenario_digest(&other.scenario)
}

/// Returns the empty name in place of the name that tables give the baseline, unless one of the `variants` has that
/// name. Any other name is returned as it is.
fn empty_if_baseline(name: &str, variants: impl FnOnce() -> Vec<String>) -> &str {
    let is_baseline = name == design_title(BASELINE) && variants().iter().all(|variant| variant != name);
    if is_baseline { "" } else { name }
}

fn unknown_variant<'n>(name: &str, known: impl Iterator<Item = &'n str>) -> Error {
    Error::UnknownVariant { name: name.into(), help: correction_help(name, known) }
}

/// Returns whether a setting describes the system, rather than the question asked of it.
fn is_input(setting: &Setting) -> bool {
    !["objectives", "incidents", "study", "guessed"].iter().any(|section| setting.path.starts_with(section))
}

impl TryFrom<Source> for Model {
    type Error = Error;

    fn try_from(source: Source) -> Result<Self, Error> {
        let Source { name, text, settings, variant, own_settings, covers_sites } = &source;
        let read = |only| Self::read(name, text.as_bytes(), settings, only, *covers_sites);
        match variant {
            Some(variant) if *own_settings > 0 => {
                read(Some(Selection { variant, after_variant: *own_settings, checked: *own_settings }))
            }
            Some(variant) => read(None)?.variant(variant),
            None => read(None),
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

/// Returns the settings that a report lists. The seed and the sample sizes are left out: a report states its own, and a
/// work directory can extend them.
pub(crate) fn reported_settings(settings: &[Setting]) -> Vec<Setting> {
    const OF_SAMPLING: [&str; 4] =
        ["study.seed", "study.year.trials", "study.year.precision", "study.incidents.trials"];
    settings.iter().filter(|setting| !OF_SAMPLING.contains(&&*setting.path)).cloned().collect()
}
