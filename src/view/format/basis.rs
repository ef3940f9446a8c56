//! What a figure rests on, in words: the terms of a time, and the values that are not in the user's file.

use hadr_core::lists::totals;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{one_line, some_of};
use hadr_core::seconds::YEAR;
use hadr_results::figure::amount::{percent, time};
use hadr_results::figure::basis::{AssumedKind, AssumedPart, Basis, NamedTime, Profile};
use hadr_results::{Held, Metric, Report, Row, Verdict};

/// The most terms of a time, and the most kinds of failure in a sum.
const TERMS: usize = 7;
const NAMED: usize = 3;
/// An assumption is named from this share of its figure on.
const NOTABLE: f64 = 0.1;
/// An amount below this share of an annual figure is left out, since the estimate is far less precise.
const NEGLIGIBLE: f64 = 0.005;

/// Whether the terms of a time name the keys of its defaults, or a list below them does.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Keys {
    Inline,
    Listed,
}

/// `30 s detection + 60 s start + 25 s health check (default)`, or the sum of an annual figure. None if the result does
/// not divide the figure, or if it is annual and the assumptions are `Listed`.
pub(crate) fn of_verdict(report: &Report, verdict: &Verdict, keys: Keys) -> Option<String> {
    let basis = verdict.basis.as_ref()?;
    if !verdict.is_annual() {
        return terms(report, basis, (keys == Keys::Inline).then_some(verdict));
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

/// Whether it is met, and its whole time is one assumed term.
pub(crate) fn passes_on_one_default(verdict: &Verdict) -> bool {
    let terms = verdict.basis.as_ref().map(|basis| &basis.terms[..]);
    verdict.verdict == Held::Met && matches!(terms, Some([NamedTime { assumed_key: Some(_), .. }]))
}

/// `row` is the annual downtime of a user group or a feature, in elapsed time.
pub(crate) fn of_downtime(row: &Row) -> Option<String> {
    Some(annual_sum(row.basis.as_deref()?, &|value| time(value * YEAR)))
}

/// The row of the longest outage that a failover ends, and what it rests on. None in results saved before 0.12.
pub(crate) fn longest_failover(report: &Report) -> Option<(&Row, &Basis)> {
    let mut recoveries = report.rows.iter().filter(|row| row.metric == Metric::TimeToRecover);
    recoveries.find_map(|row| Some((row, row.basis.as_deref()?)))
}

/// With a `verdict`, the defaults that matter to it have their keys.
pub(crate) fn terms(report: &Report, basis: &Basis, verdict: Option<&Verdict>) -> Option<String> {
    // A result saved by 0.10 has only the totals.
    if basis.terms.is_empty() {
        if basis.assumed > 0.0 {
            let keys = some_of(basis.parts.iter().map(|part| &part.key), NAMED);
            return Some(format!("{} of it is assumed ({keys})", time(basis.assumed)));
        }
        return (basis.stated > 0.0).then(|| format!("{} from your file", time(basis.stated)));
    }
    let text = |term: &NamedTime| report.titled(&term.text) + &mark(term, basis, verdict);
    let mut shown = totals(basis.terms.iter().map(|term| (text(term), term.value)));
    let mut rest = 0.0;
    let most = if shown.len() > TERMS { TERMS - 1 } else { TERMS };
    while shown.len() > most {
        let shortest = (0..shown.len()).min_by(|&a, &b| shown[a].1.total_cmp(&shown[b].1))?;
        rest += shown.remove(shortest).1;
    }
    if rest > 0.0 {
        shown.push(("of shorter waits".into(), rest));
    }
    let texts: Vec<String> = shown.iter().map(|(text, value)| format!("{} {text}", time(*value))).collect();
    Some(one_line(&texts.join(" + ")))
}

/// With a leading space; empty for a stated term.
fn mark(term: &NamedTime, basis: &Basis, verdict: Option<&Verdict>) -> String {
    let Some(part) = basis.parts.iter().find(|part| term.assumed_key.as_ref() == Some(&part.key)) else {
        return String::new();
    };
    let word = if part.is_guess { "guessed" } else { "default" };
    if verdict.is_some() && matters(part, basis, verdict) {
        format!(" ({word}: {})", part.key)
    } else {
        format!(" ({word})")
    }
}

/// Whether an assumed time makes up a tenth of its figure, or the verdict would turn if it were twice as long or gone.
fn matters(part: &AssumedPart, basis: &Basis, verdict: Option<&Verdict>) -> bool {
    let could_turn =
        |verdict: &Verdict| part.value > (verdict.limit - verdict.value).abs() || verdict.verdict == Held::Undecided;
    part.value >= NOTABLE * basis.total() || verdict.is_some_and(could_turn)
}

/// For each assumed time that matters to one of the `objectives` or to the longest failover, once: its words, and then
/// its key. The times that one profile sets in one entry stand together, with the key that holds them all.
pub(crate) fn assumed_times(report: &Report, objectives: &[&Verdict]) -> Vec<[String; 2]> {
    let timed = objectives.iter().filter(|verdict| !verdict.is_annual());
    let mut figures = Vec::from_iter(timed.filter_map(|verdict| Some((verdict.basis.as_ref()?, Some(*verdict)))));
    figures.extend(longest_failover(report).map(|(_, basis)| (basis, None)));
    let mut known: Vec<&str> = Vec::new();
    let mut groups: Vec<(Vec<String>, &AssumedPart, Vec<&str>)> = Vec::new();
    for (basis, verdict) in figures {
        for part in basis.parts.iter().filter(|part| matters(part, basis, verdict)) {
            let Some(term) = basis.terms.iter().find(|term| term.assumed_key.as_ref() == Some(&part.key)) else {
                continue;
            };
            if known.contains(&&*part.key) {
                continue;
            }
            known.push(&part.key);
            let words = format!("{} {}", time(part.value), report.titled(&term.text));
            let steps: Vec<&str> = part.key.split('.').collect();
            let shared = |path: &[&str]| path.iter().zip(&steps).take_while(|(a, b)| a == b).count();
            // Three steps name an object of one entry, such as `services.db.failover`.
            match groups
                .iter_mut()
                .find(|(_, first, path)| part.profile.is_some() && first.profile == part.profile && shared(path) >= 3)
            {
                Some((texts, _, path)) => {
                    texts.push(words);
                    path.truncate(shared(path));
                }
                None => groups.push((vec![words], part, steps)),
            }
        }
    }
    let mut all = Vec::new();
    for (texts, first, path) in groups {
        all.push([one_line(&format!("{}, {}", texts.join(" and "), origin(first))), path.join(".")]);
    }
    all
}

fn origin(part: &AssumedPart) -> String {
    match &part.profile {
        Some(Profile { name, is_measured: true }) => format!("from the profile {name}"),
        Some(Profile { name, .. }) => format!("from the unmeasured profile {name}"),
        None if part.is_guess => "guessed".into(),
        None => "from hadr's default".into(),
    }
}

/// The words and the keys of what makes up a tenth of any of these annual figures.
pub(crate) fn assumed_rates(bases: &[&Basis]) -> Option<[String; 2]> {
    let mut kinds = Vec::new();
    let mut keys: Vec<&str> = Vec::new();
    for basis in bases {
        for (kind, _) in by_kind(basis).into_iter().filter(|(_, value)| *value >= NOTABLE * basis.total()) {
            if !kinds.contains(&kind) {
                kinds.push(kind);
                keys.extend(basis.parts.iter().find(|part| part.kind == kind).map(|part| &*part.key));
            }
        }
    }
    let names = kinds.iter().map(|kind| kind_name(*kind).to_owned()).reduce(|all, next| all + ", " + &next)?;
    let share = bases.iter().map(|basis| basis.assumed / basis.total()).fold(1.0, f64::min);
    let extent = if share > 1.0 - NOTABLE { "the annual figures" } else { "part of the annual figures" };
    Some([format!("{names}, which make up {extent}"), keys.join(", ")])
}

/// `12 min stated + 23 min assumed: site failures 20 min, server failures 3.6 min`.
fn annual_sum(basis: &Basis, amount: &dyn Fn(f64) -> String) -> String {
    let mut terms = vec![
        (basis.stated, "stated"),
        (basis.planned, "planned"),
        (basis.normal_operation, "without a failure"),
        (basis.other, "from unlisted causes"),
        (basis.assumed, "assumed"),
    ];
    let counts = |value: f64| value > NEGLIGIBLE * basis.total();
    terms.retain(|(value, _)| counts(*value));
    let text = match terms[..] {
        [(_, word)] => format!("all {word}"),
        _ => Vec::from_iter(terms.iter().map(|(value, word)| format!("{} {word}", amount(*value)))).join(" + "),
    };
    if !counts(basis.assumed) {
        return text;
    }

    let mut kinds = by_kind(basis);
    let notable = kinds.iter().filter(|(_, value)| *value >= NOTABLE * basis.assumed).count();
    let others: f64 = kinds.split_off(notable.clamp(1, NAMED)).iter().map(|(_, value)| value).sum();
    let mut names = Vec::new();
    for &(kind, value) in &kinds {
        let is_all = kinds.len() == 1 && !counts(others);
        names.push(if is_all { kind_name(kind).into() } else { format!("{} {}", kind_name(kind), amount(value)) });
    }
    if counts(others) {
        names.push(format!("others {}", amount(others)));
    }
    format!("{text}: {}", names.join(", "))
}

/// The largest first.
pub(crate) fn by_kind(basis: &Basis) -> Vec<(AssumedKind, f64)> {
    let mut all = totals(basis.parts.iter().map(|part| (part.kind, part.value)));
    all.shared_sort_by(|a, b| b.1.total_cmp(&a.1));
    all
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
