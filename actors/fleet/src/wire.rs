//! What nodes tell each other about themselves. Nodes of different versions meet here: fields may only be added, with
//! defaults.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use domain::money::Money;
use link::requests::LinkRequest;
use messages::v1::business::TillDevices;
use messages::v1::catalogue::ITEMS;
use messages::v1::machines::{ScreenRole, ServerSetup, TillInvitation, TillSetup};
use messages::v1::promotions::{PRICES, PROMOTIONS};
use messages::v1::view::TillMode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::report::ReportTable;
use web::texts::{Language, Localizer};

use crate::sealing::SealedBox;

/// Begins the name of a head office's process. No store's code has a slash.
pub const OFFICE: &str = "/hq";
/// The datasets that decide what a customer pays.
pub const PRICE_DATASETS: [&str; 3] = [ITEMS, PRICES, PROMOTIONS];

/// A node reports its state and gets its orders.
pub(crate) enum NodeReportRpc {}

impl LinkRequest for NodeReportRpc {
    const ID: u32 = 22;
    type Params = NodeReportRequest;
    type Response = Vec<NodeOrder>;
}

/// The code of the store that a node belongs to; empty for the head office.
pub fn store_of(node: &str) -> &str {
    node.split('/').next().unwrap_or_default()
}

pub type Versions = BTreeMap<String, u64>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeReport {
    pub node: String,
    pub software: String,
    pub restarts: u64,
    pub dead_letters: usize,
    /// The path and status of each actor that does not run.
    pub down: Vec<(String, String)>,
    /// These are the versions of the price datasets, as received from above.
    pub received: Versions,
    /// The same as served to the nodes below. They differ at a store that owns its items.
    pub served: Versions,
    pub unsent: u64,
    pub parked: u64,
    /// It is set only once somebody should do something about it.
    pub disk_percent: Option<u64>,
    /// Label scales with an old price.
    pub scales_behind: u64,
    pub till: Option<TillFacts>,
    pub figures: Vec<NodeFigure>,
    /// Only a till that follows its record sends it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub till_setup: Option<TillSetup>,
    /// It comes only from a store server that takes [`NodeAction::InviteTill`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server_setup: Option<ServerSetup>,
    /// Why the receipt printer of a till without a fiscal device does not print.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub printer_fault: Option<String>,
    /// A terminal's answer was lost, and somebody must find out whether the customer has paid.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_unsettled_payment: bool,
    /// The names of its abilities. Earlier versions send none, and their store servers drop those of their tills.
    pub abilities: Vec<String>,
    /// The detail of each [`Concern`](runtime::concerns::Concern), by its name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub concerns: BTreeMap<String, String>,
    /// By how much its clock is ahead of that of the node above, if they are far apart. The node above sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock_ahead_minutes: Option<i64>,
    /// The same while the node above doubts its own clock, and so blames nobody.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock_differs_minutes: Option<i64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TillFacts {
    pub mode: TillMode,
    pub cashier: Option<String>,
    pub shift: Option<u32>,
    pub is_shift_expired: bool,
    /// The number, lines and total of the open receipt.
    pub receipt: Option<(u64, usize, Money)>,
    /// Why the fiscal device, or the terminal that the till waits for, does not work.
    pub device_fault: Option<String>,
    pub has_fiscal_device: bool,
    pub message: Option<String>,
}

/// A count of a restaurant or a venue: "covers", "dishes", "seats" or "sessions".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeFigure {
    pub name: String,
    pub day: NaiveDate,
    pub today: i64,
    pub week_ago: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Event")]
