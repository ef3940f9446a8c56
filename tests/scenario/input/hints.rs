//! Three systems as new users first typed them. Following the hints once makes each of them run.

use super::{assert_matches, design, problems, read};
use crate::support::{MustReplace, run_mean_times};
use hadr::results::Metric;
use hadr::scenario::model::Then;
use hadr::scenario::value::{Law, Span};

/// Each edit is a part of a hint, the text that it is about, and its replacement; `@@` stands for the hint's part.
fn follow(file: &str, edits: &[(&str, &str, &str)]) {
    let mut text = file.must_replace("hadr: 1\n", "");
    let hints = problems(&text, &[]);
    for (hint, old, new) in edits {
        assert_matches(&hints, hint);
        text = text.must_replace(old, &new.replace("@@", hint));
    }
    let mut document = read(&text, &[]).unwrap_or_else(|problems| panic!("{problems}"));
    let report = run_mean_times(document.designs.remove(0));
    assert!(report.rows.iter().any(|row| row.when.starts_with("site ") && row.metric == Metric::TimeToRecover));
}

#[test]
fn erp() {
    let edits = [
        ("`primary`: remove it", "primary: dc1", ""),
        ("`witness`: move it", "witness: dc1", ""),
        ("failover: {like: always-on, witness: dc1}", "failover: always-on", "@@"),
        ("`replication`: remove it", "replication: {dc1: sync, dc2: async}", ""),
        ("`hours`: remove it", ", hours: Mon-Fri 07:00-19:00", ""),
        ("outage: dc1", "fail: dc1", "@@"),
        ("for: 2 days", "duration: 2 days", "@@"),
    ];
    follow(include_str!("../../fixtures/input/first-try/erp.yaml"), &edits);
}

#[test]
fn payments() {
    let failover = "failover: {like: aurora-global, replication: {asynchronous: {lag: 1s}}}";
    let edits = [
        ("write `in_each` instead of `in`", "{in:", "{in_each:"),
        ("`managed`: remove it", "managed: true, ", ""),
        ("write `6`", "6 per region", "6"),
        ("under `in_each` instead of `in`", "api:\n    in:", "api:\n    in_each:"),
        ("delay: 3 min", "takes: 3 min", "@@"),
        (failover, "failover: aurora-global\n    replication: async\n    lag: 1s", "@@"),
        ("enter: alb@us-east-1, fallback: alb@any", "enter: alb, prefer: us-east-1", "@@"),
        ("enter: alb@us-west-2, fallback: alb@any", "enter: alb, prefer: us-west-2", "@@"),
        ("via: {dns: {ttl: 60s}}", "dns: {ttl: 60s}", "@@"),
    ];
    follow(include_str!("../../fixtures/input/first-try/payments.yaml"), &edits);
}

#[test]
fn skype() {
    let edits = [
        ("min_available: majority", "quorum: majority", "@@"),
        ("`paired_with`: remove it", ", paired_with: fe-dub", ""),
        ("`paired_with`: remove it", ", paired_with: fe-lon", ""),
        ("failover: {like: sql-mirroring, witness: managed}", "failover: sql-mirroring, witness: true", "@@"),
        ("fe-lon or fe-dub: {members: [fe-lon, fe-dub]}", "services:", "services:\n  @@"),
        ("fallback: fe-dub", "backup: fe-dub", "@@"),
        ("fallback: fe-lon", "backup: fe-lon", "@@"),
    ];
    follow(include_str!("../../fixtures/input/first-try/skype.yaml"), &edits);
}

