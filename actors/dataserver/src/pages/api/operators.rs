//! The REST API for till operators. PINs and card codes are write-only.

use actix_web::web::{Path, Query};
use domain::ids::{OperatorNumber, StoreId};
use messages::v1::catalogue::{Operator, OperatorRole};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::http_error::HttpError;
use web::rights::ChangePeople;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get, put};

use super::{NoQuery, PagingQuery, english};
use crate::browse;
use crate::pages::staff::{self, OperatorPage, StaffPage};
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::{NewOperator, PublishSummary};

pub(super) fn routes() -> [GuardedRoute; 4] {
    const OPERATOR: &str = "/api/v1/operators/{number}";
    let right = Some(ChangePeople);
    let routes = [
        get("/api/v1/operators", right, list, "The tills' people, a page at a time."),
        get(OPERATOR, right, show, "One person."),
        put(OPERATOR, right, save, "Add or change a person.").documented(|operation| {
            operation.note("A PIN, card, INN or list of stores that is left out stays as it is.")
        }),
        delete(
            OPERATOR,
            right,
            remove,
            "Archive a person. Their receipts keep their name, also when somebody else gets the number.",
        ),
    ];
    routes.map(GuardedRoute::for_stores)
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct OperatorList {
    operators: Vec<ShownOperator>,
    next_after: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Operator")]
struct ShownOperator {
    number: OperatorNumber,
    name: String,
    role: OperatorRole,
    has_card: bool,
    /// It is left out for a person who may sign on in every store.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    stores: Vec<StoreId>,
    /// The person's Russian INN. It is left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax_number: Option<String>,
}

fn without_secrets(Operator { number, name, role, card_hash, stores, tax_number, .. }: Operator) -> ShownOperator {
    ShownOperator { number, name, role, has_card: card_hash.is_some(), stores, tax_number }
}

async fn list(page: StaffPage, query: Query<PagingQuery>) -> JsonResult<OperatorList> {
    let OperatorPage { operators: found, next } = staff::list(&page, &query.after, browse::PAGE_ROWS_MAX).await?;
    let operators = found.into_iter().map(without_secrets).collect();
    Ok(JsonResponse::ok(&OperatorList { operators, next_after: next }))
}

async fn show(page: StaffPage, number: Path<String>) -> JsonResult<ShownOperator> {
    let found = staff::find(&page, &number).await?.stored;
    let operator = found.ok_or_else(|| HttpError::not_found(english().tr("person-unknown")))?;
    Ok(JsonResponse::ok(&without_secrets(operator)))
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct OperatorBody {
    name: String,
    #[serde(default)]
    #[schemars(with = "String")]
    pin: Option<String>,
    role: OperatorRole,
    /// If omitted, the card is kept; if empty, it is removed.
    #[serde(default)]
    #[schemars(with = "String")]
    card: Option<String>,
    /// Empty: every store. If omitted, they are kept; a new operator gets the caller's.
    #[serde(default)]
    #[schemars(with = "Vec<StoreId>")]
    stores: Option<Vec<StoreId>>,
    /// A Russian INN of twelve digits, for fiscal receipts. If omitted, it is kept; if empty, it is removed.
    #[serde(default)]
    #[schemars(with = "String")]
    tax_number: Option<String>,
    /// The person signs on with this from now on. Their history follows.
    #[serde(default)]
    #[schemars(with = "String")]
    new_number: Option<OperatorNumber>,
}

async fn publish(page: &StaffPage, version: RowVersion, edit: RowEdit) -> JsonResult<PublishSummary> {
    // Only a store-bound caller's permission depends on the row that was read.
    let expected = (!page.principal.stores.is_all()).then_some(version);
    let summary = page.change.edit(&english(), &page.principal, expected, edit).await?;
    Ok(JsonResponse::ok(&summary))
}

async fn save(
    page: StaffPage,
    number: Path<String>,
    body: Json<OperatorBody>,
    _: NoQuery,
) -> JsonResult<PublishSummary> {
    let staff::OperatorLookup { stored, version } = staff::find(&page, &number).await?;
    let OperatorBody { name, pin, role, card, stores, tax_number, new_number } = body.into_inner();
    let number = OperatorNumber(number.into_inner());
    let operator = NewOperator { number, name, pin, role, card, stores, tax_number };
    let renumbering = staff::renumber(&page, &english(), &operator, new_number).await?;
    let edit = staff::put(&page, &english(), operator, stored.as_ref())?;
    let saved = publish(&page, version, edit).await?;
    let Some(renumbering) = renumbering else { return Ok(saved) };
    Ok(JsonResponse::ok(&page.change.edit(&english(), &page.principal, None, renumbering).await?))
}

async fn remove(page: StaffPage, number: Path<String>, _: NoQuery) -> JsonResult<PublishSummary> {
    let version = staff::find(&page, &number).await?.version;
    publish(&page, version, RowEdit::RemoveOperator(OperatorNumber(number.into_inner()))).await
}
