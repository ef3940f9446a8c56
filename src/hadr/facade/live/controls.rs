//! Lists the sliders of the interactive page. Each changes one value of a design, and offers steps around that value.

use crate::model::Model;
use hadr_core::value::Span;
use hadr_results::figure::amount;
use hadr_scenario::meaning::Trait;
use hadr_scenario::model::Instances;
use hadr_scenario::{Design, KeyPath, Setting};
use hadr_view::format::terms;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The steps of a time, a rate or an amount, as multiples of its value.
const FACTORS: [f64; 11] = [0.1, 0.2, 0.25, 0.5, 0.75, 1.0, 1.5, 2.0, 3.0, 5.0, 10.0];
/// The most steps of a number of instances on either side of its value.
const COUNT_STEPS: u32 = 8;
/// The most controls in a group. Any other value can still be typed.
const CONTROLS: usize = 400;

/// A slider.
struct Control {
    current: Setting,
    /// The values to choose from, in ascending order, including the current value.
    values: Vec<String>,
    /// The services whose number of instances it sets.
    pools: Vec<String>,
}

/// A number of instances, and the services that take it.
struct InstanceCount {
    count: u32,
    path: String,
    pools: Vec<String>,
}

/// Returns the controls of a design as JSON: the numbers of instances, the values that the file states, and then the
/// defaults.
pub(super) fn all(model: &Model) -> Value {
    let design = model.design();
    let mut defaults: Vec<_> = design.assumed.iter().collect();
    // The defaults that decide a verdict come first, and so do the stated values of services.
    defaults.sort_by_key(|default| !default.decides);
    let defaults =
        defaults.into_iter().map(|default| Setting { path: default.path.clone(), value: default.value.clone() });
    let mut stated = model.stated();
    stated.sort_by_cached_key(|setting| !setting.path.starts_with("services."));
    let mut default_paths: BTreeSet<&str> = design.assumed.iter().map(|default| &*default.path).collect();
    // A guess is assumed too, although the file states it.
    default_paths.retain(|path| !design.states(path) && stated.iter().all(|setting| setting.path != *path));
    let groups = [
        ("instances", counts(design)),
        ("stated in the file", stated.into_iter().filter_map(scaled).collect()),
        ("defaults", defaults.filter_map(scaled).collect()),
    ];

    let mut seen = BTreeSet::new();
    let mut controls = Vec::new();
    for (group, members) in groups {
        for Control { current, values, pools } in members.into_iter().take(CONTROLS) {
            // A value that is in several groups gets its control in the first.
            let is_new = seen.insert(current.path.clone());
            if is_new {
                let path = design.quoted_path(&current.path);
                let label = terms::parameter(&current.path);
                let is_premise = KeyPath::within(&current.path, &design.scenario).is_under_trait(Trait::Premise);
                let value = current.value;
                let seconds = value.parse::<Span>().ok().map(|span| span.0);
                controls.push(json!({
                    "group": group,
                    "path": path,
                    "label": label,
                    "value": value,
                    "values": values,
                    "pools": pools,
                    "seconds": seconds,
                    "is_default": default_paths.contains(&*current.path),
                    "is_premise": is_premise,
                }));
            }
        }
    }
    controls.into()
}

/// Returns a control for each number of instances, the largest first.
fn counts(design: &Design) -> Vec<Control> {
    // The copies of a service with `in_each` share one path, and so one control, unless a copy states its own number.
    let mut counts: Vec<InstanceCount> = Vec::new();
    for (name, service) in design.scenario.shown_services() {
        if let Some(Instances::Count(count)) = service.instances
            && !design.counts_per_place.contains_key(name)
        {
            let path = design.service_path(name, "instances");
            match counts.iter_mut().find(|known| known.path == path) {
                Some(known) => known.pools.push(name.clone()),
                None => counts.push(InstanceCount { count, path, pools: vec![name.clone()] }),
            }
        }
    }
    counts.sort_by_key(|entry| std::cmp::Reverse(entry.count));
    counts.into_iter().map(count_control).collect()
}

/// Returns a control with evenly spaced steps around a number of instances. Its lowest step is at least 1.
fn count_control(InstanceCount { count, path, pools }: InstanceCount) -> Control {
    let stride = count.div_ceil(2 * COUNT_STEPS).max(1);
    let steps_below = COUNT_STEPS.min(count.saturating_sub(1) / stride);
    let lowest = count - stride * steps_below;
    let values = (lowest..=count + stride * COUNT_STEPS).step_by(stride as usize).map(|value| value.to_string());
    Control { current: Setting { path, value: count.to_string() }, values: values.collect(), pools }
}

/// Returns a control with multiples of the current value, or `None` if that value is not a quantity.
fn scaled(current: Setting) -> Option<Control> {
    let unchanged = current.scaled(1.0)?;
    let mut values = Vec::new();
    for factor in FACTORS {
        let Some(scaled) = current.scaled(factor) else { continue };
        values.push(if scaled == unchanged { current.value.clone() } else { rounded(scaled.value) });
    }
    values.dedup();
    Some(Control { current, values, pools: Vec::new() })
}

/// Rounds a duration to a whole number of the unit in which hadr would show it: `11 min` for `675 s`. A few seconds
/// keep their fraction, and any other value stays as it is.
fn rounded(value: String) -> String {
    match value.parse() {
        Ok(Span(seconds)) if seconds >= 10.0 => {
            let (unit, _) = amount::unit(seconds);
            Span((seconds / unit).round() * unit).to_string()
        }
        _ => value,
    }
}