/// The result is an active/passive pair of pools, a pool that needs two of its three servers, and an asynchronous replica.
#[test]
fn misplaced_keys_lead_to_the_design_that_was_meant() {
    let mut text = include_str!("../../fixtures/bad/misplaced.yaml").must_replace("hadr: 1\n", "");
    let hints = problems(&text, &[]);
    for (old, hint, new) in [
        (
            "in_each: [main, dr], instances: {main: 3, dr: 2}",
            "in_each: {main: {instances: 3}, dr: {instances: 2}}",
            "@@",
        ),
        ("quorum: majority", "min_available: majority", "@@"),
        ("replication: {lag: 1 s}", "failover: {replication: {asynchronous: {lag: 1 s}}}", "@@"),
        (", restore: 250 MB/s}}", "data: {size: 1 TB, throughput: 250 MB/s}", "}}, @@"),
        ("replicas: {main: 2, dr: 1}", "instances: {main: 2, dr: 1}", "@@"),
    ] {
        assert_matches(&hints, &format!("`{hint}`"));
        text = text.must_replace(old, &new.replace("@@", hint));
    }
    let services = read(&text, &[]).unwrap_or_else(|problems| panic!("{problems}")).designs.remove(0).scenario.services;
    assert_eq!(["web@main", "web@dr"].map(|name| services[name].stated_count()), [3, 2]);
    assert!(services["pool"].failover.is_none() && services["pool"].min_available == 2);
    assert_eq!(services["files"].data.as_ref().map(|data| data.throughput.0), Some(250e6));
    assert_eq!(&*services["cache"].places[0], "main");
}

#[test]
fn a_key_of_failover_does_not_idle_a_pool() {
    for key in ["decided_by: on-call", "failback: immediate", "detect: 9 s", "automatic: never", "start_with: 2"] {
        let help = problems(&format!("services: {{web: {{instances: 3, {key}}}}}"), &[]);
        assert_matches(&help, "remove it if all instances serve");
        assert!(!help.contains("`failover: "), "{help}");
    }
    let variant = "services: {web: {instances: 3}}\nwhat_if: {v: {services: {web: {quorum: most}}}}";
    assert_matches(&problems(variant, &[]), "state how many must work as `min_available`");
}

#[test]
fn a_help_keeps_what_is_written_or_inherited() {
    let contradiction = "services: {db: {instances: 3, failover: {replication: sync, lag: 1 s}}}";
    assert_matches(&problems(contradiction, &[]), "`replication.asynchronous.lag`, but not with this value");
    let heir = "services: {a: {data: {size: 9 TB, throughput: 1 MB/s}}, b: {like: a, throughput: 5 MB/s}}";
    assert_matches(&problems(heir, &[]), "`data: {throughput: 5 MB/s}`");
    let own = "places: [b, a]\nservices: {web: {in_each: {b: {start: 1 min}, a: {}}, instances: {b: 2, a: 0}}}";
    assert_matches(&problems(own, &[]), "`in_each: {b: {start: 1 min, instances: 2}}`");
}

#[test]
fn a_help_uses_the_names_and_units_of_the_file() {
    assert_matches(&problems("places: [main, dr]\nservices: {web: {}}", &[]), "`in: main` or `in: [main, dr]`");
    assert_matches(&problems("services: {db: {}, shop: {needs: db}}", &[]), "enter: shop}");
    let rated = "services: {web: {overload: refuse}}\nusers: {apps: {rate: 5 jobs/s, enter: web}}";
    assert_matches(&problems(rated, &[]), "`capacity_each: 500 jobs/s`");
}

#[test]
fn a_conversion_of_units_is_stated_for_its_caller() {
    let text = "services: {web: {needs: db}, db: {capacity_each: 50 calls/s}}\nusers: {staff: {count: 1, enter: web}}";
    let conversion = quoted(text).pop().unwrap();
    design(&text.must_replace("needs: db", &format!("needs: {{{conversion}}}")), &[]);
    // Users have no `load` on their entry.
    assert!(!problems(&text.must_replace("enter: web", "enter: db"), &[]).contains("load: "));
}

