//! The stems from which the role of a column and the meaning of a protection are proposed, in English, German, French,
//! Spanish and Italian. A proposal gives no color until the user confirms it, so a stem may be wrong at times.

use super::Vocabulary;
use super::headers::Role;
use Stem::*;
use unicode_normalization::UnicodeNormalization;

/// What a single word suggests.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Stem {
    Subject,
    /// It may stand beside a subject.
    Adjective,
    Id,
    Tier,
    Order,
    Rto,
    Rpo,
    /// A maximum tolerable downtime, which is both a downtime and a target.
    Mtd,
    Recovery,
    Failover,
    Downtime,
    Loss,
    Point,
    Time,
    Target,
    Estimate,
    Test,
    /// `RTA` is the actual time of a test, unless another word makes it the achievable one.
    Rta,
    Date,
    Outcome,
    Method,
    Backup,
    /// It may be a backup or a replica.
    Duplicate,
    Replica,
    /// It is a copy that may stay beside its data.
    Snapshot,
    Log,
    Frequency,
    Lag,
    Active,
    Passive,
    Denial,
    Depends,
    Callers,
    Used,
    By,
    Site,
    Secondary,
    Offsite,
    /// It means off-site only beside a copy.
    Outside,
    Owner,
    Team,
    Size,
    Memory,
    Users,
    /// Its column is about something that hadr does not simulate.
    Remark,
    /// The rows of its sheet are no longer in use.
    Retired,
    /// It changes no meaning.
    Filler,
}

