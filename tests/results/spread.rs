//! Quantiles, means and their intervals, against exact values and published tables.

use hadr_results::figure::spread::{Mean, Spread, half_width, proportion_interval, student};

#[test]
fn quantiles_are_within_half_a_percent() {
    let mut spread = Spread::default();
    for value in 1..=1000 {
        spread.add(f64::from(value));
    }
    for (share, exact) in [(0.05, 50.0), (0.5, 500.0), (0.95, 950.0)] {
        assert!((spread.quantile(share) / exact - 1.0).abs() < 0.005, "{share}: {}", spread.quantile(share));
    }
    assert_eq!(spread.drawn().map(|drawn| drawn.worst), Some(1000.0));
}

/// The samples rise and fall together, so only the variance of their differences counts.
#[test]
fn common_noise_cancels_in_a_paired_difference() {
    let one = [1.0, 9.0, 4.0, 2.0];
    let other = one.map(|value| value + 3.0);
    assert!(half_width(&one, &other) < 1e-12);
    assert_eq!(half_width(&one, &one), 0.0);
    // Differences of 0, 2, 0 and 2: a standard error of 2 / sqrt(3) / 2, and t = 3.1824463053.
    let other = [1.0, 11.0, 4.0, 4.0];
    assert!((half_width(&one, &other) - 3.182_446_305_3 / 3_f64.sqrt()).abs() < 1e-9);
    // A single pair gives no interval.
    assert_eq!(half_width(&one[..1], &other), f64::INFINITY);
}

/// Newcombe (1998), table I: 81 of 263, and 0 of 20.
#[test]
fn proportion_intervals_match_published_tables() {
    for ((seen, all), (low, high)) in [((81, 263), (0.2553, 0.3662)), ((0, 20), (0.0, 0.1611))] {
        let found = proportion_interval(f64::from(seen) / f64::from(all), 0.0, 1.0, f64::from(all));
        assert!((found.0 - low).abs() < 1e-4 && (found.1 - high).abs() < 1e-4, "{found:?}");
    }
}

#[test]
fn a_longer_trial_has_more_weight() {
    let mut mean = Mean::default();
    for (value, weight) in [(1.0, 1.0), (0.0, 3.0)] {
        mean.add(value, weight);
    }
    assert_eq!(mean.mean, 0.25);
}

/// Values from printed tables.
#[test]
fn intervals_use_students_t() {
    for (degrees_of_freedom, table) in [(1.0, 12.706), (11.0, 2.201), (15.0, 2.131), (30.0, 2.042), (120.0, 1.980)] {
        assert!(
            (student(degrees_of_freedom) / table - 1.0).abs() < 0.001,
            "{degrees_of_freedom}: {}",
            student(degrees_of_freedom)
        );
    }
}

/// The quantile exceeds the normal one by (z³ + z) / 4n = 2.3723 / n, up to a term in 1 / n².
#[test]
fn students_t_approaches_the_normal_quantile() {
    for n in [9_999.0, 10_000.0, 10_001.0, 1e6, 1e7, 3e7, 4e9] {
        assert!((student(n) - 1.959_963_985 - 2.3723 / n).abs() < 1e-7, "{n}: {}", student(n));
    }
}
