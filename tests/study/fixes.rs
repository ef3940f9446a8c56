//! The search for a change that meets a missed objective.

use crate::support::{MustReplace, assert_says, files, model, read_text, sample_size};
use hadr::results::Held;
use hadr::results::explanation::{ExplainedObjective, Fix};
use hadr::{Event, Inquiry, Model, Study, view};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock};

/// Two of three servers carry 1,000 users at 125 %, and three of four at 83 %.
const POOL: &str = "\
hadr: 1
services:
  web: {instances: 3, capacity_each: 400 users, cost_each: $100/month}
users: {staff: {count: 1000, enter: web}}
objectives: {headroom: {utilization: 90%}}
";

/// The back end is down until its repair.
const SINGLE: &str = "\
hadr: 1
services:
  web: {instances: 2, needs: orders}
  orders: {mttr: 4 h}
users: {staff: {count: 1000, enter: web}}
objectives: {back: {rto: 5 min}}
";

/// Restoring either application takes one of two people 4 h.
const ESTATE: &str = "\
hadr: 1
places: [prod, dr]
people: {team: {count: 2}}
services:
  mail: {in: prod, backups: {offsite: {every: 1 day, in: dr}}, restore: {to: dr, duration: 4 h, decided_by: team}}
  ledger: {like: mail}
users: {writers: {count: 10, enter: mail}, clerks: {count: 10, enter: ledger}}
objectives:
  kept: {rpo: 1 min, after: disaster, of: ledger}
  back: {rto: 3 h, after: disaster, of: ledger}
";

