//! The table `record`, in which a restaurant's or a venue's actor keeps its state on SQLite: rows of MessagePack, each with
//! a kind and an id.

use std::collections::HashSet;
use std::hash::Hash;

use sea_orm::{DatabaseTransaction, DbErr, Value};

use crate::RawSql;
use crate::bulk::{self, BulkStatement, UpsertSpec};
use crate::writes::Writes;

const PUT: UpsertSpec = UpsertSpec { key: &["kind", "id"], replace: &["body"], ..UpsertSpec::new("record", &[]) };
const DELETE: BulkStatement = BulkStatement::Custom {
    text: "DELETE FROM record WHERE (kind, id) IN (SELECT column1, column2 FROM ({rows}))",
    width: 2,
};

#[derive(Clone, PartialEq, Eq, Hash)]
struct RecordKey<Id> {
    kind: &'static str,
    id: Id,
}

struct PendingRecord<Id> {
    key: RecordKey<Id>,
    body: Vec<u8>,
}

/// The writes of one transaction. Every command waits for them, so they reach the database in one trip.
#[derive(Default)]
pub struct RecordBatch<Id> {
    deleted: Vec<RecordKey<Id>>,
    /// They are written after the deletions, in this order.
    stored: Vec<PendingRecord<Id>>,
    stored_keys: HashSet<RecordKey<Id>>,
    /// These change other tables.
    statements: Vec<RawSql>,
}

impl<Id: Clone + Eq + Hash + Into<Value>> RecordBatch<Id> {
    pub fn is_empty(&self) -> bool {
        self.deleted.is_empty() && self.stored.is_empty() && self.statements.is_empty()
    }

    pub fn push(&mut self, statement: RawSql) {
        self.statements.push(statement);
    }

    pub fn put(&mut self, kind: &'static str, id: Id, body: Vec<u8>) {
        let key = RecordKey { kind, id };
        self.stored_keys.insert(key.clone());
        self.stored.push(PendingRecord { key, body });
    }

    pub fn delete(&mut self, kind: &'static str, id: Id) {
        let key = RecordKey { kind, id };
        if self.stored_keys.remove(&key) {
            self.stored.retain(|record| record.key != key);
        }
        self.deleted.push(key);
    }

    pub async fn write(self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let mut writes = Writes::new(transaction);
        let key = |RecordKey { kind, id }: RecordKey<Id>| [Value::from(kind), id.into()];
        bulk::add_custom(&mut writes, DELETE, self.deleted.into_iter().flat_map(key).collect()).await?;
        let row = |PendingRecord { key, body }: PendingRecord<Id>| [Value::from(key.kind), key.id.into(), body.into()];
        bulk::add(&mut writes, &PUT, self.stored.into_iter().flat_map(row).collect()).await?;
        for statement in self.statements {
            writes.add(statement).await?;
        }
        writes.flush().await
    }
}
