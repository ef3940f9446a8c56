//! Every reader decodes text alike.

use crate::support::{Outcome, assert_omits, assert_says, command, read_text, temp_dir};
use std::fs;

const SHOP: &str = "hadr: 1\nservices: {web: {instances: 2}}\nusers: {all: {count: 10, enter: web}}\n\
                    study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}\n";

/// Each in UTF-8 and in Windows-1252. So few letters leave a detector the least to go by.
const WESTERN: [(&str, &[u8]); 4] =
    [("£100", b"\xa3100"), ("1½ days", b"1\xbd days"), ("Zürich", b"Z\xfcrich"), ("Größe", b"Gr\xf6\xdfe")];

/// A kind of input, with `NAME` wherever a name can stand that the command prints.
struct Input {
    file: &'static str,
    text: String,
    command: &'static str,
}

impl Input {
    fn scenario() -> Self {
        Self { file: "a.yaml", text: format!("title: NAME\n{SHOP}"), command: "show a.yaml" }
    }

    fn list() -> Self {
        Self { file: "a.csv", text: "Application,RTO,Recovery time\nNAME,4 h,1 h\n".into(), command: "import a.csv" }
    }

    fn log() -> Self {
        let text = "start,minutes,service\n2024-01-15 09:00,45,web\n2024-08-19 18:40,90,web\n2024-09-01 08:00,5,NAME\n";
        Self { file: "a.csv", text: text.into(), command: "fit shop.yaml a.csv" }
    }

    fn with_name(&self, name: &[u8]) -> Vec<u8> {
        let (before, after) = self.text.split_once("NAME").expect("a place for the name");
        [before.as_bytes(), name, after.as_bytes()].concat()
    }

    fn run(&self, content: &[u8]) -> Outcome {
        self.run_in("C", content)
    }

    fn run_in(&self, locale: &str, content: &[u8]) -> Outcome {
        let directory = temp_dir();
        fs::write(directory.path().join("shop.yaml"), SHOP).expect("writable");
        fs::write(directory.path().join(self.file), content).expect("writable");
        Outcome::of(command(self.command).current_dir(&directory).env_remove("LANGUAGE").env("LC_ALL", locale))
    }

    /// Asserts that the content is read like the same text in UTF-8, with a warning if it is in this other encoding.
    fn assert_reads(&self, name: &str, content: &[u8], encoding: Option<&str>) {
        let expected = self.run(&self.with_name(name.as_bytes())).exits(0);
        let actual = self.run(content).exits(0);
        assert_says(&actual.stdout, &[name]);
        let Some(encoding) = encoding else {
            assert_omits(&actual.stderr, &["Unicode"]);
            return assert_eq!((actual.stdout, actual.stderr), (expected.stdout, expected.stderr));
        };
        assert_names_encoding(&actual, encoding);
        // A fit has its warnings in its result, below all that was read.
        let read = |outcome: &Outcome| outcome.stdout.split("\n! ").next().map(String::from);
        assert_eq!(read(&actual), read(&expected));
    }
}

#[track_caller]
fn assert_names_encoding(outcome: &Outcome, encoding: &str) {
    let words = [&*format!("is not in Unicode, and was read as {encoding}"), "save the file as UTF-8"];
    assert_says(&format!("{}{}", outcome.stdout, outcome.stderr), &words);
}

fn utf16(text: &str) -> [Vec<u8>; 2] {
    [u16::to_le_bytes, u16::to_be_bytes].map(|order| text.encode_utf16().flat_map(order).collect())
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn short_files_in_windows_1252_keep_their_signs_and_umlauts() {
    for input in [Input::scenario(), Input::list(), Input::log()] {
        for (name, bytes) in WESTERN {
            input.assert_reads(name, &input.with_name(bytes), Some("windows-1252"));
        }
    }
}

#[test]
fn a_list_in_windows_1251_is_recognized() {
    let list = Input::list();
    list.assert_reads(
        "Бухгалтерия",
        &list.with_name(b"\xc1\xf3\xf5\xe3\xe0\xeb\xf2\xe5\xf0\xe8\xff"),
        Some("windows-1251"),
    );
}

/// Only on Linux does the environment set the locale. ISO-8859-2 has the same `ł` as Windows-1250.
#[cfg(target_os = "linux")]
#[test]
fn the_locale_decides_for_a_list_or_a_log_but_not_for_a_scenario() {
    for (input, in_poland) in [(Input::list(), "Płace"), (Input::log(), "Płace"), (Input::scenario(), "P³ace")] {
        for (locale, name) in [("pl_PL.UTF-8", in_poland), ("en_US.UTF-8", "P³ace"), ("pl", "P³ace")] {
            let outcome = input.run_in(locale, &input.with_name(b"P\xb3ace")).exits(0);
            assert_says(&outcome.stdout, &[name]);
            assert_names_encoding(&outcome, if name == "Płace" { "ISO-8859-2" } else { "windows-1252" });
        }
    }
}

#[test]
fn every_command_names_a_guessed_encoding_even_if_it_fails() {
    let other = |file, text: &str, command| Input { file, text: text.into(), command };
    let slo = "kind: SLO\nmetadata: {name: NAME}\nspec: {objectives: [{target: 0.9}]}\n";
    for input in [
        other("a.csv", &Input::list().text, "check a.csv"),
        other("a.csv", &Input::list().text, "import a.csv --column rto=Limit"),
        other("a.csv", &Input::log().text, "fit shop.yaml a.csv --map other=web"),
        other("a.csv", "what,measured\nNAME,1 h\n", "plan shop.yaml --measured a.csv"),
        other("a.yaml", &Input::scenario().text, "show a.yaml -P services.web.instances=3"),
        other("a.yaml", slo, "run shop.yaml --slo a.yaml"),
    ] {
        assert_names_encoding(&input.run(&input.with_name(b"Z\xfcrich")), "windows-1252");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn utf_16_is_read_with_its_byte_order_mark() {
    for input in [Input::scenario(), Input::list(), Input::log()] {
        for content in utf16(&format!("\u{feff}{}", input.text.replace("NAME", "Zürich"))) {
            input.assert_reads("Zürich", &content, None);
        }
    }
}

#[test]
fn text_with_null_characters_must_be_saved_as_utf_8() {
    let other = |file, text: &str, command| Input { file, text: text.into(), command };
    for input in [
        Input::scenario(),
        Input::list(),
        Input::log(),
        other("a.csv", &Input::list().text, "run a.csv"),
        other("a.csv", "what,measured\nNAME,1 h\n", "plan shop.yaml --measured a.csv"),
        other("a.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: NAME}\n", "import a.yaml"),
        other("a.yaml", "apiVersion: openslo/v1\nkind: SLO\nmetadata: {name: NAME}\n", "run shop.yaml --slo a.yaml"),
        other("a.json", &read_text("tests/stored/v0.2/run.json"), "show a.json"),
    ] {
        let text = input.text.replace("NAME", "Zürich");
        let [little_endian, big_endian] = utf16(&text);
        for content in [little_endian, big_endian, text.replacen('\n', "\0\n", 1).into(), format!("{text}\0").into()] {
            let errors = input.run(&content).exits_with_any(&[1, 3]).stderr;
            assert_says(&errors, &["null character", "UTF-8"]);
        }
    }
}
