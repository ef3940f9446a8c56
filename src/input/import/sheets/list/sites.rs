//! Finds the site of an application, its recovery site, and whether it keeps its backups elsewhere.
//!
//! Sites have the names of the list, or `prod` and `dr` where it has none. What remains open is a doubt: a planned DR
//! site counts as one, and a name that contains that of a more common site as that site. Without a DR site, the backups
//! stay in the primary site, unless the row names another location.

use super::application::Sites;
use crate::import::sheets::data::sheet::{Sheet, Source};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::protections::fails_over_automatically;
use crate::import::sheets::texts::remarks::{is_denial, is_unknown, without_note};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::site_names::{Name, classified, is_generic, is_provider, name_in};
use crate::import::sheets::vocabulary::sites::SiteWord;
use crate::import::warnings::label;
use hadr_core::phrase::{correction_help, nearest, quote};
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

const PRIMARY: &str = "prod";
pub(in crate::import::sheets) const RECOVERY: &str = "dr";

/// Gives the row that states a role.
type Rows<'a, 's> = &'a dyn Fn(Role) -> Source<'s>;

/// Where a cell puts something, relative to another site.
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

#[derive(Clone)]
struct Site {
    name: Name,
    /// Its usual spelling in the list.
    label: String,
}

impl Site {
    fn new(text: &str) -> Self {
        Self { name: name_in(text), label: label(text) }
    }

    /// Whether a name may be another spelling of it. `On-prem` is no cloud.
    fn may_be(&self, name: &Name) -> bool {
        let is_cloud = classified(&self.name).iter().any(|word| matches!(word, SiteWord::Cloud | SiteWord::AnyCloud));
        let is_own = classified(name).contains(&SiteWord::Own);
        compare(name, &self.name) != Place::Other && !(is_cloud && is_own)
    }
}

/// The sites of a whole list.
#[derive(Default)]
pub(in crate::import::sheets) struct Geography {
    /// The most common text among the primary sites, which may name two.
    commonest: Name,
    /// The most common first. That is also the site of the rows that name none.
    primaries: Vec<Site>,
    /// As the rows name them.
    recovery_sites: Vec<Site>,
    /// The one that more than half of the rows in the most common site name.
    usual_recovery_site: Option<Name>,
    /// The primary sites of the rows that name a DR site.
    protected_sites: BTreeSet<Name>,
    /// The only site to lose, if the user has chosen one.
    pub lost: Option<String>,
}

impl Geography {
    pub fn of(sheets: &[Sheet], lost: Option<&str>) -> Result<Self, String> {
        let texts = Vec::from_iter(own_rows(sheets).map(|row| text(row, Role::Site)));
        let commonest = by_frequency(&texts).into_iter().next().map_or_default(|site| site.name);
        let mut geography = Self { commonest, ..Self::default() };
        let stated = Vec::from_iter(own_rows(sheets).map(|row| geography.stated_sites(&|_| row).primary));
        for site in by_frequency(&Vec::from_iter(stated.iter().map(String::as_str))) {
            if !geography.primaries.iter().any(|known| known.may_be(&site.name)) {
                geography.primaries.push(site);
            }
        }
        if let Some(lost) = lost {
            if !stated.iter().any(|text| !text.is_empty() && name_in(text) == name_in(lost)) {
                let known = geography.primaries.iter().map(|site| site.label.as_str());
                return Err(format!("no row has the primary site {}: {}", quote(lost), correction_help(lost, known)));
            }
            geography.lost = Some(geography.primary(lost).label);
        }

        let usual = geography.primary("");
        let (mut of_all, mut of_usual, mut usual_rows) = (Vec::new(), Vec::new(), 0);
        for (row, stated) in own_rows(sheets).zip(&stated) {
            let primary = geography.primary(stated);
            let recovery = recovery_site(row, &primary.name);
            of_all.extend(recovery);
            if recovery.is_some() {
                geography.protected_sites.insert(primary.name.clone());
            }
            if primary.name == usual.name {
                of_usual.extend(recovery.map(name_in));
                usual_rows += 1;
            }
        }
        geography.recovery_sites = by_frequency(&of_all);
        let mut names = geography.recovery_sites.iter().map(|site| &site.name);
        let majority = names.find(|name| 2 * of_usual.iter().filter(|other| other == name).count() > usual_rows);
        geography.usual_recovery_site = majority.cloned();
        Ok(geography)
    }

    /// The site that a text among the primary sites stands for.
    fn primary(&self, text: &str) -> Site {
        let name = name_in(text);
        let exact = self.primaries.iter().find(|site| site.name == name);
        match exact.or_else(|| self.primaries.iter().find(|site| site.may_be(&name))) {
            Some(site) => site.clone(),
            None if name.is_empty() => Site { name, label: PRIMARY.into() },
            None => Site::new(text),
        }
    }

    /// The site that a text among the DR sites stands for. It is never the `primary` one.
    fn recovery(&self, text: Option<&str>, primary: &Site) -> String {
        let named = Site::new(text.filter(|text| !is_generic(&name_in(text))).unwrap_or(RECOVERY));
        let others = || self.primaries.iter().chain(&self.recovery_sites).filter(|site| site.name != primary.name);
        match others().find(|site| site.name == named.name) {
            Some(site) => site.label.clone(),
            None if named.name == primary.name => format!("{RECOVERY} 2"),
            None => named.label,
        }
    }

