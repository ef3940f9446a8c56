//! What each design costs, as a stacked bar beside its verdict.

use super::contender::{Contender, cards, headline, key_to_marks, marked};
use super::palette::{self, AMBER, BLUE, PURPLE, SKY};
use super::request::Chart;
use super::rows::{Bar, Part, ROWS, Row, Rows, Unit};
use super::slide::Label;
use crate::designs::recommendation::unpriced;
use crate::designs::scorecards;
use crate::format::terms;
use crate::objective::commit_delay;
use hadr_core::phrase::plural;
use hadr_results::comparison::series::Series;
use hadr_results::figure::amount::count;
use hadr_results::{Cost, Evaluation, Held, Report, Scorecard, Verdict};
use plotters::style::RGBColor;

/// If not all designs fit, so many rows are for designs that cost more than the best.
const DEARER: usize = 3;

impl Chart<'_> {
    /// The designs by increasing annual cost, or by their number of servers if there are no prices.
    pub fn cost(&self) -> Result<Vec<u8>, String> {
        let (all, skipped) = contenders(self.report)
            .ok_or("the result has only one design: create one with `hadr optimize`, `hadr sweep` or `what_if`")?;
        if !all.is_empty() && all.iter().all(|design| design.card.inventory.is_none()) {
            return Err(
                "the result has no costs or server counts: run its scenario again with this version of hadr".into()
            );
        }
        let is_priced = shared_currency(&all).is_some();
        let mut ranked = all.clone();
        ranked.sort_by(|a, b| size(a, is_priced).total_cmp(&size(b, is_priced)));
        // If a search has sized each variant, the choice is between the best sizes.
        if ranked.iter().filter(|design| design.leads_variant && !design.settings.is_empty()).count() > 1 {
            ranked.retain(|design| design.leads_variant || design.is_cheapest());
        }
        let best = ranked.iter().position(|design| design.is_best).unwrap_or(0);
        let end = (best + 1 + DEARER).max(ROWS).min(ranked.len());
        // The best of each variant takes the row of a design that is further from the best of all.
        let mut shown: Vec<usize> = (0..ranked.len()).collect();
        shown.sort_by_cached_key(|&at| (at != best, !ranked[at].leads_variant, at >= end, at.abs_diff(end)));
        shown.truncate(ROWS);
        shown.sort_unstable();
        self.cost_bars(&all, &Vec::from_iter(shown.into_iter().map(|at| ranked[at].clone())), skipped)
    }

    /// The title is about `all`. A search has not simulated the `skipped` designs.
    pub(super) fn cost_bars(&self, all: &[Contender], shown: &[Contender], skipped: usize) -> Result<Vec<u8>, String> {
        let currency = shared_currency(all);
        let is_priced = currency.is_some();
        let is_judged = all.iter().any(|design| design.is_best) || all.iter().all(|design| design.verdict.is_some());
        let title = if is_judged { headline(all, &[]) } else { lowest(all, is_priced) };
        let about = if is_priced {
            "Cost per year of each design"
        } else {
            "Servers of each design; there are no prices to compare"
        };
        let mut slide = self.designs_slide(title, about, all, shown.len());
        slide.notes.extend(unpriced(cards(shown).into_iter()).map(|_| "servers without a price count as free".into()));
        if skipped > 0 {
            slide.notes.push(format!("{} not simulated", count(skipped as f64)));
        }
        let has_estimate = |design: &Contender| scorecards::cost(&design.card).and_then(Cost::expected).is_some();
        let has_estimates = is_priced && all.iter().any(has_estimate);
        if has_estimates || all.iter().any(|design| design.card.objectives.iter().any(Verdict::is_annual)) {
            slide.explain_rates(self.report);
        }
        if is_priced {
            slide.source += ", at the prices in the scenario";
        }
        // Without verdicts, a figure says what the money buys.
        let series = if self.of.is_some() || !is_judged { self.figure_beside(all, shown)? } else { None };
        slide.cautions.extend(key_to_marks(&series));

        let delays = commit_delay::cells(shown.iter().map(|design| &design.card));
        let mut rows = Vec::new();
        for (position, (design, delay)) in shown.iter().zip(delays).enumerate() {
            let mut bar = Bar { has_plain_value: true, ..Bar::default() };
            for (name, part) in parts(design, is_priced) {
                if has_estimates && slide.legend.iter().all(|(color, _)| *color != part.color) {
                    slide.legend.push((part.color, name.into()));
                }
                bar.parts.push(part);
            }
            bar.value = match design.cost().filter(|_| is_priced) {
                Some(cost) if has_estimates && !has_estimate(design) => format!("at least {cost}"),
                Some(cost) => cost,
                None => plural(size(design, false) as usize, "server"),
            };
            if let Some(Label { text, color }) = design.obstacle(self.report, None) {
                let lead = if design.verdict == Some(Held::Met) { "meets all, but " } else { "" };
                (bar.verdict, bar.color) = (format!("{lead}{text}"), Some(color));
            } else if design.verdict == Some(Held::Met) {
                bar.verdict = format!("{} all", slide.verb(Held::Met, !design.card.standing.conditional.is_empty()));
                bar.color = Some(palette::of_verdict(design.verdict));
            }
            let mut row = Row { is_bold: design.is_best, ..Row::new(design.title.clone(), bar) };
            if !delay.is_empty() {
                row.details.push(Label::plain(format!("commit delay {delay}")));
            }
            if let Some(series) = &series
                && let Some(point) = &series.points[position]
            {
                row.details.push(Label::plain(format!("{}: {}", name_of(series), marked(series, point))));
            }
            rows.push(row);
        }
        Rows::new(rows, currency.map_or(Unit::Count, Unit::Money)).render(&slide, self.format)
    }

    /// `of` may name a figure that only designs without a row have.
    fn figure_beside(&self, all: &[Contender], shown: &[Contender]) -> Result<Option<Series>, String> {
        let select = |designs| self.select(Series::all(&cards(designs)), &cards(designs));
        match select(shown) {
            Ok(series) => Ok(Series::most_relevant(series, 1).pop()),
            Err(_) => select(all).map(|_| None),
        }
    }
}

