//! Tiers, lists of services and guest sizes, against schedules that are worked out by hand.

use crate::support::{
    MustReplace, Random, Says, assert_omits, assert_says, model, sample_size, study_mean_times, try_read,
};
use hadr::results::Held;
use hadr::view::chart::{Chart, Format};
use hadr::{Inquiry, Report, Study, view};
use serde_json::Value;
use std::collections::BTreeMap;

const HOUR: f64 = 3600.0;
const ESTATE: &str = "
hadr: 1
places: [prod, dr]
people: {team: {count: 1, notice: 0 s, decide: 0 s}}
services:
  wiki: {tier: 3, in: prod, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 4 h, decided_by: team}}
  crm: {like: wiki, tier: 1, needs: ad, restore: {duration: 2 h}}
  erp: {like: crm}
  ad: {like: wiki, tier: 2, restore: {duration: 1 h}}
users: {staff: {count: 10, enter: erp}}
objectives:
  urgent: {rto: 4 h, rpo: 23.5 h, after: disaster, of: [erp, crm]}
  others: {rto: 1 day, after: disaster, of: [wiki, ad]}
";
const HOSTS: &str = "
hadr: 1
services:
  esx: {instances: 2, capacity_each: 1 TB,
    reschedule: {like: vmware-ha, noticed_after: 18 s}, mttr: {uniform: [9 h, 9 h]}}
  lab: {runs_on: esx, size_each: 400 GB, tier: 2, placement: {hosts: esx/1}}
  erp: {like: lab, size_each: 300 GB, tier: 1}
  mail: {runs_on: esx, size_each: 500 GB, placement: {hosts: esx/2}}
users: {staff: {count: 10, enter: erp}, testers: {count: 5, enter: lab}}
objectives: {back: {rto: 1 h, after: instance, of: [erp, lab]}}
";

fn json(report: &Report) -> Value {
    serde_json::to_value(report).unwrap()
}

/// The hours until each service is back, in the deciding failure.
fn hours(report: &Report) -> BTreeMap<String, f64> {
    let entry = |one: &Value| (one["service"].as_str().unwrap().into(), one["to"].as_f64().unwrap() / HOUR);
    json(report)["schedules"][0]["services"].as_array().unwrap().iter().map(entry).collect()
}

fn sampled(text: &str) -> Report {
    Study::new(&model(text)).without_annual_estimate().run().unwrap()
}

#[test]
fn a_tier_goes_first_with_what_it_needs() {
    let report = sampled(ESTATE);
    assert_eq!(["ad", "crm", "erp", "wiki"].map(|name| hours(&report)[name]), [1.0, 3.0, 5.0, 9.0]);
    assert_says(
        &view::full(&report, false),
        &[
            "missed by 1 of 2 services: erp",
            "crm has an RTO of 4 h, but needs ad, whose RTO is 24 h",
            "erp has an RTO of 4 h",
        ],
    );
    assert_eq!(serde_json::from_value::<Report>(json(&report)).unwrap(), report);
}

fn without_tiers() -> String {
    ESTATE.must_replace("tier: 1, ", "").must_replace("tier: 2, ", "").must_replace("tier: 3, ", "")
}

#[test]
fn without_tiers_the_file_decides_and_explain_proposes_them() {
    let model = model(&without_tiers().must_replace("rto: 4 h, rpo: 23.5 h", "rto: 5 h"));
    assert_eq!(hours(&study_mean_times(&model))["wiki"], 4.0);
    let explanation = Study::new(&model).without_annual_estimate().explain(&Inquiry::default()).unwrap();
    assert_says(&view::explanation(&explanation, false), &["first, in tier 1", "crm.tier=1", "erp.tier=1"]);
}

/// If `wiki` began while the team decides on `crm`, that would wait 4 h.
#[test]
fn nobody_begins_a_later_tier_while_deciding_on_an_earlier_one() {
    let all = hours(&study_mean_times(&model(&ESTATE.must_replace("decide: 0 s", "decide: 15 min"))));
    assert!(all["erp"] <= 5.5 && all["wiki"] == all["erp"] + 4.0, "{all:?}");
}

