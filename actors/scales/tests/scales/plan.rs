//! What is on a scale and what is not, as text.

use devices::label_scale::{LabelScaleSetup, ScaleCapabilities};
use domain::barcode::in_store::InStoreRules;
use domain::ids::ItemCode;
use domain::money::Money;
use messages::v1::catalogue::{BarcodeKind, Item, Unit};
use messages::v1::scales::{LabelValue, ScaleDepartment, ScaleKey, ScaleNumber, WeightUnit};
use scales::plan::plan_for;

use super::counter::{goods, item, place, rule};

fn abilities() -> ScaleCapabilities {
    let place = place("scale", 0);
    (place.settings.protocol.driver)(place.settings.connector, LabelScaleSetup::default()).abilities()
}

/// Everything that a plan says, one line each.
fn told(
    items: Vec<Item>,
    department: &ScaleDepartment,
    abilities: &ScaleCapabilities,
    rules: Option<InStoreRules>,
) -> String {
    let mut goods = goods(1, items);
    if let Some(rules) = rules {
        goods.rules = rules;
    }
    let wanted = plan_for(&goods, department, abilities);
    let articles = wanted.items.values().map(|article| {
        let item = &article.item;
        format!("{} {} {} {} {:02}", item.plu, article.code, item.name, item.price, item.barcode_prefix)
    });
    let keys = wanted.hot_keys.iter().map(|(key, plu)| format!("key {key} = {plu}"));
    let left_out = wanted.left_out.iter().map(|left| format!("not {}: {}", left.code, left.why));
    articles.chain(keys).chain(left_out).collect::<Vec<_>>().join("\n")
}

fn check(items: Vec<Item>, department: &ScaleDepartment, expected: &str) {
    assert_eq!(told(items, department, &abilities(), None), expected.trim());
}

#[test]
fn grams_are_priced_by_the_kilogram_and_other_units_are_left_out() {
    let by_the_gram = Item { unit: Unit::Gram, price: "0.035".parse().expect("a price"), ..item(1, 0) };
    let by_the_gram = Item { tare: "12".parse().ok(), ..by_the_gram };
    let loaded = plan_for(&goods(1, [by_the_gram.clone()]), &ScaleDepartment::default(), &abilities());
    assert_eq!(loaded.items[&1].item.tare.to_string(), "0.012");
    check(
        vec![by_the_gram, Item { unit: Unit::Pound, ..item(2, 69) }, Item { unit: Unit::Metre, ..item(3, 200) }],
        &ScaleDepartment::default(),
        "
1 I00001 Goods 1 35.00 22
not I00002: its unit is lb, and the scales of this department weigh in kg
not I00003: its unit is m, and the scales of this department weigh in kg",
    );
}

#[test]
fn an_item_that_cannot_be_weighed_out_is_left_out_with_its_reason() {
    let items = vec![
        item(1, 12_990),
        Item { unit: Unit::Piece, ..item(2, 500) },
        Item { marked: true, ..item(3, 100) },
        Item { gift_card: true, ..item(4, 100) },
        Item { open_price: Some([Money::ZERO, Money::from_minor(100)]), ..item(5, 100) },
        item(6, 0),
        Item { plu: Some(1), ..item(7, 100) },
        item(99_999, 100),
        Item {
            name: "A name that is much longer than the two lines that a scale has room for".to_owned(),
            ..item(9, 100)
        },
    ];
    check(
        items,
        &ScaleDepartment::default(),
        "
2 I00002 Goods 2 5.00 23
9 I00009 A name that is much longer than the two lines that a sca 1.00 22
not I00001: another item has its scale number 1 too, and the tills could not tell their labels apart
not I00003: its marking code is needed at the till
not I00004: it is a gift card
not I00005: the cashier enters its price
not I00006: it has no price
not I00007: another item has its scale number 1 too, and the tills could not tell their labels apart
not I99999: the PLU must be from 1 to 4000
",
    );
}

#[test]
fn a_department_carries_its_groups_its_items_and_its_numbers() {
    let in_group = |number, group: &str| Item { group: Some(group.to_owned()), ..item(number, 100) };
    let code = |number: u32| ItemCode(format!("I{number:05}"));
    let department = ScaleDepartment {
        name: "deli".to_owned(),
        groups: vec!["Cheese".to_owned()],
        items: vec![code(3), code(70_000)],
        numbers: vec![ScaleNumber { plu: 700, item: code(70_000) }],
        hot_keys: vec![
            ScaleKey { key: 1, item: code(70_000) },
            ScaleKey { key: 2, item: code(2) },
            ScaleKey { key: 9_999, item: code(1) },
        ],
        ..ScaleDepartment::default()
    };
    let items = vec![in_group(1, "Cheese"), in_group(2, "Fish"), item(3, 100), item(4, 100), item(70_000, 100)];
    check(
        items,
        &department,
        "
1 I00001 Goods 1 1.00 22
3 I00003 Goods 3 1.00 22
700 I70000 Goods 70000 1.00 22
key 1 = 700
",
    );
}

