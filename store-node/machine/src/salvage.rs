//! Takes into a stopped store server the receipts that only some other data folder has, such as that of a recovered
//! computer. The head office gets them like any others. That folder is only read.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use backoffice::copies::{LedgerCopies, note_salvaged};
use backoffice::ledger::TradeLedger;
use db::Executor;
use db::database::{Database, Location};
use domain::ids::{ReceiptId, StoreId, TillAddress, TillId};
use link::apply::{self, Apply, ApplyOutcome};
use link::gaps::{DocumentCopy, StoredDocuments, StoredPosition};
use messages::v1::document::{Document, ShiftClosed};
use messages::v1::receipt::Receipt;
use migrations::{ServerMigrator, TillMigrator};
use program::hq_location::DATABASE_FILE;
use program::server_database;
use sea_orm::{DatabaseTransaction, DbErr};
use till::TillCopies;
use trade::receipts::{NumberRun, ReceiptKey};
use uuid::Uuid;

use crate::nodes;
use crate::settings::StoreSettings;

/// A source is migrated in this copy. Backups skip a folder with such a name.
const SCRATCH_FOLDER: &str = "salvage.new";
/// A receipt whose id is in use gets one that differs by these bits, so that a repeat knows it.
const NAMESAKE_BITS: u128 = 0xffff;

struct SourceFile {
    path: PathBuf,
    /// It is `None` for a server's database.
    till: Option<TillId>,
}

#[derive(Default)]
struct SalvageTally {
    known: u64,
    /// Each of these lines of the report names a receipt.
    taken: Vec<String>,
    left_out: Vec<String>,
    /// Other receipts have their numbers.
    clashing: Vec<DocumentCopy>,
}

/// Returns a report for the operator. The caller has claimed the machine's databases.
pub async fn take_from(settings: &StoreSettings, folder: &Path) -> anyhow::Result<String> {
    ensure!(settings.own_server().is_some(), "run this at the store's server");
    let store = &settings.store;
    ensure!(folder.is_dir(), "there is no folder {}", folder.display());
    let sources =
        Vec::from_iter([folder.to_owned(), folder.join("data")].iter().flat_map(|data| sources_in(data, store)));
    ensure!(
        !sources.is_empty(),
        "{} has no data of the store {store}: name the other computer's data folder, or a backup that `backup` has written",
        folder.display()
    );
    let location = settings.server_location()?;
    let database = server_database::open_for_command(&location, &nodes::store_folder(&settings.data, store)).await?;

    let scratch = settings.data.join(SCRATCH_FOLDER);
    let mut report = Vec::new();
    for source in sources {
        fs::remove_dir_all(&scratch).ok();
        fs::create_dir_all(&scratch)?;
        match take_file(&database, store, &source, &scratch.join("source.sqlite")).await {
            Ok(SalvageTally { taken, left_out, .. }) => {
                report.push(format!("{}: {} new receipts", source.path.display(), taken.len()));
                report.extend(taken.into_iter().chain(left_out));
            }
            Err(error) => report.push(format!("{}: NOT TAKEN: {error:#}", source.path.display())),
        }
    }
    fs::remove_dir_all(&scratch)?;
    database.close().await?;
    for data in [folder.to_owned(), folder.join("data")] {
        report.extend(backups::commands::actions_only_in(&settings.machine()?, &data, &crate::rights::all()).await?);
    }
    Ok(report.join("\n") + "\n")
}

/// Servers come first, because they have all shifts and cash movements that were sent.
fn sources_in(data: &Path, store: &StoreId) -> Vec<SourceFile> {
    let servers = [nodes::server_file(data, store), data.join("hq").join(DATABASE_FILE), data.join(DATABASE_FILE)];
    let mut sources = Vec::from_iter(servers.map(|path| SourceFile { path, till: None }));
    for entry in fs::read_dir(nodes::store_folder(data, store)).into_iter().flatten().flatten() {
        let number = entry.file_name().to_str().and_then(|name| name.strip_prefix("till-")?.parse().ok()).map(TillId);
        sources.extend(number.map(|till| SourceFile { path: nodes::till_file(data, store, till), till: Some(till) }));
    }
    sources.retain(|source| source.path.is_file());
    sources
}

