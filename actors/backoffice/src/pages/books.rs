//! The accountant's pages at the head office: the summary, accounts, the tax return, payouts, the journal and closing.

mod account;
mod api;
pub(super) mod cards;
mod chosen_period;
mod closing;
mod codes;
mod journal;
pub(super) mod payouts;
pub(super) mod summary;
mod tax_return;
pub mod ways;

use std::sync::Arc;

use db::database::Database;
use program::books::StockBooks;
use program::feature::{NodeContext, Registration};
use program::records::{self, RecordBook, RecordStore};
use runtime::clock::Clock;
use tokio::sync::watch;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::rights::ViewSales;
use web::routes::{GuardedRoute, get, post};
use web::settings_list::ListArea;
use web::site::Pages;
use web::texts::Texts;

use super::TEXTS;
use crate::books::codes::{LIST, label_of};
use crate::books::period::BookReader;
use crate::books::{self, AccountKey};
use crate::day_corrections::DatedSums;
use crate::now::TradeNow;
use crate::rights::KeepBooks;

#[derive(Clone)]
struct BooksState {
    database: Database,
    clock: Clock,
    stock: Arc<dyn StockBooks>,
    sums: DatedSums,
    now: watch::Receiver<Arc<TradeNow>>,
    codes: RecordStore,
}

impl AppState for BooksState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

impl BooksState {
    fn books(&self) -> BookReader<'_> {
        BookReader { db: &self.database.reader, stock: &*self.stock }
    }
}

type BooksPage = Page<(), BooksState>;

fn account_name(page: &BooksPage, key: &AccountKey) -> String {
    label_of(&page.l10n, &page.site.directory(), key)
}

static MENU: [MenuItem; 3] = [
    MenuItem { href: summary::PATH, label: "summary-menu", right: ViewSales, group: MenuGroup::Money, position: 10 },
    MenuItem { href: tax_return::PATH, label: "return-menu", right: ViewSales, group: MenuGroup::Money, position: 30 },
    MenuItem { href: payouts::PATH, label: "payouts-menu", right: ViewSales, group: MenuGroup::Money, position: 21 },
];

pub fn register(
    context: &mut NodeContext,
    stock: Arc<dyn StockBooks>,
    sums: DatedSums,
    now: watch::Receiver<Arc<TradeNow>>,
) -> Registration {
    books::payouts::redo_after_restores(context);
    let codes = RecordStore::of(context, LIST);
    let state =
        BooksState { database: context.database.clone(), clock: context.clock.clone(), stock, sums, now, codes };
    let area =
        ListArea { name: LIST.name, title: BooksState::PLACE.title, href: BooksState::PLACE.href, right: KeepBooks };
    Ok(Some(Pages::new(&MENU, routes, state).with_list(area)))
}

fn routes() -> Vec<GuardedRoute> {
    let view = Some(ViewSales);
    let keep = Some(KeepBooks);
    let mut routes = vec![
        get(summary::PATH, view, |route| route.to(summary::page)).for_stores().follows_switcher(),
        get(account::PATH, view, |route| route.to(account::page)).for_stores(),
        get(tax_return::PATH, view, |route| route.to(tax_return::page)).for_stores().follows_switcher(),
        get(journal::PATH, view, |route| route.to(journal::download)).for_stores(),
        get(closing::PATH, view, |route| route.to(closing::page)),
        post(closing::PATH, keep, |route| route.to(closing::submit)),
        get(payouts::PATH, view, |route| route.to(payouts::page)),
        post(payouts::PATH, keep, |route| route.to(payouts::submit)),
        post(payouts::UPLOAD, keep, |route| route.to(payouts::upload)),
        post(payouts::IMPORT, keep, |route| route.to(payouts::import_step)),
    ];
    routes.extend(records::routes::<BooksState>());
    routes.extend(api::routes());
    routes
}
