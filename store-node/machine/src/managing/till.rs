//! A till in the fleet: what its screen shows, its journal, and orders of an administrator.

use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use domain::journal::JournalEntry;
use domain::loyalty::phone;
use domain::reason::ReasonKind;
use domain::receipt::{Line, ReceiptEvent};
use fleet::wire::GridContent::{Number, Text, Time, Word};
use fleet::wire::{Grid, NodeAction, NodeOrderResult, NodeReport, OrderRejection, TillFacts};
use futures_util::future::BoxFuture;
use link::uplink::Status;
use messages::v1::view::TillView;
use runtime::reference::ActorRef;
use sea_orm::DbErr;
use till::{JournalRecord, RemoteOrder, records};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::outfit::fitter::RecordFollower;

/// With [`DETAILS_BYTES_MAX`] an answer stays below the link's limit for a request.
const ENTRIES_MAX: u64 = 1_000;
const DETAILS_BYTES_MAX: usize = 500;
/// A changed record reaches an idle till within seconds.
const DEVICES_TIMEOUT: Duration = Duration::from_secs(10);
const MESSAGE_SHOWN_FOR: Duration = Duration::from_secs(600);

/// A message for the cashier, and until when it is shown.
pub(crate) type CashierMessage = Option<(String, Instant)>;

pub(crate) struct LocalTill {
    pub(crate) link: ActorRef<Status>,
    pub(crate) orders: ActorRef<RemoteOrder>,
    pub(crate) views: watch::Receiver<Arc<TillView>>,
    pub(crate) message: watch::Sender<CashierMessage>,
    pub(crate) database: Database,
    pub(crate) follower: Option<RecordFollower>,
}

fn facts(view: &TillView) -> TillFacts {
    let reason = view.fiscal.reason.as_ref();
    TillFacts {
        mode: view.mode,
        cashier: view.operator.clone(),
        shift: view.shift,
        is_shift_expired: view.shift_expired,
        receipt: (!view.lines.is_empty() && view.closed.is_none()).then_some((
            view.sequence,
            view.lines.len(),
            view.total,
        )),
        device_fault: (!view.fiscal.works).then(|| reason.map(ToString::to_string).unwrap_or_default()),
        has_fiscal_device: reason.is_none_or(|reason| reason.kind != ReasonKind::NoneHere),
        message: view.message.clone(),
    }
}

fn listed(
    title: &str,
    entries: Result<Vec<JournalEntry>, DbErr>,
    say: fn(&JournalRecord) -> String,
) -> NodeOrderResult {
    let row = |entry: JournalEntry| {
        let record = records::record(&entry);
        // The journal has this step also for a receipt that went to no fiscal device.
        let has_no_document = matches!(record, Ok(JournalRecord::Receipt(ReceiptEvent::Fiscalised { sign: None })));
        let step = if has_no_document { "receipt_completed".to_owned() } else { entry.kind.to_string() };
        let mut details = record.map_or_else(|error| error.to_string(), |record| say(&record));
        if details.len() > DETAILS_BYTES_MAX {
            details.replace_range(details.floor_char_boundary(DETAILS_BYTES_MAX).., "…");
        }
        [entry.sequence.to_string(), entry.at_ms.to_string(), step, details]
    };
    let columns = [("entry", Number), ("at", Time), ("step", Word), ("details", Text)];
    Ok(vec![Grid::new(title, columns, entries.map_err(OrderRejection::failed)?.into_iter().map(row))])
}

fn in_full(record: &JournalRecord) -> String {
    match record {
        // The customer may have been erased since, so only the account's own page says who it is.
        JournalRecord::Receipt(ReceiptEvent::CustomerKnown(known)) => format!("owner: {}", known.owner),
        _ => outline(&serde_json::json!(record)),
    }
}

