//! One portion as a guest has chosen it: what it costs, which items it is made of, and what the kitchen is told. Pure.
//!
//! Portions are stored and sent within orders: fields may only be added, with defaults.

#[cfg(test)]
mod tests;

use domain::allocation::spread;
use domain::dish::DishRole;
use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::promotion::LineFacts;
use domain::receipt::fiscal::FiscalTraits;
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::kitchen::{ALLERGY_PREFIX, NOTE_PREFIX};
use serde::{Deserialize, Serialize};

use crate::menu::{ChosenModifier, DiningOption, Dish, DishChoice, Menu};
use crate::order::share_of;
use crate::order_error::OrderError;
use crate::setup::{Modifier, ModifierGroup};

/// One portion has at most this many modifiers.
const CHOSEN_MAX: usize = 40;

/// One portion, priced when it was ordered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portion {
    pub code: ItemCode,
    pub name: String,
    pub modifiers: Vec<String>,
    /// The price includes the modifiers and parts.
    pub price: Money,
    pub is_half: bool,
    pub vat: VatRate,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<TaxClassId>,
    pub section: Option<String>,
    pub is_discountable: bool,
    pub note: String,
    /// The stations make these items for it.
    pub cooked: Vec<KitchenItem>,
    /// The items that it takes off the stop list.
    pub uses: Vec<ItemCode>,
    /// A portion from an earlier release has none, nor any of the fields below.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choice: Option<DishChoice>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chosen: Vec<PricedModifier>,
    /// Each is a line of the receipt. The parts of a combo come first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<PortionItem>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_combo: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traits: Option<Box<DishTraits>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KitchenItem {
    pub station: String,
    pub name: String,
    pub details: Vec<String>,
    /// A part of a combo waits for this course, if that is later than its line's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub course: Option<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PricedModifier {
    pub group: String,
    pub name: String,
    /// It adds this to one portion: nothing if it was a free choice, and less than that if it lowers the price.
    pub price: Money,
    /// It is set if the modifier is a line of its own.
    pub role: Option<DishRole>,
}

/// A catalogue item within a portion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortionItem {
    pub code: ItemCode,
    pub name: String,
    /// These were chosen for it, and have no lines of their own.
    pub modifiers: Vec<String>,
    pub role: DishRole,
    /// It bears this much of the portion's price.
    pub price: Money,
    pub vat: VatRate,
    pub tax_class: Option<TaxClassId>,
    pub section: Option<String>,
    pub is_discountable: bool,
    pub is_prepared: bool,
    /// It is that of the [`KitchenItem`] which it is made with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub course: Option<u8>,
    pub traits: Option<Box<DishTraits>>,
}

/// What promotions and fiscal documents need to know about a few items.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DishTraits {
    pub facts: LineFacts,
    pub fiscal: FiscalTraits,
}

impl DishTraits {
    /// Returns `None` for a plain item.
    pub(crate) fn of(item: &Item) -> Option<Box<DishTraits>> {
        let facts = LineFacts { least_price: item.least_price, facets: item.facets(), ..LineFacts::default() };
        let traits = DishTraits { facts, fiscal: FiscalTraits::of(item) };
        (traits != DishTraits::default()).then(|| Box::new(traits))
    }
}

impl PortionItem {
    /// Returns its name on a receipt.
    pub(crate) fn full_name(&self) -> String {
        with_modifiers(&self.name, &self.modifiers)
    }
}

/// Returns `all` less one equal member for each of `others`.
pub(crate) fn without<T: Clone + PartialEq>(all: &[T], others: &[T]) -> Vec<T> {
    let mut left = all.to_vec();
    for other in others {
        if let Some(index) = left.iter().position(|own| own == other) {
            left.remove(index);
        }
    }
    left
}

fn with_modifiers(name: &str, modifiers: &[String]) -> String {
    if modifiers.is_empty() { name.to_owned() } else { format!("{name} ({})", modifiers.join(", ")) }
}

