//! Shifts that nobody will close, because their till was lost or replaced. Their drawers were never counted.

use std::time::Duration;

use db::QueryExt;
use db::incidents;
use program::feature::NodeContext;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DbErr, FromQueryResult};
use uuid::Uuid;

const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// A shift ends after a day, and a shop may leave its last one open over a weekend.
const OPEN_MAX_MS: i64 = 4 * 86_400_000;
const KIND: &str = "shift_abandoned";

/// Only the last two shifts of each till are checked.
const UNCLOSED: &str = "SELECT s.store, s.till, s.shift, s.opened_ms, t.shift AS latest FROM till_state t \
                        CROSS JOIN shift s WHERE s.store = t.store AND s.till = t.till AND s.shift IN (t.shift, t.shift - 1) \
                        AND s.closed_ms IS NULL AND s.opened_ms IS NOT NULL";

/// `latest` is the number of the till's newest shift.
#[derive(FromQueryResult)]
struct UnclosedShift {
    store: String,
    till: i64,
    shift: i64,
    opened_ms: i64,
    latest: i64,
}

/// Makes one incident of each such shift.
pub fn watch(context: &NodeContext) -> ChildSpec<PeriodicTask> {
    let database = context.database.clone();
    let directory = context.directory.clone();
    let clock = context.clock.clone();
    PeriodicTask::spec("trade/shifts", CHECK_INTERVAL, CHECK_INTERVAL, async move || {
        let directory = directory.current();
        let mut found = Vec::new();
        let unclosed = db::sql(UNCLOSED, []).fetch_rows(&database.reader).await?;
        for UnclosedShift { store, till, shift, opened_ms, latest } in unclosed {
            let name = format!("{store}/{till}");
            let why = if shift < latest {
                "its till has opened another"
            } else if directory.revoked_ms(&name).is_some_and(|revoked_ms| revoked_ms > opened_ms) {
                "its till was revoked"
            // A script moves its clock by days while its shifts stay open.
            } else if clock.is_system() && clock.now_ms() - opened_ms > OPEN_MAX_MS {
                "four days have passed"
            } else {
                continue;
            };
            let text = format!(
                "Shift {shift} of till {till} was not closed, and {why}. Count its drawer against the report of shifts."
            );
            found.extend(incidents::row(
                KIND,
                Uuid::nil(),
                (store, till),
                clock.now_ms(),
                &format!("{name}/{shift}"),
                text,
            ));
        }
        if !found.is_empty() {
            let transaction = database.begin().await?;
            incidents::write(&transaction, found).await?;
            transaction.commit().await?;
        }
        Ok::<(), DbErr>(())
    })
}
