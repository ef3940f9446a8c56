//! Turns the rows of lists into applications. What a row does not state stays open here.

use super::descriptions::NOT_UNDERSTOOD;
use super::joining::{Source, rows_by_application};
use super::mistakes::Mistakes;
use super::names::{key, service_name};
use super::protections::{
    Protection, fails_over_automatically, is_about_replication, is_continuous, is_synchronous, with_period,
};
use super::remarks::{
    is_denial, is_formula_error, is_none, is_plainly_stateless, is_stateless, names_only_method, without_note,
};
use super::roles::Role;
use super::sheet::{Sheet, Suspect};
use super::sites::{self, Name, Sites};
use super::supplements::DOUBTFUL;
use super::times::longest_period;
use super::values::{Cell, Doubt, Reading};
use crate::cells::headings::words;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;
use hadr_core::value::Span;
use std::collections::{BTreeSet, HashMap};

/// Leaves room in the language's limit for the name of a user group.
const MAX_NAME: usize = 200;
const CONTRADICTS: &str = "contradicts its row, and counts as empty";
const RESERVED: [&str; 3] = ["local", "managed", "<<"];

#[derive(Default)]
pub(super) struct Application {
    pub name: String,
    pub tier: Option<u32>,
    pub rto: Option<Span>,
    pub rpo: Option<Span>,
    /// The work of one person to bring it back, once its dependencies are up.
    pub recovery: Option<Span>,
    /// The work to restore it, if it can also fail over.
    pub restore: Option<Span>,
    pub memory: Option<String>,
    pub data_size: Option<String>,
    pub users: Option<u32>,
    pub protection: Option<Protection>,
    pub lag: Option<Span>,
    pub is_synchronous: bool,
    /// Whether it already runs in both sites, and fails over without anyone's decision.
    pub is_automatic: bool,
    pub sites: Sites,
    pub backup_interval: Option<Span>,
    /// Positions among the applications.
    pub needs: BTreeSet<usize>,
    /// The names of its dependencies that have no row.
    pub unlisted_needs: BTreeSet<String>,
    pub untested_targets: Vec<UntestedTarget>,
    pub suspects: Vec<Suspect>,
}

/// An RTO or RPO that cannot be judged.
pub(super) struct UntestedTarget {
    pub role: Role,
    /// None if it cannot be read.
    pub limit: Option<Span>,
    /// It quotes a cell.
    pub reason: String,
}

impl Application {
    pub fn is_unread(&self, target: Role) -> bool {
        self.untested_targets.iter().any(|one| one.role == target && one.limit.is_none())
    }

    pub fn is_hosted(&self) -> bool {
        self.protection == Some(Protection::Hosted)
    }

    /// Whether it runs on the shared hosts, which start nothing in the recovery site until the storage is there.
    pub fn is_guest(&self) -> bool {
        !self.is_hosted() && !self.is_automatic
    }

    pub fn has_failover(&self) -> bool {
        matches!(self.protection, Some(Protection::Replication | Protection::Stateless))
    }

    /// Whether it is replicated to the recovery site, with nothing known about how.
    pub fn is_on_shared_storage(&self) -> bool {
        let has_own_replication = self.lag.is_some() || self.is_synchronous || self.is_automatic;
        self.protection == Some(Protection::Replication) && !has_own_replication && self.sites.has_recovery_site
    }

    /// Whether it has backups, stated or guessed.
    pub fn has_backups(&self) -> bool {
        matches!(self.protection, None | Some(Protection::Backup)) || self.has_standby_and_backups()
    }

    /// Whether a restore takes time to copy its data.
    pub fn copies_data(&self) -> bool {
        self.has_backups() && self.data_size.is_some()
    }

    pub fn backup_name(&self) -> &'static str {
        if self.sites.has_offsite_backups { "offsite" } else { "onsite" }
    }

    pub fn has_standby_and_backups(&self) -> bool {
        self.protection == Some(Protection::Replication) && self.backup_interval.is_some()
    }
}

