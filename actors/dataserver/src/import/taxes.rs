//! Reads what a row says about an item's taxes: a class, a rate, yes or no, or a yes/no column for each tax.
//!
//! Whatever is inferred on the way becomes a note of the report.

use domain::item::Item;
use domain::receipt::PriceVat;
use domain::tax::TaxClass;
use domain::validation::ValidationError;
use domain::vat::VatRate;
use domain::{require, validation_error};
use imports::ChangedRow;
use sheets::cell;

use super::item_draft::ItemDraft;
use super::layout::ImportLayout;
use super::systems::{CLOVER, ERPNEXT, VEND};
use crate::tax_classes::{TaxClasses, assign};

/// A note of the report: its kind, and the class or the rate that it is about.
pub(super) struct TaxNote {
    pub(super) kind: &'static str,
    pub(super) about: String,
}

impl TaxNote {
    fn new(kind: &'static str, about: impl ToString) -> Option<TaxNote> {
        Some(TaxNote { kind, about: about.to_string() })
    }
}

/// New items get this if their row names no tax.
enum FallbackTax {
    Class(TaxClass),
    Rate(VatRate),
}

impl FallbackTax {
    /// Reads a rate or else the name of a class.
    fn parse(text: &str, classes: &TaxClasses) -> Result<FallbackTax, ValidationError> {
        match cell::vat(text) {
            Ok(rate) => Ok(classes.by_rate(rate).cloned().map_or(FallbackTax::Rate(rate), FallbackTax::Class)),
            Err(not_a_rate) => {
                let class = classes.named(text).map_err(|_| not_a_rate.within("vat", ""))?;
                Ok(FallbackTax::Class(class.clone()))
            }
        }
    }
}

/// Reads taxes by the conventions of one file.
pub(super) struct TaxReading {
    classes: TaxClasses,
    fallback: FallbackTax,
    is_native: bool,
    /// Another program wrote the file, and may give a tax's name with the rate in it: "15% S".
    is_export: bool,
    /// The program exports only the names of taxes, which a shop without classes cannot know.
    has_only_names: bool,
    /// Vend names the taxes of its outlets as it likes, so a name that is no class means "taxed".
    has_outlet_taxes: bool,
}

impl TaxReading {
    /// `chosen` is the user's class or rate for new items without one. Otherwise they get the first class or, in a shop
    /// without classes, the `commonest` rate.
    pub(super) fn new(
        classes: TaxClasses,
        layout: &ImportLayout,
        chosen: Option<&str>,
        commonest: VatRate,
    ) -> Result<TaxReading, ValidationError> {
        let fallback = match chosen {
            Some(text) => FallbackTax::parse(text, &classes)?,
            None => classes.all().first().cloned().map_or(FallbackTax::Rate(commonest), FallbackTax::Class),
        };
        Ok(TaxReading {
            classes,
            fallback,
            is_native: layout.is_native,
            is_export: layout.system.is_some(),
            has_only_names: matches!(layout.system, Some(CLOVER | ERPNEXT | VEND)),
            has_outlet_taxes: layout
                .columns
                .iter()
                .any(|it| it.field == Some("vat") && it.name.starts_with("outlet_tax_")),
        })
    }

