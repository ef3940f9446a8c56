//! The size of data: its units, its warnings, the shares of partitions, and the studies that vary it.
//! `tests/fixtures/answers/data-size.txt` has the times of restores and rebuilds.

use crate::support::Tolerance::Absolute;
use crate::support::{
    MustReplace, assert_near, assert_omits, assert_says, baseline, hadr_in, model, read, run_mean_times, temp_dir,
    try_read,
};
use hadr::Study;
use hadr::results::Metric;

const HOUR: f64 = 3600.0;
/// To notice and to decide.
const OPERATOR: f64 = 900.0;

const RESTORED: &str = "
hadr: 1
services:
  db: {data: {size: 4 TB, throughput: 1 TB/h}, backups: {nightly: {every: 1 day}}, restore: {noticed_after: 1 h}}
users: {staff: {count: 10, enter: db}}
incidents: {ransomware: {corrupt: db}}
objectives: {same day: {rto: {at_most: 8 h 15 min, after: data}}}
";

fn recovery(settings: &[&str]) -> f64 {
    run_mean_times(read(RESTORED, settings).designs.remove(0)).objectives[0].value
}

/// The errors and warnings of a file.
fn problems(text: &str, settings: &[&str]) -> String {
    try_read(text, settings).map_or_else(|problems| problems.render(false), |file| file.warnings.render(false))
}

#[test]
fn sizes_and_throughputs_have_the_usual_units() {
    let gibibyte = 1024.0_f64.powi(3);
    for (size, throughput, seconds) in [
        ("2 TB", "100 MB/s", 2e4),
        ("500GiB", "1 GiB/s", 500.0),
        ("500Gi", "1 GB/s", 500.0 * gibibyte / 1e9),
        ("1.5 tb", "1 Gbit/s", 12_000.0),
        ("1 PB", "100 Gbps", 80_000.0),
        ("12 TB", "24 TB/day", 12.0 * HOUR),
    ] {
        let data = format!("services.db.data={{size: {size}, throughput: {throughput}}}");
        assert!((recovery(&[&data]) - OPERATOR - seconds).abs() < 0.01, "{size} at {throughput}");
    }
}

#[test]
fn impossible_sizes_are_errors() {
    for (setting, message) in [
        ("services.db.data.size=2 TB/h", "expected an amount of data"),
        ("services.db.data.size=0 TB", "cannot be 0"),
        ("services.db.data.throughput=null", "requires `throughput`"),
        ("services.db.data.throughput=1 B/s", "more than 100 years"),
        ("services.db.stateful=false", "`data` has no effect"),
    ] {
        assert_says(&problems(RESTORED, &[setting]), &[message]);
    }
}

#[test]
fn a_size_replaces_the_default_duration_of_a_restore() {
    assert_eq!(problems(RESTORED, &[]), "");
    assert!(baseline(RESTORED).assumed.iter().all(|assumed| assumed.path != "services.db.restore.duration"));
    assert_eq!(recovery(&["services.db.restore.duration=1 h"]), OPERATOR + 5.0 * HOUR);
}

#[test]
fn a_rebuild_that_is_far_shorter_than_the_restore_gets_a_warning() {
    let text = include_str!("../fixtures/answers/large-standby.yaml");
    let warnings = problems(text, &[]);
    assert_says(&warnings, &["has all its data again in 1 min, but a restore takes 23 h", "`no size`"]);
    let brief = text.must_replace("restore: 23 h", "restore: 20 min");
    assert_omits(&problems(&brief, &[]), &["empty server"]);
}

