//! Real head office processes under the load of a whole chain, for the benches `sustained`, `scaling` and `history`.

mod generator;
mod head_office;
pub(crate) mod moving_in;
pub(crate) mod usage;
mod webhook_sink;

use std::str::FromStr;
use std::time::{Duration, Instant};

use crate::PATIENCE;
use crate::table::{ms, rate};
use crate::turns::Turn;
use generator::{SentTotals, StoreGenerator};
use head_office::LoadedOffice;
use usage::ResourceUsage;
use webhook_sink::WebhookSink;

/// Connections and prepared statements are made in this time, which is not measured.
const WARM_UP: Duration = Duration::from_secs(5);
const SAMPLE_INTERVAL: Duration = Duration::from_millis(500);
const WEBHOOK_BACKLOG: &str = "SUM(event_count) FROM webhook_pack";

/// Says what the head office does with a receipt besides storing and summing it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReceiptFollowers {
    None,
    /// Every store keeps stock, every receipt has promotions, and a webhook wants all receipts.
    All,
}

#[derive(Clone, Copy)]
pub(crate) struct LoadPlan {
    /// Several need PostgreSQL and NATS. Each has all roles, and holds an equal part of the links.
    pub(crate) processes: usize,
    pub(crate) stores: usize,
    pub(crate) followers: ReceiptFollowers,
    pub(crate) duration: Duration,
}

/// Reads the environment variable `OPENSTORE_BENCH_` + `name`.
pub(crate) fn bench_setting<T: FromStr>(name: &str, default: T) -> T {
    let Ok(text) = std::env::var(format!("OPENSTORE_BENCH_{name}")) else { return default };
    text.parse().unwrap_or_else(|_| panic!("OPENSTORE_BENCH_{name} must be a number"))
}

pub(crate) fn events_per_call() -> u32 {
    bench_setting("EVENTS_PER_CALL", 100)
}

pub(crate) struct LoadSample {
    at: Instant,
    acknowledged: u64,
    pub(crate) stock_lag: Duration,
    /// The receiver has not got this many of the acknowledged receipts yet.
    pub(crate) webhook_backlog: u64,
}

pub(crate) struct LoadResult {
    pub(crate) database: String,
    pub(crate) samples: Vec<LoadSample>,
    pub(crate) used: ResourceUsage,
    /// This is the sum over the processes.
    peak_memory_mib: u64,
}

/// Returns the receipts a second between the first sample and the last.
pub(crate) fn rate_over(samples: &[LoadSample]) -> f64 {
    let [first, .., last] = samples else { return 0.0 };
    rate(last.acknowledged - first.acknowledged, last.at - first.at)
}

impl LoadResult {
    fn receipts(&self) -> u64 {
        self.samples[self.samples.len() - 1].acknowledged - self.samples[0].acknowledged
    }

    pub(crate) fn ms_per_receipt(&self, time: Duration) -> f64 {
        ms(time) / self.receipts() as f64
    }

    /// Says in two lines what a receipt costs.
    pub(crate) fn costs(&self) -> [String; 2] {
        let ResourceUsage { head_office, postgres, nats, generator, database_bytes, wal_bytes } = self.used;
        let receipts = self.receipts();
        let wal = wal_bytes.map(|bytes| format!(" and {} of WAL", bytes / receipts)).unwrap_or_default();
        [
            format!(
                "processor ms a receipt: head office {:.3}, PostgreSQL {:.3}, NATS {:.3}; the generator, apart, {:.3}",
                self.ms_per_receipt(head_office),
                self.ms_per_receipt(postgres),
                self.ms_per_receipt(nats),
                self.ms_per_receipt(generator),
            ),
            format!(
                "{receipts} receipts at {:.0} /s, each with {} bytes of database{wal}; head office at most {} MiB",
                rate_over(&self.samples),
                database_bytes / receipts,
                self.peak_memory_mib,
            ),
        ]
    }
}

/// A new head office with its stores, which send receipts as fast as it takes them, but only while it is measured.
pub(crate) struct ChainLoad {
    pub(crate) plan: LoadPlan,
    sink: WebhookSink,
    office: LoadedOffice,
    generator: StoreGenerator,
}

impl ChainLoad {
    async fn connect(plan: LoadPlan) -> ChainLoad {
        let sink = WebhookSink::start();
        let office = LoadedOffice::start(plan, sink.address).await;
        let generator = StoreGenerator::connect(plan, &office.link_urls()).await;
        ChainLoad { plan, sink, office, generator }
    }

