//! The till's books: its state, its open receipt, and the commit through which every change goes.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use chrono::{DateTime, FixedOffset};
use domain::ids::{OperatorNumber, ReceiptId};
use domain::journal::{Entry, Head};
use domain::money::Money;
use domain::receipt::{Event, Input, NewLine, Opening, Receipt, ReceiptKind};
use domain::refusal::Refusal;
use domain::rights::Asked;
use domain::shift::Shift;
use link::bell::Bell;
use link::requests::AskAbove;
use messages::codec::to_body;
use messages::v1::receipt::Receipt as Sale;
use messages::v1::settings::{Section, TaxRules};
use messages::v1::till::{TillError, TillReply};
use migrations::database::Database;
use runtime::clock::Clock;
use runtime::disk::{Disk, Room};
use runtime::reference::ActorRef;
use sea_orm::DbErr;
use uuid::Uuid;

use crate::catalogue::Catalogue;
use crate::desk::{Desk, Record, SignedOn};
use crate::pricing::StoreClock;
use crate::settings::{SagaStep, TillPorts, TillSettings};
use crate::store::{self, Changes, CommitError, Standing};
use crate::vat_rates::VatRates;

/// Clock corrections amount to minutes; a clock that is further behind than this is wrong.
const CLOCK_BACK_MAX_MS: i64 = 10 * 60 * 1000;

/// The stored state, with the database, catalogue and clock that the till works with.
pub struct Books {
    standing: Standing,
    receipt: Option<Receipt>,
    /// The id of the next receipt; claims made before its first line use it.
    next_uid: ReceiptId,
    commits: u64,
    outbox_bell: Option<Bell>,
    /// The number of parked receipts.
    pub(crate) parked: u32,
    /// The right that the current command lacks, and the money at stake; the dialogue asks a supervisor for it.
    pub(crate) lacks: Option<(Asked, Option<Money>)>,
    pub(crate) has_fiscal_device: bool,
    pub(crate) vat_rates: VatRates,
    pub(crate) store_clock: StoreClock,
    pub(crate) settings: TillSettings,
    pub(crate) database: Database,
    pub(crate) catalogue: Catalogue,
    pub(crate) clock: Clock,
    pub(crate) disk: Disk,
    pub(crate) above: Option<ActorRef<AskAbove>>,
}

impl Books {
    pub(crate) async fn open(settings: TillSettings, ports: &TillPorts) -> Result<Books, DbErr> {
        let (standing, receipt) = store::load(&ports.database.writer).await?;
        let mut books = Books {
            standing,
            receipt,
            next_uid: ReceiptId(Uuid::now_v7()),
            commits: 0,
            outbox_bell: ports.outbox_bell.clone(),
            parked: 0,
            lacks: None,
            has_fiscal_device: true,
            vat_rates: VatRates::default(),
            store_clock: StoreClock::default(),
            settings,
            database: ports.database.clone(),
            catalogue: ports.catalogue.clone(),
            clock: ports.clock.clone(),
            disk: ports.disk.clone(),
            above: ports.above.clone(),
        };
        books.count_parked().await?;
        Ok(books)
    }

    /// Reloads the state after lost documents were restored into the database.
    pub(crate) async fn read_again(&mut self) -> Result<(), DbErr> {
        (self.standing, self.receipt) = store::load(&self.database.writer).await?;
        self.count_parked().await
    }

    async fn count_parked(&mut self) -> Result<(), DbErr> {
        let parked = store::parked(&self.database.reader).await?.len();
        self.parked = u32::try_from(parked).unwrap_or(u32::MAX);
        Ok(())
    }

    pub fn receipt(&self) -> Option<&Receipt> {
        self.receipt.as_ref()
    }

    /// The id of the open receipt, or of the next one.
    pub fn uid(&self) -> ReceiptId {
        self.receipt.as_ref().map_or(self.next_uid, |receipt| receipt.opening().uid)
    }

    pub fn now(&self) -> DateTime<FixedOffset> {
        self.clock.now()
    }

