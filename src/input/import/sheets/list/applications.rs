//! Turns the rows of lists into applications.

use super::application::{Application, Ranges, UntestedTarget};
use super::evidence::{Test, Time};
use super::sites::{self, Geography};
use super::{dependencies, teams, tier_targets};
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::{Sheet, Source};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::tables::joining::rows_by_application;
use crate::import::sheets::texts::clauses::Method;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::names::{key, service_name, service_title};
use crate::import::sheets::texts::phrases::{Phrase, longest};
use crate::import::sheets::texts::protections::{Copies, Protection, Statement};
use crate::import::sheets::texts::remarks::{
    is_denial, is_none, is_not_applicable, is_plainly_stateless, is_stateless, is_unknown, is_wholly_stateless,
    without_note,
};
use crate::import::sheets::texts::roles::{ROLES, Role};
use crate::import::sheets::texts::test_cells::says_not_recovered;
use crate::import::sheets::texts::values::{Cell, Doubt, Reading};
use crate::import::sheets::texts::{money, tiers};
use crate::import::sheets::vocabulary::stems::Stem;
use crate::import::warnings::{Warnings, label};
use crate::tabular::cell;
use hadr_core::phrase::quote;
use hadr_core::spelling::folded;
use hadr_core::value::{Share, Span};
use std::collections::{BTreeMap, HashMap};

const CONTRADICTS: &str = "contradicts its row, so the worse of the two counts";

/// Returns the applications sorted by name, so that nothing which follows depends on the order of the rows.
pub(in crate::import::sheets) fn read(
    sheets: &[Sheet],
    geography: &Geography,
    choices: &Choices,
    warnings: &mut Warnings,
) -> Vec<Application> {
    let mut applications = Vec::new();
    for rows in rows_by_application(sheets, warnings) {
        let (sheet, row) = rows[0];
        let name = sheet.text(row, Role::Name);
        if rows.iter().all(|(_, row)| row.cells.iter().filter(|cell| !cell.trim().is_empty()).count() == 1) {
            warnings.add("these rows have only a name; delete those that are titles or notes", name);
        }
        let mut reader = RowReader {
            sheets,
            rows: &rows,
            choices,
            warnings,
            untested_targets: Vec::new(),
            suspects: Vec::new(),
            ranges: Ranges::default(),
        };
        applications.push(reader.application(geography));
    }
    applications.sort_by_cached_key(|one| key(&one.name));
    add_suspects(sheets, &mut applications);
    tier_targets::add_missing_rtos(sheets, &mut applications);
    let mut teams = HashMap::new();
    for one in &mut applications {
        one.team = one.team.take().map(|team| teams.entry(key(&team)).or_insert(team).clone());
        let survives = one.is_hosted();
        // No DR site would bring back data that has no copy.
        if one.protection == Some(Protection::None) && !one.sites.has_recovery_site {
            one.suspects.retain(|suspect| suspect.role != Role::RecoverySite);
        }
        if one.sites.keeps_all_in_site {
            // No method of copying saves data that stays in its site, so no miss rests on one.
            let of_copies = one.suspects.iter_mut().filter(|suspect| suspect.role.is_of_copies());
            of_copies.for_each(|suspect| suspect.is_favorable = true);
        } else if !one.sites.has_offsite_backups {
            // An unknown word may say that the backups leave the site after all.
            let of_copies =
                one.suspects.iter_mut().filter(|suspect| suspect.role.is_of_copies() && !suspect.is_proposed);
            of_copies.for_each(|suspect| suspect.is_favorable = false);
        }
        one.suspects.retain(|suspect| !(choices.settle(suspect) || survives && suspect.role.is_of_recovery()));
    }
    applications
}

/// Gives each application the questions on all its rows, including repeated ones and those in tables of dependencies.
fn add_suspects(sheets: &[Sheet], applications: &mut [Application]) {
    let positions = dependencies::positions(sheets, applications);
    for sheet in sheets {
        for row in sheet.rows.iter().filter(|row| !row.suspects.is_empty()) {
            if let Some(&position) = positions.get(&key(sheet.text(row, Role::Name))) {
                applications[position].suspects.extend_from_slice(&row.suspects);
            }
        }
    }
}

