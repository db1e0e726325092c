//! The chain's tax classes, as items refer to them.

use std::collections::BTreeSet;

use domain::item::Item;
use domain::receipt::PriceVat;
use domain::tax::{TaxClass, TaxClassId};
use domain::text::name_form;
use domain::validation::ValidationError;
use domain::validation_error;
use domain::vat::VatRate;
use program::taxes::{read_tax_rules, read_tax_sections};
use sea_orm::{DatabaseConnection, DbErr};

/// The classes of the chain's section "tax". A store may give them other taxes, but has no items of its own.
#[derive(Clone, Debug, Default)]
pub(crate) struct TaxClasses {
    classes: Vec<TaxClass>,
    /// Stores give classes these taxes. It is filled only by [`TaxClasses::read_with_stores`].
    of_stores: Vec<TaxClass>,
    pub(crate) prices: PriceVat,
}

impl TaxClasses {
    pub(crate) async fn read(db: &DatabaseConnection) -> Result<TaxClasses, DbErr> {
        let rules = read_tax_rules(db, None).await?;
        Ok(TaxClasses { classes: rules.classes, prices: rules.price_vat, of_stores: Vec::new() })
    }

    pub(crate) async fn read_with_stores(db: &DatabaseConnection) -> Result<TaxClasses, DbErr> {
        let own = read_tax_sections(db).await?.into_iter().filter(|(store, _)| store.is_some());
        let mut of_stores = Vec::new();
        for class in own.flat_map(|(_, rules)| rules.classes) {
            if !of_stores.contains(&class) {
                of_stores.push(class);
            }
        }
        Ok(TaxClasses { of_stores, ..TaxClasses::read(db).await? })
    }

    /// Tells whether the class has the sum of these rates in some store, or just these in all stores together.
    pub(crate) fn has_in_stores(&self, class: &TaxClass, wanted: &[VatRate]) -> bool {
        let rates = |class: &TaxClass| Vec::from_iter(class.taxes.iter().map(|tax| tax.rate));
        let mut versions = self.of_stores.iter().filter(|own| own.id == class.id).map(rates);
        let of_stores = BTreeSet::from_iter(versions.clone().flatten());
        let together = BTreeSet::from_iter(of_stores.iter().copied().chain(rates(class)));
        let marked = BTreeSet::from_iter(wanted.iter().copied());
        let sum = |rates: &[VatRate]| rates.iter().map(|rate| rate.millionths()).sum::<u32>();
        !of_stores.is_empty()
            && (versions.any(|rates| sum(&rates) == sum(wanted)) || marked == of_stores || marked == together)
    }

    /// The first is for goods that name none.
    pub(crate) fn all(&self) -> &[TaxClass] {
        &self.classes
    }

    pub(crate) fn by_id(&self, id: &TaxClassId) -> Option<&TaxClass> {
        self.classes.iter().find(|class| class.id == *id)
    }

    /// The class with this id, or else with this name in any case.
    pub(crate) fn named(&self, text: &str) -> Result<&TaxClass, ValidationError> {
        let by_name = || self.classes.iter().find(|class| name_form(&class.name) == name_form(text));
        self.classes.iter().find(|class| class.id.0 == text).or_else(by_name).ok_or_else(|| self.unknown_class(text))
    }

    fn unknown_class(&self, text: &str) -> ValidationError {
        if self.classes.is_empty() {
            return validation_error!("", "bad-tax-no-classes", given = sheets::excerpt(text));
        }
        let names: Vec<&str> = self.classes.iter().map(|class| class.name.as_str()).collect();
        validation_error!("", "bad-tax-class", given = sheets::excerpt(text), known = names.join(", "))
    }

    /// The first class whose rates add up to `rate`. Goods at 0 % are untaxed goods if no class has that rate.
    pub(crate) fn by_rate(&self, rate: VatRate) -> Option<&TaxClass> {
        let with = |rate| self.classes.iter().find(|class| !class.is_archived && class.rate() == rate);
        with(rate).or_else(|| with(VatRate::None).filter(|_| rate.millionths() == 0))
    }

    /// Gives the item `rate`: through its own class if that has it, else through the first that does, else without one.
    pub(crate) fn assign_rate(&self, item: &mut Item, rate: VatRate) -> Option<&TaxClass> {
        let own = item.tax_class.as_ref().and_then(|id| self.by_id(id)).filter(|class| class.rate() == rate);
        let class = own.or_else(|| self.by_rate(rate));
        item.tax_class = class.map(|class| class.id.clone());
        item.vat = class.map_or(rate, TaxClass::rate);
        class
    }

    /// A stored item has the rate that its class had when it was saved.
    pub(crate) fn give_todays_rates(&self, items: &mut [Item]) {
        for item in items {
            item.vat = item.rate_among(&self.classes);
        }
    }

    /// Gives an item that names a class the id and the rate of that class.
    pub(crate) fn complete(&self, item: &mut Item) -> Result<(), ValidationError> {
        if let Some(named) = &item.tax_class {
            assign(item, self.named(&named.0).map_err(|invalid| invalid.within("tax_class", ""))?);
        }
        Ok(())
    }
}

pub(crate) fn assign(item: &mut Item, class: &TaxClass) {
    item.tax_class = Some(class.id.clone());
    item.vat = class.rate();
}