#[test]
fn other_keys_point_to_their_equivalent() {
    for (keys, expected) in [
        ("instances: 3, failover: {product: patroni}", "`like: patroni`"),
        ("failover: {witness: true}", "`managed`"),
        ("failover: oracle-rac", "docs/products.md*`{like: active-passive, takes: 1 min}`"),
        ("repair: 4h", "`mttr: 4h`"),
        ("cost: $5/h", "`cost_each: $5/h`"),
        ("members: [db], cost_each: $5/h", "`cost_each` has no effect"),
        ("failures: {mtbf: 1y}", "`NAME: {mtbf: 1y}`"),
    ] {
        assert_matches(&problems(&format!("services: {{db: {{}}, web: {{{keys}}}}}"), &[]), expected);
    }
    let text = "places: {a: 3}\nservices: {node: {}, web: {runs_on: node, instances: each, failover: keepalived}}";
    assert_matches(&problems(text, &[]), "Error*`{zones: 3}`");
}

/// The texts in backticks in the help of the only problem.
fn quoted(text: &str) -> Vec<String> {
    let found = read(text, &[]).map_or_else(|problems| problems, |document| document.warnings);
    let [problem] = found.iter().collect::<Vec<_>>()[..] else { panic!("{found}") };
    problem.help.split('`').skip(1).step_by(2).map(String::from).collect()
}

/// Two unrelated primaries would need no promotion.
#[test]
fn a_managed_service_that_fails_over_becomes_one_group() {
    for key in ["in", "in_each"] {
        let keys = format!("sla: 99.99%, {key}: [a, b]");
        let text = format!(
            "places: [a, b]\nusers: {{staff: {{count: 1, enter: sql@any}}}}\nservices:
  sql: {{{keys}, failover: {{like: rds-multi-az, promotion: 40 s}}}}"
        );
        // Users who fall back between separate databases get a warning of their own.
        let without_fallback = text.must_replace("enter: sql@any", "in: a, enter: sql");
        let [member, _, _, members] = &quoted(&without_fallback)[..] else { panic!("{text}") };
        let text = format!("{}\n  {member}", text.must_replace(&keys, members));
        let report = run_mean_times(read(&text, &[]).expect("a valid scenario").designs.remove(0));
        assert_eq!(report.failure("site a").unwrap().recovery_time("staff"), Some(40.0));
    }
}

#[test]
fn an_optional_dependency_joins_the_required_ones() {
    let text =
        "services: {db: {}, cache: {}, web: {needs: [db], optional: cache}}\nusers: {staff: {count: 1, enter: web}}";
    let text = text.must_replace("needs: [db], optional: cache", &quoted(text)[1]);
    let needs = &design(&text, &[]).scenario.services["web"].needs;
    assert_eq!((needs["db"].then, needs["cache"].then), (None, Some(Then::Limited)));
}

#[test]
fn the_restore_time_of_a_backup_moves_to_the_service() {
    let text =
        "services: {db: {backups: {b: {every: 1 day, restore_time: 6 h}}}}\nusers: {staff: {count: 1, enter: db}}";
    let text = text.must_replace(", restore_time: 6 h}}", &format!("}}}}, {}", quoted(text)[0]));
    let service = &design(&format!("{text}\nincidents: {{attack: {{corrupt: db}}}}"), &[]).scenario.services["db"];
    assert_eq!(service.restore.as_ref().map(|restore| &restore.duration), Some(&Law::Fixed(Span(21_600.0))));
    assert_eq!(service.backups["b"].duration, Span(0.0));
}

#[test]
fn an_unreadable_value_gives_one_error() {
    let text = "places: [a, b]\nlinks: {wan: {between: [a, b], bandwidth: 1 Gbit/s}}
services:
  web:
    in: a
    capacity_each: 9 rps
    start: {lognormal: {median: 1 min, mean: 2 min}}
    needs: {db: {load: 4 calls per user}}
  db:
    in: [a, b]
    capacity_each: 99 calls
    failover: {witness: managed, replication: async, write_rate: 1 MB/s, read_from: all}
users: {staff: {rate: 5 rps, writes: 10%, enter: web}}";
    design(text, &[]);
    for value in ["1 Gbit/s", "2 min", "4 calls per user", "5 rps", "10%"] {
        let found = problems(&text.must_replace(value, "?x"), &[]);
        assert!(found.lines().count() == 1 && found.contains("`?x`"), "{value}: {found}");
    }
}

