//! The members of a JSON object at the start of a text, which may be long, or damaged further on.

use serde::de::IgnoredAny;

/// Each key, with the text from its value on. A value is parsed only when the next member is asked for.
pub(crate) fn members(text: &str) -> impl Iterator<Item = (String, &str)> {
    let mut previous: Option<&str> = None;
    std::iter::from_fn(move || {
        let rest = match previous {
            None => text.trim_start().strip_prefix('{')?,
            Some(value) => leading::<IgnoredAny>(value)?.1.strip_prefix(',')?,
        };
        let (key, after) = leading::<String>(rest)?;
        let value = after.strip_prefix(':')?.trim_start();
        previous = Some(value);
        Some((key, value))
    })
}

/// The JSON value at the start of a text, and what follows it.
pub(crate) fn leading<'t, T: serde::Deserialize<'t>>(text: &'t str) -> Option<(T, &'t str)> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    Some((values.next()?.ok()?, text[values.byte_offset()..].trim_start()))
}
