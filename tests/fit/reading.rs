//! Layouts, spellings and refusals of logs.

use super::*;
use crate::support::{MustReplace, assert_near, assert_says, files, read_text};

/// Each file has 30 min on 2024-01-15 and 90 min on 2024-12-03.
#[test]
fn every_export_layout_gives_the_same_outages() {
    for path in files("tests/fixtures/logs", "") {
        let found = fit(read_text(&path), "");
        let figures = (found.fits[0].outages, found.fits[0].total_downtime, &*found.from, &*found.until);
        assert_eq!(figures, (2, 120.0 * MINUTE, "2024-01-15", "2024-12-04"), "{}", path.display());
    }
}

/// The last two years have 120 + 45 min.
#[test]
fn a_longer_log_says_which_part_is_fitted() {
    let recent = "2025-02-11 14:00,2025-02-11 16:00\n2026-01-15 09:00,2026-01-15 09:45\n";
    for header in ["downtime_start,downtime_end", "Impact start time,Impact end time"] {
        let found = fit(format!("{header}\n2021-03-02 10:00,2021-03-02 11:00\n{recent}"), "");
        assert_eq!((found.fits[0].total_downtime, &*found.from), (165.0 * MINUTE, "2024-01-16"));
        assert_says(&found.assumptions.join(" "), &["Only the last two years", "The log ends with its last row"]);
        assert_says(&fit(format!("{header}\n{recent}"), "").assumptions.join(" "), &["begins with its first row"]);
    }
}

#[test]
fn separators_and_encodings_do_not_matter() {
    let log = "Störungen\nservice,start,minutes\nCafé,2024-01-15 14:00,30\n,,\nCafé,2024-12-03 09:30,90\n";
    let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let files: [Vec<u8>; 6] = [
        format!("\u{feff}sep=;\r\n{}", log.must_replace(",", ";").must_replace("\n", "\r\n")).into(),
        log.must_replace(",", " | ").into(),
        log.must_replace("\n", "\r").into(),
        log.must_replace("é", "e\u{301}").into(),
        utf16(&format!("\u{feff}{}", log.must_replace(",", "\t"))),
        log.chars().map(|letter| letter as u8).collect(),
    ];
    for file in files {
        assert_eq!(fit(&file, "map CAFÉ=web").fits[0].total_downtime, 120.0 * MINUTE);
    }
}

/// The start is 2024-03-25 at 14:30 UTC, when New York has summer time and Berlin does not.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn dates_are_read_in_their_spelling_and_zone() {
    for (start, flags) in [
        ("2024-03-25T14:30:00.000Z", ""),
        ("2024/03/25 2:30 p.m.", ""),
        ("20240325T143000Z", ""),
        ("25.03.24 14:30", ""),
        ("3/25/2024, 2:30:00 PM", ""),
        ("March 25th, 2024 at 14:30 UTC", ""),
        ("Mon, 25 Mar 2024 20:00:00 +0530", ""),
        ("Mon Mar 25 2024 15:30:00 GMT+0100 (Central European Standard Time)", ""),
        ("2024-03-25 07:30 PDT", ""),
        ("2024-03-25 10:30 America/New_York", ""),
        ("2024-03-25 10:30", "time-zone America/New_York"),
        ("2024-03-25T14:30:00Z", "time-zone Europe/Berlin"),
        ("2024-03-25 15:30:00", "time-zone Europe/Berlin"),
        ("2024-03-25 20:00 IST", "time-zone Asia/Kolkata"),
        ("2024-03-25 14:30Z", "time-zone -08:00"),
        ("1711377000", ""),
        ("45376.6041666667", ""),
        ("24-03-25 14:30", "date-format ymd"),
    ] {
        let log = format!("start,end\n\"{start}\",2024-03-25T15:30Z");
        assert_eq!(fit(log, flags).fits[0].total_downtime, HOUR, "{start}");
    }
    let stated = fit("start,end\n14h30 25.3.2024,15h30 25.3.2024", "date-format %Hh%M %d.%m.%Y");
    assert_eq!(stated.fits[0].total_downtime, HOUR);
    // The clocks went forward in between.
    let night = "start,end\n2024-03-31 01:00,2024-03-31 04:00";
    assert_eq!(fit(night, "time-zone Europe/Berlin").fits[0].total_downtime, 2.0 * HOUR);
    assert_says(&fit(night, "").assumptions.join(" "), &["Times without a zone are in UTC"]);
    assert_eq!(fit("date,start,end\n2024-03-25,23:30,0:30", "").fits[0].total_downtime, HOUR);
}

