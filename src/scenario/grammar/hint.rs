//! Writes the help of error messages about invalid values: what to write instead.
//!
//! Each function recognizes one common mistake, such as a missing unit, and returns `None` for any other value. A
//! *choice* is a value with several alternatives, such as `synchronous` or `asynchronous`; see [`Shape::Choice`]. Where
//! it can, a function tests its suggestion against the grammar first.

use super::failure_rate;
pub use super::proposal::code;
use super::proposal::{long_form, value_proposal, yaml};
use super::shape::{Field, Object, Shape, Text};
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::{either, nearest, quote};
use hadr_core::value::{self, Moment, Share};

/// The most keys, keywords or products that a message offers.
pub const SUGGESTED: usize = 5;
/// The help for `when` on an objective.
pub const AFTER: &str = "did you mean `after`? It takes a kind of failure or a name, as in `after: site east`";
/// The keys with which users try to state a response time, which is not modeled.
pub const LATENCY: [&str; 4] = ["latency", "response_time", "p95", "p99"];
pub const NO_LATENCY: &str = "remove it: response times are not modeled; an objective can limit `utilization` instead";
/// The help for a runbook step without an action.
pub const STEPS: &str =
    "a step that only takes time needs a `title`; one that sends users to their `fallback` is `{redirect: USERS}`";
/// The help for a pool that has no instances until it is needed.
pub const IDLE_POOL: &str =
    "a pool that runs only after a failover has its full `instances`, `standby: cold` and a `start`";
pub const WITHOUT_DEPENDENCY: &str = "a caller that works without a dependency is degraded";

/// Returns help for an alternative that is written without its value, as in `standby: warm`.
pub fn without_value(name: &str, shape: &Shape) -> String {
    let example = match shape {
        Shape::Text(of) => of.schema["examples"][0].as_str().unwrap_or("…"),
        _ => "…",
    };
    format!("write it like `{{{name}: {example}}}`")
}

/// Returns help for a keyword that is wrongly given a time, as in `standby: {cold: 10 min}`.
pub fn time_of_word(word: &str, value: &Node<'_>) -> Option<String> {
    let time = value.text().or_else(|| value.entries().first()?.value.text())?;
    let help = format!("replace the whole value with `cold`, and give the service `start: {time}`");
    (word == "cold" && value::is_good("Span", time)).then_some(help)
}

/// Returns help for a range of times where a distribution is possible.
pub fn distribution(choice: &Object, node: &Node<'_>) -> Option<String> {
    let [from, to] = value::range(node.text().filter(|text| choice.name == "law" && text.len() <= 100)?)?;
    let [varies, uncertain] = ["uniform", "between"].map(|name| code(&format!("{{{name}: [{from}, {to}]}}")));
    Some(format!("for a time that varies, or one that is uncertain: write {varies} or {uncertain}"))
}

/// Returns help for a response time in the words of a support contract: `NBD`, `4 business hours`.
pub fn business_time(choice: &Object, node: &Node<'_>) -> Option<String> {
    let text = node.text().filter(|text| choice.name == "response" && text.len() <= 100)?;
    if choice.alternative(text).is_some() {
        return None;
    }
    let text = value::respell("Response", text).to_lowercase().replace("working", "business");
    if ["nbd", "next business day", "1 business day", "1 business days", "1 bd"]
        .iter()
        .any(|known| value::same_word(known, &text))
    {
        return Some("write `next business day`".into());
    }
    let (count, unit) = text.split_once(" business ").filter(|(count, _)| value::number(count).is_some())?;
    let plain = format!("{count} {unit}");
    Some(if unit.starts_with('h') && value::is_good("Span", &plain) {
        format!("only the person's `hours` count: write {}", code(&plain))
    } else {
        "only the person's `hours` count, so multiply the business days by the hours of one shift".into()
    })
}

/// Returns help for a list of services in the `enter` of a user group, which takes only one.
pub fn entries(owner: &Object, key: &str, node: &Node<'_>) -> Option<String> {
    let (NodeKind::List(items), "users", "enter") = (&node.kind, &*owner.name, key) else { return None };
    let names: Vec<&str> = items.iter().map(Node::text).collect::<Option<_>>()?;
    let (first, others) = names.split_first().filter(|(_, others)| !others.is_empty())?;
    let [needs, fallback] = ["needs", "fallback"].map(|key| code(&format!("{key}: [{}]", others.join(", "))));
    Some(format!("write {}, with {needs} if users need all of them, or {fallback} if one is enough", code(first)))
}

