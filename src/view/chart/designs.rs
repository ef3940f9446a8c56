//! Designs side by side: downtime against the target, with each design's headline figures and verdict.

use super::contender::{Contender, headline, main_metric};
use super::letters::INK;
use super::limits::limits;
use super::rows::{self, Figure, Rows, estimate, extent, positions};
use super::scale::Scale;
use super::slide::Slide;
use super::{Format, palette};
use crate::results::amount::data;
use crate::results::{Held, Metric, Report};

pub(super) const ONE_DESIGN: &str =
    "the result has only one design: run a scenario with `what_if`, `hadr compare` or `hadr sweep`";

/// One row for each compared design.
pub fn designs(report: &Report, format: Format) -> Result<Vec<u8>, String> {
    let all = Contender::all(report.comparison.as_ref().ok_or(ONE_DESIGN)?);
    let (metric, shown) = (main_metric(&all), shortlist(&all));
    let limits = limits(report, metric);
    let values = shown.iter().flat_map(|design| design.row(metric).map_or([0.0; 3], extent));
    let values: Vec<f64> = values.chain(limits.iter().map(|limit| limit.value)).collect();
    let (about, scale) = if metric == Metric::Unavailability {
        ("Downtime per user, with 95% confidence intervals", Scale::nines("Downtime per year", &values))
    } else {
        ("Recovery time after the worst failure", Scale::durations("Recovery time", &values, "never"))
    };
    let mut slide = Slide::new(report, headline(&all, |design| design.title.clone()), about);
    slide.omit(all.len() - shown.len());
    slide.notes.push("Worst user group and failure of each design · × misses an objective or exceeds capacity".into());
    slide.render(format, |area| {
        let mut plot = table(&shown, !report.losses.is_empty()).plot(area, scale)?;
        plot.x_limits(&limits)?;
        positions(&shown).try_for_each(|(y, design)| {
            let color = palette::of_verdict(design.verdict_on(metric));
            match design.row(metric) {
                Some(row) => estimate(&mut plot, row, y, color),
                None => design.value(metric).map_or(Ok(()), |value| plot.dot((value, y), color)),
            }
        })
    })
}

/// The first designs that fit, always including the best.
pub(super) fn shortlist<'d, 'a>(all: &'d [Contender<'a>]) -> Vec<&'d Contender<'a>> {
    let late_best = all.iter().skip(rows::MOST).find(|design| design.is_best);
    all.iter().take(rows::MOST - usize::from(late_best.is_some())).chain(late_best).collect()
}

fn table(designs: &[&Contender], has_failures: bool) -> Rows {
    let plain = |text: fn(&Contender) -> Option<String>| {
        designs.iter().map(move |design| Figure {
            text: text(design).unwrap_or_default(),
            color: INK,
            bold: design.is_best,
        })
    };
    let judged = |metric| designs.iter().map(move |design| judged(design, metric));
    let of_failures = |metric| {
        judged(metric).map(move |own| Figure { text: if has_failures { own.text } else { String::new() }, ..own })
    };
    let verdicts = designs.iter().map(|design| design.status()).map(|(word, color)| Figure {
        text: word.into(),
        color,
        bold: true,
    });
    Rows::new(designs.iter().map(|design| design.title.clone()))
        .column("Availability", judged(Metric::Unavailability))
        .column("Recovery\ntime", of_failures(Metric::TimeToRecover))
        .column("Data\nloss", of_failures(Metric::DataLost))
        .column("Disaster\ndata loss", plain(|design| Some(data(design.card.disaster_data_loss.as_ref()?.value))))
        .column("Peak\nutilization", judged(Metric::Utilization))
        .column("Servers", plain(|design| Some(design.card.inventory.as_ref()?.servers.to_string())))
        .column("Cost\nper year", plain(|design| design.cost()))
        .column("Verdict", verdicts)
}

fn judged(design: &Contender, metric: Metric) -> Figure {
    let (text, bold) = (design.figure(metric), design.is_best);
    match design.verdict_on(metric) {
        Some(Held::Missed) => Figure { text: format!("× {text}"), color: palette::RED, bold },
        Some(Held::Undecided) => Figure { text, color: palette::OCHER, bold },
        _ => Figure { text, color: INK, bold },
    }
}
