//! A PASS says what it leaves out, and no design wins by that.

use crate::support::{MustReplace, assert_says, model, study_mean_times};
use hadr::results::{Held, Verdict};
use hadr::{Inquiry, Model, Parameter, Report, Study};

const ONE_SITE: &str = "hadr: 1
places: {dc: {}}
assume: {site: {mtbf: 5 years, mttr: 2 days}}
services: {web: {in: dc, instances: 2, cost_each: $100/month}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 1 h}}
";
const OFF_SITE: &str =
    "what_if: {off-site: {places: {vault: {}}, services: {web: {backups: {n: {every: 1 day, in: vault}}}}}}";

fn study(model: &Model) -> Study<'_> {
    Study::new(model).trials(0).without_annual_estimate()
}

fn winner(report: &Report) -> Option<&str> {
    report.comparison.as_ref().unwrap().cheapest_passing().map(|design| &*design.title)
}

#[test]
fn a_pass_notes_the_only_site_however_it_gets_its_rate() {
    let by_default = ONE_SITE.must_replace("assume:", "#");
    let queued = ONE_SITE
        .must_replace("rto:", "delay:")
        .must_replace("count: 100", "rate: 1 jobs/s, backlog: {drain: 9 jobs/s}");
    for (text, lasts) in [(ONE_SITE, "2 days"), (&by_default, "14 h"), (&queued, "2 days")] {
        let note = study_mean_times(&model(text)).objectives.remove(0).note.unwrap();
        assert_eq!(note, format!("not covered: an outage of the only site, dc, which lasts {lasts}"));
    }
}

/// The 95th percentile of an exponential repair is three times its mean.
#[test]
fn an_objective_that_names_site_judges_the_only_one() {
    let text = "hadr: 1
places: {east: {afr: 2%, mttr: 8 h}, west: {}}
services: {web: {in: east, instances: 2}}
users: {customers: {count: 1000, enter: web}}
objectives: {any: {rto: 1 h}, back: {rto: {at_most: 2 days, after: site}}, fast: {rto: {at_most: 1 h, after: site}}}";
    for text in [text, &text.must_replace(", west: {}", "")] {
        let verdicts = Study::new(&model(text)).without_annual_estimate().run().unwrap().objectives;
        let [any, back, fast] = &verdicts[..] else { panic!("{verdicts:?}") };
        assert_eq!([any.verdict, back.verdict, fast.verdict], [Held::Met, Held::Met, Held::Missed]);
        assert_says(any.note.as_ref().unwrap(), &["not covered: an outage of the only site"]);
        assert_eq!((&back.note, (back.failures[0].mean_times / 3600.0).round()), (&None, 8.0));
    }
}

/// The site fails just before the repair of the server ends. Without the site, the worst pair is two repairs of the server.
#[test]
fn only_an_objective_on_pairs_that_names_site_combines_the_only_one() {
    let text = "hadr: 1
places: {dc: {mttr: 8 h}}
services: {web: {mttr: 3 h}}
users: {staff: {count: 10, enter: web}}
objectives: {any: {rto: 1 day, failures: 2}, named: {rto: 1 day, after: instance, then: site}}";
    let verdicts = study_mean_times(&model(text)).objectives;
    assert_eq!(verdicts.iter().map(|verdict| (verdict.value / 3600.0).round()).collect::<Vec<_>>(), [6.0, 11.0]);
}

#[test]
fn a_place_that_nothing_refers_to_changes_no_verdict() {
    let objectives =
        ["site", "zone", "link", "disaster"].map(|kind| format!("{kind}: {{rto: {{at_most: 1 h, after: {kind}}}}}, "));
    let text = ONE_SITE
        .must_replace("back:", &(objectives.concat() + "kept: {rpo: {at_most: 1 h, of: saas, after: disaster}}, back:"))
        .must_replace("services: {", "services: {saas: {sla: 99.9%}, ");
    // The remedy in a reason may propose the new place.
    let verdicts = |text: &str| Vec::from_iter(study_mean_times(&model(text)).objectives.iter().map(Verdict::brief));
    for places in ["{dc: {}, spare: {zones: 2}}", "{annex: {}, dc: {}}"] {
        assert_eq!(verdicts(&text.must_replace("{dc: {}}", places)), verdicts(&text), "{places}");
    }
}

#[test]
fn the_only_site_is_judged_beside_a_design_with_two() {
    let both = model(&format!("{ONE_SITE}{OFF_SITE}"));
    let compared = study(&both.variant("off-site").unwrap()).compare(&[model(ONE_SITE)]).unwrap();
    for report in [study(&both).run().unwrap(), compared] {
        assert_eq!(winner(&report), None);
        for design in report.comparison.unwrap().designs {
            let verdict = &design.scorecard.unwrap().objectives[0];
            assert_eq!((verdict.verdict, (verdict.value / 3600.0).round()), (Held::Missed, 48.0));
            assert_eq!(design.single_points, ["dc"]);
        }
    }
    let search = study(&both).optimize(&[Parameter::new("services.web.instances", [2, 3])]).unwrap();
    assert_eq!(search.optimization.unwrap().best, None);
}

#[test]
fn giving_up_the_second_site_is_no_fix() {
    let text = ONE_SITE
        .must_replace("{dc: {}}", "[dc, vault]")
        .must_replace("instances: 2", "instances: 2, backups: {n: {every: 1 day, in: vault}}");
    let model = model(&(text + "what_if: {local: {services: {web: {backups: {n: {in: dc}}}}}}"));
    let explained = study(&model).explain(&Inquiry::default()).unwrap().objectives.remove(0);
    assert!(explained.searched && explained.fixes.iter().all(|fix| fix.variant.is_none()));
    assert_eq!(winner(&study(&model).sweep("services.web.backups.n.in", ["vault", "dc"]).unwrap()), None);
}

#[test]
fn no_design_wins_because_nothing_destroys_its_data() {
    let text = "hadr: 1
places: {dc: {failures: {fire: {afr: 1%, mttr: 9 days, destroys: true}}}, colo: {}, vault: {}}
services: {db: {in: dc, backups: {n: {every: 1 day, in: vault}}}}
users: {staff: {count: 10, enter: db}}
objectives: {kept: {rpo: {at_most: 4 h, accepts: untested_backups}}}
what_if:
  moved: {services: {db: {in: colo}}}
";
    let moved = model(text);
    let report = study(&moved).run().unwrap();
    assert_eq!(winner(&report), None);
    assert_says(&hadr::view::recommendation(&report).join(" "), &["only others are judged on site destruction: moved"]);
    assert_eq!(study(&moved).optimize(&[]).unwrap().optimization.unwrap().best, None);
    let explained = study(&moved).explain(&Inquiry::default()).unwrap().objectives.remove(0);
    assert!(explained.fixes.iter().all(|fix| fix.variant.is_none()));

    // This one would meet its RPO after a fire too.
    let hourly = model(&text.must_replace("in: colo", "in: colo, backups: {n: {every: 1 h}}"));
    assert_eq!(winner(&study(&hourly).run().unwrap()), Some("moved"));
}
