//! A till without a fiscal device: what it prints, and that it sells whatever its printer does.

use std::sync::atomic::Ordering;
use std::time::Duration;

use chrono::TimeDelta;
use domain::business_day::DayEnd;
use domain::country::Country;
use domain::ids::{ItemCode, StoreId, TillAddress, TillId};
use domain::reason::ReasonKind;
use domain::receipt::{PriceVat, VatRounding};
use domain::tax::{Tax, TaxClass, TaxClassId};
use domain::tender::TenderKind;
use emulators::fault::InjectedFault;
use messages::codec::to_body;
use messages::v1::business::{BUSINESS, Business, StoreRecord, TillRecord};
use messages::v1::catalogue::Item;
use messages::v1::document::{CashKind, Document};
use messages::v1::licence::Product;
use messages::v1::settings::{CashRules, Logo, ReceiptText, RoundingDirection, TaxRules};
use messages::v1::till::{CountedCash, Printout, PromptAnswer, TillCommand};
use messages::v1::view::{PrinterShown, TillMode};
use till::{FiscalLight, RemoteOrder, SagaStep};

use crate::crashes::dying_at;
use crate::shop::{Counter, TillRig, back, close_shift, closed, money, pay, sell};

const CUT: &str = "----8<----";

fn shop() -> TillRig {
    let mut shop = TillRig::new();
    shop.has_fiscal_device = false;
    shop
}

/// The head office describes a business in this country, its store and its till, and a cake at 19 %.
async fn set_up(counter: &Counter, country: &str) {
    let country = Country::with_code(country).expect("a country");
    let business = Business {
        name: "Café Ó Sé".to_owned(),
        country: country.code.clone(),
        currency: country.currencies[0].code.clone(),
        zone: "Europe/Moscow".parse().expect("a zone"),
        language: country.language.clone(),
        product: Product::default(),
        address: String::new(),
        tax_number: "123 4567 89".to_owned(),
        day_end_hour: Some(DayEnd::AFTER_CLOSING),
        is_setup_pending: false,
    };
    let code = StoreId::new("S1").expect("a code");
    let store =
        StoreRecord { name: "Mill Lane".into(), address: "14 Mill Lane".into(), ..StoreRecord::new(code.clone()) };
    let till = TillRecord { name: "Window".to_owned(), ..TillRecord::new(code.clone(), TillId(1)) };
    let rows = vec![
        (Business::KEY.to_owned(), to_body(&business)),
        (StoreRecord::key(&code), to_body(&store)),
        (TillRecord::key(&till.address()), to_body(&till)),
    ];
    counter.put_rows(BUSINESS, rows).await;
    counter.catalogue.serve(TillAddress { store: code, till: TillId(1) }).await.expect("the records");
    let rate = "19".parse().expect("a rate");
    counter.put_item(&Item::new(ItemCode("CAKE".to_owned()), "Crème brûlée".to_owned(), money("11.90"), rate)).await;
}

async fn eventually<T>(what: &str, mut look: impl AsyncFnMut() -> Option<T>) -> T {
    let found = async || look().await.ok_or_else(|| "nothing".to_owned());
    harness::eventually(what, Duration::from_secs(30), Duration::from_millis(10), found).await
}

