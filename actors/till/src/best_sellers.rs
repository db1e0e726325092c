//! Finds what a till sells most often, for the tiles of its touch screen.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use db::{Executor, QueryExt};
use domain::ids::ItemCode;
use domain::item::variant::ItemFacet;
use messages::codec::from_body;
use messages::v1::receipt::{Receipt, ReceiptLine};
use sea_orm::DbErr;

/// The ranking is made from this many of the latest sales.
const SALES_MAX: usize = 500;

/// A variant counts for its product, which has the tile.
fn tile_code(line: &ReceiptLine) -> ItemCode {
    let product = line.facts.facets.iter().find(|facet| matches!(facet, ItemFacet::Product(_)));
    product.map_or_else(|| line.code.clone(), |product| ItemCode(product.text().to_owned()))
}

/// Ranks goods by the number of sales before `before_ms` that had them. `db` is the till's own database.
pub async fn best_sellers(db: &dyn Executor, before_ms: i64, limit: usize) -> Result<Vec<ItemCode>, DbErr> {
    let select =
        format!("SELECT body FROM receipt WHERE kind = 'sale' AND at_ms < $1 ORDER BY sequence DESC LIMIT {SALES_MAX}");
    let bodies: Vec<Vec<u8>> = db::sql(select, [before_ms.into()]).fetch_column(db).await?;
    let rank = move || {
        let mut sales = BTreeMap::<ItemCode, usize>::new();
        for receipt in bodies.iter().filter_map(|body| from_body::<Receipt>(body).ok()) {
            let goods = receipt.lines.iter().filter(|line| !line.voided && !line.load && line.deposit_of.is_none());
            for code in BTreeSet::from_iter(goods.filter(|line| !line.facts.is_uncatalogued).map(tile_code)) {
                *sales.entry(code).or_default() += 1;
            }
        }
        let mut ranked = Vec::from_iter(sales);
        ranked.sort_by_key(|(_, count)| Reverse(*count));
        ranked.into_iter().take(limit).map(|(code, _)| code).collect()
    };
    // Decoding would hold up the sale on this thread.
    tokio::task::spawn_blocking(rank).await.map_err(|error| DbErr::Custom(error.to_string()))
}
