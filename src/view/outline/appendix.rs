//! The tables that few readers need. Only these are folded, because browsers do not print what is collapsed.

use crate::annual::sampling;
use crate::designs::comparison;
use crate::designs::comparison::BETTER;
use crate::failure::{figures, load};
use crate::format::block::{Block, Detail, Picture};
use crate::format::table::{Ink, Table};
use crate::studies::stress;
use hadr_results::{Comparison, Report};
use std::collections::BTreeSet;

/// About a third of a printed page.
const LONG_TABLE: usize = 24;

/// Replaces each long table of details by a reference to the appendix. The main table of a section stays.
pub(super) fn take_long_tables(blocks: &mut [Block], taken: &mut Vec<Vec<Block>>) {
    for block in blocks {
        if let Block::Chart(Picture::Causes | Picture::Exceedance, beside) = block {
            take_long_tables(beside, taken);
        } else if let Block::Table(table) = block
            && let (title, rows) = table.title_and_length()
            // The improvements would mislead without the table of what is worse, which precedes them.
            && (rows > LONG_TABLE || title == BETTER && !taken.is_empty())
        {
            let reference = Block::Paragraph(Ink::Faint, format!("The table “{title}” is in the appendix."));
            taken.push(vec![std::mem::replace(block, reference)]);
        }
    }
}

/// `varied` are the designs of a sensitivity study, and `shown` the failures whose load is in an earlier section.
pub(super) fn blocks(
    report: &Report,
    long_tables: Vec<Vec<Block>>,
    varied: Option<&Comparison>,
    shown: &BTreeSet<&str>,
    detail: Detail,
) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut add = |title: &'static str, parts: Vec<Vec<Block>>| {
        if !parts.is_empty() {
            blocks.push(Block::Folded { title, parts });
        }
    };
    let part = |table: Table| vec![Block::Table(detail.shorten(table))];
    add("Long tables", long_tables);
    if let Some(search) = &report.stress {
        add("Every double failure", stress::details(report, search).into_iter().map(part).collect());
    }
    if let Some(comparison) = varied {
        let tables = comparison::blocks(comparison, "INPUT", detail);
        add("Every halved and doubled input", tables.into_iter().map(|block| vec![block]).collect());
    }
    add("Load redistribution in further failures", loads(report, shown, detail));
    add("All figures", figures::tables(report).into_iter().map(part).collect());
    add("Sampling", Block::list(sampling::effort(report)).into_iter().map(|list| vec![list]).collect());
    blocks
}

fn loads(report: &Report, shown: &BTreeSet<&str>, detail: Detail) -> Vec<Vec<Block>> {
    let mut parts = Vec::new();
    for redistribution in report
        .redistribution
        .iter()
        .filter(|redistribution| !redistribution.pools.is_empty() && !shown.contains(&*redistribution.when))
    {
        parts.push(vec![
            Block::Heading(load::heading(report, redistribution)),
            Block::Table(detail.shorten(load::table(report, redistribution))),
        ]);
    }
    parts
}
