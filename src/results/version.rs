//! The version of the result format.

use serde::{Deserialize, Serialize};

/// Rises when a reader of the previous version could misread a result. Older results still open.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "u32")]
#[non_exhaustive]
pub struct FormatVersion(u32);

impl FormatVersion {
    /// The version that this program writes.
    pub const CURRENT: Self = Self(3);

    /// Results of hadr 0.2 carry no version.
    pub(super) fn unmarked() -> Self {
        Self(2)
    }
}

impl Default for FormatVersion {
    fn default() -> Self {
        Self::CURRENT
    }
}

impl TryFrom<u32> for FormatVersion {
    type Error = String;

    fn try_from(version: u32) -> Result<Self, String> {
        let Self(current) = Self::CURRENT;
        if version > current {
            return Err(format!("result format {version} needs a newer hadr (this one reads up to format {current})"));
        }
        Ok(Self(version))
    }
}
