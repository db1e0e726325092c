//! Goods that are past a date in their GS1 code. The shop's clock says 2 March 2026, 10:00.

use chrono::TimeDelta;
use messages::v1::document::AuditKind;
use messages::v1::settings::{ExpiredGoods, SaleRules};
use messages::v1::till::TillCommand;

use crate::shop::{TillRig, approve, closed, park, recall, scan};

/// With its batch, the code of a six-digit date is as long as that of a tobacco pack.
fn milk(date: &str) -> String {
    format!("0104600000000015{date}10A17")
}

#[test]
fn expired_goods_are_refused_but_come_back() {
    TillRig::new().run(async |counter| {
        counter.open_shift("500.00").await;
        for expired in ["17260301", "17260200", "70032603020959"] {
            assert_eq!(counter.refused(scan(&milk(expired))).await, "goods_expired", "{expired}");
        }
        // The date may be in the code that the till asks for.
        counter.asked(scan("4600000000084")).await;
        assert_eq!(counter.refused(scan("010460000000008421A1~11720030193abcd")).await, "goods_expired");
        for fresh in ["17260302", "17260300", "70032603021001", "15260302"] {
            assert!(!counter.scan(&milk(fresh)).await.is_past_date, "{fresh}");
        }
        assert!(counter.scan(&milk("15260301")).await.is_past_date, "a best-before date only warns");
        closed(counter.cash("500.00").await);

        counter.give(TillCommand::ToggleReturn).await;
        counter.scan(&milk("17260301")).await;
        closed(counter.cash("89.90").await);
    });
}

#[test]
fn a_supervisor_allows_one_expired_item_at_a_time() {
    let shop = TillRig::staffed();
    shop.set(&SaleRules { expired_goods: ExpiredGoods::AskSupervisor, ..SaleRules::default() });
    shop.run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        counter.lacks(scan(&milk("17260301"))).await;
        assert_eq!(counter.refused(approve("9", "9999")).await, "missing_right");
        assert!(counter.give(approve("5", "5555")).await.is_past_date);
        counter.lacks(scan(&milk("17260301"))).await;
        counter.give(TillCommand::Decline).await;
        counter.give(park()).await;
        assert_eq!(counter.give(recall()).await.notes, [""; 0]);
        assert_eq!(closed(counter.cash("89.90").await).lines.len(), 1);
        assert_eq!(counter.audits(AuditKind::Approved).await.len(), 1);
    });
}

#[test]
fn a_shop_may_sell_them_with_a_notice() {
    let shop = TillRig::new();
    shop.set(&SaleRules { expired_goods: ExpiredGoods::Sell, ..SaleRules::default() });
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        assert!(counter.scan(&milk("17260301")).await.is_past_date);
    });
}

#[test]
fn goods_that_expire_while_they_are_parked_are_left_out() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.scan(&milk("17260302")).await;
        counter.scan(&milk("17260303")).await;
        counter.give(park()).await;
        shop.later(TimeDelta::hours(15));
        let notes = counter.give(recall()).await.notes;
        assert_eq!(notes, ["MILK is left out: these goods have expired: put them aside"]);
        assert_eq!(counter.view().await.lines.len(), 1);
    });
}
