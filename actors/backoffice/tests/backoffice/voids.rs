//! Voided lines in their reports, for new receipts and for those that an earlier version stored.

use messages::v1::document::ReceiptCancelled;
use messages::v1::receipt::{ApprovedAction, QuantityReduction};
use web::rights::StoreScope;

use super::*;

/// A sale of one line, with a second, equal line that was voided.
fn with_void(store: &str, sequence: u64, operator: &str, price: &str) -> Receipt {
    let mut receipt = sale(store, sequence, "2026-11-25T09:15:00+03:00", TenderKind::Cash, &[("10", "1", price, "10")]);
    receipt.lines.push(ReceiptLine { line: 2, voided: true, ..receipt.lines[0].clone() });
    Receipt { operator: OperatorNumber(operator.to_owned()), ..receipt }
}

#[tokio::test]
async fn voided_lines_are_listed_once_and_summed_by_cashier() {
    let shop = TradeBooks::open().await;
    let mut first = with_void("S1", 1, "7", "10");
    first.reductions = vec![QuantityReduction { line: 1, quantity: "4".parse().unwrap(), amount: money("40") }];
    let requester = first.operator.clone();
    let approver = OperatorNumber("1".to_owned());
    first.approvals =
        vec![ApprovedAction { right: "void_lines".to_owned(), requester, approver, reason: String::new() }];
    shop.receipts(&[first.clone(), with_void("S2", 1, "8", "99.90"), first]).await;
    let cancelled = Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt: with_void("S1", 2, "7", "5") }));
    shop.apply(&[shop.received("S1", &cancelled)]).await;
    expect![[r#"
        day,store,till,number,at,kind,operator,operator_name,code,product,quantity,amount,approver
        2026-11-25,S1,1,1,2026-11-25 09:15:00,sale,7,,10,Item 10,4,40.00,1
        2026-11-25,S1,1,1,2026-11-25 09:15:00,sale,7,,10,Item 10,1,10.00,1
        2026-11-25,S1,1,2,2026-11-25 09:15:00,cancelled,7,,10,Item 10,1,5.00,
        2026-11-25,S2,1,1,2026-11-25 09:15:00,sale,8,,10,Item 10,1,99.90,
    "#]]
    .assert_eq(&shop.csv("voids", &[]).await);
    assert_eq!(
        shop.csv("voids_by_cashier", &[]).await,
        "operator,operator_name,lines,amount\n8,,1,99.90\n7,,3,55.00\n"
    );
    let own = ReportArguments { allowed: StoreScope(vec![StoreId::new("S2").unwrap()]), ..ReportArguments::default() };
    for name in ["voids", "voids_by_cashier"] {
        assert_eq!(reports::REPORTS.find(name).unwrap().run(&shop.database.reader, &own).await.unwrap().rows.len(), 1);
    }
}

#[tokio::test]
async fn an_upgrade_finds_the_voids_of_stored_receipts() {
    let shop = TradeBooks::open().await;
    let old: Vec<Receipt> = (1..=201).map(|sequence| with_void("S1", sequence, "7", "1")).collect();
    shop.receipts(&old).await;
    let downgrade = "DROP TABLE voided_line; DROP TABLE void_backlog; DELETE FROM seaql_migrations WHERE version = 'm20261225_voids'";
    shop.database.writer.execute_unprepared(downgrade).await.unwrap();
    let shop = TradeBooks { database: Database::open::<ServerMigrator>(&shop.location).await.unwrap(), ..shop };
    shop.receipts(&[with_void("S1", 202, "7", "1")]).await;
    backoffice::voids::read_backlog(&shop.database).await.unwrap();
    assert_eq!(shop.csv("voids_by_cashier", &[]).await, "operator,operator_name,lines,amount\n7,,202,202.00\n");
}
