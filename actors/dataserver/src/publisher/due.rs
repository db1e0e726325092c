//! Publishes scheduled prices when they start or end. An item and its schedule change in one transaction, so every
//! process may do this, and it leaves the import that can be undone alone.

use std::cell::Cell;

use actix::Message;
use chrono::NaiveDateTime;
use domain::item::{self, Item};
use link::datasets::{self, encoded, local};
use messages::codec::{from_body, to_body};
use runtime::actor::{Handle, Scope};

use super::log::PreviousRows;
use super::{CataloguePublisher, ITEMS};
use crate::browse::CatalogueScan;
use crate::import::records::{RecordImporter, WAITING, change};
use crate::items::PutItem;
use crate::requests::PublishError;
use crate::rows;
use crate::schedule::{PriceSchedule, SCHEDULES};

/// Bring the prices of these items up to date. Sender: `catalogue/prices`. Answer: done. Repeat: harmless.
#[derive(Debug, Message)]
#[rtype(result = "Result<(), PublishError>")]
struct PublishDue(Vec<String>);

/// While the schedules have this version, none of them is due before this time.
#[derive(Clone, Copy, Default)]
pub(crate) struct NextDuePrice {
    version: u64,
    at: NaiveDateTime,
}

pub(crate) async fn publish(importer: &RecordImporter, next_due: &Cell<NextDuePrice>) -> anyhow::Result<()> {
    let db = &importer.ports.database.reader;
    let now = importer.ports.clock.trusted().local().naive_local();
    let version = datasets::version(db, SCHEDULES).await?;
    if version == next_due.get().version && now < next_due.get().at {
        return Ok(());
    }

    let mut scan = CatalogueScan::default();
    let mut next = NaiveDateTime::MAX;
    while let Some(page) = scan.next_rows(db, SCHEDULES).await? {
        let mut codes = Vec::new();
        for row in page {
            let due = from_body::<PriceSchedule>(&row.body)?.due.unwrap_or(now);
            next = next.min(due);
            if due <= now {
                codes.push(row.key);
            }
        }
        if !codes.is_empty() {
            importer.publisher.reference().ask(PublishDue(codes)).await??;
        }
    }
    next_due.set(NextDuePrice { version, at: next });
    Ok(())
}

impl Handle<PublishDue> for CataloguePublisher {
    async fn handle(&mut self, PublishDue(codes): PublishDue, _: &Scope<Self>) -> Result<(), PublishError> {
        let transaction = self.ports.database.begin().await?;
        let now = self.ports.clock.trusted().local();
        datasets::lock(&transaction, ITEMS).await?;
        let read = |dataset| encoded::bodies(&transaction, dataset, codes.iter().map(String::as_str));
        let on_sale = read(ITEMS).await?;
        let off_sale = read(WAITING).await?;

        let mut items = Vec::new();
        let mut waiting = Vec::new();
        let mut schedules = Vec::new();
        for (code, body) in read(SCHEDULES).await? {
            let (mut item, awaits_vat): (Item, bool) = match (on_sale.get(&code), off_sale.get(&code)) {
                (Some(body), _) => (from_body(body)?, false),
                (None, Some(body)) => from_body(body)?,
                (None, None) => continue,
            };
            let mut schedule: PriceSchedule = from_body(&body)?;
            schedule.catch_up(item.price, now.naive_local());
            if schedule.due.is_some() {
                schedules.push((code.clone(), to_body(&schedule)));
            }
            change::reprice(&mut item, schedule.price);
            match item::check(&item) {
                Err(invalid) => tracing::error!(code, ?invalid, "a scheduled price no longer fits its item"),
                Ok(()) if change::can_be_sold(&item) => items.push(PutItem { item, now }),
                Ok(()) => waiting.push((code, to_body(&(item, awaits_vat)))),
            }
        }

        local::delete_rows(&transaction, WAITING, items.iter().map(|put| put.item.code.0.clone()).collect()).await?;
        local::delete_rows(&transaction, SCHEDULES, codes).await?;
        datasets::put(&transaction, WAITING, waiting).await?;
        datasets::put(&transaction, SCHEDULES, schedules).await?;

        let before =
            PreviousRows::read(&transaction, ITEMS, items.iter().map(|put| put.item.code.0.clone()).collect()).await?;
        let written = rows::put(&transaction, ITEMS, items).await?;
        before.log(&transaction, "", now.timestamp_millis()).await?;
        transaction.commit().await?;

        let changed = self.committed(ITEMS, written).changed;
        tracing::info!(changed, "scheduled prices published");
        Ok(())
    }
}
