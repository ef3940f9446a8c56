//! Checks which failures hadr simulates for an objective, against a plain reference judge on generated designs.
//!
//! The judge shares the simulator with the product, and none of the code that selects failures. A disagreement is
//! shrunk, and saved as a scenario. A case is one design.

// The designs
pub mod designs;
pub mod generator;
mod keys;
mod tree;

// The judge
mod decision;
mod failures;
mod grid;
mod judge;
mod names;
mod objective;
mod observer;
mod outages;
mod phases;
mod script;
mod search;
mod simulation;
mod week;

// The comparisons
mod aborted_backups;
mod cases;
mod chains;
mod failed_attempts;
mod incidents;
mod lists;
mod long_durations;
mod mean_times;
mod planning;
mod random_trials;
mod relations;
mod services;
mod start_times;
mod terms;
mod worst_case;
mod worst_times;

// Running them
mod fault;
mod product;
mod sample;
mod shrink;
