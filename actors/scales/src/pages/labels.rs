//! Shelf label pages: the outdated labels, a sheet to print, and confirming that they were put up.

mod sheet_svg;

use actix_web::HttpResponse;
use actix_web::http::header;
use actix_web::web::Query;
use askama::Template;
use domain::ids::ItemCode;
use messages::codec::from_body;
use messages::v1::catalogue::{ITEMS, Item};
use migrations::entity::dataset_row;
use sea_orm::EntityTrait;
use serde::Deserialize;
use web::address::escaped;
use web::body::Form;
use web::forms::{self, Filled};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::OperateScales;
use web::sheet::{Sheet, Told, seen_at};
use web::table::{Cell, TableOf};
use web::texts::Words;

use super::{Shelves, busy, part};
use crate::requests::{HangLabels, LabelsChangedSince, OutdatedLabels};

pub const PATH: &str = "/labels";
pub const TITLE: &str = "labels-menu";

/// Three columns by eight rows.
const SHEET_LABELS: usize = 24;
/// Most outdated labels that the first page lists.
const ROWS_MAX: usize = 200;

type Labels = Page<OperateScales, Shelves>;

/// The items with these codes, skipping any that are not in the store's catalogue.
async fn items(page: &Labels, codes: &[ItemCode]) -> Result<Vec<Item>, Refusal> {
    let mut items = Vec::with_capacity(codes.len());
    for ItemCode(code) in codes {
        let row = dataset_row::Entity::find_by_id((ITEMS.to_owned(), code.clone())).one(&page.reader).await;
        if let Some(row) = row.map_err(Refusal::failed)?.filter(|row| !row.deleted) {
            items.push(from_body(&row.body).map_err(Refusal::failed)?);
        }
    }
    items.iter_mut().for_each(|item| (page.put_price_on)(item));
    Ok(items)
}

/// The next items that need a new label, and the catalogue version they were read at.
async fn outdated(page: &Labels, limit: usize) -> Result<(Vec<Item>, u64), Refusal> {
    let version = page.scales.goods.borrow().version;
    let asked = OutdatedLabels { after: String::new(), limit: limit as u64 };
    let codes = page.scales.outdated_labels.ask(asked).await.map_err(busy(&page.words))?.map_err(Refusal::failed)?;
    Ok((items(page, &codes).await?, version))
}

#[derive(Debug, Default, Deserialize)]
pub struct Done {
    #[serde(default)]
    hung: bool,
}

pub async fn page(page: Labels, query: Query<Done>) -> Result<HttpResponse, Refusal> {
    draw(&page, Told::done(query.hung.then(|| page.say("labels-hung")))).await
}

async fn draw(page: &Labels, told: Told) -> Result<HttpResponse, Refusal> {
    let (items, _) = outdated(page, ROWS_MAX).await?;
    let (words, labels) = (&page.words, page.shop.borrow().coherence.labels);
    let before = |item: &Item| item.past_prices.first().map(|past| words.money(past.price));
    let table = TableOf::new(words.say("labels-caption"), &items)
        .text(words.say("column-item"), |item| item.code.0.clone())
        .text(words.say("column-name"), |item| Cell::text(item.name.as_str()).tone("wide"))
        .number(words.say("column-price-before"), |item| before(item).unwrap_or_default())
        .number(words.say("column-price-now"), |item| words.money(item.price))
        .or(words.say("labels-none"));
    // The shop's count may be a second old, so it is used only when the list is cut.
    let left =
        if items.len() < ROWS_MAX { items.len() as u64 } else { (labels.of - labels.right).max(ROWS_MAX as u64) };
    let mut note = format!("{} {}", words.with("labels-left", [("n", left.into())]), words.say("labels-note"));
    if items.len() == ROWS_MAX {
        note = format!("{note} {}", words.say("labels-more"));
    }
    let next = vec![(words.say("labels-next"), format!("{PATH}/next"))];
    page.draw_sheet(
        &page.say(TITLE),
        PATH,
        &Sheet { told, sections: vec![part(table, next).note(note)], ..Sheet::default() },
    )
}

