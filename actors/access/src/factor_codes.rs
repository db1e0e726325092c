//! Accepts each code of a second factor once, and makes the recovery codes that stand in for a lost phone.

use data_encoding::HEXLOWER;
use db::QueryExt;
use db::database::Database;
use migrations::access::{recovery_code, second_factor};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryTrait};
use serde_json::json;
use web::authentication::hash_of;

use crate::account_changes;
use crate::second_factor::{recovery_hashes, secret_of, step_of, store_recovery_hashes};

const RECOVERY_CODES: usize = 10;
/// Four groups of five digits are 66 bits, and can be typed on the keypad that a phone shows for a code.
const RECOVERY_GROUPS: usize = 4;

/// A user without a second factor always passes. A code is good only once.
pub(crate) async fn passes(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let Some(secret) = secret_of(&database.reader, name).await? else { return Ok(true) };
    let Some(step) = step_of(&secret, typed) else { return use_recovery_code(database, name, typed).await };
    let use_step = second_factor::Entity::update_many()
        .col_expr(second_factor::Column::LastStep, Expr::value(step))
        .filter(second_factor::Column::Name.eq(name))
        .filter(second_factor::Column::LastStep.lt(step));
    Ok(use_step.execute(&database.writer).await? > 0)
}

fn recovery_hash(name: &str, typed: &str) -> String {
    HEXLOWER.encode(&hash_of(&format!("{name} {}", typed.replace(|sign: char| !sign.is_alphanumeric(), ""))))
}

fn random_recovery_code() -> String {
    let groups: Vec<String> = (0..RECOVERY_GROUPS).map(|_| format!("{:05}", rand::random_range(0..100_000))).collect();
    groups.join("-")
}

/// Replaces the user's recovery codes. Only their hashes are kept.
pub(crate) async fn make_recovery_codes(database: &Database, name: &str) -> Result<Vec<String>, DbErr> {
    let codes: Vec<String> = (0..RECOVERY_CODES).map(|_| random_recovery_code()).collect();
    let transaction = database.begin().await?;
    store_recovery_hashes(&transaction, name, codes.iter().map(|code| recovery_hash(name, code)).collect()).await?;
    account_changes::log_field(&transaction, name, name, "recovery_codes", json!(null), json!(codes.len())).await?;
    transaction.commit().await?;
    Ok(codes)
}

async fn use_recovery_code(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let transaction = database.begin().await?;
    let use_code = recovery_code::Entity::delete_by_id((name.to_owned(), recovery_hash(name, typed)));
    let is_right = use_code.into_query().execute(&transaction).await? > 0;
    if is_right {
        let left = recovery_hashes(&transaction, name).await?.len();
        account_changes::log_field(&transaction, name, name, "recovery_codes", json!(left + 1), json!(left)).await?;
    }
    transaction.commit().await?;
    Ok(is_right)
}
