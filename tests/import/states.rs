//! Whole registers give a true first answer, in red, amber and green. The right values are model-labelled, and were
//! worked out from the stated times before the first run.

use super::support::{Results, confirmed, doubts, model, path, questions, sheet, study, values};
use crate::support::{assert_omits, assert_says, hadr_in, read_text, temp_dir};
use hadr::Report;
use hadr::import::{Imported, Options, import_with};
use hadr::results::Held;
use hadr_results::estate::ApplicationState::{self, Amber, Green, Red};
use hadr_results::estate::{self, Application, Headline, Reservation, applications, unread};
use std::fs;

fn answered(name: &str, bytes: &[u8], values: &[(&str, &str, &str)]) -> Imported {
    let mut options = Options::default();
    options.values = values.iter().map(|&(role, text, meaning)| (role.into(), text.into(), meaning.into())).collect();
    options.ignores_rest = true;
    options.confirm = super::support::unread(&import_with(&[(name, bytes)], &options).unwrap(), "confirm").pop();
    import_with(&[(name, bytes)], &options).unwrap()
}

fn bytes(name: &str) -> Vec<u8> {
    fs::read(path(&format!("planner/{name}"))).unwrap()
}

/// Its reading is confirmed, and what that leaves over is ignored.
fn register(name: &str, values: &[(&str, &str, &str)]) -> Imported {
    answered(name, &bytes(name), values)
}

fn unanswered(name: &str) -> Imported {
    import_with(&[(name, &bytes(name))], &Options::default()).unwrap()
}

fn headline(report: &Report) -> String {
    Headline::of(report, &applications(report)).text
}

fn states<const N: usize>(imported: &Imported, names: [&str; N]) -> [ApplicationState; N] {
    let results = Results::of(imported);
    names.map(|name| results.get(name).state)
}

/// How many are red by their RTO, and by their RPO.
fn red(all: &[Application]) -> [usize; 2] {
    let late = all.iter().filter_map(|one| one.rto.as_ref()).filter(|rto| rto.state == Red);
    [late.count(), all.iter().filter_map(|one| one.rpo.as_ref()).filter(|rpo| rpo.state == Red).count()]
}

