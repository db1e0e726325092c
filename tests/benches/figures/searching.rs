//! Searches of receipts and comparisons by item over a whole chain, while its receipts keep coming.

use std::cell::Cell;
use std::time::{Duration, Instant};

use chrono::{DateTime, FixedOffset, TimeDelta};
use domain::ids::TillId;
use messages::v1::receipt::Receipt;
use sandbox::books::Books;
use sandbox::office::{Office, token};
use web::rights::Role;

use crate::ledger;
use crate::table::{Table, Times, ms, rate};
use crate::turns::Turn;
use crate::visits::{STORES, VISITS};

const LIMIT: Duration = Duration::from_millis(200);
const PAGE_RECEIPTS: usize = 50;
/// A batch of new receipts is booked in each interval, if the database keeps up.
const BATCH_RECEIPTS: u64 = 25;
const BATCH_INTERVAL: Duration = Duration::from_millis(50);

const COMPARISONS: [(&str, &str); 4] = [
    ("the running day compared by item", "/reports/compare?"),
    ("  like for like", "/reports/compare?like_for_like=yes&"),
    ("  as a file", "/reports/compare/export?format=csv&"),
    ("  like for like, as a file", "/reports/compare/export?format=csv&like_for_like=yes&"),
];

const SEARCHES: [(&str, &str); 13] = [
    ("ten days searched for an item", "item=00977"),
    ("  a word that all have", "item=goods"),
    ("  a word that few have", "item=saffron"),
    ("  a word that none has", "item=nothing"),
    ("  a card", "card=1234"),
    ("  a card that none has", "card=99991234"),
    ("  a customer", "customer=7000000300"),
    ("  an amount that none has", "total=0.01"),
    ("  a cashier's returns", "cashier=5001&kind=return"),
    ("  a common word in these", "cashier=5001&kind=return&item=goods"),
    ("  an item, a till and a time", "item=00977&till=2&time=13:05"),
    ("  common values that never meet", "kind=return&till=2&item=goods"),
    ("  discounts, which none has", "kind=with_discounts"),
];

/// Returns the last answer.
async fn measure(table: &mut Table, hq: &Office, what: &str, path: &str) -> String {
    let client = harness::http_client();
    let mut times = Times::default();
    let mut page = String::new();
    for _ in 0..VISITS {
        let began = Instant::now();
        let request = client.get(format!("{}{path}", hq.node.pages_url())).bearer_auth(token(Role::HqAdmin));
        let answer = request.send().await;
        page = answer.expect("an answer").error_for_status().expect("a page").text().await.expect("its body");
        times.add(began.elapsed());
    }
    let shown = format!("{:.1} ms, longest {:.1}", ms(times.median()), ms(times.per_mille(1_000)));
    table.row(what, shown, format!("{:.0} ms", ms(LIMIT)), ms(times.median()) / ms(LIMIT));
    page
}

/// Books receipts from `evening` on, at a further till of each store. Returns their number.
async fn keep_selling(books: &Books, evening: DateTime<FixedOffset>, is_done: &Cell<bool>) -> u64 {
    let sale = |nth: u64| Receipt {
        at: evening + TimeDelta::milliseconds(nth.cast_signed()),
        business_day: evening.date_naive(),
        till: TillId(8),
        sequence: 1 + nth / STORES,
        ..ledger::receipt(&format!("S{}", nth % STORES), nth)
    };
    let mut booked = 0;
    let mut ticks = tokio::time::interval(BATCH_INTERVAL);
    while !is_done.get() {
        ticks.tick().await;
        books.take(&Vec::from_iter((booked..booked + BATCH_RECEIPTS).map(sale))).await;
        booked += BATCH_RECEIPTS;
    }
    booked
}

/// `evening` is after the last receipt of the running day.
pub(crate) async fn while_selling(table: &mut Table, hq: &Office, books: &Books, evening: DateTime<FixedOffset>) {
    let _turn = Turn::take();
    let today = evening.date_naive();
    let is_done = Cell::new(false);
    let visiting = async {
        for (what, path) in COMPARISONS {
            let page = measure(table, hq, what, &format!("{path}by=product&from={today}&to={today}")).await;
            assert!(page.contains("Goods"), "{path} names no item");
        }
        for (what, query) in SEARCHES {
            let page = measure(table, hq, what, &format!("/receipts?to={today}&{query}")).await;
            let found = page.matches("href=\"/receipts/").count();
            assert!(found >= PAGE_RECEIPTS || !page.contains("rel=\"next\""), "{query} gave a page of {found}");
        }
        is_done.set(true);
    };
    let began = Instant::now();
    let (booked, ()) = tokio::join!(keep_selling(books, evening, &is_done), visiting);
    table.note(format!("meanwhile {:.0} receipts a second were booked", rate(booked, began.elapsed())));
}
