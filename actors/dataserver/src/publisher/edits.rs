//! The changes that pages and the API make. One of a single row is carried out only if the row is still as it was read.

use actix::Message;
use domain::ids::{ItemCode, OperatorNumber};
use domain::item::group::GroupRename;
use domain::item::merge::{ItemMerge, ProductRecode};
use link::datasets::encoded;
use messages::v1::catalogue::{BARCODE_RULES, BarcodeRule, ITEM_PICTURES, Item};
use runtime::actor::{Handle, Scope};
use sea_orm::{DatabaseConnection, DbErr};

use super::{CataloguePublisher, DatasetChange, not_stored};
use crate::browse;
use crate::pictures::ItemPicture;
use crate::requests::{
    NewOperator, PublishError, PublishSummary, PutBarcodeRules, PutItems, PutOperators, PutTillSettings, RemoveItems,
    RemoveOperators, RemoveTillSettings, SettingsKey,
};

/// A row's version at one moment. Read it before the row itself, so that a change between the two reads is noticed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowVersion {
    dataset: &'static str,
    key: String,
    /// `None` if the row never existed.
    version: Option<u64>,
}

impl RowVersion {
    pub async fn read(reader: &DatabaseConnection, dataset: &'static str, key: &str) -> Result<RowVersion, DbErr> {
        let version = encoded::row_version(reader, dataset, key).await?;
        Ok(RowVersion { dataset, key: key.to_owned(), version })
    }
}

#[derive(Clone, Debug)]
pub enum RowEdit {
    PutItem(Box<Item>),
    PutItems(Vec<Item>),
    PutBarcodeRules(Vec<BarcodeRule>),
    RemoveBarcodeRule {
        key: String,
    },
    RemoveItem(ItemCode),
    /// Nothing is done unless all items of `before` are still as they were read.
    ReplaceItems {
        before: Vec<Item>,
        after: Vec<Item>,
    },
    RemoveItems(Vec<ItemCode>),
    RenameGroup(GroupRename),
    MergeItem(ItemMerge),
    RecodeProduct(ProductRecode),
    PutPicture {
        code: ItemCode,
        picture: ItemPicture,
    },
    RemovePicture(ItemCode),
    PutOperator(NewOperator),
    RenumberOperator {
        from: OperatorNumber,
        to: OperatorNumber,
    },
    /// The person who gave up the number `from` at `until_ms` works on with `to`.
    ContinueOperator {
        from: OperatorNumber,
        until_ms: i64,
        to: OperatorNumber,
    },
    RemoveOperator(OperatorNumber),
    PutSettings(PutTillSettings),
    RemoveSettings(SettingsKey),
}

/// Change one row, provided that it still has the version `expected`, if one is given.
///
/// Sender: console, REST. Answer: what changed; `None` if somebody else was first, and nothing was done.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Option<PublishSummary>, PublishError>")]
pub struct EditRow {
    pub expected: Option<RowVersion>,
    pub edit: RowEdit,
}

impl Handle<EditRow> for CataloguePublisher {
    async fn handle(&mut self, message: EditRow, scope: &Scope<Self>) -> Result<Option<PublishSummary>, PublishError> {
        if let Some(expected) = message.expected {
            let current = RowVersion::read(&self.ports.database.reader, expected.dataset, &expected.key).await;
            if current.map_err(not_stored)? != expected {
                return Ok(None);
            }
        }
        let published = match message.edit {
            RowEdit::PutItem(item) => self.handle(PutItems { items: vec![*item] }, scope).await,
            RowEdit::PutItems(items) => self.handle(PutItems { items }, scope).await,
            RowEdit::PutBarcodeRules(rules) => self.handle(PutBarcodeRules { rules }, scope).await,
            RowEdit::RemoveBarcodeRule { key } => self.publish(BARCODE_RULES, DatasetChange::Remove(vec![key])).await,
            RowEdit::RemoveItem(code) => self.handle(RemoveItems { codes: vec![code] }, scope).await,
            RowEdit::ReplaceItems { before, after } => {
                let codes = Vec::from_iter(before.iter().map(|item| item.code.0.clone()));
                if browse::with_codes(&self.ports.database.reader, &codes).await.map_err(not_stored)? != before {
                    return Ok(None);
                }
                self.handle(PutItems { items: after }, scope).await
            }
            RowEdit::RemoveItems(codes) => self.handle(RemoveItems { codes }, scope).await,
            RowEdit::RenameGroup(rename) => self.rename_group(&rename).await,
            RowEdit::MergeItem(merge) => self.merge_item(&merge).await,
            RowEdit::RecodeProduct(recode) => self.recode_product(&recode).await,
            RowEdit::PutPicture { code, picture } => {
                self.publish(ITEM_PICTURES, DatasetChange::Put(vec![(code.0, picture.0)])).await
            }
            RowEdit::RemovePicture(code) => self.publish(ITEM_PICTURES, DatasetChange::Remove(vec![code.0])).await,
            RowEdit::PutOperator(operator) => self.handle(PutOperators { operators: vec![operator] }, scope).await,
            RowEdit::RenumberOperator { from, to } => self.renumber(from, to).await,
            RowEdit::ContinueOperator { from, until_ms, to } => self.continue_operator(from, until_ms, to).await,
            RowEdit::RemoveOperator(number) => self.handle(RemoveOperators { numbers: vec![number] }, scope).await,
            RowEdit::PutSettings(put) => self.handle(put, scope).await,
            RowEdit::RemoveSettings(key) => self.handle(RemoveTillSettings { key }, scope).await,
        };
        published.map(Some)
    }
}
