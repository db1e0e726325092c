//! A partner's journal: what was sent and received, and what was answered. Its unfinished exports are the send queue.

use anyhow::{Context, ensure};
use db::counters;
use db::database::Database;
use db::scratch::sql;
use db::trail::{self, TrailAction};
use runtime::clock::Clock;
use sea_orm::{ConnectionTrait, DatabaseTransaction, FromQueryResult, QueryResult, Statement, Value};
use strum::{Display, EnumString};

use crate::batch::ExportPeriod;
use crate::source::ExportScan;

const ENTRIES_KEPT: i64 = 10_000;
/// Older entries lose their documents and their list of oddities.
const DETAILS_KEPT: i64 = 500;
const PRUNE_EVERY_ENTRIES: i64 = 100;
const STOPPED_AFTER_MS: i64 = 30_000;
const TEXT_CHARS_MAX: usize = 500;
/// Batches and periods that may wait for one partner. The rest of a backlog waits in the ledger.
pub(crate) const WAITING_MAX: u64 = 100;
/// Spelled as in the index of unfinished entries.
pub(crate) const OPEN: &str = "state IN ('waiting', 'working')";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Display, EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum EntryKind {
    #[default]
    Import,
    Export,
    /// An order to queue a period again.
    Resend,
    /// A period that the partner asked for.
    Pull,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Display, EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum ExchangeState {
    #[default]
    Waiting,
    /// An import is running, or a batch is being handed over.
    Working,
    Done,
    /// The file was imported before.
    Repeated,
    Failed,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExchangeEntry {
    pub number: i64,
    pub kind: EntryKind,
    pub state: ExchangeState,
    /// The file or the period.
    pub name: String,
    /// The stream of an export, or the partner's key of an import.
    pub tag: String,
    /// The id of a batch, or the hash of an imported file.
    pub digest: String,
    pub created_ms: i64,
    pub updated_ms: i64,
    pub attempts: i64,
    /// Documents or records.
    pub count: i64,
    pub answer: String,
    /// Line and reason of the first thousand.
    pub oddities: Vec<(u64, String)>,
    pub oddity_count: i64,
}

impl ExchangeEntry {
    fn of(row: &QueryResult) -> anyhow::Result<ExchangeEntry> {
        let text = |name| row.try_get::<String>("", name);
        let whole = |name| row.try_get::<i64>("", name);
        Ok(ExchangeEntry {
            number: whole("number")?,
            kind: text("kind")?.parse()?,
            state: text("state")?.parse()?,
            name: text("name")?,
            tag: text("tag")?,
            digest: text("digest")?,
            created_ms: whole("created_ms")?,
            updated_ms: whole("updated_ms")?,
            attempts: whole("attempts")?,
            count: whole("count")?,
            answer: text("answer")?,
            oddities: serde_json::from_str(&text("oddities")?)?,
            oddity_count: whole("oddity_count")?,
        })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartnerStatus {
    /// An actor, in any process, has worked for the partner within the last half minute.
    pub is_running: bool,
    /// Batches and periods in the queue.
    pub waiting: u64,
    pub last_sent_ms: Option<i64>,
    pub last_received_ms: Option<i64>,
    /// Why sending or receiving fails at present, or why the last file was refused.
    pub error: Option<String>,
    /// When sending is tried again.
    pub retry_ms: Option<i64>,
}

/// A partner's row, through which processes and commands coordinate.
#[derive(Default, FromQueryResult)]
pub(crate) struct PartnerRow {
    /// Counts the transactions that queued batches.
    pub(crate) cuts: i64,
    pub(crate) runs_asked: i64,
    /// The last daily export that was completed.
    pub(crate) scheduled_ms: Option<i64>,
    pub(crate) waiting: i64,
    pub(crate) last_sent_ms: Option<i64>,
    pub(crate) last_received_ms: Option<i64>,
    pub(crate) send_error: Option<String>,
    pub(crate) receive_error: Option<String>,
    retry_ms: Option<i64>,
    /// By the machine's clock, which a demo does not move.
    alive_ms: Option<i64>,
}

/// A partner's text as one short line, safe for a database and a terminal.
pub(crate) fn one_line(text: &str) -> String {
    text.trim().chars().take(TEXT_CHARS_MAX).map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// In its statements `$1` is the partner's name, and further values count from `$2`.
pub(crate) struct ExchangeJournal {
    pub(crate) partner: String,
    pub(crate) database: Database,
    pub(crate) clock: Clock,
}

impl ExchangeJournal {
    pub(crate) fn sql(&self, text: &str, values: &[Value]) -> Statement {
        sql(&self.database.reader, text, [self.partner.as_str().into()].into_iter().chain(values.iter().cloned()))
    }

    pub(crate) async fn head(&self) -> anyhow::Result<PartnerRow> {
        let text = format!(
            "SELECT *, (SELECT COUNT(*) FROM exchange_entry WHERE partner = $1 AND {OPEN} AND kind <> 'import') \
             AS waiting FROM exchange_partner WHERE partner = $1"
        );
        Ok(PartnerRow::find_by_statement(self.sql(&text, &[])).one(&self.database.reader).await?.unwrap_or_default())
    }

    pub(crate) async fn status(&self) -> anyhow::Result<PartnerStatus> {
        let PartnerRow {
            waiting, last_sent_ms, last_received_ms, send_error, receive_error, retry_ms, alive_ms, ..
        } = self.head().await?;
        // A refused file is no error of the connection, but the tills lack its prices.
        let refused = self.newest("kind = 'import'", &[]).await?.filter(|last| last.state == ExchangeState::Failed);
        let receive_error = receive_error.or(refused.map(|last| format!("{}: {}", last.name, last.answer)));
        let error = send_error.into_iter().chain(receive_error).reduce(|first, second| format!("{first}; {second}"));
        let is_running = alive_ms.is_some_and(|at_ms| Clock::system().now_ms() - at_ms < STOPPED_AFTER_MS);
        Ok(PartnerStatus {
            is_running,
            waiting: waiting.unsigned_abs(),
            last_sent_ms,
            last_received_ms,
            error,
            retry_ms,
        })
    }

    /// A transaction in which the partner's row exists and is locked.
    pub(crate) async fn begin(&self) -> anyhow::Result<DatabaseTransaction> {
        let transaction = self.database.begin().await?;
        let lock =
            "INSERT INTO exchange_partner (partner) VALUES ($1) ON CONFLICT (partner) DO UPDATE SET partner = $1";
        transaction.execute_raw(self.sql(lock, &[])).await?;
        Ok(transaction)
    }

    /// Change the partner's row.
    pub(crate) async fn set(&self, assignments: &str, values: &[Value]) -> anyhow::Result<()> {
        let transaction = self.begin().await?;
        let text = format!("UPDATE exchange_partner SET {assignments} WHERE partner = $1");
        transaction.execute_raw(self.sql(&text, values)).await?;
        Ok(transaction.commit().await?)
    }

    /// `clause` is a condition with its order.
    pub(crate) async fn list(&self, clause: &str, values: &[Value], limit: u64) -> anyhow::Result<Vec<ExchangeEntry>> {
        let text = format!(
            "SELECT number, kind, state, name, tag, digest, created_ms, updated_ms, attempts, count, answer, oddities, \
             oddity_count FROM exchange_entry WHERE partner = $1 AND {clause} LIMIT {}",
            limit.min(ENTRIES_KEPT.unsigned_abs())
        );
        self.database.reader.query_all_raw(self.sql(&text, values)).await?.iter().map(ExchangeEntry::of).collect()
    }

    pub(crate) async fn newest(&self, condition: &str, values: &[Value]) -> anyhow::Result<Option<ExchangeEntry>> {
        Ok(self.list(&format!("{condition} ORDER BY number DESC"), values, 1).await?.pop())
    }

    pub(crate) async fn page(&self, before: Option<i64>, limit: u64) -> anyhow::Result<Vec<ExchangeEntry>> {
        self.list("number < $2 ORDER BY number DESC", &[before.unwrap_or(i64::MAX).into()], limit).await
    }

    /// The unfinished entries of a kind, oldest first.
    pub(crate) async fn queue(&self, kind: EntryKind) -> anyhow::Result<Vec<ExchangeEntry>> {
        self.list(&format!("{OPEN} AND kind = '{kind}' ORDER BY number"), &[], u64::MAX).await
    }

    /// The documents of an export, or the position of a resend.
    pub(crate) async fn body(&self, number: i64) -> anyhow::Result<Option<Vec<u8>>> {
        let query = self.sql("SELECT body FROM exchange_entry WHERE partner = $1 AND number = $2", &[number.into()]);
        let Some(row) = self.database.reader.query_one_raw(query).await? else { return Ok(None) };
        Ok(row.try_get_by_index(0)?)
    }

    /// Append the entry that `make` builds for the next number, and prune old ones.
    pub(crate) async fn append(
        &self,
        transaction: &DatabaseTransaction,
        make: impl FnOnce(i64) -> ExchangeEntry,
        body: Option<Vec<u8>>,
    ) -> anyhow::Result<ExchangeEntry> {
        let next = "UPDATE exchange_partner SET last_number = last_number + 1 WHERE partner = $1 RETURNING last_number";
        let row = transaction.query_one_raw(self.sql(next, &[])).await?.context("the partner has no journal")?;
        let last = row.try_get_by_index::<i64>(0)? - 1;
        // A partner may take a batch with a number that it has seen for a repeat.
        let number = counters::next(transaction, &format!("exchange {}", self.partner), last).await?;
        transaction
            .execute_raw(self.sql("UPDATE exchange_partner SET last_number = $2 WHERE partner = $1", &[number.into()]))
            .await?;
        let now_ms = self.clock.now_ms();
        let entry = ExchangeEntry { number, created_ms: now_ms, updated_ms: now_ms, ..make(number) };
        if entry.kind == EntryKind::Import {
            trail::write(transaction, &TrailAction::new("exchange", "imported", &entry.name).by(&self.partner)).await?;
        }
        let insert = "INSERT INTO exchange_entry (partner, number, created_ms, updated_ms, attempts, count, kind, state, \
                      name, tag, digest, answer, body, oddity_count, oddities) \
                      VALUES ($1, $2, $3, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, 0, '[]')";
        let mut values = [number, now_ms, entry.attempts, entry.count].map(Value::from).to_vec();
        values.extend([entry.kind.to_string(), entry.state.to_string()].map(Value::from));
        values.extend([&entry.name, &entry.tag, &entry.digest, &entry.answer].map(|text| Value::from(one_line(text))));
        values.push(body.into());
        transaction.execute_raw(self.sql(insert, &values)).await?;
        if number % PRUNE_EVERY_ENTRIES == 0 {
            let old = format!("WHERE partner = $1 AND number <= $2 AND NOT {OPEN}");
            let delete = format!("DELETE FROM exchange_entry {old}");
            transaction.execute_raw(self.sql(&delete, &[(number - ENTRIES_KEPT).into()])).await?;
            let strip = format!(
                "UPDATE exchange_entry SET body = NULL, oddities = '[]' {old} AND (body IS NOT NULL OR oddities <> '[]')"
            );
            transaction.execute_raw(self.sql(&strip, &[(number - DETAILS_KEPT).into()])).await?;
        }
        Ok(entry)
    }

    pub(crate) async fn add(&self, entry: ExchangeEntry, body: Option<Vec<u8>>) -> anyhow::Result<ExchangeEntry> {
        let transaction = self.begin().await?;
        let entry = self.append(&transaction, |_| entry, body).await?;
        transaction.commit().await?;
        Ok(entry)
    }

    /// Store how `entry` went. Returns false, and changes nothing, for a batch that was delivered or skipped meanwhile.
    pub(crate) async fn update(&self, entry: &ExchangeEntry) -> anyhow::Result<bool> {
        let transaction = self.begin().await?;
        let now_ms = self.clock.now_ms();
        let update = "UPDATE exchange_entry SET updated_ms = $3, attempts = $4, count = $5, oddity_count = $6, \
                      state = $7, answer = $8, oddities = $9 WHERE partner = $1 AND number = $2 \
                      AND (kind = 'import' OR state IN ('waiting', 'working'))";
        let numbers = [entry.number, now_ms, entry.attempts, entry.count, entry.oddity_count].map(Value::from);
        let texts = [entry.state.to_string(), one_line(&entry.answer), serde_json::to_string(&entry.oddities)?];
        let values = [&numbers[..], &texts.map(Value::from)].concat();
        let is_changed = transaction.execute_raw(self.sql(update, &values)).await?.rows_affected() > 0;
        if is_changed && entry.state == ExchangeState::Done {
            let column = if entry.kind == EntryKind::Import { "last_received_ms" } else { "last_sent_ms" };
            let text = format!("UPDATE exchange_partner SET {column} = $2 WHERE partner = $1");
            transaction.execute_raw(self.sql(&text, &[now_ms.into()])).await?;
        }
        transaction.commit().await?;
        Ok(is_changed)
    }

    /// Take a batch or a period out of the queue. The actor goes on at once.
    pub(crate) async fn skip(&self, number: i64, by: &str) -> anyhow::Result<()> {
        let not_waiting = || format!("entry {number} is not waiting to be sent");
        let entry =
            self.newest("kind <> 'import' AND number = $2", &[number.into()]).await?.with_context(not_waiting)?;
        let answer = format!("skipped by {by}. {}", entry.answer);
        ensure!(self.update(&ExchangeEntry { state: ExchangeState::Failed, answer, ..entry }).await?, not_waiting());
        self.ask_for_run().await
    }

    pub(crate) async fn ask_for_run(&self) -> anyhow::Result<()> {
        self.set("runs_asked = runs_asked + 1", &[]).await
    }

    /// Queue `period`, unless it is queued already.
    pub(crate) async fn resend(&self, period: &ExportPeriod, by: &str) -> anyhow::Result<()> {
        let walk = ExportScan::new(period)?;
        let name = period.to_string();
        let queued = self.queue(EntryKind::Resend).await?;
        ensure!((queued.len() as u64) < WAITING_MAX, "{WAITING_MAX} periods are already waiting to be sent");
        if !queued.iter().any(|entry| entry.name == name) {
            let entry = ExchangeEntry {
                kind: EntryKind::Resend,
                name,
                answer: format!("ordered by {by}"),
                ..ExchangeEntry::default()
            };
            self.add(entry, Some(serde_json::to_vec(&walk)?)).await?;
        }
        Ok(())
    }
}
