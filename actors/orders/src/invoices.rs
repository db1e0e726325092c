//! Numbered invoices for sales, and credit notes for returns (OD-5).
//!
//! An invoice adds the two parties and a number to a receipt. Its lines and taxes are always those of the receipt.

use chrono::NaiveDate;
use db::changes::LoggedChange;
use db::filter::SqlFilter;
use db::json::{from_json, to_json};
use db::trail::Redo;
use db::{Executor, QueryExt, counters};
use domain::customer_order::OrderCustomer;
use domain::ids::{ReceiptId, StoreId};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::{TenderKind, Wallet};
use domain::validation::{ValidationError, check_text, check_year};
use domain::{require, validation_error};
use messages::v1::business::Directory;
use messages::v1::receipt::Receipt;
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use schemars::JsonSchema;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sheets::excerpt;
use trade::receipts::{self, ReceiptKey};
use web::rights::StoreScope;

use crate::RECOVERY;
use crate::book::{OrderBook, OrderBookError};
use crate::records::{self};

const REDO: &str = "customer_invoice";
const COUNTER: &str = "customer_invoice";
const REFERENCE_CHARS_MAX: usize = 128;
const NOTE_CHARS_MAX: usize = 1_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct InvoiceRequest {
    /// It is the number of a sale or a return, such as "S1/2-117".
    pub(crate) receipt: String,
    /// It needs a name and an address.
    pub(crate) customer: OrderCustomer,
    /// What was sold on credit is to be paid by this day.
    #[serde(default)]
    pub(crate) pay_by: Option<NaiveDate>,
    /// It is the customer's own number for the purchase.
    #[serde(default)]
    pub(crate) reference: String,
    /// It stands under the totals, and may name the bank account.
    #[serde(default)]
    pub(crate) note: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CustomerInvoice {
    pub(crate) number: i64,
    pub(crate) issued_on: NaiveDate,
    pub(crate) is_credit_note: bool,
    /// A credit note names the invoice of the sale, if that had one.
    pub(crate) corrects: Option<i64>,
    /// It was issued with other details in place of this earlier invoice of its receipt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) replaces: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) replaced_by: Option<i64>,
    pub(crate) receipt: String,
    pub(crate) receipt_id: ReceiptId,
    pub(crate) store: StoreId,
    pub(crate) total: Money,
    /// This part of the total was put on the customer's account, or taken off it.
    pub(crate) on_credit: Money,
    /// It is the business as it was on the day of issue.
    pub(crate) seller: OrderCustomer,
    pub(crate) customer: OrderCustomer,
    pub(crate) pay_by: Option<NaiveDate>,
    pub(crate) reference: String,
    pub(crate) note: String,
}

impl InvoiceRequest {
    fn check(&self) -> Result<(), ValidationError> {
        self.customer.check()?;
        require!(!self.customer.address.is_empty(), "address", "bad-empty");
        check_year("pay_by", self.pay_by)?;
        if !self.reference.is_empty() {
            check_text("reference", &self.reference, REFERENCE_CHARS_MAX)?;
        }
        if self.note.is_empty() {
            Ok(())
        } else {
            check_text("note", &self.note.replace(['\r', '\n'], " "), NOTE_CHARS_MAX)
        }
    }
}

/// Returns the business as papers name it. A business without an address of its own has that of its store.
pub(crate) fn seller(directory: &Directory, store: &StoreId) -> OrderCustomer {
    let profile = directory.profile(store);
    let registered = directory.business.as_ref().map(|business| business.address.clone());
    OrderCustomer {
        id: String::new(),
        name: profile.business_name.unwrap_or(profile.name),
        phone: profile.phone,
        email: String::new(),
        address: registered.filter(|address| !address.is_empty()).unwrap_or(profile.address),
        tax_number: profile.tax_number,
    }
}

pub(crate) fn take_part_in_restores(context: &NodeContext) {
    let database = context.database.clone();
    context.restore_steps.redo(REDO, async move |invoice: CustomerInvoice| {
        write(&database.writer, &invoice).await?;
        Ok(RedoOutcome::Done)
    });
}

async fn write(db: &dyn Executor, invoice: &CustomerInvoice) -> Result<(), DbErr> {
    let upsert = "INSERT INTO customer_invoice (receipt, number, store, words, body) VALUES ($1, $2, $3, $4, $5) \
        ON CONFLICT (receipt) DO UPDATE SET number = excluded.number, words = excluded.words, body = excluded.body";
    let number = invoice.number.to_string();
    // Only the invoice that stands is found by its receipt.
    let receipt = invoice.receipt_id;
    let key = if invoice.replaced_by.is_some() { format!("{receipt}/{number}") } else { receipt.to_string() };
    let values = [
        key.into(),
        invoice.number.into(),
        invoice.store.as_str().into(),
        records::search_words(&[&number, &invoice.receipt, &invoice.reference], &invoice.customer).into(),
        to_json(invoice).into(),
    ];
    db::sql(upsert, values).execute(db).await.map(drop)
}

async fn select(db: &dyn Executor, filter: SqlFilter, limit: usize) -> Result<Vec<CustomerInvoice>, DbErr> {
    let select = format!("SELECT body FROM customer_invoice WHERE {} ORDER BY number DESC LIMIT {limit}", filter.sql);
    let bodies: Vec<String> = db::sql(select, filter.values).fetch_column(db).await?;
    bodies.iter().map(|body| from_json(body)).collect()
}

pub(crate) async fn of_receipt(db: &dyn Executor, receipt: ReceiptId) -> Result<Option<CustomerInvoice>, DbErr> {
    let mut filter = SqlFilter::default();
    filter.and("receipt = ?", receipt.to_string());
    Ok(select(db, filter, 1).await?.pop())
}

pub(crate) async fn get(
    db: &dyn Executor,
    stores: &StoreScope,
    number: i64,
) -> Result<CustomerInvoice, OrderBookError> {
    let mut filter = SqlFilter::default();
    filter.and("number = ?", number);
    filter.among("store", stores.only());
    select(db, filter, 1).await?.pop().ok_or(OrderBookError::Unknown)
}

/// Lists the newest first, below the number `before`.
pub(crate) async fn list(
    db: &dyn Executor,
    stores: &StoreScope,
    text: &str,
    before: Option<i64>,
    limit: usize,
) -> Result<Vec<CustomerInvoice>, DbErr> {
    let mut filter = SqlFilter::default();
    filter.among("store", stores.only());
    records::add_search(&mut filter, text);
    if let Some(number) = before {
        filter.and("number < ?", number);
    }
    select(db, filter, limit).await
}

/// Returns the sale or return with this number or id, if it is one of these stores.
pub(crate) async fn find_receipt(
    db: &dyn Executor,
    stores: &StoreScope,
    typed: &str,
) -> Result<Receipt, OrderBookError> {
    let mut stored = None;
    let mut numbers = vec![typed.to_owned(), typed.to_uppercase()];
    // A till shows "2-117", which is enough for somebody who has one store.
    let directory = program::directory::read_business(db).await?;
    if let [only] = Vec::from_iter(directory.store_codes().filter(|store| stores.has(store)))[..] {
        numbers.push(format!("{only}/{typed}"));
    }
    for key in numbers.iter().filter_map(|text| ReceiptKey::parse(text)) {
        stored = stored.or(receipts::find(db, &key).await?);
    }
    let receipt = stored.filter(|stored| stored.kind.is_closed()).map(|stored| stored.decode()).transpose();
    let receipt = receipt.map_err(|error| DbErr::Custom(format!("the receipt {typed} cannot be read: {error}")))?;
    let receipt = receipt.filter(|receipt| stores.has(receipt.store.as_str()));
    receipt.ok_or_else(|| validation_error!("receipt", "bad-no-receipt", given = excerpt(typed)).into())
}

fn logged_fields(invoice: &CustomerInvoice) -> Value {
    let OrderCustomer { name, address, tax_number, .. } = &invoice.customer;
    json!({ "name": name, "address": address, "tax_number": tax_number, "receipt": invoice.receipt })
}

impl OrderBook {
    /// An issued invoice never changes. With other details its receipt gets a new one, which names the one that it replaces.
    pub(crate) async fn issue_invoice(
        &self,
        who: &str,
        stores: &StoreScope,
        request: InvoiceRequest,
    ) -> Result<CustomerInvoice, OrderBookError> {
        let receipt = find_receipt(&self.database.reader, stores, &request.receipt).await?;
        if receipt.moves_only_money() {
            return Err(validation_error!("receipt", "bad-only-money").into());
        }
        request.check()?;

        let transaction = self.begin().await?;
        let before = of_receipt(&transaction, receipt.uid).await?;
        let InvoiceRequest { customer, pay_by, reference, note, .. } = request;
        let note = note.replace("\r\n", "\n");
        let is_same = |it: &&CustomerInvoice| {
            it.customer == customer && it.pay_by == pay_by && it.reference == reference && it.note == note
        };
        if let Some(issued) = before.as_ref().filter(is_same) {
            return Ok(issued.clone());
        }

        let head = self.new_invoice(&transaction, &receipt).await?;
        let replaces = before.as_ref().map(|issued| issued.number);
        let invoice = CustomerInvoice { customer, pay_by, reference, note, replaces, ..head };
        let replaced = before.map(|issued| CustomerInvoice { replaced_by: Some(invoice.number), ..issued });
        let mut changes = Vec::new();
        for written in [&invoice].into_iter().chain(&replaced) {
            write(&transaction, written).await?;
            let change = LoggedChange {
                store: written.store.to_string(),
                action: if written.replaced_by.is_some() { "invoice_corrected" } else { "invoice_issued" },
                ..LoggedChange::between(
                    RECOVERY.area,
                    &written.number.to_string(),
                    &Value::Null,
                    &logged_fields(written),
                )
            };
            changes.push(change.redone_by(Redo::step(REDO, written)));
        }
        db::changes::write(&transaction, who, self.clock.now().timestamp_millis(), changes).await?;
        transaction.commit().await?;
        Ok(invoice)
    }

    /// Returns how much of what an invoice has put on the customer's account is still owed. Payments settle the oldest first.
    pub(crate) async fn left_to_pay(&self, invoice: &CustomerInvoice, receipt: &Receipt) -> Result<Money, DbErr> {
        let debit = receipt.debits().find(|debit| debit.wallet == Wallet::Credit);
        let Some(debit) = debit.filter(|_| invoice.on_credit.is_positive()) else { return Ok(invoice.on_credit) };
        let owed = (self.owed_until)(&self.database.reader, debit.owner, receipt.uid).await?;
        Ok(owed.map_or(invoice.on_credit, |owed| owed.clamp(Money::ZERO, invoice.on_credit)))
    }

    async fn new_invoice(
        &self,
        transaction: &DatabaseTransaction,
        receipt: &Receipt,
    ) -> Result<CustomerInvoice, DbErr> {
        let mut corrects = None;
        if let Some(sale) = receipt.of {
            corrects = of_receipt(transaction, sale).await?.map(|invoice| invoice.number);
        }
        let on_credit = receipt.tenders.iter().filter(|paid| paid.tender == TenderKind::Credit);
        Ok(CustomerInvoice {
            number: counters::next(transaction, COUNTER, 0).await?,
            issued_on: self.now_at(receipt.store.as_str()).date_naive(),
            is_credit_note: receipt.kind == ReceiptKind::Return,
            corrects,
            replaces: None,
            replaced_by: None,
            receipt: receipt.full_number(),
            receipt_id: receipt.uid,
            store: receipt.store.clone(),
            total: receipt.total,
            on_credit: on_credit.map(|paid| paid.amount).sum(),
            seller: seller(&self.clock.directory(), &receipt.store),
            customer: OrderCustomer::default(),
            pay_by: None,
            reference: String::new(),
            note: String::new(),
        })
    }
}
