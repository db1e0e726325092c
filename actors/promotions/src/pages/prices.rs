//! The list of price documents, and the page of one. Rows are typed or pasted from a spreadsheet.

use std::collections::BTreeMap;

use actix_web::web::{Path, Query};
use domain::item::Item;
use domain::money::{Money, Price};
use domain::prices::{Pack, PriceDocument, PriceKind, PriceRow, ROWS_MAX, changed_by, with_ending};
use domain::validation::{Mistake, check_count};
use domain::word::word_of;
use domain::{mistake, require};
use messages::v1::catalogue::ITEMS;
use serde_json::json;
use strum::VariantArray;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::{Rows, export};
use web::rights::Right;
use web::sheet::{Section, Told, seen_at};
use web::texts::Words;

use super::editor::field;
use super::{Answer, Editor, PRICES, Viewer, draw, goods, label, record, refusal, typed};
use crate::book::{Book, BookError, Record, State};
use crate::catalogue::{self, Meant};

/// In minor units.
const ENDINGS: [i64; 7] = [0, 90, 99, 900, 990, 999, 9_900];

fn kind_text(words: &Words, kind: PriceKind) -> String {
    words.say(&format!("prices-{}", word_of(&kind)))
}

fn form(words: &Words, title: String, id: u32) -> Form {
    let kinds = PriceKind::VARIANTS.iter().map(|kind| choice(word_of(kind), kind_text(words, *kind))).collect();
    let endings = ENDINGS
        .map(Money::from_minor)
        .map(|it| choice(it.to_string(), format!("…{}", words.money(it).trim_start_matches('0'))));
    let endings = [choice("", words.say("none"))].into_iter().chain(endings).collect();
    let own = [
        Field::new("name", label(words, "name"), Kind::Text),
        field(words, "price_kind", Kind::Choice(kinds)),
        field(words, "rows", Kind::Area),
        field(words, "ending", Kind::Choice(endings)),
    ];
    let form = Form::post(title, format!("{PRICES}/{id}"), vec![button("save", words.say("save-draft"))]);
    form.fields(own.into_iter().chain(record::period_fields(words)).collect())
}

fn editing(words: &Words, document: &PriceDocument) -> Form {
    let row = |row: &PriceRow| match &row.pack {
        Some(pack) => format!("{}; {}; {}", pack.barcode, row.price, pack.pieces),
        None => format!("{}; {}", row.item, row.price),
    };
    let rows = document.rows.iter().map(row).collect::<Vec<_>>().join("\n");
    let mut values = json!({ "name": document.name, "price_kind": document.kind, "rows": rows });
    record::period_values(&mut values, document.from, document.until, &document.stores);
    form(words, words.say("edit"), document.id).editing(&values)
}

/// The rows that one typed line stands for: one item, or all of a group.
fn rows_of(words: &Words, cells: &[&str], meant: Meant, ending: Option<Money>) -> Result<Vec<PriceRow>, Mistake> {
    let (name, line) = (cells[0], cells.join("; "));
    let given = *cells.get(1).filter(|_| cells.len() <= 3).ok_or_else(|| mistake!("rows", "bad-row", given = line))?;
    let items = if meant.items.is_empty() || goods::group_in(name).is_some() { meant.members } else { meant.items };
    require!(!items.is_empty(), "rows", "bad-item", given = name);
    let pieces = typed::whole("rows", cells.get(2).copied().unwrap_or_default())?;
    let row = |item: Item| {
        let price = match given.strip_suffix('%') {
            Some(percent) => changed_by(item.price, typed::decimal(words, "rows", &percent.replace('−', "-"))?)
                .ok_or_else(|| mistake!("rows", "bad-number", given = given))?
                .into(),
            None if item.three_decimals => typed::decimal::<Price>(words, "rows", given)?,
            None => typed::money("rows", given)?.into(),
        };
        domain::validation::check_amount("rows", price.rounded(), domain::limits::AMOUNT_MAX)?;
        let price = ending.map_or(price, |ending| with_ending(price.rounded(), ending).into());
        require!(pieces.is_none() || item.barcodes.iter().any(|own| own == name), "rows", "bad-pack", given = name);
        Ok(PriceRow { item: item.code, price, pack: pieces.map(|pieces| Pack { barcode: name.to_owned(), pieces }) })
    };
    items.into_iter().map(row).collect()
}

