//! The engine of `hadr.html`, as WebAssembly. `page/engine.d.ts` declares its exports, which exchange JSON.
//!
//! The answers that the page shares with `hadr serve` are those of `hadr::live`. This crate adds what only the page
//! offers: opening files, importing, and help with editing.
//!
//! `session` holds a workspace in one worker, and runs its jobs in others. `files` recognizes and imports what a user
//! opens, `editing` serves the editor, and `changes` writes a change into the text of a scenario.
//!
//! Invariants:
//!
//! - A change is stated by its meaning, so it can be applied again to a corrected import.
//! - Each step of a change gives a new `revision` of the text, which is checked.

mod cells;
pub mod changes;
pub mod editing;
pub mod files;
mod guesses;
mod protection;
mod revision;
pub mod session;
mod targets;

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = reportPanic)]
    fn report_panic(message: &str);
}

/// A panic aborts, and would otherwise lose its message.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| report_panic(&panic.to_string())));
}
