//! The settings files that the first run writes into an empty folder. They say where the shop listens and keeps its
//! data; everything else is on its pages.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};

use anyhow::Context;

use super::{DATA_FOLDER, FILE_IN_FOLDER, HEAD_OFFICE_FILE};

const PAGES_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 7700);
pub const TOUCH_PORT: u16 = 7900;
/// Tills link this many ports above the pages.
const TILLS_PORT_OFFSET: u16 = 100;
/// Touch screens connect this many ports above the pages.
const TOUCH_PORT_OFFSET: u16 = 200;
/// A port may be taken by the demo or by another shop. This many are tried after it.
const PORTS_TRIED: u16 = 50;

/// Writes the files into the current folder. It overwrites nothing, and leaves nothing behind if it fails.
pub fn write(listen: Option<SocketAddr>) -> anyhow::Result<()> {
    for name in [HEAD_OFFICE_FILE, DATA_FOLDER] {
        anyhow::ensure!(
            fs::symlink_metadata(name).is_err(),
            "this folder has \"{name}\" but no {FILE_IN_FOLDER}. Name the settings with --config, or begin a new shop in an empty folder"
        );
    }
    let pages = match listen {
        Some(chosen) => TcpListener::bind(chosen).with_context(|| format!("cannot listen on {chosen}"))?,
        None => bind_from(PAGES_ADDRESS)?,
    };
    let pages_address = pages.local_addr()?;
    let tills_port = pages_address.port().checked_add(TILLS_PORT_OFFSET).unwrap_or(PAGES_ADDRESS.port());
    let tills_address = bind_from(SocketAddr::new(pages_address.ip(), tills_port))?.local_addr()?;

    let touch_port = pages_address.port().checked_add(TOUCH_PORT_OFFSET).unwrap_or(TOUCH_PORT);
    let touch = touch_section(SocketAddr::new(pages_address.ip(), touch_port))?;
    create(HEAD_OFFICE_FILE, &head_office_settings(pages_address))?;
    create(FILE_IN_FOLDER, &(store_settings(tills_address) + &touch)).inspect_err(|_| {
        fs::remove_file(HEAD_OFFICE_FILE).ok();
    })
}

/// A joined machine's touch screens are as far above its `--listen` as in a first run, so two machines can share a host.
pub fn touch_address(listen: Option<SocketAddr>) -> SocketAddr {
    let Some(listen) = listen else { return SocketAddr::new(PAGES_ADDRESS.ip(), TOUCH_PORT) };
    // Port 0 stands for any free one.
    let above = listen.port().checked_add(TOUCH_PORT_OFFSET - TILLS_PORT_OFFSET).filter(|_| listen.port() != 0);
    SocketAddr::new(listen.ip(), above.unwrap_or(TOUCH_PORT))
}

/// Returns the section `[touch]` of a new machine, with the first free port from `first` on.
pub fn touch_section(first: SocketAddr) -> anyhow::Result<String> {
    let listen = bind_from(first)?.local_addr()?;
    Ok(format!("\n# Where tablets reach the touch screens of this machine's tills.\n[touch]\nlisten = \"{listen}\"\n"))
}

fn bind_from(first: SocketAddr) -> anyhow::Result<TcpListener> {
    let mut ports = first.port()..=first.port().saturating_add(PORTS_TRIED);
    let listener = ports.find_map(|port| TcpListener::bind((first.ip(), port)).ok());
    listener.with_context(|| format!("cannot listen on {first} or the ports after it; choose an address with --listen"))
}

fn create(name: &str, text: &str) -> anyhow::Result<()> {
    let failed = || format!("cannot write {name} in this folder");
    let mut file = OpenOptions::new().write(true).create_new(true).open(name).with_context(failed)?;
    let written = file.write_all(text.as_bytes()).and_then(|()| file.sync_all());
    if written.is_err() {
        fs::remove_file(name).ok();
    }
    written.with_context(failed)
}

fn head_office_settings(listen: SocketAddr) -> String {
    format!(
        r#"# Where the shop's pages are served. `hq-node` commands take this file as --config.
data = "{DATA_FOLDER}/hq"
data_beside_settings = true
listen = "{listen}"

[link]
tls = true
plain_on_loopback = true
"#
    )
}

fn store_settings(listen: SocketAddr) -> String {
    format!(
        r#"# A whole shop in one process. Start it in this folder with `store-node run`; change it on its pages.
roles = ["hq", "server", "till"]
store = "S0001"
data = "{DATA_FOLDER}"
data_beside_settings = true
# Where other tills link.
listen = "{listen}"
one_site = true
guided_setup = true

[link]
tls = true

[server]
https = false

[till]
number = 1
"#
    )
}
