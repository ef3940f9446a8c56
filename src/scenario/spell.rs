//! Short forms spelled out by the shapes of the types, and every word and value checked on the way.
//!
//! `patroni` becomes `{like: patroni}`, `15 min` becomes `{at_most: 15 min}`; one value where a list may stand becomes a
//! list; names where names with settings may stand become `{a: {}, b: {}}`. What cannot be read is told and replaced by
//! `Kind::Broken`, so all mistakes are found at once and none is told twice.

use super::problem::{Place, Problems};
use super::shape::{self, Field, Object, Shape};
use super::tree::{Entry, Kind, Node, sorted};
use super::value::{self, Amount, Span};
use crate::phrase::{either, nearest, one_line, quote};

pub struct Speller<'p> {
    pub problems: &'p mut Problems,
    /// Whether null takes something away, as it does in a variant. Else it says nothing.
    pub variant: bool,
}

impl Speller<'_> {
    /// Spells out a value.
    pub fn value<'t>(&mut self, node: Node<'t>, shape: &'static Shape) -> Node<'t> {
        match (shape, &node.kind) {
            (_, Kind::Null | Kind::Broken) => node,
            (Shape::Again(kind), _) => self.again(node, kind),
            (Shape::Object(object), _) => self.object(node, object),
            (Shape::Choice(choice), _) => self.choice(node, choice),
            (Shape::Names(of), kind) if matches!(**of, Shape::Number) && !matches!(kind, Kind::Map(_)) => {
                self.unexpected(&node, WEIGHTS)
            }
            (Shape::Names(of), _) => self.names(node, of),
            (Shape::List(of, length), _) => self.list(node, of, *length),
            (Shape::Text(of), Kind::Text(text) | Kind::Number(text)) if value::is_good(&of.name, text) => {
                Node { kind: Kind::Text(text.clone()), ..node }
            }
            (Shape::Whole(least), Kind::Number(text))
                if text.parse::<u32>().is_ok_and(|number| u64::from(number) >= *least) =>
            {
                node
            }
            (Shape::Bool, Kind::Bool(_)) | (Shape::Number, Kind::Number(_)) => node,
            _ => self.unexpected(&node, expected(shape)),
        }
    }

    fn broken<'t>(&mut self, place: Place, message: impl Into<String>, help: impl Into<String>) -> Node<'t> {
        self.problems.error(place, message, help);
        Node::broken(place)
    }

    fn unexpected<'t>(&mut self, node: &Node<'t>, (expected, help): (&str, &str)) -> Node<'t> {
        self.broken(node.place, format!("expected {expected}, found {}", node.noun()), help)
    }

    fn list<'t>(&mut self, node: Node<'t>, of: &'static Shape, length: Option<usize>) -> Node<'t> {
        let (place, items) = match node.kind {
            Kind::List(items) => (node.place, items),
            // A variant may change single items, by their numbers.
            Kind::Map(items)
                if self.variant && length.is_none() && items.iter().any(|item| item.name.parse::<usize>().is_ok()) =>
            {
                let spelled = items.into_iter().map(|item| Entry { value: self.value(item.value, of), ..item });
                return Node::new(node.place, Kind::Map(spelled.collect()));
            }
            _ if length.is_none() => (node.place, vec![node]),
            _ => return self.unexpected(&node, LIST),
        };
        if let Some(length) = length.filter(|length| *length != items.len()) {
            let help = format!("write it like `[{}]`", ["a", "b", "c"][..length.min(3)].join(", "));
            return self.broken(place, format!("expected {length} values, found {}", items.len()), help);
        }
        let spelled = items.into_iter().map(|item| match item.kind {
            Kind::Null => self.unexpected(&item, expected(of)),
            _ => self.value(item, of),
        });
        Node::whole(place, Kind::List(spelled.collect()))
    }

    fn names<'t>(&mut self, node: Node<'t>, of: &'static Shape) -> Node<'t> {
        let Node { place, kind, .. } = node;
        let (whole, entries) = match kind {
            Kind::Map(entries) => (false, entries),
            kind => {
                let items = if let Kind::List(items) = kind { items } else { vec![Node::new(place, kind)] };
                let mut entries = Vec::with_capacity(items.len());
                for item in items {
                    let (Kind::Text(name) | Kind::Number(name)) = item.kind else {
                        return self.unexpected(&item, NAME);
                    };
                    entries.push(Entry::new(name, item.place, Node::empty(item.place)));
                }
                (true, sorted(entries, self.problems))
            }
        };
        let spelled = entries.into_iter().map(|mut entry| {
            if entry.name.trim().is_empty() {
                self.problems.error(entry.place, "a name is empty", "give it a name");
            }
            // `web:` with nothing behind it is a service like any other.
            if entry.value.kind == Kind::Null && !self.variant {
                entry.value = Node::empty(entry.place);
            }
            Entry { value: self.value(entry.value, of), ..entry }
        });
        Node { place, whole, kind: Kind::Map(spelled.collect()) }
    }

    /// Settings of a kind of object, to be laid over others. They have no variants of their own.
    fn again<'t>(&mut self, mut node: Node<'t>, kind: &str) -> Node<'t> {
        let Some(shape) = shape::objects().get(kind) else { return node };
        for field in &shape.fields {
            if matches!(&field.shape, Shape::Names(of) if matches!(**of, Shape::Again(_)))
                && let Some(entry) = node.take(&field.name)
            {
                let message = format!("{} cannot stand in itself", quote(&field.name));
                self.problems.error(entry.place, message, "move it one level up");
            }
        }
        let before = std::mem::replace(&mut self.variant, true);
        let spelled = self.object(node, shape);
        self.variant = before;
        spelled
    }

    pub fn object<'t>(&mut self, node: Node<'t>, shape: &'static Object) -> Node<'t> {
        let place = node.place;
        let bare = shape.bare.as_deref().and_then(|bare| shape.field(bare));
        if let Some(field) = bare.filter(|bare| stands_for(&node, bare, shape)) {
            let value = self.value(node, &field.shape);
            let entry = Entry::new(field.name.as_str(), place, value);
            return Node::whole(place, Kind::Map(vec![entry]));
        }
        let Kind::Map(mut entries) = node.kind else {
            let help = shape.any_of.first().map(|word| format!("write it like `{{{word}: …}}`"));
            return self.unexpected(&node, (OBJECT.0, help.as_deref().unwrap_or(OBJECT.1)));
        };
        let given = |name: &&str| entries.binary_search_by(|entry| (*entry.name).cmp(name)).is_ok();
        let names = shape.fields.iter().map(|field| field.name.as_str());
        let open: Vec<&str> = names.clone().filter(|name| !given(name)).collect();
        for entry in &mut entries {
            let value = std::mem::replace(&mut entry.value, Node::broken(entry.place));
            if let Some(field) = shape.field(&entry.name) {
                entry.value = self.value(value, &field.shape);
                if field.positive && is_zero(&entry.value) {
                    let message = format!("{} cannot be 0", quote(&entry.name));
                    entry.value = self.broken(entry.value.place, message, "write more than 0");
                }
                continue;
            }
            let has =
                |field: &&Field| matches!(&field.shape, Shape::Object(inner) if inner.field(&entry.name).is_some());
            let home = shape.fields.iter().find(has);
            let help = || match home {
                Some(home) => format!("it belongs to {}", quote(&home.name)),
                None if entry.name.contains('.') => {
                    let ends = "}".repeat(entry.name.matches('.').count());
                    format!("write {}", quote(&format!("{}: …{ends}", entry.name.replace('.', ": {"))))
                }
                None => format!("write {}", either(names.clone())),
            };
            // A misspelt word is one mistake, not an unknown and a missing one.
            if let Some(meant) = self.unknown(entry, &open, help) {
                entry.name = meant.to_owned().into();
            }
        }
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        entries.dedup_by(|second, first| second.name == first.name);
        Node::new(place, Kind::Map(entries))
    }

    /// Tells of a word that cannot stand here, and gives the one that was meant. Else `help` says what to write.
    fn unknown<'w>(
        &mut self,
        Entry { name, place, .. }: &Entry<'_>,
        known: &[&'w str],
        help: impl FnOnce() -> String,
    ) -> Option<&'w str> {
        let many = self.problems.are_many();
        let meant = nearest(name, known.iter().copied().filter(|_| !many));
        let help = match meant {
            _ if name == "<<" => "write `like: NAME`: YAML 1.2 has no `<<`".to_owned(),
            Some(meant) => format!("did you mean {}?", quote(meant)),
            None if many => String::new(),
            None => help(),
        };
        self.problems.error(*place, format!("unknown word {}", quote(name)), help);
        meant
    }

    /// One of several words, or an object with one of them as its only name.
    fn choice<'t>(&mut self, node: Node<'t>, choice: &'static Object) -> Node<'t> {
        let place = node.place;
        let is_word = |text: &str| {
            let near = !text.starts_with(|c: char| c.is_ascii_digit()) && nearest(text, choice.words()).is_some();
            near || choice.field(text).is_some()
        };
        let by_kind: &[&str] = match &node.kind {
            Kind::Number(_) => &["$number", "$text"],
            Kind::Text(text) if is_word(text) => &[],
            Kind::Text(text) if text.starts_with(|c: char| c.is_ascii_digit()) => &["$text", "$list", "$number"],
            Kind::Text(_) => &["$text", "$list"],
            Kind::List(_) => &["$list"],
            _ => &[],
        };
        if let Some(Field { name, shape, .. }) = by_kind.iter().find_map(|name| choice.field(name)) {
            let entry = Entry::new(name.as_str(), place, self.value(node, shape));
            return Node::whole(place, Kind::Choice(Box::new(entry)));
        }
        let words: Vec<&str> = choice.words().collect();
        let (whole, entry) = match node.kind {
            Kind::Text(name) => (true, Entry::new(name, place, Node::new(place, Kind::Null))),
            Kind::Map(mut entries) if entries.len() == 1 => (false, entries.remove(0)),
            _ => {
                if let Some((at, message, right)) = beside(&node, choice) {
                    return self.broken(at, message, format!("write `{}`", one_line(&right)));
                }
                let message = format!("expected one of {}, found {}", either(words), node.noun());
                return self.broken(place, message, "write exactly one of them");
            }
        };
        let nothing = entry.value.kind == Kind::Null;
        let value = match choice.field(&entry.name).map(|variant| &variant.shape) {
            None => {
                self.unknown(&entry, &words, || match choice.fields.iter().find(|field| may_be(&entry.name, field)) {
                    Some(field) => format!("write {}", quote(&format!("{{{}: {}}}", field.name, entry.name))),
                    None => format!("write {}", either(words.clone())),
                });
                return Node::broken(place);
            }
            Some(Shape::Word) if nothing => return Node::whole(place, Kind::Text(entry.name)),
            Some(shape @ Shape::Object(_)) if nothing => self.value(Node::empty(place), shape),
            Some(shape) if nothing => return self.unexpected(&entry.value, expected(shape)),
            Some(shape) => self.value(entry.value, shape),
        };
        Node { place, whole, kind: Kind::Choice(Box::new(Entry { value, ..entry })) }
    }
}

