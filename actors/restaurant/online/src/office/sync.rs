//! The head office's side of [`restaurant::online::wire`]. A report without news only reads.

use std::sync::Arc;

use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, require_store};
use program::size_limit::fitting;
use restaurant::online::order::{OnlineFailure, OnlineOrder, OnlineStatus};
use restaurant::online::wire::{OnlineSyncRequest, OnlineSyncResponse, OnlineSyncRpc};
use restaurant::wire::version;
use sea_orm::DbErr;

use super::OnlineOffice;
use super::records::OnlineRecord;

impl OnlineRecord {
    /// Returns the record as it is after the restaurant's report, if that changes it.
    fn after(&self, report: &OnlineSyncRequest, now_ms: i64) -> Option<OnlineRecord> {
        let mut next = self.clone();
        match report.progress.get(&self.order.id) {
            Some(progress) => next.progress = progress.clone(),
            None if !self.is_handed_over && self.is_overdue(now_ms) => next.progress.fail(OnlineFailure::Expired),
            None => {}
        }
        next.is_handed_over = true;
        (next != *self).then_some(next)
    }

    /// A restaurant that has lost an order in a restore may have cooked it, so a person must decide. An order that is
    /// about to end must not reach the kitchen either.
    fn for_restaurant(&self, now_ms: i64) -> Arc<OnlineOrder> {
        let mut order = self.order.clone();
        if self.progress.status != OnlineStatus::Placed || self.is_cancelling() || self.is_overdue(now_ms) {
            Arc::make_mut(&mut order).needs_acceptance = true;
        }
        order
    }
}

impl OnlineOffice {
    /// Returns the orders that are due at the restaurant and still open. All are stored as handed over.
    async fn take_progress(
        &self,
        store: &str,
        report: &OnlineSyncRequest,
        now_ms: i64,
    ) -> Result<Vec<OnlineRecord>, DbErr> {
        let records = OnlineRecord::open_until(&self.database.reader, store, now_ms).await?;
        if records.iter().all(|record| record.after(report, now_ms).is_none()) {
            return Ok(records);
        }

        let transaction = self.lock(store).await?;
        let mut records = OnlineRecord::open_until(&transaction, store, now_ms).await?;
        for record in &mut records {
            let Some(mut next) = record.after(report, now_ms) else { continue };
            if next.progress == record.progress {
                next.save(&transaction).await?;
            } else {
                self.publish_order(&transaction, &mut next).await?;
            }
            *record = next;
        }
        transaction.commit().await?;
        records.retain(|record| record.progress.status.is_open());
        Ok(records)
    }

    async fn exchange(&self, store: &str, report: &OnlineSyncRequest) -> Result<OnlineSyncResponse, DbErr> {
        let now_ms = self.clock.now_ms();
        let wants_menu = self.keep_storefront(store, report).await?;
        let records = self.take_progress(store, report, now_ms).await?;
        let unknown = records.iter().filter(|record| !report.progress.contains_key(&record.order.id));
        let mut response = OnlineSyncResponse {
            wants_menu,
            open: records.iter().map(|record| record.order.id).collect(),
            orders: fitting(unknown.map(|record| record.for_restaurant(now_ms))),
            ..OnlineSyncResponse::default()
        };
        for record in records.iter().filter(|record| report.progress.contains_key(&record.order.id)) {
            match &record.cancelled_by {
                Some(who) if record.is_cancelling() => {
                    response.cancelled.insert(record.order.id, who.clone());
                }
                _ if record.is_overdue(now_ms) => response.expired.push(record.order.id),
                _ => {}
            }
        }

        for (reservation, table) in &report.arrived {
            self.note_arrival(store, *reservation, table).await?;
        }
        let expected = self.expected_guests(store).await?;
        if version(&expected) != report.reservations_version {
            response.reservations = Some(expected);
        }
        Ok(response)
    }
}

impl Responder<OnlineSyncRpc> for OnlineOffice {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store takes online orders")
    }

    async fn respond(&self, from: &Peer, report: OnlineSyncRequest) -> Result<OnlineSyncResponse, RequestRefusal> {
        self.exchange(&from.name, &report).await.map_err(RequestRefusal::other)
    }
}
