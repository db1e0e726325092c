//! Where the head office meets stores and tills, for the feature that gives each of them a record.

use std::sync::Arc;

use backoffice::now::TradeNow;
use business::records::BusinessRecords;
use db::database::Database;
use futures_util::FutureExt;
use program::feature::{NodeContext, Registration};
use sea_orm::DbErr;

use crate::tree::HqDeps;

/// Tokens, trade, documents of any kind, seats, and stock, which also has warehouses. A token that was revoked does not
/// count by itself, since it may have been made by mistake.
const KNOWN_NODES: &str = "SELECT name FROM link_peer WHERE role = 'store' AND NOT revoked \
    UNION SELECT store || '/' || CAST(till AS TEXT) FROM till_state \
    UNION SELECT peer FROM inbox_cursor \
    UNION SELECT store FROM licence_store WHERE until_ms IS NOT NULL \
    UNION SELECT store FROM stock_store";

pub(crate) fn register(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let database = context.database.clone();
    let trade = deps.trade.clone();
    let known = move || known_nodes(database.clone(), trade.borrow().clone()).boxed();
    let records = BusinessRecords::new(context, deps.published.clone());
    business::registering::register(context, records, Arc::new(known))
}

/// `trade` adds the tills that have linked to their store and sold nothing yet.
pub(crate) async fn known_nodes(database: Database, trade: Arc<TradeNow>) -> Result<Vec<String>, DbErr> {
    let mut nodes: Vec<String> = db::scratch::rows(&database.reader, KNOWN_NODES, []).await?;
    nodes.extend(link::below::expected(&database).await?);
    for store in &trade.stores {
        let reported = store.link.iter().filter_map(|link| link.presence.as_ref()).flat_map(|report| &report.tills);
        nodes.extend(reported.map(|till| format!("{}/{}", store.code, till.till)));
    }
    Ok(nodes)
}
