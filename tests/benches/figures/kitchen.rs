//! A restaurant of ten tills and six stations in one process: how long sending an order takes, how many tickets come
//! out, and what a dead printer costs the others.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use domain::ids::TillId;
use emulators::fault::InjectedFault;
use futures_util::future::join_all;
use messages::v1::kitchen::TicketState;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use restaurant::command::OrderCommand;
use runtime::clock::Clock;
use sandbox::cafe::{Cafe, Plan, add, numbered_dishes};
use sandbox::program::{Program, free_port};
use sandbox::until;
use sandbox::visitor::Visitor;
use tokio::time::sleep;

use crate::bare::Bare;
use crate::table::{Table, Times, ms, rate};
use crate::turns::Turn;

const TILLS: u32 = 10;
const DISHES: u32 = 60;
const ORDERS_AN_HOUR: u32 = 350;
/// Of 1,050 orders: enough to fill the page caches of the databases.
const TURNS: u64 = 20;
/// About what a send stores.
const COMMIT_BYTES: usize = 3_000;

/// Serves `orders` of three dishes at each till, one in every `period` at a random moment. Returns the times of the sends.
async fn serve(cafe: &Cafe, orders: u32, period: Duration) -> Times {
    let sends = RefCell::new(Times::default());
    let began = tokio::time::Instant::now();
    join_all((1..=TILLS).map(async |till| {
        let mut random = StdRng::seed_from_u64((till * orders).into());
        for nth in 0..orders {
            tokio::time::sleep_until(began + period * nth + period.mul_f64(random.random())).await;
            let order = cafe.seat(till, "").await;
            let first = random.random_range(0..DISHES);
            for dish in first..first + 3 {
                cafe.run(till, add(order, &(dish % DISHES).to_string(), 1)).await;
            }
            let pressed = Instant::now();
            cafe.run(till, OrderCommand::Send { order }).await;
            sends.borrow_mut().add(pressed.elapsed());
            cafe.pay(till, order).await;
        }
    }))
    .await;
    sends.into_inner()
}

/// Waits for `count` whole tickets, and throws them away.
async fn collect(cafe: &Cafe, count: u32) {
    let whole = || cafe.all_paper().iter().filter(|copy| copy.is_whole).count();
    until("all tickets are printed", async || (whole() == count as usize).then_some(())).await;
    cafe.printers.values().for_each(|(printer, _)| printer.tear_off());
}

/// From the press of Send to the whole ticket at `printer`.
async fn to_paper(cafe: &Cafe, printer: &str, dishes: &[&str]) -> Duration {
    let order = cafe.seat(1, "").await;
    for dish in dishes {
        cafe.run(1, add(order, dish, 1)).await;
    }
    cafe.printer(printer).tear_off();
    let pressed = Instant::now();
    cafe.run(1, OrderCommand::Send { order }).await;
    while !cafe.paper(printer).iter().any(|copy| copy.is_whole) && pressed.elapsed() < crate::PATIENCE {
        sleep(Duration::from_millis(1)).await;
    }
    pressed.elapsed()
}

/// Times a change from its key at one till until all others have it.
async fn measure_other_tills(cafe: &Cafe, table: &mut Table) {
    let order = cafe.seat(1, "1").await;
    let mut times = Times::default();
    for round in 0..300_u64 {
        sleep(Duration::from_millis(round * 37 % 150)).await;
        let guests = 3 + (round % 2) as u8;
        let pressed = Instant::now();
        cafe.run(1, OrderCommand::Guests { order, guests }).await;
        for till in 2..=TILLS {
            let mut views = cafe.desk(till).views.clone();
            let shown =
                views.wait_for(|view| view.floor.orders.get(&order).is_some_and(|order| order.head.guests == guests));
            tokio::time::timeout(crate::PATIENCE, shown).await.expect("the change arrives").expect("the till runs");
        }
        times.add(pressed.elapsed());
    }
    add_delay(table, "a change, at nine other tills", &mut times);
}

