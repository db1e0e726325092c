//! The goods and people of the demonstration: a small grocery.

use domain::barcode::expected_check_digit;
use domain::ids::{ItemCode, OperatorNumber};
use domain::item::variant::VariantOption;
use domain::money::{Money, Price};
use domain::vat::VatRate;
use messages::v1::catalogue::{BarcodeKind, BarcodeRule, Item, OperatorRole, Unit};
use rand::RngExt;
use rand::rngs::StdRng;

use crate::market::Market;

/// Name, price in minor units, VAT per cent, true if sold by weight.
const GOODS: [(&str, i64, u32, bool); 48] = [
    ("Milk 3.2 % 0.93 l", 8990, 10, false),
    ("Kefir 1 % 0.9 l", 8450, 10, false),
    ("Sour cream 20 % 300 g", 10990, 10, false),
    ("Cottage cheese 5 % 200 g", 9490, 10, false),
    ("Butter 82.5 % 180 g", 21990, 10, false),
    ("Yoghurt strawberry 290 g", 6490, 10, false),
    ("Cheese Rossiysky", 74900, 10, true),
    ("Cheese Gouda", 89900, 10, true),
    ("Rye bread", 4550, 10, false),
    ("White loaf sliced", 5290, 10, false),
    ("Baguette", 6990, 10, false),
    ("Eggs 10 pcs", 11990, 10, false),
    ("Apples Golden", 12990, 10, true),
    ("Bananas", 14990, 10, true),
    ("Tomatoes on the vine", 24990, 10, true),
    ("Cucumbers", 19990, 10, true),
    ("Potatoes washed", 4990, 10, true),
    ("Carrots", 5490, 10, true),
    ("Onions", 3990, 10, true),
    ("Chicken breast chilled", 42990, 10, true),
    ("Pork neck chilled", 54990, 10, true),
    ("Minced beef 400 g", 29990, 10, false),
    ("Sausages 350 g", 23990, 10, false),
    ("Smoked sausage", 89990, 10, true),
    ("Salmon fillet", 199900, 10, true),
    ("Herring in oil 240 g", 18990, 10, false),
    ("Rice long grain 900 g", 11490, 10, false),
    ("Buckwheat 900 g", 9990, 10, false),
    ("Spaghetti 450 g", 8990, 10, false),
    ("Sunflower oil 1 l", 13990, 10, false),
    ("Sugar 1 kg", 7490, 10, false),
    ("Flour 2 kg", 9990, 10, false),
    ("Ground coffee 250 g", 34900, 22, false),
    ("Black tea 100 bags", 22990, 22, false),
    ("Milk chocolate 90 g", 11999, 22, false),
    ("Biscuits oat 500 g", 12990, 22, false),
    ("Mineral water 1.5 l", 6490, 22, false),
    ("Orange juice 1 l", 15990, 22, false),
    ("Crisps 150 g", 16990, 22, false),
    ("Ice cream 80 g", 8990, 10, false),
    ("Shampoo 400 ml", 25900, 22, false),
    ("Toothpaste 100 ml", 10000, 22, false),
    ("Washing powder 3 kg", 49990, 22, false),
    ("Dish soap 500 ml", 12990, 22, false),
    ("Paper towels 2 rolls", 14990, 22, false),
    ("Batteries AA 4 pcs", 19900, 22, false),
    ("Cat food 85 g", 3990, 22, false),
    ("Carrier bag", 700, 22, false),
];

/// These stand in for [`GOODS`] in Britain, with the same pictures. Each has its price in pence and its VAT per cent.
const BRITISH_GOODS: [(&str, i64, u32); GOODS.len()] = [
    ("Semi-skimmed milk 2 pints", 130, 0),
    ("Whole milk 2 pints", 135, 0),
    ("Double cream 300 ml", 165, 0),
    ("Cottage cheese 300 g", 155, 0),
    ("Salted butter 250 g", 235, 0),
    ("Strawberry yoghurt 150 g", 85, 0),
    ("Mature Cheddar", 1050, 0),
    ("Red Leicester", 990, 0),
    ("Wholemeal loaf", 160, 0),
    ("White farmhouse loaf", 150, 0),
    ("Baguette", 120, 0),
    ("Free-range eggs, 6", 195, 0),
    ("Bramley apples", 220, 0),
    ("Bananas", 105, 0),
    ("Vine tomatoes", 340, 0),
    ("Courgettes", 260, 0),
    ("Maris Piper potatoes", 95, 0),
    ("Carrots", 75, 0),
    ("Brown onions", 110, 0),
    ("Chicken breast", 890, 0),
    ("Pork loin steaks", 820, 0),
    ("Beef mince 500 g", 475, 0),
    ("Cumberland sausages 400 g", 325, 0),
    ("Black pudding", 780, 0),
    ("Salmon fillet", 2150, 0),
    ("Smoked mackerel 200 g", 295, 0),
    ("Basmati rice 1 kg", 225, 0),
    ("Porridge oats 1 kg", 145, 0),
    ("Spaghetti 500 g", 95, 0),
    ("Sunflower oil 1 l", 215, 0),
    ("Granulated sugar 1 kg", 115, 0),
    ("Plain flour 1.5 kg", 125, 0),
    ("Ground coffee 227 g", 425, 0),
    ("Breakfast tea, 80 bags", 260, 0),
    ("Milk chocolate 100 g", 165, 20),
    ("Oat biscuits 300 g", 140, 0),
    ("Still water 1.5 l", 85, 20),
    ("Orange juice 1 l", 210, 20),
    ("Ready salted crisps 150 g", 185, 20),
    ("Ice cream cone", 160, 20),
    ("Shampoo 400 ml", 275, 20),
    ("Toothpaste 75 ml", 195, 20),
    ("Washing powder 1.2 kg", 550, 20),
    ("Washing-up liquid 450 ml", 145, 20),
    ("Kitchen roll, 2 rolls", 235, 20),
    ("AA batteries, 4", 375, 20),
    ("Cat food pouch 85 g", 60, 20),
    ("Bag for life", 30, 20),
];
const JAMS: [&str; 3] = ["Strawberry", "Raspberry", "Blackcurrant"];

