//! The roles of columns, and the closed table of the headers that are known. `stems` proposes a role for any other.

use super::Vocabulary;
use crate::cells::headings::words;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::import::sheets) enum Role {
    Name,
    Id,
    Tier,
    Rto,
    Rpo,
    Recovery,
    Memory,
    DataSize,
    Users,
    Protection,
    Lag,
    BackupInterval,
    /// A backup interval, or the lag in a row whose only copy is a replica.
    CopyInterval,
    LogInterval,
    Failover,
    /// The order of recovery within a tier.
    Order,
    Site,
    RecoverySite,
    BackupSite,
    Owner,
    Team,
    TeamSize,
    TestDate,
    TestResult,
    /// The recovery time in the last test.
    TestRecovery,
    TestLoss,
    /// An estimate of the recovery time, which is read like that of a test.
    CurrentRto,
    CurrentRpo,
    Availability,
    LossPerHour,
    Needs,
    NeededBy,
    Caller,
    Callee,
    /// In a table of dependencies: how the caller relates to the callee.
    Relation,
    /// The user has said that it changes no verdict.
    Ignored,
}

/// Each role, its word in `--column`, and its label in the page.
pub(in crate::import::sheets) const ROLES: &[(Role, &str, &str)] = &[
    (Role::Name, "name", "Application"),
    (Role::Id, "id", "ID"),
    (Role::Tier, "tier", "Tier"),
    (Role::Rto, "rto", "RTO"),
    (Role::Rpo, "rpo", "RPO"),
    (Role::Recovery, "recovery", "Work to recover"),
    (Role::Memory, "memory", "Memory"),
    (Role::DataSize, "data-size", "Data size"),
    (Role::Users, "users", "Users"),
    (Role::Protection, "protection", "Protection"),
    (Role::Lag, "lag", "Replication lag"),
    (Role::BackupInterval, "backup-interval", "Backup interval"),
    (Role::CopyInterval, "copy-interval", "Backup interval or lag"),
    (Role::LogInterval, "log-interval", "Log backup interval"),
    (Role::Failover, "failover", "Failover time"),
    (Role::Order, "order", "Order within a tier"),
    (Role::Site, "site", "Primary site"),
    (Role::RecoverySite, "dr-site", "DR site"),
    (Role::BackupSite, "backup-site", "Backup location"),
    (Role::Owner, "owner", "Owner"),
    (Role::Team, "team", "Recovery team"),
    (Role::TeamSize, "team-size", "People in the team"),
    (Role::TestDate, "test-date", "Date of the last test"),
    (Role::TestResult, "test-result", "Result of the last test"),
    (Role::TestRecovery, "test-recovery-time", "Measured recovery time"),
    (Role::TestLoss, "test-data-loss", "Measured data loss"),
    (Role::CurrentRto, "current-rto", "Estimated recovery time"),
    (Role::CurrentRpo, "current-rpo", "Estimated data loss"),
    (Role::Availability, "availability-target", "Availability target"),
    (Role::LossPerHour, "loss-per-hour", "Loss per hour"),
    (Role::Needs, "needs", "Depends on"),
    (Role::NeededBy, "needed-by", "Needed by"),
    (Role::Caller, "caller", "Caller"),
    (Role::Callee, "callee", "Callee"),
    (Role::Relation, "relation", "Relation"),
    (Role::Ignored, "ignore", "Nothing that matters"),
];