    /// A more common primary site of which this one may be a misspelling or an abbreviation. A DR site is neither.
    fn lookalike(&self, site: &Site) -> Option<&Site> {
        let is_recovery_site = |site: &Site| self.recovery_sites.iter().any(|other| other.name == site.name);
        let resembles = |other: &&Site| {
            let [own, its] = [site, other].map(|site| site.label.to_lowercase());
            nearest(&own, [its.as_str()]).is_some() || abbreviates(&own, &its) || abbreviates(&its, &own)
        };
        let more_common = self.primaries.iter().take_while(|other| other.name != site.name);
        more_common.filter(|other| !is_recovery_site(site) && !is_recovery_site(other)).find(resembles)
    }

    /// A site that neither has a DR site nor is one, in a list that has some, may be a provider in unknown words.
    fn may_be_provider(&self, site: &Site) -> bool {
        let is_usual = self.primary("").name == site.name;
        let is_recovery_site = self.recovery_sites.iter().any(|other| other.name == site.name);
        !(is_usual || is_recovery_site || self.recovery_sites.is_empty() || self.protected_sites.contains(&site.name))
    }

    /// A DR site in which nothing runs may be any remark, such as `Out of scope`.
    fn doubt_recovery_site(&self, (sheet, row): Source, text: &str) -> Option<Suspect> {
        let name = name_in(text);
        if self.primaries.iter().any(|site| site.name == name) || is_generic(&name) {
            return None;
        }
        let suspect = sheet.suspect(row, Role::RecoverySite, "is taken for a DR site").proposed();
        if self.usual_recovery_site != Some(name) {
            return Some(suspect);
        }
        Some(Suspect { doubt: format!("“{}” is a DR site", label(text)), is_shared: true, ..suspect })
    }

