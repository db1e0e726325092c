//! Builds the root's replies after a commit, reading log entries from the stored book.

use crate::machine::book::{self, log_key, space};
use crate::machine::log::{LogEntry, LogRange};
use crate::machine::root::RootOutput;
use crate::machine::wire::RootReply;
use crate::store::{BookStore, StateRow, StoreError};

/// The replies of a root, with the entries that they name.
pub async fn replies(outputs: Vec<RootOutput>, store: &dyn BookStore) -> Result<Vec<RootReply>, StoreError> {
    let mut replies = Vec::with_capacity(outputs.len());
    for output in outputs {
        replies.push(match output {
            RootOutput::Reply(reply) => reply,
            RootOutput::Entries { epoch, ups, downs } => RootReply::Downs {
                epoch,
                ups: entries(store, space::UP, ups).await?,
                downs: entries(store, space::DOWN, downs).await?,
            },
        });
    }
    Ok(replies)
}

async fn entries(store: &dyn BookStore, space: u16, range: LogRange) -> Result<Vec<LogEntry>, StoreError> {
    if range.is_empty() {
        return Ok(Vec::new());
    }
    let from = log_key(range.peer, range.from);
    let to = log_key(range.peer, range.to);
    let limit = usize::try_from(range.to - range.from).unwrap_or(usize::MAX);
    read(store.rows(space, &from, &to, limit).await?)
}

/// Decode rows into log entries.
pub fn read(rows: Vec<StateRow>) -> Result<Vec<LogEntry>, StoreError> {
    rows.iter().map(book::read).collect()
}
