//! What every slide has: its tree of numbered shapes, and its placeholders.

use super::frame::hundredths_of_points;
use crate::chart::letters::{INK, Letters};
use quick_xml::escape::escape;

/// The style and the width of the title in `parts/master.xml`, in pixels.
const TITLE: Letters = Letters { size: 28.0, bold: true, color: INK };
const TITLE_WIDTH: f64 = 1200.0;
/// A title that is too long for this size takes a second line.
const SMALLEST_TITLE: f64 = 20.0;

/// Numbers the shapes of a slide.
#[derive(Default)]
pub(super) struct Ids {
    taken: usize,
}

impl Ids {
    pub fn take(&mut self) -> usize {
        self.taken += 1;
        // The tree of all shapes has the number 1.
        self.taken + 1
    }
}

/// The title takes its place and its style from the master, and has a size of its own only if it is long.
pub(super) fn title_placeholder(id: usize, title: &str, description: &str) -> String {
    let fitting = (TITLE.size * TITLE_WIDTH / TITLE.width(title)).max(SMALLEST_TITLE);
    let size = if fitting < TITLE.size { format!(r#" sz="{}""#, hundredths_of_points(fitting)) } else { String::new() };
    let paragraph = format!("<a:p><a:r><a:rPr{size}/><a:t>{}</a:t></a:r></a:p>", escape(title));
    placeholder(id, "Title", description, r#"type="title""#, &paragraph)
}

/// `role` has the attributes by which the shape finds its counterpart in the layout.
pub(super) fn placeholder(id: usize, name: &str, description: &str, role: &str, paragraphs: &str) -> String {
    format!(
        "<p:sp><p:nvSpPr><p:cNvPr id=\"{id}\" name=\"{name}\" descr=\"{}\"/>\
         <p:cNvSpPr><a:spLocks noGrp=\"1\"/></p:cNvSpPr><p:nvPr><p:ph {role}/></p:nvPr></p:nvSpPr>\
         <p:spPr/><p:txBody><a:bodyPr/><a:lstStyle/>{paragraphs}</p:txBody></p:sp>\n",
        escape(description)
    )
}

pub(super) fn slide_of(shapes: &str) -> String {
    format!(include_str!("parts/slide.xml"), shapes = shapes)
}
