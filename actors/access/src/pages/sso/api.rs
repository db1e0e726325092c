//! The REST API of single sign-on. Each change states the whole new value, so it can be repeated.

use std::collections::BTreeSet;

use actix_web::web::Path;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::http_error::HttpError;
use web::rights::ConnectSystems;
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonResponse, JsonResult, delete, get, post, put};

use super::provider::stored_settings;
use super::{administrator, people, refusal};
use crate::pages::AdminPage;
use crate::sso::flow::SsoConnection;
use crate::sso::rules::{GroupGrant, GroupRules};
use crate::sso::settings::SsoSettings;
use crate::sso::setup::{self, SsoUserAction};
use crate::sso::users;

const WHO_MAY: &str = "It needs a token from `machines` in the settings file, because no other token can manage users.";

pub(super) fn routes() -> [GuardedRoute; 9] {
    let right = Some(ConnectSystems);
    let routes = [
        get("/api/v1/sso", right, provider, "The settings of single sign-on, without the secret."),
        put("/api/v1/sso", right, save_provider, "Set up the identity provider."),
        delete("/api/v1/sso", right, remove_provider, "Remove the identity provider, and sign its people out."),
        post("/api/v1/sso/check", right, check, "Try the connection to the identity provider.").repeatable(),
        get("/api/v1/sso/groups", right, rules, "The role and the stores that each group gives."),
        put("/api/v1/sso/groups", right, replace_rules, "Replace all rules for groups."),
        get("/api/v1/sso/people", right, list_people, "The people who have signed in through the provider."),
        put("/api/v1/sso/people/{name}", right, block_person, "Block or unblock a person."),
        delete("/api/v1/sso/people/{name}", right, remove_person, "Remove a person, and revoke their tokens."),
    ];
    routes.map(|route| route.documented(|operation| operation.note(WHO_MAY)))
}

/// Both fields are null until a provider is set up.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct SsoOverview {
    settings: Option<SsoSettings>,
    /// Register this address with the provider.
    redirect_uri: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct SsoProviderBody {
    settings: SsoSettings,
    /// It may be left out while the issuer and the client stay the same.
    client_secret: Option<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SsoGroups {
    /// At most 2,000 rules, by the group's exact name. `{store}` in a name stands for the code of any store.
    groups: GroupRules,
}

#[derive(Serialize, JsonSchema)]
struct SsoPerson {
    name: String,
    issuer: String,
    subject: String,
    groups: BTreeSet<String>,
    /// It is null if no rule matches their groups.
    grant: Option<GroupGrant>,
    is_blocked: bool,
    /// Their sessions and tokens work now.
    has_access: bool,
    /// The provider last named their groups at this time, in milliseconds since 1970.
    confirmed_ms: i64,
    /// It says why the last recheck failed.
    problem: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct SsoPeople {
    people: Vec<SsoPerson>,
}

#[derive(Deserialize, JsonSchema)]
#[schemars(inline)]
struct SsoBlockBody {
    is_blocked: bool,
}

async fn provider(page: AdminPage) -> JsonResult<SsoOverview> {
    let settings = stored_settings(&page).await?;
    Ok(JsonResponse::ok(&SsoOverview { redirect_uri: settings.as_ref().map(SsoSettings::redirect_uri), settings }))
}

async fn save_provider(page: AdminPage, Json(body): Json<SsoProviderBody>) -> JsonResult<SsoOverview> {
    let saved =
        setup::save_provider(&page.database, &page.secrets, administrator(&page)?, body.settings, body.client_secret)
            .await;
    saved.map_err(|error| refusal(&page, error))?;
    provider(page).await
}

async fn remove_provider(page: AdminPage) -> JsonResult<EmptyObject> {
    setup::remove_provider(&page.database, administrator(&page)?).await.map_err(|error| refusal(&page, error))?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

async fn check(page: AdminPage) -> JsonResult<SsoConnection> {
    let found = page.party.check_connection().await;
    Ok(JsonResponse::ok(&found.map_err(|error| HttpError::against_rules(error.explain(&page.l10n)))?))
}

async fn rules(page: AdminPage) -> JsonResult<SsoGroups> {
    let groups = setup::read_rules(&page.database.reader).await.map_err(HttpError::internal)?;
    Ok(JsonResponse::ok(&SsoGroups { groups }))
}

async fn replace_rules(page: AdminPage, Json(body): Json<SsoGroups>) -> JsonResult<SsoGroups> {
    let replace = |rules: &mut GroupRules| {
        *rules = body.groups;
        Ok(())
    };
    let changed = setup::change_rules(&page.database, &page.site.directory(), administrator(&page)?, replace).await;
    changed.map_err(|error| refusal(&page, error))?;
    rules(page).await
}

async fn list_people(page: AdminPage) -> JsonResult<SsoPeople> {
    let stored = users::all(&page.database.reader).await.map_err(HttpError::internal)?;
    let people = stored.into_iter().map(|user| SsoPerson {
        groups: users::groups_of(&user),
        grant: users::grant_of(&user),
        has_access: users::is_trusted(&user) && users::principal_of(&user).is_some(),
        problem: users::problem_of(&user).map(|problem| problem.explain(&page.l10n)),
        is_blocked: user.is_blocked,
        confirmed_ms: user.confirmed_ms,
        name: user.name,
        issuer: user.issuer,
        subject: user.subject,
    });
    Ok(JsonResponse::ok(&SsoPeople { people: people.collect() }))
}

async fn block_person(page: AdminPage, name: Path<String>, Json(body): Json<SsoBlockBody>) -> JsonResult<EmptyObject> {
    people::apply(&page, &name, if body.is_blocked { SsoUserAction::Block } else { SsoUserAction::Unblock }).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

async fn remove_person(page: AdminPage, name: Path<String>) -> JsonResult<EmptyObject> {
    people::apply(&page, &name, SsoUserAction::Remove).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}
