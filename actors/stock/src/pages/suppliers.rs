//! Suppliers, and warehouses that have no tills.

use std::collections::BTreeMap;

use actix_web::web::Query;
use domain::money::Money;
use domain::validation::ValidationErrors;
use serde::Deserialize;
use sheets::cell;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Choice, FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{Section, redirect};
use web::report::ReportBuilder;

use super::StockPageError;
use super::context::{StockContext, ViewQuery};
use super::{PageResult, SUPPLIERS, StockBackend, debts, offers};
use crate::rights::ViewDebts;
use crate::rights::{ManageStock, ViewStock};
use crate::suppliers::Supplier;

#[derive(Deserialize)]
pub(super) struct SupplierQuery {
    id: String,
    archived: bool,
}

/// The forms of a supplier and of a warehouse are sent to the same address.
#[derive(Deserialize)]
pub(super) struct SupplierForm {
    #[serde(rename = "do")]
    action: SupplierAction,
    name: String,
    tax_number: String,
    contact: String,
    email: String,
    address: String,
    payment_days: String,
    lead_days: String,
    interval_days: String,
    warehouse: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum SupplierAction {
    Warehouse,
    Archive,
    Unarchive,
    #[serde(other)]
    Supplier,
}

fn by_name(suppliers: &BTreeMap<String, Supplier>) -> Vec<&Supplier> {
    let mut all: Vec<_> = suppliers.values().collect();
    all.sort_by_cached_key(|supplier| supplier.name.to_lowercase());
    all
}

pub(super) fn choices(context: &StockContext, suppliers: &BTreeMap<String, Supplier>) -> Vec<Choice> {
    let mut choices = vec![choice("", context.tr("none"))];
    choices.extend(by_name(suppliers).into_iter().map(|supplier| choice(&supplier.id, &supplier.name)));
    choices
}

/// Leaves out those that are archived, except the one that is `chosen` already.
pub(super) fn choices_in_use(
    context: &StockContext,
    suppliers: &BTreeMap<String, Supplier>,
    chosen: &str,
) -> Vec<Choice> {
    let is_offered = |id: &str| id == chosen || suppliers.get(id).is_none_or(|supplier| !supplier.is_archived);
    choices(context, suppliers).into_iter().filter(|choice| is_offered(&choice.value)).collect()
}

pub(super) async fn page(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<SupplierQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), SUPPLIERS, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &SupplierQuery) -> PageResult {
    let suppliers = crate::suppliers::all(context.db()).await?;
    let mut sorted = by_name(&suppliers);
    sorted.retain(|supplier| supplier.is_archived == query.archived);
    let may_manage = context.principal.may(ManageStock);
    let table = ReportBuilder::new(&sorted)
        .text("name", |supplier| &supplier.name)
        .text("tax_number", |supplier| &supplier.tax_number)
        .text("contact", |supplier| &supplier.contact)
        .count("lead_days", |supplier| supplier.lead_days)
        .count("interval_days", |supplier| supplier.interval_days)
        .text("id", |supplier| &supplier.id)
        .table();
    if context.wants_file() {
        return context.file("suppliers", table).await;
    }

    if let Some(supplier) = suppliers.get(&query.id) {
        let mut documents = super::listing::of_supplier(context, &supplier.id, &suppliers).await?;
        documents.links.extend(context.page.link("debts-account", debts::address(&supplier.id)));
        let mut sections = vec![documents, offers::of_supplier(context, &supplier.id).await?];
        if may_manage {
            let owed = crate::debts::reading::balances(context.db(), context.today()).await?.remove(&supplier.id);
            sections.push(supplier_section(context, Some(supplier), owed.filter(|_| context.principal.may(ViewDebts))));
        }
        let archived = supplier.is_archived.then(|| format!("{} · {}", supplier.name, context.tr("record-archived")));
        return context.render(archived.unwrap_or_else(|| supplier.name.clone()), SUPPLIERS, sections);
    }

    let link = |row: usize| Some(with_query(SUPPLIERS, [("id", sorted[row].id.as_str())]));
    let mut list = Section::new(context.tr("tab-suppliers")).table_of(
        &context.l10n,
        &table,
        usize::MAX,
        &context.tr("nothing-here"),
        link,
    );

    let address = |is_archive| with_query(SUPPLIERS, [("archived", if is_archive { "true" } else { "" })]);
    let view = |is_archive, label| (context.tr(label), address(is_archive), is_archive == query.archived);
    list.switch = vec![view(false, "record-in-use"), view(true, "record-archived")];

    let mut sections = vec![list.files(&address(query.archived))];
    if may_manage {
        sections.push(supplier_section(context, None, None));
        sections.push(warehouse_section(context));
    }
    context.render(context.tr("tab-suppliers"), SUPPLIERS, sections)
}

