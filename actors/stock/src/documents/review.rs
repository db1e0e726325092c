//! Works out what a draft would do to the stock, so that people see it before they post.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{DateTime, FixedOffset};
use db::filter::SqlFilter;
use db::{Executor, QueryExt, bulk};
use domain::limits::QUANTITY_MAX;
use domain::money::{Money, Price};
use domain::quantity::Quantity;
use domain::rounding::worth;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};

use super::queries;
use crate::ledger;
use crate::ledger::later::{LaterMovements, LaterQuery};
use crate::reports::CostMethod;
use crate::rows::{KEYS_MAX, values};
use crate::rules::document::{original_id, takes_goods_out};
use crate::rules::{StockBalance, movements};

/// What a draft would do to one item.
#[derive(Clone, Copy)]
pub(crate) struct ItemReview {
    /// The books have this much in the document's place, at the moment of the item's line.
    pub(crate) book: Quantity,
    pub(crate) change: Quantity,
    /// A count changes the value by this much. By FIFO it is an estimate if the item has moved since.
    pub(crate) value: Money,
    /// A count brings goods in, and neither their lines nor the books know a cost.
    pub(crate) is_without_cost: bool,
    /// Goods moved between the item's first count and its last. The books had this much at the first.
    pub(crate) book_before_moves: Option<Quantity>,
}

impl ItemReview {
    pub(crate) fn is_short(&self) -> bool {
        self.book + self.change < Quantity::ZERO
    }
}

/// It is empty for posted documents, and for kinds that neither count goods nor take them out.
#[derive(Default)]
pub(crate) struct DraftReview {
    /// Posting a full count adds these lines of zero.
    pub(crate) uncounted: Vec<DocumentLine>,
    pub(crate) items: BTreeMap<String, ItemReview>,
}

/// The sums of an item's lines.
#[derive(Default)]
struct ItemLines {
    /// It is the moment of the last one.
    at_ms: i64,
    first_ms: Option<i64>,
    quantity: Quantity,
    priced: Quantity,
    amount: Money,
}

impl ItemLines {
    /// Returns the moment of the first line, unless all have the same.
    fn earlier_ms(&self) -> Option<i64> {
        self.first_ms.filter(|first_ms| *first_ms < self.at_ms)
    }
}

/// An item's stock at a past moment is its balance without the later movements.
struct PastStock {
    balance: StockBalance,
    later: LaterMovements,
    /// An item that was counted at several moments has those that follow the first.
    since_first: Option<LaterMovements>,
    method: CostMethod,
}

impl PastStock {
    /// Sales are compared apart from the sum, because a delivery of as many goods does not make up for them.
    fn book_before_moves(&self, book: Quantity) -> Option<Quantity> {
        let since_first = self.since_first.as_ref()?;
        let between = since_first.in_place - self.later.in_place;
        let has_moved = between != 0 || since_first.by_tills != self.later.by_tills;
        has_moved.then(|| book - Quantity::from_thousandths(between))
    }

    /// Values a surplus, or a shortage if `change` is negative.
    fn cost_of(&self, change: Quantity) -> Money {
        let quantity = self.balance.quantity() - Quantity::from_thousandths(self.later.quantity);
        let has_moved = self.later.movements > 0;
        if has_moved && !quantity.is_zero() {
            let value = self.method.of(self.balance.value()) - Money::from_minor(self.later.value);
            return worth(value.abs(), change, quantity.max(-quantity));
        }
        if self.balance.movements <= self.later.movements.unsigned_abs() {
            return Money::ZERO;
        }
        if has_moved || change >= Quantity::ZERO {
            return self.method.of(self.balance.cost_of(change));
        }

        let lines = vec![DocumentLine::new("", -change)];
        let write_off = StockDocument { lines, ..StockDocument::new(StockDocumentKind::WriteOff, "") };
        let mut balance = self.balance.clone();
        movements::of_document(&write_off).iter().map(|movement| self.method.of(balance.apply(movement).value)).sum()
    }

