//! System fonts for the characters of a PNG that the embedded font lacks.

use ab_glyph::{Font, FontRef, FontVec};
use fontdb::{Database, Style, Weight};
use std::collections::BTreeSet;

/// The registered keyword of the PNG text chunk that holds a warning.
pub(super) const WARNING: &str = "Warning";

#[derive(Default)]
pub(super) struct Fallback {
    fonts: Vec<FontVec>,
    illegible: BTreeSet<char>,
}

impl Fallback {
    /// Reads no font unless a character is missing.
    pub fn new(mut missing: BTreeSet<char>) -> Self {
        if missing.is_empty() {
            return Self::default();
        }
        let unshaped: BTreeSet<char> = missing.iter().copied().filter(|letter| needs_shaping(*letter)).collect();
        let mut database = Database::new();
        database.load_system_fonts();
        let mut faces: Vec<_> = database.faces().collect();
        faces.sort_by_cached_key(|face| {
            let name = &face.post_script_name;
            (face.style != Style::Normal, face.weight != Weight::NORMAL, !name.contains("Sans"), name)
        });
        let mut fonts = Vec::new();
        // macOS has a font of placeholders for all of Unicode.
        for face in faces.into_iter().filter(|face| !face.post_script_name.contains("LastResort")) {
            if missing.is_empty() {
                break;
            }
            let useful = database.with_face_data(face.id, |bytes, index| {
                let font = FontRef::try_from_slice_and_index(bytes, index).ok()?;
                let before = missing.len();
                missing.retain(|letter| !draws(&font, *letter));
                (missing.len() < before).then(|| FontVec::try_from_vec_and_index(bytes.to_vec(), index).ok())?
            });
            fonts.extend(useful.flatten());
        }
        Self { fonts, illegible: &missing | &unshaped }
    }

    pub fn font_for(&self, letter: char) -> Option<&FontVec> {
        self.fonts.iter().find(|font| draws(*font, letter))
    }

    pub fn warning(&self) -> Option<String> {
        let examples: String = self.illegible.iter().take(12).collect();
        let cause = "no installed font has them, or their script needs text shaping";
        (!examples.is_empty()).then(|| {
            format!("the PNG cannot show characters such as `{examples}`: {cause}; write an .svg file instead")
        })
    }
}

fn draws(font: &impl Font, letter: char) -> bool {
    let glyph = font.glyph_id(letter);
    glyph.0 != 0 && font.outline(glyph).is_some()
}

/// Scripts that run right to left, or that join or reorder their letters: Hebrew to Myanmar, Khmer and Mongolian.
fn needs_shaping(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{109f}' | '\u{1780}'..='\u{18af}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Why some text in a picture from this module is illegible. None if all is legible, and for other formats than PNG.
pub fn warning(picture: &[u8]) -> Option<String> {
    let reader = png::Decoder::new(std::io::Cursor::new(picture)).read_info().ok()?;
    reader.info().utf8_text.iter().find(|chunk| chunk.keyword == WARNING)?.get_text().ok()
}
