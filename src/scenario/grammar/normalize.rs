//! Expands short forms, and validates every key and value against its [`Shape`].
//!
//! `patroni` becomes `{like: patroni}`, and `15 min` becomes `{at_most: 15 min}`. A single value in place of a list
//! becomes a list, and a list of names in place of a map becomes `{a: {}, b: {}}`. An invalid value is reported and
//! replaced by [`NodeKind::Broken`], so that one run finds all errors and reports each once.
//!
//! A *choice* is a value with several *alternatives*. A word selects an alternative by name, as in
//! `{exponential: 1 h}`. An alternative whose name begins with `$`, such as `$number`, is selected by the type of the
//! value instead.

use super::proposal::{proposal, value_proposal, yaml};
use super::rewrite::Rewriter;
use super::shape::{self, BOOLEANS, Field, NEVER, Object, Shape};
use super::unknown_key::{self, EnclosingObject};
use super::{failure_rate, hint, lint, shared_options, similar_keys};
use crate::syntax::limits;
use crate::syntax::problem::{Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind, sorted};
use hadr_core::phrase::{nearest, quote, some_of};
use hadr_core::value::{self, Amount, Span, same_word};

/// The size of an object, in values, from which its errors get no detailed help. That help repeats the values around
/// the error, which is slow and useless for a large object.
const LARGE: usize = 1_000;
const REWRITER: Rewriter = Rewriter { accepts };

/// Validates a tree, and converts it to its long form.
pub struct Normalizer<'p> {
    pub problems: &'p mut Problems,
    /// Whether the tree is a set of overrides, such as a variant, in which null removes a value. Otherwise null is the
    /// same as an absent value.
    pub variant: bool,
}

