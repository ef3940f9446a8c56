//! Logs with one row for each check or change of state. An outage lasts from a row that is down to the next that is not.

use super::header::{ANY_TIME, Header, STATE};
use super::times::{Length, TimeColumn};
use crate::fit::log::meaning::{Meaning, switch};
use crate::fit::log::table::Table;
use crate::fit::options::{FitError, FitOptions};
use crate::fit::pattern::{matches, matching};
use crate::fit::suggestion::option;
use crate::tabular::cell;
use csv::StringRecord;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{all, instead, quote};

/// The first word in the name of a column that tells the monitored things apart.
const SERIES: [&str; 12] = [
    "monitor",
    "check",
    "probe",
    "sensor",
    "alert",
    "alertname",
    "trigger",
    "host",
    "instance",
    "url",
    "target",
    "name",
];
/// A column with more values is not one of states.
const MOST_STATES: usize = 64;

pub(in crate::fit::log) struct StateColumn {
    pub column: usize,
    /// With the subjects, these tell whose state a row has.
    pub series: Vec<usize>,
    /// Those of `series` that hold ids or URLs. Unlike names, two of these can differ only in case.
    pub case_sensitive: Vec<usize>,
    /// Whether the rows give the lengths of the outages. Otherwise they only check a column of durations.
    pub is_paired: bool,
}

impl StateColumn {
    pub fn find(
        table: &Table,
        header: &Header,
        start: TimeColumn,
        lengths: &[Length],
        id: Option<usize>,
        options: &FitOptions,
    ) -> Option<Self> {
        let is_instant = header.all(ANY_TIME).any(|column| column == start.time) || header.stated("start").is_some();
        let is_clear = |&column: &usize| {
            let has = |test: &dyn Fn(&str) -> bool| table.sampled(column).any(test);
            let is_of_monitor =
                has(&|value| Meaning::of(value) == Meaning::Down) && has(&|value| Meaning::of(value).ends_outage());
            let is_of_events =
                is_instant && (is_binary(table, column) || lengths.is_empty() && could_be_states(table, column));
            is_of_events || is_of_monitor && (is_instant || lengths.is_empty())
        };
        let has_down = |&column: &usize| table.sampled(column).any(|value| is_stated_down(value, options));
        let has_end = lengths.iter().any(|length| matches!(length, Length::End(_)));
        if has_end && header.stated("state").is_none() {
            return None;
        }
        let stated = header.stated("state").or_else(|| header.all(STATE).find(has_down));
        let column = stated.or_else(|| header.all(STATE).find(is_clear))?;

        let repeats = |&column: &usize| distinct(table, column).len() < table.sampled(column).count();
        let names_series = |&column: &usize| match header.words(column) {
            [first, others @ ..] => {
                SERIES.contains(&first.as_str()) && others.iter().all(|word| word == "id" || word == "name")
            }
            [] => false,
        };
        let series: Vec<usize> = (0..table.header.len()).filter(names_series).chain(id).filter(repeats).collect();
        let mut case_sensitive = series.clone();
        case_sensitive.retain(|&column| {
            Some(column) == id || header.words(column).iter().any(|word| word == "id" || word == "url")
        });
        let is_paired = stated.is_some() || lengths.first().is_none_or(|length| is_interval_of_checks(table, length));
        Some(Self { column, series, case_sensitive, is_paired })
    }
}

/// Whether a column has known words for both the start and the end of an outage, or is a switch.
pub(super) fn could_be_states(table: &Table, column: usize) -> bool {
    let meanings = table.sampled(column).map(Meaning::of);
    meanings.clone().any(Meaning::begins_outage) && meanings.clone().any(Meaning::ends_outage)
        || is_binary(table, column)
}

/// Whether a column has 0 and 1, or `true` and `false`. Monitors add further digits, such as for a pause.
fn is_binary(table: &Table, column: usize) -> bool {
    let values = distinct(table, column);
    let has = |wanted: bool| values.iter().any(|value| switch(value) == Some(wanted));
    has(true) && has(false) && values.iter().all(|value| value.len() == 1 || switch(value).is_some())
}