/// Waits for a piece of paper and tears it off. Gaps between columns are one space.
async fn slip(shop: &TillRig) -> Vec<String> {
    let is_cut = |paper: &Vec<String>| paper.last().is_some_and(|line| line == CUT);
    let paper = eventually("a cut", async || Some(shop.printer.paper()).filter(is_cut)).await;
    shop.printer.tear_off();
    let rows = paper.iter().filter(|line| !line.starts_with("---"));
    rows.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

async fn printer_shown(counter: &Counter, is_so: impl Fn(&PrinterShown) -> bool) -> PrinterShown {
    eventually("the printer's light", async || counter.view().await.printer.map(|shown| *shown).filter(&is_so)).await
}

#[track_caller]
fn assert_has(paper: &[String], rows: &[&str]) {
    for row in rows {
        assert!(paper.iter().any(|line| line == row), "no \"{row}\" in {paper:#?}");
    }
}

fn why_not(printout: Option<Printout>) -> ReasonKind {
    match printout {
        Some(Printout::NotPrinted(reason)) => reason.kind,
        other => panic!("it should not be printed: {other:?}"),
    }
}

#[test]
fn a_shift_sells_on_for_days_and_each_receipt_has_the_day_of_its_own_time() {
    let shop = shop();
    shop.run(async |counter| {
        set_up(counter, "IE").await;
        counter.open_shift("0.00").await;
        let first = shop.clock.now().date_naive();
        let mut days = Vec::new();
        for (days_later, time) in [(1, "03:59:00"), (1, "04:00:00"), (3, "12:00:00")] {
            let wall = (first + TimeDelta::days(days_later)).and_time(time.parse().expect("a time"));
            shop.clock.set(shop.clock.instant_from(wall));
            days.push((counter.sale(&[("1", "CAKE")], "11.90").await.business_day - first).num_days());
        }
        assert_eq!(days, [0, 1, 3]);

        let view = counter.view().await;
        assert!(view.shift_overdue && !view.shift_expired);
        let totals = counter.give(TillCommand::CloseShift { counted: None }).await.totals.expect("totals");
        assert_eq!((totals.business_day, totals.sales), (first, money("35.70")));
    });
}

#[test]
fn a_day_goes_to_the_receipt_printer() {
    let shop = shop();
    shop.set(&TaxRules { device_rates: vec!["20".parse().expect("a rate")], ..TaxRules::default() });
    let logo = Some(Logo::from_rows(512, 8, &[0xFF; 512]));
    let header = "Open {total} | daily".to_owned();
    let footer = "@cut\nSlán!".to_owned();
    shop.set(&ReceiptText { columns: 32, header, footer, logo, ..ReceiptText::default() });
    shop.run(async |counter| {
        set_up(counter, "GB").await;
        counter.open_shift("50.00").await;
        let sale = counter.sale(&[("2", "CAKE")], "30.00").await;
        assert_eq!(sale.fiscal, None);
        let expected = [
            "[picture: 384 x 6]",
            "Café Ó Sé",
            "Mill Lane",
            "14 Mill Lane",
            "VAT no. 123 4567 89",
            "Open {total} | daily",
            "SALE",
            "Crème brûlée",
            "2 x 11.90 23.80",
            "Subtotal 23.80",
            "Incl. VAT 19% on 20.00 3.80",
            "TOTAL £23.80",
            "Cash 30.00",
            "Change 6.20",
            "02/03/2026 10:00 Window",
            "Receipt S1/1-1 Shift 1",
            "Cashier: 7",
            "[barcode: {BS1/1-1]",
            "@cut",
            "Slán!",
        ];
        assert_eq!((slip(&shop).await, shop.printer.pulses()), (expected.map(str::to_owned).to_vec(), 1));
        let found = counter.give(TillCommand::FindSale { text: "S1/1-1".to_owned() }).await.found;
        assert_eq!(found.expect("the sale of the barcode").receipt, sale);

        counter.give(back(sale.uid, &[(1, "1")], TenderKind::Cash)).await;
        assert_has(&slip(&shop).await, &["RETURN", "TOTAL £11.90"]);
        counter.give(TillCommand::Reprint { sequence: Some(1) }).await;
        assert_has(&slip(&shop).await, &["COPY 1", "TOTAL £23.80"]);
        let reason = "window cleaner".to_owned();
        counter.give(TillCommand::MoveCash { kind: CashKind::PaidOut, amount: money("5.00"), reason }).await;
        assert_has(&slip(&shop).await, &["PAID OUT", "Amount £5.00", "window cleaner"]);
        counter.give(TillCommand::OpenDrawer { reason: "change".to_owned() }).await;
        assert_eq!(shop.printer.pulses(), 4);

        let totals = ["Sales: 1 23.80", "Returns: 1 -11.90", "Takings £11.90", "VAT 19% on 10.00 1.90"];
        assert_eq!(counter.give(TillCommand::ReportX).await.printout, Some(Printout::Printed));
        assert_has(&slip(&shop).await, &[&totals[..], &["X REPORT", "Expected in the drawer £56.90"]].concat());
        let counted = Some(CountedCash { cards: Some(money("2.00")), ..money("56.00").into() });
        let close = TillCommand::CloseShift { counted };
        assert_eq!(counter.give(close).await.printout, Some(Printout::Printed));
        let counts = ["Z REPORT", "Counted 56.00", "Short £0.90", "Card slip total 2.00", "Over £2.00"];
        assert_has(&slip(&shop).await, &[&totals[..], &counts].concat());

        let Some(Document::ShiftClosed(closing)) = counter.outbox().await.pop() else { panic!("no closing") };
        let devices = closing.devices.expect("the terminals' totals");
        assert_eq!((devices.fiscal, devices.terminals.len()), (None, 2));
        assert!(shop.emulator.documents().is_empty());
        counter.verify().await;
    });
}

#[test]
fn added_taxes_stand_between_the_subtotal_and_the_total() {
    let shop = shop();
    let tax = |name: &str, rate: &str| Tax::new(name.to_owned(), rate.parse().expect("a rate"));
    let id = TaxClassId("standard".to_owned());
    let class = TaxClass {
        eligible_for: Vec::new(),
        id: id.clone(),
        name: "Taxable".to_owned(),
        taxes: vec![tax("GST", "5"), tax("QST", "9.975")],
        is_archived: false,
    };
    let price_vat = PriceVat::Added;
    let vat_rounding = VatRounding::Group;
    shop.set(&TaxRules { price_vat, vat_rounding, classes: vec![class], ..TaxRules::default() });
    shop.set(&CashRules { round_to: money("0.05"), round: RoundingDirection::Nearest, ..CashRules::default() });
    shop.run(async |counter| {
        set_up(counter, "CA").await;
        let pan =
            Item::new(ItemCode("PAN".to_owned()), "Pan".to_owned(), money("100.00"), "0".parse().expect("a rate"));
        counter.put_item(&Item { tax_class: Some(id), ..pan }).await;
        counter.open_shift("0.00").await;
        let sale = counter.sale(&[("1", "PAN")], "115.00").await;
        let taxes = ["GST 5% on 100.00 5.00", "QST 9.975% on 100.00 9.98"];
        let expected = [&["Pan 100.00", "Subtotal 100.00"][..], &taxes, &["Rounding 0.02", "TOTAL $115.00"]].concat();
        let paper = slip(&shop).await;
        assert!(paper.windows(expected.len()).any(|rows| rows == expected), "{paper:#?}");

        counter.sell("1", "PAN").await;
        counter.give(TillCommand::Exempt { reason: Some("EX-204".to_owned()) }).await;
        counter.cash("100.00").await;
        assert_has(&slip(&shop).await, &["GST 5% not charged on 100.00", "Tax exemption: EX-204", "TOTAL $100.00"]);
        counter.give(TillCommand::ReportX).await;
        assert_has(&slip(&shop).await, &[&taxes[..], &["exempt sales 100.00", "Takings $215.00"]].concat());

        let other = counter.sale(&[("1", "PAN")], "115.00").await;
        slip(&shop).await;
        let store_credit = TillCommand::StoreCredit { of: other.uid, lines: Vec::new() };
        let as_voucher = TillCommand::Answer(PromptAnswer::Gift(PromptAnswer::VOUCHER.to_owned()));
        shop.printer.set_fault(InjectedFault::PaperOut);
        counter.asked(store_credit.clone()).await;
        assert_eq!(counter.refused(as_voucher.clone()).await, "printer");
        shop.printer.set_fault(InjectedFault::None);
        counter.asked(store_credit).await;
        let credit = counter.give(as_voucher).await;
        let number = credit.receipt.expect("the credit is sold").accounts[0].number.clone();
        let has_voucher = |paper: &Vec<String>| {
            paper.iter().any(|line| line.trim() == number) && paper.iter().filter(|line| *line == CUT).count() == 3
        };
        eventually("the voucher", async || Some(shop.printer.paper()).filter(has_voucher)).await;
        shop.printer.tear_off();

        counter.give(back(sale.uid, &[], TenderKind::Cash)).await;
        let paper = slip(&shop).await;
        assert!(paper.windows(expected.len()).any(|rows| rows == expected), "{paper:#?}");

        counter.orders.ask(RemoteOrder::TestPrint).await.expect("an answer").expect("it is printed");
        assert_has(&slip(&shop).await, &["Subtotal 16.80", "GST 5% on 16.80 0.84", "TOTAL $19.32", "Card 19.32"]);
    });
}

#[test]
fn each_country_has_its_money_dates_and_language() {
    for (country, rows) in [
        ("IE", &["TOTAL €1,190.00", "02/03/2026 10:00 Window"][..]),
        ("US", &["TOTAL $1,190.00", "03/02/2026 10:00 AM Window", "Tax ID 123 4567 89"]),
        ("UA", &["РАЗОМ 1 190,00 грн", "02.03.2026 10:00 Window", "НЕФIСКАЛЬНИЙ ЧЕК"]),
        ("RU", &["ИТОГО 1 190,00 руб.", "НЕФИСКАЛЬНЫЙ ЧЕК"]),
    ] {
        let shop = shop();
        let paper = shop.run(async |counter| {
            set_up(counter, country).await;
            counter.open_shift("0.00").await;
            counter.sale(&[("100", "CAKE")], "1190.00").await;
            slip(&shop).await
        });
        assert_has(&paper, rows);
        assert!(!paper.concat().contains('?') && !paper.concat().contains("NOT A FISCAL"), "{paper:#?}");
    }
}

#[test]
fn a_till_without_a_printer_sells_and_says_that_nothing_is_printed() {
    let mut shop = shop();
    shop.bare = true;
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sale(&[("1", "MILK")], "89.90").await;
        assert_eq!(counter.refused(TillCommand::Reprint { sequence: None }).await, "printer");
        let tested = counter.orders.ask(RemoteOrder::TestPrint).await.expect("an answer");
        assert_eq!(tested.expect_err("there is no printer").code(), "no_printer");
        assert_eq!(why_not(counter.give(TillCommand::ReportX).await.printout), ReasonKind::NoneHere);
        assert_eq!(why_not(counter.give(close_shift("89.90")).await.printout), ReasonKind::NoneHere);
        assert_eq!(counter.view().await.mode, TillMode::ShiftClosed);
    });
}

