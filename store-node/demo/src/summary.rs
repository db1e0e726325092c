//! The result of the demonstration: the tills' own journals compared with the books of each back-office.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use db::database::Database;
use domain::receipt::ReceiptKind;
use till::records;

use super::third_party::{DemoSales, ThirdParty};
use crate::chain::Chain;
use crate::closing_check::ClosingCheck;

/// Receipts read from a till at a time.
const PAGE: u64 = 500;

/// The summary, and whether the tills and every back-office agree.
pub(super) async fn reconcile(
    chain: &Chain,
    third_party: Option<&ThirdParty>,
    settle_within: Duration,
) -> anyhow::Result<ClosingCheck> {
    let settled = chain.settle(settle_within).await;
    let mut text = format!("\n{:<12}{:>10}{:>16}{:>12}\n", "till", "receipts", "net", "journal");
    let mut at_tills = DemoSales::default();
    let mut till_names = Vec::new();
    for (store, till) in chain.tills() {
        let database = &chain.till(&store, till)?.database;
        let totals = till_totals(database).await?;
        let journal = match records::verify_journal(database).await {
            Ok(_) => "unbroken".to_owned(),
            Err(error) => error.to_string(),
        };
        let name = format!("{store}/{till}");
        writeln!(text, "{}{journal:>12}", table_row(&name, totals))?;
        at_tills.receipts += totals.receipts;
        at_tills.net += totals.net;
        till_names.push(name);
    }

    let at_head_office = head_office_totals(chain, &till_names).await?;
    writeln!(text, "{}", table_row("tills", at_tills))?;
    writeln!(text, "{}", table_row("head office", at_head_office))?;
    let mut third_party_agrees = None;
    if let Some(third_party) = third_party {
        let totals = third_party.totals_after(&till_names, at_tills.receipts, settle_within).await?;
        writeln!(text, "{}", table_row("third party", totals))?;
        third_party_agrees = Some(totals == at_tills);
    }
    let accounts = super::accounts::reconcile(chain).await?;
    text.push_str(&accounts.text);

    let same = settled.is_ok() && accounts.passed && at_tills == at_head_office;
    let verdict =
        if same { "The head office agrees with the tills." } else { "THE HEAD OFFICE DOES NOT AGREE WITH THE TILLS." };
    writeln!(text, "{verdict}")?;
    match third_party_agrees {
        Some(true) => writeln!(text, "The third-party back-office agrees with the tills.")?,
        Some(false) => writeln!(text, "THE THIRD-PARTY BACK-OFFICE DOES NOT AGREE WITH THE TILLS.")?,
        None => {}
    }
    Ok(ClosingCheck { text, passed: same && third_party_agrees != Some(false) })
}

fn table_row(name: &str, totals: DemoSales) -> String {
    format!("{name:<12}{:>10}{:>16}", totals.receipts, totals.net)
}

async fn till_totals(database: &Database) -> anyhow::Result<DemoSales> {
    let mut totals = DemoSales::default();
    let mut after = 0;
    loop {
        let page = records::receipts(database, after, PAGE).await?;
        let Some(last) = page.last() else { return Ok(totals) };
        after = last.receipt.sequence;
        for ended in page.iter().filter(|ended| ended.is_closed()) {
            totals.receipts += 1;
            match ended.receipt.kind {
                ReceiptKind::Sale => totals.net += ended.receipt.total,
                ReceiptKind::Return => totals.net -= ended.receipt.total,
            }
        }
    }
}

/// Tills in other processes may have joined, so only `till_names` count.
async fn head_office_totals(chain: &Chain, till_names: &[String]) -> anyhow::Result<DemoSales> {
    let args = BTreeMap::from([("by".to_owned(), serde_json::Value::from("till"))]);
    let rows = chain.report("sales", &args, None, None).await??;
    let mut totals = DemoSales::default();
    for row in rows.as_array().into_iter().flatten() {
        let till = row["till"].as_str().unwrap_or_default();
        if till_names.iter().any(|name| name == till) {
            totals.receipts += row["receipts"].as_u64().unwrap_or_default();
            totals.net += row["net"].as_str().unwrap_or_default().parse()?;
        }
    }
    Ok(totals)
}