/// The designs that were simulated, and the number that a search skipped.
fn contenders(report: &Report) -> Option<(Vec<Contender<'_>>, usize)> {
    let Some(search) = &report.optimization else {
        return Some((Contender::all(report, report.comparison.as_ref()?), 0));
    };
    let mut simulated: Vec<Contender> = Vec::new();
    let mut variants = Vec::new();
    let leaders = search.best_of_variants();
    for (index, candidate) in search.candidates.iter().enumerate() {
        if candidate.evaluation != Evaluation::Skipped {
            let card = Scorecard::with_headline_downtime(candidate.scorecard.clone());
            let mut design = Contender::new(&candidate.title, &candidate.settings, card, search.best == Some(index));
            design.leads_variant = leaders.len() > 1 && leaders.contains(&index);
            if candidate.variant.is_some() && !design.is_best { &mut variants } else { &mut simulated }.push(design);
        }
    }
    let skipped = search.candidates.len() - simulated.len() - variants.len();
    // A variant can be a point of the grid under another name.
    let results = |card: &Scorecard| Vec::from_iter(card.objectives.iter().map(|one| (one.verdict, one.value)));
    for variant in variants {
        let is_same = |other: &Contender| {
            other.card.inventory == variant.card.inventory && results(&other.card) == results(&variant.card)
        };
        if !variant.settings.is_empty() || !simulated.iter().any(is_same) {
            simulated.push(variant);
        }
    }
    Some((simulated, skipped))
}

/// The cost of the first design, if all have a price in its currency.
pub(super) fn shared_currency<'a>(designs: &'a [Contender]) -> Option<&'a Cost> {
    let first = scorecards::cost(&designs.first()?.card)?;
    let mut costs = designs.iter().map(|design| scorecards::cost(&design.card));
    costs.all(|cost| cost.is_some_and(|cost| cost.currency == first.currency)).then_some(first)
}

/// The length of a bar: the cost, or the number of servers.
fn size(design: &Contender, is_priced: bool) -> f64 {
    match scorecards::cost(&design.card) {
        Some(cost) if is_priced => cost.total(),
        _ => design.card.inventory.as_ref().map_or(0.0, |inventory| inventory.servers.into()),
    }
}

/// The title if no objective chooses among the designs.
fn lowest(all: &[Contender], is_priced: bool) -> String {
    let sizes = || all.iter().map(|design| (design, size(design, is_priced)));
    match sizes().min_by(|a, b| a.1.total_cmp(&b.1)) {
        Some((design, least)) if sizes().any(|(_, size)| size > least) => {
            format!("{}: {}", if is_priced { "Lowest cost" } else { "Fewest servers" }, design.title)
        }
        Some((_, least)) if least > 0.0 => {
            format!("All designs have the same {}", if is_priced { "cost" } else { "number of servers" })
        }
        _ => plural(all.len(), "design"),
    }
}

/// What a figure below the name of a design is called.
fn name_of(series: &Series) -> String {
    match series.measure.row_feature() {
        _ if !series.measure.is_annual() => terms::series(series),
        _ if series.is_weighted() => "availability".into(),
        Some(feature) => format!("{} downtime", terms::feature(feature)),
        None => "downtime".into(),
    }
}

/// The segments of a bar, with their names. Each has its amount, unless that is the total.
fn parts(design: &Contender, is_priced: bool) -> Vec<(&'static str, Part)> {
    let Some(cost) = scorecards::cost(&design.card).filter(|_| is_priced) else {
        return vec![("servers", Part::new(0.0, size(design, false), BLUE))];
    };
    let mut parts = vec![("infrastructure", Part::new(0.0, cost.infrastructure, BLUE))];
    // In the order of `expected_texts`.
    let expected = [(cost.downtime, AMBER), (cost.data_loss, PURPLE), (cost.credits, SKY)];
    let colors: Vec<RGBColor> = expected.into_iter().filter_map(|(amount, color)| amount.and(Some(color))).collect();
    let mut from = cost.infrastructure;
    for ((amount, color), (name, label)) in cost.rounded_parts().zip(colors).zip(cost.expected_texts()) {
        parts.push((name, Part { from, to: from + amount, color, label }));
        from += amount;
    }
    if from > cost.infrastructure {
        parts[0].1.label = cost.format(cost.infrastructure);
    }
    parts.retain(|(_, part)| part.to > part.from);
    parts
}
