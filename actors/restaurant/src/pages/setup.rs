//! The pages of the set-up: dishes and stations, modifiers, rooms and tables.

use std::str::FromStr;

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::ids::ItemCode;
use domain::money::plain_amount;
use domain::validation::Mistake;
use domain::{mistake, require};
use messages::v1::settings::TaxRules;
use serde_json::{Value, json};
use web::body::Form as Sent;
use web::forms::{self, Field, Filled, Form, Kind, button, cell, choice, rows_of, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::SetUpRestaurant;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use crate::menu::{DISHES_MAX, entry_of};
use crate::menu_keeper::{Published, PutSetup};
use crate::setup::{Entry, Group, Modifier, Room, Service, Setup, TABLES_MAX};
use crate::tree::Restaurant;

pub(super) const PATH: &str = "/restaurant/menu";

type Admin = Page<SetUpRestaurant, Restaurant>;

/// A part of the set-up, with a page of its own.
struct Tab {
    name: &'static str,
    address: &'static str,
    /// Each table of inputs, with its columns.
    tables: &'static [(&'static str, &'static [&'static str])],
    read: fn(&Value, &TaxRules, &mut Setup) -> Result<(), Mistake>,
}

const TABS: [Tab; 3] = [
    Tab {
        name: "dishes",
        address: PATH,
        tables: &[("entries", &["what", "station", "course", "half", "groups"])],
        read: read_entries,
    },
    Tab {
        name: "modifiers",
        address: "/restaurant/menu?tab=modifiers",
        tables: &[
            ("groups", &["group", "least", "most", "free"]),
            ("modifiers", &["group", "name", "price", "apart", "item", "nested"]),
        ],
        read: read_groups,
    },
    Tab {
        name: "tables",
        address: "/restaurant/menu?tab=tables",
        tables: &[("rooms", &["room", "tables"])],
        read: read_rooms,
    },
];

impl Tab {
    fn named(filled: &Filled) -> &'static Tab {
        TABS.iter().find(|tab| tab.name == text(filled, "tab")).unwrap_or(&TABS[0])
    }

    fn fields(&self, words: &Words) -> Vec<Field> {
        let table = |(name, columns): &(&str, &[&str])| {
            let columns =
                columns.iter().map(|column| choice(*column, words.say(&format!("column-{column}")))).collect();
            let title = words.say(&format!("setup-{name}"));
            Field::new(*name, &title, Kind::Rows(columns)).heading(title).help(words.say(&format!("setup-{name}-help")))
        };
        let mut fields: Vec<Field> = self.tables.iter().map(table).collect();
        if self.name == "tables" {
            let percent = Field::new("service", words.say("setup-service-percent"), Kind::Percent).optional();
            fields.push(percent.heading(words.say("column-service")).help(words.say("setup-service-help")));
            fields.push(Field::new("vat", words.say("setup-service-vat"), Kind::Text).optional());
        }
        fields
    }

    fn form(&self, words: &Words, setup: &Setup, tax: &TaxRules) -> Form {
        let form = Form::post("", PATH, vec![button("save", words.say("save"))]).hidden("tab", self.name);
        form.fields(self.fields(words)).editing(&values(setup, tax))
    }
}

fn values(setup: &Setup, tax: &TaxRules) -> Value {
    let entry = |it: &Entry| json!({ "what": it.what, "station": it.station, "course": it.course, "half": it.half_percent, "groups": it.groups.join(", ") });
    let group = |it: &Group| json!({ "group": it.name, "least": it.least, "most": it.most, "free": it.free });
    let modifier = |group: &Group, Modifier { name, price, station, item, groups }: &Modifier| json!({ "group": group.name, "name": name, "price": price, "apart": station, "item": item, "nested": groups.join(", ") });
    json!({
        "entries": Value::from_iter(setup.entries.iter().map(entry)),
        "groups": Value::from_iter(setup.groups.iter().map(group)),
        "modifiers": Value::from_iter(setup.groups.iter().flat_map(|it| it.modifiers.iter().map(move |one| modifier(it, one)))),
        "rooms": Value::from_iter(setup.rooms.iter().map(|room| json!({ "room": room.name, "tables": ranges(&room.tables) }))),
        "service": setup.service.map(|service| service.hundredths),
        "vat": setup.service.map(|service| tax.chosen(service.vat, setup.service_tax_class.as_ref())),
    })
}

