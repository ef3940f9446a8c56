//! Compares simulated figures with independent references: arithmetic, exact models, product manuals and measurements.
//!
//! Each table in `tests/fixtures/answers` belongs to the scenario of the same name, beside it or in `scenarios`.
//! Its columns are:
//!
//! - case: a failure, an incident, `always` (normal operation), `year`, `month` or `objective`. ` / VARIANT` may
//!   follow.
//! - subject: a user group, service or objective.
//! - metric: a keyword from the table below. A feature may follow `lacking`, `longest`, `without` and `inputs`.
//! - expected: a value, a range `MIN to MAX`, or `none` if the report must omit the figure. Times are in seconds. A
//!   confidence interval must lie within a range, and contain a single value once it is widened to the test's level.
//! - derivation: where the value comes from.
//!
//! | keyword | metric |
//! |---|---|
//! | `out`, `degraded` | peak number of users who are down, or degraded |
//! | `begins` | start of the first outage |
//! | `back`, `last` | duration of the first outage, or the last |
//! | `longest` | recovery time |
//! | `failed` | downtime summed over users, or the number of failed requests |
//! | `limited`, `lacking` | time in degraded mode, or without a feature |
//! | `peak` | peak load of one instance |
//! | `missing`, `lost`, `split` | writes missing on the new primary, data loss, time in split brain |
//! | `without`, `planned` | unavailability, or its part that is due to planned maintenance |
//! | `broken` | probability of missing an objective |
//! | `inputs` | range of the unavailability or recovery time over the uncertain inputs |
//! | `causes` | the reported causes, separated by `; ` |
//! | `rests on` | path of the assumption on which an objective's verdict depends, or `nothing` |
//!
//! The tables in `tests/fixtures/measured` list failovers of real clusters, with the measurements as the fourth
//! column. hadr must predict their distribution from the configuration alone.
//!
//! `HADR_ONLY=kafka,galera cargo test --test main answers:: -- --include-ignored` selects the tables whose names
//! contain one of these words.

use crate::support::{self, RunOptions, catch_panic, files, is_full_size, read_text, sample_size, widened};
use hadr::results::{FULL_SERVICE, Metric, Report, Row};
use hadr::scenario::{self, Design};
use hadr_results::figure::amount::YEAR;
use hadr_sim::system::System;
use hadr_study::{Failures, Scope, Screen, Sections, Times};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

const ANSWERS: &str = "tests/fixtures/answers";
const MEASURED: &str = "tests/fixtures/measured";

/// The lines of all tables that expect an estimate. One test compares them all.
static ESTIMATES: LazyLock<usize> = LazyLock::new(|| {
    let text: String = files(ANSWERS, ".txt").iter().map(read_text).collect();
    let is_estimate = |metric: &str| ["without", "planned", "broken"].iter().any(|word| metric.starts_with(word));
    text.lines().filter_map(columns).filter(|[_, _, metric, _, _]| is_estimate(metric)).count()
});

