//! A command that shows a part of a study computes only that part, and shows the same as from the whole.

use crate::support::{argument, assert_says, hadr_in, temp_dir};
use std::fs;
use std::path::Path;

/// The standard output of a command, and the instants that it has simulated.
struct Counted {
    text: String,
    instants: u64,
}

#[track_caller]
fn count(directory: &Path, line: &str) -> Counted {
    let outcome = hadr_in(directory, &format!("{line} --count-instants")).exits_with_any(&[0, 4]);
    let instants = outcome.stderr.lines().find_map(|line| line.strip_prefix("instants: ")).expect("a count");
    Counted { instants: instants.parse().unwrap(), text: outcome.stdout }
}

/// The dba is called in at night, so the site misses its RTO only from another start than the usual one.
const SHOP: &str = "
hadr: 1
places: [east, west]
services:
  web: {in: [east, west], instances: 4, capacity_each: 1000 users, needs: db}
  db: {in: [east, west], failover: {decided_by: dba}}
people: {dba: {notice: 2 min, decide: 3 min, hours: Mon-Fri 08:00-18:00, call_in: 1 h}}
users: {staff: {count: 1000, enter: web}}
objectives:
  back: {rto: {at_most: 30 min, after: [site, instance]}}
  uptime: {availability: 99%}
";

#[cfg(feature = "charts")]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_chart_of_one_failure_is_that_of_the_whole_study() {
    let directory = temp_dir();
    let directory = directory.path();
    fs::write(directory.join("shop.yaml"), SHOP).unwrap();
    let whole = count(directory, "run shop.yaml -o whole.json");
    let picture = |name: &str| fs::read_to_string(directory.join(name)).unwrap();
    for chart in ["timeline", "load", "failure"] {
        for when in ["site east", "east", "web/1"] {
            count(directory, &format!("chart whole.json {chart} --when '{when}' -o whole.svg"));
            let alone = count(directory, &format!("chart shop.yaml {chart} --when '{when}' -o alone.svg"));
            assert_eq!(picture("alone.svg"), picture("whole.svg"), "{chart} of {when}");
            // Only a timeline says that another failure misses the RTO, and so studies the others too.
            let names_miss = when != "web/1" || chart == "timeline";
            assert_eq!(picture("alone.svg").contains("“back”"), names_miss, "{chart} of {when}");
            assert!(3 * alone.instants < whole.instants, "{when}: {} of {}", alone.instants, whole.instants);
        }
    }
    let unknown = hadr_in(directory, "chart shop.yaml load --when eest -o alone.svg").exits(2);
    assert_says(&unknown.stderr, &["no failure is named"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_plan_of_a_named_failure_studies_no_other() {
    let directory = temp_dir();
    let directory = directory.path();
    fs::write(directory.join("shop.yaml"), SHOP).unwrap();
    let named = count(directory, "plan shop.yaml --when 'site east'");
    assert_says(&named.text, &["Recovery plan: site east", "FAIL"]);
    assert_eq!(count(directory, "plan shop.yaml --when east").text, named.text);

    // Incidents that play no part in it add no work.
    let incidents = "incidents: {a: {crash: web/2}, b: {crash: db/1}, c: {outage: west, for: 3 h}}\n";
    fs::write(directory.join("shop.yaml"), format!("{SHOP}{incidents}")).unwrap();
    assert_eq!(count(directory, "plan shop.yaml --when 'site east'").instants, named.instants);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_fit_studies_failures_only_for_an_output_that_has_them() {
    let directory = temp_dir();
    let directory = directory.path();
    fs::write(directory.join("log.csv"), "start,minutes\n2024-01-01 09:00,30\n2024-12-31 17:00,90").unwrap();
    let fit = format!("fit {} log.csv", argument("scenarios/one-pool.yaml"));
    let summary = count(directory, &fit);
    let whole = count(directory, &format!("{fit} -o whole.json"));
    assert_eq!(summary.text, whole.text);
    assert!(summary.instants < whole.instants);
}
