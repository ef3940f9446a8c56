//! Released modules that the documentation hides: the simulator, its cases, and helpers of the command line.

#![allow(deprecated, reason = "released names stay")]

#[doc(hidden)]
pub mod legacy {
    pub use hadr_input::legacy::{Arguments, Error, is_result, result_note, translate_arguments};
}

#[doc(hidden)]
pub mod phrase {
    pub use hadr_core::phrase::{all, cut, either, instead, length, nearest, one_line, plural, quote};
}

#[doc(hidden)]
pub mod sim {
    pub use hadr_sim::{
        Begin, Deed, Lacks, Observer, ScriptAction, Timing, Trial, TrialOptions, WaitReason, Why, Work,
    };

    pub mod engine {
        pub use hadr_sim::engine::{Calendar, Chance, Law, TICK, mix, on_grid, owner};
    }

    pub mod system {
        pub use hadr_sim::system::{
            CheckIs, CheckSpec, Command, CommonIs, CommonSpec, Component, Condition, Crew, CrewIs, CrewSpec, Detect,
            FURTHER, Found, Group, GroupIs, GroupSpec, GuestIs, GuestSpec, HostIs, HostSpec, How, Instance, InstanceIs,
            InstanceSpec, Level, Link, LinkIs, LinkSpec, MaintenanceIs, MaintenanceSpec, ModeIs, ModeSpec, NeedIs,
            NeedSpec, Node, NodeIs, NodeSpec, Options, PartIs, Person, PersonIs, PersonSpec, Place, PlaceIs, PlaceSpec,
            ReleaseIs, ReleaseSpec, Replication, RescheduleIs, RescheduleSpec, Runbook, RunbookIs, RunbookSpec, SentBy,
            Service, ServiceIs, ServiceSpec, Shared, Site, Spares, SpotIs, StepIs, StepSpec, System, Thing, View, When,
            Who,
        };
        // These have standard names inside hadr.
        pub use hadr_sim::system::{
            FailureMode as Part, FailureModeSpec as PartSpec, FlowIndex as Crowd, FlowSet as Crowds,
            PathEntry as DoorIs, PathFlow as CrowdIs, PathView as ViewIs, Placement as Spot, PlacementSpec as SpotSpec,
            StatedFeature as FeatureIs, UserGroup as Kind, UsersSpec as KindIs,
        };

        pub mod data {
            pub use hadr_sim::system::data::{DataIs, DataSpec, Holds, SourceIs, SourceSpec, Timing};
        }

        pub mod runbook {
            pub use hadr_sim::system::runbook::{
                Command, Condition, PersonIs, PersonSpec, RunbookIs, RunbookSpec, StepIs, StepSpec, When, commands,
                person, records, write,
            };
        }
    }
}

#[doc(hidden)]
pub mod text {
    pub use hadr_core::text::decode;
}

#[doc(hidden)]
pub mod cases {
    pub use hadr_study::compat::cases::{Case, incidents, single_failures};
}

#[doc(hidden)]
pub mod losses {
    pub use hadr_study::compat::losses::{Case, drill, incidents, single_failures};
}

#[cfg(feature = "charts")]
pub(crate) mod live {
    use crate::facade::{Model, live};
    use hadr_results::{Error, Report};
    use hadr_scenario::Setting;
    use hadr_scenario::model::serialize::scenario_digest;
    use serde_json::Value;

    /// A scenario that a server shows, or one design of it. It reads no file.
    #[deprecated(note = "use `Model` and `Study`")]
    #[derive(Clone, Debug)]
    #[non_exhaustive]
    pub struct Live {
        scenario: live::Live,
    }

    impl Live {
        /// Refuses a scenario of 0.1.
        pub fn open(name: &str, bytes: &[u8], settings: &[Setting]) -> Result<Self, Error> {
            Ok(Self { scenario: live::Live::open(name, bytes, settings)? })
        }

        /// One design, as `--variant` and `-P` give it. The empty name is the baseline.
        pub fn select(&self, variant: &str, settings: &[Setting]) -> Result<Self, Error> {
            Ok(Self { scenario: self.scenario.select(variant, settings)? })
        }

        /// What to simulate.
        pub fn model(&self) -> &Model {
            self.scenario.model()
        }

        /// Equal for designs that have equal results.
        pub fn digest(&self) -> String {
            let design = self.model().design();
            std::iter::once(&design.scenario).chain(&design.guesses).map(scenario_digest).collect()
        }

        /// The values to offer for a trial, as JSON.
        pub fn controls(&self) -> Value {
            self.scenario.controls()
        }

        /// The command that prints the timeline of a failure of this design.
        pub fn command(&self, when: &str) -> String {
            self.scenario.command(when)
        }

        /// The replays of a report, for the script of the page. None if it has no failure.
        pub fn document(report: &Report) -> Option<Value> {
            hadr_view::replay::document(report)
        }

        /// The page, and the sources that its content security policy must allow.
        pub fn page() -> (String, String) {
            live::Live::page()
        }
    }
}
