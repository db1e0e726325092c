//! Reads documents back from the ledger's tables, till by till and a page at a time.

mod rows;

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::path::Path;

use anyhow::Context;
use chrono::NaiveDate;
use db::QueryExt;
use domain::ids::{TillAddress, TillId};
use domain::numbers::NumberSet;
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use migrations::exchange::exchange_cursor::{Column, Entity};
use sea_orm::{ColumnTrait, DatabaseConnection, DbErr, EntityTrait, QueryFilter, QuerySelect};
use serde::{Deserialize, Serialize};
use trade::feed::{self, CursorVersion, FeedTotals, TillHead};

use crate::batch::{BatchBuilder, BatchItem, ExportBatch, ExportPeriod};
use crate::cursor::{DocumentKey, ExportCursor};
use crate::format::ExchangeFormat;
use crate::settings::PartnerSettings;

/// A till as the ledger had it at one moment. Reading stops there, so that a Z report never overtakes its receipts.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct TillSnapshot {
    pub(crate) store: String,
    pub(crate) till: i64,
    /// Changes whenever a document of the till is applied.
    pub(crate) version: i64,
    last_sequence: i64,
    shift: i64,
    shift_open: bool,
    /// How many of its documents wait to be applied.
    parked: i64,
}

/// The tills of `settings` that have changed since `partner` took everything, or all of them. It reads no documents.
pub(crate) async fn tills(
    reader: &DatabaseConnection,
    settings: &PartnerSettings,
    partner: Option<&str>,
) -> anyhow::Result<VecDeque<TillSnapshot>> {
    let mut heads = match partner {
        Some(partner) => changed_heads(reader, partner).await?,
        // The database of an earlier version has no cursors.
        None => feed::heads(reader, None).await?,
    };
    heads.retain(|TillHead { address, .. }| {
        settings.has_store(address.store.as_str()) && (settings.foreign || address.till < FIRST_FOREIGN_TILL)
    });
    Ok(heads.into_iter().map(TillSnapshot::of).collect())
}

async fn changed_heads(reader: &DatabaseConnection, partner: &str) -> Result<Vec<TillHead>, DbErr> {
    let totals = "SELECT COUNT(*) AS tills, CAST(COALESCE(SUM(version), 0) AS BIGINT) AS versions \
                  FROM exchange_cursor WHERE partner = $1";
    let taken: Option<FeedTotals> = db::sql(totals, [partner.into()]).fetch_row(reader).await?;
    if taken == Some(feed::totals(reader).await?) {
        return Ok(Vec::new());
    }
    let cursors = Entity::find().select_only().columns([Column::Store, Column::Till, Column::Version]);
    let cursors: Vec<CursorVersion> = cursors.filter(Column::Partner.eq(partner)).fetch_rows(reader).await?;
    feed::changed(reader, &cursors).await
}

impl TillSnapshot {
    fn of(head: TillHead) -> TillSnapshot {
        let TillHead { address, version, last_sequence, shift, shift_open, parked, .. } = head;
        TillSnapshot {
            store: address.store.to_string(),
            till: address.till.0.into(),
            version,
            last_sequence,
            shift,
            shift_open,
            parked,
        }
    }

    fn address(&self) -> anyhow::Result<TillAddress> {
        Ok(TillAddress { store: self.store.parse()?, till: TillId(self.till.try_into()?) })
    }

    fn key(&self) -> (&str, i64) {
        (&self.store, self.till)
    }

    /// A cursor that skips what is before these days, and the till as it was after them.
    pub(crate) async fn narrow(
        &self,
        reader: &DatabaseConnection,
        days: &RangeInclusive<NaiveDate>,
    ) -> anyhow::Result<(TillSnapshot, ExportCursor)> {
        let bounds = trade::shifts::bounds(reader, &self.address()?, days).await?;
        let cursor = ExportCursor {
            receipts: NumberSet::below(bounds.first_receipt.unwrap_or(self.last_sequence)),
            openings: NumberSet::below(bounds.shift_before),
            closings: NumberSet::below(bounds.shift_before),
            cash_from_shift: bounds.shift_before,
            ..ExportCursor::default()
        };
        let last_sequence = self.last_sequence.min(bounds.last_receipt.unwrap_or(0));
        let shift = self.shift.min(bounds.shift_after);
        Ok((TillSnapshot { last_sequence, shift, ..self.clone() }, cursor))
    }

