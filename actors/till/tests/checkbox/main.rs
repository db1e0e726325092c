//! The real till with Ukraine's software registrar Checkbox, whose emulator keeps what it was sent.

use std::time::Duration;

use devices::fiscal::checkbox::Edition;
use domain::receipt::fiscal::Buyer;
use domain::tender::TenderKind;
use emulators::checkbox::CheckboxKind::{self, Return, Sell, ServiceIn, ServiceOut, ShiftOpen, ZReport};
use messages::v1::document::CashKind;
use messages::v1::receipt::Receipt;
use messages::v1::till::TillCommand;
use serde::Deserialize;

use commands::{back, close_shift, closed, money, number, pay, percent, sell, sign_on};
use grocer::{Counter, Grocer};
use line::Loss;

#[expect(dead_code, reason = "the till's other tests use the rest")]
#[path = "../till/shop/commands.rs"]
mod commands;
mod grocer;
#[path = "../../../../devices/emulators/tests/checkbox/line.rs"]
mod line;

#[derive(Debug, PartialEq, Deserialize)]
struct SentGood {
    tax: Vec<u32>,
    uktzed: String,
    barcode: String,
}

fn open_shift() -> TillCommand {
    TillCommand::OpenShift { operator: number("7"), pin: "1234".to_owned(), float: money("500.00") }
}

fn pickup(amount: &str) -> TillCommand {
    TillCommand::MoveCash { kind: CashKind::Pickup, amount: money(amount), reason: "safe".to_owned() }
}

async fn sell_bread(counter: &Counter) -> Receipt {
    counter.give(sell("1", "BREAD")).await;
    closed(counter.give(pay(TenderKind::Cash, "50.00")).await)
}

fn kinds(grocer: &Grocer) -> Vec<CheckboxKind> {
    grocer.service.documents().iter().map(|document| document.kind).collect()
}

async fn until_printed(grocer: &Grocer, text: &str) {
    let look = async || {
        let paper = grocer.printer.paper().join("\n");
        if paper.contains(text) { Ok(()) } else { Err(paper) }
    };
    harness::eventually(text, Duration::from_secs(20), Duration::ZERO, look).await;
}

#[test]
fn a_trading_day_with_an_hour_offline_and_a_restart() {
    let grocer = Grocer::new(Edition::Cloud);
    let mut receipts = Vec::new();
    grocer.run(async |counter| {
        counter.give(open_shift()).await;
        counter.give(sell("2", "BREAD")).await;
        counter.give(percent(Some(1), 500)).await;
        counter.give(sell("1", "BEER")).await;
        counter
            .give(TillCommand::NameBuyer(Buyer { contact: "olena@example.com".to_owned(), ..Buyer::default() }))
            .await;
        let sale = closed(counter.give(pay(TenderKind::Card, "99.00")).await);
        until_printed(&grocer, "[QR: https://cabinet.tax.gov.ua/cashregs/check?id=9999").await;
        let returned = closed(counter.give(back(sale.uid, &[(2, "1")], TenderKind::Card)).await);
        receipts.extend([sale, returned]);

        grocer.line.set_cut(true);
        for _ in 0..3 {
            receipts.push(sell_bread(counter).await);
            grocer.later(10);
        }
        until_printed(&grocer, "ОФЛАЙН").await;
    });
    grocer.run(async |counter| {
        counter.give(sign_on("7", "1234")).await;
        for _ in 0..3 {
            receipts.push(sell_bread(counter).await);
            grocer.later(10);
        }
        counter.give(pickup("80.00")).await;
        counter.give(TillCommand::ReportX).await;
        assert_eq!(kinds(&grocer), [ShiftOpen, ServiceIn, Sell, Return]);

        grocer.line.set_cut(false);
        grocer.later(2);
        receipts.push(sell_bread(counter).await);
        counter.give(close_shift("630.00")).await;
        let shift = counter.closed_shift().await;
        let counted = shift.devices.expect("the devices' totals");
        assert_eq!((shift.over_short, counted.fiscal, counted.strays), (money("0"), Some(money("267.00")), Vec::new()));
        assert_eq!(counted.terminals, [(TenderKind::Card, Some(money("57.00")))]);
    });

    let offline = [Sell, Sell, Sell, Sell, Sell, Sell, ServiceOut];
    assert_eq!(kinds(&grocer), [&[ShiftOpen, ServiceIn, Sell, Return][..], &offline, &[Sell, ZReport]].concat());
    let mut documents = grocer.service.documents();
    assert_eq!(documents.iter().filter(|made| made.is_offline).count(), offline.len());
    documents.retain(|made| matches!(made.kind, Sell | Return));
    for (made, receipt) in documents.iter().zip(&receipts) {
        let sign = &receipt.fiscal.as_ref().expect("a fiscal sign").sign;
        assert_eq!((made.id, made.total(), &made.fiscal_code), (receipt.uid.0, receipt.total, sign));
    }

    let sale = &documents[0].request;
    assert_eq!(sale["goods"][0]["discounts"][0]["value"], 300);
    // Its class has no retail excise, so it is in the plain group of its VAT.
    let beer = SentGood { tax: vec![1], uktzed: "2203".to_owned(), barcode: "4600000000091".to_owned() };
    assert_eq!(SentGood::deserialize(&sale["goods"][1]["good"]).expect("a good"), beer);
    assert!(sale["payments"][0]["rrn"].is_string() && sale["payments"][0]["card_mask"].is_string(), "{sale}");
    assert_eq!(sale["delivery"]["emails"][0], "olena@example.com");
    assert_eq!(documents[1].request["related_receipt_id"], sale["id"]);
    let paper = grocer.printer.paper().join("\n");
    assert!(paper.contains("Z-ЗВ") && !paper.replace("check?", "").contains('?'), "{paper}");
}