    /// The sites of an application that no provider runs.
    pub fn read(&self, source: Rows, is_replicated: bool) -> (Sites, Vec<Suspect>) {
        let mut suspects = Vec::new();
        let mut doubt = |role, problem: &str| {
            let (sheet, row) = source(role);
            suspects.extend(sheet.columns.first(role).map(|_| sheet.suspect(row, role, problem)));
        };
        let named = |role| name(source(role), role);
        let stated = self.stated_sites(source);
        let site = self.primary(&stated.primary);
        let primary = &site.name;
        let stated_name = name_in(&stated.primary);
        if !stated_name.is_empty() && stated_name != *primary {
            doubt(Role::Site, &format!("is taken for the site {}", quote(&site.label)));
        } else if let Some(other) = self.lookalike(&site) {
            doubt(Role::Site, &format!("is taken for another site than {}", quote(&other.label)));
        } else if stated.second.is_none() && self.may_be_provider(&site) {
            doubt(Role::Site, "is taken for a site that can be destroyed, and not for a `provider`");
        }
        let (sheet, row) = source(Role::RecoverySite);
        let is_blank =
            sheet.columns.first(Role::RecoverySite).is_some() && sheet.text(row, Role::RecoverySite).is_empty();
        let mut recovery = match stated.second {
            Some(_) => Place::Other,
            None => place((sheet, row), Role::RecoverySite, primary),
        };
        match recovery {
            Place::Unstated if is_blank && !self.recovery_sites.is_empty() => {
                recovery = Place::Own;
                doubt(Role::RecoverySite, "is taken for no DR site");
            }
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
        let is_clear =
            |word: &String| SiteWord::of(word).is_elsewhere() || primary.contains(word) || recovery_name.contains(word);
        let is_elsewhere = backup == Place::Other || is_in_recovery_site;
        if backup == Place::Unclear || (is_elsewhere && !named(Role::BackupSite).iter().all(is_clear)) {
            doubt(Role::BackupSite, "is taken for another site, which gets each backup at once");
        }
        let recovery_text = recovery_site((sheet, row), primary);
        suspects.extend(recovery_text.and_then(|text| self.doubt_recovery_site((sheet, row), text)));
        let has_recovery_site = matches!(recovery, Place::Unstated | Place::Unclear | Place::Other);
        let has_offsite_backups = match backup {
            Place::Unstated => has_recovery_site,
            Place::Own | Place::PerhapsOwn => is_in_recovery_site,
            Place::Unclear | Place::Other => true,
        };
        let is_backup_site_stated = is_in_recovery_site || backup == Place::Own;
        let has_schedule = !text(source(Role::BackupInterval), Role::BackupInterval).is_empty();
        let keeps_all_in_site = has_schedule && backup == Place::Own && recovery == Place::Own && !is_blank;
        let recovery = self.recovery(recovery_text.or(stated.second.as_deref()), &site);
        let sites = Sites {
            primary: site.label,
            recovery,
            has_recovery_site,
            has_offsite_backups,
            is_backup_site_stated,
            keeps_all_in_site,
        };
        (sites, suspects)
    }

    /// Since `London / Hall 2` is one site, the DR site or the protection must confirm that `London / Leeds` is two.
    fn stated_sites(&self, source: Rows) -> StatedSites {
        let (sheet, row) = source(Role::Protection);
        let is_automatic = fails_over_automatically(sheet.text(row, Role::Protection));
        let whole = text(source(Role::Site), Role::Site);
        if is_automatic && classified(&name_in(whole)).contains(&SiteWord::Both) {
            return StatedSites { primary: String::new(), second: Some(RECOVERY.into()) };
        }
        let only_one = StatedSites { primary: whole.into(), second: None };
        let list = whole.replace(" and ", "&");
        let Some((first, second)) = list.split_once(['/', '&', '+', ',', ';']) else { return only_one };
        let parts = [first, second].map(name_in);
        let main = &self.commonest;
        let recovery = name(source(Role::RecoverySite), Role::RecoverySite);
        let Some(other_part) = parts.iter().find(|part| **part != recovery) else { return only_one };
        let is_confirmed = if parts.contains(&recovery) {
            is_automatic || other_part == main
        } else {
            is_automatic && (list.contains(['&', '+']) || (list.contains('/') && parts.contains(main)))
        };
        if !is_confirmed || parts.iter().any(Name::is_empty) {
            return only_one;
        }
        let primary = if parts.contains(main) && *main != recovery { main } else { other_part };
        let (primary, second) = if *primary == parts[0] { (first, second) } else { (second, first) };
        StatedSites { primary: primary.trim().into(), second: Some(second.trim().into()) }
    }
}

/// The texts in the cell of a primary site.
struct StatedSites {
    primary: String,
    /// The recovery site, if the cell also names that, as `London / Leeds` or `Both` does.
    second: Option<String>,
}

/// Each name once, in its most common spelling. The fewest words win a tie, and then the alphabet.
fn by_frequency(texts: &[&str]) -> Vec<Site> {
    let mut spellings: HashMap<Name, Vec<&str>> = HashMap::new();
    for text in texts {
        spellings.entry(name_in(text)).or_default().push(text);
    }
    let mut all = Vec::from_iter(spellings.into_iter().filter(|(name, _)| !name.is_empty()));
    all.sort_by_cached_key(|(name, texts)| (Reverse(texts.len()), name.len(), name.clone()));
    let mut sites = Vec::new();
    for (_, mut texts) in all {
        texts.sort_unstable();
        let usual = texts.chunk_by(|a, b| a == b).min_by_key(|equal| Reverse(equal.len()));
        sites.extend(usual.map(|equal| Site::new(equal[0])));
    }
    sites
}

/// `ldn` abbreviates `london`.
fn abbreviates(short: &str, long: &str) -> bool {
    let mut letters = long.chars();
    short.chars().next() == long.chars().next() && short.chars().all(|letter| letters.any(|other| other == letter))
}

/// The text that names another site than the primary one.
fn recovery_site<'s>((sheet, row): Source<'s>, primary: &Name) -> Option<&'s str> {
    let is_named = place((sheet, row), Role::RecoverySite, primary) == Place::Other;
    is_named.then(|| without_note(sheet.text(row, Role::RecoverySite)))
}

/// Whether the primary site is that of a provider, as in `SaaS` or `Vendor hosted`. A cloud alone may hold own servers.
pub(in crate::import::sheets) fn is_hosted((sheet, row): Source) -> bool {
    is_provider(sheet.text(row, Role::Site))
}

/// The rows of the applications that no provider runs.
fn own_rows<'s>(sheets: &'s [Sheet<'s>]) -> impl Iterator<Item = Source<'s>> {
    let lists = sheets.iter().filter(|sheet| sheet.is_list());
    lists.flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row))).filter(|row| !is_hosted(*row))
}

fn place((sheet, row): Source, role: Role, primary: &Name) -> Place {
    match sheet.text(row, role) {
        text if is_unknown(text) => Place::Unstated,
        text if is_denial(text) => Place::Own,
        _ => compare(&name((sheet, row), role), primary),
    }
}

fn compare(name: &Name, primary: &Name) -> Place {
    use SiteWord::*;
    let words = classified(name);
    let is_own = |word: &SiteWord| matches!(word, Own | Primary | No);
    if name.is_empty() || words.contains(&Unsure) {
        Place::Unclear
    } else if name == primary && words.iter().all(|word| matches!(word, Cloud | AnyCloud)) {
        // A cloud has many sites.
        Place::PerhapsOwn
    } else if name == primary || words.iter().all(|word| is_own(word) || *word == Site) {
        Place::Own
    } else if name.difference(primary).map(|word| SiteWord::of(word)).eq([Dr]) {
        Place::Other
    } else if words.iter().any(is_own) || !primary.is_empty() && (primary.is_subset(name) || name.is_subset(primary)) {
        Place::PerhapsOwn
    } else {
        Place::Other
    }
}

fn name((sheet, row): Source, role: Role) -> Name {
    name_in(text((sheet, row), role))
}

fn text<'s>((sheet, row): Source<'s>, role: Role) -> &'s str {
    sheet.cell(row, role).map_or("", |cell| cell.text)
}
