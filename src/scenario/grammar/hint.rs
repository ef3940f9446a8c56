//! Suggestions for error messages: what to write instead of an unknown key or an invalid value.

use super::failure_rate;
use super::shape::{BOOLEANS, Field, Object, Shape, Text};
use crate::syntax::tree::{Entry, Kind, Node};
use hadr_core::phrase::{cut, either, nearest, one_line, quote};
use hadr_core::value::{self, Moment, Share};
use std::collections::BTreeMap;

/// Common wrong keys, as (kind of object or empty for any, the wrong keys, the right key).
const SYNONYMS: &[(&str, &[&str], &str)] = &[
    ("scenario", &["sites", "regions", "datacenters", "locations"], "places"),
    ("scenario", &["variants", "alternatives"], "what_if"),
    ("scenario", &["slo", "slos", "targets", "goals"], "objectives"),
    ("scenario", &["name"], "title"),
    ("scenario", &["defaults"], "assume"),
    ("place", &["azs", "availability_zones", "racks", "rooms"], "zones"),
    ("place", &["availability", "uptime"], "sla"),
    ("link", &["availability", "uptime"], "sla"),
    ("service", &["replicas", "count", "servers", "nodes"], "instances"),
    ("service", &["cost", "price"], "cost_each"),
    ("service", &["capacity"], "capacity_each"),
    ("service", &["availability", "uptime"], "sla"),
    ("service", &["site", "sites", "region", "regions", "zone", "place", "places", "location"], "in"),
    ("service", &["data_size", "storage", "disk", "volume"], "data"),
    ("service", &["datastore", "data_on", "stored_in"], "stored_on"),
    ("data", &["rate", "speed", "bandwidth", "restore_rate"], "throughput"),
    ("service", &RESTORE_TIME, "restore"),
    ("service", &["corruption"], "corruptions"),
    ("copy", &RESTORE_TIME, "restore"),
    ("backup", &["logs", "log", "log_interval", "log_backups", "wal", "archive_timeout"], "logs_every"),
    ("restore", &["time", "takes"], "duration"),
    ("restore", &["source", "backup"], "from"),
    ("autoscale", &["takes", "duration", "warmup"], "delay"),
    ("users", &["backup", "secondary", "failover"], "fallback"),
    ("users", &["entry", "service", "uses", "use"], "enter"),
    ("users", &["cost"], "downtime_cost"),
    ("person", &["response_time", "sla"], "response"),
    ("maintenance", &["window", "when", "hours"], "at"),
    ("runbook", &["window"], "at"),
    ("failover", &["failback_window"], "failback_at"),
    ("event", &["duration", "lasts"], "for"),
    ("event", &["time", "when"], "at"),
    ("", &["product", "preset", "profile", "extends"], "like"),
    ("", &["depends_on", "depends", "dependencies", "requires"], "needs"),
    ("", &["mttf"], "mtbf"),
    ("", &["interval", "frequency"], "every"),
    ("", &["retention"], "keep"),
];

const RESTORE_TIME: [&str; 4] = ["restore_time", "restore_duration", "time_to_restore", "recovery_time"];

/// The key of this object that another one is a synonym of.
pub fn synonym<'o>(object: &'o Object, key: &str) -> Option<&'o Field> {
    let rows = SYNONYMS.iter().filter(|(kind, keys, _)| ["", &object.name].contains(kind) && keys.contains(&key));
    let same = object.fields.iter().find(|field| value::same_word(&field.name, key));
    same.or_else(|| rows.filter_map(|(.., ours)| object.field(ours)).next())
}

/// A suggestion in backticks. It may be longer than a quoted name, since it is to be copied.
pub fn code(text: &str) -> String {
    format!("`{}`", cut(&one_line(text), 300))
}

