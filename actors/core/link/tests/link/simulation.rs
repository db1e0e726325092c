//! The rules of a session under everything a wire and two machines can do, step by step from a seed: every document is
//! applied exactly once and in order, and when the faults end all of them are.

use std::collections::VecDeque;

use domain::ids::{StoreId, TillId};
use link::chain::ChainPosition;
use link::document::{NumberedDocument, Origin, ReceivedDocument};
use link::session::document_receiver::{CommitSpeed, DocumentReceiver, ReceiverReply};
use link::session::document_sender::DocumentSender;
use link::session::meeting::{HandshakeVerdict, OwnHistory};
use link::session::{LinkIncident, SendWindow};
use proptest::prelude::*;
use tokio::time::Instant;
use uuid::Uuid;

const WINDOW: SendWindow = SendWindow { documents: 7, bytes: 10_000 };

#[derive(Clone, Debug)]
enum Up {
    Data(Vec<NumberedDocument>),
}

#[derive(Clone, Debug)]
enum Down {
    Ack(ChainPosition),
    Nack(u64),
    Credit(SendWindow),
}

/// What survives a crash on each side, and what does not.
struct World {
    /// The sender's database.
    outbox: Vec<NumberedDocument>,
    noted: ChainPosition,
    /// The receiver's database.
    applied: Vec<u64>,
    cursor: ChainPosition,
    session: Option<(DocumentSender, DocumentReceiver)>,
    up: VecDeque<Up>,
    down: VecDeque<Down>,
}

#[derive(Clone, Debug)]
enum Step {
    Append,
    Send,
    DeliverUp,
    DeliverDown,
    Commit,
    FailCommit,
    NoteAck,
    LoseUp,
    LoseDown,
    DoubleUp,
    DoubleDown,
    SwapUp,
    Reconnect,
    Crash,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => Just(Step::Append),
        8 => Just(Step::Send),
        8 => Just(Step::DeliverUp),
        8 => Just(Step::DeliverDown),
        6 => Just(Step::Commit),
        1 => Just(Step::FailCommit),
        3 => Just(Step::NoteAck),
        1 => Just(Step::LoseUp),
        1 => Just(Step::LoseDown),
        1 => Just(Step::DoubleUp),
        1 => Just(Step::DoubleDown),
        1 => Just(Step::SwapUp),
        1 => Just(Step::Reconnect),
        1 => Just(Step::Crash),
    ]
}

impl World {
    fn new() -> World {
        World {
            outbox: Vec::new(),
            noted: ChainPosition::default(),
            applied: Vec::new(),
            cursor: ChainPosition::default(),
            session: None,
            up: VecDeque::new(),
            down: VecDeque::new(),
        }
    }

    fn last(&self) -> ChainPosition {
        self.outbox.last().map_or(ChainPosition::default(), |numbered| numbered.place)
    }

    fn at(&self, sequence: u64) -> ChainPosition {
        if sequence == 0 { ChainPosition::default() } else { self.outbox[sequence as usize - 1].place }
    }

    fn append(&mut self) {
        let sequence = self.outbox.len() as u64 + 1;
        let id = Uuid::from_u128(u128::from(sequence));
        let body = vec![7; (sequence % 50) as usize];
        let place = self.last().next(id, &body);
        let origin = Origin { store: StoreId::new("S1").unwrap(), till: TillId(1), sequence, chain: place.chain };
        let document = ReceivedDocument { id, type_id: 1, schema: 1, origin, created_ms: 0, body };
        self.outbox.push(NumberedDocument::new(place, document));
    }

    fn connect(&mut self) -> Result<(), LinkIncident> {
        self.up.clear();
        self.down.clear();
        let here = Some(self.at(self.cursor.sequence).chain);
        let own = OwnHistory { last: self.last(), acked: self.noted, compared: true };
        assert_eq!(own.compare_with("store", self.cursor, here)?, HandshakeVerdict::Proceed);
        let receiving = DocumentReceiver::resume("till", self.cursor, WINDOW);
        let sending = DocumentSender::resume("store", self.cursor, WINDOW);
        self.session = Some((sending, receiving));
        Ok(())
    }

    fn go(&mut self, step: &Step) -> Result<(), LinkIncident> {
        match step {
            Step::Append => self.append(),
            Step::Reconnect => self.connect()?,
            // The connection breaks; what each side had only in memory is gone.
            Step::Crash => self.session = None,
            Step::LoseUp => drop(self.up.pop_front()),
            Step::LoseDown => drop(self.down.pop_front()),
            Step::DoubleUp => self.up.extend(self.up.front().cloned()),
            Step::DoubleDown => {
                if let Some(front) = self.down.front().cloned() {
                    self.down.push_front(front);
                }
            }
            Step::SwapUp if self.up.len() > 1 => self.up.swap(0, 1),
            Step::SwapUp => {}
            Step::Send | Step::DeliverUp | Step::DeliverDown | Step::Commit | Step::FailCommit | Step::NoteAck => {
                self.in_session(step)?;
            }
        }
        Ok(())
    }

