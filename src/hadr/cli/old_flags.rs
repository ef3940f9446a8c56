//! Applies `hadr::legacy`'s translation of the command line, and keeps its process-wide settings.

use super::wildcards;
use hadr::legacy::{Arguments, Error, translate_arguments};
use std::sync::OnceLock;

static ARGUMENTS: OnceLock<Arguments> = OnceLock::new();

/// Call this once, before anything is printed.
pub fn read() -> Result<&'static Arguments, Error> {
    let arguments = translate_arguments(std::env::args_os().skip(1).flat_map(wildcards::expand))?;
    Ok(ARGUMENTS.get_or_init(|| arguments))
}

pub fn get() -> &'static Arguments {
    ARGUMENTS.get_or_init(Arguments::default)
}
