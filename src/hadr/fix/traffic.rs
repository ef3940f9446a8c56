//! Settings of a load balancer: shedding load, and what its health checks see.

use super::clues::Clues;
use super::counts::full_pools;
use super::remedy::{Edit, Remedy};

/// A pool that refuses the excess has no queue in which requests could time out.
pub(super) fn load_shedding(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (name, _) in full_pools(clues).into_iter().filter(|(_, service)| service.collapses) {
        let edit = Edit::new(format!("let {} shed the load above its capacity", clues.owner(name, "collapses")))
            .set(clues.path(name, "collapses"), false)
            .set(clues.path(name, "overload"), "refuse");
        all.push(Remedy::new([edit]));
    }
    all
}

/// A shallow check on the way to an obstacle moves nobody away from it.
pub(super) fn deep_checks(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for obstacle in clues.obstacles {
        let callers = obstacle.chain.iter().rev().skip(1);
        for name in callers.filter(|name| clues.scenario.has_deep_check(name) == Some(false)) {
            let text = format!("let the health check of {} test its dependencies", clues.owner(name, "health_check"));
            all.push(Remedy::new([Edit::new(text).set(clues.path(name, "health_check.deep"), true)]));
        }
    }
    all
}
