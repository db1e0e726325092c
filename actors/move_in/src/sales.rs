//! Reads another till's sales as receipts. The file is gone through twice: `scan` learns its habits and asks what
//! they leave open, and `rows` and `amounts` then make each receipt. Memory does not grow with the number of lines.

mod amounts;
mod columns;
pub(crate) mod naming;
mod rows;
mod scan;
pub(crate) mod spool;

use std::path::PathBuf;

use domain::money::Money;
use domain::receipt::PriceVat;
use domain::validation::ValidationError;
use domain::validation_error;
use domain::vat::VatRate;
use imports::{FlowError, ImportKind, ImportReport, ImportTable, Importer, TotalCheck, UploadedFile};
use runtime::clock::Clock;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use trade::past::{PastLine, PastReceipt};

use self::amounts::SettledReceipt;
use self::columns::SalesColumns;
pub(crate) use self::columns::is_date;
use self::rows::{RawReceipt, ReceiptGrouper, RowMeaning, SaleAmount};
use self::scan::FileHabits;
use self::spool::SalesSpool;
use crate::files::unreadable;
use crate::mover::Mover;
use crate::places::StoreChoices;
use crate::proof::ProofSample;
use crate::tally::{ContentTally, FileAndOurs, MovedContent};
use crate::worker::WorkProgress;

pub(crate) static SALES: ImportKind = ImportKind::new("sales", &crate::TEXTS, include_str!("sales-columns.txt"));

const EXAMPLES_MAX: u64 = 3;

/// Tills write these for an item that has no variants.
pub(crate) fn is_variant(option: &str) -> bool {
    !["", "Regular", "Default", "Default Title"].contains(&option)
}

#[derive(Clone)]
pub(crate) struct SalesContext {
    pub(crate) stores: StoreChoices,
    pub(crate) clock: Clock,
    pub(crate) prices: PriceVat,
    /// It is for goods that are none of our items, and is `None` while the business has no items and no taxes.
    pub(crate) usual_rate: Option<VatRate>,
    pub(crate) progress: watch::Sender<WorkProgress>,
}

/// The lines still have the codes and names of the earlier till.
#[derive(Serialize, Deserialize)]
pub(crate) struct OldSale {
    pub(crate) receipt: PastReceipt,
    /// The row says these things about the customer, such as a name or a mail address.
    pub(crate) customer: Vec<String>,
}

pub(crate) struct SalesOfFile {
    pub(crate) tally: ContentTally,
    pub(crate) sample: ProofSample,
    /// The file names no tax, and the owner has said that each item's own is in its amounts. Other goods have this one.
    pub(crate) usual_rate: Option<VatRate>,
    pub(crate) spool: Option<SalesSpool>,
}

pub(crate) struct SalesImporter<'a> {
    pub(crate) context: SalesContext,
    /// It is `None` while files are only checked, and then no receipt is kept but those for the proof.
    pub(crate) mover: Option<&'a Mover<'a>>,
}

impl Importer for SalesImporter<'_> {
    type Plan = SalesOfFile;

    fn kind(&self) -> &'static ImportKind {
        &SALES
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<SalesOfFile, FlowError> {
        let context = self.context.clone();
        let scratch = self.mover.map(|mover| mover.desk.folder.to_path_buf());
        file.read(report, move |table, report| read(table, &context, scratch, report)).await
    }

    async fn apply(&self, sales: SalesOfFile, _: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        self.mover.ok_or_else(|| validation_error!("", "move-not-ready"))?.store_history(sales).await?;
        Ok(Vec::new())
    }

    /// The whole move is undone, and never one of its files.
    async fn undo(&self, _: &[u8], _: &mut ImportReport) -> Result<(), FlowError> {
        Err(validation_error!("", "import-no-undo").into())
    }
}

