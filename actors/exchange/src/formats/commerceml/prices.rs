//! Which of an offer's prices a till sells at. Where that is not clear, none is taken.

use std::collections::BTreeSet;

use anyhow::{Context, bail, ensure};
use domain::limits::AMOUNT_MAX;
use domain::money::Price;
use domain::quantity::Quantity;
use messages::v1::exchange::PackSizePrice;
use rust_decimal::Decimal;
use sheets::excerpt;

use super::CommerceMl;
use super::price_types::{PriceRole, PriceTypes, includes_vat};
use crate::amounts::number_at;
use crate::format::FormatSink;
use crate::xml::Element;

/// Past this many different remarks, no further ones are made.
const REMARKS_MAX: usize = 100;

pub(super) struct PriceChooser<'a> {
    options: &'a CommerceMl,
    pub(super) types: PriceTypes,
    remarks: BTreeSet<String>,
}

/// Says what a price of a type that no file has declared may be.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum ExportLayout {
    /// The export is in one piece. If it declares no types at all, its only price is the selling price.
    Whole,
    /// The types are in another file, so an unknown one may be a purchase price.
    Split,
}

#[derive(Clone, Copy, PartialEq)]
struct StatedPrice {
    amount: Price,
    includes_vat: bool,
}

pub(super) struct ChosenPrices {
    /// The price of one base unit.
    pub(super) amount: Price,
    pub(super) includes_vat: bool,
    pub(super) packs: Vec<PackSizePrice>,
}

fn type_id(price: &Element) -> &str {
    price.text_of("ИдТипаЦены").unwrap_or_default()
}

/// How many base units the price is for; `None` if it holds only from a minimum quantity on.
fn units_of(price: &Element) -> anyhow::Result<Option<Decimal>> {
    let is_bulk = number_at(price, "МинКоличество")?.is_some_and(|least| least > Decimal::ONE);
    let factor = number_at(price, "Коэффициент")?.unwrap_or(Decimal::ONE);
    Ok((!is_bulk).then_some(factor))
}

