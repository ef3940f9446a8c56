//! What a fix rests on: values without a known source, and numbers that it keeps.

use super::clues::own_path;
use hadr_core::lists::distinct;
use hadr_core::phrase::some_of;
use hadr_results::objective::reason::{Arithmetic, Reason};
use hadr_scenario::{Design, Setting, without_place};
use std::collections::BTreeSet;

/// A caveat with each assumed value that a fix brings in, or that is on the critical path of the fixed design.
pub(crate) fn assumed_values(
    before: &Design,
    fixed: &Design,
    settings: &[Setting],
    reason: Option<&Reason>,
) -> Option<String> {
    let mut critical = Vec::new();
    if let Some(Reason { arithmetic: Arithmetic::Recovery(path), .. }) = reason {
        critical.extend(path.waits.iter().filter_map(|wait| own_path(fixed, wait)));
    }
    let known: BTreeSet<&str> = before.assumed.iter().map(|one| &*one.path).collect();

    // Each value once, with the services that have it.
    let mut values: Vec<(String, Vec<&str>)> = Vec::new();
    for one in fixed.assumed.iter().filter(|one| one.assumed) {
        let counts = !known.contains(&*one.path) || critical.iter().any(|path| one.is_within(path));
        if !counts || settings.iter().any(|setting| one.is_within(&setting.path) && fixed.states(&one.path)) {
            continue;
        }
        let (service, keys) = split(fixed, &one.path).unzip();
        // A key without a value stands for a reading of the file, which only its source puts in words.
        let key = keys.unwrap_or(&one.path);
        let text =
            if one.value == "null" { format!("{} (`{key}`)", one.source) } else { format!("`{key}: {}`", one.value) };
        match values.iter_mut().find(|(other, _)| *other == text) {
            Some((_, services)) => services.extend(service),
            None => values.push((text, Vec::from_iter(service))),
        }
    }
    let described: Vec<String> = values
        .iter()
        .map(|(text, services)| match services[..] {
            [] => text.clone(),
            _ => format!("{text} of {}", some_of(services, 3)),
        })
        .collect();
    (!described.is_empty()).then(|| format!("assumed values: {}", described.join("; ")))
}

/// A caveat for each `min_available` that was a majority of three or more, and that a fix leaves below one.
pub(crate) fn lost_majorities(before: &Design, fixed: &Design) -> Vec<String> {
    let mut caveats = Vec::new();
    for (name, old) in &before.scenario.services {
        let Some(new) = fixed.scenario.services.get(name) else { continue };
        let (old_size, new_size) = (old.size(&before.scenario), new.size(&fixed.scenario));
        let needed = new.min_available as usize;
        if old_size >= 3 && old.min_available as usize == old_size / 2 + 1 && needed <= new_size / 2 {
            caveats.push(format!(
                "{} still needs only {needed} of {new_size}, which is no longer a majority; if it needs one, state \
                 `min_available: majority`",
                without_place(name)
            ));
        }
    }
    distinct(caveats)
}

/// The service that a path leads into, and the keys within it.
fn split<'p>(design: &Design, path: &'p str) -> Option<(&'p str, &'p str)> {
    let rest = path.strip_prefix("services.")?;
    let names = design.scenario.services.keys().map(|name| without_place(name));
    let owners = names.filter(|name| rest.strip_prefix(name).is_some_and(|keys| keys.starts_with('.')));
    owners.map(str::len).max().map(|end| (&rest[..end], &rest[end + 1..]))
}