impl Normalizer<'_> {
    /// Validates a value against `shape`, and returns its long form.
    pub fn value<'t>(&mut self, node: Node<'t>, shape: &'static Shape) -> Node<'t> {
        match (shape, &node.kind) {
            (_, NodeKind::Null | NodeKind::Broken) => node,
            _ if self.problems.are_many() && self.problems.errors() > 0 => Node::broken(node.place),
            (Shape::Overrides(kind), _) => self.overrides(node, kind),
            (Shape::Object(object), _) => self.object(node, object),
            (Shape::Choice(choice), _) => self.choice(node, choice),
            (Shape::Names(of), kind) if matches!(**of, Shape::Number) && !matches!(kind, NodeKind::Map(_)) => {
                self.unexpected(&node, WEIGHTS)
            }
            (Shape::Names(of), _) => self.names(node, of),
            (Shape::List(of, length), _) => self.list(node, of, *length),
            _ => self.scalar(node, shape),
        }
    }

    /// Validates a text, a number or a boolean.
    fn scalar<'t>(&mut self, node: Node<'t>, shape: &Shape) -> Node<'t> {
        let kind = match (shape, &node.kind) {
            (Shape::Text(of), NodeKind::Text(text) | NodeKind::Number(text)) if value::is_good(&of.name, text) => {
                lint::value(&node, of, self.problems);
                Some(NodeKind::Text(text.clone()))
            }
            (Shape::Integer(min), NodeKind::Text(text) | NodeKind::Number(text)) => {
                let count = value::count(text).filter(|count| u64::from(*count) >= *min);
                count.map(|count| NodeKind::Number(count.to_string().into()))
            }
            (Shape::Bool, NodeKind::Text(text)) => {
                BOOLEANS.iter().find(|(word, _)| same_word(word, text)).map(|(_, value)| NodeKind::Bool(*value))
            }
            (Shape::Number, NodeKind::Number(text)) if text.parse().is_ok_and(f64::is_finite) => return node,
            (Shape::Bool, NodeKind::Bool(_)) => return node,
            _ => None,
        };
        let Some(kind) = kind else {
            let expected = expected(shape);
            let cause = hint::cause(shape, &node);
            return self.unexpected(&node, Expected { help: cause.as_deref().unwrap_or(expected.help), ..expected });
        };
        Node { kind, ..node }
    }

    /// Reports an error, and returns the node that replaces the invalid value.
    fn broken<'t>(&mut self, place: SourceRange, message: impl Into<String>, help: impl Into<String>) -> Node<'t> {
        self.problems.error(place, message, help);
        Node::broken(place)
    }

    /// Reports that a value is not of the expected form, and returns the node that replaces it.
    fn unexpected<'t>(&mut self, node: &Node<'t>, Expected { what, help }: Expected<'_>) -> Node<'t> {
        self.broken(node.place, format!("expected {what}, found {}", node.noun()), help)
    }

    /// Normalizes a list with items of the shape `of`. Unless its `length` is fixed, a single item is its short form.
    fn list<'t>(&mut self, node: Node<'t>, of: &'static Shape, length: Option<usize>) -> Node<'t> {
        let (place, items) = match node.kind {
            // These values may have thousands separators, at which YAML splits a list.
            NodeKind::List(items) if matches!(of, Shape::Text(of) if ["Span", "Amount"].contains(&&*of.name)) => {
                (node.place, rejoin(items))
            }
            NodeKind::List(items) => (node.place, items),
            // A variant may change single items of a list, with their numbers as keys.
            NodeKind::Map(items)
                if self.variant && length.is_none() && items.iter().any(|item| item.name.parse::<usize>().is_ok()) =>
            {
                let normalized = items.into_iter().map(|item| Entry { value: self.value(item.value, of), ..item });
                return Node::new(node.place, NodeKind::Map(normalized.collect()));
            }
            _ if length.is_none() => (node.place, vec![node]),
            _ => return self.unexpected(&node, LIST),
        };
        if let Some(length) = length
            && length != items.len()
        {
            let help = format!("write it like `[{}]`", ["a", "b", "c"][..length.min(3)].join(", "));
            return self.broken(place, format!("expected {length} values, found {}", items.len()), help);
        }
        let normalized = items.into_iter().map(|item| match item.kind {
            NodeKind::Null => self.unexpected(&item, expected(of)),
            _ => self.value(item, of),
        });
        Node::whole(place, NodeKind::List(normalized.collect()))
    }

    /// Normalizes a map whose names the author chooses. A list of names, or a single name, is its short form.
    fn names<'t>(&mut self, node: Node<'t>, of: &'static Shape) -> Node<'t> {
        lint::name(&node, self.problems);
        let Node { place, kind, .. } = node;
        let (is_short_form, entries) = match kind {
            NodeKind::Map(entries) => (false, entries),
            // A short form replaces the old value as a whole.
            kind => {
                let items = if let NodeKind::List(items) = kind { items } else { vec![Node::new(place, kind)] };
                let mut entries = Vec::with_capacity(items.len());
                for item in items {
                    let (NodeKind::Text(name) | NodeKind::Number(name)) = item.kind else {
                        let help = hint::unnamed_entry(&item);
                        return self.unexpected(&item, Expected { help: help.as_deref().unwrap_or(NAME.help), ..NAME });
                    };
                    entries.push(Entry::new(name, item.place, Node::empty(item.place)));
                }
                (true, sorted(entries, self.problems))
            }
        };
        Node {
            place,
            whole: is_short_form,
            kind: NodeKind::Map(entries.into_iter().filter_map(|entry| self.named(entry, of)).collect()),
        }
    }

    /// Normalizes an entry whose name the author chose. Returns `None` if the name is too long.
    fn named<'t>(&mut self, Entry { name, place, value, .. }: Entry<'t>, of: &'static Shape) -> Option<Entry<'t>> {
        if name.trim().is_empty() {
            self.problems.error(place, "a name is empty", "give it a name");
        } else if name.chars().count() > limits::NAME {
            self.problems.error(place, format!("this name is longer than {} characters", limits::NAME), "shorten it");
            return None;
        }
        let value = match of {
            // `web:` without a value defines a service with default settings.
            _ if value.kind == NodeKind::Null && !self.variant => Node::empty(place),
            Shape::Choice(choice) if is_named_after_its_kind(&name, &value, choice) => value.under(name.clone()),
            _ if value.text().is_none() => value,
            // The "name" is a key of the object, as in `services: {instances: 3}`, so the real name was left out.
            Shape::Object(object) if object.bare.is_none() && object.field(&name).is_some() => {
                let help = format!("add one: {}", hint::code(&format!("NAME: {{{name}: {value}}}")));
                self.broken(place, format!("expected a name above {}", quote(&name)), help)
            }
            _ => value,
        };
        Some(Entry::new(name, place, self.value(value, of)))
    }

    /// Normalizes overrides for an object of this kind: a variant, or a place of `in_each`. Overrides cannot be nested.
    fn overrides<'t>(&mut self, mut node: Node<'t>, kind: &str) -> Node<'t> {
        let Some(shape) = shape::objects().get(kind) else { return node };
        for field in &shape.fields {
            let holds_overrides = matches!(&field.shape, Shape::Names(of) if matches!(**of, Shape::Overrides(_)));
            if holds_overrides && let Some(entry) = node.take(&field.name) {
                let message = format!("{} cannot be nested", quote(&field.name));
                self.problems.error(entry.place, message, "move it one level up");
            }
        }
        let was_variant = std::mem::replace(&mut self.variant, true);
        let normalized = self.object(node, shape);
        self.variant = was_variant;
        normalized
    }

    /// Normalizes an object, or the short form of one.
    pub fn object<'t>(&mut self, mut node: Node<'t>, shape: &'static Object) -> Node<'t> {
        let place = node.place;
        let bare = shape.bare.as_deref().and_then(|bare| shape.field(bare));
        if let Some(field) = bare.filter(|bare| is_short_form(&node, bare, shape)) {
            let value = self.field(node, shape, field);
            let entry = Entry::new(field.name.as_str(), place, value);
            return Node::whole(place, NodeKind::Map(vec![entry]));
        }
        if node.entries().iter().any(|entry| shape.field(&entry.name).is_none()) {
            node.kind = NodeKind::Map(self.correct_keys(&node, shape));
        }
        if shape.field("mtbf").is_some() {
            failure_rate::restate(&mut node, self.problems);
        }
        let NodeKind::Map(entries) = node.kind else {
            let help = hint::object(shape, &node);
            return self.unexpected(&node, Expected { help: help.as_deref().unwrap_or(OBJECT.help), ..OBJECT });
        };
        let normalized = entries.into_iter().map(|entry| match shape.field(&entry.name) {
            Some(field) => Entry { value: self.field(entry.value, shape, field), ..entry },
            None => entry,
        });
        Node::new(place, NodeKind::Map(normalized.collect()))
    }

    /// Normalizes the value of one key of an object.
    fn field<'t>(&mut self, mut node: Node<'t>, owner: &Object, field: &'static Field) -> Node<'t> {
        if owner.name == "place"
            && field.name == "count"
            && let Some(count) = node.text().and_then(value::site_count)
        {
            node.kind = NodeKind::Number(count.to_string().into());
        }
        if field.may_be_never && node.text().is_some_and(|text| same_word(NEVER, text)) {
            return Node::whole(node.place, NodeKind::Text(NEVER.into()));
        }
        if let Some(help) = failure_rate::help(owner, &field.name, &node) {
            let what = match field.name.as_str() {
                "mtbf" => "a duration or a failure rate",
                "afr" => "an annual failure rate",
                _ => "failure modes",
            };
            return self.unexpected(&node, Expected { what, help: &help });
        }
        if let Some(help) = hint::entries(owner, &field.name, &node) {
            return self.unexpected(&node, Expected { what: "a name", help: &help });
        }
        if field.name == "restore"
            && let Some(help) = unknown_key::restore_rate(REWRITER, &node)
        {
            return self.unexpected(&node, Expected { what: "a duration", help: &help });
        }
        let value = self.value(node, &field.shape);
        if field.positive && is_zero(&value) {
            return self.broken(value.place, format!("{} cannot be 0", quote(&field.name)), "write more than 0");
        }
        lint::interval(&value, owner, field, self.problems);
        value
    }

    /// Reports the unknown keys of an object, and returns its corrected entries. An unknown key whose meaning is clear
    /// is renamed, so that the right key is not also reported as missing.
    fn correct_keys<'t>(&mut self, node: &Node<'t>, shape: &'static Object) -> Vec<Entry<'t>> {
        let inherits = self.variant || node.get("like").is_some();
        let owner = EnclosingObject { object: shape, node, inherits, rewriter: REWRITER };
        let is_small = node.size() < LARGE;
        let mut entries = node.entries().to_vec();
        for entry in &mut entries {
            if shape.field(&entry.name).is_none() {
                self.correct_key(entry, &owner, is_small);
            }
        }
        // The entries of a map are sorted by key, and two unknown keys may have been renamed to the same key.
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        entries.dedup_by(|second, first| second.name == first.name);
        entries
    }

    /// Reports one unknown key of `owner` with the best help available, and corrects its entry where possible.
    /// `is_small` says whether the object has fewer than [`LARGE`] values.
    fn correct_key<'t>(&mut self, entry: &mut Entry<'t>, owner: &EnclosingObject<'_, 't>, is_small: bool) {
        let message = format!("unknown key {}", quote(&entry.name));
        // With far more problems than are shown, help is not worth computing.
        if self.problems.are_many() {
            entry.value = self.broken(entry.place, message, String::new());
            return;
        }
        let mut synonyms = unknown_key::synonyms(owner.object, &entry.name);
        synonyms.retain(|field| owner.node.get(&field.name).is_none());

        // The best case is a synonym of a key that also accepts the value.
        if is_small {
            for &field in &synonyms {
                let Some(value) = REWRITER.fitted(field, &entry.value) else { continue };
                let help = format!("write {}", proposal(field, &value, owner.inherits));
                self.problems.error(entry.place, message, help);
                entry.name = field.name.as_str().into();
                entry.value = value;
                return;
            }
        }

        if is_small && let Some(help) = unknown_key::equivalent(owner, entry) {
            entry.value = self.broken(entry.place, message, help);
        } else if let Some(field) = synonyms.first() {
            // The value is kept, so that its errors are reported in the same pass.
            self.problems.error(entry.place, message, format!("rename it to {}", quote(&field.name)));
            entry.name = field.name.as_str().into();
        } else {
            let suggestion = if is_small { similar_keys::suggest(owner, entry) } else { None };
            let is_exact = suggestion.as_ref().is_some_and(|suggestion| suggestion.is_exact);
            let unstated_keys = owner.object.words().filter(|word| owner.node.get(word).is_none());
            let help = if !is_exact && let Some(meant) = nearest(&entry.name, unstated_keys) {
                entry.name = meant.into();
                format!("did you mean {}?", quote(meant))
            } else {
                suggestion.map_or_else(|| hint::keys(owner.object, &entry.name), |suggestion| suggestion.help)
            };
            entry.value = self.broken(entry.place, message, help);
        }
    }

    /// Normalizes a choice. It is one of several words, an object with such a word as its only key, or a value whose
    /// type selects an alternative.
    fn choice<'t>(&mut self, mut node: Node<'t>, choice: &'static Object) -> Node<'t> {
        let place = node.place;
        if choice.combines() {
            shared_options::distribute(&mut node, choice, self.problems);
        }

        // Two common mistakes have their own help.
        if let Some(help) = hint::distribution(choice, &node) {
            return self.unexpected(&node, Expected { what: "a duration or a distribution", help: &help });
        }
        if let Some(help) = hint::business_time(choice, &node) {
            return self.unexpected(&node, Expected { what: "a duration or `next business day`", help: &help });
        }

        if let Some(field) = alternative_by_type(&node, choice) {
            return self.unnamed_alternative(node, field);
        }
        if let Some(help) = self.misplaced_help(&node, choice)
            && let Some(entry) = node.entries().first()
        {
            return self.wrong_level(entry, help);
        }

        let is_combination = self.is_combination(node.entries(), choice);
        // A variant may change the options of an objective but forget its kind. The first option is then reported as
        // an unknown alternative.
        let lacks_kind = self.variant && choice.combines() && has_only_options(&node, choice);
        match node.kind {
            NodeKind::Map(entries) if is_combination => self.combination(place, entries, choice),
            NodeKind::Map(mut entries) if entries.len() == 1 || lacks_kind => {
                self.named_alternative(place, entries.remove(0), choice)
            }
            NodeKind::Text(word) => {
                let entry = Entry::new(word, place, Node::new(place, NodeKind::Null));
                Node { whole: true, ..self.named_alternative(place, entry, choice) }
            }
            _ => self.invalid_choice(&node, choice),
        }
    }

    /// Whether the entries state several kinds of objective, as in `{rto: 1 h, rpo: 5 min}`, or remove a kind in a
    /// variant. Only the choice of an objective allows either.
    fn is_combination(&self, entries: &[Entry<'_>], choice: &Object) -> bool {
        if !choice.combines() {
            return false;
        }
        let removes_kind = self.variant && entries.iter().any(|entry| entry.value.kind == NodeKind::Null);
        let are_all_kinds = entries.iter().all(|entry| choice.alternative(&entry.name).is_some());
        are_all_kinds && (entries.len() > 1 || removes_kind)
    }

    /// Normalizes the entries of an objective for which [`Self::is_combination`] holds. Each is one kind of objective.
    fn combination<'t>(&mut self, place: SourceRange, entries: Vec<Entry<'t>>, choice: &'static Object) -> Node<'t> {
        let mut normalized = Vec::new();
        for entry in entries {
            let Some(field) = choice.alternative(&entry.name) else { continue };
            // In a variant, null removes the kind. Elsewhere, it stands for the kind without any options.
            let is_blank = entry.value.kind == NodeKind::Null && !self.variant;
            let value = if is_blank { Node::empty(entry.place) } else { entry.value };
            normalized.push(Entry::new(field.name.as_str(), entry.place, self.value(value, &field.shape)));
        }
        Node::new(place, NodeKind::Map(sorted(normalized, self.problems)))
    }

    /// Reports a value that selects no single alternative of a choice.
    fn invalid_choice<'t>(&mut self, node: &Node<'t>, choice: &'static Object) -> Node<'t> {
        if let Some(hint::MisplacedKey { entry, corrected }) = hint::beside(node, choice) {
            return self.wrong_level(entry, format!("write {}", hint::code(&yaml(&corrected))));
        }
        let unnamed = choice.fields.iter().filter(|field| field.name.starts_with('$'));
        let forms = unnamed.map(|field| expected(&field.shape).what.to_owned()).chain(choice.words().map(quote));
        let what = format!("one of {}", some_of(forms, hint::SUGGESTED));
        self.unexpected(node, Expected { what: &what, help: "write exactly one of them" })
    }

    /// Reports a key that belongs within an alternative of its choice.
    fn wrong_level<'t>(&mut self, entry: &Entry<'_>, help: String) -> Node<'t> {
        self.broken(entry.place, format!("{} is not valid at this level", quote(&entry.name)), help)
    }

    /// Returns help for a value such as `{lag: 1 s}`, whose keys are not alternatives but all belong within one
    /// alternative.
    fn misplaced_help(&self, node: &Node<'_>, choice: &'static Object) -> Option<String> {
        let names_alternative = node.entries().iter().any(|entry| choice.alternative(&entry.name).is_some());
        if names_alternative || choice.combines() {
            return None;
        }
        // The help is not worth computing among very many problems, or for a large value.
        if self.problems.are_many() || node.size() >= LARGE {
            return None;
        }
        let corrected = REWRITER.regrouped(choice, node).filter(|corrected| corrected.entries().len() == 1)?;
        Some(format!("write {}", value_proposal(choice, &corrected, self.variant)))
    }

    /// Normalizes the alternative of a choice that the type of the value selects, such as `$number`.
    fn unnamed_alternative<'t>(&mut self, node: Node<'t>, field: &'static Field) -> Node<'t> {
        if field.name == "$list" {
            lint::zones(&node, self.problems);
        }
        let place = node.place;
        let mut value = self.value(node, &field.shape);
        // The order of `$names` matters, and a map is sorted by key. So it is stored as a list, in the order of the
        // file.
        let is_ordered = field.name == "$names";
        if is_ordered && let NodeKind::Map(entries) = &mut value.kind {
            entries.sort_by_key(|entry| entry.place);
            value.kind = NodeKind::List(entries.drain(..).map(Entry::into_choice).collect());
        }
        Node { whole: !is_ordered, ..Entry::new(field.name.as_str(), place, value).into_choice() }
    }

    /// Normalizes the alternative of a choice that a word selects.
    fn named_alternative<'t>(&mut self, place: SourceRange, entry: Entry<'t>, choice: &'static Object) -> Node<'t> {
        let is_null = entry.value.kind == NodeKind::Null;
        let Some(Field { name, shape, .. }) = choice.alternative(&entry.name) else {
            let message = format!("unknown {} {}", if is_null { "value" } else { "key" }, quote(&entry.name));
            return self.broken(entry.place, message, hint::alternatives(choice, &entry.name));
        };
        if let Some(help) = hint::time_of_word(name, &entry.value) {
            return self.unexpected(&entry.value, Expected { help: &help, ..expected(shape) });
        }
        let value = match shape {
            Shape::Word if is_null => return Node::whole(place, NodeKind::Text(name.into())),
            Shape::Object(_) if is_null => self.value(Node::empty(place), shape),
            _ if is_null => {
                let help = hint::without_value(name, shape);
                return self.unexpected(&entry.value, Expected { help: &help, ..expected(shape) });
            }
            _ => self.value(entry.value, shape),
        };
        Node { place, ..Entry::new(name, entry.place, value).into_choice() }
    }
}

