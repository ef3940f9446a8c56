//! The words of the charts that have one row or tile for each application.

use hadr_results::estate::Application;

/// The result and the target that give an application its verdict: `5 h, RTO 4 h` or `loses 24 h, RPO 4 h`.
pub(super) fn deciding_figure(application: &Application) -> String {
    let (verb, kind, target, [limit, result]) = match (&application.rto, &application.rpo) {
        (Some(rto), _) if Some(rto.verdict) == application.verdict => ("", "RTO", rto, application.rto_texts()),
        (_, Some(rpo)) => ("loses ", "RPO", rpo, application.rpo_texts()),
        _ => return String::new(),
    };
    match (target.value, target.limit) {
        (_, None) => format!("{kind} unknown"),
        (None, _) => format!("{kind} {limit} not judged"),
        _ => format!("{verb}{result}, {kind} {limit}"),
    }
}

pub(super) fn tier_name(tier: Option<u32>) -> String {
    tier.map_or("no tier".into(), |tier| format!("tier {tier}"))
}
