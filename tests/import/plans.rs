//! The answers and changes of a plan, as its list changes. `browser/answers.js` repeats the main cases in the page.
//!
//! The plans in `fixtures/import/plans` were saved by 0.11, and `register.xlsx` by LibreOffice.

use crate::support::{MustReplace, assert_omits, assert_says, read_text, study_mean_times};
use hadr::live::{Bench, Choices, Plan};
use hadr::{Inquiry, Model, Report, Study};
use hadr_results::estate::{ApplicationState, Headline, QuestionKind, applications, questions};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const FIVE: &str = include_str!("../fixtures/import/plans/five.csv");
const TEAM_PLAN: &str = include_str!("../fixtures/import/plans/team-plan.yaml");
const REGISTER: &[u8] = include_bytes!("../fixtures/import/plans/register.xlsx");
const SHARED_WORK: &str = "assume.restore.duration";

/// What `hadr serve` holds for a list.
struct Served(Bench);

impl Served {
    fn new(list: &str) -> Self {
        Self::of_file("list.csv", list.as_bytes())
    }

    fn of_file(name: &str, content: &[u8]) -> Self {
        let mut bench = Bench::new(name, content, Some(Choices::default()), &[]).expect("a list has a plan");
        bench.follow(Ok(content));
        Self(bench)
    }

    fn save(&mut self, list: &str) {
        self.0.follow(Ok(list.as_bytes()));
        assert_eq!(self.0.problem(), None);
    }

    fn view(&self) -> Value {
        serde_json::from_slice(&self.0.view().body).unwrap()
    }

    fn try_to(&mut self, action: &Value) -> Result<(), String> {
        let request = json!({"version": self.view()["version"], "action": action});
        let answer = self.0.change(request.to_string().as_bytes());
        if answer.status == 200 { Ok(()) } else { Err(String::from_utf8(answer.body).unwrap()) }
    }

    fn make(&mut self, label: &str, edit: &Value) -> Result<(), String> {
        self.try_to(&json!({"step": {"change": {"label": label, "edit": edit}}}))
    }

    fn enter(&mut self, application: &str, field: &str, value: &str) {
        let edit = json!({"kind": "cell", "application": application, "field": field, "value": value});
        self.make(&format!("{field} of {application}"), &edit).unwrap();
    }

    fn answer(&mut self, paths: &[&str], guess: &str, value: &str) {
        self.make("Answer", &json!({"kind": "answer", "paths": paths, "guess": guess, "value": value})).unwrap();
    }

    /// As "Apply a saved plan" does. Returns the labels of the changes that do not apply wholly.
    fn apply(&mut self, record: &Value) -> Vec<String> {
        let mut changes = record["changes"].as_array().expect("changes").clone();
        changes.retain(|change| change["edit"]["kind"] != "text");
        let import = json!({"choices": record["choices"], "changes": changes, "made_for": record["origin"]});
        self.try_to(&json!({"import": import})).unwrap();
        let mut changes = self.view()["plan"]["changes"].as_array().expect("changes").clone();
        changes.retain(|change| ["refusal", "omissions", "conflict"].iter().any(|key| !change[key].is_null()));
        changes.iter().map(|change| change["label"].as_str().expect("a label").into()).collect()
    }

    fn is_open(&self, path: &str) -> bool {
        self.view()["inputs"]["open"].as_array().expect("paths").contains(&path.into())
    }

    /// Its value, and a question mark for a guess.
    fn cell(&self, application: &str, field: &str) -> String {
        let cell = &self.view()["inputs"]["cells"][application][field];
        format!("{}{}", cell["text"].as_str().expect("a cell"), if cell["status"] == "guessed" { "?" } else { "" })
    }

    fn change(&self, position: usize) -> Value {
        self.view()["plan"]["changes"][position].take()
    }

    fn text(&self) -> String {
        self.view()["plan"]["text"].as_str().expect("a text").into()
    }

    fn model(&self) -> Model {
        Model::parse("plan.yaml", self.text()).unwrap()
    }

