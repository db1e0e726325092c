//! Forms: what people fill in is what is kept.

use serde_json::{Value, json};
use web::forms::{Field, Kind, choice, draw, fill, read};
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
