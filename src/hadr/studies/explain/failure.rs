//! Explains one failure: by the objectives that cover it, and for its other figures by objectives that only measure.

use super::reasons;
use super::simulator::{Simulator, keep_objectives};
use crate::model::Model;
use hadr_core::phrase::one_line;
use hadr_core::spelling::folded;
use hadr_core::value::{Span, Until};
use hadr_results::Error;
use hadr_results::studies::explanation::{ExplainedFigure, Explanation};
use hadr_results::{ALWAYS, Held, Kind, Verdict};
use hadr_scenario::Design;
use hadr_scenario::model::{FailureSelector, Objective, Rpo, Rto, ServedAt, Since, Utilization};
use hadr_study::Asked;
use hadr_view::which;

/// `named` are the objectives to explain if they cover the failure.
pub(super) fn explain(
    model: &Model,
    typed: &str,
    named: &[String],
    simulator: &Simulator,
) -> Result<Explanation, Error> {
    let typed = model.failure_name(typed);
    let design = model.design();
    let has_disasters = design.scenario.judges_disasters() || folded(&typed).starts_with(&Kind::Disaster.to_string());
    let measuring = measuring(design, has_disasters.then_some(Kind::Disaster));
    let mean_times = Asked { trials: Some(0), ..simulator.asked.clone() };
    let mut runner = simulator.runner();
    let checked = runner.check_name(&measuring.scenario, &typed);
    checked.map_err(|help| Error::UnknownFailure { name: one_line(&typed), help })?;
    runner.request.replay = Some(typed.clone());
    let listing = runner.run(&measuring, &Asked { verdicts_only: true, ..mean_times.clone() });
    if listing.interrupted || !listing.exceeded_limits.is_empty() {
        return Ok(reasons(listing, &|_| false));
    }
    let when = Some(which(&listing, Some(&typed)).map_err(Error::Parameters)?.to_owned());

    let report = simulator.runner().run(design, &Asked { only: when.clone(), ..simulator.asked.clone() });
    let is_of_failure =
        |verdict: &Verdict| verdict.verdict != Held::Untested && verdict.when.as_deref() != Some(ALWAYS);
    // What normal operation misses, it also misses around this failure.
    let covers = |verdict: &Verdict| is_of_failure(verdict) || verdict.verdict == Held::Missed;
    let mut explanation = reasons(report, &|verdict| named.contains(&verdict.name) && covers(verdict));
    runner.request.covers_all = true;
    let measured = runner.run(&measuring, &Asked { only: when.clone(), ..mean_times });
    for probe in measured.objectives.iter().rev().filter(|probe| probe.verdict != Held::Untested) {
        let mut verdicts = explanation.objectives.iter().map(|objective| &objective.verdict);
        if !verdicts.any(|verdict| verdict.metric == probe.metric && is_of_failure(verdict)) {
            let name = probe.name.clone();
            let reason = measured.reason(&name).cloned();
            explanation.figures.push(ExplainedFigure { name, metric: probe.metric, value: probe.value, reason });
        }
    }
    Ok(Explanation { when, measured, ..explanation })
}

/// The design with one objective for each figure instead of its own. Only `after: disaster` lists disasters.
fn measuring(design: &Design, after: Option<Kind>) -> Design {
    let utilization = Utilization::within_capacity();
    let rpo = Rpo {
        at_most: Span(0.0),
        after_list: Vec::from_iter(after.map(|kind| FailureSelector(kind.to_string()))),
        after,
        failures: None,
        then_list: Vec::new(),
        then: None,
        during: None,
        of_list: Vec::new(),
        of: None,
        confidence: utilization.confidence,
        hours: None,
        untested: None,
        accepts: Vec::new(),
    };
    let rto = Rto {
        at_most: rpo.at_most,
        after_list: rpo.after_list.clone(),
        after,
        failures: None,
        then_list: Vec::new(),
        then: None,
        during: None,
        of_list: Vec::new(),
        of: None,
        level: ServedAt::Limited,
        since: Since::Failure,
        until: Until(1.0),
        confidence: rpo.confidence,
        hours: None,
        untested: None,
        accepts: Vec::new(),
    };

    let mut design = design.clone();
    design.guesses.clear();
    keep_objectives(&mut design.scenario, &|_| false);
    let objectives = &mut design.scenario.objectives;
    objectives.insert("recovery time".into(), Objective::Rto(rto));
    objectives.insert("data loss".into(), Objective::Rpo(rpo));
    objectives.insert("peak utilization".into(), Objective::Utilization(utilization));
    design
}
