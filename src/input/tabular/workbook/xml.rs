//! Walks the XML parts of a workbook.

use super::problem::Problem;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use std::io::{BufReader, Cursor};
use zip::ZipArchive;

pub(super) type Archive<'b> = ZipArchive<Cursor<&'b [u8]>>;

/// Names are without their prefix.
pub(super) enum Node<'n> {
    Open(&'n str, &'n BytesStart<'n>),
    Text(&'n str),
    Close(&'n str),
}

pub(super) type Visitor<'v> = &'v mut dyn FnMut(Node) -> Result<(), Problem>;

/// The position of an entry. Some programs write backslashes, or another case.
pub(super) fn find(archive: &mut Archive, path: &str) -> Option<usize> {
    archive.index_for_name(path).or_else(|| {
        let is_same = |name: &[u8]| String::from_utf8_lossy(name).replace('\\', "/").eq_ignore_ascii_case(path);
        (0..archive.len()).find(|index| archive.by_index_raw(*index).is_ok_and(|entry| is_same(entry.name_raw())))
    })
}

pub(super) fn walk(archive: &mut Archive, path: &str, visit: Visitor) -> Result<(), Problem> {
    let index = find(archive, path).ok_or(Problem::Damaged)?;
    let entry = archive.by_index(index).map_err(|_| Problem::Damaged)?;
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(entry));
    reader.config_mut().expand_empty_elements = true;
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer).map_err(|_| Problem::Damaged)? {
            Event::Start(tag) => visit(Node::Open(tag.local_name().as_ref(), &tag))?,
            Event::Text(text) => visit(Node::Text(&text.xml10_content()))?,
            Event::GeneralRef(name) => visit(Node::Text(&unescape(&format!("&{};", &*name)).unwrap_or_default()))?,
            Event::End(tag) => visit(Node::Close(tag.local_name().as_ref()))?,
            Event::Eof => return Ok(()),
            _ => {}
        }
    }
}

/// `name` is without a prefix.
pub(super) fn attribute(tag: &BytesStart, name: &str) -> Option<String> {
    let found = tag.attributes().with_checks(false).flatten().find(|found| found.key.local_name().as_ref() == name)?;
    Some(unescape(&found.value).ok()?.into())
}
