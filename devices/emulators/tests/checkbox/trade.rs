//! What reaches Checkbox while the line works.

use std::time::Duration;

use chrono::TimeDelta;
use devices::access::DeviceAccess;
use devices::fiscal::ReceiptLookup;
use devices::fiscal::checkbox::{CASHIER_PIN, Edition};
use devices::fiscal::{self, CardPayment, FiscalDevice, FiscalError, FiscalKind, FiscalLine, FiscalPayments};
use devices::fiscal::{FiscalDocumentKind, FiscalReceipt, FiscalSettings, FiscalSubject};
use domain::receipt::PaymentProof;
use emulators::EmulatorSettings;
use emulators::checkbox::CheckboxKind::{Return, Sell, ServiceIn, ServiceOut, ShiftOpen, ZReport};
use emulators::fault::InjectedFault;
use emulators::fiscal::FiscalEmulator;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::checkbox::{Bench, EDITIONS, for_cash, is_found, money, piece, sale};

fn with_taxes(mut line: FiscalLine, rates: [&str; 2]) -> FiscalLine {
    let rates = rates.map(|rate| rate.parse().expect("a rate"));
    line.vat = domain::vat::VatRate::sum(rates);
    line.details.taxes = rates.map(|rate| domain::tax::LineTax::new(String::new(), rate)).into();
    line
}

/// It has wine with a stamp, discounted cheese, a free bag and a gift card, and is paid in every way.
pub(crate) fn full_receipt() -> FiscalReceipt {
    let mut wine = with_taxes(piece("Вино", "252.00"), ["20", "6"]);
    wine.details.customs_code = Some("2204".to_owned());
    wine.details.barcode = Some("4820000000017".to_owned());
    wine.details.excise_stamp = Some("ABCD123456".to_owned());
    let quantity = "0.255".parse().expect("a weight");
    let cheese = FiscalLine { quantity, amount: money("60.00"), ..piece("Сир", "301.00") };
    let bag = FiscalLine { amount: money("0.00"), ..piece("Пакет", "3.00") };
    let mut gift_card = piece("Сертифікат", "100.00");
    gift_card.details.subject = FiscalSubject::Payment;

    let mut receipt = for_cash(vec![wine, cheese, bag, gift_card]);
    receipt.payments = FiscalPayments {
        cash: money("100.00"),
        electronic: money("250.00"),
        prepaid: money("50.00"),
        credit: money("20.00"),
    };
    let proof = PaymentProof {
        reference: "123456789012".to_owned(),
        authorisation: "A1".to_owned(),
        card: "****1234".to_owned(),
        terminal: "T1".to_owned(),
        acquirer: "Банк".to_owned(),
        scheme: "Visa".to_owned(),
        ..PaymentProof::default()
    };
    receipt.cards = vec![CardPayment { amount: money("250.00"), proof }];
    receipt.buyer.contact = "+380501234567".to_owned();
    receipt
}

fn last_request(bench: &Bench) -> Value {
    bench.service.documents().pop().expect("a document").request
}

#[tokio::test(start_paused = true)]
async fn a_receipt_says_all_that_the_law_asks() {
    let bench = Bench::new(Edition::Cloud);
    let receipt = full_receipt();
    bench.opened().await.register(&receipt).await.expect("a receipt");
    let off = |value: u32| json!([{ "type": "DISCOUNT", "mode": "VALUE", "value": value }]);
    let expected = json!({
        "id": receipt.uid,
        "goods": [
            {
                "good": {
                    "code": "17", "name": "Вино", "price": 25200, "tax": [4], "uktzed": "2204",
                    "barcode": "4820000000017", "excise_barcodes": ["ABCD123456"],
                },
                "quantity": 1000, "is_return": false,
            },
            {
                "good": { "code": "17", "name": "Сир", "price": 30100, "tax": [1] },
                "quantity": 255, "is_return": false, "total_sum": 7676, "discounts": off(1676),
            },
            {
                "good": { "code": "17", "name": "Пакет", "price": 300, "tax": [1] },
                "quantity": 1000, "is_return": false, "discounts": off(300),
            },
            {
                "good": { "code": "17", "name": "Сертифікат", "price": 10000, "tax": [8] },
                "quantity": 1000, "is_return": false,
            },
        ],
        "payments": [
            {
                "type": "CASHLESS", "value": 25000, "label": "Картка", "card_mask": "****1234", "auth_code": "A1",
                "rrn": "123456789012", "terminal": "T1", "bank_name": "Банк", "payment_system": "Visa",
            },
            { "type": "CASHLESS", "value": 5000, "label": "Сертифікат" },
            { "type": "CASHLESS", "value": 2000, "label": "Кредит" },
            { "type": "CASH", "value": 10000, "label": "Готівка" },
        ],
        "rounding": false,
        "delivery": { "phone": "380501234567" },
    });
    assert_eq!(last_request(&bench), expected);
}