#[test]
#[ignore = "slow: run with --include-ignored"]
fn answers_with_mean_times_match() {
    check_answers(false);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn answers_match_sampled() {
    check_answers(true);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn real_failovers_are_predicted_sampled() {
    let mut measured = Vec::new();
    let mut mismatched = Vec::new();
    for table in tables(MEASURED) {
        match catch_panic(|| samples(&table)) {
            Ok(samples) => measured.extend(samples),
            Err(message) => mismatched.push(format!("{}: {message}", table.display())),
        }
    }
    mismatched.extend(measured.iter().filter_map(|sample| sample.discrepancy(measured.len())));
    assert_no_mismatch(mismatched);
}

#[test]
fn every_word_of_a_selection_must_name_a_table() {
    assert!(select(ANSWERS, "kafka,tolerate").contains(&Path::new(ANSWERS).join("tolerate.txt")));
    assert!(select(MEASURED, "tolerate").is_empty());
    for words in ["kafak", "kafka,tolerat3", "kafka,", ""] {
        assert!(catch_panic(|| select(ANSWERS, words)).is_err(), "`{words}` is accepted");
    }
}

#[test]
fn a_missing_row_matches_only_none() {
    let missing = during_sql_outage("staff", "lacking calls");
    assert!(missing.matches("none") && !missing.matches("0") && !missing.matches("0 to 0.001"));
    assert!(!during_sql_outage("staff", "lacking presence").matches("none"));
}

#[test]
fn a_misspelled_name_does_not_match_none() {
    for (subject, metric) in [("staf", "out"), ("staff", "lacking cals"), ("sqll", "lost"), ("staff", "lost")] {
        assert!(!during_sql_outage(subject, metric).matches("none"), "{subject}: {metric}");
    }
}

fn during_sql_outage(subject: &str, metric: &str) -> Found {
    let (mut designs, _) = read(Path::new("tests/fixtures/answers/tolerate.txt"));
    skip_annual_estimate(&mut designs);
    let (report, system) = simulate(&designs, "", &RunOptions { trial: Some(1), ..RunOptions::default() });
    find(&report, &system, "sql is lost for an hour", subject, metric)
}

fn check_answers(sampled: bool) {
    let mut mismatched = Vec::new();
    for table in tables(ANSWERS) {
        match catch_panic(|| mismatches(&table, sampled)) {
            Ok(lines) => mismatched.extend(lines),
            Err(message) => mismatched.push(format!("{}: {message}", table.display())),
        }
    }
    assert_no_mismatch(mismatched);
}

fn assert_no_mismatch(mismatched: Vec<String>) {
    assert!(mismatched.is_empty(), "{} answers are wrong:\n{}", mismatched.len(), mismatched.join("\n"));
}

/// The tables of a directory that `HADR_ONLY` selects.
fn tables(directory: &str) -> Vec<PathBuf> {
    match std::env::var_os("HADR_ONLY") {
        Some(words) => select(directory, &words.to_string_lossy()),
        None => files(directory, ".txt"),
    }
}

/// The tests of both directories share the words, so each word needs a table in only one of them.
fn select(directory: &str, words: &str) -> Vec<PathBuf> {
    let has_word = |table: &Path, word: &str| table.file_name().expect("a name").to_string_lossy().contains(word);
    let mut tables = [files(ANSWERS, ".txt"), files(MEASURED, ".txt")].concat();
    for word in words.split(',') {
        assert!(!word.is_empty(), "HADR_ONLY has an empty word");
        assert!(
            tables.iter().any(|table| has_word(table, word)),
            "HADR_ONLY: no table in {ANSWERS} or {MEASURED} has `{word}` in its name"
        );
    }
    tables.retain(|table| table.starts_with(directory) && words.split(',').any(|word| has_word(table, word)));
    tables
}

/// The designs of a table's scenario, and the table's text.
fn read(table: &Path) -> (Vec<Design>, String) {
    let name = table.file_stem().expect("a file name").to_string_lossy();
    let adjacent = table.with_extension("yaml");
    let scenario = if adjacent.exists() { adjacent } else { format!("scenarios/{name}.yaml").into() };
    let text = fs::read(&scenario).expect("a scenario has the name of its table");
    let read = scenario::read(&name, &text).unwrap_or_else(|problems| panic!("{}", problems.render(false)));
    let table = read_text(table);
    assert!(table.lines().count() > 1, "the table has no line below its heading");
    (read.designs, table)
}

/// The lines of a table that do not match, each with the simulated value. `sampled` selects the lines that need
/// random trials, or else the others.
fn mismatches(path: &Path, sampled: bool) -> Vec<String> {
    let name = path.file_stem().expect("a file name").to_string_lossy();
    let is_sampled = |line: &str| ["year", "month", "objective"].iter().any(|word| line.starts_with(word));
    // Most tables have no such line, and the test with mean times reads every scenario.
    if sampled && !read_text(path).lines().any(is_sampled) {
        return Vec::new();
    }
    let (mut designs, table) = read(path);
    // Verdicts use the scenario's number of random trials. The figures of a failure come from its mean-time trial.
    let has_case = |word| table.lines().any(|line| line.starts_with(word));
    let options =
        RunOptions { trials: (!sampled || !has_case("objective")).then_some(sampled.into()), ..RunOptions::default() };
    let has_annual_verdict =
        has_case("objective") && designs.iter().any(|design| design.scenario.has_annual_objectives());
    if !sampled || !(has_case("year") || has_case("month") || has_annual_verdict) {
        skip_annual_estimate(&mut designs);
    }
    // A verdict or an expected range needs the narrow interval of the full sample.
    let expects_range = |line| columns(line).is_some_and(|[_, _, _, expected, _]| expected.contains(" to "));
    let needs_precision = has_case("objective") || table.lines().any(|line| is_sampled(line) && expects_range(line));
    // A fixed trial count tests the simulator with plain sampling. `tests/study/annual` tests importance sampling.
    for year in designs.iter_mut().map(|design| &mut design.scenario.study.year).filter(|year| year.trials.is_some()) {
        year.sampling = scenario::model::Sampling::Plain;
        if sampled && !needs_precision && !is_full_size() {
            shorten(year);
        }
    }
    let mut reports: BTreeMap<&str, (Report, System)> = BTreeMap::new();
    let mut mismatched = Vec::new();
    for line in table.lines().skip(1).filter(|line| is_sampled(line) == sampled) {
        let mismatch = catch_panic(|| {
            let [case, subject, metric, expected, _] = columns(line).expect("five columns");
            let (case, variant) = case.split_once(" / ").unwrap_or((case, ""));
            let (report, system) = reports.entry(variant).or_insert_with(|| simulate(&designs, variant, &options));
            let found = find(report, system, case, subject, metric);
            (!found.matches(expected)).then(|| format!("{found:?}"))
        });
        if let Ok(Some(problem)) | Err(problem) = mismatch {
            mismatched.push(format!("{name}: {problem} in: {line}"));
        }
    }
    mismatched
}

fn skip_annual_estimate(designs: &mut [Design]) {
    for scenario in designs.iter_mut().flat_map(|design| design.guesses.iter_mut().chain([&mut design.scenario])) {
        scenario.study.year.trials = Some(0);
    }
}

/// Reduces a large annual sample to the small size. The confidence intervals that hadr reports widen accordingly.
fn shorten(year: &mut scenario::model::Year) {
    // Such a horizon stands for the steady state, and so does a tenth of it.
    if year.horizon.0 >= 100.0 * YEAR {
        year.horizon.0 /= 10.0;
        year.trials = year.trials.min(Some(32));
    } else if let Some(trials @ 1000..) = &mut year.trials {
        *trials /= 10;
    }
}

/// Splits a line at runs of two or more spaces. None if it does not have `COUNT` columns.
fn columns<const COUNT: usize>(line: &str) -> Option<[&str; COUNT]> {
    let columns = line.split("  ").map(str::trim).filter(|column| !column.is_empty());
    columns.collect::<Vec<_>>().try_into().ok()
}

fn simulate(designs: &[Design], variant: &str, options: &RunOptions) -> (Report, System) {
    let design = variant_named(designs, variant);
    (support::run(design, options), System::new(&design.scenario))
}

fn variant_named<'a>(designs: &'a [Design], name: &str) -> &'a Design {
    designs.iter().find(|design| design.name == name).expect("the variant exists")
}

