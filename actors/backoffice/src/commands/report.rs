//! `hq-node report`: prints a report. The database is only read, so this also works while the node runs.

use std::io::{BufWriter, Write};

use anyhow::Context;
use chrono::NaiveDate;
use clap::{Args, ValueEnum};
use db::database::Database;
use migrations::ServerMigrator;
use program::hq_location::HqLocation;
use web::report::render;

use crate::reports::{self, ReportArguments, ReportError};

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum ReportFormat {
    Table,
    Csv,
    Json,
    Xlsx,
}

#[derive(Debug, Args)]
pub struct ReportArgs {
    #[arg(help = format!("The report: one of {}", reports::names()))]
    pub name: String,
    /// Filters that only some reports have, as kind=approved or without_receipt=yes.
    #[arg(value_name = "NAME=VALUE", value_parser = pair)]
    pub more: Vec<(String, String)>,
    /// Group sales by day, store, till, product, hour, tender, vat, group or cashier.
    #[arg(long)]
    pub by: Option<String>,
    #[arg(long, value_enum, default_value = "table")]
    pub format: ReportFormat,
    /// First business day, as 2026-11-25.
    #[arg(long)]
    pub from: Option<NaiveDate>,
    /// Last business day.
    #[arg(long)]
    pub to: Option<NaiveDate>,
    /// Only this store.
    #[arg(long)]
    pub store: Option<String>,
    #[command(flatten)]
    pub at: HqLocation,
}

fn pair(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or_else(|| format!("\"{text}\" is not like kind=approved"))?;
    Ok((name.to_owned(), value.to_owned()))
}

pub(super) async fn run(command: ReportArgs) -> anyhow::Result<()> {
    let database = command.at.read_only().await?;
    let ReportArgs { by, from, to, store, .. } = command;
    let upgraded = Database::require_upgraded::<ServerMigrator>(&database).await;
    let more = command.more.into_iter().collect();
    let is_before_upgrade = upgraded.is_err();
    let arguments = ReportArguments { by, from, to, store, more, is_before_upgrade, ..ReportArguments::default() };
    let report = reports::find(&command.name)?;
    let table = report.run(&database, &arguments).await;
    // Most reports can read a database that is not upgraded yet, so that matters only after a failure.
    if matches!(table, Err(ReportError::Database(_))) {
        upgraded.context("the database cannot be read")?;
    }
    let table = table?;
    let bytes = match command.format {
        ReportFormat::Table => render::text(&table).into_bytes(),
        ReportFormat::Csv => render::csv(&table),
        ReportFormat::Json => format!("{:#}\n", render::json(&table)).into_bytes(),
        ReportFormat::Xlsx => render::xlsx(report.name, &table)?,
    };
    let mut out = BufWriter::new(std::io::stdout().lock());
    out.write_all(&bytes)?;
    out.flush()?;
    Ok(database.close().await?)
}
