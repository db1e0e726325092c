//! Pages of till operators, with their cards, PINs and roles.

use actix_web::web::{Form, Query};
use askama::Template;
use domain::ids::OperatorNumber;
use domain::word::word_of;
use messages::v1::catalogue::{Operator, Role};
use serde::Deserialize;
use serde_json::{Value, json};
use web::address::escaped;
use web::forms::{self, ACTION, Field, Filled, Kind};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangePeople;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::changes::answered;
use super::edit::{self, Edit};
use super::till_settings::sections::ROLES;
use super::{Answer, Catalogue, failed};
use crate::browse;
use crate::requests::{NewOperator, PutOperators, RemoveOperators};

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

type Here = Page<ChangePeople, Catalogue>;

pub async fn page(page: Here, asked: Query<Asked>) -> Answer {
    let words = &page.words;
    let after = Some(asked.after.as_str()).filter(|after| !after.is_empty());
    let mut people = browse::operators(&page.reader, after, ROWS_SHOWN + 1).await.map_err(failed)?;
    let more = people.len() > ROWS_SHOWN;
    people.truncate(ROWS_SHOWN);

    let mut section = Section::new(words.say("people-title"));
    section.table = Some(table(words, &people));
    section.links.push((words.say("person-add"), PERSON.to_owned()));
    if let Some(last) = people.last().filter(|_| more) {
        section.links.push((words.say("next-page"), format!("{PATH}?after={}", escaped(&last.number.0))));
    }
    section.links.push((words.say("people-roles"), "/tills/settings/roles".to_owned()));
    let told = Told::done(asked.saved.then(|| words.say("saved")));
    page.draw_sheet(&words.say("people-menu"), PATH, &Sheet { told, sections: vec![section], ..Sheet::default() })
}

fn table(words: &Words, people: &[Operator]) -> Table {
    let link = |number: &str| Cell::link(number, format!("{PERSON}?number={}", escaped(number)));
    TableOf::new(words.say("people-title"), people)
        .text(words.say("person-number"), |person| link(&person.number.0))
        .text(words.say("person-name"), |person| Cell::text(&person.name).tone("wide"))
        .text(words.say("person-role"), |person| words.word(word_of(&person.role)))
        .text(words.say("person-card"), |person| match person.card_hash {
            Some(_) => Cell::text(words.say("yes")),
            None => Cell::text(words.say("no")).tone("quiet"),
        })
        .or(words.say("people-none"))
}

fn fields(words: &Words, is_new: bool) -> Vec<Field> {
    let field = |name, kind| edit::field(words, "person", name, kind);
    let roles = edit::choices(words, ROLES.map(|(_, name)| name));
    vec![field("number", Kind::Text).fixed(!is_new), field("name", Kind::Text), field("role", Kind::Choice(roles))]
}

/// The ordinary fields, plus masked inputs for the PIN and the card, which are never sent back.
#[derive(Template)]
#[template(path = "till_person.html")]
struct Person<'a> {
    words: &'a Words,
    fields: String,
    is_new: bool,
    has_card: bool,
}

fn draw(page: &Here, is_new: bool, has_card: bool, filled: &Filled, refusal: Option<&Refusal>) -> Answer {
    let words = &page.words;
    let title = if is_new { words.say("person-new") } else { forms::text(filled, "name").to_owned() };
    let fields = forms::draw(words, "person", &fields(words, is_new), filled)?;
    let fields = Person { words, fields, is_new, has_card }.render();
    let body = Edit {
        words,
        refusal,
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

pub async fn person(page: Here, asked: Query<Asked>) -> Answer {
    let is_new = asked.number.is_empty();
    let (person, has_card) = if is_new {
        (Value::Null, false)
    } else {
        let found = browse::operator(&page.reader, &asked.number).await.map_err(failed)?;
        let found = found.ok_or_else(|| Refusal::not_found(page.say("person-unknown")))?;
        (json!({ "number": found.number, "name": found.name, "role": found.role }), found.card_hash.is_some())
    };
    draw(&page, is_new, has_card, &forms::fill(&fields(&page.words, is_new), &person), None)
}

/// The part of the form that may be shown again.
#[derive(Deserialize)]
struct Shown {
    number: OperatorNumber,
    name: String,
    role: Role,
}

async fn save(page: &Here, filled: &Filled, is_new: bool, there: Option<&Operator>) -> Result<(), Refusal> {
    let words = &page.words;
    if forms::text(filled, ACTION) == "remove" {
        let numbers = vec![OperatorNumber(forms::text(filled, "number").to_owned())];
        return answered(words, page.change.remove_operators.ask(RemoveOperators { numbers }).await).map(|_| ());
    }
    if is_new && let Some(there) = there {
        let holder = [("number", there.number.0.as_str().into()), ("name", there.name.as_str().into())];
        return Err(Refusal::against_rules(words.with("person-number-taken", holder)));
    }
    let shown = forms::read(words, &fields(words, is_new), filled).map_err(Refusal::against_rules)?;
    let shown = serde_json::from_value(Value::Object(shown));
    let Shown { number, name, role } = shown.map_err(|error| Refusal::failed(error.to_string()))?;
    let given = |name| Some(forms::text(filled, name).to_owned()).filter(|text| !text.is_empty());
    let card = if forms::text(filled, "no_card") == "true" { Some(String::new()) } else { given("card") };
    let operator = NewOperator { number, name, pin: given("pin"), role, card };
    answered(words, page.change.put_operators.ask(PutOperators { operators: vec![operator] }).await).map(|_| ())
}

pub async fn change(page: Here, form: Form<Filled>) -> Answer {
    let is_new = forms::text(&form, "is_new") == "true";
    let there = browse::operator(&page.reader, forms::text(&form, "number")).await.map_err(failed)?;
    match save(&page, &form, is_new, there.as_ref()).await {
        Ok(()) => Ok(seen_at(&format!("{PATH}?saved=true"))),
        Err(refusal) => {
            let has_card = !is_new && there.is_some_and(|there| there.card_hash.is_some());
            draw(&page, is_new, has_card, &form, Some(&refusal))
        }
    }
}
