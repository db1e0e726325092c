//! The pages of a move, and how they get a survey that is up to date.

mod actions;
mod api;
mod columns;
mod contents;
mod overview;
mod proof_view;

use std::sync::Arc;
use std::time::Duration;

use imports::FlowError;
use web::http_error::HttpError;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::Texts;

use crate::rights::MoveIn;
use crate::sales::SALES;
use crate::state::MoveState;
use crate::survey::{FileSurvey, SurveyStamp};
use crate::worker::{MoveDesk, SurveySlot};

const PATH: &str = "/move-in";
const FILES: &str = "/move-in/files";
const COLUMNS: &str = "/move-in/columns";
const PROOF: &str = "/move-in/proof";
const PROGRESS: &str = "/move-in/progress";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "move-title", right: MoveIn, group: MenuGroup::Settings, position: 60 }];
/// Work that ends within this time is shown as ended. For longer work the page shows its progress.
const PAGE_PATIENCE: Duration = Duration::from_secs(3);
const LOOK_INTERVAL: Duration = Duration::from_millis(100);

type MovePage = Page<MoveIn, MoveDesk>;

impl AppState for MoveDesk {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(desk: MoveDesk) -> Pages {
    Pages::new(&MENU, routes, desk)
}

fn routes() -> Vec<GuardedRoute> {
    let right = Some(MoveIn);
    let pages = [
        get(PATH, right, |route| route.to(overview::page)),
        post(PATH, right, |route| route.to(actions::submit)),
        post(FILES, right, |route| route.to(actions::upload)).repeatable(),
        get(COLUMNS, right, |route| route.to(columns::page)),
        post(COLUMNS, right, |route| route.to(columns::submit)).repeatable(),
        get(PROOF, right, |route| route.to(proof_view::download)),
        get(PROGRESS, right, |route| route.to(overview::progress)),
    ];
    pages.into_iter().chain(api::routes()).collect()
}

fn refusal(page: &MovePage, error: FlowError) -> HttpError {
    error.refusal_in(&SALES.words_on_page(&page.l10n))
}

/// It has no survey while a task runs, or while the files are still being checked.
struct MoveNow {
    state: MoveState,
    survey: Option<Arc<FileSurvey>>,
    survey_failure: Option<String>,
}

impl MoveNow {
    async fn glance(page: &MovePage) -> Result<MoveNow, HttpError> {
        let db = &page.database.reader;
        let state = MoveState::read(db).await.map_err(HttpError::internal)?;
        let stamp = SurveyStamp::read(db, &state).await.map_err(HttpError::internal)?;
        let survey = page.survey_for(&stamp).filter(|_| state.task.is_none());
        let survey_failure = match &*page.survey.borrow() {
            SurveySlot::Failed(why) => Some(why.in_language(page.l10n.language()).to_owned()),
            _ => None,
        };
        if survey.is_none() && survey_failure.is_none() {
            page.wake();
        }
        Ok(MoveNow { state, survey, survey_failure })
    }

    fn is_working(&self) -> bool {
        self.state.task.is_some() || self.survey.is_none() && self.survey_failure.is_none()
    }

    /// A failure is told once, and the next visit tries again.
    async fn read(page: &MovePage) -> Result<MoveNow, HttpError> {
        let deadline = tokio::time::Instant::now() + PAGE_PATIENCE;
        let mut surveys = page.survey.subscribe();
        let mut now = MoveNow::glance(page).await?;
        while now.is_working() && tokio::time::Instant::now() < deadline {
            tokio::time::timeout(LOOK_INTERVAL, surveys.changed()).await.ok();
            now = MoveNow::glance(page).await?;
        }
        if now.survey_failure.is_some() {
            page.survey.send_replace(SurveySlot::Empty);
        }
        Ok(now)
    }

    fn is_ready(&self) -> bool {
        let are_parts_ready =
            self.survey.as_ref().is_some_and(|survey| survey.parts.iter().all(|part| part.is_ready()));
        are_parts_ready && self.state.waiting_files().all(|file| file.kind.is_some())
    }
}
