//! `hq-node report`: prints a report. The database is only read, so this also works while the node runs.

use std::io::{BufWriter, Write};

use anyhow::Context;
use chrono::NaiveDate;
use clap::{Args, ValueEnum};
use migrations::ServerMigrator;
use migrations::database::Database;
use program::office::Office;
use web::report::render;

use crate::reports::{self, Arguments, ReportError};

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Form {
    Table,
    Csv,
    Json,
    Xlsx,
}

#[derive(Debug, Args)]
pub struct Report {
    #[arg(help = format!("The report: one of {}", reports::names()))]
    pub name: String,
    /// Filters that only some reports have, as kind=approved or without_receipt=yes.
    #[arg(value_name = "NAME=VALUE", value_parser = pair)]
    pub more: Vec<(String, String)>,
    /// Group sales by day, store, till, product, hour, tender, vat, group or cashier.
    #[arg(long)]
    pub by: Option<String>,
    #[arg(long, value_enum, default_value = "table")]
    pub format: Form,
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
    pub at: Office,
}

fn pair(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or_else(|| format!("\"{text}\" is not like kind=approved"))?;
    Ok((name.to_owned(), value.to_owned()))
}

pub(super) async fn run(command: Report) -> anyhow::Result<()> {
    let database = command.at.read_only().await?;
    let Report { by, from, to, store, .. } = command;
    let upgraded = Database::require_upgraded::<ServerMigrator>(&database).await;
    let (more, is_before_upgrade) = (command.more.into_iter().collect(), upgraded.is_err());
    let arguments = Arguments { by, from, to, store, more, is_before_upgrade, ..Arguments::default() };
    let report = reports::find(&command.name)?;
    let table = report.run(&database, &arguments).await;
    // Most reports can read a database that is not upgraded yet, so that matters only after a failure.
    if matches!(table, Err(ReportError::Database(_))) {
        upgraded.context("the database cannot be read")?;
    }
    let table = table?;
    let bytes = match command.format {
        Form::Table => render::text(&table).into_bytes(),
        Form::Csv => render::csv(&table),
        Form::Json => format!("{:#}\n", render::json(&table)).into_bytes(),
        Form::Xlsx => render::xlsx(report.name, &table)?,
    };
    let mut out = BufWriter::new(std::io::stdout().lock());
    out.write_all(&bytes)?;
    out.flush()?;
    Ok(database.close().await?)
}
