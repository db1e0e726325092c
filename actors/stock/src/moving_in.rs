//! Takes the opening stock, costs and suppliers of a business that moves in from another till, and takes them back.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::json::{from_json, to_json};
use db::lookup::LookupSpec;
use db::{Executor, QueryExt};
use domain::money::Price;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::text::name_form;
use program::items::{BuyingTerms, MovedCount, MovedStock, MovedTerms};
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};

use crate::documents::queries::by_ids;
use crate::rows::values;
use crate::suppliers::{self, Supplier};
use crate::{Stock, StockError, on_hand};

/// A count of this many lines holds the ledger for about a second.
const COUNT_LINES_MAX: usize = 10_000;
const ANY_MOVE: &str = "move-in %";
const TERMS_AT_ONCE: usize = 2_000;
const TERMS: UpsertSpec = UpsertSpec {
    key: &["store", "item"],
    replace: &["supplier", "price", "least_stock"],
    ..UpsertSpec::new("stock_terms", &[])
};
const STORED_TERMS: LookupSpec =
    LookupSpec::new("stock_terms", &["store", "item"], "store, item, supplier, price, least_stock");

#[derive(Clone, Default, PartialEq, FromQueryResult, Serialize, Deserialize)]
struct TermsRow {
    store: String,
    item: String,
    supplier: Option<String>,
    price: Option<i64>,
    least_stock: Option<i64>,
}

#[derive(Default, Serialize, Deserialize)]
struct SetupBefore {
    terms: Vec<TermsRow>,
    /// These are the forms of the names that no active supplier had.
    added_suppliers: BTreeSet<String>,
    /// An earlier move has posted these, and this one may reverse them.
    #[serde(default)]
    counts: Vec<StockDocument>,
}

/// `pattern` is one for `LIKE`, and the result has the oldest count first.
async fn counts_of_move(db: &dyn Executor, pattern: &str) -> Result<Vec<StockDocument>, DbErr> {
    let select =
        "SELECT id FROM stock_document WHERE kind = 'count' AND state = 'posted' AND reference LIKE $1 ORDER BY id";
    by_ids(db, &db::sql(select, [pattern.into()]).fetch_column(db).await?).await
}

/// Returns a line for each item of a store's counts, with the quantity that it has now. Nothing has been sold since the
/// counts with this `reference`, and the ledger may not show them yet.
async fn lines_now(
    db: &dyn Executor,
    store: &str,
    reference: &str,
    counts: &[StockDocument],
) -> Result<BTreeMap<String, DocumentLine>, DbErr> {
    let mut lines = BTreeMap::new();
    for count in counts {
        let codes = Vec::from_iter(count.lines.iter().map(|line| line.item.clone()));
        let levels = if count.reference == reference { BTreeMap::new() } else { on_hand(db, store, &codes).await? };
        for DocumentLine { item, quantity, price, .. } in &count.lines {
            let quantity = levels.get(item).unwrap_or(quantity);
            lines.insert(item.clone(), DocumentLine { price: *price, ..DocumentLine::new(item, *quantity) });
        }
    }
    Ok(lines)
}

/// Returns the stored terms for each of these, in the same order.
async fn stored_terms(db: &dyn Executor, moved: &[MovedTerms]) -> Result<Vec<TermsRow>, DbErr> {
    let keys = moved.iter().flat_map(|it| values![it.store.as_str(), it.item.as_str()]).collect();
    let stored: Vec<TermsRow> = STORED_TERMS.fetch(db, keys).await?;
    let stored = BTreeMap::from_iter(stored.iter().map(|row| ((&row.store, &row.item), row)));
    let find = |MovedTerms { store, item, .. }: &MovedTerms| {
        let blank = || TermsRow { store: store.clone(), item: item.clone(), ..TermsRow::default() };
        stored.get(&(store, item)).map_or_else(blank, |row| (*row).clone())
    };
    Ok(moved.iter().map(find).collect())
}