fn number<T: FromStr>(row: &Value, column: &str) -> Result<Option<T>, Mistake> {
    let read = |text: String| {
        plain_amount(&text).trim_end_matches(['%', ' ']).parse().map_err(|_| mistake!("", "bad-number", given = text))
    };
    cell(row, column).map(read).transpose()
}

fn list(row: &Value, column: &str) -> Vec<String> {
    let text = cell(row, column).unwrap_or_default();
    text.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

fn read_entries(values: &Value, _: &TaxRules, setup: &mut Setup) -> Result<(), Mistake> {
    let entry = |row| {
        let (what, station, groups) =
            (cell(row, "what").unwrap_or_default(), cell(row, "station"), list(row, "groups"));
        Ok(Entry { what, station, course: number(row, "course")?, half_percent: number(row, "half")?, groups })
    };
    setup.entries = rows_of(values, "entries").map(entry).collect::<Result<_, Mistake>>()?;
    Ok(())
}

fn read_groups(values: &Value, _: &TaxRules, setup: &mut Setup) -> Result<(), Mistake> {
    let group = |row| {
        let (name, least) = (cell(row, "group").unwrap_or_default(), number(row, "least")?.unwrap_or(0));
        let (most, free) = (number(row, "most")?.unwrap_or(least.max(1)), number(row, "free")?.unwrap_or(0));
        Ok(Group { name, least, most, free, modifiers: Vec::new() })
    };
    setup.groups = rows_of(values, "groups").map(group).collect::<Result<_, Mistake>>()?;
    for row in rows_of(values, "modifiers") {
        let name = cell(row, "group").unwrap_or_default();
        let group = setup.groups.iter_mut().find(|group| group.name == name);
        group.ok_or_else(|| mistake!("", "bad-no-group", name = name))?.modifiers.push(Modifier {
            name: cell(row, "name").unwrap_or_default(),
            price: number(row, "price")?.unwrap_or_default(),
            station: cell(row, "apart"),
            item: cell(row, "item").map(ItemCode),
            groups: list(row, "nested"),
        });
    }
    Ok(())
}

fn read_rooms(values: &Value, tax: &TaxRules, setup: &mut Setup) -> Result<(), Mistake> {
    setup.rooms.clear();
    for row in rows_of(values, "rooms") {
        let mut tables = Vec::new();
        for name in list(row, "tables") {
            let range =
                name.split_once(['-', '–']).and_then(|(a, b)| plain_number(a.trim()).zip(plain_number(b.trim())));
            match range.filter(|(first, last)| first < last) {
                Some((first, last)) => tables.extend((first..=last).take(TABLES_MAX + 1).map(|it| it.to_string())),
                None => tables.push(name),
            }
            require!(tables.len() <= TABLES_MAX, "", "bad-many-tables", max = TABLES_MAX);
        }
        setup.rooms.push(Room { name: cell(row, "room").unwrap_or_default(), tables });
    }
    let hundredths = values["service"].as_u64().and_then(|it| u32::try_from(it).ok()).filter(|it| *it > 0);
    (setup.service, setup.service_tax_class) = (None, None);
    if let Some(hundredths) = hundredths {
        let choice = tax.choose(values["vat"].as_str().unwrap_or_default()).ok_or_else(|| mistake!("", "bad-vat"))?;
        (setup.service, setup.service_tax_class) = (Some(Service { hundredths, vat: choice.rate }), choice.class);
    }
    Ok(())
}

/// Not "07", which would not read back the same.
fn plain_number(name: &str) -> Option<u32> {
    name.parse().ok().filter(|number: &u32| number.to_string() == name)
}

/// "1-3, 7, Bar".
fn ranges(tables: &[String]) -> String {
    let follows =
        |a: &String, b: &String| plain_number(b).is_some_and(|b| plain_number(a) == b.checked_sub(1) && b > 0);
    let range = |run: &[String]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.concat(),
    };
    tables.chunk_by(follows).map(range).collect::<Vec<_>>().join(", ")
}

