//! Words a row of the table "If this fails": one figure in each cell, and whole sentences below it for the rest.
//!
//! A row's impact is a list of notices, which are the symptoms that users notice. The first notice fills the cell "down
//! for", and the others become sentences. Users who wait longer than the rest get a line of their own, so that each
//! count stands beside its own time.
//!
//! A failure is simulated with several starts, such as at night or at the peak,
//! and a sentence says how the other starts differ from the usual one. A figure is a bound if parts of the row have
//! less.

use super::load::{self, LoadText};
use super::row::EffectRow;
use crate::failure::alike::group_alike;
use crate::format::terms;
use hadr_core::numerals::with_unit;
use hadr_core::phrase::{some_of, truncate};
use hadr_results::effect::{
    Affected, Failback, FailureAccount, FailureSummary, Form, ImpactClass, NoticedSymptom, Onset, RepairWait, Starts,
    Symptom, duration_text, features_text, slowest, users_text,
};
use hadr_results::failure::occurrence::{AttemptedAction, FailedAttempt};
use hadr_results::failure::steps::RecoveryStep;
use hadr_results::figure::amount::{count, data, lasting, percent, reads_longer, time, times_beside};
use hadr_results::figure::frequency::how_often_briefly;
use hadr_results::objective::reason::ObstacleKind;
use hadr_results::{Held, Metric};
use hadr_scenario::without_place;
use std::collections::BTreeSet;

/// The most objectives in a sentence.
const MISSES: usize = 2;
/// The most user groups or incidents in a sentence.
const NAMED: usize = 3;
/// The longest name in a sentence, in characters.
const NAME: usize = 40;
const NO_CAPACITY: &str = "no capacity left";
const UNDETECTED: &str = "The time to detect it is not counted.";

/// The cells of a row, and the sentences below it. A cell is empty if the row has no such figure.
pub(crate) struct RowText {
    pub how_often: String,
    pub users: String,
    pub down_for: String,
    pub data_loss: String,
    pub load: String,
    /// Those of the users who wait longer than [`Self::down_for`]. Each of these includes the users of the next.
    pub longer_waits: Vec<Wait>,
    /// The waits of the affected users who are counted in another unit. These are not among the [`Self::users`].
    pub other_units: Vec<Wait>,
    pub sentences: Vec<String>,
    /// The last sentence, on the objectives that the row misses or may miss.
    pub miss: Option<String>,
}

/// The cells of a line below a row, for some users with their own time.
pub(crate) struct Wait {
    pub users: String,
    pub down_for: String,
    /// Why they wait, in the column of the load. It is empty unless they wait for capacity.
    pub cause: &'static str,
}

/// How a scripted incident relates to the row that stands for it.
#[derive(PartialEq)]
struct IncidentRelation {
    /// The end of a sentence about one incident, such as `has the same effect`.
    singular: &'static str,
    plural: &'static str,
}

/// Returns the headings of the cells of a [`RowText`]. `unit` is that of the users.
pub(crate) fn headings(unit: &str) -> [&str; 5] {
    ["how often", unit, "down for", "data loss", load::HEADING]
}