/// The stems have no accents. One that ends with `-` also matches the beginning of a word.
static STEMS: Vocabulary<Stem> = Vocabulary::new(&[
    (
        Subject,
        "app, apps, applica-, applikation-, aplicaci-, anwendung-, system-, sistem-, service, services, servicio-, \
        servizi-, dienst, workload-, component-, komponent-, composant-, asset-, function-, process-, proces-, \
        prozess-, activit-, resource-, ressource-, recurso-, database-, datastore-, store, item, ci, software, \
        logiciel-, name, nom, nombre, nome, bezeichnung",
    ),
    (
        Adjective,
        "it, business, critical, key, core, main, primary, technical, information, technology, infrastructure, \
        configuration, data, mission, prioritised, prioritized, metier, critico, critique, kritische, kritischer, \
        negocio, or, du, del, della",
    ),
    (Id, "id, ref, code, identif-, kennung"),
    (
        Tier,
        "tier-, priorit-, priorid-, criticalit-, criticit-, criticid-, kritikal-, categor-, kategorie-, class-, \
        clase, clasific-, klasse, importan-, level, nivel, niveau, livello, stufe, phase, wave, schutzbedarf",
    ),
    (Order, "order, sequence, seq, rank, reihenfolge, ordre, orden, ordine"),
    (Rto, "rto, rtos, waz"),
    (Rpo, "rpo, rpos, pdma, mtdl"),
    (Mtd, "mtd, mtpd, mtpod, mao, mto, mta, dima, dmia"),
    (
        Recovery,
        "recover-, restor-, rebuild-, resum-, wiederherstell-, wiederanlauf-, reprise, remise, retabliss-, restaur-, \
        recuper-, restablec-, ripristin-",
    ),
    (Failover, "failover, switchover, umschalt-, bascul-, conmutacion"),
    (
        Downtime,
        "downtime, outage-, disruption-, unavailab-, ausfall-, interrup-, indisponib-, arret, inactividad, \
        interruzione, fermo",
    ),
    (Loss, "loss, lost, verlust, perte, perdida, perdita"),
    (Point, "point, punkt, punto"),
    (
        Time,
        "time, times, duration, effort, took, zeit, dauer, temps, duree, delai, tiempo, plazo, duracion, tempo, durata",
    ),
    (
        Target,
        "target-, objective-, goal-, requir-, desired, agreed, approved, committed, proposed, planned, acceptable, \
        toler-, toleranz, tollera-, allow-, max, maxim-, massim-, sla, soll, ziel-, gefordert-, zulassig-, cible, \
        objectif-, admis-, objetivo-, requerid-, obiettiv-, richiest-",
    ),
    (
        Estimate,
        "est, estim-, expected, current-, achievable, capability, existing, realistic, today, typical, geschatzt-, \
        erreichbar, erreichbare, erreichbarer, prevu, prevue, atteignable, previst-, alcanzable, stimat-, \
        raggiungibile",
    ),
    (
        Test,
        "test-, actual-, achieved, attained, measured, observed, drill-, exercise-, ist, gemessen-, ubung-, \
        mesure-, reel, reelle, essai-, exercice-, medid-, real, prueba-, simulacro-, misurat-, effettiv-, prova, \
        demonstrated, getestet, erreicht-, tatsachlich-, constate-, obtenu-, alcanzad-, obtenid-, lograd-, raggiunt-",
    ),
    (Rta, "rta"),
    (Date, "date, last, when, datum, letzt-, dernier-, fecha, ultim-"),
    (
        Outcome,
        "result-, outcome, pass, passed, met, ergebnis, bestanden, erfullt, atteint, conforme, cumple, risultat-, \
        esito",
    ),
    (
        Method,
        "method-, strateg-, solution-, approach, protect-, resilien-, mechanism-, pattern, konzept, verfahren, \
        losung, absicherung, estrategia-, metod-, solucion-, protecci-, soluzion-, protezion-",
    ),
    (
        Backup,
        "backup-, tape, tapes, band, bande, bandes, sicherung-, sauvegard-, respaldo-, cinta, cintas, nastro, \
        salvatagg-",
    ),
    (Duplicate, "copy, copies, copied, kopie, copie, copia, copias"),
    (Replica, "replica-, replika-, replique-, mirror-, spiegel-, georedundan-, geo"),
    (Snapshot, "snapshot-, dump-, export-, sync, synchronis-, synchroniz-"),
    (Log, "log, logs, tlog, wal, binlog, journal"),
    (
        Frequency,
        "frequen-, frecuen-, interval-, schedule-, cadence, cycle, every, periodic-, haufigkeit, turnus, zyklus, \
        rhythmus",
    ),
    (Lag, "lag, verzug, retraso, ritardo"),
    (Active, "active, aktiv, actif, activo, attivo"),
    (Passive, "passive, passiv, passif, pasivo, passivo"),
    (Denial, "no, not, without, kein, keine, ohne, sans, pas, aucune, sin, senza, nessun, nessuna"),
    (
        Depends,
        "depend-, needs, requires, relies, prerequis-, voraussetzung-, predecessor-, upstream, after, abhang-, dipend-",
    ),
    (Callers, "dependents, consumers, callers, supports"),
    (Used, "used, needed, called, consumed"),
    (By, "by"),
    (
        Site,
        "site, sites, location-, datacent-, center, centre, dc, region, hosting, hosted, standort-, rechenzentrum, \
        emplacement, heberg-, alojamiento, sede, ubicacion, centro, cpd, sito",
    ),
    (
        Secondary,
        "dr, disaster, secondar-, standby, alternat-, ausweich-, notfall-, secours, repli, secundari-, contingencia",
    ),
    (Offsite, "offsite, auslagerung"),
    (Outside, "extern-, ausgelagert-, hors, fuera, estern-, fuori"),
    (Owner, "owner-, verantwortlich-, responsab-, proprietaire, propietario"),
    (Team, "team, teams, equipe, equipo, squadra"),
    (Size, "size, volume, volumen, storage, disk, groesse, taille, tamano, dimensione"),
    (Memory, "ram, memory, memoire, memoria, arbeitsspeicher"),
    (Users, "users, benutzer, utilisateurs, usuarios, utenti"),
    (
        Remark,
        "comment-, note, notes, remark-, descri-, finding-, verdict, cost-, per, retention, retained, window, \
        review-, next, downstream, bemerkung-, beschreibung-, aufbewahrung-, remarque-, observaci-, comentario-, \
        notas, retencion, osservazion-, updated, modified, created",
    ),
    (
        Retired,
        "retired, decommission-, obsolet-, archive, archived, removed, former, stillgelegt-, abgeschaltet-, \
        ausgemustert-, retires, retirees, retirad-, bajas, dismess-",
    ),
    (Filler, "from, and, the, redundant, redundancy, aus, vom, von, de, des, depuis, desde, seguridad, da, di"),
]);

