//! Words the [`Basis`] of a figure, which says what the figure is made of.
//!
//! A recovery time is a sum of terms, such as `30 s detection + 60 s start`. An annual downtime is a sum over kinds of
//! failure. A part of either is "stated" if the user's file gives its value, and "assumed" if it comes from a default,
//! a profile or a guess. An assumed part has a key, which is the path at which the user can state it.

use hadr_core::lists::totals;
use hadr_core::phrase::{one_line, some_of};
use hadr_core::seconds::YEAR;
use hadr_results::figure::amount::{percent, time};
use hadr_results::figure::basis::{AssumedKind, AssumedPart, Basis, NamedTime, Profile};
use hadr_results::{Metric, Report, Row, Verdict};

/// The most terms of a time that are named.
const TERMS: usize = 7;
/// The most kinds of failure, or keys, that a sum names.
const NAMED: usize = 3;
/// The share of a figure from which an assumed part is worth naming.
pub(crate) const NOTABLE: f64 = 0.1;
/// The share above which an assumed part makes up most of its figure.
pub(crate) const MOST: f64 = 0.5;
/// An amount below this share of an annual figure is left out, since the estimate is far less precise.
const NEGLIGIBLE: f64 = 0.005;

/// Where the keys of the defaults in a time are shown.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Keys {
    /// Each default that matters is followed by its key.
    Inline,
    /// A separate list has the keys.
    Listed,
}

/// A term of a sum, in words.
struct WordedTerm {
    text: String,
    seconds: f64,
}

/// Assumed times that are listed in one line, because one profile sets them in one entry.
struct AssumedGroup<'a> {
    /// The words for each time.
    texts: Vec<String>,
    first: &'a AssumedPart,
    /// The longest path that the keys of all these times begin with, split at its dots.
    path: Vec<&'a str>,
}

/// Words the figure of a verdict as a sum: `30 s detection + 60 s start + 25 s health check (default)`.
///
/// Returns `None` if the result does not divide the figure, or if the figure is annual and `keys` is [`Keys::Listed`].
pub(crate) fn of_verdict(report: &Report, verdict: &Verdict, keys: Keys) -> Option<String> {
    let basis = verdict.basis.as_ref()?;
    if !verdict.is_annual() {
        return terms(report, basis, if keys == Keys::Inline { Some(verdict) } else { None });
    }
    if keys == Keys::Listed || basis.other >= basis.total() {
        return None;
    }
    Some(match &verdict.figure {
        Some(id) if verdict.metric == Metric::Unavailability && !id.is_weighted => {
            annual_sum(basis, &|value| time(id.measure.seconds(value)))
        }
        _ => annual_sum(basis, &|value| percent(value / basis.total())),
    })
}

/// Whether the whole time of an objective is one assumed term.
pub(crate) fn is_one_default(verdict: &Verdict) -> bool {
    let terms = verdict.basis.as_ref().map(|basis| &basis.terms[..]);
    matches!(terms, Some([NamedTime { assumed_key: Some(_), .. }]))
}

/// Words the annual downtime of a user group or a feature as a sum. `row` must be in elapsed time.
pub(crate) fn of_downtime(row: &Row) -> Option<String> {
    Some(annual_sum(row.basis.as_deref()?, &|value| time(value * YEAR)))
}

/// Words a time as the sum of its terms. If there are many terms, the shortest are added up. If `verdict` is given,
/// each default that [`matters`] to that verdict is followed by its key.
pub(crate) fn terms(report: &Report, basis: &Basis, verdict: Option<&Verdict>) -> Option<String> {
    // A result saved by 0.10 has only the totals.
    if basis.terms.is_empty() {
        if basis.assumed > 0.0 {
            let keys = some_of(basis.parts.iter().map(|part| &part.key), NAMED);
            return Some(format!("{} of it is assumed ({keys})", time(basis.assumed)));
        }
        return (basis.stated > 0.0).then(|| format!("{} from your file", time(basis.stated)));
    }
    let marked_text = |term: &NamedTime| report.titled(&term.text) + &mark(term, basis, verdict);
    let seconds_by_text = totals(basis.terms.iter().map(|term| (marked_text(term), term.value)));
    let mut shown = Vec::from_iter(seconds_by_text.into_iter().map(|(text, seconds)| WordedTerm { text, seconds }));
    if shown.len() > TERMS {
        merge_shortest_terms(&mut shown);
    }
    let texts: Vec<String> = shown.iter().map(|term| format!("{} {}", time(term.seconds), term.text)).collect();
    Some(one_line(&texts.join(" + ")))
}

