//! Looks at a partner's `from`, and takes its files oldest first, once they have stopped changing.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use tokio::time::Instant;

use crate::folder::{self, FileStamp};
use crate::format::{ExchangeFormat, IncomingKind};
use crate::journal::{ExchangeEntry, ExchangeState, one_line};
use crate::partner::Partner;
use crate::settings::PartnerAddress;
use crate::staging::NotCollected;

impl Partner {
    /// Take what is ready at `from`. A refused file is no error: it is in the journal.
    pub async fn receive(&self) -> anyhow::Result<()> {
        match &self.settings.from {
            None => Ok(()),
            Some(PartnerAddress::Folder(from)) => self.receive_files(from).await,
            Some(from @ PartnerAddress::Url(url)) => self.format.fetch(self, url).await.context(from.to_string()),
        }
    }

    async fn receive_files(&self, from: &Path) -> anyhow::Result<()> {
        let mut inbox = self.inbox.lock().await;
        let is_unused = self.journal.head().await?.last_received_ms.is_none();
        let files = self.on_disk(from, move |format, from| list(format, from, is_unused)).await?;

        let now = Instant::now();
        inbox.refresh(&files, now);

        let settle = Duration::from_millis(self.settings.settle_ms);
        let mut answered = Ok(());
        for (stamp, path) in files {
            let Some(seen) = inbox.files.get_mut(&path) else { continue };
            if seen.is_skipped || now - seen.since < settle {
                continue;
            }
            let name = one_line(&path.file_name().unwrap_or_default().to_string_lossy());
            let task = self.on_disk(&path, move |format, path| Ok(inspect(format, path, stamp))).await?;
            let is_taken = match task {
                Ok(None) => continue,
                Ok(Some((IncomingKind::Data, file))) => self.import_unless_own(&name, file).await?,
                Ok(Some((request, _))) => {
                    let period = if let IncomingKind::Resend(period) = &request { Some(period) } else { None };
                    match self.fulfil_request(period).await {
                        Ok(()) => true,
                        // The file that awaits collection is what is new; the rest follows from the queue.
                        Err(error) if period.is_none() && error.is::<NotCollected>() => true,
                        // A request that cannot be answered yet must not hold back prices.
                        Err(error) => {
                            answered = Err(error.context(name));
                            continue;
                        }
                    }
                }
                Err(error) => {
                    self.record_refusal(name, &error).await?;
                    false
                }
            };
            seen.is_skipped = !is_taken;
            if is_taken {
                self.on_disk(&path, move |format, path| acknowledge(format, path, stamp)).await?;
            }
        }
        answered
    }

    /// Returns whether the file was accepted. A folder that serves or served both directions has our own exports.
    async fn import_unless_own(&self, name: &str, file: File) -> anyhow::Result<bool> {
        let export = self.journal.last_outgoing(name).await?;
        // A name without the batch's number is a fixed one, which the partner's own files may have too.
        let is_own = |export: ExchangeEntry| {
            self.settings.to == self.settings.from || name.contains(&format!("{:08}", export.number))
        };
        if export.is_some_and(is_own) {
            return Ok(false);
        }
        Ok(self.import(name, None, file).await?.state != ExchangeState::Failed)
    }

    async fn record_refusal(&self, name: String, error: &anyhow::Error) -> anyhow::Result<()> {
        let answer = format!("{error:#}");
        let entry =
            ExchangeEntry { state: ExchangeState::Failed, name, attempts: 1, answer, ..ExchangeEntry::default() };
        self.journal.add(entry, None).await?;
        Ok(())
    }
}

fn acknowledge(format: &dyn ExchangeFormat, path: &Path, stamp: FileStamp) -> anyhow::Result<()> {
    // A file that was replaced meanwhile is a new one.
    if is_unchanged(path, stamp) {
        format.acknowledge(path)?;
    }
    Ok(())
}

fn list(format: &dyn ExchangeFormat, from: &Path, may_create: bool) -> anyhow::Result<Vec<(FileStamp, PathBuf)>> {
    if !may_create {
        fs::metadata(from)?;
    }
    let mut files = Vec::new();
    for inbox in format.inboxes().iter().map(|inbox| from.join(inbox)) {
        fs::create_dir_all(&inbox)?;
        files.extend(folder::list(&inbox)?);
    }
    folder::oldest_first(&mut files);
    Ok(files)
}

fn is_unchanged(path: &Path, stamp: FileStamp) -> bool {
    fs::symlink_metadata(path).is_ok_and(|found| FileStamp::of(&found) == stamp)
}

/// `None` if there is nothing to do with the file now.
fn inspect(format: &dyn ExchangeFormat, path: &Path, stamp: FileStamp) -> anyhow::Result<Option<(IncomingKind, File)>> {
    let incoming = if is_unchanged(path, stamp) { format.incoming(path)? } else { IncomingKind::Ignored };
    match &incoming {
        IncomingKind::Ignored => return Ok(None),
        // The file was created, but is not written yet.
        IncomingKind::Data if stamp.bytes == 0 => return Ok(None),
        IncomingKind::Resend(period) => period.check()?,
        IncomingKind::Data | IncomingKind::SendNew => {}
    }
    Ok(Some((incoming, File::open(path)?)))
}
