//! The till's process is killed at every step of a payment, while its screen stays open.

use domain::ids::TillId;
use sandbox::in_system;
use sandbox::office::until_ok;
use sandbox::process_shop::ProcessShop;
use sandbox::program::free_port;
use sandbox::terminal::MILK;
use sandbox::touch::Tablet;
use till::SagaStep;

const OFFLINE: &str = "Not connected to the till";
const CARD: &str = "Card";
const EXACT_CASH: &str = "89.90";

#[test]
#[ignore = "long; needs Chromium and its driver"]
fn a_till_that_is_killed_at_any_step_charges_once_and_its_screen_comes_back() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let number = TillId(1);
        let counter = shop.counter_with_card(number).await;
        let port = free_port();
        let mut till = shop.touch_till(&counter, port, None).await;
        let tablet = Tablet::switch_on().await;
        let code = shop.screen_command(number, &["pair"]).unwrap();
        tablet.pair(&format!("http://127.0.0.1:{port}/?code={}", code.trim())).await;
        tablet.tap("Anna Ivanova").await;
        tablet.fill_in(&["1111", "5000"]).await;
        tablet.shows("Desk light").await;

        let by_card = SagaStep::ALL.into_iter().filter(|step| *step != SagaStep::Open).map(|step| (step, CARD));
        let in_cash = [SagaStep::Paying, SagaStep::Registered].map(|step| (step, EXACT_CASH));
        let mut documents = vec!["1 OpenShift 0.00".to_owned()];
        let mut charges = Vec::new();
        for (step, tender) in by_card.chain(in_cash) {
            // The open receipt outlives a kill too.
            tablet.scan(MILK).await;
            tablet.shows("Pay 89.90").await;
            till.kill();
            tablet.shows(OFFLINE).await;
            till = shop.touch_till(&counter, port, Some(step)).await;
            tablet.hides(OFFLINE).await;

            tablet.tap_all(&["Pay 89.90", tender]).await;
            until_ok("the kill", async || if till.is_running() { Err(format!("{step:?}")) } else { Ok(()) }).await;
            tablet.shows(OFFLINE).await;
            till = shop.touch_till(&counter, port, None).await;
            tablet.hides(OFFLINE).await;
            if tablet.text().await.contains("may not have reached") {
                tablet.tap("OK").await;
            }
            if step == SagaStep::TerminalAsked {
                // The terminal had not been asked yet, and confirms that.
                tablet.tap_all(&["Pay 89.90", tender]).await;
            }
            tablet.shows("Pay 0.00").await;

            documents.push(format!("{} Sale 89.90", documents.len() + 1));
            charges.extend((tender == CARD).then_some("sale 89.90"));
            assert_eq!(counter.fiscal.documents(), documents, "{step:?}");
            assert_eq!(counter.charges(), charges, "{step:?}");
        }
        shop.hq_has(documents.len() as u64 - 1).await;

        let listed = shop.screen_command(number, &["list"]).unwrap();
        shop.screen_command(number, &["revoke", listed.split(' ').next().unwrap()]).unwrap();
        tablet.shows("Pair this screen").await;
        assert!(shop.screen_command(number, &["revoke", "nobody"]).unwrap_err().message.contains("no screen has"));
        tablet.switch_off().await;
        till.kill();
        shop.verify_journal(number).await;
    });
}
