//! Users and tokens after a restore. Whatever was changed or removed after the backup stays so.
//!
//! Users and tokens that the backup lacks do not come back, because a restore may be the answer to a break-in.

use db::database::Database;
use db::trail::Redo;
use db::{Executor, QueryExt, node_settings};
use migrations::access::{api_token, office_user, session};
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QuerySelect};
use serde::{Deserialize, Serialize};

use crate::people::{self, Account};
use crate::second_factor::{self, FactorSecret};

const REDO: &str = "access";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum AccessChange {
    /// `None` if the user was removed.
    User {
        name: String,
        credentials: Option<Credentials>,
    },
    TokenRevoked {
        hash: Vec<u8>,
    },
    SecondFactorRequired(bool),
}

#[derive(Serialize, Deserialize)]
struct Credentials {
    role: String,
    password_hash: String,
    enabled: bool,
    stores: Option<String>,
    rights: Option<String>,
    second_factor: Option<Vec<u8>>,
    recovery_hashes: Vec<String>,
}

/// Makes a restore put the user back as they are now.
pub(crate) async fn of_user(db: &dyn Executor, name: &str) -> Result<Redo, DbErr> {
    let second_factor = second_factor::secret_of(db, name).await?;
    let recovery_hashes = second_factor::recovery_hashes(db, name).await?;
    let credentials =
        people::find(db, name).await?.map(|Account { role, password_hash, enabled, stores, rights, .. }| Credentials {
            role,
            password_hash,
            enabled,
            stores,
            rights,
            second_factor,
            recovery_hashes,
        });
    Ok(Redo::of_record(REDO, &format!("user {name}"), &AccessChange::User { name: name.to_owned(), credentials }))
}

/// Makes a restore revoke the token that has this name now, if there is one.
pub(crate) async fn of_token(db: &dyn Executor, name: &str) -> Result<Option<Redo>, DbErr> {
    let hash =
        api_token::Entity::find_by_id(name).select_only().column(api_token::Column::Hash).fetch_value(db).await?;
    Ok(hash.map(|hash| Redo::step(REDO, &AccessChange::TokenRevoked { hash })))
}

pub(crate) fn of_requirement(is_required: bool) -> Redo {
    Redo::of_record(REDO, second_factor::REQUIRED, &AccessChange::SecondFactorRequired(is_required))
}

pub(crate) fn register(context: &NodeContext) {
    let writer = context.database.writer.clone();
    context.restore_steps.prepare(REDO, async move || {
        // Nobody knows which sessions have been ended since, and a store gets the head office's users afresh.
        session::Entity::delete_many().execute(&writer).await?;
        office_user::Entity::delete_many().execute(&writer).await?;
        Ok(())
    });
    let database = context.database.clone();
    context.restore_steps.redo(REDO, async move |change| Ok(redo(&database, change).await?));
}

async fn redo(database: &Database, change: AccessChange) -> Result<RedoOutcome, DbErr> {
    let transaction = database.begin().await?;
    match change {
        AccessChange::User { name, credentials: None } => people::store(&transaction, &name, None).await?,
        AccessChange::User { name, credentials: Some(credentials) } => {
            if people::find(&transaction, &name).await?.is_none() {
                return Ok(RedoOutcome::Lost);
            }
            let Credentials { role, password_hash, enabled, stores, rights, .. } = credentials;
            let account = Account { name: name.clone(), role, password_hash, enabled, stores, rights };
            people::store(&transaction, &name, Some(account)).await?;

            let secret = credentials.second_factor.map(|secret| FactorSecret { secret, last_step: 0 });
            second_factor::store(&transaction, &name, secret).await?;
            second_factor::store_recovery_hashes(&transaction, &name, credentials.recovery_hashes).await?;
        }
        AccessChange::TokenRevoked { hash } => {
            api_token::Entity::delete_many().filter(api_token::Column::Hash.eq(hash)).execute(&transaction).await?;
        }
        AccessChange::SecondFactorRequired(is_required) => {
            node_settings::write(&transaction, second_factor::REQUIRED, &is_required).await?;
        }
    }
    transaction.commit().await?;
    Ok(RedoOutcome::Done)
}
