//! The live page of all stores and their tills, a screenful of stores at a time.

use std::time::Duration;

use actix_web::web::Query;
use askama::Template;
use domain::search::SearchText;
use messages::v1::business::{Directory, StoreRecord};
use sea_orm::DbErr;
use serde::Deserialize;
use tokio::sync::watch;
use web::address::with_query;
use web::components::icon;
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::page::Page;
use web::rights::{OperateTills, StoreScope, ViewStores};
use web::texts::Localizer;

use super::board::{StoreBoard, StoreCard, TillSummary};
use super::joining::{self, JoinDialog};
use super::{ADD_STORE, ADD_TILL, LIST, LIVE, StoresState};
use crate::rights::ManageBusiness;

const STORES_PER_PAGE: usize = 20;
/// A shorter list needs no search field.
const SEARCHABLE_FROM: usize = 6;
const REDRAW_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct StoreFilter {
    /// A part of a store's name, code or address.
    q: String,
    /// Not empty for the closed stores instead of the open ones.
    closed: String,
    /// How many stores come before this page.
    skip: usize,
    /// The id of the code that an open dialog waits for, and the store that it is for.
    pub(super) code: String,
    pub(super) code_store: String,
}

impl StoreFilter {
    pub(super) fn awaiting(code: &str, store: &str) -> StoreFilter {
        StoreFilter { code: code.to_owned(), code_store: store.to_owned(), ..StoreFilter::default() }
    }

    fn address(&self, path: &str, skip: usize) -> String {
        let skip = if skip > 0 { skip.to_string() } else { String::new() };
        let own = [("q", &self.q), ("closed", &self.closed), ("skip", &skip)];
        let awaited = [("code", &self.code), ("code_store", &self.code_store)].into_iter().filter(|_| path == LIVE);
        with_query(path, own.into_iter().chain(awaited).map(|(name, value)| (name, value.as_str())))
    }

    /// The matching stores by name.
    fn stores<'a>(&self, directory: &'a Directory, visible: &StoreScope) -> Vec<&'a StoreRecord> {
        let search = SearchText::new(&self.q);
        let is_found =
            |store: &StoreRecord| search.matches(&format!("{} {} {}", store.name, store.code, store.address));
        let listed = directory.stores.values().filter(|store| store.is_closed != self.closed.is_empty());
        let mut found: Vec<_> = listed.filter(|store| visible.has(store.code.as_str()) && is_found(store)).collect();
        found.sort_by_cached_key(|store| store.name.to_lowercase());
        found
    }
}

#[derive(Template)]
#[template(path = "stores/cards.html")]
struct CardsTemplate {
    l10n: Localizer,
    cards: Vec<StoreCard>,
    /// This text stands in place of the cards, if there are none.
    empty: String,
    is_filtered: bool,
    /// "1–20 of 968", if there is more than one page.
    range: Option<String>,
    previous: Option<String>,
    next: Option<String>,
}

#[derive(Template)]
#[template(path = "stores/list.html")]
struct StoreListTemplate<'a> {
    l10n: Localizer,
    filter: &'a StoreFilter,
    summary: String,
    cards: CardsTemplate,
    is_searchable: bool,
    closed_stores: usize,
    may_add_store: bool,
    may_add_till: bool,
    dialog: Option<JoinDialog>,
}

async fn cards(board: &StoreBoard, visible: &StoreScope, filter: &StoreFilter) -> Result<CardsTemplate, DbErr> {
    let l10n = board.l10n;
    let directory = board.directory();
    let found = filter.stores(&directory, visible);
    let skip = if filter.skip < found.len() { filter.skip } else { 0 };
    let end = found.len().min(skip + STORES_PER_PAGE);

    let mut cards = Vec::new();
    for store in &found[skip..end] {
        let mut card = board.card(store).await?;
        card.tills.retain(|till| till.kind != TillSummary::Closed);
        cards.push(card);
    }

    let is_filtered = !filter.q.is_empty() || !filter.closed.is_empty();
    let range = [("first", (skip + 1).into()), ("last", end.into()), ("count", found.len().into())];
    Ok(CardsTemplate {
        l10n,
        cards,
        empty: match filter.q.as_str() {
            "" => l10n.tr("stores-none"),
            search => l10n.tr_with("stores-none-found", [("sought", search.into())]),
        },
        is_filtered,
        range: (found.len() > STORES_PER_PAGE).then(|| l10n.tr_with("stores-range", range)),
        previous: (skip > 0).then(|| filter.address(LIST, skip.saturating_sub(STORES_PER_PAGE))),
        next: (end < found.len()).then(|| filter.address(LIST, end)),
    })
}

