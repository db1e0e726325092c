//! The venue of the demonstration: a cinema of three halls and a theatre, with customers at two tills and at a gate.

mod bill;

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::time::Duration;

use anyhow::Context;
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::tender::TenderKind;
use machine::nodes::TillNode;
use messages::v1::till::{COMMAND_DEADLINE, TillCommand, TillReply};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use tickets::admission::GateLight;
use tickets::best::best;
use tickets::office::BoxOfficeHandle;
use tickets::seats::SeatState;
use tickets::ticket::TicketOrder;
use tickets::tree::TicketServer;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::goods;
use super::shopper::DemoPace;
use crate::chain::Chain;
use crate::closing_check::ClosingCheck;

pub use bill::{GATE, halls, items, setup};

pub(super) const FOLDER: &str = "openstore-demo-show";
pub(super) const SIZE: &str = "a cinema of three halls and a theatre, with customers at two tills and a gate";
const FLOAT: Money = Money::from_minor(500_000);
/// Customers buy for one of the next few sessions.
const CHOICE: usize = 4;
/// In each of them, for the visitor.
const LEFT_FREE: usize = 30;
const QUEUE_MAX: usize = 1_000;
/// For the last sales to reach the server.
const CLOSING: Duration = Duration::from_secs(2);

/// The guests in the foyer.
#[derive(Default)]
struct Foyer {
    /// Their tickets' codes.
    queue: VecDeque<String>,
    admitted: usize,
    refused: usize,
}

pub(super) struct Cinema {
    server: TicketServer,
    foyer: Rc<RefCell<Foyer>>,
    busy: Vec<JoinHandle<()>>,
}

/// The lines of the welcome that say where to look.
pub(super) fn pages(door: &str) -> String {
    format!(
        "  The venue        http://{door}/sessions    halls, prices and live sales; the same user
  Usher's phone    http://{door}/gate        the same user, or operator 1 with PIN 1111
  Customers        http://{door}/book"
    )
}

impl Cinema {
    pub(super) async fn open(chain: &mut Chain, store: &StoreId, pace: DemoPace) -> anyhow::Result<Cinema> {
        let server = chain.store(store)?.site.app_state::<TicketServer>().context("no ticket server runs")?.clone();
        let filled = server.venue.run(|venue, now| Ok(bill::fill(venue, now))).await;
        filled.map_err(|refusal| anyhow::anyhow!(refusal.code()))?.map_err(|invalid| anyhow::anyhow!(invalid.key))?;
        let foyer = Rc::<RefCell<Foyer>>::default();
        let mut busy = Vec::new();
        for (store, till) in chain.tills() {
            let node = chain.till(&store, till)?.clone();
            let printer = chain.emulated_devices(&store, till)?.printer;
            let cashier = Cashier { node, random: StdRng::seed_from_u64(till.0.into()), pace };
            let foyer = foyer.clone();
            busy.push(actix::spawn(cashier.work(till, move || {
                let paper = printer.paper();
                printer.tear_off();
                let codes = paper.iter().filter_map(|line| line.strip_prefix("[QR: ")?.strip_suffix(']'));
                let queue = &mut foyer.borrow_mut().queue;
                queue.extend(codes.map(str::to_owned));
                queue.truncate(QUEUE_MAX);
            })));
        }
        chain.ensure_till(store, GATE).await?;
        let gate = chain.till(store, GATE)?.office.clone().context("the gate has no box office")?;
        busy.push(actix::spawn(admit(gate, foyer.clone())));
        Ok(Cinema { server, foyer, busy })
    }

