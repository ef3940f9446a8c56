//! The engine's part in opening a draft of the page. `tests/browser/drafts.js` describes the drafts, and opens them
//! there.

use crate::V0_12;
use crate::formats::parse;
use hadr::live::Plan;
use serde_json::json;

#[test]
fn a_draft_is_read_whole_and_its_changes_give_its_text_again() {
    let storage = parse(&V0_12.fixture("local-storage.json"));
    let entry = storage.as_object().and_then(|entries| entries.values().next()).expect("a draft");
    let draft = parse(entry.as_str().expect("the storage holds texts"));
    let plan: Plan = serde_json::from_value(draft.clone()).expect("a plan");
    let origin = draft["origin"].as_str().expect("the imported text");
    let replayed = json!(plan.converted(origin).expect("its changes are understood").replayed());
    assert_eq!(replayed["text"], draft["text"]);
    assert_eq!(replayed["choices"], draft["choices"]);
    let edits = |plan: &serde_json::Value| {
        let changes = plan["changes"].as_array().expect("changes");
        Vec::from_iter(changes.iter().map(|change| json!([change["label"], change["edit"]])))
    };
    assert_eq!(edits(&draft).len(), 5);
    assert_eq!(edits(&replayed), edits(&draft));
}
