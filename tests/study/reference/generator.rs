//! Generates small designs, by merging random entries of `options.txt` and `schedules.txt`.

use super::tree::Tree;
use crate::support::Random;
use crate::support::{read_text, try_read};
use std::collections::BTreeMap;
use std::sync::LazyLock;

const SITES: [&str; 3] = ["north", "south", "west"];
/// An option that is still invalid after this many draws of its choices does not fit the design.
const DRAWS: usize = 3;

/// The entries of each section of `options.txt` and `schedules.txt`.
static SECTIONS: LazyLock<BTreeMap<String, Vec<String>>> = LazyLock::new(|| {
    let text = include_str!("schedules.txt").to_owned() + &read_text("tests/fixtures/reference/options.txt");
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.starts_with('#')).collect();
    let mut sections: Vec<(String, Vec<String>)> = Vec::new();
    for line in lines.into_iter().filter(|line| !line.is_empty()) {
        if let Some(name) = line.strip_prefix("== ") {
            sections.push((name.to_owned(), Vec::new()));
            continue;
        }
        let (_, entries) = sections.last_mut().expect("a section");
        match line.strip_prefix("- ") {
            Some(start) => entries.push(start.to_owned()),
            None => entries.last_mut().expect("an entry to continue").push_str(&format!(" {line}")),
        }
    }
    let mut merged: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (name, entries) in sections {
        merged.entry(name).or_default().extend(entries);
    }
    merged
});

/// A design that is valid after every step.
pub struct Generator<'r> {
    pub design: Tree,
    random: &'r mut Random,
    sites: &'static [&'static str],
}

impl<'r> Generator<'r> {
    /// The service `front`, the database `orders` and the user group `staff`, in one to three sites.
    pub fn new(random: &'r mut Random) -> Self {
        let sites = &SITES[..random.pick(&[1, 1, 2, 2, 2, 3])];
        let mut generator = Self { design: Tree::parse("hadr: 1"), random, sites };
        for site in sites {
            let place = generator.expand(&format!("places.{site}: <{{}}|{{}}|{{}}|{{zones: 2}}>"));
            generator.design = generator.design.with(&place);
        }
        generator.add_one("database");
        generator.add_one("front");
        generator
    }

    /// Tries to add this many entries of a section.
    pub fn add_some(&mut self, section: &str, count: usize) {
        for _ in 0..count {
            let option = self.random.pick(&SECTIONS[section]);
            self.try_add(&option);
        }
    }

    /// Adds one entry of a section.
    pub fn add_one(&mut self, section: &str) {
        for _ in 0..100 {
            let option = self.random.pick(&SECTIONS[section]);
            if self.try_add(&option) {
                return;
            }
        }
        panic!("no entry of `{section}` fits:\n{}", self.design.file());
    }

    /// Tries to add the entry with this number, so that consecutive seeds go through a whole section.
    pub fn add_in_turn(&mut self, section: &str, number: u64) {
        let options = &SECTIONS[section];
        self.try_add(&options[number as usize % options.len()]);
    }

    /// The entries of a section, each with random choices. They may not fit the design.
    pub fn options(&mut self, section: &str) -> Vec<String> {
        SECTIONS[section].iter().map(|option| self.expand(option)).collect()
    }

    /// Returns whether the option was added.
    fn try_add(&mut self, option: &str) -> bool {
        for _ in 0..DRAWS {
            let entries = self.expand(option);
            let extended = self.design.with(&entries);
            if try_read(&extended.file(), &[]).is_ok() {
                self.design = extended;
                return true;
            }
        }
        false
    }

    /// Replaces each `$variable` by its text, and each `<a|b>` by one of its choices.
    fn expand(&mut self, option: &str) -> String {
        let objective = format!("objectives.goal{}", self.design.keys("objectives").len() + 1);
        let mut text = option.to_owned();
        for variable in &SECTIONS["variables"] {
            let (name, value) = variable.split_once(" = ").expect("a variable and its text");
            text = text.replace(name, value);
        }
        text = text.replace("$objective", &objective);
        text = text.replace("$sites", &self.sites.join(", "));
        text = text.replace("$last", self.sites[self.sites.len() - 1]);
        while let Some(end) = text.find('>') {
            let start = text[..end].rfind('<').expect("the start of a choice");
            let choices: Vec<&str> = text[start + 1..end].split('|').collect();
            let choice = self.random.pick(&choices).to_owned();
            text.replace_range(start..=end, &choice);
        }
        text
    }
}

/// A design with any options, and no objectives yet. `turn` selects one of the options.
pub fn any_design(random: &mut Random, turn: u64) -> Generator<'_> {
    let further = random.below(3);
    let mut generator = Generator::new(random);
    generator.add_in_turn("irregular", turn);
    generator.add_some("regular", 2);
    generator.add_some("irregular", further);
    generator
}

/// A design in which no tie goes by file order, and in which more servers and faster detection do no harm.
pub fn regular_design(random: &mut Random) -> Generator<'_> {
    let mut generator = Generator::new(random);
    generator.add_some("regular", 3);
    generator
}

/// One entry of a section whose entries are complete designs.
pub fn whole_design(section: &str, random: &mut Random) -> Tree {
    let mut generator = Generator { design: Tree::Map(Vec::new()), random, sites: &SITES[..1] };
    generator.add_one(section);
    generator.design
}

/// A small design that combines backups, replication, failed attempts and weekly hours, and an entry of each section.
pub fn scheduled_design(seed: u64, sections: &[&str]) -> Tree {
    let random = &mut Random::new(seed);
    let data = random.pick(&[0, 1, 1, 2]);
    let work = random.below(4);
    let mut generator = Generator { design: whole_design("scheduled base", random), random, sites: &SITES[..2] };
    generator.add_one("scheduled backups");
    generator.add_some("scheduled data", data);
    generator.add_some("scheduled work", work);
    for section in sections {
        generator.add_one(section);
    }
    generator.design
}
