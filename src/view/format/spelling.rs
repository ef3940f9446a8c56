//! Gives a name such as `SAP S/4HANA` its spelling back, in text that is finished.
//!
//! The name of a service cannot have `/` or `@`, so an import writes `-` and keeps the original as the title. The
//! sentences in a result have the name. Both are equally long, so the layout stays as it is.

use hadr_results::Report;

/// The names and the titles that differ in nothing else.
#[derive(Clone, Default)]
pub(crate) struct Spelling(Vec<[String; 2]>);

impl Spelling {
    pub fn of(report: &Report) -> Self {
        let respelled = report.service_titles().filter(|(name, title)| title.replace(['/', '@'], "-") == *name);
        Self(respelled.map(|(name, title)| [name.into(), title.into()]).collect())
    }

    /// For text in a format that escapes characters other than those three.
    pub fn escaped(self, escape: impl Fn(&str) -> String) -> Self {
        Self(self.0.iter().map(|pair| pair.each_ref().map(|text| escape(text))).collect())
    }

    /// Leaves what a reader may type: code, paths, arguments and instances.
    pub fn apply(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for [name, title] in &self.0 {
            let first_word = name.split(' ').next().unwrap_or(name);
            for start in Vec::from_iter(text.match_indices(first_word).map(|(start, _)| start)) {
                if let Some(spelled) = respell(&text[start..], name, title)
                    && let end = start + spelled.len()
                    && is_prose(&text[..start], &text[end..])
                {
                    text.replace_range(start..end, &spelled);
                }
            }
        }
        text
    }
}

/// The title with the line breaks of the name, if the text begins with that.
fn respell(text: &str, name: &str, title: &str) -> Option<String> {
    let mut spelled = String::new();
    for (word, written) in name.split(' ').zip(title.split(' ')) {
        let rest = &text[spelled.len()..];
        let gap = rest.strip_suffix(rest.trim_start())?;
        rest[gap.len()..].strip_prefix(word)?;
        spelled.extend([gap, written]);
    }
    Some(spelled)
}

fn is_prose(before: &str, after: &str) -> bool {
    let line = before.rsplit('\n').next().unwrap_or(before);
    // The code of a color ends in a letter.
    let line = line.rsplit_once('\x1b').and_then(|(_, code)| code.split_once('m')).map_or(line, |(_, rest)| rest);
    let paragraph = before.rsplit("\n\n").next().unwrap_or(before);
    let is_quoted = paragraph.matches('`').count() % 2 == 1 || line.matches('"').count() % 2 == 1;
    let is_argument = line
        .split_whitespace()
        .next_back()
        .is_some_and(|word| word.starts_with("--") && word.contains(char::is_alphabetic));
    let continues = after.strip_prefix(['.', '/', '@', '-']).unwrap_or(after).starts_with(char::is_alphanumeric);
    !(is_quoted || is_argument || continues || line.ends_with(|c: char| c.is_alphanumeric() || c == '.'))
}
