//! The conditions of a verdict: what the file did not confirm, and what could reverse the verdict.
//!
//! One that is no guess is an open question, and its verdict is inconclusive. Before 0.12 it was a condition of a pass.
//! Some kinds occur only in results of those releases.

use super::answer::{self, Answer};
use super::otherwise::Otherwise;
use crate::Assumption;
use crate::Metric;
use crate::figure::amount::{beside, time};
use hadr_core::phrase::{cut, one_line, some_of};
use hadr_scenario::model::Accepted;
use serde::{Deserialize, Serialize};

/// The path of a doubt is this, and its text.
pub const DOUBTS: &str = "doubts.";

/// The advice for [`untried_ages`].
pub(super) const STATE_AGES: &str = "state each service's `restore.from`, or each backup's `at`";

/// The most subjects or guesses in a sentence.
const NAMED: usize = 3;
/// The most columns of a guessed value.
const VALUE_WIDTH: usize = 24;

/// A guess on which a verdict may rest, or an open question that makes it inconclusive.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VerdictCondition {
    #[serde(flatten)]
    pub kind: ConditionKind,
    /// The services or features that it is about, the worst first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subjects: Vec<String>,
    /// The path of the key that settles it.
    pub key: String,
    /// The line of that key, or of the entry that would state it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<Otherwise>,
    /// The time that a guess has replaced. That guess is a requirement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was: Option<String>,
    /// Any one of these settles it. Empty if only the user knows the value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<Answer>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum ConditionKind {
    /// It is not decisive if the stated terms of a figure miss the limit by themselves.
    Guessed {
        value: String,
        is_decisive: bool,
        /// One of the scenario's `doubts`, or the reason with which an objective is marked as guessed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        doubt: Option<String>,
    },
    ServedOverload {
        utilization: f64,
    },
    DeepCheck,
    /// `delay` is the mean time in which that person notices and decides, in seconds.
    BuiltInOperator {
        delay: f64,
    },
    ManagedService,
    /// `voters` is what the product of the subject calls them.
    ManagedVoters {
        voters: String,
    },
    Features,
    FullService,
    Writes,
    UndetectedCorruption,
    DependencyData,
    CommonCause,
    /// `interval` is the shortest between the backups of the first subject, in seconds.
    UntestedBackups {
        interval: f64,
    },
    /// A statement of the file that is not simulated as it is written, with the texts of its warning.
    Ignored {
        message: String,
        help: String,
        /// The most that it would add to a recovery, in seconds. None for a route or a name.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        delay: Option<f64>,
    },
    RunningStandby,
    /// The subjects are members that are replaced without a health check.
    InstantDetection,
    /// The subjects are the sign-in dependencies of a user group that nobody joins.
    ConstantDemand,
    /// The subjects are copies in another site that serve reads.
    RemoteReads,
    /// The subject is an incident whose first event has no `at`.
    IncidentTime,
    /// In the failure `when`, the search for the worst ages of the subject's backups is not exhaustive.
    BackupAges {
        when: String,
    },
    /// In the failure `when`, the `product` of the subject can do worse than its model. `advice` is a value for the key.
    ProfileLimit {
        product: String,
        when: String,
        message: String,
        advice: String,
        source: String,
    },
    /// The subject is a pool that would be overloaded. `cause` says why users are down instead.
    UnservedLoad {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        cause: Option<String>,
    },
    /// The subjects are guests that start at the same time as a dependency.
    OverlappingStarts,
    /// The subject is a pool of hosts that the objective does not judge.
    HostUtilization,
    /// The primaries of the subjects can run on the same host of the pool `hosts`.
    SharedHost {
        hosts: String,
    },
    /// An RPO covers the outage of `site`, and its destruction would lose more data of the subject.
    IntactSite {
        site: String,
    },
    /// The subject is named like a data store and has several instances, but no `failover`.
    TakenAsPool,
    /// A failure destroys the subject, which does not say whether it holds data.
    TakenAsStateless,
    /// The subjects move to hosts that have a capacity, on which `guest` has no size.
    UnsizedGuest {
        guest: String,
    },
    /// A known limit of the model or of a profile, which no key settles.
    ModelLimit {
        message: String,
    },
}

