//! The REST routes of a list. What they answer can be sent back as it is.

use actix_web::HttpResponse;
use actix_web::web::Path;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use web::body::{Json, malformed};
use web::http_error::HttpError;
use web::rights::RequiredRight;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get, post, put};

use super::list::ARCHIVED;
use super::page::author;
use super::typed::{ListChangeError, RemovalOutcome};
use super::{Record, RecordsPage, StoredRecord};

type RecordFields = Map<String, Value>;

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct RecordListing<R> {
    /// They are in the order in which they were added. Secrets are left out.
    records: Vec<R>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct RemovalAnswer {
    outcome: RemovalOutcome,
}

pub(super) fn routes<R: Record>() -> Vec<GuardedRoute> {
    let right = Some(R::Right::RIGHT);
    vec![
        get(R::PLACE.api_list, right, list::<R>, "List the records, also those that are archived"),
        post(R::PLACE.api_list, right, add::<R>, "Add a record").documented(|route| route.body::<StoredRecord<R>>()),
        get(R::PLACE.api_record, right, read::<R>, "Read a record"),
        put(
            R::PLACE.api_record,
            right,
            replace::<R>,
            "Change, rename or archive a record; a secret that is left out stays",
        )
        .documented(|route| route.body::<StoredRecord<R>>()),
        delete(R::PLACE.api_record, right, remove::<R>, "Remove a record, or archive it if anything refers to it"),
    ]
}

fn refusal<R: Record>(page: &RecordsPage<R>) -> impl Fn(ListChangeError) -> HttpError {
    move |error| error.refusal(&page.l10n, &[])
}

fn answer<R: Record>(stored: &StoredRecord<R>) -> JsonResponse<StoredRecord<R>> {
    JsonResponse::unchecked(HttpResponse::Ok().json(stored.without_secrets()))
}

/// The result has a new id. A field that the record lacks is refused, because it is probably misspelt.
fn parse<R: Record>(mut fields: RecordFields) -> Result<StoredRecord<R>, HttpError> {
    fields.remove("id");
    let archived = fields.remove(ARCHIVED).unwrap_or(Value::Bool(false));
    let is_archived = serde_json::from_value(archived).map_err(|error| malformed(&error))?;
    let schema = schemars::schema_for!(R);
    if let Some(name) = fields.keys().find(|name| schema.as_value()["properties"].get(name.as_str()).is_none()) {
        return Err(HttpError::bad_request(format!("The record has no field \"{}\".", sheets::excerpt(name))));
    }
    let record = serde_json::from_value(fields.into()).map_err(|error| malformed(&error))?;
    Ok(StoredRecord { is_archived, ..StoredRecord::new(record) })
}

async fn list<R: Record>(page: RecordsPage<R>) -> JsonResult<RecordListing<StoredRecord<R>>> {
    let all = page.all().await.map_err(HttpError::internal)?;
    let listing = RecordListing { records: all.iter().map(StoredRecord::without_secrets).collect() };
    Ok(JsonResponse::unchecked(HttpResponse::Ok().json(listing)))
}

async fn read<R: Record>(page: RecordsPage<R>, id: Path<String>) -> JsonResult<StoredRecord<R>> {
    Ok(answer(&page.get(&id).await.map_err(refusal(&page))?))
}

async fn add<R: Record>(page: RecordsPage<R>, Json(fields): Json<RecordFields>) -> JsonResult<StoredRecord<R>> {
    let stored = parse(fields)?;
    page.save(author(&page), &stored).await.map_err(refusal(&page))?;
    Ok(answer(&stored))
}

async fn replace<R: Record>(
    page: RecordsPage<R>,
    id: Path<String>,
    Json(mut fields): Json<RecordFields>,
) -> JsonResult<StoredRecord<R>> {
    let before = page.get(&id).await.map_err(refusal(&page))?;
    before.keep_secrets(&mut fields);
    let stored = StoredRecord { id: before.id, ..parse(fields)? };
    page.save(author(&page), &stored).await.map_err(refusal(&page))?;
    Ok(answer(&stored))
}

async fn remove<R: Record>(page: RecordsPage<R>, id: Path<String>) -> JsonResult<RemovalAnswer> {
    let stored = page.get(&id).await.map_err(refusal(&page))?;
    let outcome = page.remove(author(&page), stored).await.map_err(refusal(&page))?;
    Ok(JsonResponse::ok(&RemovalAnswer { outcome }))
}
