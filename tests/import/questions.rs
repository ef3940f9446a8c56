//! What a list leaves open is a question and a condition, until an option answers it.

use super::support::{Results, assert_warns, body, case, doubts, path, sheet, study, text, try_import, warns};
use crate::support::{assert_omits, assert_says, hadr_in, read_text, temp_dir};
use hadr::import::{Imported, Options, import, import_with};
use hadr::results::Held::{Met, Missed};
use hadr::view::answer;
use std::fs;

fn with_values(list: &str, values: &[(&str, &str, &str)]) -> Result<Imported, String> {
    let mut options = Options::default();
    options.values = values.iter().map(|&(role, text, meaning)| (role.into(), text.into(), meaning.into())).collect();
    import_with(&[("a.csv", list.as_bytes())], &options).map_err(|error| error.to_string())
}

fn losing(site: &str, list: &str) -> Result<Imported, String> {
    let mut options = Options::default();
    options.lost_site = Some(site.into());
    import_with(&[("a.csv", list.as_bytes())], &options).map_err(|error| error.to_string())
}

#[test]
fn each_value_is_listed_once_and_can_be_set() {
    let list = |protection: &str, tier: &str| {
        format!("Name,RPO,Protection,Tier\na,1 h,{protection},{tier}\nb,1 h,{protection},{tier}\nc,1 h,Zerto,Gold")
    };
    let open = sheet(&list("Acme", "2"));
    let lines = ["`Acme` (2): not understood?", "`Zerto` (1): replication", "`Gold` (1): tier 1"];
    assert_says(&open.notes.join("\n"), &lines);
    assert_eq!(open.warnings.concat().matches("Acme").count(), 1);
    assert_says(&doubts(&open).concat(), &["`Acme` under `Protection`"]);

    let values = [("protection", "ACME", "hourly backup"), ("tier", "Wichtig", "2")];
    let answered = with_values(&list("Acme", "Wichtig"), &values).unwrap();
    assert_eq!(body(&answered), body(&sheet(&list("hourly backup", "2"))));
    assert_says(&answered.notes.join("\n"), &["`Acme` (2): backup every 1 h", "`Wichtig` (2): tier 2"]);
    assert!(!warns(&answered, "read correctly"));
}

#[test]
fn a_meaning_must_be_understood_and_settles_no_contradiction() {
    let list = "Name,RPO,Protection,Backup interval,DR site\na,1 h,Acme,weekly,Leeds";
    for (value, message) in [
        (("protection", "Acme", "replica in part"), "is no meaning for `Acme`: write `replication`"),
        (("dr-site", "Leeds", "nowhere"), "or a site of the list"),
        (("lag", "soon", "later"), "is no meaning for `soon`"),
        (("rot", "soon", "4 h"), "`--value` has no role `rot`"),
    ] {
        assert_says(&with_values(list, &[value]).unwrap_err(), &[message]);
    }
    let hourly = with_values(list, &[("protection", "Acme", "hourly backup"), ("protection", "Acne", "none")]).unwrap();
    assert_says(&doubts(&hourly).concat(), &["contradicts its row"]);
    assert_warns(&hourly, "no cell that is read has them: `Acne`");
}

#[test]
fn several_dr_sites_are_conditions_until_they_are_confirmed() {
    let list = text("lists/dr-site.csv");
    let open = sheet(&list);
    assert_warns(&open, "`Out of scope`, `Tulsa`");
    assert_says(&doubts(&open).concat(), &["`Out of scope` under `DR site`", "“Tulsa” is a DR site"]);

    let confirmed = with_values(&list, &[("dr-site", "Tulsa", "Tulsa")]).unwrap();
    assert_says(&doubts(&confirmed).concat(), &["`Out of scope`"]);
    assert_omits(&doubts(&confirmed).concat(), &["Tulsa"]);

    // The only DR site may be any remark too.
    let denied = with_values(&list, &[("dr-site", "Out of scope", "none")]).unwrap();
    assert_eq!(Results::of(&denied).recovery("Ledger"), (Missed, f64::INFINITY));
    assert_eq!(doubts(&denied), [": “Tulsa” is a DR site"]);
    assert_warns(&denied, "is each of these a DR site?");
}