#[test]
fn sales_do_not_wait_for_a_dead_printer() {
    let shop = shop();
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        // Silence is a fault only from a printer that has answered before.
        counter.sale(&[("1", "MILK")], "89.90").await;
        slip(&shop).await;
        shop.printer.set_fault(InjectedFault::Offline);
        for _ in 0..3 {
            counter.sale(&[("1", "MILK")], "89.90").await;
        }
        // The driver needs seconds to give up on each job, so a till that waited would know about the last one.
        assert_ne!(counter.view().await.printer.expect("a light").unprinted, Some(4));
        let shown = printer_shown(counter, |shown| shown.unprinted.is_some()).await;
        assert_eq!((shown.light.works, shown.light.reason.expect("a reason").kind), (false, ReasonKind::Offline));
    });
}

#[test]
fn without_paper_the_drawer_opens_and_the_z_report_follows_later() {
    let shop = shop();
    shop.printer.set_fault(InjectedFault::PaperOut);
    shop.run(async |counter| {
        set_up(counter, "GB").await;
        counter.open_shift("0.00").await;
        counter.sale(&[("1", "CAKE")], "11.90").await;
        let shown = printer_shown(counter, |shown| shown.unprinted == Some(1)).await;
        assert_eq!((shown.light.reason.expect("a reason").kind, shop.printer.pulses()), (ReasonKind::PaperOut, 1));
        let tested = counter.orders.ask(RemoteOrder::TestPrint).await.expect("an answer");
        assert_eq!(tested.expect_err("there is no paper").code(), "paper_out");
        assert_eq!(why_not(counter.give(close_shift("11.90")).await.printout), ReasonKind::PaperOut);
        shop.printer.set_fault(InjectedFault::None);
        assert_has(&slip(&shop).await, &["Z REPORT", "Takings £11.90"]);
        counter.give(TillCommand::Reprint { sequence: None }).await;
        printer_shown(counter, |shown| shown.light.works && shown.unprinted.is_none()).await;
    });
}

