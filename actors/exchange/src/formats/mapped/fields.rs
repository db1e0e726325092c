//! Items and customers from named cells, whether of a CSV row, a JSON object or a transit table.

use std::borrow::Cow;

use domain::money::{Money, Price};
use domain::quantity::{Quantity, Unit};
use domain::validation::ValidationError;
use domain::validation_error;
use messages::v1::exchange::{CustomerChange, ImportRecord, ItemChange};
use serde::{Deserialize, Serialize};
use sheets::DecimalMark;
use sheets::cell::StatedQuantity;
use sheets::cell::{self, DateOrder};
use web::texts::{Language, Localizer};

use crate::format::FormatSink;

/// What the rows of a file are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RecordKind {
    #[default]
    Items,
    Customers,
}

/// One row. An empty cell leaves its field unchanged.
pub(crate) struct Cells<'a> {
    /// The text of a field, or why it has none.
    pub(crate) cell: &'a dyn Fn(&str) -> Result<String, String>,
    /// The decimal mark of a sheet; `None` if a program wrote the numbers, so that `1.299` is not 1299.
    pub(crate) decimals: Option<DecimalMark>,
    pub(crate) dates: DateOrder,
    /// The only one that amounts may mention; `None` takes any.
    pub(crate) currency: Option<&'a str>,
}

pub(super) fn explain(invalid: &ValidationError) -> String {
    web::forms::explain(&Localizer::of_kit(Language::En), invalid).trim_end_matches('.').to_owned()
}

impl RecordKind {
    pub(crate) fn name(self) -> &'static str {
        domain::word::word_of(&self)
    }

    pub(crate) fn fields(self) -> Vec<&'static str> {
        let names = match self {
            RecordKind::Items => {
                "code name price vat unit group barcodes plu marked min_age discountable open_price tare \
                 shelf_life_days ingredients deleted"
            }
            RecordKind::Customers => "cards phone name birthday blocked points gift_balance valid_until",
        };
        names.split(' ').collect()
    }

    pub(crate) fn read(self, cells: &Cells<'_>, line: u64, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
        match if self == RecordKind::Items { cells.item() } else { cells.customer() } {
            Ok(record) => sink.record(line, record),
            Err(reason) => self.skip(cells, line, &reason, sink),
        }
    }

    /// The item of a skipped row stays as it is, also when the file replaces the catalogue.
    pub(super) fn skip(
        self,
        cells: &Cells<'_>,
        line: u64,
        reason: &str,
        sink: &mut dyn FormatSink,
    ) -> anyhow::Result<()> {
        sink.oddity(line, format!("{reason}; row skipped"));
        let code = cells.code("code").ok().flatten().filter(|_| self == RecordKind::Items);
        code.map_or(Ok(()), |code| sink.record(line, ItemChange::of(code).into()))
    }
}

impl Cells<'_> {
    fn get<T>(&self, field: &str, parse: impl Fn(&str) -> Result<T, ValidationError>) -> Result<Option<T>, String> {
        let value = (self.cell)(field).and_then(|text| match text.trim() {
            "" => Ok(None),
            text => parse(text).map(Some).map_err(|invalid| explain(&invalid)),
        });
        value.map_err(|reason| format!("{field}: {reason}"))
    }

    fn text(&self, field: &str) -> Result<Option<String>, String> {
        self.get(field, |text| cell::text(text).map(Cow::into_owned))
    }

    fn code(&self, field: &str) -> Result<Option<String>, String> {
        self.get(field, |text| cell::code(text).map(Cow::into_owned))
    }

    fn whole<T: TryFrom<u32> + Into<u32>>(&self, field: &str, max: T) -> Result<Option<T>, String> {
        let max = max.into();
        Ok(self.get(field, |text| cell::whole(text, max))?.and_then(|number| number.try_into().ok()))
    }

    fn price(&self, text: &str) -> Result<Price, ValidationError> {
        cell::require_currency(text, self.currency)?;
        match self.decimals {
            None => cell::price(text, DecimalMark::Point),
            Some(DecimalMark::Unknown) => cell::money(text, DecimalMark::Unknown).map(Price::from),
            Some(mark) => cell::money(text, mark).map(Price::from).or_else(|_| cell::price(text, mark)),
        }
    }

    fn money(&self, field: &str) -> Result<Option<Money>, String> {
        self.get(field, |text| {
            self.price(text)?.exact().ok_or_else(|| validation_error!("", "bad-amount", given = text))
        })
    }

    /// It stays in its own unit, because only the catalogue knows that of the item.
    fn tare(&self, text: &str) -> Result<StatedQuantity, ValidationError> {
        let stated = cell::quantity(text, self.decimals.unwrap_or(DecimalMark::Point))?;
        stated.in_unit(Unit::Kilogram).map(|_| stated)
    }

    fn item(&self) -> Result<ImportRecord, String> {
        let code = self.code("code")?.ok_or("the code is missing")?;
        if self.get("deleted", cell::flag)? == Some(true) {
            return Ok(ImportRecord::RemoveItem { code });
        }
        let tare = self.get("tare", |text| self.tare(text))?;
        let item = ItemChange {
            name: self.text("name")?,
            price: self.get("price", |text| self.price(text))?,
            vat: self.get("vat", cell::vat)?,
            unit: self.get("unit", cell::unit)?,
            group: self.text("group")?,
            barcodes: self.get("barcodes", cell::barcodes)?,
            plu: self.whole("plu", u32::MAX)?,
            marked: self.get("marked", cell::flag)?,
            min_age: self.whole("min_age", u8::MAX)?,
            discountable: self.get("discountable", cell::flag)?,
            open_price: self.get("open_price", cell::flag)?,
            tare: tare.and_then(|tare| Quantity::from_decimal_exact(tare.amount)),
            tare_unit: tare.and_then(|tare| tare.unit),
            shelf_life_days: self.whole("shelf_life_days", u16::MAX)?,
            ingredients: self.text("ingredients")?,
            ..ItemChange::of(code)
        };
        Ok(item.into())
    }

    fn customer(&self) -> Result<ImportRecord, String> {
        let date = |field| self.get(field, |text| cell::date(text, self.dates));
        let customer = CustomerChange {
            cards: self.get("cards", cell::barcodes)?.unwrap_or_default(),
            phone: self.code("phone")?,
            name: self.text("name")?,
            birthday: date("birthday")?,
            blocked: self.get("blocked", cell::flag)?,
            points: self.money("points")?,
            gift_balance: self.money("gift_balance")?,
            valid_until: date("valid_until")?,
        };
        if customer.cards.is_empty() && customer.phone.is_none() {
            return Err("a card or a phone is required".to_owned());
        }
        Ok(ImportRecord::Customer(Box::new(customer)))
    }
}