/// Whether a text such as `99.9 %` can stand for one of the objects of a choice.
fn may_be(text: &str, field: &Field) -> bool {
    let Shape::Object(object) = &field.shape else { return false };
    let bare = object.bare.as_deref().and_then(|bare| object.field(bare));
    matches!(bare, Some(Field { shape: Shape::Text(of), .. }) if value::is_good(&of.name, text))
}

/// Words that stand beside the one that they belong to, as in `{rto: 5 min, of: wards}`: where, what to tell, and how it
/// is right.
fn beside(node: &Node<'_>, choice: &Object) -> Option<(Place, String, String)> {
    let (own, others): (Vec<_>, Vec<_>) = node.entries().iter().partition(|entry| choice.field(&entry.name).is_some());
    let ([own], Some(first)) = (&own[..], others.first()) else { return None };
    let Shape::Object(object) = &choice.field(&own.name)?.shape else { return None };
    let mut right = own.value.clone();
    if !matches!(right.kind, Kind::Map(_)) {
        right = Node::new(right.place, Kind::Map(vec![Entry::new(object.bare.as_deref()?, right.place, right)]));
    }
    others.iter().for_each(|&entry| right.put(entry.clone()));
    let message = format!("{} belongs to {}", quote(&first.name), quote(&own.name));
    Some((first.place, message, format!("{{{}: {right}}}", own.name)))
}

