//! Suppliers, and warehouses that have no tills.

use std::collections::BTreeMap;

use sheets::cell;
use web::forms::{Choice, FieldKind, Form, button, choice};
use web::page_layout::Section;
use web::report::ReportBuilder;
use web::rights::Right;

use super::page_request::{PageRequest, PageResponse, address, typed};
use super::{PageResult, SUPPLIERS};
use crate::setup::{self, Supplier};

fn by_name(suppliers: &BTreeMap<String, Supplier>) -> Vec<&Supplier> {
    let mut all: Vec<_> = suppliers.values().collect();
    all.sort_by_cached_key(|supplier| supplier.name.to_lowercase());
    all
}

pub(super) fn choices(request: &PageRequest, suppliers: &BTreeMap<String, Supplier>) -> Vec<Choice> {
    [choice("", request.tr("none"))]
        .into_iter()
        .chain(by_name(suppliers).into_iter().map(|supplier| choice(&supplier.id, &supplier.name)))
        .collect()
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let suppliers = setup::suppliers(request.db()).await?;
    let all = by_name(&suppliers);
    let may = request.principal.may(Right::ManageStock);
    let rows = ReportBuilder::new(&all)
        .text("name", |supplier| &supplier.name)
        .text("tax_number", |supplier| &supplier.tax_number)
        .text("contact", |supplier| &supplier.contact);
    let rows = rows
        .count("lead_days", |supplier| supplier.lead_days)
        .count("interval_days", |supplier| supplier.interval_days);
    let table = rows.text("id", |supplier| &supplier.id).table();
    if request.wants_file() {
        return request.file("suppliers", table).await;
    }
    let link = |row: usize| may.then(|| address(SUPPLIERS, &[("id", &all[row].id)]));
    let list = Section::new(request.tr("tab-suppliers")).table_of(
        &request.l10n,
        &table,
        usize::MAX,
        &request.tr("nothing-here"),
        link,
    );
    let mut sections = vec![list.files(SUPPLIERS)];
    if may {
        let known = suppliers.get(request.param("id"));
        let it = known.cloned().unwrap_or(Supplier { lead_days: 2, interval_days: 7, ..Supplier::default() });
        let fields = vec![
            request
                .field("name", FieldKind::Text)
                .with(&it.name)
                .heading(known.map_or_else(|| request.tr("about"), |it| it.name.clone())),
            request.field("tax_number", FieldKind::Text).with(it.tax_number),
            request.field("contact", FieldKind::Text).with(it.contact),
            request.field("lead_days", FieldKind::Whole).with(it.lead_days.to_string()),
            request.field("interval_days", FieldKind::Whole).with(it.interval_days.to_string()),
        ];
        let mut edit = Section::new(request.tr(if known.is_some() { "edit" } else { "new-supplier" }));
        edit.forms.push(
            Form::post("", request.current_address(), vec![button("supplier", request.tr("save"))]).fields(fields),
        );
        sections.insert(usize::from(known.is_none()), edit);
        let mut warehouses = Section::new(request.tr("warehouses")).note(request.tr("warehouses-note"));
        let form = Form::post("", SUPPLIERS, vec![button("warehouse", request.tr("create"))]);
        warehouses.forms.push(form.fields(vec![request.field("warehouse", FieldKind::Text)]));
        sections.push(warehouses);
    }
    request.render(request.tr("menu-stock"), SUPPLIERS, sections)
}

pub(super) async fn act(request: &PageRequest) -> PageResult {
    if request.action() == "warehouse" {
        request.stock().add_warehouse(request.sent("warehouse")).await?;
    } else {
        let days =
            |name| typed(name, request.sent(name), |text| cell::whole(text, u32::MAX)).map(Option::unwrap_or_default);
        let [name, tax_number, contact] = ["name", "tax_number", "contact"].map(|name| request.sent(name).to_owned());
        let id = request.param("id").to_owned();
        let lead_days = days("lead_days")?;
        let interval_days = days("interval_days")?;
        request.stock().put_supplier(Supplier { id, name, tax_number, contact, lead_days, interval_days }).await?;
    }
    Ok(PageResponse::Go(address(SUPPLIERS, &[("done", "saved")])))
}