fn add_delay(table: &mut Table, what: &str, times: &mut Times) {
    let slowest = ms(times.per_mille(990));
    table.row(what, format!("p99 {slowest:.1} ms"), "limit 100 ms".to_owned(), slowest / 100.0);
}

/// Times a dish from its key to a kitchen screen, and its bump from there to another till. The screen asks as its script does.
async fn measure_kitchen_screen(cafe: &Cafe, table: &mut Table) {
    const SCREEN: &str = "/kitchen/screen";
    let mut outlets = cafe.outlets();
    outlets[0].printer = None;
    cafe.route(outlets).await;
    let cook = Visitor::admin(cafe).await;
    let mut sent = Times::default();
    let mut bumped = Times::default();
    for round in 0..200_u64 {
        let order = cafe.seat(1, "").await;
        cafe.run(1, add(order, "0", 1)).await;
        let revision = cook.page("/kitchen/revision").await;
        sleep(Duration::from_millis(round * 37 % 150)).await;
        let pressed = Instant::now();
        let drawing = async {
            cook.page(&format!("/kitchen/revision?after={revision}")).await;
            cook.submit(SCREEN, &[("name", "s0")]).await
        };
        let ((), cards) = tokio::join!(cafe.run(1, OrderCommand::Send { order }), drawing);
        sent.add(pressed.elapsed());

        let ticket = cafe.order(1, order).checks[0].lines[0].tickets[0];
        assert!(cards.contains(&ticket.to_string()), "the screen lacks the ticket");
        cook.submit(SCREEN, &[("name", "s0"), ("seen", &ticket.to_string())]).await;
        let pressed = Instant::now();
        cook.submit(SCREEN, &[("name", "s0"), ("bump", &ticket.to_string())]).await;
        let mut views = cafe.desk(2).views.clone();
        let shown = views.wait_for(|view| view.kitchen.board.states.get(&ticket) == Some(&TicketState::Ready));
        tokio::time::timeout(crate::PATIENCE, shown).await.expect("the bump arrives").expect("the till runs");
        bumped.add(pressed.elapsed());
        cafe.pay(1, order).await;
    }
    add_delay(table, "a send, at a kitchen screen", &mut sent);
    add_delay(table, "a bump, at another till", &mut bumped);
}

/// The store server runs in a process of its own, so that tills and emulators do not count.
pub(crate) async fn measure_memory(table: &mut Table) {
    let mut cafe = Cafe::open(Plan { clock: Clock::system(), ..Plan::of(0, numbered_dishes(DISHES, 6)) }).await;
    let port = free_port();
    let data = cafe.folder.path().to_owned();
    let hq = cafe.chain.hq().expect("it runs").addr();
    cafe.chain.move_store(&cafe.store, format!("ws://127.0.0.1:{port}/link")).await.expect("it stops");
    let tills: String = (1..=TILLS).map(|till| format!("{till} = \"chain\"\n")).collect();
    let settings = format!(
        "roles = [\"server\"]\nproduct = \"service\"\nstore = \"S1\"\ndata = {data:?}\nlisten = \"127.0.0.1:{port}\"\n\
         [server]\nhq = \"ws://{hq}/link\"\ntoken = \"chain\"\n[server.tills]\n{tills}"
    );
    let file = data.join("store.toml");
    std::fs::write(&file, settings).expect("a file can be written");
    let mut server =
        Program::start("store-node", &["run", "--config", &file.to_string_lossy()], data.join("store.log"));
    server.listens(port).await;
    for till in 1..=TILLS {
        cafe.chain.ensure_till(&cafe.store, TillId(till)).await.expect("the till starts");
        cafe.open_shift(till).await;
        cafe.sees(till, "the menu", |view| view.is_online && view.menu.dishes.len() == DISHES as usize).await;
    }
    let mut memory = Vec::new();
    for _ in 0..TURNS {
        serve(&cafe, 105, Duration::ZERO).await;
        collect(&cafe, 3 * 1_050).await;
        memory.push(server.memory_mib());
    }
    let half = memory[memory.len() / 2 - 1];
    let last = memory[memory.len() - 1];
    table.row(
        "server after 21,000 orders",
        format!("{last} MiB"),
        format!("after half of them, {half} MiB"),
        last as f64 / half as f64,
    );
    table.note(format!("after each 1,050 orders: {memory:?} MiB"));
    server.kill();
    cafe.close().await;
}

