//! `hq-node import`: imports a file into a head office that is not running, or undoes the last import.
//!
//! It goes through the same publisher as the page and the API, so the same rules apply.

use std::path::PathBuf;

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use domain::word::word_of;
use program::hq_location::HqLocation;

use super::publish;
use crate::import::view::FieldChange;
use crate::invalid::{InvalidRecord, english};
use crate::requests::{Import, ImportOptions, ImportPhase, ImportStep, ImportSubject, ImportView, PublishError};

#[derive(Debug, Subcommand)]
pub enum ImportCommand {
    /// Items or prices from a CSV or Excel file. A missing column leaves its field alone.
    Items(ImportFileArgs),
    /// Cashiers from a CSV or Excel file: number, name, role, pin, card, stores.
    #[command(alias = "operators")]
    Cashiers(ImportFileArgs),
    /// Undo the last import. Later edits are kept.
    Undo {
        #[arg(value_enum, default_value_t)]
        subject: ImportSubject,
        #[command(flatten)]
        at: HqLocation,
    },
}

#[derive(Debug, Args)]
pub struct ImportFileArgs {
    file: PathBuf,
    #[command(flatten)]
    options: ImportOptions,
    #[command(flatten)]
    at: HqLocation,
}

pub(super) async fn run(what: ImportCommand) -> anyhow::Result<()> {
    let (subject, at, source) = match what {
        ImportCommand::Items(ImportFileArgs { file, options, at }) => (ImportSubject::Items, at, Some((file, options))),
        ImportCommand::Cashiers(ImportFileArgs { file, options, at }) => {
            (ImportSubject::Cashiers, at, Some((file, options)))
        }
        ImportCommand::Undo { subject, at } => (subject, at, None),
    };
    let view = publish(&at, async |change, _| {
        // With PostgreSQL there may be no data folder on this machine.
        let scratch = Some(at.folder()?).filter(|folder| folder.is_dir()).unwrap_or_else(std::env::temp_dir);
        let step = source.map_or(ImportStep::Undo, |(file, options)| {
            let name = file.file_name().unwrap_or(file.as_os_str()).to_string_lossy().into_owned();
            ImportStep::Begin { file, name, scratch, options }
        });
        let outcome = change.import.ask_within(Import::DEADLINE, Import { subject, id: None, step }).await?;
        if let Err(PublishError::Invalid(failure)) = &outcome {
            suggest_map(failure);
        }
        outcome?.await.context("the import was interrupted")
    })
    .await?;
    report(&view)
}

/// The texts of mistakes serve the pages too, so they name no flags.
fn suggest_map(failure: &InvalidRecord) {
    let keys = ["bad-no-key-column", "bad-only-column", "bad-same-columns"];
    if matches!(failure, InvalidRecord::Row { invalid, .. } if keys.contains(&invalid.key)) {
        eprintln!("To choose a column, add --map 'COLUMN=FIELD', such as --map '#2=name' for the second.");
    }
}

/// The outcome goes to standard output; how the file was read, warnings and bad rows go to standard error.
fn report(view: &ImportView) -> anyhow::Result<()> {
    let ImportView { name, new, updated, changed, unchanged, bad_rows, .. } = view;
    let l10n = english();
    let things = word_of(&view.subject);
    // A nightly job with a plain file has nothing on standard error.
    let is_plain = view.source.contains("UTF-8") && view.columns.iter().all(|at| at.field == Some(at.name.as_str()));
    for (label, value) in view.facts(&l10n).into_iter().filter(|_| !is_plain) {
        eprintln!("{label}: {value}");
    }
    for note in &view.notes {
        let more = if note.count > note.examples.len() as u64 { "; …" } else { "" };
        eprintln!("{}: {}{more}", note.message(&l10n), note.examples.join("; "));
    }
    for row in &view.bad {
        eprintln!("{row}");
    }
    if *bad_rows > view.bad.len() as u64 {
        eprintln!("and {} more bad rows", bad_rows - view.bad.len() as u64);
    }
    match (view.phase, &view.failure) {
        (ImportPhase::Done, _) => println!("{name}: {changed} {things} changed, {unchanged} unchanged"),
        (ImportPhase::Undone, _) => println!("{name} was undone: {changed} {things} restored or removed"),
        (ImportPhase::Previewed, _) => {
            for row in &view.changes {
                let fields = row.fields.iter().map(|FieldChange { field, old, new }| match (&**old, &**new) {
                    ("", _) => format!("{field} {new}"),
                    (_, "") => format!("{field} {old} → (cleared)"),
                    _ => format!("{field} {old} → {new}"),
                });
                let kind = if row.is_new { "new" } else { "changed" };
                println!("{kind} {} {}: {}", row.code, row.name, fields.collect::<Vec<_>>().join("; "));
            }
            println!(
                "{name}: {new} new, {updated} changed, {unchanged} unchanged; this is a preview, nothing was saved"
            );
        }
        (_, Some(failure)) if *changed > 0 => bail!("{name}: stopped after {changed} {things}: {failure}"),
        (_, Some(failure)) => {
            suggest_map(failure);
            bail!("{name}: nothing was changed: {failure}")
        }
        (_, None) => {
            if view.rows > *bad_rows {
                eprintln!("To import the other rows, add --skip-bad.");
            }
            bail!("{name} was not imported: {bad_rows} rows cannot be used, nothing was changed")
        }
    }
    Ok(())
}
