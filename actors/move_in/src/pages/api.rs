//! The REST routes of a move. Each answers with the whole state, as the page shows it.

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload, Query};
use domain::money::Money;
use imports::rest::ImportQuery;
use imports::{FileOptions, FlowError, ImportReport};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use web::forms::lenient;
use web::http_error::HttpError;
use web::openapi::operation::OperationDoc;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get, post, put};

use super::actions::{self, MoveAction, MoveForm};
use super::columns::{STOCK_PART, save_options};
use super::proof_view::CauseView;
use super::{MoveNow, MovePage, overview, refusal};
use crate::proof::{Cause, Proof};
use crate::recognition::FileKind;
use crate::rights::MoveIn;
use crate::state::MoveFile;
use crate::survey::FilePart;
use crate::tally::ContentTally;

pub(super) fn routes() -> Vec<GuardedRoute> {
    let right = Some(MoveIn);
    let one_file = "/api/v1/move-in/files/{id}";
    vec![
        get("/api/v1/move-in", right, read, "The files of the move, their questions, and the proof"),
        post("/api/v1/move-in/files", right, add_file, "Add a table, or a ZIP of tables and pictures")
            .documented(document_upload)
            .repeatable(),
        put(one_file, right, choose, "Say how a file is read, with all its options and answers")
            .documented(document_choices),
        delete(one_file, right, remove_file, "Remove a file that has not moved in"),
        post("/api/v1/move-in/steps/{step}", right, take_step, "Choose a fix, move in, or take the move back"),
    ]
}

fn document_upload(operation: &mut OperationDoc<'_>) {
    operation.query_parameter("name", json!({ "type": "string", "description": "The file's name." }));
    operation.file_body("application/octet-stream");
}

fn document_choices(operation: &mut OperationDoc<'_>) {
    operation.query_parameter("kind", json!({ "enum": FileKind::OF_TABLES, "description": "What the file lists." }));
    let about = "With it, the options are for the stock in a file of items.";
    operation.query_parameter("part", json!({ "enum": [STOCK_PART], "description": about }));
    operation.query::<FileOptions>();
}

