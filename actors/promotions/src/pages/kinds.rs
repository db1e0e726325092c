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

#[derive(Clone, Copy)]
pub(super) struct OfferKind {
    pub(super) name: &'static str,
    pub(super) inputs: &'static [InputKind],
}

impl OfferKind {
    pub(super) fn title(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("kind-{}", self.name.replace('_', "-")))
    }

    pub(super) fn example(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("example-{}", self.name.replace('_', "-")))
    }
}

/// The page offers them in this order.
pub(super) const KINDS: &[OfferKind] = &[
    OfferKind { name: "price", inputs: &[Amount("price", "")] },
    OfferKind { name: "off", inputs: &[OneOf(OFF, "")] },
    OfferKind {
        name: "x_for_y",
        inputs: &[Whole("count", "count"), Whole("paid", "paid"), Share("rest_percent", "percent")],
    },
    OfferKind { name: "mix", inputs: &[Whole("count", "count"), OneOf(SET, "by")] },
    OfferKind { name: "steps", inputs: &[Rows("steps", "", &[Number("from_quantity", "from"), OneOf(EACH, "by")])] },
    OfferKind {
        name: "kit",
        inputs: &[Rows("parts", "parts", &[Items("part", "goods"), Whole("part_count", "count")]), OneOf(SET, "by")],
    },
    OfferKind {
        name: "gift",
        inputs: &[Whole("bought", "count"), Items("gift", "gift"), Share("gift_percent", "percent")],
    },
    OfferKind {
        name: "threshold",
        inputs: &[Rows("steps", "", &[Sum("from_sum", "from"), Share("percent", "percent"), Sum("amount", "amount")])],
    },
];

pub(super) fn find(name: &str) -> Option<OfferKind> {
    KINDS.iter().copied().find(|kind| kind.name == name)
}

impl InputKind {
    fn field_name(self) -> &'static str {
        match self {
            Whole(name, _) | Sum(name, _) | Amount(name, _) | Number(name, _) | Share(name, _) => name,
            Items(name, _) | Rows(name, ..) => name,
            OneOf(..) => "",
        }
    }

    fn json_key(self) -> &'static str {
        match self {
            Whole(_, key) | Sum(_, key) | Amount(_, key) | Number(_, key) | Share(_, key) => key,
            Items(_, key) | Rows(_, key, _) | OneOf(_, key) => key,
        }
    }
}

/// Lists the inputs with each [`OneOf`] replaced by its alternatives.
pub(super) fn flat(inputs: &'static [InputKind]) -> impl Iterator<Item = InputKind> {
    inputs.iter().flat_map(|input| if let OneOf(all, _) = input { all } else { std::slice::from_ref(input) }).copied()
}

pub(super) fn fields(l10n: &Localizer, inputs: &'static [InputKind]) -> Vec<Field> {
    let field = |input: InputKind| {
        let name = input.field_name();
        let kind = match input {
            Rows(.., columns) => FieldKind::Rows(
                flat(columns).map(|kind| choice(kind.field_name(), label(l10n, kind.field_name()))).collect(),
            ),
            _ => FieldKind::Text,
        };
        super::field(l10n, name, kind)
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
        let name = input.field_name();
        let key = input.json_key();
        let given = values[name].as_str().unwrap_or_default();
        let value = match input {
            OneOf(all, _) => {
                let mut one = Box::pin(read(book, l10n, all, values)).await?;
                one.as_object_mut().into_iter().for_each(|one| one.retain(|_, value| !value.is_null()));
                if one.as_object().is_none_or(|one| one.len() != 1) {
                    let names: Vec<String> =
                        all.iter().map(|kind| format!("“{}”", label(l10n, kind.field_name()))).collect();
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

/// An offer as its form shows it.
pub(super) struct OfferValues {
    pub(super) kind: OfferKind,
    pub(super) values: Map<String, Value>,
}

pub(super) fn values(l10n: &Localizer, offer: &Offer) -> OfferValues {
    let json = json!(offer);
    let kind = *KINDS.iter().find(|kind| json.get(kind.name).is_some()).expect("every kind has its fields");
    OfferValues { kind, values: write(l10n, kind.inputs, &json[kind.name]) }
}

fn write(l10n: &Localizer, inputs: &[InputKind], json: &Value) -> Map<String, Value> {
    let mut values = Map::new();
    for &input in inputs {
        let name = input.field_name();
        let key = input.json_key();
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
        let name = input.field_name();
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
