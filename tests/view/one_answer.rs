//! The summary, the HTML report and the charts give the same figures for each failure.

use super::svg::Svg;
use super::table::table;
use crate::support::{check_files, files, model, read_text};
use hadr::view::chart::{Chart, Format};
use hadr::view::page;
use hadr::{Report, Study};
use hadr_results::effect::{FailureAccount, ImpactRow, summarize_failures};
use hadr_view::TextStyle;

/// Each number with a unit of time or a percent sign, in order.
fn figures(text: &str) -> Vec<String> {
    let words: Vec<&str> = text.split(|letter: char| letter.is_whitespace() || "();:~".contains(letter)).collect();
    let words: Vec<&str> =
        words.iter().map(|word| word.trim_end_matches([',', '.'])).filter(|word| !word.is_empty()).collect();
    let mut all = Vec::new();
    for (position, word) in words.iter().enumerate().filter(|(_, word)| word.starts_with(char::is_numeric)) {
        match words.get(position + 1) {
            _ if word.ends_with('%') => all.push(word.to_string()),
            Some(unit @ &("s" | "min" | "h" | "days")) => all.push(format!("{word} {unit}")),
            _ => {}
        }
    }
    all
}

/// The rows of "If this fails", each as one line.
fn text_rows(report: &Report) -> Vec<String> {
    table(report).0.iter().map(|row| format!("{} {} {}", row.cells().join(" "), row.of_them, row.sentences)).collect()
}

fn html_rows(report: &Report) -> Vec<String> {
    let html = page(report);
    let (_, table) = html.split_once(">IF THIS FAILS</th>").expect("the report has the table");
    let (table, _) = table.split_once("</table>").expect("it ends");
    let without_tags =
        |row: &str| row.split('<').filter_map(|part| Some(part.split_once('>')?.1)).collect::<Vec<_>>().join(" ");
    let mut rows: Vec<String> = Vec::new();
    for row in table.split("<tr").skip(1).filter(|row| row.contains("data-when")) {
        let text = without_tags(&format!("<tr{row}"));
        match rows.last_mut() {
            Some(last) if row.contains("class=\"remark\"") || row.contains(">of them<") || row.contains(">and<") => {
                *last += &text
            }
            _ => rows.push(text),
        }
    }
    rows
}

fn slide_rows(report: &Report) -> Vec<String> {
    let svg = Svg::new(Chart::new(report, Format::Svg).losses());
    let rules = svg.shapes("stroke=\"#E4E4E4\"");
    let row = |edges: &[[f64; 4]]| {
        let texts = svg.texts().into_iter().filter(|text| edges[0][1] < text.y && text.y < edges[1][1]);
        texts.map(|text| text.content).collect::<Vec<_>>().join(" ")
    };
    rules.windows(2).map(row).collect()
}

fn assert_includes(view: &str, text: &str, expected: &[String]) {
    let shown = figures(text);
    assert!(expected.iter().all(|figure| shown.contains(figure)), "{view} lacks some of {expected:?}: {text}");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_view_has_the_figures_of_each_row() {
    let mut paths = files("src/hadr/cli/templates", ".yaml");
    paths.push("scenarios/lync-paired-datacenters.yaml".into());
    check_files(&paths, &|path| {
        let model = model(&read_text(path)).without_variants();
        let report = Study::new(&model).without_annual_estimate().threads(1).run().unwrap();
        let rows = text_rows(&report);
        let (html, slide) = (html_rows(&report), slide_rows(&report));
        assert!(
            !rows.is_empty() && html.len() == rows.len() && slide.len() == rows.len(),
            "{rows:?} {html:?} {slide:?}"
        );
        for (position, row) in rows.iter().enumerate() {
            assert_eq!(figures(&html[position]), figures(row));
            assert_includes("the chart `losses`", &slide[position], &figures(row));
        }

        // The views of one failure show its usual start, and add what the row says of the others.
        let in_table = figures(&rows.join(" "));
        for row in ImpactRow::all(FailureAccount::all(&report, &summarize_failures(&report))) {
            let [account] = &row.failures[..] else { continue };
            let when = Some(&*account.usual().failure.name);
            let expected = figures(&row.impact.phrases(hadr_results::effect::Form::Title).join("; "));
            if expected.iter().all(|figure| in_table.contains(figure)) {
                assert_includes(
                    "the timeline",
                    &TextStyle::new(false).timeline(&report, when, false).unwrap(),
                    &expected,
                );
                assert_includes("the plan", &hadr::view::plan(&report, when, &[]).unwrap(), &expected);
                let chart = Chart::new(&report, Format::Svg);
                assert_includes("the chart `failure`", &Svg::new(chart.failure(when)).words(), &expected);
                assert_includes("the chart `timeline`", &Svg::new(chart.timeline(when)).words(), &expected);
            }
        }
    });
}
