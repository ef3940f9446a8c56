//! A cell is understood whole, or puts the verdicts of its application in doubt.

use super::support::{
    asks, assert_entry, assert_warns, body, doubts, questions, sheet, study, try_import, unread, values,
};
use crate::support::{Cases, Random, assert_says, sample_size};
use hadr::import::Imported;
use hadr::results::{Held, Metric};

/// The verdicts on the RTO and the RPO of `a`. None for a target that is not judged at all.
fn verdicts(imported: &Imported) -> [Option<Held>; 2] {
    let report = study(imported, "");
    [false, true].map(|is_loss| {
        report.objectives.iter().find(|one| (one.metric == Metric::DataLost) == is_loss).map(|one| one.verdict)
    })
}

#[test]
fn a_capital_m_is_never_a_short_interval() {
    for header in ["Backup interval", "Lag", "Recovery"] {
        for time in ["1M", "3 M", "every 1M", "1-3M", "1M (full)"] {
            assert_says(&asks(&format!("Name,{header}\na,{time}\nb,1D")), &["a: ", "may be months or minutes"]);
        }
    }
    for (time, meant) in [("15m", "15 min"), ("1H 30M", "90 min"), ("PT5M", "5 min"), ("5 MIN", "5 min")] {
        assert_entry(&sheet(&format!("Name,Backup interval\na,{time}")), "a", &[&format!("every: {meant}")]);
    }
    let target = sheet("Name,RPO\na,15M");
    assert_eq!(values(&target), body(&sheet("Name,RPO\na,15 min")));
    assert_warns(&target, "the shortest that they can mean: `15M`");
}

#[test]
fn the_strictest_target_does_not_disappear() {
    for (header, text) in [("Acceptable data loss", "None"), ("RPO", "none"), ("RPO", "None (sync replication)")] {
        let imported = sheet(&format!("Name,{header},Backup interval\na,{text},1 day"));
        assert_entry(&imported, "no tier", &["rpo: 0 s"]);
        assert!(study(&imported, "").objectives[0].has_miss());
    }
    for text in ["None", "TBD (4 h)", "N/A (2 h for payroll)"] {
        assert_warns(&sheet(&format!("Name,RTO\na,{text}")), "their objectives are untested");
    }
    assert_eq!(body(&sheet("Name,RTO,RPO\na,1 h,N/A")), body(&sheet("Name,RTO\na,1 h")));
    for cells in [
        "Protection\na,1 h,Stateless (except uploads)",
        "Protection\na,1 h,stateless?",
        "Data size\na,1 h,N/A (no data)",
    ] {
        let report = study(&sheet(&format!("Name,RPO,{cells}")), "");
        assert_eq!((&*report.objectives[0].name, report.objectives[0].verdict), ("rpo of a", Held::Untested));
    }
}

/// The recovery takes 98 min and 6 h.
#[test]
fn a_stricter_time_in_a_remark_is_the_target() {
    for text in ["48 h (2 h at month end)", "48 h [payday: 120 min]", "Best effort (2 h in December)"] {
        let imported = sheet(&format!("Name,RTO,Recovery\na,{text},6 h"));
        assert_eq!(values(&imported), body(&sheet("Name,RTO,Recovery\na,2 h,6 h")), "{text}");
        assert_says(&doubts(&imported).concat(), &[text]);
        assert!(study(&imported, "").objectives[0].has_miss());
    }
    assert_entry(&sheet("Name,RTO\na,2 h (48 h at weekends)"), "no tier", &["rto: 2 h"]);
}

#[test]
fn a_question_mark_or_an_open_value_is_a_doubt() {
    for (header, text) in [
        ("Replication", "Sync?"),
        ("DR site", "Leeds?"),
        ("Backup location", "Off-site?"),
        ("DR site", "Leeds TBC"),
        ("DR site", "Leeds - half the capacity"),
        ("Backup interval", "Daily?"),
        ("Needs", "TBD"),
        ("Needs", "None (except DNS)"),
        ("Data size", "unknown"),
        ("Tier", "1-2"),
    ] {
        let imported = sheet(&format!("Name,RTO,{header}\na,2 days,{text}"));
        assert_says(&doubts(&imported).concat(), &[&format!("`{text}` under `{header}`")]);
    }
    assert_says(&doubts(&sheet("Name,RTO,Needs,Protection\na,1 day,b\nb,,,Replica?")).concat(), &["`Replica?`"]);
}

#[test]
fn an_unknown_protection_doubts_only_its_application() {
    for (header, plain, texts) in [
        ("Backup frequency", "Daily", &["Ad hoc", "Vendor", "Several times a day", "Second Sunday"][..]),
        ("Protection", "Backup", &["Veeam nightly", "Acme Vault", "Acme hourly"]),
    ] {
        for text in texts {
            for other_row in ["", &format!("b,2 days,{plain}")] {
                let found = doubts(&sheet(&format!("Name,RPO,{header}\na,1 day,{text}\n{other_row}")));
                assert_eq!(found.len(), 1, "{text}");
                assert_says(&found[0], &[&format!("`{text}` under `{header}`")]);
            }
        }
    }
}

