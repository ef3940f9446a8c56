//! Finds the application for which a dependency is a short form, if it can be no other system.

use super::application::Application;
use crate::cells::headings::words;
use crate::import::sheets::texts::remarks::without_note;
use crate::import::sheets::vocabulary::names::NameWord::{self, Generic, Kind, Machine, Product};

/// The words of each application's name: all, and those outside its remark.
pub(super) struct ShortNames(Vec<[Vec<String>; 2]>);

impl ShortNames {
    pub fn new(applications: &[Application]) -> Self {
        Self(applications.iter().map(|one| [&*one.name, without_note(&one.name)].map(plain_words)).collect())
    }

    /// A position among the applications.
    pub fn find(&self, name: &str) -> Option<usize> {
        let short = plain_words(name);
        if let Some(at) = self.in_brackets(&short) {
            return Some(at);
        }
        let is_neutral = |word: &String| matches!(NameWord::of(word), Generic | Machine);
        if let [word] = &short[..]
            && let Kind(kind) = NameWord::of(word)
        {
            // `Database` is the only database, unless that is named for a purpose.
            let is_of_kind = |word: &String| [Kind(kind), Product(kind)].contains(&NameWord::of(word));
            let at = self.only(|name| name.iter().any(is_of_kind))?;
            return self.0[at][1].iter().all(|word| is_of_kind(word) || is_neutral(word)).then_some(at);
        } else if short.iter().all(is_neutral) {
            return None;
        }
        let at = self.only(|name| short.iter().all(|word| name.contains(word)))?;
        // `Orders` and `Orders database` may be two systems, unlike `Redis` and `Redis cache`.
        let adds_nothing = |word: &String| match NameWord::of(word) {
            Kind(kind) => short.iter().any(|word| NameWord::of(word) == Product(kind)),
            _ => is_neutral(word),
        };
        let rest = self.0[at][1].strip_prefix(&short[..])?;
        rest.iter().all(adds_nothing).then_some(at)
    }

    /// `AD` for `Active Directory (AD)`. The `Oracle` of `Orders (Oracle)` is no initials, and may mean another row.
    fn in_brackets(&self, short: &[String]) -> Option<usize> {
        let mut fitting = (0..self.0.len()).filter(|at| self.0[*at][0].get(self.0[*at][1].len()..) == Some(short));
        let at = fitting.next().xor(fitting.next()).filter(|_| short.concat().contains(char::is_alphabetic))?;
        let initials: String = self.0[at][1].iter().filter_map(|word| word.chars().next()).collect();
        let is_only_mention = self.only(|name| short.iter().all(|word| name.contains(word))).is_some();
        (short == [initials] || is_only_mention).then_some(at)
    }

    fn only(&self, fits: impl Fn(&[String]) -> bool) -> Option<usize> {
        let mut fitting = (0..self.0.len()).filter(|at| fits(&self.0[*at][0]));
        fitting.next().xor(fitting.next())
    }
}

/// In lower case first, so that `PostgreSQL` stays one word.
fn plain_words(name: &str) -> Vec<String> {
    words(&name.to_lowercase())
}
