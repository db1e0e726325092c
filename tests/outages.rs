//! Realistic outages: three days without a server, a busy database, and a till and everything above it dying while it sells.

use std::cell::Cell;
use std::time::{Duration, Instant};

use chrono::{DateTime, FixedOffset};
use db::database::begin_deferred;
use db::scratch;
use demo::chain::{Chain, ChainOptions};
use domain::ids::{ItemCode, StoreId, TillId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use futures_util::future::join_all;
use harness::effort;
use messages::v1::receipt::ReceiptTender;
use messages::v1::till::{TillCommand, TillReply, WholeLine, WholeReceipt};
use messages::v1::view::TillMode;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::supervisor::SupervisorOrder;
use rust_decimal::Decimal;
use sandbox::{eventually, heads, in_system, numbered_without_a_gap, sales};
use till::SagaStep;

/// The longest that anything may take on a busy machine.
const PATIENCE: Duration = Duration::from_secs(60);
/// Total of each receipt, in kopecks.
const PRICE: i64 = 8_990;

fn store() -> StoreId {
    StoreId::new("S1").expect("a code")
}

/// The morning of a day.
fn morning(day: u32) -> DateTime<FixedOffset> {
    format!("2026-06-{day:02}T09:00:00+03:00").parse().expect("a time")
}

fn receipt() -> TillCommand {
    let line = WholeLine {
        code: ItemCode("MILK".to_owned()),
        name: Some("Milk".to_owned()),
        quantity: Quantity::ONE,
        price: Some(Money::from_minor(PRICE)),
        vat: Some(VatRate::percent(10)),
    };
    let tenders = vec![ReceiptTender::new(TenderKind::Cash, Money::from_minor(PRICE))];
    TillCommand::Whole(WholeReceipt {
        kind: ReceiptKind::Sale,
        lines: vec![line],
        tenders,
        of: None,
        operator: None,
        customer: None,
    })
}

fn open_shift() -> TillCommand {
    let operator = domain::ids::OperatorNumber("7".to_owned());
    TillCommand::OpenShift { operator, pin: String::new(), float: Money::ZERO }
}

fn close_shift(receipts: u64) -> TillCommand {
    let cash = PRICE * i64::try_from(receipts).expect("a count");
    TillCommand::CloseShift { counted: Some(Money::from_minor(cash).into()) }
}

async fn give(till: &ActorRef<TillCommand>, command: TillCommand) -> TillReply {
    till.ask_within(PATIENCE, command).await.expect("the till answers").expect("the till does it")
}

async fn chain(folder: &tempfile::TempDir, tills: &[TillId]) -> Chain {
    let options = ChainOptions::new(folder.path().to_owned(), Clock::by_hand(morning(1)));
    let mut chain = Chain::start(options).await.expect("a chain");
    for till in tills {
        chain.ensure_till(&store(), *till).await.expect("a till");
    }
    chain
}

/// The head office's report has this many receipts, each of [`PRICE`], and till, store and head office agree.
async fn agree(chain: &mut Chain, receipts: u64) {
    chain.settle(PATIENCE).await.expect("all of it arrives");
    assert_eq!(numbered_without_a_gap(chain).await, receipts);
    let totals = sales(chain, "store").await["S1"];
    let sum = Decimal::new(PRICE, 2) * Decimal::from(receipts);
    assert_eq!((totals.count, totals.sales, totals.returns), (receipts, sum, Decimal::ZERO));
}

/// Sell until told to stop. Returns how long each receipt took.
async fn sells(till: &ActorRef<TillCommand>, at_least: usize, stop: &Cell<bool>) -> Vec<Duration> {
    let mut times = Vec::new();
    while times.len() < at_least || !stop.get() {
        let begun = Instant::now();
        give(till, receipt()).await;
        times.push(begun.elapsed());
    }
    times
}

fn spread(times: &mut [Duration]) -> (Duration, Duration) {
    times.sort_unstable();
    let at = |per_cent: usize| times[(times.len() * per_cent / 100).min(times.len() - 1)];
    (at(50), at(99))
}

#[test]
#[ignore = "slow"]
fn three_days_without_a_server_are_delivered_in_order_while_the_tills_sell() {
    const DAYS: u32 = 3;
    /// Receipts for measuring the speed without a backlog.
    const BEFORE: usize = 30;
    let numbers = Vec::from_iter((1..=effort::share(1, 3)).map(TillId));
    // Even the shorter backlog of a till is more than a batch of 500 documents.
    let daily_receipts: u64 = effort::share(170, 400);
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let mut chain = chain(&folder, &numbers).await;
        let mut tills = Vec::new();
        for &till in &numbers {
            chain.set_till_link(&store(), till, false).await.expect("the line is cut");
            tills.push(chain.commands(&store(), till).expect("a till"));
        }
        for day in 1..=DAYS {
            chain.set_time(None, morning(day));
            let works = async |till: &ActorRef<TillCommand>| {
                give(till, open_shift()).await;
                for _ in 0..daily_receipts {
                    give(till, receipt()).await;
                }
                give(till, close_shift(daily_receipts)).await;
            };
            join_all(tills.iter().map(works)).await;
        }
        chain.set_time(None, morning(DAYS + 1));
        join_all(tills.iter().map(|till| give(till, open_shift()))).await;
        let stop = Cell::new(true);
        let alone = join_all(tills.iter().map(|till| sells(till, BEFORE, &stop))).await;

        let mut waiting = Vec::new();
        for &till in &numbers {
            let (sequence, _) = heads(&chain, &store(), till).await[0].expect("documents");
            assert!(sequence >= u64::from(DAYS) * (daily_receipts + 2));
            waiting.push((till, sequence));
        }
        stop.set(false);
        let begun = Instant::now();
        for &till in &numbers {
            chain.set_till_link(&store(), till, true).await.expect("the line is mended");
        }
        // Place 1 is the store, place 2 the head office: whether it has everything that waited.
        let have = async |place: usize| {
            for (till, waited) in &waiting {
                // A busy store narrows its window on purpose, so only a delivery that stands still is a failure here.
                let mut arrived = 0;
                while arrived < *waited {
                    let more = async || {
                        let (sequence, _) = heads(&chain, &store(), *till).await[place]?;
                        (sequence > arrived).then_some(sequence)
                    };
                    arrived = eventually("more of what waited", PATIENCE, more).await;
                }
            }
            begun.elapsed()
        };
        let delivered = async {
            let delivered = (have(1).await, have(2).await);
            stop.set(true);
            delivered
        };
        let (during, (at_store, at_hq)) =
            tokio::join!(join_all(tills.iter().map(|till| sells(till, 1, &stop))), delivered);
        let backlog = numbers.len() as u64 * u64::from(DAYS) * daily_receipts;
        let sold_meanwhile: u64 = during.iter().map(|times| times.len() as u64).sum();
        let receipts = backlog + alone.iter().chain(&during).map(|times| times.len() as u64).sum::<u64>();
        let [alone, during] = [alone, during].map(|times| spread(&mut times.concat()));
        println!(
            "{} documents: at the store in {at_store:?}, at the head office in {at_hq:?}; \
             a receipt takes {alone:?} alone and {during:?} meanwhile (half, 99 %), when {sold_meanwhile} were sold",
            waiting.iter().map(|(_, sequence)| sequence).sum::<u64>()
        );
        // Sales continue meanwhile, and the backlog still arrives about as fast as tills sell under the same load.
        assert!(sold_meanwhile < 2 * backlog, "{sold_meanwhile} were sold while {backlog} were delivered");
        assert!(during.1 < Duration::from_secs(2), "{during:?}");
        agree(&mut chain, receipts).await;
        chain.stop().await;
    });
}

