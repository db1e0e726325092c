//! Reads documents back from the ledger's tables, till by till and a page at a time.

mod rows;

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::path::Path;

use anyhow::Context;
use chrono::NaiveDate;
use db::scratch::sql;
use domain::numbers::NumberSet;
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use sea_orm::{ConnectionTrait, DatabaseConnection, FromQueryResult};
use serde::{Deserialize, Serialize};

use crate::batch::{BatchBuilder, BatchItem, ExportBatch, ExportPeriod};
use crate::cursor::{DocumentKey, ExportCursor};
use crate::format::ExchangeFormat;
use crate::settings::PartnerSettings;

/// A till as the ledger had it at one moment. Reading stops there, so that a Z report never overtakes its receipts.
#[derive(Clone, Serialize, Deserialize, FromQueryResult)]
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

/// The tills of `settings` that have changed since `partner` took everything, or all of them. One statement that reads
/// no documents.
pub(crate) async fn tills(
    reader: &DatabaseConnection,
    settings: &PartnerSettings,
    partner: Option<&str>,
) -> anyhow::Result<VecDeque<TillSnapshot>> {
    const ALL: &str = "SELECT t.* FROM (SELECT s.store, s.till, s.last_sequence, s.shift, s.shift_open, \
        COALESCE(p.parked, 0) AS parked, COALESCE(h.sequence, s.last_sequence) - COALESCE(p.parked, 0) AS version \
        FROM till_state s LEFT JOIN origin_head h ON h.store = s.store AND h.till = s.till \
        LEFT JOIN (SELECT store, till, COUNT(*) AS parked FROM parked GROUP BY store, till) p \
        ON p.store = s.store AND p.till = s.till) t";
    const CHANGED: &str = "LEFT JOIN exchange_cursor c ON c.partner = $1 AND c.store = t.store AND c.till = t.till \
        WHERE c.version IS NULL OR c.version <> t.version";
    let query = match partner {
        Some(partner) => sql(reader, &format!("{ALL} {CHANGED}"), [partner.into()]),
        // The database of an earlier version has no cursors.
        None => sql(reader, ALL, []),
    };
    let mut tills = TillSnapshot::find_by_statement(query).all(reader).await?;
    tills.retain(|till| {
        settings.has_store(&till.store) && (settings.foreign || till.till < FIRST_FOREIGN_TILL.0.into())
    });
    // Sorted here, because databases collate differently.
    tills.sort_by(|a, b| a.key().cmp(&b.key()));
    Ok(tills.into())
}

impl TillSnapshot {
    fn key(&self) -> (&str, i64) {
        (&self.store, self.till)
    }

    /// A cursor that skips what is before these days, and the till as it was after them. Receipts have no index by
    /// day, so the search goes through the shifts.
    pub(crate) async fn narrow(
        &self,
        reader: &DatabaseConnection,
        days: &RangeInclusive<NaiveDate>,
    ) -> anyhow::Result<(TillSnapshot, ExportCursor)> {
        const OF_TILL: &str = "WHERE store = $1 AND till = $2";
        let values = [self.store.as_str().into(), self.till.into(), (*days.start()).into(), (*days.end()).into()];
        let range = async |text: String| {
            let row = reader.query_one_raw(sql(reader, &text, values.clone())).await?.context("no row")?;
            anyhow::Ok((row.try_get_by_index::<Option<i64>>(0)?, row.try_get_by_index::<Option<i64>>(1)?))
        };
        let (before, after) = range(format!(
            "SELECT (SELECT MAX(shift) FROM shift {OF_TILL} AND shift < \
             (SELECT COALESCE(MIN(shift), {max}) FROM shift {OF_TILL} AND business_day >= $3)), \
             (SELECT MIN(shift) FROM shift {OF_TILL} AND shift > \
             (SELECT COALESCE(MAX(shift), 0) FROM shift {OF_TILL} AND business_day <= $4))",
            max = i64::MAX
        ))
        .await?;
        let before = before.unwrap_or(0);
        let after = after.unwrap_or(i64::MAX);
        // The "+ 0" keeps planners from walking the till's whole history in the order of its numbers.
        let (first, last) = range(format!(
            "SELECT MIN(sequence + 0), MAX(sequence + 0) FROM receipt {OF_TILL} \
             AND shift BETWEEN {before} AND {after} AND business_day BETWEEN $3 AND $4"
        ))
        .await?;
        let cursor = ExportCursor {
            receipts: NumberSet::below(first.unwrap_or(self.last_sequence)),
            openings: NumberSet::below(before),
            closings: NumberSet::below(before),
            cash_from_shift: before,
            ..ExportCursor::default()
        };
        let last_sequence = self.last_sequence.min(last.unwrap_or(0));
        let shift = self.shift.min(after);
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
            let heads = queues.iter_mut().filter_map(|queue| Some((queue.rows.front()?.order(), queue)));
            let next = heads.min_by_key(|(order, _)| *order).and_then(|(_, queue)| queue.rows.pop_front());
            let Some(row) = next else { break };
            cursor.take(row.shift, row.key);
            last_shift = row.shift;
            let Some(document) = row.document.filter(|_| days.contains(&row.day)) else { continue };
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
        let mut left = tills(reader, settings, None).await?;
        left.retain(|till| {
            (period.stores.is_empty() || period.stores.contains(&till.store))
                && (period.tills.is_empty() || period.tills.iter().any(|number| i64::from(*number) == till.till))
                && self.position.as_ref().is_none_or(|(current, _)| current.key() <= till.key())
        });
        Ok(left)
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

/// What an export on demand reads from.
pub(crate) struct ExportSource<'a> {
    pub(crate) reader: &'a DatabaseConnection,
    pub(crate) settings: &'a PartnerSettings,
    pub(crate) format: &'a dyn ExchangeFormat,
    pub(crate) spool: &'a Path,
}

impl ExportSource<'_> {
    /// One batch for each of `streams`. `progress` hears the number of documents of each page.
    pub(crate) async fn period(
        &self,
        period: &ExportPeriod,
        streams: &[&'static str],
        progress: impl Fn(u64),
    ) -> anyhow::Result<Vec<ExportBatch>> {
        let mut builders: Vec<_> = streams.iter().map(|stream| BatchBuilder::spooled(stream, self.spool)).collect();
        let mut walk = ExportScan::new(period)?;
        let mut tills = walk.tills(self.reader, self.settings).await?;
        let mut items = Vec::new();
        while !tills.is_empty() {
            walk.step(self.reader, &mut tills, &mut items).await?;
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
