//! What the author of a table sees is read, or its cell is named. `formatted.py` shows what the workbooks hold.

use super::support::{assert_entry, assert_warns, body, doubts, model, path, sheet, study, try_import, values, warns};
use crate::support::archive::{entry, with_entry};
use crate::support::{MustReplace, assert_omits, assert_says};
use hadr::import::{Imported, Options, import, import_with};
use std::io::Cursor;

const BOOKS: [&str; 2] = ["formatted.xlsx", "formatted.ods"];
const PLAIN: &str = "Application,RTO,Recovery\nerp,4 h,6 h";
const PAGE: &str = "| Application | RTO | Recovery |\n|-|-|-|\n| erp | 4 h | 6 h |\n";
const DOUBT: &str = "doubts";
const WORK: &str = "services.erp.restore.duration";

fn bytes(name: &str) -> Vec<u8> {
    std::fs::read(path(&format!("workbooks/{name}"))).unwrap()
}

fn read(bytes: &[u8], sheet: &str) -> Result<Imported, String> {
    let mut options = Options::default();
    options.sheets = vec![sheet.into()];
    import_with(&[("book", bytes)], &options).map_err(|error| error.to_string())
}

fn page(text: &str) -> Imported {
    import(&[("p.md", text.as_bytes())]).unwrap()
}

/// [`DOUBT`] if a place in the input is one, and the paths that are guessed because of it.
fn doubted(imported: &Imported, place: &str) -> Vec<String> {
    let model = model(imported);
    assert_omits(&model.warnings().to_string(), &["marked as guessed"]);
    let guessed = model.design().guessed().filter(|guess| guess.source.contains(place)).map(|guess| guess.path.clone());
    let is_doubt = model.design().scenario.doubts.keys().any(|doubt| doubt.contains(place));
    is_doubt.then(|| DOUBT.to_owned()).into_iter().chain(guessed).collect()
}

#[test]
fn a_formatted_cell_is_read_as_it_appears_and_named() {
    for book in BOOKS.map(bytes) {
        for (name, cause, place, paths) in [
            ("Corrected", "struck through was left out", "cell B2", &[DOUBT][..]),
            ("Footnote", "raised text", "cell B2", &[DOUBT]),
            ("Struck", "struck through, but were read", "cell C2", &[DOUBT, WORK]),
            ("Row", "rows are hidden", "row 2", &[DOUBT, WORK]),
            ("Column", "columns are hidden", "column B", &[DOUBT]),
            ("Shifts", "a unit or a scale", "cell C2", &[DOUBT, WORK]),
        ] {
            let imported = read(&book, name).unwrap();
            let place = format!("sheet `{name}`, {place}");
            assert_eq!(values(&imported), body(&sheet(PLAIN)), "{name}");
            assert_warns(&imported, cause);
            assert_warns(&imported, &place);
            assert_eq!(doubted(&imported, &place), paths);
        }
        for name in ["Minutes", "Ignored"] {
            let imported = read(&book, name).unwrap();
            assert_eq!(body(&imported), body(&sheet(PLAIN)), "{name}");
            assert!(!warns(&imported, "`book`") && !warns(&imported, "not be checked"), "{:?}", imported.warnings);
        }
    }
    assert_warns(&read(&bytes("plan.xls"), "Applications").unwrap(), "could not be checked");
}

#[test]
fn every_kind_of_doubtful_value_is_marked() {
    let imported = page(
        "|App|RTO|RPO|Recovery|Lag|Backup interval|RAM|Data size|\n|-|-|-|-|-|-|-|-|\n\
        |a|4 h|1 h|1 h|1 h|1 h|1 GB|1 GB|\n|b.c|4 h|1 h|1 h|1 h|1 h|1 GB|1 GB|surplus|",
    );
    // The doubt, and five values, which `b.c` has through `like`.
    assert_eq!(doubted(&imported, "line 4").len(), 6, "{}", imported.scenario);
}

