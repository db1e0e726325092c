//! What holds for every basket under any promotions.

use std::collections::BTreeMap;

use domain::ids::ItemCode;
use domain::money::{Money, Price};
use domain::promotion::{
    Basket, BasketLine, CombineMode, Promotion, PromotionOutcome, PromotionRules, PromotionVerdict,
};
use domain::quantity::{Quantity, Unit};
use domain::rounding::line_amount;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use crate::promotion_kinds::{promotion, store};

/// In minor units. Item 7 is weighed, item 8 takes no discount, and item 9 has a least price.
const PRICES: [i64; 10] = [3990, 3990, 8990, 10_000, 11_999, 34_900, 7, 74_900, 9900, 25_900];

fn article(line: u32, item: usize, count: i64) -> BasketLine {
    let quantity = Quantity::from_thousandths(count * if item == 7 { 137 } else { 1_000 });
    let mut article = BasketLine::new(line, ItemCode(format!("I{item}")), Price::from_minor(PRICES[item]), quantity);
    (article.group, article.is_discountable) = (Some(format!("G{}", item % 3)), item != 8);
    article.unit = if item == 7 { Unit::Kilogram } else { Unit::Piece };
    article.facts.least_price = (item == 9).then_some(Price::from_minor(20_000));
    article
}

fn basket(lines: &[(usize, i64)]) -> Basket {
    Basket {
        articles: (1..).zip(lines).map(|(line, (item, count))| article(line, *item, *count)).collect(),
        ..Basket::default()
    }
}

fn lines() -> impl Strategy<Value = Vec<(usize, i64)>> {
    vec((0..PRICES.len(), 1..5_i64), 1..9)
}

fn named() -> impl Strategy<Value = Value> {
    prop_oneof![
        vec(0..PRICES.len(), 1..5)
            .prop_map(|items| json!({ "items": items.iter().map(|it| format!("I{it}")).collect::<Vec<_>>() })),
        (0..3).prop_map(|group| json!({ "groups": [format!("G{group}")] })),
    ]
}

fn goods() -> impl Strategy<Value = Value> {
    prop_oneof![3 => named(), 1 => Just(json!({})), 1 => Just(json!({ "except_groups": ["G1"] }))]
}

fn sum() -> impl Strategy<Value = String> {
    (1..30_000_i64).prop_map(|minor| Money::from_minor(minor).to_string())
}

fn percent() -> impl Strategy<Value = &'static str> {
    select(&["5", "10", "12.5", "33.33", "50", "100"][..])
}

fn off() -> impl Strategy<Value = Value> {
    prop_oneof![3 => percent().prop_map(|it| json!({ "percent": it })), 1 => sum().prop_map(|it| json!({ "amount": it }))]
}

fn by() -> impl Strategy<Value = Value> {
    prop_oneof![off(), sum().prop_map(|it| json!({ "price": it }))]
}

fn set() -> impl Strategy<Value = Value> {
    let part = || (named(), 1..3).prop_map(|(goods, count)| json!({ "goods": goods, "count": count }));
    prop_oneof![
        (2..4, by()).prop_map(|(count, by)| json!({ "mix": { "count": count, "by": by } })),
        (2..4, percent())
            .prop_map(|(count, it)| json!({ "x_for_y": { "count": count, "paid": count - 1, "percent": it } })),
        (vec(part(), 2..3), by()).prop_map(|(parts, by)| json!({ "kit": { "parts": parts, "by": by } })),
        (1..3, named()).prop_map(|(count, gift)| json!({ "gift": { "count": count, "gift": gift } })),
    ]
}

