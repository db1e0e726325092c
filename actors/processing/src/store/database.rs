//! The account book in a database: a SQLite file of its own, or PostgreSQL.
//!
//! A block with only postings is one autocommit statement; with rows or pages it is a transaction. Statements come in a
//! few fixed sizes, so that the driver can reuse them prepared.

use std::collections::BTreeMap;
use std::path::Path;

use async_trait::async_trait;
use db::database::Database;
use db::lease::{Fence, FenceError};
use db::{Executor, QueryExt, SelectExt};
use futures_util::TryStreamExt;
use migrations::AccountsMigrator;
use migrations::processing::{account_block, account_page, account_row, account_run, account_run_page};
use sea_orm::sea_query::{Expr, Func, OnConflict};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect, QueryTrait, RuntimeErr,
};
use tokio::sync::Mutex;

use super::block::{decode_rows, encode_rows};
use super::run::{RunHead, RunPage};
use super::{AccountPage, Block, BookHead, BookSink, BookStore, READ_BYTES_MAX, SavedPage, StateRow, StoreError};

/// Batch sizes. The largest binds 2,048 values in four columns; SQLite allows 32,766 and PostgreSQL 65,535.
const BATCH_SIZES: [usize; 4] = [512, 64, 8, 1];
/// Blocks that loading asks for at once.
const LOAD_BLOCKS: usize = 1024;
/// Upper bound on page numbers within a run.
const RUN_PAGES: i64 = 65_536;
/// One connection writes, the others serve reads.
pub(crate) const POSTGRES_CONNECTIONS_MAX: u32 = 4;

pub struct DatabaseStore {
    database: Database,
    /// The cached head; `None` if it must be read again. Only the holder of this lock may write.
    head: Mutex<Option<BookHead>>,
    /// Checked in every transaction that writes, if several processes could write.
    fence: Option<Fence>,
}

#[derive(FromQueryResult)]
struct HeadRow {
    number: i64,
    hash: Vec<u8>,
}

impl DatabaseStore {
    /// The database must have [`AccountsMigrator`]'s tables.
    pub fn new(database: Database) -> DatabaseStore {
        DatabaseStore { database, head: Mutex::new(None), fence: None }
    }

    /// Writes fail once another process has taken the lease.
    pub fn fenced(self, fence: Fence) -> DatabaseStore {
        DatabaseStore { fence: Some(fence), ..self }
    }

    /// Open or create the SQLite file.
    pub async fn open_sqlite(file: &Path) -> Result<DatabaseStore, StoreError> {
        let database = Database::open_sqlite::<AccountsMigrator>(file).await?;
        Ok(DatabaseStore::new(database))
    }

    pub async fn open_postgres(url: &str) -> Result<DatabaseStore, StoreError> {
        let database = Database::open_postgres::<AccountsMigrator>(url, POSTGRES_CONNECTIONS_MAX).await?;
        Ok(DatabaseStore::new(database))
    }

    pub async fn close(self) -> Result<(), StoreError> {
        Ok(self.database.close().await?)
    }

    async fn read_head(&self) -> Result<BookHead, StoreError> {
        let last = account_block::Entity::find()
            .select_only()
            .columns([account_block::Column::Number, account_block::Column::Hash])
            .order_by_desc(account_block::Column::Number)
            .limit(1)
            .fetch_row(&self.database.writer)
            .await?;
        let Some(last): Option<HeadRow> = last else { return Ok(BookHead::default()) };
        Ok(BookHead { number: last.number as u64, hash: hash(last.number, last.hash)? })
    }

    async fn begin(&self) -> Result<DatabaseTransaction, StoreError> {
        let transaction = self.database.begin().await?;
        if let Some(fence) = &self.fence {
            fence.check(&transaction).await.map_err(|error| match error {
                FenceError::Fenced(fenced) => StoreError::Fenced(fenced),
                FenceError::Database(error) => error.into(),
            })?;
        }
        Ok(transaction)
    }

