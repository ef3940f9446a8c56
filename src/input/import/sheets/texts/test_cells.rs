//! Reads what a cell or a header says about a test: its result, and what its measured time counts.

use crate::cells::headings::words;
use crate::import::sheets::vocabulary::cells::{FAIL_MARKS, PASS_MARKS, TEST_RESULTS, TIMES, TestResult, TimeInWords};

/// The meanings of a column of measured recovery times. The first holds until the user chooses.
pub(in crate::import::sheets) const CLOCKS: [&str; 2] = ["only the work", "from the disaster"];

/// What a measured recovery time counts.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Clock {
    Work,
    SinceDisaster,
}

impl Clock {
    /// Returns the clock that a header or an answer names.
    pub fn stated_in(text: &str) -> Option<Self> {
        let text = text.to_lowercase();
        [Self::SinceDisaster, Self::Work].into_iter().find(|clock| text.contains(CLOCKS[*clock as usize]))
    }
}

/// Whether a cell says, in place of a measured time, that its application did not recover.
pub(in crate::import::sheets) fn says_not_recovered(text: &str) -> bool {
    TIMES.get(&words(text).concat()) == Some(TimeInWords::NotRecovered)
}

/// Returns what each word or mark of a text says about a test, with `None` for one that is not known.
pub(in crate::import::sheets) fn test_results(text: &str) -> Vec<Option<TestResult>> {
    TEST_RESULTS.classify(&words(&text.replace(PASS_MARKS, " pass ").replace(FAIL_MARKS, " fail ")))
}