/// With their words joined, and without units, `in` and `of`. Of several headers with one role, the first is read.
pub(in crate::import::sheets) static HEADERS: Vocabulary<Role> = Vocabulary::new(&[
    (
        Role::Name,
        "application, applicationname, applications, app, appname, businessapplication, name, system, systemname, \
        service, servicename, itservice, workload, vm, vmname, asset, anwendung, aplicación, applicazione",
    ),
    (
        Role::Tier,
        "drtier, recoverytier, tier, servicetier, criticalitytier, recoverypriority, priority, criticality, \
        businesscriticality, prioritytier, restorepriority, restorationpriority, importance, recoveryorder, \
        restoreorder, recoverysequence, recoveryphase, recoverywave, phase, wave, priorität, kritikalität, \
        priorité, criticité, prioridad, criticidad, priorità, criticità",
    ),
    (
        Role::Rto,
        "requiredrto, targetrto, rtotarget, sollrto, rtosoll, zielrto, rtoziel, rtocible, objectifrto, rtoobjectif, \
        rtoobjetivo, rtorequerido, rtoobiettivo, rtorichiesto, \
        rto, recoverytimeobjective, recoverytimerto, recoverytimeobjectiverto, rtorecoverytimeobjective, \
        wiederanlaufzeitsoll, sollwiederanlaufzeit, gefordertewiederanlaufzeit",
    ),
    (
        Role::Rpo,
        "requiredrpo, targetrpo, rpotarget, sollrpo, rposoll, zielrpo, rpoziel, rpocible, objectifrpo, rpoobjectif, \
        rpoobjetivo, rporequerido, rpoobiettivo, rporichiesto, rpo, recoverypointobjective, recoverypointrpo, \
        recoverypointobjectiverpo, rporecoverypointobjective, acceptabledataloss, maxdatenverlust, \
        maximalerdatenverlust, maximalzulässigerdatenverlust, zulässigerdatenverlust",
    ),
    (
        Role::Recovery,
        "recoveryduration, recoveryeffort, recovery, recoverytime, restoretime, restoreduration, timetorecover, \
        timetorestore, restorationtime, handsontime, recoverytimeestimate, wiederherstellungsdauer, duréedereprise, \
        duréederestauration, tiempoderecuperación, tempodiripristino",
    ),
    (
        Role::Id,
        "id, appid, applicationid, systemid, serviceid, assetid, ciid, cinumber, ref, reference, código, codice",
    ),
    (Role::Owner, "businessowner, owner, ownedby, verantwortlich, verantwortlicher"),
    (Role::Team, "recoveryteam, supportteam, supportgroup, assignmentgroup, team, teamname, teams, zuständigesteam"),
    (Role::TeamSize, "teamsize"),
    (
        Role::TestDate,
        "lastdrtest, lastrecoverytest, lasttest, lasttested, lasttestdate, testdate, letztertest, dataultimotest",
    ),
    (Role::TestResult, "drtestresult, lasttestresult, testresult, testoutcome"),
    (
        Role::TestRecovery,
        "rta, actualrto, measuredrto, actualrecovery, measuredrecovery, achievedrecovery, rtogemessen, rtomesuré, \
        rtomedido, rtomisurato, rtoeffettivo",
    ),
    (Role::TestLoss, "rpa, actualrpo, measuredrpo, rpogemessen, rpomesuré, rpomedido, rpomisurato, rpoeffettivo"),
    (Role::CurrentRto, "currentrto"),
    (Role::CurrentRpo, "currentrpo"),
    (Role::Availability, "availabilitytarget, targetavailability, availabilitysla"),
    (Role::Memory, "ram, memory, vram, memorysize"),
    (Role::DataSize, "datasize, datavolume, databasesize, dbsize, backupsize, storagesize, disksize"),
    (Role::Users, "users, usercount, numberusers, nousers, benutzer"),
    (
        Role::Protection,
        "protection, dataprotection, drmethod, recoverymethod, drstrategy, recoverystrategy, strategy, \
        sicherungsverfahren, absicherung",
    ),
    (Role::Site, "primarysite, site, standort, siteprincipal, sedeprincipal, sedeprimaria, sede, sito"),
    (
        Role::RecoverySite,
        "drsite, recoverysite, ausweichstandort, notfallstandort, drstandort, sitedesecours, sededr, sedededr, \
        sitodr, sitodidr",
    ),
    (Role::BackupSite, "backuplocation, backupsite, backupstandort, sitodibackup"),
    (Role::LogInterval, "logbackups, logbackup, logbackupinterval, walarchiving, pitr"),
    (Role::Failover, "failovertime"),
    (Role::Order, "order"),
    (Role::Lag, "replicationlag, lag, replikationsverzug"),
    (
        Role::BackupInterval,
        "backupinterval, backupfrequency, backupcadence, sicherungsintervall, fréquencedesauvegarde, \
        copiadeseguridad, frequenzabackup",
    ),
    (
        Role::Needs,
        "dependson, dependencies, dependency, needs, requires, prerequisites, dependsupon, dependenton, relieson, \
        dependsonapps, dependsonapplications, dependsonsystems, upstreamsystems, systemsrequired, \
        itsystemsrequired, abhängigkeiten, abhängigvon, dépendances, dépendde, dependencias, dependede, dipendenze, \
        dipendeda, predecessor, predecessors",
    ),
    (Role::NeededBy, "usedby, neededby, requiredby, calledby, consumedby, dependedonby, dependents"),
    (Role::Caller, "caller, client, consumer, source, from, parent"),
    (Role::Callee, "callee, server, provider, target, destination, to, child"),
    (Role::Relation, "relationshiptype, relationtype, relationship, relation, dependencytype, type"),
]);

/// These headers of tiers state the order within a tier if the list has another column of tiers.
pub(in crate::import::sheets) static ORDERS: Vocabulary<()> = Vocabulary::new(&[(
    (),
    "recoveryorder, restoreorder, recoverysequence, recoverypriority, restorepriority, restorationpriority, \
    recoverywave",
)]);

/// These are headers of data sizes only with a unit, as in `Storage (GB)`.
pub(in crate::import::sheets) static SIZES: Vocabulary<()> = Vocabulary::new(&[((), "storage, size, data, disk")]);

/// The remarks that say what a measured time counts, with their words joined.
pub(in crate::import::sheets) static CLOCK_REMARKS: Vocabulary<()> =
    Vocabulary::new(&[((), "onlythework, fromthedisaster")]);

/// The other words that a header such as `RTO / RPO` may have.
pub(in crate::import::sheets) static PAIR_FILLERS: Vocabulary<()> =
    Vocabulary::new(&[((), "and, target, targets, required, objective, objectives")]);

pub(in crate::import::sheets) static FACTORS: Vocabulary<f64> =
    Vocabulary::new(&[(1e3, "thousand, thousands, k, 000, 000s, 1000, 1000s"), (1e6, "million, millions, m")]);

