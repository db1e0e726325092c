//! Finds the items of a tab of the list. It decides once for each group, and once more for each item that is named.

use std::collections::BTreeSet;
use std::sync::Arc;

use domain::ids::ItemCode;
use domain::money::Price;
use domain::promotion::{BasketLine, PromotionGoods};
use domain::quantity::Quantity;
use web::contributions::ItemSubset;

use super::IndexContents;

/// Tells for each entry of the index, in its order, whether the subset has it.
pub(super) fn members(index: &IndexContents, subset: &ItemSubset) -> Vec<bool> {
    match subset {
        ItemSubset::WithoutBarcode => index.entries.values().map(|entry| !entry.has_barcode).collect(),
        ItemSubset::Promoted(goods) => promoted(index, goods),
        ItemSubset::Codes(codes) => {
            let mut members = vec![false; index.entries.len()];
            for position in codes.iter().filter_map(|code| index.entries.get_index_of(code.as_str())) {
                members[position] = true;
            }
            members
        }
    }
}

fn promoted(index: &IndexContents, goods: &[PromotionGoods]) -> Vec<bool> {
    let has = |code: &str, group: Option<&str>| {
        let line = BasketLine {
            group: group.map(str::to_owned),
            ..BasketLine::new(1, ItemCode(code.to_owned()), Price::default(), Quantity::ONE)
        };
        goods.iter().any(|goods| goods.has(&line))
    };
    // All entries of a group share its name, so comparing addresses spares comparing texts.
    let address = |group: &Arc<str>| group.as_ptr();
    let groups = BTreeSet::from_iter(index.groups.keys().filter(|group| has("", Some(group))).map(address));
    let has_ungrouped = has("", None);
    let mut members = Vec::from_iter(index.entries.values().map(|entry| {
        entry.is_discountable && entry.group.as_ref().map_or(has_ungrouped, |group| groups.contains(&address(group)))
    }));

    let named = goods.iter().flat_map(|goods| goods.items.iter().chain(&goods.except_items));
    for (position, code, entry) in named.filter_map(|code| index.entries.get_full(code.as_str())) {
        members[position] = entry.is_discountable && has(code, entry.group.as_deref());
    }
    members
}
