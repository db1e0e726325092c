//! The pages of the set-up: dishes and stations, modifiers, rooms and tables.

use std::ops::RangeInclusive;
use std::str::FromStr;

use actix_web::web::Query;
use domain::ids::ItemCode;
use domain::money::plain_amount;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use messages::v1::settings::TaxRules;
use serde::Deserialize;
use serde_json::{Value, json};
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::picker::ITEM_OPTIONS;
use web::forms::{self, Field, FieldKind, Form, button, cell, choice, rows_of};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::rights::SetUpRestaurant;
use web::texts::Localizer;

use crate::menu::{DISHES_MAX, Menu, entry_index};
use crate::menu_keeper::{PublishedMenu, PutSetup};
use crate::setup::{MenuEntry, Modifier, ModifierGroup, RestaurantSetup, Room, ServiceCharge, TABLES_MAX};
use crate::tree::RestaurantHandle;

pub(super) const PATH: &str = "/restaurant/menu";

type SetupPage = Page<SetUpRestaurant, RestaurantHandle>;

#[derive(Deserialize)]
pub(super) struct RestaurantSetupQuery {
    tab: String,
    done: String,
}

/// The other fields depend on the tab, which reads and validates them.
#[derive(Deserialize)]
pub(super) struct RestaurantSetupForm {
    tab: String,
}

/// A part of the set-up, with a page of its own.
struct Tab {
    name: &'static str,
    address: &'static str,
    tables: &'static [InputTable],
    read: fn(&Value, &TaxRules, &mut RestaurantSetup) -> Result<(), ValidationError>,
}

struct InputTable {
    name: &'static str,
    columns: &'static [&'static str],
}

const TABS: [Tab; 3] = [
    Tab {
        name: "dishes",
        address: PATH,
        tables: &[InputTable { name: "entries", columns: &["what", "station", "course", "half", "groups"] }],
        read: read_entries,
    },
    Tab {
        name: "modifiers",
        address: "/restaurant/menu?tab=modifiers",
        tables: &[
            InputTable { name: "groups", columns: &["group", "least", "most", "free"] },
            InputTable { name: "modifiers", columns: &["group", "name", "price", "apart", "item", "nested"] },
        ],
        read: read_groups,
    },
    Tab {
        name: "tables",
        address: "/restaurant/menu?tab=tables",
        tables: &[InputTable { name: "rooms", columns: &["room", "tables"] }],
        read: read_rooms,
    },
];

impl Tab {
    fn named(name: &str) -> &'static Tab {
        TABS.iter().find(|tab| tab.name == name).unwrap_or(&TABS[0])
    }

    fn fields(&self, l10n: &Localizer) -> Vec<Field> {
        let mut fields = Vec::new();
        for InputTable { name, columns } in self.tables {
            let columns = columns.iter().map(|column| choice(*column, l10n.tr(&format!("column-{column}")))).collect();
            let title = l10n.tr(&format!("setup-{name}"));
            let help = l10n.tr(&format!("setup-{name}-help"));
            let table = Field::new(*name, &title, FieldKind::Rows(columns)).heading(title).help(help);
            fields.push(table.suggests_in(if *name == "entries" { "what" } else { "item" }, ITEM_OPTIONS));
        }
        if self.name == "tables" {
            let percent = Field::new("service", l10n.tr("setup-service-percent"), FieldKind::Percent).optional();
            fields.push(percent.heading(l10n.tr("column-service")).help(l10n.tr("setup-service-help")));
            fields.push(Field::new("vat", l10n.tr("setup-service-vat"), FieldKind::Text).optional());
        }
        fields
    }

    fn form(&self, l10n: &Localizer, setup: &RestaurantSetup, tax: &TaxRules) -> Form {
        let form = Form::post("", PATH, vec![button("save", l10n.tr("save"))]).hidden("tab", self.name);
        form.fields(self.fields(l10n)).editing(&values(setup, tax))
    }
}

/// The dishes are offered too, because a store server's own site has no catalogue to ask.
fn with_offers(form: Form, PublishedMenu { setup, menu, .. }: &PublishedMenu) -> Form {
    let dishes = Vec::from_iter(menu.dishes.iter().map(|dish| choice(&dish.code.0, &dish.name)));
    let stations = setup.entries.iter().filter_map(|entry| entry.station.as_ref());
    let groups = setup.groups.iter().map(|group| &group.name);
    form.offering_names("what", menu.dishes.iter().filter_map(|dish| dish.section.as_ref()))
        .offering("what", dishes.clone())
        .offering("item", dishes)
        .offering_names("station", stations.clone())
        .offering_names("apart", stations)
        .offering_names("group", groups.clone())
        .offering_names("groups", groups.clone())
        .offering_names("nested", groups)
}

