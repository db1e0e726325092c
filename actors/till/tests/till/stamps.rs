//! Excise stamps: each Ukrainian one is sold once, and a Russian one is refused for what it is.

use domain::tender::TenderKind::Cash;
use messages::v1::catalogue::Item;
use messages::v1::receipt::Receipt;
use messages::v1::till::{PromptAnswer, TillCommand, TillPrompt};

use crate::shop::{TillRig, back, closed, park, quantity, recall, scan, sell, void};

fn stamps(receipt: &Receipt) -> Vec<&str> {
    receipt.lines.iter().filter_map(|line| line.fiscal.excise_stamp.as_deref()).collect()
}

#[test]
fn each_bottle_brings_its_own_stamp() {
    let mut shop = TillRig::new();
    shop.has_fiscal_device = false;
    shop.run(async |counter| {
        counter.put_item(&Item { excise_stamp: true, ..counter.item("BATT").await }).await;
        counter.open_shift("0.00").await;
        assert_eq!(counter.refused(sell("2", "BATT")).await, "one_unit");
        assert_eq!(counter.asked(sell("1", "BATT")).await, TillPrompt::Stamp { name: "BATT".to_owned() });
        for wrong in ["4600000000015", "ABC1234567", "ABCD12345", "АВСD123456", ""] {
            assert_eq!(counter.refused(scan(wrong)).await, "not_a_stamp", "{wrong}");
        }
        counter.answer(PromptAnswer::Stamp("abcd123456".to_owned())).await;
        let more = TillCommand::ChangeQuantity { line: 1, quantity: quantity("2") };
        assert_eq!(counter.refused(more).await, "one_unit");

        counter.asked(TillCommand::RepeatLast).await;
        assert_eq!(counter.refused(scan("ABCD123456")).await, "stamp_twice");
        counter.scan("]C0ABCD123457").await;
        counter.give(void(2)).await;
        counter.asked(sell("1", "BATT")).await;
        counter.scan("ABCD123457").await;
        counter.give(park()).await;
        counter.give(recall()).await;
        let sale = closed(counter.cash("398.00").await);
        assert_eq!(stamps(&sale), ["ABCD123456", "ABCD123457"]);

        counter.asked(sell("1", "BATT")).await;
        assert_eq!(counter.refused(scan("ABCD123456")).await, "stamp_sold");
        assert_eq!(stamps(&closed(counter.give(back(sale.uid, &[(1, "1")], Cash)).await)), ["ABCD123456"]);
        counter.asked(sell("1", "BATT")).await;
        counter.scan("ABCD123456").await;
    });
}

#[test]
fn an_egais_stamp_is_named() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        let older = format!("22N00001{}", "CJ4Z".repeat(15));
        let newer = format!("1873000012{}", "K7QA".repeat(35));
        assert_eq!(counter.refused(scan(&older)).await, "egais_stamp");
        counter.asked(scan("4600000000084")).await;
        assert_eq!(counter.refused(scan(&newer)).await, "egais_stamp");
    });
}
