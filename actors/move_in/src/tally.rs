//! What a file has of one kind of content, beside what OpenStore takes of it.

use domain::money::Money;
use domain::quantity::Quantity;
use imports::ImportReport;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MovedContent {
    Items,
    Stock,
    Customers,
    GiftCards,
    Sales,
    Pictures,
    /// The files have only their addresses.
    LinkedPictures,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ContentTally {
    pub(crate) content: MovedContent,
    pub(crate) count: FileAndOurs<u64>,
    pub(crate) value: Option<FileAndOurs<Money>>,
    /// We take so many pieces of stock, or points of customers.
    pub(crate) quantity: Option<Quantity>,
    /// It has costs, suppliers or reorder points, even if it has no quantities.
    pub(crate) terms: u64,
    pub(crate) joined: u64,
    /// So many items that we have are changed, or so many prices are those of single stores.
    #[serde(default)]
    pub(crate) changed: u64,
    pub(crate) left_out: Vec<OmittedRows>,
    /// So many kinds of warnings are on the page of its columns.
    pub(crate) warnings: usize,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct FileAndOurs<T> {
    pub(crate) in_file: T,
    pub(crate) ours: T,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct OmittedRows {
    // The text `move-left-REASON` words it.
    pub(crate) reason: String,
    pub(crate) count: u64,
    pub(crate) amount: Money,
}

pub(crate) fn count_of(report: &ImportReport, kinds: &[&str]) -> u64 {
    report.notes.iter().filter(|note| kinds.contains(&note.kind)).map(|note| note.count).sum()
}

impl ContentTally {
    pub(crate) fn new(content: MovedContent, count: FileAndOurs<u64>) -> ContentTally {
        ContentTally {
            content,
            count,
            value: None,
            quantity: None,
            terms: 0,
            joined: 0,
            changed: 0,
            left_out: Vec::new(),
            warnings: 0,
        }
    }

    /// Takes the counts of an import whose rows are the things that it brings.
    pub(crate) fn of_rows(content: MovedContent, report: &ImportReport) -> ContentTally {
        let joined = count_of(report, &["joined", "repeated"]);
        let count = FileAndOurs { in_file: report.rows + joined, ours: report.new + report.updated + report.unchanged };
        ContentTally { joined, ..ContentTally::new(content, count) }.with_troubles_of(report)
    }

    pub(crate) fn with_troubles_of(mut self, report: &ImportReport) -> ContentTally {
        self.warnings = report.notes.iter().filter(|note| note.is_warning).count();
        self.leave_out("bad", report.bad_rows, Money::ZERO);
        self
    }

    pub(crate) fn leave_out(&mut self, reason: &str, count: u64, amount: Money) {
        if count == 0 {
            return;
        }
        match self.left_out.iter_mut().find(|known| known.reason == reason) {
            Some(known) => {
                known.count += count;
                known.amount += amount;
            }
            None => self.left_out.push(OmittedRows { reason: reason.to_owned(), count, amount }),
        }
    }

    pub(crate) fn agrees(&self) -> bool {
        let has_bad_rows = self.left_out.iter().any(|rows| rows.reason == "bad");
        !has_bad_rows
            && self.count.in_file == self.count.ours + self.joined
            && self.value.is_none_or(|sums| sums.in_file == sums.ours)
    }
}