impl Stock {
    /// Returns what [`Stock::undo_move`] needs. Store it before [`Stock::move_in`], which may be interrupted.
    pub async fn undo_record(&self, reference: &str, moved: &MovedStock) -> Result<Vec<u8>, DbErr> {
        let db = &self.database.reader;
        let mut terms = Vec::new();
        for part in moved.terms.chunks(TERMS_AT_ONCE) {
            terms.extend(stored_terms(db, part).await?);
        }
        let named = moved.terms.iter().filter_map(|it| it.terms.supplier.as_deref());
        let mut added_suppliers = BTreeSet::from_iter(named.map(name_form));
        for active in suppliers::all(db).await?.values().filter(|supplier| !supplier.is_archived) {
            added_suppliers.remove(&name_form(&active.name));
        }
        let stores = BTreeSet::from_iter(moved.counts.iter().map(|count| &count.store));
        let mut counts = counts_of_move(db, ANY_MOVE).await?;
        counts.retain(|count| count.reference != reference && stores.contains(&count.store));
        Ok(to_json(&SetupBefore { terms, added_suppliers, counts }).into_bytes())
    }

    async fn has_sold(&self, store: &str) -> Result<bool, DbErr> {
        let all_days = NaiveDate::default()..=self.clock.today() + chrono::Days::new(2);
        Ok(trade::sales::count_receipts(&self.database.reader, all_days, Some(store)).await? > 0)
    }

    /// Posts counts that have this `reference`, which begins with "move-in ". They replace those of all moves, so the
    /// opening stock is booked once. In a store that has sold and is not to be recounted, only items that it has never
    /// had are counted. Returns how many quantities were left out for that reason.
    pub async fn move_in(&self, who: &str, reference: &str, moved: MovedStock) -> Result<u64, StockError> {
        // A restore cannot bring the items back, so the files must be added again anyway.
        let stock = self.unlisted();
        stock.index_catalogue().await?;
        let mut by_store = BTreeMap::<String, BTreeMap<String, DocumentLine>>::new();
        for MovedCount { store, item, quantity, cost } in moved.counts {
            let line = DocumentLine { price: cost, ..DocumentLine::new(&item, quantity) };
            by_store.entry(store).or_default().insert(item, line);
        }
        let mut kept = 0;
        for (store, lines) in by_store {
            if moved.recounted.contains(&store) || !stock.has_sold(&store).await? {
                stock.reopen_store(who, reference, &store, lines).await?;
            } else {
                kept += stock.count_new_items(who, reference, &store, lines).await?;
            }
        }
        stock.put_moved_terms(who, moved.terms).await?;
        Ok(kept)
    }

    /// Returns how many other quantities the store keeps instead of these.
    async fn count_new_items(
        &self,
        who: &str,
        reference: &str,
        store: &str,
        mut lines: BTreeMap<String, DocumentLine>,
    ) -> Result<u64, StockError> {
        let stocked = on_hand(&self.database.reader, store, &Vec::from_iter(lines.keys().cloned())).await?;
        let left_out = lines.extract_if(.., |item, _| stocked.contains_key(item));
        let kept =
            left_out.filter(|(item, line)| line.quantity.is_positive() && stocked[item] != line.quantity).count();
        lines.retain(|_, line| line.quantity.is_positive());
        self.replace_counts(who, reference, store, &[], lines.into_values().collect()).await?;
        Ok(kept as u64)
    }

    async fn reopen_store(
        &self,
        who: &str,
        reference: &str,
        store: &str,
        mut lines: BTreeMap<String, DocumentLine>,
    ) -> Result<(), StockError> {
        let db = &self.database.reader;
        let mut earlier = counts_of_move(db, ANY_MOVE).await?;
        earlier.retain(|count| count.store == store);
        let earlier_lines = lines_now(db, store, reference, &earlier).await?;
        let levels = on_hand(db, store, &Vec::from_iter(lines.keys().cloned())).await?;
        let is_repeated = |line: &DocumentLine| match earlier_lines.get(&line.item) {
            Some(known) => known.quantity == line.quantity && (line.price.is_none() || line.price == known.price),
            None => levels.get(&line.item).copied().unwrap_or_default() == line.quantity,
        };
        if lines.values().all(is_repeated) {
            return Ok(());
        }
        // An item that the store has never had needs no count of zero.
        lines.retain(|item, line| {
            line.quantity.is_positive() || levels.contains_key(item) || earlier_lines.contains_key(item)
        });
        for (item, known) in earlier_lines {
            let price = known.price;
            let line =
                lines.entry(item).or_insert(DocumentLine { quantity: known.quantity.max(Quantity::ZERO), ..known });
            line.price = line.price.or(price);
        }
        self.replace_counts(who, reference, store, &earlier, lines.into_values().collect()).await
    }

