//! `store-node join`: an empty folder becomes a store's machine or a till, with a code from the head office's pages. A
//! machine that joins again in its own folder keeps its data.

use std::fs::{self, OpenOptions};
use std::io::{IsTerminal, Write};
use std::net::TcpListener;
use std::path::Path;

use anyhow::Context;
use clap::Args;
use domain::ids::{StoreId, TillId};
use link::apply::{Peer, PeerRole};
use link::enrolment::ask::enrol;
use link::enrolment::code::{JoinCode, ServerAddress};
use link::enrolment::introduction::{Introduction, introduce};
use link::trust;
use machine::settings::{self, DATA_FOLDER, FILE_IN_FOLDER, first_run};
use machine::{nodes, run};
use rollout::keys::{PINNED_KEYS_FILE, ReleaseKey};

const SERVER_LISTEN: &str = "0.0.0.0:7800";

#[derive(Debug, Args)]
pub(crate) struct JoinArgs {
    /// The code from "Add a store" or "Add a till" on the head office's page "Stores and tills".
    #[arg(required = true)]
    pub code: Vec<String>,
    /// Where this machine listens: 0.0.0.0:7800 for a store, and nowhere for a till.
    #[arg(long, value_name = "ADDRESS")]
    pub listen: Option<String>,
    /// Take upgrades from the head office if this key has signed them. `hq-node rollout key` prints it.
    #[arg(long, value_name = "KEY", env = "OPENSTORE_RELEASE_KEY")]
    pub release_key: Option<ReleaseKey>,
}

/// The code makes this of the machine. A store's machine runs its server and till 1.
struct JoinedMachine {
    store: StoreId,
    /// `None` for a store's machine.
    till: Option<TillId>,
}

impl JoinedMachine {
    fn of(me: &Peer) -> Option<JoinedMachine> {
        let (store, till) = match me.role {
            PeerRole::Store => (me.name.as_str(), None),
            PeerRole::Till => {
                let (store, number) = me.name.split_once('/')?;
                (store, Some(TillId(number.parse().ok()?)))
            }
            _ => return None,
        };
        // The code becomes the name of a folder.
        if store == "." || store == ".." {
            return None;
        }
        Some(JoinedMachine { store: StoreId::new(store).ok()?, till })
    }