impl ConditionKind {
    /// The item of `accepts` that settles it.
    pub fn accepted_as(&self) -> Option<Accepted> {
        match self {
            Self::ManagedService | Self::ManagedVoters { .. } => Some(Accepted::ManagedService),
            Self::Features => Some(Accepted::Features),
            Self::UndetectedCorruption => Some(Accepted::UndetectedCorruption),
            Self::DependencyData => Some(Accepted::DependencyData),
            Self::CommonCause => Some(Accepted::CommonCause),
            Self::UntestedBackups { .. } | Self::IntactSite { .. } => Some(Accepted::UntestedBackups),
            Self::ModelLimit { .. } => Some(Accepted::ModelLimits),
            Self::OverlappingStarts => Some(Accepted::OverlappingStarts),
            Self::RemoteReads => Some(Accepted::RemoteReads),
            _ => None,
        }
    }

    /// Whether it is a favorable default of the design, and so the same for every objective that has it.
    pub fn is_default(&self) -> bool {
        matches!(
            self,
            Self::ServedOverload { .. }
                | Self::DeepCheck
                | Self::BuiltInOperator { .. }
                | Self::ManagedService
                | Self::ManagedVoters { .. }
                | Self::Ignored { .. }
                | Self::RunningStandby
                | Self::InstantDetection
                | Self::ConstantDemand
                | Self::TakenAsPool
                | Self::TakenAsStateless
                | Self::UnsizedGuest { .. }
        )
    }
}

impl VerdictCondition {
    pub fn new(kind: ConditionKind, subjects: Vec<String>, key: String, otherwise: Option<Otherwise>) -> Self {
        Self { kind, subjects, key, line: None, otherwise, was: None, answers: Vec::new() }
    }

    /// Its key with a value.
    pub fn answer(&self, value: &str) -> Answer {
        Answer::new(self.key.clone(), value.into())
    }

    /// The label of the failure that would miss the objective, if it names one.
    pub fn failure(&self) -> Option<&String> {
        match &self.kind {
            ConditionKind::ProfileLimit { when, .. } | ConditionKind::BackupAges { when } => Some(when),
            _ => self.otherwise.as_ref()?.when.as_ref(),
        }
    }

    /// An open question in a few words: `the depth of the health check of web`.
    pub fn topic(&self) -> String {
        use ConditionKind::*;
        let subjects = some_of(&self.subjects, 2);
        one_line(&match &self.kind {
            DeepCheck => format!("whether the health check of {subjects} is deep"),
            BuiltInOperator { .. } => format!("who recovers {subjects}"),
            ManagedService => format!("where {subjects} runs"),
            ManagedVoters { .. } => format!("where the voters of {subjects} are"),
            FullService => "whether degraded service counts".into(),
            UndetectedCorruption => "when the clock starts in a corruption".into(),
            UntestedBackups { .. } | IntactSite { .. } => "whether disasters count".into(),
            Ignored { .. } => "a value that is not simulated as written".into(),
            RunningStandby => format!("whether the standby {subjects} is running"),
            InstantDetection => format!("how a failure of {subjects} is detected"),
            ConstantDemand => "when users sign in".into(),
            RemoteReads => format!("whether {subjects} serves reads"),
            BackupAges { .. } => format!("which backup of {subjects} is restored"),
            ProfileLimit { .. } => format!("the real behavior of {subjects}"),
            UnservedLoad { .. } => "the load of users who are down".into(),
            OverlappingStarts => format!("when {subjects} can start"),
            SharedHost { hosts } => format!("the capacity of {hosts}"),
            TakenAsPool => format!("whether {subjects} has a primary"),
            TakenAsStateless => format!("whether {subjects} holds data"),
            UnsizedGuest { guest } => format!("the size of {guest}"),
            ModelLimit { .. } => "a limit of the model".into(),
            Guessed { .. }
            | ServedOverload { .. }
            | Features
            | Writes
            | DependencyData
            | CommonCause
            | IncidentTime
            | HostUtilization => format!("`{}`", self.key),
        })
    }

