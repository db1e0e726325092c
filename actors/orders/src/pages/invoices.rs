//! The list of invoices, the form that issues one, and its paper.

use actix_web::web::{Path, Query};
use domain::customer_order::OrderCustomer;
use serde::Deserialize;
use serde_json::{Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::table::{Cell, TableOf};

use super::list::shown_stores;
use super::{INVOICES, OrdersPage, label, optional_field, parse_day, pdf_response, refusal};
use crate::book::{OrderBook, OrderBookError};
use crate::invoices::{self, CustomerInvoice, InvoiceRequest};
use crate::papers::{CustomerPapers, invoice_title};
use crate::records;
use crate::rights::{IssueInvoices, ViewOrders};

const PAGE_INVOICES: usize = 50;

#[derive(Default, Deserialize)]
pub(super) struct InvoiceListQuery {
    store: String,
    find: String,
    before: String,
    /// The form is filled in for this receipt.
    receipt: String,
    /// It is the number of the invoice that was just issued.
    done: String,
}

#[derive(Deserialize)]
pub(super) struct InvoiceForm {
    receipt: String,
    name: String,
    address: String,
    tax_number: String,
    pay_by: String,
    reference: String,
    note: String,
}

pub(super) fn paper_address(invoice: &CustomerInvoice) -> String {
    format!("{INVOICES}/{}", invoice.number)
}

pub(super) async fn page(page: Page<ViewOrders, OrderBook>, query: Query<Lenient<InvoiceListQuery>>) -> HttpResult {
    let page = &page.erase_right();
    let done = query.done.parse::<i64>().ok();
    let done = done.map(|number| page.l10n.tr_with("done-invoice", [("number", number.to_string().into())]));
    draw(page, &query, Flash::done(done)).await
}

async fn draw(page: &OrdersPage, query: &InvoiceListQuery, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let stores = shown_stores(page, &query.store)?;
    let listing = invoices::list(&page.database.reader, &stores, &query.find, query.before.parse().ok(), PAGE_INVOICES);
    let found = listing.await.map_err(HttpError::internal)?;
    let may_issue = page.may(IssueInvoices);
    let mut table = TableOf::new(l10n.tr("menu-invoices"), &found)
        .text(label(l10n, "number"), |invoice| {
            let replaced = invoice.replaced_by.map(|number| format!("{} {number}", label(l10n, "replaced_by")));
            Cell::link(invoice_title(l10n, invoice), paper_address(invoice)).note(replaced.unwrap_or_default())
        })
        .text(label(l10n, "issued_on"), |invoice| l10n.day(invoice.issued_on))
        .text(label(l10n, "customer"), |invoice| Cell::text(&invoice.customer.name).note(&invoice.customer.tax_number))
        .text(label(l10n, "receipt"), |invoice| invoice.receipt.clone())
        .number(label(l10n, "total"), |invoice| l10n.money(invoice.total))
        .number(label(l10n, "on_credit"), |invoice| l10n.money(invoice.on_credit));
    if may_issue {
        table = table.text(l10n.tr("invoice-details"), |invoice| {
            Cell::link(l10n.tr("invoice-correct"), with_query(INVOICES, [("receipt", invoice.receipt.as_str())]))
        });
    }

    let mut list = Section::of(table.or(l10n.tr("invoices-none")));
    let search = Field::new("find", l10n.tr("invoices-find"), FieldKind::Search).optional().with(&query.find);
    list.filter = Some(Form::get(INVOICES, vec![search], l10n.tr("show")).hidden("store", &query.store));
    list.next = found.last().filter(|_| found.len() == PAGE_INVOICES).map(|last| {
        let before = last.number.to_string();
        let address = with_query(INVOICES, [("store", &*query.store), ("find", &query.find), ("before", &before)]);
        (l10n.tr("next-page"), address)
    });

    let mut sections = vec![list];
    if may_issue {
        let form = form_section(page, &query.receipt).await.map_err(|error| refusal(page, error))?;
        let is_wanted = !query.receipt.is_empty() || flash.refusal.is_some();
        sections.insert(usize::from(!is_wanted), form);
    }
    page.render_sheet(&l10n.tr("menu-invoices"), INVOICES, &PageLayout { flash, sections, ..PageLayout::default() })
}

/// The customer is that of the receipt's own invoice, of its sale's, or of its order. A note usually names the bank
/// account, so a new invoice begins with that of the last one.
async fn known_values(page: &OrdersPage, typed: &str) -> Result<Value, OrderBookError> {
    let reader = &page.database.reader;
    let stores = &page.principal.stores;
    let last = invoices::list(reader, stores, "", None, 1).await?.pop();
    let mut values = json!({ "receipt": typed, "note": last.map(|invoice| invoice.note) });
    let receipt = match invoices::find_receipt(reader, stores, typed).await {
        Err(OrderBookError::Invalid(_)) => return Ok(values),
        found => found?,
    };

    let mut customer = OrderCustomer::default();
    if let Some(own) = invoices::of_receipt(reader, receipt.uid).await? {
        values = json!(own);
        customer = own.customer;
    } else if let Some(sale) = receipt.of {
        customer = invoices::of_receipt(reader, sale).await?.map(|invoice| invoice.customer).unwrap_or_default();
    } else if let Some(order) = &receipt.order
        && let Some(order) = records::get(reader, order.id).await?
    {
        values["reference"] = json!(order.terms.reference);
        customer = order.terms.customer;
    } else if let Some(number) = &receipt.customer
        && let Some(record) = program::customers::by_number(reader, number).await?.record
    {
        customer.name.clone_from(&record.contact.company);
        customer.fill_from(&record);
    }
    values["name"] = json!(customer.name);
    values["address"] = json!(customer.address);
    values["tax_number"] = json!(customer.tax_number);
    Ok(values)
}

async fn form_section(page: &OrdersPage, receipt: &str) -> Result<Section, OrderBookError> {
    let l10n = &page.l10n;
    let required = |name| Field::new(name, label(l10n, name), FieldKind::Text);
    let fields = vec![
        required("receipt").help(l10n.tr("help-receipt")),
        required("name"),
        required("address"),
        optional_field(l10n, "tax_number", FieldKind::Text),
        optional_field(l10n, "reference", FieldKind::Text).help(l10n.tr("help-reference")),
        optional_field(l10n, "pay_by", FieldKind::Day).help(l10n.tr("help-pay-by")),
        optional_field(l10n, "note", FieldKind::Area).help(l10n.tr("help-invoice-note")),
    ];
    let form = Form::post("", INVOICES, vec![button("issue", l10n.tr("invoice-issue"))]).fields(fields);
    let mut section = Section::new(l10n.tr("invoice-new")).note(l10n.tr("invoice-new-note"));
    section.forms.push(form.editing(&known_values(page, receipt).await?).main_action(l10n.tr("invoice-new")));
    Ok(section)
}

pub(super) async fn issue(
    page: Page<IssueInvoices, OrderBook>,
    FormBody(form): FormBody<Lenient<InvoiceForm>>,
) -> HttpResult {
    let page = &page.erase_right();
    match save(page, &form).await {
        Ok(invoice) => Ok(redirect(&format!("{INVOICES}?done={}", invoice.number))),
        Err(error) if !page.may(ViewOrders) => Err(refusal(page, error)),
        Err(error) => draw(page, &InvoiceListQuery::default(), Flash::refused(refusal(page, error), form.pairs)).await,
    }
}

async fn save(page: &OrdersPage, form: &InvoiceForm) -> Result<CustomerInvoice, OrderBookError> {
    let request = InvoiceRequest {
        receipt: form.receipt.clone(),
        customer: OrderCustomer {
            name: form.name.clone(),
            address: form.address.clone(),
            tax_number: form.tax_number.clone(),
            ..OrderCustomer::default()
        },
        pay_by: parse_day("pay_by", &form.pay_by)?,
        reference: form.reference.clone(),
        note: form.note.clone(),
    };
    page.issue_invoice(&page.principal.name, &page.principal.stores, request).await
}

pub(super) async fn download(page: Page<ViewOrders, OrderBook>, number: Path<i64>) -> HttpResult {
    let page = &page.erase_right();
    let reader = &page.database.reader;
    let stores = &page.principal.stores;
    let invoice = invoices::get(reader, stores, *number).await.map_err(|error| refusal(page, error))?;
    let receipt = invoices::find_receipt(reader, stores, &invoice.receipt_id.to_string()).await;
    let receipt = receipt.map_err(|error| refusal(page, error))?;
    let papers = CustomerPapers::of_store(&page.site.directory(), &invoice.store, page.l10n.language());
    let left_to_pay = page.left_to_pay(&invoice, &receipt).await.map_err(HttpError::internal)?;
    pdf_response(&page.l10n, &format!("invoice-{}", invoice.number), papers.invoice(&invoice, &receipt, left_to_pay))
        .await
}
