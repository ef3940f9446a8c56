//! The engine of `hadr.html`, as WebAssembly. `page/engine.d.ts` declares its exports, which exchange JSON.
//!
//! The answers that the page shares with `hadr serve` are those of `hadr::live`. This crate adds what only the page
//! offers: opening files, importing, and help with editing.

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