/// What a manager wants to know of a receipt's step. It has no words, so it suits every language. "#2" is a line.
fn in_brief(record: &JournalRecord) -> String {
    let JournalRecord::Receipt(event) = record else { return String::new() };
    let added = |line: &Line| format!("#{} {} × {} = {}", line.number, line.name, line.quantity, line.amount);
    let brief = match event {
        ReceiptEvent::LinesAdded { lines } => Vec::from_iter(lines.iter().map(added)).join("; "),
        ReceiptEvent::QuantityChanged { line, quantity, amount, .. }
        | ReceiptEvent::LinePartVoided { line, quantity, amount, .. } => {
            format!("#{line} × {quantity} = {amount}")
        }
        ReceiptEvent::LineVoided { line } => format!("#{line}"),
        ReceiptEvent::Discounted(it) => it.line.map(|line| format!("#{line} ")).unwrap_or_default() + &it.reason,
        ReceiptEvent::PriceChanged { line, price, reason, .. } => format!("#{line} {price} {reason}"),
        ReceiptEvent::Approved(it) => format!("{} {}", it.approver, it.reason),
        ReceiptEvent::TerminalAsked(it) => it.amount.to_string(),
        ReceiptEvent::AccountAsked(it) => it.amount.to_string(),
        ReceiptEvent::Tendered(it) => it.amount.to_string(),
        ReceiptEvent::TenderReversed { amount, .. } => amount.to_string(),
        ReceiptEvent::TerminalRefused { reason } => reason.clone(),
        ReceiptEvent::Fiscalised { sign: Some(sign) } => sign.number.to_string(),
        _ => String::new(),
    };
    brief.replace(char::is_control, " ")
}

/// "name: Milk, price: 89.90": the record's plain values, without those that say nothing.
fn outline(value: &serde_json::Value) -> String {
    use serde_json::Value;
    let field = |(name, value): (&String, &Value)| match (outline(value), value) {
        (inner, Value::Object(_) | Value::Array(_)) => inner,
        (inner, _) if inner.is_empty() || name == "at" => String::new(),
        (inner, Value::String(_)) if name == "number" && phone::may_be_phone(&inner) => {
            format!("{name}: {}", phone::masked(&inner))
        }
        (inner, _) => format!("{name}: {inner}"),
    };
    let parts: Vec<String> = match value {
        Value::Object(fields) => {
            let others = fields.iter().filter(|(name, _)| *name != "name");
            fields.get_key_value("name").into_iter().chain(others).map(field).collect()
        }
        Value::Array(values) => values.iter().map(outline).collect(),
        Value::Null | Value::Bool(false) => Vec::new(),
        Value::String(text) => vec![text.replace(char::is_control, " ")],
        other => vec![other.to_string()],
    };
    Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(", ")
}

impl fleet::LocalNode for LocalTill {
    fn report<'a>(&'a self, report: &'a mut NodeReport) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            super::add_link(&self.link, report).await;
            let view = self.views.borrow().clone();
            (report.till, report.disk_percent) = (Some(facts(&view)), view.disk_percent);
            report.till_setup = self.follower.as_ref().map(RecordFollower::setup);
            let failed_printer = view.printer.as_ref().filter(|printer| !printer.light.works);
            report.printer_fault = failed_printer.and_then(|printer| Some(printer.light.reason.as_ref()?.to_string()));
            report.has_unsettled_payment = view.unsettled.is_some();
        })
    }

    fn act<'a>(&'a self, act: &'a NodeAction, by: &'a str) -> BoxFuture<'a, Option<NodeOrderResult>> {
        let order = async |order| {
            let done = self.orders.ask(order).await.map_err(OrderRejection::failed)?;
            done.map(|()| Vec::new()).map_err(|error| OrderRejection::new(error.code(), &error))
        };
        Box::pin(async move {
            Some(match *act {
                NodeAction::Message { ref text } => {
                    let text = Some(text.replace(char::is_control, " ")).filter(|text| !text.is_empty());
                    self.message.send_replace(text.map(|text| (text, Instant::now() + MESSAGE_SHOWN_FOR)));
                    Ok(Vec::new())
                }
                NodeAction::AwaitDevices(ref devices) => {
                    let waited =
                        tokio::time::timeout(DEVICES_TIMEOUT, self.follower.as_ref()?.prints_on(devices)).await;
                    waited
                        .map(|()| Vec::new())
                        .map_err(|_| OrderRejection::new("change_waits", "the till has its old devices"))
                }
                NodeAction::Lock => order(RemoteOrder::Lock { by: by.to_owned() }).await,
                NodeAction::CloseShift { shift } => order(RemoteOrder::CloseShift { shift, by: by.to_owned() }).await,
                NodeAction::TestPrint => order(RemoteOrder::TestPrint).await,
                NodeAction::Journal { before, limit } => listed(
                    "journal",
                    records::journal_before(&self.database, before, limit.min(ENTRIES_MAX)).await,
                    in_full,
                ),
                NodeAction::Steps { sequence } => {
                    listed("steps", records::steps(&self.database, sequence, ENTRIES_MAX).await, in_brief)
                }
                _ => return None,
            })
        })
    }
}
