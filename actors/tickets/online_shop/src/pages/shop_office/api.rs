//! Online orders and their refunds in the REST API.

use actix_web::web::{Path, Query};
use chrono::NaiveDateTime;
use domain::money::Money;
use domain::word::word_of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tickets::rights::{ServeOnlineBuyers, ViewOnlineSales};
use tickets::shop::purchase::{
    Purchase, PurchaseRefund, PurchaseStatus, PurchasedTicket, RefundBasis, RefundStatus, RefundWish,
};
use uuid::Uuid;
use web::body::Json;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post};

use super::actions::{self, ticket_number, ticket_numbers};
use super::listing::{self, PurchaseList, PurchasePath, PurchaseQuery, PurchaseSummary};
use crate::TicketShop;

const ORDERS: &str = "/api/v1/online-sales/orders";
const ORDER: &str = "/api/v1/online-sales/orders/{store}/{number}";
const REFUNDS: &str = "/api/v1/online-sales/orders/{store}/{number}/refunds";
const ORDERS_AT_ONCE: usize = 200;

type ViewerPage = Page<ViewOnlineSales, TicketShop>;

pub(super) fn routes() -> Vec<GuardedRoute> {
    let view = Some(ViewOnlineSales);
    vec![
        get(ORDERS, view, list, "List the orders of the online ticket shop, the newest first.").for_stores(),
        get(ORDER, view, read, "Read an order with its tickets and refunds.").for_stores(),
        post(REFUNDS, Some(ServeOnlineBuyers), refund, "Refund tickets. Repeat it to learn how it has ended.")
            .documented(|operation| operation.requires_key())
            .for_stores(),
    ]
}

#[derive(Serialize, JsonSchema)]
struct PurchaseDetails {
    #[serde(flatten)]
    summary: PurchaseSummary,
    /// The receipt has this uid once the till has made it.
    receipt: Option<Uuid>,
    tickets: Vec<OnlineTicket>,
    refunds: Vec<OnlineRefund>,
}

/// Its number, its validity and what was paid are null until it is issued.
#[derive(Serialize, JsonSchema)]
struct OnlineTicket {
    number: Option<String>,
    /// It is valid, blocked, session_cancelled, seat_lost, refunded_online or returned_at_venue.
    validity: Option<&'static str>,
    section: String,
    row: String,
    seat: String,
    tariff: String,
    paid: Option<Money>,
}

impl OnlineTicket {
    fn of(bought: &PurchasedTicket) -> OnlineTicket {
        let ticket = bought.current().clone();
        OnlineTicket {
            number: ticket_number(bought),
            validity: bought.issue.is_some().then(|| word_of(&bought.standing.validity)),
            section: ticket.section,
            row: ticket.row,
            seat: ticket.seat,
            tariff: ticket.tariff,
            paid: bought.issue.as_ref().map(|issue| issue.paid),
        }
    }
}

#[derive(Serialize, JsonSchema)]
struct OnlineRefund {
    /// It is asked or granted while under way, and then paid. With offered, refused or failed the tickets stay.
    status: &'static str,
    tickets: Vec<String>,
    /// It is zero until the venue has answered.
    amount: Money,
    asked_at: NaiveDateTime,
    /// It is empty for the buyer, and for the shop itself.
    by: String,
    receipt: Option<Uuid>,
}

impl OnlineRefund {
    fn of(purchase: &Purchase, refund: &PurchaseRefund) -> OnlineRefund {
        OnlineRefund {
            status: word_of(&refund.status),
            tickets: ticket_numbers(purchase, &refund.wish),
            amount: if let RefundStatus::Offered(amount) = refund.status { amount } else { refund.amount },
            asked_at: refund.asked_at,
            by: refund.wish.by.clone(),
            receipt: refund.return_receipt().map(|receipt| receipt.0),
        }
    }
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct NewOnlineRefund {
    /// These are numbers such as "0-117". A payment without tickets is refunded in full, with an empty list.
    tickets: Vec<String>,
    /// Without it, the terms of the tickets decide the sum.
    #[serde(default)]
    in_full: bool,
    /// If the terms give less than this, their sum is only offered.
    least: Option<Money>,
}

async fn list(page: ViewerPage, query: Query<PurchaseQuery>) -> JsonResult<PurchaseList> {
    Ok(JsonResponse::ok(&listing::search(&page.erase_right(), &query, ORDERS_AT_ONCE).await?))
}

async fn read(page: ViewerPage, path: Path<PurchasePath>) -> JsonResult<PurchaseDetails> {
    let purchase = listing::find(&page.erase_right(), &path).await?;
    Ok(JsonResponse::ok(&PurchaseDetails {
        summary: PurchaseSummary::of(&purchase),
        receipt: (purchase.status == PurchaseStatus::Issued).then_some(purchase.receipt.0),
        tickets: purchase.tickets.iter().map(OnlineTicket::of).collect(),
        refunds: purchase.refunds.iter().map(|refund| OnlineRefund::of(&purchase, refund)).collect(),
    }))
}

async fn refund(
    page: Page<ServeOnlineBuyers, TicketShop>,
    path: Path<PurchasePath>,
    key: RequestKey,
    Json(new): Json<NewOnlineRefund>,
) -> JsonResult<OnlineRefund> {
    let page = page.erase_right();
    let purchase = listing::find(&page, &path).await?;
    let key = key.required()?;
    let index_of = |number: &String| {
        let index = purchase.tickets.iter().position(|bought| ticket_number(bought).as_ref() == Some(number));
        index.ok_or_else(|| HttpError::against_rules(page.tr("office-other-ticket")))
    };
    let by = page.principal.name.clone();
    let wish = RefundWish {
        id: Uuid::new_v5(&Uuid::NAMESPACE_OID, format!("{key} {by}").as_bytes()),
        tickets: new.tickets.iter().map(index_of).collect::<Result<_, _>>()?,
        basis: if new.in_full {
            RefundBasis::Full
        } else {
            RefundBasis::Terms { least: new.least.unwrap_or(Money::ZERO) }
        },
        by,
    };
    let refund = actions::refund(&page, &purchase, wish).await?;
    if let RefundStatus::Refused(rule) = &refund.status {
        return Err(HttpError::against_rules(rule.message(&page.l10n)).into());
    }
    Ok(JsonResponse::ok(&OnlineRefund::of(&purchase, &refund)))
}