/// Returns help for a single value where an object is expected.
pub fn object(object: &'static Object, node: &Node<'_>) -> Option<String> {
    match (&*object.name, node.text()) {
        ("need", Some("optional" | "soft" | "limited" | "degraded")) => {
            return Some(format!("{WITHOUT_DEPENDENCY}: write `{{then: limited}}`"));
        }
        ("entry_client", Some(text)) if value::is_good("Span", text) => {
            return Some(format!("for the whole time, write `{{noticed_after: {text}}}`"));
        }
        ("demand", _) => {
            return Some("write it like `{base: 20%, periods: [{hours: 09:00-17:00, level: 100%}]}`".into());
        }
        ("rates", Some(text)) if value::is_good("Afr", text) => {
            return Some(format!("write {}", code(&format!("{{{}}}", failure_rate::entry(object, text)?))));
        }
        _ => {}
    }
    // A number is probably meant for the key that counts something, if the object has such a key.
    let count_key = ["zones", "instances", "count", "max"].into_iter().find(|key| object.field(key).is_some());
    match (count_key, node.text().and_then(value::count)) {
        (Some(key), Some(count)) => {
            let count = Node::new(node.place, NodeKind::Number(count.to_string().into()));
            Some(format!("write {}", value_proposal(object, &count.under(key), false)))
        }
        _ => Some(format!("write it like `{{{}: …}}`", count_key.or(object.any_of.first().map(String::as_str))?)),
    }
}

/// Returns help for an unknown key when nothing better is known.
pub fn keys(object: &Object, key: &str) -> String {
    if key.contains('.') {
        let ends = "}".repeat(key.matches('.').count());
        return format!("write {}", code(&format!("{}: …{ends}", key.replace('.', ": {"))));
    }
    let known: Vec<&str> = object.words().filter(|word| *word != "guessed").collect();
    if known.len() > SUGGESTED {
        return "no key has a similar name: look for another in docs/reference/scenario.md, or remove it".into();
    }
    format!("write {}", either(known))
}

/// Lists alternatives as "`a` or `b`". If there are many, the first ones are given as examples.
pub fn examples<'w>(words: impl Iterator<Item = &'w str>) -> String {
    let words: Vec<&str> = words.collect();
    if words.len() > SUGGESTED { format!("one such as {}", either(&words[..SUGGESTED])) } else { either(words) }
}

/// Returns help for an object in a list, where a map of names is expected.
pub fn unnamed_entry(item: &Node<'_>) -> Option<String> {
    // In `- web: {instances: 2}`, the name is there already.
    let has_name = matches!(item.entries(), [only] if matches!(only.value.kind, NodeKind::Map(_)));
    if has_name || item.entries().is_empty() {
        return None;
    }
    let mut settings = item.clone();
    let name = settings.take("name").map_or_else(|| "NAME".to_owned(), |name| yaml(&name.value));
    let entry = code(&format!("{name}: {}", yaml(&settings)));
    Some(format!("these entries form a map instead of a list, so each has a name and no `-`, like {entry}"))
}

/// Returns help for a word that is not an alternative of a choice. The word may be a valid value for an alternative, as
/// `99.9%` is for `availability`.
pub fn alternatives(choice: &Object, word: &str) -> String {
    if choice.combines() && LATENCY.contains(&word) {
        return NO_LATENCY.into();
    }
    let has_option = |kind: &&Field| matches!(&kind.shape, Shape::Object(options) if options.field(word).is_some());
    if let Some(kind) = choice.fields.iter().find(has_option)
        && choice.combines()
    {
        return format!("it is an option, so name the kind of the objective too, as in `{}.{word}`", kind.name);
    }
    if choice.name == "failback" && (word == "at" || value::is_good("WorkWindow", word)) {
        let window = if word == "at" { "Sat 22:00" } else { word };
        return format!("for a window, replace `failback` with {}", code(&format!("failback_at: {window}")));
    }
    let takes_word = |field: &&Field| !field.name.starts_with('$') && takes_quantity(&field.shape, word);
    let forms: Vec<String> =
        choice.fields.iter().filter(takes_word).map(|field| format!("{{{}: {word}}}", field.name)).collect();
    let count = value::count(&value::respell("", word)).map(|count| count.to_string());
    let takes_duration =
        matches!(choice.field("$text"), Some(Field { shape: Shape::Text(of), .. }) if of.name == "Span");
    match nearest(word, choice.words()) {
        Some(meant) => format!("did you mean {}?", quote(meant)),
        None if !forms.is_empty() => format!("write {}", either(forms)),
        None if takes_duration && choice.spellings().all(|(_, field)| matches!(field.shape, Shape::Word)) => {
            format!("this takes one duration, such as `4 h`, or {}", either(choice.words()))
        }
        None if choice.field("$number").is_some() && count.is_some() => format!("write {}", either(count)),
        None if choice.field("$number").is_some() => format!("write a number, or {}", either(choice.words())),
        None if choice.name == "via" => {
            format!("write {}; a global proxy or an anycast address is a load balancer", either(choice.words()))
        }
        None => format!("write {}", examples(choice.words())),
    }
}

