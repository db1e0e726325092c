//! A customer at the self-checkout, and an attendant with a badge or a screen of their own.

use messages::v1::machines::ScreenRole;
use sandbox::in_system;
use sandbox::terminal::{BEER, BREAD, MILK};

use super::{APPLE_TILE, TouchShop};

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_customer_pays_by_card_once_the_attendant_has_answered_each_call() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let kiosk = shop.tablet(ScreenRole::SelfCheckout).await;
        let attendant = shop.tablet(ScreenRole::Attendant).await;
        attendant.shows("Free").await;

        // An age check holds up paying, not scanning.
        kiosk.scan(BEER).await;
        kiosk.shows("We need to check your age").await;
        kiosk.scan(MILK).await;
        kiosk.shows("Pay 188.90").await;
        kiosk.tap_all(&["Favourites", APPLE_TILE]).await;
        kiosk.shows("Pay 253.85").await;
        kiosk.browser.holds("document.querySelector('.go').disabled").await;

        // Keys that open the cashier's menu or take cash on a till do nothing here.
        kiosk.press(["+", "F12", "F9"].map(String::from)).await;

        attendant.browser.key_in("#operator", "2").await;
        attendant.browser.key_in("#pin", "0000").await;
        attendant.tap("Is 18 or older").await;
        attendant.shows("The PIN is wrong").await;
        attendant.browser.retype("#pin", "2222").await;
        attendant.tap("Is 18 or older").await;
        kiosk.hides("We need to check your age").await;

        kiosk.tap("Remove Milk").await;
        attendant.shows("The customer wants to remove Milk").await;
        kiosk.scan("card-of-pavel").await;
        kiosk.tap("Pay 163.95").await;
        kiosk.shows("You have paid").await;
        assert_eq!(shop.charges(), ["163.95"]);

        shop.shop.run(r#"{"do":"device","device":"terminal","fault":"declined"}"#).await;
        kiosk.scan(BREAD).await;
        kiosk.tap("Pay 45.50").await;
        kiosk.shows("Try again with another card").await;
        kiosk.tap_all(&["OK", "Other goods"]).await;
        kiosk.shows("Vest").await;
        kiosk.tap("Back").await;
        kiosk.tap("Українська").await;
        kiosk.hides("Scan your next item").await;
        kiosk.tap_all(&["English", "Help", "Staff"]).await;
        kiosk.fill_in(&["1", "1111"]).await;
        kiosk.tap_all(&["Cancel sale", "Yes"]).await;
        kiosk.shows("A supervisor must allow this").await;
        kiosk.scan("card-of-pavel").await;
        kiosk.shows("is cancelled").await;
        kiosk.tap("Back to self-checkout").await;
        kiosk.shows("Scan your first item").await;
        attendant.switch_off().await;
        kiosk.switch_off().await;
        shop.close().await;
    });
}
