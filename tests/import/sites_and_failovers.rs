//! Lists that state sites, the mode of a replication, and the time of a failover.

use super::support::{Results, assert_entry, back_after, doubts, model, sheet, study};
use crate::support::{assert_omits, assert_says, hadr_in, temp_dir};
use hadr::import::Options;
use hadr::results::{Held, Metric};

/// The end of the doubt that every DR site raises until it is confirmed.
const ONLY_SITE: &str = "a DR site";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn only_what_leaves_the_site_survives_it() {
    let header = "Application,RTO,RPO,Backup frequency,Primary Site,DR Site,Backup Location,Replication";
    // Whether it recovers, keeps its data, and is in doubt.
    for (cells, expected) in [
        ("London,Leeds,Leeds", [true, true, false]),
        ("London,Leeds,AWS S3", [true, true, false]),
        ("London,Leeds,London and Leeds", [true, true, false]),
        ("London DC1,London DC2,London DC2", [true, true, false]),
        ("London,Leeds,london ", [false, false, false]),
        ("DC1,DC2,DC-1", [false, false, false]),
        (",Leeds,On-site", [false, false, false]),
        ("London,Leeds,London NAS", [false, false, true]),
        ("London,None,London", [false, false, false]),
        ("London,No,", [false, false, false]),
        ("London,-,Off-site", [false, true, false]),
        ("London,-,Leeds", [false, true, true]),
        ("London,Leeds,Server room NAS", [true, true, true]),
        ("London,Leeds,Tape sent to Leeds weekly", [true, false, true]),
        ("London,Planned,", [true, true, true]),
        ("London,✓,", [true, true, true]),
        ("London,Leeds,✓", [true, true, true]),
        ("London,0,", [false, false, false]),
        ("London,London DR,", [true, true, false]),
        ("Azure,Leeds,Azure", [false, false, true]),
        ("London,TBD,", [true, true, true]),
        ("London,Leeds,London,Sync", [true, true, false]),
        ("London,London,London,Sync", [false, false, true]),
        ("London,None,London,Yes", [false, false, true]),
    ] {
        let imported = sheet(&format!("{header}\npay,2 days,2 days,daily,{cells}"));
        let report = study(&imported, "");
        let is_met = |name| !report.objectives.iter().find(|one| one.name == name).unwrap().has_miss();
        let found = [
            is_met("no tier (rto)"),
            is_met("no tier (rpo)"),
            doubts(&imported).iter().any(|doubt| !doubt.ends_with(ONLY_SITE)),
        ];
        assert_eq!(found, expected, "{cells}");
    }
}

#[test]
fn full_width_letters_name_the_same_site() {
    let list = |site: &str| sheet(&format!("Name,RTO,Site\nshop,2 days,DC1\nerp,,DC1\ndb,,{site}"));
    assert_eq!(list("ＤＣ１").scenario, list("DC1").scenario);
}

#[test]
fn a_site_that_may_be_another_spelling_is_a_doubt() {
    let with = |site: &str| sheet(&format!("Name,RTO,Site\nshop,2 days,London\nerp,,London\ndb,,{site}"));
    for (site, doubt) in [
        ("Londn", "db: `Londn` under `Site` is taken for another site than `London`"),
        ("LDN", "db: `LDN` under `Site` is taken for another site than `London`"),
        ("London DC", "db: `London DC` under `Site` is taken for the site `London`"),
        ("On-prem", "db: `On-prem` under `Site` is taken for the site `London`"),
    ] {
        assert_eq!(doubts(&with(site)), [doubt]);
    }
    for site in ["Leeds", "london", "Azure"] {
        assert_eq!(doubts(&with(site)), [""; 0], "{site}");
    }
}

#[test]
fn the_mode_of_a_replication_decides_the_loss_and_the_work() {
    // The work begins after 90 min. In minutes: the loss, and the work that follows.
    for (cells, loss, work) in [
        ("Sync,10 min", 0.0, 10.0),
        ("Synchronous replication,10 min", 0.0, 10.0),
        ("Async (5 min),20 min", 5.0, 20.0),
        ("Sync every 4 h,20 min", 240.0, 20.0),
        ("Log shipping,20 min", 1440.0, 20.0),
        ("Yes,20 min", 60.0, 20.0),
        ("No,", 1440.0, 180.0),
        ("None,n/a", 1440.0, 180.0),
    ] {
        let header = "Name,RPO,Backup frequency,Restore time,Replication,Failover time";
        let imported = sheet(&format!("{header}\na,1 h,daily,3 h,{cells}\nb,,,,Async,1 min"));
        assert!(doubts(&imported).is_empty(), "{cells}");
        let report = study(&imported, "");
        assert_eq!((report.objectives[0].value / 60.0).round(), loss, "{cells}");
        assert_eq!(back_after(&report, "a") / 60.0, 90.0 + work, "{cells}");
    }
}

