//! Moving in a sales history while ten stores sell, and giving a million items new prices.

use std::fmt::Write;
use std::io::{Seek, Write as _};
use std::path::Path;
use std::time::{Duration, Instant};

use chrono::{TimeDelta, Utc};
use db::{QueryExt, scratch};
use reqwest::Method;
use sandbox::program::Program;
use serde_json::{Value, json};

use super::generator::store_code;
use super::head_office::LoadedOffice;
use super::{ChainLoad, LoadPlan, ReceiptFollowers, bench_setting};
use crate::PATIENCE;
use crate::table::{Table, Times, ms};

const STORES: usize = 10;
const ITEMS: u64 = 20_000;
const LINES_PER_RECEIPT: u64 = 3;
/// Each store of the history has closed a receipt this often.
const RECEIPT_INTERVAL: TimeDelta = TimeDelta::minutes(10);
/// Each store sells this often while the history is moved.
const SALE_INTERVAL: Duration = Duration::from_millis(200);
const QUIET_ROUNDS: usize = 25;
const LOOK_INTERVAL: Duration = Duration::from_millis(100);

fn cents(amount: u64) -> String {
    format!("{}.{:02}", amount / 100, amount % 100)
}

fn price_of(item: u64) -> u64 {
    100 + item % 500 * 10
}

fn items_file(count: u64, price_rise: u64) -> String {
    let mut file = "code,name,price,vat,unit,barcodes,group\n".to_owned();
    for item in 0..count {
        let price = cents(price_of(item) + price_rise);
        _ = writeln!(file, "M{item:07},Moved item {item},{price},10,pc,X{item:012},Group {}", item % 200);
    }
    file
}

/// Returns Square's item details, with the latest receipt first as Square writes them.
fn sales_file(lines: u64) -> String {
    let mut file = "Date,Time,Category,Item,Qty,Price Point Name,SKU,Gross Sales,Discounts,Net Sales,Tax,\
                    Transaction ID,Event Type,Location\n"
        .to_owned();
    let yesterday = Utc::now().naive_utc() - TimeDelta::days(1);
    for line in 0..lines {
        let receipt = line / LINES_PER_RECEIPT;
        let at = (yesterday - RECEIPT_INTERVAL * (receipt / STORES as u64) as i32).format("%F,%T");
        let store = store_code(receipt as usize % STORES);
        let item = line * 7_919 % ITEMS;
        let price = cents(price_of(item));
        let tax = cents(price_of(item) / 10);
        _ = writeln!(
            file,
            "{at},Goods,Moved item {item},1.0,Regular,M{item:07},${price},$0.00,${price},${tax},T{receipt:020},Payment,{store}"
        );
    }
    file
}

fn time_of_reading(content: &str) -> Duration {
    let mut file = tempfile::tempfile().expect("a file");
    file.write_all(content.as_bytes()).and_then(|()| file.rewind()).expect("the file is written");
    let began = Instant::now();
    let options = sheets::SheetOptions::default();
    let mut sheet = sheets::Sheet::read(file, &options, &|_| false).expect("a table");
    let mut row = sheets::Row::default();
    while sheet.next_row(&mut row).expect("a row") {}
    began.elapsed()
}

impl LoadedOffice {
    /// Takes a step of the move, and returns its state when no work is left.
    async fn move_step(&self, path: &str, body: String) -> Value {
        self.call(Method::POST, &format!("move-in/{path}"), body).await;
        let at_rest = async || {
            let state = self.call(Method::GET, "move-in", String::new()).await;
            if state["work"].is_null() { Ok(state) } else { Err(state["work"].to_string()) }
        };
        harness::eventually("the step's end", 5 * PATIENCE, LOOK_INTERVAL, at_rest).await
    }

    async fn open_business(&self) {
        let business = json!({ "name": "Bench", "country": "US", "currency": "USD", "zone": "UTC", "language": "en",
            "product": "store" });
        self.call(Method::PUT, "business", business.to_string()).await;
        self.call(Method::PUT, "till-settings/tax", json!({ "price_vat": "added" }).to_string()).await;
        self.move_step("files?name=items.csv", items_file(ITEMS, 0)).await;
    }
}

