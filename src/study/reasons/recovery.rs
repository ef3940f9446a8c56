//! The reason of an RTO.

use super::deciding::DecidingTrial;
use crate::record::Goal;
use crate::results::reason::Reason;
use crate::study::trial::failure_study::FailureStudy;

pub(super) fn reason(_study: &FailureStudy, _goal: &Goal, _trial: Option<&DecidingTrial>) -> Option<Reason> {
    None
}
