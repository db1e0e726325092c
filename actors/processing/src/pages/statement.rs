//! A wallet's statement, read from a cursor and drawn with a link to older movements.

use domain::money::Money;
use domain::tender::Wallet;
use web::address::escaped;
use web::forms::{Form, Kind};
use web::refusal::Refusal;
use web::report::Table;
use web::sheet::Section;
use web::texts::Words;

use super::customer::{Query, Seen};
use super::refused::Reason;
use super::{choices, field};
use crate::desk::words::wallet_key;
use crate::keeper::Door;
use crate::machine::root::Root;
use crate::statement::{self, Place, Statement, StatementError, Wanted};

/// A statement cursor as used in URLs and the API.
pub(super) fn place_text(place: &Place) -> String {
    format!("{}.{}.{}", place.block, place.balance, place.turnover)
}

fn place_of(text: &str) -> Option<Place> {
    let mut parts = text.split('.');
    let place = Place {
        block: parts.next()?.parse().ok()?,
        balance: parts.next()?.parse().ok()?,
        turnover: parts.next()?.parse().ok()?,
    };
    parts.next().is_none().then_some(place)
}

fn unreadable(words: &Words, error: StatementError) -> Refusal {
    match error {
        StatementError::Door(error) => Refusal::busy(error.said(words)),
        StatementError::Store(error) => Refusal::failed(error.to_string()),
        StatementError::Restless => Refusal::busy(words.say("refused-restless")),
    }
}

/// Read a statement from the cursor `from`, or from the newest block if it is empty.
pub(super) async fn read(words: &Words, root: &Door<Root>, from: &str, wanted: &Wanted) -> Result<Statement, Refusal> {
    let newest = statement::newest(root, wanted.wallet).await.map_err(|error| unreadable(words, error))?;
    let place = match from {
        "" => newest,
        text => {
            let known = place_of(text).filter(|place| place.block <= newest.block && place.turnover <= newest.turnover);
            known.ok_or_else(|| Refusal::bad_request(words.say("refused-place")))?
        }
    };
    go_on(words, root, place, wanted).await
}

/// Most movements in a file.
pub(super) const LINES_EXPORTED: usize = 100_000;

/// The same for a file: it keeps reading until it has all lines that are wanted, however far back they are.
pub(super) async fn read_all(
    words: &Words,
    root: &Door<Root>,
    from: &str,
    wanted: &Wanted,
) -> Result<Statement, Refusal> {
    let mut all = read(words, root, from, wanted).await?;
    while let Some(next) = all.next.filter(|_| all.lines.len() < wanted.lines_max) {
        let further = go_on(words, root, next, wanted).await?;
        all.lines.extend(further.lines);
        all.next = further.next;
    }
    Ok(all)
}

async fn go_on(words: &Words, root: &Door<Root>, place: Place, wanted: &Wanted) -> Result<Statement, Refusal> {
    let store = root.store().map_err(|error| unreadable(words, error.into()))?;
    statement::read(store.as_ref(), place, wanted).await.map_err(|error| Refusal::failed(error.to_string()))
}

pub(super) fn section(
    words: &Words,
    seen: &Seen,
    query: &Query,
    path: &str,
    (wallet, asset): (Wallet, u32),
    read: &Statement,
    made: &Table,
) -> Section {
    let key = wallet_key(wallet, asset);
    let wallets = seen.wallets.iter().map(|now| (now.wallet, now.asset));
    let wallets =
        wallets.map(|(wallet, asset)| (wallet_key(wallet, asset), seen.notation.wallet_text(words, wallet, asset)));
    let balance = |minor: i64| words.money(Money::from_minor(minor)).into();
    let note = match (query.as_of.as_str(), read.balance) {
        ("", now) if query.from.is_empty() => {
            words.with("statement-balance", [("balance", balance(now.unwrap_or_default()))])
        }
        ("", _) => String::new(),
        (moment, Some(then)) => {
            words.with("statement-balance-then", [("moment", moment.into()), ("balance", balance(then))])
        }
        (moment, None) => words.with("statement-further-back", [("moment", moment.into())]),
    };
    let title = words.with("statement-title", [("wallet", seen.notation.wallet_text(words, wallet, asset).into())]);
    let mut section = Section::new(title).note(note).table(words, made, &words.say("statement-none"), |_| None);
    let filter = vec![
        field(words, "wallet", "field-wallet", choices(wallets)).with(&key),
        field(words, "as_of", "field-as-of", Kind::Moment).optional().with(&query.as_of),
        field(words, "rights", "field-rights", Kind::Flag).with(query.rights.to_string()),
    ];
    section.filter = Some(Form::get(path, filter, words.say("show")));
    let address = format!("{path}?wallet={}&as_of={}&rights={}", escaped(&key), escaped(&query.as_of), query.rights);
    if let Some(next) = &read.next {
        section.links.push((words.say("statement-older"), format!("{address}&from={}", place_text(next))));
    }
    section.files(&address)
}
