//! Why an objective is missed, inconclusive or untested, and what its figure means.

use super::kind::{NAMED, NAMED_FAILURES, NAMED_SERVICES, Note};
use crate::figure::amount::{availability, beside, count, percent, time};
use crate::objective::exceeded::PAIR_SEARCH_CUT_SHORT;
use crate::{Held, Metric, Verdict};
use hadr_core::phrase::some_of;
use hadr_core::value::{Share, Span};

pub(super) fn clause(note: &Note, verdict: &Verdict) -> String {
    let Verdict { asks, limit, .. } = verdict;
    match note {
        Note::Utilization { subject, value } => {
            format!("{subject} at {} ({asks})", beside(Metric::Utilization, "1", *value, *limit))
        }
        Note::QueuedLoad { pools } => {
            format!("work beyond the capacity of {} waits in the backlog", some_of(pools, NAMED))
        }
        Note::NoOutage { bound } => format!("no outage observed: over {} ({asks})", availability(*bound)),
        Note::TooClose { trials: 0, .. } => "no random trial has been run".into(),
        Note::TooClose { met, trials, share, required } => {
            let met = share.map_or(count((*met).into()), |share| format!("{:.2}%", 100.0 * share));
            format!(
                "it is met in {met} of {} trials, {} required, which is too close to tell",
                count((*trials).into()),
                Share(*required)
            )
        }
        Note::RefusedDemand => "the figure counts refused demand too".into(),
        Note::RepairTimesVary => {
            let outcome = if verdict.verdict == Held::Undecided { "in doubt" } else { "missed" };
            format!("it is {outcome} only because repair times vary")
        }
        Note::NoSuchFailure { names } => {
            format!("this design has no such failure: {}", some_of(names, NAMED_FAILURES))
        }
        Note::OwnPlace { subject, place, .. } => format!("no failover helps {subject} while {place} itself is down"),
        Note::UsersBackSooner { subject, users } => format!(
            "it judges the pool in each place, {subject} too; with mean times, these of its users are back in time: {}",
            some_of(users.iter().map(|(group, duration)| format!("{group} after {}", time(*duration))), NAMED_FAILURES)
        ),
        Note::OnlyPrimaryServes { subject, utilization } => {
            format!("only the primary of {subject} serves, at {} of its capacity", percent(*utilization))
        }
        Note::UnstatedOverload { subject, when, utilization, is_typical, begins_after, .. } => format!(
            "the pool {subject} {} at {} of its capacity after the limit ({when}{}), which may fail requests",
            if *is_typical { "is" } else { "can still be" },
            beside(Metric::Utilization, "1", *utilization, 1.0),
            begins_after.map_or(String::new(), |delay| format!("; this overload begins {} later", time(delay)))
        ),
        Note::AssumedDeepCheck { services, .. } => format!(
            "it is missed only by the time that {} takes to pass its health check again",
            some_of(services, NAMED)
        ),
        Note::LogsFallBehind { subject, saturation } => {
            format!("the log backups of {subject} fall ever further behind, which is not simulated: {saturation}")
        }
        Note::SaturatedLink(saturation) => saturation.to_string(),
        Note::MissedBy { services, of } => {
            format!("it is missed by {} of {of} services: {}", services.len(), some_of(services, NAMED_SERVICES))
        }
        Note::MissedInTest { subject, measured, date } => {
            let test = date.as_ref().map_or("its last test".into(), |date| format!("the test of {date}"));
            let verb = if verdict.metric == Metric::DataLost { "lost" } else { "took" };
            format!("in {test}, {subject} {verb} {}; only a new test can reverse that", time(*measured))
        }
        Note::CommitDelay(delay) => match (verdict.verdict, &delay.links_without_latency[..]) {
            (Held::Untested, []) => {
                "writes wait for another zone, which can take up to 2 ms; zones state no latency".into()
            }
            (Held::Untested, links) => format!("writes wait for a link without a `latency`: {}", some_of(links, NAMED)),
            _ => delay.round_trip().unwrap_or_else(|| "no write waits for another site".into()),
        },
        Note::Unproven { services } => {
            format!("it is met by {} only with guesses or open questions", some_of(services, NAMED))
        }
        Note::UncertainInputs => "the verdict depends on uncertain inputs".into(),
        Note::PairSearchCutShort => PAIR_SEARCH_CUT_SHORT.into(),
        Note::PairsPartlySampled { sampled } => {
            format!("only the worst {sampled} double failures had random trials")
        }
        Note::NoCapacity => "no pool that it covers has a `capacity_each`".into(),
        Note::MarkedUntested { reason } => format!("it is not judged: {reason}"),
        Note::NoDataProtection => "no replication or backup is defined".into(),
        Note::NoRandomLoss => "no random failure can cause such data loss".into(),
        Note::HoursOutsideHorizon => "its service hours are outside the simulated time".into(),
        Note::LimitExceeded => "a trial exceeds a limit".into(),
        Note::Interrupted => "the study was interrupted before all failures were judged".into(),
        Note::StudyEnded => "the study ended before the proposed design was run".into(),
        Note::WindowsMissed { window, share, is_bound } => {
            let under = if *is_bound { "under " } else { "" };
            format!("it is missed in {under}{} of periods of {}", percent(*share), Span(*window))
        }
        Note::Exposed(destruction) => destruction.text(),
        _ => unreachable!("`Note::class` sends it to another file"),
    }
}
