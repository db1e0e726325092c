//! Storage of the people who came through the provider. They have no password, and no row among the local users.

use std::collections::BTreeSet;

use db::trail::Redo;
use db::{Executor, QueryExt, SelectExt};
use migrations::access::api_token;
use migrations::access::sso_user::{Column, Entity};
use runtime::clock::Clock;
use sea_orm::sea_query::OnConflict;
use sea_orm::{
    ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, IntoActiveModel, Iterable, QueryFilter, QueryOrder,
};
use serde_json::{Value, json};
use web::authentication::{Principal, SESSION_LIFETIME};
use web::rights::StoreScope;

use super::LOG_AREA;
use super::error::{SsoCause, SsoError};
use super::rules::{GroupGrant, GroupMatcher};
use super::settings::SsoSettings;
use crate::{account_changes, people};

pub(crate) use migrations::access::sso_user::Model as SsoUser;

/// No local user can be given a name that ends so.
const NAME_SUFFIX: &str = " (SSO)";
const NAME_CHARS_MAX: usize = 60;
const NAMESAKES_MAX: u32 = 100;
const USERS_MAX: usize = 50_000;

pub(crate) fn is_sso_name(name: &str) -> bool {
    name.ends_with(NAME_SUFFIX)
}

pub(crate) async fn all(db: &dyn Executor) -> Result<Vec<SsoUser>, DbErr> {
    Entity::find().order_by_asc(Column::Name).fetch_all(db).await
}

pub(crate) async fn find(db: &dyn Executor, name: &str) -> Result<Option<SsoUser>, DbErr> {
    Entity::find_by_id(name).fetch_optional(db).await
}

pub(super) async fn of_subject(db: &dyn Executor, issuer: &str, subject: &str) -> Result<Option<SsoUser>, DbErr> {
    Entity::find().filter(Column::Issuer.eq(issuer)).filter(Column::Subject.eq(subject)).fetch_optional(db).await
}

/// Returns those who have access now, and whose last session may still be open.
pub(crate) async fn signed_in(db: &dyn Executor) -> Result<Vec<SsoUser>, DbErr> {
    let since_ms = Clock::system().now_ms() - SESSION_LIFETIME.as_secs().cast_signed() * 1_000;
    let recent = Entity::find().filter(Column::SignedInMs.gt(since_ms)).fetch_all(db).await?;
    Ok(recent.into_iter().filter(is_trusted).collect())
}

/// Returns somebody about whom the provider is being asked in vain.
pub(crate) async fn first_unanswered(db: &dyn Executor) -> Result<Option<SsoUser>, DbErr> {
    Entity::find()
        .filter(Column::RecheckMs.is_not_null())
        .filter(Column::Problem.is_not_null())
        .fetch_optional(db)
        .await
}

pub(crate) fn groups_of(user: &SsoUser) -> BTreeSet<String> {
    serde_json::from_str(&user.member_of).unwrap_or_default()
}

pub(crate) fn problem_of(user: &SsoUser) -> Option<SsoError> {
    serde_json::from_str(user.problem.as_ref()?).ok()
}

/// A damaged list of stores grants nothing, and never the whole chain.
pub(crate) fn grant_of(user: &SsoUser) -> Option<GroupGrant> {
    Some(GroupGrant { role: user.role.as_ref()?.parse().ok()?, stores: serde_json::from_str(&user.stores).ok()? })
}

/// Tells whether the provider's last word about them still holds.
pub(crate) fn is_trusted(user: &SsoUser) -> bool {
    Clock::system().now_ms() < user.trusted_until_ms
}

/// Returns what they may do for as long as [`is_trusted`] holds.
pub(crate) fn principal_of(user: &SsoUser) -> Option<Principal> {
    let grant = grant_of(user).filter(|_| !user.is_blocked)?;
    Some(Principal::new(user.name.clone(), grant.role, StoreScope(Vec::from_iter(grant.stores))))
}

/// Returns the person with the rights that they have now, or `None` if they have no access.
pub(crate) async fn principal(db: &dyn Executor, name: &str) -> Result<Option<Principal>, DbErr> {
    Ok(find(db, name).await?.filter(is_trusted).as_ref().and_then(principal_of))
}

