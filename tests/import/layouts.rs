//! Sheets as people keep them: with headings, two rows of headers, a table of tiers, and the debris of Excel.

use super::support::{assert_warns, body, doubts, questions, sheet, study, try_import, values, warns};
use crate::support::assert_says;
use hadr::import::import;
use hadr::results::Held;

const PLAIN: &str = "Application,Tier,RTO,RPO\nerp,1,4 h,1 h\nwiki,2,2 days,1 day";

/// Two people restore both applications at once: 98 min and 1 h.
#[test]
fn headings_and_footnotes_are_no_applications() {
    let imported = sheet(
        "Application,RTO,Recovery\nFinance,,\nERP,3 h,1 h\nWMS,,\nWMS,3 h,1 h\n* The RTO counts from the failure,,",
    );
    assert_eq!(body(&imported), body(&sheet("Application,RTO,Recovery\nERP,3 h,1 h\nWMS,3 h,1 h")));
    assert_warns(&imported, "* The RTO counts from the failure, Finance, WMS");
    let objective = &study(&imported, "").objectives[0];
    assert_eq!((objective.verdict, objective.value), (Held::Met, 150.0 * 60.0));
    assert_eq!(sheet("Tier,Application,RTO\nCore systems,,\n1,erp,4 h").imported, 1);
}

#[test]
fn a_row_with_only_a_name_stays_if_something_needs_it_or_nothing_has_targets() {
    for needs in ["Login service", "login service (SSO)", "Login"] {
        assert_eq!(sheet(&format!("Name,RTO,Needs\nLogin service\nerp,4 h,{needs}")).imported, 2, "{needs}");
    }
    assert_eq!(try_import(&["Name,RTO\nad\nerp,4 h", "Caller,Callee\nerp,ad"], &[]).unwrap().imported, 2);
    assert_eq!(sheet("Name,RTO,Needs\nFinance\nFinance DB,1 h\nerp,4 h,Finance DB").imported, 2);
    assert_eq!(sheet("Name,Tier\nwiki\nerp,1").imported, 2);
}

#[test]
fn the_row_above_or_a_position_chooses_between_equal_headers() {
    let rows = "erp,1,2 days,2 days,4 h,1 h\nwiki,2,3 days,2 days,2 days,1 day";
    for header in [
        "Application,Tier,Current capability,,Business requirement,\n,,RTO,RPO,RTO,RPO",
        "Application,Tier,Current,Current,Required,Required\nApplication,Tier,RTO,RPO,RTO,RPO",
        ",,Actual,Actual,Target,Target\nApplication,Tier,RTO,RPO,RTO,RPO",
    ] {
        let list = format!("{header}\n{rows}");
        let achieved = if header.contains("Actual") { "RTO actual,RPO actual" } else { "Estimated RTO,Estimated RPO" };
        let plain = sheet(&format!("Application,Tier,{achieved},RTO,RPO\n{rows}"));
        assert_eq!(values(&sheet(&list)), values(&plain), "{header}");
        let chosen = try_import(&[&list], &[("rto", "#3"), ("rpo", "#6")]).unwrap();
        assert_says(body(&chosen), &["rpo: 1 h, rto: 2 days"]);
    }
    let list = format!("Application,Tier,RTO,RPO,RTO,RPO\n{rows}");
    assert_eq!(body(&try_import(&[&list], &[("rto", "#5"), ("rpo", "#6")]).unwrap()), body(&sheet(PLAIN)));
    assert_says(&questions(&sheet(&list)), &["the columns `#3` and `#5` may each be the `rto`", "`#4` and `#6`"]);
}

#[test]
fn a_table_of_tiers_gives_its_targets_wherever_it_stands() {
    let (tiers, list) =
        ("Tier,Meaning,RTO,RPO\nTier 1,Core,4 h,1 h\nTier 2,Other,2 days,1 day", "Application,Tier\nerp,1\nwiki,2");
    let beside = "Application,Tier,,Tier,RTO,RPO\nerp,1,,2,2 days,1 day\nwiki,2,,3,1 week,1 week\n,,,1,4 h,1 h";
    let named = "Tier,Name,RTO / RPO\n1,Critical,4 h / 1 h\n2,High,2 days / 1 day\n\nApplication,Criticality\nerp,Critical\nwiki,High";
    let [above, below] = [format!("{tiers}\n\n{list}"), format!("{list}\n\n{tiers}")];
    for texts in [&[&*above][..], &[&below], &[beside], &[named], &[tiers, list]] {
        let imported = try_import(texts, &[]).unwrap();
        assert_eq!(body(&imported), body(&sheet(PLAIN)), "{texts:?}");
        assert!(!warns(&imported, "left out"), "{:?}", imported.warnings);
    }
    let page = "# Tiers\n|Tier|RTO|RPO|\n|-|-|-|\n|1|4 h|1 h|\n|2|2 days|1 day|\n# List\n|Application|Tier|\n|-|-|\n|erp|1|\n|wiki|2|";
    let imported = import(&[("p.md", page.as_bytes())]).unwrap();
    assert_eq!(body(&imported), body(&sheet(PLAIN)));
    assert_says(&imported.notes.join("\n"), &["Read 2 rows of tiers"]);
}

