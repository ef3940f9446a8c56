//! A maintenance aborts a backup only once in a row, if their unstated times could keep the two apart.

use crate::support::{RunOptions, Tolerance, assert_near, assert_says, figure, read, run, run_mean_times};
use hadr::results::{Metric, Report};
use hadr_core::seconds::{DAY, HOUR, MINUTE};

const WEEKLY: &str = "
hadr: 1
places: {prod: {failures: {}}, dr: {failures: {}}}
links: {wan: {between: [prod, dr], failures: {}}}
services: {erp: {in: prod, failures: {}, backups: {tape: {every: 1 week, in: dr}}, restore: {to: dr}}}
maintenance: {reboot: {of: erp, every: 1 week, at: Sun 04:00, duration: 10 min}}
users: {clerks: {count: 800, enter: erp}}
objectives: {back: {rto: 1 day, after: disaster}, kept: {rpo: 8 days, after: disaster}}
";
const DAILY: [&str; 3] =
    ["services.erp.backups.tape.every=1 day", "maintenance.reboot.every=1 day", "maintenance.reboot.at=Mon-Sun 04:00"];
const NO_WINDOW: &str = "maintenance.reboot.at=null";
const STATED_START: &str = "services.erp.backups.tape.at=Sat 22:00";

/// The search tries whole seconds.
const SECOND: Tolerance = Tolerance::Absolute(1.01);

fn report(settings: &[&str]) -> Report {
    run_mean_times(read(WEEKLY, settings).designs.remove(0))
}

/// Two intervals are lost, less the reboots in them.
#[test]
fn one_round_aborts_a_backup() {
    let two_weeks = 14.0 * DAY - 20.0 * MINUTE;
    for (settings, loss) in [
        (&[][..], two_weeks),
        (&[NO_WINDOW], two_weeks),
        (&[NO_WINDOW, STATED_START], two_weeks),
        (&[STATED_START], 7.0 * DAY),
        (&DAILY, 2.0 * DAY - 20.0 * MINUTE),
        (&[DAILY[0], DAILY[1], "maintenance.reboot.at=Mon-Fri 04:00"], 2.0 * DAY - 10.0 * MINUTE),
    ] {
        let report = report(settings);
        assert_near!(report.objectives[0].value, 4.25 * HOUR, SECOND, "{settings:?}");
        assert_near!(report.objectives[1].value, loss, SECOND, "{settings:?}");
        assert_near!(report.disasters[0].services[0].worst, loss, SECOND, "{settings:?}");
    }
}

#[test]
fn the_reason_says_which_time_is_not_fixed() {
    for (settings, cause) in [
        (&[][..], "backup tape has no fixed time, so maintenance reboot can abort it"),
        (&[NO_WINDOW, STATED_START], "maintenance reboot has no fixed time, so it can abort backup tape"),
    ] {
        assert_says(&hadr_view::TextStyle::new(false).answer(&report(settings)), &[cause]);
    }
}

#[test]
fn a_backup_that_fits_between_no_two_rounds_is_never_complete() {
    let afternoon = "maintenance.scan={of: erp, every: 1 day, at: Mon-Sun 16:00, duration: 10 min}";
    for (duration, other, fits) in [
        ("1425 min", None, true),
        ("1435 min", None, false),
        ("1425 min", Some(NO_WINDOW), true),
        ("1435 min", Some(NO_WINDOW), false),
        ("11 h", Some(afternoon), true),
        ("13 h", Some(afternoon), false),
    ] {
        let lasts = format!("services.erp.backups.tape.duration={duration}");
        let settings: Vec<&str> = DAILY.into_iter().chain([lasts.as_str()]).chain(other).collect();
        assert_eq!(report(&settings).objectives[1].value.is_finite(), fits, "{settings:?}");
    }
}

/// Half of all starts would meet the reboot, and leave no backup. With one, a disk costs 5.25 h a month, and the reboots
/// 5 h, which is 1.4% of the time. A single trial of the 20 without backups would add about 4.5%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_annual_estimate_keeps_them_apart() {
    let disks = [
        "services.erp.backups.tape.duration=12 h",
        "services.erp.failures={disk: {mtbf: 1 month, mttr: {uniform: [1 h, 1 h]}, destroys: true}}",
        "study.year={trials: 20, horizon: 2 years, sampling: plain}",
    ];
    for times in [&[][..], &[NO_WINDOW], &[NO_WINDOW, STATED_START]] {
        let design = read(WEEKLY, &[&DAILY[..], &disks, times].concat()).designs.remove(0);
        let unavailability = figure(&run(&design, &RunOptions::default()), "year", "clerks", Metric::Unavailability);
        assert_near!(unavailability, 0.014, Tolerance::Absolute(0.002), "{times:?}");
    }
}
