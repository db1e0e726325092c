//! The REST API for promotions and price documents. What a program sends is published at once.

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use chrono::NaiveDateTime;
use domain::prices::PriceDocument;
use domain::promotion::{Promotion, TargetGroups};
use domain::schema::LOCAL_TIME_PATTERN;
use domain::validation_error;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::idempotency::RequestKey;
use web::report::export::attachment;
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonError, JsonResponse, JsonResult, get, post, put};

use super::{EditorPage, ViewerPage, goods, refusal};
use crate::book::{BookError, BookRecord, PublishState};

/// A download has at most this many promotions, the newest ones.
const DOWNLOAD_MAX: u32 = 5_000;

pub(super) fn routes() -> [GuardedRoute; 6] {
    let change = Some(ChangeCatalogue);
    [
        get("/api/v1/promotions", Some(ViewCatalogue), promotions, "All promotions, with drafts."),
        post("/api/v1/promotions", change, publish_promotion, "Publish a promotion."),
        post("/api/v1/promotions/{id}/end", change, end::<Promotion>, "End a promotion, at once or later."),
        put("/api/v1/promotions/groups", change, groups, "Replace the named groups of stores and of customers."),
        post("/api/v1/price-documents", change, publish::<PriceDocument>, "Publish prices."),
        post("/api/v1/price-documents/{id}/end", change, end::<PriceDocument>, "End prices, at once or later."),
    ]
}

fn refused(error: impl Into<BookError>) -> JsonError {
    refusal(&crate::localizer(Default::default()), error.into()).into()
}

/// It includes drafts, but no secrets. `replay-promotions` reads this file.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PromotionFile {
    promotions: Vec<Promotion>,
}

async fn promotions(page: ViewerPage) -> JsonResult<PromotionFile> {
    let summaries = page.list::<Promotion>(u32::MAX, DOWNLOAD_MAX).await.map_err(refused)?;
    let mut promotions = Vec::new();
    for summary in summaries.into_iter().rev() {
        let id = u32::try_from(summary.id).unwrap_or(0);
        let promotion = page.get::<Promotion>(id).await.map_err(refused)?.record;
        promotions.push(Promotion { secret: String::new(), ..promotion });
    }
    let file = PromotionFile { promotions };
    Ok(JsonResponse::with(HttpResponse::Ok().insert_header(attachment("promotions.json")), &file))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ChangedRecord {
    id: u32,
}

async fn publish<R: BookRecord>(page: EditorPage, key: RequestKey, Json(record): Json<R>) -> JsonResult<ChangedRecord> {
    let id =
        page.put_once(&page.principal.name, key.request(), record, PublishState::Published).await.map_err(refused)?;
    Ok(JsonResponse::ok(&ChangedRecord { id }))
}

#[derive(Deserialize, JsonSchema)]
struct PublishQuery {
    /// It lets the promotion name items and groups that the catalogue does not have yet.
    #[serde(default)]
    allow_unknown: bool,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PublishedPromotion {
    id: u32,
    /// The items and groups that it names and the catalogue does not have. It is left out if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unknown: Vec<String>,
}

async fn publish_promotion(
    page: EditorPage,
    query: Query<PublishQuery>,
    key: RequestKey,
    Json(mut promotion): Json<Promotion>,
) -> JsonResult<PublishedPromotion> {
    let unknown = goods::resolve(&page, &mut promotion).await.map_err(refused)?;
    if let Some(name) = unknown.iter().find(|name| !name.may_exist && !query.allow_unknown) {
        return Err(refused(validation_error!(name.field, "bad-goods", given = name.given)));
    }
    let id = page
        .put_once(&page.principal.name, key.request(), promotion, PublishState::Published)
        .await
        .map_err(refused)?;
    Ok(JsonResponse::ok(&PublishedPromotion { id, unknown: unknown.into_iter().map(|name| name.given).collect() }))
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct EndBody {
    /// It goes by each store's clock. Without it the record ends at once.
    #[schemars(pattern(LOCAL_TIME_PATTERN))]
    until: Option<NaiveDateTime>,
}

async fn end<R: BookRecord>(page: EditorPage, id: Path<u32>, end: Json<EndBody>) -> JsonResult<ChangedRecord> {
    page.end::<R>(&page.principal.name, *id, end.until).await.map_err(refused)?;
    Ok(JsonResponse::ok(&ChangedRecord { id: *id }))
}

async fn groups(page: EditorPage, groups: Json<TargetGroups>) -> JsonResult<EmptyObject> {
    page.put_groups(&page.principal.name, &groups).await.map_err(refused)?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}
