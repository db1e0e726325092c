//! The one way in which users' tables are imported: upload, columns, questions, preview, apply and undo.
//!
//! A feature describes its files with an [`ImportKind`] and does its part in an [`Importer`]. [`ImportFlow`] runs the
//! steps, and each ends in an [`ImportReport`], which [`page`], [`rest`] and [`command`] show. Between its
//! steps a file waits in the database, or at an [`ImportDesk`].
//!
//! Invariants:
//! - IM-1 Nothing is applied while a question is open, or a row is bad and was not agreed to be skipped.
//! - IM-2 An upload is applied at most once, and undone at most once.
//!
//! Must never: know a particular kind of file, or choose between two columns without saying so.

mod columns;
pub mod command;
mod desk;
mod flow;
mod headings;
mod kind;
pub mod mappings;
mod options;
pub mod page;
mod question;
mod report;
pub mod rest;
mod runs;
mod sent_file;
mod step;
mod table;

use std::sync::LazyLock;

use sha2::{Digest, Sha256};
use web::texts::Texts;

pub use columns::{ImportColumn, ImportColumns};
pub use desk::{ClaimedStep, ImportDesk, LongImporter};
pub use flow::{FlowError, ImportFlow, Importer};
pub use headings::{HeadingMeaning, Headings, PatternList, heading_key, matches_pattern, names_gift_card};
pub use kind::{ImportKind, ImportWords, Phrase};
pub use options::FileOptions;
pub use question::{ImportQuestion, QuestionInput};
pub use report::{
    ChangedField, ChangedRow, ChangedValueKind, FileNote, FilePhase, ImportReport, LISTED_MAX, TotalCheck,
    UndoableImport,
};
pub use runs::redact_runs;
pub use sent_file::SentFile;
pub use step::ImportStep;
pub use table::{ImportTable, UploadedFile, first_rows};

static TEXTS: LazyLock<Texts> = web::locales!("imports.ftl");

/// Returns the first 16 hex digits of the SHA-256 of `text`.
pub fn digest(text: &str) -> String {
    Sha256::digest(text).iter().take(8).map(|byte| format!("{byte:02x}")).collect()
}
