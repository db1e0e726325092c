//! Conditions of promotions. What is accepted must mean the same after it was stored, and its negation the opposite.

use std::sync::LazyLock;

use domain::ids::StoreId;
use domain::promotion::{Basket, Condition, Offer, Promotion, PromotionRules};
use domain::quantity::Unit;
use serde_json::json;

/// It has something for every kind of check to look at.
static BASKET: LazyLock<Basket> = LazyLock::new(|| {
    let occasion = json!({
        "at": "2026-02-28T18:30:00", "till": 2, "sequence": 100, "codes": ["SPRING"], "tender": "card", "points": "5",
        "customer": { "groups": ["gold"], "birthday": [2, 29] },
    });
    let articles = json!([{
        "line": 1, "code": "TEA", "group": "Hot drinks", "quantity": "2", "unit": Unit::Piece,
        "price": "50", "regular": "100", "is_discountable": true,
        "facts": { "expires": "2026-03-01", "batch": "L7", "barcode": "4601234567893" },
    }]);
    Basket {
        occasion: serde_json::from_value(occasion).expect("an occasion"),
        articles: serde_json::from_value(articles).expect("articles"),
    }
});

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let longest = format!("with {}", "x".repeat(1_995));
    let deepest = format!("{}member{}", "not (coupon or ".repeat(7), ")".repeat(7));
    let conditions = [
        "member and (weekdays sat sun or hours 18:00-20:00 22:00-06:00) and not with \"Hot drinks\"",
        "dates 2026-01-01 2026-12-31 AND customers gold, \"and\" or birthday 3 7",
        "coupon or code spring or tender card cash and points 5",
        "sum 99.50 and goods_sum 100 and goods_quantity 1.5",
        "receipt 100 and till 1,2 and position 1",
        "expires 2 or batch L7 or barcode 460",
        &longest,
        &deepest,
    ];
    conditions.map(Vec::from).to_vec()
}

pub(crate) fn check(input: &[u8]) {
    let text = String::from_utf8_lossy(input);
    let Ok(condition) = text.parse::<Condition>() else { return };
    let stored = Condition::read(&condition.to_string()).expect("a stored condition can be read");
    assert_eq!(stored, condition);

    let is_met = holds(&condition);
    assert_eq!(holds(&stored), is_met);
    assert_eq!(condition.parts().iter().all(holds), is_met);
    // The negation may be too long or too deep.
    if let Ok(opposite) = Condition::read(&format!("not ({text})")) {
        assert_ne!(holds(&opposite), is_met);
    }
}

fn holds(condition: &Condition) -> bool {
    let offer: Offer = serde_json::from_str(r#"{"off":{"percent":"20"}}"#).expect("an offer");
    let promotion = Promotion { when: Some(condition.clone()), ..Promotion::new(1, "A fifth off", offer) };
    let rules = PromotionRules { promotions: vec![promotion], ..PromotionRules::default() };
    let store = StoreId::new("S1").expect("a store");
    rules.apply(&store, &BASKET).takes(1)
}

#[test]
fn the_seeds_are_read_and_use_every_check() {
    let texts: Vec<String> = seeds().into_iter().map(|seed| String::from_utf8(seed).expect("text")).collect();
    for text in &texts {
        assert!(Condition::read(text).is_ok(), "{text}");
    }
    for word in Condition::check_names() {
        assert!(texts.iter().any(|text| text.contains(word)), "no seed has the check {word}");
    }
}

#[test]
fn a_condition_that_would_be_too_long_once_stored_is_refused() {
    let typed = format!("with{}", "\"Hot drinks\"".repeat(160));
    assert!(typed.len() < 2_000);
    assert_eq!(Condition::read(&typed).map_err(|invalid| invalid.key), Err("bad-length"));
}
