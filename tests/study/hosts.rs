//! The headroom of hosts, and `min_available` on hosts and as a word. Each figure follows by arithmetic.

use crate::support::Tolerance::{Absolute, Relative};
use crate::support::{
    MustReplace, RunOptions, assert_near, assert_omits, assert_says, baseline, figure, hadr, read, read_text, run,
    run_with, try_read,
};
use hadr::results::{Held, Metric};
use hadr::{Report, view};
use serde_json::Value;

const HOUR: f64 = 3600.0;

fn path(name: &str) -> String {
    format!("tests/fixtures/first-models/{name}.yaml")
}

fn fixture(name: &str) -> String {
    read_text(path(name))
}

fn summary(report: &Report) -> String {
    view::answer(report, false)
}

#[track_caller]
fn assert_verdict(report: &Report, held: Held, value: f64) {
    let verdict = &report.objectives[0];
    assert_eq!(verdict.verdict, held, "{}", summary(report));
    assert_near!(verdict.value, value, Relative(1e-6));
}

/// Those of the first objective.
fn conditions(report: &Report) -> Vec<Value> {
    let all = report.objectives[0].conditions.as_deref().unwrap();
    all.iter().map(|condition| serde_json::to_value(condition).unwrap()).collect()
}

fn min_available(text: &str, settings: &[&str], service: &str) -> Vec<u32> {
    read(text, settings).designs.iter().map(|design| design.scenario.services[service].min_available).collect()
}

#[test]
fn hosts_are_judged_if_there_is_no_other_pool() {
    let text = fixture("host-headroom");
    let report = run_with(&text, &[]);
    assert_verdict(&report, Held::Missed, 12.0 * 120.0 / (3.0 * 512.0));
    assert_says(&summary(&report), &["1,440 GB", "3 of its 4 hosts"]);

    // The busiest of the four hosts that are left has three guests in either case.
    assert_verdict(&run_with(&text, &["services.node.instances=5"]), Held::Met, 1440.0 / (4.0 * 512.0));
    let eleven = ["services.node.instances=5", "services.vm.instances=11", "services.vm.min_available=all"];
    let report = run_with(&text, &eleven);
    assert_verdict(&report, Held::Met, 1320.0 / (4.0 * 512.0));
    assert_says(&summary(&report), &["52% → 64%"]);
    assert_verdict(&run_with(&text, &["objectives.headroom.utilization.of=vm"]), Held::Missed, 1440.0 / 1536.0);
}

#[test]
fn a_second_failure_leaves_two_hosts_fewer() {
    let settings = ["services.node.instances=6", "objectives.headroom.utilization.failures=2"];
    assert_verdict(&run_with(&fixture("host-headroom"), &settings), Held::Met, 1440.0 / (4.0 * 512.0));
}

#[test]
fn a_host_in_maintenance_offers_no_room() {
    let patching = "maintenance.patching={of: node, every: 30 days, duration: 2 h}";
    let settings = ["services.node.instances=5", patching, "objectives.headroom.utilization.during=maintenance"];
    assert_verdict(&run_with(&fixture("host-headroom"), &settings), Held::Missed, 1440.0 / (3.0 * 512.0));
}

#[test]
fn a_guest_without_room_is_a_miss() {
    let text = fixture("host-headroom").must_replace("90%", "100%");
    let guests = |count: u32, size: u32| {
        let (count, size) = (format!("services.vm.instances={count}"), format!("services.vm.size_each={size} GB"));
        run_with(&text, &[&count, &size, "services.vm.min_available=1"])
    };
    assert_verdict(&guests(14, 120), Held::Missed, 14.0 * 120.0 / 1536.0);

    // Three hosts have room for 1,200 GB in all, but each for only one guest.
    let report = guests(4, 300);
    assert_verdict(&report, Held::Missed, 600.0 / 512.0);
    assert_says(&summary(&report), &["no single host has room for vm/"]);
}

