//! What pages and programs do to orders: place, change, cancel, and enter money that moved outside the tills.
//!
//! Each change goes to the log of changes and to the trail (OD-4).

use chrono::{Months, NaiveDate};
use db::changes::LoggedChange;
use db::json::to_json;
use db::trail::Redo;
use db::{QueryExt, counters};
use domain::customer_order::{CustomerOrder, CustomerOrderKind, CustomerOrderStatus, OrderEntry, OrderEntryKind};
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::sale_error::SaleError;
use domain::validation::{ValidationError, check_text};
use domain::{require, validation_error};
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use schemars::JsonSchema;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::book::{OrderBook, OrderBookError};
use crate::pricing::{OrderCatalogue, OrderRequest};
use crate::records::{self, without_entries};
use crate::{RECOVERY, customers, holds, reservations};

const REDO: &str = "customer_order";
const COUNTER: &str = "customer_order";
/// Numbers of four digits are hard to take for a quantity or a price.
const BEFORE_FIRST_NUMBER: i64 = 1_000;
const REFERENCE_CHARS_MAX: usize = 128;

/// The trail keeps this for a restore.
#[derive(Serialize, Deserialize)]
struct OrderRedo {
    /// It has only the entry that the action made, if any.
    order: CustomerOrder,
    /// Only a placement has one.
    fingerprint: Option<Uuid>,
}

/// Money that moved by a bank transfer or in a web shop.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutsidePayment {
    pub(crate) amount: Money,
    /// It names the transfer or the web shop's payment.
    pub(crate) reference: String,
    /// The first deposit makes an order of a quote. Without this, it is refused if the store lacks the goods.
    #[serde(default)]
    pub(crate) allow_backorder: bool,
    /// The money moved on this day, which must be over or today. The default is today.
    #[serde(default)]
    pub(crate) day: Option<NaiveDate>,
}

/// Makes the id of what a request creates. The same key of the same sender gives the same id, so a repeat finds it.
pub(crate) fn request_id(who: &str, key: Option<&str>) -> Uuid {
    key.map_or_else(Uuid::now_v7, |key| Uuid::new_v5(&Uuid::NAMESPACE_OID, format!("{who}\n{key}").as_bytes()))
}

pub(crate) fn take_part_in_restores(context: &NodeContext, book: &OrderBook) {
    let book = book.clone();
    context.restore_steps.redo(REDO, async move |OrderRedo { order, fingerprint }| {
        let transaction = book.begin().await?;
        let mut stored = book.put_if_newer(&transaction, without_entries(&order)).await?;
        for entry in order.entries {
            book.add_entry(&transaction, &mut stored, entry).await?;
        }
        if let Some(fingerprint) = fingerprint {
            set_fingerprint(&transaction, order.id, fingerprint).await?;
        }
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });
}

async fn set_fingerprint(transaction: &DatabaseTransaction, id: Uuid, fingerprint: Uuid) -> Result<(), DbErr> {
    let update = "UPDATE customer_order SET fingerprint = $1 WHERE id = $2";
    db::sql(update, [fingerprint.to_string().into(), id.to_string().into()]).execute(transaction).await.map(drop)
}

/// Makes an entry for the log of changes that has these new values.
pub(crate) fn logged<const N: usize>(
    order: &CustomerOrder,
    action: &'static str,
    fields: [(&str, String); N],
) -> LoggedChange {
    LoggedChange {
        area: RECOVERY.area,
        subject: order.number.clone(),
        name: order.terms.customer.name.clone(),
        store: order.terms.store.to_string(),
        action,
        fields: fields.into_iter().map(|(name, value)| (name.to_owned(), json!([null, value]))).collect(),
        ..LoggedChange::default()
    }
}

fn logged_terms(order: &CustomerOrder) -> Value {
    let terms = &order.terms;
    let lines = terms.lines.iter().map(|line| format!("{} × {} = {}", line.quantity, line.name, line.amount));
    json!({
        "name": terms.customer.name,
        "kind": terms.kind,
        "store": terms.store,
        "due": terms.due,
        "note": Some(&terms.note).filter(|note| !note.is_empty()),
        "items": Vec::from_iter(lines),
    })
}

impl OrderBook {
    /// Stores the terms unless later ones are known, and returns the order as it is then.
    pub(crate) async fn put_if_newer(
        &self,
        transaction: &DatabaseTransaction,
        mut order: CustomerOrder,
    ) -> Result<CustomerOrder, DbErr> {
        match records::get(transaction, order.id).await? {
            Some(stored) if stored.revision >= order.revision => return Ok(stored),
            Some(stored) => order.entries = stored.entries,
            None => {}
        }
        self.save(transaction, &order).await?;
        Ok(order)
    }