    async fn write(&self, block: Block, pages: Vec<AccountPage>) -> Result<(), StoreError> {
        let as_of = block.number as i64;
        let failed = |error| classify_write_error(as_of as u64, error);
        let changes = account_block::ActiveModel {
            number: Set(as_of),
            elapsed_ms: Set(block.elapsed_ms as i64),
            day: Set(block.day),
            posting_count: Set(block.posting_count.into()),
            previous: Set(block.previous.to_vec()),
            hash: Set(block.hash.to_vec()),
            changes: Set(encode_rows(&block.rows)),
            postings: Set(block.postings),
        };
        let insert = account_block::Entity::insert(changes);
        if block.rows.is_empty() && block.erasable_rows.is_empty() && pages.is_empty() && self.fence.is_none() {
            insert.execute(&self.database.writer).await.map_err(failed)?;
            return Ok(());
        }

        let transaction = self.begin().await?;
        insert.execute(&transaction).await.map_err(failed)?;
        let erases = block.erasable_rows.iter().any(|row| row.value.is_none());
        write_rows(&transaction, block.rows.into_iter().chain(block.erasable_rows).collect()).await.map_err(failed)?;
        write_pages(&transaction, as_of, pages).await.map_err(failed)?;
        transaction.commit().await.map_err(failed)?;
        if erases {
            self.database.wipe_log().await;
        }
        Ok(())
    }

    /// How many blocks from `from` on are small enough to be read at once; at least one.
    async fn count_fitting_blocks(&self, from: u64, limit: usize) -> Result<usize, StoreError> {
        use sea_orm::sea_query::ExprTrait;
        let length = |column| Expr::expr(Func::cust("octet_length").arg(Expr::col(column))).cast_as("bigint");
        let sizes: Vec<i64> = account_block::Entity::find()
            .select_only()
            .expr_as(length(account_block::Column::Postings).add(length(account_block::Column::Changes)), "size")
            .filter(account_block::Column::Number.gte(from as i64))
            .order_by_asc(account_block::Column::Number)
            .limit(limit as u64)
            .fetch_column(&self.database.reader)
            .await?;

        let mut bytes = 0;
        let mut count: usize = 0;
        for size in sizes {
            bytes += size as usize;
            if bytes > READ_BYTES_MAX {
                break;
            }
            count += 1;
        }
        Ok(count.max(1))
    }
}

/// Split into batches of the sizes in [`BATCH_SIZES`].
fn batches<T>(mut items: Vec<T>) -> impl Iterator<Item = Vec<T>> {
    std::iter::from_fn(move || {
        let size = BATCH_SIZES.into_iter().find(|size| *size <= items.len())?;
        Some(items.split_off(items.len() - size))
    })
}

async fn write_rows(database: &dyn Executor, rows: Vec<StateRow>) -> Result<(), DbErr> {
    // The last write of a key is the one that counts, and PostgreSQL accepts a key only once per statement.
    let last: BTreeMap<(u16, Vec<u8>), Option<Vec<u8>>> =
        rows.into_iter().map(|row| ((row.space, row.key), row.value)).collect();
    let mut written = Vec::new();
    let mut removed: BTreeMap<u16, Vec<Vec<u8>>> = BTreeMap::new();
    for ((space, key), value) in last {
        match value {
            Some(value) => {
                written.push(account_row::ActiveModel { space: Set(space.into()), key: Set(key), value: Set(value) });
            }
            None => removed.entry(space).or_default().push(key),
        }
    }

    for batch in batches(written) {
        account_row::Entity::insert_many(batch)
            .on_conflict(
                OnConflict::columns([account_row::Column::Space, account_row::Column::Key])
                    .update_column(account_row::Column::Value)
                    .to_owned(),
            )
            .into_query()
            .execute(database)
            .await?;
    }
    for (space, keys) in removed {
        for batch in batches(keys) {
            account_row::Entity::delete_many()
                .filter(account_row::Column::Space.eq(i32::from(space)))
                .filter(account_row::Column::Key.is_in(batch))
                .execute(database)
                .await?;
        }
    }
    Ok(())
}

async fn write_pages(database: &dyn Executor, as_of: i64, pages: Vec<AccountPage>) -> Result<(), DbErr> {
    let last: BTreeMap<u32, Vec<u8>> = pages.into_iter().map(|page| (page.number, page.bytes)).collect();
    let to_model = |(number, bytes): (u32, Vec<u8>)| account_page::ActiveModel {
        number: Set(number.into()),
        as_of: Set(as_of),
        checksum: Set(page_checksum(number.into(), as_of, &bytes).into()),
        bytes: Set(bytes),
    };
    for batch in batches(last.into_iter().map(to_model).collect()) {
        use account_page::Column;
        account_page::Entity::insert_many(batch)
            .on_conflict(
                OnConflict::column(Column::Number)
                    .update_columns([Column::AsOf, Column::Checksum, Column::Bytes])
                    .to_owned(),
            )
            .into_query()
            .execute(database)
            .await?;
    }
    Ok(())
}

