//! Why a line costs what it does, in words: the same at the till, on the pages and on the command line.

use domain::money::Money;
use domain::promotion::{CARD_PRICE, ConsideredPromotion, PromotionVerdict};
use domain::word::word_of;
use messages::v1::receipt::{Receipt, ReceiptLine};
use messages::v1::till::PriceExplanation;
use sea_orm::{DatabaseConnection, DbErr};
use trade::receipts::{self, ReceiptKey};
use web::report::{ReportBuilder, ReportTable};
use web::texts::Localizer;

/// One promotion on one line.
pub struct LinePromotion {
    pub promotion: String,
    /// `None` if it was refused.
    pub saved: Option<Money>,
    pub why: String,
}

pub fn name_of(l10n: &Localizer, id: u32, name: Option<&str>) -> String {
    match name {
        _ if id == CARD_PRICE => l10n.tr("card-price"),
        Some(name) => name.to_owned(),
        None => l10n.tr_with("promotion-number", [("id", id.to_string().into())]),
    }
}

/// Words what a condition asks for: "only on sat, sun".
pub(crate) fn condition(l10n: &Localizer, check: &str, given: &str) -> String {
    let each = |argument: &str| match check {
        "weekdays" | "tender" => l10n.find(&format!("{check}-{}", argument.to_lowercase())),
        "sum" | "goods_sum" => argument.parse::<Money>().ok().map(|sum| l10n.money(sum)),
        _ => None,
    };
    let given: Vec<String> =
        given.split(", ").map(|argument| each(argument).unwrap_or_else(|| argument.to_owned())).collect();
    let args = || [("given", given.join(", ").into())];
    let key = format!("only-{}", check.replace('_', "-"));
    l10n.find_with(&key, args()).unwrap_or_else(|| l10n.tr_with("only-if", args()))
}

fn why(l10n: &Localizer, verdict: &PromotionVerdict, all: &[ConsideredPromotion]) -> String {
    let other = match verdict {
        PromotionVerdict::Unmet { check, given } => return condition(l10n, check, given),
        PromotionVerdict::Worse { than: id }
        | PromotionVerdict::Outranked { by: id }
        | PromotionVerdict::Excluded { by: id }
        | PromotionVerdict::InSet { of: id } => name_of(
            l10n,
            *id,
            all.iter().find(|promotion| promotion.promotion == *id).map(|promotion| promotion.name.as_str()),
        ),
        _ => String::new(),
    };
    l10n.tr_with(&format!("why-{}", word_of(verdict).replace('_', "-")), [("other", other.into())])
}

/// The promotions that the line got come first. `taken` is what each took off it.
pub fn reasons(l10n: &Localizer, line: u32, taken: &[(u32, Money)], all: &[ConsideredPromotion]) -> Vec<LinePromotion> {
    let got = taken.iter().map(|&(id, saved)| LinePromotion {
        promotion: name_of(
            l10n,
            id,
            all.iter().find(|promotion| promotion.promotion == id).map(|promotion| promotion.name.as_str()),
        ),
        saved: Some(saved),
        why: why(l10n, &PromotionVerdict::Taken, all),
    });
    let refused = all
        .iter()
        .filter(|promotion| promotion.verdict != PromotionVerdict::Taken && promotion.lines.contains(&line))
        .map(|refused| LinePromotion {
            promotion: name_of(l10n, refused.promotion, Some(&refused.name)),
            saved: None,
            why: why(l10n, &refused.verdict, all),
        });
    got.chain(refused).collect()
}

/// The lines that are not voided, each with its reasons.
pub fn lines<'a>(l10n: &Localizer, explained: &'a PriceExplanation) -> Vec<(&'a ReceiptLine, Vec<LinePromotion>)> {
    let of =
        |line: &ReceiptLine| reasons(l10n, line.line, &line.promotions().collect::<Vec<_>>(), &explained.considered);
    explained.lines.iter().filter(|line| !line.voided).map(|line| (line, of(line))).collect()
}

/// A line as tables show it.
pub(crate) struct ExplainedLine {
    pub(crate) what: String,
    pub(crate) regular: Money,
    pub(crate) amount: Money,
    pub(crate) reasons: Vec<LinePromotion>,
}

/// A row for each promotion of each line; only the first has the line's own figures.
pub(crate) fn table(lines: &[ExplainedLine]) -> ReportTable {
    let rows = lines.iter().flat_map(|line| {
        (0..line.reasons.len().max(1)).map(move |nth| (Some(line).filter(|_| nth == 0), line.reasons.get(nth)))
    });
    ReportBuilder::new(rows)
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

pub(crate) fn of_receipt(l10n: &Localizer, receipt: Receipt) -> ReportTable {
    let considered = receipt.promotions.map(|report| report.considered).unwrap_or_default();
    let priced = |(line, reasons): (&ReceiptLine, _)| ExplainedLine {
        what: format!("{} × {}", l10n.number(&line.quantity.to_string()), line.name),
        regular: line.amount + line.discount,
        amount: line.amount,
        reasons,
    };
    table(
        &lines(l10n, &PriceExplanation { lines: receipt.lines, considered })
            .into_iter()
            .map(priced)
            .collect::<Vec<_>>(),
    )
}

/// A stored receipt by its uid, or by store, till and number as in "S1/2-117".
pub(crate) async fn find(reader: &DatabaseConnection, text: &str) -> Result<Option<Receipt>, DbErr> {
    let Some(key) = ReceiptKey::parse(text) else { return Ok(None) };
    let row = receipts::find(reader, &key).await?;
    row.map(|row| row.decode().map_err(|error| DbErr::Custom(error.to_string()))).transpose()
}
