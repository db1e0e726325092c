//! What was sold, counted or delivered under a clock that was ahead keeps its place among the rest.

use chrono::{NaiveDate, TimeDelta};
use domain::money::Money;
use domain::stock::document::StockDocumentKind::{Count, Delivery};
use runtime::clock::{Clock, EndedLeap};
use sandbox::books::{Books, Moment, document, pieces, receipt};
use stock::Stock;

use crate::stock::costs::{day, with_books};

const YEAR: TimeDelta = TimeDelta::days(365);

/// The same books under another clock.
fn at_time(books: &Books, now: Moment) -> Books {
    let clock = Clock::by_hand(now);
    Books { database: books.database.clone(), stock: Stock::new(books.database.clone(), clock.clone()), clock }
}

async fn sell(books: &Books, sequence: u64, at: Moment, whole: i64) {
    let line = ("A".to_owned(), pieces(whole), Money::from_minor(3_000));
    books.take(&[receipt(("S1", 1, sequence), at, false, &[line])]).await;
    books.stock.catch_up().await.unwrap();
}

#[test]
fn a_first_stocktake_comes_after_all_sales_that_have_arrived() {
    with_books(async |books| {
        sell(books, 1, day(29) + YEAR, 3).await;
        books.enter(document(Count, "S1", day(30), &[("A", 95, "")])).await;
        books.clock.set(day(31));
        sell(books, 2, day(31), 1).await;
        assert_eq!(books.held("S1", "A").await[0], 94_000);
        assert_eq!(books.stock.rebuild().await.unwrap().1, 0);
    });
}

#[test]
fn documents_and_sales_of_a_wrong_year_come_back_in_their_order() {
    with_books(async |books| {
        let wrong = at_time(books, day(28) + YEAR);
        let delivery = wrong.enter(document(Delivery, "S1", day(27) + YEAR, &[("A", 100, "10.00")])).await;
        sell(&wrong, 1, day(27) + YEAR + TimeDelta::hours(1), 3).await;
        wrong.enter(document(Count, "S1", day(27) + YEAR + TimeDelta::hours(2), &[("A", 95, "")])).await;
        sell(&wrong, 2, day(28) + YEAR, 2).await;

        let pay = "INSERT INTO stock_debt (id, supplier, store, kind, day, pay_by, amount, reference, note, who) \
                   VALUES (9, '1', '', 'payment', $1, $1, -3000, '', '', 'test')";
        db::scratch::run(&books.database.writer, pay, [(day(28) + YEAR).date_naive().into()]).await.unwrap();

        let error_ms = YEAR.num_milliseconds();
        let leap = EndedLeap { ended_ms: day(30).timestamp_millis(), set_back_ms: error_ms, error_ms: Some(error_ms) };
        for _ in 0..2 {
            books.stock.redate_after(leap).await.unwrap();
            assert_eq!(books.held("S1", "A").await[0], 93_000);
            assert_eq!(books.stock.document(delivery.id).await.unwrap().at, Some(day(27)));
        }
        let debts: Vec<(NaiveDate, NaiveDate)> = books.rows("SELECT day, pay_by FROM stock_debt ORDER BY id").await;
        assert_eq!(debts, [27, 28].map(|nth| (day(nth).date_naive(), day(nth).date_naive())));
        sell(books, 3, day(30), 4).await;
        assert_eq!(books.held("S1", "A").await[0], 89_000);
    });
}

#[test]
fn a_margin_follows_a_sale_to_a_day_after_its_arrival() {
    with_books(async |books| {
        books.enter(document(Delivery, "S1", day(27), &[("A", 100, "10.00")])).await;
        let sale =
            receipt(("S1", 1, 1), day(29) + YEAR, false, &[("A".to_owned(), pieces(1), Money::from_minor(3_000))]);
        books.take(std::slice::from_ref(&sale)).await;
        books.stock.catch_up().await.unwrap();

        let chosen = day(31).date_naive();
        let transaction = books.database.begin().await.unwrap();
        stock::move_sales(&transaction, vec![&sale], sale.business_day, chosen).await.unwrap();
        transaction.commit().await.unwrap();
        let select = "SELECT day FROM stock_day WHERE revenue <> 0 \
                      UNION ALL SELECT sales_day FROM stock_balance WHERE day_revenue <> 0";
        assert_eq!(books.rows::<(NaiveDate,)>(select).await, [(chosen,)]);
    });
}
