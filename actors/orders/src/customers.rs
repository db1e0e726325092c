//! Ties orders to their customers. An order has its own copy of the name and the contacts, for its papers and for
//! searches. A till sends only the id, so the copy is filled in here, and it goes when the customer is erased.

use db::QueryExt;
use db::trail::Redo;
use domain::customer_order::{CustomerOrder, OrderCustomer};
use domain::validation_error;
use program::customers::{by_number, found_or_added};
use sea_orm::{DatabaseTransaction, DbErr};
use serde_json::{Value, json};

use crate::book::{OrderBook, OrderBookError};
use crate::{RECOVERY, records};

/// An order with a customer has this key until the accounts have published them.
const UNPUBLISHED: &str = "";

/// Fills in or erases the order's copy, and returns its `customer_key`. Whoever has a deposit to get back keeps a name.
pub(crate) async fn follow_record(
    db: &DatabaseTransaction,
    order: &mut CustomerOrder,
) -> Result<Option<String>, DbErr> {
    let is_settled = !order.deposit().is_positive();
    let customer = &mut order.terms.customer;
    if customer.id.is_empty() {
        return Ok(None);
    }
    let found = by_number(db, &customer.id).await?;
    if found.is_erased() && is_settled {
        *customer = customer.without_contact();
        db::changes::redact(db, RECOVERY.area, &order.number, |redo| replace_customer(redo, customer)).await?;
    } else if let Some(record) = found.record.as_ref().filter(|_| customer.name.is_empty()) {
        customer.fill_from(record);
    }
    Ok(Some(found.key.unwrap_or_else(|| UNPUBLISHED.to_owned())))
}

fn replace_customer(redo: &mut Redo, customer: &OrderCustomer) {
    let Ok(mut state) = serde_json::from_str::<Value>(redo.state.get()) else { return };
    if let Some(named) = state.pointer_mut("/order/terms/customer") {
        *named = json!(customer);
        redo.state = Redo::step(&redo.kind, &state).state;
    }
}

/// Tells a corrected name or phone from an order that has passed to somebody else, with another name and contacts.
pub(crate) fn is_same_person(before: &OrderCustomer, asked: &OrderCustomer) -> bool {
    if !asked.id.is_empty() && asked.id != before.id {
        return false;
    }
    let has_same_phone = !asked.phone.is_empty() && domain::loyalty::phone::same(&asked.phone, &before.phone);
    let has_same_mail = !asked.email.is_empty() && asked.email.eq_ignore_ascii_case(&before.email);
    let has_no_contact = asked.phone.is_empty() && asked.email.is_empty();
    has_same_phone || has_same_mail || has_no_contact || domain::text::is_same_name(&asked.name, &before.name)
}

/// Gives the customer of a new order an id: the one that was asked for, the one `found` by their contacts, or a new one.
pub(crate) async fn identify(
    db: &DatabaseTransaction,
    customer: &mut OrderCustomer,
    found: Option<String>,
) -> Result<(), OrderBookError> {
    if !customer.id.is_empty() {
        let record = by_number(db, &customer.id).await?.record;
        customer.fill_from(&record.ok_or_else(|| validation_error!("customer", "bad-customer", given = customer.id))?);
    } else {
        customer.id = found_or_added(db, found, &customer.name, customer.to_contact()).await?;
    }
    Ok(())
}

impl OrderBook {
    /// Names the orders that have arrived before their customers, and erases those of the customers with these ids.
    pub(crate) async fn follow_customers(&self, erased: Vec<&str>) -> Result<(), DbErr> {
        self.name_waiting().await?;
        self.save_again("customer", erased).await
    }

    pub(crate) async fn name_waiting(&self) -> Result<(), DbErr> {
        self.save_again("customer_key", vec![UNPUBLISHED]).await
    }

    /// Makes the orders that have one of `values` in `column` follow their customers' records.
    async fn save_again(&self, column: &str, values: Vec<&str>) -> Result<(), DbErr> {
        let mut filter = db::filter::SqlFilter::default();
        filter.among(column, Some(values));
        let select = db::sql(format!("SELECT id FROM customer_order WHERE {}", filter.sql), filter.values);
        let ids: Vec<String> = select.fetch_column(&self.database.reader).await?;
        for id in ids.iter().filter_map(|id| id.parse().ok()) {
            let transaction = self.begin().await?;
            let Some(mut order) = records::get(&transaction, id).await? else { continue };
            let before = order.terms.customer.clone();
            let key = follow_record(&transaction, &mut order).await?;
            if order.terms.customer == before {
                // Nothing has changed that a webhook should hear of.
                let update = "UPDATE customer_order SET customer_key = $1 WHERE id = $2";
                db::sql(update, [key.into(), id.to_string().into()]).execute(&transaction).await?;
            } else {
                self.save(&transaction, &order).await?;
            }
            transaction.commit().await?;
        }
        Ok(())
    }
}
