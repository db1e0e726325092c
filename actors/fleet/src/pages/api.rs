//! Nodes, alarms and events in JSON.

use actix_web::HttpResponse;
use actix_web::web::Query;
use serde_json::{Value, json};
use web::forms::FormData;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ViewStores;

use super::{events, is_visible};
use crate::Fleet;
use crate::view::NodeNow;

type FleetPage = Page<ViewStores, Fleet>;

pub(super) async fn nodes(page: FleetPage) -> HttpResponse {
    let node = |it: &NodeNow| {
        json!({
            "name": it.name, "contact": it.contact, "silent_since_ms": it.silent_since_ms, "troubles": it.troubles,
            "too_old_for": it.report.as_ref().map(|_| it.too_old_for()),
            "software": it.report.as_ref().map(|report| &report.software), "unsent": it.report.as_ref().map(|report| report.unsent),
        })
    };
    let now = page.now();
    let nodes: Value =
        now.nodes.iter().filter(|node| is_visible(&page.principal.stores, &node.name)).map(node).collect();
    HttpResponse::Ok().json(json!({ "at_ms": now.at_ms, "nodes": nodes }))
}

pub(super) async fn alarms(page: FleetPage) -> HttpResponse {
    let now = page.now();
    let alarms: Vec<_> = now.alarms.iter().filter(|alarm| is_visible(&page.principal.stores, &alarm.node)).collect();
    HttpResponse::Ok().json(json!({ "at_ms": now.at_ms, "alarms": alarms }))
}

pub(super) async fn events(page: FleetPage, query: Query<FormData>) -> HttpResult {
    let (events, next) = events::found(&page, &query).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "events": events, "next_until_ms": next })))
}
