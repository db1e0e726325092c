//! A store server's own page, on which a delivery is entered without the head office, and those that wait are listed.

use std::collections::BTreeMap;

use actix_web::web::Query;
use db::json::to_json;
use domain::money::Price;
use domain::validation::ValidationErrors;
use domain::validation::check_count;
use domain::validation_error;
use serde::Deserialize;
use uuid::Uuid;
use web::address::with_query;
use web::body::FormBody;
use web::components::dotted;
use web::forms::lenient::{Lenient, filled_rows};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;

use super::context::parse_day;
use super::cut_off::StorePage;
use super::editor::{LineRow, TypedLineReader};
use super::layer::refuse_fields;
use super::{PageResult, StockPageError};
use super::{STOCK, WAITING, label};
use crate::StockError;
use crate::catalogue::NamesByCode;
use crate::rights::{HandleGoods, ViewQuantities, ViewStock};
use crate::stores::waiting::{self, LINES_MAX, ListedDelivery};
use crate::stores::wire::WaitingDelivery;
use crate::stores::{StockAtStore, copy};

#[derive(Deserialize)]
pub(super) struct WaitingDeliveriesQuery {
    /// It names what the form before has done.
    done: String,
}

/// The forms that enter a delivery and delete one are sent to the same address.
#[derive(Deserialize)]
pub(super) struct WaitingDeliveryForm {
    #[serde(rename = "do")]
    action: String,
    /// Each drawing of the form has its own, so that a second click does not receive the goods again.
    form_id: String,
    supplier: String,
    reference: String,
    invoice_day: String,
    #[serde(deserialize_with = "filled_rows")]
    lines: Vec<LineRow>,
    delivery: String,
}

/// Like every stock page, this one needs the right to see stock beside its own.
fn admit(page: Page<HandleGoods, StockAtStore>) -> Result<StorePage, HttpError> {
    if !page.may(ViewQuantities) {
        return Err(HttpError::right_missing(&page.principal, ViewQuantities));
    }
    page.principal.require_store(page.store.as_str())?;
    Ok(page.erase_right())
}

pub(super) async fn page(
    page: Page<HandleGoods, StockAtStore>,
    query: Query<Lenient<WaitingDeliveriesQuery>>,
) -> HttpResult {
    let page = admit(page)?;
    draw(&page, Flash::done(page.l10n.find(&format!("done-{}", query.done)))).await
}

async fn draw(page: &StorePage, flash: Flash) -> HttpResult {
    let sections = sections(page).await.map_err(HttpError::internal)?;
    page.render_sheet(&page.tr("waiting-title"), STOCK, &PageLayout { flash, sections, ..PageLayout::default() })
}

async fn sections(page: &StorePage) -> Result<Vec<Section>, StockError> {
    let suppliers = copy::lists(page.db()).await?.suppliers;
    let mut sections = vec![entry_section(page, &suppliers)];
    for listed in waiting::list(page.db()).await? {
        sections.push(delivery_section(page, &listed, &suppliers).await?);
    }
    if sections.len() == 1 {
        sections.push(Section::new(page.tr("waiting")).note(page.tr("waiting-none")));
    }
    Ok(sections)
}

fn entry_section(page: &StorePage, suppliers: &BTreeMap<String, String>) -> Section {
    let mut section = Section::new(page.tr("waiting-enter"));
    section.links.push((page.tr("tab-stock"), STOCK.to_owned()));
    if suppliers.is_empty() {
        return section.note(page.tr("waiting-no-suppliers"));
    }

    let mut choices = Vec::from_iter(suppliers.iter().map(|(id, name)| choice(id, name)));
    choices.sort_by_cached_key(|supplier| supplier.label.to_lowercase());
    choices.insert(0, choice("", page.tr("none")));
    let columns = ["item", "quantity"].into_iter().chain(page.may(ViewStock).then_some("price"));
    let columns = columns.map(|name| choice(name, label(&page.l10n, name))).collect();
    let field = |name: &str, kind| Field::new(name, label(&page.l10n, name), kind).optional();
    let fields = vec![
        field("supplier", FieldKind::Choice(choices)),
        field("reference", FieldKind::Text),
        field("invoice_day", FieldKind::Day),
        field("lines", FieldKind::Rows(columns))
            .suggests_in("item", super::ITEM_OPTIONS)
            .help(page.tr("waiting-lines-help")),
    ];
    let form = Form::post("", WAITING, vec![button("enter", page.tr("waiting-save"))]);
    section.forms.push(form.fields(fields));
    section.note(page.tr("waiting-note"))
}

