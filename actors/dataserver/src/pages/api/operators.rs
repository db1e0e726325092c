//! The REST API for till operators. PINs and card codes are write-only.

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::ids::{OperatorNumber, StoreId};
use messages::v1::catalogue::{Operator, OperatorRole};
use serde::Deserialize;
use serde_json::{Value, json};
use web::body::Json;
use web::http_error::{HttpError, HttpResult};

use super::{NoQuery, PagingQuery, english};
use crate::browse;
use crate::pages::staff::{self, OperatorPage, StaffPage};
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::NewOperator;

fn shown(operator: &Operator) -> Value {
    let mut shown = json!({
        "number": operator.number, "name": operator.name, "role": operator.role, "has_card": operator.card_hash.is_some(),
    });
    if !operator.stores.is_empty() {
        shown["stores"] = json!(operator.stores);
    }
    shown
}

pub async fn list(page: StaffPage, query: Query<PagingQuery>) -> HttpResult {
    let OperatorPage { operators: found, next } =
        staff::list(&page, &query.after, browse::PAGE_ROWS_MAX).await.map_err(HttpError::as_json)?;
    let operators: Vec<Value> = found.iter().map(shown).collect();
    Ok(HttpResponse::Ok().json(json!({ "operators": operators, "next_after": next })))
}

pub async fn show(page: StaffPage, number: Path<String>) -> HttpResult {
    let (found, _) = staff::find(&page, &number).await.map_err(HttpError::as_json)?;
    let operator = found.ok_or_else(|| HttpError::not_found(english().tr("person-unknown")).as_json())?;
    Ok(HttpResponse::Ok().json(shown(&operator)))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperatorBody {
    name: String,
    #[serde(default)]
    pin: Option<String>,
    role: OperatorRole,
    /// If omitted, the card is kept; if empty, it is removed.
    #[serde(default)]
    card: Option<String>,
    /// Empty: every store. If omitted, they are kept; a new operator gets the caller's.
    #[serde(default)]
    stores: Option<Vec<StoreId>>,
}

async fn publish(page: &StaffPage, version: RowVersion, edit: RowEdit) -> HttpResult {
    // Only a store-bound caller's permission depends on the row that was read.
    let expected = (!page.principal.stores.is_all()).then_some(version);
    let done = page.change.edit(&english(), &page.principal, expected, edit).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(done))
}

pub async fn put(page: StaffPage, number: Path<String>, body: Json<OperatorBody>, _: NoQuery) -> HttpResult {
    let (stored, version) = staff::find(&page, &number).await.map_err(HttpError::as_json)?;
    let OperatorBody { name, pin, role, card, stores } = body.into_inner();
    let operator = NewOperator { number: OperatorNumber(number.into_inner()), name, pin, role, card, stores };
    let edit = staff::put(&page, &english(), operator, stored.is_some()).map_err(HttpError::as_json)?;
    publish(&page, version, edit).await
}

pub async fn remove(page: StaffPage, number: Path<String>, _: NoQuery) -> HttpResult {
    let (_, version) = staff::find(&page, &number).await.map_err(HttpError::as_json)?;
    publish(&page, version, RowEdit::RemoveOperator(OperatorNumber(number.into_inner()))).await
}