#[test]
fn the_dr_site_of_most_rows_is_named_below_the_headline_and_makes_no_pass_amber() {
    let rows = ["a", "b", "c", "d", "e"].map(|name| format!("{name},2 days,1 day,1 h,daily,Swindon\n")).concat();
    let list = format!("Name,RTO,RPO,Recovery,Backup interval,DR site\n{rows}f,2 days,1 day,1 h,daily,Out of scope");
    let open = sheet(&list);
    assert_warns(&open, "is each of these a DR site?");
    let results = Results::of(&open);
    assert_eq!(["a", "f"].map(|name| results.get(name).state.color()), ["green", "amber"]);
    assert!(results.get("a").is_conditional);
    let summary = |imported| Vec::from_iter(answer(&study(imported, ""), false).split_whitespace()).join(" ");
    let text = summary(&open);
    let (shared, table) = text.split_once("APPLICATIONS").unwrap();
    assert_says(shared, &["Guessed for all:", "“Swindon” is a DR site"]);
    assert_says(table, &["Is this right for all applications?"]);

    let confirmed = with_values(&list, &[("dr-site", "Swindon", "Swindon")]).unwrap();
    assert_omits(&summary(&confirmed), &["“Swindon” is a DR site"]);
}

#[test]
fn a_contradiction_within_a_row_is_settled_by_confirming_its_cell() {
    let list = "Name,RPO,Protection,Backup interval\na,1 day,hourly backup,weekly";
    let open = sheet(list);
    assert_says(&doubts(&open).concat(), &["`hourly backup` under `Protection` contradicts its row"]);
    assert_warns(&open, "are these values read correctly?");

    let confirmed = with_values(list, &[("protection", "hourly backup", "hourly backup")]).unwrap();
    assert_eq!(doubts(&confirmed), [""; 0]);
    assert!(!warns(&confirmed, "contradicts"));
    assert_eq!(Results::of(&confirmed).loss("a"), (Missed, 168.0));

    // The meaning itself contradicts the other cell, which is then the one to confirm.
    let changed = ("protection", "hourly backup", "daily backup");
    assert_says(&doubts(&with_values(list, &[changed]).unwrap()).concat(), &["`weekly` under `Backup interval`"]);
    assert_eq!(doubts(&with_values(list, &[changed, ("backup-interval", "weekly", "weekly")]).unwrap()), [""; 0]);
}

#[test]
fn totals_are_among_the_rows_that_were_not_read() {
    let list = "Name,RTO,Users\na,9 h,10\nb,9 h,20\nEveryone,,30\nTotal applications,,";
    let text = answer(&study(&sheet(list), ""), false);
    assert_says(&text, &["Not read: the rows", "“Total applications”", "“Everyone | 30”"]);
}

#[test]
fn a_blank_among_dr_sites_is_none_and_a_question() {
    let open = case("blank-dr-site");
    assert_eq!(Results::of(&open).recovery("Door control"), (Missed, f64::INFINITY));
    assert_warns(&open, "an empty cell (dr-site: no DR site)");
    let answered = with_values(&text("lists/blank-dr-site.csv"), &[("dr-site", "", "South")]).unwrap();
    assert_eq!(Results::of(&answered).recovery("Door control").0, Met);
}

#[test]
fn a_dependency_may_be_an_id() {
    assert_eq!(Results::of(&case("ids")).recovery("Ledger"), (Missed, 6.5));
    assert_warns(
        &sheet("ID,Name,Needs\nX-9,ledger\nX-9,wiki\nX-7,shop,X-9"),
        "`X-9` (needs: a system that is always up)",
    );
}

/// The default output of `run`, on one line.
fn run(list: &str) -> String {
    let folder = temp_dir();
    fs::write(folder.path().join("a.yaml"), sheet(list).scenario).unwrap();
    Vec::from_iter(hadr_in(folder.path(), "run a.yaml").stdout.split_whitespace()).join(" ")
}

#[test]
fn an_unread_column_is_named_under_the_headline() {
    let list = "Name,RTO,Övrigt\na,1 day,ingen\nb,1 day,Umeå";
    assert_eq!(doubts(&sheet(list)), [""; 0]);
    assert_says(&run(list), &["UNPROVEN: If prod is destroyed, 2 of 2", "Not read: the column “Övrigt”."]);
    assert_omits(&try_import(&[list], &[("ignore", "Övrigt")]).unwrap().scenario, &["unread"]);
}

#[test]
fn a_pass_with_an_unconfirmed_dr_site_is_named_among_other_doubts() {
    let late: String = (1..9).map(|row| format!("late {row},{row} min,Acme {row},Hull,team {row}\n")).collect();
    let text = run(&format!("Name,RTO,Protection,DR site,Team\n{late}clock,1 day,backup,ingen,HR"));
    assert_says(&text, &["UNPROVEN (amber) passes, but has a questioned cell: clock."]);
    let rare = sheet("Name,RTO,DR site\na,1 day,ingen\nb,1 day,\nc,1 day,");
    assert_says(&doubts(&rare).concat(), &["`ingen` under `DR site`"]);
    assert_eq!(Results::of(&sheet("Name,RTO,DR site\na,1 day,keiner")).recovery("a"), (Missed, f64::INFINITY));
}

