//! Reads what clap prints for `--help`. Its `Command` is private to the program, so a test cannot walk that.

use crate::support::hadr;

#[derive(Default)]
pub struct Help {
    /// Such as `hadr batch slurm`.
    pub command: String,
    /// Its paragraphs.
    pub about: Vec<String>,
    pub usage: String,
    pub subcommands: Vec<Item>,
    pub arguments: Vec<Item>,
    pub options: Vec<Item>,
    /// The lines of a script.
    pub examples: Vec<String>,
}

/// A subcommand, an argument or an option.
#[derive(PartialEq)]
pub struct Item {
    /// Such as `-o, --output <FILE>`.
    pub syntax: String,
    /// On one line, with the default and the possible values.
    pub text: String,
}

/// Clap indents the start of an item by at most this many columns, and the rest of its text by more.
const ITEM_INDENT: usize = 6;

impl Help {
    pub fn of(command: &str) -> Self {
        let text = hadr(&format!("{} --help", command.trim_start_matches("hadr"))).exits(0).stdout;
        let (about, rest) = text.split_once("\n\nUsage: ").expect("a usage line");
        let (usage, rest) = rest.split_once('\n').expect("a line");
        let mut help = Self {
            command: command.into(),
            about: about.split("\n\n").map(|paragraph| paragraph.replace('\n', " ")).collect(),
            usage: usage.replace("hadr.exe", "hadr"),
            ..Self::default()
        };
        let mut heading = "";
        for line in rest.lines().filter(|line| !line.trim().is_empty()) {
            let Some(indented) = line.strip_prefix("  ") else {
                heading = line;
                continue;
            };
            match heading {
                "Arguments:" => add_line(&mut help.arguments, line),
                "Options:" | "Lists of applications:" => add_line(&mut help.options, line),
                "Examples:" => help.examples.push(indented.into()),
                // `docs/cli.md` explains them.
                "Exit codes:" => {}
                _ => add_line(&mut help.subcommands, line),
            }
        }
        help.subcommands.retain(|subcommand| subcommand.syntax != "help");
        help.options.retain(|option| option.flag() != "--help");
        help
    }
}

impl Item {
    /// The long flag of an option, or else its short one.
    pub fn flag(&self) -> &str {
        self.syntax.rsplit(' ').find(|word| word.starts_with('-')).expect("an option has a flag")
    }
}

fn add_line(items: &mut Vec<Item>, line: &str) {
    let mut text = line.trim_start();
    if line.len() - text.len() <= ITEM_INDENT {
        let (syntax, rest) = text.split_once("  ").unwrap_or((text, ""));
        items.push(Item { syntax: syntax.into(), text: String::new() });
        text = rest;
    }
    let item = items.last_mut().expect("an item comes first");
    item.text = item.text.split_whitespace().chain(text.split_whitespace()).collect::<Vec<_>>().join(" ");
}