    fn plan(&self) -> Plan {
        serde_json::from_value(self.view()["plan"].take()).unwrap()
    }

    fn change_count(&self) -> usize {
        self.view()["plan"]["changes"].as_array().expect("changes").len()
    }

    fn report(&self) -> Report {
        study_mean_times(&self.model())
    }

    fn state(&self, application: &str) -> ApplicationState {
        applications(&self.report()).iter().find(|one| one.name == application).expect("a row").state
    }

    /// Answers the first question of a kind, as the page does.
    fn reply(&mut self, kind: QuestionKind, value: &str) -> Result<(), String> {
        let question = questions(&self.report()).into_iter().find(|one| one.kind == kind).expect("a question");
        let edit = json!({"kind": "answer", "paths": question.keys, "guess": question.value, "value": value});
        self.make(&question.text, &edit)
    }

    /// Returns the applications of each doubt.
    fn doubted(&self) -> Vec<String> {
        let model = self.model();
        let doubts = model.design().scenario.doubts.values();
        doubts.map(|doubt| Vec::from_iter(doubt.of.iter().map(|name| &*name.0)).join(", ")).collect()
    }
}

/// The scenario of a saved plan, and its last comment.
fn parts(saved: &str) -> (&str, Value) {
    let (text, record) =
        saved.split_once("# For hadr.html, the answers, changes and import choices of this plan: ").unwrap();
    (text, serde_json::from_str(record).unwrap())
}

fn old_answer(label: &str, path: &str, guess: &str, value: &str) -> Value {
    json!({"label": label, "edit": {"kind": "answer", "paths": [path], "guess": guess, "value": value}})
}

/// Lab joins the others in Leeds.
fn one_site() -> String {
    FIVE.must_replace("York,Leeds", "Leeds,York")
}

#[test]
fn an_answer_reaches_only_the_rows_for_which_it_was_given() {
    let list = one_site().must_replace("daily,3 h", "daily,");
    let mut served = Served::new(&list);
    served.answer(&[SHARED_WORK], "4 h", "30 min");
    assert_eq!(
        served.change(0)["edit"]["paths"],
        json!(["services.ERP.restore.duration", "services.Lab.restore.duration"])
    );
    assert_omits(&served.view()["inputs"]["guesses"].to_string(), &["restore.duration"]);

    served.save(&format!("{list}Wiki,2,8 h,24 h,backup,,daily,,,Infra,1,Leeds,York,\n"));
    assert_eq!(["ERP", "Lab", "Wiki"].map(|name| served.cell(name, "work")), ["30 min", "30 min", "4 h?"]);

    served.save(&one_site());
    assert_eq!(["ERP", "Lab"].map(|name| served.cell(name, "work")), ["3 h", "30 min"]);
    assert_says(&served.change(0)["omissions"].to_string(), &["ERP", "no longer leaves this open"]);
}

const WITH_OPEN_DEPENDENCY: &str = "Application,Tier,RTO,Recovery,Depends on
Directory,1,4 h,1 h,
Ledger,2,24 h,6 h,TBD
Wiki,3,72 h,2 h,TBD
";
const LATER_ROW: &str = "Payments,1,4 h,1 h,TBD\n";

#[test]
fn a_confirmed_cell_is_still_a_question_in_a_later_row() {
    let mut served = Served::new(WITH_OPEN_DEPENDENCY);
    served.reply(QuestionKind::Cell, "").unwrap();
    served.save(&format!("{WITH_OPEN_DEPENDENCY}{LATER_ROW}"));
    assert_eq!(served.doubted(), ["Payments"]);
    assert_eq!(["Wiki", "Payments"].map(|name| served.state(name)), [ApplicationState::Green, ApplicationState::Amber]);

    served.save(&(WITH_OPEN_DEPENDENCY.must_replace("TBD", "Directory") + LATER_ROW));
    assert_eq!(served.doubted(), ["Payments"]);
    assert_says(&served.change(0)["refusal"].to_string(), &["no longer leaves this open"]);

    served.reply(QuestionKind::Cell, "").unwrap();
    served.save(&format!("{WITH_OPEN_DEPENDENCY}{LATER_ROW}"));
    assert_eq!(served.doubted(), [""; 0]);
}

