//! A Rust caller of what 0.9 added to the facade. Most of the check is that it compiles unchanged.

use crate::V0_9;
use hadr::results::explanation::Fix;
use hadr::results::reason::Arithmetic;
use hadr::scenario::model::OrNever;
use hadr::scenario::value::Span;
use hadr::{Error, Inquiry, Model, Report, Study};

fn saved(name: &str) -> Result<Report, Error> {
    hadr::read_report(name, V0_9.fixture(name).as_bytes())
}

#[test]
fn the_keys_of_0_9_have_getters() -> Result<(), Error> {
    let model = Model::load(V0_9.path("cold.yaml"))?;
    let scenario = &model.design().scenario;
    assert_eq!(scenario.place_title("prod"), Some("Oslo"));
    assert_eq!(scenario.flush_interval("db"), Some(OrNever::After(Span(30.0))));
    Ok(())
}

#[test]
fn a_saved_obstacle_has_its_remedy() -> Result<(), Error> {
    let report = saved("passive.json")?;
    let reason = report.reason("named").expect("a reason");
    let Arithmetic::Recovery(path) = &reason.arithmetic else { panic!("{reason:?}") };
    let remedy: &Option<String> = &path.obstacles[0].remedy;
    assert!(remedy.as_ref().is_some_and(|text| text.contains("forced_by")), "{remedy:?}");
    Ok(())
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_has_fixes_for_its_applications() -> Result<(), Error> {
    let model = Model::load(V0_9.path("list.yaml"))?;
    let explanation = Study::new(&model).explain(&Inquiry::default())?;
    // More backups meet the RPO of payroll, and leave the RTO of orders as it is.
    let fix: &Fix = &explanation.estate_fixes[0];
    assert!(fix.summary.contains("payroll") && !fix.is_requirement, "{}", fix.summary);
    assert_eq!(fix.late, ["orders"]);
    Ok(())
}

#[cfg(feature = "charts")]
#[test]
fn a_saved_list_has_a_diagram_and_a_chart_of_changes() -> Result<(), Error> {
    use hadr::view::chart::{Chart, Format};

    let report = saved("list.json")?;
    let chart = Chart::new(&report, Format::Svg);
    let pictures: [Result<Vec<u8>, String>; 3] = [
        chart.diagram(None, true),
        chart.of("payroll").diagram(Some("disaster prod"), false),
        chart.changes(&report, &["Nothing changes".into()]),
    ];
    for picture in pictures {
        assert!(String::from_utf8_lossy(&picture.expect("a picture")).contains("payroll"));
    }
    Ok(())
}