#[test]
fn random_estates_follow_list_scheduling_sampled() {
    for seed in 0..sample_size(15, 300) {
        let random = &mut Random::new(seed as u64);
        let people = 1 + random.below(3);
        let count = 3 + random.below(7);
        let work: Vec<usize> = (0..count).map(|_| 1 + random.below(4)).collect();
        let mut tiers: Vec<usize> = (0..count).map(|_| random.below(4)).collect();
        let needs: Vec<Option<usize>> =
            (0..count).map(|one| Some(one + 1 + random.below(count)).filter(|other| *other < count)).collect();
        let mut text = format!(
            "hadr: 1\nplaces: [prod, dr]\npeople: {{team: {{count: {people}, notice: 0 s, decide: 0 s}}}}\nservices:\n"
        );
        for one in 0..count {
            let recovery = if random.one_in(2) {
                format!("in: [prod, dr], failover: {{decided_by: team, promotion: {} h}}", work[one])
            } else {
                let restore = format!("restore: {{to: dr, duration: {} h, decided_by: team}}", work[one]);
                format!("in: prod, backups: {{nightly: {{every: 1 day, in: dr}}}}, {restore}")
            };
            let need = needs[one].map_or_default(|other| format!(", needs: s{other}"));
            text += &format!("  s{one}: {{tier: {}, {recovery}{need}}}\n", tiers[one]);
        }
        let names: Vec<String> = (0..count).map(|one| format!("s{one}")).collect();
        text += "users: {staff: {count: 1, enter: s0}}\n";
        text += &format!("objectives: {{all: {{rto: 9 days, after: disaster, of: [{}]}}}}", names.join(", "));

        for one in 0..count {
            if let Some(other) = needs[one] {
                tiers[other] = tiers[other].min(tiers[one]);
            }
        }
        let mut ends: Vec<Option<usize>> = vec![None; count];
        for now in 0..4 * count {
            while ends.iter().flatten().filter(|end| **end > now).count() < people {
                let is_back = |other: usize| ends[other].is_some_and(|end| end <= now);
                let ready = (0..count).filter(|&one| ends[one].is_none() && needs[one].is_none_or(is_back));
                let Some(next) = ready.min_by_key(|&one| tiers[one]) else { break };
                ends[next] = Some(now + work[next]);
            }
        }
        let expected: BTreeMap<String, f64> =
            names.into_iter().zip(ends.iter().map(|end| end.unwrap() as f64)).collect();
        assert_eq!(hours(&study_mean_times(&model(&text))), expected, "{text}");
    }
}

/// `crm` takes 1 h + 2 h on average, but 1 h + 3.8 h at the 95th percentile.
#[test]
fn a_service_of_a_list_is_judged_at_the_confidence() {
    let text = ESTATE
        .must_replace("count: 1,", "count: 4,")
        .must_replace("duration: 2 h", "duration: {uniform: [0 s, 4 h]}")
        .must_replace("erp: {like: crm}", "erp: {like: crm, restore: {duration: 2.5 h}}");
    assert_says(&view::verdict(&sampled(&text), false), &["It is missed by 1 of 2 services: crm"]);
}

/// The backup is 24 h old at worst, although under 23 h in 95% of the trials.
#[test]
fn the_plan_has_the_tasks_of_each_person_and_the_targets_of_each_service() {
    let model = model(&ESTATE.must_replace("count: 1,", "count: 2,"));
    let when = "disaster prod";
    let report = Study::new(&model).without_annual_estimate().only(when).run().unwrap();
    let tasks = ["1,0:00:00,1:00:00,restores ad", "1,1:00:00,3:00:00,restores crm", "1,3:00:00,5:00:00,restores erp"];
    assert_says(&view::schedule_csv(&report, Some(when)).unwrap(), &tasks);
    let targets = [
        "crm,4:00:00,3:00:00,PASS,23:30:00,24:00:00,FAIL",
        "erp,4:00:00,5:00:00,FAIL",
        "wiki,24:00:00,4:00:00,PASS,,,",
    ];
    assert_says(&view::targets_csv(&report), &targets);
    let plan = view::plan(&report, Some(when), &[]).unwrap();
    assert!(plan.contains("| team 2 | 0:00:00 | 4:00:00 | restores wiki |") && !plan.says("team decides"), "{plan}");

    // A sheet of an earlier release has the empty steps too.
    let report = study_mean_times(&crate::support::model(&ESTATE.must_replace("notice: 0 s", "notice: 1 h")));
    assert_omits(&view::plan(&report, Some(when), &[]).unwrap(), &["team decides"]);
    let earlier_sheet = view::measured("what,expected,measured\nteam decides,1:00:00,1:30:00\n").unwrap();
    assert_says(&view::plan(&report, Some(when), &earlier_sheet).unwrap(), &["30 min late"]);
}

#[test]
fn the_recovery_chart_names_who_misses_and_counts_the_others() {
    let svg = |text: &str| {
        String::from_utf8(Chart::new(&study_mean_times(&model(text)), Format::Svg).recovery(None).unwrap()).unwrap()
    };
    assert_says(&svg(ESTATE), &["1 of 4 services is late", "erp", "5 h"]);
    let more: String = (0..30).map(|number| format!("  a{number}: {{like: wiki}}\n")).collect();
    let names: String = (0..30).map(|number| format!("a{number}, ")).collect();
    let large =
        ESTATE.must_replace("users:", &format!("{more}users:")).must_replace("[wiki,", &format!("[{names}wiki,"));
    // After the 5 h of the others, four restores of 4 h end within the day. 28 are late, and `crm` loses data.
    let words =
        ["28 of 34 applications are late, and 1 more loses too much data", "erp", "Not shown: 17 missed, 5 others"];
    assert_says(&svg(&large), &words);
}