/// Such a plan names only the text of the doubt.
#[test]
fn a_cell_that_0_12_confirmed_belongs_to_the_rows_of_its_origin() {
    let mut served = Served::new(WITH_OPEN_DEPENDENCY);
    served.reply(QuestionKind::Cell, "").unwrap();
    let mut record = served.view()["plan"].take();
    record["changes"][0]["edit"].as_object_mut().expect("an edit").remove("rows").expect("its rows");
    assert_eq!(json!(serde_json::from_value::<Plan>(record.clone()).unwrap().replayed()), record);

    let mut later = Served::new(&format!("{WITH_OPEN_DEPENDENCY}{LATER_ROW}"));
    assert_eq!(later.apply(&record), [""; 0]);
    assert_eq!(later.doubted(), ["Payments"]);
}

/// After the delay of 90 min, Shop and Payments are back at 3 h 30 and 2 h 30, and Mail at 3 h 30.
#[test]
fn a_rate_that_was_not_read_is_a_question_and_leaves_the_total_unknown() {
    let list = "Application,Tier,RTO,Recovery,Loss per hour
Payments,1,4 h,1 h,\"> £100,000\"
Shop,1,4 h,2 h,£20k-£50k
Mail,2,8 h,1 h,£500
";
    let loss = |report: &Report| Headline::of(report, &applications(report)).loss_sentence().expect("a loss");
    let mut served = Served::new(list);
    let screen = hadr::view::answer(&served.report(), false);
    assert_says(
        &screen,
        &[
            "PASS: ",
            "The loss is unknown, since no rate was read for Payments, Shop; the others lose up to £1,750",
            "What is the loss per hour of Payments?",
            "What is the loss per hour of Shop?",
        ],
    );
    assert_says(&served.reply(QuestionKind::Rate, "much").unwrap_err(), &["enter one amount"]);
    served.reply(QuestionKind::Rate, "£100,000").unwrap();
    served.reply(QuestionKind::Rate, "£20k").unwrap();
    assert_eq!(loss(&served.report()), "The loss is up to £321,750 if prod is destroyed.");
    assert_eq!(served.plan().comparison().1, [0; 0]);

    served.save(&list.must_replace("£20k-£50k", "£80k-£90k"));
    assert!(served.is_open("services.Shop.details.loss_per_hour"));
    assert!(!served.is_open("services.Payments.details.loss_per_hour"));
}

/// Orders is back after 7 h 30, and Wiki after 2 h 30.
#[test]
fn a_tier_without_a_target_borrows_that_of_the_next_and_asks() {
    let mut served = Served::new(
        "Tier,RTO\n1,4 h\n2,24 h\n\n\
         Application,Tier,RPO,Backup interval,Recovery time\nOrders,1,24 h,daily,6 h\nWiki,2,24 h,daily,1 h\n",
    );
    served.enter("Orders", "tier", "0");
    served.enter("Wiki", "tier", "0");
    assert_eq!(["Orders", "Wiki"].map(|name| served.cell(name, "rto")), ["4 h", "4 h"]);
    assert_eq!(["Orders", "Wiki"].map(|name| served.state(name)), [ApplicationState::Red, ApplicationState::Amber]);
    assert_says(&questions(&served.report())[0].text, &["Orders and Wiki", "has no RTO for tier 0"]);

    served.enter("Wiki", "rto", "3 h");
    assert_eq!(served.doubted(), ["Orders"]);
    served.enter("Orders", "tier", "2");
    assert_eq!((served.cell("Orders", "rto"), served.doubted().len()), ("24 h".into(), 0));
}

