//! One receipt: as it was printed, and all that the paper does not say.

use std::collections::BTreeMap;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use askama::Template;
use domain::ids::{TillAddress, TillId};
use domain::loyalty::phone;
use domain::money::Money;
use domain::receipt::PriceVat;
use domain::receipt::off::{Deduction, OffBy};
use link::datasets::read::by_keys;
use messages::v1::business::Directory;
use messages::v1::receipt::{Receipt, ReceiptLine};
use messages::v1::settings::{ReceiptText, SettingsSection as _, TILL_SETTINGS};
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::Deserialize;
use trade::receipts::{self, ReceiptAudit, ReceiptKey, ReceiptListing, StoredReceiptKind};
use web::address::{escaped, with_query};
use web::body::FormBody;
use web::forms::{Field, FieldKind, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::{ReportBuilder, ReportTable};
use web::rights::Right;
use web::texts::Localizer;

use crate::{OperatorNames, PATH, ReceiptsPage, address, label, number};

/// Events of a receipt, and its returns, that are shown.
const RELATED_MAX: u64 = 200;

#[derive(Template)]
#[template(path = "slip.html")]
struct SlipTemplate {
    lines: Vec<String>,
    is_alone: bool,
}

/// The store, the till and the receipt's number there.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ReceiptPath {
    store: String,
    till: u32,
    #[schemars(range(min = 1))]
    sequence: i64,
}

/// The receipt with its stored kind.
pub(crate) async fn find(
    page: &ReceiptsPage,
    ReceiptPath { store, till, sequence }: &ReceiptPath,
) -> Result<(StoredReceiptKind, Receipt), HttpError> {
    page.principal.require_store(store)?;
    let address = TillAddress { store: store.parse().map_err(|_| HttpError::no_such_page())?, till: TillId(*till) };
    let key = ReceiptKey::Number { till: address, sequence: *sequence };
    let row = receipts::find(&page.reader, &key).await.map_err(HttpError::internal)?;
    let row = row.ok_or_else(HttpError::no_such_page)?;
    let receipt = row.decode().map_err(|error| {
        let number = number(store, till, sequence);
        tracing::error!(number, %error, "a stored receipt cannot be read");
        HttpError::conflict(page.l10n.tr_with("receipt-damaged", [("number", number.into())]))
    })?;
    Ok((row.kind, receipt))
}

fn title(page: &ReceiptsPage, kind: StoredReceiptKind, receipt: &Receipt) -> String {
    format!("{} {}", page.l10n.word(kind.as_str()), number(receipt.store.as_str(), receipt.till.0, receipt.sequence))
}

