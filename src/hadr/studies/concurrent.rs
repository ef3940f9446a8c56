//! Simulates the designs of a study side by side. Their results and events arrive in order.

use super::event::Event;
use super::session::Session;
use hadr_core::checkpoint::Role;
use hadr_results::Report;
use hadr_study::{Asked, Common, share, thread_count};
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Gets the index and the result of each design, until it wants no more. There is no result if some work is absent.
pub(super) type Consumer<'a> = &'a mut (dyn FnMut(usize, Option<Report>) -> ControlFlow<()> + Send);

/// Simulates the designs from `start` on. `asked` has the options of each design.
pub(super) fn simulate_from(start: usize, session: &mut Session, asked: &[Asked], consume: Consumer) {
    assert_eq!(asked.len(), session.entries.len());
    let first = &session.entries[0].design;
    let threads = thread_count(session.asked.threads);
    for (design, options) in asked.iter().enumerate().skip(start) {
        // A work directory counts absent blocks for all designs together.
        let may_overlap = session.store.is_none() && threads > 1 && asked.len() - design > 1;
        let common = may_overlap.then(|| session.runner.common(first, options));
        if let Some(common) = common.filter(|common| design > 0 || !common.awaits_first()) {
            return side_by_side(session, &common, design, asked, consume);
        }
        if consume(design, session.simulate(design, session.role(design), options)).is_break() {
            return;
        }
    }
}

/// Simulates the designs from `start` on.
fn side_by_side(session: &Session, common: &Common, start: usize, asked: &[Asked], consume: Consumer) {
    let Session { entries, baseline, settings, kept_failures, part, stop, on_event, .. } = *session;
    let all_threads = thread_count(session.asked.threads);
    let lanes = all_threads.min(entries.len() - start);
    // Each design has serial phases, so it takes twice its share to keep all cores busy.
    let threads = all_threads.min(2 * all_threads.div_ceil(lanes));

    let relay = Relay { on_event, state: Mutex::new(State { current: start, held: BTreeMap::new() }) };
    let announce =
        |design: usize| Event::Design { title: &entries[design].title, number: design + 1, of: entries.len() };
    on_event(announce(start));

    let work = |(): &mut (), design: usize| {
        let on_event = |event: Event| relay.pass(design, event);
        let on_progress = |progress| on_event(Event::Progress(progress));
        let on_failures = |report: &Report| on_event(Event::Failures(report));
        let on_preview = |report: &Report| on_event(Event::Preview(report));
        let mut runner = common.runner(stop).on_progress(&on_progress).on_failures(&on_failures);
        if design == 0 {
            runner.on_preview = Some(&on_preview);
        }
        let asked = Asked { threads, ..asked[design].clone() };
        let mut design_session = Session {
            entries,
            baseline,
            settings,
            asked: asked.clone(),
            runner,
            store: None,
            kept_failures,
            part,
            stop,
            on_event: &on_event,
        };
        (design, design_session.simulate(design, Role::Complete, &asked))
    };
    let is_finished = AtomicBool::new(false);
    let take = |(design, report): (usize, Option<Report>)| {
        if is_finished.load(Relaxed) || consume(design, report).is_break() {
            is_finished.store(true, Relaxed);
        } else if design + 1 < entries.len() {
            relay.move_on(announce(design + 1));
        }
    };
    share(lanes, start..entries.len(), &is_finished, || (), work, take);
}

/// Passes on the events of the first unfinished design.
struct Relay<'a> {
    on_event: &'a (dyn Fn(Event) + Sync),
    state: Mutex<State>,
}

struct State {
    current: usize,
    /// The results of the failures of later designs.
    held: BTreeMap<usize, Report>,
}

impl Relay<'_> {
    fn pass(&self, design: usize, event: Event) {
        let mut state = self.state();
        match event {
            Event::Design { .. } => {}
            _ if design == state.current => (self.on_event)(event),
            Event::Failures(report) => _ = state.held.insert(design, report.clone()),
            _ => {}
        }
    }

    fn move_on(&self, announcement: Event) {
        let mut state = self.state();
        state.current += 1;
        (self.on_event)(announcement);
        let current = state.current;
        if let Some(report) = state.held.remove(&current) {
            (self.on_event)(Event::Failures(&report));
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
