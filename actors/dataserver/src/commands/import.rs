//! `hq-node import`: imports a file into a head office that is not running, or undoes the last import.
//!
//! It goes through the same publisher as the page and the API, so the same rules apply.

use std::path::PathBuf;

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use domain::word::word_of;
use program::hq_location::HqLocation;

use super::publish;
use crate::import::view::{FieldChange, ImportPhase, ImportView, RowChange};
use crate::invalid::{InvalidRecord, english};
use crate::requests::{Import, ImportOptions, ImportStep, ImportSubject, PublishError};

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

pub(super) async fn run(command: ImportCommand) -> anyhow::Result<()> {
    let view = match command {
        ImportCommand::Items(args) => import_file(ImportSubject::Items, args).await?,
        ImportCommand::Cashiers(args) => import_file(ImportSubject::Cashiers, args).await?,
        ImportCommand::Undo { subject, at } => run_step(&at, subject, None).await?,
    };
    report(&view)
}

struct SourceFile {
    file: PathBuf,
    options: ImportOptions,
}

async fn import_file(subject: ImportSubject, args: ImportFileArgs) -> anyhow::Result<ImportView> {
    let ImportFileArgs { file, options, at } = args;
    run_step(&at, subject, Some(SourceFile { file, options })).await
}

/// Imports the file, or undoes the last import if there is no file.
async fn run_step(at: &HqLocation, subject: ImportSubject, source: Option<SourceFile>) -> anyhow::Result<ImportView> {
    publish(at, async |publisher, _| {
        // With PostgreSQL there may be no data folder on this machine.
        let folder = at.folder()?;
        let scratch = if folder.is_dir() { folder } else { std::env::temp_dir() };
        let step = match source {
            Some(SourceFile { file, options }) => {
                let name = file.file_name().unwrap_or(file.as_os_str()).to_string_lossy().into_owned();
                ImportStep::Begin { file, name, scratch, options }
            }
            None => ImportStep::Undo,
        };

        let outcome = publisher.import.ask_within(Import::DEADLINE, Import { subject, id: None, step }).await?;
        if let Err(PublishError::Invalid(failure)) = &outcome {
            suggest_map(failure);
        }
        outcome?.await.context("the import was interrupted")
    })
    .await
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
    print_diagnostics(view);

    let ImportView { name, new, updated, changed, unchanged, bad_rows, .. } = view;
    let things = word_of(&view.subject);
    match (view.phase, &view.failure) {
        (ImportPhase::Done, _) => println!("{name}: {changed} {things} changed, {unchanged} unchanged"),
        (ImportPhase::Undone, _) => println!("{name} was undone: {changed} {things} restored or removed"),
        (ImportPhase::Previewed, _) => {
            for row in &view.changes {
                print_change(row);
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

fn print_diagnostics(view: &ImportView) {
    let l10n = english();
    // A nightly job with a plain file has nothing on standard error.
    let is_plain =
        view.source.contains("UTF-8") && view.columns.iter().all(|column| column.field == Some(column.name.as_str()));
    if !is_plain {
        for (label, value) in view.facts(&l10n) {
            eprintln!("{label}: {value}");
        }
    }
    for note in &view.notes {
        let more = if note.count > note.examples.len() as u64 { "; …" } else { "" };
        eprintln!("{}: {}{more}", note.message(&l10n), note.examples.join("; "));
    }

    for row in &view.bad {
        eprintln!("{row}");
    }
    let listed = view.bad.len() as u64;
    if view.bad_rows > listed {
        eprintln!("and {} more bad rows", view.bad_rows - listed);
    }
}

fn print_change(row: &RowChange) {
    let kind = if row.is_new { "new" } else { "changed" };
    let fields: Vec<String> = row.fields.iter().map(describe_field).collect();
    println!("{kind} {} {}: {}", row.code, row.name, fields.join("; "));
}

fn describe_field(FieldChange { field, old, new }: &FieldChange) -> String {
    if old.is_empty() {
        format!("{field} {new}")
    } else if new.is_empty() {
        format!("{field} {old} → (cleared)")
    } else {
        format!("{field} {old} → {new}")
    }
}