impl Portion {
    /// Makes a whole portion without modifiers, even if the dish requires some.
    pub(crate) fn plain(dish: &Dish, option: DiningOption) -> Portion {
        let terms = dish.terms(option);
        let whole_dish = |station| KitchenItem { station, name: dish.name.clone(), details: Vec::new(), course: None };
        let cooked = dish.station.clone().map(whole_dish);
        Portion {
            code: dish.code.clone(),
            name: dish.name.clone(),
            modifiers: Vec::new(),
            price: terms.price,
            is_half: false,
            vat: terms.vat,
            tax_class: terms.tax_class,
            section: dish.section.clone(),
            is_discountable: dish.is_discountable,
            note: String::new(),
            cooked: Vec::from_iter(cooked),
            uses: vec![dish.code.clone()],
            choice: None,
            chosen: Vec::new(),
            parts: Vec::new(),
            is_combo: false,
            traits: dish.traits.clone(),
        }
    }

    /// Returns the course before which the kitchen would have nothing to make.
    pub(crate) fn first_course(&self) -> u8 {
        self.cooked.iter().map(|part| part.course.unwrap_or(1)).min().unwrap_or(1)
    }

    /// It is empty if the guest has named none.
    pub(crate) fn allergy(&self) -> &str {
        self.choice.as_ref().map_or("", |choice| &choice.allergy)
    }

    /// Returns a text such as "Burger (Cheese, No onion)".
    pub fn full_name(&self) -> String {
        with_modifiers(&self.name, &self.modifiers)
    }

    /// Returns the name of the dish in the catalogue.
    pub(crate) fn plain_name(&self) -> &str {
        self.name.strip_suffix(" 1/2").filter(|_| self.is_half).unwrap_or(&self.name)
    }

    /// Returns the dish itself and then its parts. Their prices add up to the portion's.
    pub(crate) fn items(&self) -> Vec<PortionItem> {
        let with_lines = self.chosen.iter().filter(|chosen| chosen.role.is_some()).map(|chosen| &chosen.name);
        let elsewhere: Vec<String> =
            with_lines.chain(self.parts.iter().flat_map(|part| &part.modifiers)).cloned().collect();
        let dish = PortionItem {
            code: self.code.clone(),
            name: self.name.clone(),
            modifiers: without(&self.modifiers, &elsewhere),
            role: if self.is_combo { DishRole::Combo } else { DishRole::Dish },
            price: self.price - self.parts.iter().map(|part| part.price).sum(),
            vat: self.vat,
            tax_class: self.tax_class.clone(),
            section: self.section.clone(),
            is_discountable: self.is_discountable,
            is_prepared: !self.cooked.is_empty(),
            course: None,
            traits: self.traits.clone(),
        };
        std::iter::once(dish).chain(self.parts.iter().cloned()).collect()
    }

    /// Returns the surcharges that are within the price of the dish and of its combo parts.
    pub(crate) fn extras(&self) -> Money {
        let within = self.chosen.iter().filter(|chosen| chosen.role != Some(DishRole::Modifier));
        within.map(|chosen| chosen.price.max(Money::ZERO)).sum()
    }

    /// Returns whether the two are one row of a bill. Notes do not matter there.
    pub(crate) fn is_billed_like(&self, other: &Portion) -> bool {
        self.price == other.price
            && self.code == other.code
            && self.vat == other.vat
            && self.is_half == other.is_half
            && self.is_discountable == other.is_discountable
            && self.tax_class == other.tax_class
            && self.modifiers == other.modifiers
            && self.parts == other.parts
    }
}

