//! A Rust caller of what 0.7 added to the facade. Most of the check is that it compiles unchanged.

use crate::V0_7;
use hadr::results::Condition;
use hadr::scenario::model::Balance;
use hadr::{Error, Event, FitOptions, Inquiry, Model, Study, import};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

#[test]
fn the_keys_of_0_7_have_getters() -> Result<(), Error> {
    let model = Model::load(V0_7.path("passive.yaml"))?;
    let scenario = &model.design().scenario;
    assert!(scenario.continues_alone("mail") && scenario.promotes_in_sync_only("mail"));
    assert_eq!(scenario.partition_balance("mail"), Balance::Always);
    assert_eq!(scenario.passive_sites("mail").len(), 1);
    assert_eq!(scenario.resync_in_order("mail"), Some(false));
    assert_eq!(scenario.restore_source("files"), Some("weekly"));
    assert!(scenario.is_judged("ransomware") && !scenario.is_judged("question"));
    Ok(())
}

#[test]
fn new_and_saved_verdicts_name_their_failures() -> Result<(), Error> {
    let model = Model::load(V0_7.path("passive.yaml"))?.without_variants();
    let saved = hadr::read_report("passive.json", V0_7.fixture("passive.json").as_bytes())?;
    for report in [Study::new(&model).without_annual_estimate().run()?, saved] {
        let verdict = report.objectives.iter().find(|verdict| verdict.name == "pair").expect("a verdict");
        let measure = &verdict.figure.as_ref().expect("a figure").measure;
        assert!(measure.conditions.contains(&Condition::AfterListed));
        assert_eq!(measure.after, ["mail/1"]);
        assert_eq!(measure.then, ["mail/2"]);
    }
    Ok(())
}

#[test]
fn the_search_for_a_fix_reports_its_progress() -> Result<(), Error> {
    let model = Model::load(V0_7.path("agreement.yaml"))?;
    let is_explained = AtomicBool::new(false);
    let is_searched = AtomicBool::new(false);
    let study = Study::new(&model).on_event(|event| match event {
        Event::Explanation(explanation) if explanation.objectives.len() == 1 => is_explained.store(true, Relaxed),
        Event::FixSearch { objective: "headroom", tried: _ } => is_searched.store(true, Relaxed),
        _ => {}
    });
    study.explain(&Inquiry::default().objective("headroom"))?;
    assert!(is_explained.load(Relaxed) && is_searched.load(Relaxed));
    Ok(())
}

#[test]
fn a_sheet_is_imported() -> Result<(), import::Error> {
    let mut options = import::Options::default();
    options.sheets.push("Applications".into());
    options.bandwidth = Some("3 Gbit/s".into());
    let imported = import::import_with(&[("plan.md", V0_7.fixture("plan.md").as_bytes())], &options)?;
    assert_eq!(imported.imported, 4);
    assert!(imported.scenario.contains("bandwidth: 3 Gbit/s"));
    let _: &[String] = &imported.notes;
    Ok(())
}

#[test]
fn a_sheet_is_fitted() -> Result<(), Error> {
    let model = Model::load(V0_7.path("pool.yaml"))?;
    let mut options = FitOptions::default();
    options.sheet = Some("Outages".into());
    let fitted = Study::new(&model).fit(&[("plan.md", V0_7.fixture("plan.md").as_bytes())], &options)?;
    assert_eq!(fitted.report.calibration.expect("a fit").fits[0].outages, 3);
    Ok(())
}
