//! Five invented registers with the headers of public DR plans, in three languages, and each rule that they need.
//!
//! Their states are model-labelled, by arithmetic: an application is back after its slowest dependency and its own
//! work, or after the time of its latest test, and loses the interval of its copy outside the site.

use super::support::{Results, assert_entry, confirm, doubts, model, path, sheet, unread, values};
use crate::support::{assert_omits, assert_says};
use hadr::import::{Imported, Options};
use hadr::results::Held::Met;
use hadr_results::estate::ApplicationState::{Amber, Green, Red};
use hadr_scenario::model::ServiceName;
use std::collections::BTreeSet;

struct Register {
    file: &'static str,
    /// The true misses that the step makes red.
    red: &'static str,
    /// The rows that miss a target or cannot be judged, and so must not be green.
    never_green: &'static str,
}

const REGISTERS: [Register; 5] = [
    Register {
        file: "county.xlsx",
        red: "Jail Management, Financials, Property Tax, Permits, Elections, Health Clinic EHR",
        never_green: "Utility Billing, GIS, Email, Fleet, Document Imaging",
    },
    Register {
        file: "hopital.xlsx",
        red: "Laboratoire, Prescription, Imagerie PACS, Facturation, Gestion des repas, GMAO",
        never_green: "Stérilisation, Planning du bloc, Messagerie sécurisée",
    },
    Register {
        file: "stadtwerke.csv",
        red: "Marktkommunikation, Kundenportal, Geoinformation, Telefonanlage, Energiehandel, Lagerverwaltung, \
            Störungsannahme",
        never_green: "Zeiterfassung, Zählerfernauslesung, Bewerberportal",
    },
    Register {
        file: "campus.csv",
        red: "Moodle, HR System, Research Storage, Timetabling, Door Access",
        never_green: "Alumni CRM, Library Catalogue, Print Service, Accommodation, Exam Delivery",
    },
    Register {
        file: "pme.xlsx",
        red: "WMS entrepôt, EDI, Trésorerie, GED, MES atelier, CAO",
        never_green: "CRM, Décisionnel, Intranet",
    },
];

