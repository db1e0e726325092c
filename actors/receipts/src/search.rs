//! Goes back through receipts, day by day and a window of time at once. The index says which receipts to read. On a day
//! that it does not cover yet, all are read.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use chrono::{NaiveDate, NaiveTime, Timelike};
use domain::books::{self, BookAccount};
use domain::ids::{ReceiptId, TillId};
use domain::loyalty::phone;
use domain::money::Money;
use domain::search::SearchText;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use futures_util::{StreamExt, TryStreamExt, stream};
use messages::codec::{BodyError, from_body};
use messages::v1::receipt::{DepositItems, Receipt, ReceiptLine};
use receipt_index::{IndexField, IndexHits, SearchClause, has_words, special_kinds};
use sea_orm::{DatabaseConnection, DbErr};
use serde::Deserialize;
use trade::receipts::{self, ReceiptKey, StoredReceiptKind};
use trade::search::{DayReceipts, ReceiptCriteria, ScannedReceipt};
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
/// Opening the index of a day counts as reading this many receipts, and each of its parts as one.
const INDEX_COST: u64 = 3;
/// This many rows are ruled out by their columns in the time of reading one receipt.
const SKIPPED_PER_READ: u64 = 4;
/// A window has more rows than were asked for only if receipts share a moment.
const ROWS_MAX: u64 = 20_000;
/// The database reads faster than we decompress. Taking rows one by one would wake its thread for each.
const ROWS_AT_ONCE: usize = 400;

pub(crate) const KINDS: [&str; 8] =
    ["closed", "sale", "return", "return_without_receipt", "cancelled", "parked", "with_voids", "with_discounts"];

/// It has, by operators' numbers, when the people who are sought had them. The times are in Unix milliseconds.
pub(crate) type CashierTenures = BTreeMap<String, Vec<RangeInclusive<i64>>>;

#[derive(Clone, Debug)]
pub(crate) enum ItemFilter {
    /// An item in the catalogue has these codes: its own, and those that it had before.
    Codes(Vec<String>),
    /// A code, or words that a name has.
    Text(SearchText),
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
    pub(crate) cashiers: Option<CashierTenures>,
    pub(crate) goods: Option<ItemFilter>,
    /// The end of a bank card's number.
    pub(crate) card: Option<String>,
    /// The receipt has one of these ids, cards or phones.
    pub(crate) customers: Option<Vec<String>>,
    pub(crate) tender: Option<TenderKind>,
    /// The receipt has posted to this account.
    pub(crate) account: Option<BookAccount>,
    /// It is the id or the name of a way to pay that the owner has named.
    pub(crate) way: Option<String>,
    pub(crate) vat: Option<VatRate>,
    /// A line was sold in a group with one of these names.
    pub(crate) groups: Option<Vec<String>>,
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
    /// The work that it took, in receipts that are read.
    cost: u64,
    /// Where the span begins. It is `None` if it reaches back to the start of the day.
    first_ms: Option<i64>,
    candidates: Vec<Candidate>,
}

impl SearchWindow {
    /// `texts` are those of the filter.
    fn consider(&mut self, row: &ScannedReceipt, receipt_filter: &ReceiptFilter, texts: &[&str]) {
        self.cost += 1;
        if let Some(body) = row.body_containing(texts).transpose()
            && !body.as_ref().is_ok_and(|body| receipt_filter.rules_out_by_words(body))
        {
            self.candidates.push(Candidate { uid: row.uid, at_ms: row.at_ms, kind: row.kind, body });
        }
    }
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

impl ReceiptFilter {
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

    /// Returns the kind, if it is one of [`special_kinds`].
    fn special_kind(&self) -> Option<&'static str> {
        matches!(self.kind, "with_voids" | "return_without_receipt" | "with_discounts").then_some(self.kind)
    }

