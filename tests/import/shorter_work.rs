//! A row is green only if it also passes when other work ends sooner.

use super::support::{Results, sheet, study};
use crate::support::{Cases, MustReplace, Random, model, sample_size, study_mean_times};
use hadr::results::Held;
use hadr_results::estate::{ApplicationState, Reservation, applications, questions};

const EARLY_FINISH: &str =
    "Application,Tier,RTO,RPO,Protection,Backup interval,Recovery,Depends on,Recovery team,Team size
Directory,1,4 h,24 h,backup,daily,1 h,,Infra,1
Orders,1,6 h,24 h,backup,daily,1 h,Directory,Apps,1
Files,2,24 h,24 h,backup,daily,2 h,,Apps,1
Archive,3,72 h,24 h,backup,daily,8 h,,Apps,1";

/// Orders is back after 90 min, the 2 h of Files and its own hour. If Files takes 30 min, its person is free before
/// Directory is back, and begins the 8 h of Archive.
#[test]
fn a_pass_that_needs_other_work_to_take_its_full_time_is_unproven() {
    let replicated = EARLY_FINISH.must_replace("Backup interval", "Lag").replace("backup,daily", "replication,5 min");
    for list in [EARLY_FINISH, &replicated] {
        let sooner = Results::of(&sheet(&list.must_replace(",2 h,", ",30 min,")));
        assert_eq!(sooner.recovery("Orders"), (Held::Missed, 11.0));

        let imported = sheet(list);
        let report = study(&imported, "");
        let results = Results(applications(&report));
        assert_eq!(results.recovery("Orders"), (Held::Met, 4.5));
        assert_eq!(results.get("Orders").reservation, Some(Reservation::ShorterWork));
        assert_eq!(results.0.iter().filter(|row| row.state == ApplicationState::Green).count(), 3);
        assert_eq!(report.objectives.iter().filter(|verdict| verdict.verdict == Held::Undecided).count(), 1);
        assert_eq!(questions(&report)[0].keys, ["assume.reserve_people"]);

        let reserved = imported.scenario.must_replace("reserve_people: false", "reserve_people: true");
        let results = Results(applications(&study_mean_times(&model(&reserved))));
        assert_eq!(results.recovery("Orders"), (Held::Met, 3.5));
        assert!(results.0.iter().all(|row| row.state == ApplicationState::Green), "{:?}", results.0);
    }
}

/// A generated row. It needs only earlier rows, of its own tier or a more urgent one.
#[derive(Clone)]
struct Row {
    tier: usize,
    rto_minutes: usize,
    work_minutes: usize,
    needs: Vec<String>,
    team: &'static str,
}

fn name(number: usize) -> String {
    format!("app {number}")
}

/// Rows whose tasks are of similar lengths, or much longer, so that a small change can reorder them.
fn random_rows(random: &mut Random) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut tier = 1;
    for number in 0..5 + random.below(5) {
        tier += usize::from(number > 1 && random.one_in(2));
        let needed = (0..number).filter(|&other| (other == 0 && tier == 1) || random.one_in(8));
        let needs = needed.map(name).collect();
        let is_long = tier > 2 && random.one_in(2);
        let work_minutes = if is_long { 600 } else { 60 } + random.below(30);
        let team = if number == 0 { "B" } else { random.pick(&["A", "A", "A", "B"]) };
        rows.push(Row { tier, rto_minutes: 10_000, work_minutes, needs, team });
    }
    rows
}

fn list(rows: &[Row]) -> String {
    let mut list =
        "Application,Tier,Order,RTO,Protection,Backup interval,Recovery,Depends on,Recovery team,Team size\n"
            .to_owned();
    for (number, Row { tier, rto_minutes, work_minutes, needs, team }) in rows.iter().enumerate() {
        let (name, order, needs) = (name(number), number + 1, needs.join("; "));
        list += &format!("{name},{tier},{order},{rto_minutes} min,backup,daily,{work_minutes} min,{needs},{team},1\n");
    }
    list
}

/// Each list meets its RTOs with up to twice its recovery times. It is then edited so that all work is 0 to 30% shorter.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_green_row_is_on_time_with_shorter_work_sampled() {
    let cases = Cases::new(sample_size(12, 150));
    let late_rows = cases.check(|seed| {
        let random = &mut Random::new(seed);
        let mut rows = random_rows(random);
        let untargeted = Results::of(&sheet(&list(&rows)));
        for (number, row) in rows.iter_mut().enumerate() {
            let minutes = (untargeted.get(&name(number)).recovery_time.unwrap() / 60.0).ceil() as usize;
            row.rto_minutes = minutes + 10 + random.below(minutes);
        }
        let stated = Results::of(&sheet(&list(&rows)));
        assert!(stated.0.iter().all(|row| row.passes()), "{}", list(&rows));

        let mut late_rows = 0;
        for _ in 0..3 {
            let mut shorter = rows.clone();
            for row in &mut shorter {
                row.work_minutes -= random.below(row.work_minutes * 3 / 10 + 1);
            }
            for late in Results::of(&sheet(&list(&shorter))).0.iter().filter(|row| row.is_late()) {
                if stated.get(&late.name).state == ApplicationState::Green {
                    return Err(format!("{} is green in\n{}but late in\n{}", late.name, list(&rows), list(&shorter)));
                }
                late_rows += 1;
            }
        }
        Ok(late_rows)
    });
    if cases.includes_first(12) {
        assert!(late_rows.iter().sum::<usize>() > 0, "shorter work must make some row late");
    }
}