fn confirmed(list: &str) -> Imported {
    confirm(&[("a.csv", list.as_bytes())], Options::default())
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_step_gives_no_false_color_and_needs_at_most_two_more_answers() {
    for Register { file, red, never_green } in REGISTERS {
        let bytes = std::fs::read(path(&format!("readings/{file}"))).unwrap();
        let imported = confirm(&[(file, &bytes)], Options::default());
        let results = Results::of(&imported);
        let with_state =
            |state| BTreeSet::from_iter(results.0.iter().filter(|one| one.state == state).map(|one| one.label()));
        assert_eq!(with_state(Red), BTreeSet::from_iter(red.split(", ")), "{file}");
        assert!(with_state(Green).is_disjoint(&never_green.split(", ").collect()), "{file}");
        let model = model(&imported);
        // A question that concerns only red rows needs no answer.
        let is_open = |name: &ServiceName| results.get(&name.0).state != Red;
        let needed = model.design().scenario.doubts.values().filter(|doubt| doubt.of.iter().any(is_open));
        let answers = BTreeSet::from_iter(needed.map(|doubt| &doubt.value));
        assert!(answers.len() + unread(&imported, "columns").len() <= 2, "{file}: {answers:?}");
    }
}

#[test]
fn a_backup_that_stays_in_the_site_is_lost_in_any_language() {
    for header in ["Sauvegarde externalisée", "Copie hors site", "Off-site copy", "Auslagerung", "Copia externa"] {
        let list = format!(
            "Name,RPO,Hébergement,DR site,Backup frequency,{header}\n\
            a,48 h,Lyon,Grenoble,Daily,Oui\nb,48 h,Lyon,Grenoble,Daily,Non"
        );
        let imported = confirmed(&list);
        assert_says(&imported.scenario, &[&format!("[backup-site, {header}]"), "[site, Hébergement]"]);
        let results = Results::of(&imported);
        assert_eq!(["a", "b"].map(|name| results.get(name).state), [Green, Red], "{header}");
    }
}

#[test]
fn the_step_ignores_no_column_that_may_bear_on_recovery() {
    for (header, cell, state) in
        [("Restore caveat", "no keys", Amber), ("Ausser Haus", "Nein", Amber), ("Department", "Sales", Green)]
    {
        let list = format!("Name,RTO,Est. Recovery,Protection,{header}\na,8 h,1 h,backup,{cell}");
        let is_named = sheet(&list).unread.concat().contains(&format!("then: the column `{header}`"));
        assert_eq!((Results::of(&confirmed(&list)).get("a").state, is_named), (state, state == Amber), "{header}");
    }
}

#[test]
fn yes_and_no_are_no_primary_sites() {
    assert_eq!(unread(&sheet("Name,RTO,Site audité\na,8 h,Oui\nb,8 h,Non"), "columns"), ["Site audité"]);
}

/// `a` is back after the delay of 1.5 h and its own 1 h, and `c` after the 72 h of `b` too.
#[test]
fn an_optional_dependency_delays_nothing() {
    let list = "Name,RTO,Recovery\na,4 h,1 h\nb,96 h,72 h\nc,4 h,1 h";
    let needs = "Application,Dépend de,Nature\na,b,Non bloquante\nc,b,Bloquante";
    let results = Results::of(&confirm(&[("a.csv", list.as_bytes()), ("b.csv", needs.as_bytes())], Options::default()));
    assert_eq!((results.recovery("a"), results.recovery("c").1), ((Met, 2.5), 74.5));
}

#[test]
fn usual_protections_are_understood_in_french_and_german() {
    for (written, plain) in [
        ("Secours à chaud", "Hot standby"),
        ("Pas de PRA", "No DR"),
        ("Réplication synchrone, bascule manuelle", "Synchronous replication"),
        ("Réplication synchrone, bascule automatique", "Synchronous replication, automatic failover"),
        ("Synchrone Spiegelung, automatischer Schwenk", "Synchronous replication, automatic failover"),
        ("Actif/actif, réplication synchrone", "Active/active, synchronous replication"),
    ] {
        let [one, other] = [written, plain].map(|text| sheet(&format!("Name,RPO,Protection\na,1 h,\"{text}\"")));
        assert_eq!(values(&one), values(&other), "{written}");
        assert_omits(&doubts(&one).concat(), &["only in part", "unclear"]);
    }
    let measured = sheet("Name,RPO,Protection,Backup frequency,Actual RPO\na,30 min,Secours à chaud,Daily,6 min");
    assert_eq!(Results::of(&measured).loss("a"), (Met, 0.1));
}

#[test]
fn an_achievable_time_is_the_work_and_a_cold_standby_is_restored() {
    let imported = confirmed("Name,RTO,Protection,Erreichbare Wiederanlaufzeit (RTA)\na,2 h,Cold Standby,6 h");
    assert_entry(&imported, "a", &["duration: 6 h"]);
    assert_eq!((doubts(&imported).len(), Results::of(&imported).get("a").state), (0, Red));
}

#[test]
fn a_test_without_a_recovery_has_failed() {
    let imported = sheet("Name,RTO,Recovery,Actual RTO\na,24 h,1 h,Not recovered");
    assert!(doubts(&imported).is_empty() && imported.unread.is_empty());
    let results = Results::of(&imported);
    assert!(results.get("a").has_failed_test() && results.get("a").state == Amber);
}

#[test]
fn no_protection_saves_data_that_stays_in_its_site() {
    for (row, state) in [("Daily,None,On-site", Red), ("Daily,None,", Amber), ("n/a,n/a,n/a", Amber)] {
        let list = format!("Name,RPO,Protection,Backup frequency,DR site,Backup location\na,48 h,Acme,{row}");
        assert_eq!(Results::of(&sheet(&list)).0[0].state, state, "{row}");
    }
}