    pub fn is_guess(&self) -> bool {
        matches!(self.kind, ConditionKind::Guessed { .. })
    }

    pub fn doubt(&self) -> Option<&str> {
        match &self.kind {
            ConditionKind::Guessed { doubt, .. } => doubt.as_deref(),
            _ => None,
        }
    }

    /// The words for a shortened time that nobody has confirmed.
    pub fn requirement(&self) -> Option<String> {
        let ConditionKind::Guessed { value, .. } = &self.kind else { return None };
        Some(requirement(&self.key, value, self.was.as_ref()?))
    }

    /// Whether it could reverse its verdict.
    pub fn is_decisive(&self) -> bool {
        !matches!(self.kind, ConditionKind::Guessed { is_decisive: false, .. })
    }

    /// Whether one sentence can stand for both.
    pub fn is_shared_with(&self, other: &Self) -> bool {
        if self.is_guess() || self.kind.is_default() {
            let is_on_data =
                |one: &Self| one.otherwise.as_ref().is_some_and(|figure| figure.metric == Metric::DataLost);
            self.key == other.key && self.is_decisive() == other.is_decisive() && is_on_data(self) == is_on_data(other)
        } else {
            self.kind == other.kind && self.clause() == other.clause()
        }
    }

    /// Its sentence, without a period. Unless it is a doubt, it begins with a word of ours.
    pub fn clause(&self) -> String {
        match &self.kind {
            _ if self.was.is_some() && self.is_guess() => self.statement(),
            ConditionKind::Guessed { doubt: None, .. } => guesses(&[self]),
            ConditionKind::Ignored { message, help, delay } => {
                let line = self.line.map_or("a value".into(), |line| format!("line {line}"));
                one_line(&format!("{} ({message}); {help}", ignored(&line, *delay)))
            }
            _ => one_line(&format!("{}; {}", self.statement(), self.advice())),
        }
    }