/// Replaces the shortest terms with one term for their sum, so that at most [`TERMS`] terms remain.
fn merge_shortest_terms(terms: &mut Vec<WordedTerm>) {
    let mut merged_seconds = 0.0;
    while terms.len() >= TERMS {
        let shortest = (0..terms.len()).min_by(|&a, &b| terms[a].seconds.total_cmp(&terms[b].seconds));
        merged_seconds += terms.remove(shortest.expect("there are terms")).seconds;
    }
    if merged_seconds > 0.0 {
        terms.push(WordedTerm { text: "of shorter waits".into(), seconds: merged_seconds });
    }
}

/// Returns the mark that follows an assumed term, such as ` (default)`. It is empty for a stated term.
fn mark(term: &NamedTime, basis: &Basis, verdict: Option<&Verdict>) -> String {
    let Some(part) = basis.parts.iter().find(|part| term.assumed_key.as_ref() == Some(&part.key)) else {
        return String::new();
    };
    let word = if part.is_guess { "guessed" } else { "default" };
    if verdict.is_some() && matters(part, basis, verdict, NOTABLE) {
        format!(" ({word}: {})", part.key)
    } else {
        format!(" ({word})")
    }
}

/// Whether an assumed time makes up `least_share` of its figure, or could change the verdict if it were doubled or
/// zero.
fn matters(part: &AssumedPart, basis: &Basis, verdict: Option<&Verdict>, least_share: f64) -> bool {
    part.value >= least_share * basis.total() || verdict.is_some_and(|verdict| could_reverse(part.value, verdict))
}

/// Whether a part of a figure is larger than the distance of that figure from its limit.
fn could_reverse(part: f64, verdict: &Verdict) -> bool {
    part > (verdict.limit - verdict.value).abs()
}

/// Lists each assumed time that [`matters`] to one of the `objectives` or to an `outage` that none of them shows. Each
/// line is a pair of a description and a key. Times that one profile sets in one entry share a line, with their common
/// key.
pub(crate) fn assumed_times(
    report: &Report,
    objectives: &[&Verdict],
    outage: Option<&Basis>,
    least_share: f64,
) -> Vec<[String; 2]> {
    let mut groups: Vec<AssumedGroup> = Vec::new();
    let mut listed_keys: Vec<&str> = Vec::new();
    for (basis, verdict) in bases_of_times(objectives, outage) {
        for part in basis.parts.iter().filter(|part| matters(part, basis, verdict, least_share)) {
            let Some(term) = basis.terms.iter().find(|term| term.assumed_key.as_ref() == Some(&part.key)) else {
                continue;
            };
            if !listed_keys.contains(&part.key.as_str()) {
                listed_keys.push(&part.key);
                add_to_group(&mut groups, part, format!("{} {}", time(part.value), report.titled(&term.text)));
            }
        }
    }
    let mut lines = Vec::new();
    for AssumedGroup { texts, first, path } in groups {
        lines.push([one_line(&format!("{}, {}", texts.join(" and "), origin(first))), path.join(".")]);
    }
    lines
}

/// Returns the basis and the verdict of each objective that is not annual. That of the `outage` follows,
/// without a verdict.
fn bases_of_times<'a>(objectives: &[&'a Verdict], outage: Option<&'a Basis>) -> Vec<(&'a Basis, Option<&'a Verdict>)> {
    let mut bases = Vec::new();
    for &verdict in objectives {
        if !verdict.is_annual()
            && let Some(basis) = &verdict.basis
        {
            bases.push((basis, Some(verdict)));
        }
    }
    bases.extend(outage.map(|basis| (basis, None)));
    bases
}

/// Adds the words of an assumed time to the group of its profile and its entry, or else to a new group.
fn add_to_group<'a>(groups: &mut Vec<AssumedGroup<'a>>, part: &'a AssumedPart, words: String) {
    let path: Vec<&str> = part.key.split('.').collect();
    for group in groups.iter_mut() {
        let shared_keys = group.path.iter().zip(&path).take_while(|(a, b)| a == b).count();
        // The first three keys of a path name an object within one entry, such as `services.db.failover`.
        let is_in_same_object = shared_keys >= 3;
        let has_same_profile = part.profile.is_some() && group.first.profile == part.profile;
        if has_same_profile && is_in_same_object {
            group.texts.push(words);
            group.path.truncate(shared_keys);
            return;
        }
    }
    groups.push(AssumedGroup { texts: vec![words], first: part, path });
}

/// Says where an assumed value comes from.
fn origin(part: &AssumedPart) -> String {
    match &part.profile {
        Some(Profile { name, is_measured: true }) => format!("from the profile {name}"),
        Some(Profile { name, .. }) => format!("from the unmeasured profile {name}"),
        None if part.is_guess => "guessed".into(),
        None => "from hadr's default".into(),
    }
}