/// The other host has 500 GB left, for 300 GB or 400 GB but not for both.
#[test]
fn the_most_urgent_guest_gets_the_room_that_is_left() {
    let report = sampled(HOSTS);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    let texts =
        ["missed by 1 of 2 services: lab", "esx has 1 TB for 1.2 TB of guests", "no room on esx for 1 guest: lab/1"];
    assert_says(&view::full(&report, false), &texts);
    let reversed = sampled(&HOSTS.must_replace("tier: 2", "tier: 0"));
    assert_says(&view::verdict(&reversed, false), &["It is missed by 1 of 2 services: erp"]);
    assert_eq!(sampled(&HOSTS.must_replace("1 TB", "1.2 TB")).objectives[0].verdict, Held::Met);
}

#[test]
fn explain_and_capacity_add_the_missing_host() {
    let model = model(HOSTS);
    let study = Study::new(&model).without_annual_estimate();
    let explanation = study.explain(&Inquiry::default()).unwrap();
    assert_eq!(explanation.objectives[0].fixes[0].settings[0].to_string(), "services.esx.instances=3");
    let plan = study.capacity(0.0, 1).unwrap().capacity.unwrap();
    assert_eq!(plan.settings[2..], [("services.esx.instances".into(), "3".into())]);
}

#[test]
fn wrong_lists_and_sizes_are_refused() {
    for (from, to, message) in [
        ("[erp, lab]", "[erp, lob]", "did you mean `lab`?"),
        ("[erp, lab]", "[erp, staff]", "a list has only services"),
        ("[erp, lab]", "[]", "the list is empty"),
        ("500 GB", "8 cores", "the room on `esx` is in TB, not cores"),
        ("500 GB", "2 TB", "cannot take `mail/1`"),
    ] {
        assert_says(&try_read(&HOSTS.must_replace(from, to), &[]).err().expect(to).render(false), &[message]);
    }
}

fn targets(scenario: &str) -> String {
    view::targets_csv(&study_mean_times(&model(scenario)))
}

#[test]
fn equal_sites_miss_alike() {
    let csv = targets(
        "
hadr: 1
places: {store: {count: 20}}
services: {pos: {in_each: store, mttr: 4 h, needs: db}, db: {in_each: store, mttr: 4 h}}
users: {staff: {count: 1, in_each: store, enter: pos}}
objectives: {back: {rto: 1 h, after: instance, of: [pos, db]}}",
    );
    assert_eq!(csv.matches("4:00:00,FAIL").count(), 40, "{csv}");
}

#[test]
fn each_listed_service_meets_its_own_oldest_backup() {
    let csv = targets(
        "
hadr: 1
places: [east, west, vault]
services:
  a: {in: east, backups: {full: {every: 48 h, in: vault}}, restore: {to: vault, duration: 1 h}}
  b: {like: a, in: west, backups: {full: {every: 24 h}}}
users: {staff: {count: 1, enter: a, needs: b}}
objectives: {kept: {rpo: 20 h, after: disaster, of: [a, b]}}",
    );
    assert_says(&csv, &["a,,,,20:00:00,48:00:00,FAIL", "b,,,,20:00:00,24:00:00,FAIL"]);
}

#[test]
fn a_variant_does_not_pass_by_dropping_a_listed_service() {
    let report = study_mean_times(&model(
        "
hadr: 1
services: {erp: {mttr: 30 min}, batch: {mttr: 4 h}}
users: {staff: {count: 1, enter: erp}}
objectives: {back: {rto: 1 h, after: instance, of: [erp, batch]}}
what_if: {less: {services: {batch: null}, objectives: {back: {rto: 1 h, after: instance, of: erp}}}}",
    ));
    assert!(report.comparison.as_ref().unwrap().cheapest_passing().is_none());
}

/// The first restore ends after 3 h, and the repair takes 1 h. The server failed after 1 h.
#[test]
fn an_urgent_repair_goes_before_queued_restores() {
    let csv = targets(
        "
hadr: 1
places: [prod, dr]
people: {team: {count: 1, notice: 0 s, decide: 0 s}}
services:
  a: {tier: 3, in: prod, backups: {full: {every: 1 day, in: dr}}, restore: {to: dr, duration: 3 h, decided_by: team}}
  b: {like: a}
  c: {like: a}
  erp: {tier: 1, in: dr, failures: {crash: {mtbf: 1 year, mttr: 1 h, repair: {by: team}}}}
users: {staff: {count: 1, enter: erp}}
incidents: {both: [{at: 1 h, destroy: prod}, {at: 2 h, crash: erp/1}]}
objectives: {back: {rto: 4 h, after: incident, of: erp}}",
    );
    assert_says(&csv, &["erp,4:00:00,3:00:00,PASS"]);
}

