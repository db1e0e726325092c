//! Opens, counts and closes shifts, and moves cash. Without a fiscal device the receipt printer makes the paper.

use crate::counter::settlement::SettlementTime;
use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDate};
use domain::drawer::{DrawerCheck, likely_causes};
use domain::ids::OperatorNumber;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use domain::shift::{CLOCKS_DIFFER_MAX, Shift};
use link::requests::{BusinessDayRpc, NilBody, PlainText, ProgramRpc, StoreTimeRpc, ask_above, is_ahead};
use messages::v1::document::{AuditKind, CashKind, DrawerHandover, ShiftClosed, ShiftTotals};
use messages::v1::requests::{AskBusinessDay, BusinessDay};
use messages::v1::settings::CashRules;
use messages::v1::till::{CountedCash, OpenCheck, Printout, TillError, TillPrompt, TillReply};

use crate::counter::{Devices, device_error, fiscal};
use crate::dialogue::PromptAnswers;
use crate::payment::unsettled;
use crate::shift::drawer::shift_entries;
use crate::shift::fiscal_operation::begin_operation;
use crate::shift::licence::Licensing;
use crate::storage::store::TillChanges;
use crate::storage::{records, wire};
use crate::till_state::{TillState, refused, to_the_minute};
use crate::till_status::{FiscalOperation, JournalRecord, SignedOn};
use crate::upstream::ask;
use receipt_text::ShiftReport;

/// How long to wait for each answer from the store when opening a shift.
const DAY_DEADLINE: Duration = Duration::from_secs(2);

pub(crate) async fn open_shift(
    till_state: &mut TillState,
    devices: &mut Devices,
    licensing: &mut Licensing,
    answers: &PromptAnswers,
    number: OperatorNumber,
    pin: String,
    float: Money,
) -> Result<TillReply, TillError> {
    till_state.settings.require_not_held()?;
    let operator = till_state.identify(number, pin).await?;
    if till_state.status().shift.is_some() {
        return Err(refused(SaleError::ShiftOpen));
    }
    let permissions = till_state.permissions(&operator.number).await?;
    if !permissions.allow(RightRequest::Right(TillRight::OpenShift)) {
        return Err(refused(SaleError::MissingRight { name: operator.name, right: TillRight::OpenShift }));
    }
    if !till_state.settings.training
        && let Some(bar) = till_state.settings.shift_bar
    {
        return Err(bar.refusal());
    }
    require_store_not_older(till_state).await?;

    // A clock that was fast for a while must not stop the shop for good: somebody who may resolve conflicts can vouch
    // for the current time.
    if !permissions.allow(RightRequest::Right(TillRight::ResolveConflict)) {
        till_state.require_right_clock()?;
    }
    let vouching = till_state.entry_ahead_of_clock().map(|_| JournalRecord::ClockTrusted { at: till_state.now() });
    let trusted = TillChanges::of(Vec::from_iter(vouching));
    if !answers.is_clock_accepted
        && let Some(question) = clock_prompt(till_state).await
    {
        return Err(TillError::Asks(question));
    }

    // This only checks the float. The real shift opens once the device has opened its own.
    Shift::open(1, till_state.now(), till_state.today(), operator.number.clone(), float).map_err(refused)?;
    let returns_only = !licensing.may_sell(till_state, &operator).await?;
    till_state.commit_if_any(trusted).await?;
    close_stray_shift(till_state, devices, &operator).await?;
    Box::pin(devices.settle_terminals(till_state, SettlementTime::BeforeNextShift)).await;
    let business_day = Some(business_day(till_state).await);
    begin_operation(till_state, devices, FiscalOperation::OpenShift { operator, float, business_day, returns_only })
        .await
}

/// The store's clock decides. Without an answer from the store, the till's own last entry does.
async fn clock_prompt(till_state: &TillState) -> Option<TillPrompt> {
    let at_store: Option<DateTime<FixedOffset>> =
        ask::<StoreTimeRpc>(till_state.upstream.as_ref(), &NilBody, DAY_DEADLINE).await;
    let now = till_state.now();
    let other = match at_store {
        Some(at_store) => {
            Some(at_store.with_timezone(now.offset())).filter(|time| (*time - now).abs() > CLOCKS_DIFFER_MAX)
        }
        None => till_state.entry_ahead_of_clock(),
    };
    Some(TillPrompt::Clock { till: to_the_minute(now), other: to_the_minute(other?), is_set_back: at_store.is_none() })
}

/// A till that is newer than its store would send what the store cannot read. If the store does not answer, the check
/// passes: selling never waits for the store.
pub(crate) async fn require_store_not_older(till_state: &TillState) -> Result<(), TillError> {
    let Some(upstream) = &till_state.upstream else { return Ok(()) };
    let till = &till_state.settings.software;
    let answer = ask_above::<ProgramRpc>(upstream, &PlainText(till.clone()), DAY_DEADLINE).await;
    let Ok(PlainText(store)) = answer else { return Ok(()) };
    if is_ahead(till, &store) {
        return Err(refused(SaleError::StoreIsOlder { till: till.clone(), store }));
    }
    Ok(())
}

