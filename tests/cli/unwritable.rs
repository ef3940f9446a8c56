//! An output that cannot be written is reported before the simulation, and a finished result is kept.

use crate::support::{assert_says, hadr_in, read_text, shell, temp_dir};
use std::fs;
use tempfile::TempDir;

/// Each way of writing outputs, and a suffix for it.
const COMMANDS: &[(&str, &str)] = &[
    ("run shop.yaml", "json"),
    ("show shop.yaml", "txt"),
    ("plan shop.yaml", "md"),
    ("fit shop.yaml log.csv", "json"),
    ("fit shop.yaml log.csv", "yaml"),
    #[cfg(feature = "charts")]
    ("chart shop.yaml", "svg"),
    #[cfg(feature = "charts")]
    ("report shop.yaml", "html"),
];

fn project() -> TempDir {
    let scenario = "hadr: 1\nservices: {web: {instances: 2}}\nusers: {all: {count: 10, enter: web}}\n\
                    study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}\n";
    let directory = temp_dir();
    fs::write(directory.path().join("shop.yaml"), scenario).unwrap();
    fs::write(directory.path().join("log.csv"), "start,minutes\n2024-01-15 09:00,45\n2024-08-19 18:40,90").unwrap();
    directory
}

#[test]
fn an_unwritable_output_is_named_as_typed_before_the_simulation() {
    let directory = project();
    // Permissions would not stop root, but the limits on the name and the size of a file do.
    for (limit, stem) in [("", "x".repeat(300)), ("trap '' XFSZ; ulimit -f 0;", "./result".into())] {
        for (command, suffix) in COMMANDS {
            let script = format!("{limit} hadr {command} --count-instants -o {stem}.{suffix}");
            let errors = shell(directory.path(), &script).exits(1).stderr;
            assert_says(&errors, &["instants: 0", &format!("cannot write `{stem}.{suffix}`"), "choose another"]);
            assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2, "{script}");
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_result_is_kept_if_its_file_becomes_unwritable() {
    for (command, suffix) in COMMANDS {
        for (obstacle, refuge) in [(format!("mkdir out/a.{suffix}"), "out"), ("rmdir out".into(), ".")] {
            let directory = project();
            let path = |name: &str| directory.path().join(name);
            hadr_in(directory.path(), &format!("{command} -o expected.{suffix}")).exits(0);
            // hadr opens the scenario, which is now a pipe, after it has checked its outputs.
            let script = format!(
                "mkdir out; mv shop.yaml text; mkfifo shop.yaml
                 (exec > /dev/null 2>&1; exec > shop.yaml; {obstacle}; cat text) &
                 hadr {command} -o out/a.{suffix} -o b.{suffix}"
            );
            let errors = shell(directory.path(), &script).exits(1).stderr;
            assert_says(&errors, &[&format!("the result for `out/a.{suffix}` is in")]);
            let rescued = path(errors.split_once(" is in `").unwrap().1.split_once('`').unwrap().0);
            assert_eq!(rescued.parent().unwrap().canonicalize().unwrap(), path(refuge).canonicalize().unwrap());
            assert_eq!(rescued.extension().unwrap(), *suffix);
            let expected = read_text(path(&format!("expected.{suffix}")));
            assert_eq!(read_text(rescued), expected, "{script}");
            assert_eq!(read_text(path(&format!("b.{suffix}"))), expected, "{script}");
        }
    }
}
