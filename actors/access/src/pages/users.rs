//! Users of the pages: adding them, their rights and stores, new passwords, and undoing a change.

use actix_web::web::Query;
use db::changes;
use domain::search::SearchText;
use serde::Deserialize;
use serde_json::{Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, ROWS_SHOWN, Section, redirect};
use web::password;
use web::table::{Cell, TableOf};

use super::grants::{self, AccessGrant, GrantForm, has_all_rights, role_name};
use super::{AdminPage, CHANGES, USER, USERS, render};
use crate::account_changes::UserChangeError;
use crate::people::{self, Account, record};
use crate::{account_changes, second_factor};

#[derive(Deserialize)]
pub(super) struct UserSearch {
    search: String,
}

#[derive(Deserialize)]
pub(super) struct UserQuery {
    name: String,
}

#[derive(Deserialize)]
pub(super) struct UserForm {
    #[serde(rename = "do")]
    action: UserAction,
    name: String,
    #[serde(deserialize_with = "parsed")]
    enabled: Option<bool>,
    grant: GrantForm,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum UserAction {
    NewPassword,
    DropSecondFactor,
    Remove,
    #[serde(other)]
    Save,
}

#[derive(Deserialize)]
pub(super) struct SecondFactorRuleForm {
    #[serde(deserialize_with = "parsed")]
    required: Option<bool>,
}

#[derive(Deserialize)]
pub(super) struct UndoUserForm {
    /// It names an entry of the log of changes.
    id: String,
}

struct ManagedUser {
    account: Account,
    grant: AccessGrant,
}

/// Returns `None` if the row is damaged; nobody manages such a user on the pages.
fn managed_user(account: Account) -> Option<ManagedUser> {
    people::stores_of(&account).ok()?;
    let grant = serde_json::from_value(record(&account)).ok()?;
    Some(ManagedUser { account, grant })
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

/// The password is shown once, and only its hash is stored.
struct GeneratedPassword {
    password: String,
    password_hash: String,
}

async fn new_password() -> Result<GeneratedPassword, HttpError> {
    let password = password::random();
    let hash = || password::hash(&password).map(|password_hash| GeneratedPassword { password, password_hash });
    password::HashingTurn::wait().await?.run(hash).await?.map_err(HttpError::internal)
}

fn password_flash(page: &AdminPage, name: &str, password: String) -> Flash {
    Flash::done(Some(page.l10n.tr_with("password-is", [("name", name.into()), ("password", password.into())])))
}

async fn render_list(page: &AdminPage, search: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let all = people::all(&page.database.reader).await.map_err(HttpError::internal)?;
    let protected = second_factor::users(&page.database).await.map_err(HttpError::internal)?;
    let users = all.into_iter().filter_map(managed_user).filter(|user| user.grant.is_within(page));
    let wanted = SearchText::new(search);
    let matches_search = |user: &ManagedUser| {
        wanted.matches(&user.account.name) || user.grant.stores.iter().any(|store| store.as_str() == search)
    };
    let found: Vec<ManagedUser> = users.filter(matches_search).collect();

    let directory = page.site.directory();
    let yes_or_no = |is_so| l10n.tr(if is_so { "yes" } else { "no" });
    let table = TableOf::new(l10n.tr("menu-users"), found.iter().take(ROWS_SHOWN))
        .text(l10n.tr("field-name"), |user| Cell::link(&user.account.name, address(&user.account.name)))
        .text(l10n.tr("field-role"), |user| role_name(l10n, user.grant.role))
        .text(l10n.tr("field-stores"), |user| Cell::text(user.grant.stores_text(l10n, &directory)).tone("wide"))
        .text(l10n.tr("field-rights"), |user| user.grant.rights_text(page))
        .text(l10n.tr("field-enabled"), |user| {
            Cell::text(yes_or_no(user.account.enabled)).tone(if user.account.enabled { "" } else { "bad" })
        })
        .text(l10n.tr("field-second-factor"), |user| yes_or_no(protected.contains(&user.account.name)));

    let mut list = Section::of(table.or(l10n.tr("nothing")));
    if found.len() > ROWS_SHOWN {
        list.note = l10n.tr_with("users-cut", [("shown", ROWS_SHOWN.into()), ("all", found.len().into())]);
    }
    let field = Field::new("search", l10n.tr("users-search"), FieldKind::Search).optional().with(search);
    list.filter = Some(Form::get(USERS, vec![field], l10n.tr("search")));
    list.forms.push(add_form(page));

    let mut sections = vec![list];
    sections.extend(office_users_section(page).await?);
    sections.extend(second_factor_section(page).await?);
    render(page, &l10n.tr("menu-users"), USERS, flash, sections)
}

fn add_form(page: &AdminPage) -> Form {
    let mut fields = vec![Field::new("name", page.tr("field-name"), FieldKind::Text).heading(page.tr("user-new"))];
    fields.extend(grants::fields(page, None, &[]));
    let add = button("add", page.tr("user-add"));
    Form::post(page.tr("user-add"), USERS, vec![add])
        .main_action(page.tr("user-add"))
        .note(page.tr("user-add-note"))
        .fields(fields)
}

async fn second_factor_section(page: &AdminPage) -> Result<Option<Section>, HttpError> {
    let is_required = second_factor::is_required(&page.database.reader).await.map_err(HttpError::internal)?;
    let field =
        Field::new("required", page.tr("field-second-factor-required"), FieldKind::Flag).with(is_required.to_string());
    let mut section = Section::new(page.tr("field-second-factor")).note(page.tr("factor-required-note"));
    section
        .forms
        .push(Form::post("", super::SECOND_FACTOR, vec![button("require", page.tr("save"))]).fields(vec![field]));
    Ok(has_all_rights(page).then_some(section))
}

/// The rule binds every user, so nobody with narrowed rights or stores may lift it (AC-1).
pub(super) async fn require_second_factor(
    page: AdminPage,
    FormBody(form): FormBody<Lenient<SecondFactorRuleForm>>,
) -> HttpResult {
    if !has_all_rights(&page) {
        return Err(HttpError::against_rules(page.tr("factor-required-by-admin")));
    }
    let is_required = form.required.unwrap_or(false);
    account_changes::set_factor_required(&page.database, &page.principal.name, is_required)
        .await
        .map_err(HttpError::internal)?;
    Ok(redirect(USERS))
}

/// A store lists the users of the head office who may sign in here, if there are any.
async fn office_users_section(page: &AdminPage) -> Result<Option<Section>, HttpError> {
    let Some(office_users) = &page.office_users else { return Ok(None) };
    let l10n = &page.l10n;
    let copied = office_users.all().await.map_err(HttpError::internal)?;
    let table = TableOf::new(l10n.tr("users-office"), copied.iter())
        .text(l10n.tr("field-name"), |user| user.name.clone())
        .text(l10n.tr("field-role"), |user| role_name(l10n, user.user.role));
    Ok((!copied.is_empty()).then(|| Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("users-office-note"))))
}

pub(super) async fn list(page: AdminPage, query: Query<Lenient<UserSearch>>) -> HttpResult {
    render_list(&page, &query.search, Flash::default()).await
}

async fn create_user(page: &AdminPage, form: &UserForm) -> Result<Flash, HttpError> {
    let name = grants::read_name(&page.l10n, &form.name)?;
    let grant = AccessGrant::read(page, &form.grant)?;
    let GeneratedPassword { password, password_hash } = new_password().await?;
    if people::find(&page.database.reader, name).await.map_err(HttpError::internal)?.is_some() {
        let reason = page.tr("name-taken");
        return Err(HttpError::conflict(&reason).at_field("name", &reason));
    }

    let account = Account {
        name: name.to_owned(),
        role: String::new(),
        password_hash,
        enabled: true,
        stores: None,
        rights: None,
    };
    account_changes::put(&page.database, &page.principal.name, name, Some(with_grant(account, &grant)))
        .await
        .map_err(HttpError::internal)?;
    Ok(password_flash(page, name, password))
}

pub(super) async fn add(page: AdminPage, FormBody(form): FormBody<Lenient<UserForm>>) -> HttpResult {
    let flash = create_user(&page, &form).await.unwrap_or_else(|refusal| Flash::refused(refusal, form.pairs));
    render_list(&page, "", flash).await
}

async fn find(page: &AdminPage, name: &str) -> Result<ManagedUser, HttpError> {
    let account = people::find(&page.database.reader, name).await.map_err(HttpError::internal)?;
    let user = account.and_then(managed_user).ok_or_else(|| HttpError::not_found(page.tr("user-unknown")))?;
    user.grant.require_within(page)?;
    Ok(user)
}

fn edit_form(page: &AdminPage, account: &Account, grant: &AccessGrant) -> Form {
    let enabled = Field::new("enabled", page.tr("field-enabled"), FieldKind::Flag).heading(page.tr("field-rights"));
    let form = Form::post("", USER, vec![button("save", page.tr("save"))]).hidden("name", &account.name);
    form.fields([vec![enabled], grants::fields(page, Some(grant.role), &[])].concat()).editing(&record(account))
}

async fn render_user(page: &AdminPage, name: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let ManagedUser { account, grant } = find(page, name).await?;
    let mut section = Section::new(role_name(l10n, grant.role));
    section.links.extend(page.link("history", with_query(CHANGES, [("area", "users"), ("subject", name)])));
    if name == page.principal.name {
        section.note = l10n.tr("user-is-you");
    } else {
        let has_factor =
            second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(&account.name);
        let confirmed_button = |action: &'static str| {
            let key = format!("user-{}", action.replace('_', "-"));
            button(action, l10n.tr(&key)).asks(l10n.tr(&format!("{key}-sure")))
        };
        let mut buttons = Vec::with_capacity(3);
        buttons.push(confirmed_button("new_password"));
        if has_factor {
            buttons.push(confirmed_button("drop_second_factor"));
        }
        buttons.push(confirmed_button("remove"));
        section.forms = vec![edit_form(page, &account, &grant), Form::post("", USER, buttons).hidden("name", name)];
    }
    render(page, name, "", flash, vec![section])
}

