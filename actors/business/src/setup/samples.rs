//! Sample goods for each kind of business, with the prices, taxes and units of its country.

use domain::country::Country;
use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::quantity::Unit;
use domain::tax::{TaxClass, TaxClassId};
use domain::vat::VatRate;
use messages::v1::licence::Product;
use messages::v1::settings::TaxRules;
use web::texts::Localizer;

/// The law of a country usually tells these kinds of goods apart.
#[derive(Clone, Copy)]
enum TaxCategory {
    AsGroceries,
    AsMeals,
    Generally,
}

#[derive(Clone, Copy)]
struct SampleItem {
    /// Its name is the text "sample-KEY".
    key: &'static str,
    /// Its group is the text "sample-group-GROUP".
    group: &'static str,
    /// This is the price in cents where the country's price level is 1.
    cents: i64,
    taxed: TaxCategory,
    is_weighed: bool,
}

const fn piece(key: &'static str, group: &'static str, cents: i64, taxed: TaxCategory) -> SampleItem {
    SampleItem { key, group, cents, taxed, is_weighed: false }
}

const fn weighed(key: &'static str, cents: i64) -> SampleItem {
    SampleItem { is_weighed: true, ..piece(key, "produce", cents, TaxCategory::AsGroceries) }
}

const SHOP: [SampleItem; 12] = [
    piece("bread", "groceries", 340, TaxCategory::AsGroceries),
    piece("milk", "groceries", 135, TaxCategory::AsGroceries),
    piece("towels", "household", 249, TaxCategory::Generally),
    piece("batteries", "household", 599, TaxCategory::Generally),
    weighed("bananas", 69),
    weighed("apples", 199),
    weighed("tomatoes", 279),
    piece("eggs", "groceries", 329, TaxCategory::AsGroceries),
    piece("rice", "groceries", 215, TaxCategory::AsGroceries),
    piece("cola", "drinks", 189, TaxCategory::Generally),
    piece("soap", "household", 175, TaxCategory::Generally),
    piece("toothpaste", "household", 310, TaxCategory::Generally),
];

const RESTAURANT: [SampleItem; 9] = [
    piece("cappuccino", "drinks", 360, TaxCategory::AsMeals),
    piece("soup", "kitchen", 650, TaxCategory::AsMeals),
    piece("cheesecake", "desserts", 480, TaxCategory::AsMeals),
    piece("cola", "drinks", 280, TaxCategory::Generally),
    piece("espresso", "drinks", 260, TaxCategory::AsMeals),
    piece("tea", "drinks", 240, TaxCategory::AsMeals),
    piece("burger", "kitchen", 1250, TaxCategory::AsMeals),
    piece("salad", "kitchen", 890, TaxCategory::AsMeals),
    piece("croissant", "desserts", 290, TaxCategory::AsMeals),
];

const VENUE: [SampleItem; 4] = [
    piece("popcorn", "snacks", 550, TaxCategory::Generally),
    piece("cola", "snacks", 350, TaxCategory::Generally),
    piece("nachos", "snacks", 600, TaxCategory::Generally),
    piece("programme", "snacks", 300, TaxCategory::Generally),
];

/// The samples, with the codes 1, 2, 3 and so on. `l10n` are in the language of the receipts.
pub(super) fn items(product: Product, country: &Country, rules: &TaxRules, l10n: &Localizer) -> Vec<Item> {
    let samples: &[SampleItem] = match product {
        Product::Store => &SHOP,
        Product::Service => &RESTAURANT,
        Product::Show => &VENUE,
    };
    let item = |(sample, code): (&SampleItem, u32)| {
        let class = match sample.taxed {
            TaxCategory::AsGroceries => class_or_first(rules, &country.samples.groceries),
            TaxCategory::AsMeals => class_or_first(rules, &country.samples.meals),
            TaxCategory::Generally => rules.classes.first(),
        };
        let name = l10n.tr(&format!("sample-{}", sample.key));
        let rate = class.map_or(VatRate::None, TaxClass::rate);
        Item {
            group: Some(l10n.tr(&format!("sample-group-{}", sample.group))),
            unit: if sample.is_weighed { country.weight_unit } else { Unit::Piece },
            tax_class: class.map(|class| class.id.clone()),
            ..Item::new(ItemCode(code.to_string()), name, price(country, sample.cents), rate)
        }
    };
    samples.iter().zip(1..).map(item).collect()
}

/// The owner may have removed the class that the country's file names.
pub(super) fn class_or_first<'a>(rules: &'a TaxRules, id: &TaxClassId) -> Option<&'a TaxClass> {
    rules.classes.iter().find(|class| class.id == *id).or(rules.classes.first())
}

pub(super) fn price(country: &Country, cents: i64) -> Money {
    Money::from_minor(cents * i64::from(country.samples.price_level))
}
