//! Compressed rows beside the plain ones of the releases.

use db::scratch::{rows, run};
use messages::codec::stored::decompress;

use crate::shop::{Counter, TillRig};

/// Rewrites all bodies as the releases stored them, and returns their compressed size in per cent of that.
async fn store_plain(counter: &Counter, table: &str) -> usize {
    let writer = &counter.database.writer;
    let stored: Vec<(i64, Vec<u8>)> =
        rows(writer, &format!("SELECT rowid, body FROM {table}"), []).await.expect("rows");
    let update = format!("UPDATE {table} SET body = $1 WHERE rowid = $2");
    let mut plain_bytes = 0;
    for (row, body) in &stored {
        let plain = decompress(body).expect("it is whole").into_owned();
        plain_bytes += plain.len();
        run(writer, &update, [plain.into(), (*row).into()]).await.expect("it is written");
    }
    100 * stored.iter().map(|(_, body)| body.len()).sum::<usize>() / plain_bytes
}

#[test]
fn a_receipt_that_a_release_began_is_finished_in_one_unbroken_journal() {
    let shop = TillRig::new();
    let first = shop.run(async |counter| {
        counter.open_shift("0.00").await;
        let first = counter.sale(&[("1", "MILK"); 10], "899.00").await;
        counter.sell("2", "MILK").await;
        // An entry for one scan is so short that header and checksum are a tenth of it.
        for (table, percent_max) in [("journal", 60), ("receipt", 50), ("outbox", 50)] {
            let percent = store_plain(counter, table).await;
            assert!(percent <= percent_max, "{table} takes {percent} %");
        }
        first
    });
    shop.run(async |counter| {
        let second = counter.sale(&[("1", "MILK")], "269.70").await;
        assert_eq!(second.total.to_string(), "269.70");
        let stored: Vec<_> = counter.receipts().await.into_iter().map(|ended| ended.receipt).collect();
        assert_eq!(stored, [first, second]);
        counter.verify().await;
    });
}

#[test]
fn an_entry_that_cannot_be_decompressed_is_named() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        counter.sale(&[("1", "MILK")], "89.90").await;
        let cut = "UPDATE journal SET body = SUBSTR(body, 1, 12) WHERE seq = 3";
        run(&counter.database.writer, cut, []).await.expect("it is written");
        let error = till::records::verify_journal(&counter.database).await.expect_err("the journal is broken");
        assert_eq!(error.to_string(), "entry 3 of the journal was changed after it was written");
    });
}
