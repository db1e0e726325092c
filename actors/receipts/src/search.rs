//! Goes back through receipts, day by day and a window of time at once. Only day, store and time have an index; what is
//! inside a receipt is found by reading it.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use chrono::{NaiveDate, NaiveTime, Timelike};
use domain::ids::{ReceiptId, TillId};
use domain::item::search_form;
use domain::money::Money;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use futures_util::{StreamExt, TryStreamExt, stream};
use messages::codec::{BodyError, from_body};
use messages::v1::receipt::{Receipt, ReceiptLine};
use sea_orm::{DatabaseConnection, DbErr};
use serde::Deserialize;
use trade::receipts::{self, ReceiptKey, StoredReceiptKind};
use trade::sales::{self, SalesSubject};
use trade::search::{DayReceipts, ReceiptCriteria};
use uuid::Uuid;

use crate::LoadedReceipt;

/// A page has this many, and more if they have the same moment as the last.
const FOUND_ENOUGH: usize = 50;
/// Receipts of a window. The first is small, since an open search is content with it.
const WINDOWS: RangeInclusive<u64> = 60..=2_000;
/// The work of one request, in receipts that are read.
pub(crate) const PAGE_BUDGET: u64 = 2_500;
/// A file has no next page, so it searches further.
pub(crate) const FILE_BUDGET: u64 = 20_000;
/// The queries of a window take as long as reading this many receipts.
const WINDOW_COST: u64 = 100;
/// This many rows are ruled out by their columns in the time of reading one receipt.
const SKIPPED_PER_READ: u64 = 4;
/// A window has more rows than were asked for only if receipts share a moment.
const ROWS_MAX: u64 = 20_000;
/// The database reads faster than we decompress. Taking rows one by one would wake its thread for each.
const ROWS_AT_ONCE: usize = 400;

pub(crate) const KINDS: [&str; 8] =
    ["closed", "sale", "return", "return_without_receipt", "cancelled", "parked", "with_voids", "with_discounts"];

#[derive(Clone, Debug)]
pub(crate) enum ItemFilter {
    /// An item in the catalogue has this code.
    Code(String),
    /// A code, or words that a name has.
    Text(String),
}

/// Everything that is given must hold.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReceiptFilter {
    pub(crate) from: NaiveDate,
    /// `None`: all.
    pub(crate) stores: Option<Vec<String>>,
    pub(crate) till: Option<u32>,
    pub(crate) shift: Option<u32>,
    /// By the till's clock, both included. An end before the start is on the next day.
    pub(crate) times: Option<RangeInclusive<NaiveTime>>,
    /// One of [`KINDS`], or empty.
    pub(crate) kind: &'static str,
    pub(crate) total: Option<Money>,
    pub(crate) cashiers: Option<BTreeSet<String>>,
    pub(crate) goods: Option<ItemFilter>,
    /// The end of a bank card's number.
    pub(crate) card: Option<String>,
    pub(crate) customer: Option<String>,
    pub(crate) tender: Option<TenderKind>,
    pub(crate) vat: Option<VatRate>,
    /// As it was when the item was sold.
    pub(crate) group: Option<String>,
}

/// Where a search starts: at the receipts of `day` that are before `before_ms`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SearchCursor {
    pub(crate) day: NaiveDate,
    pub(crate) before_ms: i64,
}

pub(crate) struct SearchResults {
    /// The newest comes first.
    pub(crate) receipts: Vec<LoadedReceipt>,
    /// `None` if all days were searched.
    pub(crate) next: Option<SearchCursor>,
    /// The numbers of the receipts that were passed over because they cannot be read.
    pub(crate) damaged: Vec<String>,
}

/// A receipt that may be sought, before it is decoded.
struct Candidate {
    uid: Uuid,
    at_ms: i64,
    kind: StoredReceiptKind,
    body: Result<Vec<u8>, BodyError>,
}

/// The outcome of reading the receipts of a span of time.
#[derive(Default)]
struct SearchWindow {
    rows_read: u64,
    /// The newest comes first.
    candidates: Vec<Candidate>,
}

/// These fields of a receipt are much quicker to decode than all.
#[derive(Deserialize)]
struct LineNames {
    lines: Vec<LineName>,
}

#[derive(Deserialize)]
struct LineName {
    code: String,
    name: String,
}

