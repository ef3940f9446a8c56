//! Reads the files of other programs and of hadr 0.1: application lists, Terraform, Kubernetes, incident logs and
//! drill sheets. It knows nothing of the simulator, and runs no study.
//!
//! This crate is internal to `hadr`, and can change in any release.

mod cells;
pub mod drill;
pub mod fit;
pub mod import;
pub mod legacy;
mod tabular;
