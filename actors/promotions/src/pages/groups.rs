//! Zones of stores and groups of customers.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::ids::StoreId;
use domain::loyalty::phone;
use domain::promotion::TargetGroups;
use domain::validation::ValidationError;
use domain::validation_error;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section, redirect};
use web::texts::Localizer;

use super::record::{self, RecordPageQuery};
use super::{EditorPage, GROUPS, field, refusal, render, typed};

type NamedGroups = BTreeMap<String, BTreeSet<String>>;

#[derive(Deserialize)]
pub(super) struct TargetGroupsForm {
    zones: String,
    customer_groups: String,
}

fn form(l10n: &Localizer, groups: &TargetGroups) -> Form {
    let line = |(name, members): (&String, &BTreeSet<String>)| {
        format!("{name}: {}", Vec::from_iter(members.clone()).join(", "))
    };
    let lines = |all: &NamedGroups| all.iter().map(line).collect::<Vec<_>>();
    let fields = vec![field(l10n, "zones", FieldKind::Texts), field(l10n, "customer_groups", FieldKind::Texts)];
    let form = Form::post("", GROUPS, vec![button("save", l10n.tr("save"))]).fields(fields);
    form.editing(&json!({ "zones": lines(&groups.zones), "customer_groups": lines(&groups.customers) }))
}

/// A line without a name goes on with the one before it, so a column can be pasted.
fn read(field: &str, text: &str, member: impl Fn(&str) -> Option<String>) -> Result<NamedGroups, ValidationError> {
    let mut all = NamedGroups::new();
    let mut name = None;
    for line in typed::list(text, &[]) {
        let (own, members) = line.split_once(':').map_or((None, line), |(name, members)| (Some(name.trim()), members));
        name = own.or(name);
        let known = all
            .entry(name.ok_or_else(|| validation_error!(field, "bad-member", given = line))?.to_owned())
            .or_default();
        for given in typed::list(members, &[',', ';']) {
            known.insert(member(given).ok_or_else(|| validation_error!(field, "bad-member", given = given))?);
        }
    }
    Ok(all)
}

async fn show(page: &EditorPage, groups: &TargetGroups, flash: Flash) -> HttpResult {
    let mut section = Section::new(page.tr("tab-groups"));
    section.forms.push(form(&page.l10n, groups));
    render(
        page,
        &page.tr("tab-promotions"),
        GROUPS,
        flash,
        vec![section, record::history(page, crate::book::GROUPS, 0).await?],
    )
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<RecordPageQuery>>) -> HttpResult {
    show(&page, &page.groups().await.map_err(HttpError::internal)?, query.flash(&page.l10n)).await
}

pub(super) async fn save(page: EditorPage, FormBody(sent): FormBody<Lenient<TargetGroupsForm>>) -> HttpResult {
    let known = page.groups().await.map_err(HttpError::internal)?;
    if let Some(stale) = form(&page.l10n, &known).stale(&page.l10n, &sent.pairs) {
        return show(&page, &known, stale).await;
    }
    let saved = async {
        let zones = read("zones", &sent.zones, |typed| {
            StoreId::new(page.directory().code_of(typed)).ok().map(|store| store.to_string())
        })?;
        let customers = read("customer_groups", &sent.customer_groups, phone::digits)?;
        page.put_groups(&page.principal.name, &TargetGroups { zones, customers }).await
    };
    match saved.await {
        Ok(()) => Ok(redirect(&format!("{GROUPS}?done=publish"))),
        Err(error) => show(&page, &known, Flash::refused(refusal(&page.l10n, error), sent.pairs)).await,
    }
}
