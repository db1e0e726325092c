//! Finds goods by a few letters or digits. The variants of a product are listed as one, unless the text tells them apart.

use std::collections::HashMap;

use domain::ids::ItemCode;
use domain::search::SearchText;
use messages::v1::catalogue::Item;
use sea_orm::DbErr;

use super::rows::{self, indexed_words, typed_words};
use super::{Catalogue, LookupResult};

/// Returns the code of the item's product if `text` says nothing of the variant itself.
fn product_meant<'a>(item: &'a Item, text: &str) -> Option<&'a str> {
    let product = item.variant_of.as_deref()?;
    let name = indexed_words(item.base_name.as_deref().unwrap_or_default());
    let is_in_name = |typed: &str| name.iter().any(|word| word.starts_with(typed));
    (product.starts_with(text) || typed_words(&SearchText::new(text)).all(is_in_name)).then_some(product)
}

impl Catalogue {
    /// Finds items first by a whole code, then by its beginning, then by name. A product comes as an item that has its
    /// code, its name and the lowest price of its variants; looking that code up asks for the variant.
    pub async fn search(&self, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
        let text = text.trim();
        if text.is_empty() {
            return Ok(Vec::new());
        }
        let mut candidates = rows::items_by_code(self.reader(), text, limit).await?;
        candidates.extend(rows::items_by_name(self.reader(), text).await?);

        let mut found = self.matching_items(text, text).await?;
        let mut is_listed_whole = HashMap::<String, bool>::new();
        for item in candidates {
            if found.len() >= limit {
                break;
            }
            if let Some(product) = product_meant(&item, text) {
                if !is_listed_whole.contains_key(product) {
                    let entry = self.product_entry(product).await?;
                    is_listed_whole.insert(product.to_owned(), entry.is_some());
                    found.extend(entry);
                }
                if is_listed_whole[product] {
                    continue;
                }
            }
            if found.iter().all(|known| known.code != item.code) {
                found.extend(self.repriced(vec![item]).await?);
            }
        }
        found.truncate(limit);
        Ok(found)
    }

    /// Returns `None` if the product has only one variant, or if its code would sell another item.
    pub(super) async fn product_entry(&self, product: &str) -> Result<Option<Item>, DbErr> {
        let LookupResult::Several(all) = self.find(product).await? else { return Ok(None) };
        let variants = Vec::from_iter(all.iter().filter_map(LookupResult::item));
        if variants.iter().any(|item| item.variant_of.as_deref() != Some(product)) {
            return Ok(None);
        }
        Ok(variants.into_iter().min_by_key(|item| item.price).map(|cheapest| Item {
            code: ItemCode(product.to_owned()),
            name: format!("{} …", cheapest.product_name()),
            ..cheapest.clone()
        }))
    }
}