/// The items and catalogue version of a sheet. They are in the URL, so a reload shows the same sheet, and a label that
/// changed in the meantime is not marked as replaced.
struct Drawn {
    version: u64,
    codes: Vec<ItemCode>,
}

impl Drawn {
    fn read(words: &Words, fields: &Filled) -> Result<Drawn, Refusal> {
        let version = forms::text(fields, "version").parse();
        let version = version.map_err(|_| Refusal::bad_request(words.say("sheet-unversioned")))?;
        let codes = fields.iter().filter(|(name, _)| name == "code").take(SHEET_LABELS);
        Ok(Drawn { version, codes: codes.map(|(_, code)| ItemCode(code.clone())).collect() })
    }

    fn address(&self) -> String {
        let codes = self.codes.iter().map(|code| format!("&code={}", escaped(&code.0)));
        format!("?version={}{}", self.version, codes.collect::<String>())
    }
}

#[derive(Template)]
#[template(path = "label_sheet.html")]
struct Body<'a> {
    words: &'a Words,
    drawn: Drawn,
    refusal: Option<String>,
}

impl Body<'_> {
    /// The URL of the SVG.
    fn address(&self) -> String {
        format!("{PATH}/sheet.svg{}", self.drawn.address())
    }

    fn picture(&self) -> String {
        self.words.with("sheet-picture", [("n", self.drawn.codes.len().into())])
    }
}

/// The next sheet of labels, to be printed by the browser.
pub async fn next_sheet(page: Labels) -> Result<HttpResponse, Refusal> {
    let (items, version) = outdated(&page, SHEET_LABELS).await?;
    let drawn = Drawn { version, codes: items.into_iter().map(|item| item.code).collect() };
    Ok(seen_at(&format!("{PATH}/sheet{}", drawn.address())))
}

pub async fn sheet(page: Labels, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    let drawn = Drawn::read(&page.words, &query)?;
    page.draw(&page.say("sheet-title"), PATH, &Body { words: &page.words, drawn, refusal: None })
}

pub async fn sheet_picture(page: Labels, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    let words = &page.words;
    let drawn = Drawn::read(words, &query)?;
    let items = items(&page, &drawn.codes).await?;
    let asked = LabelsChangedSince { items: drawn.codes, version: drawn.version };
    if page.scales.changed_labels.ask(asked).await.map_err(busy(words))?.map_err(Refusal::failed)? {
        return Err(Refusal::against_rules(words.say("sheet-changed")));
    }
    let picture = sheet_svg::draw(&page.site.directory().profile(&page.store), &items, page.clock.now().date_naive());
    Ok(HttpResponse::Ok().insert_header((header::CONTENT_TYPE, "image/svg+xml")).body(picture))
}

/// Confirm that these labels are on the shelves.
pub async fn hang(page: Labels, form: Form<Filled>) -> Result<HttpResponse, Refusal> {
    let (words, drawn) = (&page.words, Drawn::read(&page.words, &form)?);
    match mark_replaced(&page, &drawn).await {
        Ok(false) => Ok(seen_at(&format!("{PATH}?hung=true"))),
        Ok(true) => draw(&page, Told::refused(Refusal::conflict(words.say("labels-changed")), Filled::new())).await,
        Err(refusal) => {
            let body = Body { words, drawn, refusal: Some(refusal.said(words)) };
            page.draw_refused(&page.say("sheet-title"), PATH, &body, &refusal)
        }
    }
}

/// Returns whether some labels have changed since the sheet was drawn; those stay outdated.
async fn mark_replaced(page: &Labels, drawn: &Drawn) -> Result<bool, Refusal> {
    let (items, version) = (drawn.codes.clone(), drawn.version);
    let hung = page.scales.hang_labels.ask(HangLabels { items: items.clone(), version }).await;
    hung.map_err(busy(&page.words))?.map_err(Refusal::failed)?;
    let changed = page.scales.changed_labels.ask(LabelsChangedSince { items, version }).await;
    changed.map_err(busy(&page.words))?.map_err(Refusal::failed)
}
