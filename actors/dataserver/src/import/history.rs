//! The blocks of the last import, which the database keeps so that it can be undone.

use db::{Executor, QueryExt};
use messages::v1::catalogue::ITEMS;
use migrations::dataserver::import_block;
use sea_orm::{ColumnTrait, Condition, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, Set};

/// A place where blocks are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UndoShelf {
    /// It has only the last import into this dataset.
    Last(&'static str),
    /// It has all that moving in has done to the items.
    MovingIn,
}

/// Names a stored block. Import ids sort by time.
#[derive(Clone, Debug)]
pub(crate) struct BlockId {
    shelf: UndoShelf,
    pub(crate) dataset: &'static str,
    pub(crate) import: String,
    pub(crate) number: i64,
    pub(crate) file: String,
}

#[derive(FromQueryResult)]
struct BlockHeader {
    import_id: String,
    number: i64,
    file: String,
}

impl UndoShelf {
    fn name(self) -> &'static str {
        match self {
            UndoShelf::Last(dataset) => dataset,
            UndoShelf::MovingIn => "move_in",
        }
    }

    pub(crate) fn first_block(self, import: &str, file: &str) -> BlockId {
        let dataset = if self == UndoShelf::MovingIn { ITEMS } else { self.name() };
        BlockId { shelf: self, dataset, import: import.to_owned(), number: 0, file: file.to_owned() }
    }

    pub(crate) async fn clear(self, db: &dyn Executor) -> Result<(), DbErr> {
        let all = import_block::Entity::delete_many().filter(import_block::Column::Dataset.eq(self.name()));
        all.execute(db).await.map(drop)
    }

    /// Returns the last block of the import that can be undone.
    pub(crate) async fn last_block(self, db: &dyn Executor) -> Result<Option<BlockId>, DbErr> {
        use import_block::{Column, Entity};
        let last = Entity::find()
            .select_only()
            .columns([Column::ImportId, Column::Number, Column::File])
            .filter(Column::Dataset.eq(self.name()))
            .order_by_desc(Column::ImportId)
            .order_by_desc(Column::Number)
            .limit(1)
            .fetch_row(db)
            .await?;
        Ok(last
            .map(|BlockHeader { import_id, number, file }| BlockId { number, ..self.first_block(&import_id, &file) }))
    }
}

impl BlockId {
    fn key(&self) -> Condition {
        Condition::all()
            .add(import_block::Column::Dataset.eq(self.shelf.name()))
            .add(import_block::Column::ImportId.eq(&self.import))
            .add(import_block::Column::Number.eq(self.number))
    }

    pub(crate) async fn load(&self, db: &dyn Executor) -> Result<Option<Vec<u8>>, DbErr> {
        import_block::Entity::find()
            .select_only()
            .column(import_block::Column::Edits)
            .filter(self.key())
            .fetch_value(db)
            .await
    }

    pub(crate) async fn store(&self, db: &dyn Executor, packed: &[u8]) -> Result<(), DbErr> {
        if self.number == 0 && self.shelf != UndoShelf::MovingIn {
            self.shelf.clear(db).await?;
        }
        let block = import_block::ActiveModel {
            dataset: Set(self.shelf.name().to_owned()),
            import_id: Set(self.import.clone()),
            number: Set(self.number),
            file: Set(self.file.clone()),
            edits: Set(packed.to_vec()),
        };
        import_block::Entity::insert(block).execute(db).await.map(drop)
    }

    pub(crate) async fn delete(&self, db: &dyn Executor) -> Result<(), DbErr> {
        import_block::Entity::delete_many().filter(self.key()).execute(db).await.map(drop)
    }
}