pub(super) fn read(sheets: &[Sheet], mistakes: &mut Mistakes, warnings: &mut Warnings) -> Vec<Application> {
    let mut applications = Vec::new();
    let main_site = sites::main_site(sheets);
    for rows in rows_by_application(sheets, mistakes, warnings) {
        let (sheet, row) = rows[0];
        let name = sheet.text(row, Role::Name);
        if let Some(problem) = name_problem(name) {
            sheet.report(mistakes, (row, sheet.columns.first(Role::Name)), || problem);
        }
        if name.contains(['@', '/']) {
            warnings.add("`@` and `/` in these names became `-`", name);
        }
        if rows.iter().all(|(_, row)| row.cells.iter().filter(|cell| !cell.trim().is_empty()).count() == 1) {
            warnings.add("these rows have only a name; delete those that are titles or notes", name);
        }
        applications.push(
            RowReader { rows: &rows, mistakes, warnings, untested_targets: Vec::new(), suspects: Vec::new() }
                .application(&main_site),
        );
    }
    add_suspects(sheets, &mut applications);
    applications
}

/// Those of all rows, also of repeated ones and in tables of dependencies.
fn add_suspects(sheets: &[Sheet], applications: &mut [Application]) {
    let mut by_name: HashMap<String, &mut Application> =
        applications.iter_mut().map(|one| (key(&one.name), one)).collect();
    for sheet in sheets {
        for row in sheet.rows.iter().filter(|row| !row.suspects.is_empty()) {
            if let Some(application) = by_name.get_mut(&key(sheet.text(row, Role::Name))) {
                application.suspects.extend_from_slice(&row.suspects);
            }
        }
    }
}

/// A doubt about the sites of an application also concerns all that need it, directly or not.
pub(super) fn share_site_doubts(applications: &mut [Application]) {
    /// Keeps a long chain of dependencies from collecting the doubts of all its rows.
    const MOST: usize = 10;
    let site_doubts = |one: &Application| -> Vec<Suspect> {
        let is_on_site =
            |suspect: &&Suspect| matches!(suspect.role, Role::Site | Role::RecoverySite | Role::BackupSite);
        one.suspects.iter().filter(is_on_site).cloned().collect()
    };
    let mut doubts: Vec<Vec<Suspect>> = applications.iter().map(site_doubts).collect();
    let mut is_changed = true;
    while std::mem::take(&mut is_changed) {
        for (position, application) in applications.iter_mut().enumerate() {
            while doubts[position].len() < MOST {
                let mut of_needs = application.needs.iter().flat_map(|need| &doubts[*need]);
                let Some(inherited) = of_needs.find(|doubt| !doubts[position].contains(doubt)).cloned() else { break };
                application.suspects.push(inherited.clone());
                doubts[position].push(inherited);
                is_changed = true;
            }
        }
    }
}

/// Why a text cannot name a service.
pub(super) fn name_problem(name: &str) -> Option<String> {
    let service = service_name(name);
    if !(1..=MAX_NAME).contains(&service.chars().count()) {
        Some(format!("{} is not a name: write 1 to {MAX_NAME} characters", quote(name)))
    } else if RESERVED.contains(&&*service) {
        Some(format!("{} has a meaning in a scenario: rename it", quote(name)))
    } else if is_formula_error(name) {
        Some(format!("{} is the error of a formula: correct it", quote(name)))
    } else {
        None
    }
}

struct RowReader<'r> {
    rows: &'r [Source<'r>],
    mistakes: &'r mut Mistakes,
    warnings: &'r mut Warnings,
    untested_targets: Vec<UntestedTarget>,
    suspects: Vec<Suspect>,
}

