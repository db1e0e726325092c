//! Reads a form or a query into a struct without refusing it, so that the page can explain each mistake in its own
//! words and show the form again as it was filled in.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::str::FromStr;

use serde::de::value::{Error, MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Error as _, IntoDeserializer, Visitor};
use serde::{Deserialize, Deserializer, forward_to_deserialize_any};

use super::FormData;

/// Wraps the struct of a `Query` or a `FormBody`. Texts are trimmed, a missing field is empty, and of a repeated
/// field the first counts.
///
/// A field of `T` is a `String`, a `bool` that says whether anything was typed, an `Option<String>` that is `None` if
/// nothing was, an enum with a `#[serde(other)]` variant, [`Repeated`] or [`Untrimmed`], or it is read with [`parsed`] or
/// [`filled_rows`]. A struct among the fields takes its own from the same form, so that forms can share a part.
pub struct Lenient<T> {
    pub value: T,
    /// All that was sent is kept, for links that repeat a query and for a refused form.
    pub pairs: FormData,
}

impl<T> Lenient<T> {
    /// Tells whether the form had this field at all, even if it was left empty.
    pub fn has(&self, name: &str) -> bool {
        self.pairs.iter().any(|(sent, _)| sent == name)
    }
}

impl<T> Deref for Lenient<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Lenient<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Lenient<T>, D::Error> {
        let pairs = FormData::deserialize(deserializer)?;
        let value = T::deserialize(Record(&inputs(&pairs))).map_err(D::Error::custom)?;
        Ok(Lenient { value, pairs })
    }
}

impl<T: DeserializeOwned> From<FormData> for Lenient<T> {
    fn from(pairs: FormData) -> Lenient<T> {
        Lenient { value: read(&pairs), pairs }
    }
}

impl<T: DeserializeOwned> Default for Lenient<T> {
    fn default() -> Lenient<T> {
        Lenient::from(FormData::new())
    }
}

/// Reads a form that is at hand already. It panics if `T` has a kind of field that [`Lenient`] does not name.
pub fn read<T: DeserializeOwned>(pairs: &FormData) -> T {
    T::deserialize(Record(&inputs(pairs))).expect("every kind of field can be read from any text")
}

/// Every value that was sent under the field's name, such as the ticked boxes of a list.
#[derive(Clone, Default, Deserialize)]
pub struct Repeated(pub Vec<String>);

impl Deref for Repeated {
    type Target = [String];

    fn deref(&self) -> &[String] {
        &self.0
    }
}

/// A text that keeps the spaces at its ends, such as a password.
#[derive(Clone, Deserialize)]
pub struct Untrimmed(pub String);

/// A form that has only its button as a field of its own. A list of [`Field`](super::Field)s reads the others.
pub type ActionForm<A> = Lenient<PressedButton<A>>;

#[derive(Deserialize)]
pub struct PressedButton<A> {
    #[serde(rename = "do")]
    pub action: A,
}

/// The buttons of a form that edits one thing. A program that saves need not name its button.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EditAction {
    Remove,
    #[serde(other)]
    Save,
}

/// Reads a field by `FromStr`. A text that cannot be parsed counts as missing.
pub fn parsed<'de, D: Deserializer<'de>, T: FromStr>(deserializer: D) -> Result<Option<T>, D::Error> {
    Ok(String::deserialize(deserializer)?.parse().ok())
}

/// Reads the rows of a [`FieldKind::Rows`](super::FieldKind::Rows) field in which something was typed.
pub fn filled_rows<'de, D, T>(deserializer: D) -> Result<Vec<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de> + Default + PartialEq,
{
    let mut rows = Vec::<T>::deserialize(deserializer)?;
    rows.retain(|row| *row != T::default());
    Ok(rows)
}

struct Input<'a> {
    name: &'a str,
    text: &'a str,
    untrimmed: &'a str,
}

fn inputs(pairs: &FormData) -> Vec<Input<'_>> {
    pairs.iter().map(|(name, text)| Input { name, text: text.trim(), untrimmed: text }).collect()
}