    /// What it says to a reader who does not have the scenario.
    pub fn statement(&self) -> String {
        use ConditionKind::*;
        if let Some(requirement) = self.requirement() {
            return format!("the result {requirement}");
        }
        let (subjects, worst, pool) = (some_of(&self.subjects, NAMED), self.worst(), self.measured_pool());
        let result = self.otherwise.as_ref().map_or("the limit is exceeded".into(), Otherwise::clause);
        one_line(&match &self.kind {
            Guessed { doubt: Some(doubt), .. } => doubt.clone(),
            Guessed { is_decisive: true, .. } => "the verdict may rest on a guess".into(),
            Guessed { .. } => "the result includes a guess, but the stated values alone exceed the limit".into(),
            ServedOverload { utilization } => format!(
                "the pool {subjects} is assumed to serve {} of its capacity; if it refuses the excess, {result}",
                beside(Metric::Utilization, "1", *utilization, 1.0)
            ),
            DeepCheck => format!(
                "the health check of {subjects} is assumed to fail with its dependencies; if it does not, {result}"
            ),
            BuiltInOperator { delay } => {
                let slower = self.otherwise.as_ref().map(|_| format!("; with your slowest person, {result}"));
                let delay = time(*delay);
                format!("the built-in `on-call` recovers {subjects}, and begins after {delay} at any hour")
                    + &slower.unwrap_or_default()
            }
            ManagedService => {
                format!("the managed service {subjects} is assumed to survive every site; if it does not, {result}")
            }
            ManagedVoters { voters } => format!(
                "the failover of {subjects} needs {voters}, which is assumed to survive either site; if it does not, \
                 {result}"
            ),
            Ignored { delay, .. } => ignored("a value", *delay),
            RunningStandby => {
                format!("the standby {subjects} is assumed to be running; if it has to start first, {result}")
            }
            InstantDetection => format!(
                "the member {subjects} is assumed to be replaced without detection; with the default health check, \
                 {result}"
            ),
            ConstantDemand => format!(
                "demand is constant, so hardly anyone signs in while {subjects} is down; for those who do, {result}"
            ),
            RemoteReads => format!(
                "callers are assumed to read from the copy {subjects} in another site; if they do not, {pool}{result}"
            ),
            ProfileLimit { when, message, .. } => {
                let at_worst = self.otherwise.as_ref().map(|_| format!("; at worst, {pool}{result}"));
                not_simulated(&subjects, when, message) + &at_worst.unwrap_or_default()
            }
            IncidentTime => format!(
                "the incident {subjects} is assumed to begin on Monday at 00:01; at its worst time, {pool}{result}"
            ),
            BackupAges { when } => untried_ages(&subjects, when),
            UnservedLoad { cause } => {
                let cause = cause.as_ref().map(|cause| format!(", because {cause}")).unwrap_or_default();
                format!("users are down{cause}; if they were served, {subjects} {result}")
            }
            OverlappingStarts => format!(
                "the start of {subjects} is assumed to overlap that of its dependencies; if it must follow theirs, \
                 {result}"
            ),
            HostUtilization => format!("hosts are not judged, and {subjects} {result}"),
            SharedHost { hosts } => format!(
                "the primaries of {subjects} can meet on a host of {hosts}; if they share its capacity, it {result}"
            ),
            IntactSite { site } => {
                format!("the disks of {site} are assumed to come back; if it is destroyed, {result} ({subjects})")
            }
            TakenAsPool => format!(
                "any instance of {subjects} is assumed to serve any request; if it has a primary and no failover, {result}"
            ),
            TakenAsStateless => format!("the service {subjects} is assumed to hold no data; if it does, {result}"),
            UnsizedGuest { guest } => {
                format!("the guest {guest} is assumed to need no room; if {subjects} finds no host, {result}")
            }
            ModelLimit { message } => message.clone(),
            Features => format!("features do not count; for {worst}, {result}"),
            FullService => format!("degraded service counts as available; for full service, {result}"),
            Writes => {
                format!("the clock stops when 99% of all requests succeed; for the writes to {subjects}, {result}")
            }
            UndetectedCorruption => {
                format!("the clock starts when a corruption is noticed; from the corruption itself, {result}")
            }
            DependencyData => format!("the data of dependencies does not count; for {worst}, {result}"),
            CommonCause => {
                format!("the stated `beta` is not covered; if all instances of {worst} fail together, {result}")
            }
            UntestedBackups { interval } => format!(
                "no covered failure can lose data of {worst}, whose backups are {} apart{}",
                time(*interval),
                if self.otherwise.is_some() { format!(", but in a disaster {result}") } else { String::new() }
            ),
        })
    }

