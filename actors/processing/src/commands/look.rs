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

fn print(table: &ReportTable, form: OutputFormat) -> anyhow::Result<()> {
    let bytes = match form {
        OutputFormat::Table => render::text(table).into_bytes(),
        OutputFormat::Csv => render::csv(table),
        OutputFormat::Json => format!("{:#}\n", render::json(table)).into_bytes(),
    };
    Ok(std::io::stdout().lock().write_all(&bytes)?)
}

pub(super) async fn customers(shown: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&shown.at).await?.root;
    let all: Vec<_> = root.customers().cloned().collect();
    print(&tables::customers(&english(), Notation::at(&shown.at).await?, &all), shown.format)
}

pub(super) async fn customer(number: &str, shown: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, .. } = read_root(&shown.at).await?;
    let customer = root.owner_of_number(number).with_context(|| format!("the card or phone {number} is not known"))?;
    let wallets = root.wallets_now(customer.owner, now.moment.day);
    let names = StoreNames::of(&root);
    let notation = Notation::at(&shown.at).await?;
    print(&tables::customers(&english(), notation, std::slice::from_ref(customer)), shown.format)?;
    print(&tables::cards(&english(), notation, customer, true), shown.format)?;
    print(&tables::wallets(notation, &wallets), shown.format)?;
    print(&tables::exposure(&english(), notation, &wallets, &names), shown.format)
}

pub(super) async fn requests(shown: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&shown.at).await?.root;
    let clock = shown.at.clock().await?;
    print(&tables::requests(&english(), root.requests(), &StoreNames::of(&root), &clock), shown.format)
}

pub(super) async fn statement(
    of: &OfWallet,
    as_of: Option<&str>,
    with_rights: bool,
    lines: usize,
    shown: &OutputArgs,
) -> anyhow::Result<()> {
    let clock = shown.at.clock().await?;
    let not_a_moment = |text: &str| format!("\"{text}\" is not a moment");
    let as_of = as_of.map(|text| moment(text, &clock).with_context(|| not_a_moment(text))).transpose()?;
    let RootSnapshot { root, store, .. } = read_root(&shown.at).await?;
    let wallet = wallet_by_number(&root, &of.number, of.wallet, of.asset)?;
    let head = store.head().await?.number;
    let mut place = Some(StatementCursor { block: head, balance: root.total(wallet), turnover: root.turnover(wallet) });
    let wanted = StatementQuery { wallet, as_of, lines_max: lines, with_rights };
    let mut balance = None;
    let mut all = Vec::new();
    while let Some(from) = place.filter(|_| all.len() < lines) {
        let read = statement::read(&store, from, &wanted).await?;
        balance = balance.or(read.balance);
        all.extend(read.lines);
        place = read.next;
    }
    print(&tables::statement(&english(), &all, &StoreNames::of(&root), &clock), shown.format)?;
    if matches!(shown.format, OutputFormat::Table) {
        println!("balance {}", decimal(balance.unwrap_or_default()));
    }
    Ok(())
}

pub(super) async fn holds(shown: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, store } = read_root(&shown.at).await?;
    let holds = root.open_holds(LISTED_MAX, now);
    let ids: Vec<_> = holds.iter().map(|hold| hold.id).collect();
    let made = statement::posted_at(&store, &ids).await?;
    let clock = shown.at.clock().await?;
    print(&tables::holds(&english(), &holds, &made, now.wall_ms, &clock), shown.format)
}

pub(super) async fn stores(shown: &OutputArgs) -> anyhow::Result<()> {
    let RootSnapshot { root, now, .. } = read_root(&shown.at).await?;
    let names = StoreNames::of(&root);
    print(&tables::stores(&english(), &root.peers(), &names, now), shown.format)?;
    print(&tables::leases(&english(), Notation::at(&shown.at).await?, &root.leases(), &names), shown.format)
}

pub(super) async fn alerts(shown: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&shown.at).await?.root;
    let clock = shown.at.clock().await?;
    print(&tables::alerts(&english(), &root.last_alerts(LISTED_MAX), &StoreNames::of(&root), &clock), shown.format)
}

pub(super) async fn budgets(shown: &OutputArgs) -> anyhow::Result<()> {
    let root = read_root(&shown.at).await?.root;
    print(&tables::budgets(&english(), &root.budgets_now()), shown.format)
}
