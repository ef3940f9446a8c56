//! The two sizes of the suite: small by default, and full with `HADR_FULL=1`.

/// The end of the name of every test that has two sizes. `.ci/run` selects the tests to run at full size by it.
const SUFFIX: &str = "_sampled";

/// Whether samples have their full size. Must be called on the test's thread, which has the name of the test.
#[track_caller]
pub fn is_full_size() -> bool {
    let thread = std::thread::current();
    let test = thread.name().expect("the size is chosen on the test's thread");
    assert!(test.ends_with(SUFFIX), "`{test}` has two sizes, so its name must end with `{SUFFIX}`");
    env_flag("HADR_FULL")
}

#[track_caller]
pub fn sample_size<T>(small: T, full: T) -> T {
    if is_full_size() { full } else { small }
}

pub fn env_flag(variable: &str) -> bool {
    env_number(variable).is_some_and(|value| value != 0)
}

/// The value of an environment variable, which must be a whole number if it is set.
pub fn env_number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, but is `{text}`")))
}

#[test]
#[should_panic(expected = "its name must end with")]
fn a_test_that_ci_would_not_select_cannot_have_two_sizes() {
    sample_size(1, 2);
}
