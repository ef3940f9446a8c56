//! Headers and cells as planners write them: what has one meaning is read, and any doubt is stated.

use super::support::{
    asks, assert_entry, assert_warns, back_after, body, model, questions, sheet, study, try_import, unread, values,
    warns,
};
use crate::support::{assert_says, figure, study_mean_times};
use hadr::import::{Options, import_with};
use hadr::results::Metric;

const HOUR: f64 = 3600.0;

#[track_caller]
fn assert_same(texts: &[&str], plain: &str) -> hadr::import::Imported {
    let imported = assert_read_as(texts, plain);
    assert_eq!(questions(&imported), questions(&sheet(plain)), "{texts:?}");
    imported
}

/// `assert_same` for a reading that may be a question.
#[track_caller]
fn assert_read_as(texts: &[&str], plain: &str) -> hadr::import::Imported {
    let imported = try_import(texts, &[]).unwrap_or_else(|error| panic!("{texts:?}: {error}"));
    assert_eq!(values(&imported), values(&sheet(plain)), "{texts:?}");
    imported
}

#[test]
fn usual_headers_have_their_roles() {
    for header in [
        "Asset,Phase,Proposed RTO,Proposed RPO,Time to Restore (Hours)",
        "Business Function,Criticality level,Recovery Time Objective (RTO),Max data loss (RPO),Estimated recovery time",
        "System / Component,Recovery order,Target recovery time,Acceptable data loss,Hands-on time",
        "Component name,Business priority,RTO (Recovery Time Objective),RPO target,Est. recovery",
    ] {
        assert_same(&[&format!("{header}\na,1,4 h,1 h,2 h")], "Name,Tier,RTO,RPO,Recovery\na,1,4 h,1 h,2 h");
    }
}

#[test]
fn a_column_about_a_figure_is_not_taken_for_it() {
    let list =
        "Name,RTO,RTO approved,Recovery target,Last recovery test,Backup schedule\na,4 h,yes,dc2,2025-01-02,2:00:00";
    assert_eq!(values(&sheet(list)), values(&sheet("Name,RTO,Last recovery test\na,4 h,2025-01-02")));
}

#[test]
fn a_word_that_changes_a_column_is_obeyed_or_named() {
    let notes = sheet("Name,RTO (current),Desired RTO\na,12 h,4 h").notes.join("\n");
    assert_says(&notes, &["`Desired RTO`: rto", "`RTO (current)`: test-recovery-time"]);
    assert_same(&["Name,Tier,Protection (planned)\na,1,replication"], "Name,Tier\na,1");
    assert_same(&["Name,Users (thousands)\na,1.2"], "Name,Users\na,1200");
    let imported = assert_same(&["Name,Tier,Dependencies (used by)\nad,1,hr\nhr,2,"], "Name,Tier,Needs\nad,1\nhr,2,ad");
    assert_says(&imported.notes.join("\n"), &["needed-by, so `hr` needs `ad`"]);
    assert_eq!(unread(&sheet("Name,RTO (vendor)\na,1 h"), "proposed"), ["RTO (vendor)"]);
}

