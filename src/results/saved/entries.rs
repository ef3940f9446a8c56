//! The entries of a report as they are saved: each with its data from the companion.

use super::beside::{Added, Beside, Readable};
use crate::failure::schedule::ServiceFigure;
use crate::failure::timeline::TimelineEntry;
use crate::figure::basis::Basis;
use crate::figure::cut_set::CutSet;
use crate::objective::condition::VerdictCondition;
use crate::objective::exceeded::Exceeded;
use crate::objective::note::Note;
use crate::objective::reason::Reason;
use crate::objective::target::Target;
use crate::report::extension::{Extension, ObjectiveData};
use crate::report::weakness::Weakness;
use crate::{Bottleneck, Finding, Report, Row, Timeline, Verdict};
use serde::de::MapAccess;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

pub(super) type SavedRow<'a> = Beside<'a, Row, RowData>;
pub(super) type SavedVerdict<'a> = Beside<'a, Verdict, VerdictData<'a>>;
pub(super) type SavedTimeline<'a> = Beside<'a, Timeline, TimelineData<'a>>;

#[derive(Default, PartialEq, Serialize)]
pub(super) struct RowData {
    #[serde(skip_serializing_if = "Option::is_none")]
    cut_set: Option<CutSet>,
    #[serde(skip_serializing_if = "Option::is_none")]
    operator: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    bottleneck: Option<Bottleneck>,
    #[serde(skip_serializing_if = "Option::is_none")]
    basis: Option<Basis>,
}

impl Added for RowData {
    fn read<'de, M: MapAccess<'de>>(&mut self, key: &str, map: &mut M) -> Result<bool, M::Error> {
        match key {
            "cut_set" => self.cut_set = map.next_value::<Readable<_>>()?.known(),
            "bottleneck" => self.bottleneck = map.next_value::<Readable<_>>()?.known(),
            "basis" => self.basis = map.next_value::<Readable<_>>()?.known(),
            "operator" => self.operator = map.next_value()?,
            _ => return Ok(false),
        }
        Ok(true)
    }
}

impl<'a> SavedRow<'a> {
    pub fn new(row: &'a Row, report: &Report) -> Self {
        let cut_set = report.stored_cut_set(row).cloned();
        let operator = report.stored_operator(row).cloned();
        let bottleneck = report.bottleneck(row).cloned();
        let basis = report.downtime_basis(row).cloned();
        Self { released: Cow::Borrowed(row), added: RowData { cut_set, operator, bottleneck, basis } }
    }

    pub fn unpack(self, extension: &mut Extension) -> Row {
        let row = self.released.into_owned();
        if let Some((cut_set, because)) = self.added.cut_set.zip(row.because.as_ref()) {
            extension.cut_sets.entry(because.clone()).or_default().insert(row.value.to_bits(), cut_set);
        }
        if let Some(basis) = self.added.basis {
            extension.set_basis(&row, basis);
        }
        if let Some(operator) = self.added.operator {
            extension.operators.insert(row.of.clone(), operator);
        }
        if let Some(bottleneck) = self.added.bottleneck {
            extension.bottlenecks.entry(row.when.clone()).or_default().insert(row.of.clone(), bottleneck);
        }
        row
    }
}

#[derive(Default, PartialEq, Serialize)]
pub(super) struct VerdictData<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    target: Option<Target>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notes: Vec<Note>,
    #[serde(skip_serializing_if = "Option::is_none")]
    conditions: Option<Vec<VerdictCondition>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rows: Vec<SavedRow<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    elapsed: Vec<SavedRow<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<Reason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    basis: Option<Basis>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    services: Vec<ServiceFigure>,
}

impl Added for VerdictData<'_> {
    fn read<'de, M: MapAccess<'de>>(&mut self, key: &str, map: &mut M) -> Result<bool, M::Error> {
        match key {
            "target" => self.target = map.next_value::<Readable<_>>()?.known(),
            "notes" => self.notes = map.next_value::<Readable<_>>()?.known().unwrap_or_default(),
            "conditions" => self.conditions = map.next_value::<Readable<_>>()?.known(),
            "reason" => self.reason = map.next_value::<Readable<_>>()?.known(),
            "basis" => self.basis = map.next_value::<Readable<_>>()?.known(),
            "elapsed" => self.elapsed = map.next_value()?,
            "services" => self.services = map.next_value()?,
            "rows" => self.rows = map.next_value()?,
            _ => return Ok(false),
        }
        Ok(true)
    }
}