    pub(crate) fn desk(&self) -> &Desk {
        &self.standing.desk
    }

    pub(crate) fn head(&self) -> Head {
        self.standing.head
    }

    /// The journal entry at which the open receipt begins.
    pub(crate) fn receipt_from(&self) -> Option<u64> {
        self.standing.receipt_from
    }

    /// The latest time in the journal.
    pub(crate) fn latest_ms(&self) -> Option<i64> {
        self.standing.latest_ms
    }

    pub(crate) fn commits(&self) -> u64 {
        self.commits
    }

    /// Whether an operation on the fiscal device or a terminal is unfinished.
    pub(crate) fn owes(&self) -> bool {
        self.desk().begun.is_some()
            || self.linked_due().is_some()
            || self.receipt.as_ref().is_some_and(Receipt::is_unfinished)
    }

    /// Whether documents go to a fiscal device. A shift that was opened without one also ends without it, because a
    /// device that was added since knows nothing of that shift.
    pub(crate) fn is_fiscal(&self) -> bool {
        self.has_fiscal_device && !self.desk().shift_without_device
    }

    pub(crate) fn shift(&self) -> Result<&Shift, TillError> {
        self.desk().shift.as_ref().ok_or_else(|| refused(Refusal::ShiftClosed))
    }

    pub(crate) fn signed_on(&self) -> Result<&SignedOn, TillError> {
        self.desk().operator.as_ref().ok_or_else(|| refused(Refusal::NotSignedOn))
    }

    pub(crate) fn operator_name(&self) -> String {
        self.desk().operator.as_ref().map(|operator| operator.name.clone()).unwrap_or_default()
    }

    /// The kind of the open receipt, or of the next one.
    pub fn next_kind(&self) -> ReceiptKind {
        self.receipt.as_ref().map_or(self.desk().kind, |receipt| receipt.opening().kind)
    }

    /// A section of the settings as it applies to this store.
    pub(crate) fn section<S: Section>(&self) -> Arc<S> {
        self.catalogue.section(&self.settings.store)
    }

    pub(crate) fn step(&self, step: SagaStep) {
        if let Some(hook) = &self.settings.on_step {
            hook(step);
        }
    }

    pub(crate) fn may_sell(&self) -> Result<(), TillError> {
        self.signed_on()?;
        if self.shift()?.is_expired(self.now()) {
            return Err(refused(Refusal::ShiftExpired));
        }
        self.clock_is_right()?;
        self.disk_has_room()
    }

    /// Refuses a sale in a shift that was opened for returns only.
    pub(crate) fn shift_allows(&self, kind: ReceiptKind) -> Result<(), TillError> {
        if self.desk().returns_only && kind == ReceiptKind::Sale { Err(refused(Refusal::ReturnsOnly)) } else { Ok(()) }
    }

    /// Refuses if the clock is behind the journal, so that no document gets a wrong time.
    pub(crate) fn clock_is_right(&self) -> Result<(), TillError> {
        let Some(last) = self.entry_ahead_of_clock() else { return Ok(()) };
        Err(refused(Refusal::ClockSetBack { now: to_the_minute(self.now()), last: to_the_minute(last) }))
    }

    /// The time of the journal's latest entry, if the clock is well behind it.
    pub(crate) fn entry_ahead_of_clock(&self) -> Option<DateTime<FixedOffset>> {
        let last = self.standing.latest_ms.filter(|last| self.now().timestamp_millis() + CLOCK_BACK_MAX_MS < *last);
        last.map(|last| self.clock.local(last))
    }

    /// On a nearly full disk no new receipt is opened; the open one still has room to finish.
    fn disk_has_room(&self) -> Result<(), TillError> {
        match self.disk.room() {
            Room::None { percent } if self.receipt.is_none() => Err(refused(Refusal::DiskFull { percent })),
            Room::None { .. } | Room::Scarce { .. } | Room::Enough => Ok(()),
        }
    }

