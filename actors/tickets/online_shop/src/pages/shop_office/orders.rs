//! The list of online orders, and its export.

use actix_web::web::Query;
use domain::money::Money;
use domain::word::word_of;
use tickets::rights::{ServeOnlineBuyers, ViewOnlineSales};
use web::address::with_query;
use web::components::PageLink;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::places::store_choices;
use web::report::{ReportBuilder, export};
use web::table::{Cell, Table, TableOf};

use super::listing::{self, PurchaseQuery, PurchaseStage, PurchaseSummary, SUBSETS, order_address, variant_text};
use super::settings::field;
use super::{PATH, ShopOfficePage, VENUES, bulk, own_venues, render};
use crate::TicketShop;

const ORDERS_SHOWN: usize = 50;
const EXPORTED_MAX: usize = 100_000;
const EXPORTED_AT_ONCE: usize = 500;

fn address(query: &PurchaseQuery, before: &str) -> String {
    let PurchaseQuery { find, store, session, only, from, to, .. } = query;
    let filters = [("find", find), ("store", store), ("session", session), ("only", only), ("from", from), ("to", to)];
    with_query(PATH, filters.into_iter().map(|(name, value)| (name, value.as_str())).chain([("before", before)]))
}

fn filter_form(page: &ShopOfficePage, query: &PurchaseQuery, venues: &[String]) -> Form {
    let l10n = &page.l10n;
    let input = |name, kind, value: &str| field(l10n, name, kind).optional().with(value);
    let mut subsets = vec![choice("", l10n.tr("office-only-all"))];
    subsets.extend(SUBSETS.map(|(name, _)| choice(name, variant_text(l10n, "only", name))));
    let mut fields = vec![
        input("find", FieldKind::Search, &query.find),
        input("only", FieldKind::Choice(subsets), &query.only),
        input("from", FieldKind::Day, &query.from),
        input("to", FieldKind::Day, &query.to),
    ];
    if venues.len() > 1 {
        let mut stores = vec![choice("", l10n.tr("office-all-venues"))];
        stores.extend(store_choices(&page.site.directory(), venues, &[&query.store]));
        fields.push(input("store", FieldKind::Choice(stores), &query.store));
    }
    if !query.session.is_empty() {
        fields.push(input("session", FieldKind::Whole, &query.session));
    }
    Form::get(PATH, fields, l10n.tr("search"))
}

pub(super) fn table(page: &ShopOfficePage, orders: Vec<PurchaseSummary>, venues: &[String]) -> Table {
    let l10n = &page.l10n;
    let directory = page.site.directory();
    let amount = |amount: Money| if amount.is_zero() { String::new() } else { page.amount(amount) };
    let stage = |order: &PurchaseSummary| {
        let cell = Cell::text(order.stage_text(l10n));
        match (order.trouble, order.stage) {
            (Some(trouble), _) => cell.note(variant_text(l10n, "trouble", trouble)).tone("bad"),
            (None, PurchaseStage::Issued) => cell.tone("good"),
            (None, PurchaseStage::Lapsed) => cell.tone("quiet"),
            (None, _) => cell,
        }
    };
    let mut table = TableOf::new(l10n.tr("office-orders"), orders).text(l10n.tr("column-number"), |order| {
        let placed = l10n.time(order.placed_ms, &page.clock.of_store(&order.store));
        Cell::link(order.title(l10n), order_address(&order.store, order.number)).note(placed)
    });
    if venues.len() > 1 {
        table = table.text(l10n.tr("column-store"), |order| directory.store_name(&order.store).to_owned());
    }
    table
        .text(l10n.tr("office-buyer"), |order| Cell::text(&order.email).note(&order.name))
        .text(l10n.tr("column-show"), |order| Cell::text(&order.show).note(order.starts_text(l10n)))
        .text(l10n.tr("office-state"), stage)
        .number(l10n.tr("column-tickets"), |order| l10n.count(order.ticket_count))
        .number(l10n.tr("office-paid"), |order| amount(order.paid))
        .number(l10n.tr("column-refunded"), |order| amount(order.refunded))
        .or(l10n.tr("office-no-orders"))
}

async fn all_orders(page: &ShopOfficePage, mut query: PurchaseQuery) -> Result<Vec<PurchaseSummary>, HttpError> {
    let mut orders = Vec::new();
    while orders.len() < EXPORTED_MAX {
        let found = listing::search(page, &query, EXPORTED_AT_ONCE).await?;
        orders.extend(found.orders);
        let Some(before) = found.next_before else { return Ok(orders) };
        query.before = before;
    }
    Err(HttpError::against_rules(page.l10n.tr_with("office-too-many", [("max", page.l10n.count(EXPORTED_MAX).into())])))
}

async fn file(page: &ShopOfficePage, query: &PurchaseQuery) -> HttpResult {
    let table = ReportBuilder::new(all_orders(page, query.clone()).await?)
        .text("store", |order| order.store.clone())
        .count("number", |order| order.number)
        .text("placed", |order| page.clock.of_store(&order.store).local(order.placed_ms).format("%F %T"))
        .word("stage", |order| word_of(&order.stage))
        .text("name", |order| order.name.clone())
        .text("email", |order| order.email.clone())
        .text("show", |order| order.show.clone())
        .text("starts", |order| order.starts.map(|starts| starts.to_string()).unwrap_or_default())
        .count("tickets", |order| order.ticket_count)
        .text("promo_code", |order| order.promo_code.clone())
        .money("discount", |order| order.discount.minor())
        .money("paid", |order| order.paid.minor())
        .money("refunded", |order| order.refunded.minor())
        .text("payment", |order| order.payment.clone().unwrap_or_default())
        .table();
    export::respond_off_thread("online-sales", query.format.clone(), table).await
}

pub(super) async fn page(page: Page<ViewOnlineSales, TicketShop>, query: Query<Lenient<PurchaseQuery>>) -> HttpResult {
    let page = page.erase_right();
    if !query.format.is_empty() {
        return file(&page, &query).await;
    }
    let mut layout = PageLayout::default();
    let found = listing::search(&page, &query, ORDERS_SHOWN).await;
    layout.flash.refusal = found.as_ref().err().cloned();
    let found = found.unwrap_or_default();
    let venues = Vec::from_iter(own_venues(&page).await?);
    let has_bar = query.only == "trouble" && page.may(ServeOnlineBuyers) && !found.orders.is_empty();
    let picks = Vec::from_iter(found.orders.iter().filter(|_| has_bar).map(bulk::pick));
    let mut section = Section::of(table(&page, found.orders, &venues).with_picks(picks));
    section.bulk = has_bar.then(|| bulk::bar(&page));
    let active = page.settings.current().await.map_err(HttpError::internal)?;
    if venues.iter().any(|store| active.settings.venues.contains_key(store)) {
        section = section.files(&address(&query, ""));
        section.filter = Some(filter_form(&page, &query, &venues));
    } else if page.leads_to(VENUES) {
        layout.actions.push(PageLink::new(page.tr("office-set-up"), VENUES));
    }
    section.next = found.next_before.map(|before| (page.tr("next-page"), address(&query, &before)));
    layout.sections.push(section);
    render(&page, PATH, layout)
}
