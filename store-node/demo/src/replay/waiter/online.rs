//! Online orders and reservations in a script. They are made at the head office, and a till takes them when they arrive.

use std::time::Duration;

use anyhow::Context;
use domain::ids::StoreId;
use restaurant::command::OrderCommand;
use restaurant::online::inbox::{OnlineCommand, OnlineInbox};
use restaurant::online::order::OnlineFailure;
use restaurant::tree::TillDesk;
use restaurant_online::office::OnlineOffice;
use serde::Deserialize;
use tokio::time::{sleep, timeout};
use web::http_error::HttpError;

use super::WaiterAct;
use crate::replay::runner::{OperationError, POLL_INTERVAL, Runner, refuse};

/// A restaurant talks to its head office every two seconds, unless its line is cut.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(30);

/// A waiter can give only these reasons.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WaiterRejection {
    Busy,
    SoldOut,
    Closed,
    NobodyThere,
}

impl From<WaiterRejection> for OnlineFailure {
    fn from(reason: WaiterRejection) -> OnlineFailure {
        match reason {
            WaiterRejection::Busy => OnlineFailure::Busy,
            WaiterRejection::SoldOut => OnlineFailure::SoldOut,
            WaiterRejection::Closed => OnlineFailure::Closed,
            WaiterRejection::NobodyThere => OnlineFailure::NobodyThere,
        }
    }
}

pub(super) fn refused_online(refusal: HttpError) -> OperationError {
    refuse("refused_online", refusal.to_string())
}

impl Runner {
    /// Waits until the head office has the till's menu. Over a cut line it goes on with what it has.
    pub(super) async fn online_office(&mut self, store: &StoreId, desk: &TillDesk) -> anyhow::Result<OnlineOffice> {
        let site = self.chain().hq()?.site();
        let office = site.app_state::<OnlineOffice>().context("the head office takes no online orders")?.clone();
        let view = || desk.views.borrow().clone();
        let reported = async {
            while !office.has_menu_of(store.as_str(), &view()).await {
                sleep(POLL_INTERVAL).await;
            }
        };
        timeout(ARRIVAL_TIMEOUT, reported).await.ok();
        Ok(office)
    }
}

impl WaiterAct {
    /// Waits until the order or the reservation that it names has reached the till.
    pub(super) async fn online_command(&self, desk: &TillDesk) -> Result<OrderCommand, OperationError> {
        let mut views = desk.views.clone();
        timeout(ARRIVAL_TIMEOUT, views.wait_for(|view| self.find_in(&view.floor.inbox).is_some())).await.ok();
        let command = self.find_in(&views.borrow().floor.inbox);
        command.map(OrderCommand::Online).ok_or_else(|| {
            refuse("not_waiting", "nothing of this reference or name waits at the till; it may have expired")
        })
    }

    fn find_in(&self, inbox: &OnlineInbox) -> Option<OnlineCommand> {
        let waiting = |reference: &str| inbox.waiting.iter().find(|order| order.label.reference == reference);
        match self {
            WaiterAct::AcceptOnline { reference } => Some(OnlineCommand::Accept(waiting(reference)?.id)),
            WaiterAct::RejectOnline { reference, reason } => {
                Some(OnlineCommand::Reject { order: waiting(reference)?.id, reason: (*reason).into() })
            }
            WaiterAct::SeatParty { name, table } => {
                let party = inbox.expected().find(|party| party.name == *name)?;
                let table = table.as_ref().or(party.tables.first())?.clone();
                Some(OnlineCommand::Seat { reservation: party.id, table })
            }
            _ => None,
        }
    }
}
