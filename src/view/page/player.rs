//! The script and the styles of the replay, whose sources are in `player/`.
//!
//! The sources are modules, so that their types can be checked. They are joined here into one script, in which all
//! share one scope, so that a build needs no bundler.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use maud::{DOCTYPE, Html, html};
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::sync::LazyLock;

/// The modules of the replay, each after those that it imports.
const MODULES: &[&str] = &[
    include_str!("player/dom.js"),
    include_str!("player/playback.js"),
    include_str!("player/units.js"),
    include_str!("player/axis.js"),
    include_str!("player/layout.js"),
    include_str!("player/cards.js"),
    include_str!("player/wires.js"),
    include_str!("player/diagram.js"),
    include_str!("player/timeline.js"),
    include_str!("player/lists.js"),
    include_str!("player/player.js"),
];
/// The modules that the page of `hadr serve` adds. `hadr.html` imports all but the last three.
const SERVED_MODULES: &[&str] = &[
    include_str!("player/requests.js"),
    include_str!("player/trying.js"),
    include_str!("player/pools.js"),
    include_str!("player/headline.js"),
    include_str!("player/verdicts.js"),
    include_str!("player/fields.js"),
    include_str!("player/rows.js"),
    include_str!("player/proposals.js"),
    include_str!("player/screen.js"),
    include_str!("player/change-list.js"),
    include_str!("player/columns.js"),
    include_str!("player/reading.js"),
    include_str!("player/questions.js"),
    include_str!("player/applications.js"),
    include_str!("player/gallery.js"),
    include_str!("player/frame.js"),
    include_str!("player/live.js"),
    include_str!("player/values.js"),
    include_str!("player/importing.js"),
    include_str!("player/guesses.js"),
    include_str!("player/record.js"),
    include_str!("player/workbench.js"),
    include_str!("player/server.js"),
    include_str!("player/served-plan.js"),
    include_str!("player/served.js"),
];
/// The fonts and the colors of the replay, and of the report around it.
pub(super) const THEME: &str = include_str!("theme.css");
const STYLES: &str = include_str!("player/player.css");
const LIVE_STYLES: &str =
    concat!(include_str!("player/live.css"), include_str!("player/estate.css"), include_str!("player/plan.css"));

static SCRIPT: LazyLock<String> = LazyLock::new(|| bundle(&[MODULES, &[include_str!("player/report.js")]].concat()));

/// Returns the part of a content security policy that lets the script of [`embed`] run.
pub(super) fn policy() -> String {
    allow(&SCRIPT)
}

/// Returns the markup that fills the element `#replay` with a player of this document.
pub(super) fn embed(document: &Value) -> Html {
    // Within a string of JSON, `<` could end the element.
    let data = document.to_string().replace('<', "\\u003c");
    html! {
        style { (Html::from_already_escaped_const(STYLES)) }
        script #replay-data type="application/json" { (Html::from_already_escaped(data)) }
        script { (Html::from_already_escaped(SCRIPT.to_string())) }
    }
}

/// Returns the page of `hadr serve`, which asks the server for all that it shows, and its content security policy.
pub fn live_page() -> (String, String) {
    let script = bundle(&[MODULES, SERVED_MODULES].concat());
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width";
                link rel="icon" href="data:,";
                title { "hadr" }
                style { (Html::from_already_escaped_const(THEME)) (Html::from_already_escaped_const(STYLES)) (Html::from_already_escaped_const(LIVE_STYLES)) }
            }
            body.live {
                div #replay {}
                noscript { "This page needs scripts. `hadr report` writes one that does not." }
                script { (Html::from_already_escaped(script.clone())) }
            }
        }
    };
    let policy = format!("style-src 'unsafe-inline'; img-src data:; connect-src 'self'; {}", allow(&script));
    (page.into_string(), policy)
}

/// Returns the directive that allows exactly this script, by its hash.
fn allow(script: &str) -> String {
    format!("script-src 'sha256-{}'", STANDARD.encode(Sha256::digest(script)))
}

/// Joins modules into one script. It leaves out imports, the word `export`, and the comments that begin a line.
fn bundle(modules: &[&str]) -> String {
    let mut script = String::from("\"use strict\";\n{\n");
    // An import may span several lines, and ends at a semicolon.
    let mut is_in_import = false;
    for line in modules.iter().flat_map(|module| module.lines()).map(str::trim) {
        let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
        if word == "import" {
            is_in_import = true;
        }
        let opens_comment_without_code = word == "/**" && (rest.is_empty() || rest.ends_with("*/"));
        let is_comment = matches!(word, "//" | "*" | "*/") || opens_comment_without_code;
        if !is_in_import && !is_comment && !line.is_empty() {
            script += if word == "export" { rest } else { line };
            script.push('\n');
        }
        if line.ends_with(';') {
            is_in_import = false;
        }
    }
    script + "}\n"
}