pub(crate) async fn measure(table: &mut Table) {
    let cafe = Cafe::open(Plan { clock: Clock::system(), ..Plan::of(TILLS, numbered_dishes(DISHES, 6)) }).await;
    let bare = Bare::open(&cafe.folder.path().join("bare.sqlite")).await;
    let period = Duration::from_secs(3_600) / ORDERS_AN_HOUR;
    for (times, orders) in [(1, 20), (10, 50)] {
        // Two builds draw the same moments, so without turns each send would compete with its twin.
        let _turn = Turn::take();
        let mut commits = Times::default();
        let count = TILLS * orders;
        let beside = async {
            for _ in 0..count {
                sleep(period / times / TILLS).await;
                commits.add(bare.commits(1, COMMIT_BYTES).await);
            }
        };
        let (mut sends, ()) = tokio::join!(serve(&cafe, orders, period / times), beside);
        collect(&cafe, 3 * count).await;
        let [send, commit] = [&mut sends, &mut commits].map(|times| ms(times.per_mille(990)));
        let what = format!("send, {} orders/h a till", ORDERS_AN_HOUR * times);
        table.row(&what, format!("p99 {send:.1} ms"), format!("bare commit, p99 {commit:.1} ms"), send / commit);
        table.note(format!("{count} sends: {}; commits: {}", sends.spread(), commits.spread()));
    }

    let _turn = Turn::take();
    // Without a pause. Each turn is three hours of a fast-food restaurant.
    let began = Instant::now();
    for _ in 0..2 {
        serve(&cafe, 105, Duration::ZERO).await;
        collect(&cafe, 3 * 1_050).await;
    }
    let hourly = rate(2 * 3 * 1_050, began.elapsed()) * 3_600.0;
    table.row(
        "tickets, with their receipts",
        format!("{hourly:.0} an hour"),
        "a busy kitchen, 2000".to_owned(),
        hourly / 2_000.0,
    );

    measure_other_tills(&cafe, table).await;
    measure_kitchen_screen(&cafe, table).await;

    let mut outlets = cafe.outlets();
    outlets[0].backup = Some("s5".to_owned());
    cafe.route(outlets).await;
    let mut times = [Times::default(), Times::default()];
    for (fault, times) in [InjectedFault::None, InjectedFault::Offline].into_iter().zip(&mut times) {
        cafe.printer("s0").set_fault(fault);
        for _ in 0..20 {
            times.add(to_paper(&cafe, "s1", &["0", "1"]).await);
            sleep(Duration::from_millis(100)).await;
        }
    }
    let [well, dead] = times.each_mut().map(|times| ms(times.median()));
    table.row(
        "send to paper, a printer dead",
        format!("{dead:.1} ms"),
        format!("with all printers well, {well:.1} ms"),
        dead / well,
    );
    let is_well = |view: &restaurant::view::RestaurantView| view.kitchen.board.troubles.is_empty();
    cafe.sees(1, "the alarm", |view| !is_well(view)).await;
    cafe.printer("s0").set_fault(InjectedFault::None);
    cafe.sees(1, "its end", is_well).await;
    sleep(Duration::from_secs(2)).await;
    cafe.printer("s0").set_fault(InjectedFault::Offline);
    let died = Instant::now();
    let alarm = async {
        cafe.sees(1, "the alarm", |view| !is_well(view)).await;
        died.elapsed()
    };
    let (backup, alarm) = tokio::join!(to_paper(&cafe, "s5", &["0"]), alarm);
    table.note(format!(
        "a printer falls silent: alarm at the till after {alarm:.1?}, its backup prints after {backup:.1?}"
    ));
    bare.close().await;
    cafe.close().await;
}