#[test]
fn a_cell_with_one_meaning_is_read_and_a_doubt_is_resolved_safely() {
    for (header, written, meant, warning) in [
        ("RTO", "Up to 4 hours", "4 h", ""),
        ("RTO (hours)", "30 (min)", "30 min", ""),
        ("RTO", "4 h (weekdays)", "4 h", "remarks in these cells were not read: `4 h (weekdays)` under `RTO`"),
        ("RTO", "1 day (24 h)", "24 h", ""),
        ("RTO", "24-48 hrs", "24 h", "at their lower end"),
        ("RTO (hours)", "2 – 4", "2 h", "at their lower end"),
        ("RTO", "30 min to 2 h", "30 min", "at their lower end"),
        ("RTO", "Next business day", "24 h", "the shortest that they can mean"),
        ("RTO", "72+ hours", "72 h", "the shortest that they can mean"),
        ("RTO", "Best effort", "", "state no target, so none is judged"),
        ("RPO", "0-15 min", "15 min", ""),
        ("RPO", "0 (no data loss)", "0", ""),
        ("RPO", "Near zero", "0", "the shortest that they can mean"),
        ("RPO", "Weekly", "7 days", ""),
        ("RPO", "N/A (vendor)", "", "have no RPO"),
        ("Recovery", "1-2 h", "2 h", "at their upper end"),
        ("Lag", "5-10 s", "10 s", "at their upper end"),
        ("Backup frequency", "Every 15 min", "15 min", ""),
        ("Backup frequency", "every hour", "1 h", ""),
        ("Backup frequency", "Daily (snapshot)", "24 h", ""),
        ("Lag", "Continuous", "", "state no time"),
        ("Tier", "0–1", "0", "`0–1` (tier: tier 0)"),
        ("Tier", "Tier 3 to Tier 2", "2", "read correctly?"),
        ("Tier", "Medium-High", "2", "read correctly?"),
        ("RAM", "64G", "64 GB", ""),
        ("RAM", "64Gi", "64 GiB", ""),
        ("Users", "5k", "5000", ""),
        ("Tier", "C", "3", ""),
        ("Tier", "Tier II", "2", ""),
        ("Tier", "Mission Critical", "0", ""),
        ("Tier", "Moderate", "3", ""),
        ("Tier", "Critical (0)", "0", ""),
        ("Tier", "Critical (4 h)", "1", ""),
        ("Needs", "TBD", "", "dependencies of these are not known"),
    ] {
        let imported = sheet(&format!("Name,{header}\na,{written}"));
        let read = super::support::without_tier_names(&values(&imported));
        assert_eq!(read, body(&sheet(&format!("Name,{header}\na,{meant}"))), "{written}");
        let is_doubt =
            ["4 h (weekdays)", "N/A (vendor)", "0–1", "Tier 3 to Tier 2", "Medium-High", "Critical (4 h)", "TBD"]
                .contains(&written)
                || warning.starts_with("at their")
                || warning.starts_with("the shortest");
        assert_eq!(body(&imported) != values(&imported), is_doubt, "{written}");
        assert_warns(&imported, warning);
    }
}

#[test]
fn a_time_without_a_safe_end_is_not_read() {
    for text in ["Recovery\na,> 4 h", "Recovery\na,2 business days", "Lag\na,minutes"] {
        assert_says(&asks(&format!("Name,{text}")), &["is not a duration"]);
    }
    for target in ["8-4 h", "soon", "4", "4:00", "-4 h"] {
        assert_warns(&sheet(&format!("Name,RTO\na,{target}")), &format!("untested: `a.csv`, line 2: `{target}`"));
    }
}

#[test]
fn a_column_without_any_value_is_free_text() {
    let imported = assert_same(&["Name,Tier,Users\na,1,Finance\nb,2,Staff"], "Name,Tier\na,1\nb,2");
    assert_eq!(unread(&imported, "columns"), ["Users"]);
}

#[test]
fn a_table_without_any_known_header_is_asked_about_if_it_has_times() {
    let imported = sheet("Plan\nWhat,Owner,Back within\nerp,Kim,4 h");
    assert_eq!([unread(&imported, "proposed"), unread(&imported, "asked")], [["What"], ["Back within"]]);
    let error = try_import(&["Plan\nWhat,Owner,Floor\nerp,Kim,4"], &[]).unwrap_err();
    assert_says(&error, &["line 2: the headers are `What`, `Owner`, `Floor`", "--column name="]);
}

#[test]
fn the_direction_of_a_table_of_dependencies_is_stated() {
    let with = |calls| assert_same(&["Name,Tier\nups,1\nhr,2", calls], "Name,Tier,Needs\nups,1\nhr,2,ups");
    assert_warns(&with("From,To,Data\nhr,ups,x"), "`From` and `To`, so `hr` needs `ups`");
    with("Parent,Type,Child\nups,Powers::Powered by,hr\nups,DR provided by::Provides DR for,hr");
    with("Parent,Type,Child\nhr,Depends on::Used by,ups");
    with("Source,Target,Service,Priority\nhr,ups,feed,1");
    with("Application,Depends on,Criticality\nhr,ups,high");
    let traces = with("client,server\nuser,hr\nhr,ups");
    assert_warns(&traces, "from outside");
    assert_says(&traces.notes.join("\n"), &["so `hr` needs `ups`"]);
    let unknown = try_import(&["Name,Tier\na,1\nb,2", "Parent,Type,Child\na,Owns::Owned by,b"], &[]).unwrap();
    assert_says(&questions(&unknown), &["a, b: `Owns::Owned by` under `Type` does not say who needs whom"]);
}

