//! `assume.reserve_people`: less urgent work never delays a more urgent tier.

use crate::support::{Random, assert_says, model, read_text, sample_size, study_mean_times};
use hadr::{Inquiry, Study};
use hadr_results::estate::applications;
use std::collections::BTreeMap;

const HEADER: &str = "Application,Tier,RTO,Protection,Lag,Recovery,Depends on,Team,DR site\n";

fn scenario(list: &str, people: usize, reserves: bool) -> String {
    let imported = hadr::import::import(&[("list.csv", list.as_bytes())]).unwrap().scenario;
    let text = imported.replace("{count: 2,", &format!("{{count: {people},"));
    if reserves { text.replace("reserve_people: false", "reserve_people: true") } else { text }
}

/// By application: its recovery time, in hours.
fn recoveries(list: &str, people: usize, reserves: bool) -> BTreeMap<String, f64> {
    let report = study_mean_times(&model(&scenario(list, people, reserves)));
    applications(&report).into_iter().map(|one| (one.name, one.rto.unwrap().value.unwrap() / 3600.0)).collect()
}

fn more_people() -> String {
    read_text("tests/fixtures/import/lists/more-people.csv")
}

/// Work starts after 1.5 h. The directory and the database take 1 h each, and the three that need them 2 h each.
#[test]
fn each_further_person_helps_the_first_tier() {
    let end_of_tier_1 = |people, reserves| {
        let hours = recoveries(&more_people(), people, reserves);
        ["Orders", "Billing", "Shipping"].map(|name| hours[name]).into_iter().fold(0.0, f64::max)
    };
    assert_eq!([1, 2, 3].map(|people| end_of_tier_1(people, false)), [9.5; 3]);
    assert_eq!([1, 2, 3].map(|people| end_of_tier_1(people, true)), [9.5, 7.5, 5.5]);
}

/// Tier 1 can need five people at once, so a sixth begins 20 h of tier 3 at 1.5 h. The directory frees another at 2.5 h.
#[test]
fn people_beyond_the_reservations_begin_at_once() {
    let hours = recoveries(&more_people(), 6, true);
    assert_eq!([hours["Archive"], hours["Warehouse"], hours["Orders"]], [21.5, 22.5, 5.5]);
}

#[test]
fn work_that_can_never_begin_holds_nothing_back() {
    for (protection, site) in [("none", "Hull"), ("backup", "none"), ("replication", "none")] {
        let list = format!(
            "{HEADER}base,1,4 h,{protection},,1 h,,,{site}\nshop,1,4 h,replication,5 min,1 h,base,,Hull\n\
             mail,1,4 h,backup,,1 h,shop,,Hull\nwiki,3,9 h,replication,5 min,2 h,,,Hull"
        );
        let hours = recoveries(&list, 1, true);
        assert_eq!([hours["shop"], hours["mail"], hours["wiki"]], [f64::INFINITY, f64::INFINITY, 3.5], "{list}");
    }
}