impl Menu {
    pub fn portion(&self, dish: &Dish, choice: &DishChoice, option: DiningOption) -> Result<Portion, OrderError> {
        let mut portion =
            Portion { note: choice.note.clone(), choice: Some(choice.clone()), ..Portion::plain(dish, option) };
        if choice.is_half {
            let percent = dish.half_percent.ok_or_else(|| OrderError::NoHalves(dish.name.clone()))?;
            portion.is_half = true;
            portion.price = share_of(portion.price, percent * 100);
            portion.name = format!("{} 1/2", dish.name);
            for cooked in &mut portion.cooked {
                cooked.name.clone_from(&portion.name);
            }
        }

        let mut draft = PortionDraft { menu: self, option, portion, parts: Vec::new(), unplaced: Vec::new() };
        let owner = ModifierOwner { kitchen_item: dish.station.as_ref().map(|_| 0), part: None, loose_item: None };
        draft.add_groups(owner, &dish.groups, &choice.modifiers)?;
        draft.place_the_rest(dish);
        let mut portion = draft.priced(dish);
        for (mark, text) in [(ALLERGY_PREFIX, &choice.allergy), (NOTE_PREFIX, &choice.note)] {
            for cooked in portion.cooked.iter_mut().filter(|_| !text.is_empty()) {
                cooked.details.push(format!("{mark}{text}"));
            }
        }
        Ok(portion)
    }

    /// Returns whether the kitchen makes only parts of the dish, which a guest must choose.
    pub(crate) fn is_made_of_choices(&self, dish: &Dish) -> bool {
        dish.station.is_none() && !self.stations_of_choices(dish).is_empty()
    }

    /// Returns a station for each required group of the dish whose choices are cooked.
    pub(crate) fn stations_of_choices(&self, dish: &Dish) -> Vec<String> {
        let groups = dish.groups.iter().filter_map(|name| self.groups.get(name));
        groups.filter_map(|group| Some(self.first_cooked(group)?.station)).collect()
    }

    /// Returns what a station makes of the first choice of a required group that is cooked at all.
    fn first_cooked(&self, group: &ModifierGroup) -> Option<KitchenItem> {
        group.modifiers.iter().filter(|_| group.least > 0).find_map(|modifier| self.item_apart(modifier, None))
    }

    /// Returns what a station makes of the modifier, unless that is only written under `dish` on its ticket.
    fn item_apart(&self, modifier: &Modifier, dish: Option<&KitchenItem>) -> Option<KitchenItem> {
        let name = modifier.name.clone();
        let on_menu = modifier.item.as_ref().and_then(|code| self.dish(code));
        if let Some(dish) = dish {
            // The kitchen cannot pour the pint that goes with its pie.
            let of_item = on_menu.filter(|item| item.is_station_named).and_then(|item| item.station.clone());
            let station = modifier.station.clone().or(of_item.filter(|station| *station != dish.station))?;
            // Whoever plates a side must know which dish it goes with.
            let details = vec![format!("({})", dish.name)];
            return Some(KitchenItem { station, name, details, course: dish.course });
        }
        // With no dish to be written under, a part must go to its own station, or nobody would make it.
        let station = modifier.station.clone().or_else(|| on_menu?.station.clone())?;
        let item = on_menu.or_else(|| self.parts.get(modifier.item.as_ref()?));
        let course = item.map(|item| item.course).filter(|course| *course > 1);
        Some(KitchenItem { station, name, details: Vec::new(), course })
    }

    /// A new note leaves the price at which the portion was ordered.
    pub(crate) fn changed_portion(
        &self,
        old: &Portion,
        choice: &DishChoice,
        option: DiningOption,
    ) -> Result<Portion, OrderError> {
        let dish = self.dish(&old.code).filter(|dish| dish.code == choice.dish);
        let new = self.portion(dish.ok_or_else(|| OrderError::NotOnMenu(old.name.clone()))?, choice, option)?;
        if new.modifiers == old.modifiers && new.uses == old.uses && new.is_half == old.is_half {
            return Ok(Portion { note: new.note, cooked: new.cooked, choice: new.choice, ..old.clone() });
        }
        Ok(new)
    }
}

/// Its portion has the price of the bare dish until [`PortionDraft::priced`].
struct PortionDraft<'a> {
    menu: &'a Menu,
    option: DiningOption,
    portion: Portion,
    parts: Vec<DraftPart>,
    /// These kitchen items have no station yet.
    unplaced: Vec<usize>,
}

struct DraftPart {
    /// It has the price at which the item is sold alone.
    item: PortionItem,
    /// This is an index into [`Portion::chosen`].
    chosen: usize,
    /// This is an index into [`Portion::cooked`], if it has a row of its own there.
    cooked_apart: Option<usize>,
}

