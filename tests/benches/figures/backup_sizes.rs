//! What hourly backups write at the head office of a busy shop, beside the size of its database.

use std::time::Duration;

use backups::machine::BackupMachine;
use backups::schedule::BackupSchedule;
use chrono::{DateTime, FixedOffset, TimeDelta, Utc};
use db::scratch;
use harness::effort;
use messages::v1::receipt::Receipt;
use reqwest::Method;
use runtime::clock::Clock;
use sandbox::books::Books;
use sandbox::office::{Office, token};
use sea_orm::DbBackend;
use serde_json::Value;
use web::rights::Role;

use crate::ledger;
use crate::table::Table;

const OPEN_HOURS: u64 = 10;
const RECEIPTS_AN_HOUR: u64 = 100;
const RECEIPTS_A_DAY: u64 = OPEN_HOURS * RECEIPTS_AN_HOUR;
const BACKUP_TIMEOUT: Duration = Duration::from_secs(3_600);

struct BusyShop {
    books: Books,
    opened: DateTime<FixedOffset>,
    receipts: u64,
}

impl BusyShop {
    async fn sell(&mut self, count: u64) {
        let sale = |nth: u64| {
            let day = nth / RECEIPTS_A_DAY;
            let seconds = day * 86_400 + nth % RECEIPTS_A_DAY * 3_600 / RECEIPTS_AN_HOUR;
            let at = self.opened + TimeDelta::seconds(seconds.cast_signed());
            let shift = u32::try_from(day + 1).expect("one for each day");
            Receipt { at, business_day: at.date_naive(), shift, ..ledger::receipt("S1", nth + 1) }
        };
        self.books.take(&Vec::from_iter((self.receipts..self.receipts + count).map(sale))).await;
        self.receipts += count;
    }

    async fn database_mb(&self) -> f64 {
        let reader = &self.books.database.reader;
        let select = match reader.get_database_backend() {
            DbBackend::Postgres => "SELECT pg_database_size(current_database())",
            _ => "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size",
        };
        scratch::rows::<i64>(reader, select, []).await.expect("a size")[0] as f64 / 1e6
    }
}

/// Returns the megabytes that it has written.
async fn back_up(office: &Office) -> f64 {
    let call = async |method| -> Value {
        let request = harness::http_client().request(method, format!("{}/api/v1/backups", office.node.pages_url()));
        request.bearer_auth(token(Role::HqAdmin)).send().await.expect("an answer").json().await.expect("JSON")
    };
    let before = call(Method::GET).await["backups"][0].clone();
    call(Method::POST).await;
    let look = async || {
        let state = call(Method::GET).await;
        let newest = &state["backups"][0];
        newest["bytes"].as_f64().filter(|_| *newest != before).ok_or_else(|| state.to_string())
    };
    harness::eventually("the backup", BACKUP_TIMEOUT, Duration::from_millis(200), look).await / 1e6
}

pub(crate) async fn measure(table: &mut Table) {
    let past_days = effort::setting::<u64>("OPENSTORE_BENCH_RECEIPTS").unwrap_or(1_000_000) / RECEIPTS_A_DAY;
    let days: u64 = effort::setting("OPENSTORE_BENCH_DAYS").unwrap_or(30);
    let office = Office::open_with(tempfile::tempdir().expect("a folder"), Clock::system(), |settings| {
        let mut machine = BackupMachine::head_office(settings.data.clone(), settings.location().expect("a database"));
        machine.schedule = Some(BackupSchedule { every_minutes: 0, ..BackupSchedule::default() });
        settings.sections = settings.sections.clone().with(machine);
    })
    .await;
    let first_day = Utc::now().date_naive() - TimeDelta::days((past_days + days).cast_signed());
    let opened = first_day.and_hms_opt(9, 0, 0).expect("a time").and_utc().fixed_offset();
    let books = Books::on(office.node.database().clone(), opened, (0..ledger::ITEMS).map(ledger::item_code)).await;
    let mut shop = BusyShop { books, opened, receipts: 0 };

    let disk = tempfile::tempdir().expect("a folder");
    let place = harness::http_client().put(format!("{}/api/v1/backups/place", office.node.pages_url()));
    let chosen = place.bearer_auth(token(Role::HqAdmin)).json(&serde_json::json!({ "folder": disk.path() })).send();
    chosen.await.expect("an answer").error_for_status().expect("the place is taken");
    for _ in 0..past_days {
        shop.sell(RECEIPTS_A_DAY).await;
    }
    // Years of receipts have come at once, and their index would otherwise be counted in the first hour.
    receipt_index::folding::catch_up(&shop.books.database).await.expect("the index is made");
    shop.books.stock.catch_up().await.expect("the sales are posted");
    let first_mb = back_up(&office).await;
    let database_mb = shop.database_mb().await;
    let mut row =
        |what: &str, mb: f64| table.row(what, format!("{mb:.2} MB"), format!("{database_mb:.0} MB"), mb / database_mb);
    row(&format!("the first backup of {} receipts", shop.receipts), first_mb);

    let mut hours_mb = Vec::new();
    for _ in 0..days * OPEN_HOURS {
        shop.sell(RECEIPTS_AN_HOUR).await;
        hours_mb.push(back_up(&office).await);
    }
    let open_mb: f64 = hours_mb.iter().sum();
    row("  an open hour on average", open_mb / hours_mb.len() as f64);
    row("  the largest", hours_mb.into_iter().fold(0.0, f64::max));
    let mut night_mb = 0.0;
    for _ in OPEN_HOURS..24 {
        night_mb += back_up(&office).await;
    }
    row("  an idle hour", night_mb / (24 - OPEN_HOURS) as f64);
    row(&format!("  {days} days, if none were deleted"), first_mb + open_mb + night_mb * days as f64);
}
