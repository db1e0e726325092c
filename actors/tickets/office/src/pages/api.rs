//! The chain's programme and the venues' schedules in the REST API.

use actix_web::HttpRequest;
use actix_web::web::Path;
use chrono::NaiveDateTime;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tickets::chain::content::{ChainProgramme, VenueMembership};
use tickets::chain::wire::{PlanningOutcome, VenueRefusal};
use tickets::ids::SessionId;
use tickets::plan::HallId;
use tickets::programme::Session;
use tickets::rights::ManageTickets;
use tickets::schedule::{ScheduleChange, SessionCard, SessionOrigin};
use uuid::Uuid;
use web::body::Json;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonResponse, JsonResult, get, post, put};

use super::{BookerPage, file_of, files, planner};
use crate::file::{PlanningRecord, PlanningRequest};

const PROGRAMME: &str = "/api/v1/programme";
const VENUE: &str = "/api/v1/programme/venues/{store}";
const ORDERS: &str = "/api/v1/programme/venues/{store}/orders";

pub(super) fn routes() -> Vec<GuardedRoute> {
    let right = Some(ManageTickets);
    vec![
        get(PROGRAMME, right, read_programme, "Read the chain's shows and prices.").for_stores(),
        put(PROGRAMME, right, put_programme, "Replace the chain's shows and prices."),
        get("/api/v1/programme/venues", right, list_venues, "List the venues and their halls.").for_stores(),
        get(VENUE, right, read_venue, "Read a venue's sessions and the last orders to it.").for_stores(),
        put(VENUE, right, put_membership, "Choose what a venue takes from the programme."),
        post(ORDERS, right, order, "Have a venue plan or change sessions.").for_stores(),
    ]
}

#[derive(Deserialize, JsonSchema)]
struct VenuePath {
    /// The store's code.
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct VenueList {
    venues: Vec<ListedVenue>,
}

#[derive(Serialize, JsonSchema)]
struct ListedVenue {
    store: String,
    membership: VenueMembership,
    /// The venue has not yet answered to the last change of the programme or of its membership.
    is_waiting: bool,
    refusal: Option<VenueRefusal>,
    halls: Vec<ListedHall>,
}

#[derive(Serialize, JsonSchema)]
struct ListedHall {
    id: HallId,
    name: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct VenueSessions {
    sessions: Vec<PlannedSession>,
    /// The venue has more sessions than it can report. Those from this time on are missing.
    cut_at: Option<NaiveDateTime>,
    orders: Vec<PlanningRecord>,
}

#[derive(Serialize, JsonSchema)]
struct PlannedSession {
    id: SessionId,
    show: String,
    hall: HallId,
    scale: String,
    starts: NaiveDateTime,
    ends: NaiveDateTime,
    is_draft: bool,
    is_cancelled: bool,
    /// It counts reserved seats too.
    sold: usize,
    capacity: usize,
    /// It says whether the head office has planned or changed it, and whether it is still like that.
    origin: SessionOrigin,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct AcceptedOrder {
    id: Uuid,
    /// It is null while the order waits for the venue, and once it has left the list of the last orders.
    outcome: Option<PlanningOutcome>,
}

async fn read_programme(page: BookerPage) -> JsonResult<ChainProgramme> {
    Ok(JsonResponse::ok(&page.programme().await.map_err(HttpError::internal)?))
}

async fn put_programme(page: BookerPage, Json(programme): Json<ChainProgramme>) -> JsonResult<ChainProgramme> {
    let tax = program::taxes::read_tax_rules(&page.database.reader, None).await.map_err(HttpError::internal)?;
    let replace = |_| {
        for id in programme.shows.iter().filter_map(|show| show.tax_class.as_ref()) {
            domain::require!(tax.classes.iter().any(|class| class.id == *id), "", "bad-unknown", name = id);
        }
        Ok(programme.into())
    };
    page.edit(&page.principal.name, replace).await.map_err(|error| error.refusal(&page.l10n))?;
    read_programme(page).await
}

async fn list_venues(page: BookerPage) -> JsonResult<VenueList> {
    let revision = page.revision().await.map_err(HttpError::internal)?;
    let venues = files(&page).await?.into_iter().map(|(store, file)| ListedVenue {
        store,
        is_waiting: file.undelivered_since(revision).is_some(),
        membership: file.membership,
        refusal: file.receipt.refusal,
        halls: file.halls.into_iter().map(|(id, hall)| ListedHall { id, name: hall.name }).collect(),
    });
    Ok(JsonResponse::ok(&VenueList { venues: venues.collect() }))
}

async fn read_venue(page: BookerPage, path: Path<VenuePath>) -> JsonResult<VenueSessions> {
    let orders = file_of(&page, &path.store).await?.orders;
    let schedule = page.schedule(&path.store).await.map_err(HttpError::internal)?;
    let sessions = schedule.cards.into_iter().map(|SessionCard { id, session, sold, capacity, origin }| {
        let Session { show, hall, scale, starts, ends, is_draft, is_cancelled, .. } = session;
        PlannedSession { id, show, hall, scale, starts, ends, is_draft, is_cancelled, sold, capacity, origin }
    });
    Ok(JsonResponse::ok(&VenueSessions { sessions: sessions.collect(), cut_at: schedule.cut_at, orders }))
}

async fn put_membership(
    page: BookerPage,
    path: Path<VenuePath>,
    Json(membership): Json<VenueMembership>,
) -> JsonResult<EmptyObject> {
    file_of(&page, &path.store).await?;
    page.set_membership(&page.principal.name, &path.store, membership)
        .await
        .map_err(|error| error.refusal(&page.l10n))?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

async fn order(
    page: BookerPage,
    path: Path<VenuePath>,
    request: HttpRequest,
    key: RequestKey,
    Json(change): Json<ScheduleChange>,
) -> JsonResult<AcceptedOrder> {
    file_of(&page, &path.store).await?;
    // The id follows from the request, so the venue knows a repeat even if a restored head office does not.
    let who = &page.principal.name;
    let id = key.text().map_or_else(Uuid::now_v7, |key| {
        let own_key = Uuid::new_v5(&Uuid::NAMESPACE_OID, format!("{key} {who}").as_bytes());
        Uuid::new_v5(&own_key, &tickets::digest(&(request.path(), &change)).to_be_bytes())
    });
    let requests = [PlanningRequest { id, store: path.into_inner().store, change }];
    page.order(who, key.request(), &requests).await.map_err(|error| error.refusal(&page.l10n))?;
    let outcome = planner::outcomes(&page, &requests).await?.and_then(|mut outcomes| outcomes.pop());
    Ok(JsonResponse::ok(&AcceptedOrder { id, outcome }))
}
