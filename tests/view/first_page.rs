//! Views say each thing once, and page 1 says it to a reader who does not run hadr.

use super::examples::{ERP, mean_times, with_year};
use super::{line, simulate};
use crate::support::{MustReplace, Says, assert_omits, assert_says, hadr, hadr_in, model, temp_dir};
use hadr::{Study, view};

/// A peak while servers return, a miss in random trials only, an incident, and a service that nobody needs.
const SHOP: &str = "
hadr: 1
study: {year: {trials: 4, sampling: plain}, incidents: {trials: 20}}
users: {staff: {count: 1500, enter: web}}
services:
  web: {instances: 3, capacity_each: 1000 users, needs: db}
  db: {failures: {}, backups: {nightly: {every: 1 day}}, restore: {duration: 10 h}}
  unused: {}
incidents: {ransomware: {corrupt: db}}
objectives:
  back: {rto: 28 s, after: instance}
  sla: {availability: 90%, window: 1 month}
";

fn first_page(report: &hadr::Report) -> String {
    view::markdown(report).split("\n### ").next().expect("a summary").to_owned()
}

#[test]
fn the_first_page_has_the_worst_incident_and_no_option_or_repeat() {
    let report = simulate(SHOP);
    let page = first_page(&report);
    assert_says(&page, &["The worst scripted incident is ransomware", "no user reaches unused", "of months"]);
    for absent in [" --t", " --f", " --a", " -P", "`", "periods of 1 month", "no objective counts", "any service"] {
        assert!(!page.says(absent), "`{absent}` in\n{page}");
    }
    let full = view::full(&report, false);
    assert_says(&full, &["back: to replay the worst trial, add --timeline", "is a `needs` or `fallback` missing?"]);
    assert_eq!(
        full.matches("\n  load per server").count(),
        1 + report.redistribution.iter().filter(|load| !load.pools.is_empty()).count()
    );
}

#[test]
fn the_places_of_one_service_are_named_once() {
    let report = simulate(
        "{hadr: 1, places: {a: {failures: {}}, b: {failures: {}}, c: {failures: {}}}, assume: {link: {mtbf: 1000000 years}},
          study: {year: {trials: 2, sampling: plain}, incidents: {trials: 1}},
          services: {store: {in_each: [a, b, c]}, hq: {in: a, cost_each: $1/year}},
          users: {a: {count: 1, enter: store@a, needs: hq}, b: {count: 1, enter: store@b}, c: {count: 1, enter: store@c}}}",
    );
    let page = first_page(&report);
    assert_says(&page, &["no price for store (3 places)", "service store (3 places)", "(the highest of 3 places)"]);
    assert_eq!(page.matches("| store@").count(), 1, "{page}");
}

#[cfg(feature = "charts")]
#[test]
fn a_report_opens_with_the_objectives_if_its_availability_hides_a_miss() {
    let opening = |scenario: &str| super::opening::text(&with_year(mean_times(scenario), 1e-5));
    assert_says(&opening(ERP), &["1 of 3 objectives missed", "FAIL writes", "data loss 30 s"]);
    assert_says(&opening(&ERP.must_replace("rpo: 10 s", "rpo: 1 min")), &["PASS sla"]);
}

#[cfg(feature = "charts")]
#[test]
fn html_has_code_for_the_backticks_of_hadr_but_not_for_those_of_a_name() {
    let text = |scenario: &str| view::page(&mean_times(scenario)).split("<script").next().unwrap().to_owned();
    let page = text(SHOP);
    assert!(page.contains("is a <code>needs</code> or") && !page.contains('`'), "{page}");
    assert!(text(&SHOP.must_replace("ransomware", "'`a` or b'")).contains("`a` or b"));
}

#[test]
fn markdown_has_code_for_the_backticks_of_hadr_but_not_for_those_of_a_name() {
    let text = view::markdown(&mean_times(SHOP));
    assert!(text.contains("is a `needs` or") && !text.contains("\\`"), "{text}");
    assert_says(&view::markdown(&mean_times(&SHOP.must_replace("ransomware", "'`a` or b'"))), &["\\`a\\` or b"]);
}

#[test]
fn a_load_table_without_a_move_or_a_rise_is_left_out() {
    let text = "{hadr: 1, services: {web: {}}, users: {staff: {count: 25, enter: web}}}";
    assert_omits(&view::full(&mean_times(text), false), &["LOAD"]);
    assert!(view::full(&mean_times(&text.must_replace("web: {}", "web: {instances: 2}")), false).contains("LOAD"));
}

#[test]
fn a_move_during_maintenance_names_no_server_that_was_away() {
    let report = mean_times(
        "{hadr: 1, services: {web: {instances: 4}}, users: {staff: {count: 4000, enter: web}},
          maintenance: {patches: {of: web, duration: 20 min, drain: 5 min}},
          incidents: {both: [{at: 1 h, maintain: patches}, {at: 70 min, crash: web/3, for: 2 h}]}}",
    );
    let text = view::timeline(&report, Some("both"), true, false).unwrap();
    assert_says(&text, &["1,333 users moved off web/3 during maintenance", "moved from web/1 to web/2-4"]);
    assert_says(&text, &["0:10:00", "0:25:00"]);
}