#[tokio::test(start_paused = true)]
async fn a_day_adds_up_in_either_edition() {
    for edition in EDITIONS {
        let bench = Bench::new(edition);
        let mut driver = bench.opened().await;
        driver.cash_in(money("500.00")).await.expect("cash in");
        let sold = full_receipt();
        let sign = driver.register(&sold).await.expect("a sale");
        assert!(fiscal::is_test_storage(&sign.device) && sign.sign.starts_with("9999"), "{sign:?}");
        let paper = driver.take_paper().expect("a paper");
        assert_eq!(Some(paper.code), sign.url);
        assert!(paper.lines.contains(&format!("ЧЕК № {}", sign.sign)), "{:?}", paper.lines);
        assert_eq!(driver.register(&sold).await, Ok(sign), "it is not made again");

        // A sale of another registrar is not named, and does not stop its return.
        for (original, named) in [(sold.uid, json!(sold.uid)), (Uuid::now_v7(), Value::Null)] {
            let back = FiscalReceipt { kind: FiscalKind::Return, original: Some(original), ..sale("30.00") };
            driver.register(&back).await.expect("a return");
            assert_eq!(last_request(&bench)["related_receipt_id"], named);
        }
        driver.cash_out(money("2.00")).await.expect("cash out");
        assert!(matches!(driver.cash_out(money("9000.00")).await, Err(FiscalError::Refused { .. })));
        assert_eq!(driver.take_paper(), None);

        let totals = driver.totals().await.expect("totals");
        assert_eq!((totals.sales.cash, totals.sales.electronic), (money("92.00"), money("320.00")));
        assert_eq!((totals.returns.cash, totals.cash_in_drawer), (money("60.00"), money("530.00")));
        driver.report_x().await.expect("an X report");
        assert!(driver.take_paper().expect("a paper").lines.contains(&"X-ЗВІТ".to_owned()));
        let closing = driver.close_shift("").await.expect("a Z report");
        assert_eq!(closing.sign, bench.service.documents().pop().expect("a document").fiscal_code);
        assert!(driver.take_paper().expect("a paper").lines.iter().any(|line| line.trim() == "Z-ЗВІТ"));
        assert_eq!(bench.kinds(), [ShiftOpen, ServiceIn, Sell, Return, Return, ServiceOut, ZReport]);
    }
}

#[tokio::test(start_paused = true)]
async fn rounding_is_left_to_checkbox_only_where_it_gives_the_same_total() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    for (price, rounded, mode) in [
        ("10.04", "10.00", json!("ROUND_10")),
        ("10.26", "10.50", json!("ROUND_50")),
        ("10.99", "10.00", Value::Null),
        ("10.01", "11.00", Value::Null),
    ] {
        let mut line = FiscalLine { amount: money(rounded), ..piece("Хліб", price) };
        line.details.rounding = money(rounded) - money(price);
        driver.register(&for_cash(vec![line])).await.expect("a sale");
        let made = bench.service.documents().pop().expect("a document");
        assert_eq!((made.total(), &made.request["rounding_mode"]), (money(rounded), &mode));
    }
}

#[tokio::test(start_paused = true)]
async fn a_tax_that_the_cabinet_lacks_is_named() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    for (rates, problem) in [(["7", "5.35"], "needs a tax of 12.35 % with excise"), (["20", "5"], "is entered as 6 %")]
    {
        let beer = with_taxes(piece("Пиво", "40.00"), rates);
        let refused = driver.register(&for_cash(vec![beer])).await.expect_err("no such tax").to_string();
        assert!(refused.contains("Пиво") && refused.contains(problem), "{refused}");
    }
    assert_eq!(bench.kinds(), [ShiftOpen]);
}

#[tokio::test(start_paused = true)]
async fn trade_goes_on_after_checkbox_has_closed_the_shift() {
    for edition in EDITIONS {
        let bench = Bench::new(edition);
        let mut driver = bench.opened().await;
        driver.register(&sale("70.00")).await.expect("a sale");
        bench.service.end_day();
        let state = driver.state().await.expect("a state");
        let last = driver.find_document(state.last_document).await.expect("an answer").expect("a document");
        assert_eq!((state.shift_open, last.kind), (false, FiscalDocumentKind::CloseShift));

        driver.register(&sale("5.00")).await.expect("a sale");
        let totals = driver.totals().await.expect("totals");
        assert_eq!((totals.sales.cash, totals.cash_in_drawer), (money("75.00"), money("75.00")));
        assert_eq!(bench.kinds(), [ShiftOpen, Sell, ServiceOut, ZReport, ShiftOpen, ServiceIn, Sell]);
        driver.close_shift("").await.expect("a Z report");
        assert!(driver.register(&sale("5.00")).await.is_err(), "a shift that the till closed stays closed");
    }
}