    /// The kind of warning, if the name of the price's column says that it treats tax otherwise than the shop does.
    pub(super) fn price_warning(&self, column: &str) -> Option<&'static str> {
        let name = sheets::key(column);
        match self.classes.prices {
            PriceVat::Included => name.contains("taxexcl").then_some("price-without-tax"),
            PriceVat::Added => name.contains("taxincl").then_some("price-with-tax"),
        }
    }

    /// Puts the names of classes in place of their ids, which people never see.
    pub(super) fn name_classes(&self, change: &mut ChangedRow) {
        let fields = change.fields.iter_mut().filter(|field| field.field == "tax_class");
        for text in fields.flat_map(|field| [&mut field.old, &mut field.new]) {
            if let Some(class) = self.classes.all().iter().find(|class| class.id.0 == *text) {
                text.clone_from(&class.name);
            }
        }
    }

    /// Gives `item` the taxes that `draft` means.
    pub(super) fn set(
        &self,
        item: &mut Item,
        draft: &ItemDraft,
        is_new: bool,
    ) -> Result<Option<TaxNote>, ValidationError> {
        let filled = |column| draft.cell(column).filter(|text| !text.is_empty());
        let guessed =
            draft.guesses.iter().find(|(column, _)| is_new && *column == "vat").map(|(_, text)| text.as_str());
        let has_classes = !self.classes.all().is_empty();
        if let Some(name) = filled("tax_class")
            && has_classes
            && guessed.is_none()
        {
            return self.set_class(item, name, filled("vat")).map_err(|bad| bad.within("tax_class", ""));
        }

        let Some(text) = filled("vat").or(guessed) else {
            require!(!self.is_native || draft.cell("vat").is_none(), "vat", "bad-empty");
            if is_new {
                return Ok(self.set_fallback(item));
            }
            return Ok(draft.cell("vat").and_then(|_| TaxNote::new("gap", "")));
        };
        if self.is_native && draft.cell("tax_class") == Some("") && !is_new {
            // An export says so about an item without a class, and must come back unchanged.
            item.vat = cell::vat(text).map_err(|bad| bad.within("vat", ""))?;
            return Ok(item.tax_class.take().and_then(|_| TaxNote::new("cleared", "tax_class")));
        }
        if let Some(class) = filled("tax").and_then(|rates| self.class_of_columns(rates, item)) {
            assign(item, class);
            return Ok(TaxNote::new("tax-class", &class.name));
        }
        self.set_cell(item, text, is_new).map_err(|bad| bad.within("vat", ""))
    }

    fn set_class(&self, item: &mut Item, name: &str, rate: Option<&str>) -> Result<Option<TaxNote>, ValidationError> {
        // WooCommerce writes "reduced-rate" and "zero-rate".
        let shortened = |bad| self.classes.named(name.trim_end_matches("-rate")).map_err(|_| bad);
        let class = self.classes.named(name).or_else(shortened)?;
        let rate = rate.and_then(|text| cell::vat(text).ok());
        // An export has the rate that the class had when the item was saved, and must come back unchanged.
        if item.tax_class.as_ref() == Some(&class.id) && rate == Some(item.vat) {
            return Ok(None);
        }

        let is_overruled = rate.is_some_and(|rate| rate != class.rate() && rate != item.vat);
        assign(item, class);
        Ok(if is_overruled { TaxNote::new("tax-class-wins", &class.name) } else { None })
    }

    fn set_fallback(&self, item: &mut Item) -> Option<TaxNote> {
        match &self.fallback {
            FallbackTax::Class(class) => {
                assign(item, class);
                TaxNote::new("no-tax", &class.name)
            }
            FallbackTax::Rate(rate) => {
                item.vat = *rate;
                item.tax_class = None;
                TaxNote::new("no-vat", rate)
            }
        }
    }

    /// The class with exactly the `rates` of the columns that say yes; the item's own comes first.
    fn class_of_columns(&self, rates: &str, item: &Item) -> Option<&TaxClass> {
        let mut wanted: Vec<VatRate> = rates.split('|').map(|rate| rate.parse().ok()).collect::<Option<_>>()?;
        wanted.sort_unstable();
        let own = item.tax_class.as_ref().and_then(|id| self.classes.by_id(id));
        let mut classes = own.into_iter().chain(self.classes.all().iter().filter(|class| !class.is_archived));
        let of_chain = classes.clone().find(|class| {
            let mut rates: Vec<VatRate> = class.taxes.iter().map(|tax| tax.rate).collect();
            rates.sort_unstable();
            rates == wanted
        });
        of_chain.or_else(|| classes.find(|class| self.classes.has_in_stores(class, &wanted)))
    }

    /// A cell under "Tax" or "VAT" holds a rate, the name of a class, or yes or no.
    fn set_cell(&self, item: &mut Item, text: &str, is_new: bool) -> Result<Option<TaxNote>, ValidationError> {
        let not_a_rate = match cell::vat(text) {
            Ok(rate) => {
                let may_mean_yes =
                    text == "1" && !self.classes.all().is_empty() && self.classes.by_rate(rate).is_none();
                require!(!may_mean_yes, "", "bad-tax-one");
                return Ok(self.set_rate(item, rate, is_new));
            }
            Err(invalid) => invalid,
        };
        if let Ok(class) = self.classes.named(text) {
            assign(item, class);
            return Ok(None);
        }
        if let Ok(is_taxed) = cell::flag(text) {
            return if is_taxed {
                self.set_taxed(item, is_new)
            } else {
                Ok(self.set_rate(item, VatRate::None, is_new))
            };
        }

        let in_name = cell::rate_in(text).filter(|_| self.is_export);
        match in_name {
            Some(rate) => Ok(self.set_rate(item, rate, is_new)),
            None if self.classes.all().is_empty() && self.has_only_names => {
                if is_new {
                    self.set_fallback(item);
                }
                Ok(TaxNote::new("unknown-rate", item.vat).filter(|_| is_new))
            }
            None if self.has_outlet_taxes => {
                self.set_taxed(item, is_new)?;
                Ok(TaxNote::new("unknown-tax", text).filter(|_| is_new))
            }
            None if self.classes.all().is_empty() || text.contains(char::is_numeric) => Err(not_a_rate),
            None => self.classes.named(text).map(|_| None),
        }
    }

    fn set_rate(&self, item: &mut Item, rate: VatRate, is_new: bool) -> Option<TaxNote> {
        if !is_new && item.vat == rate {
            return None;
        }
        match self.classes.assign_rate(item, rate) {
            Some(class) => TaxNote::new("tax-class", &class.name),
            None if self.classes.all().is_empty() => None,
            None => TaxNote::new("no-tax-class", rate),
        }
    }

    /// "Yes" leaves a taxed item as it is. Others get the fallback or, if that is untaxed, the first class with taxes.
    fn set_taxed(&self, item: &mut Item, is_new: bool) -> Result<Option<TaxNote>, ValidationError> {
        if !is_new && item.vat != VatRate::None {
            return Ok(None);
        }
        let note = self.set_fallback(item);
        if item.vat != VatRate::None {
            return Ok(note);
        }
        let class = self.classes.all().iter().find(|class| !class.taxes.is_empty());
        // An export cannot be asked to state the rate, and a new shop may set up its taxes after its goods.
        if class.is_none() && self.is_export {
            return Ok(TaxNote::new("unknown-rate", item.vat));
        }
        let class = class.ok_or_else(|| validation_error!("", "bad-tax-yes"))?;
        assign(item, class);
        Ok(TaxNote::new("no-tax", &class.name))
    }
}
