//! Three rules hold for every chart: few values are figures, a row is a subject, and only prose is cut.

use super::examples::{compared, mean_times, pool, with_year};
use super::row;
use super::svg::{BLUE, FAIL, GRAY, PASS, PIXELS, SKY, Svg};
use crate::support::{
    MustReplace, assert_near, assert_omits, assert_says, hadr_in, model, read_text, study_mean_times, temp_dir,
};
use hadr::results::{Metric, Row};
use hadr::view::chart::{Chart, Format};
use hadr::{Parameter, Report, Study};
use hadr_results::figure::amount::YEAR;
use hadr_results::figure::cut_set::{Cause, CauseKind, CutSet};

/// The site is down for 3 h a year. Its rate is stated, and that of the servers is not.
const PORTAL: &str = "
hadr: 1
places: {leeds: {mtbf: 2 years, mttr: 6 h}}
services: {web: {in: leeds, instances: 4, capacity_each: 2000 users}}
users: {customers: {count: 5000, enter: web}}
objectives:
  yearly: {availability: 99.99%}
  monthly: {availability: {at_least: 99.9%, window: 1 month}}
study: {year: {trials: 50}}
";

/// The first zone has two of the four servers, and the other two carry 4,000 of the 5,000 users.
const SHOP: &str = "
hadr: 1
places: {frankfurt: {zones: 3}}
services:
  web: {instances: 4, capacity_each: 2000 users, needs: database}
  database: {instances: 2, failover: patroni}
users: {customers: {count: 5000, enter: web}}
objectives: {open again: {rto: 1 min}}
";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

fn run(text: &str) -> Report {
    Study::new(&model(text)).trials(0).threads(1).run().unwrap()
}

fn list(text: &str) -> Report {
    study_mean_times(&model(&hadr::import::import(&[("a.csv", text.as_bytes())]).unwrap().scenario))
}

/// Each application has its own team, and is back after 90 min and the hours of its work. Its RTO is 4 h.
fn applications(work: impl IntoIterator<Item = u32>) -> Report {
    let mut text = "Name,RTO,Recovery,Protection,Team\n".to_owned();
    for (number, hours) in work.into_iter().enumerate() {
        text += &format!("app{number:02},4 h,{hours} h,backup,team {number}\n");
    }
    list(&text)
}

#[test]
fn two_values_are_figures_and_three_are_bars() {
    let causes = |shares: &[f64]| {
        let mut report = with_year(pool(5), 1e-5);
        for (number, share) in shares.iter().enumerate() {
            let because = Some(format!("cause {number}"));
            report.rows.push(Row { because, ..row("staff", Metric::Unavailability, share * 1e-5, "1") });
        }
        Svg::new(chart(&report).causes())
    };
    let two = causes(&[0.6, 0.4]);
    assert!(two.shapes("fill=\"#").is_empty());
    assert_says(&two.words(), &["cause 0 3.2 min 60% of all", "cause 1 2.1 min 40% of all"]);
    assert_eq!(causes(&[0.5, 0.3, 0.2]).shapes("fill=\"#").len(), 3);
}

#[test]
fn two_targets_on_one_figure_share_its_row() {
    let svg = Svg::new(chart(&run(PORTAL)).availability(false));
    assert_says(&svg.words(), &["99.99% allows 53 min", "99.9% allows 8.8 h", "misses 99.99%"]);
    assert_eq!(svg.words().matches("total").count(), 1);

    let report = run(&format!("{PORTAL}what_if: {{safer: {{places: {{leeds: {{mtbf: 40 years}}}}}}}}"));
    let words = Svg::new(chart(&report).availability(false)).words();
    assert_says(&words, &["current design", "safer", "99.99% allows 53 min"]);
}

/// Most years have no outage of the site, and 6 h are more than the 4.4 h that 99.95% allows.
#[test]
fn one_subject_has_its_typical_year_and_its_worst_failure() {
    let svg = Svg::new(chart(&run(&PORTAL.must_replace("99.99%", "99.95%"))).availability(false));
    assert_eq!(svg.title(), "Availability meets 99.95% on average, but not if Leeds fails");
    assert_says(
        &svg.words(),
        &["down in a typical year", "in 19 years of 20", "in the worst failure 6 h if Leeds fails: once in 2 years"],
    );
}