    /// Append the next documents of `days` that `cursor` lacks, and advance it. Returns whether those were the last.
    pub(crate) async fn read_page(
        &self,
        reader: &DatabaseConnection,
        cursor: &mut ExportCursor,
        days: &RangeInclusive<NaiveDate>,
        items: &mut Vec<BatchItem>,
    ) -> anyhow::Result<bool> {
        let queues = rows::load(reader, self, cursor).await;
        let mut queues = queues.with_context(|| format!("cannot read till {} of store {}", self.till, self.store))?;

        let mut last_shift = 0;
        // When a full page runs out, the next document in order may be one that was not loaded.
        while !queues.iter().any(|queue| queue.has_more && queue.rows.is_empty()) {
            let Some(row) = rows::pop_earliest(&mut queues) else { break };
            cursor.take(row.shift, row.key);
            last_shift = row.shift;
            let Some(document) = row.document else { continue };
            if !days.contains(&row.day) {
                continue;
            }
            let cash_number = if matches!(row.key, DocumentKey::Cash(_)) { cursor.cash_count(row.shift) } else { 0 };
            items.push(BatchItem { sale: rows::sale(reader, &document).await?, document, cash_number });
        }

        if self.parked == 0 {
            cursor.forget_cash_before(last_shift.min(self.shift));
        }
        Ok(!queues.iter().any(|queue| queue.has_more))
    }
}

/// A pass over a period, which can be stored and continued.
#[derive(Serialize, Deserialize)]
pub(crate) struct ExportScan {
    period: ExportPeriod,
    position: Option<(TillSnapshot, ExportCursor)>,
}

impl ExportScan {
    pub(crate) fn new(period: &ExportPeriod) -> anyhow::Result<ExportScan> {
        period.check()?;
        Ok(ExportScan { period: period.clone(), position: None })
    }

    /// The tills that are left.
    pub(crate) async fn tills(
        &self,
        reader: &DatabaseConnection,
        settings: &PartnerSettings,
    ) -> anyhow::Result<VecDeque<TillSnapshot>> {
        let period = &self.period;
        let mut remaining = tills(reader, settings, None).await?;
        remaining.retain(|till| {
            (period.stores.is_empty() || period.stores.contains(&till.store))
                && (period.tills.is_empty() || period.tills.iter().any(|number| i64::from(*number) == till.till))
                && self.position.as_ref().is_none_or(|(current, _)| current.key() <= till.key())
        });
        Ok(remaining)
    }

    /// Append a page of the first of `tills`, and remove that till after its last page.
    pub(crate) async fn step(
        &mut self,
        reader: &DatabaseConnection,
        tills: &mut VecDeque<TillSnapshot>,
        items: &mut Vec<BatchItem>,
    ) -> anyhow::Result<()> {
        let Some(next) = tills.front() else { return Ok(()) };
        let days = self.period.from..=self.period.to;
        let position = match self.position.take().filter(|(current, _)| current.key() == next.key()) {
            Some(position) => position,
            None => next.narrow(reader, &days).await?,
        };
        let (till, cursor) = self.position.insert(position);
        if till.read_page(reader, cursor, &days, items).await? {
            tills.pop_front();
        }
        Ok(())
    }
}

/// An export on demand reads from this.
pub(crate) struct ExportSource<'a> {
    pub(crate) reader: &'a DatabaseConnection,
    pub(crate) settings: &'a PartnerSettings,
    pub(crate) format: &'a dyn ExchangeFormat,
    pub(crate) spool: &'a Path,
}

impl ExportSource<'_> {
    /// Makes one batch for each of `streams`. `progress` gets the number of documents of each page.
    pub(crate) async fn period(
        &self,
        period: &ExportPeriod,
        streams: &[&'static str],
        progress: impl Fn(u64),
    ) -> anyhow::Result<Vec<ExportBatch>> {
        let mut builders: Vec<_> = streams.iter().map(|stream| BatchBuilder::spooled(stream, self.spool)).collect();
        let mut scan = ExportScan::new(period)?;
        let mut tills = scan.tills(self.reader, self.settings).await?;
        let mut items = Vec::new();
        while !tills.is_empty() {
            scan.step(self.reader, &mut tills, &mut items).await?;
            progress(items.len() as u64);
            for item in items.drain(..) {
                let stream = self.format.stream(&item.document);
                if let Some(builder) = builders.iter_mut().find(|builder| Some(builder.stream) == stream) {
                    builder.push(&item)?;
                }
            }
        }
        Ok(builders.into_iter().map(BatchBuilder::finish).collect())
    }
}