#[test]
fn guests_count_only_on_the_hosts_that_they_may_use() {
    let text = "
        hadr: 1
        places: [east, west]
        users: {staff: {count: 100, enter: erp}}
        services:
          esx: {instances: {east: 3, west: 3}, capacity_each: 10 instances,
            reschedule: {like: vmware-ha, noticed_after: 18 s}}
          erp: {runs_on: esx, in: east, instances: 16}
          test: {runs_on: esx, in: west, instances: 2}
        objectives: {headroom: {utilization: 75%, after: instance}}";
    let report = run_with(text, &[]);
    assert_verdict(&report, Held::Missed, 16.0 / 20.0);
    assert_says(&summary(&report), &["may use only 2 of the 5 working hosts"]);

    let anywhere = ["services.erp.in=[east, west]", "services.erp.placement.within=anywhere"];
    assert_verdict(&run_with(text, &anywhere), Held::Met, 18.0 / 50.0);
    let after_site = [&anywhere[..], &["objectives.headroom.utilization.after=site"]].concat();
    assert_verdict(&run_with(text, &after_site), Held::Met, 18.0 / 30.0);
}

#[test]
fn each_failure_that_fills_the_hosts_is_marked() {
    let zones = ["places.dc={zones: 2}", "services.node.instances=4"];
    let text = summary(&run_with(&fixture("host-headroom"), &zones));
    assert_says(&text, &["It misses “headroom” (94%)", "It misses “headroom” (141%)"]);
}

#[test]
fn a_standby_needs_room_only_once_it_is_started() {
    let text = "
        hadr: 1
        places: [prod, dr]
        users: {staff: {count: 800, enter: web, fallback: standby}}
        services:
          esx: {in_each: [prod, dr], instances: 3,
            reschedule: {like: vmware-ha, noticed_after: 18 s}, capacity_each: 4 VMs}
          web: {runs_on: esx, in: prod, instances: 6}
          standby: {runs_on: esx, in: dr, instances: 10, standby: cold, start: 5 min}
        objectives: {headroom: {utilization: 90%, of: esx}}";
    assert_verdict(&run_with(text, &[]), Held::Met, 10.0 / 12.0);
}

#[test]
fn hosts_without_a_scheduler_pass_while_their_guests_stay_down() {
    let report = run_with(&fixture("host-headroom").must_replace(", reschedule: vmware-ha", ""), &[]);
    assert_verdict(&report, Held::Met, 360.0 / 512.0);
    assert_says(&summary(&report), &["Single points of failure: node", "No other server can take over."]);
}

