//! The form for adding, editing and removing one item.

use actix_web::web::Query;
use domain::ids::ItemCode;
use domain::item::{self, FIELDS, Item};
use domain::quantity::Unit;
use messages::v1::catalogue::ITEMS;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use web::address::escaped;
use web::body::Form;
use web::forms::{self, Field, Filled, Kind, choice};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangeCatalogue;
use web::sheet::seen_at;
use web::texts::Words;

use super::edit::{self, Edit};
use super::{Answer, Catalogue, catalogue, failed};
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::tax_classes::TaxClasses;
use crate::{browse, import, rules};

pub const PATH: &str = "/catalogue/edit";

/// The classes with their taxes. An item keeps a class that was removed until somebody chooses another.
fn class_choices(words: &Words, classes: &TaxClasses, stored: Option<&Item>) -> Kind {
    let mut choices = vec![choice("", words.say("item-tax-class-none"))];
    choices.extend(classes.all().iter().map(|class| choice(&class.id.0, catalogue::class_text(words, class))));
    let removed = stored.and_then(|item| item.tax_class.as_ref()).filter(|id| classes.by_id(id).is_none());
    choices.extend(removed.map(|id| choice(&id.0, catalogue::removed_class_text(words, id))));
    Kind::Choice(choices)
}

/// The class stands before the rate that it replaces. A shop without classes is not asked for one.
fn fields(words: &Words, is_new: bool, classes: &TaxClasses, stored: Option<&Item>) -> Vec<Field> {
    let has_classes = !classes.all().is_empty() || stored.is_some_and(|item| item.tax_class.is_some());
    let input = |field: &item::Field, name: &str| {
        let kind = match field.kind {
            item::Kind::Text | item::Kind::Vat | item::Kind::Hours | item::Kind::Weight => Kind::Text,
            item::Kind::Texts => Kind::Texts,
            item::Kind::Amount => Kind::Price,
            item::Kind::Amounts(_) => Kind::Amount,
            item::Kind::Whole(_) => Kind::Whole,
            item::Kind::Flag => Kind::Flag,
            item::Kind::TaxClass => class_choices(words, classes, stored),
            item::Kind::Unit => Kind::Choice(
                Unit::ALL.map(|unit| choice(unit.symbol(), words.say(&format!("item-unit-{unit}")))).into(),
            ),
        };
        let input = edit::field(words, "item", name, kind).fixed(name == "code" && !is_new);
        if field.needed && !(has_classes && field.kind == item::Kind::Vat) { input } else { input.optional() }
    };
    let class = FIELDS.iter().find(|field| field.kind == item::Kind::TaxClass).filter(|_| has_classes);
    let others = FIELDS.iter().filter(|field| field.kind != item::Kind::TaxClass);
    let shown = others.flat_map(|field| class.filter(|_| field.kind == item::Kind::Vat).into_iter().chain([field]));
    shown.flat_map(|field| field.columns().iter().map(|name| input(field, name))).collect()
}

