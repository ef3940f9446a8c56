//! Ranks the inputs of a sensitivity study by their largest effect on any row, whatever the objectives judge.

#![allow(deprecated)]

use crate::comparison::quantity;
use crate::failure::label::failure;
use crate::{Compared, Comparison, Judged, Report, Row, Scope};
use hadr_core::ordering::SharedSort;

/// The largest effect of halving and doubling one rate or duration.
#[deprecated(note = "compare the `scorecard` of each design with the baseline's")]
pub struct Effect<'a> {
    /// The scenario key of the input.
    pub path: &'a str,
    /// The input's value in the baseline.
    pub value: &'a str,
    /// The row that is affected most, with the input halved.
    pub half: Option<&'a Compared>,
    /// The same row, with the input doubled.
    pub double: Option<&'a Compared>,
}

impl Effect<'_> {
    fn any_figure(&self) -> &Compared {
        self.half.or(self.double).expect("an effect has a figure")
    }

    fn is_significant(&self) -> bool {
        let mut changes = [self.half, self.double].into_iter().flatten().filter_map(|compared| compared.change);
        changes.any(|change| change.is != Judged::Same)
    }

    /// The affected row, with the baseline's value.
    #[doc(alias = "baseline")]
    pub fn before(&self) -> Row {
        let compared = self.any_figure();
        let before = compared.change.map_or(compared.row.value, |change| change.before);
        Row { value: before, interval: None, ..compared.row.clone() }
    }

    /// A label for the affected metric: `conferences: downtime/year`, `staff: recovery time (site lisbon)`.
    #[doc(alias = "label")]
    pub fn what(&self) -> String {
        let row = &self.any_figure().row;
        let failure = (row.scope() != Scope::Year).then(|| format!(" ({})", failure(&Report::default(), &row.when)));
        format!("{}: {}{}", row.does(), quantity(row.metric), failure.unwrap_or_default())
    }

    /// The ratio of the highest to the lowest of the halved, baseline and doubled results.
    pub fn factor(&self) -> f64 {
        let values = [self.half, self.double].into_iter().flatten().map(|compared| compared.row.value);
        let before = self.before().value;
        let (min, max) = values.fold((before, before), |(min, max), value| (min.min(value), max.max(value)));
        if max > min { max / min } else { 1.0 }
    }
}

impl Comparison {
    /// The result of a sensitivity study: (the significant effects, strongest first; the paths of inputs without one).
    #[deprecated(note = "compare the `scorecard` of each design with the baseline's")]
    pub fn effects(&self) -> (Vec<Effect<'_>>, Vec<&str>) {
        let lines = self.lines();
        let mut strong = Vec::new();
        let mut weak = Vec::new();
        let Some(baseline) = self.designs.first() else { return (strong, weak) };
        for (path, value) in &baseline.settings {
            let tried = self.designs_that_vary(path);
            let mut largest: Option<Effect> = None;
            for line in &lines {
                // A cell has up to two figures.
                for figure in 0..2 {
                    let half = tried.first().and_then(|&design| line.cells[design][figure]);
                    let double = tried.get(1).and_then(|&design| line.cells[design][figure]);
                    let effect = Effect { path, value, half, double };
                    if effect.is_significant() && largest.as_ref().is_none_or(|known| effect.factor() > known.factor())
                    {
                        largest = Some(effect);
                    }
                }
            }
            match largest {
                Some(effect) => strong.push(effect),
                None if tried.is_empty() => {}
                None => weak.push(path.as_str()),
            }
        }
        strong.shared_sort_by(|a, b| b.factor().total_cmp(&a.factor()));
        (strong, weak)
    }

    /// The indices of the designs whose only setting has this path.
    fn designs_that_vary(&self, path: &str) -> Vec<usize> {
        let mut indices = Vec::new();
        for (index, design) in self.designs.iter().enumerate().skip(1) {
            if matches!(&design.settings[..], [(only, _)] if only == path) {
                indices.push(index);
            }
        }
        indices
    }
}

impl Compared {
    #[deprecated(note = "renamed to `describe`")]
    #[doc(hidden)]
    pub fn told(&self) -> [String; 2] {
        self.describe()
    }
}