/// Whether a word is a valid quantity of this shape, or of its short form. Shapes that take a name do not count, since
/// any word reads as a name.
pub fn takes_quantity(shape: &Shape, word: &str) -> bool {
    let short_form = match shape {
        Shape::Text(text_type) => {
            return text_type.schema["pattern"].is_string() && value::is_good(&text_type.name, word);
        }
        Shape::Object(object) => object.bare.as_deref().and_then(|bare| object.field(bare)),
        Shape::Choice(choice) => choice.field("$text"),
        _ => None,
    };
    short_form.is_some_and(|field| takes_quantity(&field.shape, word))
}

/// A key that stands beside the alternative within which it belongs.
pub struct MisplacedKey<'n> {
    /// The first such key.
    pub entry: &'n Entry<'n>,
    /// The whole value, with the keys moved into the alternative.
    pub corrected: Node<'n>,
}

/// Finds a key that is written beside its alternative, as in `{asynchronous: {}, lag: 5 s}`.
pub fn beside<'n>(node: &'n Node<'n>, choice: &'n Object) -> Option<MisplacedKey<'n>> {
    let (alternatives, others): (Vec<_>, Vec<_>) =
        node.entries().iter().partition(|entry| choice.field(&entry.name).is_some());
    let mut corrected = Node::empty(node.place);
    for alternative in alternatives {
        let Shape::Object(object) = &choice.field(&alternative.name)?.shape else { return None };
        let mut value = long_form(alternative.value.clone(), object);
        for &other in others.iter().filter(|other| object.field(&other.name).is_some()) {
            value.put(other.clone());
        }
        corrected.put(Entry { value, ..alternative.clone() });
    }
    if corrected.entries().is_empty() {
        return None;
    }
    Some(MisplacedKey { entry: others.first()?, corrected })
}

/// Returns help for a value of this shape that cannot be read, if the cause is a common one.
pub fn cause(shape: &Shape, node: &Node<'_>) -> Option<String> {
    let text = node.text().filter(|text| text.len() <= 100);
    match shape {
        Shape::Text(text_type) if text_type.name == "ServiceName" && node.kind == NodeKind::Bool(true) => {
            Some("name a service; a `witness` may also be a site, or `managed` for one that never fails".into())
        }
        Shape::Text(text_type) if matches!(&node.kind, NodeKind::List(items) if items.len() == 1) => {
            let only = node.children().next()?.text().filter(|only| value::is_good(&text_type.name, only))?;
            Some(format!("this takes one value: write {}", code(only)))
        }
        Shape::Text(text_type) => quantity(text_type, text?),
        Shape::Integer(_) => whole_number(text?),
        _ => None,
    }
}

/// Returns help for a text that is not a whole number.
fn whole_number(text: &str) -> Option<String> {
    if value::ambiguous_separator(text) == Some('.') {
        let digits = quote(&text.replace('.', ""));
        return Some(format!("the point may separate thousands or decimals: for thousands, write {digits}"));
    }
    if let Some(count) = value::count(&value::respell("", text))
        && value::count(text).is_none()
    {
        return Some(format!("write `{count}`"));
    }
    if let Some((count, "connections" | "sessions" | "calls" | "mailboxes" | "phones")) = text.split_once(' ') {
        return Some(format!("count them as users: write `{}`", value::count(count)?));
    }
    let (count, place) = text.split_once(" per ")?;
    if !["region", "site", "datacenter", "zone"].contains(&place) {
        return None;
    }
    let count = value::count(count)?;
    Some(format!("write `{count}`, and name the {place}s under `in_each` instead of `in`"))
}

/// Lists those candidates that are valid values of a type, as "`a` or `b`". Returns `None` if none is.
fn list_valid(text_type: &Text, candidates: &[String]) -> Option<String> {
    let list = either(candidates.iter().filter(|text| value::is_good(&text_type.name, text)));
    if list.is_empty() { None } else { Some(list) }
}

