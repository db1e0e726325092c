//! Thousands of stores without databases. Each holds a real link, and sends one receipt at a time, as a store does that
//! is not catching up. They ask for no datasets and send no reports about their tills.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use chrono::Utc;
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::receipt::FiscalProof;
use domain::receipt::off::{Deduction, OffBy};
use futures_util::{StreamExt, stream};
use link::apply::PeerRole;
use link::chain::{ChainPosition, START};
use link::document::{DOCUMENTS, NumberedDocument, Origin, ReceivedDocument};
use link::frame::{Agreed, Data, Frame, Hello, Pong};
use link::transport::websocket::WebSocketDial;
use link::transport::{Dial, Duplex};
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use uuid::Uuid;

use super::webhook_sink::ReceiptChecksum;
use super::{LoadPlan, ReceiptFollowers, SAMPLE_INTERVAL, bench_setting};
use crate::{PATIENCE, ledger};

pub(super) const STORE_TOKEN: &str = "the token of a generated store";
/// Each store sells this many of the catalogue's items.
static ITEMS_PER_STORE: LazyLock<u64> = LazyLock::new(|| bench_setting("ITEMS", 200));
const TILLS_PER_STORE: usize = 4;
/// A chain of any size has this many receipts under way. The stores take turns.
const RECEIPTS_IN_FLIGHT: usize = 1_000;
const CONCURRENT_DIALS: usize = 32;
const PROMOTIONS: u64 = 20;
const PROMOTED_LINES: usize = 2;
const DISCOUNT: Money = Money::from_minor(25);

pub(super) fn store_code(index: usize) -> String {
    format!("S{index:05}")
}

/// Lists the numbers of the items that a store sells.
pub(super) fn assortment(index: usize) -> impl Iterator<Item = u64> {
    (0..*ITEMS_PER_STORE).map(move |position| item_at(index, position))
}

fn item_at(store_index: usize, position: u64) -> u64 {
    (store_index as u64 * 37 + position % *ITEMS_PER_STORE) % ledger::ITEMS
}

#[derive(Default)]
pub(super) struct SentTotals {
    pub(super) receipts: ReceiptChecksum,
    pub(super) lines: u64,
    pub(super) sales_minor: u64,
    pub(super) discounts_minor: u64,
}

impl SentTotals {
    fn add(&mut self, receipt: &Receipt) {
        self.receipts.add(receipt.uid.0);
        self.lines += receipt.lines.len() as u64;
        self.sales_minor += receipt.total.minor().unsigned_abs();
        self.discounts_minor += receipt.discount.minor().unsigned_abs();
    }
}

struct ChainTraffic {
    turns: Semaphore,
    sent: RefCell<SentTotals>,
    acknowledged: Cell<u64>,
}

pub(super) struct StoreGenerator {
    traffic: Rc<ChainTraffic>,
    stores: JoinSet<()>,
}

impl StoreGenerator {
    /// Links all stores, spread evenly over `urls`.
    pub(super) async fn connect(plan: LoadPlan, urls: &[String]) -> StoreGenerator {
        let traffic =
            Rc::new(ChainTraffic { turns: Semaphore::new(0), sent: RefCell::default(), acknowledged: Cell::new(0) });
        let dials =
            (0..plan.stores).map(|index| GeneratedStore::connect(index, plan.followers, &urls[index % urls.len()]));
        let mut linked = stream::iter(dials).buffer_unordered(CONCURRENT_DIALS);
        let mut stores = JoinSet::new();
        while let Some(store) = tokio::time::timeout(PATIENCE, linked.next()).await.expect("a store links") {
            stores.spawn_local(store.sell(traffic.clone()));
        }
        StoreGenerator { traffic, stores }
    }

    pub(super) fn start_selling(&self) {
        self.traffic.turns.add_permits(RECEIPTS_IN_FLIGHT);
    }

    /// Returns when no receipt is under way. Each store that waits for its turn still gets it.
    pub(super) async fn pause(&self) {
        self.take_turns_back(RECEIPTS_IN_FLIGHT).await;
    }

    /// Lets each store send one receipt, and returns the time until all are acknowledged.
    pub(super) async fn sell_once(&self) -> Duration {
        let began = Instant::now();
        self.traffic.turns.add_permits(self.stores.len());
        self.take_turns_back(self.stores.len()).await;
        began.elapsed()
    }

    async fn take_turns_back(&self, count: usize) {
        let all_turns = tokio::time::timeout(PATIENCE, self.traffic.turns.acquire_many(count as u32));
        all_turns.await.expect("all receipts are acknowledged").expect("the stores are still linked").forget();
    }

    pub(super) fn tills(&self) -> u64 {
        (self.stores.len() * TILLS_PER_STORE) as u64
    }

    pub(super) async fn until_all_tills_sold(&self) {
        let tills = self.tills();
        let look = async || if self.acknowledged() >= tills { Ok(()) } else { Err(self.acknowledged().to_string()) };
        harness::eventually("a receipt of each till", 5 * PATIENCE, SAMPLE_INTERVAL, look).await;
    }

