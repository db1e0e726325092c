//! The page of stores and their rights, with the two-person forms for a lost store.

use actix_web::web::Query;
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, redirect};
use web::rights::ViewAccounts;
use web::texts::Localizer;

use super::{
    AccountsState, ListQuery, choices, field, file_response, flash_for, list_localizer, list_section, operator_of,
    query_root, render,
};
use crate::desk::changes::submit;
use crate::desk::notation::Notation;
use crate::desk::tables::{self, StoreNames};
use crate::desk::words::{new_operation, operation_of, operation_text};
use crate::machine::InputTime;
use crate::machine::root::views::SpendingRight;
use crate::machine::root::{DeskAction, DeskError, PeerStanding};
use crate::rights::ChangeAccounts;

pub(super) const PATH: &str = "/accounts/stores";

pub(super) async fn page(page: Page<ViewAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    draw(&page, &query, flash_for(&page.l10n, &query.done)).await
}

struct StoresView {
    peers: Vec<PeerStanding>,
    leases: Vec<SpendingRight>,
    names: StoreNames,
    epoch: u32,
    recovering: bool,
    now: InputTime,
}

async fn draw<R>(page: &Page<R, AccountsState>, query: &ListQuery, flash: Flash) -> HttpResult {
    let view = query_root(page, |root, now| StoresView {
        peers: root.peers(),
        leases: root.leases(),
        names: StoreNames::of(root),
        epoch: root.epoch(),
        recovering: root.is_recovering(),
        now,
    });
    let StoresView { peers, leases, names, epoch, recovering, now } = view.await?;

    let l10n = &page.l10n;
    let names = super::names_for(page, &query.format, names);
    let table =
        tables::leases(&list_localizer(l10n, &query.format), Notation::of(&page.site.directory()), &leases, &names);
    if let Some(file) = file_response("leases", &query.format, &table) {
        return file;
    }

    let note = if recovering { "stores-epoch-restored" } else { "stores-epoch" };
    let standing = tables::stores(l10n, &peers, &names, now);
    let mut stores = list_section(l10n, "tab-stores", &standing, "stores-none")
        .note(l10n.tr_with(note, [("epoch", epoch.to_string().into())]));
    if page.may(ChangeAccounts) && !peers.is_empty() {
        stores.forms = ["fence", "write_off"].map(|action| form(l10n, action, &peers, &names)).to_vec();
    }
    let sections = vec![stores, list_section(l10n, "leases-title", &table, "leases-none").files(PATH)];
    render(page, &l10n.tr("stores-title"), PageLayout { flash, tab: PATH, sections, ..PageLayout::default() })
}

fn form(l10n: &Localizer, action: &'static str, peers: &[PeerStanding], names: &StoreNames) -> Form {
    let (title, note) = match action {
        "fence" => ("store-fence", "store-fence-note"),
        _ => ("store-write-off", "store-write-off-note"),
    };
    let active = peers.iter().filter(|peer| !peer.retired);
    let store_choices = choices(active.map(|peer| (peer.store.to_string(), names.name(l10n, peer.store))));
    Form::post(l10n.tr(title), PATH, vec![button(action, l10n.tr("button-ask")).asks(l10n.tr("store-lost-sure"))])
        .hidden("operation", operation_text(new_operation()))
        .note(l10n.tr(note))
        .fields(vec![
            field(l10n, "store", "column-store", store_choices),
            field(l10n, "reason", "field-reason", FieldKind::Text),
        ])
}

#[derive(Deserialize)]
pub(super) struct StoreActionForm {
    #[serde(rename = "do")]
    action: String,
    operation: String,
    store: String,
    reason: String,
}

pub(super) async fn change(
    page: Page<ChangeAccounts, AccountsState>,
    FormBody(sent): FormBody<Lenient<StoreActionForm>>,
) -> HttpResult {
    match request(&page, &sent).await {
        Ok(()) => {
            super::log::write(&page, "stores", &serde_json::Value::Null, &super::log::form(&sent.pairs), None).await;
            Ok(redirect(&format!("{PATH}?done=asked")))
        }
        Err(refusal) => draw(&page, &ListQuery::default(), Flash::refused(refusal, sent.pairs)).await,
    }
}

async fn request(page: &Page<ChangeAccounts, AccountsState>, sent: &StoreActionForm) -> Result<(), HttpError> {
    let bad = |key: &str| HttpError::bad_request(page.tr(key));
    let operation = operation_of(&sent.operation).ok_or_else(|| bad("refused-old-page"))?;
    let store = sent.store.parse().map_err(|_| bad("refused-choose-store"))?;
    let reason = sent.reason.clone();
    let action = match sent.action.as_str() {
        "fence" => DeskAction::Fence { store, reason },
        "write_off" => DeskAction::WriteOff { store, reason },
        _ => return Err(bad("refused-action")),
    };

    let person = operator_of(page);
    let submitted = super::change(page, vec![operation.line(1)], move |root, now| {
        if !root.peers().iter().any(|peer| peer.store == store) {
            return Err(DeskError::NoStore);
        }
        submit(root, operation, person, action, now)
    });
    submitted.await.map(|_| ())
}
