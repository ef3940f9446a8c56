//! The shares of years with more than each downtime.

use super::availability::bars;
use super::availability::entry::Entry;
use super::palette::{BLUE, SKY};
use super::request::Chart;
use super::rows::{self, Bar, Rows, Unit};
use super::slide::Label;
use hadr_core::numerals::number;
use hadr_core::value::Share;
use hadr_results::figure::amount::{percent, time};
use hadr_results::objective::contract::share_text;
use hadr_results::{LIMITS, Metric, Report, Row, Scope, Verdict};

/// The last row is the first with a smaller share, unless the target is missed more rarely.
const LEAST_SHARE: f64 = 0.001;
/// A larger share reads as all years.
const FULL: f64 = 0.995;

/// The share of years with more than some downtime.
#[derive(Clone, Copy)]
struct Chance {
    /// In seconds.
    downtime: f64,
    share: f64,
    interval: Option<(f64, f64)>,
    /// Whether the title states it.
    is_marked: bool,
}

impl Chart<'_> {
    /// The periods that miss the agreement which is missed most. Without one, or if `of` names something else, the
    /// distribution of the annual downtime of the worst user group and feature.
    pub fn exceedance(&self) -> Result<Vec<u8>, String> {
        if let Some(contract) = self.worst_contract()
            && (self.of.is_none() || self.is_of(&contract.objective))
            && let Some(picture) = self.missed_periods(contract)
        {
            return picture;
        }
        let report = self.report;
        // Results converted from 0.1 have a distribution for only some user groups.
        let mut all = self.annual_entries()?.into_iter().map(|entry| entry.elapsed(report));
        let entry = all
            .find(|entry| entry.rows_of(Metric::Exceedance).next().is_some())
            .ok_or("the result has no complete years: set `study.year.horizon` to a year or more")?;
        let judged = entry.objective.as_ref().filter(|objective| objective.value == entry.figure.value);
        let breach = judged.and_then(|objective| Some((objective.limit, yearly_breach(report, objective)?)));
        let p95 = entry.rows_of(Metric::P95Downtime).next().map(|row| row.value);
        let of = entry.figure.id.measure.feature.iter().map(|feature| format!(" of {feature}")).collect::<String>();
        let (title, mark) = match (breach, p95) {
            (Some((limit, row)), _) => {
                let downtime = entry.figure.id.measure.seconds(limit);
                let mark = Chance { downtime, share: row.value, interval: row.interval, is_marked: true };
                (format!("Availability{of} misses {} in {} of years", Share(1.0 - limit), mark.text()), Some(mark))
            }
            (None, Some(0.0)) => (format!("At least 95% of years have no downtime{of}"), None),
            (None, Some(p95)) => {
                // Many years can have exactly that downtime, and then fewer have more.
                let mark = Chance { downtime: p95, share: 0.05, interval: None, is_marked: true };
                (format!("In 19 years of 20, the downtime{of} is at most {}", time(p95)), Some(mark))
            }
            (None, None) => (format!("The mean downtime{of} is {} a year", entry.time(entry.figure.value)), None),
        };
        let mut slide = self.annual_slide(
            title,
            &format!("Share of years with more than each downtime{}", self.whose(&entry)),
            &entry.figure,
        );
        slide.subtitle.push(format!("the mean is {}", entry.time(entry.figure.value)));
        bars::explain(report, std::slice::from_ref(&entry), &mut slide);
        let mut rows = Vec::new();
        for chance in chances(&entry, mark) {
            let mut row = chance.row();
            match breach.filter(|_| chance.is_marked) {
                Some((limit, _)) => row.details.push(Label::plain(format!("misses {}", Share(1.0 - limit)))),
                None if chance.is_marked => row.bars[0].value.insert_str(0, "at most "),
                None => {}
            }
            rows.push(row);
        }
        Rows::new(rows, Unit::Share).render(&slide, self.format)
    }
}

impl Chance {
    /// With its interval, if that spans more than a factor of two.
    fn text(&self) -> String {
        let text = share_text(self.share, self.interval);
        match self.interval {
            Some((low, high)) if self.share > 0.0 && high > 2.0 * low => {
                format!("{text} (possibly {} to {})", percent(low), percent(high))
            }
            _ => text,
        }
    }

    fn row(&self) -> rows::Row {
        let value = match self.share {
            _ if self.is_marked => share_text(self.share, self.interval),
            0.0 => "none seen".into(),
            ..LEAST_SHARE => format!("under {}", percent(LEAST_SHARE)),
            share => percent(share),
        };
        let mut bar = Bar::new(self.share, if self.is_marked { BLUE } else { SKY }, value);
        if (LEAST_SHARE..0.3).contains(&self.share) {
            bar.verdict = format!("1 year in {}", number(self.share.recip().round(), 2));
        }
        rows::Row { is_bold: self.is_marked, ..rows::Row::new(format!("over {}", time(self.downtime)), bar) }
    }
}

/// The share of years that miss an objective.
fn yearly_breach<'a>(report: &'a Report, objective: &Verdict) -> Option<&'a Row> {
    let mut breaches = report.rows.iter().filter(|row| row.metric == Metric::Breach && row.of == objective.name);
    breaches.find(|row| row.scope() == Scope::Year && row.because.is_none())
}

/// By rising downtime, down to the first that is too rare.
///
/// All shares count the same weighted years, but a weight can carry one past its neighbor. The share of the `mark` is
/// the one that other views state, so it bounds those on both of its sides, and each bounds the next.
fn chances(entry: &Entry, mark: Option<Chance>) -> Vec<Chance> {
    let mut all = Vec::from_iter(mark);
    for row in entry.rows_of(Metric::Exceedance) {
        if let Some(&(downtime, _)) = LIMITS.iter().find(|(_, text)| row.because.as_deref() == Some(text))
            && mark.is_none_or(|mark| (downtime / mark.downtime - 1.0).abs() > 0.1)
        {
            all.push(Chance { downtime, share: row.value, interval: row.interval, is_marked: false });
        }
    }
    all.sort_by(|a, b| a.downtime.total_cmp(&b.downtime));
    let anchor = all.iter().position(|chance| chance.is_marked).unwrap_or(0);
    for at in (0..anchor).rev() {
        all[at].share = all[at].share.max(all[at + 1].share);
    }
    for at in anchor + 1..all.len() {
        all[at].share = all[at].share.min(all[at - 1].share);
    }
    let visible = all.iter().take_while(|chance| chance.share >= LEAST_SHARE).count();
    all.truncate(visible.max(anchor) + 1);
    // One full bar says as much as several.
    let full = all.iter().take_while(|chance| chance.share >= FULL && !chance.is_marked).count();
    all.drain(..full.saturating_sub(1));
    all
}
