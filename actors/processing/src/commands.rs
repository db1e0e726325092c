//! `hq-node accounts`: customer accounts on the command line.
//!
//! Commands that only read also work while the head office runs: they see a snapshot of the book. Commands that change
//! something need the head office to be stopped; while it runs, use its pages or its API.

pub(crate) mod book;
mod change;
mod import;
mod show;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Subcommand, ValueEnum};
use domain::tender::Wallet;
use program::commands::{RunCommand, one_of};
use program::hq_location::HqLocation;

use crate::desk::gift::GiftCardBatch;

#[derive(Debug, Subcommand)]
pub enum AccountsCommand {
    /// Manage customer accounts: points, prepaid money, gift cards.
    #[command(subcommand)]
    Accounts(AccountsAction),
}

impl RunCommand for AccountsCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let AccountsCommand::Accounts(command) = self;
        run(command).await?;
        Ok(ExitCode::SUCCESS)
    }
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum OutputFormat {
    Table,
    Csv,
    Json,
}

#[derive(Clone, Debug, Args)]
pub struct OutputArgs {
    #[arg(long, value_enum, default_value = "table")]
    pub format: OutputFormat,
    #[command(flatten)]
    pub at: HqLocation,
}

/// A wallet of the customer with this card or phone.
#[derive(Clone, Debug, Args)]
pub struct OfWallet {
    /// Card or phone.
    pub number: String,
    #[arg(long, value_parser = one_of::<Wallet>(["points", "gift", "prepaid", "credit", "stamps"]))]
    pub wallet: Wallet,
    /// Currency or programme; needed if the customer has several wallets of this kind.
    #[arg(long)]
    pub asset: Option<u32>,
}

/// The requester of an action that needs a second person's approval.
#[derive(Clone, Debug, Args)]
pub struct RequesterArgs {
    /// Who makes the request; somebody else must allow it.
    #[arg(long)]
    pub by: String,
    #[arg(long)]
    pub reason: String,
}

#[derive(Debug, Args)]
pub struct NewCustomerArgs {
    #[arg(long)]
    pub name: String,
    /// May be given several times.
    #[arg(long)]
    pub card: Vec<String>,
    /// May be given several times.
    #[arg(long)]
    pub phone: Vec<String>,
    #[arg(long)]
    pub email: Option<String>,
    /// Month and day, as 02-29.
    #[arg(long)]
    pub birthday: Option<String>,
    /// Card or phone of the customer who referred this one.
    #[arg(long, value_name = "NUMBER")]
    pub brought_by: Option<String>,
    /// A wallet of points of this programme.
    #[arg(long, value_name = "ASSET")]
    pub points: Vec<u32>,
    /// A wallet of stamps of this programme.
    #[arg(long, value_name = "ASSET")]
    pub stamps: Vec<u32>,
    /// A wallet of prepaid money.
    #[arg(long)]
    pub prepaid: bool,
    /// A wallet that may go below zero by this amount, as 5000.00.
    #[arg(long, value_name = "LIMIT")]
    pub credit: Option<String>,
    #[command(flatten)]
    pub at: HqLocation,
}

#[derive(Debug, Subcommand)]
pub enum CustomerCommand {
    /// Add a customer. (Stop the head office first.)
    Add(NewCustomerArgs),
    /// Show a customer with cards, wallets and what stores hold.
    Show {
        /// Card or phone.
        number: String,
        #[command(flatten)]
        output: OutputArgs,
    },
    /// List all customers.
    List(OutputArgs),
}

