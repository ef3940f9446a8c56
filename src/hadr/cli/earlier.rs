//! Finds the earlier result with which the chart `changes` compares a design.

use super::answers::Answers;
use super::end::CommandError;
use super::input::saved_result;
use super::list::Input;
use super::options::{Sampling, Selection};
use super::supervise::analyze;
use hadr::{Analysis, Model, Report};

/// Reads the result in the file of `--before`, or simulates the scenario in it.
pub fn read(file: &str, answers: &Answers, sampling: &Sampling) -> Result<Report, CommandError> {
    result_of(file, &Input::read_earlier(file, answers)?, sampling)
}

/// Returns the saved result in `bytes`, or simulates their scenario without `-P` and `--variant`.
pub fn result_of(file: &str, bytes: &[u8], sampling: &Sampling) -> Result<Report, CommandError> {
    if let Some(report) = saved_result(file, bytes)? {
        return Ok(report);
    }
    let model = Model::parse_variant(file, bytes, "", &[])?;
    let mut study = sampling.study(&model);
    // The chart shows only verdicts.
    if !model.design().scenario.has_annual_objectives() {
        study = study.without_annual_estimate();
        if model.names_applications() {
            study = study.without_percentiles();
        }
    }
    analyze(study, &Analysis::Run)
}

/// Whether `-P` or `--variant` changes the design of the file.
pub fn is_changed(selection: &Selection) -> bool {
    selection.variant.is_some() || !selection.settings.is_empty()
}

/// Words the values of `-P`. A setting under `guessed` is left out, since such a mark has its own line on the slide.
pub fn changes(selection: &Selection) -> Vec<String> {
    let values = selection.settings.iter().filter(|setting| !setting.path.starts_with("guessed."));
    values.map(|setting| hadr_view::setting_text(&setting.path, &setting.value)).collect()
}
