//! `store-node node`: which tills may link to this store's server with a key.

use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Subcommand};
use domain::ids::TillId;
use link::{below, trust};
use machine::settings;
use machine::tree::till_peer;
use program::server_database;

#[derive(Debug, Args)]
pub(crate) struct StoreNodeArgs {
    #[command(subcommand)]
    pub what: NodeCommand,
    #[arg(long, default_value_os_t = settings::default_file(), global = true)]
    pub config: PathBuf,
}

#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    /// Print a token with which a till can be enrolled once, within a day.
    Add {
        #[arg(value_parser = ["till"])]
        role: String,
        number: u32,
    },
    /// Print every key that was certified here.
    List,
    /// Refuse a node from now on: its link is dropped within a second.
    Revoke { name: String },
    /// Another machine has wrongly taken the place of this node: admit the one that is refused as replaced, and refuse
    /// the other.
    Trust { name: String },
    /// Print who was recently refused, and why.
    Refused,
}

pub(super) async fn run(StoreNodeArgs { what, config }: StoreNodeArgs) -> anyhow::Result<()> {
    let settings = settings::read(&config)?;
    let data = &settings.data;
    let store = &settings.store;
    let folder = machine::nodes::store_folder(data, store);
    std::fs::create_dir_all(&folder).with_context(|| format!("cannot make the folder {}", folder.display()))?;
    let location = settings.server_location()?;
    let database = server_database::open_for_command(&location, &folder).await?;

    match what {
        NodeCommand::Add { number, .. } => {
            let configured = settings.server.iter().flat_map(|server| server.tills.keys().cloned());
            let local = settings.own_till().filter(|till| till.server.is_none()).map(|till| till.number.to_string());
            let tills: Vec<String> = configured.chain(local).chain(below::expected(&database).await?).collect();
            licence::store::may_add_till(&folder, &tills, TillId(number), &runtime::clock::Clock::system())?;
            let till = till_peer(store, TillId(number));
            let (token, instructions) = below::invite(&database, &folder.join(trust::FOLDER), &till).await?;
            println!("{token}");
            eprint!("{instructions}");
        }
        NodeCommand::List => print!("{}", below::list(&database).await?),
        NodeCommand::Revoke { name } => print!("{}", below::revoke(&database, &name).await?),
        NodeCommand::Trust { name } => print!("{}", below::trust(&database, &name).await?),
        NodeCommand::Refused => print!("{}", below::refused(&database).await?),
    }
    Ok(database.close().await?)
}