/// 0.0005046% is known to ±9%, which is ±0.000045%, or else to ±40%, which is ±0.0002%.
#[test]
fn an_availability_has_only_the_digits_that_its_interval_earns() {
    for (error, text) in [(0.01, "99.999495%"), (0.09, "99.99949%"), (0.4, "99.9994%")] {
        let mut report = with_year(pool(5), 5.046e-6);
        report.rows.last_mut().unwrap().interval = Some((5.046e-6 * (1.0 - error), 5.046e-6 * (1.0 + error)));
        Svg::new(chart(&report).availability(false)).text(text);
    }
}

#[test]
fn a_failure_that_stops_all_servers_has_a_load_chart_and_its_own_rate() {
    let two_sites = PORTAL.must_replace("6 h}}", "6 h}, york: {}}");
    let report = mean_times(&two_sites.must_replace("services: {", "services: {wiki: {in: york}, "));
    let load = Svg::new(chart(&report).load(Some("site leeds")));
    assert_eq!(load.title(), "If Leeds fails: 5,000 users down for 6 h");
    assert_says(&load.words(), &["web servers up 0 of 4"]);
    let source = |when| Svg::new(chart(&report).failure(Some(when))).words();
    assert_says(&source("site leeds"), &["Expected once in 2 years."]);
    assert_says(&source("web/1"), &["with default failure rates"]);
}

#[test]
fn the_timeline_shows_the_users_who_are_back_early() {
    let svg = Svg::new(chart(&mean_times(SHOP)).timeline(Some("zone frankfurt-a")));
    assert_says(&svg.words(), &["5,000 users down until 28 s", "1,000 users still down until 4 h"]);
    assert_omits(&svg.words(), &["service down"]);
}

#[test]
fn a_long_title_is_wrapped_and_loses_no_word() {
    let report = pool(5);
    for words in [12, 25, 60] {
        let title = Vec::from_iter((0..words).map(|number| format!("word{number}"))).join(" ");
        assert_eq!(Svg::new(chart(&report).title(&*title).objectives()).title(), title);
    }
}

#[test]
fn a_long_sequence_moves_from_the_title_to_the_subtitle() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), SHOP).unwrap();
    let sequence = "zone frankfurt-b, then web/4 after 20 min, then web/3 after 10 min";
    hadr_in(directory.path(), &format!("chart s.yaml failure --trials 1 --when '{sequence}' -o a.svg")).exits(0);
    let svg = Svg::new(Ok(read_text(directory.path().join("a.svg")).into()));
    assert_says(&svg.title(), &["After 3 events in a row: 3,000 users down"]);
    assert_says(&svg.texts()[1].content, &[sequence]);
}

/// Without a zone, six servers for 1,000 users each carry 6,000.
#[test]
fn a_pool_at_its_limit_is_not_past_it() {
    let text = "{hadr: 1, places: {dublin: {zones: 3}}, users: {fans: {count: 6000, enter: web}},
        services: {web: {instances: 9, capacity_each: 1000 users}}}";
    let report = Study::new(&model(text)).trials(0).without_annual_estimate().capacity(0.25, 1).unwrap();
    assert_says(&Svg::new(chart(&report).capacity()).title(), &["web servers to the limit of 100% load today"]);
}

