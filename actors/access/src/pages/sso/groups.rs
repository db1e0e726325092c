//! The page of the rules that give the provider's groups a role and stores.

use actix_web::web::Query;
use domain::require;
use serde::Deserialize;
use serde_json::json;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{EditAction, Lenient};
use web::forms::picker::STORE_OPTIONS;
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section, redirect};
use web::rights::Role;
use web::table::{Cell, TableOf};

use super::{GROUPS, administrator, refusal, render, stores_text};
use crate::pages::AdminPage;
use crate::pages::grants::{AccessGrant, GrantForm, role_name};
use crate::sso::rules::{GroupGrant, GroupRules, ROLE_ORDER, STORE_MARK};
use crate::sso::setup;

#[derive(Deserialize)]
pub(super) struct GroupRuleQuery {
    /// The group of the rule that is being edited; empty for the list, or for a new rule.
    rule: String,
}

fn fields(page: &AdminPage) -> Vec<Field> {
    let roles = ROLE_ORDER.map(|role| choice(role.as_str(), role_name(&page.l10n, role)));
    vec![
        Field::new("group", page.tr("field-group"), FieldKind::Text)
            .help(page.tr("sso-help-group"))
            .heading(page.tr("sso-rule")),
        Field::new("role", page.tr("field-role"), FieldKind::Choice(roles.into())).with(Role::HqAnalyst.as_str()),
        Field::new("stores", page.tr("field-stores"), FieldKind::Texts)
            .help(page.tr("stores-help"))
            .picks(STORE_OPTIONS, '\n'),
    ]
}

fn edit_form(page: &AdminPage, group: &str, grant: &GroupGrant) -> Form {
    let remove = button("remove", page.tr("sso-rule-remove")).asks(page.tr("sso-rule-remove-sure"));
    Form::post("", GROUPS, vec![button("save", page.tr("save")), remove])
        .hidden("rule", group)
        .fields(fields(page))
        .editing(&json!({ "group": group, "role": grant.role, "stores": grant.stores }))
}

fn list_section(page: &AdminPage, rules: &GroupRules) -> Section {
    let table = TableOf::new(page.tr("field-groups"), rules)
        .text(page.tr("field-group"), |(group, _)| Cell::link(*group, with_query(GROUPS, [("rule", group.as_str())])))
        .text(page.tr("field-role"), |(_, grant)| role_name(&page.l10n, grant.role))
        .text(page.tr("field-stores"), |(group, grant)| {
            let stores = if group.contains(STORE_MARK) { page.tr("sso-named-store") } else { stores_text(page, grant) };
            Cell::text(stores).tone("wide")
        });
    let mut section = Section::of(table.or(page.tr("sso-no-rules"))).note(page.tr("sso-groups-note"));
    let add = page.tr("sso-rule-add");
    section.forms.push(Form::post(&add, GROUPS, vec![button("add", &add)]).main_action(add).fields(fields(page)));
    section
}

fn render_rules(page: &AdminPage, rules: &GroupRules, opened: &str, flash: Flash) -> HttpResult {
    let Some(grant) = rules.get(opened) else { return render(page, GROUPS, flash, vec![list_section(page, rules)]) };
    let mut section = Section::new(opened);
    section.forms.push(edit_form(page, opened, grant));
    render(page, GROUPS, flash, vec![section])
}

pub(super) async fn page(page: AdminPage, query: Query<Lenient<GroupRuleQuery>>) -> HttpResult {
    let rules = setup::read_rules(&page.database.reader).await.map_err(HttpError::internal)?;
    render_rules(&page, &rules, &query.rule, Flash::default())
}

#[derive(Deserialize)]
pub(super) struct GroupRuleForm {
    #[serde(rename = "do")]
    action: EditAction,
    opened: GroupRuleQuery,
    group: String,
    grant: GrantForm,
}

async fn apply(page: &AdminPage, opened: &str, form: &GroupRuleForm) -> Result<(), HttpError> {
    let who = administrator(page)?;

    let grant = if form.action == EditAction::Remove { None } else { Some(AccessGrant::read(page, &form.grant)?) };
    let edit = |rules: &mut GroupRules| {
        require!(rules.remove(opened).is_some() || opened.is_empty(), "group", "bad-sso-rule-gone");
        if let Some(AccessGrant { role, stores, .. }) = grant {
            let replaced = rules.insert(form.group.clone(), GroupGrant { role, stores: stores.into_iter().collect() });
            require!(replaced.is_none(), "group", "bad-sso-rule-twice");
        }
        Ok(())
    };
    setup::change_rules(&page.database, &page.site.directory(), who, edit).await.map_err(|error| refusal(page, error))
}

pub(super) async fn change(page: AdminPage, FormBody(form): FormBody<Lenient<GroupRuleForm>>) -> HttpResult {
    let opened = &form.opened.rule;
    let rules = setup::read_rules(&page.database.reader).await.map_err(HttpError::internal)?;
    if let Some(stale) =
        rules.get(opened).and_then(|grant| edit_form(&page, opened, grant).stale(&page.l10n, &form.pairs))
    {
        return render_rules(&page, &rules, opened, stale);
    }
    match apply(&page, opened, &form).await {
        Ok(()) => Ok(redirect(GROUPS)),
        Err(refusal) => render_rules(&page, &rules, opened, Flash::refused(refusal, form.pairs.clone())),
    }
}