/// The restore may take 8 h, which is twice today's 4 h. Growth of 50% doubles the size in ln 2 / ln 1.5 years.
#[test]
fn growth_ends_the_headroom_of_an_rto() {
    let headroom = |text: &str, growth: f64| {
        let report = Study::new(&model(text)).trials(0).threads(1).capacity(growth, 3).expect("a report");
        assert_near!(report.objectives[0].value, OPERATOR + 4.0 * HOUR * 1.5_f64.powi(3), Absolute(0.01));
        report.capacity.expect("a capacity study").objectives["same day"].clone()
    };
    let own_growth = RESTORED.must_replace("size: 4 TB", "size: 4 TB, growth: 50%");
    for found in [headroom(RESTORED, 0.5), headroom(&own_growth, 0.1), headroom(&own_growth, 0.0)] {
        assert_near!(found.margin.expect("a margin"), 1.0, Absolute(1e-3));
        assert_near!(found.month.expect("a month"), 12.0 * 2.0_f64.ln() / 1.5_f64.ln(), Absolute(0.02));
        assert_eq!(found.shortfall.map(|shortfall| shortfall.year), Some(2));
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn sensitivity_varies_the_size_and_the_throughput() {
    let directory = temp_dir();
    // At the limit, the operator's default times would be open questions.
    let people = "people: {on-call: {notice: 5 min, decide: 10 min}}";
    let text = format!("{RESTORED}{people}\nstudy: {{incidents: {{trials: 1}}, year: {{trials: 1}}}}");
    std::fs::write(directory.path().join("db.yaml"), text).unwrap();
    // Without this answer, the clock could start an hour earlier, and 8.25 h would be inconclusive.
    let answer = "objectives.same day.rto.accepts=undetected_corruption";
    let output = hadr_in(directory.path(), &format!("sensitivity db.yaml -P '{answer}'")).stdout;
    for key in ["data.size", "data.throughput"] {
        let line = output.lines().find(|line| line.contains(key)).unwrap_or_else(|| panic!("{output}"));
        assert_says(line, &["2.25 h", "4.25 h", "8.25 h"]);
    }
}

/// Four members have two copies of each of four partitions, so each stores half of the 10 TB.
const PARTITIONED: &str = "
hadr: 1
services:
  log:
    instances: 4
    failover: {witness: managed, replication: asynchronous, partitions: {count: 4, copies: 2}}
    data: {size: 10 TB, throughput: 1 TB/h}
users: {staff: {count: 10, enter: log}}
";

/// Whether all data of a partition is lost if `log/1` is destroyed at 1 h, and `others` are at `then`.
fn loses_all(setting: &str, gone_for: &str, others: &str, then: &str) -> bool {
    let first = format!("{{at: 1 h, destroy: log/1, for: {gone_for}}}");
    let text = format!("{PARTITIONED}incidents: {{it: [{first}, {{at: {then}, destroy: {others}, for: 1 h}}]}}");
    let report = run_mean_times(read(&text, &[setting]).designs.remove(0));
    report.rows.iter().any(|row| row.when == "it" && row.metric == Metric::DataLost && row.value.is_infinite())
}

#[test]
fn a_member_is_rebuilt_with_its_share_of_the_partitions() {
    let loses = |then| loses_all("study.seed=1", "1 h", "log/2", then);
    assert!(loses("6 h 50 min"));
    assert!(!loses("7 h 10 min"));
}

/// The two lost copies go to other members 1 h later, which takes 2.5 h for each.
#[test]
fn a_replaced_copy_of_a_partition_takes_its_time() {
    let loses = |then| loses_all("services.log.failover.partitions.replaced_after=1 h", "2 days", "log/2", then);
    assert!(loses("4 h 20 min"));
    assert!(!loses("4 h 40 min"));
}

/// A replica gets 10 TB, and each of two pieces is half of that.
#[test]
fn the_timeline_shows_when_a_server_is_rebuilt() {
    let text = "
        hadr: 1
        services:
          db:
            instances: 2
            data: {size: 10 TB, throughput: 1 TB/h}
            failover: {witness: managed, replication: synchronous, partitions: 4}
          disks: {instances: 3, pieces_needed: 2, data: {size: 10 TB, throughput: 1 TB/h}}
        users: {staff: {count: 10, enter: db, needs: disks}}
        incidents: {loss: [{destroy: db/2, for: 1 h}, {destroy: disks/2, for: 1 h}]}";
    let report = run_mean_times(baseline(text));
    let timeline =
        report.timelines.iter().find(|timeline| timeline.when == "loss").expect("an incident has a timeline");
    let rebuilt = timeline.moments.iter().filter(|(_, text)| text.contains("is rebuilt"));
    let rebuilt: Vec<_> = rebuilt.map(|(at, text)| ((at / HOUR).round(), text.split(' ').next())).collect();
    assert_eq!(rebuilt, [(6.0, Some("disks/2")), (11.0, Some("db/2"))]);
}

/// With `success: 90%`, the 95% quantile is two restores of 4 h each, and it grows as the data does.
#[test]
fn capacity_gives_the_recovery_time_that_is_judged() {
    let text =
        RESTORED.must_replace("every: 1 day", "every: 1 day, success: 90%").must_replace("8 h 15 min", "12 h 15 min");
    let text = text + "people: {on-call: {notice: 5 min, decide: 10 min}}";
    for years in [1, 3] {
        let report = Study::new(&model(&text)).threads(1).capacity(0.5, years).expect("a report");
        let headroom = &report.capacity.expect("a capacity study").objectives["same day"];
        assert!((headroom.value / (OPERATOR + 8.0 * HOUR) - 1.0).abs() < 0.03, "{headroom:?}");
        assert!((headroom.margin.expect("a margin") - 0.5).abs() < 0.04, "{headroom:?}");
    }
}
