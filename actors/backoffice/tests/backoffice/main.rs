//! The ledger, its sums, the reports and the rebuild, on a real SQLite file; or, with `OPENSTORE_TEST_POSTGRES` set to
//! `postgres://user@host:port`, on databases made there.

use std::sync::atomic::{AtomicU64, Ordering};

use backoffice::ledger::TradeLedger;
use backoffice::reports;
use backoffice::{incidents, rebuild};
use chrono::{DateTime, FixedOffset, TimeDelta};
use db::database::{Database, Location};
use db::scratch;
use domain::ids::{OperatorNumber, ReceiptId, StoreId, TillId};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use expect_test::{Expect, expect};
use link::apply::{Apply, ApplyOutcome, Peer, PeerRole};
use link::document::{Origin, ReceivedDocument};
use messages::v1::document::Document;
use messages::v1::receipt::{Receipt, ReceiptLine, ReceiptTender, VatSum};
use migrations::ServerMigrator;
use sea_orm::ConnectionTrait;
use uuid::Uuid;
use web::report::{ReportArguments, render};

mod answers;
mod documents;
mod marks;
mod misdated;
mod parked_receipts;
mod reconcile;
mod relay;
mod returned;
mod sales;
mod shifts;
mod voids;

struct TradeBooks {
    database: Database,
    location: Location,
    _folder: tempfile::TempDir,
    sequence: AtomicU64,
}

fn money(text: &str) -> Money {
    text.parse().unwrap()
}

fn at(text: &str) -> DateTime<FixedOffset> {
    DateTime::parse_from_rfc3339(text).unwrap()
}

/// A sale of lines "code quantity price rate" at a store's till 1, paid by `tender`.
fn sale(store: &str, sequence: u64, when: &str, tender: TenderKind, lines: &[(&str, &str, &str, &str)]) -> Receipt {
    let lines = (1..).zip(lines).map(|(number, (code, quantity, price, rate))| {
        let name = format!("Item {code}");
        harness::receipt::line(number, code, &name, quantity.parse().unwrap(), money(price), rate.parse().unwrap())
    });
    let mut receipt = harness::receipt::sale(store, sequence, at(when), lines.collect());
    receipt.uid = ReceiptId(Uuid::new_v5(&Uuid::NAMESPACE_OID, format!("{store}/{sequence}").as_bytes()));
    receipt.tenders[0].tender = tender;
    receipt
}

/// The receipt as till `till` made it.
fn at_till(mut receipt: Receipt, till: u32) -> Receipt {
    receipt.till = TillId(till);
    receipt.uid = ReceiptId(Uuid::new_v5(&receipt.uid.0, &till.to_be_bytes()));
    receipt
}

/// `sale` comes back whole by receipt `sequence`.
fn back(sale: &Receipt, sequence: u64) -> Receipt {
    let mut receipt = sale.clone();
    receipt.uid = ReceiptId(Uuid::new_v5(&sale.uid.0, &sequence.to_be_bytes()));
    receipt.sequence = sequence;
    receipt.kind = ReceiptKind::Return;
    receipt.at = sale.at + TimeDelta::hours(1);
    receipt.of = Some(sale.uid);
    for line in &mut receipt.lines {
        line.of_line = Some(line.line);
    }
    receipt
}

impl TradeBooks {
    async fn open() -> TradeBooks {
        let folder = tempfile::tempdir().unwrap();
        let location = scratch::location(folder.path(), "hq.sqlite").await;
        let database = Database::open::<ServerMigrator>(&location).await.unwrap();
        TradeBooks { database, location, _folder: folder, sequence: AtomicU64::new(0) }
    }

    fn received(&self, store: &str, document: &Document) -> ReceivedDocument {
        self.by_till(store, 1, document)
    }

    fn by_till(&self, store: &str, till: u32, document: &Document) -> ReceivedDocument {
        let sequence = self.sequence.fetch_add(1, Ordering::Relaxed) + 1;
        ReceivedDocument {
            id: Uuid::now_v7(),
            type_id: document.type_id(),
            schema: 1,
            origin: Origin { store: StoreId::new(store).unwrap(), till: TillId(till), sequence, chain: [0; 16] },
            created_ms: 0,
            body: document.to_body(),
        }
    }

    async fn apply(&self, batch: &[ReceivedDocument]) -> Vec<ApplyOutcome> {
        let transaction = self.database.begin().await.unwrap();
        let outcomes =
            TradeLedger::new(false).apply(&transaction, &Vec::from_iter(batch.iter().map(Into::into))).await.unwrap();
        transaction.commit().await.unwrap();
        outcomes
    }

