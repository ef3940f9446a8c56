//! Reads the logs. If a column or a mapping is missing, it tries *remedies*, which are further options, so that the
//! error can suggest a command that would read the logs.

use super::files::Log;
use super::reader::LogRows;
use super::targets::{ExampleMap, Targets};
use crate::fit::options::{FitError, FitOptions, FitRefusal, FitRemedy};
use crate::fit::suggestion;
use crate::tabular::File;
use hadr_core::phrase::all;
use hadr_scenario::Scenario;

/// The incidents of all files, and the targets that they are mapped to.
pub(in crate::fit) struct MappedLog<'t> {
    pub log: Log<'t>,
    pub targets: Targets<'t>,
}

/// Reads all files. `name` is that of the scenario's file, for a suggested command.
pub(in crate::fit) fn read_logs<'t>(
    name: &str,
    scenario: &'t Scenario,
    files: &[File<'t>],
    options: &'t FitOptions,
) -> Result<MappedLog<'t>, FitError> {
    match read_mapped(scenario, files, options) {
        Ok(mapped) => Ok(mapped),
        Err(FitRefusal { error: FitError::Input(message), remedy: Some(remedy) }) => {
            let names: Vec<&str> = files.iter().map(|file| file.name).collect();
            let command = suggestion::command(name, &names, &completed(scenario, files, options.clone().with(remedy)));
            Err(FitError::Input(format!("{message}.\nIf these are the right columns, run:\n  {command}")))
        }
        Err(refusal) => Err(refusal.error),
    }
}

/// Reads the logs. It is an error if no row maps to a service.
fn read_mapped<'t>(
    scenario: &'t Scenario,
    files: &[File<'t>],
    options: &'t FitOptions,
) -> Result<MappedLog<'t>, FitRefusal> {
    let mut targets = Targets::new(scenario, options)?;
    let log = Log::read(files, &mut targets, options)?;
    if targets.all.is_empty() { Err(nothing_mapped(&log.rows, &targets)) } else { Ok(MappedLog { log, targets }) }
}

/// Returns the options with the remedy of each further error added, so that the suggested command does not fail again
/// at the next file, or for lack of a `--map`.
fn completed(scenario: &Scenario, files: &[File], mut options: FitOptions) -> FitOptions {
    /// The most remedies that are added, since each try reads the logs again.
    const TRIES: usize = 4;
    for _ in 0..TRIES {
        let Some(remedy) = read_mapped(scenario, files, &options).err().and_then(|refusal| refusal.remedy) else {
            break;
        };
        options = options.with(remedy);
    }
    options
}

fn nothing_mapped(rows: &LogRows, targets: &Targets) -> FitRefusal {
    let subjects: Vec<&str> =
        rows.unmapped.ranked().into_iter().filter(|subject| !subject.is_empty()).take(8).collect();
    let ExampleMap { pattern, target } = targets.example(subjects.first().copied().unwrap_or_default());
    let example = suggestion::map(&pattern, &target);
    let message = if subjects.is_empty() {
        format!("no row names a service: say which one was down, such as `{example}`")
    } else {
        format!(
            "no subject of the log is a service of the scenario: map them, such as `{example}`. The most frequent \
             are {}",
            all(&subjects)
        )
    };
    FitRefusal { error: FitError::Options(message), remedy: Some(FitRemedy::Map { pattern, target }) }
}