#[test]
fn a_variant_can_replace_a_key_as_the_help_says() {
    for (changes, key) in
        [("services: {web: {capacities: 5 users}}", "capacities"), ("users: {staff: {split: {web: 1}}}", "split")]
    {
        let text = format!(
            "services: {{web: {{capacity_each: 5 users}}}}\nusers: {{staff: {{count: 1, enter: web}}}}
what_if: {{v: {{{changes}}}}}"
        );
        design(&text.must_replace(key, &format!("{}, {key}", quoted(&text)[0])), &[]);
    }
}

#[test]
fn a_value_without_its_key_gets_a_form_that_is_valid() {
    let scenario = |failover: &str| {
        format!(
            "services: {{db: {{instances: 3, failover: {{{failover}}}}}}}\nusers: {{staff: {{count: 1, enter: db}}}}"
        )
    };
    for (key, value, meant) in [("detect", "20 s", "{noticed_after: 20 s}"), ("standby", "90%", "{warm: 90%}")] {
        assert_eq!(quoted(&scenario(&format!("{key}: {value}"))), [meant]);
        design(&scenario(&format!("{key}: {meant}")), &[]);
    }
    assert!(quoted(&scenario("detect: gossip")).iter().any(|word| word == "heartbeat"));
}

#[test]
fn an_unknown_product_suggests_those_with_its_words() {
    for (name, meant) in [("sql-server", "`always-on`"), ("rds", "`rds-multi-az`"), ("MySQL", "`group-replication`")] {
        let text = format!("hadr: 1\nservices:\n  db:\n    instances: 3\n    failover: {name}\n");
        let Err(problems) = crate::support::try_read(&text, &[]) else { panic!("`{name}` is valid") };
        let message = problems.render(false);
        assert!(message.contains("did you mean") && message.contains(meant) && !message.contains("kafka"), "{message}");
    }
}

#[test]
fn a_key_is_not_sent_to_a_namesake_with_another_meaning() {
    let text = "
services:
  esxi: {instances: 3, capacity_each: 512 GB, reschedule: vmware-ha}
  web: {runs_on: esxi, instances: 2, size: 48 GB, balance: round_robin}
users: {staff: {count: 500, enter: web}}
runbooks: {grow: {when: {lost: web}, steps: [{scale: web, to: 8}]}}";
    let help = problems(text, &[]);
    for meant in ["`size_each: 48 GB`", "equal weights in a `split`", "`standby: cold`"] {
        assert_matches(&help, meant);
    }
    for namesake in ["`data: {", "`failover`", "`repoint: {"] {
        assert!(!help.contains(namesake), "{help}");
    }
    let (followed, _) = text.split_once("runbooks").unwrap();
    design(&followed.must_replace("size: 48 GB, balance: round_robin", "size_each: 48 GB"), &[]);
}

#[test]
fn a_guest_on_one_host_is_pointed_to_its_placement() {
    let text = "
services: {esxi: {instances: 3, reschedule: vmware-ha}, web: {runs_on: esxi/1}}
users: {staff: {count: 500, enter: web}}";
    assert_matches(&problems(text, &[]), "`placement: {hosts: [esxi/1]}`");
    design(&text.must_replace("esxi/1", "esxi, placement: {hosts: [esxi/1]}"), &[]);
}

#[test]
fn the_size_of_a_service_is_its_data_or_its_instances() {
    for (size, meant) in
        [("8 TB", "`data: {size: 8 TB, throughput: 200 MB/s}`, with your own `throughput`"), ("8", "`instances: 8`")]
    {
        let text = format!("services: {{db: {{size: {size}}}}}\nusers: {{staff: {{count: 1, enter: db}}}}");
        assert_matches(&problems(&text, &[]), meant);
    }
}