/// Each restore is ordered in the same instant, and then waits for the directory.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_hundred_restores_can_begin_in_one_instant() {
    let more: String = (0..100).map(|number| format!("  app{number}: {{like: crm}}\n")).collect();
    let scenario = ESTATE.must_replace("users:", &format!("{more}users:")).must_replace("count: 1,", "count: 200,");
    let model = model(&scenario);
    let report = Study::new(&model).trials(0).without_annual_estimate().only("disaster prod").run().unwrap();
    assert_eq!(report.unsettled, [""; 0]);
    assert_says(&view::targets_csv(&report), &["erp,4:00:00,3:00:00,PASS"]);
}

/// Three guests of 60 GB need three hosts of 100 GB. Their data is local, so they move only after a disaster.
#[test]
fn capacity_counts_the_guests_of_a_destroyed_site() {
    let model = model(
        "
hadr: 1
places: [prod, dr]
services:
  esx: {in_each: {prod: {instances: 4}, dr: {instances: 2}}, capacity_each: 100 GB,
    reschedule: {like: vmware-ha, noticed_after: 18 s}}
  a: {runs_on: esx, in: [prod, dr], instances: 1, size_each: 60 GB, stored_on: local, backups: {full: {every: 1 day, in: dr}}}
  b: {like: a}
  c: {like: a}
users: {staff: {count: 1, enter: a, needs: [b, c]}}
objectives: {back: {rto: 3 days, after: disaster, of: [a, b, c]}}",
    );
    let chart = Chart::new(&study_mean_times(&model), Format::Svg).recovery(None).unwrap();
    assert_says(&String::from_utf8(chart).unwrap(), &["no host"]);
    let report = Study::new(&model).trials(1).without_annual_estimate().capacity(0.0, 1).unwrap();
    assert_eq!(report.inventory.as_ref().unwrap().servers, 7);
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

/// The storage is back after 1 h + 30 min, and only then can the standby replay its log for 1 h.
#[test]
fn an_automatic_promotion_waits_for_the_storage_of_its_host() {
    let text = "
hadr: 1
places: [prod, dr, third]
people: {manager: {notice: 0 s, decide: 1 h}}
services:
  san: {in: [prod, dr], failover: {decided_by: manager, promotion: 30 min, replication: {asynchronous: {lag: 5 min}}}}
  esx: {in_each: [prod, dr], needs: san}
  db: {in: [prod, dr], runs_on: esx, stored_on: local, failover: {replication: {asynchronous: {lag: 1 min}}, witness: third, promotion: 1 h}}
users: {staff: {count: 10, enter: db}}
objectives: {back: {rto: 2 h, after: disaster, of: db}}
";
    let stored = text
        .must_replace("runs_on: esx, stored_on: local", "stored_on: san")
        .must_replace("replication: {asynchronous: {lag: 1 min}}, ", "");
    let without_copy =
        study_mean_times(&model(&stored.must_replace(", replication: {asynchronous: {lag: 5 min}}", "")));
    assert_says(&view::verdict(&without_copy, false), &["no copy of the data of san survives"]);
    for text in [text.into(), stored] {
        let report = study_mean_times(&model(&text));
        assert!(report.unsettled.is_empty());
        assert_eq!((report.objectives[0].verdict, report.objectives[0].value), (Held::Missed, 2.5 * HOUR));
    }
}

#[test]
fn a_guest_with_local_data_does_not_leave_a_full_site() {
    let text = "
hadr: 1
places: [prod, dr]
services:
  esx: {in_each: [prod, dr], instances: 2, capacity_each: 1 TB,
    reschedule: {like: vmware-ha, noticed_after: 18 s}, mttr: {uniform: [9 h, 9 h]}}
  erp: {in: [prod, dr], instances: 1, runs_on: esx, size_each: 600 GB, stored_on: local, stateful: true}
  crm: {like: erp}
users: {staff: {count: 10, enter: erp}, sales: {count: 10, enter: crm}}
objectives: {back: {rto: 1 h, after: instance, of: erp}}
";
    let recovery = |text: &str| study_mean_times(&model(text)).objectives[0].value / HOUR;
    assert!((9.0..9.2).contains(&recovery(text)), "{}", recovery(text));
    assert!(recovery(&text.must_replace("600 GB", "500 GB")) < 0.2);
    let apart = text.must_replace("{like: erp}", "{like: erp, placement: {apart_from: erp}}");
    assert_eq!(recovery(&apart), recovery(text));
}
