//! Files that are half-written, repeated, too large, or come while the node cannot take them.

use std::fs;
use std::sync::atomic::Ordering;

use exchange::journal::ExchangeState::{self, Done, Failed, Repeated};
use messages::v1::exchange::ImportRecord;
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::office::{self, ExchangeRig};
use crate::trade;

pub(crate) fn price_list(price: &str) -> String {
    json!({"items": [{"code": "1001", "price": price}]}).to_string()
}

pub(crate) fn prices(office: &ExchangeRig) -> Vec<String> {
    let price = |record| if let ImportRecord::Item(item) = record { Some(item.price?.to_string()) } else { None };
    office.imported().into_iter().filter_map(price).collect()
}

async fn watching(mut settings: Value) -> (ExchangeRig, TempDir) {
    let folder = TempDir::new().expect("a folder");
    (settings["format"], settings["from"], settings["to"]) =
        (json!("json"), json!(folder.path()), json!(folder.path()));
    (ExchangeRig::new(settings).await, folder)
}

async fn states(office: &ExchangeRig) -> Vec<ExchangeState> {
    office.partner.journal(None, 1_000).await.expect("a journal").iter().rev().map(|entry| entry.state).collect()
}

#[actix::test]
async fn invariant_ex3_a_half_written_file_changes_nothing_and_is_read_when_complete() {
    let (office, folder) = watching(json!({})).await;
    let whole = price_list("1.00");
    for name in ["next.json.tmp", "next.json.part", ".next.json"] {
        fs::write(folder.path().join(name), price_list("9.00")).expect("written");
    }
    for length in [0, whole.len() - 2, whole.len()] {
        assert_eq!(office.imported(), []);
        fs::write(folder.path().join("prices.json"), &whole[..length]).expect("written");
        office.partner.receive().await.and(office.partner.receive().await).expect("received");
    }
    assert_eq!((prices(&office), states(&office).await), (vec!["1.00".to_owned()], vec![Failed, Done]));
    assert!(folder.path().join("done/prices.json").exists() && !folder.path().join("prices.json").exists());
}

#[actix::test]
async fn a_file_is_not_read_while_it_grows() {
    let (office, folder) = watching(json!({"settle_ms": 20})).await;
    for price in ["1", "12", "123.00"] {
        fs::write(folder.path().join("prices.json"), price_list(price)).expect("written");
        office.partner.receive().await.expect("received");
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    office.partner.receive().await.expect("received");
    assert_eq!(prices(&office), ["123.00"]);
}

#[actix::test]
async fn a_repeated_file_is_skipped_but_a_price_may_come_back() {
    let (office, folder) = watching(json!({})).await;
    for (name, price) in [("a", "1.00"), ("copy", "1.00"), ("a", "2.00"), ("a", "1.00")] {
        fs::write(folder.path().join(name), price_list(price)).expect("written");
        office.reopen().await.partner.receive().await.expect("received");
    }
    for (key, price) in [("7", "3.00"), ("8", "4.00"), ("7", "3.00"), ("7", "5.00")] {
        office.partner.import("package", Some(key), office::file(price_list(price).as_bytes())).await.expect("taken");
    }
    assert_eq!(prices(&office), ["1.00", "2.00", "1.00", "3.00", "4.00", "5.00"]);
    assert_eq!(states(&office).await, [Done, Repeated, Done, Done, Done, Done, Repeated, Done]);
}

#[actix::test]
async fn files_wait_in_order_for_a_busy_catalogue_and_pass_a_refused_one() {
    let (office, folder) = watching(json!({"file_mb_max": 1})).await;
    for (name, price, padding) in [("a", "1.00", 0), ("b", "2.00", 1 << 20), ("c", "3.00", 0)] {
        fs::write(folder.path().join(name), price_list(price) + &" ".repeat(padding)).expect("written");
    }
    for is_down in [true, true, false] {
        office.port.is_down.store(is_down, Ordering::Relaxed);
        assert_eq!(office.partner.receive().await.is_err(), is_down);
    }
    assert_eq!(prices(&office), ["1.00", "3.00"]);
    assert_eq!(states(&office).await, [Done, Failed, Done]);
}

#[actix::test]
async fn our_own_exports_in_a_shared_folder_are_left_alone() {
    let (office, folder) = watching(json!({})).await;
    office.record(&trade::documents()).await;
    office.partner.send().await.and(office.partner.receive().await).expect("exchanged");
    assert_eq!(states(&office).await, [Done]);
    assert_eq!(office::collect(folder.path()), office::keys_of(&trade::documents()));
}

#[actix::test]
async fn the_journal_drops_old_entries_but_no_unconfirmed_batch() {
    let office = ExchangeRig::new(json!({"format": "json", "user": "erp", "password": "secret"})).await;
    office.record(&trade::documents()[..2]).await;
    let next = async || office.partner.next_batch("sales").await.expect("pulled").expect("a batch").id;
    let unconfirmed = next().await;
    for price in ["1.00", "2.00"] {
        office.partner.import("prices", None, office::file(price_list(price).as_bytes())).await.expect("taken");
        office
            .database
            .writer
            .execute_unprepared("UPDATE exchange_partner SET last_number = 19999")
            .await
            .expect("aged");
    }
    assert_eq!((states(&office).await, next().await), (vec![ExchangeState::Working, Done], unconfirmed));
}
