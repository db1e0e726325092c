//! The one ordered list of what can be wrong with a licence. Where several reasons apply, the first is shown.

use serde::{Deserialize, Serialize};
use strum::{EnumIter, IntoStaticStr};

/// Displayed in English, for commands and logs. Pages show the text `licence-` + [`LicenceReason::name`].
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    EnumIter,
    IntoStaticStr,
    thiserror::Error,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "kebab-case")]
#[error("{}: {}", self.code(), self.description())]
pub enum LicenceReason {
    Unreadable,
    WrongKind,
    UnknownKey,
    Forged,
    Foreign,
    Older,
    Removed,
    Expired,
    Overdue,
    TooManyStores,
    NoProduct,
    NoModule,
    NoSeat,
    Recounting,
    Unlicensed,
    Expiring,
}

impl LicenceReason {
    /// Names the reason's page in `docs/reference/errors`.
    pub fn code(self) -> &'static str {
        let (code, _) = self.entry();
        code
    }

    fn description(self) -> &'static str {
        let (_, description) = self.entry();
        description
    }

    /// For example `no-seat`.
    pub fn name(self) -> &'static str {
        self.into()
    }

    fn entry(self) -> (&'static str, &'static str) {
        match self {
            LicenceReason::Unreadable => ("OS-6001", "this is not a licence file, or part of it is missing"),
            LicenceReason::WrongKind => ("OS-6002", "this is another kind of signed document"),
            LicenceReason::UnknownKey => ("OS-6003", "the document is signed with an unknown key"),
            LicenceReason::Forged => ("OS-6004", "the document was changed after it was signed"),
            LicenceReason::Foreign => ("OS-6005", "the licence belongs to another chain"),
            LicenceReason::Older => ("OS-6006", "a newer licence has already been installed"),
            LicenceReason::Removed => ("OS-6007", "the licence was removed"),
            LicenceReason::Expired => ("OS-6008", "the licence has expired"),
            LicenceReason::Overdue => ("OS-6009", "the head office has not confirmed the licence"),
            LicenceReason::TooManyStores => ("OS-6010", "the chain has more stores than the licence covers"),
            LicenceReason::NoProduct => ("OS-6011", "the licence does not include this product"),
            LicenceReason::NoModule => ("OS-6012", "the licence does not include this module"),
            LicenceReason::NoSeat => ("OS-6013", "all licensed seats are in use"),
            LicenceReason::Recounting => ("OS-6014", "the head office is recounting the seats"),
            LicenceReason::Unlicensed => ("OS-6015", "more than one store or two tills run without a licence"),
            LicenceReason::Expiring => ("OS-6016", "the licence expires soon"),
        }
    }
}