/// What dies next.
#[derive(Clone, Copy, Debug)]
enum Death {
    Hq,
    Store,
    /// The whole node of till 1, at a step of a receipt.
    TillAt(SagaStep),
    /// Only the actor of till 2.
    TillActor,
}

/// Most deaths of one actor: few enough that its supervisor does not restart the whole group.
const ACTOR_DEATHS_MAX: u64 = 4;

fn death(random: &mut StdRng, actor_deaths: u64) -> Option<Death> {
    const STEPS: [SagaStep; 5] =
        [SagaStep::Paid, SagaStep::Fiscalising, SagaStep::Registered, SagaStep::Fiscalised, SagaStep::Closed];
    match random.random_range(0..40) {
        0..=2 => Some(Death::Hq),
        3..=6 => Some(Death::Store),
        7..=9 => Some(Death::TillAt(STEPS[random.random_range(0..STEPS.len())])),
        10..=12 if actor_deaths < ACTOR_DEATHS_MAX => Some(Death::TillActor),
        _ => None,
    }
}

#[test]
#[ignore = "slow"]
fn everything_dies_at_random_and_no_receipt_is_lost_doubled_or_reordered() {
    const TILLS: [TillId; 2] = [TillId(1), TillId(2)];
    let seed = effort::setting("OPENSTORE_CHAOS_SEED").unwrap_or_else(effort::first_seed);
    let mut random = StdRng::seed_from_u64(seed);
    println!("seed {seed}");
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let mut chain = chain(&folder, &TILLS).await;
        for till in TILLS {
            give(&chain.commands(&store(), till).expect("a till"), open_shift()).await;
        }
        let mut actor_deaths = 0;
        let mut receipts: u64 = 0;
        while receipts < effort::share(70, 150) || actor_deaths == 0 {
            let till = TILLS[random.random_range(0..TILLS.len())];
            match death(&mut random, actor_deaths) {
                Some(Death::Hq) => chain.crash_hq().await.expect("the head office is back"),
                Some(Death::Store) => chain.crash_store(&store()).await.expect("the store is back"),
                Some(Death::TillAt(step)) => chain.crash_till_at(&store(), TILLS[0], step.name()).expect("a step"),
                Some(Death::TillActor) => {
                    actor_deaths += 1;
                    let node = &chain.till(&store(), TILLS[1]).expect("a till").node;
                    node.order("sales/till", SupervisorOrder::PanicInHandler).await.expect("it is in the tree");
                    let till = node.counted().into_iter().find(|child| child.path == "sales/till").expect("the till");
                    let fell = async || (till.stats.panics() == actor_deaths).then_some(());
                    eventually("the actor falls", PATIENCE, fell).await;
                }
                None => {}
            }
            sale(&mut chain, till).await;
            assert!(chain.next_sequence(&store(), till).await.is_ok(), "receipt {receipts}");
            receipts += 1;
        }
        agree(&mut chain, receipts).await;
        let documents = TILLS.map(|till| chain.emulator(&store(), till).expect("a device").documents().len() as u64);
        assert_eq!(documents.iter().sum::<u64>(), receipts + TILLS.len() as u64, "one of each receipt and shift");
        let tree = chain.till(&store(), TILLS[1]).expect("a till").node.inspect().await.expect("the tree");
        let actor = tree.children.iter().find(|child| child.path == "sales/till").expect("the till");
        assert!(actor_deaths > 0);
        assert_eq!((actor.restarts, actor.panics), (actor_deaths, actor_deaths), "as its supervisor shows");
        chain.stop().await;
    });
}

