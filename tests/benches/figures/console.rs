//! The pages that join features, with 1,000 stores, a million items and 11.4 million receipt lines.

use std::time::Instant;

use backoffice::summing::sum_chain;
use chrono::{Days, NaiveTime, Utc};
use dataserver::pages::CatalogueState;
use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::vat::VatRate;
use messages::codec::to_body;
use messages::v1::business::StoreRecord;
use messages::v1::catalogue::ITEMS;
use sandbox::office::Office;

use crate::table::{Table, memory_mb};
use crate::visits::{STORES, hear_nodes, measure, sell};

const ITEM_COUNT: usize = 1_000_000;
/// The home page compares four whole weeks with the four before them.
const DAYS: u64 = 57;
const DAILY_RECEIPTS: u64 = 20;
const WORDS: [&str; 7] = ["Cheese", "Gouda", "smoked", "Молоко", "organic", "Chocolate", "sliced"];

async fn add_items(hq: &Office) {
    let row = |number: usize| {
        let code = format!("X{number:07}");
        let mixed = number * 7_919 % ITEM_COUNT;
        let name = format!("{} {} of maker {mixed}, 250 g", WORDS[mixed % 7], WORDS[mixed / 7 % 7]);
        let item = Item {
            barcodes: vec![format!("46{number:09}")],
            group: Some(format!("Aisle {}/Shelf {}", mixed % 40, mixed % 1_000)),
            ..Item::new(ItemCode(code.clone()), name, Money::from_minor(mixed as i64 % 9_000), VatRate::None)
        };
        (code, to_body(&item))
    };
    for first in (0..ITEM_COUNT).step_by(10_000) {
        let transaction = hq.node.database().begin().await.expect("a transaction");
        link::datasets::put(&transaction, ITEMS, (first..first + 10_000).map(row).collect()).await.expect("items");
        transaction.commit().await.expect("it is committed");
    }
}

pub(crate) async fn pages(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    hear_nodes(folder.path()).await;
    let hq = Office::open_in(folder).await;
    for store in 0..STORES {
        let record = StoreRecord::new(format!("S{store}").parse().expect("a code"));
        hq.node.records().put_store("bench", &record).await.expect("a store");
    }
    add_items(&hq).await;
    let start = (Utc::now() - Days::new(DAYS - 1)).date_naive().and_time(NaiveTime::MIN).and_utc();
    sell(&hq, start.fixed_offset(), DAYS, DAILY_RECEIPTS).await;
    sum_chain(hq.node.database(), &Default::default()).await.expect("the sums");

    let memory_before = memory_mb("VmRSS");
    let began = Instant::now();
    hq.node.site().app_state::<CatalogueState>().expect("the catalogue").index.groups().await.expect("the index");
    let grown = memory_mb("VmRSS") - memory_before;
    table.note(format!(
        "the index of items is built in {:.1} s, and takes {grown:.0} MB",
        began.elapsed().as_secs_f64()
    ));

    let items = "SELECT SUM(LENGTH(body)) FROM dataset_row WHERE dataset = 'items'";
    let days = "SELECT business_day, SUM(sales) FROM sales_store GROUP BY business_day";
    let tills = "SELECT * FROM till_state";
    for (what, path, bare) in [
        ("home", "/", days),
        ("  of seven days", "/?period=7-days", days),
        ("  of four weeks", "/?period=4-weeks", days),
        ("  of one store", "/?period=7-days&store=S500", days),
        ("the inbox", "/inbox", tills),
        ("a search for two words", "/search?find=gouda+cheese", items),
        ("  for a barcode", "/search?find=46000777777", items),
        ("  for a word that nothing has", "/search?find=nothing", items),
        ("the list of items", "/catalogue", items),
        ("  its hundredth page by price", "/catalogue?sort=-price&offset=9900", items),
        ("  of a group", "/catalogue?group=Aisle+7", items),
        ("  without a barcode", "/catalogue?tab=no-barcode", items),
        ("an item", "/catalogue/items/00977", days),
        ("a store", "/business/store?store=S500", days),
    ] {
        measure(table, &hq, what, path, bare).await;
    }
    hq.node.shutdown().await;
}
