//! On generated designs, conditions are compared with whole studies of files that state the stricter or worse case.
//!
//! Repairs and people take fixed times, and no sum of them is near a limit, so that sampling decides nothing.

use super::{field, judge, out_of_scope};
use crate::support::{Cases, Random, sample_size};
use hadr::results::Held;
use std::collections::BTreeSet;

/// The values that a design may mark as guessed, each with a much worse one.
const GUESSES: [(&str, &str); 10] = [
    ("people.dba.decide", "30 h"),
    ("services.db.failover.promotion.duration", "30 h"),
    ("services.db.failover.replication.asynchronous.lag", "30 h"),
    ("services.db.restore.duration", "30 h"),
    ("services.db.backups.dump.every", "30 h"),
    ("services.db.mttr", "{uniform: [30 h, 30 h]}"),
    ("services.auth.instances", "1"),
    ("services.auth.mttr", "{uniform: [30 h, 30 h]}"),
    ("services.web.capacity_each", "10 users"),
    ("users.staff.count", "100000"),
];

struct Generated {
    text: String,
    is_rto: bool,
    /// The items of `after`.
    after: &'static str,
    has_beta: bool,
    /// The minutes of the limit, and those until a corruption is noticed.
    limit: u32,
    noticed_after: u32,
}

fn generate(random: &mut Random) -> Generated {
    let mut repair = || {
        let time = random.pick(&["7 min", "90 min", "12 h"]);
        format!("mttr: {{uniform: [{time}, {time}]}}")
    };
    let [site, cache, auth, db, search, phone] = [(); 6].map(|()| repair());
    let [caches, auths, searches, phones, spares] = [(); 5].map(|()| random.pick(&[1, 2, 2]));
    let has_beta = caches > 1 && random.one_in(3);
    let beta = if has_beta { ", beta: 10%" } else { "" };
    let decide = random.pick(&["1 min", "1 min", "100 min"]);
    let lag = random.pick(&["1 s", "100 min", "12 h"]);
    let restore = random.pick(&["5 min", "100 min"]);
    let noticed_after = random.pick(&[1, 29, 280]);
    let overload = random.pick(&[", overload: serve", ", overload: serve", ""]);
    let place = random.pick(&["", ", in: vault"]);
    let limit = random.pick(&[30, 300]);
    let after = random.pick(&["instance", "site", "instance, site", "instance, bad"]);
    let is_rto = !random.one_in(4);
    let objective = if is_rto {
        format!("rto: {limit} min")
    } else {
        format!("rpo: {limit} min, of: {}", random.pick(&["files", "db"]))
    };
    let voters = random.pick(&["", ", voters: managed"]);
    let guessed = GUESSES.map(|(path, _)| path).join(", ");
    let text = format!(
        "
hadr: 1
assume: {{site: {{{site}}}, server: {{{site}}}, link: {{{site}}}}}
places: {{east: {{}}, west: {{}}, vault: {{failures: none}}}}
people: {{dba: {{notice: 1 min, decide: {decide}}}}}
services:
  web:
    {{in_each: {{east: {{instances: 3}}, west: {{instances: {spares}}}}}, capacity_each: 600 users{overload},
      needs: {{cache: {{}}, auth: {{}}, files: {{}}, pay: {{}}, search: {{then: limited}}}}}}
  cache: {{in_each: [east, west], instances: {caches}, failures: {{crash: {{{cache}{beta}}}}}}}
  auth: {{in: vault, instances: {auths}, {auth}}}
  files: {{in: [east, west], needs: db, failover: {{like: patroni{voters}}}}}
  db:
    {{in: [east, west], {db}, backups: {{dump: {{in: vault, every: 10 min}}}},
      failover: {{decided_by: dba, promotion: 1 min, replication: {{asynchronous: {{lag: {lag}}}}}}},
      restore: {{decided_by: dba, duration: {restore}, noticed_after: {noticed_after} min}}}}
  pay: {{sla: 100%{place}}}
  search: {{in: vault, instances: {searches}, {search}}}
  phone: {{in: east, instances: {phones}, {phone}}}
features: {{calls: {{needs: phone}}}}
users: {{staff: {{count: 1000, enter: web@east, fallback: web@west, via: load_balancer}}}}
incidents: {{bad: {{corrupt: db, judged: false}}}}
objectives: {{o: {{{objective}, after: [{after}]}}}}
guessed: [{guessed}]
"
    );
    Generated { text, is_rto, after, has_beta, limit, noticed_after }
}