async fn delivery_section(
    page: &StorePage,
    listed: &ListedDelivery,
    suppliers: &BTreeMap<String, String>,
) -> Result<Section, StockError> {
    let l10n = &page.l10n;
    let delivery = &listed.delivery;
    let names = NamesByCode::of(page.db(), delivery.lines.iter().map(|line| line.item.as_str()).collect()).await?;
    let mut columns = ReportBuilder::new(&delivery.lines)
        .text("item", |line| &line.item)
        .text("name", |line| names.get(&line.item))
        .quantity("quantity", |line| line.quantity);
    if page.may(ViewStock) {
        let price = |price: Option<Price>| price.map(|price| l10n.money(price)).unwrap_or_default();
        columns = columns.text("price", |line| price(line.price));
    }

    let supplier = suppliers.get(&delivery.supplier).unwrap_or(&delivery.supplier);
    let title = dotted(&[&page.tr("waiting"), supplier, &delivery.reference]);
    let mut section = Section::new(title).table_of(l10n, &columns.table(), LINES_MAX, "", |_| None);
    let clock = page.stock.clock.of_store(page.store.as_str());
    section.facts.push((label(l10n, "at"), l10n.time(delivery.at.timestamp_millis(), &clock)));
    section.facts.push((label(l10n, "who"), delivery.who.clone()));
    section.facts.extend(delivery.invoice_day.map(|day| (label(l10n, "invoice_day"), l10n.day(day))));
    if listed.is_sent {
        return Ok(section.note(page.tr("waiting-sent")));
    }
    let delete = button("delete", page.tr("waiting-delete")).asks(page.tr("sure"));
    section.forms.push(Form::post("", WAITING, vec![delete]).hidden("delivery", &delivery.id));
    Ok(section)
}

pub(super) async fn act(
    page: Page<HandleGoods, StockAtStore>,
    FormBody(form): FormBody<Lenient<WaitingDeliveryForm>>,
) -> HttpResult {
    let page = admit(page)?;
    let done = match form.action.as_str() {
        "enter" => enter(&page, &form).await.map(|()| "waiting"),
        "delete" => page.delete_delivery(&form.delivery).await.map(|()| "waiting-deleted").map_err(Into::into),
        _ => Err(StockError::Unknown.into()),
    };
    let errors = match done {
        Ok(done) => return Ok(redirect(&with_query(WAITING, [("done", done)]))),
        Err(StockPageError::Fields(errors)) => errors,
        Err(StockPageError::Ledger(StockError::Invalid(invalid))) => vec![invalid],
        Err(StockPageError::Ledger(StockError::Unknown)) => return Err(HttpError::no_such_page()),
        Err(other) => return Err(HttpError::internal(other)),
    };
    draw(&page, Flash::refused(refuse_fields(&page.l10n, &errors), form.pairs)).await
}

async fn enter(page: &StorePage, form: &Lenient<WaitingDeliveryForm>) -> PageResult<()> {
    let db = page.db();
    if !copy::lists(db).await?.suppliers.contains_key(&form.supplier) {
        return Err(validation_error!("supplier", "bad-empty").into());
    }
    check_count("lines", form.lines.len(), LINES_MAX)?;
    page.stock.index_catalogue().await?;
    let at = page.stock.clock.of_store(page.store.as_str()).now();
    let reader = TypedLineReader::new(db, at.date_naive(), page.l10n.decimal_mark()).await?;
    let mut errors = ValidationErrors::default();
    let mut lines = reader.read(&Vec::from_iter(&form.lines), &mut errors).await?;
    errors.or(()).map_err(StockPageError::Fields)?;

    let names = NamesByCode::of(db, lines.iter().map(|line| line.item.as_str()).collect()).await?;
    for (number, line) in (1_usize..).zip(&mut lines) {
        if names.get(&line.item).is_empty() {
            let given = sheets::excerpt(&line.item);
            return Err(validation_error!(format!("{number}.item"), "bad-item", given = given).into());
        }
        if !page.may(ViewStock) {
            line.price = None;
            line.invoiced = None;
        }
    }

    // Somebody may go back and send the same form with other values, so these belong to the id.
    let form_id = form.form_id.parse().unwrap_or_else(|_| Uuid::now_v7());
    let delivery = WaitingDelivery {
        id: Uuid::new_v5(&form_id, to_json(&form.pairs).as_bytes()).simple().to_string(),
        who: page.principal.name.clone(),
        at,
        supplier: form.supplier.clone(),
        reference: form.reference.clone(),
        invoice_day: parse_day("invoice_day", &form.invoice_day)?,
        lines,
    };
    Ok(page.keep_delivery(&delivery).await?)
}
