//! Searches the receipts of a store for one of its tills.

use chrono::Days;
use domain::ids::TillAddress;
use domain::search::SearchText;
use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, SearchReceiptsRpc};
use messages::v1::receipt::Receipt;
use messages::v1::receipt::searching::{ReceiptQuery, ReceiptScope};
use sea_orm::DbErr;
use trade::receipts::{self, ReceiptKey};

use crate::ReceiptsState;
use crate::search::{ItemFilter, PAGE_BUDGET, ReceiptFilter, SearchCursor, search};

const SEARCHED_DAYS: Days = Days::new(400);

/// The text may mean several things, and each is a search of its own.
fn filters(query: &ReceiptQuery, store: &str) -> Vec<ReceiptFilter> {
    let year_ago = query.today.checked_sub_days(SEARCHED_DAYS).unwrap_or(query.today);
    let all = ReceiptFilter {
        from: if query.scope == ReceiptScope::Today { query.today } else { year_ago },
        stores: Some(vec![store.to_owned()]),
        till: (query.scope == ReceiptScope::ThisTill).then_some(query.till.0),
        kind: if query.scope == ReceiptScope::Refunds { "return" } else { "closed" },
        ..ReceiptFilter::default()
    };
    let words = SearchText::new(&query.text);
    if words.is_empty() {
        return vec![all];
    }
    let mut filters = vec![ReceiptFilter { goods: Some(ItemFilter::Text(words)), ..all.clone() }];
    filters.extend(query.total().map(|total| ReceiptFilter { total: Some(total), ..all.clone() }));
    filters.extend(query.card_end().map(|end| ReceiptFilter { card: Some(end.to_owned()), ..all.clone() }));
    let customers = Some(query.customer_numbers()).filter(|numbers| !numbers.is_empty());
    filters.extend(customers.is_some().then_some(ReceiptFilter { customers, ..all }));
    filters
}

impl ReceiptsState {
    async fn candidates(&self, query: &ReceiptQuery, store: &str) -> Result<Vec<Receipt>, DbErr> {
        let mut found = Vec::new();
        let start = SearchCursor { day: query.today, before_ms: i64::MAX };
        for filter in filters(query, store) {
            let results = search(&self.reader, &filter, start, PAGE_BUDGET).await?;
            found.extend(results.receipts.into_iter().map(|loaded| loaded.receipt));
        }
        if let Some((till, sequence)) = query.number()
            && let (Ok(store), Ok(sequence)) = (store.parse(), i64::try_from(sequence))
        {
            let key = ReceiptKey::Number { till: TillAddress { store, till }, sequence };
            found.extend(
                receipts::find(&self.reader, &key)
                    .await?
                    .filter(|row| row.kind.is_closed())
                    .and_then(|row| row.decode().ok()),
            );
        }
        Ok(found)
    }
}

impl Responder<SearchReceiptsRpc> for ReceiptsState {
    async fn respond(&self, from: &Peer, query: ReceiptQuery) -> Result<Vec<Receipt>, RequestRefusal> {
        Ok(query.choose(self.candidates(&query, from.store_code()).await.map_err(RequestRefusal::other)?))
    }
}
