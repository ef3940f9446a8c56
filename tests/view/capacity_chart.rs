//! The chart of a capacity study.

use super::svg::{PIXELS, Svg};
use crate::support::{assert_near, assert_says, model};
use hadr::Study;
use hadr::view::chart::{Chart, Format};

/// Pools of four servers for 600 users, with these capacities.
fn chart(pools: &[(String, u32)], growth: f64) -> Svg {
    let pool = |(name, each): &(String, u32)| format!("{name}: {{instances: 4, capacity_each: {each} users}}");
    let services: Vec<String> = pools.iter().map(pool).collect();
    let names: Vec<&str> = pools.iter().map(|(name, _)| name.as_str()).collect();
    let services = services.join(", ");
    let names = names.join(", ");
    let users = "users: {staff: {count: 600, enter: door}}";
    let model = model(&format!("{{hadr: 1, services: {{door: {{needs: [{names}]}}, {services}}}, {users}}}"));
    Svg::new(Chart::new(&Study::new(&model).trials(0).capacity(growth, 2).unwrap(), Format::Svg).capacity())
}

#[test]
fn a_dot_marks_the_month_in_which_a_pool_reaches_its_limit() {
    let svg = chart(&[("web".into(), 400), ("api".into(), 400), ("cache".into(), 1000)], 1.0);
    let [(x, y)] = svg.dots(6.0)[..] else { panic!("equal pools share a curve") };
    assert_near!(x, svg.text("12").x, PIXELS);
    assert_near!(y, svg.limit().1, PIXELS);
    assert_says(&svg.words(), &["web servers, api servers 200%; needs 7 servers, has 4", "cache servers 80%; keep 4"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn labels_of_many_pools_with_long_names_stay_apart() {
    let pools: Vec<_> =
        (0..13).map(|number| (format!("{}{number}", "a-long-name-".repeat(8)), 300 + 5 * number)).collect();
    for growth in [0.0, 0.4] {
        assert_says(&chart(&pools, growth).words(), &["more pools not shown"]);
    }
}
