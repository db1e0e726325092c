//! The list of documents, and new ones: from the page, or whole from a program.

use chrono::NaiveDate;
use domain::mistake;
use domain::stock::document::{Document, Kind as Of, State};
use domain::word::word_of;
use serde_json::json;
use strum::VariantArray;
use web::forms::{Form, Kind, button, choice};
use web::report::Rows;
use web::rights::Right;
use web::sheet::{ROWS_SHOWN, Section};

use super::visit::{FILE_ROWS_MAX, Reply, Visit, address};
use super::{Answer, DOCUMENT, DOCUMENTS};
use crate::reports::number;
use crate::rows::{self, values};
use crate::{Error, setup};

pub(super) fn address_of(id: i64, done: &str) -> String {
    address(DOCUMENT, &[("id", &id.to_string()), ("done", done)])
}

/// The variant with this word.
pub(super) fn named<T: VariantArray + serde::Serialize + Copy>(word: &str) -> Option<T> {
    T::VARIANTS.iter().copied().find(|it| word_of(it) == word)
}

type Listed = (i64, String, String, i64, String, NaiveDate, String, String, bool, i64, i64);

async fn listed(visit: &Visit, store: &str) -> Result<Vec<Listed>, Error> {
    let (mut filter, mut values) = ("id < ?".to_owned(), values![visit.given("before").parse().unwrap_or(i64::MAX)]);
    if let Some(stores) = visit.scope(store) {
        // A transfer also concerns the store that it goes to.
        let list = vec!["?"; stores.len()].join(",");
        filter +=
            &format!(" AND (store IN ({list}) OR (party IN ({list}) AND kind = 'transfer' AND state = 'posted'))");
        values.extend(stores.iter().chain(&stores).map(Into::into));
    }
    for column in ["kind", "state"].into_iter().filter(|column| !["", "open"].contains(&visit.given(column))) {
        filter += &format!(" AND {column} = ?");
        values.push(visit.given(column).into());
    }
    filter += match visit.given("state") {
        "" => " AND state <> 'deleted'",
        "open" => " AND is_open",
        _ => "",
    };
    let limit = if visit.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN };
    let text = format!(
        "SELECT id, store, kind, number, state, day, party, reference, is_open, lines, amount FROM stock_document \
         WHERE {filter} ORDER BY id DESC LIMIT {limit}"
    );
    Ok(rows::all(visit.db(), &text, values).await?)
}

pub(super) async fn page(visit: &Visit) -> Answer {
    let (stores, suppliers) = (visit.stores().await?, setup::suppliers(visit.db()).await?);
    let store = visit.store(&stores)?;
    let found = listed(visit, store).await?;
    let has_supplier = |it: &Listed| named::<Of>(&it.2).is_some_and(Of::has_supplier);
    let party = |it: &Listed| {
        if matches!(named(&it.2), Some(Of::Transfer | Of::Arrival)) && !visit.wants_file() {
            return visit.store_name(&it.6);
        }
        suppliers.get(&it.6).filter(|_| has_supplier(it)).map_or(it.6.clone(), |known| known.name.clone())
    };
    let rows = Rows::new(&found).word("kind", |it| &it.2);
    let rows = rows.text("number", |it| if it.3 == 0 { it.1.clone() } else { format!("{}-{}", it.1, it.3) });
    let rows = rows.text("day", |it| it.5).text("party", |it| party(it)).text("reference", |it| &it.7);
    let rows = rows.word("state", |it| if it.8 { "open" } else { &it.4 }).count("lines", |it| it.9);
    let table = rows.money("amount", |it| Some(it.10).filter(|_| has_supplier(it))).table();
    if visit.wants_file() {
        return visit.file("documents", table).await;
    }
    let mut list = visit.table(visit.say("tab-documents"), &table, |row| Some(address_of(found[row].0, "")));
    let any = |mut choices: Vec<_>| {
        choices.insert(0, choice("", visit.say("any")));
        Kind::Choice(choices)
    };
    let mut fields = Vec::from_iter(visit.store_field(&stores, store, true));
    fields.push(visit.filter("kind", any(visit.word_choices(Of::VARIANTS.iter().map(word_of)))));
    fields.push(visit.filter("state", any(visit.word_choices(State::VARIANTS.iter().map(word_of).chain(["open"])))));
    list.filter = Some(Form::get(DOCUMENTS, fields, visit.say("show")));
    let last = found.last().filter(|_| found.len() == ROWS_SHOWN);
    list.links.extend(last.map(|last| (visit.say("next-page"), visit.here_with("before", &last.0.to_string()))));
    let mut new = Section::new(visit.say("new-document"));
    let kinds = visit.word_choices(Of::VARIANTS.iter().filter(|kind| **kind != Of::Arrival).map(word_of));
    let fields = [visit.filter("new", Kind::Choice(kinds))]
        .into_iter()
        .chain(visit.store_field(&stores, store, false))
        .collect();
    new.forms.push(Form::post("", visit.here(), vec![button("create", visit.say("create"))]).fields(fields));
    let new = visit.visitor.may(Right::KeepStock).then_some(new);
    visit.draw(visit.say("menu-stock"), DOCUMENTS, new.into_iter().chain([list.files(&visit.here())]).collect())
}

pub(super) async fn create(visit: &Visit) -> Answer {
    let stores = visit.stores().await?;
    let store = stores
        .get(visit.sent("store"))
        .or(stores.first().filter(|_| stores.len() == 1 && visit.sent("store").is_empty()));
    let store = store.ok_or_else(|| mistake!("store", "bad-store", given = sheets::excerpt(visit.sent("store"))))?;
    let kind =
        named(visit.sent("new")).filter(|kind| *kind != Of::Arrival).ok_or_else(|| mistake!("new", "bad-empty"))?;
    let draft = visit.stock().save(&visit.visitor.name, Document::new(kind, store)).await?;
    Ok(Reply::Go(address_of(draft.id, "")))
}

/// Takes a new document as JSON. It is posted if its `state` says so.
pub(super) async fn enter(visit: &Visit) -> Answer {
    let read = serde_json::from_slice::<Document>(&visit.take_body());
    let document = Document { id: 0, version: 0, ..read.map_err(|error| mistake!("", "bad-json", why = error))? };
    if !visit.stores().await?.contains(&document.store) {
        return Err(mistake!("store", "bad-store", given = sheets::excerpt(&document.store)).into());
    }
    let (stock, who) = (visit.stock(), &visit.visitor.name);
    for id in [document.basis, document.replaces].into_iter().filter(|id| *id != 0) {
        super::document::visible(visit, id).await?;
    }
    let document = if document.state == State::Posted {
        stock.enter(who, document).await?
    } else {
        stock.save(who, document).await?
    };
    Ok(Reply::json(&json!({ "id": document.id, "number": number(&document), "state": document.state })))
}
