//! Slides of text: headings with bulleted lists, in the placeholder of the content.

use super::package::{Layout, SlidePart};
use super::tree::{Ids, placeholder, slide_of, title_placeholder};
use crate::chart::letters::{INK, Letters};
use hadr_core::phrase::one_line;
use quick_xml::escape::escape;

/// The style of an item in `parts/master.xml`. The embedded font is wider than that of the theme, hence the smaller size.
const ITEM: Letters = Letters { size: 19.5, bold: false, color: INK };
/// In pixels, as in the master: the width of an item, the height of the content and of a line, the space before an item,
/// and the height of a heading with its space.
const WIDTH: f64 = 1170.0;
const HEIGHT: f64 = 600.0;
const LINE: f64 = 25.6;
const SPACE: f64 = 5.4;
const HEADING: f64 = 45.0;

/// A heading with its items. A section without items is left out.
pub(in crate::chart) struct Section {
    pub heading: &'static str,
    pub items: Vec<String>,
}

/// Lays the sections out on as many slides as they need, which is at least one.
pub(in crate::chart) fn lists(title: &str, sections: &[Section]) -> Vec<SlidePart> {
    let mut contents = Vec::new();
    let mut paragraphs = String::new();
    let mut used = 0.0;
    for Section { heading, items } in sections {
        let mut has_heading = false;
        for item in items.iter().map(|item| one_line(item)) {
            let height = SPACE + LINE * (ITEM.width(&item) / WIDTH).ceil();
            let heading_height = if has_heading { 0.0 } else { HEADING };
            if used > 0.0 && used + heading_height + height > HEIGHT {
                contents.push(std::mem::take(&mut paragraphs));
                used = 0.0;
                has_heading = false;
            }
            if !has_heading {
                paragraphs += &paragraph(0, heading);
                used += HEADING;
                has_heading = true;
            }
            paragraphs += &paragraph(1, &item);
            used += height;
        }
    }
    contents.push(if paragraphs.is_empty() { "<a:p/>".into() } else { paragraphs });
    let continued = format!("{title} (continued)");
    let titles = std::iter::once(title).chain(std::iter::repeat(&*continued));
    titles.zip(&contents).map(|(title, paragraphs)| slide(title, paragraphs)).collect()
}

fn paragraph(level: usize, text: &str) -> String {
    format!(r#"<a:p><a:pPr lvl="{level}"/><a:r><a:t>{}</a:t></a:r></a:p>"#, escape(text))
}

fn slide(title: &str, paragraphs: &str) -> SlidePart {
    let mut ids = Ids::default();
    let mut tree = title_placeholder(ids.take(), title, "");
    tree += &placeholder(ids.take(), "Content", title, r#"idx="1""#, paragraphs);
    SlidePart { layout: Layout::TitleAndContent, xml: slide_of(&tree).into_bytes() }
}
