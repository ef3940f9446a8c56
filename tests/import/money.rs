//! A column of the loss per hour gives the loss of each application, and ranks gaps and fixes.

use super::support::{Results, assert_warns, imported, model, sheet, study, try_import};
use crate::support::{MustReplace, assert_omits, assert_says};
use hadr::{Inquiry, Study, view};
use hadr_results::estate::{Headline, applications, missing_targets, saved_loss};

fn rate(imported: &hadr::import::Imported) -> Option<String> {
    model(imported).design().scenario.services["a"].details.get("loss_per_hour").cloned()
}

#[test]
fn a_loss_is_the_rate_times_the_recovery_time() {
    let report = study(&imported("disasters/five.csv"), "");
    let results = Results(applications(&report));
    assert_eq!(["ERP", "Shop", "Lab"].map(|name| results.get(name).loss), [Some(10_000.0), Some(54_000.0), None]);
    for view in [view::answer(&report, false), view::markdown(&report), view::page(&report)] {
        assert_says(&view, &["The loss is up to £64,000 if Leeds is destroyed.", "£10,000", "£54,000"]);
    }
    let saved: serde_json::Value = serde_json::from_str(&view::json(&report)).unwrap();
    assert_eq!((&saved["applications"][0]["loss"], &saved["headline"]["currency"]), (&10_000.0.into(), &"£".into()));
    assert_eq!(saved["headline"]["losses"][0]["amount"], 64_000.0);
}

#[test]
fn nothing_changes_without_the_column() {
    let report = study(&imported("disasters/three.csv"), "");
    assert_omits(&view::answer(&report, false), &["cost", "The loss"]);
    assert_omits(&view::json(&report), &["loss_per_hour", "\"currency\""]);
}

#[test]
fn a_rate_is_read_as_people_write_it() {
    for (header, cell, expected) in [
        ("Loss per hour", "\"£2,000\"", "£2000"),
        ("Loss per hour", "2.500 €", "€2500"),
        ("Loss per hour", "\"1.234,50 EUR\"", "1234.5 EUR"),
        ("Loss per hour", "$1.5M", "$1500000"),
        ("Loss per hour", "£2k/h", "£2000"),
        ("Loss per hour (£k)", "2.5", "£2500"),
        ("Downtime cost (USD/h)", "300", "300 USD"),
        ("Hourly revenue loss", "0", "0"),
        ("Loss per day (€)", "2400", "€100"),
    ] {
        assert_eq!(rate(&sheet(&format!("Name,RTO,{header}\na,1 h,{cell}"))).as_deref(), Some(expected), "{cell}");
    }
    for cell in ["high", "1000-2000", "-500", "5%", "3 staff"] {
        let imported = sheet(&format!("Name,RTO,Loss per hour\na,1 h,{cell}"));
        assert_warns(&imported, "these losses per hour were not read");
        assert_eq!(Results::of(&imported).get("a").loss, None);
    }
    for header in ["Cost per hour", "Data loss per hour", "Annual loss"] {
        assert_eq!(rate(&sheet(&format!("Name,RTO,{header}\na,1 h,5"))), None, "{header}");
    }
    let chosen = try_import(&["Name,RTO,Schaden\na,1 h,5"], &[("loss-per-hour", "Schaden")]).unwrap();
    assert_eq!(rate(&chosen).as_deref(), Some("5"));
}

#[test]
fn several_currencies_give_no_loss() {
    let imported = sheet("Name,RTO,Loss per hour\na,1 h,£5\nb,1 h,$5");
    assert_warns(&imported, "several currencies");
    assert!(Results::of(&imported).0.iter().all(|one| one.loss.is_none()));
}

