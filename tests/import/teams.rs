//! The teams of a list, their sizes, and the verdicts that rest on their guesses.

use super::support::{Results, assert_entry, assert_warns, case, model, path, sheet, study, text, try_import};
use crate::support::{assert_omits, assert_says};
use hadr::import::import;
use hadr::results::Held::{Met, Missed};
use hadr::{Inquiry, Study};
use hadr_results::estate::questions;

const LIST: &str = "Name,RTO,Protection,Lag,Recovery,Team\na,4 h,replication,5 min,2 h,DBA\nb,4 h,replication,5 min,2 h,DBA\n\
    c,4 h,replication,5 min,2 h,DBA\nd,4 h,replication,5 min,2 h,Network\ne,4 h,replication,5 min,2 h,Network";

#[test]
fn a_sheet_gives_the_sizes() {
    let imported = import(&[("hospital.xlsx", &std::fs::read(path("lists/hospital.xlsx")).unwrap())]).unwrap();
    for (team, size) in [("Storage", 1), ("DBA", 2), ("Clinical Apps", 3)] {
        assert_entry(&imported, &format!("{team} team"), &[&format!("{{count: {size}"), "guessed: [notice]"]);
    }
    assert_omits(&imported.warnings.concat(), &["Teams"]);
}

/// Work starts after 1.5 h, and each application takes 2 h.
#[test]
fn a_second_file_or_a_column_gives_them_too() {
    let with_column =
        LIST.replace("Team\n", "Team,Team size\n").replace("DBA", "DBA,3").replace("Network", "Network,1");
    let tables = [
        "Team,People\ndba team,3\nNETWORK,1\nVoice,9",
        "Who recovers\n\nSupport group;Headcount;Lead\nDBA;3;Kim\nNetwork;1;Ann",
    ];
    for imported in
        tables.map(|teams| try_import(&[LIST, teams], &[]).unwrap()).into_iter().chain([sheet(&with_column)])
    {
        let results = Results::of(&imported);
        assert_eq!(["c", "d", "e"].map(|name| results.recovery(name)), [(Met, 3.5), (Met, 3.5), (Missed, 5.5)]);
    }
}

#[test]
fn an_unreadable_or_missing_size_stays_a_guess() {
    for teams in ["Team,Size\nDBA,3\nNetwork,0", "Team,Size\nDBA,3\nNetwork,2-3", "Team,Size\nDBA,3\nDBA,4"] {
        let imported = try_import(&[LIST, teams], &[]).unwrap();
        assert_entry(&imported, "DBA team", &["{count: 3"]);
        assert_entry(&imported, "Network team", &["{count: 2", "guessed: [count, notice]"]);
        assert_warns(&imported, "so it is guessed: Network team");
    }
}

#[test]
fn all_guessed_sizes_are_one_question() {
    let asked = questions(&study(&case("teams"), ""));
    let on_size = Vec::from_iter(asked.iter().filter(|question| question.text.starts_with("How many people")));
    assert_eq!(Vec::from_iter(on_size.iter().map(|one| &one.text)), ["How many people work in each of 5 teams?"]);
    assert_eq!(on_size[0].keys.len(), 5);
}

/// The desktops need nothing and take 90 min of their 2 h, but wait for the guessed team. With 3 h, no guess matters.
#[test]
fn the_work_of_others_ahead_in_a_guessed_queue_is_no_stated_time() {
    let list = text("lists/unstarred.csv");
    for (work, is_conditional) in [("90 min", true), ("3 h", false)] {
        let results = Results::of(&sheet(&list.replace("90 min", work)));
        let desktops = results.get("Virtual desktops");
        assert_eq!((desktops.verdict, desktops.is_conditional), (Some(Missed), is_conditional), "{work}");
    }
}

#[test]
fn a_table_of_teams_below_the_list_needs_its_own_file() {
    let imported = sheet(&format!("{LIST}\n\nTeam,People\nDBA,3"));
    assert_warns(&imported, "belong to another table");
    assert_says(&imported.scenario, &[r#"rows: ["Team | People", "DBA | 3"]"#]);
}

/// `erp` is the worst of their shared RTO, and states its 5 h. Only the guessed 4 h of work make `mail` late.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn explain_blames_no_stated_value_of_another_application() {
    let list = "Name,RTO,Protection,Lag,Recovery\nerp,4 h,replication,5 min,5 h\nmail,4 h,replication,5 min,";
    let model = model(&sheet(list));
    let explain = |name| {
        let explanation = Study::new(&model).explain(&Inquiry::default().objective(name).without_fixes()).unwrap();
        Vec::from_iter(hadr::view::explanation(&explanation, false).split_whitespace()).join(" ")
    };
    assert_says(&explain("erp"), &["recovery time 6.5 h", "the stated values alone exceed the limit"]);
    assert_says(&explain("mail"), &["recovery time 5.5 h", "may rest on the guessed"]);
}
