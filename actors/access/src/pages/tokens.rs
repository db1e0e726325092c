//! Tokens of machines: issued with a role, stores, scopes and an expiry, shown once, and revoked.

use db::scratch::{rows, run};
use runtime::clock::Clock;
use serde_json::{Value, json};
use web::authentication::{hash_of, random_token};
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section};
use web::rights::Right;
use web::table::{Cell, TableOf};

use super::grants::{self, AccessGrant, role_name};
use super::{AdminPage, TOKENS, render};
use crate::people::log;

const DAYS: [i64; 4] = [365, 30, 90, 1_825];
const TOKENS_MAX: usize = 2_000;

struct TokenRow {
    name: String,
    grant: AccessGrant,
    issued_by: String,
    expires_ms: i64,
}

async fn all(page: &AdminPage) -> Result<Vec<TokenRow>, HttpError> {
    let select = "SELECT name, role, stores, rights, issued_by, expires_ms FROM api_token ORDER BY name";
    let token = |(name, role, stores, rights, issued_by, expires_ms): (_, String, String, String, _, _)| {
        let rights = rights.split(',').map(str::to_owned).collect();
        let grant = AccessGrant { role: role.parse().ok()?, stores: serde_json::from_str(&stores).ok()?, rights };
        Some(TokenRow { name, grant, issued_by, expires_ms })
    };
    Ok(rows(&page.database.reader, select, [])
        .await
        .map_err(HttpError::internal)?
        .into_iter()
        .filter_map(token)
        .collect())
}

async fn shown(page: &AdminPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut tokens = all(page).await?;
    let clock = &page.clock;
    tokens.retain(|token| token.grant.is_within(&page.principal));
    let tone = |token: &TokenRow| if token.expires_ms < Clock::system().now_ms() { "bad" } else { "" };
    let table = TableOf::new(l10n.tr("tab-tokens"), &tokens)
        .text(l10n.tr("field-name"), |row| row.name.clone())
        .text(l10n.tr("field-role"), |row| role_name(l10n, row.grant.role))
        .text(l10n.tr("field-stores"), |row| row.grant.stores_text(l10n, &page.site.directory()))
        .text(l10n.tr("field-rights"), |row| row.grant.rights_text(l10n))
        .text(l10n.tr("token-issued-by"), |row| row.issued_by.clone())
        .text(l10n.tr("token-expires"), |row| Cell::text(l10n.time(row.expires_ms, clock)).tone(tone(row)));
    let mut list = Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("tokens-note"));
    let days = DAYS.map(|days| choice(days.to_string(), l10n.tr_with("ago-days", [("n", days.into())])));
    let own = vec![
        Field::new("name", l10n.tr("field-name"), FieldKind::Text).heading(l10n.tr("token-new")),
        Field::new("days", l10n.tr("token-lasts"), FieldKind::Choice(days.into())),
    ];
    let issue = Form::post(l10n.tr("token-issue"), TOKENS, vec![button("issue", l10n.tr("token-issue"))]);
    list.forms.push(issue.fields([own, grants::fields(page, None)].concat()));
    if !tokens.is_empty() {
        let which = Field::new(
            "name",
            l10n.tr("field-name"),
            FieldKind::Choice(tokens.iter().map(|row| choice(&row.name, &row.name)).collect()),
        );
        let revoke = button("revoke", l10n.tr("token-revoke")).asks(l10n.tr("token-revoke-sure"));
        list.forms.push(Form::post(l10n.tr("token-revoke"), TOKENS, vec![revoke]).fields(vec![which]));
    }
    render(page, &l10n.tr("tab-tokens"), TOKENS, flash, vec![list])
}

pub(super) async fn page(page: AdminPage) -> HttpResult {
    shown(&page, Flash::default()).await
}

/// The sentence that says what was done.
async fn changed(page: &AdminPage, sent: &FormData) -> Result<String, HttpError> {
    let who = &page.principal.name;
    let name = grants::name(&page.l10n, sent)?;
    let tokens = all(page).await?;
    let known = tokens.iter().find(|token| token.name == name);
    let (statement, values, records, done) = if text(sent, ACTION) == "revoke" {
        let grant = &known.ok_or_else(HttpError::no_such_page)?.grant;
        grant.require_within(&page.principal)?;
        ("DELETE FROM api_token WHERE name = $1", vec![name.into()], [json!(grant), Value::Null], page.tr("done"))
    } else if known.is_some() || tokens.len() >= TOKENS_MAX {
        return Err(HttpError::conflict(page.tr(if known.is_some() { "name-taken" } else { "tokens-limit" })));
    } else {
        let mut grant = AccessGrant::read(page, sent)?;
        let token = format!("os_{}", random_token());
        // A token that could issue tokens would never expire.
        let rights = grant.rights().filter(|right| ![Right::ManageUsers, Right::KeepOwnAccount].contains(right));
        grant.rights = rights.map(|right| right.id().to_owned()).collect();
        if grant.rights.is_empty() {
            return Err(HttpError::against_rules(page.tr("no-right-of-role")));
        }
        let days = text(sent, "days").parse().ok().filter(|days| DAYS.contains(days)).unwrap_or(DAYS[0]);
        let values = vec![
            name.into(),
            hash_of(&token).to_vec().into(),
            grant.role.as_str().into(),
            json!(grant.stores).to_string().into(),
            grant.rights.join(",").into(),
            who.into(),
            (Clock::system().now_ms() + days * 86_400_000).into(),
        ];
        let done = page.l10n.tr_with("token-is", [("token", token.into())]);
        ("INSERT INTO api_token VALUES ($1, $2, $3, $4, $5, $6, $7)", values, [Value::Null, json!(grant)], done)
    };
    let stored = async {
        let transaction = page.database.begin().await?;
        let redo = crate::recovery::of_token(&transaction, name).await?;
        run(&transaction, statement, values).await?;
        log(&transaction, who, "tokens", name, records, redo).await?;
        transaction.commit().await
    };
    stored.await.map(|()| done).map_err(HttpError::internal)
}

pub(super) async fn change(page: AdminPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let flash = changed(&page, &sent)
        .await
        .map_or_else(|refusal| Flash::refused(refusal, sent.clone()), |done| Flash::done(Some(done)));
    shown(&page, flash).await
}