#[test]
fn a_total_is_recognized_by_its_sums() {
    let list = "Name,Tier,RAM GB,Users,Needs\na,1,32,10\nb,1,16,20";
    assert_warns(&assert_same(&[&format!("{list}\nFirst tier,,48,30")], list), "line 4 First tier");
    assert_eq!(sheet(&format!("{list}\nc,,48,31")).imported, 3);
    assert_eq!(sheet(&format!("{list},directory\ndirectory,,,30")).imported, 3);
}

#[test]
fn targets_that_were_merged_are_not_lost() {
    assert_says(
        &asks("Tier,RTO,Name,Users\n1,2 h,a,5\n,,b,5"),
        &["b: the cells under `RTO` may be empty because they are merged"],
    );
    assert_says(&sheet("Tier,RTO,Name\n1,2 h,a\n,,b").scenario, &["rows: [b]"]);
}

#[test]
fn nothing_is_dropped_silently() {
    assert_warns(&try_import(&["Name,Tier\na,1", "\n"], &[]).unwrap(), "these files are empty: b.csv");
    let imported = sheet("Name,Tier,Note\n\"Shop \"\"Red\"\"\",1,\"see\n{this}\n| a |\n|---|\"");
    assert!(model(&imported).design().scenario.services.contains_key("Shop \"Red\""));
}

#[test]
fn the_verdict_names_what_it_does_not_judge_and_what_it_assumes() {
    let report = study(&sheet("Name,RTO,Recovery,Needs\nerp,8 h,1 h,Internet line\nwiki,,1 h"), "");
    let gaps = ["1 is not judged", "has a questioned cell: erp"];
    assert_says(&hadr::view::verdict(&report, false), &gaps);
    assert_says(&hadr::view::markdown(&report), &gaps);
    assert_eq!(["erp", "wiki"].map(|name| back_after(&report, name)), [2.5 * HOUR; 2]);
    assert!(!hadr::view::verdict(&study(&sheet("Name,RTO\nerp,8 h"), ""), false).contains('!'));
}

/// An import gives the hosts no capacity.
#[test]
fn an_application_without_a_memory_size_leaves_no_question_open() {
    let report = study(&sheet("Name,RTO,Recovery,RAM GB\nerp,8 h,1 h,64\nwiki,8 h,1 h,"), "");
    assert_eq!(report.objectives[0].verdict, hadr::results::Held::Met);
}

#[test]
fn a_dependency_that_resembles_an_application_is_a_question() {
    for name in ["Active Directroy", "AD", "Directory", "the Active Directory servers", "All of the above", "1"] {
        let question = asks(&format!("Name,Needs\nActive Directory,\nerp,{name}"));
        let reading = if name.starts_with(['1']) || name.starts_with("All") { "none" } else { "`Active Directory`" };
        assert_says(
            &question,
            &[&format!("erp: `{name}` is not in the list of applications, and is taken for {reading}")],
        );
    }
}

