//! Tokens of machines: issued with a role, stores, scopes and an expiry, shown once, and revoked.

use migrations::access::api_token;
use runtime::clock::{Clock, DAY_MS};
use serde::Deserialize;
use serde_json::json;
use web::authentication::{hash_of, random_token};
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section};
use web::rights::{KeepOwnAccount, ManageUsers, Right};
use web::table::{Cell, TableOf};

use super::grants::{self, AccessGrant, GrantForm, role_name};
use super::{AdminPage, TOKENS, render};
use crate::sso::users::is_sso_name;
use crate::tokens;

/// The first one is the default.
const LIFETIME_DAYS: [i64; 4] = [365, 30, 90, 1_825];
const TOKENS_MAX: usize = 2_000;
/// A token that could issue tokens would never expire.
const WITHHELD_RIGHTS: [Right; 2] = [ManageUsers, KeepOwnAccount];

#[derive(Deserialize)]
pub(super) struct TokenForm {
    #[serde(rename = "do")]
    action: TokenAction,
    name: String,
    #[serde(deserialize_with = "parsed")]
    days: Option<i64>,
    grant: GrantForm,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum TokenAction {
    Revoke,
    #[serde(other)]
    Issue,
}

struct TokenRow {
    name: String,
    grant: AccessGrant,
    issued_by: String,
    expires_ms: i64,
}

/// Returns `None` if the role or the stores cannot be read.
fn decode_token(row: api_token::Model) -> Option<TokenRow> {
    let grant = AccessGrant {
        role: row.role.parse().ok()?,
        stores: serde_json::from_str(&row.stores).ok()?,
        rights: row.rights.split(',').map(str::to_owned).collect(),
    };
    Some(TokenRow { name: row.name, grant, issued_by: row.issued_by, expires_ms: row.expires_ms })
}

async fn load_tokens(page: &AdminPage) -> Result<Vec<TokenRow>, HttpError> {
    let rows = tokens::all(&page.database.reader).await.map_err(HttpError::internal)?;
    Ok(rows.into_iter().filter_map(decode_token).collect())
}

async fn render_tokens(page: &AdminPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut tokens = load_tokens(page).await?;
    let clock = &page.clock;
    tokens.retain(|token| token.grant.is_within(page));

    let tone = |token: &TokenRow| if token.expires_ms < Clock::system().now_ms() { "bad" } else { "" };
    let table = TableOf::new(l10n.tr("tab-tokens"), &tokens)
        .text(l10n.tr("field-name"), |row| row.name.clone())
        .text(l10n.tr("field-role"), |row| role_name(l10n, row.grant.role))
        .text(l10n.tr("field-stores"), |row| row.grant.stores_text(l10n, &page.site.directory()))
        .text(l10n.tr("field-rights"), |row| row.grant.rights_text(page))
        .text(l10n.tr("token-issued-by"), |row| row.issued_by.clone())
        .text(l10n.tr("token-expires"), |row| Cell::text(l10n.time(row.expires_ms, clock)).tone(tone(row)));

    let mut list = Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("tokens-note"));
    list.forms.push(issue_form(page));
    if !tokens.is_empty() {
        list.forms.push(revoke_form(page, &tokens));
    }
    render(page, &l10n.tr("tab-tokens"), TOKENS, flash, vec![list])
}

fn issue_form(page: &AdminPage) -> Form {
    let l10n = &page.l10n;
    let days = LIFETIME_DAYS.map(|days| choice(days.to_string(), l10n.tr_with("ago-days", [("n", days.into())])));
    let mut fields = vec![
        Field::new("name", l10n.tr("field-name"), FieldKind::Text).heading(l10n.tr("token-new")),
        Field::new("days", l10n.tr("token-lasts"), FieldKind::Choice(days.into())),
    ];
    fields.extend(grants::fields(page, None, &WITHHELD_RIGHTS));
    Form::post(l10n.tr("token-issue"), TOKENS, vec![button("issue", l10n.tr("token-issue"))])
        .main_action(l10n.tr("token-issue"))
        .fields(fields)
}

fn revoke_form(page: &AdminPage, tokens: &[TokenRow]) -> Form {
    let names = tokens.iter().map(|token| choice(&token.name, &token.name)).collect();
    let field = Field::new("name", page.tr("field-name"), FieldKind::Choice(names));
    let revoke = button("revoke", page.tr("token-revoke")).asks(page.tr("token-revoke-sure"));
    Form::post(page.tr("token-revoke"), TOKENS, vec![revoke]).fields(vec![field])
}

pub(super) async fn page(page: AdminPage) -> HttpResult {
    render_tokens(&page, Flash::default()).await
}

async fn revoke(page: &AdminPage, form: &TokenForm) -> Result<Flash, HttpError> {
    let name = grants::read_name(&page.l10n, &form.name)?;
    let token =
        load_tokens(page).await?.into_iter().find(|token| token.name == name).ok_or_else(HttpError::no_such_page)?;
    token.grant.require_within(page)?;
    tokens::revoke(&page.database, &page.principal.name, name, json!(token.grant))
        .await
        .map_err(HttpError::internal)?;
    Ok(Flash::done(Some(page.tr("done"))))
}

async fn issue(page: &AdminPage, form: &TokenForm) -> Result<Flash, HttpError> {
    let name = grants::read_name(&page.l10n, &form.name)?;
    // A store knows such a person only for a session, so it could not make the token follow their groups.
    if page.is_store && is_sso_name(&page.principal.name) {
        return Err(HttpError::against_rules(page.tr("token-not-by-sso")));
    }
    let issued = load_tokens(page).await?;
    if issued.iter().any(|token| token.name == name) {
        return Err(HttpError::conflict(page.tr("name-taken")));
    }
    if issued.len() >= TOKENS_MAX {
        return Err(HttpError::conflict(page.tr("tokens-limit")));
    }

    let mut grant = AccessGrant::read(page, &form.grant)?;
    let token = format!("os_{}", random_token());
    let rights = grant.rights(&page.site.rights).filter(|right| !WITHHELD_RIGHTS.contains(right));
    grant.rights = rights.map(|right| right.id().to_owned()).collect();
    if grant.rights.is_empty() {
        return Err(HttpError::against_rules(page.tr("no-right-of-role")));
    }

    let days = form.days.filter(|days| LIFETIME_DAYS.contains(days)).unwrap_or(LIFETIME_DAYS[0]);
    let row = api_token::Model {
        name: name.to_owned(),
        hash: hash_of(&token).to_vec(),
        role: grant.role.as_str().to_owned(),
        stores: json!(grant.stores).to_string(),
        rights: grant.rights.join(","),
        issued_by: page.principal.name.clone(),
        expires_ms: Clock::system().now_ms() + days * DAY_MS,
    };
    tokens::issue(&page.database, row, json!(grant)).await.map_err(HttpError::internal)?;
    Ok(Flash::done(Some(page.l10n.tr_with("token-is", [("token", token.into())]))))
}

pub(super) async fn change(page: AdminPage, FormBody(form): FormBody<Lenient<TokenForm>>) -> HttpResult {
    let outcome = match form.action {
        TokenAction::Revoke => revoke(&page, &form).await,
        TokenAction::Issue => issue(&page, &form).await,
    };
    let flash = outcome.unwrap_or_else(|refusal| Flash::refused(refusal, form.pairs));
    render_tokens(&page, flash).await
}
