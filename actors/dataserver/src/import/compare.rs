//! Works out what the rows of a file make of their items. It is pure, so that several batches can be compared at once.

use std::collections::HashMap;

use chrono::{DateTime, FixedOffset};
use db::changes::LISTED_MAX;
use db::changes::packs::ChangePack;
use domain::barcode;
use domain::item::Item;
use domain::money::Price;
use domain::validation::ValidationError;
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::ITEMS;

use super::fields::{CellReader, CellRemark};
use super::item_draft::ItemDraft;
use super::plan::{self, PlannedBlock, PlannedEdit, PreparedHistory};
use super::taxes::{TaxNote, TaxReading};
use crate::items::past_prices;
use crate::publisher::log::item_change;
use crate::requests::PublishError;
use crate::rules;

pub(super) struct RowComparer {
    pub(super) reading: CellReader,
    pub(super) taxes: TaxReading,
    pub(super) now: DateTime<FixedOffset>,
    pub(super) keeps_items: bool,
}

pub(super) struct ComparedBatch {
    pub(super) rows: Vec<ComparedRow>,
    /// It has the edits of the rows that change something, and is `None` if none does.
    pub(super) block: Option<PlannedBlock>,
}

pub(super) struct ComparedRow {
    pub(super) line: u64,
    pub(super) outcome: Result<ComparedItem, ValidationError>,
}

pub(super) struct ComparedItem {
    pub(super) code: String,
    /// It is `None` if the row leaves its item as it is.
    pub(super) change: Option<ComparedChange>,
    pub(super) remarks: Vec<CellRemark>,
    pub(super) tax_note: Option<TaxNote>,
    pub(super) keys: ItemKeys,
    /// It is there if the comparer keeps items.
    pub(super) item: Option<Box<Item>>,
}

/// What the report needs of a change. Whole items are large, and slow to free on another thread.
pub(super) struct ComparedChange {
    pub(super) is_new: bool,
    /// The item gets a barcode or a PLU that may clash with another item's.
    pub(super) has_new_keys: bool,
    /// It is `None` for a new item too.
    pub(super) new_price: Option<Price>,
    pub(super) price_jump: Option<String>,
    /// It has the items if the change is among the first of its kind in the batch, since no later one can be listed.
    pub(super) versions: Option<Box<ItemVersions>>,
}

pub(super) struct ItemVersions {
    pub(super) old: Option<Item>,
    pub(super) new: Item,
}

impl ComparedChange {
    fn of(old: Option<Item>, new: Item, may_be_listed: bool) -> ComparedChange {
        let jumped = old.as_ref().filter(|old| rules::price_jumps(old.price, new.price));
        ComparedChange {
            is_new: old.is_none(),
            has_new_keys: old.as_ref().is_none_or(|old| old.barcodes != new.barcodes || old.plu != new.plu),
            new_price: old.as_ref().is_some_and(|old| old.price != new.price).then_some(new.price),
            price_jump: jumped.map(|old| format!("{} {:.60}: {} → {}", new.code, new.name, old.price, new.price)),
            versions: may_be_listed.then(|| Box::new(ItemVersions { old, new })),
        }
    }
}

impl RowComparer {
    /// `stored` has the body of each item that the catalogue knows, by its code. It blocks.
    pub(super) fn batch(
        &self,
        drafts: Vec<ItemDraft>,
        mut stored: HashMap<String, Vec<u8>>,
    ) -> Result<ComparedBatch, PublishError> {
        let mut rows = Vec::with_capacity(drafts.len());
        let mut edits = Vec::new();
        let mut changes = Vec::new();
        for mut draft in drafts {
            if let Some(invalid) = draft.invalid.take() {
                rows.push(ComparedRow { line: draft.line, outcome: Err(invalid) });
                continue;
            }
            let before = stored.remove(&draft.code);
            let old: Option<Item> = before.as_deref().map(from_body).transpose()?;
            let (mut item, mut compared) = match self.item(&draft, old.as_ref()) {
                Ok(read) => read,
                Err(invalid) => {
                    rows.push(ComparedRow { line: draft.line, outcome: Err(invalid) });
                    continue;
                }
            };
            if old.as_ref() != Some(&item) {
                let earlier_of_kind = if old.is_some() { changes.len() } else { edits.len() - changes.len() };
                if let Some(old) = &old {
                    item.past_prices = past_prices(old, item.price, self.now);
                    changes.push(item_change(&draft.code, Some(old), Some(&item)));
                }
                let after = Some(to_body(&item).into());
                edits.push(PlannedEdit { key: draft.code, before: before.map(Into::into), after, is_schedule: false });
                compared.change = Some(ComparedChange::of(old, item, earlier_of_kind < imports::LISTED_MAX));
            }
            rows.push(ComparedRow { line: draft.line, outcome: Ok(compared) });
        }
        if edits.is_empty() {
            return Ok(ComparedBatch { rows, block: None });
        }

        let log = (changes.len() > LISTED_MAX).then(|| ChangePack::new(ITEMS, &changes)).transpose()?;
        let history = log.map(|log| PreparedHistory { at: self.now, log });
        Ok(ComparedBatch { rows, block: Some(PlannedBlock { edits: plan::pack(&edits)?.into(), history }) })
    }

    /// Returns the item as the row leaves it, and what there is to say about it apart from its change.
    fn item(&self, draft: &ItemDraft, old: Option<&Item>) -> Result<(Item, ComparedItem), ValidationError> {
        let (mut item, remarks) = self.reading.item(draft, old)?;
        let tax_note = self.taxes.set(&mut item, draft, old.is_none())?;
        let keys = ItemKeys::of(&item);
        let kept = self.keeps_items.then(|| Box::new(item.clone()));
        let compared = ComparedItem { code: item.code.0.clone(), change: None, remarks, tax_note, keys, item: kept };
        Ok((item, compared))
    }
}

/// An item may clash with another one in these.
pub(super) struct ItemKeys {
    pub(super) code: String,
    pub(super) numbers: Vec<LookupNumber>,
}

impl ItemKeys {
    pub(super) fn of(item: &Item) -> ItemKeys {
        ItemKeys { code: similarity_key(&item.code.0), numbers: numbers_of(item) }
    }
}

/// The key is the same for codes that differ only in leading zeros, case, punctuation, or Cyrillic letters that look
/// Latin.
fn similarity_key(code: &str) -> String {
    let significant = code.chars().filter(|sign| sign.is_alphanumeric()).skip_while(|sign| *sign == '0');
    significant.flat_map(char::to_lowercase).map(latin_lookalike).collect()
}

fn latin_lookalike(letter: char) -> char {
    if letter.is_ascii() {
        return letter;
    }
    let mut pairs = "авекмнорстухі".chars().zip("abekmhopctyxi".chars());
    pairs.find(|(cyrillic, _)| *cyrillic == letter).map_or(letter, |(_, latin)| latin)
}

/// A till finds an item by this barcode, numeric code or PLU.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LookupNumber {
    pub(super) key: String,
    pub(super) text: String,
}

fn numbers_of(item: &Item) -> Vec<LookupNumber> {
    let code = Some(&item.code.0).filter(|code| code.bytes().all(|byte| byte.is_ascii_digit()));
    let texts = item.barcodes.iter().chain(code).cloned().chain(item.plu.map(|plu| plu.to_string()));
    let mut numbers: Vec<_> = texts.map(|text| LookupNumber { key: barcode::key(&text), text }).collect();
    numbers.sort_unstable();
    numbers.dedup_by(|a, b| a.key == b.key);
    numbers
}
