//! One receipt: as it was printed, and all that the paper does not say.

use std::collections::BTreeMap;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use askama::Template;
use domain::ids::TillAddress;
use domain::loyalty::phone;
use domain::money::Money;
use domain::receipt::PriceVat;
use domain::receipt::off::{Off, OffBy};
use link::datasets::read::by_keys;
use messages::v1::business::Directory;
use messages::v1::receipt::{Receipt, ReceiptLine};
use messages::v1::settings::{ReceiptText, Section as _, TILL_SETTINGS};
use migrations::entity::receipt::{Column, Entity};
use migrations::entity::{audit, returned_line};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;
use web::address::{escaped, with_query};
use web::body::Form as Sent;
use web::forms::{Field, Filled, Form, Kind, button, text};
use web::refusal::Refusal;
use web::report::{Rows, Table};
use web::rights::Right;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use crate::{PATH, Reader, Staff, address, label, number};

/// Events of a receipt, and its returns, that are shown.
const RELATED_MAX: u64 = 200;

#[derive(Template)]
#[template(path = "slip.html")]
struct Slip {
    lines: Vec<String>,
    is_alone: bool,
}

/// The store, the till and the receipt's number there.
pub(crate) type Number = (String, u32, i64);

/// The receipt with its stored kind.
pub(crate) async fn find(page: &Reader, (store, till, sequence): &Number) -> Result<(String, Receipt), Refusal> {
    page.visitor.require_store(store)?;
    let row = Entity::find_by_number(&store.replace('\0', "/"), *till, *sequence);
    let row = row.one(&page.reader).await.map_err(Refusal::failed)?;
    let row = row.ok_or_else(Refusal::no_such_page)?;
    let receipt = Receipt::from_stored(&row.body).map_err(|error| {
        let number = number(store, till, sequence);
        tracing::error!(number, %error, "a stored receipt cannot be read");
        Refusal::conflict(page.words.with("receipt-damaged", [("number", number.into())]))
    })?;
    Ok((row.kind, receipt))
}

fn title(page: &Reader, kind: &str, receipt: &Receipt) -> String {
    format!("{} {}", page.words.word(kind), number(receipt.store.as_str(), receipt.till.0, receipt.sequence))
}

async fn shown(page: &Reader, number: &Number, query: &Filled, told: Told) -> Result<HttpResponse, Refusal> {
    let (kind, receipt) = find(page, number).await?;
    if text(query, "format") == "json" {
        return Ok(HttpResponse::Ok().json(receipt));
    }
    let sections = sections(page, &receipt, &kind, !text(query, "copy").is_empty()).await.map_err(Refusal::failed)?;
    page.draw_sheet(&title(page, &kind, &receipt), PATH, &Sheet { told, sections, ..Sheet::default() })
}

pub(crate) async fn page(page: Reader, number: Path<Number>, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    shown(&page, &number, &query, Told::done((text(&query, "done") == "mail").then(|| page.say("mail-queued")))).await
}

pub(crate) async fn mail(
    page: Reader,
    number: Path<Number>,
    Sent(sent): Sent<Filled>,
) -> Result<HttpResponse, Refusal> {
    match send(&page, &number, text(&sent, "to")).await {
        Ok(()) => Ok(seen_at(&format!("{}?done=mail", address(&number.0, number.1, number.2)))),
        Err(refusal) => shown(&page, &number, &Filled::new(), Told::refused(refusal, sent)).await,
    }
}

/// Mails the receipt as it was printed.
pub(crate) async fn send(page: &Reader, number: &Number, to: &str) -> Result<(), Refusal> {
    let (kind, receipt) = find(page, number).await?;
    let mail = page.mail.as_ref().ok_or_else(|| Refusal::against_rules(page.say("mail-not-set-up")))?;
    if !is_printed(&kind) {
        return Err(Refusal::against_rules(page.say("mail-never-printed")));
    }
    let lines = printed(page, &receipt, None).await.map_err(Refusal::failed)?;
    mail(page.visitor.language, to.to_owned(), title(page, &kind, &receipt), lines.join("\n")).await
}

/// A receipt that was cancelled or parked was never printed, and must not look like a sale.
fn is_printed(kind: &str) -> bool {
    matches!(kind, "sale" | "return")
}

/// A copy has a number, and names who printed it.
async fn printed(page: &Reader, receipt: &Receipt, copy: Option<u32>) -> Result<Vec<String>, DbErr> {
    let own = format!("{}/{}", ReceiptText::NAME, receipt.store);
    let mut settings: BTreeMap<String, ReceiptText> =
        by_keys(&page.reader, TILL_SETTINGS, [&own, ReceiptText::NAME]).await?;
    let settings = settings.remove(&own).or(settings.remove(ReceiptText::NAME)).unwrap_or_default();
    let staff = Staff::of(&page.reader, [receipt.operator.0.as_str()]).await?;
    let cashier = if copy.is_some() {
        &page.visitor.name
    } else {
        staff.0.get(&receipt.operator.0).unwrap_or(&receipt.operator.0)
    };
    Ok((page.print)(&settings, &page.directory.current(), receipt, cashier.clone(), copy))
}

