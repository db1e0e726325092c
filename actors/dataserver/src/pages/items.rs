//! The form for adding, editing and removing one item.

use actix_web::web::{Form, Query};
use domain::ids::ItemCode;
use domain::item::{self, FIELDS, Item};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use web::address::escaped;
use web::forms::{self, ACTION, Field, Filled, Kind, choice};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangeCatalogue;
use web::sheet::seen_at;
use web::texts::Words;

use super::changes::answered;
use super::edit::{self, Edit};
use super::{Answer, Catalogue, catalogue, failed};
use crate::requests::{PutItems, RemoveItems};
use crate::{browse, import};

pub const PATH: &str = "/catalogue/edit";

fn fields(words: &Words, is_new: bool) -> Vec<Field> {
    let input = |field: &item::Field, name: &str| {
        let kind = match field.kind {
            item::Kind::Text | item::Kind::Vat | item::Kind::Hours | item::Kind::Weight => Kind::Text,
            item::Kind::Texts => Kind::Texts,
            item::Kind::Amount | item::Kind::Amounts(_) => Kind::Amount,
            item::Kind::Whole(_) => Kind::Whole,
            item::Kind::Flag => Kind::Flag,
            item::Kind::Unit => Kind::Choice(vec![
                choice("pc", words.say("item-unit-piece")),
                choice("kg", words.say("item-unit-kilogram")),
            ]),
        };
        let input = edit::field(words, "item", name, kind).fixed(name == "code" && !is_new);
        if field.needed { input } else { input.optional() }
    };
    FIELDS.iter().flat_map(|field| field.columns().iter().map(|name| input(field, name))).collect()
}

fn to_form(item: &Item) -> Value {
    let mut form = serde_json::to_value(item).unwrap_or_default();
    for field in FIELDS {
        if let item::Kind::Amounts(names) = field.kind
            && let Value::Array(ends) = form[field.name].take()
        {
            names.into_iter().zip(ends).for_each(|(name, end)| form[name] = end);
        }
    }
    form
}

fn from_form(words: &Words, mut form: Map<String, Value>) -> Result<Item, String> {
    let unusable = |why: String| words.with("item-unusable", [("why", why.into())]);
    for field in FIELDS {
        match field.kind {
            item::Kind::Amounts(names) => {
                let ends = names.map(|name| form.remove(name).unwrap_or_default());
                let value = match ends.iter().filter(|end| !end.is_null()).count() {
                    0 => Value::Null,
                    1 => return Err(words.say("item-half-a-range")),
                    _ => json!(ends),
                };
                form.insert(field.name.to_owned(), value);
            }
            item::Kind::Weight | item::Kind::Vat | item::Kind::Hours => {
                if let Some(Value::String(text)) = form.get(field.name) {
                    let value = import::read(field.kind, text, true);
                    form[field.name] = value.map_err(|mistake| unusable(forms::explain(words, &mistake)))?;
                }
            }
            _ => (),
        }
    }
    serde_json::from_value(Value::Object(form)).map_err(|error| unusable(error.to_string()))
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Asked {
    code: String,
}

type Here = Page<ChangeCatalogue, Catalogue>;

fn draw(page: &Here, is_new: bool, filled: &Filled, refusal: Option<&Refusal>) -> Answer {
    let words = &page.words;
    let title = if is_new { words.say("item-new") } else { forms::text(filled, "name").to_owned() };
    let body = Edit {
        words,
        refusal,
        note: String::new(),
        action: PATH.to_owned(),
        hidden: ("is_new", is_new.to_string()),
        fields: forms::draw(words, "item", &fields(words, is_new), filled)?,
        may_change: true,
        remove: (!is_new).then(|| (words.say("item-remove"), words.say("item-remove-sure"))),
        back: (words.say("catalogue-back"), catalogue::PATH),
    };
    edit::answer(page, &title, catalogue::PATH, &body, refusal)
}

pub async fn page(page: Here, asked: Query<Asked>) -> Answer {
    let is_new = asked.code.is_empty();
    let item = if is_new {
        json!({ "discountable": true })
    } else {
        let found = browse::item(&page.reader, &asked.code).await.map_err(failed)?;
        to_form(&found.ok_or_else(|| Refusal::not_found(page.say("item-unknown")))?)
    };
    draw(&page, is_new, &forms::fill(&fields(&page.words, is_new), &item), None)
}

/// Returns the URL to redirect to.
async fn change(page: &Here, filled: &Filled, is_new: bool) -> Result<String, Refusal> {
    let (words, code) = (&page.words, ItemCode(forms::text(filled, "code").to_owned()));
    if forms::text(filled, ACTION) == "remove" {
        answered(words, page.change.remove_items.ask(RemoveItems { codes: vec![code] }).await)?;
        return Ok(catalogue::PATH.to_owned());
    }
    if is_new && browse::item(&page.reader, &code.0).await.map_err(failed)?.is_some() {
        return Err(Refusal::against_rules(words.with("item-there-already", [("code", code.0.into())])));
    }
    let read = forms::read(words, &fields(words, is_new), filled);
    let item = read.and_then(|form| from_form(words, form)).map_err(Refusal::against_rules)?;
    answered(words, page.change.put_items.ask(PutItems { items: vec![item] }).await)?;
    Ok(format!("{}/items/{}", catalogue::PATH, escaped(&code.0)))
}

pub async fn save(page: Here, form: Form<Filled>) -> Answer {
    let is_new = forms::text(&form, "is_new") == "true";
    match change(&page, &form, is_new).await {
        Ok(there) => Ok(seen_at(&there)),
        Err(refusal) => draw(&page, is_new, &form, Some(&refusal)),
    }
}
