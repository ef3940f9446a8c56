//! A caller of `hadr::Live`, which 0.7 offered without documenting it.

use hadr::scenario::Setting;
use hadr::{Error, Live, Study};
use serde_json::Value;

const POOL: &[u8] = b"
hadr: 1
services: {web: {instances: 2, capacity_each: 100 users}}
users: {staff: {count: 60, enter: web}}
what_if: {larger: {services: {web: {instances: 3}}}}
";

#[test]
fn every_method_of_live_still_works() -> Result<(), Error> {
    let live: Live = Live::open("pool.yaml", POOL, &[])?;
    let setting: Setting = "users.staff.count=80".parse().expect("a setting");
    let larger: Live = live.select("larger", &[setting])?;
    assert_eq!(live.digest(), live.select("", &[])?.digest());
    assert_ne!(live.digest(), larger.digest());
    assert_eq!(
        larger.command("instance web/1"),
        r#"hadr run pool.yaml --variant larger -P users.staff.count=80 --timeline "instance web/1""#
    );
    let controls: Value = live.controls();
    assert!(controls.to_string().contains("services.web.instances"), "{controls}");

    let report = Study::new(larger.model()).trials(0).without_annual_estimate().run()?;
    assert_eq!(report.failure("instance web/1")?.peak_load("web"), Some(40.0));
    let document: Value = Live::document(&report).expect("there are failures");
    assert!(document["designs"][0]["failures"].to_string().contains("instance web/1"));
    let (page, policy): (String, String) = Live::page();
    assert!(page.contains("<script>") && policy.contains("script-src"));
    Ok(())
}