#[test]
fn a_protection_that_contradicts_its_row_takes_the_worse_reading() {
    for (cells, loss) in
        [("keine,,täglich", f64::INFINITY), ("none,,daily", f64::INFINITY), ("backup,5 min,daily", 24.0)]
    {
        let imported = sheet(&format!("Name,RPO,Protection,Lag,Backup interval\na,1 h,{cells}"));
        assert_eq!(Results::of(&imported).loss("a"), (Missed, loss));
        assert_says(&doubts(&imported).concat(), &["under `Protection` contradicts its row"]);
    }
}

#[test]
fn an_unknown_tier_names_the_option_that_sets_it() {
    let notes = sheet("Name,RTO,Tier\na,1 h,1\nb,1 h,hög\nc,1 h,none").notes.join("\n");
    assert_says(&notes, &["`hög` under `Tier` is not a tier", "--value \"tier:hög\""]);
}

#[test]
fn an_untested_target_of_zero_is_stated() {
    let results = Results::of(&sheet("Name,RPO,Site\na,0,SaaS\nb,1 h,Hull\nc,soon,SaaS"));
    assert_eq!(results.get("a").rpo_texts(), ["0 s", "not judged"]);
    assert_eq!(results.get("c").rpo_texts(), ["n/a", "not judged"]);
}

/// The copy that leaves the site is a day or a week old.
#[test]
fn several_schedules_are_a_question_only_if_they_decide() {
    for (rpo, is_asked) in [("4 h", false), ("24 h", true), ("6 days", true), ("7 days", false), ("", false)] {
        for header in ["Backup frequency", "Protection"] {
            let imported = sheet(&format!("Name,RTO,RPO,{header}\na,9 h,{rpo},Daily backup + weekly backup"));
            assert_eq!(warns(&imported, "read correctly?"), is_asked, "{header}, {rpo}");
            assert_eq!(!doubts(&imported).is_empty(), is_asked, "{header}, {rpo}");
        }
    }
}

/// After 90 min, two people fail over ERP and CRM in 1 h, and then one restores Payroll in 3 h.
#[test]
fn each_site_is_lost_unless_one_is_chosen() {
    let list = text("lists/other-site.csv");
    let results = Results::of(&sheet(&list));
    assert_eq!(results.recovery("Intranet"), (Missed, 4.5));
    assert_eq!(["Intranet", "Payroll"].map(|name| results.get(name).site.as_deref()), [Some("South"), Some("North")]);
    assert_eq!(results.recovery("Payroll"), (Met, 5.5));

    let south = Results::of(&losing("south", &list).unwrap());
    assert_eq!(south.recovery("Intranet"), (Missed, 4.5));
    assert_eq!(south.recovery("ERP"), (Met, 0.0));
    assert_says(&losing("Suoth", &list).unwrap_err(), &["no row has the primary site `Suoth`", "`South`"]);

    let waiting = sheet("Name,RTO,Recovery,Site,Needs\ndb,9 h,4 h,York\nhr,9 h,1 h,York\nshop,2 h,,Hull,db");
    assert_eq!(Results::of(&waiting).recovery("shop"), (Missed, 5.5));
}

#[test]
fn the_scenario_keeps_its_choices_for_the_next_import() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), &format!("import a.csv {line}"));
    let list = "Name,Frist,Protection,Site,DR site\na,4 h,007,York,Hull\nb,4 h,Acme,Hull,\nc,4 h,Acme,Hull,York";
    fs::write(folder.path().join("a.csv"), list).unwrap();
    let first = "--column rto=Frist --value protection:007=none --value dr-site:=York --lose Hull";
    hadr(&format!("{first} --value protection:Acme=backup -o old.yaml")).exits(0);
    assert_eq!(hadr("--choices old.yaml").exits(0).stdout, read_text(folder.path().join("old.yaml")));
    let change = "--value protection:Acme=replication";
    assert_eq!(
        hadr(&format!("--choices old.yaml {change}")).exits(0).stdout,
        hadr(&format!("{first} {change}")).stdout
    );
    assert_says(
        &hadr("--choices old.yaml -o old.yaml --force").exits(0).stderr,
        &["edits to that scenario are not kept"],
    );
    assert_says(&hadr("--choices a.csv").exits(2).stderr, &["is no scenario"]);
}

#[test]
fn a_whole_register_raises_few_questions() {
    for (name, applications) in [("hospital", 40), ("manufacturer", 120), ("tier-sheet", 5)] {
        let bytes = fs::read(path(&format!("lists/{name}.xlsx"))).unwrap();
        let imported = import(&[("register.xlsx", &bytes)]).unwrap();
        assert_eq!(imported.imported, applications);
        let on_values = imported.notes.iter().filter(|line| line.ends_with('?')).count();
        let on_columns = usize::from(!imported.unread.is_empty());
        assert!(on_values + on_columns <= 8, "{name}: {:#?}", imported.notes);
    }
}
