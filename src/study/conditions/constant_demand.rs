//! Challenges a pass in which nobody signs in during an outage, because the users have no demand profile.
//!
//! With constant demand, hardly any user arrives during an outage, so a dependency that is needed only for signing in
//! seems not to matter. Real users keep arriving.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_results::objective::question::{NAMED, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Only;
use hadr_scenario::query::find::resolve_name;
use hadr_scenario::without_place;

/// Users may arrive while a sign-in dependency is down.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Stricter { propose, ask } };

/// Changes the users without a demand profile so that they always need their sign-in dependencies, as a user who has
/// just arrived does.
fn propose(evidence: &Evidence) -> Stricter {
    let scenario = evidence.study.scenario;
    let mut stricter = Stricter::default();
    for (group, users) in scenario.users.iter().filter(|(_, users)| users.demand.is_none()) {
        for (name, _) in users.needs.iter().filter(|(_, need)| need.only == Some(Only::SignIn)) {
            let services = resolve_name(scenario, name, users.place.as_deref()).unwrap_or_default();
            let key = format!("users.{}.demand", without_place(group));
            let changed =
                stricter.change(services.first().unwrap_or(&name.as_str()), without_place(name), key, evidence);
            let need = changed.users.get_mut(group).and_then(|users| users.needs.get_mut(name));
            need.expect("both designs have the same entries").only = None;
        }
    }
    stricter
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("Do users sign in while {} is down?", some_of(&miss.names, NAMED));
    let question = OpenQuestion {
        topic: "when users sign in".into(),
        statement: format!(
            "demand is constant, so hardly anyone signs in while {} is down",
            some_of(&miss.names, NAMED)
        ),
        before_figure: Some("; for those who do, ".into()),
        advice: ", or else the real profile".into(),
        is_default: true,
        ..miss.question("constant_demand")
    };
    let replies =
        [Reply::assumed("hardly any").value("{base: 100%}"), Reply::otherwise("yes").advise("state their `demand`")];
    question.asking(asked, replies)
}
