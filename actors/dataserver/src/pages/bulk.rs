//! Changes the prices or the group of many items, gives them barcodes, or archives them. Only what was previewed can be applied.

mod change;

use std::collections::HashSet;

use actix_web::http::StatusCode;
use actix_web::web::Query;
use db::changes;
use domain::item::Item;
use messages::codec::to_body;
use messages::v1::catalogue::ITEMS;
use serde::Deserialize;
use sha2::{Digest, Sha256};
use web::address::with_query;
use web::body::FormBody;
use web::bulk::BulkActions;
use web::contributions::{ChangingGoods, PageTopic, gather};
use web::forms::lenient::{Lenient, Repeated};
use web::forms::picker::GROUP_OPTIONS;
use web::forms::{ACTION, Field, FieldKind, Form, button, choice, explain, texts};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, ROWS_SHOWN, Section, redirect};
use web::rights::ChangeCatalogue;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use self::change::{BulkChange, PriceMode};
use super::{CatalogueState, archive, catalogue, failed, groups, item_tabs, prices_in_force, uses};
use crate::item_index::{ItemOrder, ItemSelection};
use crate::publisher::edits::RowEdit;
use crate::requests::ROWS_MAX;
use crate::{browse, rules};

pub(super) const PATH: &str = "/catalogue/bulk";
/// These fields say which items are meant, and go from one step to the next.
const SELECTION_FIELDS: [&str; 11] =
    ["pick", "all", "except", "name", "group", "brand", "tag", "product", "code", "after", "tab"];

type BulkPage = Page<ChangeCatalogue, CatalogueState>;

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum BulkKind {
    Group,
    Remove,
    Barcodes,
    #[serde(other)]
    Prices,
}

impl BulkKind {
    fn name(self) -> &'static str {
        match self {
            BulkKind::Prices => "prices",
            BulkKind::Group => "group",
            BulkKind::Remove => "remove",
            BulkKind::Barcodes => "barcodes",
        }
    }

    fn title(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("bulk-{}", self.name()))
    }
}

#[derive(Deserialize)]
pub(super) struct BulkForm {
    #[serde(rename = "do")]
    kind: BulkKind,
    pick: Repeated,
    all: String,
    except: Repeated,
    filter: catalogue::FacetFilter,
    name: String,
    group: String,
    code: String,
    after: String,
    tab: String,
    mode: String,
    /// It is a percentage, a price or a group.
    target: String,

    /// It is the [`BulkPlan::fingerprint`] of what the visitor has seen.
    previewed: String,
}

struct BulkPlan {
    before: Vec<Item>,
    /// It is empty for a removal, and `None` until a valid change was entered.
    after: Option<Vec<Item>>,
}