impl EffectRow<'_> {
    /// Words the row for the summary, which leaves out a short failback.
    pub fn text(&self, unit: &str) -> RowText {
        let impact = &self.impact;
        let mut text = self.common_text(unit, &Vec::from_iter(self.failures.iter().map(FailureAccount::usual)));
        text.sentences.extend(impact.worse_failback().map(failback));
        if let Some(seconds) = impact.notable_failback() {
            let mut failbacks = self.failures.iter().filter_map(|account| account.impact.failback.as_ref());
            let is_bound = failbacks.any(|failback| reads_longer(seconds, failback.interruption.down_for));
            text.sentences.push(format!("The failback costs {} more.", duration_text(seconds, is_bound)));
        }
        for incidents in group_alike(&self.incidents, |a, b| self.relation(a) == self.relation(b)) {
            let names = some_of(incidents.iter().map(|incident| format!("“{}”", incident.usual().label)), NAMED);
            let IncidentRelation { singular, plural } = self.relation(incidents[0]);
            text.sentences.push(format!("{names} {}.", if incidents.len() == 1 { singular } else { plural }));
        }
        if !self.is_covered {
            text.sentences.extend(terms::not_covered(self.report).map(terms::sentence));
        }
        text
    }

    /// Words the row of a single start, with any failback.
    pub(super) fn text_of_start(&self, unit: &str, summary: &FailureSummary) -> RowText {
        let mut text = self.common_text(unit, &[summary]);
        text.sentences.extend(summary.failback.as_ref().map(failback));
        text
    }

    fn common_text(&self, unit: &str, failures: &[&FailureSummary]) -> RowText {
        let notices = &self.impact.symptoms;
        let (mut sentences, further_notices) = match notices[0].symptom.affected() {
            Some(who) => (self.about_wait(&notices[0], who), &notices[1..]),
            None => (Vec::new(), &notices[..]),
        };
        sentences.extend(self.groups(failures));
        sentences.extend(further_notices.iter().filter_map(|notice| self.sentence(notice)));
        for sentence in &mut sentences {
            *sentence = self.report.titled(sentence);
        }
        let LoadText { cell: load, sentences: on_load } = self.load_text(unit);
        sentences.extend(on_load);
        let mut longer_waits = self.longer_waits();
        let lacks_capacity = self.is_covered
            && self.impact.repair_wait == Some(RepairWait::Capacity)
            && self.without_quorum(failures[0]).is_none();
        match longer_waits.last_mut() {
            Some(longest) if lacks_capacity => longest.cause = NO_CAPACITY,
            _ => sentences.extend(self.shortfall(failures)),
        }
        sentences.extend(self.other_busy_pools(failures));
        let attempts = failures.iter().filter_map(|summary| summary.occurrence.failed_attempt);
        sentences.extend(attempts.max_by(|a, b| a.recovery_time.total_cmp(&b.recovery_time)).map(failed_attempt));
        if failures.iter().any(|summary| summary.occurrence.omits_detection) {
            sentences.push(UNDETECTED.into());
        }

        let lost = notices.iter().find(|notice| matches!(notice.symptom, Symptom::LosesWrites(_)));
        RowText {
            how_often: self.per_year.map_or_default(how_often_briefly),
            users: self.users(unit),
            down_for: self.down_for(),
            data_loss: lost.map_or_else(String::new, |lost| match lost.symptom.seconds() {
                f64::INFINITY => data(f64::INFINITY),
                seconds => figure(self.beside_limit(Metric::DataLost, seconds), lost.is_bound()),
            }),
            load,
            longer_waits,
            other_units: self.other_units(),
            sentences,
            miss: self.miss(),
        }
    }

    /// Words the cell "users". If the affected users have several units, the cell has only the users to which the cell
    /// "down for" applies, and [`Self::other_units`] gives the others.
    fn users(&self, unit: &str) -> String {
        let impact = &self.impact;
        let affected_unit = impact.symptoms[0].symptom.affected().map(|who| who.first().unit);
        let Some((affected_unit, &users)) = affected_unit.and_then(|unit| impact.users.get_key_value(unit)) else {
            return impact.users_cell(unit);
        };
        let mut users_by_failure = self.failures.iter().filter_map(|account| account.impact.users.get(affected_unit));
        let text = if *affected_unit == unit { count(users) } else { with_unit(users, affected_unit) };
        figure(text, users_by_failure.any(|of_failure| count(*of_failure) != count(users)))
    }

    fn down_for(&self) -> String {
        let notice = &self.impact.symptoms[0];
        let Some(who) = notice.symptom.affected() else { return String::new() };
        let first = who.first();
        let varies =
            matches!(notice.starts, Starts::UsualOr(_, start) if start.varies && start.first_wait > first.seconds);
        self.wait_text(&RecoveryStep {
            seconds: self.impact.common_wait(),
            is_bound: first.is_bound || varies,
            ..*first
        })
    }

    /// Words the lines for the users who wait longer than the cell "down for" says.
    fn longer_waits(&self) -> Vec<Wait> {
        let Some(who) = self.impact.symptoms[0].symptom.affected() else { return Vec::new() };
        if self.shows_other_start(who) {
            return Vec::new();
        }
        let line = |step: &RecoveryStep| Wait { users: count(step.users), down_for: self.wait_text(step), cause: "" };
        who.longer_steps().map(line).collect()
    }

    /// Words the lines for the users who are counted in another unit than those of the cell "users".
    fn other_units(&self) -> Vec<Wait> {
        let Some(who) = self.impact.symptoms[0].symptom.affected().filter(|who| !self.shows_other_start(who)) else {
            return Vec::new();
        };
        let line = |step: &RecoveryStep| Wait {
            users: with_unit(step.users, step.unit),
            down_for: self.wait_text(step),
            cause: "",
        };
        who.further_parts().iter().filter(|step| step.unit != who.first().unit).map(line).collect()
    }

    /// Whether the cell "down for" has the wait of a worse start. The times in `who` are those of the usual start.
    fn shows_other_start(&self, who: &Affected) -> bool {
        reads_longer(self.impact.common_wait(), who.first().seconds)
    }

    /// Words the time of a step for the column "down for".
    fn wait_text(&self, step: &RecoveryStep) -> String {
        let notice = &self.impact.symptoms[0];
        match step.seconds {
            f64::INFINITY if matches!(notice.symptom, Symptom::Down { recurs: Some(_), .. }) => "each peak".into(),
            f64::INFINITY => "indefinitely".into(),
            seconds => figure(self.beside_limit(Metric::TimeToRecover, seconds), notice.is_bound() || step.is_bound),
        }
    }

    /// Formats a time of the row. If it exceeds the limit of an objective on `metric`, it does not read like that limit.
    fn beside_limit(&self, metric: Metric, seconds: f64) -> String {
        let objectives = self.judgments.iter().map(|judged| judged.objective);
        let mut limits = objectives.filter(|objective| objective.metric == metric).map(|objective| objective.limit);
        match limits.find(|limit| *limit < seconds && !reads_longer(seconds, *limit)) {
            Some(limit) => times_beside(seconds, limit),
            None => time(seconds),
        }
    }

    /// Returns the sentences that complete the cell "down for": what users lack, when that begins, and who waits longer
    /// or shorter.
    fn about_wait(&self, notice: &NoticedSymptom, who: &Affected) -> Vec<String> {
        let mut sentences = Vec::new();
        let onset = match &notice.symptom {
            Symptom::Down { onset, recurs, .. } => {
                sentences.extend(recurs.map(|outage| format!("The outage recurs {}.", outage.text())));
                *onset
            }
            Symptom::Lacks { features, onset, .. } => {
                sentences.push(format!("Users lose only {}.", features_text(features)));
                *onset
            }
            _ => {
                sentences.push("Service is only degraded.".into());
                Onset::AtOnce
            }
        };
        if !who.is_everyone {
            sentences.push(format!("That applies to {}.", users_text(&who.users())));
        }
        match onset {
            Onset::AtOnce => {}
            Onset::After(seconds) => sentences.push(format!("That begins after {}.", time(seconds))),
            Onset::BacklogFull(seconds) => {
                sentences.push(format!("That begins once the backlog is full, after {}.", time(seconds)));
            }
        }
        sentences.extend(self.about_other_waits(notice, who));
        sentences
    }

    /// Says how the wait differs at other starts, and for some of the users.
    fn about_other_waits(&self, notice: &NoticedSymptom, who: &Affected) -> Vec<String> {
        let mut sentences = Vec::new();
        let wait = self.impact.common_wait();
        let is_other_start = self.shows_other_start(who);
        match notice.starts {
            Starts::Only(start) => sentences.push(format!("That happens only{}.", start.text())),
            Starts::UsualOr(_, start) if is_other_start => {
                let usual = duration_text(who.first().seconds, notice.is_bound() || who.first().is_bound);
                // Where people must wait for their next shift, only one start has the longest wait.
                let is_single_start = start.varies && start.out_of_hours;
                let worst = if is_single_start {
                    format!(" if it fails{}, less at other times", start.variation)
                } else {
                    String::new()
                };
                sentences.push(format!("It lasts that long{worst}{}, and otherwise {usual}.", start.text()));
            }
            _ => {}
        }
        let mut others = Vec::new();
        // The other waits have their own lines, unless the cell is about another start.
        for step in who.further_parts().iter().filter(|_| is_other_start) {
            let duration = duration_text(step.seconds, notice.is_bound() || step.is_bound);
            others.push(format!("{duration} for {}", step.who()));
        }
        if !others.is_empty() {
            sentences.push(format!("It then lasts {}.", others.join(", and ")));
        }
        if let Starts::UsualOr(worst, start) = notice.starts
            && reads_longer(worst, wait)
        {
            sentences.push(format!("For some it lasts {}{}.", duration_text(worst, start.varies), start.text()));
        }
        sentences
    }

    /// Words a notice that does not fill the cell "down for". Returns `None` if the cells already say all about it.
    fn sentence(&self, notice: &NoticedSymptom) -> Option<String> {
        Some(match &notice.symptom {
            Symptom::Down { who, .. } | Symptom::Degraded(who) | Symptom::Lacks { who, .. } => {
                let affects_more_users = who.users().values().sum::<f64>() > self.impact.users.values().sum::<f64>();
                format!(
                    "{} leaves {}.",
                    if affects_more_users { "In all, it" } else { "It" },
                    notice.text(Form::Clause)
                )
            }
            Symptom::FullServiceAfter(seconds) => {
                format!("Full service takes {}{}.", duration_text(*seconds, notice.is_bound()), notice.starts_text())
            }
            Symptom::Relapse(_) => format!("Users are {}.", notice.text(Form::Title)),
            Symptom::LosesWrites(_) if matches!(notice.starts, Starts::Mean) => "The data loss is an average.".into(),
            Symptom::Waits(seconds) => format!("Work waits {}.", duration_text(*seconds, true)),
            Symptom::Overloaded => "Requests are slow or fail.".into(),
            Symptom::DownInSomeTrials => "Users are down in some trials.".into(),
            Symptom::Nothing { tolerated: Some(seconds) } => {
                format!("Users notice nothing if it ends within {}.", time(*seconds))
            }
            Symptom::LosesWrites(_) | Symptom::Nothing { tolerated: None } => return None,
        })
    }

    /// Names the user groups that the cell "users" counts. Returns `None` if it counts no group or all groups.
    fn groups(&self, failures: &[&FailureSummary]) -> Option<String> {
        let groups = &self.impact.groups;
        // A row for several equal sites lists the groups of all of them, although one failure affects only one site.
        let is_of_equal_sites = failures.iter().any(|summary| summary.count > 1);
        if groups.is_empty() {
            return None;
        }
        let has_all_groups = groups.len() >= self.report.topology.as_ref()?.users.len();
        if has_all_groups && !is_of_equal_sites {
            return None;
        }
        let name = |group: &&str| match without_place(group) {
            name if is_of_equal_sites && name != *group => {
                format!("“{}” of one site", truncate(&self.report.titled(name), NAME))
            }
            _ => format!("“{}”", truncate(&self.report.titled(group), NAME)),
        };
        let is_outage = matches!(self.impact.symptoms[0].symptom, Symptom::Down { .. });
        // If other groups are degraded or have work that waits, then only "the outage" is confined to these groups.
        let may_affect_others = |notice: &NoticedSymptom| {
            notice.symptom.affected().is_some() || matches!(notice.symptom, Symptom::Waits(_))
        };
        let subject =
            if is_outage && self.impact.symptoms[1..].iter().any(may_affect_others) { "The outage" } else { "It" };
        let noun = if groups.len() == 1 { "user group" } else { "user groups" };
        Some(format!("{subject} affects only the {noun} {}.", some_of(groups.iter().map(name), NAMED)))
    }

    /// Says why redundancy does not absorb the failures.
    fn shortfall(&self, failures: &[&FailureSummary]) -> Option<String> {
        if !self.is_covered {
            return None;
        }
        let shortfall = self.impact.repair_wait?;
        let cluster = self.without_quorum(failures[0]);
        if cluster.is_some() && failures.iter().all(|summary| self.without_quorum(summary) == cluster) {
            return cluster.map(|cluster| format!("The quorum of {} is lost.", self.report.titled(cluster)));
        }
        let is_server = failures.iter().all(|summary| ImpactClass::of(summary) == ImpactClass::Server);
        let sentence = match shortfall {
            RepairWait::Capacity => "The other servers have too little capacity.",
            RepairWait::SinglePoint if is_server => "No other server can take over.",
            RepairWait::SinglePoint if self.impact.load.is_some() || !self.impact.is_uniform() => {
                "Full service waits for the repair."
            }
            RepairWait::SinglePoint => "Nothing can take over.",
        };
        Some(sentence.into())
    }

    /// Returns the name of the cluster whose lost quorum keeps users waiting in a failure, if that is the obstacle.
    fn without_quorum(&self, summary: &FailureSummary) -> Option<&str> {
        let obstacle = slowest(self.report, &summary.failure.name)?.obstacle.as_ref()?;
        if obstacle.kind == ObstacleKind::Quorum { obstacle.chain.last().map(|name| without_place(name)) } else { None }
    }

    /// Says whether a scripted incident has this row's usual effect, or the effect of its worst start.
    fn relation(&self, incident: &FailureAccount) -> IncidentRelation {
        let mut notice_pairs = self.impact.symptoms.iter().zip(&incident.impact.symptoms);
        let worse_start = notice_pairs.find_map(|(notice, other)| match notice.starts {
            Starts::UsualOr(_, start) if reads_longer(other.worst_seconds(), notice.symptom.seconds()) => Some(start),
            _ => None,
        });
        match worse_start {
            Some(start) if start.out_of_hours => {
                IncidentRelation { singular: "is the out-of-hours case", plural: "are the out-of-hours case" }
            }
            Some(_) => IncidentRelation { singular: "is the worst case", plural: "are the worst case" },
            None => IncidentRelation { singular: "has the same effect", plural: "have the same effect" },
        }
    }

    /// Words the misses: `It misses “back in 1 min” (70 s).` Each judged figure is given, since the row's cells have
    /// figures with mean times, which can be within the limit.
    fn miss(&self) -> Option<String> {
        let worst = self.unmet()?;
        let mut named = BTreeSet::new();
        let mut misses = Vec::new();
        for judged in self.judgments.iter().filter(|judged| judged.verdict == worst.verdict) {
            let is_new_objective = named.insert(&judged.objective.name);
            if is_new_objective {
                misses.push(format!("“{}” ({}{})", truncate(&judged.label(), NAME), judged.figure(), judged.proviso()));
            }
        }
        // The first verdict is the one on this row, and the second is the objective's verdict on all failures.
        let opening = match (worst.verdict, worst.objective.verdict) {
            (Held::Missed, Held::Undecided) => "It may miss",
            (Held::Missed, _) => "It misses",
            // Once one failure misses an objective, the other failures get only a few trials, unless `--when` names
            // one.
            (_, Held::Missed) => "It had too few trials to judge",
            _ => "It may miss",
        };
        let only = self.unmet_by.as_ref().map_or_default(|names| format!(" for {names}"));
        Some(format!("{opening} {}{only}.", some_of(misses, MISSES)))
    }
}

/// Puts `≤` before a figure if `is_bound` says that some failures, starts or users of the row have less.
fn figure(text: String, is_bound: bool) -> String {
    if is_bound { format!("≤ {text}") } else { text }
}

fn failed_attempt(FailedAttempt { action, probability, recovery_time }: FailedAttempt) -> String {
    let subject = match action {
        AttemptedAction::Promotion => "A promotion",
        AttemptedAction::ColdStart => "A cold start",
        AttemptedAction::Step => "A runbook step",
        AttemptedAction::Restore => "A restore",
    };
    format!("{subject} fails {} of the time, and users are then down {}.", percent(probability), lasting(recovery_time))
}

fn failback(Failback { interruption, .. }: &Failback) -> String {
    if interruption.down_for <= 0.0 {
        return format!("The failback degrades service {}.", lasting(interruption.impaired_for));
    }
    let then = match interruption.restored_after() {
        _ if !interruption.outlasts_outage() => String::new(),
        f64::INFINITY => ", and then degraded indefinitely".into(),
        seconds => format!(", and full service takes {}", time(seconds)),
    };
    format!("At the failback, users are down {}{then}.", lasting(interruption.down_for))
}
