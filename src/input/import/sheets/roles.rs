//! The roles of columns, and what the words of a header say about its column.

use crate::cells::headings::{without_remark, words};
use crate::cells::units::{Unit, size_unit};
use std::sync::LazyLock;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Role {
    Name,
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
    Needs,
    NeededBy,
    Caller,
    Callee,
    /// In a table of dependencies: how the caller relates to the callee.
    Relation,
}

/// Each role, its word in `--column`, and the usual names of its column, of which the first one present is used.
pub(super) const ROLES: [(Role, &str, &str); 22] = [
    (
        Role::Name,
        "name",
        "application applicationname applications app appname businessapplication name system systemname \
        service servicename itservice workload vm vmname anwendung",
    ),
    (
        Role::Tier,
        "tier",
        "drtier recoverytier tier servicetier criticalitytier recoverypriority priority criticality \
        businesscriticality prioritytier restorepriority restorationpriority importance recoveryorder restoreorder \
        recoverysequence recoveryphase recoverywave phase wave",
    ),
    (Role::Rto, "rto", "rto recoverytimeobjective recoverytimerto recoverytimeobjectiverto rtorecoverytimeobjective"),
    (
        Role::Rpo,
        "rpo",
        "rpo recoverypointobjective recoverypointrpo recoverypointobjectiverpo rporecoverypointobjective",
    ),
    (
        Role::Recovery,
        "recovery",
        "recoveryduration recoveryeffort recovery recoverytime restoretime restoreduration timetorecover \
        timetorestore restorationtime handsontime",
    ),
    (Role::Memory, "memory", "ram memory vram memorysize"),
    (Role::DataSize, "data-size", "datasize datavolume databasesize dbsize backupsize storagesize disksize"),
    (Role::Users, "users", "users usercount numberusers nousers benutzer"),
    (Role::Protection, "protection", "protection dataprotection drmethod recoverymethod drstrategy recoverystrategy"),
    (Role::Lag, "lag", "replicationlag lag"),
    (Role::BackupInterval, "backup-interval", "backupinterval backupfrequency backupcadence"),
    // `supplements` knows the names of these six.
    (Role::LogInterval, "log-interval", ""),
    (Role::Failover, "failover", ""),
    (Role::Order, "order", ""),
    (Role::Site, "site", ""),
    (Role::RecoverySite, "dr-site", ""),
    (Role::BackupSite, "backup-site", ""),
    (
        Role::Needs,
        "needs",
        "dependson dependencies dependency needs requires prerequisites abhängigkeiten dependsupon dependenton \
        relieson",
    ),
    (Role::NeededBy, "needed-by", "usedby neededby requiredby calledby consumedby dependedonby dependents"),
    (Role::Caller, "caller", "caller client consumer source from parent"),
    (Role::Callee, "callee", "callee server provider target destination to child"),
    (Role::Relation, "relation", "relationshiptype relationtype relationship relation dependencytype type"),
];

/// A header of only these words, such as `System / Component`, is that of the names. The first one is preferred.
const SUBJECTS: &str = "application applications app apps system systems service services workload workloads \
    component components asset assets function functions process processes activity resource resources database \
    datastore store capability item ci software name";
/// These may precede the words of any role without changing it.
const ADJECTIVES: &str = "business it critical key core main primary technical information technology infrastructure \
    application system service data dr upstream hard configuration";
const FILLERS: &str = "in of the or and level max maximum total approx approximate number";
/// These make a figure a requirement.
const WISHES: &str = "required target targets desired proposed planned goal objective agreed approved requested \
    requirement requirements committed acceptable tolerable allowable future sla";
/// These make a figure a description of today.
pub(super) const FACTS: &str = "current currently actual actuals achieved achievable attained tested test measured observed \
    estimated estimate expected last today existing capability drill";
