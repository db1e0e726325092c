//! Forms: what people fill in is what is kept.

use serde_json::{Value, json};
use web::forms::{Field, FieldKind, Form, FormData, button, choice, fill, read, render, stale};
use web::texts::{Language, Localizer};

fn words() -> Localizer {
    Localizer::of_kit(Language::En)
}

fn fields() -> Vec<Field> {
    vec![
        Field::new("flag", "Flag", FieldKind::Flag),
        Field::new("count", "Count", FieldKind::Whole).optional(),
        Field::new("sum", "Sum", FieldKind::Amount),
        Field::new("coins", "Coins", FieldKind::Amounts),
        Field::new("rate", "Rate", FieldKind::Percent),
        Field::new("words", "Words", FieldKind::Words(vec![choice("a", "A"), choice("b", "B")])),
        Field::new("rows", "Rows", FieldKind::Rows(vec![choice("key", "Key"), choice("act", "Act")])),
    ]
}

#[test]
fn what_is_filled_in_is_read_back() {
    let object = json!({
        "flag": true, "count": null, "sum": "2.50", "coins": ["2.00", "1.00"], "rate": 550, "words": ["b"],
        "rows": [{"key": "F3", "act": "<pay>"}, {"key": "x", "act": ""}],
    });
    let form_data = fill(&fields(), &object);
    assert_eq!(Value::Object(read(&words(), &fields(), &form_data).unwrap()), object);
    let drawn = render(&words(), "", &fields(), &form_data, None).unwrap();
    assert!(drawn.contains("value=\"F3\"") && drawn.contains("5.50") && !drawn.contains("<pay>"), "{drawn}");
}

#[test]
fn a_field_that_cannot_be_used_is_named() {
    let with = |name: &str, text: &str| {
        let mut form_data = fill(&fields(), &json!({"sum": "1.00", "rate": 0}));
        form_data.retain(|(known, _)| known != name);
        form_data.push((name.to_owned(), text.to_owned()));
        read(&words(), &fields(), &form_data)
    };
    assert_eq!(with("count", "many").unwrap_err().to_string(), "Count: “many” is not a whole number.");
    assert_eq!(with("sum", " ").unwrap_err().to_string(), "Sum: it is empty.");
    assert_eq!(with("rate", "-1").unwrap_err().to_string(), "Rate: “-1” is not a percentage.");
    assert_eq!(with("sum", "1,5").unwrap()["sum"], "1.50");
}

/// The form opened with `opened`, as it is sent after the visitor has made it `typed`.
fn sent(opened: &Value, typed: &Value) -> FormData {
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
    let check = |current, sent: &FormData| stale::check(&words(), &fields(), &fill(&fields(), current), sent);
    assert!(check(&opened, &sent(&opened, &typed)).is_none(), "the stored record is unchanged");
    assert!(check(&typed, &sent(&opened, &typed)).is_none(), "a double click");

    let flash = check(&theirs, &sent(&opened, &typed)).unwrap();
    let message = flash.refusal.unwrap().to_string();
    for change in ["Flag: yes → no\n", "Sum: 1.00 → 2.00 (you changed it too", "Words: A → –", "Rows: – → F2 pay"]
    {
        assert!(message.contains(change), "{message}");
    }
    let merged = record(false, 7, "3.00", &["2.00", "5.00"], &["b"], &["F1", "F3", "F2"]);
    assert_eq!(Value::Object(read(&words(), &fields(), &flash.form_data).unwrap()), merged);
    assert!(check(&theirs, &flash.form_data).is_none(), "the second try goes through");
    assert!(check(&opened, &flash.form_data).is_some(), "unless it has changed again");
}

#[test]
fn the_largest_limit_is_shown_and_read_as_no_limit() {
    let fields = [Field::new("max", "Max", FieldKind::Limit)];
    let drawn = render(&words(), "", &fields, &fill(&fields, &json!({"max": "9999999999.99"})), None).unwrap();
    assert!(drawn.contains("name=\"max\" value=\"No limit\""), "{drawn}");
    let typed = |text: &str| read(&words(), &fields, &fill(&fields, &json!({ "max": text })));
    for (text, amount) in [("no limit", "9999999999.99"), ("Без ліміту", "9999999999.99"), ("0", "0.00")] {
        assert_eq!(typed(text).unwrap()["max"], amount);
    }
    assert_eq!(typed("").unwrap_err().to_string(), "Max: it is empty.");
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
