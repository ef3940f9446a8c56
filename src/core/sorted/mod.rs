//! A map and a set that keep their items in a sorted vector.
//!
//! They have the order and the usual methods of `BTreeMap` and `BTreeSet`, which compile to several times as much code
//! for each type of item. Inserting or removing an item moves all later ones, so use the standard types for a
//! collection that can hold an item for each instance, partition or trial, and that changes in any order.

mod map;
mod set;

pub use map::{Entry, SortedMap};
pub use set::SortedSet;

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    /// Pseudorandom keys below 40, by Fibonacci hashing, each with its position.
    fn entries(seed: u64, count: u64) -> Vec<(u64, u64)> {
        let key = |position: u64| ((seed << 32 | position).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) % 40;
        (0..count).map(|position| (key(position), position)).collect()
    }

    #[test]
    fn a_map_behaves_like_the_standard_one() {
        for seed in 0..50 {
            let mut map = SortedMap::from_iter(entries(seed, seed));
            let mut expected = BTreeMap::from_iter(entries(seed, seed));
            for (key, value) in entries(seed + 100, 100) {
                match value % 5 {
                    0 => assert_eq!(map.insert(key, value), expected.insert(key, value)),
                    1 => assert_eq!(map.remove(&key), expected.remove(&key)),
                    2 => assert_eq!(map.entry(key).or_insert(value), expected.entry(key).or_insert(value)),
                    3 => assert_eq!(map.get(&key), expected.get(&key)),
                    _ => assert!(map.range(key..=key + 5).eq(expected.range(key..=key + 5))),
                }
                assert!(map.iter().eq(&expected), "{map:?} differs from {expected:?}");
            }
            assert_eq!(format!("{map:?}"), format!("{expected:?}"));
        }
    }

    #[test]
    fn a_set_behaves_like_the_standard_one() {
        let keys = |seed| entries(seed, seed % 12).into_iter().map(|(key, _)| key);
        for seed in 0..50 {
            let mut set = SortedSet::from_iter(keys(seed));
            let mut expected = BTreeSet::from_iter(keys(seed));
            let other = SortedSet::from_iter(keys(seed + 101));
            let expected_other = BTreeSet::from_iter(keys(seed + 101));
            assert_eq!(set.is_disjoint(&other), expected.is_disjoint(&expected_other));
            assert_eq!(set.is_subset(&other), expected.is_subset(&expected_other));
            assert_eq!(set.cmp(&other), expected.cmp(&expected_other));
            for (key, position) in entries(seed + 100, 100) {
                match position % 3 {
                    0 => assert_eq!(set.insert(key), expected.insert(key)),
                    1 => assert_eq!(set.remove(&key), expected.remove(&key)),
                    _ => assert_eq!(set.contains(&key), expected.contains(&key)),
                }
                assert!(set.iter().eq(&expected), "{set:?} differs from {expected:?}");
            }
            assert_eq!(format!("{set:?}"), format!("{expected:?}"));
        }
    }
}
