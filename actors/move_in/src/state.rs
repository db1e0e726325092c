//! The state of the move. It is one row, so that any process can go on with it, also after a restart.

use chrono::NaiveDate;
use db::database::Database;
use db::json::{from_json, to_json};
use db::{Executor, QueryExt};
use domain::ids::StoreId;
use domain::validation_error;
use imports::{FileOptions, FlowError};
use messages::v1::settings::TaxRules;
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};
use web::texts::Language;

use crate::proof::fixes::ProofFix;
use crate::recognition::FileKind;
use crate::tally::ContentTally;

/// A change is tried this often while others keep coming first.
const TRIES_MAX: usize = 10;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct MoveState {
    /// It rises with every change.
    #[serde(skip)]
    pub(crate) revision: i64,
    pub(crate) files: Vec<MoveFile>,
    /// The owner has chosen these, and they are made when the business moves in.
    pub(crate) fixes: Vec<ProofFix>,
    pub(crate) linked_pictures: LinkedPictures,
    pub(crate) task: Option<MoveTask>,
    /// The last task has stopped for this reason, in the language of whoever started it.
    pub(crate) failure: Option<String>,
    /// The last task has these things to say, in the same language.
    pub(crate) remarks: Vec<String>,
    /// It is there from the start of a move until the first sale.
    pub(crate) undo: Option<MoveUndo>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct MoveFile {
    /// It is a digest of the content, and names the stored parts.
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) bytes: u64,
    pub(crate) added_ms: i64,
    /// It is `None` until somebody says what a file with unknown headings lists.
    pub(crate) kind: Option<FileKind>,
    pub(crate) options: FileOptions,
    /// A file of items is read once more for its stock, with these choices.
    pub(crate) stock_options: FileOptions,
    pub(crate) moved: Option<MovedFile>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct MovedFile {
    pub(crate) tallies: Vec<ContentTally>,
    pub(crate) system: Option<String>,
    /// The content is still stored, so that an undo leads back to the proof.
    pub(crate) is_kept: bool,
}

/// It says what is to happen with the pictures whose addresses are in the files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LinkedPictures {
    #[default]
    Left,
    Wanted,
    Fetched,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct MoveTask {
    pub(crate) kind: MoveTaskKind,
    pub(crate) who: String,
    pub(crate) language: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MoveTaskKind {
    Move,
    Undo,
    RemoveHistory,
}

impl MoveTask {
    pub(crate) fn language(&self) -> Language {
        Language::with_code(&self.language).unwrap_or_default()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct MoveUndo {
    pub(crate) began_ms: i64,
    /// The stock counts of the move have this reference.
    pub(crate) reference: String,
    /// When the move began, the tills had made `receipts_before` receipts since this day.
    pub(crate) counted_since: NaiveDate,
    pub(crate) receipts_before: i64,
    /// The history was not empty then. It is from an earlier move, and stays.
    pub(crate) had_history: bool,
    pub(crate) customer_imports: Vec<String>,
    /// This file of customers is begun and not finished, and the snapshot from before it is stored.
    pub(crate) begun_customers: Option<String>,
    pub(crate) taxes: Vec<ReplacedTaxes>,
    /// They were made, and wait again after an undo.
    pub(crate) fixes: Vec<ProofFix>,
    /// These are stored like files, in the order in which they were made.
    pub(crate) stock_records: Vec<String>,
    pub(crate) picture_records: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ReplacedTaxes {
    pub(crate) store: Option<StoreId>,
    pub(crate) before: Option<TaxRules>,
    pub(crate) after: TaxRules,
}

impl MoveUndo {
    pub(crate) async fn count_receipts(db: &dyn Executor, since: NaiveDate, store: Option<&str>) -> Result<i64, DbErr> {
        let far_ahead = since + chrono::Months::new(2_400);
        trade::sales::count_receipts(db, since..=far_ahead, store).await
    }

    pub(crate) async fn has_sold(&self, db: &dyn Executor) -> Result<bool, DbErr> {
        Ok(MoveUndo::count_receipts(db, self.counted_since, None).await? > self.receipts_before)
    }
}

#[derive(FromQueryResult)]
struct StateRow {
    revision: i64,
    body: String,
}

impl MoveState {
    pub(crate) async fn read(db: &dyn Executor) -> Result<MoveState, DbErr> {
        let row = db::sql("SELECT revision, body FROM move_state", []).fetch_row(db).await?;
        let Some(StateRow { revision, body }) = row else { return Ok(MoveState::default()) };
        Ok(MoveState { revision, ..from_json(&body)? })
    }

    /// Lets `edit` change the stored state. It runs again if somebody else has changed that meanwhile.
    pub(crate) async fn change(
        database: &Database,
        edit: impl Fn(&mut MoveState) -> Result<(), FlowError>,
    ) -> Result<MoveState, FlowError> {
        let save = "INSERT INTO move_state (id, revision, body) VALUES (1, $1, $2) ON CONFLICT (id) \
                    DO UPDATE SET revision = $1, body = $2 WHERE move_state.revision = $1 - 1";
        for _ in 0..TRIES_MAX {
            let before = MoveState::read(&database.reader).await?;
            let mut state = before.clone();
            edit(&mut state)?;
            if state == before {
                return Ok(state);
            }
            state.revision += 1;
            if db::sql(save, [state.revision.into(), to_json(&state).into()]).execute(&database.writer).await? > 0 {
                return Ok(state);
            }
        }
        Err(validation_error!("", "move-busy").into())
    }

    /// Does the same for a person, who must wait while a task runs.
    pub(crate) async fn change_at_rest(
        database: &Database,
        edit: impl Fn(&mut MoveState) -> Result<(), FlowError>,
    ) -> Result<MoveState, FlowError> {
        let at_rest = |state: &mut MoveState| match state.task {
            Some(_) => Err(validation_error!("", "move-busy").into()),
            None => edit(state),
        };
        MoveState::change(database, at_rest).await
    }

    pub(crate) fn waiting_files(&self) -> impl Iterator<Item = &MoveFile> {
        self.files.iter().filter(|file| file.moved.is_none())
    }

    pub(crate) fn waiting(&self, kind: FileKind) -> impl Iterator<Item = &MoveFile> {
        self.waiting_files().filter(move |file| file.kind == Some(kind))
    }

    pub(crate) fn waiting_file_mut(&mut self, id: &str) -> Result<&mut MoveFile, FlowError> {
        let found = self.files.iter_mut().find(|file| file.id == id && file.moved.is_none());
        found.ok_or_else(|| validation_error!("", "move-file-gone").into())
    }

    pub(crate) async fn may_undo(&self, db: &dyn Executor) -> Result<bool, DbErr> {
        match &self.undo {
            Some(undo) => Ok(!undo.has_sold(db).await?),
            None => Ok(false),
        }
    }

    pub(crate) fn has_work(&self) -> bool {
        self.waiting_files().next().is_some()
            || !self.fixes.is_empty()
            || self.linked_pictures == LinkedPictures::Wanted
    }
}
