//! Designs side by side: a table of their figures and verdicts, and a plot of those that decide between them.

use super::contender::{Contender, ONE_DESIGN, axis, cards, headline, range_of, shortlist};
use super::letters::INK;
use super::request::Chart;
use super::rows::{self, Cell, Rows};
use super::slide::{BODY, Frame, NOTE};
use super::{palette, panels};
use crate::designs::recommendation::tradeoff;
use crate::designs::scorecards::{Column, Layout, status_text};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::one_line;
use hadr_results::comparison::series::{Point, Series};
use hadr_results::{Held, Metric};

/// With more designs, there is room for only one plot, beside the table.
const FEW: usize = 8;
const ABOUT: &str = "The figures that objectives judge, or else the highest typical ones";

impl Chart<'_> {
    /// One row for each compared design.
    pub fn designs(&self) -> Result<Vec<u8>, String> {
        let all = Contender::all(self.report.comparison.as_ref().ok_or(ONE_DESIGN)?);
        let count = all.len();
        let designs = shortlist(all.clone(), rows::MOST);
        let cards = cards(&designs);
        let is_few = designs.len() <= FEW;
        let mut series = self.select(Series::all(&cards), &cards)?;
        drop_repeated_losses(&mut series, |series| series);
        series.shared_sort_by_key(|panel| {
            (!panel.measure.is_frequency(), !panel.measure.counts_misses(), !panel.measure.is_annual())
        });
        let series = Series::most_relevant(series, if is_few { panels::MOST } else { 1 });
        if self.is_in_report && is_few && !series.is_empty() {
            let mut slide = self.slide(range_of(&series[0]), ABOUT);
            slide.legend = panels::colors(&series);
            return slide.render(self.format, |area| panels::draw(area, BODY, &designs, &series, self.report));
        }
        let mut columns = Column::all(&cards);
        drop_repeated_losses(&mut columns, |column| &column.series);
        while !table(&designs, &columns).fits(!is_few) && Column::drop_one(&mut columns) {}
        let about = tradeoff(self.report).unwrap_or(ABOUT.into());
        let mut slide = self.slide(headline(&all, &series, |design| design.title.clone()), &about);
        slide.omit(count - designs.len());
        slide.notes.extend(Column::meanings(&columns, None));
        slide.legend = panels::colors(&series);
        let table = table(&designs, &columns);
        slide.render(self.format, |area| match &series[..] {
            [] => table.table(area).map(drop),
            _ if is_few => {
                panels::draw(area, Frame { top: table.table(area)? + 22, ..BODY }, &designs, &series, self.report)
            }
            [first, ..] => rows::dots(&mut table.plot(area, axis(first))?, first, self.report),
        })
    }
}

/// Removes each loss of data that no objective judges, unless it exceeds all those before it in some design.
fn drop_repeated_losses<T>(items: &mut Vec<T>, series_of: fn(&T) -> &Series) {
    let is_loss = |series: &Series| {
        matches!(series.measure.metric, Metric::DataLost | Metric::DisasterDataLoss) && !series.measure.is_frequency()
    };
    let mut highest: Vec<f64> = Vec::new();
    items.retain(|item| {
        let series = series_of(item);
        if !is_loss(series) {
            return true;
        }
        let mut is_news = highest.is_empty() || series.objective().is_some();
        highest.resize(series.points.len(), 0.0);
        for (highest, point) in highest.iter_mut().zip(&series.points) {
            let value = point.as_ref().map_or(0.0, |point| point.figure.value);
            is_news |= value > 1.01 * *highest;
            *highest = highest.max(value);
        }
        is_news
    });
}

fn table(designs: &[Contender], columns: &[Column]) -> Rows {
    let mut rows = Rows::new(designs.iter().map(|design| design.title.clone()));
    for column in columns {
        assert_eq!(column.series.points.len(), designs.len());
        let heading = NOTE.lines(&one_line(&column.heading), 104.0, 2).join("\n");
        let points = designs.iter().zip(&column.series.points);
        rows = rows.column(&heading, points.map(|(design, point)| figure(design, column, point.as_ref())));
    }
    let mut servers = Vec::new();
    let mut costs = Vec::new();
    let mut verdicts = Vec::new();
    for design in designs {
        let plain =
            |text: Option<String>| Cell { text: text.unwrap_or_default(), color: INK, bold: design.is_cheapest() };
        servers.push(plain(design.card.inventory.as_ref().map(|inventory| inventory.servers.to_string())));
        costs.push(plain(design.cost()));
        let (word, color) = design.status();
        let is_unmet = design.verdict.is_some_and(|held| held != Held::Met);
        let text = if is_unmet { word.into() } else { status_text(word, "", &design.card) };
        verdicts.push(Cell { text, color, bold: true });
    }
    rows.column("servers", servers).column("cost\nper year", costs).column("verdict", verdicts)
}

/// Only a figure that does not pass has a color.
fn figure(design: &Contender, column: &Column, point: Option<&Point>) -> Cell {
    let text = point.map(|point| column.text(point, Layout::Wide)).unwrap_or_default();
    let stands_out = |point: &&Point| point.verdict().is_some_and(|held| held != Held::Met);
    let color = point.filter(stands_out).map_or(INK, palette::of_point);
    Cell { text, color, bold: design.is_cheapest() }
}
