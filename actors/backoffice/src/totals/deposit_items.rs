//! Learns which items are deposits on packaging, because the returns of earlier releases do not say so.

use std::collections::BTreeSet;

use db::bulk::{self, UpsertSpec};
use domain::item::Item;
use domain::receipt::ReceiptKind;
use link::datasets::read::by_keys;
use messages::v1::catalogue::ITEMS;
use messages::v1::receipt::{DepositItems, Receipt};
use sea_orm::{DatabaseTransaction, DbErr, Value};

const DEPOSIT_ITEM: UpsertSpec = UpsertSpec { key: &["code"], ..UpsertSpec::new("deposit_item", &[]) };

/// Returns those that these receipts need. They were sold as a deposit, or the catalogue says that they are bought back.
pub(crate) async fn learn(transaction: &DatabaseTransaction, receipts: &[&Receipt]) -> Result<DepositItems, DbErr> {
    let lines_of = |is_wanted: fn(&Receipt) -> bool| {
        receipts.iter().filter(move |receipt| is_wanted(receipt)).flat_map(|receipt| &receipt.lines)
    };
    let sold = lines_of(|_| true).filter(|line| line.deposit_of.is_some());
    let mut found = BTreeSet::from_iter(sold.map(|line| line.code.0.clone()));
    if found.is_empty() && receipts.iter().all(|receipt| receipt.kind == ReceiptKind::Sale) {
        return Ok(DepositItems::default());
    }

    let mut known = trade::sales::deposit_items(transaction).await?;
    let brought = lines_of(Receipt::is_without_receipt).map(|line| line.code.0.as_str());
    let unknown = BTreeSet::from_iter(brought.filter(|code| !known.0.contains(*code)));
    let items = by_keys::<Item>(transaction, ITEMS, unknown).await?;
    found.extend(items.into_iter().filter(|(_, item)| item.buy_back).map(|(code, _)| code));

    found.retain(|code| !known.0.contains(code));
    bulk::write(transaction, &DEPOSIT_ITEM, found.iter().map(|code| Value::from(code.as_str())).collect()).await?;
    known.0.append(&mut found);
    Ok(known)
}
