//! Users of the pages: adding them, their rights and stores, new passwords, and undoing a change.

use actix_web::web::Query;
use migrations::changes;
use serde_json::{Value, json};
use web::address::with_query;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, text};
use web::password;
use web::refusal::Refusal;
use web::rights::Role;
use web::sheet::{ROWS_SHOWN, Section, Told, seen_at};
use web::table::{Cell, TableOf};

use super::grants::{self, Grant, role_name};
use super::{Admin, Answer, CHANGES, USER, USERS, draw};
use crate::people::{self, Account, record};
use crate::second_factor;

/// `None` if the row is damaged; nobody manages such a user on the pages.
fn grant_of(account: &Account) -> Option<Grant> {
    crate::sign_in::stores_of(account).ok().and(serde_json::from_value(record(account)).ok())
}

fn with_grant(account: Account, grant: &Grant) -> Account {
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
async fn new_password() -> Result<(String, String), Refusal> {
    let password = password::random();
    password::HashingTurn::wait()
        .await?
        .run(|| password::hash(&password).map(|hash| (password, hash)))
        .await?
        .map_err(Refusal::failed)
}

fn password_is(page: &Admin, name: &str, password: String) -> Told {
    Told::done(Some(page.words.with("password-is", [("name", name.into()), ("password", password.into())])))
}

async fn listed(page: &Admin, search: &str, told: Told) -> Answer {
    let (words, all) = (&page.words, people::all(&page.database.reader).await.map_err(Refusal::failed)?);
    let protected = second_factor::users(&page.database).await.map_err(Refusal::failed)?;
    let all =
        all.iter().filter_map(|account| Some((account, grant_of(account).filter(|it| it.is_within(&page.visitor))?)));
    let is_found = |(account, grant): &(&Account, Grant)| {
        account.name.to_lowercase().contains(&search.to_lowercase())
            || grant.stores.iter().any(|store| store.as_str() == search)
    };
    let (found, yes) = (all.filter(is_found).collect::<Vec<_>>(), |is_so| words.say(if is_so { "yes" } else { "no" }));
    let table = TableOf::new(words.say("menu-users"), found.iter().take(ROWS_SHOWN))
        .text(words.say("field-name"), |(it, _)| Cell::link(&it.name, address(&it.name)))
        .text(words.say("field-role"), |(_, it)| role_name(words, it.role))
        .text(words.say("field-stores"), |(_, it)| {
            Cell::text(it.stores_text(words, &page.site.directory())).tone("wide")
        })
        .text(words.say("field-rights"), |(_, it)| it.rights_text(words))
        .text(words.say("field-enabled"), |(it, _)| {
            Cell::text(yes(it.enabled)).tone(if it.enabled { "" } else { "bad" })
        })
        .text(words.say("field-second-factor"), |(it, _)| yes(protected.contains(&it.name)));
    let mut list = Section::of(table.or(words.say("nothing")));
    if found.len() > ROWS_SHOWN {
        list.note = words.with("users-cut", [("shown", ROWS_SHOWN.into()), ("all", found.len().into())]);
    }
    let field = Field::new("search", words.say("users-search"), Kind::Search).optional().with(search);
    list.filter = Some(Form::get(USERS, vec![field], words.say("search")));
    let name = Field::new("name", words.say("field-name"), Kind::Text).heading(words.say("user-new"));
    let add = Form::post(words.say("user-add"), USERS, vec![button("add", words.say("user-add"))])
        .note(words.say("user-add-note"));
    list.forms.push(add.fields([vec![name], grants::fields(page, None)].concat()));
    let sections = [list].into_iter().chain(of_head_office(page).await?).chain(requirement(page).await?).collect();
    draw(page, &words.say("menu-users"), USERS, told, sections)
}

async fn requirement(page: &Admin) -> Result<Option<Section>, Refusal> {
    let is_required = second_factor::is_required(&page.database.reader).await.map_err(Refusal::failed)?;
    let field =
        Field::new("required", page.say("field-second-factor-required"), Kind::Flag).with(is_required.to_string());
    let mut section = Section::new(page.say("field-second-factor")).note(page.say("factor-required-note"));
    section
        .forms
        .push(Form::post("", super::SECOND_FACTOR, vec![button("require", page.say("save"))]).fields(vec![field]));
    Ok(may_require(page).then_some(section))
}

/// The rule binds every user, so nobody with narrowed rights or stores may lift it (AC-1).
fn may_require(page: &Admin) -> bool {
    let highest = if page.is_store { Role::StoreAdmin } else { Role::HqAdmin };
    page.visitor.stores.is_all() && highest.rights().iter().all(|right| page.may(*right))
}

pub(super) async fn require_second_factor(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    if !may_require(&page) {
        return Err(Refusal::against_rules(page.say("factor-required-by-admin")));
    }
    let is_required = text(&sent, "required") == "true";
    second_factor::set_required(&page.database, &page.visitor.name, is_required).await.map_err(Refusal::failed)?;
    Ok(seen_at(USERS))
}

/// At a store: the users of the head office who may sign in here, if there are any.
async fn of_head_office(page: &Admin) -> Result<Option<Section>, Refusal> {
    let Some(office_users) = &page.office_users else { return Ok(None) };
    let words = &page.words;
    let copied = office_users.all().await.map_err(Refusal::failed)?;
    let table = TableOf::new(words.say("users-office"), copied.iter())
        .text(words.say("field-name"), |it| it.name.clone())
        .text(words.say("field-role"), |it| role_name(words, it.user.role));
    Ok((!copied.is_empty()).then(|| Section::of(table.or(words.say("nothing"))).note(words.say("users-office-note"))))
}

pub(super) async fn list(page: Admin, query: Query<Filled>) -> Answer {
    listed(&page, text(&query, "search"), Told::default()).await
}

pub(super) async fn add(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    let added = async {
        let (name, grant) = (grants::name(&page.words, &sent)?, Grant::read(&page, &sent)?);
        let (password, password_hash) = new_password().await?;
        if people::find(&page.database.reader, name).await.map_err(Refusal::failed)?.is_some() {
            return Err(Refusal::conflict(page.say("name-taken")));
        }
        let account = Account {
            name: name.to_owned(),
            role: String::new(),
            password_hash,
            enabled: true,
            stores: None,
            rights: None,
        };
        people::put(&page.database, &page.visitor.name, name, Some(with_grant(account, &grant)))
            .await
            .map_err(Refusal::failed)?;
        Ok(password_is(&page, name, password))
    };
    let told = added.await.unwrap_or_else(|refusal| Told::refused(refusal, sent.clone()));
    listed(&page, "", told).await
}

async fn find(page: &Admin, name: &str) -> Result<(Account, Grant), Refusal> {
    let account = people::find(&page.database.reader, name).await.map_err(Refusal::failed)?;
    let found = account.and_then(|account| grant_of(&account).map(|grant| (account, grant)));
    let (account, grant) = found.ok_or_else(|| Refusal::not_found(page.say("user-unknown")))?;
    grant.require_within(&page.visitor).map(|()| (account, grant))
}

fn form(page: &Admin, account: &Account, grant: &Grant) -> Form {
    let enabled = Field::new("enabled", page.say("field-enabled"), Kind::Flag).heading(page.say("field-rights"));
    let form = Form::post("", USER, vec![button("save", page.say("save"))]).hidden("name", &account.name);
    form.fields([vec![enabled], grants::fields(page, Some(grant.role))].concat()).editing(&record(account))
}

async fn shown(page: &Admin, name: &str, told: Told) -> Answer {
    let (words, (account, grant)) = (&page.words, find(page, name).await?);
    let mut section = Section::new(role_name(words, grant.role));
    section.links.extend(page.link("history", with_query(CHANGES, [("area", "users"), ("subject", name)])));
    if name == page.visitor.name {
        section.note = words.say("user-is-you");
    } else {
        let has_factor = second_factor::users(&page.database).await.map_err(Refusal::failed)?.contains(&account.name);
        let acts =
            [Some("new_password"), has_factor.then_some("drop_second_factor"), Some("remove")].into_iter().flatten();
        let press = |act: &'static str| {
            let key = format!("user-{}", act.replace('_', "-"));
            button(act, words.say(&key)).asks(words.say(&format!("{key}-sure")))
        };
        section.forms =
            vec![form(page, &account, &grant), Form::post("", USER, acts.map(press).collect()).hidden("name", name)];
    }
    draw(page, name, "", told, vec![section])
}

