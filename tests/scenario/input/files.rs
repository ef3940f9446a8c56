//! Encodings, drill sheets and OpenSLO files.

use super::{assert_matches, design, problems, summary};
use hadr::view::measured;
use hadr_core::text::decode;
use hadr_scenario::slo;

#[test]
fn encodings() {
    let text = "Müller – 5 €";
    assert_eq!(decode(b"M\xfcller \x96 5 \x80"), text);
    assert_eq!(decode(text.as_bytes()), text);
    let marked = format!("\u{feff}{text}");
    assert_eq!(decode(marked.as_bytes()), text);
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        assert_eq!(decode(&marked.encode_utf16().flat_map(order).collect::<Vec<u8>>()), text);
    }
}

#[test]
fn pasted_text_names_its_cause() {
    assert_matches(&problems("services: [web]\n```", &[]), "code fence");
    assert_matches(&problems("title:\u{a0}a\nservices: [web]", &[]), "no-break spaces");
}

#[test]
fn drill_sheets_as_spreadsheets_save_them() {
    for text in [
        "What,Expected,Measured\n\"=a, b\",0:01:00,0:01:30\n",
        "sep=;\r\nwhat;measured\r\n '=a, b ;1,5 min\r\n;\r\n",
        "Drill; May, 2026\n\n\twhat\tMEASURED\tnotes\n\t=a, b\t90s\t\"two\nlines\"",
    ] {
        assert_eq!(measured(text), Ok(vec![("=a, b".into(), Some(90.0))]), "{text}");
    }
    let error = measured("title\r\nwhat,measured\r\n\r\na,14:30\r\n").expect_err("hours or minutes");
    assert_matches(&error, "line 4: `14:30`*h:mm:ss");
}

/// The settings and problems of a plain SLO, followed by one with this `spec`.
fn openslo(spec: &str) -> (Vec<String>, String) {
    let scenario = design("services: [web]\nusers: {staff: {count: 1, enter: web}}", &[]).scenario;
    let text = format!(
        "{{kind: SLO, metadata: {{name: a}}, spec: {{objectives: [{{target: 0.9}}]}}}}
--- # a comment
{{kind: SLO, metadata: {{name: b}}, spec: {{service: staff, {spec}}}}}
---
- {{kind: SLI, metadata: {{name: latency}}, spec: {{thresholdMetric: {{}}}}}}"
    );
    let (settings, problems) = slo::objectives("slo.yaml", &text, &scenario).expect("a valid file");
    (settings.iter().map(ToString::to_string).collect(), summary(&problems))
}

#[test]
fn an_availability_is_evaluated() {
    for spec in [
        "objectives: {target: 0.995}",
        "budgetingMethod: RatioTimeslices, objectives: [{targetPercent: 99.5}]",
        "objectives: [{target: 0.995, value: 1, ratioMetrics: {}}]",
        r#"objectives: {target: 0.995, ratioMetrics: {good: 'a{role="web"}', total: 'a_bucket{le="+Inf"}'}}"#,
    ] {
        let (settings, problems) = openslo(spec);
        assert_eq!(settings[1..], ["objectives.b={availability: {at_least: 99.5%, of: \"staff\"}}"]);
        assert_eq!(problems, "");
    }
    let (settings, problems) = openslo("timeWindow: [{duration: 1M}], objectives: {target: 0.9}");
    assert_matches(&settings[1], "window: 1 month");
    assert_matches(&problems, "annual average");
}

#[test]
fn any_other_slo_is_named_as_left_out() {
    for (spec, reason) in [
        ("indicatorRef: latency, objectives: [{target: 0.99}]", "latency"),
        ("indicatorRef: elsewhere, objectives: [{op: lt, value: 2, target: 0.99}]", "latency"),
        ("indicator: {thresholdMetric: {}}, objectives: [{target: 0.99}]", "latency"),
        (
            r#"indicator: {ratioMetric: {good: {query: 'page_bucket{le="0.2"}'}}}, objectives: {target: 0.99}"#,
            "latency",
        ),
        (r#"objectives: {target: 0.99, ratioMetrics: {bad: {query: 'a - b{job="x", le =~ "1|1.0"}'}}}"#, "latency"),
        ("budgetingMethod: Timeslices, objectives: [{target: 0.99}]", "budgeting method"),
        ("objectives: [{target: 0.99, compositeWeight: 2}]", "composite"),
        ("objective: [{target: 0.99}]", "no `objectives`"),
    ] {
        let (settings, problems) = openslo(spec);
        assert_eq!(settings.len(), 1, "{spec}");
        assert_matches(&problems, &format!("Warning: `b` is left out*{reason}"));
    }
}

#[test]
fn lines_may_end_in_a_carriage_return() {
    let yaml = ["hadr: 1", "services:", "  web: {instances: 2}", "users: {staff: {count: 1, enter: web}}"];
    let json = ["{\"hadr\": 1, // format", "\"services\": {", "\"web\": {\"instances\": 2}},", "\"users\": {}}"];
    for (name, lines) in [("a.yaml", yaml), ("a.json", json)] {
        for end in ["\n", "\r\n", "\r"] {
            let document = hadr::scenario::read(name, lines.join(end).as_bytes()).expect("a valid scenario");
            assert_eq!(document.designs[0].line("services.web.instances"), Some(3), "{name} {end:?}");
        }
    }
}

#[test]
fn accents_may_be_encoded_differently() {
    let text = "services: [cafe\u{301}]\nusers: {staff: {count: 1, enter: caf\u{e9}}}";
    assert_eq!(&*design(text, &[]).scenario.users["staff"].enter, "cafe\u{301}");
    assert_eq!(design(text, &["services.caf\u{e9}.instances=2"]).scenario.services["cafe\u{301}"].stated_count(), 2);
}