#[derive(Debug)]
enum Found {
    Number(f64),
    /// A 95% confidence interval, and the number of its trials.
    Estimate((f64, f64), u32),
    /// A range over uncertain inputs.
    Between(f64, f64),
    Word(String),
    /// The report has no such figure.
    Missing,
    /// The scenario has no such subject or feature. Matches nothing.
    UnknownName,
}

impl Found {
    fn matches(&self, expected: &str) -> bool {
        let number = |text: &str| text.trim().parse::<f64>().ok();
        let (min, max) = expected.split_once(" to ").unwrap_or((expected, expected));
        match (self, number(min), number(max)) {
            (Self::UnknownName, ..) => false,
            (Self::Missing, ..) => expected == "none",
            _ if expected == "none" => false,
            (Self::Word(word), ..) => word == expected,
            // The tables round to two decimals.
            (Self::Number(found), Some(min), Some(max)) => (min - 0.01..=max + 0.01).contains(found),
            (Self::Between(low, high), Some(min), Some(max)) if min == max => (*low..=*high).contains(&min),
            (&Self::Estimate(interval, trials), Some(min), Some(max)) if min == max => {
                widened(interval, trials, *ESTIMATES).contains(&min)
            }
            (Self::Between(low, high) | Self::Estimate((low, high), _), Some(min), Some(max)) => {
                min <= *low && *high <= max
            }
            _ => panic!("`{expected}` is not a number"),
        }
    }
}

