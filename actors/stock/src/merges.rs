//! Follows items that are merged or get another code.
//!
//! Movements never change (SK-1), so a production hands the old code's goods to its successor, at their cost. A receipt
//! or a document that brings the old code later leaves a rest there, and that is handed over in the same way. If it
//! leaves a shortage, the earlier handover was too large and is corrected.

use std::collections::{BTreeMap, BTreeSet};

use db::QueryExt;
use db::bulk::{self, UpsertSpec};
use domain::item::merge::{GoodsChange, ItemMerge, Successors};
use domain::limits::QUANTITY_MAX;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};

use crate::documents::{self, queries};
use crate::rows::values;
use crate::rules::ExpiryLots;
use crate::rules::document::check_open;
use crate::rules::movements::HANDOVER;
use crate::rules::recipe::Recipe;
use crate::{Stock, StockError, StockTransaction, ledger, setup};

/// One round hands over at most this many rests.
const RESTS_MAX: usize = 200;
const SUCCESSOR: UpsertSpec = UpsertSpec {
    key: &["code"],
    replace: &["successor"],
    ..UpsertSpec::new("stock_item", &["name", "search", "item_group", "barcodes"])
};

#[derive(FromQueryResult)]
struct MergedRest {
    store: String,
    item: String,
    successor: String,
}

/// Returns SQL for the code that stands today for `code`, which is SQL too.
pub(crate) fn current_code_sql(code: &str) -> String {
    format!("COALESCE((SELECT successor FROM stock_item m WHERE m.code = {code}), {code})")
}

pub(crate) async fn index_successors(transaction: &DatabaseTransaction) -> Result<(), DbErr> {
    db::sql("UPDATE stock_item SET successor = NULL WHERE successor IS NOT NULL", []).execute(transaction).await?;
    let successors = program::items::successors(transaction).await?;
    let rows = successors.iter().flat_map(|(old, current)| values![old, "", "", "", "", current]);
    bulk::write(transaction, &SUCCESSOR, rows.collect()).await
}

/// Tells whether the line of a production moves goods between two codes of one item.
pub(crate) fn is_handover(line: &DocumentLine, successors: &Successors) -> bool {
    let [(part, quantity)] = &line.parts[..] else { return false };
    *quantity == line.quantity && successors.current(part) == successors.current(&line.item)
}

/// Goods keep their dates, which are taken from `lots`. A rest below zero is filled from the successor's goods.
fn handover_lines(rest: &MergedRest, quantity: Quantity, lots: &mut ExpiryLots) -> Vec<DocumentLine> {
    let line = |giver: &String, taker: &String, amount: Quantity| {
        let amount = amount.min(QUANTITY_MAX);
        DocumentLine { parts: vec![(giver.clone(), amount)], ..DocumentLine::new(taker, amount) }
    };
    if !quantity.is_positive() {
        return vec![line(&rest.successor, &rest.item, -quantity)];
    }
    let mut lines = Vec::new();
    let mut undated = quantity;
    for (day, dated) in lots {
        let amount = undated.min(*dated);
        *dated = *dated - amount;
        undated = undated - amount;
        lines.push(DocumentLine { expires: Some(*day), ..line(&rest.item, &rest.successor, amount) });
    }
    lines.push(line(&rest.item, &rest.successor, undated));
    lines.retain(|line| line.quantity.is_positive());
    lines
}

impl Stock {
    pub(crate) async fn follow_goods(&self, change: &GoodsChange) -> Result<(), StockError> {
        self.index_catalogue().await?;
        match change {
            GoodsChange::Group(rename) => self.follow_rename(rename).await,
            // The index still has archived variants under the old code.
            GoodsChange::Product(recode) => {
                let update = "UPDATE stock_item SET product = $1 WHERE product = $2";
                Ok(db::sql(update, values![&recode.code, &recode.product])
                    .execute(&self.database.writer)
                    .await
                    .map(drop)?)
            }
            GoodsChange::Item(merge) => {
                // A restore brings back the merge itself, and all of this is then done again.
                self.unlisted().merge_recipes(merge).await?;
                let change = self.unlisted().begin().await?;
                merge_terms(&change.transaction, merge).await?;
                merge_unfinished(&change, merge).await?;
                change.transaction.commit().await?;
                Ok(self.hand_over_rests().await?)
            }
        }
    }