pub(super) async fn page(page: AdminPage, query: Query<Lenient<UserQuery>>) -> HttpResult {
    render_user(&page, &query.name, Flash::default()).await
}

/// Returns somebody else's account, if the visitor may change it.
async fn find_other(page: &AdminPage, name: &str) -> Result<ManagedUser, HttpError> {
    if name == page.principal.name {
        Err(HttpError::against_rules(page.tr("user-is-you")))
    } else {
        find(page, name).await
    }
}

async fn store_change(page: &AdminPage, name: &str, account: Option<Account>) -> Result<(), HttpError> {
    let who = &page.principal.name;
    // A store needs no administrator of its own, because those of the head office sign in there.
    if page.is_store {
        return account_changes::put(&page.database, who, name, account).await.map_err(HttpError::internal);
    }
    account_changes::put_keeping_administrator(&page.database, who, name, account).await.map_err(|error| match error {
        UserChangeError::LastAdministrator => HttpError::against_rules(page.tr("user-last-administrator")),
        UserChangeError::Database(error) => HttpError::internal(error),
    })
}

async fn apply_action(page: &AdminPage, form: &Lenient<UserForm>) -> Result<Flash, HttpError> {
    let name = form.name.as_str();
    let who = &page.principal.name;
    let ManagedUser { account, grant } = find_other(page, name).await?;

    let put = async |account| store_change(page, name, account).await;
    match form.action {
        UserAction::NewPassword => {
            let GeneratedPassword { password, password_hash } = new_password().await?;
            put(Some(Account { password_hash, ..account })).await?;
            return Ok(password_flash(page, name, password));
        }
        UserAction::DropSecondFactor => {
            account_changes::set_second_factor(&page.database, who, name, None).await.map_err(HttpError::internal)?
        }
        UserAction::Remove => put(None).await?,
        UserAction::Save => {
            if let Some(stale) = edit_form(page, &account, &grant).stale(&page.l10n, &form.pairs) {
                return Ok(stale);
            }
            let account = Account { enabled: form.enabled.unwrap_or(false), ..account };
            put(Some(with_grant(account, &AccessGrant::read(page, &form.grant)?))).await?;
        }
    }
    Ok(Flash::done(Some(page.tr("done"))))
}

