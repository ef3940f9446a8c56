//! Fits a model to incident logs, and simulates it before and after.

use crate::model::Model;
use hadr_core::checkpoint::digest_of;
use hadr_core::phrase::quote;
use hadr_input::fit::{self, FitOptions, History, earlier_outages, is_fitted_outage};
use hadr_results::Error;
use hadr_results::Report;
use hadr_results::studies::calibration::{Calibration, Fit};
use hadr_scenario::model::Service;
use hadr_scenario::without_place;

/// A scenario with the rates of an incident log.
#[derive(Debug)]
#[non_exhaustive]
pub struct Fitted {
    /// The text of the new scenario, as YAML.
    pub scenario: String,
    /// The new scenario, ready for further studies.
    pub model: Model,
    /// The simulation of `model`, with the fit in [`Report::calibration`].
    pub report: Report,
}

/// Fits a model to logs, each given by its name and its content. The second argument of `simulate` says whether only
/// the annual estimate is needed.
pub(crate) fn fit(
    model: &Model,
    logs: &[(&str, &[u8])],
    options: &FitOptions,
    seed: u64,
    simulate: &dyn Fn(&Model, bool) -> Result<Report, Error>,
) -> Result<Fitted, Error> {
    let mut history = History::read(model.name(), &model.design().scenario, logs, options, seed)?;
    let (name, text) = model.current_text()?;
    let scenario = fit::write(&name, &text, &mut history.calibration, &mut history.outages, options)?;
    let fitted = model.with_yaml(&scenario)?;
    check_settings(&fitted, &history.calibration)?;
    // The comparison shows what the scenario predicted by itself. So the outages of an earlier fit, which this fit
    // replaces, are removed first.
    let mut before = model.clone();
    for earlier in earlier_outages(&model.design().scenario, &history.calibration) {
        if let Ok(without) = before.set(&earlier.path(), "null") {
            before = without;
        }
    }
    let before = simulate(&before.without_variants(), true)?;
    let mut report = simulate(&fitted.clone().without_variants(), false)?;
    report.calibration = Some(history.compare(&before, &report));
    Ok(Fitted { scenario, model: fitted, report })
}

/// Refuses settings that replace a fitted value, since the figures after the fit would not be those of the log.
fn check_settings(fitted: &Model, calibration: &Calibration) -> Result<(), Error> {
    if fitted.settings().is_empty() {
        return Ok(());
    }
    let (name, text) = fitted.current_text()?;
    let written = Model::parse_variant(&name, text.as_bytes(), &fitted.design().name, &[])?;
    let rates = |service: &Service, fit: &Fit| match fit.fleet {
        Some(_) => digest_of(&service.failures),
        None => digest_of(&Vec::from_iter(service.outages.iter().filter(|(name, _)| is_fitted_outage(name)))),
    };
    for fit in calibration.fits.iter().filter(|fit| fit.rates.is_some()) {
        let is_replaced = |(name, service): (&String, &Service)| {
            let as_written = written.design().scenario.services.get(name);
            without_place(name) == fit.service
                && as_written.is_some_and(|written| rates(written, fit) != rates(service, fit))
        };
        if fitted.design().scenario.services.iter().any(is_replaced) {
            let service = quote(&fit.service);
            return Err(Error::Parameters(format!("a setting changes the fitted rates of {service}: leave it out")));
        }
    }
    Ok(())
}
