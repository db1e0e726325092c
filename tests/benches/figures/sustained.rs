//! The rate that a head office sustains with stock, promotions and a webhook, beside its rate without them.
//!
//! `OPENSTORE_BENCH_SECONDS`, `_STORES`, `_ITEMS`, `_PROCESSES` and `_EVENTS_PER_CALL` change the run.

use std::time::Duration;

use crate::chain_load::{LoadPlan, ReceiptFollowers, bench_setting, events_per_call, rate_over, run_load};
use crate::table::Table;

/// A run without followers takes this part of the time. Its database stays smaller, which favours it. There is one
/// before and one after, because a shared machine's speed drifts.
const BASELINE_DIVISOR: u32 = 5;
const SHOWN_PERIODS: usize = 10;
const STOCK_LAG_AIM: Duration = Duration::from_secs(5);

pub(crate) async fn measure(table: &mut Table) {
    let plan = LoadPlan {
        processes: bench_setting("PROCESSES", 1),
        stores: bench_setting("STORES", 1_000),
        followers: ReceiptFollowers::All,
        duration: Duration::from_secs(bench_setting("SECONDS", 600)),
    };
    let baseline = LoadPlan { followers: ReceiptFollowers::None, duration: plan.duration / BASELINE_DIVISOR, ..plan };
    let before = run_load(baseline).await;
    let full = run_load(plan).await;
    let after = run_load(baseline).await;

    let with = rate_over(&full.samples);
    let without = rate_over(&before.samples).midpoint(rate_over(&after.samples));
    table.row(
        "receipts with all that follows",
        format!("{with:.0} /s"),
        format!("without stock, promotions and webhook: {without:.0} /s"),
        with / without,
    );
    table.note(format!(
        "{} stores for {:?}; processes: {}; {}",
        plan.stores, plan.duration, plan.processes, full.database
    ));
    let periods = full.samples.chunks_exact((full.samples.len() / SHOWN_PERIODS).max(2));
    let rates = Vec::from_iter(periods.map(|period| format!("{:.0}", rate_over(period))));
    table.note(format!("receipts a second as the run went on: {}", rates.join(", ")));
    for (label, result) in [("with", &full), ("without, before", &before), ("without, after", &after)] {
        for line in result.costs() {
            table.note(format!("{label}: {line}"));
        }
    }

    let lag = full.samples.iter().map(|sample| sample.stock_lag).max().unwrap_or_default();
    table.row(
        "stock's greatest lag",
        format!("{:.1} s", lag.as_secs_f64()),
        format!("the aim: {STOCK_LAG_AIM:?}"),
        lag.div_duration_f64(STOCK_LAG_AIM),
    );
    let backlog = full.samples.iter().map(|sample| sample.webhook_backlog).max().unwrap_or_default();
    table.row(
        "the webhook's greatest backlog",
        format!("{backlog} receipts"),
        format!("those of one second: {with:.0}"),
        backlog as f64 / with,
    );
    let last_backlog = full.samples.last().map_or(0, |sample| sample.webhook_backlog);
    table.note(format!("{last_backlog} at the end, with up to {} receipts a call", events_per_call()));
    table.note("every receipt counts once in the sums, in stock, in promotions and at the webhook".to_owned());
}
