//! Released names that have been replaced, or have moved.

mod outcome;
mod years;

pub use crate::goal::Goal;
#[doc(hidden)]
pub use hadr_record::{Counted, Figures, Key, Of, TrialRecord, UserGroupRecord, acts, figures, given};
pub use outcome::*;
pub use years::*;

#[deprecated(note = "renamed to `TrialRecord`")]
#[doc(hidden)]
pub type History = TrialRecord;

#[deprecated(note = "renamed to `UserGroupRecord`")]
#[doc(hidden)]
pub type Went = UserGroupRecord;
