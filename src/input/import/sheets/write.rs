//! Writes applications as a scenario with a production site and a recovery site.
//!
//! Every guess is a constant. One that followed from an RTO or an RPO would make that objective pass.

use super::applications::Application;
use super::protections::Protection;
use super::roles::Role;
use super::sheet::Suspect;
use crate::import::warnings::Warnings;
use hadr_core::seconds::{DAY, HOUR};
use hadr_core::value::Span;
use hadr_scenario::syntax::draft::Draft;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

const SITES: [&str; 2] = ["prod", "dr"];
/// Holds the backups whose restore crosses a link.
const VAULT: &str = "vault";
const GUESSED_RECOVERY: Span = Span(4.0 * HOUR);
const GUESSED_BACKUP_INTERVAL: Span = Span(DAY);
const GUESSED_THROUGHPUT: &str = "1 Gbit/s";
const GUESSED_USERS: u32 = 100;

/// The keys of an entry, in the order in which they are written. A null value is left out.
type Settings = Vec<(&'static str, Value)>;

pub(super) fn scenario(applications: &[Application], bandwidth: Option<&str>, warnings: &Warnings) -> String {
    let mut draft = Draft::default();
    draft.comment("Written by `hadr import`. Check each guessed value, then remove it from `guessed`.");
    draft.comment("A change to the first application of a tier also applies to those that are `like` it.");
    warnings.write(&mut draft, 10);
    draft.entry(0, "hadr", &1.into());
    draft.entry(0, "title", &"Imported from a list of applications".into());
    let has_vault = bandwidth.is_some() && applications.iter().any(Application::copies_data);
    let places: Vec<&str> = SITES.into_iter().chain(has_vault.then_some(VAULT)).collect();
    draft.entry(0, "places", &json!(places));
    let unlisted: BTreeSet<&String> = applications.iter().flat_map(|one| &one.unlisted_needs).collect();
    let mut names = Names(applications.iter().map(|one| &one.name).chain(unlisted.iter().copied()).cloned().collect());
    let platform = Platform {
        storage: names.unused("storage"),
        hosts: names.unused("hosts"),
        bandwidth: bandwidth.map(String::from),
    };
    if let Some(bandwidth) = bandwidth {
        section(&mut draft, "links");
        draft.inline(1, &names.unused("wan"), &json!({"between": SITES, "bandwidth": bandwidth}), "");
        if has_vault {
            let link = json!({"between": [VAULT, SITES[1]], "bandwidth": bandwidth});
            draft.inline(1, &names.unused("restores"), &link, "");
        }
    }
    people(&mut draft);
    section(&mut draft, "services");
    platform.write(&mut draft, applications.iter().any(is_on_shared_storage));
    for name in unlisted {
        draft.inline(1, name, &json!({"sla": "100%", "guessed": ["sla"]}), "has no row");
    }
    services(&mut draft, applications, &platform);
    users(&mut draft, applications, &mut names);
    let mut doubted = doubted_values(applications);
    objectives(&mut draft, applications, &mut doubted);
    if !doubted.is_empty() {
        section(&mut draft, "guessed");
    }
    for (path, Suspect { place, .. }) in doubted {
        draft.inline(1, &path, &json!(format!("the list may be misread in {place}")), "");
    }
    draft.finish()
}

/// The names of services and user groups, which an objective must be able to tell apart.
struct Names(HashSet<String>);

impl Names {
    fn unused(&mut self, wish: &str) -> String {
        let mut candidates = std::iter::once(wish.into()).chain((2..).map(|number| format!("{wish}-{number}")));
        candidates.find(|name: &String| self.0.insert(name.clone())).expect("there are more numbers than names")
    }
}

fn people(draft: &mut Draft) {
    section(draft, "people");
    let manager = json!({"notice": "15 min", "decide": "45 min", "guessed": ["notice", "decide"]});
    draft.inline(1, "manager", &manager, "declares the disaster");
    // A guest restarts on another host before the team would fail it over.
    let team = json!({"count": 2, "notice": "5 min", "decide": "0 s", "guessed": ["count", "notice", "decide"]});
    draft.inline(1, "team", &team, "one application each at a time");
}

/// The names of the services on which all applications run, and the bandwidth of their links.
struct Platform {
    storage: String,
    hosts: String,
    bandwidth: Option<String>,
}

impl Platform {
    fn write(&self, draft: &mut Draft, holds_data: bool) {
        let failover = json!({
            "decided_by": "manager",
            "promotion": "30 min",
            "failback": "immediate",
            "replication": holds_data.then(|| replication(Span(HOUR))),
        });
        let mut guessed = vec!["mtbf", "failover.failback", "failover.promotion.duration"];
        guessed.extend(holds_data.then_some("failover.replication.asynchronous.lag"));
        let storage = vec![
            ("in", json!(SITES)),
            ("mtbf", json!("10 years")),
            ("failover", failover),
            ("guessed", json!(guessed)),
        ];
        block(draft, &self.storage, &storage, "nothing starts in `dr` until this has failed over");
        let hosts = vec![
            ("in_each", json!(SITES)),
            ("instances", json!(2)),
            ("reschedule", json!("vmware-ha")),
            ("needs", json!(self.storage)),
            ("guessed", json!(["instances", "reschedule"])),
        ];
        block(draft, &self.hosts, &hosts, "add `capacity_each` to see what fits");
    }
}

fn is_on_shared_storage(application: &Application) -> bool {
    application.protection == Some(Protection::Replication) && application.lag.is_none()
}

/// The first application of each kind is written in full, and the others are `like` it.
fn services(draft: &mut Draft, applications: &[Application], platform: &Platform) {
    let mut firsts: HashMap<_, (&str, Settings)> = HashMap::new();
    for application in applications {
        let Application { name, tier, memory, data_size, protection, recovery, lag, backup_interval, .. } = application;
        let listed = application.needs.iter().map(|need| &applications[*need].name);
        let needs: Vec<&String> = listed.chain(&application.unlisted_needs).collect();
        let mut settings = vec![
            ("tier", json!(tier)),
            ("size_each", json!(memory)),
            ("needs", json!(needs)),
            ("runs_on", json!(platform.hosts)),
            ("in", json!(SITES)),
        ];
        settings.extend(recovery_settings(application, platform));
        // Applications of one kind have the same keys and guesses, so none inherits a value that its row lacks.
        let kind = (
            tier,
            protection,
            [memory, data_size].map(Option::is_some),
            [recovery, &application.restore, lag, backup_interval].map(Option::is_some),
        );
        if let Some((first, inherited)) = firsts.get(&kind) {
            let mut own = json!({"like": first, "size_each": memory, "needs": needs});
            for (key, value) in settings.into_iter().filter(|setting| !inherited.contains(setting)) {
                own[key] = value;
            }
            draft.inline(1, name, &own, "");
        } else {
            block(draft, name, &settings, "");
            firsts.insert(kind, (name, settings));
        }
    }
}

/// Where the data of an application is, and how it comes back.
fn recovery_settings(application: &Application, platform: &Platform) -> Settings {
    let Application { protection, recovery, restore, lag, backup_interval, .. } = *application;
    let has_failover = matches!(protection, Some(Protection::Replication | Protection::Stateless));
    let mut guessed = Vec::from_iter(has_failover.then_some("failover.failback"));
    let mut or_guess = |stated: Option<Span>, guess: Span, key: &'static str| {
        guessed.extend(stated.is_none().then_some(key));
        stated.unwrap_or(guess).to_string()
    };
    let protection = protection.unwrap_or(Protection::Backup);
    let mut settings = if protection == Protection::Replication {
        let promotion = or_guess(recovery, GUESSED_RECOVERY, "failover.promotion.duration");
        let replication = lag.map(replication);
        vec![
            ("placement", json!({"within": "site"})),
            ("stored_on", json!(if is_on_shared_storage(application) { &platform.storage } else { "local" })),
            (
                "failover",
                json!({"decided_by": "team", "promotion": promotion, "failback": "immediate", "replication": replication}),
            ),
        ]
    } else if protection == Protection::Stateless {
        let promotion = or_guess(recovery, GUESSED_RECOVERY, "failover.promotion.duration");
        vec![
            ("placement", json!({"within": "site"})),
            ("failover", json!({"decided_by": "team", "promotion": promotion, "failback": "immediate"})),
        ]
    } else {
        vec![("instances", json!(1)), ("stored_on", json!("local"))]
    };
    if protection == Protection::None {
        settings.push(("stateful", json!(true)));
    } else if application.has_backups() {
        let every = or_guess(backup_interval, GUESSED_BACKUP_INTERVAL, "backups.offsite.every");
        let place = if platform.bandwidth.is_some() && application.copies_data() { VAULT } else { SITES[1] };
        let duration = or_guess(
            if protection == Protection::Backup { recovery } else { restore },
            GUESSED_RECOVERY,
            "restore.duration",
        );
        settings.push(("backups", json!({"offsite": {"every": every, "in": place}})));
        settings.push(("restore", json!({"decided_by": "team", "duration": duration})));
        guessed.push("backups.offsite.in");
    }
    if let Some(size) = &application.data_size {
        let throughput = platform.bandwidth.as_deref().unwrap_or(GUESSED_THROUGHPUT);
        settings.push(("data", json!({"size": size, "throughput": throughput})));
        guessed.push("data.throughput");
    }
    settings.push(("guessed", json!((!guessed.is_empty()).then_some(guessed))));
    settings
}

