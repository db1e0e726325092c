//! `store-node user`: who may sign in to this machine's pages.

use std::path::PathBuf;

pub use access::commands::users::{UserCommand, run};
use access::commands::users::{UserDatabase, UserLocation};
use clap::Args;
use program::server_database::open_for_command;

use crate::{nodes, settings};

#[derive(Debug, Args)]
pub struct MachineUsers {
    #[arg(long, default_value_os_t = settings::default_file())]
    config: PathBuf,
}

impl UserLocation for MachineUsers {
    /// A whole shop signs in with the users of its head office.
    async fn open_users(&self) -> anyhow::Result<UserDatabase> {
        let settings = settings::read(&self.config)?;
        if let Some(office) = &settings.head_office {
            anyhow::ensure!(office.data.is_dir(), "this shop has no users yet: start it with `store-node run`");
            return Ok(UserDatabase::HeadOffice(open_for_command(&office.location()?, &office.data).await?));
        }

        let folder = nodes::store_folder(&settings.data, &settings.store);
        anyhow::ensure!(
            settings.own_server().is_some() && folder.is_dir(),
            "no server has run here, so this machine has no pages and no users"
        );
        Ok(UserDatabase::StoreServer(open_for_command(&settings.server_location()?, &folder).await?))
    }
}
