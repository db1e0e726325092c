//! A VAT rate that the fiscal device lacks never gets as far as a payment.

use domain::ids::ItemCode;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind::Card;
use domain::vat::VatRate;
use messages::v1::catalogue::Item;
use messages::v1::document::AuditKind;
use messages::v1::receipt::ReceiptTender;
use messages::v1::settings::TaxRules;
use messages::v1::till::{ItemChoice, TillCommand, WholeLine, WholeReceipt};

use crate::shop::{TillRig, back, closed, money, pay, quantity, scan, sell, void};

#[test]
fn a_rate_that_the_device_lacks_is_refused_on_every_way_in_and_reported_once() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        let vat = VatRate::percent(13);
        for code in ["BEER", "APPLE", "BOTTLE"] {
            counter.put_item(&Item { vat, ..counter.item(code).await }).await;
        }
        let code = ItemCode("ANY".to_owned());
        let quantity = quantity("1");
        let price = Some(money("5.00"));
        let typed = TillCommand::Sell { item: ItemChoice::Code(code.clone()), quantity, price, vat: Some(vat) };
        let whole = TillCommand::Whole(WholeReceipt {
            kind: ReceiptKind::Sale,
            lines: vec![WholeLine { code, name: None, quantity, price, vat: Some(vat) }],
            tenders: vec![ReceiptTender::new(Card, money("5.00"))],
            of: None,
            operator: None,
            customer: None,
        });
        for way in [scan("4600000000091"), sell("1", "BEER"), scan("2200123012500"), sell("1", "COLA"), typed, whole] {
            assert_eq!(counter.refused(way).await, "vat_rate_missing");
        }
        let notes = counter.audits(AuditKind::VatRateMissing).await;
        let notes: Vec<_> = notes.iter().map(|note| format!("{} {}", note.subject, note.reason)).collect();
        assert_eq!(notes, ["BEER 13", "APPLE 13", "BOTTLE 13", "ANY 13"]);
        assert_eq!(counter.sale(&[("1", "MILK")], "89.90").await.sequence, 1);
        counter.verify().await;
    });
}

#[test]
fn a_rate_that_the_device_has_lost_stops_payments_returns_and_recalled_lines() {
    let shop = TillRig::new();
    let sale = shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sell("1", "MILK").await;
        let sale = closed(counter.give(pay(Card, "89.90")).await);
        for is_parked in [true, false] {
            counter.sell("1", "MILK").await;
            counter.sell("1", "BAG").await;
            if is_parked {
                counter.give(TillCommand::Park { name: String::new() }).await;
            }
        }
        sale
    });
    shop.set(&TaxRules { device_rates: vec![VatRate::percent(22)], ..TaxRules::default() });
    shop.run(async |counter| {
        assert_eq!(counter.refused(pay(Card, "96.90")).await, "vat_rate_missing");
        counter.give(void(1)).await;
        closed(counter.cash("7.00").await);
        assert_eq!(counter.refused(back(sale.uid, &[], Card)).await, "vat_rate_missing");
        assert_eq!(shop.card.charges().len(), 1);
        assert_eq!(counter.give(TillCommand::Recall { parked: None }).await.notes.len(), 1);
        assert_eq!(closed(counter.cash("7.00").await).lines.len(), 1);
    });
}