    fn in_session(&mut self, step: &Step) -> Result<(), LinkIncident> {
        let Some((sending, receiving)) = &mut self.session else { return self.connect() };
        match step {
            Step::Send => {
                let Some(room) = sending.room() else { return Ok(()) };
                let from = room.after as usize;
                let documents: Vec<NumberedDocument> =
                    self.outbox.iter().skip(from).take(room.documents.min(3)).cloned().collect();
                if !documents.is_empty() {
                    let sizes = documents.iter().map(|numbered| (numbered.place, numbered.document.body.len()));
                    sending.on_sent(sizes, Instant::now());
                    self.up.push_back(Up::Data(documents));
                }
                assert!(sending.in_flight() <= WINDOW.documents as usize);
            }
            Step::DeliverUp => {
                let Some(Up::Data(documents)) = self.up.pop_front() else { return Ok(()) };
                match receiving.accept(documents)? {
                    ReceiverReply::Nothing => {}
                    ReceiverReply::RepeatAck(place) => self.down.push_back(Down::Ack(place)),
                    ReceiverReply::Missing { expected } => self.down.push_back(Down::Nack(expected)),
                }
            }
            Step::DeliverDown => match self.down.pop_front() {
                Some(Down::Ack(place)) => drop(sending.on_ack(place, Instant::now())?),
                Some(Down::Nack(expected)) => sending.on_nack(expected)?,
                Some(Down::Credit(window)) => sending.on_credit(window),
                None => {}
            },
            Step::Commit | Step::FailCommit => {
                let Some(batch) = receiving.next_batch() else { return Ok(()) };
                if matches!(step, Step::FailCommit) {
                    self.session = None;
                    return Ok(());
                }
                let last = batch[batch.len() - 1].place;
                self.applied.extend(batch.iter().map(|numbered| numbered.document.origin.sequence));
                self.cursor = last;
                receiving.on_committed(last);
                self.down.push_back(Down::Ack(last));
                let speed = if last.sequence % 5 == 0 { CommitSpeed::Slow } else { CommitSpeed::Normal };
                self.down.extend(receiving.adjust_window(speed).map(Down::Credit));
            }
            Step::NoteAck => self.noted = sending.acked(),
            _ => {}
        }
        Ok(())
    }

    /// No more faults: everything must arrive.
    fn finish(&mut self) -> Result<(), LinkIncident> {
        self.connect()?;
        for _ in 0..self.outbox.len() * 4 + 4 {
            for step in [Step::Send, Step::DeliverUp, Step::Commit, Step::DeliverDown, Step::DeliverDown, Step::NoteAck]
            {
                self.in_session(&step)?;
            }
        }
        Ok(())
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow"]
    fn every_document_is_applied_once_and_in_order(steps in prop::collection::vec(step(), 1..300)) {
        let mut world = World::new();
        for step in &steps {
            if let Err(incident) = world.go(step) {
                prop_assert!(false, "{incident} at {step:?}");
            }
            let expected: Vec<u64> = (1..=world.applied.len() as u64).collect();
            prop_assert_eq!(&world.applied, &expected);
        }
        if let Err(incident) = world.finish() {
            prop_assert!(false, "{incident} at the end");
        }
        prop_assert_eq!(world.applied.len(), world.outbox.len());
        prop_assert_eq!(world.noted, world.last());
    }
}

#[test]
fn a_fork_is_seen_at_once() {
    let mut world = World::new();
    (0..5).for_each(|_| world.append());
    world.connect().unwrap();
    let Some((_, receiving)) = &mut world.session else { panic!("connected") };
    let mut documents = world.outbox.clone();
    documents[3].document.body.push(1);
    let incident = receiving.accept(documents).unwrap_err();
    assert!(matches!(incident, LinkIncident::Fork { sequence: 4, .. }), "{incident}");
}

#[test]
fn more_than_the_window_is_refused() {
    let mut world = World::new();
    (0..8).for_each(|_| world.append());
    world.connect().unwrap();
    let Some((_, receiving)) = &mut world.session else { panic!("connected") };
    let incident = receiving.accept(world.outbox.clone()).unwrap_err();
    assert_eq!(incident.name(), "protocol");
}