/// Help for an unknown key of `owner` that is expressed in another way, or one level down.
pub fn equivalent(object: &Object, owner: &Node<'_>, entry: &Entry<'_>) -> Option<String> {
    advice(object, owner, entry).or_else(|| nested(object, owner, entry))
}

fn advice(object: &Object, owner: &Node<'_>, entry: &Entry<'_>) -> Option<String> {
    let text = |node: Option<&Node<'_>>| cut(&one_line(node.and_then(Node::text).unwrap_or("NAME")), 60);
    let value = text(Some(&entry.value));
    let is_per_site = entry.value.entries().len() > 1;
    Some(match (&*object.name, &*entry.name) {
        ("service" | "failover", "primary" | "leader") => {
            format!("remove it: the first instance is the primary, so name `{value}` first in `in` or `instances`")
        }
        ("when" | "step", "at") => "move it to the runbook, beside `when` and `steps`".into(),
        (_, "when") if object.field("at_most").and(object.field("after")).is_some() => AFTER.into(),
        ("service", "managed") => "remove it: a service with an `sla` is a managed one".into(),
        ("service", "size") if value::is_good("DataSize", &value) => format!("write `data: {{size: {value}}}`"),
        ("service", "size") => format!("write `instances: {value}`"),
        ("service", "backup") => "write it like `backups: {nightly: {every: 1 day}}`".into(),
        ("service", "paired_with") => format!(
            "remove it, and give its users `fallback: {value}`; to model a pool failover, \
             make both pools the `members` of a service with `failover`"
        ),
        ("service", "replication") if is_per_site => {
            "remove it: `failover` has one replication mode for all instances; \
             an asynchronous replica in another site is written like `copies: {dr: {in: SITE, lag: 30 s}}`"
                .into()
        }
        ("service", "optional" | "optional_needs" | "soft_needs" | "wants") => optional_needs(owner, &entry.value)?,
        ("need", "optional" | "soft" | "required" | "critical" | "hard") => {
            let word = entry.value.to_string();
            let (_, is_true) = BOOLEANS.into_iter().find(|(known, _)| value::same_word(known, &word))?;
            if is_true != ["optional", "soft"].contains(&&*entry.name) {
                return Some("remove it: a dependency is required by default".into());
            }
            format!("{WITHOUT_DEPENDENCY}: write `then: limited`")
        }
        ("backup", key) if RESTORE_TIME.contains(&key) || key == "restore" => {
            let time = entry.value.get("duration").unwrap_or(&entry.value);
            format!("move it to the service: {}", code(&format!("restore: {{duration: {time}}}")))
        }
        (_, "failure_rate" | "annual_failure_rate" | "rate" | "frequency") if object.field("mtbf").is_some() => {
            format!("write {}", code(&failure_rate::entry(object, entry.value.text()?)?))
        }
        (_, "failures_per_year" | "outages_per_year") if object.field("mtbf").is_some() => {
            format!("write {}", code(&failure_rate::entry(object, &format!("{value} per year"))?))
        }
        ("event", "mtbf" | "afr" | "rate" | "frequency") if owner.get("corrupt").is_some() => {
            let corrupted = owner.get("corrupt")?;
            let service = text(corrupted.children().next().or(Some(corrupted)));
            let key = if entry.name == "afr" { "afr" } else { "mtbf" };
            let rate = code(&format!("corruptions: {{ransomware: {{{key}: {}}}}}", entry.value));
            format!("an incident happens once; for a rate, move it to the service `{service}`: {rate}")
        }
        ("event", "mtbf" | "afr") => {
            "remove it: an incident happens once; a rate belongs in the `failures` of a service, place or link".into()
        }
        ("rates" | "outage", "corrupt" | "corrupts") => {
            let mtbf = owner.get("mtbf").map_or("10 years".into(), ToString::to_string);
            let rate = code(&format!("corruptions: {{ransomware: {{mtbf: {mtbf}}}}}"));
            format!("corruption strikes all instances of a service together, so give the service {rate}")
        }
        ("autoscale", "min") => "remove it: the service's `instances` is the minimum".into(),
        ("users", "prefer" | "region" | "site") => {
            let service = text(owner.get("enter"));
            format!("replace it and `enter` with `enter: {service}@{value}, fallback: {service}@any`")
        }
        ("users", "hours") => format!(
            "remove it; an objective can count only these hours: `availability: {{at_least: 99.9%, hours: {value}}}`"
        ),
        ("event", "fail" | "fails" | "failure" | "down" | "lose") => {
            format!(
                "write `outage: {value}` for a site or zone, `crash: {value}` for servers, or `cut: {value}` for a link"
            )
        }
        ("availability" | "users" | "feature", key) if LATENCY.contains(&key) => NO_LATENCY.into(),
        ("service", "cpu" | "memory" | "disk" | "latency" | "image" | "port") => {
            "remove it: this is not modeled".into()
        }
        _ => return None,
    })
}

