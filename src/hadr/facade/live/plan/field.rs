//! The cells of an application that a page can edit.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Field {
    Tier,
    Protection,
    Work,
    Rto,
    Rpo,
    Lag,
    Interval,
    Needs,
}
