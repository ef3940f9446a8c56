//! Challenges a limit on the frequency of data loss that is met only because no stated failure destroys a site.
//!
//! A site is not destroyed more often than it fails, so a limit that allows a loss at each outage needs no question.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use hadr_core::seconds::YEAR;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_sim::system::Component;

/// Some outages of a site may destroy it.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_loss_frequency(), test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let design = evidence.design;
    let is_in_question = |site: Component| {
        let modes = system.modes_of(site).iter().map(|mode| system.mode_of(mode));
        let outages_per_year: f64 = modes.map(|mode| YEAR / mode.time_to_failure.mean()).sum();
        let is_answered = keys(&system.name_of(site), evidence).iter().any(|key| design.states(key));
        outages_per_year > objective.limit() && !is_answered
    };
    let Some(destruction) = objective.site_never_destroyed(&is_in_question, system) else { return };
    let site = &destruction.destroyed;
    let key = keys(site, evidence).into_iter().next().expect("a site that has outages has a failure mode");
    let mut question = OpenQuestion {
        topic: "whether a site can be destroyed".into(),
        statement: format!("{}, but no stated failure destroys it", destruction.text()),
        advice: ", or else give the site a failure mode with `destroys: true`".into(),
        ..OpenQuestion::new("never_destroyed", vec![destruction.subject.clone()], key, None)
    };
    let mut replies =
        [Reply::assumed("no").value("false"), Reply::untried("yes").advise("add a mode with `destroys: true`")];
    // The short form of a site's rates cannot be combined with `failures`.
    if ["mtbf", "mttr", "afr", "sla"].iter().any(|rate| design.states(&format!("places.{site}.{rate}"))) {
        replies[0] = Reply::assumed("no").advise("write its rates as modes under `failures`, with `destroys: false`");
        question.advice = "; write the site's rates as modes under `failures`, and state their `destroys`".into();
    }
    let asked = format!("Can {site} be destroyed? No stated failure does that, but {}.", destruction.text());
    pass.ask(question.asking(asked, replies).with("destroyed", site).with("loss", destruction.loss));
}

/// Returns the keys that say whether the failure modes of a site destroy it.
fn keys(site: &str, evidence: &Evidence) -> Vec<String> {
    match evidence.study.scenario.places.get(site).and_then(|place| place.failures.as_ref()) {
        Some(modes) => modes.keys().map(|mode| format!("places.{site}.failures.{mode}.destroys")).collect(),
        None => vec!["assume.site.destroys".into()],
    }
}