#[test]
fn one_huge_swing_hides_no_input_that_matters() {
    let [mtbf, mttr] = ["assume.site.mtbf", "assume.server.mttr"];
    let design = |settings: &[(&'static str, &str)], hours: f64| {
        let settings = Vec::from_iter(settings.iter().map(|(path, value)| (*path, value.to_string())));
        (format!("{settings:?}"), settings, with_year(pool(5), 3600.0 * hours / YEAR))
    };
    let report = compared(vec![
        design(&[(mtbf, "200 h"), (mttr, "2 h")], 4.0),
        design(&[(mtbf, "100 h")], 7.0),
        design(&[(mtbf, "400 h")], 2.5),
        design(&[(mttr, "1 h")], 4.0),
        design(&[(mttr, "4 h")], 1752.0),
    ]);
    let svg = Svg::new(chart(&report).tornado());
    assert_says(&svg.words(), &["doubled: 73 days", "time between site failures default halved: 7 h"]);
    let [from, _, to, _] = svg.bar("time between site failures", BLUE);
    assert!(to - from > 100.0, "3 h take {} pixels", to - from);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_tornado_of_applications_with_long_names_cuts_no_text() {
    let names =
        ["Virtual Learning Environment", "Active Directory", "Building Management System", "Research Repository"];
    let rows = names.map(|name| format!("{name} of the university,1 h,backup\n")).concat();
    let list = format!("Application,RPO,Protection\n{rows}");
    let model = model(&hadr::import::import(&[("a.csv", list.as_bytes())]).unwrap().scenario);
    let report = Study::new(&model).trials(0).without_annual_estimate().sensitivity().unwrap();
    let svg = Svg::new(chart(&report).tornado());
    assert_says(&svg.title(), &[names[0], "is most sensitive to backup interval"]);
    assert_omits(&svg.words(), &["…"]);
}

/// 3,000 users need four servers for 1,000 each, or three for 1,500, if one fails.
#[test]
fn a_search_shows_the_best_size_of_each_variant() {
    let text = "{hadr: 1, users: {staff: {count: 3000, enter: web}}, objectives: {headroom: {utilization: 100%}},
        services: {web: {instances: 2, capacity_each: 1000 users}},
        what_if: {large: {services: {web: {capacity_each: 1500 users}}}}}";
    let model = model(text);
    let study = Study::new(&model).trials(0).without_annual_estimate();
    let svg = Svg::new(chart(&study.optimize(&[Parameter::new("services.web.instances", 2..=4)]).unwrap()).cost());
    assert_says(&svg.words(), &["large, 3 web servers 3 servers meets all", "4 web servers 4 servers meets all"]);
    assert_omits(&svg.words(), &["2 web servers"]);
}

/// 8 h are twice the RTO, and an hour of lost data is a quarter of the RPO.
#[test]
fn the_bars_of_a_miss_are_multiples_of_its_targets() {
    let svg = Svg::new(
        chart(&list("Name,RTO,RPO,Recovery,Protection,Backup interval\nerp,4 h,4 h,6.5 h,backup,hourly")).summary(),
    );
    let [time, loss] = [FAIL, GRAY].map(|color| svg.shapes(color)[0]);
    let [[rto, ..], [rpo, ..]] = svg.shapes("stroke-width=\"3\"")[..] else { panic!("two targets") };
    assert_near!(time[2] - time[0], 2.0 * (rto - time[0]), PIXELS);
    assert_near!(loss[2] - loss[0], 0.25 * (rpo - loss[0]), PIXELS);
    assert_says(&svg.words(), &["8 h, target 4 h", "1 h, target 4 h"]);
}

#[test]
fn twelve_misses_have_rows_and_the_further_ones_a_count_or_a_page() {
    let report = applications([9; 14].into_iter().chain([1]));
    let chart = chart(&report);
    let [first, second] = [chart.summary(), chart.page(1).summary()].map(Svg::new);
    assert_eq!([&first, &second].map(|svg| svg.shapes(FAIL).len()), [12, 2]);
    assert_says(&first.words(), &["2 more miss app12, app13", "1 meets app14"]);
    assert_says(&second.words(), &["Misses 13 to 14 of 14"]);
    assert_eq!(chart.summary_pages(), 2);
    assert_says(&Svg::new(chart.recovery(None)).words(), &["app11 10 h 30 min", "Also missed: app12, app13"]);
}

#[test]
fn a_list_without_a_miss_shows_its_least_margins() {
    let svg = Svg::new(chart(&applications([1, 2])).summary());
    assert_says(&svg.words(), &["closest to their targets", "app01 3 h 30 min, target 4 h app00 2 h 30 min"]);
}

/// Portal runs in York, and is late only if Leeds is lost, since it waits 8 h for its database there.
#[test]
fn a_miss_belongs_to_the_site_whose_loss_causes_it() {
    let report = list(
        "Application,RTO,Protection,Recovery,Depends on,Primary site,DR site
Portal,4 h,backup,30 min,Database,York,Leeds
Database,24 h,backup,8 h,,Leeds,York
Billing,4 h,backup,6 h,,York,Leeds",
    );
    let svg = Svg::new(chart(&report).summary());
    assert_eq!(svg.title(), "If Leeds or York is destroyed, 2 of 3 applications miss their targets");
    assert_says(&svg.words(), &["Site lost", "Portal Leeds", "Billing York"]);
    assert_omits(&Svg::new(chart(&report).recovery(None)).words(), &["own site", "in Leeds"]);
}

#[test]
fn the_changes_begin_with_the_applications_that_are_fixed() {
    let [before, after] = [9, 1].map(|work| applications([9; 13].into_iter().chain([work; 3])));
    let svg = Svg::new(chart(&after).changes(&before, &[]));
    assert_says(&svg.words(), &["app15 before: 10 h 30 min 2 h 30 min meets", "app00 10 h 30 min (unchanged)"]);
    assert!(["app13", "app14", "app15", "app00"].map(|name| svg.text(name).y).is_sorted());
}

/// One server of `db` is the first cut set each time. A pool counts whole, and unlisted downtime may be a rival's.
#[test]
fn a_largest_cause_is_named_only_if_no_other_can_be_larger() {
    let words = |causes: &[(&str, usize, f64)]| {
        let mut report = with_year(pool(5), 1e-5);
        for &(subject, count, share) in causes {
            let cut_set = Some(CutSet(vec![Cause { kind: CauseKind::Instance, subject: subject.into(), count }]));
            let because = Some(format!("{count} {subject}"));
            report.rows.push(Row { because, cut_set, ..row("staff", Metric::Unavailability, share * 1e-5, "1") });
        }
        report.rows.push(row("guests", Metric::Unavailability, 1e-2, "1"));
        let causes = Svg::new(chart(&report).of("staff").causes()).title();
        causes + &Svg::new(chart(&report).availability(false)).words()
    };
    assert_says(&words(&[("db", 1, 0.4), ("web", 1, 0.35), ("db", 2, 0.25)]), &["Largest cause", "db servers"]);
    let pool = words(&[("db", 1, 0.4), ("web", 1, 0.35), ("web", 2, 0.25)]);
    assert_says(&pool, &["The web servers cause 3.2 min of the 5.3 min", "Largest cause"]);
    assert_omits(&pool, &["db server"]);
    assert_omits(&words(&[("db", 1, 0.4), ("web", 1, 0.35)]), &["Largest cause"]);
}

/// Three outages of 1 h a year meet 99.9% on average, and each misses the 44 min of its month.
const OPEN_SLA: &str = "{hadr: 1, places: {dc: {failures: {}}}, study: {year: {trials: 50, sampling: plain}},
        services: {web: {mtbf: 4 months, mttr: {uniform: [59 min, 61 min]}, health_check: none}},
        users: {staff: {count: 10, enter: web}},
        objectives: {sla: {availability: {at_least: 99.9%, window: 1 month}}}}";

