//! Users of the pages: adding them, their rights and stores, new passwords, and undoing a change.

use actix_web::web::Query;
use db::changes;
use serde_json::{Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, ROWS_SHOWN, Section, redirect};
use web::password;
use web::rights::Role;
use web::table::{Cell, TableOf};

use super::grants::{self, AccessGrant, role_name};
use super::{AdminPage, CHANGES, USER, USERS, render};
use crate::people::{self, Account, record};
use crate::second_factor;

/// `None` if the row is damaged; nobody manages such a user on the pages.
fn grant_of(account: &Account) -> Option<AccessGrant> {
    crate::sign_in::stores_of(account).ok().and(serde_json::from_value(record(account)).ok())
}

fn with_grant(account: Account, grant: &AccessGrant) -> Account {
    let stores = (!grant.stores.is_empty()).then(|| json!(grant.stores).to_string());
    Account {
        role: grant.role.as_str().to_owned(),
        stores,
        rights: (!grant.rights.is_empty()).then(|| grant.rights.join(",")),
        ..account
    }
}

fn address(name: &str) -> String {
    with_query(USER, [("name", name)])
}

/// The password and its hash.
async fn new_password() -> Result<(String, String), HttpError> {
    let password = password::random();
    password::HashingTurn::wait()
        .await?
        .run(|| password::hash(&password).map(|hash| (password, hash)))
        .await?
        .map_err(HttpError::internal)
}

fn password_is(page: &AdminPage, name: &str, password: String) -> Flash {
    Flash::done(Some(page.l10n.tr_with("password-is", [("name", name.into()), ("password", password.into())])))
}

async fn listed(page: &AdminPage, search: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let all = people::all(&page.database.reader).await.map_err(HttpError::internal)?;
    let protected = second_factor::users(&page.database).await.map_err(HttpError::internal)?;
    let all = all
        .iter()
        .filter_map(|account| Some((account, grant_of(account).filter(|grant| grant.is_within(&page.principal))?)));
    let is_found = |(account, grant): &(&Account, AccessGrant)| {
        account.name.to_lowercase().contains(&search.to_lowercase())
            || grant.stores.iter().any(|store| store.as_str() == search)
    };
    let found = all.filter(is_found).collect::<Vec<_>>();
    let yes = |is_so| l10n.tr(if is_so { "yes" } else { "no" });
    let table = TableOf::new(l10n.tr("menu-users"), found.iter().take(ROWS_SHOWN))
        .text(l10n.tr("field-name"), |(it, _)| Cell::link(&it.name, address(&it.name)))
        .text(l10n.tr("field-role"), |(_, it)| role_name(l10n, it.role))
        .text(l10n.tr("field-stores"), |(_, it)| Cell::text(it.stores_text(l10n, &page.site.directory())).tone("wide"))
        .text(l10n.tr("field-rights"), |(_, it)| it.rights_text(l10n))
        .text(l10n.tr("field-enabled"), |(it, _)| Cell::text(yes(it.enabled)).tone(if it.enabled { "" } else { "bad" }))
        .text(l10n.tr("field-second-factor"), |(it, _)| yes(protected.contains(&it.name)));
    let mut list = Section::of(table.or(l10n.tr("nothing")));
    if found.len() > ROWS_SHOWN {
        list.note = l10n.tr_with("users-cut", [("shown", ROWS_SHOWN.into()), ("all", found.len().into())]);
    }
    let field = Field::new("search", l10n.tr("users-search"), FieldKind::Search).optional().with(search);
    list.filter = Some(Form::get(USERS, vec![field], l10n.tr("search")));
    let name = Field::new("name", l10n.tr("field-name"), FieldKind::Text).heading(l10n.tr("user-new"));
    let add =
        Form::post(l10n.tr("user-add"), USERS, vec![button("add", l10n.tr("user-add"))]).note(l10n.tr("user-add-note"));
    list.forms.push(add.fields([vec![name], grants::fields(page, None)].concat()));
    let sections = [list].into_iter().chain(of_head_office(page).await?).chain(requirement(page).await?).collect();
    render(page, &l10n.tr("menu-users"), USERS, flash, sections)
}