/// Whether a field takes a value without an error or a warning.
fn accepts(field: &'static Field, node: &Node<'_>) -> bool {
    let mut problems = Problems::counting_only();
    let value = Normalizer { problems: &mut problems, variant: false }.value(node.clone(), &field.shape);
    problems.iter().next().is_none() && !(field.positive && is_zero(&value))
}

/// Whether an entry is an objective such as `rto: 1 h` or `rto: {at_most: 1 h}`.
fn is_named_after_its_kind(name: &str, value: &Node<'_>, choice: &Object) -> bool {
    let is_named_after_kind = choice.combines() && choice.alternative(name).is_some();
    is_named_after_kind && (value.text().is_some() || has_only_options(value, choice))
}

/// Whether a value has keys, and none of them is an alternative of the choice, as in the objective `{at_most: 1 h}`.
fn has_only_options(node: &Node<'_>, choice: &Object) -> bool {
    let entries = node.entries();
    !entries.is_empty() && entries.iter().all(|entry| choice.alternative(&entry.name).is_none())
}

/// Returns the alternative that a value selects by its type: `$number`, `$text`, `$list` or `$names`. The first of the
/// candidates that the choice has is taken.
fn alternative_by_type(node: &Node<'_>, choice: &'static Object) -> Option<&'static Field> {
    let candidates: &[&str] = match &node.kind {
        NodeKind::Number(_) => &["$number", "$text"],
        NodeKind::Text(text) if value::count(text).is_some() => &["$number", "$text"],
        NodeKind::Text(text) if text.starts_with(|c: char| c.is_ascii_digit()) => &["$text", "$list", "$number"],
        // A keyword, or a misspelling of one, selects an alternative by name instead.
        NodeKind::Text(text) if choice.alternative(text).is_some() || nearest(text, choice.words()).is_some() => &[],
        NodeKind::Text(_) => &["$text", "$list"],
        NodeKind::List(_) => &["$list"],
        NodeKind::Map(entries) if entries.iter().all(|entry| choice.alternative(&entry.name).is_none()) => &["$names"],
        _ => &[],
    };
    candidates.iter().find_map(|name| choice.field(name))
}

