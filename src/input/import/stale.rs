//! Finds the choices of an earlier import that still apply, after a sheet, a row or a site of the list was renamed.

use super::Options;

/// The roles whose values can mean another row or site of the list.
const REFERRING: [&str; 4] = ["needs", "site", "dr-site", "backup-site"];

/// Returns the options without the choices that make the import fail, or `None` if it also fails without them.
pub(super) fn without_stale_choices(options: &Options, succeeds: &dyn Fn(&Options) -> bool) -> Option<Options> {
    let refers = |(role, text, meaning): &(String, String, String)| REFERRING.contains(&&**role) && text != meaning;
    let mut kept = Options { lost_site: None, ..options.clone() };
    kept.values.retain(|value| !refers(value));
    if kept == *options || !succeeds(&kept) {
        // Without any chosen sheet, the renamed one is found by its header.
        kept.sheets.clear();
        if kept == *options || !succeeds(&kept) {
            return None;
        }
    }
    for value in options.values.iter().filter(|value| refers(value)) {
        kept.values.push(value.clone());
        if !succeeds(&kept) {
            kept.values.pop();
        }
    }
    let with_site = Options { lost_site: options.lost_site.clone(), ..kept.clone() };
    Some(if options.lost_site.is_some() && succeeds(&with_site) { with_site } else { kept })
}
