//! Tills' questions to the actors of their store, as they go over the line: in bytes.

use link::apply::{Peer, PeerRole};
use link::requests::{AuthoriseRpc, LinkRequest, ReleaseRpc, RequestHandler, TillOperationsRpc};
use messages::codec::{from_body, to_body};
use messages::v1::accounts::{OperationsTaken, ReleaseHold};
use processing::machine::subordinate::Subordinate;

use super::{Heard, Live};
use crate::sim::desk::store_name;
use crate::sim::shop::{ShopSays, TillSays};
use crate::sim::versions::spoken;

impl Live {
    /// A till's question, to the actor that answers it.
    pub(super) fn asks(&mut self, till: usize, number: u64, says: TillSays) {
        let shop = self.world.tills[till].shop;
        let Some((life, answers, root_client)) = &self.shops[shop].life else { return };
        let boots = self.world.shops[shop].node.boots;
        match &says {
            TillSays::Authorise(_) => self.begun[till] = self.begun[till].max(number),
            // One line to a till: what was said later is not heard before.
            TillSays::Operations(_) if number < self.begun[till] => return,
            TillSays::Operations(_) => self.begun[till] = number,
            _ => {}
        }
        let answers = answers.clone();
        let root_client = root_client.clone();
        let listener = self.listener.clone();
        let id = till as u32 + 1;
        let mixed = self.world.plan.mixed;
        let fault = self.world.store_fault(shop);
        let speaks = move |body| spoken(mixed, till, body);
        let peer = Peer { name: format!("{}/{id}", store_name(shop)), role: PeerRole::Till };
        life.does(async move {
            let tell = |says| listener.hears(Heard::Till(till, boots, says));
            match says {
                TillSays::Authorise(asked) => {
                    if let Some(fault) = fault {
                        let asked = asked.clone();
                        let work = move |store: &mut Subordinate, now| fault(store, &asked, now);
                        root_client.handle.ask(Vec::new(), work).await.ok();
                    }
                    if let Ok(body) = answers.handle(&peer, AuthoriseRpc::ID, speaks(to_body(&*asked))).await {
                        let answer = from_body(&speaks(body)).expect("an answer");
                        tell(ShopSays::Authorised(asked.operation, Box::new(answer)));
                    }
                }
                TillSays::Release(operation) => {
                    if answers.handle(&peer, ReleaseRpc::ID, speaks(to_body(&ReleaseHold { operation }))).await.is_ok()
                    {
                        tell(ShopSays::Released(operation));
                    }
                }
                TillSays::Settled(settled) => {
                    let receipt = settled.receipt.0;
                    if root_client.settle(id, settled.as_ref().clone()).await.is_ok() {
                        tell(ShopSays::Taken(receipt));
                    }
                }
                TillSays::Operations(told) => {
                    if let Ok(body) = answers.handle(&peer, TillOperationsRpc::ID, speaks(to_body(&*told))).await {
                        let taken: OperationsTaken = from_body(&speaks(body)).expect("an answer");
                        told.settled.iter().for_each(|settled| tell(ShopSays::Taken(settled.receipt.0)));
                        tell(ShopSays::Heard(taken.mark));
                    }
                }
            }
        });
    }
}