#[test]
fn a_label_that_the_tills_would_not_read_is_refused_before_it_is_sent() {
    let rules = |rules: &[messages::v1::catalogue::BarcodeRule]| {
        InStoreRules::new(rules.iter().map(|rule| rule.checked().expect("it makes sense")).collect())
    };
    let weight = rule("22", BarcodeKind::Weight);
    let mut short = weight.clone();
    (short.item, short.value) = ([2, 4], [6, 6]);
    let mut tens = weight.clone();
    tens.decimals = 2;
    let check = |given: InStoreRules, expected: &str| {
        let told = told(vec![item(12, 100)], &ScaleDepartment::default(), &abilities(), Some(given));
        assert_eq!(told, expected);
    };
    check(rules(&[weight]), "12 I00012 Goods 12 1.00 22");
    check(rules(&[]), "not I00012: the tills have no barcode rule for labels that begin with 22");
    check(rules(&[rule("2", BarcodeKind::Pieces)]), "not I00012: the tills take labels that begin with 22 for pieces");
    check(rules(&[short]), "not I00012: the tills read the item's number 0001 where 12 is printed");
    check(rules(&[tens]), "not I00012: the tills read 0.01 from a label 2200012000014");
}

#[test]
fn a_small_memory_keeps_the_smaller_numbers() {
    let small = ScaleCapabilities { items_max: 2, ..abilities() };
    let told = told((1..=3).map(|number| item(number, 100)).collect(), &ScaleDepartment::default(), &small, None);
    assert_eq!(
        told,
        "1 I00001 Goods 1 1.00 22\n2 I00002 Goods 2 1.00 22\n\
         not I00003: the scale keeps 2 articles, and those with smaller numbers come first"
    );
}

#[test]
fn labels_may_end_with_a_sum_where_the_scale_and_the_tills_can() {
    let mut sums = rule("22", BarcodeKind::Price);
    sums.decimals = 2;
    let rules = InStoreRules::new(vec![sums.checked().expect("it makes sense")]);
    let department = ScaleDepartment { value: LabelValue::Sum, ..ScaleDepartment::default() };
    let told =
        |abilities: &ScaleCapabilities| told(vec![item(12, 74_900)], &department, abilities, Some(rules.clone()));
    assert_eq!(told(&abilities()), "12 I00012 Goods 12 749.00 22");
    assert_eq!(
        told(&ScaleCapabilities { sums: false, ..abilities() }),
        "not I00012: the labels of this scale cannot end with a sum"
    );
}

#[test]
fn a_scale_in_pounds_gets_only_what_it_prices_exactly() {
    let mut sums = rule("22", BarcodeKind::Price);
    sums.decimals = 2;
    let rules = Some(InStoreRules::new(vec![sums.checked().expect("it makes sense")]));
    let department =
        ScaleDepartment { value: LabelValue::Sum, weight_unit: WeightUnit::Pound, ..ScaleDepartment::default() };
    let items = vec![
        Item { unit: Unit::Pound, ..item(1, 899) },
        Item { unit: Unit::Ounce, ..item(2, 75) },
        Item { unit: Unit::Ounce, price: "0.333".parse().expect("a price"), ..item(3, 0) },
        Item { unit: Unit::Pound, tare: "0.02".parse().ok(), ..item(4, 899) },
        item(5, 899),
    ];
    let on_a_metric_kind = told(items[..1].to_vec(), &department, &abilities(), rules.clone());
    assert_eq!(on_a_metric_kind, "not I00001: this kind of scale does not weigh in pounds");
    let expected = "\
1 I00001 Goods 1 8.99 22
2 I00002 Goods 2 12.00 22
not I00003: its price has three decimals
not I00004: it has a tare, which must be keyed at a scale in pounds
not I00005: its unit is kg, and the scales of this department weigh in lb";
    assert_eq!(told(items, &department, &ScaleCapabilities { pounds: true, ..abilities() }, rules), expected);
}

#[test]
fn a_department_sets_prefixes_and_the_label_format_and_takes_no_third_decimal() {
    let fine = Item { price: "1.799".parse().expect("a price"), three_decimals: true, ..item(3, 100) };
    let mut goods = goods(1, vec![item(1, 100), Item { unit: Unit::Piece, ..item(2, 100) }, fine]);
    let rules = [rule("25", BarcodeKind::Weight), rule("26", BarcodeKind::Pieces)];
    goods.rules = InStoreRules::new(rules.map(|rule| rule.checked().expect("it makes sense")).into());
    let department = ScaleDepartment { weight_prefix: 25, piece_prefix: 26, label: 3, ..ScaleDepartment::default() };
    let scale = place("scale", 0).settings;
    let setup = LabelScaleSetup { weight_prefix: 25, piece_prefix: 26, ..LabelScaleSetup::default() };
    let abilities = ScaleCapabilities { labels_max: 5, ..(scale.protocol.driver)(scale.connector, setup).abilities() };
    let wanted = plan_for(&goods, &department, &abilities);
    let sent: Vec<_> = wanted.items.values().map(|article| (article.item.barcode_prefix, article.item.label)).collect();
    assert_eq!(sent, [(25, 3), (26, 3)]);
    assert_eq!(wanted.left_out[0].why.to_string(), "its price has three decimals");
}

#[test]
fn the_head_office_offers_every_driver_with_its_factory_address() {
    for driver in devices::label_scale::all() {
        let model = messages::v1::scales::ScaleModel::find(driver.name).unwrap();
        let whole = ["192.168.1.1", "/dev/ttyS0"].into_iter().find_map(|typed| model.whole_address(typed));
        assert_eq!(whole.as_deref(), Some(driver.address));
    }
}
