//! Further links between sites.

use super::clues::Clues;
use super::remedy::{Edit, Remedy, key, list, new_name};
use hadr_core::lists::distinct;
use hadr_results::figure::amount::data_rate;
use hadr_scenario::model::Link;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::without_place;

const INDEPENDENT: &str = "a new link fails independently of the others, at the default rate";

/// A second link beside one that fails, and a link around a site that carries the traffic of others.
pub(super) fn links(clues: &Clues) -> Vec<Remedy> {
    let links = &clues.scenario.links;
    let mut wanted: Vec<(&str, [&str; 2], &Link)> = Vec::new();
    for site in clues.failed_places() {
        let spokes: Vec<_> = links.values().filter(|link| link.between.iter().any(|end| &**end == site)).collect();
        let ends = spokes.iter().flat_map(|link| &link.between).map(|end| clues.declared(end));
        let ends = distinct(ends.filter(|end| *end != clues.declared(site)));
        for (position, &one) in ends.iter().enumerate() {
            for &other in &ends[position + 1..] {
                if !links
                    .values()
                    .any(|link| link.between.iter().all(|end| [one, other].contains(&clues.declared(end))))
                {
                    wanted.push(("bypass", [one, other], spokes[0]));
                }
            }
        }
    }
    for (name, link) in clues.failed.iter().filter_map(|name| links.get_key_value(name)) {
        wanted.push((without_place(name), [0, 1].map(|end| clues.declared(&link.between[end])), link));
    }

    let mut taken: Vec<String> = links.keys().map(|name| without_place(name).into()).collect();
    let mut all = Vec::from_iter(beside_implied_link(clues));
    for (stem, ends, model) in wanted {
        let name = new_name(stem, |name| taken.iter().any(|other| other == name));
        let mut keys = vec![format!("between: {}", list(&ends))];
        keys.extend((model.latency.0 > 0.0).then(|| format!("latency: {}", model.latency)));
        keys.extend(model.bandwidth.map(|rate| format!("bandwidth: {}", scalar(&data_rate(rate.0)))));
        let edit = Edit::new(format!("add a link between {} and {}", ends[0], ends[1]))
            .set(format!("links.{}", key(&name)), format!("{{{}}}", keys.join(", ")))
            .caveat(INDEPENDENT.into());
        all.push(Remedy::new([edit]));
        taken.push(name);
    }
    all
}

/// A site that a link names loses its implied links, so this is safe only with two sites.
fn beside_implied_link(clues: &Clues) -> Option<Remedy> {
    let [one, other] = Vec::from_iter(clues.scenario.places.keys())[..] else { return None };
    let names = [format!("{one} to {other}"), format!("{other} to {one}")];
    let has_failed = clues.scenario.links.is_empty() && names.iter().any(|name| clues.failed.contains(name));
    let link = format!("{{between: {}}}", list(&[one, other]));
    let edit = Edit::new(format!("connect {one} and {other} by two links")).caveat(INDEPENDENT.into());
    has_failed.then(|| Remedy::new([edit.set("links.wan-1".into(), &link).set("links.wan-2".into(), &link)]))
}
