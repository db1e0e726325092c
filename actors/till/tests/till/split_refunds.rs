//! Refunds of a sale that several tenders paid.

use domain::ids::ReceiptId;
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::rounding::RoundingDirection;
use domain::tender::TenderKind::{Card, Cash, Gift, Qr};
use domain::tender::Wallet;
use emulators::fault::InjectedFault;
use messages::v1::receipt::{FoundReceipt, Receipt, ReceiptTender};
use messages::v1::settings::CashRules;
use messages::v1::till::{TillCommand, WholeReceipt};

use crate::accounts::{GIFT, balance, gift, settle, with_accounts};
use crate::agreement::agree;
use crate::shop::accounts::ROUBLES;
use crate::shop::{Above, Counter, TillRig, back, closed, money, pay, tenders};

/// Three coffees at 349.00: 500.00 by card, the rest in cash.
async fn mixed_sale(counter: &Counter) -> Receipt {
    counter.sell("3", "COFFEE").await;
    counter.give(pay(Card, "500.00")).await;
    closed(counter.cash("1000.00").await)
}

async fn one_back(counter: &Counter, of: ReceiptId) -> String {
    tenders(&closed(counter.give(back(of, &[(1, "1")], Card)).await).tenders)
}

#[test]
fn a_rounded_sale_goes_back_to_the_card_first_as_planned() {
    let shop = TillRig::staffed();
    shop.set(&CashRules { round_to: money("5.00"), round: RoundingDirection::Up, ..CashRules::default() });
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        let of = mixed_sale(counter).await.uid;
        let commits = counter.commits().await;
        let plan = counter.give(TillCommand::PlanReturn { of, lines: Vec::new() }).await.refund.expect("a plan");
        assert_eq!((tenders(&plan).as_str(), counter.commits().await), ("card 500.00, cash 550.00", commits));
        assert_eq!(tenders(&closed(counter.give(back(of, &[], Card)).await).tenders), tenders(&plan));
        agree(&shop, counter).await;
    });
}

#[test]
fn partial_returns_give_each_card_at_most_what_it_paid() {
    let shop = TillRig::staffed();
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.sell("3", "COFFEE").await;
        for (kind, amount) in [(Cash, "247.00"), (Card, "200.00"), (Qr, "300.00")] {
            counter.give(pay(kind, amount)).await;
        }
        let of = closed(counter.give(pay(Card, "300.00")).await).uid;
        assert_eq!(one_back(counter, of).await, "card 200.00, card 149.00");
        assert_eq!(one_back(counter, of).await, "card 151.00, qr 198.00");
        assert_eq!(one_back(counter, of).await, "qr 102.00, cash 247.00");
        let charges = shop.card.charges();
        for paid in &charges[..2] {
            let refunds = charges.iter().filter(|charge| charge.of.as_ref() == Some(&paid.reference));
            assert_eq!(refunds.map(|refund| refund.amount).sum::<Money>(), paid.amount);
        }
        agree(&shop, counter).await;
    });
}

#[test]
fn amounts_entered_by_hand_obey_what_is_left() {
    let shop = TillRig::staffed();
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "1000.00").await;
        let of = mixed_sale(counter).await.uid;
        closed(counter.give(back(of, &[(1, "1")], Cash)).await);
        assert_eq!(counter.lacks(back(of, &[(1, "1")], Cash)).await, "refund_in_cash");
        let kind = ReceiptKind::Return;
        let tenders = vec![ReceiptTender::new(Card, money("349.00")); 2];
        let whole = WholeReceipt { kind, lines: Vec::new(), tenders, of: Some(of), operator: None, customer: None };
        assert_eq!(counter.refused(TillCommand::Whole(whole)).await, "put_back_too_much");
        shop.card.set_fault(InjectedFault::Refuse(5));
        assert_eq!(counter.refused(back(of, &[], Card)).await, "terminal");
        shop.card.set_fault(InjectedFault::None);
        counter.give(pay(Card, "400.00")).await;
        assert_eq!(counter.refused(pay(Card, "100.01")).await, "put_back_too_much");
        assert_eq!(counter.refused(pay(Qr, "1.00")).await, "put_back_too_much");
        assert_eq!(one_back(counter, of).await, "card 400.00, card 100.00, cash 198.00");
        agree(&shop, counter).await;
    });
}

