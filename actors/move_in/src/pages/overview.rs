//! The one page of a move: its files, the proof, and what moves in.

use std::collections::BTreeSet;

use actix_web::HttpResponse;
use actix_web::web::Query;
use askama::Template;
use domain::money::Money;
use serde::Deserialize;
use serde_json::json;
use web::components::icon;
use web::forms::lenient::{Lenient, parsed};
use web::http_error::{HttpError, HttpResult};

use super::contents::{self, ContentRow, counted};
use super::proof_view::ProofView;
use super::{FILES, MoveNow, MovePage, PATH, PROGRESS, PROOF};
use crate::recognition::FileKind;
use crate::state::{LinkedPictures, MoveFile, MoveState};
use crate::worker::WorkStage;

const STEPS: [&str; 4] = ["move-step-files", "move-step-columns", "move-step-proof", "move-step-move"];

#[derive(Default, Deserialize)]
pub(super) struct OverviewQuery {
    cause: String,
    #[serde(deserialize_with = "parsed")]
    at: Option<usize>,
}

#[derive(Template)]
#[template(path = "move_in.html")]
struct OverviewTemplate<'a> {
    page: &'a MovePage,
    state: &'a MoveState,
    title: String,
    /// It counts from 0, and is past the last step when all is in.
    step: usize,
    refusals: Vec<String>,
    proof: Option<ProofView>,
    rows: Vec<ContentRow>,
    may_move: bool,
    may_undo: bool,
    history: Option<String>,
}

impl OverviewTemplate<'_> {
    fn counted(&self, key: &str, count: usize) -> String {
        counted(self.page, key, count as u64)
    }

    fn waiting_files(&self) -> Vec<&MoveFile> {
        self.state.waiting_files().collect()
    }

    fn has_kind(&self, file: &MoveFile, kind: &FileKind) -> bool {
        file.kind == Some(*kind)
    }

    fn kind_label(&self, kind: &FileKind) -> String {
        self.page.tr(&format!("move-kind-{}", kind.name()))
    }

    fn has_causes_to_fix(&self) -> bool {
        self.proof.iter().flat_map(|proof| &proof.causes).any(|cause| cause.fix_label.is_some())
    }

    fn move_label(&self) -> String {
        let has_files = self.state.waiting_files().next().is_some();
        self.page.tr(match (has_files, self.has_causes_to_fix()) {
            (true, true) => "move-go-as-it-is",
            (true, false) => "move-go",
            (false, _) => "move-go-on",
        })
    }

    /// It tells an older file from a newer one of the same name.
    fn added_at(&self, file: &MoveFile) -> String {
        self.page.l10n.moment(self.page.clock.local(file.added_ms).naive_local())
    }

    fn subtitle(&self) -> String {
        self.page.tr(match (self.step == STEPS.len(), self.may_undo) {
            (true, true) => "move-about-done",
            (true, false) => "move-about-final",
            (false, _) if self.state.files.iter().any(|file| file.moved.is_some()) => "move-about-more",
            (false, _) => "move-about",
        })
    }
}

#[derive(Template)]
#[template(path = "move_progress.html")]
struct ProgressTemplate<'a> {
    page: &'a MovePage,
    text: String,
}

pub(super) fn progress_text(page: &MovePage) -> String {
    let progress = page.progress.borrow();
    let stage = match progress.stage {
        WorkStage::Idle => "waiting",
        WorkStage::Checking => "checking",
        WorkStage::Proving => "proving",
        WorkStage::Items => "items",
        WorkStage::Stock => "stock",
        WorkStage::Customers => "customers",
        WorkStage::Sales => "sales",
        WorkStage::Pictures => "pictures",
        WorkStage::Undoing => "undoing",
    };
    web::components::dotted(&[&page.tr(&format!("move-stage-{stage}")), &progress.file])
}

pub(super) fn draw_progress(page: &MovePage) -> HttpResult {
    page.render_console(&page.tr("move-title"), PATH, None, &ProgressTemplate { page, text: progress_text(page) })
}

/// The page's script asks for it until there is no content, and then loads the page again.
pub(super) async fn progress(page: MovePage) -> HttpResult {
    if !MoveNow::glance(&page).await?.is_working() {
        return Ok(HttpResponse::NoContent().finish());
    }
    let percent = page.progress.borrow().percent;
    Ok(HttpResponse::Ok().json(json!({ "text": progress_text(&page), "percent": percent })))
}

pub(super) async fn page(page: MovePage, query: Query<Lenient<OverviewQuery>>) -> HttpResult {
    draw(&page, &query, None).await
}

fn title(page: &MovePage, now: &MoveNow) -> String {
    let of_waiting = now.survey.iter().flat_map(|survey| &survey.parts).filter_map(|part| part.report.as_ref()?.system);
    let of_moved = now.state.files.iter().filter_map(|file| file.moved.as_ref()?.system.as_deref());
    // Vend is the earlier name of one of Lightspeed's tills.
    let mut systems =
        BTreeSet::from_iter(of_moved.chain(of_waiting).map(|name| if name == "Vend" { "Lightspeed" } else { name }));
    match systems.pop_first().filter(|_| systems.is_empty()) {
        Some(system) => page.l10n.tr_with("move-title-from", [("name", system.into())]),
        None => page.tr("move-title"),
    }
}

pub(super) async fn draw(page: &MovePage, query: &OverviewQuery, refusal: Option<HttpError>) -> HttpResult {
    let now = MoveNow::read(page).await?;
    if now.is_working() && refusal.is_none() {
        return draw_progress(page);
    }
    let db = &page.database.reader;
    let state = &now.state;
    let may_undo = state.may_undo(db).await.map_err(HttpError::internal)?;
    let history = trade::past::totals(db).await.map_err(HttpError::internal)?;
    let figures = [
        ("count", page.l10n.count(history.receipts).into()),
        ("sum", page.amount(Money::from_minor(history.total)).into()),
    ];
    let told = [refusal.as_ref().map(|it| it.message(&page.l10n)), now.survey_failure.clone(), state.failure.clone()];
    let body = OverviewTemplate {
        page,
        state,
        title: title(page, &now),
        step: match now.is_ready() {
            _ if state.files.is_empty() => 0,
            false => 1,
            true if state.has_work() => 2,
            true => STEPS.len(),
        },
        refusals: told.into_iter().flatten().collect(),
        proof: now
            .survey
            .as_ref()
            .and_then(|it| ProofView::of(page, &it.proof, &query.cause, query.at.unwrap_or_default())),
        rows: contents::rows(page, &now),
        may_move: now.is_ready() && state.has_work(),
        may_undo,
        history: (history.receipts > 0).then(|| page.l10n.tr_with("move-history", figures)),
    };
    let mut answer = page.render_console(&body.title, PATH, None, &body)?;
    if let Some(refusal) = refusal {
        *answer.status_mut() = refusal.status();
    }
    Ok(answer)
}
