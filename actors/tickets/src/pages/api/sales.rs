//! Agents report their sales and returns, as `docs/guides/ticket-agents.md` describes.

use std::collections::BTreeSet;

use actix_web::HttpRequest;
use actix_web::web::{Data, Path};
use chrono::NaiveDateTime;
use domain::money::Money;
use program::taxes::read_tax_rules;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use uuid::Uuid;
use web::body::Json;
use web::http_error::{HttpError, ProblemBody};
use web::openapi::operation::OperationDoc;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post};
use web::texts::Language;

use super::{BookedSeat, booking_channel};
use crate::ids::SessionId;
use crate::office::{ASK_AGAIN_AFTER, REVOKED_TIMEOUT};
use crate::tree::TicketServer;
use crate::venue::agents::{AgentReturn, AgentTicket, AgentTicketState};
use crate::venue::bookings::BookingChannel;
use crate::wire::BookingRequest;

pub(super) fn routes() -> [GuardedRoute; 3] {
    let routes = [
        post("/api/v1/tickets/sales", None, sell, "Report the sale of a booking, or of seats of the quota."),
        get("/api/v1/tickets/sales/{id}", None, sale, "The tickets of a sale as they are now."),
        post("/api/v1/tickets/sales/{id}/returns", None, take_back, "Return tickets by their terms."),
    ];
    routes.map(|route| route.documented(for_agents_only).repeatable())
}

fn for_agents_only(operation: &mut OperationDoc<'_>) {
    operation.note("An agent sends its bearer token. The same request again changes nothing.");
    operation.response::<ProblemBody<'_>>("401", "An agent's token is needed.");
    operation.response::<ProblemBody<'_>>("404", "This agent has no such booking, sale or ticket.");
    operation.response::<ProblemBody<'_>>("409", "The seat is not free in the agent's quota.");
    operation.response::<ProblemBody<'_>>("422", "It is not on sale, or a ticket cannot be returned.");
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "AgentSale")]
struct AgentSaleResponse {
    id: Uuid,
    total: Money,
    refunded: Money,
    tickets: Vec<AgentTicketResponse>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct AgentTicketResponse {
    /// This is the number to print, such as "1000000-17".
    ticket: String,
    /// Gates read it from a QR code.
    code: String,
    state: AgentTicketState,
    session: SessionId,
    show: String,
    hall: String,
    starts: NaiveDateTime,
    gate: String,
    #[serde(flatten)]
    seat: BookedSeat,
    /// This is the price with all tax.
    paid: Money,
    tax: Money,
    /// Its terms refund this share today. Leaving a group can lower it.
    refund_percent: u32,
    /// Once it is returned, the agent owes the guest this much.
    refunded: Option<Money>,
}

impl From<AgentTicket> for AgentTicketResponse {
    fn from(AgentTicket { sold, state, refund_percent, refunded }: AgentTicket) -> AgentTicketResponse {
        AgentTicketResponse {
            ticket: sold.number(),
            code: sold.issue.code,
            state,
            session: sold.ticket.grant.session,
            show: sold.ticket.title.clone(),
            hall: sold.ticket.hall.clone(),
            starts: sold.ticket.starts,
            gate: sold.ticket.gate.clone(),
            seat: sold.ticket.into(),
            paid: sold.issue.paid,
            tax: sold.issue.tax.unwrap_or_default(),
            refund_percent,
            refunded,
        }
    }
}

async fn require_agent(server: &TicketServer, request: &HttpRequest) -> Result<String, HttpError> {
    match booking_channel(server, request).await? {
        BookingChannel::Agent(name) => Ok(name),
        BookingChannel::Public | BookingChannel::Till => Err(HttpError::sign_in_needed(request)),
    }
}

async fn present_state(server: &TicketServer, agent: String, id: Uuid) -> JsonResult<AgentSaleResponse> {
    let l10n = crate::localizer(Language::En);
    let tickets = server.run(&l10n, move |venue, now| venue.agent_tickets(&agent, id, now)).await?;
    Ok(JsonResponse::ok(&AgentSaleResponse {
        id,
        total: tickets.iter().map(|ticket| ticket.sold.issue.paid).sum(),
        refunded: tickets.iter().filter_map(|ticket| ticket.refunded).sum(),
        tickets: tickets.into_iter().map(AgentTicketResponse::from).collect(),
    }))
}

async fn sell(
    server: Data<TicketServer>,
    request: HttpRequest,
    Json(seats): Json<BookingRequest>,
) -> JsonResult<AgentSaleResponse> {
    let agent = require_agent(&server, &request).await?;
    let rules = read_tax_rules(&server.settings.reader, None).await.map_err(HttpError::internal)?;
    let id = seats.id;
    let seller = agent.clone();
    let l10n = crate::localizer(Language::En);
    server.run(&l10n, move |venue, now| venue.sell_for_agent(&seller, seats, &rules, now)).await?;
    present_state(&server, agent, id).await
}

async fn sale(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> JsonResult<AgentSaleResponse> {
    present_state(&server, require_agent(&server, &request).await?, *id).await
}

#[derive(Deserialize, JsonSchema)]
#[schemars(inline)]
struct ReturnedTickets {
    /// These are numbers such as "1000000-17".
    tickets: BTreeSet<String>,
}

async fn take_back(
    server: Data<TicketServer>,
    request: HttpRequest,
    id: Path<Uuid>,
    Json(returned): Json<ReturnedTickets>,
) -> JsonResult<AgentSaleResponse> {
    let agent = require_agent(&server, &request).await?;
    let l10n = crate::localizer(Language::En);
    let first = AgentReturn { agent, sale: *id, numbers: returned.tickets, claim: Uuid::now_v7(), is_last_try: false };
    let began = Instant::now();
    loop {
        // The last try is either done or refused.
        let attempt = AgentReturn { is_last_try: began.elapsed() >= REVOKED_TIMEOUT, ..first.clone() };
        if server.run(&l10n, move |venue, now| venue.return_for_agent(&attempt, now)).await? {
            return present_state(&server, first.agent, *id).await;
        }
        sleep(ASK_AGAIN_AFTER).await;
    }
}