/// Of any kind, with priority 0 and id 1.
fn any_promotion() -> impl Strategy<Value = Promotion> {
    let level = (sum(), off(), proptest::option::weighted(0.2, sum())).prop_map(|(from, mut level, max)| {
        level["from"] = json!(from);
        max.into_iter().for_each(|max| level["amount"] = json!(max));
        json!({ "threshold": [level] })
    });
    let offer = prop_oneof![
        1 => sum().prop_map(|it| json!({ "price": it })),
        2 => off().prop_map(|it| json!({ "off": it })),
        1 => (off(), off()).prop_map(|(a, b)| json!({ "steps": [{ "from": "2", "by": a }, { "from": "5", "by": b }] })),
        2 => level,
        4 => set(),
    ];
    let when = select(&[None, None, None, Some("sum 500"), Some("not with G2 or goods_quantity 3")][..]);
    let combine = select(&[CombineMode::BestPrice, CombineMode::Exclusive, CombineMode::Stack][..]);
    (offer, goods(), when, combine, proptest::option::weighted(0.25, 1..4_u32)).prop_map(
        |(offer, goods, when, combine, limit)| {
            let mut it = promotion(json!({ "id": 1, "offer": offer, "goods": goods, "when": when }));
            it.combine = Some(combine)
                .filter(|combine| Promotion { combine: *combine, ..it.clone() }.check().is_ok())
                .unwrap_or_default();
            it.limits.receipt = limit.filter(|_| offer.get("threshold").is_none());
            it
        },
    )
}

fn apply(promotions: &[Promotion], basket: &Basket) -> PromotionOutcome {
    let promotions = (1..).zip(promotions).map(|(id, it)| Promotion { id, ..it.clone() }).collect();
    PromotionRules { promotions, ..PromotionRules::default() }.apply(&store(), basket)
}

fn ranked() -> impl Strategy<Value = Vec<Promotion>> {
    vec((any_promotion(), 0..2_u32).prop_map(|(it, priority)| Promotion { priority, ..it }), 0..7)
}

/// The most that can be saved on these pieces, by trying every way to put them into sets. It shares nothing with the
/// engine: a set's saving is computed here from its JSON.
fn most(pieces: &[BasketLine], promotions: &[Promotion]) -> i64 {
    let Some((first, rest)) = pieces.split_first() else { return 0 };
    let mut best = most(rest, promotions);
    for chosen in (0..1_u32 << rest.len()).filter(|chosen| chosen.count_ones() < 3) {
        let mut set = vec![first];
        let mut others = Vec::new();
        rest.iter()
            .enumerate()
            .for_each(|(at, it)| if chosen >> at & 1 == 1 { set.push(it) } else { others.push(it.clone()) });
        let saved = promotions
            .iter()
            .filter(|it| set.iter().all(|piece| it.goods.has(piece)))
            .filter_map(|it| saving(&set, it));
        best = saved.max().map_or(best, |saved| best.max(saved + most(&others, promotions)));
    }
    best
}

fn saving(set: &[&BasketLine], promotion: &Promotion) -> Option<i64> {
    let offer = json!(promotion.offer);
    let prices = set.iter().map(|it| it.regular.minor());
    let minor = |value: &Value| value.as_str()?.parse::<Money>().ok().map(Money::minor);
    match (&offer["price"], &offer["mix"], &offer["x_for_y"]) {
        (price @ Value::String(_), ..) if set.len() == 1 => Some(prices.sum::<i64>() - minor(price)?),
        (_, mix, _) if mix["count"] == set.len() => Some(prices.sum::<i64>() - minor(&mix["by"]["price"])?),
        (.., free) if free["count"] == set.len() => prices.min(),
        _ => None,
    }
}

