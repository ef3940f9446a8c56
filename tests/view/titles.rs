//! The title of each kind of chart states what the chart draws, and its ticks are evenly spaced.

use super::examples::{ERP, compared, mean_times, pool, with_year};
use super::svg::{BLUE, FAIL, PASS, PIXELS, SKY, Svg};
use super::{row, saved};
use crate::support::{MustReplace, SHIPPED_BASELINES, Says, assert_near, assert_omits, assert_says, model};
use hadr::Study;
use hadr::results::{Held, Metric, Report, Row};
use hadr::view::chart::{Chart, Format};

/// The backlog is full after 100,000 / (120 − 100) s = 83 min, and the repair ends at 6 h.
const FULL_BACKLOG: &str = "
hadr: 1
services: {worker: {instances: 3, capacity_each: 50 messages/s, mttr: 6 h}}
users: {jobs: {rate: 120 messages/s, enter: worker, backlog: {limit: 100000 messages}}}
objectives: {prompt: {delay: 15 min}}
";

/// Half an outage of 30 min a month.
const MONTHLY: &str = "
hadr: 1
places: {dc: {failures: {}}}
services: {app: {mtbf: 2 months, mttr: {uniform: [30 min, 30 min]}, health_check: none}}
users: {customers: {count: 100, enter: app}}
objectives: {sla: {availability: {at_least: 99.9%, window: 1 month, missed_at_most: 5%}}}
study: {year: {trials: 200, sampling: plain}}
";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

/// The title says `claim`, and so does a text in the picture below the subtitle.
#[track_caller]
fn assert_draws(svg: &Svg, claims: &[&str]) {
    let body: Vec<String> = svg.texts().into_iter().skip(2).map(|text| text.content).collect();
    assert_says(&svg.title(), claims);
    assert_says(&body.join(" "), claims);
}

/// Each percentage, and each number with a unit of time.
fn figures(title: &str) -> Vec<String> {
    let words: Vec<&str> = title.split(' ').map(|word| word.trim_matches(['(', ')', ',', ';', ':'])).collect();
    let mut figures = Vec::new();
    for (position, word) in words.iter().enumerate().filter(|(_, word)| word.starts_with(|c: char| c.is_ascii_digit()))
    {
        match words.get(position + 1) {
            _ if word.ends_with('%') => figures.push(word.to_string()),
            Some(unit @ &("ms" | "s" | "min" | "h" | "days")) => figures.push(format!("{word} {unit}")),
            _ => {}
        }
    }
    figures
}

#[track_caller]
fn assert_draws_its_figures(svg: &Svg) {
    let figures = figures(&svg.title());
    assert_draws(svg, &figures.iter().map(String::as_str).collect::<Vec<_>>());
}

/// In each row of numbers below an axis.
#[track_caller]
fn assert_even_ticks(svg: &Svg) {
    let ticks = svg.shapes("stroke=\"#646464\"");
    let ticks: Vec<_> =
        ticks.iter().filter(|[left, top, right, bottom]| left == right && bottom - top == 5.0).collect();
    let labeled =
        |tick: &[f64; 4]| svg.texts().iter().any(|text| text.x == tick[0] && (0.0..25.0).contains(&(text.y - tick[3])));
    let axes =
        svg.shapes("stroke=\"#646464\"").into_iter().filter(|line| line[1] == line[3] && line[2] - line[0] > 100.0);
    let mut checked = 0;
    for [left, y, right, _] in axes {
        let own = ticks
            .iter()
            .filter(|tick| (left..=right).contains(&tick[0]) && (tick[1] - y).abs() <= 1.0 && labeled(tick));
        let xs: Vec<f64> = own.map(|tick| tick[0]).collect();
        for three in xs.windows(3) {
            assert_near!(three[2] - three[1], three[1] - three[0], PIXELS);
            checked += 1;
        }
    }
    assert!(checked > 0, "no axis in `{}`", svg.title());
}

