//! The fields of each kind of offer, and how they become its JSON and back.

use domain::money::Price;
use domain::promotion::{Offer, Percent, PromotionGoods};
use domain::quantity::Quantity;
use domain::validation_error;
use serde_json::{Map, Value, json};
use web::forms::{Field, FieldKind, choice, rows_of};
use web::texts::Localizer;

use super::{goods, label, typed};
use crate::book::{BookError, PromotionBook};

#[derive(Clone, Copy)]
pub(super) enum InputKind {
    /// Each of these has the name of its field, and its key in the JSON; an empty key is the JSON itself.
    Whole(&'static str, &'static str),
    Sum(&'static str, &'static str),
    Amount(&'static str, &'static str),
    Number(&'static str, &'static str),
    Share(&'static str, &'static str),
    Items(&'static str, &'static str),
    /// Exactly one of these, as an object with its key.
    OneOf(&'static [InputKind], &'static str),
    Rows(&'static str, &'static str, &'static [InputKind]),
}

use InputKind::{Amount, Items, Number, OneOf, Rows, Share, Sum, Whole};

const OFF: &[InputKind] = &[Share("percent", "percent"), Sum("amount", "amount")];
const EACH: &[InputKind] = &[Amount("price", "price"), Share("percent", "percent"), Sum("amount", "amount")];
const SET: &[InputKind] = &[Amount("set_price", "price"), Share("percent", "percent"), Sum("amount", "amount")];

/// In the order in which they are offered. A kind has the texts `kind-…` and `example-…`.
pub(super) const KINDS: &[(&str, &[InputKind])] = &[
    ("price", &[Amount("price", "")]),
    ("off", &[OneOf(OFF, "")]),
    ("x_for_y", &[Whole("count", "count"), Whole("paid", "paid"), Share("rest_percent", "percent")]),
    ("mix", &[Whole("count", "count"), OneOf(SET, "by")]),
    ("steps", &[Rows("steps", "", &[Number("from_quantity", "from"), OneOf(EACH, "by")])]),
    ("kit", &[Rows("parts", "parts", &[Items("part", "goods"), Whole("part_count", "count")]), OneOf(SET, "by")]),
    ("gift", &[Whole("bought", "count"), Items("gift", "gift"), Share("gift_percent", "percent")]),
    (
        "threshold",
        &[Rows("steps", "", &[Sum("from_sum", "from"), Share("percent", "percent"), Sum("amount", "amount")])],
    ),
];

pub(super) fn of(kind: &str) -> Option<(&'static str, &'static [InputKind])> {
    KINDS.iter().copied().find(|(name, _)| *name == kind)
}

impl InputKind {
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Whole(name, key) | Sum(name, key) | Amount(name, key) | Number(name, key) | Share(name, key) => (name, key),
            Items(name, key) | Rows(name, key, _) => (name, key),
            OneOf(_, key) => ("", key),
        }
    }
}

/// Without the grouping of [`OneOf`].
pub(super) fn flat(inputs: &'static [InputKind]) -> impl Iterator<Item = InputKind> {
    inputs.iter().flat_map(|input| if let OneOf(all, _) = input { all } else { std::slice::from_ref(input) }).copied()
}

pub(super) fn fields(l10n: &Localizer, inputs: &'static [InputKind]) -> Vec<Field> {
    let field = |input: InputKind| {
        let name = input.names().0;
        let kind = match input {
            Rows(.., columns) => {
                FieldKind::Rows(flat(columns).map(|kind| choice(kind.names().0, label(l10n, kind.names().0))).collect())
            }
            _ => FieldKind::Text,
        };
        let help = l10n.find(&format!("help-{}", name.replace('_', "-"))).unwrap_or_default();
        Field::new(name, label(l10n, name), kind).optional().help(help)
    };
    flat(inputs).map(field).collect()
}

