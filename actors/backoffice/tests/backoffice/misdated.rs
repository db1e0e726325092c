//! Receipts that count for a wrong day are found and moved, and nothing else about them changes.

use backoffice::day_corrections::{self, DatedSums, DayCorrection};
use backoffice::days;
use backoffice::misdated::{self, MisdatingCause};
use backoffice::rebuild::RebuildScope;
use chrono::NaiveDate;
use messages::v1::receipt::ClockNote;
use runtime::clock::Clock;

use super::reconcile::closing;
use super::*;

fn day(text: &str) -> NaiveDate {
    text.parse().unwrap()
}

fn stating(business_day: &str, sequence: u64, when: &str) -> Receipt {
    let receipt = sale("S1", sequence, when, TenderKind::Cash, &[("10", "1", "10", "10")]);
    Receipt { business_day: day(business_day), ..receipt }
}

/// Overlapping shifts have kept 30 November going, and receipts 6 and 7 were made under a clock that was a year ahead.
fn receipts() -> Vec<Receipt> {
    vec![
        stating("2026-11-30", 1, "2026-11-30T15:00:00+03:00"),
        stating("2026-11-30", 2, "2026-12-01T01:30:00+03:00"),
        stating("2026-11-30", 3, "2026-12-01T16:00:00+03:00"),
        stating("2026-11-30", 4, "2026-12-01T17:00:00+03:00"),
        stating("2026-11-30", 5, "2026-12-02T09:00:00+03:00"),
        stating("2027-12-03", 6, "2027-12-03T09:00:00+03:00"),
        stating("2027-12-03", 7, "2027-12-03T09:05:00+03:00"),
        stating("2026-12-03", 8, "2026-12-03T09:10:00+03:00"),
    ]
}

impl TradeBooks {
    fn sums(&self) -> DatedSums {
        DatedSums { database: self.database.clone(), of_features: &[] }
    }

    async fn misdated(&self) -> Vec<misdated::MisdatedRun> {
        let clock = Clock::by_hand(at("2026-12-05T12:00:00+03:00"));
        misdated::find(&self.database.reader, &StoreId::new("S1").unwrap(), &clock).await.unwrap()
    }

    async fn move_to(&self, first: i64, last: i64, to: &str) {
        let correction =
            DayCorrection { store: StoreId::new("S1").unwrap(), till: TillId(1), first, last, day: day(to) };
        day_corrections::make(&self.sums(), correction, "admin", 0).await.unwrap();
    }

    async fn receipts_by_day(&self) -> Vec<(NaiveDate, i64)> {
        let select = "SELECT business_day, receipts FROM sales_store ORDER BY 1";
        let summary = rebuild::rebuild(&self.database, false, RebuildScope::Everything).await.unwrap();
        assert_eq!(summary.told, Vec::<String>::new(), "every table of sums agrees with the receipts");
        scratch::rows(&self.database.reader, select, []).await.unwrap()
    }
}

#[tokio::test]
async fn invariant_bo6_a_correction_moves_the_day_and_the_sums_and_leaves_the_receipts_alone() {
    let shop = TradeBooks::open().await;
    shop.receipts(&receipts()).await;
    let bodies = async || {
        scratch::rows::<Vec<u8>>(&shop.database.reader, "SELECT body FROM receipt ORDER BY sequence", []).await
    };
    let stored = bodies().await.unwrap();

    let runs = shop.misdated().await;
    let found =
        Vec::from_iter(runs.iter().map(|run| (run.proposal.first, run.proposal.last, run.proposal.day, run.cause)));
    let expected = [
        (6, 7, day("2026-12-03"), MisdatingCause::WrongClock),
        (3, 4, day("2026-12-01"), MisdatingCause::OtherTime),
        (5, 5, day("2026-12-02"), MisdatingCause::OtherTime),
    ];
    assert_eq!(found, expected);
    assert_eq!(runs[0].total, money("20"));

    for run in runs.into_iter().flat_map(|run| [run.clone(), run]) {
        day_corrections::make(&shop.sums(), run.proposal, "admin", 0).await.unwrap();
    }
    let by_day = [(day("2026-11-30"), 2), (day("2026-12-01"), 2), (day("2026-12-02"), 1), (day("2026-12-03"), 3)];
    assert_eq!(shop.receipts_by_day().await, by_day);
    assert_eq!(day_corrections::all(&shop.database.reader).await.unwrap().len(), 3, "a repeat is not logged");
    assert_eq!(shop.misdated().await, []);
    assert_eq!(bodies().await.unwrap(), stored);
    assert_eq!(shop.receipts(&receipts()).await, vec![ApplyOutcome::Duplicate; 8]);
}