fn is_within(times: &RangeInclusive<NaiveTime>, time: NaiveTime) -> bool {
    let crosses_midnight = times.end() < times.start();
    if crosses_midnight { *times.start() <= time || time <= *times.end() } else { times.contains(&time) }
}

fn has_words(code: &str, name: &str, words: &str) -> bool {
    let text = search_form(&[code, name].join(" "));
    words.split(' ').all(|word| text.contains(word))
}

impl ReceiptFilter {
    /// The stores to look in on this day; `None` for all. The day's sums say which sold the item or served the customer.
    async fn stores_on(&self, db: &DatabaseConnection, day: NaiveDate) -> Result<Option<Vec<String>>, DbErr> {
        let subject = match (&self.customer, &self.goods) {
            _ if !matches!(self.kind, "closed" | "sale" | "return") => return Ok(self.stores.clone()),
            (Some(number), _) => SalesSubject::Customer(number),
            (None, Some(ItemFilter::Code(code))) if self.stores.is_none() => SalesSubject::ItemCode(code),
            _ => return Ok(self.stores.clone()),
        };
        let mut stores = sales::stores_with(db, day, subject).await?;
        stores.retain(|store| self.stores.as_ref().is_none_or(|allowed| allowed.contains(store)));
        Ok(Some(stores))
    }

    /// Returns the part of the filter that the database can check.
    fn criteria(&self) -> ReceiptCriteria {
        let kinds: &[StoredReceiptKind] = match self.kind {
            "closed" => &[StoredReceiptKind::Sale, StoredReceiptKind::Return],
            "sale" => &[StoredReceiptKind::Sale],
            "return" | "return_without_receipt" => &[StoredReceiptKind::Return],
            "cancelled" => &[StoredReceiptKind::Cancelled],
            "parked" => &[StoredReceiptKind::Parked],
            _ => &[],
        };
        let times = self.times.clone();
        ReceiptCriteria { till: self.till.map(TillId), shift: self.shift, total: self.total, times, kinds }
    }

    /// Returns the texts that every receipt that is sought contains.
    fn texts(&self) -> Vec<&str> {
        let code = if let Some(ItemFilter::Code(code)) = &self.goods { Some(code) } else { None };
        let texts = [code, self.card.as_ref(), self.customer.as_ref(), self.group.as_ref()];
        texts.into_iter().flatten().map(String::as_str).collect()
    }

    /// Tells whether words are sought that no line has. A damaged receipt is not ruled out, so that it gets named.
    fn rules_out_by_words(&self, body: &[u8]) -> bool {
        let Some(ItemFilter::Text(words)) = &self.goods else { return false };
        from_body(body)
            .is_ok_and(|LineNames { lines }| !lines.iter().any(|line| has_words(&line.code, &line.name, words)))
    }

    fn holds_for(&self, receipt: &Receipt) -> bool {
        let lines = || receipt.lines.iter().filter(|line| !line.voided || self.kind == "with_voids");
        let is_goods = |line: &ReceiptLine| match &self.goods {
            None => true,
            Some(ItemFilter::Code(code)) => line.code.0 == *code,
            Some(ItemFilter::Text(text)) => has_words(&line.code.0, &line.name, text),
        };
        let at = receipt.at.time().with_nanosecond(0).unwrap_or_default();
        let mut proofs = receipt.tenders.iter().filter_map(|tender| tender.proof.as_ref());
        let is_kind = match self.kind {
            "with_voids" => receipt.lines.iter().any(|line| line.voided) || !receipt.reductions.is_empty(),
            "return_without_receipt" => receipt.is_without_receipt(),
            "with_discounts" => !receipt.discounts.is_empty(),
            _ => true,
        };
        is_kind
            && self.times.as_ref().is_none_or(|times| is_within(times, at))
            && self.cashiers.as_ref().is_none_or(|cashiers| cashiers.contains(&receipt.operator.0))
            && self.customer.as_ref().is_none_or(|customer| receipt.customer.as_ref() == Some(customer))
            && self.card.as_ref().is_none_or(|end| proofs.any(|proof| proof.card.ends_with(end)))
            && self.tender.is_none_or(|kind| receipt.tenders.iter().any(|tender| tender.tender == kind))
            && self.vat.is_none_or(|rate| lines().any(|line| line.vat_rate == rate))
            && (self.group.is_none() || lines().any(|line| line.group == self.group))
            && (self.goods.is_none() || lines().any(is_goods))
    }
}

