//! The guesses that applications share. Each is written once, under `assume`.
//!
//! Every guessed value is a constant. One that followed from an RTO or an RPO would make that objective pass.

use super::application::{Application, GUESSED_BACKUP_INTERVAL};
use super::order::Stated;
use super::teams;
use hadr_core::seconds::MINUTE;
use hadr_core::value::Span;
use hadr_scenario::syntax::draft::Draft;
use hadr_scenario::{RECOVERY_ORDER, RESERVE_PEOPLE};
use serde_json::{Value, json};

const GUESSED_LAG: &str = "1 h";
const GUESSED_RECOVERY: &str = "4 h";

/// The time from a disaster until people begin their work.
pub(in crate::import::sheets) const GUESSED_DELAY: Span = Span(90.0 * MINUTE);

pub(in crate::import::sheets) struct SharedGuess {
    pub path: &'static str,
    value: Value,
    /// What the list does not state.
    pub gap: &'static str,
}

pub(in crate::import::sheets) fn shared(
    applications: &[Application],
    order: Stated,
    bandwidth: Option<&str>,
) -> Vec<SharedGuess> {
    let any = |test: fn(&Application) -> bool| applications.iter().any(test);
    let mut all = Vec::new();
    let mut add = |path, value, gap| all.push(SharedGuess { path, value, gap });
    match order {
        Stated::Nothing => add(RECOVERY_ORDER, json!("rto"), "the order within a tier"),
        Stated::Part => add(RECOVERY_ORDER, json!("listed"), "the whole order within a tier"),
        Stated::All => {}
    }
    if teams::share_tiers(applications) {
        add(RESERVE_PEOPLE, json!(false), "whether less urgent work waits");
    }
    if any(|one| one.size_to_copy().is_some()) {
        add("assume.data.throughput", json!(bandwidth.unwrap_or("1 Gbit/s")), "the speed of a restore");
    }
    if any(|one| one.has_backups() && one.backup_interval.is_none()) {
        add("assume.backup.every", json!(GUESSED_BACKUP_INTERVAL.to_string()), "the interval of these backups");
    }
    if any(|one| one.has_backups() && one.restore_work().is_none()) {
        add("assume.restore.duration", json!(GUESSED_RECOVERY), "the time of these restores");
    }
    if any(|one| one.has_failover() && !one.is_automatic && one.recovery.is_none()) {
        add("assume.failover.manual_promotion", json!(GUESSED_RECOVERY), "the time of these failovers");
    }
    if any(|one| one.is_automatic && one.recovery.is_none()) {
        add("assume.failover.automatic_promotion", json!("5 min"), "the time of these failovers");
    }
    if any(Application::lacks_lag) {
        add("assume.failover.lag", json!(GUESSED_LAG), "the lag of these replicas");
    }
    all
}

pub(in crate::import::sheets) fn write(draft: &mut Draft, guesses: &[SharedGuess]) {
    let mut file = Value::Null;
    for guess in guesses {
        *guess.path.split('.').fold(&mut file, |owner, key| &mut owner[key]) = guess.value.clone();
    }
    if !guesses.is_empty() {
        draft.blank();
        draft.entry(0, "assume", &file["assume"]);
    }
}
