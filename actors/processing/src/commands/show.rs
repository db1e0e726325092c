//! Prints the same account tables as the pages show.

use std::io::Write as _;

use anyhow::Context;
use web::report::{ReportTable, render};

use super::book::{RootSnapshot, read_root};
use super::{OfWallet, OutputArgs, OutputFormat};
use crate::desk::changes::wallet_by_number;
use crate::desk::english;
use crate::desk::notation::Notation;
use crate::desk::tables::{self, StoreNames};
use crate::desk::words::{decimal, moment};
use crate::statement::{self, StatementCursor, StatementQuery};
use crate::store::BookStore as _;

/// Most holds or alerts that are listed.
const LISTED_MAX: usize = 100_000;

fn print(table: &ReportTable, format: OutputFormat) -> anyhow::Result<()> {
    let bytes = match format {
        OutputFormat::Table => render::text(table).into_bytes(),
        OutputFormat::Csv => render::csv(table),
        OutputFormat::Json => format!("{:#}\n", render::json(table)).into_bytes(),
    };
    Ok(std::io::stdout().lock().write_all(&bytes)?)
}

pub(super) async fn customers(output: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&output.at).await?.root;
    let all: Vec<_> = root.customers().cloned().collect();
    print(&tables::customers(&english(), Notation::at(&output.at).await?, &all), output.format)
}

pub(super) async fn customer(number: &str, output: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, .. } = read_root(&output.at).await?;
    let customer = root.owner_of_number(number).with_context(|| format!("the card or phone {number} is not known"))?;
    let wallets = root.wallets_now(customer.owner, now.moment.day);
    let names = StoreNames::of(&root);
    let notation = Notation::at(&output.at).await?;
    print(&tables::customers(&english(), notation, std::slice::from_ref(customer)), output.format)?;
    print(&tables::cards(&english(), notation, customer, &customer.cards_and_phones(), true), output.format)?;
    print(&tables::wallets(notation, &wallets), output.format)?;
    print(&tables::exposure(&english(), notation, &wallets, &names), output.format)
}

pub(super) async fn requests(output: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&output.at).await?.root;
    let clock = output.at.clock().await?;
    print(&tables::requests(&english(), root.requests(), &StoreNames::of(&root), &clock), output.format)
}

pub(super) async fn statement(
    of: &OfWallet,
    as_of: Option<&str>,
    with_rights: bool,
    lines_max: usize,
    output: &OutputArgs,
) -> anyhow::Result<()> {
    let clock = output.at.clock().await?;
    let not_a_moment = |text: &str| format!("\"{text}\" is not a moment");
    let as_of = as_of.map(|text| moment(text, &clock).with_context(|| not_a_moment(text))).transpose()?;
    let RootSnapshot { root, store, .. } = read_root(&output.at).await?;
    let wallet = wallet_by_number(&root, &of.number, of.wallet, of.asset)?;

    let head = store.head().await?.number;
    let mut cursor =
        Some(StatementCursor { block: head, balance: root.total(wallet), turnover: root.turnover(wallet) });
    let query = StatementQuery { wallet, as_of, lines_max, with_rights };
    let mut balance = None;
    let mut lines = Vec::new();
    while let Some(from) = cursor
        && lines.len() < lines_max
    {
        let page = statement::read(&store, from, &query).await?;
        balance = balance.or(page.balance);
        lines.extend(page.lines);
        cursor = page.next;
    }

    print(&tables::statement(&english(), &lines, &StoreNames::of(&root), &clock), output.format)?;
    if matches!(output.format, OutputFormat::Table) {
        println!("balance {}", decimal(balance.unwrap_or_default()));
    }
    Ok(())
}

pub(super) async fn holds(output: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, store } = read_root(&output.at).await?;
    let holds = root.open_holds(LISTED_MAX, now);
    let ids: Vec<_> = holds.iter().map(|hold| hold.id).collect();
    let posted_at = statement::posted_at(&store, &ids).await?;
    let clock = output.at.clock().await?;
    print(&tables::holds(&english(), &holds, &posted_at, now.wall_ms, &clock), output.format)
}

pub(super) async fn stores(output: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, .. } = read_root(&output.at).await?;
    let names = StoreNames::of(&root);
    print(&tables::stores(&english(), &root.peers(), &names, now), output.format)?;
    print(&tables::leases(&english(), Notation::at(&output.at).await?, &root.leases(), &names), output.format)
}

pub(super) async fn alerts(output: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&output.at).await?.root;
    let clock = output.at.clock().await?;
    print(&tables::alerts(&english(), &root.last_alerts(LISTED_MAX), &StoreNames::of(&root), &clock), output.format)
}

pub(super) async fn budgets(output: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&output.at).await?.root;
    print(&tables::budgets(&english(), &root.budgets_now()), output.format)
}
