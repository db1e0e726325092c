//! The partners of a node, as its actors, pages and routes share them.

use std::any::Any;
use std::fs::File;
use std::io::{self, BufWriter, Seek, Write};
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use db::database::Database;
use messages::v1::exchange::FileIntake;
use runtime::clock::Clock;
use tokio::sync::{Mutex, Semaphore, watch};
use web::throttle::Throttle;

use crate::batch::{ExportBatch, ExportPeriod};
use crate::format::ExchangeFormat;
use crate::formats;
use crate::inbox::Inbox;
use crate::journal::{ExchangeEntry, ExchangeJournal, PartnerStatus};
use crate::numbering::NewNumbers;
use crate::partner_book::PartnerBook;
use crate::settings::{ExchangeSettings, PartnerAddress, PartnerSettings};

/// Imports of one partner that may wait for their turn in the background.
const SUBMITTED_MAX: usize = 64;

/// Says who cuts the batches of scheduled exports.
#[derive(Clone, Copy)]
pub(crate) enum CuttingPlace {
    Worker,
    PartitionOwners,
}

#[derive(Clone)]
pub struct Exchange {
    pub clock: Clock,
    pub(crate) throttle: Arc<Throttle>,
    pub(crate) book: PartnerBook,
    pub(crate) cutting: CuttingPlace,
    intake: Arc<dyn FileIntake>,
    partners: watch::Sender<Vec<Partner>>,
    /// An older reading of the book must not replace a newer one.
    reloading: Arc<Mutex<()>>,
}

/// A copy of the business must neither take a partner's files nor leave its own.
fn cut_off_in_rehearsal(settings: &mut PartnerSettings) {
    if runtime::rehearsal::is_on() {
        settings.from = None;
        settings.to = None;
    }
}

impl Exchange {
    /// Creates the partners' spools in the node's data `folder`. Nothing runs until [`crate::tree`] starts the actors.
    pub fn new(
        settings: &ExchangeSettings,
        database: &Database,
        folder: &Path,
        clock: &Clock,
        intake: &Arc<dyn FileIntake>,
    ) -> anyhow::Result<Exchange> {
        let exchange = Exchange {
            clock: clock.clone(),
            throttle: Arc::default(),
            cutting: CuttingPlace::Worker,
            book: PartnerBook::new(database, folder, settings.clone()),
            intake: intake.clone(),
            partners: watch::Sender::default(),
            reloading: Arc::default(),
        };
        let partners = settings.0.iter().map(|(name, settings)| exchange.open_partner(name.clone(), settings.clone()));
        exchange.partners.send_replace(partners.collect::<Result<_, _>>()?);
        Ok(exchange)
    }

    pub(crate) fn open_partner(&self, name: String, mut settings: PartnerSettings) -> anyhow::Result<Partner> {
        cut_off_in_rehearsal(&mut settings);
        let spool = self.book.folder.join("exchange-spool").join(&name);
        let own_folders = settings.from.iter().chain(&settings.to).filter_map(|address| match address {
            PartnerAddress::Folder(folder) if folder.starts_with(self.book.own_folder()) => Some(folder),
            _ => None,
        });
        for folder in own_folders.filter(|_| !self.book.is_in_file(&name)) {
            // The partner's own error tells people about it, and the other partners must still start.
            if let Err(error) = std::fs::create_dir_all(folder) {
                tracing::warn!(partner = name, %error, "a folder was not created");
            }
        }
        std::fs::create_dir_all(&spool).with_context(|| format!("cannot create {}", spool.display()))?;
        Ok(Partner(Arc::new(PartnerInner {
            format: formats::make(&settings.format, settings.options.clone())?,
            journal: ExchangeJournal {
                partner: name.clone(),
                database: self.book.database.clone(),
                clock: self.clock.clone(),
            },
            name,
            settings,
            clock: self.clock.clone(),
            spool,
            intake: self.intake.clone(),
            sending: Mutex::default(),
            importing: Mutex::default(),
            inbox: Mutex::default(),
            submitted: Arc::new(Semaphore::new(SUBMITTED_MAX)),
            folders: Arc::new(Semaphore::new(1)),
        })))
    }

    /// Takes up what was set up on pages. A partner whose settings are unchanged stays the same one.
    pub(crate) async fn reload(&self) -> anyhow::Result<()> {
        let _turn = self.reloading.lock().await;
        let mut partners = Vec::new();
        for (name, mut settings) in self.book.all().await? {
            if !self.book.is_in_file(&name) {
                settings.trade_in(self.clock.directory().currency())?;
            }
            cut_off_in_rehearsal(&mut settings);
            partners.push(match self.partner(&name) {
                Some(known) if known.settings == settings => known,
                _ => self.open_partner(name, settings)?,
            });
        }
        self.partners.send_replace(partners);
        Ok(())
    }

    /// The partners are sorted by name.
    pub fn partners(&self) -> Vec<Partner> {
        self.partners.borrow().clone()
    }

