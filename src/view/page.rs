//! One page for people who decide: the answer first, then each loss; the rest is folded. The file needs nothing beside it.

use super::alike::{Alike, fold};
use super::chart::{Format, availability, timeline};
use super::cost::{Cost, costs};
use super::designs::{beside, rule};
use super::markup::html;
use super::story::{story, summary};
use super::table::Table;
use super::title::doubts;
use super::{assumed, chart, full, load, outages, sampling};
use super::{findings, impact, objectives, year};
use crate::phrase::one_line;
use crate::results::Report;

/// Nothing is loaded or run, whatever the names in a result hold.
const SAFE: &str = "default-src 'none'; style-src 'unsafe-inline'";

/// The losses that are told of one by one.
const TOLD: usize = 12;
/// A story of so many moments is not folded.
const SHORT: usize = 40;

pub fn page(report: &Report) -> String {
    let costs = costs(report);
    let title = html(&one_line(&report.title));
    let objectives = objectives::table(report).map(|table| table.html()).unwrap_or_default();
    let body =
        [answer(report, &costs), objectives, each_loss(report, &costs), folded(report), grounds(report)].concat();
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"{SAFE}\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <title>{title}</title>\n<style>\n{}</style>\n</head>\n<body>\n{body}\
         <footer>hadr {}, seed {}: the same file gives the same figures.</footer>\n</body>\n</html>\n",
        include_str!("page.css"),
        html(&report.hadr),
        report.seed,
    )
}

/// The first screen, and the first sheet of paper.
fn answer(report: &Report, costs: &[Cost]) -> String {
    let (ink, counts, told) = objectives::headline(report);
    let variant = report.variant.iter().map(|name| format!(" | variant: {}", html(name))).collect::<String>();
    let mut text = format!("<section class=\"answer\">\n<h1>{}{variant}</h1>\n", html(&report.title));
    text += &report.question.iter().map(|asked| paragraph("question", asked)).collect::<String>();
    text += &format!("<p class=\"verdict {}\"><b>{}</b> {}</p>\n", ink.class(), html(&counts), html(&told));
    let doubts = doubts(report).map(|(ink, text)| paragraph(&format!("verdict {}", ink.class()), &text));
    text += &doubts.collect::<String>();
    text += &paragraph("doubtful", &sampling::caveats(report).join(" "));
    text += &match &report.comparison {
        Some(comparison) => {
            let (rule, says) = rule(comparison);
            beside(comparison).html() + &paragraph("faint", &rule) + &list("ul", says.into_iter())
        }
        None => drill(costs),
    };
    text += &picture(
        chart::load(report, None, Format::Svg)
            .or_else(|_| timeline(report, None, Format::Svg))
            .or_else(|_| availability(report, false, Format::Svg)),
    );
    if !report.findings.is_empty() {
        let findings = report.findings.iter().take(findings::ROWS).map(findings::sentence);
        text += &format!("<h2>Look first</h2>\n{}", list("ol", findings));
    }
    text + "</section>\n"
}

/// The same table as on a terminal.
fn drill(costs: &[Cost]) -> String {
    impact::table(costs, impact::ROWS, "see “All figures”").html()
}

/// What each loss costs, with its timeline; those that are alike together.
fn each_loss(report: &Report, costs: &[Cost]) -> String {
    let felt: Vec<Cost> = costs.iter().filter(|cost| cost.is_felt()).cloned().collect();
    let lines = fold(&felt, TOLD);
    let told: String = lines.iter().take(TOLD).map(|line| loss(report, line)).collect();
    let rest = lines.len().saturating_sub(TOLD);
    let rest =
        if rest > 0 { format!("{rest} more cost less: they stand under “All figures”.") } else { String::new() };
    let all = if report.comparison.is_some() { drill(costs) } else { String::new() };
    if told.is_empty() { told } else { format!("<h2>Each loss</h2>\n{all}{told}{}", paragraph("", &rest)) }
}

fn loss(report: &Report, line: &Alike) -> String {
    let worst = &line.0[0];
    let when = &worst.loss.name;
    let moments = report.timelines.iter().find(|story| story.when == *when).map_or(0, |story| story.moments.len());
    // Where only a feature is lacking there are no users to draw.
    let has_users = report.courses.iter().any(|course| course.when == *when && !course.users.is_empty());
    let drawn = if has_users { picture(timeline(report, Some(when), Format::Svg)) } else { String::new() };
    let drawn = drawn + &load::find(report, when).map(|own| load::table(own).html()).unwrap_or_default();
    let story = story(report, when, true).map(|story| {
        let told = details("What happens when", &story.html());
        if moments > SHORT { told } else { told.replacen("<details>", "<details open>", 1) }
    });
    format!(
        "<section class=\"loss\">\n<h3>{}</h3>\n{}{}</section>\n{}",
        html(&line.name(usize::MAX)),
        paragraph("", &summary(worst)),
        drawn,
        story.unwrap_or_default(),
    )
}

/// What is there for those who ask.
fn folded(report: &Report) -> String {
    let outages: String = outages::tables(report).iter().map(Table::html).collect();
    let year = year::table(report, usize::MAX)
        .map(|year| year.html() + &picture(availability(report, false, Format::Svg)) + &outages);
    let figures: String = full::figures(report).iter().map(Table::html).collect();
    let loads = report.redistribution.iter().filter(|own| !own.pools.is_empty());
    let loads = loads
        .map(|own| format!("<h3>{}</h3>\n{}", html(&own.when), load::table(own).html()))
        .reduce(|all, next| all + &next);
    let parts = [
        ("An average year", year),
        ("Load redistribution in every failure", loads),
        ("All figures", Some(figures).filter(|figures| !figures.is_empty())),
    ];
    let parts = parts.into_iter().filter_map(|(name, inside)| Some(details(name, &inside?)));
    parts.collect()
}

/// What the figures rest on.
fn grounds(report: &Report) -> String {
    let [decisive, others] = assumed::tables(report);
    let sources = if report.sources.is_empty() {
        paragraph("", "The file names no sources.")
    } else {
        list("ul", report.sources.iter().cloned())
    };
    let others = others.map(|table| details("What else the file left open", &table.html()));
    let decisive = decisive.map(|table| table.html());
    format!("<h2>Sources and assumptions</h2>\n{sources}{}{}", decisive.unwrap_or_default(), others.unwrap_or_default())
}

fn paragraph(class: &str, text: &str) -> String {
    if text.is_empty() { String::new() } else { format!("<p class=\"{class}\">{}</p>\n", html(text)) }
}

fn list(kind: &str, lines: impl Iterator<Item = String>) -> String {
    let lines: String = lines.map(|line| format!("<li>{}</li>\n", html(&line))).collect();
    format!("<{kind}>\n{lines}</{kind}>\n")
}

fn details(name: &str, inside: &str) -> String {
    format!("<details>\n<summary>{name}</summary>\n{inside}</details>\n")
}

/// A chart, if there is something to draw.
fn picture(svg: Result<Vec<u8>, String>) -> String {
    let svg = svg.map(|svg| String::from_utf8_lossy(&svg).replacen(" xmlns=\"http://www.w3.org/2000/svg\"", "", 1));
    svg.map(|svg| format!("<figure>\n{svg}</figure>\n")).unwrap_or_default()
}
