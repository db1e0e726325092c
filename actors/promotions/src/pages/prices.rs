//! The list of price documents, and the page of one. Rows are picked, or pasted from a spreadsheet.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::{Path, Query};
use domain::item::Item;
use domain::limits::AMOUNT_MAX;
use domain::money::{Money, Price};
use domain::prices::{PackPrice, PriceDocument, PriceKind, PriceRow, ROWS_MAX, changed_by, with_ending};
use domain::validation::{ValidationError, check_amount, check_count};
use domain::word::word_of;
use domain::{require, validation_error};
use messages::v1::catalogue::ITEMS;
use serde_json::json;
use strum::VariantArray;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::picker::{GOODS_OPTIONS, VALUES_MAX};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, Section, redirect};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable, export};
use web::rights::ChangeCatalogue;
use web::texts::Localizer;

use super::record::{self, RecordButton, RecordForm, RecordListQuery, RecordPageQuery};
use super::{EditorPage, PRICES, ViewerPage, field, goods, refusal, render, typed};
use crate::book::{BookEntry, BookError, BookRecord, PromotionBook, PublishState, RecordPeriod};
use crate::catalogue::{self, NameMatch};
use crate::wording::label;

/// A price can be rounded to one of these endings, in minor units.
const ENDINGS: [i64; 7] = [0, 90, 99, 900, 990, 999, 9_900];

fn kind_text(l10n: &Localizer, kind: PriceKind) -> String {
    l10n.tr(&format!("prices-{}", word_of(&kind)))
}

fn empty_form(l10n: &Localizer, title: String, id: u32) -> Form {
    let kinds = PriceKind::VARIANTS.iter().map(|kind| choice(word_of(kind), kind_text(l10n, *kind))).collect();
    let mut endings = vec![choice("", l10n.tr("none"))];
    for amount in ENDINGS.map(Money::from_minor) {
        endings.push(choice(amount.to_string(), format!("…{}", l10n.money(amount).trim_start_matches('0'))));
    }

    let columns = vec![choice("goods", l10n.tr("picked-goods")), choice("price", l10n.tr("picked-price"))];
    let mut fields = vec![
        Field::new("name", label(l10n, "name"), FieldKind::Text).heading(l10n.tr("picked-about")),
        field(l10n, "price_kind", FieldKind::Choice(kinds)),
    ];
    fields.extend(record::period_fields(l10n));
    fields.extend([
        field(l10n, "picked", FieldKind::Rows(columns))
            .suggests_in("goods", GOODS_OPTIONS)
            .with_decimals_in(["price"])
            .heading(label(l10n, "rows")),
        field(l10n, "ending", FieldKind::Choice(endings)),
        field(l10n, "rows", FieldKind::Area).folded(l10n.tr("paste-list")),
    ]);
    Form::post(title, format!("{PRICES}/{id}"), vec![button("save", l10n.tr("save-draft"))]).fields(fields)
}

fn edit_form(l10n: &Localizer, document: &PriceDocument) -> Form {
    let row = |row: &PriceRow| match &row.pack {
        Some(pack) => format!("{}; {}; {}", pack.barcode, row.price, pack.pieces),
        None => format!("{}; {}", row.item, row.price),
    };
    let fits_table = |row: &&PriceRow| row.pack.is_none() && document.rows.len() <= VALUES_MAX;
    let (picked, pasted): (Vec<_>, Vec<_>) = document.rows.iter().partition(fits_table);
    let picked = Vec::from_iter(picked.iter().map(|row| json!({ "goods": row.item, "price": row.price })));
    let rows = Vec::from_iter(pasted.into_iter().map(row)).join("\n");
    let mut values = json!({ "name": document.name, "price_kind": document.kind, "rows": rows, "picked": picked });
    record::period_values(&mut values, document);
    empty_form(l10n, l10n.tr("edit"), document.id).editing(&values)
}

/// Reads a new price, or a percentage by which the item's price changes.
fn parse_price(l10n: &Localizer, item: &Item, text: &str) -> Result<Price, ValidationError> {
    require!(!text.is_empty(), "rows", "form-empty");
    if let Some(percent) = text.strip_suffix('%') {
        let percent = typed::decimal(l10n, "rows", &percent.replace('−', "-"))?;
        let price =
            changed_by(item.price, percent).ok_or_else(|| validation_error!("rows", "bad-number", given = text))?;
        return Ok(price.into());
    }
    if item.three_decimals {
        return typed::decimal(l10n, "rows", text);
    }
    Ok(typed::money("rows", text)?.into())
}