    async fn receipts(&self, receipts: &[Receipt]) -> Vec<ApplyOutcome> {
        let batch: Vec<ReceivedDocument> = receipts
            .iter()
            .map(|receipt| {
                let document = Document::ReceiptClosed(Box::new(receipt.clone()));
                self.by_till(receipt.store.as_str(), receipt.till.0, &document)
            })
            .collect();
        self.apply(&batch).await
    }

    /// A report as CSV.
    async fn csv(&self, name: &str, more: &[(&str, &str)]) -> String {
        let more = more.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let arguments = ReportArguments { more, ..ReportArguments::default() };
        let table = reports::REPORTS.find(name).unwrap().run(&self.database.reader, &arguments).await.unwrap();
        String::from_utf8(render::csv(&table)).unwrap()
    }

    async fn report(&self, by: &str, expected: Expect) {
        let arguments = ReportArguments { by: Some(by.to_owned()), ..ReportArguments::default() };
        let table = reports::REPORTS.find("sales").unwrap().run(&self.database.reader, &arguments).await.unwrap();
        expected.assert_eq(&render::text(&table));
    }

    async fn incidents(&self) -> Vec<String> {
        let newest = incidents::newest(&self.database.reader, None, 10).await.unwrap();
        newest.into_iter().map(|incident| incident.text).collect()
    }
}

fn trade() -> Vec<Receipt> {
    use TenderKind::{Card, Cash};
    let first = sale("S1", 1, "2026-11-25T09:15:00+03:00", Cash, &[("10", "2", "89.90", "10"), ("20", "1", "7", "22")]);
    let second = sale("S1", 2, "2026-11-25T10:01:00+03:00", Card, &[("20", "3", "7", "22")]);
    let other =
        sale("S2", 1, "2026-11-26T09:00:00+03:00", Cash, &[("10", "0.475", "89.90", "10"), ("9", "1", "5", "none")]);
    let returned = back(&first, 3);
    vec![first, second, other, returned]
}

fn parked(outcome: &ApplyOutcome) -> &str {
    match outcome {
        ApplyOutcome::Park { reason } => reason,
        other => panic!("not parked but {other:?}"),
    }
}

