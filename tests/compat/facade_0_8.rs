//! A Rust caller of what 0.8 added to the facade. Most of the check is that it compiles unchanged.

use crate::{V0_7, V0_8};
use hadr::results::reason::WaitKind;
use hadr::scenario::value::{DataRate, Span};
use hadr::{Error, FitOptions, Model, Report, Study, import, view};

fn saved(name: &str) -> Result<Report, Error> {
    hadr::read_report(name, V0_8.fixture(name).as_bytes())
}

#[test]
fn the_keys_of_0_8_have_getters() -> Result<(), Error> {
    let model = Model::load(V0_8.path("conditions.yaml"))?;
    let scenario = &model.design().scenario;
    assert_eq!(scenario.has_deep_check("web"), Some(false));
    assert_eq!(scenario.log_interval("db", "full"), Some(Span(900.0)));
    assert_eq!(scenario.status_timeout("db"), Some(Span(20.0)));
    assert_eq!(model.designs()[1].scenario.why_untested("later"), Some("not agreed"));
    let write_rate: Option<DataRate> = scenario.services["db"].data.as_ref().and_then(|data| data.write_rate);
    assert!(write_rate.is_some());

    let model = Model::load(V0_8.path("storm.yaml"))?;
    let services = &model.design().scenario.services;
    assert!(services["app"].collapses);
    assert_eq!(services["cache"].warm_up, Some(Span(600.0)));
    Ok(())
}

#[test]
fn saved_results_have_the_figures_of_0_8() -> Result<(), Error> {
    let report = saved("conditions.json")?;
    for verdict in &report.objectives {
        assert_eq!(report.is_conditional(verdict), verdict.name != "kept", "{}", verdict.name);
    }
    let pools = saved("standby.json")?.capacity.expect("a capacity study").pools;
    let delays: Vec<Option<f64>> = pools.iter().map(|pool| pool.scale_out_delay).collect();
    assert!(matches!(delays[..], [None, Some(240.0..)]), "{delays:?}");
    let _ = WaitKind::WarmUp;
    Ok(())
}

#[test]
fn results_and_plans_are_workbooks() -> Result<(), Error> {
    let report = saved("branches.json")?;
    let steps: &[(String, Option<f64>)] = &[];
    let books: [Result<Vec<u8>, String>; 2] = [view::workbook(&report), view::plan_workbook(&report, None, steps)];
    for book in books {
        assert!(book.expect("a workbook").starts_with(b"PK"));
    }
    Ok(())
}

#[test]
fn an_import_takes_the_other_arguments() -> Result<(), import::Error> {
    let mut options = import::Options::default();
    options.sheets.push("Applications".into());
    options.other_arguments.push("--force".into());
    assert_eq!(import::import_with(&[("plan.md", V0_7.fixture("plan.md").as_bytes())], &options)?.imported, 4);
    Ok(())
}

#[test]
fn several_sheets_are_fitted() -> Result<(), Error> {
    let table = |name, day| format!("## {name}\n\n|Start|Duration|Service|\n|-|-|-|\n|{day} 10:30:00|1:30:00|web|\n\n");
    let log = table("Old", "2023-01-05") + &table("New", "2024-03-02") + &table("Other", "2024-09-09");
    let model = Model::load(V0_8.path("pool.yaml"))?;
    let mut options = FitOptions::default();
    options.sheets = vec!["Old".into(), "New".into()];
    let fitted = Study::new(&model).fit(&[("log.md", log.as_bytes())], &options)?;
    assert_eq!(fitted.report.calibration.expect("a fit").fits[0].outages, 2);
    Ok(())
}
