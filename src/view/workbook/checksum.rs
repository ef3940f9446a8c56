//! Tells a workbook that hadr wrote from one that may hold a user's work.
//!
//! A workbook is a ZIP archive, and its comment is a checksum of the rest. Other programs would keep a mere mark in the
//! document's properties.

use sha2::{Digest, Sha256};

/// In bytes: the length of the comment, and the comment. They end an archive.
const LENGTH_FIELD: usize = 2;
const COMMENT: usize = "hadr ".len() + 64;

pub(super) fn append(mut archive: Vec<u8>) -> Vec<u8> {
    let length = archive.split_off(archive.len() - LENGTH_FIELD);
    assert_eq!(length, [0; LENGTH_FIELD], "the archive has no comment yet");
    archive.extend(ending(&archive));
    archive
}

/// Whether these are the bytes of a workbook from hadr that no other program has saved since.
pub fn is_unedited_workbook(bytes: &[u8]) -> bool {
    let (content, end) = bytes.split_at(bytes.len().saturating_sub(LENGTH_FIELD + COMMENT));
    end == ending(content)
}

fn ending(content: &[u8]) -> Vec<u8> {
    let mut comment = String::from("hadr ");
    for byte in Sha256::digest(content) {
        comment += &format!("{byte:02x}");
    }
    assert_eq!(comment.len(), COMMENT);
    [&(COMMENT as u16).to_le_bytes(), comment.as_bytes()].concat()
}
