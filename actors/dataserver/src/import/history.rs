//! What imports keep in the database: the blocks of the last one, and people's own column mappings.

use db::scratch::sql;
use messages::codec::{from_body, to_body};
use sea_orm::{ConnectionTrait, DbErr, Value};

use super::layout::ColumnMapping;

/// Mappings kept for each dataset; the least recently used go first.
const MAPPINGS_MAX: i64 = 100;

/// Names a stored block. Import ids sort by time.
#[derive(Clone, Debug)]
pub(crate) struct BlockId {
    pub(crate) dataset: &'static str,
    pub(crate) import: String,
    pub(crate) number: i64,
    pub(crate) file: String,
}

impl BlockId {
    /// The last block of the import that can be undone.
    pub(crate) async fn last(db: &impl ConnectionTrait, dataset: &'static str) -> Result<Option<BlockId>, DbErr> {
        let select = "SELECT import_id, number, file FROM import_block WHERE dataset = $1 \
                      ORDER BY import_id DESC, number DESC LIMIT 1";
        let Some(row) = db.query_one_raw(sql(db, select, [dataset.into()])).await? else { return Ok(None) };
        let (import, number, file) = row.try_get_many_by_index()?;
        Ok(Some(BlockId { dataset, import, number, file }))
    }

    fn key(&self) -> [Value; 3] {
        [self.dataset.into(), self.import.as_str().into(), self.number.into()]
    }

    pub(crate) async fn load(&self, db: &impl ConnectionTrait) -> Result<Option<Vec<u8>>, DbErr> {
        let select = "SELECT edits FROM import_block WHERE dataset = $1 AND import_id = $2 AND number = $3";
        db.query_one_raw(sql(db, select, self.key())).await?.map(|row| row.try_get_by_index(0)).transpose()
    }

    /// The first block of an import replaces the import before it.
    pub(crate) async fn store(&self, db: &impl ConnectionTrait, packed: &[u8]) -> Result<(), DbErr> {
        if self.number == 0 {
            db.execute_raw(sql(db, "DELETE FROM import_block WHERE dataset = $1", [self.dataset.into()])).await?;
        }
        let insert = "INSERT INTO import_block (dataset, import_id, number, file, edits) VALUES ($1, $2, $3, $4, $5)";
        let values: Vec<Value> = self.key().into_iter().chain([self.file.as_str().into(), packed.into()]).collect();
        db.execute_raw(sql(db, insert, values)).await.map(drop)
    }

    pub(crate) async fn delete(&self, db: &impl ConnectionTrait) -> Result<(), DbErr> {
        let delete = "DELETE FROM import_block WHERE dataset = $1 AND import_id = $2 AND number = $3";
        db.execute_raw(sql(db, delete, self.key())).await.map(drop)
    }
}

/// The remembered mappings, newest first.
pub(crate) async fn mappings(db: &impl ConnectionTrait, dataset: &str) -> Result<Vec<ColumnMapping>, DbErr> {
    let select = "SELECT mapping FROM import_mapping WHERE dataset = $1 ORDER BY import_id DESC";
    let rows = db.query_all_raw(sql(db, select, [dataset.into()])).await?;
    let decode = |body: Vec<u8>| from_body(&body).map_err(|error| DbErr::Custom(error.to_string()));
    rows.iter().map(|row| decode(row.try_get_by_index(0)?)).collect()
}

pub(crate) async fn remember(
    db: &impl ConnectionTrait,
    dataset: &str,
    import: &str,
    mapping: &ColumnMapping,
) -> Result<(), DbErr> {
    let put = "INSERT INTO import_mapping (dataset, header_hash, import_id, mapping) VALUES ($1, $2, $3, $4) \
               ON CONFLICT (dataset, header_hash) DO UPDATE SET import_id = $3, mapping = $4";
    let values = [dataset.into(), mapping.header_hash().into(), import.into(), to_body(mapping).into()];
    db.execute_raw(sql(db, put, values)).await?;
    let trim = "DELETE FROM import_mapping WHERE dataset = $1 AND import_id NOT IN \
                (SELECT import_id FROM import_mapping WHERE dataset = $1 ORDER BY import_id DESC LIMIT $2)";
    db.execute_raw(sql(db, trim, [dataset.into(), MAPPINGS_MAX.into()])).await.map(drop)
}