#[test]
fn a_target_of_its_own_replaces_that_of_the_tier() {
    let with = |rows: &str| sheet(&format!("Tier,RTO\n1,4 h\n2,1 day?\n\nName,Tier,RTO\n{rows}"));
    assert_eq!(body(&with("a,1,9 h\nb,1,TBD\nc,1,n/a")), body(&sheet("Name,Tier,RTO\na,1,9 h\nb,1,4 h\nc,1,")));
    assert_says(&doubts(&with("a,2,")).concat(), &["`1 day?`"]);
    assert_says(&doubts(&with("a,Gold,")).concat(), &["is taken for the target of tier 1"]);
    // These are lists, although each tier occurs once.
    for list in [
        "Tier,Application,RTO,RPO\n1,erp,4 h,1 h\n2,wiki,2 days,1 day",
        "Tier,Kind,RTO,RPO\n1,erp,4 h,1 h\n2,wiki,2 days,1 day",
    ] {
        assert_eq!(body(&sheet(list)), body(&sheet(PLAIN)));
    }
}

#[test]
fn a_row_in_a_tier_without_an_rto_is_not_green_on_its_rpo_alone() {
    use hadr_results::estate::ApplicationState::{Green, Grey};
    let header = "Application,Tier,RTO,RPO,Protection,Backup interval,Recovery";
    for (tiers, rto, state) in [
        ("", "", Grey),
        ("", "TBD", Grey),
        ("", "n/a", Green),
        ("Tier,RTO\n1,4 h\n3,1 week\n\n", "", Grey),
        ("Tier,RTO,RPO\n1,4 h,24 h\n2,,24 h\n\n", "", Grey),
        ("Tier,RTO\n1,4 h\n2,best effort\n\n", "", Green),
        ("Tier,RTO\n1,4 h\n2,1 week\n\n", "", Green),
    ] {
        let list = format!("{tiers}{header}\nerp,1,4 h,24 h,backup,daily,1 h\nwiki,2,{rto},24 h,backup,daily,90 h");
        let results = super::support::Results::of(&sheet(&list));
        assert_eq!([results.get("erp").state, results.get("wiki").state], [Green, state], "{list}");
    }
}

#[test]
fn one_column_may_hold_both_targets() {
    for (header, erp, wiki) in [
        ("RTO / RPO", "4 h / 1 h", "2 days/1 day"),
        ("RPO/RTO (hours)", "1/4", "24 / 48"),
        ("RTO (hours) / RPO (min)", "4 / 60", "48 / 1440"),
        ("Target RTO & RPO", "RPO: 1 h; RTO: 4 h", "RTO 2 days | RPO 1 day"),
    ] {
        let imported = sheet(&format!("Application,Tier,{header}\nerp,1,{erp}\nwiki,2,{wiki}"));
        assert_eq!(body(&imported), body(&sheet(PLAIN)), "{header}");
    }
    assert_eq!(body(&sheet("Name,RTO/RPO\na,4 h / N/A\nb,N/A")), body(&sheet("Name,RTO,Tier\na,4 h\nb,,-")));
    for text in ["4 h", "4 h / 1 h (weekdays)"] {
        assert_eq!(doubts(&sheet(&format!("Name,RTO/RPO\na,{text}"))).len(), 1, "{text}");
    }
}

#[test]
fn empty_columns_up_to_the_last_of_a_spreadsheet_change_nothing() {
    let padded = PLAIN.replace("erp", "\"e\nrp\"").replace("h\n", &format!("h{}\r\n", ",".repeat(16_380)));
    let padded = padded.replacen("RPO", &format!("RPO{}", ",".repeat(16_380)), 1) + &",".repeat(16_380);
    assert_eq!(body(&sheet(&padded)), body(&sheet(&PLAIN.replace("erp", "e rp"))));
}

#[test]
fn the_lock_file_of_an_open_workbook_is_skipped() {
    let lock = ("plans/~$apps.xlsx", &b"\x03Kim        \x03\0K\0i\0m\0"[..]);
    assert_eq!(import(&[lock, ("a.csv", PLAIN.as_bytes())]).unwrap(), sheet(PLAIN));
    assert_says(&import(&[lock]).unwrap_err().to_string(), &["is the lock file that Excel keeps"]);
}

#[test]
fn names_are_read_in_the_encoding_of_their_list() {
    for (name, bytes) in [
        ("Почта", &b"\xcf\xee\xf7\xf2\xe0"[..]),
        ("Zürich", b"Z\xfcrich"),
        ("Informações", b"Informa\xe7\xf5es"),
        ("Kim’s wiki", b"Kim\x92s wiki"),
    ] {
        let imported = |name: &[u8]| import(&[("a.csv", &[b"Name,RTO\nerp,1 h\n", name, b",2 h"].concat())]).unwrap();
        let legacy = imported(bytes);
        assert_eq!(body(&legacy), body(&imported(name.as_bytes())), "{name}");
        assert_says(&legacy.warnings.join("\n"), &["is not in Unicode, and was read as"]);
    }
}