#[test]
fn an_unread_column_on_a_protection_is_a_question_whatever_it_says() {
    for (header, text) in [("Replication status", "Broken"), ("DR in place?", "Yes"), ("Gerepliceerd", "Nee")] {
        let imported = sheet(&format!("Name,RPO,Protection,{header}\na,1 h,Replica (5 min),{text}"));
        assert_says(&imported.unread.concat(), &[&format!("`{header}`: {text}")]);
        assert!(super::support::Results::of(&imported).get("a").is_unproven(), "{header}");
    }
    let imported = sheet("Name,RPO,Replication,Lag\na,1 h,TBD,5 min\nb,,Yes,1 min");
    assert_says(&doubts(&imported).concat(), &["`TBD` under `Replication`"]);
}

#[test]
fn a_remark_in_the_header_of_a_time_makes_it_a_proposal() {
    for header in ["Recovery (best case)", "Recovery (business days)", "Lag (at night)"] {
        assert_eq!(unread(&sheet(&format!("Name,RTO,{header}\na,2 days,1 h")), "proposed"), [header]);
    }
}

#[test]
fn a_remark_that_is_understood_is_no_doubt() {
    for (header, text) in [
        ("RPO", "0 (no data loss)"),
        ("RPO", "1 day (24 h)"),
        ("Recovery", "2 h (tested)"),
        ("Backup interval", "Daily (30 days retention)"),
        ("RAM", "64 (GB)"),
        ("Tier", "1 (Critical)"),
        ("Needs", "DB (users)"),
    ] {
        let imported = sheet(&format!("Name,RTO,{header}\na,2 days,{text}\nDB (users)"));
        assert_eq!(doubts(&imported), [""; 0], "{text}");
    }
    assert_eq!(doubts(&sheet("Name,RTO,DR site\na,2 days,DC2 - Leeds")), [": “DC2 - Leeds” is a DR site"]);
}

/// The clean cells of each column. Each target can be met and missed.
const COLUMNS: [(&str, &[&str]); 14] = [
    ("RTO", &["3 h", "8 h", "2 days"]),
    ("RPO", &["0", "20 min", "2 days"]),
    ("Tier", &["1", "Gold"]),
    ("Recovery", &["20 min", "9 h"]),
    ("Data size", &["10 GB", "9 TB"]),
    ("Users", &["800"]),
    ("Needs", &["", "None", "dns"]),
    ("DR site", &["Leeds", "Leeds", "None"]),
    ("Backup location", &["Leeds", "On-site"]),
    ("Protection", &["Replication", "Synchronous replication", "Backup", "No backup", "Hourly backup", "Stateless"]),
    ("Lag", &["", "5 min", "4 h"]),
    ("Backup interval", &["", "Daily", "Weekly", "None"]),
    ("Log backups", &["", "", "15 min", "No"]),
    ("Failover time", &["", "10 min"]),
];
/// These leave part of a cell unread, whatever its column.
const REMARKS: [&str; 10] = [
    "{}?",
    "{} ?",
    "{} (?)",
    "{}*",
    "{}†",
    "{} (TBC)",
    "{} (planned)",
    "{} (1 min at month end)",
    "{} (3 weeks over the holidays)",
    "{} [ask Kim]",
];
const OTHER_CHANGES: [&str; 9] = [
    "not {}",
    "no {}",
    "?{}",
    "maybe {}",
    "{} - broken since May",
    "{}, except at night",
    "{} or less",
    "{} TBD",
    "was {}",
];

fn changed_cell_improves_no_verdict(seed: u64) -> Result<(), String> {
    let mut random = Random::new(seed);
    let list = |cells: &[String]| {
        let header = COLUMNS.map(|(name, _)| name).join(";");
        try_import(&[&format!("Name;{header}\na;{}", cells.join(";"))], &[])
    };
    let mut cells = COLUMNS.map(|(_, texts)| random.pick(texts).to_owned());
    let clean = list(&cells)?;
    let filled = Vec::from_iter((0..cells.len()).filter(|column| !cells[*column].is_empty()));
    let column = random.pick(&filled);
    let is_remark = !random.one_in(3);
    cells[column] = random.pick(if is_remark { &REMARKS[..] } else { &OTHER_CHANGES }).replace("{}", &cells[column]);
    let changed = list(&cells)?;

    let cell = format!("`{}` under `{}`", cells[column], COLUMNS[column].0);
    let (before, after) = (verdicts(&clean), verdicts(&changed));
    for ((kind, before), after) in ["rto", "rpo"].into_iter().zip(before).zip(after) {
        let is_doubted = (doubts(&changed).concat() + &questions(&changed)).contains(&cell);
        let improves = after == Some(Held::Met) && before != after;
        if improves && !is_doubted || before.is_some() && after.is_none() {
            return Err(format!("{cell} changes the {kind} of {cells:?} from {before:?} to {after:?}"));
        }
    }
    let is_about_lost_target = COLUMNS[column].0 == "RPO" && after[1] != Some(Held::Met);
    if is_remark && !body(&changed).contains(&cell) && !is_about_lost_target {
        return Err(format!("no verdict names {cell} in {cells:?}"));
    }
    Ok(())
}

#[test]
fn a_few_remarks_and_marks_improve_no_verdict_without_a_doubt() {
    Cases::new(3).check(changed_cell_improves_no_verdict);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn remarks_and_marks_improve_no_verdict_without_a_doubt_sampled() {
    Cases::new(sample_size(40, 600)).check(changed_cell_improves_no_verdict);
}
