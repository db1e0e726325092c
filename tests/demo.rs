//! The simulated customers of the demo.

use std::time::Duration;

use demo::market::Market;
use demo::shopper::{self, DemoPace, Footfall};
use domain::ids::{StoreId, TillId};
use sandbox::{check_and, eventually};

#[test]
fn a_demo_that_is_started_again_days_later_opens_a_new_shift() {
    check_and(r#"{"do":"settle","at":"2026-06-03T09:00:00+03:00"}"#, async |chain| {
        let chain = &*chain;
        let store = StoreId::new("S1").unwrap();
        let shopper = actix::spawn(shopper::work(
            chain.commands(&store, TillId(1)).unwrap(),
            1,
            DemoPace(100),
            Footfall::Steady,
            Market::Generic,
        ));
        eventually("the second shift", Duration::from_secs(60), async || {
            chain.view(&store, TillId(1)).await.ok()?.shift.filter(|number| *number == 2)
        })
        .await;
        shopper.abort();
    });
}

#[test]
#[ignore = "slow"]
fn the_venue_sells_tickets_and_admits_guests() {
    let folder = tempfile::tempdir().unwrap();
    let mut demo = std::process::Command::new(sandbox::program::binary("store-node"));
    demo.args(["demo", "--product", "show", "--for", "10s", "--listen", "127.0.0.1:0"]).env("TMPDIR", folder.path());
    let ended = demo.output().unwrap();
    let said = String::from_utf8_lossy(&ended.stdout);
    assert!(ended.status.success() && said.contains("The head office agrees"), "{said}");
    assert!(said.contains("The gate admitted") && !said.contains("Tickets: 0,"), "{said}");
}

#[test]
#[ignore = "slow"]
fn a_new_demo_is_british_and_goes_on_so() {
    let folder = tempfile::tempdir().unwrap();
    for _ in 0..2 {
        let mut demo = std::process::Command::new(sandbox::program::binary("store-node"));
        demo.args(["demo", "--scheme", "general", "--for", "3s", "--listen", "127.0.0.1:0"])
            .env("TMPDIR", folder.path());
        let ended = demo.output().unwrap();
        let said = String::from_utf8_lossy(&ended.stdout);
        assert!(ended.status.success() && said.contains("The head office agrees"), "{said}");
    }
    let mut report = std::process::Command::new(sandbox::program::binary("hq-node"));
    report.args(["report", "stock_margin", "--format", "csv", "--data"]);
    let sales = report.arg(folder.path().join("openstore-demo-general")).output().unwrap();
    let sales = String::from_utf8_lossy(&sales.stdout);
    assert!(sales.contains("Mature Cheddar") && !sales.contains("Kefir"), "{sales}");
}

#[test]
#[ignore = "long"]
fn a_country_has_its_own_devices_and_its_books_agree() {
    let folder = tempfile::tempdir().unwrap();
    let mut demo = std::process::Command::new(sandbox::program::binary("store-node"));
    demo.args(["demo", "--country", "ua", "--for", "10s", "--listen", "127.0.0.1:0"]).env("TMPDIR", folder.path());
    let ended = demo.output().unwrap();
    let said = String::from_utf8_lossy(&ended.stdout);
    assert!(ended.status.success() && said.contains("The head office agrees"), "{said}");
    let registrar = folder.path().join("openstore-demo-UA/S0001/till-1/fiscal-device.checkbox.jsonl");
    assert!(std::fs::read_to_string(registrar).unwrap().contains("SHIFT_OPEN"));
}