fn replication(lag: Span) -> Value {
    json!({"asynchronous": {"lag": lag.to_string()}})
}

/// Where other rows have counts, an application without one that others need is taken to have no users of its own.
fn users(draft: &mut Draft, applications: &[Application], names: &mut Names) {
    let has_counts = applications.iter().any(|one| one.users.is_some());
    let needed: HashSet<&usize> = applications.iter().flat_map(|one| &one.needs).collect();
    if applications.iter().any(|one| one.users != Some(0)) {
        section(draft, "users");
    }
    for (position, Application { name, users, .. }) in applications.iter().enumerate() {
        let group = match users {
            Some(0) => continue,
            Some(count) => json!({"count": count, "enter": name}),
            None if has_counts && needed.contains(&position) => continue,
            None => json!({"count": GUESSED_USERS, "enter": name, "guessed": ["count"]}),
        };
        draft.inline(1, &names.unused(&format!("{name} users")), &group, "");
    }
}

/// The first cell that casts doubt on a value, by the path of that value. The marks are written at the top level,
/// where no service inherits them through `like`.
type Doubted<'a> = BTreeMap<String, &'a Suspect>;

/// The stated times and sizes that may be misread. They also concern the applications that wait for these.
fn doubted_values(applications: &[Application]) -> Doubted<'_> {
    let mut doubted = Doubted::new();
    for one in applications {
        let has_failover = matches!(one.protection, Some(Protection::Replication | Protection::Stateless));
        for suspect in &one.suspects {
            let key = match suspect.role {
                Role::Recovery if has_failover && one.recovery.is_some() => "failover.promotion.duration",
                Role::Recovery if one.has_backups() && one.recovery.or(one.restore).is_some() => "restore.duration",
                Role::Lag if one.lag.is_some() => "failover.replication.asynchronous.lag",
                Role::BackupInterval if one.backup_interval.is_some() => "backups.offsite.every",
                Role::DataSize if one.data_size.is_some() => "data.size",
                Role::Memory if one.memory.is_some() => "size_each",
                _ => continue,
            };
            doubted.entry(format!("services.{}.{key}", one.name)).or_insert(suspect);
        }
    }
    doubted
}

