//! Stores the keys of [`web::idempotency`]: with their answers, or within the change that a request makes.

use std::time::Duration;

use db::database::Database;
use db::secrets::SealingKey;
use db::trail::{self, Redo, TrailAction};
use db::{Executor, QueryExt, SelectExt};
use domain::validation::ValidationError;
use domain::validation_error;
use futures_util::future::BoxFuture;
use migrations::shared::request_key::{ActiveModel, Column, Entity, Model};
use runtime::clock::Clock;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, Set, Value};
use serde::{Deserialize, Serialize};
use web::http_error::HttpError;
use web::idempotency::{AnswerStore, KeptAnswer, KeyState, KeyedRequest};

use crate::feature::NodeContext;
use crate::recovery::RedoOutcome;

const REDO: &str = "request_key";
const PURPOSE: &[&str] = &["kept answer"];
/// It stands for the answer of a key that a restore has brought back.
const LOST_ANSWER: &str = "";

/// Does `work` within `transaction`, unless a request with this key has done it. Returns the id that the work gave.
/// A restore must redo the work, because it brings the key back.
/// A key that came with another request is refused. Unless the transaction is committed, the key stays free.
pub async fn once<E: From<DbErr> + From<ValidationError>>(
    transaction: &DatabaseTransaction,
    clock: &Clock,
    request: Option<&KeyedRequest>,
    work: impl Future<Output = Result<i64, E>>,
) -> Result<i64, E> {
    let Some(request) = request else { return work.await };
    if let Some(earlier) = claim(transaction, clock, request).await? {
        let subject = earlier.subject.filter(|_| is_repeat(&earlier, request));
        return subject.ok_or_else(|| validation_error!("", "bad-key-used").into());
    }
    let subject = work.await?;
    set(transaction, request, Column::Subject, subject.into()).await?;
    note_in_trail(transaction, clock, request, Some(subject)).await?;
    Ok(subject)
}

/// The trail keeps this, because a restore brings back what the key's request has made. It lacks the answer, which
/// would claim too much if the request was lost. So a repeat of a request without a subject is refused as unanswered.
#[derive(Serialize, Deserialize)]
struct UsedKey {
    id: String,
    fingerprint: String,
    claimed_ms: i64,
    expires_ms: i64,
    subject: Option<i64>,
}

async fn note_in_trail(
    transaction: &DatabaseTransaction,
    clock: &Clock,
    request: &KeyedRequest,
    subject: Option<i64>,
) -> Result<(), DbErr> {
    let claimed_ms = clock.now_ms();
    let used = UsedKey {
        id: row_id(request),
        fingerprint: request.fingerprint.simple().to_string(),
        claimed_ms,
        expires_ms: claimed_ms + request.kept_for.num_milliseconds(),
        subject,
    };
    trail::write(transaction, &TrailAction::unlisted(Redo::step(REDO, &used))).await.map(drop)
}

pub(crate) fn take_part_in_restores(context: &NodeContext) {
    let writer = context.database.writer.clone();
    context.restore_steps.redo(REDO, async move |used: UsedKey| {
        let row = ActiveModel {
            id: Set(used.id),
            fingerprint: Set(used.fingerprint),
            claimed_ms: Set(used.claimed_ms),
            expires_ms: Set(used.expires_ms),
            subject: Set(used.subject),
            answer: Set(Some(LOST_ANSWER.to_owned())),
        };
        Entity::insert(row).on_conflict(db::keep_existing()).execute(&writer).await?;
        Ok(RedoOutcome::Done)
    });
}

fn row_id(request: &KeyedRequest) -> String {
    request.id.simple().to_string()
}

fn is_repeat(earlier: &Model, request: &KeyedRequest) -> bool {
    earlier.fingerprint == request.fingerprint.simple().to_string()
}

/// Takes the key, or returns the row of the request that has it. On PostgreSQL the insert waits for a rival's commit.
async fn claim(
    transaction: &DatabaseTransaction,
    clock: &Clock,
    request: &KeyedRequest,
) -> Result<Option<Model>, DbErr> {
    let trusted_ms = clock.trusted().local().timestamp_millis();
    Entity::delete_many().filter(Column::ExpiresMs.lt(trusted_ms)).execute(transaction).await?;

    let now_ms = clock.now_ms();
    let row = ActiveModel {
        id: Set(row_id(request)),
        fingerprint: Set(request.fingerprint.simple().to_string()),
        claimed_ms: Set(now_ms),
        expires_ms: Set(now_ms.max(trusted_ms) + request.kept_for.num_milliseconds()),
        subject: Set(None),
        answer: Set(None),
    };
    let unless_taken = OnConflict::column(Column::Id).do_nothing().to_owned();
    if Entity::insert(row).on_conflict(unless_taken).execute(transaction).await? > 0 {
        return Ok(None);
    }
    Entity::find_by_id(row_id(request)).fetch_optional(transaction).await
}

async fn set(db: &dyn Executor, request: &KeyedRequest, column: Column, value: Value) -> Result<(), DbErr> {
    let update = Entity::update_many().col_expr(column, Expr::value(value));
    update.filter(Column::Id.eq(row_id(request))).execute(db).await.map(drop)
}

/// An answer may show a new token or password, so only the request itself can decrypt it.
pub(crate) struct StoredAnswers {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
}

impl StoredAnswers {
    async fn state_of(&self, request: &KeyedRequest) -> Result<KeyState, DbErr> {
        let transaction = self.database.begin().await?;
        let earlier = claim(&transaction, &self.clock, request).await?;
        transaction.commit().await?;

        let Some(earlier) = earlier else { return Ok(KeyState::Claimed) };
        if !is_repeat(&earlier, request) {
            return Ok(KeyState::Taken);
        }
        if earlier.answer.as_deref() == Some(LOST_ANSWER) {
            return Ok(KeyState::AnswerLost);
        }
        let answer = earlier.answer.and_then(|sealed| SealingKey::of_secret(&request.key).open(PURPOSE, &sealed));
        let age = Duration::from_millis(self.clock.now_ms().abs_diff(earlier.claimed_ms));
        Ok(answer.map_or(KeyState::Unanswered { age }, KeyState::Answered))
    }

    async fn store(&self, request: &KeyedRequest, answer: Option<KeptAnswer>) -> Result<(), DbErr> {
        let Some(answer) = answer else {
            let unanswered = Entity::delete_by_id(row_id(request)).filter(Column::Answer.is_null());
            return unanswered.execute(&self.database.writer).await.map(drop);
        };
        let sealed = SealingKey::of_secret(&request.key).seal(PURPOSE, &answer);
        let transaction = self.database.begin().await?;
        set(&transaction, request, Column::Answer, sealed.into()).await?;
        note_in_trail(&transaction, &self.clock, request, None).await?;
        transaction.commit().await
    }
}

impl AnswerStore for StoredAnswers {
    fn claim<'a>(&'a self, request: &'a KeyedRequest) -> BoxFuture<'a, Result<KeyState, HttpError>> {
        Box::pin(async move { self.state_of(request).await.map_err(HttpError::internal) })
    }

    fn settle<'a>(&'a self, request: &'a KeyedRequest, answer: Option<KeptAnswer>) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if let Err(error) = self.store(request, answer).await {
                tracing::error!(%error, "an answer was not kept; a repeat of its request will be refused");
            }
        })
    }
}