    /// The records that `input` produces on the open receipt. Commits nothing.
    pub fn decide(&self, input: &Input) -> Result<Vec<Record>, TillError> {
        let receipt = self.receipt.as_ref().ok_or_else(|| refused(Refusal::NoReceipt))?;
        let events = receipt.decide(input).map_err(refused)?;
        Ok(events.into_iter().map(Record::Receipt).collect())
    }

    /// The records that add these lines, opening a receipt if there is none.
    pub fn adding(&self, lines: Vec<NewLine>) -> Result<Vec<Record>, TillError> {
        let input = Input::Add(lines);
        if self.receipt.is_some() {
            return self.decide(&input);
        }
        let opening = self.next_opening()?;
        let events = Receipt::new(opening.clone()).decide(&input).map_err(refused)?;
        Ok(std::iter::once(Event::Opened(opening)).chain(events).map(Record::Receipt).collect())
    }

    /// The open receipt as `input` would leave it.
    pub(crate) fn after_input(&self, input: &Input) -> Result<Receipt, TillError> {
        let mut after = self.receipt.clone().ok_or_else(|| refused(Refusal::NoReceipt))?;
        self.decide(input)?.iter().filter_map(Record::event).for_each(|event| after.apply(event));
        Ok(after)
    }

    /// The opening of a receipt that the current operator starts now.
    pub(crate) fn next_opening(&self) -> Result<Opening, TillError> {
        self.opening(self.desk().kind, self.signed_on()?.number.clone(), None)
    }

    pub(crate) fn opening(
        &self,
        kind: ReceiptKind,
        operator: OperatorNumber,
        of: Option<&Sale>,
    ) -> Result<Opening, TillError> {
        if self.settings.is_turned_out.load(Ordering::Relaxed) {
            return Err(refused(Refusal::TurnedOut));
        }
        self.shift_allows(kind)?;
        let tax = self.section::<TaxRules>();
        Ok(Opening {
            uid: self.next_uid,
            sequence: self.desk().next_sequence,
            shift: self.shift()?.number,
            kind,
            operator,
            at: self.now(),
            vat_rounding: tax.vat_rounding,
            // The lines of a return bring their taxes with them, and show them as their sale did.
            price_vat: of.map_or(tax.price_vat, Sale::price_vat),
            of: of.map(|sale| sale.uid),
            of_number: of.map(Sale::full_number),
            of_fiscal: self.desk().fiscal_code.clone().filter(|_| kind == ReceiptKind::Return && of.is_none()),
            recalled: None,
            price_version: self.catalogue.price_version(),
        })
    }

    /// `before` with the next id and number, in the current shift.
    pub(crate) fn reopening(&self, before: &Opening) -> Result<Opening, TillError> {
        let (sequence, shift) = (self.desk().next_sequence, self.shift()?.number);
        Ok(Opening { uid: self.next_uid, sequence, shift, at: self.now(), ..before.clone() })
    }

    /// What the customer still has to pay.
    pub(crate) fn due(&self) -> Option<Money> {
        self.receipt().map(|receipt| receipt.due() - self.credit())
    }

    /// A reply that says only what is still due.
    pub(crate) fn due_reply(&self) -> TillReply {
        TillReply { due: self.due(), ..TillReply::default() }
    }

    /// Decides `input` for the open receipt and commits the result.
    pub(crate) async fn record(&mut self, input: &Input) -> Result<(), TillError> {
        self.commit(Changes::of(self.decide(input)?)).await
    }

    pub(crate) async fn commit_if_any(&mut self, changes: Changes) -> Result<(), TillError> {
        if changes.records.is_empty() { Ok(()) } else { self.commit(changes).await }
    }

