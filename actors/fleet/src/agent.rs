//! What every node says about itself, and the orders that every node can carry out.

use std::sync::{Arc, OnceLock};

use domain::ability::Capability;
use domain::word::word_of;
use link::requests::SOFTWARE;
use runtime::node::{ChildView, Node};
use runtime::stats::ActorStatus;
use uuid::Uuid;

use crate::LocalNode;
use crate::wire::GridContent::{Number, Text, Time, Word};
use crate::wire::{ActionEvent, Grid, NodeAction, NodeEvent, NodeOrder, NodeOrderResult, NodeReport, OrderRejection};

/// An actor's state is cut to this length; the node's own `/ops` has all of it.
const STATE_CHARS_MAX: usize = 300;

#[derive(Clone)]
pub(crate) struct NodeAgent {
    pub(crate) name: String,
    pub(crate) node: Arc<OnceLock<Node>>,
    pub(crate) local: Option<Arc<dyn LocalNode>>,
}

pub(crate) struct NewEvents {
    pub(crate) events: Vec<NodeEvent>,
    /// The next read goes on after this number.
    pub(crate) last_number: u64,
}

impl NodeAgent {
    /// `None` while the node is starting.
    pub(crate) async fn report(&self) -> Option<NodeReport> {
        let node = self.node.get()?;
        let statuses = node.counted().iter().map(|child| (child, child.stats.status()));
        let down = statuses.filter(|(_, status)| !matches!(status, ActorStatus::Running | ActorStatus::Busy));
        let mut report = NodeReport {
            node: self.name.clone(),
            software: SOFTWARE.to_owned(),
            abilities: Capability::ALL.map(|ability| ability.name().to_owned()).into(),
            restarts: node.counted().iter().map(|child| child.stats.restarts()).sum(),
            dead_letters: node.dead_letters().newest().len(),
            concerns: node
                .concerns()
                .current()
                .into_iter()
                .map(|(concern, detail)| (word_of(&concern).to_owned(), detail))
                .collect(),
            down: down.map(|(child, status)| (child.path.clone(), status.as_str().to_owned())).collect(),
            ..NodeReport::default()
        };
        if let Some(local) = &self.local {
            local.report(&mut report).await;
        }
        Some(report)
    }

    /// Returns the events after number `after`. An event has the same id however often it is read.
    pub(crate) fn events(&self, after: u64) -> NewEvents {
        let events = self.node.get().map(|node| node.events().after(after)).unwrap_or_default();
        let last_number = events.last().map_or(after, |last| last.number);
        let event = |runtime::events::RuntimeEvent { number, at_ms, kind, subject, who, why }| {
            let id = Uuid::new_v5(&Uuid::NAMESPACE_OID, format!("{} {number} {at_ms}", self.name).as_bytes());
            NodeEvent { id, at_ms, node: self.name.clone(), kind: String::from(kind), subject, who, why }
        };
        NewEvents { events: events.into_iter().map(event).collect(), last_number }
    }

    /// A server passes `own`, its result for the part of the order that only servers can carry out.
    pub(crate) async fn carry_out(&self, order: &NodeOrder, own: Option<NodeOrderResult>) -> NodeOrderResult {
        let node = self.node.get().ok_or_else(|| OrderRejection::failed("the node is starting"))?;
        let outcome = match (&order.act, own) {
            (NodeAction::Look, own) => Ok([look(node).await?, own.transpose()?.unwrap_or_default()].concat()),
            (_, Some(outcome)) => outcome,
            (NodeAction::Actor { path, order: name }, _) => {
                // Nothing could reach the node afterwards to start it again.
                let is_way_here =
                    path.starts_with("fleet/") || ["uplink", "downlinks", "http_server"].contains(&kind(node, path));
                if is_way_here && ["stop", "pause"].contains(&name.as_str()) {
                    return Err(OrderRejection::new("cuts_off", "this would cut the node off"));
                }
                let done =
                    node.order_by(path, name.parse().map_err(OrderRejection::failed)?, &order.who, &order.why).await;
                done.map(|()| Vec::new()).map_err(OrderRejection::failed)
            }
            (NodeAction::PutAwayLetters, _) => {
                node.dead_letters().put_away();
                Ok(Vec::new())
            }
            (act, _) => {
                let done = match &self.local {
                    Some(local) => local.act(act, &by(order)).await,
                    None => None,
                };
                done.unwrap_or_else(|| Err(OrderRejection::new("unknown_act", "this node cannot do that")))
            }
        };
        if let Some(ActionEvent { kind, subject }) = order.act.event().filter(|_| outcome.is_ok()) {
            node.events().note(kind, &subject, &order.who, &order.why);
        }
        outcome
    }
}

pub(crate) fn by(order: &NodeOrder) -> String {
    if order.why.is_empty() { order.who.clone() } else { format!("{}: {}", order.who, order.why) }
}

fn kind(node: &Node, path: &str) -> &'static str {
    node.counted().iter().find(|child| child.path == path).map_or("", |child| child.kind)
}

async fn look(node: &Node) -> NodeOrderResult {
    let seen = node.inspect().await.ok_or_else(|| OrderRejection::failed("the node is shutting down"))?;
    let actor = |child: ChildView| {
        let state = child
            .state
            .map(|state| state.to_string().replace('"', ""))
            .filter(|state| state != "{last_error:null}" && state != "null");
        let state = child.last_failure.into_iter().chain(state).collect::<Vec<_>>().join(" ");
        let numbers = [child.restarts, child.mailbox_depth as u64, child.handled].map(|number| number.to_string());
        let [restarts, queued, handled] = numbers;
        let rate = format!("{:.1}", child.rates.handled_per_s);
        [
            child.path,
            child.status.as_str().to_owned(),
            restarts,
            queued,
            handled,
            rate,
            state.chars().take(STATE_CHARS_MAX).collect(),
        ]
    };
    let columns = [
        ("actor", Text),
        ("status", Word),
        ("restarts", Number),
        ("queued", Number),
        ("handled", Number),
        ("rate", Number),
        ("state", Text),
    ];
    let letters = node.dead_letters().newest().into_iter().rev();
    let letters = letters
        .map(|letter| [letter.at_ms.to_string(), letter.to, letter.message.to_owned(), letter.reason.to_owned()]);
    Ok(vec![
        Grid::new("actors", columns, seen.children.into_iter().map(actor)),
        Grid::new("letters", [("at", Time), ("actor", Text), ("message", Text), ("why", Word)], letters),
    ])
}
