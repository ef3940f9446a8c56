//! Protections in free text, and log backups.

use super::support::{assert_entry, body, doubts, sheet, study, try_import, values};
use crate::support::{assert_omits, assert_says};
use hadr::results::Held;

const HEADER: &str = "Name,RPO,Protection,Lag,Backup interval,Log backup interval,Backup location";

fn row(cells: &str) -> String {
    format!("{HEADER}\na,2 h,{cells}")
}

/// Checks the scenario against that of plain cells, and whether its verdict quotes the description.
#[track_caller]
fn assert_read(description: &str, plain: &str, is_doubted: bool) {
    let imported = sheet(&format!("Name,RPO,Protection\na,2 h,\"{description}\""));
    let header = if plain.matches(',').count() < 4 { HEADER.trim_end_matches(",Backup location") } else { HEADER };
    assert_eq!(values(&imported), values(&sheet(&format!("{header}\na,2 h,{plain}"))), "{description}");
    assert_eq!(doubts(&imported).concat().contains(&format!("`{description}`")), is_doubted, "{description}");
}

#[test]
fn the_words_for_a_copy_decide() {
    for (description, plain) in [
        ("Standby replica promoted in the second region", "replication"),
        ("Multi-AZ + cross-region replica", "replication"),
        ("Async replica (5 min) and nightly backups", ",5 min,daily"),
        ("Replication, no backups", "replication"),
        ("Daily backup, not replicated", ",,daily"),
        ("Weekly full + daily incremental", ",,daily"),
        ("Daily full + transaction logs every 15 min", ",,daily,15 min"),
        ("WAL archiving to S3 every 5 min", ",,,5 min"),
        ("Nightly backup with point-in-time recovery (35 days)", ",,daily,yes"),
        ("Local backup", "backup,,,,on-site"),
        ("No replication", ""),
        ("No backup, replicated", "replication"),
        ("Daily backup + replication", "replication,,daily"),
        ("Daily backup, neither replica nor PITR", ",,daily"),
        ("Daily backup, logs every 10 min, kept 30 days", ",,daily,10 min"),
        ("Async (15 min)", ",15 min"),
        ("SQL Always On async (15 min)", ",15 min"),
        ("SnapMirror hourly", ",1 h"),
        ("Hot site", "replication"),
        ("DRaaS", "replication"),
        ("Metro cluster", "replication"),
        ("Bi-weekly backup", ",,2 weeks"),
        ("Backup every Sunday", ",,weekly"),
    ] {
        assert_read(description, plain, false);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_unknown_word_leaves_the_rest_and_is_a_doubt() {
    for (description, plain) in [
        ("Cross-region replication (GRS)", "replication"),
        ("Active-passive (west to north)", "replication"),
        ("Semi-sync replica", "replication"),
        ("Replica (database only)", "replication"),
        ("Warm standby (failover 30 min)", "replication"),
        ("Synchronous mirror (SRDF)", "synchronous mirror"),
        ("pg_dump every 6 hours", ",,6 h"),
        ("Replicated backups", "backup"),
        ("Backup (30 days)", "backup"),
        ("Daily backup (restore never tested)", ",,daily"),
        ("SQL 2019 replica (5 min)", ",5 min"),
        ("Hourly backup on weekdays", ",,3 days"),
        ("Daily incremental, tapes sent offsite weekly", ",,weekly"),
        ("Replica 5 min, backup daily (both on-site)", ",,daily,,on-site"),
    ] {
        assert_read(description, plain, true);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_planned_ended_broken_or_local_copy_is_no_replica() {
    for description in [
        "Replica decommissioned",
        "Replication (broken since May)",
        "Replication in procurement",
        "Local replica (LRS)",
        "Replica in the same data centre",
        "Multi-AZ standby",
        "Active-Active (planned)",
        "Mirroring no longer used",
        "DR replica not yet built",
        "Replication - not configured",
        "Synchronous replication, suspended",
        "Replica (5 min) from 2027",
        "Replication starting March",
        "Replica by Q3",
        "Replica TBD",
    ] {
        assert_read(description, "", true);
        let with_lag = sheet(&row(&format!("\"{description}\",1 min,daily")));
        assert_omits(&values(&with_lag), &["lag"]);
        assert!(study(&with_lag, "").objectives[0].has_miss(), "{description}");
    }
    assert_read("Daily backup; replica planned", ",,daily", true);
    assert_read("Backups failing since March", "none", true);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_copied_backup_or_a_kept_log_is_no_newer_than_the_backup() {
    for description in [
        "Nightly backup replicated to DR",
        "Daily backup, replicated offsite",
        "Daily backup (replicated)",
        "Daily backup, replicated",
        "Daily backup, mirrored",
        "Daily backup and geo-replicated every 5 min",
        "Daily backup, logs kept 30 days",
        "Daily backup, log retention 14 days",
        "Daily backup, transaction logs (kept 30 days)",
        "Daily backup, 7 days of binlogs",
        "Daily backup, logs truncated hourly",
        "Daily full + log backups TBD",
    ] {
        assert_read(description, ",,daily", true);
    }
    assert_read("Daily backup with offsite replication", "replication,,daily", true);
}

#[test]
fn days_of_the_week_are_read_as_their_longest_gap() {
    for (text, gap) in [
        ("Weekdays", "3 days"),
        ("Mon-Fri", "3 days"),
        ("Sunday to Friday", "2 days"),
        ("Mon/Fri", "4 days"),
        ("Every Sunday", "1 week"),
        ("Bi-weekly", "2 weeks"),
    ] {
        let list = |text| sheet(&format!("Name,RPO,Backup frequency\na,1 day,{text}"));
        assert_eq!(body(&list(text)), body(&list(gap)), "{text}");
    }
}

#[test]
fn a_rare_backup_is_kept_until_the_next_one() {
    let imported = sheet("Name,RPO,Backup frequency\na,60 days,Monthly\nb,,Daily");
    assert_entry(&imported, "a", &["keep: 62 days", "backups.offsite.keep]"]);
    assert_omits(body(&imported), &["like: a"]);
    let objective = &study(&imported, "").objectives[0];
    assert_eq!((objective.verdict, (objective.value / 86_400.0).round()), (Held::Met, 31.0));
}

#[test]
fn a_denial_is_no_protection() {
    for denial in ["No backup", "No DR", "Not backed up", "Unprotected", "No backup or replication", "Backup: none"] {
        assert_read(denial, "none", false);
        let list = format!("Name,RPO,Protection\na,2 days,{denial}\nb,,Veeam backup (daily)\nc,,Veeam backup (daily)");
        assert_eq!(study(&sheet(&list), "").objectives[0].verdict, Held::Missed, "{denial}");
    }
    for header in ["Backup", "Backup frequency"] {
        assert_eq!(
            body(&sheet(&format!("Name,RPO,{header}\na,2 h,No"))),
            body(&sheet("Name,RPO,Protection\na,2 h,none"))
        );
    }
}

#[test]
fn a_column_of_strategies_is_read_with_or_without_an_option() {
    let list = "Name,RPO,Strategy\na,2 h,Standby replica promoted in the second region\n\
        b,2 h,Cross-region replication (GRS)\nc,2 h,Active-passive (west to north)";
    for columns in [&[][..], &[("protection", "Strategy")]] {
        let report = study(&try_import(&[list], columns).unwrap(), "");
        assert_eq!((report.objectives[0].verdict, report.objectives[0].value), (Held::Undecided, 3600.0));
    }
}

/// At worst, the site is lost just before the next log backup.
#[test]
fn log_backups_decide_the_loss() {
    for (columns, cells, minutes) in [
        ("Backup frequency", "Daily full + transaction logs every 15 min", 15.0),
        ("Backup frequency", "\"Daily, hourly logs\"", 60.0),
        ("Backup frequency", "Daily (logs every 10 min)", 10.0),
        ("Backup frequency,Log backup frequency", "Daily,20 min", 20.0),
        ("Backup frequency (full),Backup frequency (logs)", "Daily,20 min", 20.0),
        ("Backup frequency,Transaction log backups (min)", "Daily,5", 5.0),
        ("Replication,Backup", "No,Nightly + WAL every 5 min", 5.0),
        ("Backup frequency,Log backup frequency", "Hourly,4 h", 60.0),
        ("Backup frequency,Log backup frequency", "Daily,No", 1440.0),
        ("Backup frequency", "Daily + log backups (planned)", 1440.0),
    ] {
        let report = study(&sheet(&format!("Name,RPO,{columns}\na,30 min,{cells}")), "");
        assert_eq!((report.objectives[0].value / 60.0).round(), minutes, "{cells}");
    }
}

#[test]
fn log_backups_without_an_interval_get_a_guess_that_no_other_row_inherits() {
    for (header, text) in
        [("Backup frequency", "Continuous WAL"), ("Point-in-time recovery", "Yes"), ("PITR", "7 days")]
    {
        let imported = sheet(&format!("Name,RPO,{header}\na,1 h,{text}"));
        assert_entry(&imported, "a", &["logs_every: 15 min", "[backups.offsite.logs_every"]);
    }
    let imported = sheet("Name,RPO,Backup frequency,Log backups\na,1 h,daily,5 min?\nb,2 h,daily,");
    assert_says(&doubts(&imported).concat(), &["`5 min?`"]);
    let report = study(&imported, "");
    assert_eq!([0, 1].map(|at| report.objectives[at].verdict), [Held::Undecided, Held::Missed]);
}

#[test]
fn of_two_cells_that_disagree_the_worse_counts() {
    let imported = sheet(&row("Weekly backup,,hourly"));
    assert_entry(&imported, "a", &["every: 1 week"]);
    assert_says(&doubts(&imported).concat(), &["contradicts its row"]);
}
