//! The progress bar. It is drawn only on a terminal, and erased before the result is printed.

use super::console::error_style;
use hadr::phrase::{cut, one_line};
use hadr::results::Report;
use hadr::results::amount::{count, percent, time};
use hadr::study::{Phase, Progress};
use hadr::view;
use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

const REFRESH: Duration = Duration::from_millis(100);

pub struct Bar {
    bar: ProgressBar,
    /// The first design's failure table, shown above the bar.
    table: OnceLock<String>,
    state: Mutex<State>,
}

struct State {
    design: String,
    phase: Option<Phase>,
    phase_began: Instant,
    drawn: Instant,
    /// When the second design began. The first takes longer than the others, so it is no guide.
    second_began: Option<Instant>,
    /// The forecast end of a study of many designs.
    end: Option<Instant>,
}

impl Bar {
    pub fn new() -> Self {
        let style = ProgressStyle::with_template("{prefix}{spinner} {bar:16} {msg}").expect("the template is valid");
        let bar = if super::old_flags::get().hides_progress { ProgressBar::hidden() } else { ProgressBar::new(1) };
        let bar = bar.with_style(style).with_finish(ProgressFinish::AndClear);
        if !bar.is_hidden() {
            bar.enable_steady_tick(REFRESH);
        }
        let state = State {
            design: String::new(),
            phase: None,
            phase_began: Instant::now(),
            drawn: Instant::now(),
            second_began: None,
            end: None,
        };
        Self { bar, table: OnceLock::new(), state: Mutex::new(state) }
    }

    /// Names the design that runs next, if there are several.
    pub fn start_design(&self, title: &str, number: usize, designs: usize) {
        if designs > 1 {
            let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
            state.design = format!("{number}/{designs} {}: ", cut(&one_line(view::design_title(title)), 16));
            state.phase = None;
            if number == 2 {
                state.second_began = Some(Instant::now());
            }
            state.end = state
                .second_began
                .and_then(|began| time_left(began.elapsed(), number, designs))
                .map(|left| Instant::now() + left);
        }
    }

    /// Names the objective for which a fix is searched, and counts the simulations for it.
    pub fn start_probe(&self, objective: &str, tried: usize) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        state.design = format!("fix for {}, try {}: ", cut(&one_line(objective), 16), tried + 1);
        state.phase = None;
    }

    /// Hides the bar while something else is printed.
    pub fn suspend(&self, print: impl FnOnce()) {
        self.bar.suspend(print);
    }

    /// The table of `show_failures` takes its place.
    pub fn show_preview(&self, report: &Report) {
        if !self.bar.is_hidden() && self.table.get().is_none() {
            self.bar.set_prefix(format!("\n{}\n", error_style(false).failures(report)));
        }
    }

    pub fn show_failures(&self, report: &Report) {
        if !self.bar.is_hidden() {
            self.bar
                .set_prefix(self.table.get_or_init(|| format!("\n{}\n", error_style(false).failures(report))).clone());
        }
    }

    pub fn update(&self, progress: Progress) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        if state.phase.replace(progress.phase) != Some(progress.phase) {
            state.phase_began = Instant::now();
        } else if state.drawn.elapsed() < REFRESH {
            return;
        }
        state.drawn = Instant::now();
        self.bar.set_length(progress.expected.max(1));
        self.bar.set_position(progress.done);
        self.bar.set_message(state.design.clone() + &status(progress, &state));
    }
}

/// For the designs from this `number` on, at the pace of those since the second.
fn time_left(elapsed: Duration, number: usize, designs: usize) -> Option<Duration> {
    (number > 2).then(|| elapsed.mul_f64((designs + 1 - number) as f64 / (number - 2) as f64))
}

fn status(Progress { phase, done, expected, precision, .. }: Progress, state: &State) -> String {
    if let Some(left) = state.end.and_then(|end| end.checked_duration_since(Instant::now())) {
        return format!("about {} left for all designs", time(left.as_secs_f64().ceil()));
    }
    let elapsed = state.phase_began.elapsed();
    let name = match phase {
        Phase::Failures => "failure",
        Phase::Annual => "annual",
        Phase::Pairs => "double-failure",
        _ => return "searching for rare failure combinations".into(),
    };
    let mut parts = vec![format!("{} {name} trials", count(done as f64))];
    parts.extend(precision.map(|precision| format!("±{}", percent(precision))));
    if done > 0 && elapsed >= REFRESH {
        let left = elapsed.as_secs_f64() * expected.saturating_sub(done) as f64 / done as f64;
        parts.push(format!("{} left", time(left.ceil())));
    }
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Designs 2 to 11 took 20 s, and 12 to 100 remain.
    #[test]
    fn the_time_left_covers_all_designs() {
        assert_eq!(time_left(Duration::from_secs(20), 12, 100), Some(Duration::from_secs(178)));
        assert_eq!(time_left(Duration::ZERO, 2, 100), None);
    }
}