/// Each file says why it fails, and has a line `# fix of OBJECTIVE: SETTING; SETTING` for each objective.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_weakness_gets_its_fix_and_the_diff_passes_sampled() {
    let paths = files("tests/fixtures/fixes", ".yaml");
    assert!(paths.len() > 10);
    for text in paths.iter().step_by(sample_size(3, 1)).map(read_text) {
        let expected: Vec<_> =
            text.lines().filter_map(|line| line.strip_prefix("# fix of ")?.split_once(": ")).collect();
        assert!(!expected.is_empty(), "{text}");
        for (objective, settings) in expected {
            assert_fix(&text, "", objective, settings);
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn shipped_designs_get_their_fix_without_the_help_of_variants_sampled() {
    let cases = [
        ("daily-peak", "headroom", "services.web.instances=4"),
        ("shared-database", "headroom", "services.cache.instances=2"),
        ("dr-strategies", "orders kept", "services.orders.copies.west={in: west}"),
        ("ledger-three-sites", "merchants can pay", "links.bypass={between: [trondheim, bergen], latency: 6 ms}"),
        ("cloud-portal", "a region is lost", "people.on-call.hours=null; people.on-call.call_in=null"),
        ("kubernetes-three-zones", "open again in a minute", "services.shop.instances=14"),
        ("hospital", "the six are back", "services.mains.in=[basement, room-1]"),
        ("bad-release", "four nines", "bad_releases.new version.rollout={instances: 1, every: 10 min}"),
        (
            "active-passive",
            "four and a half nines",
            "places.site={}; places.site-2={}; services.server.in=[site, site-2]",
        ),
    ];
    for (name, objective, settings) in &cases[..sample_size(2, cases.len())] {
        assert_fix(&read_text(format!("scenarios/{name}.yaml")), "", objective, settings);
    }
}

#[test]
fn the_fix_of_a_variant_edits_that_variant() {
    let text = format!("{POOL}what_if:\n  busy: {{users: {{staff: {{count: 1400}}}}}}\n");
    let fix = assert_fix(&text, "busy", "headroom", "services.web.instances=5");
    assert_eq!(fix.diff.iter().map(|hunk| hunk.line).collect::<Vec<_>>(), [7]);
    assert_eq!(fix.added_cost.map(f64::round), Some(2.0 * 1200.0));
}

#[test]
fn the_cheapest_variant_that_passes_comes_first() {
    let variant = |count: u32| format!("  n{count}: {{services: {{web: {{instances: {count}}}}}}}\n");
    let text = format!("{POOL}what_if:\n{}", [12, 2, 6].map(variant).concat());
    let fixes = explain(&model(&text), "headroom").fixes;
    assert_eq!(fixes[0].variant.as_deref(), Some("n6"));
    assert_eq!(fixes[1].changes, ["run 4 instances of web instead of 3"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_variant_that_asks_less_is_no_fix() {
    let cases = [
        (POOL, "headroom", "{users: {staff: {count: 100}}}"),
        (POOL, "headroom", "{study: {demand: 50%}}"),
        (SINGLE, "back", "{objectives: {back: {rto: 9 days}}}"),
        (SINGLE, "back", "{services: {orders: {mttr: 1 s}}}"),
        (SINGLE, "back", "{services: {orders: {mttr: null, failures: {}}}}"),
    ];
    for (text, objective, variant) in cases {
        let model = model(&format!("{text}what_if: {{easier: {variant}}}"));
        assert_eq!(judge(&model.variant("easier").unwrap(), objective).verdict, Held::Met, "{variant}");
        assert_eq!(explain(&model, objective).fixes[0].variant, None, "{variant}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_change_that_loses_a_pass_or_overloads_a_pool_is_no_fix() {
    let standby = "what_if: {pair: {services: {orders: {instances: 2, failover: patroni}}}}";
    let first_variant = |text: &str| explain(&model(text), "back").fixes[0].variant.clone();
    let text = format!("{SINGLE}{standby}");
    assert_eq!(first_variant(&text).as_deref(), Some("pair"));
    // Patroni replicates asynchronously.
    assert_eq!(first_variant(&text.must_replace("{back:", "{kept: {rpo: {at_most: 0 s, of: orders}}, back:")), None);
    assert_eq!(first_variant(&text.must_replace("patroni", "patroni, capacity_each: 900 users")), None);
}

/// The operator takes 15 min to promote the copy, and Patroni about 30 s to promote a member.
const REMOTE_COPY: &str = "\
hadr: 1
places: [west, east]
services:
  orders: {in: west, instances: 2, failover: {like: patroni, voters: managed}, copies: {remote: {in: east, lag: 5 s}}}
users: {staff: {count: 10, enter: orders}}
objectives:
  back: {rto: 10 min, after: disaster}
  kept: {rpo: 1 min, after: disaster}
";

fn fix_without_copy(text: &str) -> Option<Fix> {
    let mut fixes = explain(&model(text), "back").fixes.into_iter();
    fixes.find(|fix| fix.changes.concat().contains("in place of its copy"))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_copy_that_becomes_a_member_keeps_its_lag_and_its_promotion_time() {
    // The 95th percentile of the uniform lag is 7.8 s.
    for (lag, loss) in [("5 s", 5.0), ("{uniform: [4 s, 8 s]}", 7.8)] {
        let text = REMOTE_COPY.must_replace("5 s", lag) + "assume: {promotion: 4 min}";
        let fix = fix_without_copy(&text).unwrap();
        let value = |name: &str| fix.objectives.iter().find(|verdict| verdict.name == name).unwrap().value;
        assert!((value("kept") - loss).abs() <= 0.2, "{fix:#?}");
        // The lease expires after 20 to 30 s, the next poll follows within 10 s, and the status check takes 2 s.
        assert!((260.0..=282.0).contains(&value("back")), "{fix:#?}");
    }
    let guessed = fix_without_copy(&format!("{REMOTE_COPY}assume: {{promotion: 4 min}}\nguessed: [assume.promotion]"));
    assert_says(&format!("{:?}", guessed.unwrap().settings), &["as for its copy"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_member_is_added_to_shed_what_the_file_states_for_a_copy() {
    let runbook = "runbooks: {dr: {when: {lost: orders}, steps: [{fail_over: orders, duration: 20 min}]}}";
    for text in [
        // Patroni promotes no replica that lags by over 10 s.
        REMOTE_COPY.must_replace("5 s", "40 s"),
        format!("{REMOTE_COPY}assume: {{promotion: 2 h}}"),
        REMOTE_COPY.must_replace("5 s", "5 s, promoted_by: dr") + runbook,
        REMOTE_COPY.to_owned() + runbook,
        // The copy is in a third zone, and the second is free for a member.
        REMOTE_COPY
            .must_replace("[west, east]", "{city: {zones: [west, north, east]}}")
            .must_replace("10 min, after: disaster", "10 min, after: zone")
            + "assume: {promotion: 2 h}",
    ] {
        for fix in explain(&model(&text), "back").fixes {
            let change = fix.changes.concat();
            assert!(!change.contains("in place of its copy") && !change.contains("across"), "{text}\n{fix:#?}");
        }
    }
}

/// Whichever replica serves in `east` is as far behind as the file says, and takes as long to promote.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_cluster_that_is_spread_over_sites_gets_the_times_of_its_copy() {
    let is_spread = |fix: &Fix| fix.changes.concat().contains("across west and east");
    let patroni = "instances: 2, failover: {like: patroni, voters: managed}";
    for cluster in [patroni, "instances: 3, failover: orchestrator"] {
        let text = REMOTE_COPY.must_replace(patroni, cluster);
        for fix in explain(&model(&format!("{text}assume: {{promotion: 12 min}}")), "back").fixes {
            assert!(fix.is_requirement, "{fix:#?}");
        }
        for fix in explain(&model(&text.must_replace("5 s", "2 min")), "kept").fixes {
            assert!(!is_spread(&fix), "{fix:#?}");
        }
    }

    // Two copies cannot become one member, so the cluster is spread.
    let text = REMOTE_COPY.must_replace("lag: 5 s}", "lag: 5 s}, reports: {in: east, lag: 8 s}");
    let fixes = explain(&model(&format!("{text}assume: {{promotion: 4 min}}")), "back").fixes;
    let fix = fixes.into_iter().find(is_spread).unwrap();
    let value = |name: &str| fix.objectives.iter().find(|verdict| verdict.name == name).unwrap().value;
    assert!((value("kept") - 8.0).abs() <= 0.2, "{fix:#?}");
    assert!((260.0..=282.0).contains(&value("back")), "{fix:#?}");

    let synchronous = REMOTE_COPY.must_replace("patroni", "patroni, replication: synchronous");
    let fix = explain(&model(&synchronous), "back").fixes.into_iter().find(is_spread).unwrap();
    assert_says(&fix.caveats.concat(), &["a member is synchronous"]);
}

#[test]
fn a_back_end_is_not_duplicated_without_failover() {
    let mirror = "services.orders.instances=2; services.orders.failover.replication=synchronous; \
                  services.witness={}; services.orders.failover.witness=witness";
    assert_fix(SINGLE, "", "back", mirror);
    assert_fix(&SINGLE.must_replace("4 h", "4 h, stateful: false"), "", "back", "services.orders.instances=2");
}

#[test]
fn a_fix_leaves_the_services_that_are_like_its_own() {
    let text = POOL.must_replace("\nusers:", "\n  api: {like: web}\nusers:");
    let fix = assert_fix(&text, "", "headroom", "services.web.instances=4; services.api.instances=3");
    assert_eq!(fix.inventory.servers, 7);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_new_copy_keeps_the_work_of_its_team_and_names_what_it_assumes() {
    let copy = |name: &str| {
        format!(
            "services.{name}.copies.dr={{in: dr, promoted_by: team}}; services.{name}.failover.decided_by=team; \
             services.{name}.failover.promotion.cross_site=4 h"
        )
    };
    let heir = assert_fix(ESTATE, "", "kept", &copy("ledger"));
    assert_says(&heir.caveats.concat(), &["4 h of work by team", "`copies.dr.lag: 1 s` of ledger"]);
    // 15 min to notice and decide, and the promotion.
    let back = heir.objectives.iter().find(|verdict| verdict.name == "back").unwrap();
    assert!((back.value / 3600.0 - 4.25).abs() < 0.05, "{back:?}");

    let confined = copy("mail") + "; services.ledger.copies=null; services.ledger.failover=null";
    let parent = assert_fix(&ESTATE.must_replace("of: ledger}\n  back", "of: mail}\n  back"), "", "kept", &confined);
    assert_eq!(parent.inventory.servers, heir.inventory.servers);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn shorter_work_is_a_requirement_of_the_service_that_misses() {
    let fix = assert_fix(
        ESTATE,
        "",
        "back",
        r#"services.ledger.restore.duration=2 h; guessed."services.ledger.restore.duration".was=4 h"#,
    );
    assert_eq!(fix.requirements, ["`services.ledger.restore.duration: 2 h` instead of 4 h"]);
    // No restore is that fast.
    let fixes = explain(&model(&ESTATE.must_replace("rto: 3 h", "rto: 40 min")), "back").fixes;
    assert_says(&fixes[0].changes.concat(), &["add a copy of ledger"]);
    assert_says(&fixes[0].requirements.concat(), &["cross_site: 20 min` instead of the 4 h of work by team"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_setting_comes_before_a_site_and_a_server_before_larger_ones() {
    let fixes = |name: &str, objective: &str| {
        explain(&model(&read_text(format!("tests/fixtures/fixes/{name}.yaml"))), objective).fixes
    };
    let quorum = fixes("two-plus-one", "back");
    assert_eq!(quorum[0].settings[0].to_string(), "services.db.failover.forced_by=on-call");
    assert_says(&quorum[1].changes.concat(), &["tiebreaker"]);
    let pool = fixes("front-ends", "headroom");
    assert_eq!(pool[0].changes, ["run 4 instances of pool instead of 3"]);
    assert_says(&pool[1].requirements.concat(), &["capacity_each"]);
}

/// The busiest server has 7 of 12 partitions, and 4,083 users at 85 % need 4,804. With 5,000 users, an even split gives
/// 2,500 of 3,000.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_capacity_has_two_digits_and_an_even_split_can_suffice() {
    let text = read_text("tests/fixtures/fixes/uneven-halves.yaml");
    let fixes = explain(&model(&text), "headroom").fixes;
    assert_eq!(fixes.len(), 2, "{fixes:?}");
    assert_eq!(fixes[0].inventory.servers, 7);
    assert_eq!(fixes[1].requirements, ["`services.mail.capacity_each: 4900 users` instead of 3000 users"]);
    let fewer = text.must_replace("count: 7000", "count: 5000");
    assert_fix(&fewer, "", "headroom", "services.mail.failover.partitions.balance=always");
}

/// Lisbon has three of five members, or four of seven, and with them the quorum. The busiest survivor in one site has
/// 4 of the 10 partitions with six members (90 %), and 3 with eight (68 %).
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_count_that_loses_the_quorum_gives_way_to_the_next() {
    let text = read_text("tests/fixtures/fixes/even-members.yaml");
    assert_fix(&text, "", "headroom", "services.mailbox.instances=6");
    // The RTO is met today only if the servers that are left serve all users.
    let text = text.must_replace("4000 users", "4000 users\n    overload: serve");
    let judged = format!("{text}  back: {{rto: 5 min, after: site}}\n");
    assert_fix(&judged, "", "headroom", "services.mailbox.instances=6");
    assert_fix(
        &judged.must_replace("utilization: 90%", "utilization: 80%"),
        "",
        "headroom",
        "services.mailbox.instances=8",
    );
}

/// The decision takes 30 min and erp 2 h, which leaves 3.5 h for the directory.
#[test]
fn the_copy_is_of_the_dependency_on_the_critical_path() {
    let text = "\
hadr: 1
places: [main, dr]
people: {ops: {count: 4, notice: 10 min, decide: 20 min}}
services:
  ad: {in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 5 h, decided_by: ops}}
  erp: {like: ad, needs: ad, restore: {duration: 2 h}}
users: {clerks: {count: 200, enter: erp}}
objectives: {back: {rto: 6 h, of: erp, after: disaster}}
";
    let fixes = explain(&model(text), "back").fixes;
    let changes: Vec<String> = fixes.into_iter().flat_map(|fix| fix.changes).collect();
    assert_eq!(changes, ["add a copy of ad in dr, which ops promotes"]);
}

#[test]
fn all_reasons_are_out_before_the_search_begins() {
    let model = model(&POOL.must_replace("{headroom:", "{tight: {utilization: 70%}, headroom:"));
    // The text of each event; none for a simulation of the search.
    let events = Mutex::new(Vec::new());
    let study = Study::new(&model).threads(1).on_event(|event| match event {
        Event::Explanation(so_far) => events.lock().unwrap().push(Some(view::explanation(so_far, false))),
        Event::FixSearch { .. } => events.lock().unwrap().push(None),
        _ => {}
    });
    let whole = view::explanation(&study.explain(&Inquiry::default()).unwrap(), false);
    let events = events.lock().unwrap();
    let first = events[0].as_ref().unwrap();
    assert_eq!((first.matches("FAIL").count(), first.contains("help:")), (2, false), "{first}");
    assert!(events[1].is_none() && events.iter().flatten().all(|text| whole.starts_with(text.as_str())));
    assert_says(&whole, &["help: for `tight`, run 5 instances", "help: for `headroom`, run 4 instances"]);
}

#[test]
fn pods_grow_with_their_hosts() {
    // Three pods must survive, and each fills a node.
    let text =
        POOL.must_replace("  web: {", "  node: {instances: 3, capacity_each: 1 instances}\n  web: {runs_on: node, ");
    let of_pods = text.must_replace("90%", "90%, of: web");
    assert_fix(&of_pods, "", "headroom", "services.web.instances=4; services.node.instances=4");
    // Without `of`, the limit holds for the nodes too: four pods fill 80% of the five that a failure leaves.
    let moving = text.must_replace("1 instances}", "1 instances, reschedule: kubernetes}");
    assert_fix(&moving, "", "headroom", "services.web.instances=4; services.node.instances=6");
}

#[test]
fn an_assumed_time_is_a_requirement_to_be_measured() {
    // The restore is assumed to take 4 h, after 15 min for the operator.
    let text = SINGLE.must_replace("mttr: 4 h", "backups: {nightly: {every: 1 day}}");
    let text = text.must_replace("5 min", "3.5 h, after: data, accepts: undetected_corruption")
        + "incidents: {attack: {corrupt: orders}}\n";
    let fix = assert_fix(
        &text,
        "",
        "back",
        r#"services.orders.restore.duration=3 h; guessed."services.orders.restore.duration".was=4 h"#,
    );
    assert_eq!((fix.changes.len(), fix.requirements.len()), (0, 1));
    assert_says(&fix.caveats.concat(), &["only assumed"]);
}

/// The corruption is noticed after 4 h, so no restore meets the limit if the clock starts before that.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_change_that_leaves_an_open_question_is_proposed_if_nothing_else_passes() {
    let text = SINGLE.must_replace("mttr: 4 h", "backups: {nightly: {every: 1 day}}");
    let text = text.must_replace("5 min", "3.5 h, after: data") + "incidents: {attack: {corrupt: orders}}\n";
    let fix = explain(&model(&text), "back").fixes.remove(0);
    assert_eq!(fix.settings[0].to_string(), "services.orders.restore.duration=3 h");
    assert_eq!(fix.objectives[0].verdict, Held::Undecided);
    assert_says(&fix.caveats.concat(), &["open question: the clock starts when a corruption is noticed"]);
    let explanation = Study::new(&model(&text)).threads(1).explain(&Inquiry::default().objective("back")).unwrap();
    assert_says(&hadr::view::explanation(&explanation, false), &["help: it is INCONCLUSIVE with"]);
}

#[test]
fn nothing_is_proposed_where_only_a_premise_could_change() {
    let provider = model(&SINGLE.must_replace("mttr: 4 h", "sla: 99.9%, mttr: 10 min"));
    let explained = explain(&provider, "back");
    assert!(explained.searched && explained.fixes.is_empty(), "{:?}", explained.fixes);
}

/// The principal is alone for 1 h. An operator takes 15 min, and the front ends tolerate 30.
#[test]
fn a_principal_without_quorum_gets_an_operator_and_the_incident_stays() {
    let mirror = Model::load("scenarios/sql-mirror.yaml").unwrap();
    let fix = explain(&mirror, "never without full service").fixes.remove(0);
    let settings: Vec<String> = fix.settings.iter().map(ToString::to_string).collect();
    assert_eq!(settings, ["services.sql.failover.forced_by=on-call"]);
}

pub(super) fn explain(model: &Model, objective: &str) -> ExplainedObjective {
    let mut explanation = Study::new(model).threads(1).explain(&Inquiry::default().objective(objective)).unwrap();
    explanation.objectives.remove(0)
}

/// Each search runs once, since some fixtures are also the subject of a test of their own.
fn first_fix(text: &str, variant: &str, objective: &str) -> Option<Fix> {
    type Search = Arc<OnceLock<Option<Fix>>>;
    static SEARCHES: Mutex<BTreeMap<[String; 3], Search>> = Mutex::new(BTreeMap::new());
    let key = [text, variant, objective].map(String::from);
    let search = Arc::clone(SEARCHES.lock().unwrap().entry(key).or_default());
    search.get_or_init(|| explain(&model(text).variant(variant).unwrap(), objective).fixes.into_iter().next()).clone()
}

/// Checks the settings of the first fix, and that the text with its diff meets the objective. A fix without a margin
/// leaves questions on default times, which it must announce, and which are then confirmed.
#[track_caller]
pub(super) fn assert_fix(text: &str, variant: &str, objective: &str, expected: &str) -> Fix {
    let fix = first_fix(text, variant, objective).unwrap_or_else(|| panic!("no fix of {objective} in:\n{text}"));
    let settings: BTreeSet<String> = fix.settings.iter().map(ToString::to_string).collect();
    assert_eq!(settings, expected.split("; ").map(String::from).collect(), "{text}");

    let mut lines: Vec<String> = text.lines().map(String::from).collect();
    for hunk in fix.diff.iter().rev() {
        let start = hunk.line - 1;
        let removed: Vec<String> = lines.splice(start..start + hunk.removed.len(), hunk.added.clone()).collect();
        assert_eq!(removed, hunk.removed);
    }
    let edited = lines.join("\n");
    let mut fixed = model(&edited).variant(variant).unwrap();
    let mut judged = judge(&fixed, objective);
    if judged.verdict == Held::Undecided {
        assert!(fix.objectives.iter().any(|one| one.name == objective && one.verdict == Held::Undecided), "{edited}");
        for question in judged.open_questions() {
            assert_eq!(question.kind, "assumed_time", "{edited}");
            fixed = fixed.set(&question.answers[0].path, &question.answers[0].value).unwrap();
        }
        judged = judge(&fixed, objective);
    }
    assert_eq!(judged.verdict, Held::Met, "{edited}");
    fix
}

fn judge(model: &Model, objective: &str) -> hadr::results::Verdict {
    let run = |study: Study| {
        study.threads(1).run().unwrap().objectives.into_iter().find(|one| one.name == objective).unwrap()
    };
    let verdict = run(Study::new(model).without_annual_estimate());
    if verdict.is_annual() { run(Study::new(model)) } else { verdict }
}

/// Nobody has restored the canteen, so the time of its restore is no fact.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_restore_of_a_first_backup_is_a_guess_and_work_for_the_team() {
    let text = crate::support::hadr("explain tests/fixtures/import/lists/no-backup.csv Canteen").stdout;
    assert_says(&text, &["the restore of Canteen is guessed to need 3 h of work by team", "as for another service"]);
}
