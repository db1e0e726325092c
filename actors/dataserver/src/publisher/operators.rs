//! Publishes operators: hashes their PINs and cards, and keeps cards unique.

use std::collections::{BTreeMap, HashMap};

use domain::ids::OperatorNumber;
use domain::validation_error;
use link::datasets::encoded::LiveDatasetRow;
use link::datasets::read::by_keys;
use link::datasets::{self, encoded};
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::{OPERATORS, Operator};
use runtime::actor::{Handle, Scope};

use super::{CataloguePublisher, DatasetChange, former_operators, not_stored, require_at_most};
use crate::invalid::InvalidRecord;
use crate::requests::{
    NewOperator, OPERATORS_MAX, PublishError, PublishSummary, PutOperators, ROWS_MAX, RemoveOperators,
};
use crate::{pin, rules};

impl Handle<PutOperators> for CataloguePublisher {
    async fn handle(&mut self, message: PutOperators, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        require_at_most(message.operators.len(), OPERATORS_MAX)?;
        message.operators.iter().try_for_each(rules::check_operator)?;

        let numbers = message.operators.iter().map(|operator| operator.number.0.as_str());
        let old_bodies = encoded::bodies(&self.ports.database.reader, OPERATORS, numbers).await.map_err(not_stored)?;
        let sets_card = message.operators.iter().any(|new| new.card.as_ref().is_some_and(|card| !card.is_empty()));
        let hashing = tokio::task::spawn_blocking(move || hash_all(message.operators, &old_bodies));
        let operators = hashing.await.map_err(not_stored)??;
        if sets_card {
            self.refuse_shared_cards(&operators).await?;
        }

        let rows = operators.iter().map(|operator| (operator.number.0.clone(), to_body(operator))).collect();
        self.publish(OPERATORS, DatasetChange::Put(rows)).await
    }
}

impl Handle<RemoveOperators> for CataloguePublisher {
    async fn handle(&mut self, message: RemoveOperators, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        require_at_most(message.numbers.len(), ROWS_MAX)?;
        let numbers = Vec::from_iter(message.numbers.into_iter().map(|number| number.0));
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, OPERATORS).await?;
        former_operators::keep(&transaction, &self.ports.clock, &numbers, None).await?;
        let written = self.write_logged(&transaction, OPERATORS, DatasetChange::Remove(numbers)).await?;
        transaction.commit().await?;
        Ok(self.committed(OPERATORS, written))
    }
}

impl CataloguePublisher {
    /// Gives an operator a number that nobody has now. The PIN, the card and the history stay theirs.
    pub(super) async fn renumber(
        &mut self,
        from: OperatorNumber,
        to: OperatorNumber,
    ) -> Result<PublishSummary, PublishError> {
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, OPERATORS).await?;
        let mut found: BTreeMap<String, Operator> = by_keys(&transaction, OPERATORS, [&*from.0, &*to.0]).await?;
        let Some(operator) = found.remove(&from.0).filter(|_| found.is_empty()) else {
            let taken = validation_error!("new_number", "bad-number-taken", given = to);
            return Err(InvalidRecord::Operator(from, taken).into());
        };

        let numbers = vec![from.0];
        former_operators::keep(&transaction, &self.ports.clock, &numbers, Some(&to)).await?;
        let row = (to.0.clone(), to_body(&Operator { number: to, ..operator }));
        let removed = self.write_logged(&transaction, OPERATORS, DatasetChange::Remove(numbers)).await?;
        let added = self.write_logged(&transaction, OPERATORS, DatasetChange::Put(vec![row])).await?;
        transaction.commit().await?;
        self.committed(OPERATORS, removed);
        Ok(self.committed(OPERATORS, added))
    }

    /// Refuse `incoming` if it would give two operators the same card.
    async fn refuse_shared_cards(&self, incoming: &[Operator]) -> Result<(), PublishError> {
        let mut all: BTreeMap<OperatorNumber, Operator> = BTreeMap::new();
        for LiveDatasetRow { body, .. } in
            encoded::all(&self.ports.database.reader, OPERATORS).await.map_err(not_stored)?
        {
            let operator: Operator = from_body(&body).map_err(not_stored)?;
            all.insert(operator.number.clone(), operator);
        }
        all.extend(incoming.iter().map(|new| (new.number.clone(), new.clone())));

        let mut holders: HashMap<&str, &OperatorNumber> = HashMap::new();
        for (number, operator) in &all {
            let Some(card) = &operator.card_hash else { continue };
            if let Some(holder) = holders.insert(card, number) {
                let is_new = |number: &OperatorNumber| incoming.iter().any(|new| new.number == *number);
                let (refused, holder) = if is_new(number) { (number, holder) } else { (holder, number) };
                let taken = validation_error!("card", "bad-card-taken", other = holder);
                return Err(InvalidRecord::Operator(refused.clone(), taken).into());
            }
        }
        Ok(())
    }
}

fn hash_all(operators: Vec<NewOperator>, old_bodies: &HashMap<String, Vec<u8>>) -> Result<Vec<Operator>, PublishError> {
    let hash = |new: NewOperator| {
        let old = old_bodies.get(&new.number.0).and_then(|body| from_body(body).ok());
        hashed(new, old)
    };
    operators.into_iter().map(hash).collect()
}

/// Replace the PIN and card by hashes. An unchanged PIN keeps its old hash, so the row is not published again.
pub(crate) fn hashed(new: NewOperator, old: Option<Operator>) -> Result<Operator, PublishError> {
    let mut stores = new.stores.or_else(|| old.as_ref().map(|old| old.stores.clone())).unwrap_or_default();
    stores.sort();
    stores.dedup();
    let tax_number = new.tax_number.or_else(|| old.as_ref()?.tax_number.clone()).filter(|text| !text.is_empty());

    let (old_hash, old_card) = old.map(|old| (old.pin_hash, old.card_hash)).unzip();
    let pin_hash = match (new.pin, old_hash) {
        (Some(pin), Some(old_hash)) if pin::verify(&pin, &old_hash) => old_hash,
        (Some(pin), _) => pin::hash(&pin).map_err(|error| PublishError::Refused(error.to_string()))?,
        (None, Some(old_hash)) => old_hash,
        (None, None) => {
            return Err(InvalidRecord::Other(validation_error!("", "bad-no-pin", given = new.number)).into());
        }
    };
    let card_hash = match new.card.as_deref() {
        None => old_card.flatten(),
        Some("") => None,
        Some(card) => Some(pin::card_hash(card)),
    };
    Ok(Operator { number: new.number, name: new.name, pin_hash, role: new.role, card_hash, stores, tax_number })
}
