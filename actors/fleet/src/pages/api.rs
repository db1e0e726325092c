//! Nodes, alarms and events in JSON.

use actix_web::web::Query;
use domain::ability::Capability;
use schemars::JsonSchema;
use serde::Serialize;
use web::forms::lenient::Lenient;
use web::page::Page;
use web::rights::ViewStores;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get};

use super::events::{self, EventList, EventQuery};
use super::is_visible;
use crate::Fleet;
use crate::view::{Alarm, NodeContact, NodeFault, NodeNow};

type FleetPage = Page<ViewStores, Fleet>;

pub(super) fn routes() -> [GuardedRoute; 3] {
    let right = Some(ViewStores);
    [
        get("/api/v1/nodes", right, nodes, "Every node, as last seen."),
        get("/api/v1/alarms", right, alarms, "The alarms that stand, the most urgent first."),
        get("/api/v1/events", right, events, "What happened to nodes, newest first."),
    ]
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct NodeList<'a> {
    /// It counts milliseconds since 1970.
    at_ms: i64,
    nodes: Vec<ListedNode<'a>>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Node")]
struct ListedNode<'a> {
    /// S1 is a store server, S1/2 a till, and /hq the head office.
    name: &'a str,
    contact: NodeContact,
    silent_since_ms: Option<i64>,
    troubles: &'a [NodeFault],
    /// The node refuses goods that need one of these. It is null while the node has sent no report.
    too_old_for: Option<Vec<Capability>>,
    software: Option<&'a str>,
    unsent: Option<u64>,
}

fn listed(node: &NodeNow) -> ListedNode<'_> {
    let report = node.report.as_ref();
    ListedNode {
        name: &node.name,
        contact: node.contact,
        silent_since_ms: node.silent_since_ms,
        troubles: &node.troubles,
        too_old_for: report.map(|_| node.too_old_for()),
        software: report.map(|report| report.software.as_str()),
        unsent: report.map(|report| report.unsent),
    }
}

async fn nodes(page: FleetPage) -> JsonResponse<NodeList<'static>> {
    let now = page.now();
    let nodes = now.nodes().iter().filter(|node| is_visible(&page.principal.stores, &node.name)).map(listed).collect();
    JsonResponse::ok(&NodeList { at_ms: now.at_ms, nodes })
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct AlarmList<'a> {
    /// It counts milliseconds since 1970.
    at_ms: i64,
    alarms: Vec<&'a Alarm>,
}

async fn alarms(page: FleetPage) -> JsonResponse<AlarmList<'static>> {
    let now = page.now();
    let alarms = now.alarms().iter().filter(|alarm| is_visible(&page.principal.stores, &alarm.node)).collect();
    JsonResponse::ok(&AlarmList { at_ms: now.at_ms, alarms })
}

async fn events(page: FleetPage, query: Query<Lenient<EventQuery>>) -> JsonResult<EventList> {
    Ok(JsonResponse::ok(&events::load(&page, &query).await?))
}
