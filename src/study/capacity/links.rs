//! When growth fills a link. All writes grow at one rate, so this needs no search.

use crate::record::saturation_of;
use hadr_results::saturation::Saturation;
use hadr_results::{ALWAYS, HeadroomFields, LinkCapacity, LinkCapacityFields};
use hadr_scenario::Scenario;
use hadr_sim::LinkUse;
use hadr_sim::system::System;

pub(super) fn headroom(scenario: &Scenario, system: &System, years: u32) -> Vec<LinkCapacity> {
    let growth = scenario.write_growth();
    let last_factor = (1.0 + growth).powf(years.into());
    let mut all = Vec::new();
    for direction in &LinkUse::new(system).directions {
        let Saturation { link, from, to, writes, bandwidth, .. } = saturation_of(direction, system);
        let utilization = writes / bandwidth;
        let month = if utilization >= 1.0 {
            Some(0.0)
        } else if growth > 0.0 {
            Some(-12.0 * utilization.ln() / growth.ln_1p())
        } else {
            None
        };
        let mut curve = Vec::new();
        for year in 0..=years {
            curve.push((12.0 * f64::from(year), utilization * (1.0 + growth).powf(year.into())));
        }
        let headroom = HeadroomFields {
            value: utilization,
            limit: 1.0,
            when: Some(ALWAYS.into()),
            margin: Some(utilization.recip() - 1.0),
            month,
            curve,
            shortfall: None,
        }
        .build();
        all.push(
            LinkCapacityFields { name: link, from, to, bandwidth, needed: writes * last_factor.max(1.0), headroom }
                .build(),
        );
    }
    all
}
