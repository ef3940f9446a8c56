//! The words in descriptions of protections and schedules.

use super::Vocabulary;
use crate::cells::date_words::DateWord;
use Term::*;

/// What a word or a phrase says about a copy of data.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Term {
    Replica,
    /// It does not say what is copied, which may be a backup.
    Replication,
    /// The same as a participle, which after a backup is about that backup.
    Replicated,
    ActiveActive,
    /// A time beside it is more likely that of a failover than a lag.
    ActivePassive,
    LogShipping,
    /// A replica or a cluster within one site.
    LocalReplica,
    /// It may hold no data.
    Standby,
    /// Servers that are set up or started only after the disaster, usually from a backup.
    Cold,
    Backup,
    Full,
    Increment,
    /// It may stay beside its data.
    Snapshot,
    Log,
    /// A log that is of transactions even without `Transaction`.
    TransactionLog,
    PointInTime,
    Transaction,
    Archive,
    Continuous,
    Asynchronous,
    Synchronous,
    /// It may only mean a copy.
    Sync,
    Near,
    Semi,
    Yes,
    Enabled,
    No,
    /// A denial that begins a clause.
    Not,
    Unprotected,
    /// After a denial, it denies the method itself, as `tested` does not.
    State,
    In,
    Currently,
    OutOfService,
    Offline,
    Open,
    Start,
    From,
    Date,
    Protection,
    Dr,
    Local,
    Remote,
    Cloud,
    Retention,
    Deletion,
    Lag,
    Recovery,
    Failover,
    Manual,
    Automatic,
    Storage,
    Test,
    Bound,
    /// It says that there are more copies than one in a period.
    Repeated,
    All,
    Only,
    Or,
    And,
    /// A conjunction over which no denial extends.
    With,
    /// It leaves the meaning of any clause as it is.
    Neutral,
    Unknown,
}

static TERMS: Vocabulary<Term> = Vocabulary::new(&[
    (
        Replica,
        "replica, replicas, mirror, streaming, always on, alwayson, availability group, data guard, dataguard, dag, \
        hsr, srm, site recovery manager, azure site recovery, asr, zerto, snapmirror, draas, metro cluster, \
        metrocluster, stretched cluster, vmsc, pool pairing, failover group, aurora global, patroni, cloudnativepg, \
        galera, drbd",
    ),
    (
        Replication,
        "replication, mirroring, system replication, replikation, spiegelung, réplication, réplica, replicación, \
        replicazione",
    ),
    (Replicated, "replicated, replicating, mirrored"),
    (ActiveActive, "active active, aktiv aktiv, actif actif"),
    (
        ActivePassive,
        "active passive, active standby, hot standby, warm standby, hot site, warm site, pilot light, \
        standby replica, standby database, secours à chaud, secours chaud, site chaud",
    ),
    (LogShipping, "log shipping"),
    (LocalReplica, "multi az, multi zone, vmware ha, vsphere ha, wsfc, fci, pacemaker, keepalived"),
    (Standby, "standby"),
    (Cold, "cold standby, cold site, rebuild, reinstall, neuaufbau, secours à froid, reconstruction"),
    (
        Backup,
        "backup, backups, back up, backed up, restore, restored, dump, dumps, sicherung, datensicherung, \
        sauvegarde, sauvegardes, restauration, copia de seguridad, copias de seguridad",
    ),
    (Full, "full, vollsicherung, complète, completa, completo"),
    (
        Increment,
        "incremental, incrementals, differential, differentials, diff, inkrementell, incrémentale, incrementale",
    ),
    (Snapshot, "snapshot, snapshots, tape, tapes, bandsicherung"),
    (Log, "log, logs"),
    (TransactionLog, "wal, tlog, tlogs, t log, binlog, binlogs, oplog"),
    (PointInTime, "pitr, point in time, continuous backup, continuous backups"),
    (Transaction, "transaction, transactions, redo, binary"),
    (Archive, "archive, archives, archiving, archived"),
    (
        Continuous,
        "continuous, continuously, real time, realtime, kontinuierlich, continu, continue, en continu, temps réel, \
        tiempo real, tempo reale, echtzeit, continuo, continua",
    ),
    (Asynchronous, "async, asynchronous, asynchronously, asynchron, asynchrone, asíncrona, asincrona"),
    (Synchronous, "synchronous, synchronously, synchron, synchrone, síncrona, sincrona"),
    (Sync, "sync"),
    (Near, "near"),
    (Semi, "semi, nearly, quasi, almost"),
    (Yes, "yes, y, true"),
    (Enabled, "enabled"),
    (No, "none, non, never, n, n a, false"),
    (Not, "no, not, without, neither, nor, kein, keine, ohne, aucune, sans, pas, pas de, sin, nessun, nessuna, senza"),
    (Unprotected, "unprotected, nothing"),
    (State, "yet, configured, working, running, active, implemented, available, used, set, operational, live"),
    (In, "in"),
    (Currently, "currently"),
    (
        OutOfService,
        "planned, planning, pending, proposed, future, procurement, roadmap, budgeted, ordered, progress, soon, will, \
        being, next, to be, construction, consideration, considered, evaluation, poc, requested, decommissioned, \
        retired, removed, discontinued, ended, stopped, cancelled, canceled, former, formerly, previously, was, \
        until, no longer, expired, deprecated, disabled, suspended, paused, off, abandoned, terminated, deleted, \
        inactive, closed, broken, failed, failing, down, faulty, stale, out of sync, corrupt, corrupted, unreliable",
    ),
    (Offline, "offline"),
    (Open, "tbd, tbc, tba"),
    (Start, "starting, starts, by"),
    (From, "from"),
    (Date, "q, ago"),
    (Protection, "protection, protected"),
    (Dr, "dr, disaster recovery, drp, pra"),
    (
        Local,
        "local, locally, onsite, on site, on prem, on premises, in region, single region, single site, lrs, zrs, \
        same, az, zone, zones, zonal, rack, raid",
    ),
    (Remote, "offsite, off site, remote, cross, geo, second, secondary, another"),
    (Cloud, "cloud, aws, s 3, azure, blob, gcp, gcs"),
    (Retention, "retention, retained, retain, kept, keep, for"),
    (Deletion, "truncated, rotated, purged, pruned"),
    (Lag, "lag"),
    (Recovery, "recovery, rto"),
    (Failover, "failover, fail over, fails over, failed over, schwenk, umschaltung, bascule, basculement, conmutación"),
    (Manual, "manual, manuell, manuelle, manueller, manuel, manuale"),
    (
        Automatic,
        "automatic, automated, auto, automatisch, automatische, automatischer, automatique, automática, automático, \
        automatica, automatico",
    ),
    (Storage, "san, storage"),
    (Test, "test, tests, tested, measured"),
    (Bound, "max, maximum, last, latest"),
    (Repeated, "several, multiple, many, times, intra, throughout, during, mehrmals, mehrfach, plusieurs, varias, più"),
    (All, "both, all"),
    (Only, "only"),
    (Or, "or"),
    (And, "and"),
    (With, "with, plus, but"),
    (
        Neutral,
        "a, the, to, multi, region, regional, site, database, db, base, promoted, vm, veeam, commvault, rubrik, \
        cohesity, vmware, vsphere, exchange, sql, sql server, oracle, sap, hana, netapp, de, des, tous, toutes",
    ),
    // These are no copy that is kept current, or say nothing about one, although their parts would.
    (Unknown, "manual sync, scaled down, not yet tested"),
]);

