//! What `hadr serve` and `hadr.html` need of the library. It is not API.

pub use crate::facade::live::{Answer, Job, Live, Outcome, Reply, Workspace};