struct RowReader<'r> {
    sheets: &'r [Sheet<'r>],
    rows: &'r [Source<'r>],
    choices: &'r Choices<'r>,
    warnings: &'r mut Warnings,
    untested_targets: Vec<UntestedTarget>,
    suspects: Vec<Suspect>,
    ranges: Ranges,
}

impl<'r> RowReader<'r> {
    fn application(&mut self, geography: &Geography) -> Application {
        let tier = self.value(Role::Tier, Cell::tier).or_else(|| self.rows.iter().find_map(|(sheet, _)| sheet.tier));
        let mut application = Application {
            name: service_name(self.text(Role::Name)),
            title: service_title(self.text(Role::Name)),
            details: self.records(),
            team: self.record(Role::Team).map(|team| teams::name(&team)),
            tier,
            tier_name: tiers::own_name(self.text(Role::Tier)).map(label),
            order: self.value(Role::Order, Cell::tier),
            rto: self.target(Role::Rto, tier),
            rpo: self.target(Role::Rpo, tier),
            open_targets: [Role::Rto, Role::Rpo].into_iter().filter(|role| self.leaves_open(*role)).collect(),
            users: self.value(Role::Users, Cell::count),
            untested_targets: std::mem::take(&mut self.untested_targets),
            ..Application::default()
        };
        if sites::is_hosted(self.source(Role::Site)) {
            self.leave_to_provider(&mut application);
        } else {
            application = self.with_recovery(application, geography);
        }
        self.add_last_test(&mut application);
        application.ranges = self.ranges;
        application.suspects.append(&mut self.suspects);
        application
    }

    /// Makes the targets of an application untested, since no disaster strikes its provider.
    fn leave_to_provider(&self, application: &mut Application) {
        application.protection = Some(Protection::Hosted);
        application.details.insert("site".into(), label(self.text(Role::Site)));
        let (sheet, row) = self.source(Role::Site);
        let reason = sheet.suspect(row, Role::Site, "is taken for a provider, whose recovery is not simulated").doubt;
        for (role, limit) in [(Role::Rto, application.rto), (Role::Rpo, application.rpo)] {
            let Some(Span(seconds)) = limit else { continue };
            // An untested limit of 0 is otherwise the placeholder for one that cannot be read.
            if seconds == 0.0 {
                application.details.insert(format!("stated_{}", role.word()), Span(0.0).to_string());
            }
            application.untested_targets.push(UntestedTarget { role, limit, reason: reason.clone() });
        }
    }

    fn doubt(&mut self, role: Role, problem: &str) {
        let (sheet, row) = self.source(role);
        self.suspects.push(sheet.suspect(row, role, problem));
    }

    /// Doubts the first of some cells that contradict each other. A meaning that the user has set can itself cause the
    /// contradiction, so the doubt then passes to the next cell.
    fn doubt_contradiction(&mut self, roles: &[Role]) {
        let is_as_written = |role: &Role| {
            let (sheet, row) = self.source(*role);
            let written = sheet.columns.first(*role).map_or("", |column| row.written(column));
            !written.is_empty() && folded(written) == folded(sheet.text(row, *role))
        };
        if let Some(role) = roles.iter().copied().find(is_as_written) {
            self.doubt(role, CONTRADICTS);
        }
    }

