//! Warns of what a list of applications leaves open.

use crate::import::sheets::list::application::Application;
use crate::import::sheets::texts::protections::Protection;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use hadr_core::phrase::quote;
use hadr_core::value::Money;
use hadr_results::estate::LOSS_PER_HOUR;
use std::collections::BTreeSet;

type Add = fn(&mut Warnings, &'static str, &str);
type Test = fn(&Application) -> bool;

/// Each warning, after whether it is also a question, and the applications that it concerns.
const GAPS: [(Add, &str, Test); 16] = [
    (
        Warnings::add,
        "a provider runs these, so their objectives are untested, and their protection is not read",
        Application::is_hosted,
    ),
    (
        Warnings::ask,
        "a daily backup in the DR site is guessed, whatever the RPO; a column `Protection` can say `replication`, `backup` or `none`",
        |one| one.protection.is_none() && one.sites.has_offsite_backups,
    ),
    (Warnings::ask, "a guessed daily backup decides the data loss; add a column `Backup interval`", |one| {
        one.protection == Some(Protection::Backup) && one.backup_interval.is_none() && !one.has_logs
    }),
    (
        Warnings::ask,
        "a guessed interval of log backups decides the data loss; add a column `Log backup interval`",
        |one| one.has_logs && one.log_interval.is_none(),
    ),
    (Warnings::ask, "a guessed lag decides the data loss; add a column `Lag`", Application::lacks_lag),
    (Warnings::add, "these have servers of their own, so their memory takes no room on a host", |one| {
        one.is_automatic && one.memory.is_some()
    }),
    (Warnings::add, "these have no DR site, so they do not recover from the loss of their site", |one| {
        !one.sites.has_recovery_site && !one.is_hosted()
    }),
    (Warnings::add, "the backups of these are in their own site, and are lost with it", |one| {
        one.has_backups() && !one.sites.has_offsite_backups
    }),
    (Warnings::ask, "the work to recover these is guessed; state it in a column `Recovery`", Application::lacks_work),
    (
        Warnings::ask,
        "the time to fail these over is guessed, since the list states that of a restore; correct `failover.promotion`",
        |one| one.restore.is_some() && one.recovery.is_none(),
    ),
    (
        Warnings::ask,
        "the time to restore these is guessed, since that of the list is taken for a failover; correct `restore.duration`",
        |one| one.has_standby_and_backups() && one.recovery.is_some() && one.restore.is_none(),
    ),
    (Warnings::add, "these hold no data, so they lose none, and no RPO judges them", |one| {
        one.protection == Some(Protection::Stateless)
    }),
    (
        Warnings::add,
        "these have no copy of their data, so they never recover; `stateless` as their protection says that they need none",
        |one| one.protection == Some(Protection::None),
    ),
    (Warnings::add, "these have no tier, so nothing gives them priority", |one| one.tier.is_none()),
    (Warnings::add, "these have no RTO, so their recovery time is not judged", |one| {
        one.rto.is_none() && !one.is_unread(Role::Rto)
    }),
    (Warnings::add, "these have no RPO, so their data loss is not judged", |one| {
        one.rpo.is_none() && !one.is_unread(Role::Rpo) && one.protection != Some(Protection::Stateless)
    }),
];

pub(in crate::import::sheets) fn add_warnings(
    applications: &[Application],
    bandwidth: Option<&str>,
    warnings: &mut Warnings,
) {
    if applications.iter().any(Application::needs_people) {
        warnings.ask("the time until people begin their work is guessed; correct the `notice` of each team", "");
    }
    for (add, message, concerns) in GAPS {
        for application in applications.iter().filter(|one| concerns(one)) {
            add(warnings, message, application.label());
        }
    }
    if applications.iter().any(|one| one.is_manual() && one.memory.is_some()) {
        warnings.ask("everything fits on the hosts until you give them a `capacity_each`, such as `512 GB`", "");
        for application in applications.iter().filter(|one| one.is_manual() && one.memory.is_none()) {
            warnings.add("these have no memory size, so they take no room on a host", application.label());
        }
    }
    if applications.iter().any(|one| one.data_size.is_some()) {
        for application in
            applications.iter().filter(|one| one.has_backups() && one.data_size.is_none() && !one.is_work_measured)
        {
            warnings.add("these have no data size, so copying their data takes no time", application.label());
        }
    }
    let copying = if bandwidth.is_some() {
        "the backups of these are guessed to be in `vault`, so their restores share the bandwidth, in addition to the \
        work of recovery; correct their `in`, and `assume.data.throughput`"
    } else {
        "a restore of these copies their data at a guessed 1 Gbit/s, in addition to the work of recovery; correct \
        `assume.data.throughput`"
    };
    for application in applications.iter().filter(|one| one.copies_data()) {
        warnings.ask(copying, application.label());
    }
    if bandwidth.is_some() && !applications.iter().any(Application::copies_data) {
        warnings.add("the bandwidth slows no restore, since no application with backups has a data size", "");
    }
    if applications.iter().all(|one| one.needs.is_empty() && one.unlisted_needs.is_empty()) {
        warnings.add("no dependencies are stated; if there are any, the results are too optimistic", "");
    }
    if has_reversed_tiers(applications) {
        warnings.add("the lowest tier is recovered first, but the highest has a shorter RTO; check their order", "");
    }
}

/// Some lists give the most critical application the highest score.
fn has_reversed_tiers(applications: &[Application]) -> bool {
    let targets = || applications.iter().filter_map(|one| one.tier.zip(one.rto));
    let shortest = |of| targets().filter(|(tier, _)| Some(*tier) == of).map(|(_, rto)| rto.0).reduce(f64::min);
    let tiers = || targets().map(|(tier, _)| tier);
    shortest(tiers().max()) < shortest(tiers().min())
}

/// Warns of the rates that give no loss.
pub(in crate::import::sheets) fn check_losses(applications: &[Application], warnings: &mut Warnings) {
    let mut currencies = BTreeSet::new();
    for text in applications.iter().filter_map(|one| one.details.get(LOSS_PER_HOUR)) {
        match text.parse::<Money>() {
            Ok(rate) => currencies.extend(Some(rate.currency).filter(|currency| !currency.is_empty())),
            Err(_) => {
                warnings.add("these losses per hour were not read; write one amount, such as `£2000`", &quote(text))
            }
        }
    }
    for currency in currencies.iter().filter(|_| currencies.len() > 1) {
        warnings.add(
            "the losses per hour are in several currencies, so no loss is computed; convert them to one",
            currency,
        );
    }
}