async fn requirement(page: &AdminPage) -> Result<Option<Section>, HttpError> {
    let is_required = second_factor::is_required(&page.database.reader).await.map_err(HttpError::internal)?;
    let field =
        Field::new("required", page.tr("field-second-factor-required"), FieldKind::Flag).with(is_required.to_string());
    let mut section = Section::new(page.tr("field-second-factor")).note(page.tr("factor-required-note"));
    section
        .forms
        .push(Form::post("", super::SECOND_FACTOR, vec![button("require", page.tr("save"))]).fields(vec![field]));
    Ok(may_require(page).then_some(section))
}

/// The rule binds every user, so nobody with narrowed rights or stores may lift it (AC-1).
fn may_require(page: &AdminPage) -> bool {
    let highest = if page.is_store { Role::StoreAdmin } else { Role::HqAdmin };
    page.principal.stores.is_all() && highest.rights().iter().all(|right| page.may(*right))
}

pub(super) async fn require_second_factor(page: AdminPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    if !may_require(&page) {
        return Err(HttpError::against_rules(page.tr("factor-required-by-admin")));
    }
    let is_required = text(&sent, "required") == "true";
    second_factor::set_required(&page.database, &page.principal.name, is_required)
        .await
        .map_err(HttpError::internal)?;
    Ok(redirect(USERS))
}

/// At a store: the users of the head office who may sign in here, if there are any.
async fn of_head_office(page: &AdminPage) -> Result<Option<Section>, HttpError> {
    let Some(office_users) = &page.office_users else { return Ok(None) };
    let l10n = &page.l10n;
    let copied = office_users.all().await.map_err(HttpError::internal)?;
    let table = TableOf::new(l10n.tr("users-office"), copied.iter())
        .text(l10n.tr("field-name"), |user| user.name.clone())
        .text(l10n.tr("field-role"), |user| role_name(l10n, user.user.role));
    Ok((!copied.is_empty()).then(|| Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("users-office-note"))))
}

pub(super) async fn list(page: AdminPage, query: Query<FormData>) -> HttpResult {
    listed(&page, text(&query, "search"), Flash::default()).await
}

pub(super) async fn add(page: AdminPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let added = async {
        let name = grants::name(&page.l10n, &sent)?;
        let grant = AccessGrant::read(&page, &sent)?;
        let (password, password_hash) = new_password().await?;
        if people::find(&page.database.reader, name).await.map_err(HttpError::internal)?.is_some() {
            return Err(HttpError::conflict(page.tr("name-taken")));
        }
        let account = Account {
            name: name.to_owned(),
            role: String::new(),
            password_hash,
            enabled: true,
            stores: None,
            rights: None,
        };
        people::put(&page.database, &page.principal.name, name, Some(with_grant(account, &grant)))
            .await
            .map_err(HttpError::internal)?;
        Ok(password_is(&page, name, password))
    };
    let flash = added.await.unwrap_or_else(|refusal| Flash::refused(refusal, sent.clone()));
    listed(&page, "", flash).await
}

async fn find(page: &AdminPage, name: &str) -> Result<(Account, AccessGrant), HttpError> {
    let account = people::find(&page.database.reader, name).await.map_err(HttpError::internal)?;
    let found = account.and_then(|account| grant_of(&account).map(|grant| (account, grant)));
    let (account, grant) = found.ok_or_else(|| HttpError::not_found(page.tr("user-unknown")))?;
    grant.require_within(&page.principal).map(|()| (account, grant))
}

fn form(page: &AdminPage, account: &Account, grant: &AccessGrant) -> Form {
    let enabled = Field::new("enabled", page.tr("field-enabled"), FieldKind::Flag).heading(page.tr("field-rights"));
    let form = Form::post("", USER, vec![button("save", page.tr("save"))]).hidden("name", &account.name);
    form.fields([vec![enabled], grants::fields(page, Some(grant.role))].concat()).editing(&record(account))
}

