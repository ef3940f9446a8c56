//! Reads saved results.

use super::error::Error;
use crate::results::Report;

/// Reads a result that was saved as JSON. `name` appears in errors.
pub fn read_report(name: &str, bytes: &[u8]) -> Result<Report, Error> {
    serde_json::from_str(&crate::text::decode(bytes)).map_err(|error| Error::Result {
        name: name.into(),
        reason: format!("{error}\nmake one with `hadr run FILE -o result.json`"),
    })
}
