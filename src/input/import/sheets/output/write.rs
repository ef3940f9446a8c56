//! Writes applications as a scenario. It has nothing that the list does not state, other than guessed times and teams.

use super::objectives;
use super::places::Places;
use crate::import::sheets::list::application::{Application, GUESSED_LOG_INTERVAL};
use crate::import::sheets::list::guesses::{self, GUESSED_DELAY};
use crate::import::sheets::list::order::Order;
use crate::import::sheets::list::teams;
use crate::import::sheets::list::tier_targets::TIER_TARGETS;
use crate::import::sheets::texts::names::{service_name, service_title, unused_name};
use crate::import::sheets::texts::protections::Protection;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use crate::import::{Options, kept};
use hadr_core::seconds::DAY;
use hadr_core::value::Span;
use hadr_scenario::syntax::draft::Draft;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// A provider does not fail, since no list says how often it does.
const ALWAYS_UP: &str = "100%";
const GUESSED_TEAM_SIZE: u32 = 2;
const NO_TIME: &str = "0 s";
/// That of a scenario which states no `keep`.
const DEFAULT_RETENTION: Span = Span(30.0 * DAY);

/// The keys of an entry, in the order in which they are written. A null value is left out.
type Settings = Vec<(&'static str, Value)>;

/// What concerns the whole list.
pub(in crate::import::sheets) struct Outline {
    pub title: Option<String>,
    pub unread: Value,
    pub tier_targets: Value,
    /// None if each primary site is lost in turn.
    pub lost_site: Option<String>,
}

pub(in crate::import::sheets) fn scenario(
    applications: &[Application],
    order: &Order,
    team_sizes: &teams::Sizes,
    outline: &Outline,
    bandwidth: Option<&str>,
    options: &Options,
    warnings: &Warnings,
) -> String {
    let mut draft = Draft::default();
    draft.comment("Written by `hadr import`. Check each guessed value, then remove it from `guessed`.");
    draft.comment("A value under `assume` applies to each entry that does not state its own.");
    warnings.write(&mut draft, 10);
    draft.entry(0, "hadr", &1.into());
    kept::write(&mut draft, options);
    draft.entry(0, TIER_TARGETS, &outline.tier_targets);
    draft.entry(0, "title", &outline.title.as_deref().unwrap_or("Recovery of applications").into());
    draft.entry(0, "unread", &outline.unread);
    let unlisted: BTreeSet<&String> = applications.iter().flat_map(|one| &one.unlisted_needs).collect();
    let listed = applications.iter().map(|one| one.name.clone());
    let services: HashSet<String> = listed.chain(unlisted.iter().map(|name| service_name(name))).collect();
    let places = Places::of(applications, &services, bandwidth);
    places.write(&mut draft);
    let shared = guesses::shared(applications, order.stated, bandwidth);
    guesses::write(&mut draft, &shared);
    places.write_links(&mut draft);
    people(&mut draft, applications, team_sizes);
    draft.section("services");
    let has_memory = applications.iter().any(|one| one.is_manual() && one.memory.is_some());
    let hosts = has_memory.then(|| unused_name("hosts", &services));
    if let Some(hosts) = &hosts {
        write_hosts(&mut draft, hosts, applications, &places);
    }
    for name in unlisted {
        let entry = json!({"title": service_title(name), "sla": ALWAYS_UP});
        draft.inline(1, &service_name(name), &entry, "has no row");
    }
    write_applications(&mut draft, applications, order, &places, hosts.as_deref());
    objectives::write(&mut draft, applications, &shared, &places.lost(outline.lost_site.as_deref()));
    draft.finish()
}

fn people(draft: &mut Draft, applications: &[Application], sizes: &teams::Sizes) {
    let teams: BTreeSet<&str> = applications.iter().filter(|one| one.needs_people()).map(Application::team).collect();
    if !teams.is_empty() {
        draft.section("people");
    }
    for name in teams {
        let (count, guessed) = match sizes.get(name) {
            Some(size) => (*size, &["notice"][..]),
            None => (GUESSED_TEAM_SIZE, &["count", "notice"][..]),
        };
        let team = json!({"count": count, "notice": GUESSED_DELAY.to_string(), "decide": NO_TIME, "guessed": guessed});
        draft.inline(1, name, &team, "one application each at a time");
    }
}

/// They only give the memory of the applications a place, and add no time to a recovery.
fn write_hosts(draft: &mut Draft, name: &str, applications: &[Application], places: &Places) {
    let guests = applications.iter().filter(|one| one.is_manual());
    let used: HashSet<&str> = guests.flat_map(|one| places.of_application(one)).collect();
    let settings = vec![
        ("in_each", json!(Vec::from_iter(places.keys().filter(|key| used.contains(key))))),
        ("instances", json!(1)),
        ("reschedule", json!({"noticed_after": NO_TIME, "evict_after": NO_TIME, "start": NO_TIME})),
    ];
    block(draft, name, &settings, "add `capacity_each` to see what fits");
}

/// The `details` and the `last_test` of an application. A measured figure is only a detail unless it has a target.
fn records(application: &Application) -> (BTreeMap<String, String>, Value) {
    let mut details = application.details.clone();
    details.extend(application.users.map(|count| ("users".into(), count.to_string())));
    let mut test = serde_json::Map::new();
    for (key, measured) in [("recovery_time", application.tested_recovery), ("data_loss", application.tested_loss)] {
        if let Some(measured) = measured {
            details.remove(&format!("test_{key}"));
            test.insert(key.into(), json!(measured.to_string()));
        }
    }
    if test.is_empty() {
        return (details, Value::Null);
    }
    test.extend(details.remove("test_date").map(|date| ("date".into(), json!(date))));
    (details, test.into())
}

/// Each application states its own cells, so that an edit changes no other.
fn write_applications(
    draft: &mut Draft,
    applications: &[Application],
    order: &Order,
    places: &Places,
    hosts: Option<&str>,
) {
    // Without a team, nothing waits, and a tier would have no effect.
    let has_team = applications.iter().any(Application::needs_people);
    for application in &order.applications {
        let listed = application.needs.iter().map(|need| applications[*need].name.clone());
        let needs: Vec<String> =
            listed.chain(application.unlisted_needs.iter().map(|name| service_name(name))).collect();
        let tier = if has_team { application.tier } else { None };
        let (mut details, last_test) = records(application);
        details.extend(tier.and(application.tier_name.clone()).map(|name| ("tier_name".into(), name)));
        let mut settings = vec![
            ("title", json!(application.title)),
            ("details", json!((!details.is_empty()).then_some(details))),
            ("last_test", last_test),
            ("tier", json!(tier)),
            ("needs", json!(needs)),
        ];
        if application.is_hosted() {
            settings.push(("sla", json!(ALWAYS_UP)));
            block(draft, &application.name, &settings, "run by a provider");
            continue;
        }
        let hosts = hosts.filter(|_| application.is_manual());
        settings.extend(placement_settings(application, places, hosts));
        settings.extend(recovery_settings(application, places, hosts.is_some()));
        block(draft, &application.name, &settings, "");
    }
}

/// Without a standby or hosts, only a restore moves an application.
fn placement_settings(application: &Application, places: &Places, hosts: Option<&str>) -> Settings {
    let sites = places.of_application(application);
    let has_two_sites = sites.len() > 1 && (application.has_failover() || hosts.is_some());
    let mut settings = vec![("in", if has_two_sites { json!(sites) } else { json!(sites[0]) })];
    if application.has_failover() && !has_two_sites {
        settings.push(("instances", json!(2)));
    }
    let Some(hosts) = hosts else { return settings };
    settings.extend([("runs_on", json!(hosts)), ("size_each", json!(application.memory))]);
    if application.has_failover() {
        settings.push(("placement", json!({"within": "site"})));
    } else {
        settings.push(("instances", json!(1)));
    }
    if application.protection != Some(Protection::Stateless) {
        settings.push(("stored_on", json!("local")));
    }
    settings
}

/// Where the data of an application is, and how it comes back.
fn recovery_settings(application: &Application, places: &Places, is_guest: bool) -> Settings {
    let mut guessed = Vec::new();
    let mut settings = Settings::new();
    if application.has_failover() {
        settings.push(("failover", failover(application)));
    }
    if application.protection == Some(Protection::None) {
        settings.push(("stateful", json!(true)));
    } else if application.protection == Some(Protection::Stateless) {
        // An RPO that names it would otherwise say that it holds data, even an untested one.
        let has_rpo = application.untested_targets.iter().any(|target| target.role == Role::Rpo);
        settings.push(("stateful", json!(has_rpo.then_some(false))));
    } else if application.has_backups() {
        settings.push(("backups", backups(application, places, &mut guessed)));
        let moves = application.sites.has_recovery_site && !application.has_failover() && !is_guest;
        let to = moves.then(|| places.key(&application.sites.recovery));
        let duration = text(application.restore_work());
        settings.push(("restore", json!({"to": to, "decided_by": application.team(), "duration": duration})));
    }
    if let Some(size) = application.size_to_copy() {
        settings.push(("data", json!({"size": size})));
    }
    settings.push(("guessed", json!((!guessed.is_empty()).then_some(guessed))));
    settings
}

fn failover(application: &Application) -> Value {
    let mut failover = json!({"promotion": text(application.recovery)});
    if application.is_automatic {
        // The time of the list is the whole failover.
        (failover["detect"], failover["witness"]) = (json!({"noticed_after": NO_TIME}), json!("managed"));
    } else {
        failover["decided_by"] = json!(application.team());
    }
    if application.protection == Some(Protection::Replication) {
        failover["replication"] = match text(application.lag) {
            // The loss of the replica stalls no write.
            _ if application.is_synchronous => json!({"synchronous": {"drop_after": NO_TIME}}),
            Some(lag) => json!({"asynchronous": {"lag": lag}}),
            None => json!("asynchronous"),
        };
    }
    failover
}

fn backups(application: &Application, places: &Places, guessed: &mut Vec<String>) -> Value {
    let name = application.backup_name();
    let place = places.of_backups(application);
    let keep = longer_retention(application);
    let logs_every = application.has_logs.then(|| application.log_interval.unwrap_or(GUESSED_LOG_INTERVAL));
    for (key, is_guessed) in [
        ("logs_every", application.has_logs && application.log_interval.is_none()),
        ("in", !application.sites.is_backup_site_stated || places.is_in_vault(application)),
        ("keep", keep.is_some()),
    ] {
        if is_guessed {
            guessed.push(format!("backups.{name}.{key}"));
        }
    }
    let [every, logs_every, keep] = [application.backup_interval, logs_every, keep].map(text);
    json!({name: {"every": every, "logs_every": logs_every, "keep": keep, "in": place}})
}

/// Two intervals, if the default is shorter. A monthly backup would otherwise expire before the next one is taken.
fn longer_retention(application: &Application) -> Option<Span> {
    application.backup_interval.map(|every| Span(2.0 * every.0)).filter(|keep| keep.0 > DEFAULT_RETENTION.0)
}

fn text(time: Option<Span>) -> Option<String> {
    time.map(|time| time.to_string())
}

fn block(draft: &mut Draft, name: &str, settings: &Settings, comment: &str) {
    draft.open(1, name, comment);
    for (key, value) in settings {
        draft.entry(2, key, value);
    }
}
