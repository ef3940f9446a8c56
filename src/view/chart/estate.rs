//! The counts, words and colors of the charts that have one row or tile for each application.

use super::names;
use super::objectives::Gauge;
use super::palette;
use super::request::Chart;
use super::slide::Slide;
use crate::failure::alike::group_alike;
use crate::format::table::Ink;
use crate::format::terms::capitalized;
use crate::objective::summary::share_of;
use crate::topology::needs::needed_by;
use hadr_core::phrase::{plural, some_of};
use hadr_core::spelling::same_name;
use hadr_results::estate::{Application, ApplicationState, Counts, Headline, Reservation, TargetResult};
use hadr_results::failure::topology::Caller;
use hadr_results::figure::amount::hours_beside;
use hadr_results::objective::reason::ObstacleKind;
use hadr_results::{Held, Report, obstacle_label};
use plotters::style::RGBColor;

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
    let majority = group_alike(names, |a, b| same_name(a, b)).into_iter().find(|same| 2 * same.len() > members.len());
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

/// `6 late, 4 losing data (1 both), 2 more at risk`. None without a certain miss.
pub(super) fn kinds_of_miss(Counts { late, losing_data, at_risk, .. }: Counts, all: &[Application]) -> Option<String> {
    let losing = match (late + losing_data).saturating_sub(certain_misses(all)) {
        0 => "losing data".into(),
        both => format!("losing data ({both} both)"),
    };
    let counts = [(late, "late"), (losing_data, losing.as_str()), (at_risk, "more at risk")];
    let texts = counts.into_iter().filter(|(count, _)| *count > 0).map(|(count, state)| format!("{count} {state}"));
    if late + losing_data == 0 {
        return None;
    }
    Some(Vec::from_iter(texts).join(", "))
}

impl Chart<'_> {
    /// A slide whose title has the occasion of the headline, and one count of its applications.
    pub(super) fn estate_slide(&self, headline: &Headline, all: &[Application], about: &str) -> Slide {
        let counts = headline.counts;
        let count = match certain_misses(all) {
            misses @ 1.. => count_of(misses, all, MISS),
            0 if counts.at_risk > 0 => {
                count_of(counts.at_risk, all, ["may miss its targets", "may miss their targets"])
            }
            0 => count_of(counts.passing, all, ["is shown to meet its targets", "are shown to meet their targets"]),
        };
        let mut slide = self.slide(self.estate_title(headline, all, &count), about);
        let by_site = misses_by_site(all);
        if by_site.len() > 1 {
            let counts = by_site.iter().map(|same| format!("{} with the loss of {}", same.len(), same[0]));
            slide.subtitle.push(some_of(counts, 2));
        }
        slide.noun = "application";
        alert_others(headline, &mut slide);
        slide
    }

    /// A finding on the applications, after the occasion of the headline.
    pub(super) fn estate_title(&self, headline: &Headline, all: &[Application], finding: &str) -> String {
        let by_site = misses_by_site(all);
        // The title names one of several sites only if its loss decides all misses.
        let sites = if let [same] = &by_site[..] { std::slice::from_ref(same[0]) } else { &headline.sites[..] };
        match sites {
            [only] => format!("If {} is destroyed, {finding}", names::place(self.report, only)),
            _ if headline.occasion.is_empty() => capitalized(finding),
            _ => format!("{}, {finding}", headline.occasion),
        }
    }
}

/// The site whose loss decides each certain miss, in groups of the same site.
fn misses_by_site(all: &[Application]) -> Vec<Vec<&String>> {
    let misses = all.iter().filter(|one| one.counts_as_late() || one.counts_as_losing());
    group_alike(misses.filter_map(|one| one.site.as_ref()), |a, b| a == b)
}

/// `4 of 20 applications are late, and 2 more lose too much data`. None without a certain miss.
pub(super) fn lateness(Counts { late, .. }: Counts, all: &[Application]) -> Option<String> {
    const LOSE: [&str; 2] = ["loses too much data", "lose too much data"];
    let text = count_of(late, all, ["is late", "are late"]);
    match (late, certain_misses(all) - late) {
        (0, 0) => None,
        (0, losing) => Some(count_of(losing, all, LOSE)),
        (_, 0) => Some(text),
        (_, losing) => Some(format!("{text}, and {losing} more {}", LOSE[usize::from(losing > 1)])),
    }
}

