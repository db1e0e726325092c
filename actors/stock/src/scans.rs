//! Takes a phone's scans into documents, each exactly once, however often and however late it is sent.

use chrono::{DateTime, FixedOffset, TimeDelta};
use db::{Executor, QueryExt, SelectExt};
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, LINES_MAX, StockDocument, StockDocumentKind};
use domain::validation::{ValidationError, check_count, check_text};
use migrations::stock::stock_change;
use schemars::JsonSchema;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter};
use serde::Deserialize;
use web::rights::StoreScope;

use crate::catalogue::{ItemFinder, ItemMatch};
use crate::rows::values;
use crate::rules::document::check_line;
use crate::{Stock, StockError, StockTransaction, documents, offers, setup};

pub(crate) const BATCH_MAX: usize = 200;
const ID_CHARS_MAX: usize = 64;
/// No barcode that shops use holds this much.
const CODE_CHARS_MAX: usize = 300;
/// An older scan is from a phone whose clock was set in between.
const AGE_MAX: TimeDelta = TimeDelta::days(60);
/// At most this many corrections of corrections are followed.
const CORRECTIONS_MAX: usize = 1_000;
/// The trail gets a longer draft only after some of its scans, because each copy has all the lines.
const ALWAYS_KEPT_LINES: usize = 200;
const SCANS_PER_COPY: u32 = 25;

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(inline, extend("required" = ["id", "document", "code", "quantity"]))]
pub struct CountScan {
    /// Made by the phone; a second scan with it changes nothing.
    pub id: String,
    pub document: i64,
    pub code: String,
    /// Of what the code stands for: pieces, packs or labels.
    pub quantity: Quantity,
    /// How long ago it was scanned. A difference, since a phone's clock may be wrong.
    pub age_ms: i64,
    pub is_damaged: bool,
    /// It takes back a scan of the same code and quantity.
    pub is_undo: bool,
}

/// What became of a scan.
#[derive(Debug)]
pub struct ScanOutcome {
    /// The item's code, or the scanned one if no item has it.
    pub item: String,
    /// The document now has this much of the item.
    pub total: Quantity,
    /// The document was posted already, so the scan is on a draft that corrects it.
    pub is_late: bool,
}

struct AcceptedScan {
    item: String,
    /// It is false if the phone has sent this scan before.
    is_new: bool,
}

/// Finds the draft that takes scans for the document `id`: itself, or its correction.
async fn draft_for(change: &StockTransaction, id: i64, stores: &StoreScope) -> Result<StockDocument, StockError> {
    let mut document = documents::get(&change.transaction, id).await?;
    if !stores.has(&document.store) {
        return Err(StockError::Unknown);
    }
    for _ in 0..CORRECTIONS_MAX {
        let Some(next) = documents::queries::latest_correction(&change.transaction, document.id).await? else { break };
        document = next;
    }
    Ok(match document.state {
        DocumentState::Draft | DocumentState::Deleted => StockDocument { state: DocumentState::Draft, ..document },
        DocumentState::Posted | DocumentState::Reversed => {
            StockDocument { is_scanned: true, ..documents::correction(document) }
        }
    })
}

/// Prefers a line with the scanned expiry date. Otherwise either the line or the scan must be without a date.
fn find_line(lines: &[DocumentLine], found: &ItemMatch) -> Option<usize> {
    let same_date = lines.iter().position(|line| line.item == found.item && line.expires == found.expires);
    same_date.or_else(|| {
        lines.iter().position(|line| line.item == found.item && (line.expires.is_none() || found.expires.is_none()))
    })
}

/// Until the first scan, what was ordered or invoiced is only assumed to be there.
fn clear_assumed_quantity(line: &mut DocumentLine) {
    if line.expected.is_some() {
        line.quantity = Quantity::ZERO;
        line.damaged = Quantity::ZERO;
    }
}

/// Leaves the document as it was if the scan is refused.
fn add_scan(
    document: &mut StockDocument,
    scan: &CountScan,
    found: &ItemMatch,
    at: DateTime<FixedOffset>,
) -> Result<(), ValidationError> {
    let amount = found.each.times(scan.quantity);
    check_line(&DocumentLine::new(&found.item, amount))?;

    let index = find_line(&document.lines, found);
    let mut line = match index {
        Some(index) => document.lines[index].clone(),
        None => DocumentLine::new(&found.item, Quantity::ZERO),
    };
    let is_first_scan = document.kind.receives() && !document.is_scanned;
    if is_first_scan {
        clear_assumed_quantity(&mut line);
    }

    let change = if scan.is_undo { -amount.min(line.quantity) } else { amount };
    line.quantity = line.quantity + change;
    if scan.is_damaged && document.kind.receives() {
        line.damaged = line.damaged + change;
    }
    line.damaged = line.damaged.clamp(Quantity::ZERO, line.quantity);
    line.scans = if scan.is_undo { line.scans.saturating_sub(1) } else { line.scans + 1 };
    line.expires = line.expires.or(found.expires);
    if document.kind == StockDocumentKind::Count && !scan.is_undo {
        line.counted_ms = line.counted_ms.max(Some(at.timestamp_millis()));
    }
    check_line(&line)?;
    check_count("lines", document.lines.len() + usize::from(index.is_none()), LINES_MAX)?;

    if is_first_scan {
        document.lines.iter_mut().for_each(clear_assumed_quantity);
    }
    document.is_scanned = true;
    document.at.get_or_insert(at);

    // A count of zero would empty the item's stock, so a line whose scans were all undone goes.
    let is_gone = scan.is_undo && line.scans == 0 && line.quantity.is_zero() && line.expected.is_none();
    match index {
        Some(index) if is_gone => {
            document.lines.remove(index);
        }
        Some(index) => document.lines[index] = line,
        None if is_gone => {}
        None => document.lines.push(line),
    }
    Ok(())
}