#[test]
fn an_unclear_site_or_failover_time_is_a_doubt_and_no_mistake() {
    for (list, doubt) in [
        ("Name,RTO,Lag,Failover time\na,1 h,1 s,quick", "`quick` under `Failover time`"),
        ("Name,RPO,Backup frequency\na,24 h,Daily (mostly)", "has a remark that is not read"),
        ("Name,RPO,Replication\na,0,Manual sync\nb,,Sync", "`Manual sync` under `Replication`"),
        ("Name,RPO,Protection\na,0,Sync replication\nb,1 h,Veeam", "`Veeam` under `Protection`"),
        ("Name,RTO,Failover time\na,1 h,5 min", "no replication is stated"),
        ("Name,RTO,Site\na,1 h,York\na,1 h,Hull", "`Hull` under `Site` differs"),
        ("Name,RTO,Replication\na,1 h,Semi-sync\nb,,Sync", "`Semi-sync` under `Replication`"),
        ("Name,RTO,Replication,Lag\na,1 h,No,1 s\nb,,Sync", "contradicts its row"),
    ] {
        assert_says(&doubts(&sheet(list)).concat(), &[doubt]);
    }
    assert_entry(&sheet("Name,RPO,Backup,Replication\na,1 h,Weekly backup,Yes"), "a", &["every: 1 week"]);
    assert_omits(&sheet("Name,RPO,Replication\na,0,Replication (manual sync)").scenario, &["{synchronous"]);
    assert_entry(&sheet("Name,Lag,Target failover time\na,1 s,5 min"), "failover", &["manual_promotion: 4 h"]);
}

#[test]
fn the_page_is_told_of_no_option() {
    for (name, text) in [
        ("a.csv", "Name,RTO,Owner\na,1 h,Kim"),
        ("a.csv", "Name,RTO,Lag\na,1 h,soon"),
        ("a.csv", "Name,RTO (east),RTO (west)\na,1 h,2 h"),
        ("a.csv", "Thing,Keeper,Limit\nmail,Ann,9 h"),
        ("a.csv", "Thing,Keeper\nmail,Ann"),
        ("a.md", "# A\n|Name|RTO|\n|-|-|\n|a|1 h|\n\n# B\n|System|RPO|\n|-|-|\n|b|1 h|"),
        (
            "a.md",
            "# A\n|Name|RTO|\n|-|-|\n|a|1 h|\n|b|1 h|\n\n# B\n|From|To|\n|-|-|\n|a|b|\n\n# C\n|x|y|\n|-|-|\n|1|2|",
        ),
    ] {
        let said = match hadr_input::import::import_in_page(&[(name, text.as_bytes())], &Options::default()) {
            Ok(imported) => imported.scenario,
            Err(refused) => refused.error.to_string(),
        };
        assert_omits(&said, &["--"]);
    }
}

