//! Answers the tills' questions about orders.

use std::time::Duration;

use domain::ids::ReceiptId;
use domain::sale_error::SaleError;
use link::apply::Peer;
use link::requests::{CustomerOrdersRpc, RequestRefusal, Responder};
use messages::v1::orders::{OrderInquiry, OrderInquiryAnswer, OrderInquiryKind};
use sea_orm::DbErr;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::book::{OrderBook, OrderBookError};
use crate::holds::{self, OrderHold};
use crate::records::{self, OrderFilter, OrderStage};

/// The till waits a second longer.
pub(crate) const UPSTREAM_TIMEOUT: Duration = Duration::from_secs(4);
/// A question may overtake the till's last receipt, so it waits this long for it. Safety does not depend on that.
const RECEIPT_WAIT_MAX: Duration = Duration::from_millis(1_500);
const RECEIPT_POLL_INTERVAL: Duration = Duration::from_millis(25);
const MATCHES_MAX: usize = 20;
const NAME_CHARS_MAX: usize = 128;

impl Responder<CustomerOrdersRpc> for OrderBook {
    async fn respond(&self, from: &Peer, inquiry: OrderInquiry) -> Result<OrderInquiryAnswer, RequestRefusal> {
        match self.answer(from.store_code(), inquiry).await {
            Ok(answer) => Ok(answer),
            Err(OrderBookError::Refused(refusal)) => Ok(OrderInquiryAnswer::Refused(refusal)),
            Err(OrderBookError::Unknown | OrderBookError::Invalid(_)) => {
                Ok(OrderInquiryAnswer::Refused(SaleError::NoSuchOrder))
            }
            Err(OrderBookError::Database(error)) => Err(RequestRefusal::other(error)),
        }
    }
}

fn plain(text: &str) -> String {
    text.chars().filter(|sign| !sign.is_control()).take(NAME_CHARS_MAX).collect()
}

impl OrderBook {
    async fn answer(&self, store: &str, inquiry: OrderInquiry) -> Result<OrderInquiryAnswer, OrderBookError> {
        if let Some(receipt) = inquiry.after {
            self.wait_for(receipt).await?;
        }
        self.name_waiting().await?;
        match inquiry.about {
            OrderInquiryKind::Find { text } => self.find(store, text.trim()).await,
            OrderInquiryKind::Hold { order, version, receipt, receipt_number } => {
                self.require_own(store, order).await?;
                self.hold(order, version, receipt, &receipt_number).await?;
                Ok(OrderInquiryAnswer::Held)
            }
            OrderInquiryKind::Cancel { order, operator } => {
                self.require_own(store, order).await?;
                let who = format!("{} ({store})", plain(&operator));
                Ok(OrderInquiryAnswer::Order(Box::new(self.cancel(&who, order).await?)))
            }
        }
    }

    async fn wait_for(&self, receipt: ReceiptId) -> Result<(), DbErr> {
        let deadline = Instant::now() + RECEIPT_WAIT_MAX;
        while !holds::has_ended(&self.database.reader, receipt).await? && Instant::now() < deadline {
            sleep(RECEIPT_POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn require_own(&self, store: &str, id: Uuid) -> Result<(), OrderBookError> {
        let order = records::get(&self.database.reader, id).await?.ok_or(OrderBookError::Unknown)?;
        let own = order.terms.store.as_str();
        if own == store {
            return Ok(());
        }
        Err(SaleError::OrderElsewhere(self.clock.directory().store_name(own).to_owned()).into())
    }

    /// A search looks in the whole chain. Ended orders are listed only if no other fits.
    async fn find(&self, store: &str, text: &str) -> Result<OrderInquiryAnswer, OrderBookError> {
        let snapshot = db::database::snapshot(&self.database.reader).await?;
        let mut order = records::by_number(&snapshot, text).await?;
        let mut matches = Vec::new();
        if order.is_none() {
            let stores = text.is_empty().then(|| vec![store]);
            let unfinished = OrderFilter { stores, stages: &OrderStage::UNFINISHED, text, ..OrderFilter::default() };
            matches = records::list(&snapshot, &unfinished, MATCHES_MAX).await?;
            if matches.is_empty() && !text.is_empty() {
                matches = records::list(&snapshot, &OrderFilter { stages: &[], ..unfinished }, MATCHES_MAX).await?;
            }
        }
        if let [only] = matches.as_slice()
            && !text.is_empty()
        {
            order = records::get(&snapshot, only.id).await?;
        }
        snapshot.commit().await?;
        Ok(order.map_or(OrderInquiryAnswer::Matches(matches), |order| OrderInquiryAnswer::Order(Box::new(order))))
    }

    /// A receipt that has the hold already gets it again, since the first answer may have been lost.
    async fn hold(&self, id: Uuid, version: Uuid, receipt: ReceiptId, number: &str) -> Result<(), OrderBookError> {
        let transaction = self.begin().await?;
        match holds::of_order(&transaction, id).await? {
            Some(hold) if hold.receipt == receipt.to_string() => return Ok(()),
            Some(hold) => return Err(SaleError::OrderHeld(hold.place).into()),
            None => {}
        }
        let order = records::get(&transaction, id).await?.ok_or(OrderBookError::Unknown)?;
        if order.version() != version || holds::has_ended(&transaction, receipt).await? {
            return Err(SaleError::OrderChanged.into());
        }
        let hold = OrderHold {
            receipt: receipt.to_string(),
            order_id: id.to_string(),
            place: plain(number),
            at_ms: self.clock.now().timestamp_millis(),
            is_ended: false,
        };
        holds::take(&transaction, &hold).await?;
        Ok(transaction.commit().await?)
    }
}
