//! The files and exit codes of `hadr fit`.

use super::SHOP;
use crate::support::{assert_says, hadr_in, read_text, temp_dir};
use std::fs;

#[test]
fn the_command_writes_new_files_and_keeps_its_inputs() {
    let directory = temp_dir();
    let (path, hadr) = (|name: &str| directory.path().join(name), |line: &str| hadr_in(directory.path(), line));
    let scenario =
        format!("{SHOP}study: {{incidents: {{trials: 2}}, year: {{trials: 4, horizon: 1 year, sampling: plain}}}}");
    fs::write(path("shop.yaml"), &scenario).expect("writable");
    fs::copy("docs/synthetic-incidents.csv", path("log.txt")).expect("writable");
    let fit = |flags: &str| hadr(&format!("fit shop.yaml log.txt --map Storefront=web {flags}"));

    let screen = fit("-o new.yaml -o fit.json").exits(0).stdout;
    assert_says(&screen, &["DOWNTIME/YEAR before observed fitted next year (90%)", "SEVERITY", "BACKTEST: web"]);
    assert_says(&hadr("check new.yaml").exits(0).stdout, &["new.yaml: valid"]);
    assert_eq!(fit("--format json").exits(0).stdout, read_text(path("fit.json")));
    #[cfg(feature = "charts")]
    {
        hadr("chart fit.json -o history.svg").exits(0);
        assert_says(
            &read_text(path("history.svg")),
            &["of downtime a year since 2022-12-28; the scenario predicted", "90% prediction interval", "next year: "],
        );
    }

    for input in ["shop.yaml", "log.txt"] {
        assert_says(&fit(&format!("-o {input} --force")).exits(2).stderr, &["is an input"]);
    }
    assert_says(&fit("--where impact=major -o new.yaml").exits(1).stderr, &["already exists", "--force"]);
    fit("--where impact=major -o new.yaml --force").exits(0);
    assert_says(&read_text(path("new.yaml")), &["where impact=major"]);
    assert_says(&hadr("fit shop.yaml shop.yaml").exits(3).stderr, &["no column for the start"]);
    assert_eq!(read_text(path("shop.yaml")), scenario);
}
