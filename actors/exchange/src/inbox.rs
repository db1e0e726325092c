//! Looks at a partner's `from`, and takes its files oldest first, once they have stopped changing.

use std::collections::HashMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use tokio::time::Instant;

use crate::folder::{self, Stamp};
use crate::format::{Format, Incoming};
use crate::journal::{Entry, State, one_line};
use crate::partner::Partner;
use crate::settings::Address;

/// What earlier looks have found.
#[derive(Default)]
pub(crate) struct Inbox {
    files: HashMap<PathBuf, Seen>,
    /// The hash of the last download.
    pub(crate) fetched: Option<String>,
}

struct Seen {
    stamp: Stamp,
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
            Some(Address::Folder(from)) => self.receive_files(from).await,
            Some(from @ Address::Url(url)) => self.format.fetch(self, url).await.context(from.to_string()),
        }
    }

    async fn receive_files(&self, from: &Path) -> anyhow::Result<()> {
        let mut inbox = self.inbox.lock().await;
        let is_unused = self.journal.head().await?.last_received_ms.is_none();
        let files = self.on_disk(from, move |format, from| list(format, from, is_unused)).await?;
        let (mut before, now) = (std::mem::take(&mut inbox.files), Instant::now());
        for (stamp, path) in &files {
            let same = before.remove(path).filter(|seen| seen.stamp == *stamp);
            inbox.files.insert(path.clone(), same.unwrap_or(Seen { stamp: *stamp, since: now, is_skipped: false }));
        }
        let (settle, mut answered) = (Duration::from_millis(self.settings.settle_ms), Ok(()));
        for (stamp, path) in files {
            let ready = inbox.files.get_mut(&path).filter(|seen| !seen.is_skipped && now - seen.since >= settle);
            let Some(seen) = ready else { continue };
            let name = one_line(&path.file_name().unwrap_or_default().to_string_lossy());
            let task = self.on_disk(&path, move |format, path| Ok(inspect(format, path, stamp))).await?;
            let is_taken = match task {
                Ok(None) => continue,
                Ok(Some((Incoming::Data, file))) => {
                    let own = self.journal.newest("kind <> 'import' AND name = $2", &[name.as_str().into()]).await?;
                    let is_own = own.is_some() && self.settings.to == self.settings.from;
                    !is_own && self.import(&name, None, file).await?.state != State::Failed
                }
                Ok(Some((request, _))) => {
                    let period = if let Incoming::Resend(period) = &request { Some(period) } else { None };
                    match self.answer(period).await {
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
                    let entry = Entry { state: State::Failed, name, attempts: 1, answer, ..Entry::default() };
                    self.journal.add(entry, None).await?;
                    false
                }
            };
            seen.is_skipped = !is_taken;
            if is_taken {
                // A file that was replaced meanwhile is a new one.
                let acknowledge = move |format: &dyn Format, path: &Path| match is_unchanged(path, stamp) {
                    true => Ok(format.acknowledge(path)?),
                    false => Ok(()),
                };
                self.on_disk(&path, acknowledge).await?;
            }
        }
        answered
    }
}

fn list(format: &dyn Format, from: &Path, may_create: bool) -> anyhow::Result<Vec<(Stamp, PathBuf)>> {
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

fn is_unchanged(path: &Path, stamp: Stamp) -> bool {
    fs::symlink_metadata(path).is_ok_and(|found| Stamp::of(&found) == stamp)
}

/// `None` if there is nothing to do with the file now.
fn inspect(format: &dyn Format, path: &Path, stamp: Stamp) -> anyhow::Result<Option<(Incoming, File)>> {
    let incoming = if is_unchanged(path, stamp) { format.incoming(path)? } else { Incoming::Ignored };
    match &incoming {
        Incoming::Ignored => return Ok(None),
        // Created, but not written yet.
        Incoming::Data if stamp.bytes == 0 => return Ok(None),
        Incoming::Resend(period) => period.check()?,
        Incoming::Data | Incoming::SendNew => {}
    }
    Ok(Some((incoming, File::open(path)?)))
}
