//! The form in which an order is placed or changed.

use actix_web::web::Query;
use db::json::to_json;
use domain::customer_order::{CustomerOrder, CustomerOrderKind, OrderCustomer};
use domain::loyalty::phone;
use domain::quantity::Quantity;
use domain::validation::{ValidationError, ValidationErrors};
use domain::validation_error;
use domain::{expect_that, mail};
use serde::Deserialize;
use serde_json::json;
use sheets::cell;
use sheets::excerpt;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::lenient::{Lenient, filled_rows};
use web::forms::picker::{CUSTOMER_OPTIONS, ITEM_OPTIONS};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::HttpResult;
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::places::store_choices;

use super::{
    NEW_ORDER, ORDERS, OrdersPage, address, chosen_store, kind_name, kind_word, label, optional_field, own_stores,
    parse_day, refusal,
};
use crate::book::{OrderBook, OrderBookError};
use crate::changes::request_id;
use crate::pricing::{OrderRequest, RequestedLine};
use crate::rights::KeepOrders;

#[derive(Deserialize)]
pub(super) struct NewOrderQuery {
    store: String,
    customer: String,
}

/// All the forms of an order's page are sent to the same address.
#[derive(Deserialize)]
pub(super) struct CustomerOrderForm {
    #[serde(rename = "do")]
    pub(super) action: String,
    /// Each drawing of a form has its own, so that a second click adds nothing.
    form_id: String,
    pub(super) revision: String,
    kind: String,
    store: String,
    /// The picker sends all numbers of a customer, and each of them finds the record.
    customer: String,
    name: String,
    phone: String,
    email: String,
    address: String,
    tax_number: String,
    due: String,
    pub(super) reference: String,
    note: String,
    #[serde(deserialize_with = "filled_rows")]
    lines: Vec<OrderFormRow>,
    pub(super) amount: String,
    pub(super) day: String,
    pub(super) receipt: String,
}

#[derive(Default, PartialEq, Deserialize)]
struct OrderFormRow {
    item: String,
    quantity: String,
    price: String,
}

/// Somebody may go back and send the same form with other values, so these belong to the id.
pub(super) fn id_of(page: &OrdersPage, form: &Lenient<CustomerOrderForm>) -> Uuid {
    let key = (!form.form_id.is_empty()).then(|| to_json(&form.pairs));
    request_id(&page.principal.name, key.as_deref())
}

impl CustomerOrderForm {
    /// People may order what the store lacks. The order's page then says so.
    pub(super) fn to_request(&self, page: &OrdersPage) -> Result<OrderRequest, OrderBookError> {
        let mut errors = ValidationErrors::default();
        let due = errors.note(parse_day("due", &self.due));
        expect_that!(errors, self.phone.is_empty() || phone::is_dialable(&self.phone), "phone", "bad-phone");
        let is_address = self.email.is_empty() || mail::is_address(&self.email);
        expect_that!(errors, is_address, "email", "bad-email", given = excerpt(&self.email));

        let decimals = page.l10n.decimal_mark();
        let mut lines = Vec::with_capacity(self.lines.len());
        for (place, row) in (1_usize..).zip(&self.lines) {
            let quantity = cell::optional(&format!("{place}.quantity"), &row.quantity, |text| {
                let reword = |invalid: ValidationError| match invalid.key {
                    "bad-amount" => ValidationError { key: "bad-quantity", ..invalid },
                    _ => invalid,
                };
                let figure = cell::figure(text, decimals).map_err(reword)?;
                Quantity::from_decimal_exact(figure)
                    .ok_or_else(|| validation_error!("", "bad-quantity", given = figure))
            });
            let quantity = errors.note(quantity).unwrap_or(Quantity::ONE);
            let price = cell::optional(&format!("{place}.price"), &row.price, |text| cell::price(text, decimals));
            lines.push(RequestedLine { item: row.item.clone(), quantity, price: errors.note(price) });
        }
        errors.or(()).map_err(OrderBookError::Invalid)?;

        Ok(OrderRequest {
            kind: CustomerOrderKind::ALL.into_iter().find(|kind| kind_word(*kind) == self.kind).unwrap_or_default(),
            store: self.store.clone(),
            customer: OrderCustomer {
                id: self.customer.rsplit(", ").next().unwrap_or_default().to_owned(),
                name: self.name.clone(),
                phone: self.phone.clone(),
                email: self.email.clone(),
                address: self.address.clone(),
                tax_number: self.tax_number.clone(),
            },
            due,
            reference: self.reference.clone(),
            note: self.note.clone(),
            lines,
            allow_backorder: true,
        })
    }
}