#[test]
fn an_sla_without_a_limit_on_its_months_leads_with_those_that_miss() {
    let report = run(OPEN_SLA);
    assert_eq!(hadr::view::page(&report).matches("Out of 100 months").count(), 1);
    for picture in [chart(&report).availability(false), chart(&report).summary()] {
        assert_says(&Svg::new(picture).title(), &["One month in ", "will miss the 99.9% SLA"]);
    }
    for picture in [chart(&report).availability(true), chart(&report).objectives()] {
        assert_says(&Svg::new(picture).title(), &["% of months miss 99.9%"]);
    }
}

#[test]
fn designs_with_such_an_sla_are_compared_by_their_months() {
    let model = model(OPEN_SLA);
    let report = Study::new(&model).trials(0).threads(1).sweep("services.web.mtbf", ["4 months", "1 year"]).unwrap();
    let cards = report.comparison.as_ref().unwrap().scorecards();
    // 1 - exp(-1/4) = 22% of the months have an outage, or 1 - exp(-1/12) = 8%.
    let [often, seldom] = [0, 1].map(|design| cards[design].contracts[0].missed.value);
    assert!((0.16..0.28).contains(&often) && (0.04..0.12).contains(&seldom), "{often} and {seldom}");
    let [often, seldom] = [often, seldom].map(hadr_results::figure::amount::percent);
    let chart = chart(&report);
    assert_says(&Svg::new(chart.availability(false)).title(), &[&format!("{seldom} to {often} of months miss 99.9%")]);
    assert_says(&Svg::new(chart.sweep()).title(), &[&format!("{often} of months miss 99.9% with"), &seldom]);
    assert_says(&Svg::new(chart.designs()).words(), &[&often, &seldom]);
}