#[derive(Debug, Subcommand)]
pub enum AccountsAction {
    /// Customers: add, show, list.
    #[command(subcommand)]
    Customer(CustomerCommand),
    /// Import customers, cards and gift cards from a file, or undo that. (Stop the head office first.)
    Import(import::CustomerImportArgs),
    /// Block all cards of a customer, or one card, and print what stores may still spend. (Stop the head office first.)
    Block {
        number: String,
        /// Only this card.
        #[arg(long)]
        card_only: bool,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Unblock a customer, or one card. (Stop the head office first.)
    Unblock {
        number: String,
        #[arg(long)]
        card_only: bool,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Replace a lost card by a new one with the same limit. (Stop the head office first.)
    Replace {
        old: String,
        new: String,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Merge two customers: cards, money and points of FROM go to INTO. (Stop the head office first.)
    Merge {
        from: String,
        into: String,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Undo a merge by its number. (Stop the head office first.)
    Unmerge {
        merge: u64,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Request a correction, above or below zero; another person must allow it. (Stop the head office first.)
    Adjust {
        #[command(flatten)]
        of: OfWallet,
        /// As 12.50 or -12.50.
        #[arg(long, allow_hyphen_values = true)]
        amount: String,
        #[command(flatten)]
        requester: RequesterArgs,
        #[command(flatten)]
        at: HqLocation,
    },
    /// List requests and their outcome.
    Requests(OutputArgs),
    /// Allow a request as the second person. (Stop the head office first.)
    Allow {
        operation: String,
        #[arg(long)]
        by: String,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Refuse a request, or withdraw your own. (Stop the head office first.)
    Refuse {
        operation: String,
        #[arg(long)]
        by: String,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Show the movements of a wallet, the newest first.
    Statement {
        #[command(flatten)]
        of: OfWallet,
        /// Only up to this moment, as 2026-11-25 or 2026-11-25T14:30.
        #[arg(long)]
        as_of: Option<String>,
        /// Include rights that were given to stores and returned.
        #[arg(long)]
        rights: bool,
        /// Approximate maximum number of movements.
        #[arg(long, default_value_t = 1_000)]
        lines: usize,
        #[command(flatten)]
        output: OutputArgs,
    },
    /// List open holds of web shops and apps.
    Holds(OutputArgs),
    /// List stores and what they may spend.
    Stores(OutputArgs),
    /// List alerts that need attention.
    Alerts(OutputArgs),
    /// Request that a store be given up as lost; another person must allow it. (Stop the head office first.)
    Fence {
        store: String,
        #[command(flatten)]
        requester: RequesterArgs,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Request to give back what a lost store held; another person must allow it. (Stop the head office first.)
    WriteOff {
        store: String,
        #[command(flatten)]
        requester: RequesterArgs,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Show budgets of campaigns, or set one with --campaign. (To set one, stop the head office first.)
    Budget {
        #[arg(long, requires = "asset")]
        campaign: Option<u32>,
        #[arg(long)]
        asset: Option<u32>,
        /// Most that it may give; no limit if omitted.
        #[arg(long)]
        most: Option<String>,
        #[command(flatten)]
        output: OutputArgs,
    },
    /// Issue gift cards and print their numbers. (Stop the head office first.)
    IssueGift {
        #[arg(long)]
        label: String,
        #[arg(long)]
        count: String,
        #[arg(long, default_value = "")]
        prefix: String,
        /// Money on each card; if omitted, cards are loaded when they are sold.
        #[arg(long, default_value = "")]
        value: String,
        /// Days of validity; as in the till settings if omitted.
        #[arg(long, default_value = "")]
        valid_days: String,
        /// Book their value as an expense, because nobody pays for them.
        #[arg(long)]
        given_away: bool,
        #[arg(long)]
        by: String,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Declare that the account book was restored from a backup: stores then report what it has lost. `hq-node restore`
    /// does this automatically. (Stop the head office first.)
    Restored {
        #[command(flatten)]
        at: HqLocation,
    },
    /// Write all movements with their hash chain to a file that anybody can verify.
    Export {
        file: PathBuf,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Replay a whole export, or the book itself (with --data), and report the first error.
    Verify {
        /// An export.
        #[arg(required_unless_present_any = ["data", "database"], conflicts_with = "data")]
        file: Option<PathBuf>,
        /// The book in this folder.
        #[arg(long)]
        data: Option<PathBuf>,
        /// The book in this database.
        #[arg(long, hide_env_values = true)]
        database: Option<String>,
    },
}

async fn run(action: AccountsAction) -> anyhow::Result<()> {
    match action {
        AccountsAction::Customer(CustomerCommand::Add(new)) => change::add(new).await,
        AccountsAction::Customer(CustomerCommand::Show { number, output }) => show::customer(&number, &output).await,
        AccountsAction::Customer(CustomerCommand::List(output)) => show::customers(&output).await,
        AccountsAction::Import(file) => import::run(file).await,
        AccountsAction::Block { number, card_only, at } => change::block(&at, &number, card_only, true).await,
        AccountsAction::Unblock { number, card_only, at } => change::block(&at, &number, card_only, false).await,
        AccountsAction::Replace { old, new, at } => change::replace(&at, &old, &new).await,
        AccountsAction::Merge { from, into, at } => change::merge(&at, &from, &into).await,
        AccountsAction::Unmerge { merge, at } => change::unmerge(&at, merge).await,
        AccountsAction::Adjust { of, amount, requester, at } => change::adjust(&at, &of, &amount, requester).await,
        AccountsAction::Requests(output) => show::requests(&output).await,
        AccountsAction::Allow { operation, by, at } => change::judge(&at, &operation, by, true).await,
        AccountsAction::Refuse { operation, by, at } => change::judge(&at, &operation, by, false).await,
        AccountsAction::Statement { of, as_of, rights, lines, output } => {
            show::statement(&of, as_of.as_deref(), rights, lines, &output).await
        }
        AccountsAction::Holds(output) => show::holds(&output).await,
        AccountsAction::Stores(output) => show::stores(&output).await,
        AccountsAction::Alerts(output) => show::alerts(&output).await,
        AccountsAction::Fence { store, requester, at } => {
            change::store(&at, &store, requester, change::StoreRequestKind::Fence).await
        }
        AccountsAction::WriteOff { store, requester, at } => {
            change::store(&at, &store, requester, change::StoreRequestKind::WriteOff).await
        }
        AccountsAction::Budget { campaign: Some(campaign), asset, most, output } => {
            change::budget(&output.at, campaign, asset.unwrap_or_default(), most.as_deref()).await
        }
        AccountsAction::Budget { output, .. } => show::budgets(&output).await,
        AccountsAction::IssueGift { label, count, prefix, value, valid_days, given_away, by, at } => {
            let batch = GiftCardBatch::read(&label, &prefix, &count, &value, &valid_days)?;
            change::issue_gift(&at, GiftCardBatch { is_given_away: given_away, ..batch }, by).await
        }
        AccountsAction::Restored { at } => book::restored(&at).await,
        AccountsAction::Export { file, at } => book::export(&file, &at).await,
        AccountsAction::Verify { file: Some(file), .. } => book::verify_file(&file),
        AccountsAction::Verify { data, database, .. } => book::verify_book(&HqLocation::of(data, database)).await,
    }
}
