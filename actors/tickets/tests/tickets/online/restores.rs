//! Either server goes back to a backup, with its trail or without.

use super::*;

#[test]
#[ignore = "slow"]
fn a_restore_of_either_server_loses_no_sale_and_honours_a_payment_that_was_under_way() {
    in_system(async {
        let mut online = OnlineHouse::open(0, 1).await;
        online.on_sale(RED, 40).await;
        for backup in [online.back_up_office().await, online.back_up_venue().await] {
            let sold_before = online.count(1, SeatState::Sold).await;
            let sold = buy(&online, 2).await;
            let paying = order(&online, 2).await;
            online.restore(&backup).await;
            online.stripe.pay(&paying.checkout_url).await.unwrap();
            let honoured = issued(&online, paying.id).await;
            assert_eq!(online.purchase(sold.id).await.tickets, sold.tickets);
            await_count(&online, SeatState::Sold, sold_before + 4).await;
            assert_eq!(enter(&online, &sold, 0).await, Admitted(None));
            assert_eq!(enter(&online, &honoured, 0).await, Admitted(None));
            online.mirrored().await;
        }
        assert_eq!(online.incidents().await, [""; 0]);
        online.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn without_its_trail_the_head_office_gets_sales_from_the_venue_and_other_payments_from_the_provider() {
    in_system(async {
        let mut online = OnlineHouse::open(0, 0).await;
        online.on_sale(RED, 40).await;
        let backup = online.back_up_office().await;
        let database = online.office_database().clone();
        let sold = buy(&online, 2).await;
        let unheard = order(&online, 1).await;
        await_count(&online, SeatState::Sold, 2).await;
        online.stripe.set_webhooks(WebhookMode::Drop);
        online.stripe.pay(&unheard.checkout_url).await.unwrap();
        online.set_line(false).await;
        db::scratch::run(&database.writer, "DELETE FROM trail_action", []).await.unwrap();
        let kept = online.chain.store(&online.store).unwrap().database.clone();
        db::scratch::run(&kept.writer, "DELETE FROM trail_batch", []).await.unwrap();

        online.restore(&backup).await;
        online.set_line(true).await;
        assert_eq!(issued(&online, sold.id).await.tickets, sold.tickets);
        await_count(&online, SeatState::Paying, 0).await;
        let stray = Uuid::new_v5(&unheard.id, charge(&online, unheard.id).payment.as_bytes());
        online.purchase_when(stray, "people are told", |it| it.trouble == Some(PurchaseTrouble::UnknownPayment)).await;
        online.close().await;
    });
}