#[test]
fn the_table_of_failures_names_the_percentile_of_a_miss() {
    let report = Study::new(&model(SHOP)).trials(20).without_annual_estimate().run().unwrap();
    assert_says(&Svg::new(chart(&report).losses()).words(), &["The time of a miss is the 95th percentile"]);
    assert_omits(&Svg::new(chart(&mean_times(SHOP)).losses()).words(), &["percentile"]);
}

/// 0.0101% ± 3% includes 0.01%, and ± 0.5% does not.
#[test]
fn an_availability_without_a_target_is_about_the_common_one_in_its_interval() {
    for (error, text) in [(0.03, "~99.99%"), (0.005, "99.9899%")] {
        let mut report = with_year(pool(5), 1.01e-4);
        report.objectives.clear();
        report.rows.last_mut().unwrap().interval = Some((1.01e-4 * (1.0 - error), 1.01e-4 * (1.0 + error)));
        Svg::new(chart(&report).availability(false)).text(text);
    }
}

#[test]
fn the_title_names_full_service_as_what_is_available() {
    let mut report = with_year(pool(5), 1e-5);
    report.objectives.clear();
    report.rows.push(Row { feature: Some("full service".into()), ..row("staff", Metric::Unavailability, 1e-3, "1") });
    let title = Svg::new(chart(&report).availability(false)).title();
    assert_eq!(title, "Availability of full service is 99.9%: 8.8 h a year down or degraded");
}

#[test]
fn an_application_in_time_that_loses_too_much_has_no_green_bar_and_no_red_time() {
    let [before, after] = [2, 1].map(|hours| {
        list(&format!("Name,RTO,RPO,Recovery,Protection,Backup interval\nerp,8 h,1 h,{hours} h,backup,daily"))
    });
    assert!(Svg::new(chart(&after).changes(&before, &[])).shapes(PASS).is_empty());
    let svg = String::from_utf8(chart(&after).recovery(None).unwrap()).unwrap();
    let is_red = |words: &str| svg.split("<text").find(|text| text.contains(words)).expect(words).contains(FAIL);
    assert_eq!(["2 h 30 min", "loses 24 h of data"].map(is_red), [false, true]);
}

/// The three servers are down for 4, 2 and 1 h of 1,000, and in the variants `web` for 0.5 h or `db` for 1 h.
const CHAIN: &str = "
hadr: 1
places: {dc: {failures: {}}}
services:
  web: {mtbf: 1000 h, mttr: 4 h, health_check: none, needs: [db, files]}
  db: {mtbf: 1000 h, mttr: 2 h, health_check: none}
  files: {mtbf: 1000 h, mttr: 1 h, health_check: none}
users: {staff: {count: 10, enter: web}}
objectives: {uptime: {availability: 99.5%}}
study: {year: {trials: 50, sampling: plain}}
what_if:
  spare web server: {services: {web: {mttr: 30 min}}}
  faster db repair: {services: {db: {mttr: 1 h}}}
";

#[test]
fn variants_keep_the_order_of_the_file_and_each_cause_its_color_and_its_place() {
    let svg = Svg::new(chart(&run(CHAIN)).availability(false));
    assert_says(&svg.title(), &["which misses the target of 99.5%; “spare web server” meets it"]);
    assert!(["current design", "spare web server", "faster db repair"].map(|name| svg.text(name).y).is_sorted());
    let [web, db, files] = [BLUE, SKY, "fill=\"#BEA08C\""].map(|color| svg.shapes(color));
    assert_eq!([&web, &db, &files].map(Vec::len), [3; 3]);
    for row in 0..3 {
        assert_eq!([db[row][0], files[row][0]], [web[row][2], db[row][2]]);
    }
}

/// 95% allows 18 days, and the longest bar has 2.5.
#[test]
fn a_target_far_beyond_all_bars_stays_off_the_axis() {
    let svg = Svg::new(chart(&run(&CHAIN.must_replace("99.5%", "95%"))).availability(false));
    assert_says(&svg.texts()[1].content, &["95% allows 18 days"]);
    assert_eq!(svg.words().matches(", meets 95%").count(), 3);
    let [left, _, right, _] = svg.shapes(BLUE)[0];
    assert!(right - left > 300.0, "{left} to {right}");
}