/// Rejoins the amounts of a list that YAML has split at a thousands separator, as in `[4,000 users]`.
fn rejoin(items: Vec<Node<'_>>) -> Vec<Node<'_>> {
    let mut joined: Vec<Node<'_>> = Vec::with_capacity(items.len());
    for item in items {
        match (joined.last_mut(), item.text()) {
            // The item follows a number directly, with only the comma between them.
            (Some(Node { kind: NodeKind::Number(digits), place, .. }), Some(rest))
                if place.end + 1 == item.place.start && digits.ends_with(|c: char| c.is_ascii_digit()) =>
            {
                digits.to_mut().extend([",", rest]);
                place.end = item.place.end;
            }
            _ => joined.push(item),
        }
    }
    joined
}

/// The form that a value should have had, for an error message.
#[derive(Clone, Copy)]
struct Expected<'a> {
    /// The words that follow "expected".
    what: &'a str,
    /// How to write such a value.
    help: &'a str,
}

const LIST: Expected = Expected { what: "a list", help: "write it like `[a, b]`" };
const NAME: Expected = Expected { what: "a name", help: "names with settings are written like `{a: {}, b: {}}`" };
const NAMES: Expected =
    Expected { what: "names", help: "write them like `[a, b]`, or with settings like `{a: {}, b: {}}`" };