/// Makes the rows for one item, or for all of a group. The cells are a name, a price and perhaps the pieces of a pack.
fn rows_of(
    l10n: &Localizer,
    cells: &[&str],
    found: NameMatch,
    ending: Option<Money>,
) -> Result<Vec<PriceRow>, ValidationError> {
    require!(matches!(cells.len(), 2 | 3), "rows", "bad-row", given = cells.join("; "));
    let name = cells[0];
    let items = if found.items.is_empty() || goods::group_in(name).is_some() { found.members } else { found.items };
    require!(!items.is_empty(), "rows", "bad-item", given = name);
    let pieces = typed::whole("rows", cells.get(2).copied().unwrap_or_default())?;

    let rows = items.into_iter().map(|item| {
        let price = parse_price(l10n, &item, cells[1])?;
        check_amount("rows", price.rounded(), AMOUNT_MAX)?;
        let price = ending.map_or(price, |ending| with_ending(price.rounded(), ending).into());
        require!(pieces.is_none() || item.barcodes.iter().any(|own| own == name), "rows", "bad-pack", given = name);
        let pack = pieces.map(|pieces| PackPrice { barcode: name.to_owned(), pieces });
        Ok(PriceRow { item: item.code, price, pack })
    });
    rows.collect()
}

/// Points a mistake at a cell of the table. `row_index` counts from 0, and is `None` for a pasted line.
fn in_table(invalid: ValidationError, row_index: Option<usize>) -> ValidationError {
    let Some(index) = row_index else { return invalid };
    let column = if matches!(invalid.key, "bad-item" | "bad-twice") { "goods" } else { "price" };
    ValidationError { field: format!("{}.{column}", index + 1), ..invalid }
}

async fn read(book: &PromotionBook, l10n: &Localizer, id: u32, form: &RecordForm) -> Result<PriceDocument, BookError> {
    let cells = |line| typed::list(line, &[';', '\t']).collect::<Vec<&str>>();
    let mut lines: Vec<Vec<&str>> = form.rows.lines().map(cells).filter(|cells| !cells.is_empty()).collect();
    let pasted_count = lines.len();
    lines.extend(form.picked.iter().map(|row| vec![row.goods.as_str(), &row.price]));
    check_count("rows", lines.len().saturating_sub(1), ROWS_MAX)?;

    let names: Vec<&str> = lines.iter().map(|cells| cells[0]).filter(|name| goods::group_in(name).is_none()).collect();
    let groups: Vec<&str> = lines.iter().filter_map(|cells| goods::group_in(cells[0])).collect();
    let known = catalogue::look_up(&book.database.reader, &names, &groups).await?;
    let ending = form.ending.parse::<Money>().ok().filter(|ending| ENDINGS.contains(&ending.minor()));

    let mut rows = Vec::new();
    let mut priced = BTreeSet::new();
    for (index, cells) in lines.iter().enumerate() {
        let found = match goods::group_in(cells[0]) {
            Some(group) => known.resolve_name(group),
            None => known.resolve(cells[0]),
        };
        let has_no_price = cells.get(1).is_some_and(|price| !price.contains(|letter: char| letter.is_ascii_digit()));
        // The first line may be the heading of a spreadsheet.
        if index == 0 && !form.rows.is_empty() && has_no_price && found.items.is_empty() && found.members.is_empty() {
            continue;
        }
        let located = |invalid| in_table(invalid, index.checked_sub(pasted_count));
        for row in rows_of(l10n, cells, found, ending).map_err(located)? {
            if row.pack.is_none() && !priced.insert(row.item.clone()) {
                return Err(located(validation_error!("rows", "bad-twice", given = row.item)).into());
            }
            rows.push(row);
        }
        check_count("rows", rows.len(), ROWS_MAX)?;
    }

    let RecordPeriod { from, until } = form.period()?;
    let stores = goods::stores(book, &form.stores).await?;
    let kind = serde_json::from_value(form.price_kind.as_str().into()).unwrap_or_default();
    Ok(PriceDocument { id, name: form.name.clone(), kind, from, until, stores, rows })
}

