//! Writes fitted values into the text of a scenario.
//!
//! A fit gives either the failure rate and repair time of a service's instances, or an outage of the whole service.
//!
//! `like`, variants and YAML anchors can carry an edit to other services, its *heirs*. So the scenario is read back
//! after each edit, and the edit is refused if the expanded designs differ in anything but the fitted values.
//!
//! Gray, hidden and destructive failure modes keep their rates, which add to the fitted rate.

use super::guessed::FittedValues;
use super::outages::{EarlierOutage, FIRST, FittedOutage, assign, earlier_outages};
use crate::fit::log::places;
use crate::fit::options::{FitError, FitOptions};
use hadr_core::phrase::{all, plural, quote};
use hadr_core::seconds::HOUR;
use hadr_core::value::Share;
use hadr_results::studies::calibration::{Calibration, Fit, FittedRates};
use hadr_scenario::edit::Source;
use hadr_scenario::edit::difference::{Difference, differences};
use hadr_scenario::model::{Rates, Service};
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Design, Document};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// In an entry of `sources`, this text precedes the rates that the first fit has replaced.
const REPLACES: &str = "; replaces ";
/// The keys that can state the rates of a failure mode.
const RATES: [&str; 4] = ["mtbf", "afr", "failures", "mttr"];
const NOT_AN_OBJECT: &str = "write the service out as an object";
const NO_NAMES: &str = "write `guessed` out as a list";

/// Returns the text of the scenario with the fitted values, and adds any warnings to `fits`. The `outages` stand for the
/// fits of whole services.
pub fn write(
    name: &str,
    text: &str,
    fits: &mut Calibration,
    outages: &mut [FittedOutage],
    options: &FitOptions,
) -> Result<String, FitError> {
    let mut warnings = Vec::new();
    let source = Source::new(name, text);
    if outages.iter().any(|outage| outage.services.len() > 1) {
        let services = source.names(&["services"]);
        assign(outages, &services.iter().flat_map(|service| source.names(&["services", service, "like"])).collect());
    }
    let mut source = without_earlier_outages(source, fits, outages, &mut warnings)
        .map_err(|reason| FitError::Input(format!("cannot remove an earlier fit from the scenario: {reason}")))?;
    for fit in &fits.fits {
        let Some(rates) = &fit.rates else { continue };
        let citation = citation(fit, fits, options);
        if fit.fleet.is_some() {
            source = edited(&source, fit, rates, &citation, &mut |edit| edit.rates(&mut warnings))?;
            continue;
        }
        let mut owned = Vec::from_iter((1..).zip(&*outages).filter(|(_, outage)| outage.owner() == fit.service));
        owned.sort_by_key(|(_, outage)| outage.name != FIRST);
        for &(number, outage) in &owned {
            let apply = &mut |edit: &Edit| edit.outage(outage, number, Share(fits.affected));
            source = edited(&source, fit, &outage.rates, &citation, apply)?;
        }
        // All its outages are written in other services, so only its citation is left.
        if owned.is_empty() {
            source = edited(&source, fit, rates, &citation, &mut |edit| edit.cite(edit.source, None))?;
        }
    }
    fits.warnings.extend(warnings);
    Ok(source.into_text())
}

/// Returns the result of an edit that writes some rates of a fit.
fn edited(
    source: &Source,
    fit: &Fit,
    rates: &FittedRates,
    citation: &str,
    apply: &mut dyn FnMut(&Edit) -> Result<Source, String>,
) -> Result<Source, FitError> {
    let mtbf = format_time(rates.mtbf, HOUR, "h");
    let mttr = format_repair_time(rates);
    let result = read(source)
        .and_then(|before| apply(&Edit { fit, source, before: &before, mtbf: &mtbf, mttr: &mttr, citation }));
    result.map_err(|reason| {
        FitError::Input(format!(
            "cannot write the fit of {} (`mtbf: {mtbf}, mttr: {mttr}`) into the scenario: {reason}",
            quote(&fit.target())
        ))
    })
}

