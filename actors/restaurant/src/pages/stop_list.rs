//! The stop list: what has run out, and what is about to.

use actix_web::HttpResponse;
use domain::ids::ItemCode;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::ServeGuests;
use web::sheet::{Section, Sheet, Told, seen_at};

use super::{refused, run};
use crate::command::Command;
use crate::tree::Restaurant;

pub(super) const PATH: &str = "/stop-list";

pub(super) async fn page(page: Page<ServeGuests, Restaurant>) -> Result<HttpResponse, Refusal> {
    draw(&page, Told::default())
}

fn draw(page: &Page<ServeGuests, Restaurant>, told: Told) -> Result<HttpResponse, Refusal> {
    let (view, words) = (page.views.borrow().clone(), &page.words);
    let (stopped, name) =
        (&view.floor.counts.stop_list, |code: &ItemCode| view.menu.name_of(code).unwrap_or(&code.0).clone());
    let table = Rows::new(stopped).text("dish", |(code, _)| name(code)).count("left", |(_, stock)| stock.left).table();
    let mut list = Section::new(words.say("stop-now")).table(words, &table, &words.say("stop-none"), |_| None);
    let item = |mut codes: Vec<&ItemCode>| {
        codes.sort_by_cached_key(|code| (name(code), (*code).clone()));
        codes.dedup();
        Field::new(
            "item",
            words.say("column-dish"),
            Kind::Choice(codes.into_iter().map(|it| choice(&it.0, name(it))).collect()),
        )
    };
    let left = Field::new("left", words.say("column-left"), Kind::Whole).with("0");
    let all = item(view.menu.items().map(|(code, _)| code).collect());
    list.forms.push(Form::post("", PATH, vec![button("stop", words.say("stop-put"))]).fields(vec![all, left]));
    if !stopped.is_empty() {
        let lift = Form::post("", PATH, vec![button("lift", words.say("stop-lift"))]);
        list.forms.push(lift.fields(vec![item(stopped.keys().collect())]));
    }
    page.draw_sheet(&words.say("stop-title"), PATH, &Sheet { told, sections: vec![list], ..Sheet::default() })
}

pub(super) async fn change(
    page: Page<ServeGuests, Restaurant>,
    Sent(sent): Sent<Filled>,
) -> Result<HttpResponse, Refusal> {
    let given = text(&sent, "left");
    let Ok(left) = (text(&sent, ACTION) != "lift").then(|| given.parse()).transpose() else {
        let refusal = Refusal::against_rules(page.words.with("bad-number", [("given", given.into())]));
        return draw(&page, Told::refused(refusal, sent));
    };
    match run(&page, &sent, Command::Stop { item: ItemCode(text(&sent, "item").to_owned()), left }).await {
        Ok(_) => Ok(seen_at(PATH)),
        Err(refusal) => draw(&page, Told::refused(refused(&page, &refusal), sent)),
    }
}