async fn read(book: &Book, words: &Words, id: u32, sent: &Filled) -> Result<PriceDocument, BookError> {
    let cells = |line| typed::list(line, &[';', '\t']).collect::<Vec<&str>>();
    let lines: Vec<Vec<&str>> = text(sent, "rows").lines().map(cells).filter(|cells| !cells.is_empty()).collect();
    check_count("rows", lines.len().saturating_sub(1), ROWS_MAX)?;
    let names: Vec<&str> = lines.iter().map(|cells| cells[0]).filter(|name| goods::group_in(name).is_none()).collect();
    let groups: Vec<&str> = lines.iter().filter_map(|cells| goods::group_in(cells[0])).collect();
    let known = catalogue::look_up(&book.database.reader, &names, &groups).await?;
    let ending = text(sent, "ending").parse::<Money>().ok().filter(|ending| ENDINGS.contains(&ending.minor()));
    let mut rows = Vec::new();
    for (nth, cells) in lines.iter().enumerate() {
        let found =
            goods::group_in(cells[0]).map_or_else(|| known.meant(cells[0], false), |group| known.meant(group, true));
        let has_no_price = cells.get(1).is_some_and(|price| !price.contains(|it: char| it.is_ascii_digit()));
        // The heading of a spreadsheet.
        if nth == 0 && has_no_price && found.items.is_empty() && found.members.is_empty() {
            continue;
        }
        rows.extend(rows_of(words, cells, found, ending)?);
        check_count("rows", rows.len(), ROWS_MAX)?;
    }
    let (from, until, stores) = record::read_period(book, sent).await?;
    let kind = serde_json::from_value(text(sent, "price_kind").into()).unwrap_or_default();
    Ok(PriceDocument { id, name: text(sent, "name").to_owned(), kind, from, until, stores, rows })
}

async fn draw_list(page: &Page<impl Sized, Book>, query: &Filled, told: Told) -> Answer {
    let words = &page.words;
    let mut all = record::list::<PriceDocument>(page, PRICES, words.say("tab-prices"), query)
        .await?
        .note(words.say("prices-note"));
    all.forms.extend(page.may(Right::ChangeCatalogue).then(|| form(words, words.say("new-prices"), 0)));
    draw(page, &words.say("tab-prices"), PRICES, told, vec![all])
}

pub(super) async fn list(page: Viewer, query: Query<Filled>) -> Answer {
    draw_list(&page, &query, Told::default()).await
}

async fn draw_one(page: &Page<impl Sized, Book>, id: u32, format: &str, told: Told) -> Answer {
    let words = &page.words;
    let (document, state) =
        record::visible::<PriceDocument>(page, id).await?.ok_or_else(|| Refusal::other_stores(&page.visitor))?;
    let codes = document.rows.iter().map(|row| row.item.0.as_str());
    let items: BTreeMap<String, Item> =
        catalogue::by_keys(&page.database.reader, ITEMS, codes).await.map_err(Refusal::failed)?;
    let item = |row: &PriceRow| items.get(&row.item.0);
    let table = Rows::new(&document.rows)
        .text("code", |row| &row.item)
        .text("name", |row| item(row).map_or("", |item| &item.name))
        .text("pack", |row| row.pack.as_ref().map(|it| format!("{} × {}", it.barcode, it.pieces)).unwrap_or_default())
        .money("catalogue", |row| item(row).map(|item| item.price.rounded().minor()))
        .column(web::report::Column::money("price"), |row| match row.price.exact() {
            Some(price) => web::report::Cell::Money(price),
            None => web::report::Cell::Text(row.price.to_string()),
        })
        .table();
    if !format.is_empty() {
        return export::answer_beside("prices", format.to_owned(), table).await;
    }
    let mut about = Section::new(kind_text(words, document.kind));
    about.facts = record::facts(page, &document, state, &document.stores);
    about.forms = record::forms(page, PRICES, &document, state, editing(words, &document));
    let rows = Section::new(label(words, "rows")).table(words, &table, "", |_| None).files(&format!("{PRICES}/{id}"));
    draw(page, &document.name, PRICES, told, vec![about, rows, record::history(page, PriceDocument::KIND, id).await?])
}

pub(super) async fn page(page: Viewer, id: Path<u32>, query: Query<Filled>) -> Answer {
    draw_one(&page, *id, text(&query, "format"), record::told(&page.words, &query)).await
}

pub(super) async fn act(page: Editor, id: Path<u32>, Sent(sent): Sent<Filled>) -> Answer {
    let (id, words) = (*id, &page.words);
    let done = match text(&sent, ACTION) {
        "save" => {
            if id > 0 {
                let (known, _) = page.get::<PriceDocument>(id).await.map_err(|error| refusal(words, error))?;
                if let Some(stale) = editing(words, &known).stale(words, &sent) {
                    return draw_one(&page, id, "", stale).await;
                }
            }
            let saved =
                async { page.put(&page.visitor.name, read(&page, words, id, &sent).await?, State::Draft).await };
            saved.await.map(|id| format!("{PRICES}/{id}?done=save")).map_err(|error| refusal(words, error))
        }
        _ => record::act::<PriceDocument>(&page, PRICES, id, &sent).await,
    };
    match done {
        Ok(address) => Ok(seen_at(&address)),
        Err(refusal) if id == 0 => draw_list(&page, &Filled::new(), Told::refused(refusal, sent)).await,
        Err(refusal) => draw_one(&page, id, "", Told::refused(refusal, sent)).await,
    }
}
