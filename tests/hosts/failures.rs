//! What goes wrong, and the steps of the guide that mend it. After each failure all hosts work again.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use crate::hosts::audit::{LEDGERS, Ledger, recovery, stream_recovery};
use crate::hosts::chain::{HostedChain, database_step, leader, until, until_ready};
use crate::hosts::host::{BROKERS, DATABASES, Host, OFFICES, SHOPS, cut, network};

/// This outlasts every lease, and the minute within which a supervisor counts restarts.
const LONG_OUTAGE: Duration = Duration::from_secs(70);

#[derive(Clone, Copy)]
pub(crate) enum HostFailure {
    OfficeLost(Host),
    BrokerLost(Host),
    PrimaryLost {
        promoted_after: Duration,
    },
    StandbyLost,
    /// The primary keeps running on one side of a partition, with the leader and a NATS server. Stores reach both.
    SplitBrain,
    LeaderWithoutDatabase,
    /// No NATS server reaches another, so the stream has no majority.
    BrokersApart,
    Delay,
}

#[derive(Clone, Copy)]
pub(crate) struct NamedFailure {
    pub(crate) name: &'static str,
    pub(crate) failure: HostFailure,
}

pub(crate) const FAILURES: &[NamedFailure] = &[
    NamedFailure { name: "primary", failure: HostFailure::PrimaryLost { promoted_after: Duration::ZERO } },
    NamedFailure { name: "hq1", failure: HostFailure::OfficeLost(OFFICES[0]) },
    NamedFailure { name: "hq2", failure: HostFailure::OfficeLost(OFFICES[1]) },
    NamedFailure { name: "hq3", failure: HostFailure::OfficeLost(OFFICES[2]) },
    NamedFailure { name: "nats1", failure: HostFailure::BrokerLost(BROKERS[0]) },
    NamedFailure { name: "nats2", failure: HostFailure::BrokerLost(BROKERS[1]) },
    NamedFailure { name: "nats3", failure: HostFailure::BrokerLost(BROKERS[2]) },
    NamedFailure { name: "standby", failure: HostFailure::StandbyLost },
    NamedFailure { name: "split-brain", failure: HostFailure::SplitBrain },
    NamedFailure { name: "leader-without-database", failure: HostFailure::LeaderWithoutDatabase },
    NamedFailure { name: "nats-apart", failure: HostFailure::BrokersApart },
    NamedFailure { name: "delay", failure: HostFailure::Delay },
    NamedFailure { name: "late-promotion", failure: HostFailure::PrimaryLost { promoted_after: LONG_OUTAGE } },
];

impl HostFailure {
    /// Returns the recovery times. They count from the failure, or from the operator's step if one is needed.
    pub(crate) async fn run(self, chain: &HostedChain) -> String {
        chain.tally.sell_more(1).await;
        let times = match self {
            HostFailure::OfficeLost(office) => lose_office(chain, office).await,
            HostFailure::BrokerLost(broker) => lose_broker(chain, broker).await,
            HostFailure::PrimaryLost { promoted_after } => lose_primary(chain, promoted_after).await,
            HostFailure::StandbyLost => lose_standby(chain).await,
            HostFailure::SplitBrain => split_brain(chain).await,
            HostFailure::LeaderWithoutDatabase => cut_leader_off(chain).await,
            HostFailure::BrokersApart => part_brokers(chain).await,
            HostFailure::Delay => delay(chain).await,
        };
        join_all(OFFICES.map(until_ready)).await;
        times
    }
}

async fn restore_power(chain: &HostedChain, host: Host) {
    network(&["heal"]).await;
    chain.boot(host).await;
}

/// Lists the sessions of the head office's pools at a database server.
async fn sessions_at(server: Host, condition: &str) -> String {
    let select = format!("SELECT query FROM pg_stat_activity WHERE application_name = 'openstore' AND {condition}");
    server.run(&["runuser", "-u", "postgres", "--", "psql", "-XAtc", &select]).await
}

async fn lose_office(chain: &HostedChain, office: Host) -> String {
    let role = if leader().await == office { "the leader" } else { "not the leader" };
    let from_office = format!("client_addr = '{}'", office.address().await);
    assert_ne!(sessions_at(chain.primary.get(), &from_office).await, "");
    office.lose_power().await;
    let times = recovery(chain, &LEDGERS, Instant::now()).await;
    until("the end of the vanished host's sessions", async || {
        let sessions = sessions_at(chain.primary.get(), &from_office).await;
        if sessions.is_empty() { Ok(()) } else { Err(sessions) }
    })
    .await;
    restore_power(chain, office).await;
    format!("{times} ({role})")
}

/// Waits until one of `brokers` leads the stream, and all others of them have a current copy.
async fn until_stream_is_on(brokers: &[Host]) {
    until("current copies of the stream", async || {
        let mut views = Vec::new();
        for broker in brokers {
            let state = broker.curl(8222, "/jsz?streams=true", &[]).await?;
            let group = &state["account_details"][0]["stream_detail"][0]["cluster"];
            let replicas = group["replicas"].as_array().cloned().unwrap_or_default();
            let is_current = |host: &Host| replicas.iter().any(|it| it["name"] == host.0 && it["current"] == true);
            if group["leader"] == broker.0 && brokers.iter().all(|other| other == broker || is_current(other)) {
                return Ok(());
            }
            views.push(group.to_string());
        }
        Err(views.join("\n"))
    })
    .await;
}

