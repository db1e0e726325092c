//! The head office's side: it commits a store's entries together with that store's cursor.

use db::QueryExt;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use sea_orm::Value;

use super::{ENTRIES_MAX, EntryCursor, HandInEntries};

pub struct HandInTables {
    /// Its key must make a repeated entry harmless.
    pub entries: UpsertSpec,
    /// This table has the columns `store`, `position` and `mark`.
    pub cursors: &'static str,
}

impl HandInTables {
    /// `to_rows` turns the entries into the values to write. A late copy of a request may set the cursor back, which
    /// only makes the store send some entries again.
    pub async fn take<E, Rows: Future<Output = anyhow::Result<Vec<Value>>>>(
        &self,
        database: &Database,
        store: &str,
        handed: HandInEntries<E>,
        to_rows: impl FnOnce(Vec<E>) -> Rows,
    ) -> anyhow::Result<EntryCursor> {
        let HandInEntries { after, entries, last } = handed;
        anyhow::ensure!(entries.len() <= ENTRIES_MAX, "a request takes at most {ENTRIES_MAX} entries");
        let select = db::sql(format!("SELECT position, mark FROM {} WHERE store = $1", self.cursors), [store.into()]);
        let cursor: EntryCursor = select.fetch_row(&database.reader).await?.unwrap_or_default();
        let leaves_gap = after != cursor && after != EntryCursor::default();
        if entries.is_empty() || leaves_gap {
            return Ok(cursor);
        }

        let rows = to_rows(entries).await?;
        let cursors =
            UpsertSpec { key: &["store"], replace: &["position", "mark"], ..UpsertSpec::new(self.cursors, &[]) };
        let transaction = database.begin().await?;
        bulk::write(&transaction, &self.entries, rows).await?;
        bulk::write(&transaction, &cursors, vec![store.into(), last.position.into(), last.mark.into()]).await?;
        transaction.commit().await?;
        Ok(last)
    }
}
