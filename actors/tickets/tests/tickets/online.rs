//! Buyers pay on real nodes while webhooks, the provider, the line and both servers fail.

mod refunds;
mod restores;

use domain::money::Money;
use emulators::fault::InjectedFault;
use emulators::stripe::checkout::{EmulatedCharge, WebhookMode};
use sandbox::house::*;
use sandbox::online_house::{OnlineBuyer, OnlineHouse, PlacedOrder};
use sandbox::{in_system, until};
use tickets::admission::GateVerdict::{self, Admitted};
use tickets::seats::{SeatMark, SeatState};
use tickets::shop::SHOP;
use tickets::shop::purchase::{Purchase, PurchaseEnding, PurchaseStatus, PurchaseTrouble};
use uuid::Uuid;

const BUYER: &str = "buyer@example.com";

async fn order(online: &OnlineHouse, count: usize) -> PlacedOrder {
    online.buyer(BUYER).order_with(1, &[("count.Adult", &count.to_string())]).await.unwrap()
}

async fn issued(online: &OnlineHouse, id: Uuid) -> Purchase {
    online.purchase_when(id, "it has its tickets", |purchase| purchase.status == PurchaseStatus::Issued).await
}

async fn buy(online: &OnlineHouse, count: usize) -> Purchase {
    let placed = order(online, count).await;
    online.stripe.pay(&placed.checkout_url).await.unwrap();
    issued(online, placed.id).await
}

async fn await_count(online: &OnlineHouse, state: SeatState, count: usize) {
    until(&format!("{count} seats are {state:?}"), async || (online.count(1, state).await == count).then_some(()))
        .await;
}

fn charge(online: &OnlineHouse, id: Uuid) -> EmulatedCharge {
    let mut charges = online.stripe.charges();
    charges.retain(|charge| charge.reference == id.to_string());
    assert_eq!(charges.len(), 1, "one order is charged once");
    charges.remove(0)
}

async fn await_whole_refund(online: &OnlineHouse, id: Uuid) {
    until("all is refunded", async || Some(charge(online, id)).filter(|it| it.refunded() == it.amount)).await;
}

async fn enter(online: &OnlineHouse, purchase: &Purchase, index: usize) -> GateVerdict {
    online.agree().await;
    online.scan(FIRST_GATE, &purchase.tickets[index].issue.as_ref().unwrap().code, false).await
}