async fn take_file(
    database: &Database,
    store: &StoreId,
    source: &SourceFile,
    copy: &Path,
) -> anyhow::Result<SalvageTally> {
    for suffix in ["", "-wal"] {
        let part = db::backup::with_suffix(&source.path, suffix);
        if part.exists() {
            fs::copy(part, db::backup::with_suffix(copy, suffix))?;
        }
    }
    let (opened, stored): (_, &dyn StoredDocuments) = match source.till {
        Some(_) => (Database::open_sqlite::<TillMigrator>(copy).await, &TillCopies),
        None => (Database::open::<ServerMigrator>(&Location::File(copy.to_owned())).await, &LedgerCopies),
    };
    let opened = opened.context("it cannot be read")?;
    let mut tills = Vec::from_iter(source.till.map(|till| TillAddress { store: store.clone(), till }));
    if tills.is_empty() {
        tills.extend(apply::origin_heads(&opened.reader).await?.into_iter().map(|(till, ..)| till));
        tills.retain(|till| till.store == *store);
    }

    let transaction = database.begin().await?;
    let mut tally = SalvageTally::default();
    for till in &tills {
        take_till(&transaction, stored, &opened.reader, till, &mut tally).await?;
        if source.till.is_some() {
            take_unsent_shifts(&transaction, &opened, till, &mut tally).await?;
        }
    }
    opened.close().await?;
    ensure!(
        tally.known > 0 || tally.clashing.is_empty(),
        "it shares no receipt with this store, so it is another shop's"
    );
    for clashing in std::mem::take(&mut tally.clashing) {
        renumber(&transaction, clashing, &mut tally).await?;
    }
    transaction.commit().await?;
    Ok(tally)
}

async fn take_till(
    transaction: &DatabaseTransaction,
    stored: &dyn StoredDocuments,
    source: &dyn Executor,
    till: &TillAddress,
    tally: &mut SalvageTally,
) -> Result<(), DbErr> {
    let mut position = stored.extent(source, till).await?.recent;
    loop {
        let copies = stored.after(source, till, position).await?;
        let Some(last) = copies.last() else { return Ok(()) };
        position = last.position;
        for mut copy in copies {
            if let Document::ReceiptClosed(receipt) = &mut copy.document
                && has_namesake(transaction, receipt).await?
            {
                receipt.uid = ReceiptId(Uuid::from_u128(receipt.uid.0.as_u128() ^ NAMESAKE_BITS));
                tally.known += 1;
                tally.clashing.push(copy);
                continue;
            }
            let outcome = take_copy(transaction, &copy, till).await?;
            let Document::ReceiptClosed(receipt) = &copy.document else { continue };
            match outcome {
                ApplyOutcome::Applied => tally.taken.push(describe(receipt, "")),
                ApplyOutcome::Duplicate => tally.known += 1,
                ApplyOutcome::Park { .. } | ApplyOutcome::Unsupported => tally.clashing.push(copy),
            }
        }
    }
}

