//! The same for programs.

use actix_web::HttpResponse;
use actix_web::web::Query;
use db::trail::TrailAction;
use serde_json::json;
use web::differences::Wording;
use web::forms::{FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::{OperateNode, ViewStores};
use web::texts::{Language, Localizer};

use super::{BackupsPage, BackupsState, details, restores, scheduling};
use crate::losses::{self, UndoneOutcome};
use crate::receipts;

const ACTIONS_MAX: usize = 1_000;

fn answer(body: anyhow::Result<serde_json::Value>) -> HttpResult {
    body.map(|body| HttpResponse::Ok().json(body)).map_err(|error| HttpError::internal(error).as_json())
}

pub(super) async fn status(page: Page<ViewStores, BackupsState>) -> HttpResult {
    let status = async {
        let backups = match &page.scheduler {
            Some(scheduler) => scheduler.stored(&scheduler.schedule().await?).await?,
            None => Vec::new(),
        };
        let mut restores = Vec::new();
        for server in page.servers() {
            let Some(restore) = losses::last_restore(&server.database.reader).await? else { continue };
            let mut about = json!(restore);
            about["node"] = json!(server.name);
            about["lost"] = json!(restore.count_actions(&server.database.reader, UndoneOutcome::Lost).await?);
            about["is_redoing"] = json!(!losses::waiting_kinds(&server.database.reader).await?.is_empty());
            about["missing_receipts"] = json!(receipts::missing(&server.database.reader).await?);
            restores.push(about);
        }
        Ok(json!({ "backups": backups, "restores": restores }))
    };
    answer(status.await)
}

pub(super) async fn back_up(page: Page<OperateNode, BackupsState>) -> HttpResult {
    let is_made = scheduling::back_up(&page).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "is_made": is_made })))
}

pub(super) async fn undone(page: BackupsPage, query: Query<FormData>) -> HttpResult {
    let listed = async {
        let mut actions = Vec::new();
        for server in page.servers() {
            let reader = &server.database.reader;
            if let Some(restore) = losses::last_restore(reader).await? {
                actions.extend(
                    restore.list(reader, restores::chosen_outcome(&query), text(&query, "after"), ACTIONS_MAX).await?,
                );
            }
        }
        actions.sort_by(|one, other| one.id.cmp(&other.id));
        actions.truncate(ACTIONS_MAX);
        let next_after = actions.get(ACTIONS_MAX - 1).map(|last| last.id.clone());
        let english = Localizer::new(&crate::TEXTS, Language::En);
        let shown = |action: TrailAction| {
            let details = details(Wording { l10n: &english, site: Some(&page.site) }, &action);
            let TrailAction { id, at_ms, who, area, verb, subject, .. } = action;
            json!({
                "id": id, "at_ms": at_ms, "who": who, "area": area, "action": verb, "subject": subject,
                "details": details,
            })
        };
        Ok(json!({ "actions": Vec::from_iter(actions.into_iter().map(shown)), "next_after": next_after }))
    };
    answer(listed.await)
}
