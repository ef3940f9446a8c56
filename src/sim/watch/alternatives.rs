//! The order in which clients without a health check try their servers.
//!
//! Such a client knows nothing of the servers that it does not use, so it waits for each failed one in turn. It tries
//! the servers with a weight in random order, and then the others in the order of their list. It tries none twice. A
//! *server* here is an instance of a pool, a member of a service, an option of a dependency or an entry point.
//!
//! If no server works, the order changes nothing for users, and no further attempt is simulated.

use crate::system::graph::LAST_QUANTILE;

/// One of the servers among which a client chooses.
#[derive(Clone, Copy)]
pub(crate) struct Alternative {
    /// Its relative share of the clients, or 0 for a fallback.
    pub weight: f64,
    pub reply: Reply,
}

/// What a client gets from a server.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Reply {
    Works,
    Fails,
    /// Clients know that the server is out of use.
    NotTried,
}

/// A further attempt in which some clients meet a failed server.
#[derive(Clone, Copy)]
pub(crate) struct FailedAttempt {
    /// The position of the server whose timeout the attempt takes.
    pub position: usize,
    /// The share of the clients who fail in it, among those who have failed in all earlier attempts.
    pub probability: f64,
    /// The factor on the weights of the failed servers with which a weighted split sends them just these clients.
    pub weight_factor: f64,
}

/// Returns the attempt that follows so many `failures`, of which the first was at the server with the position `first`.
/// Returns `None` if all clients now find a working server, or if there is none.
///
/// Like any long tail, the attempts end at [`LAST_QUANTILE`]. Failed servers count with the mean of their weights.
pub(crate) fn next_failed_attempt(servers: &[Alternative], first: usize, failures: u32) -> Option<FailedAttempt> {
    assert!(failures > 0);
    let mut failing = Vec::new();
    let mut failing_weight = 0.0;
    let mut working_weight = 0.0;
    let others = servers.iter().enumerate().filter(|&(position, _)| position != first);
    let (weighted, fallbacks): (Vec<_>, Vec<_>) = others.partition(|(_, server)| server.weight > 0.0);
    // The clients of a fallback have already given up the servers that come before it.
    let starts_at_fallback = servers[first].weight == 0.0;
    for (position, server) in weighted {
        match server.reply {
            Reply::Works if starts_at_fallback => return None,
            Reply::Works => working_weight += server.weight,
            Reply::Fails if !starts_at_fallback => {
                failing.push(position);
                failing_weight += server.weight;
            }
            Reply::Fails | Reply::NotTried => {}
        }
    }
    let earlier = failures as usize - 1;
    if working_weight == 0.0 {
        let working = fallbacks.iter().position(|(_, server)| server.reply == Reply::Works)?;
        for &(position, server) in &fallbacks[..working] {
            if server.reply == Reply::Fails && (!starts_at_fallback || position > first) {
                failing.push(position);
            }
        }
        return Some(FailedAttempt { position: *failing.get(earlier)?, probability: 1.0, weight_factor: 1.0 });
    }

    let position = *failing.get(earlier)?;
    let probability = |tried: usize| {
        let untried_weight = failing_weight * (failing.len() - tried) as f64 / failing.len() as f64;
        untried_weight / (untried_weight + working_weight)
    };
    let share: f64 = (0..=earlier).map(probability).product();
    if share < 1.0 - LAST_QUANTILE {
        return None;
    }
    let relieved_weight = (1.0 - share) * (failing_weight + servers[first].weight);
    let weight_factor = share * working_weight / (working_weight + relieved_weight);
    Some(FailedAttempt { position, probability: probability(earlier), weight_factor })
}
