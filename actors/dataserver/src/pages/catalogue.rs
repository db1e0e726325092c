//! The catalogue: search, and one item.

use actix_web::web::{Path, Query};
use domain::item::{FIELDS, Item, ItemFieldKind};
use domain::tax::{TaxClass, TaxClassId};
use domain::vat::VatRate;
use domain::word::word_of;
use messages::v1::catalogue::ITEMS;
use serde::Deserialize;
use serde_json::Value;
use web::address::{escaped, with_query};
use web::forms::{self, Field, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::{CatalogueState, failed, imports, items};
use crate::browse;
use crate::tax_classes::TaxClasses;

pub const PATH: &str = "/catalogue";
const ROWS_SHOWN: usize = 100;

/// Query parameters of a paged list. Only items are searched by code and name.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct CatalogueQuery {
    pub(super) code: String,
    pub(super) name: String,
    pub(super) after: String,
}

pub async fn page(page: Page<ViewCatalogue, CatalogueState>, query: Query<CatalogueQuery>) -> HttpResult {
    let CatalogueQuery { code, name, after } = query.into_inner();
    let l10n = &page.l10n;
    let after = Some(after.as_str()).filter(|after| !after.is_empty());
    let found = browse::items(&page.reader, code.trim(), &name, after, ROWS_SHOWN).await.map_err(failed)?;
    let version = link::datasets::version(&page.reader, ITEMS).await.map_err(failed)?;
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;

    let mut listed = Section::new(l10n.tr("catalogue-items"));
    listed.note = l10n.tr_with("catalogue-version", [("version", version.into())]);
    if found.cut_short {
        listed.note = format!("{} {}", l10n.tr("catalogue-cut-short"), listed.note);
    }
    if let Some(after) = &found.next_after {
        let next = format!("{PATH}?code={}&name={}&after={}", escaped(&code), escaped(&name), escaped(after));
        listed.links.push((l10n.tr("next-page"), next));
    }
    for (label, format) in [("export-csv", "csv"), ("export-xlsx", "xlsx")] {
        listed.links.push((l10n.tr(label), format!("{PATH}/export?format={format}")));
    }
    listed.table = Some(table(l10n, &found.items, &classes));

    let sections = vec![search_section(&page, code, name), listed];
    page.render_sheet(&l10n.tr("catalogue-menu"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

fn search_section(page: &Page<ViewCatalogue, CatalogueState>, code: String, name: String) -> Section {
    let l10n = &page.l10n;
    let fields = vec![
        Field::new("code", l10n.tr("catalogue-code"), forms::FieldKind::Text).optional().with(code),
        Field::new("name", l10n.tr("catalogue-name"), forms::FieldKind::Search).optional().with(name),
    ];
    let mut section = Section::new(l10n.tr("catalogue-search"));
    section.filter = Some(Form::get(PATH, fields, l10n.tr("search")));
    if page.may(ChangeCatalogue) {
        section.links.push((l10n.tr("import-file"), imports::PATH.to_owned()));
        section.links.push((l10n.tr("item-add"), items::PATH.to_owned()));
    }
    section
}

fn table(l10n: &Localizer, items: &[Item], classes: &TaxClasses) -> Table {
    let tax = |item: &Item| match &item.tax_class {
        Some(id) => classes.by_id(id).map_or_else(|| removed_class_text(l10n, id), |class| class.name.clone()),
        None => vat(l10n, item.vat),
    };
    let link = |code: &str| Cell::link(code, format!("{PATH}/items/{}", escaped(code)));
    TableOf::new(l10n.tr("catalogue-items"), items)
        .text(l10n.tr("item-code"), |item| link(&item.code.0))
        .text(l10n.tr("item-name"), |item| Cell::text(&item.name).tone("wide"))
        .number(l10n.tr("item-price"), |item| l10n.money(item.price))
        .text(l10n.tr("catalogue-unit"), |item| l10n.word(word_of(&item.unit)))
        .number(l10n.tr(if classes.all().is_empty() { "item-vat" } else { "item-tax-class" }), |item| tax(item))
        .text(l10n.tr("catalogue-barcode"), |item| item.barcodes.first().cloned().unwrap_or_default())
        .or(l10n.tr("catalogue-empty"))
}

fn vat(l10n: &Localizer, rate: VatRate) -> String {
    match rate {
        VatRate::None => l10n.tr("none"),
        VatRate::Percent { .. } => l10n.number(&rate.to_string()),
    }
}

/// Returns a text such as "Taxable (State 4 %, City 4.5 %)".
pub(super) fn class_text(l10n: &Localizer, class: &TaxClass) -> String {
    let taxes: Vec<String> = class.taxes.iter().map(|tax| format!("{} {} %", tax.name, vat(l10n, tax.rate))).collect();
    if taxes.is_empty() { class.name.clone() } else { format!("{} ({})", class.name, taxes.join(", ")) }
}

pub(super) fn removed_class_text(l10n: &Localizer, id: &TaxClassId) -> String {
    l10n.tr_with("item-tax-class-removed", [("id", id.0.as_str().into())])
}

pub async fn item(page: Page<ViewCatalogue, CatalogueState>, code: Path<String>) -> HttpResult {
    let found = browse::item(&page.reader, &code).await.map_err(failed)?;
    let item = found.ok_or_else(|| HttpError::not_found(page.tr("item-unknown")))?;
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;

    let l10n = &page.l10n;
    let mut section = Section::new(l10n.tr("item-facts"));
    section.facts = facts(l10n, &item, &classes);
    if page.may(ChangeCatalogue) {
        section.links.push((l10n.tr("item-change"), format!("{}?code={}", items::PATH, escaped(&item.code.0))));
    }
    section.links.extend(page.link("history", with_query("/changes", [("area", ITEMS), ("subject", &item.code.0)])));
    section.links.push((l10n.tr("catalogue-back"), PATH.to_owned()));
    page.render_sheet(&item.name, PATH, &PageLayout { sections: vec![section], ..PageLayout::default() })
}

/// Labels and values of an item's fields. The name is the page title, and the unit is shown with the price.
fn facts(l10n: &Localizer, item: &Item, classes: &TaxClasses) -> Vec<(String, String)> {
    let mut values = serde_json::to_value(item).unwrap_or_default();
    if let Some(id) = &item.tax_class {
        let class = classes.by_id(id).map(|class| class_text(l10n, class));
        values["tax_class"] = class.unwrap_or_else(|| removed_class_text(l10n, id)).into();
    }
    let unused = if item.tax_class.is_some() { "vat" } else { "tax_class" };
    let price = [("price", l10n.money(item.price).into()), ("unit", l10n.word(word_of(&item.unit)).into())];
    let price = l10n.tr_with("fact-price-per-unit", price);

    let mut facts = Vec::new();
    for field in FIELDS.iter().filter(|field| !["name", "unit", unused].contains(&field.name)) {
        let name = field.name.replace('_', "-");
        let label = l10n.find(&format!("fact-{name}")).unwrap_or_else(|| l10n.tr(&format!("item-{name}")));
        let text = match field.name {
            "price" => price.clone(),
            _ => fact(l10n, item, &name, field.kind, &values[field.name]),
        };
        facts.push((label, text));
    }
    facts.push((l10n.tr("fact-past-prices"), past_prices_text(l10n, item)));
    facts
}

fn past_prices_text(l10n: &Localizer, item: &Item) -> String {
    if item.past_prices.is_empty() {
        return l10n.tr("fact-past-prices-none");
    }
    let texts = item.past_prices.iter().map(|past| {
        let until = l10n.time(past.until.timestamp_millis(), *past.until.offset());
        l10n.tr_with("fact-past-price", [("price", l10n.money(past.price).into()), ("until", until.into())])
    });
    texts.collect::<Vec<_>>().join(", ")
}

/// A field's value as text. A specific text such as "fact-NAME-none" overrides the kit's "none".
fn fact(l10n: &Localizer, item: &Item, name: &str, kind: ItemFieldKind, value: &Value) -> String {
    let word = |word: &str| l10n.find(&format!("fact-{name}-{word}")).unwrap_or_else(|| l10n.tr(word));
    match (kind, value) {
        (ItemFieldKind::Flag, Value::Null) => word("no"),
        (_, Value::Null) => word("none"),
        (_, Value::Bool(true)) => word("yes"),
        (_, Value::Bool(false)) => word("no"),
        (_, Value::Number(number)) => {
            let n = number.as_u64().unwrap_or_default().into();
            l10n.find_with(&format!("fact-{name}-some"), [("n", n)]).unwrap_or_else(|| number.to_string())
        }
        (ItemFieldKind::Amounts(_), Value::Array(ends)) => {
            let from = l10n.number(ends[0].as_str().unwrap_or_default()).into();
            let to = l10n.number(ends[1].as_str().unwrap_or_default()).into();
            l10n.tr_with(&format!("fact-{name}-range"), [("from", from), ("to", to)])
        }
        (_, Value::Array(texts)) if texts.is_empty() => word("none"),
        (_, Value::Array(texts)) => texts.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(", "),
        (ItemFieldKind::Vat, Value::String(rate)) if rate == "none" => word("none"),
        (ItemFieldKind::Vat, Value::String(rate)) => format!("{} %", l10n.number(rate)),
        (ItemFieldKind::Weight, Value::String(weight)) => {
            format!("{} {}", l10n.number(weight), l10n.word(item.tare_unit().symbol()))
        }
        (ItemFieldKind::Amount, Value::String(amount)) => l10n.number(amount),
        (_, Value::String(text)) => text.clone(),
        (_, Value::Object(_)) => String::new(),
    }
}