fn page_checksum(number: i64, as_of: i64, bytes: &[u8]) -> u32 {
    let place = crc32c::crc32c(&[number.to_le_bytes(), as_of.to_le_bytes()].concat());
    crc32c::crc32c_append(place, bytes)
}

fn saved_page(model: account_page::Model) -> Result<SavedPage, StoreError> {
    let number = u32::try_from(model.number);
    match number {
        Ok(number) if model.checksum == i64::from(page_checksum(model.number, model.as_of, &model.bytes)) => {
            Ok(SavedPage { page: AccountPage { number, bytes: model.bytes }, as_of: model.as_of as u64 })
        }
        _ => Err(StoreError::damaged(format!("page {} of the accounts", model.number))),
    }
}

fn saved_row(model: account_row::Model) -> Result<StateRow, StoreError> {
    Ok(StateRow { space: space(model.space)?, key: model.key, value: Some(model.value) })
}

fn space(number: i32) -> Result<u16, StoreError> {
    u16::try_from(number).map_err(|_| StoreError::damaged(format!("a row has the invalid space {number}")))
}

fn saved_block(model: account_block::Model) -> Result<Block, StoreError> {
    let number = model.number;
    let count = u32::try_from(model.posting_count);
    Ok(Block {
        number: number as u64,
        elapsed_ms: model.elapsed_ms as u64,
        day: model.day,
        postings: model.postings,
        posting_count: count.map_err(|_| StoreError::damaged(format!("the count of block {number}")))?,
        rows: decode_rows(&model.changes)
            .map_err(|_| StoreError::damaged(format!("the rows that block {number} wrote")))?,
        erasable_rows: Vec::new(),
        previous: hash(number, model.previous)?,
        hash: hash(number, model.hash)?,
    })
}

fn hash(number: i64, bytes: Vec<u8>) -> Result<[u8; 32], StoreError> {
    bytes.try_into().map_err(|_| StoreError::damaged(format!("a hash of block {number}")))
}

/// Classify a write error by whether the block is certainly not written.
fn classify_write_error(block: u64, error: DbErr) -> StoreError {
    if matches!(error, DbErr::ConnectionAcquire(_)) {
        return StoreError::Database(error);
    }
    let code = match &error {
        DbErr::Exec(RuntimeErr::SqlxError(cause)) | DbErr::Query(RuntimeErr::SqlxError(cause)) => {
            cause.as_database_error().and_then(|cause| cause.code())
        }
        _ => None,
    };
    match code.as_deref() {
        // "Disk full" in SQLite and PostgreSQL.
        Some("13" | "53100") => StoreError::Full,
        // The number is taken: another process wrote it.
        Some("1555" | "2067" | "23505") => StoreError::OtherBook { block },
        _ => StoreError::Unsure { block, cause: error.to_string() },
    }
}

#[async_trait]
impl BookStore for DatabaseStore {
    async fn append(&self, block: Block, pages: Vec<AccountPage>) -> Result<(), StoreError> {
        let mut head = self.head.lock().await;
        let before = match *head {
            Some(before) => before,
            None => self.read_head().await?,
        };
        let after = block.head();
        if after == before {
            *head = Some(before);
            return Ok(());
        }

        block.check_follows(before)?;
        *head = None;
        self.write(block, pages).await?;
        *head = Some(after);
        Ok(())
    }

    async fn load(&self, sink: &mut dyn BookSink) -> Result<BookHead, StoreError> {
        let mut oldest: Option<u64> = None;
        let mut pages =
            account_page::Entity::find().order_by_asc(account_page::Column::Number).fetch_stream(&self.database.reader);
        while let Some(model) = pages.try_next().await? {
            let page = saved_page(model)?;
            oldest = Some(oldest.map_or(page.as_of, |oldest| oldest.min(page.as_of)));
            sink.page(page)?;
        }
        drop(pages);

        let left_out = sink.leaves_out().iter().map(|space| i32::from(*space));
        let mut rows = account_row::Entity::find()
            .filter(account_row::Column::Space.is_not_in(left_out))
            .order_by_asc(account_row::Column::Space)
            .order_by_asc(account_row::Column::Key)
            .fetch_stream(&self.database.reader);
        while let Some(model) = rows.try_next().await? {
            sink.row(saved_row(model)?)?;
        }
        drop(rows);

        let head = self.head().await?;
        let mut next = sink.replay_from(oldest).max(1);
        while next <= head.number {
            let blocks = self.blocks(next, LOAD_BLOCKS).await?;
            if blocks.is_empty() {
                return Err(StoreError::damaged(format!("block {next} is missing")));
            }
            for block in blocks {
                if block.number != next {
                    return Err(StoreError::damaged(format!("block {next} is missing")));
                }
                next += 1;
                sink.block(block)?;
            }
        }
        Ok(head)
    }

