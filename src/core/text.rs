//! Decoding of input files, as editors, shells and spreadsheets save them.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use std::borrow::Cow;

/// The reason why a text with U+0000 is refused, as the end of a sentence about its file. UTF-16 without a byte order
/// mark decodes to such a text.
pub const HAS_NULL: &str = "contains a null character: save it as text in UTF-8";

/// The remedy for a file whose encoding had to be guessed.
pub const SAVE_AS_UTF_8: &str = "if a letter or a sign is wrong, save the file as UTF-8";

/// The region for a file that must read alike on every machine. Without a Western region as a hint, `£100` is taken for
/// Central European.
const DEFAULT_REGION: &str = "uk";

/// The text of a file, and how it was decoded.
pub struct Decoded<'t> {
    pub text: Cow<'t, str>,
    /// The name of the encoding, such as `windows-1250`, if the file is not in Unicode.
    guessed: Option<&'static str>,
}

impl<'t> Decoded<'t> {
    /// Decodes a file in the encoding of its byte order mark, or else in the one that `chardetng` finds. `region` is
    /// the hint of where the file was written, as a country code in lower case.
    ///
    /// The mark is removed, and malformed sequences become U+FFFD.
    pub fn new(bytes: &'t [u8], region: Option<&str>) -> Self {
        // Valid UTF-8 skips the detector, which would give the same answer but reads only some 10 MB a second.
        let found = if str::from_utf8(bytes).is_ok() { UTF_8 } else { guess(bytes, region.unwrap_or(DEFAULT_REGION)) };
        let (text, used, _) = found.decode(bytes);
        // The output encoding of UTF-16 is UTF-8 too.
        Self { text, guessed: (used.output_encoding() != UTF_8).then(|| used.name()) }
    }

    /// Says which encoding was guessed, as the end of a sentence about the file.
    pub fn doubt(&self) -> Option<String> {
        self.guessed.map(|encoding| format!("is not in Unicode, and was read as {encoding}"))
    }
}

/// Decodes a file as [`Decoded::new`] does, in the same way on every machine.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    Decoded::new(bytes, None).text
}

fn guess(bytes: &[u8], region: &str) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(Some(region.as_bytes()), Utf8Detection::Allow)
}

/// Whether a file is a workbook, an archive or a PDF, by its first bytes.
pub fn is_binary_document(bytes: &[u8]) -> bool {
    [&b"PK\x03\x04"[..], b"\x1f\x8b", b"\xd0\xcf\x11\xe0", b"%PDF"].iter().any(|magic| bytes.starts_with(magic))
}