impl<'a> SavedVerdict<'a> {
    pub fn new(verdict: &'a Verdict, report: &'a Report) -> Self {
        let target = report.stored_target(verdict).copied();
        let notes = report.notes(verdict).to_vec();
        let conditions = report.conditions(verdict).map(<[_]>::to_vec);
        let rows = report.rows_in_hours(verdict).iter().map(|row| SavedRow::new(row, report)).collect();
        let stored = report.extension().objectives.get(&verdict.name).into_iter();
        let elapsed = stored.flat_map(|objective| &objective.elapsed).map(|row| SavedRow::new(row, report)).collect();
        let services = report.service_figures(verdict).to_vec();
        let reason = report.reason(&verdict.name).cloned();
        let basis = report.basis(verdict).cloned();
        Self {
            released: Cow::Borrowed(verdict),
            added: VerdictData { target, notes, conditions, rows, elapsed, reason, basis, services },
        }
    }

    pub fn unpack(self, extension: &mut Extension) -> Verdict {
        let verdict = self.released.into_owned();
        let VerdictData { target, notes, conditions, rows, elapsed, reason, basis, services } = self.added;
        let rows_in_hours = rows.into_iter().map(|row| row.unpack(extension)).collect();
        let objective = ObjectiveData {
            target,
            asks: verdict.asks.clone(),
            notes,
            conditions,
            note: verdict.note.clone(),
            rows_in_hours,
            elapsed: elapsed.into_iter().map(|row| row.unpack(extension)).collect(),
            reason,
            basis,
            services,
        };
        extension.objectives.insert(verdict.name.clone(), objective);
        verdict
    }
}

#[derive(Default, PartialEq, Serialize)]
pub(super) struct TimelineData<'a> {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    events: Vec<Cow<'a, TimelineEntry>>,
}

impl Added for TimelineData<'_> {
    fn read<'de, M: MapAccess<'de>>(&mut self, key: &str, map: &mut M) -> Result<bool, M::Error> {
        if key != "events" {
            return Ok(false);
        }
        let events: Vec<Readable<_>> = map.next_value()?;
        self.events = events.into_iter().filter_map(Readable::known).map(Cow::Owned).collect();
        Ok(true)
    }
}

impl<'a> SavedTimeline<'a> {
    pub fn new(timeline: &'a Timeline, report: &'a Report) -> Self {
        let events = report.events(timeline).into_iter().map(Cow::Borrowed).collect();
        Self { released: Cow::Borrowed(timeline), added: TimelineData { events } }
    }

    pub fn unpack(self, extension: &mut Extension) -> Timeline {
        let timeline = self.released.into_owned();
        let events = self.added.events.into_iter().map(Cow::into_owned);
        extension.events.entry(timeline.when.clone()).or_default().extend(events);
        timeline
    }
}

/// The keys of a weakness depend on its kind, so `Added` cannot list them.
#[derive(PartialEq, Serialize, Deserialize)]
pub(super) struct SavedFinding {
    text: String,
    path: String,
    line: Option<usize>,
    #[serde(flatten)]
    weakness: Option<Weakness>,
}

impl SavedFinding {
    pub fn new((finding, weakness): (&Finding, Option<&Weakness>)) -> Self {
        let Finding { text, path, line } = finding.clone();
        Self { text, path, line, weakness: weakness.cloned() }
    }

    pub fn unpack(self, extension: &mut Extension) -> Finding {
        let Self { text, path, line, weakness } = self;
        let finding = Finding { text, path, line };
        let weakness = weakness.map(|weakness| Weakness { path: finding.path.clone(), ..weakness });
        extension.findings.push((finding.clone(), weakness));
        finding
    }
}

/// The data of one of the `exceeded_limits`, which are plain strings.
#[derive(PartialEq, Serialize, Deserialize)]
pub(super) struct SavedLimit {
    text: String,
    #[serde(flatten)]
    exceeded: Option<Exceeded>,
}

impl SavedLimit {
    pub fn new((message, exceeded): (&String, Option<&Exceeded>)) -> Option<Self> {
        Some(Self { text: message.into(), exceeded: Some(exceeded?.clone()) })
    }

    pub fn unpack(self, extension: &mut Extension) {
        extension.exceeded.push((self.text, self.exceeded));
    }
}
