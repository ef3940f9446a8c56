//! Which trials a study runs, and the estimates, verdicts and choices that it derives from them.

mod annual;
mod baseline;
mod calendar;
mod capacity;
mod capacity_objectives;
mod coverage;
mod critical_path;
mod designs;
mod disasters;
mod events;
mod exemptions;
mod fixes;
mod never_fails;
mod optimize;
mod reasons;
mod reference;
mod repeated;
mod repeated_damage;
mod sampling;
mod service_rto;
mod shortcuts;
mod since_decision;
mod stress;
mod tiers;
mod urgency;
mod winner;