#[test]
fn the_order_of_day_and_month_is_settled_for_the_whole_file() {
    let log = "start,minutes\n01/02/2024 10:00,30\n";
    assert_says(&refusal(log, ""), &["line 2: `01/02/2024 10:00` in `start` is ambiguous", "--date-format dmy"]);
    assert_eq!(fit(log, "date-format mdy").from, "2024-01-02");
    assert_eq!(fit(format!("{log}13/06/2024 10:00,30"), "").from, "2024-02-01");
    assert_eq!(fit(format!("{log}06/13/2024 10:00,30"), "").from, "2024-01-02");
    let mixed = format!("{log}13/06/2024 10:00,30\n06/14/2024 10:00,30");
    assert_says(&refusal(mixed, ""), &["line 4", "does not have the date format of the other rows"]);
}

#[test]
fn durations_are_read_in_the_unit_of_their_column() {
    for (column, value, flags) in [
        ("Downtime (h)", "1,5", ""),
        ("durationSeconds", "5 400", ""),
        ("seconds_to_resolve", "5.400,0", ""),
        ("Duration", "1:30:00", ""),
        ("Duration", "PT1H30M", ""),
        ("Duration", "1:30", "column hours=duration"),
        ("Dauer", "90", "column minutes=Dauer"),
    ] {
        let log = format!("start;{column}\n2024-03-25 14:30;{value}");
        assert_eq!(fit(log, flags).fits[0].total_downtime, 90.0 * MINUTE, "{value}");
    }
}

#[test]
fn every_row_is_accounted_for() {
    let log = "id,service,impact,start,minutes
        1,web,major,2021-06-01 10:00,60
        2,web,minor,2024-01-01 10:00,
        2,web,major,2024-01-01 10:00,60
        3,Shop;web;db,major,2024-01-01 10:30,60
        4,web,major,2024-01-01 11:30,30
        5,mail,major,2024-02-01 10:00,60
        6,db,minor,2024-03-01 10:00,60
        7,web,maintenance,2024-04-01 10:00,240
        8,web,major,2024-05-01 10:00,0
        9,web,major,2024-06-01 10:00,-5
        10,web,major,2024-07-01 10:00,ongoing
        11,web,major,2024-12-31 10:00,60
        12,web,major,the 32nd,60
        Total,,,,625";
    let flags = "map sh*=web; skip impact=minor; skip id=12";
    let found = fit(log, flags);
    // Rows 2 to 4 overlap or touch.
    assert_eq!((found.fits.len(), found.fits[0].outages, found.fits[0].total_downtime), (2, 2, 3.0 * HOUR));
    assert_eq!((&*found.fits[1].service, found.fits[1].outages, found.fits[1].total_downtime), ("db", 1, HOUR));
    let screen = hadr::view::calibration(&try_fit(SHOP, log, flags).expect("a fit").report, false, false);
    let uses = "4 fitted, 1 outside the period, 1 unmapped (mail), 2 filtered, 1 planned (4.0 h), \
                2 of zero or negative length, 1 never closed, 1 superseded by a later row, 1 without a date";
    let columns = "14 rows (start: start, duration: minutes, subject: service, id: id, severity: impact)";
    assert_says(&screen, &[columns, uses, "from 2023-01-01 until 2025-01-01", "line 15", "understated by 1 row"]);
}