fn supplier_section(context: &StockContext, edited: Option<&Supplier>, owed: Option<Money>) -> Section {
    let mut section = Section::new(context.tr(if edited.is_some() { "edit" } else { "new-supplier" }));
    section.forms.push(supplier_form(context, edited, owed));
    section
}

fn supplier_form(context: &StockContext, edited: Option<&Supplier>, owed: Option<Money>) -> Form {
    let supplier = edited.cloned().unwrap_or_default();
    let payment_days = supplier.payment_days.map(|days| days.to_string()).unwrap_or_default();
    let fields = vec![
        context
            .field("name", FieldKind::Text)
            .with(&supplier.name)
            .heading(edited.map_or_else(|| context.tr("about"), |supplier| supplier.name.clone())),
        context.field("tax_number", FieldKind::Text).with(supplier.tax_number),
        context.field("contact", FieldKind::Text).with(supplier.contact),
        context.field("email", FieldKind::Text).with(supplier.email),
        context.field("address", FieldKind::Text).with(supplier.address),
        context.field("payment_days", FieldKind::Whole).with(payment_days),
        context.field("lead_days", FieldKind::Whole).with(supplier.lead_days.to_string()),
        context.field("interval_days", FieldKind::Whole).with(supplier.interval_days.to_string()),
    ];

    let mut buttons = vec![button("supplier", context.tr("save"))];
    buttons.extend(edited.map(|supplier| {
        if supplier.is_archived {
            button("unarchive", context.tr("record-unarchive"))
        } else {
            let archive = button("archive", context.tr("record-archive"));
            let Some(owed) = owed else { return archive };
            archive.asks(context.l10n.tr_with("supplier-archive-owed", [("amount", context.page.amount(owed).into())]))
        }
    }));
    let form = Form::post("", context.current_address(), buttons);
    if edited.is_some() {
        form.fields(fields).guarded()
    } else {
        form.fields(fields).main_action(context.tr("new-supplier"))
    }
}

fn warehouse_section(context: &StockContext) -> Section {
    let mut section = Section::new(context.tr("warehouses")).note(context.tr("warehouses-note"));
    let form = Form::post("", SUPPLIERS, vec![button("warehouse", context.tr("create"))]);
    section.forms.push(form.fields(vec![context.field("warehouse", FieldKind::Text)]));
    section
}

pub(super) async fn act(
    page: Page<ManageStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<SupplierQuery>>,
    FormBody(form): FormBody<Lenient<SupplierForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), SUPPLIERS, view);
    if let Ok(stored) = crate::suppliers::get(context.db(), &query.id).await
        && form.action == SupplierAction::Supplier
        && let Some(stale) = supplier_form(context, Some(&stored), None).stale(&context.l10n, &form.pairs)
    {
        context.show(stale);
        return draw(context, &query).await;
    }
    match save(context, &query, &form).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error, form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn save(context: &StockContext, query: &SupplierQuery, form: &SupplierForm) -> PageResult<String> {
    if form.action == SupplierAction::Warehouse {
        context.visitors_stock().add_warehouse(&form.warehouse).await?;
    } else if form.action != SupplierAction::Supplier {
        let stored = crate::suppliers::get(context.db(), &query.id).await?;
        let is_archived = form.action == SupplierAction::Archive;
        context.visitors_stock().put_supplier(Supplier { is_archived, ..stored }).await?;
    } else {
        let stored = crate::suppliers::get(context.db(), &query.id).await;
        let mut errors = ValidationErrors::default();
        let mut days = |name, text| errors.note(cell::optional(name, text, |text| cell::whole(text, u32::MAX)));
        let supplier = Supplier {
            id: query.id.clone(),
            name: form.name.clone(),
            tax_number: form.tax_number.clone(),
            contact: form.contact.clone(),
            email: form.email.clone(),
            address: form.address.clone(),
            payment_days: days("payment_days", &form.payment_days),
            lead_days: days("lead_days", &form.lead_days).unwrap_or_default(),
            interval_days: days("interval_days", &form.interval_days).unwrap_or_default(),
            is_archived: stored.is_ok_and(|stored| stored.is_archived),
        };
        supplier.check_fields(&mut errors);
        errors.or(()).map_err(StockPageError::Fields)?;
        context.visitors_stock().put_supplier(supplier).await?;
    }
    Ok(with_query(SUPPLIERS, [("done", "saved")]))
}
