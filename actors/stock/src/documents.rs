//! Keeps documents and their history.

pub(crate) mod body;
pub(crate) mod booking;
pub(crate) mod claims;
mod cost_changes;
mod follow_ups;
pub(crate) mod items;
pub(crate) mod orders;
pub(crate) mod places;
pub(crate) mod posting;
pub(crate) mod queries;
pub(crate) mod review;

use db::bulk::{self, UpsertSpec};
use db::trail::{self, Redo, TrailAction};
use db::{QueryExt, counters};
use domain::require;
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::word::word_of;
use sea_orm::DbErr;

use crate::catalogue::NamesByCode;
use crate::rows::values;
use crate::rules::document::orders::OrderRest;
use crate::rules::document::{check_draft, outstanding};
use crate::{Stock, StockError, StockTransaction, recovery};
pub(crate) use queries::{answers, get};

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

/// A transfer is done when all has arrived, and an order also when its rest is closed.
async fn awaits_goods(change: &StockTransaction, document: &StockDocument) -> Result<bool, DbErr> {
    let can_wait = matches!(document.kind, StockDocumentKind::Order | StockDocumentKind::Transfer);
    if document.state != DocumentState::Posted || !can_wait {
        return Ok(false);
    }
    let answers = answers(&change.transaction, document.id).await?;
    let is_closed = document.kind == StockDocumentKind::Order
        && orders::rest_of(&change.transaction, document.id, &answers).await? == OrderRest::Closed;
    Ok(!is_closed && !outstanding(document, &answers).is_empty())
}

/// Writes the document's next version. A new document gets its id.
pub(crate) async fn store(change: &StockTransaction, document: &mut StockDocument) -> Result<(), DbErr> {
    if document.id == 0 {
        let last = db::sql("SELECT MAX(id) FROM stock_document", []).fetch_value(&change.transaction).await?;
        document.id = counters::next(&change.transaction, "stock document", last.unwrap_or(0)).await?;
    }
    document.version += 1;
    let is_open = awaits_goods(change, document).await?;

    let StockDocument { id, store, kind, number, state, party, reference, basis, replaces, .. } = &*document;
    let day = match document.at.filter(|_| document.state != DocumentState::Draft) {
        Some(posted_at) => document.day_of(posted_at),
        None => change.clock.of_store(store).day_of(change.time_of(document)),
    };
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
                SELECT $1, COALESCE(MAX(number), 0) + 1, $2, $3, $4, $5 FROM stock_change WHERE document = $1";
    let values = values![id, change.origin.at_ms.unwrap_or(change.now.timestamp_millis()), who, action, detail];
    db::sql(text, values).execute(&change.transaction).await.map(drop)
}

/// Tells the trail how a restore brings the document back as it is now.
pub(crate) async fn note_in_trail(
    change: &StockTransaction,
    who: &str,
    verb: &str,
    document: &StockDocument,
) -> Result<(), DbErr> {
    if !change.lists_in_trail {
        return Ok(());
    }
    let redo = recovery::redo_of_document(change, who, document).await?;
    list_in_trail(change, who, verb, document, redo).await
}

/// Describes the document for the report of a restore.
pub(crate) async fn list_in_trail(
    change: &StockTransaction,
    who: &str,
    verb: &str,
    document: &StockDocument,
    redo: Redo,
) -> Result<(), DbErr> {
    const LINES_NAMED_MAX: usize = 200;
    if !change.lists_in_trail {
        return Ok(());
    }
    let StockDocument { store, number, party, reference, lines, .. } = document;
    let kind = web::texts::humanise(word_of(&document.kind));
    let subject = if *number == 0 { format!("{kind} {store}") } else { format!("{kind} {store}-{number}") };

    let supplier = crate::suppliers::of_document(&change.transaction, document).await?;
    let party = supplier.map_or_else(|| party.clone(), |supplier| supplier.name);
    let time = change.time_of(document).format("%Y-%m-%d %H:%M").to_string();
    let mut details = vec![time, party, reference.clone()];
    details.retain(|detail| !detail.is_empty());

    let lines = &lines[..lines.len().min(LINES_NAMED_MAX)];
    let names = NamesByCode::of(&change.transaction, lines.iter().map(|line| line.item.as_str()).collect()).await?;
    for line in lines {
        let price = line.price.map(|price| format!(" × {price}")).unwrap_or_default();
        details.push(format!("{} {}: {}{price}", line.item, names.get(&line.item), line.quantity));
    }

    let action = TrailAction::new(crate::RECOVERY.area, verb, &subject).by(who).with_details(&details.join("; "));
    trail::write(&change.transaction, &action.redone_by(redo)).await.map(drop)
}