/// One metric of a failover: its measurements, and its value in each trial. Both are sorted.
struct Sample {
    name: String,
    measured: Vec<f64>,
    predicted: Vec<f64>,
}

/// One sample for each line of a table of measurements.
fn samples(table: &Path) -> Vec<Sample> {
    let (mut designs, table) = read(table);
    skip_annual_estimate(&mut designs);
    let numbers = |text: &str| text.split(' ').map(|number| number.parse().expect("a number")).collect();
    let parse = |line: &str| {
        let [case, subject, metric, measured] = columns(line).expect("four columns");
        Sample { name: [case, subject, metric].join("  "), measured: numbers(measured), predicted: Vec::new() }
    };
    let mut all: Vec<Sample> = table.lines().skip(1).map(parse).collect();
    for trial in 1..=sample_size(200, 1000) {
        let mut reports: BTreeMap<(&str, &str), (Report, System)> = BTreeMap::new();
        for (line, sample) in table.lines().skip(1).zip(&mut all) {
            let [case, subject, metric, _] = columns(line).expect("four columns");
            let (case, variant) = case.split_once(" / ").unwrap_or((case, ""));
            let (report, system) = reports.entry((case, variant)).or_insert_with(|| {
                // The figures need neither the other failures, nor a replay or the topology.
                let design = variant_named(&designs, variant);
                let scope = Scope { failures: Failures::Only(case.into()), ..Scope::default() };
                let judge = RunOptions { trial: Some(trial), threads: 1, ..RunOptions::default() }.judge();
                let screening = judge.screen(design, &scope, Sections::VERDICTS, &Screen::new(Times::Random));
                (screening.into_report(), System::new(&design.scenario))
            });
            let value = match find(report, system, case, subject, metric) {
                Found::Number(value) => value,
                // Reports omit zeros, so a trial may lack a figure that was also measured as zero.
                Found::Missing if sample.measured.contains(&0.0) => 0.0,
                found => panic!("{}: {found:?} in trial {trial}", sample.name),
            };
            sample.predicted.push(value);
        }
    }
    for sample in &mut all {
        sample.measured.sort_by(f64::total_cmp);
        sample.predicted.sort_by(f64::total_cmp);
    }
    all
}

