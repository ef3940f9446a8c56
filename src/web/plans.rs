//! Changes a plan that the browser keeps.

use hadr::live::Plan;
use serde::de::DeserializeOwned;
use serde_json::json;
use wasm_bindgen::prelude::wasm_bindgen;

/// The plan after a step.
#[wasm_bindgen]
pub fn revise(plan: &str, step: &str) -> Result<String, String> {
    Ok(json!(parse::<Plan>(plan)?.after(parse(step)?)?).to_string())
}

/// The plan with its changes made again. They were made for the origin `earlier`.
#[wasm_bindgen]
pub fn replay(plan: &str, earlier: &str) -> Result<String, String> {
    Ok(json!(parse::<Plan>(plan)?.converted(earlier)?.replayed()).to_string())
}

/// The scenario with its answers, and the positions of its other changes.
#[wasm_bindgen]
pub fn comparison(plan: &str) -> Result<String, String> {
    Ok(json!(parse::<Plan>(plan)?.comparison()).to_string())
}

fn parse<T: DeserializeOwned>(json: &str) -> Result<T, String> {
    serde_json::from_str(json).map_err(|error| format!("the plan that this browser kept is damaged: {error}"))
}
