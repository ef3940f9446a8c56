//! On generated designs: every view shows the figure that was judged, and on the side of its limit that the verdict says.

use super::svg::{PIXELS, Svg};
use crate::support::{MustReplace, assert_near, model, sample_size};
use hadr::results::{Figure, Held, Metric, Report, Row, Verdict};
use hadr::scenario::Setting;
use hadr::view::chart::{Chart, Format};
use hadr::{Study, view};
use hadr_results::figure::amount::{YEAR, yearly};
use hadr_sim::engine::mix;

const BLUE: &str = "fill=\"#0072B2\"";
const PASS: &str = "fill=\"#0A7350\"";
const RED: &str = "fill=\"#A51C30\"";
const AMBER: &str = "fill=\"#E69F00\"";
const DASH: &str = "stroke=\"#222222\" stroke-width=\"2\"";
/// The tint of the side of a limit that misses it.
const TINT: &str = "fill=\"#F1F3F6\"";
const VARIANTS: [&str; 3] = ["more web", "one search", "paired db"];

/// Two user groups with two features and degraded service, and objectives of each kind near their figures.
fn generate(seed: u64) -> String {
    let mut state = seed;
    let mut pick = |choices: &[&'static str]| {
        state = mix(state + 1);
        choices[(state % choices.len() as u64) as usize]
    };
    let [web, users] = [pick(&["2", "3", "4"]), pick(&["1000", "1500", "2400"])];
    let [first, second] = [0; 2].map(|_| pick(&["99.8%", "99.9%", "99.99%", "99.999%"]));
    let [sla, rto, load] = [pick(&["99.5%", "99.95%"]), pick(&["20 s", "30 s", "2 min"]), pick(&["60%", "90%"])];
    let subject = pick(&["of: checkout", "of: staff", "level: full", "hours: Mon-Fri 08:00-18:00"]);
    let scope = pick(&["after: instance", "of: find", "since: decision", "level: full"]);
    format!(
        "hadr: 1
places: {{dc: {{failures: {{}}}}}}
study: {{year: {{trials: 12, sampling: plain}}, incidents: {{trials: 1}}}}
users: {{staff: {{count: {users}, enter: web}}, guests: {{count: 300, enter: shop}}}}
features: {{checkout: {{needs: payments, works_in_limited_mode: true}}, find: {{needs: search, works_in_limited_mode: true}}}}
services:
  web: {{instances: {web}, capacity_each: 1000 users, cost_each: $10/month, needs: {{db: {{}}, cache: {{then: limited}}}}}}
  shop: {{instances: 2}}
  db: {{}}
  cache: {{}}
  search: {{instances: 2}}
  payments: {{sla: {sla}}}
objectives:
  uptime: {{availability: {first}}}
  second: {{availability: {{at_least: {second}, {subject}}}}}
  back: {{rto: {{at_most: {rto}, {scope}}}}}
  quick: {{rto: {{at_most: 40 s, of: guests}}}}
  headroom: {{utilization: {load}}}
what_if:
  more web: {{services: {{web: {{instances: 7}}}}}}
  one search: {{services: {{search: {{instances: 1}}}}}}
  paired db: {{services: {{db: {{instances: 2, failover: patroni}}}}}}
"
    )
}

fn run(text: &str) -> Report {
    Study::new(&model(text)).threads(1).run().expect("a report")
}

fn row_of<'a>(report: &'a Report, figure: &Figure) -> Option<&'a Row> {
    let is_full = format!("{:?}", figure.id.measure.level) == "Full";
    let feature = figure.id.measure.feature.as_deref().or(is_full.then_some("full service"));
    let mut totals = report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
    totals.find(|row| Some(&row.of) == figure.id.of.as_ref() && row.feature.as_deref() == feature)
}