impl<'a> PriceChooser<'a> {
    pub(super) fn new(options: &'a CommerceMl, types: PriceTypes) -> PriceChooser<'a> {
        PriceChooser { options, types, remarks: BTreeSet::new() }
    }

    pub(super) fn choose(
        &mut self,
        prices: &Element,
        offer: ExportLayout,
        sink: &mut dyn FormatSink,
    ) -> anyhow::Result<ChosenPrices> {
        let best_role = prices.all("Цена").filter_map(|price| self.role_of(price, offer)).max();
        let usable = prices.all("Цена").filter(|price| best_role.is_some() && self.role_of(price, offer) == best_role);
        let usable: Vec<&Element> = usable.collect();

        let mut chosen = None;
        for &price in &usable {
            if units_of(price)? != Some(Decimal::ONE) {
                continue;
            }
            let value = self.value_of(price)?;
            let (first, agreed) = *chosen.get_or_insert((price, value));
            let one = self.name_of(first);
            let other = self.name_of(price);
            ensure!(agreed == value, "\"{one}\" and \"{other}\" differ; name one in the option price_type");
        }
        let Some((price, value)) = chosen else { bail!(self.why_none(prices, offer)) };

        let name = self.name_of(price);
        if best_role != Some(PriceRole::Retail) {
            self.remark(price, sink, format!("no price type is called retail: using \"{name}\" (option price_type)"));
        }
        if !value.includes_vat && self.options.prices_include_vat.is_none() {
            self.remark(price, sink, format!("prices \"{name}\" exclude VAT: adding it (option prices_include_vat)"));
        }

        let mut packs = Vec::new();
        for other in usable.into_iter().filter(|other| type_id(other) == type_id(price)) {
            match self.pack_price(other, value) {
                Ok(pack) => packs.extend(pack),
                Err(reason) => sink.oddity(other.line, format!("price of a pack skipped: {reason}")),
            }
        }
        Ok(ChosenPrices { amount: value.amount, includes_vat: value.includes_vat, packs })
    }

    /// Returns `None` if a till must not sell at this price. The type that the options name counts as retail.
    fn role_of(&self, price: &Element, offer: ExportLayout) -> Option<PriceRole> {
        let id = type_id(price);
        let kind = self.types.get(id);
        if let Some(wanted) = &self.options.price_type {
            let is_wanted = wanted == id || kind.is_some_and(|kind| kind.name.to_lowercase() == wanted.to_lowercase());
            return is_wanted.then_some(PriceRole::Retail);
        }
        // Some programs use a type's name as its id.
        let role = kind.map_or_else(|| PriceRole::of(id), |kind| kind.role);
        let is_doubtful = self.types.has_better(kind) || self.is_undeclared(price, offer);
        (role >= PriceRole::Unclear && !is_doubtful).then_some(role)
    }

    /// Whether only a declaration that is missing could say what the price is.
    fn is_undeclared(&self, price: &Element, offer: ExportLayout) -> bool {
        let id = type_id(price);
        let needs_declaration = offer == ExportLayout::Split || self.types.are_declared();
        needs_declaration && !id.is_empty() && self.types.get(id).is_none() && PriceRole::of(id) == PriceRole::Unclear
    }

    fn why_none(&self, prices: &Element, offer: ExportLayout) -> String {
        let wanted = self.options.price_type.as_deref().unwrap_or("retail");
        let present: Vec<_> = prices.all("Цена").take(5).map(|price| self.name_of(price)).collect();
        let advice = if prices.all("Цена").any(|price| self.is_undeclared(price, offer)) {
            "send the file with the price types first, or put the Ид of the selling price into the option price_type"
        } else {
            "see the option price_type"
        };
        format!("no {wanted} price of a single unit among {present:?}; {advice}")
    }

    fn pack_price(&self, price: &Element, unit: StatedPrice) -> anyhow::Result<Option<PackSizePrice>> {
        let Some(units) = units_of(price)?.filter(|units| *units != Decimal::ONE) else { return Ok(None) };
        let quantity = Quantity::from_decimal_exact(units).context("its Коэффициент has more than three decimals")?;
        let pack = self.value_of(price)?;
        ensure!(pack.includes_vat == unit.includes_vat, "only one of it and the price of a unit includes VAT");
        Ok(Some(PackSizePrice { quantity, price: pack.amount.rounded() }))
    }

    /// Reports at its first place what may hold for every offer of the file.
    fn remark(&mut self, price: &Element, sink: &mut dyn FormatSink, remark: String) {
        if self.remarks.len() < REMARKS_MAX && self.remarks.insert(remark.clone()) {
            sink.oddity(price.line, remark);
        }
    }

    fn name_of(&self, price: &Element) -> String {
        excerpt(self.types.get(type_id(price)).map_or(type_id(price), |kind| &kind.name))
    }

    /// What the price itself says wins over its type.
    fn value_of(&self, price: &Element) -> anyhow::Result<StatedPrice> {
        let kind = self.types.get(type_id(price));
        let ours = &self.options.currency;
        if let Some(currency) = price.text_of("Валюта").or(kind.and_then(|kind| kind.currency.as_deref())) {
            ensure!(ours.is(currency), "it is in {}, but the option currency is {ours}", excerpt(currency));
        }
        let value = number_at(price, "ЦенаЗаЕдиницу")?.context("it has no ЦенаЗаЕдиницу")?;
        let amount =
            Price::from_decimal_exact(value).filter(|amount| (Price::ZERO..=AMOUNT_MAX.into()).contains(amount));
        let amount =
            amount.with_context(|| format!("{value} is negative, too large, or has more than three decimals"))?;
        let stated = includes_vat(price).or(kind.and_then(|kind| kind.includes_vat));
        Ok(StatedPrice { amount, includes_vat: self.options.prices_include_vat.or(stated).unwrap_or(true) })
    }
}
