//! Forms: what people fill in is what is kept.

use serde_json::{Value, json};
use web::forms::{Field, Filled, Form, Kind, button, choice, draw, fill, read, stale};
use web::texts::{Language, Words};

fn words() -> Words {
    Words::of_kit(Language::En)
}

fn fields() -> Vec<Field> {
    vec![
        Field::new("flag", "Flag", Kind::Flag),
        Field::new("count", "Count", Kind::Whole).optional(),
        Field::new("sum", "Sum", Kind::Amount),
        Field::new("coins", "Coins", Kind::Amounts),
        Field::new("rate", "Rate", Kind::Percent),
        Field::new("words", "Words", Kind::Words(vec![choice("a", "A"), choice("b", "B")])),
        Field::new("rows", "Rows", Kind::Rows(vec![choice("key", "Key"), choice("act", "Act")])),
    ]
}

#[test]
fn what_is_filled_in_is_read_back() {
    let object = json!({
        "flag": true, "count": null, "sum": "2.50", "coins": ["2.00", "1.00"], "rate": 550, "words": ["b"],
        "rows": [{"key": "F3", "act": "<pay>"}, {"key": "x", "act": ""}],
    });
    let filled = fill(&fields(), &object);
    assert_eq!(Value::Object(read(&words(), &fields(), &filled).unwrap()), object);
    let drawn = draw(&words(), "", &fields(), &filled).unwrap();
    assert!(drawn.contains("value=\"F3\"") && drawn.contains("5.50") && !drawn.contains("<pay>"), "{drawn}");
}

#[test]
fn a_field_that_cannot_be_used_is_named() {
    let with = |name: &str, text: &str| {
        let mut filled = fill(&fields(), &json!({"sum": "1.00", "rate": 0}));
        filled.retain(|(known, _)| known != name);
        filled.push((name.to_owned(), text.to_owned()));
        read(&words(), &fields(), &filled)
    };
    assert_eq!(with("count", "many").unwrap_err(), "Count: “many” is not a whole number.");
    assert_eq!(with("sum", " ").unwrap_err(), "Sum: it is empty.");
    assert_eq!(with("rate", "-1").unwrap_err(), "Rate: “-1” is not a percentage.");
    assert_eq!(with("sum", "1,5").unwrap()["sum"], "1.50");
}

/// The form opened with `opened`, as it is sent after the visitor has made it `typed`.
fn sent(opened: &Value, typed: &Value) -> Filled {
    let stamp = stale::stamped(&fields(), fill(&fields(), opened)).pop();
    fill(&fields(), typed).into_iter().chain(stamp).collect()
}

#[test]
fn a_stale_form_keeps_both_peoples_changes_in_every_kind_of_field() {
    let row = |key| json!({"key": key, "act": "pay"});
    let record = |flag, count, sum, coins: &[&str], words: &[&str], rows: &[&'static str]| {
        let rows: Vec<Value> = rows.iter().copied().map(row).collect();
        json!({"flag": flag, "count": count, "sum": sum, "coins": coins, "rate": 0, "words": words, "rows": rows})
    };
    let opened = record(true, 1, "1.00", &["1.00", "2.00"], &["a"], &["F1"]);
    let theirs = record(false, 1, "2.00", &["2.00"], &[], &["F1", "F2"]);
    let typed = record(true, 7, "3.00", &["1.00", "2.00", "5.00"], &["a", "b"], &["F1", "F3"]);
    let check = |current, sent: &Filled| stale::check(&words(), &fields(), &fill(&fields(), current), sent);
    assert!(check(&opened, &sent(&opened, &typed)).is_none(), "the stored record is unchanged");
    assert!(check(&typed, &sent(&opened, &typed)).is_none(), "a double click");

    let told = check(&theirs, &sent(&opened, &typed)).unwrap();
    let message = told.refusal.unwrap().to_string();
    for change in ["Flag: yes → no\n", "Sum: 1.00 → 2.00 (you changed it too", "Words: A → –", "Rows: – → F2 pay"]
    {
        assert!(message.contains(change), "{message}");
    }
    let merged = record(false, 7, "3.00", &["2.00", "5.00"], &["b"], &["F1", "F3", "F2"]);
    assert_eq!(Value::Object(read(&words(), &fields(), &told.filled).unwrap()), merged);
    assert!(check(&theirs, &told.filled).is_none(), "the second try goes through");
    assert!(check(&opened, &told.filled).is_some(), "unless it has changed again");
}

#[test]
fn the_largest_limit_is_shown_and_read_as_no_limit() {
    let fields = [Field::new("max", "Max", Kind::Limit)];
    let drawn = draw(&words(), "", &fields, &fill(&fields, &json!({"max": "9999999999.99"}))).unwrap();
    assert!(drawn.contains("name=\"max\" value=\"No limit\""), "{drawn}");
    let typed = |text: &str| read(&words(), &fields, &fill(&fields, &json!({ "max": text })));
    for (text, amount) in [("no limit", "9999999999.99"), ("Без ліміту", "9999999999.99"), ("0", "0.00")] {
        assert_eq!(typed(text).unwrap()["max"], amount);
    }
    assert_eq!(typed("").unwrap_err(), "Max: it is empty.");
}

#[test]
fn enter_in_a_field_does_not_answer_a_question() {
    let default_is_inert = |button| {
        let html = Form::post("", "/", vec![button]).fields(fields()).html(&words()).unwrap();
        html.split_once("type=\"submit\"").unwrap().1.starts_with(" formmethod=\"dialog\"")
    };
    assert!(default_is_inert(button("merge", "Merge").asks("Merge them?")));
    assert!(!default_is_inert(button("save", "Save")));
}