/// 900 GB take 2 h at the guessed 1 Gbit/s. The work begins after 90 min.
#[test]
fn data_sizes_and_the_bandwidth_set_the_time_of_a_restore() {
    let list = "Name,RTO,Recovery,Data size (GB)\nerp,8 h,1 h,900\nfiles,48 h,1 h,4500";
    let report = study(&sheet(list), "");
    let work = |name| back_after(&report, name) / HOUR - 1.5;
    assert_eq!(["erp", "files"].map(work), [3.0, 11.0]);
    let with = |bandwidth: &str| {
        let mut options = Options::default();
        options.bandwidth = Some(bandwidth.into());
        import_with(&[("a.csv", list.as_bytes())], &options)
    };
    let limited = with("500 Mbit/s").unwrap();
    assert_entry(&limited, "wan", &["bandwidth: 500 Mbit/s", "between: [prod, dr]"]);
    // The link carries 225 GB/h, which both share until the first is done.
    for (imported, hours) in [(limited, [9.0, 25.0]), (with("10 Gbit/s").unwrap(), [1.4, 2.2])] {
        let report = study_mean_times(&model(&imported));
        for (name, hours) in ["erp", "files"].into_iter().zip(hours) {
            let seconds = back_after(&report, name) - 1.5 * HOUR;
            assert!((seconds - hours * HOUR).abs() < 1.0, "{name}: {seconds}");
        }
    }
    assert_says(&with("fast").unwrap_err().to_string(), &["`fast` is no bandwidth"]);
}

#[test]
fn a_stateless_application_loses_no_data_but_takes_its_time() {
    for cells in ["0 (stateless),", "N/A (no data),", "Stateless,", "n/a - stateless,", ",stateless"] {
        let imported = sheet(&format!("Name,RTO,Recovery,RPO,Protection\nweb,4 h,1 h,{cells}"));
        assert_warns(&imported, "hold no data");
        assert!(!body(&imported).contains("rpo"), "{cells}");
        let report = study(&imported, "");
        assert_eq!(figure(&report, "disaster prod", "web", Metric::DataLost), 0.0, "{cells}");
        assert_eq!(back_after(&report, "web"), 2.5 * HOUR);
    }
    for cell in ["0 (no data loss)", "0 (not stateless)", "1 h (mostly stateless)"] {
        assert!(body(&sheet(&format!("Name,RPO\nweb,{cell}"))).contains("rpo"), "{cell}");
    }
}

#[test]
fn a_time_to_restore_is_no_time_to_fail_over() {
    let with = |header| sheet(&format!("Name,{header},Lag,Backup interval\ndb,1 h,5 min,daily"));
    assert_entry(&with("Restore time"), "db", &["duration: 1 h"]);
    assert_entry(&with("Restore time"), "failover", &["manual_promotion: 4 h"]);
    assert_warns(&with("Restore time"), "the time to fail these over is guessed");
    assert_entry(&with("Recovery"), "db", &["promotion: 1 h"]);
    assert_entry(&with("Recovery"), "restore", &["duration: 4 h"]);
    assert_warns(&with("Recovery"), "the time to restore these is guessed");
}

#[test]
fn only_a_restore_is_said_to_copy_data() {
    let imported = sheet("Name,Data size,Lag\na,1 GB,1 min\nb,1 GB\nc,,1 min\nd,,");
    assert_warns(&imported, "`assume.data.throughput`: b");
    assert_warns(&imported, "takes no time: d");
}

#[test]
fn a_row_for_the_whole_is_no_application() {
    let list = "Name,RTO\nFull text search,1 h\nAll other systems,2 h";
    for name in ["Overall System", "Entire platform", "All services", "Overall"] {
        assert_warns(&assert_same(&[&format!("{list}\n{name},4 h")], list), "their targets are not judged");
    }
    assert_eq!(sheet("Name,RTO\nWhole site,1 h").imported, 1);
}

#[test]
fn a_strategy_with_one_meaning_is_a_protection() {
    let list = |protection| format!("Name,DR strategy\na,{protection}");
    for written in ["Active/Passive", "Hot standby", "Pilot light", "Active-active storage", "Automatic replication"] {
        assert_says(&assert_same(&[&list(written)], &list("replication")).notes.concat(), &["(1): replication"]);
    }
    assert_same(&[&list("Manual restore")], &list("backup"));
    for written in ["Multi-AZ", "Active-Active (planned)", "Local hot standby"] {
        assert_warns(&assert_read_as(&[&list(written)], &list("")), "(protection: no replication)");
    }
    assert_warns(&assert_read_as(&[&list("Cold standby")], &list("backup")), "(protection: backup)");
    assert_warns(&assert_read_as(&[&list("Manual")], &list("")), "(protection: not understood)");
}

