//! Writes the options and commands that messages suggest, so that a shell passes them on as they are meant.

use super::options::FitOptions;
use hadr_core::phrase::shell_word;

/// An option and its value. Every option of `fit` that takes a name accepts one that begins with `-`.
pub(super) fn option(flag: &str, value: &str) -> String {
    format!("{flag} {}", word(value))
}

/// A `--map` option. Its value is always in quotes, since users often add a `*`.
pub(super) fn map(pattern: &str, target: &str) -> String {
    format!("--map {}", shell_word(&format!("{pattern}={target}")))
}

/// The command that fits logs to a scenario with these options.
pub(super) fn command(scenario: &str, logs: &[&str], options: &FitOptions) -> String {
    let file = |name: &str| if name.starts_with('-') && name != "-" { word(&format!("./{name}")) } else { word(name) };
    let pair = |flag: &str, name: &str, value: &str| option(flag, &format!("{name}={value}"));
    let mut words = vec!["hadr fit".into(), file(scenario)];
    words.extend(logs.iter().map(|name| file(name)));
    words.extend(options.columns.iter().map(|(role, name)| pair("--column", role, name)));
    words.extend(options.maps.iter().map(|(pattern, target)| map(pattern, target)));
    words.extend(options.only.iter().map(|(column, values)| pair("--where", column, &values.join(","))));
    words.extend(options.skip.iter().map(|(column, values)| pair("--skip", column, &values.join(","))));
    words.extend(options.fleets.iter().map(|(service, count)| pair("--fleet", service, &count.to_string())));
    words.extend(options.down.iter().map(|state| option("--down", state)));
    words.extend(options.sheet.iter().chain(&options.sheets).map(|name| option("--sheet", name)));
    let single = [
        ("--list", &options.list),
        ("--from", &options.from),
        ("--until", &options.until),
        ("--date-format", &options.date_format),
        ("--time-zone", &options.time_zone),
        ("--affected", &options.affected.map(|share| share.to_string())),
    ];
    words.extend(single.into_iter().filter_map(|(flag, value)| Some(option(flag, value.as_ref()?))));
    words.extend(options.other_arguments.iter().map(|argument| word(argument)));
    words.join(" ")
}

fn word(text: &str) -> String {
    let is_plain = !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "-_./=:,+@%".contains(c));
    if is_plain { text.into() } else { shell_word(text) }
}
