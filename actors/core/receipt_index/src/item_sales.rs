//! The sums by item of all stores.

use chrono::NaiveDate;
use hashbrown::HashMap;
use messages::codec::decode;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

use crate::digest::ReceiptDigest;
use crate::segment::SegmentPart;
use crate::storage::{CoveredDay, IndexError, read_parts, unless_damaged};

/// Amounts are in minor units. The tax of returns is subtracted.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct TalliedSums {
    pub lines: i64,
    pub sales: i64,
    pub returns: i64,
    pub vat: i64,
    /// It is money held and rounding. The segments of earlier releases do not say.
    #[serde(default)]
    unsold: i64,
}

impl TalliedSums {
    pub fn net_sales(&self) -> i64 {
        self.sales - self.returns - self.vat - self.unsold
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub struct TalliedItem {
    /// It is `None` if the item was sold under several names.
    pub name: Option<String>,
    pub sums: TalliedSums,
}

#[derive(Default)]
pub(crate) struct ItemTally {
    pub(crate) by_code: HashMap<String, TalliedItem>,
}

impl ItemTally {
    fn add(&mut self, code: &str, name: Option<&str>, sums: TalliedSums) {
        let Some(item) = self.by_code.get_mut(code) else {
            self.by_code.insert(code.to_owned(), TalliedItem { name: name.map(str::to_owned), sums });
            return;
        };
        if item.name.as_deref() != name {
            item.name = None;
        }
        item.sums.lines += sums.lines;
        item.sums.sales += sums.sales;
        item.sums.returns += sums.returns;
        item.sums.vat += sums.vat;
        item.sums.unsold += sums.unsold;
    }

    pub(crate) fn add_receipt(&mut self, digest: &ReceiptDigest<'_>) {
        for line in &digest.lines {
            let Some(amount) = line.amount else { continue };
            let sums = if digest.is_return {
                TalliedSums { lines: 1, sales: 0, returns: amount, vat: -line.vat, unsold: -line.unsold }
            } else {
                TalliedSums { lines: 1, sales: amount, returns: 0, vat: line.vat, unsold: line.unsold }
            };
            self.add(line.code, Some(line.name), sums);
        }
    }

    /// Adds a segment's [`SegmentPart::ItemSales`].
    pub(crate) fn add_part(&mut self, plain: &[u8]) -> Result<(), IndexError> {
        for (code, item) in decode::<Vec<(&str, TalliedItem)>>(plain)? {
            self.add(code, item.name.as_deref(), item.sums);
        }
        Ok(())
    }
}

/// Returns a day's items with their codes, in no order, or `None` if the index does not cover the day.
///
/// `snapshot` comes from [`db::database::snapshot`].
pub async fn item_sales(
    snapshot: &DatabaseTransaction,
    day: NaiveDate,
) -> Result<Option<Vec<(String, TalliedItem)>>, DbErr> {
    let tally = unless_damaged(day, tally_day(snapshot, day).await)?;
    Ok(tally.map(|tally| tally.by_code.into_iter().collect()))
}

async fn tally_day(snapshot: &DatabaseTransaction, day: NaiveDate) -> Result<Option<ItemTally>, IndexError> {
    let Some(covered) = CoveredDay::load(snapshot, day).await? else { return Ok(None) };
    let mut tally = ItemTally::default();
    for head in &covered.segments {
        tally.add_part(&read_parts(snapshot, &[head.key_of(SegmentPart::ItemSales)]).await?[0])?;
    }
    for stored in &covered.waiting {
        for digest in stored.unpack()?.digests()? {
            tally.add_receipt(&digest);
        }
    }
    Ok(Some(tally))
}