/// These make a column about backups one about those of the transaction log.
pub(super) const LOGS: &str = "log logs tlog wal binlog";
/// What a requirement on the figure is called in plain words.
const TARGETS: [(Role, &str); 2] = [
    (Role::Rto, "recovery recoverytime restoretime timetorecover timetorestore"),
    (Role::Rpo, "dataloss recoverypoint"),
];
const FACTORS: [(&str, f64); 2] = [("thousand thousands k 000 000s 1000 1000s", 1e3), ("million millions m", 1e6)];
/// Ranks names that lack a preferred word after all that have it.
const STEP: usize = 100;

/// What a header says about its column.
pub(super) struct Heading {
    pub role: Role,
    /// Of several columns with one role, the one with the lowest rank is read.
    pub rank: usize,
    /// The words of its remark that were not understood.
    pub unknown: Vec<String>,
}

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
        matches!(
            self,
            Self::LogInterval | Self::Failover | Self::Order | Self::Site | Self::RecoverySite | Self::BackupSite
        )
    }

    /// Whether its cells name other applications. Only such a role may have several columns.
    pub fn is_dependency(self) -> bool {
        matches!(self, Self::Needs | Self::NeededBy)
    }
}

impl Heading {
    /// None if the header has no usual name, or a word that takes its usual meaning away.
    pub fn read(header: &str) -> Option<Self> {
        if header.is_empty() {
            return None;
        } else if let Some([role, _]) = target_pair(header) {
            return Some(Self { role, rank: 5 * STEP, unknown: Vec::new() });
        }
        let all = significant_words(header);
        let main = significant_words(without_remark(header));
        let remark = significant_words(&header[without_remark(header).len()..]);
        let of_remark = usual(&remark).or_else(|| bare(&remark));
        // As in `Data loss (RPO)`.
        let decisive = of_remark.filter(|(role, _)| role.is_target() && !all.iter().any(|word| is_among(word, FACTS)));
        let (mut role, mut rank) = usual(&all)
            .or(decisive
                .filter(|_| usual(&main).or_else(|| bare(&main)).is_none_or(|(role, _)| role == Role::Recovery)))
            .or_else(|| usual(&main))
            .or_else(|| bare(&main).map(|(role, rank)| (role, rank + STEP)))
            .or_else(|| sized(header, &main))
            .or_else(|| target_in_words(&all).map(|role| (role, 4 * STEP)))?;
        let has = |list| all.iter().any(|word| is_among(word, list));
        let mut is_remark_known = of_remark.is_some_and(|(other, _)| other == role);
        if role == Role::Recovery && has(WISHES) {
            (role, rank) = (Role::Rto, 4 * STEP);
        } else if role == Role::Needs && is_reversed(&all) {
            (role, is_remark_known) = (Role::NeededBy, true);
        }
        match role {
            Role::Rto | Role::Rpo if has(FACTS) => return None,
            // `RTO` yields to `Required RTO`, but not to `RTO approved`.
            Role::Rto | Role::Rpo if !has("required target desired proposed goal") => rank += 2 * STEP,
            // What is only planned protects nothing.
            Role::Protection | Role::Lag | Role::BackupInterval if has(WISHES) => return None,
            Role::BackupInterval if has(LOGS) => return None,
            // Some mean the callers by it, and some the callees.
            Role::Needs if has("downstream") => return None,
            _ => {}
        }
        let is_known = |word: &String| {
            is_remark_known
                || [WISHES, FACTS, "upstream hard"].iter().any(|list| is_among(word, list))
                || role == Role::Rto && is_among(word, "max maximum downtime outage")
                || role == Role::Rpo && is_among(word, "max maximum data loss")
                || role.is_target() && word == "business"
                || role == Role::BackupInterval && word == "full"
                || role == Role::Users && factor(word) != 1.0
        };
        Some(Self { role, rank, unknown: remark.into_iter().filter(|word| !is_known(word)).collect() })
    }
}

/// The targets of a header such as `RTO / RPO`, in their order.
pub(super) fn target_pair(header: &str) -> Option<[Role; 2]> {
    if !header.to_ascii_lowercase().contains("rpo") {
        return None;
    }
    let mut words = significant_words(header);
    words.retain(|word| !is_among(word, WISHES) && !is_among(word, "and business max"));
    match &*words.concat() {
        "rtorpo" => Some([Role::Rto, Role::Rpo]),
        "rporto" => Some([Role::Rpo, Role::Rto]),
        _ => None,
    }
}

