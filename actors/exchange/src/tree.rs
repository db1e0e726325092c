//! Gives each partner its worker. Those of the settings file start with the node, and `partners/roster` starts and
//! stops those that are set up on pages. In a head office of several processes, `partners/cutter` cuts the batches of
//! the partitions that its process leases.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use db::partitions::PartitionShare;
use messages::v1::exchange::FileIntake;
use program::feature::{NodeContext, Registration};
use runtime::node::{Node, Tree};
use runtime::periodic_task::PeriodicTask;
use runtime::roster::ChildRoster;
use runtime::spec::Strategy;
use uuid::Uuid;

use crate::cut_orders::{ORDER_POLL_INTERVAL, PartitionCutter};
use crate::partner::{CuttingPlace, Exchange};
use crate::settings::{ExchangeSettings, PartnerSettings};
use crate::{pages, worker};

/// The roster polls, because the page may have been served by another process.
const ROSTER_INTERVAL: Duration = Duration::from_secs(2);

/// Without `works` this process only serves pages and routes, and cuts batches for its partitions.
pub fn register(context: &mut NodeContext, intake: Arc<dyn FileIntake>, works: bool) -> Registration {
    let mut settings = context.sections.get::<ExchangeSettings>().cloned().unwrap_or_default();
    let currency = context.directory.current().currency();
    for (name, partner) in &mut settings.0 {
        partner.trade_in(currency).map_err(|error| error.context(format!("[exchange.{name}]")))?;
    }
    let mut exchange = Exchange::new(&settings, &context.database, &context.folder, &context.clock, &intake)?;
    exchange.book = exchange.book.publishing_to(context.events.clone());
    let has_leases = *context.partitions.borrow() != PartitionShare::Whole;
    if has_leases {
        exchange.cutting = CuttingPlace::PartitionOwners;
    }
    if works && !exchange.partners().is_empty() {
        add_actors(&mut context.tree, &exchange);
    }

    let node = context.tree.node();
    let roster = ChildRoster::default();
    let followed = exchange.clone();
    let process = Uuid::now_v7();
    let follow_book = async move || {
        followed.reload().await?;
        match node.get().filter(|_| works) {
            Some(node) => match_workers(&roster, node, &followed, process).await,
            None => Ok(()),
        }
    };
    context.tree.group("partners", Strategy::OneForOne);
    context.tree.child(PeriodicTask::spec("partners/roster", Duration::ZERO, ROSTER_INTERVAL, follow_book));
    if has_leases {
        let cutter = PartitionCutter::new(exchange.clone(), context.partitions.clone());
        let take_turns = async move || cutter.take_turns().await;
        context.tree.child(PeriodicTask::spec("partners/cutter", Duration::ZERO, ORDER_POLL_INTERVAL, take_turns));
    }
    Ok(Some(pages::pages(exchange)))
}

pub fn add_actors(tree: &mut Tree, exchange: &Exchange) {
    tree.group("exchange", Strategy::OneForOne);
    for partner in exchange.partners() {
        tree.child(worker::spec(partner, Uuid::now_v7(), exchange.cutting));
    }
}

async fn match_workers(
    roster: &ChildRoster<PartnerSettings>,
    node: &Node,
    exchange: &Exchange,
    process: Uuid,
) -> anyhow::Result<()> {
    let on_pages = exchange.partners().into_iter().filter(|partner| !exchange.book.is_in_file(&partner.name));
    let wanted = on_pages.map(|partner| (partner.name.clone(), partner.settings.clone())).collect();
    let cutting = exchange.cutting;
    let start = async |name: &str, _: &PartnerSettings| {
        let partner = exchange.partner(name).context("the partner has just been removed")?;
        node.add_child(format!("exchange-{name}"), move || worker::spec(partner, process, cutting)).await;
        Ok(())
    };
    roster.follow(wanted, async |name| node.remove_child(worker::path_of(name)).await, start).await
}