impl<'r> RowReader<'r> {
    fn application(&mut self, main_site: &Name) -> Application {
        let mut application = Application {
            name: service_name(self.text(Role::Name)),
            tier: self.value(Role::Tier, Cell::tier).or_else(|| self.rows.iter().find_map(|(sheet, _)| sheet.tier)),
            rto: self.target(Role::Rto),
            rpo: self.target(Role::Rpo),
            users: self.value(Role::Users, Cell::count),
            untested_targets: std::mem::take(&mut self.untested_targets),
            ..Application::default()
        };
        if sites::is_hosted(self.source(Role::Site)) {
            application.protection = Some(Protection::Hosted);
            let (sheet, row) = self.source(Role::Site);
            let reason =
                sheet.suspect(row, Role::Site, "is taken for a provider, whose recovery is not simulated").doubt;
            self.warnings.add("the objectives of these are untested, and their protection is not read", &reason);
            for (role, limit) in [(Role::Rto, application.rto), (Role::Rpo, application.rpo)] {
                if limit.is_some() {
                    application.untested_targets.push(UntestedTarget { role, limit, reason: reason.clone() });
                }
            }
        } else {
            application = self.with_recovery(application, main_site);
        }
        application.suspects.append(&mut self.suspects);
        application
    }

    fn doubt(&mut self, role: Role, problem: &str) {
        let (sheet, row) = self.source(role);
        let suspect = sheet.suspect(row, role, problem);
        self.warnings.add(DOUBTFUL, &suspect.doubt);
        self.suspects.push(suspect);
    }

    /// Adds the sizes, the sites and the protection of an application.
    fn with_recovery(&mut self, application: Application, main_site: &Name) -> Application {
        let lag = self.value(Role::Lag, Cell::duration).flatten();
        let is_replicated = self.is_replicated_by_frequency();
        let backup_interval =
            if is_replicated { None } else { self.value(Role::BackupInterval, Cell::interval).flatten() };
        let replication = (lag.is_some() || is_replicated).then_some(Protection::Replication);
        let protection = self.protection(replication.or(backup_interval.map(|_| Protection::Backup)));
        let sites = self.sites(main_site, protection);
        let mut application = Application {
            recovery: self.value(Role::Recovery, Cell::duration).flatten(),
            memory: self.size(Role::Memory),
            data_size: self.size(Role::DataSize),
            protection,
            is_automatic: sites.has_recovery_site && fails_over_automatically(self.text(Role::Protection)),
            sites,
            lag,
            backup_interval,
            ..application
        };
        if application.is_automatic {
            self.doubt(Role::Protection, "is taken for running servers in both sites, which fail over by themselves");
        }
        match self.described_period() {
            Some((described, _)) if Some(described) != application.protection => {}
            Some((Protection::Replication, period)) => application.lag = lag.or(Some(period)),
            Some((_, period)) => application.backup_interval = backup_interval.or(Some(period)),
            None => {}
        }
        // Log shipping restores the backups, so its standby is no newer than they are.
        if application.has_standby_and_backups() && words(self.text(Role::Protection)).concat().contains("logshipping")
        {
            application.lag = application.lag.or(backup_interval);
        }
        application.is_synchronous =
            application.lag.is_none_or(|lag| lag.0 == 0.0) && is_synchronous(self.text(Role::Protection));
        let has_data = replication.is_some() || backup_interval.is_some() || application.data_size.is_some();
        let roles = [Role::Rpo, Role::Protection, Role::BackupInterval, Role::Lag, Role::DataSize];
        let is_stated = roles.into_iter().any(|role| is_stateless(self.text(role)));
        // A remark in another column yields to any sign of data.
        let is_remarked = application.protection.is_none_or(|protection| protection == Protection::None)
            && application.rpo.is_none_or(|rpo| rpo.0 == 0.0)
            && self.details().any(|(text, _)| is_plainly_stateless(text));
        let holds_no_data = !has_data && (is_stated || is_remarked);
        if holds_no_data {
            (application.protection, application.rpo) = (Some(Protection::Stateless), None);
        }
        for (text, heading) in self.details().filter(|(text, _)| without_note(text) != *text && is_none(text)) {
            if !(holds_no_data && is_stateless(text)) {
                self.warnings.add(Doubt::Remark.warning(), &format!("{} under {}", quote(text), quote(heading)));
            }
        }
        self.separate_failover(&mut application);
        application
    }