/// What the entries lead to, so that a mistyped code is seen at once.
fn dishes(words: &Words, Published { setup, menu, left_out, .. }: &Published) -> Section {
    let table = Rows::new(&menu.dishes)
        .text("dish", |dish| dish.name.clone())
        .text("code", |dish| dish.code.clone())
        .money("price", |dish| dish.price.minor())
        .text("station", |dish| dish.station.clone().unwrap_or_default())
        .count("course", |dish| dish.course)
        .text("groups", |dish| dish.groups.join(", "));
    let mut section =
        Section::new(words.say("setup-menu")).table(words, &table.table(), &words.say("setup-menu-none"), |_| None);
    let used: Vec<usize> =
        menu.dishes.iter().filter_map(|dish| Some(entry_of(setup, &dish.code, dish.section.as_ref())?.0)).collect();
    let idle =
        setup.entries.iter().enumerate().filter(|(index, _)| !used.contains(index)).map(|(_, it)| it.what.as_str());
    let facts = [
        (words.say("setup-idle"), idle.collect::<Vec<_>>().join(", ")),
        (words.with("setup-left-out", [("max", DISHES_MAX.into())]), left_out.join(", ")),
    ];
    section.facts = facts.into_iter().filter(|(_, names)| !names.is_empty()).collect();
    section
}

fn draw(page: &Admin, tab: &Tab, told: Told) -> Result<HttpResponse, Refusal> {
    let (published, words) = (page.menu.borrow().clone(), &page.words);
    let mut edit = Section::new(words.say("setup-title"));
    edit.forms.push(tab.form(words, &published.setup, &published.tax));
    let sections = std::iter::once(edit).chain((tab.name == "dishes").then(|| dishes(words, &published))).collect();
    let tabs = TABS.iter().map(|tab| (tab.address, words.say(&format!("tab-{}", tab.name)))).collect();
    page.draw_sheet(
        &words.say("menu-title"),
        PATH,
        &Sheet { told, tabs, tab: tab.address, sections, ..Sheet::default() },
    )
}

pub(super) async fn page(page: Admin, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    draw(&page, Tab::named(&query), Told::done((text(&query, "done") == "save").then(|| page.say("saved"))))
}

pub(super) async fn save(page: Admin, Sent(sent): Sent<Filled>) -> Result<HttpResponse, Refusal> {
    let (tab, words, mut setup) = (Tab::named(&sent), &page.words, page.menu.borrow().setup.clone());
    let tax = page.menu.borrow().tax.clone();
    if let Some(stale) = tab.form(words, &setup, &tax).stale(words, &sent) {
        return draw(&page, tab, stale);
    }
    let read = forms::read(words, &tab.fields(words), &sent).and_then(|values| {
        (tab.read)(&values.into(), &tax, &mut setup)
            .and_then(|()| setup.check())
            .map_err(|it| forms::explain(words, &it))
    });
    if let Err(why) = read {
        return draw(&page, tab, Told::refused(Refusal::against_rules(why), sent));
    }
    let stored =
        page.put_setup.ask(PutSetup(setup)).await.map_err(|_| Refusal::busy(words.say("refusal-no-answer")))?;
    stored.map_err(Refusal::failed).map(|()| seen_at(&format!("{PATH}?tab={}&done=save", tab.name)))
}
