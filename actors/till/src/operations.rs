//! Shifts and cash movements: journalled as begun, performed by the fiscal device, journalled as done. Without a
//! fiscal device both entries are one commit, and the receipt printer makes the paper afterwards.

use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDate, TimeDelta};
use domain::ids::OperatorNumber;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::receipt::{Baseline, Sign};
use domain::refusal::Refusal;
use domain::rights::{Asked, Right};
use domain::shift::Shift;
use link::requests::{AskAbove, BUSINESS_DAY, PROGRAM, STORE_TIME, is_ahead};
use messages::v1::document::{AuditKind, CashKind, CashMoved, Document, ShiftClosed, ShiftOpened, ShiftTotals};
use messages::v1::requests::{AskBusinessDay, BusinessDay};
use messages::v1::settings::CashRules;
use messages::v1::till::{Ask, Counted, Printout, TillError, TillReply};

use crate::above::ask;
use crate::books::{Books, refused, to_the_minute};
use crate::counter::fiscal;
use crate::counter::{Devices, device_says};
use crate::desk::{Begun, Operation, Record, SignedOn};
use crate::dialogue::Answers;
use crate::licence::Licensing;
use crate::receipt_text::{DrawerCount, ShiftReport};
use crate::store::Changes;
use crate::{records, wire};

/// How long to wait for each answer from the store when opening a shift.
const DAY_DEADLINE: Duration = Duration::from_secs(2);
/// A till whose clock is further from its store's asks before it opens a shift.
const CLOCKS_DIFFER_MAX: TimeDelta = TimeDelta::minutes(10);

pub(crate) async fn open_shift(
    books: &mut Books,
    devices: &mut Devices,
    licensing: &mut Licensing,
    answers: &Answers,
    number: OperatorNumber,
    pin: String,
    float: Money,
) -> Result<TillReply, TillError> {
    let operator = books.identify(number, pin).await?;
    if books.desk().shift.is_some() {
        return Err(refused(Refusal::ShiftOpen));
    }
    let permissions = books.permissions(&operator.number).await?;
    if !permissions.allow(Asked::Right(Right::OpenShift)) {
        return Err(refused(Refusal::MissingRight { name: operator.name, right: Right::OpenShift }));
    }
    if let Some(bar) = books.settings.shift_bar.filter(|_| !books.settings.training) {
        return Err(bar.refusal());
    }
    store_is_not_older(books).await?;
    let mut trusted = Changes::default();
    if let Err(wrong) = books.clock_is_right() {
        // A clock that was fast for a while must not stop the shop for good: somebody who may resolve conflicts can
        // vouch for the current time.
        if !permissions.allow(Asked::Right(Right::ResolveConflict)) {
            return Err(wrong);
        }
        trusted = Changes::of(vec![Record::ClockTrusted { at: books.now() }]);
    }
    if !answers.is_clock_accepted
        && let Some(question) = doubt_about_clock(books).await
    {
        return Err(TillError::Asks(question));
    }
    Shift::open(1, books.now(), books.now().date_naive(), operator.number.clone(), float).map_err(refused)?;
    let returns_only = !licensing.may_sell(books, &operator).await?;
    books.commit_if_any(trusted).await?;
    close_stray_shift(books, devices, &operator).await?;
    let business_day = business_day(books).await;
    begin(books, devices, Operation::OpenShift { operator, float, business_day, returns_only }).await
}

/// The store's clock decides. Without an answer from the store, the till's own last entry does.
async fn doubt_about_clock(books: &Books) -> Option<Ask> {
    let at_store: Option<DateTime<FixedOffset>> = ask(books.above.as_ref(), STORE_TIME, &(), DAY_DEADLINE).await;
    let now = books.now();
    let other = match at_store {
        Some(at_store) => Some(at_store.with_timezone(now.offset())).filter(|it| (*it - now).abs() > CLOCKS_DIFFER_MAX),
        None => books.entry_ahead_of_clock(),
    };
    Some(Ask::Clock { till: to_the_minute(now), other: to_the_minute(other?), is_set_back: at_store.is_none() })
}