#[test]
fn a_plan_names_a_restore_by_its_end_and_a_decision_once() {
    let backups = "{backups: {nightly: {every: 1 day}}, restore: {noticed_after: 1 h, duration: 2 h}}";
    let report = mean_times(&format!(
        "{{hadr: 1, services: {{db: {backups}, files: {backups}}}, users: {{staff: {{count: 1, enter: db, needs: files}}}},
          incidents: {{attack: {{corrupt: [db, files]}}}}}}"
    ));
    let plan = view::plan(&report, Some("attack"), &[]).unwrap();
    // 1 h until the corruption shows, 5 min to notice, 10 min to decide, and the restore.
    assert_says(line(&plan, "on-call restores db"), &["3:15:00"]);
    assert_eq!(plan.matches("on-call decides").count(), 1, "{plan}");
    let drill = [("on-call starts restoring db".to_owned(), Some(11_700.0))];
    assert_says(line(&view::plan(&report, Some("attack"), &drill).unwrap(), "restores db"), &["as expected"]);
}

#[test]
fn the_group_that_an_objective_names_is_on_the_first_screen() {
    let report = simulate(
        "{hadr: 1, study: {year: {trials: 4, sampling: plain}, incidents: {trials: 1}},
          services: {web: {sla: 99.9%}, worker: {sla: 99%}, payments: {sla: 99.5%}}, features: {checkout: {needs: payments}},
          users: {customers: {count: 1, enter: web}, jobs: {count: 1, enter: worker}},
          objectives: {slo: {availability: 99%, of: customers}}}",
    );
    let screen = view::answer(&report, false);
    // 0.1% of a year is the figure of the customers, and the checkout of the jobs has no objective.
    assert_says(&screen, &["PASS slo downtime/year", "Not judged: checkout down", "main cause worker"]);
    assert_says(line(&screen, "slo"), &[" h "]);
}

#[test]
fn a_small_change_of_a_long_recovery_shows_in_its_digits() {
    let text = "{hadr: 1, places: {dc: {failures: {}}}, users: {staff: {count: 1, enter: db}},
        services: {db: {failures: {}, backups: {nightly: {every: 1 day}}, restore: {noticed_after: 2 h, duration: 10 days}}},
        incidents: {attack: {corrupt: db}}, people: {on-call: {notice: 0 s, decide: 4 h}},
        objectives: {back: {rto: 1 day, after: data}}}";
    let report = Study::new(&model(text)).trials(0).without_annual_estimate().sensitivity().unwrap();
    let screen = view::sensitivity(&report, false);
    let figures: Vec<&str> =
        line(&screen, "on-call.decide").split("  ").filter(|cell| cell.ends_with("days")).collect();
    assert!(figures.len() == 3 && figures.windows(2).all(|pair| pair[0].trim() < pair[1].trim()), "{screen}");
}

#[test]
fn the_worst_case_of_a_capacity_study_has_its_time() {
    for objectives in ["", "-P objectives=null"] {
        let study = "capacity scenarios/daily-peak.yaml --growth 1%/month --years 1 --trials 1";
        let screen = hadr(&format!("{study} {objectives}")).exits(0).stdout;
        assert_says(&screen, &["At 12.68% growth a year"]);
        assert_says(line(&screen, "125%"), &["instance web/1 at Mon 18:00"]);
    }
}

/// Users wait for 100 min until the operator notices, and for 11 s at most on the heartbeat of `db`.
#[test]
fn the_wait_for_an_operator_is_not_blamed_on_a_heartbeat() {
    let report = mean_times(
        "{hadr: 1, places: [a, b], users: {staff: {count: 9, enter: san}}, people: {ops: {notice: 100 min, decide: 1 min}},
          services: {san: {in: [a, b], failover: {decided_by: ops, promotion: 1 min}},
            db: {in: b, instances: 2, failover: active-passive}},
          objectives: {back: {rto: {at_most: 2 h, after: site}}}}",
    );
    assert_says(&view::markdown(&report), &["PASS", "db.failover.detect: heartbeat"]);
    assert!(report.assumed.iter().all(|assumption| !assumption.decides || !assumption.path.contains("detect")));
}

/// Each server fails once a year, and is repaired only in office hours.
const OFFICE: &str = "
hadr: 1
people: {crew: {hours: Mon-Fri 08:00-18:00}}
services: {web: {mtbf: 1 year, mttr: 1 h, repair: crew}, db: {mtbf: 1 year, mttr: 1 h, repair: crew}}
users: {staff: {count: 10, enter: web}, clerks: {count: 10, enter: db}}
objectives: {front: {rto: {at_most: 1 min, of: staff}}, back: {rto: {at_most: 1 min, of: clerks}}}
";