    /// What settles it in the scenario.
    fn advice(&self) -> String {
        use ConditionKind::*;
        let key = &self.key;
        if !self.answers.is_empty() {
            let alternative = match &self.kind {
                ManagedService => ", or else state its `in`".into(),
                ManagedVoters { .. } => ", or else name the service that votes".into(),
                UntestedBackups { .. } | IntactSite { .. } => ", or else cover them with `after: disaster`".into(),
                UndetectedCorruption => ", or else shorten the time until it is noticed".into(),
                OverlappingStarts => ", after adding their time to its `start` if it must follow".into(),
                ConstantDemand => ", or else the real profile".into(),
                TakenAsPool => ", or else state its `failover`".into(),
                ProfileLimit { advice, .. } => format!("; {advice}"),
                _ => String::new(),
            };
            return format!("to settle it, {}{alternative}", answer::instruction(&self.answers));
        }
        match &self.kind {
            Guessed { .. } if key.starts_with(DOUBTS) => "once checked, remove that from `doubts`".into(),
            Guessed { .. } => format!("once checked, remove `{key}` from `guessed`"),
            ServedOverload { .. }
            | DeepCheck
            | ConstantDemand
            | IncidentTime
            | TakenAsPool
            | TakenAsStateless
            | UnsizedGuest { .. } => format!("state `{key}`"),
            ModelLimit { .. } => "to confirm, add `accepts: model_limits`".into(),
            BuiltInOperator { .. } => format!("name one of your people in `{key}`, or describe `people.on-call`"),
            ManagedService => format!("state `{key}`, or `accepts: managed_service`"),
            ManagedVoters { .. } => format!("state `{key}`, as a service or `managed`"),
            Ignored { help, .. } => help.clone(),
            RunningStandby => format!("set `{key}` to `cold` or `hot`"),
            InstantDetection => format!("state `{key}`, as `{{noticed_after: 0 s}}` if there is no delay"),
            RemoteReads => "to confirm, add `accepts: remote_reads`".into(),
            ProfileLimit { advice, .. } => format!("set `{key}` to {advice}"),
            BackupAges { .. } => STATE_AGES.into(),
            UnservedLoad { .. } => format!("see `{key}`"),
            OverlappingStarts => {
                "include their time in its `start` if so, and add `accepts: overlapping_starts`".into()
            }
            HostUtilization => format!("add a utilization objective with `of: {}`", some_of(&self.subjects, NAMED)),
            SharedHost { .. } => {
                format!(
                    "make each host a service with that capacity and list these as `members`, or else state `{key}`"
                )
            }
            Features => "to confirm, add `accepts: features`".into(),
            FullService => "state `level: limited` or `full`".into(),
            Writes => "state `until: 99% of users`, or `100% of users`".into(),
            UndetectedCorruption => "to confirm, add `accepts: undetected_corruption`".into(),
            DependencyData => "extend `of`, or add `accepts: dependency_data`".into(),
            CommonCause => "to confirm, add `accepts: common_cause`".into(),
            UntestedBackups { .. } | IntactSite { .. } => {
                "cover one with `after: disaster` or a corruption, or add `accepts: untested_backups`".into()
            }
        }
    }

    /// What precedes a utilization if the subjects are not its pool.
    fn measured_pool(&self) -> &'static str {
        if self.otherwise.as_ref().is_some_and(|figure| figure.metric == Metric::Utilization) { "a pool " } else { "" }
    }

    /// The subject whose figure it has: `calls (likewise chat, mail)`.
    fn worst(&self) -> String {
        match &self.subjects[..] {
            [first, others @ ..] if !others.is_empty() => format!("{first} (likewise {})", some_of(others, NAMED)),
            subjects => subjects.concat(),
        }
    }
}

pub(super) fn untried_ages(subject: &str, when: &str) -> String {
    format!(
        "not every timing of the backups was tried, and after {when}, a service such as {subject} may take an older \
         or slower backup"
    )
}

/// `delay` is the most that it would add to a recovery, in seconds.
fn ignored(what: &str, delay: Option<f64>) -> String {
    let effect = delay.map(|delay| format!(", and could add {}", time(delay))).unwrap_or_default();
    format!("{what} is not simulated as written{effect}")
}

/// The clause for a limit of a product profile.
pub(super) fn not_simulated(subject: &str, when: &str, message: &str) -> String {
    format!("the real {subject} may do worse ({when}): {message}")
}

