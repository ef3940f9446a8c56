//! The roles of columns, their usual headers, and the words that qualify those.

use super::Vocabulary;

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
        service, servicename, itservice, workload, vm, vmname, anwendung, aplicación, applicazione",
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
        "rto, recoverytimeobjective, recoverytimerto, recoverytimeobjectiverto, rtorecoverytimeobjective, \
        wiederanlaufzeitsoll, sollwiederanlaufzeit, gefordertewiederanlaufzeit",
    ),
    (
        Role::Rpo,
        "rpo, recoverypointobjective, recoverypointrpo, recoverypointobjectiverpo, rporecoverypointobjective, \
        maxdatenverlust, maximalerdatenverlust, maximalzulässigerdatenverlust, zulässigerdatenverlust",
    ),
    (
        Role::Recovery,
        "recoveryduration, recoveryeffort, recovery, recoverytime, restoretime, restoreduration, timetorecover, \
        timetorestore, restorationtime, handsontime, wiederherstellungsdauer, duréedereprise, \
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
    (Role::TestRecovery, "rta, actualrecovery, measuredrecovery, achievedrecovery"),
    (Role::TestLoss, "rpa"),
    (Role::Availability, "availabilitytarget, targetavailability, availabilitysla"),
    (Role::Memory, "ram, memory, vram, memorysize"),
    (Role::DataSize, "datasize, datavolume, databasesize, dbsize, backupsize, storagesize, disksize"),
    (Role::Users, "users, usercount, numberusers, nousers, benutzer"),
    (
        Role::Protection,
        "protection, dataprotection, drmethod, recoverymethod, drstrategy, recoverystrategy, sicherungsverfahren, \
        absicherung",
    ),
    (Role::RecoverySite, "ausweichstandort, notfallstandort"),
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

/// What a requirement on the figure is called in plain words.
pub(in crate::import::sheets) static FIGURES: Vocabulary<Role> = Vocabulary::new(&[
    (Role::Rto, "recovery, recoverytime, restoretime, timetorecover, timetorestore"),
    (Role::Rpo, "dataloss, recoverypoint"),
]);

/// In a table of teams: further headers of their sizes, with their words joined.
pub(in crate::import::sheets) static TEAM_SIZES: Vocabulary<()> = Vocabulary::new(&[(
    (),
    "people, persons, staff, size, count, headcount, members, engineers, fte, ftes, peopleoncall, staffoncall, \
    peopleavailable, staffavailable, availablepeople, availablestaff, numberofpeople, numberofstaff, noofpeople, \
    noofstaff, personen",
)]);

/// Headers whose cells are usually sentences. Unlike those of a role, they do not make a table a list.
pub(in crate::import::sheets) static DESCRIPTIONS: Vocabulary<()> = Vocabulary::new(&[(
    (),
    "backup, backups, backupstrategy, backupmethod, backuptype, backupsolution, backupschedule, backuppolicy, \
    backupcycle, replication, replicationmethod, replicationstrategy, replicationtype, replicationmode, replicated, \
    backupreplication, drsolution, backupdr, strategy, resiliencestrategy, drapproach, dr, disasterrecovery",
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

const PLACES: &str = "site location datacenter datacentre center centre dc region standort sede sito";
/// Headers whose words come in any order. One has a word of each list, and no others than `FILLERS` and facts.
pub(in crate::import::sheets) const PATTERNS: [(Role, &[&str]); 12] = [
    (Role::LogInterval, &["log logs tlog wal binlog", "backup backups archive archiving frequency interval"]),
    (Role::LogInterval, &["point", "time", "recovery restore"]),
    (Role::LogInterval, &["pitr"]),
    (Role::Failover, &["failover switchover", "time duration"]),
    (Role::Order, &["order sequence seq rank priority wave", "recovery restore restoration start startup boot dr"]),
    (Role::Order, &["order sequence", "order sequence within tier"]),
    (Role::Site, &["primary production prod main home hosting active principal primaria", PLACES]),
    (Role::Site, &[PLACES]),
    (Role::RecoverySite, &["dr disaster recovery secondary standby failover alternate secours", PLACES]),
    (Role::BackupSite, &["offsite", "offsite backup backups copy location"]),
    (Role::BackupSite, &["backup backups", PLACES]),
    (Role::BackupSite, &["backup backups", "target destination repository stored"]),
];
pub(in crate::import::sheets) const FILLERS: &str = "data storage name to at transaction t pitr enabled de di";

/// What a word adds to a header.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Qualifier {
    /// A header of only such words, as `System / Component`, is that of the names.
    Subject,
    /// A subject that may also be an adjective.
    System,
    /// A subject, or a fact.
    Capability,
    /// It may precede the words of any role without changing it.
    Adjective,
    Business,
    Data,
    Hard,
    Upstream,
    Filler,
    Conjunction,
    Total,
    Maximum,
    Tolerance,
    /// It makes a figure a requirement.
    Wish,
    /// A wish that is preferred to a plain `RTO`.
    Demand,
    /// It makes a figure a description of today.
    Fact,
    /// A fact that a test has shown.
    Measured,
    Log,
    Full,
    Size,
    Downtime,
    Loss,
    Thousands,
    Millions,
    /// It makes a column of dependencies one of those that depend on its row.
    Reversed,
    /// Some mean the callers by it, and some the callees.
    Downstream,
}

pub(in crate::import::sheets) static QUALIFIERS: Vocabulary<Qualifier> = Vocabulary::new(&[
    (Qualifier::System, "application, applications, app, apps, system, systems, service, services"),
    (
        Qualifier::Subject,
        "workload, workloads, component, components, asset, assets, function, functions, process, processes, \
        activity, resource, resources, database, datastore, store, item, ci, software, name",
    ),
    (Qualifier::Capability, "capability"),
    (
        Qualifier::Adjective,
        "it, critical, key, core, main, primary, technical, information, technology, infrastructure, dr, \
        configuration",
    ),
    (Qualifier::Business, "business"),
    (Qualifier::Data, "data"),
    (Qualifier::Hard, "hard"),
    (Qualifier::Upstream, "upstream"),
    (Qualifier::Filler, "the, level, approx, approximate, number"),
    (Qualifier::Conjunction, "or, and"),
    (Qualifier::Total, "total"),
    (Qualifier::Maximum, "max, maximum"),
    (Qualifier::Tolerance, "tolerance"),
    (
        Qualifier::Wish,
        "targets, planned, objective, agreed, approved, requested, requirement, requirements, committed, acceptable, \
        tolerable, allowable, future, sla",
    ),
    (
        Qualifier::Demand,
        "required, target, desired, proposed, goal, soll, ziel, cible, objectif, objetivo, requerido, \
        obiettivo, richiesto",
    ),
    (Qualifier::Fact, "current, currently, achievable, estimated, estimate, est, expected, last, today, existing"),
    (
        Qualifier::Measured,
        "actual, actuals, achieved, attained, tested, test, measured, observed, drill, gemessen, mesuré, medido, \
        misurato, effettivo",
    ),
    (Qualifier::Log, "log, logs, tlog, wal, binlog"),
    (Qualifier::Full, "full"),
    (Qualifier::Size, "size, storage, disk, used"),
    (Qualifier::Downtime, "downtime, outage"),
    (Qualifier::Loss, "loss"),
    (Qualifier::Thousands, "thousand, thousands, k, 000, 000s, 1000, 1000s"),
    (Qualifier::Millions, "million, millions, m"),
    (
        Qualifier::Reversed,
        "dependents, consumers, callers, reverse, inbound, incoming, supports, used by, needed by, required by, \
        called by, consumed by, on by",
    ),
    (Qualifier::Downstream, "downstream"),
]);

impl Role {
    /// Its word in `--column`.
    pub fn word(self) -> &'static str {
        ROLES.iter().find(|(role, ..)| *role == self).map_or("", |(_, word, _)| word)
    }

    pub fn is_target(self) -> bool {
        matches!(self, Self::Rto | Self::Rpo)
    }

    /// Whether its column neither makes a table a list, nor can refuse one.
    pub fn is_supplement(self) -> bool {
        self.is_site()
            || self.is_of_test()
            || self.is_record()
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

impl Qualifier {
    pub fn is_subject(self) -> bool {
        matches!(self, Self::Subject | Self::System | Self::Capability)
    }

    pub fn is_adjective(self) -> bool {
        matches!(self, Self::Adjective | Self::System | Self::Business | Self::Data | Self::Hard | Self::Upstream)
    }

    pub fn is_wish(self) -> bool {
        matches!(self, Self::Wish | Self::Demand)
    }

    pub fn is_fact(self) -> bool {
        matches!(self, Self::Fact | Self::Measured | Self::Capability)
    }

    /// Whether it may stand anywhere in a usual header.
    pub fn is_extra(self) -> bool {
        let is_filler = matches!(self, Self::Filler | Self::Conjunction | Self::Total | Self::Maximum);
        is_filler || self.is_wish() || self.is_fact() || matches!(self, Self::Thousands | Self::Millions)
    }
}