    async fn replace_counts(
        &self,
        who: &str,
        reference: &str,
        store: &str,
        earlier: &[StockDocument],
        lines: Vec<DocumentLine>,
    ) -> Result<(), StockError> {
        let change = self.begin().await?;
        for count in earlier {
            change.reverse(who, count.id).await?;
        }
        for part in lines.chunks(COUNT_LINES_MAX) {
            let blank = StockDocument::new(StockDocumentKind::Count, store.to_owned());
            let count = StockDocument { lines: part.to_vec(), reference: reference.to_owned(), ..blank };
            change.enter(who, count, None).await?;
        }
        Ok(change.transaction.commit().await?)
    }

    /// Returns the ids of the suppliers by the forms of their names, and adds those that are missing.
    async fn suppliers_named(&self, who: &str, names: BTreeSet<&str>) -> Result<BTreeMap<String, String>, StockError> {
        let all = suppliers::all(&self.database.reader).await?.into_values();
        let mut known = BTreeMap::from_iter(all.map(|supplier| (name_form(&supplier.name), supplier)));
        for name in names {
            let blank = || Supplier { name: name.to_owned(), ..Supplier::default() };
            let supplier = known.entry(name_form(name)).or_insert_with(blank);
            if supplier.id.is_empty() || supplier.is_archived {
                supplier.is_archived = false;
                supplier.id = self.acting_for(who).put_supplier(supplier.clone()).await?;
            }
        }
        Ok(known.into_iter().map(|(form, supplier)| (form, supplier.id)).collect())
    }

    async fn put_moved_terms(&self, who: &str, moved: Vec<MovedTerms>) -> Result<(), StockError> {
        let names = moved.iter().filter_map(|it| it.terms.supplier.as_deref()).collect();
        let ids = self.suppliers_named(who, names).await?;
        for part in moved.chunks(TERMS_AT_ONCE) {
            let mut changed = Vec::new();
            for (old, moved) in stored_terms(&self.database.reader, part).await?.into_iter().zip(part) {
                let BuyingTerms { cost, least, supplier } = &moved.terms;
                let named = supplier.as_ref().and_then(|name| ids.get(&name_form(name)));
                let new = TermsRow {
                    supplier: named.or(old.supplier.as_ref()).cloned(),
                    price: cost.map(Price::thousandths).or(old.price),
                    least_stock: least.map(Quantity::thousandths).or(old.least_stock),
                    ..old.clone()
                };
                changed.extend((new != old).then_some(new));
            }
            self.write_terms(&changed).await?;
        }
        Ok(())
    }

    async fn write_terms(&self, rows: &[TermsRow]) -> Result<(), DbErr> {
        let cells = |row: &TermsRow| values![&row.store, &row.item, row.supplier.clone(), row.price, row.least_stock];
        let transaction = self.begin().await?.transaction;
        bulk::write(&transaction, &TERMS, rows.iter().flat_map(cells).collect()).await?;
        transaction.commit().await
    }

    /// Reverses the counts that have this `reference`, restores the terms, and archives the suppliers that were added.
    /// The latest of the `records` of [`Stock::undo_record`] comes first.
    pub async fn undo_move(&self, who: &str, reference: &str, records: &[Vec<u8>]) -> Result<(), StockError> {
        let stock = self.unlisted().acting_for(who);
        for count in counts_of_move(&self.database.reader, reference).await? {
            stock.reverse(who, count.id).await?;
        }
        for record in records {
            let SetupBefore { terms, added_suppliers, counts } = from_json(&String::from_utf8_lossy(record))?;
            let posted = counts_of_move(&self.database.reader, ANY_MOVE).await?;
            // They get their old time, so that the sales since then keep their cost.
            let change = stock.begin().await?;
            for StockDocument { store, at, reference, lines, .. } in counts {
                if !posted.iter().any(|count| count.store == store && count.at == at) {
                    let blank = StockDocument::new(StockDocumentKind::Count, store);
                    change.enter(who, StockDocument { at, reference, lines, ..blank }, None).await?;
                }
            }
            change.transaction.commit().await?;
            for part in terms.chunks(TERMS_AT_ONCE) {
                stock.write_terms(part).await?;
            }
            let is_added = |it: &Supplier| !it.is_archived && added_suppliers.contains(&name_form(&it.name));
            for supplier in suppliers::all(&self.database.reader).await?.into_values().filter(is_added) {
                stock.put_supplier(Supplier { is_archived: true, ..supplier }).await?;
            }
        }
        Ok(())
    }
}
