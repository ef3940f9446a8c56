//! Marks are where their values are on the axes, and extreme results stay readable.

use super::examples::{ERP, compared, mean_times, pool, with_year};
use super::svg::{AMBER, BLUE, FAIL, GRAY, PASS, PIXELS, SKY, Svg};
use super::{company, report, row, saved};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says};
use hadr::results::{Held, Metric, Report, Row, Scorecard, Verdict};
use hadr::view::chart::{self, Format};
use hadr_results::figure::amount::YEAR;
use serde_json::json;

/// Every chart that a result supports.
pub fn all(report: &Report) -> Vec<Svg> {
    let plain =
        [chart::designs, chart::sweep, chart::cost, chart::tornado, chart::causes, chart::exceedance, chart::losses];
    let charts = plain.map(|chart| chart(report, Format::Svg)).into_iter();
    let charts = charts.chain([chart::timeline, chart::load].map(|chart| chart(report, None, Format::Svg)));
    let charts = charts.chain([chart::Chart::new(report, Format::Svg).failure(None)]);
    let charts = charts.chain([false, true].map(|full| chart::availability(report, full, Format::Svg)));
    charts.filter(Result::is_ok).map(Svg::new).collect()
}

/// 3,000 users on all but one of 3, 4, 5 and 7 servers for 1,000 each: 150%, 100%, 75% and 50%.
pub fn sizes() -> Report {
    compared(
        [(3, 1e-3), (4, 1e-4), (5, 1e-5), (7, 1e-6)]
            .map(|(servers, unavailability)| {
                (
                    servers.to_string(),
                    vec![("services.web.instances", servers.to_string())],
                    with_year(pool(servers), unavailability),
                )
            })
            .into(),
    )
}

#[test]
fn the_bars_of_designs_are_to_scale() {
    let svg = Svg::new(chart::Chart::new(&sizes(), Format::Svg).of("headroom").designs());
    let bars = [svg.shapes(FAIL), svg.shapes(PASS)].concat();
    let full = bars[1][2] - bars[1][0];
    for (bar, utilization) in bars.iter().zip([1.5, 1.0, 0.75, 0.5]) {
        assert_near!(bar[2] - bar[0], utilization * full, PIXELS);
    }
    assert_near!(svg.limit().0, bars[1][0] + 0.8 * full, PIXELS);
    assert_says(&svg.words(), &["5 web servers 75% meets"]);
}

#[test]
fn a_sweep_is_to_scale_and_marks_the_first_value_that_passes() {
    let svg = Svg::new(chart::sweep(&sizes(), Format::Svg));
    let dots = svg.dots(6.0);
    let zero = svg.text("0%").y;
    let full = zero - dots[1].1;
    assert!(full > 80.0);
    assert_near!(zero - dots[0].1, 1.5 * full, PIXELS);
    assert_near!(zero - svg.limit().1, 0.8 * full, PIXELS);
    assert_near!(dots[3].0 - dots[2].0, dots[2].0 - dots[0].0, PIXELS);
    assert_near!(svg.text("met from 5 servers").x, dots[2].0, PIXELS);
}

#[test]
fn two_parameters_make_a_grid_with_the_best_cell_outlined() {
    let report = compared(
        [(4, "1 h"), (4, "2 h"), (5, "1 h"), (5, "2 h")]
            .map(|(servers, repair)| {
                let settings =
                    vec![("services.web.instances", servers.to_string()), ("assume.server.mttr", repair.into())];
                (format!("{servers}, {repair}"), settings, with_year(pool(servers), 1e-5))
            })
            .into(),
    );
    let svg = Svg::new(chart::sweep(&report, Format::Svg));
    let [left, top, right, bottom] = svg.shapes("stroke-width=\"3\"")[0];
    assert_near!((left + right) / 2.0, svg.text("5").x, PIXELS);
    assert_near!((top + bottom) / 2.0, svg.text("1 h").y, PIXELS);
    assert_near!(svg.text("misses: headroom").x, svg.text("4").x, PIXELS);
    svg.text("Smallest design that meets all objectives: 5 web servers, server repair time 1 h");
}