#[test]
fn what_a_provider_runs_is_untested_and_waits_only_for_what_it_needs() {
    for site in ["SaaS", "SaaS (Microsoft)", "Vendor-hosted", "Third party", "Microsoft 365"] {
        let imported = sheet(&format!(
            "Name,RTO,RPO,Primary site,DR site,Backup frequency,Recovery,Needs
mail,1 h,,{site},n/a,Vendor managed,,
crm,9 h,2 days,{site},n/a,weekly,48 h,login
login,9 h,2 days,London,Leeds,daily,not tested,mail"
        ));
        assert_eq!(doubts(&imported), [format!(": “Leeds” is {ONLY_SITE}")]);
        let report = study(&imported, "");
        assert_eq!(report.objectives.len(), 6);
        for objective in &report.objectives {
            let is_hosted = ["rto of mail", "rto of crm", "rpo of crm"].contains(&&*objective.name);
            // The work of `login` is a guess.
            let judged = if objective.metric == Metric::DataLost { Held::Met } else { Held::Undecided };
            assert_eq!(objective.verdict, if is_hosted { Held::Untested } else { judged }, "{}", objective.name);
        }
        // The delay of 90 min, and the guessed restore of 4 h.
        assert_eq!(["crm", "login"].map(|name| back_after(&report, name) / 3600.0), [5.5; 2]);
        assert_eq!(Results::of(&imported).get("mail").recovery_time, None);
    }
    for site in ["Azure", "Non-SaaS", "SaaS (planned)", "Moving to SaaS", "Provider DC1"] {
        assert_omits(&sheet(&format!("Name,RTO,Site\na,1 h,{site}")).scenario, &["run by a provider"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_automatic_failover_waits_for_nobody() {
    for (cells, minutes) in [
        ("Active/Active,Leeds,2 h,10 min", 10.0),
        ("Multi-region active-active,Leeds,2 h,", 5.0),
        ("Replica with automatic failover,Leeds,,2 min", 2.0),
        ("Active-active with manual failover,Leeds,,10 min", 100.0),
        ("Active/Active,None,,10 min", f64::INFINITY),
    ] {
        for other_row in ["", "b,9 h,8 GB,backup,Leeds", "b,9 h,8 GB,backup,None"] {
            let header = "Name,RTO,RAM,DR method,DR site,Restore time,Failover time";
            let imported = sheet(&format!("{header}\na,1 h,8 GB,{cells}\n{other_row}"));
            assert_eq!(back_after(&study(&imported, ""), "a") / 60.0, minutes, "{cells}");
            assert_eq!(doubts(&imported).concat().contains("fail over by themselves"), minutes < 90.0);
        }
    }
}

#[test]
fn only_a_stated_replication_fails_over_by_itself() {
    for cells in [
        "Replication,Lag\na,No (active-active planned),1 min",
        "Replication,RTO\na,No (no automatic failover),1 h",
        "Protection,RPO\na,None (no automatic failover),stateless",
        "Protection\na,Backup with automatic failover",
    ] {
        assert_entry(&sheet(&format!("Name,{cells}")), "a", &["decided_by: team"]);
    }
}

#[test]
fn a_list_without_guests_is_a_scenario_without_warnings() {
    for cells in ["London,Active-active,", "London,Active-active,daily", "SaaS,,"] {
        let imported = sheet(&format!("Name,Tier,RTO,RPO,Site,DR method,Backup frequency\na,1,1 h,1 h,{cells}"));
        assert_eq!(model(&imported).warnings().to_string(), "", "{cells}");
    }
}

#[test]
fn a_cell_with_two_sites_needs_confirmation() {
    for (cells, has_two_sites) in [
        ("London / Leeds,Leeds,Active-active", true),
        ("Leeds and London,Leeds,replication", true),
        ("London & Leeds,n/a,Active-active", true),
        ("Both,N/A,Active-active", true),
        ("London / Hall 2,London,replication", false),
        ("London / Hall 2,None,replication", false),
        ("\"London, UK\",None,Active-active", false),
        ("n/a,None,Active-active", false),
    ] {
        let imported = sheet(&format!("Name,RTO,Site,DR site,DR method\nb,1 h,London,Leeds\na,1 h,{cells}"));
        let seconds = back_after(&study(&imported, ""), "a");
        assert_eq!(seconds.is_finite(), has_two_sites, "{cells}");
    }
}

#[test]
fn a_plan_names_inherited_doubts_and_untested_targets() {
    let list = "Name,RTO,Site,DR site,Needs\nerp,,London,Planned,db\ndb,,Paris,Leeds\ncrm,1 h,SaaS,n/a,erp";
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), sheet(list).scenario).unwrap();
    let plan = hadr_in(directory.path(), "plan s.yaml").exits(0).stdout;
    assert_says(&plan, &["`Planned` under `DR site`", "`Leeds` under `DR site`"]);
    assert_says(&plan, &["1 of 3 applications is at risk", "crm"]);
}

#[test]
fn an_application_with_only_a_tier_is_restored() {
    let report = study(&sheet("Application,Tier\nOrders,1\nMail,2"), "");
    assert!(back_after(&report, "Orders").is_finite());
}