/// The last day up to `day` on which anything was stored.
async fn last_day(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    day: Option<NaiveDate>,
) -> Result<Option<SearchCursor>, DbErr> {
    let Some(day) = day.filter(|day| *day >= receipt_filter.from) else { return Ok(None) };
    let day = trade::search::last_day(db, receipt_filter.from..=day).await?;
    Ok(day.map(|day| SearchCursor { day, before_ms: i64::MAX }))
}

/// The rows are streamed, so that one is decompressed while the database reads the next.
async fn read_window(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    receipts: DayReceipts<'_>,
    from_ms: i64,
) -> Result<SearchWindow, DbErr> {
    let texts = receipt_filter.texts();
    let rows = receipts.stream(db, from_ms, &receipt_filter.criteria(), ROWS_MAX);
    let mut rows = rows.ready_chunks(ROWS_AT_ONCE).flat_map(stream::iter);
    let mut window = SearchWindow::default();
    while let Some(row) = rows.try_next().await? {
        window.rows_read += 1;
        if let Some(body) = row.body_containing(&texts).transpose()
            && !body.as_ref().is_ok_and(|body| receipt_filter.rules_out_by_words(body))
        {
            window.candidates.push(Candidate { uid: row.uid, at_ms: row.at_ms, kind: row.kind, body });
        }
    }
    window.candidates.sort_by_key(|candidate| std::cmp::Reverse(candidate.at_ms));
    Ok(window)
}

async fn number_of(db: &DatabaseConnection, uid: Uuid) -> Result<String, DbErr> {
    let row = receipts::listing(db, &ReceiptKey::Uid(ReceiptId(uid))).await?;
    Ok(row.map_or_else(
        || uid.to_string(),
        |row| crate::number(row.address.store.as_str(), row.address.till, row.sequence),
    ))
}

pub(crate) async fn search(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    start: SearchCursor,
    budget: u64,
) -> Result<SearchResults, DbErr> {
    let mut found = SearchResults { receipts: Vec::new(), next: Some(start), damaged: Vec::new() };
    let mut window = *WINDOWS.start();
    let mut searched = 0;
    let mut stores_day = None;
    let mut stores = None;
    while let Some(SearchCursor { day, before_ms }) =
        found.next.filter(|_| searched < budget && found.receipts.len() < FOUND_ENOUGH)
    {
        if stores_day.replace(day) != Some(day) {
            stores = receipt_filter.stores_on(db, day).await?;
        }
        let receipts = DayReceipts { day, before_ms, stores: stores.as_deref() };
        let span = receipts.newest(db, window).await?;
        let in_window = span.receipts.unsigned_abs();
        // Receipts of one moment are never parted, so that a position is exact.
        let first_ms = span.first_ms.filter(|_| in_window == window);
        let from_ms = first_ms.unwrap_or(i64::MIN);
        let read = if in_window == 0 {
            SearchWindow::default()
        } else {
            read_window(db, receipt_filter, receipts, from_ms).await?
        };
        searched += WINDOW_COST + read.rows_read.max(in_window / SKIPPED_PER_READ);
        let mut last_ms = before_ms;
        for Candidate { uid, at_ms, kind, body } in read.candidates {
            if found.receipts.len() >= FOUND_ENOUGH && at_ms < last_ms {
                return Ok(SearchResults { next: Some(SearchCursor { day, before_ms: last_ms }), ..found });
            }
            match body.and_then(|body| from_body(&body)) {
                Ok(receipt) if receipt_filter.holds_for(&receipt) => {
                    last_ms = at_ms;
                    found.receipts.push(LoadedReceipt { kind, receipt });
                }
                Ok(_) => {}
                Err(error) => {
                    let number = number_of(db, uid).await?;
                    tracing::error!(number, %error, "a stored receipt cannot be read");
                    found.damaged.push(number);
                }
            }
        }
        window = (window * 6).min(budget.saturating_sub(searched)).clamp(*WINDOWS.start(), *WINDOWS.end());
        found.next = match first_ms {
            Some(before_ms) => Some(SearchCursor { day, before_ms }),
            None => last_day(db, receipt_filter, day.pred_opt()).await?,
        };
    }
    Ok(found)
}