async fn shown(page: &AdminPage, name: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let (account, grant) = find(page, name).await?;
    let mut section = Section::new(role_name(l10n, grant.role));
    section.links.extend(page.link("history", with_query(CHANGES, [("area", "users"), ("subject", name)])));
    if name == page.principal.name {
        section.note = l10n.tr("user-is-you");
    } else {
        let has_factor =
            second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(&account.name);
        let acts =
            [Some("new_password"), has_factor.then_some("drop_second_factor"), Some("remove")].into_iter().flatten();
        let press = |act: &'static str| {
            let key = format!("user-{}", act.replace('_', "-"));
            button(act, l10n.tr(&key)).asks(l10n.tr(&format!("{key}-sure")))
        };
        section.forms =
            vec![form(page, &account, &grant), Form::post("", USER, acts.map(press).collect()).hidden("name", name)];
    }
    render(page, name, "", flash, vec![section])
}

pub(super) async fn page(page: AdminPage, query: Query<FormData>) -> HttpResult {
    shown(&page, text(&query, "name"), Flash::default()).await
}

/// Somebody else's account, which the visitor may change.
async fn other(page: &AdminPage, name: &str) -> Result<(Account, AccessGrant), HttpError> {
    if name == page.principal.name {
        Err(HttpError::against_rules(page.tr("user-is-you")))
    } else {
        find(page, name).await
    }
}

async fn changed(page: &AdminPage, name: &str, sent: &FormData) -> Result<Flash, HttpError> {
    let who = &page.principal.name;
    let (account, grant) = other(page, name).await?;
    let put = async |account| people::put(&page.database, who, name, account).await.map_err(HttpError::internal);
    match text(sent, ACTION) {
        "new_password" => {
            let (password, password_hash) = new_password().await?;
            put(Some(Account { password_hash, ..account })).await?;
            return Ok(password_is(page, name, password));
        }
        "drop_second_factor" => {
            people::set_second_factor(&page.database, who, name, None).await.map_err(HttpError::internal)?
        }
        "remove" => put(None).await?,
        _ => {
            if let Some(stale) = form(page, &account, &grant).stale(&page.l10n, sent) {
                return Ok(stale);
            }
            let account = Account { enabled: text(sent, "enabled") == "true", ..account };
            put(Some(with_grant(account, &AccessGrant::read(page, sent)?))).await?;
        }
    }
    Ok(Flash::done(Some(page.tr("done"))))
}

pub(super) async fn change(page: AdminPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let name = text(&sent, "name");
    match changed(&page, name, &sent).await {
        Ok(_) if text(&sent, ACTION) == "remove" => Ok(redirect(USERS)),
        told => shown(&page, name, told.unwrap_or_else(|refusal| Flash::refused(refusal, sent.clone()))).await,
    }
}

/// Takes back a change of role, stores, rights or the permission to sign in.
pub(super) async fn undo(page: AdminPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let entry = changes::read(&page.database.reader, text(&sent, "id")).await.map_err(HttpError::internal)?;
    let changes::StoredChange { subject: name, action, fields, .. } =
        entry.filter(|entry| entry.area == "users").ok_or_else(HttpError::no_such_page)?;
    let (account, _) = other(&page, &name).await?;
    let earlier = changes::undone(&record(&account), &fields).filter(|_| action == "changed");
    let earlier = earlier.and_then(|value| {
        Some((value["enabled"] == Value::Bool(true), serde_json::from_value::<AccessGrant>(value).ok()?))
    });
    let (enabled, grant) = earlier.ok_or_else(|| HttpError::conflict(page.tr("undo-refused")))?;
    grant.require_within(&page.principal)?;
    let account = with_grant(Account { enabled, ..account }, &grant);
    people::put(&page.database, &page.principal.name, &name, Some(account)).await.map_err(HttpError::internal)?;
    Ok(redirect(&with_query(CHANGES, [("area", "users"), ("subject", &name)])))
}