    async fn merge_recipes(&self, merge: &ItemMerge) -> Result<(), StockError> {
        let reader = &self.database.reader;
        let now_ms = self.clock.now_ms();
        let items: Vec<String> = db::sql("SELECT DISTINCT item FROM stock_recipe", []).fetch_column(reader).await?;
        let recipes = setup::recipes_of(reader, items.iter().map(String::as_str).collect()).await?;
        let mut changed = BTreeMap::new();
        for item in &items {
            let Some(recipe) = recipes.of(item, now_ms) else { continue };
            let mut product = item.clone();
            if recipes.of(&merge.into.0, now_ms).is_none() {
                merge.follow(&mut product);
            }
            let followed = with_merged_part(recipe, &product, merge);
            if product != *item || followed != *recipe {
                changed.insert(product, followed);
            }
        }
        if changed.is_empty() {
            return Ok(());
        }
        match self.put_recipes(changed).await {
            // The recipes would lead in a circle. They stay, and what they take of the old code is handed over.
            Err(StockError::Invalid(_)) => Ok(()),
            stored => stored,
        }
    }

    /// Only a document that corrects or answers another keeps the code of a merged item.
    pub(crate) async fn hand_over_after(&self, posted: &StockDocument) {
        if posted.replaces != 0 || posted.basis != 0 {
            self.hand_over_now().await;
        }
    }

    /// It spares the next page a wait for the next round, which tries again if this fails.
    pub(crate) async fn hand_over_now(&self) {
        if let Err(error) = Box::pin(self.hand_over_rests()).await {
            tracing::warn!(%error, "the rests of merged items wait");
        }
    }

    /// Leaves no goods and no shortage under an old code.
    pub(crate) async fn hand_over_rests(&self) -> Result<(), DbErr> {
        let select = format!(
            "SELECT b.store, b.item, i.successor FROM stock_item i CROSS JOIN stock_store s CROSS JOIN stock_balance b \
             WHERE i.successor IS NOT NULL AND b.store = s.store AND b.item = i.code AND b.quantity <> 0 LIMIT {RESTS_MAX}"
        );
        for rest in db::sql(select, []).fetch_rows::<MergedRest>(&self.database.reader).await? {
            match Box::pin(self.unlisted().hand_over(&rest)).await {
                Err(StockError::Database(error)) => return Err(error),
                // Today may be closed. The next round tries again.
                Err(error) => tracing::debug!(%error, item = rest.item, "the rest of a merged item waits"),
                Ok(()) => {}
            }
        }
        Ok(())
    }

    async fn hand_over(&self, rest: &MergedRest) -> Result<(), StockError> {
        let change = self.begin().await?;
        let balances = ledger::balances(&change.transaction, &rest.store, vec![&rest.item]).await?;
        let Some(balance) = balances.get(&rest.item) else { return Ok(()) };
        let mut lots = balance.lots.clone();
        for (place, quantity) in &balance.places {
            let quantity = *quantity + take_back(&change, rest, place, -*quantity).await?;
            if quantity.is_zero() {
                continue;
            }
            let document = StockDocument {
                place: place.clone(),
                reference: HANDOVER.to_owned(),
                note: format!("{} → {}", rest.item, rest.successor),
                lines: handover_lines(rest, quantity, &mut lots),
                ..StockDocument::new(StockDocumentKind::Production, &rest.store)
            };
            change.enter("", document, None).await?;
        }
        Ok(change.transaction.commit().await?)
    }
}

