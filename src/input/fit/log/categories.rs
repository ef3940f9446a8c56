//! Breaks the downtime down by the values of some columns, such as the severity or the type of an incident.
//!
//! Each such column is a *category*, and has one of a few *slots*. So a row needs to keep only a small *label* for each
//! slot, which is the position of its value.

use super::columns::MOST_CATEGORIES;
use super::targets::TargetId;

const SLOTS: usize = 1 + MOST_CATEGORIES;
/// A column keeps this many distinct values apart. All further values are counted together.
const MOST_VALUES: usize = 24;
const OTHER_VALUES: &str = "(others)";

/// A position in [`Categories`].
#[derive(Clone, Copy, PartialEq)]
pub(in crate::fit) struct Slot(usize);

impl Slot {
    /// The slot of the severity is shared by all logs, whatever they call that column.
    pub const SEVERITY: Self = Self(0);
}

/// For each slot, the position of a row's value in [`Category::values`].
#[derive(Clone, Copy)]
pub(in crate::fit) struct Labels {
    by_slot: [u8; SLOTS],
}

impl Labels {
    pub const NONE: Self = Self { by_slot: [u8::MAX; SLOTS] };
}

/// The columns by whose values the downtime is broken down: the severity, and a few others.
#[derive(Default)]
pub(in crate::fit) struct Categories {
    by_slot: [Option<Category>; SLOTS],
}

pub(in crate::fit) struct Category {
    pub column: String,
    /// Whether the column's name says that it holds types or states.
    pub is_kind: bool,
    pub values: Vec<CategoryValue>,
}

/// One value of a column, with the outages that have it.
#[derive(Default)]
pub(in crate::fit) struct CategoryValue {
    pub name: String,
    pub rows: usize,
    /// The downtime in seconds, summed over the targets and their fleets.
    pub downtime: f64,
    /// The downtime, with each outage multiplied by the weight of its target.
    pub weighted: f64,
    /// The owner of the last outage that was counted.
    last_owner: Option<Owner>,
    /// The time until which the outages of that owner have been counted.
    counted_until: f64,
}

/// The target and the host of an outage.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::fit) struct Owner {
    pub target: TargetId,
    pub host: u64,
}

/// An outage with the labels of its row, as [`Categories::count`] takes it.
pub(in crate::fit) struct Labeled {
    pub labels: Labels,
    pub owner: Owner,
    pub start: f64,
    pub end: f64,
    pub weight: f64,
    /// Whether another outage stands for the same row.
    pub is_copy: bool,
}

impl Categories {
    /// Returns the slot of the severity. The first log that has such a column gives the category its name.
    pub fn severity(&mut self, column: &str) -> Slot {
        self.by_slot[0].get_or_insert_with(|| Category { column: column.into(), is_kind: true, values: Vec::new() });
        Slot::SEVERITY
    }

    /// Returns the slot of a column other than the severity, or `None` if all slots are taken. Columns of the same name
    /// in several logs share a slot.
    pub fn other(&mut self, column: &str, is_kind: bool) -> Option<Slot> {
        let at = (1..SLOTS).find(|&at| self.by_slot[at].as_ref().is_none_or(|category| category.column == column))?;
        self.by_slot[at].get_or_insert_with(|| Category { column: column.into(), is_kind, values: Vec::new() });
        Some(Slot(at))
    }

    /// Records in `labels` that a row has this value in a slot. Returns whether the value is new.
    pub fn label(&mut self, labels: &mut Labels, Slot(slot): Slot, name: &str) -> bool {
        let values = &mut self.by_slot[slot].as_mut().expect("a slot has its column").values;
        let at = values.iter().position(|value| value.name == name).unwrap_or(values.len()).min(MOST_VALUES);
        let is_new = at == values.len();
        if is_new {
            values.push(CategoryValue {
                name: if at < MOST_VALUES { name } else { OTHER_VALUES }.into(),
                ..CategoryValue::default()
            });
        }
        labels.by_slot[slot] = at as u8;
        is_new
    }

    /// Adds an outage to the downtime of each of its values. Outages must come sorted by owner and start, so that
    /// overlapping outages with the same value count once.
    pub fn count(&mut self, outage: &Labeled) {
        for (category, label) in self.by_slot.iter_mut().zip(outage.labels.by_slot) {
            let Some(value) = category.as_mut().and_then(|category| category.values.get_mut(usize::from(label))) else {
                continue;
            };
            let counted_until = if value.last_owner == Some(outage.owner) { value.counted_until } else { outage.start };
            let added = (outage.end - outage.start.max(counted_until)).max(0.0);
            value.rows += usize::from(!outage.is_copy);
            value.downtime += added;
            value.weighted += outage.weight * added;
            value.last_owner = Some(outage.owner);
            value.counted_until = outage.end.max(counted_until);
        }
    }

    pub fn all(&self) -> impl Iterator<Item = (Slot, &Category)> {
        self.by_slot.iter().enumerate().filter_map(|(at, category)| Some((Slot(at), category.as_ref()?)))
    }
}
