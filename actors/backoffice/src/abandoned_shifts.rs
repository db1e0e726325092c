//! Shifts that nobody will close, because their till was lost or replaced. Their drawers were never counted.

use std::time::Duration;

use db::QueryExt;
use db::database::Database;
use db::incidents;
use messages::v1::business::Directory;
use program::feature::NodeContext;
use runtime::clock::{Clock, DAY_MS};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use uuid::Uuid;

const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// A shift ends after a day, and a shop may leave its last one open over a weekend.
const OPEN_MAX_MS: i64 = 4 * DAY_MS;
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
        report_abandoned(&database, &directory.current(), &clock).await
    })
}

async fn report_abandoned(database: &Database, directory: &Directory, clock: &Clock) -> Result<(), DbErr> {
    let mut rows = Vec::new();
    for unclosed in db::sql(UNCLOSED, []).fetch_rows::<UnclosedShift>(&database.reader).await? {
        let Some(why) = why_abandoned(&unclosed, directory, clock) else { continue };
        let UnclosedShift { store, till, shift, .. } = unclosed;
        let about = subject(&store, till, shift);
        let text = format!(
            "Shift {shift} of till {till} was not closed, and {why}. Close it at the till if it is still open there, \
             or count its drawer against its receipts."
        );
        rows.extend(incidents::row(KIND, Uuid::nil(), (store, till), clock.now_ms(), &about, text));
    }
    if rows.is_empty() {
        return Ok(());
    }

    let transaction = database.begin().await?;
    incidents::write(&transaction, rows).await?;
    transaction.commit().await
}

fn subject(store: &str, till: i64, shift: i64) -> String {
    format!("{store}/{till}/{shift}")
}

/// A till that was only cut off has closed its shift after all.
pub(crate) async fn withdraw(db: &DatabaseTransaction, store: &str, till: i64, shift: i64) -> Result<(), DbErr> {
    incidents::withdraw(db, KIND, Uuid::nil(), &subject(store, till, shift)).await
}

/// Returns `None` while somebody may still close the shift.
fn why_abandoned(unclosed: &UnclosedShift, directory: &Directory, clock: &Clock) -> Option<&'static str> {
    if unclosed.shift < unclosed.latest {
        return Some("its till has opened another");
    }
    let revoked_ms = directory.revoked_ms(&format!("{}/{}", unclosed.store, unclosed.till));
    if revoked_ms.is_some_and(|revoked_ms| revoked_ms > unclosed.opened_ms) {
        return Some("its till was revoked");
    }
    // A script moves its clock by days while its shifts stay open.
    if clock.is_system() && clock.trusted().ms() - unclosed.opened_ms > OPEN_MAX_MS {
        return Some("four days have passed");
    }
    None
}