#[tokio::test]
async fn the_later_of_two_corrections_holds_also_for_receipts_that_arrive_again() {
    let shop = TradeBooks::open().await;
    let receipts = &receipts()[..5];
    shop.receipts(&[&receipts[..2], &receipts[4..]].concat()).await;
    shop.move_to(2, 5, "2026-12-01").await;
    shop.move_to(4, 5, "2026-12-02").await;

    shop.receipts(&receipts[2..4]).await;
    for _ in 0..2 {
        day_corrections::apply_all(&shop.sums()).await.unwrap();
        assert_eq!(
            shop.receipts_by_day().await,
            [(day("2026-11-30"), 1), (day("2026-12-01"), 2), (day("2026-12-02"), 2)]
        );
    }
}

#[tokio::test]
async fn receipts_of_a_doubted_clock_are_listed_until_it_is_confirmed_or_a_person_decides() {
    let shop = TradeBooks::open().await;
    let sell = async |sequence, date: &str, clock| {
        shop.receipts(&[Receipt { clock, ..stating(date, sequence, &format!("{date}T12:00:00+03:00")) }]).await;
    };
    let listed = async || {
        let clock = Clock::by_hand(at("2026-12-25T12:00:00+03:00"));
        let runs = misdated::doubted::find(&shop.database.reader, &StoreId::new("S1").unwrap(), &clock).await.unwrap();
        Vec::from_iter(runs.iter().map(|run| format!("{} {} {:?}", run.proposal.first, run.proposal.day, run.cause)))
    };
    let morning_ms = |date: &str| at(&format!("{date}T09:00:00+03:00")).timestamp_millis();
    let doubted = |date| Some(ClockNote::Doubted(morning_ms(date)));
    let confirmed = |date| Some(ClockNote::Confirmed(morning_ms(date)));
    sell(1, "2026-10-01", None).await;
    sell(2, "2026-11-01", doubted("2026-11-01")).await;
    assert_eq!(listed().await, ["2 2026-11-01 ClockInDoubt"]);
    sell(3, "2026-11-01", confirmed("2026-11-01")).await;
    sell(4, "2026-11-01", Some(ClockNote::Doubted(morning_ms("2026-11-01") + 1))).await;
    sell(5, "2026-11-01", None).await;
    assert_eq!(listed().await, [""; 0], "the holiday is confirmed, and a wrong hour has changed no day");

    sell(6, "2026-11-12", doubted("2026-11-12")).await;
    sell(7, "2026-11-13", doubted("2026-11-12")).await;
    sell(8, "2026-11-03", None).await;
    assert_eq!(listed().await, ["7 2026-11-03 WrongClock", "6 2026-11-02 WrongClock"]);
    shop.move_to(6, 6, "2026-11-02").await;
    shop.move_to(7, 7, "2026-11-13").await;
    assert_eq!(listed().await, [""; 0]);
    assert_eq!(day_corrections::all(&shop.database.reader).await.unwrap().len(), 2);

    sell(9, "2026-11-21", None).await;
    sell(10, "2026-11-20", confirmed("2026-11-20")).await;
    assert_eq!(listed().await, ["9 2026-11-20 WrongClock"], "a clock that starts one day ahead is believed at first");
    shop.move_to(9, 9, "2026-11-20").await;

    // The wrong day has come before the next sale.
    sell(11, "2026-11-24", None).await;
    sell(12, "2026-11-25", confirmed("2026-11-22")).await;
    sell(13, "2026-11-26", confirmed("2026-11-22")).await;
    assert_eq!(listed().await, ["11 2026-11-22 WrongClock"]);
    shop.move_to(11, 11, "2026-11-22").await;

    sell(14, "2026-12-05", doubted("2026-12-05")).await;
    sell(15, "2026-12-12", doubted("2026-12-12")).await;
    sell(16, "2026-12-12", confirmed("2026-12-12")).await;
    assert_eq!(listed().await, ["14 2026-12-05 ClockInDoubt"], "a stall that opens weekly has confirmed only once");
    shop.move_to(14, 14, "2026-12-05").await;

    sell(17, "2026-12-12", doubted("2001-01-01")).await;
    sell(18, "2026-12-13", None).await;
    assert_eq!(listed().await, ["17 2026-12-13 WrongClock"], "a dead battery has missed the night");
    shop.move_to(17, 17, "2026-12-13").await;

    sell(19, "2026-12-21", confirmed("2026-12-20")).await;
    sell(30, "2026-12-22", confirmed("2026-12-20")).await;
    assert_eq!(listed().await, [""; 0], "a jump of the numbers casts no doubt");

    for (sequence, shown) in [(31, "2027-12-22"), (32, "2027-12-23")] {
        let receipt = stating("2026-12-22", sequence, &format!("{shown}T12:00:00+03:00"));
        shop.receipts(&[Receipt { clock: doubted("2027-12-22"), ..receipt }]).await;
    }
    sell(33, "2027-12-23", doubted("2027-12-22")).await;
    sell(34, "2026-12-23", None).await;
    let proposals = ["33 2026-12-23 WrongClock", "32 2026-12-23 WrongClock", "31 2026-12-22 WrongClock"];
    assert_eq!(listed().await, proposals, "a shift has kept its day through a night");
}

