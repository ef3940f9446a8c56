//! Gives each distinct protection, schedule, site and tier one meaning, which the user can see and set.
//!
//! A meaning that is set replaces the text of its cells, so every reader takes it as if the list had said so.

use crate::import::hints::Hints;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::row_values;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::data::suspects::confirmation;
use crate::import::sheets::list::application::Application;
use crate::import::sheets::tables::context;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::protections::{Copies, Protection, Statement};
use crate::import::sheets::texts::remarks::{is_denial, is_none, is_not_applicable, is_stateless, is_unknown};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::site_names::is_provider;
use crate::import::sheets::texts::test_cells::{CLOCKS, Clock};
use crate::import::sheets::texts::values::{Cell, NOT_UNDERSTOOD};
use crate::import::sheets::vocabulary::cells::Direction;
use crate::import::warnings::Warnings;
use hadr_core::phrase::{quote, some_of};
use hadr_core::shell::shell_option;
use hadr_core::spelling::folded;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// One distinct text in the columns of a role.
pub(in crate::import::sheets) struct Value {
    pub role: Role,
    /// The text as its first cell has it, and the rows if an answer is limited to them.
    pub text: String,
    pub count: usize,
    /// The meaning of a site can depend on its row.
    meanings: BTreeSet<String>,
    /// Why it is a question, if it is one.
    pub problem: Option<String>,
    /// The meaning that confirms it, unless that is its own text.
    pub answer: Option<String>,
    /// The meaning that the confirmation of the reading gives it. None if that leaves it open.
    pub proposal: Option<String>,
    /// Whether it names a primary site, other than that of a provider.
    pub can_be_lost: bool,
}

impl Value {
    fn new(role: Role, text: &str) -> Self {
        let meanings = BTreeSet::new();
        Self {
            role,
            text: text.into(),
            count: 0,
            meanings,
            problem: None,
            answer: None,
            proposal: None,
            can_be_lost: false,
        }
    }

    pub fn meaning(&self) -> String {
        Vec::from_iter(self.meanings.iter().map(String::as_str)).join(", or ")
    }

    pub fn quoted(&self) -> String {
        if self.text.is_empty() { "an empty cell".into() } else { quote(&self.text) }
    }
}

/// Returns what a value of this role is usually set to.
pub(in crate::import::sheets) fn usual(role: Role) -> &'static [&'static str] {
    match role {
        Role::Tier => &["0", "1", "2", "3", "4", "5"],
        Role::Protection => &["replication", "synchronous replication", "active-active", "backup", "none", "stateless"],
        Role::BackupInterval => &[
            "every 15 min",
            "hourly",
            "every 4 h",
            "every 12 h",
            "daily",
            "weekdays",
            "weekly",
            "monthly",
            "replication",
            "none",
            "stateless",
        ],
        Role::LogInterval => &["every 5 min", "every 15 min", "hourly", "none"],
        Role::Site => &["provider"],
        Role::RecoverySite => &["none"],
        Role::BackupSite => &["on-site", "off-site"],
        Role::TestRecovery => &CLOCKS,
        Role::Rto | Role::Rpo | Role::Recovery | Role::Lag => {
            &["15 min", "30 min", "1 h", "2 h", "4 h", "8 h", "12 h", "1 day", "2 days", "3 days", "1 week"]
        }
        Role::Needs => &["none"],
        Role::Relation => &["depends on", "used by", "none"],
        Role::TestResult => &["pass", "fail"],
        _ => &[],
    }
}

/// Replaces the values that the user has set, and the names that a table of tiers defines.
pub(in crate::import::sheets) fn apply(sheets: &mut [Sheet], choices: &Choices) {
    let tiers = context::tier_names(sheets.iter());
    for sheet in sheets {
        for (role, column) in sheet.columns.iter().filter(|(role, _)| role.takes_meanings()) {
            for row in &mut sheet.rows {
                let text = row.written(column);
                let defined = || if role == Role::Tier { tiers.get(&folded(text)).map(String::as_str) } else { None };
                if let Some(meaning) = choices.meaning(role, text).or_else(defined) {
                    row.set(column, meaning);
                }
            }
        }
    }
}

