//! The periods that miss an agreed availability: 100 squares, or the causes if a miss is too rare for one.

use super::availability::bars::cause_rows;
use super::availability::entry::causes_of_verdict;
use super::letters::{Letters, SOFT};
use super::palette::{self, GRAY, OCHER, tint};
use super::paper::{At, Paper};
use super::request::Chart;
use super::rows::{Bar, Row, Rows, Unit, positions};
use super::slide::{BOLD, Frame, NOTE};
use super::subject::open_contract;
use crate::format::terms::{self, capitalized};
use hadr_core::numerals::number;
use hadr_core::value::Share;
use hadr_results::figure::amount::{percent, time, yearly};
use hadr_results::objective::contract::{Contract, WindowsAbove, share_of_periods_text};
use hadr_results::{Held, Metric};
use plotters::style::RGBColor;

/// The squares in a row, which then fill the width of the slide.
const COLUMNS: usize = 20;
/// The most bands of misses. The lowest tiers of credits share the last.
const BANDS: usize = 3;

/// The periods between two availabilities.
struct Band {
    /// Out of 100.
    periods: usize,
    color: RGBColor,
    heading: String,
    downtime: String,
}

impl Chart<'_> {
    /// None if a saved result is damaged.
    pub(super) fn missed_periods(&self, contract: &Contract) -> Option<Result<Vec<u8>, String>> {
        let report = self.report;
        let missed = &contract.missed;
        let measure = &missed.id.measure;
        let (length, target) = measure.window()?;
        let window = length * measure.counted_share();
        let periods = measure.periods();
        let objective = report.objective(&contract.objective)?;
        let is_rare = missed.value < 0.01;
        let how_often = match periods.strip_suffix('s').filter(|period| !period.contains(' ')) {
            Some(period) if (1e-6..0.3).contains(&missed.value) => {
                format!("One {period} in {}", number(missed.value.recip().round(), 2))
            }
            _ => capitalized(&share_of_periods_text(missed)),
        };
        let causes = causes_of_verdict(report, objective);
        let explained = if objective.metric == Metric::Breach { "the misses" } else { "the downtime" };
        let about = if is_rare {
            format!("The causes of {explained}")
        } else {
            format!("Out of 100 {periods}, by their downtime")
        };
        let mut slide = self.annual_slide(format!("{how_often} will miss the {target} SLA"), &about, missed);
        slide.subtitle.push(format!("{target} allows {}", time((1.0 - target.0) * window)));
        if report.downtime().iter().any(|other| other.id.of != missed.id.of) || measure.row_feature().is_some() {
            slide.subtitle.push(report.titled(&terms::subject_of(&missed.id)));
        }
        if objective.metric == Metric::Breach {
            let verb = slide.verb(objective.verdict, report.is_conditional(objective));
            let verdict = format!("that {verb} the limit of {}", Share(objective.limit));
            if !slide.extend_title(&verdict) {
                slide.alert(verdict, palette::of_verdict(Some(objective.verdict)));
            }
        } else if objective.verdict == Held::Missed {
            slide.notes.push("the annual average misses it too".into());
        } else if open_contract(report, objective).is_some() {
            slide.subtitle.push(format!("the mean is {}", yearly(objective.value, objective.interval).availability));
        } else if objective.verdict == Held::Undecided {
            slide.alert("the annual average may miss it too".into(), OCHER);
        }
        slide.alert_design(report, &[&objective.name]);
        slide.notes.extend(
            contract.years_with_miss.iter().map(|years| format!("{} have a miss", share_of_periods_text(years))),
        );
        if let Some(first) = causes.first().filter(|_| !is_rare) {
            let subject = first.name.with_verb(["causes", "cause"]);
            slide.notes.push(format!("{subject} {} of {explained}", percent(first.share)));
        }
        slide.explain_rates(report);
        slide.notes.extend(terms::omitted_causes(report));
        if is_rare {
            let mut rows = cause_rows(&causes, 1.0, &percent);
            if causes.is_empty() {
                let bar = Bar::new(missed.value, GRAY, share_of_periods_text(missed));
                rows = vec![Row::new(format!("below {target}"), bar)];
            }
            rows.iter_mut().for_each(|row| row.bars[0].verdict.clear());
            return Some(Rows::new(rows, Unit::Share).render(&slide, self.format));
        }
        let (mut draft, body) = slide.blank();
        draw(&bands(contract, target, window), body, draft.paper());
        Some(draft.picture(self.format))
    }
}

