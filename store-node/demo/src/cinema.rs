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
use emulators::escpos::PrinterHandle;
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
use super::shopper::{DemoPace, Footfall};
use crate::chain::Chain;
use crate::closing_check::ClosingCheck;
use crate::market::Market;

pub use bill::{GATE, halls, items, past_tickets, setup};

pub(super) const FOLDER: &str = "openstore-demo-show";
pub(super) const SIZE: &str = "a cinema of three halls and a theatre, with customers at two tills and a gate";
const FLOAT: Money = Money::from_minor(500_000);
/// Customers buy for one of the next few sessions.
const SESSIONS_OFFERED: usize = 4;
/// This many seats of each session stay free for the visitor.
const LEFT_FREE: usize = 30;
const QUEUE_MAX: usize = 1_000;
/// The last sales reach the server within this time.
const CLOSING_DELAY: Duration = Duration::from_secs(2);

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
    tasks: Vec<JoinHandle<()>>,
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
    pub(super) async fn open(
        chain: &mut Chain,
        store: &StoreId,
        pace: DemoPace,
        footfall: Footfall,
        market: Market,
    ) -> anyhow::Result<Cinema> {
        let server = chain.store(store)?.site.app_state::<TicketServer>().context("no ticket server runs")?.clone();
        let filled = server.venue.run(move |venue, now| Ok(bill::fill(venue, now, market))).await;
        let filled = filled.map_err(|refusal| anyhow::anyhow!(refusal.code()))?;
        filled.map_err(|invalid| anyhow::anyhow!(invalid.key))?;

        let foyer = Rc::<RefCell<Foyer>>::default();
        let mut tasks = Vec::new();
        for (store, till) in chain.tills() {
            let node = chain.till(&store, till)?.clone();
            let printer = chain.emulated_devices(&store, till)?.printer;
            let random = StdRng::seed_from_u64(till.0.into());
            let cashier = Cashier { node, printer, foyer: foyer.clone(), random, pace, market };
            tasks.push(actix::spawn(cashier.work(till, footfall)));
        }

        chain.ensure_till(store, GATE).await?;
        let gate = chain.till(store, GATE)?.office.clone().context("the gate has no box office")?;
        tasks.push(actix::spawn(admit(gate, foyer.clone())));
        Ok(Cinema { server, foyer, tasks })
    }

    /// Sends the customers home. Returns what was sold, and whether no seat was sold twice.
    pub(super) async fn close(&self) -> anyhow::Result<ClosingCheck> {
        self.tasks.iter().for_each(JoinHandle::abort);
        sleep(CLOSING_DELAY).await;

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
    for guest in 0..u64::MAX {
        sleep(Duration::from_millis(400)).await;
        let Some(code) = foyer.borrow_mut().queue.pop_front() else { continue };
        let scans = if guest % 10 == 0 { 2 } else { 1 };
        for _ in 0..scans {
            let is_admitted = gate.scan(&code, false).await.light() == GateLight::Green;
            if is_admitted {
                foyer.borrow_mut().admitted += 1;
            } else {
                foyer.borrow_mut().refused += 1;
            }
        }
    }
}

struct Cashier {
    node: TillNode,
    printer: PrinterHandle,
    foyer: Rc<RefCell<Foyer>>,
    random: StdRng,
    pace: DemoPace,
    market: Market,
}

impl Cashier {
    async fn ask_till(&self, command: TillCommand) -> Option<TillReply> {
        self.node.commands.ask_within(COMMAND_DEADLINE, command).await.ok()?.ok()
    }

    async fn pause(&mut self, about_ms: u64) {
        let ms = self.random.random_range(about_ms / 2..about_ms * 3 / 2) / u64::from(self.pace.0);
        sleep(Duration::from_millis(ms)).await;
    }

    /// Sells until the task is dropped.
    async fn work(mut self, till: TillId, footfall: Footfall) {
        let Some(goods::DemoOperator { number: operator, pin, .. }) = goods::operator_of(self.market, till.0.into())
        else {
            return;
        };
        let float = self.market.money(FLOAT);
        for served in 0..u64::MAX {
            // The demonstration keeps its data, so it may find a receipt or a shift of another day.
            self.ask_till(TillCommand::Cancel).await;
            let view = self.node.views.borrow().clone();
            if view.shift_overdue {
                self.ask_till(TillCommand::CloseShift { counted: None }).await;
            }
            if view.shift_overdue || view.shift.is_none() {
                self.ask_till(TillCommand::OpenShift { operator: operator.clone(), pin: pin.clone(), float }).await;
            }
            self.serve().await;
            self.pause(6_000).await;
            self.hand_out_tickets();
            self.pause(footfall.pause_ms(6_000, served)).await;
        }
    }

    /// The guests take the printed tickets and queue at the gate.
    fn hand_out_tickets(&self) {
        let paper = self.printer.paper();
        self.printer.tear_off();
        let codes = paper.iter().filter_map(|line| line.strip_prefix("[QR: ")?.strip_suffix(']'));
        let queue = &mut self.foyer.borrow_mut().queue;
        queue.extend(codes.map(str::to_owned));
        queue.truncate(QUEUE_MAX);
    }

    async fn serve(&mut self) -> Option<()> {
        let office = self.node.office.clone()?;
        let view = office.views.borrow().clone();
        let coming = view.programme.sessions_on_sale(office.clock.now()).into_iter().map(|(id, _)| id);
        let coming: Vec<_> = coming.filter(|id| view.free(*id) > LEFT_FREE).take(SESSIONS_OFFERED).collect();
        let session = *coming.choose(&mut self.random)?;
        office.watch(Some(session)).await.ok()?;

        let view = office.views.borrow().clone();
        let count = self.random.random_range(1..=4);
        let is_free = |seat| view.state(session, seat) == Some(SeatState::Free);
        let seats = best(view.plan(session)?, count, is_free, |_| true)?.seats;
        let order =
            TicketOrder::Seats { session, seats: seats.into_iter().map(|seat| (seat, String::new())).collect() };

        let mut due = self.ask_till(TillCommand::AddTickets(order)).await?.due?;
        self.pause(12_000).await;
        for item in items(self.market).sample(&mut self.random, count / 2) {
            due = self.ask_till(TillCommand::Scan { data: item.code.0.clone(), quantity: None }).await?.due?;
        }
        let tender = if self.random.random_ratio(1, 3) { TenderKind::Cash } else { TenderKind::Card };
        self.ask_till(TillCommand::Pay { tender, amount: due, number: None }).await.map(drop)
    }
}
