//! Pages of till operators, with their cards, PINs, roles and stores.

use actix_web::web::Query;
use askama::Template;
use domain::ids::{OperatorNumber, StoreId};
use domain::word::word_of;
use messages::v1::business::Directory;
use messages::v1::catalogue::{Operator, Role};
use serde::Deserialize;
use serde_json::{Value, json};
use web::address::escaped;
use web::body::Form;
use web::forms::{self, Field, Filled, Kind, stale};
use web::places::{store_choices, store_names};
use web::refusal::Refusal;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::edit::{self, Edit};
use super::staff::{self, Manager};
use super::till_settings::sections::ROLES;
use super::{Answer, failed, imports};
use crate::browse;
use crate::publisher::edits::RowEdit;
use crate::requests::NewOperator;

pub const PATH: &str = "/tills/people";
pub const PERSON: &str = "/tills/people/person";
const ROWS_SHOWN: usize = 100;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Asked {
    after: String,
    number: String,
    saved: bool,
}

pub async fn page(page: Manager, asked: Query<Asked>) -> Answer {
    let words = &page.words;
    let (people, next) = staff::list(&page, &asked.after, ROWS_SHOWN).await?;
    let mut section = Section::new(words.say("people-title"));
    section.table = Some(table(words, &page.site.directory(), &people));
    section.links.push((words.say("person-add"), PERSON.to_owned()));
    if page.visitor.stores.is_all() {
        section.links.push((words.say("import-file"), imports::PEOPLE.to_owned()));
    }
    if let Some(last) = next {
        section.links.push((words.say("next-page"), format!("{PATH}?after={}", escaped(&last))));
    }
    section.links.push((words.say("people-roles"), "/tills/settings/roles".to_owned()));
    let told = Told::done(asked.saved.then(|| words.say("saved")));
    page.draw_sheet(&words.say("people-menu"), PATH, &Sheet { told, sections: vec![section], ..Sheet::default() })
}

fn table(words: &Words, directory: &Directory, people: &[Operator]) -> Table {
    let link = |number: &str| Cell::link(number, format!("{PERSON}?number={}", escaped(number)));
    TableOf::new(words.say("people-title"), people)
        .text(words.say("person-number"), |person| link(&person.number.0))
        .text(words.say("person-name"), |person| Cell::text(&person.name).tone("wide"))
        .text(words.say("person-role"), |person| words.word(word_of(&person.role)))
        .text(words.say("person-stores"), |person| match person.stores.as_slice() {
            [] => Cell::text(words.say("person-stores-all")).tone("quiet"),
            stores => Cell::text(store_names(directory, stores.iter().map(StoreId::as_str))).tone("wide"),
        })
        .text(words.say("person-card"), |person| match person.card_hash {
            Some(_) => Cell::text(words.say("yes")),
            None => Cell::text(words.say("no")).tone("quiet"),
        })
        .or(words.say("people-none"))
}

fn fields(page: &Manager, is_new: bool, filled: &Filled) -> Vec<Field> {
    let (words, own) = (&page.words, &page.visitor.stores);
    let field = |name, kind| edit::field(words, "person", name, kind);
    let roles = edit::choices(words, ROLES.map(|(_, name)| name));
    // A store that has no record yet is offered too, if the operator or the visitor has it.
    let checked: Vec<&str> = forms::texts(filled, "stores").collect();
    let directory = page.site.directory();
    let codes = directory.store_codes().chain(checked.iter().copied()).chain(own.0.iter().map(StoreId::as_str));
    let stores = field("stores", Kind::Words(store_choices(&directory, codes.filter(|code| own.has(code)), &checked)));
    vec![
        field("number", Kind::Text).fixed(!is_new),
        field("name", Kind::Text),
        field("role", Kind::Choice(roles)),
        if own.is_all() { stores.help(words.say("person-stores-none-is-all")) } else { stores },
    ]
}

fn to_form(operator: &Operator) -> Value {
    json!({ "number": operator.number, "name": operator.name, "role": operator.role, "stores": operator.stores })
}

/// The ordinary fields, plus masked inputs for the PIN and the card, which are never sent back.
#[derive(Template)]
#[template(path = "till_person.html")]
struct Person<'a> {
    words: &'a Words,
    fields: String,
    is_new: bool,
    has_card: bool,
    drops_card: bool,
    /// The refused form had a PIN or a card.
    had_secrets: bool,
}