fn to_form(item: &Item) -> Value {
    let mut form = serde_json::to_value(item).unwrap_or_default();
    if item.tax_class.is_some() {
        form["vat"] = Value::Null;
    }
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
    form.retain(|name, value| {
        !["vat", "tax_class"].contains(&name.as_str()) || value.as_str().is_some_and(|text| !text.is_empty())
    });
    match (form.contains_key("tax_class"), form.contains_key("vat")) {
        // The publisher gives an item the rate of its class.
        (true, false) => drop(form.insert("vat".to_owned(), "none".into())),
        (false, true) => (),
        (true, true) | (false, false) => return Err(words.say("item-tax-class-or-rate")),
    }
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

async fn draw(
    page: &Here,
    is_new: bool,
    filled: &Filled,
    refusal: Option<&Refusal>,
    to_confirm: Option<String>,
) -> Answer {
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let stored =
        if is_new { None } else { browse::item(&page.reader, forms::text(filled, "code")).await.map_err(failed)? };
    let words = &page.words;
    let title = if is_new { words.say("item-new") } else { forms::text(filled, "name").to_owned() };
    let body = Edit {
        words,
        refusal,
        to_confirm,
        note: String::new(),
        action: PATH.to_owned(),
        hidden: ("is_new", is_new.to_string()),
        fields: forms::draw(words, "item", &fields(words, is_new, &classes, stored.as_ref()), filled)?,
        may_change: true,
        remove: (!is_new).then(|| (words.say("item-remove"), words.say("item-remove-sure"))),
        back: (words.say("catalogue-back"), catalogue::PATH),
    };
    edit::answer(page, &title, catalogue::PATH, &body, refusal)
}

pub async fn page(page: Here, asked: Query<Asked>) -> Answer {
    let is_new = asked.code.is_empty();
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let filled = if is_new {
        let first_class = classes.all().first().map(|class| &class.id);
        forms::fill(
            &fields(&page.words, is_new, &classes, None),
            &json!({ "discountable": true, "tax_class": first_class }),
        )
    } else {
        let found = browse::item(&page.reader, &asked.code).await.map_err(failed)?;
        let item = found.ok_or_else(|| Refusal::not_found(page.say("item-unknown")))?;
        edit::opened(&fields(&page.words, is_new, &classes, Some(&item)), &to_form(&item))
    };
    draw(&page, is_new, &filled, None, None).await
}

/// The question about a price that is probably mistyped.
fn price_question(words: &Words, old: Option<&Item>, new: &Item) -> Option<String> {
    // An open price is entered at the till, so the catalogue's may well be zero.
    let is_free = |item: &Item| item.price.is_zero() && item.open_price.is_none();
    let price = ("new", words.money(new.price).into());
    if new.price.is_zero() {
        return (is_free(new) && !old.is_some_and(is_free)).then(|| words.with("edit-price-zero", [price]));
    }
    let old = old.filter(|old| rules::price_jumps(old.price, new.price))?;
    Some(words.with("edit-price-jump", [("old", words.money(old.price).into()), price]))
}

async fn change(page: &Here, sent: &mut Filled) -> Answer {
    let (words, is_new) = (&page.words, edit::is_new(sent));
    let code = ItemCode(forms::text(sent, "code").to_owned());
    let version = RowVersion::read(&page.reader, ITEMS, &code.0).await.map_err(failed)?;
    let stored = browse::item(&page.reader, &code.0).await.map_err(failed)?;
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let fields = fields(words, is_new, &classes, stored.as_ref());
    if is_new && stored.is_some() {
        return Err(Refusal::against_rules(words.with("item-there-already", [("code", code.0.into())])));
    }
    edit::require_fresh(words, &fields, stored.as_ref().map(to_form).as_ref(), sent)?;
    if edit::removes(sent) {
        page.change.edit(words, &page.visitor, Some(version), RowEdit::RemoveItem(code)).await?;
        return Ok(seen_at(catalogue::PATH));
    }
    let read = forms::read(words, &fields, sent);
    let item = read.and_then(|form| from_form(words, form)).map_err(Refusal::against_rules)?;
    // Nobody is asked to confirm what would then be refused.
    rules::refuse_item(&item).map_err(|invalid| Refusal::against_rules(invalid.said(words)))?;
    let price = item.price.to_string();
    if forms::text(sent, "confirmed_price") != price
        && let Some(question) = price_question(words, stored.as_ref(), &item)
    {
        return draw(page, is_new, sent, Some(&Refusal::conflict(question)), Some(price)).await;
    }
    page.change.edit(words, &page.visitor, Some(version), RowEdit::PutItem(Box::new(item))).await?;
    Ok(seen_at(&format!("{}/items/{}", catalogue::PATH, escaped(&code.0))))
}

pub async fn save(page: Here, Form(mut sent): Form<Filled>) -> Answer {
    match change(&page, &mut sent).await {
        Ok(answer) => Ok(answer),
        Err(refusal) => draw(&page, edit::is_new(&sent), &sent, Some(&refusal), None).await,
    }
}
