//! Opening the drawer, and printing receipts, slips and reports. Reprints are always marked as copies and counted.

use chrono::TimeDelta;
use domain::journal::JournalEntry;
use messages::codec::from_body;
use std::time::Duration;

use devices::printer::escpos::to_text;
use devices::printer::{Charset, PrintLine, PrinterError, TestOutcome, rows};
use domain::ids::TillAddress;
use domain::reason::{Reason, ReasonKind};
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::document::{AuditKind, AuditNoted, CashMoved};
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use messages::v1::till::{OpenCheck, Printout, Slip, TerminalNotice, TillError, TillReply};

use super::light::FiscalLight;
use super::printing::{PrintQueue, PrintSubject, PrinterJob};
use super::{Devices, device_error};
use crate::customers;
use crate::storage::store::{self, TillChanges};
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;
use receipt_text::{PrintContext, ShiftReport};

/// How many recent receipts are listed.
const LISTED_RECEIPTS_MAX: u64 = 20;
/// How long somebody waits to hear whether a report or a test came out. An order from the head office lasts longer.
const PRINT_TIMEOUT: Duration = Duration::from_secs(15);
/// A receipt has fewer payments than this.
const WAITING_SLIPS_MAX: usize = 32;
const NO_PRINTER: &str = "the till has no receipt printer";

/// A paper with a QR code did not come out.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CodePrintError {
    #[error("{NO_PRINTER}")]
    NoPrinter,
    #[error(transparent)]
    Printer(#[from] PrinterError),
}

pub(crate) async fn list_receipts(till_state: &TillState) -> Result<TillReply, TillError> {
    till_state.signed_on()?;
    let receipts = store::last_closed(&till_state.database.reader, LISTED_RECEIPTS_MAX).await.map_err(read_error)?;
    Ok(TillReply { receipts: Some(receipts), ..TillReply::default() })
}

impl Devices {
    pub(crate) async fn reprint(
        &mut self,
        till_state: &mut TillState,
        sequence: Option<u64>,
    ) -> Result<TillReply, TillError> {
        let database = &till_state.database.reader;
        let receipt = store::closed_or_last(database, sequence).await.map_err(read_error)?;
        let Some(receipt) = receipt else { return Err(refused(SaleError::NothingToPrint)) };
        let copy = store::copies(database, receipt.sequence).await.map_err(read_error)? + 1;
        let permitted = till_state.permit(RightRequest::Right(TillRight::Reprint)).await?;

        let job = self.receipt_job(till_state, &receipt, Some(copy)).await;
        self.print(till_state, job).await?;
        self.print_coupons(till_state, &receipt).await?;
        self.slips.extend(copies_of_slips(till_state, &receipt).await?);

        let note = reprint_note(till_state, &receipt, receipt.sequence.to_string(), format!("copy {copy}"));
        let printed = TillChanges::of(vec![JournalRecord::Reprinted { sequence: receipt.sequence, copy }]).noting(note);
        till_state.commit(permitted.and(TillChanges { reprinted: Some(receipt.sequence), ..printed })).await?;
        Ok(TillReply { receipt: Some(Box::new(receipt)), notes: vec![format!("copy {copy}")], ..TillReply::default() })
    }

    /// Only its own till counts the copies of a receipt, and has its slips.
    pub(crate) async fn reprint_foreign(
        &mut self,
        till_state: &mut TillState,
        receipt: Receipt,
    ) -> Result<TillReply, TillError> {
        let permitted = till_state.permit(RightRequest::Right(TillRight::Reprint)).await?;
        let job = PrinterJob { subject: PrintSubject::Other, ..self.receipt_job(till_state, &receipt, Some(1)).await };
        self.print(till_state, job).await?;

        let number = format!("{}-{}", receipt.till, receipt.sequence);
        let note = reprint_note(till_state, &receipt, number, "copy".to_owned());
        till_state.commit(permitted.and(TillChanges::default().noting(note))).await?;
        Ok(TillReply { receipt: Some(Box::new(receipt)), ..TillReply::default() })
    }

    pub(crate) async fn print_slip(&mut self, till_state: &TillState, slip: Slip) -> Result<TillReply, TillError> {
        till_state.signed_on()?;
        let document = self.slip_document(till_state, &slip);
        self.print(till_state, PrinterJob { document, ..PrinterJob::default() }).await?;
        Ok(TillReply::default())
    }

    fn slip_document(&self, till_state: &TillState, slip: &Slip) -> Vec<PrintLine> {
        // A fiscal device prints only text.
        let code = if self.printer.is_some() { slip.code.as_str() } else { "" };
        rows::document(&slip.rows, code, till_state.section::<ReceiptText>().columns as usize)
    }

