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
use program::items::{BuyingTerms, MovedCount, MovedStock, MovedTerms, OpenedStock};
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};

use crate::documents::queries::by_ids;
use crate::rows::values;
use crate::suppliers::{self, Supplier};
use crate::{Stock, StockError, on_hand};

/// A count of this many lines holds the ledger for about a second.
const COUNT_LINES_MAX: usize = 10_000;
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
    added_suppliers: Vec<String>,
}

async fn counts_of_move(db: &dyn Executor, reference: &str) -> Result<Vec<StockDocument>, DbErr> {
    let select = "SELECT id FROM stock_document WHERE kind = 'count' AND state = 'posted' AND reference = $1";
    by_ids(db, &db::sql(select, [reference.into()]).fetch_column(db).await?).await
}

impl Stock {
    /// Posts counts that have this `reference`. In a store that has not sold yet they replace the earlier counts with
    /// it, so the opening stock is booked once. In any other, only items that it has never had are counted.
    pub async fn move_in(&self, who: &str, reference: &str, moved: MovedStock) -> Result<OpenedStock, StockError> {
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
            kept += stock.open_store(who, reference, &store, lines).await?;
        }
        let before = stock.put_moved_terms(who, moved.terms).await?;
        Ok(OpenedStock { kept, undo_record: to_json(&before).into_bytes() })
    }

    async fn open_store(
        &self,
        who: &str,
        reference: &str,
        store: &str,
        mut lines: BTreeMap<String, DocumentLine>,
    ) -> Result<u64, StockError> {
        let db = &self.database.reader;
        let mut earlier = counts_of_move(db, reference).await?;
        earlier.retain(|count| count.store == store);
        let counted = |line: &DocumentLine| (line.item.clone(), (line.quantity, line.price));
        let earlier_lines = BTreeMap::from_iter(earlier.iter().flat_map(|count| &count.lines).map(counted));

        let mut kept = 0;
        let all_days = NaiveDate::default()..=self.clock.today() + chrono::Days::new(2);
        if trade::sales::count_receipts(db, all_days, Some(store)).await? > 0 {
            let stocked = on_hand(db, store, &Vec::from_iter(lines.keys().cloned())).await?;
            let left_out = lines.extract_if(.., |item, _| stocked.contains_key(item));
            kept = left_out
                .filter(|(item, line)| line.quantity.is_positive() && !earlier_lines.contains_key(item))
                .count();
            earlier.clear();
        } else {
            let is_repeated = |line: &DocumentLine| match earlier_lines.get(&line.item) {
                Some((quantity, price)) => *quantity == line.quantity && line.price.is_none_or(|it| Some(it) == *price),
                None => line.quantity.is_zero(),
            };
            if lines.values().all(is_repeated) {
                return Ok(0);
            }
            for (item, (quantity, price)) in earlier_lines {
                let line = lines.entry(item).or_insert_with_key(|item| DocumentLine::new(item, quantity));
                line.price = line.price.or(price);
            }
        }

        let lines = Vec::from_iter(lines.into_values().filter(|line| line.quantity.is_positive()));
        let change = self.begin().await?;
        for count in earlier {
            change.reverse(who, count.id).await?;
        }
        for part in lines.chunks(COUNT_LINES_MAX) {
            let blank = StockDocument::new(StockDocumentKind::Count, store.to_owned());
            change
                .enter(who, StockDocument { lines: part.to_vec(), reference: reference.to_owned(), ..blank }, None)
                .await?;
        }
        change.transaction.commit().await?;
        Ok(kept as u64)
    }

    /// Returns the ids of the suppliers by the forms of their names, and adds those that are missing.
    async fn suppliers_named(
        &self,
        who: &str,
        names: BTreeSet<&str>,
        added: &mut Vec<String>,
    ) -> Result<BTreeMap<String, String>, StockError> {
        let all = suppliers::all(&self.database.reader).await?.into_values();
        let mut known = BTreeMap::from_iter(all.map(|supplier| (name_form(&supplier.name), supplier)));
        for name in names {
            let blank = || Supplier { name: name.to_owned(), ..Supplier::default() };
            let supplier = known.entry(name_form(name)).or_insert_with(blank);
            if supplier.id.is_empty() || supplier.is_archived {
                supplier.is_archived = false;
                supplier.id = self.acting_for(who).put_supplier(supplier.clone()).await?;
                added.push(supplier.id.clone());
            }
        }
        Ok(known.into_iter().map(|(form, supplier)| (form, supplier.id)).collect())
    }

    async fn put_moved_terms(&self, who: &str, moved: Vec<MovedTerms>) -> Result<SetupBefore, StockError> {
        let mut before = SetupBefore::default();
        let names = moved.iter().filter_map(|it| it.terms.supplier.as_deref()).collect();
        let ids = self.suppliers_named(who, names, &mut before.added_suppliers).await?;
        for part in moved.chunks(TERMS_AT_ONCE) {
            let keys = part.iter().flat_map(|it| values![it.store.as_str(), it.item.as_str()]).collect();
            let stored: Vec<TermsRow> = STORED_TERMS.fetch(&self.database.reader, keys).await?;
            let stored = BTreeMap::from_iter(stored.iter().map(|row| ((&row.store, &row.item), row)));
            let mut changed = Vec::new();
            for MovedTerms { store, item, terms: BuyingTerms { cost, least, supplier } } in part {
                let blank = || TermsRow { store: store.clone(), item: item.clone(), ..TermsRow::default() };
                let old = stored.get(&(store, item)).map_or_else(blank, |row| (*row).clone());
                let new = TermsRow {
                    supplier: supplier
                        .as_ref()
                        .and_then(|name| ids.get(&name_form(name)))
                        .or(old.supplier.as_ref())
                        .cloned(),
                    price: cost.map(Price::thousandths).or(old.price),
                    least_stock: least.map(Quantity::thousandths).or(old.least_stock),
                    ..blank()
                };
                if new != old {
                    before.terms.push(old);
                    changed.push(new);
                }
            }
            self.write_terms(&changed).await?;
        }
        Ok(before)
    }

    async fn write_terms(&self, rows: &[TermsRow]) -> Result<(), DbErr> {
        let cells = |row: &TermsRow| values![&row.store, &row.item, row.supplier.clone(), row.price, row.least_stock];
        let transaction = self.begin().await?.transaction;
        bulk::write(&transaction, &TERMS, rows.iter().flat_map(cells).collect()).await?;
        transaction.commit().await
    }

    /// Reverses the counts that have this `reference`, restores the terms, and archives the suppliers that were added.
    /// The latest of the `records` of [`Stock::move_in`] comes first.
    pub async fn undo_move(&self, who: &str, reference: &str, records: &[Vec<u8>]) -> Result<(), StockError> {
        let stock = self.unlisted().acting_for(who);
        for count in counts_of_move(&self.database.reader, reference).await? {
            stock.reverse(who, count.id).await?;
        }
        for record in records {
            let SetupBefore { terms, added_suppliers } = from_json(&String::from_utf8_lossy(record))?;
            for part in terms.chunks(TERMS_AT_ONCE) {
                stock.write_terms(part).await?;
            }
            for id in added_suppliers {
                let supplier = suppliers::get(&self.database.reader, &id).await?;
                stock.put_supplier(Supplier { is_archived: true, ..supplier }).await?;
            }
        }
        Ok(())
    }
}
