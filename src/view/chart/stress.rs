//! The double failures that are worse than their parts, ranked by risk.

use super::names;
use super::palette::{AMBER, BLUE, SKY, VIOLET};
use super::request::Chart;
use super::rows::{Bar, RANKED, Row, Rows, Unit};
use super::slide::Label;
use crate::format::terms;
use crate::studies::stress::{effect, once_in};
use hadr_results::failure::stress::{DoubleFailure, Effect, Equivalent, Step};
use hadr_results::{Kind, Metric, Report};
use plotters::style::RGBColor;

impl Chart<'_> {
    /// The double failures that are worse than their parts, each with the effect that has the greatest risk.
    pub fn stress(&self) -> Result<Vec<u8>, String> {
        let stress = self.report.stress.as_ref().ok_or("this chart needs a result of `hadr stress`")?;
        if self.of.is_some() {
            return Err(self.unknown([]));
        }
        let all = stress.merged();
        let shown = &all[..all.len().min(RANKED)];
        let effect_of = |group: &Equivalent| names::plain(self.report, &effect(self.report, main_effect(group)));
        let name_of = |group: &Equivalent| pair_name(self.report, group.pairs[0]);
        let title = match all.first() {
            Some(group) if group.pairs.len() > 1 => {
                format!("Riskiest double failures: {} pairs like {}", group.pairs.len(), name_of(group))
            }
            Some(group) => format!("Riskiest double failure: {}", name_of(group)),
            None if stress.incomplete.is_empty() => "No double failure is worse than its parts".into(),
            None => "No double failure that was tried is worse than its parts".into(),
        };
        let has_rates = all.iter().any(|group| group.per_year > 0.0);
        let (about, shares) = if has_rates {
            ("Share of the risk (frequency × harm) of all harmful pairs", shares(&all, |one| one.per_year * one.harm))
        } else {
            ("Share of the harm of all harmful pairs", shares(&all, |effect| effect.harm))
        };
        let doubt = if stress.incomplete.is_empty() { "" } else { "SEARCH CUT SHORT · " };
        let mut slide = self.rated_slide(title, &format!("{doubt}{about}"));
        if all.is_empty() {
            return slide.render(self.format, |_, _| Ok(()));
        }
        slide.omit(all.len() - shown.len());
        slide.notes.push("a bar counts all pairs of its kind".into());
        let mut rows = Vec::new();
        for (group, share) in shown.iter().zip(shares) {
            let mut bar = Bar::new(share, color_of(group), effect_of(group));
            if group.per_year > 0.0 {
                bar.verdict = format!("once in {}", once_in(group.per_year));
            }
            let mut row = Row { is_bold: rows.is_empty(), ..Row::new(name_of(group), bar) };
            if group.pairs.len() > 1 {
                row.details.push(Label::plain(format!("{} pairs", group.pairs.len())));
            }
            rows.push(row);
        }
        Rows::new(rows, Unit::Share).render(&slide, self.format)
    }
}

/// `one of the web servers, then another`.
fn pair_name(report: &Report, DoubleFailure { first, second, .. }: &DoubleFailure) -> String {
    let [earlier, later] = [first, second].map(|step| step_name(report, step));
    match second.kind {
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
            Kind::Leader => format!("the primary of {}", names::plain(report, &report.titled(pool))),
            _ => names::pool(report, pool).one(),
        };
    }
    match topology.links.iter().find(|link| link.implied && class == format!("{} {}", Kind::Link, link.name)) {
        Some(link) => {
            format!("link {} to {}", names::place(report, &link.between[0]), names::place(report, &link.between[1]))
        }
        None => names::plain(report, &terms::failure(report, &step.class)),
    }
}

fn main_effect<'a>(group: &Equivalent<'a>) -> &'a Effect {
    &group.pairs[0].effects[0]
}

fn color_of(group: &Equivalent) -> RGBColor {
    let effect = main_effect(group);
    match (effect.metric, &effect.feature) {
        (Metric::TimeToRecover, None) => VIOLET,
        (Metric::DataLost, _) => BLUE,
        (Metric::Utilization, _) => AMBER,
        _ => SKY,
    }
}

/// The part that each group has of the `weight` of all effects.
fn shares(all: &[Equivalent], weight: fn(&Effect) -> f64) -> Vec<f64> {
    let sum = |group: &Equivalent| group.pairs.iter().flat_map(|pair| &pair.effects).map(weight).sum::<f64>();
    let total = all.iter().map(sum).sum::<f64>().max(f64::MIN_POSITIVE);
    all.iter().map(|group| sum(group) / total).collect()
}
