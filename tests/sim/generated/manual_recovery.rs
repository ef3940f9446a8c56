//! A manual recovery takes the same time and loses the same data, whatever its standby is, whoever orders it, and
//! however the primary is lost. Both figures also follow from the stated times.

use crate::support::{Cases, Random, baseline, figure, run_mean_times, sample_size};
use hadr::results::Metric;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Standby {
    Member,
    Copy,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Operator {
    Person,
    /// `decided_by` names it.
    NamedRunbook,
    /// It replaces `on-call`.
    UnnamedRunbook,
}

/// The incidents that stop only the database. Its destroyed servers are rebuilt before anybody has decided.
const OF_SERVERS: [(&str, &str); 2] =
    [("crashed", "{crash: SERVERS, for: 2 days}"), ("erased", "{destroy: SERVERS, for: 2 min}")];
const OF_SITE: [(&str, &str); 5] = [
    ("hosts", "{crash: esx@prod, for: 2 days}"),
    ("storage", "{crash: san@prod, for: 2 days}"),
    ("power", "{outage: prod, for: 2 days}"),
    ("fire", "{destroy: prod}"),
    ("digger", "{cut: [to-prod, between], for: 2 days}"),
];

/// Times are in minutes.
struct Design {
    servers: usize,
    notice: u32,
    decide: u32,
    act: u32,
    promotion: u32,
    /// Of a cold standby, or 0.
    start: u32,
    /// The setting, and the mean loss in seconds.
    replication: (&'static str, f64),
    /// The steps of the runbook, if an application fails over after the database.
    tiers: Option<&'static str>,
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_manual_recovery_is_the_same_by_every_way_sampled() {
    Cases::new(sample_size(8, 80)).check(|seed| {
        let design = Design::new(seed);
        let mut faults = Vec::new();
        for standby in [Standby::Member, Standby::Copy] {
            for operator in [Operator::Person, Operator::NamedRunbook, Operator::UnnamedRunbook] {
                let report = run_mean_times(baseline(&design.text(standby, operator)));
                for (incident, _) in design.incidents() {
                    let time = figure(&report, incident, "staff", Metric::TimeToRecover);
                    let loss = figure(&report, incident, "db", Metric::DataLost);
                    if (time - design.seconds()).abs() > 1e-3 || (loss - design.replication.1).abs() > 1e-3 {
                        faults.push(format!("{standby:?}, {operator:?}, {incident}: {time} s, and {loss} s lost"));
                    }
                }
            }
        }
        if faults.is_empty() {
            return Ok(());
        }
        let text = design.text(Standby::Copy, Operator::NamedRunbook);
        Err(format!("not {} s, and {} s lost:\n{}\n{text}", design.seconds(), design.replication.1, faults.join("\n")))
    });
}

impl Design {
    fn new(seed: u64) -> Self {
        let random = &mut Random::new(seed);
        let orders =
            ["{fail_over: db}, {fail_over: app}", "{fail_over: app}, {fail_over: db}", "{fail_over: [app, db]}"];
        let tiers = (seed % 2 == 1).then_some(orders[seed as usize / 2 % orders.len()]);
        Self {
            servers: random.pick(&[1, 2]),
            notice: random.pick(&[3, 30]),
            decide: random.pick(&[0, 10, 60]),
            // A person acts once for each service, and a runbook once for all.
            act: if tiers.is_some() { 0 } else { random.pick(&[0, 7]) },
            promotion: random.pick(&[1, 30]),
            start: random.pick(&[0, 0, 4]),
            replication: random.pick(&[
                ("asynchronous", 1.0),
                ("{asynchronous: {lag: 5 min}}", 300.0),
                ("{batches: {every: 1 h, duration: 2 min}}", 1920.0),
            ]),
            tiers,
        }
    }

    fn seconds(&self) -> f64 {
        let application = if self.tiers.is_some() { self.promotion } else { 0 };
        60.0 * f64::from(self.notice + self.decide + self.act + self.start + self.promotion + application)
    }

    /// A runbook that also moves a working application is not equivalent to a person.
    fn incidents(&self) -> Vec<(&'static str, &'static str)> {
        if self.tiers.is_some() { OF_SITE.to_vec() } else { [&OF_SERVERS[..], &OF_SITE].concat() }
    }

    fn text(&self, standby: Standby, operator: Operator) -> String {
        let Self { servers, notice, decide, act, promotion, start, replication: (replication, _), .. } = self;
        let placed = |count: usize| match standby {
            Standby::Member => format!("runs_on: esx, instances: {{prod: {count}, dr: 1}}"),
            Standby::Copy => format!("runs_on: esx, in: prod, instances: {count}, copies: dr"),
        };
        let decider = match operator {
            Operator::Person => "decided_by: dba",
            Operator::NamedRunbook => "decided_by: move",
            Operator::UnnamedRunbook => "automatic: never",
        };
        let failover = format!("failover: {{{decider}, promotion: {promotion} min");
        let cold = if *start > 0 { format!(", standby: cold}}, start: {start} min") } else { "}".into() };
        let mut text = format!(
            "hadr: 1
places: [prod, dr, office]
links:
  to-prod: {{between: [office, prod], transit: false}}
  to-dr: {{between: [office, dr], transit: false}}
  between: {{between: [prod, dr], transit: false}}
people: {{dba: {{notice: {notice} min, decide: {decide} min, act: {act} min}}}}
services:
  san: {{in_each: [prod, dr]}}
  esx: {{in_each: [prod, dr], needs: san}}
  db: {{{}, {failover}, replication: {replication}{cold}}}
",
            placed(*servers)
        );
        let entry = if self.tiers.is_some() { "app" } else { "db" };
        if self.tiers.is_some() {
            text += &format!("  app: {{{}, needs: db, {failover}, replication: asynchronous}}}}\n", placed(1));
        }
        text += &format!("users: {{staff: {{count: 10, in: office, enter: {entry}}}}}\n");
        if operator != Operator::Person {
            let steps = self.tiers.unwrap_or("{fail_over: db}");
            text += &format!("runbooks: {{move: {{when: {{lost: {entry}}}, by: dba, steps: [{steps}]}}}}\n");
        }
        text += "incidents:\n";
        for (name, event) in self.incidents() {
            text += &format!("  {name}: {}\n", event.replace("SERVERS", ["db/1", "[db/1, db/2]"][servers - 1]));
        }
        text
    }
}