#[test]
fn the_best_of_two_thousand_candidates_is_marked() {
    let objective = pool(5).objectives.remove(1);
    let candidate = |index: u32| {
        let downtime =
            index.is_multiple_of(10).then(|| row("staff", Metric::Unavailability, 1e-2 / f64::from(index + 500), "1"));
        let mut card = json!(Scorecard::default());
        card["inventory"] = json!({"servers": 1, "guests": 0, "cost": {"currency": "$", "infrastructure": 100 * index, "unpriced": []}});
        card["unavailability"] = json!(downtime);
        let judged = |row: &Row| Verdict { value: row.value, verdict: Held::Met, ..objective.clone() };
        card["objectives"] = json!(Vec::from_iter(downtime.as_ref().map(judged)));
        let evaluation = if downtime.is_some() {
            "full"
        } else if index < 500 {
            "failures"
        } else {
            "skipped"
        };
        json!({"title": format!("n={index}"), "settings": [], "evaluation": evaluation, "scorecard": card})
    };
    let search = json!({"candidates": (0..2000).map(candidate).collect::<Vec<_>>(), "best": 500, "invalid": []});
    let report = Report { optimization: serde_json::from_value(search).expect("a search"), ..pool(5) };
    let svg = Svg::new(chart::cost(&report, Format::Svg));
    assert_says(&svg.title(), &["meets all objectives: n=500"]);
    assert_near!(svg.bar("n=500", BLUE)[2], svg.x(5.0, ["$0", "$20,000"], 2.0), PIXELS);
    assert_says(
        &svg.words(),
        &["n=499", "n=500 $50,000 meets all", "638 more designs not shown", "1,350 not simulated"],
    );
}

#[test]
fn recovery_times_and_the_rto_share_an_axis() {
    let report = mean_times(ERP);
    let svg = Svg::new(chart::Chart::new(&report, Format::Svg).of("back").losses());
    let [left, _, right, _] = svg.shapes(PASS)[0];
    assert_near!(right - left, (svg.limit().0 - left) * 905.0 / 3600.0, PIXELS);
    assert_near!(svg.limit().0, svg.x(60.0, ["0", "20 min"], 20.0), PIXELS);

    let svg = Svg::new(chart::timeline(&report, Some("dc1"), Format::Svg));
    assert_near!(svg.limit().0, svg.x(60.0, ["0", "20 min"], 20.0), PIXELS);
    let [from, _, to, _] = svg.bar("decision", SKY);
    for (edge, minutes) in [(from, 5.0), (to, 15.0)] {
        assert_near!(edge, svg.x(minutes, ["0", "20 min"], 20.0), PIXELS);
    }
}

#[test]
fn small_causes_are_folded_and_bars_are_to_scale() {
    let mut report = with_year(pool(5), 2e-4);
    let shares = [("web".to_owned(), 0.5), ("planned work on web".into(), 0.4)].into_iter();
    let shares = shares.chain((0..20).map(|number| (format!("link {number}"), 0.005)));
    report.rows.extend(
        shares.map(|(cause, share)| Row {
            because: Some(cause),
            ..row("staff", Metric::Unavailability, share * 2e-4, "1")
        }),
    );
    let svg = Svg::new(chart::causes(&report, Format::Svg));
    let [top, other] = [svg.bar("web", BLUE), svg.bar("other causes", GRAY)];
    assert_near!(other[2] - other[0], (top[2] - top[0]) / 5.0, PIXELS);
    assert_near!(svg.bar("maintenance of web", SKY)[2] - top[0], 0.8 * (top[2] - top[0]), PIXELS);
    assert_omits(&svg.words(), &["link", "all causes"]);
    assert_says(&svg.words(), &["The total misses 99.99%, which allows 53 min."]);
}

#[test]
fn the_title_has_the_chance_of_missing_the_target_and_a_wide_interval() {
    let mut report = with_year(pool(5), 1e-5);
    for (limit, share) in [("1 min", 0.96), ("10 min", 0.1), ("1 h", 0.008), ("8 h", 0.0), ("1 day", 0.0)] {
        report
            .rows
            .push(Row { because: Some(format!("more than {limit}")), ..row("staff", Metric::Exceedance, share, "1") });
    }
    report.rows.push(row("sla", Metric::Breach, 0.01, "1"));
    let svg = Svg::new(chart::exceedance(&report, Format::Svg));
    svg.text("Availability misses 99.99% in 1% of years");

    report.rows.last_mut().unwrap().interval = Some((0.004, 0.03));
    let svg = Svg::new(chart::exceedance(&report, Format::Svg));
    svg.text("Availability misses 99.99% in 1% (possibly 0.4% to 3%) of years");
}

