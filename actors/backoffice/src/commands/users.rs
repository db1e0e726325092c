//! `hq-node user`: who may sign in to the pages.

use clap::Subcommand;
use program::office::Office;
use web::password;
use web::rights::Role;

use crate::{people, sign_in};

#[derive(Debug, Subcommand)]
pub enum What {
    /// Add a person or change one; their open sessions end. Without --password one is generated and printed.
    Add {
        name: String,
        /// hq_analyst, hq_admin, operator or shop.
        #[arg(long, default_value = "hq_analyst")]
        role: Role,
        /// Use the variable to keep it out of the process list.
        #[arg(long, env = "OPENSTORE_PASSWORD", hide_env_values = true)]
        password: Option<String>,
        #[command(flatten)]
        at: Office,
    },
    /// List everybody.
    List {
        #[command(flatten)]
        at: Office,
    },
}

pub(super) async fn run(what: What) -> anyhow::Result<()> {
    match what {
        What::Add { name, role, password, at } => {
            let database = at.open().await?;
            let made_up = if password.is_none() { Some(password::random()) } else { None };
            let secret = password.or(made_up.clone()).unwrap_or_default();
            sign_in::put(&database, &name, role, &secret).await?;
            match made_up {
                Some(made_up) => println!("{name} may sign in as {role} with the password {made_up}"),
                None => println!("{name} may sign in as {role}"),
            }
            Ok(database.close().await?)
        }
        What::List { at } => {
            let database = at.open().await?;
            for person in people::all(&database.reader).await? {
                println!("{}  {}{}", person.name, person.role, if person.enabled { "" } else { "  (may not sign in)" });
            }
            Ok(database.close().await?)
        }
    }
}
