//! Tells a dependency that has no row of its own from a misspelled name of one that has.

use super::application::Application;
use super::applications::name_problem;
use super::names::{key, service_name};
use super::remarks::without_note;
use super::short_names::ShortNames;
use super::vocabulary::names::NameWord;
use crate::cells::headings::words;
use hadr_core::phrase::{nearest, quote};
use std::collections::HashMap;

/// Each is compared with every application.
const MAX_NAMES: usize = 200;

/// The dependencies without a row.
#[derive(Default)]
pub(super) struct Unlisted {
    /// For the key of each name: its name in the scenario, or why it is refused.
    judged: HashMap<String, Result<String, String>>,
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

    /// The name in the scenario of a service that is assumed to be up.
    pub fn admit(&mut self, name: &str, applications: &[Application]) -> Result<String, String> {
        let key = key(name);
        if !self.judged.contains_key(&key) {
            if self.judged.len() == MAX_NAMES {
                return Err(format!("more than {MAX_NAMES} dependencies have no row: add rows for them"));
            }
            let judged = self.judge(name, applications);
            self.judged.insert(key.clone(), judged);
        }
        self.judged[&key].clone()
    }

    /// Why a name is refused as a caller, or as a callee that resembles an application.
    pub fn describe(name: &str, near: Option<&str>) -> String {
        let help = match near {
            Some(near) => format!("write {}, or add a row for it", quote(near)),
            None => "add a row for it, and separate several names with `;`".into(),
        };
        format!("{} is not in the list of applications: {help}", quote(name))
    }

    /// The application that a name may mean: by a typo, as a part of its name or the reverse, or by its initials.
    pub fn near<'a>(&mut self, name: &str, applications: &'a [Application]) -> Option<&'a str> {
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
        let by_words = || self.words.iter().position(|other| resembles(other)).map(|at| &*applications[at].name);
        nearest(name, applications.iter().map(|one| &*one.name)).or_else(by_words)
    }

    fn judge(&mut self, name: &str, applications: &[Application]) -> Result<String, String> {
        // The remark may be what names an application, as in `Cache (Redis)`.
        let near = self.near(name, applications).or_else(|| self.near(without_note(name), applications));
        // A number alone refers to a row, and `yes` to something unnamed.
        let is_vague = words(name).iter().any(|word| matches!(NameWord::of(word), NameWord::All | NameWord::Reference))
            || !without_note(name).contains(char::is_alphabetic)
            || NameWord::of(&words(without_note(name)).concat()) == NameWord::Answer;
        if near.is_some() || is_vague {
            return Err(Self::describe(name, near));
        }
        let name = without_note(name);
        name_problem(name).map_or_else(|| Ok(service_name(name)), Err)
    }
}
