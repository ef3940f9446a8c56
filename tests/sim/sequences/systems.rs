//! The systems under test: each failover profile in a random shape, and the shipped scenarios.

use super::events::Vocabulary;
use super::runbooks;
use crate::support::{MustReplace, Random};
use std::fs;

/// The profile name of a `failover` without one.
const PLAIN: &str = "plain";
/// One in this many batches takes a shipped scenario.
const SHIPPED_EVERY: u64 = 5;
/// One in this many batches gives its data a size.
const SIZED_EVERY: u64 = 9;
/// One in this many batches is followed by a batch with generated runbooks.
const RUNBOOKS_EVERY: u64 = 5;
/// The first seed of the batches with generated runbooks.
const FIRST_RUNBOOK_SEED: u64 = 10_000_000;

fn profiles() -> Vec<String> {
    let section =
        include_str!("../../../src/scenario/products.yaml").lines().skip_while(|line| *line != "failover:").skip(1);
    let keys =
        section.take_while(|line| line.starts_with(' ')).filter_map(|line| line.strip_prefix("  ")?.strip_suffix(':'));
    keys.filter(|key| !key.starts_with(' ')).chain([PLAIN]).map(String::from).collect()
}

fn shipped() -> Vec<String> {
    let files = fs::read_dir("scenarios").unwrap().map(|file| file.unwrap().path().display().to_string());
    let mut files: Vec<String> = files.filter(|file| file.ends_with(".yaml")).collect();
    files.sort();
    files
}

pub fn names() -> Vec<String> {
    [profiles(), shipped(), vec![runbooks::NAME.into()]].concat()
}

/// A seed, and that of the batch with generated runbooks that follows it, if any.
pub fn with_runbooks(seed: u64) -> impl Iterator<Item = u64> {
    let is_followed = seed < FIRST_RUNBOOK_SEED && seed % RUNBOOKS_EVERY == 1;
    std::iter::once(seed).chain(is_followed.then_some(FIRST_RUNBOOK_SEED + seed / RUNBOOKS_EVERY))
}

/// The name and the text of a batch's system, and what can happen to it.
pub fn draw(seed: u64, random: &mut Random) -> (String, String, Vocabulary) {
    if seed >= FIRST_RUNBOOK_SEED {
        let text = runbooks::system(random);
        let vocabulary = Vocabulary::of(&text).unwrap_or_else(|| panic!("invalid runbooks:\n{text}"));
        return (runbooks::NAME.into(), text, vocabulary.with_home(runbooks::HOME));
    }
    let round = seed / SHIPPED_EVERY;
    let position = seed % SHIPPED_EVERY;
    let in_turn = |names: Vec<String>, turn: u64| names[turn as usize % names.len()].clone();
    if position == 0 {
        let file = in_turn(shipped(), round);
        let text = design_only(&fs::read_to_string(&file).unwrap());
        let vocabulary = Vocabulary::of(&text).expect("a shipped scenario is valid");
        return (file, text, vocabulary);
    }
    let profile = in_turn(profiles(), seed - round - 1);
    // Some combinations of settings are invalid.
    for _ in 0..100 {
        let mut text = system(&profile, random);
        if seed.is_multiple_of(SIZED_EVERY) {
            text = text.must_replace("db: {in:", "db: {data: {size: 2 TB, throughput: 1 TB/h}, in:");
        }
        // Half of the partitioned groups get a passive site, if they can have one.
        let with_passive_site = text.replace("{count: 4, copies: 2}", "{count: 4, copies: 3, passive_in: b}");
        if seed % 2 == 1 && with_passive_site != text && Vocabulary::of(&with_passive_site).is_some() {
            text = with_passive_site;
        }
        if let Some(vocabulary) = Vocabulary::of(&text) {
            return (profile, text, vocabulary);
        }
    }
    panic!("no valid system for {profile}");
}

/// A scenario without its incidents, objectives and variants.
fn design_only(text: &str) -> String {
    let mut is_kept = true;
    let keeps = |line: &&str| {
        if line.starts_with(char::is_alphabetic) {
            is_kept = !["incidents:", "objectives:", "what_if:"].iter().any(|key| line.starts_with(key));
        }
        is_kept
    };
    text.split_inclusive('\n').filter(keeps).collect()
}