#[test]
fn a_tornado_shows_which_end_is_doubled() {
    let report = compared(
        [("2 h", 40.0), ("1 h", 80.0), ("4 h", 20.0)]
            .map(|(mtbf, minutes)| {
                (
                    mtbf.to_owned(),
                    vec![("assume.server.mtbf", mtbf.to_owned())],
                    with_year(pool(5), 60.0 * minutes / YEAR),
                )
            })
            .into(),
    );
    let svg = Svg::new(chart::tornado(&report, Format::Svg));
    let halved = svg.shapes(BLUE)[0];
    let doubled = svg.shapes(AMBER)[0];
    for (edge, minutes) in [(doubled[0], 20.0), (doubled[2], 40.0), (halved[0], 40.0), (halved[2], 80.0)] {
        assert_near!(edge, svg.x(minutes, ["0", "40 min"], 40.0), PIXELS);
    }
    assert_says(&svg.words(), &["99.99% allows 53 min", "halved: 80 min misses doubled: 20 min"]);
    svg.text("Downtime per year is most sensitive to time between server failures");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn extreme_results_stay_readable() {
    let long = "a <very> long & winding name, ".repeat(4);
    let text = ERP.must_replace("staff", &format!("'{long}'")).must_replace("app", &"application".repeat(4));
    let mut base = mean_times(&text);
    base.objectives[0].failures[0].value = f64::INFINITY;
    let report = compared(
        (0..30)
            .map(|index| {
                let unavailability = [0.0, 1e-12, 1.0, 3e-5][index % 4];
                (
                    format!("{long}{index}"),
                    vec![("title", format!("{index}{long}"))],
                    with_year(base.clone(), unavailability),
                )
            })
            .collect(),
    );
    let charts = all(&report);
    assert_eq!(charts.len(), 10);
    // All designs miss their RPO, so none is green.
    assert!(charts[0].shapes(PASS).is_empty());
    assert_says(&charts[0].words(), &["more designs not shown"]);
    let losses = Svg::new(chart::Chart::new(&report, Format::Svg).of("back").losses());
    assert!(losses.bar("never", PASS)[2] > losses.limit().0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn results_without_scorecards_are_drawn() {
    let released = |name| saved(&format!("tests/stored/v0.2/{name}.json"));
    let reports = [released("sweep"), released("sensitivity"), report("lync"), company(100), Report::default()];
    let counts = reports.map(|report| all(&report).len());
    assert_eq!(counts, [9, 10, 6, 4, 0]);
}

/// Arabic needs shaping, whatever fonts are installed.
#[test]
fn a_png_warns_only_of_text_that_it_cannot_show() {
    let report = Report { title: "Zürich → Москва عملاء".into(), ..pool(5) };
    let png = chart::losses(&report, Format::Png).expect("a chart");
    assert_eq!(png[16..24], [2560_u32, 1440].map(u32::to_be_bytes).concat());
    assert!(chart::warning(&png).is_some_and(|text| text.contains('ع') && !text.contains(['ü', '→', 'М'])));
}

#[test]
fn the_report_has_the_pictures_of_the_command() {
    let report = sizes();
    let page = hadr::view::page(&report);
    for picture in [chart::sweep(&report, Format::Svg), chart::availability(&report, false, Format::Svg)] {
        let svg = Svg::new(picture).0;
        assert!(page.contains(svg.split_once('>').expect("a tag").1));
    }
}

/// Twenty outages do not fit, and the RTO covers only the first, which is the shortest.
#[test]
fn a_row_does_not_borrow_the_pass_of_another_failure() {
    let incidents =
        (1..=20).map(|hours| format!("  drill{hours}: {{at: Tue {hours:02}:00, crash: web, for: {hours} h}}\n"));
    let text = format!(
        "hadr: 1
services: {{web: {{failures: {{}}}}}}
users: {{staff: {{count: 90, enter: web}}}}
objectives: {{early: {{rto: 90 min, hours: Tue 00:30-01:30}}}}
incidents:\n{}",
        incidents.collect::<String>()
    );
    let report = crate::support::study_mean_times(&crate::support::model(&text));
    assert!(!Svg::new(chart::losses(&report, Format::Svg)).words().contains("meets"));
    let svg = Svg::new(chart::Chart::new(&report, Format::Svg).of("early").losses());
    assert_says(&svg.words(), &["drill1 1 h meets"]);
}
