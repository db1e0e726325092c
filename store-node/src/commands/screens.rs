//! `store-node screen`: the touch screens of this machine's tills.

use std::path::PathBuf;

use anyhow::Context;
use cashier::touch::{CODE_LIFETIME, PairingBook};
use chrono::DateTime;
use clap::{Args, Subcommand};
use domain::ids::TillId;
use machine::settings::{self, StoreSettings};
use machine::{nodes, touch};
use messages::v1::machines::ScreenRole;
use program::commands::one_of;

#[derive(Debug, Args)]
pub(crate) struct ScreenArgs {
    #[command(subcommand)]
    pub what: ScreenCommand,
    #[arg(long, default_value_os_t = settings::default_file(), global = true)]
    pub config: PathBuf,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ScreenCommand {
    /// Print a code with which one browser can pair, within ten minutes.
    Pair {
        /// What the browser is going to be.
        #[arg(default_value = "till", value_parser = one_of::<ScreenRole>(["till", "display", "self-checkout", "attendant"]))]
        role: ScreenRole,
        /// The number of the till, if it is not this machine's own.
        #[arg(long)]
        till: Option<u32>,
    },
    /// Print the paired screens, and the fingerprint of the certificate that tablets install.
    List,
    /// Refuse a screen from now on: its connection ends within a second.
    Revoke { id: String },
}

fn book_of(settings: &StoreSettings, till: TillId) -> PairingBook {
    PairingBook::in_till_folder(&nodes::till_folder(&settings.data, &settings.store, till))
}

pub(super) fn run(ScreenArgs { what, config }: ScreenArgs) -> anyhow::Result<()> {
    let settings = settings::read(&config)?;
    let missing = "this machine serves no touch screens: add a [touch] section with `listen` to its settings";
    let listen = &settings.touch.as_ref().context(missing)?.listen;
    let tills = settings.till_numbers();
    match what {
        ScreenCommand::Pair { role, till } => {
            let till = till.map(TillId).or(tills.first().copied()).context("no till runs on this machine")?;
            anyhow::ensure!(tills.contains(&till), "till {till} does not run on this machine");
            let code = book_of(&settings, till).make_code(role, CODE_LIFETIME)?;
            let address = touch::address(listen).url();
            println!("{code}");
            eprintln!("open {address}/?code={code} on the screen; the code works once, for ten minutes");
        }
        ScreenCommand::List => {
            for till in tills {
                for screen in book_of(&settings, till).screens()? {
                    let paired = DateTime::from_timestamp_millis(screen.paired_ms).unwrap_or_default();
                    let paired = paired.format("%Y-%m-%d %H:%M UTC");
                    println!("{}  till {till}  {:<13}  {}  {paired}", screen.id, screen.role.name(), screen.address);
                }
            }
            if let Some(authority) = touch::certificate(&settings, listen)?.and_then(|own| own.status().authority) {
                eprintln!("the certificate's fingerprint is SHA-256 {}", authority.fingerprint());
            }
        }
        ScreenCommand::Revoke { id } => {
            let mut is_revoked = false;
            for till in tills {
                is_revoked |= book_of(&settings, till).revoke(&id)?;
            }
            anyhow::ensure!(is_revoked, "no screen has the id \"{id}\": `store-node screen list` prints them");
        }
    }
    Ok(())
}
