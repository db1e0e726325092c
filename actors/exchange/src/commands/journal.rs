//! `exchange status`, `resend` and `skip`. They reach the running node through its journal.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::process::ExitCode;

use anyhow::{Context, ensure};
use clap::Args;
use runtime::clock::Clock;

use super::{OpenedNode, PeriodChoice};
use crate::journal::{ExchangeEntry, ExchangeJournal, PartnerStatus, partner_names};

#[derive(Args)]
pub(super) struct StatusArgs {
    /// Also list this partner's journal, newest first.
    partner: Option<String>,
    /// How many entries to list.
    #[arg(long, default_value_t = 20)]
    last: u64,
    /// Show only this entry, with its oddities.
    #[arg(long, value_name = "NUMBER", requires = "partner")]
    entry: Option<i64>,
}

impl StatusArgs {
    pub(super) async fn run(self, opened: &OpenedNode) -> anyhow::Result<ExitCode> {
        let mut out = io::stdout();
        let mut exit = ExitCode::SUCCESS;
        let journals = journals(opened, self.partner.as_ref()).await?;
        if journals.is_empty() {
            writeln!(out, "No partners. Add a table [exchange.NAME] to the settings.")?;
        }
        for journal in journals {
            let status = journal.status().await?;
            print_status(&mut out, &opened.clock, &journal.partner, &status)?;
            if status.error.is_some() {
                exit = ExitCode::FAILURE;
            }

            if let Some(number) = self.entry {
                let entry = journal.entry(number).await?;
                let entry = entry.with_context(|| format!("the journal has no entry {number}"))?;
                writeln!(out, "{}", format_entry(&opened.clock, &entry))?;
                for (line, reason) in &entry.oddities {
                    writeln!(out, "{}:{line}: {reason}", entry.name)?;
                }
            } else if self.partner.is_some() {
                for entry in journal.page(None, self.last).await? {
                    writeln!(out, "{}", format_entry(&opened.clock, &entry))?;
                }
            }
        }
        Ok(exit)
    }
}

fn print_status(out: &mut dyn Write, clock: &Clock, name: &str, status: &PartnerStatus) -> io::Result<()> {
    let sent = format_time(clock, status.last_sent_ms);
    let received = format_time(clock, status.last_received_ms);
    writeln!(out, "{name}: last sent {sent}, last received {received}, {} waiting", status.waiting)?;
    if !status.is_running {
        writeln!(out, "  not running")?;
    }
    if let Some(error) = &status.error {
        let retry = status.retry_ms.map(|at_ms| format!("; next attempt {}", format_time(clock, Some(at_ms))));
        writeln!(out, "  failing: {error}{}", retry.unwrap_or_default())?;
    }
    Ok(())
}

fn format_entry(clock: &Clock, entry: &ExchangeEntry) -> String {
    let ExchangeEntry { number, kind, state, count, name, answer, updated_ms, oddity_count, .. } = entry;
    let oddities = if *oddity_count > 0 { format!("; oddities: {oddity_count}") } else { String::new() };
    format!(
        "{number:>6}  {}  {kind:<6}  {state:<8}  {count:>7}  {name}  {answer}{oddities}",
        format_time(clock, Some(*updated_ms))
    )
}

fn format_time(clock: &Clock, at_ms: Option<i64>) -> String {
    at_ms.map_or("never".to_owned(), |at_ms| clock.local(at_ms).format("%F %T").to_string())
}

#[derive(Args)]
pub(super) struct ResendArgs {
    /// The NAME of its table in the settings.
    partner: String,
    #[command(flatten)]
    period: PeriodChoice,
}

impl ResendArgs {
    pub(super) async fn run(self, opened: &OpenedNode) -> anyhow::Result<ExitCode> {
        let name = &self.partner;
        let period = self.period.resolve(opened).await?;
        let receives = opened.settings.0.get(name).is_none_or(|partner| partner.to.is_some() || partner.user.is_some());
        ensure!(receives, "nothing is sent to {name}: it has neither `to` nor `user`");
        for journal in journals(opened, Some(name)).await? {
            journal.resend(&period, "the command line").await?;
        }
        println!("{period} is queued for {name}. The running node sends it; see `exchange status {name}`.");
        Ok(ExitCode::SUCCESS)
    }
}

#[derive(Args)]
pub(super) struct SkipArgs {
    /// The NAME of its table in the settings.
    partner: String,
    /// The number of the entry, as `exchange status PARTNER` shows it.
    number: i64,
}

impl SkipArgs {
    pub(super) async fn run(self, opened: &OpenedNode) -> anyhow::Result<ExitCode> {
        for journal in journals(opened, Some(&self.partner)).await? {
            journal.skip(self.number, "the command line").await?;
        }
        println!("Entry {} is skipped. To send its documents later, resend their days.", self.number);
        Ok(ExitCode::SUCCESS)
    }
}

/// Opens the journals of the partners in the settings or, without any, of those that the database knows.
async fn journals(opened: &OpenedNode, only: Option<&String>) -> anyhow::Result<Vec<ExchangeJournal>> {
    let reader = &opened.database.reader;
    let mut names = BTreeSet::from_iter(opened.settings.0.keys().cloned());
    if names.is_empty() {
        names.extend(partner_names(reader).await?);
    }
    if let Some(only) = only {
        ensure!(names.contains(only), "unknown partner \"{only}\"; `exchange status` lists them");
        names.retain(|name| name == only);
    }
    let journal = |partner| ExchangeJournal { partner, database: opened.database.clone(), clock: opened.clock.clone() };
    Ok(names.into_iter().map(journal).collect())
}
