//! A cashier's slips and second thoughts: what can be undone, and which rules hold for later changes.

use domain::ids::StoreId;
use domain::reason::ReasonKind;
use domain::receipt::DiscountBy;
use domain::rights::RightRequest;
use domain::tender::TenderKind::{Card, Cash};
use emulators::fault::InjectedFault;
use link::datasets::{DatasetRow, DatasetSink};
use messages::codec::to_body;
use messages::v1::catalogue::OPERATORS;
use messages::v1::settings::{CashRules, Loyalty};
use messages::v1::till::{PromptAnswer, TillCommand, TillError};
use till::{FiscalLight, SagaStep};

use crate::agreement::agree;
use crate::shop::{
    TillRig, approve, close_shift, closed, money, number, pay, percent, quantity, scan, sell, sign_on, tenders, void,
};

fn price(line: u32, price: &str) -> TillCommand {
    TillCommand::ChangePrice { line, price: money(price), reason: String::new() }
}

#[test]
fn a_cashier_takes_off_a_discount_and_undoes_cash() {
    let shop = TillRig::staffed();
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.sell("1", "PASTE").await;
        counter.give(percent(Some(1), 200)).await;
        counter.give(percent(None, 300)).await;
        assert_eq!(counter.give(TillCommand::RemoveDiscount { line: Some(1) }).await.due, Some(money("97.00")));
        assert_eq!(counter.give(TillCommand::RemoveDiscount { line: None }).await.due, Some(money("100.00")));
        assert_eq!(counter.refused(TillCommand::RemoveDiscount { line: None }).await, "no_discount");
        for _ in 0..=domain::limits::TENDERS_MAX {
            counter.cash("50.00").await;
            assert_eq!(counter.give(TillCommand::UndoTender).await.due, Some(money("100.00")));
        }
        counter.sell("1", "BAG").await;
        counter.cash("50.00").await;
        counter.give(pay(Card, "7.00")).await;
        counter.give(TillCommand::UndoTender).await;
    });
    shop.run(async |counter| {
        assert_eq!(counter.refused(TillCommand::UndoTender).await, "nothing_to_undo");
        let sale = closed(counter.cash("500.00").await);
        assert_eq!((tenders(&sale.tenders).as_str(), sale.change), ("card 7.00, cash 500.00", money("400.00")));
        agree(&shop, counter).await;
    });
}

#[test]
fn a_return_without_a_receipt_keeps_its_rules_after_changes() {
    TillRig::staffed().run(async |counter| {
        counter.open_shift_as("8", "4321", "1000.00").await;
        counter.give(TillCommand::ToggleReturn).await;
        counter.sell("1", "PASTE").await;
        assert_eq!(counter.refused(price(1, "80.01")).await, "price_out_of_range");
        counter.lacks(pay(Cash, "1.00")).await;
        counter.give(approve("5", "5555")).await;
        counter.give(TillCommand::UndoTender).await;
        counter.sell("1", "COFFEE").await;
        assert_eq!(counter.lacks(pay(Cash, "429.00")).await, "return_without_receipt");
    });
}

#[test]
fn a_gift_card_line_keeps_its_rules_after_changes() {
    let shop = TillRig::new();
    let mut loyalty = Loyalty::default();
    loyalty.gift.load_min = money("500.00");
    shop.set(&loyalty);
    shop.set(&CashRules { round_to: money("1.00"), ..CashRules::default() });
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.asked(sell("1", "GIFTCARD")).await;
        counter.answer(PromptAnswer::Gift("9900000000000002".to_owned())).await;
        for (change, code) in [
            (TillCommand::ChangeQuantity { line: 1, quantity: quantity("2") }, "one_unit"),
            (TillCommand::VoidLine { line: 1, quantity: Some(quantity("0.5")) }, "one_unit"),
            (percent(Some(1), 100), "not_discountable"),
            (price(1, "499.99"), "gift_load_too_small"),
        ] {
            assert_eq!(counter.refused(change).await, code);
        }
        counter.give(price(1, "500.00")).await;
        let sale = counter.sale(&[("1", "MILK")], "600.00").await;
        assert_eq!((sale.total, sale.accounts[0].amount), (money("589.00"), money("500.00")));
    });
}