    /// Prints a paper that is worthless without its QR code, which needs a receipt printer.
    pub(crate) async fn print_with_code(&mut self, till_state: &TillState, slip: &Slip) -> Result<(), CodePrintError> {
        let printer = self.printer.as_ref().ok_or(CodePrintError::NoPrinter)?;
        let document = self.slip_document(till_state, slip);
        Ok(printer.submit(PrinterJob { document, ..PrinterJob::default() }).await?)
    }

    /// Opens the drawer and prints, once the receipt is stored. A restart does not repeat this. A fault of the printer
    /// does not fail the sale: the receipt can be printed as a copy.
    pub(crate) async fn hand_over(&mut self, till_state: &TillState, reply: &TillReply) {
        let Some(receipt) = reply.receipt.as_deref().filter(|receipt| !receipt.is_paid_online()) else { return };
        let opens_drawer = receipt.tenders.iter().any(|tender| tender.tender == TenderKind::Cash);
        if !till_state.has_fiscal_printer() {
            return self.queue_receipt(till_state, receipt, opens_drawer).await;
        }

        let till = till_state.settings.till;
        if opens_drawer && let Err(error) = self.open_drawer(till_state).await {
            tracing::warn!(%till, %error, "the drawer did not open");
        }
        let is_wanted = till_state.section::<ReceiptText>().print_sales || till_state.settings.training;
        if is_wanted && self.printer.is_some() {
            let job = self.receipt_job(till_state, receipt, None).await;
            if let Err(error) = self.print(till_state, job).await {
                tracing::warn!(%till, %error, receipt = receipt.sequence, "the receipt was not printed");
            }
        }
        if let Err(error) = self.print_coupons(till_state, receipt).await {
            tracing::warn!(%till, %error, receipt = receipt.sequence, "a coupon was not printed");
        }
    }

    /// Leaves a receipt and its coupons to the printer, if there is one, without waiting for it.
    pub(crate) async fn queue_receipt(&mut self, till_state: &TillState, receipt: &Receipt, opens_drawer: bool) {
        let fiscal_paper = self.fiscal_paper().filter(|_| receipt.fiscal.is_some());
        let is_paperless = std::mem::take(&mut self.is_paperless);
        let Some(printer) = &self.printer else { return };
        let mut job =
            if is_paperless { PrinterJob::default() } else { self.receipt_job(till_state, receipt, None).await };
        job.document = fiscal_paper.filter(|_| !is_paperless).unwrap_or(job.document);
        job.opens_drawer = opens_drawer && !till_state.settings.training;
        job.document.extend(self.coupons(till_state, receipt));
        printer.enqueue(job);
    }

    /// A software registrar lays out its documents as the law wants them.
    fn fiscal_paper(&mut self) -> Option<Vec<PrintLine>> {
        self.fiscal.take_paper().map(|paper| rows::verbatim(&paper.lines, &paper.code))
    }

    /// Prints the slips that terminals have sent. They wait while the fiscal device, which may be the printer, is down.
    pub(crate) async fn print_slips(&mut self, till_state: &TillState) {
        if self.trouble.is_some() && self.slips.len() <= WAITING_SLIPS_MAX {
            return;
        }
        for slip in std::mem::take(&mut self.slips).into_iter().filter(|slip| !slip.is_empty()) {
            let job = PrinterJob { document: rows::verbatim(&slip, ""), ..PrinterJob::default() };
            match &self.printer {
                Some(printer) => printer.enqueue(job),
                None if !till_state.has_fiscal_printer() => {}
                None => {
                    if let Err(error) = self.print(till_state, job).await {
                        tracing::warn!(till = %till_state.settings.till, %error, "a terminal's slip was not printed");
                        self.notices.push(TerminalNotice::SlipNotPrinted);
                    }
                }
            }
        }
    }

    async fn receipt_job(&self, till_state: &TillState, receipt: &Receipt, copy: Option<u32>) -> PrinterJob {
        let made_at = TillAddress { store: receipt.store.clone(), till: receipt.till };
        let till_name = till_state.catalogue.directory().till_name(&made_at).map(str::to_owned);
        let customer = customers::of_receipt(till_state, receipt.customer.as_deref()).await;
        let customer = customer.map(|customer| customer.name).unwrap_or_default();
        let paper = PrintContext { copy, till_name, customer, ..self.paper(till_state) };
        let document = receipt_text::receipt(&till_state.section(), receipt, &paper);
        PrinterJob { document, opens_drawer: false, subject: PrintSubject::Receipt(receipt.sequence) }
    }

