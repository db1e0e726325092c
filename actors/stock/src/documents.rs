//! Keeps documents and their history.

mod body;
pub(crate) mod posting;

use db::bulk::{self, UpsertSpec};
use db::counters;
use db::trail::{self, TrailAction};
use domain::require;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::word::word_of;
use sea_orm::{ConnectionTrait, DbErr, Value};

use crate::catalogue::NamesByCode;
use crate::rows::{self, values};
use crate::{Stock, StockError, StockTransaction};

const DOCUMENT: UpsertSpec = UpsertSpec {
    key: &["id"],
    replace: &[
        "number",
        "state",
        "day",
        "party",
        "reference",
        "basis",
        "replaces",
        "is_open",
        "lines",
        "amount",
        "body",
    ],
    ..UpsertSpec::new("stock_document", &["store", "kind"])
};

/// `filter` follows `WHERE`.
pub(crate) async fn find(
    db: &impl ConnectionTrait,
    filter: &str,
    values: Vec<Value>,
) -> Result<Vec<StockDocument>, DbErr> {
    let bodies: Vec<String> = rows::all(db, &format!("SELECT body FROM stock_document WHERE {filter}"), values).await?;
    bodies.iter().map(|text| body::decode(text)).collect()
}

pub(crate) async fn get(db: &impl ConnectionTrait, id: i64) -> Result<StockDocument, StockError> {
    find(db, "id = ?", values![id]).await?.pop().ok_or(StockError::Unknown)
}

/// The posted deliveries of an order, or the arrivals of a transfer.
pub(crate) async fn answers(db: &impl ConnectionTrait, id: i64) -> Result<Vec<StockDocument>, DbErr> {
    find(db, "basis = ? AND state = 'posted' ORDER BY id", values![id]).await
}

/// Gives a new document its id.
pub(crate) async fn store(change: &StockTransaction, document: &mut StockDocument) -> Result<(), DbErr> {
    if document.id == 0 {
        let last = rows::one(&change.transaction, "SELECT COALESCE(MAX(id), 0) FROM stock_document", values![]).await?;
        document.id = counters::next(&change.transaction, "stock document", last.unwrap_or(0)).await?;
    }
    document.version += 1;
    // An order is done with its first delivery; a transfer when all has arrived.
    let is_open = document.state == DocumentState::Posted
        && match document.kind {
            StockDocumentKind::Order => answers(&change.transaction, document.id).await?.is_empty(),
            StockDocumentKind::Transfer => {
                !document.outstanding(&answers(&change.transaction, document.id).await?).is_empty()
            }
            _ => false,
        };
    let StockDocument { id, store, kind, number, state, party, reference, basis, replaces, .. } = &*document;
    let posted_at = document.at.filter(|_| document.state != DocumentState::Draft);
    let day = posted_at.unwrap_or_else(|| change.time_of(document)).date_naive();
    let lines = i64::try_from(document.lines.len()).unwrap_or(0);
    let mut row = values![*id, store, word_of(kind), *number, word_of(state), day, party, reference, *basis, *replaces];
    row.extend(values![is_open, lines, document.amount().minor(), body::encode(document)?]);
    bulk::write(&change.transaction, &DOCUMENT, row).await
}

/// Adds a line to the history of a document, or with id 0 to that of the periods.
pub(crate) async fn note(
    change: &StockTransaction,
    id: i64,
    who: &str,
    action: &str,
    detail: String,
) -> Result<(), DbErr> {
    let text = "INSERT INTO stock_change (document, number, at_ms, who, action, detail) \
                SELECT ?, COALESCE(MAX(number), 0) + 1, ?, ?, ?, ? FROM stock_change WHERE document = ?";
    rows::run(&change.transaction, text, values![id, change.now.timestamp_millis(), who, action, detail, id])
        .await
        .map(drop)
}

/// Tells the trail what somebody needs to enter the document again after a restore.
pub(crate) async fn note_in_trail(
    change: &StockTransaction,
    who: &str,
    verb: &str,
    document: &StockDocument,
) -> Result<(), DbErr> {
    const LINES_NAMED_MAX: usize = 200;
    let StockDocument { store, number, party, reference, lines, .. } = document;
    let kind = web::texts::humanise(word_of(&document.kind));
    let subject = if *number == 0 { format!("{kind} {store}") } else { format!("{kind} {store}-{number}") };
    let supplier =
        rows::one::<String>(&change.transaction, "SELECT name FROM stock_supplier WHERE id = ?", values![party])
            .await?;
    let party = supplier.filter(|_| document.kind.has_supplier()).unwrap_or_else(|| party.clone());
    let head = [change.time_of(document).format("%Y-%m-%d %H:%M").to_string(), party, reference.clone()];
    let names = NamesByCode::of(
        &change.transaction,
        lines.iter().take(LINES_NAMED_MAX).map(|line| line.item.as_str()).collect(),
    )
    .await?;
    let line = |it: &DocumentLine| {
        let price = it.price.map(|price| format!(" × {price}")).unwrap_or_default();
        format!("{} {}: {}{price}", it.item, names.get(&it.item), it.quantity)
    };
    let details = head.into_iter().filter(|part| !part.is_empty()).chain(lines.iter().take(LINES_NAMED_MAX).map(line));
    let action = TrailAction::new(crate::RECOVERY.area, verb, &subject)
        .by(who)
        .with_details(&Vec::from_iter(details).join("; "));
    trail::write(&change.transaction, &action).await.map(drop)
}