/// Describes the assumed failure rates that make up `least_share` of the figure of an annual objective or of the
/// `unjudged` downtime, or that could reverse a verdict. Returns the description and the keys of the rates, or `None`
/// if there are no such rates.
pub(crate) fn assumed_rates(
    objectives: &[&Verdict],
    unjudged: Option<&Basis>,
    least_share: f64,
) -> Option<[String; 2]> {
    let mut bases = Vec::new();
    for &verdict in objectives.iter().filter(|verdict| verdict.is_annual()) {
        bases.extend(verdict.basis.as_ref().map(|basis| (basis, Some(verdict))));
    }
    bases.extend(unjudged.map(|basis| (basis, None)));

    let mut kinds = Vec::new();
    let mut keys: Vec<&str> = Vec::new();
    let mut least_named_share = 1.0_f64;
    for (basis, verdict) in bases {
        let mut named = 0.0;
        for (kind, value) in by_kind(basis) {
            // Several kinds can make up that share together, and the largest of them are then named.
            let is_needed = named < least_share * basis.total() && basis.assumed >= least_share * basis.total();
            let is_large = value >= least_share * basis.total();
            if is_needed || is_large || verdict.is_some_and(|verdict| could_reverse(value, verdict)) {
                named += value;
                if !kinds.contains(&kind) {
                    kinds.push(kind);
                    keys.extend(basis.parts.iter().find(|part| part.kind == kind).map(|part| &*part.key));
                }
            }
        }
        least_named_share = least_named_share.min(named / basis.total());
    }
    if kinds.is_empty() {
        return None;
    }
    let names = Vec::from_iter(kinds.into_iter().map(kind_name)).join(", ");
    let extent = if least_named_share > 1.0 - NOTABLE {
        "the annual figures"
    } else if least_named_share >= MOST {
        "most of the annual figures"
    } else {
        "part of the annual figures"
    };
    Some([format!("{names}, which make up {extent}"), keys.join(", ")])
}

/// Words an annual figure as a sum: `12 min stated + 23 min assumed: site failures 20 min, server failures 3.6 min`.
fn annual_sum(basis: &Basis, amount: &dyn Fn(f64) -> String) -> String {
    let mut terms = vec![
        (basis.stated, "stated"),
        (basis.planned, "planned"),
        (basis.normal_operation, "without a failure"),
        (basis.other, "from unlisted causes"),
        (basis.assumed, "assumed"),
    ];
    terms.retain(|(value, _)| is_significant(*value, basis));
    let text = match terms[..] {
        [(_, word)] => format!("all {word}"),
        _ => Vec::from_iter(terms.iter().map(|(value, word)| format!("{} {word}", amount(*value)))).join(" + "),
    };
    if is_significant(basis.assumed, basis) { format!("{text}: {}", assumed_kinds(basis, amount)) } else { text }
}

fn is_significant(value: f64, basis: &Basis) -> bool {
    value > NEGLIGIBLE * basis.total()
}

/// Lists the largest kinds of assumed failure with their amounts, and then the sum of the other kinds. If one kind
/// makes up the whole assumed amount, only its name is given.
fn assumed_kinds(basis: &Basis, amount: &dyn Fn(f64) -> String) -> String {
    let kinds = by_kind(basis);
    let notable_count = kinds.iter().filter(|(_, value)| *value >= NOTABLE * basis.assumed).count();
    let (named_kinds, other_kinds) = kinds.split_at(notable_count.clamp(1, NAMED));
    let others: f64 = other_kinds.iter().map(|(_, value)| value).sum();
    let has_others = is_significant(others, basis);
    if let [(only_kind, _)] = named_kinds
        && !has_others
    {
        return kind_name(*only_kind).into();
    }
    let mut names = Vec::new();
    for &(kind, value) in named_kinds {
        names.push(format!("{} {}", kind_name(kind), amount(value)));
    }
    if has_others {
        names.push(format!("others {}", amount(others)));
    }
    names.join(", ")
}

/// Adds up the assumed parts of a figure by their kind, the largest first.
pub(crate) fn by_kind(basis: &Basis) -> Vec<(AssumedKind, f64)> {
    let mut kinds = totals(basis.parts.iter().map(|part| (part.kind, part.value)));
    kinds.sort_by(|(_, a), (_, b)| b.total_cmp(a));
    kinds
}

pub(crate) fn kind_name(kind: AssumedKind) -> &'static str {
    match kind {
        AssumedKind::Time => "recovery times",
        AssumedKind::Site => "site failures",
        AssumedKind::Zone => "zone failures",
        AssumedKind::Link => "link failures",
        AssumedKind::Server => "server failures",
        AssumedKind::Service => "service outages",
    }
}
