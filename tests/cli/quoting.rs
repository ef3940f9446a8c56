//! The quotes for each shell. `.ci/paste.py` pastes the commands of the Windows program into cmd and PowerShell.

use hadr_core::shell::Shell;

#[test]
fn usual_arguments_are_written_alike_for_all_shells() {
    for shell in [Shell::Posix, Shell::Windows] {
        for plain in ["services.web@east.instances=4", "study.growth=20%", "zürich/1"] {
            assert_eq!(shell.word(plain), plain);
        }
        for text in ["", "interval=5 s", "in=[a,b]", "a,b", "it's", "R&D", "@home", "~", "#1", "srv-*"] {
            assert_eq!(shell.word(text), format!("\"{text}\""));
        }
        assert_eq!(shell.file("-a b.yaml"), "\"./-a b.yaml\"");
        assert_eq!(shell.file("-"), "-");
    }
}

#[test]
fn windows_keeps_backslashes_dollars_and_quotes() {
    for (text, word) in [
        (r".\shop.yaml", r".\shop.yaml"),
        (r"C:\My Plans\shop.yaml", r#""C:\My Plans\shop.yaml""#),
        (r".\my work\", r#".\my" work"\"#),
        ("cost_each=$100/month", r#"cost_each=$"100/month""#),
        ("instance MSSQL$PROD/1", r#"instance" MSSQL"$"PROD/1""#),
        ("19\" rack", r#""19"" rack""#),
        (".$a", r#"".`$a""#),
        (":a $b", r#"":a `$b""#),
        ("`a` & $b", r#""``a`` & `$b""#),
    ] {
        assert_eq!(Shell::Windows.word(text), word);
    }
}

#[cfg(unix)]
#[test]
fn sh_reads_back_every_pair_of_characters() {
    let letters: Vec<char> = (' '..='~').chain(['\n', '\t', 'é', '“']).collect();
    for first in &letters {
        let texts: Vec<String> = letters.iter().map(|second| format!("{first}{second}")).collect();
        let words: Vec<String> = texts.iter().map(|text| Shell::Posix.word(text)).collect();
        let script = format!(r"printf '%s\0' {}", words.join(" "));
        let printed = crate::support::shell(std::path::Path::new("."), &script).exits(0).stdout;
        assert_eq!(printed.split_terminator('\0').collect::<Vec<_>>(), texts);
    }
}
