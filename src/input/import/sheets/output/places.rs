//! Writes the sites of the applications as places, and the links between them.

use crate::import::sheets::list::application::Application;
use crate::import::sheets::list::sites::RECOVERY;
use crate::import::sheets::texts::names::{name_problem, service_name, unused_name};
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;
use std::collections::{BTreeSet, HashSet};

struct Place<'a> {
    /// What the list calls it.
    label: &'a str,
    key: String,
    is_primary: bool,
}

pub(super) struct Places<'a> {
    /// The primary sites come first.
    sites: Vec<Place<'a>>,
    /// Holds the backups whose restore crosses a link.
    vault: Option<String>,
    bandwidth: Option<&'a str>,
}

impl<'a> Places<'a> {
    /// No place gets the name of one of the `services`.
    pub fn of(applications: &'a [Application], services: &HashSet<String>, bandwidth: Option<&'a str>) -> Self {
        let own = || applications.iter().filter(|one| !one.is_hosted()).map(|one| &one.sites);
        let primaries: BTreeSet<&str> = own().map(|sites| sites.primary.as_str()).collect();
        let with_copies = own().filter(|sites| sites.has_recovery_site || sites.has_offsite_backups);
        let mut others: BTreeSet<&str> = with_copies.map(|sites| sites.recovery.as_str()).collect();
        others.retain(|label| !primaries.contains(label));
        // A provider would be in the only site, and be lost with it.
        if primaries.len() == 1 && others.is_empty() {
            others.insert(if primaries.contains(RECOVERY) { "elsewhere" } else { RECOVERY });
        }

        let mut taken = services.clone();
        let mut sites = Vec::new();
        for &label in primaries.iter().chain(&others) {
            let wish = if name_problem(label).is_some() { "site".into() } else { service_name(label) };
            let key = unused_name(&wish, &taken);
            taken.insert(key.clone());
            sites.push(Place { label, key, is_primary: primaries.contains(label) });
        }
        let has_vault = bandwidth.is_some() && applications.iter().any(Application::copies_data);
        Self { sites, vault: has_vault.then(|| unused_name("vault", &taken)), bandwidth }
    }

    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.sites.iter().map(|site| site.key.as_str())
    }

    pub fn key(&self, label: &str) -> &str {
        &self.sites.iter().find(|site| site.label == label).expect("each site of an application is a place").key
    }

    /// Its primary site, and then any recovery site.
    pub fn of_application(&self, application: &Application) -> Vec<&str> {
        let sites = &application.sites;
        let recovery = sites.has_recovery_site.then_some(&sites.recovery);
        [&sites.primary].into_iter().chain(recovery).map(|label| self.key(label)).collect()
    }

    pub fn is_in_vault(&self, application: &Application) -> bool {
        self.vault.is_some() && application.sites.has_offsite_backups && application.copies_data()
    }

    pub fn of_backups(&self, application: &Application) -> &str {
        match &self.vault {
            Some(vault) if self.is_in_vault(application) => vault,
            _ if application.sites.has_offsite_backups => self.key(&application.sites.recovery),
            _ => self.key(&application.sites.primary),
        }
    }

    /// Every primary site, or the `only` one.
    pub fn lost(&self, only: Option<&str>) -> Vec<&str> {
        let lost = self.sites.iter().filter(|site| site.is_primary && only.is_none_or(|only| only == site.label));
        lost.map(|site| site.key.as_str()).collect()
    }

    pub fn write(&self, draft: &mut Draft) {
        if self.sites.is_empty() {
            // A managed service is in the only site, whose failures its SLA already includes.
            draft.entry(0, "places", &json!({"providers": {"failures": "none"}}));
        } else if self.sites.iter().all(|site| site.key == site.label) {
            draft.entry(0, "places", &json!(Vec::from_iter(self.keys().chain(self.vault.as_deref()))));
        } else {
            draft.open(0, "places", "");
            for Place { label, key, .. } in &self.sites {
                draft.inline(1, key, &json!({"title": (key != label).then_some(label)}), "");
            }
            if let Some(vault) = &self.vault {
                draft.inline(1, vault, &json!({}), "");
            }
        }
    }

    /// With a bandwidth, each two sites have a link. So has the vault with each site that is left after some disaster.
    pub fn write_links(&self, draft: &mut Draft) {
        let Some(bandwidth) = self.bandwidth.filter(|_| !self.sites.is_empty()) else { return };
        let mut links = Vec::new();
        for (position, site) in self.sites.iter().enumerate() {
            links.extend(self.sites[position + 1..].iter().map(|other| ("wan", [&site.key, &other.key])));
        }
        let has_one_primary = self.lost(None).len() == 1;
        for site in self.sites.iter().filter(|site| !(site.is_primary && has_one_primary)) {
            links.extend(self.vault.as_ref().map(|vault| ("restores", [vault, &site.key])));
        }
        draft.section("links");
        let mut taken = HashSet::new();
        for (wish, ends) in links {
            let name = unused_name(wish, &taken);
            draft.inline(1, &name, &json!({"between": ends, "bandwidth": bandwidth}), "");
            taken.insert(name);
        }
    }
}