/// What the counts of a column are multiplied by, as in `Users (thousands)`.
pub(super) fn factor(header: &str) -> f64 {
    let words = words(header);
    let stated = FACTORS.iter().find(|(names, _)| words.iter().any(|word| is_among(word, names)));
    stated.map_or(1.0, |(_, factor)| *factor)
}

pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// The words without units.
pub(super) fn significant_words(text: &str) -> Vec<String> {
    let mut words = words(&text.replace("iB", "ib"));
    words.retain(|word| !is_among(word, "in of hh mm ss") && Unit::of(word).is_none() && size_unit(word).is_none());
    words
}

/// The role that has these words as a name, and the rank of that name.
fn usual(words: &[String]) -> Option<(Role, usize)> {
    // Every header is looked up many times, so the lists are split once.
    static NAMES: LazyLock<[Vec<&str>; ROLES.len()]> =
        LazyLock::new(|| ROLES.map(|(_, _, names)| names.split_whitespace().collect()));

    let key = words.concat();
    for ((role, ..), names) in ROLES.into_iter().zip(&*NAMES) {
        // As in `Dependency 2`.
        let key = key.trim_end_matches(|c: char| role.is_dependency() && c.is_ascii_digit());
        if let Some(rank) = names.iter().position(|&known| known == key) {
            return Some((role, rank));
        }
    }
    None
}

/// Like `usual`, for a name with further words that leave its role as it is.
fn bare(words: &[String]) -> Option<(Role, usize)> {
    if let Some(rank) = subject(words) {
        return Some((Role::Name, rank));
    }
    let is_extra = |word: &String| [FILLERS, WISHES, FACTS].iter().any(|list| is_among(word, list));
    let rest: Vec<String> = words.iter().filter(|word| !is_extra(word) && factor(word) == 1.0).cloned().collect();
    let adjectives = rest.iter().take_while(|word| is_among(word, ADJECTIVES)).count();
    // `Last recovery test` is a date.
    let names = (0..=adjectives).map(|skipped| &rest[skipped..]);
    let found = names.filter(|name| *name != ["recovery"]).find_map(usual);
    // `Data source` is no caller, and `Target system` no name.
    found.filter(|(role, _)| ![Role::Name, Role::Caller, Role::Callee, Role::Relation].contains(role))
}

fn subject(words: &[String]) -> Option<usize> {
    let rank = |word: &String| SUBJECTS.split(' ').position(|known| known == word);
    let is_fit = |word: &String| rank(word).is_some() || is_among(word, ADJECTIVES) || is_among(word, "or and");
    let is_dependency = words.iter().any(|word| word == "upstream");
    if is_dependency || !words.iter().all(is_fit) { None } else { words.iter().filter_map(rank).min() }
}

/// `Size` or `Storage` holds sizes of data only if it has their unit.
fn sized(header: &str, main: &[String]) -> Option<(Role, usize)> {
    let is_size = !main.is_empty() && main.iter().all(|word| is_among(word, "size data storage disk used total"));
    (is_size && size_unit(header).is_some()).then_some((Role::DataSize, 2 * STEP))
}

/// `Acceptable data loss` is an RPO.
fn target_in_words(words: &[String]) -> Option<Role> {
    let is_limit = |word: &&String| is_among(word, WISHES) || is_among(word, "max maximum tolerance");
    let key: String = words.iter().filter(|word| !is_limit(word)).map(String::as_str).collect();
    let (role, _) = TARGETS.iter().find(|(_, names)| is_among(&key, names))?;
    words.iter().any(|word| is_limit(&word)).then_some(*role)
}

/// Whether a column of dependencies lists those that depend on its row.
fn is_reversed(words: &[String]) -> bool {
    let is_passive = |pair: &[String]| pair[1] == "by" && is_among(&pair[0], "used needed required called consumed on");
    words.windows(2).any(is_passive)
        || words.iter().any(|word| is_among(word, "dependents consumers callers reverse inbound incoming supports"))
}
