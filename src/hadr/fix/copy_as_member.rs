//! Turns a DR copy into a member of its cluster. That saves the operator, but neither the distance nor the work of a
//! promotion, so the times that the file states for the copy stay in the design.

use super::clues::Clues;
use super::counts::placed;
use super::remedy::Edit;
use hadr_scenario::Setting;
use hadr_scenario::model::Replication;
use hadr_scenario::query::find;

/// The extended edit, and the places of all members. None unless the service has exactly one copy that can be one.
pub(super) fn copy_as_member(clues: &Clues, name: &str, mut edit: Edit) -> Option<(Edit, Vec<String>)> {
    let service = &clues.scenario.services[name];
    let [(copy, spec)] = Vec::from_iter(&service.copies)[..] else { return None };
    // The steps of a runbook would still be needed.
    let needs_runbook = clues.scenario.runbooks.contains_key(&*spec.promoted_by);
    if clues.lost_with(service).is_none() || spec.delay.0 > 0.0 || spec.log_only || needs_runbook {
        return None;
    }
    let place = find::place_of(clues.scenario, copy, spec);
    let mut spots = clues.spots(service);
    let is_remote = spots.iter().all(|spot| find::site(clues.scenario, spot) != find::site(clues.scenario, place));
    spots.push(place.into());

    edit.text += &format!(" to {place}, with a member in place of its copy");
    edit = placed(clues, name, &spots, spots.len(), edit).set(clues.path(name, "copies"), "null");
    edit = with_lag(clues, name, copy, edit)?;
    edit = with_promotion(clues, name, is_remote, edit)?;
    Some((edit, spots))
}

/// All members have one lag, which becomes that of the copy if it is longer. None if their mode has no lag to set.
fn with_lag(clues: &Clues, name: &str, copy: &str, edit: Edit) -> Option<Edit> {
    let service = &clues.scenario.services[name];
    let lag = stated(clues, &clues.stated_path(name, &format!("copies.{copy}.lag")));
    match (&service.failover.as_ref()?.replication, lag) {
        (Some(Replication::Synchronous(_)), _) => Some(edit.caveat(format!(
            "the copy {copy} becomes a synchronous replica, so writes can wait for it; that latency is not simulated"
        ))),
        (_, None) => Some(edit),
        (Some(Replication::Asynchronous(members)), Some(lag)) => {
            if members.lag.mean() > service.copies[copy].lag.mean() {
                return Some(edit);
            }
            Some(restated(clues, lag, clues.path(name, "failover.replication.asynchronous.lag"), edit))
        }
        (Some(Replication::Batches(_)) | None, Some(_)) => None,
    }
}

/// `assume.promotion` applies only to copies.
fn with_promotion(clues: &Clues, name: &str, is_remote: bool, edit: Edit) -> Option<Edit> {
    let promotion = &clues.scenario.services[name].failover.as_ref()?.promotion;
    let Some(time) = stated(clues, "assume.promotion") else { return Some(edit) };
    let is_overridden = is_remote && promotion.cross_site.is_some();
    if is_overridden || promotion.duration.mean() > clues.scenario.assume.promotion.mean() {
        return Some(edit);
    }
    let keys = if is_remote { "failover.promotion.cross_site" } else { "failover.promotion.duration" };
    Some(restated(clues, time, clues.path(name, keys), edit))
}

fn stated<'c>(clues: &'c Clues, path: &str) -> Option<&'c Setting> {
    clues.stated.iter().find(|input| input.path == path)
}

/// A guess stays a guess at its new path.
fn restated(clues: &Clues, time: &Setting, path: String, edit: Edit) -> Edit {
    let edit = edit.set(path.clone(), &time.value);
    if clues.design.locate(&time.path).is_assumed { edit.guessing(&path, "as for its copy") } else { edit }
}
