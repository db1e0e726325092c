//! `hq-node top`. It gives orders through the database as the pages do, so it needs neither an address nor a token.

use std::cmp::Reverse;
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
use crate::wording::node_title;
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

/// Names come from other machines, and must not steer this terminal.
fn printable(text: &str) -> String {
    text.chars().filter(|letter| !letter.is_control()).take(CELL_CHARS_MAX).collect()
}

fn render_grid(l10n: &Localizer, grid: &Grid, rows: usize, clock: &Clock) -> String {
    let table = pages::grid_table(l10n, grid, clock);
    let headings: Vec<String> = table.columns.iter().map(|column| column.title.to_uppercase()).collect();
    let mut lines = vec![headings];
    for row in table.rows.iter().take(rows) {
        lines.push(row.iter().map(|cell| printable(&cell.text)).collect());
    }

    for (index, column) in table.columns.iter().enumerate() {
        let width = lines.iter().map(|line| line[index].chars().count()).max().unwrap_or(0);
        for line in &mut lines {
            let cell = &line[index];
            line[index] = if column.number { format!("{cell:>width$}") } else { format!("{cell:<width$}") };
        }
    }

    let mut text = format!("{}: {}\n", table.caption, grid.rows.len());
    for line in &lines {
        text.push_str(line.join("  ").trim_end());
        text.push('\n');
    }
    text
}

/// Actors that do not run come first, and then the busiest.
fn sort_actors(actors: &mut Grid) {
    const STATUS: usize = 1;
    const QUEUED: usize = 3;
    const RATE: usize = 5;

    let number = |text: &str| text.replace('.', "").parse::<u64>().unwrap_or(0);
    actors.rows.sort_by_key(|row| Reverse((row[STATUS] != "running", number(&row[QUEUED]), number(&row[RATE]))));
}

/// Returns the name of the head office's process that has reported last.
async fn running_office(database: &Database) -> anyhow::Result<String> {
    node_report::Entity::find()
        .select_only()
        .column(node_report::Column::Node)
        .filter(node_report::Column::Node.starts_with(OFFICE))
        .filter(node_report::Column::HeardMs.gt(now_ms() - ALIVE_WITHIN_MS))
        .order_by_desc(node_report::Column::HeardMs)
        .limit(1)
        .fetch_value(&database.reader)
        .await?
        .context("the head office is not running")
}

async fn render_screen(database: &Database, top: &TopArgs, clock: &Clock) -> anyhow::Result<String> {
    let office = running_office(database).await?;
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
        sort_actors(actors);
    }

    let l10n = Localizer::new(&TEXTS, Language::En);
    let tables =
        grids.iter().filter(|grid| !grid.rows.is_empty()).map(|grid| render_grid(&l10n, grid, top.rows, clock));
    Ok(format!(
        "{} {}\n\n{}",
        node_title(&l10n, &clock.directory(), &node),
        clock.now().format("%H:%M:%S"),
        tables.collect::<Vec<_>>().join("\n")
    ))
}

pub(super) async fn run(top: TopArgs) -> anyhow::Result<()> {
    let database = top.at.existing().await?;
    let clock = top.at.clock().await?;
    let mut screen = render_screen(&database, &top, &clock).await?;
    let mut out = std::io::stdout();
    if top.once || !out.is_terminal() {
        return Ok(out.write_all(screen.as_bytes())?);
    }

    loop {
        // Long lines are cut at the edge instead of wrapping.
        write!(out, "{CLEAR}\x1b[?7l{screen}\x1b[?7h\nCtrl+C quits.").and_then(|()| out.flush())?;
        tokio::time::sleep(INTERVAL).await;
        screen = render_screen(&database, &top, &clock).await.unwrap_or_else(|error| format!("{error:#}\n"));
    }
}