impl Generated {
    fn is_missed_with(&self, settings: &[&str]) -> bool {
        crate::support::run_with(&self.text, settings).objectives[0].verdict == Held::Missed
    }

    /// The kinds of condition, and of note on the scope, whose other reading misses the objective.
    fn expected_kinds(&self) -> BTreeSet<&'static str> {
        let mut kinds = BTreeSet::new();
        let mut try_with = |kind, settings: &[&str]| {
            if self.is_missed_with(settings) {
                kinds.insert(kind);
            }
        };
        if !self.is_rto {
            if self.after.contains("site") {
                try_with("intact_site", &["objectives.o.after=disaster"]);
            }
            return kinds;
        }
        try_with("features", &["objectives.o.of=calls"]);
        try_with("full_service", &["objectives.o.level=full"]);
        try_with("deep_check", &["assume.health_check.deep=false"]);
        if !self.text.contains("100%, in: vault") {
            try_with("managed_service", &["services.pay.in=east"]);
        }
        if !self.text.contains("voters") {
            let etcd = "services.etcd={instances: {east: 2, west: 1}, failover: etcd}";
            try_with("managed_voters", &[etcd, "services.files.failover.voters=etcd"]);
        }
        if self.after.contains("bad") {
            let rest = format!("objectives.o.rto={} min", self.limit.saturating_sub(self.noticed_after));
            try_with("undetected_corruption", &[&rest, "objectives.o.after=bad"]);
        }
        if self.has_beta && self.after.contains("instance") {
            try_with("common_cause", &["incidents.all={crash: cache@east}", "objectives.o.after=all"]);
        }
        kinds
    }
}

const FULL: u64 = 150;

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_few_passes_list_exactly_what_would_reverse_them() {
    check_conditions(&Cases::new(3));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pass_lists_exactly_what_would_reverse_it_sampled() {
    check_conditions(&Cases::new(sample_size(12, FULL)));
}

fn check_conditions(cases: &Cases) {
    let seen = cases.check(|seed| {
        let design = generate(&mut Random::new(seed));
        let text = &design.text;
        if design.is_missed_with(&[]) {
            return Ok(BTreeSet::new());
        }
        let report = judge(text, &["guessed=null"]);
        let mut kinds = field(&report, "kind");
        assert_eq!(report.objectives[0].verdict, if kinds.is_empty() { Held::Met } else { Held::Undecided }, "{text}");
        kinds.extend(out_of_scope(&report).into_iter().map(|(kind, _)| kind));
        let mut listed: BTreeSet<&str> = kinds.iter().map(String::as_str).collect();
        // Both ask about a destruction, so an objective has only one of them.
        if listed.remove("untested_backups") && design.after.contains("site") {
            listed.insert("intact_site");
        }
        let mut expected = design.expected_kinds();
        assert_eq!(listed, expected, "{text}");

        let with_guesses = judge(text, &[]);
        for (path, worse) in GUESSES {
            if design.is_missed_with(&[&format!("{path}={worse}")]) {
                assert!(field(&with_guesses, "key").iter().any(|key| key == path), "{path} is missing:{text}");
                expected.insert("guessed");
            }
        }

        let accepts = "objectives.o.accepts=[features, undetected_corruption, common_cause, untested_backups, \
                       managed_service]";
        let mut settling = vec![accepts, "assume.health_check.deep=true", "guessed=null"];
        settling.extend(design.is_rto.then_some("objectives.o.level=limited"));
        let settled = crate::support::run_with(text, &settling);
        assert_eq!(field(&settled, "kind"), [""; 0], "{text}");
        assert_eq!((settled.objectives[0].verdict, out_of_scope(&settled)), (Held::Met, Vec::new()), "{text}");
        Ok(expected)
    });
    if cases.includes_first(FULL) {
        let kinds: BTreeSet<_> = seen.into_iter().flatten().collect();
        // All but `intact_site`, which none of these designs has.
        assert_eq!(kinds.len(), 8, "{kinds:?}");
    }
}
