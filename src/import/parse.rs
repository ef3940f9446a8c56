//! Parses JSON and YAML streams. Errors carry only a line number, because the text may hold secrets.

use super::document::Json;
use granit_parser::{Event, Options, Parser, ScalarStyle, StrInput};
use serde::de::{Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt;

const MAX_DEPTH: usize = 128;
/// Bounds the bytes that YAML anchors and aliases copy.
const MAX_COPIED: usize = 32 << 20;

/// The line at which a text stops being readable.
pub(super) struct BadLine(pub usize);

pub(super) fn parse(text: &str) -> Result<Vec<Json<'_>>, BadLine> {
    let is_json = text.trim_start().strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with('"'));
    if is_json && !text.contains("\n---") {
        let documents = serde_json::Deserializer::from_str(text).into_iter();
        return documents.collect::<Result<_, _>>().map_err(|error| BadLine(error.line()));
    }
    let mut options = Options::default();
    (options.flow_nesting_limit, options.block_nesting_limit) = (MAX_DEPTH, MAX_DEPTH);
    Yaml { events: Parser::new_from_str_with_options(text, options), anchors: HashMap::new(), copied: 0, line: 1 }
        .documents()
}

/// Large values that no importer reads, by their key and their parent's.
fn is_skipped(parent: &str, key: &str) -> bool {
    matches!(
        (parent, key),
        ("", "prior_state" | "resource_changes" | "resource_drift")
            | ("resources", "sensitive_values" | "depends_on")
            | ("metadata", "managedFields" | "annotations")
            | ("status", "conditions" | "containerStatuses" | "initContainerStatuses" | "images")
    )
}

impl<'t> Deserialize<'t> for Json<'t> {
    fn deserialize<D: Deserializer<'t>>(from: D) -> Result<Self, D::Error> {
        Under("").deserialize(from)
    }
}

/// Reads the JSON value of this key.
#[derive(Clone, Copy)]
struct Under<'k>(&'k str);

impl<'t> DeserializeSeed<'t> for Under<'_> {
    type Value = Json<'t>;

    fn deserialize<D: Deserializer<'t>>(self, from: D) -> Result<Json<'t>, D::Error> {
        from.deserialize_any(self)
    }
}

impl<'t> Visitor<'t> for Under<'_> {
    type Value = Json<'t>;

    fn expecting(&self, to: &mut fmt::Formatter) -> fmt::Result {
        to.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json<'t>, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Json<'t>, E> {
        Ok(Json::Bool(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Json<'t>, E> {
        Ok(Json::Number(value as f64))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Json<'t>, E> {
        Ok(Json::Number(value as f64))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Json<'t>, E> {
        Ok(Json::Number(value))
    }

    fn visit_borrowed_str<E>(self, value: &'t str) -> Result<Json<'t>, E> {
        Ok(Json::Text(value.into()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Json<'t>, E> {
        Ok(Json::Text(value.to_owned().into()))
    }

    fn visit_seq<A: SeqAccess<'t>>(self, mut items: A) -> Result<Json<'t>, A::Error> {
        std::iter::from_fn(|| items.next_element_seed(self).transpose()).collect::<Result<_, _>>().map(Json::List)
    }

    fn visit_map<A: MapAccess<'t>>(self, mut object: A) -> Result<Json<'t>, A::Error> {
        let mut entries = Vec::new();
        while let Some(Json::Text(key)) = object.next_key()? {
            if is_skipped(self.0, &key) {
                object.next_value::<IgnoredAny>()?;
            } else {
                let value = object.next_value_seed(Under(&key))?;
                entries.push((key, value));
            }
        }
        Ok(Json::object(entries))
    }
}

struct Yaml<'t> {
    events: Parser<'t, StrInput<'t>>,
    anchors: HashMap<usize, Json<'t>>,
    copied: usize,
    line: usize,
}

impl<'t> Yaml<'t> {
    fn documents(&mut self) -> Result<Vec<Json<'t>>, BadLine> {
        let mut documents = Vec::new();
        loop {
            match self.next()? {
                Event::StreamEnd => return Ok(documents),
                Event::StreamStart | Event::DocumentStart(..) | Event::DocumentEnd => {}
                event => documents.extend(Some(self.value(event, "")?).filter(Json::exists)),
            }
        }
    }

    fn next(&mut self) -> Result<Event<'t>, BadLine> {
        loop {
            let next = self.events.next_event().ok_or(BadLine(self.line))?;
            let (event, span) = next.map_err(|error| BadLine(error.marker().line()))?;
            self.line = span.start.line();
            if !matches!(event, Event::Comment(..)) {
                return Ok(event);
            }
        }
    }

    fn value(&mut self, event: Event<'t>, key: &str) -> Result<Json<'t>, BadLine> {
        let (value, anchor) = match event {
            Event::Scalar(text, style, anchor, _) => (scalar(text, style), anchor),
            Event::SequenceStart(_, anchor, _) => (self.list(key)?, anchor),
            Event::MappingStart(_, anchor, _) => (self.object(key)?, anchor),
            Event::Alias(anchor) => {
                let value = self.anchors.get(&anchor).cloned().ok_or(BadLine(self.line))?;
                return self.charge(&value, 0).map(|()| value);
            }
            _ => return Err(BadLine(self.line)),
        };
        if anchor > 0 {
            self.charge(&value, 0)?;
            self.anchors.insert(anchor, value.clone());
        }
        Ok(value)
    }

    /// Counts a copy against the limits.
    fn charge(&mut self, value: &Json, depth: usize) -> Result<(), BadLine> {
        let keys: usize = value.entries().map(|(key, _)| key.len()).sum();
        self.copied += 2 * size_of::<Json>() + keys + value.text().map_or(0, str::len);
        if self.copied > MAX_COPIED || depth > MAX_DEPTH {
            return Err(BadLine(self.line));
        }
        value.entries().map(|(_, child)| child).chain(value.items()).try_for_each(|child| self.charge(child, depth + 1))
    }

    fn list(&mut self, key: &str) -> Result<Json<'t>, BadLine> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                Event::SequenceEnd => return Ok(Json::List(items.into())),
                event => items.push(self.value(event, key)?),
            }
        }
    }

    fn object(&mut self, parent: &str) -> Result<Json<'t>, BadLine> {
        let (mut entries, mut merged) = (Vec::new(), Vec::new());
        loop {
            let key = match self.next()? {
                Event::MappingEnd => break,
                Event::Scalar(key, ..) => key,
                _ => return Err(BadLine(self.line)),
            };
            let event = self.next()?;
            match self.value(event, &key)? {
                Json::List(objects) if key == "<<" => merged.extend(objects),
                object if key == "<<" => merged.push(object),
                _ if is_skipped(parent, &key) => {}
                value => entries.push((key, value)),
            }
        }
        for object in merged {
            let Json::Object(inherited) = object else { return Err(BadLine(self.line)) };
            entries.extend(inherited);
        }
        Ok(Json::object(entries))
    }
}

/// Numbers stay text, which `Json::count` reads; that way labels compare equal however they are quoted.
fn scalar(text: Cow<'_, str>, style: ScalarStyle) -> Json<'_> {
    match (style, &*text) {
        (ScalarStyle::Plain, "" | "~" | "null") => Json::Null,
        (ScalarStyle::Plain, "true" | "false") => Json::Bool(text == "true"),
        _ => Json::Text(text),
    }
}