impl Sample {
    /// Describes the first significant difference between prediction and measurement. The mean must be within 10% or
    /// two standard errors. For times with a standard deviation of at least 50 ms, the 5th and 95th percentiles and the
    /// whole distribution are tested too. `family` is the number of samples under test.
    fn discrepancy(&self, family: usize) -> Option<String> {
        let Self { name, measured, predicted } = self;
        let count = measured.len() as f64;
        let (mean, deviation) = mean_and_deviation(measured);
        let near = |expected: f64, low: f64, high: f64, found: f64| {
            (low.min(0.9 * expected)..=high.max(1.1 * expected)).contains(&found)
        };
        let (found, _) = mean_and_deviation(predicted);
        let margin = 2.0 * deviation / count.sqrt();
        if !near(mean, mean - margin, mean + margin, found) {
            return Some(format!("{name}: a mean of {found}, measured {mean}"));
        }
        if deviation < 0.05 || measured.iter().all(|value| value.fract() == 0.0 && *value < 10.0) {
            return None;
        }
        for share in [0.05, 0.95] {
            let [expected, low, high] = quantile(measured, share);
            let found = quantile(predicted, share)[0];
            if !near(expected, low, high, found) {
                return Some(format!("{name}: {found} at {share}, measured {expected}"));
            }
        }
        // Bonferroni correction, for a false alarm rate of 5% over all samples.
        let p_value = kolmogorov_smirnov_p(measured, predicted);
        (p_value < 0.05 / family as f64).then(|| format!("{name}: the distributions differ, p = {p_value}"))
    }
}

fn mean_and_deviation(all: &[f64]) -> (f64, f64) {
    let count = all.len() as f64;
    let mean = all.iter().sum::<f64>() / count;
    let squares: f64 = all.iter().map(|value| (value - mean).powi(2)).sum();
    (mean, (squares / (count - 1.0).max(1.0)).sqrt())
}

/// A quantile of sorted values and its 95% bootstrap interval, as `[value, low, high]`. The interval is exact: the
/// number of resampled values that come from the `first` smallest is binomial.
fn quantile(all: &[f64], share: f64) -> [f64; 3] {
    let count = all.len();
    let rank = ((share * count as f64).ceil() as usize).max(1);
    let probability = |first: usize| {
        let part = first as f64 / count as f64;
        let mut term = (1.0 - part).powi(count as i32);
        let mut below = 0.0;
        for hits in 0..rank {
            below += term;
            term *= (count - hits) as f64 / (hits + 1) as f64 * part / (1.0 - part);
        }
        1.0 - below
    };
    let bound = |level: f64| all[(1..count).find(|first| probability(*first) >= level).unwrap_or(count) - 1];
    [all[rank - 1], bound(0.025), bound(0.975)]
}

/// The p-value of the two-sample Kolmogorov-Smirnov test, with Stephens's correction. The samples must be sorted.
/// Only the first term of the series is used, which is accurate for small p.
fn kolmogorov_smirnov_p(one: &[f64], other: &[f64]) -> f64 {
    let below = |all: &[f64], value: f64| all.partition_point(|sample| *sample <= value) as f64 / all.len() as f64;
    let distance =
        one.iter().chain(other).map(|&value| (below(one, value) - below(other, value)).abs()).fold(0.0, f64::max);
    let size = ((one.len() * other.len()) as f64 / (one.len() + other.len()) as f64).sqrt();
    2.0 * (-2.0 * ((size + 0.12 + 0.11 / size) * distance).powi(2)).exp()
}

/// Whether the scenario has a subject and feature to which the metric applies. Otherwise a typo would match `none`.
fn applies(report: &Report, system: &System, metric: &str, subject: &str, feature: Option<&str>) -> bool {
    let users = system.user_groups.iter().find(|group| group.name == subject);
    match (metric, feature) {
        ("peak" | "missing" | "lost" | "split", None) => system.services.iter().any(|service| service.name == subject),
        ("broken" | "rests on", None) => report.objectives.iter().any(|objective| objective.name == subject),
        ("lacking", None) => false,
        (_, None) | ("without" | "inputs", Some(FULL_SERVICE)) => users.is_some(),
        ("lacking" | "longest" | "without" | "inputs", Some(feature)) => users.is_some_and(|users| {
            users.features.iter().any(|&used| system.traffic.features[used as usize].name == feature)
        }),
        _ => false,
    }
}

