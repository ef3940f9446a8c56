//! The options that say how a list of applications is read.

use super::end::CommandError;
use super::input::read;
use super::parse::pair;
use clap::Args;
use hadr::import::Options;
use hadr_input::import::add_kept_choices;

/// Their heading also applies to all options after them, so they come last.
#[derive(Args, Default, PartialEq)]
#[command(next_help_heading = "Lists of applications")]
pub struct Answers {
    /// Confirm the reading that hadr has proposed for a list, with the code that it has printed. What that reading leaves
    /// over is ignored
    #[arg(long, value_name = "CODE")]
    confirm: Option<String>,
    /// Name the column of a role in a table: name, id, tier, rto, rpo, recovery, memory, data-size, users, protection, lag,
    /// backup-interval, copy-interval, log-interval, failover, order, site, dr-site, backup-site, owner, team, team-size,
    /// test-date, test-result, test-recovery-time, test-data-loss, current-rto, current-rpo, availability-target,
    /// loss-per-hour, needs, needed-by, caller, callee, relation or ignore
    #[arg(long = "column", value_name = "ROLE=NAME", value_parser = pair)]
    columns: Vec<(String, String)>,
    /// Answer a question: say what a value means, as in 'dr-site:Out of scope=none', 'recovery:a day or two=2 days' or
    /// 'needs:ERP=SAP'. Without a meaning, this confirms the printed one. For test-recovery-time, the value is the
    /// header, and means 'only the work' or 'from the disaster'
    #[arg(long = "value", value_name = "ROLE:VALUE[=MEANING]", value_parser = value)]
    values: Vec<(String, String, String)>,
    /// Say that the columns and sheets which are left over change no verdict
    #[arg(long)]
    ignore_rest: bool,
    /// Destroy only this primary site of a list; by default, each is destroyed in turn
    #[arg(long, value_name = "SITE")]
    lose: Option<String>,
    /// Repeat the choices of the import that wrote this scenario; other options add to them
    #[arg(long, value_name = "FILE")]
    pub choices: Option<String>,
    /// The sheet of a workbook or the table of a Markdown page; repeat it for several. By default, the one that fits
    #[arg(long = "sheet", value_name = "NAME", allow_hyphen_values = true)]
    sheets: Vec<String>,
    /// The bandwidth between the two sites of a list of applications, such as '1 Gbit/s'; unlimited by default
    #[arg(long, value_name = "RATE")]
    bandwidth: Option<String>,
}

impl Answers {
    /// Returns the options of the importer, including those that the `--choices` file recorded.
    pub fn options(&self) -> Result<Options, CommandError> {
        let mut options = Options::default();
        options.columns.clone_from(&self.columns);
        options.values.clone_from(&self.values);
        options.ignores_rest = self.ignore_rest;
        options.confirm.clone_from(&self.confirm);
        options.lost_site.clone_from(&self.lose);
        options.sheets.clone_from(&self.sheets);
        options.bandwidth.clone_from(&self.bandwidth);
        if let Some(file) = &self.choices {
            add_kept_choices(&mut options, file, &read(file)?).map_err(CommandError::usage)?;
        }
        Ok(options)
    }

    /// Fails if any of these options is set. Call it for a file that is not a list of applications.
    pub fn check_unused(&self, file: &str) -> Result<(), CommandError> {
        if *self == Self::default() {
            return Ok(());
        }
        Err(CommandError::usage(format!(
            "`{file}` is no list of applications, so options such as `--column` and `--value` cannot change it: name \
             the list itself, or leave them out"
        )))
    }
}

/// Parses `ROLE:VALUE[=MEANING]` into its three parts. Without a meaning, the value means itself.
fn value(text: &str) -> Result<(String, String, String), &'static str> {
    let (role, rest) = text.split_once(':').ok_or("write it like `protection:Veeam=backup`")?;
    let (value, meaning) = rest.rsplit_once('=').unwrap_or((rest, ""));
    let meaning = if meaning.trim().is_empty() { value } else { meaning };
    Ok((role.trim().into(), value.trim().into(), meaning.trim().into()))
}