async fn lose_broker(chain: &HostedChain, broker: Host) -> String {
    until_stream_is_on(&BROKERS).await;
    broker.lose_power().await;
    let since = Instant::now();
    let times = recovery(chain, &LEDGERS, since).await;
    let survivors: Vec<Host> = BROKERS.into_iter().filter(|other| *other != broker).collect();
    until_stream_is_on(&survivors).await;
    let stream = stream_recovery(chain, since).await;
    restore_power(chain, broker).await;
    until_stream_is_on(&BROKERS).await;
    format!("{times}, stream {stream:.0?}")
}

async fn promote(chain: &HostedChain) {
    database_step(chain.standby.get(), &["promote"]).await.unwrap();
    chain.primary.swap(&chain.standby);
}

async fn protect(chain: &HostedChain) {
    database_step(chain.primary.get(), &["protect"]).await.unwrap();
    assert_eq!(database_step(chain.primary.get(), &["status"]).await.unwrap(), "primary, protected");
}

async fn rejoin(chain: &HostedChain) {
    database_step(chain.standby.get(), &["rejoin", chain.primary.get().0]).await.unwrap();
    protect(chain).await;
}

async fn lose_primary(chain: &HostedChain, promoted_after: Duration) -> String {
    let old = chain.primary.get();
    old.lose_power().await;
    tokio::join!(chain.tally.sell_more(2), sleep(promoted_after));
    let since = Instant::now();
    promote(chain).await;
    let times = recovery(chain, &LEDGERS, since).await;

    // It comes back as a primary, and every process can reach it.
    restore_power(chain, old).await;
    assert_eq!(database_step(old, &["status"]).await.unwrap(), "primary, waiting for its standby");
    let refusal = database_step(chain.primary.get(), &["rejoin", old.0]).await.unwrap_err();
    assert!(refusal.contains("is not a primary that works alone"), "{refusal}");
    assert_eq!(sessions_at(old, "true").await, "");
    rejoin(chain).await;
    times
}

async fn lose_standby(chain: &HostedChain) -> String {
    chain.standby.get().lose_power().await;
    let confirmed = chain.tally.top_ups.get();
    chain.tally.sell_more(10).await;
    // The answer to one may have been on its way.
    assert!(chain.tally.top_ups.get() <= confirmed + 1, "top-ups were confirmed without the standby");

    let since = Instant::now();
    database_step(chain.primary.get(), &["alone"]).await.unwrap();
    let times = recovery(chain, &LEDGERS, since).await;
    restore_power(chain, chain.standby.get()).await;
    protect(chain).await;
    times
}

/// Whatever the old primary's side confirmed would be missing from the audit, because rejoining drops it.
async fn split_brain(chain: &HostedChain) -> String {
    let old_leader = leader().await;
    let mut others = [&OFFICES[..], &BROKERS[1..], &[chain.standby.get()]].concat();
    others.retain(|host| *host != old_leader);
    cut(&[chain.primary.get(), old_leader, BROKERS[0]], &others).await;
    let since = Instant::now();
    promote(chain).await;
    let times = recovery(chain, &LEDGERS, since).await;

    network(&["heal"]).await;
    until_ready(old_leader).await;
    rejoin(chain).await;
    times
}

async fn cut_leader_off(chain: &HostedChain) -> String {
    cut(&[leader().await], &DATABASES).await;
    let times = recovery(chain, &LEDGERS, Instant::now()).await;
    network(&["heal"]).await;
    times
}

/// Stores at other gateways than the leader's may not reach the accounts until the partition ends.
async fn part_brokers(chain: &HostedChain) -> String {
    cut(&BROKERS[..1], &BROKERS[1..]).await;
    cut(&BROKERS[1..2], &BROKERS[2..]).await;
    let times = recovery(chain, &[Ledger::Reports, Ledger::Stock, Ledger::Exports], Instant::now()).await;
    chain.tally.sell_more(10).await;

    network(&["heal"]).await;
    let since = Instant::now();
    let accounts = recovery(chain, &[Ledger::Accounts], since).await;
    until_stream_is_on(&BROKERS).await;
    format!("{times}; after its end {accounts}, stream {:.0?}", stream_recovery(chain, since).await)
}

/// Every statement and every commit takes the primary's delay twice.
async fn delay(chain: &HostedChain) -> String {
    let delays = [(chain.primary.get(), "10+3"), (BROKERS[0], "50+20"), (SHOPS[0], "150+50")];
    for (host, milliseconds) in delays {
        network(&["delay", host.0, milliseconds]).await;
    }
    chain.tally.sell_more(20).await;
    let times = recovery(chain, &LEDGERS, Instant::now()).await;
    for (host, _) in delays {
        network(&["undelay", host.0]).await;
    }
    times
}
