//! Cuts the ledger into batches. They are queued in the transaction that stores the position after them (EX-1).

use std::collections::VecDeque;

use anyhow::{Context, ensure};
use chrono::NaiveDate;
use messages::v1::document::Document;
use sea_orm::{ConnectionTrait, Statement};

use crate::batch::{BatchItem, ExportBatch};
use crate::cursor::ExportCursor;
use crate::journal::{EntryKind, ExchangeEntry, ExchangeState};
use crate::partner::{Partner, blocking};
use crate::source::{ExportScan, TillSnapshot};

/// A cut ends after the page with which it reaches one of these.
const DOCUMENTS_MAX: usize = 1_000;
const LINES_MAX: usize = 20_000;
const TILLS_MAX: usize = 500;
/// No till has this version, so one that is stored with it is read again.
const UNFINISHED: i64 = -1;
/// The last day that both databases can compare.
const LAST_DAY: NaiveDate = NaiveDate::from_ymd_opt(9_999, 12, 31).expect("a valid date");

fn is_full(items: &[BatchItem]) -> bool {
    let lines = items.iter().map(|item| match &item.document {
        Document::ReceiptClosed(receipt) => receipt.lines.len(),
        Document::ReceiptCancelled(cancelled) => cancelled.receipt.lines.len(),
        _ => 0,
    });
    items.len() >= DOCUMENTS_MAX || lines.sum::<usize>() >= LINES_MAX
}

impl Partner {
    /// Queue the next part of `tills`, or else of a period to resend. Returns false if nothing is left of either.
    pub(crate) async fn cut(&self, tills: &mut VecDeque<TillSnapshot>) -> anyhow::Result<bool> {
        let cuts = self.journal.head().await?.cuts;
        let mut items = Vec::new();
        let position = if !tills.is_empty() {
            self.read_new(tills, &mut items).await?
        } else if let Some(resend) = self.journal.queue(EntryKind::Resend).await?.first() {
            vec![self.read_again(resend, &mut items).await?]
        } else {
            return Ok(false);
        };
        let format = self.format.clone();
        let batches = blocking(move || {
            let batches = format.streams().iter().map(|&stream| {
                let batch = ExportBatch::in_memory(
                    stream,
                    items.extract_if(.., |item| format.stream(&item.document) == Some(stream)).map(Ok),
                )?;
                Ok((batch.pack()?, batch))
            });
            batches.collect::<anyhow::Result<Vec<_>>>()
        })
        .await?;

        let transaction = self.journal.begin().await?;
        let claim = "UPDATE exchange_partner SET cuts = cuts + 1 WHERE partner = $1 AND cuts = $2";
        let claimed = transaction.execute_raw(self.journal.sql(claim, &[cuts.into()])).await?;
        ensure!(claimed.rows_affected() == 1, "another process is exporting to this partner; try again");
        for (packed, batch) in batches.into_iter().filter(|(_, batch)| batch.count > 0) {
            let entry = |number| self.entry_of(EntryKind::Export, &batch.queued_as(&self.name, number));
            self.journal.append(&transaction, entry, Some(packed)).await?;
        }
        for statement in position {
            transaction.execute_raw(statement).await?;
        }
        transaction.commit().await?;
        Ok(true)
    }

    pub(crate) fn entry_of(&self, kind: EntryKind, batch: &ExportBatch) -> ExchangeEntry {
        let name = self.format.file_name(batch);
        let tag = batch.stream.to_owned();
        let digest = batch.id.to_string();
        ExchangeEntry { kind, name, tag, digest, count: batch.count.cast_signed(), ..ExchangeEntry::default() }
    }

    async fn read_new(
        &self,
        tills: &mut VecDeque<TillSnapshot>,
        items: &mut Vec<BatchItem>,
    ) -> anyhow::Result<Vec<Statement>> {
        const LOAD: &str = "SELECT taken FROM exchange_cursor WHERE partner = $1 AND store = $2 AND till = $3";
        const STORE: &str = "INSERT INTO exchange_cursor (partner, store, till, version, taken) \
            VALUES ($1, $2, $3, $4, $5) ON CONFLICT (partner, store, till) DO UPDATE SET version = $4, taken = $5";
        let reader = &self.journal.database.reader;
        let mut cursors = Vec::new();
        let days = self.settings.since.unwrap_or(NaiveDate::MIN)..=LAST_DAY;
        while let Some(till) = tills.front().filter(|_| cursors.len() < TILLS_MAX && !is_full(items)) {
            let mut values = vec![till.store.as_str().into(), till.till.into()];
            let mut cursor = match reader.query_one_raw(self.journal.sql(LOAD, &values)).await? {
                Some(row) => serde_json::from_str(&row.try_get_by_index::<String>(0)?)?,
                None if self.settings.since.is_some() => till.narrow(reader, &days).await?.1,
                None => ExportCursor::default(),
            };
            let mut is_finished = false;
            while !is_finished && !is_full(items) {
                is_finished = till.read_page(reader, &mut cursor, &days, items).await?;
            }
            values.push(if is_finished { till.version } else { UNFINISHED }.into());
            values.push(serde_json::to_string(&cursor)?.into());
            cursors.push(self.journal.sql(STORE, &values));
            if is_finished {
                tills.pop_front();
            }
        }
        Ok(cursors)
    }

    async fn read_again(&self, resend: &ExchangeEntry, items: &mut Vec<BatchItem>) -> anyhow::Result<Statement> {
        const STORE: &str = "UPDATE exchange_entry SET count = count + $3, updated_ms = $4, state = $5, body = $6 \
                             WHERE partner = $1 AND number = $2 AND state <> 'failed'";
        let reader = &self.journal.database.reader;
        let stored = self.journal.body(resend.number).await?.context("the period to resend is missing")?;
        let mut walk: ExportScan = serde_json::from_slice(&stored)?;
        let mut tills = walk.tills(reader, &self.settings).await?;
        while !tills.is_empty() && !is_full(items) {
            walk.step(reader, &mut tills, items).await?;
        }
        items.retain(|item| self.format.stream(&item.document).is_some());
        let state = if tills.is_empty() { ExchangeState::Done } else { ExchangeState::Working };
        let mut values = vec![resend.number.into(), i64::try_from(items.len())?.into(), self.clock.now_ms().into()];
        values.extend([state.to_string().into(), serde_json::to_vec(&walk)?.into()]);
        Ok(self.journal.sql(STORE, &values))
    }
}