/// A till that is newer than its store would send what the store cannot read. If the store does not answer, the check
/// passes: selling never waits for the store.
async fn store_is_not_older(books: &Books) -> Result<(), TillError> {
    let Some(above) = &books.above else { return Ok(()) };
    let till = &books.settings.software;
    let question = AskAbove { type_id: PROGRAM, body: till.clone().into_bytes() };
    let Ok(Ok(answer)) = above.ask_within(DAY_DEADLINE, question).await else { return Ok(()) };
    let store = String::from_utf8_lossy(&answer).into_owned();
    if is_ahead(till, &store) {
        return Err(refused(Refusal::StoreIsOlder { till: till.clone(), store }));
    }
    Ok(())
}

/// The store keeps the business day; a till that cannot ask goes by its own clock.
async fn business_day(books: &Books) -> Option<NaiveDate> {
    let question = AskBusinessDay { at: books.now() };
    let answer: BusinessDay = ask(books.above.as_ref(), BUSINESS_DAY, &question, DAY_DEADLINE).await?;
    Some(answer.day)
}

/// Closes a shift that is open only on the device, left by another till or from before a disk was replaced.
async fn close_stray_shift(books: &mut Books, devices: &mut Devices, operator: &SignedOn) -> Result<(), TillError> {
    if !books.is_fiscal() {
        return Ok(());
    }
    let state = devices.fiscal.state().await.map_err(device_says)?;
    if !state.shift_open {
        return Ok(());
    }
    let sign = devices.fiscal.close_shift(&operator.name).await.map_err(device_says)?;
    tracing::warn!(till = %books.settings.till, document = sign.number, "closed a stray fiscal shift");
    books.commit(Changes::of(vec![Record::StrayShiftClosed { sign: fiscal::sign(sign) }])).await
}

pub(crate) async fn move_cash(
    books: &mut Books,
    devices: &mut Devices,
    kind: CashKind,
    amount: Money,
    reason: String,
) -> Result<TillReply, TillError> {
    books.clock_is_right()?;
    if !amount.is_positive() {
        return Err(refused(Refusal::AmountNotPositive));
    }
    let amount = if kind.goes_out() { -amount } else { amount };
    books.shift()?.decide_cash(amount).map_err(refused)?;
    books.require(Asked::Right(Right::MoveCash)).await?;
    begin(books, devices, Operation::MoveCash { amount, reason, kind }).await
}

pub(crate) async fn close_shift(
    books: &mut Books,
    devices: &mut Devices,
    counted: Option<Counted>,
) -> Result<TillReply, TillError> {
    let shift = books.shift()?;
    let expired = shift.is_expired(books.now());
    let expected = shift.cash_expected();
    let not_counted = counted.is_none();
    if not_counted && !expired {
        return Err(refused(Refusal::NotCounted));
    }
    let Counted { amount: counted, pieces } = counted.unwrap_or_else(|| Counted::from(expected));
    check_counted(counted)?;
    if books.receipt().is_some() {
        return Err(refused(Refusal::ReceiptOpen));
    }
    // An expired shift makes no more receipts, so there the sale has to wait for the next one.
    if books.desk().unsettled.is_some() && !expired {
        return Err(refused(Refusal::PaymentParked));
    }
    let mut permitted = books.permit(Asked::Right(Right::CloseShift)).await?;
    let difference = (counted - expected).abs();
    if difference > books.section::<CashRules>().difference_max {
        let asked = Asked::Right(Right::CloseWithDifference);
        // The cashier sees the prompt too.
        let blind = books.section::<CashRules>().blind_count;
        let granted = if blind { books.permit(asked).await } else { books.permit_for(asked, counted - expected).await };
        permitted = permitted.and(granted?);
    }
    let approver = permitted.records.iter().find_map(|record| match record {
        Record::GrantUsed(grant) => Some(grant.approver.clone()),
        _ => None,
    });
    check_journal(books).await?;
    books.commit_if_any(permitted).await?;
    begin(books, devices, Operation::CloseShift { counted, pieces, not_counted, approver }).await
}

/// The shift closes all the same: the shop must go on selling.
async fn check_journal(books: &mut Books) -> Result<(), TillError> {
    let Err(error) = records::verify_shift(&books.database).await else { return Ok(()) };
    let note = books.audit(AuditKind::JournalBroken, "journal".to_owned(), error.to_string());
    books.commit(Changes::default().noting(note)).await
}

