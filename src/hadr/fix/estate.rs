//! The remedies that help many applications at once: their order, people, bandwidth and backup intervals.

use super::counts::larger_stock;
use super::operations::other_orders;
use super::remedy::{Edit, Remedy, key};
use super::requirements::{CAPACITY_FACTORS, USUAL_BACKUP_INTERVAL, USUAL_LOG_INTERVAL, required, shorter};
use hadr_core::lists::distinct;
use hadr_core::phrase::some_of;
use hadr_core::value::Span;
use hadr_results::estate::Application;
use hadr_results::figure::amount::{data_rate, hours};
use hadr_scenario::{Design, Setting, without_place};

const SHARED_THROUGHPUT: &str = "assume.data.throughput";
/// The most applications in a sentence.
const NAMED: usize = 3;

/// What can shorten recoveries, the cheapest first. The remedies of a group are tried together.
pub(crate) fn for_recovery(design: &Design) -> Vec<Vec<Remedy>> {
    let mut groups = Vec::from_iter(other_orders(&design.scenario).into_iter().map(|remedy| vec![remedy]));
    for (name, team) in &design.scenario.people {
        groups.extend(team.count.map(|count| vec![larger_stock("people", name, count)]));
    }
    groups.push(faster_transfers(design));
    groups
}

/// The shared speed of restores and all links, of which the slowest decides.
fn faster_transfers(design: &Design) -> Vec<Remedy> {
    let scenario = &design.scenario;
    let faster = |old: f64| CAPACITY_FACTORS.map(|factor| (data_rate(old), data_rate(factor * old)));
    let mut all = Vec::new();
    let taker = design.takers(SHARED_THROUGHPUT).first();
    let name = taker.and_then(|path| path.strip_prefix("services.")?.strip_suffix(".data.throughput"));
    if let Some(data) = name.and_then(|name| scenario.services[name].data.as_ref()) {
        all.push(Remedy::new(
            faster(data.throughput.0).map(|(old, new)| required(design, SHARED_THROUGHPUT, &old, &new)),
        ));
    }
    for (name, link) in &scenario.links {
        let Some(bandwidth) = link.bandwidth else { continue };
        let name = without_place(name);
        all.push(Remedy::new(faster(bandwidth.0).map(|(old, new)| {
            Edit::new(format!("give the link \"{name}\" {new} instead of {old}"))
                .set(format!("links.{}.bandwidth", key(name)), new)
        })));
    }
    distinct(all)
}

/// Backs up each application that loses too much as often as its RPO needs. Also returns their names.
pub(crate) fn backups<'a>(design: &Design, losing: &[&'a Application]) -> (Remedy, Vec<&'a str>) {
    let mut edit = Edit::default();
    let mut names = Vec::new();
    let mut clauses = Vec::new();
    for application in losing {
        let Some(Interval { path, is_of_logs, old, new }) = shorter_interval(design, application) else { continue };
        let logs = if is_of_logs { "the logs of " } else { "" };
        clauses.push(format!("{logs}{} every {} instead of every {}", application.name, hours(new), hours(old)));
        names.push(application.name.as_str());
        edit = edit.set(path, Span(new));
    }
    edit.text = if names.len() >= NAMED {
        format!("back up {} as often as their RPOs need", some_of(&names, NAMED))
    } else {
        format!("back up {}", clauses.join(", and "))
    };
    (Remedy::new((!names.is_empty()).then_some(edit)), names)
}

/// Times are in seconds.
struct Interval {
    path: String,
    is_of_logs: bool,
    old: f64,
    new: f64,
}

/// The backup in use is taken to be the one whose interval explains most of the loss. The rest of the loss stays.
fn shorter_interval(design: &Design, application: &Application) -> Option<Interval> {
    /// The worst failure comes an instant before the next backup.
    const ROUNDING_SECONDS: f64 = 1.0;
    let name = &application.name;
    let rpo = application.rpo.as_ref()?;
    let (loss, limit) = rpo.value.zip(rpo.limit)?;
    let mut intervals = Vec::new();
    for (backup, spec) in &design.scenario.services.get(name)?.backups {
        let logs = spec.logs_every;
        intervals.push((logs.unwrap_or(spec.every).0, logs.is_some(), backup, spec));
    }
    intervals.retain(|(interval, ..)| *interval <= loss + ROUNDING_SECONDS);
    let (old, is_of_logs, backup, spec) = intervals.into_iter().max_by(|a, b| a.0.total_cmp(&b.0))?;
    let (last_key, least) = if is_of_logs {
        ("logs_every", USUAL_LOG_INTERVAL)
    } else {
        ("every", USUAL_BACKUP_INTERVAL.max(2.0 * spec.duration.0))
    };
    let path = format!("services.{}.backups.{}.{last_key}", key(name), key(backup));
    let values = shorter(&Setting { path: path.clone(), value: Span(old).to_string() }, 0.0, least);
    let mut times = values.iter().filter_map(|value| value.parse().ok());
    let Span(new) = times.find(|Span(new)| loss - old + new <= limit + ROUNDING_SECONDS)?;
    Some(Interval { path, is_of_logs, old, new })
}
