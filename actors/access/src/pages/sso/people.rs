//! The people who have come through the provider: what it last said about them, and blocking them here.

use actix_web::web::Query;
use domain::search::SearchText;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, ROWS_SHOWN, Section, redirect};
use web::table::{Cell, TableOf};
use web::texts::NOTHING;

use super::{PEOPLE, administrator, refusal, render, stores_text};
use crate::pages::grants::role_name;
use crate::pages::{AdminPage, CHANGES};
use crate::sso::setup::{self, SsoUserAction};
use crate::sso::users::{self, SsoUser};

#[derive(Deserialize)]
pub(super) struct SsoPeopleQuery {
    name: String,
    search: String,
}

#[derive(Deserialize)]
pub(super) struct SsoPersonForm {
    #[serde(rename = "do")]
    action: SsoUserAction,
    name: String,
}

fn access_text(page: &AdminPage, user: &SsoUser) -> String {
    let until = [("time", page.l10n.time(user.trusted_until_ms, &page.clock).into())];
    if user.is_blocked {
        page.tr("field-blocked")
    } else if !users::is_trusted(user) {
        page.tr("sso-signed-out")
    } else if user.role.is_none() {
        page.tr("sso-no-access")
    } else if user.refresh_token.is_none() {
        page.l10n.tr_with("sso-not-rechecked", until)
    } else if user.problem.is_some() {
        page.l10n.tr_with("sso-unconfirmed", until)
    } else {
        page.tr("yes")
    }
}

fn confirmed_text(page: &AdminPage, user: &SsoUser) -> String {
    if user.confirmed_ms == 0 { NOTHING.to_owned() } else { page.l10n.time(user.confirmed_ms, &page.clock) }
}

async fn list_section(page: &AdminPage, search: &str) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let wanted = SearchText::new(search);
    let mut found = users::all(&page.database.reader).await.map_err(HttpError::internal)?;
    found.retain(|user| {
        wanted.matches(&user.name) || users::grant_of(user).is_some_and(|grant| grant.stores.contains(search))
    });
    let table = TableOf::new(l10n.tr("sso-people"), found.iter().take(ROWS_SHOWN))
        .text(l10n.tr("field-name"), |user| Cell::link(&user.name, with_query(PEOPLE, [("name", user.name.as_str())])))
        .text(l10n.tr("field-role"), |user| {
            users::grant_of(user).map_or(NOTHING.to_owned(), |grant| role_name(l10n, grant.role))
        })
        .text(l10n.tr("field-stores"), |user| {
            Cell::text(users::grant_of(user).map_or(NOTHING.to_owned(), |grant| stores_text(page, &grant))).tone("wide")
        })
        .text(l10n.tr("sso-access"), |user| Cell::text(access_text(page, user)).tone("wide"))
        .text(l10n.tr("sso-confirmed"), |user| confirmed_text(page, user));

    let mut section = Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("sso-people-note"));
    if found.len() > ROWS_SHOWN {
        section.note = l10n.tr_with("users-cut", [("shown", ROWS_SHOWN.into()), ("all", found.len().into())]);
    }
    let field = Field::new("search", l10n.tr("users-search"), FieldKind::Search).optional().with(search);
    section.filter = Some(Form::get(PEOPLE, vec![field], l10n.tr("search")));
    Ok(section)
}

async fn person_section(page: &AdminPage, name: &str) -> Result<Section, HttpError> {
    let user = users::find(&page.database.reader, name).await.map_err(HttpError::internal)?;
    let user = user.ok_or_else(|| HttpError::not_found(page.tr("user-unknown")))?;
    let mut section = Section::new(name)
        .note(users::problem_of(&user).map(|problem| problem.explain(&page.l10n)).unwrap_or_default());
    section.facts = vec![
        (page.tr("sso-access"), access_text(page, &user)),
        (page.tr("sso-confirmed"), confirmed_text(page, &user)),
        (page.tr("field-groups"), Vec::from_iter(users::groups_of(&user)).join(", ")),
        (page.tr("field-issuer"), user.issuer),
        (page.tr("field-sso-subject"), user.subject),
    ];
    section.links.extend(page.link("history", with_query(CHANGES, [("area", "sso"), ("subject", name)])));
    if name != page.principal.name {
        let block = if user.is_blocked {
            button("unblock", page.tr("sso-unblock"))
        } else {
            button("block", page.tr("sso-block"))
        };
        let remove = button("remove", page.tr("user-remove")).asks(page.tr("sso-person-remove-sure"));
        section.forms.push(Form::post("", PEOPLE, vec![block, remove]).hidden("name", name));
    }
    Ok(section)
}

pub(super) async fn page(page: AdminPage, query: Query<Lenient<SsoPeopleQuery>>) -> HttpResult {
    let section = match query.name.as_str() {
        "" => list_section(&page, &query.search).await?,
        name => person_section(&page, name).await?,
    };
    render(&page, PEOPLE, Flash::default(), vec![section])
}

pub(super) async fn apply(page: &AdminPage, name: &str, action: SsoUserAction) -> Result<(), HttpError> {
    let who = administrator(page)?;
    if name == who {
        return Err(HttpError::against_rules(page.tr("user-is-you")));
    }
    setup::change_person(&page.database, who, name, action).await.map_err(|error| refusal(page, error))
}

pub(super) async fn change(page: AdminPage, FormBody(form): FormBody<SsoPersonForm>) -> HttpResult {
    apply(&page, &form.name, form.action).await?;
    Ok(redirect(PEOPLE))
}
