//! Works through the queue of one channel: claims what is due, and notes what became of it.

use data_encoding::HEXLOWER;
use db::database::Database;
use db::{Executor, QueryExt, SelectExt};
use futures_util::future::join_all;
use migrations::dispatch::{delivery, delivery_pause};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, IntoActiveModel, QueryFilter};

use crate::channel::{DeliveryChannel, DeliveryError, MAIL, RetryAdvice};
use crate::settings::Webhook;
use crate::{DeliveryQueue, now_ms};

/// A delivery whose sender died is due again after this. It is longer than an attempt may take.
const CLAIM_MS: i64 = 60_000;
/// After the last of these waits, almost a day after the first try, a delivery is given up.
const WAITS_S: [i64; 9] = [5, 30, 120, 600, 1_800, 3_600, 10_800, 21_600, 43_200];
const ERROR_CHARS_MAX: usize = 300;
/// It is spelled as in the index of such deliveries.
const GIVEN_UP: &str = "due_ms IS NULL AND error <> ''";

#[derive(FromQueryResult)]
struct ClaimedDelivery {
    id: String,
    event_id: String,
    target: String,
    body: Vec<u8>,
    tries: i64,
}

/// A pause holds for one URL, so a corrected one is called at once. URLs may have secrets in them.
fn address_hash(hook: &Webhook) -> String {
    HEXLOWER.encode(&web::authentication::hash_of(&hook.url.to_string()))
}

/// Whether the receiver wants calls now. If it wants none any more, those that wait are given up.
async fn is_open(channel: &DeliveryChannel, database: &Database) -> Result<bool, DbErr> {
    let DeliveryChannel::Webhook(hook, _) = channel else { return Ok(true) };
    let pause = delivery_pause::Entity::find_by_id(hook.channel())
        .filter(delivery_pause::Column::AddressHash.eq(address_hash(hook)))
        .fetch_optional(&database.reader)
        .await?;
    let Some(pause) = pause else { return Ok(true) };
    if let Some(until_ms) = pause.until_ms {
        return Ok(until_ms <= now_ms());
    }

    delivery::Entity::update_many()
        .col_expr(delivery::Column::DueMs, Expr::value(None::<i64>))
        .col_expr(delivery::Column::Error, Expr::value("not sent, because an earlier answer was 410 Gone"))
        .filter(delivery::Column::Channel.eq(hook.channel()))
        .filter(delivery::Column::DueMs.is_not_null())
        .execute(&database.writer)
        .await?;
    Ok(false)
}

/// Goes on until nothing is due, or nothing of a batch got through.
pub(crate) async fn send_due(channel: &DeliveryChannel, database: &Database) -> Result<(), DbErr> {
    // Mail servers allow a client few connections.
    let at_once = if matches!(channel, DeliveryChannel::Mail(..)) { 2 } else { 32 };
    let due = format!("SELECT id FROM delivery WHERE channel = $1 AND due_ms <= $2 ORDER BY due_ms LIMIT {at_once}");
    let claim = format!(
        "UPDATE delivery SET due_ms = $2 + {CLAIM_MS} WHERE due_ms <= $2 AND id IN ({due}) \
         RETURNING id, COALESCE(event_id, id) AS event_id, target, body, tries"
    );
    let parameters = || [channel.name().into(), now_ms().into()];

    while db::sql(&due, parameters()).fetch_value::<String>(&database.reader).await?.is_some()
        && is_open(channel, database).await?
    {
        let batch: Vec<ClaimedDelivery> = db::sql(&claim, parameters()).fetch_rows(&database.writer).await?;
        let attempts = batch.iter().map(|delivery| channel.send(&delivery.event_id, &delivery.target, &delivery.body));
        let outcomes = join_all(attempts).await;

        let transaction = database.begin().await?;
        for (delivery, outcome) in batch.iter().zip(&outcomes) {
            match outcome {
                Ok(()) => note_success(&transaction, delivery).await?,
                Err(error) => note_failure(&transaction, channel, delivery, error).await?,
            }
        }
        transaction.commit().await?;
        if outcomes.iter().all(Result::is_err) {
            break;
        }
    }
    Ok(())
}