fn fields(page: &OrdersPage, store: &str) -> Vec<Field> {
    let l10n = &page.l10n;
    let text = |name| optional_field(l10n, name, FieldKind::Text);
    let required = |name, kind| Field::new(name, label(l10n, name), kind);
    let kinds = CustomerOrderKind::ALL.map(|kind| choice(kind_word(kind), kind_name(l10n, kind)));
    let stores = store_choices(&page.site.directory(), own_stores(page).iter().map(ToString::to_string), &[store]);
    let columns = ["item", "quantity", "price"].map(|name| choice(name, label(l10n, name)));

    let mut fields = vec![required("kind", FieldKind::Choice(kinds.into())).help(l10n.tr("help-kind"))];
    if stores.len() > 1 {
        fields.push(required("store", FieldKind::Choice(stores)).with(store));
    }
    fields.extend([
        optional_field(l10n, "due", FieldKind::Day).help(l10n.tr("help-due")),
        Field::new("customer", l10n.tr("order-known-customer"), FieldKind::Text)
            .optional()
            .suggests(CUSTOMER_OPTIONS)
            .help(l10n.tr("help-known-customer"))
            .heading(label(l10n, "customer")),
        text("name"),
        text("phone"),
        text("email"),
        required("lines", FieldKind::Rows(columns.into()))
            .heading(l10n.tr("order-goods"))
            .help(l10n.tr("help-lines"))
            .suggests_in("item", ITEM_OPTIONS)
            .with_decimals_in(["quantity", "price"]),
        text("address").folded(l10n.tr("order-for-papers")),
        text("tax_number"),
        text("reference").help(l10n.tr("help-reference")),
        optional_field(l10n, "note", FieldKind::Area).help(l10n.tr("help-note")),
    ]);
    fields
}

pub(super) fn change_form(page: &OrdersPage, order: &CustomerOrder) -> Form {
    let terms = &order.terms;
    let lines =
        terms.lines.iter().map(|line| json!({ "item": line.code, "quantity": line.quantity, "price": line.price() }));
    let mut values = json!(terms.customer);
    for (name, value) in [
        ("kind", json!(order.kind())),
        ("store", json!(terms.store)),
        ("due", json!(terms.due)),
        ("reference", json!(terms.reference)),
        ("note", json!(terms.note)),
        ("lines", lines.collect()),
    ] {
        values[name] = value;
    }
    Form::post(page.tr("order-change"), address(order.id), vec![button("change", page.tr("save"))])
        .fields(fields(page, terms.store.as_str()))
        .editing(&values)
        .hidden("revision", order.revision.to_string())
}

fn draw(page: &OrdersPage, store: &str, customer: &str, flash: Flash) -> HttpResult {
    let form = Form::post("", NEW_ORDER, vec![button("place", page.tr("order-place"))]);
    let mut section = Section::new(page.tr("order-new")).note(page.tr("order-new-note"));
    let filled = |field: Field| if field.name == "customer" { field.with(customer) } else { field };
    section.forms.push(form.fields(fields(page, store).into_iter().map(filled).collect()));
    let layout = PageLayout { flash, sections: vec![section], ..PageLayout::default() };
    page.render_sheet(&page.tr("order-new"), ORDERS, &layout)
}

pub(super) async fn new_page(page: Page<KeepOrders, OrderBook>, query: Query<Lenient<NewOrderQuery>>) -> HttpResult {
    draw(&page.erase_right(), &query.store, &query.customer, Flash::default())
}

pub(super) async fn place(
    page: Page<KeepOrders, OrderBook>,
    FormBody(form): FormBody<Lenient<CustomerOrderForm>>,
) -> HttpResult {
    let page = &page.erase_right();
    match save(page, &form).await {
        Ok(order) => Ok(redirect(&format!("{}?done=place", address(order.id)))),
        Err(error) => draw(page, &form.store, "", Flash::refused(refusal(page, error), form.pairs.clone())),
    }
}

async fn save(page: &OrdersPage, form: &Lenient<CustomerOrderForm>) -> Result<CustomerOrder, OrderBookError> {
    let request = form.to_request(page)?;
    page.place(&page.principal.name, id_of(page, form), chosen_store(page, &request.store)?, &request).await
}