/// The store keeps the business day; a till that cannot ask goes by its own clock.
async fn business_day(till_state: &TillState) -> NaiveDate {
    let question = AskBusinessDay { at: till_state.now() };
    let answer: Option<BusinessDay> =
        ask::<BusinessDayRpc>(till_state.upstream.as_ref(), &question, DAY_DEADLINE).await;
    answer.map_or_else(|| till_state.today(), |answer| answer.day)
}

/// Closes a shift that is open only on the device, left by another till or from before a disk was replaced.
pub(crate) async fn close_stray_shift(
    till_state: &mut TillState,
    devices: &mut Devices,
    operator: &SignedOn,
) -> Result<(), TillError> {
    if !till_state.is_fiscal() {
        return Ok(());
    }
    let state = devices.fiscal.state().await.map_err(device_error)?;
    if !state.shift_open {
        return Ok(());
    }
    let sign = devices.fiscal.close_shift(&operator.name).await.map_err(device_error)?;
    tracing::warn!(till = %till_state.settings.till, document = sign.number, "closed a stray fiscal shift");
    till_state.commit(TillChanges::of(vec![JournalRecord::StrayShiftClosed { sign: fiscal::sign(sign) }])).await
}

pub(crate) async fn move_cash(
    till_state: &mut TillState,
    devices: &mut Devices,
    kind: CashKind,
    amount: Money,
    reason: String,
) -> Result<TillReply, TillError> {
    till_state.require_right_clock()?;
    if !amount.is_positive() {
        return Err(refused(SaleError::AmountNotPositive));
    }
    let paid_out = if kind == CashKind::PaidOut { amount } else { Money::ZERO };
    let amount = if kind.goes_out() { -amount } else { amount };
    till_state.shift()?.decide_cash(amount).map_err(refused)?;
    let permitted = till_state.permit(RightRequest::Right(TillRight::MoveCash)).await?;
    let permitted = permitted.and(till_state.permit_for(RightRequest::Payout { sum: paid_out }, paid_out).await?);
    till_state.commit_if_any(permitted).await?;
    begin_operation(till_state, devices, FiscalOperation::MoveCash { amount, reason, kind }).await
}

pub(crate) async fn close_shift(
    till_state: &mut TillState,
    devices: &mut Devices,
    counted: Option<CountedCash>,
    open_checks: Vec<OpenCheck>,
) -> Result<TillReply, TillError> {
    let shift = till_state.shift()?;
    let is_expired = devices.is_shift_expired(till_state);
    let is_overdue = is_expired || till_state.is_shift_overdue();
    let expected = shift.cash_expected();
    let not_counted = counted.is_none();
    if not_counted && !is_overdue {
        return Err(refused(SaleError::NotCounted));
    }
    let uncounted =
        || CountedCash { handover: DrawerHandover::usual(till_state.status().float_left, expected), ..expected.into() };
    let CountedCash { amount: counted, pieces, cards, handover } = counted.unwrap_or_else(uncounted);
    check_counted(counted)?;
    check_counted(cards.unwrap_or_default().abs())?;
    check_counted(handover.float_left)?;
    if handover.float_left > counted {
        return Err(refused(SaleError::FloatOverCount));
    }
    let carries_sale = is_expired && unsettled::can_carry_over(till_state);
    if till_state.receipt().is_some() && !carries_sale {
        return Err(refused(SaleError::ReceiptOpen));
    }
    // An expired shift makes no more receipts, so there the sale has to wait for the next one.
    if till_state.status().parked_payment().is_some() && !is_overdue {
        return Err(refused(SaleError::PaymentParked));
    }

    let mut permitted = till_state.permit(RightRequest::Right(TillRight::CloseShift)).await?;
    let difference = (counted - expected).abs();
    if difference > till_state.section::<CashRules>().difference_max {
        let request = RightRequest::Right(TillRight::CloseWithDifference);
        // The cashier sees the prompt too.
        let blind = till_state.section::<CashRules>().blind_count;
        let granted = if blind {
            till_state.permit(request).await
        } else {
            till_state.permit_for(request, counted - expected).await
        };
        permitted = permitted.and(granted?);
    }
    let approver = permitted.records.iter().find_map(|record| match record {
        JournalRecord::GrantUsed(grant) => Some(grant.approver.clone()),
        _ => None,
    });

    check_journal(till_state).await?;
    till_state.commit_if_any(permitted).await?;
    if carries_sale {
        unsettled::set_aside(till_state, String::new(), None).await?;
    }
    let operation =
        FiscalOperation::CloseShift { counted, pieces, not_counted, approver, open_checks, cards, handover };
    begin_operation(till_state, devices, operation).await
}

/// Notes a broken journal. The shift closes all the same: the shop must go on selling.
pub(crate) async fn check_journal(till_state: &mut TillState) -> Result<(), TillError> {
    let Err(error) = records::verify_shift(&till_state.database).await else { return Ok(()) };
    let note = till_state.audit(AuditKind::JournalBroken, "journal".to_owned(), error.to_string());
    till_state.commit(TillChanges::default().noting(note)).await
}