#[derive(Serialize, JsonSchema)]
struct MoveAnswer {
    /// It says what is being done. Ask again until it is null, because the files' parts and the proof come only then.
    work: Option<String>,
    may_move: bool,
    may_undo: bool,
    failure: Option<String>,
    remarks: Vec<String>,
    files: Vec<FileAnswer>,
    proof: Option<ProofAnswer>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct FileAnswer {
    id: String,
    name: String,
    /// It is null if the headings do not tell, and then it must be given.
    kind: Option<FileKind>,
    has_moved: bool,
    parts: Vec<PartAnswer>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PartAnswer {
    tally: ContentTally,
    /// It has the columns, questions and bad rows of a table that waits.
    import: Option<ImportReport>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ProofAnswer {
    receipts: usize,
    differing: usize,
    old_total: Money,
    our_total: Money,
    causes: Vec<CauseAnswer>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct CauseAnswer {
    /// The step `fix` takes it as `cause`.
    key: String,
    text: String,
    receipts: usize,
    difference: Money,
    fix: Option<String>,
}

impl FileAnswer {
    fn of(file: &MoveFile, now: &MoveNow) -> FileAnswer {
        let surveyed = now.survey.iter().flat_map(|survey| &survey.parts).filter(|part| part.file == file.id);
        let waiting = |part: &FilePart| PartAnswer { tally: part.tally.clone(), import: part.report.clone() };
        let tallies = file.moved.iter().flat_map(|moved| &moved.tallies);
        let moved = tallies.map(|tally| PartAnswer { tally: tally.clone(), import: None });
        FileAnswer {
            id: file.id.clone(),
            name: file.name.clone(),
            kind: file.kind,
            has_moved: file.moved.is_some(),
            parts: surveyed.map(waiting).chain(moved).collect(),
        }
    }
}

impl ProofAnswer {
    fn of(page: &MovePage, proof: &Proof) -> ProofAnswer {
        let answer = |cause: &Cause| {
            let CauseView { key, title, fix_label, .. } = CauseView::of(page, cause);
            CauseAnswer {
                key,
                text: title,
                receipts: cause.receipts.len(),
                difference: cause.difference,
                fix: fix_label,
            }
        };
        ProofAnswer {
            receipts: proof.receipts,
            differing: proof.differing.len(),
            old_total: proof.old_total,
            our_total: proof.our_total,
            causes: proof.causes.iter().map(answer).collect(),
        }
    }
}

async fn read(page: MovePage) -> JsonResult<MoveAnswer> {
    let now = MoveNow::read(&page).await?;
    let proof = now.survey.as_ref().map(|survey| &survey.proof).filter(|proof| proof.receipts > 0);
    Ok(JsonResponse::ok(&MoveAnswer {
        work: now.is_working().then(|| overview::progress_text(&page)),
        may_move: now.is_ready() && now.state.has_work(),
        may_undo: now.state.may_undo(&page.database.reader).await.map_err(HttpError::internal)?,
        failure: now.survey_failure.clone().or(now.state.failure.clone()),
        remarks: now.state.remarks.clone(),
        files: now.state.files.iter().map(|file| FileAnswer::of(file, &now)).collect(),
        proof: proof.map(|proof| ProofAnswer::of(&page, proof)),
    }))
}

async fn answer(page: MovePage, outcome: Result<(), FlowError>) -> JsonResult<MoveAnswer> {
    outcome.map_err(|error| refusal(&page, error))?;
    read(page).await
}

async fn add_file(
    page: MovePage,
    ImportQuery(query): ImportQuery,
    request: HttpRequest,
    body: Payload,
) -> JsonResult<MoveAnswer> {
    if let Some((unknown, _)) = query.iter().find(|(name, _)| name != "name") {
        return Err(HttpError::bad_request(format!("the parameter {} is unknown", sheets::excerpt(unknown))).into());
    }
    let imports::page::UploadQuery { name } = lenient::read(&query);
    actions::receive(&page, &name, &request, body).await?;
    read(page).await
}

fn form(action: MoveAction, file: &str) -> MoveForm {
    MoveForm { action, file: file.to_owned(), kind: String::new(), cause: String::new() }
}

#[derive(Deserialize)]
struct FileChoice {
    kind: String,
    part: String,
}

async fn choose(page: MovePage, id: Path<String>, ImportQuery(query): ImportQuery) -> JsonResult<MoveAnswer> {
    let FileChoice { kind, part } = lenient::read(&query);
    let is_known = kind.is_empty() || FileKind::OF_TABLES.iter().any(|known| known.name() == kind);
    if !is_known || !["", STOCK_PART].contains(&part.as_str()) {
        return Err(HttpError::bad_request("kind is items, stock, customers or sales, and part is stock").into());
    }
    let outcome = async {
        let options = FileOptions { preview: false, ..FileOptions::of_query(&query, &["kind", "part"])? };
        if !kind.is_empty() {
            actions::act(&page, &MoveForm { kind, ..form(MoveAction::SetKind, &id) }).await?;
        }
        save_options(&page, &id, &part, options).await
    };
    let outcome = outcome.await;
    answer(page, outcome).await
}

async fn remove_file(page: MovePage, id: Path<String>) -> JsonResult<MoveAnswer> {
    let outcome = page.remove_file(&id).await;
    answer(page, outcome).await
}

#[derive(Clone, Copy, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
enum MoveStep {
    Fix,
    DropFixes,
    FetchPictures,
    LeavePictures,
    Move,
    Undo,
    RemoveHistory,
}

#[derive(Deserialize, JsonSchema)]
struct StepPath {
    step: MoveStep,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct StepQuery {
    /// It is the `key` of one of the proof's causes.
    cause: Option<String>,
}

async fn take_step(page: MovePage, path: Path<StepPath>, query: Query<StepQuery>) -> JsonResult<MoveAnswer> {
    let action = match path.step {
        MoveStep::Fix => MoveAction::Fix,
        MoveStep::DropFixes => MoveAction::DropFixes,
        MoveStep::FetchPictures => MoveAction::FetchPictures,
        MoveStep::LeavePictures => MoveAction::LeavePictures,
        MoveStep::Move => MoveAction::Move,
        MoveStep::Undo => MoveAction::Undo,
        MoveStep::RemoveHistory => MoveAction::RemoveHistory,
    };
    let cause = query.into_inner().cause.unwrap_or_default();
    let outcome = actions::act(&page, &MoveForm { cause, ..form(action, "") }).await;
    answer(page, outcome).await
}