/// A role, and the stems that its header needs.
pub(in crate::import::sheets) type Rule = (Role, &'static [Stem]);

/// The roles that are likelier than a recovery time or a data loss, the likeliest first.
pub(in crate::import::sheets) const BEFORE_TIMES: &[Rule] = &[
    (Role::TestResult, &[Outcome]),
    (Role::NeededBy, &[Callers]),
    (Role::NeededBy, &[Used, By]),
    (Role::Needs, &[Depends]),
    (Role::TeamSize, &[Team, Size]),
    (Role::Team, &[Team]),
    (Role::Owner, &[Owner]),
    (Role::BackupSite, &[Backup, Site]),
    (Role::BackupSite, &[Size, Site]),
    (Role::BackupSite, &[Offsite]),
    (Role::BackupSite, &[Backup, Outside]),
    (Role::BackupSite, &[Duplicate, Outside]),
    (Role::BackupSite, &[Backup, Target]),
    (Role::RecoverySite, &[Secondary, Site]),
    (Role::RecoverySite, &[Recovery, Site]),
    (Role::RecoverySite, &[Failover, Site]),
    (Role::RecoverySite, &[Replica, Site]),
    (Role::BackupSite, &[Duplicate, Site]),
    (Role::Site, &[Site]),
    (Role::LogInterval, &[Log, Backup]),
    (Role::LogInterval, &[Log, Frequency]),
    (Role::LogInterval, &[Point, Time, Recovery]),
    (Role::Lag, &[Lag]),
    (Role::CopyInterval, &[Backup, Replica, Frequency]),
    (Role::Lag, &[Replica, Frequency]),
    (Role::BackupInterval, &[Backup, Frequency]),
    (Role::CopyInterval, &[Duplicate, Frequency]),
    (Role::CopyInterval, &[Snapshot, Frequency]),
    (Role::Memory, &[Memory]),
    (Role::DataSize, &[Size]),
    (Role::Users, &[Users]),
    (Role::Order, &[Order]),
    (Role::Tier, &[Tier]),
    (Role::Protection, &[Method]),
];

/// The roles that are less likely than a time.
pub(in crate::import::sheets) const AFTER_TIMES: &[Rule] = &[
    (Role::TestDate, &[Test, Date]),
    (Role::TestResult, &[Test]),
    (Role::Protection, &[Backup]),
    (Role::Protection, &[Replica]),
    (Role::Protection, &[Secondary]),
    (Role::Protection, &[Recovery]),
    (Role::Id, &[Id]),
    (Role::Name, &[Subject]),
];

/// What the words of a text suggest.
pub(in crate::import::sheets) struct Stems {
    found: Vec<Stem>,
    /// The number of words without a stem.
    pub unknown: usize,
}

impl Stems {
    /// Finds the stems of words in lower case. A compound such as `Datenverlust` may have one at each end.
    pub fn of(words: &[String]) -> Self {
        /// The fewest letters of a stem within a word.
        const SHORTEST: usize = 4;
        let mut stems = Self { found: Vec::new(), unknown: 0 };
        for word in words {
            let word: String = word.nfd().filter(char::is_ascii_alphanumeric).collect();
            let at_start = |length: &usize| Some((STEMS.get(&format!("{}-", &word[..*length]))?, *length));
            let whole = STEMS.get(&word).map(|stem| (stem, word.len()));
            let first = whole.or_else(|| (SHORTEST..=word.len()).rev().find_map(|length| at_start(&length)));
            let rest = first.map_or(SHORTEST, |(_, length)| length)..=word.len().saturating_sub(SHORTEST);
            let mut ends = rest.map(|start| &word[start..]);
            let last = ends.find_map(|end| STEMS.get(end).or_else(|| STEMS.get(&format!("{end}-"))));
            stems.found.extend(first.map(|(stem, _)| stem).into_iter().chain(last));
            stems.unknown += usize::from(first.is_none() && last.is_none());
        }
        if stems.has(Rta) && !stems.has(Estimate) {
            stems.found.push(Test);
        }
        stems.found.retain(|stem| *stem != Rta);
        stems
    }

    pub fn has(&self, stem: Stem) -> bool {
        self.found.contains(&stem)
    }

    pub fn has_any(&self, stems: &[Stem]) -> bool {
        stems.iter().any(|stem| self.has(*stem))
    }

    /// Whether the words are about the copies of data or their recovery, and name no remark, target, date or person.
    pub fn are_about_recovery(&self) -> bool {
        let of_copies = [Backup, Duplicate, Replica, Snapshot, Lag, Offsite];
        let of_recovery = [Recovery, Failover, Secondary, Method, Outcome];
        (self.has_any(&of_copies) || self.has_any(&of_recovery)) && !self.has_any(&[Remark, Target, Date, Owner])
    }

    pub fn count(&self, stem: Stem) -> usize {
        self.found.iter().filter(|other| **other == stem).count()
    }

    /// Whether each word has a stem, and each stem is among these.
    pub fn are_among(&self, stems: &[Stem]) -> bool {
        self.unknown == 0 && self.has_only(stems)
    }

    /// Whether each stem is among these. There may also be words without a stem.
    pub fn has_only(&self, stems: &[Stem]) -> bool {
        self.found.iter().all(|stem| stems.contains(stem))
    }
}
