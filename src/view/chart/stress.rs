//! The double failures that are worse than their parts, ranked by risk.

use super::names;
use super::palette::{BLUE, SKY};
use super::request::Chart;
use super::rows::{Bar, Row, Rows, Unit};
use super::slide::Label;
use crate::failure::alike::group_alike;
use crate::format::terms;
use crate::studies::stress::{effect, figure, once_in};
use hadr_results::failure::stress::{DoubleFailure, Step};
use hadr_results::figure::amount::percent;
use hadr_results::{Kind, Metric, Report};

/// The least and the most rows, and the share of the risk that earns one between these.
const ROWS: [usize; 2] = [3, 8];
const NOTABLE: f64 = 0.01;

impl Chart<'_> {
    /// The double failures that are worse than their parts, each with the effect that has the greatest risk.
    pub fn stress(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let stress = report.stress.as_ref().ok_or("this chart needs a result of `hadr stress`")?;
        if self.of.is_some() {
            return Err(self.unknown([]));
        }
        let has_rates = stress.pairs.iter().any(|pair| pair.effects[0].per_year > 0.0);
        let risk = |pairs: &[&DoubleFailure]| -> f64 {
            let effects = pairs.iter().flat_map(|pair| &pair.effects);
            effects.map(|effect| effect.harm * if has_rates { effect.per_year } else { 1.0 }).sum()
        };
        // Pairs that differ only in a lesser effect would look like different risks.
        let alike = group_alike(stress.merged(), |a, b| category(a.pairs[0]) == category(b.pairs[0]));
        let mut groups: Vec<Vec<&DoubleFailure>> =
            alike.into_iter().map(|same| same.into_iter().flat_map(|group| group.pairs).collect()).collect();
        groups.sort_by(|a, b| risk(b).total_cmp(&risk(a)));

        let title = match groups.first() {
            Some(pairs) => format!("Riskiest double failure: {}", pair_name(report, pairs)),
            None if stress.incomplete.is_empty() => "No double failure is worse than its parts".into(),
            None => "No double failure that was tried is worse than its parts".into(),
        };
        let doubt = if stress.incomplete.is_empty() { "" } else { "SEARCH CUT SHORT · " };
        let measure = if has_rates { "risk (frequency × harm)" } else { "harm" };
        let mut slide =
            self.slide(title, &format!("{doubt}Share of the {measure} of independent failures that coincide"));
        slide.explain_rates(report);
        slide.notes.push("one event that takes down both is not counted here, and may be far more likely".into());
        slide.noun = "combination";
        let total = groups.iter().map(|pairs| risk(pairs)).sum::<f64>().max(f64::MIN_POSITIVE);
        let mut rows = Vec::new();
        for pairs in &groups {
            let share = risk(pairs) / total;
            let bar = Bar::new(share, if rows.is_empty() { BLUE } else { SKY }, percent(share));
            let bar = Bar { verdict: main_effect(report, pairs[0]), ..bar };
            let mut row = Row { is_bold: rows.is_empty(), ..Row::new(pair_name(report, pairs), bar) };
            let per_year: f64 = pairs.iter().map(|pair| pair.effects[0].per_year).sum();
            if per_year > 0.0 {
                row.details.push(Label::plain(format!("once in {}", once_in(per_year))));
                if rows.is_empty() {
                    slide.extend_title(&row.details[0].text);
                }
            }
            rows.push(row);
        }
        if rows.is_empty() {
            rows.push(Row::new(
                "double failures that are worse than their parts".into(),
                Bar::new(0.0, BLUE, "0".into()),
            ));
        }
        let notable = groups.iter().filter(|pairs| risk(pairs) >= NOTABLE * total).count();
        Rows { most: notable.clamp(ROWS[0], ROWS[1]), ..Rows::new(rows, Unit::Share) }.render(&slide, self.format)
    }
}

/// Equal for pairs that differ only in their places, their instances or their order, and have the same main effect.
fn category(pair: &DoubleFailure) -> impl PartialEq {
    let mut steps = [&pair.first, &pair.second].map(Step::category);
    steps.sort();
    (steps, pair.effects[0].category())
}

fn main_effect(report: &Report, pair: &DoubleFailure) -> String {
    let main = &pair.effects[0];
    match main.metric {
        Metric::Utilization => format!("{} at {} load", names::pool(report, &main.of).bare, figure(main, main.value)),
        _ => names::plain(report, &effect(report, main)),
    }
}

/// `one of the web servers, then another`, or `two zones down by coincidence`.
fn pair_name(report: &Report, pairs: &[&DoubleFailure]) -> String {
    let DoubleFailure { first, second, .. } = pairs[0];
    let [earlier, later] = [first, second].map(|step| step_name(report, step));
    match second.kind {
        Kind::Zone | Kind::Site | Kind::Link if first.kind == second.kind && pairs.len() > 2 => {
            format!("two {}s down by coincidence", second.kind)
        }
        _ if earlier != later || first.name == second.name => format!("{earlier}, then {later}"),
        Kind::Leader => format!("{earlier}, then its successor"),
        _ => format!("{earlier}, then another"),
    }
}

/// Without the number of an instance, and with the titles of places.
fn step_name(report: &Report, step: &Step) -> String {
    let Some(topology) = &report.topology else { return step.class.clone() };
    let class = step.class_without_role();
    let pool =
        class.split_once('/').filter(|(_, number)| number.parse::<u32>().is_ok()).map_or(class, |(pool, _)| pool);
    if matches!(step.kind, Kind::Instance | Kind::Leader) && topology.services.iter().any(|one| one.name == pool) {
        return match step.kind {
            Kind::Leader => format!("the {} primary", names::plain(report, &report.titled(pool))),
            _ => names::pool(report, pool).one(),
        };
    }
    if let Some((pool, home)) = class.split_once('/')
        && topology.site_of(home).is_some()
    {
        return format!("the {} copy in {}", names::plain(report, &report.titled(pool)), names::place(report, home));
    }
    match topology.links.iter().find(|link| class == format!("{} {}", Kind::Link, link.name)) {
        Some(link) => names::link(report, &link.name).definite,
        None => names::with_places(report, &names::plain(report, &terms::failure(report, &step.class))),
    }
}
