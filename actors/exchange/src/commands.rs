//! The command `exchange` of a head office or a store server. It works whether or not the node is running.

mod export;
mod import;
mod journal;
mod progress;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::Context;
use chrono::NaiveDate;
use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use db::database::Database;
use messages::v1::exchange::FileIntake;
use program::commands::RunCommand;
use program::directory::read_business;
use runtime::clock::Clock;

use crate::batch::ExportPeriod;
use crate::format::{ExchangeFormat, FormatOptions, set_option};
use crate::formats;
use crate::partner_book::PartnerBook;
use crate::settings::{ExchangeSettings, PartnerSettings};

/// The global arguments that say which node a command is for.
pub trait NodeSelector: Args + 'static {
    /// With `create` the database need not exist yet.
    fn open(&self, create: bool) -> impl Future<Output = anyhow::Result<OpenedNode>>;

    /// For an export, which can also read a backup or the database of an earlier version.
    fn open_to_read(&self) -> impl Future<Output = anyhow::Result<OpenedNode>> {
        self.open(false)
    }

    fn intake(&self, opened: &OpenedNode) -> impl Future<Output = anyhow::Result<Arc<dyn FileIntake>>>;
}

pub struct OpenedNode {
    pub database: Database,
    /// The node's data folder.
    pub folder: PathBuf,
    pub settings: ExchangeSettings,
    pub clock: Clock,
}

#[derive(Subcommand)]
pub enum ExchangeCommand<N: NodeSelector> {
    /// Exchange goods and sales with a third-party back-office.
    Exchange(ExchangeArgs<N>),
}

#[derive(Args)]
pub struct ExchangeArgs<N: NodeSelector> {
    #[command(flatten)]
    node: N,
    #[command(subcommand)]
    verb: ExchangeAction,
}

#[derive(Subcommand)]
enum ExchangeAction {
    /// Write the receipts, cash movements and shifts of a period to a file.
    Export(export::ExportArgs),
    /// Take in goods, prices, cards or receipts from files.
    Import(import::ImportArgs),
    /// Show the state of all partners, or the journal of one. Exits with 1 if an exchange is failing.
    Status(journal::StatusArgs),
    /// Send a period to a partner again.
    Resend(journal::ResendArgs),
    /// Give up a batch that a partner keeps refusing, so that later ones are sent.
    Skip(journal::SkipArgs),
}

impl<N: NodeSelector> RunCommand for ExchangeCommand<N> {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let ExchangeCommand::Exchange(ExchangeArgs { node, verb }) = self;
        let mut opened = match verb {
            ExchangeAction::Export(_) => node.open_to_read().await?,
            _ => node.open(matches!(verb, ExchangeAction::Import(_))).await?,
        };
        match PartnerBook::new(&opened.database, &opened.folder, opened.settings.clone()).all().await {
            Ok(all) => opened.settings.0 = all,
            // An export also reads the database of a release that stored no partners.
            Err(_) if matches!(verb, ExchangeAction::Export(_)) => {}
            Err(error) => return Err(error),
        }
        match verb {
            ExchangeAction::Export(export) => export.run(&opened).await,
            ExchangeAction::Import(import) => import.run(&opened, &*node.intake(&opened).await?).await,
            ExchangeAction::Status(status) => status.run(&opened).await,
            ExchangeAction::Resend(resend) => resend.run(&opened).await,
            ExchangeAction::Skip(skip) => skip.run(&opened).await,
        }
    }
}

#[derive(Args)]
struct FormatChoice {
    /// The format of the files.
    #[arg(long, required_unless_present = "partner", value_parser = PossibleValuesParser::new(formats::names()))]
    format: Option<String>,
    /// Use the format, options and stores of this partner in the settings.
    #[arg(long, conflicts_with = "format")]
    partner: Option<String>,
    /// An option of the format, such as encoding=utf-8; may be repeated.
    #[arg(long = "option", value_name = "KEY=VALUE")]
    options: Vec<String>,
}

impl FormatChoice {
    async fn resolve(&self, opened: &OpenedNode) -> anyhow::Result<(PartnerSettings, Arc<dyn ExchangeFormat>)> {
        let mut settings = match &self.partner {
            Some(name) => opened.settings.0.get(name).cloned().with_context(|| {
                format!("the settings have no [exchange.{name}]; check the name, and give the file with --config")
            })?,
            None => PartnerSettings { format: self.format.clone().unwrap_or_default(), ..PartnerSettings::default() },
        };

        for option in &self.options {
            let (key, text) =
                option.split_once('=').with_context(|| format!("--option {option}: expected KEY=VALUE"))?;
            // "20" is a number or text, whichever the format takes.
            set_option(&mut settings.options, key, serde_json::from_str(text).unwrap_or_else(|_| text.into()));
            let mut as_text = settings.options.clone();
            set_option(&mut as_text, key, text.into());
            let is_valid = |options: &FormatOptions| formats::make(&settings.format, options.clone()).is_ok();
            if !is_valid(&settings.options) && is_valid(&as_text) {
                settings.options = as_text;
            }
        }

        settings.trade_in(read_business(&opened.database.reader).await?.currency())?;
        let format = formats::make(&settings.format, settings.options.clone())?;
        Ok((settings, format))
    }
}

#[derive(Args)]
struct PeriodChoice {
    /// The first business day.
    #[arg(long, value_name = "YYYY-MM-DD")]
    from: NaiveDate,
    /// The last business day; by default the first.
    #[arg(long, value_name = "YYYY-MM-DD")]
    to: Option<NaiveDate>,
    /// Only this store; may be repeated.
    #[arg(long = "store", value_name = "CODE")]
    stores: Vec<String>,
    /// Only the tills with this number; may be repeated.
    #[arg(long = "till", value_name = "NUMBER")]
    tills: Vec<u32>,
}

impl PeriodChoice {
    /// Fails on a store that the ledger does not know: a typing error must not pass for a day without sales.
    async fn resolve(self, opened: &OpenedNode) -> anyhow::Result<ExportPeriod> {
        let all_tills = PartnerSettings { foreign: true, ..PartnerSettings::default() };
        let known = crate::source::tills(&opened.database.reader, &all_tills, None).await?;
        for store in &self.stores {
            anyhow::ensure!(known.iter().any(|till| till.store == *store), "no store \"{store}\" has sent documents");
        }
        let period =
            ExportPeriod { from: self.from, to: self.to.unwrap_or(self.from), stores: self.stores, tills: self.tills };
        period.check()?;
        Ok(period)
    }
}