async fn render_list(page: &Page<impl Sized, PromotionBook>, query: &RecordListQuery, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut section =
        record::list::<PriceDocument>(page, PRICES, l10n.tr("tab-prices"), query).await?.note(l10n.tr("prices-note"));
    if page.may(ChangeCatalogue) {
        section.forms.push(empty_form(l10n, l10n.tr("new-prices"), 0).main_action(l10n.tr("new-prices")));
    }
    render(page, &l10n.tr("tab-prices"), PRICES, flash, vec![section])
}

pub(super) async fn list(page: ViewerPage, query: Query<Lenient<RecordListQuery>>) -> HttpResult {
    render_list(&page, &query, Flash::default()).await
}

fn rows_table(document: &PriceDocument, items: &BTreeMap<String, Item>) -> ReportTable {
    let item = |row: &PriceRow| items.get(&row.item.0);
    ReportBuilder::new(&document.rows)
        .text("code", |row| &row.item)
        .text("name", |row| item(row).map_or("", |item| &item.name))
        .text("pack", |row| {
            row.pack.as_ref().map(|price| format!("{} × {}", price.barcode, price.pieces)).unwrap_or_default()
        })
        .money("catalogue", |row| item(row).map(|item| item.price.rounded().minor()))
        .column(ReportColumn::money("price"), |row| match row.price.exact() {
            Some(price) => ReportCell::Money(price),
            None => ReportCell::Text(row.price.to_string()),
        })
        .table()
}

async fn render_one(page: &Page<impl Sized, PromotionBook>, id: u32, format: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let BookEntry { record: document, state } =
        record::visible::<PriceDocument>(page, id).await?.ok_or_else(|| HttpError::other_stores(&page.principal))?;
    let codes = document.rows.iter().map(|row| row.item.0.as_str());
    let items: BTreeMap<String, Item> =
        catalogue::by_keys(&page.database.reader, ITEMS, codes).await.map_err(HttpError::internal)?;
    let table = rows_table(&document, &items);
    if !format.is_empty() {
        return export::respond_off_thread("prices", format.to_owned(), table).await;
    }

    let mut about = Section::new(kind_text(l10n, document.kind));
    about.facts = record::facts(page, &document, state, &document.stores);
    about.forms = record::forms(page, PRICES, &document, state, edit_form(l10n, &document));
    let rows = Section::new(label(l10n, "rows")).table(l10n, &table, "", |_| None).files(&format!("{PRICES}/{id}"));
    let history = record::history(page, PriceDocument::KIND, id).await?;
    render(page, &document.name, PRICES, flash, vec![about, rows, history])
}

pub(super) async fn page(page: ViewerPage, id: Path<u32>, query: Query<Lenient<RecordPageQuery>>) -> HttpResult {
    render_one(&page, *id, &query.format, query.flash(&page.l10n)).await
}

pub(super) async fn submit(
    page: EditorPage,
    id: Path<u32>,
    FormBody(form): FormBody<Lenient<RecordForm>>,
) -> HttpResult {
    let id = *id;
    let l10n = &page.l10n;
    let outcome = match form.button {
        RecordButton::Save => {
            if id > 0 {
                let stored = page.get::<PriceDocument>(id).await.map_err(|error| refusal(l10n, error))?.record;
                if let Some(stale) = edit_form(l10n, &stored).stale(l10n, &form.pairs) {
                    return render_one(&page, id, "", stale).await;
                }
            }
            save_draft(&page, id, &form).await
        }
        _ => record::carry_out::<PriceDocument>(&page, PRICES, id, &form).await,
    };

    match outcome.map_err(|error| refusal(l10n, error)) {
        Ok(address) => Ok(redirect(&address)),
        Err(refusal) if id == 0 => {
            render_list(&page, &RecordListQuery::default(), Flash::refused(refusal, form.pairs)).await
        }
        Err(refusal) => render_one(&page, id, "", Flash::refused(refusal, form.pairs)).await,
    }
}

/// Returns the address to go to.
async fn save_draft(page: &EditorPage, id: u32, form: &RecordForm) -> Result<String, BookError> {
    let document = read(page, &page.l10n, id, form).await?;
    let id = page.put(&page.principal.name, document, PublishState::Draft).await?;
    Ok(format!("{PRICES}/{id}?done=save"))
}