/// Returns the set-up as its forms show it.
fn values(setup: &RestaurantSetup, tax: &TaxRules) -> Value {
    let entries = setup.entries.iter().map(|entry| {
        json!({
            "what": entry.what,
            "station": entry.station,
            "course": entry.course,
            "half": entry.half_percent,
            "groups": entry.groups.join(", "),
        })
    });
    let mut groups = Vec::new();
    let mut modifiers = Vec::new();
    for group in &setup.groups {
        groups.push(json!({ "group": group.name, "least": group.least, "most": group.most, "free": group.free }));
        for modifier in &group.modifiers {
            modifiers.push(json!({
                "group": group.name,
                "name": modifier.name,
                "price": modifier.price,
                "apart": modifier.station,
                "item": modifier.item,
                "nested": modifier.groups.join(", "),
            }));
        }
    }
    let rooms = setup.rooms.iter().map(|room| json!({ "room": room.name, "tables": ranges(&room.tables) }));
    json!({
        "entries": Value::from_iter(entries),
        "groups": groups,
        "modifiers": modifiers,
        "rooms": Value::from_iter(rooms),
        "service": setup.service.map(|service| service.hundredths),
        "vat": setup.service.map(|service| tax.chosen(service.vat, setup.service_tax_class.as_ref())),
    })
}

fn number<T: FromStr>(row: &Value, column: &str) -> Result<Option<T>, ValidationError> {
    let Some(text) = cell(row, column) else { return Ok(None) };
    let parsed = plain_amount(&text).trim_end_matches(['%', ' ']).parse();
    parsed.map(Some).map_err(|_| validation_error!("", "bad-number", given = text))
}

fn list(row: &Value, column: &str) -> Vec<String> {
    let text = cell(row, column).unwrap_or_default();
    text.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

fn read_entries(values: &Value, _: &TaxRules, setup: &mut RestaurantSetup) -> Result<(), ValidationError> {
    setup.entries.clear();
    for row in rows_of(values, "entries") {
        setup.entries.push(MenuEntry {
            what: cell(row, "what").unwrap_or_default(),
            station: cell(row, "station"),
            course: number(row, "course")?,
            half_percent: number(row, "half")?,
            groups: list(row, "groups"),
        });
    }
    Ok(())
}

fn read_groups(values: &Value, _: &TaxRules, setup: &mut RestaurantSetup) -> Result<(), ValidationError> {
    setup.groups.clear();
    for row in rows_of(values, "groups") {
        let name = cell(row, "group").unwrap_or_default();
        let least = number(row, "least")?.unwrap_or(0);
        let most = number(row, "most")?.unwrap_or(least.max(1));
        let free = number(row, "free")?.unwrap_or(0);
        setup.groups.push(ModifierGroup { name, least, most, free, modifiers: Vec::new() });
    }

    for row in rows_of(values, "modifiers") {
        let name = cell(row, "group").unwrap_or_default();
        let group = setup.groups.iter_mut().find(|group| group.name == name);
        let group = group.ok_or_else(|| validation_error!("", "bad-no-group", name = name))?;
        group.modifiers.push(Modifier {
            name: cell(row, "name").unwrap_or_default(),
            price: number(row, "price")?.unwrap_or_default(),
            station: cell(row, "apart"),
            item: cell(row, "item").map(ItemCode),
            groups: list(row, "nested"),
        });
    }
    Ok(())
}

fn read_rooms(values: &Value, tax: &TaxRules, setup: &mut RestaurantSetup) -> Result<(), ValidationError> {
    setup.rooms.clear();
    for row in rows_of(values, "rooms") {
        let mut tables = Vec::new();
        for name in list(row, "tables") {
            match parse_range(&name) {
                Some(range) => tables.extend(range.take(TABLES_MAX + 1).map(|number| number.to_string())),
                None => tables.push(name),
            }
            require!(tables.len() <= TABLES_MAX, "", "bad-many-tables", max = TABLES_MAX);
        }
        setup.rooms.push(Room { name: cell(row, "room").unwrap_or_default(), tables, ..Room::default() });
    }
    read_service_charge(values, tax, setup)
}

fn read_service_charge(values: &Value, tax: &TaxRules, setup: &mut RestaurantSetup) -> Result<(), ValidationError> {
    let hundredths =
        values["service"].as_u64().and_then(|number| u32::try_from(number).ok()).filter(|number| *number > 0);
    setup.service = None;
    setup.service_tax_class = None;
    if let Some(hundredths) = hundredths {
        let choice =
            tax.choose(values["vat"].as_str().unwrap_or_default()).ok_or_else(|| validation_error!("", "bad-vat"))?;
        setup.service = Some(ServiceCharge { hundredths, vat: choice.rate, is_before_discounts: false });
        setup.service_tax_class = choice.class;
    }
    Ok(())
}

/// Reads table numbers such as "1-12".
fn parse_range(text: &str) -> Option<RangeInclusive<u32>> {
    let (first, last) = text.split_once(['-', '–'])?;
    let first = plain_number(first.trim())?;
    let last = plain_number(last.trim())?;
    (first < last).then_some(first..=last)
}

/// Refuses a number such as "07", which would not read back the same.
fn plain_number(name: &str) -> Option<u32> {
    name.parse().ok().filter(|number: &u32| number.to_string() == name)
}

/// Joins consecutive numbers into ranges, as in "1-3, 7, Bar".
fn ranges(tables: &[String]) -> String {
    let follows =
        |a: &String, b: &String| plain_number(b).is_some_and(|b| plain_number(a) == b.checked_sub(1) && b > 0);
    let range = |run: &[String]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.concat(),
    };
    tables.chunk_by(follows).map(range).collect::<Vec<_>>().join(", ")
}