    /// Adds the sizes, the sites and the protection of an application.
    fn with_recovery(&mut self, application: Application, geography: &Geography) -> Application {
        let copies = self.copies();
        let protection = copies.protection();
        let is_replicated = protection == Some(Protection::Replication);
        let (mut sites, suspects) = geography.read(&|role| self.source(role), is_replicated);
        self.suspects.extend(suspects);
        if copies.has_local_backups {
            (sites.has_offsite_backups, sites.is_backup_site_stated) = (false, true);
        }
        let mut application = Application {
            recovery: self.value(Role::Recovery, Cell::duration).flatten(),
            memory: self.size(Role::Memory),
            data_size: self.size(Role::DataSize),
            protection,
            is_automatic: is_replicated && copies.is_automatic && sites.has_recovery_site,
            sites,
            lag: copies.replica.period(),
            ..application
        };
        application.set_backups(&copies);
        self.doubt_open_intervals(&application);
        if application.is_automatic {
            let role = self.role_of_protection();
            let (sheet, row) = self.source(role);
            let problem = "is taken for running servers in both sites, which fail over by themselves";
            self.suspects.push(sheet.suspect(row, role, problem).favorable().proposed());
        }
        application.is_synchronous =
            is_replicated && copies.is_synchronous && application.lag.is_none_or(|lag| lag.0 == 0.0);
        // Log shipping restores the backups, so its standby is no newer than they are.
        if is_replicated && copies.is_log_shipping {
            application.lag = application.lag.or(application.log_interval).or(application.backup_interval);
        }
        self.recognize_stateless(&mut application);
        self.separate_failover(&mut application);
        let is_stated_as_measured = self.heading_of_work().is_some_and(|heading| heading.stems.has(Stem::Test));
        application.is_work_measured = is_stated_as_measured && application.restore_work().is_some();
        application
    }

    fn add_last_test(&mut self, application: &mut Application) {
        let test = Test {
            result: &self.record(Role::TestResult).unwrap_or_default(),
            date: &self.record(Role::TestDate).unwrap_or_default(),
            recovery_time: self.time_achieved(Role::TestRecovery),
            is_abandoned: says_not_recovered(self.text(Role::TestRecovery)),
            clock: self.heading(Role::TestRecovery).and_then(|heading| self.choices.clock(heading)),
            data_loss: self.time_achieved(Role::TestLoss),
        };
        if test.has_unclear_result() && !application.is_hosted() {
            self.doubt(Role::TestResult, "is neither a pass nor a failure, and counts as no test");
        }
        test.apply(application);
    }