fn worst<'a>(report: &'a Report, feature: &str) -> &'a Row {
    let totals = report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
    totals.filter(|row| row.feature.as_deref() == Some(feature)).max_by(|a, b| a.value.total_cmp(&b.value)).unwrap()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn tabulated_and_plotted_values_are_those_of_a_direct_run() {
    for seed in 0..3 {
        let model = model(&generate(seed));
        let mut judged = 0;
        let report = Study::new(&model).threads(1).run().expect("a report");
        let full = view::full(&report, false);
        // The grid of objectives comes first, and the table with the downtime of each feature last.
        let (_, table) = full.rsplit_once("\nDESIGNS").expect(&full);
        let svg = Svg::new(Chart::new(&report, Format::Svg).of("find").availability(false));
        for design in report.comparison.as_ref().unwrap().designs.iter().skip(1) {
            let direct = Study::new(&model.variant(&design.title).unwrap()).threads(1).run().unwrap();
            let scorecard = design.scorecard.as_ref().unwrap();
            for figure in &scorecard.downtime {
                assert_eq!(figure.id.design.as_ref(), Some(&design.title));
                assert_eq!(Some(figure.value), row_of(&direct, figure).map(|row| row.value));
            }
            for (scored, direct_verdict) in scorecard.objectives.iter().zip(&direct.objectives) {
                assert_eq!((scored.verdict, scored.value), (direct_verdict.verdict, direct_verdict.value));
                let id = scored.figure.as_ref().unwrap();
                let is_row = |figure: &&Figure| {
                    id.of == figure.id.of
                        && (&id.measure.feature, id.measure.level)
                            == (&figure.id.measure.feature, figure.id.measure.level)
                };
                if let Some(row) = scorecard.downtime.iter().find(is_row)
                    && scored.metric == Metric::Unavailability
                    && id.measure.conditions.is_empty()
                {
                    assert!((row.value / scored.value - 1.0).abs() < 1e-9, "{scored:?} is not {row:?}");
                    judged += 1;
                }
            }
            let [checkout, find] =
                ["checkout", "find"].map(|name| worst(&direct, name)).map(|row| yearly(row.value, row.interval).time);
            let line = super::line(table, &format!("  {}  ", design.title));
            assert!(line.contains(&checkout) && line.contains(&find), "{checkout} and {find} in {table}");
            let words = svg.words();
            let (_, row) = words.split_once(&format!(" {} ", design.title)).expect(&words);
            assert!(row.contains(&find), "{find} in {words}");
        }
        assert!(judged >= VARIANTS.len());
    }
}

/// The number of bars and dots that were checked. Each ends just before the text of its verdict.
fn check_sides_in_rows(svg: &Svg) -> usize {
    let lines = [svg.shapes(DASH), svg.shapes("stroke=\"#222222\" stroke-width=\"3\"")].concat();
    let mut checked = 0;
    // What stands below the name of a row is aligned to the right, and is about other objectives.
    for text in svg.texts().into_iter().filter(|text| text.y > 112.0 && text.x > 300.0 && text.bounds[0] == text.x) {
        // The verdict comes first, or follows the downtime.
        let mut first_words = text.content.split(", ").filter_map(|part| part.split([' ', ':']).next());
        let Some(word) = first_words.find(|word| ["meets", "misses"].contains(word)) else { continue };
        let distance = |shape: &[f64; 4]| (shape[1].midpoint(shape[3]) - text.y).abs();
        // On a scale of nines, the better side is the right.
        if let Some((dot, _)) = svg.dots(9.0).into_iter().find(|(_, y)| (y - text.y).abs() < 15.0) {
            let mark = lines.iter().find(|line| distance(line) < 15.0).expect("a target")[0];
            assert!(if word == "misses" { dot <= mark } else { dot >= mark }, "{}", svg.words());
            checked += 1;
            continue;
        }
        let bars = svg.shapes("fill=\"#").into_iter();
        let mut parts = Vec::from_iter(bars.filter(|shape| shape[3] - shape[1] > 8.0 && shape[1] > 112.0));
        let Some(nearest) = parts.iter().map(distance).reduce(f64::min).filter(|nearest| *nearest < 15.0) else {
            continue;
        };
        parts.retain(|part| distance(part) == nearest);
        let end = parts.iter().map(|part| part[2]).fold(0.0, f64::max);
        match lines.iter().filter(|line| distance(line) < 30.0).map(|line| line[0]).next() {
            Some(limit) => assert!(
                if word == "misses" { end >= limit } else { end <= limit },
                "{end} against {limit} in {}",
                svg.words()
            ),
            None => assert_eq!(word, "meets", "a miss without its limit in {}", svg.words()),
        }
        checked += 1;
    }
    checked
}