/// The worst first: by the tiers of the credits, or else by the target and ten times what it allows.
fn bands(contract: &Contract, target: Share, window: f64) -> Vec<Band> {
    let allowed = 1.0 - target.0;
    let mut limits: Vec<&WindowsAbove> = contract.credits.iter().filter(|tier| tier.multiple > 1.0 + 1e-6).collect();
    if limits.is_empty() {
        limits.extend(contract.exceedance.iter().filter(|above| above.multiple == 10.0 && 10.0 * allowed < 1.0));
    }
    limits.sort_by(|a, b| a.multiple.total_cmp(&b.multiple));
    limits.truncate(BANDS - 1);
    let missed = WindowsAbove { multiple: 1.0, share: contract.missed.value, interval: (0.0, 1.0) };
    limits.insert(0, &missed);

    let availability = |above: &WindowsAbove| Share(1.0 - above.multiple * allowed);
    let downtime = |above: &WindowsAbove| time(above.multiple * allowed * window);
    let mut bands = Vec::new();
    let mut counted = 0;
    for (position, above) in limits.iter().enumerate().rev() {
        let periods = ((100.0 * above.share.min(missed.share)).round() as usize).saturating_sub(counted);
        counted += periods;
        let (heading, downtime) = match limits.get(position + 1) {
            Some(next) => (
                format!("at {} to {}", availability(next), availability(above)),
                format!("down {} to {}", downtime(above), downtime(next)),
            ),
            None => (format!("below {}", availability(above)), format!("down more than {}", downtime(above))),
        };
        let color = tint(palette::of_verdict(Some(Held::Missed)), (position + 1) as f64 / limits.len() as f64);
        bands.push(Band { periods, color, heading, downtime });
    }
    bands.retain(|band| band.periods > 0);
    if let [only] = &mut bands[..] {
        (only.heading, only.color) = ("SLA missed".into(), palette::of_verdict(Some(Held::Missed)));
    }
    let downtime = format!("down {} or less", downtime(&missed));
    bands.push(Band { periods: 100_usize.saturating_sub(counted), color: GRAY, heading: "SLA met".into(), downtime });
    bands
}

fn draw(bands: &[Band], body: Frame, paper: &mut Paper) {
    let pitch = body.width() / COLUMNS as f64;
    let left = f64::from(body.left);
    let top = f64::from(body.top) + (body.height() - 5.0 * pitch - 150.0) / 2.0;
    let colors = bands.iter().flat_map(|band| std::iter::repeat_n(band.color, band.periods));
    for (square, color) in colors.enumerate() {
        let x = left + pitch * (square % COLUMNS) as f64;
        let y = top + pitch * (square / COLUMNS) as f64;
        paper.rectangle([x, x + pitch - 6.0], [y, y + pitch - 6.0], color);
    }
    let y = top + 5.0 * pitch + 80.0;
    let width = body.width() / bands.len().max(3) as f64;
    let scale = if bands.len() > 3 { 0.8 } else { 1.0 };
    for (position, band) in positions(bands) {
        let x = left + width * position;
        paper.rectangle([x, x + 14.0], [y - 32.0, y + 32.0], band.color);
        let count = Letters { size: 48.0 * scale, color: if band.color == GRAY { SOFT } else { BOLD.color }, ..BOLD };
        let text = band.periods.to_string();
        paper.text(&text, (x + 26.0, y), At::Left, count);
        let x = x + 40.0 + count.width(&text);
        paper.text(&band.heading, (x, y - 15.0), At::Left, Letters { size: 23.0 * scale, ..BOLD });
        paper.text(&band.downtime, (x, y + 17.0), At::Left, Letters { size: 18.0 * scale, ..NOTE });
    }
}