/// The objectives that name no application.
pub(super) fn alert_others(headline: &Headline, slide: &mut Slide) {
    if headline.other_missed > 0 {
        let text = format!("also missed: {}", plural(headline.other_missed, "other objective"));
        slide.alert(text, palette::of_ink(Ink::Bad));
    }
}

pub(super) fn color(state: ApplicationState) -> RGBColor {
    palette::of_ink(match state {
        ApplicationState::Red => Ink::Bad,
        ApplicationState::Amber => Ink::Doubtful,
        ApplicationState::Green => Ink::Good,
        ApplicationState::Grey => Ink::Faint,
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

/// `misses target`, or the words for a target that is amber or not judged.
pub(super) fn verb(target: &TargetResult) -> &'static str {
    match (target.verdict, &target.reservation) {
        (Held::Missed, None | Some(Reservation::Queue { .. })) => "misses target",
        (Held::Missed, _) => "may miss target",
        (Held::Met, None) => "meets target",
        (Held::Met | Held::Undecided, _) => "may meet target",
        (Held::Untested, _) => "target",
    }
}

/// `loses 24 h of data`, or `may lose all data` if that is amber.
pub(super) fn loss(rpo: &TargetResult) -> String {
    let verb = if rpo.state == ApplicationState::Red { "loses" } else { "may lose" };
    match rpo.value.unwrap_or(0.0) {
        f64::INFINITY if rpo.is_unbounded_lag => format!("{verb} ever more data"),
        f64::INFINITY => format!("{verb} all data"),
        seconds => format!("{verb} {} of data", hours_beside(seconds, rpo.limit.unwrap_or(f64::INFINITY))),
    }
}

/// Why an application never recovers. None if it does.
pub(super) fn obstacle(report: &Report, application: &Application, all: &[Application]) -> Option<String> {
    let missing = application.main_wait.as_ref().filter(|wait| wait.activity.is_none())?.subject.as_ref()?;
    let is_lost = |one: &&Application| one.recovery_time == Some(f64::INFINITY) && one.name != application.name;
    let has_copy = application.rpo.as_ref().is_none_or(|rpo| rpo.value != Some(f64::INFINITY));
    let needed = needed_by(report.topology.as_ref()?, vec![Caller::Service(application.name.clone())]);
    Some(match all.iter().filter(is_lost).find(|other| has_copy && needed.contains(&*other.name)) {
        Some(other) => format!("needs {}, which is lost", other.label()),
        None if missing == obstacle_label(ObstacleKind::Data) => "no copy survives".into(),
        None => format!("cannot recover: {missing}"),
    })
}

/// The recovery time of an application against its RTO, or its loss of data against its RPO.
pub(super) fn gauge(application: &Application, is_of_loss: bool) -> Gauge {
    let (target, [limit, result]) = if is_of_loss {
        (&application.rpo, application.rpo_texts())
    } else {
        (&application.rto, application.rto_texts())
    };
    let Some(target) = target else {
        return Gauge { used: None, result, verb: "no target".into(), limit, color: color(ApplicationState::Grey) };
    };
    // An application that misses its other target must not look like a pass.
    let is_ruled_out = target.verdict == Held::Met && concern(application).is_some();
    Gauge {
        used: target.value.zip(target.limit).map(|(value, limit)| share_of(value, limit)),
        result: if is_of_loss && target.value.is_some() { format!("loses {result}") } else { result },
        verb: verb(target).into(),
        limit,
        color: if is_ruled_out { palette::of_verdict(None) } else { color(target.state) },
    }
}

/// Notes what the words for amber and gray mean.
pub(super) fn explain_amber<'a>(applications: impl IntoIterator<Item = &'a Application>, slide: &mut Slide) {
    let states = Vec::from_iter(applications.into_iter().map(|one| one.state));
    if states.contains(&ApplicationState::Amber) {
        slide.notes.push("amber results rest on unconfirmed values".into());
    }
    if states.contains(&ApplicationState::Grey) {
        slide.notes.push("not judged: at a provider, or without a target".into());
    }
}
