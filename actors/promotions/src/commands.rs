//! `hq-node explain` and `hq-node replay-promotions`. Both only read, so they may run beside the head office.

use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, ensure};
use chrono::NaiveDate;
use clap::{Args, Subcommand, ValueEnum};
use domain::promotion::{ID_MAX, Promotion, PromotionRules, TargetGroups};
use indicatif::ProgressBar;
use program::commands::RunCommand;
use program::hq_location::HqLocation;
use serde::Deserialize;
use web::report::{ReportTable, render};
use web::texts::Language;

use crate::book::{BookError, BookRecord};
use crate::{catalogue, explain, replay};

const FILE_BYTES_MAX: u64 = 64 << 20;

#[derive(Debug, Subcommand)]
pub enum PromotionsCommand {
    /// Say which promotions each line of a receipt got, which it did not, and why.
    Explain {
        /// Its uid, or store, till and number as in S1/2-117.
        receipt: String,
        /// Of the reasons: en, ru or uk.
        #[arg(long, default_value = "en")]
        language: Language,
        #[arg(long, value_enum, default_value = "table")]
        format: ReplayFormat,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Say what stored sales would have cost under other promotions.
    ReplayPromotions(ReplayArgs),
}

#[derive(Debug, Args)]
pub struct ReplayArgs {
    /// First business day, as 2026-11-25.
    #[arg(long)]
    from: NaiveDate,
    /// Last business day.
    #[arg(long)]
    to: NaiveDate,
    /// The promotions that take the place of those which ran: JSON, as the page of promotions downloads it.
    #[arg(long, value_name = "FILE")]
    with: PathBuf,
    /// Let them run on all these days, whatever periods the file gives them.
    #[arg(long)]
    ignore_dates: bool,
    /// Only this table; without it, all three.
    #[arg(long, value_enum)]
    by: Option<ReplayGrouping>,
    #[arg(long, value_enum, default_value = "table", requires_ifs = [("csv", "by"), ("json", "by")])]
    format: ReplayFormat,
    #[command(flatten)]
    at: HqLocation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ReplayGrouping {
    Promotion,
    Item,
    Store,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum ReplayFormat {
    Table,
    Csv,
    Json,
}

impl ReplayFormat {
    fn print(self, table: &ReportTable) -> std::io::Result<()> {
        std::io::stdout().write_all(&match self {
            ReplayFormat::Table => render::text(table).into_bytes(),
            ReplayFormat::Csv => render::csv(table),
            ReplayFormat::Json => format!("{:#}\n", render::json(table)).into_bytes(),
        })
    }
}

impl RunCommand for PromotionsCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        match self {
            PromotionsCommand::Explain { receipt, language, format, at } => {
                let found = explain::find(&at.read_only().await?, &receipt).await?;
                let found =
                    found.with_context(|| format!("there is no receipt \"{receipt}\": give a uid, or S1/2-117"))?;
                format.print(&explain::of_receipt(&crate::localizer(language), found))?;
            }
            PromotionsCommand::ReplayPromotions(replay) => replay.run().await?,
        }
        Ok(ExitCode::SUCCESS)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RulesFile {
    promotions: Vec<Promotion>,
    /// Without them, the published ones.
    groups: Option<TargetGroups>,
}

fn read(path: &Path) -> anyhow::Result<RulesFile> {
    let mut text = String::new();
    sheets::text::stream(std::fs::File::open(path)?.take(FILE_BYTES_MAX + 1))?.read_to_string(&mut text)?;
    ensure!(text.len() as u64 <= FILE_BYTES_MAX, "it has more than {FILE_BYTES_MAX} bytes");
    let text = text.trim_start_matches('\u{feff}');
    let mut file = match text.trim_start().starts_with('[') {
        true => RulesFile { promotions: serde_json::from_str(text)?, groups: None },
        false => serde_json::from_str(text)?,
    };
    let mut ids = std::collections::BTreeSet::new();
    for promotion in file.promotions.iter().filter(|promotion| promotion.id > 0) {
        ensure!(ids.insert(promotion.id), "two promotions have the id {}", promotion.id);
    }
    // From the top, so that no old coupon is taken for a new promotion's.
    let mut free = (1..=ID_MAX).rev().filter(|id| !ids.contains(id));
    for promotion in &mut file.promotions {
        promotion.id = if promotion.id == 0 { free.next().unwrap_or(0) } else { promotion.id };
        promotion.complete(None);
        let name = &promotion.name;
        promotion
            .check()
            .map_err(|invalid| anyhow::anyhow!("{name:?}: {}", BookError::from(invalid).english_message()))?;
    }
    Ok(file)
}

impl ReplayArgs {
    async fn run(self) -> anyhow::Result<()> {
        ensure!(self.from <= self.to, "--from is after --to");
        let RulesFile { mut promotions, groups } = read(&self.with).with_context(|| self.with.display().to_string())?;
        promotions
            .iter_mut()
            .filter(|_| self.ignore_dates)
            .for_each(|promotion| (promotion.from, promotion.until) = (None, None));
        let runs = |promotion: &&Promotion| {
            promotion.from.is_none_or(|at| at.date() <= self.to)
                && promotion.until.is_none_or(|at| at.date() >= self.from)
        };
        let idle = promotions.len() - promotions.iter().filter(runs).count();
        let mut notes = std::io::stderr();
        if idle > 0 {
            writeln!(notes, "{idle} of the file's promotions do not run on these days: see --ignore-dates")?;
        }
        let reader = self.at.read_only().await?;
        let groups = groups.unwrap_or(catalogue::rules(&reader).await?.groups);
        let bar = ProgressBar::new(0);
        let mut tenths = 0;
        let progress = |done: u64, all: u64| {
            bar.set_length(all);
            bar.set_position(done);
            // A log has no bar.
            if bar.is_hidden() && std::mem::replace(&mut tenths, done * 10 / all) < tenths && done < all {
                writeln!(std::io::stderr(), "{done} of {all} receipts").ok();
            }
        };
        let rules = PromotionRules { promotions, groups };
        let l10n = crate::localizer(Language::En);
        let replayed = replay::run(&reader, &rules, &l10n, self.from..=self.to, progress).await?;
        bar.finish_and_clear();
        let tables = [
            (ReplayGrouping::Promotion, replayed.by_promotion()),
            (ReplayGrouping::Item, replayed.by_item()),
            (ReplayGrouping::Store, replayed.by_store()),
        ];
        for (by, table) in tables.iter().filter(|(by, _)| self.by.is_none_or(|only| only == *by)) {
            self.format.print(table)?;
            if self.by.is_none() && *by != ReplayGrouping::Store {
                writeln!(std::io::stdout())?;
            }
        }
        let all = &replayed.all;
        let cost = all.regular - all.given;
        let would = all.regular - all.would_give;
        writeln!(
            notes,
            "{} sales cost {cost} and would have cost {would}; {} of them differ",
            all.receipts, replayed.changed
        )?;
        Ok(())
    }
}
