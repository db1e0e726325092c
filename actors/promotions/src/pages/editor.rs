//! The form of a promotion. The usual checks of its condition have fields of their own; the rest is typed as text.

use domain::mistake;
use domain::promotion::{Combine, Condition, Goods, Limits, Promotion};
use domain::validation::Mistake;
use domain::word::word_of;
use serde_json::{Value, json};
use strum::VariantArray;
use web::forms::{self, Field, Filled, Form, Kind, button, choice, text};
use web::refusal::Refusal;
use web::texts::Words;

use super::kinds::{self, Input};
use super::{PROMOTIONS, goods, label, record, refusal, typed};
use crate::book::{Book, BookError};

#[derive(Clone, Copy)]
enum Asked {
    Flag,
    Text,
    /// Several, between commas.
    List,
    Sum,
    /// Each has the text `CHECK-ARGUMENT`.
    Some(&'static [&'static str]),
}

pub(super) const TENDERS: &[&str] = &["cash", "card", "qr", "gift", "prepaid", "credit"];
const CHECKS: [(&str, Asked); 11] = [
    ("sum", Asked::Sum),
    ("hours", Asked::List),
    ("weekdays", Asked::Some(&["mon", "tue", "wed", "thu", "fri", "sat", "sun"])),
    ("member", Asked::Flag),
    ("customers", Asked::List),
    ("birthday", Asked::Text),
    ("code", Asked::List),
    ("coupon", Asked::Flag),
    ("tender", Asked::Some(TENDERS)),
    ("points", Asked::Sum),
    ("expires", Asked::Text),
];
const LIMITS: [&str; 5] = ["limit_receipt", "limit_customer", "limit_customer_day", "limit_day", "limit_total"];

pub(super) fn field(words: &Words, name: &str, kind: Kind) -> Field {
    let help = words.find(&format!("help-{}", name.replace('_', "-"))).unwrap_or_default();
    Field::new(name, label(words, name), kind).optional().help(help)
}

fn fields(words: &Words, kind: &str, inputs: &'static [Input]) -> Vec<Field> {
    let plain = |name: &str, kind: Kind| field(words, name, kind);
    let mut all = vec![Field::new("name", label(words, "name"), Kind::Text).help(words.say("help-name"))];
    if kind != "kit" {
        all.extend([plain("goods", Kind::Texts), plain("except", Kind::Text)]);
    }
    all.extend(kinds::fields(words, inputs));
    let mut group = |heading: &str, fields: Vec<Field>| {
        let start = all.len();
        all.extend(fields);
        all[start] = all[start].clone().heading(words.say(heading));
    };
    group("heading-where", record::period_fields(words));
    let check = |(word, asked): (&str, Asked)| match asked {
        Asked::Flag => plain(word, Kind::Flag),
        Asked::Some(all) => {
            plain(word, Kind::Words(all.iter().map(|it| choice(*it, words.say(&format!("{word}-{it}")))).collect()))
        }
        Asked::Text | Asked::List | Asked::Sum => plain(word, Kind::Text),
    };
    let more = [plain("when", Kind::Text), plain("line_time", Kind::Flag), plain("issue", Kind::Text)];
    group("heading-when", CHECKS.into_iter().map(check).chain(more).collect());
    let combines = Combine::VARIANTS.iter().map(|it| choice(word_of(it), combine(words, *it))).collect();
    // A discount of the receipt usually goes on top of what is on the shelves.
    let usual = if kind == "threshold" { Combine::Stack } else { Combine::BestPrice };
    group(
        "heading-others",
        vec![plain("combine", Kind::Choice(combines)).with(word_of(&usual)), plain("priority", Kind::Text)],
    );
    let limits = LIMITS.into_iter().filter(|name| kind != "threshold" || *name != "limit_receipt");
    group(
        "heading-limits",
        limits.map(|name| plain(name, Kind::Text)).chain([plain("unchecked", Kind::Flag)]).collect(),
    );
    all[0] = all[0].clone().heading(words.say("heading-offer"));
    all
}

pub(super) fn combine(words: &Words, combine: Combine) -> String {
    words.say(&format!("combine-{}", word_of(&combine).replace('_', "-")))
}

fn bare(words: &Words, title: String, id: u32, kind: &'static str, inputs: &'static [Input]) -> Form {
    let form = Form::post(title, format!("{PROMOTIONS}/{id}"), vec![button("save", words.say("save-draft"))]);
    form.hidden("kind", kind).fields(fields(words, kind, inputs))
}

pub(super) fn new(words: &Words, kind: &'static str, inputs: &'static [Input]) -> Form {
    bare(words, String::new(), 0, kind, inputs)
}