/// Removes the outages of an earlier fit that none of the new `outages` overwrites.
fn without_earlier_outages(
    mut source: Source,
    fits: &Calibration,
    outages: &[FittedOutage],
    warnings: &mut Vec<String>,
) -> Result<Source, String> {
    let before = read(&source)?;
    // A fit adds an outage to a variant only in place of a shared one.
    for variant in &before.designs[1..] {
        for EarlierOutage { service, name, .. } in &earlier_outages(&variant.scenario, fits) {
            let path = ["what_if", &variant.name, "services", service, "outages", name];
            if name != FIRST && source.value(&path).is_some() {
                source = source.with(&path, "null").ok_or(NOT_AN_OBJECT)?;
            }
        }
    }
    let is_stale = |old: &EarlierOutage| !outages.iter().any(|new| new.name == old.name && new.owner() == old.service);
    let mut has_stale = false;
    for earlier in &earlier_outages(&before.designs[0].scenario, fits) {
        let EarlierOutage { service, name, left_out } = earlier;
        if !left_out.is_empty() {
            warnings.push(format!(
                "The earlier outage {} of {} is replaced, so fit the log of {} again.",
                quote(name),
                quote(service),
                all(left_out)
            ));
        }
        if is_stale(earlier) {
            has_stale = true;
            let values = FittedValues { service, values: vec![format!("outages.{name}")], owners: Vec::new() };
            source = values.unmark(&source, &before).ok_or(NO_NAMES)?;
            source = source.without_name(&["services", service, "outages"], name).unwrap_or(source);
        }
    }
    if has_stale
        && let Some(kept) = earlier_outages(&read(&source)?.designs[0].scenario, fits).into_iter().find(is_stale)
    {
        return Err(format!("{} inherits the outage {}: replace its `like`", quote(&kept.service), quote(&kept.name)));
    }
    Ok(source)
}

/// A failure mode of the fitted service, in one of its places.
#[derive(Clone, Copy)]
struct NamedMode<'s> {
    name: &'s str,
    rates: &'s Rates,
}

/// The text of a scenario after an edit, and the scenario that it states.
struct Edited {
    source: Source,
    document: Document,
}

/// The edit for one fit, with the scenario as it is before the edit. The text of an error follows the words "cannot
/// write the fit".
struct Edit<'e> {
    fit: &'e Fit,
    source: &'e Source,
    before: &'e Document,
    mtbf: &'e str,
    mttr: &'e str,
    citation: &'e str,
}

