//! The form of the table "If this fails": one figure in each cell, and whole sentences below a row.

use crate::support::{assert_omits, assert_says, baseline, check_files, files, read_text, run_mean_times, run_with};
use hadr::{Report, view};
use hadr_results::estate::is_estate;
use hadr_view::TextStyle;

/// A row as a wide terminal shows it.
#[derive(Debug, Default)]
pub(super) struct Row {
    pub name: String,
    pub how_often: String,
    pub users: String,
    pub down_for: String,
    pub data_loss: String,
    pub load: String,
    /// The words of the lines for the users who wait longer, or are counted in another unit.
    pub of_them: String,
    pub sentences: String,
}

impl Row {
    pub fn cells(&self) -> [&str; 6] {
        [&self.name, &self.how_often, &self.users, &self.down_for, &self.data_loss, &self.load].map(String::as_str)
    }
}

/// The rows, by the positions of the headings, and the notes below them.
pub(super) fn table(report: &Report) -> (Vec<Row>, String) {
    let text = hadr_view::failures(report, false);
    let mut lines = text.lines();
    let head = lines.next().filter(|line| line.starts_with("IF THIS FAILS")).unwrap_or_else(|| panic!("{text}"));
    let headings = Vec::from_iter(head.split("  ").map(str::trim).filter(|heading| !heading.is_empty()).skip(1));
    let mut rows: Vec<Row> = Vec::new();
    let mut notes = String::new();
    for line in lines {
        let is_note = ["…", "No impact", "Harmful", "The only site", "No objective covers", "Times are"];
        if !notes.is_empty() || is_note.iter().any(|start| line[2..].starts_with(start)) {
            notes += line;
        } else if line.starts_with("    of them  ") || line.starts_with("    and  ") {
            let row = rows.last_mut().expect("they are part of a row");
            row.of_them = words(&format!("{} {line}", row.of_them));
        } else if let Some(sentences) = line.strip_prefix("    ") {
            rows.last_mut().expect("sentences follow a row").sentences = sentences.into();
        } else {
            let mut row = Row::default();
            let mut rest: Vec<char> = line.chars().collect();
            for &heading in headings.iter().rev() {
                let start = head.find(heading).expect("it is part of the line");
                // A figure is right-aligned, and has no two spaces in a row.
                let start = match rest.get(..start + heading.len()) {
                    _ if heading == "load on the rest" => start,
                    Some(before) => before.windows(2).rposition(|pair| pair == [' ', ' ']).expect("a gap"),
                    None => rest.len(),
                };
                let cell = match heading {
                    "how often" => &mut row.how_often,
                    "down for" => &mut row.down_for,
                    "data loss" => &mut row.data_loss,
                    "load on the rest" => &mut row.load,
                    _ => &mut row.users,
                };
                *cell = String::from_iter(rest.split_off(start.min(rest.len()))).trim().into();
            }
            rows.push(Row { name: String::from_iter(rest).trim().into(), ..row });
        }
    }
    (rows, notes)
}

fn row(report: &Report, name: &str) -> Row {
    let (rows, _) = table(report);
    let names = Vec::from_iter(rows.iter().map(|row| row.name.clone()));
    rows.into_iter().find(|row| row.name == name).unwrap_or_else(|| panic!("no `{name}` among {names:?}"))
}

fn shipped(name: &str) -> Report {
    run_with(&read_text(format!("scenarios/{name}.yaml")), &[])
}