/// Returns an error if a meaning is not itself understood, since nothing asks about it again.
pub(in crate::import::sheets) fn check(
    sheets: &[Sheet],
    values: &[Value],
    choices: &Choices,
    warnings: &mut Warnings,
) -> Result<(), String> {
    let is_listed = |text: &str, fits: &dyn Fn(Role) -> bool| {
        values.iter().any(|value| fits(value.role) && folded(&value.text) == folded(text))
    };
    // A dependency is a part of its cell, and `a -> b` stands for one that the list states in other words.
    let is_written = |role: Role, text: &str| {
        let is_in = |row: &Row, column| folded(row.written(column)).contains(&folded(text));
        let has_it =
            |sheet: &Sheet| sheet.rows.iter().any(|row| sheet.columns.iter().any(|(_, column)| is_in(row, column)));
        role == Role::Needs && text.contains("->") || sheets.iter().any(has_it)
    };
    let no_heading = Heading::read("");
    for &(role, text, meaning) in &choices.values {
        let is_of_column = role.has_meanings() || role == Role::TestRecovery;
        let is_header = sheets.iter().flat_map(|sheet| &sheet.header).any(|header| folded(header) == folded(text));
        let is_used = if is_of_column {
            is_listed(text, &|other| other == role) || is_header
        } else {
            meaning == text || is_written(role, text)
        };
        let mut cell = Cell::new(meaning, &no_heading);
        let is_read = match role {
            Role::Tier | Role::Order => cell.tier().is_ok(),
            Role::Protection => cell.protection().is_ok(),
            Role::BackupInterval => cell.schedule().is_ok(),
            Role::LogInterval => cell.logs().is_ok(),
            Role::Rto | Role::Rpo => cell.target().is_ok() || is_not_applicable(meaning),
            Role::TestRecovery if !is_used && is_written(role, text) => cell.duration().is_ok(),
            Role::Recovery | Role::Failover | Role::Lag | Role::TestLoss => cell.duration().is_ok(),
            Role::Memory | Role::DataSize => cell.size().is_ok(),
            Role::Users => cell.count().is_ok(),
            Role::Relation => !matches!(Direction::of(meaning), Direction::Unknown | Direction::Unstated),
            // `dependencies` checks the names.
            Role::Needs => true,
            Role::Site if is_provider(meaning) => true,
            _ => role.is_site() && is_listed(meaning, &Role::is_site),
        };
        let is_whole = is_read && cell.doubts.iter().all(|doubt| doubt.problem().is_none());
        if !is_whole && !usual(role).contains(&meaning) && folded(meaning) != folded(text) {
            let examples = some_of(usual(role).iter().map(|usual| quote(usual)), 7);
            let or_site = if role.is_site() { ", or a site of the list" } else { "" };
            let help = if examples.is_empty() { "a value as its cell should have it" } else { &examples };
            return Err(format!("{} is no meaning for {}: write {help}{or_site}", quote(meaning), quote(text)));
        } else if !(is_used || role == Role::TestRecovery && is_read) {
            warnings.add("these values have a meaning, but no cell that is read has them", &quote(text));
        }
    }
    Ok(())
}

/// Returns the distinct values in the order of their roles, and then of their texts.
pub(in crate::import::sheets) fn values(
    sheets: &[Sheet],
    applications: &[Application],
    choices: &Choices,
) -> Vec<Value> {
    let by_name: HashMap<String, &Application> = applications.iter().map(|one| (key(&one.name), one)).collect();
    let mut values = BTreeMap::new();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list()) {
        for row in &sheet.rows {
            let Some(application) = by_name.get(&key(sheet.text(row, Role::Name))) else { continue };
            for (role, column) in sheet.columns.iter().filter(|(role, _)| role.has_meanings()) {
                let text = row.written(column);
                let is_unused = application.is_hosted() && role.is_of_recovery();
                if is_unused || text.is_empty() && role != Role::RecoverySite {
                    continue;
                }
                let identity = (role, folded(text));
                let can_be_lost = role == Role::Site
                    && !application.is_hosted()
                    && sheet.text(row, role) == text
                    && sheet.cell(row, role).is_some();
                let new = || Value { can_be_lost, ..Value::new(role, text) };
                let value = values.entry(identity).or_insert_with(new);
                value.count += 1;
                value.meanings.insert(meaning(sheet, row, role, application));
            }
        }
        // All measured times of a column have one meaning, so its header stands for them.
        let role = Role::TestRecovery;
        let Some(heading) = sheet.heading(role) else { continue };
        let count = sheet.rows.iter().filter(|row| sheet.cell(row, role).is_some()).count();
        let clock = choices.clock(heading).unwrap_or(Clock::Work);
        let meanings = BTreeSet::from([CLOCKS[clock as usize].into()]);
        let value = Value { meanings, ..Value::new(role, &heading.text) };
        values.entry((role, folded(&heading.text))).or_insert(value).count += count;
    }
    add_questions(&mut values, applications, choices);
    values.into_values().collect()
}