    pub(super) fn acknowledged(&self) -> u64 {
        self.traffic.acknowledged.get()
    }

    /// Waits for the receipts under way. Panics if a store has lost its link.
    pub(super) async fn finish(self) -> SentTotals {
        self.traffic.turns.close();
        tokio::time::timeout(PATIENCE, self.stores.join_all()).await.expect("all receipts are acknowledged");
        self.traffic.sent.take()
    }
}

struct GeneratedStore {
    index: usize,
    code: StoreId,
    followers: ReceiptFollowers,
    line: Duplex,
    place: ChainPosition,
    tills: [ChainPosition; TILLS_PER_STORE],
}

impl GeneratedStore {
    async fn connect(index: usize, followers: ReceiptFollowers, url: &str) -> GeneratedStore {
        let line = WebSocketDial::new(url).dial().await.expect("a connection; `ulimit -n` must exceed the stores");
        let code = StoreId::new(&store_code(index)).expect("a code");
        let hello = Hello {
            name: code.to_string(),
            role: PeerRole::Store,
            token: STORE_TOKEN.to_owned(),
            incarnation: 1,
            last_sequence: 0,
            last_chain: START,
            software: link::requests::SOFTWARE.to_owned(),
        };
        let mut store =
            GeneratedStore { index, code, followers, line, place: ChainPosition::default(), tills: Default::default() };
        store.send(Frame::Hello(hello));
        assert!(matches!(store.next_answer().await, Frame::Welcome(_)));
        store.send(Frame::Agreed(Agreed { last_sequence: 0 }));
        store
    }

    async fn sell(mut self, traffic: Rc<ChainTraffic>) {
        loop {
            let turn = tokio::select! {
                turn = traffic.turns.acquire() => turn,
                frame = self.next_answer() => panic!("an idle store got {frame:?}"),
            };
            let Ok(_turn) = turn else { return };
            let till_index = self.place.sequence as usize % TILLS_PER_STORE;
            let receipt = self.next_receipt(till_index);
            traffic.sent.borrow_mut().add(&receipt);
            let documents = vec![self.append(till_index, receipt)];
            self.send(Frame::Data(Data { channel: DOCUMENTS, documents }));
            let answer = self.next_answer().await;
            assert!(matches!(&answer, Frame::Ack(ack) if ack.chain == self.place.chain), "{answer:?}");
            traffic.acknowledged.update(|count| count + 1);
        }
    }

    fn send(&self, frame: Frame) {
        self.line.sender.try_send(frame.encode().expect("a frame")).expect("the link has room");
    }

    /// Answers pings meanwhile. Any window has room for one receipt, so new windows are ignored.
    async fn next_answer(&mut self) -> Frame {
        loop {
            let bytes = self.line.receiver.recv().await.expect("the link stays up");
            match Frame::decode(&bytes).expect("a frame") {
                Frame::Ping(ping) => self.send(Frame::Pong(Pong { number: ping.number })),
                Frame::Credit(_) => {}
                Frame::Bye(bye) => panic!("{} was sent away: {}", self.code, bye.sentence),
                answer => return answer,
            }
        }
    }

    fn next_receipt(&self, till_index: usize) -> Receipt {
        let number = self.place.sequence;
        let sequence = self.tills[till_index].sequence + 1;
        let item_of = |line| item_at(self.index, number * 31 + u64::from(line) * 17);
        let mut receipt = ledger::receipt_of_items(self.code.as_str(), sequence, item_of);
        receipt.till = TillId(till_index as u32 + 1);
        receipt.shift = 1;
        receipt.at = Utc::now().fixed_offset();
        receipt.business_day = receipt.at.date_naive();
        let device = format!("{}-{}", self.code, receipt.till);
        receipt.fiscal =
            Some(FiscalProof { device, number: sequence as u32, sign: format!("{number:010}"), url: None });
        if self.followers == ReceiptFollowers::All {
            receipt.promotions = Some(Box::default());
            for line in &mut receipt.lines[..PROMOTED_LINES] {
                let promotion = (item_of(line.line) % PROMOTIONS) as u32 + 1;
                line.unit_price = (line.amount + DISCOUNT).into();
                line.discount = DISCOUNT;
                line.off.push(Deduction { by: OffBy::Promotion(promotion), amount: DISCOUNT });
                receipt.discount += DISCOUNT;
            }
        }
        receipt
    }

    /// Adds a receipt to the chains of its till and of the store.
    fn append(&mut self, till_index: usize, receipt: Receipt) -> NumberedDocument {
        let till = receipt.till;
        let created_ms = receipt.at.timestamp_millis();
        let closed = Document::ReceiptClosed(Box::new(receipt));
        let id = Uuid::now_v7();
        let body = closed.to_body();
        let at_till = self.tills[till_index].next(id, &body);
        self.tills[till_index] = at_till;
        self.place = self.place.next(id, &body);
        let origin = Origin { store: self.code.clone(), till, sequence: at_till.sequence, chain: at_till.chain };
        let document = ReceivedDocument { id, type_id: closed.type_id(), schema: 1, origin, created_ms, body };
        NumberedDocument::new(self.place, document)
    }
}
