//! Rules of `docs/reference/till-settings.md`: each right, the limits of roles, the default rate and printing.

use chrono::TimeDelta;
use domain::ids::ItemCode;
use domain::receipt::DiscountBy;
use domain::rights::{Permissions, TillRight};
use domain::tender::TenderKind::{Cash, Credit};
use domain::vat::VatRate;
use messages::v1::catalogue::OperatorRole;
use messages::v1::document::CashKind;
use messages::v1::settings::{CashRules, ReceiptText, Roles, SaleRules, TaxRules};
use messages::v1::till::{ItemChoice, TillCommand};

use crate::shop::{TillRig, back, close_shift, closed, money, number, pay, percent, quantity, sign_on, vat, void};

fn priced(code: &str, price: &str) -> TillCommand {
    let item = ItemChoice::Code(ItemCode(code.to_owned()));
    TillCommand::Sell { item, quantity: quantity("1"), price: Some(money(price)), vat: None }
}

#[test]
fn a_listed_role_has_no_right_that_it_does_not_name() {
    let shop = TillRig::staffed();
    shop.set(&Roles {
        roles: [(OperatorRole::Cashier, Permissions { rights: [].into(), ..Permissions::all() })].into(),
    });
    shop.set(&CashRules { blind_count: true, ..CashRules::default() });
    shop.run(async |counter| {
        let open = TillCommand::OpenShift { operator: number("8"), pin: "4321".to_owned(), float: money("0.00") };
        assert_eq!(counter.refused(open).await, "missing_right");
        counter.open_shift_as("5", "5555", "0.00").await;
        counter.give(sign_on("8", "4321")).await;
        let sale = counter.sale(&[("1", "BAG")], "7.00").await;
        let reason = String::new;
        for (right, command) in [
            (TillRight::CloseShift, close_shift("7.00")),
            (TillRight::SeeExpectedCash, TillCommand::ReportX),
            (
                TillRight::MoveCash,
                TillCommand::MoveCash { kind: CashKind::Loan, amount: money("1.00"), reason: reason() },
            ),
            (TillRight::OpenDrawer, TillCommand::OpenDrawer { reason: reason() }),
            (TillRight::ReturnByReceipt, back(sale.uid, &[], Cash)),
            (TillRight::Reprint, TillCommand::Reprint { sequence: None }),
            (TillRight::Train, TillCommand::Train { on: true }),
            (TillRight::EnterPrice, priced("FLOWERS", "50.00")),
            (TillRight::ChangePrice, priced("FLOWERS", "500.01")),
        ] {
            assert_eq!(counter.lacks(command).await, right.name());
        }
        counter.sell("1", "BAG").await;
        for (right, command) in [
            (TillRight::VoidLines, void(1)),
            (TillRight::Discount, percent(None, 100)),
            (TillRight::ChangePrice, TillCommand::ChangePrice { line: 1, price: money("1.00"), reason: reason() }),
            (TillRight::SellOnCredit, pay(Credit, "7.00")),
            (TillRight::CancelReceipt, TillCommand::Cancel),
        ] {
            assert_eq!(counter.lacks(command).await, right.name());
        }
    });
}

#[test]
fn the_discount_limit_can_be_reached_but_not_passed_by_voiding() {
    TillRig::staffed().run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        // 5 % of 119.99 is rounded up to 6.00.
        counter.sell("1", "CHOC").await;
        assert_eq!(counter.lacks(percent(None, 501)).await, "discount");
        counter.give(percent(None, 500)).await;
        assert_eq!(closed(counter.cash("200.00").await).discount, money("6.00"));

        counter.sell("2", "COFFEE").await;
        counter.sell("1", "BREAD").await;
        let by = DiscountBy::Amount(money("35.00"));
        counter.give(TillCommand::Discount { line: None, by, reason: String::new() }).await;
        assert_eq!(counter.lacks(void(1)).await, "discount");
        assert_eq!(counter.lacks(TillCommand::ChangeQuantity { line: 1, quantity: quantity("1") }).await, "discount");
    });
}

#[test]
fn the_wait_after_wrong_pins_doubles_up_to_five_minutes() {
    let shop = TillRig::staffed();
    shop.run(async |counter| {
        for wait_s in [0, 0, 5, 10, 20, 40, 80, 160, 300] {
            assert_eq!(counter.refused(sign_on("8", "0000")).await, "wrong_pin");
            if wait_s > 0 {
                shop.later(TimeDelta::seconds(wait_s - 1));
                assert_eq!(counter.refused(sign_on("8", "4321")).await, "pin_wait");
                shop.later(TimeDelta::seconds(1));
            }
        }
    });
}

#[test]
fn a_sale_known_only_by_its_fiscal_code_may_be_too_old_to_return() {
    let shop = TillRig::new();
    shop.set(&SaleRules { return_days_max: 14, ..SaleRules::default() });
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        let sold_on = |day| TillCommand::ReturnByFiscalCode {
            code: format!("t={day}T1000&s=349.00&fn=9999078900009999&i=12&fp=1234567890&n=1"),
        };
        assert_eq!(counter.refused(sold_on("20260215")).await, "return_too_late");
        counter.give(sold_on("20260216")).await;
    });
}

#[test]
fn goods_outside_the_catalogue_have_the_default_rate() {
    let shop = TillRig::new();
    shop.set(&TaxRules { default_vat: VatRate::percent(5), ..TaxRules::default() });
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.give(priced("ANY", "105.00")).await;
        counter.give(priced("MILK", "110.00")).await;
        assert_eq!(vat(&closed(counter.cash("215.00").await)), ["5: 5.00", "10: 10.00"]);
    });
}

#[test]
fn sales_are_printed_only_if_set_and_in_the_set_width_language_and_template() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sale(&[("1", "BAG")], "7.00").await;
    });
    assert!(shop.printer.paper().is_empty());
    let template = Some(format!("Corner shop\n{}", receipt_text::built_in("en")));
    shop.set(&ReceiptText {
        print_sales: true,
        columns: 24,
        language: "en".to_owned(),
        template,
        ..ReceiptText::default()
    });
    shop.run(async |counter| counter.sale(&[("1", "MILK")], "89.90").await);
    let paper = shop.printer.paper();
    assert_eq!(paper[..2], ["NOT A FISCAL RECEIPT", "Corner shop"]);
    let total = paper.iter().rfind(|line| line.ends_with("89.90")).expect("a sum with a decimal point");
    assert_eq!(total.chars().count(), 24, "{paper:#?}");
}