pub const AFTER: &str = "did you mean `after`? It takes a kind of failure or a name, as in `after: site east`";
const LATENCY: [&str; 4] = ["latency", "response_time", "p95", "p99"];
const NO_LATENCY: &str = "remove it: response times are not modeled; an objective can limit `utilization` instead";
const WITHOUT_DEPENDENCY: &str = "a caller that works without a dependency is degraded";

/// The `needs` of a service, with further ones that only degrade it.
fn optional_needs(service: &Node<'_>, optional: &Node<'_>) -> Option<String> {
    let as_map = |node: &Node<'_>| {
        let mut map: BTreeMap<String, String> = BTreeMap::new();
        if node.entries().is_empty() {
            let names = [node].into_iter().chain(node.children()).filter_map(Node::text);
            map.extend(names.map(|name| (name.to_owned(), "{}".to_owned())));
        }
        map.extend(node.entries().iter().map(|need| (need.name.to_string(), need.value.to_string())));
        map
    };
    let optional = Some(as_map(optional)).filter(|names| !names.is_empty())?;
    let mut needs = service.get("needs").map(as_map).unwrap_or_default();
    let action = if needs.is_empty() { "write" } else { "replace it and `needs` with" };
    needs.extend(optional.into_keys().map(|name| (name, "{then: limited}".to_owned())));
    let needs: Vec<String> = needs.iter().map(|(name, options)| format!("{name}: {options}")).collect();
    Some(format!("{WITHOUT_DEPENDENCY}: {action} {}", code(&format!("needs: {{{}}}", needs.join(", ")))))
}

/// Help for an alternative that is written without its value, as in `standby: warm`.
pub fn without_value(name: &str, shape: &Shape) -> String {
    let example = match shape {
        Shape::Text(of) => of.schema["examples"][0].as_str().unwrap_or("…"),
        _ => "…",
    };
    format!("write it like `{{{name}: {example}}}`")
}

/// Help for a range of times where a distribution is possible.
pub fn distribution(choice: &Object, node: &Node<'_>) -> Option<String> {
    let [from, to] = value::range(node.text().filter(|text| choice.name == "law" && text.len() <= 100)?)?;
    let [varies, uncertain] = ["uniform", "between"].map(|name| code(&format!("{{{name}: [{from}, {to}]}}")));
    Some(format!("for a time that varies, or one that is uncertain: write {varies} or {uncertain}"))
}

/// Help for a response time in the words of a support contract: `NBD`, `4 business hours`.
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

/// The key below which an entry belongs, written out with all entries that belong there.
fn nested(object: &Object, owner: &Node<'_>, entry: &Entry<'_>) -> Option<String> {
    let home = *route(object, &entry.name)?.first()?;
    let mut value = owner.get(&home.name).cloned();
    for other in owner.entries().iter().filter(|other| object.field(&other.name).is_none()) {
        let route = route(object, &other.name).filter(|route| route[0].name == home.name);
        if let (Some(route), None, None) = (route, synonym(object, &other.name), advice(object, owner, other)) {
            let mut leaf = other.value.clone();
            if other.name == "witness" && leaf.kind == Kind::Bool(true) {
                leaf.kind = Kind::Text("managed".into());
            }
            value = Some(insert(value, &route, leaf));
        }
    }
    Some(format!("move it into {}: {}", quote(&home.name), code(&format!("{}: {}", home.name, value?))))
}