pub(super) async fn page(page: Admin, query: Query<Filled>) -> Answer {
    shown(&page, text(&query, "name"), Told::default()).await
}

/// Somebody else's account, which the visitor may change.
async fn other(page: &Admin, name: &str) -> Result<(Account, Grant), Refusal> {
    if name == page.visitor.name {
        Err(Refusal::against_rules(page.say("user-is-you")))
    } else {
        find(page, name).await
    }
}

async fn changed(page: &Admin, name: &str, sent: &Filled) -> Result<Told, Refusal> {
    let (who, (account, grant)) = (&page.visitor.name, other(page, name).await?);
    let put = async |account| people::put(&page.database, who, name, account).await.map_err(Refusal::failed);
    match text(sent, ACTION) {
        "new_password" => {
            let (password, password_hash) = new_password().await?;
            put(Some(Account { password_hash, ..account })).await?;
            return Ok(password_is(page, name, password));
        }
        "drop_second_factor" => {
            people::set_second_factor(&page.database, who, name, None).await.map_err(Refusal::failed)?
        }
        "remove" => put(None).await?,
        _ => {
            if let Some(stale) = form(page, &account, &grant).stale(&page.words, sent) {
                return Ok(stale);
            }
            let account = Account { enabled: text(sent, "enabled") == "true", ..account };
            put(Some(with_grant(account, &Grant::read(page, sent)?))).await?;
        }
    }
    Ok(Told::done(Some(page.say("done"))))
}

pub(super) async fn change(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    let name = text(&sent, "name");
    match changed(&page, name, &sent).await {
        Ok(_) if text(&sent, ACTION) == "remove" => Ok(seen_at(USERS)),
        told => shown(&page, name, told.unwrap_or_else(|refusal| Told::refused(refusal, sent.clone()))).await,
    }
}

/// Takes back a change of role, stores, rights or the permission to sign in.
pub(super) async fn undo(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    let entry = changes::read(&page.database.reader, text(&sent, "id")).await.map_err(Refusal::failed)?;
    let (_, name, action, fields) = entry.filter(|(area, ..)| area == "users").ok_or_else(Refusal::no_such_page)?;
    let (account, _) = other(&page, &name).await?;
    let earlier = changes::undone(&record(&account), &fields).filter(|_| action == "changed");
    let earlier =
        earlier.and_then(|it| Some((it["enabled"] == Value::Bool(true), serde_json::from_value::<Grant>(it).ok()?)));
    let (enabled, grant) = earlier.ok_or_else(|| Refusal::conflict(page.say("undo-refused")))?;
    grant.require_within(&page.visitor)?;
    let account = with_grant(Account { enabled, ..account }, &grant);
    people::put(&page.database, &page.visitor.name, &name, Some(account)).await.map_err(Refusal::failed)?;
    Ok(seen_at(&with_query(CHANGES, [("area", "users"), ("subject", &name)])))
}