#[test]
fn an_edit_of_an_answered_time_replaces_the_answer() {
    let list = "Application,RTO,Recovery time\nERP,8 h,\nLab,8 h,\nWiki,8 h,3 h\n";
    let work = |served: &Served| ["ERP", "Lab"].map(|name| served.cell(name, "work"));
    let mut served = Served::new(list);
    let edit = json!({"kind": "cell", "application": "ERP", "field": "work", "value": "40 h"});
    served.try_to(&json!({"step": {"change": {"label": "Work", "edit": edit, "replaces_guess": true}}})).unwrap();
    served.enter("ERP", "work", "2 h");
    assert_eq!((work(&served), served.change_count()), (["2 h".into(), "4 h?".into()], 1));
    assert_eq!(served.plan().comparison().1, [0; 0]);
    assert_omits(&served.text(), &["was:"]);

    let mut served = Served::new(list);
    served.answer(&[SHARED_WORK], "4 h", "40 h");
    served.enter("ERP", "work", "2 h");
    assert_eq!(work(&served), ["2 h", "40 h"]);
    assert_omits(&served.view()["inputs"]["guesses"].to_string(), &["restore.duration"]);
    served.enter("Lab", "work", "1 h");
    assert_eq!((work(&served), served.change_count()), (["2 h".into(), "1 h".into()], 2));
    assert_eq!(served.plan().comparison().1, [0; 0]);

    // A time that the list states, or that a test has confirmed, is no answer to a guess.
    served.enter("Wiki", "work", "2 h");
    served.answer(&["services.Wiki.restore.duration"], "2 h", "2 h");
    served.enter("Wiki", "work", "1 h");
    assert_says(&served.text(), &["was: 2 h"]);
    assert_eq!(served.plan().comparison().1, [2, 4]);
}

#[test]
fn another_spelling_of_a_value_is_no_change() {
    let mut served = Served::new(FIVE);
    let unchanged = served.view();
    for (field, value) in [("work", "3 hours"), ("rto", "180 min"), ("tier", "01"), ("needs", "directory")] {
        served.enter("ERP", field, value);
        assert_eq!(served.view(), unchanged, "{field}");
    }
}

#[test]
fn a_long_time_is_worded_in_hours() {
    let list = "Application,RTO,Recovery time,Actual RTO,Test result\nERP,48 h,28.5 h,,\nWiki,48 h,1 h,28.5 h,Pass\n";
    let mut served = Served::new(list);
    served.enter("ERP", "work", "20 h");
    assert_says(&served.view()["inputs"]["guesses"].to_string(), &["restored in 20 h instead of 28 h 30 min"]);
    let wiki = applications(&served.report()).into_iter().find(|one| one.name == "Wiki").expect("a row");
    assert_eq!(wiki.detail("last_test"), "Pass, 28 h 30 min");

    served.save(&list.must_replace("48 h,28.5 h", "48 h,30.5 h"));
    let conflict = served.change(0)["conflict"].take();
    assert_eq!([&conflict["was"], &conflict["listed"]], ["28 h 30 min", "30 h 30 min"]);
}

#[test]
fn an_answer_belongs_to_a_site_by_its_name() {
    let [of_erp, of_lab] = ["ERP", "Lab"].map(|name| format!("services.{name}.backups.offsite.in"));
    let mut served = Served::new(FIVE);
    served.answer(&[&of_erp], "York", "York");
    served.try_to(&json!({"import": {"choices": {"lost_site": "York"}}})).unwrap();
    assert_eq!([served.is_open(&of_erp), served.is_open(&of_lab)], [false, true]);

    served.try_to(&json!({"import": {"choices": {}}})).unwrap();
    served.save(&FIVE.must_replace("York", "Hull"));
    assert!(served.is_open(&of_erp));
    assert_says(&served.change(0)["refusal"].to_string(), &["confirms York", "Hull"]);
}