    /// An empty `listen` means that a till serves nothing.
    fn settings(&self, server: &ServerAddress, listen: &str) -> String {
        // A string of JSON is also one of TOML.
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        let roles = if self.till.is_some() { r#"["till"]"# } else { r#"["server", "till"]"# };
        let mut lines = vec![
            "# Who this machine is, where it listens and where it keeps its data. Start it here with `store-node run`."
                .to_owned(),
            "# Its language and devices are set on the head office's page \"Stores and tills\".".to_owned(),
            format!("roles = {roles}"),
            format!("store = {}", quoted(self.store.as_str())),
            format!("data = {}", quoted(DATA_FOLDER)),
            "data_beside_settings = true".to_owned(),
            format!("listen = {}", quoted(listen)),
        ];

        let is_plain_on_network = !server.is_encrypted && !server.is_loopback();
        let is_server = self.till.is_none();
        if is_server || is_plain_on_network {
            lines.push("\n[link]".to_owned());
        }
        if is_server {
            lines.push("tls = true\nplain_on_loopback = true".to_owned());
        }
        if is_plain_on_network {
            lines.push("allow_plain = true".to_owned());
        }

        let url = quoted(&server.url());
        lines.push(match self.till {
            Some(number) => format!("\n[till]\nnumber = {number}\nserver = {url}\n"),
            None => format!("\n[server]\nhq = {url}\nown_admin = false\n\n[till]\nnumber = 1\n"),
        });
        lines.join("\n")
    }
}

pub(super) async fn run(JoinArgs { code, listen, release_key }: JoinArgs) -> anyhow::Result<()> {
    let code: JoinCode = code.join(" ").parse()?;
    let has_settings = fs::symlink_metadata(FILE_IN_FOLDER).is_ok();
    anyhow::ensure!(
        has_settings || fs::symlink_metadata(DATA_FOLDER).is_err(),
        "this folder already has \"{DATA_FOLDER}\", but no {FILE_IN_FOLDER}. Join in an empty folder"
    );

    let introduction = introduce(&code).await?;
    let Introduction { me, .. } = &introduction;
    let machine = JoinedMachine::of(me).with_context(|| format!("no machine can be the {} {:?}", me.role, me.name))?;
    if has_settings {
        anyhow::ensure!(
            listen.is_none(),
            "--listen is only for a new machine; this one listens where its settings say"
        );
        join_again(&machine, &code, &introduction).await?;
        pin_release_key(release_key)?;
        eprintln!("this machine has joined again as the {} \"{}\", and keeps its data", me.role, me.name);
        return run::machine(settings::read(Path::new(FILE_IN_FOLDER))?, std::io::stdout().is_terminal()).await;
    }

    let default_listen = if machine.till.is_none() { SERVER_LISTEN } else { "" };
    let listen = listen.unwrap_or_else(|| default_listen.to_owned());

    // Whatever may fail here fails before the code is used up.
    if !listen.is_empty() || machine.till.is_none() {
        TcpListener::bind(&listen)
            .with_context(|| format!("cannot listen on \"{listen}\"; choose another address with --listen"))?;
    }
    let touch = first_run::touch_section(first_run::touch_address(listen.parse().ok()))?;
    pin_release_key(release_key)?;
    let file = OpenOptions::new().write(true).create_new(true).open(FILE_IN_FOLDER);
    let file = file.with_context(|| format!("cannot write {FILE_IN_FOLDER} in this folder"))?;

    let settings_text = machine.settings(&code.server, &listen) + &touch;
    if let Err(error) = save_and_enrol(file, &settings_text, &machine, &code, &introduction).await {
        fs::remove_file(FILE_IN_FOLDER).ok();
        fs::remove_dir_all(DATA_FOLDER).ok();
        return Err(error);
    }

    eprintln!(
        "this machine has joined as the {} \"{}\"; `store-node run` in this folder starts it again",
        me.role, me.name
    );
    run::machine(settings::read(Path::new(FILE_IN_FOLDER))?, std::io::stdout().is_terminal()).await
}

fn pin_release_key(key: Option<ReleaseKey>) -> anyhow::Result<()> {
    let Some(key) = key else { return Ok(()) };
    fs::write(PINNED_KEYS_FILE, format!("{key}\n")).with_context(|| format!("cannot write {PINNED_KEYS_FILE}"))
}

/// Gives the machine in this folder a new key, and the address in the code. Its server may have been replaced or moved.
async fn join_again(machine: &JoinedMachine, code: &JoinCode, introduction: &Introduction) -> anyhow::Result<()> {
    let Introduction { me, token } = introduction;
    let own = settings::read(Path::new(FILE_IN_FOLDER))?;
    let old_url = match machine.till {
        Some(number) => own.own_till().filter(|till| till.number == number).and_then(|till| till.server.as_ref()),
        None => own.own_server().and_then(|server| server.hq.as_ref()),
    };
    let old_url = old_url.filter(|_| own.store == machine.store).with_context(|| {
        format!(
            "this folder already has \"{FILE_IN_FOLDER}\" of another machine than the {} \"{}\". Start its machine with \
             `store-node run`, or join in an empty folder",
            me.role, me.name
        )
    })?;
    let _claims = run::claims(&own).context("stop this machine before it joins again")?;

    let url = code.server.url();
    let text = fs::read_to_string(FILE_IN_FOLDER)?;
    let moved = text.replace(&format!("\"{old_url}\""), &format!("\"{url}\""));
    anyhow::ensure!(
        *old_url == url || moved != text,
        "put the address {url} in place of {old_url} in the settings first"
    );

    let folder = match machine.till {
        Some(number) => nodes::till_folder(&own.data, &machine.store, number),
        None => nodes::store_folder(&own.data, &machine.store),
    };
    enrol(&url, !code.server.is_encrypted, token, me, &folder.join(trust::FOLDER)).await?;
    Ok(runtime::atomic_file::replace_private_file(&std::path::absolute(FILE_IN_FOLDER)?, moved.as_bytes())?)
}

/// Writes the settings, and then enrols.
async fn save_and_enrol(
    mut file: fs::File,
    settings: &str,
    machine: &JoinedMachine,
    code: &JoinCode,
    introduction: &Introduction,
) -> anyhow::Result<()> {
    file.write_all(settings.as_bytes())?;
    file.sync_all()?;

    let data = Path::new(DATA_FOLDER);
    let store_folder = nodes::store_folder(data, &machine.store);
    fs::create_dir_all(&store_folder).with_context(|| format!("cannot make the folder {}", store_folder.display()))?;
    settings::save_product(&store_folder, code.product)?;

    let folder = machine.till.map_or(store_folder, |number| nodes::till_folder(data, &machine.store, number));
    let Introduction { me, token } = introduction;
    enrol(&code.server.url(), !code.server.is_encrypted, token, me, &folder.join(trust::FOLDER)).await?;
    Ok(())
}
