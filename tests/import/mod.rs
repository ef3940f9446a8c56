//! `init`, `import`, and files of hadr 0.1.
//! The results and recovery times in `tests/fixtures/import/v01` were written by that release.

mod addresses;
mod appearance;
pub mod arithmetic;
mod attributes;
mod aws;
mod cells;
mod commands;
mod cycles;
mod data;
mod disasters;
mod entry;
mod estate;
mod first_answers;
mod fixes;
mod headers_and_cells;
mod joining;
mod kinds;
mod kubernetes;
mod last_tests;
mod layouts;
mod lists;
mod memory;
mod money;
mod old_results;
mod old_scenarios;
mod operators;
mod order;
#[cfg(feature = "charts")]
mod plans;
mod protections;
mod questions;
mod quorums;
mod readiness;
mod readings;
mod registers;
mod replicas;
#[cfg(feature = "charts")]
mod retyping;
mod robustness;
mod roles;
mod schedules;
mod scheduling;
mod sheets;
mod shorter_work;
mod sites_and_failovers;
mod states;
mod storage;
mod support;
mod tables;
mod teams;
mod terraform;
mod unmodeled;
mod unproven;
mod unread;
mod untested;
mod workbooks;