    fn review(&self, draft: &StockDocument, lines: &ItemLines) -> ItemReview {
        let book = self.later.stock_before(&self.balance, &draft.place);
        if draft.kind != StockDocumentKind::Count {
            return ItemReview {
                book,
                change: -lines.quantity,
                value: Money::ZERO,
                is_without_cost: false,
                book_before_moves: None,
            };
        }

        let change = lines.quantity - book;
        let brings_goods = change.is_positive() && lines.quantity.is_positive();
        let is_priced = brings_goods && lines.priced.is_positive();
        let value = if is_priced { worth(lines.amount, change, lines.priced) } else { self.cost_of(change) };
        // A small quantity of cheap goods is worth nothing too, so the cost is tried on a large one.
        let is_without_cost = brings_goods && !is_priced && self.cost_of(QUANTITY_MAX).is_zero();
        ItemReview { book, change, value, is_without_cost, book_before_moves: self.book_before_moves(book) }
    }
}

fn moment_ms(draft: &StockDocument, line: &DocumentLine, now: DateTime<FixedOffset>) -> i64 {
    let counted_ms = line.counted_ms.filter(|_| draft.kind == StockDocumentKind::Count);
    counted_ms.unwrap_or(draft.at.unwrap_or(now).timestamp_millis())
}

/// A draft without a time is taken to be posted `now`.
pub(crate) async fn of_draft(
    reader: &DatabaseConnection,
    draft: &StockDocument,
    now: DateTime<FixedOffset>,
    method: CostMethod,
) -> Result<DraftReview, DbErr> {
    let is_draft = draft.state == DocumentState::Draft;
    let is_open_count = draft.kind == StockDocumentKind::Count && draft.state != DocumentState::Posted;
    let is_reviewed = is_open_count || (is_draft && takes_goods_out(draft.kind));
    let mut review = DraftReview::default();
    if !is_reviewed {
        return Ok(review);
    }

    let db = &db::database::snapshot(reader).await?;
    if is_draft && is_open_count && draft.is_full {
        review.uncounted = uncounted(db, draft, now).await?;
    }

    let mut by_item = BTreeMap::<&str, ItemLines>::new();
    for line in draft.lines.iter().chain(&review.uncounted) {
        let lines = by_item.entry(&line.item).or_default();
        let at_ms = moment_ms(draft, line, now);
        lines.at_ms = lines.at_ms.max(at_ms);
        lines.first_ms = Some(lines.first_ms.map_or(at_ms, |first_ms| first_ms.min(at_ms)));
        lines.quantity = lines.quantity + line.quantity;
        if line.price.is_some() {
            lines.priced = lines.priced + line.quantity;
            lines.amount += line.amount();
        }
    }

    let last_moments = by_item.iter().map(|(item, lines)| (*item, lines.at_ms)).collect();
    let first_moments = by_item.iter().filter_map(|(item, lines)| Some((*item, lines.earlier_ms()?))).collect();
    let later = LaterQuery { method, first_document: original_id(draft), ..later_than(draft) };
    let mut since_last = later.since(db, &last_moments).await?;
    let mut since_first = later.since(db, &first_moments).await?;
    for items in Vec::from_iter(by_item).chunks(KEYS_MAX) {
        let mut balances = ledger::balances(db, &draft.store, items.iter().map(|(item, _)| *item).collect()).await?;
        for (item, lines) in items {
            let stock = PastStock {
                balance: balances.remove(*item).unwrap_or_default(),
                later: since_last.remove(*item).unwrap_or_default(),
                since_first: lines.earlier_ms().map(|_| since_first.remove(*item).unwrap_or_default()),
                method,
            };
            review.items.insert((*item).to_owned(), stock.review(draft, lines));
        }
    }
    Ok(review)
}

fn later_than(draft: &StockDocument) -> LaterQuery<'_> {
    LaterQuery { store: &draft.store, place: &draft.place, replaced: draft.replaces, ..LaterQuery::default() }
}