/// It counts the tills of every open store that the visitor may see, not only those of this page.
fn summary(board: &StoreBoard, visible: &StoreScope) -> String {
    let directory = board.directory();
    let mut statuses = Vec::new();
    for store in directory.stores.values().filter(|store| !store.is_closed && visible.has(store.code.as_str())) {
        let server = board.server(&store.code);
        let open = directory.tills_of(&store.code).filter(|till| !till.is_closed);
        statuses.extend(open.map(|till| TillSummary::of(till, board.till_status(till).as_ref(), server.as_ref())));
    }

    let count = |kinds: &[TillSummary]| statuses.iter().filter(|status| kinds.contains(status)).count();
    let selling = count(&[TillSummary::Selling, TillSummary::Paused]);
    let offline = count(&[TillSummary::Offline, TillSummary::Unknown]);
    let l10n = &board.l10n;

    let mut sentences = Vec::new();
    if !statuses.is_empty() {
        sentences.push(l10n.tr_with("stores-selling", [("count", selling.into()), ("all", statuses.len().into())]));
    }
    if offline > 0 {
        sentences.push(l10n.tr_with("stores-offline", [("count", offline.into())]));
    }
    sentences.push(l10n.tr("stores-live"));
    sentences.join(" ")
}

pub(super) async fn page(page: Page<ViewStores, StoresState>, Query(filter): Query<StoreFilter>) -> HttpResult {
    render(&page, &filter, None).await
}

/// The list, with `dialog` open above it.
pub(super) async fn render<R>(
    page: &Page<R, StoresState>,
    filter: &StoreFilter,
    dialog: Option<JoinDialog>,
) -> HttpResult {
    let board = StoreBoard::new(page);
    let visible = &page.principal.stores;
    let directory = board.directory();
    let own = directory.stores.values().filter(|store| visible.has(store.code.as_str()));
    let (closed, open): (Vec<_>, Vec<_>) = own.partition(|store| store.is_closed);
    let list = StoreListTemplate {
        l10n: page.l10n,
        filter,
        summary: summary(&board, visible),
        cards: cards(&board, visible, filter).await.map_err(HttpError::internal)?,
        is_searchable: open.len() + closed.len() >= SEARCHABLE_FROM,
        closed_stores: closed.len(),
        may_add_store: page.may(ManageBusiness),
        may_add_till: page.may(OperateTills) && !open.is_empty(),
        dialog,
    };
    page.render_console(&page.tr("stores-title"), LIST, Some(&filter.address(LIVE, filter.skip)), &list)
}

async fn fragments(board: &StoreBoard, visible: &StoreScope, filter: &StoreFilter) -> Result<Vec<Fragment>, DbErr> {
    let cards = cards(board, visible, filter).await?.render().unwrap_or_default();
    // The sentence has only our own words and numbers, so it needs no escaping.
    let mut fragments =
        vec![Fragment { name: "summary", html: summary(board, visible) }, Fragment { name: "stores", html: cards }];
    if !filter.code.is_empty() && visible.has(&filter.code_store) {
        let progress = joining::progress(board, &filter.code, &filter.code_store).await?;
        fragments.push(Fragment { name: "joining", html: progress.render().unwrap_or_default() });
    }
    Ok(fragments)
}

pub(super) async fn live(page: Page<ViewStores, StoresState>, Query(filter): Query<StoreFilter>) -> HttpResult {
    let board = StoreBoard::new(&page);
    let visible = page.principal.stores.clone();
    let (sender, receiver) = watch::channel(fragments(&board, &visible, &filter).await.map_err(HttpError::internal)?);
    // The task ends with the stream. A failure ends the stream too, so the page says that it is no longer live.
    actix_web::rt::spawn(async move {
        while tokio::time::timeout(REDRAW_INTERVAL, sender.closed()).await.is_err() {
            match fragments(&board, &visible, &filter).await {
                Ok(fragments) => sender.send_replace(fragments),
                Err(error) => return tracing::warn!(%error, "the page of stores and tills cannot be refreshed"),
            };
        }
    });
    page.stream(receiver, |_, fragments| fragments.clone())
}
