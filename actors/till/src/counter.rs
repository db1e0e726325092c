//! What stands on the till's counter: its fiscal device, terminals, scale and printer, and why the till waits for them.

use chrono::{DateTime, FixedOffset};
use devices::fiscal::{FiscalDevice, FiscalError};
use devices::printer::ReceiptPrinter;
use devices::scale::Scale;
use devices::terminal::{Cancel, PaymentTerminal};
use domain::quantity::Quantity;
use domain::reason::{Reason, ReasonKind};
use domain::refusal::Refusal;
use messages::v1::catalogue::Item;
use messages::v1::till::TillError;

use crate::books::{Books, refused};
use crate::counter::fiscal::NotDone;
use crate::desk::Record;
use crate::settings::TillPorts;
use crate::store::Changes;

pub(crate) mod fiscal;
pub(crate) mod paper;
pub(crate) mod terminal;

/// Why the till waits for its device.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trouble {
    pub(crate) reason: Reason,
    /// The device holds what this till did not ask for; only a person can tell.
    pub(crate) conflict: bool,
    pub(crate) since: DateTime<FixedOffset>,
}

pub(crate) struct Devices {
    pub(crate) fiscal: Box<dyn FiscalDevice>,
    card_terminal: Option<Box<dyn PaymentTerminal>>,
    qr_terminal: Option<Box<dyn PaymentTerminal>>,
    /// Rings when the cashier wants a terminal to stop.
    pub(crate) cancel: Cancel,
    /// Since when a terminal is at work.
    pub(crate) terminal_since: Option<DateTime<FixedOffset>>,
    scale: Option<Box<dyn Scale>>,
    printer: Option<Box<dyn ReceiptPrinter>>,
    pub(crate) trouble: Option<Trouble>,
}

impl Devices {
    pub(crate) fn new(ports: &TillPorts) -> Devices {
        let counter = &ports.counter;
        Devices {
            fiscal: (ports.device)(),
            card_terminal: counter.card_terminal.as_ref().map(|make| make()),
            qr_terminal: counter.qr_terminal.as_ref().map(|make| make()),
            cancel: counter.cancel.clone(),
            terminal_since: None,
            scale: counter.scale.as_ref().map(|make| make()),
            printer: counter.printer.as_ref().map(|make| make()),
            trouble: None,
        }
    }

    /// What lies on the scale, without its wrapping.
    pub(crate) async fn net_weight(&mut self, item: &Item, tare: Option<Quantity>) -> Result<Quantity, TillError> {
        let Some(scale) = &mut self.scale else {
            return Err(refused(Refusal::Scale(Reason::new(ReasonKind::NoneHere, "there is none at this till"))));
        };
        let weight = scale.weigh().await.map_err(|error| refused(Refusal::Scale(error.into())))?;
        if weight.overload {
            return Err(refused(Refusal::ScaleOverload));
        }
        if !weight.stable {
            return Err(refused(Refusal::WeightUnstable));
        }
        // What the cashier took off at the scale is the wrapping too.
        let wrapping = if weight.is_net { Quantity::ZERO } else { item.tare.unwrap_or(Quantity::ZERO) };
        let net = weight.mass - wrapping - tare.unwrap_or(Quantity::ZERO);
        if net.is_positive() { Ok(net) } else { Err(refused(Refusal::NoWeight)) }
    }

    /// The fiscal device checks the code of a marked unit and keeps it for the receipt. One that cannot check, or is not there
    /// now, stops nobody: it is given the code again with the receipt.
    pub(crate) async fn check_mark(&mut self, books: &Books, code: &str) -> Result<(), TillError> {
        match self.fiscal.check_mark(fiscal::kind(books.next_kind()), code).await {
            Ok(check) if check.is_refused() => Err(refused(Refusal::MarkRefused)),
            Ok(_) => Ok(()),
            Err(error) => {
                tracing::info!(till = %books.settings.till, %error, "the fiscal device does not check a unit");
                Ok(())
            }
        }
    }

    /// The till waits until the device works again; this is what whoever asked is told.
    pub(crate) fn wait(&mut self, books: &Books, reason: Reason) -> TillError {
        tracing::warn!(till = %books.settings.till, %reason, "the till waits for its fiscal device");
        self.trouble_is(books, &reason);
        TillError::Waiting { reason }
    }

    fn trouble_is(&mut self, books: &Books, reason: &Reason) {
        let since = self.trouble.as_ref().map_or_else(|| books.now(), |trouble| trouble.since);
        self.trouble = Some(Trouble { reason: reason.clone(), conflict: false, since });
    }

    /// Record why the device did not do its part. Returns the error for the caller.
    pub(crate) async fn not_done(&mut self, books: &mut Books, why: NotDone) -> TillError {
        match why {
            NotDone::Refused(reason) => {
                let given_up = Record::DeviceGivenUp { reason: reason.to_string() };
                if let Err(error) = books.commit(Changes::of(vec![given_up])).await {
                    return error;
                }
                self.trouble = None;
                refused(Refusal::Fiscal(reason))
            }
            NotDone::Conflict(text) => self.conflict(books, text).await,
            NotDone::NotKnown(reason) => self.wait(books, reason),
        }
    }

    /// Stop for a supervisor. The journal gets it once, however often it is looked at.
    async fn conflict(&mut self, books: &mut Books, text: String) -> TillError {
        tracing::error!(till = %books.settings.till, text, "the fiscal device holds what this till did not ask for");
        let known = self.trouble.as_ref().is_some_and(|trouble| trouble.conflict && trouble.reason.text == text);
        if !known {
            self.trouble = Some(Trouble { reason: text.as_str().into(), conflict: true, since: books.now() });
            let noted = books.commit(Changes::of(vec![Record::FiscalConflict { text: text.clone() }])).await;
            if let Err(error) = noted {
                return error;
            }
        }
        refused(Refusal::FiscalConflict(text))
    }
}

/// The device did nothing, and says why.
pub(crate) fn device_says(error: FiscalError) -> TillError {
    refused(Refusal::Fiscal(error.into()))
}