#[test]
fn a_fixed_discount_keeps_its_limit_when_the_goods_shrink() {
    for line in [None, Some(1)] {
        TillRig::staffed().run(async |counter| {
            counter.open_shift_as("8", "4321", "0.00").await;
            counter.sell("10", "PASTE").await;
            let by = DiscountBy::Amount(money("40.00"));
            counter.give(TillCommand::Discount { line, by, reason: String::new() }).await;
            counter.give(TillCommand::ChangeQuantity { line: 1, quantity: quantity("8") }).await;
            assert_eq!(
                counter.lacks(TillCommand::ChangeQuantity { line: 1, quantity: quantity("7") }).await,
                "discount"
            );
            counter.give(void(1)).await;
            // The discount must not lie in wait for cheaper goods.
            assert_eq!(counter.sell("1", "BREAD").await.due, Some(money("45.50")));
        });
    }
}

#[test]
fn a_supervisor_sees_what_is_asked_and_approves_by_badge() {
    TillRig::staffed().run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.sell("1", "PASTE").await;
        counter.lacks(percent(Some(1), 5_000)).await;
        let Ok(Err(TillError::Refused { facts, .. })) = counter.ask(scan("CARD-OF-5")).await else { panic!("allowed") };
        assert_eq!(facts.name.as_deref(), Some("Сидоров"));
        counter.lacks(percent(Some(1), 2_000)).await;
        assert_eq!(counter.refused(approve("NO-BADGE", "")).await, "unknown_operator");
        let shown = counter.view().await.approval.expect("still asked");
        let discount = |hundredths| RightRequest::Discount { hundredths };
        assert_eq!((shown.asked, shown.limit), (discount(2_000), Some(discount(500))));
        assert_eq!((shown.item.as_deref(), shown.amount), (Some("PASTE"), Some(money("20.00"))));
        assert_eq!(counter.scan("CARD-OF-5").await.due, Some(money("80.00")));
    });
}

#[test]
fn an_operator_of_another_store_is_unknown() {
    TillRig::new().run(async |counter| {
        let mut senior = counter.catalogue.operator(&number("5")).await.expect("a catalogue").expect("an operator");
        senior.stores = vec![StoreId::new("S2").expect("a code")];
        let sink = counter.catalogue.sink();
        let version = sink.version(OPERATORS).await.expect("a version") + 1;
        let change = DatasetRow { key: "5".to_owned(), version, deleted: false, body: to_body(&senior) };
        sink.save(OPERATORS, vec![change], version).await.expect("kept");
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.lacks(TillCommand::OpenDrawer { reason: String::new() }).await;
        for command in [approve("5", "5555"), scan("CARD-OF-5"), sign_on("5", "5555"), sign_on("CARD-OF-5", "")] {
            assert_eq!(counter.refused(command).await, "unknown_operator");
        }
    });
}

#[test]
fn the_change_and_the_tenders_survive_a_crash() {
    for cut in [SagaStep::Paid, SagaStep::Closed] {
        let shop = TillRig::dying(std::sync::Arc::new(move |step| assert_ne!(step, cut, "power cut")));
        shop.run(async |counter| {
            counter.open_shift("0.00").await;
            counter.sell("1", "COFFEE").await;
            counter.ask(pay(Cash, "500.00")).await.expect_err("the node dies");
        });
        shop.run(async |counter| {
            let view = counter.view().await;
            assert_eq!(view.change, Some(money("151.00")));
            assert_eq!(tenders(&view.closed.expect("the last receipt").tenders), "cash 500.00");
            counter.sell("1", "MILK").await;
        });
        shop.run(async |counter| assert_eq!(counter.view().await.change, None));
    }
}

#[test]
fn the_drawer_is_recounted_before_the_shift_closes() {
    TillRig::staffed().run(async |counter| {
        counter.open_shift_as("8", "4321", "1000.00").await;
        for (counted, difference) in [("100.00", "-900.00"), ("1000.00", "0.00")] {
            let reply = counter.give(TillCommand::Count { counted: money(counted).into() }).await;
            assert_eq!(reply.over_short, Some(money(difference)));
        }
        assert_eq!(counter.give(close_shift("1000.00")).await.over_short, Some(money("0.00")));
        assert_eq!(counter.journal_count("counted").await, 2);
    });
}

#[test]
fn the_fiscal_light_is_green_only_for_a_device_that_answers() {
    let mut shop = TillRig::new();
    shop.settings.fiscal_light = FiscalLight::Checked;
    shop.emulator.set_fault(InjectedFault::Offline);
    shop.run(async |counter| {
        assert!(!counter.view().await.fiscal.works);
        shop.emulator.set_fault(InjectedFault::None);
        counter.open_shift("0.00").await;
        assert!(counter.view().await.fiscal.works);
    });
    shop.settings.fiscal_light = FiscalLight::NoDevice;
    let light = shop.run(async |counter| counter.view().await.fiscal);
    assert_eq!(light.reason.map(|reason| reason.kind), Some(ReasonKind::NoneHere));
}