#[test]
fn z_reports_wait_for_paper_across_a_restart() {
    let shop = shop();
    shop.printer.set_fault(InjectedFault::PaperOut);
    shop.run(async |counter| {
        set_up(counter, "GB").await;
        counter.open_shift("0.00").await;
        counter.sale(&[("1", "CAKE")], "11.90").await;
        assert_eq!(why_not(counter.give(close_shift("11.90")).await.printout), ReasonKind::PaperOut);
        counter.open_shift("0.00").await;
        assert_eq!(why_not(counter.give(close_shift("0.00")).await.printout), ReasonKind::PaperOut);
    });
    shop.printer.set_fault(InjectedFault::None);
    shop.run(async |_| {
        assert_has(&slip(&shop).await, &["Z REPORT", "Takings £11.90"]);
        assert_has(&slip(&shop).await, &["Z REPORT", "Takings £0.00"]);
    });
}

#[test]
fn a_test_print_is_marked_and_leaves_no_trace() {
    let shop = shop();
    shop.run(async |counter| {
        set_up(counter, "GB").await;
        counter.orders.ask(RemoteOrder::TestPrint).await.expect("an answer").expect("it is printed");
        let paper = slip(&shop).await;
        assert_eq!(paper[..3], ["TEST PRINT", "NOT A RECEIPT", "Café Ó Sé"]);
        assert_has(&paper, &["Sourdough loaf 3.40", "TOTAL £16.80", "Card 16.80"]);
        assert_eq!((counter.journal_kinds().await.len(), shop.printer.pulses()), (0, 0));
    });
}