/// Lowers what the old code has handed over by up to `shortage`, and returns by how much. Goods that it never had would
/// otherwise stay in the successor's average cost, and at none.
async fn take_back(
    change: &StockTransaction,
    rest: &MergedRest,
    place: &str,
    shortage: Quantity,
) -> Result<Quantity, StockError> {
    if !shortage.is_positive() {
        return Ok(Quantity::ZERO);
    }
    let mut left = shortage;
    for old in queries::handovers(&change.transaction, &rest.store, &rest.item).await? {
        if old.place != place || check_open(&old, change.closed).is_err() {
            continue;
        }
        let mut lines = old.lines.clone();
        for line in lines.iter_mut().rev().filter(|line| line.item != rest.item) {
            let taken = line.quantity.min(left);
            left = left - taken;
            line.quantity = line.quantity - taken;
            line.parts = vec![(rest.item.clone(), line.quantity)];
        }
        lines.retain(|line| line.quantity.is_positive());
        if lines.is_empty() {
            Box::pin(change.reverse("", old.id)).await?;
        } else if lines != old.lines {
            let correction = StockDocument { id: 0, version: 0, replaces: old.id, lines, ..old };
            Box::pin(change.enter("", correction, None)).await?;
        }
    }
    Ok(shortage - left)
}

/// Gives lines the codes that they have on `source`, the document that they correct or answer. Its movements are under
/// those codes, whatever has been merged since.
pub(crate) fn keep_codes(lines: &mut [DocumentLine], source: &StockDocument, successors: &Successors) {
    let own = BTreeSet::from_iter(source.lines.iter().map(|line| line.item.as_str()));
    let former = BTreeMap::from_iter(own.iter().map(|code| (successors.current(code), *code)));
    for (index, line) in lines.iter_mut().enumerate() {
        let in_its_place = source.lines.get(index).map(|old| old.item.as_str());
        let in_its_place = in_its_place.filter(|code| successors.current(code) == line.item);
        let elsewhere = former.get(line.item.as_str()).copied().filter(|_| !own.contains(line.item.as_str()));
        if let Some(code) = in_its_place.or(elsewhere) {
            code.clone_into(&mut line.item);
        }
    }
}

fn with_merged_part(recipe: &Recipe, product: &str, merge: &ItemMerge) -> Recipe {
    let mut parts: Vec<(String, Quantity)> = Vec::new();
    for (mut part, quantity) in recipe.parts.iter().cloned() {
        if product != merge.into.0 {
            merge.follow(&mut part);
        }
        match parts.iter_mut().find(|(known, _)| *known == part) {
            Some((_, sum)) => *sum = *sum + quantity,
            None => parts.push((part, quantity)),
        }
    }
    Recipe { parts, ..recipe.clone() }
}

/// The item that stays takes the terms and offers that it lacks, and the suppliers' articles.
async fn merge_terms(transaction: &DatabaseTransaction, merge: &ItemMerge) -> Result<(), DbErr> {
    let statements = [
        "UPDATE stock_terms SET item = $1 WHERE item = $2 AND store NOT IN (SELECT store FROM stock_terms WHERE item = $1)",
        "UPDATE stock_offer SET item = $1 WHERE item = $2 \
         AND supplier NOT IN (SELECT supplier FROM stock_offer WHERE item = $1)",
        "UPDATE stock_former_supplier SET item = $1 WHERE item = $2 \
         AND NOT EXISTS (SELECT 1 FROM stock_former_supplier WHERE item = $1)",
        "UPDATE stock_article SET item = $1 WHERE item = $2",
    ];
    for statement in statements {
        db::sql(statement, values![&merge.into.0, &merge.from.0]).execute(transaction).await?;
    }
    for table in ["stock_terms", "stock_offer", "stock_former_supplier"] {
        db::sql(format!("DELETE FROM {table} WHERE item = $1"), values![&merge.from.0]).execute(transaction).await?;
    }
    Ok(())
}

/// Rewrites drafts, and the orders of which nothing has come yet. No movement depends on them.
async fn merge_unfinished(change: &StockTransaction, merge: &ItemMerge) -> Result<(), DbErr> {
    for mut document in queries::unfinished(&change.transaction).await? {
        if !document.lines.iter().any(|line| line.item == merge.from.0) {
            continue;
        }
        let basis = if document.state == DocumentState::Draft { document.basis } else { document.id };
        let is_unanswered = basis == 0 || documents::answers(&change.transaction, basis).await?.is_empty();
        let is_of_transfer = document.kind == StockDocumentKind::Arrival;
        if is_unanswered && !is_of_transfer && (document.basis == 0 || document.kind.receives()) {
            document.lines.iter_mut().for_each(|line| merge.follow(&mut line.item));
            documents::store(change, &mut document).await?;
        }
    }
    Ok(())
}