/// The JSON of an offer from the values of its fields.
pub(super) async fn read(
    book: &PromotionBook,
    l10n: &Localizer,
    inputs: &[InputKind],
    values: &Value,
) -> Result<Value, BookError> {
    let mut object = Map::new();
    for &input in inputs {
        let (name, key) = input.names();
        let given = values[name].as_str().unwrap_or_default();
        let value = match input {
            OneOf(all, _) => {
                let mut one = Box::pin(read(book, l10n, all, values)).await?;
                one.as_object_mut().into_iter().for_each(|one| one.retain(|_, value| !value.is_null()));
                if one.as_object().is_none_or(|one| one.len() != 1) {
                    let names: Vec<String> =
                        all.iter().map(|kind| format!("“{}”", label(l10n, kind.names().0))).collect();
                    return Err(validation_error!("", "bad-one-of", given = names.join(", ")).into());
                }
                one
            }
            Rows(_, _, columns) => {
                let mut rows = Vec::new();
                for row in rows_of(values, name).take(ROWS_READ_MAX) {
                    rows.push(Box::pin(read(book, l10n, columns, row)).await?);
                }
                Value::Array(rows)
            }
            Items(..) => json!(goods::read(book, name, given).await?),
            // A part has one piece, and a threshold begins at nothing, unless something else is said.
            Whole("part_count", _) if given.is_empty() => json!(1),
            Sum("from_sum", _) if given.is_empty() => json!("0"),
            Whole(..) | Number(..) | Amount(_, "") if given.is_empty() => {
                return Err(validation_error!(name, "form-empty").into());
            }
            _ if given.is_empty() => Value::Null,
            Whole(..) => json!(typed::whole(name, given)?),
            Sum(..) => json!(typed::money(name, given)?.abs()),
            Amount(..) => json!(typed::decimal::<Price>(l10n, name, given)?),
            Number(..) => json!(typed::decimal::<Quantity>(l10n, name, given)?),
            Share(..) => json!(typed::decimal::<Percent>(l10n, name, given.trim_start_matches(['-', '−', '–']))?),
        };
        if key.is_empty() {
            return Ok(value);
        }
        object.insert(key.to_owned(), value);
    }
    Ok(Value::Object(object))
}

/// More than any offer takes; each row of a kit may search the catalogue.
const ROWS_READ_MAX: usize = 13;

/// The kind of an offer, and the values of its fields.
pub(super) fn values(l10n: &Localizer, offer: &Offer) -> (&'static str, &'static [InputKind], Map<String, Value>) {
    let json = json!(offer);
    let &(kind, inputs) = KINDS.iter().find(|(kind, _)| json.get(kind).is_some()).expect("every kind has its fields");
    (kind, inputs, write(l10n, inputs, &json[kind]))
}

fn write(l10n: &Localizer, inputs: &[InputKind], json: &Value) -> Map<String, Value> {
    let mut values = Map::new();
    for &input in inputs {
        let (name, key) = input.names();
        let own = if key.is_empty() { json } else { &json[key] };
        let value = match input {
            OneOf(all, _) => {
                values.extend(write(l10n, all, own));
                continue;
            }
            Rows(_, _, columns) => own.as_array().into_iter().flatten().map(|row| write(l10n, columns, row)).collect(),
            Items(..) => {
                let goods: PromotionGoods = serde_json::from_value(own.clone()).unwrap_or_default();
                goods::text(l10n, &goods.items, &goods.groups, "; ").into()
            }
            Whole(..) => own.to_string().into(),
            _ => own.clone(),
        };
        values.insert(name.to_owned(), value);
    }
    values
}

/// Label and value of each field that is filled in.
pub(super) async fn facts(
    book: &PromotionBook,
    l10n: &Localizer,
    inputs: &'static [InputKind],
    values: &Map<String, Value>,
) -> Result<Vec<(String, String)>, sea_orm::DbErr> {
    let mut facts = Vec::new();
    for input in flat(inputs) {
        let name = input.names().0;
        match (input, &values[name]) {
            (Rows(_, _, columns), Value::Array(rows)) => {
                for (number, row) in (1..).zip(rows.iter().filter_map(Value::as_object)) {
                    let cells = Box::pin(self::facts(book, l10n, columns, row)).await?;
                    let cells: Vec<String> =
                        cells.into_iter().map(|(label, value)| format!("{label}: {value}")).collect();
                    facts.push((format!("{}, {number}", label(l10n, name)), cells.join("; ")));
                }
            }
            (Items(..), Value::String(text)) => {
                facts.push((label(l10n, name), goods::describe(book, l10n, text).await?))
            }
            (_, Value::String(text)) => facts.push((label(l10n, name), l10n.number(text))),
            _ => {}
        }
    }
    Ok(facts)
}