/// What the counts of a column are multiplied by, as in `Users (thousands)`.
pub(in crate::import::sheets) fn factor(header: &str) -> f64 {
    words(header).iter().find_map(|word| FACTORS.get(word)).unwrap_or(1.0)
}

/// In a table of teams: further headers of their sizes, with their words joined.
pub(in crate::import::sheets) static TEAM_SIZES: Vocabulary<()> = Vocabulary::new(&[(
    (),
    "people, persons, staff, size, count, headcount, members, engineers, fte, ftes, peopleoncall, staffoncall, \
    peopleavailable, staffavailable, availablepeople, availablestaff, numberofpeople, numberofstaff, noofpeople, \
    noofstaff, personen",
)]);

/// What a word says about the cells below its header, whatever their role.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Topic {
    Replica,
    Backup,
    Loss,
    Point,
    Server,
    Label,
    /// A link, or a part of a format of times.
    Noise,
}

pub(in crate::import::sheets) static TOPICS: Vocabulary<Topic> = Vocabulary::new(&[
    (Topic::Replica, "replication, replicated, replica, replicas, mirror, mirrored, mirroring"),
    (Topic::Backup, "backup, backups"),
    (Topic::Loss, "rpo, loss"),
    (Topic::Point, "point, pitr"),
    (
        Topic::Server,
        "server, servers, servername, host, hosts, hostname, vm, vms, vmname, machine, node, instance, computer, fqdn",
    ),
    (Topic::Label, "name, id"),
    (Topic::Noise, "in, of, hh, mm, ss"),
]);

/// These headers of callees may instead name the receivers of data.
pub(in crate::import::sheets) static RECEIVERS: Vocabulary<()> =
    Vocabulary::new(&[((), "to, target, destination, child")]);

impl Role {
    /// Its word in `--column`.
    pub fn word(self) -> &'static str {
        ROLES.iter().find(|(role, ..)| *role == self).map_or("", |(_, word, _)| word)
    }

    /// The role as which its cells are read.
    pub fn base(self) -> Self {
        match self {
            Self::CopyInterval => Self::BackupInterval,
            Self::CurrentRto => Self::TestRecovery,
            Self::CurrentRpo => Self::TestLoss,
            role => role,
        }
    }

    /// Whether its cells are lengths of time, and no schedules.
    pub fn is_duration(self) -> bool {
        use Role::*;
        matches!(self.base(), Rto | Rpo | Recovery | Failover | Lag | TestRecovery | TestLoss)
    }

    /// Whether it says which copies an application has.
    pub fn is_of_copies(self) -> bool {
        matches!(self.base(), Self::Protection | Self::Lag | Self::BackupInterval | Self::LogInterval)
    }

    /// Whether only a table of calls has it.
    pub fn is_of_calls(self) -> bool {
        matches!(self, Self::Caller | Self::Callee | Self::Relation)
    }

    /// Whether it describes an application itself, and so makes a table a list.
    pub fn is_detail(self) -> bool {
        self != Self::Name && !self.is_dependency() && !self.is_of_calls()
    }

    pub fn is_target(self) -> bool {
        matches!(self, Self::Rto | Self::Rpo)
    }

    /// Whether its column neither makes a table a list, nor can refuse one.
    pub fn is_supplement(self) -> bool {
        self.is_site()
            || self.is_of_test()
            || self.is_record()
            || self.base() != self
            || matches!(self, Self::LogInterval | Self::Failover | Self::Order | Self::Ignored)
    }

    /// Whether its cells are taken as they are, so that none can be misread.
    pub fn is_record(self) -> bool {
        matches!(
            self,
            Self::Id
                | Self::Owner
                | Self::Team
                | Self::TeamSize
                | Self::TestDate
                | Self::Availability
                | Self::LossPerHour
        )
    }

    pub fn is_of_test(self) -> bool {
        matches!(self, Self::TestResult | Self::TestRecovery | Self::TestLoss)
    }

    pub fn is_site(self) -> bool {
        matches!(self, Self::Site | Self::RecoverySite | Self::BackupSite)
    }

    /// Whether its cells repeat a few values, whose meanings the user can set.
    pub fn has_meanings(self) -> bool {
        self.is_site() || matches!(self, Self::Tier | Self::Protection | Self::BackupInterval | Self::LogInterval)
    }

    /// Whether `--value` replaces the whole text of its cells.
    pub fn takes_meanings(self) -> bool {
        !self.is_record() && !self.is_dependency() && self != Self::Name
    }

    /// Whether it matters only for an application that has to recover.
    pub fn is_of_recovery(self) -> bool {
        use Role::*;
        matches!(
            self,
            Recovery
                | Failover
                | Memory
                | DataSize
                | Protection
                | Lag
                | BackupInterval
                | LogInterval
                | RecoverySite
                | BackupSite
        )
    }

    /// Whether its cells name other applications. Only such a role may have several columns.
    pub fn is_dependency(self) -> bool {
        matches!(self, Self::Needs | Self::NeededBy)
    }
}
