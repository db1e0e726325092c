//! The rows of the dataset `menus`, and the menu that they make for one store.

use std::collections::{BTreeMap, BTreeSet};

use db::Executor;
use domain::money::Money;
use domain::require;
use domain::validation::ValidationError;
use link::datasets::{encoded, read};
use messages::codec::from_body;
use messages::v1::catalogue::MENUS;
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::setup::{MenuContent, MenuEntry, ModifierGroup, NONE, ROWS_MAX, entry_mut};

pub const CHAIN_KEY: &str = "chain";
const STORE_PREFIX: &str = "store/";

pub fn store_key(store: &str) -> String {
    format!("{STORE_PREFIX}{store}")
}

/// Returns the default if there is no such row.
pub async fn read_row<T: DeserializeOwned + Default>(db: &dyn Executor, key: &str) -> Result<T, DbErr> {
    Ok(read::by_keys(db, MENUS, [key]).await?.into_values().next().unwrap_or_default())
}

/// Says how one store's menu differs from the chain's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MenuOverrides {
    /// What an entry leaves out is as in the chain's entry for the same item or group.
    pub entries: Vec<MenuEntry>,
    pub modifiers: Vec<ModifierOverride>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct ModifierOverride {
    pub group: String,
    pub name: String,
    pub price: Option<Money>,
    /// The store does not offer it.
    #[serde(default)]
    pub is_off: bool,
}

impl MenuOverrides {
    pub fn modifier(&self, group: &str, name: &str) -> Option<&ModifierOverride> {
        self.modifiers.iter().find(|own| own.group == group && own.name == name)
    }

    /// A group of which the store offers nothing is not asked for there.
    pub fn applied_to(&self, chain: &MenuContent) -> MenuContent {
        let mut content = chain.clone();
        for own in &self.entries {
            let entry = entry_mut(&mut content.entries, &own.what);
            *entry = own.or(entry);
        }
        for group in &mut content.groups {
            group.modifiers.retain_mut(|modifier| {
                let Some(own) = self.modifier(&group.name, &modifier.name) else { return true };
                modifier.price = own.price.unwrap_or(modifier.price);
                !own.is_off
            });
        }
        content.groups.retain(|group| !group.modifiers.is_empty());

        let offered = group_names(&content);
        for entry in &mut content.entries {
            // An empty list would bring in the modifiers of the dish's group instead.
            if !entry.groups.is_empty() && !entry.groups.iter().any(|name| offered.contains(name)) {
                entry.groups = vec![NONE.to_owned()];
            }
        }
        content.group_lists().for_each(|list| list.retain(|name| offered.contains(name)));
        content
    }

    pub fn check(&self, chain: &MenuContent) -> Result<(), ValidationError> {
        require!(self.entries.len().max(self.modifiers.len()) <= ROWS_MAX, "", "bad-many-rows", max = ROWS_MAX);
        MenuContent { entries: self.entries.clone(), groups: chain.groups.clone() }.check()?;
        for own in &self.modifiers {
            require!(own.is_in(chain), "", "bad-no-modifier", name = own.name, group = own.group);
        }
        self.applied_to(chain).check()
    }

    /// Forgets the groups and modifiers that the chain no longer has.
    pub fn prune(&mut self, chain: &MenuContent) {
        let known = group_names(chain);
        self.modifiers.retain(|own| own.is_in(chain));
        for entry in &mut self.entries {
            entry.groups.retain(|name| known.contains(name));
        }
    }
}

impl ModifierOverride {
    fn is_in(&self, chain: &MenuContent) -> bool {
        chain.groups.iter().any(|group| group.name == self.group && has_modifier(group, &self.name))
    }
}

fn has_modifier(group: &ModifierGroup, name: &str) -> bool {
    group.modifiers.iter().any(|modifier| modifier.name == name)
}

/// Returns all that a list of groups may have.
fn group_names(content: &MenuContent) -> BTreeSet<String> {
    content.groups.iter().map(|group| group.name.clone()).chain([NONE.to_owned()]).collect()
}

/// The head office has this row for each restaurant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StoreMenuRow {
    pub overrides: MenuOverrides,
    /// The version of the store's own menu, as it has last offered it.
    pub own_version: Option<Uuid>,
    /// This version gives way to the chain's menu. A later one does not, so no edit at the store is dropped unseen.
    pub replaced_version: Option<Uuid>,
}

impl StoreMenuRow {
    pub fn has_own_menu(&self) -> bool {
        self.own_version.is_some() && self.own_version != self.replaced_version
    }
}

/// Holds the whole dataset.
#[derive(Clone, Debug, Default)]
pub struct ChainMenus {
    pub chain: MenuContent,
    pub stores: BTreeMap<String, StoreMenuRow>,
}

impl ChainMenus {
    pub async fn read(db: &dyn Executor) -> Result<ChainMenus, DbErr> {
        let mut menus = ChainMenus::default();
        for row in encoded::all(db, MENUS).await? {
            let unreadable = |error| DbErr::Custom(format!("the menu \"{}\" cannot be read: {error}", row.key));
            if let Some(store) = row.key.strip_prefix(STORE_PREFIX) {
                menus.stores.insert(store.to_owned(), from_body(&row.body).map_err(unreadable)?);
            } else if row.key == CHAIN_KEY {
                menus.chain = from_body(&row.body).map_err(unreadable)?;
            }
        }
        Ok(menus)
    }

    pub fn store_mut(&mut self, store: &str) -> &mut StoreMenuRow {
        self.stores.entry(store.to_owned()).or_default()
    }

    /// Returns a store's overrides, or without one the chain's entries.
    pub fn entries_mut(&mut self, store: Option<&str>) -> &mut Vec<MenuEntry> {
        match store {
            Some(store) => &mut self.store_mut(store).overrides.entries,
            None => &mut self.chain.entries,
        }
    }

    /// Replaces the group that was called `old_name`, or adds one. Dishes and overrides follow new names.
    pub fn put_group(&mut self, old_name: &str, group: &ModifierGroup) {
        let Some(stored) = self.chain.groups.iter_mut().find(|stored| stored.name == old_name) else {
            self.chain.groups.push(group.clone());
            return;
        };
        let old = std::mem::replace(stored, group.clone());

        let of_stores =
            self.stores.values_mut().flat_map(|store| &mut store.overrides.entries).map(|entry| &mut entry.groups);
        for name in self.chain.group_lists().chain(of_stores).flatten().filter(|name| *name == old_name) {
            name.clone_from(&group.name);
        }

        // A modifier is renamed if a new name stands in the row of one that is gone.
        let rows = old.modifiers.iter().zip(&group.modifiers).map(|(before, after)| (&before.name, &after.name));
        let renamed = BTreeMap::from_iter(
            rows.filter(|(before, after)| !has_modifier(group, before) && !has_modifier(&old, after)),
        );
        let overrides = self.stores.values_mut().flat_map(|store| &mut store.overrides.modifiers);
        for own in overrides.filter(|own| own.group == old_name) {
            own.group.clone_from(&group.name);
            if let Some(name) = renamed.get(&own.name) {
                own.name.clone_from(name);
            }
        }
    }

    pub fn remove_group(&mut self, name: &str) {
        self.chain.groups.retain(|group| group.name != name);
        self.chain.group_lists().for_each(|list| list.retain(|listed| listed != name));
    }
}
