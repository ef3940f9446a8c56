//! Load that depends on which requests succeed: cache misses and the pull from a backlog. It is found by iteration,
//! after demand has been routed.

use super::Traffic;
use super::context::Context;
use crate::moment::order::Moment;
use crate::system::Level;
use crate::system::graph::MissSpec;

/// More load can fail more requests, which adds more load. This ends such a loop.
const MAX_ROUNDS: u32 = 64;

impl Traffic {
    #[inline(never)]
    pub(super) fn settle_feedback(&mut self, at: &mut Moment, cx: &Context) {
        self.advance_backlogs(at.now, cx.graph);
        for round in 0..MAX_ROUNDS {
            let has_missed = self.follow_misses(cx);
            let has_pulled = self.follow_backlogs(at.now, round, cx);
            if !has_missed && !has_pulled {
                break;
            }
            self.propagate(at, cx);
        }
        self.finish_backlogs(at, cx);
    }

    /// Returns whether a factor has changed.
    fn follow_misses(&mut self, cx: &Context) -> bool {
        let mut changed = false;
        for miss in cx.graph.misses.ids() {
            let factor = self.factor(&cx.graph.misses[miss], cx);
            changed |= self.routing.set_factor(miss, factor, cx.graph);
        }
        changed
    }

    /// The factor by which cache misses multiply the load on an edge.
    /// A dependency that fails part of the requests has that part of its effect. Of several, the highest factor counts.
    ///
    /// While none fails, the usual factor applies.
    fn factor(&self, spec: &MissSpec, cx: &Context) -> f64 {
        let impact = self.impact_in(spec.group, *cx);
        let placement = cx.system.placement(spec.placement);
        let mut highest: Option<f64> = None;
        for shield in &spec.without {
            let mut options = cx.serve.options(&placement.needs[shield.position]);
            let is_down = options.all(|option| cx.level(option, placement.site) == Level::Nothing);
            let factor = if is_down {
                shield.factor
            } else {
                let missed = impact.lasting_error_rate(cx.graph.edges[shield.edge].routes);
                let has_errors = missed > 0.0;
                if !has_errors {
                    continue;
                }
                spec.usual + missed * (shield.factor - spec.usual)
            };
            highest = Some(highest.map_or(factor, |highest| highest.max(factor)));
        }
        highest.unwrap_or(spec.usual)
    }
}
