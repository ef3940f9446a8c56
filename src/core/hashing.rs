//! Hash tables whose hasher is compiled once.
//!
//! The standard hasher is inlined into every crate that uses it, and is slow in those that are not optimized.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, DefaultHasher, Hasher, RandomState};

pub type SharedHashMap<K, V> = HashMap<K, V, SharedState>;
pub type SharedHashSet<T> = HashSet<T, SharedState>;

/// `RandomState`, with its random keys.
#[derive(Clone, Default)]
pub struct SharedState(RandomState);

pub struct SharedHasher(DefaultHasher);

impl BuildHasher for SharedState {
    type Hasher = SharedHasher;

    #[inline(never)]
    fn build_hasher(&self) -> SharedHasher {
        SharedHasher(self.0.build_hasher())
    }
}

impl Hasher for SharedHasher {
    #[inline(never)]
    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    #[inline(never)]
    fn finish(&self) -> u64 {
        self.0.finish()
    }
}
