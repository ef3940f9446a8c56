//! Compares numbers that may differ by rounding, a time step or sampling.

/// An exclusive bound on the error of a value.
#[derive(Clone, Copy, Debug)]
pub enum Tolerance {
    /// In the unit of the value.
    Absolute(f64),
    /// A share of the expected value.
    Relative(f64),
    /// The sum of both, for values of any size, including 0.
    Mixed(f64),
}

impl Tolerance {
    /// False unless both values are finite, so two outages that never end do not agree by accident.
    pub fn allows(self, found: f64, expected: f64) -> bool {
        let bound = match self {
            Self::Absolute(amount) => amount,
            Self::Relative(share) => share * expected.abs(),
            Self::Mixed(share) => share * (1.0 + expected.abs()),
        };
        let error = (found - expected).abs();
        error == 0.0 || error < bound
    }
}

/// Asserts that a value is within a [`Tolerance`] of the expected one. A message may follow, as in `assert_eq!`.
macro_rules! assert_near {
    ($found:expr, $expected:expr, $tolerance:expr $(,)?) => {
        $crate::support::assert_near!($found, $expected, $tolerance, "{}", stringify!($found))
    };
    ($found:expr, $expected:expr, $tolerance:expr, $($message:tt)+) => {{
        let (found, expected, tolerance) = ($found, $expected, $tolerance);
        assert!(
            tolerance.allows(found, expected),
            "{found} is not within {tolerance:?} of {expected}: {}",
            format_args!($($message)+)
        );
    }};
}
pub(crate) use assert_near;

#[test]
fn a_tolerance_allows_only_smaller_errors() {
    use Tolerance::{Absolute, Mixed, Relative};
    for (tolerance, bound) in [(Absolute(0.5), 0.5), (Relative(0.5), 2.0), (Mixed(0.5), 2.5)] {
        for expected in [4.0, -4.0] {
            assert_near!(expected + 0.99 * bound, expected, tolerance);
            assert!(!tolerance.allows(expected - bound, expected), "{tolerance:?}");
        }
        assert_near!(0.0, 0.0, tolerance);
        for (found, expected) in [(1.0, f64::INFINITY), (f64::INFINITY, f64::INFINITY), (f64::NAN, 1.0)] {
            assert!(!tolerance.allows(found, expected), "{tolerance:?}: {found} for {expected}");
        }
    }
}

#[test]
#[should_panic(expected = "3 is not within Relative(0.1) of 2: case 7")]
fn a_failure_has_both_values_and_the_message() {
    assert_near!(3.0, 2.0, Tolerance::Relative(0.1), "case {}", 7);
}
