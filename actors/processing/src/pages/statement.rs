//! A wallet's statement, read from a cursor and drawn with a link to older movements.

use domain::money::Money;
use domain::tender::Wallet;
use web::address::escaped;
use web::forms::{FieldKind, Form};
use web::http_error::HttpError;
use web::page_layout::Section;
use web::report::ReportTable;
use web::texts::Localizer;

use super::customer::{CustomerQuery, CustomerView};
use super::refused::LocalizedReason;
use super::{choices, field};
use crate::desk::words::wallet_key;
use crate::ledger_writer::LedgerHandle;
use crate::machine::root::Root;
use crate::statement::{self, Statement, StatementCursor, StatementError, StatementQuery};

/// A statement cursor as used in URLs and the API.
pub(super) fn place_text(place: &StatementCursor) -> String {
    format!("{}.{}.{}", place.block, place.balance, place.turnover)
}

fn place_of(text: &str) -> Option<StatementCursor> {
    let mut parts = text.split('.');
    let place = StatementCursor {
        block: parts.next()?.parse().ok()?,
        balance: parts.next()?.parse().ok()?,
        turnover: parts.next()?.parse().ok()?,
    };
    parts.next().is_none().then_some(place)
}

fn unreadable(l10n: &Localizer, error: StatementError) -> HttpError {
    match error {
        StatementError::Door(error) => HttpError::busy(error.message(l10n)),
        StatementError::Store(error) => HttpError::internal(error.to_string()),
        StatementError::Restless => HttpError::busy(l10n.tr("refused-restless")),
    }
}

/// Read a statement from the cursor `from`, or from the newest block if it is empty.
pub(super) async fn read(
    l10n: &Localizer,
    root: &LedgerHandle<Root>,
    from: &str,
    wanted: &StatementQuery,
) -> Result<Statement, HttpError> {
    let newest = statement::newest(root, wanted.wallet).await.map_err(|error| unreadable(l10n, error))?;
    let place = match from {
        "" => newest,
        text => {
            let known = place_of(text).filter(|place| place.block <= newest.block && place.turnover <= newest.turnover);
            known.ok_or_else(|| HttpError::bad_request(l10n.tr("refused-place")))?
        }
    };
    go_on(l10n, root, place, wanted).await
}

/// Most movements in a file.
pub(super) const LINES_EXPORTED: usize = 100_000;

/// The same for a file: it keeps reading until it has all lines that are wanted, however far back they are.
pub(super) async fn read_all(
    l10n: &Localizer,
    root: &LedgerHandle<Root>,
    from: &str,
    wanted: &StatementQuery,
) -> Result<Statement, HttpError> {
    let mut all = read(l10n, root, from, wanted).await?;
    while let Some(next) = all.next.filter(|_| all.lines.len() < wanted.lines_max) {
        let further = go_on(l10n, root, next, wanted).await?;
        all.lines.extend(further.lines);
        all.next = further.next;
    }
    Ok(all)
}

async fn go_on(
    l10n: &Localizer,
    root: &LedgerHandle<Root>,
    place: StatementCursor,
    wanted: &StatementQuery,
) -> Result<Statement, HttpError> {
    let store = root.store().map_err(|error| unreadable(l10n, error.into()))?;
    statement::read(store.as_ref(), place, wanted).await.map_err(|error| HttpError::internal(error.to_string()))
}

pub(super) fn section(
    l10n: &Localizer,
    seen: &CustomerView,
    query: &CustomerQuery,
    path: &str,
    (wallet, asset): (Wallet, u32),
    read: &Statement,
    made: &ReportTable,
) -> Section {
    let key = wallet_key(wallet, asset);
    let wallets = seen.wallets.iter().map(|now| (now.wallet, now.asset));
    let wallets =
        wallets.map(|(wallet, asset)| (wallet_key(wallet, asset), seen.notation.wallet_text(l10n, wallet, asset)));
    let balance = |minor: i64| l10n.money(Money::from_minor(minor)).into();
    let note = match (query.as_of.as_str(), read.balance) {
        ("", now) if query.from.is_empty() => {
            l10n.tr_with("statement-balance", [("balance", balance(now.unwrap_or_default()))])
        }
        ("", _) => String::new(),
        (moment, Some(then)) => {
            l10n.tr_with("statement-balance-then", [("moment", moment.into()), ("balance", balance(then))])
        }
        (moment, None) => l10n.tr_with("statement-further-back", [("moment", moment.into())]),
    };
    let title = l10n.tr_with("statement-title", [("wallet", seen.notation.wallet_text(l10n, wallet, asset).into())]);
    let mut section = Section::new(title).note(note).table(l10n, made, &l10n.tr("statement-none"), |_| None);
    let filter = vec![
        field(l10n, "wallet", "field-wallet", choices(wallets)).with(&key),
        field(l10n, "as_of", "field-as-of", FieldKind::Moment).optional().with(&query.as_of),
        field(l10n, "rights", "field-rights", FieldKind::Flag).with(query.rights.to_string()),
    ];
    section.filter = Some(Form::get(path, filter, l10n.tr("show")));
    let address = format!("{path}?wallet={}&as_of={}&rights={}", escaped(&key), escaped(&query.as_of), query.rights);
    if let Some(next) = &read.next {
        section.links.push((l10n.tr("statement-older"), format!("{address}&from={}", place_text(next))));
    }
    section.files(&address)
}
