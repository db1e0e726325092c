//! The links that gateways hold. Each gateway reports them every few seconds; links that are no longer reported are
//! forgotten. Other processes show them on their pages. A gateway that a node dials also asks the gateway that already
//! has that node, so that a copy is refused.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_nats::{Message, Request};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::downlinks::{Lives, PeerStatus, Status};
use messages::codec::{from_body, to_body};
use runtime::actor::{Actor, Scope};
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::Cluster;

const SUBJECT: &str = "os1.links";
const REPORT_INTERVAL: Duration = Duration::from_secs(2);
/// A gateway that has been silent for this long has no links.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(10);
/// Links per message: about 200 KB.
const LINKS_MAX: usize = 500;
/// Tills per message: about 400 KB.
const TILLS_MAX: usize = 10_000;
/// Most messages that are remembered, of all gateways together: 128,000 links.
const PARTS_MAX: usize = 256;
/// Longer than the two seconds for which the other gateway waits for the node.
const LIVENESS_TIMEOUT: Duration = Duration::from_secs(3);
/// Concurrent requests of other gateways: after an outage, many stores may dial a different gateway at once.
const QUESTIONS_MAX: usize = 1_024;
const LIVES: &[u8] = b"1";
const IS_GONE: &[u8] = b"0";

#[derive(Serialize, Deserialize)]
struct GatewayReport {
    gateway: String,
    part: usize,
    peers: Vec<PeerStatus>,
}

type ReportParts = BTreeMap<(String, usize), (Instant, Vec<PeerStatus>)>;

/// What other gateways reported. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct RemoteLinks(Arc<Mutex<ReportParts>>);

impl RemoteLinks {
    fn keep(&self, told: GatewayReport) {
        let mut parts = self.0.lock().expect("nothing panics while it holds the links");
        let now = Instant::now();
        parts.retain(|_, (heard, _)| now.duration_since(*heard) < FORGOTTEN_AFTER);
        if parts.len() < PARTS_MAX {
            parts.insert((told.gateway, told.part), (now, told.peers));
        }
    }

    pub fn peers(&self) -> Vec<PeerStatus> {
        self.fresh(|_, peers| peers.to_vec()).into_iter().flatten().collect()
    }

    /// Gateways that recently reported a link to `peer`.
    fn holders(&self, peer: &str) -> Vec<String> {
        let has = |peers: &[PeerStatus]| peers.iter().any(|known| known.connected && known.name == peer);
        self.fresh(|gateway, peers| has(peers).then(|| gateway.to_owned())).into_iter().flatten().collect()
    }

    /// `of` applied to each part that is not forgotten yet.
    fn fresh<T>(&self, of: impl Fn(&str, &[PeerStatus]) -> T) -> Vec<T> {
        let parts = self.0.lock().expect("nothing panics while it holds the links");
        let now = Instant::now();
        let fresh = parts.iter().filter(|(_, (heard, _))| now.duration_since(*heard) < FORGOTTEN_AFTER);
        fresh.map(|((gateway, _), (_, peers))| of(gateway, peers)).collect()
    }
}

/// Asks the gateways that have a node whether it still answers.
pub struct GatewayProbe(pub Cluster);

impl link::downlinks::RemoteSessions for GatewayProbe {
    fn is_peer_alive<'a>(&'a self, peer: &'a str) -> BoxFuture<'a, bool> {
        async move {
            for gateway in self.0.links.holders(peer) {
                let subject = Cluster::subject_of(&gateway, "lives");
                let request = Request::new().payload(peer.to_owned().into()).timeout(Some(LIVENESS_TIMEOUT));
                // A gateway that is gone has no listener, and one that is stuck has lost the node.
                let answer = self.0.client.send_request(subject, request).await;
                if answer.is_ok_and(|answer| *answer.payload == *LIVES) {
                    return true;
                }
            }
            false
        }
        .boxed()
    }
}

/// The supervised actor.
#[derive(Clone)]
pub struct LinkSharing {
    pub cluster: Cluster,
    pub own: ActorRef<Status>,
    pub lives: ActorRef<Lives>,
}

/// What an operator sees of it.
#[derive(Clone, Debug, Serialize)]
pub struct LinksState {
    pub elsewhere: usize,
}

impl Actor for LinkSharing {
    type State = LinksState;

    async fn started(&mut self, scope: &Scope<LinkSharing>) -> Result<(), StartError> {
        let cluster = self.cluster.clone();
        let own = self.own.clone();
        scope.spawn(async move {
            loop {
                tokio::time::sleep(REPORT_INTERVAL).await;
                let Ok(status) = own.ask(Status).await else { continue };
                for (part, peers) in parts(&status.peers).enumerate() {
                    let told = GatewayReport { gateway: cluster.id().to_owned(), part, peers: peers.to_vec() };
                    // If it is lost, the next report repeats it.
                    cluster.client.publish(SUBJECT, to_body(&told).into()).await.ok();
                }
            }
        });
        let cluster = self.cluster.clone();
        scope.spawn(async move {
            let hear = |message: Message| match from_body::<GatewayReport>(&message.payload) {
                Ok(told) if told.gateway != cluster.id() => cluster.links.keep(told),
                _ => {}
            };
            cluster.listen(SUBJECT.to_owned(), hear).await;
        });
        let cluster = self.cluster.clone();
        let lives = self.lives.clone();
        scope.spawn(async move {
            let subject = Cluster::subject_of(cluster.id(), "lives");
            let turns = Arc::new(Semaphore::new(QUESTIONS_MAX));
            cluster.serve(subject, turns, |question| Some(answer(lives.clone(), question))).await;
        });
        Ok(())
    }

    fn observe(&self) -> LinksState {
        LinksState { elsewhere: self.cluster.links.peers().len() }
    }
}

/// Split `peers` so that each part fits into one message.
fn parts(peers: &[PeerStatus]) -> impl Iterator<Item = &[PeerStatus]> {
    peers.chunks(LINKS_MAX).flat_map(|some| {
        let mut tills = 0;
        some.split_inclusive(move |peer| {
            tills = tills % TILLS_MAX + peer.presence.as_ref().map_or(0, |presence| presence.tills.len());
            tills >= TILLS_MAX
        })
    })
}

/// Answers another gateway that asks about a node that was recently linked here.
async fn answer(lives: ActorRef<Lives>, question: Message) -> Vec<u8> {
    let peer = String::from_utf8_lossy(&question.payload).into_owned();
    let lives = match lives.ask(Lives(peer)).await {
        Ok(looking) => looking.0.await.unwrap_or(false),
        Err(_) => false,
    };
    if lives { LIVES.to_vec() } else { IS_GONE.to_vec() }
}