#[tokio::test]
async fn a_receipt_that_arrives_before_its_day_is_still_listed_after_it() {
    let shop = TradeBooks::open().await;
    let days = (1..).zip(["2026-12-01", "2026-12-03", "2026-12-03"]);
    shop.receipts(&Vec::from_iter(days.map(|(number, day)| stating(day, number, &format!("{day}T11:00:00+03:00")))))
        .await;
    let clock = Clock::by_hand(at("2026-12-01T12:00:00+03:00"));
    for now in ["2026-12-01T12:00:00+03:00", "2026-12-02T12:00:00+03:00", "2026-12-09T12:00:00+03:00"] {
        clock.set(at(now));
        misdated::doubted::note_future(&shop.database, &clock).await.unwrap();
        let runs = misdated::doubted::find(&shop.database.reader, &StoreId::new("S1").unwrap(), &clock).await.unwrap();
        let proposals =
            Vec::from_iter(runs.iter().map(|run| (run.proposal.first, run.proposal.last, run.proposal.day)));
        assert_eq!(proposals, [(2, 3, day("2026-12-01"))], "{now}");
    }
}

#[tokio::test]
async fn a_damaged_receipt_keeps_its_day_and_holds_up_no_other() {
    let shop = TradeBooks::open().await;
    shop.receipts(&receipts()[..5]).await;
    let damage = "UPDATE receipt SET body = $1 WHERE sequence = 4";
    scratch::run(&shop.database.writer, damage, [vec![0xC1_u8].into()]).await.unwrap();

    shop.move_to(3, 5, "2026-12-01").await;
    day_corrections::apply_all(&shop.sums()).await.unwrap();
    let sums = "SELECT business_day, receipts FROM sales_store ORDER BY 1";
    let rows = "SELECT business_day, COUNT(*) FROM receipt GROUP BY 1 ORDER BY 1";
    for select in [sums, rows] {
        let by_day: Vec<(NaiveDate, i64)> = scratch::rows(&shop.database.reader, select, []).await.unwrap();
        assert_eq!(by_day, [(day("2026-11-30"), 3), (day("2026-12-01"), 2)]);
    }
}

#[tokio::test]
async fn a_receipt_of_a_day_to_come_does_not_show_that_its_till_has_sent_a_closed_day() {
    let shop = TradeBooks::open().await;
    let store = StoreId::new("S1").unwrap();
    let receipts = receipts();
    let has_caught_up = async || {
        let closed = days::newest(&shop.database.reader, &store, day("2026-12-05"), 1).await.unwrap();
        closed[0].tills[0].has_caught_up
    };
    shop.receipts(&receipts[..7]).await;
    let close = "INSERT INTO closed_day (store, day, closed_ms, closed_by) VALUES ('S1', $1, 0, 'admin')";
    scratch::run(&shop.database.writer, close, [day("2026-11-30").into()]).await.unwrap();
    assert!(!has_caught_up().await);

    shop.receipts(&receipts[7..]).await;
    assert!(has_caught_up().await);

    let close = "UPDATE closed_day SET day = $1";
    scratch::run(&shop.database.writer, close, [day("2027-12-03").into()]).await.unwrap();
    let left_open = days::first_open(&shop.database.reader, &store).await.unwrap();
    assert_eq!(left_open, Some(day("2026-12-03")), "a later closing hides no earlier day");
}

#[tokio::test]
async fn a_time_that_the_next_receipt_contradicts_is_no_reason_to_move() {
    let shop = TradeBooks::open().await;
    let times = ["2026-12-01T10:00:00+03:00", "2026-12-03T11:00:00+03:00", "2026-12-01T12:00:00+03:00"];
    shop.receipts(&Vec::from_iter((1..).zip(times).map(|(number, time)| stating("2026-12-01", number, time)))).await;
    assert_eq!(shop.misdated().await, []);
}

#[tokio::test]
async fn a_shift_still_agrees_with_its_receipts_after_one_has_moved() {
    let shop = TradeBooks::open().await;
    let sales =
        [stating("2026-11-25", 1, "2026-11-25T10:00:00+03:00"), stating("2026-11-25", 2, "2026-11-25T11:00:00+03:00")];
    shop.receipts(&sales).await;
    let closed = closing("S1", 1, 1, "2026-11-25T22:00:00+03:00", &sales);
    shop.apply(&[shop.received("S1", &Document::ShiftClosed(Box::new(closed)))]).await;
    shop.move_to(2, 2, "2026-11-20").await;
    shop.move_to(2, 2, "2026-11-28").await;
    let closed_ms = at("2026-11-25T22:00:00+03:00").timestamp_millis();
    let has_closed = async |from_ms| trade::shifts::any_just_closed(&shop.database.reader, from_ms..=i64::MAX).await;
    assert_eq!([has_closed(closed_ms).await.unwrap(), has_closed(closed_ms + 1).await.unwrap()], [true, false]);
    let report = shop.csv("four_way", &[]).await;
    assert!(report.contains("2026-11-25,S1,1,1,20.00,20.00,") && report.contains(",ok,"), "{report}");
}
