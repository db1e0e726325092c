//! The orders that a store's administrator gives on the page of a till or a store: their forms, and carrying them out.

use serde::Deserialize;
use web::forms::lenient::parsed;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::HttpError;
use web::page::Page;
use web::rights::OperateTills;

use super::orders::{check_line, reason_field, refusal, send_order};
use super::{NODE, nodes};
use crate::Fleet;
use crate::view::{NodeContact, NodeNow};
use crate::wire::{NodeAction, OrderRejection, store_of};

/// A message of this length fits on the narrowest screen of a till.
const MESSAGE_CHARS_MAX: usize = 76;

#[derive(Deserialize)]
pub(super) struct TillOrderForm {
    #[serde(rename = "do")]
    button: TillButton,
    pub(super) node: String,
    text: String,
    #[serde(deserialize_with = "parsed")]
    shift: Option<u32>,
    why: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum TillButton {
    SendCatalogue,
    Message,
    Lock,
    CloseShift,
    Restart,
    #[serde(other)]
    Unknown,
}

pub(super) fn forms<R>(page: &Page<R, Fleet>, node: &NodeNow) -> Vec<Form> {
    let l10n = &page.l10n;
    let form = |action: &'static str, fields: Vec<Field>| {
        let key = format!("act-{}", action.replace('_', "-"));
        let form = Form::post(l10n.tr(&key), NODE, vec![button(action, l10n.tr(&key))]);
        form.note(l10n.tr(&format!("{key}-note"))).hidden("node", &node.name).fields(fields)
    };
    let mut forms = Vec::new();
    if let Some(till) = nodes::till(node) {
        let help = l10n.tr_with("act-message-help", [("max", MESSAGE_CHARS_MAX.into())]);
        let message = Field::new("text", l10n.tr("column-message"), FieldKind::Text).optional().help(help);
        forms.push(form("message", vec![message]));
        if till.cashier.is_some() {
            forms.push(form("lock", vec![reason_field(l10n)]));
        }
        if let Some(shift) = till.shift {
            forms.push(form("close_shift", vec![reason_field(l10n)]).hidden("shift", shift.to_string()));
        }
        forms.push(form("restart", vec![reason_field(l10n)]));
    }
    let is_downstream = node.name != page.ports.name && !store_of(&node.name).is_empty();
    if is_downstream {
        forms.push(form("send_catalogue", Vec::new()));
    }
    forms
}

pub(super) async fn carry_out(
    page: &Page<OperateTills, Fleet>,
    node: &NodeNow,
    form: &TillOrderForm,
) -> Result<(), HttpError> {
    let unknown = || refusal(&page.l10n, &OrderRejection::new("unknown_act", ""));
    let action = match form.button {
        TillButton::SendCatalogue => return send_catalogue(page, node, &form.why).await,
        _ if !node.is_till() => return Err(unknown()),
        TillButton::Message => {
            check_line(&page.l10n, &form.text, MESSAGE_CHARS_MAX)?;
            NodeAction::Message { text: form.text.clone() }
        }
        TillButton::Lock => NodeAction::Lock,
        TillButton::CloseShift => NodeAction::CloseShift { shift: form.shift.ok_or_else(unknown)? },
        TillButton::Restart => NodeAction::Actor { path: "sales/till".to_owned(), order: "restart".to_owned() },
        TillButton::Unknown => return Err(unknown()),
    };
    send_order(page, &node.name, action, &form.why).await
}

/// The order goes to the server above the node. A head office may have several processes, and only the one that holds
/// the link can obey, so each is tried.
async fn send_catalogue(page: &Page<OperateTills, Fleet>, node: &NodeNow, reason: &str) -> Result<(), HttpError> {
    let now = page.now();
    let upstream = if node.is_till() { store_of(&node.name) } else { "" };
    let servers = now.nodes().iter().filter(|server| !server.is_till() && store_of(&server.name) == upstream);
    let mut last_error = refusal(&page.l10n, &OrderRejection::new("offline", ""));
    for server in servers.filter(|server| server.contact == NodeContact::Online) {
        match send_order(page, &server.name, NodeAction::SendCatalogue { node: node.name.clone() }, reason).await {
            Ok(()) => return Ok(()),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}
