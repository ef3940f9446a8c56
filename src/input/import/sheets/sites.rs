//! Tells whether an application has a recovery site, and whether its backups leave its own site.
//!
//! The scenario has one production site, so this only compares names. What remains open is a doubt.
//!
//! An empty or planned DR site counts as `dr`, and a name that resembles the primary site as `prod`, both with a doubt.
//! Without a DR site, the backups stay in `prod`, unless the row names another location.

use super::joining::Source;
use super::protections::fails_over_automatically;
use super::remarks::{is_denial, is_unknown, note, without_note};
use super::roles::{Role, is_among};
use super::sheet::{Sheet, Suspect};
use super::vocabulary::protections::Term;
use crate::cells::headings::words;
use crate::import::warnings::label;
use hadr_core::ordering::CollectTree;
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

const OWN_SITE: &str = "local locally onsite onprem onpremise onpremises same";
const OFF_SITE: &str = "off site offsite remote dr yes";
const CLOUDS: &str = "cloud aws s3 azure blob gcp gcs";
const UNSURE: &str = "partial tbc tbd tba maybe probably possibly perhaps unconfirmed";

/// The words of a site's name. Empty if none is stated.
pub(super) type Name = BTreeSet<String>;

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Sites {
    pub has_recovery_site: bool,
    pub has_offsite_backups: bool,
    /// Whether the list puts the backups in one of the two sites of the scenario.
    pub is_backup_site_stated: bool,
}

/// Where a cell puts something, relative to the site of its application.
#[derive(Clone, Copy, PartialEq)]
enum Place {
    Unstated,
    /// `Planned`, or a mark.
    Unclear,
    /// Or nowhere.
    Own,
    /// `London NAS` beside `London`.
    PerhapsOwn,
    Other,
}

/// The primary site of most rows, which `prod` stands for. The fewest words win a tie, and then the alphabet.
pub(super) fn main_site(sheets: &[Sheet]) -> Name {
    let rows = sheets.iter().flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row)));
    let names: Vec<Name> =
        rows.filter(|row| !is_hosted(*row)).map(|row| name(row, Role::Site)).filter(|name| !name.is_empty()).collect();
    let mut counts: HashMap<&Name, usize> = HashMap::new();
    for name in &names {
        *counts.entry(name).or_default() += 1;
    }
    names.iter().min_by_key(|name| (Reverse(counts[*name]), name.len(), *name)).cloned().unwrap_or_default()
}

/// What the list calls `prod` and `dr`. Since `dr` stands for every recovery site, it has a title only if most rows agree.
pub(super) fn titles(sheets: &[Sheet]) -> [Option<String>; 2] {
    let main = main_site(sheets);
    let mut texts = [Vec::new(), Vec::new()];
    for sheet in sheets {
        for row in sheet.rows.iter().filter(|row| !is_hosted((sheet, row))) {
            if !main.is_empty() && name((sheet, row), Role::Site) == main {
                texts[0].push(sheet.text(row, Role::Site));
            }
            if place((sheet, row), Role::RecoverySite, &main) == Place::Other {
                texts[1].push(without_note(sheet.text(row, Role::RecoverySite)));
            }
        }
    }
    texts.map(|mut texts| {
        texts.sort_unstable();
        let usual = texts.chunk_by(|a, b| a == b).max_by_key(|equal| equal.len())?[0];
        let name = name_in(usual);
        let is_majority = 2 * texts.iter().filter(|text| name_in(text) == name).count() > texts.len();
        let is_name = !name.iter().all(|word| is_among(word, "yes y x true both dr prod"));
        (is_majority && is_name).then(|| label(usual))
    })
}

/// Whether the primary site is that of a provider, as in `SaaS` or `Vendor hosted`. A cloud alone may hold own servers.
pub(super) fn is_hosted(row: Source) -> bool {
    const PROVIDERS: &str = "vendor provider supplier party externally m365 o365 microsoft365 office365";
    const DETAILS: &str = "third 3rd hosted managed cloud external by at the";
    let name = name(row, Role::Site);
    let has = |list| name.iter().any(|word| is_among(word, list));
    if has("saas") {
        return !name.iter().any(|word| is_unsure(word)) && !has(OWN_SITE) && !has("no non not to hybrid");
    }
    has(PROVIDERS) && name.iter().all(|word| is_among(word, PROVIDERS) || is_among(word, DETAILS))
}