    pub(crate) async fn start(plan: LoadPlan) -> ChainLoad {
        let load = ChainLoad::connect(plan).await;
        let ChainLoad { office, generator, .. } = &load;
        let _turn = Turn::take();
        generator.start_selling();
        generator.until_all_tills_sold().await;
        office.until_registered(generator.tills()).await;
        tokio::time::sleep(WARM_UP).await;
        generator.pause().await;
        load
    }

    /// Sells for the duration of the plan, and then waits for the receipts under way.
    pub(crate) async fn measure(&self) -> LoadResult {
        let ChainLoad { plan, office, generator, .. } = self;
        let _turn = Turn::take();
        let used_before = office.usage().await;
        let began = Instant::now();
        let mut samples = Vec::new();
        generator.start_selling();
        while began.elapsed() < plan.duration {
            self.add_sample(&mut samples).await;
            tokio::time::sleep(SAMPLE_INTERVAL).await;
        }
        generator.pause().await;
        self.add_sample(&mut samples).await;

        let used = office.usage().await.since(&used_before);
        LoadResult {
            database: office.describe_database().await,
            samples,
            used,
            peak_memory_mib: office.peak_memory_mib(),
        }
    }

    async fn add_sample(&self, samples: &mut Vec<LoadSample>) {
        let acknowledged = self.generator.acknowledged();
        samples.push(LoadSample { at: Instant::now(), acknowledged, stock_lag: Duration::ZERO, webhook_backlog: 0 });
        if self.plan.followers == ReceiptFollowers::All {
            note_followers(samples, &self.office, &self.sink).await;
        }
    }

    /// Panics unless each receipt counts once everywhere.
    pub(crate) async fn finish(self) {
        let sent = self.generator.finish().await;
        check_ledger(&self.office, &sent).await;
        if self.plan.followers == ReceiptFollowers::All {
            check_followers(&self.office, &self.sink, &sent).await;
        }
        self.office.close().await;
        self.sink.stop().await;
    }
}

pub(crate) async fn run_load(plan: LoadPlan) -> LoadResult {
    let load = ChainLoad::start(plan).await;
    let result = load.measure().await;
    load.finish().await;
    result
}

/// Fills in the last sample. Stock's lag is the larger of what it reports and what follows from the counts.
async fn note_followers(samples: &mut [LoadSample], office: &LoadedOffice, sink: &WebhookSink) {
    let delivered = sink.received().count;
    let stock = office.stock_progress().await;
    let first_ahead = samples.iter().find(|sample| sample.acknowledged > stock.posted).map(|sample| sample.at);
    let last = samples.last_mut().expect("a sample was just taken");
    last.stock_lag = stock.lag.max(first_ahead.map_or(Duration::ZERO, |at| last.at - at));
    last.webhook_backlog = last.acknowledged.saturating_sub(delivered);
}

async fn check_ledger(office: &LoadedOffice, sent: &SentTotals) {
    office.assert_total("COUNT(*) FROM receipt", sent.receipts.count).await;
    office.assert_total("SUM(lines) FROM sales_item", sent.lines).await;
    office.assert_total("SUM(receipts) FROM sales_store", sent.receipts.count).await;
    for table in ["sales_store", "sales_hour", "sales_cashier", "sales_item", "sales_tender", "sales_vat"] {
        office.assert_total(&format!("SUM(sales) FROM {table}"), sent.sales_minor).await;
    }
}

async fn check_followers(office: &LoadedOffice, sink: &WebhookSink, sent: &SentTotals) {
    let caught_up = async || {
        let unposted = sent.receipts.count.saturating_sub(office.stock_progress().await.posted);
        let unsent = office.total(WEBHOOK_BACKLOG).await;
        if unposted + unsent == 0 { Ok(()) } else { Err(format!("{unposted} are not posted, and {unsent} not sent")) }
    };
    harness::eventually("stock and the webhook", 5 * PATIENCE, SAMPLE_INTERVAL, caught_up).await;
    assert_eq!(sandbox::movements::count_by_tills(&office.database).await, sent.lines, "each line is a movement");
    office.assert_total(&format!("SUM(sold) FROM {} AS days", stock::day_sums_sql("TRUE")), sent.lines * 1_000).await;
    office.assert_total("SUM(given) FROM sales_promotion", sent.discounts_minor).await;
    assert_eq!(sink.received(), sent.receipts, "the webhook gets each receipt once");
}
