//! Hands batches to a partner: pushed in order, or pulled and confirmed.

use std::collections::VecDeque;
use std::path::Path;

use anyhow::{Context, ensure};

use crate::batch::{Batch, Period};
use crate::folder;
use crate::journal::{Entry, EntryKind, State, WAITING_MAX};
use crate::partner::{Partner, blocking};
use crate::settings::Address;
use crate::source::{self, Source, Till};

impl Partner {
    /// Deliver what is queued and what is new. Stops at the first batch that fails, which stays first in the queue.
    pub async fn send(&self) -> anyhow::Result<()> {
        self.flush(self.changed_tills().await?).await.map(drop)
    }

    pub(crate) async fn changed_tills(&self) -> anyhow::Result<VecDeque<Till>> {
        source::tills(&self.journal.database.reader, &self.settings, Some(&self.name)).await
    }

    /// Deliver the queue and what is new on `tills`, and count the batches. The next are cut only when the queue is
    /// empty, so an absent partner costs no space.
    pub(crate) async fn flush(&self, mut tills: VecDeque<Till>) -> anyhow::Result<u64> {
        let Some(to) = &self.settings.to else { return Ok(0) };
        let (_turn, mut delivered) = (self.sending.lock().await, 0);
        self.prepare(to).await?;
        loop {
            while let Some(entry) = self.journal.queue(EntryKind::Export).await?.into_iter().next() {
                self.deliver(to, entry).await?;
                delivered += 1;
            }
            if !self.cut(&mut tills).await? {
                return Ok(delivered);
            }
        }
    }

    /// A folder is created only until its first use: later a missing one is a share that is away.
    async fn prepare(&self, to: &Address) -> anyhow::Result<()> {
        let Address::Folder(to) = to else { return Ok(()) };
        match self.journal.newest("kind = 'export' AND state IN ('done', 'failed')", &[]).await? {
            Some(last) => self.on_disk(to, move |_, to| folder::unstage(to, &last.digest)).await,
            None => self.on_disk(to, |_, to| Ok(std::fs::create_dir_all(to)?)).await,
        }
    }

    async fn deliver(&self, to: &Address, mut entry: Entry) -> anyhow::Result<()> {
        let batch = self.queued(&entry).await?;
        entry.attempts += 1;
        let answer = match to {
            Address::Folder(to) => {
                self.put(to, &batch, &mut entry).await.map(|()| format!("written to {}", to.display()))
            }
            Address::Url(url) => self.in_time(self.format.deliver(self, url, &batch)).await.context(to.to_string()),
        };
        match &answer {
            Ok(answer) => (entry.state, entry.answer) = (State::Done, answer.clone()),
            Err(error) => entry.answer = format!("{error:#}"),
        }
        self.journal.update(&entry).await?;
        answer?;
        self.prepare(to).await
    }

    /// The journal says "working" only while a complete file is staged or was moved out of staging. After a crash an
    /// empty staging folder therefore proves delivery, even if the partner has removed the file (EX-2).
    async fn put(&self, to: &Path, batch: &Batch, entry: &mut Entry) -> anyhow::Result<()> {
        let id = entry.digest.clone();
        if entry.state == State::Working && !self.on_disk(to, move |_, to| folder::is_staged(to, &id)).await? {
            entry.state = State::Waiting;
            self.journal.update(entry).await?;
        }
        if entry.state == State::Waiting {
            self.stage(to, batch).await?;
            entry.state = State::Working;
            ensure!(self.journal.update(entry).await?, "the batch is no longer queued");
        }
        let batch = batch.clone();
        self.on_disk(to, move |format, to| folder::publish(to, format, &batch)).await
    }

    async fn stage(&self, to: &Path, batch: &Batch) -> anyhow::Result<()> {
        let (file, id) = (self.render(batch).await?, batch.id.to_string());
        self.on_disk(to, move |_, to| folder::stage(to, &id, file)).await
    }

