//! Takes the customers and cards of a partner's file into the root's book, by the rules of [`crate::desk::import`].

use domain::ids::OperatorNumber;
use messages::v1::exchange::{Counts, Feed, IntakeError, Record};
use program::office::Office;

use crate::commands::book;
use crate::desk::changes::ChangeError;
use crate::desk::english;
use crate::desk::import::{Entry, Report, explained};
use crate::keeper::Door;
use crate::machine::Now;
use crate::machine::root::Root;

/// Records in one turn of a running writer: a few milliseconds.
const RECORDS_PER_TURN: usize = 250;
/// Records in one block of a command, which loads the book for each.
const RECORDS_PER_BLOCK: usize = 5_000;

/// How the book is reached.
pub enum Customers {
    Running(Door<Root>),
    /// From a command. Only a preview works while the head office runs.
    Stopped(Office),
}

/// The counts so far, and the oddities that were not passed on yet.
#[derive(Default)]
struct Tally {
    counts: Counts,
    oddities: Vec<(u64, String)>,
}

impl Customers {
    /// Open or update the customers of a file, or only count them.
    pub async fn take(&self, feed: &mut dyn Feed, preview: bool) -> Result<Counts, IntakeError> {
        self.import(feed, preview).await.map_err(IntakeError::unavailable)
    }

    async fn import(&self, feed: &mut dyn Feed, preview: bool) -> anyhow::Result<Counts> {
        let (count, mut snapshot) = match self {
            Customers::Running(_) => (RECORDS_PER_TURN, None),
            Customers::Stopped(at) if preview => (RECORDS_PER_BLOCK, Some(book::look_or_empty(at).await?)),
            Customers::Stopped(_) => (RECORDS_PER_BLOCK, None),
        };
        let mut tally = Tally::default();
        while let Some(records) = feed.next(count)? {
            let work = move |root: &mut Root, now: Option<Now>| tally.add(root, records, now.filter(|_| !preview));
            tally = match (self, &mut snapshot) {
                (_, Some(root)) => work(root, None)?,
                (Customers::Running(door), _) => door.ask(Vec::new(), |root, now| work(root, Some(now))).await??,
                (Customers::Stopped(at), _) => book::change(at, |root, now| work(root, Some(now))).await?,
            };
            tally.oddities.drain(..).for_each(|(line, reason)| feed.oddity(line, reason));
        }
        Ok(tally.counts)
    }
}

impl Tally {
    /// Without `now` nothing is changed.
    fn add(mut self, root: &mut Root, records: Vec<(u64, Record)>, now: Option<Now>) -> Result<Tally, ChangeError> {
        let (words, by, programmes) = (english(), OperatorNumber("exchange".to_owned()), root.programmes());
        for (line, record) in records {
            let Record::Customer(change) = record else { continue };
            let mut report = Report::default();
            report.programmes.clone_from(&programmes);
            let mut odd = |mistake, outcome| {
                self.oddities.push((line, format!("{}; {outcome}", explained(&words, &mistake))));
            };
            let entry = Entry::of(line, *change, &programmes, &mut |bad| odd(bad, "the value was left out"));
            match (entry, now) {
                (Ok(entry), Some(now)) => report.apply(root, &[entry], &by, now)?,
                (Ok(entry), None) => report.preview(root, &[entry]),
                (Err(mistake), _) => report.refuse(line, mistake),
            }
            report.bad.drain(..).for_each(|(_, mistake)| odd(mistake, "the customer was skipped"));
            self.counts.new += report.new as u64;
            self.counts.changed += report.changed as u64;
            self.counts.unchanged += report.unchanged as u64;
            self.counts.skipped += report.bad_rows as u64;
        }
        Ok(self)
    }
}
