//! Imports tables: a list of applications, and tables of callers and callees.
//!
//! | file | job |
//! |---|---|
//! | `vocabulary` | the words that are understood, as data |
//! | `search` | finds the tables to read in a file |
//! | `joining` | decides which tables form one list, and which of their rows one application |
//! | `related`, `last_tests` | join a table that has the names of the list, and keep the latest test |
//! | `header`, `two_rows`, `kinds` | find the header of a table, merge its two rows, and tell the kind of the table |
//! | `heading`, `roles` | parse the header of one column, once: the roles that it may have, and its units |
//! | `reading` | gives each column its role, as known, proposed or asked |
//! | `samples`, `context`, `choices` | tell the reading what the cells, the other tables and the user say |
//! | `columns` | holds the result of the reading |
//! | `proposal` | shows what is proposed, and confirms it in one step |
//! | `sheet` | reads the rows of a table |
//! | `tier_tables`, `tier_targets` | find the tables of tiers, and the row that gives an application its target |
//! | `teams` | names the teams, and finds their sizes |
//! | `tidy`, `titles` | leave out totals, section headings and footnotes |
//! | `servers`, `descriptions` | add the sizes of servers, and keep what is clear of protections in free text |
//! | `supplements`, `sites` | check the columns of sites, tests and failover times, and tell what lies in an application's own site |
//! | `appearance` | warns of cells that are hidden, struck through or not calculated |
//! | `values`, `times`, `tiers`, `target_pairs`, `money`, `remarks` | read one cell |
//! | `phrases`, `clauses`, `protections` | read the description of a protection |
//! | `suspects`, `questions` | hold the question on one cell, and write all of them as `doubts` |
//! | `doubts` | puts the verdicts in doubt that rest on a cell which is not understood whole |
//! | `unread` | lists what is left over, and asks one question about it |
//! | `meanings` | lists the distinct values of a role, and applies the meanings that the user sets |
//! | `row_answers` | limits the answer about a cell such as `TBD` to its rows |
//! | `ranges` | lets a miss be certain if it holds at both ends of a range |
//! | `evidence` | lets the last test replace a guess, or contradict the list |
//! | `application`, `applications` | hold one application, and turn rows into them |
//! | `dependencies`, `short_names`, `unlisted` | resolve the names of callees, among applications or among imported services |
//! | `mistakes` | collects what leaves no table to read |
//! | `account` | says how each table was understood |
//! | `survey` | lists the tables and their columns, for a page in which to choose them |
//! | `review` | warns of what the list leaves open |
//! | `order` | sorts the applications for their recovery |
//! | `write`, `places`, `guesses`, `objectives` | write the applications as a scenario, with their sites, their shared guesses and their targets |

mod account;
mod appearance;
mod application;
mod applications;
mod choices;
mod clauses;
mod columns;
mod context;
mod dependencies;
mod descriptions;
mod doubts;
mod evidence;
mod guesses;
mod header;
mod heading;
mod joining;
mod kinds;
mod last_tests;
mod meanings;
mod mistakes;
mod money;
mod names;
mod objectives;
mod order;
mod phrases;
mod places;
mod proposal;
mod protections;
mod questions;
mod ranges;
mod reading;
mod related;
mod remarks;
mod review;
mod roles;
mod row_answers;
mod samples;
mod search;
mod servers;
mod sheet;
mod short_names;
mod sites;
mod supplements;
mod survey;
mod suspects;
mod target_pairs;
mod teams;
mod tidy;
mod tier_tables;
mod tier_targets;
mod tiers;
mod times;
mod titles;
mod two_rows;
mod unlisted;
mod unread;
mod values;
mod vocabulary;
mod write;

use super::warnings::Warnings;
use super::{Imported, Options};
pub(super) use account::describe;
pub(super) use appearance::check_appearance;
pub(super) use choices::Choices;
pub(super) use dependencies::connect_services;
pub(super) use mistakes::Mistakes;
use proposal::Proposal;
pub(super) use search::{Search, forget_gone_columns};
use sheet::Sheet;
pub(super) use sheet::check_choices;
pub use survey::{has_list, survey};
pub use tier_targets::TIER_TARGETS;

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
    money::check(&applications, &mut warnings);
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
