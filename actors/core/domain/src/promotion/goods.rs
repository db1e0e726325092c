//! Which goods a promotion is for.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::BasketLine;
use crate::item::variant::ItemFacet;
use crate::item::{CODE_CHARS_MAX, GROUP_CHARS_MAX};
use crate::validation::{ValidationError, check_count, check_text};

/// A supplier's whole range fits, and so does the promotion in a dataset row.
const ITEMS_MAX: usize = 5_000;
const GROUPS_MAX: usize = 100;
/// Each is compared with every line of a receipt.
const FACETS_MAX: usize = 500;

/// Without items, groups and facets: all goods. A group includes those below it, as "Dairy" does "Dairy/Cheese".
/// The case of a group's name does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline)]
pub struct PromotionGoods {
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub items: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub groups: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub except_items: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub except_groups: BTreeSet<String>,
    /// Products, brands and tags. A till of an earlier release leaves out a promotion that names one.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub facets: BTreeSet<ItemFacet>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub except_facets: BTreeSet<ItemFacet>,
}

impl PromotionGoods {
    pub fn is_everything(&self) -> bool {
        self.items.is_empty() && self.groups.is_empty() && self.facets.is_empty()
    }

    pub fn has(&self, article: &BasketLine) -> bool {
        let named = |items: &BTreeSet<String>, groups: &BTreeSet<String>, facets: &BTreeSet<ItemFacet>| {
            items.contains(&article.code.0)
                || groups.iter().any(|group| article.is_in(group))
                || facets.iter().any(|facet| article.facts.facets.iter().any(|own| own.is_same(facet)))
        };
        let is_included = self.is_everything() || named(&self.items, &self.groups, &self.facets);
        is_included && !named(&self.except_items, &self.except_groups, &self.except_facets)
    }

    /// Tells whether it includes or excepts this facet by name.
    pub fn names(&self, facet: &ItemFacet) -> bool {
        self.facets.iter().chain(&self.except_facets).any(|named| named.is_same(facet))
    }

    /// Returns these goods without those of `other`.
    #[must_use]
    pub fn except(self, other: PromotionGoods) -> PromotionGoods {
        PromotionGoods { except_items: other.items, except_groups: other.groups, except_facets: other.facets, ..self }
    }

    /// Returns the goods that are excepted.
    pub fn exceptions(&self) -> PromotionGoods {
        PromotionGoods {
            items: self.except_items.clone(),
            groups: self.except_groups.clone(),
            facets: self.except_facets.clone(),
            ..PromotionGoods::default()
        }
    }

    pub(super) fn check(&self) -> Result<(), ValidationError> {
        for (field, names, count_max, chars_max) in [
            ("items", &self.items, ITEMS_MAX, CODE_CHARS_MAX),
            ("groups", &self.groups, GROUPS_MAX, GROUP_CHARS_MAX),
            ("except_items", &self.except_items, ITEMS_MAX, CODE_CHARS_MAX),
            ("except_groups", &self.except_groups, GROUPS_MAX, GROUP_CHARS_MAX),
        ] {
            check_count(field, names.len(), count_max)?;
            names.iter().try_for_each(|name| check_text(field, name, chars_max))?;
        }
        for (field, facets) in [("facets", &self.facets), ("except_facets", &self.except_facets)] {
            check_count(field, facets.len(), FACETS_MAX)?;
            facets.iter().try_for_each(|facet| check_text(field, facet.text(), CODE_CHARS_MAX))?;
        }
        Ok(())
    }
}

/// For what people type: case does not matter.
pub(super) fn is_same(a: &str, b: &str) -> bool {
    a.chars().flat_map(char::to_lowercase).eq(b.chars().flat_map(char::to_lowercase))
}
