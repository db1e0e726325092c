//! What the café serves.

use std::ops::RangeInclusive;

use domain::ids::ItemCode;
use messages::v1::catalogue::Item;
use restaurant::setup::{MenuEntry, Modifier, ModifierGroup, NONE, RestaurantSetup, Room, ServiceCharge};

use crate::market::Market;

/// So many units of a price make a pound.
const UNITS_PER_POUND: i64 = 60;
/// The British café has these dishes in place of those with the same codes.
const BRITISH_DISHES: [(&str, &str); 7] = [
    ("11", "Tomato soup"),
    ("13", "Mackerel and new potatoes"),
    ("31", "Gnocchi"),
    ("33", "Chips"),
    ("41", "Carrot cake"),
    ("53", "Breakfast tea"),
    ("55", "Draught beer, pint"),
];

/// Code, name, price in whole units, group.
const DISHES: [(&str, &str, i64, &str); 18] = [
    ("11", "Borscht", 390, "Starters"),
    ("12", "Caesar salad", 490, "Starters"),
    ("13", "Herring and potatoes", 420, "Starters"),
    ("21", "Ribeye steak", 1890, "Grill"),
    ("22", "Burger", 590, "Grill"),
    ("23", "Grilled salmon", 990, "Grill"),
    ("31", "Pelmeni", 480, "Mains"),
    ("32", "Mushroom risotto", 640, "Mains"),
    ("33", "Fries", 190, "Mains"),
    ("41", "Honey cake", 350, "Desserts"),
    ("42", "Cheesecake", 380, "Desserts"),
    ("51", "Espresso", 160, "Drinks"),
    ("52", "Cappuccino", 240, "Drinks"),
    ("53", "Black tea", 180, "Drinks"),
    ("54", "Lemonade", 260, "Drinks"),
    ("55", "Draught beer 0.5 l", 340, "Drinks"),
    ("56", "Still water", 120, "Drinks"),
    ("61", "Burger combo", 850, "Combos"),
];

fn dish_name(market: Market, code: &str) -> Option<&'static str> {
    let usual = DISHES.iter().find(|(known, ..)| *known == code).map(|(_, name, ..)| *name);
    let british = BRITISH_DISHES.iter().find(|(known, _)| *known == code).map(|(_, name)| *name);
    market.choose(british.or(usual), usual)
}

pub fn items(market: Market) -> Vec<Item> {
    let item = |&(code, name, price, group): &(&str, &str, i64, &str)| {
        let name = dish_name(market, code).unwrap_or(name).to_owned();
        let price = market.round_price(price, UNITS_PER_POUND);
        Item {
            group: Some(group.to_owned()),
            min_age: name.contains("beer").then_some(18),
            tax_class: market.standard_class(),
            ..Item::new(ItemCode(code.to_owned()), name, price, market.standard_vat())
        }
    };
    DISHES.iter().map(item).collect()
}

fn names(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

fn entry(what: &str, station: &str, course: u8, groups: &[&str]) -> MenuEntry {
    let station = Some(station.to_owned());
    MenuEntry { what: what.to_owned(), station, course: Some(course), groups: names(groups), ..MenuEntry::default() }
}

fn group(name: &str, choices: RangeInclusive<u32>, modifiers: Vec<Modifier>) -> ModifierGroup {
    ModifierGroup { name: name.to_owned(), least: *choices.start(), most: *choices.end(), free: 0, modifiers }
}

pub fn setup(market: Market) -> RestaurantSetup {
    let modifier = |name: &str, price: i64| Modifier {
        name: name.to_owned(),
        price: market.round_price(price, UNITS_PER_POUND),
        ..Modifier::default()
    };
    // It is a dish within another.
    let part = |code: &str, price: i64, station: &str, groups: &[&str]| Modifier {
        station: Some(station.to_owned()),
        item: Some(ItemCode(code.to_owned())),
        groups: names(groups),
        ..modifier(dish_name(market, code).unwrap_or(code), price)
    };
    let toppings = vec![modifier("Cheese", 60), modifier("Bacon", 90), modifier("Jalapeno", 40)];
    let room = |name: &str, tables: RangeInclusive<u32>| Room {
        plan: Default::default(),
        name: name.to_owned(),
        tables: tables.map(|table| table.to_string()).collect(),
    };
    RestaurantSetup {
        entries: vec![
            MenuEntry { half_percent: Some(60), ..entry("Starters", "kitchen", 1, &[]) },
            entry("21", "grill", 2, &["Doneness", "Side"]),
            entry("22", "grill", 2, &["Toppings"]),
            entry("Grill", "grill", 2, &["Side"]),
            entry("Mains", "kitchen", 2, &[]),
            entry("Desserts", "kitchen", 3, &[]),
            entry("Drinks", "bar", 1, &[]),
            entry("52", "bar", 1, &["Milk"]),
            entry("56", NONE, 1, &[]),
            entry("Combos", NONE, 1, &["Combo burger", "Combo drink"]),
        ],
        groups: vec![
            group("Doneness", 1..=1, vec![modifier("Rare", 0), modifier("Medium", 0), modifier("Well done", 0)]),
            group("Side", 0..=1, vec![part("33", 150, "kitchen", &[]), modifier("Grilled vegetables", 200)]),
            ModifierGroup { free: 1, ..group("Toppings", 0..=3, toppings) },
            group("Milk", 0..=1, vec![modifier("Oat milk", 50), modifier("Skimmed milk", 0)]),
            group("Combo burger", 1..=1, vec![part("22", 0, "grill", &["Toppings"])]),
            group("Combo drink", 1..=1, vec![part("54", 0, "bar", &[]), part("52", 0, "bar", &["Milk"])]),
        ],
        rooms: vec![room("Hall", 1..=12).arranged(), room("Terrace", 21..=26).arranged()],
        service: Some(ServiceCharge { hundredths: 1_000, vat: market.standard_vat(), is_before_discounts: false }),
        ..RestaurantSetup::default()
    }
}
