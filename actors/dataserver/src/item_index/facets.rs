//! The products, brands and tags of the index. The variants of a product share one list of them.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;

use domain::item::Item;
use domain::item::variant::ItemFacet;
use domain::search::{SearchText, in_alphabet_order, sort_key};
use indexmap::IndexMap;

/// It is the place of a list in [`FacetIndex::lists`].
pub(super) type FacetListId = u32;

struct FacetList {
    facets: Arc<[ItemFacet]>,
    items: usize,
}

struct ProductEntry {
    name: Box<str>,
    /// It has the folded name, and then the folded code.
    text: Box<str>,
    variants: usize,
}

/// A product, a brand or a tag, with the number of its items.
pub struct FacetCount {
    pub facet: ItemFacet,
    pub name: String,
    pub items: usize,
}

pub struct ProductMatches {
    pub products: Vec<FacetCount>,
    pub total: usize,
}

#[derive(Default)]
pub(super) struct FacetIndex {
    lists: Vec<FacetList>,
    ids: HashMap<Arc<[ItemFacet]>, FacetListId>,
    /// No item has these lists any more, so their places can be taken.
    unused: Vec<FacetListId>,
    products: IndexMap<Box<str>, ProductEntry>,
    /// It counts the items of each brand and tag.
    labels: BTreeMap<ItemFacet, usize>,
}

impl FacetIndex {
    /// Returns `None` for an item without facets.
    pub(super) fn add(&mut self, item: &Item) -> Option<FacetListId> {
        let facets = Some(item.facets()).filter(|facets| !facets.is_empty())?;
        for facet in &facets {
            match facet {
                ItemFacet::Product(code) => self.add_variant(code, item.product_name()),
                label => *self.labels.entry(label.clone()).or_default() += 1,
            }
        }
        let id = self.ids.get(facets.as_slice()).copied().unwrap_or_else(|| self.new_list(facets.into()));
        self.lists[id as usize].items += 1;
        Some(id)
    }

    fn add_variant(&mut self, code: &str, name: &str) {
        let known = self.products.get_mut(code);
        let variants = known.as_ref().map_or(0, |product| product.variants) + 1;
        if let Some(product) = known.filter(|product| *product.name == *name) {
            product.variants = variants;
        } else {
            let text = format!("{}\n{}", sort_key(name), sort_key(code)).into();
            self.products.insert(code.into(), ProductEntry { name: name.into(), text, variants });
        }
    }

    fn new_list(&mut self, facets: Arc<[ItemFacet]>) -> FacetListId {
        let list = FacetList { facets: facets.clone(), items: 0 };
        let id = self.unused.pop().unwrap_or(self.lists.len() as FacetListId);
        match self.lists.get_mut(id as usize) {
            Some(unused) => *unused = list,
            None => self.lists.push(list),
        }
        self.ids.insert(facets, id);
        id
    }

    pub(super) fn remove(&mut self, id: FacetListId) {
        let list = &mut self.lists[id as usize];
        for facet in list.facets.iter() {
            let left = match facet {
                ItemFacet::Product(code) => self.products.get_mut(code.as_str()).map(|product| &mut product.variants),
                label => self.labels.get_mut(label),
            };
            let Some(left) = left else { continue };
            *left -= 1;
            match facet {
                _ if *left > 0 => (),
                ItemFacet::Product(code) => drop(self.products.swap_remove(code.as_str())),
                label => drop(self.labels.remove(label)),
            }
        }
        list.items -= 1;
        if list.items == 0 {
            self.ids.remove(&list.facets);
            self.unused.push(id);
        }
    }

    pub(super) fn list(&self, id: Option<FacetListId>) -> &[ItemFacet] {
        id.map_or(&[], |id| &self.lists[id as usize].facets)
    }

    /// Tells for each list, by its id, whether it passes the test.
    pub(super) fn tested(&self, test: impl Fn(&[ItemFacet]) -> bool) -> Vec<bool> {
        self.lists.iter().map(|list| test(&list.facets)).collect()
    }

    /// Lists the brands, and then the tags.
    pub(super) fn labels(&self) -> Vec<FacetCount> {
        let count = |(facet, items): (&ItemFacet, &usize)| FacetCount {
            facet: facet.clone(),
            name: facet.text().to_owned(),
            items: *items,
        };
        self.labels.iter().map(count).collect()
    }

    /// Finds products by words of their name or code. `rows` count from 0, in the order of the names.
    pub(super) fn products(&self, text: &SearchText, rows: Range<usize>) -> ProductMatches {
        let words = Vec::from_iter(text.words().iter().map(|word| in_alphabet_order(word)));
        let has_words = |product: &ProductEntry| words.iter().all(|word| product.text.contains(word.as_str()));
        let mut found = Vec::from_iter(self.products.iter().filter(|(_, product)| has_words(product)));
        let total = found.len();
        if rows.end < total {
            found.select_nth_unstable_by_key(rows.end, |(_, product)| &product.text);
            found.truncate(rows.end);
        }
        found.sort_unstable_by_key(|(_, product)| &product.text);
        let products = found.into_iter().skip(rows.start).map(|(code, product)| FacetCount {
            facet: ItemFacet::Product(code.to_string()),
            name: product.name.to_string(),
            items: product.variants,
        });
        ProductMatches { products: products.collect(), total }
    }
}
