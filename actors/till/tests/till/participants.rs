//! Somebody takes part in receipts beside the till: a hall that sells each seat once, and two of them for less.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use domain::claims::{Claim, ClaimKind, ClaimState};
use domain::ids::{ItemCode, ReceiptId};
use domain::quantity::Quantity;
use domain::receipt::{Discount, DiscountBy, LineSource, LineTraits, NewLine, OpenReceipt, ReceiptEvent, ReceiptInput};
use domain::tender::TenderKind;
use domain::vat::VatRate;
use futures_util::future::LocalBoxFuture;
use messages::v1::till::{OpenCheck, TillCommand, TillError};
use till::{HookResult, JournalRecord, Participant, ReceiptHook, SagaStep, TillState};

use crate::accounts::until;
use crate::shop::{Counter, TillRig, close_shift, closed, money, pay, scan, void};

/// What a shop's other system keeps; it outlives the till.
#[derive(Clone, Default)]
struct Hall {
    knows: Arc<Mutex<Knows>>,
}

#[derive(Default)]
struct Knows {
    seats: BTreeMap<String, (ReceiptId, ClaimState)>,
    /// Payments for which claims were extended.
    extended: usize,
    shut: bool,
}

fn no(code: &str) -> TillError {
    TillError::Refused { code: code.to_owned(), text: format!("the hall says {code}"), facts: Box::default() }
}

impl Hall {
    fn knows(&self) -> MutexGuard<'_, Knows> {
        self.knows.lock().expect("nobody fails while he holds it")
    }

    fn state(&self, seat: &str) -> Option<ClaimState> {
        self.knows().seats.get(seat).map(|(_, state)| *state)
    }

    /// What `receipt` holds is in another state now.
    fn turn(&self, receipt: ReceiptId, to: ClaimState) {
        let mut knows = self.knows();
        let held = knows.seats.values_mut().filter(|(holder, _)| *holder == receipt);
        held.for_each(|(_, state)| *state = to);
    }

    /// The domain has no kind for seats yet, so a unit stands for one.
    fn claim(&self, seat: &str, receipt: ReceiptId) -> Result<JournalRecord, TillError> {
        let taken = |state| matches!(state, ClaimState::Claimed | ClaimState::Pinned | ClaimState::Confirmed);
        if self.state(seat).is_some_and(taken) {
            return Err(no("seat_taken"));
        }
        self.knows().seats.insert(seat.to_owned(), (receipt, ClaimState::Claimed));
        let claim = Claim { kind: ClaimKind::Mark, key: seat.to_owned(), amount: None };
        Ok(JournalRecord::Receipt(ReceiptEvent::Claimed { claim }))
    }

    /// Seats whose lines were voided are free again; of two seats a tenth comes off.
    fn look(&self, receipt: &OpenReceipt, till_state: &TillState) -> Result<Vec<JournalRecord>, TillError> {
        let stands = |seat: &str| receipt.live_lines().any(|line| line.code.0 == seat);
        let mut records = Vec::new();
        for (seat, (holder, state)) in &mut self.knows().seats {
            if (*holder, *state) == (till_state.uid(), ClaimState::Claimed) && !stands(seat) {
                *state = ClaimState::Released;
                records
                    .push(JournalRecord::Receipt(ReceiptEvent::Released { kind: ClaimKind::Mark, key: seat.clone() }));
            }
        }
        if receipt.live_lines().count() == 2 && receipt.discounts().is_empty() {
            let by = DiscountBy::Percent { hundredths: 1_000 };
            records.extend(till_state.decide(&ReceiptInput::Discount(Discount {
                line: None,
                by,
                reason: "two".to_owned(),
            }))?);
        }
        Ok(records)
    }

    fn answer(&self, moment: ReceiptHook<'_>, till_state: &TillState) -> Result<Vec<JournalRecord>, TillError> {
        match (moment, till_state.receipt()) {
            (ReceiptHook::Scanned(seat), _) if seat.starts_with("SEAT-") => {
                let claimed = self.claim(seat, till_state.uid())?;
                let mut records = till_state.adding(vec![ticket(seat)])?;
                records.push(claimed);
                return Ok(records);
            }
            (ReceiptHook::Adding { line, .. }, _) if line.code.0.starts_with("SEAT-") => {
                return Ok(vec![self.claim(&line.code.0, till_state.uid())?]);
            }
            (ReceiptHook::Changed, Some(receipt)) => return self.look(receipt, till_state),
            (ReceiptHook::Paying, _) if self.knows().shut => return Err(no("hall_shut")),
            (ReceiptHook::Paying, _) => self.knows().extended += 1,
            (ReceiptHook::Pinned, _) => self.turn(till_state.uid(), ClaimState::Pinned),
            (ReceiptHook::Ended(ended), _) => {
                let end = if ended.is_closed() { ClaimState::Confirmed } else { ClaimState::Released };
                self.turn(ended.receipt.uid, end);
            }
            _ => {}
        }
        Ok(Vec::new())
    }
}

