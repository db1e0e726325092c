//! Which of an offer's prices a till sells at. Where that is not clear, none is taken.

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use domain::money::Price;
use messages::v1::exchange::ImportWarning;
use rust_decimal::Decimal;
use sheets::excerpt;

use super::CommerceMl;
use super::read::is_vat;
use crate::amounts::number_at;
use crate::format::FormatSink;
use crate::xml::Element;

const TYPES_MAX: usize = 10_000;
/// Stems in the names of price types.
const RETAIL: [&str; 3] = ["розни", "роздріб", "retail"];
const NOT_RETAIL: [&str; 6] = ["опт", "гурт", "закуп", "себестоим", "wholesale", "purchase"];

struct PriceType {
    name: String,
    currency: Option<String>,
    includes_vat: bool,
    /// The options name this type or, if they name none, it is called retail.
    is_wanted: bool,
}

/// The price types that a file has declared so far, by id.
pub(super) struct PriceTypes<'a> {
    options: &'a CommerceMl,
    declared: BTreeMap<String, PriceType>,
    /// Only wanted types may be used.
    is_decided: bool,
    has_explained: bool,
}

fn has_stem(name: &str, stems: &[&str]) -> bool {
    let name = name.to_lowercase();
    stems.iter().any(|stem| name.contains(stem))
}

fn type_id(price: &Element) -> &str {
    price.text_of("ИдТипаЦены").unwrap_or_default()
}

/// Whether the price holds only for a pack, or from a minimum quantity on.
fn is_bulk_price(price: &Element) -> anyhow::Result<bool> {
    let is_for_pack = number_at(price, "Коэффициент")?.is_some_and(|units| units != Decimal::ONE);
    Ok(is_for_pack || number_at(price, "МинКоличество")?.is_some_and(|least| least > Decimal::ONE))
}

#[derive(Clone, Copy, PartialEq)]
pub(super) struct ChosenPrice {
    pub(super) amount: Price,
    pub(super) includes_vat: bool,
}

impl<'a> PriceTypes<'a> {
    pub(super) fn new(options: &'a CommerceMl) -> PriceTypes<'a> {
        let is_decided = options.price_type.is_some();
        PriceTypes { options, declared: BTreeMap::new(), is_decided, has_explained: false }
    }

    pub(super) fn declare(&mut self, element: &Element) -> Result<(), ImportWarning> {
        if self.declared.len() == TYPES_MAX {
            return Err(ImportWarning::new(element.line, format!("more than {TYPES_MAX} price types")));
        }
        let id = element.text_of("Ид").unwrap_or_default();
        let name = element.text_of("Наименование").unwrap_or(id);
        let is_wanted = match &self.options.price_type {
            Some(wanted) => wanted.to_lowercase() == name.to_lowercase(),
            None => has_stem(name, &RETAIL),
        };
        self.is_decided |= is_wanted;
        let included = element.all("Налог").find(|tax| is_vat(tax)).and_then(|tax| tax.text_of("УчтеноВСумме"));
        let includes_vat = !matches!(included, Some("false" | "0"));
        let currency = element.text_of("Валюта").map(excerpt);
        self.declared.insert(excerpt(id), PriceType { name: excerpt(name), currency, includes_vat, is_wanted });
        Ok(())
    }

    /// Finds the price of one base unit.
    pub(super) fn choose(&mut self, prices: &Element, sink: &mut dyn FormatSink) -> anyhow::Result<ChosenPrice> {
        let mut chosen = None;
        for price in prices.all("Цена").filter(|price| self.may_use(price)) {
            if is_bulk_price(price)? {
                continue;
            }
            let value = self.value_of(price)?;
            let (first, agreed) = *chosen.get_or_insert((price, value));
            let one = self.name_of(first);
            let other = self.name_of(price);
            ensure!(agreed == value, "\"{one}\" and \"{other}\" differ; name one in the option price_type");
        }

        let (price, value) = chosen.with_context(|| {
            let present: Vec<_> = prices.all("Цена").take(5).map(|price| self.name_of(price)).collect();
            let wanted = self.options.price_type.as_deref().unwrap_or("retail");
            format!("no {wanted} price of a single unit among {present:?}; see the option price_type")
        })?;
        if !self.has_explained {
            self.has_explained = true;
            self.explain_choice(price, value, sink);
        }
        Ok(value)
    }

    fn explain_choice(&self, price: &Element, value: ChosenPrice, sink: &mut dyn FormatSink) {
        let name = self.name_of(price);
        if !self.is_decided {
            sink.oddity(price.line, format!("no price type is called retail: using \"{name}\" (option price_type)"));
        }
        if !value.includes_vat && self.options.prices_include_vat.is_none() {
            sink.oddity(price.line, format!("prices \"{name}\" exclude VAT: adding it (option prices_include_vat)"));
        }
    }

    fn type_of(&self, price: &Element) -> Option<&PriceType> {
        self.declared.get(&excerpt(type_id(price)))
    }

    fn name_of(&self, price: &Element) -> String {
        self.type_of(price).map_or_else(|| excerpt(type_id(price)), |declared| declared.name.clone())
    }

    fn may_use(&self, price: &Element) -> bool {
        let declared = self.type_of(price);
        if self.is_decided {
            self.options.price_type.as_deref() == Some(type_id(price)) || declared.is_some_and(|kind| kind.is_wanted)
        } else {
            declared.is_none_or(|kind| !has_stem(&kind.name, &NOT_RETAIL))
        }
    }

    fn value_of(&self, price: &Element) -> anyhow::Result<ChosenPrice> {
        let declared = self.type_of(price);
        let ours = &self.options.currency;
        if let Some(currency) = price.text_of("Валюта").or(declared.and_then(|kind| kind.currency.as_deref())) {
            ensure!(ours.is(currency), "it is in {}, but the option currency is {ours}", excerpt(currency));
        }
        let value = number_at(price, "ЦенаЗаЕдиницу")?.context("it has no ЦенаЗаЕдиницу")?;
        let amount = Price::from_decimal_exact(value).filter(|amount| !amount.is_negative());
        let amount = amount.with_context(|| format!("{value} is negative or has more than three decimals"))?;
        let includes_vat = self.options.prices_include_vat.unwrap_or(declared.is_none_or(|kind| kind.includes_vat));
        Ok(ChosenPrice { amount, includes_vat })
    }
}
