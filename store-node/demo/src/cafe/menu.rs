//! What the café serves.

use std::ops::RangeInclusive;

use domain::ids::ItemCode;
use domain::money::Money;
use domain::vat::VatRate;
use messages::v1::catalogue::Item;
use restaurant::setup::{MenuEntry, Modifier, ModifierGroup, NONE, RestaurantSetup, Room, ServiceCharge};

const VAT: VatRate = VatRate::percent(22);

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

pub fn items() -> Vec<Item> {
    let item = |&(code, name, price, group): &(&str, &str, i64, &str)| Item {
        group: Some(group.to_owned()),
        min_age: name.contains("beer").then_some(18),
        ..Item::new(ItemCode(code.to_owned()), name.to_owned(), Money::from_minor(price * 100), VAT)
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

fn modifier(name: &str, price: i64) -> Modifier {
    Modifier { name: name.to_owned(), price: Money::from_minor(price * 100), ..Modifier::default() }
}

/// A dish within another.
fn part(code: &str, price: i64, station: &str, groups: &[&str]) -> Modifier {
    let name = DISHES.iter().find(|(known, ..)| *known == code).map_or(code, |(_, name, ..)| name);
    let station = Some(station.to_owned());
    let item = Some(ItemCode(code.to_owned()));
    Modifier { station, item, groups: names(groups), ..modifier(name, price) }
}

fn group(name: &str, choices: RangeInclusive<u32>, modifiers: Vec<Modifier>) -> ModifierGroup {
    ModifierGroup { name: name.to_owned(), least: *choices.start(), most: *choices.end(), free: 0, modifiers }
}

pub fn setup() -> RestaurantSetup {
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
        service: Some(ServiceCharge { hundredths: 1_000, vat: VAT, is_before_discounts: false }),
        ..RestaurantSetup::default()
    }
}
