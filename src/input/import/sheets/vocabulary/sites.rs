//! The words in the names of sites.

use super::Vocabulary;
use super::protections::Term;
use SiteWord::*;

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum SiteWord {
    /// The site of the application, whatever its name.
    Own,
    Primary,
    No,
    Yes,
    Both,
    And,
    Site,
    Offsite,
    Dr,
    Cloud,
    AnyCloud,
    Saas,
    Provider,
    /// It may stand beside a provider.
    Hosting,
    Moving,
    Unsure,
    /// A part of a proper name.
    Proper,
}

/// `On site` is one word here.
static WORDS: Vocabulary<SiteWord> = Vocabulary::new(&[
    (Own, "local, locally, onsite, onprem, onpremise, onpremises, same"),
    (Primary, "primary, production, prod"),
    (No, "no, not, none, nein, non, 0"),
    (Yes, "yes, y, x, true, ja, oui, sí, sì, si"),
    (Both, "both"),
    (And, "and"),
    (Site, "site"),
    (Offsite, "off, offsite, remote"),
    (Dr, "dr"),
    (Cloud, "aws, s3, azure, blob, gcp, gcs"),
    (AnyCloud, "cloud"),
    (Saas, "saas"),
    (
        Provider,
        "vendor, provider, supplier, party, externally, m365, o365, microsoft365, office365, dienstleister, \
        prestataire, éditeur, fournisseur, proveedor, fornitore",
    ),
    (Hosting, "third, 3rd, hosted, managed, external, by, at, the"),
    (Moving, "to, hybrid"),
    (Unsure, "partial, tbc, tbd, tba, maybe, probably, possibly, perhaps, unconfirmed"),
]);

impl SiteWord {
    pub fn of(word: &str) -> Self {
        WORDS.get(word).unwrap_or_else(|| if Term::of(word) == Term::OutOfService { Unsure } else { Proper })
    }

    /// Whether it says no more than that a copy leaves the site.
    pub fn is_elsewhere(self) -> bool {
        matches!(self, Offsite | Site | Dr | Yes | Cloud | AnyCloud | And)
    }
}
