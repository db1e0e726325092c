//! A cashier adds a customer and finds them again, by taps alone.

use messages::v1::machines::ScreenRole;
use sandbox::in_system;
use sandbox::terminal::MILK;

use super::TouchShop;

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_customer_is_added_at_the_till_and_found_by_a_few_letters() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let tablet = shop.tablet(ScreenRole::Till).await;
        tablet.scan(MILK).await;
        tablet.tap("Add a customer").await;
        tablet.key_in("tom").await;
        tablet.shows("Nobody was found").await;
        tablet.tap("New customer").await;
        tablet.fill_in(&[" hill", "07700900123"]).await;
        tablet.shows("is on this sale").await;
        tablet.tap_all(&[".go", ".quick .btn:last-child"]).await;
        tablet.shows("Give change").await;

        tablet.scan(MILK).await;
        tablet.tap("Add a customer").await;
        tablet.key_in("hi").await;
        tablet.tap(".customers button").await;
        tablet.tap_all(&[".go", ".quick .btn:last-child"]).await;
        tablet.shows("Give change").await;
        let customers = Vec::from_iter(shop.closed_receipts().await.into_iter().map(|receipt| receipt.customer));
        assert!(customers[0] == customers[1] && customers[0].as_deref().is_some_and(domain::customer::is_id));
        tablet.switch_off().await;
        shop.close().await;
    });
}
