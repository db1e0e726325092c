//! The reasons why a chain refuses a request of a script, a demonstration or a test.

use dataserver::requests::PublishError;
use domain::ids::{StoreId, TillId};
use domain::quantity::NotQuantity;
use emulators::fault::NotFault;
use processing::machine::root::{DeskError, PeopleError};
use runtime::reference::SendError;
use till::NotAStep;
use web::report::ReportError;

/// A replay prints these texts. No variant has a source, which `anyhow` would append to its text.
#[derive(Debug, thiserror::Error)]
pub enum ChainRefusal {
    #[error("there is no store {0}")]
    UnknownStore(StoreId),
    #[error("there is no till {store}/{till}")]
    UnknownTill { store: StoreId, till: TillId },
    #[error("the head office is elsewhere")]
    HqElsewhere,
    #[error("the head office: {0}")]
    HqUnreachable(SendError),
    #[error("{0}")]
    NotPublished(PublishError),
    #[error("{0}")]
    UnknownStep(NotAStep),
    #[error("this version does not emulate \"{0}\"")]
    UnknownDevice(String),
    #[error("{0}")]
    UnknownFault(NotFault),
    #[error("{0}")]
    BadWeight(NotQuantity),
    #[error("the card {0} is not known")]
    UnknownCard(String),
    #[error("{0}")]
    BadCustomer(PeopleError),
    #[error("{0}")]
    BadOpeningBalance(DeskError),
    #[error("the report \"{report}\" needs {needed}")]
    ReportNeeds { report: String, needed: &'static str },
    #[error("the head office is elsewhere: ask it there")]
    ReportElsewhere,
    #[error("\"{name}\" of a report must be text")]
    ArgumentNotText { name: String },
    #[error("\"{name}\": \"{text}\" is not a day like 2026-01-31")]
    ArgumentNotADay { name: String, text: String },
    #[error("{0}")]
    Report(ReportError),
}