fn find(report: &Report, system: &System, case: &str, subject: &str, metric: &str) -> Found {
    if metric == "rests on" {
        if !applies(report, system, metric, subject, None) {
            return Found::UnknownName;
        }
        let verdict = report.objectives.iter().find(|verdict| verdict.name == subject).expect("the objective exists");
        let question = verdict.open_questions().find(|question| question.kind == "assumed_time");
        return Found::Word(question.map_or("nothing", |question| &*question.key).into());
    }
    if case == "objective" {
        let verdict = report.objectives.iter().find(|verdict| verdict.name == subject).expect("the objective exists");
        return Found::Word(verdict.verdict.to_string());
    }
    assert!(
        ["always", "month", "year"].contains(&case) || report.losses.iter().any(|failure| failure.name == case),
        "there is no `{case}`"
    );
    let (word, feature) = metric.split_once(' ').map_or((metric, None), |(word, rest)| (word, Some(rest)));
    if !applies(report, system, word, subject, feature) {
        return Found::UnknownName;
    }
    let rows = || report.rows.iter().filter(|row| row.when == case && row.of == subject);
    let row =
        |wanted| rows().find(|row| row.metric == wanted && row.feature.as_deref() == feature && row.because.is_none());
    let value = |row: Option<&Row>| row.map_or(Found::Missing, |row| Found::Number(row.value));
    let between = |(low, high)| Found::Between(low, high);
    let interval = |row: Option<&Row>| {
        row.map_or(Found::Missing, |row| {
            Found::Estimate(row.interval.expect("an estimate has an interval"), report.sampling[0].trials)
        })
    };
    let times = interruptions(report, case, subject);
    let duration = |time: Option<&(f64, f64)>| time.map_or(Found::Missing, |(from, to)| Found::Number(to - from));
    match word {
        "out" => value(row(Metric::Out)),
        "degraded" => value(row(Metric::Degraded)),
        "limited" => value(row(Metric::TimeLimited)),
        "lacking" => value(row(Metric::TimeLacking)),
        "peak" => value(row(Metric::PeakLoad)),
        "missing" => value(row(Metric::DataMissing)),
        "lost" => value(row(Metric::DataLost)),
        "split" => value(row(Metric::TwoLeaders)),
        "longest" => value(row(Metric::TimeToRecover)),
        "begins" => times.first().map_or(Found::Missing, |(from, _)| Found::Number(*from)),
        "back" => duration(times.first()),
        "last" => duration(times.last()),
        "failed" => {
            let waits = rows().filter(|row| row.metric == Metric::Waiting);
            waits.map(|row| row.value).reduce(|sum, wait| sum + wait).map_or(Found::Missing, Found::Number)
        }
        "without" => interval(row(Metric::Unavailability)),
        "broken" => interval(row(Metric::Breach)),
        "planned" => interval(rows().find(|row| row.because.as_deref() == Some("planned work"))),
        "inputs" => {
            let row = row(if case == "year" { Metric::Unavailability } else { Metric::TimeToRecover });
            row.and_then(|row| row.inputs).map_or(Found::Missing, between)
        }
        "causes" => {
            let causes = rows().filter(|row| row.metric != Metric::Exceedance);
            let causes: BTreeSet<&str> = causes.filter_map(|row| row.because.as_deref()).collect();
            if causes.is_empty() { Found::Missing } else { Found::Word(Vec::from_iter(causes).join("; ")) }
        }
        _ => panic!("there is no metric `{metric}`"),
    }
}

/// The start and end of each outage of a user group, in seconds.
fn interruptions(report: &Report, case: &str, subject: &str) -> Vec<(f64, f64)> {
    let courses = report.courses.iter().filter(|course| course.when == case).flat_map(|course| &course.users);
    let mut times: Vec<(f64, f64)> = Vec::new();
    for pair in courses.filter(|curve| curve.of == subject).flat_map(|curve| curve.points.windows(2)) {
        let [from, before, _] = pair[0];
        let [to, after, _] = pair[1];
        match times.last_mut() {
            _ if from == to || before.max(after) < 0.001 => {}
            Some(last) if last.1 == from => last.1 = to,
            _ => times.push((from, to)),
        }
    }
    times
}
