//! The REST API for backups, and for the actions that a restore has undone.

use actix_web::web::Query;
use db::trail::TrailAction;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::differences::Wording;
use web::forms::lenient::Lenient;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::{OperateNode, ViewStores};
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post, put};
use web::texts::{Language, Localizer};

use super::{BackupsPage, BackupsState, RIGHT, details, place, restores, scheduling};
use crate::losses::{self, RestoreRecord, UndoneOutcome};
use crate::receipts::{self, MissingReceipts};
use crate::repository::BackupPlace;
use crate::schedule::StoredBackup;

const ACTIONS_MAX: usize = 1_000;

pub(super) fn routes() -> [GuardedRoute; 5] {
    [
        get("/api/v1/backups", Some(ViewStores), status, "The scheduled backups, newest first, and the last restore."),
        post("/api/v1/backups", Some(OperateNode), back_up, "Make a backup now.").repeatable(),
        post("/api/v1/backups/rehearsal", Some(OperateNode), rehearse, "Fetch the newest backup and check all of it.")
            .repeatable(),
        // Its answer has the recovery key, which must not be kept.
        put("/api/v1/backups/place", Some(RIGHT), choose_place, "Choose where encrypted backups go.").repeatable(),
        get(
            "/api/v1/backups/undone",
            Some(RIGHT),
            undone,
            "The actions that the last restore had undone, oldest first.",
        ),
    ]
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct BackupOverview {
    backups: Vec<StoredBackup>,
    restores: Vec<LastRestore>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct LastRestore {
    node: String,
    #[serde(flatten)]
    record: RestoreRecord,
    lost: u64,
    is_redoing: bool,
    /// The replaced data had these receipts, and no till or store has delivered them again.
    missing_receipts: Vec<MissingReceipts>,
}

async fn overview(state: &BackupsState) -> anyhow::Result<BackupOverview> {
    let backups = match &state.scheduler {
        Some(scheduler) => scheduler.stored(&scheduler.target(&scheduler.schedule().await?).await?).await?,
        None => Vec::new(),
    };
    let mut restores = Vec::new();
    for server in state.servers() {
        let reader = &server.database.reader;
        let Some(record) = losses::last_restore(reader).await? else { continue };
        restores.push(LastRestore {
            node: server.name.clone(),
            lost: record.count_actions(reader, UndoneOutcome::Lost).await?,
            is_redoing: !losses::waiting_kinds(reader).await?.is_empty(),
            missing_receipts: receipts::missing(&server.database).await?,
            record,
        });
    }
    Ok(BackupOverview { backups, restores })
}

async fn status(page: Page<ViewStores, BackupsState>) -> JsonResult<BackupOverview> {
    Ok(JsonResponse::ok(&overview(&page).await.map_err(HttpError::internal)?))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct BackupProgress {
    /// After 20 seconds the answer says that it is not made yet, and the backup goes on.
    is_made: bool,
}

async fn back_up(page: Page<OperateNode, BackupsState>) -> JsonResult<BackupProgress> {
    Ok(JsonResponse::ok(&BackupProgress { is_made: scheduling::back_up(&page).await? }))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct RehearsalProgress {
    /// After 20 seconds the answer says that it is not checked yet, and the page Backups tells the outcome.
    is_checked: bool,
}

async fn rehearse(page: Page<OperateNode, BackupsState>) -> JsonResult<RehearsalProgress> {
    Ok(JsonResponse::ok(&RehearsalProgress { is_checked: scheduling::rehearse(&page).await? }))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ChosenPlace {
    /// Keep it away from the server: no backup can be opened without it. It is the same for every place.
    recovery_key: String,
}

async fn choose_place(page: BackupsPage, Json(chosen): Json<BackupPlace>) -> JsonResult<ChosenPlace> {
    place::choose(&page, Some(chosen)).await?;
    place::note_key_kept(&page).await?;
    let key = scheduling::scheduler_of(&page)?.recovery_key().await.map_err(HttpError::internal)?;
    Ok(JsonResponse::ok(&ChosenPlace { recovery_key: key.reveal() }))
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct UndoneQuery {
    /// It is lost (the default), redone or waiting.
    outcome: String,
    /// The last answer's `next_after`.
    after: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct UndoneList {
    actions: Vec<UndoneEntry>,
    next_after: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct UndoneEntry {
    id: String,
    at_ms: i64,
    who: String,
    area: String,
    action: String,
    subject: String,
    details: String,
}

async fn undone(page: BackupsPage, query: Query<Lenient<UndoneQuery>>) -> JsonResult<UndoneList> {
    let outcome = restores::chosen_outcome(&query.outcome);
    let mut actions = Vec::new();
    for server in page.servers() {
        let reader = &server.database.reader;
        if let Some(restore) = losses::last_restore(reader).await.map_err(HttpError::internal)? {
            let listed = restore.list(reader, outcome, &query.after, ACTIONS_MAX).await;
            actions.extend(listed.map_err(HttpError::internal)?);
        }
    }
    actions.sort_by(|one, other| one.id.cmp(&other.id));
    actions.truncate(ACTIONS_MAX);
    let next_after = actions.get(ACTIONS_MAX - 1).map(|last| last.id.clone());
    let english = Localizer::new(&crate::TEXTS, Language::En);
    let entry = |action: TrailAction| {
        let details = details(Wording { l10n: &english, site: Some(&page.site), rights: &page.site.rights }, &action);
        let TrailAction { id, at_ms, who, area, verb, subject, .. } = action;
        UndoneEntry { id, at_ms, who, area, action: verb, subject, details }
    };
    Ok(JsonResponse::ok(&UndoneList { actions: actions.into_iter().map(entry).collect(), next_after }))
}