    async fn rows(&self, space: u16, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<StateRow>, StoreError> {
        let rows = account_row::Entity::find()
            .filter(account_row::Column::Space.eq(i32::from(space)))
            .filter(account_row::Column::Key.gte(from.to_vec()))
            .filter(account_row::Column::Key.lt(to.to_vec()))
            .order_by_asc(account_row::Column::Key)
            .limit(limit as u64)
            .fetch_all(&self.database.reader)
            .await?;
        rows.into_iter().map(saved_row).collect()
    }

    async fn spaces(&self) -> Result<Vec<u16>, StoreError> {
        let spaces: Vec<i32> = account_row::Entity::find()
            .select_only()
            .column(account_row::Column::Space)
            .distinct()
            .order_by_asc(account_row::Column::Space)
            .fetch_column(&self.database.reader)
            .await?;
        spaces.into_iter().map(space).collect()
    }

    async fn blocks(&self, from: u64, limit: usize) -> Result<Vec<Block>, StoreError> {
        let limit = if limit > 1 { self.count_fitting_blocks(from, limit).await? } else { limit };
        let blocks = account_block::Entity::find()
            .filter(account_block::Column::Number.gte(from as i64))
            .order_by_asc(account_block::Column::Number)
            .limit(limit as u64)
            .fetch_all(&self.database.reader)
            .await?;
        blocks.into_iter().map(saved_block).collect()
    }

    async fn pages(&self, from: u32, limit: usize) -> Result<Vec<SavedPage>, StoreError> {
        let pages = account_page::Entity::find()
            .filter(account_page::Column::Number.gte(i64::from(from)))
            .order_by_asc(account_page::Column::Number)
            .limit(limit as u64)
            .fetch_all(&self.database.reader)
            .await?;
        pages.into_iter().map(saved_page).collect()
    }

    async fn head(&self) -> Result<BookHead, StoreError> {
        let mut head = self.head.lock().await;
        if head.is_none() {
            *head = Some(self.read_head().await?);
        }
        Ok(head.unwrap_or_default())
    }

    async fn save_run_pages(&self, pages: Vec<RunPage>) -> Result<(), StoreError> {
        let to_model = |page: RunPage| account_run_page::ActiveModel {
            number: Set(i64::from(page.run) * RUN_PAGES + i64::from(page.page)),
            bytes: Set(page.bytes),
        };
        let transaction = self.begin().await?;
        for batch in batches(pages.into_iter().map(to_model).collect()) {
            use account_run_page::Column;
            account_run_page::Entity::insert_many(batch)
                .on_conflict(OnConflict::column(Column::Number).update_column(Column::Bytes).to_owned())
                .into_query()
                .execute(&transaction)
                .await?;
        }
        Ok(transaction.commit().await?)
    }

    async fn save_run(&self, run: RunHead) -> Result<(), StoreError> {
        let run = account_run::ActiveModel {
            number: Set(run.number.into()),
            first_block: Set(run.first_block as i64),
            last_block: Set(run.last_block as i64),
            bytes: Set(run.bytes),
        };
        let transaction = self.begin().await?;
        account_run::Entity::insert(run).execute(&transaction).await?;
        Ok(transaction.commit().await?)
    }

    async fn runs(&self) -> Result<Vec<RunHead>, StoreError> {
        let runs = account_run::Entity::find()
            .order_by_asc(account_run::Column::Number)
            .fetch_all(&self.database.reader)
            .await?;
        let head = |run: account_run::Model| RunHead {
            number: run.number as u32,
            first_block: run.first_block as u64,
            last_block: run.last_block as u64,
            bytes: run.bytes,
        };
        Ok(runs.into_iter().map(head).collect())
    }

    async fn run_page(&self, run: u32, page: u32) -> Result<Option<Vec<u8>>, StoreError> {
        let number = i64::from(run) * RUN_PAGES + i64::from(page);
        let page = account_run_page::Entity::find_by_id(number).fetch_optional(&self.database.reader).await?;
        Ok(page.map(|page| page.bytes))
    }

    async fn forget_runs(&self) -> Result<(), StoreError> {
        let transaction = self.begin().await?;
        account_run::Entity::delete_many().execute(&transaction).await?;
        account_run_page::Entity::delete_many().execute(&transaction).await?;
        Ok(transaction.commit().await?)
    }
}
