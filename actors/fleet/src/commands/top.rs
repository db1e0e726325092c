//! `hq-node top`. It gives orders through the database as the pages do, so it needs neither an address nor a token.

use std::io::{IsTerminal, Write};
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use db::QueryExt;
use db::database::Database;
use migrations::fleet::node_report;
use program::hq_location::HqLocation;
use runtime::clock::Clock;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;
use web::texts::{Language, Localizer};

use crate::wire::{Grid, NodeAction, NodeOrder, OFFICE};
use crate::{TEXTS, now_ms, orders, pages};

const INTERVAL: Duration = Duration::from_secs(2);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);
/// A running head office stores its own report more often than this.
const ALIVE_WITHIN_MS: i64 = 120_000;
const CELL_CHARS_MAX: usize = 60;
/// Moves the cursor home and clears the screen.
const CLEAR: &str = "\x1b[H\x1b[2J";

#[derive(Debug, Args)]
pub struct TopArgs {
    /// A store such as S1, a till such as S1/2, or hq: show its actors, the busiest first.
    node: Option<String>,
    /// Print once and exit, as when the output is not a terminal.
    #[arg(long)]
    once: bool,
    /// Rows of each table.
    #[arg(long, default_value_t = 20)]
    rows: usize,
    #[command(flatten)]
    at: HqLocation,
}

fn text(l10n: &Localizer, grid: &Grid, rows: usize, clock: &Clock) -> String {
    let table = pages::grid_table(l10n, grid, clock);
    // Names come from other machines, and must not steer this terminal.
    let plain =
        |text: &str| text.chars().filter(|letter| !letter.is_control()).take(CELL_CHARS_MAX).collect::<String>();
    let cells = table.rows.iter().take(rows).map(|row| row.iter().map(|cell| plain(&cell.text)).collect());
    let lines: Vec<Vec<String>> =
        std::iter::once(table.columns.iter().map(|column| column.title.to_uppercase()).collect())
            .chain(cells)
            .collect();
    let width = |at: usize| lines.iter().map(|line| line[at].chars().count()).max().unwrap_or(0);
    let mut text = format!("{}: {}\n", table.caption, grid.rows.len());
    for line in &lines {
        let cell = |(at, cell): (usize, &String)| match (table.columns[at].number, width(at)) {
            (true, width) => format!("{cell:>width$}"),
            (false, width) => format!("{cell:<width$}"),
        };
        text = text + line.iter().enumerate().map(cell).collect::<Vec<_>>().join("  ").trim_end() + "\n";
    }
    text
}

async fn screen(database: &Database, top: &TopArgs, clock: &Clock) -> anyhow::Result<String> {
    let office: String = node_report::Entity::find()
        .select_only()
        .column(node_report::Column::Node)
        .filter(node_report::Column::Node.starts_with(OFFICE))
        .filter(node_report::Column::HeardMs.gt(now_ms() - ALIVE_WITHIN_MS))
        .order_by_desc(node_report::Column::HeardMs)
        .limit(1)
        .fetch_value(&database.reader)
        .await?
        .context("the head office is not running")?;
    let (node, act) = match top.node.as_deref() {
        None => (office, NodeAction::Nodes),
        Some("hq") => (office, NodeAction::Look),
        Some(node) => (node.to_owned(), NodeAction::Look),
    };
    let order = NodeOrder { id: Uuid::now_v7(), node: node.clone(), act, who: String::new(), why: String::new() };
    let answer = tokio::time::timeout(ANSWER_TIMEOUT, orders::issue(database, &order, || ())).await;
    let mut grids = answer
        .ok()
        .with_context(|| format!("{node} does not answer: is it running and connected?"))?
        .map_err(|rejection| anyhow::anyhow!(rejection.text))?;
    if let Some(actors) = grids.iter_mut().find(|grid| grid.title == "actors") {
        let number = |text: &String| text.replace('.', "").parse::<u64>().unwrap_or(0);
        actors.rows.sort_by_key(|row| std::cmp::Reverse((row[1] != "running", number(&row[3]), number(&row[5]))));
    }
    let l10n = Localizer::new(&TEXTS, Language::En);
    let tables = grids.iter().filter(|grid| !grid.rows.is_empty()).map(|grid| text(&l10n, grid, top.rows, clock));
    Ok(format!(
        "{} {}\n\n{}",
        pages::node_title(&l10n, &clock.directory(), &node),
        clock.now().format("%H:%M:%S"),
        tables.collect::<Vec<_>>().join("\n")
    ))
}

pub(super) async fn run(top: TopArgs) -> anyhow::Result<()> {
    let database = top.at.existing().await?;
    let clock = top.at.clock().await?;
    let first = screen(&database, &top, &clock).await?;
    let mut out = std::io::stdout();
    if top.once || !out.is_terminal() {
        return Ok(out.write_all(first.as_bytes())?);
    }
    let mut shown = first;
    loop {
        // Long lines are cut at the edge instead of wrapping.
        write!(out, "{CLEAR}\x1b[?7l{shown}\x1b[?7h\nCtrl+C quits.").and_then(|()| out.flush())?;
        tokio::time::sleep(INTERVAL).await;
        shown = screen(&database, &top, &clock).await.unwrap_or_else(|error| format!("{error:#}\n"));
    }
}
