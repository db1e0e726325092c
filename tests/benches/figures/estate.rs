//! The pages of stores and tills, and a change of one record, in a large chain and in one ten times as large.

use std::time::Instant;

use business::registering::register_nodes;
use domain::ids::StoreId;
use messages::v1::business::StoreRecord;
use sandbox::office::Office;

use crate::table::{Table, Times, ms};
use crate::turns::Turn;
use crate::visits;

const CHAINS: [usize; 2] = [1_000, 10_000];
const TILLS: usize = 5;
const CHANGES: usize = 15;
const ALL_RECORDS: &str = "SELECT key, body FROM dataset_row WHERE dataset = 'business'";

pub(crate) async fn measure(table: &mut Table) {
    for stores in CHAINS {
        let hq = Office::open().await;
        let reader = &hq.node.database().reader;
        let tills = (0..stores).flat_map(|store| (1..=TILLS).map(move |till| format!("S{store}/{till}")));
        register_nodes(hq.node.records(), &Vec::from_iter(tills)).await.expect("they are registered");
        visits::measure(table, &hq, &format!("{stores} stores: their list"), "/business/stores", ALL_RECORDS).await;
        visits::measure(table, &hq, "  a till's page", "/business/till?store=S500&till=2", ALL_RECORDS).await;

        let mut changes = Times::default();
        let mut readings = Times::default();
        let mut bytes = 0;
        for number in 0..CHANGES {
            let _turn = Turn::take();
            let store = StoreRecord::new(StoreId::new("S500").expect("a code"));
            let began = Instant::now();
            let renamed = StoreRecord { name: format!("Name {number}"), ..store };
            hq.node.records().put_store("bench", &renamed).await.expect("it is stored");
            changes.add(began.elapsed());
            let began = Instant::now();
            let rows: Vec<(String, Vec<u8>)> = db::scratch::rows(reader, ALL_RECORDS, []).await.expect("they are read");
            readings.add(began.elapsed());
            bytes = rows.iter().map(|(key, body)| key.len() + body.len()).sum();
        }
        let change_ms = ms(changes.median());
        let reading_ms = ms(readings.median());
        let limit = format!("reading all records: {reading_ms:.1} ms");
        table.row("  renaming a store", format!("{change_ms:.1} ms"), limit, change_ms / reading_ms);
        table.note(format!("every store and till holds all records: {} kB", bytes / 1_000));
        hq.node.shutdown().await;
    }
}