#[test]
fn a_short_form_is_accepted_only_if_it_can_be_nothing_else() {
    let list = |rows: &str, name: &str| format!("Name,Needs\n{rows}\nshop,{name}");
    for (row, short) in
        [("Redis Cache", "Redis"), ("Login Service", "Login"), ("Mail (hosted)", "Mail"), ("MySQL Database", "DB")]
    {
        assert_warns(&assert_same(&[&list(row, short)], &list(row, row)), "short for");
    }
    for (rows, short) in [
        ("Orders Database", "Orders"),
        ("Orders Database", "Database"),
        ("Login Service\nLogin Proxy", "Login"),
        ("MySQL Database\nMongoDB Events", "Database"),
        ("Login Service", "Service"),
    ] {
        assert_says(&asks(&list(rows, short)), &["is not in the list"]);
    }
}

#[test]
fn a_stage_in_which_some_users_recover_has_its_first_and_last_step() {
    let list = sheet("Name,RTO,Tier,Recovery,RAM\na,9 h,1,30 min,1 GB\nb,9 h,1,1 h\nc,9 h,2,20 h");
    let users = ["a", "b", "c"].map(|name| format!("{name} users: {{count: 100, enter: {name}}}")).join(", ");
    let mut report = study(&list, &format!("users: {{{users}}}"));
    let timeline = hadr::view::timeline(&report, Some("disaster prod"), false, false).unwrap();
    assert_says(&timeline, &["3 user groups down for up to 2.5 h, “c users” for 22 h"]);

    // Users are added up unless the topology shows a list of applications, which the same people use.
    report.topology = None;
    let timeline = hadr::view::timeline(&report, Some("disaster prod"), false, false).unwrap();
    assert_says(&timeline, &["300 users down for up to 2.5 h, 100 of them for 22 h"]);
}

#[test]
fn a_stateless_remark_in_any_column_is_obeyed_or_named() {
    for header in ["Needs", "RAM"] {
        let imported = assert_same(&[&format!("Name,RPO,{header}\na,0,None (stateless)")], "Name,RPO\na,stateless");
        assert!(!warns(&imported, "remarks"));
    }
    for (rpo, needs) in [("1 h", "None (stateless)"), ("0", "N/A (no data)"), ("0", "None (for now)")] {
        let imported = assert_read_as(&[&format!("Name,RPO,Needs\na,{rpo},{needs}")], &format!("Name,RPO\na,{rpo}"));
        assert_warns(&imported, &format!("were not read: `{needs}` under `Needs`"));
    }
}

#[test]
fn a_continuous_backup_frequency_is_a_replication() {
    for written in ["Continuous replication", "Continuous", "Real-time"] {
        let list = format!("Name,Backup frequency\na,{written}\nb,hourly");
        let imported = assert_same(&[&list], "Name,Protection,Backup frequency\na,replication\nb,,1 h");
        assert_says(&imported.notes.concat(), &[&format!("`{written}` (1): replication")]);
        assert_read_as(
            &[&format!("Name,Protection,Backup frequency\na,backup,{written}")],
            "Name,Protection\na,backup",
        );
    }
}

#[test]
fn a_remark_is_no_part_of_a_dependency() {
    let list = |needs| format!("Name,Needs\nLogin service,\nRedis,\nDB (users),\nshop,\"{needs}\"");
    for (written, meant) in [
        ("Payments (manual fallback)", "Payments"),
        ("Payments (by hand, slow; rare), Redis", "Payments; Redis"),
        ("Login (manual fallback)", "Login service"),
        ("Redis (optional) and Login service", "Redis; Login service"),
    ] {
        assert_warns(&assert_read_as(&[&list(written)], &list(meant)), "remarks in these cells were not read");
    }
    for written in ["Sessions (Redis)", "DB (orders)"] {
        assert_says(&asks(&list(written)), &["is not in the list"]);
    }
}

#[test]
fn a_header_may_explain_its_target() {
    let imported = assert_same(&["Name,RTO (max downtime),RPO (max data loss)\na,4 h,1 h"], "Name,RTO,RPO\na,4 h,1 h");
    assert_eq!(unread(&imported, "proposed"), ["RTO (max downtime)", "RPO (max data loss)"]);
}