/// Each has its own team. `long` is 9.5 h late at £10, and `short` 1.5 h at £100.
#[test]
fn gaps_are_ranked_by_rate_times_lateness_after_those_that_never_recover() {
    let list = "Name,Tier,RTO,RPO,Recovery time,Protection,Team,Loss per hour
unpriced,1,1 h,,2 h,backup,A,
long,1,2 h,,10 h,backup,B,£10
short,2,2 h,,2 h,backup,C,£100
gone,3,2 h,1 h,,none,D,£1
punctual,1,9 h,,1 h,backup,E,£1000";
    let report = study(&sheet(list), "");
    let all = applications(&report);
    assert_eq!(
        Vec::from_iter(missing_targets(&all).iter().map(|one| &one.name)),
        ["gone", "short", "long", "unpriced"]
    );
    let sentence = "The loss is up to £2,965 plus £1 an hour without end if prod is destroyed.";
    assert_eq!(Headline::of(&report, &all).loss_sentence().unwrap(), sentence);
}

/// Each application has its own team, and is back 90 min later than its work takes.
const TWO_SITES: &str = "Name,RTO,RPO,Recovery time,Team,Site,DR site,Loss per hour
Ledger,9 h,24 h,5 h,A,Leeds,York,£1000
Portal,9 h,24 h,4 h,B,York,Leeds,£100
Wiki,9 h,24 h,3 h,C,York,Leeds,£10";

#[test]
fn a_saving_is_that_of_one_disaster() {
    let before = applications(&study(&sheet(TWO_SITES), ""));
    let faster = TWO_SITES.must_replace("5 h,A", "3 h,A");
    for (list, saved, clause) in [
        (TWO_SITES.must_replace("Ledger,9 h", "Ledger,"), 0.0, None),
        (faster.must_replace("4 h,B", "1 h,B"), 2000.0, Some("the loss falls by £2,000 if Leeds is destroyed")),
        (
            faster.must_replace("4 h,B", "34 h,B"),
            -3000.0,
            Some("the loss falls by £2,000 if Leeds is destroyed, but rises by £3,000 if York is destroyed"),
        ),
        // What Wiki loses in its further hour is not known, so neither is the saving in York.
        (
            TWO_SITES.must_replace("4 h,B", "1 h,B").must_replace("3 h,C,York,Leeds,£10", "4 h,C,York,Leeds,much"),
            0.0,
            None,
        ),
    ] {
        let report = study(&sheet(&list), "");
        let after = applications(&report);
        assert_eq!(saved_loss(&before, &after), Some(saved), "{list}");
        assert_eq!(Headline::of(&report, &after).loss_change(&report, &before, &after).as_deref(), clause);
    }
}

#[cfg(feature = "charts")]
#[test]
fn the_chart_of_changes_claims_only_a_real_saving() {
    use hadr::view::chart::{Chart, Format};

    let before = study(&sheet(TWO_SITES), "");
    let chart = |list: String| {
        let after = study(&sheet(&list), "");
        String::from_utf8(Chart::new(&after, Format::Svg).changes(&before, &[]).unwrap()).unwrap()
    };
    assert_omits(&chart(TWO_SITES.must_replace("Ledger,9 h", "Ledger,")), &["falls"]);
    assert_says(&chart(TWO_SITES.must_replace("5 h,A", "3 h,A")), &["the loss falls by £2,000 if Leeds is destroyed"]);
}

/// A second person in A brings back `a2` 3 h sooner. Two more in B do so for `b2` and `b3`, by 3 h and 6 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn fixes_are_ranked_by_the_loss_that_they_save() {
    let rows = [("a1", "A", 1), ("a2", "A", 1000), ("b1", "B", 1), ("b2", "B", 1), ("b3", "B", 1)];
    let list = rows.iter().fold("Name,RTO,Recovery time,Team,Team size,Loss per hour".to_owned(), |list, row| {
        format!("{list}\n{},5 h,3 h,{},1,£{}", row.0, row.1, row.2)
    });
    let explanation = Study::new(&model(&sheet(&list))).trials(0).explain(&Inquiry::default()).unwrap();
    let savings = Vec::from_iter(explanation.estate_fixes.iter().map(|fix| (fix.saved_loss.unwrap(), fix.late.len())));
    assert_eq!(savings, [(3009.0, 0), (3000.0, 2), (9.0, 1)]);
    assert_says(&view::explanation(&explanation, false), &["saves up to £3,000"]);
}
