//! The behaviors of a failover product that no key of the language can state. Only a profile in `products.yaml` sets
//! them.

use hadr_core::value::Span;
use serde::Serialize;

/// The behaviors of a failover product that only its profile can set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct ProductTraits {
    /// Whether a member whose process is dead keeps its vote.
    pub server_votes: bool,
    /// Whether a synchronous write waits for particular standbys, instead of the first that answer.
    pub names_standbys: bool,
    /// Whether replication copies the blocks of a disk, so that a standby never has the writes in the primary's memory.
    pub mirrors_disk: bool,
    /// Whether the `promotion` time stands for the timeout of clients. Clients wait for that timeout only if the
    /// primary fails silently.
    pub promotion_is_timeout: bool,
    /// The time without quorum after which a primary is restarted and replaced, even if the quorum comes back. If this
    /// is set, a managed witness counts as being on the larger side of a network cut.
    pub restarts_if_isolated: Option<Span>,
    /// Whether the automatic failback comes from the profile, and the file does not state it.
    pub implies_failback: bool,
}

impl ProductTraits {
    pub(crate) fn are_default(&self) -> bool {
        *self == Self::default()
    }
}