    /// Commits `changes`, then applies them. Every change of state goes through here.
    pub(crate) async fn commit(&mut self, changes: Changes) -> Result<(), TillError> {
        self.require_vat_rates_of(&changes.records).await?;
        let at = self.now();
        let mut head = self.standing.head;
        let entries: Vec<Entry> = changes
            .records
            .iter()
            .map(|record| head.append(at.timestamp_millis(), record.kind(), to_body(record)))
            .collect();
        let (mut next, opened) = self.after(head, &entries, &changes.records);
        let trusted = changes.records.iter().any(|record| matches!(record, Record::ClockTrusted { .. }));
        // Entries written while the clock is behind must not lower the latest time.
        next.latest_ms = next.latest_ms.filter(|_| !trusted).max(Some(at.timestamp_millis()));
        let moved = next.desk != self.standing.desk || next.receipt_from != self.standing.receipt_from;
        let standing = moved.then_some(&next);
        // Boxed, like the other large futures here: inlined into every caller they overflow the stack of a debug build.
        match Box::pin(store::commit(&self.database, &self.settings, at, &entries, standing, &changes)).await {
            Ok(()) => {}
            Err(CommitError::Aborted(error)) => {
                tracing::error!(till = %self.settings.till, %error, "nothing was stored");
                return Err(TillError::NotStored { reason: store::sentence(&error) });
            }
            Err(CommitError::Unknown(error)) => {
                // The host catches the panic and rebuilds the till from what the database really holds.
                panic!("TL-5: it is not known whether a commit was stored: {error}");
            }
        }
        self.commits += 1;
        self.standing = next;
        if opened.is_some() {
            self.receipt = opened;
            self.next_uid = ReceiptId(Uuid::now_v7());
        } else if let Some(receipt) = &mut self.receipt {
            changes.records.iter().filter_map(Record::event).for_each(|event| receipt.apply(event));
        }
        if self.standing.receipt_from.is_none() {
            self.receipt = None;
        }
        if let Some(bell) = self.outbox_bell.as_ref().filter(|_| !changes.documents.is_empty()) {
            bell.ring();
        }
        self.note_steps(&changes.records);
        Ok(())
    }

    /// The till's state after `records`, and the receipt that they open, if any.
    fn after(&self, head: Head, entries: &[Entry], records: &[Record]) -> (Standing, Option<Receipt>) {
        let mut next = Standing { head, ..self.standing.clone() };
        let mut opened: Option<Receipt> = None;
        for (entry, record) in entries.iter().zip(records) {
            next.desk.apply(record, opened.as_ref().or(self.receipt.as_ref()));
            match record.event() {
                Some(Event::Opened(opening)) => {
                    opened = Some(Receipt::new(opening.clone()));
                    next.receipt_from = Some(entry.sequence);
                }
                Some(event) => {
                    if let Some(receipt) = &mut opened {
                        receipt.apply(event);
                    }
                    if matches!(event, Event::Closed { .. } | Event::Cancelled { .. } | Event::Parked { .. }) {
                        next.receipt_from = None;
                    }
                }
                None => {}
            }
        }
        (next, opened)
    }

    fn note_steps(&self, records: &[Record]) {
        for event in records.iter().filter_map(Record::event) {
            match event {
                Event::Opened(_) => self.step(SagaStep::Open),
                Event::TerminalAsked(_) => self.step(SagaStep::TerminalAsked),
                Event::AccountAsked(_) => self.step(SagaStep::AccountAsked),
                Event::Tendered(_) => self.step(SagaStep::Paying),
                Event::Paid { .. } => self.step(SagaStep::Paid),
                Event::Fiscalising(_) => self.step(SagaStep::Fiscalising),
                Event::Fiscalised { .. } => self.step(SagaStep::Fiscalised),
                Event::Closed { .. } => self.step(SagaStep::Closed),
                _ => {}
            }
        }
    }
}

/// A refusal by the rules, as the error of the command.
pub(crate) fn refused(refusal: Refusal) -> TillError {
    let facts = Box::new(refusal.facts());
    TillError::Refused { code: refusal.code().to_owned(), text: refusal.to_string(), facts }
}

pub(crate) fn not_read(error: DbErr) -> TillError {
    TillError::NotStored { reason: store::sentence(&error) }
}

pub(crate) fn to_the_minute(at: DateTime<FixedOffset>) -> String {
    at.format("%Y-%m-%d %H:%M").to_string()
}