fn check_sides_in_panels(svg: &Svg) -> usize {
    let tints = svg.shapes(TINT);
    let mut checked = 0;
    for (color, margin) in [(PASS, -1.0), (RED, 1.0)] {
        for (_, y) in svg.dots_in(color) {
            assert_eq!(
                tints.iter().any(|tint| tint[1] <= y && y <= tint[3] + margin),
                color == RED,
                "{y} in {}",
                svg.0
            );
            checked += 1;
        }
    }
    checked
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_mark_lies_on_the_side_of_its_limit_that_its_verdict_says_sampled() {
    let mut checked = [0; 5];
    let mut verdicts = Vec::<Verdict>::new();
    let designs = sample_size(3, 8);
    for seed in (10..).take(designs) {
        let text = generate(seed);
        let report = run(&text);
        let chart = Chart::new(&report, Format::Svg);
        // A slide judges only its subject, so each kind is drawn for several.
        let in_rows = [
            vec![chart.availability(false), chart.of("uptime").availability(false)],
            vec![chart.availability(true), chart.of("second").availability(true)],
            vec![chart.of("back").designs()],
            vec![chart.of("back").losses(), chart.of("quick").losses()],
        ];
        for (count, pictures) in checked.iter_mut().zip(in_rows) {
            for svg in pictures {
                *count += check_sides_in_rows(&Svg::new(svg));
            }
        }
        let sweep = Study::new(&model(&text)).threads(1).sweep("services.web.instances", [2, 4, 6]).unwrap();
        checked[4] += check_sides_in_panels(&Svg::new(Chart::new(&sweep, Format::Svg).sweep()));
        verdicts.extend(report.objectives);
    }
    assert!(checked.iter().all(|count| *count >= 2 * designs), "{checked:?}");
    assert!([Held::Met, Held::Missed].iter().all(|held| verdicts.iter().any(|objective| objective.verdict == *held)));
}

const CHAIN: &str = "{hadr: 1, study: {year: {trials: 200, sampling: plain}}, users: {staff: {count: 10, enter: web}},
    features: {checkout: {needs: payments}, browse: {}},
    services: {web: {sla: 99.99%, health_check: none}, payments: {sla: 99.9%, health_check: none}},
    objectives: {slo: {availability: {at_least: 99.8%, of: checkout}}}}";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_tornado_bar_agrees_with_a_direct_run() {
    let generated = generate(3).split("what_if").next().unwrap().must_replace("  db: {}\n", "  db: {sla: 99%}\n");
    for (text, objective, top) in [(CHAIN, "slo", "payments"), (&generated, "second", "db")] {
        let model = model(text);
        let report = Study::new(&model).threads(1).sensitivity().unwrap();
        let svg = Svg::new(Chart::new(&report, Format::Svg).of(objective).tornado());
        let value =
            |report: &Report| YEAR * report.objectives.iter().find(|verdict| verdict.name == objective).unwrap().value;
        svg.text(&format!("Downtime per year (checkout) is most sensitive to {top} SLA downtime"));
        // The text lists the same inputs in the same order, with their paths.
        let printed = view::sensitivity(&report, false);
        let lines = printed.lines().skip_while(|line| !line.starts_with(&format!("OBJECTIVE {objective}"))).skip(2);
        let inputs = lines
            .take_while(|line| !line.is_empty())
            .map(|line| line.trim().split("  ").next().unwrap().replacen(": ", "=", 1));
        let inputs: Vec<Setting> = inputs.map(|input| input.parse().unwrap()).collect();
        let halved = svg.shapes(BLUE);
        let doubled = svg.shapes(AMBER);
        assert!(halved.len() >= 2 && inputs.len() >= halved.len(), "{printed}");
        let zero = svg.text("0").x;
        let middle = doubled[0][0];
        for ((input, halved), doubled) in inputs.iter().zip(halved).zip(doubled) {
            for (factor, bar) in [(0.5, halved), (2.0, doubled)] {
                let direct =
                    Study::new(&model.set_all(&[input.scaled(factor).unwrap()]).unwrap()).threads(1).run().unwrap();
                let end = if (bar[0] - middle).abs() > (bar[2] - middle).abs() { bar[0] } else { bar[2] };
                assert_near!(end, zero + (middle - zero) * value(&direct) / value(&report), PIXELS);
            }
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_chart_takes_a_title_and_a_subject() {
    let report = run(&generate(1));
    let chart = Chart::new(&report, Format::Svg).title("Q3 <review>\nof the shop");
    let all = [chart.availability(false), chart.designs(), chart.cost(), chart.causes(), chart.exceedance()];
    for svg in all
        .into_iter()
        .chain([chart.losses(), chart.load(None), chart.timeline(None), chart.failure(None)])
        .map(Svg::new)
    {
        svg.text("Q3 <review> of the shop");
    }
    let causes = |name| Svg::new(chart.of(name).causes()).0;
    assert!(causes("checkout").contains("payments") && causes("guests").contains("checkout"));
    assert!(chart.of("chekout").designs().is_err_and(|error| error.contains("did you mean `checkout`")));
    assert!(chart.of("staff").losses().is_err_and(|error| error.contains("`back`")));
}