async fn note_success(transaction: &DatabaseTransaction, delivery: &ClaimedDelivery) -> Result<(), DbErr> {
    let done = "UPDATE delivery SET tries = tries + 1, due_ms = NULL, error = '', body = $2 WHERE id = $1";
    db::sql(done, [(&delivery.id).into(), Vec::<u8>::new().into()]).execute(transaction).await.map(drop)
}

/// Returns `None` if the delivery is given up.
fn next_attempt_ms(tries: i64, advice: RetryAdvice) -> Option<i64> {
    let wait_s = WAITS_S.get(usize::try_from(tries).ok()?)?;
    let due_ms = now_ms() + wait_s * 1_000;
    match advice {
        RetryAdvice::Retry => Some(due_ms),
        RetryAdvice::PauseUntil(until_ms) => Some(due_ms.max(until_ms)),
        RetryAdvice::GiveUp | RetryAdvice::Stop => None,
    }
}

/// Without `until_ms` the pause has no end.
async fn pause_webhook(transaction: &DatabaseTransaction, hook: &Webhook, until_ms: Option<i64>) -> Result<(), DbErr> {
    let pause = delivery_pause::Model { channel: hook.channel(), address_hash: address_hash(hook), until_ms };
    let replace = OnConflict::column(delivery_pause::Column::Channel)
        .update_columns([delivery_pause::Column::AddressHash, delivery_pause::Column::UntilMs])
        .to_owned();
    delivery_pause::Entity::insert(pause.into_active_model()).on_conflict(replace).execute(transaction).await?;
    Ok(())
}

async fn note_failure(
    transaction: &DatabaseTransaction,
    channel: &DeliveryChannel,
    delivery: &ClaimedDelivery,
    error: &DeliveryError,
) -> Result<(), DbErr> {
    let reason: String = error.reason.chars().take(ERROR_CHARS_MAX).collect();
    let due_ms = next_attempt_ms(delivery.tries, error.advice);
    if due_ms.is_none() {
        tracing::error!(channel = channel.name(), id = delivery.id, error = reason, "a delivery was given up");
    }

    if let DeliveryChannel::Webhook(hook, _) = channel {
        match error.advice {
            RetryAdvice::PauseUntil(until_ms) => pause_webhook(transaction, hook, Some(until_ms)).await?,
            RetryAdvice::Stop => pause_webhook(transaction, hook, None).await?,
            RetryAdvice::Retry | RetryAdvice::GiveUp => {}
        }
    }

    let failed = "UPDATE delivery SET tries = tries + 1, due_ms = $2, error = $3 WHERE id = $1";
    db::sql(failed, [(&delivery.id).into(), due_ms.into(), reason.into()]).execute(transaction).await.map(drop)
}

/// Names the channels of the settings that have given up on a delivery.
pub(crate) async fn failures(outbox: &DeliveryQueue) -> Result<Option<String>, DbErr> {
    let select = format!("SELECT channel FROM delivery WHERE {GIVEN_UP} AND channel = $1 LIMIT 1");
    let mail = outbox.sends_mail().then(|| MAIL.to_owned());
    let mut failed = Vec::new();
    for channel in mail.into_iter().chain(outbox.channels.settings().webhooks.iter().map(Webhook::channel)) {
        failed.extend(db::sql(&select, [channel.into()]).fetch_value::<String>(&outbox.database.reader).await?);
    }
    Ok((!failed.is_empty()).then(|| failed.join(", ")))
}

/// Makes every delivery that has failed due now, and ends all pauses.
pub(crate) async fn retry_failed(db: &dyn Executor) -> Result<(), DbErr> {
    delivery::Entity::update_many()
        .col_expr(delivery::Column::DueMs, Expr::value(now_ms()))
        .col_expr(delivery::Column::Tries, Expr::value(0_i64))
        .filter(delivery::Column::Error.ne(""))
        .execute(db)
        .await?;
    delivery_pause::Entity::delete_many().execute(db).await.map(drop)
}

pub(crate) async fn discard_given_up(db: &dyn Executor) -> Result<(), DbErr> {
    db::sql(format!("DELETE FROM delivery WHERE {GIVEN_UP}"), []).execute(db).await.map(drop)
}