async fn sections(page: &Reader, receipt: &Receipt, kind: &str, is_copy: bool) -> Result<Vec<Section>, DbErr> {
    let (words, here) = (&page.words, address(receipt.store.as_str(), receipt.till.0, receipt.sequence));
    let noted =
        audit::Entity::find().filter(audit::Column::Receipt.eq(receipt.uid.0)).order_by_asc(audit::Column::AtMs);
    let noted = noted.limit(RELATED_MAX).all(&page.reader).await?;
    let approvers = receipt
        .approvals
        .iter()
        .map(|it| it.approver.0.as_str())
        .chain(noted.iter().filter_map(|it| it.approver.as_deref()));
    let staff = Staff::of(&page.reader, approvers.chain([receipt.operator.0.as_str()])).await?;
    let mut slip = is_printed(kind).then(|| Section::new(words.say("as-printed")));
    if let Some(slip) = &mut slip {
        let copy = u32::try_from(noted.iter().filter(|it| it.kind == "reprinted").count() + 1).ok().filter(|_| is_copy);
        let drawn = Slip { lines: printed(page, receipt, copy).await?, is_alone: is_copy }.render();
        slip.html = drawn.map_err(|error| DbErr::Custom(error.to_string()))?;
        if is_copy {
            slip.links.push((words.say("go-back"), here));
            return Ok(vec![std::mem::take(slip)]);
        }
        slip.note = words.say("as-printed-note");
        slip.links.push((words.say("print-again"), format!("{here}?copy=yes")));
        let form = Form::post(words.say("mail-title"), &here, vec![button("mail", words.say("mail-send"))]);
        let form = form.fields(vec![Field::new("to", words.say("mail-to"), Kind::Text)]);
        slip.forms.extend((page.mail.is_some() && page.may(Right::MailReceipts)).then_some(form));
    }
    let mut about = Section::new(words.say("about"));
    (about.facts, about.links) = (facts(words, &page.site.directory(), receipt, &staff), related(page, receipt).await?);
    let own = number(receipt.store.as_str(), receipt.till.0, receipt.sequence);
    about.links.extend(page.link("steps", with_query("/nodes/trace", [("receipt", own.as_str())])));
    about.links.push(("JSON".to_owned(), format!("{here}?format=json")));
    let tables = [
        ("lines", lines(words, receipt)),
        ("payments", payments(receipt)),
        ("events", events(words, receipt, &noted, &staff)),
    ];
    let table = |(title, table): (&str, Table)| {
        Section::new(words.say(title))
            .table_of(words, &table, usize::MAX, &words.say("nothing"), |_| None)
            .totals(words, &table)
    };
    Ok([about].into_iter().chain(tables.map(table)).chain(slip).collect())
}

fn facts(words: &Words, directory: &Directory, receipt: &Receipt, staff: &Staff) -> Vec<(String, String)> {
    let fiscal = receipt.fiscal.as_ref();
    let till = TillAddress { store: receipt.store.clone(), till: receipt.till };
    let facts = [
        ("at", Some(format!("{} {}", words.day(receipt.at.date_naive()), receipt.at.format("%H:%M:%S")))),
        ("day", Some(words.day(receipt.business_day)).filter(|_| receipt.business_day != receipt.at.date_naive())),
        ("store", Some(directory.store_name(receipt.store.as_str()).to_owned())),
        ("till", directory.till_name(&till).map(str::to_owned)),
        ("total", Some(words.money(receipt.total))),
        ("cashier", Some(staff.called(&receipt.operator.0))),
        ("shift", Some(receipt.shift.to_string())),
        (
            "customer",
            receipt.customer.as_ref().map(|it| if phone::may_be_phone(it) { phone::masked(it) } else { it.clone() }),
        ),
        ("fiscal_device", fiscal.map(|it| it.device.clone())),
        ("fiscal_number", fiscal.map(|it| it.number.to_string())),
        ("fiscal_sign", fiscal.map(|it| it.sign.clone())),
        ("uid", Some(receipt.uid.to_string())),
    ];
    facts.into_iter().filter_map(|(name, value)| Some((label(words, name), value?))).collect()
}

/// Its sale or its returns, as far as the visitor may see them, and its shift.
async fn related(page: &Reader, receipt: &Receipt) -> Result<Vec<(String, String)>, DbErr> {
    let returns = returned_line::Entity::find().select_only().column(returned_line::Column::ByReceipt).distinct();
    let returns = returns.filter(returned_line::Column::Receipt.eq(receipt.uid.0)).limit(RELATED_MAX);
    let mut uids: Vec<Uuid> = returns.into_tuple().all(&page.reader).await?;
    uids.extend(receipt.of.map(|of| of.0));
    let others = Entity::find()
        .select_only()
        .columns([Column::Store, Column::Till, Column::Sequence])
        .filter(Column::Uid.is_in(uids));
    let others: Vec<(String, i64, i64)> = others.order_by_asc(Column::AtMs).into_tuple().all(&page.reader).await?;
    let link = |(store, till, sequence): (String, i64, i64)| {
        let returned = || page.words.with("returned-by", [("number", number(&store, till, sequence).into())]);
        (if receipt.of.is_some() { page.say("sale-of") } else { returned() }, address(&store, till, sequence))
    };
    let Receipt { store, till, shift, business_day: day, .. } = receipt;
    let of_shift =
        format!("{PATH}?from={day}&to={day}&store={}&till={}&shift={shift}", escaped(store.as_str()), till.0);
    let others = others.into_iter().filter(|it| page.visitor.stores.has(&it.0)).map(link);
    Ok(others.chain([(page.say("shift-receipts"), of_shift)]).collect())
}