    /// Each coupon is a slip, which a copy of the receipt repeats: a coupon is taken once however many slips there are.
    fn coupons(&self, till_state: &TillState, receipt: &Receipt) -> Vec<PrintLine> {
        if till_state.settings.training {
            return Vec::new();
        }
        let mut document = Vec::new();
        for (name, code) in receipt.promotions.iter().flat_map(|report| &report.coupons) {
            let rows = vec![(name.clone(), String::new()), (code.clone(), String::new())];
            document.extend(self.slip_document(till_state, &Slip { rows, code: code.clone() }));
        }
        document
    }

    async fn print_coupons(&mut self, till_state: &TillState, receipt: &Receipt) -> Result<(), TillError> {
        let document = self.coupons(till_state, receipt);
        if document.is_empty() {
            Ok(())
        } else {
            self.print(till_state, PrinterJob { document, ..PrinterJob::default() }).await
        }
    }

    /// The drawer is on the fiscal device, or on the printer where the till has no real one.
    pub(crate) async fn open_drawer(&mut self, till_state: &TillState) -> Result<(), TillError> {
        let has_real_device =
            till_state.has_fiscal_printer() && till_state.settings.fiscal_light != FiscalLight::NoDevice;
        match &self.printer {
            Some(printer) if !has_real_device && !till_state.settings.training => {
                let opened = printer.submit(PrinterJob { opens_drawer: true, ..PrinterJob::default() }).await;
                opened.map_err(|error| refused(SaleError::Printer(error.into())))
            }
            _ if till_state.has_fiscal_printer() => self.fiscal.open_drawer().await.map_err(device_error),
            _ if till_state.settings.training => Ok(()),
            _ => Err(refused(SaleError::Printer(no_printer()))),
        }
    }

    /// Prints an X or Z report on the receipt printer, and says whether it came out.
    pub(crate) async fn print_report(&mut self, till_state: &TillState, report: &ShiftReport<'_>) -> Printout {
        let fiscal_paper = self.fiscal_paper();
        let Some(printer) = &self.printer else { return Printout::NotPrinted(Box::new(no_printer())) };
        let mut document = fiscal_paper.unwrap_or_default();
        document.extend(receipt_text::shift_report(&till_state.section(), report, &self.paper(till_state)));
        let subject = if report.closing.is_some() { PrintSubject::ZReport } else { PrintSubject::Other };
        match within_deadline(printer, PrinterJob { document, opens_drawer: false, subject }).await {
            Ok(()) => Printout::Printed,
            Err(error) => Printout::NotPrinted(Box::new(error.into())),
        }
    }

    /// A fiscal device knows no tables, so they follow its report on a slip. If that fails, the screen still has them.
    pub(crate) async fn print_open_checks(&mut self, till_state: &TillState, checks: &[OpenCheck]) {
        if checks.is_empty() {
            return;
        }
        let document = receipt_text::open_checks_slip(&till_state.section(), checks, &self.paper(till_state));
        if let Err(error) = Box::pin(self.print(till_state, PrinterJob { document, ..PrinterJob::default() })).await {
            tracing::warn!(till = %till_state.settings.till, %error, "the unpaid orders were not printed");
        }
    }

    /// Opens the drawer and prints a slip to sign, without waiting for the printer.
    pub(crate) fn queue_cash_slip(&mut self, till_state: &TillState, moved: &CashMoved) {
        let fiscal_paper = self.fiscal_paper();
        let Some(printer) = &self.printer else { return };
        let mut document = fiscal_paper.unwrap_or_default();
        document.extend(receipt_text::cash_slip(&till_state.section(), moved, &self.paper(till_state)));
        printer.enqueue(PrinterJob {
            document,
            opens_drawer: !till_state.settings.training,
            subject: PrintSubject::Other,
        });
    }

