//! Lists the stores and tills that the head office has met, for the feature that gives each of them a record.

use std::collections::BTreeSet;
use std::sync::Arc;

use backoffice::now::TradeNow;
use db::database::Database;
use link::admit::TokenTable;
use link::apply::PeerRole;
use sea_orm::DbErr;

/// Collects the nodes that have a token, trade, documents of any kind, seats, or stock, which warehouses have too. A
/// token that was revoked does not count by itself, since it may have been made by mistake.
async fn stored_nodes(database: &Database) -> Result<BTreeSet<String>, DbErr> {
    let reader = &database.reader;
    let peers = TokenTable::new(database.clone()).peers().await?;
    let mut nodes =
        BTreeSet::from_iter(peers.into_iter().filter(|peer| peer.role == PeerRole::Store).map(|peer| peer.name));
    nodes.extend(trade::stores::last_receipts(reader).await?.keys().map(ToString::to_string));
    nodes.extend(link::inbox::progress(reader).await?.into_iter().map(|progress| progress.peer));
    nodes.extend(licence::registry::leasing_stores(reader).await?);
    nodes.extend(stock::setup::ledger_stores(reader).await?);
    Ok(nodes)
}

/// `trade` adds the tills that have linked to their store and sold nothing yet.
pub(crate) async fn known_nodes(database: Database, trade: Arc<TradeNow>) -> Result<Vec<String>, DbErr> {
    let mut nodes = Vec::from_iter(stored_nodes(&database).await?);
    nodes.extend(link::below::expected(&database).await?);
    for store in &trade.stores {
        let reported = store.link.iter().filter_map(|link| link.presence.as_ref()).flat_map(|report| &report.tills);
        nodes.extend(reported.map(|till| format!("{}/{}", store.code, till.till)));
    }
    Ok(nodes)
}
