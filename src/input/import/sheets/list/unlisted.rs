//! Tells a dependency that has no row of its own from a misspelled name of one that has.

use super::application::Application;
use super::short_names::ShortNames;
use crate::cells::headings::words;
use crate::import::sheets::texts::names::{key, name_problem, written_name};
use crate::import::sheets::texts::remarks::without_note;
use crate::import::sheets::vocabulary::names::NameWord;
use hadr_core::phrase::nearest;
use std::collections::HashMap;

/// Each is compared with every application.
const MAX_NAMES: usize = 200;

/// What a name without a row is taken for.
#[derive(Clone)]
pub(super) enum Judgment {
    /// A system outside the list, with its name in the scenario.
    Outside(String),
    /// It may mean the applications at these positions, or others.
    Unclear(Vec<usize>),
}

/// The dependencies without a row.
#[derive(Default)]
pub(super) struct Unlisted {
    /// By the key of the name.
    judged: HashMap<String, Judgment>,
    /// The words of each application's name.
    words: Vec<Vec<String>>,
    short_names: Option<ShortNames>,
    /// For the key of each name: the application for which it is short.
    meant: HashMap<String, Option<usize>>,
}

impl Unlisted {
    /// The position of the application for which a name is short.
    pub fn meant(&mut self, name: &str, applications: &[Application]) -> Option<usize> {
        let key = key(name);
        if !self.meant.contains_key(&key) && self.meant.len() < MAX_NAMES {
            let short_names = self.short_names.get_or_insert_with(|| ShortNames::new(applications));
            // `DB (orders)` is not `DB (users)`.
            let has_no_remark = |at: &usize| without_note(&applications[*at].name) == applications[*at].name;
            let meant = short_names.find(name).or_else(|| short_names.find(without_note(name)).filter(has_no_remark));
            self.meant.insert(key.clone(), meant);
        }
        *self.meant.get(&key)?
    }

    pub fn judge(&mut self, name: &str, applications: &[Application]) -> Result<Judgment, String> {
        let key = key(name);
        if !self.judged.contains_key(&key) {
            if self.judged.len() == MAX_NAMES {
                return Err(format!("more than {MAX_NAMES} dependencies have no row: add rows for them"));
            }
            let judged = self.compare(name, applications);
            self.judged.insert(key.clone(), judged);
        }
        Ok(self.judged[&key].clone())
    }

    /// The applications that a name may mean: by a typo, as a part of their name or the reverse, or by their initials.
    fn near(&mut self, name: &str, applications: &[Application]) -> Vec<usize> {
        if self.words.is_empty() {
            self.words = applications.iter().map(|one| words(&one.name)).collect();
        }
        let named = words(name);
        let resembles = |other: &[String]| {
            let covers = |whole: &[String], part: &[String]| {
                let initials: String = whole.iter().filter_map(|word| word.chars().next()).collect();
                !part.is_empty() && part.iter().all(|word| whole.contains(word))
                    || whole.len() > 1 && part == [initials]
            };
            covers(&named, other) || covers(other, &named) || !named.is_empty() && named.concat() == other.concat()
        };
        let typo = nearest(name, applications.iter().map(|one| &*one.name));
        let is_near = |at: &usize| typo == Some(&applications[*at].name) || resembles(&self.words[*at]);
        (0..applications.len()).filter(is_near).collect()
    }

    fn compare(&mut self, name: &str, applications: &[Application]) -> Judgment {
        let plain = without_note(name);
        // A number alone refers to a row, and `yes` to something unnamed.
        let is_vague = words(name).iter().any(|word| matches!(NameWord::of(word), NameWord::All | NameWord::Reference))
            || !plain.contains(char::is_alphabetic)
            || NameWord::of(&words(plain).concat()) == NameWord::Answer;
        if is_vague || name_problem(plain).is_some() && self.near(name, applications).is_empty() {
            return Judgment::Unclear(Vec::new());
        }
        // The remark may be what names an application, as in `Cache (Redis)`.
        let mut near = self.near(name, applications);
        if near.is_empty() {
            near = self.near(plain, applications);
        }
        if near.is_empty() { Judgment::Outside(written_name(plain)) } else { Judgment::Unclear(near) }
    }
}
