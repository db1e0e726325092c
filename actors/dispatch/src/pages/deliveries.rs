//! The newest mails and webhook calls, with a way to try the failed ones again and to send a test.

use actix_web::web::Query;
use sea_orm::ConnectionTrait;
use serde_json::json;
use web::body::Form as Sent;
use web::forms::{ACTION, Filled, Form, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::OperateNode;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::table::{Cell, TableOf};

use super::Answer;
use crate::now_ms;
use crate::outbox::Event;
use crate::saved::Saved;
use crate::sender::GIVEN_UP;

pub(super) const PATH: &str = "/deliveries";

type Row = (i64, String, String, String, i64, Option<i64>, String);

pub(super) async fn page(page: Page<OperateNode, Saved>, query: Query<Filled>) -> Answer {
    let (words, settings, clock) = (&page.words, &page.outbox.settings, &page.clock);
    let only = if text(&query, "only").is_empty() { "" } else { "WHERE error <> ''" };
    let select = format!(
        "SELECT at_ms, channel, target, subject, tries, due_ms, error FROM delivery {only} ORDER BY id DESC LIMIT 200"
    );
    let rows: Vec<Row> = migrations::rows(&page.outbox.database.reader, &select, []).await.map_err(Refusal::failed)?;
    let state = |row: &Row| match (row.5, row.6.is_empty()) {
        (None, true) => Cell::text(words.say("delivered")).tone("good"),
        (None, false) => Cell::text(words.say("given-up")).tone("bad"),
        (Some(_), true) => Cell::text(words.say("queued")),
        (Some(due_ms), false) => {
            Cell::text(words.with("again-at", [("time", words.time(due_ms, clock).into())])).tone("bad")
        }
    };
    let table = TableOf::new(words.say("deliveries-newest"), rows)
        .text(words.say("column-at"), |row| words.time(row.0, clock))
        .text(words.say("column-channel"), |row| format!("{}: {}", row.1, row.2))
        .text(words.say("column-subject"), |row| Cell::text(&row.3).tone("wide"))
        .text(words.say("column-state"), state)
        .number(words.say("column-tries"), |row| words.count(row.4))
        .text(words.say("column-error"), |row| Cell::text(&row.6).tone("wide"));
    let mut list = Section::of(table.or(words.say("deliveries-none")));
    list.switch = vec![
        (words.say("all"), PATH.to_owned(), only.is_empty()),
        (words.say("failed"), format!("{PATH}?only=failed"), !only.is_empty()),
    ];
    list.forms.push(Form::post(
        "",
        PATH,
        vec![
            button("retry", words.say("retry")),
            button("test", words.say("test")),
            button("discard", words.say("discard")).asks(words.say("discard-sure")),
        ],
    ));

    let mut channels = Section::new(words.say("channels")).note(words.say("channels-note"));
    channels.facts.extend(settings.mail.iter().map(|mail| (words.say("mail-from"), mail.from.to_string())));
    channels.facts.extend(settings.alarms.iter().map(|it| (words.say("alarms-to"), it.to.to_string())));
    channels.facts.extend(settings.webhooks.iter().map(|hook| (hook.channel(), hook.events.join(", "))));
    let told = Told::done((!text(&query, "done").is_empty()).then(|| words.say("queued-now")));
    page.draw_sheet(
        &words.say("deliveries"),
        "/nodes",
        &Sheet { told, sections: vec![list, channels], ..Sheet::default() },
    )
}

pub(super) async fn change(page: Page<OperateNode, Saved>, Sent(sent): Sent<Filled>) -> Answer {
    let (outbox, by) = (&page.outbox, &page.visitor.name);
    let statements = if text(&sent, ACTION) == "test" {
        let event = Event { kind: "test", cause: uuid::Uuid::now_v7(), data: &json!({ "by": by }) };
        let calls = outbox.settings.webhooks.iter().map(|hook| outbox.queued(event.call(hook)));
        let mails = outbox
            .settings
            .alarms
            .iter()
            .filter_map(|it| outbox.mail(&it.to, &page.say("test-mail"), by.clone(), None));
        calls.chain(mails).collect()
    } else if text(&sent, ACTION) == "discard" {
        vec![migrations::sql(&outbox.database.writer, &format!("DELETE FROM delivery WHERE {GIVEN_UP}"), [])]
    } else {
        let again = "UPDATE delivery SET due_ms = $1, tries = 0 WHERE error <> ''";
        vec![
            migrations::sql(&outbox.database.writer, again, [now_ms().into()]),
            migrations::sql(&outbox.database.writer, "DELETE FROM delivery_pause", []),
        ]
    };
    for statement in statements {
        outbox.database.writer.execute_raw(statement).await.map_err(Refusal::failed)?;
    }
    let done = if text(&sent, ACTION) == "discard" { "" } else { "yes" };
    Ok(seen_at(&format!("{PATH}?done={done}")))
}
