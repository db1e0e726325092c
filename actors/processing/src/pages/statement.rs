//! A wallet's statement, read from a cursor and drawn with a link to older movements.

use domain::money::Money;
use web::address::escaped;
use web::forms::{FieldKind, Form};
use web::http_error::HttpError;
use web::page_layout::Section;
use web::report::ReportTable;
use web::texts::Localizer;

use super::customer::CustomerQuery;
use super::customer_view::CustomerView;
use super::field;
use super::refused::LocalizedReason;
use crate::desk::words::wallet_key;
use crate::ledger_writer::LedgerHandle;
use crate::machine::root::Root;
use crate::machine::root::views::WalletNow;
use crate::statement::{self, Statement, StatementCursor, StatementError, StatementQuery};

/// A statement cursor as used in URLs and the API.
pub(super) fn cursor_text(cursor: &StatementCursor) -> String {
    format!("{}.{}.{}", cursor.block, cursor.balance, cursor.turnover)
}

fn parse_cursor(text: &str) -> Option<StatementCursor> {
    let mut parts = text.split('.');
    let cursor = StatementCursor {
        block: parts.next()?.parse().ok()?,
        balance: parts.next()?.parse().ok()?,
        turnover: parts.next()?.parse().ok()?,
    };
    parts.next().is_none().then_some(cursor)
}

fn unreadable(l10n: &Localizer, error: StatementError) -> HttpError {
    match error {
        StatementError::Ledger(error) => HttpError::busy(error.message(l10n)),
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
    let cursor = match from {
        "" => newest,
        text => {
            let known =
                parse_cursor(text).filter(|cursor| cursor.block <= newest.block && cursor.turnover <= newest.turnover);
            known.ok_or_else(|| HttpError::bad_request(l10n.tr("refused-place")))?
        }
    };
    read_from(l10n, root, cursor, wanted).await
}

/// Most movements in a file.
pub(super) const LINES_EXPORTED: usize = 100_000;

/// Reads a statement for a file. It goes on until it has all lines that are wanted, however far back they are.
pub(super) async fn read_all(
    l10n: &Localizer,
    root: &LedgerHandle<Root>,
    from: &str,
    wanted: &StatementQuery,
) -> Result<Statement, HttpError> {
    let mut all = read(l10n, root, from, wanted).await?;
    while let Some(next) = all.next
        && all.lines.len() < wanted.lines_max
    {
        let further = read_from(l10n, root, next, wanted).await?;
        all.lines.extend(further.lines);
        all.next = further.next;
    }
    Ok(all)
}

async fn read_from(
    l10n: &Localizer,
    root: &LedgerHandle<Root>,
    cursor: StatementCursor,
    wanted: &StatementQuery,
) -> Result<Statement, HttpError> {
    let store = root.store().map_err(|error| unreadable(l10n, error.into()))?;
    statement::read(store.as_ref(), cursor, wanted).await.map_err(|error| HttpError::internal(error.to_string()))
}

pub(super) fn section(
    l10n: &Localizer,
    view: &CustomerView,
    query: &CustomerQuery,
    path: &str,
    chosen: &WalletNow,
    read: &Statement,
    table: &ReportTable,
) -> Section {
    let WalletNow { wallet, asset, .. } = *chosen;
    let key = wallet_key(wallet, asset);
    let note = balance_note(l10n, query, read);
    let title = l10n.tr_with("statement-title", [("wallet", view.notation.wallet_text(l10n, wallet, asset).into())]);
    let mut section = Section::new(title).note(note).table(l10n, table, &l10n.tr("statement-none"), |_| None);

    let filter = vec![
        view.wallet_field(l10n).with(&key),
        field(l10n, "as_of", "field-as-of", FieldKind::Moment).optional().with(&query.as_of),
        field(l10n, "rights", "field-store-rights", FieldKind::Flag).with(query.rights.to_string()),
    ];
    section.filter = Some(Form::get(path, filter, l10n.tr("show")));

    let address = format!("{path}?wallet={}&as_of={}&rights={}", escaped(&key), escaped(&query.as_of), query.rights);
    if let Some(next) = &read.next {
        section.links.push((l10n.tr("statement-older"), format!("{address}&from={}", cursor_text(next))));
    }
    section.files(&address)
}

fn balance_note(l10n: &Localizer, query: &CustomerQuery, read: &Statement) -> String {
    let balance = |minor: i64| l10n.money(Money::from_minor(minor)).into();
    match (query.as_of.as_str(), read.balance) {
        ("", now) if query.from.is_empty() => {
            l10n.tr_with("statement-balance", [("balance", balance(now.unwrap_or_default()))])
        }
        ("", _) => String::new(),
        (moment, Some(then)) => {
            l10n.tr_with("statement-balance-then", [("moment", moment.into()), ("balance", balance(then))])
        }
        (moment, None) => l10n.tr_with("statement-further-back", [("moment", moment.into())]),
    }
}