impl Stock {
    /// Returns one result for each scan. `now` is the time of the server that the phone talks to.
    pub async fn take_scans(
        &self,
        who: &str,
        stores: &StoreScope,
        now: DateTime<FixedOffset>,
        scans: &[CountScan],
    ) -> Result<Vec<Result<ScanOutcome, StockError>>, DbErr> {
        self.index_catalogue().await?;
        let change = self.begin().await?;
        let finder = ItemFinder::new(&change.transaction, now.date_naive()).await?;

        let mut results = Vec::new();
        for scans in scans.chunk_by(|one, next| one.document == next.document) {
            let mut document = match draft_for(&change, scans[0].document, stores).await {
                Ok(document) => document,
                Err(StockError::Database(error)) => return Err(error),
                Err(_) => {
                    results.extend(scans.iter().map(|_| Err(StockError::Unknown)));
                    continue;
                }
            };

            let mut added = 0;
            for scan in scans {
                match take_scan(&change, &finder, &mut document, who, now, scan).await {
                    Err(StockError::Database(error)) => return Err(error),
                    Err(refused) => results.push(Err(refused)),
                    Ok(AcceptedScan { item, is_new }) => {
                        added += usize::from(is_new);
                        let total =
                            document.lines.iter().filter(|line| line.item == item).map(|line| line.quantity).sum();
                        results.push(Ok(ScanOutcome { item, total, is_late: is_new && document.id != scan.document }));
                    }
                }
            }

            if added > 0 {
                fill_prices(&change.transaction, &mut document, stores).await?;
                documents::store(&change, &mut document).await?;
                note_once(&change, document.id, who).await?;
                if document.lines.len() <= ALWAYS_KEPT_LINES || document.version.is_multiple_of(SCANS_PER_COPY) {
                    documents::note_in_trail(&change, who, "saved", &document).await?;
                } else {
                    let redo = crate::recovery::redo_by_later_copy(&document);
                    documents::list_in_trail(&change, who, "saved", &document, redo).await?;
                }
            }
        }
        change.transaction.commit().await?;
        Ok(results)
    }
}

async fn take_scan(
    change: &StockTransaction,
    finder: &ItemFinder<'_>,
    document: &mut StockDocument,
    who: &str,
    now: DateTime<FixedOffset>,
    scan: &CountScan,
) -> Result<AcceptedScan, StockError> {
    check_text("", &scan.id, ID_CHARS_MAX)?;
    // GS1 codes have a control character as their separator.
    let code: String = scan.code.chars().filter(|letter| !letter.is_control()).collect();
    check_text("item", code.trim(), CODE_CHARS_MAX)?;
    check_line(&DocumentLine::new("-", scan.quantity))?;

    let found = finder.find(scan.code.trim()).await?.unwrap_or_else(|| ItemMatch::one(code.trim()));
    let known = db::sql("SELECT id FROM stock_scan WHERE id = $1", values![&scan.id]);
    let is_new = known.fetch_value::<String>(&change.transaction).await?.is_none();
    if is_new {
        let at = now - TimeDelta::milliseconds(scan.age_ms.clamp(0, AGE_MAX.num_milliseconds()));
        add_scan(document, scan, &found, at)?;
        let quantity = if scan.is_undo { -scan.quantity } else { scan.quantity }.thousandths();
        let row = values![&scan.id, scan.document, code, quantity, at.timestamp_millis(), who];
        db::sql("INSERT INTO stock_scan VALUES ($1, $2, $3, $4, $5, $6)", row).execute(&change.transaction).await?;
    }
    Ok(AcceptedScan { item: found.item, is_new })
}

/// Lines without a price get that of the item's last delivery.
pub(crate) async fn fill_prices(
    db: &dyn Executor,
    document: &mut StockDocument,
    reader_stores: &StoreScope,
) -> Result<(), DbErr> {
    // The price of a credit note is what comes off, so the last delivery's would credit everything.
    if document.kind.changes_cost() {
        return Ok(());
    }
    let unpriced = document.lines.iter().filter(|line| document.kind.has_supplier() && line.price.is_none());
    let items = Vec::from_iter(unpriced.map(|line| line.item.as_str()));
    let offers = offers::for_items(db, &document.party, &items).await?;
    let terms = setup::terms(db, &document.store, Some(items), reader_stores).await?;
    for line in &mut document.lines {
        let offer = offers.get(&line.item);
        let terms = terms.get(&line.item);
        // The store's last price may be that of the item's usual supplier, and not of this one.
        let is_usual_supplier = terms.is_some_and(|terms| terms.supplier.as_ref() == Some(&document.party));
        let last_from_supplier = offer.and_then(|offer| offer.last_price).filter(|_| !is_usual_supplier);
        let agreed = offer.and_then(|offer| offer.terms.price);
        let last = last_from_supplier.filter(|_| reader_stores.is_all()).or(terms.and_then(|terms| terms.price));
        line.price = line.price.or(agreed).or(last);
    }
    Ok(())
}

/// The history names everybody who scanned, but not every scan.
async fn note_once(change: &StockTransaction, id: i64, who: &str) -> Result<(), DbErr> {
    let noted = stock_change::Entity::find()
        .filter(stock_change::Column::Document.eq(id))
        .filter(stock_change::Column::Who.eq(who))
        .filter(stock_change::Column::Action.eq("scanned"));
    match noted.fetch_optional(&change.transaction).await? {
        Some(_) => Ok(()),
        None => documents::note(change, id, who, "scanned", String::new()).await,
    }
}