fn draw(page: &Manager, is_new: bool, has_card: bool, filled: &Filled, refusal: Option<&Refusal>) -> Answer {
    let words = &page.words;
    let title = if is_new { words.say("person-new") } else { forms::text(filled, "name").to_owned() };
    let fields = forms::draw(words, "person", &fields(page, is_new, filled), filled)?;
    let has = |name| !forms::text(filled, name).is_empty();
    let fields =
        Person { words, fields, is_new, has_card, drops_card: has("no_card"), had_secrets: has("pin") || has("card") }
            .render();
    let body = Edit {
        words,
        refusal,
        to_confirm: None,
        note: String::new(),
        action: PERSON.to_owned(),
        hidden: ("is_new", is_new.to_string()),
        fields: fields.map_err(|error| Refusal::failed(error.to_string()))?,
        may_change: true,
        remove: (!is_new).then(|| (words.say("person-remove"), words.say("person-remove-sure"))),
        back: (words.say("people-all"), PATH),
    };
    edit::answer(page, &title, PATH, &body, refusal)
}

pub async fn person(page: Manager, asked: Query<Asked>) -> Answer {
    let fields = fields(&page, asked.number.is_empty(), &Filled::new());
    if asked.number.is_empty() {
        return draw(&page, true, false, &forms::fill(&fields, &json!({ "stores": page.visitor.stores.0 })), None);
    }
    let (found, _) = staff::find(&page, &asked.number).await?;
    let found = found.ok_or_else(|| Refusal::not_found(page.say("person-unknown")))?;
    draw(&page, false, found.card_hash.is_some(), &edit::opened(&fields, &to_form(&found)), None)
}

/// The part of the form that may be shown again.
#[derive(Deserialize)]
struct Shown {
    number: OperatorNumber,
    name: String,
    role: Role,
    stores: Vec<StoreId>,
}

fn from_form(words: &Words, fields: &[Field], sent: &Filled) -> Result<NewOperator, Refusal> {
    let shown = forms::read(words, fields, sent).map_err(Refusal::against_rules)?;
    let shown = serde_json::from_value(Value::Object(shown));
    let Shown { number, name, role, stores } = shown.map_err(|error| Refusal::bad_request(error.to_string()))?;
    // No checked store means all of them only in a form that showed the operator's stores.
    let stores = (!stores.is_empty() || stale::is_stamped(sent)).then_some(stores);
    let given = |name| Some(forms::text(sent, name).to_owned()).filter(|text| !text.is_empty());
    let card = if forms::text(sent, "no_card") == "true" { Some(String::new()) } else { given("card") };
    Ok(NewOperator { number, name, pin: given("pin"), role, card, stores })
}

/// Refuses a number that is taken. Its holder is named only to those who manage them.
async fn require_free(page: &Manager, number: &str) -> Result<(), Refusal> {
    let Some(holder) = browse::operator(&page.reader, number).await.map_err(failed)? else { return Ok(()) };
    Err(Refusal::against_rules(if page.visitor.stores.cover(&holder.stores) {
        page.words.with("person-number-taken", [("number", number.into()), ("name", holder.name.into())])
    } else {
        page.words.with("person-number-in-use", [("number", number.into())])
    }))
}

pub async fn change(page: Manager, Form(mut sent): Form<Filled>) -> Answer {
    let (words, number) = (&page.words, forms::text(&sent, "number").to_owned());
    let found = staff::find(&page, &number).await;
    let has_card = !edit::is_new(&sent) && matches!(&found, Ok((Some(Operator { card_hash: Some(_), .. }), _)));
    let saved = async {
        if edit::is_new(&sent) {
            require_free(&page, &number).await?;
        }
        let ((stored, version), fields) = (found?, fields(&page, edit::is_new(&sent), &sent));
        edit::require_fresh(words, &fields, stored.as_ref().map(to_form).as_ref(), &mut sent)?;
        let edit = if edit::removes(&sent) {
            RowEdit::RemoveOperator(OperatorNumber(number))
        } else {
            staff::put(&page, words, from_form(words, &fields, &sent)?, stored.is_some())?
        };
        page.change.edit(words, &page.visitor, Some(version), edit).await
    };
    let Err(refusal) = saved.await else { return Ok(seen_at(&format!("{PATH}?saved=true"))) };
    draw(&page, edit::is_new(&sent), has_card, &sent, Some(&refusal))
}