#[test]
fn objectives_are_to_scale_and_a_large_miss_is_broken() {
    let objectives =
        [("a", "15 min"), ("b", "5 min"), ("c", "3 s"), ("d", "30 min"), ("e", "1 h"), ("f", "2 h"), ("g", "3 h")];
    let objectives: String = objectives.iter().map(|(name, limit)| format!("  {name}: {{rto: {limit}}}\n")).collect();
    let (design, _) = ERP.split_once("  back:").unwrap();
    let svg =
        Svg::new(chart(&mean_times(&(design.must_replace("400 users", "4000 users") + &objectives))).objectives());
    assert_says(&svg.title(), &["3 of 7 objectives are missed"]);
    let [misses, passes] = [FAIL, PASS].map(|color| svg.shapes(color));
    assert_eq!(misses.len(), 3);
    // The recovery takes 905 s.
    let limit = svg.limit().0 - misses[0][0];
    for (bar, multiple) in misses.iter().zip([3.0, 3.0, 905.0 / 900.0]) {
        assert_near!(bar[2] - bar[0], limit * multiple, PIXELS);
    }
    assert_near!(passes[0][2] - passes[0][0], limit * 905.0 / 1800.0, PIXELS);
    assert_eq!(svg.shapes("fill=\"#FFFFFF\"").len(), 4);
}

#[test]
fn the_offered_load_and_the_whole_outage_are_drawn() {
    let report = mean_times(FULL_BACKLOG);
    assert_draws(&Svg::new(chart(&report).load(None)), &["workers", "120%"]);
    let svg = Svg::new(chart(&report).timeline(None));
    assert_draws(&svg, &["4.6 h"]);
    let hour = svg.x(1.0, ["0", "2 h"], 2.0) - svg.x(0.0, ["0", "2 h"], 2.0);
    let repair = svg.shapes(SKY).into_iter().map(|bar| bar[2] - bar[0]).fold(0.0, f64::max);
    assert!((repair / hour - (6.0 - 5000.0 / 3600.0)).abs() < 0.05, "{repair} pixels, {hour} for an hour");
    assert_even_ticks(&svg);
}

/// The worker drains the backlog at full speed, while the database stays below its capacity.
#[test]
fn the_load_in_the_title_is_the_highest_curve() {
    let report = mean_times(
        "
hadr: 1
services:
  worker: {capacity_each: 200 messages/s, needs: db}
  db: {capacity_each: 400 messages/s}
users: {orders: {rate: 50 messages/s, enter: worker, backlog: unlimited}}
incidents: {pause: {crash: worker, for: 200 s}}
",
    );
    let svg = Svg::new(chart(&report).load(Some("pause")));
    assert_says(&svg.title(), &["the worker goes from 25% to 100%"]);
    assert_draws(&svg, &["worker", "100%"]);
    assert_draws(&Svg::new(chart(&report).of("db").load(Some("pause"))), &["db", "50%"]);
}