    /// Returns the filter for the index. It is empty if any receipt will do, since a scan finds those at once.
    fn clauses(&self) -> Vec<SearchClause> {
        let kinds = self.criteria().kinds;
        let clauses = [
            self.stores.as_ref().map(|stores| SearchClause::one_of(IndexField::Store, stores)),
            self.till.map(|till| SearchClause::one_of(IndexField::Till, [till])),
            self.shift.map(|shift| SearchClause::one_of(IndexField::Shift, [shift])),
            self.times.as_ref().map(|times| SearchClause::minutes(*times.start(), *times.end())),
            (!kinds.is_empty()).then(|| SearchClause::one_of(IndexField::Kind, kinds.iter().map(|kind| kind.as_str()))),
            self.special_kind().map(|kind| SearchClause::one_of(IndexField::Kind, [kind])),
            self.total.map(|total| SearchClause::one_of(IndexField::Total, [total.minor()])),
            self.cashiers.as_ref().map(|cashiers| SearchClause::one_of(IndexField::Cashier, cashiers.keys())),
            self.card.as_ref().map(|card| SearchClause::ending_like(IndexField::Card, std::slice::from_ref(card))),
            self.customers.as_ref().map(|numbers| SearchClause::ending_like(IndexField::Customer, numbers)),
            self.tender.map(|tender| SearchClause::one_of(IndexField::Tender, [tender.name()])),
            self.vat.map(|rate| SearchClause::one_of(IndexField::Vat, [rate.number()])),
            self.groups.as_ref().map(|groups| SearchClause::one_of(IndexField::Group, groups)),
            self.goods.as_ref().map(|goods| match goods {
                ItemFilter::Codes(codes) => SearchClause::item_codes(codes),
                ItemFilter::Text(words) => SearchClause::item_words(words),
            }),
        ];
        clauses.into_iter().flatten().collect()
    }

    /// Returns the texts that every receipt that is sought contains.
    fn texts(&self) -> Vec<&str> {
        let code = match &self.goods {
            Some(ItemFilter::Codes(codes)) if codes.len() == 1 => codes.first(),
            _ => None,
        };
        let group = self.groups.as_ref().filter(|groups| groups.len() == 1).map(|groups| &groups[0]);
        let texts = [code, self.card.as_ref(), group].into_iter().flatten().map(String::as_str);
        // The forms of one phone differ in what stands before its national digits.
        let only_number = self.customers.as_ref().filter(|numbers| numbers.len() == 1).map(|numbers| &numbers[0]);
        let customer = only_number.map(|number| {
            let national = phone::national_digits(number).and_then(|digits| number.rfind(&digits));
            &number[national.unwrap_or_default()..]
        });
        texts.chain(customer).collect()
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
            Some(ItemFilter::Codes(codes)) => codes.contains(&line.code.0),
            Some(ItemFilter::Text(text)) => has_words(&line.code.0, &line.name, text),
        };
        let is_by_cashier = |cashiers: &CashierTenures| {
            cashiers
                .get(&receipt.operator.0)
                .into_iter()
                .flatten()
                .any(|time| time.contains(&receipt.at.timestamp_millis()))
        };
        let at = receipt.at.time().with_nanosecond(0).unwrap_or_default();
        let mut proofs = receipt.tenders.iter().filter_map(|tender| tender.proof.as_ref());
        let mut ways = receipt.tenders.iter().filter_map(|tender| tender.way.as_ref());
        self.special_kind().is_none_or(|sought| special_kinds(receipt).any(|kind| kind == sought))
            && self.stores.as_ref().is_none_or(|stores| stores.iter().any(|store| store == receipt.store.as_str()))
            && self.times.as_ref().is_none_or(|times| is_within(times, at))
            && self.cashiers.as_ref().is_none_or(is_by_cashier)
            && self.customers.as_ref().is_none_or(|numbers| numbers.iter().any(|number| receipt.is_for(number)))
            && self.card.as_ref().is_none_or(|end| proofs.any(|proof| proof.card.ends_with(end)))
            && self.tender.is_none_or(|kind| receipt.tenders.iter().any(|tender| tender.tender == kind))
            && self.way.as_ref().is_none_or(|sought| ways.any(|way| way.id == *sought || way.name == *sought))
            && self.account.is_none_or(|account| posts_to(receipt, account))
            && self.vat.is_none_or(|rate| lines().any(|line| has_rate(line, rate)))
            && self
                .groups
                .as_ref()
                .is_none_or(|groups| lines().flat_map(|line| &line.group).any(|it| groups.contains(it)))
            && (self.goods.is_none() || lines().any(is_goods))
    }
}

/// A line with several taxes has the rate of each, and their sum.
fn has_rate(line: &ReceiptLine, rate: VatRate) -> bool {
    line.vat_rate == rate || line.taxes.iter().any(|tax| tax.rate == rate)
}

