//! The finding of the table "If this fails": a miss, or else the longest outage and the worst other effect.

use crate::chart::alerts::statistic;
use crate::chart::names;
use crate::failure::effects::judged::FailureJudgment;
use crate::failure::effects::{EffectRow, Effects, omits_only_site};
use crate::failure::scope::clock;
use crate::format::terms::capitalized;
use hadr_results::effect::{Impact, NoticedSymptom, Symptom};
use hadr_results::estate::figure_label;
use hadr_results::failure::overload::utilization_text;
use hadr_results::figure::amount::{lasting, reads_longer, time};
use hadr_results::{Held, Report};

/// The finding, and a clause that may follow it or is empty. Their figures are those of the worst starts.
pub(super) fn of(report: &Report, effects: &Effects) -> [String; 2] {
    if let Some((row, judged)) = effects.rows.iter().find_map(|row| Some((row, row.unmet()?))) {
        let mut starts = row.failures.iter().flat_map(|account| &account.starts).map(|start| &start.failure.name);
        let worst = starts.find(|name| judged.objective.when.as_ref() == Some(name));
        let failure = row.failures[0].usual().failure;
        let occasion = if judged.is_of_destruction {
            format!("if {} is destroyed", names::place(report, &failure.of))
        } else {
            names::occasion(report, worst.unwrap_or(&failure.name))
        };
        return [judgment(report, judged, &occasion), String::new()];
    }
    let longest = highest(effects, |impact| impact.longest_outage());
    if let Some((row, seconds)) = highest(effects, impaired_for)
        && let Some((_, outage)) = longest.filter(|(_, outage)| reads_longer(seconds, *outage))
        && let Some(Symptom::Lacks { features, .. }) = row.impact.longest_impairment().map(|notice| &notice.symptom)
    {
        // The first row of the table would seem to contradict a title on the longest outage.
        let finding = format!("{}, users lose {} {}", occasion(row), features[0], lasting(seconds));
        return [capitalized(&finding), format!("the longest full outage is {}", time(outage))];
    }
    let but = if omits_only_site(report) { " within the site" } else { "" };
    let outage = match longest {
        Some((row, f64::INFINITY)) => format!("{}, users are down indefinitely", occasion(row)),
        Some((row, seconds)) => format!("the longest outage{but} is {}, {}", time(seconds), occasion(row)),
        None if effects.rows.iter().all(EffectRow::is_harmless) => format!("no simulated failure{but} affects users"),
        None => format!("no failure{but} takes users down"),
    };
    [capitalized(&outage), other_effect(effects, longest).unwrap_or_default()]
}

/// `If Lisbon fails, “back” is missed: 70 min`.
pub(super) fn judgment(report: &Report, judged: &FailureJudgment, occasion: &str) -> String {
    let objective = judged.objective;
    let state = match judged.verdict {
        Held::Met => "is met",
        Held::Missed => "is missed",
        Held::Undecided | Held::Untested => "may be missed",
    };
    let figure = format!("{}{}{}", judged.figure(), clock(objective).trim_start_matches(','), statistic(judged));
    let name = figure_label(report, objective);
    capitalized(&format!("{occasion}, “{name}” {state}: {figure}"))
}

/// The worst that the `longest` outage, with its seconds, does not tell.
fn other_effect(effects: &Effects, longest: Option<(&EffectRow, f64)>) -> Option<String> {
    let outage = longest.map_or(0.0, |(_, seconds)| seconds);
    let outlasts = |(_, seconds): &(&EffectRow, f64)| reads_longer(*seconds, outage);
    if let Some((row, f64::INFINITY)) = highest(effects, |impact| impact.data_loss()) {
        return Some(format!("all data is lost {}", occasion(row)));
    }
    if let Some((_, utilization)) = highest(effects, overload) {
        return Some(format!("load reaches {}", utilization_text(utilization)));
    }
    let failback = |impact: &Impact| impact.failback.as_ref().map_or(0.0, |failback| failback.interruption.down_for);
    if let Some((_, seconds)) = highest(effects, failback).filter(outlasts) {
        return Some(format!("a failback takes {}", time(seconds)));
    }
    let (row, seconds) = highest(effects, impaired_for).filter(outlasts)?;
    Some(match &row.impact.longest_impairment()?.symptom {
        Symptom::Lacks { features, .. } => format!("{} can stop {}", features[0], lasting(seconds)),
        _ if seconds.is_infinite() => "full service may never return".into(),
        _ => format!("full service can take {}", time(seconds)),
    })
}

/// The utilization of the busiest server if that is overloaded, and otherwise 0.
fn overload(impact: &Impact) -> f64 {
    let load = impact.load.filter(|load| load.is_overloaded);
    load.and_then(|load| load.busiest_host.or(load.utilization.map(|[_, peak]| peak))).unwrap_or(0.0)
}

/// The seconds for which users lack full service at the worst start.
fn impaired_for(impact: &Impact) -> f64 {
    impact.longest_impairment().map_or(0.0, NoticedSymptom::worst_seconds)
}

/// The first row with the highest figure, even if it is left out. None if all figures are zero.
fn highest<'e, 'a>(effects: &'e Effects<'a>, figure: impl Fn(&Impact) -> f64) -> Option<(&'e EffectRow<'a>, f64)> {
    let all = effects.rows.iter().chain(&effects.hidden).map(|row| (row, figure(&row.impact)));
    all.filter(|(_, value)| *value > 0.0).rev().max_by(|a, b| a.1.total_cmp(&b.1))
}

/// That of the worst failure of a row.
fn occasion(row: &EffectRow) -> String {
    names::occasion(row.report, &row.failures[0].usual().failure.name)
}
