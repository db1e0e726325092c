//! Named taxes from the head office's settings through tills to its reports.

mod products;
mod sales;
mod witnesses;

use backoffice::rebuild::{RebuildScope, rebuild};
use demo::chain::{Chain, ChainOptions};
use demo::replay::runner::Runner;
use runtime::clock::Clock;
use sandbox::{in_system, options, parse, unexpected};
use serde_json::Value;

/// Runs `script` on tills without a fiscal device: every expectation must be met, and nothing else may be refused. The
/// head office's sums must then be those that its receipts make.
#[track_caller]
fn check(script: &str) {
    let operations = parse(script);
    in_system(async {
        let data = tempfile::tempdir().expect("a temporary folder");
        let clock = Clock::by_hand(operations[0].at);
        let options = ChainOptions { has_fiscal_devices: false, ..options(data.path(), clock) };
        let mut runner = Runner::new(Chain::start(options).await.expect("the chain starts"), false);
        let mut out = Vec::new();
        let summary = runner.run(&operations, &mut out, |_| {}).await.expect("no node fails");
        let results = serde_json::Deserializer::from_slice(&out).into_iter::<Value>();
        let results: Vec<Value> = results.collect::<Result<_, _>>().expect("results are JSON");
        let database = runner.chain().hq().expect("a head office").database().clone();
        let incidents = backoffice::incidents::newest(&database.reader, None, 10).await.expect("incidents");
        let rebuilt = rebuild(&database, false, RebuildScope::Everything).await.expect("the sums are checked");
        runner.into_chain().stop().await;
        assert!(summary.all_met(), "not as expected:\n{}", unexpected(&results).join("\n"));
        assert!(incidents.is_empty(), "{incidents:?}");
        assert_eq!(rebuilt.differences, 0, "{rebuilt:?}");
    });
}