/// The terms of words in lower case.
pub(in crate::import::sheets) fn terms(words: &[String]) -> Vec<Term> {
    let is_date = |word: &str| is_year(word) || matches!(DateWord::of(word), Some(DateWord::Month(_)));
    let dated = words.iter().map(|word| if is_date(word) && Term::of(word) == Unknown { "q" } else { word });
    let words = Vec::from_iter(dated.map(String::from));
    TERMS.classify(&words).into_iter().map(|term| term.unwrap_or(Unknown)).collect()
}

/// A number of this century.
pub(in crate::import::sheets) fn is_year(word: &str) -> bool {
    word.parse().is_ok_and(|year: u32| (2000..2100).contains(&year))
}

impl Term {
    pub fn of(word: &str) -> Self {
        TERMS.get(word).unwrap_or(Unknown)
    }

    pub fn is_replica(self) -> bool {
        matches!(self, Replica | Replication | Replicated | ActiveActive | ActivePassive | LogShipping | LocalReplica)
    }

    pub fn is_log(self) -> bool {
        matches!(self, Log | TransactionLog | PointInTime)
    }

    pub fn is_archiving(self) -> bool {
        matches!(self, Transaction | Archive | Continuous)
    }

    pub fn is_mode(self) -> bool {
        matches!(self, Asynchronous | Synchronous | Sync)
    }

    pub fn is_yes(self) -> bool {
        matches!(self, Yes | Enabled)
    }

    pub fn is_denial(self) -> bool {
        matches!(self, No | Not | Unprotected)
    }

    /// Whether it stands for any protection.
    pub fn is_protection(self) -> bool {
        matches!(self, Protection | Dr | Unprotected)
    }

    pub fn is_local(self) -> bool {
        matches!(self, Local | LocalReplica)
    }

    pub fn is_offsite(self) -> bool {
        matches!(self, Remote | Dr)
    }

    /// Whether any clause can have it without becoming unclear.
    pub fn fits_any_method(self) -> bool {
        let is_neutral = matches!(self, Neutral | In | From | Storage | Manual | Automatic | Failover);
        is_neutral || matches!(self, Continuous | Full) || self.is_yes() || self.is_local() || self.is_offsite()
    }
}
