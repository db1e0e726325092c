//! Drafts the documents that follow a posted delivery: a credit note, freight, and a return to the supplier.

use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};

use super::cost_changes::posted_delivery;
use super::queries;
use crate::{Stock, StockError};

impl Stock {
    /// Finds or makes the draft of a supplier's credit note for a posted delivery. Its lines have no prices yet.
    pub async fn credit(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let unpriced = |line| DocumentLine { price: None, ..line };
        self.follow_up(who, id, StockDocumentKind::CreditNote, |delivery| StockDocument {
            lines: accepted_lines(&delivery).map(unpriced).collect(),
            party: delivery.party,
            ..StockDocument::default()
        })
        .await
    }

    /// Finds or makes the draft that adds freight or duty to a posted delivery. It has no charge yet, and names nobody,
    /// because a carrier or the customs are owed it more often than the supplier of the goods.
    pub async fn charge(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        self.follow_up(who, id, StockDocumentKind::LandedCost, |_| StockDocument::default()).await
    }

    /// Finds or makes the draft that returns the goods of a posted delivery, at its prices and against its invoice.
    pub async fn send_back(&self, who: &str, id: i64) -> Result<StockDocument, StockError> {
        let successors = program::items::successors(&self.database.reader).await?;
        let of_today = |line: DocumentLine| DocumentLine { item: successors.current(&line.item).to_owned(), ..line };
        self.follow_up(who, id, StockDocumentKind::SupplierReturn, |delivery| StockDocument {
            lines: accepted_lines(&delivery).map(of_today).collect(),
            party: delivery.party,
            place: delivery.place,
            ..StockDocument::default()
        })
        .await
    }

    /// `contents` gives what a new draft takes from the delivery.
    async fn follow_up(
        &self,
        who: &str,
        id: i64,
        kind: StockDocumentKind,
        contents: impl FnOnce(StockDocument) -> StockDocument,
    ) -> Result<StockDocument, StockError> {
        let reader = &self.database.reader;
        let delivery = posted_delivery(reader, id).await?;
        let store = delivery.store.clone();
        match queries::draft_answer(reader, id, kind).await?.filter(|draft| draft.store == store) {
            Some(draft) => Ok(draft),
            None => self.save(who, StockDocument { kind, store, basis: id, ..contents(delivery) }).await,
        }
    }
}

fn accepted_lines(delivery: &StockDocument) -> impl Iterator<Item = DocumentLine> {
    let accepted = delivery.lines.iter().filter(|line| line.accepted().is_positive());
    accepted.map(|line| DocumentLine {
        price: line.price,
        vat: line.vat,
        ..DocumentLine::new(&line.item, line.accepted())
    })
}
