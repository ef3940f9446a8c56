//! Fits failure rates and service-wide outages to incident logs. `docs/dev/fit.md` describes the method.
//!
//! Each folder imports only those above it.
//!
//! | folder | job |
//! |---|---|
//! | `log` | turns CSV and JSON logs into incidents of the scenario's services |
//! | `edit` | writes fitted values into the text of the scenario |
//! | `estimate` | estimates rates from incidents, and compares them with the simulation |
//!
//! `options`, `pattern` and `suggestion` hold the user's options, match their patterns, and spell them for messages.

mod edit;
mod estimate;
mod log;
mod options;
mod pattern;
mod suggestion;

pub use edit::{EarlierOutage, FittedOutage, earlier_outages, is_fitted_outage, write};
pub use estimate::History;
pub use options::{FitError, FitOptions};
