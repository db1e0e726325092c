//! Customers' quotes, orders and layaways at the till.
//!
//! Placing one and taking its first deposit need no connection, because their documents tell the head office. All else
//! begins by asking the head office for the order.
//!
//! Invariant TL-13: no goods are handed over and no deposit is refunded unless the head office holds the order for the
//! receipt. It is asked before the first tender, and the receipt's document ends the hold, however late it arrives.

mod collecting;
mod deposits;
mod placing;

use std::time::Duration;

use domain::customer_order::CustomerOrder;
use domain::receipt::ReceiptState;
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use link::requests::CustomerOrdersRpc;
use messages::v1::orders::{CustomerOrderCommand, OrderInquiry, OrderInquiryAnswer, OrderInquiryKind};
use messages::v1::till::{TillError, TillReply};

pub(crate) use self::collecting::{order_view, price_as_ordered};
pub(crate) use self::deposits::{deposit_correction, follow_corrected_deposit};
use crate::till::Till;
use crate::till_state::{TillState, refused};
use crate::upstream::ask;

/// A customer at the counter waits this long; the store waits less for the head office.
const ORDER_DEADLINE: Duration = Duration::from_secs(5);

impl Till {
    pub(crate) async fn work_on_order(&mut self, command: CustomerOrderCommand) -> Result<TillReply, TillError> {
        self.till_state.may_sell()?;
        match command {
            CustomerOrderCommand::Place(new) => self.place_order(new).await,
            CustomerOrderCommand::Find { text } => find(&self.till_state, text).await,
            CustomerOrderCommand::PayDeposit { number, amount } => {
                self.till_state.require_no_receipt()?;
                let order = by_number(&self.till_state, number).await?;
                self.open_deposit(order, amount).await
            }
            CustomerOrderCommand::Collect { number, goods } => self.collect(number, goods).await,
            CustomerOrderCommand::Cancel { number } => cancel(&mut self.till_state, number).await,
            CustomerOrderCommand::RefundDeposit { number, amount } => self.open_refund(number, amount).await,
            CustomerOrderCommand::Print { number } => {
                let order = by_number(&self.till_state, number).await?;
                self.print_order(&order).await?;
                Ok(shown(&order))
            }
        }
    }

    async fn print_order(&mut self, order: &CustomerOrder) -> Result<(), TillError> {
        let paper = self.devices.paper(&self.till_state);
        let slip = receipt_text::order_slip(&self.till_state.section(), &order.view(), &paper);
        self.devices.print_slip(&self.till_state, slip).await.map(drop)
    }
}

fn shown(order: &CustomerOrder) -> TillReply {
    TillReply { order: Some(Box::new(order.view())), ..TillReply::default() }
}

async fn inquire(till_state: &TillState, about: OrderInquiryKind) -> Result<OrderInquiryAnswer, TillError> {
    Box::pin(crate::customers::send_now(till_state)).await;
    let inquiry = OrderInquiry { after: till_state.status().last_order_receipt, about };
    match ask::<CustomerOrdersRpc>(till_state.upstream.as_ref(), &inquiry, ORDER_DEADLINE).await {
        Some(OrderInquiryAnswer::Refused(refusal)) => Err(refused(refusal)),
        Some(answer) => Ok(answer),
        None => Err(refused(SaleError::OrdersUnreachable)),
    }
}

async fn find(till_state: &TillState, text: String) -> Result<TillReply, TillError> {
    match inquire(till_state, OrderInquiryKind::Find { text }).await? {
        OrderInquiryAnswer::Order(order) => Ok(shown(&order)),
        OrderInquiryAnswer::Matches(orders) if !orders.is_empty() => {
            Ok(TillReply { orders: Some(orders), ..TillReply::default() })
        }
        _ => Err(refused(SaleError::NoSuchOrder)),
    }
}

/// A name that happens to find one order is not taken for its number.
async fn by_number(till_state: &TillState, number: String) -> Result<CustomerOrder, TillError> {
    match inquire(till_state, OrderInquiryKind::Find { text: number.clone() }).await? {
        OrderInquiryAnswer::Order(order) if order.number.eq_ignore_ascii_case(number.trim()) => Ok(*order),
        _ => Err(refused(SaleError::NoSuchOrder)),
    }
}

/// Only the order's own store hands it over, cancels it or refunds its deposit.
async fn own_order(till_state: &TillState, number: String) -> Result<CustomerOrder, TillError> {
    let order = by_number(till_state, number).await?;
    if order.terms.store == till_state.settings.store {
        return Ok(order);
    }
    let store = till_state.catalogue.directory().store_name(order.terms.store.as_str()).to_owned();
    Err(refused(SaleError::OrderElsewhere(store)))
}

async fn cancel(till_state: &mut TillState, number: String) -> Result<TillReply, TillError> {
    if till_state.receipt().is_some_and(|receipt| receipt.order().is_some()) {
        return Err(refused(SaleError::OrderOpen));
    }
    let order = own_order(till_state, number).await?;
    till_state.require(RightRequest::Right(TillRight::CancelReceipt)).await?;
    let operator = till_state.operator_name();
    match inquire(till_state, OrderInquiryKind::Cancel { order: order.id, operator }).await? {
        OrderInquiryAnswer::Order(order) => Ok(shown(&order)),
        _ => Err(refused(SaleError::NoSuchOrder)),
    }
}

/// Has the head office hold the order of a receipt whose first tender is about to be taken (TL-13).
pub(crate) async fn hold_order(till_state: &TillState) -> Result<(), TillError> {
    let Some(receipt) = till_state.receipt().filter(|receipt| *receipt.state() == ReceiptState::Open) else {
        return Ok(());
    };
    let Some(task) = receipt.order().filter(|task| task.step.needs_hold()) else { return Ok(()) };
    let settings = &till_state.settings;
    let hold = OrderInquiryKind::Hold {
        order: task.order.id,
        version: task.order.version(),
        receipt: receipt.opening().uid,
        receipt_number: format!("{}/{}-{}", settings.store, settings.till, receipt.opening().sequence),
    };
    match inquire(till_state, hold).await? {
        OrderInquiryAnswer::Held => Ok(()),
        _ => Err(refused(SaleError::OrdersUnreachable)),
    }
}