#[test]
fn a_shift_that_checkbox_closed_by_itself_goes_on_and_closes() {
    for edition in [Edition::Cloud, Edition::Kasa] {
        let grocer = Grocer::new(edition);
        grocer.run(async |counter| {
            counter.give(open_shift()).await;
            sell_bread(counter).await;
            grocer.service.end_day();
            sell_bread(counter).await;
            grocer.service.end_day();
            counter.give(close_shift("560.00")).await;
            assert_eq!(counter.closed_shift().await.devices.expect("totals").fiscal, Some(money("60.00")));
        });
        assert_eq!(kinds(&grocer), [ShiftOpen, ServiceIn, Sell, ServiceOut, ZReport].repeat(2));
    }
}

#[test]
#[ignore = "slow"]
fn a_lost_answer_at_any_request_makes_each_document_once() {
    let cases = [(Edition::Cloud, Loss::Answer), (Edition::Cloud, Loss::AnswerAndLine), (Edition::Kasa, Loss::Answer)];
    for (edition, loss) in harness::effort::some_of(&cases, 1) {
        let grocer = Grocer::new(edition);
        grocer.run(async |counter| {
            // The first shift fetches the offline codes.
            counter.give(open_shift()).await;
            counter.give(close_shift("500.00")).await;
            for request in 0.. {
                let before = kinds(&grocer).len();
                grocer.line.lose(request, loss);
                counter.give(open_shift()).await;
                sell_bread(counter).await;
                counter.give(pickup("30.00")).await;
                counter.give(close_shift("500.00")).await;
                assert_eq!(counter.closed_shift().await.devices.expect("totals").fiscal, Some(money("30.00")));
                let has_lost = grocer.line.has_lost();

                // An empty shift makes the till ask for the state, which sends what is queued.
                grocer.line.lose(usize::MAX / 2, loss);
                grocer.line.set_cut(false);
                grocer.later(3);
                counter.give(open_shift()).await;
                counter.give(close_shift("500.00")).await;
                let expected = [ShiftOpen, Sell, ServiceOut, ZReport, ShiftOpen, ZReport];
                assert_eq!(kinds(&grocer)[before..], expected, "{edition:?}, {loss:?} of request {request}");
                if !has_lost {
                    assert!(request > 20, "only {request} requests");
                    break;
                }
            }
        });
    }
}
