//! Builds the applications from the tables that have been read.
//!
//! | file | job |
//! |---|---|
//! | `application`, `applications` | hold one application, and turn rows into them |
//! | `sites` | tells what lies in the own site of an application |
//! | `teams` | names the teams, and finds their sizes |
//! | `tier_targets` | finds the row that gives an application the target of its tier |
//! | `short_names`, `unlisted`, `dependencies` | resolve the names of callees, among applications or among imported services |
//! | `ranges` | lets a miss be certain if it holds at both ends of a range |
//! | `order`, `guesses` | sort the applications for their recovery, and hold their shared guesses |
//! | `evidence` | lets the last test replace a guess, or contradict the list |

pub(super) mod application;
pub(super) mod applications;
pub(super) mod dependencies;
pub(super) mod evidence;
pub(super) mod guesses;
pub(super) mod order;
pub(super) mod ranges;
mod short_names;
pub(super) mod sites;
pub(super) mod teams;
pub(super) mod tier_targets;
mod unlisted;