/// One receipt, whatever the till goes through meanwhile.
async fn sale(chain: &mut Chain, till: TillId) {
    let number = ready(chain, till).await;
    loop {
        let done = chain.ask(&store(), till, PATIENCE, receipt()).await;
        if matches!(done, Ok(Ok(_))) {
            return;
        }
        if chain.is_dead(&store(), till) {
            chain.revive_till(&store(), till).await.expect("the till is back");
        }
        // The till itself finishes what it had begun.
        if ready(chain, till).await > number {
            return;
        }
    }
}

/// Wait until a till may begin a receipt. Returns the receipt's number.
async fn ready(chain: &Chain, till: TillId) -> u64 {
    let sells = async || {
        let view = chain.view(&store(), till).await.ok()?;
        (view.mode == TillMode::Selling && view.lines.is_empty()).then_some(view.sequence)
    };
    eventually("the till may begin a receipt", PATIENCE, sells).await
}

#[test]
#[ignore = "needs the address of a PostgreSQL server in OPENSTORE_TEST_POSTGRES"]
fn receipts_arrive_while_slow_pages_hold_all_their_connections() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let mut options = ChainOptions::new(folder.path().to_owned(), Clock::by_hand(morning(1)));
        let address = scratch::address(folder.path(), "hq").await.expect("a server");
        options.databases.insert("hq".to_owned(), address);
        let mut chain = Chain::start(options).await.expect("a chain");
        chain.ensure_till(&store(), TillId(1)).await.expect("a till");
        let till = chain.commands(&store(), TillId(1)).expect("a till");
        give(&till, open_shift()).await;
        give(&till, receipt()).await;
        agree(&mut chain, 1).await;

        let pool = chain.hq().expect("it runs").database().reader.clone();
        let mut slow_pages = Vec::new();
        for _ in 0..pool.get_postgres_connection_pool().options().get_max_connections() {
            slow_pages.push(begin_deferred(&pool).await.expect("a connection"));
        }
        give(&till, receipt()).await;
        eventually("the second receipt is stored", PATIENCE, async || {
            let counts = scratch::rows::<i64>(&slow_pages[0], "SELECT COUNT(*) FROM receipt", []).await;
            (counts.expect("a count") == [2]).then_some(())
        })
        .await;

        drop(slow_pages);
        agree(&mut chain, 2).await;
        chain.stop().await;
    });
}