pub struct NodeEvent {
    #[schemars(with = "String")]
    pub id: Uuid,
    /// It counts milliseconds since 1970.
    pub at_ms: i64,
    pub node: String,
    pub kind: String,
    pub subject: String,
    /// It is empty if nobody ordered it.
    pub who: String,
    pub why: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeOrder {
    pub id: Uuid,
    pub node: String,
    pub act: NodeAction,
    pub who: String,
    pub why: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeAction {
    /// Lists actors, dead letters and parked documents.
    Look,
    /// A server lists the nodes that it knows.
    Nodes,
    Actor {
        path: String,
        order: String,
    },
    PutAwayLetters,
    RetryParked,
    PutAwayParked {
        till: String,
        sequence: u64,
    },
    /// This order goes to the server above `node`.
    SendCatalogue {
        node: String,
    },
    /// An empty text takes the last message off the screen.
    Message {
        text: String,
    },
    Lock,
    CloseShift {
        shift: u32,
    },
    /// A till answers once it prints on these devices. Only for one that reports its [`TillSetup`].
    AwaitDevices(Box<TillDevices>),
    /// This order is only for a store server that reports its [`ServerSetup`].
    InviteTill(TillInvitation),
    /// A till prints an example receipt that is marked as a test. The refusals are `no_printer`, `paper_out`,
    /// `cover_open`, `printer_silent` and `printer`, each with the printer's error as its text.
    TestPrint,
    /// A till waits until it has these devices, and asks its fiscal device, terminals and permit service whether they
    /// answer. The code of a refusal is the name of the device that does not.
    TestDevices(Box<TillDevices>),
    /// A till answers with a public key for one [`NodeAction::StoreKeys`].
    OfferKey,
    /// It holds a list of [`DeviceKeys`](messages::v1::machines::DeviceKeys).
    StoreKeys(SealedBox),
    /// A till answers with a code by which one browser can pair. Only for one whose [`TillSetup`] has touch screens.
    PairScreen {
        role: ScreenRole,
    },
    RevokeScreen {
        id: String,
    },
    /// The entries of a till's journal before this one.
    Journal {
        before: u64,
        limit: u64,
    },
    /// Lists what a till's journal has about the receipt with this number.
    Steps {
        sequence: u64,
    },
    /// Asks whether a server has this receipt.
    Trace {
        till: String,
        sequence: u64,
    },
    /// The reports of a store's restaurant or venue.
    Sales {
        language: Language,
        days: [NaiveDate; 2],
    },
    /// A node whose clock has leapt trusts it again, if it shows this time. It counts milliseconds since 1970.
    ConfirmClock {
        at_ms: i64,
    },
    /// A node that has lost its clock goes on from this time, until it is switched off.
    LendTime {
        at_ms: i64,
    },
    /// An action of a later version is read as this.
    #[serde(other)]
    Unknown,
}

pub(crate) struct ActionEvent {
    pub(crate) kind: &'static str,
    pub(crate) subject: String,
}

impl NodeAction {
    /// Returns `None` if the action changes nothing, or has an event of its own.
    pub(crate) fn event(&self) -> Option<ActionEvent> {
        let (kind, subject) = match self {
            NodeAction::PutAwayLetters => ("letters_put_away", String::new()),
            NodeAction::RetryParked => ("parked_retried", String::new()),
            NodeAction::PutAwayParked { till, sequence } => ("parked_put_away", format!("{till} #{sequence}")),
            NodeAction::SendCatalogue { node } => ("catalogue_sent", node.clone()),
            NodeAction::Message { text } => ("message_sent", text.clone()),
            NodeAction::StoreKeys(_) => ("device_keys_changed", String::new()),
            NodeAction::PairScreen { role } => ("screen_code_made", role.name().to_owned()),
            NodeAction::RevokeScreen { id } => ("screen_revoked", id.clone()),
            NodeAction::ConfirmClock { .. } => ("clock_trusted", String::new()),
            NodeAction::Lock => ("till_locked", String::new()),
            NodeAction::CloseShift { shift } => ("shift_closed_remotely", shift.to_string()),
            _ => return None,
        };
        Some(ActionEvent { kind, subject })
    }
}

/// `code` chooses a translated text if there is one; `text` is in English.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderRejection {
    pub code: String,
    pub text: String,
}

impl OrderRejection {
    pub fn new(code: &str, text: impl ToString) -> OrderRejection {
        OrderRejection { code: code.to_owned(), text: text.to_string() }
    }

    pub fn failed(error: impl ToString) -> OrderRejection {
        OrderRejection::new("failed", error)
    }

    pub(crate) fn message(&self, l10n: &Localizer) -> String {
        let own = l10n.find(&format!("refused-{}", self.code.replace('_', "-")));
        own.unwrap_or_else(|| l10n.tr_with("refused-other", [("why", self.text.as_str().into())]))
    }
}

pub type NodeOrderResult = Result<Vec<Grid>, OrderRejection>;

/// A table as it travels between nodes; pages turn it into a [`web::table::Table`]. Titles are the keys of texts, or
/// already in the reader's language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grid {
    pub title: String,
    pub columns: Vec<(String, GridContent)>,
    pub rows: Vec<Vec<String>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GridContent {
    Number,
    /// Milliseconds since 1970.
    Time,
    /// The word comes from a closed list, and is translated.
    Word,
    #[serde(other)]
    Text,
}

impl Grid {
    pub fn new<const N: usize>(
        title: &str,
        columns: [(&str, GridContent); N],
        rows: impl IntoIterator<Item = [String; N]>,
    ) -> Grid {
        let columns = columns.map(|(name, content)| (name.to_owned(), content)).into();
        Grid { title: title.to_owned(), columns, rows: rows.into_iter().map(Vec::from).collect() }
    }

    /// The first rows of a report, in the language of `l10n`.
    pub fn of_report(l10n: &Localizer, title: String, table: &ReportTable) -> Grid {
        let content = |is_number| if is_number { GridContent::Number } else { GridContent::Text };
        let rows = table.rows.iter().take(web::page_layout::ROWS_SHOWN);
        Grid {
            title,
            columns: table
                .columns
                .iter()
                .map(|column| (column.title(l10n), content(column.kind.is_number())))
                .collect(),
            rows: rows.map(|row| row.iter().map(|cell| cell.display(l10n)).collect()).collect(),
        }
    }
}

/// The request `NODE_REPORT`. Its answer is a list of [`NodeOrder`]s; without any it comes after `hold_ms`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct NodeReportRequest {
    /// Only the reports that changed are sent, each with its age in milliseconds.
    pub(crate) reports: Vec<(NodeReport, i64)>,
    pub(crate) events: Vec<NodeEvent>,
    pub(crate) outcomes: Vec<(Uuid, NodeOrderResult)>,
    /// Orders that were received lately, and need not be sent again.
    pub(crate) received: Vec<Uuid>,
    pub(crate) hold_ms: u64,
    /// The time of the calling machine.
    pub(crate) clock_ms: Option<i64>,
    /// That clock has leapt, and nobody has agreed yet. A node that does not watch its clock leaves this out.
    pub(crate) is_clock_in_doubt: Option<bool>,
    /// The caller has lost its clock, and nobody has told it the time since its start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) needs_time: bool,
}
