//! Keeps the barcodes that tills have sold without knowing them, and publishes the items that cashiers have added.

use std::time::Duration;

use db::Executor;
use domain::barcode;
use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::item::merge::{ItemMerge, MergeKind};
use domain::money::Money;
use domain::tax::TaxClassId;
use domain::text::name_form;
use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::datasets::read::{items_with_barcode, scan};
use link::datasets::{self, encoded};
use link::incoming::IncomingDocument;
use link::notifier::Notifier;
use messages::codec::to_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::document::{AUDIT_NOTED, AuditKind, Document};
use program::feature::NodeContext;
use runtime::clock::DAY_MS;
use sea_orm::{DatabaseConnection, DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

use crate::pages::PublisherHandle;
use crate::publisher::edits::{EditRow, RowEdit};
use crate::publisher::log::OnBehalfOf;
use crate::requests::{PublishError, PutItems};

/// The key is a barcode. Only the head office has this dataset, and the tills' documents fill it again after a restore.
const DATASET: &str = "unknown_barcodes";
/// The inbox names a barcode for this long, unless somebody deals with it sooner.
const LISTED_MS: i64 = 14 * DAY_MS;
const PAUSE: Duration = Duration::from_millis(100);

#[derive(Serialize, Deserialize)]
pub(crate) struct UnknownBarcode {
    pub(crate) barcode: String,
    /// It is the name of the new item, or else of the group.
    pub(crate) name: String,
    pub(crate) price: Money,
    pub(crate) group: Option<String>,
    pub(crate) tax_class: Option<TaxClassId>,
    pub(crate) store: StoreId,
    pub(crate) at_ms: i64,
    pub(crate) outcome: BarcodeOutcome,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum BarcodeOutcome {
    SoldForAmount,
    ToPublish(Box<Item>),
    /// The item's row had this version, until somebody has looked after it.
    Published(u64),
    /// Other goods in the archive have the barcode as their code. A new item would take over their stock and sales.
    CodeTaken,
    /// The barcode was that of an archived item, which is on sale again at the cashier's price.
    BroughtBack {
        code: ItemCode,
        version: u64,
    },
}

struct BarcodeCollector {
    arrived: Notifier,
}

impl DocumentHook for BarcodeCollector {
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        Box::pin(async move {
            for document in documents.iter().filter(|document| document.type_id == AUDIT_NOTED) {
                let Ok(Document::AuditNoted(note)) = document.decoded() else { continue };
                if note.kind != AuditKind::UnknownBarcode {
                    continue;
                }
                let Some(sold) = note.item.clone() else { continue };
                let is_for_amount = sold.open_price.is_some();
                datasets::create_and_lock(transaction, DATASET).await?;
                // A sale for an amount must not take the place of an item that waits.
                if is_for_amount && encoded::live_versions(transaction, DATASET, &[&note.subject]).await?.len() == 1 {
                    continue;
                }
                let unknown = UnknownBarcode {
                    barcode: note.subject.clone(),
                    name: note.reason.clone(),
                    price: note.amount.unwrap_or_default(),
                    store: note.store.clone(),
                    at_ms: note.at.timestamp_millis(),
                    group: sold.group.clone(),
                    tax_class: sold.tax_class.clone(),
                    outcome: if is_for_amount {
                        BarcodeOutcome::SoldForAmount
                    } else {
                        BarcodeOutcome::ToPublish(sold)
                    },
                };
                datasets::put(transaction, DATASET, vec![(note.subject.clone(), to_body(&unknown))]).await?;
                self.arrived.notify();
            }
            Ok(())
        })
    }
}

async fn all(db: &dyn Executor) -> Result<Vec<UnknownBarcode>, DbErr> {
    let mut found = Vec::new();
    scan(db, DATASET, |_, unknown| found.push(unknown)).await?;
    Ok(found)
}

async fn is_known(db: &dyn Executor, barcode: &str) -> Result<bool, DbErr> {
    let has_code = !encoded::live_versions(db, ITEMS, &[barcode]).await?.is_empty();
    Ok(has_code || !items_with_barcode(db, barcode).await?.is_empty())
}

/// Lists at most `limit` barcodes that still need somebody, the latest first.
pub(crate) async fn waiting(db: &dyn Executor, limit: usize) -> Result<Vec<UnknownBarcode>, DbErr> {
    let mut found = all(db).await?;
    found.sort_by_key(|unknown| std::cmp::Reverse(unknown.at_ms));
    let mut waiting = Vec::new();
    for unknown in found {
        let needs_somebody = match unknown.outcome {
            _ if waiting.len() == limit => break,
            BarcodeOutcome::Published(version) => {
                encoded::row_version(db, ITEMS, &unknown.barcode).await? == Some(version)
            }
            BarcodeOutcome::BroughtBack { ref code, version } => {
                encoded::row_version(db, ITEMS, &code.0).await? == Some(version)
            }
            _ => !is_known(db, &unknown.barcode).await?,
        };
        waiting.extend(needs_somebody.then_some(unknown));
    }
    Ok(waiting)
}

/// Lists the archived items that have this barcode, also as their code, the latest first.
async fn archived_with(db: &DatabaseConnection, barcode: &str) -> Result<Vec<Item>, DbErr> {
    let key = barcode::key(barcode);
    let has_it = |item: &Item| item.code.0 == barcode || item.barcodes.iter().any(|own| barcode::key(own) == key);
    let archived = crate::pages::archive::matching(db, has_it).await?;
    Ok(archived.into_iter().map(|archived| archived.item).collect())
}

/// The barcode alone does not tell, because a maker may use it again.
fn is_same_goods(archived: &Item, added: &Item) -> bool {
    archived.unit.is_piece() && archived.vat == added.vat && name_form(&archived.name) == name_form(&added.name)
}

/// An archived item comes back in place of a duplicate, and takes over what the till has sold under the barcode.
async fn publish(db: &DatabaseConnection, publisher: &PublisherHandle, added: &Item) -> anyhow::Result<BarcodeOutcome> {
    let candidates = archived_with(db, &added.code.0).await?;
    let is_code_taken = candidates.iter().any(|item| item.code == added.code);
    let same = candidates.into_iter().find(|item| is_same_goods(item, added));
    let archived = same.map(|item| Item { price: added.price, ..item });
    if archived.is_none() && is_code_taken {
        return Ok(BarcodeOutcome::CodeTaken);
    }
    let items = [added.clone()].into_iter().chain(archived.clone()).collect();
    let published = match publisher.put_items.ask(PutItems { items }).await? {
        Ok(published) => published,
        Err(PublishError::Invalid(_)) => return Ok(BarcodeOutcome::SoldForAmount),
        Err(error) => return Err(error.into()),
    };
    let Some(Item { code, .. }) = archived else { return Ok(BarcodeOutcome::Published(published.version)) };
    if code != added.code {
        let merge = ItemMerge { from: added.code.clone(), into: code.clone(), kind: MergeKind::Duplicate };
        let message = EditRow { expected: None, edit: RowEdit::MergeItem(merge) };
        match publisher.edit_row.ask(OnBehalfOf { author: String::new(), message }).await? {
            Ok(_) | Err(PublishError::Invalid(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let version = encoded::row_version(db, ITEMS, &code.0).await?.unwrap_or_default();
    Ok(BarcodeOutcome::BroughtBack { code, version })
}

pub(crate) fn register(context: &mut NodeContext, publisher: PublisherHandle) {
    let arrived = Notifier::default();
    context.apply.add(std::sync::Arc::new(BarcodeCollector { arrived: arrived.clone() }));
    let database = context.database.clone();
    let clock = context.clock.clone();
    let task = program::follower::follower("catalogue/unknown-barcodes", &arrived, PAUSE, async move || {
        // The bell rings within the documents' transaction, which holds this lock until it ends.
        let waiting = database.begin().await?;
        datasets::create_and_lock(&waiting, DATASET).await?;
        waiting.rollback().await?;
        for mut unknown in all(&database.reader).await? {
            let key = unknown.barcode.clone();
            let row = match &unknown.outcome {
                BarcodeOutcome::ToPublish(item) if !is_known(&database.reader, &key).await? => {
                    unknown.outcome = Box::pin(publish(&database.reader, &publisher, item)).await?;
                    Some(to_body(&unknown))
                }
                BarcodeOutcome::ToPublish(_) => None,
                _ if clock.now_ms() - unknown.at_ms > LISTED_MS => None,
                _ => continue,
            };
            let transaction = database.begin().await?;
            match row {
                Some(body) => drop(datasets::put(&transaction, DATASET, vec![(key, body)]).await?),
                None => drop(datasets::remove(&transaction, DATASET, vec![key]).await?),
            }
            transaction.commit().await?;
        }
        anyhow::Ok(())
    });
    context.tree.child(task);
}
