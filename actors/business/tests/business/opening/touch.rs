//! The first run ends at a touch till, and one machine then serves a second.

use sandbox::in_system;
use sandbox::touch::Tablet;

use super::shop::{NewShop, PIN};

async fn sell_a_tile(tablet: &Tablet, receipt: &str) {
    tablet.tap(".people .choice").await;
    tablet.fill_in(&[PIN, "50"]).await;
    tablet.tap_all(&["Tea", "Pay £2.40", "£5.00"]).await;
    tablet.shows(&format!("Receipt {receipt} Give change £2.60")).await;
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_shop_opens_with_one_machine_and_tablets() {
    in_system(async {
        let shop = NewShop::claim().await;
        let browser = &shop.browser;
        shop.choose_country("GB", "GBP").await;
        browser.key_in("[name=name]", "Corner Shop").await;
        browser.click("#next").await;
        shop.import_goods("code,name,price,vat\n1,Tea,2.40,0\n", "Tea").await;
        let roll = shop.finish_with_printer().await;

        let tablet = Tablet::switch_on().await;
        let door = browser.value("document.querySelector('.actions .primary').href").await;
        browser.go(door.as_str().expect("an address")).await;
        tablet.pair(browser.value("location.href").await.as_str().expect("an address")).await;
        sell_a_tile(&tablet, "S0001/1-1").await;
        roll.take_with("£2.40").await;

        browser.go(&format!("{}/business/stores/add-till", shop.at)).await;
        browser.click("[name=machine] option[value=store-server]").await;
        browser.click("dialog .primary").await;
        browser.holds("document.querySelector('#screens') !== null").await;
        let may_pair = "document.querySelector('[value=pair]') !== null";
        sandbox::until("the new till's report", async || {
            browser.go(&format!("{}/business/till?store=S0001&till=2", shop.at)).await;
            (browser.value(may_pair).await == true).then_some(())
        })
        .await;
        browser.click("[value=pair]").await;
        browser.text("#screens .code").await;
        tablet.pair(browser.value("document.querySelector('#screens a').href").await.as_str().expect("a link")).await;
        sell_a_tile(&tablet, "S0001/2-1").await;
        shop.reports("sales --by till", &["S0001/1,1,2.40", "S0001/2,1,2.40"]).await;

        sandbox::until("the paired screen on the page", async || {
            browser.go(&format!("{}/business/till?store=S0001&till=2", shop.at)).await;
            (browser.value("document.querySelector('[value=unpair]') !== null").await == true).then_some(())
        })
        .await;
        browser.click("[value=unpair]").await;
        tablet.shows("Pair this screen").await;
        tablet.switch_off().await;
        shop.close().await;
    });
}