    /// Sends the customers home. Returns what was sold, and whether no seat was sold twice.
    pub(super) async fn close(&self) -> anyhow::Result<ClosingCheck> {
        self.busy.iter().for_each(JoinHandle::abort);
        sleep(CLOSING).await;
        let counted = self.server.venue.run(|venue, _| {
            let live =
                venue.tickets().filter(|sold| sold.refunded_by.is_none() && sold.ticket.place().is_some()).count();
            let seats =
                venue.sessions().filter_map(|(id, ..)| venue.map(id).ok()).map(|map| map.count(SeatState::Sold));
            Ok((live, seats.sum::<usize>()))
        });
        let (live, seats) = counted.await.map_err(|refusal| anyhow::anyhow!(refusal.code()))?;
        let Foyer { admitted, refused, .. } = *self.foyer.borrow();
        let text = format!(
            "\nTickets: {live}, for {seats} seats. The gate admitted {admitted} guests and turned {refused} away.\n"
        );
        Ok(ClosingCheck { text, passed: live == seats })
    }
}

/// Some guests come too early, and every tenth hands the ticket back over the barrier.
async fn admit(gate: BoxOfficeHandle, foyer: Rc<RefCell<Foyer>>) {
    for guest in 0_u64.. {
        sleep(Duration::from_millis(400)).await;
        let Some(code) = foyer.borrow_mut().queue.pop_front() else { continue };
        for _ in 0..=u8::from(guest % 10 == 0) {
            let is_admitted = gate.scan(&code, false).await.light() == GateLight::Green;
            let foyer = &mut *foyer.borrow_mut();
            *if is_admitted { &mut foyer.admitted } else { &mut foyer.refused } += 1;
        }
    }
}

struct Cashier {
    node: TillNode,
    random: StdRng,
    pace: DemoPace,
}

impl Cashier {
    async fn key(&self, command: TillCommand) -> Option<TillReply> {
        self.node.commands.ask_within(COMMAND_DEADLINE, command).await.ok()?.ok()
    }

    async fn pause(&mut self, about_ms: u64) {
        sleep(Duration::from_millis(self.random.random_range(about_ms / 2..about_ms * 3 / 2) / u64::from(self.pace.0)))
            .await;
    }

    /// Sells until the task is dropped.
    async fn work(mut self, till: TillId, hand_out: impl Fn()) {
        let Some(goods::DemoOperator { number: operator, pin, .. }) =
            goods::operators().into_iter().nth(till.0 as usize - 1)
        else {
            return;
        };
        loop {
            // The demonstration keeps its data, so it may find a receipt or a shift of another day.
            self.key(TillCommand::Cancel).await;
            let view = self.node.views.borrow().clone();
            if view.shift_expired {
                self.key(TillCommand::CloseShift { counted: None }).await;
            }
            if view.shift_expired || view.shift.is_none() {
                self.key(TillCommand::OpenShift { operator: operator.clone(), pin: pin.to_owned(), float: FLOAT })
                    .await;
            }
            self.serve().await;
            self.pause(12_000).await;
            hand_out();
        }
    }

    async fn serve(&mut self) -> Option<()> {
        let office = self.node.office.clone()?;
        let view = office.views.borrow().clone();
        let coming = view.programme.coming(office.clock.now()).into_iter().map(|(id, _)| id);
        let coming: Vec<_> = coming.filter(|id| view.free(*id) > LEFT_FREE).take(CHOICE).collect();
        let session = *coming.choose(&mut self.random)?;
        office.watch(Some(session)).await.ok()?;
        let view = office.views.borrow().clone();
        let count = self.random.random_range(1..=4);
        let seats =
            best(view.plan(session)?, count, |seat| view.state(session, seat) == Some(SeatState::Free), |_| true)?
                .seats;
        let order =
            TicketOrder::Seats { session, seats: seats.into_iter().map(|seat| (seat, String::new())).collect() };
        let mut due = self.key(TillCommand::Scan { data: order.code(), quantity: None }).await?.due?;
        self.pause(12_000).await;
        for item in items().sample(&mut self.random, count / 2) {
            due = self.key(TillCommand::Scan { data: item.code.0.clone(), quantity: None }).await?.due?;
        }
        let tender = if self.random.random_ratio(1, 3) { TenderKind::Cash } else { TenderKind::Card };
        self.key(TillCommand::Pay { tender, amount: due, number: None }).await.map(drop)
    }
}
