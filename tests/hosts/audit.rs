//! Compares what the head office tells programs with what the tills and the web shop have counted.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use futures_util::future::join_all;
use rust_decimal::Decimal;
use serde_json::Value;
use tokio::time::Instant;

use crate::hosts::chain::{HostedChain, OPENING_BALANCE, OfficeClient, ask_office, database_url, program_path, until};
use crate::hosts::host::{Host, OFFICES, SHOPS};
use crate::hosts::trading::{WEB_CARD, card_of};

/// A place where each receipt must count once.
#[derive(Clone, Copy, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Ledger {
    Reports,
    Stock,
    Accounts,
    Exports,
}

pub(crate) const LEDGERS: [Ledger; 4] = [Ledger::Reports, Ledger::Stock, Ledger::Accounts, Ledger::Exports];

fn whole_number(text: &Value) -> i64 {
    let number: Decimal = text.as_str().unwrap_or_else(|| panic!("{text} is no decimal")).parse().unwrap();
    assert!(number.is_integer(), "{number}");
    number.try_into().unwrap()
}

async fn balance(client: &OfficeClient, card: &str, wallet: &str) -> Result<i64, String> {
    let answer = client.ask(&format!("/api/accounts/customers/{card}/balance?wallet={wallet}"), &[]).await?;
    Ok(whole_number(&answer["balance"]))
}

fn exported_receipts(chain: &HostedChain, shop: Host) -> Result<i64, String> {
    let mut numbers = BTreeSet::new();
    let files = fs::read_dir(chain.path("erp")).map_err(|error| error.to_string())?.map(Result::unwrap);
    for file in files.filter(|file| !file.file_name().to_string_lossy().starts_with('.')) {
        let batch: Value = serde_json::from_slice(&fs::read(file.path()).unwrap()).unwrap();
        for receipt in batch["receipts"].as_array().into_iter().flatten().filter(|it| it["store"] == shop.0) {
            assert!(numbers.insert(receipt["number"].as_i64().unwrap()), "it was exported twice: {receipt}");
        }
    }
    Ok(numbers.len().try_into().unwrap())
}

impl Ledger {
    async fn receipts_of(self, shop: Host, chain: &HostedChain, client: &OfficeClient) -> Result<i64, String> {
        match self {
            Ledger::Reports => {
                let rows = client.ask("/api/v1/reports/sales?by=store&format=json", &[]).await?;
                let row = rows.as_array().unwrap().iter().find(|row| row["store"] == shop.0).ok_or("no sales")?;
                assert_eq!(row["receipts"], whole_number(&row["sales"]), "{row}");
                Ok(whole_number(&row["sales"]))
            }
            Ledger::Stock => {
                let stock = client.ask(&format!("/api/v1/stock/levels?store={}", shop.0), &[]).await?;
                Ok(OPENING_BALANCE - whole_number(&stock["levels"][0]["quantity"]))
            }
            Ledger::Accounts => balance(client, &card_of(shop), "points").await,
            Ledger::Exports => exported_receipts(chain, shop),
        }
    }

    /// Waits until it has at least `wanted` receipts of each shop, and returns how many it has.
    async fn reaches(self, chain: &HostedChain, wanted: &[i64]) -> Vec<i64> {
        let client = OfficeClient::default();
        let mut counts = Vec::new();
        for (shop, wanted) in SHOPS.into_iter().zip(wanted) {
            let look = async || {
                let count = self.receipts_of(shop, chain, &client).await?;
                if count >= *wanted { Ok(count) } else { Err(count.to_string()) }
            };
            counts.push(until(&format!("{wanted} receipts of {} in {self}", shop.0), look).await);
        }
        counts
    }
}

/// Waits until the ledgers have a sale that each till has yet to begin, and says how long after `since` that was.
pub(crate) async fn recovery(chain: &HostedChain, ledgers: &[Ledger], since: Instant) -> String {
    let wanted: Vec<i64> = chain.tally.receipts().iter().map(|closed| closed + 2).collect();
    let times = ledgers.iter().map(async |ledger| {
        ledger.reaches(chain, &wanted).await;
        format!("{ledger} {:.0?}", since.elapsed())
    });
    join_all(times).await.join(", ")
}

/// Waits until receipts of all tills get through without a gateway bypassing NATS.
pub(crate) async fn stream_recovery(chain: &HostedChain, since: Instant) -> Duration {
    until("receipts that do not bypass NATS", async || {
        let before = bypassed_batches().await?;
        let elapsed = since.elapsed();
        recovery(chain, &[Ledger::Reports], since).await;
        let bypassed = bypassed_batches().await? - before;
        if bypassed == 0 { Ok(elapsed) } else { Err(format!("{bypassed} batches did")) }
    })
    .await
}

async fn bypassed_batches() -> Result<u64, String> {
    let mut batches = 0;
    for office in OFFICES {
        let tree = ask_office(office, "/ops/tree", &[]).await?;
        let gateway = tree["children"].as_array().unwrap().iter().find(|child| child["path"] == "processes/answers");
        batches += gateway.unwrap()["state"]["bypassed"].as_u64().ok_or("the gateway shows no state")?;
    }
    Ok(batches)
}

/// Nobody may trade meanwhile.
pub(crate) async fn counts_once(chain: &HostedChain) {
    let sold = chain.tally.receipts();
    join_all(LEDGERS.map(async |ledger| assert_eq!(ledger.reaches(chain, &sold).await, sold, "{ledger}"))).await;

    let client = OfficeClient::default();
    let has_money = async |card: &str, expected: i64| {
        let look = async || {
            let found = balance(&client, card, "prepaid").await?;
            if found == expected { Ok(()) } else { Err(found.to_string()) }
        };
        until(&format!("a balance of {expected} on card {card}"), look).await;
    };
    for (shop, till) in SHOPS.into_iter().zip(&chain.tally.tills) {
        has_money(&card_of(shop), OPENING_BALANCE - till.paid_from_account.get()).await;
    }
    has_money(WEB_CARD, chain.tally.top_ups.get()).await;
}

/// Replays the book of accounts. This also shows that commands and backups find the present primary.
pub(crate) async fn verify_book(chain: &HostedChain) {
    assert!(chain.tally.tills.iter().all(|till| till.paid_from_account.get() > 0), "{}", chain.tally);
    OFFICES[1].run(&[&program_path("hq-node"), "accounts", "verify", "--database", &database_url()]).await;
    chain.office_command(OFFICES[2], &["backup", &chain.path("backup"), "--pg-dump"]).await.unwrap();
}
