//! `hq-node accounts import`: customers, cards and gift cards from a file.

use std::path::PathBuf;

use domain::ids::OperatorNumber;
use program::hq_location::HqLocation;
use sheets::SheetOptions;

use super::book::{change, read_root_or_empty};
use crate::desk::english;
use crate::desk::import::{self, CustomerImportReport, ImportChoices, column_and_field, explained};
use crate::desk::notation::Notation;

/// Rows in one block of the book, well within a block's size limit.
const ROWS_PER_BLOCK: usize = 5_000;

#[derive(Debug, clap::Args)]
pub struct CustomerImportArgs {
    /// CSV, XLSX or XLS; see docs/guides/import.md.
    file: PathBuf,
    /// Only show what would change. Works while the head office runs.
    #[arg(long)]
    preview: bool,
    /// Import the good rows even if others are bad.
    #[arg(long)]
    skip_bad: bool,
    /// Read a column as a field, as 'Member no=card'; 'Bonus=' ignores it. May be given several times.
    #[arg(long, value_name = "COLUMN=FIELD", value_parser = column_and_field)]
    map: Vec<(String, String)>,
    /// The programme of points; needed unless exactly one is published.
    #[arg(long, value_name = "ASSET")]
    programme: Option<u32>,
    /// The encoding of a CSV file, as windows-1251; detected if omitted.
    #[arg(long)]
    encoding: Option<String>,
    /// The worksheet; the first with known columns if omitted.
    #[arg(long)]
    sheet: Option<String>,
    #[command(flatten)]
    at: HqLocation,
}

pub(super) async fn run(command: CustomerImportArgs) -> anyhow::Result<()> {
    let CustomerImportArgs { file, preview, skip_bad, map, programme, encoding, sheet, at } = command;
    let choices = ImportChoices { options: SheetOptions { encoding, sheet }, mapping: map, programme };
    let root = read_root_or_empty(&at).await?;
    let (entries, mut report) = import::read(&file, &choices, &root.programmes(), Notation::at(&at).await?);
    if let Some(invalid) = &report.failure {
        anyhow::bail!("{}: {}", file.display(), explained(&english(), invalid));
    }

    let mut planned = report.clone();
    planned.preview(&root, &entries);
    drop(root);
    for row in planned.bad_table(&english()).rows {
        eprintln!("{}:{} {}", file.display(), row[0], row[1]);
    }
    if preview {
        print_summary(&planned);
        for row in planned.changes_table(&english()).rows {
            println!("row {}, {}, {}: \"{}\" -> \"{}\"", row[0], row[1], row[2], row[3], row[4]);
        }
    }

    anyhow::ensure!(
        planned.bad_rows == 0 || skip_bad,
        "nothing was imported: correct the bad rows ({}), or pass --skip-bad",
        planned.bad_rows
    );
    if !preview {
        let by = OperatorNumber("import".to_owned());
        for part in entries.chunks(ROWS_PER_BLOCK) {
            change(&at, |root, now| report.apply(root, part, &by, now)).await?;
        }
        print_summary(&report);
    }
    Ok(())
}

fn print_summary(report: &CustomerImportReport) {
    for (label, value) in report.summary(&english()) {
        println!("{label}: {value}");
    }
}
