//! Edits many services of a text. Each edit parses its text several times, so it gets only the lines of its service.

use hadr_scenario::Setting;
use hadr_scenario::edit::Source;

const HEADER: &str = "services:\n";
const INDENT: &str = "  ";
/// Fewer edits cost less than taking the text apart.
const LEAST_EDITS: usize = 10;

/// The lines of one service, or those before or after all of them.
struct Part {
    lines: String,
    /// Of the paths in its service. None if it cannot be edited alone.
    prefix: Option<String>,
}

/// An edit that fails on the lines of its service is made on the whole text, after the others.
pub(super) fn edit_all(
    source: &Source,
    settings: &[Setting],
    edit: &dyn Fn(&Source, &Setting) -> Option<Source>,
) -> Option<Source> {
    let text = source.clone().into_text();
    let mut parts = if settings.len() < LEAST_EDITS { vec![Part { lines: text, prefix: None }] } else { split(&text) };
    let mut others = Vec::new();
    for setting in settings {
        let owners =
            parts.iter_mut().filter(|part| part.prefix.as_ref().is_some_and(|one| setting.path.starts_with(one)));
        // A name may have dots.
        if let Some(part) = owners.max_by_key(|part| part.prefix.as_ref().map(String::len))
            && let Some(edited) = edit(&alone(&part.lines), setting)
            && let Some(lines) = edited.into_text().strip_prefix(HEADER)
        {
            part.lines = lines.into();
        } else {
            others.push(setting);
        }
    }
    let whole = Source::new("scenario.yaml", &String::from_iter(parts.into_iter().map(|part| part.lines)));
    others.into_iter().try_fold(whole, |source, setting| edit(&source, setting))
}

/// Finds the services that are indented as an import writes them.
fn split(text: &str) -> Vec<Part> {
    let mut parts = vec![Part { lines: String::new(), prefix: None }];
    let mut is_in_services = false;
    let mut services = Vec::new();
    for line in text.split_inclusive('\n') {
        let begins_key = |line: &str| !line.starts_with([' ', '#', '\n']);
        if begins_key(line) {
            is_in_services = line == HEADER;
            parts.push(Part { lines: String::new(), prefix: None });
        } else if is_in_services && line.strip_prefix(INDENT).is_some_and(begins_key) {
            services.push(parts.len());
            parts.push(Part { lines: String::new(), prefix: None });
        }
        parts.last_mut().expect("there is a first part").lines += line;
    }
    for position in services {
        let Part { lines, prefix } = &mut parts[position];
        let service = alone(lines);
        let Some(name) = service.names(&["services"]).pop() else { continue };
        // Only the whole text has the aliases of an anchor, and the values that a service inherits.
        if !lines.contains(": &") && service.value(&["services", &name, "like"]).is_none() {
            *prefix = Some(format!("services.{name}."));
        }
    }
    parts
}

fn alone(lines: &str) -> Source {
    Source::new("scenario.yaml", &format!("{HEADER}{lines}"))
}