/// A till keeps its shifts only until they are sent. One that the store knows stays open, because the till that has
/// replaced this one may have gone on with it.
async fn take_unsent_shifts(
    transaction: &DatabaseTransaction,
    source: &Database,
    till: &TillAddress,
    tally: &mut SalvageTally,
) -> Result<(), DbErr> {
    let mut new_shift = None;
    let mut sequence = 0;
    loop {
        let unsent = link::outbox::unconfirmed_after(&source.reader, sequence).await?;
        let Some(last) = unsent.last() else { return Ok(()) };
        sequence = last.place.sequence;
        for sent in unsent.into_iter().map(|numbered| numbered.document) {
            let Ok(document) = Document::from_body(sent.type_id, &sent.body) else { continue };
            let opened = match &document {
                Document::ShiftOpened(opened) => Some(opened.shift),
                Document::ShiftClosed(closed) if new_shift != Some(closed.totals.shift) => {
                    let ShiftClosed { counted, totals, .. } = closed.as_ref();
                    let advice = "if it is still open, close it with that sum at its till or on the page Cash";
                    tally.left_out.push(format!("  shift {} was closed there with {counted}; {advice}", totals.shift));
                    continue;
                }
                Document::ShiftClosed(_) | Document::CashMoved(_) => None,
                _ => continue,
            };
            let position = StoredPosition::default();
            let copy = DocumentCopy { id: sent.id, created_ms: sent.created_ms, document, position };
            if take_copy(transaction, &copy, till).await? == ApplyOutcome::Applied {
                new_shift = opened.or(new_shift);
                let advice = "if it is open, count its drawer on the page Cash";
                tally.left_out.extend(opened.map(|shift| format!("  shift {shift} was opened there; {advice}")));
            }
        }
    }
}

/// A receipt that was open during a backup may have ended in another way after the restore, under the same id.
async fn has_namesake(db: &dyn Executor, receipt: &Receipt) -> Result<bool, DbErr> {
    let stored = trade::receipts::find(db, &ReceiptKey::Uid(receipt.uid)).await?;
    Ok(stored.is_some_and(|stored| {
        !stored.kind.is_closed() || stored.decode().is_ok_and(|known| known.total != receipt.total)
    }))
}

async fn take_copy(
    transaction: &DatabaseTransaction,
    copy: &DocumentCopy,
    till: &TillAddress,
) -> Result<ApplyOutcome, DbErr> {
    let received = copy.to_received(till);
    let outcome = TradeLedger::new(false).apply(transaction, &[(&received).into()]).await?.remove(0);
    if outcome == ApplyOutcome::Applied {
        link::outbox::relay(transaction, &[&received]).await?;
        if let Document::ReceiptClosed(receipt) = &copy.document {
            note_salvaged(transaction, receipt).await?;
        }
    }
    Ok(outcome)
}

/// A till that has lost its data skips numbers, so the receipt gets the first of those after its own.
async fn renumber(
    transaction: &DatabaseTransaction,
    mut copy: DocumentCopy,
    tally: &mut SalvageTally,
) -> Result<(), DbErr> {
    let Document::ReceiptClosed(receipt) = &mut copy.document else { return Ok(()) };
    if trade::receipts::listing(transaction, &ReceiptKey::Uid(receipt.uid)).await?.is_some() {
        return Ok(());
    }

    let till = TillAddress { store: receipt.store.clone(), till: receipt.till };
    let later = NumberRun { first: receipt.sequence.cast_signed(), last: i64::MAX };
    let stored = trade::receipts::runs(transaction, &till, later).await?;
    let left_out =
        describe(receipt, "; NOT TAKEN, because its number is in use: sell once at that till, and repeat this");
    let [before_gap, _, ..] = stored.as_slice() else {
        tally.left_out.push(left_out);
        return Ok(());
    };
    let free = before_gap.last + 1;
    let printed = std::mem::replace(&mut receipt.sequence, free.cast_unsigned());
    let taken = describe(receipt, &format!("; its paper has the number {printed}, which another receipt has too"));
    match take_copy(transaction, &copy, &till).await? {
        ApplyOutcome::Applied => tally.taken.push(taken),
        _ => tally.left_out.push(left_out),
    }
    Ok(())
}

fn describe(receipt: &Receipt, remark: &str) -> String {
    let Receipt { store, till, sequence, business_day, total, .. } = receipt;
    format!("  {store}/{till}-{sequence} of {business_day}, {total}{remark}")
}
