//! What a design consists of, and what it costs.

use super::amount::count;
use super::extension::Carried;
use super::row::{Metric, Row};
use crate::numerals::magnitude;
use crate::scenario::Scenario;
use serde::{Deserialize, Serialize};

/// The size and cost of a design.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Inventory {
    /// Instances and replicas with a server of their own: no guests, no managed services.
    pub servers: u32,
    /// Instances that run on other services' servers.
    pub guests: u32,
    /// None if the scenario states no price.
    pub cost: Option<Cost>,
    /// Only the inventory of a report has one. The report saves it.
    #[serde(skip)]
    pub(crate) extension: Carried,
}

/// Money per year.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Cost {
    /// A symbol or a code; may be empty.
    pub currency: String,
    /// Instances, backups, sites and links.
    pub infrastructure: f64,
    /// The expected cost of downtime. None if it has no price, or no year was estimated.
    pub downtime: Option<f64>,
    /// The 95 % confidence interval of `downtime`. None in results saved before 0.5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub downtime_interval: Option<(f64, f64)>,
    /// Services whose servers have no price, and count as free.
    pub unpriced: Vec<String>,
}

impl Inventory {
    /// Prices the annual downtime of each user group. Degraded service costs nothing.
    pub(crate) fn add_downtime(&mut self, scenario: &Scenario, rows: &[Row]) {
        let is_total =
            |row: &&Row| row.metric == Metric::Unavailability && row.because.is_none() && row.feature.is_none();
        let with_price = |row| Some((row, price(row, scenario)?));
        let priced: Vec<(&Row, f64)> = rows.iter().filter(is_total).filter_map(with_price).collect();
        let Some(cost) = self.cost.as_mut().filter(|_| !priced.is_empty()) else { return };
        cost.downtime = Some(priced.iter().map(|(row, price)| row.value * price).sum());

        // User groups often fail together. The sum of their intervals holds for any correlation.
        let add = |(lows, highs), &(row, price): &(&Row, f64)| {
            row.interval.map(|(low, high)| (lows + low * price, highs + high * price))
        };
        cost.downtime_interval = priced.iter().try_fold((0.0, 0.0), add);
        let batches = priced.iter().map(|(row, _)| row.each.len()).min().unwrap_or(0);
        let of_batch = |batch: usize| priced.iter().map(|(row, price)| row.each[batch] * price).sum();
        self.extension.0.cost_batches = (0..batches).map(of_batch).collect();
    }

    /// A copy without the companion of its report.
    pub(crate) fn detached(&self) -> Self {
        Self { servers: self.servers, guests: self.guests, cost: self.cost.clone(), extension: Carried::default() }
    }

    /// `rank` without the cost of downtime.
    pub(crate) fn infrastructure_rank(&self) -> (u128, u32, u32) {
        Self { cost: self.cost.clone().map(|cost| Cost { downtime: None, ..cost }), ..self.detached() }.rank()
    }

    /// `rank` with the cost of downtime at the upper end of its interval.
    pub(crate) fn highest_rank(&self) -> (u128, u32, u32) {
        let highest =
            |cost: Cost| Cost { downtime: cost.downtime_interval.map(|(_, high)| high).or(cost.downtime), ..cost };
        Self { cost: self.cost.clone().map(highest), ..self.detached() }.rank()
    }

    /// Designs are ordered by total cost in cents, then by servers, then by guests.
    pub(crate) fn rank(&self) -> (u128, u32, u32) {
        (self.cost.as_ref().map_or(0, |cost| (100.0 * cost.total()).round() as u128), self.servers, self.guests)
    }
}

impl Cost {
    /// Infrastructure and expected downtime together. Downtime without a price counts as free.
    pub fn total(&self) -> f64 {
        self.infrastructure + self.downtime.unwrap_or(0.0)
    }

    /// The half-width of the confidence interval of `total`; 0 if it has none.
    pub(crate) fn margin(&self) -> f64 {
        self.downtime_interval.map_or(0.0, |(low, high)| (high - low) / 2.0)
    }

    /// `total` as text: the infrastructure plus the amount of `downtime_text`.
    pub(crate) fn total_text(&self) -> String {
        self.format(self.rounded_total())
    }

    /// `downtime` as text, with no more digits than are known.
    pub(crate) fn downtime_text(&self) -> Option<String> {
        self.rounded_downtime().map(|downtime| self.format(downtime))
    }

    /// The size of the difference between two totals as they are shown, unless rounding hides or reverses it.
    pub(crate) fn difference_text(&self, other: &Self) -> String {
        let exact = self.total() - other.total();
        let shown = self.rounded_total() - other.rounded_total();
        let margin = self.margin().max(other.margin());
        self.format(if shown * exact > 0.0 { shown.abs() } else { rounded(exact.abs(), margin) })
    }

    fn rounded_total(&self) -> f64 {
        self.infrastructure.round() + self.rounded_downtime().unwrap_or(0.0)
    }

    fn rounded_downtime(&self) -> Option<f64> {
        self.downtime.map(|downtime| rounded(downtime, self.margin()))
    }

    /// An amount in this currency: `$148,000`, `9,600 EUR`.
    pub fn format(&self, amount: f64) -> String {
        let amount = count(amount.round());
        let currency = &self.currency;
        if currency.chars().count() > 1 { format!("{amount} {currency}") } else { format!("{currency}{amount}") }
    }
}

/// An amount that is rounded to the first digit of its `margin` of error, or else to its own first digit.
fn rounded(amount: f64, margin: f64) -> f64 {
    let step = 10_f64.powi(magnitude(margin.min(amount).max(1.0)));
    (amount / step).round() * step
}

/// What a whole year of downtime would cost the user group of a row.
fn price(row: &Row, scenario: &Scenario) -> Option<f64> {
    Some(scenario.users.get(&row.of)?.downtime_cost.as_ref()?.per_year)
}
