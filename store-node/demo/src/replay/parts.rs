//! Parts of operations: lines, tenders, counted cash, nodes.

use std::collections::BTreeMap;

use domain::ids::ItemCode;
use domain::money::{Money, NotMoney};
use domain::quantity::Quantity;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::document::DenominationCount;
use messages::v1::till;
use serde::Deserialize;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReceiptLineAct {
    pub code: ItemCode,
    pub name: Option<String>,
    pub quantity: Quantity,
    pub price: Option<Money>,
    pub vat: Option<VatRate>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReturnLineAct {
    pub line: u32,
    pub quantity: Quantity,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TenderAct {
    pub tender: TenderKind,
    pub amount: Money,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
pub enum ScriptCount {
    Amount(Money),
    Pieces(BTreeMap<String, u32>),
}

#[derive(Debug, thiserror::Error)]
#[error("counted: {0}")]
pub struct BadDenomination(NotMoney);

impl ScriptCount {
    /// The total that was counted.
    pub fn counted(&self) -> Result<till::CountedCash, BadDenomination> {
        let counts = match self {
            ScriptCount::Amount(amount) => return Ok(till::CountedCash::from(*amount)),
            ScriptCount::Pieces(counts) => counts,
        };
        let mut pieces = Vec::new();
        for (worth, count) in counts {
            pieces.push(DenominationCount { worth: worth.parse().map_err(BadDenomination)?, count: *count });
        }
        Ok(till::CountedCash { amount: pieces.iter().map(total_worth).sum(), pieces, ..till::CountedCash::default() })
    }
}

fn total_worth(pieces: &DenominationCount) -> Money {
    let count = Quantity::from_thousandths(i64::from(pieces.count) * 1000);
    domain::rounding::line_amount(pieces.worth, count)
}

/// A node, as named in scripts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScriptNode {
    Till,
    Store,
    Hq,
}