    /// Answer a request file for a period, or for what is new. A folder gets a file even if there is nothing to report,
    /// because the partner waits for one.
    pub(crate) async fn answer(&self, period: Option<&Period>) -> anyhow::Result<()> {
        let address = self.settings.to.as_ref().context("the partner asks for sales, but has no `to`")?;
        let streams = self.format.streams();
        let (to, batches) = match (address, period) {
            (Address::Url(_), Some(period)) => return self.resend(period, &self.name).await,
            (Address::Url(_), None) => return self.run_now().await,
            (Address::Folder(to), Some(period)) => (to, self.source().period(period, streams, drop).await?),
            (Address::Folder(to), None) => match self.flush(self.changed_tills().await?).await {
                Ok(0) => (to, vec![Batch::of(streams[0], [])?]),
                sent => return sent.map(drop),
            },
        };
        let _turn = self.sending.lock().await;
        self.prepare(address).await?;
        for batch in batches {
            let entry = self.entry_of(EntryKind::Pull, &batch);
            self.stage(to, &batch).await?;
            self.on_disk(to, move |format, to| {
                folder::publish(to, format, &batch).and(folder::unstage(to, &batch.id.to_string()))
            })
            .await?;
            self.pulled(Entry { answer: period.map(Period::to_string).unwrap_or_default(), ..entry }).await?;
        }
        Ok(())
    }

    /// The documents of `period` in the partner's stores. Scheduled exports are not affected.
    pub async fn period(&self, period: &Period, stream: &str) -> anyhow::Result<Batch> {
        let batch = self.source().period(period, &[self.stream(stream)?], drop).await?.remove(0);
        self.pulled(Entry { name: period.to_string(), ..self.entry_of(EntryKind::Pull, &batch) }).await?;
        Ok(batch)
    }

    async fn pulled(&self, entry: Entry) -> anyhow::Result<()> {
        let entry = self.journal.add(Entry { state: State::Done, attempts: 1, ..entry }, None).await?;
        self.journal.set("last_sent_ms = $2", &[entry.created_ms.into()]).await
    }

    /// For a partner that pulls: the same batch until [`Partner::confirm`]; `None` if nothing is new.
    pub async fn next_batch(&self, stream: &str) -> anyhow::Result<Option<Batch>> {
        ensure!(self.settings.to.is_none(), "new documents are sent to the partner's `to`, and cannot also be pulled");
        let _turn = self.sending.lock().await;
        let mut tills = self.changed_tills().await?;
        loop {
            let queue = self.journal.queue(EntryKind::Export).await?;
            if let Some(entry) = queue.iter().find(|entry| entry.tag == stream) {
                let batch = self.queued(entry).await?;
                self.journal
                    .update(&Entry { state: State::Working, attempts: entry.attempts + 1, ..entry.clone() })
                    .await?;
                return Ok(Some(batch));
            }
            ensure!((queue.len() as u64) < WAITING_MAX, "{WAITING_MAX} batches of other documents must be taken first");
            if !self.cut(&mut tills).await? {
                return Ok(None);
            }
        }
    }

    /// Returns false if no batch of `stream` was handed out since the last confirmation.
    pub async fn confirm(&self, stream: &str) -> anyhow::Result<bool> {
        let first = self.journal.queue(EntryKind::Export).await?.into_iter().find(|entry| entry.tag == stream);
        let handed_out = first.filter(|entry| entry.state == State::Working && self.settings.to.is_none());
        let Some(entry) = handed_out else { return Ok(false) };
        self.journal.update(&Entry { state: State::Done, answer: "confirmed".to_owned(), ..entry }).await
    }

    /// The batch of a journal entry; `None` if it is no export or its documents were pruned.
    pub async fn batch(&self, number: i64) -> anyhow::Result<Option<Batch>> {
        let export = self.entry(number).await?.filter(|entry| entry.kind == EntryKind::Export);
        let Some((entry, packed)) = export.zip(self.journal.body(number).await?) else { return Ok(None) };
        let stream = self.stream(&entry.tag).with_context(|| format!("batch {number} was cut for another format"))?;
        blocking(move || Batch::unpack(stream, number, entry.digest.parse()?, &packed).map(Some)).await
    }

    async fn queued(&self, entry: &Entry) -> anyhow::Result<Batch> {
        self.batch(entry.number).await?.with_context(|| format!("batch {} has no documents", entry.number))
    }

    fn stream(&self, name: &str) -> anyhow::Result<&'static str> {
        let found = self.format.streams().iter().find(|stream| **stream == name);
        found.copied().with_context(|| format!("the format {} has no stream \"{name}\"", self.settings.format))
    }

    fn source(&self) -> Source<'_> {
        let reader = &self.journal.database.reader;
        Source { reader, settings: &self.settings, format: &*self.format, spool: &self.spool }
    }
}
