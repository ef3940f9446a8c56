//! What a saved result holds besides its figures.

mod amounts;
mod data;
mod reasons;
mod replay;
mod spread;
