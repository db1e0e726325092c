//! The till of a shop: it never loses or duplicates a receipt.
//!
//! A [`Till`] is one actor with one database, one open receipt and at most one fiscal device. Screens, scripts and
//! tests send it `TillCommand`s and read a `TillView`. Every change takes the same path: decide by the rules of
//! `domain`, commit to the journal, apply, and only then cause side effects.
//!
//! Invariants:
//! - TL-1 What is not committed has not happened: no answer, no paper, no drawer before the commit.
//! - TL-2 One payment makes one fiscal document. The device's state is journalled before every request; after a lost
//!   answer or a crash the device is asked what happened, and nothing is repeated blindly.
//! - TL-3 Receipt numbers are never reused, and have no gaps until data is lost; a cancelled receipt uses up its number.
//! - TL-4 The journal is append-only, each entry chained to the one before; the open receipt is rebuilt from it.
//!   Expired entries are removed only from its beginning.
//! - TL-5 A commit with an unknown outcome stops the actor; its replacement finds out from the database.
//! - TL-7 Every approved account debit is in a closed receipt, or stays queued for release until the store confirms.
//! - TL-9 A till makes no receipt until its database was compared with its store's: it could reuse a number.
//! - TL-6 A receipt, the shift's totals and the document for the store change in one transaction.
//!
//! Each part has its own module; `till` owns the parts and routes messages to them:
//! - `till_state`: the till's state and its open receipt. All commits happen here; `staff` adds permissions.
//! - `counter`: the fiscal device, terminals, scale and printer.
//! - `goods`, `unit_codes`, `expiry`: what is checked before an item becomes a line.
//! - `dialogue`: prompts to the cashier, and the last results; `prompting` runs a command again with the answer.
//! - `linked`: pairs of receipts, for `exchange` and `correction`.
//! - `accounts`: customers, their points and gift cards.
//! - `orders`, `debts`: customers' orders with their deposits, and what was bought on credit.
//! - `online`: receipts of orders that were paid online, which need no cashier.
//! - `pricing`, `store_clock`, `promoting`: the store's prices and time, promotions and coupons.
//! - `participants`: features that take part in receipts, such as `marks`. One implements `receipt_hooks` and joins
//!   with a row in [`TillPorts`].
//!
//! `commands` maps each command to the module that handles it.
//!
//! Must never: decide a price, a limit or a tax outside `domain`, or wait for the store in order to sell.

mod accounts;
mod business_day;
mod buyer;
pub mod catalogue;
mod changing;
mod commands;
mod copies;
mod correction;
mod counter;
mod credit;
mod debts;
mod deferred;
mod dialogue;
mod draft;
mod drawer;
mod exchange;
mod expiry;
mod finding;
mod goods;
mod licence;
mod linked;
mod mailing;
mod marks;
pub mod old;
mod online;
mod operations;
mod orders;
mod parking;
mod participants;
mod paying;
mod points_change;
mod pricing;
mod promoting;
mod promotion_state;
mod prompting;
mod receipt_hooks;
pub mod receipt_text;
pub mod records;
mod recovery;
mod refitting;
mod refunds;
mod remote;
mod returns;
mod saga;
mod salvaged;
mod self_service;
mod selling;
mod settings;
mod shift_hold;
mod staff;
mod stock;
mod store;
mod store_clock;
mod taxes;
mod till;
mod till_state;
mod till_status;
mod training;
mod unit_codes;
mod unsettled;
mod upstream;
mod vat_rates;
mod view;
mod whole;
mod wire;

pub use copies::TillCopies;
pub use counter::light::FiscalLight;
pub use online::{MakeOnlineReceipt, OnlineReceiptError, TendOnlineShift};
pub use participants::TellEnds;
pub use receipt_hooks::{HookResult, Participant, ReceiptHook};
pub use recovery::TillRestore;
pub use refitting::Refit;
pub use remote::RemoteOrder;
pub use returns::ReturnPurpose;
pub use settings::{
    DeviceFactory, NotAStep, ParticipantFactory, Peripherals, PermitFactory, PrinterFactory, SagaStep, ScaleFactory,
    ShiftBar, StepHook, TerminalFactory, TillPorts, TillSettings, TrainingGround, UnknownOperators, ViewSender, views,
};
pub use shift_hold::IsBetweenShifts;
pub use till::{ShowTill, Till, TillMonitorView};
pub use till_state::TillState;
pub use till_status::JournalRecord;
