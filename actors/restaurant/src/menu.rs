//! The menu as waiters see it, made of the set-up and the catalogue, and what a choice from it costs and tells the
//! kitchen. Pure.

use std::collections::BTreeMap;
use std::sync::Arc;

use chrono::NaiveDateTime;
use domain::hours::Hours;
use domain::ids::ItemCode;
use domain::item::{Item, search_form};
use domain::money::Money;
use domain::quantity::Unit;
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::kitchen::OrderKind;
use serde::{Deserialize, Serialize};
use web::texts::Localizer;

use crate::order::OrderHead;
use crate::portion::DishTraits;
use crate::pricing::PricingRules;
use crate::setup::{ALL_ITEMS, MenuEntry, ModifierGroup, RestaurantSetup, Room, ServiceCharge};

/// The menu travels to the tills in one answer.
pub const DISHES_MAX: usize = 1_500;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Menu {
    /// Dishes are sorted by their entries, then by group and name.
    pub dishes: Vec<Dish>,
    pub groups: BTreeMap<String, ModifierGroup>,
    pub rooms: Vec<Room>,
    pub service: Option<ServiceCharge>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_tax_class: Option<TaxClassId>,
    /// The items that modifiers name, as far as they can be ordered.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub parts: BTreeMap<ItemCode, Dish>,
    /// The menus of earlier releases have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pricing: Option<Arc<PricingRules>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiningOption {
    EatIn,
    Takeaway,
    Delivery,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiningTerms {
    pub price: Money,
    pub vat: VatRate,
    pub tax_class: Option<TaxClassId>,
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
    /// It has the options whose price or tax differs from the dish's own.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub dining: BTreeMap<DiningOption, DiningTerms>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traits: Option<Box<DishTraits>>,
}

/// Describes a dish as a guest wants it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DishChoice {
    pub dish: ItemCode,
    pub is_half: bool,
    pub modifiers: Vec<ChosenModifier>,
    /// Only the kitchen sees the note.
    pub note: String,
    /// The kitchen shows it so that nobody can miss it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub allergy: String,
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
        DishChoice {
            dish: ItemCode(dish.to_owned()),
            is_half: false,
            modifiers: Vec::new(),
            note: String::new(),
            allergy: String::new(),
        }
    }
}

/// Returns the index of the entry that puts an item on the menu. The narrowest entry wins.
pub fn entry_index(setup: &RestaurantSetup, code: &ItemCode, group: Option<&String>) -> Option<usize> {
    let find = |what: &str| setup.entries.iter().position(|entry| entry.what == what);
    find(&code.0).or_else(|| find(group?)).or_else(|| find(ALL_ITEMS))
}

/// Returns whether a modifier names the item.
pub fn is_part(setup: &RestaurantSetup, code: &ItemCode) -> bool {
    setup.groups.iter().flat_map(|group| &group.modifiers).any(|modifier| modifier.item.as_ref() == Some(code))
}

/// Goods that need a scale, a scan or an answer are sold on the receipt instead.
pub fn can_be_ordered(item: &Item) -> bool {
    let needs_input = item.marked || item.gift_card || item.open_price.is_some() || item.deposit.is_some();
    item.unit == Unit::Piece && !needs_input && item.price.exact().is_some()
}

/// Says how well a dish matches a search. The best match sorts first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SearchRank {
    Code,
    WholeName,
    StartOfName,
    /// It makes "tea" find the tea before the steak.
    StartsOfWords,
    Anywhere,
}

impl Dish {
    fn new(item: &Item, entry: &MenuEntry) -> Dish {
        Dish {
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
            dining: BTreeMap::new(),
            traits: DishTraits::of(item),
        }
    }

    pub fn terms(&self, option: DiningOption) -> DiningTerms {
        let own = || DiningTerms { price: self.price, vat: self.vat, tax_class: self.tax_class.clone() };
        self.dining.get(&option).cloned().unwrap_or_else(own)
    }

    /// `at` is the store's time.
    pub fn is_sold_at(&self, at: NaiveDateTime) -> bool {
        !self.no_sale.is_some_and(|hours| hours.contain(at.time()))
    }

    /// `query` must come from [`search_form`].
    fn search_rank(&self, query: &str) -> Option<SearchRank> {
        let name = search_form(&self.name);
        let section = search_form(self.section.as_deref().unwrap_or_default());
        if self.code.0.to_lowercase() == query {
            Some(SearchRank::Code)
        } else if name == query {
            Some(SearchRank::WholeName)
        } else if name.starts_with(query) {
            Some(SearchRank::StartOfName)
        } else if query.split(' ').all(|word| name.split(' ').any(|part| part.starts_with(word))) {
            Some(SearchRank::StartsOfWords)
        } else if query.split(' ').all(|word| name.contains(word) || section.contains(word)) {
            Some(SearchRank::Anywhere)
        } else {
            None
        }
    }
}

impl Menu {
    pub fn of<'a>(setup: &RestaurantSetup, items: impl Iterator<Item = &'a Item> + Clone) -> Menu {
        let parts = items.clone().filter(|item| can_be_ordered(item) && is_part(setup, &item.code));
        let mut listed: Vec<_> = items
            .filter(|item| can_be_ordered(item))
            .filter_map(|item| Some((entry_index(setup, &item.code, item.group.as_ref())?, item)))
            .collect();
        listed.sort_by_key(|(index, item)| (*index, &item.group, &item.name));
        let dishes = listed.into_iter().take(DISHES_MAX).map(|(index, item)| Dish::new(item, &setup.entries[index]));
        Menu {
            dishes: dishes.collect(),
            groups: setup.groups.iter().map(|group| (group.name.clone(), group.clone())).collect(),
            rooms: setup.rooms.clone(),
            service: setup.service,
            service_tax_class: setup.service_tax_class.clone(),
            parts: parts.map(|item| (item.code.clone(), Dish::new(item, &MenuEntry::default()))).collect(),
            pricing: None,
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
        let query = search_form(text);
        let mut found: Vec<_> = self.dishes.iter().filter_map(|dish| Some((dish.search_rank(&query)?, dish))).collect();
        found.sort_by_key(|(rank, _)| *rank);
        found.into_iter().map(|(_, dish)| dish).collect()
    }

    /// Returns the table's name as it is set up, whatever the case of `typed`.
    pub fn table(&self, typed: &str) -> Option<&String> {
        self.rooms.iter().flat_map(|room| &room.tables).find(|table| table.to_lowercase() == typed.to_lowercase())
    }

    /// Returns the service charge that the checks of this order begin with.
    pub fn service_for(&self, head: &OrderHead) -> Option<ServiceCharge> {
        self.service.filter(|_| head.kind == OrderKind::Table)
    }
}

impl ModifierGroup {
    /// Returns a text such as "choose 1" or "0 to 3, 1 free". `l10n` must come from [`crate::localizer`].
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
