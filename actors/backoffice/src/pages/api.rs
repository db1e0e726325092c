//! The REST route of all reports. Its names and parameters come from the reports that the node has.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::{Path, Query};
use schemars::JsonSchema;
use serde_json::json;
use web::openapi::operation::OperationDoc;
use web::page::Page;
use web::report::ReportParameter;
use web::rights::ViewSales;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get};

use super::TradeState;
use super::query::ReportQuery;

/// The audit log may gain kinds, so clients take this parameter as a plain text.
const OPEN_PARAMETER: &str = "kind";

pub(super) fn route() -> GuardedRoute {
    get("/api/v1/reports/{name}", Some(ViewSales), report, "A report, as rows or as a file.")
        .documented(describe_reports)
        .for_stores()
}

/// A count is a number, and everything else is a text.
#[derive(JsonSchema)]
#[schemars(inline, extend("type" = ["string", "integer"]))]
struct CellValue;

async fn report(
    page: Page<ViewSales, TradeState>,
    name: Path<String>,
    query: Query<ReportQuery>,
) -> JsonResult<Vec<BTreeMap<String, CellValue>>> {
    Ok(JsonResponse::unchecked(query.into_inner().export_to_api(&page, &name).await?))
}

#[derive(Default)]
struct ParameterUse {
    reports: Vec<&'static str>,
    values: BTreeSet<&'static str>,
    is_text: bool,
}

fn describe_reports(operation: &mut OperationDoc<'_>) {
    operation.note("A report refuses parameters that it does not take, and may need a further right.");
    operation.table_files();

    let mut names = Vec::new();
    let mut parameters = BTreeMap::<&str, ParameterUse>::new();
    for spec in operation.reports.all().iter().map(|report| report.spec) {
        names.push(spec.name);
        let grouping = (!spec.by.is_empty()).then_some(ReportParameter { name: "by", values: spec.by });
        for parameter in spec.takes.iter().chain(&grouping) {
            let used = parameters.entry(parameter.name).or_default();
            used.reports.push(spec.name);
            used.is_text |= spec.text_parameters.contains(&parameter.name);
            used.values.extend(parameter.values);
        }
    }

    operation.path_parameter("name", json!({ "type": "string", "enum": names }));
    for (name, ParameterUse { reports, values, is_text }) in parameters {
        let mut schema = match name {
            OPEN_PARAMETER => json!({ "type": "string" }),
            _ if is_text => json!({ "type": "string" }),
            _ if values.is_empty() => json!({ "type": "integer", "minimum": 0 }),
            _ => json!({ "type": "string", "enum": values }),
        };
        schema["description"] = format!("For {}.", reports.join(", ")).into();
        operation.query_parameter(name, schema);
    }
}
