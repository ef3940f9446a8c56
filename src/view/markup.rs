//! Texts inside HTML and Markdown: what would be read as markup there is made harmless.

/// A text as HTML shows it.
pub fn html(text: &str) -> String {
    let letter = |letter| match letter {
        '&' => "&amp;".into(),
        '<' => "&lt;".into(),
        '>' => "&gt;".into(),
        '"' => "&quot;".into(),
        _ => String::from(letter),
    };
    text.chars().map(letter).collect()
}

/// A text as Markdown shows it, also in a table.
pub fn markdown(text: &str) -> String {
    let is_markup =
        |letter| matches!(letter, '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '&' | '$' | '|' | '~' | '#');
    crate::phrase::one_line(text)
        .chars()
        .flat_map(|letter| is_markup(letter).then_some('\\').into_iter().chain([letter]))
        .collect()
}
