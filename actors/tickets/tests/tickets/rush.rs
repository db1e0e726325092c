//! A rush on the online shop while tills sell too. The driver checks seats, charges, receipts and mails.

use emulators::stripe::checkout::WebhookMode;
use sandbox::in_system;
use sandbox::online_house::OnlineHouse;
use sandbox::ticket_rush::TicketRush;

const TILLS: u32 = 2;

fn sell_out(seats: u32, webhooks: WebhookMode) {
    in_system(async {
        let house = OnlineHouse::open(TILLS, 0).await;
        house.stripe.set_webhooks(webhooks);
        let figures = TicketRush { seats, tills: TILLS, loads_plan: true }.run(&house).await;
        assert_eq!(figures.waits.len() + figures.sold_at_tills, seats as usize);
        println!("{:?}", sandbox::ticket_rush::RushFigures { waits: Vec::new(), ..figures });
        house.close().await;
    });
}

#[test]
fn a_hundred_buyers_for_fifty_seats_with_every_webhook_doubled() {
    let seats = std::env::var("RUSH_SEATS").map_or(50, |seats| seats.parse().unwrap());
    sell_out(seats, WebhookMode::Double);
}
