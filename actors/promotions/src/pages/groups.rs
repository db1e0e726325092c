//! Lists the zones of stores and the groups of customers, and takes all of them as pasted text.

use actix_web::web::Query;
use domain::ids::StoreId;
use domain::loyalty::phone;
use domain::promotion::TargetGroups;
use domain::validation::ValidationError;
use domain::validation_error;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::components::{PageLink, Panel, PanelRow};
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::places::store_names;
use web::texts::Localizer;

use super::group::{NamedGroups, TargetKind};
use super::record::{self, RecordPageQuery};
use super::{EditorPage, GROUPS, field, refusal, typed};
use crate::book::{self, BookError};

/// A larger zone shows only how many stores it has.
const STORES_NAMED_MAX: usize = 5;

#[derive(Deserialize)]
pub(super) struct TargetGroupsForm {
    zones: String,
    customer_groups: String,
}

fn lines(groups: &NamedGroups) -> Vec<String> {
    groups.iter().map(|(name, members)| format!("{name}: {}", Vec::from_iter(members.clone()).join(", "))).collect()
}

fn groups_form(l10n: &Localizer, groups: &TargetGroups) -> Form {
    let fields = vec![field(l10n, "zones", FieldKind::Texts), field(l10n, "customer_groups", FieldKind::Texts)];
    let form = Form::post("", GROUPS, vec![button("save", l10n.tr("save"))]).fields(fields);
    form.editing(&json!({ "zones": lines(&groups.zones), "customer_groups": lines(&groups.customers) }))
}

/// A line without a name goes on with the one before it, so a column can be pasted.
fn parse_groups(
    field: &str,
    text: &str,
    parse_member: impl Fn(&str) -> Option<String>,
) -> Result<NamedGroups, ValidationError> {
    let mut groups = NamedGroups::new();
    let mut current_name = None;
    for line in typed::list(text, &[]) {
        let mut entries = line;
        if let Some((name, rest)) = line.split_once(':') {
            current_name = Some(name.trim());
            entries = rest;
        }
        let name = current_name.ok_or_else(|| validation_error!(field, "bad-member", given = line))?;

        let members = groups.entry(name.to_owned()).or_default();
        for entry in typed::list(entries, &[',', ';']) {
            let member = parse_member(entry).ok_or_else(|| validation_error!(field, "bad-member", given = entry))?;
            members.insert(member);
        }
    }
    Ok(groups)
}

fn panel(page: &EditorPage, kind: TargetKind, groups: &NamedGroups) -> Panel {
    let text = |name: &str| page.tr(&format!("target-{}-{name}", kind.name()));
    let rows = groups.iter().map(|(name, members)| {
        let note = if kind == TargetKind::Zones && members.len() <= STORES_NAMED_MAX {
            store_names(&page.directory(), members)
        } else {
            format!("{}: {}", text("members"), page.l10n.count(members.len()))
        };
        PanelRow { title: name.clone(), href: kind.address(name), note, ..PanelRow::default() }
    });
    let link = Some(PageLink::new(text("add"), kind.address("")));
    Panel { title: text("title"), link, rows: rows.collect(), empty: text("about"), ..Panel::default() }
}

async fn render_groups(page: &EditorPage, groups: &TargetGroups, flash: Flash) -> HttpResult {
    let panels =
        vec![panel(page, TargetKind::Zones, &groups.zones), panel(page, TargetKind::Customers, &groups.customers)];
    let mut as_text = Section::new(page.tr("paste-list"));
    as_text.is_folded = flash.refusal.is_none();
    as_text.forms.push(groups_form(&page.l10n, groups));
    let sections = vec![as_text, record::history(page, book::GROUPS, 0).await?.folded()];
    page.render_sheet(&page.tr("tab-groups"), GROUPS, &PageLayout { flash, panels, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<RecordPageQuery>>) -> HttpResult {
    let groups = page.groups().await.map_err(HttpError::internal)?;
    render_groups(&page, &groups, query.flash(&page.l10n)).await
}

pub(super) async fn save(page: EditorPage, FormBody(form): FormBody<Lenient<TargetGroupsForm>>) -> HttpResult {
    let stored = page.groups().await.map_err(HttpError::internal)?;
    if let Some(stale) = groups_form(&page.l10n, &stored).stale(&page.l10n, &form.pairs) {
        return render_groups(&page, &stored, stale).await;
    }

    match replace_groups(&page, &form).await {
        Ok(()) => Ok(redirect(&format!("{GROUPS}?done=publish"))),
        Err(error) => render_groups(&page, &stored, Flash::refused(refusal(&page.l10n, error), form.pairs)).await,
    }
}

async fn replace_groups(page: &EditorPage, form: &TargetGroupsForm) -> Result<(), BookError> {
    let store_code = |name: &str| StoreId::new(page.directory().code_of(name)).ok().map(|store| store.to_string());
    let zones = parse_groups("zones", &form.zones, store_code)?;
    let customers = parse_groups("customer_groups", &form.customer_groups, phone::digits)?;
    page.put_groups(&page.principal.name, &TargetGroups { zones, customers }).await
}
