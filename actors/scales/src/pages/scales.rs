//! The label scales of the store, live: what each is doing, and what it waits for.

pub mod article;
pub mod one;
mod reasons;

use runtime::clock::Clock;
use web::address::escaped;
use web::components::PageLink;
use web::http_error::HttpResult;
use web::live::Fragment;
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::rights::{ChangeCatalogue, ViewStores};
use web::table::{Cell, Table, TableOf};
use web::texts::{Localizer, NOTHING};

use super::ScalesState;
use crate::shop::ShopNow;
use crate::view::{ScalePhase, ScaleView};

pub const PATH: &str = "/scales";
pub const TITLE: &str = "scales-menu";

fn scale_address(name: &str) -> String {
    format!("{PATH}/{}", escaped(name))
}

/// Says what a scale is doing, in a few words.
fn state(l10n: &Localizer, now: &ShopNow, scale: &ScaleView) -> Cell {
    let label = |key| Cell::text(l10n.tr(key));
    let count = |key, count: usize| Cell::text(l10n.tr_with(key, [("left", l10n.count(count).into())]));
    let phase = if now.is_current() { scale.phase } else { ScalePhase::Unknown };
    match phase {
        ScalePhase::Unknown => label("scale-unwatched").tone("bad"),
        ScalePhase::Outdated => label("scale-outdated").tone("bad"),
        ScalePhase::Waiting => label("scale-waiting").tone("quiet"),
        ScalePhase::NoPlan => label("scale-no-plan").tone("bad"),
        ScalePhase::Held => label("scale-held").tone("bad"),
        ScalePhase::Writing => count("scale-writing", scale.waiting),
        ScalePhase::Checking => count("scale-checking", scale.reading),
        ScalePhase::Equal if scale.set_aside > 0 => count("scale-equal-but", scale.set_aside).tone("bad"),
        ScalePhase::Equal => label("scale-equal").tone("good"),
        ScalePhase::Paused => label("scale-paused").tone("quiet"),
        ScalePhase::Failing => match &scale.failure {
            Some(failure) => Cell::text(failure.clone()).tone("bad"),
            None => label("scale-failing").tone("bad"),
        },
    }
}

/// Says when the scale last answered, and how long ago that was.
fn last_contact(l10n: &Localizer, scale: &ScaleView, clock: &Clock) -> Cell {
    let Some(heard_ms) = scale.heard_ms else { return Cell::text(NOTHING) };
    let time = l10n.time(heard_ms, clock);
    let age = l10n.ago(heard_ms, clock.now_ms());
    Cell::text(l10n.tr_with("scale-heard", [("time", time.into()), ("age", age.into())]))
}

/// Shows the scale's last failure with its time.
fn last_failure(l10n: &Localizer, scale: &ScaleView, clock: &Clock) -> Cell {
    let failure = scale.last_failure.as_deref().map(|failure| {
        let at = l10n.time(scale.failed_ms.unwrap_or(0), clock);
        format!("{at}: {failure}")
    });
    Cell::text(failure.unwrap_or_default()).tone("wide")
}

fn table(l10n: &Localizer, now: &ShopNow, clock: &Clock) -> Table {
    let model = |scale: &ScaleView| if scale.model.is_empty() { scale.title.to_owned() } else { scale.model.clone() };
    TableOf::new(l10n.tr("scales-caption"), now.scales.iter())
        .text(l10n.tr("column-scale"), |(name, _)| Cell::link(name.as_str(), scale_address(name)))
        .text(l10n.tr("column-department"), |(_, scale)| scale.department.clone())
        .text(l10n.tr("column-model"), |(_, scale)| model(scale))
        .text(l10n.tr("column-state"), |(_, scale)| state(l10n, now, scale))
        .number(l10n.tr("column-goods"), |(_, scale)| l10n.count(scale.wanted))
        .number(l10n.tr("column-left-out"), |(_, scale)| l10n.count(scale.left_out))
        .text(l10n.tr("column-heard"), |(_, scale)| last_contact(l10n, scale, clock))
        .text(l10n.tr("column-failure"), |(_, scale)| last_failure(l10n, scale, clock))
        .or(l10n.tr("scales-none"))
}

pub async fn page(page: Page<ViewStores, ScalesState>) -> HttpResult {
    let l10n = &page.l10n;
    let table = table(l10n, &page.shop.borrow(), &page.clock);
    let mut section = Section::of(table).note(page.tr("scales-note"));
    section.live = Some("scales");
    let mut layout = PageLayout { sections: vec![section], ..PageLayout::default() };
    if page.may(ChangeCatalogue) && page.leads_to("/tills/settings/{section}") {
        layout.actions.push(PageLink::new(page.tr("scales-set-up"), "/tills/settings/scales"));
    }
    page.render_live_sheet(&page.tr(TITLE), PATH, "/live/scales", &layout)
}

pub async fn live(page: Page<ViewStores, ScalesState>) -> HttpResult {
    let clock = page.clock.clone();
    page.stream(page.shop.clone(), move |l10n, now| {
        vec![Fragment { name: "scales", html: table(l10n, now, &clock).to_string() }]
    })
}