impl Participant for Hall {
    fn at<'a>(&'a mut self, moment: ReceiptHook<'a>, till_state: &'a TillState) -> HookResult<'a> {
        Box::pin(std::future::ready(self.answer(moment, till_state)))
    }

    fn open_checks(&mut self) -> LocalBoxFuture<'_, Vec<OpenCheck>> {
        let check = OpenCheck { place: "Box 5".to_owned(), waiter: "Anna".to_owned(), amount: money("96.00") };
        Box::pin(std::future::ready(vec![check]))
    }

    fn holds(&mut self) -> LocalBoxFuture<'_, Vec<ReceiptId>> {
        let held = |(receipt, state): &(ReceiptId, ClaimState)| {
            matches!(state, ClaimState::Claimed | ClaimState::Pinned).then_some(*receipt)
        };
        let held = self.knows().seats.values().filter_map(held).collect();
        Box::pin(std::future::ready(held))
    }
}

fn ticket(seat: &str) -> NewLine {
    NewLine {
        code: ItemCode(seat.to_owned()),
        name: format!("Seat {seat}"),
        price: money("500.00").into(),
        quantity: Quantity::ONE,
        off: Vec::new(),
        amount: None,
        vat_rate: VatRate::None,
        vat: None,
        taxes: Vec::new(),
        source: LineSource::OpenPrice,
        of_line: None,
        traits: LineTraits::default(),
    }
}

fn with_hall(mut shop: TillRig) -> (TillRig, Hall) {
    let hall = Hall::default();
    let made = hall.clone();
    shop.participants = vec![Arc::new(move || Box::new(made.clone()))];
    (shop, hall)
}

async fn until_it_is(hall: &Hall, seat: &str, state: ClaimState) {
    until(&format!("{seat} is {state:?}"), async || hall.state(seat) == Some(state)).await;
}

#[test]
fn a_hall_sells_each_seat_once_and_two_for_less() {
    let (shop, hall) = with_hall(TillRig::new());
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        let first = counter.scan("SEAT-7").await;
        assert_eq!((first.line, first.due), (Some(1), Some(money("500.00"))));
        assert_eq!(counter.refused(scan("SEAT-7")).await, "seat_taken");
        assert_eq!(counter.refused(scan("NOBODY")).await, "unknown_code", "the hall does not know it either");
        assert_eq!(counter.scan("SEAT-8").await.due, Some(money("900.00")), "a tenth came off");
        counter.give(void(2)).await;
        assert_eq!(hall.state("SEAT-8"), Some(ClaimState::Released));
        hall.knows().shut = true;
        assert_eq!(counter.refused(pay(TenderKind::Cash, "450.00")).await, "hall_shut");
        hall.knows().shut = false;
        let sale = closed(counter.cash("450.00").await);
        assert_eq!((sale.total, sale.discount), (money("450.00"), money("50.00")));
        assert_eq!(hall.knows().extended, 1);
        until_it_is(&hall, "SEAT-7", ClaimState::Confirmed).await;
        assert_eq!(counter.refused(scan("SEAT-7")).await, "seat_taken");
        counter.verify().await;
    });
}

#[test]
fn seats_of_a_receipt_that_is_given_up_are_free_again() {
    let (shop, hall) = with_hall(TillRig::new());
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        counter.scan("SEAT-7").await;
        counter.give(TillCommand::Cancel).await;
        until_it_is(&hall, "SEAT-7", ClaimState::Released).await;
        counter.scan("SEAT-7").await;
        counter.give(TillCommand::Park { name: "hall".to_owned() }).await;
        until_it_is(&hall, "SEAT-7", ClaimState::Released).await;
        counter.give(TillCommand::Recall { parked: None }).await;
        assert_eq!(hall.state("SEAT-7"), Some(ClaimState::Claimed), "it is claimed with its line again");
        closed(counter.cash("500.00").await);
        until_it_is(&hall, "SEAT-7", ClaimState::Confirmed).await;
    });
}

#[test]
fn a_hall_hears_after_a_power_cut_how_a_receipt_ended() {
    let cut = |at: SagaStep| TillRig::dying(Arc::new(move |step| assert!(step != at, "power cut at {at:?}")));
    let (mut shop, hall) = with_hall(cut(SagaStep::Closed));
    let sell = async |counter: &Counter| {
        counter.open_shift("0.00").await;
        counter.scan("SEAT-7").await;
        counter.ask(pay(TenderKind::Cash, "500.00")).await.expect_err("the node dies");
    };
    shop.run(sell);
    assert_eq!(hall.state("SEAT-7"), Some(ClaimState::Pinned));
    shop.settings.on_step = None;
    shop.run(async |_| until_it_is(&hall, "SEAT-7", ClaimState::Confirmed).await);
}

#[test]
fn unpaid_orders_are_on_the_paper_of_x_and_z_reports_with_and_without_a_fiscal_device() {
    for has_fiscal_device in [true, false] {
        let (mut shop, _) = with_hall(TillRig::new());
        shop.has_fiscal_device = has_fiscal_device;
        shop.run(async |counter| {
            counter.open_shift("0.00").await;
            for command in [TillCommand::ReportX, TillCommand::Count { counted: money("0").into() }, close_shift("0")] {
                assert_eq!(counter.give(command).await.open_checks[0].amount, money("96.00"));
            }
            let paper = shop.printer.paper();
            assert_eq!(
                paper.iter().filter(|row| row.contains("Box 5, Anna") && row.contains("96")).count(),
                2,
                "{paper:#?}"
            );
        });
    }
}