    fn sites(&mut self, main: &Name, protection: Option<Protection>) -> Sites {
        let (sites, suspects) =
            sites::read(&|role| self.source(role), main, protection == Some(Protection::Replication));
        for suspect in suspects {
            self.warnings.add(DOUBTFUL, &suspect.doubt);
            self.suspects.push(suspect);
        }
        sites
    }

    /// Decides which of the stated times is that of a failover, and which that of a restore.
    fn separate_failover(&mut self, application: &mut Application) {
        let failover = self.value(Role::Failover, Cell::duration).flatten();
        if application.has_standby_and_backups() && (self.is_time_to_restore() || failover.is_some()) {
            application.restore = application.recovery.take();
        } else if application.is_automatic && self.is_time_to_restore() && application.recovery.is_some() {
            self.doubt(Role::Recovery, "is not used, since no backup is stated");
            application.recovery = None;
        }
        let Some(failover) = failover else { return };
        if !application.has_failover() {
            self.doubt(Role::Failover, "is not used, since no replication is stated");
        } else if self.is_time_to_restore() || application.recovery.is_none_or(|work| work.0 < failover.0) {
            application.recovery = Some(failover);
        }
    }

    /// One that cannot be read is no mistake, and is added to `untested_targets`.
    fn target(&mut self, role: Role) -> Option<Span> {
        let is_uncalculated = |(sheet, row): &&Source| {
            sheet
                .columns
                .all(role)
                .flat_map(|column| sheet.file.flags(row.at, column))
                .any(|flag| flag.is_uncalculated())
        };
        let (mut sheet, mut row) = self.source(role);
        let problem = if let Some(mut cell) = sheet.cell(row, role) {
            let Err(reason) = cell.target() else { return self.value(role, Cell::target).flatten() };
            format!("{} under {} {reason}", quote(cell.text), quote(cell.heading))
        } else {
            (sheet, row) = *self.rows.iter().find(is_uncalculated)?;
            "the formula is not calculated".into()
        };
        let text = format!("{}: {problem}", sheet.file.locate_cell(row.at, sheet.columns.first(role)));
        self.warnings.add("these targets cannot be read, so their objectives are untested", &text);
        self.untested_targets.push(UntestedTarget { role, limit: None, reason: text });
        None
    }

    /// Tables can differ if one has the sum for all servers.
    fn size(&mut self, role: Role) -> Option<String> {
        let first = self.value(role, Cell::size).flatten();
        let others = self.rows[1..].iter().filter_map(|(sheet, row)| sheet.cell(row, role)?.size().ok()?);
        others.chain(first).max_by(|a, b| a.bytes.total_cmp(&b.bytes)).map(|size| size.text)
    }

    /// The protection and the period of a cell such as `Replica (hourly)`.
    fn described_period(&self) -> Option<(Protection, Span)> {
        let (sheet, row) = self.source(Role::Protection);
        let mut cell = sheet.cell(row, Role::Protection)?;
        let period = longest_period(cell.text).or_else(|| Some(with_period(cell.text)?.1))?;
        Some((cell.protection().ok()?, period))
    }