/// `source` gives the row that states a role.
pub(super) fn read<'s>(source: &dyn Fn(Role) -> Source<'s>, main: &Name, is_replicated: bool) -> (Sites, Vec<Suspect>) {
    let mut suspects = Vec::new();
    let mut doubt = |role, problem: &str| {
        let (sheet, row) = source(role);
        suspects.extend(sheet.columns.first(role).map(|_| sheet.suspect(row, role, problem)));
    };
    let named = |role| name(source(role), role);
    let first_of_two = first_of_two_sites(source, main);
    let stated = first_of_two.clone().unwrap_or_else(|| named(Role::Site));
    let primary = if stated.is_empty() { main } else { &stated };
    if primary != main {
        doubt(Role::Site, "is another primary site, but is simulated as `prod`");
    }
    let recovery = match first_of_two {
        Some(_) => Place::Other,
        None => place(source(Role::RecoverySite), Role::RecoverySite, primary),
    };
    match recovery {
        Place::Unstated | Place::Unclear => doubt(Role::RecoverySite, "names no site, but `dr` is assumed"),
        Place::Own if is_replicated => doubt(Role::RecoverySite, "leaves the replica in the primary site"),
        Place::PerhapsOwn => doubt(Role::RecoverySite, "is taken for the primary site"),
        Place::Own | Place::Other => {}
    }
    let backup = place(source(Role::BackupSite), Role::BackupSite, primary);
    let recovery_name = named(Role::RecoverySite);
    // As in `London and Leeds`.
    let is_in_recovery_site = recovery == Place::Other
        && !recovery_name.is_subset(primary)
        && recovery_name.is_subset(&named(Role::BackupSite));
    if backup == Place::PerhapsOwn && !is_in_recovery_site {
        doubt(Role::BackupSite, "is taken for the primary site");
    }
    let is_clear = |word: &String| {
        is_among(word, OFF_SITE)
            || is_among(word, CLOUDS)
            || word == "and"
            || primary.contains(word)
            || recovery_name.contains(word)
    };
    let is_elsewhere = backup == Place::Other || is_in_recovery_site;
    if backup == Place::Unclear || (is_elsewhere && !named(Role::BackupSite).iter().all(is_clear)) {
        doubt(Role::BackupSite, "is taken for another site, which gets each backup at once");
    }
    let has_recovery_site = matches!(recovery, Place::Unstated | Place::Unclear | Place::Other);
    let has_offsite_backups = match backup {
        Place::Unstated => has_recovery_site,
        Place::Own | Place::PerhapsOwn => is_in_recovery_site,
        Place::Unclear | Place::Other => true,
    };
    let is_backup_site_stated = is_in_recovery_site || backup == Place::Own;
    (Sites { has_recovery_site, has_offsite_backups, is_backup_site_stated }, suspects)
}

/// The primary site, if its cell also names the recovery site, as `London / Leeds` or `Both` does. Since
/// `London / Hall 2` is one site, the DR site or the protection must confirm that.
fn first_of_two_sites<'s>(source: &dyn Fn(Role) -> Source<'s>, main: &Name) -> Option<Name> {
    let text = |role| {
        let (sheet, row) = source(role);
        sheet.text(row, role)
    };
    let is_automatic = fails_over_automatically(text(Role::Protection));
    if is_automatic && name_in(text(Role::Site)).contains("both") {
        return Some(main.clone());
    }
    let list = text(Role::Site).replace(" and ", "&");
    let (first, second) = list.split_once(['/', '&', '+', ',', ';'])?;
    let parts = [first, second].map(name_in);
    let recovery = name(source(Role::RecoverySite), Role::RecoverySite);
    let other_part = parts.iter().find(|part| **part != recovery)?;
    let is_confirmed = if parts.contains(&recovery) {
        is_automatic || other_part == main
    } else {
        is_automatic && (list.contains(['&', '+']) || (list.contains('/') && parts.contains(main)))
    };
    let primary = if parts.contains(main) && *main != recovery { main } else { other_part };
    (is_confirmed && parts.iter().all(|part| !part.is_empty())).then(|| primary.clone())
}

/// `Leeds (half the capacity)` or `Leeds, if there is room`. A name goes on with a capital, as in `DC2 - Leeds`.
pub(super) fn has_remark(text: &str) -> bool {
    let text = text.replace(" - ", ",").replace(" – ", ",");
    let is_prose = |part: &str| part.split_whitespace().next().is_some_and(|word| word.chars().all(char::is_lowercase));
    !note(&text).is_empty() || text.split([',', ';', ':', '\n']).skip(1).any(is_prose)
}

fn is_unsure(word: &str) -> bool {
    // `Off site` is a place.
    is_among(word, UNSURE) || Term::of(word) == Term::OutOfService && word != "off"
}

fn place((sheet, row): Source, role: Role, primary: &Name) -> Place {
    let text = sheet.text(row, role);
    let name = name((sheet, row), role);
    let is_own_word =
        |word: &String| is_among(word, OWN_SITE) || is_among(word, "primary production prod no not none nein non 0");
    if is_unknown(text) {
        Place::Unstated
    } else if is_denial(text) {
        Place::Own
    } else if name.is_empty() || name.iter().any(|word| is_unsure(word)) {
        Place::Unclear
    } else if name == *primary && name.iter().all(|word| is_among(word, CLOUDS)) {
        // A cloud has many sites.
        Place::PerhapsOwn
    } else if name == *primary || name.iter().all(|word| is_own_word(word) || word == "site") {
        Place::Own
    } else if name.difference(primary).eq(["dr"]) {
        Place::Other
    } else if name.iter().any(is_own_word)
        || !primary.is_empty() && (primary.is_subset(&name) || name.is_subset(primary))
    {
        Place::PerhapsOwn
    } else {
        Place::Other
    }
}

fn name((sheet, row): Source, role: Role) -> Name {
    name_in(sheet.cell(row, role).map_or("", |cell| cell.text))
}

/// `DC-1` is `dc1`, and `On site` is `onsite`.
fn name_in(text: &str) -> Name {
    let mut parts: Vec<String> = Vec::new();
    for word in words(&text.to_lowercase()) {
        match parts.last_mut() {
            Some(last) if word.starts_with(char::is_numeric) || is_among(&format!("{last}{word}"), OWN_SITE) => {
                *last += &word
            }
            _ => parts.push(word),
        }
    }
    parts.into_iter().collect_tree()
}
