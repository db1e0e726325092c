//! The page of requests that need a second person's approval.

use actix_web::web::Query;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewAccounts;
use web::texts::Localizer;

use super::{
    AccountsState, ListQuery, file_response, flash_for, list_localizer, list_section, log, operator_of, query_root,
    render,
};
use crate::desk::changes;
use crate::desk::english;
use crate::desk::tables::{self, StoreNames};
use crate::desk::words::{operation_of, operation_text};
use crate::machine::root::{PendingApproval, RequestState};
use crate::recovery::DeskChange;
use crate::rights::ChangeAccounts;

pub(super) const PATH: &str = "/accounts/requests";
/// Most waiting requests that are shown with their buttons.
const WAITING_SHOWN: usize = 50;

/// Says what the visitor is to a request.
#[derive(Clone, Copy, PartialEq)]
enum VisitorStanding {
    Approver,
    Requester,
    /// They made it, and there is nobody else who could allow it.
    SoleOwner,
}

pub(super) async fn page(page: Page<ViewAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    draw(&page, &query, flash_for(&page.l10n, &query.done)).await
}

async fn draw<R>(page: &Page<R, AccountsState>, query: &ListQuery, flash: Flash) -> HttpResult {
    let (requests, names) = query_root(page, |root, _| {
        let mut requests: Vec<_> = root.requests().cloned().collect();
        requests.sort_by_key(|request| std::cmp::Reverse(request.wall_ms));
        (requests, StoreNames::of(root))
    })
    .await?;
    let l10n = &page.l10n;
    let clock = &page.clock;
    let names = super::names_for(page, &query.format, names);
    let table = tables::requests(&list_localizer(l10n, &query.format), requests.iter(), &names, clock);
    if let Some(file) = file_response("requests", &query.format, &table) {
        return file;
    }

    let mut sections = waiting(page, &requests, &names).await?;
    sections.push(list_section(l10n, "requests-all", &table.without(&["operation"]), "requests-none").files(PATH));
    render(page, &l10n.tr("requests-title"), PageLayout { flash, tab: PATH, sections, ..PageLayout::default() })
}

/// A section with its buttons for each of these requests that is waiting.
pub(super) async fn waiting<R>(
    page: &Page<R, AccountsState>,
    requests: &[PendingApproval],
    names: &StoreNames,
) -> Result<Vec<Section>, HttpError> {
    let is_alone = !requests.is_empty() && page.is_sole_holder(ChangeAccounts).await?;
    let waiting = requests.iter().filter(|request| request.state == RequestState::Waits).take(WAITING_SHOWN);
    let section = |request: &PendingApproval| {
        let standing = match request.by.0 == page.principal.name {
            true if is_alone => VisitorStanding::SoleOwner,
            true => VisitorStanding::Requester,
            false => VisitorStanding::Approver,
        };
        request_section(page, request, names, standing)
    };
    Ok(waiting.map(section).collect())
}

fn request_section<R>(
    page: &Page<R, AccountsState>,
    request: &PendingApproval,
    names: &StoreNames,
    standing: VisitorStanding,
) -> Section {
    let l10n = &page.l10n;
    let title = l10n.tr_with("request-title", [("name", request.by.0.as_str().into())]);
    let mut section = Section::new(title);
    section.facts = vec![
        (l10n.tr("column-what"), tables::request_text(l10n, &request.what, names)),
        (l10n.tr("column-since"), l10n.time(request.wall_ms, &page.clock)),
    ];
    if page.may(ChangeAccounts) {
        section.forms.push(form(l10n, request, standing));
    }
    match standing {
        VisitorStanding::Approver => section,
        VisitorStanding::Requester => section.note(l10n.tr("refused-same-person")),
        VisitorStanding::SoleOwner => section.note(l10n.tr("request-alone")),
    }
}

/// Withdrawing your own request needs no confirmation, since it can be made again. Deciding another's is final.
fn form(l10n: &Localizer, request: &PendingApproval, standing: VisitorStanding) -> Form {
    let buttons = if standing == VisitorStanding::Requester {
        vec![button("refuse", l10n.tr("request-take-back"))]
    } else {
        vec![
            button("allow", l10n.tr("request-allow")).asks(l10n.tr("request-allow-sure")),
            button("refuse", l10n.tr("request-refuse")).asks(l10n.tr("request-refuse-sure")),
        ]
    };
    Form::post("", PATH, buttons).hidden("operation", operation_text(request.operation))
}

#[derive(Deserialize)]
pub(super) struct ApprovalForm {
    #[serde(rename = "do")]
    action: String,
    operation: String,
}

pub(super) async fn judge(
    page: Page<ChangeAccounts, AccountsState>,
    FormBody(sent): FormBody<Lenient<ApprovalForm>>,
) -> HttpResult {
    match decide(&page, &sent).await {
        Ok(()) => Ok(redirect(&format!("{PATH}?done=saved"))),
        Err(refusal) => draw(&page, &ListQuery::default(), Flash::refused(refusal, sent.pairs)).await,
    }
}

async fn decide(page: &Page<ChangeAccounts, AccountsState>, sent: &ApprovalForm) -> Result<(), HttpError> {
    let bad = |key: &str| HttpError::bad_request(page.tr(key));
    let operation = operation_of(&sent.operation).ok_or_else(|| bad("refused-request-unnamed"))?;
    let allow = match sent.action.as_str() {
        "allow" => true,
        "refuse" => false,
        _ => return Err(bad("refused-action")),
    };

    let mut approver = operator_of(page);
    let name = approver.clone();
    let is_own =
        query_root(page, move |root, _| root.requests().any(|known| known.operation == operation && known.by == name));
    if allow && is_own.await? && page.is_sole_holder(ChangeAccounts).await? {
        // The ledger wants two names, and the second tells an auditor that nobody else has looked.
        approver.0.push_str(" (alone)");
    }

    let person = approver.clone();
    let judged = super::change(page, vec![operation.line(1)], move |root, now| {
        let request = root.requests().find(|request| request.operation == operation);
        let description = request.map(|approval| {
            format!("{}: {}", approval.by.0, tables::request_text(&english(), &approval.what, &StoreNames::of(root)))
        });
        changes::judge(root, operation, &person, allow, now).map(|_| description)
    });
    let description = judged.await?;

    let before = json!({ "name": description, "request": "waiting" });
    let after = json!({ "name": description, "request": if allow { "allowed" } else { "refused" } });
    let redo = DeskChange::Judged { operation, by: approver, allow };
    log::write(page, &operation_text(operation), &before, &after, Some(redo)).await;
    Ok(())
}