fn lines(words: &Words, receipt: &Receipt) -> Table {
    let why = |line: &ReceiptLine, off: &Off| match off.by {
        OffBy::Points => words.say("off-points"),
        OffBy::Rounding => words.say("off-rounding"),
        OffBy::Promotion(id) => {
            let known = receipt.promotions.iter().flat_map(|it| &it.considered).find(|it| it.promotion == id);
            known.map_or_else(|| words.with("off-promotion", [("id", id.to_string().into())]), |it| it.name.clone())
        }
        OffBy::Hand => {
            let given =
                receipt.discounts.iter().filter(|it| it.line.is_none_or(|of| of == line.line) && !it.reason.is_empty());
            [words.say("off-hand")].into_iter().chain(given.map(|it| it.reason.clone())).collect::<Vec<_>>().join(": ")
        }
    };
    let reasons = |line: &ReceiptLine| {
        let parts = line.discount_parts();
        let said = |off| {
            if parts.len() == 1 { why(line, off) } else { format!("{} ({})", why(line, off), words.money(off.amount)) }
        };
        parts.iter().map(said).collect::<Vec<_>>().join("; ")
    };
    let rows = Rows::new(receipt.lines.iter().filter(|line| !line.voided))
        .text("item", |it| &it.code)
        .text("name", |it| &it.name);
    let mut rows = rows.quantity("quantity", |it| it.quantity);
    if receipt.lines.iter().any(|line| !line.unit.is_piece()) {
        rows = rows.word("unit", |it| it.unit.symbol());
    }
    let rows = rows.money("price", |it| it.unit_price.rounded().minor());
    let mut rows = rows.money("discount", |it| Some(it.discount.minor()).filter(|it| *it != 0)).summed();
    if receipt.price_vat() == PriceVat::Added {
        rows = rows.money("added_tax", |it| it.vat.minor()).summed();
    }
    rows.money("amount", |it| it.amount.minor()).summed().text("reason", |it| reasons(it)).table()
}

fn payments(receipt: &Receipt) -> Table {
    let paid = receipt.tenders.iter().map(|it| (it.tender.name(), it.amount, it.proof.as_ref()));
    let all = paid.chain((!receipt.change.is_zero()).then_some(("change", -receipt.change, None)));
    let rows = Rows::new(all).word("tender", |it| it.0).money("amount", |it| it.1.minor()).summed();
    let rows = rows
        .text("card", |it| it.2.map_or("", |proof| &proof.card))
        .text("reference", |it| it.2.map_or("", |proof| &proof.reference));
    rows.text("authorisation", |it| it.2.map_or("", |proof| &proof.authorisation)).table()
}

fn events(words: &Words, receipt: &Receipt, noted: &[audit::Model], staff: &Staff) -> Table {
    #[derive(Default)]
    struct Event<'a> {
        kind: &'a str,
        subject: String,
        amount: Option<Money>,
        reason: &'a str,
        approver: Option<&'a str>,
    }
    let goods = |line: &ReceiptLine, quantity: domain::quantity::Quantity| {
        format!("{} × {}", words.number(&quantity.to_string()), line.name)
    };
    let voided = receipt.lines.iter().filter(|line| line.voided);
    let voided = voided.map(|line| Event {
        kind: "voided",
        subject: goods(line, line.quantity),
        amount: Some(line.amount),
        ..Event::default()
    });
    let reduced = receipt.reductions.iter().filter_map(|less| {
        let line = receipt.lines.iter().find(|line| line.line == less.line)?;
        Some(Event {
            kind: "reduced",
            subject: goods(line, less.quantity),
            amount: Some(less.amount),
            ..Event::default()
        })
    });
    let approved = receipt.approvals.iter().map(|it| Event {
        kind: "approved",
        subject: words.word(&it.right),
        amount: None,
        reason: &it.reason,
        approver: Some(&it.approver.0),
    });
    // The receipt itself has its approvals.
    let noted = noted.iter().filter(|it| it.kind != "approved").map(|it| Event {
        kind: &it.kind,
        subject: words.time(it.at_ms, *receipt.at.offset()),
        amount: it.amount.map(Money::from_minor),
        reason: &it.reason,
        approver: it.approver.as_deref(),
    });
    let rows = Rows::new(voided.chain(reduced).chain(approved).chain(noted)).word("event", |it| it.kind);
    let rows = rows.text("subject", |it| it.subject.clone()).money("amount", |it| it.amount.map(Money::minor));
    rows.text("reason", |it| it.reason)
        .text("approver", |it| it.approver.map(|it| staff.called(it)).unwrap_or_default())
        .table()
}