impl Edit<'_> {
    /// Returns the scenario with a fitted service-wide outage, which affects the share `fails` of the users. `number` is
    /// its position among all fitted outages.
    fn outage(&self, outage: &FittedOutage, number: usize, fails: Share) -> Result<Source, String> {
        // First try to keep the YAML aliases. That is not tried if the outage must also be marked as guessed.
        if self.fit.guessed.is_none()
            && let Ok(edited) = self.add_outage(self.source, outage, number, fails)
        {
            return Ok(edited);
        }
        let path = ["services", outage.owner(), "outages", &outage.name];
        self.add_outage(&self.source.with_aliases_written_out(&path), outage, number, fails)
    }

    /// Writes the outage into `source`, and refuses the edit if it changes anything else.
    fn add_outage(
        &self,
        source: &Source,
        outage: &FittedOutage,
        number: usize,
        fails: Share,
    ) -> Result<Source, String> {
        let service = outage.owner();
        let name = &*outage.name;
        let list = |names: &[String]| format!("[{}]", Vec::from_iter(names.iter().map(|name| scalar(name))).join(", "));
        let value = |also: &[String]| {
            let also = if also.is_empty() { String::new() } else { format!(", also: {}", list(also)) };
            format!("{{mtbf: {}, mttr: {}, fails: {fails}{also}}}", self.mtbf, self.mttr)
        };
        let path = ["services", service, "outages", name];
        let mut source = source.with(&path, &value(&outage.services[1..])).ok_or(NOT_AN_OBJECT)?;

        // A variant that removes some of the services keeps the outage for the others.
        let mut moved = BTreeMap::new();
        for Design { name: variant, scenario, .. } in &self.before.designs[1..] {
            let mut kept = outage.services.clone();
            kept.retain(|name| !places(scenario, name).is_empty());
            let Some((owner, also)) = kept.split_first() else { continue };
            let outages = ["what_if", variant, "services", owner, "outages"];
            if owner != service {
                let name = outage.name_in(owner, number);
                source = source.with(&[&outages[..], &[&*name]].concat(), &value(also)).ok_or(NOT_AN_OBJECT)?;
                moved.insert(variant, (owner.clone(), name));
            } else if kept.len() < outage.services.len() {
                source = source.with(&[&outages[..], &[name, "also"]].concat(), &list(also)).ok_or(NOT_AN_OBJECT)?;
            }
        }
        let is_intended = |difference: &Difference| {
            let (owner, name) = match moved.get(&difference.design.name) {
                Some((owner, name)) => (owner.as_str(), name.as_str()),
                None => (service, name),
            };
            difference
                .in_service()
                .is_some_and(|(changed, keys)| changed == owner && keys.starts_with(&["outages", name]))
        };

        let has_others = self.places().iter().any(|place| place.outages.keys().any(|other| other != name));
        let fitted = FittedValues {
            service,
            values: vec![format!("outages.{name}")],
            owners: if has_others { Vec::new() } else { vec!["outages".into()] },
        };
        let source = self.without_inherited_outage(source, &is_intended)?;
        let source = self.annotate(&source, &fitted, &format!("outages.{name}."), None)?;
        refuse_others(&differences(self.before, &read(&source)?), &is_intended)?;
        Ok(source)
    }

    /// Gives `outages: {}` to each other service that had no outages, and has inherited the fitted outage through
    /// `like`.
    fn without_inherited_outage(
        &self,
        mut source: Source,
        is_intended: &dyn Fn(&Difference) -> bool,
    ) -> Result<Source, String> {
        let found = differences(self.before, &read(&source)?);
        // The baseline has an empty name. Variants inherit an edit of the baseline, and need none of their own.
        let mut edited_in_baseline = BTreeSet::new();
        let mut edited = BTreeSet::new();
        for difference in found.iter().filter(|difference| !is_intended(difference)) {
            let Some((heir, keys)) = difference.in_service() else { continue };
            let Design { name: variant, scenario, .. } = difference.design;
            let has_inherited = heir != self.fit.service && keys.starts_with(&["outages"]);
            if !has_inherited || edited_in_baseline.contains(heir) {
                continue;
            }
            let had_no_outages = places(scenario, heir).iter().all(|place| place.outages.is_empty());
            if !had_no_outages || edited.contains(&(variant, heir)) {
                continue;
            }
            edited.insert((variant, heir));
            let owner: &[&str] = if variant.is_empty() { &[] } else { &["what_if", variant] };
            source = source.with(&[owner, &["services", heir, "outages"]].concat(), "{}").ok_or(NOT_AN_OBJECT)?;
            if variant.is_empty() {
                edited_in_baseline.insert(heir);
            }
        }
        Ok(source)
    }

    /// Returns the scenario with the fitted failure rate and repair time of the service's instances.
    fn rates(&self, warnings: &mut Vec<String>) -> Result<Source, String> {
        let service = &*self.fit.service;
        let mut modes = Vec::new();
        for place in self.places() {
            modes.extend(place.failures.iter().flatten().map(|(name, rates)| NamedMode { name, rates }));
        }
        let mode = logged_mode(&modes)?;
        let fitted = fitted_rates(service, mode, &modes);

        // The rates are written directly in the service if that is valid, and otherwise in the failure mode.
        let Edited { source, document: after } =
            self.write_rates(&[], &fitted).or_else(|_| self.write_rates(&["failures", mode], &fitted))?;

        let heirs = self.heirs_of_rates(&after, mode)?;
        if !heirs.is_empty() {
            warnings.push(format!(
                "The rates of {} are inherited by {}.",
                quote(service),
                all(heirs.iter().map(String::as_str))
            ));
        }
        warnings.extend(warn_of_own_rates(&after, service, mode));
        Ok(source)
    }

    /// Returns the other services whose rates have changed through `like`. It is an error if anything else has changed.
    fn heirs_of_rates(&self, after: &Document, mode: &str) -> Result<BTreeSet<String>, String> {
        let service = &*self.fit.service;
        let is_rate = |keys: &[&str]| matches!(keys, ["failures", name, "mtbf" | "mttr", ..] if *name == mode);
        let found = differences(self.before, after);
        let mut heirs = BTreeSet::new();
        for (name, keys) in found.iter().filter_map(Difference::in_service) {
            if is_rate(&keys) && name != service && self.is_heir(name) {
                heirs.insert(name.to_owned());
            }
        }
        refuse_others(&found, &|difference| {
            let Some((name, keys)) = difference.in_service() else { return false };
            is_rate(&keys) && (name == service || heirs.contains(name))
        })?;
        Ok(heirs)
    }

    /// Writes the fitted rates at the path `below` within the service, updates `guessed`, and cites the log.
    fn write_rates(&self, below: &[&str], fitted: &FittedValues) -> Result<Edited, String> {
        let owner = [&["services", &*self.fit.service], below].concat();
        let path_of = |key| [&owner[..], &[key]].concat();
        let topic = self.topic();
        let earlier_fit = self.before.designs[0].scenario.sources.iter().find(|text| text.starts_with(&topic));
        let mut source = self.source.clone();
        let mut stated = Vec::new();
        for key in RATES {
            let value = source.value(&path_of(key));
            // `failures` states a rate only as a scalar. An object or a list holds failure modes, and stays.
            if key == "failures" && value.as_ref().is_some_and(|value| value.starts_with(['{', '['])) {
                continue;
            }
            source = source.with_aliases_written_out(&path_of(key));
            if earlier_fit.is_none()
                && let Some(value) = value
            {
                stated.push(format!("{key}: {value}"));
                source = source.with_old_value_in_comments(&path_of(key));
            }
        }
        // `afr` and a scalar `failures` state the rate too, so `mtbf` replaces them.
        source = source.with_scalar_renamed(&path_of("afr"), "mtbf").ok_or(NOT_AN_OBJECT)?;
        source = source.with_scalar_renamed(&path_of("failures"), "mtbf").ok_or(NOT_AN_OBJECT)?;
        source = source.with(&path_of("mtbf"), self.mtbf).ok_or(NOT_AN_OBJECT)?;
        source = source.with(&path_of("mttr"), self.mttr).ok_or(NOT_AN_OBJECT)?;

        // The citation keeps the rates that the user had stated before the first fit.
        let replaced = match earlier_fit {
            Some(citation) => citation.rsplit_once(REPLACES).map(|(_, old)| old.to_owned()),
            None if stated.is_empty() => None,
            None => Some(stated.join(", ")),
        };
        let prefix: String = below.iter().map(|key| format!("{key}.")).collect();
        let source = self.annotate(&source, fitted, &prefix, replaced)?;
        Ok(Edited { document: read(&source)?, source })
    }

    /// Whether a service is `like` the fitted one in some design, directly or through others.
    fn is_heir(&self, name: &str) -> bool {
        let mut seen = BTreeSet::new();
        let mut pending = vec![name.to_owned()];
        while let Some(name) = pending.pop() {
            let mut parents = self.source.names(&["services", &name, "like"]);
            for variant in &self.before.designs[1..] {
                parents.extend(self.source.names(&["what_if", &variant.name, "services", &name, "like"]));
            }
            for parent in parents {
                if seen.insert(parent.clone()) {
                    pending.push(parent);
                }
            }
        }
        seen.contains(&self.fit.service)
    }

    /// Updates `guessed`, and cites the log in `sources`. `prefix` is the path from the service to its new `mtbf` and
    /// `mttr`, and `replaced` describes the rates that the scenario stated before.
    fn annotate(
        &self,
        source: &Source,
        fitted: &FittedValues,
        prefix: &str,
        replaced: Option<String>,
    ) -> Result<Source, String> {
        let mut source = fitted.unmark(source, self.before).ok_or(NO_NAMES)?;
        if let Some(reason) = &self.fit.guessed {
            let names = ["mtbf", "mttr"].map(|key| format!("{prefix}{key}"));
            source = fitted.mark(&source, &names, reason).ok_or(NO_NAMES)?;
        }
        self.cite(&source, replaced)
    }

    /// Cites the log in `sources`, together with the rates that the fit has `replaced`.
    fn cite(&self, source: &Source, replaced: Option<String>) -> Result<Source, String> {
        let topic = self.topic();
        let replaced = replaced.map_or_default(|old| format!("{REPLACES}{old}"));
        let cited = source.with_source(&topic, &format!("{topic} {}{replaced}", self.citation));
        cited.ok_or("`sources` is not a list".into())
    }

    /// Returns the text with which the citation begins. An earlier fit of the same service has the same text.
    fn topic(&self) -> String {
        format!("{} of {}: hadr fit", if self.fit.fleet.is_some() { "Failures" } else { "Outages" }, self.fit.service)
    }

    fn places(&self) -> Vec<&Service> {
        places(&self.before.designs[0].scenario, &self.fit.service)
    }
}