/// The shortest chain of keys from an object to one with this name.
fn route<'o>(object: &'o Object, key: &str) -> Option<Vec<&'o Field>> {
    let below = |field: &'o Field| match &field.shape {
        _ if field.name == key => Some(vec![field]),
        Shape::Object(inner) | Shape::Choice(inner) if !field.shape.is_single_value() => {
            Some([vec![field], route(inner, key)?].concat())
        }
        _ => None,
    };
    object.fields.iter().filter_map(below).min_by_key(Vec::len)
}

/// The value of the first key of a route, as written, with `leaf` added at the route's end.
fn insert<'t>(written: Option<Node<'t>>, route: &[&'t Field], leaf: Node<'t>) -> Node<'t> {
    let [field, next, ..] = route else { return written.filter(|node| !node.entries().is_empty()).unwrap_or(leaf) };
    let mut node = match (written, &field.shape) {
        (Some(node), Shape::Object(object)) => long_form(node, object),
        (Some(node), _) if node.get(&next.name).is_some() => node,
        _ => Node::empty(leaf.place),
    };
    let inner = node.take(&next.name).map(|entry| entry.value);
    node.put(Entry::new(next.name.as_str(), leaf.place, insert(inner, &route[1..], leaf)));
    node
}

/// `{like: patroni}` for `patroni`.
pub fn long_form<'t>(node: Node<'t>, object: &'t Object) -> Node<'t> {
    match (&node.kind, &object.bare) {
        (Kind::Map(_), _) => node,
        (_, Some(bare)) => node.under(bare.as_str()),
        (_, None) => Node::empty(node.place),
    }
}

/// Help for several services where users enter by one.
pub fn entries(owner: &Object, key: &str, node: &Node<'_>) -> Option<String> {
    let (Kind::List(items), "users", "enter") = (&node.kind, &*owner.name, key) else { return None };
    let names: Vec<&str> = items.iter().map(Node::text).collect::<Option<_>>()?;
    let (first, others) = names.split_first().filter(|(_, others)| !others.is_empty())?;
    let [needs, fallback] = ["needs", "fallback"].map(|key| code(&format!("{key}: [{}]", others.join(", "))));
    Some(format!("write {}, with {needs} if users need all of them, or {fallback} if one is enough", code(first)))
}

/// Help for a single value where an object is expected.
pub fn object(object: &Object, node: &Node<'_>) -> Option<String> {
    match (&*object.name, node.text()) {
        ("need", Some("optional" | "soft" | "limited" | "degraded")) => {
            return Some(format!("{WITHOUT_DEPENDENCY}: write `{{then: limited}}`"));
        }
        ("demand", _) => {
            return Some("write it like `{base: 20%, periods: [{hours: 09:00-17:00, level: 100%}]}`".into());
        }
        ("rates", Some(text)) if value::is_good("Afr", text) => {
            return Some(format!("write {}", code(&format!("{{{}}}", failure_rate::entry(object, text)?))));
        }
        _ => {}
    }
    let counted = ["zones", "instances", "count", "max"].into_iter().find(|key| object.field(key).is_some());
    match (counted, node.text().and_then(value::count)) {
        (Some(key), Some(count)) => Some(format!("write `{{{key}: {count}}}`")),
        _ => Some(format!("write it like `{{{}: …}}`", counted.or(object.any_of.first().map(String::as_str))?)),
    }
}