/// Gives them the groups, and what follows from those.
pub(super) fn with_groups(user: SsoUser, groups: &BTreeSet<String>, matcher: &GroupMatcher<'_>) -> SsoUser {
    let grant = matcher.grant(groups);
    SsoUser {
        member_of: json!(groups).to_string(),
        role: grant.as_ref().map(|grant| grant.role.as_str().to_owned()),
        stores: json!(grant.map(|grant| grant.stores).unwrap_or_default()).to_string(),
        ..user
    }
}

pub(super) fn confirmed(user: SsoUser, settings: &SsoSettings, now_ms: i64) -> SsoUser {
    SsoUser {
        confirmed_ms: now_ms,
        trusted_until_ms: now_ms + settings.trust_ms(),
        recheck_ms: user.refresh_token.is_some().then_some(now_ms + settings.recheck_ms()),
        problem: None,
        ..user
    }
}

/// Takes their access away until they sign in again.
pub(super) fn signed_out(user: SsoUser) -> SsoUser {
    SsoUser { refresh_token: None, recheck_ms: None, trusted_until_ms: 0, ..user }
}

/// Makes a person without access, under a free name that resembles `wanted`. It does not store them.
pub(super) async fn newcomer(
    db: &dyn Executor,
    issuer: &str,
    subject: &str,
    wanted: &str,
) -> Result<SsoUser, SsoError> {
    let names: Vec<String> = db::sql("SELECT name FROM sso_user", []).fetch_column(db).await?;
    if names.len() >= USERS_MAX {
        return Err(SsoCause::TooManyPeople.with(USERS_MAX));
    }
    let is_kept = |letter: &char| letter.is_alphanumeric() || " .@_-+'’".contains(*letter);
    let wanted = wanted.trim_end_matches(NAME_SUFFIX).replace(['\\', '/'], " ");
    let stem = String::from_iter(wanted.chars().filter(is_kept).take(NAME_CHARS_MAX));
    let stem = Some(stem.trim()).filter(|stem| !stem.is_empty()).unwrap_or("?");
    // Names that differ only in their capitals would pass for one person in the log of changes.
    let taken = BTreeSet::from_iter(names.iter().map(|name| name.to_lowercase()));
    for nth in 1..=NAMESAKES_MAX {
        let name = if nth == 1 { format!("{stem}{NAME_SUFFIX}") } else { format!("{stem} {nth}{NAME_SUFFIX}") };
        if !taken.contains(&name.to_lowercase()) && people::find(db, &name).await?.is_none() {
            return Ok(SsoUser { name, issuer: issuer.to_owned(), subject: subject.to_owned(), ..SsoUser::default() });
        }
    }
    Err(SsoCause::TooManyPeople.with(stem))
}

/// Sessions end for good when access is taken away, and only rest while the provider is silent.
pub(super) async fn store(transaction: &DatabaseTransaction, user: &SsoUser) -> Result<(), DbErr> {
    if principal_of(user).is_none() || user.trusted_until_ms == 0 {
        people::end_sessions_of(transaction, &user.name).await?;
    }
    let replace = OnConflict::column(Column::Name).update_columns(Column::iter()).to_owned();
    Entity::insert(user.clone().into_active_model()).on_conflict(replace).execute(transaction).await?;
    Ok(())
}

/// Their tokens go too, or the next person with this name would bring them back to life.
pub(super) async fn delete(transaction: &DatabaseTransaction, name: &str) -> Result<(), DbErr> {
    people::end_sessions_of(transaction, name).await?;
    api_token::Entity::delete_many().filter(api_token::Column::IssuedBy.eq(name)).execute(transaction).await?;
    Entity::delete_by_id(name).execute(transaction).await?;
    Ok(())
}

fn record(user: Option<&SsoUser>) -> Value {
    let Some(user) = user else { return Value::Null };
    let stores = grant_of(user).map(|grant| grant.stores).unwrap_or_default();
    json!({ "sso_subject": user.subject, "role": user.role, "stores": stores, "blocked": user.is_blocked })
}

/// Writes an entry if their access has changed. `None` stands for a person who is not stored.
pub(super) async fn log(
    transaction: &DatabaseTransaction,
    who: &str,
    before: Option<&SsoUser>,
    after: Option<&SsoUser>,
    redo: Option<Redo>,
) -> Result<(), DbErr> {
    let Some(SsoUser { name, .. }) = before.or(after) else { return Ok(()) };
    account_changes::log(transaction, who, LOG_AREA, name, record(before), record(after), redo).await
}