/// Each group has the number of its last item in [`GOODS`].
const GROUPS: [(u32, &str); 7] = [
    (8, "Dairy"),
    (12, "Bread and eggs"),
    (19, "Fruit and vegetables"),
    (26, "Meat and fish"),
    (34, "Pantry"),
    (40, "Snacks and drinks"),
    (48, "Household"),
];

const CIGARETTES: u64 = 907;
const WINE: u64 = 908;
/// First barcode number of the items, in a range reserved for a shop's own country.
const BARCODE_BASE: u64 = 460_000_000_000;
const BRITISH_BARCODE_BASE: u64 = 500_000_000_000;
/// Prefix of weight labels.
const WEIGHT_PREFIX: &str = "22";

pub(super) fn items(market: Market) -> Vec<Item> {
    let mut items = Vec::with_capacity(GOODS.len());
    for (number, ((name, price, vat, is_weighed), british)) in (1_u32..).zip(GOODS.into_iter().zip(BRITISH_GOODS)) {
        let (name, price, vat) = market.choose(british, (name, price, vat));
        let code = ItemCode(format!("{number:04}"));
        items.push(Item {
            unit: if is_weighed { Unit::Kilogram } else { Unit::Piece },
            barcodes: if is_weighed { Vec::new() } else { vec![barcode(market, number.into())] },
            group: GROUPS.iter().find(|(last, _)| number <= *last).map(|(_, group)| (*group).to_owned()),
            plu: is_weighed.then_some(number),
            ..Item::new(code, name.to_owned(), Money::from_minor(price), VatRate::percent(vat))
        });
    }
    market.adapt(items)
}

pub(super) fn barcode(market: Market, number: u64) -> String {
    ean13(market.choose(BRITISH_BARCODE_BASE, BARCODE_BASE) + number)
}

fn standard_item(market: Market, number: u64, name: &str, price: i64) -> Item {
    Item {
        barcodes: vec![barcode(market, number)],
        ..Item::new(ItemCode(format!("{number:04}")), name.to_owned(), Money::from_minor(price), market.standard_vat())
    }
}

/// Returns the variants of the one product, which only the British shop has.
pub(super) fn variants(market: Market) -> Vec<Item> {
    let product = "Farmhouse jam 340 g";
    let variant = |(number, flavour): (u64, &str)| Item {
        vat: market.food_vat(),
        group: Some("Pantry".to_owned()),
        variant_of: Some("JAM".to_owned()),
        base_name: Some(product.to_owned()),
        variant_options: vec![VariantOption { name: "Flavour".to_owned(), value: flavour.to_owned() }],
        ..standard_item(market, number, &format!("{product}, {flavour}"), 295)
    };
    market.adapt(market.choose((51..).zip(JAMS).map(variant).collect(), Vec::new()))
}