/// Holds the inputs of a whole form, or of one row of a table.
struct Record<'a>(&'a [Input<'a>]);

struct RecordField<'a> {
    inputs: &'a [Input<'a>],
    name: &'static str,
}

impl<'a> RecordField<'a> {
    fn inputs(&self) -> impl Iterator<Item = &'a Input<'a>> {
        self.inputs.iter().filter(|input| input.name == self.name)
    }

    fn text(&self) -> &'a str {
        self.inputs().next().map_or("", |input| input.text)
    }

    /// The nth input that is called `field.column` belongs to the nth row.
    fn rows(&self) -> Vec<Vec<Input<'a>>> {
        let mut rows: Vec<Vec<Input>> = Vec::new();
        let mut next_rows = BTreeMap::<&str, usize>::new();
        for input in self.inputs {
            let Some(column) = input.name.strip_prefix(self.name).and_then(|rest| rest.strip_prefix('.')) else {
                continue;
            };
            let row = next_rows.entry(column).or_default();
            if !input.text.is_empty() {
                rows.resize_with(rows.len().max(*row + 1), Vec::new);
                rows[*row].push(Input { name: column, ..*input });
            }
            *row += 1;
        }
        rows
    }
}

impl<'de> Deserializer<'de> for Record<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("only a struct can be read leniently"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_map(MapDeserializer::new(self.fields(names)))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

impl<'a> Record<'a> {
    /// The iterator is made here so that all structs share its type, and its code.
    fn fields(self, names: &'static [&'static str]) -> impl Iterator<Item = (&'static str, RecordField<'a>)> {
        names.iter().map(move |&name| (name, RecordField { inputs: self.0, name }))
    }
}

impl<'de> Deserializer<'de> for RecordField<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_str(self.text())
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_bool(!self.text().is_empty())
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.text().is_empty() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Result<V::Value, Error> {
        match name {
            "Repeated" => visitor.visit_newtype_struct(SeqDeserializer::new(self.inputs().map(|input| input.text))),
            "Untrimmed" => visitor
                .visit_newtype_struct(self.inputs().next().map_or("", |input| input.untrimmed).into_deserializer()),
            _ => visitor.visit_newtype_struct(self),
        }
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        Record(self.inputs).deserialize_struct(name, names, visitor)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let rows = self.rows();
        visitor.visit_seq(SeqDeserializer::new(rows.iter().map(|row| Record(row))))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_enum(self.text().into_deserializer())
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
        tuple tuple_struct map identifier ignored_any
    }
}

impl IntoDeserializer<'_> for Record<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl IntoDeserializer<'_> for RecordField<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Deserialize)]
    struct Order {
        name: String,
        note: String,
        is_urgent: bool,
        #[serde(deserialize_with = "parsed")]
        version: Option<u32>,
        #[serde(deserialize_with = "filled_rows")]
        lines: Vec<OrderLine>,
        buyer: Buyer,
    }

    #[derive(Deserialize)]
    struct Buyer {
        phone: Option<String>,
        #[serde(rename = "name")]
        names: Repeated,
        #[serde(rename = "lines.count")]
        password: Untrimmed,
    }

    #[derive(Default, PartialEq, Deserialize)]
    struct OrderLine {
        item: String,
        count: String,
    }

    #[test]
    fn odd_input_is_read_and_not_refused() {
        let sent = "name=+a%00b+&name=c&is_urgent=on&version=x&lines.other=1\
            &lines.item=&lines.count=+&lines.item=&lines.count=2&lines.item=tea";
        let order: Lenient<Order> = serde_urlencoded::from_str(sent).expect("it is read");
        assert_eq!((&*order.name, &*order.note, order.is_urgent, order.version), ("a\0b", "", true, None));
        let lines = Vec::from_iter(order.lines.iter().map(|line| [&*line.item, &*line.count]));
        assert_eq!(lines, [["", "2"], ["tea", ""]]);
        let Buyer { phone, names, password } = order.value.buyer;
        assert_eq!((phone, names.join("|"), password.0), (None, "a\0b|c".to_owned(), " ".to_owned()));
    }
}
