//! The set-up that a store's administrator enters, and its validation. Names and prices of dishes are not here:
//! they come from the catalogue.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::ItemCode;
use domain::money::Money;
use domain::require;
use domain::tax::TaxClassId;
use domain::validation::{ValidationError, is_plain};
use domain::vat::VatRate;
use serde::{Deserialize, Serialize};

const ROWS_MAX: usize = 500;
pub const TABLES_MAX: usize = 500;
const NAME_CHARS_MAX: usize = 60;
/// A name of this length fits a tile of the till's screen.
const TABLE_CHARS_MAX: usize = 10;
pub const COURSE_MAX: u8 = 9;
/// A dish takes at most this many modifiers from one group.
const CHOICES_MAX: u32 = 20;
/// This depth allows a combo, a dish in it, and that dish's sauce.
const DEPTH_MAX: usize = 3;
const PRICE_MAX: Money = Money::from_minor(100_000_000);
const SERVICE_HUNDREDTHS_MAX: u32 = 3_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RestaurantSetup {
    pub entries: Vec<MenuEntry>,
    pub groups: Vec<ModifierGroup>,
    pub rooms: Vec<Room>,
    pub service: Option<ServiceCharge>,
    /// With a class, tills tax the service charge by it and not by its rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_tax_class: Option<TaxClassId>,
}

/// The entry for every item that has no other.
pub const ALL_ITEMS: &str = "*";

/// Puts an item, or all items of a catalogue group, on the menu.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MenuEntry {
    /// An item's code, the name of a group, or [`ALL_ITEMS`]. The narrowest entry wins.
    pub what: String,
    /// Without a station nobody prepares it, like a bottle of water, or a combo apart from its dishes.
    pub station: Option<String>,
    /// The default is the first course.
    pub course: Option<u8>,
    /// Half a portion costs this many per cent of a whole one. Without it there are no halves.
    pub half_percent: Option<u32>,
    /// The names of its groups of modifiers.
    pub groups: Vec<String>,
}

/// Modifiers to choose from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ModifierGroup {
    pub name: String,
    pub least: u32,
    pub most: u32,
    /// This many modifiers are free of charge, the cheapest first.
    pub free: u32,
    pub modifiers: Vec<Modifier>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Modifier {
    pub name: String,
    /// It is added to the price of the dish.
    pub price: Money,
    /// It is set if the modifier is prepared apart from the dish.
    pub station: Option<String>,
    /// The item that it uses up on the stop list.
    pub item: Option<ItemCode>,
    /// These groups are asked for once the modifier is chosen.
    pub groups: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Room {
    pub name: String,
    pub tables: Vec<String>,
    /// The places of its tables, by their names. A table may have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub plan: BTreeMap<String, TablePlace>,
}

/// The unit is a cell of the room's grid, which is 48 wide and 32 high.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TablePlace {
    pub x: u8,
    pub y: u8,
    pub width: u8,
    pub height: u8,
    pub is_round: bool,
    pub seats: u8,
}

/// The service charge that orders at tables begin with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceCharge {
    /// The unit is a hundredth of a per cent.
    pub hundredths: u32,
    pub vat: VatRate,
    /// It is charged on regular prices, whatever promotions and discounts take off. A free dish bears none.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_before_discounts: bool,
}

fn check_name(name: &str, chars_max: usize) -> Result<(), ValidationError> {
    require!(is_plain(name, chars_max), "", "bad-name", name = name, max = chars_max);
    Ok(())
}

fn check_unique<'a>(names: impl Iterator<Item = &'a String>, chars_max: usize) -> Result<(), ValidationError> {
    let mut seen = BTreeSet::new();
    for name in names {
        check_name(name, chars_max)?;
        require!(seen.insert(name.to_lowercase()), "", "bad-twice", name = name);
    }
    Ok(())
}

impl RestaurantSetup {
    pub fn check(&self) -> Result<(), ValidationError> {
        let modifiers = self.groups.iter().flat_map(|group| &group.modifiers);
        let tables = self.rooms.iter().flat_map(|room| &room.tables);
        let rows = [self.entries.len(), self.groups.len(), modifiers.count(), self.rooms.len()];
        require!(rows.iter().all(|rows| *rows <= ROWS_MAX), "", "bad-many-rows", max = ROWS_MAX);
        require!(tables.clone().count() <= TABLES_MAX, "", "bad-many-tables", max = TABLES_MAX);

        check_unique(tables, TABLE_CHARS_MAX)?;
        check_unique(self.rooms.iter().map(|room| &room.name), NAME_CHARS_MAX)?;
        check_unique(self.entries.iter().map(|entry| &entry.what), domain::item::GROUP_CHARS_MAX)?;
        check_unique(self.groups.iter().map(|group| &group.name), NAME_CHARS_MAX)?;

        for MenuEntry { what, station, course, half_percent, groups } in &self.entries {
            self.check_station_and_groups(station.as_deref(), groups)?;
            require!(course.is_none_or(|course| (1..=COURSE_MAX).contains(&course)), "", "bad-course", name = what);
            require!(half_percent.is_none_or(|percent| (1..=100).contains(&percent)), "", "bad-half", name = what);
        }
        for group in &self.groups {
            self.check_group(group)?;
        }

        let fits = self.service.is_none_or(|service| (1..=SERVICE_HUNDREDTHS_MAX).contains(&service.hundredths));
        require!(fits, "", "bad-service", max = SERVICE_HUNDREDTHS_MAX / 100);
        self.check_depth()
    }

    fn check_station_and_groups(&self, station: Option<&str>, groups: &[String]) -> Result<(), ValidationError> {
        if let Some(station) = station {
            check_name(station, NAME_CHARS_MAX)?;
        }
        for name in groups {
            require!(self.groups.iter().any(|group| group.name == *name), "", "bad-no-group", name = name);
        }
        check_unique(groups.iter(), NAME_CHARS_MAX)
    }

    fn check_group(&self, group: &ModifierGroup) -> Result<(), ValidationError> {
        let ModifierGroup { name, least, most, free, modifiers } = group;
        let fits = (1..=CHOICES_MAX).contains(most) && least <= most && free <= most;
        require!(fits, "", "bad-choices", name = name, max = CHOICES_MAX);
        require!(!modifiers.is_empty(), "", "bad-empty-group", name = name);
        // Dishes list their groups with commas between them.
        require!(!name.contains(','), "", "bad-comma", name = name);

        check_unique(modifiers.iter().map(|modifier| &modifier.name), NAME_CHARS_MAX)?;
        for Modifier { name, price, station, item, groups } in modifiers {
            require!((Money::ZERO..=PRICE_MAX).contains(price), "", "bad-price", name = name);
            if let Some(item) = item {
                check_name(&item.0, domain::item::CODE_CHARS_MAX)?;
            }
            self.check_station_and_groups(station.as_deref(), groups)?;
        }
        Ok(())
    }

    /// Also refuses a group that contains itself.
    fn check_depth(&self) -> Result<(), ValidationError> {
        let mut level: BTreeSet<&String> = self.groups.iter().map(|group| &group.name).collect();
        for _ in 0..DEPTH_MAX {
            let reached = self.groups.iter().filter(|group| level.contains(&group.name));
            level = reached.flat_map(|group| &group.modifiers).flat_map(|modifier| &modifier.groups).collect();
        }
        match level.first() {
            Some(name) => Err(domain::validation_error!("", "bad-depth", name = name, max = DEPTH_MAX)),
            None => Ok(()),
        }
    }
}
