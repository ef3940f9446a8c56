//! The recovery time of a service, against that of users in its place who need only it and have no fallback.

use super::designs::{Options, draw};
use super::fault::{Outcome, Stop, differs, require};
use super::product;
use super::sample::Check;
use super::tree::Tree;
use crate::support::Random;

/// In seconds: longer than any health check of a regular design takes to remove a server, or to admit it again.
const RECONNECTION: f64 = 120.0;
/// None of these takes the users' own site down.
const KINDS: [&str; 3] = ["instance", "link", "release"];

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_service_is_down_for_as_long_as_the_users_who_enter_it_sampled() {
    let design = |seed| draw(seed, Options::Any, &["partial failures"], usize::MAX);
    Check::new("service-as-users", "run --trials 0", 60).run(design, |design, random| {
        let service = one_service(design, random);
        let (place, kinds) = if random.one_in(2) {
            ("in: north", &KINDS[..])
        } else {
            ("", &["instance", "site", "disaster", "incident"][..])
        };
        let demand = design.get("users.staff.demand").map_or("null".into(), Tree::to_string);
        let used = design
            .with(&format!("users: {{}}, users.staff: {{count: 1300, enter: {service}, demand: {demand}, {place}}}"));
        let level = random.pick(&["limited", "full"]);
        let of_service = recovery_times(&used, &service, level, kinds)?;
        compare(&of_service, &recovery_times(&used, "staff", level, kinds)?, differs)
    });
}

/// The caller fails its health checks once it lacks the service, and then sends it nothing.
#[test]
fn a_service_is_down_for_as_long_as_the_users_of_its_caller_sampled() {
    Check::new("service-behind-caller", "run --trials 0", 40).run(without_limits, |design, random| {
        let service = one_service(design, random);
        let used = design.with(&format!(
            "services.gate: {{in: north, failures: {{}}, needs: {service}}}, users: {{}}, users.staff: {{count: 100, enter: gate}}"
        ));
        let level = random.pick(&["limited", "full"]);
        let of_service = recovery_times(&used, &service, level, &KINDS)?;
        compare(&of_service, &recovery_times(&used, "staff", level, &KINDS)?, differs_beyond_reconnection)
    });
}

#[test]
fn a_service_without_load_is_down_for_as_long_as_users_would_be_sampled() {
    Check::new("idle-service", "run --trials 0", 40).run(without_limits, |design, random| {
        // Users would report a hidden failure, which a service without load must leave to its test.
        let unreported = "services.front.reported_after: 10 years, services.orders.reported_after: 10 years";
        let design = &if design.has_key("tested") { design.with(unreported) } else { design.clone() };
        let service = one_service(design, random);
        let entering = |entry: &str| {
            design.with(&format!(
                "services.other: {{in: north}}, users: {{}}, users.staff: {{count: 100, enter: {entry}}}"
            ))
        };
        let level = random.pick(&["limited", "full"]);
        let kinds = ["instance", "release", "site"];
        let of_service = recovery_times(&entering("other"), &service, level, &kinds)?;
        compare(&of_service, &recovery_times(&entering(&service), "staff", level, &kinds)?, differs_beyond_reconnection)
    });
}

/// A design in which load stops no request and delays nothing. In every other one, `front` tolerates failures of `orders` for a while.
fn without_limits(seed: u64) -> Tree {
    let design = draw(seed, Options::Regular, &["partial failures"], usize::MAX);
    let design = design.with("services.front: {overload: null, autoscale: null, sign_in_rate_each: null}");
    // Users who are down write nothing, which would shorten a catch-up and move the failback that follows it.
    let has_failover = design.get("services.orders.failover").is_some();
    let design = if has_failover { design.with("services.orders.failover.resync_per_hour: 0 s") } else { design };
    if seed.is_multiple_of(2) { design } else { design.with("services.front.needs: {orders: {tolerate: 30 min}}") }
}

fn one_service(design: &Tree, random: &mut Random) -> String {
    let front = if design.get("services.front.in_each").is_some() { "front@south" } else { "front" };
    random.pick(&[front, "orders"]).into()
}

/// (kind of failure, worst recovery time after it).
fn recovery_times(design: &Tree, of: &str, level: &str, kinds: &[&str]) -> Result<Vec<(String, f64)>, Stop> {
    let objective =
        |kind| format!(", objectives.{kind}.rto: {{at_most: 1 s, of: {of}, level: {level}, after: {kind}}}");
    let objectives: String = kinds.iter().map(objective).collect();
    let report = product::run(&design.with(&format!("objectives: {{}}{objectives}")), &[])?;
    Ok(report.objectives.into_iter().map(|verdict| (verdict.name, verdict.value)).collect())
}

fn differs_beyond_reconnection(one: f64, other: f64) -> bool {
    one != other && (one - other).abs() > RECONNECTION
}

fn compare(of_service: &[(String, f64)], of_users: &[(String, f64)], is_wrong: fn(f64, f64) -> bool) -> Outcome {
    for ((kind, service), (_, users)) in of_service.iter().zip(of_users) {
        require(!is_wrong(*service, *users), || format!("after `{kind}`: {service} s, but {users} s for users"))?;
    }
    Ok(Vec::new())
}