    async fn commit(
        &self,
        transaction: DatabaseTransaction,
        who: &str,
        change: LoggedChange,
        redo: OrderRedo,
    ) -> Result<(), DbErr> {
        let change = change.redone_by(Redo::step(REDO, &redo));
        db::changes::write(&transaction, who, self.clock.now().timestamp_millis(), [change]).await?;
        transaction.commit().await
    }

    /// If there is an order with this `id`, it is returned, or refused if it was placed by another request.
    pub(crate) async fn place(
        &self,
        who: &str,
        id: Uuid,
        store: StoreId,
        request: &OrderRequest,
    ) -> Result<CustomerOrder, OrderBookError> {
        let fingerprint = Uuid::new_v5(&id, to_json(request).as_bytes());
        let known_customer = (self.find_customer)(request.customer.to_contact()).await;
        let now = self.now_at(store.as_str());
        let transaction = self.begin().await?;
        if let Some(placed) = records::get(&transaction, id).await? {
            let select = db::sql("SELECT fingerprint FROM customer_order WHERE id = $1", [id.to_string().into()]);
            let is_repeat = select.fetch_value(&transaction).await? == Some(fingerprint.to_string());
            return if is_repeat { Ok(placed) } else { Err(validation_error!("", "bad-key-reused").into()) };
        }

        let customer_id = Some(&request.customer.id).filter(|id| !id.is_empty()).or(known_customer.as_ref());
        let customer_id = customer_id.map_or("", String::as_str);
        let catalogue = OrderCatalogue::read(&transaction, store, now, &request.lines, customer_id).await?;
        let mut terms = catalogue.terms(request, None)?;
        customers::identify(&transaction, &mut terms.customer, known_customer).await?;
        let order = CustomerOrder {
            id,
            number: counters::next(&transaction, COUNTER, BEFORE_FIRST_NUMBER).await?.to_string(),
            placed_at: now,
            placed_by: who.to_owned(),
            revision: 1,
            terms,
            cancelled_by: None,
            entries: Vec::new(),
        };
        if !request.allow_backorder {
            self.require_stock(&transaction, &order, None).await?;
        }
        self.save(&transaction, &order).await?;
        set_fingerprint(&transaction, id, fingerprint).await?;

        let fields = LoggedChange::between("", "", &Value::Null, &logged_terms(&order)).fields;
        let change = LoggedChange { fields, ..logged(&order, "added", []) };
        self.commit(transaction, who, change, OrderRedo { order: order.clone(), fingerprint: Some(fingerprint) })
            .await?;
        Ok(order)
    }

    /// Replaces the terms. With `revision`, it refuses an order that somebody else has changed since.
    pub(crate) async fn change(
        &self,
        who: &str,
        id: Uuid,
        revision: Option<u32>,
        store: StoreId,
        request: &OrderRequest,
    ) -> Result<CustomerOrder, OrderBookError> {
        let known_customer = (self.find_customer)(request.customer.to_contact()).await;
        let now = self.now_at(store.as_str());
        let transaction = self.begin().await?;
        let before = records::get(&transaction, id).await?.ok_or(OrderBookError::Unknown)?;
        let is_same_person = customers::is_same_person(&before.terms.customer, &request.customer);
        let customer_id = match &request.customer.id {
            _ if is_same_person => before.terms.customer.id.clone(),
            asked if *asked != before.terms.customer.id && !asked.is_empty() => asked.clone(),
            _ => known_customer.unwrap_or_default(),
        };
        let catalogue = OrderCatalogue::read(&transaction, store, now, &request.lines, &customer_id).await?;
        let mut terms = catalogue.terms(request, Some(&before))?;
        terms.customer.id = customer_id;
        if !is_same_person {
            customers::identify(&transaction, &mut terms.customer, None).await?;
        }
        if terms == before.terms {
            return Ok(before);
        }
        if revision.is_some_and(|seen| seen != before.revision) {
            return Err(validation_error!("", "bad-changed-meanwhile").into());
        }
        // An order whose terms were lost has no lines, and so only seems to be handed over.
        if before.status() != CustomerOrderStatus::Open && before.revision > 0 {
            return Err(SaleError::OrderEnded.into());
        }
        holds::require_free(&transaction, id).await?;

        let order = CustomerOrder { revision: before.revision + 1, terms, ..before.clone() };
        if !request.allow_backorder {
            self.require_stock(&transaction, &order, Some(&before)).await?;
        }
        self.save(&transaction, &order).await?;
        let fields = LoggedChange::between("", "", &logged_terms(&before), &logged_terms(&order)).fields;
        // The log leaves out a "changed" entry without fields, and with it what a restore needs.
        let action = if fields.is_empty() { "details_changed" } else { "changed" };
        let change = LoggedChange { fields, ..logged(&order, action, []) };
        self.commit(transaction, who, change, OrderRedo { order: without_entries(&order), fingerprint: None }).await?;
        Ok(order)
    }

