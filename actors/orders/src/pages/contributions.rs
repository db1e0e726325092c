//! Finds orders and invoices for searches and customers' pages, and puts the orders that need somebody into the inbox.

use std::rc::Rc;

use domain::customer_order::CustomerOrderSummary;
use sea_orm::DbErr;
use serde_json::json;
use web::address::with_query;
use web::components::{PageLink, Panel, PanelRow, StatusBadge, StatusTone, dotted};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic, SEARCH_HITS_MAX};
use web::http_error::HttpError;

use super::invoices::paper_address;
use super::list::tab_address;
use super::{NEW_ORDER, OrdersPage, address, kind_name, status_word};
use crate::invoices::{self, CustomerInvoice};
use crate::papers::invoice_title;
use crate::records::{self, OrderFilter, OrderStage};
use crate::rights::{KeepOrders, ViewOrders};

/// A copy of personal data has so many of the newest orders.
const EXPORTED_MAX: usize = 1_000;

pub(super) async fn contribute(page: OrdersPage, topic: Rc<PageTopic>) -> ContributionResult {
    let answer = match &*topic {
        PageTopic::Search(text) if page.may(ViewOrders) && !text.is_empty() => for_search(&page, text.as_str()).await,
        PageTopic::Customer { numbers, .. } if page.may(ViewOrders) => for_customer(&page, numbers).await,
        PageTopic::PersonalData { numbers } => personal_data(&page, numbers).await,
        PageTopic::Uses(goods) if page.may(ViewOrders) => waiting_for(&page, goods).await,
        PageTopic::Inbox if page.may(ViewOrders) => for_inbox(&page).await,
        _ => Ok(Contribution::default()),
    };
    answer.map_err(HttpError::internal)
}

fn order_row(page: &OrdersPage, order: CustomerOrderSummary) -> PanelRow {
    let today = page.now_at(order.store.as_str()).date_naive();
    PanelRow {
        icon: "basket",
        title: format!("{} {}", kind_name(&page.l10n, order.kind), order.number),
        href: address(order.id),
        note: dotted(&[&order.customer.name, &page.l10n.day(order.placed_on)]),
        badge: Some(StatusBadge { text: page.l10n.word(status_word(&order, today)), tone: StatusTone::Info }),
        value: page.amount(order.total),
        ..PanelRow::default()
    }
}

async fn orders_of(
    page: &OrdersPage,
    numbers: &[String],
    stores: Option<Vec<&str>>,
    limit: usize,
) -> Result<Vec<CustomerOrderSummary>, DbErr> {
    let digits = Vec::from_iter(numbers.iter().filter_map(|number| domain::loyalty::phone::digits(number)));
    let customer = Some(digits.iter().map(String::as_str).collect());
    records::list(&page.database.reader, &OrderFilter { stores, customer, ..OrderFilter::default() }, limit).await
}

async fn for_customer(page: &OrdersPage, numbers: &[String]) -> Result<Contribution, DbErr> {
    let orders = orders_of(page, numbers, page.principal.stores.only(), SEARCH_HITS_MAX).await?;
    let rows = Vec::from_iter(orders.into_iter().map(|order| order_row(page, order)));
    let id = numbers.iter().find(|number| domain::customer::is_id(number)).filter(|_| page.may(KeepOrders));
    let link = id.map(|id| PageLink::new(page.tr("order-new"), with_query(NEW_ORDER, [("customer", id.as_str())])));
    let has_content = !rows.is_empty() || link.is_some();
    let empty = page.tr("customer-no-orders");
    let panel =
        Panel { is_aside: true, position: 2, title: page.tr("menu-orders"), link, rows, empty, ..Panel::default() };
    Ok(Contribution::of_panels(Vec::from_iter(has_content.then_some(panel))))
}

async fn personal_data(page: &OrdersPage, numbers: &[String]) -> Result<Contribution, DbErr> {
    let mut orders = Vec::new();
    for summary in orders_of(page, numbers, None, EXPORTED_MAX).await? {
        let order = records::get(&page.database.reader, summary.id).await?;
        orders.push(json!({ "order": summary, "terms": order.map(|order| order.terms) }));
    }
    Ok(Contribution { personal_data: [("orders", orders.into())].into(), ..Contribution::default() })
}

async fn waiting_for(page: &OrdersPage, goods: &web::contributions::ChangingGoods) -> Result<Contribution, DbErr> {
    let reader = &page.database.reader;
    let mut links = Vec::new();
    for id in crate::reservations::orders_with(reader, goods.items.keys().map(String::as_str).collect()).await? {
        let order = records::get(reader, id).await?.filter(|it| page.principal.stores.has(it.terms.store.as_str()));
        links.extend(
            order.map(|order| PageLink::new(dotted(&[&order.number, &order.terms.customer.name]), address(id))),
        );
    }
    Ok(Contribution::of_uses(page.tr("menu-orders"), links))
}

async fn for_search(page: &OrdersPage, text: &str) -> Result<Contribution, DbErr> {
    let reader = &page.database.reader;
    let stores = &page.principal.stores;
    let filter = OrderFilter { stores: stores.only(), text, ..OrderFilter::default() };
    let invoice_row = |invoice: CustomerInvoice| PanelRow {
        icon: "receipt",
        title: invoice_title(&page.l10n, &invoice),
        href: paper_address(&invoice),
        note: dotted(&[&invoice.customer.name, &page.l10n.day(invoice.issued_on)]),
        value: page.amount(invoice.total),
        ..PanelRow::default()
    };
    let orders = records::list(reader, &filter, SEARCH_HITS_MAX).await?;
    let invoices = invoices::list(reader, stores, text, None, SEARCH_HITS_MAX).await?;
    let mut panels = vec![
        Panel {
            title: page.tr("menu-orders"),
            rows: orders.into_iter().map(|order| order_row(page, order)).collect(),
            ..Panel::default()
        },
        Panel {
            title: page.tr("menu-invoices"),
            rows: invoices.into_iter().map(invoice_row).collect(),
            ..Panel::default()
        },
    ];
    panels.retain(|panel| !panel.rows.is_empty());
    Ok(Contribution::of_panels(panels))
}

async fn for_inbox(page: &OrdersPage) -> Result<Contribution, DbErr> {
    let stores = page.chosen_stores();
    let today = page.clock.now().date_naive();
    let mut inbox = Vec::new();
    for (stage, due_before, name) in
        [(OrderStage::Open, Some(today), "overdue"), (OrderStage::ToRefund, None, "to-refund")]
    {
        let filter = OrderFilter { stores: stores.only(), stages: &[stage], due_before, ..OrderFilter::default() };
        let count = records::totals(&page.database.reader, &filter).await?.orders;
        inbox.extend((count > 0).then(|| InboxEntry {
            tone: StatusTone::Info,
            icon: "basket",
            title: page.l10n.tr_with(&format!("inbox-{name}"), [("count", count.into())]),
            place: String::new(),
            advice: page.tr(&format!("inbox-{name}-advice")),
            action: Some(PageLink::new(page.tr("menu-orders"), tab_address(stage))),
        }));
    }
    Ok(Contribution::of_inbox(inbox))
}
