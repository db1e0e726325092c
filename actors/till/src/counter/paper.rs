//! Opening the drawer and printing the receipt. Reprints are always marked as copies and counted.

use devices::printer::escpos::to_text;
use devices::printer::{PrintLine, rows};
use domain::reason::Reason;
use domain::refusal::Refusal;
use domain::rights::{Asked, Right};
use domain::tender::TenderKind;
use messages::v1::document::{AuditKind, AuditNoted};
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use messages::v1::till::{Slip, TillError, TillReply};

use super::Devices;
use crate::books::{Books, not_read, refused};
use crate::desk::Record;
use crate::receipt_text::{self, Paper};
use crate::store::{self, Changes};

/// How many recent receipts are listed.
const LISTED: u64 = 20;

pub(crate) async fn list_receipts(books: &Books) -> Result<TillReply, TillError> {
    books.signed_on()?;
    let receipts = store::last_closed(&books.database.reader, LISTED).await.map_err(not_read)?;
    Ok(TillReply { receipts: Some(receipts), ..TillReply::default() })
}

impl Devices {
    pub(crate) async fn reprint(&mut self, books: &mut Books, sequence: Option<u64>) -> Result<TillReply, TillError> {
        let database = &books.database.reader;
        let receipt = match sequence {
            Some(sequence) => store::receipt_by_number(database, sequence).await.map_err(not_read)?,
            None => store::last_closed(database, 1).await.map_err(not_read)?.pop(),
        };
        let Some(receipt) = receipt else { return Err(refused(Refusal::NothingToPrint)) };
        let copy = store::copies(database, receipt.sequence).await.map_err(not_read)? + 1;
        let permitted = books.permit(Asked::Right(Right::Reprint)).await?;
        let settings = books.section::<ReceiptText>();
        let paper = Paper { copy: Some(copy), training: books.settings.training, operator: books.operator_name() };
        let document = receipt_text::receipt(&settings, &receipt, &paper);
        self.print(&document, &settings).await?;
        self.print_coupons(books, &receipt).await?;
        let note = books.audit(AuditKind::Reprinted, receipt.sequence.to_string(), format!("copy {copy}"));
        let note = note.map(|note| AuditNoted { receipt: Some(receipt.uid), amount: Some(receipt.total), ..note });
        let printed = Changes::of(vec![Record::Reprinted { sequence: receipt.sequence, copy }]).noting(note);
        books.commit(permitted.and(Changes { copied: Some(receipt.sequence), ..printed })).await?;
        Ok(TillReply { receipt: Some(Box::new(receipt)), notes: vec![format!("copy {copy}")], ..TillReply::default() })
    }

    pub(crate) async fn print_slip(&mut self, books: &Books, slip: Slip) -> Result<TillReply, TillError> {
        books.signed_on()?;
        let settings = books.section::<ReceiptText>();
        // A fiscal device prints only text.
        let code = if self.printer.is_some() { slip.code.as_str() } else { "" };
        self.print(&rows::document(&slip.rows, code, settings.columns as usize), &settings).await?;
        Ok(TillReply::default())
    }

    /// For a paper that is worthless without its QR code, which needs a receipt printer. The error is a sentence.
    pub(crate) async fn print_with_code(&mut self, books: &Books, slip: &Slip) -> Result<(), String> {
        let printer = self.printer.as_mut().ok_or("the till has no receipt printer")?;
        let document = rows::document(&slip.rows, &slip.code, books.section::<ReceiptText>().columns as usize);
        printer.print(&document).await.map_err(|error| error.to_string())
    }

    /// Opens the drawer and prints, once the receipt is stored. A restart does not repeat this.
    pub(crate) async fn hand_over(&mut self, books: &Books, reply: &TillReply) {
        let cash = |receipt: &Receipt| receipt.tenders.iter().any(|tender| tender.tender == TenderKind::Cash);
        if reply.receipt.as_deref().is_some_and(cash)
            && let Err(error) = self.fiscal.open_drawer().await
        {
            tracing::warn!(till = %books.settings.till, %error, "the drawer did not open");
        }
        self.print_closed(books, reply).await;
        if let Some(receipt) = &reply.receipt
            && let Err(error) = self.print_coupons(books, receipt).await
        {
            tracing::warn!(till = %books.settings.till, %error, receipt = receipt.sequence, "a coupon was not printed");
        }
    }

    /// Each on a slip of its own, which a copy of the receipt repeats: a coupon is taken once however many there are.
    async fn print_coupons(&mut self, books: &Books, receipt: &Receipt) -> Result<(), TillError> {
        let coupons = receipt.promotions.iter().flat_map(|report| &report.coupons).filter(|_| !books.settings.training);
        for (name, code) in coupons {
            let rows = [name, code].map(|text| (text.clone(), String::new())).into();
            self.print_slip(books, Slip { rows, code: code.clone() }).await?;
        }
        Ok(())
    }

    /// Prints the receipt that has just closed if the settings ask for it, and always in training. A printer fault does
    /// not fail the sale: the receipt can be reprinted.
    async fn print_closed(&mut self, books: &Books, reply: &TillReply) {
        let settings = books.section::<ReceiptText>();
        let wanted = settings.print_sales || books.settings.training;
        let Some(receipt) = reply.receipt.as_deref().filter(|_| wanted && self.printer.is_some()) else { return };
        let paper = Paper { copy: None, training: books.settings.training, operator: books.operator_name() };
        let document = receipt_text::receipt(&settings, receipt, &paper);
        if let Err(error) = self.print(&document, &settings).await {
            tracing::warn!(till = %books.settings.till, %error, receipt = receipt.sequence, "the receipt was not printed");
        }
    }

    /// On the receipt printer, or as plain text on the fiscal device.
    async fn print(&mut self, document: &[PrintLine], settings: &ReceiptText) -> Result<(), TillError> {
        let printed = match &mut self.printer {
            Some(printer) => printer.print(document).await.map_err(Reason::from),
            None => {
                let columns = usize::try_from(settings.columns).unwrap_or(usize::MAX);
                self.fiscal.print_text(&to_text(document, columns)).await.map_err(Reason::from)
            }
        };
        printed.map_err(|error| refused(Refusal::Printer(error)))
    }
}