    /// Prints an example receipt that is marked as a test, on the receipt printer or else on the fiscal device.
    pub(crate) async fn print_test(&mut self, till_state: &TillState) -> Result<(), TillError> {
        let paper = PrintContext { is_test: true, operator: String::new(), ..self.paper(till_state) };
        let address = TillAddress { store: till_state.settings.store.clone(), till: till_state.settings.till };
        let document =
            receipt_text::example_at(&address, &till_state.section(), &till_state.section(), till_state.now(), &paper);
        let job = PrinterJob { document, opens_drawer: false, subject: PrintSubject::Test };

        let has_real_device =
            till_state.has_fiscal_printer() && till_state.settings.fiscal_light != FiscalLight::NoDevice;
        let reason = match &self.printer {
            Some(printer) => match within_deadline(printer, job).await {
                Ok(()) => return test_verdict(printer.state().last_test),
                Err(error) => Reason::from(error),
            },
            None if has_real_device => return self.print(till_state, job).await,
            None => no_printer(),
        };

        let code = match reason.kind {
            ReasonKind::NoneHere => "no_printer",
            ReasonKind::PaperOut => "paper_out",
            ReasonKind::CoverOpen => "cover_open",
            ReasonKind::Offline | ReasonKind::NoAnswer => "printer_silent",
            ReasonKind::Cancelled | ReasonKind::NotCharged | ReasonKind::Declined | ReasonKind::Other => "printer",
        };
        Err(TillError::Refused { code: code.to_owned(), text: reason.text, facts: Box::default() })
    }

    /// Returns what every printout of this till shows about the store, the till and the operator.
    pub(crate) fn paper(&self, till_state: &TillState) -> PrintContext {
        let address = TillAddress { store: till_state.settings.store.clone(), till: till_state.settings.till };
        PrintContext {
            training: till_state.settings.training,
            till_language: till_state.settings.language,
            operator: till_state.operator_name(),
            charset: self.printer.as_ref().map_or(Charset::Cyrillic, |printer| printer.charset),
            ..PrintContext::of_till(&till_state.catalogue.directory(), &address)
        }
    }

    /// Prints on the receipt printer, or as plain text on the fiscal device.
    async fn print(&mut self, till_state: &TillState, mut job: PrinterJob) -> Result<(), TillError> {
        let printed = match &self.printer {
            Some(printer) => printer.submit(job).await.map_err(Reason::from),
            None if till_state.has_fiscal_printer() => {
                let columns = usize::try_from(till_state.section::<ReceiptText>().columns).unwrap_or(usize::MAX);
                job.document.retain(|line| !matches!(line, PrintLine::Picture(_) | PrintLine::Barcode(_)));
                self.fiscal.print_text(&to_text(&job.document, columns)).await.map_err(Reason::from)
            }
            None => Err(no_printer()),
        };
        printed.map_err(|error| refused(SaleError::Printer(error)))
    }
}

fn reprint_note(till_state: &TillState, receipt: &Receipt, number: String, reason: String) -> Option<AuditNoted> {
    let note = till_state.audit(AuditKind::Reprinted, number, reason)?;
    Some(AuditNoted { receipt: Some(receipt.uid), amount: Some(receipt.total), ..note })
}

/// Returns the slips that terminals sent for a receipt, each marked as a copy.
async fn copies_of_slips(till_state: &TillState, receipt: &Receipt) -> Result<Vec<Vec<String>>, TillError> {
    if receipt.tenders.iter().all(|paid| paid.proof.is_none()) {
        return Ok(Vec::new());
    }
    let until_ms = (receipt.at + TimeDelta::seconds(1)).timestamp_millis();
    let entries = store::last_of_kind(&till_state.database.reader, "slip_received", until_ms, WAITING_SLIPS_MAX as u64);
    let mark = receipt_text::copy_mark(&till_state.paper_language());
    let of_receipt = |entry: JournalEntry| match from_body(&entry.body) {
        Ok(JournalRecord::SlipReceived { sequence, lines }) if sequence == receipt.sequence => {
            Some([vec![mark.clone()], lines].concat())
        }
        _ => None,
    };
    Ok(entries.await.map_err(read_error)?.into_iter().rev().filter_map(of_receipt).collect())
}

/// Fails if the owner has to look at the printer, or to choose another model.
fn test_verdict(outcome: TestOutcome) -> Result<(), TillError> {
    let (code, text) = match outcome {
        TestOutcome::Printed => return Ok(()),
        TestOutcome::Unanswered => {
            ("unanswered", "the test was sent, but the printer does not say that it has printed")
        }
        TestOutcome::IsStar => ("is_star", "the printer is a Star, which needs its own protocol"),
    };
    Err(TillError::Refused { code: code.to_owned(), text: text.to_owned(), facts: Box::default() })
}

async fn within_deadline(printer: &PrintQueue, job: PrinterJob) -> Result<(), PrinterError> {
    tokio::time::timeout(PRINT_TIMEOUT, printer.submit(job)).await.unwrap_or(Err(PrinterError::NoAnswer))
}

pub(super) fn no_printer() -> Reason {
    Reason::new(ReasonKind::NoneHere, NO_PRINTER)
}