/// Goods that make the till ask the cashier something.
pub(super) fn particular_items(market: Market) -> Vec<Item> {
    let make = |number: u64, name: &str, price: i64| standard_item(market, number, name, price);
    let deposit = make(903, "Bottle deposit", 1_000);
    let mut items = vec![
        Item {
            min_age: Some(18),
            discountable: false,
            no_sale: "22:00-08:00".parse().ok(),
            deposit: Some(deposit.code.clone()),
            ..make(902, "Beer 0.5 l", 9_900)
        },
        deposit,
        Item { open_price: Some([Money::from_minor(100), Money::from_minor(100_000)]), ..make(904, "Flowers", 100) },
        Item { buy_back: true, ..make(906, "Empty bottle", 1_000) },
    ];
    let water = Item { marked: true, ..make(901, "Marked water 0.5 l", 6_490) };
    let for_adults = |item| Item { min_age: Some(18), excise: true, ..item };
    match market {
        Market::Britain => {
            let drinks = Some("Snacks and drinks".to_owned());
            let ale = Item { min_age: Some(18), group: drinks, ..make(902, "Pale ale 500 ml", 260) };
            let range = Some([Money::from_minor(100), Money::from_minor(5_000)]);
            let flowers = Item { open_price: range, group: Some("Household".to_owned()), ..make(904, "Flowers", 500) };
            items = vec![ale, flowers];
        }
        Market::Generic => items.push(water),
        Market::Russia => {
            items.extend([water, for_adults(Item { marked: true, ..make(CIGARETTES, "Cigarettes", 18_500) })])
        }
        Market::Ukraine => {
            let customs_code = Some("2204219600".to_owned());
            items.push(for_adults(Item { excise_stamp: true, customs_code, ..make(WINE, "Red wine 0.75 l", 50_400) }));
        }
        Market::UnitedStates => {}
    }
    market.adapt(items)
}

/// Returns the scan of goods whose every unit the country's law follows, if it has such goods.
pub(super) fn regulated_label(market: Market, random: &mut StdRng) -> Option<String> {
    match market {
        // The code of a pack is its number, a serial, the price of 185.00 in base 80, and a signature.
        Market::Russia => {
            Some(format!("0{}{:07}AC/UdGVz", ean13(BARCODE_BASE + CIGARETTES), random.random_range(0..10_000_000)))
        }
        Market::Ukraine => Some(ean13(BARCODE_BASE + WINE)),
        Market::Britain | Market::Generic | Market::UnitedStates => None,
    }
}

pub(super) fn barcode_rules() -> Vec<BarcodeRule> {
    vec![BarcodeRule {
        prefix: WEIGHT_PREFIX.to_owned(),
        length: 13,
        item: [2, 5],
        value: [7, 5],
        decimals: 3,
        kind: BarcodeKind::Weight,
    }]
}

pub(super) struct DemoOperator {
    pub(super) number: OperatorNumber,
    pub(super) name: &'static str,
    pub(super) pin: String,
    pub(super) role: OperatorRole,
}

/// Each has a number, a British and another name, and a role. The PIN is the number four times.
const STAFF: [(u32, &str, &str, OperatorRole); 7] = [
    (1, "Amy Clarke", "Anna Ivanova", OperatorRole::Cashier),
    (2, "Tom Hughes", "Pavel Smirnov", OperatorRole::SeniorCashier),
    (3, "Priya Shah", "Irina Kovalenko", OperatorRole::SeniorCashier),
    (4, "Callum Reid", "Andrei Melnik", OperatorRole::SeniorCashier),
    (5, "Grace Okafor", "Daria Bondar", OperatorRole::SeniorCashier),
    (6, "Owen Price", "Maksim Lysenko", OperatorRole::SeniorCashier),
    (9, "Helen Wright", "Olga Petrova", OperatorRole::StoreAdmin),
];

pub(super) fn operators(market: Market) -> Vec<DemoOperator> {
    let speaks_english = matches!(market, Market::Britain | Market::UnitedStates);
    let operator = |(number, british, other, role): (u32, &'static str, &'static str, OperatorRole)| DemoOperator {
        number: OperatorNumber(number.to_string()),
        name: if speaks_english { british } else { other },
        pin: number.to_string().repeat(4),
        role,
    };
    STAFF.map(operator).into()
}

/// Returns who works at the simulated till with this place, counted from 1. The first two operators are the visitor's.
pub(super) fn operator_of(market: Market, place: u64) -> Option<DemoOperator> {
    operators(market).into_iter().nth(usize::try_from(place).ok()? + 1)
}

/// People buy less of what is dear.
pub(super) fn usual_grams(market: Market, price: Price, random: &mut StdRng) -> u32 {
    let is_dear = price.rounded() > market.money(Money::from_minor(30_000));
    random.random_range(if is_dear { 150..500 } else { 300..1_400 })
}

/// What the scanner reads from `item`: its barcode, or a label with `grams` from the scales.
pub(super) fn label(item: &Item, grams: u32) -> String {
    match (item.barcodes.first(), item.plu) {
        (Some(barcode), _) => barcode.clone(),
        (None, Some(plu)) => with_check_digit(format!("{WEIGHT_PREFIX}{plu:05}{grams:05}")),
        (None, None) => item.code.0.clone(),
    }
}

fn ean13(first_twelve: u64) -> String {
    with_check_digit(format!("{first_twelve:012}"))
}

fn with_check_digit(first_twelve: String) -> String {
    let check_digit = expected_check_digit(&format!("{first_twelve}0"));
    first_twelve + &check_digit.map(String::from).unwrap_or_default()
}