#[tokio::test(start_paused = true)]
async fn a_rejected_or_refused_receipt_can_be_made_later() {
    for edition in EDITIONS {
        let bench = Bench::new(edition);
        let mut driver = bench.opened().await;
        let receipt = sale("9.00");
        bench.service.set_fault(InjectedFault::Refuse(7));
        assert!(matches!(driver.register(&receipt).await, Err(FiscalError::Refused { .. })));
        bench.service.set_fault(InjectedFault::Slow(Duration::from_secs(1)));
        bench.service.reject_next();
        assert!(matches!(driver.register(&receipt).await, Err(FiscalError::Refused { .. })));
        assert_eq!(driver.find_receipt(&receipt).await, Ok(ReceiptLookup::Missing));

        bench.service.set_fault(InjectedFault::NoAnswerAfterCommit);
        assert!(matches!(driver.register(&receipt).await, Err(FiscalError::NoAnswer { .. })));
        let mut forgetful = bench.driver_with(DeviceAccess { folder: None, ..bench.access() });
        assert!(is_found(&forgetful.find_receipt(&receipt).await.expect("an answer")));
        assert_eq!(bench.kinds(), [ShiftOpen, Sell]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_wrong_or_missing_key_is_said_and_not_shown() {
    let bench = Bench::new(Edition::Cloud);
    bench.opened().await;
    for (pin, said) in [("4242424242", "does not take the licence key or the cashier's PIN"), ("", "cashier_pin")] {
        let access = DeviceAccess { options: bench.access().options.with(CASHIER_PIN, pin), ..bench.access() };
        let error = bench.driver_with(access).state().await.expect_err("no reason to go offline").to_string();
        assert!(error.contains(said) && !error.contains("4242"), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_details_follow_an_outage_of_the_tax_office() {
    for edition in EDITIONS {
        let bench = Bench::new(edition);
        let mut driver = bench.opened().await;
        bench.service.set_tax_office_away(true);
        driver.state().await.expect("a state");
        driver.register(&sale("9.00")).await.expect("a sale");
        let details = driver.details().await.expect("details");
        assert_eq!(details.blocks_at.is_some(), details.unsent_since.is_some());
        assert!(details.blocks_at.is_some() && bench.service.documents()[1].is_offline);
        bench.service.set_tax_office_away(false);
        bench.service.advance(TimeDelta::minutes(5));
        driver.state().await.expect("a state");
        assert_eq!(driver.details().await.expect("details").blocks_at, None);
    }
}

#[tokio::test(start_paused = true)]
async fn the_listed_emulators_take_their_own_keys_and_remember() {
    for protocol in [&fiscal::checkbox::CLOUD, &fiscal::checkbox::LOCAL] {
        let folder = tempfile::tempdir().expect("a folder");
        let emulator = FiscalEmulator::for_protocol(protocol);
        let options = (emulator.options)();
        assert_eq!(options.check(protocol.options), Ok(()));
        let access = DeviceAccess { options, ..DeviceAccess::default() };
        let settings = FiscalSettings { access, ..FiscalSettings::default() };
        let start = || {
            let connector = (emulator.in_process)(EmulatorSettings::default(), &folder.path().join("memory"));
            (protocol.driver)(connector.expect("an emulator"), settings.clone())
        };
        let mut driver = start();
        driver.open_shift("").await.expect("a shift");
        driver.register(&sale("9.00")).await.expect("a sale");
        assert_eq!(start().totals().await.expect("totals").sales.cash, money("9.00"));
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_of_another_register_is_refused_until_the_shift_is_closed() {
    let first = Bench::new(EDITIONS[0]);
    let mut driver = first.opened().await;
    let settings = emulators::EmulatorSettings { storage: "4000000002".to_owned(), ..Default::default() };
    let second = Bench { service: emulators::checkbox::CheckboxHandle::new(settings), ..Bench::new(EDITIONS[0]) };
    let refusal = second.driver_with(first.access()).state().await.expect_err("a refusal");
    assert!(refusal.to_string().contains("set its licence key again"), "{refusal}");

    driver.close_shift("").await.expect("a Z report");
    assert_eq!(second.driver_with(first.access()).state().await.expect("a state").device, "4000000002");
}
