//! Imports through the REST API: the parameters of its steps, and its answers.

use std::future::{Ready, ready};

use actix_web::dev::Payload;
use actix_web::web::Query;
use actix_web::{FromRequest, HttpRequest, HttpResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use web::forms::{FormData, lenient};
use web::http_error::{HttpError, ProblemBody};
use web::openapi::operation::{OperationDoc, OperationPart};
use web::routes::api::{JsonResponse, JsonResult};
use web::texts::Language;

use crate::page::UploadQuery;
use crate::{FileOptions, FlowError, ImportFlow, ImportReport, ImportStep, Importer};

#[derive(Deserialize)]
struct StepQuery {
    id: Option<String>,
}

/// The path of a route that goes on with an import ends in `{step}`.
#[derive(Deserialize, JsonSchema)]
pub struct ImportStepPath {
    #[schemars(extend("enum" = ["check", "apply", "discard", "undo"]))]
    pub step: String,
}

/// It has all parameters of a request. The import flow checks them, and the two functions below describe them.
pub struct ImportQuery(pub FormData);

impl OperationPart for ImportQuery {}

impl FromRequest for ImportQuery {
    type Error = HttpError;
    type Future = Ready<Result<ImportQuery, HttpError>>;

    fn from_request(request: &HttpRequest, _: &mut Payload) -> Self::Future {
        let query = Query::from_query(request.query_string()).map(|Query(pairs)| ImportQuery(pairs));
        ready(query.map_err(|error| HttpError::bad_request(error.to_string())))
    }
}

/// Describes a route that takes a file.
pub fn document_upload(operation: &mut OperationDoc<'_>) {
    operation.note("The body is a CSV, XLSX or XLS file as it is.");
    operation.query_parameter("name", json!({ "type": "string", "description": "The file's name." }));
    operation.query::<FileOptions>();
    operation.file_body("text/csv");
}

/// Describes a route that goes on with an import.
pub fn document_step(operation: &mut OperationDoc<'_>) {
    operation.note("The step `check` reads the file again with the options that it is given.");
    let about = "The `id` of the import's report. Without it, the latest import is meant.";
    operation.query_parameter("id", json!({ "type": "string", "description": about }));
    operation.query::<FileOptions>();
}

/// The error carries the report, so that the caller learns which rows are wrong and what is asked.
#[derive(Serialize)]
struct RefusedFile<'a> {
    #[serde(flatten)]
    problem: ProblemBody<'a>,
    import: &'a ImportReport,
}

/// Answers with the report. If the file cannot be applied, the status is 422 and the report is under `import`.
pub fn answer(report: &ImportReport) -> JsonResponse<ImportReport> {
    let Some(obstacle) = report.obstacle(&report.kind.words(Language::En)) else { return JsonResponse::ok(report) };
    let refusal = HttpError::against_rules(obstacle);
    let body = RefusedFile { problem: refusal.problem(), import: report };
    JsonResponse::unchecked(HttpResponse::build(refusal.status()).json(body))
}

impl<I: Importer> ImportFlow<'_, I> {
    /// Begins an import with the options in a request's query. The parameters in `others` are the caller's own.
    pub async fn upload(&self, query: &FormData, others: &[&str], file: Vec<u8>) -> Result<ImportReport, FlowError> {
        let UploadQuery { name } = lenient::read(query);
        self.begin(&name, file, FileOptions::of_query(query, others)?).await
    }

    pub async fn answer_upload(&self, query: &FormData, others: &[&str], file: Vec<u8>) -> JsonResult<ImportReport> {
        self.answer(self.upload(query, others, file).await)
    }

    pub async fn answer_step(&self, step: &str, query: &FormData, others: &[&str]) -> JsonResult<ImportReport> {
        let StepQuery { id } = lenient::read(query);
        let outcome = async {
            let options = FileOptions::of_query(query, &[others, &["id"]].concat())?;
            self.take(id.as_deref(), ImportStep::named(step, options)?).await
        };
        self.answer(outcome.await)
    }

    fn answer(&self, outcome: Result<ImportReport, FlowError>) -> JsonResult<ImportReport> {
        let report = outcome.map_err(|error| error.refusal(self.importer.kind(), Language::En))?;
        Ok(answer(&report))
    }
}