/// Says what a modifier was chosen for, by indexes into the draft's kitchen items and parts.
#[derive(Clone, Copy)]
struct ModifierOwner {
    kitchen_item: Option<usize>,
    part: Option<usize>,
    /// It is the kitchen item of a choice that has no station, and so cannot stand in for that of its own choices.
    loose_item: Option<usize>,
}

impl PortionDraft<'_> {
    fn add_groups(
        &mut self,
        owner: ModifierOwner,
        groups: &[String],
        chosen: &[ChosenModifier],
    ) -> Result<(), OrderError> {
        if let Some(unknown) = chosen.iter().find(|choice| !groups.contains(&choice.group)) {
            return Err(OrderError::NotOnMenu(unknown.name.clone()));
        }
        for group in groups.iter().filter_map(|name| self.menu.groups.get(name)) {
            let mut indexes = Vec::new();
            for choice in chosen.iter().filter(|choice| choice.group == group.name) {
                let modifier = group.modifiers.iter().find(|modifier| modifier.name == choice.name);
                let modifier = modifier.ok_or_else(|| OrderError::NotOnMenu(choice.name.clone()))?;
                if indexes.len() == group.most as usize || self.portion.chosen.len() == CHOSEN_MAX {
                    return Err(OrderError::TooManyChosen(group.name.clone(), group.most));
                }
                indexes.push(self.portion.chosen.len());
                let nested_owner = self.add_modifier(owner, group, modifier);
                self.add_groups(nested_owner, &modifier.groups, &choice.nested)?;
            }
            if indexes.len() < group.least as usize {
                return Err(OrderError::TooFewChosen(group.name.clone(), group.least));
            }

            // The cheapest modifiers are the free ones. One that lowers the price still does.
            indexes.retain(|index| !self.portion.chosen[*index].price.is_negative());
            indexes.sort_by_key(|index| self.portion.chosen[*index].price);
            for index in indexes.into_iter().take(group.free as usize) {
                self.portion.chosen[index].price = Money::ZERO;
            }
        }
        Ok(())
    }

    /// Returns the owner of the modifiers that are nested in this one.
    fn add_modifier(&mut self, owner: ModifierOwner, group: &ModifierGroup, modifier: &Modifier) -> ModifierOwner {
        let ModifierOwner { kitchen_item: parent, mut part, .. } = owner;
        let portion = &mut self.portion;
        let name = &modifier.name;
        let on_menu = modifier.item.as_ref().and_then(|code| self.menu.dish(code));
        let mut kitchen_item = parent;
        if let Some(apart) = self.menu.item_apart(modifier, parent.map(|parent| &portion.cooked[parent])) {
            kitchen_item = Some(portion.cooked.len());
            portion.cooked.push(apart);
        } else if let Some(parent) = parent {
            portion.cooked[parent].details.push(name.clone());
        }

        let is_cooked_apart = kitchen_item != parent;
        let is_included = group.least > 0 && (is_cooked_apart || on_menu.is_some());
        let role = if is_included { DishRole::ComboPart } else { DishRole::Modifier };
        let item = on_menu.or_else(|| self.menu.parts.get(modifier.item.as_ref()?));
        if let Some(item) = item {
            let terms = item.terms(self.option);
            let item = PortionItem {
                code: item.code.clone(),
                name: item.name.clone(),
                modifiers: Vec::new(),
                role,
                price: terms.price,
                vat: terms.vat,
                tax_class: terms.tax_class,
                section: item.section.clone(),
                is_discountable: item.is_discountable && portion.is_discountable,
                is_prepared: kitchen_item.is_some(),
                course: kitchen_item.and_then(|index| portion.cooked[index].course),
                traits: item.traits.clone(),
            };
            part = Some(self.parts.len());
            self.parts.push(DraftPart {
                item,
                chosen: portion.chosen.len(),
                cooked_apart: kitchen_item.filter(|_| is_cooked_apart),
            });
        } else if let Some(part) = part {
            let item = &mut self.parts[part].item;
            item.modifiers.push(name.clone());
            item.price = (item.price + modifier.price).max(Money::ZERO);
        }
        portion.chosen.push(PricedModifier {
            group: group.name.clone(),
            name: name.clone(),
            price: modifier.price,
            role: item.map(|_| role),
        });
        portion.modifiers.push(name.clone());
        portion.uses.extend(modifier.item.clone());

        // What belongs to a part that nobody prepares, such as ice to a bottle, is left to the waiter too.
        let is_loose = kitchen_item.is_none() && on_menu.is_none() && owner.part.is_none();
        let loose_item = if is_loose { Some(self.add_loose(owner, group, name)) } else { None };
        ModifierOwner { kitchen_item, part, loose_item }
    }

    /// Writes down a choice of a combo that names neither a station nor a dish. Returns its kitchen item.
    fn add_loose(&mut self, owner: ModifierOwner, group: &ModifierGroup, name: &str) -> usize {
        let cooked = &mut self.portion.cooked;
        if let Some(parent) = owner.loose_item {
            cooked[parent].details.push(name.to_owned());
            return parent;
        }
        let index = cooked.len();
        let mut row = KitchenItem {
            station: String::new(),
            name: name.to_owned(),
            details: vec![format!("({})", self.portion.name)],
            course: None,
        };
        match self.menu.first_cooked(group) {
            Some(KitchenItem { station, course, .. }) => row = KitchenItem { station, course, ..row },
            None => self.unplaced.push(index),
        }
        cooked.push(row);
        index
    }

    /// Sends what has no station along with the dearest part. If nothing at all is cooked, the dish needs no ticket.
    fn place_the_rest(&mut self, dish: &Dish) {
        let cooked = &mut self.portion.cooked;
        let is_placed = |index: &usize| !self.unplaced.contains(index);
        let priced = self.parts.iter().filter_map(|part| Some((part.item.price, part.cooked_apart.filter(is_placed)?)));
        let dearest = priced.max().map(|(_, index)| index);
        let Some(host) = dearest.or_else(|| (0..cooked.len()).find(is_placed)) else {
            cooked.clear();
            return;
        };
        let KitchenItem { station, course, .. } = cooked[host].clone();
        for index in &self.unplaced {
            cooked[*index].station.clone_from(&station);
            cooked[*index].course = course;
        }
        if let Some(station) = dish.station_in_doubt.clone() {
            cooked.push(KitchenItem { station, name: self.portion.name.clone(), details: Vec::new(), course });
        }
    }

    /// A modifier bears its surcharge. The rest is shared between the dish and its combo parts by the prices at which
    /// they are sold alone, so that beer in a meal is taxed as beer.
    fn priced(self, dish: &Dish) -> Portion {
        let PortionDraft { mut portion, parts, .. } = self;
        let (mut included, mut modifiers): (Vec<_>, Vec<_>) =
            parts.into_iter().partition(|part| part.item.role == DishRole::ComboPart);
        for part in &mut modifiers {
            part.item.price = portion.chosen[part.chosen].price.max(Money::ZERO);
        }
        let of_modifiers: Money = modifiers.iter().map(|part| part.item.price).sum();
        let surcharges: Money = portion.chosen.iter().map(|chosen| chosen.price).sum();
        let shared = (portion.price + surcharges - of_modifiers).max(Money::ZERO);

        portion.is_combo = dish.station.is_none() && included.iter().any(|part| part.cooked_apart.is_some());
        let mut weights = vec![if portion.is_combo { Money::ZERO } else { portion.price }];
        for DraftPart { item, .. } in &included {
            // A steak keeps its whole price beside chips that are taxed like it.
            let is_taxed_alike = item.vat == portion.vat && item.tax_class == portion.tax_class;
            weights.push(if is_taxed_alike && !portion.is_combo { Money::ZERO } else { item.price });
        }
        for (part, share) in included.iter_mut().zip(spread(shared, &weights).into_iter().skip(1)) {
            part.item.price = share;
        }
        portion.price = shared + of_modifiers;
        portion.parts = included.into_iter().chain(modifiers).map(|part| part.item).collect();
        portion
    }
}