#[test]
fn the_zero_that_a_script_stores_for_a_formula_is_no_value() {
    let book = bytes("formatted.xlsx");
    let imported = read(&book, "Work").unwrap();
    assert_eq!(values(&imported), body(&sheet("Application,RTO\nerp,4 h")));
    assert_eq!(doubted(&imported, "cell C2"), [DOUBT]);
    assert!(study(&imported, "").objectives[0].has_miss());
    let target = model(&read(&book, "Target").unwrap());
    assert_says(target.design().scenario.objectives["rto of erp"].untested().unwrap(), &["cell B2", "not calculated"]);

    let varied = |name, old, new| with_entry(&book, name, entry(&book, name).must_replace(old, new).as_bytes());
    let calculated = read(&varied("xl/workbook.xml", r#"fullCalcOnLoad="1""#, ""), "Work").unwrap();
    assert_warns(&calculated, "formulas give 0");
    assert_eq!(doubted(&calculated, "cell C2"), [DOUBT, WORK]);
    let unsaved = read(&varied("xl/worksheets/sheet8.xml", "</f><v>0</v>", "</f>"), "Work").unwrap_err();
    assert_says(&unsaved, &["cell C2: the formula has no saved value"]);
}

#[test]
fn the_entries_of_a_workbook_may_have_backslashes() {
    let book = bytes("formatted.xlsx");
    let mut source = zip::ZipArchive::new(Cursor::new(&book)).unwrap();
    let mut target = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for index in 0..source.len() {
        let entry = source.by_index(index).unwrap();
        let name = String::from_utf8_lossy(entry.name_raw()).replace('/', "\\");
        target.raw_copy_file_rename(entry, name).unwrap();
    }
    assert_eq!(read(target.finish().unwrap().get_ref(), "Corrected").unwrap(), read(&book, "Corrected").unwrap());
}

#[test]
fn a_filter_accounts_for_hidden_rows_only_if_it_selects_some() {
    const TABLE: &str = "xl/tables/table1.xml";
    const SHEET: &str = "xl/worksheets/sheet1.xml";
    const CRITERION: &str = r#"<filters><filter val="0"/><filter val="1"/><filter val="2"/></filters>"#;
    let varied = |book: &[u8], name, old: &str, new: &str| {
        with_entry(book, name, entry(book, name).must_replace(old, new).as_bytes())
    };
    let has_hidden_rows = |book: &[u8]| warns(&read(book, "1").unwrap(), "rows are hidden, but");
    let book = bytes("filtered-table.xlsx");
    assert_eq!(doubts(&read(&book, "1").unwrap()), [""; 0]);
    for target in ["../tables/table1.xml", "/xl/tables/table1.xml", "./../../xl/tables/table1.xml"] {
        let moved = varied(&book, "xl/worksheets/_rels/sheet1.xml.rels", "../tables/table1.xml", target);
        assert!(!has_hidden_rows(&moved), "{target}");
    }
    for criterion in [r#"<filters blank="1"/>"#, r#"<top10 val="3"/>"#] {
        assert!(!has_hidden_rows(&varied(&book, TABLE, CRITERION, criterion)), "{criterion}");
    }

    let with_button = varied(&book, TABLE, &format!(">{CRITERION}"), r#" hiddenButton="1">"#);
    assert!(has_hidden_rows(&with_button));
    let filter = format!(r#"<autoFilter ref="A1:H6"><filterColumn colId="1">{CRITERION}</filterColumn></autoFilter>"#);
    let view = format!("</sheetData><customSheetViews><customSheetView>{filter}</customSheetView></customSheetViews>");
    assert!(has_hidden_rows(&varied(&with_button, SHEET, "</sheetData>", &view)));
    assert!(!has_hidden_rows(&varied(&with_button, SHEET, "</sheetData>", &format!("</sheetData>{filter}"))));
}

#[test]
fn a_comment_or_a_stamp_above_the_header_is_no_title() {
    for line in ["# Exported: 2016-12-17", "# from the CMDB", "Exported: 17.12.2016 10:30"] {
        assert_says(&sheet(&format!("{line}\n{PLAIN}")).scenario, &["title: Recovery of applications", line]);
        assert_says(&sheet(&format!("{line}\nDR plan: 2027\n{PLAIN}")).scenario, &["title: \"DR plan: 2027\""]);
    }
}

#[test]
fn an_empty_column_of_names_is_named() {
    let error = try_import(&["Application,Title,RTO\n,erp,4 h\n,crm,8 h"], &[]).unwrap_err();
    assert_says(&error, &["no row has a name under `Application`", "--column name=NAME"]);
}

#[test]
fn markup_is_no_part_of_a_cell() {
    for name in ["<b>erp</b>", "[erp][1]", "![logo](i.png) erp", "[erp](a_(b).md)", "&#101;rp", "erp <!-- new -->"] {
        let text = PAGE.must_replace("erp", name).must_replace("RTO", "RTO<sup>1</sup>") + "\n[1]: erp.md";
        assert_eq!(body(&page(&text)), body(&sheet(PLAIN)), "{name}");
    }
    for target in ["~~1 day~~ 4 h", "<del>1 day</del> 4 h", "4<sup>1</sup> h", "4 h[^1]"] {
        let imported = page(&PAGE.must_replace("4 h", target));
        assert_eq!(values(&imported), body(&sheet(PLAIN)), "{target}");
        assert_eq!(doubted(&imported, "line 3"), [DOUBT]);
    }
}

#[test]
fn code_and_comments_are_no_part_of_a_list() {
    let example = PAGE.must_replace("erp", "example");
    let indented = |text: &str| format!("    {}\n", text.replace('\n', "\n    "));
    for text in [
        format!("{PAGE}<!-- | old | 1 h | 1 h | -->"),
        format!("````\n```\n{example}```\n````\n{PAGE}"),
        format!("{}{PAGE}", indented(&example)),
        // GitHub renders none of these as a table.
        format!("!!! note\n\n{}", indented(PAGE)),
        format!("<details>\n{PAGE}</details>"),
        PAGE.must_replace("|-|-|-|", "|-|-|"),
    ] {
        assert_eq!(body(&page(&text)), body(&sheet(PLAIN)), "{text}");
    }
    assert_entry(&page(&format!("Tier 1\n---\n{PAGE}\nTier 2\n---\n{example}")), "example", &["tier: 2"]);
}

#[test]
fn a_line_that_looks_like_a_row_is_read_or_named() {
    let after = |line: &str| page(&format!("{PAGE}{line}\n| crm | 1 h | 2 h |"));
    assert_eq!(body(&after("**Business systems**")), body(&sheet(&format!("{PLAIN}\ncrm,1 h,2 h"))));
    for line in ["", "<!-- more -->", "## More"] {
        assert_warns(&after(line), "were not read: `p.md`, line 5");
        assert_eq!(doubted(&after(line), "line 5"), [DOUBT]);
    }
}

#[test]
fn the_sizes_of_different_servers_add_up() {
    for (rows, size) in [
        ("erp,a,64\nerp,b,64", "128 GB"),
        ("erp,a,0.5\nerp,b,1 TB", "1000.5 GB"),
        ("erp,a,64\nERP,A,64\nerp,b,8", "72 GB"),
        ("erp,a,64\nerp,a,64", "64 GB"),
    ] {
        let servers = format!("Application,Server,RAM (GB)\n{rows}");
        assert_entry(&sheet(&servers), "erp", &[&format!("size_each: {size}")]);
        let joined = try_import(&["Application,RAM (GB)\nerp,64", &servers], &[]).unwrap();
        assert_entry(&joined, "erp", &[&format!("size_each: {size}")]);
    }
    assert_entry(&sheet("Application,Owner,RAM (GB)\nerp,Kim,64\nerp,Lee,64"), "erp", &["size_each: 64 GB"]);
    for book in BOOKS.map(bytes) {
        assert_entry(&read(&book, "Servers").unwrap(), "erp", &["size_each: 64 GB"]);
    }
}

#[test]
fn a_described_protection_is_read_or_named() {
    let plain = sheet("Name,RPO,Protection,Lag,Backup interval\na,1 h,,1 h\nb,1 h,,,7 days\nc,1 h,replication\nd,1 h");
    for header in ["DR method", "Backup strategy"] {
        for unclear in ["No replication yet", "Replica (planned)", "Cold site", "Ask the vendor"] {
            let imported = sheet(&format!(
                "Name,RPO,{header}\na,1 h,Veeam replica (hourly)\nb,1 h,Weekly Veeam backup\n\
                c,1 h,Log streaming to a second region\nd,1 h,{unclear}"
            ));
            assert_eq!(values(&imported), body(&plain), "{unclear}");
            assert_warns(&imported, &format!("`{unclear}`"));
            assert_eq!(doubted(&imported, &format!("`{unclear}`")), [DOUBT]);
        }
    }
}

#[test]
fn the_only_column_that_can_hold_the_names_is_proposed() {
    for imported in [page(&PAGE.must_replace("Application", "Kind")), sheet("No.,Kind,RTO,Recovery\n1,erp,4 h,6 h")] {
        assert_eq!(body(&imported), body(&sheet(PLAIN)));
        assert_eq!(super::support::unread(&imported, "proposed"), ["Kind"]);
    }
    assert_eq!(super::support::unread(&sheet("Kind,Keeper,RTO\nerp,Kim,4 h"), "proposed"), ["Kind"]);
}

#[test]
fn a_list_without_a_header_is_read_by_positions() {
    let columns = [("name", "#1"), ("rto", "#2"), ("recovery", "#3")];
    for text in ["erp,4 h,6 h", "erp;4,0 h;6,0 h"] {
        assert_eq!(body(&try_import(&[text], &columns).unwrap()), body(&sheet(PLAIN)));
    }
    assert_says(&try_import(&[PLAIN], &columns).unwrap_err(), &["`#1` is a position, but there is a header"]);
}

#[test]
fn a_log_may_have_several_sheets_or_no_header() {
    let model = crate::support::model("hadr: 1\nservices: {web: {}}\nusers: {all: {count: 1, enter: web}}");
    let fit = |bytes: &[u8], options: &hadr::FitOptions| {
        let study = hadr::Study::new(&model).trials(0).without_annual_estimate().threads(1);
        study.fit(&[("log", bytes)], options).unwrap().report.calibration.unwrap()
    };
    let mut options = hadr::FitOptions::default();
    options.columns = vec![("start".into(), "#1".into()), ("duration".into(), "#2".into())];
    let plain = fit(
        b"Outages\n2024-03-01 10:00,1 h\n2024-09-01 10:00,2 h\n2025-03-01 10:00,1 h\n2025-09-01 10:00,2 h",
        &options,
    );
    assert_eq!((plain.fits[0].outages, &plain.fits[0].guessed), (4, &None));

    options.sheets = ["2024", "2025", "2024"].map(String::from).into();
    for book in BOOKS.map(bytes) {
        let fitted = fit(&book, &options);
        assert_eq!((fitted.fits[0].outages, &fitted.fits[0].rates), (4, &plain.fits[0].rates));
        assert_says(&fitted.warnings.concat(), &["hidden, but were read: `log`, sheet `2025`, row 3"]);
        assert_says(fitted.fits[0].guessed.as_ref().unwrap(), &["row 3"]);
    }
}

#[test]
fn a_protection_may_state_its_period() {
    let plain =
        sheet("Name,RPO,Protection,Lag,Backup interval\na,1 h,,5 min\nb,1 h,,15 min\nc,1 h,,,4 h\nd,1 h,backup");
    let described = sheet(
        "Name,RPO,DR method\na,1 h,Replication (every 5 min)\nb,1 h,Replication (15 min)\n\
         c,1 h,Backup every 4 hours\nd,1 h,Backup (30 days)",
    );
    assert_eq!(values(&described), body(&plain));
    assert_warns(&described, "`Backup (30 days)`");
}
