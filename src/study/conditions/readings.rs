//! Challenges a pass that would be a miss under a *stricter reading* of its objective: if features had to work too, if
//! degraded service did not count, or if the clock started at a corruption and not when it is noticed.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use crate::objective::{CompiledObjective, StricterReading};
use hadr_results::objective::excluded::Excluded;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_sim::system::System;

/// An objective may be meant in a stricter sense.
pub(super) const CHALLENGE: Challenge = Challenge { concerns: |_| true, test: Test::Together(examine) };

fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    for pass in passes {
        let mut questions = Vec::new();
        for (position, otherwise) in inquiry.missed_readings.of(pass.number, pass.objective, inquiry.evidence) {
            questions.push(question(
                pass.objective.readings[position as usize],
                pass.objective,
                otherwise,
                inquiry.evidence.system(),
            ));
        }
        pass.found.questions.extend(one_of_each_kind(questions));
    }
}

fn question(
    reading: StricterReading,
    objective: &CompiledObjective,
    otherwise: Otherwise,
    system: &System,
) -> OpenQuestion {
    let key = objective.key("accepts");
    match reading {
        StricterReading::Feature(feature) => OpenQuestion {
            accepted_as: Some(Accepted::Features),
            excludes: Some(Excluded::Features),
            ..OpenQuestion::new("features", vec![system.feature(feature).name.clone()], key, Some(otherwise))
        },
        StricterReading::FullService => objective.question_on_full_service(otherwise),
        StricterReading::SinceCorruption => {
            let question = OpenQuestion {
                topic: "when the clock starts in a corruption".into(),
                statement: "the clock starts when a corruption is noticed".into(),
                before_figure: Some("; from the corruption itself, ".into()),
                accepted_as: Some(Accepted::UndetectedCorruption),
                advice: ", or else shorten the time until it is noticed".into(),
                ..OpenQuestion::new("undetected_corruption", Vec::new(), key, Some(otherwise))
            };
            let replies =
                [Reply::assumed("yes"), Reply::otherwise("no").advise("shorten the time until it is noticed")];
            question.asking("Does the clock start only when a corruption is noticed?", replies)
        }
    }
}

/// Keeps the worst question of each kind, and adds the subjects of the other questions of that kind to it. The text of
/// a question must therefore name no subject.
pub(super) fn one_of_each_kind(mut questions: Vec<OpenQuestion>) -> Vec<OpenQuestion> {
    questions.sort_by(|a, b| figure(b).total_cmp(&figure(a)));
    let mut merged: Vec<OpenQuestion> = Vec::new();
    for mut question in questions {
        if let Some(worst) = merged.iter_mut().find(|known| known.facts.kind == question.facts.kind) {
            question.facts.subjects.retain(|subject| !worst.facts.subjects.contains(subject));
            worst.facts.subjects.append(&mut question.facts.subjects);
        } else {
            merged.push(question);
        }
    }
    merged
}

fn figure(question: &OpenQuestion) -> f64 {
    question.facts.otherwise.as_ref().map_or(0.0, |figure| figure.value)
}
