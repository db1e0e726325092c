//! Pieces of till scripts about accounts.

use serde_json::{Value, json};

pub(super) const ANNA: &str = "2900000000018";
pub(super) const SETTLE: &str = "{\"do\":\"settle\"}\n";
pub(super) const CANCEL: &str = "{\"do\":\"cancel\",\"approver\":\"9\"}\n";

pub(super) fn step(operation: Value) -> String {
    format!("{operation}\n")
}

pub(super) fn refusal(code: &str) -> Value {
    json!({"ok": false, "error.code": code})
}

/// A point for every full 10.00, with the other fields of `programme`; `gift` cards; Anna, who has 50 points.
pub(super) fn rules(mut programme: Value, gift: Value) -> String {
    let give = json!({"per_step": {"step": "10", "points": "1"}});
    let usual = json!({"asset": 1, "name": "Points", "from": "2026-01-01", "campaigns": [{"id": 1, "name": "Everyday"}],
        "earn": [{"name": "A point for 10", "campaign": 1, "give": give}]});
    for (field, value) in usual.as_object().expect("an object") {
        programme.as_object_mut().expect("an object").entry(field).or_insert(value.clone());
    }
    [
        step(json!({"do": "settings", "section": "loyalty", "value": {"programmes": [programme], "gift": gift}})),
        step(json!({"do": "item", "code": "GIFT", "name": "Gift card", "price": "1", "vat": "none", "gift_card": true,
            "open_price": ["0.01", "99999"]})),
        step(json!({"do": "account", "card": ANNA, "name": "Anna", "opening": {"points": "50"}})),
        SETTLE.into(),
    ]
    .concat()
}

/// Goes on at a till that has no shift yet.
pub(super) fn open_till(store: &str, till: u32) -> String {
    step(json!({"do": "open_shift", "store": store, "till": till, "operator": "9", "pin": "9999", "float": "5000"}))
}

pub(super) fn first_till() -> String {
    step(json!({"do": "settle", "store": "S1", "till": 1}))
}

/// A new shift on this day of June; the first was on the 1st.
pub(super) fn on_june(day: u32) -> String {
    let at = format!("2026-06-{day:02}T09:00:00");
    let close = step(json!({"do": "close_shift", "counted": "5000"}));
    let open = step(json!({"do": "open_shift", "at": at, "operator": "1", "pin": "1111", "float": "5000"}));
    format!("{SETTLE}{close}{open}{SETTLE}")
}

pub(super) fn store_link(up: bool) -> String {
    step(json!({"do": "link", "between": ["store", "hq"], "up": up}))
}

/// `count` times 100.00.
pub(super) fn goods(count: u32) -> String {
    step(json!({"do": "sell", "code": "PASTE", "quantity": count.to_string()}))
}

pub(super) fn card(number: &str) -> String {
    step(json!({"do": "card", "number": number}))
}

/// Pays the rest in cash; the receipt `id` must show this balance of points.
pub(super) fn cash(id: &str, points_now: &str) -> String {
    let expect = json!({"receipt.points.balance": points_now});
    step(json!({"do": "pay", "id": id, "tender": "cash", "amount": "1000", "expect": expect}))
}

/// The head office must have this balance for the number.
pub(super) fn has(number: &str, balance: &str) -> String {
    let expect = json!({"rows.0.balance": super::money(balance)});
    SETTLE.to_owned() + &step(json!({"do": "report", "name": "account", "args": {"card": number}, "expect": expect}))
}