    /// The text and the heading of each cell that is read, except the name.
    fn details(&self) -> impl Iterator<Item = (&'r str, &'r str)> + use<'r> {
        self.rows.iter().flat_map(|&(sheet, row)| {
            let is_detail = move |column: &usize| sheet.columns.role_of(*column).is_some_and(|role| role != Role::Name);
            let columns = (0..sheet.header.len()).filter(is_detail);
            columns.map(move |column| (cell(&row.cells, column), sheet.header[column].as_str()))
        })
    }

    /// Whether the frequency of backups stands for a replication. Beside the protection `backup`, it does not.
    fn is_replicated_by_frequency(&mut self) -> bool {
        let (sheet, row) = self.source(Role::BackupInterval);
        let Some(cell) = sheet.cell(row, Role::BackupInterval).filter(|cell| is_continuous(cell.text)) else {
            return false;
        };
        let (sheet, row) = self.source(Role::Protection);
        if sheet.cell(row, Role::Protection).is_some_and(|mut stated| stated.protection() == Ok(Protection::Backup)) {
            return false;
        }
        self.warnings.add(Doubt::Strategy.warning(), &format!("{} under {}", quote(cell.text), quote(cell.heading)));
        true
    }

    fn is_time_to_restore(&self) -> bool {
        let (sheet, row) = self.source(Role::Recovery);
        let cell = sheet.cell(row, Role::Recovery);
        cell.is_some_and(|cell| words(cell.heading).iter().any(|word| word.starts_with("restor")))
    }

    /// The first row that fills the column of a role.
    fn source(&self, role: Role) -> Source<'r> {
        *self.rows.iter().find(|(sheet, row)| !sheet.text(row, role).is_empty()).unwrap_or(&self.rows[0])
    }

    fn text(&self, role: Role) -> &'r str {
        let (sheet, row) = self.source(role);
        sheet.text(row, role)
    }

    /// `implied` is what the lag or the backup interval shows.
    fn protection(&mut self, implied: Option<Protection>) -> Option<Protection> {
        let denied = |role| {
            let text = self.text(role);
            (!text.is_empty() && is_none(text) && !is_stateless(text)).then_some(Protection::None)
        };
        let implied = implied.or(denied(Role::BackupInterval));
        let (sheet, row) = self.source(Role::Protection);
        let heading = sheet.columns.first(Role::Protection).map_or("", |column| sheet.header[column].as_str());
        // No replication does not mean no backup.
        if is_about_replication(heading) && is_denial(self.text(Role::Protection)) {
            if implied == Some(Protection::Replication) {
                self.doubt(Role::Protection, CONTRADICTS);
            }
            return implied;
        }
        let stated = denied(Role::Protection).or_else(|| self.value(Role::Protection, Cell::protection));
        if stated.zip(implied).is_some_and(|(stated, implied)| stated != implied && stated != Protection::Replication) {
            if sheet.has_descriptions {
                let place = sheet.file.locate_cell(row.at, sheet.columns.first(Role::Protection));
                self.warnings.add(NOT_UNDERSTOOD, &format!("{} in {place}", quote(self.text(Role::Protection))));
                self.suspects.push(sheet.suspect(row, Role::Protection, CONTRADICTS));
                return implied;
            }
            self.mistakes.suggest_column(Role::Protection, "");
            sheet.report(self.mistakes, (row, sheet.columns.first(Role::Protection)), || {
                "the protection contradicts the lag or the backup interval: correct one of them".into()
            });
        }
        stated.or(implied)
    }

    fn value<T>(&mut self, role: Role, read: fn(&mut Cell<'r>) -> Reading<T>) -> Option<T> {
        let (sheet, row) = self.source(role);
        let mut cell = sheet.cell(row, role)?;
        let value = read(&mut cell);
        let subject = || format!("{} under {}", quote(cell.text), quote(cell.heading));
        if let Err(reason) = value {
            self.mistakes.suggest_column(role, "");
            sheet.report(self.mistakes, (row, sheet.columns.first(role)), || format!("{} {reason}", subject()));
        }
        for doubt in &cell.doubts {
            self.warnings.add(doubt.warning(), &subject());
            // As in `Daily (Mon-Fri)`, a remark can make a time much longer.
            let is_time = matches!(role, Role::BackupInterval | Role::Lag | Role::Recovery | Role::Failover);
            if is_time && matches!(doubt, Doubt::Remark) && !names_only_method(cell.text) {
                self.suspects.push(sheet.suspect(row, role, "has a remark that is not read"));
            }
        }
        value.ok()
    }
}