impl BulkPlan {
    /// A form that is sent twice, or after somebody else's change, no longer has this value.
    fn fingerprint(&self) -> String {
        let hash = Sha256::new().chain_update(to_body(&self.before)).chain_update(to_body(&self.after)).finalize();
        hash.iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

pub(super) fn actions(l10n: &Localizer, filter: &[(&str, &str)]) -> BulkActions {
    BulkActions {
        address: PATH.to_owned(),
        hidden: filter.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
        buttons: [BulkKind::Prices, BulkKind::Group, BulkKind::Barcodes, BulkKind::Remove]
            .map(|kind| button(kind.name(), kind.title(l10n)))
            .into(),
    }
}

/// Returns the address of the action's first step for a whole group.
pub(super) fn group_address(kind: BulkKind, group: &str) -> String {
    with_query(PATH, [(ACTION, kind.name()), ("all", "true"), ("group", group)])
}

pub(super) async fn page(page: BulkPage, Query(mut form): Query<Lenient<BulkForm>>) -> HttpResult {
    if form.kind == BulkKind::Group {
        form.value.target = groups::usual_spelling(&page, &form.target).await?;
    }
    preview(&page, &form, None).await
}

async fn preview(page: &BulkPage, form: &Lenient<BulkForm>, refusal: Option<HttpError>) -> HttpResult {
    let before = selected_items(page, form).await?;
    if let Err(refusal) = check_removal(page, form, &before).await {
        return render(page, form, &BulkPlan { before, after: None }, Some(refusal)).await;
    }
    match changed_items(&page.l10n, form, &before) {
        Ok(after) => render(page, form, &BulkPlan { before, after }, refusal).await,
        Err(refusal) => render(page, form, &BulkPlan { before, after: None }, Some(refusal)).await,
    }
}

pub(super) async fn submit(page: BulkPage, FormBody(form): FormBody<Lenient<BulkForm>>) -> HttpResult {
    let before = selected_items(&page, &form).await?;
    let plan = BulkPlan { after: changed_items(&page.l10n, &form, &before).unwrap_or_default(), before };
    let outdated = HttpError::conflict(page.tr("bulk-outdated"));
    if form.previewed != plan.fingerprint() || check_removal(&page, &form, &plan.before).await.is_err() {
        return preview(&page, &form, Some(outdated)).await;
    }

    let BulkPlan { before, after } = plan;
    let edit = match form.kind {
        BulkKind::Remove => RowEdit::RemoveItems(before.into_iter().map(|item| item.code).collect()),
        BulkKind::Prices | BulkKind::Group | BulkKind::Barcodes => {
            RowEdit::ReplaceItems { before, after: after.unwrap_or_default() }
        }
    };
    let changed = match page.change.edit(&page.l10n, &page.principal, None, edit).await {
        // The usual advice to try again would raise the prices twice after a double click.
        Err(refusal) if refusal.status() == StatusCode::CONFLICT => return preview(&page, &form, Some(outdated)).await,
        published => published?.changed,
    };
    let newest = changes::read_batch(&page.reader, ITEMS, &page.principal.name, None, u64::from(changed > 0))
        .await
        .map_err(failed)?;
    let last_id = newest.first().map_or("", |entry| &entry.id);
    let group = if form.kind == BulkKind::Group { &form.target } else { &form.group };
    let tab = if form.kind == BulkKind::Group { "" } else { &form.tab };
    Ok(redirect(&with_query(
        catalogue::PATH,
        [
            ("name", form.name.as_str()),
            ("group", group),
            ("brand", form.filter.brand.as_deref().unwrap_or_default()),
            ("tag", form.filter.tag.as_deref().unwrap_or_default()),
            ("product", form.filter.product.as_deref().unwrap_or_default()),
            ("tab", tab),
            ("changed", &changed.to_string()),
            ("undo", last_id),
        ],
    )))
}

async fn check_removal(page: &BulkPage, form: &BulkForm, items: &[Item]) -> Result<(), HttpError> {
    let leaving = items.iter().filter(|_| form.kind == BulkKind::Remove).map(|item| item.code.0.as_str());
    archive::require_no_deposit(page, &Vec::from_iter(leaving)).await
}

async fn selected_items(page: &BulkPage, form: &Lenient<BulkForm>) -> Result<Vec<Item>, HttpError> {
    let mut codes = form.pick.to_vec();
    if !form.all.is_empty() {
        let selection = ItemSelection {
            text: form.name.clone(),
            code_prefix: form.code.clone(),
            after_code: form.after.clone(),
            group: form.group.clone(),
            facets: form.filter.facets(),
            subset: item_tabs::read(page, &form.tab).await.shown_subset,
        };
        codes = page.index.find(selection, ItemOrder::BY_NAME, 0..ROWS_MAX + 1).await.map_err(failed)?.codes;
    }
    if codes.len() > ROWS_MAX {
        return Err(HttpError::against_rules(
            page.l10n.tr_with("bulk-too-many", [("max", page.l10n.count(ROWS_MAX).into())]),
        ));
    }
    let excepted = HashSet::<&str>::from_iter(form.except.iter().map(String::as_str));
    codes.retain(|code| !excepted.contains(code.as_str()));
    let items = browse::with_codes(&page.reader, &codes).await.map_err(failed)?;
    if items.is_empty() { Err(HttpError::against_rules(page.tr("bulk-none"))) } else { Ok(items) }
}

/// Returns [`BulkPlan::after`].
fn changed_items(l10n: &Localizer, form: &Lenient<BulkForm>, items: &[Item]) -> Result<Option<Vec<Item>>, HttpError> {
    let change = match form.kind {
        BulkKind::Remove => return Ok(Some(Vec::new())),
        BulkKind::Barcodes => BulkChange::MakeBarcode,
        _ if !form.has("target") => return Ok(None),
        BulkKind::Group => BulkChange::SetGroup(Some(form.target.clone()).filter(|group| !group.is_empty())),
        BulkKind::Prices => BulkChange::of_prices(&form.mode, &form.target, l10n.decimal_mark())
            .map_err(|invalid| HttpError::about_field("target", &explain(l10n, &invalid)))?,
    };
    let changed = Vec::from_iter(items.iter().map(|item| change.applied_to(item)));
    changed
        .iter()
        .try_for_each(rules::check_item)
        .map_err(|invalid| HttpError::against_rules(invalid.message(l10n)))?;
    Ok(Some(changed))
}

fn with_selection(form: Form, sent: &Lenient<BulkForm>) -> Form {
    let mut form = form.hidden(ACTION, sent.kind.name());
    for name in SELECTION_FIELDS {
        for value in texts(&sent.pairs, name) {
            form = form.hidden(name, value);
        }
    }
    form
}

fn change_fields(l10n: &Localizer, form: &BulkForm) -> Vec<Field> {
    if form.kind == BulkKind::Group {
        let group = Field::new("target", l10n.tr("bulk-new-group"), FieldKind::Text).with(&form.target);
        return vec![group.optional().suggests(GROUP_OPTIONS)];
    }
    let modes = PriceMode::ALL.map(PriceMode::name).map(|mode| choice(mode, l10n.tr(&format!("bulk-mode-{mode}"))));
    vec![
        Field::new("mode", l10n.tr("fact-price"), FieldKind::Choice(modes.into())).with(&form.mode),
        Field::new("target", l10n.tr("bulk-value"), FieldKind::Price).with(&form.target),
    ]
}

async fn render(page: &BulkPage, form: &Lenient<BulkForm>, plan: &BulkPlan, refusal: Option<HttpError>) -> HttpResult {
    let l10n = &page.l10n;
    let title = form.kind.title(l10n);
    let count = plan.before.len();
    let mut entry = Section::new(&title).note(l10n.tr(&format!("bulk-{}-note", form.kind.name())));
    if matches!(form.kind, BulkKind::Prices | BulkKind::Group) {
        entry.forms.push(with_selection(Form::get(PATH, change_fields(l10n, form), l10n.tr("upload-preview")), form));
    }

    let mut preview = Section::of(preview_table(page, form.kind, plan).await?);
    if count > ROWS_SHOWN {
        preview.note = l10n.tr_with("bulk-first-shown", [("count", ROWS_SHOWN.into())]);
    }
    if plan.after.is_some() {
        let label = l10n.tr_with(&format!("bulk-{}-apply", form.kind.name()), [("count", count.into())]);
        let apply = with_selection(Form::post("", PATH, vec![button("", label)]), form)
            .hidden("mode", &form.mode)
            .hidden("target", &form.target);
        preview.filter = Some(apply.hidden("previewed", plan.fingerprint()));
    }
    preview.links.push((l10n.tr("catalogue-back"), catalogue::PATH.to_owned()));

    let flash = Flash { refusal, ..Flash::default() };
    let mut layout = PageLayout { flash, sections: vec![entry, preview], ..PageLayout::default() };
    if let Some(moved) = plan.after.iter().flatten().next().filter(|_| form.kind == BulkKind::Group) {
        let topic = PageTopic::Regrouping { items: plan.before.clone(), group: moved.group.clone() };
        layout = layout.joined(gather(&page.site, &page.principal, topic).await);
    }
    if form.kind == BulkKind::Remove {
        let items = plan.before.iter().map(|item| (item.code.0.clone(), item.clone())).collect();
        uses::add(page, ChangingGoods { items, ..ChangingGoods::default() }, &mut layout, 1).await;
    }
    page.render_sheet(&title, catalogue::PATH, &layout)
}

async fn preview_table(page: &BulkPage, kind: BulkKind, plan: &BulkPlan) -> Result<Table, HttpError> {
    let shown = Vec::from_iter(plan.before.iter().take(ROWS_SHOWN).cloned());
    let priced = prices_in_force::read(page, shown).await.map_err(failed)?;
    let group = |item: &Item| item.group.clone().unwrap_or_default();
    let caption = page.l10n.tr_with("bulk-selected", [("count", plan.before.len().into())]);
    let table = TableOf::new(caption, 0..priced.len())
        .text(page.tr("item-name"), |row| Cell::text(&priced[*row].item.name).note(&priced[*row].item.code.0))
        .text(page.tr("item-group"), |row| group(&priced[*row].item))
        .number(page.tr("fact-price"), |row| page.amount(priced[*row].item.price));
    let table = match (kind, &plan.after) {
        (BulkKind::Group, Some(after)) => table.text(page.tr("bulk-new-group"), |row| group(&after[*row])),
        (BulkKind::Barcodes, Some(after)) => {
            table.text(page.tr("item-barcodes"), |row| after[*row].barcodes.join(", "))
        }
        (BulkKind::Prices, Some(after)) => table.number(page.tr("bulk-new-price"), |row| {
            let price = Cell::text(page.amount(after[*row].price));
            if priced[*row].is_overridden() { price.note(page.tr("bulk-overridden")) } else { price }
        }),
        _ => table,
    };
    Ok(table.or(String::new()))
}
