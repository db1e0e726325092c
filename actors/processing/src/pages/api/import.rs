//! `POST /api/accounts/import`: the body is a file of customers.

use actix_web::HttpResponse;
use actix_web::web::{Payload, Query};
use serde_json::{Value, json};
use sheets::excerpt;
use web::report::render;

use super::ApiResult;
use super::error::{ApiError, ApiErrorKind};
use crate::desk::english;
use crate::desk::import::{CustomerImportReport, ImportChoices, column_and_field, explained};
use crate::desk::words::decimal;
use crate::pages::upload::{ImportPage, check, receive};

#[derive(Default)]
struct ImportParameters {
    preview: bool,
    skip_bad: bool,
    choices: ImportChoices,
}

/// An unknown name is refused: a misspelt `preview` must not apply the file.
fn parameters(pairs: &[(String, String)]) -> Result<ImportParameters, ApiError> {
    let mut all = ImportParameters::default();
    for (name, value) in pairs {
        let bad = || ApiError::address(format!("\"{}\" is not a value for `{name}`", excerpt(value)));
        match name.as_str() {
            "preview" => all.preview = value.parse().map_err(|_| bad())?,
            "skip_bad" => all.skip_bad = value.parse().map_err(|_| bad())?,
            "programme" => all.choices.programme = Some(value.parse().map_err(|_| bad())?),
            "map" => all.choices.mapping.push(column_and_field(value).map_err(ApiError::address)?),
            "encoding" => all.choices.options.encoding = Some(value.clone()),
            "sheet" => all.choices.options.sheet = Some(value.clone()),
            _ => return Err(ApiError::address(format!("unknown parameter `{}`", excerpt(name)))),
        }
    }
    Ok(all)
}

fn shown(report: &CustomerImportReport, applied: bool) -> Value {
    json!({
        "applied": applied, "source": report.source, "ignored_columns": report.ignored_columns(),
        "new": report.new, "changed": report.changed, "unchanged": report.unchanged, "bad_rows": report.bad_rows,
        "points": decimal(report.points), "money": decimal(report.money), "balances_ignored": report.balances_ignored,
        "bad": render::json(&report.bad_table(&english())), "changes": render::json(&report.changes_table(&english())),
    })
}

pub(crate) async fn post(mut page: ImportPage, query: Query<Vec<(String, String)>>, body: Payload) -> ApiResult {
    page.l10n = english();
    let ImportParameters { preview, skip_bad, choices } = parameters(&query)?;
    let refused = |refusal| ApiError::of_refusal(&refusal);
    let file = receive(&page.l10n, body).await.map_err(refused)?;
    let checked = check(&page, file, choices).await.map_err(refused)?;
    if let Some(invalid) = &checked.preview.failure {
        return Err(ApiError::body(explained(&page.l10n, invalid)));
    }
    if preview {
        return Ok(HttpResponse::Ok().json(shown(&checked.preview, false)));
    }
    if checked.preview.bad_rows > 0 && !skip_bad {
        let mut answer = shown(&checked.preview, false);
        answer["code"] = ApiErrorKind::BodyBad.code().into();
        answer["text"] = "Nothing was imported: correct the bad rows, or pass skip_bad=true.".into();
        return Ok(HttpResponse::UnprocessableEntity().json(answer));
    }
    Ok(HttpResponse::Ok().json(shown(&checked.apply(&page).await.map_err(refused)?, true)))
}
