//! Completes the scorecards of results from before 0.4, from their compared rows.

use crate::{Comparison, FULL_SERVICE, Figure, Judged, Metric, Row, Scope, Scorecard, Summary};

impl Comparison {
    /// The scorecard of each design. What an earlier release did not save comes from the compared rows.
    #[doc(hidden)]
    pub fn scorecards(&self) -> Vec<Scorecard> {
        let complete = |design: &Summary| {
            let mut scorecard = design.scorecard.clone().unwrap_or_else(|| self.scorecard_from_rows(design));
            if scorecard.downtime.is_empty() {
                let annual = self
                    .rows
                    .iter()
                    .filter(|compared| compared.design == design.title && compared.row.scope() == Scope::Year);
                scorecard.downtime.extend(annual.map(|compared| {
                    let excludes_zero = |(low, high): (f64, f64)| low > 0.0 || high < 0.0;
                    let differs =
                        compared.change.map(|by| by.is != Judged::Same || by.interval.is_some_and(excludes_zero));
                    Figure { differs, ..Figure::of(&compared.row) }
                }));
            }
            scorecard.with_headline_downtime()
        };
        self.designs.iter().map(complete).collect()
    }

    fn scorecard_from_rows(&self, design: &Summary) -> Scorecard {
        let worst = |metric| {
            let rows =
                self.rows.iter().filter(|compared| compared.design == design.title).map(|compared| &compared.row);
            let rows = rows.filter(|row| row.metric == metric && row.feature.as_deref() != Some(FULL_SERVICE));
            rows.max_by(|a, b| a.value.total_cmp(&b.value)).cloned()
        };
        Scorecard {
            unavailability: worst(Metric::Unavailability),
            recovery: worst(Metric::TimeToRecover),
            data_loss: worst(Metric::DataLost),
            utilization: worst(Metric::PeakLoad).map(|row| Row { metric: Metric::Utilization, ..row }),
            ..Scorecard::default()
        }
    }
}

impl Scorecard {
    /// Adds `unavailability` to `downtime` if it is not there.
    #[doc(hidden)]
    pub fn with_headline_downtime(mut self) -> Self {
        let missing =
            self.unavailability.iter().filter(|row| !self.downtime.iter().any(|figure| figure.id.has_subject_of(row)));
        self.downtime.extend(missing.map(Figure::of).collect::<Vec<_>>());
        self
    }
}
