//! What the row of one application says.

use crate::chart::estate::{self, tier_title};
use crate::chart::names;
use crate::objective::summary::share_of;
use hadr_results::estate::{Application, Headline, Reservation, TargetResult};
use hadr_results::failure::schedule::Activity;
use hadr_results::figure::amount::hours;
use hadr_results::{Held, Report};
use plotters::style::RGBColor;

pub(super) struct Row {
    pub name: String,
    /// These three are empty if the list does not state them. The site is the one whose loss decides.
    pub owner: String,
    pub tier: String,
    pub site: String,
    /// The recovery time, and the data loss.
    pub cells: [Option<Cell>; 2],
}

/// A result against its target.
pub(super) struct Cell {
    /// As a multiple of the target; none if either is unknown.
    pub used: Option<f64>,
    pub text: String,
    /// That of a miss, or none for any other result.
    pub color: Option<RGBColor>,
    /// Why the target is missed. It may be empty.
    pub reason: String,
}

impl Row {
    pub fn new(report: &Report, headline: &Headline, application: &Application, all: &[Application]) -> Self {
        let mut cells = [
            application.rto.as_ref().map(|rto| Cell::new(rto, application.rto_texts())),
            application.rpo.as_ref().map(|rpo| Cell::new(rpo, application.rpo_texts())),
        ];
        let loss = application.loss.filter(|loss| loss.is_normal() && application.is_late());
        let mut reasons = vec![cause(report, application, all)];
        reasons.extend(loss.map(|loss| format!("loss of {}", headline.money(loss))));
        reasons.retain(|reason| !reason.is_empty());
        if let Some(missed) = cells.iter_mut().flatten().find(|cell| cell.color.is_some()) {
            missed.reason = reasons.join("; ");
        }
        Self {
            name: application.label().into(),
            owner: application.detail("owner"),
            tier: application.tier.map_or_default(|tier| tier_title(all, Some(tier))),
            site: application.site.clone().unwrap_or_default(),
            cells,
        }
    }
}

impl Cell {
    fn new(target: &TargetResult, [limit, simulated]: [String; 2]) -> Self {
        let is_missed = target.verdict == Held::Missed;
        let result = match target.evidence {
            Some(measured) => format!("{} in its test", hours(measured)),
            // The color must not be the only sign of a doubt.
            None if target.is_at_risk() => format!("perhaps {}", simulated.trim_end_matches('?')),
            None => simulated,
        };
        Self {
            used: used(target),
            text: format!("{result}, target {limit}"),
            color: is_missed.then(|| estate::color(target.state)),
            reason: String::new(),
        }
    }
}

/// The figure that decides, as a multiple of its target.
pub(super) fn used(target: &TargetResult) -> Option<f64> {
    Some(share_of(target.evidence.or(target.value)?, target.limit?))
}

/// Its test, its guesses, or else what takes longest.
fn cause(report: &Report, application: &Application, all: &[Application]) -> String {
    if application.verdict != Some(Held::Missed) || application.targets().any(|target| target.evidence.is_some()) {
        return application.detail("last_test");
    } else if application.reservation == Some(Reservation::Guesses) {
        return "an estimate, to be confirmed".into();
    }
    let Some(wait) = application.main_wait.as_ref().filter(|_| application.is_late()) else {
        let has_copy = application.rpo.as_ref().is_some_and(|rpo| rpo.value != Some(f64::INFINITY));
        return if has_copy { "its newest copy is too old" } else { "no copy survives" }.into();
    };
    let subject = names::plain(report, &report.titled(wait.subject.as_deref().unwrap_or_default()));
    let duration = hours(wait.duration);
    match wait.activity {
        None => estate::obstacle(report, application, all).unwrap_or_default(),
        Some(Activity::Work) => format!("its own recovery takes {duration}"),
        Some(Activity::Decision) => format!("the decision takes {duration}"),
        Some(Activity::Repair) => format!("the repair takes {duration}"),
        Some(Activity::BusyTeam) => format!("waits {duration} for people"),
        Some(Activity::Dependency | Activity::BusyLink) => format!("waits {duration} for {subject}"),
    }
}