    fn time_achieved(&mut self, role: Role) -> Option<Time<'r>> {
        let value = self.value(role, Cell::duration).flatten()?;
        Some(Time { value, header: &self.heading(role)?.text, is_measured: !self.is_estimate(role) })
    }

    fn is_estimate(&self, role: Role) -> bool {
        let (sheet, _) = self.source(role);
        sheet.columns.has_variant(role)
    }

    fn heading(&self, role: Role) -> Option<&'r Heading> {
        let (sheet, _) = self.source(role);
        sheet.heading(role)
    }

    /// Returns the header above the work of the application, or `None` if no cell states any.
    fn heading_of_work(&self) -> Option<&'r Heading> {
        let (sheet, row) = self.source(Role::Recovery);
        sheet.cell(row, Role::Recovery).map(|cell| cell.heading)
    }

    /// Asks which of several backups leave the site, if the RPO depends on it.
    fn doubt_open_intervals(&mut self, application: &Application) {
        let Some(Span(rpo)) = application.rpo else { return };
        for role in [Role::Protection, Role::BackupInterval] {
            let (sheet, row) = self.source(role);
            let Some(mut cell) = sheet.cell(row, role) else { continue };
            let copies = if role == Role::Protection { cell.protection() } else { cell.schedule() };
            // Logs may leave the site with either.
            if let Ok(Copies { open_intervals: Some([shortest, longest]), .. }) = copies
                && rpo < longest.0
                && (rpo >= shortest.0 || application.has_logs)
            {
                self.suspects.push(sheet.suspect(row, role, "may have backups that stay in the site"));
            }
        }
    }

    /// Returns the cells that reports show.
    fn records(&self) -> BTreeMap<String, String> {
        let is_shown =
            |role: Role| role.is_record() && role != Role::TeamSize || role.is_of_test() && !self.is_estimate(role);
        let roles = ROLES.iter().filter(|(role, ..)| is_shown(*role));
        roles.filter_map(|(role, word, _)| Some((word.replace('-', "_"), self.record(*role)?))).collect()
    }

    /// Returns a cell as reports show it. A time gets the unit of its header.
    fn record(&self, role: Role) -> Option<String> {
        let (sheet, row) = self.source(role);
        let mut cell = sheet.cell(row, role)?;
        if role == Role::LossPerHour {
            return Some(money::per_hour(&cell).unwrap_or_else(|| label(cell.text)));
        }
        let time =
            if matches!(role, Role::TestRecovery | Role::TestLoss) { cell.duration().ok().flatten() } else { None };
        match cell.text.parse() {
            // A spreadsheet stores a percentage as a fraction.
            Ok(share @ 0.0..=1.0) if role == Role::Availability => Some(Share(share).to_string()),
            _ => Some(time.map_or_else(|| label(cell.text), |time| time.to_string())),
        }
    }

    /// Returns what the cells about its protection say together.
    fn copies(&mut self) -> Copies {
        let subject = self.heading(Role::Protection).and_then(|heading| heading.notation().method);
        let mut copies = self.copies_in(Role::Protection, subject, Cell::protection);
        let mut others = self.copies_in(Role::BackupInterval, Some(Method::Backups), Cell::schedule);
        // Beside the protection `backup`, continuous backups are no replica, and a lag is a contradiction.
        if subject.is_none() && copies.has_backups() && copies.replica == Statement::Unstated {
            (copies.replica, others.replica) = (Statement::Absent, Statement::Unstated);
        }
        let lag = self.value(Role::Lag, Cell::duration).flatten().map_or(Statement::Unstated, Statement::every);
        // The protection of a row decides what its one frequency means.
        let is_only_replicated = copies.replica.is_present() && !copies.has_backups() && lag == Statement::Unstated;
        let (of_intervals, _) = self.source(Role::BackupInterval);
        if is_only_replicated
            && of_intervals.columns.has_variant(Role::BackupInterval)
            && others.is_only(Method::Backups)
        {
            others = Copies::only(Some(Method::Replica), others.backups);
        }
        let agrees = [copies.add(others), copies.replica.add(lag)] == [true; 2];
        if !agrees {
            self.doubt_contradiction(&[Role::Protection, Role::BackupInterval, Role::Lag]);
        }
        // Under `Offsite copy`, `Weekly` says how old the backup is that survives the site.
        let offsite = longest(Phrase::read(self.text(Role::BackupSite)).periods);
        if let Some(every) = offsite
            && copies.backups != Statement::Absent
            && !copies.replica.is_present()
        {
            copies.backups.add(Statement::every(every));
            copies.logs.add(if copies.logs.is_present() { Statement::every(every) } else { Statement::Unstated });
        }
        if !copies.add(self.copies_in(Role::LogInterval, Some(Method::Logs), Cell::logs)) {
            self.doubt_contradiction(&[Role::LogInterval, Role::Protection, Role::BackupInterval]);
        }
        copies
    }

    /// Returns the role of the cell that describes its protection. That may be the interval of the backups.
    fn role_of_protection(&self) -> Role {
        if self.text(Role::Protection).is_empty() { Role::BackupInterval } else { Role::Protection }
    }

    fn copies_in(&mut self, role: Role, subject: Option<Method>, read: fn(&mut Cell<'r>) -> Reading<Copies>) -> Copies {
        let text = self.text(role);
        if !text.is_empty() && is_none(text) && !is_stateless(text) {
            return Copies::only(subject, Statement::Absent);
        }
        self.value(role, read).unwrap_or_default()
    }

    fn recognize_stateless(&mut self, application: &mut Application) {
        let says_so = |roles: &[Role]| roles.iter().any(|role| is_stateless(self.text(*role)));
        let role = self.role_of_protection();
        let is_inapplicable = is_not_applicable(self.text(role));
        let is_stated = says_so(&[Role::Rpo, Role::Protection])
            || is_inapplicable && is_not_applicable(self.text(Role::Rpo))
            || is_wholly_stateless(self.text(Role::BackupInterval)) && is_none(self.text(Role::Protection));
        let is_implied = says_so(&[Role::BackupInterval, Role::Lag, Role::DataSize]);
        let allows_loss = application.rpo.is_some_and(|rpo| rpo.0 > 0.0);
        // A remark in another column yields to any sign of data.
        let is_remarked = application.protection.is_none_or(|protection| protection == Protection::None)
            && !allows_loss
            && self.details().any(|(text, _)| is_plainly_stateless(text));
        let is_copied =
            application.protection == Some(Protection::Replication) && self.text(Role::Protection).is_empty();
        let has_times = [application.lag, application.backup_interval].iter().any(Option::is_some);
        // A size or a time is a sign of data even if it cannot be read, so that no RPO vanishes with it.
        let is_filled = |role| !is_none(self.text(role)) && !is_unknown(self.text(role));
        let has_figures = has_times || [Role::DataSize, Role::Lag, Role::BackupInterval].into_iter().any(is_filled);
        let has_data = is_copied || has_figures || application.has_logs || application.data_size.is_some();
        let holds_no_data = !has_data && (is_stated || is_implied || is_remarked);
        for (text, heading) in self.details().filter(|(text, _)| without_note(text) != *text && is_none(text)) {
            if !(holds_no_data && is_stateless(text)) {
                self.warnings.add(Doubt::Remark.warning(), &format!("{} under {}", quote(text), quote(heading)));
            }
        }
        if !holds_no_data {
            // Only a word such as `none` beside an RPO is sure to mean data without a copy.
            let is_vague =
                is_inapplicable || application.rpo.is_none() || !self.text(role).contains(char::is_alphabetic);
            if application.protection == Some(Protection::None) && is_vague && is_denial(self.text(role)) {
                self.doubt(role, "is taken for data without a copy, and not for `stateless`");
            }
            return;
        }
        application.protection = Some(Protection::Stateless);
        // A target does not vanish because of a doubtful cell.
        let suspect = self.rows.iter().flat_map(|(_, row)| &row.suspects).find(|one| one.role == Role::Protection);
        let unexplained =
            (allows_loss && !is_stated).then(|| "its row has an RPO, but says that it has no data".into());
        let reason = suspect.map(|suspect| suspect.doubt.clone()).or(unexplained);
        if let Some((limit, reason)) = application.rpo.take().zip(reason) {
            application.untested_targets.push(UntestedTarget { role: Role::Rpo, limit: Some(limit), reason });
        }
    }

    /// Decides which of the stated times is that of a failover, and which that of a restore.
    fn separate_failover(&mut self, application: &mut Application) {
        let failover = self.value(Role::Failover, Cell::duration).flatten();
        if application.has_standby_and_backups() && (self.is_time_to_restore() || failover.is_some()) {
            application.restore = application.recovery.take();
        } else if application.recovery.is_some()
            && self.is_time_to_restore()
            && (application.is_automatic || application.has_failover() && failover.is_some())
        {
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

    /// Reads a target. One that cannot be read is added to the untested targets.
    fn target(&mut self, role: Role, tier: Option<u32>) -> Option<Span> {
        let is_uncalculated = |(sheet, row): &&Source| {
            sheet
                .columns
                .all(role)
                .flat_map(|column| sheet.file.flags(row.at, column))
                .any(|flag| flag.is_uncalculated())
        };
        let uncalculated = self.rows.iter().find(is_uncalculated).copied();
        let of_tier = if uncalculated.is_none() { self.row_of_tier(role, tier) } else { None };
        let (mut sheet, mut row) = of_tier.unwrap_or(self.source(role));
        let problem = if let Some(mut cell) = sheet.cell(row, role) {
            let Err(reason) = cell.target() else { return self.value_in((sheet, row), role, Cell::target).flatten() };
            let question = sheet.question(row, role, reason);
            self.suspects.push(question.clone());
            question.doubt
        } else {
            (sheet, row) = uncalculated?;
            format!("the formula in {} is not calculated", sheet.file.place(row.at, sheet.columns.first(role)))
        };
        let text = format!("{}: {problem}", sheet.file.locate_cell(row.at, sheet.columns.first(role)));
        self.warnings.add("these targets cannot be read, so their objectives are untested", &text);
        self.untested_targets.push(UntestedTarget { role, limit: None, reason: problem });
        None
    }

    /// Whether its tier decides a target. `n/a` says that it has none.
    fn leaves_open(&self, role: Role) -> bool {
        tier_targets::is_open(self.source(role), role)
    }

    /// Returns the row in a table of tiers, if the application leaves its target open.
    fn row_of_tier(&mut self, role: Role, tier: Option<u32>) -> Option<Source<'r>> {
        let tier = tier?;
        if !self.leaves_open(role) {
            return None;
        }
        let (source, is_certain) = tier_targets::find(self.sheets, (tier, self.text(Role::Tier)), role)?;
        self.suspects.extend(source.1.suspects.iter().filter(|suspect| suspect.role == role).cloned());
        // Another tier would have another target.
        let of_tier = self.source(Role::Tier).1.suspects.iter().filter(|suspect| suspect.role == Role::Tier);
        self.suspects.extend(of_tier.map(|suspect| Suspect { role, ..suspect.clone() }));
        if !is_certain {
            self.suspects.push(source.0.suspect(source.1, role, &format!("is taken for the target of tier {tier}")));
        }
        Some(source)
    }

    /// Returns the largest size that the tables state. They can differ if one has the sum for all servers.
    fn size(&mut self, role: Role) -> Option<String> {
        let first = self.value(role, Cell::size).flatten();
        let others = self.rows[1..].iter().filter_map(|(sheet, row)| sheet.cell(row, role)?.size().ok()?);
        others.chain(first).max_by(|a, b| a.bytes.total_cmp(&b.bytes)).map(|size| size.text)
    }

    /// Returns the text and the header of each cell that is read, except the name.
    fn details(&self) -> impl Iterator<Item = (&'r str, &'r str)> + use<'r> {
        self.rows.iter().flat_map(|&(sheet, row)| {
            let is_detail = move |column: &usize| sheet.columns.role_of(*column).is_some_and(|role| role != Role::Name);
            let columns = (0..sheet.header.len()).filter(is_detail);
            columns.map(move |column| (cell(&row.cells, column), sheet.header[column].as_str()))
        })
    }

    fn is_time_to_restore(&self) -> bool {
        self.heading_of_work().is_some_and(|heading| heading.notation().is_of_restore)
    }

    /// Returns the first row that fills the column of a role.
    fn source(&self, role: Role) -> Source<'r> {
        *self.rows.iter().find(|(sheet, row)| !sheet.text(row, role).is_empty()).unwrap_or(&self.rows[0])
    }

    fn text(&self, role: Role) -> &'r str {
        let (sheet, row) = self.source(role);
        sheet.text(row, role)
    }

    fn value<T>(&mut self, role: Role, read: fn(&mut Cell<'r>) -> Reading<T>) -> Option<T> {
        self.value_in(self.source(role), role, read)
    }

    fn value_in<T>(&mut self, source: Source<'r>, role: Role, read: fn(&mut Cell<'r>) -> Reading<T>) -> Option<T> {
        let (sheet, row) = source;
        let mut cell = sheet.cell(row, role)?;
        let value = read(&mut cell);
        let subject = || format!("{} under {}", quote(cell.text), quote(&cell.heading.text));
        let range = cell.range.filter(|_| cell.doubts.len() == 1);
        match role {
            Role::Rto => self.ranges.rto = range,
            Role::Rpo => self.ranges.rpo = range,
            Role::Recovery => self.ranges.work = range,
            _ => {}
        }
        if let Err(reason) = value {
            self.suspects.push(sheet.question(row, role, reason));
        }
        // `doubts` has warned of the others, and `meanings` says how each value is read.
        for doubt in cell.doubts.iter().filter(|doubt| doubt.problem().is_none() && !role.has_meanings()) {
            self.warnings.add(doubt.warning(), &subject());
        }
        value.ok()
    }
}
