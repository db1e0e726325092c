//! Edits one zone or one group of customers.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::loyalty::phone;
use domain::promotion::{Condition, Promotion, TargetGroups};
use domain::validation::ValidationError;
use domain::validation_error;
use serde::Deserialize;
use serde_json::json;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::picker::{CUSTOMER_OPTIONS, STORE_OPTIONS};
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section, redirect};

use super::{EditorPage, GROUP, GROUPS, refusal, render, typed};
use crate::book::TargetRename;
use crate::catalogue;
use crate::wording::label;

pub(super) type NamedGroups = BTreeMap<String, BTreeSet<String>>;

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum TargetKind {
    Customers,
    #[serde(other)]
    Zones,
}

impl TargetKind {
    pub(super) fn name(self) -> &'static str {
        match self {
            TargetKind::Customers => "customers",
            TargetKind::Zones => "zones",
        }
    }

    /// An empty name leads to a new one.
    pub(super) fn address(self, name: &str) -> String {
        with_query(GROUP, [("of", self.name()), ("name", name)])
    }

    fn groups_in(self, all: &mut TargetGroups) -> &mut NamedGroups {
        match self {
            TargetKind::Customers => &mut all.customers,
            TargetKind::Zones => &mut all.zones,
        }
    }
}

#[derive(Deserialize)]
pub(super) struct TargetGroupQuery {
    of: TargetKind,
    name: String,
}

fn removal_question(page: &EditorPage, query: &TargetGroupQuery, promotions: &[Promotion]) -> String {
    let names_group = |part: &Condition| {
        part.as_check().is_some_and(|(check, names)| check == "customers" && names.contains(&query.name))
    };
    let names_it = |promotion: &&Promotion| match query.of {
        TargetKind::Zones => promotion.stores.contains(&query.name),
        TargetKind::Customers => promotion.when.iter().any(|when| when.parts().iter().any(names_group)),
    };
    let unended = promotions.iter().filter(|promotion| promotion.until.is_none_or(|until| page.now() < until));
    let users = Vec::from_iter(unended.filter(names_it).map(|promotion| promotion.name.as_str()));
    let question = page.tr("target-remove-question");
    if users.is_empty() {
        return question;
    }
    format!("{question} {}", page.l10n.tr_with("target-used-by", [("names", users.join(", ").into())]))
}

async fn read_form(page: &EditorPage, query: &TargetGroupQuery) -> Result<Form, HttpError> {
    let mut rules = catalogue::rules(&page.database.reader).await.map_err(HttpError::internal)?;
    let members = query.of.groups_in(&mut rules.groups).get(&query.name);
    let mut buttons = vec![button("save", page.tr("save"))];
    if members.is_some() {
        buttons.push(button("delete", page.tr("target-remove")).asks(removal_question(page, query, &rules.promotions)));
    } else if !query.name.is_empty() {
        return Err(HttpError::no_such_page());
    }

    let kind = query.of.name();
    let source = if query.of == TargetKind::Zones { STORE_OPTIONS } else { CUSTOMER_OPTIONS };
    let fields = vec![
        Field::new("name", label(&page.l10n, "name"), FieldKind::Text),
        Field::new("members", page.tr(&format!("target-{kind}-members")), FieldKind::Texts).picks(source, '\n'),
    ];
    let form = Form::post("", query.of.address(&query.name), buttons).note(page.tr(&format!("target-{kind}-about")));
    Ok(form.fields(fields).editing(&json!({ "name": query.name, "members": members })))
}

fn render_form(page: &EditorPage, query: &TargetGroupQuery, form: Form, flash: Flash) -> HttpResult {
    let title =
        if query.name.is_empty() { page.tr(&format!("target-{}-add", query.of.name())) } else { query.name.clone() };
    let mut section = Section::new(&title);
    section.forms.push(form);
    render(page, &title, GROUPS, flash, vec![section])
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<TargetGroupQuery>>) -> HttpResult {
    render_form(&page, &query, read_form(&page, &query).await?, Flash::default())
}

#[derive(Deserialize)]
pub(super) struct TargetGroupForm {
    #[serde(rename = "do")]
    action: TargetGroupAction,
    name: String,
    members: String,
}

impl TargetGroupForm {
    /// A program may leave the name out.
    fn name<'a>(&'a self, query: &'a TargetGroupQuery) -> &'a str {
        if self.name.is_empty() { &query.name } else { &self.name }
    }
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum TargetGroupAction {
    Delete,
    #[serde(other)]
    Save,
}

pub(super) async fn save(
    page: EditorPage,
    query: Query<Lenient<TargetGroupQuery>>,
    FormBody(sent): FormBody<Lenient<TargetGroupForm>>,
) -> HttpResult {
    let form = read_form(&page, &query).await?;
    if let Some(stale) = form.stale(&page.l10n, &sent.pairs) {
        return render_form(&page, &query, form, stale);
    }
    let is_renamed =
        sent.action == TargetGroupAction::Save && !query.name.is_empty() && sent.name(&query) != query.name;
    let rename = is_renamed.then(|| TargetRename { kind: query.of, old: &query.name, new: sent.name(&query) });
    match page.change_groups(&page.principal.name, rename, |all| edited(&page, &query, &sent, all)).await {
        Ok(()) => Ok(redirect(&format!("{GROUPS}?done=publish"))),
        Err(error) => render_form(&page, &query, form, Flash::refused(refusal(&page.l10n, error), sent.pairs)),
    }
}

fn edited(
    page: &EditorPage,
    query: &TargetGroupQuery,
    sent: &TargetGroupForm,
    mut all: TargetGroups,
) -> Result<TargetGroups, ValidationError> {
    let groups = query.of.groups_in(&mut all);
    let earlier = groups.remove(&query.name).unwrap_or_default();
    if sent.action == TargetGroupAction::Save {
        let name = sent.name(query);
        let directory = page.directory();
        // Lists of places have these signs between their entries.
        if groups.contains_key(name) || directory.stores.contains_key(name) || name.contains([',', ';', ':', '"']) {
            return Err(validation_error!("name", "bad-target-name"));
        }
        let member = |typed: &str| match query.of {
            _ if earlier.contains(typed) => Ok(typed.to_owned()),
            TargetKind::Customers => phone::digits(typed)
                .ok_or_else(|| validation_error!("customer_groups", "bad-target-card", given = typed)),
            TargetKind::Zones => {
                let store = directory.stores.get(directory.code_of(typed));
                store
                    .map(|store| store.code.to_string())
                    .ok_or_else(|| validation_error!("stores", "bad-store", given = typed))
            }
        };
        groups.insert(name.to_owned(), typed::list(&sent.members, &[',', ';']).map(member).collect::<Result<_, _>>()?);
    }
    Ok(all)
}
