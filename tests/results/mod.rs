//! What a saved result holds besides its figures.

mod data;
mod replay;
mod terms;
