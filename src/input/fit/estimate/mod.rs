//! Estimates failure rates and repair times from the incidents that `log` reads. It knows nothing of CSV or JSON.
//!
//! `history` selects the period and fits each target with `statistics`, and `notes` adds the warnings. `parts` finds
//! the outages that services share, and `users` compares the logged downtime with the simulated one.

mod history;
mod notes;
mod parts;
mod statistics;
mod users;

pub use history::History;
