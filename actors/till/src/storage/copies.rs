//! Makes the till's receipts into documents again, for a store that has lost them. It keeps no other documents for good.

use db::Executor;
use domain::ids::TillAddress;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::gaps::{DocumentCopy, StoredDocuments, StoredExtent, StoredPosition};
use messages::v1::document::{Document, ReceiptCancelled, ReceiptParked};
use sea_orm::DbErr;

use crate::storage::store::{self, EndedReceipt};

const PAGE_RECEIPTS: u64 = 200;

#[derive(Clone, Copy, Debug)]
pub struct TillCopies;

impl StoredDocuments for TillCopies {
    fn extent<'a>(&'a self, db: &'a dyn Executor, _: &'a TillAddress) -> BoxFuture<'a, Result<StoredExtent, DbErr>> {
        extent(db).boxed()
    }

    fn after<'a>(
        &'a self,
        db: &'a dyn Executor,
        _: &'a TillAddress,
        position: StoredPosition,
    ) -> BoxFuture<'a, Result<Vec<DocumentCopy>, DbErr>> {
        copies_after(db, position).boxed()
    }
}

async fn extent(db: &dyn Executor) -> Result<StoredExtent, DbErr> {
    let status = store::load(db).await?.state.status;
    let end = StoredPosition {
        shift: status.last_shift,
        receipt: store::last_ended(db).await?.map_or(0, |last| last.receipt.sequence),
        notes: if status.shift.is_some() { 0 } else { StoredPosition::ALL_NOTES },
    };
    Ok(StoredExtent { recent: StoredPosition::default(), end })
}

async fn copies_after(db: &dyn Executor, mut position: StoredPosition) -> Result<Vec<DocumentCopy>, DbErr> {
    let mut copies = Vec::new();
    for ended in store::ended_after(db, position.receipt, PAGE_RECEIPTS).await? {
        let sequence = ended.receipt.sequence;
        copies.extend(DocumentCopy::of_receipt(document_of(db, ended).await?, position));
        position.receipt = sequence;
    }
    Ok(copies)
}

async fn document_of(db: &dyn Executor, ended: EndedReceipt) -> Result<Document, DbErr> {
    if ended.is_closed() {
        return Ok(Document::ReceiptClosed(Box::new(ended.receipt)));
    }
    let receipt = ended.receipt;
    Ok(match store::parked_name(db, receipt.uid).await? {
        Some(name) if ended.kind == "parked" => Document::ReceiptParked(Box::new(ReceiptParked { receipt, name })),
        _ => Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt })),
    })
}
