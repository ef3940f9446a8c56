//! Reads saved results.

use hadr_core::text::{HAS_NULL, decode};
use hadr_results::Error;
use hadr_results::{FormatVersion, Report};

/// Reads a result that was saved as JSON. `name` appears in errors.
pub fn read_report(name: &str, bytes: &[u8]) -> Result<Report, Error> {
    let text = decode(bytes);
    if text.contains('\0') {
        return Err(Error::Result { name: name.into(), reason: format!("it {HAS_NULL}") });
    }
    let report = match hadr_input::legacy::convert_result(&text) {
        Some(converted) => converted.map_err(|error| error.to_string()),
        None => hadr_results::from_json(&text).map_err(|error| {
            let damaged = || format!("{error}\nmake one with `hadr run FILE -o result.json`");
            FormatVersion::too_new(&text).unwrap_or_else(damaged)
        }),
    };
    report.map_err(|reason| Error::Result { name: name.into(), reason })
}
