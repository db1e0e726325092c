//! The result of the demonstration: the tills' own journals compared with the books of each back-office.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use domain::money::Money;
use domain::receipt::ReceiptKind;
use till::records;

use super::third_party::ThirdParty;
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
    let mut receipts = 0_u64;
    let mut net = Money::ZERO;
    let mut text = format!("\n{:<12}{:>10}{:>16}{:>12}\n", "till", "receipts", "net", "journal");
    for (store, till) in chain.tills() {
        let database = &chain.till(&store, till)?.database;
        let mut own = 0_u64;
        let mut sum = Money::ZERO;
        let mut after = 0;
        loop {
            let page = records::receipts(database, after, PAGE).await?;
            let Some(last) = page.last() else { break };
            after = last.receipt.sequence;
            for ended in page.iter().filter(|ended| ended.is_closed()) {
                own += 1;
                match ended.receipt.kind {
                    ReceiptKind::Sale => sum += ended.receipt.total,
                    ReceiptKind::Return => sum -= ended.receipt.total,
                }
            }
        }
        let journal = match records::verify_journal(database).await {
            Ok(_) => "unbroken".to_owned(),
            Err(error) => error.to_string(),
        };
        writeln!(text, "{:<12}{own:>10}{sum:>16}{journal:>12}", format!("{store}/{till}"))?;
        receipts += own;
        net += sum;
    }
    let args = BTreeMap::from([("by".to_owned(), serde_json::Value::from("till"))]);
    let rows = chain.report("sales", &args, None, None).await??;
    // Tills in other processes may have joined; they are not compared.
    let ours: Vec<String> = chain.tills().iter().map(|(store, till)| format!("{store}/{till}")).collect();
    let mut hq_receipts = 0_u64;
    let mut hq_net = Money::ZERO;
    for row in rows.as_array().into_iter().flatten() {
        let till = row["till"].as_str().unwrap_or_default();
        if ours.iter().any(|ours| ours == till) {
            hq_receipts += row["receipts"].as_u64().unwrap_or_default();
            hq_net += row["net"].as_str().unwrap_or_default().parse()?;
        }
    }
    writeln!(text, "{:<12}{receipts:>10}{net:>16}", "tills")?;
    writeln!(text, "{:<12}{hq_receipts:>10}{hq_net:>16}", "head office")?;
    let mut third_party_agrees = None;
    if let Some(third_party) = third_party {
        let (taken, taken_net) = third_party.totals_after(&ours, receipts, settle_within).await?;
        writeln!(text, "{:<12}{taken:>10}{taken_net:>16}", "third party")?;
        third_party_agrees = Some((taken, taken_net) == (receipts, net));
    }
    let accounts = super::accounts::reconcile(chain).await?;
    text.push_str(&accounts.text);
    let same = settled.is_ok() && accounts.passed && (receipts, net) == (hq_receipts, hq_net);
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
