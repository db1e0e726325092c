//! Why a line costs what it does, in words: the same at the till, on the pages and on the command line.

use domain::money::Money;
use domain::promotion::{CARD_PRICE, Considered, Verdict};
use domain::word::word_of;
use messages::v1::receipt::{Receipt, ReceiptLine};
use messages::v1::till::Explained;
use sea_orm::{ColumnTrait, DatabaseConnection, DbErr, EntityTrait, QueryFilter};
use web::report::{Rows, Table};
use web::texts::Words;

/// One promotion on one line.
pub struct Reason {
    pub promotion: String,
    /// `None` if it was refused.
    pub saved: Option<Money>,
    pub why: String,
}

pub fn name_of(words: &Words, id: u32, name: Option<&str>) -> String {
    match name {
        _ if id == CARD_PRICE => words.say("card-price"),
        Some(name) => name.to_owned(),
        None => words.with("promotion-number", [("id", id.to_string().into())]),
    }
}

/// What a condition asks for: "only on sat, sun".
pub(crate) fn condition(words: &Words, check: &str, given: &str) -> String {
    let each = |argument: &str| match check {
        "weekdays" | "tender" => words.find(&format!("{check}-{}", argument.to_lowercase())),
        "sum" | "goods_sum" => argument.parse::<Money>().ok().map(|sum| words.money(sum)),
        _ => None,
    };
    let given: Vec<String> = given.split(", ").map(|it| each(it).unwrap_or_else(|| it.to_owned())).collect();
    let args = || [("given", given.join(", ").into())];
    let key = format!("only-{}", check.replace('_', "-"));
    words.find_with(&key, args()).unwrap_or_else(|| words.with("only-if", args()))
}

fn why(words: &Words, verdict: &Verdict, all: &[Considered]) -> String {
    let other = match verdict {
        Verdict::Unmet { check, given } => return condition(words, check, given),
        Verdict::Worse { than: id }
        | Verdict::Outranked { by: id }
        | Verdict::Excluded { by: id }
        | Verdict::InSet { of: id } => {
            name_of(words, *id, all.iter().find(|it| it.promotion == *id).map(|it| it.name.as_str()))
        }
        _ => String::new(),
    };
    words.with(&format!("why-{}", word_of(verdict).replace('_', "-")), [("other", other.into())])
}

/// Those that the line got come first. `taken` is what each took off it.
pub fn reasons(words: &Words, line: u32, taken: &[(u32, Money)], all: &[Considered]) -> Vec<Reason> {
    let got = taken.iter().map(|&(id, saved)| Reason {
        promotion: name_of(words, id, all.iter().find(|it| it.promotion == id).map(|it| it.name.as_str())),
        saved: Some(saved),
        why: why(words, &Verdict::Taken, all),
    });
    let refused = all.iter().filter(|it| it.verdict != Verdict::Taken && it.lines.contains(&line)).map(|it| Reason {
        promotion: name_of(words, it.promotion, Some(&it.name)),
        saved: None,
        why: why(words, &it.verdict, all),
    });
    got.chain(refused).collect()
}

/// The lines that are not voided, each with its reasons.
pub fn lines<'a>(words: &Words, explained: &'a Explained) -> Vec<(&'a ReceiptLine, Vec<Reason>)> {
    let of =
        |line: &ReceiptLine| reasons(words, line.line, &line.promotions().collect::<Vec<_>>(), &explained.considered);
    explained.lines.iter().filter(|line| !line.voided).map(|line| (line, of(line))).collect()
}

/// A line as tables show it.
pub(crate) struct Priced {
    pub(crate) what: String,
    pub(crate) regular: Money,
    pub(crate) amount: Money,
    pub(crate) reasons: Vec<Reason>,
}

/// A row for each promotion of each line; only the first has the line's own figures.
pub(crate) fn table(lines: &[Priced]) -> Table {
    let rows = lines.iter().flat_map(|line| {
        (0..line.reasons.len().max(1)).map(move |nth| (Some(line).filter(|_| nth == 0), line.reasons.get(nth)))
    });
    Rows::new(rows)
        .text("item", |(line, _)| line.map_or("", |line| &line.what))
        .money("regular", |(line, _)| line.map(|line| line.regular.minor()))
        .summed()
        .money("paid", |(line, _)| line.map(|line| line.amount.minor()))
        .summed()
        .text("promotion", |(_, reason)| reason.map_or("", |reason| &reason.promotion))
        .money("saved", |(_, reason)| reason.and_then(|reason| reason.saved).map(Money::minor))
        .summed()
        .text("why", |(_, reason)| reason.map_or("", |reason| &reason.why))
        .table()
}

pub(crate) fn of_receipt(words: &Words, receipt: Receipt) -> Table {
    let considered = receipt.promotions.map(|report| report.considered).unwrap_or_default();
    let priced = |(line, reasons): (&ReceiptLine, _)| Priced {
        what: format!("{} × {}", words.number(&line.quantity.to_string()), line.name),
        regular: line.amount + line.discount,
        amount: line.amount,
        reasons,
    };
    table(&lines(words, &Explained { lines: receipt.lines, considered }).into_iter().map(priced).collect::<Vec<_>>())
}

/// A stored receipt by its uid, or by store, till and number as in "S1/2-117".
pub(crate) async fn find(reader: &DatabaseConnection, text: &str) -> Result<Option<Receipt>, DbErr> {
    use migrations::entity::receipt::{Column, Entity};
    let numbered = || {
        let (store, till, sequence) = messages::v1::receipt::parse_number(text)?;
        Some(Entity::find_by_number(store.as_str(), till.0, sequence.cast_signed()))
    };
    let by_uid = text.trim().parse::<uuid::Uuid>().ok().map(|uid| Entity::find().filter(Column::Uid.eq(uid)));
    let Some(query) = by_uid.or_else(numbered) else { return Ok(None) };
    let row = query.one(reader).await?;
    row.map(|row| Receipt::from_stored(&row.body).map_err(|error| DbErr::Custom(error.to_string()))).transpose()
}
