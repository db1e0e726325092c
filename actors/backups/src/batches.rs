//! A server's own trail in sealed batches, as other servers keep it.
//!
//! A batch's number is the time at which it was sealed, or one more than the last. So a restored database does not
//! repeat the numbers of the batches that it has lost, and knows them by their numbers.

use std::time::Duration;

use anyhow::{Context, anyhow};
use data_encoding::BASE64;
use db::database::Database;
use db::trail::{ACTION_BYTES_MAX, TrailAction};
use db::{Executor, QueryExt, SelectExt};
use link::notifier::Notifier;
use migrations::backups::{trail_batch, trail_head};
use migrations::shared::trail_action;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use runtime::clock::{Clock, DAY_MS, TrustedTime};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, DbErr, EntityTrait, FromQueryResult, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect, Select,
};
use serde::{Deserialize, Serialize};

use crate::{losses, now_ms};

/// This is as long as links keep documents for a node that has lost them.
pub(crate) const RETENTION_MS: i64 = 35 * DAY_MS;
const PRUNE_INTERVAL: Duration = Duration::from_secs(600);
/// Rows that one statement deletes, so that other writers do not wait long.
const PRUNED_MAX: usize = 20_000;
const ACTIONS_MAX: usize = 200;
pub(crate) const BATCHES_MAX: usize = 100;
/// The owner of this server's own batches.
const SELF: &str = "";

#[derive(Clone, Debug, Serialize, Deserialize, FromQueryResult)]
pub(crate) struct TrailBatch {
    pub(crate) number: i64,
    /// Lines of JSON, compressed, encrypted, and in Base64.
    body: String,
}

#[derive(FromQueryResult)]
pub(crate) struct TrailActionRow {
    pub(crate) id: String,
    /// It holds a [`TrailAction`] as JSON.
    pub(crate) body: String,
}

/// The batches of one database. A server that begins anew has another key, and so another store of batches.
pub(crate) struct BatchStore<'a> {
    pub(crate) owner: &'a str,
    pub(crate) key_id: &'a str,
}

/// Returns the first rows whose bodies together have at most the bytes of the largest action, and at least one.
fn take_fitting<T>(rows: Vec<T>, body_bytes: fn(&T) -> usize) -> impl Iterator<Item = T> {
    let mut bytes = 0;
    rows.into_iter().take_while(move |row| {
        let is_first = bytes == 0;
        bytes += body_bytes(row);
        is_first || bytes <= ACTION_BYTES_MAX
    })
}

impl BatchStore<'_> {
    fn select_numbers(&self) -> Select<trail_batch::Entity> {
        trail_batch::Entity::find()
            .select_only()
            .column(trail_batch::Column::Number)
            .filter(trail_batch::Column::Owner.eq(self.owner))
            .filter(trail_batch::Column::KeyId.eq(self.key_id))
    }

    /// Returns the highest number up to `limit`, or 0.
    pub(crate) async fn newest(&self, db: &dyn Executor, limit: i64) -> Result<i64, DbErr> {
        let newest = self
            .select_numbers()
            .filter(trail_batch::Column::Number.lte(limit))
            .order_by_desc(trail_batch::Column::Number)
            .limit(1);
        Ok(newest.fetch_value(db).await?.unwrap_or(0))
    }

    /// Returns as many batches as fit a request.
    pub(crate) async fn after(&self, db: &dyn Executor, number: i64) -> Result<Vec<TrailBatch>, DbErr> {
        let found: Vec<TrailBatch> = self
            .select_numbers()
            .column(trail_batch::Column::Body)
            .filter(trail_batch::Column::Number.gt(number))
            .order_by_asc(trail_batch::Column::Number)
            .limit(BATCHES_MAX as u64)
            .fetch_rows(db)
            .await?;
        Ok(take_fitting(found, |batch| batch.body.len()).collect())
    }

    pub(crate) async fn put(&self, db: &dyn Executor, batch: TrailBatch) -> Result<(), DbErr> {
        let row = trail_batch::Model {
            owner: self.owner.to_owned(),
            key_id: self.key_id.to_owned(),
            number: batch.number,
            kept_ms: now_ms(),
            body: batch.body,
        };
        trail_batch::Entity::insert(row.into_active_model())
            .on_conflict(db::keep_existing())
            .execute(db)
            .await
            .map(drop)
    }
}

pub(crate) struct TrailHead {
    pub(crate) key_id: String,
    key: LessSafeKey,
    /// Batches and actions up to this time were deleted for their age, and are not lost.
    pub(crate) pruned_to: i64,
}

impl TrailHead {
    pub(crate) fn batch_store(&self) -> BatchStore<'_> {
        BatchStore { owner: SELF, key_id: &self.key_id }
    }

    fn seal(&self, number: i64, lines: &str) -> anyhow::Result<TrailBatch> {
        let mut sealed = zstd::bulk::compress(lines.as_bytes(), 1)?;
        let nonce: [u8; NONCE_LEN] = rand::random();
        self.key
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(number.to_be_bytes()), &mut sealed)
            .map_err(|_| anyhow!("a batch of the trail cannot be sealed"))?;
        sealed.extend(nonce);
        Ok(TrailBatch { number, body: BASE64.encode(&sealed) })
    }

    fn open(&self, batch: &TrailBatch) -> anyhow::Result<Vec<TrailAction>> {
        let mut bytes = BASE64.decode(batch.body.as_bytes())?;
        let (sealed, nonce) = bytes.split_last_chunk_mut().context("a batch of the trail is cut short")?;
        let opened =
            self.key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(batch.number.to_be_bytes()), sealed);
        let lines = zstd::decode_all(&*opened.map_err(|_| anyhow!("a batch of the trail is not this server's"))?)?;
        Ok(serde_json::Deserializer::from_slice(&lines).into_iter().collect::<Result<_, _>>()?)
    }
}