#[test]
fn the_load_chart_does_not_add_users_and_messages() {
    let report = mean_times(
        "
hadr: 1
services: {web: {instances: 2, needs: db}, worker: {needs: db}, db: {instances: 2}}
users: {staff: {count: 1200, enter: web}, jobs: {rate: 40 messages/s, enter: worker}}
",
    );
    let words = Svg::new(chart(&report).load(Some("instance db/1"))).words();
    assert!(!words.says("db: peak") && !words.contains("1,240") && !words.says("620 users"), "{words}");
    let only_db = Svg::new(chart(&report).of("db").load(Some("instance db/1"))).words();
    assert_says(&only_db, &["loads in different units have no sum"]);
    let words = Svg::new(chart(&report).load(Some("instance web/1"))).words();
    assert_says(&words, &["web servers 600 → 1,200 users"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_charts_of_each_shipped_scenario_draw_their_titles() {
    for (path, report) in SHIPPED_BASELINES.iter() {
        println!("{}", path.display());
        let losses = Svg::new(chart(report).losses());
        if !report.objectives.iter().any(|objective| objective.verdict != Held::Met) {
            assert_omits(&losses.title(), &["missed"]);
        }
        if !report.objectives.is_empty() {
            let slide = Svg::new(chart(report).objectives());
            for objective in report.objectives.iter().filter(|one| one.verdict == Held::Missed).take(3) {
                let label = hadr_results::estate::objective_label(report, objective);
                let is_counted = slide.words().says("Also missed") || hadr_results::estate::is_list(report);
                assert!(is_counted || slide.words().says(&label), "{label} in {}", slide.words());
            }
        }
        // Durations are lengths on the axis of time.
        Svg::new(chart(report).timeline(None));
        let load = Svg::new(chart(report).load(None));
        let title = load.title();
        let peak = figures(title.split(';').next().unwrap()).into_iter().rfind(|figure| figure.ends_with('%'));
        assert_draws(&load, &Vec::from_iter(peak.as_deref()));
    }
}

/// Users are back after 15 min, but the objective measures a feature that takes 14 h.
#[test]
fn the_recovery_of_a_feature_is_drawn_against_its_rto() {
    let text = ERP.must_replace("  back: {rto: 1 h}", "  found: {rto: {at_most: 30 h, of: search, after: site}}");
    let text = text.must_replace("users:\n", "  index: {in: dc1}\nfeatures: {search: {needs: index}}\nusers:\n");
    let svg = Svg::new(chart(&mean_times(&text)).of("search").losses());
    assert_says(&svg.title(), &["If dc1 fails, “found” is met: 14 h"]);
    assert_draws_its_figures(&svg);
    assert_even_ticks(&svg);
}

#[test]
fn the_recovery_chart_names_its_late_rows() {
    let report = mean_times(&ERP.must_replace("{rto: 1 h}", "{rto: 10 min, of: [app, sql]}"));
    let svg = Svg::new(chart(&report).recovery(Some("site dc1")));
    assert_eq!(svg.title(), "If dc1 fails, 3 of 3 services are late");
    assert_eq!(svg.words().matches("target 10 min").count(), 3);
    assert_says(&svg.words(), &["app in dc1", "app in dc2", "sql"]);
}

/// Outages are a Poisson process. More than 22 min takes one, more than 44 min two, and more than 88 min three.
#[test]
fn a_monthly_agreement_has_the_distribution_of_months() {
    let report = Study::new(&model(MONTHLY)).trials(0).threads(1).run().unwrap();
    let at_least = |outages: u32| {
        let terms = (0..outages).scan(1.0, |term, n| Some(std::mem::replace(term, *term * 0.5 / f64::from(n + 1))));
        1.0 - (-0.5_f64).exp() * terms.sum::<f64>()
    };
    let contract = &&report.contracts[0];
    for (multiple, outages) in [(0.1, 1), (0.5, 1), (2.0, 3)] {
        let above = contract.exceedance.iter().find(|above| above.multiple == multiple).unwrap();
        // The width of the interval is 3.92 standard errors.
        assert!((above.share - at_least(outages)).abs() <= above.interval.1 - above.interval.0, "{above:?}");
    }
    let svg = Svg::new(chart(&report).exceedance());
    let title = format!("One month in {:.0} will miss the 99.9% SLA", contract.missed.value.recip());
    assert_says(&svg.title(), &[&title]);
    assert_eq!(chart(&report).availability(false), chart(&report).exceedance());
    assert_draws_its_figures(&Svg::new(chart(&report).of("customers").exceedance()));
}

#[test]
fn annual_charts_draw_their_figures() {
    let mut report = with_year(pool(5), 2e-4);
    report.rows.push(Row { because: Some("web".into()), ..row("staff", Metric::Unavailability, 1.5e-4, "1") });
    report.rows.push(Row { because: Some("more than 1 h".into()), ..row("staff", Metric::Exceedance, 0.4, "1") });
    report.rows.push(row("staff", Metric::P95Downtime, 18_000.0, "s"));
    assert_draws(&Svg::new(chart(&report).causes()), &["79 min"]);
    assert_draws(&Svg::new(chart(&report).exceedance()), &["5 h"]);
    assert_draws(&Svg::new(chart(&report).availability(false)), &["misses", "99.98%", "99.99%"]);
}

/// Without objectives, no design is recommended.
#[test]
fn comparisons_state_the_range_of_the_figure_that_they_draw() {
    let designs = [(3, 1e-3), (4, 1e-4), (5, 1e-5), (7, 1e-6)].map(|(servers, unavailability)| {
        let report = Report { objectives: Vec::new(), ..with_year(pool(servers), unavailability) };
        (servers.to_string(), vec![("services.web.instances", servers.to_string())], report)
    });
    let report = compared(designs.into());
    let chart = chart(&report).of("staff");
    let svg = Svg::new(chart.designs());
    assert_says(&svg.title(), &["Downtime per year ranges from"]);
    assert_draws_its_figures(&svg);
    assert_even_ticks(&svg);
    assert_says(&Svg::new(chart.cost()).words(), &["Fewest servers: 3 web servers", "8.8 h"]);
    // The points of a sweep have availabilities, and its axis has their downtime.
    let sweep = Svg::new(chart.sweep());
    assert_eq!(sweep.title(), "Availability is 99.9% with 3 web servers, and 99.9999% with 7");
    assert_even_ticks(&sweep);
}

#[test]
fn the_designs_chart_states_a_loss_of_data_once() {
    let text = "
hadr: 1
places: [east, west]
services: {db: {in: east, backups: {nightly: {every: 1 day, in: west}}, restore: {to: west, duration: 1 h}}}
users: {staff: {count: 10, enter: db}}
objectives: {kept: {rpo: 2 h, after: disaster}}
what_if: {hourly: {services: {db: {backups: {nightly: {every: 1 h}}}}}}
";
    let svg = Svg::new(chart(&mean_times(text)).designs());
    assert_draws(&svg, &["hourly"]);
    assert!(!svg.words().contains("disaster") && !svg.words().says("12 h"), "{}", svg.words());
    assert_even_ticks(&svg);
}

#[test]
fn the_tornado_names_its_first_row() {
    let svg = Svg::new(chart(&saved("tests/stored/v0.2/sensitivity.json")).tornado());
    let title = svg.title();
    let (_, input) = title.split_once("most sensitive to ").expect(&title);
    let first_bar = svg.bar(input, BLUE);
    assert_eq!(first_bar, svg.shapes(BLUE)[0]);
}

/// 1,000 users on two servers for 600 reach 90% after 8% of growth, which takes 12 × ln 1.08 / ln 1.2 = 5.1 months.
#[test]
fn the_capacity_chart_names_its_first_crossing() {
    let text = "
hadr: 1
services: {app: {instances: 3, capacity_each: 600 users}}
users: {staff: {count: 1000, enter: app}}
objectives: {headroom: {utilization: 90%}, quick: {rto: 1 ms}}
";
    let report = Study::new(&model(text)).trials(0).without_annual_estimate().capacity(0.2, 2).unwrap();
    let svg = Svg::new(chart(&report).capacity());
    assert_draws(&svg, &["app", "90%", "in 5 months"]);
    assert_says(&svg.words(), &["Even the proposed design misses the objective “quick”"]);
    assert_even_ticks(&svg);
}

#[test]
fn the_stress_chart_ranks_the_pair_of_its_title_first() {
    let text = "
hadr: 1
places: {dc: {zones: 3}}
services: {app: {instances: 3, capacity_each: 600 users}}
users: {staff: {count: 1000, enter: app}}
";
    let svg = Svg::new(chart(&Study::new(&model(text)).trials(0).threads(1).stress().unwrap()).stress());
    let mut bars = [BLUE, SKY].map(|color| svg.shapes(color)).concat();
    bars.sort_by(|a, b| a[1].total_cmp(&b[1]));
    assert!(bars.len() > 1 && bars.is_sorted_by(|a, b| a[2] >= b[2]), "{bars:?}");
    let title = svg.title();
    let (_, pair) = title.split_once(": ").expect("a pair");
    assert_eq!(
        svg.bar(
            svg.texts()
                .iter()
                .skip(1)
                .map(|text| &text.content)
                .find(|text| text.len() > 9 && pair.starts_with(*text))
                .expect("its row"),
            "fill="
        ),
        bars[0]
    );
}

#[test]
fn the_backtest_draws_the_mean_of_its_title() {
    let svg = Svg::new(chart(&saved("tests/stored/v0.6/fit.json")).backtest());
    assert_draws_its_figures(&svg);
}

#[test]
fn a_pass_has_a_check_mark_or_its_word() {
    let model = model(&ERP.must_replace("rpo: 10 s", "rpo: 1 h"));
    let report = Study::new(&model).trials(0).without_annual_estimate();
    let report = report.sweep("services.sql.copies.dr.lag", ["30 s", "2 h"]).unwrap();
    let chart = chart(&report);
    for svg in [chart.designs(), chart.of("back").losses()].map(Svg::new) {
        assert!(svg.dots_in(PASS).is_empty(), "a dot beside a bar would look like data");
    }
    Svg::new(chart.of("back").losses()).text("meets");
    let svg = Svg::new(chart.sweep());
    let checks = svg.shapes("stroke=\"#FFFFFF\"");
    let dots = svg.dots_in(PASS);
    assert!(!dots.is_empty(), "{}", svg.title());
    for (x, y) in dots {
        assert!(checks.iter().any(|check| (check[0]..check[2]).contains(&x) && (check[1]..check[3]).contains(&y)));
    }
}