fn read(source: &Source) -> Result<Document, String> {
    source.read().map_err(|problems| format!("it would have errors\n{}", problems.render(false)))
}

/// Returns an error that names the differences that are not intended, if there are any.
fn refuse_others(found: &[Difference], is_intended: &dyn Fn(&Difference) -> bool) -> Result<(), String> {
    const NAMED: usize = 3;
    let others: Vec<&Difference> = found.iter().filter(|difference| !is_intended(difference)).collect();
    if others.is_empty() {
        return Ok(());
    }
    let named = all(others.iter().take(NAMED).map(|difference| difference.setting()));
    let more = if others.len() > NAMED { ", among others" } else { "" };
    Err(format!("it would also change {named}{more}: replace the `like` or the YAML alias that shares the value"))
}

/// Whether a failure mode is an outage that is noticed and keeps the data, which is what a log records.
fn is_plain(mode: &Rates) -> bool {
    mode.fails.is_none() && mode.tested.is_none() && !mode.destroys
}

/// Returns the name of the failure mode that the log's incidents are assumed to be: the only mode that [`is_plain`]
/// accepts. It is an error if there are several, since a log does not tell them apart.
fn logged_mode<'m>(modes: &[NamedMode<'m>]) -> Result<&'m str, String> {
    let plain: BTreeSet<&str> = modes.iter().filter(|mode| is_plain(mode.rates)).map(|mode| mode.name).collect();
    if plain.len() > 1 {
        return Err(format!("the log does not tell the failure modes {} apart: keep one", all(plain)));
    }
    Ok(plain.first().copied().unwrap_or("crash"))
}