/// Lists the dishes that the entries lead to, so that a mistyped code is seen at once.
fn dishes_section(l10n: &Localizer, PublishedMenu { setup, menu, left_out, .. }: &PublishedMenu) -> Section {
    let table = ReportBuilder::new(&menu.dishes)
        .text("dish", |dish| dish.name.clone())
        .text("code", |dish| dish.code.clone())
        .money("price", |dish| dish.price.minor())
        .text("station", |dish| dish.station.clone().unwrap_or_default())
        .count("course", |dish| dish.course)
        .text("groups", |dish| dish.groups.join(", "));
    let mut section =
        Section::new(l10n.tr("setup-menu")).table(l10n, &table.table(), &l10n.tr("setup-menu-none"), |_| None);

    let unused = unused_entries(setup, menu).join(", ");
    if !unused.is_empty() {
        section.facts.push((l10n.tr("setup-idle"), unused));
    }
    let left_out = left_out.join(", ");
    if !left_out.is_empty() {
        section.facts.push((l10n.tr_with("setup-left-out", [("max", DISHES_MAX.into())]), left_out));
    }
    section
}

fn unused_entries<'a>(setup: &'a RestaurantSetup, menu: &Menu) -> Vec<&'a str> {
    let used: Vec<usize> =
        menu.dishes.iter().filter_map(|dish| entry_index(setup, &dish.code, dish.section.as_ref())).collect();
    let unused = setup.entries.iter().enumerate().filter(|(index, _)| !used.contains(index));
    unused.map(|(_, entry)| entry.what.as_str()).collect()
}

fn render(page: &SetupPage, tab: &Tab, flash: Flash) -> HttpResult {
    let published = page.menu.borrow().clone();
    let l10n = &page.l10n;
    let mut edit = Section::new(l10n.tr("setup-title"));
    edit.forms.push(with_offers(tab.form(l10n, &published.setup, &published.tax), &published));
    let mut sections = vec![edit];
    if tab.name == "dishes" {
        sections.push(dishes_section(l10n, &published));
    }

    let tabs = TABS.iter().map(|tab| (tab.address, l10n.tr(&format!("tab-{}", tab.name)))).collect();
    page.render_sheet(
        &l10n.tr("menu-title"),
        PATH,
        &PageLayout { flash, tabs, tab: tab.address, sections, ..PageLayout::default() },
    )
}

pub(super) async fn page(page: SetupPage, query: Query<Lenient<RestaurantSetupQuery>>) -> HttpResult {
    render(&page, Tab::named(&query.tab), Flash::done((query.done == "save").then(|| page.tr("saved"))))
}

pub(super) async fn save(page: SetupPage, FormBody(form): FormBody<Lenient<RestaurantSetupForm>>) -> HttpResult {
    let tab = Tab::named(&form.tab);
    let form_data = form.pairs;
    let l10n = &page.l10n;
    let mut setup = page.menu.borrow().setup.clone();
    let tax = page.menu.borrow().tax.clone();
    if let Some(stale) = tab.form(l10n, &setup, &tax).stale(l10n, &form_data) {
        return render(&page, tab, stale);
    }

    let validated = forms::read(l10n, &tab.fields(l10n), &form_data).and_then(|values| {
        (tab.read)(&values.into(), &tax, &mut setup)
            .and_then(|()| setup.check())
            .map_err(|invalid| forms::refusal(l10n, forms::explain(l10n, &invalid), &invalid))
    });
    if let Err(refusal) = validated {
        return render(&page, tab, Flash::refused(refusal, form_data));
    }

    let stored =
        page.put_setup.ask(PutSetup(setup)).await.map_err(|_| HttpError::busy(l10n.tr("refusal-no-answer")))?;
    stored.map_err(HttpError::internal)?;
    Ok(redirect(&format!("{PATH}?tab={}&done=save", tab.name)))
}
