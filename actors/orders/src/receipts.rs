//! What receipts do to orders, in the transaction that applies them (OD-2).

use db::incidents;
use domain::customer_order::{CustomerOrder, CustomerOrderKind, CustomerOrderTerms, OrderCustomer};
use domain::receipt::VatRounding;
use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::incoming::IncomingDocument;
use messages::v1::document::Document;
use messages::v1::orders::ReceiptOrder;
use messages::v1::receipt::Receipt;
use sea_orm::{DatabaseTransaction, DbErr};

use crate::book::{OrderBook, lock};
use crate::holds::OrderHold;
use crate::records;

struct OrderReceipt {
    receipt: Receipt,
    order: ReceiptOrder,
    is_paid: bool,
}

impl OrderReceipt {
    fn new(receipt: &Receipt, is_paid: bool) -> Option<OrderReceipt> {
        Some(OrderReceipt { order: *receipt.order.clone()?, receipt: receipt.clone(), is_paid })
    }

    fn of_document(received: &IncomingDocument) -> Option<OrderReceipt> {
        match received.decoded().ok()? {
            Document::ReceiptClosed(receipt) => OrderReceipt::new(receipt, true),
            Document::ReceiptCancelled(cancelled) => OrderReceipt::new(&cancelled.receipt, false),
            Document::ReceiptParked(parked) => OrderReceipt::new(&parked.receipt, false),
            _ => None,
        }
    }

    fn to_order(&self, revision: u32, terms: CustomerOrderTerms) -> CustomerOrder {
        CustomerOrder {
            id: self.order.id,
            number: self.order.number.replace('\0', ""),
            placed_at: self.receipt.at,
            placed_by: self.receipt.operator.to_string(),
            revision,
            terms,
            cancelled_by: None,
            entries: Vec::new(),
        }
    }

    /// It keeps the money of an order whose terms have not arrived yet, as after a restore.
    fn to_order_without_terms(&self) -> CustomerOrder {
        let terms = CustomerOrderTerms {
            kind: CustomerOrderKind::Order,
            store: self.receipt.store.clone(),
            customer: OrderCustomer::default(),
            due: None,
            reference: String::new(),
            note: String::new(),
            prices: self.receipt.price_vat(),
            vat_rounding: VatRounding::Line,
            exemption: None,
            lines: Vec::new(),
        };
        self.to_order(0, terms)
    }

    async fn apply(&self, book: &OrderBook, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let ended = OrderHold {
            receipt: self.receipt.uid.to_string(),
            order_id: self.order.id.to_string(),
            place: self.receipt.full_number(),
            at_ms: self.receipt.at.timestamp_millis(),
            is_ended: true,
        };
        ended.write(transaction).await?;

        if let Some(terms) = self.order.terms.clone().filter(|terms| terms.check().is_ok()) {
            book.put_if_newer(transaction, self.to_order(1, terms)).await?;
        }
        let Some(entry) = self.receipt.order_entry().filter(|_| self.is_paid) else { return Ok(()) };
        let stored = records::get(transaction, self.order.id).await?;
        let mut order = stored.unwrap_or_else(|| self.to_order_without_terms());
        let takes_from_order = self.order.step.needs_hold() && entry.corrects.is_none();
        book.add_entry(transaction, &mut order, entry).await?;
        if takes_from_order && order.revision > 0 && order.is_overdrawn() {
            self.report_overdrawn(transaction, &order).await?;
        }
        Ok(())
    }

    async fn report_overdrawn(&self, transaction: &DatabaseTransaction, order: &CustomerOrder) -> Result<(), DbErr> {
        let receipt = &self.receipt;
        let text =
            format!("Receipt {} took more from order {} than was left of it.", receipt.full_number(), order.number);
        let till = (receipt.store.to_string(), receipt.till.0.into());
        let incident = incidents::row("order_overdrawn", receipt.uid.0, till, receipt.at.timestamp_millis(), "", text);
        incidents::write(transaction, incident.into()).await
    }
}

impl DocumentHook for OrderBook {
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        Box::pin(async move {
            let receipts = Vec::from_iter(documents.iter().copied().filter_map(OrderReceipt::of_document));
            if !receipts.is_empty() {
                lock(transaction).await?;
            }
            for receipt in receipts {
                receipt.apply(self, transaction).await?;
            }
            Ok(())
        })
    }
}