#[test]
fn an_answer_for_many_rows_changes_each_of_them_and_no_other() {
    let names = Vec::from_iter((0..12).map(|number| format!("R&D{}", ".v".repeat(number))));
    let rows = String::from_iter(names.iter().map(|name| format!("{name},48 h,Leeds,York\n")));
    let list = format!("Application,RTO,Primary site,DR site\n{rows}");
    let mut served = Served::new(&list);
    served.answer(&[SHARED_WORK], "4 h", "1 h");
    let sites = Vec::from_iter(names.iter().map(|name| format!("services.{name}.backups.offsite.in")));
    served.answer(&Vec::from_iter(sites.iter().map(String::as_str)), "York", "Leeds");
    served.save(&format!("{list}Wiki,48 h,Leeds,York\n"));
    for (name, service) in &served.model().design().scenario.services {
        let site = service.backups["offsite"].place.as_deref();
        let is_open = served.is_open(&format!("services.{name}.backups.offsite.in"));
        let expected = if name == "Wiki" { ("4 h?", Some("York"), true) } else { ("1 h", Some("Leeds"), false) };
        assert_eq!((&*served.cell(name, "work"), site, is_open), expected, "{name}");
    }
}

#[test]
fn an_entered_value_closes_the_question_on_its_cell_alone() {
    let list =
        "Application,RTO,Recovery time,Colour\norders,9 h,ask Ann,red\nstock,9 h,ask Ann,blue\nwiki,soon,1 h,red\n";
    let mut served = Served::new(list);
    let doubted = |served: &Served| {
        let model = served.model();
        let names = model.design().scenario.doubts.values().flat_map(|doubt| &doubt.of);
        BTreeSet::from_iter(names.map(|name| name.0.clone())).into_iter().collect::<Vec<_>>()
    };
    served.enter("wiki", "work", "2 h");
    served.enter("orders", "work", "2 h");
    assert_eq!(doubted(&served), ["stock", "wiki"]);
    served.enter("stock", "work", "2 h");
    served.enter("wiki", "rto", "8 h");
    assert_eq!(doubted(&served), [""; 0]);

    served.answer(&["unread.columns.Colour"], "", "");
    assert!(served.model().design().scenario.unread.is_empty());
    served.save(&list.must_replace("Colour", "Floor"));
    assert!(served.is_open("unread.columns.Floor") && served.change(4)["refusal"].is_null());
}

#[test]
fn only_a_target_that_the_list_leaves_to_the_tier_follows_it() {
    let mut served = Served::new(
        "Tier,RTO,RPO\n1,4 h,1 h\n2,24 h,24 h\n3,72 h,48 h\n\n\
         Application,Tier,RTO,RPO,Recovery time\norders,1,,,1 h\nstock,1,4 h,,1 h\nwiki,2,,,1 h\n",
    );
    let targets = |served: &Served, name| ["rto", "rpo"].map(|kind| served.cell(name, kind));
    served.enter("orders", "tier", "3");
    served.enter("stock", "tier", "2");
    served.enter("wiki", "rto", "9 h");
    served.enter("wiki", "tier", "1");
    let all = ["orders", "stock", "wiki"].map(|name| targets(&served, name));
    assert_eq!(all, [["72 h", "48 h"], ["4 h", "24 h"], ["9 h", "1 h"]]);
    served.enter("orders", "tier", "4");
    assert_eq!(targets(&served, "orders"), ["", ""]);
    served.enter("orders", "tier", "1");
    assert_eq!(targets(&served, "orders"), ["4 h", "1 h"]);
}

#[test]
fn each_cell_of_an_answer_applies_or_is_refused_alone() {
    let list = one_site().must_replace("Team size", "Floor");
    let mut served = Served::new(&list);
    served.answer(&["people.Apps team.count", "people.Infra team.count"], "2", "1");
    served.save(&list.must_replace("Apps", "Web"));
    let people = served.model().design().scenario.people.clone();
    assert_eq!(["Infra team", "Web team"].map(|name| people[name].count), [Some(1), Some(2)]);
    let omissions = served.change(0)["omissions"].take();
    assert_eq!(omissions.as_array().map(Vec::len), Some(1));
    assert_says(&omissions.to_string(), &["the list no longer has `Apps team`"]);

    served.save(&list.must_replace("Apps", "Web").must_replace("Infra", "Core"));
    assert!(served.change(0)["refusal"].is_string() && served.change(0)["omissions"].is_null());
    served.save(&list);
    assert!(served.change(0)["refusal"].is_null() && served.change(0)["omissions"].is_null());
}

