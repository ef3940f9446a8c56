//! The `.pptx` file: a ZIP archive of the slides, their master, layouts and theme, and the relationships between them.

use super::theme;
use std::io::{Cursor, Write};
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{System, ZipWriter};

const DECLARATION: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n";
const PRESENTATION: &str = "ppt/presentation.xml";
const PROPERTIES: &str = "ppt/presProps.xml";
/// The standard does not require this part, but PowerPoint is reported to repair a file without it.
const VIEW: &str = "ppt/viewProps.xml";
const MASTER: &str = "ppt/slideMasters/slideMaster1.xml";
const THEME: &str = "ppt/theme/theme1.xml";

/// One slide of a presentation.
#[derive(PartialEq)]
pub(in crate::chart) struct SlidePart {
    pub layout: Layout,
    pub xml: Vec<u8>,
}

/// Which placeholders a slide has. PowerPoint's own themes have layouts of the same names.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::chart) enum Layout {
    TitleOnly,
    TitleAndContent,
}

impl Layout {
    const ALL: [Self; 2] = [Self::TitleOnly, Self::TitleAndContent];

    fn path(self) -> &'static str {
        match self {
            Self::TitleOnly => "ppt/slideLayouts/slideLayout1.xml",
            Self::TitleAndContent => "ppt/slideLayouts/slideLayout2.xml",
        }
    }

    fn xml(self) -> &'static [u8] {
        match self {
            Self::TitleOnly => include_bytes!("parts/title-only.xml"),
            Self::TitleAndContent => include_bytes!("parts/title-and-content.xml"),
        }
    }
}

/// A file of the archive.
struct Part<'a> {
    path: &'a str,
    /// Its content type, without the beginning and the end that all share.
    kind: &'static str,
    xml: &'a [u8],
    /// The part refers to these as `rId1`, `rId2` and so on.
    links: Vec<Link<'a>>,
}

struct Link<'a> {
    kind: &'static str,
    path: &'a str,
}

/// Returns the bytes of a presentation with these slides.
pub(in crate::chart) fn presentation(slides: &[SlidePart]) -> Vec<u8> {
    let paths = Vec::from_iter((1..=slides.len()).map(|number| format!("ppt/slides/slide{number}.xml")));
    let link = |kind, path| Link { kind, path };
    let mut links =
        vec![link("slideMaster", MASTER), link("theme", THEME), link("presProps", PROPERTIES), link("viewProps", VIEW)];
    let mut ids = String::new();
    // The standard reserves the numbers below 256.
    for (id, path) in (256..).zip(&paths) {
        links.push(link("slide", path));
        ids += &format!(r#"<p:sldId id="{id}" r:id="rId{}"/>"#, links.len());
    }
    let main = format!(include_str!("parts/presentation.xml"), slides = ids);
    let theme = theme::part();
    let mut of_master = Vec::from(Layout::ALL.map(|layout| link("slideLayout", layout.path())));
    of_master.push(link("theme", THEME));

    let part = |path, kind, xml, links| Part { path, kind, xml, links };
    let mut parts = vec![
        part(PRESENTATION, "presentationml.presentation.main", main.as_bytes(), links),
        part(PROPERTIES, "presentationml.presProps", include_bytes!("parts/properties.xml").as_slice(), Vec::new()),
        part(VIEW, "presentationml.viewProps", include_bytes!("parts/view.xml").as_slice(), Vec::new()),
        part(THEME, "theme", theme.as_bytes(), Vec::new()),
        part(MASTER, "presentationml.slideMaster", include_bytes!("parts/master.xml").as_slice(), of_master),
    ];
    for layout in Layout::ALL {
        parts.push(part(layout.path(), "presentationml.slideLayout", layout.xml(), vec![link("slideMaster", MASTER)]));
    }
    for (path, SlidePart { layout, xml }) in paths.iter().zip(slides) {
        parts.push(part(path, "presentationml.slide", xml, vec![link("slideLayout", layout.path())]));
    }
    archive(&parts).expect("an archive in memory can be written")
}

fn archive(parts: &[Part]) -> ZipResult<Vec<u8>> {
    // These options have a fixed time. With a fixed system too, the bytes are the same everywhere.
    let options = SimpleFileOptions::DEFAULT.system(System::Dos);
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |path: &str, content: &[u8]| -> ZipResult<()> {
        zip.start_file(path, options)?;
        Ok(zip.write_all(content)?)
    };
    add("[Content_Types].xml", content_types(parts).as_bytes())?;
    add("_rels/.rels", relationships(&[Link { kind: "officeDocument", path: PRESENTATION }], "").as_bytes())?;
    for Part { path, xml, links, .. } in parts {
        add(path, xml)?;
        if !links.is_empty() {
            let (folder, name) = path.rsplit_once('/').expect("every part is in a folder");
            add(&format!("{folder}/_rels/{name}.rels"), relationships(links, folder).as_bytes())?;
        }
    }
    Ok(zip.finish()?.into_inner())
}

fn content_types(parts: &[Part]) -> String {
    let mut xml = format!(
        "{DECLARATION}<Types xmlns=\"http://schemas.openxmlformats.org/package/2006/content-types\">\
         <Default Extension=\"rels\" ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/>\
         <Default Extension=\"xml\" ContentType=\"application/xml\"/>"
    );
    for Part { path, kind, .. } in parts {
        xml += &format!(
            r#"<Override PartName="/{path}" ContentType="application/vnd.openxmlformats-officedocument.{kind}+xml"/>"#
        );
    }
    xml + "</Types>"
}

/// Lists the links of a part in this `folder`.
fn relationships(links: &[Link], folder: &str) -> String {
    const SCHEMAS: &str = "http://schemas.openxmlformats.org";
    let mut xml = format!(r#"{DECLARATION}<Relationships xmlns="{SCHEMAS}/package/2006/relationships">"#);
    for (id, Link { kind, path }) in (1..).zip(links) {
        let target = match folder {
            "" => (*path).to_owned(),
            "ppt" => path.trim_prefix("ppt/").to_owned(),
            _ => path.replacen("ppt", "..", 1),
        };
        xml += &format!(
            r#"<Relationship Id="rId{id}" Type="{SCHEMAS}/officeDocument/2006/relationships/{kind}" Target="{target}"/>"#
        );
    }
    xml + "</Relationships>"
}