#[tokio::test]
async fn invariant_bo1_a_receipt_is_applied_once() {
    let shop = TradeBooks::open().await;
    let trade = trade();
    assert_eq!(shop.receipts(&trade).await, vec![ApplyOutcome::Applied; 4]);
    assert_eq!(shop.receipts(&trade).await, vec![ApplyOutcome::Duplicate; 4]);
    // Twice in one batch.
    let again = sale("S1", 4, "2026-11-25T11:00:00+03:00", TenderKind::Cash, &[("10", "1", "1", "10")]);
    assert_eq!(shop.receipts(&[again.clone(), again]).await, vec![ApplyOutcome::Applied, ApplyOutcome::Duplicate]);
    shop.report(
        "store",
        expect![[r#"
            store  receipts   sales  returns    net   vat  sale_receipts  gross_sales  goods_discounts  goods_returns  net_sales   tax
            -----  --------  ------  -------  -----  ----  -------------  -----------  ---------------  -------------  ---------  ----
            S1            4  208.80   186.80  22.00  3.88              3       187.31             0.00         169.19      18.12  3.88
            S2            1   47.70     0.00  47.70  3.88              1        43.82             0.00           0.00      43.82  3.88
            -----  --------  ------  -------  -----  ----  -------------  -----------  ---------------  -------------  ---------  ----
            total         5  256.50   186.80  69.70  7.76              4       231.13             0.00         169.19      61.94  7.76
        "#]],
    )
    .await;
}

#[tokio::test]
async fn invariant_bo3_what_does_not_add_up_is_parked_and_changes_nothing() {
    let shop = TradeBooks::open().await;
    let good = sale("S1", 1, "2026-11-25T09:15:00+03:00", TenderKind::Cash, &[("10", "2", "89.90", "10")]);
    shop.receipts(std::slice::from_ref(&good)).await;
    let next =
        |sequence| sale("S1", sequence, "2026-11-25T09:16:00+03:00", TenderKind::Cash, &[("10", "2", "89.90", "10")]);

    let mut total = next(2);
    total.total = money("1.00");
    let mut tenders = next(2);
    tenders.change = money("0.01");
    let mut vat = next(2);
    vat.vat[0].amount += money("5.00");
    let mut negative = next(2);
    negative.lines[0].amount = money("-1.00");
    let mut taken = next(1);
    taken.uid = ReceiptId(Uuid::now_v7());
    let mut reasons = String::new();
    for wrong in [total, tenders, vat, negative, taken] {
        // The uid of a taken number differs from run to run.
        let outcome = shop.receipts(&[wrong]).await;
        reasons += &parked(&outcome[0]).replace(&good.uid.to_string(), "UID");
        reasons.push('\n');
    }
    expect![[r#"
        its lines make 179.80, its total says 1.00
        its tenders less the change make 179.79, its total says 179.80
        the VAT of its lines at rate 10 makes 16.35, its VAT says 21.35
        the amount of line 1 is -1.00, which is below zero or larger than any sale
        number 1 of S1/1 is taken by another receipt, UID
    "#]]
    .assert_eq(&reasons);

    let elsewhere = shop.received("S2", &Document::ReceiptClosed(Box::new(next(2))));
    assert_eq!(parked(&shop.apply(&[elsewhere]).await[0]), "it says it was made at S1/1, but it came from S2/1");

    let mut garbage = shop.received("S1", &Document::ReceiptClosed(Box::new(next(2))));
    garbage.body.truncate(20);
    let follower = shop.received("S1", &Document::ReceiptClosed(Box::new(next(3))));
    let other = sale("S2", 1, "2026-11-25T09:16:00+03:00", TenderKind::Cash, &[("10", "1", "1", "10")]);
    let other = shop.received("S2", &Document::ReceiptClosed(Box::new(other)));
    let mut newer = shop.received("S2", &Document::ReceiptClosed(Box::new(next(2))));
    newer.type_id = 999;
    let outcomes = shop.apply(&[garbage, follower, other, newer]).await;
    assert!(parked(&outcomes[0]).starts_with("the body cannot be read"));
    assert_eq!(parked(&outcomes[1]), "an earlier document of the same till is parked");
    assert_eq!(outcomes[2..], [ApplyOutcome::Applied, ApplyOutcome::Unsupported]);
    shop.report(
        "store",
        expect![[r#"
            store  receipts   sales  returns     net    vat  sale_receipts  gross_sales  goods_discounts  goods_returns  net_sales    tax
            -----  --------  ------  -------  ------  -----  -------------  -----------  ---------------  -------------  ---------  -----
            S1            1  179.80     0.00  179.80  16.35              1       163.45             0.00           0.00     163.45  16.35
            S2            1    1.00     0.00    1.00   0.09              1         0.91             0.00           0.00       0.91   0.09
            -----  --------  ------  -------  ------  -----  -------------  -----------  ---------------  -------------  ---------  -----
            total         2  180.80     0.00  180.80  16.44              2       164.36             0.00           0.00     164.36  16.44
        "#]],
    )
    .await;
}

#[tokio::test]
async fn sums_of_a_month_whose_receipts_were_put_away_stay() {
    let shop = TradeBooks::open().await;
    shop.receipts(&trade()).await;
    shop.database.writer.execute_unprepared("DELETE FROM receipt").await.unwrap();
    let rebuilt = rebuild::rebuild(&shop.database, true, rebuild::RebuildScope::MonthsWithReceipts).await.unwrap();
    assert_eq!((rebuilt.differences, rebuilt.archived_months), (0, vec!["2026-11".to_owned()]));
    let all = rebuild::rebuild(&shop.database, false, rebuild::RebuildScope::Everything).await.unwrap();
    assert!(all.differences > 0 && all.archived_months.is_empty());
}

#[tokio::test]
async fn invariant_bo2_rebuild_finds_a_corrupted_sum_and_mends_it() {
    let shop = TradeBooks::open().await;
    shop.receipts(&trade()).await;
    let clean = rebuild::rebuild(&shop.database, false, rebuild::RebuildScope::Everything).await.unwrap();
    assert_eq!((clean.receipts, clean.stores, clean.differences), (4, 2, 0), "{:?}", clean.told);
    let spoil = "UPDATE sales_item SET sales = sales + 1 WHERE store = 'S1' AND code = '20'";
    shop.database.writer.execute_unprepared(spoil).await.unwrap();
    shop.database.writer.execute_unprepared("DELETE FROM sales_tender WHERE store = 'S2'").await.unwrap();
    let found = rebuild::rebuild(&shop.database, true, rebuild::RebuildScope::Everything).await.unwrap();
    expect![[r#"
        sales_item ((2026-11-25, "S1"), "20"): the table says ItemSums { name: "", quantity: 3000, sums: Sums { receipts: 3, sales: 2801, returns: 700, vat: 379, net_sales: 1721 } }, the receipts make ItemSums { name: "", quantity: 3000, sums: Sums { receipts: 3, sales: 2800, returns: 700, vat: 379, net_sales: 1721 } }
        sales_tender ((2026-11-26, "S2"), "cash"): missing, the receipts make TenderSums { sums: Sums { receipts: 1, sales: 4770, returns: 0, vat: 0, net_sales: 0 }, tips: 0 }"#]].assert_eq(&found.told.join("\n"));
    assert_eq!(
        rebuild::rebuild(&shop.database, false, rebuild::RebuildScope::Everything).await.unwrap().differences,
        0
    );
}