fn words(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_cell_wraps_at_80_columns_in_any_scenario_or_template() {
    let paths = [files("scenarios", ".yaml"), files("src/hadr/cli/templates", ".yaml")].concat();
    check_files(&paths, &|path| {
        let report = run_mean_times(baseline(&read_text(path)));
        if is_estate(&report) {
            return;
        }
        let text = TextStyle::new(false).failures(&report);
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
        assert_eq!(words(&text), words(&hadr_view::failures(&report, false)));
        let has_line = |part: &str| text.lines().any(|line| words(line).contains(&words(part)));
        for row in table(&report).0 {
            assert!(has_line(&row.name) && has_line(&row.cells()[1..].join(" ")), "{row:?} wraps in\n{text}");
            for cell in [&row.users, &row.down_for, &row.data_loss] {
                let numbers = cell.split(' ').filter(|word| word.starts_with(char::is_numeric));
                assert!(numbers.count() <= 1, "{row:?}");
            }
            assert!(row.sentences.is_empty() || row.sentences.ends_with('.'), "{row:?}");
            assert!(row.sentences.chars().count() <= 3 * 72, "{row:?}");
        }
    });
}

#[test]
fn each_count_stands_beside_its_own_time() {
    // Of two servers with room for 1,000 users each, one is left. Its health check takes 26 s, and the repair 4 h.
    let pool = |users: u32| {
        let scenario = format!(
            "{{hadr: 1, services: {{web: {{instances: 2, capacity_each: 1000 users, mttr: 4 h}}}},
            users: {{staff: {{count: {users}, enter: web}}}}}}"
        );
        row(&run_with(&scenario, &[]), "! web")
    };
    let few_wait = pool(1_200);
    assert_eq!(few_wait.cells()[2..], ["600", "26 s", "", "60% → 120%"]);
    assert_eq!([few_wait.of_them, few_wait.sentences], ["of them 200 4 h no capacity left", ""]);
    let most_wait = pool(1_800);
    assert_eq!(most_wait.cells()[2..], ["900", "26 s", "", "90% → 180%"]);
    assert_eq!(most_wait.of_them, "of them 800 4 h no capacity left");
}

#[test]
fn the_rate_of_equal_sites_stands_beside_a_name_for_them_all() {
    // Forty sites that each fail once in 80 years fail once in 2.
    let scenario = "{hadr: 1, places: {hq: {}, branch: {count: 40, mtbf: 80 years, mttr: 1 h}},
        services: {till: {in_each: branch, needs: erp}, erp: {in: hq}},
        users: {shop: {in_each: branch, count: 3, enter: till}}}";
    let (rows, _) = table(&run_with(scenario, &[]));
    let branch = rows.iter().find(|row| row.name.ends_with("any branch (of 40)")).unwrap_or_else(|| panic!("{rows:?}"));
    assert_eq!(branch.how_often, "1 in 2 years");
}

#[test]
fn a_harmful_incident_has_a_row_however_many_failures_are_worse() {
    let names = Vec::from_iter((1..=8).map(|number| format!("s{number}")));
    let services: String = (1..=8).map(|number| format!("  s{number}: {{mttr: {} h}}\n", 1 << number)).collect();
    let scenario = format!(
        "hadr: 1\nservices:\n  web: {{instances: 2, capacity_each: 100 users, needs: {names:?}}}\n{services}\
         users: {{staff: {{count: 10, enter: web}}}}\nobjectives: {{headroom: {{utilization: 80%}}}}\n\
         incidents: {{bad deploy: {{crash: web, for: 20 min}}}}"
    );
    assert_eq!(row(&run_with(&scenario, &[]), "“bad deploy”").down_for, "20 min");
}

#[test]
fn half_an_hour_beyond_a_day_is_not_rounded_away() {
    // The last complete backup began a day and 30 min before the disaster.
    let scenario = "{hadr: 1, places: [a, b], users: {staff: {count: 5, enter: db}},
        services: {db: {in: a, backups: {daily: {every: 24 h, duration: 30 min, in: b}}, restore: {to: b, duration: 1 h}}},
        objectives: {kept: {rpo: 25 h, after: disaster}}}";
    assert_says(&view::answer(&run_with(scenario, &[]), false), &["≤ 24.5 h", "PASS kept data loss 24.5 h 25 h"]);
}

