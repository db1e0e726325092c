//! The pages of one scale: its state, commands and goods.

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use runtime::node::ChildRef;
use serde::Deserialize;
use web::body::Form;
use web::forms::{self, Filled, button};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateScales, Right, ViewStores};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::{PATH, last_contact, last_failure, reasons, state};
use crate::keeper::ScaleKeeper;
use crate::pages::{Shelves, busy, part};
use crate::requests::{Command, Do, NotDone, Shelf, ShowShelf, Totals};
use crate::view::ScaleView;

/// Most articles on one page of goods.
const ROWS_MAX: usize = 500;

pub(super) fn keeper<'a, R>(page: &'a Page<R, Shelves>, name: &str) -> Result<&'a ChildRef<ScaleKeeper>, Refusal> {
    let known = page.scales.keepers.get(name);
    known.ok_or_else(|| Refusal::not_found(page.words.with("scale-unknown", [("name", name.into())])))
}

pub(super) async fn shelf<R>(page: &Page<R, Shelves>, name: &str) -> Result<Shelf, Refusal> {
    keeper(page, name)?.reference().ask(ShowShelf).await.map_err(busy(&page.words))
}

fn facts<R>(page: &Page<R, Shelves>, scale: &ScaleView) -> Table {
    let (words, clock) = (&page.words, &page.clock);
    let time = |at: Option<i64>| Cell::text(words.time(at.unwrap_or(0), clock));
    let rows = [
        ("column-state", state(words, &page.shop.borrow(), scale)),
        ("column-department", Cell::text(scale.department.clone())),
        ("scale-protocol", Cell::text(scale.title)),
        ("scale-address", Cell::text(scale.address.clone())),
        ("column-model", Cell::text(scale.model.clone())),
        ("scale-wanted", Cell::text(words.count(scale.wanted))),
        ("column-heard", last_contact(words, scale, clock)),
        ("scale-checked", time(scale.checked_ms)),
        ("column-failure", last_failure(words, scale, clock)),
        ("scale-differed", Cell::text(scale.differences.join("; "))),
    ];
    // Long texts break instead of widening the page.
    let wide = |cell: &Cell| if cell.tone.is_empty() { cell.clone().tone("wide") } else { cell.clone() };
    TableOf::new(words.say("scale-facts"), rows)
        .text(words.say("column-fact"), |(fact, _)| words.say(fact))
        .text(words.say("column-value"), |(_, value)| wide(value))
        .or(String::new())
}

fn commands(words: &Words, address: String) -> Section {
    let buttons = vec![
        button("load", words.say("do-load")),
        button("check", words.say("do-check")),
        button("write_all", words.say("do-write-all")),
        button("set_time", words.say("do-set-time")),
        button("clear", words.say("do-clear")).asks(words.say("do-clear-sure")),
    ];
    let mut section = Section::new(words.say("scale-do"));
    section.forms = vec![forms::Form::post("", address, buttons)];
    section
}

async fn draw<R>(page: &Page<R, Shelves>, name: &str, told: Told) -> Result<HttpResponse, Refusal> {
    // The state of the scale matters most when its keeper does not answer.
    let shelf = keeper(page, name)?.reference().ask(ShowShelf).await.ok();
    let scale = page.shop.borrow().scales.get(name).cloned().unwrap_or_default();
    let (words, address) = (&page.words, format!("{PATH}/{name}"));
    let may_act = page.may(Right::OperateScales);
    let mut links = vec![(words.say("scale-goods"), format!("{address}/goods"))];
    if may_act {
        links.push((words.say("scale-totals"), format!("{address}/totals")));
    }
    links.push((words.say("scales-all"), PATH.to_owned()));
    let mut sections = vec![part(facts(page, &scale), links)];
    if may_act {
        sections.push(commands(words, address));
    }
    if let Some(shelf) = shelf {
        if scale.set_aside > 0 {
            sections.push(part(set_aside(words, &shelf), Vec::new()));
        }
        sections.push(part(left_out(words, &shelf), Vec::new()).note(words.say("left-out-note")));
    }
    page.draw_sheet(&title(words, "scale-title", name), PATH, &Sheet { told, sections, ..Sheet::default() })
}

fn title(words: &Words, key: &str, name: &str) -> String {
    words.with(key, [("name", name.into())])
}

fn left_out(words: &Words, shelf: &Shelf) -> Table {
    let left_out = shelf.wanted.iter().flat_map(|wanted| &wanted.left_out);
    TableOf::new(words.say("column-left-out"), left_out.take(ROWS_MAX))
        .text(words.say("column-item"), |left| left.code.0.clone())
        .text(words.say("column-name"), |left| left.name.clone())
        .text(words.say("column-why"), |left| Cell::text(reasons::sentence(words, &left.why)).tone("wide"))
        .or(words.say("left-out-none"))
}

fn set_aside(words: &Words, shelf: &Shelf) -> Table {
    TableOf::new(words.say("set-aside-title"), shelf.set_aside.iter().take(ROWS_MAX))
        .text(words.say("column-plu"), |(plu, ..)| plu.to_string())
        .text(words.say("column-item"), |(_, code, _)| code.0.clone())
        .text(words.say("column-why"), |(.., why)| Cell::text(why.as_str()).tone("wide"))
        .or(words.say("set-aside-none"))
}

