//! Customers' quotes, orders and layaways, their deposits and reserved goods, and invoices for companies.
//!
//! The head office keeps them all. Tills tell it what they did in their receipts, and ask it before they hand goods
//! over or pay a deposit back. A store server only passes these questions on. The rules are in
//! [`domain::customer_order`].
//!
//! Invariants:
//! - OD-1 An order's entries, its reservations and its row in the lists change in one transaction, under one lock.
//! - OD-2 A receipt adds one entry, however often it arrives, and is never refused: the money has moved.
//! - OD-3 An order is held for at most one open receipt. While it is, nobody else takes from it or changes it.
//! - OD-4 Whatever no receipt carries is in the trail, holds too, so a restore cannot free an order for a second
//!   receipt.
//! - OD-5 A receipt has at most one invoice, and a number is never given twice.
//!
//! Must never: move stock or count a sale. The receipt that hands the goods over does both.

mod book;
mod changes;
mod customers;
mod holds;
mod inquiries;
mod invoices;
mod pages;
mod papers;
pub mod ports;
mod postings;
mod pricing;
mod receipts;
mod records;
pub mod reports;
pub mod reservations;
pub mod rights;

use std::sync::{Arc, LazyLock};

use domain::customer_order::CustomerOrder;
use domain::ids::StoreId;
use link::requests::{CustomerOrdersRpc, Question, RequestForwarder, Undecoded};
use program::feature::{NodeContext, Registration};
use program::items::goods_follower;
use program::recovery::FeatureRecovery;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use uuid::Uuid;
use web::site::Site;
use web::texts::Texts;

use crate::book::OrderBook;
pub use crate::book::OrderBookError;
use crate::inquiries::UPSTREAM_TIMEOUT;
use crate::ports::{OwedUntil, StockOnHand};
pub use crate::pricing::OrderRequest;
use program::customers::{CustomerFinder, erasure_follower};

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "orders",
    comes_back: &["customer-orders"],
    jumps: &["order-numbers"],
    loses: &[],
    own_routes: &["/customer-orders", "/invoices", "/api/v1/customer-orders", "/api/v1/invoices"],
};

static TEXTS: LazyLock<Texts> = web::locales!("orders.ftl");

/// Places an order at the head office that `site` belongs to. The same `id` again returns the same order.
pub async fn place(
    site: &Site,
    who: &str,
    id: Uuid,
    store: StoreId,
    request: &OrderRequest,
) -> Result<CustomerOrder, OrderBookError> {
    site.app_state::<OrderBook>().ok_or(OrderBookError::Unknown)?.place(who, id, store, request).await
}

/// Runs at the head office.
pub fn register(
    context: &mut NodeContext,
    on_hand: StockOnHand,
    owed_until: OwedUntil,
    find_customer: CustomerFinder,
) -> Registration {
    let book = OrderBook {
        database: context.database.clone(),
        clock: context.clock.clone(),
        events: context.events.clone(),
        directory: context.directory.clone(),
        on_hand,
        owed_until,
        find_customer,
    };
    context.tree.group("orders", Strategy::OneForOne).child(book.clone().history_task());
    let naming = book.clone();
    let customers =
        erasure_follower(context, "orders/customers", async move |erased| Ok(naming.follow_customers(erased).await?));
    context.tree.child(customers);
    let following = book.clone();
    let goods = goods_follower(context, "orders/goods", async move |change| Ok(following.follow_goods(change).await?));
    context.tree.child(goods);
    context.apply.add(Arc::new(book.clone()));
    context.requests.route_spawned::<CustomerOrdersRpc>(book.clone());
    changes::take_part_in_restores(context, &book);
    holds::take_part_in_restores(context);
    invoices::take_part_in_restores(context);
    Ok(Some(pages::pages(book)))
}

pub fn register_at_store(context: &mut NodeContext, upstream: ActorRef<Question>) -> Registration {
    context.requests.route::<Undecoded<CustomerOrdersRpc>>(RequestForwarder { upstream, timeout: UPSTREAM_TIMEOUT });
    Ok(None)
}