#[test]
fn refunds_of_other_tills_count() {
    let (found, earlier) = TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        let of = mixed_sale(counter).await.uid;
        let earlier = closed(counter.give(back(of, &[(1, "1")], Cash)).await);
        (*counter.give(TillCommand::FindSale { text: of.to_string() }).await.found.expect("the sale"), earlier)
    });
    let mut shop = TillRig::new();
    let upstream = Above::default();
    let of = found.receipt.uid;
    upstream.knows().sales.push(found);
    shop.upstream = Some(upstream.clone());
    shop.run(async |counter| {
        counter.open_shift("1000.00").await;
        let plan = TillCommand::PlanReturn { of, lines: Vec::new() };
        let unread = counter.give(plan.clone()).await.refund.expect("a plan");
        assert_eq!(tenders(&unread), "card 151.00, cash 547.00", "the unread return may have gone to the card");
        upstream.knows().sales.push(FoundReceipt { receipt: earlier, returned: Vec::new() });
        assert_eq!(tenders(&counter.give(plan).await.refund.expect("a plan")), "card 500.00, cash 198.00");
    });
}

#[test]
fn a_gift_card_gets_its_part_before_cash() {
    let shop = with_accounts(TillRig::staffed());
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.sell("1", "COFFEE").await;
        for part in [gift("60.00"), gift("40.00"), pay(Card, "200.00")] {
            counter.give(part).await;
        }
        let of = closed(counter.cash("50.00").await).uid;
        assert_eq!(one_back(counter, of).await, "card 200.00, gift 40.00, gift 60.00, cash 49.00");
        settle(&shop, counter).await;
        assert_eq!(balance(&shop, GIFT, Wallet::Gift, ROUBLES), money("1000.00"));
    });
}

#[test]
fn a_scan_picks_the_sold_line() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        let of = counter.sale(&[("2", "MILK"), ("1.2", "APPLE"), ("0.475", "APPLE")], "500.00").await.uid;
        let pick = |data: &str| TillCommand::PickReturn { of, data: data.to_owned() };
        for (data, line, part) in [("4600000000015", 1, "1"), ("123", 2, "1.2"), ("2200123004758", 3, "0.475")] {
            let first = counter.give(pick(data)).await.picked.expect("lines")[0];
            assert_eq!((first.line, first.quantity), (line, crate::shop::quantity(part)), "{data}");
        }
        assert_eq!(counter.refused(pick("COFFEE")).await, "not_on_receipt");
        counter.give(back(of, &[(1, "2")], Cash)).await;
        assert_eq!(counter.refused(pick("MILK")).await, "not_on_receipt");
    });
}

#[test]
fn a_replayed_return_refunds_every_payment_of_a_gift_card() {
    let shop = with_accounts(TillRig::new());
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sell("1", "COFFEE").await;
        counter.give(gift("300.00")).await;
        let of = Some(closed(counter.give(gift("49.00")).await).uid);
        let kind = ReceiptKind::Return;
        let refund = vec![ReceiptTender::new(Gift, money("349.00"))];
        let whole = WholeReceipt { kind, lines: Vec::new(), tenders: refund, of, operator: None, customer: None };
        assert_eq!(tenders(&closed(counter.give(TillCommand::Whole(whole)).await).tenders), "gift 49.00, gift 300.00");
        settle(&shop, counter).await;
        assert_eq!(balance(&shop, GIFT, Wallet::Gift, ROUBLES), money("1000.00"));
    });
}
