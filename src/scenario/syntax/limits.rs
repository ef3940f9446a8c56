//! Limits on input, so that no file exhausts the memory or the stack. `docs/limits.md` lists them.

use super::problem::{Place, Problems};
use super::tree::Node;

/// The size of a file. 10,000 services take about one million.
pub const BYTES: usize = 16_000_000;
/// Levels of nested lists and objects.
pub const DEPTH: usize = 64;
/// Values in a file or in one design, as [`Node::size`] counts them. 10,000 services have about 200,000.
pub const VALUES: usize = 500_000;
/// Characters of a name.
pub const NAME: usize = 256;
/// Sites and zones. Every two sites may have a link, and every place is looked up by name.
pub const PLACES: usize = 1_000;
/// Entries of all sections, in all designs of a file.
const ENTRIES: usize = 60_000;
/// Values in all designs of a file.
const ALL_VALUES: usize = 4 * VALUES;
const VARIANTS: usize = 1_000;

/// Counts the values that `like`, `in_each` and counts per place add to one design.
pub struct Budget(usize);

impl Budget {
    pub fn new(design: &Node<'_>) -> Self {
        Self(design.size())
    }

    /// Call it before the values are made. Reports an error and returns `None` beyond the limit.
    pub fn spend(&mut self, values: usize, place: Place, problems: &mut Problems) -> Option<()> {
        self.0 = self.0.saturating_add(values);
        if self.0 > VALUES {
            problems.error(place, "the design expands to more than 500,000 values", "model fewer, larger services");
        }
        (self.0 <= VALUES).then_some(())
    }
}

/// The size of all designs of a file.
#[derive(Default)]
pub struct Total {
    designs: usize,
    entries: usize,
    values: usize,
}

impl Total {
    /// Adds a design that is built `copies` times. Reports an error and returns `None` beyond a limit.
    pub fn add(&mut self, design: &Node<'_>, copies: usize, problems: &mut Problems) -> Option<()> {
        let entries = design.entries().iter().map(|section| section.value.entries().len());
        self.designs += 1;
        self.entries += copies * entries.sum::<usize>();
        self.values += copies * design.size();
        let message = match self {
            Self { designs, .. } if *designs > VARIANTS + 1 => "the file has more than 1,000 variants",
            Self { entries, .. } if *entries > ENTRIES => {
                "all designs together have more than 60,000 services and other entries"
            }
            Self { values, .. } if *values > ALL_VALUES => "all designs together have more than 2,000,000 values",
            _ => return Some(()),
        };
        problems.error(design.place, message, "move variants to other files, or model fewer, larger services");
        None
    }
}