pub(super) fn of(words: &Words, promotion: &Promotion) -> Form {
    let (kind, inputs, offer) = kinds::values(words, &promotion.offer);
    let Promotion { goods, limits, .. } = promotion;
    let mut values = json!({
        "name": promotion.name,
        "goods": [goods::text(words, &goods.items, &goods.groups, "\n")],
        "except": goods::text(words, &goods.except_items, &goods.except_groups, "; "),
        "line_time": promotion.line_time,
        "issue": promotion.issue,
        "combine": promotion.combine,
        "priority": promotion.priority,
        "unchecked": limits.unchecked,
    });
    offer.into_iter().for_each(|(name, value)| values[name] = value);
    record::period_values(&mut values, promotion.from, promotion.until, &promotion.stores);
    LIMITS.into_iter().zip(numbers(limits)).for_each(|(name, limit)| values[name] = json!(limit));
    let mut rest = Vec::new();
    for part in promotion.when.iter().flat_map(Condition::parts) {
        let own = part.as_check().filter(|(word, _)| values.get(word).is_none()).and_then(|(word, given)| {
            let value = match CHECKS.iter().find(|(known, _)| *known == word)?.1 {
                Asked::Flag => json!(true),
                Asked::Some(all) => json!(given.iter().all(|it| all.contains(&it.as_str())).then_some(given)?),
                _ if given.is_empty() || given.iter().any(|it| it.contains(',')) => return None,
                Asked::Text | Asked::List | Asked::Sum => json!(given.join(", ")),
            };
            Some((word, value))
        });
        match own {
            Some((word, value)) => values[word] = value,
            None if part.as_check().is_some() => rest.push(part.to_string()),
            None => rest.push(format!("({part})")),
        }
    }
    values["when"] = json!(rest.join(" and "));
    bare(words, words.say("edit"), promotion.id, kind, inputs).editing(&values)
}

pub(super) fn numbers(limits: &Limits) -> [Option<u32>; 5] {
    [limits.receipt, limits.customer, limits.customer_day, limits.day, limits.total]
}

pub(super) fn limit_labels(words: &Words) -> [String; 5] {
    LIMITS.map(|name| label(words, name))
}

fn condition(values: &Value) -> Result<Option<Condition>, Mistake> {
    let mut parts = Vec::new();
    for (word, asked) in CHECKS {
        let (value, given) = (&values[word], values[word].as_str().unwrap_or_default());
        let arguments: Vec<String> = match asked {
            Asked::Flag if value == &json!(true) => Vec::new(),
            Asked::Some(_) if value != &json!([]) => serde_json::from_value(value.clone()).unwrap_or_default(),
            _ if given.is_empty() => continue,
            Asked::Sum => vec![typed::money(word, given)?.to_string()],
            Asked::List if word == "hours" => typed::list(given, &[',', ';'])
                .map(|it| it.replace(['–', '—'], "-").replace(' ', "").replace('.', ":"))
                .collect(),
            Asked::List => typed::list(given, &[',', ';']).map(str::to_owned).collect(),
            _ => typed::list(given, &[',', ' ']).map(str::to_owned).collect(),
        };
        domain::require!(arguments.iter().all(|it| !it.contains('"')), word, "bad-check", check = word, given = given);
        parts.push(arguments.iter().fold(word.to_owned(), |part, it| format!("{part} {}", Condition::quoted(it))));
    }
    if let Some(more) = values["when"].as_str() {
        parts.extend(Condition::read(more)?.parts().iter().map(|part| format!("({part})")));
    }
    (!parts.is_empty()).then(|| Condition::read(&parts.join(" and "))).transpose()
}

pub(super) async fn read(book: &Book, words: &Words, id: u32, sent: &Filled) -> Result<Promotion, Refusal> {
    let (kind, inputs) = kinds::of(text(sent, "kind")).ok_or_else(Refusal::no_such_page)?;
    let values = Value::Object(forms::read(words, &fields(words, kind, inputs), sent).map_err(Refusal::against_rules)?);
    let promotion = async {
        let offer = json!({ kind: kinds::read(book, words, inputs, &values).await? });
        let offer = serde_json::from_value(offer).map_err(|error| mistake!("", "bad-number", given = error))?;
        let (goods, except) = (goods::read(book, "goods", text(sent, "goods")).await?, text(sent, "except"));
        let except = goods::read(book, "except", except).await?;
        let [receipt, customer, customer_day, day, total] = LIMITS.map(|name| typed::whole(name, text(sent, name)));
        let (receipt, customer, customer_day, day, total) = (receipt?, customer?, customer_day?, day?, total?);
        let issue = values["issue"].as_str().map(Condition::read).transpose();
        let (from, until, stores) = record::read_period(book, sent).await?;
        Ok::<_, BookError>(Promotion {
            from,
            until,
            stores,
            goods: Goods { except_items: except.items, except_groups: except.groups, ..goods },
            when: condition(&values)?,
            combine: serde_json::from_value(values["combine"].clone()).unwrap_or_default(),
            priority: typed::whole("priority", text(sent, "priority"))?.unwrap_or(0),
            line_time: values["line_time"] == json!(true),
            limits: Limits {
                receipt,
                customer,
                customer_day,
                day,
                total,
                unchecked: values["unchecked"] == json!(true),
            },
            issue: issue.map_err(|mistake| Mistake { field: "issue".to_owned(), ..mistake })?,
            ..Promotion::new(id, text(sent, "name"), offer)
        })
    };
    promotion.await.map_err(|error| refusal(words, error))
}
