//! Parses the arguments, and gives tips for a value that starts with a hyphen, and for a second table.

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, FromArgMatches};
use hadr_core::shell::shell_word;
use std::ffi::OsString;

const JOIN_TABLES: &str = "to read several tables as one list, use hadr import FILE... -o plan.yaml, and run that";

/// Parses the arguments. It exits after a usage error, or after printing the help.
pub fn arguments<T: FromArgMatches>(mut command: Command, words: &[OsString]) -> T {
    let matches = command.try_get_matches_from_mut(std::env::args_os().take(1).chain(words.iter().cloned()));
    matches.and_then(|matches| T::from_arg_matches(&matches)).unwrap_or_else(|mut error| {
        let tip = attached(&error, words, &command)
            .map(|attached| format!("to pass a value that starts with a hyphen, use {attached}"))
            .or_else(|| is_second_table(&error, words).then(|| JOIN_TABLES.to_owned()));
        if let Some(tip) = tip {
            error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
        }
        error.exit()
    })
}

/// Splits `NAME=VALUE` into its two sides.
pub fn pair(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.trim().into(), value.trim().into())).ok_or("the `=` is missing")
}

/// Returns `--option=value` if clap took the value of an option for a short flag. Clap's own tip, `--`, would end the
/// options.
fn attached(error: &clap::Error, words: &[OsString], command: &Command) -> Option<String> {
    let Some(ContextValue::String(flag)) = error.get(ContextKind::InvalidArg) else { return None };
    if error.kind() != ErrorKind::UnknownArgument || flag.starts_with("--") {
        return None;
    }
    words.array_windows().find_map(|[word, next_word]| {
        let option = word.to_str()?;
        let value = next_word.to_str().filter(|value| value.starts_with(flag.as_str()))?;
        takes_value(command, option.strip_prefix("--")?).then(|| format!("{option}={}", shell_word(value)))
    })
}

/// Whether `hadr run` was given a table after its file.
fn is_second_table(error: &clap::Error, words: &[OsString]) -> bool {
    let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidArg) else { return false };
    error.kind() == ErrorKind::UnknownArgument
        && words.first().is_some_and(|command| command == "run")
        && [".csv", ".tsv", ".xlsx", ".ods", ".md"].iter().any(|extension| word.to_lowercase().ends_with(extension))
}

fn takes_value(command: &Command, long: &str) -> bool {
    command.get_arguments().any(|option| option.get_long() == Some(long) && option.get_action().takes_values())
        || command.get_subcommands().any(|subcommand| takes_value(subcommand, long))
}