/// Returns the time from the upload to the end of the move, which includes the check and the proof.
async fn move_history(table: &mut Table, lines: u64) -> Duration {
    let plan = LoadPlan { processes: 1, stores: STORES, followers: ReceiptFollowers::None, duration: Duration::ZERO };
    let load = ChainLoad::connect(plan).await;
    let ChainLoad { office, generator, .. } = &load;
    let mut quiet = Times::default();
    for _ in 0..QUIET_ROUNDS {
        quiet.add(generator.sell_once().await);
        tokio::time::sleep(SALE_INTERVAL).await;
    }
    office.open_business().await;
    let file = sales_file(lines);
    let reading = time_of_reading(&file);

    let began = Instant::now();
    let moving = async {
        let checked = office.move_step("files?name=sales.csv", file).await;
        assert_eq!(checked["proof"]["differing"], 0, "{checked}");
        let checking = began.elapsed();
        office.move_step("steps/move", String::new()).await;
        checking
    };
    let mut busy = Times::default();
    let selling = async {
        loop {
            busy.add(generator.sell_once().await);
            tokio::time::sleep(SALE_INTERVAL).await;
        }
    };
    let checking = tokio::select! {
        checking = moving => checking,
        never = selling => never,
    };
    let took = began.elapsed();
    office.assert_total("SUM(counted) FROM past_sum WHERE summed_by = 'product'", lines).await;

    table.row(
        &format!("{lines} lines of history"),
        format!("{:.1} s, {} MiB", took.as_secs_f64(), office.peak_memory_mib()),
        format!("reading the file's rows: {:.0} ms", ms(reading)),
        took.div_duration_f64(reading),
    );
    table.note(format!("the upload, the check and the proof took {:.1} s of that", checking.as_secs_f64()));
    table.note(format!("receipts of {STORES} stores meanwhile: {}; before: {}", busy.spread(), quiet.spread()));
    load.finish().await;
    took
}

pub(crate) async fn history(table: &mut Table) {
    let lines = bench_setting("LINES", 1_000_000);
    let of_tenth = move_history(table, lines / 10).await;
    let of_all = move_history(table, lines).await;
    table.note(format!("ten times the lines take {:.1} times as long", of_all.div_duration_f64(of_tenth)));
}

struct CommandCost {
    time: Duration,
    peak_mib: u64,
}

async fn import_items(folder: &Path, content: String) -> CommandCost {
    let file = folder.join("items.csv");
    std::fs::write(&file, content).expect("the file is written");
    let arguments = ["import", "items", &file.to_string_lossy(), "--data", &folder.to_string_lossy()];

    let began = Instant::now();
    let mut command = Program::start("hq-node", &arguments, folder.join("import.log"));
    let mut peak_mib = 0;
    while command.is_running() {
        assert!(began.elapsed() < 5 * PATIENCE, "the import ends");
        peak_mib = peak_mib.max(command.peak_memory_mib());
        tokio::time::sleep(LOOK_INTERVAL).await;
    }
    CommandCost { time: began.elapsed(), peak_mib }
}

pub(crate) async fn repricing(table: &mut Table) {
    let count = bench_setting("LINES", 1_000_000);
    let folder = tempfile::tempdir().expect("a folder");
    let added = import_items(folder.path(), items_file(count, 0)).await;
    let repriced = import_items(folder.path(), items_file(count, 5)).await;
    let said = std::fs::read_to_string(folder.path().join("import.log")).expect("a log");
    assert_eq!(said.matches(&format!("{count} items changed")).count(), 2, "{said}");

    let database = scratch::open(folder.path(), "hq.sqlite").await;
    let began = Instant::now();
    let rewrite = "UPDATE dataset_row SET version = version + $1, body = body || body WHERE dataset = 'items'";
    db::sql(rewrite, [count.cast_signed().into()]).execute(&database.writer).await.expect("an update");
    let bare = began.elapsed();
    for (what, CommandCost { time, peak_mib }) in [("new items", added), ("new prices", repriced)] {
        table.row(
            &format!("{count} {what} from a file"),
            format!("{:.1} s, {peak_mib} MiB", time.as_secs_f64()),
            format!("one bare update of all rows: {:.1} s", bare.as_secs_f64()),
            time.div_duration_f64(bare),
        );
    }
}
