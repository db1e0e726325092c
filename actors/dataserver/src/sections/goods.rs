//! Finds the items and the groups that the tills' settings name.

use db::Executor;
use domain::ids::ItemCode;
use domain::item::merge::{GoodsChange, ItemMerge, MergeKind, ProductRecode};
use domain::validation::ValidationError;
use indexmap::IndexSet;
use link::datasets::encoded;
use messages::v1::scales::Scales;
use messages::v1::settings::{Loyalty, QuickKeys, TILL_SETTINGS};
use sea_orm::DbErr;
use serde_json::Value;
use web::contributions::ChangingGoods;

use super::{SectionKind, kind};

const KINDS: [SectionKind; 3] = [kind::<QuickKeys>(), kind::<Loyalty>(), kind::<Scales>()];
const ITEM_FIELDS: [&str; 3] = ["item", "items", "except_items"];
/// These hold codes, or rows with an `item`.
const ITEM_LISTS: [&str; 4] = ["items", "except_items", "keys", "numbers"];
const GROUP_FIELDS: [&str; 2] = ["groups", "except_groups"];

/// It is a section that may name goods, of the chain or of one store.
pub(crate) struct GoodsSection {
    pub(crate) name: &'static str,
    /// It is empty for the chain.
    pub(crate) store: String,
    key: String,
    kind: SectionKind,
    json: Value,
}

/// Collects the fields with these names, at any depth.
fn fields_named<'a>(value: &'a mut Value, names: &[&str], found: &mut Vec<&'a mut Value>) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| fields_named(value, names, found)),
        Value::Object(fields) => {
            for (name, value) in fields {
                if names.contains(&name.as_str()) { found.push(value) } else { fields_named(value, names, found) }
            }
        }
        _ => {}
    }
}

impl GoodsSection {
    pub(crate) async fn read_all(db: &dyn Executor) -> Result<Vec<GoodsSection>, DbErr> {
        let mut sections = Vec::new();
        for row in encoded::all(db, TILL_SETTINGS).await? {
            let (name, store) = row.key.split_once('/').unwrap_or((&row.key, ""));
            let Some(kind) = KINDS.into_iter().find(|kind| kind.name == name) else { continue };
            let json = kind.json(&row.body).map_err(|error| DbErr::Custom(format!("{}: {error}", row.key)))?;
            sections.push(GoodsSection { name: kind.name, store: store.to_owned(), key: row.key, kind, json });
        }
        Ok(sections)
    }

    fn texts(&self, fields: &[&str]) -> Vec<String> {
        let mut json = self.json.clone();
        let mut found = Vec::new();
        fields_named(&mut json, fields, &mut found);
        let values =
            found.iter().flat_map(|field| field.as_array().map_or(std::slice::from_ref(*field), Vec::as_slice));
        values.filter_map(Value::as_str).map(str::to_owned).collect()
    }

    pub(crate) fn names(&self, goods: &ChangingGoods) -> bool {
        self.texts(&ITEM_FIELDS).iter().any(|code| goods.items.contains_key(code))
            || self.texts(&GROUP_FIELDS).iter().any(|group| goods.touches_group(group))
    }

    /// Returns the section's new row, unless it stays as it is.
    pub(crate) fn following(self, change: &GoodsChange) -> Result<Option<(String, Vec<u8>)>, ValidationError> {
        let mut json = self.json.clone();
        let mut lists = Vec::new();
        match change {
            GoodsChange::Group(rename) => {
                fields_named(&mut json, &GROUP_FIELDS, &mut lists);
                for list in lists {
                    let mut groups: Vec<String> = serde_json::from_value(list.take()).unwrap_or_default();
                    // Tills of an earlier release compare names exactly, so each gets the items' spelling.
                    groups.iter_mut().for_each(|group| rename.follow(group));
                    *list = Value::from_iter(IndexSet::<String>::from_iter(groups));
                }
            }
            // A quick key may name a product in place of an item.
            GoodsChange::Product(ProductRecode { product, code }) => {
                let from = ItemCode(product.clone());
                let merge = ItemMerge { from, into: ItemCode(code.clone()), kind: MergeKind::NewCode };
                return if self.name == KINDS[0].name { self.following(&GoodsChange::Item(merge)) } else { Ok(None) };
            }
            GoodsChange::Item(merge) => {
                fields_named(&mut json, &ITEM_LISTS, &mut lists);
                for rows in lists.into_iter().filter_map(Value::as_array_mut) {
                    merge.follow_rows(rows, |row| match if row.is_object() { row.get_mut("item")? } else { row } {
                        Value::String(code) => Some(code),
                        _ => None,
                    });
                }
            }
        }
        if json == self.json {
            return Ok(None);
        }
        Ok(Some((self.key, self.kind.body(&json.to_string())?)))
    }
}