async fn shown(page: &ReceiptsPage, number: &ReceiptPath, query: &FormData, flash: Flash) -> HttpResult {
    let (kind, receipt) = find(page, number).await?;
    if text(query, "format") == "json" {
        return Ok(HttpResponse::Ok().json(receipt));
    }
    let sections =
        sections(page, &receipt, kind, !text(query, "copy").is_empty()).await.map_err(HttpError::internal)?;
    page.render_sheet(&title(page, kind, &receipt), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(crate) async fn page(page: ReceiptsPage, number: Path<ReceiptPath>, query: Query<FormData>) -> HttpResult {
    shown(&page, &number, &query, Flash::done((text(&query, "done") == "mail").then(|| page.tr("mail-queued")))).await
}

pub(crate) async fn mail(
    page: ReceiptsPage,
    number: Path<ReceiptPath>,
    FormBody(sent): FormBody<FormData>,
) -> HttpResult {
    match send(&page, &number, text(&sent, "to")).await {
        Ok(()) => Ok(redirect(&format!("{}?done=mail", address(&number.store, number.till, number.sequence)))),
        Err(refusal) => shown(&page, &number, &FormData::new(), Flash::refused(refusal, sent)).await,
    }
}

/// Mails the receipt as it was printed.
pub(crate) async fn send(page: &ReceiptsPage, number: &ReceiptPath, to: &str) -> Result<(), HttpError> {
    let (kind, receipt) = find(page, number).await?;
    let mail = page.mail.as_ref().ok_or_else(|| HttpError::against_rules(page.tr("mail-not-set-up")))?;
    if !kind.is_closed() {
        return Err(HttpError::against_rules(page.tr("mail-never-printed")));
    }
    let lines = printed(page, &receipt, None).await.map_err(HttpError::internal)?;
    mail(page.principal.language, to.to_owned(), title(page, kind, &receipt), lines.join("\n")).await
}

/// A copy has a number, and names who printed it.
async fn printed(page: &ReceiptsPage, receipt: &Receipt, copy: Option<u32>) -> Result<Vec<String>, DbErr> {
    let own = format!("{}/{}", ReceiptText::NAME, receipt.store);
    let mut settings: BTreeMap<String, ReceiptText> =
        by_keys(&page.reader, TILL_SETTINGS, [&own, ReceiptText::NAME]).await?;
    let settings = settings.remove(&own).or(settings.remove(ReceiptText::NAME)).unwrap_or_default();
    let staff = OperatorNames::of(&page.reader, [receipt.operator.0.as_str()]).await?;
    let cashier = if copy.is_some() {
        &page.principal.name
    } else {
        staff.0.get(&receipt.operator.0).unwrap_or(&receipt.operator.0)
    };
    Ok((page.print)(&settings, &page.directory.current(), receipt, cashier.clone(), copy))
}

async fn sections(
    page: &ReceiptsPage,
    receipt: &Receipt,
    kind: StoredReceiptKind,
    is_copy: bool,
) -> Result<Vec<Section>, DbErr> {
    let l10n = &page.l10n;
    let here = address(receipt.store.as_str(), receipt.till.0, receipt.sequence);
    let noted = receipts::audit_events(&page.reader, receipt.uid, RELATED_MAX).await?;
    let approvers = receipt
        .approvals
        .iter()
        .map(|action| action.approver.0.as_str())
        .chain(noted.iter().filter_map(|row| row.approver.as_deref()));
    let staff = OperatorNames::of(&page.reader, approvers.chain([receipt.operator.0.as_str()])).await?;
    // A receipt that was cancelled or parked was never printed, and must not look like a sale.
    let mut slip = kind.is_closed().then(|| Section::new(l10n.tr("as-printed")));
    if let Some(slip) = &mut slip {
        let copy =
            u32::try_from(noted.iter().filter(|row| row.kind == "reprinted").count() + 1).ok().filter(|_| is_copy);
        let drawn = SlipTemplate { lines: printed(page, receipt, copy).await?, is_alone: is_copy }.render();
        slip.html = drawn.map_err(|error| DbErr::Custom(error.to_string()))?;
        if is_copy {
            slip.links.push((l10n.tr("go-back"), here));
            return Ok(vec![std::mem::take(slip)]);
        }
        slip.note = l10n.tr("as-printed-note");
        slip.links.push((l10n.tr("print-again"), format!("{here}?copy=yes")));
        let form = Form::post(l10n.tr("mail-title"), &here, vec![button("mail", l10n.tr("mail-send"))]);
        let form = form.fields(vec![Field::new("to", l10n.tr("mail-to"), FieldKind::Text)]);
        slip.forms.extend((page.mail.is_some() && page.may(Right::MailReceipts)).then_some(form));
    }
    let mut about = Section::new(l10n.tr("about"));
    (about.facts, about.links) = (facts(l10n, &page.site.directory(), receipt, &staff), related(page, receipt).await?);
    let own = number(receipt.store.as_str(), receipt.till.0, receipt.sequence);
    about.links.extend(page.link("steps", with_query("/nodes/trace", [("receipt", own.as_str())])));
    about.links.push(("JSON".to_owned(), format!("{here}?format=json")));
    let tables = [
        ("lines", lines(l10n, receipt)),
        ("payments", payments(receipt)),
        ("events", events(l10n, receipt, &noted, &staff)),
    ];
    let table = |(title, table): (&str, ReportTable)| {
        Section::new(l10n.tr(title))
            .table_of(l10n, &table, usize::MAX, &l10n.tr("nothing"), |_| None)
            .totals(l10n, &table)
    };
    Ok([about].into_iter().chain(tables.map(table)).chain(slip).collect())
}

fn facts(l10n: &Localizer, directory: &Directory, receipt: &Receipt, staff: &OperatorNames) -> Vec<(String, String)> {
    let fiscal = receipt.fiscal.as_ref();
    let till = TillAddress { store: receipt.store.clone(), till: receipt.till };
    let facts = [
        ("at", Some(format!("{} {}", l10n.day(receipt.at.date_naive()), receipt.at.format("%H:%M:%S")))),
        ("day", Some(l10n.day(receipt.business_day)).filter(|_| receipt.business_day != receipt.at.date_naive())),
        ("store", Some(directory.store_name(receipt.store.as_str()).to_owned())),
        ("till", directory.till_name(&till).map(str::to_owned)),
        ("total", Some(l10n.money(receipt.total))),
        ("cashier", Some(staff.called(&receipt.operator.0))),
        ("shift", Some(receipt.shift.to_string())),
        (
            "customer",
            receipt.customer.as_ref().map(|it| if phone::may_be_phone(it) { phone::masked(it) } else { it.clone() }),
        ),
        ("fiscal_device", fiscal.map(|proof| proof.device.clone())),
        ("fiscal_number", fiscal.map(|proof| proof.number.to_string())),
        ("fiscal_sign", fiscal.map(|proof| proof.sign.clone())),
        ("uid", Some(receipt.uid.to_string())),
    ];
    facts.into_iter().filter_map(|(name, value)| Some((label(l10n, name), value?))).collect()
}

/// Its sale or its returns, as far as the visitor may see them, and its shift.
async fn related(page: &ReceiptsPage, receipt: &Receipt) -> Result<Vec<(String, String)>, DbErr> {
    let others = receipts::related(&page.reader, receipt, RELATED_MAX).await?;
    let link = |ReceiptListing { address: TillAddress { store, till }, sequence, .. }| {
        let returned = || page.l10n.tr_with("returned-by", [("number", number(store.as_str(), till, sequence).into())]);
        (if receipt.of.is_some() { page.tr("sale-of") } else { returned() }, address(store.as_str(), till, sequence))
    };
    let Receipt { store, till, shift, business_day: day, .. } = receipt;
    let of_shift =
        format!("{PATH}?from={day}&to={day}&store={}&till={}&shift={shift}", escaped(store.as_str()), till.0);
    let others = others.into_iter().filter(|other| page.principal.stores.has(other.address.store.as_str())).map(link);
    Ok(others.chain([(page.tr("shift-receipts"), of_shift)]).collect())
}

fn lines(l10n: &Localizer, receipt: &Receipt) -> ReportTable {
    let why = |line: &ReceiptLine, off: &Deduction| match off.by {
        OffBy::Points => l10n.tr("off-points"),
        OffBy::Rounding => l10n.tr("off-rounding"),
        OffBy::Promotion(id) => {
            let known =
                receipt.promotions.iter().flat_map(|it| &it.considered).find(|promotion| promotion.promotion == id);
            known.map_or_else(
                || l10n.tr_with("off-promotion", [("id", id.to_string().into())]),
                |promotion| promotion.name.clone(),
            )
        }
        OffBy::Hand => {
            let given = receipt
                .discounts
                .iter()
                .filter(|discount| discount.line.is_none_or(|of| of == line.line) && !discount.reason.is_empty());
            [l10n.tr("off-hand")]
                .into_iter()
                .chain(given.map(|discount| discount.reason.clone()))
                .collect::<Vec<_>>()
                .join(": ")
        }
    };
    let reasons = |line: &ReceiptLine| {
        let parts = line.discount_parts();
        let said = |off| {
            if parts.len() == 1 { why(line, off) } else { format!("{} ({})", why(line, off), l10n.money(off.amount)) }
        };
        parts.iter().map(said).collect::<Vec<_>>().join("; ")
    };
    let rows = ReportBuilder::new(receipt.lines.iter().filter(|line| !line.voided))
        .text("item", |line| &line.code)
        .text("name", |line| &line.name);
    let mut rows = rows.quantity("quantity", |line| line.quantity);
    if receipt.lines.iter().any(|line| !line.unit.is_piece()) {
        rows = rows.word("unit", |line| line.unit.symbol());
    }
    let rows = rows.money("price", |line| line.unit_price.rounded().minor());
    let mut rows = rows.money("discount", |it| Some(it.discount.minor()).filter(|it| *it != 0)).summed();
    if receipt.price_vat() == PriceVat::Added {
        rows = rows.money("added_tax", |line| line.vat.minor()).summed();
    }
    rows.money("amount", |line| line.amount.minor()).summed().text("reason", |line| reasons(line)).table()
}

fn payments(receipt: &Receipt) -> ReportTable {
    let paid = receipt.tenders.iter().map(|tender| (tender.tender.name(), tender.amount, tender.proof.as_ref()));
    let all = paid.chain((!receipt.change.is_zero()).then_some(("change", -receipt.change, None)));
    let rows = ReportBuilder::new(all).word("tender", |it| it.0).money("amount", |it| it.1.minor()).summed();
    let rows = rows
        .text("card", |it| it.2.map_or("", |proof| &proof.card))
        .text("reference", |it| it.2.map_or("", |proof| &proof.reference));
    rows.text("authorisation", |it| it.2.map_or("", |proof| &proof.authorisation)).table()
}

fn events(l10n: &Localizer, receipt: &Receipt, noted: &[ReceiptAudit], staff: &OperatorNames) -> ReportTable {
    #[derive(Default)]
    struct Event<'a> {
        kind: &'a str,
        subject: String,
        amount: Option<Money>,
        reason: &'a str,
        approver: Option<&'a str>,
    }
    let goods = |line: &ReceiptLine, quantity: domain::quantity::Quantity| {
        format!("{} × {}", l10n.number(&quantity.to_string()), line.name)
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
    let approved = receipt.approvals.iter().map(|action| Event {
        kind: "approved",
        subject: l10n.word(&action.right),
        amount: None,
        reason: &action.reason,
        approver: Some(&action.approver.0),
    });
    // The receipt itself has its approvals.
    let noted = noted.iter().filter(|row| row.kind != "approved").map(|row| Event {
        kind: &row.kind,
        subject: l10n.time(row.at_ms, *receipt.at.offset()),
        amount: row.amount,
        reason: &row.reason,
        approver: row.approver.as_deref(),
    });
    let rows = ReportBuilder::new(voided.chain(reduced).chain(approved).chain(noted)).word("event", |event| event.kind);
    let rows =
        rows.text("subject", |event| event.subject.clone()).money("amount", |event| event.amount.map(Money::minor));
    rows.text("reason", |event| event.reason)
        .text("approver", |it| it.approver.map(|it| staff.called(it)).unwrap_or_default())
        .table()
}