/// Without a witness, `base` has no quorum once `main` is gone.
#[test]
fn a_dependency_without_quorum_holds_nothing_back() {
    let text = "hadr: 1
places: [main, dr]
assume: {reserve_people: true}
people: {team: {count: 1, notice: 5 min, decide: 10 min}}
services:
  base: {in: [main, dr], failover: {promotion: 1 min}}
  shop: {tier: 1, in: [main, dr], needs: base, failover: {decided_by: team, promotion: 1 h}}
  wiki: {tier: 3, in: [main, dr], failover: {decided_by: team, promotion: 1 h}}
users: {buyers: {count: 1, enter: shop}, readers: {count: 1, enter: wiki}}
incidents: {fire: {destroy: main}}
";
    let report = study_mean_times(&model(text));
    let recovery = |users| report.failure("fire").unwrap().recovery_time(users).unwrap();
    assert_eq!(recovery("buyers"), f64::INFINITY);
    assert!((4500.0..4560.0).contains(&recovery("readers")), "{}", recovery("readers"));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn explain_offers_it_and_names_the_reservation() {
    let explain = |reserves, name: &str| {
        let model = model(&scenario(&more_people(), 3, reserves));
        hadr::view::explanation(&Study::new(&model).explain(&Inquiry::default().objective(name)).unwrap(), false)
    };
    assert_says(&explain(false, "Orders"), &["keep people free for the more urgent tiers", "reserve_people=true"]);
    assert_says(&explain(true, "Warehouse"), &["or reserved"]);
}

/// The only person of the web team is kept for `shop`, which waits 3 h for `db` and then takes 1 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_critical_path_blames_the_reservation_and_no_dependency_of_others() {
    let list = format!(
        "{HEADER}db,1,9 h,replication,5 min,3 h,,DBA,Hull\nshop,1,9 h,replication,5 min,1 h,db,Web,Hull\n\
         wiki,3,5 h,replication,5 min,1 h,,Web,Hull"
    );
    let model = model(&scenario(&list, 1, true));
    let explanation = Study::new(&model).explain(&Inquiry::default().without_fixes()).unwrap();
    let text = hadr::view::explanation(&explanation, false);
    assert_says(&text, &["recovery time 6.5 h", "1:30 4 h wiki waits for Web"]);
    assert!(!text.contains("db is promoted"), "{text}");
}

/// Rows with their tiers. An application needs only earlier ones, of its own tier or a more urgent one.
fn random_rows(random: &mut Random) -> Vec<(usize, String)> {
    let mut rows = Vec::new();
    let mut tier = 1;
    for number in 0..6 + random.below(8) {
        tier += usize::from(number > 0 && random.one_in(3));
        let (protection, lag) = random.pick(&[
            ("backup", ""),
            ("backup", ""),
            ("replication", "5 min"),
            ("replication", "5 min"),
            ("replication", ""),
            ("replica and daily backup", "5 min"),
            ("active-active", ""),
            ("stateless", ""),
            ("none", ""),
        ]);
        let minutes = 7 + random.pick(&[20, 100, 1200]) + random.below(60);
        // Less urgent work takes a person only while urgent work waits for a dependency, so tier 1 needs the first row.
        let needed = (0..number).filter(|other| *other == 0 && tier == 1 || random.one_in(6));
        let needs = Vec::from_iter(needed.map(|other| format!("app {other}")));
        let team = if number == 0 { "B" } else { random.pick(&["A", "A", "B"]) };
        let row = format!(
            "app {number},{tier},{} h,{protection},{lag},{minutes} min,{},{team},Hull\n",
            4 * tier,
            needs.join("; ")
        );
        rows.push((tier, row));
    }
    rows
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_tier_is_earlier_without_the_less_urgent_ones_sampled() {
    let mut delayed_without_option = 0;
    for seed in 0..sample_size(25, 300) {
        let random = &mut Random::new(seed);
        let rows = random_rows(random);
        let people = 1 + random.below(3);
        let list = |last_tier| {
            let kept = rows.iter().filter(|(tier, _)| *tier <= last_tier);
            HEADER.to_owned() + &String::from_iter(kept.map(|(_, row)| row.as_str()))
        };
        let whole = list(usize::MAX);
        let [unreserved, reserved] = [false, true].map(|reserves| recoveries(&whole, people, reserves));
        for (name, hours) in &unreserved {
            assert_eq!(reserved[name].is_finite(), hours.is_finite(), "{name} of seed {seed}:\n{whole}");
        }
        for last_tier in 1..rows[rows.len() - 1].0 {
            for (name, alone) in recoveries(&list(last_tier), people, true) {
                assert!(
                    reserved[&name] <= alone + 1e-6,
                    "{name}, {people} people: {} h, alone {alone} h\n{whole}",
                    reserved[&name]
                );
                delayed_without_option += usize::from(unreserved[&name] > alone + 0.1);
            }
        }
    }
    assert!(delayed_without_option > 5, "the lists must need the option");
}