/// On the order of an administrator who is elsewhere. Nobody counts the drawer.
pub(crate) async fn close_remotely(
    books: &mut Books,
    devices: &mut Devices,
    by: String,
) -> Result<TillReply, TillError> {
    let counted = books.shift()?.cash_expected();
    if books.receipt().is_some() {
        return Err(refused(Refusal::ReceiptOpen));
    }
    if books.desk().unsettled.is_some() {
        return Err(refused(Refusal::PaymentParked));
    }
    check_journal(books).await?;
    let note = books.audit(AuditKind::Approved, Right::CloseShift.name().to_owned(), by);
    books.commit(Changes::default().noting(note)).await?;
    begin(books, devices, Operation::CloseShift { counted, pieces: Vec::new(), not_counted: true, approver: None })
        .await
}

pub(crate) async fn count(books: &mut Books, counted: Counted) -> Result<TillReply, TillError> {
    let Counted { amount: counted, pieces } = counted;
    check_counted(counted)?;
    let shift = books.shift()?;
    let (over_short, totals) = (shift.over_short(counted), wire::totals(shift, books.head()));
    let number = books.signed_on()?.number.clone();
    let blind = books.section::<CashRules>().blind_count
        && !books.permissions(&number).await?.allow(Asked::Right(Right::SeeExpectedCash));
    books.commit(Changes::of(vec![Record::Counted { counted, over_short, pieces }])).await?;
    if blind {
        return Ok(TillReply::default());
    }
    Ok(TillReply { over_short: Some(over_short), totals: Some(Box::new(totals)), ..TillReply::default() })
}

pub(crate) async fn report_x(books: &mut Books, devices: &mut Devices) -> Result<TillReply, TillError> {
    let totals = wire::totals(books.shift()?, books.head());
    if books.section::<CashRules>().blind_count {
        // The report reveals what the drawer should hold.
        books.require(Asked::Right(Right::SeeExpectedCash)).await?;
    }
    let mut reply = TillReply::default();
    if !books.is_fiscal() {
        reply.printout = Some(print_report(books, devices, &totals, None).await);
    } else if let Err(error) = devices.fiscal.report_x().await {
        tracing::warn!(till = %books.settings.till, %error, "the X report was not printed");
        reply.printout = Some(Printout::NotPrinted(Box::new(error.into())));
    }
    Ok(TillReply { totals: Some(Box::new(totals)), ..reply })
}

async fn print_report(
    books: &Books,
    devices: &mut Devices,
    totals: &ShiftTotals,
    count: Option<DrawerCount>,
) -> Printout {
    let report =
        ShiftReport { store: &books.settings.store, till: books.settings.till, at: books.now(), totals, count };
    devices.print_report(books, &report).await
}

pub(crate) async fn open_drawer(
    books: &mut Books,
    devices: &mut Devices,
    reason: String,
) -> Result<TillReply, TillError> {
    let permitted = books.permit(Asked::Right(Right::OpenDrawer)).await?;
    let note = books.audit(AuditKind::DrawerOpened, "drawer".to_owned(), reason.clone());
    books.commit(permitted.and(Changes::of(vec![Record::DrawerOpened { reason }]).noting(note))).await?;
    devices.open_drawer(books).await?;
    Ok(TillReply::default())
}

async fn begin(books: &mut Books, devices: &mut Devices, operation: Operation) -> Result<TillReply, TillError> {
    if !books.is_fiscal() {
        let is_closing = matches!(operation, Operation::CloseShift { .. });
        let totals = if is_closing { Some(Box::new(devices.terminal_totals().await)) } else { None };
        let baseline = Baseline { device: String::new(), last_document: 0 };
        let begun = Begun { operation, baseline, drawer: Money::ZERO, at: books.now(), devices: totals };
        return Box::pin(end_operation(books, devices, begun, None)).await;
    }
    let baseline = fiscal::baseline(&mut *devices.fiscal).await.map_err(device_says)?;
    let counted = devices.fiscal.totals().await.map_err(device_says)?;
    let totals = match operation {
        Operation::CloseShift { .. } => {
            Some(Box::new(devices.totals(books, (&baseline.device, baseline.last_document), &counted).await))
        }
        _ => None,
    };
    let begun = Begun { operation, baseline, drawer: counted.cash_in_drawer, at: books.now(), devices: totals };
    books.commit(Changes::of(vec![Record::DeviceBegun(begun)])).await?;
    finish_operation(books, devices).await
}