#[test]
fn only_a_column_marks_planned_work() {
    let log = "title,impact,start,minutes\nStuck in maintenance mode,major,2024-01-01 10:00,60\n\
               Upgrade,maintenance,2024-02-01 10:00,30\nSlow,minor,2024-12-31 10:00,120";
    let found = fit(log, "");
    assert_eq!(found.severities.iter().map(|(name, _)| &**name).collect::<Vec<_>>(), ["minor", "major"]);
    assert_near!(found.severities[1].1, HOUR * 365.25 / 366.0, TOLERANCE);
    assert_eq!(fit(log, "where impact=MAJOR").fits[0].total_downtime, HOUR);
    assert_eq!(fit(log, "where impact=major,maintenance").fits[0].total_downtime, 1.5 * HOUR);
    let warnings = fit(log, "where impact=major,mnior").warnings.join(" ");
    assert_says(&warnings, &["`Stuck in maintenance mode` in `title` count as outages, but may be planned work"]);
    assert_says(&warnings, &["no row has `mnior`", "did you mean `minor`?"]);
}

#[test]
fn a_refusal_names_the_cause() {
    let row = |text: &str| format!("host,start,duration\nweb,{text}");
    let good = row("2024-01-15 14:00,5 min");
    for (log, flags, message) in [
        (String::new(), "", "`log.csv` is empty"),
        ("PK\u{3}\u{4}".into(), "", "is damaged, or is no workbook"),
        ("%PDF-1.7".into(), "", "export the log as CSV, JSON or a workbook"),
        ("start,end\n".into(), "", "too little data"),
        ("when,end\n1,2".into(), "", "no column for the start of an incident: name it with `--column start=NAME`"),
        ("opened_at,closed_at\n1,2".into(), "", "no column for the end or the duration"),
        (row("2024-02-30 14:00,5 min"), "", "line 2: `2024-02-30 14:00` in `start` is not a date"),
        (row("2024-01-15 14:00 IST,5 min"), "", "ambiguous time zone"),
        (row("2024-01-15 14:00,5"), "", "`5` in `duration` has no unit"),
        (row("2024-01-15 14:00,1:30"), "", "may be h:mm or m:ss"),
        (row("2024-01-15 14:00,1,5 h"), "", "the row has 4 cells, but the header has 3"),
        (row("2024-01-15 14:00,\"5 min\nweb,2024-01-16 14:00,5 min"), "", "line 2: a quote is not closed"),
        ("start;minutes\n2024-01-15 14:00;1.234".into(), "", "may have thousands or decimals"),
        ("[{\"start\": 1705327200,\n\"minutes\" 5}]".into(), "", "line 2: invalid JSON: check the quotes"),
        ("[{\"start\": 1705327200,\n\"minutes\": 5},\n".into(), "", "line 3: invalid JSON: the list is not closed"),
        (good.must_replace("web", "Shop"), "", "map them, such as `--map \"Shop=web\"`"),
        (good.clone(), "map wbe=web", "no subject matches `wbe`: did you mean `web`?"),
        (good.clone(), "map web=wbe", "unknown service: did you mean `web`?"),
        (good.clone(), "where hots=web", "has no column `hots`: did you mean `host`?"),
        (good.clone(), "fleet web=4", "`--fleet` has no effect"),
        (good.clone(), "from 2024-06-01", "is empty: the log has rows from 2024-01-15"),
        (good.clone(), "time-zone Mars/Olympus", "unknown time zone"),
        (good + &"\n".repeat(4_000_001), "", "more than 4,000,000 rows or lines"),
    ] {
        assert_says(&refusal(log, flags), &[message]);
    }
    assert_says(&refusal(vec![0; 250_000_001], ""), &["larger than 250 MB"]);
}

#[test]
fn the_columns_of_type_and_severity_can_be_named() {
    let log = "start,minutes,Art,Stufe\n2024-01-01 10:00,5,Fehler,P1\n2024-02-01 10:00,5,Maintenance,P2";
    let found = fit(log, "column type=Art; column severity=Stufe");
    assert_eq!((found.rows.fitted, found.rows.planned, &*found.severities[0].0), (1, 1, "P1"));
    assert_eq!(found.logs[0].columns[2..], [("severity".into(), "Stufe".into()), ("type".into(), "Art".into())]);
}