/// On-call notices the loss after 10 min and decides in 30 min, and the replica in Bern is 10 min behind.
#[test]
fn a_miss_has_its_reason_in_a_few_words() {
    let report = mean_times(
        "{hadr: 1, places: [Zurich, Bern], people: {on-call: {notice: 10 min, decide: 30 min}},
          services: {records: {in: Zurich, failover: {decided_by: on-call}, copies: {remote: {in: Bern, lag: 10 min}}}},
          users: {agents: {count: 10, enter: records}},
          objectives: {back: {rto: 30 min, after: disaster}, kept: {rpo: 5 min, after: disaster}}}",
    );
    assert_says(
        &Svg::new(chart(&report).summary()).words(),
        &["Longest phases: decision (30 min), detection (10 min).", "The replica of records that takes over is 10 min"],
    );
    assert_says(&Svg::new(chart(&report).losses()).title(), &["If Zurich is destroyed, "]);
}

/// The remote copy takes 1 TB / 100 Mbit/s = 22 h, and is the newer one for a part of each day.
#[test]
fn a_miss_that_depends_on_the_newest_backup_says_so() {
    let report = mean_times(
        "{hadr: 1, places: [hq, colo], links: {wan: {between: [hq, colo], bandwidth: 100 Mbit/s}},
          users: {staff: {count: 10, enter: files}}, objectives: {back: {rto: 12 h, after: data}},
          services: {files: {in: hq, data: {size: 1 TB, throughput: 500 MB/s}, restore: {duration: 1 h},
            backups: {remote: {every: 1 day, keep: 30 days, in: colo}},
            corruptions: {ransomware: {mtbf: 10 years, noticed_after: 4 h}}}},
          what_if: {local: {services: {files: {backups: {local: {every: 1 day, keep: 14 days, in: hq}}}}}}}",
    );
    let words = Svg::new(chart(&report).of("back").designs()).words();
    assert_eq!(words.matches("is the worst case: a failure just after backup remote").count(), 1, "{words}");
    let timeline = Svg::new(chart(&report).timeline(None)).words();
    assert_says(&timeline, &["corruption unnoticed 4 h", "misses RTO 12 h, counted from 4 h"]);
}

#[test]
fn the_users_of_each_unit_stand_beside_their_own_time() {
    let report = mean_times(
        "{hadr: 1, services: {db: {mttr: 2 h, health_check: none}},
          users: {orders: {rate: 800 writes/s, enter: db}, reports: {rate: 50 requests/s, enter: db}}}",
    );
    assert_says(&Svg::new(chart(&report).losses()).words(), &["50 requests/s 2 h + 800 writes/s 2 h"]);
    assert_says(&hadr_view::failures(&report, false), &["50 requests/s 2 h and 800 writes/s 2 h"]);
}

/// 1,200 requests/s are 150% of two servers, and 60% of the five that the pool grows to.
#[test]
fn a_refused_peak_that_a_scale_out_ends_is_drawn_over_time() {
    let report = mean_times(
        "{hadr: 1, places: [east, west], users: {shoppers: {rate: 1200 requests/s, enter: app@east, fallback: app@west}},
          services: {app: {capacity_each: 400 requests/s, overload: refuse,
            in_each: {east: {instances: 6}, west: {instances: 2, autoscale: {max: 5, delay: 5 min}}}}}}",
    );
    let svg = Svg::new(chart(&report).load(Some("site east")));
    assert_says(&svg.title(), &["from 0% to 150%; then 60%"]);
    assert_says(&svg.words(), &["West's app servers: 150%"]);
}

#[test]
fn a_loss_that_another_objective_judges_is_not_called_uncovered() {
    let text = "{hadr: 1, places: [east, west], users: {staff: {count: 10, enter: db}},
        services: {db: {in: east, instances: 2, failover: {voters: managed, replication: synchronous},
          copies: {dr: {in: west, lag: 10 s}}}},
        objectives: {node: {rpo: 0 s, after: instance}, region: {rpo: 1 min, after: [site, disaster]}}}";
    let words = |text: &str| Svg::new(chart(&mean_times(text)).objectives()).words();
    assert_omits(&words(text), &["of writes are lost"]);
    let alone = text.must_replace(", region: {rpo: 1 min, after: [site, disaster]}", "");
    assert_says(&words(&alone), &["10 s of writes are lost"]);
}
