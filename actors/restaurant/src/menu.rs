//! The menu as waiters see it, made of the set-up and the catalogue, and what a choice from it costs and tells the
//! kitchen. Pure.

use std::collections::BTreeMap;

use domain::hours::Hours;
use domain::ids::ItemCode;
use domain::item::{Item, search_form};
use domain::money::Money;
use domain::quantity::Unit;
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::settings::TaxRules;
use serde::{Deserialize, Serialize};
use web::texts::Localizer;

use crate::bill::share_of;
use crate::order::{KitchenItem, Portion};
use crate::order_error::OrderError;
use crate::setup::{ALL_ITEMS, MenuEntry, Modifier, ModifierGroup, RestaurantSetup, Room, ServiceCharge};

/// The menu travels to the tills in one answer.
pub const DISHES_MAX: usize = 1_500;
/// All modifiers of one portion.
const CHOSEN_MAX: usize = 40;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Menu {
    /// Dishes are sorted by their entries, then by group and name.
    pub dishes: Vec<Dish>,
    pub groups: BTreeMap<String, ModifierGroup>,
    pub rooms: Vec<Room>,
    pub service: Option<ServiceCharge>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_tax_class: Option<TaxClassId>,
    /// The store's rules if it adds tax to its prices, so that pre-bills can show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added_tax: Option<TaxRules>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dish {
    pub code: ItemCode,
    pub name: String,
    pub price: Money,
    pub vat: VatRate,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<TaxClassId>,
    /// Its group in the catalogue.
    pub section: Option<String>,
    pub is_discountable: bool,
    pub min_age: Option<u8>,
    pub no_sale: Option<Hours>,
    pub station: Option<String>,
    pub course: u8,
    pub half_percent: Option<u32>,
    pub groups: Vec<String>,
}

/// What a guest wants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DishChoice {
    pub dish: ItemCode,
    pub is_half: bool,
    pub modifiers: Vec<ChosenModifier>,
    /// Only the kitchen sees the note.
    pub note: String,
}

/// A modifier by its names; it may be chosen more than once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChosenModifier {
    pub group: String,
    pub name: String,
    pub nested: Vec<ChosenModifier>,
}

impl DishChoice {
    pub fn plain(dish: &str) -> DishChoice {
        DishChoice { dish: ItemCode(dish.to_owned()), is_half: false, modifiers: Vec::new(), note: String::new() }
    }
}

/// The entry that puts an item on the menu, with its index.
pub fn entry_of<'a>(
    setup: &'a RestaurantSetup,
    code: &ItemCode,
    group: Option<&String>,
) -> Option<(usize, &'a MenuEntry)> {
    let entries = || setup.entries.iter().enumerate();
    let by_group = || entries().find(|(_, entry)| group == Some(&entry.what));
    let for_all = || entries().find(|(_, entry)| entry.what == ALL_ITEMS);
    entries().find(|(_, entry)| entry.what == code.0).or_else(by_group).or_else(for_all)
}

/// Goods that need a scale, a scan or an answer are sold on the receipt instead.
pub fn can_be_ordered(item: &Item) -> bool {
    let asks = item.marked || item.gift_card || item.open_price.is_some() || item.deposit.is_some();
    item.unit == Unit::Piece && !asks && item.price.exact().is_some()
}

