//! Describes the annual estimate: downtime, its causes, the risk to data, and the precision.
//!
//! May use `format` and `failure`.

pub(crate) mod data_risk;
pub(crate) mod outages;
pub(crate) mod sampling;
pub(crate) mod year;
