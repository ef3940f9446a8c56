//! The type of a key in words.

use super::defaults::{self, KeyDefault};
use super::outline::{Key, item, key_fields};
use hadr_scenario::shape::{self, Field, Object, Shape, Text};

pub fn of(key: &Key, keys: &[Key]) -> String {
    let profiles: Vec<String> = hadr_scenario::products(&key.owner.name).map(|name| format!("`{name}`")).collect();
    let plain = describe(&key.field.shape);
    match key.field.name.as_str() {
        "like" if profiles.is_empty() => "the name of another entry of this section".into(),
        "like" => format!("a product profile: {}", profiles.join(", ")),
        "mtbf" => format!("a failure rate, {plain}"),
        // Their checks allow less than their shapes.
        "failures" if key.root() == "objectives" => "`1` or `2`".into(),
        "between" | "passive_in" => plain.replace("a site or zone", "a site"),
        _ if has_no_short_form(&key.field.shape, keys) => "an object".into(),
        _ if key.field.may_be_never => format!("{plain}, or `never`"),
        _ => plain,
    }
}

/// Whether an object requires another key beside the one that a single value stands for.
fn has_no_short_form(shape: &Shape, keys: &[Key]) -> bool {
    let Shape::Object(object) = shape else { return false };
    let Some(bare) = &object.bare else { return false };
    let mut others = keys.iter().filter(|key| key.owner.name == object.name && key.field.name != *bare);
    others.any(|key| matches!(defaults::of(key), KeyDefault::Required))
}

/// The words that a value of this shape, or an item of it, can be.
pub fn keywords(shape: &Shape) -> Vec<&Field> {
    let choice = match item(shape).1 {
        Shape::Choice(choice) => choice.as_ref(),
        Shape::Text(text) if text.name == "FailureSelector" => shape::kinds(),
        _ => return Vec::new(),
    };
    choice.fields.iter().filter(|field| matches!(field.shape, Shape::Word)).collect()
}

pub fn has_keyword(shape: &Shape, word: &str) -> bool {
    keywords(shape).iter().any(|keyword| keyword.name == word)
}

fn describe(shape: &Shape) -> String {
    match shape {
        Shape::Text(text) => describe_text(text),
        Shape::Integer(0) => "an integer".into(),
        Shape::Integer(minimum) => format!("an integer of at least {minimum}"),
        Shape::Number => "a number".into(),
        Shape::Bool => "a boolean".into(),
        Shape::Word => "a keyword".into(),
        Shape::List(of, Some(length)) => format!("a list of {length} items, each {}", describe(of)),
        Shape::List(of, None) if matches!(&**of, Shape::Text(text) if text.name.is_empty()) => "a list of texts".into(),
        Shape::List(of, None) => format!("{}, or a list of them", describe(of)),
        Shape::Names(of) => format!("a map from each name to {}", describe(of)),
        Shape::Overrides(_) => "the keys that differ".into(),
        Shape::Object(object) => match &object.bare {
            Some(bare) => format!("an object, or just its `{bare}`"),
            None => "an object".into(),
        },
        Shape::Choice(choice) if choice.name == "law" => "a duration or a [distribution](distributions.md)".into(),
        Shape::Choice(choice) => describe_choice(choice),
    }
}

fn describe_text(text: &Text) -> String {
    let named = match text.name.as_str() {
        "FailureSelector" => return "a kind of failure or the name of one".into(),
        "PlaceName" => "a site or zone",
        "LinkName" => "a link",
        "ServiceName" => "a service",
        "InstanceName" => "an instance or service",
        "PersonName" => "a person",
        "DeciderName" | "PromoterName" => "a person or runbook",
        _ => return text.what.clone(),
    };
    format!("the name of {named}")
}

fn describe_choice(choice: &Object) -> String {
    let mut forms = Vec::new();
    if choice.fields.iter().any(|field| matches!(field.shape, Shape::Word)) {
        forms.push(describe(&Shape::Word));
    }
    for plain in choice.fields.iter().filter(|field| field.name.starts_with('$')) {
        forms.push(describe(&plain.shape));
    }
    if key_fields(choice).next().is_some() {
        forms.push(if choice.combines() { "one or more of its keys" } else { "one of its keys" }.into());
    }
    forms.join(", or ")
}