/// Performs the pending operation, or finds that the device already has.
pub(crate) async fn finish_operation(books: &mut Books, devices: &mut Devices) -> Result<TillReply, TillError> {
    let Some(begun) = books.desk().begun.clone() else { return Err(refused(Refusal::NothingWaits)) };
    if !books.is_fiscal() {
        // The device was removed while the till waited for it.
        return end_operation(books, devices, begun, None).await;
    }
    let name = books.operator_name();
    match fiscal::perform(&mut *devices.fiscal, &begun, &name).await {
        Ok(sign) => end_operation(books, devices, begun, sign).await,
        Err(why) => Err(devices.not_done(books, why).await),
    }
}

/// A supervisor says whether the device did it.
pub(crate) async fn settle_operation(
    books: &mut Books,
    devices: &mut Devices,
    begun: Begun,
    made: bool,
    reason: String,
) -> Result<TillReply, TillError> {
    if !made {
        books.commit(Changes::of(vec![Record::DeviceGivenUp { reason }])).await?;
        return Ok(TillReply::default());
    }
    let state = devices.fiscal.state().await.map_err(device_says)?;
    let found = devices.fiscal.find_document(state.last_document).await.map_err(device_says)?;
    let sign = found.map(|document| Sign { device: state.device, number: document.number, sign: document.sign });
    end_operation(books, devices, begun, sign).await
}

async fn end_operation(
    books: &mut Books,
    devices: &mut Devices,
    begun: Begun,
    sign: Option<Sign>,
) -> Result<TillReply, TillError> {
    let at = books.now();
    let is_fiscal = books.is_fiscal();
    let is_journalled = books.desk().begun.is_some();
    let mut records = if is_journalled { Vec::new() } else { vec![Record::DeviceBegun(begun.clone())] };
    records.push(Record::DeviceDone { at, sign });
    let (store, till) = (books.settings.store.clone(), books.settings.till);
    let desk = books.desk();
    let number = |operator: &Option<SignedOn>| operator.as_ref().map(|operator| operator.number.clone());
    let mut reply = TillReply::default();
    let document = match begun.operation {
        Operation::OpenShift { operator, float, business_day, .. } => Document::ShiftOpened(ShiftOpened {
            store,
            till,
            shift: desk.last_shift + 1,
            business_day: business_day.unwrap_or_else(|| at.date_naive()),
            at,
            operator: operator.number,
            float,
        }),
        Operation::MoveCash { amount, reason, kind } => {
            let shift = books.shift()?;
            let operator = number(&desk.operator).unwrap_or_else(|| shift.operator.clone());
            Document::CashMoved(CashMoved { store, till, shift: shift.number, at, operator, amount, reason, kind })
        }
        Operation::CloseShift { counted, pieces, not_counted, approver } => {
            let shift = books.shift()?;
            let operator = number(&desk.operator).unwrap_or_else(|| shift.operator.clone());
            let (over_short, totals) = (shift.over_short(counted), wire::totals(shift, books.head()));
            reply.over_short = Some(over_short);
            reply.totals = Some(Box::new(totals.clone()));
            Document::ShiftClosed(Box::new(ShiftClosed {
                store,
                till,
                at,
                operator,
                counted,
                over_short,
                totals,
                pieces,
                not_counted,
                approver,
                devices: begun.devices,
            }))
        }
    };
    let stored = books.commit(Changes { records, documents: vec![document.clone()], ..Changes::default() }).await;
    stored.map_err(|error| if is_journalled { devices.wait(books, error.to_string().into()) } else { error })?;
    (devices.trouble, devices.silent) = (None, None);
    match &document {
        Document::CashMoved(moved) if !is_fiscal => devices.queue_cash_slip(books, moved),
        Document::ShiftClosed(closed) if !is_fiscal => {
            let count = if closed.not_counted { DrawerCount::NotCounted } else { DrawerCount::Counted(closed.counted) };
            reply.printout = Some(print_report(books, devices, &closed.totals, Some(count)).await);
        }
        _ => {}
    }
    Ok(reply)
}

fn check_counted(counted: Money) -> Result<(), TillError> {
    if counted.is_negative() {
        Err(refused(Refusal::AmountNegative))
    } else if counted > AMOUNT_MAX {
        Err(refused(Refusal::AmountTooLarge))
    } else {
        Ok(())
    }
}