#[test]
fn a_row_names_the_other_pools_that_get_nearly_full() {
    // Half of the servers are left for 900 users: room for 750 in `web`, 1,000 in `api` and 2,000 in `cache`.
    let scenario = "{hadr: 1, places: {dc: {zones: 2}}, users: {staff: {count: 900, enter: web}}, services: {
        web: {instances: 6, capacity_each: 250 users, needs: [api, cache]},
        api: {instances: 4, capacity_each: 500 users}, cache: {instances: 4, capacity_each: 1000 users}}}";
    let report = run_with(scenario, &[]);
    let zone = row(&report, "! any zone");
    assert_eq!(zone.load, "60% → 120%  web");
    assert_says(&zone.sentences, &["The load also reaches 90% on api."]);
    assert_omits(&row(&report, "web").sentences, &["also"]);
}

#[test]
fn a_row_says_that_a_quorum_is_lost() {
    // A majority of two members is both.
    let cluster = |members: u32| {
        let scenario = format!(
            "{{hadr: 1, services: {{app: {{instances: 2, needs: store}}, store: {{instances: {members}, failover: etcd}}}},
            users: {{staff: {{count: 100, enter: app}}}}}}"
        );
        hadr_view::failures(&run_with(&scenario, &[]), false)
    };
    assert_says(&cluster(2), &["The quorum of store is lost."]);
    assert_omits(&cluster(3), &["quorum"]);
}

#[test]
fn the_load_of_hosts_is_not_taken_for_that_of_users() {
    // Six guests of 16 GB take half of three hosts, and three quarters of two.
    let scenario = "{hadr: 1, users: {staff: {count: 100, enter: app}}, services: {
        esx: {instances: 3, capacity_each: 64 GB, reschedule: vmware-ha},
        app: {instances: 6, runs_on: esx, size_each: 16 GB}}}";
    let report = run_with(scenario, &[]);
    assert_eq!(row(&report, "esx").load, "50% → 75%");
    assert_says(&table(&report).1, &["The load of esx is the size of its guests, in GB."]);
}

#[test]
fn the_wait_for_the_next_shift_is_longest_at_only_one_start() {
    // From Friday 17:00 to Monday 08:00 are 63 h, and a weeknight has 15.
    let scenario = "{hadr: 1, services: {db: {instances: 2, mttr: 100 h, failover: {decided_by: dba}}},
        people: {dba: {hours: Mon-Fri 08:00-17:00}}, users: {staff: {count: 200, enter: db}}}";
    let primary = row(&run_with(scenario, &[]), "db primary");
    assert_eq!(primary.down_for, "≤ 2.6 days");
    assert_says(&primary.sentences, &["that long if it fails at Fri 1", "less at other times out of hours"]);
}

#[test]
fn no_load_is_said_to_move_while_all_users_wait_for_a_repair() {
    let scenario = "{hadr: 1, places: {dc: {zones: [a, b]}}, services: {web: {instances: 2, needs: db}, db: {in: a}},
        users: {staff: {count: 100, enter: web}}, objectives: {back: {rto: 1 min, after: zone}}}";
    assert_omits(&view::answer(&run_with(scenario, &[]), false), &["users move"]);
}

#[test]
fn a_fall_in_demand_is_no_recovery() {
    let scenario = "{hadr: 1, services: {web: {mttr: 10 h}},
        users: {staff: {count: 1000, enter: web, demand: {base: 20%, periods: [18:00-21:00]}}}}";
    let report = run_with(scenario, &[]);
    for (name, duration) in [("! web", "10 h"), ("the only site", "14 h")] {
        let row = row(&report, name);
        assert_eq!([&row.users, &row.down_for], ["1,000", duration]);
        assert_omits(&row.sentences, &["lasts"]);
    }
}

#[test]
fn a_second_unit_has_a_sentence_that_says_which_start_it_is_for() {
    // A person promotes the copy after 15 min, or 1 h later out of hours. Only the staff must also be redirected.
    let scenario = "{hadr: 1, places: [east, west], services: {web: {in_each: [east, west], instances: 2, needs: db},
        db: {in: east, instances: 2, failover: patroni, copies: {dr: {in: west, promoted_by: dba}}}},
        people: {dba: {notice: 5 min, decide: 10 min, hours: Mon-Fri 08:00-16:00, call_in: 1 h}},
        users: {staff: {count: 1800, enter: web@east, fallback: web@west}, devices: {rate: 40 messages/s, enter: db}}}";
    let site = row(&run_with(scenario, &[]), "site east");
    assert_eq!([&site.users, &site.down_for], ["1,800", "77 min"]);
    assert_says(&site.sentences, &["and otherwise 17 min. It then lasts 15 min for 40 messages/s."]);
}

