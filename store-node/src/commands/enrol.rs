//! `store-node enrol`: this machine gets its certificate from the node above.

use std::path::PathBuf;

use anyhow::Context;
use clap::Args;
use link::apply::{Peer, PeerRole};
use link::enrolment::ask::enrol;
use link::enrolment::token::EnrolmentToken;
use link::trust;
use machine::nodes;
use machine::settings::{self, MachineRole};
use machine::tree::till_peer;

#[derive(Debug, Args)]
pub(crate) struct EnrolArgs {
    /// The node above: wss://HOST:PORT of the head office, or of the store's server for a till.
    pub url: String,
    /// The token that `hq-node node add`, or `store-node node add` for a till, has printed.
    pub token: EnrolmentToken,
    #[arg(long, default_value_os_t = settings::default_file())]
    pub config: PathBuf,
    /// Enrol the till of a machine that is both server and till.
    #[arg(long)]
    pub till: bool,
}

pub(super) async fn run(EnrolArgs { url, token, config, till }: EnrolArgs) -> anyhow::Result<()> {
    let settings = settings::read(&config)?;
    let (me, folder) = if settings.roles.contains(&MachineRole::Server) && !till {
        let me = Peer { name: settings.store.to_string(), role: PeerRole::Store };
        (me, nodes::store_folder(&settings.data, &settings.store))
    } else {
        let own = settings.till.as_ref().context("the settings have no [till] section")?;
        (till_peer(&settings.store, own.number), nodes::till_folder(&settings.data, &settings.store, own.number))
    };

    let credentials = enrol(&url, settings.link.allow_plain, &token, &me, &folder.join(trust::FOLDER)).await?;
    let Peer { name, role } = credentials.peer();
    println!("{role} \"{name}\" is enrolled; its key is in {}", folder.join(trust::FOLDER).display());
    println!("It will link with this key after its next start.");
    Ok(())
}
