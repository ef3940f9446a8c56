//! Writes the command line that imports files with certain options.

use super::Options;
use hadr_core::shell::{shell_file, shell_option, shell_word};

pub fn command<'n>(files: impl Iterator<Item = &'n str>, options: &Options) -> String {
    let mut words = vec!["hadr import".to_owned()];
    words.extend(files.map(shell_file));
    words.extend(options.sheets.iter().map(|sheet| shell_option("--sheet", sheet)));
    words.extend(options.columns.iter().map(|(role, name)| shell_option("--column", &format!("{role}={name}"))));
    for (role, text, meaning) in &options.values {
        words.push(shell_option("--value", &format!("{role}:{text}={meaning}")));
    }
    words.extend(options.ignores_rest.then(|| "--ignore-rest".into()));
    words.extend(options.confirm.iter().map(|code| shell_option("--confirm", code)));
    words.extend(options.lost_site.iter().map(|site| shell_option("--lose", site)));
    words.extend(options.entries.iter().map(|entry| shell_option("--entry", entry)));
    words.extend(options.bandwidth.iter().map(|rate| shell_option("--bandwidth", rate)));
    for argument in &options.other_arguments {
        let is_flag = argument.starts_with('-') && argument.chars().all(|c| c == '-' || c.is_ascii_alphabetic());
        words.push(if is_flag { argument.clone() } else { shell_word(argument) });
    }
    words.join(" ")
}
