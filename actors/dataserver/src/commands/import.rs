//! `hq-node import`: imports a file into a head office that is not running, or undoes the last import.
//!
//! It goes through the same publisher as the page and the API, so the same rules apply.

use std::fs::File;
use std::path::PathBuf;

use anyhow::{Context, anyhow, bail};
use clap::{Args, Subcommand};
use imports::command::{print_changes, print_diagnostics};
use imports::{FileOptions, FilePhase, ImportReport, ImportStep};
use program::hq_location::HqLocation;
use web::texts::Language;

use super::publish_with;
use crate::import::importer::StepRequest;
use crate::items_in_use::ItemsInUse;
use crate::requests::{DEFAULT_TAX, ImportSubject};

/// The texts of mistakes serve the pages too, so they name no flags.
const MAP_HINT: &str = "To choose a column, add --map 'COLUMN=FIELD', such as --map '#2=name' for the second.";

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
    options: FileOptions,
    /// The VAT rate of new items that have none in the file.
    #[arg(long, value_name = "RATE")]
    vat: Option<String>,
    #[command(flatten)]
    at: HqLocation,
}

pub(super) async fn run(command: ImportCommand, items_in_use: ItemsInUse) -> anyhow::Result<()> {
    let report = match command {
        ImportCommand::Items(args) => import_file(ImportSubject::Items, args).await?,
        ImportCommand::Cashiers(args) => import_file(ImportSubject::Cashiers, args).await?,
        ImportCommand::Undo { subject, at } => run_step(&at, subject, None, Some(items_in_use)).await?,
    };
    print(&report)
}

struct SourceFile {
    file: PathBuf,
    options: FileOptions,
}

async fn import_file(subject: ImportSubject, args: ImportFileArgs) -> anyhow::Result<ImportReport> {
    let ImportFileArgs { file, mut options, vat, at } = args;
    if let Some(vat) = vat {
        options.set_answer(DEFAULT_TAX, &vat);
    }
    options.check().map_err(|invalid| anyhow!(subject.kind().words(Language::En).explain(&invalid)))?;
    run_step(&at, subject, Some(SourceFile { file, options }), None).await
}

/// Imports the file, or undoes the last import if there is no file.
async fn run_step(
    at: &HqLocation,
    subject: ImportSubject,
    source: Option<SourceFile>,
    items_in_use: Option<ItemsInUse>,
) -> anyhow::Result<ImportReport> {
    publish_with(at, items_in_use, async |_, importer| {
        // With PostgreSQL there may be no data folder on this machine.
        let folder = at.folder()?;
        let scratch = if folder.is_dir() { folder } else { std::env::temp_dir() };
        let step = match source {
            Some(SourceFile { file, options }) => {
                let name = file.file_name().unwrap_or(file.as_os_str()).to_string_lossy().into_owned();
                let file = File::open(file).map_err(|error| anyhow!("{name} cannot be read: {error}"))?;
                ImportStep::Begin { name, file: file.into(), options }
            }
            None => ImportStep::Undo,
        };

        let started = importer.start_step(StepRequest { subject, who: String::new(), scratch, id: None, step }).await;
        started.map_err(|error| anyhow!(error.phrase(subject.kind())))?.await.context("the import was interrupted")
    })
    .await
}

/// The outcome goes to standard output; how the file was read, warnings and bad rows go to standard error. Scripts read
/// the last line, so its words and plain numbers differ from the summary on a page.
fn print(report: &ImportReport) -> anyhow::Result<()> {
    print_diagnostics(report)?;

    let ImportReport { name, new, updated, changed, unchanged, bad_rows, .. } = report;
    let things = report.kind.name;
    match (report.phase, &report.failure) {
        (FilePhase::Done, _) => println!("{name}: {changed} {things} changed, {unchanged} unchanged"),
        (FilePhase::Undone, _) => println!("{name} was undone: {changed} {things} restored or removed"),
        (FilePhase::Previewed, _) => {
            print_changes(report)?;
            println!(
                "{name}: {new} new, {updated} changed, {unchanged} unchanged; this is a preview, nothing was saved"
            );
        }
        (FilePhase::Asking, _) => bail!("{}", report.summary(&report.kind.words(Language::En))),
        (_, Some(failure)) if *changed > 0 => bail!("{name}: stopped after {changed} {things}: {failure}"),
        (_, Some(failure)) => {
            if report.rows == 0 && report.columns.all.iter().any(|column| column.field.is_none()) {
                eprintln!("{MAP_HINT}");
            }
            bail!("{name}: nothing was changed: {failure}")
        }
        (_, None) => bail!("{name} was not imported: {bad_rows} rows cannot be used, nothing was changed"),
    }
    Ok(())
}