/// Returns help for a text that is not a valid quantity of its type.
fn quantity(text_type: &Text, text: &str) -> Option<String> {
    if text_type.name == "Share"
        && let Some(number) = text.strip_suffix('%')
        && number.trim().parse().is_ok_and(|percent: f64| percent > 100.0)
    {
        return Some("this can be at most `100%`".into());
    }
    if !["Amount", "Money"].contains(&&*text_type.name)
        && let Some(number) = text.strip_suffix(['M', 'm'])
        && let Some(list) = list_valid(text_type, &["min", "mo"].map(|unit| format!("{number}{unit}")))
    {
        return Some(format!("the unit may mean minutes or months: write {list}"));
    }
    let capitalized = text.replace("mb/", "Mb/").replace("gb/", "Gb/").replace("tb/", "Tb/");
    if let Some(list) = list_valid(text_type, &["bit/", "B/"].map(|unit| capitalized.replace("b/", unit))) {
        return Some(format!("`b` may mean bits or bytes: write {list}"));
    }
    if let Some(respelled) = list_valid(text_type, &value::readings(&text_type.name, text)) {
        let reason = if text_type.name == "FailureRate" { "this takes the rate of loss: " } else { "" };
        return Some(format!("{reason}write {respelled}"));
    }
    let is_range_within_week = || {
        let ends = text.split_once(['-', '–']);
        ends.is_some_and(|(from, to)| [from, to].iter().all(|end| Moment::of_week(end.trim()).is_some()))
    };
    if ["Hours", "WorkWindow"].contains(&&*text_type.name) && is_range_within_week() {
        return Some("a period lasts at most 24 h; for one on each of several days, name the days first, as in `Sat-Sun 00:00-24:00`".into());
    }
    if ["Hours", "WorkWindow", "Moment"].contains(&&*text_type.name)
        && let Some(help) = after_time(&text_type.name, text)
    {
        return Some(help);
    }
    if text_type.name == "Span"
        && let Some(ends) = value::range(text)
    {
        return Some(format!("this takes a single time: write {}", either(ends)));
    }
    missing_unit(text_type, text)
}

/// Returns help for a quantity that would be valid with a unit.
fn missing_unit(text_type: &Text, text: &str) -> Option<String> {
    let units: &[&str] = match (&*text_type.name, text.parse::<f64>()) {
        ("Share" | "Afr", Ok(share @ 0.0..=1.0)) => {
            let readings = list_valid(text_type, &[Share(share).to_string(), format!("{text}%")])?;
            return Some(format!("this may be a fraction or a percentage: write {readings}"));
        }
        ("Span", _) if text.contains(':') => {
            return Some("this looks like a time of day: write it like `1 h 30 min`".into());
        }
        ("Share" | "Afr", _) => &["%"],
        ("Span" | "Moment", _) => &[" s", " min", " h", " days"],
        ("Amount", _) => &[" users", " requests/s"],
        ("Price", _) => &["/month", "/year"],
        ("Until", _) => &[" of users"],
        _ => &[],
    };
    let completed: Vec<String> = units.iter().map(|unit| format!("{text}{unit}")).collect();
    let mut help = format!("the unit is missing: write {}", list_valid(text_type, &completed)?);
    if text_type.name == "Price"
        && let Some(spread) = list_valid(text_type, &[format!("{text}/5 years")])
    {
        help += &format!(", or {spread} for a purchase that lasts so long");
    }
    Some(help)
}

/// Returns help for a time or a range of hours that is followed by a time zone, or by a second time. `kind` is the name
/// of its type.
fn after_time(kind: &str, text: &str) -> Option<String> {
    let is_time = |part: &str| value::is_good(kind, part) || value::is_good(kind, &value::respell(kind, part));
    let mut splits = [",", ";", "&", " and "].into_iter().flat_map(|separator| text.match_indices(separator));
    if splits.any(|(at, separator)| is_time(&text[..at]) && is_time(&text[at + separator.len()..])) {
        return Some("this takes only one time or range of hours, so a second one is not supported".into());
    }
    let (time, zone) = text.rsplit_once(' ')?;
    let name = zone.trim_matches(['(', ')']).split(['+', '-']).next()?;
    // An abbreviation such as `CET` ends in `T`, but so does the day `SAT`.
    let is_abbreviation = name.ends_with('T') && name != "SAT" && name.chars().all(|c| c.is_ascii_uppercase());
    let is_region = name.split_once('/').is_some_and(|(continent, _)| continent.len() > 3);
    let is_zone = is_abbreviation || is_region || name.eq_ignore_ascii_case("utc") || zone.starts_with('+');
    let help = format!("time zones are not supported: remove {}, and give all times in the same zone", quote(zone));
    (is_zone && is_time(time)).then_some(help)
}

/// Returns the known name of which `new` is probably a misspelling. Names that differ only in their number do not
/// count: `web2` is no misspelling of `web1`, nor `wan-2` of `wan`.
pub fn misspelled<'k>(new: &str, known: impl Iterator<Item = &'k str>) -> Option<&'k str> {
    let is_numbering = |character: char| character.is_numeric() || character == '-';
    let digits = |name: &str| name.matches(char::is_numeric).collect::<String>();
    let has_same_stem = |name: &str| name.trim_end_matches(is_numbering) == new.trim_end_matches(is_numbering);
    nearest(new, known.filter(|name| !has_same_stem(name) || digits(name) == digits(new)))
}
