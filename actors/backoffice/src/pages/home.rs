//! The home page answers "how is my business doing?". Today's figures stay fresh while it is open.

mod period;
mod stores;
mod summary;

use actix_web::web::Query;
use askama::Template;
use futures_util::join;
use serde::Deserialize;
use web::address::with_query;
use web::components::{FigureRow, KeyFigure, PageLink, Panel, PanelRow};
use web::console::INBOX;
use web::contributions::{ChecklistStep, Contribution, PANEL_ROWS_MAX, PageTopic, gather};
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::page::Page;
use web::report::ReportArguments;
use web::rights::ViewSales;
use web::texts::Localizer;

use self::period::{HomePeriod, PeriodSums};
use self::summary::SalesSummary;
use super::query::refused_in;
use super::report_view::SwitchLink;
use super::{TradeState, day};
use crate::now::TradeNow;
use crate::rights::ViewOverview;

pub const PATH: &str = "/";
pub const LIVE: &str = "/live/overview";

type HomePage = Page<ViewOverview, TradeState>;

#[derive(Deserialize)]
pub struct HomeQuery {
    period: String,
    /// An empty code stands for all stores that the user may see.
    store: String,
}

#[derive(Template)]
#[template(path = "home.html")]
struct HomeTemplate<'a> {
    l10n: &'a Localizer,
    periods: Vec<SwitchLink>,
    live: LiveParts,
    /// The list is empty once every step is done.
    steps: Vec<ChecklistStep>,
    attention: Panel,
    panels: Vec<Panel>,
    is_incomplete: bool,
}

impl HomeTemplate<'_> {
    fn progress(&self) -> String {
        let done = self.steps.iter().filter(|step| step.is_done).count();
        self.l10n.tr_with("checklist-progress", [("done", done.into()), ("all", self.steps.len().into())])
    }
}

struct LiveParts {
    subtitle: Fragment,
    warning: Fragment,
    figures: Fragment,
    chart: Fragment,
    stores: Fragment,
}

/// `contributed` are the figures of other features.
fn live_parts(page: &HomePage, now: &TradeNow, sums: &PeriodSums, contributed: &[KeyFigure]) -> LiveParts {
    let l10n = &page.l10n;
    let chain = now.view(&sums.arguments.allowed, page.clock.now_ms());
    let summary = SalesSummary::new(page, &chain, sums);
    let mut figures = summary.figures(page);
    figures.splice(1..1, contributed.iter().cloned());
    if sums.period == HomePeriod::Today {
        figures.extend(page.site.figures(l10n.language(), &sums.arguments.allowed));
    }

    let fragment = |name, html: askama::Result<String>| Fragment { name, html: html.unwrap_or_default() };
    LiveParts {
        warning: super::stores::warning(l10n, &page.clock, &chain),
        figures: fragment("figures", FigureRow { figures: &figures }.render()),
        chart: fragment("hours", summary.chart(page, sums).render()),
        stores: fragment("stores", stores::panel(page, &chain, sums).render()),
        // It is made of our own texts and of dates, so it needs no escaping.
        subtitle: Fragment { name: "subtitle", html: summary.subtitle },
    }
}

async fn read_sums(page: &HomePage, period: HomePeriod, arguments: ReportArguments) -> Result<PeriodSums, HttpError> {
    PeriodSums::read(page, period, arguments).await.map_err(|error| refused_in(&page.l10n, error))
}

pub async fn page(page: HomePage, query: Query<Lenient<HomeQuery>>) -> HttpResult {
    // An operator sees that the stores are selling, but no history.
    let offered: &[HomePeriod] = if page.may(ViewSales) { &HomePeriod::ALL } else { &[] };
    let period = offered.iter().copied().find(|period| period.name() == query.period).unwrap_or(HomePeriod::Today);
    let arguments = period.arguments(&page, day::chosen_stores(&page, &query.store)?);
    let (mut others, sums, inbox) = join!(
        gather(&page.site, &page.principal, PageTopic::Home(arguments.clone())),
        read_sums(&page, period, arguments.clone()),
        gather(&page.site, &page.principal, PageTopic::Inbox)
    );
    if others.steps.iter().all(|step| step.is_done) {
        others.steps.clear();
    }

    let period_link = |each: &HomePeriod| SwitchLink {
        label: each.label(&page.l10n),
        href: with_query(PATH, [("period", each.name()), ("store", &query.store)]),
        here: *each == period,
    };
    let now = page.now.borrow().clone();
    let body = HomeTemplate {
        l10n: &page.l10n,
        periods: offered.iter().map(period_link).collect(),
        live: live_parts(&page, &now, &sums?, &others.figures),
        steps: others.steps,
        attention: attention_panel(&page.l10n, inbox),
        panels: others.panels,
        is_incomplete: others.is_incomplete,
    };
    let live = (period == HomePeriod::Today).then(|| with_query(LIVE, [("store", query.store.as_str())]));
    page.render_console(&page.tr("menu-group-home"), PATH, live.as_deref(), &body)
}

fn attention_panel(l10n: &Localizer, found: Contribution) -> Panel {
    let rows = found.inbox.into_iter().take(PANEL_ROWS_MAX).map(|entry| PanelRow {
        icon: entry.icon,
        tone: entry.tone,
        title: entry.title,
        href: INBOX.to_owned(),
        note: entry.place,
        ..PanelRow::default()
    });
    Panel {
        title: l10n.tr("home-attention"),
        link: Some(PageLink::new(l10n.tr("inbox-title"), INBOX)),
        rows: rows.collect(),
        empty: l10n.tr(if found.is_incomplete { "page-incomplete" } else { "inbox-empty" }),
        ..Panel::default()
    }
}

/// Last week and the figures of other features are read once for each stream, which lasts a few minutes.
pub async fn live(page: HomePage, query: Query<Lenient<HomeQuery>>) -> HttpResult {
    let arguments = HomePeriod::Today.arguments(&page, day::chosen_stores(&page, &query.store)?);
    let sums = read_sums(&page, HomePeriod::Today, arguments).await?;
    let contributed = gather(&page.site, &page.principal, PageTopic::Home(sums.arguments.clone())).await.figures;
    let viewers = page.site.viewers.clone();
    web::live::stream(&viewers, web::live::GATHER, page.now.clone(), move |now| {
        let LiveParts { subtitle, warning, figures, chart, stores } = live_parts(&page, now, &sums, &contributed);
        vec![subtitle, warning, figures, chart, stores]
    })
}
