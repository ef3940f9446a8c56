//! Proposes edits that protect data: backups, copies and synchronous replication.

use super::clues::Clues;
use super::remedy::{DesignEdit, Remedy, key, new_name};
use super::requirements::{LEAST_CONFIGURED, shorter};
use super::work::{Work, of_new_copy, of_other_restore, of_peer, operator, runbook_for};
use hadr_results::figure::amount::readable;
use hadr_results::objective::reason::{ObstacleKind, WaitKind};
use hadr_scenario::model::ON_CALL;
use hadr_scenario::model::{Enough, Replication, Service};
use hadr_scenario::query::find;
use hadr_scenario::query::promotion::decider;
use hadr_scenario::query::stored_on::shared_storage;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::without_place;

/// Proposes a fixed source for the restores of a service that has several backups or copies. A faster source can meet
/// an RTO, and a newer source an RPO.
pub(super) fn restore_sources(clues: &Clues) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    if !clues.is_about_data() && !clues.may_wait_for(&[WaitKind::Restore]) {
        return remedies;
    }
    for (name, service) in clues.services() {
        let copies = service.copies.iter().filter(|(_, copy)| !copy.log_only).map(|(copy, _)| copy);
        let sources: Vec<&String> = service.backups.keys().chain(copies).collect();
        let Some(restore) = &service.restore else { continue };
        let source_count = sources.len() + usize::from(shared_storage(clues.scenario, service).is_some());
        if source_count < 2 {
            continue;
        }
        let drawback = if clues.is_about_data() { "take longer" } else { "lose more data" };
        for source in sources.into_iter().filter(|source| restore.from.as_ref() != Some(source)) {
            let edit = DesignEdit::new(format!("restore {} from {source}", clues.owner(name, "restore")))
                .set(clues.path(name, "restore.from"), scalar(source))
                .caveat(format!("a restore from a fixed source can {drawback}"));
            remedies.push(Remedy::new([edit]));
        }
    }
    remedies
}

/// Proposes changes to backups: a first backup, moving a backup nearer to its restore or out of the failed place, and a
/// place to restore to.
pub(super) fn backups(clues: &Clues) -> Vec<Remedy> {
    let lacks_data = clues.obstacles.iter().any(|obstacle| obstacle.kind == ObstacleKind::Data);
    let mut remedies = Vec::new();
    // Backups can help with a data loss, with a recovery that lacks data, or with an outage that never ends.
    if !clues.is_about_data() && !lacks_data && clues.verdict.value.is_finite() {
        return remedies;
    }
    for (name, service) in with_data(clues) {
        let base = without_place(name);
        let safe_place = safe_place(clues, service);
        if service.backups.is_empty() {
            remedies.push(first_backup(clues, name, safe_place.as_deref()));
        }
        if clues.is_about_data() {
            remedies.extend(nearer_backups(clues, name, service));
        }
        let Some(safe_place) = safe_place else { continue };
        for (backup, _) in service.backups.iter().filter(|(_, backup)| backup.place.as_deref() != Some(&safe_place)) {
            remedies.push(moved_backup(clues, name, backup, &safe_place));
        }
        if !clues.is_about_data() && service.runs_on.is_none() && service.recovery_place().is_none() {
            let edit = DesignEdit::new(format!("restore {base} to new servers in {safe_place}"));
            remedies.push(Remedy::new([edit.set(clues.path(name, "restore.to"), scalar(&safe_place))]));
        }
    }
    remedies
}

/// Proposes a periodic backup for a service that has none, in a `place` if one is given.
fn first_backup(clues: &Clues, name: &str, place: Option<&str>) -> Remedy {
    let base = without_place(name);
    let in_place = place.map_or_default(|place| format!(", in: {}", scalar(place)));
    let to_place = place.map_or_default(|place| format!(" to {place}"));
    Remedy::new(["24 h", "12 h", "4 h", "1 h"].map(|every| {
        let edit = DesignEdit::new(format!("back up {base}{to_place} every {every}"))
            .set(clues.path(name, "backups.periodic"), format!("{{every: {every}{in_place}}}"));
        with_restore_work(clues, name, edit)
    }))
}