/// Help for an unknown key when nothing better is known.
pub fn keys(object: &Object, key: &str) -> String {
    if key.contains('.') {
        let ends = "}".repeat(key.matches('.').count());
        return format!("write {}", code(&format!("{}: …{ends}", key.replace('.', ": {"))));
    }
    format!("write {}", either(object.words().filter(|word| *word != "guessed")))
}

/// Help for a word that is no alternative of a choice. It may be the value of one, as `99.9%` is.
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
        return "for a window, replace `failback` with `failback_at: Sat 22:00`".into();
    }
    let takes = |field: &&Field| !field.name.starts_with('$') && takes_quantity(&field.shape, word);
    let forms: Vec<String> =
        choice.fields.iter().filter(takes).map(|field| format!("{{{}: {word}}}", field.name)).collect();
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
        None => format!("write {}", either(choice.words())),
    }
}

/// Whether a word is a valid value of this shape on its own. Names have no pattern, and do not count: any word reads as
/// one, but few exist.
fn takes_quantity(shape: &Shape, word: &str) -> bool {
    let short_form = match shape {
        Shape::Text(of) => return of.schema["pattern"].is_string() && value::is_good(&of.name, word),
        Shape::Object(object) => object.bare.as_deref().and_then(|bare| object.field(bare)),
        Shape::Choice(choice) => choice.field("$text"),
        _ => None,
    };
    short_form.is_some_and(|field| takes_quantity(&field.shape, word))
}

/// For `{asynchronous: {}, lag: 5 s}`: the first misplaced entry, and the corrected value.
pub fn beside<'n>(node: &'n Node<'n>, choice: &'n Object) -> Option<(&'n Entry<'n>, Node<'n>)> {
    let (kinds, others): (Vec<_>, Vec<_>) =
        node.entries().iter().partition(|entry| choice.field(&entry.name).is_some());
    let mut corrected = Node::empty(node.place);
    for kind in kinds {
        let Shape::Object(object) = &choice.field(&kind.name)?.shape else { return None };
        let mut value = long_form(kind.value.clone(), object);
        for &other in others.iter().filter(|other| object.field(&other.name).is_some()) {
            value.put(other.clone());
        }
        corrected.put(Entry { value, ..kind.clone() });
    }
    (!corrected.entries().is_empty()).then_some((*others.first()?, corrected))
}

/// Why a value of this shape cannot be read, if the cause is a common one.
pub fn cause(shape: &Shape, node: &Node<'_>) -> Option<String> {
    let text = node.text().filter(|text| text.len() <= 100);
    match shape {
        Shape::Text(of) if of.name == "ServiceName" && node.kind == Kind::Bool(true) => {
            Some("name a service; a `witness` may also be a site, or `managed` for one that never fails".into())
        }
        Shape::Text(of) if matches!(&node.kind, Kind::List(items) if items.len() == 1) => {
            let only = node.children().next()?.text().filter(|only| value::is_good(&of.name, only))?;
            Some(format!("this takes one value: write {}", code(only)))
        }
        Shape::Text(of) => quantity(of, text?),
        Shape::Integer(_) => whole_number(text?),
        _ => None,
    }
}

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
    let (count, place) = text.split_once(" per ")?;
    if !["region", "site", "datacenter", "zone"].contains(&place) {
        return None;
    }
    let count = value::count(count)?;
    Some(format!("write `{count}`, and name the {place}s under `in_each` instead of `in`"))
}

