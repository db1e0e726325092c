//! A server's own trail in sealed batches, as other servers keep it.
//!
//! A batch's number is the time at which it was sealed, or one more than the last. So a restored database does not
//! repeat the numbers of the batches that it has lost, and knows them by their numbers.

use std::time::Duration;

use anyhow::{Context, anyhow};
use data_encoding::BASE64;
use db::database::Database;
use db::filter::SqlFilter;
use db::scratch::{rows, run};
use db::trail::{ACTION_BYTES_MAX, TrailAction};
use link::notifier::Notifier;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{ConnectionTrait, DbErr};
use serde::{Deserialize, Serialize};

use crate::{losses, now_ms};

/// As long as links keep documents for a node that has lost them.
pub(crate) const KEPT_MS: i64 = 35 * 86_400_000;
const PRUNE_INTERVAL: Duration = Duration::from_secs(600);
/// Rows that one statement deletes, so that other writers do not wait long.
const PRUNED_MAX: usize = 20_000;
const ACTIONS_MAX: usize = 200;
pub(crate) const BATCHES_MAX: usize = 100;
/// The owner of this server's own batches.
const SELF: &str = "";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct TrailBatch {
    pub(crate) number: i64,
    /// Lines of JSON, compressed, encrypted, and in Base64.
    body: String,
}

/// The batches of one database. A server that begins anew has another key, and so another shelf.
pub(crate) struct BatchStore<'a> {
    pub(crate) owner: &'a str,
    pub(crate) key_id: &'a str,
}

/// The first of `things` that together have at most the bytes of the largest action, and at least one.
fn fitting<T>(things: Vec<(T, String)>) -> impl Iterator<Item = (T, String)> {
    let mut bytes = 0;
    things.into_iter().take_while(move |(_, body)| {
        let is_first = bytes == 0;
        bytes += body.len();
        is_first || bytes <= ACTION_BYTES_MAX
    })
}

impl BatchStore<'_> {
    /// The highest number up to `limit`, or 0.
    pub(crate) async fn newest(&self, db: &impl ConnectionTrait, limit: i64) -> Result<i64, DbErr> {
        let select = "SELECT number FROM trail_batch WHERE owner = $1 AND key_id = $2 AND number <= $3 \
                      ORDER BY number DESC LIMIT 1";
        Ok(rows(db, select, [self.owner.into(), self.key_id.into(), limit.into()]).await?.pop().unwrap_or(0))
    }

    /// As many as fit a request.
    pub(crate) async fn after(&self, db: &impl ConnectionTrait, number: i64) -> Result<Vec<TrailBatch>, DbErr> {
        let select = format!(
            "SELECT number, body FROM trail_batch WHERE owner = $1 AND key_id = $2 AND number > $3 \
             ORDER BY number LIMIT {BATCHES_MAX}"
        );
        let found = rows(db, &select, [self.owner.into(), self.key_id.into(), number.into()]).await?;
        Ok(fitting(found).map(|(number, body)| TrailBatch { number, body }).collect())
    }

    pub(crate) async fn put(&self, db: &impl ConnectionTrait, batch: TrailBatch) -> Result<(), DbErr> {
        let insert = "INSERT INTO trail_batch VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING";
        let values = [self.owner.into(), self.key_id.into(), batch.number.into(), now_ms().into(), batch.body.into()];
        run(db, insert, values).await.map(drop)
    }
}

pub(crate) struct TrailHead {
    pub(crate) key_id: String,
    key: LessSafeKey,
    /// Batches and actions up to this time were deleted for their age, and are not lost.
    pub(crate) pruned_to: i64,
}

