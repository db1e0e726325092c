//! Suppliers, and warehouses that have no tills.

use std::collections::BTreeMap;

use sheets::cell;
use web::forms::{Choice, Form, Kind, button, choice};
use web::report::Rows;
use web::rights::Right;
use web::sheet::Section;

use super::visit::{Reply, Visit, address, typed};
use super::{Answer, SUPPLIERS};
use crate::setup::{self, Supplier};

fn by_name(suppliers: &BTreeMap<String, Supplier>) -> Vec<&Supplier> {
    let mut all: Vec<_> = suppliers.values().collect();
    all.sort_by_cached_key(|supplier| supplier.name.to_lowercase());
    all
}

pub(super) fn choices(visit: &Visit, suppliers: &BTreeMap<String, Supplier>) -> Vec<Choice> {
    [choice("", visit.say("none"))]
        .into_iter()
        .chain(by_name(suppliers).into_iter().map(|it| choice(&it.id, &it.name)))
        .collect()
}

pub(super) async fn page(visit: &Visit) -> Answer {
    let suppliers = setup::suppliers(visit.db()).await?;
    let (all, may) = (by_name(&suppliers), visit.visitor.may(Right::ManageStock));
    let rows = Rows::new(&all)
        .text("name", |it| &it.name)
        .text("tax_number", |it| &it.tax_number)
        .text("contact", |it| &it.contact);
    let rows = rows.count("lead_days", |it| it.lead_days).count("interval_days", |it| it.interval_days);
    let table = rows.text("id", |it| &it.id).table();
    if visit.wants_file() {
        return visit.file("suppliers", table).await;
    }
    let link = |row: usize| may.then(|| address(SUPPLIERS, &[("id", &all[row].id)]));
    let list = Section::new(visit.say("tab-suppliers")).table_of(
        &visit.words,
        &table,
        usize::MAX,
        &visit.say("nothing-here"),
        link,
    );
    let mut sections = vec![list.files(SUPPLIERS)];
    if may {
        let known = suppliers.get(visit.given("id"));
        let it = known.cloned().unwrap_or(Supplier { lead_days: 2, interval_days: 7, ..Supplier::default() });
        let fields = vec![
            visit
                .field("name", Kind::Text)
                .with(&it.name)
                .heading(known.map_or_else(|| visit.say("about"), |it| it.name.clone())),
            visit.field("tax_number", Kind::Text).with(it.tax_number),
            visit.field("contact", Kind::Text).with(it.contact),
            visit.field("lead_days", Kind::Whole).with(it.lead_days.to_string()),
            visit.field("interval_days", Kind::Whole).with(it.interval_days.to_string()),
        ];
        let mut edit = Section::new(visit.say(if known.is_some() { "edit" } else { "new-supplier" }));
        edit.forms.push(Form::post("", visit.here(), vec![button("supplier", visit.say("save"))]).fields(fields));
        sections.insert(usize::from(known.is_none()), edit);
        let mut warehouses = Section::new(visit.say("warehouses")).note(visit.say("warehouses-note"));
        let form = Form::post("", SUPPLIERS, vec![button("warehouse", visit.say("create"))]);
        warehouses.forms.push(form.fields(vec![visit.field("warehouse", Kind::Text)]));
        sections.push(warehouses);
    }
    visit.draw(visit.say("menu-stock"), SUPPLIERS, sections)
}

pub(super) async fn act(visit: &Visit) -> Answer {
    if visit.action() == "warehouse" {
        visit.stock().add_warehouse(visit.sent("warehouse")).await?;
    } else {
        let days =
            |name| typed(name, visit.sent(name), |text| cell::whole(text, u32::MAX)).map(Option::unwrap_or_default);
        let [name, tax_number, contact] = ["name", "tax_number", "contact"].map(|name| visit.sent(name).to_owned());
        let (id, lead_days, interval_days) = (visit.given("id").to_owned(), days("lead_days")?, days("interval_days")?);
        visit.stock().put_supplier(Supplier { id, name, tax_number, contact, lead_days, interval_days }).await?;
    }
    Ok(Reply::Go(address(SUPPLIERS, &[("done", "saved")])))
}
