//! What a figure rests on, as a sum: `17 min stated + 5 min assumed: people.dba.notice`.

use hadr_core::ordering::SharedSort;
use hadr_core::phrase::one_line;
use hadr_core::seconds::YEAR;
use hadr_results::figure::amount::{moment, percent, time};
use hadr_results::figure::basis::{AssumedKind, AssumedPart, Basis, Profile};
use hadr_results::{Metric, Report, Row, Verdict};

/// The most assumptions in a sum.
const NAMED: usize = 3;
/// An assumption is named from this share of the assumed amount on.
const NOTABLE: f64 = 0.1;
/// From this share of a figure on, a reader would miss the assumptions that are not named.
const VISIBLE: f64 = 0.05;
/// An amount below this share of an annual figure is left out, since the estimate is far less precise.
const NEGLIGIBLE: f64 = 0.005;

/// One or several assumed parts, under one name.
struct Named<'b> {
    name: String,
    value: f64,
    is_guess: bool,
    profile: Option<&'b Profile>,
}

/// None if the result does not divide the figure, or no key sets any of it.
pub(crate) fn of_verdict(report: &Report, verdict: &Verdict) -> Option<String> {
    let basis = report.basis(verdict).filter(|basis| basis.other < basis.total())?;
    let as_share = |value: f64| percent(value / basis.total());
    Some(match &verdict.figure {
        _ if !verdict.is_annual() => sum(basis, by_key(basis), 0.0, &moment),
        Some(id) if verdict.metric == Metric::Unavailability && !id.is_weighted => {
            sum(basis, by_kind(basis), NEGLIGIBLE, &|value| time(id.measure.seconds(value)))
        }
        _ => sum(basis, by_kind(basis), NEGLIGIBLE, &as_share),
    })
}

/// `row` is the annual downtime of a user group or a feature, in elapsed time.
pub(crate) fn of_downtime(report: &Report, row: &Row) -> Option<String> {
    let basis = report.downtime_basis(row)?;
    Some(sum(basis, by_kind(basis), NEGLIGIBLE, &|value| time(value * YEAR)))
}

/// It begins with a word of ours or with a number. Amounts up to the share `negligible` of the figure are left out.
fn sum(basis: &Basis, mut named: Vec<Named>, negligible: f64, amount: &dyn Fn(f64) -> String) -> String {
    let mut terms = vec![
        (basis.stated, "stated"),
        (basis.planned, "planned"),
        (basis.normal_operation, "without a failure"),
        (basis.other, "other"),
        (basis.assumed, "assumed"),
    ];
    let counts = |value: f64| value > negligible * basis.total();
    terms.retain(|(value, _)| counts(*value));
    let text = match terms[..] {
        [(_, word)] => format!("all {word}"),
        _ => Vec::from_iter(terms.iter().map(|(value, word)| format!("{} {word}", amount(*value)))).join(" + "),
    };
    if !counts(basis.assumed) {
        return text;
    }

    named.shared_sort_by(|a, b| b.value.total_cmp(&a.value));
    let notable = named.iter().filter(|one| one.value >= NOTABLE * basis.assumed).count();
    named.truncate(notable.clamp(1, NAMED));
    let unnamed = basis.assumed - named.iter().map(|one| one.value).sum::<f64>();
    let mut names = Vec::new();
    for Named { mut name, value, is_guess, profile } in named {
        if amount(value) != amount(basis.assumed) {
            name += &format!(" {}", amount(value));
        }
        match profile {
            Some(Profile { name: product, is_measured: true }) => name += &format!(" (profile {product})"),
            Some(Profile { name: product, .. }) => name += &format!(" (profile {product}, never measured)"),
            None if is_guess => name += " (guessed)",
            None => {}
        }
        names.push(name);
    }
    if unnamed >= VISIBLE * basis.total() {
        names.push(format!("others {}", amount(unnamed)));
    }
    one_line(&format!("{text}: {}", names.join(", ")))
}

/// The keys that one profile sets in one object share the name of that object.
fn by_key(basis: &Basis) -> Vec<Named<'_>> {
    let owner = |key: &str| Some(key[..key.rfind(".failover").or(key.rfind(".reschedule"))?].to_owned());
    let mut all: Vec<Named> = Vec::new();
    for AssumedPart { key, value, is_guess, profile, .. } in &basis.parts {
        let profile = profile.as_ref();
        let is_alike = |known: &&mut Named| {
            profile.is_some() && known.profile == profile && owner(key).is_some() && owner(&known.name) == owner(key)
        };
        match all.iter_mut().find(is_alike) {
            Some(known) => {
                let shared = known.name.split('.').zip(key.split('.')).take_while(|(a, b)| a == b);
                known.name = Vec::from_iter(shared.map(|(step, _)| step)).join(".");
                known.value += value;
            }
            None => all.push(Named { name: key.clone(), value: *value, is_guess: *is_guess, profile }),
        }
    }
    all
}

fn by_kind(basis: &Basis) -> Vec<Named<'_>> {
    let mut all: Vec<Named> = Vec::new();
    for part in &basis.parts {
        let name = match part.kind {
            AssumedKind::Time => "recovery times",
            AssumedKind::Site => "site failures",
            AssumedKind::Zone => "zone failures",
            AssumedKind::Link => "link failures",
            AssumedKind::Server => "server failures",
            AssumedKind::Service => "service outages",
        };
        match all.iter_mut().find(|known| known.name == name) {
            Some(known) => known.value += part.value,
            None => all.push(Named { name: name.into(), value: part.value, is_guess: false, profile: None }),
        }
    }
    all
}