#[test]
#[ignore = "slow"]
fn webhooks_that_are_doubled_late_out_of_order_or_lost_end_with_one_charge_and_one_set_of_tickets() {
    in_system(async {
        let mut online = OnlineHouse::open(0, 1).await;
        online.on_sale(RED, 40).await;
        online.stripe.set_webhooks(WebhookMode::Double);
        let mut bought = vec![buy(&online, 2).await];

        online.stripe.set_webhooks(WebhookMode::Hold);
        let late = order(&online, 2).await;
        online.buyer(BUYER).get(&online.stripe.pay(&late.checkout_url).await.unwrap()).await;
        bought.push(issued(&online, late.id).await);
        let reversed = order(&online, 2).await;
        online.stripe.pay_delayed(&reversed.checkout_url).await.unwrap();
        online.stripe.confirm_delayed(&reversed.checkout_url).await.unwrap();
        assert_eq!(online.purchase(reversed.id).await.status, PurchaseStatus::Held);
        online.stripe.reverse_webhooks();
        online.stripe.release_webhooks().await;
        bought.push(issued(&online, reversed.id).await);

        // This buyer closes the browser.
        online.stripe.set_webhooks(WebhookMode::Drop);
        let lost = order(&online, 2).await;
        online.stripe.pay(&lost.checkout_url).await.unwrap();
        online.mailbox.wait(BUYER, 3).await;
        online.pass(1).await;
        bought.push(issued(&online, lost.id).await);

        await_count(&online, SeatState::Sold, 8).await;
        for purchase in &bought {
            let paid: Money = purchase.tickets.iter().map(|it| it.issue.as_ref().unwrap().paid).sum();
            assert_eq!(charge(&online, purchase.id).amount, paid);
            assert_eq!(online.purchase(purchase.id).await.tickets, purchase.tickets);
            assert_eq!(enter(&online, purchase, 1).await, Admitted(None));
        }
        let mut numbers = online.venue(|venue, _| Vec::from_iter(venue.tickets().map(|sold| sold.issue.number))).await;
        numbers.sort_unstable();
        assert_eq!(numbers, Vec::from_iter(1..=8));
        online.mailbox.wait(BUYER, 4).await;
        assert_eq!(online.mailbox.to(BUYER).len(), 4);

        let unheard = order(&online, 2).await;
        online.stripe.pay(&unheard.checkout_url).await.unwrap();
        online.crash_office().await;
        online.pass(15).await;
        assert_eq!(enter(&online, &issued(&online, unheard.id).await, 0).await, Admitted(None));
        online.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_hold_expires_and_a_payment_after_that_gets_the_same_seats_or_others_or_its_money_back() {
    in_system(async {
        let online = OnlineHouse::open(1, 0).await;
        online.on_sale(RED, 120).await;
        let unpaid = order(&online, 2).await;
        online.pass(11).await;
        await_count(&online, SeatState::Paying, 0).await;
        assert!(online.stripe.pay(&unpaid.checkout_url).await.is_err(), "its checkout is closed");

        let same = order(&online, 2).await;
        let moved = order(&online, 2).await;
        let chosen = online.buyer(BUYER).order(1, &[0, 1]).await.unwrap();
        let places = async |id| Vec::from_iter(online.purchase(id).await.tickets.iter().map(|it| it.ticket.grant.seat));
        let same_seats = places(same.id).await;
        let lost_seat = places(moved.id).await[0];
        online.stripe.set_fault(InjectedFault::Offline);
        online.pass(11).await;
        await_count(&online, SeatState::Paying, 0).await;
        online.sell(1, seats(1, [0, lost_seat])).await;

        for placed in [&same, &moved, &chosen] {
            online.stripe.pay(&placed.checkout_url).await.unwrap();
        }
        issued(&online, same.id).await;
        issued(&online, moved.id).await;
        assert_eq!(places(same.id).await, same_seats);
        assert!(!places(moved.id).await.contains(&lost_seat));
        let too_late = PurchaseStatus::Ended(PurchaseEnding::TooLate);
        online.purchase_when(chosen.id, "it is too late", |purchase| purchase.status == too_late).await;
        online.stripe.set_fault(InjectedFault::None);
        until("the shop tries again", async || {
            online.pass(1).await;
            charge(&online, chosen.id).refunds.pop()
        })
        .await;
        await_whole_refund(&online, chosen.id).await;
        await_count(&online, SeatState::Sold, 6).await;
        assert_eq!(online.incidents().await, [""; 0]);
        online.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn without_the_venue_the_shop_sells_only_its_own_seats_and_their_tickets_admit() {
    in_system(async {
        let mut online = OnlineHouse::open(1, 1).await;
        online.on_sale(RED, 40).await;
        let allot =
            online.venue(|venue, now| venue.mark(1, &(0..4).collect(), &SeatMark::Allotted(SHOP), "admin", now));
        allot.await.unwrap();
        let paying = order(&online, 2).await;
        online.set_line(false).await;
        online.stripe.pay(&paying.checkout_url).await.unwrap();
        assert_eq!(enter(&online, &issued(&online, paying.id).await, 0).await, Admitted(None));

        let own = buy(&online, 2).await;
        assert!(own.tickets.iter().all(|bought| bought.ticket.grant.seat < 4));
        assert_eq!(enter(&online, &own, 0).await, Admitted(None));
        let refused = online.buyer(BUYER).order_with(1, &[("count.Adult", "3")]).await.unwrap_err();
        assert_eq!(refused.status, 503);

        online.venue(|venue, now| venue.unmark(1, &(0..4).collect(), "admin", now)).await;
        assert_eq!(online.add(1, seats(1, [0])).await, Err("tickets_seat_taken".into()));
        online.set_line(true).await;
        await_count(&online, SeatState::Allotted, 0).await;
        await_count(&online, SeatState::Sold, 4).await;
        assert_eq!(online.count(1, SeatState::Paying).await, 0);
        assert_eq!(online.incidents().await, [""; 0]);
        online.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_buyer_reads_the_refund_terms_first_sees_which_tickets_are_used_and_hears_of_a_failed_debit() {
    in_system(async {
        let online = OnlineHouse::open(0, 1).await;
        online.on_sale(THEATRE, 40).await;
        let buyer = online.buyer(BUYER);
        let terms = "Refunds: 100 % until 10 days before, 50 % until 5 days before, 30 % until 3 days before.";
        assert!(buyer.get("/shop/S1/1").await.text.contains(terms));
        let purchase = buy(&online, 2).await;
        assert!(online.mailbox.wait(BUYER, 1).await[0].text.contains(terms));

        enter(&online, &purchase, 0).await;
        online.purchase_when(purchase.id, "it is used", |purchase| purchase.tickets[0].standing.is_used).await;
        let page = buyer.get(&format!("/shop/orders/{}", purchase.id)).await.text;
        assert_eq!(["has been used", "name=\"ticket\""].map(|text| page.matches(text).count()), [1, 1]);

        let failing = order(&online, 1).await;
        online.stripe.pay_delayed(&failing.checkout_url).await.unwrap();
        online.stripe.fail_delayed(&failing.checkout_url).await.unwrap();
        assert!(online.mailbox.wait(BUYER, 2).await[1].subject.starts_with("Your payment has failed"));
        online.close().await;
    });
}

#[test]
#[ignore = "needs PostgreSQL"]
fn two_processes_of_the_head_office_sell_mail_and_refund_each_order_once() {
    in_system(async {
        let online = OnlineHouse::open(0, 0).await;
        let second = online.second_office().await;
        online.on_sale(RED, 120).await;
        let buyers =
            [online.buyer(BUYER), OnlineBuyer::new(&format!("http://{}", second.handle().addr()), "S1", BUYER)];
        let orders = buyers.iter().cycle().take(8).map(async |buyer| {
            let placed = buyer.order_with(1, &[("count.Adult", "2")]).await.unwrap();
            let way_back = format!("/shop/orders/{}?paid=1", placed.id);
            tokio::join!(buyer.pay(&placed), buyer.get(&way_back));
            placed.id
        });
        let ids = futures_util::future::join_all(orders).await;
        await_count(&online, SeatState::Sold, 16).await;

        online.venue(|venue, now| venue.cancel_sessions(&[1].into(), "admin", now)).await.unwrap();
        await_count(&online, SeatState::Sold, 0).await;
        for id in ids {
            await_whole_refund(&online, id).await;
            assert_eq!(charge(&online, id).refunds.len(), 1);
        }
        let mails = online.mailbox.wait(BUYER, 24).await;
        for subject in ["Your tickets:", "Your tickets are cancelled:", "Your refund:"] {
            assert_eq!(mails.iter().filter(|mail| mail.subject.starts_with(subject)).count(), 8, "{subject}");
        }
        second.kill().await;
        online.close().await;
    });
}
