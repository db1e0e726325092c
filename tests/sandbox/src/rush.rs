//! Fifty tills sell one hall at once.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use domain::ids::TillId;
use domain::money::Money;
use domain::tender::TenderKind;
use futures_util::future::join_all;
use messages::v1::till::TillCommand;
use rand::rngs::StdRng;
use rand::seq::IteratorRandom;
use rand::{RngExt, SeedableRng};
use tickets::programme::SessionId;
use tickets::seats::SeatState;
use tokio::time::{Instant, sleep};

use crate::PATIENCE;
use crate::house::{House, block, seats};
use crate::line::Faults;

pub const TILLS: u32 = 50;
const ROW: u32 = 100;
const PARTY_MAX: usize = 10;

/// Sells the hall out, killing the server `kills` times on the way, and checks every ticket. Returns how long the sale
/// took and how many orders were refused.
pub async fn sell_out(house: &mut House, capacity: u32, faults: Faults, kills: u32, seed: u64) -> (Duration, u32) {
    let hall = house.add_hall(block(&format!("Arena {kills}"), capacity / ROW, ROW)).await;
    let session: SessionId = house.session(hall).await;
    house.line.set(faults, seed);
    let tills: Vec<_> =
        (1..=TILLS).map(|till| house.chain.till(&house.store, TillId(till)).expect("it runs").clone()).collect();
    let sold = Cell::new(0);
    let refused = Cell::new(0);
    let takings = Cell::new(Money::ZERO);
    let began = Instant::now();
    let last_sale = Cell::new(began);
    let selling = join_all(tills.iter().map(async |till| {
        let office = till.office.as_ref().expect("it has an office");
        let mut random = StdRng::seed_from_u64(seed ^ u64::from(office.till.0));
        let key = async |command| till.commands.ask_within(PATIENCE, command).await.expect("the till answers");
        office.watch(Some(session)).await.expect("it watches");
        while sold.get() < capacity {
            assert!(last_sale.get().elapsed() < PATIENCE, "seed {seed}: stuck at {} tickets", sold.get());
            let view = office.views.borrow().clone();
            let letters = view.map.iter().flat_map(|(_, map)| map.0.bytes());
            let free: Vec<u32> =
                (0..).zip(letters).filter(|(_, letter)| *letter == b'f').map(|(seat, _)| seat).collect();
            let party = random.random_range(1..=PARTY_MAX).min(free.len().div_ceil(TILLS as usize));
            let wanted = free.into_iter().sample(&mut random, party);
            let added = match wanted.is_empty() {
                true => None,
                false => key(TillCommand::AddTickets(seats(session, wanted))).await.ok(),
            };
            let Some(amount) = added.and_then(|reply| reply.due) else {
                refused.set(refused.get() + u32::from(party > 0));
                sleep(Duration::from_millis(100)).await;
                continue;
            };
            if key(TillCommand::Pay { tender: TenderKind::Cash, amount, number: None }).await.is_ok() {
                sold.set(sold.get() + party as u32);
                takings.set(takings.get() + amount);
                last_sale.set(Instant::now());
            } else {
                key(TillCommand::Cancel).await.expect("the receipt is cancelled");
            }
        }
        office.watch(None).await.expect("it stops watching");
    }));
    let killing = async {
        for kill in 1..=kills {
            while sold.get() < capacity * kill / (kills + 1) {
                sleep(Duration::from_millis(20)).await;
            }
            house.chain.crash_store(&house.store).await.expect("the server comes back");
            let map = house.map(session).await;
            let states = <SeatState as strum::VariantArray>::VARIANTS.iter().map(|state| map.count(*state));
            assert_eq!(states.sum::<usize>(), capacity as usize, "I-T5");
        }
    };
    tokio::join!(selling, killing);
    let took = last_sale.get() - began;

    house.line.set(Faults::default(), 0);
    house.agree().await;
    assert_eq!((sold.get(), house.count(session, SeatState::Sold).await), (capacity, capacity as usize), "seed {seed}");
    let tickets = house.venue(|venue, _| venue.tickets().cloned().collect::<Vec<_>>()).await;
    let places: BTreeSet<_> = tickets.iter().filter_map(|it| it.ticket.place()).collect();
    assert_eq!(places.len(), tickets.len(), "I-T1");
    assert_eq!(places.iter().filter(|(of, _)| *of == session).count(), capacity as usize);
    let mut numbers = BTreeMap::<TillId, BTreeSet<u64>>::new();
    tickets.iter().for_each(|it| assert!(numbers.entry(it.issue.till).or_default().insert(it.issue.number)));
    assert!(numbers.values().all(|of_till| of_till.last() == Some(&(of_till.len() as u64))), "I-T6");
    let report = house.report("tickets_session").await;
    let row = report.iter().find(|row| row["hall"] == format!("Arena {kills}")).expect("the session is reported");
    assert_eq!((&row["sold"], &row["net"]), (&capacity.into(), &takings.get().to_string().into()));
    assert_eq!(house.incidents().await, [""; 0]);
    for till in 1..=TILLS {
        let own = tickets.iter().filter(|it| it.issue.till == TillId(till) && it.ticket.grant.session == session);
        let printed: BTreeSet<String> = house.printed(till, own.clone().count()).await.into_iter().collect();
        assert_eq!(printed, own.map(|it| it.issue.code.clone()).collect());
    }
    (took, refused.get())
}

pub const BAD_LINE: Faults =
    Faults { delay: Duration::ZERO, doubled_percent: 5, unanswered_percent: 5, missing_field: None, lost_with: None };
