//! The command `report` of both programs. Databases are only read, so it works whether or not their node runs.

use std::io::{BufWriter, Write};

use anyhow::Context;
use clap::{Args, ValueEnum};
use db::database::Database;
use migrations::ServerMigrator;
use sea_orm::DatabaseConnection;
use sea_orm::prelude::Date;
use web::report::{ReportArguments, ReportError, ReportRegistry, render};

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ReportFormat {
    Table,
    Csv,
    Json,
    Xlsx,
}

/// These are parameters in an address, but flags in a command.
const FLAGS: [&str; 5] = ["by", "format", "from", "to", "store"];

// Each program puts the report's name before these, and the place of its data after them.
#[derive(Debug, Args)]
pub struct ReportOptions {
    /// Filters that only some reports have, as kind=approved or without_receipt=yes.
    #[arg(value_name = "NAME=VALUE", value_parser = parse_filter)]
    more: Vec<(String, String)>,
    /// Group sales by day, store, till, product, hour, tender, vat, group or cashier.
    #[arg(long)]
    by: Option<String>,
    #[arg(long, value_enum, default_value = "table")]
    format: ReportFormat,
    /// First business day, as 2026-11-25.
    #[arg(long)]
    from: Option<Date>,
    /// Last business day.
    #[arg(long)]
    to: Option<Date>,
    /// Only this store.
    #[arg(long)]
    store: Option<String>,
}

fn parse_filter(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or_else(|| format!("\"{text}\" is not like kind=approved"))?;
    Ok((name.to_owned(), value.to_owned()))
}

/// Returns the help of the argument that names the report.
pub fn name_help(names: impl Iterator<Item = &'static str>) -> String {
    format!("The report: one of {}", Vec::from_iter(names).join(", "))
}

impl ReportOptions {
    /// `database` is the node's main one, which shows whether the node has been upgraded.
    pub async fn print(
        self,
        name: &str,
        reports: &ReportRegistry,
        database: &DatabaseConnection,
    ) -> anyhow::Result<()> {
        let ReportOptions { more, by, format, from, to, store } = self;
        if let Some((flag, value)) = more.iter().find(|(name, _)| FLAGS.contains(&name.as_str())) {
            anyhow::bail!("write --{flag} {value} instead of {flag}={value}");
        }

        let upgraded = Database::require_upgraded::<ServerMigrator>(database).await;
        let more = more.into_iter().collect();
        let is_before_upgrade = upgraded.is_err();
        let arguments = ReportArguments { by, from, to, store, more, is_before_upgrade, ..ReportArguments::default() };
        let table = reports.find(name).map_err(anyhow::Error::msg)?.run(&arguments).await;
        // Most reports can read a database that is not upgraded yet, so that matters only after a failure.
        if matches!(table, Err(ReportError::Database(_))) {
            upgraded.context("the database cannot be read")?;
        }
        let mut table = table.map_err(anyhow::Error::msg)?;
        if is_before_upgrade {
            // These figures are sums of postings, which only the upgrade makes.
            let posted = table.columns.iter().filter(|it| !it.replaces.is_empty() || it.name == "net_sales");
            let posted = Vec::from_iter(posted.map(|column| column.name));
            table = table.without(&posted);
        }

        let bytes = match format {
            ReportFormat::Table => render::text(&table).into_bytes(),
            ReportFormat::Csv => render::csv(&table),
            ReportFormat::Json => format!("{:#}\n", render::json(&table)).into_bytes(),
            ReportFormat::Xlsx => render::xlsx(name, &table)?,
        };
        let mut out = BufWriter::new(std::io::stdout().lock());
        out.write_all(&bytes)?;
        Ok(out.flush()?)
    }
}
