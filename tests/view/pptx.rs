//! Charts as editable slides, and the deck for a review. `.ci/slides.py` opens them in other programs.

use super::{report, simulate};
use crate::support::archive::{entry, slides, with_entry};
use crate::support::{assert_omits, assert_says, hadr_in, temp_dir};
use hadr::results::{Held, Remark, Report};
use hadr::view::chart::{self, Chart, Format};
use std::collections::BTreeSet;
use std::fs;
use std::sync::LazyLock;

const SHOP: &str = "hadr: 1
title: Shop
places: [north, south]
services:
  web: {in: [north, south], instances: 2, capacity_each: 100 users, needs: db}
  db: {in: [north, south], instances: 3, failover: patroni}
users: {all: {count: 90, enter: web}}
objectives: {back: {rto: {at_most: 1 h, after: leader}}}
study: {incidents: {trials: 2}, year: {trials: 4, sampling: plain}}
what_if: {larger: {services: {web: {instances: 3}}}}
";
static REPORT: LazyLock<Report> = LazyLock::new(|| simulate(SHOP));
const LIST: &str = "Application,RTO,Recovery time\nERP,4 h,1 h\nMail,2 h,3 h\n";

type Draw = fn(Chart) -> Result<Vec<u8>, String>;

const KINDS: [Draw; 8] = [
    |chart| chart.objectives(),
    |chart| chart.availability(false),
    |chart| chart.causes(),
    |chart| chart.losses(),
    |chart| chart.failure(None),
    |chart| chart.timeline(None),
    |chart| chart.load(None),
    |chart| chart.diagram(None, false),
];

/// The XML of the only slide of a chart.
fn slide(report: &Report, draw: Draw) -> String {
    let mut all = slides(&draw(Chart::new(report, Format::Pptx)).expect("a chart"));
    assert_eq!(all.len(), 1);
    all.remove(0)
}

/// Each text between `start` and the next `end`.
fn between<'a>(xml: &'a str, start: &str, end: &str) -> Vec<&'a str> {
    xml.split(start).skip(1).map(|rest| rest.split_once(end).expect("an end").0).collect()
}

fn paragraphs(slide: &str) -> Vec<&str> {
    between(slide, "<a:t>", "</a:t>")
}

fn titles(deck: &[u8]) -> Vec<String> {
    slides(deck).iter().map(|slide| paragraphs(slide)[0].to_owned()).collect()
}

#[test]
fn a_slide_has_the_words_of_its_picture_and_takes_its_style_from_the_theme() {
    let report = &*REPORT;
    for draw in KINDS {
        let svg = String::from_utf8(draw(Chart::new(report, Format::Svg)).expect("a chart")).expect("text");
        let texts = between(&svg, "<text", "</text>").into_iter().map(|text| text.split_once('>').expect("a tag").1);
        let slide = slide(report, draw);
        assert_eq!(
            Vec::from_iter(paragraphs(&slide).into_iter().flat_map(str::split_whitespace)),
            Vec::from_iter(texts.flat_map(str::split_whitespace))
        );

        let title = between(&slide, "<p:sp>", "</p:sp>")[0];
        assert_says(title, &["<p:ph type=\"title\"/>"]);
        let descriptions = between(&slide, " descr=\"", "\"").concat();
        assert!(descriptions.starts_with(paragraphs(title)[0]), "{descriptions}");
        assert_omits(&slide, &["srgbClr", "typeface", "<p:pic"]);
        let ids = between(&slide, "<p:cNvPr id=\"", "\"");
        assert_eq!(BTreeSet::from_iter(&ids).len(), ids.len());
    }
}

#[test]
fn a_wrapped_name_is_one_paragraph() {
    let name = "the shop is open again for all of its customers";
    let mut report = report("web-shop");
    report.objectives[0].name = name.into();
    let svg = Chart::new(&report, Format::Svg).objectives().expect("a chart");
    assert!(!String::from_utf8_lossy(&svg).lines().any(|line| line == name), "the picture does not wrap the name");
    let slide = slide(&report, |chart| chart.objectives());
    assert!(paragraphs(&slide).contains(&name), "{:?}", paragraphs(&slide));
}

#[test]
fn a_diagram_fits_the_slide_and_has_whole_dashed_lines() {
    let slide = slide(&REPORT, |chart| chart.diagram(None, false));
    for transform in between(&slide, "<a:off ", "</a:xfrm>") {
        let [x, y, width, height] = ["x=\"", "y=\"", "cx=\"", "cy=\""]
            .map(|name| between(transform, name, "\"")[0].parse::<i64>().expect("a whole number"));
        assert!(x >= 0 && y >= 0 && x + width <= 12_192_000 && y + height <= 6_858_000, "{transform}");
    }
    assert_says(&slide, &["<a:prstDash"]);
}

