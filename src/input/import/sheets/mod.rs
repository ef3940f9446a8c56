//! Imports tables: a list of applications, and tables of callers and callees.
//!
//! The folders are layers. Each imports only those above it in this table, and its `mod.rs` has the job of each file.
//!
//! | folder | job |
//! |---|---|
//! | `vocabulary` | holds the words that are understood, as data |
//! | `texts` | says what a single cell or header means, without regard to its table |
//! | `data` | holds a table with its rows, and what the user has chosen for it |
//! | `tables` | finds the tables in a file, and reads their headers and rows |
//! | `list` | builds the applications from the tables that have been read |
//! | `cleaning` | corrects and checks the rows, and applies the answers of the user to their cells |
//! | `output` | writes the scenario, and tells the user how the tables were read |

mod cleaning;
mod data;
mod list;
mod output;
mod tables;
mod texts;
mod vocabulary;

use super::warnings::Warnings;
use super::{Imported, Options};
pub(super) use cleaning::appearance::check_appearance;
use cleaning::{meanings, row_answers, tidy, titles};
pub(super) use data::choices::{Choices, check_choices};
pub(super) use data::mistakes::Mistakes;
use data::sheet::Sheet;
pub(super) use list::dependencies::connect_services;
pub use list::tier_targets::{TIER_TARGETS, missing_rto_reason};
use list::{applications, dependencies, evidence, order, ranges, sites, teams, tier_targets};
pub(super) use output::account::describe;
use output::proposal::Proposal;
pub use output::survey::{has_list, survey};
use output::{review, write};
pub(super) use tables::search::{Search, forget_gone_columns};
use tables::unread;

pub(super) enum Outcome {
    Imported(Box<Imported>),
    /// The options have confirmed the reading. The tables are to be read again with these, which state it.
    Confirmed(Box<Options>),
}

/// Makes the scenario for lists of applications, and any tables of their dependencies.
pub(super) fn import(
    sheets: &mut [Sheet],
    choices: &Choices,
    bandwidth: Option<&str>,
    mut warnings: Warnings,
) -> Result<Outcome, Mistakes> {
    let mut options = row_answers::bound_options(sheets, choices);
    tidy::tidy(sheets, choices, &mut warnings);
    check_appearance(sheets, &mut warnings);
    let geography = sites::Geography::of(sheets, choices.options.lost_site.as_deref())?;
    let mut notes = describe(sheets, choices, &mut warnings);
    let mut applications = applications::read(sheets, &geography, choices, &mut warnings);
    if applications.is_empty() {
        let help = "import a list of them with the callers and callees, or Terraform or Kubernetes files";
        return Err(format!("the input has no applications: {help}").into());
    }
    dependencies::connect_applications(sheets, &mut applications, choices, &mut warnings)?;
    evidence::remove_waits(&mut applications);
    let tier_targets = tier_targets::entry(sheets, &applications);
    ranges::relax(&mut applications);
    evidence::doubt_clock(&mut applications);
    let values = meanings::values(sheets, &applications, choices);
    meanings::check(sheets, &values, choices, &mut warnings)?;
    notes.extend(meanings::describe(&values, choices.hints, &mut warnings));
    evidence::share_doubts_in_teams(&mut applications);
    review::add_warnings(&applications, bandwidth, &mut warnings);
    review::check_losses(&applications, &mut warnings);
    let mut open = unread::Unread::of(sheets, choices, &warnings);
    let proposal = Proposal::of(sheets, &values, &open, &warnings);
    if let Some(options) = proposal.confirmed_by(choices.options) {
        return Ok(Outcome::Confirmed(Box::new(options)));
    }
    if proposal.is_open() {
        // Nothing is red anyway, and a likely miss is one that the step would make red.
        for suspect in applications.iter_mut().flat_map(|one| &mut one.suspects) {
            suspect.is_favorable |= suspect.is_proposed;
        }
    }
    let order = order::Order::of(&applications, &mut warnings);
    let team_sizes = teams::sizes(sheets, &applications, &mut warnings);
    // The scenario keeps the names, so that a new column is a question again.
    if options.ignores_rest {
        options.ignored.extend(open.parts.drain(..).map(|part| part.name));
    }
    let unread = proposal.add_to(open.entry(sheets, choices, &warnings));
    let outline = write::Outline { unread, tier_targets, title: titles::of_list(sheets), lost_site: geography.lost };
    let (reading, steps) = if proposal.is_open() {
        (proposal.reading(sheets, &values), proposal.steps(&values, choices))
    } else {
        (Vec::new(), open.question())
    };
    Ok(Outcome::Imported(Box::new(Imported {
        scenario: write::scenario(&applications, &order, &team_sizes, &outline, bandwidth, &options, &warnings),
        warnings: if choices.hints.asks_questions { warnings.lines_without_questions() } else { warnings.lines() },
        notes,
        reading_length: reading.len(),
        unread: [reading, steps].concat(),
        ignored: options.ignored.clone(),
        options,
        imported: applications.len(),
        ..Imported::default()
    })))
}
