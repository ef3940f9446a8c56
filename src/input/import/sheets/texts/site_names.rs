//! Reads the text that names a site: its words, whether it is a provider, and whether it has a remark.

use super::remarks::{is_denial, note};
use crate::cells::headings::words;
use crate::import::sheets::vocabulary::sites::SiteWord;
use std::collections::BTreeSet;
use unicode_normalization::UnicodeNormalization;

/// The words of a site's name. Empty if none is stated.
pub(in crate::import::sheets) type Name = BTreeSet<String>;

/// `DC-1` and `ＤＣ１` are `dc1`, and `On site` is `onsite`.
pub(in crate::import::sheets) fn name_in(text: &str) -> Name {
    let mut parts: Vec<String> = Vec::new();
    for word in words(&text.nfkc().collect::<String>().to_lowercase()) {
        match parts.last_mut() {
            Some(last)
                if word.starts_with(char::is_numeric) || SiteWord::of(&format!("{last}{word}")) == SiteWord::Own =>
            {
                *last += &word
            }
            _ => parts.push(word),
        }
    }
    parts.into_iter().collect()
}

pub(in crate::import::sheets) fn classified(name: &Name) -> Vec<SiteWord> {
    name.iter().map(|word| SiteWord::of(word)).collect()
}

/// `Yes` or `DR`.
pub(in crate::import::sheets) fn is_generic(name: &Name) -> bool {
    classified(name)
        .iter()
        .all(|word| matches!(word, SiteWord::Yes | SiteWord::Both | SiteWord::Dr | SiteWord::Primary | SiteWord::Site))
}

/// Whether a text is `Yes` or `No`, which names no site.
pub(in crate::import::sheets) fn is_yes_or_no(text: &str) -> bool {
    is_denial(text) || classified(&name_in(text)) == [SiteWord::Yes]
}

pub(in crate::import::sheets) fn is_provider(site: &str) -> bool {
    use SiteWord::*;
    let words = classified(&name_in(site));
    if words.contains(&Saas) {
        return !words.iter().any(|word| matches!(word, Unsure | Own | No | Moving));
    }
    words.contains(&Provider) && words.iter().all(|word| matches!(word, Provider | Hosting | AnyCloud))
}

/// `Leeds (half the capacity)` or `Leeds, if there is room`. A name goes on with a capital, as in `DC2 - Leeds`.
pub(in crate::import::sheets) fn has_remark(text: &str) -> bool {
    let text = text.replace(" - ", ",").replace(" – ", ",");
    let is_prose = |part: &str| part.split_whitespace().next().is_some_and(|word| word.chars().all(char::is_lowercase));
    !note(&text).is_empty() || text.split([',', ';', ':', '\n']).skip(1).any(is_prose)
}