pub(super) async fn change(page: AdminPage, FormBody(form): FormBody<Lenient<UserForm>>) -> HttpResult {
    let flash = match apply_action(&page, &form).await {
        Ok(_) if form.action == UserAction::Remove => return Ok(redirect(USERS)),
        Ok(flash) => flash,
        Err(refusal) => Flash::refused(refusal, form.pairs.clone()),
    };
    render_user(&page, &form.name, flash).await
}

/// Takes back a change of role, stores, rights or the permission to sign in.
pub(super) async fn undo(page: AdminPage, FormBody(form): FormBody<Lenient<UndoUserForm>>) -> HttpResult {
    let entry = changes::read(&page.database.reader, &form.id).await.map_err(HttpError::internal)?;
    let changes::StoredChange { subject: name, action, fields, .. } =
        entry.filter(|entry| entry.area == "users").ok_or_else(HttpError::no_such_page)?;
    let ManagedUser { account, .. } = find_other(&page, &name).await?;

    let earlier = if action == "changed" { changes::undone(&record(&account), &fields) } else { None };
    let refused = || HttpError::conflict(page.tr("undo-refused"));
    let earlier = earlier.ok_or_else(refused)?;
    let enabled = earlier["enabled"] == Value::Bool(true);
    let grant: AccessGrant = serde_json::from_value(earlier).map_err(|_| refused())?;
    grant.require_within(&page)?;

    let account = with_grant(Account { enabled, ..account }, &grant);
    store_change(&page, &name, Some(account)).await?;
    Ok(redirect(&with_query(CHANGES, [("area", "users"), ("subject", &name)])))
}