#[test]
fn a_timeline_names_its_start_and_a_missed_objective() {
    let peak = "{hadr: 1, services: {web: {mttr: 1 h}}, objectives: {back: {rto: 1 min}},
        users: {staff: {count: 10, enter: web, demand: {base: 10%, periods: [Tue 15:00-17:00]}}}}";
    let directory = temp_dir();
    for (text, start) in [(peak, "Tue 15:00"), (OFFICE, "Mon 10:00")] {
        std::fs::write(directory.path().join("a.yaml"), text).unwrap();
        let outcome = hadr_in(directory.path(), "run a.yaml --timeline 'instance web/1'").exits(4);
        assert_says(&outcome.stdout, &[&format!("instance web/1 fails at {start} for 1 h")]);
        assert_says(&outcome.stderr, &["the design misses the objective `back`"]);
    }
}

#[test]
fn a_sensitivity_study_ranks_each_figure_once() {
    let text =
        "{hadr: 1, study: {year: {trials: 20, sampling: plain}}, places: {dc: {failures: {}}},
        objectives: {back: {rto: 3 min, after: instance}},
        services: {web: {instances: 2, mttr: 20 min, sign_in_rate_each: 1 users/s}}, users: {staff: {count: 1000, enter: web}}}";
    let study = |text: &str| Study::new(&model(text)).trials(0).sensitivity().unwrap();
    let report = study(text);
    let screen = view::sensitivity(&report, false);
    assert_says(&screen, &["WITHOUT AN OBJECTIVE: downtime downtime/year halved"]);
    assert!(!screen.says("WITHOUT AN OBJECTIVE: recovery time"), "{screen}");
    #[cfg(feature = "charts")]
    super::svg::Svg::new(view::chart::Chart::new(&report, view::chart::Format::Svg).tornado())
        .text("web sign-in rate per server");

    let longer = study(&text.must_replace("hadr: 1,", "hadr: 1, incidents: {fire: {outage: dc, for: 1 h}},"));
    assert_says(&view::sensitivity(&longer, false), &["WITHOUT AN OBJECTIVE: recovery time"]);
}

#[test]
fn the_rates_of_two_failures_share_their_caveat() {
    let rates = "instance db/1 fails once a year; instance web/1 fails once a year; counting all start times";
    assert_says(&view::verdict(&mean_times(OFFICE), false), &[rates]);
}

/// The replicas in dc1 are synchronous, and the copy in dc2 lags by 30 s.
#[test]
fn a_met_rpo_names_a_larger_loss_outside_its_scope() {
    let verdict = |limit: &str| {
        let text = ERP.must_replace("rpo: 10 s", &format!("rpo: {limit}, after: instance"));
        view::verdict(&mean_times(&text), false)
    };
    assert_says(&verdict("10 s"), &["PASS writes", "Not covered: after site dc1 fails, 30 s of writes are lost"]);
    assert_omits(&verdict("1 min"), &["writes are lost"]);
}

/// Half the users are back after 1,000 + 100 s, and all 9% later. With twice the users, the difference is 17%.
#[test]
fn a_ranking_with_larger_effects_than_the_objective_is_kept() {
    let text = "
hadr: 1
people: {dba: {notice: 0 s, decide: 1000 s}}
services: {web: {instances: 2, sign_in_rate_each: 1 users/s, failover: {decided_by: dba}}}
users: {staff: {count: 200, enter: web}}
objectives: {back: {rto: {at_most: 1 h, after: instance, until: 50% of users}}}
";
    let report = Study::new(&model(text)).trials(1).without_annual_estimate().sensitivity().unwrap();
    assert_says(
        &view::sensitivity(&report, false),
        &["WITHOUT AN OBJECTIVE: recovery time", "users.staff.count: 200 18 min 20 min 23 min"],
    );
}

/// An hour at night is 0.2 / (7 × (8 + 16 × 0.2)) = 0.255% of a week's demand, but 0.595% of its time.
#[test]
fn a_ranking_that_is_weighted_by_demand_is_not_headed_as_hours() {
    let text = "
hadr: 1
places: {dc: {failures: {}}}
services: {web: {failures: {}}}
users: {staff: {count: 10, enter: web, demand: {base: 20%, periods: [09:00-17:00]}}}
maintenance: {patch: {of: web, every: 1 week, at: Sun 02:00, duration: 1 h}}
study: {year: {trials: 2, sampling: plain}}
";
    let screen = view::sensitivity(&Study::new(&model(text)).trials(1).sensitivity().unwrap(), false);
    assert_says(&screen, &["availability halved baseline doubled", "duration: 1 h 99.87%", "99.49%"]);
    assert!(!screen.contains("downtime/year"), "{screen}");
}