#[test]
fn an_edit_wins_but_is_a_question_once_the_list_changes_its_cell() {
    let mut served = Served::new(FIVE);
    let doubts =
        |served: &Served| served.model().design().scenario.doubts.keys().filter(|one| one.contains("plan")).count();
    served.enter("ERP", "work", "2 h");
    served.enter("ERP", "work", "90 min");
    served.try_to(&json!({"step": {"replaces": 0}})).unwrap();
    assert_eq!((served.change(0)["conflict"].take(), doubts(&served)), (Value::Null, 0));

    let longer = FIVE.must_replace("daily,3 h", "daily,5 h");
    served.save(&longer);
    assert_eq!((served.cell("ERP", "work"), doubts(&served)), ("1 h 30 min".into(), 1));
    assert_eq!(served.change(0)["conflict"]["listed"], "5 h");
    assert_says(&served.text(), &["work of ERP is 90 min in the plan, but the list now has 5 h"]);

    // A list that agrees, or says nothing, contradicts no edit.
    for work in ["daily,1.5 h", "daily,"] {
        served.save(&FIVE.must_replace("daily,3 h", work));
        assert_eq!((served.change(0)["conflict"].take(), doubts(&served)), (Value::Null, 0), "{work}");
    }

    served.save(&longer);
    served.enter("ERP", "work", "2 h");
    served.save(&longer);
    assert_eq!((served.change(0)["conflict"].take(), doubts(&served)), (Value::Null, 0));
}

#[test]
fn dependencies_are_entered_as_the_table_shows_them() {
    let list = "Application,RTO,Recovery time\nOracle DB,8 h,1 h\nDNS,8 h,1 h\nBI / Reporting,8 h,1 h\n\
                \"Print, Scan\",8 h,1 h\nPrint,8 h,1 h\nPortal,8 h,1 h\n";
    let mut served = Served::new(list);
    for (typed, shown) in [
        ("Oracle DB, DNS", "DNS; Oracle DB"),
        ("BI / Reporting", "BI / Reporting"),
        ("dns,Print, Scan", "DNS; Print, Scan"),
        ("Print; BI - Reporting;", "BI / Reporting; Print"),
        ("", ""),
    ] {
        served.enter("Portal", "needs", typed);
        assert_eq!(served.cell("Portal", "needs"), shown);
    }
    let edit = json!({"kind": "cell", "application": "Portal", "field": "needs", "value": "DNS, Oracel DB"});
    assert_says(&served.make("Needs", &edit).unwrap_err(), &["did you mean `Oracle DB`?"]);
}

#[test]
fn a_target_is_cleared_and_stated_again_alone() {
    let mut served = Served::new(&one_site().must_replace("Shop,1,8 h", "Shop,1,4 h"));
    let targets = |served: &Served, name| ["rto", "rpo"].map(|kind| served.cell(name, kind));
    for name in ["Shop", "ERP", "Payroll"] {
        served.enter(name, "rto", "");
    }
    assert_eq!(["Shop", "ERP", "Payroll"].map(|name| targets(&served, name)), [["", "15 min"], ["", "24 h"], ["", ""]]);
    served.enter("Shop", "rpo", "");
    served.enter("Shop", "rto", "9 h");
    assert_eq!(["Shop", "Directory"].map(|name| targets(&served, name)), [["9 h", ""], ["4 h", "15 min"]]);
}

