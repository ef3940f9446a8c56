//! Renders drawings as PowerPoint slides (PresentationML, ECMA-376), in which everything can be edited.
//!
//! A slide has the title in a placeholder, the `graphics` in one group with the alternative text, and above them the
//! `labels` as text boxes. Colors and fonts refer to the `theme`, and `package` puts slides into a file.
//!
//! No crate writes these parts. `ppt-rs` and `pptx` each bring a second `zip` and a second XML crate, and `ooxmlsdk`
//! generates a type for each element of the standard, of which a slide needs some thirty.

mod bullets;
mod frame;
mod graphics;
mod labels;
mod package;
mod theme;
mod tree;

pub(super) use bullets::{Section, lists};
pub(super) use package::{Layout, SlidePart, presentation};

use super::shape::Shape;
use frame::Placement;
use tree::{Ids, slide_of, title_placeholder};

/// Renders a drawing of this size, in pixels, as the XML of a slide with [`Layout::TitleOnly`].
pub(super) fn slide(shapes: &[Shape], size: (f64, f64)) -> String {
    let Title { text: title, lines, bottom } = Title::of(shapes);
    let body = &shapes[lines..];
    let placement = Placement::new(size, bottom);
    let labels = labels::gather(body, size.0);
    // The first label is the subtitle, which says what is drawn.
    let description = labels.first().map_or(title.clone(), |subtitle| format!("{title}. {}", subtitle.text()));

    let mut ids = Ids::default();
    let title_id = ids.take();
    let group = graphics::group(body, &description, placement, &mut ids);
    let mut tree = title_placeholder(title_id, &title, if group.is_none() { &description } else { "" });
    tree.extend(group);
    for label in &labels {
        tree += &label.text_box(ids.take(), placement);
    }
    slide_of(&tree)
}

/// The title of a drawing, which is its first text, with any further lines in the same style.
#[derive(Default)]
struct Title {
    text: String,
    lines: usize,
    /// Where it ends in the drawing, in pixels.
    bottom: f64,
}

impl Title {
    fn of(shapes: &[Shape]) -> Self {
        let Some(Shape::Text(.., style)) = shapes.first() else { return Self::default() };
        let mut texts = Vec::new();
        let mut bottom = 0.0;
        for shape in shapes {
            match shape {
                Shape::Text(text, (_, y), _, letters) if letters == style => {
                    texts.push(text.as_str());
                    bottom = y + letters.size / 2.0;
                }
                _ => break,
            }
        }
        Self { text: texts.join(" "), lines: texts.len(), bottom }
    }
}
