//! Every kind of chart can be read on a slide, without the scenario, the manual or a terminal, and says one thing.

use super::svg::{Svg, Text};
use crate::support::{check_files, files, model, read_text, sample_size};
use hadr::view::chart::{Chart, Format};
use hadr::{FitOptions, Model, Report, Study};
use hadr_results::estate::is_list;
use hadr_scenario::without_place;
use std::path::Path;

/// The kind, and the picture if the result has such a chart.
type Drawn = (&'static str, Result<Vec<u8>, String>);

/// The refusals of a chart for which a scenario has nothing to draw. Any other error is a fault.
const NOTHING_TO_DRAW: [(&str, &str); 4] = [
    ("recovery", "needs a failure that interrupts services with an RTO"),
    ("capacity", "has no demand to grow"),
    ("capacity", "no pool has a"),
    ("capacity", "`capacity_each`"),
];

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

fn of_run(report: &Report) -> Vec<Drawn> {
    let chart = chart(report);
    let mut all = vec![
        ("objectives", chart.objectives()),
        ("failure", chart.failure(None)),
        ("timeline", chart.timeline(None)),
        ("load", chart.load(None)),
        ("recovery", chart.recovery(None)),
        ("changes", chart.changes(report, &[])),
        ("summary", chart.summary()),
        ("losses", chart.losses()),
    ];
    if !is_list(report) {
        all.extend([
            ("availability", chart.availability(false)),
            ("exceedance", chart.exceedance()),
            ("causes", chart.causes()),
        ]);
    }
    if report.comparison.is_some() {
        all.extend([("designs", chart.designs()), ("cost", chart.cost())]);
    }
    all
}

/// The kinds that need a study of their own. `service` gets the outages of a log.
fn of_studies(model: &Model, service: &str, has_sensitivity: bool) -> Vec<Drawn> {
    let study = || Study::new(model).trials(0);
    let failures = || study().without_annual_estimate();
    // A sweep of a default that nothing uses is refused.
    let own_repair = format!("services.{service}.failures.crash.mttr");
    let sweep = |path: &str| study().sweep(path, ["2 h", "24 h"]);
    let sweep = sweep("assume.server.mttr").or_else(|_| sweep(&own_repair)).unwrap();
    let capacity = failures().capacity(0.2, 3).map_err(|error| error.to_string());
    let mut options = FitOptions::default();
    options.maps.push(("Storefront".into(), service.into()));
    let log = read_text("docs/synthetic-incidents.csv");
    let fitted = failures().fit(&[("log.csv", log.as_bytes())], &options).unwrap();
    let mut all = vec![
        ("sweep", chart(&sweep).sweep()),
        ("designs", chart(&sweep).designs()),
        ("cost", chart(&sweep).cost()),
        ("stress", chart(&failures().stress().unwrap()).stress()),
        ("capacity", capacity.and_then(|report| chart(&report).capacity())),
        ("backtest", chart(&fitted.report).backtest()),
    ];
    if has_sensitivity {
        all.push(("tornado", chart(&failures().sensitivity().unwrap()).tornado()));
    }
    all
}

fn is_path(word: &str) -> bool {
    let sections = ["services.", "assume.", "users.", "people.", "places.", "objectives.", "study.", "runbooks."];
    sections.iter().any(|section| word.trim_start_matches('(').strip_prefix(section).is_some_and(|key| !key.is_empty()))
}

/// The words of the title, the subtitle, the alerts and the source. A figure counts as one with its unit of time.
fn count_prose(svg: &Svg) -> usize {
    // The header, the legend and the sentences of the alerts are drawn before the body.
    let texts = svg.texts();
    let frame = texts.iter().take_while(|text| text.y < 125.0 || text.content.ends_with('.'));
    let text = Vec::from_iter(frame.chain(texts.last()).map(|text| &*text.content)).join(" ");
    let words = Vec::from_iter(text.split(' ').map(|word| word.trim_end_matches(|c: char| !c.is_alphanumeric())));
    let is_unit = |pair: &&[&str]| {
        pair[0].ends_with(|c: char| c.is_ascii_digit()) && ["ms", "s", "min", "h", "days"].contains(&pair[1])
    };
    words.iter().filter(|word| !word.is_empty()).count() - words.windows(2).filter(is_unit).count()
}

/// From the leftmost to the rightmost mark or axis below the header, in pixels. None without any.
fn plot_width(svg: &Svg) -> Option<f64> {
    let marks = svg.shapes("points=");
    let left = marks.iter().map(|mark| mark[0]).reduce(f64::min)?;
    Some(marks.iter().map(|mark| mark[2]).fold(left, f64::max) - left)
}

/// `Svg::new` checks that no texts overlap.
fn assert_stand_alone(report: &Report, all: Vec<Drawn>) {
    let mut faults = Vec::new();
    for (kind, picture) in all {
        let picture = match picture {
            Ok(picture) => picture,
            Err(error) => {
                if !NOTHING_TO_DRAW.iter().any(|(known, reason)| *known == kind && error.contains(reason)) {
                    faults.push(format!("no `{kind}`: {error}"));
                }
                continue;
            }
        };
        let svg = Svg::new(Ok(picture));
        let texts = svg.texts();
        for Text { content: text, .. } in &texts {
            let has_mark = ["…", "hadr ", " --", "`", "@", " and another "].iter().any(|mark| text.contains(mark));
            let is_generated = is_list(report) && (text.contains("(rto)") || text.contains("(rpo)"));
            if has_mark || is_generated || text.split(' ').any(is_path) {
                faults.push(format!("`{text}` in `{kind}`"));
            }
        }
        let lines = |from: f64, to: f64| texts.iter().filter(|text| (from..to).contains(&text.y)).count();
        if !(1..=2).contains(&lines(0.0, 64.0)) || lines(64.0, 100.0) != 1 || lines(685.0, 720.0) > 1 {
            faults.push(format!("`{kind}` has not one title, one subtitle and one source: {}", svg.words()));
        }
        let is_table = ["summary", "losses"].contains(&kind) || is_list(report) && kind == "objectives";
        if count_prose(&svg) > 100 {
            faults.push(format!("`{kind}` has {} words of prose: {}", count_prose(&svg), svg.words()));
        }
        if let Some(width) = plot_width(&svg).filter(|width| !is_table && *width < 0.6 * 1280.0) {
            faults.push(format!("the plot of `{kind}` is {width} pixels wide"));
        }
        let has_rates = ["availability", "exceedance", "causes"].contains(&kind);
        if has_rates
            && report.assumed.iter().any(|one| one.path == "assume.server.mtbf")
            && !svg.words().contains("default")
        {
            faults.push(format!("no word of the default rates in `{kind}`"));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// The sensitivity analyses of the flagship and the registers take minutes, so only the full size has them.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_slide_of_the_flagship_the_templates_and_two_registers_stands_alone_sampled() {
    let has_large_analyses = sample_size(false, true);
    let mut paths = files("src/hadr/cli/templates", ".yaml");
    paths.push("scenarios/lync-paired-datacenters.yaml".into());
    paths.extend(["applications", "university"].map(|name| format!("tests/fixtures/import/estate/{name}.xlsx").into()));
    check_files(&paths, &|path: &Path| {
        let is_register = path.extension().is_some_and(|extension| extension == "xlsx");
        let text = if is_register {
            let scenario = hadr::import::import(&[("list.xlsx", &std::fs::read(path).unwrap())]).unwrap().scenario;
            scenario + "\nstudy: {year: {trials: 2}}"
        } else {
            read_text(path)
        };
        let model = model(&text);
        let report = Study::new(&model).run().unwrap();
        let mut all = of_run(&report);
        let service = without_place(&report.topology.as_ref().unwrap().services[0].name);
        all.extend(of_studies(&model.without_variants(), service, has_large_analyses || path.starts_with("src")));
        assert_stand_alone(&report, all);
    });
}
