//! `POST /api/accounts/import`: the body is a file of customers.

use actix_web::HttpResponse;
use actix_web::web::{Payload, Query};
use schemars::JsonSchema;
use serde::Serialize;
use sheets::{SheetOptions, excerpt};
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, post};

use super::ApiResult;
use super::error::{ApiError, ApiErrorKind, RefusalBody};
use crate::desk::english;
use crate::desk::import::{CustomerImportReport, ImportChoices, column_and_field, explained, value_text};
use crate::desk::words::decimal;
use crate::pages::upload::{ImportPage, check, receive};
use crate::rights::ChangeAccounts;

pub(super) fn route() -> GuardedRoute {
    let summary = "Import customers, cards and gift cards from CSV, XLSX or XLS.";
    post("/api/accounts/import", Some(ChangeAccounts), import, summary).documented(|operation| {
        operation.query::<ImportParameters>();
        operation.file_body("application/octet-stream");
        operation.response::<ImportResponse<'_>>("422", "Some rows are bad; nothing was changed.");
    })
}

#[derive(Default, JsonSchema)]
#[schemars(default)]
struct ImportParameters {
    /// Change nothing.
    preview: bool,
    /// Import the good rows even if others are bad.
    skip_bad: bool,
    /// Each is COLUMN=FIELD. An empty field ignores the column.
    #[schemars(with = "Vec<String>")]
    map: Vec<(String, String)>,
    /// The asset of points.
    programme: Option<u32>,
    /// It is detected if it is left out.
    encoding: Option<String>,
    /// If it is left out, the first sheet with known columns is read.
    sheet: Option<String>,
}

/// An unknown name is refused: a misspelt `preview` must not apply the file.
fn parameters(pairs: &[(String, String)]) -> Result<ImportParameters, ApiError> {
    let mut parsed = ImportParameters::default();
    for (name, value) in pairs {
        let bad = || ApiError::address(format!("\"{}\" is not a value for `{name}`", excerpt(value)));
        match name.as_str() {
            "preview" => parsed.preview = value.parse().map_err(|_| bad())?,
            "skip_bad" => parsed.skip_bad = value.parse().map_err(|_| bad())?,
            "programme" => parsed.programme = Some(value.parse().map_err(|_| bad())?),
            "map" => parsed.map.push(column_and_field(value).map_err(ApiError::address)?),
            "encoding" => parsed.encoding = Some(value.clone()),
            "sheet" => parsed.sheet = Some(value.clone()),
            _ => return Err(ApiError::address(format!("unknown parameter `{}`", excerpt(name)))),
        }
    }
    Ok(parsed)
}

/// It tells what has changed, or what would change.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Import")]
struct ImportResponse<'a> {
    applied: bool,
    source: &'a str,
    ignored_columns: Vec<&'a str>,
    new: usize,
    changed: usize,
    unchanged: usize,
    bad_rows: usize,
    points: String,
    money: String,
    balances_ignored: usize,
    bad: Vec<RefusedRow>,
    changes: Vec<ChangedField<'a>>,
    #[serde(flatten)]
    #[schemars(skip)]
    refusal: Option<RefusalBody<'a>>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct RefusedRow {
    row: u64,
    reason: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ChangedField<'a> {
    row: u64,
    number: &'a str,
    field: &'static str,
    old: String,
    new: String,
}

fn response_of(report: &CustomerImportReport) -> ImportResponse<'_> {
    let l10n = english();
    let bad = report.bad.iter().map(|(row, invalid)| RefusedRow { row: *row, reason: explained(&l10n, invalid) });
    let changes = report.listed_changes().map(|change| ChangedField {
        row: change.row,
        number: &change.number,
        field: change.field.name(),
        old: value_text(&l10n, change.field, &change.old),
        new: value_text(&l10n, change.field, &change.new),
    });
    ImportResponse {
        applied: false,
        source: &report.source,
        ignored_columns: report.ignored_columns(),
        new: report.new,
        changed: report.changed,
        unchanged: report.unchanged,
        bad_rows: report.bad_rows,
        points: decimal(report.points),
        money: decimal(report.money),
        balances_ignored: report.balances_ignored,
        bad: bad.collect(),
        changes: changes.collect(),
        refusal: None,
    }
}

async fn import(
    mut page: ImportPage,
    query: Query<Vec<(String, String)>>,
    body: Payload,
) -> ApiResult<ImportResponse<'static>> {
    page.l10n = english();
    let ImportParameters { preview, skip_bad, map, programme, encoding, sheet } = parameters(&query)?;
    let choices = ImportChoices { options: SheetOptions { encoding, sheet }, mapping: map, programme };
    let refused = |refusal| ApiError::of_refusal(&refusal);
    let file = receive(&page.l10n, body).await.map_err(refused)?;
    let checked = check(&page, file, choices).await.map_err(refused)?;
    if let Some(invalid) = &checked.preview.failure {
        return Err(ApiError::body(explained(&page.l10n, invalid)));
    }

    if preview {
        return Ok(JsonResponse::ok(&response_of(&checked.preview)));
    }
    if checked.preview.bad_rows > 0 && !skip_bad {
        let text = "Nothing was imported: correct the bad rows, or pass skip_bad=true.";
        let refusal = Some(RefusalBody { code: ApiErrorKind::BodyBad.code(), text });
        let answer = ImportResponse { refusal, ..response_of(&checked.preview) };
        return Ok(JsonResponse::with(&mut HttpResponse::UnprocessableEntity(), &answer));
    }

    let report = checked.apply(&page).await.map_err(refused)?;
    Ok(JsonResponse::ok(&ImportResponse { applied: true, ..response_of(&report) }))
}