fn quantity(of: &Text, text: &str) -> Option<String> {
    let valid = |candidates: &[String]| {
        Some(either(candidates.iter().filter(|text| value::is_good(&of.name, text)))).filter(|list| !list.is_empty())
    };
    if of.name == "Share"
        && let Some(number) = text.strip_suffix('%')
        && number.trim().parse().is_ok_and(|percent: f64| percent > 100.0)
    {
        return Some("this can be at most `100%`".into());
    }
    if !["Amount", "Money"].contains(&&*of.name)
        && let Some(number) = text.strip_suffix(['M', 'm'])
        && let Some(list) = valid(&["min", "mo"].map(|unit| format!("{number}{unit}")))
    {
        return Some(format!("the unit may mean minutes or months: write {list}"));
    }
    if let Some(list) = valid(
        &["bit/", "B/"]
            .map(|unit| text.replace("mb/", "Mb/").replace("gb/", "Gb/").replace("tb/", "Tb/").replace("b/", unit)),
    ) {
        return Some(format!("`b` may mean bits or bytes: write {list}"));
    }
    if let Some(respelled) = valid(&value::readings(&of.name, text)) {
        let reason = if of.name == "FailureRate" { "this takes the rate of loss: " } else { "" };
        return Some(format!("{reason}write {respelled}"));
    }
    if ["Hours", "WorkWindow"].contains(&&*of.name)
        && text
            .split_once(['-', '–'])
            .is_some_and(|(from, to)| [from, to].iter().all(|end| Moment::of_week(end.trim()).is_some()))
    {
        return Some("a period lasts at most 24 h; for one on each of several days, name the days first, as in `Sat-Sun 00:00-24:00`".into());
    }
    if ["Hours", "WorkWindow", "Moment"].contains(&&*of.name)
        && let Some(help) = after_time(&of.name, text)
    {
        return Some(help);
    }
    if of.name == "Span"
        && let Some(ends) = value::range(text)
    {
        return Some(format!("this takes a single time: write {}", either(ends)));
    }
    let units: &[&str] = match (&*of.name, text.parse::<f64>()) {
        ("Share" | "Afr", Ok(share @ 0.0..=1.0)) => {
            let readings = valid(&[Share(share).to_string(), format!("{text}%")])?;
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
    let mut help = format!("the unit is missing: write {}", valid(&completed)?);
    if of.name == "Price"
        && let Some(spread) = valid(&[format!("{text}/5 years")])
    {
        help += &format!(", or {spread} for a purchase that lasts so long");
    }
    Some(help)
}

/// Help for a time or a range of hours that is followed by a time zone, or by a second one.
fn after_time(kind: &str, text: &str) -> Option<String> {
    let is_time = |part: &str| value::is_good(kind, part) || value::is_good(kind, &value::respell(kind, part));
    let mut splits = [",", ";", "&", " and "].into_iter().flat_map(|separator| text.match_indices(separator));
    if splits.any(|(at, separator)| is_time(&text[..at]) && is_time(&text[at + separator.len()..])) {
        return Some("this takes only one time or range of hours, so a second one is not supported".into());
    }
    let (time, zone) = text.rsplit_once(' ')?;
    let name = zone.trim_matches(['(', ')']).split(['+', '-']).next()?;
    let is_abbreviation = name.ends_with('T') && name != "SAT" && name.chars().all(|c| c.is_ascii_uppercase());
    let is_region = name.split_once('/').is_some_and(|(continent, _)| continent.len() > 3);
    let is_zone = is_abbreviation || is_region || name.eq_ignore_ascii_case("utc") || zone.starts_with('+');
    let help = format!("time zones are not supported: remove {}, and give all times in the same zone", quote(zone));
    (is_zone && is_time(time)).then_some(help)
}

/// The known name of which a new one is probably a misspelling. `web2` is none of `web1`, nor `wan-2` of `wan`.
pub fn misspelled<'k>(new: &str, known: impl Iterator<Item = &'k str>) -> Option<&'k str> {
    let is_numbering = |character: char| character.is_numeric() || character == '-';
    let digits = |name: &str| name.matches(char::is_numeric).collect::<String>();
    let has_same_stem = |name: &str| name.trim_end_matches(is_numbering) == new.trim_end_matches(is_numbering);
    nearest(new, known.filter(|name| !has_same_stem(name) || digits(name) == digits(new)))
}