/// Marks the open questions, and adds those of the other roles, with the texts that have been answered.
fn add_questions(values: &mut BTreeMap<(Role, String), Value>, applications: &[Application], choices: &Choices) {
    let mut rows: HashMap<(Role, String), BTreeSet<&str>> = HashMap::new();
    let mut answered_rows: HashMap<(Role, String), BTreeSet<&str>> = HashMap::new();
    for one in applications {
        for suspect in &one.suspects {
            let (role, text) = &suspect.value;
            let identity = (*role, folded(text));
            rows.entry(identity.clone()).or_default().insert(&one.name);
            answered_rows.entry(identity.clone()).or_default().extend(suspect.row.as_deref());
            let value = values.entry(identity).or_insert_with(|| Value::new(*role, text));
            value.answer = value.answer.take().or_else(|| suspect.meaning.clone());
            // Any answer settles all doubts about a value, so all must be proposals.
            let is_proposed = suspect.is_proposed && (value.problem.is_none() || value.proposal.is_some());
            value.proposal = is_proposed.then(|| value.answer.as_ref().unwrap_or(text).clone());
            value.problem.get_or_insert_with(|| suspect.doubt.clone());
            if let Some(reading) = &suspect.reading {
                value.meanings = BTreeSet::from([reading.clone()]);
            }
        }
    }
    for (identity, rows) in &answered_rows {
        let value = values.get_mut(identity).expect("each question has a value");
        value.text = row_values::shown(&value.text, rows);
    }
    for (identity, value) in values.iter_mut().filter(|(_, value)| value.count == 0) {
        value.count = rows.get(identity).map_or(0, BTreeSet::len);
        if value.meanings.is_empty() {
            value.meanings.insert("unclear".into());
        }
    }
    for &(role, text, meaning) in
        choices.values.iter().filter(|(role, ..)| !role.has_meanings() && *role != Role::TestRecovery)
    {
        let meanings = BTreeSet::from([if meaning == text { "confirmed" } else { meaning }.into()]);
        values.entry((role, folded(text))).or_insert(Value { meanings, ..Value::new(role, text) });
    }
    for answer in &choices.row_answers {
        let meanings = BTreeSet::from([if answer.meaning.is_empty() { "confirmed" } else { answer.meaning }.into()]);
        values.insert((answer.role, folded(answer.whole)), Value { meanings, ..Value::new(answer.role, answer.whole) });
    }
}

/// Returns the values as lines for people. The questions also become warnings.
pub(in crate::import::sheets) fn describe(values: &[Value], hints: &Hints, warnings: &mut Warnings) -> Vec<String> {
    let mut lines = Vec::new();
    for of_role in values.chunk_by(|one, next| one.role == next.role) {
        lines.push(format!("Values of `{}`:", of_role[0].role.word()));
        for value in of_role {
            let mark = if value.problem.is_some() { "?" } else { "" };
            let count = if value.count > 0 { format!(" ({})", value.count) } else { String::new() };
            lines.push(format!("  {}{count}: {}{mark}", value.quoted(), value.meaning()));
            if let Some(problem) = &value.problem {
                let option = shell_option("--value", &confirmation(value.role, &value.text, value.answer.as_deref()));
                lines.push(format!("    {problem}{}", hints.answer.replace("{}", &option)));
            }
        }
    }
    for value in values.iter().filter(|value| value.problem.is_some()) {
        if value.role == Role::RecoverySite && value.meaning() == "a DR site" {
            warnings.ask(format!("is each of these a DR site? {}", hints.confirm_site), &value.quoted());
        } else if value.meaning() == CLOCKS[0] {
            let question = "do these times count only the work, or from the disaster?";
            warnings.ask(format!("{question} {}", hints.choose_clock), &value.quoted());
        } else {
            let subject = format!("{} ({}: {})", value.quoted(), value.role.word(), value.meaning());
            warnings.ask(format!("are these values read correctly? {}", hints.set_value), &subject);
        }
    }
    lines
}

fn meaning(sheet: &Sheet, row: &Row, role: Role, application: &Application) -> String {
    let text = sheet.text(row, role);
    let meaning = match role {
        Role::Site if application.is_hosted() => "a provider",
        Role::Site => return format!("the site {}", application.sites.primary),
        Role::RecoverySite if application.sites.has_recovery_site => "a DR site",
        Role::RecoverySite => "no DR site",
        Role::BackupSite if application.sites.has_offsite_backups => "off-site",
        Role::BackupSite => "on-site",
        _ if text.is_empty() => NOT_UNDERSTOOD,
        _ if is_stateless(text) => "stateless",
        _ if is_not_applicable(text) && application.protection == Some(Protection::Stateless) => "stateless",
        _ if is_none(text) || is_denial(text) => "none",
        _ if is_unknown(text) => "not known",
        _ => return sheet.cell(row, role).and_then(|cell| reading(cell, role)).unwrap_or(NOT_UNDERSTOOD.into()),
    };
    meaning.into()
}

fn reading(mut cell: Cell, role: Role) -> Option<String> {
    let copies = match role {
        Role::Tier => return cell.tier().ok().map(|tier| format!("tier {tier}")),
        Role::Protection => cell.protection(),
        Role::BackupInterval => cell.schedule(),
        _ => cell.logs(),
    };
    let Copies { replica, backups, logs, is_synchronous, is_automatic, has_local_backups, .. } = copies.ok()?;
    let replication = if is_synchronous { "synchronous replication" } else { "replication" };
    let mut parts = Vec::new();
    for (statement, name, before_time) in [
        (replica, replication, "with a lag of"),
        (backups, if has_local_backups { "on-site backup" } else { "backup" }, "every"),
        (logs, "log backup", "every"),
    ] {
        match statement {
            Statement::Unstated => {}
            Statement::Absent => parts.push(format!("no {name}")),
            Statement::Present(None) => parts.push(name.into()),
            Statement::Present(Some(time)) => parts.push(format!("{name} {before_time} {time}")),
        }
    }
    parts.extend(is_automatic.then(|| "automatic failover".into()));
    (!parts.is_empty()).then(|| parts.join(", "))
}