#[test]
fn a_row_names_its_user_groups_and_where_they_go() {
    let report = shipped("branch-office");
    let site = row(&report, "! site headquarters");
    assert_eq!(site.cells()[2..4], ["2,000", "5.3 min"]);
    assert_says(
        &site.sentences,
        &["The outage affects only the user group “headquarters”.", "In all, it leaves 2,100 users degraded"],
    );
    assert_says(&format!("{} {}", site.load, site.sentences), &["pool@backup"]);
    assert_says(
        &row(&report, "! appliance").sentences,
        &["It affects only the user group “branch”.", "No other server can take over."],
    );
    assert_omits(&hadr_view::failures(&shipped("one-pool"), false), &["affects only"]);
}

#[test]
fn a_pool_without_a_capacity_has_its_load_per_server() {
    let scenario = "{hadr: 1, places: {eu: {zones: 2}}, services: {app: {instances: 4}},
        users: {staff: {count: 1200, enter: app}}}";
    let report = run_with(scenario, &[]);
    assert_eq!(row(&report, "app").load, "300 → 400");
    assert_eq!(row(&report, "any zone").load, "300 → 600  app");
    assert_says(&table(&report).1, &["Loads are per server."]);
}

#[test]
fn an_incident_keeps_its_row_unless_it_repeats_one() {
    let (rows, _) = table(&shipped("front-end-pool"));
    assert_says(&rows[0].sentences, &["“its server dies” has the same effect."]);
    assert_eq!([&rows[0].down_for, &rows[1].name, &rows[1].down_for], ["65 s", "“its process dies”", "63 s"]);
}

#[test]
fn the_first_row_has_its_terms_without_an_objective() {
    let scenario = "{hadr: 1, users: {staff: {count: 100, enter: sql}}, services: {share: {}, sql: {instances: 2,
        failover: {like: sql-mirroring, witness: share, promotion: 20 s}}}}";
    let report = run_with(scenario, &[]);
    let sentence = "In the first row, recovery takes 31 s: 11 s detection (default) + 20 s promotion.";
    assert_says(&view::markdown(&report), &[sentence]);
    let summary = view::answer(&report, false);
    assert_says(&summary, &[sentence]);
    // A default is listed with its key once it makes up most of the outage.
    let quick = view::answer(&run_with(scenario, &["services.sql.failover.promotion=5 s"]), false);
    assert_says(&quick, &["NOT FROM YOUR FILE 11 s detection, from", "(services.sql.failover.detect)"]);

    let judged = run_with(scenario, &["objectives={back: {rto: 1 min}}"]);
    assert_eq!(view::answer(&judged, false).matches("20 s promotion").count(), 1, "the objective has the same terms");
}

#[test]
fn markdown_has_the_sentences_of_a_row_in_that_row() {
    let markdown = view::markdown(&shipped("lync-paired-datacenters"));
    assert_says(
        &markdown,
        &["| IF THIS FAILS | how often | users | down for | data loss | load on the rest | notes |"],
    );
    assert_says(&markdown, &["| gateway | 4.8 a year | 12,500 | 33 s | | 38% → 75% | Users lose only phone calls. |"]);
}

#[test]
fn the_load_of_a_second_failure_goes_to_a_server_that_is_up() {
    let text = "
hadr: 1
services: {db: {instances: 5, mttr: 1 day, failover: {promotion: 40 s}}}
users: {clerks: {count: 300, enter: db}}
incidents: {both: [{crash: db/1, for: 1 day}, {at: 1 h, crash: db/2, for: 1 day}]}
";
    let (rows, _) = table(&run_with(text, &[]));
    let row = rows.iter().find(|row| row.name.contains("both")).expect("the incident has a row");
    assert_eq!(row.load, "to db/3");
}