/// All receipts are kept on disk if a `scratch` folder is given.
fn read(
    table: ImportTable,
    context: &SalesContext,
    scratch: Option<PathBuf>,
    report: &mut ImportReport,
) -> Result<SalesOfFile, ValidationError> {
    let columns = SalesColumns::settle(&table, context, report)?;
    let mut sales = SalesOfFile {
        tally: ContentTally::new(MovedContent::Sales, FileAndOurs::default()),
        sample: ProofSample::default(),
        usual_rate: None,
        spool: scratch.map(|folder| SalesSpool::new(&folder)).transpose().map_err(unreadable)?,
    };
    let mut sheet = table.sheet;
    if report.has_open_questions() {
        return Ok(sales);
    }
    let habits = FileHabits::scan(&mut sheet, &columns, context, report)?;
    if report.has_open_questions() {
        return Ok(sales);
    }

    sales.usual_rate = habits.usual_rate;
    let mut sums = FileAndOurs::<Money>::default();
    let mut grouper = ReceiptGrouper::new(&columns, &habits, context, sheet.decimals());
    let mut row = sheets::Row::default();
    let mut has_more = true;
    while has_more {
        has_more = sheet.next_row(&mut row)?;
        if row.number().is_multiple_of(scan::PROGRESS_ROWS) {
            WorkProgress::advance(&context.progress, sheet.bytes_total() + sheet.bytes_done(), 2 * sheet.bytes_total());
        }
        let ended = if has_more { grouper.take(&row, report)? } else { grouper.finish() };
        if let Some(raw) = ended {
            sales.take(raw, &habits, &mut sums, report)?;
        }
    }

    report.new = sales.tally.count.ours;
    let note = SALES.phrase(|words| words.text("import-sales-total", &[("count", words.l10n.count(report.new))]));
    grouper.note_column_sums(report);
    let has_totals = columns.of(SaleAmount::Total).is_some();
    report.total = Some(TotalCheck {
        in_file: has_totals.then_some(sums.in_file),
        ours: sums.ours,
        agrees: sums.in_file == sums.ours,
        note,
    });
    sales.tally.value = Some(sums);
    sales.tally = sales.tally.with_troubles_of(report);
    Ok(sales)
}

/// Nobody has seen this till's files before, so the owner is shown what we make of them.
fn described(receipt: &PastReceipt) -> String {
    let line = |line: &PastLine| {
        let name = if line.name.is_empty() && receipt.has_items() { &line.code } else { &line.name };
        format!("{} × {name:.24} {}", line.quantity, line.total)
    };
    let lines = Vec::from_iter(receipt.lines.iter().take(3).map(line)).join(", ");
    format!("{} · {} · {} ({}) · {lines}", receipt.at.format("%F %R"), receipt.number, receipt.charged(), receipt.tax())
}

impl SalesOfFile {
    fn take(
        &mut self,
        raw: RawReceipt,
        habits: &FileHabits,
        sums: &mut FileAndOurs<Money>,
        report: &mut ImportReport,
    ) -> Result<(), ValidationError> {
        let Some(store) = habits.stores.get(&raw.place).filter(|_| !raw.is_bad) else {
            let amount = amounts::settle(&raw, habits, "").stated;
            self.tally.leave_out(if raw.is_bad { "with-bad-row" } else { "shop" }, 1, amount);
            return Ok(());
        };
        let SettledReceipt { sale, refund, stated, unexplained, has_odd_amounts, tips, gift_cards } =
            amounts::settle(&raw, habits, store);
        if raw.meaning == RowMeaning::LeaveOut {
            self.tally.leave_out("cancelled", 1, stated);
            return Ok(());
        }
        self.tally.leave_out("voided-lines", raw.voided_lines, Money::ZERO);
        self.tally.leave_out("tips", u64::from(!tips.is_zero()), tips);
        self.tally.leave_out("gift-cards", u64::from(!gift_cards.is_zero()), gift_cards);
        if sale.lines.iter().all(|line| line.total.is_zero() && line.regular.is_zero()) {
            self.tally.leave_out("no-money", u64::from(gift_cards.is_zero()), Money::ZERO);
            return Ok(());
        }
        if has_odd_amounts {
            report.warn("odd-amounts", "", &sale.number);
            report.flag(raw.line);
        }
        if !unexplained.is_zero() {
            report.warn("other-total", "", format_args!("{} ({unexplained})", sale.number));
            report.flag(raw.line);
        }

        if report.system.is_none() && self.tally.count.ours < EXAMPLES_MAX {
            report.warn("unknown-till", "", described(&sale));
        }

        sums.in_file += stated;
        for receipt in [sale].into_iter().chain(refund) {
            self.tally.count.in_file += 1;
            self.tally.count.ours += 1;
            sums.ours += receipt.charged();
            match &mut self.spool {
                Some(spool) => spool.push(OldSale { receipt, customer: raw.customer.clone() }).map_err(unreadable)?,
                None => self.sample.add(receipt),
            }
        }
        Ok(())
    }
}
