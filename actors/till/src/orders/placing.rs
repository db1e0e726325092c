//! Makes an order of the goods on the open sale. The sale is parked and at once taken up by the order, so it counts
//! neither as sold nor as cancelled.

use domain::claims::{ClaimKind, ClaimState};
use domain::customer::CustomerRecord;
use domain::customer_order::{CustomerOrder, CustomerOrderTerms, ORDERED_LINES_MAX, OrderCustomer, OrderedLine};
use domain::receipt::order::{OrderStep, OrderTask};
use domain::receipt::{Line, LineSource, OpenReceipt, ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use domain::tax::{ExemptBy, Exemption, LineTax};
use messages::v1::document::{Document, ParkedRecalled, ReceiptParked};
use messages::v1::orders::NewOrderAtTill;
use messages::v1::till::{Printout, TillError, TillReply};

use super::shown;
use crate::customers;
use crate::sale::draft::ReceiptDraft;
use crate::storage::store::{ReceiptEnd, ReceiptOutcome, TillChanges};
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};

impl Till {
    pub(super) async fn place_order(&mut self, new: NewOrderAtTill) -> Result<TillReply, TillError> {
        let till_state = &mut self.till_state;
        if till_state.status().linked.is_some() {
            return Err(refused(SaleError::ExchangeOpen));
        }
        let Some(sale) = till_state.receipt() else { return Err(refused(SaleError::EmptyReceipt)) };
        let deposit = new.deposit;
        let mut order = order_of(till_state, sale, new, self.accounts.record(till_state))?;
        if !deposit.is_zero() {
            order.check_deposit(deposit, till_state.now().date_naive()).map_err(refused)?;
        }

        if order.terms.customer.id.is_empty() {
            order.terms.customer.id = Box::pin(find_or_add(till_state, &order.terms.customer)).await?;
        }
        let changes = placement(till_state, sale, &order)?;
        till_state.commit(changes).await?;
        self.accounts.release_held(&self.till_state);
        self.dialogue.added(&self.till_state, None);

        let printout = match self.print_order(&order).await {
            Ok(()) => Some(Printout::Printed),
            Err(TillError::Refused { facts, .. }) => facts.reason.map(|reason| Printout::NotPrinted(Box::new(reason))),
            Err(_) => None,
        };
        let reply = TillReply { printout, ..shown(&order) };
        if deposit.is_zero() {
            return Ok(reply);
        }
        let opened = self.open_deposit(order, deposit).await?;
        Ok(TillReply { due: opened.due, line: opened.line, ..reply })
    }
}

/// Returns the id of the customer who has the phone or the mail address, or of a new one.
async fn find_or_add(till_state: &TillState, typed: &OrderCustomer) -> Result<String, TillError> {
    let contact = typed.to_contact();
    if let Some(known) = customers::known_by(till_state, &contact).await.map_err(read_error)?.pop() {
        return Ok(known.id);
    }
    let added = customers::add(till_state, &typed.name, contact).await?;
    // The order then has its name as soon as it arrives.
    customers::send_now(till_state).await;
    Ok(added.id)
}

/// The order is for the customer `on_sale`, unless another name was typed.
fn order_of(
    till_state: &TillState,
    sale: &OpenReceipt,
    mut new: NewOrderAtTill,
    on_sale: Option<&CustomerRecord>,
) -> Result<CustomerOrder, TillError> {
    if let Some(record) = on_sale.filter(|record| new.customer.name.is_empty() || new.customer.name == record.name) {
        new.customer.fill_from(record);
    }
    let opening = sale.opening();
    let settings = &till_state.settings;
    let terms = CustomerOrderTerms {
        kind: new.kind,
        store: settings.store.clone(),
        customer: new.customer,
        due: new.due,
        reference: String::new(),
        note: String::new(),
        prices: opening.price_vat,
        vat_rounding: opening.vat_rounding,
        // An exemption by the customer's record would end with that customer's card, which the order does not have.
        exemption: sale.exemption().map(|exemption| Exemption { by: ExemptBy::Cashier, ..exemption.clone() }),
        lines: ordered_lines(sale).map_err(refused)?,
    };
    if terms.check().is_err() || terms.due.is_some_and(|due| due < till_state.now().date_naive()) {
        return Err(refused(SaleError::NotAnOrder));
    }
    Ok(CustomerOrder {
        id: opening.uid.0,
        number: format!("{}/{}-{}", settings.store, settings.till, opening.sequence),
        placed_at: till_state.now(),
        placed_by: opening.operator.to_string(),
        revision: 1,
        terms,
        cancelled_by: None,
        entries: Vec::new(),
    })
}

/// The deposits on bottles are left out, since the sale adds them again.
fn ordered_lines(sale: &OpenReceipt) -> Result<Vec<OrderedLine>, SaleError> {
    if sale.opening().kind != ReceiptKind::Sale {
        return Err(SaleError::ReceiptOpen);
    }
    // The head office frees the coupon of a parked receipt, so its discount could be had again and again.
    if sale.claims().all().any(|(claim, state)| claim.kind == ClaimKind::Promotion && state != ClaimState::Released) {
        return Err(SaleError::OrderWithCoupon);
    }
    let is_orderable =
        |line: &Line| !line.traits.is_money() && line.traits.ticket.is_none() && line.source != LineSource::Ordered;
    if let Some(line) = sale.live_lines().find(|line| !is_orderable(line)) {
        return Err(SaleError::NotOrderable(line.name.clone()));
    }

    let goods = sale.live_lines().filter(|line| line.traits.deposit_of.is_none());
    let lines = Vec::from_iter((1..).zip(goods).map(|(number, line)| OrderedLine {
        line: number,
        code: line.code.clone(),
        name: line.name.clone(),
        quantity: line.quantity,
        unit: line.traits.unit,
        amount: line.amount,
        vat_rate: line.vat_rate,
        taxes: line.taxes.iter().map(LineTax::unsettled).collect(),
    }));
    match lines.len() {
        0 => Err(SaleError::EmptyReceipt),
        1..=ORDERED_LINES_MAX => Ok(lines),
        _ => Err(SaleError::OrderTooLong),
    }
}

fn placement(till_state: &TillState, sale: &OpenReceipt, order: &CustomerOrder) -> Result<TillChanges, TillError> {
    let at = order.placed_at;
    let name = order.number.clone();
    let task = OrderTask::new(OrderStep::Placement, order.clone());
    let mut draft = ReceiptDraft { receipt: sale.clone(), records: Vec::new() };
    draft.decide(&ReceiptInput::ForOrder(Box::new(task))).map_err(refused)?;
    draft.decide(&ReceiptInput::Park { at, name: name.clone() }).map_err(refused)?;

    let parked = till_state.dated_receipt(&draft.receipt, at, None)?;
    let taken_up = ParkedRecalled {
        store: parked.store.clone(),
        till: parked.till,
        at,
        parked: parked.uid,
        by: parked.uid,
        by_sequence: parked.sequence,
    };
    let document = ReceiptParked { receipt: parked.clone(), name: name.clone() };
    Ok(TillChanges {
        records: draft.records,
        // The store hears first that it is taken up, so that no other till can ever recall it.
        documents: vec![Document::ParkedRecalled(taken_up), Document::ReceiptParked(Box::new(document))],
        recalled: Some(parked.uid),
        ended: Some(ReceiptOutcome { receipt: parked, how: ReceiptEnd::Parked(name) }),
        ..TillChanges::default()
    })
}
