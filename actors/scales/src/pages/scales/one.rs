//! The pages of one scale: its state, commands and goods.

use actix_web::web::{Path, Query};
use runtime::node::ChildRef;
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{self, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewStores;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::{PATH, last_contact, last_failure, reasons, scale_address, state};
use crate::keeper::ScaleKeeper;
use crate::pages::{ScalesState, busy, table_section};
use crate::requests::{Do, ScaleAssortment, ScaleCommand, ScaleCommandError, ShowShelf, Totals};
use crate::rights::OperateScales;
use crate::view::ScaleView;

/// One page of goods has at most this many articles.
const ROWS_MAX: usize = 500;

pub(super) fn keeper<R>(page: &Page<R, ScalesState>, name: &str) -> Result<ChildRef<ScaleKeeper>, HttpError> {
    let known = page.scales.roster.keeper(name);
    known.ok_or_else(|| HttpError::not_found(page.l10n.tr_with("scale-unknown", [("name", name.into())])))
}

pub(super) async fn assortment<R>(page: &Page<R, ScalesState>, name: &str) -> Result<ScaleAssortment, HttpError> {
    keeper(page, name)?.reference().ask(ShowShelf).await.map_err(busy(&page.l10n))
}

fn facts<R>(page: &Page<R, ScalesState>, scale: &ScaleView) -> Table {
    let l10n = &page.l10n;
    let clock = &page.clock;
    let time = |at: Option<i64>| Cell::text(l10n.time(at.unwrap_or(0), clock));
    let rows = [
        ("column-state", state(l10n, &page.shop.borrow(), scale)),
        ("column-department", Cell::text(scale.department.clone())),
        ("scale-protocol", Cell::text(scale.title)),
        ("scale-address", Cell::text(scale.address.clone())),
        ("column-model", Cell::text(scale.model.clone())),
        ("scale-wanted", Cell::text(l10n.count(scale.wanted))),
        ("column-heard", last_contact(l10n, scale, clock)),
        ("scale-checked", time(scale.checked_ms)),
        ("column-failure", last_failure(l10n, scale, clock)),
        ("scale-differed", Cell::text(scale.differences.join("; "))),
    ];

    // Long texts break instead of widening the page.
    let wide = |cell: &Cell| if cell.tone.is_empty() { cell.clone().tone("wide") } else { cell.clone() };
    TableOf::new(l10n.tr("scale-facts"), rows)
        .text(l10n.tr("column-fact"), |(fact, _)| l10n.tr(fact))
        .text(l10n.tr("column-value"), |(_, value)| wide(value))
        .or(String::new())
}

fn commands(l10n: &Localizer, address: String) -> Section {
    let buttons = vec![
        button("load", l10n.tr("do-load")),
        button("check", l10n.tr("do-check")),
        button("write_all", l10n.tr("do-write-all")),
        button("set_time", l10n.tr("do-set-time")),
        button("clear", l10n.tr("do-clear")).asks(l10n.tr("do-clear-sure")),
    ];
    let mut section = Section::new(l10n.tr("scale-do"));
    section.forms = vec![forms::Form::post("", address, buttons)];
    section
}

async fn render<R>(page: &Page<R, ScalesState>, name: &str, flash: Flash) -> HttpResult {
    // The state of the scale matters most when its keeper does not answer.
    let assortment = keeper(page, name)?.reference().ask(ShowShelf).await.ok();
    let scale = page.shop.borrow().scales.get(name).cloned().unwrap_or_default();
    let l10n = &page.l10n;
    let address = scale_address(name);
    let may_act = page.may(OperateScales);

    let mut links = vec![(l10n.tr("scale-goods"), format!("{address}/goods"))];
    if may_act {
        links.push((l10n.tr("scale-totals"), format!("{address}/totals")));
    }
    links.push((l10n.tr("scales-all"), PATH.to_owned()));

    let mut sections = vec![table_section(facts(page, &scale), links)];
    if may_act {
        sections.push(commands(l10n, address));
    }
    if let Some(assortment) = assortment {
        if scale.set_aside > 0 {
            sections.push(table_section(set_aside(l10n, &assortment), Vec::new()));
        }
        sections.push(table_section(left_out(l10n, &assortment), Vec::new()).note(l10n.tr("left-out-note")));
    }
    page.render_sheet(&title(l10n, "scale-title", name), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

fn title(l10n: &Localizer, key: &str, name: &str) -> String {
    l10n.tr_with(key, [("name", name.into())])
}

fn left_out(l10n: &Localizer, assortment: &ScaleAssortment) -> Table {
    let left_out = assortment.wanted.iter().flat_map(|wanted| &wanted.left_out);
    TableOf::new(l10n.tr("column-left-out"), left_out.take(ROWS_MAX))
        .text(l10n.tr("column-item"), |left| left.code.0.clone())
        .text(l10n.tr("column-name"), |left| left.name.clone())
        .text(l10n.tr("column-why"), |left| Cell::text(reasons::message(l10n, &left.why)).tone("wide"))
        .or(l10n.tr("left-out-none"))
}

fn set_aside(l10n: &Localizer, assortment: &ScaleAssortment) -> Table {
    TableOf::new(l10n.tr("set-aside-title"), assortment.set_aside.iter().take(ROWS_MAX))
        .text(l10n.tr("column-plu"), |(plu, ..)| plu.to_string())
        .text(l10n.tr("column-item"), |(_, code, _)| code.0.clone())
        .text(l10n.tr("column-why"), |(.., why)| Cell::text(why.as_str()).tone("wide"))
        .or(l10n.tr("set-aside-none"))
}

#[derive(Debug, Default, Deserialize)]
pub struct DoneQuery {
    #[serde(default)]
    done: String,
}

pub async fn page(page: Page<ViewStores, ScalesState>, name: Path<String>, query: Query<DoneQuery>) -> HttpResult {
    let done = ScaleCommand::named(&query.done).map(|_| page.tr(&format!("done-{}", query.done.replace('_', "-"))));
    render(&page, &name, Flash::done(done)).await
}

#[derive(Deserialize)]
pub struct ScaleCommandForm {
    #[serde(rename = "do")]
    command: String,
}

pub async fn act(
    page: Page<OperateScales, ScalesState>,
    name: Path<String>,
    form: FormBody<Lenient<ScaleCommandForm>>,
) -> HttpResult {
    let command_name = form.command.as_str();
    let refusal = match ScaleCommand::named(command_name) {
        None => HttpError::bad_request(page.l10n.tr_with("do-unknown", [("given", command_name.into())])),
        Some(command) => match keeper(&page, &name)?.reference().ask(Do { command }).await {
            Ok(Ok(())) => return Ok(redirect(&format!("{}?done={command_name}", scale_address(&name)))),
            Ok(Err(ScaleCommandError::NoClock)) => HttpError::against_rules(page.tr("scale-no-clock")),
            Ok(Err(ScaleCommandError::NotSaved(error))) => HttpError::internal(error),
            Err(error) => busy(&page.l10n)(error),
        },
    };
    render(&page, &name, Flash::refused(refusal, FormData::new())).await
}

#[derive(Debug, Default, Deserialize)]
pub struct ArticlePaging {
    #[serde(default)]
    after: u32,
}

/// Lists what should be on the scale, in the order of numbers.
pub async fn goods(page: Page<ViewStores, ScalesState>, name: Path<String>, query: Query<ArticlePaging>) -> HttpResult {
    let assortment = assortment(&page, &name).await?;
    let l10n = &page.l10n;
    let address = scale_address(&name);
    let wanted = assortment.wanted.clone().unwrap_or_default();

    let mut links = vec![(l10n.tr("scale-facts"), address.clone())];
    let articles = wanted.items.range(query.after.saturating_add(1)..);
    if let Some((plu, _)) = articles.clone().nth(ROWS_MAX) {
        links.insert(0, (l10n.tr("next-page"), format!("{address}/goods?after={}", plu - 1)));
    }

    let shop = page.shop.borrow().clone();
    let is_confirmed = shop.is_current()
        && shop.is_planned
        && shop.scales.get(name.as_str()).is_some_and(|scale| scale.failure.is_none());
    let state = |plu: &u32| {
        if assortment.set_aside.iter().any(|(aside, ..)| aside == plu) {
            Cell::text(l10n.tr("goods-refused")).tone("bad")
        } else if assortment.waiting.binary_search(plu).is_ok() {
            Cell::text(l10n.tr("goods-waiting"))
        } else if is_confirmed {
            Cell::text(l10n.tr("goods-there")).tone("good")
        } else {
            Cell::text(l10n.tr("goods-unconfirmed")).tone("quiet")
        }
    };

    let table = TableOf::new(l10n.tr("goods-caption"), articles.take(ROWS_MAX))
        .number(l10n.tr("column-plu"), |(plu, _)| Cell::link(plu.to_string(), format!("{address}/articles/{plu}")))
        .text(l10n.tr("column-item"), |(_, article)| article.code.0.clone())
        .text(l10n.tr("column-name"), |(_, article)| Cell::text(article.item.name.as_str()).tone("wide"))
        .number(l10n.tr("column-price"), |(_, article)| l10n.money(article.item.price))
        .text(l10n.tr("column-state"), |(plu, _)| state(plu))
        .or(l10n.tr("goods-none"));
    let layout = PageLayout { sections: vec![table_section(table, links)], ..PageLayout::default() };
    page.render_sheet(&title(l10n, "goods-title", &name), PATH, &layout)
}

/// Sales totals, read from the scale on request.
pub async fn totals(page: Page<OperateScales, ScalesState>, name: Path<String>) -> HttpResult {
    let l10n = &page.l10n;
    let totals = keeper(&page, &name)?.reference().ask(Totals).await.map_err(busy(l10n))?;
    let read_failure = |error: devices::label_scale::LabelScaleError| {
        HttpError::busy(l10n.tr_with("totals-unread", [("failure", error.to_string().into())]))
    };
    let is_counted = !matches!(totals, Err(devices::label_scale::LabelScaleError::NotSupported));
    let totals = if is_counted { totals.map_err(read_failure)? } else { Vec::new() };
    let table = TableOf::new(l10n.tr("totals-caption"), totals)
        .number(l10n.tr("column-plu"), |total| total.plu.to_string())
        .number(l10n.tr("column-quantity"), |total| l10n.number(&total.quantity.to_string()))
        .number(l10n.tr("column-sum"), |total| total.sum.map(|sum| l10n.money(sum)).unwrap_or_default())
        .number(l10n.tr("column-labels"), |total| l10n.count(total.labels))
        .or(l10n.tr(if is_counted { "totals-none" } else { "totals-not-counted" }));
    let back = vec![(l10n.tr("scale-facts"), scale_address(&name))];
    let layout = PageLayout { sections: vec![table_section(table, back)], ..PageLayout::default() };
    page.render_sheet(&title(l10n, "totals-title", &name), PATH, &layout)
}
