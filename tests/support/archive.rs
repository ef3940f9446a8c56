//! Reads and varies workbooks and presentations, which are ZIP archives.

use std::io::{Cursor, Write};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

/// The archive with another content for one of its entries.
pub fn with_entry(archive: &[u8], name: &str, content: &[u8]) -> Vec<u8> {
    let mut source = ZipArchive::new(Cursor::new(archive)).expect("an archive");
    let replaced = source.index_for_name(name).expect("the entry exists");
    let mut target = ZipWriter::new(Cursor::new(Vec::new()));
    for index in (0..source.len()).filter(|index| *index != replaced) {
        target.raw_copy_file(source.by_index(index).expect("an entry")).expect("a copy in memory");
    }
    target.start_file(name, SimpleFileOptions::default()).expect("a new entry");
    target.write_all(content).expect("a write to memory");
    target.finish().expect("a write to memory").into_inner()
}

pub fn entry(archive: &[u8], name: &str) -> String {
    let mut archive = ZipArchive::new(Cursor::new(archive)).expect("an archive");
    std::io::read_to_string(archive.by_name(name).expect("the entry exists")).expect("text")
}

/// The XML of each slide of a presentation.
#[cfg(feature = "charts")]
pub fn slides(presentation: &[u8]) -> Vec<String> {
    let count = entry(presentation, "ppt/presentation.xml").matches("<p:sldId ").count();
    (1..=count).map(|number| entry(presentation, &format!("ppt/slides/slide{number}.xml"))).collect()
}