/// Clones share their notifiers.
#[derive(Clone)]
pub(crate) struct OwnTrail {
    pub(crate) database: Database,
    /// It notifies when there is a new batch.
    pub(crate) sealed: Notifier,
    /// It notifies when another server has returned actions.
    pub(crate) returned: Notifier,
}

impl OwnTrail {
    pub(crate) fn new(database: Database) -> OwnTrail {
        OwnTrail { database, sealed: Notifier::new(), returned: Notifier::new() }
    }

    /// The key is made at the first call. It lives in the database, so every backup has it.
    pub(crate) async fn head(&self) -> anyhow::Result<TrailHead> {
        let mut found = trail_head::Entity::find().fetch_optional(&self.database.reader).await?;
        if found.is_none() {
            let writer = &self.database.writer;
            let row = trail_head::Model {
                id: 1,
                key_id: format!("{:016x}", rand::random::<u64>()),
                secret: rand::random::<[u8; 32]>().to_vec(),
                pruned_to: 0,
            };
            trail_head::Entity::insert(row.into_active_model())
                .on_conflict(db::keep_existing())
                .execute(writer)
                .await?;
            found = trail_head::Entity::find().fetch_optional(writer).await?;
        }

        let trail_head::Model { key_id, secret, pruned_to, .. } = found.context("the key of the trail was not kept")?;
        let key =
            UnboundKey::new(&CHACHA20_POLY1305, &secret).map_err(|_| anyhow!("the key of the trail is damaged"))?;
        Ok(TrailHead { key_id, key: LessSafeKey::new(key), pruned_to })
    }

    /// Seals one batch. Returns whether more actions may be waiting.
    pub(crate) async fn seal(&self) -> anyhow::Result<bool> {
        // The condition is spelled as in its partial index.
        let select = format!("SELECT id, body FROM trail_action WHERE NOT is_sealed ORDER BY id LIMIT {ACTIONS_MAX}");
        let waiting: Vec<TrailActionRow> = db::sql(select, []).fetch_rows(&self.database.reader).await?;
        let waiting_count = waiting.len();
        if waiting.is_empty() {
            return Ok(false);
        }

        let (ids, lines): (Vec<String>, Vec<String>) =
            take_fitting(waiting, |row| row.body.len()).map(|row| (row.id, row.body)).unzip();
        let head = self.head().await?;

        let transaction = self.database.begin().await?;
        let last = head.batch_store().newest(&transaction, i64::MAX).await?.max(head.pruned_to);
        let batch = head.seal(now_ms().max(last + 1), &lines.join("\n"))?;
        head.batch_store().put(&transaction, batch).await?;
        trail_action::Entity::update_many()
            .col_expr(trail_action::Column::IsSealed, Expr::value(true))
            .filter(trail_action::Column::Id.is_in(&ids))
            .execute(&transaction)
            .await?;
        transaction.commit().await?;

        self.sealed.notify();
        Ok(ids.len() < waiting_count || waiting_count == ACTIONS_MAX)
    }

    /// Takes back batches that this database has lost.
    pub(crate) async fn take_back(&self, head: &TrailHead, batches: Vec<TrailBatch>) -> anyhow::Result<()> {
        let transaction = self.database.begin().await?;
        for batch in batches.into_iter().take(BATCHES_MAX).filter(|batch| batch.number > head.pruned_to) {
            let actions = head.open(&batch)?;
            if head.batch_store().newest(&transaction, batch.number).await? != batch.number {
                let restore_ms = losses::restore_after(&transaction, batch.number).await?;
                losses::add(&transaction, restore_ms, actions.into_iter()).await?;
                head.batch_store().put(&transaction, batch).await?;
            }
        }
        transaction.commit().await?;
        self.returned.notify();
        Ok(())
    }

    pub(crate) fn pruning(self) -> ChildSpec<PeriodicTask> {
        let prune = async move || self.prune(Clock::system().trusted()).await;
        PeriodicTask::spec("backups/prune", PRUNE_INTERVAL, PRUNE_INTERVAL, prune)
    }

    async fn prune(&self, now: TrustedTime) -> Result<(), DbErr> {
        let newest_old = "(SELECT MAX(number) FROM trail_batch WHERE owner = '' AND kept_ms < $1)";
        let statements = [
            format!("UPDATE trail_head SET pruned_to = {newest_old} WHERE pruned_to < {newest_old}"),
            format!(
                "DELETE FROM trail_batch WHERE (owner, key_id, number) IN \
                 (SELECT owner, key_id, number FROM trail_batch WHERE kept_ms < $1 LIMIT {PRUNED_MAX})"
            ),
            format!(
                "DELETE FROM trail_action WHERE id IN \
                 (SELECT id FROM trail_action WHERE kept_ms < $1 AND is_sealed LIMIT {PRUNED_MAX})"
            ),
        ];
        let oldest_ms = now.ms() - RETENTION_MS;
        for statement in statements {
            db::sql(statement, [oldest_ms.into()]).execute(&self.database.writer).await?;
        }
        Ok(())
    }
}