/// A draft that will replace `posted`.
pub(crate) fn correction(posted: StockDocument) -> StockDocument {
    StockDocument { replaces: posted.id, id: 0, number: 0, version: 0, state: DocumentState::Draft, ..posted }
}

fn check_unchanged(stored: &StockDocument, version: u32) -> Result<(), ValidationError> {
    require!(stored.state == DocumentState::Draft, "", "bad-not-draft");
    require!(stored.version == version, "", "bad-changed");
    Ok(())
}

/// Names the first changed quantities, for the history.
fn describe_changes(before: &StockDocument, after: &StockDocument) -> String {
    const NAMED_MAX: usize = 10;
    let old = before.quantities();
    let new = after.quantities();
    let items = new.keys().chain(old.keys().filter(|item| !new.contains_key(*item)));
    let display = |quantity: Option<&_>| quantity.map_or_else(|| web::texts::NOTHING.to_owned(), ToString::to_string);

    let mut changes = Vec::new();
    for item in items.filter(|item| old.get(*item) != new.get(*item)) {
        if changes.len() == NAMED_MAX {
            changes.push("…".to_owned());
            break;
        }
        changes.push(format!("{item}: {} → {}", display(old.get(item)), display(new.get(item))));
    }
    if before.amount() != after.amount() {
        changes.push(format!("Σ {} → {}", before.amount(), after.amount()));
    }
    changes.join("; ")
}

async fn save(change: &StockTransaction, who: &str, mut document: StockDocument) -> Result<StockDocument, StockError> {
    check_draft(&document)?;
    let mut before = StockDocument::default();
    if document.id != 0 {
        before = get(&change.transaction, document.id).await?;
        check_unchanged(&before, document.version)?;
        document.kind = before.kind;
        document.store = before.store.clone();
    }

    if document.kind == StockDocumentKind::LandedCost {
        posting::keep_source_codes(change, &mut document).await?;
        cost_changes::spread_charge(change, &mut document).await?;
    }
    places::admit(change, &mut document).await?;
    document.state = DocumentState::Draft;
    document.number = 0;
    store(change, &mut document).await?;
    note(change, document.id, who, "saved", describe_changes(&before, &document)).await?;
    Ok(document)
}

/// Without `rest`, what was last decided about the rest of a delivery's order still holds.
async fn post(
    change: &StockTransaction,
    who: &str,
    draft: StockDocument,
    rest: Option<OrderRest>,
) -> Result<StockDocument, StockError> {
    let usual = orders::usual_rest(&change.transaction, &draft).await?;
    let document = Box::pin(posting::post(change, who, draft)).await?;
    if let Some(rest) = rest.or(usual) {
        orders::decide_with(change, who, &document, rest).await?;
    }
    Ok(document)
}

impl StockTransaction {
    /// The shop goes on selling until a count is posted, so its lines are of now unless they or the count have a time.
    pub(crate) async fn save_draft(&self, who: &str, mut document: StockDocument) -> Result<StockDocument, StockError> {
        if document.kind == StockDocumentKind::Count && document.at.is_none() {
            for line in &mut document.lines {
                line.counted_ms.get_or_insert(self.now.timestamp_millis());
            }
        }
        let document = save(self, who, document).await?;
        if !document.lines.is_empty() {
            note_in_trail(self, who, "saved", &document).await?;
        }
        Ok(document)
    }

