//! Released names that have been replaced. Nothing in the crate uses them.
//!
//! May use `goal` and `failures`.

pub mod results;

#[doc(hidden)]
pub mod cases {
    use crate::failures::modes::Effect;
    use crate::failures::singles::Singles;
    use crate::failures::{case, incident};
    use hadr_core::sorted::SortedSet;
    use hadr_results::Loss;
    use hadr_results::failure::failure_name::at_time;
    use hadr_scenario::Scenario;
    use hadr_sim::ScriptAction;
    use hadr_sim::system::System;

    /// A failure or incident, and the script that injects it with mean repair times.
    pub struct Case {
        /// The failure or incident, as the report describes it.
        #[doc(alias = "failure")]
        pub loss: Loss,
        /// (time, action), in seconds on the trial's clock.
        pub script: Vec<(f64, ScriptAction)>,
        /// The time of the first action, in seconds on the trial's clock. Reported times count from here.
        pub at: f64,
    }

    impl Case {
        /// The same case at another time of the week, which its name states.
        pub fn shifted(&self, at: f64) -> Self {
            let script = self.script.iter().map(|&(time, action)| (time - self.at + at, action)).collect();
            Self { loss: Loss { name: at_time(&self.loss.name, at), ..self.loss.clone() }, script, at }
        }

        fn of(case: case::Case) -> Self {
            let released = |&(time, injection)| Some((time, ScriptAction::from_injection(injection)?));
            Self {
                loss: case.disruption.released(),
                script: case.script.iter().filter_map(released).collect(),
                at: case.at,
            }
        }
    }

    /// One case for each failure mode that keeps the data, of each class of equivalent instances, zone, site and link,
    /// and for each bad release. The site is skipped if there is only one.
    pub fn single_failures(system: &System) -> Vec<Case> {
        let singles = Singles::new(system).all(false, &SortedSet::new()).into_iter();
        singles.filter(|single| single.effect != Effect::Destruction).map(|single| Case::of(single.case)).collect()
    }

    /// One case for each scripted incident of the scenario.
    pub fn incidents(scenario: &Scenario, system: &System) -> Vec<Case> {
        incident::cases(scenario, system).into_iter().map(Case::of).collect()
    }
}

#[doc(hidden)]
pub mod losses {
    pub use super::cases::*;

    #[deprecated(note = "renamed to `cases::single_failures`")]
    #[doc(hidden)]
    pub fn drill(system: &hadr_sim::system::System) -> Vec<Case> {
        single_failures(system)
    }
}
