//! A search among the customers at a till, for each letter that a cashier types.

use std::time::Instant;

use domain::customer::{Contact, CustomerRecord, new_id};
use link::datasets::{DatasetRow, DatasetSink};
use messages::codec::to_body;
use messages::v1::catalogue::CUSTOMERS;
use messages::v1::till::TillCommand;
use uuid::Uuid;

use crate::counter::Counter;
use crate::table::{Table, Times, ms};

const AIM_MS: f64 = 50.0;
const DELIVERY_ROWS: usize = 2_000;
const FIRST_NAMES: [&str; 8] = ["John", "Jane", "James", "Sarah", "Mary", "Mohammed", "Olivia", "Seán"];
const SURNAMES: [&str; 7] = ["Smith", "Singh", "Jones", "Taylor", "Brown", "Patel", "Murphy"];
/// Broad words cost the most, above all when nobody has both.
const TYPED: [&str; 7] =
    ["j s", "jane smith", "john mary", "smith jones", "07700 012345", "2345", "user4711@example.com"];

fn customer(number: u64) -> DatasetRow {
    let index = number as usize;
    let name = format!("{} {}", FIRST_NAMES[index % FIRST_NAMES.len()], SURNAMES[index % SURNAMES.len()]);
    let phones = vec![format!("+44 7700 {number:06}")];
    let contact = Contact { phones, email: format!("user{number}@example.com"), ..Contact::default() };
    let record = CustomerRecord::new(new_id(Uuid::from_u128(number.into())), name, contact);
    DatasetRow { key: number.to_string(), version: number, deleted: false, body: to_body(&record) }
}

pub(crate) async fn measure(table: &mut Table) {
    for count in [10_000, 100_000] {
        let folder = tempfile::tempdir().expect("a folder");
        let counter = Counter::open(folder.path(), 1).await;
        let sink = counter.till.catalogue.sink();
        for delivery in Vec::from_iter((1..=count).map(customer)).chunks(DELIVERY_ROWS) {
            let version = delivery.last().expect("a row").version;
            sink.save(CUSTOMERS, delivery.to_vec(), version).await.expect("rows kept");
        }

        let mut times = Times::default();
        for typed in TYPED.iter().flat_map(|text| (1..=text.len()).map(|end| &text[..end])) {
            let began = Instant::now();
            counter.give(TillCommand::FindCustomers { text: typed.to_owned() }).await;
            times.add(began.elapsed());
        }
        let longest = ms(times.per_mille(1_000));
        table.row(
            &format!("a search among {count} customers"),
            times.spread(),
            format!("{AIM_MS} ms"),
            longest / AIM_MS,
        );
        counter.close().await;
    }
}
