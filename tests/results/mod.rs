//! What a saved result holds besides its figures.

mod amounts;
mod data;
mod replay;
mod spread;
mod terms;