/// Whether nearly all durations are alike, up or down. They are then the time between two checks.
fn is_interval_of_checks(table: &Table, length: &Length) -> bool {
    let Length::Duration(parts) = length else { return false };
    let value = |text: &str| text.parse().ok().or_else(|| Some(parts[0].read_roughly(text).ok()?.seconds));
    let mut values: Vec<f64> = table.sampled(parts[0].column).filter_map(value).collect();
    values.shared_sort_by(f64::total_cmp);
    let Some(median) = values.get(values.len() / 2) else { return true };
    let alike = values.iter().filter(|value| (*value - median).abs() <= 0.2 * median).count();
    4 * alike >= 3 * table.sample.len()
}

fn distinct<'t>(table: &'t Table, column: usize) -> Vec<&'t str> {
    let mut values: Vec<&str> = table.sampled(column).collect();
    values.shared_sort();
    values.dedup();
    values
}

fn is_stated_down(value: &str, options: &FitOptions) -> bool {
    options.down.iter().any(|pattern| matches(pattern, value))
}

/// The rows of one file, as checks.
#[derive(Default)]
pub(in crate::fit::log) struct Checks {
    all: Vec<Check>,
    states: Vec<String>,
}

#[derive(Clone, Copy)]
struct Check {
    /// A hash of whose state it is.
    series: u64,
    time: f64,
    /// The position of its row in the log.
    row: u32,
    /// A position in `Checks::states`.
    state: u8,
}

/// What a row of checks stands for, from its time on.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::fit::log) enum Period {
    /// The end is infinite if no later row has another state.
    Down {
        end: f64,
    },
    Planned {
        end: f64,
    },
    Unknown {
        end: f64,
    },
    Up,
}

/// Which states are outages.
pub(in crate::fit::log) struct DownStates {
    is_down: Vec<bool>,
    /// A warning about states whose meaning no option and no known word decides.
    pub doubt: Option<String>,
}

impl Checks {
    pub fn add(
        &mut self,
        row: &StringRecord,
        column: usize,
        series: u64,
        time: f64,
        position: usize,
    ) -> Result<(), String> {
        let value = cell(row, column);
        let state = self.states.iter().position(|known| known == value).unwrap_or(self.states.len());
        if state >= MOST_STATES {
            return Err(format!(
                "the column of states has over {MOST_STATES} values: name another with `--column state=NAME`"
            ));
        }
        if state == self.states.len() {
            self.states.push(value.into());
        }
        self.all.push(Check { series, time, row: position as u32, state: state as u8 });
        Ok(())
    }

    /// Sorts the checks by series and time. Checks of the same time follow the direction of the file.
    pub fn sorted(mut self) -> Self {
        let is_newest_first = self.all.first().zip(self.all.last()).is_some_and(|(first, last)| first.time > last.time);
        let in_file = |check: &Check| if is_newest_first { u32::MAX - check.row } else { check.row };
        // The shared sort is several times slower for a million rows.
        self.all.sort_unstable_by(|a, b| {
            a.series.cmp(&b.series).then(a.time.total_cmp(&b.time)).then(in_file(a).cmp(&in_file(b)))
        });
        self
    }