#[test]
fn an_edit_leaves_the_same_rtos_untested_as_the_corrected_list() {
    let list = |rows: &str| format!("Application,Tier,RTO,RPO,Recovery time\nerp,1,4 h,1 h,1 h\n{rows}\n");
    let untested = |served: &Served| {
        let model = served.model();
        let objectives = model.design().scenario.objectives.values();
        BTreeSet::from_iter(objectives.filter_map(|one| Some(format!("{:?}: {}", one.subjects(), one.untested()?))))
    };
    for (rows, field, value, corrected, count) in [
        ("wiki,3,,,1 h", "rpo", "2 days", "wiki,3,,2 days,1 h", 1),
        ("wiki,3,,2 days,1 h", "rpo", "", "wiki,3,,,1 h", 0),
        ("wiki,3,9 h,2 days,1 h", "rto", "", "wiki,3,,2 days,1 h", 1),
        ("wiki,3,,2 days,1 h", "rto", "n/a", "wiki,3,n/a,2 days,1 h", 0),
        ("wiki,3,n/a,2 days,1 h", "rpo", "3 days", "wiki,3,n/a,3 days,1 h", 0),
        ("wiki,3,,2 days,1 h", "tier", "4", "wiki,4,,2 days,1 h", 1),
        ("wiki,3,,2 days,1 h", "tier", "1", "wiki,1,,2 days,1 h", 0),
        ("wiki,3,,1 h,1 h\nblog,3,,1 h,1 h", "rto", "9 h", "wiki,3,9 h,1 h,1 h\nblog,3,,1 h,1 h", 0),
    ] {
        let mut edited = Served::new(&list(rows));
        edited.enter("wiki", field, value);
        let expected = untested(&Served::new(&list(corrected)));
        assert_eq!((untested(&edited), expected.len()), (expected, count), "{corrected}");
    }
}

