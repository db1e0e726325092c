//! The newest mails and webhook calls, with a way to try the failed ones again and to send a test.

use actix_web::web::Query;
use db::QueryExt;
use runtime::clock::Clock;
use sea_orm::DbErr;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::OperateNode;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::channels;
use crate::outbox::{DeliveryFilter, DeliverySummary, WebhookEvent};
use crate::saved::SavedReports;
use crate::sender;

pub(super) const PATH: &str = "/deliveries";

#[derive(Deserialize)]
pub(super) struct DeliveriesQuery {
    #[serde(rename = "only")]
    only_failed: bool,
    done: bool,
    saved: bool,
}

#[derive(Deserialize)]
pub(super) struct DeliveriesForm {
    #[serde(rename = "do")]
    action: DeliveriesAction,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum DeliveriesAction {
    Test,
    Discard,
    #[serde(other)]
    Retry,
}

pub(super) async fn page(page: Page<OperateNode, SavedReports>, query: Query<Lenient<DeliveriesQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let filter = if query.only_failed { DeliveryFilter::Failed } else { DeliveryFilter::All };
    let rows = page.outbox.newest(filter).await.map_err(HttpError::internal)?;

    let panels = channels::panels(&page).await.map_err(HttpError::internal)?;
    let sections = vec![list_section(l10n, &page.clock, rows, filter)];
    let done_key = if query.saved { "done-save" } else { "queued-now" };
    let flash = Flash::done((query.done || query.saved).then(|| l10n.tr(done_key)));
    page.render_sheet(&l10n.tr("deliveries"), PATH, &PageLayout { flash, panels, sections, ..PageLayout::default() })
}

fn state_cell(l10n: &Localizer, clock: &Clock, delivery: &DeliverySummary) -> Cell {
    let has_failed = !delivery.error.is_empty();
    match delivery.due_ms {
        Some(due_ms) if has_failed => {
            Cell::text(l10n.tr_with("again-at", [("time", l10n.time(due_ms, clock).into())])).tone("bad")
        }
        Some(_) => Cell::text(l10n.tr("queued")),
        None if has_failed => Cell::text(l10n.tr("given-up")).tone("bad"),
        None => Cell::text(l10n.tr("delivered")).tone("good"),
    }
}

fn list_section(l10n: &Localizer, clock: &Clock, rows: Vec<DeliverySummary>, filter: DeliveryFilter) -> Section {
    let table = TableOf::new(l10n.tr("deliveries-newest"), rows)
        .text(l10n.tr("column-at"), |row| l10n.time(row.at_ms, clock))
        .text(l10n.tr("column-channel"), |row| format!("{}: {}", row.channel, row.target))
        .text(l10n.tr("column-subject"), |row| Cell::text(&row.subject).tone("wide"))
        .text(l10n.tr("column-state"), |row| state_cell(l10n, clock, row))
        .number(l10n.tr("column-tries"), |row| l10n.count(row.tries))
        .text(l10n.tr("column-error"), |row| Cell::text(&row.error).tone("wide"));

    let mut list = Section::of(table.or(l10n.tr("deliveries-none")));
    list.switch = vec![
        (l10n.tr("all"), PATH.to_owned(), filter == DeliveryFilter::All),
        (l10n.tr("failed"), format!("{PATH}?only=failed"), filter == DeliveryFilter::Failed),
    ];
    let buttons = vec![
        button("retry", l10n.tr("retry")),
        button("test", l10n.tr("test")),
        button("discard", l10n.tr("discard")).asks(l10n.tr("discard-sure")),
    ];
    list.forms.push(Form::post("", PATH, buttons));
    list
}

async fn queue_tests(page: &Page<OperateNode, SavedReports>) -> Result<(), DbErr> {
    let outbox = &page.outbox;
    let settings = outbox.channels.settings();
    let by = &page.principal.name;
    let event = WebhookEvent { kind: "test", cause: uuid::Uuid::now_v7(), data: &json!({ "by": by }) };
    for hook in &settings.webhooks {
        event.call(hook).into_insert().execute(&outbox.database.writer).await?;
    }
    let to_sender = settings.mail.iter().filter(|_| settings.alarms.is_empty()).map(|mail| &mail.from);
    let subject = page.tr(if settings.alarms.is_empty() { "test-mail-server" } else { "test-mail" });
    for to in settings.alarms.iter().map(|recipient| &recipient.to).chain(to_sender) {
        if let Some(mail) = outbox.mail(to, &subject, by.clone(), None) {
            mail.execute(&outbox.database.writer).await?;
        }
    }
    Ok(())
}

pub(super) async fn change(
    page: Page<OperateNode, SavedReports>,
    FormBody(form): FormBody<Lenient<DeliveriesForm>>,
) -> HttpResult {
    let writer = &page.outbox.database.writer;
    let changed = match form.action {
        DeliveriesAction::Test => queue_tests(&page).await,
        DeliveriesAction::Discard => sender::discard_given_up(writer).await,
        DeliveriesAction::Retry => sender::retry_failed(writer).await,
    };
    changed.map_err(HttpError::internal)?;
    let done = if form.action == DeliveriesAction::Discard { "" } else { "yes" };
    Ok(redirect(&format!("{PATH}?done={done}")))
}