#[test]
fn a_users_text_stays_text() {
    let mut report = report("one-pool");
    report.title = "\"/><p:pic>\u{1}\u{ffff}".into();
    let file = Chart::new(&report, Format::Pptx).title("</a:t> & {shapes}\u{0}").causes().expect("a chart");
    assert_eq!(titles(&file), ["&lt;/a:t&gt; &amp; {shapes} "]);
    for slide in slides(&file).into_iter().chain(slides(&chart::deck(&report, None, &[]).expect("a deck"))) {
        assert!(!slide.contains("<p:pic") && !slide.contains(['\u{0}', '\u{1}', '\u{ffff}']), "{slide}");
    }
}

#[test]
fn a_deck_has_the_slides_of_the_charts_and_ends_with_the_assumptions() {
    let report = &*REPORT;
    let deck = chart::deck(report, None, &[]).expect("a deck");
    let mut all = slides(&deck);
    let last = all.pop().expect("a slide");
    let kinds: [Draw; 5] = [
        |chart| chart.summary(),
        |chart| chart.availability(false),
        |chart| chart.failure(None),
        |chart| chart.load(None),
        |chart| chart.designs(),
    ];
    assert!(all == kinds.map(|draw| slide(report, draw)), "{:?}", titles(&deck));
    assert_says(&last, &["Assumptions and open questions", "Time between site failures: 43 years"]);
    assert_says(&last, &["Server repair time: 5.9 h on average"]);
    assert!(deck == chart::deck(report, None, &[]).expect("a deck"));
}

#[test]
fn the_last_slide_has_the_open_question_of_an_inconclusive_verdict() {
    let mut report = report("web-shop");
    report.objectives.truncate(1);
    report.objectives[0].name = "back".into();
    let question = Remark {
        text: "nobody is named to recover db; set `decided_by`".into(),
        without_advice: Some("nobody is named to recover db".into()),
        ..Default::default()
    };
    report.objectives[0].verdict = Held::Undecided;
    report.objectives[0].conditions = Some(vec![question]);
    let last = slides(&chart::deck(&report, None, &[]).expect("a deck")).pop().expect("a slide");
    assert_eq!(paragraphs(&last)[1..3], ["Open questions", "For “back”: nobody is named to recover db."]);
}

#[test]
fn a_list_gets_its_summary_its_recovery_and_any_changes() {
    let folder = temp_dir();
    fs::write(folder.path().join("list.csv"), LIST).unwrap();
    let written = |command: &str| {
        hadr_in(folder.path(), &format!("{command} -o a.pptx")).exits(0);
        slides(&fs::read(folder.path().join("a.pptx")).unwrap())
    };
    let plain = written("report list.csv -o before.json");
    let charts = [written("chart before.json summary"), written("chart before.json recovery")].concat();
    assert!(plain[..plain.len() - 1] == charts);
    assert_eq!(BTreeSet::from_iter(plain.iter().map(|slide| paragraphs(slide)[0])).len(), plain.len());

    let changed = written("report list.csv -P services.Mail.restore.duration=1h -o after.json");
    assert_says(paragraphs(&changed[2])[0], &["0 of 2", "(1 before)"]);
    assert!(
        written("report after.json --before before.json")[2..3] == written("chart after.json --before before.json")
    );
    let refusal = hadr_in(folder.path(), "report after.json --before before.json -o a.html").exits(2);
    assert_says(&refusal.stderr, &["`--before` is only for a deck"]);
}

#[test]
fn a_deck_that_was_saved_again_is_kept() {
    let folder = temp_dir();
    fs::copy("tests/fixtures/reports/one-pool.json", folder.path().join("result.json")).unwrap();
    let path = folder.path().join("a.pptx");
    let write = || hadr_in(folder.path(), "report result.json -o a.pptx");
    write().exits(0);
    let first = fs::read(&path).unwrap();
    write().exits(0);
    assert!(fs::read(&path).unwrap() == first);

    let name = "ppt/slides/slide1.xml";
    let saved = with_entry(&first, name, entry(&first, name).as_bytes());
    fs::write(&path, &saved).unwrap();
    assert_says(&write().exits(1).stderr, &["`--force`"]);
    assert!(fs::read(&path).unwrap() == saved);
}
