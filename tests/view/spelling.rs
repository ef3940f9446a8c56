//! Views show `SAP S/4HANA`, and keep `SAP S-4HANA` wherever a reader may type it.

use crate::support::{argument, assert_omits, assert_says, hadr_in, model, read_text, temp_dir};
use std::fs;
use std::path::Path;

/// Each name of `names.csv` that has a slash, and then that of its service. Only their first words are compared, since a
/// table can put other cells between the words of a name.
const RESPELLED: [[&str; 2]; 6] = [
    ["HR/Payroll", "HR-Payroll"],
    ["AD/DNS", "AD-DNS"],
    ["AS/400", "AS-400"],
    ["S/4HANA", "S-4HANA"],
    ["R&D/<QA>*", "R&D-<QA>*"],
    ["B2B/EDI", "B2B-EDI"],
];

/// Each command writes the file at its end, or else prints.
const VIEWS: &[&str] = &[
    "import a.csv",
    "run a.csv --full",
    "report a.json",
    "report a.json --full",
    "run a.yaml --assumed",
    "report a.json -o out.md",
    "run a.yaml --timeline 'disaster prod'",
    "run a.yaml --timeline AD/DNS/1 --full",
    "explain a.yaml",
    "explain a.yaml AS/400",
    "explain a.yaml --when AD/DNS/1",
    "plan a.yaml",
    "plan a.yaml -o out.md",
    "plan a.yaml --measured drill.csv",
    "plan a.yaml -o out.xlsx",
    "show a.json",
    "show a.json --of HR/Payroll",
    "show a.json --when 'disaster prod'",
    "show a.json -o out.mmd",
    "report a.json -o out.xlsx",
    "stress a.yaml",
    "compare a.yaml b.yaml",
    "compare a.yaml b.yaml -o out.xlsx",
    "sweep a.yaml -P services.AD-DNS.failover.promotion=1h,2h",
    "report few.json",
    "report few.json -o out.md",
];

const PICTURES: &[&str] = &[
    "report a.json -o out.html",
    "report few.json -o out.html",
    "show a.json -o out.svg",
    "show a.json --of HR/Payroll -o out.svg",
    "chart a.json summary -o out.svg",
    "chart a.json recovery -o out.svg",
    "chart a.json objectives -o out.svg",
    "chart a.json losses -o out.svg",
    "chart a.json availability -o out.svg",
    "chart a.json causes -o out.svg",
    "chart a.json causes --of 'AS/400 users' -o out.svg",
    "chart a.json recovery --when 'disaster prod' -o out.svg",
    "compare a.yaml b.yaml -o out.html",
    "stress a.yaml -o out.html",
    "chart a.json exceedance -o out.svg",
    "chart a.json failure --when AD/DNS/1 -o out.svg",
    "chart a.json timeline --when AD/DNS/1 -o out.svg",
    "chart a.json load --when AD/DNS/1 -o out.svg",
    "chart few.json objectives -o out.svg",
    "chart few.json losses -o out.svg",
    "chart few.json availability -o out.svg",
    "chart few.json timeline -o out.svg",
];

/// What a reader sees of a view.
fn shown(folder: &Path, command: &str) -> String {
    let outcome = hadr_in(folder, command).exits_with_any(&[0, 4, 5]);
    let Some((_, file)) = command.split_once(" -o ") else {
        // An import prints its scenario, and its warnings beside that.
        return if command.starts_with("import") { outcome.stderr } else { outcome.stdout + &outcome.stderr };
    };
    let path = folder.join(file);
    let text = match file {
        "out.xlsx" => {
            let strings = crate::support::archive::entry(&fs::read(&path).unwrap(), "xl/sharedStrings.xml");
            without_markup(&strings)
        }
        "out.html" | "out.svg" => without_markup(&read_text(&path)),
        "out.mmd" => {
            let codes = ['&', '<', '>', '*'].map(|letter| (format!("#{};", u32::from(letter)), letter.to_string()));
            codes.iter().fold(read_text(&path), |text, (code, letter)| text.replace(code, letter))
        }
        _ => read_text(&path).replace('\\', ""),
    };
    fs::remove_file(path).unwrap();
    text
}

