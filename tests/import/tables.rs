//! What planners' tables hold beside plain values: short times, and totals that no spreadsheet has calculated.

use super::support::{asks, body, path, sheet, values};
use crate::support::archive::with_entry;
use crate::support::{assert_says, hadr_in, temp_dir};
use hadr::import::{Options, import_with};

/// A workbook whose sheet `Work` has these rows. Each `=` is a formula, followed by the XML of `saved`.
fn workbook(rows: &str, saved: &str) -> Vec<u8> {
    let mut xml = String::from("<worksheet><sheetData>");
    for (number, row) in (1..).zip(rows.lines()) {
        xml += &format!(r#"<row r="{number}">"#);
        for (column, text) in ('A'..).zip(row.split(',')) {
            xml += &match text {
                "" => continue,
                "=" => format!(r#"<c r="{column}{number}"><f>SUM({column}2:{column}3)</f>{saved}</c>"#),
                _ => format!(r#"<c r="{column}{number}" t="inlineStr"><is><t>{text}</t></is></c>"#),
            };
        }
        xml += "</row>";
    }
    xml += "</sheetData></worksheet>";
    with_entry(&std::fs::read(path("workbooks/formatted.xlsx")).unwrap(), "xl/worksheets/sheet8.xml", xml.as_bytes())
}

#[test]
fn a_total_needs_no_calculated_value() {
    let list = "Application,RTO,RAM GB\nerp,4 h,16\ncrm,8 h,32";
    let mut options = Options::default();
    options.sheets = vec!["Work".into()];
    let read = |name: &str, saved| import_with(&[("book", &workbook(&format!("{list}\n{name},,="), saved))], &options);
    for name in ["Total", "Grand total:", "Tier 1 subtotal", "Total RAM (GB)"] {
        for saved in ["", "<v>0</v>"] {
            assert_eq!(body(&read(name, saved).unwrap()), body(&sheet(list)), "{name}");
        }
    }
    assert_eq!(body(&read("", "").unwrap()), body(&sheet(list)));
    let counted = workbook("No,Application,RTO\n1,erp,4 h\n2,crm,8 h\nTotal,=,", "");
    assert_says(&import_with(&[("book", &counted)], &options).unwrap().scenario, &["erp", "crm"]);
    for name in ["Total Rewards", "="] {
        assert_says(&read(name, "").unwrap_err().to_string(), &["4: the formula has no saved value"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn nor_does_the_total_of_a_log() {
    let temporary = temp_dir();
    let directory = temporary.path();
    let scenario = "{hadr: 1, services: {web: {}}, users: {staff: {count: 1, enter: web}}}";
    std::fs::write(directory.join("s.yaml"), scenario).unwrap();
    let fit = |last: &str| {
        let log = format!("Start,Service,Duration\n2024-01-05 10:00,web,1h30\n2024-11-05 10:00,web,20 min\n{last}");
        std::fs::write(directory.join("log.xlsx"), workbook(&log, "")).unwrap();
        hadr_in(directory, "fit s.yaml log.xlsx --sheet Work")
    };
    fit("Total,,=").exits(0);
    assert_says(&fit("2024-12-05 10:00,web,=").exits(3).stderr, &["C4: the formula has no saved value"]);
}

#[test]
fn the_last_unit_of_a_time_may_be_left_out() {
    let list = |time: &str| format!("Application,RTO,Recovery\nerp,{time},{time}");
    for (short, whole) in [("1h30", "90 min"), ("1 H 05", "65 min"), ("2min30", "150 s"), ("1-1h30", "60-90 min")] {
        assert_eq!(values(&sheet(&list(short))), values(&sheet(&list(whole))), "{short}");
        assert_eq!(asks(&list(short)).is_empty(), !short.contains('-'), "{short}");
    }
    for unclear in ["1h5", "1h75", "1.5h30", "1d12"] {
        assert_says(&asks(&list(unclear)), &["is not a duration"]);
    }
    assert_says(&asks("Application,Backup interval\nerp,02h00"), &["may be a time of day"]);
    let drill = |time| format!("{:?}", hadr::view::measured(&format!("what,measured\ndba decides,{time}")).unwrap());
    assert_eq!(drill("1h30"), drill("1:30:00"));
}
