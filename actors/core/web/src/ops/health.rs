//! Is the process alive, and may it be given work? Open to anybody, so the answers say no more than they must.

use std::time::Duration;

use actix_web::{HttpResponse, web};
use serde_json::json;

use super::OpsState;

/// A supervisor that has not answered by then will not answer at all; service managers give up a few seconds later.
const ALIVE_TIMEOUT: Duration = Duration::from_secs(3);

/// Load balancers and monitors give up soon after.
const READINESS_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn live(state: web::Data<OpsState>) -> HttpResponse {
    if state.node.is_alive(ALIVE_TIMEOUT).await {
        HttpResponse::Ok().json(json!({ "status": "alive" }))
    } else {
        let reason = format!("the supervisor did not answer within {} s", ALIVE_TIMEOUT.as_secs());
        HttpResponse::ServiceUnavailable().json(json!({ "status": "stuck", "reason": reason }))
    }
}

pub(super) async fn ready(state: web::Data<OpsState>) -> HttpResponse {
    let mut reasons = state.node.unready();
    if let Some(need) = &state.needs {
        match tokio::time::timeout(READINESS_TIMEOUT, need()).await {
            Ok(Ok(())) => {}
            Ok(Err(reason)) => reasons.push(reason),
            Err(_) => reasons.push(format!("the database did not answer within {} s", READINESS_TIMEOUT.as_secs())),
        }
    }
    if reasons.is_empty() {
        HttpResponse::Ok().json(json!({ "status": "ready" }))
    } else {
        HttpResponse::ServiceUnavailable().json(json!({ "status": "not ready", "reasons": reasons }))
    }
}
