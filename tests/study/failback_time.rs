//! Which RTOs count a failback, and which add it to its failure.

use crate::support::{MustReplace, assert_no_note, assert_says, model, run_with};
use hadr::results::Held;
use hadr::{Study, view};
use hadr_results::objective::reason::Arithmetic;

/// The failover takes 10 s + 10 min, and the failback after the repair another 10 min.
const PAIR: &str = "
hadr: 1
services:
  db:
    instances: 2
    mttr: {uniform: [4 h, 4 h]}
    failover: {witness: managed, detect: {noticed_after: 10 s}, promotion: 10 min, failback: immediate}
users: {clerks: {count: 40, enter: db}}
objectives: {back: {rto: 15 min}}
";
const FAILOVER: f64 = 610.0;
const FAILBACK: f64 = 600.0;

/// The verdict, and the figure to the nearest second.
fn result(text: &str) -> (Held, f64) {
    let report = run_with(text, &[]);
    (report.objectives[0].verdict, report.objectives[0].value.round())
}

#[test]
fn a_stated_failback_adds_to_its_failure() {
    let report = Study::new(&model(PAIR)).without_annual_estimate().threads(1).run().expect("a report");
    let verdict = &report.objectives[0];
    assert_eq!((verdict.verdict, verdict.value.round()), (Held::Missed, FAILOVER + FAILBACK));

    let Arithmetic::Recovery(path) = &verdict.reason.as_ref().expect("a reason").arithmetic else { panic!("a path") };
    let waits = Vec::from_iter(path.waits.iter().map(|wait| (wait.from.round(), wait.duration.round())));
    assert_eq!(waits, [(0.0, 10.0), (10.0, 600.0), (FAILOVER, FAILBACK)]);
    assert_says(&view::answer(&report, false), &["at the failback"]);
}

#[test]
fn the_sum_is_also_the_figure_of_a_service_and_of_a_pass() {
    let text = PAIR.must_replace("rto: 15 min", "rto: 21 min, of: db");
    assert_eq!(result(&text), (Held::Met, FAILOVER + FAILBACK));
    assert_no_note(&run_with(&text, &[]), &["repeated_interruptions"]);
}

#[test]
fn a_failback_by_a_runbook_adds_unless_it_has_a_window() {
    let with_runbook = |window: &str| {
        let runbook = format!("runbooks: {{return: {{when: {{back: db}}, {window}steps: [{{fail_back: db}}]}}}}");
        PAIR.must_replace(", failback: immediate", "") + &runbook
    };
    assert_eq!(result(&with_runbook("")), (Held::Missed, FAILOVER + FAILBACK));
    assert_eq!(result(&with_runbook("at: Sun 02:00, ")), (Held::Met, FAILOVER));
}

#[test]
fn other_failbacks_are_judged_by_themselves() {
    for (stated, instead) in [
        ("failback: immediate", "failback_at: Sun 02:00"),
        ("rto: 15 min", "rto: 15 min, after: instance"),
        // The profile fails back at once, but the file does not say so.
        ("failback: immediate", "like: keepalived"),
    ] {
        assert_eq!(result(&PAIR.must_replace(stated, instead)), (Held::Met, FAILOVER), "{instead}");
    }
}

#[test]
fn each_failure_of_an_incident_gets_its_own_failback() {
    let incident = "incidents: {twice: [{at: 1 h, crash: db/1, for: 2 h}, {at: 9 h, crash: db/1, for: 2 h}]}";
    assert_eq!(result(&format!("{PAIR}{incident}")), (Held::Missed, FAILOVER + FAILBACK));
}

#[test]
fn an_rto_on_failbacks_covers_an_automatic_one() {
    let text = PAIR.must_replace("rto: 15 min", "rto: 5 min, after: failback");
    assert_eq!(result(&text), (Held::Missed, FAILBACK));
    // After a short repair, users get no service between the failover and the failback.
    assert_eq!(result(&text.must_replace("4 h, 4 h", "5 min, 5 min")), (Held::Missed, FAILBACK));
    assert_eq!(result(&text.must_replace("failback: immediate", "failback_at: Sun 02:00")), (Held::Missed, FAILBACK));
    assert_eq!(
        result(&text.must_replace("failback: immediate", "failback: immediate, switchover: 1 min")),
        (Held::Met, 60.0)
    );
    assert_eq!(result(&text.must_replace("immediate", "never")).0, Held::Untested);
}