#[test]
fn a_power_cut_at_any_step_leaves_one_receipt() {
    use SagaStep::{Closed, Fiscalised, Paid, TerminalAnswered};
    for step in [TerminalAnswered, Paid, Fiscalised, Closed] {
        let (mut shop, armed) = dying_at(step);
        shop.has_fiscal_device = false;
        shop.run(async |counter| {
            counter.open_shift("0.00").await;
            counter.give(sell("1", "MILK")).await;
            assert!(counter.ask(pay(TenderKind::Card, "89.90")).await.is_err(), "{step:?}");
        });
        assert!(!armed.load(Ordering::SeqCst) && shop.printer.paper().is_empty(), "{step:?}");
        shop.run(async |counter| {
            assert_eq!(counter.view().await.mode, TillMode::Selling, "{step:?}");
            assert_eq!((counter.receipts().await.len(), shop.card.charges().len()), (1, 1), "{step:?}");
            if matches!(step, TerminalAnswered | Paid) {
                let paper = slip(&shop).await;
                assert_eq!(paper.iter().filter(|line| *line == "ИТОГО 89,90").count(), 1, "{step:?}: {paper:#?}");
            }
            assert_eq!(counter.sale(&[("1", "MILK")], "89.90").await.sequence, 2, "{step:?}");
            counter.verify().await;
        });
    }
}

#[test]
fn a_device_that_is_added_takes_over_with_the_next_shift() {
    let mut shop = shop();
    shop.run(async |counter| counter.open_shift("0.00").await);
    shop.has_fiscal_device = true;
    shop.run(async |counter| {
        assert_eq!(counter.sale(&[("1", "MILK")], "89.90").await.fiscal, None);
        counter.give(close_shift("89.90")).await;
        counter.open_shift("0.00").await;
        assert!(counter.sale(&[("1", "MILK")], "89.90").await.fiscal.is_some());
    });
}

#[test]
fn a_receipt_that_waits_for_a_removed_device_is_closed() {
    let (mut shop, _) = dying_at(SagaStep::Fiscalising);
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sell("1", "MILK").await;
        assert!(counter.ask(pay(TenderKind::Cash, "89.90")).await.is_err());
    });
    shop.has_fiscal_device = false;
    shop.run(async |counter| {
        assert_eq!(closed(counter.give(TillCommand::Resume).await).fiscal, None);
        counter.give(close_shift("89.90")).await;
    });
}

#[test]
fn paper_of_the_emulated_device_has_no_fiscal_data() {
    let mut shop = TillRig::new();
    shop.settings.fiscal_light = FiscalLight::NoDevice;
    shop.set(&ReceiptText { print_sales: true, language: "en".to_owned(), ..ReceiptText::default() });
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        let invented = counter.sale(&[("1", "MILK")], "89.90").await.fiscal.expect("the emulator's document");
        let paper = slip(&shop).await;
        assert_eq!([paper.first(), paper.last()].map(|row| row.map(String::as_str)), [Some("NOT A FISCAL RECEIPT"); 2]);
        let text = paper.concat();
        assert!(![invented.device.as_str(), &invented.sign, "[QR"].iter().any(|part| text.contains(part)), "{text}");
        assert_eq!(shop.printer.pulses(), 1);
    });
}

#[test]
fn training_takes_any_rate_too() {
    let shop = shop();
    shop.run(async |counter| {
        set_up(counter, "GB").await;
        counter.open_shift("0.00").await;
        counter.give(TillCommand::Train { on: true }).await;
        counter.open_shift("0.00").await;
        assert_eq!(counter.sale(&[("1", "CAKE")], "11.90").await.fiscal, None);
    });
}