/// A line for each text between tags, without scripts and their data.
fn without_markup(markup: &str) -> String {
    let mut text = String::new();
    for (tag, content) in markup.split('<').filter_map(|part| part.split_once('>')) {
        if !tag.starts_with("script") {
            text += &format!("{}\n", content.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"));
        }
    }
    text
}

/// The lines that show the name of a service outside a path, a title within one, or a name that the list does not have.
fn misspellings(text: &str, is_wrapped: bool) -> Vec<&str> {
    let mut wrong = Vec::new();
    for line in text.lines() {
        for [title, name] in RESPELLED {
            for (start, _) in line.match_indices(name) {
                let (before, after) = (&line[..start], &line[start + name.len()..]);
                let continues_path = after.strip_prefix('.').is_some_and(|key| key.starts_with(char::is_lowercase));
                let is_path = before.ends_with('.') || continues_path || after.starts_with(" Archive.");
                let may_be_archive = name == "HR-Payroll" && (is_wrapped || after.starts_with(" Archive"));
                wrong.extend((!is_path && !may_be_archive).then_some(line));
            }
            wrong.extend(line.contains(&format!(".{title}")).then_some(line));
        }
        wrong.extend(line.contains("HR/Payroll Arch").then_some(line));
    }
    wrong.dedup();
    wrong
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_view_spells_a_name_as_the_list_does() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
    let list = read_text("tests/fixtures/import/planner/names.csv");
    write("a.csv", &list);
    write("b.csv", &list.replace("3 h", "1 h"));
    // With users, so few applications get the views of a design, and not those of a list.
    write("few.csv", &Vec::from_iter(list.lines().take(6)).join("\n"));
    write("drill.csv", "what,measured\nteam restores AS/400,17 h");
    for name in ["a", "b", "few"] {
        let import = hadr(&format!("import {name}.csv")).exits(0);
        let mut scenario = import.stdout;
        let services = Vec::from_iter(model(&scenario).design().scenario.services.keys().cloned());
        scenario += "study: {year: {trials: 20}}\nusers:\n";
        scenario.extend(services.iter().map(|name| format!("  '{name} users': {{count: 100, enter: '{name}'}}\n")));
        write(&format!("{name}.yaml"), &scenario);
        hadr(&format!("run {name}.yaml -o {name}.json")).exits(4);
    }

    let mut faults = String::new();
    for command in VIEWS.iter().chain(PICTURES.iter().filter(|_| cfg!(feature = "charts"))) {
        let text = shown(folder.path(), command);
        assert!(RESPELLED.iter().any(|[title, _]| text.contains(title)), "{command}: {text}");
        let is_wrapped = ![".md", ".xlsx", ".mmd"].iter().any(|suffix| command.ends_with(suffix));
        faults.extend(misspellings(&text, is_wrapped).iter().map(|line| format!("{command}: {line}\n")));
    }
    assert!(faults.is_empty(), "{faults}");

    let whole = ["S/4HANA Finance and Controlling Production EMEA", "HR-Payroll Archive", "R&D/<QA>*"];
    assert_says(&shown(folder.path(), "report a.json -o out.md"), &whole);
    let drilled = hadr("plan a.yaml --measured drill.csv").stdout;
    assert!(drilled.lines().any(|line| line.contains("restores AS/400") && line.contains("17:00:00")), "{drilled}");
    assert_says(&read_text(folder.path().join("a.json")), &["\"name\": \"AS-400\"", "\"of\": \"AS-400 users\""]);
    let csv = hadr("report a.json --format csv").stdout;
    assert_says(&csv, &["AS-400 users"]);
    assert_omits(&csv, &["AS/400"]);
}

fn imported(list: &str) -> tempfile::TempDir {
    let folder = temp_dir();
    let list = argument(&format!("tests/fixtures/import/planner/{list}"));
    hadr_in(folder.path(), &format!("import {list} -o a.yaml")).exits(0);
    hadr_in(folder.path(), "run a.yaml -P study.year.trials=2 -o a.json");
    folder
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_name_is_accepted_as_it_is_shown() {
    let folder = imported("slash.csv");
    let stdout = |line: &str| hadr_in(folder.path(), line).exits_with_any(&[0, 4, 5]).stdout;
    for command in ["explain a.yaml NAME", "explain a.json NAME", "show a.yaml --of NAME", "show a.json --of NAME"] {
        assert_eq!(stdout(&command.replace("NAME", "AS/400")), stdout(&command.replace("NAME", "AS-400")), "{command}");
    }
    for command in [
        "show a.yaml --when NAME/1",
        "explain a.yaml --when NAME/1",
        "plan a.yaml --when NAME/1",
        "run a.yaml --timeline NAME/1",
    ] {
        assert_eq!(stdout(&command.replace("NAME", "AS/400")), stdout(&command.replace("NAME", "AS-400")), "{command}");
    }
    let pool = "hadr: 1\nservices: {AS-400: {title: AS/400, instances: 2}}\nusers: {staff: {count: 5, enter: AS-400}}";
    fs::write(folder.path().join("b.yaml"), pool).unwrap();
    stdout("run b.yaml -P study.year.trials=2 -o b.json");
    assert_eq!(stdout("show b.json --when AS/400/1"), stdout("show b.json --when AS-400/1"));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_name_with_a_hyphen_keeps_it_beside_one_with_a_slash() {
    let folder = imported("respelled.csv");
    let mut files = vec!["a.txt", "a.md"];
    files.extend(cfg!(feature = "charts").then_some("a.html"));
    for file in files {
        hadr_in(folder.path(), &format!("report a.json -o {file}")).exits(0);
        let text = read_text(folder.path().join(file));
        assert_says(&text, &["A/P", "A-P Reports", "E/Mail"]);
        assert_omits(&text, &["A/P Reports", "E/Mail group"]);
    }
    assert_omits(&hadr_in(folder.path(), "report a.json").stdout, &["A/P Reports"]);
}