    /// Only what the order reserves beyond `before` must be there.
    async fn require_stock(
        &self,
        transaction: &DatabaseTransaction,
        order: &CustomerOrder,
        before: Option<&CustomerOrder>,
    ) -> Result<(), OrderBookError> {
        let store = &order.terms.store;
        let own = before.filter(|before| before.terms.store == *store).map(reservations::of_order).unwrap_or_default();
        let needed = reservations::of_order(order);
        let items = Vec::from_iter(needed.keys().cloned());
        let available = self.available(transaction, store.as_str(), &items).await?;
        for (place, line) in (1_usize..).zip(&order.terms.lines) {
            let item = &line.code.0;
            let Some(free) = available.get(item) else { continue };
            let most = (*free).max(Quantity::ZERO) + own.get(item).copied().unwrap_or_default();
            if needed.get(item).is_some_and(|quantity| *quantity > most) {
                let field = format!("{place}.quantity");
                return Err(validation_error!(field, "bad-not-in-stock", name = line.name, available = most).into());
            }
        }
        Ok(())
    }

    /// Frees the goods. The deposit stays until it is refunded. An order that is cancelled already is returned.
    pub(crate) async fn cancel(&self, who: &str, id: Uuid) -> Result<CustomerOrder, OrderBookError> {
        let transaction = self.begin().await?;
        let before = records::get(&transaction, id).await?.ok_or(OrderBookError::Unknown)?;
        match before.status() {
            CustomerOrderStatus::Cancelled => return Ok(before),
            CustomerOrderStatus::Collected => return Err(SaleError::OrderEnded.into()),
            CustomerOrderStatus::Open => holds::require_free(&transaction, id).await?,
        }
        let order = CustomerOrder { revision: before.revision + 1, cancelled_by: Some(who.to_owned()), ..before };
        self.save(&transaction, &order).await?;
        let redo = OrderRedo { order: without_entries(&order), fingerprint: None };
        self.commit(transaction, who, logged(&order, "cancelled", []), redo).await?;
        Ok(order)
    }

    /// Enters a deposit or its refund. If the order has an entry with `entry_id`, nothing is added.
    pub(crate) async fn enter_payment(
        &self,
        who: &str,
        id: Uuid,
        entry_id: Uuid,
        kind: OrderEntryKind,
        payment: OutsidePayment,
    ) -> Result<CustomerOrder, OrderBookError> {
        let OutsidePayment { amount, reference, allow_backorder, day } = payment;
        check_text("reference", &reference, REFERENCE_CHARS_MAX)?;
        // The same key may come with another order.
        let entry_id = Uuid::new_v5(&id, entry_id.as_bytes());
        let transaction = self.begin().await?;
        let mut order = records::get(&transaction, id).await?.ok_or(OrderBookError::Unknown)?;
        if let Some(entered) = order.entries.iter().find(|entry| entry.id == entry_id) {
            require_same(entered, kind, amount, &reference)?;
            return Ok(order);
        }

        let now = self.now_at(order.terms.store.as_str());
        let today = self.clock.of_store(order.terms.store.as_str()).today();
        let day = day.unwrap_or(today);
        check_payment_day(day, today)?;
        if kind == OrderEntryKind::Refund {
            order.check_refund(amount)?;
            holds::require_free(&transaction, id).await?;
        } else {
            order.check_deposit(amount, now.date_naive())?;
        }
        let action = if kind == OrderEntryKind::Refund { "deposit_refunded" } else { "deposit_entered" };
        let change = logged(&order, action, [("amount", amount.to_string()), ("note", reference.clone())]);
        let entry = OrderEntry {
            id: entry_id,
            kind,
            at: now,
            day,
            store: order.terms.store.clone(),
            who: who.to_owned(),
            receipt: None,
            reference,
            amount,
            tenders: Vec::new(),
            lines: Vec::new(),
            corrects: None,
        };
        let with_entry = CustomerOrder { entries: vec![entry.clone()], ..order.clone() };
        if order.kind() == CustomerOrderKind::Quote && !allow_backorder {
            self.require_stock(&transaction, &with_entry, None).await?;
        }
        let redo = OrderRedo { order: with_entry, fingerprint: None };
        self.add_entry(&transaction, &mut order, entry).await?;
        self.commit(transaction, who, change, redo).await?;
        Ok(order)
    }
}

fn check_payment_day(day: NaiveDate, today: NaiveDate) -> Result<(), ValidationError> {
    let first = today - Months::new(12);
    require!((first..=today).contains(&day), "day", "bad-range", given = day, min = first, max = today);
    Ok(())
}

fn require_same(
    entered: &OrderEntry,
    kind: OrderEntryKind,
    amount: Money,
    reference: &str,
) -> Result<(), ValidationError> {
    require!(entered.kind == kind && entered.amount == amount && entered.reference == reference, "", "bad-key-reused");
    Ok(())
}
