//! The observed downtime of each year, against what was predicted from the years before it.

use super::limits::Limit;
use super::palette::{AMBER, BLUE, SKY};
use super::plot::{LINE, Plot, axis_height};
use super::request::Chart;
use super::rows::positions;
use super::scale::Scale;
use super::slide::{Area, Drawn, Frame, TEXT};
use crate::studies::calibration::{downtime_subject, hours, interval};
use hadr_core::phrase::{cut, plural};
use hadr_core::seconds::HOUR;
use hadr_results::figure::amount::{count, percent};
use hadr_results::studies::calibration::{Calibration, Fit, Prediction};

/// A year of the log, or the next one. Downtime is in seconds.
struct Column {
    label: String,
    observed: Option<f64>,
    predicted: Option<Prediction>,
}

impl Chart<'_> {
    /// The years of an incident log with their prediction intervals, for the first fitted service.
    pub fn backtest(&self) -> Result<Vec<u8>, String> {
        let calibration = self.report.calibration.as_ref().ok_or("this chart needs a result of `hadr fit`")?;
        let is_asked = |fit: &&Fit| self.of.is_none() || self.is_of(&fit.service) || self.is_of(&fit.target());
        let Some(fit) = calibration.fits.iter().find(is_asked) else {
            let targets: Vec<String> = calibration.fits.iter().map(Fit::target).collect();
            return Err(self.unknown(targets.iter().map(String::as_str)));
        };
        let before = downtime_before(calibration, fit);
        let (title, about) = titles(calibration, fit);
        let mut slide = self.slide(title, &about);
        if let Some(before) = before {
            slide.extend_title(&format!("the scenario predicted {}", hours(before)));
        }
        let (inside, tested) = fit.coverage();
        slide.legend = vec![(BLUE, "observed".into()), (SKY, "90% prediction interval".into())];
        if inside < tested {
            slide.legend.push((AMBER, "outside the interval".into()));
        }
        if tested > 0 {
            let years = plural(tested, "year");
            slide.notes.push(format!("{inside} of {years} inside what the earlier log predicts, not the scenario"));
        }
        slide.notes.push(format!("fitted from {} until {}", calibration.from, calibration.until));
        let axis = if fit.years.iter().any(|year| year.label() == year.from) { "Year from" } else { "" };
        slide.render(self.format, |area, body| draw(area, body, axis, &columns(fit), fit.observed, before))
    }
}

/// What the scenario predicted for the worst user group of the service. None for a fleet, or if users stay up in most
/// of its outages, such as those of one feature: their downtime is then another quantity than the logged one.
fn downtime_before(calibration: &Calibration, fit: &Fit) -> Option<f64> {
    if fit.fleet.is_some() {
        return None;
    }
    let users = calibration.users.iter().filter(|group| group.services.contains(&fit.service));
    let users = users.filter(|group| group.observed.is_some_and(|observed| group.fitted >= observed / 2.0));
    users.filter_map(|group| group.before).reduce(f64::max)
}

/// The result, and what is plotted.
fn titles(calibration: &Calibration, fit: &Fit) -> (String, String) {
    let mut title = if fit.observed > 0.0 {
        format!("{} of downtime a year", hours(fit.observed))
    } else {
        "No downtime logged".into()
    };
    let mut about = format!("Logged downtime of {}", cut(&downtime_subject(fit), 60));
    if fit.fleet.is_some() {
        title += " for the average instance";
    } else if calibration.affected < 1.0 {
        title += " per user";
        about += &format!(", {} of the users affected", percent(calibration.affected));
    }
    title += &format!(" since {}", calibration.from);
    (title, about)
}

fn columns(fit: &Fit) -> Vec<Column> {
    let mut columns = Vec::new();
    for year in &fit.years {
        let label = year.label().replacen('-', "\n", 1);
        columns.push(Column { label, observed: Some(year.observed), predicted: year.predicted });
    }
    if columns.is_empty() {
        columns.push(Column { label: "the period, per year".into(), observed: Some(fit.observed), predicted: None });
    }
    if fit.next_year.is_some() {
        columns.push(Column { label: "next\nyear".into(), observed: None, predicted: fit.next_year });
    }
    columns
}

fn downtime_scale(columns: &[Column], highest_line: f64) -> Scale {
    let mut heights = vec![highest_line];
    for column in columns {
        heights.extend(column.observed);
        heights.extend(column.predicted.map(|prediction| prediction.interval.1));
    }
    let top = 1.08 * heights.into_iter().fold(60.0, f64::max) / HOUR;
    Scale::linear("Downtime per year (h)", 0.0..top, count)
}

/// Each kind of mark covers the ones before it, and labels avoid them all.
fn draw(area: &Area, body: Frame, axis: &str, columns: &[Column], mean: f64, before: Option<f64>) -> Drawn {
    let ticks = positions(columns).map(|(x, column)| (x, column.label.clone())).collect();
    let x = Scale::marked(axis, -0.5..columns.len() as f64 - 0.5, ticks);
    let right = body.right - 130;
    let frame = Frame { left: body.left + 80, top: body.top + LINE, right, bottom: body.bottom - axis_height(&x) };
    let mut plot = Plot::new(area, frame, x, downtime_scale(columns, before.map_or(mean, |before| before.max(mean))))?;
    for (x, column) in positions(columns) {
        let Some(Prediction { interval: (low, high), .. }) = column.predicted else { continue };
        plot.whisker((x, low / HOUR), (x, high / HOUR), SKY)?;
    }
    let line = |name: &str, value: f64| Limit { value: value / HOUR, label: format!("{name}: {}", hours(value)) };
    let mut lines = vec![line("Fitted mean", mean)];
    lines.extend(before.map(|value| line("Scenario before the fit", value)));
    plot.y_lines(&lines)?;
    for (x, column) in positions(columns) {
        let Some(observed) = column.observed else { continue };
        let is_inside = column
            .predicted
            .is_none_or(|prediction| (prediction.interval.0..=prediction.interval.1).contains(&observed));
        plot.dot((x, observed / HOUR), if is_inside { BLUE } else { AMBER })?;
    }
    for (x, column) in positions(columns) {
        if let Some(observed) = column.observed {
            plot.label(&hours(observed), (x, observed / HOUR), TEXT)?;
        } else if let Some(next) = column.predicted {
            plot.caption(&format!("next year: {}", interval(next)), x, TEXT)?;
        }
    }
    Ok(())
}
