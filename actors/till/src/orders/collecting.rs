//! Hands over the goods of an order. They are sold like any others, but at the agreed prices.

use domain::customer::CustomerRecord;
use domain::customer_order::{AwaitedLine, CustomerOrderStatus};
use domain::ids::ItemCode;
use domain::quantity::Quantity;
use domain::receipt::order::{OrderStep, OrderTask};
use domain::receipt::{LineSource, NewLine, OpenReceipt, ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use messages::v1::orders::{CollectedGoods, MUST_BE_SCANNED};
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::OrderAtTill;

use super::own_order;
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::line_of;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};

impl Till {
    pub(super) async fn collect(&mut self, number: String, goods: CollectedGoods) -> Result<TillReply, TillError> {
        let open_order = self.till_state.receipt().and_then(OpenReceipt::collected_order);
        if open_order.is_none_or(|order| !order.number.eq_ignore_ascii_case(number.trim())) {
            begin_collection(&mut self.till_state, number).await?;
            Box::pin(self.add_customer_of_order()).await?;
        }

        let mut notes = Vec::new();
        if goods == CollectedGoods::All {
            let awaited = self.till_state.receipt().map(OpenReceipt::outstanding_lines).unwrap_or_default();
            for ordered in Vec::from_iter(awaited.iter().map(AwaitedLine::to_new_line)) {
                let name = ordered.name.clone();
                match self.add_ordered(ordered).await {
                    Ok(_) => {}
                    Err(TillError::Asks(_) | TillError::Refused { .. }) => notes.push(name + MUST_BE_SCANNED),
                    Err(error) => return Err(error),
                }
            }
        }
        let last = self.till_state.receipt().and_then(|receipt| receipt.lines().last()).map(|line| line.number);
        Ok(TillReply { notes, ..self.dialogue.added(&self.till_state, last) })
    }

    /// The goods are the customer's purchase, and earn their points.
    async fn add_customer_of_order(&mut self) -> Result<(), TillError> {
        self.accounts.read_record(&self.till_state).await;
        let has_nobody = self.till_state.receipt().is_some_and(|sale| sale.customer().is_none());
        match self.accounts.record(&self.till_state).filter(|_| has_nobody).map(|record| record.id.clone()) {
            Some(id) => self.accounts.customer(&mut self.till_state, &id).await.map(drop),
            None => Ok(()),
        }
    }

    /// Goods of the catalogue get the taxes and the checks of today.
    async fn add_ordered(&mut self, ordered: NewLine) -> Result<TillReply, TillError> {
        let item = self.till_state.goods().by_code(&ordered.code).await.map_err(read_error)?;
        let line = match &item {
            Some(item) => line_of(&self.till_state, item.clone(), ordered.quantity)?,
            None => ordered,
        };
        Box::pin(self.add_line(item, line, None)).await
    }
}

/// Ties the order to the open sale, or to a new one. The deposit of an order that has ended may still pay for a sale.
async fn begin_collection(till_state: &mut TillState, number: String) -> Result<(), TillError> {
    if till_state.status().linked.is_some() {
        return Err(refused(SaleError::ExchangeOpen));
    }
    if till_state.receipt().is_some_and(|receipt| receipt.opening().kind == ReceiptKind::Return) {
        return Err(refused(SaleError::ReceiptOpen));
    }
    let order = own_order(till_state, number).await?;
    if order.status() == CustomerOrderStatus::Open || !order.deposit().is_positive() {
        order.check_open(till_state.now().date_naive()).map_err(refused)?;
    }
    // Goods that are on the receipt already have their shelf price, and would be handed over a second time.
    let awaited = order.outstanding(&[]);
    let is_awaited = |code: &ItemCode| awaited.iter().any(|left| left.ordered.code == *code);
    if till_state.receipt().is_some_and(|sale| sale.live_lines().any(|line| is_awaited(&line.code))) {
        return Err(refused(SaleError::ReceiptOpen));
    }

    let mut draft = match till_state.receipt() {
        Some(sale) => ReceiptDraft { receipt: sale.clone(), records: Vec::new() },
        None => {
            let mut opening = till_state.opening(ReceiptKind::Sale, till_state.signed_on()?.number.clone(), None)?;
            opening.price_vat = order.terms.prices;
            ReceiptDraft::open(opening)
        }
    };
    if let Some(exemption) = order.terms.exemption.clone() {
        draft.decide(&ReceiptInput::Exempt(Some(exemption))).map_err(refused)?;
    }
    let task = OrderTask::new(OrderStep::Collection, order);
    draft.decide(&ReceiptInput::ForOrder(Box::new(task))).map_err(refused)?;
    till_state.commit(TillChanges::of(draft.records)).await
}

/// Gives a line that is about to be added the agreed price, if the order of the open receipt waits for its goods.
pub(crate) fn price_as_ordered(till_state: &TillState, line: &mut NewLine) -> Result<(), TillError> {
    let mut awaited = till_state.receipt().map(OpenReceipt::outstanding_lines).unwrap_or_default();
    awaited.retain(|left| left.ordered.code == line.code && left.ordered.unit == line.traits.unit);
    if awaited.is_empty() || line.quantity <= Quantity::ZERO {
        return Ok(());
    }
    let Some(left) = awaited.iter().find(|left| left.quantity >= line.quantity) else {
        return Err(refused(SaleError::MoreThanOrdered(line.name.clone())));
    };

    let part = left.part(line.quantity);
    line.price = left.ordered.price();
    line.amount = Some(part.amount);
    line.source = LineSource::Label;
    line.traits.no_discount = true;
    line.traits.collected = Some(part);
    Ok(())
}

pub(crate) fn order_view(till_state: &TillState, record: Option<&CustomerRecord>) -> Option<Box<OrderAtTill>> {
    let receipt = till_state.receipt()?;
    let order = &receipt.order()?.order;
    let used = receipt.collected_order().map(|_| till_state.credit() + receipt.deposit_moved());
    Some(Box::new(OrderAtTill {
        number: order.number.clone(),
        customer: record.map_or(&order.terms.customer.name, |record| &record.name).clone(),
        deposit_used: used.unwrap_or_default(),
    }))
}
