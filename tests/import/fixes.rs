//! The fixes of an estate, against arithmetic. The team of two can begin after 1.5 h.

use super::support::{model, register, sheet};
use crate::support::{MustReplace, assert_omits, assert_says, study_mean_times};
use hadr::results::explanation::{Explanation, Fix};
use hadr::{Inquiry, Model, Study, view};
use hadr_scenario::edit::Source;

/// In this order, the last two begin after 13.5 h.
const LONGEST_FIRST: &str = "Application,Tier,RTO,RPO,Protection,Backup interval,Recovery time,Order
files,2,24 h,24 h,backup,daily,12 h,1
warehouse,2,24 h,24 h,backup,daily,10 h,2
intranet,2,24 h,4 h,backup,daily,2 h,3
labels,2,8 h,24 h,backup,daily,2 h,4
vpn,2,8 h,24 h,backup,daily,20 min,5";

fn explain(model: &Model, inquiry: &Inquiry) -> Explanation {
    Study::new(model).trials(0).explain(inquiry).unwrap()
}

fn ranking(explanation: &Explanation) -> Vec<(&str, usize)> {
    explanation.estate_fixes.iter().map(|fix| (&*fix.summary, fix.late.len())).collect()
}

fn applied(scenario: &str, fix: &Fix) -> Source {
    fix.settings.iter().fold(Source::new("a.yaml", scenario), |source, one| source.with_setting("", one).unwrap())
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn fixes_are_ranked_by_who_stays_late_and_the_order_precedes_people() {
    let model = model(&sheet(LONGEST_FIRST));
    let explanation = explain(&model, &Inquiry::default());
    let backup = ("Back up intranet every 4 h instead of every 24 h", 2);
    let expected = [
        ("In each tier, take the shortest RTO first; back up intranet every 4 h instead of every 24 h", 0),
        ("In each tier, take the shortest RTO first", 1),
        ("Give team 3 people instead of 2", 1),
        backup,
    ];
    assert_eq!(ranking(&explanation), expected);
    assert!(explanation.objectives.iter().all(|objective| objective.fixes[0].settings.len() == 1));
    let text = view::explanation(&explanation, false);
    assert_says(&text, &["1 of 5 applications misses a target (was 3)", "still missed: intranet"]);
    assert_eq!(ranking(&explain(&model, &Inquiry::default().objective("tier 2 - intranet"))), [backup]);
}

/// 4,500 GB take 10 h at 1 Gbit/s, and the RTO leaves 5.5 h for them.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_faster_restore_is_one_requirement_for_all() {
    let small = "a,2,72 h,1 h,1 GB\nb,2,72 h,1 h,1 GB\nc,2,72 h,1 h,1 GB\nd,2,72 h,1 h,1 GB";
    let list = format!("Application,Tier,RTO,Recovery time,Data size\nfiles,1,8 h,1 h,4500 GB\n{small}");
    let explanation = explain(&model(&sheet(&list)), &Inquiry::default());
    assert_eq!(ranking(&explanation), [("Require data to be restored at 2 Gbit/s instead of 1 Gbit/s", 0)]);
    assert!(explanation.estate_fixes[0].is_requirement);

    let mut options = hadr::import::Options::default();
    options.bandwidth = Some("1 Gbit/s".into());
    let linked = hadr::import::import_with(&[("a.csv", list.as_bytes())], &options).unwrap();
    let explanation = explain(&model(&linked), &Inquiry::default());
    assert_eq!(explanation.estate_fixes[0].changes, ["give the link \"restores\" 2 Gbit/s instead of 1 Gbit/s"]);
}

/// `crm` does not need the first application, but waits for its person.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_shortened_time_is_a_condition_until_it_is_confirmed() {
    for name in ["ERP", "ERP 2.0", "ERP \"Blue\""] {
        let rows = format!("{name}\t1\t30 min\t5 min\t90 min\ncrm\t2\t9 h\t5 min\t1 h\nwms\t2\t9 h\t5 min\t1 h");
        let mut imported = sheet(&format!("Application\tTier\tRTO\tLag\tRecovery time\n{rows}"));
        imported.scenario = imported.scenario.must_replace("[count, notice], notice: 90 min", "[count], notice: 0 s");
        let explanation = explain(&model(&imported), &Inquiry::default());
        let fix = &explanation.objectives[0].fixes[0];
        assert_eq!(fix.summary, format!("Require {name} to fail over in 30 min instead of 90 min"));

        let requirements = |source: Source| -> Vec<String> {
            let report = study_mean_times(&crate::support::model(&source.into_text()));
            let conditions = report.objectives.iter().flat_map(|verdict| verdict.conditions.as_deref().unwrap());
            conditions.filter_map(|condition| condition.requirement()).collect()
        };
        let expected = format!("requires {name} to fail over in 30 min instead of 90 min, which is not tested");
        assert_eq!(requirements(applied(&imported.scenario, fix)), [&*expected, &*expected]);
        let confirmed = Source::new("a.yaml", &imported.scenario).with_setting("", &fix.settings[0]).unwrap();
        assert!(requirements(confirmed).is_empty());
    }
}

#[test]
fn a_copy_of_an_unprotected_application_takes_the_work_of_another_as_a_guess() {
    let imported =
        sheet("Application,RTO,Backup,Recovery time,DR site,RPO\nerp,9 h,daily,2 h,York\nbadges,72 h,none,,None,1 min");
    let explanation = explain(&model(&imported), &Inquiry::default());
    let mut fixes = explanation.objectives.iter().flat_map(|objective| &objective.fixes);
    let copy = fixes.find(|fix| fix.summary.contains("copy of badges")).unwrap();
    let fixed = crate::support::model(&applied(&imported.scenario, copy).into_text());
    let guess = fixed.design().guessed().find(|guess| guess.path == "services.badges.failover.promotion.cross_site");
    assert_eq!(guess.unwrap().value, "2 h");
}

#[test]
fn an_automatic_failover_keeps_the_guessed_time_of_the_manual_one() {
    let scenario = "\
hadr: 1
assume: {failover: {manual_promotion: 10 min}}
guessed: [assume.failover.manual_promotion]
services: {erp: {instances: 3, failover: {decided_by: on-call}}}
users: {staff: {count: 9, enter: erp}}
objectives: {back: {rto: 12 min}}
";
    let explanation = explain(&crate::support::model(scenario), &Inquiry::default());
    let automatic = &explanation.objectives[0].fixes[0];
    assert_eq!(automatic.summary, "Let erp fail over automatically");
    assert!(automatic.objectives[0].value >= 600.0);
    let fixed = crate::support::model(&applied(scenario, automatic).into_text());
    assert!(fixed.design().guessed().any(|guess| guess.path == "services.erp.failover.promotion.duration"));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_miss_of_a_register_gets_a_fix_in_words_whose_preview_holds() {
    let imported = register();
    let explanation = explain(&model(&imported), &Inquiry::default());
    assert!(explanation.estate_fixes.is_sorted_by_key(|fix| fix.late.len()));
    let of_objectives = explanation.objectives.iter().map(|objective| &objective.fixes[0]);
    for fix in of_objectives.chain([&explanation.estate_fixes[0]]) {
        assert_omits(&fix.summary, &["`", "services."]);
        let after = study_mean_times(&crate::support::model(&applied(&imported.scenario, fix).into_text()));
        assert_eq!(hadr_results::estate::applications(&after), fix.applications);
    }
}