    pub(crate) async fn enter(
        &self,
        who: &str,
        document: StockDocument,
        rest: Option<OrderRest>,
    ) -> Result<StockDocument, StockError> {
        let draft = save(self, who, document).await?;
        post(self, who, draft, rest).await
    }

    pub(crate) async fn post_draft(&self, who: &str, id: i64, version: u32) -> Result<StockDocument, StockError> {
        let draft = get(&self.transaction, id).await?;
        check_unchanged(&draft, version)?;
        post(self, who, draft, None).await
    }

    pub(crate) async fn reverse(&self, who: &str, id: i64) -> Result<(), StockError> {
        posting::reverse(self, who, get(&self.transaction, id).await?).await
    }
}

impl Stock {
    pub async fn document(&self, id: i64) -> Result<StockDocument, StockError> {
        get(&self.database.reader, id).await
    }

    /// Stores a draft: a new one if its id is 0, else in place of the one with its id and version.
    pub async fn save(&self, who: &str, document: StockDocument) -> Result<StockDocument, StockError> {
        let change = self.begin().await?;
        let document = change.save_draft(who, document).await?;
        change.transaction.commit().await?;
        Ok(document)
    }

    /// Stores and posts a document, or does neither.
    pub async fn enter(&self, who: &str, document: StockDocument) -> Result<StockDocument, StockError> {
        self.enter_with_rest(who, document, None).await
    }

    /// Does the same, and for the delivery of an order also decides about the order's rest.
    pub(crate) async fn enter_with_rest(
        &self,
        who: &str,
        document: StockDocument,
        rest: Option<OrderRest>,
    ) -> Result<StockDocument, StockError> {
        self.index_catalogue().await?;
        let change = self.begin().await?;
        let document = change.enter(who, document, rest).await?;
        change.transaction.commit().await?;
        self.hand_over_after(&document).await;
        Ok(document)
    }

    /// Posts a draft, unless it has changed since `version`.
    pub async fn post(&self, who: &str, id: i64, version: u32) -> Result<StockDocument, StockError> {
        let change = self.begin().await?;
        let document = change.post_draft(who, id, version).await?;
        change.transaction.commit().await?;
        self.hand_over_after(&document).await;
        Ok(document)
    }

    pub async fn reverse(&self, who: &str, id: i64) -> Result<(), StockError> {
        let change = self.begin().await?;
        change.reverse(who, id).await?;
        change.transaction.commit().await?;
        self.hand_over_now().await;
        Ok(())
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

    /// Finds or makes the draft that corrects a posted document.
    pub async fn correct(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let reader = &self.database.reader;
        let original = get(reader, id).await?;
        // Posting the copy would say the same, but only after all the typing.
        if original.state != DocumentState::Reversed {
            posting::check_reversal(&original, &answers(reader, id).await?)?;
        }
        match queries::correction_of(reader, id, DocumentState::Draft).await? {
            Some(draft) => Ok(draft),
            None => self.save(who, correction(original)).await,
        }
    }

    /// Finds or makes the draft that receives what an order or a transfer has not brought yet.
    pub async fn receive(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let reader = &self.database.reader;
        let basis = get(reader, id).await?;
        let draft = match (basis.kind, basis.state) {
            (StockDocumentKind::Order, DocumentState::Posted) => StockDocument {
                party: basis.party.clone(),
                ..StockDocument::new(StockDocumentKind::Delivery, &basis.store)
            },
            (StockDocumentKind::Transfer, DocumentState::Posted) => StockDocument {
                party: basis.store.clone(),
                ..StockDocument::new(StockDocumentKind::Arrival, &basis.party)
            },
            _ => return Err(domain::validation_error!("", "bad-basis").into()),
        };
        if let Some(begun) = queries::draft_answer(reader, id, draft.kind).await? {
            return Ok(begun);
        }
        let lines = outstanding(&basis, &answers(reader, id).await?);
        self.save(who, StockDocument { basis: id, lines, ..draft }).await
    }
}