#[derive(Debug, Default, Deserialize)]
pub struct Done {
    #[serde(default)]
    done: String,
}

pub async fn page(
    page: Page<ViewStores, Shelves>,
    name: Path<String>,
    query: Query<Done>,
) -> Result<HttpResponse, Refusal> {
    let done = Command::named(&query.done).map(|_| page.say(&format!("done-{}", query.done.replace('_', "-"))));
    draw(&page, &name, Told::done(done)).await
}

pub async fn act(
    page: Page<OperateScales, Shelves>,
    name: Path<String>,
    form: Form<Filled>,
) -> Result<HttpResponse, Refusal> {
    let given = forms::text(&form, forms::ACTION);
    let refusal = match Command::named(given) {
        None => Refusal::bad_request(page.words.with("do-unknown", [("given", given.into())])),
        Some(command) => match keeper(&page, &name)?.reference().ask(Do { command }).await {
            Ok(Ok(())) => return Ok(seen_at(&format!("{PATH}/{name}?done={given}"))),
            Ok(Err(NotDone::NoClock)) => Refusal::against_rules(page.say("scale-no-clock")),
            Ok(Err(NotDone::NotSaved(error))) => Refusal::failed(error),
            Err(error) => busy(&page.words)(error),
        },
    };
    draw(&page, &name, Told::refused(refusal, Filled::new())).await
}

#[derive(Debug, Default, Deserialize)]
pub struct After {
    #[serde(default)]
    after: u32,
}

/// What should be on the scale, in the order of numbers.
pub async fn goods(
    page: Page<ViewStores, Shelves>,
    name: Path<String>,
    query: Query<After>,
) -> Result<HttpResponse, Refusal> {
    let shelf = shelf(&page, &name).await?;
    let (words, address) = (&page.words, format!("{PATH}/{name}"));
    let wanted = shelf.wanted.clone().unwrap_or_default();
    let mut links = vec![(words.say("scale-facts"), address.clone())];
    let articles = wanted.items.range(query.after.saturating_add(1)..);
    if let Some((plu, _)) = articles.clone().nth(ROWS_MAX) {
        links.insert(0, (words.say("next-page"), format!("{address}/goods?after={}", plu - 1)));
    }
    let shop = page.shop.borrow().clone();
    let is_confirmed = shop.is_current()
        && shop.is_planned
        && shop.scales.get(name.as_str()).is_some_and(|scale| scale.failure.is_none());
    let state = |plu: &u32| {
        let refused = shelf.set_aside.iter().any(|(aside, ..)| aside == plu);
        match (refused, shelf.waiting.binary_search(plu)) {
            (true, _) => Cell::text(words.say("goods-refused")).tone("bad"),
            (false, Ok(_)) => Cell::text(words.say("goods-waiting")),
            (false, Err(_)) if !is_confirmed => Cell::text(words.say("goods-unconfirmed")).tone("quiet"),
            (false, Err(_)) => Cell::text(words.say("goods-there")).tone("good"),
        }
    };
    let table = TableOf::new(words.say("goods-caption"), articles.take(ROWS_MAX))
        .number(words.say("column-plu"), |(plu, _)| Cell::link(plu.to_string(), format!("{address}/articles/{plu}")))
        .text(words.say("column-item"), |(_, article)| article.code.0.clone())
        .text(words.say("column-name"), |(_, article)| Cell::text(article.item.name.as_str()).tone("wide"))
        .number(words.say("column-price"), |(_, article)| words.money(article.item.price))
        .text(words.say("column-state"), |(plu, _)| state(plu))
        .or(words.say("goods-none"));
    let sheet = Sheet { sections: vec![part(table, links)], ..Sheet::default() };
    page.draw_sheet(&title(words, "goods-title", &name), PATH, &sheet)
}

/// Sales totals, read from the scale on request.
pub async fn totals(page: Page<OperateScales, Shelves>, name: Path<String>) -> Result<HttpResponse, Refusal> {
    let words = &page.words;
    let totals = keeper(&page, &name)?.reference().ask(Totals).await.map_err(busy(words))?;
    let unread = |error: devices::label_scale::LabelScaleError| {
        Refusal::busy(words.with("totals-unread", [("failure", error.to_string().into())]))
    };
    let table = TableOf::new(words.say("totals-caption"), totals.map_err(unread)?)
        .number(words.say("column-plu"), |total| total.plu.to_string())
        .number(words.say("column-quantity"), |total| words.number(&total.quantity.to_string()))
        .number(words.say("column-sum"), |total| total.sum.map(|sum| words.money(sum)).unwrap_or_default())
        .number(words.say("column-labels"), |total| words.count(total.labels))
        .or(words.say("totals-none"));
    let back = vec![(words.say("scale-facts"), format!("{PATH}/{name}"))];
    let sheet = Sheet { sections: vec![part(table, back)], ..Sheet::default() };
    page.draw_sheet(&title(words, "totals-title", &name), PATH, &sheet)
}