impl Menu {
    pub fn of<'a>(setup: &RestaurantSetup, items: impl Iterator<Item = &'a Item>) -> Menu {
        let mut listed: Vec<_> = items
            .filter(|item| can_be_ordered(item))
            .filter_map(|item| Some((entry_of(setup, &item.code, item.group.as_ref())?, item)))
            .collect();
        listed.sort_by_key(|((index, _), item)| (*index, &item.group, &item.name));
        let dish = |((_, entry), item): ((usize, &MenuEntry), &Item)| Dish {
            code: item.code.clone(),
            name: item.name.clone(),
            price: item.price.rounded(),
            vat: item.vat,
            tax_class: item.tax_class.clone(),
            section: item.group.clone(),
            is_discountable: item.discountable,
            min_age: item.min_age,
            no_sale: item.no_sale,
            station: entry.station.clone(),
            course: entry.course.unwrap_or(1),
            half_percent: entry.half_percent,
            groups: entry.groups.clone(),
        };
        Menu {
            dishes: listed.into_iter().take(DISHES_MAX).map(dish).collect(),
            groups: setup.groups.iter().map(|group| (group.name.clone(), group.clone())).collect(),
            rooms: setup.rooms.clone(),
            service: setup.service,
            service_tax_class: setup.service_tax_class.clone(),
            added_tax: None,
        }
    }

    pub fn dish(&self, code: &ItemCode) -> Option<&Dish> {
        self.dishes.iter().find(|dish| dish.code == *code)
    }

    /// Everything that can be on the stop list: dishes, and the items that modifiers use up.
    pub fn items(&self) -> impl Iterator<Item = (&ItemCode, &String)> {
        let modifiers = self.groups.values().flat_map(|group| &group.modifiers);
        let used = modifiers.filter_map(|modifier| Some((modifier.item.as_ref()?, &modifier.name)));
        self.dishes.iter().map(|dish| (&dish.code, &dish.name)).chain(used)
    }

    pub fn name_of(&self, item: &ItemCode) -> Option<&String> {
        self.items().find(|(code, _)| *code == item).map(|(_, name)| name)
    }

    /// The dish with this code, or else those whose name and section have all the words; the likeliest first.
    pub fn search(&self, text: &str) -> Vec<&Dish> {
        let wanted = search_form(text);
        let rank = |dish: &Dish| {
            let name = search_form(&dish.name);
            let section = search_form(dish.section.as_deref().unwrap_or_default());
            let has_words = wanted.split(' ').all(|word| name.contains(word) || section.contains(word));
            // "tea" means the tea before the steak.
            let begins_words = wanted.split(' ').all(|word| name.split(' ').any(|part| part.starts_with(word)));
            [dish.code.0.to_lowercase() == wanted, name == wanted, name.starts_with(&wanted), begins_words, has_words]
                .iter()
                .position(|is| *is)
        };
        let mut found: Vec<_> = self.dishes.iter().filter_map(|dish| Some((rank(dish)?, dish))).collect();
        found.sort_by_key(|(rank, _)| *rank);
        found.into_iter().map(|(_, dish)| dish).collect()
    }

    /// Its name as it is set up, whatever the case of `typed`.
    pub fn table(&self, typed: &str) -> Option<&String> {
        self.rooms.iter().flat_map(|room| &room.tables).find(|table| table.to_lowercase() == typed.to_lowercase())
    }

    pub fn portion(&self, dish: &Dish, choice: &DishChoice) -> Result<Portion, OrderError> {
        let (name, price) = match dish.half_percent {
            _ if !choice.is_half => (dish.name.clone(), dish.price),
            Some(percent) => (format!("{} 1/2", dish.name), share_of(dish.price, percent * 100)),
            None => return Err(OrderError::NoHalves(dish.name.clone())),
        };
        let mut portion = Portion {
            code: dish.code.clone(),
            name: name.clone(),
            modifiers: Vec::new(),
            price,
            is_half: choice.is_half,
            vat: dish.vat,
            tax_class: dish.tax_class.clone(),
            section: dish.section.clone(),
            is_discountable: dish.is_discountable,
            note: choice.note.clone(),
            cooked: Vec::new(),
            uses: vec![dish.code.clone()],
        };
        let main = portion.cook(dish.station.as_ref(), &name);
        self.choose(&mut portion, main, &dish.groups, &choice.modifiers)?;
        if !choice.note.is_empty() {
            portion.cooked.iter_mut().for_each(|cooked| cooked.details.push(format!("! {}", choice.note)));
        }
        Ok(portion)
    }

    /// `within` is the index of what is cooked that these modifiers belong to.
    fn choose(
        &self,
        portion: &mut Portion,
        within: Option<usize>,
        groups: &[String],
        chosen: &[ChosenModifier],
    ) -> Result<(), OrderError> {
        if let Some(stranger) = chosen.iter().find(|one| !groups.contains(&one.group)) {
            return Err(OrderError::NotOnMenu(stranger.name.clone()));
        }
        for group in groups.iter().filter_map(|name| self.groups.get(name)) {
            let mut prices = Vec::new();
            for one in chosen.iter().filter(|one| one.group == group.name) {
                let modifier = group.modifiers.iter().find(|modifier| modifier.name == one.name);
                let Modifier { name, price, station, item, groups } =
                    modifier.ok_or_else(|| OrderError::NotOnMenu(one.name.clone()))?;
                if prices.len() == group.most as usize || portion.modifiers.len() == CHOSEN_MAX {
                    return Err(OrderError::TooManyChosen(group.name.clone(), group.most));
                }
                prices.push(*price);
                portion.modifiers.push(name.clone());
                portion.uses.extend(item.clone());
                let apart = portion.cook(station.as_ref(), name);
                if let (None, Some(within)) = (apart, within) {
                    portion.cooked[within].details.push(name.clone());
                }
                self.choose(portion, apart.or(within), groups, &one.nested)?;
            }
            if prices.len() < group.least as usize {
                return Err(OrderError::TooFewChosen(group.name.clone(), group.least));
            }
            prices.sort();
            portion.price += prices.into_iter().skip(group.free as usize).sum();
        }
        Ok(())
    }
}

impl ModifierGroup {
    /// "choose 1", "0 to 3, 1 free". `l10n` must come from [`crate::localizer`].
    pub fn rule(&self, l10n: &Localizer) -> String {
        let key = if self.least == self.most { "group-exactly" } else { "group-between" };
        let rule = l10n.tr_with(key, [("least", self.least.into()), ("most", self.most.into())]);
        if self.free == 0 {
            rule
        } else {
            format!("{rule}, {}", l10n.tr_with("group-free", [("free", self.free.into())]))
        }
    }
}

impl Portion {
    /// The index of the new item, if there is a station for it.
    fn cook(&mut self, station: Option<&String>, name: &str) -> Option<usize> {
        self.cooked.push(KitchenItem { station: station?.clone(), name: name.to_owned(), details: Vec::new() });
        Some(self.cooked.len() - 1)
    }
}