const LIST: (&str, &str) = ("a list", "write it like `[a, b]`");
const NAME: (&str, &str) = ("a name", "names with settings are written like `{a: {}, b: {}}`");
const NAMES: (&str, &str) = ("names", "write them like `[a, b]`, or with settings like `{a: {}, b: {}}`");
const WEIGHTS: (&str, &str) = ("names with weights", "write them like `{a: 70, b: 30}`");
const OBJECT: (&str, &str) = ("an object", "write it like `{name: value}`");

/// What a shape wants, and how that is written.
fn expected(shape: &Shape) -> (&str, &str) {
    match shape {
        Shape::Text(text) => (&text.what, &text.help),
        Shape::Whole(0) => ("a whole number", "write digits alone, without quotes or a unit"),
        Shape::Whole(_) => ("a whole number from 1 on", "write digits alone, without quotes or a unit"),
        Shape::Number => ("a number", "write it without quotes or a unit"),
        Shape::Bool => ("`true` or `false`", "write it without quotes"),
        Shape::List(..) => LIST,
        Shape::Names(_) => NAMES,
        Shape::Word => ("the word alone", "leave out what follows it"),
        Shape::Object(_) | Shape::Choice(_) | Shape::Again(_) => OBJECT,
    }
}

/// Whether a value stands for one field of an object: `30 s` for `{duration: 30 s}`, and so does `{exponential: 30 s}`.
fn stands_for(node: &Node<'_>, bare: &Field, owner: &Object) -> bool {
    match (&node.kind, &bare.shape) {
        (Kind::Map(entries), Shape::Choice(choice)) => {
            matches!(&entries[..], [only] if owner.field(&only.name).is_none() && choice.field(&only.name).is_some())
        }
        (Kind::Map(_), _) => false,
        _ => true,
    }
}

/// Whether a time or an amount is 0, or the mean of a law.
fn is_zero(node: &Node<'_>) -> bool {
    match &node.kind {
        Kind::Text(text) => text.parse() == Ok(Span(0.0)) || text.parse::<Amount>().is_ok_and(|many| many.value == 0.0),
        Kind::Choice(entry) => is_zero(&entry.value),
        Kind::List(items) => items.iter().all(is_zero),
        Kind::Map(entries) => entries.iter().any(|entry| is_zero(&entry.value)),
        _ => false,
    }
}
