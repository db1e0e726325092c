//! `hq-node licence …`. All of these work beside a running head office.

mod vendor;

use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, anyhow};
use clap::Subcommand;
use domain::ids::{StoreId, TillId};
use program::commands::RunCommand;
use program::hq_location::HqLocation;
use runtime::clock::Clock;
use web::report::render;
use web::texts::{Language, Localizer};

use crate::documents::Licence;
use crate::keys::vendor_keys;
use crate::pool::{PoolError, SeatPool};
use crate::reason::LicenceReason;
use crate::registry::{Registry, RegistryError};
use crate::signed::{FILE_BYTES_MAX, Signed};
use crate::{banner, tables};

#[derive(Debug, Subcommand)]
pub enum LicenceCommand {
    /// Install the chain's licence and see who uses its seats.
    #[command(subcommand, alias = "license")]
    Licence(LicenceAction),
}

#[derive(Debug, Subcommand)]
pub enum LicenceAction {
    /// Show the chain id, the licence and the use of its seats.
    Status {
        /// Exit with status 1 if the licence needs attention.
        #[arg(long)]
        check: bool,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Check a licence file and show its terms, without installing it.
    Inspect { file: PathBuf },
    /// Install a licence file. Stores that are online get it within a minute.
    Install {
        file: PathBuf,
        #[command(flatten)]
        at: HqLocation,
    },
    /// List the stores and the seats allotted to them.
    Stores(HqLocation),
    /// List the tills' machines.
    Machines {
        /// Only those of this store.
        #[arg(long)]
        store: Option<StoreId>,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Free the seat of a dead machine, or all seats of a store that is gone.
    Drop {
        #[arg(value_name = "STORE[/TILL]", value_parser = place)]
        place: (StoreId, Option<TillId>),
        #[command(flatten)]
        at: HqLocation,
    },
    /// Remove the licence, which starts its grace period.
    Remove(HqLocation),
    /// For the vendor: create a signing key and print its public key.
    Keygen(vendor::KeygenArgs),
    /// For the vendor: sign a licence.
    Issue(vendor::IssueArgs),
}

fn place(text: &str) -> anyhow::Result<(StoreId, Option<TillId>)> {
    Ok(match text.split_once('/') {
        Some((store, till)) => (store.parse()?, Some(TillId(till.parse().context("the till must be a number")?))),
        None => (text.parse()?, None),
    })
}

impl RunCommand for LicenceCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let LicenceCommand::Licence(action) = self;
        let l10n = english();
        let mut exit = ExitCode::SUCCESS;
        let clock = match &action {
            LicenceAction::Status { at, .. }
            | LicenceAction::Install { at, .. }
            | LicenceAction::Machines { at, .. } => at.clock().await?,
            LicenceAction::Stores(at) | LicenceAction::Remove(at) => at.clock().await?,
            LicenceAction::Drop { .. }
            | LicenceAction::Inspect { .. }
            | LicenceAction::Keygen(_)
            | LicenceAction::Issue(_) => Clock::system(),
        };
        let open = async |at: HqLocation| anyhow::Ok(Registry::new(at.existing().await?, clock.clone()));
        let output = match action {
            LicenceAction::Status { check, at } => {
                let pool = open(at).await?.pool().await?;
                if check && pool.fault().is_some() {
                    exit = ExitCode::FAILURE;
                }
                status(&pool, &clock)
            }
            LicenceAction::Inspect { file } => {
                let (_, terms) = read_licence(&file)?;
                std::io::stdout().write_all(lines(&tables::terms(&l10n, &terms)).as_bytes())?;
                return if terms.has_expired(clock.now_ms()) {
                    Err(refusal(&file, LicenceReason::Expired))
                } else {
                    Ok(exit)
                };
            }
            LicenceAction::Install { file, at } => {
                let (licence, _) = read_licence(&file)?;
                match Registry::new(at.open().await?, clock.clone()).install(&licence).await {
                    Err(RegistryError::Refused(PoolError::Licence(reason))) => return Err(refusal(&file, reason)),
                    pool => format!("{}\n{}", l10n.tr("pool-installed"), status(&pool?, &clock)),
                }
            }
            LicenceAction::Stores(at) => render::text(&tables::stores(&l10n, &open(at).await?.stores().await?, &clock)),
            LicenceAction::Machines { store, at } => {
                let shares = open(at).await?.find_stores(store.as_ref().map(StoreId::as_str), None).await?;
                anyhow::ensure!(store.is_none() || !shares.is_empty(), PoolError::NotFound);
                render::text(&tables::machines(&l10n, &shares, &clock))
            }
            LicenceAction::Drop { place: (store, till), at } => {
                match till {
                    Some(till) => open(at).await?.drop_machine(&store, till).await?,
                    None => open(at).await?.drop_store(&store).await?,
                }
                l10n.tr("pool-dropped") + "\n"
            }
            LicenceAction::Remove(at) => status(&open(at).await?.remove().await?, &clock),
            LicenceAction::Keygen(keygen) => keygen.run()?,
            LicenceAction::Issue(issue) => issue.run(&clock)?,
        };
        std::io::stdout().write_all(output.as_bytes())?;
        Ok(exit)
    }
}

fn english() -> Localizer {
    Localizer::new(&crate::TEXTS, Language::En)
}

/// Stops one byte past the limit, whatever file was named.
fn read(file: &Path) -> anyhow::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    std::fs::File::open(file)
        .and_then(|opened| opened.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .with_context(|| format!("{} cannot be read", file.display()))?;
    Ok(bytes)
}

fn read_licence(file: &Path) -> anyhow::Result<(Signed<Licence>, Licence)> {
    let licence = Signed::<Licence>::from_file(&read(file)?).map_err(|reason| refusal(file, reason))?;
    let terms = licence.verify(&vendor_keys()).map_err(|reason| refusal(file, reason))?;
    Ok((licence, terms))
}

fn refusal(file: &Path, reason: LicenceReason) -> anyhow::Error {
    anyhow!("{}: {}", file.display(), banner::refusal(&english(), reason))
}

fn status(pool: &SeatPool, clock: &Clock) -> String {
    let l10n = english();
    let state = match (pool.fault(), pool.terms()) {
        (Some(trouble), _) => {
            format!("{}\n{}", banner::banner(&l10n, trouble).text, banner::remedy(&l10n, trouble.reason))
        }
        (None, Some(_)) => l10n.tr("pool-valid"),
        (None, None) => l10n.tr("pool-no-licence"),
    };
    let mut parts = vec![state + "\n", lines(&tables::chain(&l10n, pool, clock))];
    if let Some(terms) = pool.terms() {
        parts.extend([lines(&tables::terms(&l10n, terms)), render::text(&tables::seats(pool))]);
    }
    parts.join("\n")
}

fn lines(facts: &tables::LabelledValues) -> String {
    facts.iter().map(|(label, value)| format!("{label:<18} {value}\n")).collect()
}