/// Extends an edit with who restores a service and how long that takes, unless the file names that person.
fn with_restore_work(clues: &Clues, name: &str, edit: DesignEdit) -> DesignEdit {
    if clues.design.states(&format!("services.{name}.restore.decided_by")) {
        return edit;
    }
    let Some(Work { person, time }) = of_other_restore(clues, name) else {
        return edit.caveat("`on-call` does the restore, unless `restore.decided_by` names a team".into());
    };
    let base = without_place(name);
    let duration = clues.path(name, "restore.duration");
    edit.set(clues.path(name, "restore.decided_by"), scalar(person))
        .set(duration.clone(), &time.value)
        .guessing(&duration, "as for another service")
        .caveat(format!("the restore of {base} is guessed to need {} of work by {person}", time.value))
}

/// Moves a frequent backup to the place of a rarer backup. A restore passes over the frequent backup if the rarer one
/// is much quicker to fetch, and so loses more data. No backup is moved to the place of its own service.
fn nearer_backups(clues: &Clues, name: &str, service: &Service) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    let interval = |backup: &str| service.backups[backup].logs_every.unwrap_or(service.backups[backup].every);
    for (rarer_name, rarer) in &service.backups {
        let Some(place) = rarer.place.as_deref().filter(|place| clues.share_in(service, place) == 0.0) else {
            continue;
        };
        for (backup, spec) in &service.backups {
            if interval(backup) < interval(rarer_name) && spec.place.as_deref() != Some(place) {
                remedies.push(moved_backup(clues, name, backup, place));
            }
        }
    }
    remedies
}

fn moved_backup(clues: &Clues, name: &str, backup: &str, place: &str) -> Remedy {
    let edit = DesignEdit::new(format!("keep the backup {backup} of {} in {place}", without_place(name)));
    Remedy::new([edit.set(clues.path(name, &format!("backups.{}.in", key(backup))), scalar(place))])
}

/// Proposes a copy outside the failed place. Its promotion is taken to be as much work as the recovery that the file
/// states for the service, or else for another service.
pub(super) fn copies(clues: &Clues) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    for (name, service) in with_data(clues) {
        let Some(NewCopy { mut edit, promotion }) = new_copy(clues, name, service) else { continue };
        if let Some(Work { person, time }) = of_new_copy(clues, name) {
            let is_guessed = clues.design.uses_of_guesses().iter().any(|(_, guess)| guess.is_within(&time.path));
            let source = if is_guessed { "guessed" } else { "stated" };
            let caveat = format!("promoting a copy is taken to need the {source} {} of work by {person}", time.value);
            edit = edit.set(promotion, &time.value).caveat(caveat);
        } else if let Some(Work { time, .. }) = of_peer(clues, name) {
            edit = edit.set(promotion.clone(), &time.value).guessing(&promotion, "as for another service");
        }
        remedies.push(Remedy::new([edit]));
    }
    remedies
}

/// Proposes a copy, together with the requirement that its promotion is quicker than the recovery that the file states.
pub(super) fn quicker_copies(clues: &Clues) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    if clues.is_about_data() {
        return remedies;
    }
    for (name, service) in with_data(clues) {
        let Some(NewCopy { edit, promotion: path }) = new_copy(clues, name, service) else { continue };
        let Some(work) = of_new_copy(clues, name) else { continue };
        remedies.push(Remedy::new(shorter(work.time, LEAST_CONFIGURED, 0.0).into_iter().map(|time| {
            let requirement = format!("`{path}: {time}` instead of the {} of work by {}", work.time.value, work.person);
            let words =
                Some(format!("{name} to fail over in {} instead of {}", readable(&time), readable(&work.time.value)));
            let edit = DesignEdit { words, ..edit.clone() }.set(path.clone(), time).requiring(requirement);
            edit.replacing(clues.design, &path, &work.time.value)
        })));
    }
    remedies
}

/// An edit that adds a copy of a service.
struct NewCopy {
    edit: DesignEdit,
    /// The path that sets the time of the copy's promotion.
    promotion: String,
}

