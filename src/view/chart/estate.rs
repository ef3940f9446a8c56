//! The counts, words and colors of the charts that have one row or tile for each application.

use super::objectives::Gauge;
use super::palette;
use super::request::Chart;
use super::slide::Slide;
use crate::failure::alike::together;
use crate::format::table::Ink;
use crate::objective::applications::status;
use crate::objective::summary::share_of;
use hadr_core::phrase::{cut, plural};
use hadr_core::spelling::same_name;
use hadr_results::Held;
use hadr_results::estate::{Application, Counts, Headline, Reservation, State, TargetResult};
use plotters::style::RGBColor;

/// The most columns of the occasion in a title, which leaves room for its count.
const OCCASION: usize = 50;

/// The result and the target that give an application its verdict: `5 h, RTO 4 h` or `loses 24 h, RPO 4 h`.
pub(super) fn deciding_figure(application: &Application) -> String {
    let (verb, kind, target, [limit, result]) = match (&application.rto, &application.rpo) {
        (Some(rto), _) if Some(rto.verdict) == application.verdict => ("", "RTO", rto, application.rto_texts()),
        (_, Some(rpo)) => ("loses ", "RPO", rpo, application.rpo_texts()),
        _ => return String::new(),
    };
    match (target.value, target.limit) {
        (_, None) => format!("{kind} unknown"),
        (None, _) => format!("{kind} {limit} not judged"),
        _ => format!("{verb}{result}, {kind} {limit}"),
    }
}

/// As arguments name it.
pub(super) fn tier_name(tier: Option<u32>) -> String {
    tier.map_or("no tier".into(), |tier| format!("tier {tier}"))
}

/// As the list names it: `Gold`. Most of the tier must agree, since an application keeps that name if its tier is changed.
pub(super) fn tier_title(all: &[Application], tier: Option<u32>) -> String {
    let members = Vec::from_iter(all.iter().filter(|one| tier.is_some() && one.tier == tier));
    let names = members.iter().filter_map(|one| one.details.get("tier_name"));
    let majority = together(names, |a, b| same_name(a, b)).into_iter().find(|same| 2 * same.len() > members.len());
    majority.map_or_else(|| tier_name(tier), |same| same[0].clone())
}

/// The applications that are late, lose too much data, or both.
pub(super) fn certain_misses(all: &[Application]) -> usize {
    all.iter().filter(|one| one.counts_as_late() || one.counts_as_losing()).count()
}

/// `9 of 34 applications miss their targets`, with the verb in the singular or the plural.
pub(super) fn count_of(count: usize, all: &[Application], [one, several]: [&str; 2]) -> String {
    format!("{count} of {} {}", plural(all.len(), "application"), if count == 1 { one } else { several })
}

pub(super) const MISS: [&str; 2] = ["misses its targets", "miss their targets"];

/// `6 late, 4 losing data (1 both), 2 more at risk`. None without any.
pub(super) fn kinds_of_miss(Counts { late, losing_data, at_risk, .. }: Counts, all: &[Application]) -> Option<String> {
    let more = if late + losing_data > 0 { "more at risk" } else { "at risk" };
    let losing = match (late + losing_data).saturating_sub(certain_misses(all)) {
        0 => "losing data".into(),
        both => format!("losing data ({both} both)"),
    };
    let counts = [(late, "late"), (losing_data, losing.as_str()), (at_risk, more)];
    let texts = counts.into_iter().filter(|(count, _)| *count > 0).map(|(count, state)| format!("{count} {state}"));
    texts.reduce(|all, next| all + ", " + &next)
}

impl Chart<'_> {
    /// A slide whose title has the occasion of the headline, and one count of its applications.
    pub(super) fn estate_slide(&self, headline: &Headline, all: &[Application], about: &str) -> Slide {
        let Headline { occasion, counts, .. } = headline;
        let count = match certain_misses(all) {
            misses @ 1.. => count_of(misses, all, MISS),
            0 if counts.at_risk > 0 => {
                count_of(counts.at_risk, all, ["may miss its targets", "may miss their targets"])
            }
            0 => count_of(counts.passing, all, ["is shown to meet its targets", "are shown to meet their targets"]),
        };
        let mut slide = self
            .slide(if occasion.is_empty() { count } else { format!("{}, {count}", cut(occasion, OCCASION)) }, about);
        slide.subtitle.extend(kinds_of_miss(*counts, all).filter(|_| certain_misses(all) > 0));
        alert_others(headline, &mut slide);
        slide
    }
}

/// The objectives that name no application.
pub(super) fn alert_others(headline: &Headline, slide: &mut Slide) {
    if headline.other_missed > 0 {
        let text = format!("also missed: {}", plural(headline.other_missed, "other objective"));
        slide.alert(text, palette::of_ink(Ink::Bad));
    }
}

pub(super) fn color(state: State) -> RGBColor {
    palette::of_ink(match state {
        State::Red => Ink::Bad,
        State::Amber => Ink::Doubtful,
        State::Green => Ink::Good,
        State::Grey => Ink::Faint,
    })
}

/// The verdict under which a slide names an application that has no row. An amber miss is no certain one.
pub(super) fn concern(application: &Application) -> Option<Held> {
    match application.verdict {
        Some(Held::Missed) if application.is_at_risk() => Some(Held::Undecided),
        Some(Held::Missed) => Some(Held::Missed),
        _ => None,
    }
}

/// `misses`, or the word for a target that is amber or not judged.
pub(super) fn verb(target: &TargetResult) -> &'static str {
    match (target.verdict, &target.reservation) {
        (Held::Missed, None | Some(Reservation::Queue { .. })) => "misses",
        (Held::Missed, _) => "may miss",
        (Held::Met, None) => "meets",
        (Held::Met | Held::Undecided, _) => "may meet",
        (Held::Untested, _) => "target",
    }
}

/// The recovery time of an application against its RTO, or its loss of data against its RPO.
pub(super) fn gauge(application: &Application, is_of_loss: bool) -> Gauge {
    let (target, [limit, result]) = if is_of_loss {
        (&application.rpo, application.rpo_texts())
    } else {
        (&application.rto, application.rto_texts())
    };
    let Some(target) = target else {
        return Gauge { used: None, result, verdict: "no target".into(), color: color(State::Grey) };
    };
    Gauge {
        used: target.value.zip(target.limit).map(|(value, limit)| share_of(value, limit)),
        result: if is_of_loss && target.value.is_some() { format!("loses {result}") } else { result },
        verdict: format!("{} {limit}", verb(target)),
        color: color(target.state),
    }
}

/// Notes what the words for amber on the tiles of a diagram mean.
pub(super) fn explain_amber<'a>(applications: impl IntoIterator<Item = &'a Application>, slide: &mut Slide) {
    for application in applications {
        let meaning = match application.reservation {
            None | Some(Reservation::Inconclusive) => continue,
            Some(_) if application.verdict == Some(Held::Missed) => {
                "misses only with guesses, an open question or a queue"
            }
            Some(_) => "passes on a doubt or a guess",
        };
        let note = format!("{}: {meaning}", status(application).0);
        if !slide.notes.contains(&note) {
            slide.notes.push(note);
        }
    }
}
