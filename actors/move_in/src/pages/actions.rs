//! What the buttons of the move's page do.

use actix_web::web::{Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use domain::validation_error;
use imports::page::UploadQuery;
use imports::{FileOptions, FlowError, SentFile};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page_layout::redirect;

use super::{MoveNow, MovePage, PATH, overview, refusal};
use crate::files;
use crate::recognition::FileKind;
use crate::state::{LinkedPictures, MoveState, MoveTask, MoveTaskKind};

const FIXES_MAX: usize = 200;

#[derive(Deserialize)]
pub(super) struct MoveForm {
    #[serde(rename = "do")]
    pub(super) action: MoveAction,
    pub(super) file: String,
    pub(super) kind: String,
    /// It is the key of the cause whose fix is to be made.
    pub(super) cause: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum MoveAction {
    Move,
    Undo,
    RemoveHistory,
    Fix,
    DropFixes,
    RemoveFile,
    SetKind,
    FetchPictures,
    LeavePictures,
    #[serde(other)]
    Look,
}

pub(super) async fn receive(
    page: &MovePage,
    name: &str,
    request: &HttpRequest,
    body: Payload,
) -> Result<(), HttpError> {
    let content = SentFile::receive(&page.l10n, &page.folder, request, body).await?;
    let name = if name.is_empty() { "file.csv" } else { name }.to_owned();
    let added = files::add(&page.database, &page.folder, name, content, page.clock.now_ms()).await;
    added.map_err(|error| refusal(page, error))
}

/// The page's script sends each file by itself, and shows the sentence of a refusal.
pub(super) async fn upload(
    page: MovePage,
    query: Query<Lenient<UploadQuery>>,
    request: HttpRequest,
    body: Payload,
) -> HttpResult {
    receive(&page, &query.name, &request, body).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::NoContent().finish())
}

pub(super) async fn submit(page: MovePage, FormBody(form): FormBody<Lenient<MoveForm>>) -> HttpResult {
    match act(&page, &form).await {
        Ok(()) => Ok(redirect(PATH)),
        Err(error) => overview::draw(&page, &overview::OverviewQuery::default(), Some(refusal(&page, error))).await,
    }
}

async fn change(page: &MovePage, edit: impl Fn(&mut MoveState) -> Result<(), FlowError>) -> Result<(), FlowError> {
    let with_old_news_gone = |state: &mut MoveState| {
        state.failure = None;
        state.remarks.clear();
        edit(state)
    };
    MoveState::change_at_rest(&page.database, with_old_news_gone).await.map(drop)
}

/// `seen` is the revision of the state by which the task was allowed.
async fn start(page: &MovePage, kind: MoveTaskKind, seen: i64) -> Result<(), FlowError> {
    let task = MoveTask { kind, who: page.principal.name.clone(), language: page.l10n.language().code().to_owned() };
    let begin = |state: &mut MoveState| {
        state.task = Some(task.clone());
        if state.revision == seen { Ok(()) } else { Err(validation_error!("", "move-changed").into()) }
    };
    change(page, begin).await?;
    page.wake();
    Ok(())
}

pub(super) async fn act(page: &MovePage, form: &MoveForm) -> Result<(), FlowError> {
    let db = &page.database.reader;
    let set_pictures = |choice| {
        change(page, move |state| {
            state.linked_pictures = choice;
            Ok(())
        })
    };
    match form.action {
        MoveAction::Move => {
            let now = MoveNow::read(page).await?;
            if !now.is_ready() || !now.state.has_work() {
                return Err(validation_error!("", "move-not-ready").into());
            }
            start(page, MoveTaskKind::Move, now.state.revision).await
        }
        MoveAction::Undo => {
            let state = MoveState::read(db).await?;
            if !state.may_undo(db).await? {
                return Err(validation_error!("", "move-no-undo").into());
            }
            start(page, MoveTaskKind::Undo, state.revision).await
        }
        MoveAction::RemoveHistory => {
            start(page, MoveTaskKind::RemoveHistory, MoveState::read(db).await?.revision).await
        }
        MoveAction::Fix => {
            let survey = MoveNow::read(page).await?.survey;
            let cause = survey.iter().flat_map(|survey| &survey.proof.causes).find(|cause| cause.key() == form.cause);
            let fix =
                cause.and_then(|cause| cause.fix.as_ref()).ok_or_else(|| validation_error!("", "move-changed"))?;
            let add = |state: &mut MoveState| {
                state.fixes.retain(|known| known != fix);
                state.fixes.push(fix.clone());
                if state.fixes.len() <= FIXES_MAX {
                    Ok(())
                } else {
                    Err(validation_error!("", "move-many-fixes").into())
                }
            };
            change(page, add).await
        }
        MoveAction::DropFixes => {
            let clear = |state: &mut MoveState| {
                state.fixes.clear();
                Ok(())
            };
            change(page, clear).await
        }
        MoveAction::RemoveFile => page.remove_file(&form.file).await,
        MoveAction::SetKind => {
            let kind = FileKind::OF_TABLES.into_iter().find(|kind| kind.name() == form.kind);
            let set = |state: &mut MoveState| {
                let file = state.waiting_file_mut(&form.file)?;
                if file.kind != kind && file.kind != Some(FileKind::Pictures) {
                    file.kind = kind;
                    file.options = FileOptions::default();
                    file.stock_options = FileOptions::default();
                }
                Ok(())
            };
            change(page, set).await
        }
        MoveAction::FetchPictures => set_pictures(LinkedPictures::Wanted).await,
        MoveAction::LeavePictures => set_pictures(LinkedPictures::Left).await,
        MoveAction::Look => Ok(()),
    }
}