/// The seconds of the longest chain of stated work that ends with a service.
fn chain(scenario: &hadr::scenario::Scenario, name: &str) -> f64 {
    let service = &scenario.services[name];
    let failover = service.failover.as_ref().map(|failover| &failover.promotion.duration);
    let work = failover.or(service.restore.as_ref().map(|restore| &restore.duration));
    work.map_or(0.0, |work| work.mean()) + service.needs.keys().map(|need| chain(scenario, need)).fold(0.0, f64::max)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn three_registers_have_as_many_red_rows_as_their_arithmetic() {
    let of_university = [
        ("backup-interval", "N/A", "stateless"),
        ("backup-interval", "Twice daily", "every 12 h"),
        ("backup-interval", "Nightly (Mon-Fri)", "weekdays"),
    ];
    for (name, answers, rows, expected) in [
        ("bank.xlsx", &[][..], 35, [8, 5]),
        ("university.xlsx", &of_university, 90, [13, 9]),
        ("acque.xlsx", &[], 20, [4, 3]),
        ("acque.csv", &[], 20, [4, 3]),
    ] {
        let imported = confirmed(&format!("planner/{name}"), &[], answers);
        let all = Results::of(&imported).0;
        assert_eq!((all.len(), red(&all)), (rows, expected), "{name}");

        // Freezer Alarm Monitoring states no time.
        let model = model(&imported);
        for one in all.iter().filter(|one| !one.name.starts_with("Freezer")) {
            let Some((rto, seconds)) = one.rto.as_ref().and_then(|rto| Some((rto, rto.value?))) else { continue };
            let chain = chain(&model.design().scenario, &one.name);
            assert!(seconds >= chain, "{}", one.name);
            assert_eq!(rto.state == Red, Some(chain) > rto.limit || seconds.is_infinite(), "{}", one.name);
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_row_that_stops_most_others_leads_the_headline_and_the_questions() {
    let report = study(&register("university.xlsx", &[]), "");
    assert_says(&headline(&report), &["most of them need Campus Network, which never recovers"]);
    assert_says(&estate::questions(&report)[0].text, &["`N/A` under `Backup Frequency`", "`stateless`"]);
}

#[test]
fn ordinary_cells_and_layouts_are_read() {
    for name in ["dependency-sheet.xlsx", "numbered.csv", "predecessor.csv"] {
        assert_eq!(states(&register(name, &[]), ["Ledger"]), [Red], "{name}");
    }
    assert_eq!(states(&register("spanish.csv", &[]), ["Nóminas", "Almacén", "Correo"]), [Red, Red, Green]);
    assert_eq!(register("subtotals.csv", &[]).imported, 5);
    assert_eq!(Results::of(&register("tier-reversed.csv", &[])).recovery("Ledger").0, Held::Met);
    assert_eq!(Results::of(&register("weekly-export.csv", &[])).loss("Search index"), (Held::Missed, 168.0));
    assert_eq!(doubts(&register("filtered.xlsx", &[])), [""; 0]);
    assert_eq!(states(&register("stateless-with-rpo.csv", &[]), ["Network", "Wires"]), [Green; 2]);

    let results = Results::of(&register("no-data.csv", &[]));
    assert_eq!(results.recovery("Network"), (Held::Met, 1.8));
    assert_eq!(results.loss("Ledger"), (Held::Met, 0.0));

    let list = |needs| format!("Name,RTO,Needs\nActive Directory (AD),1 h,\nAD FS,1 h,\nerp,1 h,{needs}");
    assert_eq!(values(&sheet(&list("AD"))), values(&sheet(&list("Active Directory (AD)"))));
    let list = |rto, backup| format!("Name,RTO,RPO,Backup interval\na,{rto},1 h,{backup}");
    for (plain, others) in [
        (
            ["1 week", "none"],
            [["1 settimana", "Nessun backup"], ["1 Woche", "Keine Sicherung"], ["1 semana", "Sin backup"]],
        ),
        (
            ["1 day", "4 h"],
            [["1 giorno", "Ogni 4 ore"], ["1 Tag", "alle 4 Stunden"], ["1 jour", "toutes les 4 heures"]],
        ),
    ] {
        for [rto, backup] in others {
            assert_eq!(values(&sheet(&list(rto, backup))), values(&sheet(&list(plain[0], plain[1]))), "{backup}");
        }
    }
}

#[test]
fn not_applicable_beside_an_rpo_is_none_until_it_is_answered() {
    let list = "Name,RTO,RPO,Recovery,Protection,DR site\nnet,9 h,1 h,1 h,n/a,yes\nprint,9 h,n/a,1 h,n/a,n/a";
    assert_says(&doubts(&sheet(list)).concat(), &["net: `n/a` under `Protection` is taken for data without a copy"]);
    assert_eq!(states(&sheet(list), ["net", "print"]), [Amber, Red]);
    let stateless = answered("a.csv", list.as_bytes(), &[("protection", "n/a", "stateless")]);
    assert_eq!(states(&stateless, ["net", "print"]), [Green, Red]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn what_was_not_read_is_in_the_result() {
    for (name, line) in [
        ("teams.xlsx", "Not read: the column “Parallel recoveries”."),
        ("dependency-matrix.xlsx", "Not read: the sheet “Matrix”."),
        ("tier-headings.xlsx", "Not read: the rows “Tier 1 - RTO 8 hours”, “Tier 2 - RTO 48 hours”."),
        ("test-duration.csv", "Unconfirmed: the reading of the column “Test duration (hh:mm)”."),
    ] {
        assert_eq!(unread(&study(&unanswered(name), "")).as_deref(), Some(line));
    }
    for name in ["teams.xlsx", "test-duration.csv"] {
        let report = study(&unanswered(name), "");
        let line = unread(&report).unwrap();
        let text = hadr::view::answer(&report, false);
        for view in [text, hadr::view::markdown(&report), hadr::view::page(&report)] {
            assert_says(&view, &[&line]);
        }
        assert_eq!(unread(&hadr::read_report("r.json", hadr::view::json(&report).as_bytes()).unwrap()), Some(line));
    }
}

const OPEN: &str = "Name,RTO,RPO,Recovery,Lag,Needs,Actual RTO (only the work)
db,9 h,1 h,soon,5 min,,
shop,9 h,1 h,1 h,5 min,db,1 h
till,1 h,1 h,2 h,5 min,db,
mail,9 h,1 h,1 h,5 min,,
wiki,1 day,1 h,1 h,5 min,Male,";

#[test]
fn an_open_question_holds_back_the_passes_that_it_could_change() {
    let open = sheet(OPEN);
    assert_says(&questions(&open), &["db: `soon` under `Recovery`"]);
    assert_eq!(states(&open, ["db", "shop", "till", "mail"]), [Amber, Amber, Red, Green]);
    assert_eq!(Results::of(&open).get("shop").rto_texts(), ["9 h", "6 h 30 min?"]);
    let asked = estate::questions(&study(&open, ""));
    assert_eq!(asked.iter().filter(|question| question.text.contains("`soon`")).count(), 1);

    let answers = [("recovery", "soon", "1 h"), ("needs", "Male", "mail")];
    let closed = answered("a.csv", OPEN.as_bytes(), &answers);
    assert_eq!(values(&closed), values(&sheet(&OPEN.replace("soon", "1 h").replace("Male", "mail"))));
    // A confirmed cell counts as empty, so the time is a guess.
    let confirmed = answered("a.csv", OPEN.as_bytes(), &[("recovery", "soon", "soon")]);
    assert_eq!(states(&confirmed, ["db", "shop"]), [Amber; 2]);
}

#[test]
fn a_stored_choice_whose_column_is_gone_is_a_question() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    let write = |text: &str| fs::write(folder.path().join("a.csv"), text).unwrap();
    write("Name,RTO,Tid,Notes\na,1 day,1 h,x");
    hadr("import a.csv --column recovery=Tid --column ignore=Notes -o old.yaml").exits(0);
    let few = "--trials 2 -P study.year.trials=2";
    for (list, options, is_asked, code) in [
        ("Name,RTO,Tid\na,1 day,1 h", "", false, 0),
        ("Name,RTO,Arbete\na,1 day,1 h", "", true, 5),
        ("Name,RTO,Arbete\na,1 day,1 h", "--column recovery=Arbete", false, 0),
        // The work is a guess then.
        ("Name,RTO\na,1 day", "--value recovery:Tid", false, 5),
    ] {
        write(list);
        let import = hadr(&format!("import a.csv --choices old.yaml {options} -o new.yaml --force")).exits(0);
        assert_says(&import.stderr, &["which are gone", "`Notes`"]);
        hadr(&format!("run new.yaml {few}")).exits(code);
        assert_eq!(read_text(folder.path().join("new.yaml")).contains("\ndoubts:"), is_asked);
    }
}

#[test]
fn only_a_row_with_a_reservation_and_those_that_need_it_are_amber() {
    let list = "Name,RTO,RPO,Recovery,Protection,Needs,Test result
failed,2 days,1 h,1 h,Replica (5 min),,Fail
caller,2 days,1 h,1 h,Replica (5 min),failed,Pass
sound,2 days,1 h,1 h,Replica (5 min),,Pass
spare backup,2 days,1 h,1 h,Replica (5 min) + daily backup,,
no restore time,2 days,1 day,,Daily backup,,
no time,2 days,1 h,,Replica (5 min),,
no lag,2 days,2 h,1 h,Replication,,
no interval,2 days,1 h,1 h,Backup,,
logs,2 days,5 min,1 h,Backup + logs every 15 min,,
outside,2 days,1 h,1 h,Replica (5 min),Okta,";
    let results = Results::of(&sheet(list));
    for (name, state, reservation) in [
        ("failed", Amber, Some(Reservation::FailedTest)),
        ("caller", Amber, Some(Reservation::Dependency)),
        ("sound", Green, None),
        ("spare backup", Green, None),
        ("no restore time", Amber, Some(Reservation::GuessedWork)),
        ("no time", Amber, Some(Reservation::GuessedWork)),
        ("no lag", Amber, Some(Reservation::GuessedLoss)),
        ("no interval", Amber, Some(Reservation::Guesses)),
        ("logs", Red, None),
        ("outside", Amber, Some(Reservation::Doubt)),
    ] {
        assert_eq!((results.get(name).state, &results.get(name).reservation), (state, &reservation), "{name}");
    }
    assert_eq!(states(&register("failed-in-date.csv", &[]), ["Scanning", "Stock"]), [Amber, Green]);
    assert_eq!(states(&register("expired.csv", &[]), ["Scanning", "Stock"]), [Amber, Green]);
    assert_eq!(states(&unanswered("unread-column.csv"), ["Orders", "Mail"]), [Amber; 2]);
}

/// With no delay, `tie` is back at its RTO. One person ends the three of Ops after 4.5, 7.5 and 10.5 h.
#[test]
fn the_headline_tells_stated_times_from_guesses_and_queues() {
    let list = "Name,RTO,Recovery,Lag,Team,Team size
late,1 h,61 min,1 s,A,\ntie,1 h,1 h,1 s,B,\na,6 h,3 h,1 s,Ops,1\nb,6 h,3 h,1 s,Ops,1\nc,6 h,3 h,1 s,Ops,1";
    let report = study(&sheet(list), "");
    assert_says(&headline(&report), &["2 of 5 applications are late and 2 are at risk"]);
    let text = hadr::view::answer(&report, false);
    assert_omits(&text, &["*"]);
    // The one person of Ops finishes after 4.5, 7.5 and 10.5 h, and without the guessed delay after 3, 6 and 9 h.
    assert_says(&text, &["The headline counts 1 amber row as late."]);

    let both = study(&sheet("Name,RTO,RPO,Recovery,Backup interval\na,1 h,1 h,2 h,daily"), "");
    assert_says(&hadr::view::answer(&both, false), &["The headline counts 1 row as both late and losing data."]);
}

/// With nine people in Platform, a long task reaches the one person of Apps before Orders does.
#[test]
fn a_queue_that_a_larger_team_causes_is_not_red() {
    let model = model(&register("queue.xlsx", &[])).set("people.Platform team.count", 9).unwrap();
    let all = applications(&crate::support::study_mean_times(&model));
    let orders = all.iter().find(|one| one.name == "Orders").unwrap();
    assert_eq!(orders.reservation, Some(Reservation::Queue { team: "Apps team".into() }));
}

#[test]
fn the_delay_is_one_question_for_all_teams() {
    let list = "Name,RTO,Recovery,Lag,Needs,Team\nSAN Storage,9 h,1 h,1 s,,A\nerp,9 h,1 h,1 s,SAN Storage,B";
    let report = study(&sheet(list), "");
    let mut asked = estate::questions(&report);
    asked.retain(|question| question.keys.iter().any(|key| !key.ends_with("count") && key.starts_with("people")));
    assert_eq!(Vec::from_iter(asked.iter().map(|question| (&*question.answer, question.keys.len()))), [("90 min", 2)]);
    assert_eq!(applications(&report)[0].recovery_time, Some(150.0 * 60.0));
}

#[test]
fn a_guessed_lag_makes_no_row_red_or_green() {
    let list = "Application,RTO,RPO,Protection,Recovery time,Backup frequency
strict,8 h,15 min,Async replication,1 h,5 min
lenient,8 h,1 h,Async replication,1 h,
mirror,8 h,1 h,Sync replication,1 h,";
    assert_eq!(states(&sheet(list), ["strict", "lenient", "mirror"]), [Amber, Amber, Green]);
}

#[test]
fn a_team_that_has_nothing_to_recover_is_left_out() {
    let list = "Application,RTO,Protection,Recovery time,Team\nerp,8 h,Backup,1 h,DBA\nparking,8 h,None,,Estates";
    let scenario = sheet(list).scenario;
    assert_says(&scenario, &["DBA team"]);
    assert_omits(&scenario, &["Estates team"]);
}
