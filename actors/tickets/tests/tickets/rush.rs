//! A small rush on the online shop, whose driver checks seats, charges, receipts and mails. The bench `rush` is larger.

use emulators::stripe::checkout::WebhookMode;
use sandbox::in_system;
use sandbox::online_house::OnlineHouse;
use sandbox::ticket_rush::TicketRush;

#[test]
#[ignore = "slow"]
fn a_hundred_buyers_and_two_tills_share_fifty_seats_with_every_webhook_doubled() {
    in_system(async {
        let rush = TicketRush { seats: 50, tills: 2, loads_plan: true };
        let house = OnlineHouse::open(rush.tills, 0).await;
        house.stripe.set_webhooks(WebhookMode::Double);
        let figures = rush.run(&house).await;
        assert_eq!(figures.waits.len() + figures.sold_at_tills, 50);
        house.close().await;
    });
}