    /// `name` is that of the column. Without an option or a known word, the state that lasts longest is up.
    pub fn down_states(&self, name: &str, options: &FitOptions) -> Result<DownStates, FitError> {
        let quoted = quote(name);
        let states = || self.states.iter().map(String::as_str);
        if let Some(pattern) = options.down.iter().find(|pattern| !states().any(|state| matches(pattern, state))) {
            return Err(FitError::Options(format!(
                "no row has {} in {quoted}: {}",
                quote(pattern),
                instead(pattern, states())
            )));
        } else if !options.down.is_empty() {
            return Ok(DownStates {
                is_down: states().map(|state| is_stated_down(state, options)).collect(),
                doubt: None,
            });
        }
        let meanings: Vec<Meaning> = states().map(Meaning::of).collect();
        let is_unclear = |state: &usize| {
            matches!(meanings[*state], Meaning::Other | Meaning::Open | Meaning::Closed)
                && !self.states[*state].is_empty()
        };
        let mut unclear: Vec<usize> = (0..meanings.len()).filter(is_unclear).collect();
        let names = |states: &[usize]| all(states.iter().take(12).map(|&state| &self.states[state]));
        let down = |state: usize| option("--down", &matching(&self.states[state]));
        if meanings.iter().any(|meaning| meaning.begins_outage()) {
            let known = (0..meanings.len()).filter(|&state| meanings[state].begins_outage());
            let doubt = unclear.first().map(|&first| {
                let options = known.chain([first]).map(down).collect::<Vec<_>>().join(" ");
                format!(
                    "In {quoted}, no downtime is counted for {}. To count more, write `{options}`.",
                    names(&unclear)
                )
            });
            return Ok(DownStates { is_down: meanings.iter().map(|meaning| meaning.begins_outage()).collect(), doubt });
        }
        let lasted = self.time_in_each_state();
        unclear.shared_sort_by(|a, b| lasted[*a].total_cmp(&lasted[*b]));
        let presumed_up = if meanings.iter().any(|meaning| meaning.ends_outage()) { None } else { unclear.pop() };
        let [state] = unclear[..] else {
            let example = unclear.last().copied().or(presumed_up).unwrap_or(0);
            let found = names(&Vec::from_iter(0..meanings.len()));
            return Err(FitError::Options(format!(
                "{quoted} has {found}: say which mean down, such as `{}`",
                down(example)
            )));
        };
        let doubt = match presumed_up {
            Some(up) => format!("since it lasts shorter than {}. For the reverse, write `{}`", names(&[up]), down(up)),
            None => format!("since the other states are not. To confirm it, write `{}`", down(state)),
        };
        let doubt = Some(format!("In {quoted}, {} is taken to mean down, {doubt}.", names(&[state])));
        Ok(DownStates { is_down: (0..meanings.len()).map(|position| position == state).collect(), doubt })
    }

    /// The options that count the unknown states as down too.
    pub fn options_for_unknown(&self, down: &DownStates) -> String {
        let states = self.states.iter().zip(&down.is_down);
        let counted = states.filter(|(state, is_down)| **is_down || Meaning::of(state) == Meaning::Unknown);
        counted.map(|(state, _)| option("--down", &matching(state))).collect::<Vec<_>>().join(" ")
    }

    /// Each run of rows with the same meaning, as its period and the positions of its rows.
    pub fn periods(&self, down: &DownStates, visit: &mut dyn FnMut(Period, &mut dyn Iterator<Item = usize>)) {
        let meanings: Vec<Meaning> = self.states.iter().map(|state| Meaning::of(state)).collect();
        let period = |check: &Check, end: f64| match meanings[usize::from(check.state)] {
            _ if down.is_down[usize::from(check.state)] => Period::Down { end },
            Meaning::Planned => Period::Planned { end },
            Meaning::Unknown => Period::Unknown { end },
            _ => Period::Up,
        };
        for series in self.all.chunk_by(|a, b| a.series == b.series) {
            let mut next = 0;
            for run in series.chunk_by(|a, b| period(a, 0.0) == period(b, 0.0)) {
                next += run.len();
                let end = series.get(next).map_or(f64::INFINITY, |check| check.time);
                visit(period(&run[0], end), &mut run.iter().map(|check| check.row as usize));
            }
        }
    }

    fn time_in_each_state(&self) -> Vec<f64> {
        let mut seconds = vec![0.0; self.states.len()];
        for pair in self.all.windows(2).filter(|pair| pair[0].series == pair[1].series) {
            seconds[usize::from(pair[0].state)] += pair[1].time - pair[0].time;
        }
        seconds
    }
}