const WEIGHTS: Expected = Expected { what: "names with weights", help: "write them like `{a: 70, b: 30}`" };
const OBJECT: Expected = Expected { what: "an object", help: "write it like `{name: value}`" };

/// Describes the values of a shape for an error message.
fn expected(shape: &Shape) -> Expected<'_> {
    const INTEGER_HELP: &str = "write it like `4`, `5,000` or `5k`, up to 4 billion";
    match shape {
        Shape::Text(text) => Expected { what: &text.what, help: &text.help },
        Shape::Integer(0) => Expected { what: "a whole number", help: INTEGER_HELP },
        Shape::Integer(_) => Expected { what: "a positive whole number", help: INTEGER_HELP },
        Shape::Number => Expected { what: "a number", help: "write it without quotes or a unit" },
        Shape::Bool => Expected { what: "`true` or `false`", help: "write one of the two" },
        Shape::List(..) => LIST,
        Shape::Names(_) => NAMES,
        Shape::Word => Expected {
            what: "this keyword to stand alone",
            help: "it has no settings: write only the word, without braces or a colon",
        },
        Shape::Object(_) | Shape::Choice(_) | Shape::Overrides(_) => OBJECT,
    }
}

/// Whether a value is the short form of the field `bare`: `30 s` or `{exponential: 30 s}` for `{duration: ...}`.
fn is_short_form(node: &Node<'_>, bare: &Field, owner: &Object) -> bool {
    match (&node.kind, &bare.shape) {
        (NodeKind::Map(entries), Shape::Choice(choice)) => {
            let [only] = &entries[..] else { return false };
            owner.field(&only.name).is_none() && choice.alternative(&only.name).is_some()
        }
        (NodeKind::Map(_), _) => false,
        _ => true,
    }
}

/// Whether a duration or an amount is 0. A distribution counts if any named parameter is 0, or all its bounds are.
fn is_zero(node: &Node<'_>) -> bool {
    match &node.kind {
        NodeKind::Text(text) => {
            text.parse() == Ok(Span(0.0)) || text.parse::<Amount>().is_ok_and(|amount| amount.value == 0.0)
        }
        NodeKind::Choice(entry) => is_zero(&entry.value),
        NodeKind::List(items) => items.iter().all(is_zero),
        NodeKind::Map(entries) => entries.iter().any(|entry| is_zero(&entry.value)),
        _ => false,
    }
}
