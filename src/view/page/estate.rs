//! The table of applications as JSON for the interactive page. `player/types.js` describes that JSON.
//!
//! An estate is a report on many applications, each of which may have an RTO and an RPO as its targets.

use super::bars::share_of_target;
use crate::format::markup::Backticks;
use crate::format::terms::capitalized;
use crate::objective::applications::{HEADINGS, cost, reason, status};
use crate::objective::estate::Estate;
use crate::objective::summary::Summary;
use crate::objective::verdicts::sentence;
use hadr_core::lists::totals;
use hadr_results::estate::{self, Application, Headline, TargetResult};
use hadr_results::failure::schedule::{Activity, ServiceRecovery};
use hadr_results::figure::amount::hours;
use hadr_results::{Held, Report};
use serde_json::{Value, json};

/// Returns the applications and the questions of an estate as JSON, or null for any other report.
pub fn explained_estate(report: &Report) -> Value {
    let Some(estate) = Summary::of(report).estate else { return Value::Null };
    let detail = estate.detail();
    let Estate { headline, applications, mut questions, remarks } = estate;
    let backticks = Backticks::of(report);
    let mut rows = Vec::new();
    for application in &applications {
        let mut row = row(application);
        row["cost"] = cost(application, &headline).into();
        row["sentences"] = sentences(application, &headline).iter().map(|text| backticks.to_quotes(text)).collect();
        row["stages"] = recovery(report, application).map_or_default(|recovery| stages(report, recovery)).into();
        rows.push(row);
    }
    for question in &mut questions {
        question.text = backticks.to_quotes(&question.text);
        question.subjects = question.subjects.iter().map(|name| report.title_of(name).into()).collect();
        question.reason = question.reason.as_ref().map(|reason| backticks.to_quotes(reason));
    }
    json!({
        "verdict": headline.verdict,
        "headline": headline.text,
        "detail": detail,
        "unread": headline.unread,
        "headings": HEADINGS.map(capitalized),
        "applications": rows,
        "questions": questions,
        "remarks": Vec::from_iter(remarks.iter().map(|text| backticks.to_quotes(text))),
        "requirements": estate::requirements(report),
    })
}

/// Returns the row of an application, without its cost, its sentences and its stages.
pub(super) fn row(application: &Application) -> Value {
    let Application { name, tier, verdict, state, rto, rpo, main_wait, .. } = application;
    let (word, _) = status(application);
    let [_, recovery_time] = application.rto_texts();
    json!({
        "name": name,
        "label": application.label(),
        "byline": application.byline(),
        "tier": tier,
        "verdict": verdict,
        "state": state,
        "word": verdict.map(|_| word),
        "rto": rto.as_ref().map(|rto| measure(rto, application.rto_texts())),
        "rpo": rpo.as_ref().map(|rpo| measure(rpo, application.rpo_texts())),
        "recovery_time": recovery_time,
        "site": application.site,
        "wait": main_wait.as_ref().map_or("", |wait| &wait.text),
        "when": main_wait.as_ref().map(|wait| &wait.when),
    })
}

/// Returns an RTO or an RPO with its result. JSON has no infinity, so the largest number stands for it.
fn measure(target: &TargetResult, [limit, result]: [String; 2]) -> Value {
    json!({
        "objective": target.objective,
        "verdict": target.verdict,
        "state": target.state,
        "limit": limit,
        "result": result,
        "seconds": target.value.map(|value| value.min(f64::MAX)),
        "has_failed_test": target.evidence.is_some(),
        "share": share_of_target(target).map(|share| share.min(f64::MAX)),
    })
}

/// Explains the result of an application in sentences.
fn sentences(application: &Application, headline: &Headline) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some(TargetResult { value: Some(value), limit: Some(limit), verdict, .. }) = application.rto {
        let [rto, result] = application.rto_texts();
        sentences.push(match verdict {
            _ if value.is_infinite() => "It is not recovered.".into(),
            Held::Missed if value > limit => {
                format!("It is back after {result}, which is {} late.", hours(value - limit))
            }
            _ => format!("It is back after {result}; its RTO is {rto}."),
        });
    }
    if let (None, Some(seconds)) = (&application.rto, application.recovery_time) {
        sentences.push(if seconds.is_finite() {
            format!("It is back after {}.", hours(seconds))
        } else {
            "It is not recovered.".into()
        });
    }
    sentences.extend(application.site.as_ref().map(|site| format!("Its worst disaster is the loss of {site}.")));
    if let Some((loss, rate)) = application.loss.zip(application.loss_per_hour).filter(|(loss, _)| loss.is_finite()) {
        sentences.push(format!("At {} an hour, it loses {}.", headline.money(rate), headline.money(loss)));
    }
    if application.rpo.as_ref().is_some_and(|rpo| rpo.verdict == Held::Missed && rpo.value > rpo.limit) {
        let [rpo, result] = application.rpo_texts();
        sentences.push(format!("Its data loss ({result}) exceeds its RPO of {rpo}."));
    }
    for (target, verb) in [(&application.rto, "took"), (&application.rpo, "lost")] {
        if let Some(TargetResult { evidence: Some(measured), limit: Some(limit), .. }) = *target {
            let [measured, limit] = [measured, limit].map(hours);
            sentences
                .push(format!("Its last test {verb} {measured}, against {limit}; only a new test can reverse that."));
        }
    }
    sentences.extend(application.reservation.as_ref().map(|reservation| format!("It {}.", reason(reservation))));
    sentences.extend(application.targets().filter_map(|target| target.why_untested.as_deref()).map(sentence));
    sentences.dedup();
    sentences
}

fn recovery<'a>(report: &'a Report, application: &Application) -> Option<&'a ServiceRecovery> {
    let schedule = report.schedule(&application.main_wait.as_ref()?.when)?;
    schedule.services.iter().find(|recovery| recovery.service == application.name)
}

/// Adds up the time of each activity in a recovery, in the order in which they begin.
fn stages(report: &Report, recovery: &ServiceRecovery) -> Vec<Value> {
    let seconds_by_activity = totals(recovery.stages.iter().map(|&(start, end, activity)| (activity, end - start)));
    // No service is found if the longest wait is for a team or a link.
    let mut services = report.topology.iter().flat_map(|topology| &topology.services);
    let awaited_service = services.find(|service| Some(&service.name) == recovery.waited_for.as_ref());
    let mut stages = Vec::new();
    for (activity, seconds) in seconds_by_activity {
        let subject = match awaited_service {
            Some(service) if activity == Activity::Dependency => Some(report.title_of(&service.name)),
            _ => None,
        };
        stages.push(json!({"activity": activity, "seconds": seconds, "text": hours(seconds), "subject": subject}));
    }
    stages
}