#[test]
fn an_objective_judges_the_hosts_unless_it_names_other_pools() {
    let text = fixture("full-hosts");
    assert_verdict(&run_with(&text, &[]), Held::Missed, 32.0 * 64.0 / (4.0 * 512.0));
    assert_verdict(&run_with(&text, &["services.esx.instances=7"]), Held::Met, 32.0 * 64.0 / (6.0 * 512.0));
    assert_verdict(&run_with(&text, &["objectives.headroom.utilization.of=esx"]), Held::Missed, 1.0);
    assert_verdict(&run_with(&text, &["objectives.headroom.utilization.of=web"]), Held::Met, 4000.0 / 6000.0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn explain_optimize_and_capacity_size_the_hosts() {
    // 2,048 GB at 80% take five hosts of 512 GB, and one more may fail.
    let file = format!("{} -P objectives.headroom.utilization.of=esx -P study.year.trials=2", path("full-hosts"));
    assert_says(&hadr(&format!("explain {file}")).stdout, &["run 6 instances of esx instead of 5"]);
    let sizes = "-P services.esx.cost_each=100/year -P services.esx.instances=5..8";
    assert_says(&hadr(&format!("optimize {file} {sizes}")).stdout, &["esx=6"]);
    assert_says(&hadr(&format!("capacity {file} --growth 0%")).stdout, &["-P services.esx.instances=6"]);
}

#[test]
fn primaries_that_can_share_a_host_are_a_condition() {
    let text = fixture("two-groups-two-nodes");
    let report = run_with(&text, &[]);
    assert_verdict(&report, Held::Undecided, 0.7);
    let [condition] = &conditions(&report)[..] else { panic!("{}", summary(&report)) };
    assert_eq!(condition["kind"], "shared_host");
    assert_eq!(condition["otherwise"]["value"], 1.4);

    // Both fit on one node; or each has its own share of one.
    let halved = ["users.sellers.count=350", "users.clerks.count=350"];
    for settings in [&halved[..], &["services.node.capacity_each=4 instances"]] {
        assert_eq!(conditions(&run_with(&text, settings)), [] as [Value; 0]);
    }
}

#[test]
fn hosts_below_their_minimum_run_no_guests() {
    let text = fixture("host-majority");
    // Two hosts are down from 10:00 until 09:00 the next day. The guest then starts, and passes its health check.
    let report = run_with(&text, &[]);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    assert_near!(report.objectives[0].value, 23.0 * HOUR + 60.0, Absolute(30.0));
    assert_says(&summary(&report), &["node has 1 of the 2 instances needed while node/1, node/2 are down"]);

    // A guest stops on a host that has not failed, too.
    let others = text.must_replace("crash: node/1", "crash: node/3");
    assert_near!(run_with(&others, &[]).objectives[0].value, 23.0 * HOUR + 60.0, Absolute(30.0));
    assert_eq!(run_with(&text, &["services.node.min_available=1"]).objectives[0].verdict, Held::Met);
}

#[test]
fn the_guests_of_a_minority_restart_with_the_majority() {
    let text = "
        hadr: 1
        places: [small, large, office]
        links:
          wan: {between: [small, large]}
          to-small: {between: [office, small], transit: false}
          to-large: {between: [office, large], transit: false}
        users: {staff: {in: office, count: 100, enter: vm}}
        services:
          vm: {runs_on: node, in: [small, large], instances: 1, start: 3 min, placement: {within: anywhere}}
          node:
            instances: {small: 1, large: 2}
            min_available: majority
            reschedule: {noticed_after: 1 min, evict_after: 2 min}
        incidents: {cut: [{cut: wan, for: 5 h}]}";
    let down = |settings: &[&str]| figure(&run_with(text, settings), "cut", "staff", Metric::TimeToRecover);
    assert_near!(down(&[]), 6.0 * 60.0, Absolute(30.0));
    assert_eq!(down(&["services.node.min_available=1"]), 0.0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_annual_estimate_counts_the_loss_of_a_majority_of_hosts() {
    let text = "
        hadr: 1
        places: {dc: {failures: {}}}
        users: {staff: {count: 1, enter: vm}}
        services:
          vm: {runs_on: node, failures: {}, health_check: {noticed_after: 0 s}}
          node:
            instances: 3
            min_available: majority
            mtbf: 990 h
            mttr: 10 h
            reschedule: {noticed_after: 0 s, evict_after: 0 s, start: 0 s}
        objectives: {up: {availability: 99%}}
        study: {year: {precision: 2%}}";
    let report = run(&baseline(text), &RunOptions::default());
    let down: f64 = 0.01;
    assert_near!(report.objectives[0].value, 3.0 * down.powi(2) * (1.0 - down) + down.powi(3), Relative(0.05));
}

#[test]
fn all_and_majority_follow_the_number_of_instances() {
    let text = "
        hadr: 1
        users: {staff: {count: 1, enter: etcd}}
        services: {etcd: {instances: 3, min_available: majority}, vm: {instances: 40, min_available: All}}
        what_if: {five: {services: {etcd: {instances: 5}, vm: {instances: 60}}}}";
    assert_eq!(min_available(text, &[], "etcd"), [2, 3]);
    assert_eq!(min_available(text, &[], "vm"), [40, 60]);
    assert_eq!(min_available(text, &["services.etcd.instances=4"], "etcd")[0], 3);
    assert_eq!(min_available(text, &["services.vm.min_available=7"], "vm"), [7, 7]);
    assert_eq!(min_available(text, &["services.both={members: [etcd, vm], min_available: all}"], "both"), [2, 2]);
    let agent = "services.agent={runs_on: etcd, instances: each, min_available: all}";
    assert_eq!(min_available(text, &[agent], "agent"), [3, 5]);

    let on_itself = "services.agent={runs_on: agent, instances: each, min_available: all}";
    for wrong in ["services.vm.min_available=most", "services.vm.min_available=0", on_itself] {
        assert!(try_read(text, &[wrong]).is_err(), "{wrong}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_fix_says_that_a_stated_number_is_no_longer_a_majority() {
    let explain =
        |settings: &str| hadr(&format!("explain {} -P study.year.trials=2 {settings}", path("control-plane"))).stdout;
    assert_says(&explain(""), &["needs only 2 of 4", "`min_available: majority`"]);
    // The three that are left of five are a majority, and two of four are none.
    let with_majority = explain("-P services.control-plane.min_available=majority");
    assert_says(&with_majority, &["run 3 instances of control-plane in dc-b instead of 1"]);
    assert_omits(&with_majority, &["no longer a majority"]);
}