fn posts_to(receipt: &Receipt, account: BookAccount) -> bool {
    books::postings(&receipt.booked(&DepositItems::default())).iter().any(|posting| posting.account == account)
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

/// Reads about `size` receipts. Those of one moment are never parted, so that a position is exact.
async fn read_window(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    SearchCursor { day, before_ms }: SearchCursor,
    size: u64,
) -> Result<SearchWindow, DbErr> {
    let clauses = receipt_filter.clauses();
    if !clauses.is_empty()
        && let Some(hits) = receipt_index::find(db, day, before_ms, &clauses, size as usize).await?
    {
        return read_hits(db, receipt_filter, day, hits).await;
    }
    scan(db, receipt_filter, DayReceipts { day, before_ms, stores: receipt_filter.stores.as_deref() }, size).await
}

async fn read_hits(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    day: NaiveDate,
    mut hits: IndexHits,
) -> Result<SearchWindow, DbErr> {
    let texts = receipt_filter.texts();
    let mut window =
        SearchWindow { cost: INDEX_COST + hits.parts_read, first_ms: hits.more_before_ms, candidates: Vec::new() };
    hits.pointers.truncate(ROWS_MAX as usize);
    for pointers in hits.pointers.chunks(ROWS_AT_ONCE) {
        for row in trade::search::pointed_at(db, day, pointers).await? {
            window.consider(&row, receipt_filter, &texts);
        }
    }
    Ok(window)
}

/// The rows are streamed, so that one is decompressed while the database reads the next.
async fn scan(
    db: &DatabaseConnection,
    receipt_filter: &ReceiptFilter,
    receipts: DayReceipts<'_>,
    size: u64,
) -> Result<SearchWindow, DbErr> {
    let span = receipts.newest(db, size).await?;
    let in_window = span.receipts.unsigned_abs();
    let mut window = SearchWindow { first_ms: span.first_ms.filter(|_| in_window == size), ..SearchWindow::default() };
    if in_window > 0 {
        let texts = receipt_filter.texts();
        let rows = receipts.stream(db, window.first_ms.unwrap_or(i64::MIN), &receipt_filter.criteria(), ROWS_MAX);
        let mut rows = rows.ready_chunks(ROWS_AT_ONCE).flat_map(stream::iter);
        while let Some(row) = rows.try_next().await? {
            window.consider(&row, receipt_filter, &texts);
        }
    }
    window.cost = WINDOW_COST + window.cost.max(in_window / SKIPPED_PER_READ);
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
    while let Some(SearchCursor { day, before_ms }) =
        found.next.filter(|_| searched < budget && found.receipts.len() < FOUND_ENOUGH)
    {
        let mut read = read_window(db, receipt_filter, SearchCursor { day, before_ms }, window).await?;
        searched += read.cost;
        read.candidates.sort_by_key(|candidate| (std::cmp::Reverse(candidate.at_ms), candidate.uid));
        // A receipt that was deleted and then sent again is in the index twice.
        read.candidates.dedup_by_key(|candidate| candidate.uid);
        let mut last_ms = before_ms;
        for Candidate { uid, at_ms, kind, body } in read.candidates {
            if found.receipts.len() >= FOUND_ENOUGH && at_ms < last_ms {
                return Ok(SearchResults { next: Some(SearchCursor { day, before_ms: last_ms }), ..found });
            }
            match body.and_then(|body| from_body(&body)) {
                Ok(receipt) if receipt_filter.holds_for(&receipt) => {
                    last_ms = at_ms;
                    found.receipts.push(LoadedReceipt { kind, day, receipt });
                }
                Ok(_) => {}
                Err(error) => {
                    let number = number_of(db, uid).await?;
                    tracing::error!(number, %error, "a stored receipt cannot be read");
                    found.damaged.push(number);
                }
            }
        }
        if read.first_ms.is_some() {
            window = (window * 6).min(budget.saturating_sub(searched)).clamp(*WINDOWS.start(), *WINDOWS.end());
        }
        found.next = match read.first_ms {
            Some(before_ms) => Some(SearchCursor { day, before_ms }),
            None => last_day(db, receipt_filter, day.pred_opt()).await?,
        };
    }
    Ok(found)
}