#[test]
fn a_title_is_on_both_sides_of_before_and_after() {
    let mut served = Served::new(FIVE);
    served.make("Title", &json!({"kind": "trial", "variant": "", "settings": ["title=\"Board\""]})).unwrap();
    served.enter("ERP", "rto", "6 h");
    let (before, positions) = serde_json::from_value::<Plan>(served.view()["plan"].take()).unwrap().comparison();
    assert_eq!(positions, [1]);
    assert_says(&before, &["Board"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn saved_plans_open_with_their_text_and_all_their_changes() {
    for (path, count) in [
        ("tests/stored/v0.10/saved-plan.yaml", 4),
        ("tests/stored/v0.11/saved-plan.yaml", 5),
        ("tests/fixtures/import/plans/plan-0.11.yaml", 5),
        ("tests/fixtures/import/plans/team-plan.yaml", 7),
    ] {
        let content = read_text(path);
        let plan = json!(Plan::read("plan.yaml", &content).expect("a plan").unwrap());
        let (text, record) = parts(&content);
        assert_eq!(plan["text"], text, "{path}");
        let outcomes = |plan: &Value| {
            let changes = plan["changes"].as_array().expect("changes").iter();
            Vec::from_iter(changes.map(|change| (change["label"].clone(), change["refusal"].is_null())))
        };
        assert_eq!((outcomes(&plan).len(), outcomes(&plan)), (count, outcomes(&record)), "{path}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_stored_plans_apply_to_their_lists() {
    for (version, list) in [("0.10", "Cellar"), ("0.11", "Daily backup")] {
        let list = read_text(format!("tests/stored/v{version}/planned.csv")).must_replace("Cellar", list);
        let mut served = Served::new(&list);
        let (_, record) = parts(&read_text(format!("tests/stored/v{version}/saved-plan.yaml")));
        assert_eq!(served.apply(&record), [""; 0], "{version}");
        assert_eq!([served.cell("wiki", "rto"), served.cell("payroll", "interval")], ["12 h", "4 h"]);
        assert_eq!(served.model().design().scenario.people["team"].count, Some(3));

        served.save(&list.must_replace("3,3 h", "3,5 h"));
        assert_eq!(served.change(1)["conflict"]["listed"], "5 h", "{version}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_plan_of_0_11_is_converted_against_its_origin() {
    let (_, mut record) = parts(TEAM_PLAN);
    let trial = json!({"kind": "trial", "variant": "", "settings": ["people.manager.notice=1 min"]});
    record["changes"].as_array_mut().expect("changes").extend([
        old_answer("Work", SHARED_WORK, "4 h", "3 h"),
        old_answer("Lag", "services.storage.failover.replication.asynchronous.lag", "1 h", "20 min"),
        old_answer("Hosts", "services.hosts.instances", "2", "8"),
        old_answer("Users", "assume.users.count", "100", "40"),
        json!({"label": "Manager", "edit": trial}),
    ]);
    let mut served = Served::of_file("register.xlsx", REGISTER);
    assert_eq!(served.apply(&record), ["Hosts", "Users", "Manager"]);
    let changes = served.view()["plan"]["changes"].take();
    assert_eq!(changes[1]["edit"]["paths"].as_array().map(Vec::len), Some(21));
    assert_eq!(changes[1]["edit"]["value"], "Cardiff");
    assert_eq!(changes[2]["edit"]["paths"], json!(["people.team.notice"]));
    assert_omits(&changes[7]["edit"].to_string(), &["assume"]);
    let cells = [("Visitor Log", "work"), ("Telephony", "lag"), ("SAP ERP", "work"), ("Warehouse", "work")];
    assert_eq!(cells.map(|(name, field)| served.cell(name, field)), ["3 h", "20 min", "1 h 30 min", "4 h"]);
    assert_omits(&served.view()["inputs"]["open"].to_string(), &["offsite.in", "people."]);
    assert_eq!(served.model().design().scenario.people["team"].notice.mean(), 45.0 * 60.0);

    let converted = served.view()["plan"].take();
    served.apply(&converted);
    assert_eq!(served.view()["plan"], converted);
}

#[test]
fn the_parts_of_a_delay_of_0_10_become_one_and_stay_a_guess_until_all_are_answered() {
    let (_, mut record) = parts(&read_text("tests/stored/v0.10/saved-plan.yaml"));
    let answers = [
        old_answer("Notice", "people.manager.notice", "15 min", "5 min"),
        old_answer("Decision", "people.manager.decide", "45 min", "20 min"),
        old_answer("Storage", "services.storage.failover.promotion.duration", "30 min", "10 min"),
    ];
    for (count, minutes, is_guess) in [(2, 55.0, true), (3, 35.0, false)] {
        record["changes"] = answers[..count].into();
        let mut served = Served::new(&read_text("tests/stored/v0.10/planned.csv"));
        assert_eq!(served.apply(&record), [""; 0]);
        assert_eq!(served.model().design().scenario.people["team"].notice.mean(), minutes * 60.0);
        assert_eq!(served.is_open("people.team.notice"), is_guess);
    }
}

/// Its answer said York, and 0.11 made Leeds of it when York was chosen as the lost site.
#[test]
fn an_answer_that_0_11_moved_to_another_site_is_asked_again() {
    let (_, record) = parts(&read_text("tests/fixtures/import/plans/plan-0.11.yaml"));
    let mut served = Served::new(&FIVE.must_replace("Lab,", "Lab Files,"));
    served.apply(&record);
    assert_says(&served.change(0)["refusal"].to_string(), &["it names York"]);
    assert!(served.is_open("services.Lab Files.backups.offsite.in"));
}

/// With 3, 5, 6 or 8 people, someone begins a long restore just before an urgent one is ready.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_fix_has_the_fewest_people_although_more_can_do_worse() {
    let model = Model::parse("plan.yaml", TEAM_PLAN).unwrap();
    let explanation = Study::new(&model).trials(0).explain(&Inquiry::default()).unwrap();
    let fix =
        explanation.estate_fixes.iter().find(|fix| fix.settings.len() == 1 && fix.summary.contains("people instead"));
    assert_eq!(fix.map(|fix| &*fix.summary), Some("Give team 4 people instead of 2"));
}
