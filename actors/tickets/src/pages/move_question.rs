//! The page that says what a move of sessions will do, and asks before it is made.

use serde::Deserialize;
use std::collections::BTreeSet;
use web::forms::lenient;

use actix_web::HttpResponse;
use askama::Template;
use chrono::NaiveDate;
use web::forms::FormData;
use web::http_error::HttpError;
use web::idempotency::FORM_ID;
use web::page_layout::{PageLayout, Section};
use web::table::TableOf;
use web::texts::Localizer;

use super::desk::ScheduleDesk;
use super::schedule;
use crate::ids::SessionId;
use crate::programme::{Programme, Session};
use crate::session_move::{SessionMove, moves_of, needs_question};
use crate::venue::planning::SessionEdit;

/// Our forms send this hidden field. The answer leaves it out, and so do scripts, which cannot answer a question.
pub(super) const ASK_FIRST: &str = "ask_first";

#[derive(Deserialize)]
struct QuestionWish {
    ask_first: bool,
}

pub(super) struct MoveRequest<'a> {
    pub(super) sessions: &'a BTreeSet<SessionId>,
    pub(super) edit: &'a SessionEdit,
    pub(super) sent: &'a FormData,
    /// The form is sent to this address again if the planner agrees.
    pub(super) action: &'a str,
    /// A planner who declines goes to this address.
    pub(super) back: &'a str,
}

#[derive(Template)]
#[template(path = "move_question.html")]
struct QuestionTemplate<'a> {
    l10n: &'a Localizer,
    summary: String,
    may_have_guests: bool,
    has_live_counts: bool,
    hidden: FormData,
    action: &'a str,
    back: &'a str,
}

fn sessions_section(l10n: &Localizer, programme: &Programme, moves: Vec<SessionMove>) -> Section {
    let describe =
        |session: &Session| format!("{}, {}", schedule::title(l10n, session), programme.hall_name(session.hall));
    let table = TableOf::new(l10n.tr("move-sessions"), moves)
        .text(l10n.tr("move-before"), |moved| describe(&moved.before))
        .text(l10n.tr("move-after"), |moved| describe(&moved.after))
        .number(l10n.tr("move-guests"), |moved| moved.guests.to_string());
    Section::of(table.or(String::new()))
}

/// Returns `None` if the change can be made at once.
pub(super) async fn ask<D: ScheduleDesk>(
    page: &D,
    request: MoveRequest<'_>,
) -> Result<Option<HttpResponse>, HttpError> {
    if !lenient::read::<QuestionWish>(request.sent).ask_first {
        return Ok(None);
    }
    let planned = page.schedule(NaiveDate::MIN..NaiveDate::MAX).await?;
    let moves = moves_of(planned.cards, request.sessions, request.edit, page.now());
    if !needs_question(&moves, D::HAS_LIVE_COUNTS) {
        return Ok(None);
    }

    let l10n = page.l10n();
    let guests: usize = moves.iter().map(|moved| moved.guests).sum();
    let template = QuestionTemplate {
        l10n,
        summary: l10n.tr_with("move-summary", [("count", moves.len().into()), ("guests", guests.into())]),
        may_have_guests: guests > 0 || !D::HAS_LIVE_COUNTS,
        has_live_counts: D::HAS_LIVE_COUNTS,
        hidden: request.sent.iter().filter(|(name, _)| name != ASK_FIRST && name != FORM_ID).cloned().collect(),
        action: request.action,
        back: request.back,
    };
    let mut question = Section::new(l10n.tr("move-title"));
    question.html = template.render().map_err(HttpError::internal)?;
    let sections = vec![question, sessions_section(l10n, &planned.programme, moves)];
    page.render_week(PageLayout { sections, ..PageLayout::default() }).await.map(Some)
}
