//! The part of the head office's catalogue that a page or an import of the menu needs.

use std::collections::{BTreeMap, BTreeSet};

use db::Executor;
use domain::item::Item;
use domain::text::name_form;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use link::datasets::read;
use messages::v1::catalogue::ITEMS;
use restaurant::menu::DISHES_MAX;
use restaurant::setup::{ALL_ITEMS, is_same_name};
use sea_orm::DbErr;

const ITEMS_MAX: usize = 2 * DISHES_MAX;
const GROUPS_MAX: usize = 2_000;

#[derive(Default)]
pub(crate) struct MenuCatalogue {
    /// The key is the code.
    pub(crate) items: BTreeMap<String, Item>,
    /// These are the groups of all items.
    pub(crate) groups: BTreeSet<String>,
}

impl MenuCatalogue {
    pub(crate) async fn read(db: &dyn Executor, is_wanted: impl Fn(&Item) -> bool) -> Result<MenuCatalogue, DbErr> {
        let mut catalogue = MenuCatalogue::default();
        read::scan(db, ITEMS, |code, item: Item| {
            if catalogue.groups.len() < GROUPS_MAX {
                catalogue.groups.extend(item.group.clone());
            }
            if catalogue.items.len() < ITEMS_MAX && is_wanted(&item) {
                catalogue.items.insert(code, item);
            }
        })
        .await?;
        Ok(catalogue)
    }

    /// Reads the items whose code or name is among `typed`.
    pub(crate) async fn named(
        db: &dyn Executor,
        typed: impl IntoIterator<Item = &str>,
    ) -> Result<MenuCatalogue, DbErr> {
        let typed = BTreeSet::from_iter(typed.into_iter().map(name_form));
        MenuCatalogue::read(db, |item| {
            typed.contains(&name_form(&item.code.0)) || typed.contains(&name_form(&item.name))
        })
        .await
    }

    /// Returns the code of the one item that has this code or name.
    pub(crate) fn code(&self, typed: &str) -> Result<String, ValidationError> {
        if self.items.contains_key(typed) {
            return Ok(typed.to_owned());
        }
        let mut found =
            self.items.values().filter(|item| is_same_name(&item.code.0, typed) || is_same_name(&item.name, typed));
        let item = found.next().ok_or_else(|| validation_error!("", "bad-menu-item", code = typed))?;
        require!(found.next().is_none(), "", "bad-menu-ambiguous", name = typed);
        Ok(item.code.0.clone())
    }

    /// Returns what an entry calls the item or the group that was typed.
    pub(crate) fn what(&self, typed: &str) -> Result<String, ValidationError> {
        if typed == ALL_ITEMS || self.items.contains_key(typed) {
            return Ok(typed.to_owned());
        }
        self.groups.iter().find(|group| is_same_name(group, typed)).cloned().map_or_else(|| self.code(typed), Ok)
    }
}
