//! The terminal, the report, the charts and the replay give the same figures and verdicts.

use super::svg::Svg;
use crate::support::{SHIPPED_MODELS, assert_says, sample_size};
use hadr::results::{Held, Verdict};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, Study, view};
use hadr_results::figure::amount::hours;
use serde_json::Value;

#[test]
#[ignore = "slow: run with --include-ignored"]
fn all_views_of_each_shipped_scenario_agree_sampled() {
    let trials = sample_size(0, 2);
    for (path, model) in SHIPPED_MODELS.iter() {
        println!("{}", path.display());
        let year = "{trials: 2, horizon: 1 year, sampling: plain}";
        let model = model.clone().without_variants().set("study.year", year).unwrap();
        let report = Study::new(&model).trials(trials).threads(1).run().expect("a report");
        let page = view::page(&report);
        let (_, data) = page.split_once("type=\"application/json\">").expect("a replay");
        let replay: Value = serde_json::from_str(data.split_once("</script>").unwrap().0).unwrap();
        let design = &replay["designs"][0];
        assert_eq!(items(&design["objectives"]).len(), report.objectives.len());
        for objective in items(&design["objectives"]) {
            assert_same_verdict(&report, &page, objective);
        }
        assert_same_peak(&report, &page, items(&design["failures"]));
    }
}

fn assert_same_verdict(report: &Report, page: &str, objective: &Value) {
    let [name, word, value, result] = ["name", "word", "value", "result"].map(|key| text(&objective[key]));
    let judged = report.objectives.iter().find(|verdict| verdict.name == name).expect("a verdict");
    assert_eq!(serde_json::json!(judged.verdict), objective["verdict"]);
    // Each view has its own words for what never ends.
    let figure = if judged.value.is_finite() { value } else { result.split(',').next().unwrap() };

    // In a narrow terminal, a name wraps around the other cells of its row.
    let terminal = hadr_view::TextStyle::new(false).with_width(200).verdict(report);
    let terminal = terminal.split_whitespace().collect::<Vec<_>>().join(" ");
    let label = objective["label"].as_str();
    if label.is_some() {
        assert_worst_application(report, judged, &terminal, page);
    } else {
        let (_, rest) = terminal.split_once(&format!("{word} {name} ")).expect(&terminal);
        let own = ["PASS", "FAIL"].iter().fold(rest, |rest, next| rest.split(next).next().unwrap());
        match own.strip_prefix("downtime/year ") {
            Some(downtime) => assert_downtime(downtime, judged),
            None => assert_says(own, &[value]),
        }
        let row = page.split("<li ").find(|row| row.contains(&format!("<b>{name}</b>"))).expect("a row");
        assert_says(row.split("</li>").next().unwrap(), &[word, figure]);
    }
    let slide = Svg::new(Chart::new(report, Format::Svg).of(name).objectives()).words();
    let verb = match judged.verdict {
        Held::Met => "meets",
        Held::Missed => "misses",
        Held::Undecided => "may miss",
        Held::Untested => "not tested",
    };
    let is_marked = report.is_conditional(judged) && matches!(judged.verdict, Held::Met | Held::Missed);
    assert_says(&slide, &[&format!("{verb}{}", if is_marked { "*" } else { " " })]);
    // The bar of an availability is its downtime.
    match slide.split_once(": down ") {
        Some((_, downtime)) if judged.value > 0.0 => assert_downtime(downtime, judged),
        _ if judged.value.is_normal() && !judged.is_frequency() => assert_says(&slide, &[value]),
        _ => {}
    }
}

/// In an estate, the figure of an objective is in the row of its worst application.
fn assert_worst_application(report: &Report, judged: &Verdict, terminal: &str, page: &str) {
    let name = &judged.services.iter().find(|one| one.value == judged.value).expect("a service").service;
    let mut figures = report.objectives.iter().flat_map(|objective| &objective.services);
    let word = if figures.any(|one| one.service == *name && one.verdict == Held::Missed) { "FAIL" } else { "PASS" };
    let figure = hours(judged.value);
    let (_, rest) = terminal.split_once(&format!("{word} {name} ")).expect(terminal);
    let line = ["PASS", "FAIL"].iter().fold(rest, |rest, next| rest.split(next).next().unwrap());
    assert_says(line, &[figure.trim_end_matches(" min")]);
    let row = page.split("<tr>").find(|row| row.contains(&format!("<b>{name}</b>"))).expect("a row");
    assert_says(row.split("</tr>").next().unwrap(), &[word, &figure]);
}

/// The summary states an availability as the downtime that it leaves, such as `19 min`, to at least two digits.
fn assert_downtime(text: &str, judged: &Verdict) {
    let (share, text) = match text.strip_prefix("under ") {
        Some(bound) => (judged.interval.expect("an interval").1, bound),
        None => (judged.value, text),
    };
    let seconds = judged.figure.as_ref().expect("a figure").measure.seconds(share);
    let words: Vec<&str> = text.split(' ').collect();
    let units = [("ms", 1e-3), ("s", 1.0), ("min", 60.0), ("h", 3600.0), ("day", 86_400.0), ("days", 86_400.0)];
    let (_, unit) = units.iter().find(|(name, _)| *name == words[1]).expect(text);
    let stated = unit * words[0].replace(',', "").parse::<f64>().expect(text);
    assert!((stated - seconds).abs() <= 0.05 * stated, "{seconds} s is not {text}");
}

fn assert_same_peak(report: &Report, page: &str, failures: &[Value]) {
    let mut highest = (0.0, "");
    // A part without a failure mode has a replay, but is in no other view.
    for failure in failures.iter().filter(|failure| failure["is_unlisted"] != true) {
        let caption = &failure["caption"];
        let Some(peak) = items(&caption["figures"]).iter().find(|pair| pair[0] == "peak utilization") else { continue };
        let peak = text(&peak[1]);
        let percent = percentage(peak);
        if percent > highest.0 {
            highest = (percent, peak);
        }
        let chart = Chart::new(report, Format::Svg).load(Some(text(&caption["when"]))).expect("a chart");
        let title = Svg(String::from_utf8(chart).unwrap()).texts().remove(0).content;
        let finding = title.split(';').next().unwrap();
        if finding.contains("% to ") {
            assert_peak_in_title(caption, peak, finding);
        }

        let services = failure["changes"]["services"].as_object().expect("services").values();
        let steps = services.flat_map(|pool| items(&pool["instances"])).flat_map(|alike| items(&alike["conditions"]));
        for offered in steps.filter_map(|step| step[1]["offered"].as_f64()) {
            assert!(100.0 * offered <= percent + 0.5, "a tile has {offered} in: {title}");
        }
    }
    assert_says(&hadr_view::failures(report, false), &[highest.1]);
    let (_, section) = page.split_once("<section id=\"failures\"").expect("a section");
    assert_says(section.split("</table>").next().unwrap(), &[highest.1]);
}

/// The title has the `judged` peak of the other views. Only a pool that drains a backlog at full speed can be higher,
/// because no objective counts that.
fn assert_peak_in_title(caption: &Value, judged: &str, title: &str) {
    let stated = title.rsplit(' ').next().unwrap();
    let drains_backlog = caption["backlogs"].is_array() && stated == "100%";
    assert!(stated == judged || drains_backlog, "no {judged} in: {title}");
}

fn percentage(text: &str) -> f64 {
    text.replace([',', '%'], "").parse().expect("a percentage")
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}