/// One objective for the applications of a tier that have the same targets, and one for each unreadable target.
fn objectives<'a>(draft: &mut Draft, applications: &'a [Application], doubted: &mut Doubted<'a>) {
    let mut tiers: BTreeMap<_, BTreeMap<_, Vec<&Application>>> = BTreeMap::new();
    for one in applications.iter().filter(|one| one.rto.or(one.rpo).is_some()) {
        let targets = [one.rto, one.rpo].map(|target| target.map(|span| span.to_string()));
        tiers.entry(one.tier).or_default().entry(targets).or_default().push(one);
    }
    if tiers.is_empty() && applications.iter().all(|one| one.unread_targets.is_empty()) {
        // Without an objective, nothing else would destroy the site.
        section(draft, "incidents");
        return draft.inline(1, "prod is destroyed", &json!({"destroy": "prod"}), "");
    }
    section(draft, "objectives");
    for (tier, groups) in &tiers {
        let tier = tier.map_or("no tier".into(), |tier| format!("tier {tier}"));
        for (([rto, rpo], members), number) in groups.iter().zip(1..) {
            let names: Vec<&String> = members.iter().map(|one| &one.name).collect();
            let name = match names[..] {
                _ if groups.len() == 1 => tier.clone(),
                [only] => format!("{tier} - {only}"),
                _ => format!("{tier} group {number}"),
            };
            draft.inline(1, &name, &json!({"rto": rto, "rpo": rpo, "after": "disaster", "of": names}), "");
            doubt_limits(&name, members, doubted);
        }
    }
    for Application { name, unread_targets, .. } in applications {
        for (role, reason) in unread_targets {
            let target = json!({"at_most": "0 s", "after": "disaster", "of": [name], "untested": reason});
            let help = "state `at_most`, and remove `untested`";
            draft.inline(1, &format!("{} of {name}", role.word()), &json!({role.word(): target}), help);
        }
    }
}

/// A doubt about a name, a dependency or a protection has no value of its own, so every doubt also marks the limits
/// that it can decide.
fn doubt_limits<'a>(objective: &str, members: &[&'a Application], doubted: &mut Doubted<'a>) {
    let Application { rto, rpo, .. } = members[0];
    for (kind, limit, unrelated) in [("rto", rto, [Role::Rpo, Role::Lag]), ("rpo", rpo, [Role::Rto, Role::Recovery])] {
        let mut suspects = members.iter().flat_map(|one| &one.suspects);
        if let Some(suspect) = suspects.find(|suspect| !unrelated.contains(&suspect.role))
            && limit.is_some()
        {
            // An entry with both targets is read as two objectives.
            let name = if rto.is_some() && rpo.is_some() { &format!("{objective} ({kind})") } else { objective };
            doubted.insert(format!("objectives.{name}.{kind}.at_most"), suspect);
        }
    }
}

fn section(draft: &mut Draft, name: &str) {
    draft.blank();
    draft.open(0, name, "");
}

fn block(draft: &mut Draft, name: &str, settings: &Settings, comment: &str) {
    draft.open(1, name, comment);
    for (key, value) in settings {
        draft.entry(2, key, value);
    }
}
