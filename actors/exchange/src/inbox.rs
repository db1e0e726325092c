//! Looks at a partner's `from`, and takes its files oldest first, once they have stopped changing.

use std::collections::HashMap;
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

/// What earlier looks have found.
#[derive(Default)]
pub(crate) struct Inbox {
    files: HashMap<PathBuf, SeenFile>,
    /// The hash of the last download.
    pub(crate) fetched: Option<String>,
}

struct SeenFile {
    stamp: FileStamp,
    since: Instant,
    /// Refused, or an export of ours. It is left alone until it changes.
    is_skipped: bool,
}

impl Inbox {
    pub(crate) fn retry_refused(&mut self) {
        self.fetched = None;
        self.files.values_mut().for_each(|seen| seen.is_skipped = false);
    }
}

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
        let mut before = std::mem::take(&mut inbox.files);
        let now = Instant::now();
        for (stamp, path) in &files {
            let same = before.remove(path).filter(|seen| seen.stamp == *stamp);
            inbox.files.insert(path.clone(), same.unwrap_or(SeenFile { stamp: *stamp, since: now, is_skipped: false }));
        }
        let settle = Duration::from_millis(self.settings.settle_ms);
        let mut answered = Ok(());
        for (stamp, path) in files {
            let ready = inbox.files.get_mut(&path).filter(|seen| !seen.is_skipped && now - seen.since >= settle);
            let Some(seen) = ready else { continue };
            let name = one_line(&path.file_name().unwrap_or_default().to_string_lossy());
            let task = self.on_disk(&path, move |format, path| Ok(inspect(format, path, stamp))).await?;
            let is_taken = match task {
                Ok(None) => continue,
                Ok(Some((IncomingKind::Data, file))) => {
                    let own = self.journal.last_outgoing(&name).await?;
                    let is_own = own.is_some() && self.settings.to == self.settings.from;
                    !is_own && self.import(&name, None, file).await?.state != ExchangeState::Failed
                }
                Ok(Some((request, _))) => {
                    let period = if let IncomingKind::Resend(period) = &request { Some(period) } else { None };
                    match self.fulfil_request(period).await {
                        Ok(()) => true,
                        // The file that awaits collection is what is new; the rest follows from the queue.
                        Err(error) if period.is_none() && error.is::<folder::NotCollected>() => true,
                        // A request that cannot be answered yet must not hold back prices.
                        Err(error) => {
                            answered = Err(error.context(name));
                            continue;
                        }
                    }
                }
                Err(error) => {
                    let answer = format!("{error:#}");
                    let entry = ExchangeEntry {
                        state: ExchangeState::Failed,
                        name,
                        attempts: 1,
                        answer,
                        ..ExchangeEntry::default()
                    };
                    self.journal.add(entry, None).await?;
                    false
                }
            };
            seen.is_skipped = !is_taken;
            if is_taken {
                // A file that was replaced meanwhile is a new one.
                let acknowledge = move |format: &dyn ExchangeFormat, path: &Path| match is_unchanged(path, stamp) {
                    true => Ok(format.acknowledge(path)?),
                    false => Ok(()),
                };
                self.on_disk(&path, acknowledge).await?;
            }
        }
        answered
    }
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
        // Created, but not written yet.
        IncomingKind::Data if stamp.bytes == 0 => return Ok(None),
        IncomingKind::Resend(period) => period.check()?,
        IncomingKind::Data | IncomingKind::SendNew => {}
    }
    Ok(Some((incoming, File::open(path)?)))
}
