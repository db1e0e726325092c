//! The page of requests that need a second person's approval.

use web::forms::{ACTION, Filled, Form, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{Accounts, Answer, Query, by, draw, file, list, log, look, told, words_of};
use crate::desk::changes;
use crate::desk::english;
use crate::desk::tables::{self, Names};
use crate::desk::words::{operation_of, operation_text};
use crate::machine::root::{Request, RequestState};
use crate::recovery::DeskChange;
use serde_json::json;

pub(super) const PATH: &str = "/accounts/requests";
/// Most waiting requests that are shown with their buttons.
const WAITING_SHOWN: usize = 50;

pub(super) async fn page(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    shown(&page, &query, told(&page.words, &query.done)).await
}

async fn shown<R>(page: &Page<R, Accounts>, query: &Query, told: Told) -> Answer {
    let (requests, names) = look(page, |root, _| {
        let mut requests: Vec<_> = root.requests().cloned().collect();
        requests.sort_by_key(|request| std::cmp::Reverse(request.wall_ms));
        (requests, Names::of(root))
    })
    .await?;
    let (words, clock) = (&page.words, &page.clock);
    let names = super::names_for(page, &query.format, names);
    let made = tables::requests(&words_of(words, &query.format), requests.iter(), &names, clock);
    if let Some(file) = file("requests", &query.format, &made) {
        return file;
    }
    let mut sections = waiting(page, &requests, &names);
    sections.push(list(words, "requests-all", &made, "requests-none").files(PATH));
    draw(page, &words.say("requests-title"), Sheet { told, tab: PATH, sections, ..Sheet::default() })
}

/// A section with its buttons for each of these requests that is waiting.
pub(super) fn waiting<R>(page: &Page<R, Accounts>, requests: &[Request], names: &Names) -> Vec<Section> {
    let (words, clock) = (&page.words, &page.clock);
    let waiting = requests.iter().filter(|request| request.state == RequestState::Waits).take(WAITING_SHOWN);
    waiting
        .map(|request| {
            let is_own = request.by.0 == page.visitor.name;
            let by = words.with("request-title", [("name", request.by.0.as_str().into())]);
            let mut section = Section::new(by);
            section.facts = vec![
                (words.say("column-what"), tables::asked_text(words, &request.what, names)),
                (words.say("column-since"), words.time(request.wall_ms, clock)),
                (words.say("column-operation"), operation_text(request.operation)),
            ];
            if page.may(Right::ChangeAccounts) {
                section.forms.push(form(words, request, is_own));
            }
            if is_own { section.note(words.say("refused-same-person")) } else { section }
        })
        .collect()
}

/// Withdrawing your own request needs no confirmation, since it can be made again. Deciding another's is final.
fn form(words: &Words, request: &Request, is_own: bool) -> Form {
    let buttons = match is_own {
        true => vec![button("refuse", words.say("request-take-back"))],
        false => vec![
            button("allow", words.say("request-allow")).asks(words.say("request-allow-sure")),
            button("refuse", words.say("request-refuse")).asks(words.say("request-refuse-sure")),
        ],
    };
    Form::post("", PATH, buttons).hidden("operation", operation_text(request.operation))
}

pub(super) async fn judge(page: Page<ChangeAccounts, Accounts>, sent: web::body::Form<Filled>) -> Answer {
    match decide(&page, &sent).await {
        Ok(()) => Ok(seen_at(&format!("{PATH}?done=saved"))),
        Err(refusal) => shown(&page, &Query::default(), Told::refused(refusal, sent.into_inner())).await,
    }
}

async fn decide(page: &Page<ChangeAccounts, Accounts>, sent: &Filled) -> Result<(), Refusal> {
    let bad = |key: &str| Refusal::bad_request(page.say(key));
    let operation = operation_of(text(sent, "operation")).ok_or_else(|| bad("refused-request-unnamed"))?;
    let allow = match text(sent, ACTION) {
        "allow" => true,
        "refuse" => false,
        _ => return Err(bad("refused-action")),
    };
    let person = by(page);
    let judged = super::change(page, vec![operation.line(1)], move |root, now| {
        let request = root.requests().find(|request| request.operation == operation);
        let what =
            request.map(|it| format!("{}: {}", it.by.0, tables::asked_text(&english(), &it.what, &Names::of(root))));
        changes::judge(root, operation, &person, allow, now).map(|_| what)
    });
    let what = judged.await?;
    let [before, after] =
        ["waiting", if allow { "allowed" } else { "refused" }].map(|state| json!({ "name": what, "request": state }));
    log::write(
        page,
        &operation_text(operation),
        &before,
        &after,
        Some(DeskChange::Judged { operation, by: by(page), allow }),
    )
    .await;
    Ok(())
}