proptest! {
    #[test]
    fn parts_add_up_and_no_line_goes_below_its_floor(lines in lines(), promotions in ranked()) {
        let basket = basket(&lines);
        let outcome = apply(&promotions, &basket);
        let mut paid = Money::ZERO;
        for article in &basket.articles {
            let own: Vec<_> = outcome.shares.iter().filter(|share| share.line == article.line).collect();
            let net = article.regular - own.iter().map(|share| share.amount).sum();
            prop_assert!(own.iter().all(|share| share.amount.is_positive()) && (article.is_discountable || own.is_empty()));
            prop_assert!(net >= line_amount(article.facts.least_price.unwrap_or_default(), article.quantity));
            paid += net;
            // Each promotion has one verdict on the line, and it is "taken" just where something came off.
            let verdicts: Vec<_> = outcome.considered.iter().filter(|it| it.lines.contains(&article.line)).collect();
            let taken = verdicts.iter().filter(|it| it.verdict == PromotionVerdict::Taken).map(|it| it.promotion);
            prop_assert!(taken.eq(own.iter().map(|share| share.promotion)));
            prop_assert_eq!(verdicts.iter().map(|it| (it.promotion, ())).collect::<BTreeMap<_, _>>().len(), verdicts.len());
        }
        prop_assert_eq!(paid + outcome.saved(), basket.sum());
    }

    #[test]
    fn the_order_of_scanning_changes_nothing(
        (lines, shuffled) in lines().prop_flat_map(|lines| (Just(lines.clone()), Just(lines).prop_shuffle())),
        promotions in ranked(),
    ) {
        let by_item = |lines: &[(usize, i64)]| {
            let shares = apply(&promotions, &basket(lines)).shares.into_iter();
            let mut all: Vec<_> = shares.map(|it| (lines[it.line as usize - 1], it.promotion, it.amount)).collect();
            all.sort_unstable();
            all
        };
        prop_assert_eq!(by_item(&lines), by_item(&shuffled));
    }

    #[test]
    fn a_quantity_costs_what_its_pieces_cost_one_by_one(lines in lines(), promotions in ranked()) {
        let single = |&(item, count): &(usize, i64)| if item == 7 { vec![(item, count)] } else { vec![(item, 1); count as usize] };
        let together = apply(&promotions, &basket(&lines));
        let apart = apply(&promotions, &basket(&lines.iter().flat_map(single).collect::<Vec<_>>()));
        prop_assert!(together.saved() == apart.saved() || !together.is_cheapest || !apart.is_cheapest);
    }

    #[test]
    fn one_more_promotion_never_makes_a_basket_dearer(
        lines in lines(),
        promotions in vec(any_promotion(), 1..7),
        more in any::<proptest::sample::Index>(),
    ) {
        let basket = basket(&lines);
        let mut fewer = promotions.clone();
        fewer.remove(more.index(promotions.len()));
        let with = apply(&promotions, &basket);
        let without = apply(&fewer, &basket);
        prop_assert!(with.saved() >= without.saved() || !with.is_cheapest, "{} < {}", with.saved(), without.saved());
    }

    #[test]
    fn overlapping_sets_cost_what_a_search_of_all_ways_finds(
        items in vec(0..7_usize, 1..8),
        offers in vec((prop_oneof![
            sum().prop_map(|it| json!({ "price": it })),
            (2..4, sum()).prop_map(|(count, it)| json!({ "mix": { "count": count, "by": { "price": it } } })),
            (2..4).prop_map(|count| json!({ "x_for_y": { "count": count, "paid": count - 1 } })),
        ], goods()), 1..5),
    ) {
        let basket = basket(&items.iter().map(|item| (*item, 1)).collect::<Vec<_>>());
        let all: Vec<_> = offers.iter().map(|(offer, goods)| promotion(json!({ "id": 1, "offer": offer, "goods": goods }))).collect();
        let outcome = apply(&all, &basket);
        prop_assert!(outcome.is_cheapest);
        prop_assert_eq!(outcome.saved().minor(), most(&basket.articles, &all));
    }
}

#[test]
fn a_wholesale_basket_gets_all_its_sets_and_a_huge_one_says_that_it_does_not() {
    let kit = json!({ "kit": { "by": { "price": "100.00" }, "parts": [
        { "goods": { "items": ["I0"] }, "count": 1 }, { "goods": { "items": ["I2"] }, "count": 1 },
    ] } });
    let three = json!({ "x_for_y": { "count": 3, "paid": 2 } });
    let all = [
        promotion(json!({ "id": 1, "offer": kit })),
        promotion(json!({ "id": 1, "offer": three, "goods": { "items": ["I3"] } })),
    ];
    // 1,000 kits save 29.80 each, and 1,000 pieces of 100.00 are free.
    assert_eq!(apply(&all, &basket(&[(0, 1_000), (2, 1_200), (3, 3_001)])).saved().to_string(), "129800.00");
    let huge = apply(&all, &basket(&[(3, 99_999)]));
    assert_eq!((huge.saved().to_string().as_str(), huge.is_cheapest), ("333300.00", false));
}