/// One clause for each doubt or requirement, one for all other guesses, and one for each other condition.
pub fn clauses(conditions: &[&VerdictCondition]) -> Vec<String> {
    let (doubts, rest): (Vec<&VerdictCondition>, Vec<_>) =
        conditions.iter().partition(|one| one.doubt().is_some() || one.was.is_some());
    let (guessed, others): (Vec<&VerdictCondition>, Vec<_>) = rest.iter().partition(|one| one.is_guess());
    let mut all: Vec<String> = doubts.into_iter().map(VerdictCondition::clause).collect();
    if !guessed.is_empty() {
        all.push(guesses(&guessed));
    }
    all.extend(others.into_iter().map(VerdictCondition::clause));
    all
}

fn guesses(guessed: &[&VerdictCondition]) -> String {
    let mut values = Vec::new();
    for condition in guessed {
        if let ConditionKind::Guessed { value, .. } = &condition.kind {
            values.push(one_line(&format!("`{}` ({})", condition.key, cut(value, VALUE_WIDTH))));
        }
    }
    let where_listed = if values.len() > NAMED { " (see `--assumed`)" } else { "" };
    let values = some_of(values, NAMED) + where_listed;
    if guessed.iter().any(|one| one.is_decisive()) {
        format!(
            "the verdict may rest on the guessed {values}; once confirmed, remove {} from `guessed`",
            if guessed.len() > 1 { "them" } else { "it" }
        )
    } else {
        format!("the stated values alone exceed the limit, but the result includes the guessed {values}")
    }
}

/// `requires ERP to fail over in 20 min instead of 90 min, which is not tested`
pub fn requirement(path: &str, value: &str, was: &str) -> String {
    one_line(&format!("requires {}, which is not tested", required_value(path, value, was)))
}

/// `ERP to fail over in 20 min instead of 90 min`. It names the key only if that has no words.
pub fn required_value(path: &str, value: &str, was: &str) -> String {
    titled_required_value(path, value, was, |_| None)
}

/// The same, with the title of a service in place of its name.
pub fn titled_required_value<'t>(
    path: &str,
    value: &str,
    was: &str,
    title: impl Fn(&str) -> Option<&'t str>,
) -> String {
    const VERBS: [(&str, &str); 13] = [
        (".failover.takes", "fail over in"),
        (".failover.promotion", "fail over in"),
        (".restore", "be restored in"),
        (".failover.replication.asynchronous.lag", "replicate with a lag of"),
        (".data.throughput", "be copied at"),
        (".reschedule.start", "restart a guest in"),
        (".start", "start in"),
        (".notice", "react in"),
        (".decide", "decide in"),
        (".act", "act in"),
        (".call_in", "come in within"),
        (".response", "respond in"),
        (".bandwidth", "carry"),
    ];
    let value = short_form(value);
    let (section, within) = path.split_once('.').unwrap_or_default();
    let within = within.strip_suffix(".duration").unwrap_or(within);
    let named = VERBS.iter().find_map(|(keys, verb)| Some((within.strip_suffix(keys)?, verb)));
    match named {
        _ if path == "assume.data.throughput" => format!("data to be restored at {value} instead of {was}"),
        Some((name, verb)) if section != "assume" && !name.contains(".copies.") && !name.contains(".in_each.") => {
            let unquoted = name.strip_prefix('"').and_then(|name| name.strip_suffix('"'));
            let name = unquoted.unwrap_or(name);
            let name = title(name).filter(|_| section == "services").unwrap_or(name);
            format!("{name} to {verb} {value} instead of {was}")
        }
        _ => format!("`{path}: {value}` instead of {was}"),
    }
}

/// A guessed value for a sentence. It is in the syntax of a scenario, in which short forms have been expanded.
pub(crate) fn short_form(value: &str) -> String {
    let inner = value.trim_start_matches("{like:").trim_start_matches("{duration:");
    inner.replace(['{', '}', '[', ']'], "").trim().into()
}

/// Why a value is under `guessed`, if the scenario says so.
pub fn guess_reason(guess: &Assumption) -> Option<&str> {
    /// The source of a guess that states none.
    const UNSTATED: &str = "marked as guessed";
    (guess.source != UNSTATED).then_some(&guess.source)
}
