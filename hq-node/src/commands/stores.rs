//! `hq-node store`: which stores may link.

use clap::{Args, Subcommand};
use domain::ids::StoreId;
use link::admit::TokenTable;
use link::apply::{Peer, PeerRole};
use program::hq_location::HqLocation;
use web::ops::OpsToken;

#[derive(Debug, Args)]
pub struct StoreArgs {
    #[command(subcommand)]
    pub what: StoreCommand,
}

#[derive(Debug, Subcommand)]
pub enum StoreCommand {
    /// Let a store link. Prints its new token, once; an earlier token becomes invalid.
    Add {
        store: StoreId,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Refuse a store, starting with its next connection.
    Revoke {
        store: StoreId,
        #[command(flatten)]
        at: HqLocation,
    },
}

pub(super) async fn run(StoreArgs { what }: StoreArgs) -> anyhow::Result<()> {
    match what {
        StoreCommand::Add { store, at } => {
            let database = at.open().await?;
            let token = OpsToken::random();
            let peer = Peer { name: store.as_str().to_owned(), role: PeerRole::Store };
            TokenTable::new(database.clone()).add(&peer, token.reveal()).await?;
            println!("{store} may link with the token {}", token.reveal());
            Ok(database.close().await?)
        }
        StoreCommand::Revoke { store, at } => {
            let database = at.open().await?;
            link::below::revoke(&database, store.as_str()).await?;
            println!("{store} will be refused when it next connects");
            Ok(database.close().await?)
        }
    }
}
