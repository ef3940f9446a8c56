//! The words that the import understands, as data. Each has one meaning in its table, and readers see only that.
//!
//! The tables are meant to stay small: a value that they lack is a question, which the user answers once.

pub(super) mod cells;
pub(super) mod headers;
pub(super) mod names;
pub(super) mod protections;
pub(super) mod sites;
pub(super) mod stems;

use std::collections::HashMap;
use std::sync::OnceLock;

/// The most words in a phrase.
const LONGEST: usize = 4;

pub(super) struct Vocabulary<T: 'static> {
    /// Each meaning with its words and phrases, in lower case and between commas.
    entries: &'static [(T, &'static str)],
    index: OnceLock<HashMap<&'static str, (T, usize)>>,
}

impl<T: Copy> Vocabulary<T> {
    const fn new(entries: &'static [(T, &'static str)]) -> Self {
        Self { entries, index: OnceLock::new() }
    }

    pub fn get(&self, phrase: &str) -> Option<T> {
        self.ranked(phrase).map(|(meaning, _)| meaning)
    }

    pub fn has(&self, phrase: &str) -> bool {
        self.ranked(phrase).is_some()
    }

    /// With the position of the phrase in the table.
    pub fn ranked(&self, phrase: &str) -> Option<(T, usize)> {
        let index = self.index.get_or_init(|| {
            let mut index = HashMap::new();
            for (meaning, phrases) in self.entries {
                for phrase in phrases.split(", ") {
                    let earlier = index.insert(phrase, (*meaning, index.len()));
                    assert!(earlier.is_none(), "`{phrase}` has one meaning");
                }
            }
            index
        });
        index.get(phrase).copied()
    }

    /// The meanings in a text. Of the phrases that begin with a word, the longest counts.
    pub fn classify(&self, mut words: &[String]) -> Vec<Option<T>> {
        let mut meanings = Vec::new();
        while !words.is_empty() {
            let mut lengths = (1..=words.len().min(LONGEST)).rev();
            let found = lengths.find_map(|length| Some((self.get(&words[..length].join(" "))?, length)));
            meanings.push(found.map(|(meaning, _)| meaning));
            words = &words[found.map_or(1, |(_, length)| length)..];
        }
        meanings
    }
}
