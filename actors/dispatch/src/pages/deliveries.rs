//! The newest mails and webhook calls, with a way to try the failed ones again and to send a test.

use actix_web::web::Query;
use sea_orm::ConnectionTrait;
use serde_json::json;
use web::body::FormBody;
use web::forms::{ACTION, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::OperateNode;
use web::table::{Cell, TableOf};

use crate::now_ms;
use crate::outbox::WebhookEvent;
use crate::saved::SavedReports;
use crate::sender::GIVEN_UP;

pub(super) const PATH: &str = "/deliveries";

type DeliveryRow = (i64, String, String, String, i64, Option<i64>, String);

pub(super) async fn page(page: Page<OperateNode, SavedReports>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let settings = &page.outbox.settings;
    let clock = &page.clock;
    let only = if text(&query, "only").is_empty() { "" } else { "WHERE error <> ''" };
    let select = format!(
        "SELECT at_ms, channel, target, subject, tries, due_ms, error FROM delivery {only} ORDER BY id DESC LIMIT 200"
    );
    let rows: Vec<DeliveryRow> =
        db::scratch::rows(&page.outbox.database.reader, &select, []).await.map_err(HttpError::internal)?;
    let state = |row: &DeliveryRow| match (row.5, row.6.is_empty()) {
        (None, true) => Cell::text(l10n.tr("delivered")).tone("good"),
        (None, false) => Cell::text(l10n.tr("given-up")).tone("bad"),
        (Some(_), true) => Cell::text(l10n.tr("queued")),
        (Some(due_ms), false) => {
            Cell::text(l10n.tr_with("again-at", [("time", l10n.time(due_ms, clock).into())])).tone("bad")
        }
    };
    let table = TableOf::new(l10n.tr("deliveries-newest"), rows)
        .text(l10n.tr("column-at"), |row| l10n.time(row.0, clock))
        .text(l10n.tr("column-channel"), |row| format!("{}: {}", row.1, row.2))
        .text(l10n.tr("column-subject"), |row| Cell::text(&row.3).tone("wide"))
        .text(l10n.tr("column-state"), state)
        .number(l10n.tr("column-tries"), |row| l10n.count(row.4))
        .text(l10n.tr("column-error"), |row| Cell::text(&row.6).tone("wide"));
    let mut list = Section::of(table.or(l10n.tr("deliveries-none")));
    list.switch = vec![
        (l10n.tr("all"), PATH.to_owned(), only.is_empty()),
        (l10n.tr("failed"), format!("{PATH}?only=failed"), !only.is_empty()),
    ];
    list.forms.push(Form::post(
        "",
        PATH,
        vec![
            button("retry", l10n.tr("retry")),
            button("test", l10n.tr("test")),
            button("discard", l10n.tr("discard")).asks(l10n.tr("discard-sure")),
        ],
    ));

    let mut channels = Section::new(l10n.tr("channels")).note(l10n.tr("channels-note"));
    channels.facts.extend(settings.mail.iter().map(|mail| (l10n.tr("mail-from"), mail.from.to_string())));
    channels.facts.extend(settings.alarms.iter().map(|recipient| (l10n.tr("alarms-to"), recipient.to.to_string())));
    channels.facts.extend(settings.webhooks.iter().map(|hook| (hook.channel(), hook.events.join(", "))));
    let flash = Flash::done((!text(&query, "done").is_empty()).then(|| l10n.tr("queued-now")));
    page.render_sheet(
        &l10n.tr("deliveries"),
        "/nodes",
        &PageLayout { flash, sections: vec![list, channels], ..PageLayout::default() },
    )
}

pub(super) async fn change(page: Page<OperateNode, SavedReports>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let outbox = &page.outbox;
    let by = &page.principal.name;
    let statements = if text(&sent, ACTION) == "test" {
        let event = WebhookEvent { kind: "test", cause: uuid::Uuid::now_v7(), data: &json!({ "by": by }) };
        let calls = outbox.settings.webhooks.iter().map(|hook| outbox.queued(event.call(hook)));
        let mails = outbox
            .settings
            .alarms
            .iter()
            .filter_map(|recipient| outbox.mail(&recipient.to, &page.tr("test-mail"), by.clone(), None));
        calls.chain(mails).collect()
    } else if text(&sent, ACTION) == "discard" {
        vec![db::scratch::sql(&outbox.database.writer, &format!("DELETE FROM delivery WHERE {GIVEN_UP}"), [])]
    } else {
        let again = "UPDATE delivery SET due_ms = $1, tries = 0 WHERE error <> ''";
        vec![
            db::scratch::sql(&outbox.database.writer, again, [now_ms().into()]),
            db::scratch::sql(&outbox.database.writer, "DELETE FROM delivery_pause", []),
        ]
    };
    for statement in statements {
        outbox.database.writer.execute_raw(statement).await.map_err(HttpError::internal)?;
    }
    let done = if text(&sent, ACTION) == "discard" { "" } else { "yes" };
    Ok(redirect(&format!("{PATH}?done={done}")))
}