/// Closes the shift on the order of an administrator who is elsewhere. Nobody counts the drawer.
pub(crate) async fn close_remotely(
    till_state: &mut TillState,
    devices: &mut Devices,
    by: String,
    open_checks: Vec<OpenCheck>,
) -> Result<TillReply, TillError> {
    let counted = till_state.shift()?.cash_expected();
    if till_state.receipt().is_some() {
        return Err(refused(SaleError::ReceiptOpen));
    }
    if till_state.status().parked_payment().is_some() {
        return Err(refused(SaleError::PaymentParked));
    }
    check_journal(till_state).await?;
    let note = till_state.audit(AuditKind::Approved, TillRight::CloseShift.name().to_owned(), by);
    till_state.commit(TillChanges::default().noting(note)).await?;
    let operation = FiscalOperation::CloseShift {
        counted,
        pieces: Vec::new(),
        not_counted: true,
        approver: None,
        open_checks,
        cards: None,
        handover: DrawerHandover::usual(till_state.status().float_left, counted),
    };
    begin_operation(till_state, devices, operation).await
}

pub(crate) async fn count(
    till_state: &mut TillState,
    devices: &Devices,
    counted: CountedCash,
) -> Result<TillReply, TillError> {
    let CountedCash { amount: counted, pieces, .. } = counted;
    check_counted(counted)?;
    let shift = till_state.shift()?;
    let over_short = shift.over_short(counted);
    let totals = wire::totals(shift, till_state.head());
    let number = till_state.signed_on()?.number.clone();
    let blind = till_state.section::<CashRules>().blind_count
        && !till_state.permissions(&number).await?.allow(RightRequest::Right(TillRight::SeeExpectedCash));
    let is_counted_by_pieces = !pieces.is_empty();
    till_state.commit(TillChanges::of(vec![JournalRecord::Counted { counted, over_short, pieces }])).await?;
    if blind {
        return Ok(TillReply::default());
    }
    let entries = if over_short.is_zero() { Vec::new() } else { shift_entries(till_state, devices).await };
    let denominations = &till_state.section::<CashRules>().denominations;
    let check = DrawerCheck { entries: &entries, counted, over_short, is_counted_by_pieces, denominations };
    let causes = likely_causes(&check);
    let cash_moves = super::drawer::cash_moves(till_state).await;
    Ok(TillReply {
        over_short: Some(over_short),
        causes,
        cash_moves,
        totals: Some(Box::new(totals)),
        ..TillReply::default()
    })
}

pub(crate) async fn report_x(
    till_state: &mut TillState,
    devices: &mut Devices,
    open_checks: Vec<OpenCheck>,
) -> Result<TillReply, TillError> {
    let totals = wire::totals(till_state.shift()?, till_state.head());
    if till_state.section::<CashRules>().blind_count {
        // The report reveals what the drawer should hold.
        till_state.require(RightRequest::Right(TillRight::SeeExpectedCash)).await?;
    }
    let mut reply = TillReply::default();
    if till_state.is_fiscal()
        && let Err(error) = devices.fiscal.report_x().await
    {
        tracing::warn!(till = %till_state.settings.till, %error, "the X report was not printed");
        reply.printout = Some(Printout::NotPrinted(Box::new(error.into())));
    } else if !till_state.has_fiscal_printer() {
        reply.printout = Some(print_report(till_state, devices, &totals, None, &open_checks).await);
    } else {
        devices.print_open_checks(till_state, &open_checks).await;
    }
    Ok(TillReply { totals: Some(Box::new(totals)), open_checks, ..reply })
}

pub(super) async fn print_report(
    till_state: &TillState,
    devices: &mut Devices,
    totals: &ShiftTotals,
    closing: Option<&ShiftClosed>,
    open_checks: &[OpenCheck],
) -> Printout {
    let report = ShiftReport {
        store: &till_state.settings.store,
        till: till_state.settings.till,
        at: till_state.now(),
        totals,
        closing,
        open_checks,
    };
    devices.print_report(till_state, &report).await
}

pub(crate) async fn open_drawer(
    till_state: &mut TillState,
    devices: &mut Devices,
    reason: String,
) -> Result<TillReply, TillError> {
    let permitted = till_state.permit(RightRequest::Right(TillRight::OpenDrawer)).await?;
    let note = till_state.audit(AuditKind::DrawerOpened, "drawer".to_owned(), reason.clone());
    let opened = TillChanges::of(vec![JournalRecord::DrawerOpened { reason }]).noting(note);
    till_state.commit(permitted.and(opened)).await?;
    devices.open_drawer(till_state).await?;
    Ok(TillReply::default())
}

fn check_counted(counted: Money) -> Result<(), TillError> {
    if counted.is_negative() {
        Err(refused(SaleError::AmountNegative))
    } else if counted > AMOUNT_MAX {
        Err(refused(SaleError::AmountTooLarge))
    } else {
        Ok(())
    }
}
