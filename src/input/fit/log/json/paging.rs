//! What the fields beside a list say of further pages, which the file lacks.

use super::objects::Object;
use hadr_core::phrase::{plural, quote};
use hadr_results::figure::amount::count;

/// Keys, without case and punctuation: of the number of all rows, and of all pages.
const TOTALS: &str = "total totalcount totalresults totalrecords totalitems totalelements totalentries totalsize \
                      totalrows count odatacount";
const PAGES: &str = "totalpages pagecount pages lastpage";
/// Keys that are true, or have a link or a token, if a page follows.
const MORE: &str = "more hasmore hasnext hasnextpage moreresults truncated istruncated next nextpage nextpageurl \
                    nexturl nextlink odatanextlink nexttoken nextpagetoken nextcursor nextrecordsurl continuationtoken";
/// Keys that are false if a page follows.
const LAST: &str = "islast islastpage lastpage last";
/// Keys of the objects that hold pagination fields.
const HOLDERS: &str = "meta metadata responsemetadata pagination paging page pageinfo links";
/// An object with more keys holds rows by their ids.
const MOST_KEYS: usize = 100;

#[derive(Clone, Default)]
pub(super) struct Paging {
    /// The key that states the number of all rows, and that number.
    total: Option<(String, usize)>,
    /// A key that announces another page.
    more: Option<String>,
}

impl Paging {
    /// Adds what the last of some pages says.
    pub fn with(mut self, pages: &[Object]) -> Self {
        if let Some(last) = pages.last() {
            self.read(last, pages.len(), 2);
        }
        self
    }

    /// A warning if the `rows` of the file `name` are not all.
    pub fn warning(&self, name: &str, rows: usize) -> Option<String> {
        let evidence = match (&self.total, &self.more) {
            (Some((key, total)), _) if *total > rows => format!("{} is {}", quote(key), count(*total as f64)),
            (_, Some(key)) => format!("{} announces another page", quote(key)),
            _ => return None,
        };
        Some(format!(
            "{} has {}, but {evidence}. Unless the other pages are given too, downtime is understated.",
            quote(name),
            plural(rows, "row")
        ))
    }

    fn read(&mut self, object: &Object, pages: usize, depth: usize) {
        for (key, value) in object.0.iter().take(MOST_KEYS) {
            let letters: String = key.chars().filter(char::is_ascii_alphabetic).collect();
            let is_among = |keys: &str| keys.split(' ').any(|known| known.eq_ignore_ascii_case(&letters));
            let text = value.trim_matches('"');
            let number: Option<usize> = text.parse().ok();
            let is_set = !["", "null", "false", "0", "{}"].contains(&text) && !value.starts_with('[');
            let has_more_pages = is_among(PAGES) && number.is_some_and(|all| all > pages);
            if is_among(MORE) && is_set || is_among(LAST) && text == "false" || has_more_pages {
                self.more = Some(key.to_string());
            } else if is_among(TOTALS) && number > self.total.as_ref().map(|(_, total)| *total) {
                self.total = number.map(|total| (key.to_string(), total));
            } else if is_among(HOLDERS) && value.starts_with('{') && depth > 0 {
                self.read(&Object::parse(value), pages, depth - 1);
            }
        }
    }
}