impl TrailHead {
    pub(crate) fn shelf(&self) -> BatchStore<'_> {
        BatchStore { owner: SELF, key_id: &self.key_id }
    }

    fn seal(&self, number: i64, lines: &str) -> anyhow::Result<TrailBatch> {
        let mut sealed = zstd::bulk::compress(lines.as_bytes(), 1)?;
        let nonce: [u8; NONCE_LEN] = rand::random();
        let done = self.key.seal_in_place_append_tag(
            Nonce::assume_unique_for_key(nonce),
            Aad::from(number.to_be_bytes()),
            &mut sealed,
        );
        done.map_err(|_| anyhow!("a batch of the trail cannot be sealed"))?;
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

/// Clones share their bells.
#[derive(Clone)]
pub(crate) struct OwnTrail {
    pub(crate) database: Database,
    /// It rings when there is a new batch.
    pub(crate) sealed: Notifier,
    /// It rings when another server has returned actions.
    pub(crate) returned: Notifier,
}

impl OwnTrail {
    pub(crate) fn new(database: Database) -> OwnTrail {
        OwnTrail { database, sealed: Notifier::new(), returned: Notifier::new() }
    }

    /// The key is made at the first call. It lives in the database, so every backup has it.
    pub(crate) async fn head(&self) -> anyhow::Result<TrailHead> {
        let select = "SELECT key_id, secret, pruned_to FROM trail_head";
        let mut found = rows::<(String, Vec<u8>, i64)>(&self.database.reader, select, []).await?;
        if found.is_empty() {
            let values = [format!("{:016x}", rand::random::<u64>()).into(), rand::random::<[u8; 32]>().to_vec().into()];
            run(&self.database.writer, "INSERT INTO trail_head VALUES (1, $1, $2, 0) ON CONFLICT DO NOTHING", values)
                .await?;
            found = rows(&self.database.writer, select, []).await?;
        }
        let (key_id, secret, pruned_to) = found.pop().context("the key of the trail was not kept")?;
        let key =
            UnboundKey::new(&CHACHA20_POLY1305, &secret).map_err(|_| anyhow!("the key of the trail is damaged"))?;
        Ok(TrailHead { key_id, key: LessSafeKey::new(key), pruned_to })
    }

    /// Seals one batch. Returns whether more actions may be waiting.
    pub(crate) async fn seal(&self) -> anyhow::Result<bool> {
        let select = format!("SELECT id, body FROM trail_action WHERE NOT is_sealed ORDER BY id LIMIT {ACTIONS_MAX}");
        let waiting = rows::<(String, String)>(&self.database.reader, &select, []).await?;
        let waiting_count = waiting.len();
        if waiting.is_empty() {
            return Ok(false);
        }
        let (ids, lines): (Vec<String>, Vec<String>) = fitting(waiting).unzip();
        let head = self.head().await?;
        let transaction = self.database.begin().await?;
        let last = head.shelf().newest(&transaction, i64::MAX).await?.max(head.pruned_to);
        head.shelf().put(&transaction, head.seal(now_ms().max(last + 1), &lines.join("\n"))?).await?;
        let mut sealed = SqlFilter::default();
        sealed.among("id", Some(ids.iter().map(String::as_str).collect()));
        run(&transaction, &format!("UPDATE trail_action SET is_sealed = TRUE WHERE {}", sealed.sql), sealed.values)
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
            if head.shelf().newest(&transaction, batch.number).await? != batch.number {
                let restore_ms = losses::restore_after(&transaction, batch.number).await?;
                losses::add(&transaction, restore_ms, actions.into_iter()).await?;
                head.shelf().put(&transaction, batch).await?;
            }
        }
        transaction.commit().await?;
        self.returned.notify();
        Ok(())
    }

    pub(crate) fn pruning(self) -> ChildSpec<PeriodicTask> {
        PeriodicTask::spec("backups/prune", PRUNE_INTERVAL, PRUNE_INTERVAL, async move || self.prune().await)
    }

    async fn prune(&self) -> Result<(), DbErr> {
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
        let oldest_ms = now_ms() - KEPT_MS;
        for statement in statements {
            run(&self.database.writer, &statement, [oldest_ms.into()]).await?;
        }
        Ok(())
    }
}