/// A draft that will replace `posted`.
pub(crate) fn correction(posted: StockDocument) -> StockDocument {
    StockDocument { replaces: posted.id, id: 0, number: 0, version: 0, state: DocumentState::Draft, ..posted }
}

fn check_unchanged(known: &StockDocument, version: u32) -> Result<(), ValidationError> {
    require!(known.state == DocumentState::Draft, "", "bad-not-draft");
    require!(known.version == version, "", "bad-changed");
    Ok(())
}

/// The first changed quantities, for the history.
fn changes(before: &StockDocument, after: &StockDocument) -> String {
    const NAMED_MAX: usize = 10;
    let old = before.quantities();
    let new = after.quantities();
    let items = new.keys().chain(old.keys().filter(|item| !new.contains_key(*item)));
    let shown = |quantity: Option<&_>| quantity.map_or_else(|| web::texts::NOTHING.to_owned(), ToString::to_string);
    let changed = items.filter(|item| old.get(*item) != new.get(*item));
    let mut named: Vec<String> = changed
        .take(NAMED_MAX + 1)
        .map(|item| format!("{item}: {} → {}", shown(old.get(item)), shown(new.get(item))))
        .collect();
    named.get_mut(NAMED_MAX).into_iter().for_each(|last| *last = "…".to_owned());
    named.extend((before.amount() != after.amount()).then(|| format!("Σ {} → {}", before.amount(), after.amount())));
    named.join("; ")
}

async fn save(change: &StockTransaction, who: &str, mut document: StockDocument) -> Result<StockDocument, StockError> {
    document.check()?;
    let mut before = StockDocument::default();
    if document.id != 0 {
        before = get(&change.transaction, document.id).await?;
        check_unchanged(&before, document.version)?;
        (document.kind, document.store) = (before.kind, before.store.clone());
    }
    (document.state, document.number) = (DocumentState::Draft, 0);
    store(change, &mut document).await?;
    note(change, document.id, who, "saved", changes(&before, &document)).await?;
    Ok(document)
}

impl Stock {
    pub async fn document(&self, id: i64) -> Result<StockDocument, StockError> {
        get(&self.database.reader, id).await
    }

    /// Stores a draft: a new one if its id is 0, else in place of the one with its id and version.
    pub async fn save(&self, who: &str, document: StockDocument) -> Result<StockDocument, StockError> {
        let change = self.begin().await?;
        let document = save(&change, who, document).await?;
        if !document.lines.is_empty() {
            note_in_trail(&change, who, "saved", &document).await?;
        }
        change.transaction.commit().await?;
        Ok(document)
    }

    /// Stores and posts a document, or does neither.
    pub async fn enter(&self, who: &str, document: StockDocument) -> Result<StockDocument, StockError> {
        self.index_catalogue().await?;
        let change = self.begin().await?;
        let document = posting::post(&change, who, save(&change, who, document).await?).await?;
        change.transaction.commit().await?;
        Ok(document)
    }

    /// Posts a draft, unless it has changed since `version`.
    pub async fn post(&self, who: &str, id: i64, version: u32) -> Result<StockDocument, StockError> {
        let change = self.begin().await?;
        let draft = get(&change.transaction, id).await?;
        check_unchanged(&draft, version)?;
        let document = posting::post(&change, who, draft).await?;
        change.transaction.commit().await?;
        Ok(document)
    }

    pub async fn reverse(&self, who: &str, id: i64) -> Result<(), StockError> {
        let change = self.begin().await?;
        posting::reverse(&change, who, get(&change.transaction, id).await?).await?;
        Ok(change.transaction.commit().await?)
    }

    /// Throws a draft away. It keeps its id and its history.
    pub async fn delete(&self, who: &str, id: i64, version: u32) -> Result<(), StockError> {
        let change = self.begin().await?;
        let mut draft = get(&change.transaction, id).await?;
        check_unchanged(&draft, version)?;
        draft.state = DocumentState::Deleted;
        store(&change, &mut draft).await?;
        note(&change, id, who, "deleted", String::new()).await?;
        note_in_trail(&change, who, "deleted", &draft).await?;
        Ok(change.transaction.commit().await?)
    }

    /// A draft that corrects a posted document.
    pub async fn correct(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let open = find(&self.database.reader, "replaces = ? AND state = 'draft'", values![id]).await?.pop();
        match open {
            Some(draft) => Ok(draft),
            None => self.save(who, correction(self.document(id).await?)).await,
        }
    }

    /// A draft that receives what an order or a transfer has not brought yet.
    pub async fn receive(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let reader = &self.database.reader;
        if let Some(draft) = find(reader, "basis = ? AND state = 'draft' AND replaces = 0", values![id]).await?.pop() {
            return Ok(draft);
        }
        let basis = get(reader, id).await?;
        let (kind, store, party) = match (basis.kind, basis.state) {
            (StockDocumentKind::Order, DocumentState::Posted) => {
                (StockDocumentKind::Delivery, &basis.store, &basis.party)
            }
            (StockDocumentKind::Transfer, DocumentState::Posted) => {
                (StockDocumentKind::Arrival, &basis.party, &basis.store)
            }
            _ => return Err(domain::validation_error!("", "bad-basis").into()),
        };
        let lines = basis.outstanding(&answers(reader, id).await?);
        self.save(who, StockDocument { party: party.clone(), basis: id, lines, ..StockDocument::new(kind, store) })
            .await
    }
}
