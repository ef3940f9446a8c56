//! Ctrl-C: while a design is simulated, the first one ends that, and what there is gets reported. Otherwise, and the
//! second time, it ends the program.

use super::end::End;
use std::process::exit;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::thread;
use std::time::Duration;

static SIMULATING: AtomicBool = AtomicBool::new(false);
static STOP: AtomicBool = AtomicBool::new(false);

/// What is left to do after the first Ctrl-C may take so long.
const PATIENCE: Duration = Duration::from_millis(900);

pub fn listen() {
    let heard = ctrlc::set_handler(|| {
        if !SIMULATING.load(SeqCst) || STOP.swap(true, SeqCst) {
            exit(End::Interrupted as i32);
        }
        thread::spawn(|| {
            thread::sleep(PATIENCE);
            exit(End::Interrupted as i32);
        });
    });
    // Without a handler the system ends the program at once, which will do.
    drop(heard);
}

pub fn was_received() -> bool {
    STOP.load(SeqCst)
}

/// Simulates, and tells `work` when to stop.
pub fn simulating<T>(work: impl FnOnce(&AtomicBool) -> T) -> T {
    SIMULATING.store(true, SeqCst);
    work(&STOP)
}