fn system(profile: &str, random: &mut Random) -> String {
    let sites = random.pick(&["a", "a", "a, b", "a, b, c"]);
    let members = random.pick(&[2, 2, 3, 3, 3, 4, 5, 6]).max(sites.split(',').count());
    let mut failover = Vec::new();
    let mut service = Vec::new();
    let mut others = Vec::new();
    let mut sections = String::new();
    if profile == PLAIN {
        failover.push(
            random.pick(&["detect: heartbeat", "detect: lease", "detect: election", "decided_by: on-call"]).into(),
        );
        let replication =
            ["synchronous", "{synchronous: {wait_for: majority}}", "{synchronous: {wait_for: all}}", "asynchronous"];
        failover.push(format!("replication: {}", random.pick(&replication)));
    } else {
        failover.push(format!("like: {profile}"));
    }
    if random.one_in(if members.is_multiple_of(2) { 2 } else { 6 }) {
        failover.push(format!("{}: witness", random.pick(&["witness", "witness", "voters"])));
        others.push(format!("witness: {{in: {}}}", random.pick(&["a", "b", "c"])));
    }
    for (odds, setting) in [
        (4, "forced_by: on-call"),
        (6, "partitions: {count: 4, copies: 2}"),
        (8, "failback: immediate"),
        (12, "diverged: manual"),
        (12, "promotion: 40 s"),
    ] {
        if random.one_in(odds) {
            failover.push(setting.into());
        }
    }
    if members == 2 && sites == "a, b" && random.one_in(2) {
        service.push("members: [pool@a, pool@b]".to_owned());
        if random.one_in(6) {
            service.push("copies: {dr: {in: d}}".into());
        }
        others.push("pool: {in_each: [a, b], instances: 2}".into());
    } else {
        service.push(format!("in: [{sites}], instances: {members}"));
        let copies = [
            "dr: {in: d, lag: 5 s}",
            "dr: {in: d, lag: 5 s}",
            "dr: {in: d}, log: {in: c, log_only: true}",
            "dr: {in: d}, far: {in: c}",
        ];
        if random.one_in(3) {
            service.push(format!("copies: {{{}}}", random.pick(&copies)));
        }
        if random.one_in(3) {
            service.push("backups: {nightly: {every: 1 day, in: d}}, restore: 1 h".into());
        }
        if random.one_in(6) {
            service.push("runs_on: host".into());
            others.push("host: {in: [a, b, c, d], instances: 12, reschedule: vmware-ha}".into());
        }
        if random.one_in(3) {
            let drain = random.pick(&["0 s", "2 min"]);
            let only_if = random.pick(&["all_up", "all_up", "always"]);
            sections +=
                &format!("maintenance: {{patch: {{of: db, duration: 20 min, drain: {drain}, only_if: {only_if}}}}}\n");
        }
    }
    if random.one_in(5) {
        let trigger = if others.iter().any(|other| other.starts_with("pool")) { "pool@a" } else { "db" };
        let step = random.pick(&["", ", users_meanwhile: limited"]);
        sections += &format!(
            "runbooks: {{return: {{when: {{back: {trigger}, for: 30 min}}, steps: [{{fail_back: db, duration: 20 min{step}}}]}}}}\n"
        );
    }
    if sites != "a" && random.one_in(4) {
        failover.push("write_rate: 20 Mbit/s".into());
        sections += "links:\n";
        for (a, b) in [("a", "b"), ("b", "c"), ("a", "c"), ("a", "d"), ("b", "d")] {
            sections += &format!("  {a}{b}: {{between: [{a}, {b}], bandwidth: 1 Gbit/s, latency: 5 ms}}\n");
        }
    }
    others.push(format!("db: {{{}, failover: {{{}}}}}", service.join(", "), failover.join(", ")));
    let users = random.pick(&["", "", ", in: a"]);
    format!(
        "hadr: 1\nplaces: [a, b, c, d]\nservices:\n  {}\nusers: {{staff: {{count: 600, enter: db{users}}}}}\n{sections}",
        others.join("\n  ")
    )
}