/// Adds a copy of a service in a place that survives the failure. Returns `None` if there is no such place, or if the
/// service has a copy there already.
fn new_copy(clues: &Clues, name: &str, service: &Service) -> Option<NewCopy> {
    let safe_place = safe_place(clues, service)?;
    if service.copies.iter().any(|(copy, spec)| spec.place.as_deref().unwrap_or(copy) == safe_place) {
        return None;
    }
    let copy =
        key(&new_name(&safe_place, |copy| service.copies.contains_key(copy) || service.backups.contains_key(copy)));
    // If a runbook fails the service over, `promoted_by` is left out, since a person there would bypass the steps of
    // the runbook.
    let runbook = failover_runbook(clues, name);
    let person = runbook.unwrap_or_else(|| operator(clues, name));
    let promoter = if person == ON_CALL || runbook.is_some() {
        String::new()
    } else {
        format!(", promoted_by: {}", scalar(person))
    };
    let mut edit =
        DesignEdit::new(format!("add a copy of {} in {safe_place}, which {person} promotes", without_place(name)))
            .set(clues.path(name, &format!("copies.{copy}")), format!("{{in: {}{promoter}}}", scalar(&safe_place)));
    // A copy needs a primary to replicate from, so a single server gets a `failover`.
    if service.failover.is_none() && service.stated_count() == 1 {
        edit = edit.set(clues.path(name, "failover.decided_by"), scalar(person));
    }
    let promotion = if clues.scenario.places.contains_key(&safe_place) {
        clues.path(name, "failover.promotion.cross_site")
    } else if clues.design.states(&format!("services.{name}.failover.promotion.duration")) {
        clues.path(name, "failover.promotion.duration")
    } else {
        "assume.promotion".into()
    };
    Some(NewCopy { edit, promotion })
}

/// Returns a runbook that fails a service over after an outage, unless the file gives that job to a person.
fn failover_runbook<'c>(clues: &'c Clues, name: &str) -> Option<&'c str> {
    let scenario = clues.scenario;
    if decider(&scenario.services[name]).is_some_and(|by| !by.is_default && scenario.people.contains_key(by.name)) {
        return None;
    }
    runbook_for(scenario, name)
}

/// Proposes that writes wait for a replica, or for more replicas than they do. More can be needed because all replicas
/// that acknowledge a write may be in the place that is lost.
pub(super) fn synchronous_replication(clues: &Clues) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    if !clues.is_about_data() {
        return remedies;
    }
    for (name, service) in with_data(clues) {
        let members = if service.members.is_empty() { service.initial_count() } else { service.members.len() };
        let owner = clues.owner(name, "failover");
        let mut edits = Vec::new();
        let awaited_replicas = match service.failover.as_ref().and_then(|failover| failover.replication.as_ref()) {
            Some(Replication::Asynchronous(_)) => {
                let edit = DesignEdit::new(format!("replicate {owner} synchronously"))
                    .set(clues.path(name, "failover.replication"), "synchronous");
                edits.push(edit.caveat("each write then waits for a replica".into()));
                1
            }
            Some(Replication::Synchronous(how)) => match how.wait_for {
                Enough::Count(count) => count as usize,
                Enough::Majority => members / 2,
                Enough::All => continue,
            },
            Some(Replication::Batches(_)) | None => continue,
        };
        edits.extend((awaited_replicas + 1..members).map(|count| {
            DesignEdit::new(format!("let each write to {owner} wait for {count} synchronous replicas"))
                .set(clues.path(name, "failover.replication.synchronous.wait_for"), count)
                .caveat("each write then waits for the slowest of them".into())
        }));
        remedies.push(Remedy::new(edits));
    }
    remedies
}

/// Returns the involved services that have data of their own.
fn with_data<'a>(clues: &Clues<'a>) -> Vec<(&'a str, &'a Service)> {
    let mut services = clues.services();
    services.retain(|(name, service)| {
        (clues.scenario.holds_data(name) || clues.lacks(name, ObstacleKind::Data))
            && shared_storage(clues.scenario, service).is_none()
    });
    services
}

/// Returns a place that survives the failure which takes all instances of a service. It prefers the place where the
/// service is restored.
fn safe_place(clues: &Clues, service: &Service) -> Option<String> {
    let peers = clues.peers(clues.lost_with(service)?);
    let is_target = |peer: &str| {
        service.recovery_place().is_some_and(|place| place == peer || find::site(clues.scenario, place) == Some(peer))
    };
    peers.iter().find(|peer| is_target(peer.as_str())).or(peers.first()).cloned()
}
