//! The layers of the library and the program: which may import which, and that no files import each other in a cycle.
//!
//! An import counts for the file that defines the name, whichever re-export it goes through.

mod imports;

use imports::{Graph, Module};
use std::collections::BTreeSet;

/// Small modules that any layer may import. They import only each other.
const BASICS: &[&str] =
    &["draft", "graph", "numerals", "ordering", "phrase", "seconds", "spelling", "text", "wait_reason"];

/// Each layer, and the earlier ones that it may import.
const LAYERS: &[(&str, &[&str])] = &[
    ("checkpoint", &[]),
    ("scenario", &[]),
    ("event", &["scenario"]),
    ("sim", &["scenario", "event"]),
    ("results", &["scenario", "event"]),
    ("record", &["scenario", "event", "sim", "results"]),
    ("study", &["checkpoint", "scenario", "event", "sim", "results", "record"]),
    ("view", &["scenario", "results"]),
    ("cells", &["scenario"]),
    ("tabular", &["cells"]),
    ("fit", &["scenario", "results", "cells", "tabular"]),
    ("fix", &["scenario", "results"]),
    ("legacy", &["scenario", "results"]),
    ("import", &["scenario", "cells", "tabular", "legacy"]),
    ("facade", &["checkpoint", "scenario", "sim", "results", "record", "study", "view", "fit", "fix", "legacy"]),
];

/// The released wrappers of `results` that run trials. They are above `record`, and nothing imports them.
const RESULTS_COMPAT: [&str; 2] = ["results", "compat"];

#[test]
fn each_layer_imports_only_what_it_may() {
    let graph = Graph::of_sources();
    assert!(graph.imports().count() > 1000, "the imports were not found");
    assert!(graph.imports().filter(|(from, _)| from.layer() == "cli").count() > 100, "the program was not read");
    assert_eq!(forbidden_imports(&graph), [""; 0]);
}

#[test]
fn layers_import_only_earlier_layers() {
    for (position, (layer, allowed)) in LAYERS.iter().enumerate() {
        let earlier: Vec<&str> = LAYERS[..position].iter().map(|(name, _)| *name).collect();
        assert!(allowed.iter().all(|name| earlier.contains(name)), "{layer}");
    }
}

#[test]
fn no_files_import_each_other_in_a_cycle() {
    assert_eq!(files_on_cycles(&Graph::of_sources()), [""; 0]);
}

#[test]
fn an_import_is_found_through_re_exports_and_in_expressions() {
    let graph = Graph::new([
        ("results", "mod compat;\npub use compat::*;\npub struct Report;"),
        ("results::compat", "pub use crate::record::Goal;"),
        ("record", "mod goal;\npub use goal::Goal;"),
        ("record::goal", "pub struct Goal;"),
        ("sim", "pub fn run() {}"),
        ("view", "use crate::{results::{Goal as Target, Report}};\nfn f() { crate::sim::run() } // crate::record"),
    ]);
    assert_eq!(forbidden_imports(&graph), ["view imports record::goal", "view imports sim"]);
}

#[test]
fn a_cycle_through_a_re_export_is_found() {
    let graph = Graph::new([
        ("sim", "mod compat;\nmod data;\nmod user;"),
        ("sim::compat", "pub type Old = super::data::New;"),
        ("sim::data", "pub use super::compat::*;\npub struct New;"),
        ("sim::user", "use super::data::New;"),
    ]);
    assert_eq!(files_on_cycles(&graph), ["sim::compat", "sim::data"]);
}

fn forbidden_imports(graph: &Graph) -> Vec<String> {
    let forbidden = graph.imports().filter(|(from, to)| !is_allowed(from, to));
    forbidden.map(|(from, to)| format!("{from} imports {to}")).collect()
}

fn is_allowed(from: &Module, to: &Module) -> bool {
    if to.is_within(&RESULTS_COMPAT) {
        return from.is_within(&RESULTS_COMPAT) || from.contains(to);
    }
    if from.layer() == to.layer() || BASICS.contains(&to.layer()) {
        return true;
    }
    if from.is_within(&RESULTS_COMPAT) && ["sim", "record"].contains(&to.layer()) {
        return true;
    }
    LAYERS.iter().any(|(layer, allowed)| *layer == from.layer() && allowed.contains(&to.layer()))
}

/// A module and its own submodules are one unit, and may refer to each other.
fn files_on_cycles(graph: &Graph) -> Vec<String> {
    let mut edges: Vec<_> = graph.imports().filter(|(from, to)| !from.contains(to) && !to.contains(from)).collect();
    // An edge is on no cycle if nothing leads to its start, or nothing leaves its end.
    loop {
        let starts: BTreeSet<&Module> = edges.iter().map(|(from, _)| *from).collect();
        let ends: BTreeSet<&Module> = edges.iter().map(|(_, to)| *to).collect();
        let before = edges.len();
        edges.retain(|(from, to)| ends.contains(from) && starts.contains(to));
        if edges.len() == before {
            return starts.iter().map(ToString::to_string).collect();
        }
    }
}