/// A full count says that whatever it does not list was gone when the counting ended. Returns lines that say so.
///
/// Goods that came in during the counting may have missed it, so their item is set to zero at its start.
pub(super) async fn uncounted(
    db: &dyn Executor,
    count: &StockDocument,
    now: DateTime<FixedOffset>,
) -> Result<Vec<DocumentLine>, DbErr> {
    let undated = DocumentLine::default();
    let first = count.lines.iter().min_by_key(|line| moment_ms(count, line, now)).unwrap_or(&undated);
    let last = count.lines.iter().max_by_key(|line| moment_ms(count, line, now)).unwrap_or(&undated);

    let counted = BTreeSet::from_iter(count.lines.iter().map(|line| line.item.as_str()));
    let select = db::sql("SELECT item FROM stock_balance WHERE store = $1 ORDER BY item", values![&count.store]);
    let known: Vec<String> = select.fetch_column(db).await?;
    let items = Vec::from_iter(known.iter().map(String::as_str).filter(|item| !counted.contains(item)));
    let mut after_start = later_than(count).after(db, &items, moment_ms(count, first, now)).await?;
    let mut after_end = later_than(count).after(db, &items, moment_ms(count, last, now)).await?;

    let mut lines = Vec::new();
    for items in items.chunks(KEYS_MAX) {
        for (item, balance) in ledger::balances(db, &count.store, items.to_vec()).await? {
            let after_start = after_start.remove(&item).unwrap_or_default();
            let after_end = after_end.remove(&item).unwrap_or_default();
            let (moment, later) =
                if after_start.brought > after_end.brought { (first, after_start) } else { (last, after_end) };
            if !later.stock_before(&balance, &count.place).is_zero() {
                lines.push(DocumentLine {
                    counted_ms: moment.counted_ms,
                    counted_offset_s: moment.counted_offset_s,
                    ..DocumentLine::new(item, Quantity::ZERO)
                });
            }
        }
    }
    Ok(lines)
}

#[derive(FromQueryResult)]
struct LastDelivery {
    item: String,
    document: Option<i64>,
}

/// Returns the price that each item had on the store's last delivery before `delivery`.
pub(crate) async fn last_prices(
    db: &dyn Executor,
    delivery: &StockDocument,
    items: &[&str],
    now: DateTime<FixedOffset>,
) -> Result<BTreeMap<String, Price>, DbErr> {
    let mut by_document = BTreeMap::<i64, BTreeSet<String>>::new();
    for items in items.chunks(KEYS_MAX) {
        let mut codes = String::new();
        bulk::places(&mut codes, db.backend(), items.len(), 1);
        let values = items.iter().map(|item| (*item).into()).collect();
        let sql = "m.item = w.item AND m.till = 0 AND m.kind = 'delivery' AND m.quantity > 0".to_owned();
        let mut filter = SqlFilter { sql, values };
        filter.and("m.store = ?", delivery.store.as_str());
        let at_ms = filter.bind(delivery.at.unwrap_or(now).timestamp_millis());
        filter.and(&format!("m.at_ms < {at_ms} OR m.number < ?"), original_id(delivery));
        filter.and("m.number <> ?", delivery.replaces);
        let text = format!(
            "WITH w (item) AS ({codes}) SELECT w.item AS item, ( \
                SELECT m.number FROM stock_movement m WHERE {} AND m.at_ms <= {at_ms} \
                ORDER BY m.at_ms DESC, m.till DESC, m.number DESC LIMIT 1 \
             ) AS document FROM w",
            filter.sql
        );
        for LastDelivery { item, document } in db::sql(text, filter.values).fetch_rows(db).await? {
            if let Some(id) = document {
                by_document.entry(id).or_default().insert(item);
            }
        }
    }

    // A movement has only a rounded sum, so the prices come from the documents.
    let mut prices = BTreeMap::new();
    for (id, items) in by_document {
        let lines = queries::posted(db, id).await?.unwrap_or_default().lines;
        let delivered = lines.into_iter().filter(|line| items.contains(&line.item) && line.quantity.is_positive());
        // Free goods beside the paid ones say nothing about the price.
        prices.extend(delivered.filter_map(|line| Some((line.item, line.price.filter(|price| !price.is_zero())?))));
    }
    Ok(prices)
}