    pub fn partner(&self, name: &str) -> Option<Partner> {
        self.partners.borrow().iter().find(|partner| partner.name == name).cloned()
    }
}

/// A handle that is cheap to clone.
#[derive(Clone)]
pub struct Partner(Arc<PartnerInner>);

pub struct PartnerInner {
    pub name: String,
    pub settings: PartnerSettings,
    pub format: Arc<dyn ExchangeFormat>,
    pub clock: Clock,
    /// A scratch folder. What lies there unchanged for a day is deleted.
    pub spool: PathBuf,
    pub(crate) journal: ExchangeJournal,
    pub(crate) intake: Arc<dyn FileIntake>,
    pub(crate) sending: Mutex<()>,
    pub(crate) importing: Mutex<()>,
    pub(crate) inbox: Mutex<Inbox>,
    pub(crate) submitted: Arc<Semaphore>,
    folders: Arc<Semaphore>,
}

impl Deref for Partner {
    type Target = PartnerInner;

    fn deref(&self) -> &PartnerInner {
        &self.0
    }
}

impl Partner {
    pub(crate) fn title(&self) -> &str {
        self.settings.title.as_deref().unwrap_or(&self.name)
    }

    /// The partner's format, if it is an `F`.
    pub fn options<F: ExchangeFormat>(&self) -> Option<&F> {
        (&*self.format as &dyn Any).downcast_ref()
    }

    /// A file without a name, which disappears when it is closed.
    pub fn temp_file(&self) -> io::Result<File> {
        tempfile::tempfile_in(&self.spool)
    }

    /// Writes `batch` in the partner's format to a file that is ready to be read.
    pub async fn render(&self, batch: &ExportBatch) -> anyhow::Result<File> {
        let partner = self.clone();
        let batch = self.numbered(batch).await?;
        blocking(move || {
            let mut file = partner.temp_file()?;
            write(&*partner.format, &batch, &file)?;
            file.rewind()?;
            Ok(file)
        })
        .await
    }

    /// Like [`Partner::render`], for queued batches: they fit in memory.
    pub async fn bytes(&self, batch: &ExportBatch) -> anyhow::Result<Vec<u8>> {
        let format = self.format.clone();
        let batch = self.numbered(batch).await?;
        let mut bytes = Vec::new();
        blocking(move || format.write(&batch, &mut bytes).map(|()| bytes)).await
    }

    async fn numbered(&self, batch: &ExportBatch) -> anyhow::Result<ExportBatch> {
        self.journal.numbered(&self.format, batch.clone(), NewNumbers::Allowed).await
    }

    pub async fn status(&self) -> anyhow::Result<PartnerStatus> {
        self.journal.status().await
    }

    /// Entries with numbers below `before`, newest first.
    pub async fn journal(&self, before: Option<i64>, limit: u64) -> anyhow::Result<Vec<ExchangeEntry>> {
        self.journal.page(before, limit).await
    }

    pub async fn entry(&self, number: i64) -> anyhow::Result<Option<ExchangeEntry>> {
        self.journal.entry(number).await
    }

    /// Queue `period` again, in new batches. `by` names the person for the journal.
    pub async fn resend(&self, period: &ExportPeriod, by: &str) -> anyhow::Result<()> {
        self.journal.resend(period, by).await
    }

    /// Give up a queued batch or period, so that those behind it are sent. Only a resend brings its documents back.
    pub async fn skip(&self, number: i64, by: &str) -> anyhow::Result<()> {
        self.journal.skip(number, by).await
    }

    /// Have the actor, in whichever process it works, exchange without waiting for its schedule or back-off.
    pub async fn run_now(&self) -> anyhow::Result<()> {
        self.journal.ask_for_run().await
    }

    /// Work on the partner's folders under its timeout. One call runs at a time, so a network share that hangs holds
    /// one thread, and a call that was given up cannot overlap the next.
    pub(crate) async fn on_disk<T: Send + 'static>(
        &self,
        path: &Path,
        work: impl FnOnce(&dyn ExchangeFormat, &Path) -> anyhow::Result<T> + Send + 'static,
    ) -> anyhow::Result<T> {
        let format = self.format.clone();
        let owned = path.to_owned();
        let done = self.in_time(async {
            let permit = self.folders.clone().acquire_owned().await?;
            blocking(move || {
                let _permit = permit;
                work(&*format, &owned)
            })
            .await
        });
        done.await.with_context(|| path.display().to_string())
    }

    pub(crate) async fn in_time<T>(&self, work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
        let done = tokio::time::timeout(self.settings.timeout(), work).await.ok();
        done.with_context(|| format!("no answer within {} s", self.settings.timeout_s))?
    }
}

pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> anyhow::Result<T> + Send + 'static,
) -> anyhow::Result<T> {
    tokio::task::spawn_blocking(work).await?
}

pub(crate) fn write(format: &dyn ExchangeFormat, batch: &ExportBatch, out: impl Write) -> anyhow::Result<()> {
    let mut out = BufWriter::with_capacity(1 << 16, out);
    format.write(batch, &mut out)?;
    Ok(out.flush()?)
}