/// Returns the paths of the values that a fit of this failure mode replaces.
fn fitted_rates<'s>(service: &'s str, mode: &str, modes: &[NamedMode]) -> FittedValues<'s> {
    let has_only_rates = |rates: &Rates| is_plain(rates) && rates.beta.is_none() && rates.repair.is_none();
    let mut owners = Vec::new();
    if modes.iter().all(|other| has_only_rates(other.rates)) {
        owners.push("failures".into());
    }
    if modes.iter().filter(|other| other.name == mode).all(|other| has_only_rates(other.rates)) {
        owners.push(format!("failures.{mode}"));
    }
    let values = ["mtbf", "afr", "mttr"].into_iter().flat_map(|key| [key.into(), format!("failures.{mode}.{key}")]);
    FittedValues { service, values: values.collect(), owners }
}

/// Returns warnings about the places and variants of a service that do not inherit the fitted rates.
fn warn_of_own_rates(after: &Document, service: &str, mode: &str) -> Vec<String> {
    // The rates of a design in all places of the service, as texts that can be compared.
    let rates = |design: &Design| -> BTreeSet<String> {
        let modes = places(&design.scenario, service).into_iter().map(|place| place.failures.as_ref()?.get(mode));
        modes.map(|mode| format!("{:?}", mode.map(|mode| (&mode.mtbf, &mode.mttr)))).collect()
    };
    let baseline = rates(&after.designs[0]);
    let has_own_rates = |design: &&Design| !rates(design).is_subset(&baseline);
    let variants: Vec<&str> = after.designs[1..].iter().filter(has_own_rates).map(|design| &*design.name).collect();
    let name = quote(service);
    let mut warnings = Vec::new();
    if baseline.len() > 1 {
        warnings.push(format!("Places of {name} that state their own rates keep them."));
    }
    if !variants.is_empty() {
        warnings.push(format!("Variants that state their own rates of {name} keep them: {}.", all(variants)));
    }
    warnings
}

/// Formats the repair time as a lognormal distribution, in minutes or in hours.
fn format_repair_time(rates: &FittedRates) -> String {
    let (unit_seconds, unit) = if rates.median < 5.0 * HOUR { (60.0, "min") } else { (HOUR, "h") };
    let median = format_time(rates.median, unit_seconds, unit);
    let mean = format_time(rates.mean, unit_seconds, unit);
    format!("{{lognormal: {{median: {median}, mean: {mean}}}}}")
}

/// Formats a time in a unit, with three or four significant digits. The MTBF is written as one number and not as its
/// interval, since a range there would bias the downtime.
fn format_time(seconds: f64, unit_seconds: f64, unit: &str) -> String {
    // Below 10, four digits would have three decimals, which could be misread as thousands.
    let decimals = if seconds < 10.0 * unit_seconds { 2 } else { 3 };
    let rounded: f64 = format!("{:.decimals$e}", seconds / unit_seconds).parse().unwrap_or_default();
    format!("{rounded} {unit}")
}

/// Describes the logs, the period and the filters of a fit, for the `sources` of the scenario.
fn citation(fit: &Fit, calibration: &Calibration, options: &FitOptions) -> String {
    let names =
        calibration.logs.iter().map(|log| Path::new(&log.name).file_name().unwrap_or_default().to_string_lossy());
    let Calibration { from, until, .. } = calibration;
    let mut text = format!("of {}, {}", names.collect::<Vec<_>>().join(" and "), plural(fit.outages, "outage"));
    if let Some(fleet) = fit.fleet {
        text += &format!(" of {}", plural(fleet as usize, "instance"));
    }
    text += &format!(" from {from} until {until}");
    for (word, filters) in [("where", &options.only), ("without", &options.skip)] {
        text.extend(filters.iter().map(|(column, values)| format!(", {word} {column}={}", values.join(","))));
    }
    text
}
