//! The accountant's pages for a year of 1,000 stores. The pages read only sums, so those of one day are repeated.

use backoffice::summing::sum_chain;
use chrono::{Datelike, Days, NaiveDate, NaiveTime, Utc};
use db::QueryExt;
use domain::books::{BookMove, MoveKind};
use domain::money::Money;
use program::books::{self, DatedMove, PostingAge};
use sandbox::office::Office;

use crate::table::Table;
use crate::visits::{STORES, hear_nodes, measure, sell};

const DAYS: u64 = 365;
const DAILY_RECEIPTS: u64 = 20;
const DAILY_MOVES: [MoveKind; 4] = [MoveKind::Float, MoveKind::Pickup, MoveKind::Closing, MoveKind::Banking];

async fn repeat_day(hq: &Office, today: NaiveDate, earlier: &[NaiveDate]) {
    let transaction = hq.node.database().begin().await.expect("a transaction");
    for table in ["posting_sum", "sales_store"] {
        let copy = format!("CREATE TEMPORARY TABLE of_{table} AS SELECT * FROM {table} WHERE business_day = '{today}'");
        db::sql(copy, []).execute(&transaction).await.expect("a copy");
        for day in earlier {
            for statement in [
                format!("UPDATE of_{table} SET business_day = '{day}'"),
                format!("INSERT INTO {table} SELECT * FROM of_{table}"),
            ] {
                db::sql(statement, []).execute(&transaction).await.expect("a day");
            }
        }
    }
    for store in (0..STORES).map(|store| format!("S{store}")) {
        let of_day = |&day| {
            DAILY_MOVES.map(|kind| DatedMove {
                day,
                store: store.clone(),
                moved: BookMove::new(kind, Money::from_minor(20_000)),
            })
        };
        let moves = earlier.iter().flat_map(of_day).collect();
        books::post(&transaction, &format!("bench/{store}"), moves, PostingAge::New).await.expect("the moves");
    }
    transaction.commit().await.expect("it is committed");
}

pub(crate) async fn pages(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    hear_nodes(folder.path()).await;
    let hq = Office::open_in(folder).await;
    let today = Utc::now().date_naive();
    let earlier = Vec::from_iter((1..DAYS).rev().map(|days| today - Days::new(days)));
    sell(&hq, today.and_time(NaiveTime::MIN).and_utc().fixed_offset(), 1, DAILY_RECEIPTS).await;
    repeat_day(&hq, today, &earlier).await;
    sum_chain(hq.node.database(), &Default::default()).await.expect("the sums");

    let bare = "SELECT account, SUM(amount) FROM posting_sum GROUP BY account";
    for (what, page) in [("the summary of a year", "/money"), ("its tax return", "/money/tax")] {
        measure(table, &hq, what, &format!("{page}?from={}&to={today}", earlier[0]), bare).await;
    }
    // No period has more days that must be read one by one.
    let middle = |day: NaiveDate| day.with_day(15).expect("a day");
    let worst = format!("/money?from={}&to={}", middle(earlier[31]) + Days::new(1), middle(today - Days::new(31)));
    measure(table, &hq, "from mid-month to mid-month", &worst, bare).await;
    hq.node.shutdown().await;
}
